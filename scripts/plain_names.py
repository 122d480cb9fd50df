"""Fail if the source has more vague names or dense statements than before. Part of «make check».

`python scripts/plain_names.py PATH…` lists them. Most that remain are documented names, or mirror a
stored field. Lower a limit when its count falls.
"""

import ast
import re
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

LIMITS = {
    "vague name": 500,
    "participle function": 43,
    "«Tell» docstring": 0,
    "dense statement": 0,
}
IRREGULAR = """agreed begun chosen done drawn found given gone held kept known lost made meant said
seen sent shown taken told written"""
SMALL_WORDS = """about again alike among at beside by every here how more of one ours own read same
some theirs then there to under was what where which who whole whose why within"""
MOST_CLAUSES = 4
Function = ast.FunctionDef | ast.AsyncFunctionDef
Comprehension = ast.ListComp | ast.SetComp | ast.DictComp | ast.GeneratorExp


def is_participle(name: str) -> bool:
    """Return whether a name is a past participle alone, such as `moved` or `kept`."""
    is_regular = bool(re.fullmatch(r"[a-z]+[^e_]ed", name)) and name not in {"recorded", "expected"}
    return is_regular or name in IRREGULAR.split()


def local_names(node: ast.AST, *, in_one_line: bool = False) -> Iterator[str]:
    """Yield the names that a function binds; single letters only outside one-line expressions."""
    for child in ast.iter_child_nodes(node):
        is_stored = isinstance(child, ast.Name) and isinstance(child.ctx, ast.Store)
        if is_stored or isinstance(child, ast.arg):
            name = ast.unparse(child).partition(":")[0]
            if not in_one_line or len(name) > 1:
                yield name
        elif not isinstance(child, Function | ast.ClassDef):
            is_short = isinstance(child, Comprehension | ast.Lambda)
            is_short = is_short and child.lineno == child.end_lineno
            yield from local_names(child, in_one_line=in_one_line or is_short)


def is_dense(node: ast.AST) -> bool:
    """Return whether a node assigns unrelated calls at once, or is a long comprehension."""
    match node:
        case ast.Assign(targets=[ast.Tuple()], value=ast.Tuple(elts=values)):
            return len({ast.unparse(v.func) for v in values if isinstance(v, ast.Call)}) > 1
        case ast.ListComp() | ast.SetComp() | ast.DictComp() | ast.GeneratorExp():
            return sum(map(clauses, ast.walk(node))) > MOST_CLAUSES
    return False


def clauses(node: ast.AST) -> int:
    """Return how many of the words `for`, `if`, `and` and `or` a node itself is written with."""
    match node:
        case ast.comprehension(ifs=conditions):
            return 1 + len(conditions)
        case ast.BoolOp(values=operands):
            return len(operands) - 1
    return int(isinstance(node, ast.IfExp))


def faults(tree: ast.AST) -> Iterator[tuple[int, str, str]]:
    """Yield the line, kind and name of each fault in a module."""
    for node in ast.walk(tree):
        if is_dense(node):
            yield node.lineno, "dense statement", ""
        if not isinstance(node, Function):
            continue
        for name in set(local_names(node)):
            if name in SMALL_WORDS.split() or is_participle(name) or re.fullmatch("[a-z]", name):
                yield node.lineno, "vague name", name
        if is_participle(node.name.lstrip("_")):
            yield node.lineno, "participle function", node.name
        if (ast.get_docstring(node) or "").startswith("Tell "):
            yield node.lineno, "«Tell» docstring", node.name


if __name__ == "__main__":
    counts = Counter[str]()
    for root in map(Path, sys.argv[1:] or ("ledger", "api")):
        for path in sorted(root.rglob("*.py")) or [root]:
            for line, kind, name in faults(ast.parse(path.read_bytes())):
                counts[kind] += 1
                sys.stdout.write(f"{path}:{line}: {kind} {name}\n" if sys.argv[1:] else "")
    risen = [
        f"{kind}: {n}, at most {LIMITS[kind]}" for kind, n in counts.items() if n > LIMITS[kind]
    ]
    sys.exit("\n".join([*risen, __doc__]) if risen else 0)
