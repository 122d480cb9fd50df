"""The read models are compared by checksum, and row by row only if that differs."""

import psycopg
import pytest

from ledger.aggregates.scorecard import Scorecard
from ledger.audit.verification import streams
from tests.journal.putting import CARD, UNDER, adjust, open_review, submit
from tests.opening import check_ledger


@pytest.fixture
def scored(stand):
    for decision in (submit, open_review, adjust()):
        stand.journal.decide(Scorecard, CARD, decision, under=UNDER)
    return stand


def test_a_sound_ledger_is_folded_only_once(scored, monkeypatch):
    monkeypatch.delattr(streams, "fold_spans")
    assert check_ledger(scored.owner) == []


def test_a_checksum_that_differs_is_no_finding_by_itself(scored, monkeypatch):
    monkeypatch.setattr(streams, "live_checksums", lambda _: {})
    assert check_ledger(scored.owner) == []


@pytest.mark.parametrize(
    ("table", "change"),
    [
        ("event", "update {} set cluster = 'null' where at_position = 3"),
        ("event", "update {} set position = 5 - position where position > 1"),
        ("history", "update {} set says = says || ' ' where at_position = 1"),
        ("history", "insert into {} values ('2024', 'PX99', 1, null, null, null, null, null, 1)"),
        ("score_line", "delete from {} where ordinal = 1"),
        ("score", "update {} set lacking = null"),
    ],
)
def test_a_changed_added_or_deleted_row_is_found(scored, table, change):
    live = f"reading.{table}"
    with psycopg.connect(scored.owner, autocommit=True) as owner:
        owner.execute(f"create temporary table kept as table {live}")
        owner.execute(change.format(live))
        findings = check_ledger(scored.owner)
        owner.execute(f"delete from {live}; insert into {live} table kept")
    assert {(f.check, f.where.split()[0]) for f in findings} == {("read models", table)}


def test_an_added_column_is_found(scored):
    with psycopg.connect(scored.owner, autocommit=True) as owner:
        owner.execute("alter table reading.score add column added text")
        findings = check_ledger(scored.owner)
        owner.execute("alter table reading.score drop column added")
    assert "unreadable" in {finding.check for finding in findings}
