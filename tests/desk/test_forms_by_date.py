"""A form with an earlier day shows and uses that day's figures, whatever the ledger has since."""

import pytest

from tests.acts.conftest import HEAD_UNIT, STANDING, A
from tests.acts.late_clerk import Clerk, Paper, december
from tests.desk.test_recording import confirm

DESK = "/desk/PNV:STANDING_BODY"
CITED = "Thông báo số 5/TB-CTĐ ngày 05/12/2024"
FOR_HEAD = {"on_behalf_of": f"{HEAD_UNIT}:HEAD", "source.printed": CITED}
ADJUST = {
    "o.season": "2024", "o.unit": A, "criterion": "I.1", "points": "365", "seen": "367",
    "reason": "Thiếu một khoản", "documents.0.printed": CITED, **FOR_HEAD,
}  # fmt: skip


@pytest.fixture
def typist(office):
    """I.1 has 370 points from 2 December and 367 from the 8th; the card is locked on the 10th."""
    office.stand.ledger.today = lambda: december(21)
    papers = [
        Paper("review", december(2), {(A, "I.1"): "-10"}),
        Paper("review", december(8), {(A, "I.1"): "-3"}),
        Paper("preparatory", december(10)),
    ]
    typist = Clerk(office, papers)
    for paper in papers:
        typist.type(paper)
    return typist


def test_points_typed_beside_todays_figure_are_confirmed_against_that_of_their_day(typist, at_desk):
    clerk = at_desk(STANDING.person)
    asked = clerk.send(f"{DESK}/acts/scorecard.adjust", **ADJUST)
    assert "từ 370,00 thành 365" in asked.main.text
    assert not asked.main.all("input", name="_version")
    path = asked.response.url.path
    form = clerk.read(f"{path}?edit").main.text
    assert "ngày 05/12/2024 có 370,00" in form
    assert "Sổ sẽ không nhận" not in form
    confirm(clerk, clerk.send(path, _do="settle", **{"_moved.seen": "go"}))
    assert [typist.points(december(day))[A, "I.1"] for day in (4, 5, 8)] == [370, 365, 367]


def test_the_standing_body_can_choose_a_locked_scorecard_for_an_earlier_document(typist, at_desk):
    page = at_desk(STANDING.person).read(f"{DESK}/acts/scorecard.submit?season=2024&choose")
    (passed,) = (g for g in page.main.all("optgroup") if "Đã qua" in g.attributes["label"])
    assert A in {option.attributes["value"] for option in passed.all("option")}


def test_a_typed_table_does_not_carry_todays_points_into_an_earlier_day(typist, at_desk):
    clerk = at_desk(STANDING.person)
    page = clerk.read(f"{DESK}/acts/cluster.adjust?season=2024&cluster=C1")
    form = page.main.one("form", class_="card")
    cells = {"shown": form.one("input", name="shown").attributes["value"], f"{A}/I.1": "367,00"}
    again = clerk.send(form.attributes["action"], 422, **cells, **{"source.printed": CITED})
    assert "ngày 05/12/2024 có 370,00" in again.main.text


def test_the_sheet_of_an_earlier_meeting_shows_the_totals_of_its_day(typist, at_desk):
    clerk, place = at_desk(STANDING.person), {"o.season": "2024", "o.cluster": "C1"}
    sheet = clerk.send(
        f"{DESK}/acts/cluster.hold-preparatory", _do="save", on="05/12/2024", **place
    )
    totals = {field.attributes.get("value") for field in sheet.main.all("input")}
    assert str(sum(n for (unit, _), n in typist.points(december(5)).items() if unit == A)) in totals
