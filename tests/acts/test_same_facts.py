"""The English and the Vietnamese answers give the same facts, and neither misleads."""

import re

import pytest

from ledger.questions.scoring.explanation import explanation
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    UNITS,
    A,
    member,
)
from tests.cli.conftest import thidua  # noqa: F401 — a fixture

B = UNITS[3]
CLUSTER = {"season": "2024", "cluster": "C1"}
FLAG = {"level": "CITY_FLAG"}


@pytest.fixture
def ask(thidua, office):  # noqa: F811
    """Return what runs a command in English, then in Vietnamese."""

    def ask(command, *words):
        said = [thidua(office, "--lang", lang, command, "2024", *words) for lang in ("en", "vi")]
        assert [status for status, _, _ in said] == [0, 0], said
        return said[0][1], said[1][1]

    ask.office = office
    return ask


def adjust(office, unit, criterion, seen, points, **more):
    given = {"criterion": criterion, "seen": seen, "points": points, "documents": [PAPER]}
    return office.put("scorecard.adjust", HEAD, reason="x", **given, **more, **office.of(unit))


def test_an_adjustment_after_the_councils_decision_is_marked_as_not_counting(ask):
    ask.office.reviewing(A)
    adjust(ask.office, A, "I.1", "380", "370")
    line = {"criterion": "I.1", "points": "390", "seen": "370"}
    decided = ask.office.put(
        "scorecard.determine", COUNCIL, lines=[line], document=PAPER, reason="x", **ask.office.of(A)
    ).position
    adjust(ask.office, A, "I.1", "390", "350")
    adjust(ask.office, A, "I.2", "120", "110")
    for asked in (A, "I.1"), (A,):
        english, vietnamese = ask("explain", *asked)
        mark = f"This does not count: the council had set the points in event {decided}."
        assert re.search(rf"390.00 → 350.00.*\n.*\n    {mark}", english), english
        assert re.search(rf"390,00 → 350,00.*\n.*\n.*không được tính, .* {decided}\.\n", vietnamese)
        assert (english.count("not count"), vietnamese.count("không được tính")) == (1, 1)

    ask.office.put("event.declare-error", STANDING, position=decided, reason="x")
    steps = explanation(ask.office.stand.ledger, "2024", A, "I.1").lines[0].steps
    assert [step.overruled_by for step in steps] == [None] * 4


def test_a_head_that_raises_itself_is_told_apart_from_one_that_lowers_itself(ask):
    ask.office.reviewing(HEAD_UNIT)
    adjust(ask.office, HEAD_UNIT, "I.1", "380", "390")
    adjust(ask.office, HEAD_UNIT, "I.2", "120", "110")
    for asked, raises in {(): 1, ("I.1",): 1, ("I.2",): 0}.items():
        english, vietnamese = ask("explain", HEAD_UNIT, *asked)
        assert english.count("raised the points of their own unit") == raises
        assert vietnamese.count("tự nâng điểm đơn vị mình") == raises


@pytest.mark.resting
def test_the_party_rating_and_an_open_disagreement_are_named(ask):
    ask.office.reviewed(A)
    ask.office.rated(A)
    about = {"code": "YK-7", "kind": "SCORE", "criterion": "I.1", "claimed": "395", "unit": A}
    ask.office.put("dispute.raise", member(A), reason="x", **about, **CLUSTER)
    english, vietnamese = ask("explain", A)
    assert "Party rating: excellent completion of tasks" in english
    assert "Xếp loại tổ chức đảng: Hoàn thành xuất sắc nhiệm vụ" in vietnamese
    for english, vietnamese in ask("explain", A), ask("explain", A, "I.1"):
        assert re.search("YK-7 is still open: .*I.1, 395.00 claimed", english)
        assert re.search("YK-7 chưa giải quyết xong: .*I.1.*395,00", vietnamese)
    assert "YK-7" not in "".join(ask("explain", A, "I.2"))
    ask.office.put("dispute.withdraw", member(A), season="2024", dispute="YK-7", reason="x")
    assert "YK-7" not in "".join(ask("explain", A))


