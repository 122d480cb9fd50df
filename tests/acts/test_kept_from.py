"""An office says once from which day it keeps the ledger; what it missed before is no finding."""

from dataclasses import replace
from datetime import date, timedelta

import pytest
from starlette.testclient import TestClient

from ledger.cli.inspecting.duties import findings_layout
from ledger.cli.inspecting.wording import AnswerFormatter
from ledger.kernel.refusals import Refused
from ledger.kernel.values import VIETNAM
from ledger.questions.working_year.calendar import (
    DutyFinding,
    calendar,
    findings_of_cluster,
    findings_of_season,
    findings_of_unit,
    substantive_findings,
)
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.findings.year import findings_to_seal
from ledger.questions.working_year.ics_feed import ics
from tests.acts.conftest import HEAD, HEAD_UNIT, OFFICE, STANDING, UNITS, A
from tests.pages.conftest import Visit, application
from tests.questions.calendars import calendars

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
    changed = {key for key in after if after[key].state != before[key].state}
    assert changed == {k for k, d in before.items() if d.state == "MISSING" and d.due < last_day}
    assert changed == {key for key in after if after[key].before_ledger}
    assert all(replace(before[k], before_ledger=False) == after[k] for k in after.keys() - changed)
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


def signing(office, code, present=UNITS):
    """Record the signing conference, three days late."""
    return office.put(
        "meeting.hold", HEAD, date(2024, 4, 3), season="2024", meeting=code, kind="SIGNING",
        cluster="C1", chair=HEAD_UNIT, present=list(present),
    ).position  # fmt: skip


@pytest.mark.parametrize(
    ("present", "stays"),
    [(UNITS, {"LATE_SIGNING"}), (UNITS[:2], {"MISSING_SIGNING", "FEW_SESSIONS"})],
)
def test_without_the_day_a_summary_lists_and_counts_what_it_would_with_it(office, present, stays):
    ledger = office.stand.ledger
    ledger.today = lambda: date(2025, 3, 1)
    signing(office, "KY", present)
    unsaid = findings_of_season(ledger, "2024")
    office.put(ACT, STANDING, council="HD", kept_from="2025-03-01")
    said = findings_of_season(ledger, "2024")
    listed = [f.finding for f in said.findings if not f.is_unrecorded_step]
    assert [f.finding for f in substantive_findings(unsaid.findings)] == listed
    assert stays <= {f.finding for f in substantive_findings(said.findings)}
    folded = [f for f in unsaid.findings if f.before_ledger and f.finding != "FEW_SESSIONS"]
    assert unsaid.unrecorded_duties == said.unrecorded_duties == len(folded)
    own = [f for f in folded if f.unit == A]
    assert findings_of_unit(ledger, "2024", A).unrecorded_duties == len(own) > 0


def test_voiding_a_late_entry_leaves_an_unsealed_finding_until_it_is_entered_again(office):
    ledger = office.stand.ledger

    def found():
        findings = substantive_findings(findings_of_cluster(ledger, "2024", "C1").findings)
        return [(f.finding, f.positions) for f in findings if f.finding.endswith("_SIGNING")]

    office.put(ACT, STANDING, council="HD", kept_from="2024-12-01")
    late = signing(office, "KY")
    office.put("event.declare-error", STANDING, position=late, reason="ghi nhầm")
    assert found() == [("VOIDED_SIGNING", (late,))]
    sealed = findings_to_seal(cluster_dossier(ledger.reckoning(), "2024", "C1", ledger.today()))
    assert "VOIDED_SIGNING" not in {f.code for f in sealed}
    again = signing(office, "KY-2")
    assert found() == [("LATE_SIGNING", (again,))]


def test_the_terminal_tells_unrecorded_steps_once_for_a_cluster(office):
    ledger = office.stand.ledger
    answer = findings_of_season(ledger, "2024")
    steps = [
        DutyFinding(
            finding=code,
            clause=None,
            rule="",
            says="",
            cluster="C1",
            unit=unit,
            arose_on=answer.on,
            is_unrecorded_step=True,
        )
        for code in ("NOT_PROPOSED", "NOT_NOMINATED")
        for unit in UNITS
    ]
    answer = answer.model_copy(update={"findings": steps})
    short = findings_layout(AnswerFormatter(ledger, answer, "2024"), answer, whole=False)
    assert not short.rows
    assert " ".join(short.foot).count("Chưa ghi nhận trong sổ: suy tôn, trình khen") == 1
    assert short.head[0] == "Không có phát hiện nào, ngoài những việc chưa ghi"


def test_the_whole_list_of_matters_calls_no_duty_from_before_the_ledger_overdue(office):
    ledger = office.stand.ledger
    with TestClient(app := application(ledger)) as client:
        visit = Visit(ledger, app, client)
        visit.sign_in(STANDING.person)
        page = visit.read("/seasons/2024/matters?part=all").main
        late = visit.read("/seasons/2024/matters?part=all&late=1").main
    rows = [row.text for row in page.all(class_="to-see")]
    assert sum("chưa ghi, không rõ đã làm" in row for row in rows) > 1
    assert ("Quá hạn" in page.text, late.all(class_="to-see")) == (False, [])
    answer = findings_of_season(ledger, "2024")
    assert "Quá hạn" in answer.model_dump_json()
    assert "as_unknown" not in answer.model_dump_json()
