"""A document states points for a group or the total, and the ledger invents no criterion's."""

from datetime import date
from decimal import Decimal
from random import Random

import pytest

from ledger.aggregates.scorecard import Layer
from ledger.aggregates.scorecard.statement import statement
from ledger.audit.evidence.bundle import bundle
from ledger.audit.verification.replaying import replay
from ledger.kernel.refusals import Conflict, Refused
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.acts.conftest import (
    COUNCIL,
    CRITERIA,
    HEAD,
    HEAD_UNIT,
    INSPECTOR,
    OWN,
    PAPER,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)
from tests.acts.reprimanding import agree, apply, forward, paper, ref, told, withdraw
from tests.audit.evidence.published import Log
from tests.audit.evidence.standalone import verified_alone
from tests.season.verifying import figures_add_up

pytestmark = pytest.mark.clause("B.II.2")
TOTAL, CARD, CLUSTER = (
    "TONG-DIEM", {"season": "2024", "unit": A}, {"season": "2024", "cluster": "C1"},
)  # fmt: skip
FOR_HEAD = {"on_behalf_of": HEAD_UNIT, "represented": "HEAD", "source": PAPER}
WHY = {"reason": "rà soát", "documents": [PAPER]}


def adjust(office, criterion, points, seen, on=None, **more):
    given = {"criterion": criterion, "points": points, "seen": seen} | FOR_HEAD | WHY | more
    return office.put("scorecard.adjust", STANDING, on, **given, **CARD)


def rows(*figures, **more):
    return [{"unit": A, "criterion": c, "points": p, "seen": s, **more} for c, p, s in figures]


def adjust_all(office, *figures, **more):
    return office.put("cluster.adjust", HEAD, lines=rows(*figures), **WHY, **more, **CLUSTER)


def determine(office, *figures, **more):
    decided = [{k: v for k, v in row.items() if k != "unit"} for row in rows(*figures, **more)]
    given = {"lines": decided, "document": PAPER, "reason": "xét"}
    return office.put("scorecard.determine", COUNCIL, **given, **CARD)


def set_by(receipt):
    facts = [r.facts for r in receipt.events]
    figures = [f for e in facts for f in getattr(e, "lines", [e]) if hasattr(f, "after")]
    return [(f.criterion, f.after) for f in figures]


def total(office):
    """Return the card's total, once its statement and both verifiers are seen to agree."""
    card = office.card(A)
    figure = card.total_and_missing(Layer.COUNCIL)[0]
    assert sum(p.effect for p in statement(card.past)) == figure
    assert not [*replay(card.stream, office.stand.journal.history(card.stream))]
    figures_add_up(office.stand.ledger, [card.stream])
    return figure


def test_a_change_below_a_difference_must_say_whether_it_itemises(office):
    office.reviewing(A)
    [stated] = adjust(office, "II", "187", "190").events
    assert "mục II (chưa chia theo tiêu chí): từ 190,00 thành 187,00" in stated.facts.words()
    assert total(office) == office.total(A, "review") == 944.5
    with pytest.raises(Refused, match="mục II đã được trừ 3,00 điểm") as refused:
        adjust(office, "II.1", "169", "170")
    assert refused.value.field == "itemises"
    _, restated = adjust(office, "II.1", "169", "170", itemises=True).events
    assert "mục II giữ nguyên 187,00 điểm" in restated.facts.words()
    assert total(office) == 944.5
    assert set_by(adjust(office, "II.1", "168", "169", itemises=False)) == [("II.1", 168)]
    assert total(office) == 943.5
    adjust(office, "I.3", "74", "75")
    assert total(office) == 942.5


def test_a_document_that_gives_the_group_or_all_its_lines_is_not_asked(office):
    office.reviewing(A)
    first = adjust_all(office, (TOTAL, "940", "947.5"), ("II", "187", "190"), ("II.4", "19", "20"))
    assert set_by(first) == [("II.4", 19), ("II", 187), (TOTAL, 940)]
    given = adjust_all(office, ("II", "186", "187"), ("II.4", "18", "19"), (TOTAL, "939", "940"))
    assert set_by(given) == [("II.4", 18)]
    whole = adjust_all(office, ("II.1", "169", "170"), ("II.4", "18", "18"), (TOTAL, "939", "939"))
    assert set_by(whole) == [("II.1", 169), ("II.4", 18), ("II", 187), (TOTAL, 939)]
    with pytest.raises(Conflict):
        adjust_all(office, ("II", "180", "190"), (TOTAL, "939", "939"))
    assert total(office) == 939


