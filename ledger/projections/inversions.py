"""Inversions: events that overwrite a value set by an event with a later date (ADR 66).

Folds apply events in recorded order, so an older document that is appended overrides a newer one.
When that is certain, it is inserted instead. Otherwise the author gets a warning ("notice"), or an
audit "finding" reports it. An event has up to two dates: the one that its author stated, and that
of its document ("paper"). Each event type declares in `sets` which values it sets.

| The older event                                             | Result                         |
| ----------------------------------------------------------- | ------------------------------ |
| has a stated date, and so has the later one                 | inserted, or else refused      |
| is older only by its document's date, which may be mistyped | notice and finding             |
| is already stored, or is restored                           | finding                        |
| replaces an event without a stated date                     | notice; on a card, a form asks |
| changes nothing, or is one of two reprimands                | nothing                        |
| is an official rating over an unrevised provisional one     | nothing                        |
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from operator import attrgetter
from typing import NamedTuple

from ledger.kernel.events import AnyRecorded
from ledger.kernel.setting import Sets, SettingKey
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

    The document is ignored for event types that may cite an old one (`Sets.is_dated_by_document`).
    """
    facts = recorded.facts
    paper: DocumentRef | None = facts.__dict__.get("document") or recorded.source
    if paper is None or (facts.sets and not facts.sets[0].is_dated_by_document):
        return stated_day(recorded)
    return paper.date or printed_day(paper.printed) or stated_day(recorded)


def days_of(recorded: AnyRecorded) -> tuple[date, ...]:
    """Return an event's author-entered date and its document's date, omitting unknown ones."""
    return (*filter(None, (stated_day(recorded), day_on_paper(recorded))),)


@dataclass
class Inversion:
    """An event (`older`) that overwrote a value set by later-dated events (`later`, by date).

    `thing` identifies the value, and `is_line` means that it is on a scorecard. `is_impossible`
    means that the value is not on a scorecard and that the conflicting dates were both entered by
    their authors. `ended_by` is the event that resolved the inversion by setting the value again.
    """

    older: AnyRecorded
    later: Sequence[AnyRecorded]
    thing: SettingKey
    is_line: bool
    is_impossible: bool
    ended_by: AnyRecorded | None = None

    @property
    def days(self) -> tuple[date, date]:
        """The conflicting dates: that of `older`, and that of the last event in `later`."""
        pairs = ((day(self.older), day(self.later[-1])) for day in (stated_day, day_on_paper))
        return next((day_a, day_b) for day_a, day_b in pairs if day_a and day_b and day_a < day_b)


class _Assignment(NamedTuple):
    """An event's setting of one value, with its `stated_day` and its `day_on_paper`."""

    event: AnyRecorded
    rule: Sets
    value: object
    stated: date | None
    on_paper: date | None


def inversions(valid: Sequence[AnyRecorded]) -> list[Inversion]:
    """Find the events in one stream that overwrote a value set by an event with a later date.

    `valid` holds the stream's non-voided events. Inversions since resolved are included.
    """
    days = [day for event in valid if event.facts.sets for day in sorted(days_of(event))]
    if days == sorted(days):
        return []
    conflicts = list[Inversion]()
    assignments = defaultdict[SettingKey, list[_Assignment]](list)
    for thing, new in _assignments_in(_not_withdrawn(valid)):
        earlier = assignments[thing]
        later, by_stated_days = _overridden_events(new, earlier)
        on_scorecard = new.rule.changes_scorecard
        # An event that confirms a criterion's points may cite the older document again.
        counts_as_latest = not later or (on_scorecard and not by_stated_days)
        if later and new.value != earlier[-1].value:
            is_impossible = by_stated_days and not on_scorecard
            conflicts.append(Inversion(new.event, later, thing, on_scorecard, is_impossible))
        elif counts_as_latest and not new.rule.adds:  # adding an amount does not set the value anew
            for inversion in conflicts:
                if inversion.thing == thing and not inversion.ended_by:
                    inversion.ended_by = new.event
        earlier.append(new)
    return conflicts


def _assignments_in(events: Sequence[AnyRecorded]) -> Iterator[tuple[SettingKey, _Assignment]]:
    for event in events:
        for rule in event.facts.sets:
            entered_day = stated_day(event)
            for thing, value in rule.values(event.facts):
                on_paper = day_on_paper(event) if rule.is_dated_by_document else entered_day
                yield thing, _Assignment(event, rule, value, entered_day, on_paper)


def _overridden_events(
    new: _Assignment, earlier: Sequence[_Assignment]
) -> tuple[list[AnyRecorded], bool]:
    """Return the already recorded events that `new` overrides although they are dated after it.

    The list is empty if the latest of them set the same value. The flag is True if the conflict is
    between author-entered dates, and False if it is between document dates.
    """
    rivals = []
    previous_facts = None
    for assignment in earlier:
        facts = assignment.event.facts
        may_swap = new.rule.adds and assignment.rule.adds  # amounts add up in any order
        if not (may_swap or new.event.facts.prevails_over(facts, previous_facts)):
            rivals.append(assignment)
        previous_facts = facts
    for date_field in ("stated", "on_paper"):
        day_of = attrgetter(date_field)
        new_day = day_of(new) or date.max  # nothing is later than an event without this date
        later = [rival for rival in rivals if day_of(rival) and day_of(rival) > new_day]
        later.sort(key=day_of)
        if later and later[-1].value != new.value:
            return [rival.event for rival in later], date_field == "stated"
    return [], False


def _not_withdrawn(valid: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the events whose setting no other event has cancelled (see `Sets.cancelled_by`)."""
    # By an event's position: the (topic, *identity) that an event cancelling it would have.
    cancellation_keys = {}
    for event in valid:
        for rule in event.facts.sets:
            if rule.cancelled_by:
                _stream, _topic, *identity = event.subject
                cancellation_keys[event.position] = (rule.cancelled_by, *identity)
    recorded_keys = [event.subject[1:] for event in valid] if cancellation_keys else []
    return [event for event in valid if cancellation_keys.get(event.position) not in recorded_keys]
