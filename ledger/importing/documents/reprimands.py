"""Prefill a monthly batch of reprimands (văn bản phê bình, nhắc nhở) from a list.

A reprimand is a document (`paper`) that names units. Its kind is a criticism (phê bình) or a
reminder (nhắc nhở), and may differ from unit to unit. A document can span several rows, and is
keyed by its title: the text of its number cell, such as «45/UBND-VP».
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from functools import partial
from typing import NamedTuple

from ledger.aggregates.paper import paper_marks, same_paper
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import GIVEN
from ledger.importing.documents.authorship import is_of_another
from ledger.importing.documents.filled_form import KINDS, STOPPED, FileKind, FilledForm
from ledger.importing.documents.forwarding import as_forwarded, list_heads, month_in_titles
from ledger.importing.documents.plan import NEW, PART, FilePlan, as_stored
from ledger.importing.documents.resent import reprimands as resent
from ledger.importing.documents.row_limits import refuse_if_too_long
from ledger.kernel import patterns as re
from ledger.kernel.values import DocumentRef, fold_marks, viet_day
from ledger.tables import Column
from ledger.tables.candidates import NO, choose, column_of
from ledger.tables.cells import a_day, a_text, words
from ledger.tables.faults import printable_excerpt
from ledger.tables.headings import is_foot, is_total, plain
from ledger.tables.outsiders import listed_unit
from ledger.tables.table import RowReading, TableReading
from ledger.text.names import unit_named, without_own_place

ACT = "reprimand.forward"
COLUMNS = (
    Column(
        "printed", a_text, asked=True,
        headings=(
            "Số, ký hiệu", "Số, ký hiệu văn bản", "Số ký hiệu", "Số văn bản", "Văn bản",
            "Tên văn bản", "Số, ngày văn bản",
        ),
    ),
    Column(
        "units", a_text, asked=True,
        headings=(
            "Đơn vị bị phê bình, nhắc nhở", "Đơn vị bị phê bình", "Đơn vị bị nhắc nhở", "Đơn vị",
            "Cơ quan, đơn vị", "Tên đơn vị",
        ),
    ),
    Column("date", a_day, optional=True, blank=True, asked=True,
        headings=("Ngày ban hành", "Ngày văn bản", "Ngày", "Ngày tháng"),
    ),
    Column("kind", a_text, optional=True, headings=("Loại", "Hình thức", "Phê bình hay nhắc nhở")),
    Column("subject", a_text, optional=True,
        headings=("Trích yếu", "Nội dung", "Về việc", "Nội dung phê bình"),
    ),
    Column("issuer", a_text, optional=True, headings=("Cơ quan ban hành", "Nơi ban hành")),
)  # fmt: skip
_NUMBER = re.compile(r"[0-9]\s*[/-]\s*[^\W\d]|^[0-9]+$")
"""The number of a document, as in 45/UBND-VP."""
_SEVERAL = re.compile(r"^(UBND )?các ", re.IGNORECASE)
"""Begins a list such as «Các phường Mẫu A, Mẫu B»."""
_KINDS = {"PHE_BINH": "phe binh", "NHAC_NHO": "nhac nho"}
_PRAISE = re.compile(
    r"\b(?:bieu duong|tuyen duong|khen ngoi|duoc (?:tang \w+ )?khen)\b|^khen(?: thuong)?$"
)
_DENIED = r"\b(?:khong|chua|mien)(?: bi| den muc| phai)? "
_LEADS = r"^\W*(?:(?:v/v|ve viec|nghiem khac|bi|chi)\W+)*"
"""Filler words that may precede the kind of reprimand at the start of a cell."""
_ANSWERS = {"PHE_BINH": "bị phê bình", "NHAC_NHO": "bị nhắc nhở", NO: "không ghi dòng này"}
_Row = tuple[str, RowReading, list[tuple[str, str | None]]]


class _Part(NamedTuple):
    """The units to which a document gives one kind, and the first row that says so."""

    row: RowReading
    fields: Typed
    """The document as a form has it. The plan compares what these would store."""
    document: DocumentRef | None
    """None if the form will refuse the fields."""
    units: dict[str, None]


@dataclass
class _Paper:
    """A document, which may stand in several rows: one for each unit."""

    row: RowReading
    document: DocumentRef | None
    parts: dict[str | None, _Part] = field(default_factory=dict)
    """By kind; None if the list does not say."""
    kind: str | None = None
    """The kind of its latest row, which the next row inherits if it states none."""
    doubt: str = ""
    """The text of a cell that contradicts that kind, if any."""
    is_stopped: bool = False
    """Whether a row has an error. The whole document then waits, as units cannot be added later."""

    def add(self, row: RowReading, title: str, kind: str | None, units: Collection[str]) -> None:
        """Add a row's units. Report an error if one is already listed under another kind."""
        for other in (part for its, part in self.parts.items() if its != kind):
            if not other.units.keys().isdisjoint(units):
                row.table.fault(row, "kind", f"khác với dòng {other.row.number} của cùng văn bản")
                self.is_stopped = True
        if units and kind not in self.parts:
            fields = _document_fields(title, self.row, row.text_unless_none("subject"))
            self.parts[kind] = _Part(row, fields, as_stored(fields), {})
        if units:
            self.parts[kind].units.update(dict.fromkeys(units))

    def comparable_parts(self, choices: Choices) -> list[resent.ListedReprimand]:
        """Return what is compared with the ledger; nothing if its form will refuse it."""
        is_foreign = partial(is_of_another, self.row, choices)
        return [
            resent.ListedReprimand(part.document, kind, (*part.units,), is_foreign)
            for kind, part in self.parts.items()
            if part.document
        ]


