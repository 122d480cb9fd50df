"""Build the verifier as a single file that contains only the code it needs.

The definitions are copied unchanged from this package and the others in `_PACKAGES`. So outsiders
run the same code that is tested here. Only private names that occur in two modules are renamed in
one of them. The file ends with a glossary of labels, with which its option `--account` narrates the
events.
"""

import ast
import re
from collections.abc import Iterator
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from typing import NamedTuple

from ledger.audit.evidence.glossary import glossary

HEADING = '''\
#!/usr/bin/env python3
"""Kiểm chứng gói hoặc bộ chứng cứ của Sổ cái thi đua (Python 3.11 trở lên, cần cryptography).

    python verify.py GÓI.zip --policy CHÍNH_SÁCH [--pin ĐIỂM_KIỂM] [--max-age NGÀY] [--json]

Thêm --account để đọc bản tường thuật: ai làm gì, ngày nào, theo văn bản nào.

Tệp chính sách nêu nhật ký, nhân chứng và khóa của ứng dụng được tin cậy: phải lấy từ ngoài gói.
Tệp này được ghép từ mã nguồn của sổ cái, mỗi phần giữ nguyên như trong kho mã; chỉ tên riêng của
một phần được đổi khi phần khác cũng có tên đó.
"""
'''

_PACKAGES = (
    "ledger.audit.evidence",
    "ledger.proofs.merkle",
    "ledger.proofs.signing",
    "ledger.kernel.system_errors",
)
_GUARDED_IMPORTS = (
    "try:\n{imports}\nexcept ImportError:\n"
    '    sys.stderr.write("cần gói cryptography: pip install cryptography\\n")\n'
    "    sys.exit(2)\n"
)


class Definition(NamedTuple):
    """A name that a module defines, its source code, and the names used there."""

    module: str
    line: int
    source: str
    uses: frozenset[str]


class Module(NamedTuple):
    """The definitions of a module by name, and the sources of its imported names."""

    definitions: dict[str, Definition]
    imports: dict[str, str]
    """Maps each imported name to its source module; "" for a plain `import x`."""


@cache
def standalone_verifier_source() -> str:
    """Return the source code of the verifier."""
    definitions = _needed_definitions("ledger.audit.evidence.verifier", "main")
    modules = list(dict.fromkeys(definition.module for definition in definitions.values()))
    new_names = _distinct_names(definitions)
    parts = [HEADING, *_imports(_external_names(definitions))]
    for module in modules:
        parts.append(f"\n# ---- {module}\n")
        found_here = {(d.line, d.source) for d in definitions.values() if d.module == module}
        parts += [
            f"\n{_with_names(source, new_names.get(module, {}))}\n"
            for _, source in sorted(found_here)
        ]
    parts.append("\nGLOSSARY = {")
    for part, words in glossary().items():
        parts += [f"  {part!r}: {{", *(f"    {k!r}: {v!r}," for k, v in words.items()), "  },"]
    return "\n".join(
        [*parts, '}\n\nif __name__ == "__main__":\n    sys.exit(main(None, GLOSSARY))\n']
    )


def _external_names(definitions: dict[tuple[str, str], Definition]) -> dict[str, set[str]]:
    """Return, by source module, the names that must be imported because they are not copied."""
    names: dict[str, set[str]] = {}
    for definition in definitions.values():
        imports = _parse_module(definition.module).imports
        for name in definition.uses & imports.keys():
            if not imports[name].startswith(_PACKAGES):
                names.setdefault(imports[name], set()).add(name)
    return names


def _needed_definitions(module: str, name: str) -> dict[tuple[str, str], Definition]:
    """Return the definition of `name` and all that it uses, imported modules first."""
    definitions: dict[tuple[str, str], Definition] = {}

    def visit(module: str, name: str) -> None:
        contents = _parse_module(module)
        if name in contents.imports:
            source = contents.imports[name]
            if source.startswith(_PACKAGES):
                visit(source, name)
            return
        if name not in contents.definitions or (module, name) in visited_names:
            return
        visited_names.add((module, name))
        for dependency in sorted(contents.definitions[name].uses):
            visit(module, dependency)
        definitions[module, name] = contents.definitions[name]

    visited_names: set[tuple[str, str]] = set()
    visit(module, name)
    order = list(_import_order(module, []))
    return dict(sorted(definitions.items(), key=lambda item: order.index(item[0][0])))


