"""Matters (việc) on which an act is still possible: which ones lists offer, and which drafts wait.

The decisions themselves refuse the rest. This only spares people a form that cannot be recorded.
"""

from collections.abc import Callable, Mapping
from typing import Any, NamedTuple, TypeVar

from ledger.acts.act import ACTIONS
from ledger.aggregates.award import Award
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.complaint.complaint import UNDECIDED
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.dispute.dispute import CLOSED
from ledger.aggregates.matter import Matters
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.aggregates.scorecard.stages import LOCKED, TAKES
from ledger.desk.forms import Form
from ledger.desk.meetings import offered
from ledger.events import State
from ledger.ledger import Ledger
from ledger.questions.awaited_scores import cards_in

S = TypeVar("S", bound=State)


class _Kind(NamedTuple):
    """A kind of matter, as an act's path names it."""

    state: type[State]
    stream: str
    is_ended: Callable[[Any], object]
    among: str = ""
    """Where the state has it by code, if one stream holds several."""


_CONDUCT = Conduct.stream_template
_KINDS: Mapping[str, _Kind] = {
    "dispute": _Kind(Dispute, Dispute.stream_template, lambda d: d.stage in CLOSED),
    "complaint": _Kind(Complaint, Complaint.stream_template, lambda c: c.stage not in UNDECIDED),
    "meeting": _Kind(Meeting, Meeting.stream_template, lambda m: m.held_on),
    "inspection": _Kind(Conduct, _CONDUCT, lambda i: i.status != "OPEN", "inspections"),
    "discipline": _Kind(Conduct, _CONDUCT, lambda d: d.withdrawn, "disciplines"),
    "prosecution": _Kind(Conduct, _CONDUCT, lambda p: p.ended, "prosecutions"),
    "shortcoming": _Kind(Conduct, _CONDUCT, lambda s: s.withdrawn, "shortcomings"),
    "replacement": _Kind(Conduct, _CONDUCT, lambda r: r.withdrawn, "replacements"),
    "matter": _Kind(Matters, Matters.stream_template, lambda m: m.violation is not None, "matters"),
}
_TAKES: Mapping[str, Callable[[Any], object]] = {
    "dispute.reserve": lambda _: True,
    "dispute.settle": lambda d: d.stage == "RAISED",
    "dispute.escalate": lambda d: d.stage == "RAISED",
    "dispute.record-ballot": lambda d: d.votable,
    "dispute.decide": lambda d: d.stage == "ESCALATED",
    "dispute.notify": lambda d: d.decision,
    "dispute.reopen": lambda d: d.stage in CLOSED,
    "meeting.detail-attendance": lambda m: m.held_on,
    "meeting.record-content": lambda m: m.held_on,
    "complaint.accept": lambda c: c.stage == "RECEIVED",
    "complaint.refuse": lambda c: c.stage == "RECEIVED",
    "complaint.send": lambda c: c.stage in {"DECIDED", "SENT"},
    "complaint.withdraw": lambda c: c.stage not in {"DECIDED", "SENT", "WITHDRAWN"},
    "complaint.complain-again": lambda c: c.instance == "FIRST" and c.stage != "WITHDRAWN",
    "conduct.complete-remediation": lambda i: i.status == "REMEDIATION_PENDING",
    "conduct.approve-exception": lambda i: (
        not i.exception
        and (i.status == "REMEDIATION_PENDING" or (i.status == "OPEN" and i.signs_of_violation))
    ),
    "conduct.revoke-exception": lambda i: i.exception,
    "conduct.advance-prosecution": lambda p: not p.ended and p.stage != "PROSECUTED",
}
"""When an act is possible on a matter; any other act is, until the matter has ended."""
_UNTIL_GRANTED = frozenset({"award.nominate", "award.propose", "award.decide"})
UNTIL_AGREED = frozenset({"cluster.adjust", "cluster.score"})
"""Acts on all cards of a cluster that are possible until it has agreed its scores."""
_STAGES = list(CardStage)


def takes(ledger: Ledger, act: str, place: Mapping[str, str]) -> bool:
    """Tell whether the stage of the matter at a place allows an act; True if it names none."""
    return _standing(ledger, act, place)[0]


def is_overtaken(ledger: Ledger, form: Form) -> bool:
    """Tell whether what a draft is about has been decided, so that it can no longer be recorded."""
    place, action = form.place, ACTIONS.get(form.act)
    if action is None or not all(place.get(name) for name in action.parameters):
        return False
    if form.act in _UNTIL_GRANTED:
        award = _state(ledger, Award, Award.stream_template.format(**place))
        return award.granted(dict(form.typed).get("level", ""))
    if form.act in UNTIL_AGREED:
        return is_agreed(ledger, place["season"], place["cluster"])
    if action.stages and "unit" in place:
        card = _state(ledger, Scorecard, Scorecard.stream_template.format(**place))
        return not {*action.stages} & {*_STAGES[_STAGES.index(card.stage) :]}
    possible, ended = _standing(ledger, form.act, place)
    return ended and not possible


def is_agreed(ledger: Ledger, season: str, cluster: str) -> bool:
    """Tell whether a cluster has agreed its scores, and no card is left for its head to change."""
    stages = {card.stage for card in cards_in(ledger, season, cluster)}
    return bool(stages & LOCKED) and not stages & {CardStage.EMPTY, CardStage.RETURNED, *TAKES}


def open_within(ledger: Ledger, act: str, season: str) -> frozenset[str] | None:
    """Return the units that have a matter on which an act is possible; None if it names none."""
    name = (ACTIONS[act].parameters or ("",))[-1]
    if name not in _KINDS or not (kind := _KINDS[name]).among:
        return None
    possible = _TAKES.get(act, lambda matter: not kind.is_ended(matter))
    below = ledger.journal.below(kind.stream.format(season=season, unit=""))
    return frozenset(
        stream.rpartition("/")[2]
        for stream, history in below.items()
        if any(map(possible, getattr(kind.state.folded(stream, history), kind.among).values()))
    )


def _standing(ledger: Ledger, act: str, place: Mapping[str, str]) -> tuple[bool, bool]:
    """Return whether an act is possible on the matter at a place, and whether that has ended."""
    parameters = ACTIONS[act].parameters
    name = parameters[-1] if parameters else ""
    if name not in _KINDS or not {*parameters} <= place.keys():
        return True, False
    kind = _KINDS[name]
    matter: Any = _state(ledger, kind.state, kind.stream.format(**place))
    if kind.among:
        matter = getattr(matter, kind.among).get(place[name])
    if matter is None:
        return True, False
    ended = bool(kind.is_ended(matter))
    if act in _TAKES:
        return bool(_TAKES[act](matter)), ended
    return offered(act, matter) if name == "meeting" else not ended, ended


def _state(ledger: Ledger, kind: type[S], stream: str) -> S:
    return kind.folded(stream, ledger.journal.history(stream))
