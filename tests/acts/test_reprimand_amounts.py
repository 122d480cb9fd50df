"""Acts take the amount that a reprimand's paper states."""

from datetime import date

import pytest

from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.selection import streams_for_bundle
from ledger.journal.journal import Cut
from ledger.kernel.refusals import Refused
from ledger.questions.owed.debts import debts
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.cluster_review import cluster_review
from ledger.questions.supposing.scenario import Scenario, WithdrawReprimand
from ledger.questions.supposing.what_if import what_if
from ledger.questions.working_year.calendar import findings_of_unit
from tests.acts.conftest import COUNCIL, HEAD, INSPECTOR, OFFICE, PAPER, UNITS, A, lines, member
from tests.acts.reprimanding import (
    RECALL,
    agree,
    apply,
    determine,
    forward,
    paper,
    ref,
    told,
    withdraw,
)
from tests.acts.test_evidence_bundles import ACT, MAKE, log  # noqa: F401 — a fixture
from tests.audit.evidence.standalone import verified_alone

pytestmark = pytest.mark.clause("C.3-2")

B, SENT = UNITS[3], date(2024, 11, 22)
FIRST, SECOND = ({"batch": "2024-11", "document": code} for code in ("VB1", "VB2"))


@pytest.fixture
def both(office):
    """Two reprimands name A; the first names three other units too."""
    forward(office, "2024-11", paper(units=[A, *UNITS[3:6]]), paper("VB2", "13"), on=SENT)
    return office


def deduct(office, document="VB1", amount="5", unit=A, **more):
    return apply(office, unit, document=document, amount=amount, points=None, seen=None, **more)


def adjust(office, points, seen, **more):
    return office.put(
        "scorecard.adjust", HEAD, criterion="P.1", points=points, seen=seen, reason="xem lại",
        documents=[PAPER], **more, **office.of(A),
    )  # fmt: skip


def give_back(office, withdrawal, unit=A, **given):
    return office.put(
        "scorecard.reverse-reprimand", HEAD, withdrawal=withdrawal, reason="đã thu hồi", **given,
        **office.of(unit),
    )  # fmt: skip


def spare(office, *units):
    return office.put(
        "reprimand.withdraw", OFFICE, season="2024", batch="2024-11", code="VB1", units=units,
        document=RECALL, reason="nêu nhầm đơn vị",
    ).position  # fmt: skip


def accounts(office, unit=A):
    return [(one.state, one.points_least, one.points_most) for one in told(office, unit=unit)]


def unapplied(office):
    found = findings_of_unit(office.stand.ledger, "2024", A).findings
    return [f.says for f in found if f.finding == "UNAPPLIED_REPRIMAND" and not f.cured_on]


def hear(office, **decided):
    """Let the council decide on a rival's claim about A's penalty line."""
    of = {"season": "2024", "dispute": "YK-1"}
    office.put(
        "dispute.raise", member(B), season="2024", cluster="C1", code="YK-1", kind="SCORE", unit=A,
        criterion="P.1", claimed="-5", reason="chưa trừ điểm phê bình",
    )  # fmt: skip
    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **of)
    effects = [{"unit": A, "criterion": "P.1", "points": "-5", "seen": "0"}]
    return office.put(
        "dispute.decide", COUNCIL, reasons="phải trừ", document=PAPER, effects=effects, **decided,
        **of,
    )  # fmt: skip


@pytest.mark.parametrize("typed", ["5", "-5"])
def test_a_second_reprimand_takes_its_own_amount_however_it_is_signed(both, typed):
    both.reviewing(A)
    deduct(both)
    assert deduct(both, "VB2", typed).events[0].facts.after == -10
    assert accounts(both) == [("APPLIED", 5, 5)] * 2


def test_points_that_deduct_nothing_get_a_notice_and_keep_a_finding(both):
    both.reviewing(A)
    apply(both)
    (notice,) = apply(both, document="VB2", points="-5", seen="-5").notices
    assert "không trừ điểm nào" in notice
    (finding,) = unapplied(both)
    assert "13/UBND-VP" in finding


@pytest.mark.parametrize("given", [{"reason": "Lỗi nhỏ"}, {}], ids=["reason", "floor"])
def test_a_reason_or_the_floor_excuses_a_reprimand_that_costs_nothing(both, given):
    both.reviewing(A)
    deduct(both, amount="5" if given else "30")
    deduct(both, "VB2", "0" if given else "5", **given)
    assert (accounts(both)[1], unapplied(both)) == (("APPLIED", 0, 0), [])


