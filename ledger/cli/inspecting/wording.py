"""Formatting that the inspecting commands share: points, codes, names and events.

All text is returned in the chosen language, Vietnamese or English. An "answer" is a query
result, an event's "facts" are its payload, and `whole` is the `--all` option. A "shipped"
regulation comes with the program, as opposed to one that an office issued. `tr` translates a
Vietnamese template and fills it in. `EventTold` is an event as queries present it.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import Any

from pydantic.fields import FieldInfo

from ledger.aggregates.award.terms import Authority
from ledger.aggregates.dispute import Ballot
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.reprimand import ReprimandDocument
from ledger.aggregates.scorecard import Addressee, SelfScoreSubmitted
from ledger.aggregates.season import Season
from ledger.cli.console import end_with_json, tr
from ledger.cli.screen import say_lines
from ledger.english.phrases import phrase
from ledger.journal.cut import Cut
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both, prefer_english
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.code_names import names_of
from ledger.kernel.events import STREAMS, TOPICS, AnyRecorded, EnteredInError
from ledger.kernel.fields import STATED, STREAM, Codes, fields_with, label_of, marks_of
from ledger.kernel.terms import LAYERS
from ledger.kernel.values import VIETNAM, DocumentRef, Value
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, EventTold, event_view, reason_of
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.organising.clauses import rules_for_wording, rules_of_clause
from ledger.questions.organising.directory import names_in_season, names_over_time
from ledger.questions.plain_words import (
    adapt_leader_titles,
    is_clusters_choice,
    reword_for_officials,
)
from ledger.rulebook.regulation import PartyLevel, Regulation
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.validity import out_of_date

_OMITTED = frozenset({
    "assumed", "by_meeting", "by_points", "conflict", "early", "from_table", "implied",
    "app", "digest", "file", "log", "mark", "own_names", "pass_sha256", "person",
    "rescaling", "root", "scale", "secret_sha256", "story", "text", "wording",
    "CriterionAdjusted.covers", "ReprimandApplied.covers", "ReprimandReversed.covers",
    "GradeByRules.layer", "GradeByRules.positions", "GradeDecided.grade",
    "ResultsAggregated.units", "Verdict.layer", "Verdict.positions", "Verdict.regulation",
    "Verdict.requested",
})  # fmt: skip
"""Payload fields to skip: `source_lines` reports them, or only `thidua event` does."""
_AWARDS = {"award", "chosen_level", "grade", "level", "merit", "nominated", "proposed"}
"""Fields with the code of an award or a grade."""
_PARTLY_NAMED = {"authority": Authority, "entered_by": Role, "scored_by": Role}
"""Fields with one of these codes, or else with a body's code or a free text."""


def points(figure: Decimal | None) -> str:
    """Return a figure as the chosen language writes it.

    >>> points(Decimal(1000)), points(None)
    ('1.000,00', 'chưa có')
    """
    return tr("chưa có") if figure is None else tr("{figure}", figure=figure)


def signed_points(change: Decimal) -> str:
    """Return a change of points with its sign."""
    return ("+" if change > 0 else "") + points(change)


def day_text(day: date) -> str:
    """Return a day as the chosen language writes it."""
    return tr("{day}", day=day)


def code_name(code: str, names: Mapping[Any, str] | None = None) -> str:
    """Return the name of a code for the middle of a sentence; one without a name is spelled out."""
    name = names and names.get(code)
    return _in_a_sentence(name) if name else code.lower().replace("_", " ")


def party_rating_line(level: str | None) -> str:
    """Return the line with the party rating that counts for a unit."""
    rating = (
        code_name(level, names_of(PartyLevel)) if level else tr("chưa ghi xếp loại nào được tính")
    )
    return tr("Xếp loại tổ chức đảng: {rating}", rating=rating)


def criterion_code_text(code: str) -> str:
    """Return the code of a criterion or a group; the total has a word instead."""
    return tr("tổng điểm") if code == TOTAL_LINE else code


def document_text(document: DocumentRef) -> str:
    """Return a document as it is printed, with its subject unless that is part of it."""
    subject = document.subject or ""
    return document.printed + ("" if subject in document.printed else f" «{subject}»")


