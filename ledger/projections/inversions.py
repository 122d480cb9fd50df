"""Inversions: events that overwrite a value set by an event with a later date (ADR 66).

Folds apply events in recorded order, so an older document that is entered late overrides a newer
one. Commands reject this when it is certain, and findings report the remaining cases.

| The older event                                             | Result                         |
| ----------------------------------------------------------- | ------------------------------ |
| has a stated date, and so has the later one                 | refused                        |
| is appended to a criterion, or closes the scorecard         | notice and finding             |
| is older only by its document's date, which may be mistyped | notice and finding             |
| is already stored, or is restored                           | finding                        |
| replaces an event without a stated date                     | notice; on a card, a form asks |
| changes nothing, or is one of two reprimands                | nothing                        |
| is an official rating over an unrevised provisional one     | nothing                        |
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from ledger.kernel.events import AnyRecorded
from ledger.kernel.setting import Sets, Thing
from ledger.kernel.values import DocumentRef, printed_day


def stated_day(recorded: AnyRecorded) -> date | None:
    """Return the effective date that an event's author entered, or None if it was defaulted."""
    facts = recorded.facts
    payload_day: date | None = getattr(facts, facts.happened) if facts.happened else None
    if payload_day and payload_day != recorded.on:
        return payload_day
    return recorded.on if recorded.dated else None


def day_on_paper(recorded: AnyRecorded) -> date | None:
    """Return the date of an event's source document, falling back to `stated_day`.

    The document is ignored for event types that may cite an old one (see `Sets.by_paper`).
    """
    facts = recorded.facts
    paper: DocumentRef | None = facts.__dict__.get("document") or recorded.source
    if paper is None or (facts.sets and not facts.sets[0].by_paper):
        return stated_day(recorded)
    return paper.date or printed_day(paper.printed) or stated_day(recorded)


def days_of(recorded: AnyRecorded) -> tuple[date, ...]:
    """Return an event's author-entered date and its document's date, omitting unknown ones."""
    return (*filter(None, (stated_day(recorded), day_on_paper(recorded))),)


def happened_after(recorded: AnyRecorded, day: date) -> bool:
    """Return whether all of an event's known dates are after `day`. False if none is known."""
    return min(days_of(recorded), default=day) > day


@dataclass
class Inversion:
    """An event (`older`) that overwrote a value set by later-dated events (`later`, by date).

    `is_impossible` means that the authors entered both dates, and that the value is not a
    scorecard's points. `ended_by` is the event that resolved the inversion by setting the value
    again.
    """

    older: AnyRecorded
    later: Sequence[AnyRecorded]
    thing: Thing
    is_line: bool
    is_impossible: bool
    ended_by: AnyRecorded | None = None

    @property
    def days(self) -> tuple[date, date]:
        """The conflicting dates: that of `older`, and that of the last event in `later`."""
        pairs = ((day(self.older), day(self.later[-1])) for day in (stated_day, day_on_paper))
        return next((day_a, day_b) for day_a, day_b in pairs if day_a and day_b and day_a < day_b)


class _Setting(NamedTuple):
    event: AnyRecorded
    how: Sets
    value: object
    stated: date | None
    on_paper: date | None


def inversions(valid: Sequence[AnyRecorded]) -> list[Inversion]:
    """Find the events in one stream that overwrote a value set by an event with a later date.

    `valid` holds the stream's non-voided events. Inversions since resolved are included.
    """
    days = [day for r in valid if r.facts.sets for day in sorted(days_of(r))]
    if days == sorted(days):
        return []
    conflicts = list[Inversion]()
    settings = defaultdict[Thing, list[_Setting]](list)
    for recorded in _not_withdrawn(valid):
        for rule in recorded.facts.sets:
            entered_day = stated_day(recorded)
            for thing, value in rule.values(recorded.facts):
                on_paper = day_on_paper(recorded) if rule.by_paper else entered_day
                new = _Setting(recorded, rule, value, entered_day, on_paper)
                earlier = settings[thing]
                later, is_stated = _overridden_events(new, earlier)
                if later and value != earlier[-1].value:
                    is_impossible = is_stated and not rule.is_line
                    conflicts.append(Inversion(recorded, later, thing, rule.is_line, is_impossible))
                # An event that confirms a criterion's points may cite the older document again.
                elif not rule.adds and (not later or (rule.is_line and not is_stated)):
                    for inversion in (c for c in conflicts if c.thing == thing):
                        inversion.ended_by = inversion.ended_by or recorded
                earlier.append(new)
    return conflicts


def _overridden_events(
    new: _Setting, earlier: Sequence[_Setting]
) -> tuple[list[AnyRecorded], bool]:
    """Return the already recorded events that `new` overrides although they are dated after it.

    The list is empty if the latest of them set the same value. The flag is True if the conflict is
    between author-entered dates, and False if it is between document dates.
    """
    facts = [setting.event.facts for setting in earlier]
    rivals = [
        rival
        for rival, previous in zip(earlier, (None, *facts), strict=False)
        if not (new.how.adds and rival.how.adds)
        if not new.event.facts.prevails_over(rival.event.facts, previous)
    ]
    for date_field in ("stated", "on_paper"):
        day = getattr(new, date_field) or date.max
        later = sorted(
            (rival_day, index)
            for index, rival in enumerate(rivals)
            if (rival_day := getattr(rival, date_field) or day) > day
        )
        if later and rivals[later[-1][1]].value != new.value:
            return [rivals[index].event for _, index in later], date_field == "stated"
    return [], False


def _not_withdrawn(valid: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the events whose setting no other event has cancelled (see `Sets.until`)."""
    ends = {
        event.position: (rule.until, *event.subject[2:])
        for event in valid
        for rule in event.facts.sets
        if rule.until
    }
    recorded = [r.subject[1:] for r in valid] if ends else []
    return [r for r in valid if ends.get(r.position) not in recorded]
