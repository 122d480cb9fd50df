"""Decide whether a command (act) still makes sense for a case, to filter options and drafts.

A matter (việc) is a case with its own life cycle, such as a dispute or a meeting. A place
is the codes in a command's URL path, which identify the matter.
"""

from collections.abc import Mapping

from ledger.acts.act import ACTIONS
from ledger.acts.guard import MATTERS, is_open, matter_at, matter_takes
from ledger.aggregates.award import Award
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.known_place import STREAMS
from ledger.desk.forms.meetings import can_name_meeting
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_at_hand

_STAGES = list(CardStage)


def takes(ledger: Ledger, act: str, place: Mapping[str, str]) -> bool:
    """Return whether an act's form lists the matter at a place.

    What is seldom meant is left out, such as reporting a meeting that was already held.
    """
    matter = matter_at(ledger, ACTIONS[act], place)
    if isinstance(matter, Meeting) and not can_name_meeting(act, matter):
        return False
    return not matter or matter_takes(ACTIONS[act], matter, rules_at_hand(ledger, place["season"]))


def is_overtaken(ledger: Ledger, form: Form) -> bool:
    """Return whether a draft's subject was decided, so that it can no longer be recorded."""
    place, action = form.place, ACTIONS.get(form.act)
    if action is None or not all(place.get(name) for name in action.parameters):
        return False
    if action.offer.levels is Award.is_open:
        award = ledger.state(Award, place["season"], place["unit"])
        return award.granted(dict(form.typed).get("level", ""))
    if action.offer.until_agreed:
        return not is_open(ledger, form.act, place)
    if action.stages and "unit" in place:
        card = ledger.state(Scorecard, place["season"], place["unit"])
        return not {*action.stages} & {*_STAGES[_STAGES.index(card.stage) :]}
    matter = matter_at(ledger, action, place)
    has_ended = matter and MATTERS[action.parameters[-1]].is_ended(matter)
    return bool(has_ended) and not takes(ledger, form.act, place)


def open_within(ledger: Ledger, act: str, season: str) -> frozenset[str] | None:
    """Return the units that have a matter on which an act is possible; None if it names none."""
    name = (ACTIONS[act].parameters or ("",))[-1]
    if name not in MATTERS or not (kind := MATTERS[name]).among:
        return None
    rules = rules_at_hand(ledger, season)
    return frozenset(
        unit
        for unit, state in ledger.states(kind.state, season).items()
        if any(matter_takes(ACTIONS[act], m, rules) for m in getattr(state, kind.among).values())
    )


def takes_any(ledger: Ledger, act: str, season: str, kind: str) -> bool:
    """Return whether an act is still usual on any of a season's matters of one kind."""
    streams = ledger.journal.streams(STREAMS[kind].format(season=season))
    codes = (stream.rpartition("/")[2] for stream in streams)
    return any(takes(ledger, act, {"season": season, kind: code}) for code in codes)