def cited_documents_text(event: EventTold, besides: str = "") -> str:
    """Return in one line the documents that an event cites, except those in the text `besides`."""
    documents = dict.fromkeys(map(document_text, event.documents))
    return join_parts(*(document for document in documents if document not in besides))


def label(model: type[Value], field: str, *, plural: bool = False) -> str:
    """Return the label of a field for the middle of a sentence."""
    text = tr(label_of(model, field)).partition(" (")[0].replace("(s)", "s" if plural else "")
    return text if text[1:2].isupper() else text[0].lower() + text[1:]


def join_parts(*parts: object, between: str = "; ") -> str:
    """Return the parts that are not empty, in one line."""
    return between.join(str(part) for part in parts if part)


def source_suffix(
    clause: str | None, positions: Iterable[int] = (), rules: Regulation | None = None
) -> str:
    """Return a clause and events in brackets, after a space.

    With `rules`, the clause is looked up there, and called as an office's own regulation calls it.

    >>> source_suffix("B.II.2", [7, 9]), source_suffix(None)
    (' (các sự kiện 7, 9; mục B.II.2)', '')
    """
    numbers = [*positions]
    events = tr("các sự kiện {numbers}" if numbers[1:] else "sự kiện {numbers}", numbers=numbers)
    clause = rules.cite(clause) if rules else clause
    name = clause and tr("mục {clause}", clause=clause)
    if clause and rules and not rules.is_shipped:
        name = in_chosen_language(both(rules.citation(clause), f"clause {clause}"))
    sources = join_parts(numbers and events, name)
    return sources and f" ({sources})"


def recorded_up_to(answer: Answer) -> str:
    """Return the line with an answer's point in time."""
    return tr(
        "Theo sổ đến sự kiện {event}, chỉ tính việc đến hết ngày {day}." if answer.valid_on
        else "Theo sổ đến sự kiện {event}.",
        event=answer.as_of.position, day=answer.valid_on,
    )  # fmt: skip


