"""The syntax trees of the project's files, each parsed once for all tests that read them."""

import ast
from functools import cache
from pathlib import Path


@cache
def tree_of(file: Path) -> ast.Module:
    return ast.parse(file.read_text("utf-8"))


def nodes_of(file: Path, *words: str) -> list[ast.AST]:
    """Return all nodes of a file that has one of the words; of another file, none."""
    text = file.read_text("utf-8")
    return [*ast.walk(tree_of(file))] if any(word in text for word in words) else []
