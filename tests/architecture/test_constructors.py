"""Every object is built by its constructor, which refuses a misspelt field."""

import ast
from pathlib import Path

import pytest

from ledger.questions.answer import By, holding, made
from tests.architecture.parsed import nodes_of

ROOT = Path(__file__).parents[2]
SHORTCUTS = {"__new__", "__setstate__", "model_construct"}


def test_no_product_code_builds_an_object_past_its_constructor():
    found = [
        f"{file.relative_to(ROOT)}:{node.lineno}"
        for part in ("ledger", "api")
        for file in (ROOT / part).rglob("*.py")
        for node in nodes_of(file, *SHORTCUTS, "made", "holding")
        if (isinstance(node, ast.Attribute) and node.attr in SHORTCUTS)
        or (isinstance(node, ast.alias) and node.name in {"made", "holding"})
    ]
    assert found == []


def test_the_old_shortcuts_still_work_and_refuse_a_misspelt_field():
    by = By(person="p", body="b", role="HEAD", role_name="Cụm trưởng")
    assert holding(By, vars(by)) == by
    assert made(By, by, person="q") == By(**vars(by) | {"person": "q"})
    with pytest.raises(TypeError, match="persno"):
        made(By, by, persno="q")
