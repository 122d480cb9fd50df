"""Query: what inspectors asked units in a season, what was answered, and what is still open.

A "signal" is a suspicious pattern that the ledger points out to inspectors. An author whose
command would raise one is warned on a check page, and may "volunteer" a reason in advance.
"""

from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from ledger.aggregates.inquiry import (
    Inquiries,
    InquiryPut,
    ReasonVolunteered,
)
from ledger.journal.journal import Cut
from ledger.kernel.values import VIETNAM
from ledger.ledger import Ledger
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    event_view,
    season_at,
)


@dataclass(frozen=True, kw_only=True)
class InquiryView:
    """A question about `unit` to the unit `asked_of`; the texts are the events' `reason`."""

    unit: str
    asked_of: str
    as_head: bool
    events: tuple[int, ...]
    due: date | None
    question: EventTold
    answers: tuple[EventTold, ...]
    late: int
    """By how many days the first answer came late, or is overdue."""
    is_waiting: bool = False
    """Whether the unit still owes an answer."""


@dataclass(frozen=True, kw_only=True)
class VolunteeredView:
    """A reason given on a check page, for the signal with the key `signal`."""

    unit: str
    signal: str
    event: EventTold


class InquiryList(Answer):
    """The questions of a season and the reasons given unasked, each in the order of recording."""

    season: str
    inquiries: tuple[InquiryView, ...]
    volunteered: tuple[VolunteeredView, ...]


def inquiries(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> InquiryList:
    """Return the questions of a season with their answers; there may be none.

    Raises Unknown if the season did not exist at `as_of`.
    """
    streams = ledger.journal.streams(Inquiries.stream_prefix(season))
    histories, _, moment = ledger.histories(streams, as_of, valid_on, whole=True)
    season_at(ledger, season, Cut(moment.position))
    states = [Inquiries.folded(stream, history) for stream, history in histories.items()]
    valid_events = {
        event.position: event
        for _, event in sorted((event.order, event) for state in states for event in state.past)
    }
    questions = {position: inquiry for state in states for position, inquiry in state.asked.items()}
    today = valid_on or (
        ledger.today() if as_of is None else moment.recorded_at.astimezone(VIETNAM).date()
    )
    return InquiryList(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        inquiries=tuple(
            InquiryView(
                unit=event.facts.about,
                asked_of=event.stream.rpartition("/")[2],
                as_head=event.facts.as_head,
                events=event.facts.events,
                due=event.facts.due,
                question=event_view(event),
                answers=tuple(
                    event_view(valid_events[answer]) for answer in questions[position].answers
                ),
                late=questions[position].days_late(today),
                is_waiting=questions[position].is_waiting,
            )
            for position, event in valid_events.items()
            if position in questions and isinstance(event.facts, InquiryPut)
        ),
        volunteered=tuple(
            VolunteeredView(
                unit=event.stream.rpartition("/")[2],
                signal=event.facts.signal,
                event=event_view(event),
            )
            for event in valid_events.values()
            if isinstance(event.facts, ReasonVolunteered)
        ),
    )


class OpenInquiry(NamedTuple):
    """An unanswered question. `as_head`: the unit is asked as the cluster head of `about_unit`."""

    season: str
    position: int
    about_unit: str
    due: date | None
    as_head: bool = False


def unanswered_inquiries(ledger: Ledger, unit: str) -> tuple[OpenInquiry, ...]:
    """Return the questions that a unit has still to answer, in open and closed seasons."""

    def ask() -> dict[str, list[OpenInquiry]]:
        by_unit: dict[str, list[OpenInquiry]] = {}
        for state in ledger.states(Inquiries).values():
            facts_at = {r.position: r.facts for r in state.past}
            by_unit.setdefault(state.code(2), []).extend(
                OpenInquiry(
                    state.code(1), position, inquiry.about, inquiry.due, facts_at[position].as_head
                )
                for position, inquiry in state.asked.items()
                if inquiry.is_waiting
            )
        return by_unit

    return tuple(ledger.cache.cached_result("unanswered inquiries", ask).get(unit, ()))
