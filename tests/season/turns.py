"""Law 13: every open disagreement or complaint is somebody's turn, and endings take effect."""

from ledger.aggregates.complaint import Complaint, ComplaintStage
from ledger.aggregates.dispute import CouncilDecisionIssued, DisagreementSettled, Dispute
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.season import Season
from ledger.kernel.actors import Actor, Role
from ledger.office.desk.open_matters import takes
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.organising.directory import standing_bodies
from ledger.questions.working_year.turns import turns

_MOVES_ON = ("dispute.settle", "dispute.escalate", "dispute.decide", "dispute.notify")
_OPEN = {ComplaintStage.RECEIVED, ComplaintStage.ACCEPTED, ComplaintStage.DECIDED}


def somebody_has_the_turn(season, walk):
    ledger = walk.ledger
    council = ledger.state(Season, season).council
    clerk = standing_bodies(ledger, ledger.today()).get(council)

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
        assert not row.turn or any(takes(ledger, act, place) for act in _MOVES_ON), row
        state = ledger.state(Dispute, season, row.dispute)
        assert has_task or _is_on_the_card(ledger, state), (
            f"the card lacks the end of {row.dispute}"
        )
    waiting = {t.asked.get("complaint"): t.act for t in listed(clerk, "STANDING_BODY")}
    for code, state in ledger.states(Complaint, season).items() if clerk else ():
        if state.stage in _OPEN:
            assert code in waiting, f"the complaint {code} is on no list"
            assert takes(ledger, waiting[code], {"season": season, "complaint": code})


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
        later = (line for r in card.past if r.order > ending.order for line in lines_set(r.facts))
        if card.figures(Layer.COUNCIL).get(criterion) != points and all(
            line.criterion != criterion for line in later
        ):
            return False
    return True
