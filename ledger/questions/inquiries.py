"""Query: what inspectors asked in a season, what was answered, and what a unit still owes."""

from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from ledger.aggregates.inquiry import (
    Inquiries,
    InquiryAnswered,
    InquiryPut,
    ReasonVolunteered,
    days_late,
)
from ledger.aggregates.season import Season
from ledger.events import AnyRecorded, standing
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, EventView, Moment, cut_view, event_view, unknown_season
from ledger.values import VIETNAM


@dataclass(frozen=True, kw_only=True)
class InquiryView:
    """A question about `unit` to the unit `asked_of`; the texts are the events' `reason`."""

    unit: str
    asked_of: str
    as_head: bool
    events: tuple[int, ...]
    due: date | None
    question: EventView
    answers: tuple[EventView, ...]
    late: int
    """By how many days the first answer came late, or is overdue."""


@dataclass(frozen=True, kw_only=True)
class VolunteeredView:
    """A reason given on a check page, for the signal with the key `signal`."""

    unit: str
    signal: str
    event: EventView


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
    if not ledger.journal.history(Season.stream_id(season), Cut(at.position)):
        raise unknown_season(ledger, season)
    valid = sorted((r for h in histories.values() for r in standing(h)), key=lambda r: r.position)
    answers: dict[int, list[AnyRecorded]] = {}
    for recorded in valid:
        if isinstance(recorded.facts, InquiryAnswered):
            answers.setdefault(recorded.facts.inquiry, []).append(recorded)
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
                answers=tuple(map(event_view, given)),
                late=days_late(r.facts.due, given[0].on if given else today),
            )
            for r in valid
            if isinstance(r.facts, InquiryPut)
            for given in [answers.get(r.position, [])]
        ),
        volunteered=tuple(
            VolunteeredView(
                unit=r.stream.rpartition("/")[2], signal=r.facts.signal, event=event_view(r)
            )
            for r in valid
            if isinstance(r.facts, ReasonVolunteered)
        ),
    )


class OpenInquiry(NamedTuple):
    """A question without an answer."""

    season: str
    position: int
    about: str
    due: date | None


def unanswered(ledger: Ledger, unit: str) -> tuple[OpenInquiry, ...]:
    """Return the questions that a unit has still to answer, in open and closed seasons."""

    def ask() -> dict[str, list[OpenInquiry]]:
        found: dict[str, list[OpenInquiry]] = {}
        for stream, history in ledger.journal.below(Inquiries.stream_prefix()).items():
            state = Inquiries.folded(stream, history)
            found[state.code(2)] = found.get(state.code(2), []) + [
                OpenInquiry(state.code(1), position, about, due)
                for position, (about, due) in state.asked.items()
                if position not in state.answered
            ]
        return found

    return tuple(ledger.kept.answer({"inquiry"}, "unanswered inquiries", ask).get(unit, ()))
