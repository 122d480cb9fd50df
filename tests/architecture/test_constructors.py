"""Every object is built by its constructor, which refuses a misspelt field."""

import ast
from pathlib import Path

from tests.architecture.parsed import nodes_of

ROOT = Path(__file__).parents[2]
SHORTCUTS = {"__new__", "__setstate__", "model_construct"}


def test_no_product_code_builds_an_object_past_its_constructor():
    found = [
        f"{file.relative_to(ROOT)}:{node.lineno}"
        for part in ("ledger", "api")
        for file in (ROOT / part).rglob("*.py")
        for node in nodes_of(file, *SHORTCUTS)
        if isinstance(node, ast.Attribute) and node.attr in SHORTCUTS
    ]
    assert found == []
