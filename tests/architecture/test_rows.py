"""What is written by hand about each act, event and decision: one row in each of these tables.

A new one fails here with all the rows it lacks, and where they go.
"""

import inspect
from collections import Counter
from collections.abc import Iterable
from typing import NamedTuple, get_type_hints

from ledger.acts.act import ACTIONS
from ledger.acts.policy import TABLE
from ledger.aggregates import KINDS
from ledger.aggregates.award import Procedure
from ledger.journal.mapper import UPCASTERS
from ledger.kernel.events import TOPICS, Chronicle
from tests.aggregates.test_all_faults import ALL, ALONE, events_in
from tests.golden import samples
from tests.season.not_played import NOT_PLAYED
from tests.season.oracle import RULES
from tests.season.oracle_rights import WHO


class Rows(NamedTuple):
    """A table: where it stands, the names in its rows, and the names that need a row."""

    where: str
    present: Iterable[str]
    needed: Iterable[str]


def decisions() -> set[str]:
    """Return every decision: the methods of a state that return events."""
    return {
        f"{kind.__name__}.{name}"
        for kind in {*KINDS.values(), Procedure, Chronicle}
        for name, method in inspect.getmembers(kind, inspect.isfunction)
        if not name.startswith("_") and events_in(get_type_hints(method).get("return"))
    }


def tables() -> list[Rows]:
    """Return every table that has a row for each act, event or decision."""
    return [
        Rows(
            "tests/golden, written by `make regold`",
            {golden.topic for golden in samples.all_golden()} - {*UPCASTERS},
            {*TOPICS},
        ),
        Rows(
            "tests/season/not_played.py (or a rule of the oracle, tests/season/oracle_*.py)",
            [*RULES, *NOT_PLAYED],
            {*ACTIONS, *TABLE},
        ),
        Rows("tests/season/oracle_rights.py, WHO", [*WHO], [*RULES]),
        Rows(
            "tests/aggregates/test_all_faults.py, ALL (or ALONE)",
            [*ALL, *(name for names in ALONE.values() for name in names.split())],
            decisions(),
        ),
    ]


def differing(first: Iterable[str], second: Iterable[str]) -> list[str]:
    """Return the names that the first has more often than the second, in order."""
    return sorted((Counter(first) - Counter(second)).elements())


def test_every_act_event_and_decision_has_its_rows():
    lacking = [f"{t.where}: {name}" for t in tables() for name in differing(t.needed, t.present)]
    assert not lacking, "\n".join(["a row is missing in", *lacking])


def test_no_row_stands_twice_or_for_what_is_gone():
    left = [f"{t.where}: {name}" for t in tables() for name in differing(t.present, t.needed)]
    assert not left, "\n".join(["a row is too many in", *left])
