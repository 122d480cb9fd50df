"""Fill in a month's documents of criticism and reminder (văn bản phê bình, nhắc nhở)."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import Any

from ledger.aggregates.paper import same_paper
from ledger.kernel.values import DocumentRef, printed_day, printed_number, viet_day
from ledger.office.desk.choices import Choices
from ledger.office.desk.form_fields import GIVEN
from ledger.office.desk.forms import Typed
from ledger.office.filling.authorship import is_of_another
from ledger.office.filling.filled_form import KINDS, STOPPED, FileKind, FilledForm
from ledger.office.filling.forwarding import as_forwarded, titled
from ledger.office.filling.plan import FilePlan
from ledger.office.filling.resent import reprimands as resent
from ledger.office.filling.stated_days import heads_of
from ledger.tables import Column
from ledger.tables.cells import a_day, a_text
from ledger.tables.faults import shown
from ledger.tables.headings import is_foot, is_total, plain
from ledger.tables.names import unit_named, without_own_place
from ledger.tables.outsiders import listed_unit
from ledger.tables.table import RowReading, TableReading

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


@dataclass
class _Paper:
    """A document, which may stand in several rows: one for each unit."""

    row: RowReading
    units: dict[str, None] = field(default_factory=dict)
    is_stopped: bool = False
    """One of its rows has an error. It waits as a whole: no unit can be added to it later."""

    @cached_property
    def document(self) -> DocumentRef | None:
        """Return the document as its first row has it; None if its form will refuse that."""
        row = self.row
        day = printed_day(f"ngày {row.text('date')}")  # `value` would report a bad day again
        details: dict[str, Any] = {"date": day, "issuer": row.said("issuer") or None}
        try:
            return DocumentRef(
                printed=row.said("printed"), **details | printed_number(row.said("printed"))
            )
        except ValueError:
            return None

    @property
    def kind(self) -> str | None:
        """Return whether it is a criticism or a reminder, if its row says one of the two."""
        row = self.row
        kinds = kinds_named(row.text("kind"))
        kinds = kinds or kinds_named(f"{row.text('subject')} {row.said('printed')}")
        return kinds[0] if len(kinds) == 1 else None

    def listed(self, choices: Choices) -> resent.ListedReprimand | None:
        """Return what is compared with the ledger."""
        if self.document is None:
            return None
        document = self.document.model_copy(update={"subject": self.row.said("subject") or None})
        whose = partial(is_of_another, self.row, choices)
        return resent.ListedReprimand(document, self.kind, (*self.units,), whose)


def fill(
    table: TableReading, choices: Choices, typed: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of a month's documents with those of a file, without those known already."""
    table.name_ignored()
    names = choices.named_in_season(*choices.names("unit"))
    form, papers, again = FilledForm(typed), {}, []
    for printed, paper in _papers(table, names, [*choices.names("body").values()]).items():
        if paper.is_stopped:
            form.doubts.append(f"chưa ghi văn bản {shown(printed)}: {STOPPED}")
        else:
            papers[printed] = paper
    if plan:
        listed = {title: one for title, paper in papers.items() if (one := paper.listed(choices))}
        last = max(filter(None, (one.document.date for one in listed.values())), default=None)
        taken = resent.compare(plan, listed, names, titled(heads_of(table), plan.day or last))
        again = [title for title in listed if (title,) in plan.same and title not in taken]
        papers = {t: paper for t, paper in papers.items() if t in taken or t not in listed}
        for title, units in taken.items():
            papers[title].units = dict.fromkeys(units)
    filled = [(name, value) for name, value in typed if not name.startswith("documents.")]
    for n, (printed, paper) in enumerate(papers.items()):
        code = choices.new_code("documents", nth=n)
        filled += _fields(f"documents.{n}.", printed, paper, code)
    form.typed = filled
    form.cite_as_listing(table)
    form.read += [f"{len(papers)} văn bản"] if papers or not (plan and plan.differences) else []
    as_forwarded(form, table, [paper.row for paper in papers.values()], choices)
    if again:
        form.read.append(f"{len(again)} văn bản đã có trong sổ, không ghi lại: {', '.join(again)}")
    form.is_empty = not papers
    form.is_known = bool(plan and plan.has_rows) and not (papers or table.faults or form.doubts)
    return form


