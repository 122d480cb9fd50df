"""Query: what inspectors asked in a season, what was answered, and what a unit still owes."""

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

    Unknown: there was no such season by then.
    """
    streams = ledger.journal.streams(Inquiries.stream_prefix(season))
    histories, _, at = ledger.histories(streams, as_of, valid_on, whole=True)
    season_at(ledger, season, Cut(at.position))
    states = [Inquiries.folded(stream, history) for stream, history in histories.items()]
    valid = {r.position: r for _, r in sorted((r.order, r) for s in states for r in s.past)}
    asked = {position: one for state in states for position, one in state.asked.items()}
    today = valid_on or (
        ledger.today() if as_of is None else at.recorded_at.astimezone(VIETNAM).date()
    )
    return InquiryList(
        as_of=cut_view(at),
        valid_on=valid_on,
        season=season,
        inquiries=tuple(
            InquiryView(
                unit=r.facts.about,
                asked_of=r.stream.rpartition("/")[2],
                as_head=r.facts.as_head,
                events=r.facts.events,
                due=r.facts.due,
                question=event_view(r),
                answers=tuple(event_view(valid[answer]) for answer in asked[position].answers),
                late=asked[position].late(today),
                is_waiting=asked[position].is_waiting,
            )
            for position, r in valid.items()
            if position in asked and isinstance(r.facts, InquiryPut)
        ),
        volunteered=tuple(
            VolunteeredView(
                unit=r.stream.rpartition("/")[2], signal=r.facts.signal, event=event_view(r)
            )
            for r in valid.values()
            if isinstance(r.facts, ReasonVolunteered)
        ),
    )


class OpenInquiry(NamedTuple):
    """A question without an answer."""

    season: str
    position: int
    about: str
    due: date | None
    as_head: bool = False


def unanswered(ledger: Ledger, unit: str) -> tuple[OpenInquiry, ...]:
    """Return the questions that a unit has still to answer, in open and closed seasons."""

    def ask() -> dict[str, list[OpenInquiry]]:
        found: dict[str, list[OpenInquiry]] = {}
        for state in ledger.states(Inquiries).values():
            put = {r.position: r.facts for r in state.past}
            found.setdefault(state.code(2), []).extend(
                OpenInquiry(state.code(1), position, one.about, one.due, put[position].as_head)
                for position, one in state.asked.items()
                if one.is_waiting
            )
        return found

    return tuple(ledger.kept.cached("unanswered inquiries", ask).get(unit, ()))
