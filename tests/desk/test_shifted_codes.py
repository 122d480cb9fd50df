"""When a reissue gives a code to another criterion, nothing typed or recorded goes with the code."""

from datetime import date

import pytest

from tests.acts.conftest import (
    COUNCIL,
    CRITERIA,
    HEAD,
    HEAD_UNIT,
    OWN,
    PAPER,
    STANDING,
    A,
    actor,
    lines,
    member,
)
from tests.desk.test_lasting_drafts import (
    OF_CLUSTER,
    ONE_LESS,
    SHEET,
    SWAPPED,
    Sheet,
    leave,
    reissue,
)
from tests.desk.test_recording import DESK, confirm

B = "PX05"
AT_HEAD = f"/desk/{HEAD_UNIT}:HEAD"
REVIEW = f"{AT_HEAD}{OF_CLUSTER}/review"
AFTER_SWAP = {"I_2": "75", "I_3": "120"}


@pytest.fixture
def head(at_desk):
    return at_desk(HEAD.person)


def issue(office, criteria, cluster="C1", by=HEAD, **more):
    office.put(
        "criteria.issue", by, season="2024", cluster=cluster, group="CHUNG", criteria=criteria,
        bonus_inside=True, reason="sửa bộ tiêu chí", **more,
    )  # fmt: skip


def sent_again(office, unit, **other):
    """Take the review and the self-score of a unit back, and send it under the present criteria."""
    for recorded in reversed(office.card(unit).past[1:]):
        office.put("event.declare-error", STANDING, position=recorded.position, reason="ghi nhầm")
    office.reviewing(unit, **other)


def test_a_sent_card_is_reviewed_under_the_names_it_was_sent_with(office, head, at_desk):
    office.reviewing(A)
    Sheet(head, f"{REVIEW}?criterion=I.2").type("points", {A: "60"}).type("reason", {A: "x"}).send()
    reissue(office, SWAPPED)
    sheet = Sheet(head, f"{REVIEW}?criterion=I.2")
    assert "I.2. Tiêu chí I.2 tối đa 125" in sheet.page.main.text
    assert sheet.typed("points") == {"I.2": "60"}
    slip = head.read(f"{AT_HEAD}/acts/scorecard.adjust?season=2024&unit={A}&criterion=I.2")
    assert "I.2. Tiêu chí I.2" in slip.main.text
    own = at_desk(member(A).person).read(f"/desk/{A}:MEMBER/seasons/2024/own-card").main.text
    assert own.index("Tiêu chí I.2") < own.index("Tiêu chí I.3")


def test_the_review_names_the_unit_on_whose_card_a_code_means_something_else(office, head):
    office.reviewing(A)
    reissue(office, SWAPPED)
    office.reviewing(B, **AFTER_SWAP)
    page = head.read(f"{REVIEW}?criterion=I.2").main
    assert "I.2 là «Tiêu chí I.2», tối đa 125" in page.one("th", id=f"u-{A}").text
    assert "I.2 là" not in page.one("th", id=f"u-{B}").text


@pytest.mark.parametrize("saved_first", [True, False], ids=["saved", "still open"])
def test_a_review_draft_follows_only_the_card_that_is_sent_again(office, head, saved_first):
    office.reviewing(A)
    office.reviewing(B)
    sheet = Sheet(head, f"{REVIEW}?criterion=I.2").type("points", {A: "60", B: "61"})
    if saved_first:
        sheet.send()
    reissue(office, SWAPPED)
    sent_again(office, A, **AFTER_SWAP)
    if not saved_first:
        sheet.send()
    second, third = (Sheet(head, f"{REVIEW}?criterion={code}") for code in ("I.2", "I.3"))
    assert second.typed("points", about="unit") == {A: "75,00", B: "61"}
    assert third.typed("points", about="unit") == {A: "60", B: "75,00"}
    assert "I.2 «Tiêu chí I.2» nay là I.3" in third.page.main.text


def by_head(criteria):
    named = {"Tiêu chí I.2", "Tiêu chí I.3"}
    return [row | {"scored_by": "HEAD"} if row["name"] in named else row for row in criteria]


def test_a_scoring_draft_follows_the_card_that_is_sent_again(office, head):
    reissue(office, by_head(CRITERIA))
    office.reviewing(A)
    path = f"{AT_HEAD}/acts/cluster.score?season=2024&cluster=C1"
    Sheet(head, path).type("points", {"I.2": "60", "I.3": "70"}).send()
    reissue(office, by_head(SWAPPED))
    assert Sheet(head, path).typed("points") == {"I.2": "60", "I.3": "70"}
    sent_again(office, A, **AFTER_SWAP)
    sheet = Sheet(head, path)
    assert sheet.typed("points") == {"I.3": "60", "I.2": "70"}
    assert "I.2 «Tiêu chí I.2» nay là I.3" in sheet.page.main.text


