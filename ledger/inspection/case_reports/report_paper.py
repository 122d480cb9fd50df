"""Render the report on an inspector's case (báo cáo kết quả kiểm tra) as an official document.

The layout follows Decree (Nghị định) 30/2020, with one section for each matter, that is, each
item pinned in the case, such as a signal (a suspicious pattern in the data). The report names
units and organisations, but no persons except those who signed a cited file. Its number, date,
conclusion and signer are left blank.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from datetime import date, datetime

from ledger.aggregates.body import BodyKind
from ledger.aggregates.document_register import distinct_documents
from ledger.aggregates.scorecard import Scorecard
from ledger.exports.documents.office import Letterhead, OfficeSettings, Particulars
from ledger.exports.documents.parts import (
    Cell,
    Heading,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    header_row,
)
from ledger.exports.documents.result_statement import steps_table
from ledger.inspection.case_files.contents import CLOSED_AS, CaseFile, CaseNote, PinnedMatter
from ledger.inspection.case_reports.sections import ReportSection, report_sections
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import VIETNAM, DocumentRef, viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.cited_documents import every_paper
from ledger.proofs.paper_signatures.verdicts import FAULTY
from ledger.questions.answer import EventTold
from ledger.questions.awarding.result_sentences import result_sentences
from ledger.questions.awarding.unit_result import unit_result
from ledger.questions.inspecting.attribution import attribution, objections_at, objections_to
from ledger.questions.inspecting.log_root import provenance_line
from ledger.questions.inspecting.signatures import AS_ISSUED, papers_with_files, signatures_of
from ledger.questions.organising.clauses import event_clause, rules_for_wording
from ledger.questions.organising.directory import (
    NamesView,
    bodies_of_kinds,
    names_in_season,
    season_name_for_documents,
)
from ledger.questions.plain_words import (
    adapt_leader_titles,
    reword_for_officials,
    role_with_workplace,
    sentence,
)
from ledger.rulebook.regulation import Regulation

_BLANK_LINE = Paragraph("…" * 33)
"""A line to write on."""
_ERASED = "Nội dung đã được xóa khỏi sổ."


def report_paper(
    ledger: Ledger, case: CaseFile, office: str, notes: Collection[str] = ()
) -> PrintedPaper:
    """Return the report as issued by `office`; `notes` are the ids of the notes to print."""
    rules = rules_for_wording(ledger, case.season)
    year = season_name_for_documents(ledger, case.season)
    writer = _SectionWriter(ledger, case.season, notes)
    sections = report_sections(ledger, case)
    issuer = writer.names.get(office, office)
    as_of = case.as_of
    above = _body_above(ledger, rules)
    settings = OfficeSettings(
        over=None if above == issuer else above,
        name=issuer,
        signs_as=("Người kiểm tra",),
        receivers=("Lưu: VT, hồ sơ kiểm tra",),
    )
    proof = provenance_line(ledger, as_of.position, as_of.recorded_at, None, rules)
    letter = Letterhead(settings, Particulars(), "BC", proof)
    return letter.paper(
        title="Báo cáo",
        about=f"Kết quả kiểm tra việc chấm điểm, bình xét thi đua {year}",
        parts=(
            *_results(ledger, case, writer.names),
            Heading("I. PHẠM VI KIỂM TRA"),
            Paragraph(
                f"{sentence(case.title)} Hồ sơ mở ngày {viet_day(_local_day(case.at))}.", "Hồ sơ:"
            ),
            *_paragraphs(case.scope, "Phạm vi:"),
            Paragraph(sentence(rules.title), "Quy định đối chiếu:"),
            Heading("II. NHỮNG GÌ ĐÃ XEM XÉT"),
            *_overview(sections, as_of.position),
            *writer.notes(case.notes),
            Heading("III. KẾT QUẢ TỪNG NỘI DUNG"),
            *(part for section in sections for part in writer.section(section)),
            *(() if sections else (Paragraph("Hồ sơ chưa có nội dung nào."),)),
            Heading("IV. KẾT LUẬN, KIẾN NGHỊ"),
            *(_BLANK_LINE,) * 5,
            letter.closing(f"Trên đây là báo cáo kết quả kiểm tra của {issuer}", ()),
        ),
    )


def _results(ledger: Ledger, case: CaseFile, names: NamesView) -> Iterator[Part]:
    """Yield the result of each unit that a matter is mainly about."""
    for unit in dict.fromkeys(unit for matter in case.matters for unit in matter.units[:1]):
        with suppress(Unknown):
            result = unit_result(ledger, case.season, unit, as_of=case.as_of.position)
            yield Heading(f"Kết quả thi đua của {names.get(unit, unit)} (tính ra từ sổ)")
            sentences = result_sentences(ledger, result, names)
            yield from (Paragraph(text, lead) for lead, text in sentences.items())
            yield from steps_table(ledger, result, names, with_rivals=True)


def _body_above(ledger: Ledger, rules: Regulation) -> str | None:
    """Return the body that organises the emulation: as its regulation names it, or the only one."""
    if not rules.is_shipped and (name := rules.names.get("DISTRICT")):
        return name
    districts = [*bodies_of_kinds(ledger, [BodyKind.DISTRICT]).values()]
    return districts[0] if len(districts) == 1 else None


def _overview(sections: Sequence[ReportSection], last: int) -> Iterator[Part]:
    events = {position for section in sections for position in section.positions}
    yield Paragraph(
        f"Đã xem xét {len(sections)} nội dung với {len(events)} sự kiện của sổ cái thi đua, tính "
        f"đến hết sự kiện số {last}. Số liệu đã ghi trong sổ có kèm số của sự kiện; số liệu so "
        "sánh, cộng dồn được ghi là tính ra. Dấu hiệu chỉ là điều quan sát được từ sổ, chưa phải "
        "kết luận về sai phạm."
    )
    if sections:
        rows = (
            PrintedRow((Cell(section.heading), Cell(_state(section.matter))))
            for section in sections
        )
        yield PrintedTable((None, 42), header_row("Nội dung", "Đánh giá"), tuple(rows))


def _state(matter: PinnedMatter) -> str:
    """Return the Vietnamese status of a matter for the overview table."""
    if matter.closing:
        return CLOSED_AS[matter.closing.outcome].capitalize()
    if matter.is_reopened:
        return "Cần xem lại"
    return "Chưa kết luận" if matter.signal else "Để đối chiếu"


class _SectionWriter:
    """Writes the report's parts for the matters of one season, with names in place of codes."""

    def __init__(self, ledger: Ledger, season: str, notes: Collection[str]) -> None:
        self._ledger, self._notes = ledger, notes
        self._objections = objections_at(ledger)
        self.names = names_in_season(ledger, season, None, None)

    def section(self, section: ReportSection) -> Iterator[Part]:
        """Yield the report's section on one matter."""
        matter, signal = section.matter, section.matter.signal
        yield Heading(section.heading)
        if signal:
            observation = " ".join(
                self._with_names(text, matter) for text in (signal.says, signal.at_stake) if text
            )
            yield Paragraph(observation, "Dấu hiệu (tính ra từ sổ):")
            for other in signal.others:
                yield Paragraph(self._with_names(other.says, matter), f"{other.title}:")
            yield Paragraph(
                self._with_names(signal.rule_out, matter), "Có thể có lý do chính đáng:"
            )
        until = (
            f", với các việc đến hết ngày {viet_day(matter.valid_on)}" if matter.valid_on else ""
        )
        cut = f"Theo sổ đến hết sự kiện số {matter.position}{until}."
        yield Paragraph(f"{cut} {self._change_since_pinning(matter)}".strip(), italic=True)
        if section.figures:
            rows = tuple(
                PrintedRow((Cell(name), Cell(value, "right"), Cell(source, italic=not position)))
                for name, value, position, source in section.figures
            )
            yield PrintedTable(
                (None, 20, 34), header_row("Số liệu", "Giá trị", "Nguồn"), rows, size=11
            )
        if matter.events:
            yield self._events_table(matter.events, matter.units)
        if matter.added:
            yield Paragraph("Đến nay dấu hiệu có thêm các sự kiện sau.", italic=True)
            yield self._events_table(matter.added, matter.units)
        yield from self._explanations(matter)
        yield from self._signatures(section.positions)
        yield from self._closing(matter)
        yield from self.notes(matter.notes)

    def notes(self, notes: Iterable[CaseNote]) -> Iterator[Paragraph]:
        """Yield the notes that the inspector chose."""
        for note in notes:
            if note.id in self._notes:
                yield from _paragraphs(note.text, f"Ghi chú ngày {viet_day(_local_day(note.at))}:")

    def _change_since_pinning(self, matter: PinnedMatter) -> str:
        """Return what has become of a matter since it was pinned; nothing if it is the same."""
        signal, figure = matter.signal_now, matter.figure_now
        if matter.signal and signal is None:
            return "Đến nay sổ không còn cho thấy dấu hiệu này."
        if matter.signal and signal and signal.says != matter.signal.says:
            return f"Đến nay (tính ra): {self._with_names(signal.says, matter)}"
        if matter.figure and figure and figure.points != matter.figure.points:
            return f"Đến nay (tính ra) là {viet(figure.points)} điểm."
        return ""

    def _events_table(self, events: Iterable[EventTold], units: tuple[str, ...]) -> PrintedTable:
        columns = header_row("Sự kiện", "Ai, khi nào", "Việc đã ghi, lý do", "Văn bản, điều khoản")
        events = [*events]
        recorded = self._ledger.journal.events_at([event.position for event in events])
        papers_by_event = {
            event.position: every_paper(event.facts, event.source) for event in recorded
        }
        rows = tuple(
            self._event_row(event, papers_by_event[event.position], units) for event in events
        )
        return PrintedTable((14, 42, None, 44), columns, rows, size=11)

    def _event_row(
        self, event: EventTold, cited_papers: Sequence[DocumentRef], units: tuple[str, ...]
    ) -> PrintedRow:
        entry_day = _local_day(event.first_recorded_at)
        when = f"Ngày {viet_day(event.on)}"
        when += f"; ghi vào sổ ngày {viet_day(entry_day)}" if entry_day != event.on else ""
        documents = distinct_documents([*event.documents, *cited_papers])
        papers = [*dict.fromkeys(paper.printed for paper in documents)]
        subjects = (*event.stream.split("/")[1:], event.author.body)
        lines = [
            sentence(
                reword_for_officials(
                    event.says, self.names, event.on, context_codes=subjects, keep=papers
                )
            )
        ]
        # Name the scorecard's unit (`subjects[1]`), unless the matter is about that unit alone.
        if Scorecard.owns(event.stream) and units != (subjects[1],):
            lines.insert(0, f"{self.names.on(subjects[1], event.on)}.")
        if event.reason or event.erased:
            lines.append(f"Lý do: {_quoted_reason(event)}")
        lines += [
            objection.words(self.names)
            for objection in objections_to(self._objections, {event.position})
        ]
        clause = event_clause(self._ledger, event)
        grounds = [*(papers or ["Không dẫn văn bản"]), *([clause] if clause else [])]
        return PrintedRow((
            Cell(str(event.position), "center"), Cell(f"{self._author(event)}.\n{when}."),
            Cell("\n".join(lines)), Cell("\n".join(map(sentence, grounds))),
        ))  # fmt: skip

    def _signatures(self, positions: Iterable[int]) -> Iterator[Paragraph]:
        """Yield the result of checking the digital signatures of each file the events cite."""
        papers = papers_with_files(self._ledger.journal.events_at([*positions]))
        answers = signatures_of(self._ledger, (paper.file for paper in papers))
        for paper in papers:
            if answer := answers.get(str(paper.file)):
                statements = (
                    paper.printed, answer.says, answer.signers,
                    answer.notes[0] if answer.verdict in FAULTY else "",
                    AS_ISSUED[answer.as_issued] if answer.as_issued else "",
                    "Xét theo chứng thư sổ có khi lập báo cáo" if answer.signatures else "",
                )  # fmt: skip
                lead = "Văn bản cần đối chiếu:" if answer.verdict in FAULTY else "Tệp đính kèm:"
                yield Paragraph(" ".join(map(sentence, filter(None, statements))), lead)

    def _explanations(self, matter: PinnedMatter) -> Iterator[Paragraph]:
        for event in matter.volunteered:
            yield self._quotation("Lý do nêu khi ghi:", event)
        for inquiry in matter.inquiries:
            whom = self.names.get(inquiry.asked_of, inquiry.asked_of)
            due = f", hạn {viet_day(inquiry.due)}" if inquiry.due else ""
            yield self._quotation("Yêu cầu giải trình:", inquiry.question, f", gửi {whom}{due}")
            for answer in inquiry.answers:
                yield self._quotation("Giải trình:", answer)
            if inquiry.is_waiting:
                yield Paragraph("Chưa nhận được.", "Giải trình:")

    def _quotation(self, lead: str, event: EventTold, addition: str = "") -> Paragraph:
        papers = "".join(f"; kèm {paper.printed}" for paper in event.documents)
        source = f"{self._author(event)}, ngày {viet_day(event.on)}{addition}{papers}"
        return Paragraph(f"{_quoted_reason(event)} ({source}; sự kiện số {event.position}.)", lead)

    def _closing(self, matter: PinnedMatter) -> Iterator[Paragraph]:
        if matter.closings:
            last = matter.closings[-1]
            verdict = (
                f"Ngày {viet_day(_local_day(last.at))}, xác định dấu hiệu "
                f"{CLOSED_AS[last.outcome]}. "
                f"{sentence(last.reason) if last.reason else _ERASED}"
            )
            if matter.is_reopened:
                verdict += " Sau đó các sự kiện đã thay đổi, nên cần xem xét lại."
            yield Paragraph(verdict, "Đánh giá:")
        elif matter.signal:
            yield Paragraph("Chưa kết luận.", "Đánh giá:")

    def _author(self, event: EventTold) -> str:
        author, behalf = event.author, self.names.on(event.on_behalf_of or "", event.on)
        title = adapt_leader_titles(self._ledger, author.role_name, (author.body,), event.on)
        full_title = role_with_workplace(title, self.names.on(author.body, event.on))
        # No line begins with a name's last word.
        unbroken_title = "\u00a0".join(full_title.rsplit(" ", 1))
        return f"{unbroken_title}{attribution(event, behalf, self._objections)}"

    def _with_names(self, text: str, matter: PinnedMatter) -> str:
        """Return a text as a sentence for officials, with names in place of codes."""
        return sentence(reword_for_officials(text, self.names, context_codes=matter.units))


def _quoted_reason(event: EventTold) -> str:
    return f"«{event.reason}»" if event.reason else _ERASED


def _paragraphs(text: str, lead: str) -> Iterator[Paragraph]:
    """Yield a paragraph for each non-blank line; only the first has the label `lead`."""
    for index, line in enumerate(filter(str.strip, text.splitlines())):
        yield Paragraph(line, "" if index else lead)


def _local_day(moment: datetime) -> date:
    return moment.astimezone(VIETNAM).date()
