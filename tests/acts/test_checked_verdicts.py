"""A verdict that is stored in an event rests on checked events alone."""

from contextlib import contextmanager
from datetime import date

import pytest

from ledger.public import Damaged, standings
from tests.acts.conftest import HEAD, HEAD_UNIT, PAPER, UNITS, A, member
from tests.forgery.forgeries import as_owner


@pytest.fixture
def nominate(office):
    office.verified(A)
    office.put(
        "meeting.hold", HEAD, date(2024, 12, 24), season="2024", meeting="TK", kind="YEAREND",
        cluster="C1", chair=HEAD_UNIT, present=list(UNITS),
    )  # fmt: skip
    return lambda: office.put(
        "award.nominate", HEAD, level="CITY_FLAG", meeting="TK", **office.of(A)
    )


@contextmanager
def hidden(owner, table, condition="true"):
    """Delete rows without a trace in the statistics, and put them back after the block."""
    rows = f"from {table} where {condition}"
    as_owner(
        owner,
        "set track_counts = off",
        f"create table public.hidden as select * {rows}",
        f"delete {rows}",
    )
    yield
    as_owner(owner, f"insert into {table} select * from public.hidden", "drop table public.hidden")


@pytest.mark.parametrize("table", ["member", "score"])
def test_a_nomination_needs_no_row_of_a_read_model(office, nominate, table):
    with hidden(office.stand.owner, f"reading.{table}"):
        assert nominate().events[0].facts.verdict.headline == "PENDING"


def test_no_verdict_is_stored_after_a_deletion_that_the_statistics_do_not_show(office, nominate):
    standings(office.stand.ledger, "2024", "C1")
    card = f"originator_id = 'scorecard/2024/{A}'"
    with hidden(office.stand.owner, "ledger.events", card), pytest.raises(Damaged):
        nominate()


def test_no_hearing_file_is_sealed_after_a_deletion(office):
    office.reviewed(A)
    office.submitted(UNITS[3])
    matter = {"code": "YK", "kind": "CRITERION", "criterion": "I.3", "reason": "chưa rõ"}
    office.put("dispute.raise", member(A), season="2024", cluster="C1", **matter)
    card = f"originator_id = 'scorecard/2024/{UNITS[3]}'"
    with hidden(office.stand.owner, "ledger.events", card), pytest.raises(Damaged):
        office.put("dispute.escalate", HEAD, season="2024", dispute="YK", document=PAPER)