def test_each_row_of_the_scoring_form_is_named_as_its_own_card_has_it(office, head):
    reissue(office, by_head(CRITERIA))
    office.reviewing(A)
    reissue(office, by_head(SWAPPED))
    office.reviewing(B, **AFTER_SWAP)
    page = head.read(f"{AT_HEAD}/acts/cluster.score?season=2024&cluster=C1").main.text
    assert f"{A}: I.2. Tiêu chí I.2" in page
    assert f"{B}: I.2. Tiêu chí I.3" in page
    page = head.read(f"{AT_HEAD}{OF_CLUSTER}/preparatory-meeting").main.text
    assert f"I.2. Tiêu chí I.3 (tối đa 75,00); với Phường {A} là «Tiêu chí I.2»" in page
    assert "phiếu chưa có phiếu" not in page


@pytest.mark.parametrize("saved_first", [True, False], ids=["saved", "still open"])
@pytest.mark.parametrize(
    ("criteria", "points", "remark"),
    [
        (SWAPPED, {"I.3": 60, "I.2": 75}, "I.2 «Tiêu chí I.2» nay là I.3"),
        (ONE_LESS, {"I.2": 75}, "không còn phải chấm; bản nháp đã ghi: 60"),
    ],
    ids=["swapped", "one less"],
)
@pytest.mark.rotates
def test_self_scores_entered_for_units_follow(
    office, at_desk, saved_first, criteria, points, remark
):
    clerk, path = at_desk(STANDING.person), f"{DESK}/acts/cluster.submit-scores"
    typed = {
        f"lines.{n}.{part}": value
        for n, line in enumerate(lines(I_2="60"))
        for part, value in (line | {"unit": A}).items()
    } | {"o.season": "2024", "o.cluster": "C1", "_opened": str(clerk.recorded)}
    if saved_first:
        form = clerk.send(path, **typed).response.url.path
    reissue(office, criteria)
    check = clerk.read(form) if saved_first else clerk.send(path, **typed)
    assert remark in check.main.text
    confirm(clerk, check)
    assert points.items() <= office.card(A).own.items()


def test_a_self_score_to_be_sent_again_is_filled_in_by_the_names(office, at_desk):
    office.submitted(A, I_2="60")
    reissue(office, SWAPPED)
    filled = Sheet(at_desk(member(A).person), SHEET).typed("points")
    assert (filled["I.2"], filled["I.3"]) == ("75,00", "60,00")


def test_a_self_score_draft_follows_its_unit_into_another_cluster(office, at_desk):
    given = {"document": PAPER, "on_behalf_of": "TP"}
    office.put(
        "cluster.establish", STANDING, code="C2", kind="CUM", name="Cụm 2", council="HD",
        from_day=date(2024, 1, 1), **given,
    )  # fmt: skip
    clerk = at_desk(member(A).person)
    Sheet(clerk, SHEET).type("points", OWN | {"I.2": "60"}).send()
    leave(office, A)
    office.put("cluster.admit", STANDING, cluster="C2", unit=A, from_day=date(2024, 12, 2), **given)
    office.put(
        "cluster.assign-leadership", COUNCIL, cluster="C2", unit=A, role="HEAD",
        from_day=date(2024, 12, 2), season="2024",
    )  # fmt: skip
    issue(office, SWAPPED, "C2", actor(member(A).person, A, "HEAD"))
    assert Sheet(clerk, SHEET).typed("points")["I.3"] == "60"


@pytest.mark.parametrize(("criteria", "spared"), [(SWAPPED, ["I.3"]), (ONE_LESS, [])])
def test_what_does_not_apply_to_a_unit_stays_with_its_criterion(office, criteria, spared):
    issue(office, CRITERIA, not_applicable="ZERO")
    office.put(
        "criteria.mark-not-applicable", HEAD, season="2024", cluster="C1", group="CHUNG", unit=A,
        criterion="I.2", reason="không được giao",
    )  # fmt: skip
    issue(office, criteria, not_applicable="ZERO")
    history = office.stand.ledger.journal.history("criteria/2024/C1/CHUNG")
    marks = [r.facts for r in history if hasattr(r.facts, "treatment")]
    assert [mark.criterion for mark in marks[1:]] == spared


def test_a_unit_without_a_card_is_told_so_once(at_desk):
    page = at_desk(member(A).person).read(f"/desk/{A}:MEMBER/seasons/2024/own-card")
    assert page.main.one("h1").text == "Phường PX01 chưa gửi điểm tự chấm"
    assert page.main.text.count("chưa gửi") == 1


def test_a_page_that_names_an_impossible_position_is_saved_all_the_same(at_desk):
    at_desk(STANDING.person).send(f"{DESK}/acts/unit.register", _opened="9" * 20)