def test_a_figure_that_is_stated_for_a_group_is_told_with_what_it_already_included(ask):
    ask.office.reviewing(A)
    adjust(ask.office, A, "II", "190", "185")
    adjust(ask.office, A, "II.1", "170", "167", itemises=True)
    for english, vietnamese in ask("explain", A), ask("explain", A, "II"):
        assert ("not itemised" in english, "chưa chia" in vietnamese.lower()) == (True, True)
        assert ("kept at 185.00" in english, "giữ nguyên 185,00" in vietnamese) == (True, True)
        assert "already included the change in II.1" in english
        assert "thay đổi ở II.1 đã tính" in vietnamese


def test_a_unit_under_review_has_its_self_score_and_the_review_is_open(ask):
    criteria = [
        {"code": code, "name": code, "max": "500", "type": "graded", "scored_by": scorer}
        for code, scorer in (("I", "SELF"), ("II", "HEAD"))
    ]
    ask.office.put(
        "criteria.issue",
        HEAD,
        group="CHUNG",
        criteria=criteria,
        reason="x",
        document=PAPER,
        **CLUSTER,
    )
    own = [{"criterion": "I", "points": "450"}, {"criterion": "II", "points": "440"}]
    ask.office.put("scorecard.submit", member(A), lines=own, **ask.office.of(A))
    ask.office.put("scorecard.open-review", HEAD, **ask.office.of(A))
    english, vietnamese = ask("explain", A)
    assert "Việc rà soát chưa xong; ban đầu 890,00 điểm (tự chấm)" in vietnamese
    assert "còn 1 tiêu chí chưa chấm" in vietnamese
    for said in english, ask("eligibility", A)[0]:
        assert "The review is open; it began with 890.00 points (self-scored)" in said
        assert "no points" not in said
    assert re.search(
        r"890.00 points .*; the review is open; provisional", ask("standings", "C1")[0]
    )


def nominate(office, *units):
    office.put(
        "meeting.hold",
        HEAD,
        meeting="TK",
        kind="YEAREND",
        chair=HEAD_UNIT,
        present=UNITS,
        **CLUSTER,
    )
    for unit in units:
        office.verified(unit)
        office.rated(unit)
        office.put("award.nominate", HEAD, meeting="TK", **FLAG, **office.of(unit))


@pytest.mark.resting
def test_a_tie_is_given_in_the_order_that_the_council_decided(ask):
    quotas = [{"cluster": "C1", "number": 1, **FLAG}]
    ask.office.put("guidance.issue", DISTRICT, season="2024", document=PAPER, quotas=quotas)
    nominate(ask.office, A, B)
    assert "by the rules: nobody yet" in ask("standings", "C1")[0]
    order = {"units": [B, A], "document": PAPER, "reason": "x"}
    ask.office.put("guidance.decide-tie", COUNCIL, **order, **FLAG, **CLUSTER)
    for asked in ("standings", "C1"), ("awards", "--all"), ("explain", A):
        assert f"order decided by the council: {B}, {A}" in ask(*asked)[0], asked
    assert f"đã quyết định thứ tự: {B}, {A}" in ask("awards", "--all")[1]
    assert f"{B}, 947.50 points, in line for: City emulation flag" in ask("explain", A)[0]


def test_a_missing_ballot_is_named_as_the_councils_when_the_cluster_has_voted(ask):
    nominate(ask.office, A)
    of = {"level": "GOV_FLAG", **ask.office.of(A)}
    votes = {"level": "GOV_FLAG", "document": PAPER, "results": [{"unit": A, "in_favour": 7}]}
    ask.office.put("cluster.record-ballot", HEAD, meeting="TK", **votes, **CLUSTER)
    ask.office.put("award.propose", COUNCIL, document=PAPER, **of)
    assert "no ballot of the council is recorded" in ask("awards", "--all")[0]
