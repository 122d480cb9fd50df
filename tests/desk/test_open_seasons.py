"""The seasons that are open are worked on side by side, each by the people of its own council."""

import re
from datetime import date, datetime

import pytest

from ledger.desk.forms.next_steps import open_turns
from ledger.kernel.values import VIETNAM
from ledger.mail import letters
from ledger.mail.reminders import queue_due
from ledger.questions.organising.present_roles import work_context
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    FIRST,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    A,
    member,
    second_council,
)

NEW_YEAR = date(2025, 1, 1)
OF_HEAD = f"/desk/{HEAD_UNIT}:HEAD"


@pytest.fixture
def two_seasons(office):
    """Next year's season is open while this one runs, and unit A will lead in it."""
    office.put(
        "season.open", STANDING, code="2025", name="Năm thi đua 2025", kind="CALENDAR",
        starts_on=NEW_YEAR, ends_on=date(2025, 12, 31), council="HD",
    )  # fmt: skip
    office.put(
        "season.adopt-regulation", STANDING, season="2025", regulation="ha-dong-2024",
        from_day=NEW_YEAR,
    )  # fmt: skip
    office.put(
        "cluster.assign-leadership", COUNCIL, cluster="C1", unit=A, role="HEAD", from_day=NEW_YEAR,
        season="2025",
    )  # fmt: skip
    return office


@pytest.mark.parametrize("today", [date(2024, 12, 20), date(2025, 1, 20)])
def test_the_head_keeps_this_years_desk_when_next_years_season_opens(two_seasons, at_desk, today):
    two_seasons.stand.ledger.today = lambda: today
    head = at_desk(HEAD.person)
    for sheet in ("review", "preparatory-meeting", "year-end-conference"):
        assert "năm 2024" in head.read(f"{OF_HEAD}/seasons/2024/clusters/C1/{sheet}").main.text
    assert "Năm 2024" in head.read(f"{OF_HEAD}/work").context.text
    assert head.read(f"{OF_HEAD}/acts/cluster.adjust").response.url.path.endswith("/C1/review")
    assert f"{OF_HEAD}/work" in head.read("/").links


def test_each_head_has_the_drafts_of_their_own_season_only(two_seasons, at_desk):
    two_seasons.stand.ledger.today = lambda: date(2025, 1, 20)
    head, next_head = at_desk(HEAD.person), at_desk(member(A).person)
    place = {"o.season": "2024", "o.cluster": "C1"}
    head.send(f"{OF_HEAD}/acts/cluster.adjust", _do="save", reason="đang soạn", **place)
    assert "đang soạn" in head.read(f"{OF_HEAD}/work").main.text
    assert "đang soạn" not in next_head.read(f"/desk/{A}:HEAD/work").main.text
    next_head.read(f"/desk/{A}:HEAD/seasons/2024/clusters/C1/review", 403)
    head.read(f"{OF_HEAD}/seasons/2025/clusters/C1/review", 403)


def test_a_page_says_its_season_and_its_links_stay_in_it(two_seasons, at_desk):
    clerk, desk = at_desk(member(A).person), f"/desk/{A}:MEMBER"
    assert "Năm 2024" in clerk.read(f"{desk}/work").context.text  # the other has not begun
    board = clerk.read(f"{desk}/seasons/2025/work")
    assert "Năm 2025" in board.context.text
    assert set(board.links) >= {
        f"{desk}/seasons/2024/work",
        f"{desk}/seasons/2025/own-card",
        f"{desk}/acts/scorecard.submit?season=2025",
    }
    assert f"{desk}?season=2025" in board.links
    assert f"{desk}/acts/dispute.raise?season=2025" in clerk.read(f"{desk}?season=2025").links
    start = clerk.read("/")
    roles = [h.text for h in start.main.all("h2") if h.attributes.get("id", "").startswith("place")]
    assert [role[-8:] for role in roles][:2] == ["năm 2024", "năm 2025"]
    assert set(start.links) >= {f"{desk}/seasons/{year}/work" for year in (2024, 2025)}