class _Papers(dict[str, _Paper]):
    """The documents of a file, by their titles as they are first written."""

    def __init__(self) -> None:
        self._titles = defaultdict[object, list[str]](list)

    def title_of(self, row: RowReading) -> str:
        """Return the title of the document whose number a row has; a new document is added."""
        title = row.text_unless_none("printed")
        document = as_stored(_document_fields(title, row))
        marks = paper_marks(document) if document else ()
        for known_title in sorted(
            {candidate for mark in marks for candidate in self._titles[mark]}
        ):
            if document and (other := self[known_title].document) and same_paper(other, document):
                return known_title
        if title and title not in self:
            self[title] = _Paper(row, document)
            for mark in marks:
                self._titles[mark].append(title)
        return title

    def stop(self, row: RowReading, above: str) -> None:
        """Hold back the document of an unusable row; a row without a number belongs to `above`."""
        if row.text("units") and (title := self.title_of(row) or above):
            self[title].is_stopped = True


def fill(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Fill the form of a monthly batch from a file, skipping the documents already recorded."""
    if refuse_if_too_long(table, _documents_in(table)):
        return FilledForm(typed_fields, is_empty=True)
    table.name_ignored()
    names = choices.named_in_season(*choices.names("unit"))
    form, papers, known_titles = FilledForm(typed_fields), {}, []
    for printed_title, paper in _papers(table, names, [*choices.names("body").values()]).items():
        if paper.is_stopped:
            form.doubts.append(f"chưa ghi văn bản {printable_excerpt(printed_title)}: {STOPPED}")
        elif paper.parts:
            papers[printed_title] = paper
    new_units: Mapping[str, Collection[str]] = {}
    if plan:
        file_papers = {
            title: parts
            for title, paper in papers.items()
            if (parts := paper.comparable_parts(choices))
        }
        last = max(_days(papers.values()), default=None)
        month = month_in_titles(list_heads(table.sheets), plan.day or last)
        is_letter = any(part.sheet.marks.is_prose for part in table.parts[:1])
        new_units = resent.compare(plan, file_papers, names, month, is_letter=is_letter)
        known_titles = [
            title for title in file_papers if (title,) in plan.same and title not in new_units
        ]
        papers = {t: paper for t, paper in papers.items() if t in new_units or t not in file_papers}
    fields = [(name, value) for name, value in typed_fields if not name.startswith("documents.")]
    fields = [field for field in fields if field[0] != "adds_units"]
    fields += [("adds_units", "1")] if plan and plan.answer in {NEW, PART} else []
    rows = list[RowReading]()
    for title, paper in papers.items():
        for kind, part in paper.parts.items():
            if units := [unit for unit in part.units if unit in new_units.get(title, part.units)]:
                code = choices.new_code("documents", nth=len(rows))
                fields += _fields(f"documents.{len(rows)}.", code, part.fields, kind, units)
                rows.append(paper.row)
    form.typed = fields
    form.cite_as_listing(table, [f"documents.{n}.document" for n in range(len(rows))])
    form.read += [f"{len(papers)} văn bản"] if papers or not (plan and plan.differences) else []
    as_forwarded(form, table, rows, _days(papers.values()), choices)
    if known_titles:
        form.read.append(
            f"{len(known_titles)} văn bản đã có trong sổ, không ghi lại: {', '.join(known_titles)}"
        )
    form.is_empty = not papers
    form.is_known = bool(plan and plan.has_rows) and not (papers or table.faults or form.doubts)
    return form


def _documents_in(table: TableReading) -> int:
    """Count the different numbers in a file, without reading its rows."""
    columns = (column_of(p.sheet, p.header, p.places["printed"]) for p in table.parts)
    return len({text for column in columns for text in column if _NUMBER.search(text)})


def _days(papers: Iterable[_Paper]) -> list[date]:
    return [day for paper in papers if paper.document and (day := paper.document.date)]


def _papers(table: TableReading, names: Mapping[str, str], bodies: Sequence[str] = ()) -> _Papers:
    """Return the documents of a file; any other row is an error, or is named as passed over."""
    papers = _Papers()
    rows = _rows(table, papers, names, bodies)
    stated_kinds = {
        (title, kind) for title, row, _ in rows for kind in kinds_named(row.text("kind"))
    }
    for title, row, units in rows:
        paper = papers.get(title) or _Paper(row, None)
        kind, doubt = _kind(row, paper.kind), "" if row.text_unless_none("kind") else paper.doubt
        doubt = (
            _contradicting_cell(row, kind, [k for k in _KINDS if (title, k) not in stated_kinds])
            or doubt
        )
        paper.kind, paper.doubt = kind, doubt
        if doubt:
            question = (
                f"Văn bản {title} ghi «{printable_excerpt(doubt)}». {row.text('units')} thế nào?"
            )
            fault = row.at(
                "", f"không rõ có bị phê bình, nhắc nhở không: «{printable_excerpt(doubt)}»"
            )
            if (kind := choose(table, fault, question, _ANSWERS)) == NO:
                table.leave_out(row, "không phải là phê bình, nhắc nhở")
                continue
            if kind is None:
                paper.is_stopped = True
                continue
        unit_codes = [*_codes(row, units, names)]
        codes = dict.fromkeys(filter(None, unit_codes))
        row.records("units", "; ".join(names[code] for code in codes) or None)
        row.records("printed", title)
        paper.add(row, title, kind, codes)
        paper.is_stopped |= None in unit_codes
    return papers


def _rows(
    table: TableReading, papers: _Papers, names: Mapping[str, str], bodies: Sequence[str]
) -> list[_Row]:
    """Return the rows that belong to a document, each with its title and its units."""
    rows = list[_Row]()
    for part in table.parts:
        title = ""
        for row in table.walk(part):
            above, title = title, ""
            if not row.is_usable():
                papers.stop(row, above)
                continue
            unit_text = without_own_place(row.text_unless_none("units"), names, bodies)
            own_title = row.text("printed")
            units = list(_units(unit_text, names))
            if row.is_signing() or not (row.ruled or _is_a_paper(row, units)):
                table.leave_out(row, "không ghi số văn bản và đơn vị")
                continue
            if row.fails("date"):
                papers.stop(row, above)
                continue
            title = papers.title_of(row) if own_title else above
            paper = papers.get(title)
            columns = ("date",) if own_title else ("date", "kind", "subject")
            conflicts = [
                column for column in columns if paper and _differs(row, column, paper, rows)
            ]
            if paper is None or (conflicts and not own_title):
                table.fault(row, "printed", "để trống, nên không rõ là văn bản nào")
                title = ""
            elif conflicts:
                table.fault(row, conflicts[0], f"khác với dòng {paper.row.number} của cùng văn bản")
                paper.is_stopped = True
            rows.append((title, row, units))
    return rows


def _differs(row: RowReading, column: str, paper: _Paper, earlier_rows: Sequence[_Row]) -> bool:
    """Return whether a filled cell differs from that in its document's first row.

    A kind or a subject must also differ from that of the previous row.
    """
    content = _cell_content(row, column)
    if content in {"", _cell_content(paper.row, column)}:
        return False
    return column == "date" or content != _cell_content(earlier_rows[-1][1], column)


def _kind(row: RowReading, above: str | None) -> str | None:
    """Return the kind that a row names; else the kind `above`, if the row's kind cell is blank."""
    kinds = kinds_named(row.text("kind"))
    kinds = kinds or kinds_named(f"{row.text('subject')} {row.text_unless_none('printed')}")
    if len(kinds) == 1:
        return kinds[0]
    return None if row.text_unless_none("kind") else above


def _contradicting_cell(row: RowReading, kind: str | None, unstated_kinds: Collection[str]) -> str:
    """Return the text of a cell that praises, denies the row's kind, or names the other kind.

    Empty if there is none. A document's subject may be about other units, so it may name a kind
    that another of its rows states, or contain praise beside the kind that this row states.
    """
    kind_words, is_stated = _KINDS.get(kind or ""), kinds_named(row.text("kind")) == [kind]
    others = [
        _LEADS + _KINDS[other_kind]
        for other_kind in unstated_kinds
        if kind_words and other_kind != kind
    ]
    for column, text in enumerate(map(words, row.cells)):
        says = " ".join(fold_marks(text).split())  # `plain` would drop what stands in brackets
        has_own = bool(kind_words and kind_words in says)
        is_general = is_stated and has_own and column != row.part.places.get("kind")
        if (
            (_PRAISE.search(says) and not is_general)
            or (kind_words and re.search(_DENIED + kind_words, says))
            or (not has_own and any(re.match(other, says) for other in others))
        ):
            return text
    return ""


def _is_a_paper(row: RowReading, units: Sequence[tuple[str, str | None]]) -> bool:
    """Return whether a row is a document, rather than a heading, a total or a signature."""
    title = row.text("printed")
    if any(code for _, code in units) or _NUMBER.search(title):
        return True
    if units:
        return bool(title and row.text("date")) or not (
            is_foot(row.cells) or any(map(is_total, row.cells))
        )
    return bool(row.text("date") and (title or row.text("subject"))) and not is_foot(row.cells)


def _cell_content(row: RowReading, column: str) -> object:
    """Return a cell's content in a form that can be compared, however it is written."""
    return (column == "date" and row.value(column)) or plain(row.text(column))


def _codes(
    row: RowReading, units: Sequence[tuple[str, str | None]], names: Mapping[str, str]
) -> Iterator[str | None]:
    """Yield the units of a row; None for an unknown name, which is a question or an error."""
    if not units:
        row.table.fault(row, "units", "để trống")
    for name, code in units:
        if code:
            yield code
        else:
            name_prefix = "" if name == row.text("units") else f"«{name}» "
            fault = row.at("units", f"không rõ {name_prefix}là đơn vị nào")
            yield listed_unit(row.table, fault, name, names)


def _units(
    text: str, names: Mapping[str, str], marks: Sequence[str] = (r"[;\n]", ",", r"\s+và\s+")
) -> Iterator[tuple[str, str | None]]:
    """Yield the units that a cell names, with their codes; names may have a comma or «và» too.

    >>> names = {"A": "Phòng Tài chính và Kế hoạch", "B": "UBND phường Mẫu"}
    >>> list(_units("Phòng Tài chính và Kế hoạch, phường Mẫu.", names))
    [('Phòng Tài chính và Kế hoạch', 'A'), ('phường Mẫu', 'B')]
    """
    text = text.strip().rstrip(".,")
    code = unit_named(_SEVERAL.sub("", text), names, keep_brackets=True) if text else None
    if code or (text and not marks):
        yield text, code
    elif text:
        parts = re.split(f"({marks[0]})", text)
        while parts:  # with the marks between them, as one may stand within a name
            size = 3 if unit_named("".join(parts[:3]), names) and plain("".join(parts[2:3])) else 1
            yield from _units("".join(parts[:size]), names, marks[1:])
            del parts[: size + 1]


def _document_fields(title: str, row: RowReading, subject: str = "") -> Typed:
    """Return the fields of the document that begins in a row, with another `subject` if given."""
    day = row.value("date")
    fields = {
        "printed": title,
        "date": viet_day(day) if day else "",
        "subject": subject or row.text_unless_none("subject"),
        "issuer": row.text_unless_none("issuer"),
    }
    return [(f"document.{name}", value) for name, value in fields.items() if value]


def _fields(
    begins: str, code: str, document: Typed, kind: str | None, units: Iterable[str]
) -> Iterator[tuple[str, str]]:
    yield f"{begins}{GIVEN}", "code"
    yield f"{begins}code", code
    for name, value in document:
        yield begins + name, value
    if kind:
        yield f"{begins}kind", kind
    for unit in units:
        yield f"{begins}units", unit


def kinds_named(text: str) -> list[str]:
    """Return the kinds of reprimand that a text speaks of."""
    says = plain(text)
    return [kind for kind, word in _KINDS.items() if word in says]


KINDS[ACT] = FileKind(
    ACT, "văn bản phê bình, nhắc nhở", COLUMNS, fill, replaces_draft=True, is_planned=True
)
