"""Citations (viện dẫn): trace each clause of the regulation to the code and tests that cite it.

A function cites a clause in one of three ways: by the clause's id in its docstring, by the clause's
topic (its symbolic name), or by a constant that holds either. The constant must be defined in the
function's module or imported by name. A test cites a clause with the pytest mark `clause`. The
source files are only parsed; nothing is imported or run.
"""

import ast
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path

from ledger.kernel import patterns as re
from ledger.kernel.topics import clause_about, topics

_ID = re.compile(r"(?<![\w.])[ABC](?:\.(?:[IVX]+|N|\d+|[a-d])\b)+(?:-\d+(?:\+\d+)?)?(?![\w+])")

Citations = Mapping[str, tuple[str, ...]]
"""For each clause id, the definitions that cite it, as sorted `path: name` strings."""


@cache
def cited_in_code(root: Path) -> Citations:
    """Return the functions and classes in `ledger` and `api` that cite each regulation clause."""
    modules = {
        path.relative_to(root): ast.parse(path.read_text(encoding="utf-8"))
        for package in ("ledger", "api")
        for path in (root / package).rglob("*.py")
    }
    constants = {
        ".".join(path.with_suffix("").parts): _constants(module) for path, module in modules.items()
    }
    return _gathered(
        (clause, f"{path}: {name}")
        for path, module in modules.items()
        for clause, name in _code(module, constants)
    )


@cache
def cited_in_tests(root: Path) -> Citations:
    """Return, for each regulation clause, the tests that name it in `pytest.mark.clause`."""
    return _gathered(
        (clause, f"{path.relative_to(root)}: {name}")
        for path in sorted((root / "tests").rglob("test_*.py"))
        if "mark.clause" in (source := path.read_text(encoding="utf-8"))
        for clause, name in _marks(ast.parse(source))
    )


def clause_ids(text: str) -> tuple[str, ...]:
    """Return the ids of the regulation clauses that a text mentions, in order.

    >>> clause_ids("B.III.1.2-5+1, A.II.2.3.a and C.3-2 (R-19); not I.1, nor S.A.")
    ('B.III.1.2-5+1', 'A.II.2.3.a', 'C.3-2')
    """
    return tuple(_ID.findall(text))


def _gathered(found: Iterator[tuple[str, str]]) -> Citations:
    """Group (clause id, location) pairs by clause, with the locations sorted and unique."""
    gathered: dict[str, set[str]] = {}
    for clause, name in found:
        gathered.setdefault(clause, set()).add(name)
    return {clause: tuple(sorted(names)) for clause, names in gathered.items()}


def _code(
    module: ast.Module, elsewhere: Mapping[str, Mapping[str, str]]
) -> Iterator[tuple[str, str]]:
    """Yield (clause id, definition name) for each citation of a regulation clause in a module.

    `elsewhere` holds the clause constants of every module, to resolve imported names.
    """
    constants = _imported(module, elsewhere) | _constants(module)
    for name, definition in _definitions(module, ""):
        words, *_ = (ast.get_docstring(definition) or "").partition(">>>")  # examples cite nothing
        for clause in clause_ids(words):
            yield clause, name
        if isinstance(definition, ast.ClassDef):
            continue
        for node in ast.walk(definition):
            if isinstance(node, ast.Name) and node.id in constants:
                yield constants[node.id], name
            elif isinstance(node, ast.Call):
                yield from ((clause, name) for clause in _written(node))
            elif isinstance(node, ast.keyword) and node.arg == "under":
                yield from ((clause, name) for clause in _written(node.value))
            elif isinstance(node, ast.keyword) and node.arg == "about":
                yield from ((topics()[t].clause, name) for t in _texts(node.value) if t in topics())


def _constants(module: ast.Module) -> dict[str, str]:
    """Return the module-level constants that hold a regulation clause id, as {name: id}."""
    return {
        target.id: clause
        for node in module.body
        if isinstance(node, ast.Assign)
        for target in node.targets
        if isinstance(target, ast.Name)
        for clause in _written(node.value)
    }


def _imported(module: ast.Module, elsewhere: Mapping[str, Mapping[str, str]]) -> dict[str, str]:
    """Return the clause constants that a module imports by name, as {local name: clause id}."""
    return {
        alias.asname or alias.name: constants[alias.name]
        for node in module.body
        if isinstance(node, ast.ImportFrom)
        for constants in [elsewhere.get(node.module or "", {})]
        for alias in node.names
        if alias.name in constants
    }


def _written(value: ast.expr) -> Iterator[str]:
    """Yield the clause id that an expression denotes: a literal id, or a `clause_about` call."""
    match value:
        case ast.Constant(value=str(text)):
            yield from (clause for clause in clause_ids(text) if clause == text)
        case ast.Call(func=ast.Name(id="clause_about"), args=[ast.Constant(value=str(topic))]):
            yield clause_about(topic)


def _texts(value: ast.expr) -> Iterator[str]:
    """Yield the expression's value if it is a string literal."""
    if isinstance(value, ast.Constant) and isinstance(value.value, str):
        yield value.value


def _definitions(
    parent: ast.Module | ast.ClassDef, prefix: str
) -> Iterator[tuple[str, ast.ClassDef | ast.FunctionDef]]:
    """Yield the classes, functions and methods in `parent`, each with its qualified name."""
    for node in parent.body:
        if isinstance(node, ast.FunctionDef):
            yield prefix + node.name, node
        elif isinstance(node, ast.ClassDef):
            yield prefix + node.name, node
            yield from _definitions(node, f"{prefix}{node.name}.")


def _marks(module: ast.Module) -> Iterator[tuple[str, str]]:
    """Yield (clause id, test name) for each argument of `pytest.mark.clause` in a module."""
    for node in ast.walk(module):
        if isinstance(node, ast.FunctionDef):
            for mark in node.decorator_list:
                if isinstance(mark, ast.Call) and ast.unparse(mark.func) == "pytest.mark.clause":
                    yield from (
                        (given.value, node.name)
                        for given in mark.args
                        if isinstance(given, ast.Constant) and isinstance(given.value, str)
                    )