class AnswerFormatter:
    """Formats a query result with the names and regulation of its season and point in time."""

    def __init__(
        self, ledger: Ledger, answer: Answer, season: str | None = None, *, whole: bool = False
    ) -> None:
        """Read the season, if there is one; the ledger must stay open.

        `whole`: events also get all their facts, the time of recording and the person's code.
        """
        self.ledger, self._answer, self.show_all = ledger, answer, whole
        self.cut = Cut(answer.as_of.position, answer.valid_on)
        if season is None:
            self.rules = rules_for_wording(ledger)
            self.names = names_over_time(ledger, None, None)
            return
        self._season = ledger.state(Season, season, until=Cut(self.cut.position))
        self._day = self._season.clamp_date(answer.valid_on or date.max)
        self.rules = ledger.regulations.for_season(self._season, self._day)
        self.names = names_in_season(ledger, season, self.cut.position, answer.valid_on)

    @classmethod
    def print_answer[A: Answer](
        cls, ledger: Ledger, answer: A, layout: Callable[[AnswerFormatter, A], Iterable[str]],
        season: str | None, *, json: bool, whole: bool,
    ) -> None:  # fmt: skip
        """Print an answer with the objections to its events, as JSON or in its `layout`."""
        answer = with_objections(ledger, answer)
        end_with_json(answer, wanted=json)
        say_lines(layout(cls(ledger, answer, season, whole=whole), answer))

    def name(self, code: str) -> str:
        """Return the name of a unit, cluster or body."""
        return self.names.get(code, code)

    def sentence(self, text: str, cluster: str = "") -> str:
        """Return a sentence in the chosen language, with names in place of codes."""
        vietnamese = reword_for_officials(text, self.names, context_codes=[cluster])
        return in_chosen_language(both(vietnamese, self.names.replace_codes(prefer_english(text))))

    def award_name(self, code: str | None) -> str:
        """Return the name of an award or grade; an office's own names are not translated."""
        if code is None:
            return tr("không có")
        if not self.rules.is_shipped and self.rules.award(code):
            return self.rules.award_label(code)
        grade = next((grade.name for grade in self.rules.grades if grade.code == code), None)
        return grade or tr(self.rules.award_name(code))

    def total(self, figure: Decimal | None, layer: str | None) -> str:
        """Return a total with the regulation's name for its stage of scoring (`layer`)."""
        total = tr("{points} điểm", points=points(figure))
        if figure is None or layer is None:
            return total
        # The usual names do not fit a regulation without self-scoring ("first figure"), one without
        # a cluster's review ("scored by the standing body"), or an office's own ("final figure").
        special_names = {
            "SELF": not self.rules.scoring.self and tr("điểm ban đầu"),
            "REVIEW": not self.rules.scoring.review and tr("Thường trực chấm"),
            "COUNCIL": not self.rules.is_shipped and tr("điểm sau cùng"),
        }
        return f"{total} ({special_names.get(layer) or code_name(layer, LAYERS)})"

    def regulation_line(self) -> str:
        """Return a line naming the regulation, with a caveat if it is unofficial or expired."""
        rules, regulations = self.rules, self.ledger.regulations
        successor = regulations.successor(rules, self._season.council, self.cut)
        expiry = out_of_date(rules, self._day, successor)
        return join_parts(
            tr("Quy định: {name}", name=rules.id if rules.is_shipped else f"«{rules.title}»"),
            rules.paper and rules.paper.example and tr("chỉ là ví dụ, không phải văn bản thật"),
            rules.paper and rules.paper.unwritten and tr("bản mẫu, vì cơ quan chưa có văn bản"),
            rules.construction and tr("soạn cho sổ này, không phải văn bản chính thức"),
            expiry and tr("hết hiệu lực từ {day}", day=expiry.since),
        )

    def objections(self) -> Iterator[str]:
        """Yield the objections to the answer's events."""
        for objection in self._answer.contested:
            yield tr(
                "Ngày {day}, {body} không đồng ý với sự kiện {event}: {reason}",
                day=objection.on, body=self.name(objection.body), event=objection.entry,
                reason=f"«{objection.reason}»" if objection.reason else tr("lý do đã bị xóa"),
            ) + source_suffix(None, [objection.position])  # fmt: skip

    def footer_lines(self) -> Iterator[str]:
        """Yield the objections to the answer's events, and its point in time."""
        yield from self.objections()
        yield recorded_up_to(self._answer)

    def event_lines(
        self, event: EventTold, figures: str = "", notes: Sequence[str] = ()
    ) -> Iterator[str]:
        """Yield lines on an event: what happened, who did it and why.

        `figures`, a summary of the points, replaces the payload unless `--all` was given. `notes`
        replace the default warning about the author's conflict of interest.
        """
        rules = rules_of_clause(self.ledger, event)
        source = source_suffix(event.clause if rules else None, [event.position], rules)
        void = tr("VÔ HIỆU: ") if event.voided_by else ""
        description = join_parts(figures, event_kind_name(event), between=": ")
        yield f"· {day_text(event.on)}  {void}{description}{source}"
        if self.show_all or not figures:
            facts = self.facts(self.ledger.journal.at(event.position).facts)
            if details := join_parts(self._stream_subjects(event.stream), *facts):
                yield f"    {details}"
        yield from (f"    {line}" for line in self.source_lines(event, notes))

    def _stream_subjects(self, stream: str) -> str:
        """Name a stream's subjects, omitting those that the whole result is already about."""
        kind, *codes = stream.split("/")
        subjects = [
            self.name(code) if key in {"unit", "cluster", "body", "council"} else code
            for key, code in zip(STREAMS[kind].stream_key, codes, strict=False)
            if code != getattr(self._answer, key, None)
        ]
        return tr("liên quan: {subjects}", subjects=subjects) if subjects else ""

    def role(self, role: str, body: str, day: date) -> str:
        """Return the name of a role; head and deputy are called as in the cluster of `body`."""
        return adapt_leader_titles(self.ledger, code_name(role, names_of(Role)), [body], day)

    def source_lines(self, event: EventTold, notes: Sequence[str] = ()) -> Iterator[str]:
        """Yield an event's author, reason and documents, and what became of it."""
        yield from self._authorship(event)
        if event.implied:
            yield tr("Sổ tự thêm bước này để ghi bước sau.")
        yield from notes
        if event.conflict and not notes and not is_clusters_choice(event):
            yield tr("Người ghi tự quyết định về đơn vị mình.")
        if event.reason or event.erased:
            yield tr("Lý do: {reason}", reason=event.reason or _why_erased(event))
        if event.documents:
            yield tr("Văn bản: {documents}", documents=cited_documents_text(event))
        yield from self._later_history(event)

    def _authorship(self, event: EventTold) -> Iterator[str]:
        """Yield to whom an event is attributed (`author`), and who recorded it (`by`)."""
        author, behalf = event.author, event.on_behalf_of
        byline = self.role(author.role, author.body, event.on)
        byline += f" ({self.names.on(author.body, event.on)})"
        author_is_recorder = author.body == event.by.body and author.role == event.by.role
        if behalf and author_is_recorder:  # ", on behalf of …"
            authorities = names_of(Authority)
            body = code_name(behalf, authorities) if behalf in authorities else None
            byline += tr(", thay mặt {body}", body=body or self.names.on(behalf, event.on))
        elif behalf:  # "; entered by …"
            byline += tr("; {body} ghi thay", body=self.names.on(event.by.body, event.on))
        if TOPICS[event.topic].nature == "DERIVED":
            byline = tr("sổ tự ghi, trong một việc của {author}", author=byline)
        if event.by_meeting:
            byline = tr("cuộc họp, chủ trì là {author}", author=byline)
        yield tr("Do: {author}", author=byline)
        if self.show_all:
            yield tr(
                "Ghi lúc {time}, người ghi: {person} ({role}, {body})",
                time=event.first_recorded_at, person=event.by.person, body=event.by.body,
                role=self.role(event.by.role, event.by.body, event.on),
            )  # fmt: skip
        if (origin := event.correlation or "").startswith("pass/"):
            yield tr("Chương trình ghi, bằng khóa ghi sổ số {number}.", number=origin.split("/")[1])

    def _later_history(self, event: EventTold) -> Iterator[str]:
        """Yield whether an event was entered late, replayed, corrected, voided or objected to."""
        if event.typed_late:
            yield tr(
                "Ghi muộn, ngày {day}.", day=event.first_recorded_at.astimezone(VIETNAM).date()
            )
        originals = (
            event.corrects and event.topic != EnteredInError.topic and event.corrects.replaced
        )
        if originals and all(revision.position != event.position for revision in event.revisions):
            yield tr(
                "Ghi lại thay sự kiện {event}, vì một việc trước đó đã đổi.", event=originals[-1]
            )
        yield from self._revision_lines(event)
        if event.voided_by:
            yield tr(
                "Vô hiệu theo sự kiện {event}, thay bằng sự kiện {other}." if event.replaced_by
                else "Vô hiệu theo sự kiện {event}.",
                event=event.voided_by, other=event.replaced_by,
            )  # fmt: skip
        elif event.replaced_by:
            yield tr("Đã thay bằng sự kiện {event}.", event=event.replaced_by)
        for objection in self._answer.contested:
            if event.position in objection.events:
                yield tr("Có ý kiến không đồng ý ở sự kiện {event}.", event=objection.position)

    def _revision_lines(self, event: EventTold) -> Iterator[str]:
        """Yield who corrected or recomputed an event, when, why, and what it said before."""
        journal = self.ledger.journal
        for revision in event.revisions:
            copy = journal.at(revision.position)
            # The reason is in the error declaration that began the correction's transaction.
            first_facts = journal.at(copy.act_from or copy.position).facts
            reason = isinstance(first_facts, EnteredInError) and reason_of(first_facts)
            old_facts = self._replaced_details(copy)
            moment = revision.recorded_at.astimezone(VIETNAM)
            heading = tr(
                "Đã tính lại ngày {day}, do {body}" if revision.is_late
                else "Đã sửa ngày {day}, do {body}",
                day=moment.date(),
                body=self.name(revision.by.body),
            )  # fmt: skip
            yield join_parts(
                heading + source_suffix(None, [revision.position]),
                self.show_all and f"{moment:%H:%M:%S}, {revision.by.person}",
                old_facts and tr("trước đó ghi {facts}", facts=old_facts),
                revision.late_entry
                and tr("vì ghi muộn sự kiện {event}", event=revision.late_entry),
                reason and tr("lý do: {reason}", reason=reason),
            )

    def _replaced_details(self, copy: AnyRecorded) -> list[str]:
        """Return the details of the previous version that a corrected copy no longer has."""
        new_details = self._comparable_details(copy)
        if not copy.corrects or not copy.corrects.replaced:
            return []
        previous = self.ledger.journal.at(copy.corrects.replaced[-1])
        return [text for text in self._comparable_details(previous) if text not in new_details]

    def _comparable_details(self, recorded: AnyRecorded) -> list[str]:
        """Return an event's correctable details as strings, for comparing two versions."""
        event, facts = event_view(recorded), recorded.facts
        self_scored = facts.lines if isinstance(facts, SelfScoreSubmitted) else ()
        parts = (
            self._stream_subjects(event.stream), *self.facts(recorded.facts), day_text(event.on),
            event.reason and f"«{event.reason}»", *map(document_text, event.documents),
            *(f"{line.criterion}: {points(line.points)}" for line in self_scored),
        )  # fmt: skip
        details = []
        for part in filter(None, parts):
            # Split an unlabelled change, "old → new", so that each side is compared by itself.
            details += [part] if ": " in part else part.split(" → ")
        return details

    def facts(self, facts: Value, awards: Mapping[str, str] | None = None) -> list[str]:
        """Return the payload of an event, or a nested part of it, as "label: value" strings.

        `awards` maps codes to the event's own names for awards and grantors, for nested parts.
        """
        model = type(facts)
        values = dict(facts)
        if wording := values.get("wording"):
            awards = {entry.code: entry.name for entry in (*wording.awards, *wording.bodies)}
        assumed_fields = values.get("assumed") or ()  # not stated in the source document
        lines: list[str] = []
        for field, info in model.model_fields.items():
            value = values[field]
            # `merit` is the award before it was lowered, so it matters only if it differs.
            repeats_award = field == "merit" and value == values["award"]
            if field in assumed_fields or repeats_award or not self._is_shown(model, field, value):
                continue
            parts = value if isinstance(value, tuple) else (value,)
            texts = [self._value(field, info, part, awards or {}) for part in parts]
            name = label(model, field, plural=len(parts) > 1 or field == "members")
            if isinstance(parts[0], Ballot | ReprimandDocument) or hasattr(parts[0], "after"):
                lines += filter(None, texts)  # ballots, reprimands and changes need no label
            elif field == "after" and values.get("before") is not None:
                # Merge with the preceding "before" line, giving "old → new".
                lines[-1] = f"{lines[-1].partition(': ')[2]} → {texts[0]}"
            else:
                lines.append(_labelled_line(facts, field, name, texts))
        unstated_labels = [
            label(model, field) if field in values else code_name(field, _unstated_names(model))
            for field in assumed_fields
        ]
        if unstated_labels:
            lines.append(tr("văn bản không ghi: {fields}", fields=unstated_labels))
        return lines

    def _is_shown(self, model: type[Value], field: str, value: object) -> bool:
        """Return whether `facts` prints a field: not if it is empty, or is reported elsewhere."""
        info = model.model_fields[field]
        is_empty = value in (None, (), "") or (isinstance(value, int) and value == info.default)
        # A formula's result is shown only beside the locked (`standing`) points that it disputes.
        is_undisputed_formula = field == "computed" and "standing" not in model.model_fields
        if is_empty or is_undisputed_formula:
            return False
        if field in fields_with(model, STATED)[:1]:  # the author's reason: see `source_lines`
            return False
        if isinstance(value, DocumentRef):  # `source_lines` lists it; "paper." events show its role
            return field != "document" and getattr(model, "topic", "").startswith("paper.")
        if field == "documents":
            return isinstance(value, tuple) and isinstance(value[0], ReprimandDocument)
        if field == "matter" and hasattr(self._answer, "matter"):  # the whole result is about it
            return False
        return _OMITTED.isdisjoint({field, f"{model.__name__}.{field}"})

    def _value(self, field: str, info: FieldInfo, value: object, awards: Mapping[str, str]) -> str:  # noqa: C901, PLR0911, PLR0912 — one case for each type
        """Return a field's value, or one item of it, as text; empty for an unchanged criterion."""
        match value:
            case bool():
                return tr("có" if value else "không")
            case Ballot(votes_for=votes, members=members):
                # Skip the first two fields, which `share` reports.
                others = self.facts(value)[2:] if self.show_all else ()
                share = tr("{votes} trên {members} thành viên đồng ý", votes=votes, members=members)
                return join_parts(share, *others)
            case DocumentRef():
                return document_text(value)
            case Addressee():
                return value.code
            case ReprimandDocument():
                return (
                    f"{document_text(value.document)} "
                    f"({join_parts(*self.facts(value), between=', ')})"
                )
            case Value() if {"criterion", "before", "after"} <= (row := dict(value)).keys():
                change = f"{points(row['before'])} → {points(row['after'])}"
                line = join_parts(
                    row.get("unit"), criterion_code_text(row["criterion"]), between=" "
                )
                is_unchanged = row["before"] == row["after"] and "unit" not in row
                return "" if is_unchanged else f"{line}: {change}"
            case Value():
                return f"({join_parts(*self.facts(value, awards), between=', ')})"
            case str() if names := names_of(info.annotation):
                return code_name(value, names)
            case str() if field in {*_AWARDS, "authority"} and value in awards:
                return awards[value]
            case str() if field in _AWARDS:
                return self.award_name(value)
            case str() if value in (names := names_of(_PARTLY_NAMED.get(field))):
                return code_name(value, names)
            case str() if codes := next(marks_of(info, Codes), None):
                code, _, part = value.partition("/")
                name = in_chosen_language(both(codes.display_name(code), code_name(code)))
                return join_parts(name, part, between=" ")
            case str():
                return (
                    value.rpartition("/")[2]
                    if STREAM in marks_of(info, object)
                    else criterion_code_text(value)
                )
        return tr("{value}", value=value)