def test_no_figure_takes_a_group_out_of_its_range(office):
    office.reviewing(A)
    with pytest.raises(Refused, match="mục II: 200,01 điểm"):
        adjust(office, "II", "200.01", "190")
    adjust(office, "II", "199", "190")
    with pytest.raises(Refused, match="sẽ thành 200,01 điểm"):
        adjust(office, "II.1", "171.01", "170", itemises=False)
    adjust(office, "II.1", "171", "170", itemises=False)
    adjust(office, "II.1", "180", "171", itemises=True)
    assert total(office) == 957.5


def test_a_table_states_its_groups_after_its_reprimands(office):
    office.reviewing(A)
    forward(office, "2024-11", paper())
    cut = {"batch": "2024-11", "document": "VB1", "criterion": "P.1", "amount": "5"}
    table = [{"unit": A, "reprimands": [cut], "completed": True}]
    figures = (TOTAL, "940", "947.5"), ("II", "189", "190"), ("II.4", "19", "20")
    receipt = adjust_all(office, *figures, table=table)
    assert set_by(receipt) == [("II.4", 19), ("P.1", -5), (TOTAL, 940)]
    assert receipt.events[-1].facts.total == total(office) == 940


@pytest.mark.parametrize("is_applied", [True, False])
def test_a_reprimand_held_on_a_group_is_given_back_there(office, is_applied):
    office.reviewing(A)
    forward(office, "2024-11", paper())
    if is_applied:
        apply(office, criterion="II", points=None, seen=None, amount="2")
    else:
        adjust(office, "II", "188", "190", documents=[ref()])
    adjust(office, "II.1", "171", "170", itemises=False)
    assert [(p.state, p.points_least) for p in told(office)] == [("APPLIED", 2)]
    given = {"withdrawal": withdraw(office), "amount": "2", "reason": "thu hồi"}
    assert set_by(office.put("scorecard.reverse-reprimand", HEAD, **given, **CARD)) == [("II", 191)]
    assert [(p.state, p.points_most) for p in told(office)] == [("WITHDRAWN_ANSWERED", 0)]
    assert total(office) == 948.5


def test_an_itemised_reprimand_is_deducted_once(office):
    office.reviewing(A)
    forward(office, "2024-11", paper())
    adjust(office, "II", "188", "190", documents=[ref()])
    adjust(office, "II.1", "168", "170", documents=[ref()], itemises=True)
    assert [(p.points_least, p.points_most) for p in told(office)] == [(2, 2)]
    assert total(office) == 945.5


def test_the_council_states_a_group_only_after_the_cluster_has_finished(office):
    office.reviewing(A)
    with pytest.raises(Refused, match="khi cụm, khối đã chấm xong"):
        determine(office, ("II", "187", "190"))
    agree(office)
    determine(office, (TOTAL, "940", "947.5"))
    with pytest.raises(Refused, match="tổng điểm đã được trừ 7,50"):
        determine(office, ("I.3", "70", "75"))
    itemised = determine(office, ("I.3", "70", "75"), itemises=True)
    assert set_by(itemised) == [("I.3", 70), (TOTAL, 940)]
    assert (office.total(A, "agreed"), total(office)) == (947.5, 940)


def test_a_verification_sets_criteria_before_their_groups(office):
    office.agreed(A)
    figures = (TOTAL, "940", "947.5"), ("II", "189", "190"), ("II.4", "19", "20")
    given = {"lines": rows(*figures, reason="thẩm định"), "document": PAPER, **CLUSTER}
    receipt = office.put("cluster.verify-scores", COUNCIL, **given)
    assert (set_by(receipt), total(office)) == ([("II.4", 19), (TOTAL, 940)], 940)
    other = {"unit": UNITS[3], "criterion": "I.3", "points": "74", "seen": "75", "reason": "x"}
    office.agreed(UNITS[3])
    given["lines"] = [other, *rows(("I.3", "74", "75"), reason="thẩm định")]
    refused = office.refused(Refused, "cluster.verify-scores", COUNCIL, **given)
    assert [fault.path for fault in refused.errors] == [("lines", 1, "itemises")]
    given["lines"][1]["itemises"] = True
    office.put("cluster.verify-scores", COUNCIL, **given)
    assert total(office) == 940


