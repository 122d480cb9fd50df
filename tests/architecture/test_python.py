"""The program runs on Python 3.11.0 and later: Debian 12 has 3.11.2."""

import ast
from pathlib import Path

import pytest

from tests.architecture.parsed import nodes_of

ROOT = Path(__file__).parents[2]
NEWER_NAMES = {
    "data_filter", "tar_filter", "fully_trusted_filter", "extraction_filter",  # 3.11.4
    "SetReparseDeferralEnabled", "GetReparseDeferralEnabled", "flush_parser",  # 3.11.9
}  # fmt: skip
NEWER_ARGUMENTS = {
    ("extract", "filter"), ("extractall", "filter"), ("unpack_archive", "filter"),  # 3.11.4
    ("getaddresses", "strict"), ("parseaddr", "strict"),  # 3.11.10
}  # fmt: skip
"""What came to the standard library with a later 3.11 release; type checkers know 3.11 only."""


def newer(nodes):
    """Return what a program uses that Python 3.11.0 does not have, with its lines."""
    for node in nodes:
        name = getattr(node, "attr", None) or getattr(node, "name", None)
        if isinstance(node, ast.Attribute | ast.alias) and name in NEWER_NAMES:
            yield node.lineno, name
        if isinstance(node, ast.Call):
            called = getattr(node.func, "attr", None) or getattr(node.func, "id", None)
            for given in node.keywords:
                if (called, given.arg) in NEWER_ARGUMENTS:
                    yield node.lineno, f"{called}({given.arg}=…)"


@pytest.mark.parametrize("part", ["ledger", "api", "scripts", "bench", "tests"])
def test_nothing_needs_a_later_release_of_python(part):
    found = [
        f"{file.relative_to(ROOT)}:{line}: {what}"
        for file in sorted((ROOT / part).rglob("*.py"))
        for line, what in newer(nodes_of(file, *NEWER_NAMES, *dict(NEWER_ARGUMENTS)))
    ]
    assert found == []


def test_what_came_later_is_found():
    assert list(newer(ast.walk(ast.parse('kept.extractall(here, filter="data")')))) == [
        (1, "extractall(filter=…)")
    ]
