"""An office says once from which day it keeps the ledger; what it missed before is no finding."""

from datetime import date, timedelta

import pytest

from ledger.kernel.refusals import Refused
from ledger.kernel.values import VIETNAM
from ledger.questions.working_year.calendar import calendar, calendars, findings_of_cluster
from ledger.questions.working_year.ics_feed import ics
from tests.acts.conftest import OFFICE, STANDING

ACT = "council.keep-ledger-from"


def test_only_duties_that_ended_before_the_day_with_nothing_recorded_are_not_overdue(office):
    ledger = office.stand.ledger
    office.put(
        "reprimand.forward", OFFICE, season="2024", batch="2024-03", month="2024-03",
        sent_on="2024-04-10", nil=True,
    )  # fmt: skip

    def found():
        return {(f.finding, f.says) for f in findings_of_cluster(ledger, "2024", "C1").findings}

    before, findings = {d.duty: d for d in calendar(ledger, "2024", "C1").duties}, found()
    last_day = before["REPRIMANDS/2024-06"].due
    office.put(ACT, STANDING, council="HD", kept_from=last_day)
    after = {d.duty: d for d in calendar(ledger, "2024", "C1").duties}
    months = [after[f"REPRIMANDS/2024-{month}"].state for month in ("03", "05", "06")]
    assert months == ["LATE", "BEFORE_LEDGER", "MISSING"]
    assert after["REPRIMANDS/2024-05"].state_name == "trước khi dùng sổ"
    feed = ics(calendar(ledger, "2024", "C1")).decode()
    assert "SUMMARY:[trước khi dùng sổ]" in feed
    changed = {key for key in after if after[key] != before[key]}
    assert changed == {k for k, d in before.items() if d.state == "MISSING" and d.due < last_day}
    assert calendars(ledger, "2024")[0].duties == tuple(after.values())
    assert found() < findings
    assert {code.partition("_")[0] for code, _ in findings - found()} == {"MISSING"}


def test_the_day_is_said_once_and_is_not_after_the_ledgers_first(office):
    ledger = office.stand.ledger
    first = ledger.journal.at(1).recorded_at.astimezone(VIETNAM).date()
    ledger.today = lambda: first + timedelta(days=30)
    late = office.refused(Refused, ACT, STANDING, council="HD", kept_from=first + timedelta(days=1))
    assert "muộn hơn ngày mở sổ" in late.says
    office.put(ACT, STANDING, council="HD", kept_from=first)
    again = office.refused(Refused, ACT, STANDING, council="HD", kept_from=date(2024, 1, 1))
    assert "chỉ ghi một lần" in again.says


@pytest.mark.parametrize(("kept_from", "found"), [("2024-08-01", ["0 trên 1"]), ("2025-01-31", [])])
def test_conferences_due_before_the_day_are_not_missed_after_the_year(office, kept_from, found):
    ledger = office.stand.ledger
    ledger.today = lambda: date(2025, 3, 1)
    office.put(ACT, STANDING, council="HD", kept_from=kept_from)
    findings = findings_of_cluster(ledger, "2024", "C1").findings
    assert [one.says for one in findings if one.finding == "FEW_SESSIONS"] == [
        f"Trong năm chỉ họp {count} hội nghị của cụm, khối" for count in found
    ]
