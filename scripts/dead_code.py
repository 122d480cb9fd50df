"""Fail if the source defines a name that only tests use, or nothing. Part of «make check».

Vulture compares bare names, so a namesake elsewhere hides dead code from it. Names at the top of a
module are therefore also followed through the imports.
"""

import ast
import re
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path

from vulture import Vulture
from vulture.core import Item

ROOT = Path(__file__).parents[1]
PRODUCT = ("ledger", "api")
CALLERS = ("bench", "examples", "scripts")
REGISTERING = [
    "@act", "@days_ago", "@on", "@*.callback", "@*.command", "@*.get", "@*.post", "@*serializer",
    "@*validator",
]  # fmt: skip
"""Decorators that hand a function to whatever calls it."""
USED_ELSEWHERE = [
    # Libraries call or read these.
    "AMPM", "capture_signals", "construct_*", "context_class", "convertyear", "create_table",
    "crl_distribution_points_value",
    "delta_crl_indicator_value", "emit", "get_alg", "if_none_match", "insert_events",
    "issuing_distribution_point_value", "log_section_size", "mime_headers", "model_config",
    "originator_version", "process_event", "readinto", "redirect_request", "register_type_adapters",
    "select_events", "select_notifications", "subscribe", "take_snapshot", "to_stored_event",
    "class_version", "upcast_v1_v2",
    # Programs that follow docs/python.md call these.
    "application_of", "start_again",
    # These are looked up by name, or are fields of stored data.
    "CHAPTERS", "_Moment", "finance", "forget_events", "join", "main", "overwritten_person",
    "own_title",
    "register", "router", "serve",
    # These fields of named tuples are read by unpacking.
    "events_so_far", "line_index", "stated_version",
    # Tests build logs and signed notes with these parts of the published formats.
    "bundles_of", "root_of", "tiles_of", "with_signatures",
]  # fmt: skip
TEMPLATE_WORDS = Path("api/pages/words.py")
EXPRESSIONS = re.compile(r"\{[{%].*?[%}]\}", re.DOTALL)


def unused_anywhere(sources: Mapping[Path, str]) -> list[Item]:
    """Return the definitions whose names no code and no template has."""
    finder = Vulture(ignore_names=USED_ELSEWHERE, ignore_decorators=REGISTERING)
    for file, source in sources.items():
        finder.scan(source, file)
    for template in (ROOT / "api").rglob("*.html"):
        for expression in EXPRESSIONS.findall(template.read_text("utf-8")):
            finder.used_names.update(re.findall(r"\w+", expression))
    return [item for item in finder.get_unused_code() if item.typ not in {"attribute", "import"}]


def never_imported(sources: Mapping[Path, str]) -> Iterator[tuple[Path, int, str]]:
    """Yield the file, line and name of what neither its own module nor an importer uses."""
    trees = {file: ast.parse(source) for file, source in sources.items()}
    imported = {name for tree in trees.values() for name in imports_of(tree)}
    for file, tree in trees.items():
        module = ".".join(file.with_suffix("").parts).removesuffix(".__init__")
        names = (node for node in ast.walk(tree) if isinstance(node, ast.Name))
        used = {"__all__", *USED_ELSEWHERE, *(n.id for n in names if isinstance(n.ctx, ast.Load))}
        for statement in tree.body if file != TEMPLATE_WORDS else ():
            name = name_defined(statement)
            if name and name not in used and f"{module}.{name}" not in imported:
                yield file, statement.lineno, name


def imports_of(tree: ast.Module) -> Iterator[str]:
    """Yield the full names that a module imports, or reads as attributes of what it imports."""
    full_names = {
        alias.asname or alias.name: f"{node.module}.{alias.name}"
        for node in ast.walk(tree)
        if isinstance(node, ast.ImportFrom)
        for alias in node.names
    }
    yield from full_names.values()
    for node in ast.walk(tree):
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name):
            yield f"{full_names.get(node.value.id)}.{node.attr}"


def name_defined(statement: ast.stmt) -> str | None:
    """Return the name that a statement defines, unless a decorator may register it."""
    match statement:
        case (
            ast.FunctionDef(name=name, decorator_list=[])
            | ast.ClassDef(name=name, decorator_list=[])
            | ast.Assign(targets=[ast.Name(id=name)])
            | ast.AnnAssign(target=ast.Name(id=name))
        ):
            return name
    return None


if __name__ == "__main__":
    files = (file for folder in (*PRODUCT, *CALLERS) for file in (ROOT / folder).rglob("*.py"))
    sources = {file.relative_to(ROOT): file.read_text("utf-8") for file in files}
    dead = {(item.filename, item.first_lineno, item.name) for item in unused_anywhere(sources)}
    lines = [
        f"{file}:{line}: nothing in the product uses {name}"
        for file, line, name in sorted({*dead, *never_imported(sources)})
        if file.parts[0] in PRODUCT
    ]
    sys.exit("\n".join(lines) or None)