def test_an_amount_stops_at_the_floor_with_a_notice(both):
    both.reviewing(A, P_1="-28")
    receipt = deduct(both)
    assert (receipt.events[0].facts.after, accounts(both)[0]) == (-30, ("APPLIED", 2, 2))
    assert "chỉ trừ được 2,00 điểm" in receipt.notices[0]


def test_an_included_amount_moves_nothing_and_needs_points_that_no_other_paper_has(both):
    both.reviewing(A, P_1="-7")
    assert deduct(both, included=True).events[0].facts.after == -7
    with pytest.raises(Refused, match="chỉ có 2,00 điểm đã trừ"):
        deduct(both, "VB2", "2.01", included=True)
    deduct(both, "VB2", "2", included=True)
    assert accounts(both) == [("APPLIED", 5, 5), ("APPLIED", 2, 2)]


def test_an_amount_and_points_that_disagree_are_refused(both):
    both.reviewing(A)
    with pytest.raises(Refused, match="còn −5,00 điểm"):
        apply(both, amount="5", points="-15")


def test_a_second_deduction_and_one_dated_before_the_lines_figure_get_notices(both):
    both.reviewing(A)
    adjust(both, "-5", "0", cited_numbers="12/UBND-VP", on="2024-12-20")
    assert "lần trừ thứ hai" in deduct(both).notices[0]
    both.put(
        "scorecard.adjust",
        HEAD,
        date(2024, 12, 22),
        criterion="P.1",
        points="-11",
        seen="-10",
        reason="xem lại",
        documents=[PAPER],
        **both.of(A),
    )
    assert any("trước là giảm 1,00" in n for n in deduct(both, "VB2", on="2024-12-21").notices)


def test_returning_one_of_two_leaves_the_other_its_cost(both):
    both.reviewing(A)
    deduct(both)
    deduct(both, "VB2")
    withdrawal = withdraw(both)
    with pytest.raises(Refused, match="chỉ còn trừ 5,00 điểm"):
        give_back(both, withdrawal, amount="5.01")
    give_back(both, withdrawal, amount="5")
    rows = [row for row in feed(both.stand.ledger, "reprimands").rows if row["unit"] == A]
    costs = {row["code"]: (str(row["points_lost"]), str(row["points_returned"])) for row in rows}
    assert costs == {"VB1": ("0.00", "5.00"), "VB2": ("5.00", "0.00")}


def test_points_that_return_more_than_was_deducted_get_a_notice(both):
    both.reviewing(A, P_1="-3")
    deduct(both)
    (notice,) = give_back(both, withdraw(both), points="0", seen="-8").notices
    assert "chỉ còn trừ 5,00 điểm" in notice


def test_a_raise_that_names_no_paper_leaves_a_range_and_counts_it_once(both):
    both.reviewing(A)
    deduct(both)
    deduct(both, "VB2")
    adjust(both, "-5", "-10")
    assert accounts(both) == [("APPLIED", 0, 5)] * 2
    assert [one.points_lost for one in told(both, unit=A)] == [5, 0]
    assert "từ 0 đến 5 điểm" in told(both, unit=A)[1].cost_text


def test_a_reprimand_that_the_head_wipes_unnamed_can_be_applied_again(both):
    both.reviewing(A)
    deduct(both)
    adjust(both, "0", "-5")
    assert (accounts(both)[0], len(unapplied(both))) == (("UNAPPLIED", 0, 0), 2)
    deduct(both)
    assert (accounts(both)[0], len(unapplied(both))) == (("APPLIED", 5, 5), 1)


def test_one_that_the_head_returns_by_name_stays_applied(both):
    both.reviewing(A)
    deduct(both)
    adjust(both, "0", "-5", cited_numbers="12/UBND-VP")
    assert (accounts(both)[0], len(unapplied(both))) == (("APPLIED", 0, 0), 1)
    with pytest.raises(Refused, match="đã được áp dụng"):
        deduct(both)


def test_the_councils_amounts_must_be_borne_out_by_the_line(both):
    both.agreed(A)
    cited = [FIRST | {"amount": "5"}, SECOND | {"amount": "2"}]
    with pytest.raises(Refused, match="chưa trừ đủ"):
        determine(both, "-6.99", "0", reprimands=cited)
    determine(both, "-7", "0", reprimands=cited)
    with pytest.raises(Refused, match="chỉ còn trừ 2,00 điểm"):
        determine(both, "0", "-7", reprimands=[SECOND | {"amount": "2.01"}])
    determine(both, "-5", "-7", reprimands=[SECOND | {"amount": "2"}])
    assert accounts(both) == [("APPLIED", 5, 5), ("APPLIED", 0, 0)]