def test_a_deduction_that_could_hide_a_zero_makes_that_unknown(office):
    office.reviewing(A)
    adjust(office, "II", "170.01", "190")
    assert office.score(A)["zero"] is False
    adjust(office, "II", "170", "170.01")
    assert office.score(A)["zero"] is None


def test_no_new_criterion_has_the_code_of_a_difference(office):
    criteria = [row | {"code": "II._"} if row["code"] == "II.4" else row for row in CRITERIA]
    given = {"criteria": criteria, "group": "CHUNG", "reason": "sửa", "bonus_inside": True}
    assert "hãy đổi mã" in office.refused(Refused, "criteria.issue", HEAD, **given, **CLUSTER).says


def test_a_whole_table_is_corrected_with_its_groups(office):
    office.reviewing(A)
    adjust(office, TOTAL, "945", "947.5")

    def table(points, **more):
        figures = rows(("II", points, "190"), ("II.4", "19", "20"), itemises=True)
        given = {"lines": figures, "table": [{"unit": A, "completed": True}], **FOR_HEAD, **WHY}
        return office.put("cluster.adjust", STANDING, **given, **more, **CLUSTER)

    slip = table("180")
    assert set_by(slip) == [("II.4", 19), (TOTAL, 945), ("II", 180), (TOTAL, 945)]
    table("188", corrects={"position": slip.events[0].position, "reason": "nhầm", "whole": True})
    assert (office.card(A).figure("II", Layer.REVIEW), total(office)) == (188, 945)


def test_a_restatement_follows_the_correction_of_its_figure_and_of_its_change(office):
    office.reviewing(A)
    stated = adjust(office, "II", "187", "190").position
    adjust(office, "II.1", "169", "170", itemises=True)
    adjust(office, "II", "185", "190", corrects={"position": stated, "reason": "nhầm"})
    assert total(office) == 942.5
    for itemises, expected in ((True, 942.5), (False, 940.5)):
        change = next(r for r in office.card(A).past if vars(r.facts).get("criterion") == "II.1")
        corrects = {"position": change.position, "reason": "nhầm"}
        adjust(office, "II.1", "168", "170", itemises=itemises, corrects=corrects)
        assert total(office) == expected


@pytest.mark.parametrize("seed", range(8))
def test_a_stated_figure_holds_after_corrections_voidings_and_late_documents(office, seed):
    rng, on = Random(seed), lambda day: date(2024, 12, day)  # noqa: S311 — no secret
    own = {"on_behalf_of": A, "represented": "MEMBER", "source": PAPER, **CARD}
    sent = office.put("scorecard.submit", STANDING, on(1), lines=lines(), **own).position
    office.put("scorecard.open-review", STANDING, on(2), **FOR_HEAD, **CARD)
    adjust(office, "I.3", "73", "75", on(3))
    group, seen = ("I", Decimal(573)) if seed % 2 else (TOTAL, Decimal("945.5"))
    figure = seen - rng.randint(0, 4)
    if seed % 4 < 2:
        adjust(office, group, figure, seen, on(10))
        adjust(office, "I.2", "119", "120", on(11), itemises=figure != seen or None)
        figure -= figure == seen
    else:
        office.put("scorecard.complete-review", STANDING, on(9), **FOR_HEAD, **CARD)
        met = {"meeting": office.prepared(), "cards": [{"unit": A}], **FOR_HEAD, **CLUSTER}
        office.put("cluster.agree-scores", STANDING, on(21), **met)
        given = {"lines": [{"criterion": group, "points": figure, "seen": seen}], "reason": "xét"}
        office.put("scorecard.determine", COUNCIL, on(23), document=PAPER, **given, **CARD)
    is_exact, late = seed % 4 >= 2 or office.card(A).past[-1].facts.restates, Decimal(OWN["I.1"])
    for what in rng.sample(("typo", "late", "void"), 3):
        if what == "typo":
            typed = lines(I_2="118" if is_exact else "120", I_3="74")
            corrects = {"position": sent, "reason": "nhầm", "keep_stated": False}
            office.put("scorecard.submit", STANDING, on(1), lines=typed, corrects=corrects, **own)
        elif what == "late":
            adjust(office, "I.1", late - rng.randint(1, 5), late, on(5))
        else:
            cut = next(r for r in office.card(A).past if vars(r.facts).get("criterion") == "I.3")
            office.put("event.declare-error", STANDING, position=cut.position, reason="nhầm")
        assert office.card(A).figure(group, Layer.COUNCIL) == figure, what
        assert total(office) == office.score(A)["figure"]


