"""Matters (việc) on which an act is still possible: which ones lists offer, and which drafts wait.

The decisions themselves refuse the rest. This only spares people a form that cannot be recorded.
"""

from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from ledger.acts.act import ACTIONS
from ledger.acts.steps import stages_in
from ledger.aggregates.award import Award
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.matter import Matters
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.aggregates.scorecard.stages import LOCKED, TAKES
from ledger.kernel.events import State
from ledger.ledger import Ledger
from ledger.office.desk.forms import Form
from ledger.office.desk.meetings import offered
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.scoring import awaited_scores


class _Kind(NamedTuple):
    """A kind of matter, as an act's path names it."""

    state: type[State]
    is_ended: Callable[[Any], object]
    among: str = ""
    """Where the state has it by code, if one stream holds several."""


_KINDS: Mapping[str, _Kind] = {
    "dispute": _Kind(Dispute, lambda d: d.is_closed),
    "complaint": _Kind(Complaint, lambda c: not c.is_undecided),
    "meeting": _Kind(Meeting, lambda m: m.held_on),
    "inspection": _Kind(Conduct, lambda i: i.status != "OPEN", "inspections"),
    "discipline": _Kind(Conduct, lambda d: d.withdrawn, "disciplines"),
    "prosecution": _Kind(Conduct, lambda p: p.ended, "prosecutions"),
    "shortcoming": _Kind(Conduct, lambda s: s.withdrawn, "shortcomings"),
    "replacement": _Kind(Conduct, lambda r: r.withdrawn, "replacements"),
    "matter": _Kind(Matters, lambda m: m.violation is not None, "matters"),
}
MATTERS = {name: kind.state.stream_kind for name, kind in _KINDS.items()}
"""The kind of stream that holds each kind of matter."""
_STAGES = list(CardStage)


def takes(ledger: Ledger, act: str, place: Mapping[str, str], *, usual: bool = True) -> bool:
    """Tell whether the stage of the matter at a place allows an act; True if it names none.

    `usual` also rules out what is possible but seldom meant, such as reporting a held meeting.
    """
    return _standing(ledger, act, place, usual=usual)[0]


def is_for(ledger: Ledger, act: str, place: Mapping[str, str], body: str) -> bool:
    """Tell whether a body may put an act on the matter at a place, as far as the matter says."""
    offer = ACTIONS[act].offer
    if not (offer.done_by or offer.only_by):
        return True
    matter = _matter(ledger, ACTIONS[act].parameters[-1], place)
    is_done = offer.done_by and body in offer.done_by(matter)
    return not is_done and (offer.only_by and offer.only_by(matter)) in {None, body}


def is_overtaken(ledger: Ledger, form: Form) -> bool:
    """Tell whether what a draft is about has been decided, so that it can no longer be recorded."""
    place, action = form.place, ACTIONS.get(form.act)
    if action is None or not all(place.get(name) for name in action.parameters):
        return False
    if action.offer.levels is Award.is_open:
        award = ledger.state(Award, place["season"], place["unit"])
        return award.granted(dict(form.typed).get("level", ""))
    if action.offer.until_agreed:
        return not cluster_takes(ledger, form.act, place["season"], place["cluster"])
    if action.stages and "unit" in place:
        card = ledger.state(Scorecard, place["season"], place["unit"])
        return not {*action.stages} & {*_STAGES[_STAGES.index(card.stage) :]}
    possible, ended = _standing(ledger, form.act, place)
    return ended and not possible


def cluster_takes(ledger: Ledger, act: str, season: str, cluster: str) -> bool:
    """Tell whether the stages of a cluster's cards allow an act on the whole cluster."""
    action = ACTIONS[act]
    if not (action.offer.until_agreed or action.stages or action.offer.stages):
        return True
    present = {*awaited_scores.stages_in(ledger.reckoning(), season, cluster).values()}
    if action.offer.until_agreed:
        return not present & LOCKED or bool(present & {CardStage.EMPTY, CardStage.RETURNED, *TAKES})
    rules = rules_at_hand(ledger, season, ledger.today())
    return not present.isdisjoint(stages_in(rules, act, action.stages))


def open_within(ledger: Ledger, act: str, season: str) -> frozenset[str] | None:
    """Return the units that have a matter on which an act is possible; None if it names none."""
    name = (ACTIONS[act].parameters or ("",))[-1]
    if name not in _KINDS or not (kind := _KINDS[name]).among:
        return None
    possible = ACTIONS[act].offer.when or (lambda matter: not kind.is_ended(matter))
    return frozenset(
        unit
        for unit, state in ledger.states(kind.state, season).items()
        if any(map(possible, getattr(state, kind.among).values()))
    )


def _standing(
    ledger: Ledger, act: str, place: Mapping[str, str], *, usual: bool = True
) -> tuple[bool, bool]:
    """Return whether an act is possible on the matter at a place, and whether that has ended."""
    parameters = ACTIONS[act].parameters
    name = parameters[-1] if parameters else ""
    if name not in _KINDS or not {*parameters} <= place.keys():
        return True, False
    if (matter := _matter(ledger, name, place)) is None:
        return True, False
    ended = bool(_KINDS[name].is_ended(matter))
    if usual and name == "meeting" and not offered(act, matter):
        return False, ended
    if when_under := ACTIONS[act].offer.when_under:
        return bool(when_under(matter, rules_at_hand(ledger, place["season"]))), ended
    when = ACTIONS[act].offer.when
    return bool(when(matter)) if when else name == "meeting" or not ended, ended


def _matter(ledger: Ledger, name: str, place: Mapping[str, str]) -> Any:  # noqa: ANN401 — any kind
    kind = _KINDS[name]
    state = ledger.state(kind.state, *(place[part] for part in kind.state.stream_key))
    return getattr(state, kind.among).get(place[name]) if kind.among else state
