"""Query: what was voted, proposed and decided in a season, by document and by session."""

from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cached_property
from typing import Any

from ledger.aggregates.award import Award, AwardDecided, AwardProposed
from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.document_register import is_same_document
from ledger.aggregates.grade import GradeDecided, UnitGrade
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, Event, Recorded, standing
from ledger.projections.day_order import in_day_order
from ledger.questions.organising.council_size import ballot_notes, faults_of_count


def subject_code(recorded: AnyRecorded) -> str:
    """Return the code of the unit, disagreement or meeting whose stream has an event."""
    return recorded.stream.rpartition("/")[2]


class Proceedings:
    """A season's valid award, grade, dispute and meeting events, in the order of days.

    Each `last_…` method that returns events gives the contents of one document: the last such
    event, and the earlier ones that cite the same document.
    """

    def __init__(self, reckoning: Reckoning, season: str) -> None:
        """Take a view of the journal at one point in time; its events are loaded on first use."""
        self._reckoning, self._season = reckoning, season

    @cached_property
    def _events(self) -> list[AnyRecorded]:
        kinds = (Award, UnitGrade, Dispute, Meeting)
        streams = [
            stream
            for kind in kinds
            for stream in self._reckoning.streams(kind.stream_prefix(self._season))
        ]
        histories = self._reckoning.histories(streams, whole=True).values()
        return in_day_order(event for history in histories for event in standing(history))

    def events_of_type[E: Event](
        self, kind: type[E], predicate: Callable[[E], object] = lambda _: True
    ) -> list[Recorded[E]]:
        """Return the events of a type whose payload satisfies `predicate`."""
        return [r for r in self._events if isinstance(r.facts, kind) and predicate(r.facts)]

    def sessions(self) -> dict[str, MeetingHeld]:
        """Return the sessions that the council held, by stream."""
        meetings = self.events_of_type(MeetingHeld, lambda e: e.kind is MeetingKind.COUNCIL)
        return {r.stream: r.facts for r in meetings}

    def at_session(self, stream: str) -> list[AnyRecorded]:
        """Return a session's own events, and those that name it."""
        return [r for r in self._events if stream in {r.stream, getattr(r.facts, "meeting", None)}]

    def ballots(self) -> list[Recorded[AwardBallotRecorded]]:
        """Return the council's ballots on awards."""
        return self.events_of_type(AwardBallotRecorded, lambda e: e.voters == "COUNCIL")

    def faults(self, ballot: AnyRecorded) -> list[str]:
        """Return in Vietnamese what is wrong with the size or quorum of a ballot."""
        return [fault.says for fault in faults_of_count(self._reckoning, ballot)]

    def notes(self, ballots: Iterable[AnyRecorded], name: Callable[[str], str]) -> list[str]:
        """Return the notes that a document must print beside ballots, with the units' names."""
        units: dict[str, list[str]] = {}
        for ballot in ballots:
            for note in ballot_notes(self._reckoning, ballot):
                units.setdefault(note, []).append(name(subject_code(ballot)))
        return [f"{note} ({'; '.join(names)})." for note, names in units.items()]

    def last_position_by_body(self) -> dict[str, int]:
        """Return by organisation the position of its last event, whoever entered it."""
        return {r.whose: r.position for r in self._events if r.whose}

    def last_ballot(self, level: str) -> list[Recorded[AwardBallotRecorded]]:
        """Return the council's last round of voting on an award, one event per unit.

        The events share the last one's document, session and voters.
        """
        citing = _last_cited([r for r in self.ballots() if r.facts.level == level])
        return [r for r in citing if _voters(r.facts) == _voters(citing[-1].facts)]

    def last_decisions(self) -> list[Recorded[AwardDecided]]:
        """Return the last decisions on awards by the body that the council works for."""
        return _last_cited(self.events_of_type(AwardDecided, lambda e: e.authority == "DISTRICT"))

    def last_proposals(self, levels: Collection[str]) -> list[Recorded[AwardProposed]]:
        """Return the last proposals of some awards by the body that the council works for."""
        return _last_cited(
            self.events_of_type(
                AwardProposed, lambda e: e.proposed_by == "DISTRICT" and e.level in levels
            )
        )

    def last_grades(self, units: Collection[str]) -> list[Recorded[GradeDecided]]:
        """Return the last grades that were decided among some units."""
        return _last_cited(
            [r for r in self.events_of_type(GradeDecided) if subject_code(r) in units]
        )


def _last_cited(events: Sequence[Recorded[Any]]) -> list[Recorded[Any]]:
    """Return the events that cite the last one's document; of a unit and award only the last."""
    citing = [r for r in events if is_same_document(r.facts.document, events[-1].facts.document)]
    last = {(r.stream, getattr(r.facts, "level", None)): r for r in citing}
    return in_day_order(last.values())


def _voters(ballot: AwardBallotRecorded) -> tuple[object, ...]:
    return ballot.meeting, ballot.members, ballot.present, ballot.in_writing
