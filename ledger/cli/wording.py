"""The words that all answers share, in the chosen language: figures, codes, names and events."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import Any

from ledger.aggregates.award.terms import Authority
from ledger.aggregates.dispute import Ballot, Motion
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.season import Season
from ledger.cli.console import tr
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
    """Return a figure as the chosen language writes it.

    >>> points(Decimal(1000)), points(None)
    ('1.000,00', 'chưa có')
    """
    return tr("chưa có") if figure is None else tr("{figure}", figure=figure)


def signed_points(change: Decimal) -> str:
    """Return a change of points with its sign."""
    return "+" * (change > 0) + points(change)


def day_named(day: date) -> str:
    """Return a day as the chosen language writes it."""
    return tr("{day}", day=day)


def named(code: str, names: Mapping[Any, str] | None = None) -> str:
    """Return the name of a code for the middle of a sentence; one without a name is spelled out."""
    name = names and names.get(code)
    return _in_a_sentence(name) if name else code.lower().replace("_", " ")


def party_rating_said(level: str | None) -> str:
    """Return the line with the party rating that counts for a unit."""
    rating = named(level, names_of(PartyLevel)) if level else tr("chưa ghi xếp loại nào được tính")
    return tr("Xếp loại tổ chức đảng: {rating}", rating=rating)


def line_named(code: str) -> str:
    """Return the code of a criterion or a group; the total has a word instead."""
    return tr("tổng điểm") if code == TOTAL_LINE else code


def listed(*parts: object, between: str = "; ") -> str:
    """Return the parts that are not empty, in one line."""
    return between.join(str(part) for part in parts if part)


def cited(clause: str | None, positions: Iterable[int] = ()) -> str:
    """Return a clause and events in brackets, after a space.

    >>> cited("B.II.2", [7, 9]), cited(None)
    (' (các sự kiện 7, 9; mục B.II.2)', '')
    """
    numbers = [*positions]
    events = tr("các sự kiện {numbers}" if numbers[1:] else "sự kiện {numbers}", numbers=numbers)
    both = listed(numbers and events, clause and tr("mục {clause}", clause=clause))
    return both and f" ({both})"


class Wording:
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
            return tr("không có")
        if not self.rules.is_shipped and self.rules.award(code):
            return self.rules.award_label(code)
        grade = next((grade.name for grade in self.rules.grades if grade.code == code), None)
        return grade or tr(self.rules.award_name(code))

    def total(self, figure: Decimal | None, layer: str | None) -> str:
        """Return a total with its layer, whose meaning depends on the regulation's steps."""
        total = tr("{points} điểm", points=points(figure))
        if figure is None or layer is None:
            return total
        own = {
            "SELF": not self.rules.scoring.self and tr("điểm ban đầu"),
            "REVIEW": not self.rules.scoring.review and tr("Thường trực chấm"),
            "COUNCIL": not self.rules.is_shipped and tr("điểm sau cùng"),
        }
        return f"{total} ({own.get(layer) or named(layer, LAYERS)})"

    def regulation(self) -> str:
        """Return which regulation applies, and whatever keeps it from being the law."""
        rules, regulations = self.rules, self.ledger.regulations
        successor = regulations.successor(rules, self._season.council, self.cut)
        ended = out_of_date(rules, self._day, successor)
        return listed(
            tr("Quy định: {name}", name=rules.id if rules.is_shipped else f"«{rules.title}»"),
            rules.paper and rules.paper.example and tr("chỉ là ví dụ, không phải văn bản thật"),
            rules.paper and rules.paper.unwritten and tr("bản mẫu, vì cơ quan chưa có văn bản"),
            rules.construction and tr("soạn cho sổ này, không phải văn bản chính thức"),
            ended and tr("hết hiệu lực từ {day}", day=ended.since),
        )

    def foot(self) -> Iterator[str]:
        """Yield the objections to the answer's events, and its point in time."""
        for objection in self._answer.contested:
            yield tr(
                "Ngày {day}, {body} không đồng ý với sự kiện {event}: {reason}",
                day=objection.on, body=self.name(objection.body), event=objection.entry,
                reason=f"«{objection.reason}»" if objection.reason else tr("lý do đã bị xóa"),
            ) + cited(None, [objection.position])  # fmt: skip
        dated = self.cut.valid_on
        yield tr(
            "Theo sổ đến sự kiện {event}, chỉ tính việc đến hết ngày {day}." if dated
            else "Theo sổ đến sự kiện {event}.",
            event=self.cut.position, day=dated,
        )  # fmt: skip

    def event(
        self, event: EventTold, figures: str = "", notes: Sequence[str] = ()
    ) -> Iterator[str]:
        """Yield what happened, who did it and why.

        `figures` stand in place of its facts, and `notes` in place of the remark on its author.
        """
        rules = rules_of_clause(self.ledger, event)
        source = cited(rules.cite(event.clause) if rules else None, [event.position])
        void = tr("VÔ HIỆU: ") if event.voided_by else ""
        what = listed(figures, called(event), between=": ")
        yield f"· {day_named(event.on)}  {void}{what}{source}"
        if not figures and (facts := self.facts(self.ledger.journal.at(event.position).facts)):
            yield f"    {listed(*facts)}"
        yield from (f"    {line}" for line in self.source(event, notes))

    def source(self, event: EventTold, notes: Sequence[str] = ()) -> Iterator[str]:
        """Yield an event's author, reason and documents, and what became of it."""
        author, behalf = event.author, event.on_behalf_of
        who = f"{named(author.role, names_of(Role))} ({self.names.on(author.body, event.on)})"
        if behalf and author.body == event.by.body and author.role == event.by.role:
            body = named(behalf, bodies) if behalf in (bodies := names_of(Authority)) else None
            who += tr(", thay mặt {body}", body=body or self.names.on(behalf, event.on))
        elif behalf:
            who += tr("; {body} ghi thay", body=self.names.on(event.by.body, event.on))
        if TOPICS[event.topic].nature == "DERIVED":
            who = tr("sổ tự ghi, trong một việc của {author}", author=who)
        if event.by_meeting:
            who = tr("cuộc họp, chủ trì là {author}", author=who)
        yield tr("Do: {author}", author=who)
        if event.implied:
            yield tr("Sổ tự thêm bước này để ghi bước sau.")
        yield from notes
        if event.conflict and not notes:
            yield tr("Người ghi tự quyết định về đơn vị mình.")
        if event.reason or event.erased:
            yield tr("Lý do: {reason}", reason=event.reason or _why_erased(event))
        if event.documents:
            yield tr(
                "Văn bản: {documents}", documents=listed(*(d.printed for d in event.documents))
            )
        yield from self._fate(event)

    def _fate(self, event: EventTold) -> Iterator[str]:
        journal = self.ledger.journal
        if event.inserted_at:
            yield tr(
                "Ghi muộn, ngày {day}.", day=event.first_recorded_at.astimezone(VIETNAM).date()
            )
        copied = event.corrects and event.topic != EnteredInError.topic and event.corrects.replaced
        if copied and all(revision.position != event.position for revision in event.revisions):
            yield tr("Ghi lại thay sự kiện {event}, vì một việc trước đó đã đổi.", event=copied[-1])
        for revision in event.revisions:
            copy = journal.at(revision.position)
            first = journal.at(copy.act_from or copy.position).facts
            why = isinstance(first, EnteredInError) and reason_of(first)
            replaced = copy.corrects.replaced if copy.corrects else ()
            now = self.facts(copy.facts)
            was = [
                f for at in replaced[-1:] for f in self.facts(journal.at(at).facts) if f not in now
            ]
            revised = tr(
                "Đã tính lại ngày {day}, do {body}" if revision.is_late
                else "Đã sửa ngày {day}, do {body}",
                day=revision.recorded_at.astimezone(VIETNAM).date(),
                body=self.name(revision.by.body),
            )  # fmt: skip
            yield listed(
                revised + cited(None, [revision.position]),
                was and tr("trước đó ghi {facts}", facts=[f.removeprefix("after: ") for f in was]),
                why and tr("lý do: {reason}", reason=why),
            )
        if event.voided_by:
            yield tr(
                "Vô hiệu theo sự kiện {event}, thay bằng sự kiện {other}." if event.replaced_by
                else "Vô hiệu theo sự kiện {event}.",
                event=event.voided_by, other=event.replaced_by,
            )  # fmt: skip
        for one in self._answer.contested:
            if event.position in one.events:
                yield tr("Có ý kiến không đồng ý ở sự kiện {event}.", event=one.position)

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
    """Return the name of an event's kind."""
    return _in_a_sentence(TOPICS[event.topic].viet_name)


def _why_erased(event: EventTold) -> str:
    if event.erased_by is None:
        return tr("KHÔNG CÒN, mà không có lệnh xóa: sổ cái đã bị can thiệp")
    return tr("đã xóa theo luật, theo lệnh ở sự kiện {event}", event=event.erased_by)


def _in_a_sentence(name: str) -> str:
    """Return a fixed name in the chosen language, without the capital of an English label."""
    first, *others = tr(name).split(" ")
    is_proper = any(word.istitle() for word in others) or first.isupper()
    return " ".join([first if is_proper or name.startswith(first) else first.lower(), *others])
