"""Prefill the form for a monthly batch of reprimands (văn bản phê bình) from an uploaded list.

A reprimand is a document (`paper`) that names units. Its kind is a criticism (phê bình) or a
reminder (nhắc nhở), and may differ from unit to unit. A document can span several rows, and is
keyed by its title: the text of its number cell (column `printed`), such as «45/UBND-VP».

Rows are grouped by document, then by kind; each such "part" becomes one row of the form. The user
is asked about rows that seem to praise a unit or to contradict their kind. `Typed` is a form's
(field, value) pairs, and `Choices` looks up what the form may offer, such as the units' names.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from functools import partial
from typing import NamedTuple

from ledger.aggregates.document_register import document_index_keys, is_same_document
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import PREFILLED_MARKER
from ledger.importing.documents.authorship import has_other_issuer
from ledger.importing.documents.filled_form import (
    FILE_KINDS,
    UNUSABLE_CELL_MESSAGE,
    FileKind,
    FilledForm,
)
from ledger.importing.documents.forwarding import list_heads, month_in_titles, set_forwarding_fields
from ledger.importing.documents.plan import NEW, PART, FilePlan, stored_document
from ledger.importing.documents.resent import reprimands as resent
from ledger.importing.documents.row_limits import refuse_if_too_long
from ledger.kernel import patterns as re
from ledger.kernel.values import DocumentRef, fold_accents, viet_day
from ledger.tables import Column
from ledger.tables.cells import a_day, a_text, cell_text
from ledger.tables.choice_questions import NO, choose, column_texts
from ledger.tables.faults import printable_excerpt
from ledger.tables.headings import is_signature_row, is_total, normalised_text
from ledger.tables.outsiders import listed_unit
from ledger.tables.table import RowReading, TableReading
from ledger.text.names import unit_named, without_own_place

ACT = "reprimand.forward"
COLUMNS = (
    Column(
        "printed", a_text, asks_if_ambiguous=True,
        headings=(
            "Số, ký hiệu", "Số, ký hiệu văn bản", "Số ký hiệu", "Số văn bản", "Văn bản",
            "Tên văn bản", "Số, ngày văn bản",
        ),
    ),
    Column(
        "units", a_text, asks_if_ambiguous=True,
        headings=(
            "Đơn vị bị phê bình, nhắc nhở", "Đơn vị bị phê bình", "Đơn vị bị nhắc nhở", "Đơn vị",
            "Cơ quan, đơn vị", "Tên đơn vị",
        ),
    ),
    Column("date", a_day, optional=True, blank=True, asks_if_ambiguous=True,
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
"""A negation before a kind, without diacritics: "not", "not yet" or "exempt from"."""
_LEADS = r"^\W*(?:(?:v/v|ve viec|nghiem khac|bi|chi)\W+)*"
"""Filler words that may precede the kind of reprimand at the start of a cell."""
_ANSWERS = {"PHE_BINH": "bị phê bình", "NHAC_NHO": "bị nhắc nhở", NO: "không ghi dòng này"}


class _Row(NamedTuple):
    """A document's title, one of its rows, and that row's units as (name, code if known)."""

    title: str
    reading: RowReading
    units: list[tuple[str, str | None]]


class _KindGroup(NamedTuple):
    """The units to which a document gives one kind, and the first row that says so."""

    row: RowReading
    fields: Typed
    """The document's form fields. `document` is what submitting them would store."""
    document: DocumentRef | None
    """None if the form will refuse the fields."""
    units: dict[str, None]


@dataclass
class _ListedDocument:
    """A document, which may stand in several rows: one for each unit."""

    row: RowReading
    document: DocumentRef | None
    parts: dict[str | None, _KindGroup] = field(default_factory=dict)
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
            self.parts[kind] = _KindGroup(row, fields, stored_document(fields), {})
        if units:
            self.parts[kind].units.update(dict.fromkeys(units))

    def comparable_parts(self, choices: Choices) -> list[resent.ListedReprimand]:
        """Return the parts to compare with the ledger, without those that the form will refuse."""
        is_foreign = partial(has_other_issuer, self.row, choices)
        return [
            resent.ListedReprimand(part.document, kind, (*part.units,), is_foreign)
            for kind, part in self.parts.items()
            if part.document
        ]