def _import_order(module: str, visited_modules: list[str]) -> Iterator[str]:
    """Yield a module and all that it imports, each once, imported ones first."""
    visited_modules.append(module)
    for source in _parse_module(module).imports.values():
        if source.startswith(_PACKAGES) and source not in visited_modules:
            yield from _import_order(source, visited_modules)
    yield module


@cache
def _parse_module(name: str) -> Module:
    spec = find_spec(name)
    if spec is None or spec.origin is None:
        raise LookupError(name)
    text = Path(spec.origin).read_text("utf-8")
    tree = ast.parse(text)
    module = Module({}, {})
    for number, node in enumerate(tree.body):
        if isinstance(node, ast.Import):
            module.imports.update({alias.name: "" for alias in node.names})
        elif isinstance(node, ast.ImportFrom):
            module.imports.update({alias.name: node.module or "" for alias in node.names})
        else:
            _add_definition(module, name, text, tree.body, number)
    return module


def _add_definition(
    module: Module, name: str, text: str, body: list[ast.stmt], number: int
) -> None:
    """Add the names that a statement defines, with its decorators and the docstring after it."""
    node = body[number]
    names = {
        target.id
        for part in (node.targets if isinstance(node, ast.Assign) else ())
        for target in ast.walk(part)
        if isinstance(target, ast.Name)
    }
    if isinstance(node, ast.FunctionDef | ast.ClassDef):
        names = {node.name}
    elif isinstance(node, ast.AnnAssign) and isinstance(node.target, ast.Name):
        names = {node.target.id}
    if not names or names == {"__all__"}:
        return
    decorators = node.decorator_list if isinstance(node, ast.FunctionDef | ast.ClassDef) else []
    first = min([node.lineno, *(decorator.lineno for decorator in decorators)])
    last = node.end_lineno
    after = body[number + 1] if number + 1 < len(body) else None
    if isinstance(after, ast.Expr) and isinstance(after.value, ast.Constant):
        last = after.end_lineno
    source = "\n".join(text.splitlines()[first - 1 : last])
    uses = frozenset(part.id for part in ast.walk(node) if isinstance(part, ast.Name))
    for defined_name in names:
        module.definitions[defined_name] = Definition(name, first, source, uses)


def _distinct_names(definitions: dict[tuple[str, str], Definition]) -> dict[str, dict[str, str]]:
    """Return, by module, the private names that another module also has, each with its new name.

    In a single file the second definition would replace the first. TypeError: a public name occurs
    twice, which cannot be renamed because other modules may import it.
    """
    first_module: dict[str, str] = {}
    new_names: dict[str, dict[str, str]] = {}
    for module, name in definitions:
        if first_module.setdefault(name, module) == module:
            continue
        if not name.startswith("_"):
            raise TypeError(f"{name} is defined in {first_module[name]} and in {module}")
        new_names.setdefault(module, {})[name] = f"{name}_{module.rpartition('.')[2]}"
    return new_names


def _with_names(source: str, new_names: dict[str, str]) -> str:
    """Return a definition with the module's private names renamed, but not attributes."""
    for name, new in new_names.items():
        source = re.sub(rf"(?<![\w.]){name}\b", new, source)
    return source


def _imports(outside: dict[str, set[str]]) -> list[str]:
    """Return the import lines; if a third-party package is missing, the file says so."""
    outside.setdefault("", set()).add("sys")
    plain = [f"import {name}" for name in sorted(outside.pop(""))]
    standard: list[str] = []
    third_party: list[str] = []
    for source in sorted(outside):
        line = f"from {source} import {', '.join(sorted(outside[source]))}"
        if source.startswith("cryptography"):
            third_party.append(f"    {line}")
        else:
            standard.append(line)
    return ["\n".join([*plain, *standard]), _GUARDED_IMPORTS.format(imports="\n".join(third_party))]