@pytest.mark.parametrize(
    ("today", "bygone"), [(date(2025, 3, 31), False), (date(2025, 4, 1), True)]
)
def test_what_a_season_long_over_lacks_is_counted_and_folded(two_seasons, at_desk, today, bygone):
    two_seasons.stand.ledger.today = lambda: today
    clerk, desk = at_desk(member(A).person), f"/desk/{A}:MEMBER"
    for path in ("/", f"{desk}/work"):
        folds = [fold.text for fold in clerk.read(path).main.all("summary")]
        assert any(re.fullmatch(r"Năm 2024 còn \d+ việc chưa xong", f) for f in folds) == bygone
    assert "Năm 2024 còn" not in clerk.read(f"{desk}/seasons/2024/work").main.text
    form = clerk.read(f"{desk}/acts/year.register-model").main
    assert any(one.attributes.get("name") == "season" for one in form.all("select")) != bygone


def test_the_weekly_letter_names_what_is_owed_in_each_open_season(two_seasons):
    ledger, readers = two_seasons.stand.ledger, [member(A).person]
    monday = datetime(2025, 1, 20, 9, tzinfo=VIETNAM)
    queue_due(ledger, monday, readers.copy, address="https://so.example", sender="PNV", trial=True)
    (letter,) = letters.due(ledger)
    for year in (2024, 2025):
        assert f"/desk/{A}:MEMBER/seasons/{year}/work" in letter.body


def test_the_season_of_another_council_is_not_ones_own(office):
    second_council(office)
    ledger = office.stand.ledger
    for person, season in ((STANDING.person, "2024"), (HEAD.person, "2024"), ("r-1", "2024-2")):
        at = work_context(ledger, person, ledger.today())
        assert (at.season, {role.seasons for role in at.roles}) == (season, {(season,)})
    assert work_context(ledger, CITY.person, ledger.today()).roles[0].seasons == ("2024", "2024-2")


def test_a_unit_that_moves_next_year_keeps_this_years_criteria(two_seasons, at_desk):
    unit, moved = "PX07", {"document": PAPER, "on_behalf_of": "TP"}
    two_seasons.put(
        "cluster.establish", CITY, code="C2", name="Cụm hai", kind="CUM", council="HD",
        from_day=FIRST, document=PAPER,
    )  # fmt: skip
    two_seasons.put(
        "cluster.leave", STANDING, cluster="C1", unit=unit, to_day=date(2024, 12, 31), **moved
    )
    two_seasons.put("cluster.admit", STANDING, cluster="C2", unit=unit, from_day=NEW_YEAR, **moved)
    sheet = f"/desk/{unit}:MEMBER/seasons/2024/units/{unit}/self-score"
    assert "Tiêu chí I.1" in at_desk(member(unit).person).read(sheet).main.text


def test_the_pages_of_a_stored_form_stay_in_its_season(two_seasons, at_desk):
    place = {"o.season": "2025", "o.cluster": "C1"}
    page = at_desk(member(A).person).send(f"/desk/{A}:MEMBER/acts/dispute.raise", **place)
    years = page.root.one("ul", **{"aria-label": "Năm thi đua"})
    assert years.one("a", **{"aria-current": "true"}).text == "Năm 2025"


def test_a_council_that_was_established_in_error_gives_no_role_to_work_in(office):
    second_council(office)
    ledger = office.stand.ledger
    assert [role.body for role in work_context(ledger, "r-1", ledger.today()).roles] == ["HD2"]
    established = ledger.journal.history("council/HD2")[0]
    office.put("event.declare-error", CITY, position=established.position, reason="nhầm")
    assert not work_context(ledger, "r-1", ledger.today()).roles


def test_a_closed_season_asks_for_no_review(office):
    def asked():
        return {turn.act for turn in open_turns(office.stand.ledger, "2024", HEAD)}

    office.reviewing(A)
    assert "cluster.adjust" in asked()
    office.put("season.close", STANDING, season="2024", reason="hết năm")
    assert "cluster.adjust" not in asked()
