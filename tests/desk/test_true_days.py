"""On the desk an act takes the day of the paper that it records, and says so."""

from datetime import date

import pytest

from api.desk.forms.sheets import SHEETS
from ledger.acts.act import ACTIONS
from tests.acts.conftest import CITY, COUNCIL, HEAD, OFFICE, STANDING, A, member
from tests.desk.test_office_files import into_form, load, workbook
from tests.desk.test_recording import ADJUST, DESK, NEW, confirm

DECISION = "Quyết định số 30/QĐ-UBND ngày 02/05/2024"
REGISTER, FORWARD = f"{DESK}/acts/unit.register", "/desk/VP:OFFICE/acts/reprimand.forward"


def last(browser):
    return browser.ledger.journal.at(browser.recorded)


def day_said(check) -> str:
    return check.main.one("p", id="day").text.replace(" ,", ",")


def reprimands(*days: str) -> dict[str, str]:
    typed = {"o.season": "2024", "o.batch": "2024-12"}
    for n, day in enumerate(days):
        row = {"code": f"VB-{n}", "kind": "PHE_BINH", "units": A}
        row["document.printed"] = f"Công văn số 4{n}/UBND-VP ngày {day}"
        typed |= {f"documents.{n}.{name}": value for name, value in row.items()}
    return typed


def test_a_blank_day_is_that_of_the_recorded_paper(at_desk):
    clerk = at_desk(STANDING.person)
    check = clerk.send(REGISTER, **NEW, **{"document.printed": DECISION})
    assert f"02/05/2024, theo «{DECISION}»" in day_said(check)
    confirm(clerk, check)
    assert last(clerk).on == date(2024, 5, 2)


def test_a_typed_day_goes_before_the_papers(at_desk):
    clerk = at_desk(STANDING.person)
    check = clerk.send(REGISTER, **NEW, on="06/05/2024", **{"document.printed": DECISION})
    assert "06/05/2024, như đã nhập; văn bản đề ngày 02/05/2024" in day_said(check)
    confirm(clerk, check)
    assert last(clerk).on == date(2024, 5, 6)


def test_a_paper_that_is_cited_as_evidence_sets_no_day(office, at_desk):
    office.reviewing(A)
    head = at_desk(HEAD.person)
    typed = ADJUST | {"documents.0.printed": "Biên bản ngày 02/05/2024"}
    check = head.send(f"/desk/{HEAD.body}:HEAD/acts/scorecard.adjust", **typed)
    assert "là hôm nay" in day_said(check)
    confirm(head, check)
    assert last(head).on == head.ledger.today()


def test_a_papers_day_that_the_act_cannot_have_is_a_fault_of_the_day(at_desk):
    typed = {**NEW, "document.printed": "Quyết định ngày 02/05/2019"}
    form = at_desk(STANDING.person).send(REGISTER, **typed).main
    assert "ngày của văn bản (02/05/2019)" in form.one("span", id="on-fault-1").text


def test_a_reprimand_goes_into_the_batch_of_its_own_month(at_desk):
    clerk = at_desk(OFFICE.person)
    confirm(clerk, clerk.send(FORWARD, **reprimands("21/05/2024", "06/05/2024")))
    event = last(clerk)
    assert (event.stream, event.on) == ("reprimand/2024/2024-05", date(2024, 5, 21))


def batches(browser, since: int) -> list[tuple[str, date, int]]:
    events = browser.ledger.journal.since(since)
    return [(e.stream.rpartition("/")[2], e.on, len(e.facts.documents)) for e in events]


def test_one_form_with_reprimands_of_several_months_makes_a_batch_for_each(at_desk):
    clerk = at_desk(OFFICE.person)
    confirm(clerk, clerk.send(FORWARD, **reprimands("02/07/2024")))
    since, typed = clerk.recorded, reprimands("22/07/2024", "06/05/2024", "21/05/2024")
    receipt = confirm(clerk, clerk.send(FORWARD, **typed))
    assert "Đợt văn bản: tháng 05/2024; tháng 07/2024, đợt 2" in receipt.main.text
    assert batches(clerk, since) == [
        ("2024-05", date(2024, 5, 21), 2),
        ("2024-07-2", date(2024, 7, 22), 1),
    ]


def test_a_spreadsheet_of_a_years_reprimands_makes_a_batch_for_each_month(at_desk):
    clerk = at_desk(OFFICE.person)
    rows = [
        ("Số, ký hiệu", "Ngày", "Trích yếu", "Đơn vị"),
        ("45/UBND-VP", "21/05/2024", "Phê bình chậm báo cáo", "Phường PX01"),
        ("46/UBND-VP", "22/07/2024", "Nhắc nhở", "Phường PX02"),
    ]
    since, place = clerk.recorded, {"season": "2024", "batch": "2024-12"}
    page = load(clerk, "VP:OFFICE", "reprimand.forward", workbook(*rows), **place)
    confirm(clerk, into_form(clerk, page))
    assert batches(clerk, since) == [
        ("2024-05", date(2024, 5, 21), 1),
        ("2024-07", date(2024, 7, 22), 1),
    ]


def test_once_a_duty_is_overdue_the_form_and_its_check_ask_for_the_day(at_desk):
    clerk = at_desk(OFFICE.person)
    assert "Việc này làm ngày nào?" in clerk.read(f"{FORWARD}?season=2024").main.text
    none = {**reprimands(), "month": "05/2024", "nil": "1"}
    assert "ghi đúng ngày đã làm" in day_said(clerk.send(FORWARD, **none))
    assert "ghi đúng ngày" not in day_said(clerk.send(FORWARD, **none, on="22/05/2024"))
    assert "làm ngày nào?" not in at_desk(STANDING.person).read(REGISTER).main.text


@pytest.mark.parametrize("act", sorted(SHEETS.keys() - {"regulation.issue", "grade.decide-all"}))
@pytest.mark.rotates
def test_every_sheet_has_the_day_outside_its_folds(office, at_desk, act):
    office.reviewing(A)
    roles = {right.role for right in ACTIONS[act].may}
    who = next(w for w in (member(A), HEAD, COUNCIL, CITY, STANDING) if w.role in roles)
    place = f"season=2024&cluster=C1&unit={A}&criterion=I.3&new.group=chung"
    form = at_desk(who.person).read(f"/desk/{who.body}:{who.role}/acts/{act}?{place}").main
    assert form.all("input", name="on")
    assert not any(fold.all("input", name="on") for fold in form.all("details"))
