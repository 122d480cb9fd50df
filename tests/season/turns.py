"""Law 13: every open disagreement, complaint or debt is somebody's turn, and endings take effect."""

from functools import cache

from ledger.acts.custom_regulations import rights_among, scopes_of
from ledger.acts.guard import is_open
from ledger.aggregates.award import Award, AwardCancelled, AwardDecided, AwardReviewClosed
from ledger.aggregates.complaint import Complaint, ComplaintDecided, ComplaintStage
from ledger.aggregates.dispute import CouncilDecisionIssued, DisagreementSettled, Dispute
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.season import Season
from ledger.desk.forms.open_matters import is_matter_offered
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import successors
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.organising.directory import standing_bodies
from ledger.questions.owed.debts import debts
from ledger.questions.working_year.turns import turns

_MOVES_ON = ("dispute.settle", "dispute.escalate", "dispute.decide", "dispute.notify")
_OPEN = {ComplaintStage.RECEIVED, ComplaintStage.ACCEPTED, ComplaintStage.DECIDED}


def somebody_has_the_turn(season, walk):
    ledger = walk.ledger
    council = ledger.state(Season, season).council
    clerk = standing_bodies(ledger, ledger.today()).get(council)

    @cache
    def listed(body, role):
        return turns(ledger, season, Actor(person="p", body=body, role=Role(role))) if body else ()

    for row in disputes(ledger, season).disputes:
        owing = [row.turn, row.referred_to, *(row.parties if row.unapplied is not None else ())]
        owed = (turn for one in owing if one for turn in listed(one.code, one.role))
        above = listed(clerk, "STANDING_BODY") if clerk else listed(council, "COUNCIL")
        has_task = any(turn.dispute == row.dispute for turn in (*owed, *above))
        if row.turn or row.referred_to:
            assert has_task, f"{row.dispute} is {row.stage}, and on no list"
        place = {"season": season, "dispute": row.dispute}
        assert not row.turn or any(is_matter_offered(ledger, act, place) for act in _MOVES_ON), row
        state = ledger.state(Dispute, season, row.dispute)
        assert has_task or _is_on_the_card(ledger, state), (
            f"the card lacks the end of {row.dispute}"
        )
    unpaid = debts(ledger.reckoning(), season, ledger.today())
    for debt in unpaid:
        desks = (debt.debtor.code, debt.debtor.role), (clerk, "STANDING_BODY"), (council, "COUNCIL")
        assert any(
            turn.debt == debt and (not debt.debtor.code or _may(ledger, season, body, role, turn))
            for body, role in desks
            for turn in listed(body, role)
        ), f"nobody who may do it has on a list: {debt}"
        place = {"season": season, "cluster": debt.cluster}
        has_way = any(is_open(ledger, way.act, place | way.asked) for way in debt.ways)
        assert has_way or ledger.state(Season, season).closed, f"no stage allows paying {debt}"
    for code, state in ledger.states(Complaint, season).items():
        is_owed = any(debt.complaint == code for debt in unpaid)
        assert is_owed or _has_taken_effect(ledger, state), f"the complaint {code} changed nothing"
    steps = (turn for turn in listed(clerk, "STANDING_BODY") if not turn.debt)
    waiting = {turn.form_values.get("complaint"): turn.act for turn in steps}
    for code, state in ledger.states(Complaint, season).items() if clerk else ():
        if state.stage in _OPEN:
            assert code in waiting, f"the complaint {code} is on no list"
            assert is_matter_offered(ledger, waiting[code], {"season": season, "complaint": code})


def _may(ledger, season, body, role, turn):
    """Tell whether a role has the right to a debt's act."""
    scopes = scopes_of(ledger, Actor(person="p", body=body, role=Role(role)), [season])
    return any(right.role == role for right in rights_among(scopes, turn.act))


def _has_taken_effect(ledger, state):
    """Tell whether a complaint's last ruling asks for nothing, or its award was decided anew."""
    rulings = [r for r in state.past if type(r.facts) is ComplaintDecided]
    if not rulings or rulings[-1].facts.effect == "STANDS":
        return True
    past, named = ledger.state(Award, state.code(1), state.matter.unit).past, state.matter.against
    against = successors(past).get(named) or next((r for r in past if r.position == named), None)
    return against is None or any(
        isinstance(r.facts, AwardDecided | AwardCancelled)
        or (type(r.facts) is AwardReviewClosed and r.facts.complaint == state.code(2))
        for r in past
        if r.order > against.order
    )


def _is_on_the_card(ledger, state):
    """Tell whether the points that ended a disagreement were set, or a later step set others."""
    ending = next((r for r in state.past if r.position == state.result and state.is_closed), None)
    named = []
    if ending and type(ending.facts) is CouncilDecisionIssued:
        named = [
            (e.unit, e.criterion, e.after) for e in ending.facts.effects if e.before != e.after
        ]
    elif ending and type(ending.facts) is DisagreementSettled and ending.facts.points is not None:
        named = [(state.matter.unit, state.matter.criterion, ending.facts.points)]
    for unit, criterion, points in named:
        card = ledger.state(Scorecard, state.code(1), unit)
        later = (
            line for r in card.past if r.order > ending.order for line in line_movements(r.facts)
        )
        if card.figures(Layer.COUNCIL).get(criterion) != points and all(
            line.criterion != criterion for line in later
        ):
            return False
    return True