class _DocumentsByTitle(dict[str, _ListedDocument]):
    """The documents of a file, by their titles as they are first written."""

    def __init__(self) -> None:
        self._titles = defaultdict[object, list[str]](list)

    def title_of(self, row: RowReading) -> str:
        """Return the title of the document whose number a row has; a new document is added."""
        title = row.text_unless_none("printed")
        document = stored_document(_document_fields(title, row))
        marks = document_index_keys(document) if document else ()
        candidates = {candidate for mark in marks for candidate in self._titles[mark]}
        for known_title in sorted(candidates):
            if (
                document
                and (other := self[known_title].document)
                and is_same_document(other, document)
            ):
                return known_title
        if title and title not in self:
            self[title] = _ListedDocument(row, document)
            for mark in marks:
                self._titles[mark].append(title)
        return title

    def hold_back(self, row: RowReading, above: str) -> None:
        """Hold back the document of an unusable row; a row without a number belongs to `above`."""
        if row.text("units") and (title := self.title_of(row) or above):
            self[title].is_stopped = True


def fill(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Fill the form of a monthly batch from a file, skipping the documents already recorded.

    `plan` receives the differences between the file and the ledger, and has the user's answer.
    """
    if refuse_if_too_long(table, _count_documents(table)):
        return FilledForm(typed_fields, is_empty=True)
    table.report_ignored()
    names = choices.named_in_season(*choices.names("unit"))
    form = FilledForm(typed_fields)
    documents = _read_documents(table, names, [*choices.names("body").values()])
    papers = _usable_documents(documents, form)
    known_titles: list[str] = []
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
            title for title in file_papers if (title,) in plan.unchanged and title not in new_units
        ]
        papers = {t: paper for t, paper in papers.items() if t in new_units or t not in file_papers}
    fields = [(name, value) for name, value in typed_fields if not name.startswith("documents.")]
    fields = [(name, value) for name, value in fields if name != "adds_units"]
    # If the file is another list or a partial one, its units are added to the recorded documents.
    if plan and plan.answer in {NEW, PART}:
        fields.append(("adds_units", "1"))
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
    set_forwarding_fields(form, table, rows, _days(papers.values()), choices)
    if known_titles:
        form.read.append(
            f"{len(known_titles)} văn bản đã có trong sổ, không ghi lại: {', '.join(known_titles)}"
        )
    form.is_empty = not papers
    form.is_known = bool(plan and plan.has_recorded_rows) and not (
        papers or table.faults or form.doubts
    )
    return form


def _usable_documents(papers: _DocumentsByTitle, form: FilledForm) -> dict[str, _ListedDocument]:
    """Return the documents that name units; warn on the form of those that an error holds back."""
    usable_papers = {}
    for title, paper in papers.items():
        if paper.is_stopped:
            excerpt = printable_excerpt(title)
            form.doubts.append(f"chưa ghi văn bản {excerpt}: {UNUSABLE_CELL_MESSAGE}")
        elif paper.parts:
            usable_papers[title] = paper
    return usable_papers


def _count_documents(table: TableReading) -> int:
    """Count the different numbers in a file, without reading its rows."""
    columns = (column_texts(p.sheet, p.header, p.places["printed"]) for p in table.parts)
    return len({text for column in columns for text in column if _NUMBER.search(text)})


def _days(papers: Iterable[_ListedDocument]) -> list[date]:
    return [day for paper in papers if paper.document and (day := paper.document.date)]


def _read_documents(
    table: TableReading, names: Mapping[str, str], bodies: Sequence[str] = ()
) -> _DocumentsByTitle:
    """Group a file's rows into documents; report every other row as an error or as skipped."""
    papers = _DocumentsByTitle()
    rows = _rows(table, papers, names, bodies)
    stated_kinds = {
        (title, kind) for title, row, _ in rows for kind in reprimand_kinds_in(row.text("kind"))
    }
    for title, row, units in rows:
        paper = papers.get(title) or _ListedDocument(row, None)
        kind = _kind(row, paper.kind)
        inherited_doubt = "" if row.text_unless_none("kind") else paper.doubt
        unstated_kinds = [other for other in _KINDS if (title, other) not in stated_kinds]
        doubt = _contradicting_cell(row, kind, unstated_kinds) or inherited_doubt
        paper.kind, paper.doubt = kind, doubt
        if doubt:
            question = (
                f"Văn bản {title} ghi «{printable_excerpt(doubt)}». {row.text('units')} thế nào?"
            )
            fault = row.fault_at(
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
        row.note_value("units", "; ".join(names[code] for code in codes) or None)
        row.note_value("printed", title)
        paper.add(row, title, kind, codes)
        paper.is_stopped |= None in unit_codes
    return papers


def _rows(
    table: TableReading, papers: _DocumentsByTitle, names: Mapping[str, str], bodies: Sequence[str]
) -> list[_Row]:
    """Return the documents' rows with their titles and units; the title is "" if unclear."""
    rows = list[_Row]()
    for part in table.parts:
        title = ""
        for row in table.walk(part):
            above, title = title, ""
            if not row.is_usable():
                papers.hold_back(row, above)
                continue
            unit_text = without_own_place(row.text_unless_none("units"), names, bodies)
            own_title = row.text("printed")
            units = list(_units(unit_text, names))
            if row.is_signature() or not (row.ruled_role or _is_document_row(row, units)):
                table.leave_out(row, "không ghi số văn bản và đơn vị")
                continue
            if row.fails("date"):
                papers.hold_back(row, above)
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
            rows.append(_Row(title, row, units))
    return rows


def _differs(
    row: RowReading, column: str, paper: _ListedDocument, earlier_rows: Sequence[_Row]
) -> bool:
    """Return whether a filled cell differs from that in its document's first row.

    A kind or a subject must also differ from that of the previous row.
    """
    content = _cell_content(row, column)
    if content in {"", _cell_content(paper.row, column)}:
        return False
    return column == "date" or content != _cell_content(earlier_rows[-1].reading, column)


def _kind(row: RowReading, above: str | None) -> str | None:
    """Return the kind that a row names; else the kind `above`, if the row's kind cell is blank."""
    kinds = reprimand_kinds_in(row.text("kind"))
    kinds = kinds or reprimand_kinds_in(f"{row.text('subject')} {row.text_unless_none('printed')}")
    if len(kinds) == 1:
        return kinds[0]
    return None if row.text_unless_none("kind") else above


def _contradicting_cell(row: RowReading, kind: str | None, unstated_kinds: Collection[str]) -> str:
    """Return the text of a cell that praises, denies the row's kind, or names the other kind.

    Empty if there is none. A document's subject may be about other units, so it may name a kind
    that another of its rows states, or contain praise beside the kind that this row states.
    """
    kind_words = _KINDS.get(kind or "")
    is_stated = reprimand_kinds_in(row.text("kind")) == [kind]
    other_kind_patterns = [
        _LEADS + _KINDS[other_kind]
        for other_kind in unstated_kinds
        if kind_words and other_kind != kind
    ]
    for column, text in enumerate(map(cell_text, row.cells)):
        says = " ".join(fold_accents(text).split())  # `normalised_text` would drop brackets
        names_row_kind = bool(kind_words and kind_words in says)
        may_praise_other_units = (
            is_stated and names_row_kind and column != row.part.places.get("kind")
        )
        if (
            (_PRAISE.search(says) and not may_praise_other_units)
            or (kind_words and re.search(_DENIED + kind_words, says))
            or (not names_row_kind and any(re.match(other, says) for other in other_kind_patterns))
        ):
            return text
    return ""


def _is_document_row(row: RowReading, units: Sequence[tuple[str, str | None]]) -> bool:
    """Return whether a row is a document, rather than a heading, a total or a signature."""
    title = row.text("printed")
    if any(code for _, code in units) or _NUMBER.search(title):
        return True
    if units:
        return bool(title and row.text("date")) or not (
            is_signature_row(row.cells) or any(map(is_total, row.cells))
        )
    return bool(row.text("date") and (title or row.text("subject"))) and not is_signature_row(
        row.cells
    )


def _cell_content(row: RowReading, column: str) -> object:
    """Return a cell's content in a form that can be compared, however it is written."""
    return (column == "date" and row.value(column)) or normalised_text(row.text(column))


def _codes(
    row: RowReading, units: Sequence[tuple[str, str | None]], names: Mapping[str, str]
) -> Iterator[str | None]:
    """Yield a row's unit codes; "" for a name not in the ledger, None while it is unclear."""
    if not units:
        row.table.fault(row, "units", "để trống")
    for name, code in units:
        if code:
            yield code
        else:
            name_prefix = "" if name == row.text("units") else f"«{name}» "
            fault = row.fault_at("units", f"không rõ {name_prefix}là đơn vị nào")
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
        # `parts` alternates pieces and separators. Take three (piece, separator, piece) if they
        # form a known name, else one piece. Whatever is no name is split at the next separator.
        parts = re.split(f"({marks[0]})", text)
        while parts:
            pair, second_piece = "".join(parts[:3]), "".join(parts[2:3])
            size = 3 if unit_named(pair, names) and normalised_text(second_piece) else 1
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
    """Yield the fields of one form row, their names prefixed with `begins`."""
    yield f"{begins}{PREFILLED_MARKER}", "code"  # marks `code` as generated rather than typed
    yield f"{begins}code", code
    for name, value in document:
        yield begins + name, value
    if kind:
        yield f"{begins}kind", kind
    for unit in units:
        yield f"{begins}units", unit


def reprimand_kinds_in(text: str) -> list[str]:
    """Return the kinds of reprimand that a text speaks of."""
    says = normalised_text(text)
    return [kind for kind, word in _KINDS.items() if word in says]


FILE_KINDS[ACT] = FileKind(
    ACT, "văn bản phê bình, nhắc nhở", COLUMNS, fill, replaces_draft=True, is_planned=True
)
