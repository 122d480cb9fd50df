"""Awards by place at the desk: what is filled in, what is shown beforehand, and how a tie ends."""

import pytest

from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.acts.conftest import COUNCIL, DISTRICT, HEAD, PAPER, STANDING, UNITS
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.desk.test_recording import confirm
from tests.regulations.test_awards import BY_PLACE, CONFERENCE, nominate, proposal, scored
from tests.regulations.ward import SEASON, WARD, under

A, B, C, D = UNITS[:4]
PROPOSALS = f"/desk/HD:COUNCIL/seasons/{SEASON}/awards/proposals"
WITHOUT_CONFERENCE = BY_PLACE.replace(', "meeting.yearend"', "").replace(
    'ballot_percent = 70\ncluster_ballot_percent = 60\nbefore = ["NOMINATED"]\n', ""
)
A_THIRD = BY_PLACE.replace("places = 1", 'at_most = { share = "1/3" }').replace(
    "scale =", 'ties = ["BALLOT"]\nscale ='
)
"""Seven units have two flags."""


def chosen(page) -> dict[str, str]:
    """Return what is selected on a page, by field."""
    return {
        select.attributes["name"]: option.attributes["value"]
        for select in page.main.all("select")
        for option in select.all("option")
        if "selected" in option.attributes and option.attributes["value"]
    }


def levels(page) -> list[tuple[str, str]]:
    """Return the units of a sheet with the awards that are filled in."""
    return [
        (page.main.one("input", name=name.replace("level", "unit")).attributes["value"], level)
        for name, level in chosen(page).items()
        if name.endswith(".level")
    ]


def test_without_nominations_the_places_fill_the_sheet_that_leads_to_the_paper(stand, at_desk):  # noqa: F811
    ward, council = under(stand, WITHOUT_CONFERENCE), at_desk(COUNCIL.person)
    for unit, points in ((A, "380"), (B, "370"), (C, "100"), (D, "90")):
        ward.submitted(unit, I_1=points)
    sheet = council.read(PROPOSALS)
    assert levels(sheet) == [(A, "CO"), (A, "TT"), (B, "GK"), (B, "TT"), (C, "GK")]
    hidden = {
        field.attributes["name"]: field.attributes.get("value", "")
        for field in sheet.main.all("input", type="hidden")
    }
    typed = {**hidden, **chosen(sheet), "document.printed": "TTr 01"}
    confirm(
        council, council.send(sheet.main.one("form", method="post").attributes["action"], **typed)
    )
    paper = proposal(ward)
    assert "Có 3 tập thể được đề nghị" in paper
    assert "- Giấy khen của xã cho 02 tập thể" in paper
    assert levels(council.read(PROPOSALS)) == []


def test_a_third_flag_is_shown_beforehand_and_a_tie_goes_by_the_ballots(stand, at_desk):  # noqa: F811
    ward, head = under(stand, A_THIRD), at_desk(HEAD.person)
    for unit, points in ((A, "380"), (B, "370"), (C, "370"), (D, "300")):
        ward.submitted(unit, I_1=points)
    desk = f"/desk/{HEAD.body}:HEAD"
    conference = head.read(f"{desk}{CONFERENCE}")
    assert levels(conference) == [(A, "CO"), (B, "TT"), (C, "TT"), (D, "GK")]  # B and C are tied
    assert sum("checked" in box.attributes for box in conference.main.all("input", value="TT")) == 2
    scored(ward, {})

    def flags() -> tuple[str, ...]:
        return standings(stand.ledger, SEASON, "C1").places[0].inside

    assert flags() == (A,)
    votes = [{"unit": B, "in_favour": 5, "against": 2}, {"unit": C, "in_favour": 6, "against": 1}]
    ward.put(
        "cluster.record-ballot", HEAD, season=SEASON, cluster="C1", level="CO", meeting="TK",
        results=votes, document=PAPER,
    )  # fmt: skip
    assert flags() == (A, C)

    form = head.read(f"{desk}/acts/award.nominate?season={SEASON}&unit={C}")
    assert "checked" in form.main.one("input", name="level", value="CO").attributes

    for unit in (A, C):
        nominate(ward, unit, "CO")
    third = {"o.season": SEASON, "o.unit": B, "level": "CO", "meeting": "TK"}
    check = head.send(f"{desk}/acts/award.nominate", **third)
    assert "ngoài số được xét theo thứ hạng: có 2 suất" in check.main.text
    assert "vượt 1 đơn vị so với số lượng" in check.main.text
    confirm(head, check)
    found = findings_of_cluster(stand.ledger, SEASON, "C1").findings
    assert {(one.finding, one.unit) for one in found} >= {
        ("OVER_QUOTA", None),
        ("OUTSIDE_PLACES", B),
    }
    proposed = [row for row in levels(at_desk(COUNCIL.person).read(PROPOSALS)) if row[1] != "TT"]
    assert proposed == [(A, "CO"), (C, "CO"), (B, "GK"), (D, "GK")]  # C won the tie


def test_the_standings_do_not_call_an_award_the_highest_beside_those_by_place(stand, at_desk):  # noqa: F811
    flag = 'threshold = "930.00"'
    under(
        stand, WARD.replace(flag, f"{flag}\nby_place = true\nplaces = 1").partition("[[cases]]")[0]
    ).submitted(A)
    page = at_desk(COUNCIL.person).read(f"/seasons/{SEASON}/clusters/C1/standings").main.text
    assert ("Mức không xét theo thứ hạng" in page, "Mức cao nhất" in page) == (True, False)


ONE_AWARD = (
    BY_PLACE.partition("[[awards]]")[0]
    + """[[awards]]
clause = "2"
code = "BK"
name = "Bằng khen của tỉnh"
granted_by = "CITY"
threshold = "900.00"
"""
)


@pytest.mark.resting
def test_a_sole_award_is_filled_in_only_for_those_who_earn_it_and_goes_upward(stand, at_desk):  # noqa: F811
    ward, council = under(stand, ONE_AWARD), at_desk(COUNCIL.person)
    for unit, points in ((A, "380"), (B, "370"), (C, "100")):
        ward.submitted(unit, I_1=points)
    sheet = council.read(PROPOSALS)
    assert levels(sheet) == [(A, "BK"), (B, "BK")]
    hidden = (field.attributes for field in sheet.main.all("input", type="hidden"))
    typed = {field["name"]: field.get("value", "") for field in hidden}
    typed |= dict(zip(chosen(sheet), ("BK", ""), strict=True))
    saved = council.send("/desk/HD:COUNCIL/acts/award.propose-all", **typed, _do="save")
    assert levels(saved) == [(A, "BK")]

    ward.put("award.propose", COUNCIL, level="BK", document=PAPER, **ward.of(A))
    clerk, board = (
        at_desk(STANDING.person),
        f"/desk/{STANDING.body}:STANDING_BODY/seasons/{SEASON}/work",
    )
    (upward,) = [link for link in clerk.read(board).links if "upward" in link]
    assert levels(clerk.read(upward)) == [(A, "BK")]
    ward.put("award.propose", DISTRICT, level="BK", document=PAPER, **ward.of(A))
    assert upward not in clerk.read(board).links