def test_a_decision_on_a_disagreement_applies_the_reprimand_that_it_names(both):
    both.agreed(A)
    hear(both, reprimands=[FIRST | {"unit": A}])
    assert accounts(both) == [("APPLIED", 5, 5), ("UNAPPLIED", 0, 0)]


def test_one_that_cuts_and_names_none_says_which_stay_unapplied(both):
    both.agreed(A)
    assert sum("vẫn chưa được áp dụng" in notice for notice in hear(both).notices) == 2


def test_a_withdrawal_for_one_unit_leaves_the_others_also_in_a_copy(both):
    forward(both, "2024-12", paper("VB7", units=[A, B]), adds_units=True)
    for unit in (A, B):
        both.reviewing(unit)
    deduct(both)
    withdrawal = spare(both, B)
    assert [accounts(both, unit)[0][0] for unit in (A, B)] == ["APPLIED", "WITHDRAWN_UNAPPLIED"]
    rows = feed(both.stand.ledger, "reprimands").rows
    assert [(row["code"], row["unit"]) for row in rows if row["withdrawn"]] == [("VB1", B)]
    with pytest.raises(Refused, match="đã thu hồi"):
        deduct(both, "VB7", unit=B, batch="2024-12")
    with pytest.raises(Refused, match=f"chỉ thu hồi đối với {B}"):
        give_back(both, withdrawal, amount="5")
    with pytest.raises(Refused, match=f"đã thu hồi đối với {B}"):
        spare(both, A, B)
    give_back(both, spare(both), amount="5")
    assert [one.withdrawal for one in told(both, unit=B)][0] == withdrawal


def test_the_verifier_accepts_a_bundle_with_amounts(both, log, tmp_path):  # noqa: F811
    both.reviewing(A, P_1="-2")
    deduct(both, amount="2", included=True)
    adjust(both, "0", "-2")
    deduct(both)
    adjust(both, "-4", "-5", for_other=True)
    give_back(both, spare(both, A), amount="4")
    agree(both)
    hear(both, reprimands=[SECOND | {"unit": A, "criterion": "P.1", "amount": "5"}])
    made = both.put(MAKE, INSPECTOR, unit=A, **ACT).position
    log.publish()
    verified_alone(bundle(both.stand.ledger, made), tmp_path)


def test_a_bundle_has_the_batch_of_a_reprimand_that_a_cut_only_cites(both):
    both.reviewing(A)
    adjust(both, "-5", "0", cited_numbers="12/UBND-VP")
    ledger = both.stand.ledger
    shown = streams_for_bundle(ledger, "2024", A, None, Cut(ledger.journal.head()[0]))
    assert "reprimand/2024/2024-11" in shown


@pytest.mark.parametrize(("code", "gain"), [("VB1", 5), ("VB2", 2)])
@pytest.mark.parametrize("is_locked", [False, True])
def test_supposing_one_of_two_away_gives_back_what_it_costs(both, code, gain, is_locked):
    both.reviewing(A)
    deduct(both)
    deduct(both, "VB2", "2")
    if is_locked:
        agree(both)
        determine(both, "-8", "-7")
    away = WithdrawReprimand(kind="WITHDRAW_REPRIMAND", batch="2024-11", document=code)
    supposed = what_if(both.stand.ledger, Scenario(season="2024", decisions=(away,)))
    (unit,) = [one for one in supposed.units if one.unit == A]
    assert (unit.after.figure - unit.before.figure, unit.after.layer) == (gain, unit.before.layer)


def test_a_withdrawal_for_all_units_of_one_copy_spares_no_other(office):
    forward(office, "2024-11", paper())
    forward(office, "2024-12", paper("VB7", units=[B]), adds_units=True)
    spare(office, A)
    assert [accounts(office, unit)[0][0] for unit in (A, B)] == ["WITHDRAWN_UNAPPLIED", "UNAPPLIED"]


def test_a_reprimand_that_the_floor_stopped_is_due_again_once_the_line_rises(both):
    both.reviewing(A)
    deduct(both, amount="30")
    deduct(both, "VB2")
    give_back(both, withdraw(both), amount="30")
    assert (accounts(both)[1], len(unapplied(both))) == (("UNAPPLIED", 0, 0), 1)
    assert deduct(both, "VB2").events[0].facts.after == -5


def test_at_the_floor_the_councils_papers_share_only_what_it_cuts(both):
    both.agreed(A, P_1="-28")
    determine(both, "-30", "-28", reprimands=[one | {"amount": "5"} for one in (FIRST, SECOND)])
    assert accounts(both) == [("APPLIED", 2, 2), ("APPLIED", 0, 0)]


