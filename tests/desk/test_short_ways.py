"""The clerk's short ways from a paper to its record keep the paper's day and author."""

from datetime import date

import pytest

from tests.acts.conftest import HEAD_UNIT, STANDING, UNITS, A
from tests.desk.test_entering import DESK, chosen, links
from tests.desk.test_office_files import PRINTED, as_written, into_form, load, workbook
from tests.desk.test_preview import Previewing
from tests.desk.test_recording import confirm

WORK = f"{DESK}/seasons/2024/work"


@pytest.mark.resting
def test_the_page_of_a_file_asks_for_its_paper_and_day(office, at_desk):
    clerk, book = at_desk(STANDING.person), workbook(*PRINTED, sheet=A)
    hat = DESK.removeprefix("/desk/")
    page = load(clerk, hat, "cluster.submit-scores", book, season="2024", cluster="C1")
    page = as_written(clerk, page)
    assert page.main.one("input", name="on")
    assert page.main.one("input", name="document.printed")
    paper = {"document.printed": "Báo cáo số 8/BC-UBND ngày 02/12/2024", "on": ""}
    confirm(clerk, into_form(clerk, page, **paper))
    assert office.stand.journal.at(clerk.recorded).on == date(2024, 12, 2)


def test_a_review_that_changes_nothing_is_one_recording(office, at_desk):
    clerk = at_desk(STANDING.person)
    office.submitted(A)
    board = clerk.read(WORK)
    assert not links(board, "ghi theo văn bản của cụm phó : Rà soát")
    for unit in {*UNITS} - {A}:
        office.submitted(unit)
    (way,) = links(clerk.read(WORK), "ghi theo văn bản của cụm trưởng : Rà soát")
    seen = Previewing(clerk, clerk.read(way))
    seen.press("Tiếp tục", {"source.printed": "Thông báo số 3/TB ngày 10/12/2024"})
    assert chosen(seen.page, "on_behalf_of") == [HEAD_UNIT]
    seen.press("Đưa vào phiếu")
    confirm(clerk, seen.page)
    assert {office.score(unit)["stage"] for unit in UNITS} == {"REVIEWED"}


def test_a_units_card_leads_the_clerk_to_its_disagreement(office, at_desk):
    office.submitted(A)
    clerk = at_desk(STANDING.person)
    (way,) = links(clerk.read(f"/seasons/2024/units/{A}/scorecard"), "Ghi thay: đơn vị nêu")
    form = clerk.read(way)
    assert chosen(form, "on_behalf_of") == chosen(form, "unit") == [A]
