"""What an inspector has concluded shows beside the signal, and a report follows what came after."""

from io import BytesIO

import docx
import pytest

from ledger.inspection.case_files import cases, notes_and_closings
from ledger.inspection.case_files.pinning import PinTarget, pin
from ledger.inspection.case_files.reading import case_file
from ledger.inspection.case_reports.proof_archive import proof_plan
from ledger.inspection.case_reports.sections import report_sections
from tests.acts.conftest import HEAD, HEAD_UNIT, INSPECTOR, PAPER, STANDING, A
from tests.inspection.case_files.test_case_pages import ONE, OTHER, favoured, raise_own

SIGNALS, WAITING = "/seasons/2024/signals?kind=OWN_UNIT", "1 việc cần xem"


@pytest.mark.resting
def test_a_closed_signal_waits_no_more_for_those_of_the_case_until_it_comes_back(office, at_desk):
    key, raised = favoured(office)
    passed = {"criterion": "I.1", "seen": "380", "points": "381", "documents": [PAPER]}
    now = office.put("scorecard.adjust", HEAD, reason="Sót.", **passed, **office.of(A)).position
    ledger, inspector, inspectorate = office.stand.ledger, at_desk(ONE), at_desk(OTHER)
    case = cases.open_case(ledger, ONE, title="Cụm 1", season="2024")
    matter = pin(ledger, case, ONE, PinTarget("SIGNAL", key, now))

    def told(browser, path):
        main = browser.read(path).main
        to_case = main.all("a", href=f"/cases/{case}#m-{matter}")
        return main.one("h1").text, [link.text for link in to_case]

    assert told(inspector, "/") == told(inspectorate, "/") == (WAITING, [])
    notes_and_closings.close_signal(
        ledger, case, ONE, matter, outcome="EXPLAINED", reason="Có minh chứng."
    )
    assert told(inspector, SIGNALS)[1] == ["Đã được giải thích"]
    assert told(inspector, "/")[0].startswith("Đã kết luận 1 việc")
    assert told(inspector, f"{SIGNALS}&as_of={now}")[1] == []
    assert told(inspectorate, SIGNALS)[1] == told(at_desk(HEAD.person), SIGNALS)[1] == []
    readers = inspector, inspectorate, at_desk(HEAD.person)
    assert ["Đã ghim" in one.read(SIGNALS).main.text for one in readers] == [True, False, False]

    again = raise_own(office, "I.2", "120", "122")
    assert told(inspector, SIGNALS)[1] == ["Cần xem lại"]
    assert told(inspector, "/")[0] == WAITING
    assert "Cần xem lại" in inspector.read("/").main.one("ol", class_="urgent").text
    (section,) = report_sections(ledger, case_file(ledger, case, ONE))
    assert section.positions == [raised, again]
    word = docx.Document(BytesIO(inspector.client.get(f"/cases/{case}/report.docx").content))
    assert str(again) in {row.cells[0].text for table in word.tables for row in table.rows}


def test_a_report_says_that_nothing_is_bundled_before_the_first_card(office):
    ledger = office.stand.ledger
    (opened, *_) = ledger.journal.history("season/2024")
    case = cases.open_case(ledger, ONE, title="Đầu năm", season="2024")
    pin(ledger, case, ONE, PinTarget("EVENT", str(opened.position), ledger.journal.head()[0]))
    sections = report_sections(ledger, case_file(ledger, case, ONE))
    plan = proof_plan(ledger, "2024", sections)
    assert plan.unprovable == {opened.position}
    assert "chưa có phiếu chấm điểm" in plan.why_unprovable
    office.submitted(A)
    assert proof_plan(ledger, "2024", sections).unbundled_by_unit == {A: [opened.position]}


def test_the_form_for_erasure_offers_questions_and_answers(office, at_desk):
    of = office.of(HEAD_UNIT)
    asked = office.put("inquiry.ask", INSPECTOR, question="Vì sao?", of_head=True, **of).position
    answer = office.put("inquiry.answer", HEAD, inquiry=asked, answer="Do bà Mẫu.", **of).position
    form = at_desk(STANDING.person).read("/desk/PNV:STANDING_BODY/acts/erasure.order")
    offered = {box.attributes["value"] for box in form.main.all("input", name="positions")}
    assert offered >= {str(asked), str(answer)}
