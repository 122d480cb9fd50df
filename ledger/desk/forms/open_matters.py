"""Decide whether a command (act) still makes sense for a case, to filter options and drafts.

A matter (việc) is a case with its own life cycle, such as a dispute or a meeting. A place is the
codes in a command's URL path; the last path parameter names the kind of matter, a key of `MATTERS`.
A draft is a form that was filled in but not recorded. `ACTIONS` maps a command's name to its
declaration, whose `offer` holds the conditions under which forms offer it.
"""

from collections.abc import Collection, Mapping

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.errors import ABOVE_THE_LOCK
from ledger.acts.correcting.late_papers import may_be_late
from ledger.acts.correcting.past_of_day import PastOfDay
from ledger.acts.guard import MATTERS, is_open, matter_allows, matter_at
from ledger.aggregates.award import Award
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.draft_day import form_day
from ledger.desk.forms.form_context import STREAMS
from ledger.desk.forms.meetings import can_name_meeting
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording

_STAGES = list(CardStage)
"""The stages of a unit's scorecard, in order. `action.stages` are those that allow a command."""


def is_matter_offered(ledger: Ledger, act: str, place: Mapping[str, str]) -> bool:
    """Return whether an act's form lists the matter at a place.

    What is seldom meant is left out, such as reporting a meeting that was already held.
    """
    matter = matter_at(ledger, ACTIONS[act], place)
    if isinstance(matter, Meeting) and not can_name_meeting(act, matter):
        return False
    return not matter or matter_allows(
        ACTIONS[act], matter, rules_for_wording(ledger, place["season"])
    )


def is_past(stage: str, stages: Collection[str]) -> bool:
    """Return whether a scorecard at `stage` has left all of `stages` behind."""
    return {*stages}.isdisjoint(_STAGES[_STAGES.index(CardStage(stage)) :])


def is_draft_obsolete(ledger: Ledger, form: Form) -> bool:
    """Return whether a draft's subject was decided, so that it can no longer be recorded."""
    place, action = form.place, ACTIONS.get(form.act)
    if action is None or not all(place.get(name) for name in action.parameters):
        return False  # an unknown command, or a draft that has no subject yet
    if form.by.role in ABOVE_THE_LOCK and may_be_late(action) and (day := form_day(form)):
        ledger = PastOfDay(ledger, day).ledger  # It can still be recorded at its day.
    if action.offer.levels is Award.is_open:  # the command needs an award that is not granted yet
        award = ledger.state(Award, place["season"], place["unit"])
        return award.is_granted(dict(form.typed).get("level", ""))
    if action.offer.until_agreed:  # for a whole cluster, until its scores are agreed
        return not is_open(ledger, form.act, place)
    if action.stages and "unit" in place:
        card = ledger.state(Scorecard, place["season"], place["unit"])
        return is_past(card.stage, action.stages)
    matter = matter_at(ledger, action, place)
    if not matter:
        return False
    kind = MATTERS[action.parameters[-1]]
    # Some commands are still offered after their matter has ended.
    return bool(kind.is_ended(matter)) and not is_matter_offered(ledger, form.act, place)


def units_with_open_matter(ledger: Ledger, act: str, season: str) -> frozenset[str] | None:
    """Return the units that have a matter on which a command is possible.

    This applies to matters that are stored together in one stream per unit, such as inspections.
    Return None for a command on anything else.
    """
    action = ACTIONS[act]
    kind = MATTERS.get(action.parameters[-1]) if action.parameters else None
    if kind is None or not kind.container_attribute:
        return None
    rules = rules_for_wording(ledger, season)
    units = set()
    for unit, state in ledger.states(kind.state, season).items():
        matter_by_code = getattr(state, kind.container_attribute)
        if any(matter_allows(action, matter, rules) for matter in matter_by_code.values()):
            units.add(unit)
    return frozenset(units)


def is_any_matter_offered(ledger: Ledger, act: str, season: str, kind: str) -> bool:
    """Return whether a command's form lists any of a season's matters of a kind, e.g. "dispute"."""
    streams = ledger.journal.streams(STREAMS[kind].format(season=season))
    codes = (stream.rpartition("/")[2] for stream in streams)
    return any(is_matter_offered(ledger, act, {"season": season, kind: code}) for code in codes)
