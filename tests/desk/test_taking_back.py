"""A clerk mends a form where it was filled in, and a mended paper gives the act its day."""

from datetime import date

import pytest

from ledger.questions.working_year.calendar import calendar
from tests.acts.conftest import COUNCIL, HEAD, OFFICE, STANDING, A
from tests.acts.test_disputes import escalated
from tests.desk.mistakes import mend, resent
from tests.desk.test_entering import AT, DESK, links
from tests.desk.test_office_files import into_form, load, workbook
from tests.desk.test_recording import confirm
from tests.desk.test_true_days import FORWARD, batches, day_said, last, reprimands


def as_shown(page) -> dict[str, str]:
    """Return the fields of a slip as a browser would send them."""
    inputs = (one.attributes for one in page.main.all("input"))
    typed = {
        one["name"]: one.get("value", "")
        for one in inputs
        if one.get("type") not in {"file", "radio", "checkbox"} or "checked" in one
    }
    for select in page.main.all("select"):
        chosen = [one for one in select.all("option") if "selected" in one.attributes]
        if chosen:
            typed[select.attributes["name"]] = chosen[0].attributes["value"]
    return typed


def test_a_papers_line_that_is_mended_gives_the_act_its_number_day_and_month(at_desk):
    clerk = at_desk(OFFICE.person)
    confirm(clerk, clerk.send(FORWARD, **reprimands("21/5/2024")))
    line = {"documents.0.document.printed": "Công văn số 7/UBND ngày 22/07/2024"}
    confirm(clerk, resent(clerk, mend(clerk, clerk.recorded), line))
    event = last(clerk)
    assert (event.facts.month, event.facts.documents[0].document.number) == ("2024-07", "7")
    assert event.on == event.facts.sent_on == date(2024, 7, 22)


def test_a_day_that_was_typed_is_there_again_after_a_correction(at_desk):
    clerk = at_desk(OFFICE.person)
    confirm(clerk, clerk.send(FORWARD, **reprimands("21/05/2024"), on="24/05/2024"))
    assert as_shown(mend(clerk, clerk.recorded))["on"] == "24/05/2024"


def test_a_list_of_several_months_that_is_corrected_opens_with_all_of_them(at_desk):
    clerk = at_desk(OFFICE.person)
    confirm(clerk, clerk.send(FORWARD, **reprimands("06/05/2024", "22/07/2024")))
    form, since = mend(clerk, clerk.recorded, "whole=1"), clerk.recorded + 2  # the declarations
    confirm(clerk, resent(clerk, form, {f"documents.{n}.document.issuer": "Quận" for n in (0, 1)}))
    assert [day for _, day, _ in batches(clerk, since)] == [date(2024, 5, 6), date(2024, 7, 22)]


def test_reprimands_entered_for_the_office_are_not_early_unless_a_day_says_so(at_desk):
    clerk, act = at_desk(STANDING.person), f"{DESK}/acts/reprimand.forward"
    blank = clerk.read(f"{act}?season=2024&batch=2024-12&on_behalf_of=VP")
    assert as_shown(blank)["month"] == ""
    confirm(clerk, clerk.send(act, **reprimands("06/05/2024", "29/06/2024"), on_behalf_of="VP"))
    confirm(clerk, clerk.send(act, **reprimands("02/07/2024"), on_behalf_of="VP", on="05/07/2024"))
    states = {one.duty: one.state for one in calendar(clerk.ledger, "2024", "C1").duties}
    assert [states[f"REPRIMANDS/2024-0{n}"] for n in (5, 6, 7)] == ["DONE", "DONE", "TOO_EARLY"]


def test_a_form_asks_for_the_day_of_a_duty_that_was_due_before_the_ledger_was_kept(office, at_desk):
    office.put("council.keep-ledger-from", STANDING, council="HD", kept_from=date(2024, 12, 26))
    none = {**reprimands(), "month": "05/2024", "nil": "1"}
    assert "ghi đúng ngày đã làm" in day_said(at_desk(OFFICE.person).send(FORWARD, **none))


def test_a_step_of_one_click_leads_back_to_the_review_or_on_to_its_slip(office, at_desk):
    office.submitted(A)
    head, desk = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD"
    sheet, act = f"{desk}/seasons/2024/clusters/C1/review", f"{desk}/acts/cluster.open-reviews"
    assert head.read(sheet).main.one("form", action=act).all("input", name="on_page")
    check = head.send(act, **AT, on_page="1")
    assert head.read(*links(check, "Sửa lại phiếu")).response.url.path == sheet
    assert head.read(*links(check, "Mở phiếu đầy đủ")).main.all("input", name="on")


def test_a_decision_with_faults_stays_on_the_hearing_sheet(office, at_desk):
    office.agreed(A)
    escalated(office)
    council, typed = at_desk(COUNCIL.person), {"o.season": "2024", "o.dispute": "YK1"}
    sheet = council.send("/desk/HD:COUNCIL/acts/dispute.decide", **typed, on="31/02", on_page="1")
    assert sheet.response.url.path == "/seasons/2024/disputes/YK1/hearing"
    assert "Ngày của việc: " in sheet.main.one("section", role="alert").text
    slip = council.read(*links(sheet, "mở phiếu đầy đủ"))
    assert as_shown(slip)["on"] == "31/02"


def test_a_season_that_has_begun_is_opened_as_of_its_first_day(at_desk):
    clerk, act = at_desk(STANDING.person), f"{DESK}/acts/season.open?starts_on="
    days = [as_shown(clerk.read(act + day))["on"] for day in ("01/09/2024", "01/01/2099", "x")]
    assert days == ["01/09/2024", "", ""]


@pytest.mark.resting
def test_what_a_file_filled_is_mended_on_the_page_of_the_file(at_desk):
    clerk = at_desk(OFFICE.person)
    rows = ("Số, ký hiệu", "Ngày", "Trích yếu", "Đơn vị"), ("45/VP", "21/05/2024", "Phê bình", A)
    page = load(
        clerk, "VP:OFFICE", "reprimand.forward", workbook(*rows), season="2024", batch="2024-12"
    )
    first = into_form(clerk, page, on="23/05/2024")
    back = clerk.read(*links(first, "Sửa lại phiếu"))
    assert (back.response.url, as_shown(back)["on"]) == (page.response.url, "23/05/2024")
    since, second = clerk.recorded, into_form(clerk, back, on="24/05/2024")
    assert second.response.url == first.response.url
    confirm(clerk, second)
    assert batches(clerk, since) == [("2024-05", date(2024, 5, 24), 1)]