def test_a_withdrawn_reprimand_is_owed_on_each_line_that_it_holds(both):
    both.reviewing(A)
    deduct(both)
    both.put(
        "scorecard.adjust", HEAD, criterion="I.3", points="72", seen="75", reason="bị phê bình",
        documents=[PAPER], cited_numbers="12/UBND-VP", **both.of(A),
    )  # fmt: skip
    withdrawal = withdraw(both)
    give_back(both, withdrawal, amount="5")
    assert accounts(both)[0] == ("WITHDRAWN_UNANSWERED", 3, 3)
    assert give_back(both, withdrawal, amount="3").events[0].facts.criterion == "I.3"
    assert accounts(both)[0] == ("WITHDRAWN_ANSWERED", 0, 0)
    with pytest.raises(Refused, match="đã được xử lý"):
        give_back(both, withdrawal, amount="0")


def test_the_part_that_the_floor_stopped_is_due_too_and_is_no_second_deduction(both):
    both.reviewing(A, P_1="-24")
    deduct(both)
    deduct(both, "VB2", "2")
    (notice,) = give_back(both, withdraw(both), amount="5").notices
    assert "còn 1,00 điểm chưa trừ" in notice
    assert ["còn 1,00 điểm chưa trừ" in says for says in unapplied(both)] == [True]
    waits = cluster_review(both.stand.ledger, "2024", "C1").awaited
    assert [one.asked["amount"] for one in waits if "chưa trừ đủ" in one.says] == ["1"]
    assert not deduct(both, "VB2", "1").notices
    assert (accounts(both)[1], unapplied(both)) == (("APPLIED", 2, 2), [])
    assert told(both, unit=A)[1].repeated == ()


def test_the_council_adds_to_a_reprimand_only_by_a_stated_amount(both):
    both.reviewing(A)
    deduct(both)
    agree(both)
    with pytest.raises(Refused, match="đã được áp dụng"):
        determine(both, "-8", "-5", reprimands=[FIRST])
    determine(both, "-8", "-5", reprimands=[FIRST | {"amount": "3"}])
    assert (accounts(both)[0], told(both, unit=A)[0].repeated) == (("APPLIED", 8, 8), ())


def test_applying_a_reprimand_over_its_own_remainder_is_warned_of_and_stays_a_debt(both):
    both.reviewing(A)
    first = deduct(both).position
    deduct(both, "VB2", "2")
    both.put("event.declare-error", HEAD, position=first, reason="ghi nhầm")
    assert "vẫn giảm 5,00 điểm của một việc đã bỏ" in deduct(both).notices[0]
    owed = debts(both.stand.ledger.reckoning(), "2024", date(2024, 12, 31))
    assert [debt.code for debt in owed] == ["REMAINDER"]


def test_points_returned_for_a_withdrawal_that_is_void_keep_a_finding(both):
    both.reviewing(A)
    deduct(both)
    withdrawal = withdraw(both)
    give_back(both, withdrawal, amount="5")
    both.put("event.declare-error", OFFICE, position=withdrawal, reason="ghi nhầm")
    assert any("sau khi một việc bị bỏ" in says for says in unapplied(both))


def test_a_reprimand_whose_void_batch_was_entered_again_is_not_found_unapplied(office):
    batch = forward(office, "2024-11", paper(), on=SENT).position
    office.reviewing(A)
    deduct(office)
    office.put("event.declare-error", OFFICE, position=batch, reason="ghi nhầm")
    forward(office, "2024-11-2", paper(), on=SENT)
    assert (accounts(office), unapplied(office)) == ([("APPLIED", 5, 5)], [])


def test_leaving_out_the_first_of_two_lets_the_second_keep_its_amount(both):
    both.reviewing(A)
    first = deduct(both).position
    deduct(both, "VB2", "2")
    supposed = what_if(both.stand.ledger, Scenario(season="2024", without=(first,)))
    (unit,) = [one for one in supposed.units if one.unit == A]
    assert unit.after.figure - unit.before.figure == 5


def test_supposing_away_a_paper_that_only_the_self_score_cites_gives_it_back(both):
    own = [n | {"evidence": [ref()]} if n["criterion"] == "P.1" else n for n in lines(P_1="-5")]
    both.put("scorecard.submit", member(A), lines=own, **both.of(A))
    away = WithdrawReprimand(kind="WITHDRAW_REPRIMAND", batch="2024-11", document="VB1")
    supposed = what_if(both.stand.ledger, Scenario(season="2024", decisions=(away,)))
    (unit,) = [one for one in supposed.units if one.unit == A]
    assert (unit.after.figure - unit.before.figure, unit.after.layer) == (5, unit.before.layer)