def event_kind_name(event: EventTold) -> str:
    """Return the name of an event's kind."""
    return _in_a_sentence(TOPICS[event.topic].viet_name)


def _labelled_line(facts: Value, field: str, name: str, texts: list[str]) -> str:
    """Return a field as "name: texts", except for the few fields with a wording of their own."""
    value = getattr(facts, field)
    if field in {"criteria", "lines", "streams"} and isinstance(value, tuple):
        return tr("số mục: {count}", count=len(value))  # "items: 12"
    if field == "units" and isinstance(facts, QuotaTieDecided):
        return tr("thứ tự: {units}", units=texts)  # "order: …"
    if field == "after" and isinstance(value, Decimal):
        name = tr("điểm")  # "points"
    is_fraction = field in {"quorum_of", "short_of"}
    return f"{name}: {('/' if is_fraction else ', ').join(texts)}"


def _unstated_names(model: type[Value]) -> Mapping[str, str]:
    return {"on": phrase("ngày của việc"), **getattr(model, "unstated_as", {})}


def _why_erased(event: EventTold) -> str:
    if event.erased_by is None:
        return tr("KHÔNG CÒN, mà không có lệnh xóa: sổ cái đã bị can thiệp")
    return tr("đã xóa theo luật, theo lệnh ở sự kiện {event}", event=event.erased_by)


def _in_a_sentence(name: str) -> str:
    """Return a fixed name in the chosen language, without the capital of an English label."""
    first, *others = tr(name).split(" ")
    is_proper = any(word.istitle() for word in others) or first.isupper()
    is_untranslated = name.startswith(first)
    return " ".join([first if is_proper or is_untranslated else first.lower(), *others])