def _papers(
    table: TableReading, names: Mapping[str, str], bodies: Sequence[str] = ()
) -> dict[str, _Paper]:
    """Return the documents of a file; any other row is an error, or is named as passed over."""
    papers: dict[str, _Paper] = {}
    for part in table.parts:
        printed = ""
        for row in table.walk(part):
            if not row.is_usable():
                _stop(papers, row, printed)
                printed = ""
                continue
            named = without_own_place(row.said("units"), names, bodies)
            own, units = row.text("printed"), list(_units(named, names))
            if row.is_signing() or not (row.ruled or _is_a_paper(row, units)):
                table.leave_out(row, "không ghi số văn bản và đơn vị")
                printed = ""
                continue
            if row.fails("date"):
                _stop(papers, row, printed)
                printed = ""
                continue
            printed = _as_first_written(papers, row) if own else printed
            paper = papers.setdefault(printed, _Paper(row)) if printed else None
            other = [
                column
                for column in ("date", "kind", *(() if own else ("subject",)))
                if paper and _said(row, column) not in {"", _said(paper.row, column)}
            ]
            if paper is None or (other and not own):
                table.fault(row, "printed", "để trống, nên không rõ là văn bản nào")
                printed = ""
            elif other:
                table.fault(row, other[0], f"khác với dòng {paper.row.number} của cùng văn bản")
            found = [*_codes(row, units, names)]
            codes = dict.fromkeys(filter(None, found))
            row.records("units", "; ".join(names[code] for code in codes) or None)
            row.records("printed", printed)
            if paper and printed:
                paper.units |= codes
                paper.is_stopped |= bool(other) or None in found
    return {title: paper for title, paper in papers.items() if paper.units or paper.is_stopped}


def _as_first_written(papers: Mapping[str, _Paper], row: RowReading) -> str:
    """Return the title of a row's document, as the first row of that document has it."""
    if own := _Paper(row).document:
        for title, paper in papers.items():
            if paper.document and same_paper(paper.document, own):
                return title
    return row.said("printed")


def _stop(papers: dict[str, _Paper], row: RowReading, above: str) -> None:
    """Stop the document of a row that cannot be used; without a number, it is the one above."""
    if row.text("units") and (printed := _as_first_written(papers, row) or above):
        papers.setdefault(printed, _Paper(row)).is_stopped = True


def _is_a_paper(row: RowReading, units: Sequence[tuple[str, str | None]]) -> bool:
    """Tell a document's row from a heading, a total or a signature."""
    printed = row.text("printed")
    if any(code for _, code in units) or _NUMBER.search(printed):
        return True
    if units:
        return bool(printed and row.text("date")) or not (
            is_foot(row.cells) or any(map(is_total, row.cells))
        )
    return bool(row.text("date") and (printed or row.text("subject"))) and not is_foot(row.cells)


def _said(row: RowReading, column: str) -> object:
    """Return what a cell says, however it is written."""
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
            which = "" if name == row.text("units") else f"«{name}» "
            at = row.at("units", f"không rõ {which}là đơn vị nào")
            yield listed_unit(row.table, at, name, names)


def _units(
    text: str, names: Mapping[str, str], marks: Sequence[str] = (r"[;\n]", ",", r"\s+và\s+")
) -> Iterator[tuple[str, str | None]]:
    """Yield the units that a cell names, with their codes; names may have a comma or «và» too.

    >>> names = {"A": "Phòng Tài chính và Kế hoạch", "B": "UBND phường Mẫu"}
    >>> list(_units("Phòng Tài chính và Kế hoạch, phường Mẫu.", names))
    [('Phòng Tài chính và Kế hoạch', 'A'), ('phường Mẫu', 'B')]
    """
    text = text.strip().rstrip(".,")
    code = unit_named(_SEVERAL.sub("", text), names, whole=True) if text else None
    if code or (text and not marks):
        yield text, code
    elif text:
        parts = re.split(f"({marks[0]})", text)
        while parts:  # with the marks between them, as one may stand within a name
            size = 3 if unit_named("".join(parts[:3]), names) and plain("".join(parts[2:3])) else 1
            yield from _units("".join(parts[:size]), names, marks[1:])
            del parts[: size + 1]


def _fields(begins: str, printed: str, paper: _Paper, code: str) -> Iterator[tuple[str, str]]:
    yield f"{begins}{GIVEN}", "code"
    yield f"{begins}code", code
    yield f"{begins}document.printed", printed
    row = paper.row
    if day := row.value("date"):
        yield f"{begins}document.date", viet_day(day)
    for part in ("subject", "issuer"):
        if text := row.said(part):
            yield f"{begins}document.{part}", text
    if paper.kind:
        yield f"{begins}kind", paper.kind
    for unit in paper.units:
        yield f"{begins}units", unit


def kinds_named(text: str) -> list[str]:
    """Return the kinds of reprimand that a text speaks of."""
    named = (("PHE_BINH", "phe binh"), ("NHAC_NHO", "nhac nho"))
    return [kind for kind, word in named if word in plain(text)]


KINDS[ACT] = FileKind(
    ACT, "văn bản phê bình, nhắc nhở", COLUMNS, fill, replaces_draft=True, is_planned=True
)
