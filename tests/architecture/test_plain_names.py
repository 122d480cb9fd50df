"""The count of vague names and dense statements, which `make check` holds from rising."""

import ast
import runpy
from pathlib import Path

import pytest

SCRIPT = runpy.run_path(str(Path(__file__).parents[2] / "scripts/plain_names.py"))


@pytest.mark.parametrize(
    ("source", "kinds"),
    [
        ("def total(events): return sum(e.points for e in events)", []),
        ("def total(events): return sum(one.points for one in events)", ["vague name"]),
        ("def total(r): return r.points", ["vague name"]),
        ("def total(events): moved = events", ["vague name"]),
        ("def total(events): moved_events = events", []),
        ("def _told(event): pass", ["participle function"]),
        ('def is_late(event): """Tell whether it is."""', ["«Tell» docstring"]),
        ("first, last = min(days), max(days)", ["dense statement"]),
        ("start, end = day(1), day(2)", []),
        ("[a for a in b for c in a if a and c]", []),
        ("[a for a in b for c in a if a and c or b]", ["dense statement"]),
    ],
)
def test_what_counts_as_vague_or_dense(source, kinds):
    assert [kind for _, kind, _ in SCRIPT["faults"](ast.parse(source))] == kinds
