"""The English words that all answers share: figures, codes, names, regulations and events."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import Any

from ledger.aggregates.award.terms import Authority
from ledger.aggregates.dispute import Ballot, Motion
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.season import Season
from ledger.english import english
from ledger.journal.cut import Cut
from ledger.kernel.actors import Role
from ledger.kernel.code_names import names_of
from ledger.kernel.events import TOPICS, EnteredInError
from ledger.kernel.terms import LAYERS
from ledger.kernel.values import VIETNAM, Value
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, EventTold, reason_of
from ledger.questions.organising.clauses import rules_of_clause
from ledger.questions.organising.directory import names_in_season
from ledger.rulebook.regulation import PartyLevel
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.validity import out_of_date

_TOLD_FIELDS = ("criterion", "position", "in_favour", "members", "chosen", "referred_to")
"""Fields of events that are told although they are no points, day or named code."""
_FLAGS = {
    "contradicts": "differs from what the rules give",
    "nil": "nothing to report",
    "own": "the unit's own party organisation",
}
"""Yes-or-no fields whose names do not say enough."""


def points(figure: Decimal | None) -> str:
    """Return a figure with a decimal point.

    >>> points(Decimal(1000)), points(None)
    ('1000.00', 'no')
    """
    return "no" if figure is None else f"{figure:.2f}"


def named(code: str, names: Mapping[Any, str] | None = None) -> str:
    """Return the English name of a code; one without a name is English itself.

    >>> named("OVER_QUOTA")
    'over quota'
    """
    name = names and names.get(code)
    return _in_a_sentence(name) if name else code.lower().replace("_", " ")


def party_rating_said(level: str | None) -> str:
    """Return the line with the party rating that counts for a unit."""
    rating = named(level, names_of(PartyLevel)) if level else "none that counts is recorded"
    return f"Party rating: {rating}"


def line_named(code: str) -> str:
    """Return the code of a criterion or a group; the total has a word instead."""
    return "total" if code == TOTAL_LINE else code


def listed(*parts: object, between: str = "; ") -> str:
    """Return the parts that are not empty, in one line."""
    return between.join(str(part) for part in parts if part)


def cited(clause: str | None, positions: Iterable[int] = ()) -> str:
    """Return a clause and events in brackets, after a space.

    >>> cited("B.II.2", [7, 9]), cited(None)
    (' (events 7, 9; clause B.II.2)', '')
    """
    numbers = [*map(str, positions)]
    events = numbers and f"event{'s' * (len(numbers) > 1)} {', '.join(numbers)}"
    both = listed(events, clause and f"clause {clause}")
    return both and f" ({both})"


class EnglishWords:
    """Words an answer with the names and the regulation of its season and its point in time."""

    def __init__(self, ledger: Ledger, answer: Answer, season: str) -> None:
        """Read the season; the ledger must stay open."""
        self.ledger, self._answer = ledger, answer
        self.cut = Cut(answer.as_of.position, answer.valid_on)
        self._season = ledger.state(Season, season, until=Cut(self.cut.position))
        self._day = self._season.within(answer.valid_on or date.max)
        self.rules = ledger.regulations.of(self._season, self._day)
        self.names = names_in_season(ledger, season, self.cut.position, answer.valid_on)

    def name(self, code: str) -> str:
        """Return the name of a unit, cluster or body."""
        return self.names.get(code, code)

    def rung(self, code: str | None) -> str:
        """Return the name of an award or a grade; an office's own stay as it typed them."""
        if code is None:
            return "nothing"
        if not self.rules.is_shipped and self.rules.award(code):
            return self.rules.award_label(code)
        grade = next((grade.name for grade in self.rules.grades if grade.code == code), None)
        return grade or english(self.rules.award_name(code))

    def total(self, figure: Decimal | None, layer: str | None) -> str:
        """Return a total with its layer, whose meaning depends on the regulation's steps."""
        if figure is None or layer is None:
            return f"{points(figure)} points"
        own = {
            "SELF": not self.rules.scoring.self and "first figure",
            "REVIEW": not self.rules.scoring.review and "scored by the standing body",
            "COUNCIL": not self.rules.is_shipped and "final figure",
        }
        return f"{points(figure)} points ({own.get(layer) or named(layer, LAYERS)})"

    def regulation(self) -> str:
        """Return which regulation applies, and whatever keeps it from being the law."""
        rules, regulations = self.rules, self.ledger.regulations
        successor = regulations.successor(rules, self._season.council, self.cut)
        ended = out_of_date(rules, self._day, successor)
        return listed(
            f"Regulation: {rules.id if rules.is_shipped else f'«{rules.title}»'}",
            rules.paper and rules.paper.example and "an example, not a real document",
            rules.paper and rules.paper.unwritten and "a template, as the office has no document",
            rules.construction and "drafted for this ledger, not an official text",
            ended and f"no longer in force since {ended.since}",
        )

    def foot(self) -> Iterator[str]:
        """Yield the objections to the answer's events, and its point in time."""
        for one in self._answer.contested:
            why = f"«{one.reason}»" if one.reason else "the reason is erased"
            who = f"{one.on}, {self.name(one.body)}"
            yield f"On {who} objected to event {one.entry}: {why}{cited(None, [one.position])}"
        only = self.cut.valid_on and f", counting only what happened by {self.cut.valid_on}"
        yield f"As recorded up to event {self.cut.position}{only or ''}."

    def event(
        self, event: EventTold, figures: str = "", notes: Sequence[str] = ()
    ) -> Iterator[str]:
        """Yield what happened, who did it and why.

        `figures` stand in place of its facts, and `notes` in place of the remark on its author.
        """
        rules = rules_of_clause(self.ledger, event)
        source = cited(rules.cite(event.clause) if rules else None, [event.position])
        void = "VOID: " if event.voided_by else ""
        yield f"· {event.on}  {void}{listed(figures, called(event), between=': ')}{source}"
        if not figures and (facts := self.facts(self.ledger.journal.at(event.position).facts)):
            yield f"    {listed(*facts)}"
        yield from (f"    {line}" for line in self.source(event, notes))

    def source(self, event: EventTold, notes: Sequence[str] = ()) -> Iterator[str]:
        """Yield an event's author, reason and documents, and what became of it."""
        author, behalf = event.author, event.on_behalf_of
        who = f"{named(author.role, names_of(Role))} ({self.names.on(author.body, event.on)})"
        if behalf and author.body == event.by.body and author.role == event.by.role:
            body = named(behalf, bodies) if behalf in (bodies := names_of(Authority)) else None
            who += f", on behalf of {body or self.names.on(behalf, event.on)}"
        elif behalf:
            who += f"; entered by {self.names.on(event.by.body, event.on)}"
        if TOPICS[event.topic].nature == "DERIVED":
            who = f"the ledger, in an act of the {who}"
        yield f"By: {'a meeting, chaired by the ' if event.by_meeting else ''}{who}"
        if event.implied:
            yield "The ledger added this step, to reach the next one."
        yield from notes
        if event.conflict and not notes:
            yield "Its author decided on their own unit."
        if event.reason:
            yield f"Reason: {event.reason}"
        elif event.erased:
            order = event.erased_by and f"erased lawfully, by event {event.erased_by}"
            yield f"Reason: {order or 'GONE without an order: the ledger was tampered with'}"
        if event.documents:
            yield f"Document: {listed(*(paper.printed for paper in event.documents))}"
        yield from self._fate(event)

    def _fate(self, event: EventTold) -> Iterator[str]:
        journal = self.ledger.journal
        if event.inserted_at:
            yield f"Entered late, on {event.first_recorded_at.astimezone(VIETNAM).date()}."
        copied = event.corrects and event.topic != EnteredInError.topic and event.corrects.replaced
        if copied and all(revision.position != event.position for revision in event.revisions):
            yield f"Recorded again in place of event {copied[-1]}, as an earlier entry changed."
        for revision in event.revisions:
            copy = journal.at(revision.position)
            first = journal.at(copy.act_from or copy.position).facts
            why = isinstance(first, EnteredInError) and reason_of(first)
            replaced = copy.corrects.replaced if copy.corrects else ()
            now = self.facts(copy.facts)
            was = [
                f for at in replaced[-1:] for f in self.facts(journal.at(at).facts) if f not in now
            ]
            day = revision.recorded_at.astimezone(VIETNAM).date()
            yield listed(
                f"{'Recomputed' if revision.is_late else 'Corrected'} on {day} by "
                f"{self.name(revision.by.body)}{cited(None, [revision.position])}",
                was and f"it read {', '.join(fact.removeprefix('after: ') for fact in was)}",
                why and f"reason: {why}",
            )
        if event.voided_by:
            instead = f", and replaced by event {event.replaced_by}" if event.replaced_by else ""
            yield f"Declared an error by event {event.voided_by}{instead}."
        for one in self._answer.contested:
            if event.position in one.events:
                yield f"Contested by event {one.position}."

    def facts(self, facts: Value) -> list[str]:
        """Return the figures, days and codes of an event, by the names of their fields."""
        told = [f"order: {', '.join(facts.units)}"] if isinstance(facts, QuotaTieDecided) else []
        for field, info in type(facts).model_fields.items():
            value, label, names = getattr(facts, field), named(field), names_of(info.annotation)
            if value is None or value == () or (value is False and info.default is False):
                continue
            if isinstance(value, Ballot):
                told.append(f"{value.votes_for} of {value.members} members in favour")
            elif isinstance(value, Motion):
                told.append(f"motion: {', '.join(self.facts(value))}")
            elif isinstance(value, bool):
                told.append(f"{_FLAGS.get(field, label)}: {'yes' if value else 'no'}")
            elif names:
                codes = value if isinstance(value, tuple) else (value,)
                told.append(f"{label}: {', '.join(named(str(code), names) for code in codes)}")
            elif field in {"level", "grade"}:
                told.append(f"{label}: {self.rung(value)}")
            elif isinstance(value, tuple):
                moves = (one for one in value if hasattr(one, "after") and one.before != one.after)
                told += (
                    f"{line_named(m.criterion)}: {points(m.before)} → {points(m.after)}"
                    for m in moves
                )
            elif isinstance(value, Decimal | date) or field in _TOLD_FIELDS:
                told.append(f"{label}: {line_named(value) if field == 'criterion' else value}")
        return told


def called(event: EventTold) -> str:
    """Return the English name of an event's kind."""
    return _in_a_sentence(TOPICS[event.topic].viet_name)


def _in_a_sentence(name: str) -> str:
    """Return a fixed name in English, without the capital that it may have as a label."""
    first, *others = english(name).split(" ")
    is_proper = any(word.istitle() for word in others) or first.isupper()
    return " ".join([first if is_proper else first.lower(), *others])
