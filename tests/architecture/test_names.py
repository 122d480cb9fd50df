"""A search for a name finds one thing (ADR 52)."""

import ast
from collections import defaultdict
from pathlib import Path

import pytest

from tests.architecture.parsed import tree_of

ROOT = Path(__file__).parents[2]
SOURCES = sorted(file for part in ("ledger", "api") for file in (ROOT / part).rglob("*.py"))
PUBLISHED_TWICE = {"Recorded": ["api/routes/acts.py", "ledger/kernel/events.py"]}
"""An event in the Python API, and an act's answer in the OpenAPI description."""


@pytest.mark.slow
def test_no_two_public_classes_have_one_name():
    homes = defaultdict(list)
    for file in SOURCES:
        for node in tree_of(file).body:
            if isinstance(node, ast.ClassDef) and not node.name.startswith("_"):
                homes[node.name].append(file.relative_to(ROOT).as_posix())
    assert {name: files for name, files in homes.items() if len(files) > 1} == PUBLISHED_TWICE


def test_no_two_files_of_a_folder_differ_only_by_a_plural():
    assert [file for file in SOURCES if file.with_stem(f"{file.stem}s") in SOURCES] == []