def test_the_verifier_accepts_a_bundle_with_such_a_figure(office, tmp_path):
    log = Log(office.stand, tmp_path / "log")
    office.put("scorecard.submit", member(A), lines=lines(), **CARD)
    office.put("scorecard.open-review", HEAD, **CARD)
    adjust_all(office, ("II", "187", "190"))
    agree(office)
    determine(office, (TOTAL, "940", "944.5"))
    made = office.put("evidence-bundle.make", INSPECTOR, reason="thanh tra", **CARD)
    log.publish()
    verified_alone(bundle(office.stand.ledger, made.position), tmp_path)


def test_a_total_that_the_cut_of_the_lines_gives_leaves_the_ranking_sum(office):
    criteria = [row | {"max": "200"} if row["code"] == "III.1" else row for row in CRITERIA]
    given = {"criteria": criteria, "group": "CHUNG", "reason": "sửa", "bonus_inside": False}
    office.put("criteria.issue", HEAD, **given, **CLUSTER)
    office.reviewing(A, III_1="200")
    assert office.score(A)["whole_sum"] == 1005
    cut = {"kind": "DEDUCT_REPRIMAND", "unit": A, "criterion": TOTAL, "points": 2}
    supposed = what_if(office.stand.ledger, Scenario(season="2024", decisions=[cut]))
    assert [u.after.figure for u in supposed.units if u.unit == A] == [998]
    for points, seen, ranked in (("1000", "1000", 1005), ("998", "1000", 998)):
        adjust(office, TOTAL, points, seen)
        assert (total(office), office.score(A)["whole_sum"]) == (Decimal(points), ranked)


def test_a_correction_takes_no_group_out_of_its_range(office):
    own = {"on_behalf_of": A, "represented": "MEMBER", "source": PAPER, **CARD}
    sent = office.put("scorecard.submit", STANDING, lines=lines(), **own).position
    office.put("scorecard.open-review", STANDING, **FOR_HEAD, **CARD)
    adjust(office, "II", "199", "190")
    change = adjust(office, "II.1", "171", "170", itemises=False).position
    corrects = {"position": sent, "reason": "nhầm"}
    with pytest.raises(Refused, match="sẽ thành 210,00 điểm"):
        office.put("scorecard.submit", STANDING, lines=lines(II_1="160"), corrects=corrects, **own)
    corrects = {"position": change, "reason": "nhầm"}
    with pytest.raises(Refused, match="sẽ thành 204,00 điểm"):
        adjust(office, "II.1", "175", "170", itemises=False, corrects=corrects)
    assert total(office) == 957.5


def test_a_voiding_takes_no_group_out_of_its_range(office):
    office.reviewing(A)
    raised = adjust(office, "II.1", "180", "170").position
    adjust(office, "II", "199", "200")
    cut = adjust(office, "II.1", "179", "180", itemises=False).position
    with pytest.raises(Refused, match="sẽ thành 208,00 điểm"):
        office.put("event.declare-error", STANDING, position=raised, reason="nhầm")
    for position in (cut, raised):
        office.put("event.declare-error", STANDING, position=position, reason="nhầm")
    assert total(office) == 956.5


def test_a_late_group_below_an_agreed_total_is_not_undone_in_the_meetings_name(office):
    own = {"on_behalf_of": A, "represented": "MEMBER", "source": PAPER, **CARD}
    office.put("scorecard.submit", STANDING, date(2024, 12, 1), lines=lines(), **own)
    office.put("scorecard.open-review", STANDING, date(2024, 12, 2), **FOR_HEAD, **CARD)
    table = [{"unit": A, "completed": True, "agreed": True}]
    given = {"lines": rows((TOTAL, "940", "947.5")), "table": table, "meeting": office.prepared()}
    office.put(
        "cluster.adjust", STANDING, date(2024, 12, 21), **given, **FOR_HEAD, **WHY, **CLUSTER
    )
    adjust(office, "II", "187", "190", date(2024, 12, 5))
    assert (office.card(A).figure("II", Layer.AGREED), total(office)) == (187, 940)
