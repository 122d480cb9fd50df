"""The preview of any uploaded table: its grid, what was read, and fields that overrule it."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple
from urllib.parse import urlencode

from api.desk.forms.sent import Sent
from ledger.importing.documents.filled_form import DEFAULT
from ledger.kernel import patterns as re
from ledger.kernel.values import position_written
from ledger.tables.answers import Preview, answers_in
from ledger.tables.candidates import YES
from ledger.tables.cells import words
from ledger.tables.faults import FileFault, questions_of, shown
from ledger.tables.files.sheets import Sheet, SheetRow, letters, width_of
from ledger.tables.grids import IGNORED, ROW_ROLES
from ledger.tables.headings import plain
from ledger.tables.overruling import EMPTIED, not_followed, rulings_said
from ledger.tables.questions import NAMES, RULING, TICKS, FileQuestion
from ledger.tables.table import cell_at

_ROWS, _COLUMNS, _CELLS = 300, 150, 8_000
"""The most rows of a sheet, columns, and cells of all sheets on one page."""
_FIGURE = re.compile(r"[-+]?\d[\d.,]*\S?|[xX]")
"""A number, perhaps with a note mark, or a cross."""
_WAS = "_was."
"""Begins the name of the hidden field that has a cell's text in the file."""


def said_about(before: Mapping[str, str], sent: Sent) -> dict[str, str]:
    """Return what is said about a file after a preview was sent. A blank ruling is taken back."""
    if sent.own.get("_do") == "reset":
        return {key: value for key, value in before.items() if not answers_in({key: value})}
    typed = {key: value.replace("\r\n", "\n").replace("\0", "") for key, value in sent.typed}
    for key in [key for key in typed if key.startswith(TICKS)]:
        ticked = ",".join(value for name, value in sent.typed if name == key and value != "0")
        typed[key] = YES if ticked == sent.own.get(f"_preset.{key}") else ticked or "0"
    said = {k: v for k, v in before.items() if not (k in typed and k.startswith(DEFAULT))}
    said |= answers_in(typed)
    for key, value in typed.items():
        if key.startswith(NAMES) and value.strip() in {"", sent.own.get(_WAS + key)}:
            said.pop(key, None)
        elif key.startswith(RULING):
            said[key] = value.strip() or EMPTIED
            if _lines(value) == _lines(sent.own.get(_WAS + key, "")):
                del said[key]
    for key, answer in [*said.items()]:
        cell, corrects, value = answer.partition("=")
        if corrects and cell.startswith(RULING):  # a correction that a question proposed
            del said[key]
            if said.get(cell) == before.get(cell):
                said[cell] = value
    return said


def _lines(text: str) -> list[list[str]]:
    return [line.split() for line in text.strip().splitlines()]


class ShownQuestion(NamedTuple):
    """A question where it first arose, with its answer so far."""

    question: FileQuestion
    at: FileFault
    answer: str = ""

    def respelt(self, name: str) -> str:
        """Return a unit's name as the file spells it, if they differ only in their marks."""
        asked = re.fullmatch("«(.+)» là đơn vị nào.", self.question.asks)
        theirs = asked[1].split()[-len(name.split()) :] if asked else []
        if [*map(plain, theirs)] != [*map(plain, name.split())]:
            return ""
        return " ".join(
            new.upper() if old.isupper() else new.title() if old.istitle() else new.lower()
            for old, new in zip(name.split(), theirs, strict=True)
        )


class GridCell(NamedTuple):
    """A cell as the file has it, as it was corrected, and what is recorded if that differs."""

    place: str
    text: str
    typed: str
    recorded: str
    span: int
    is_open: bool
    """Whether it can be corrected."""
    is_wrong: bool

    @property
    def is_figure(self) -> bool:
        """Return whether it is aligned right. The first column holds numbering."""
        return bool(_FIGURE.fullmatch(self.text)) and not re.match(r"A\d", self.place)


class GridRow(NamedTuple):
    """A row with what it was taken for, and its errors and questions."""

    number: int
    role: str
    note: str
    cells: Sequence[GridCell]
    faults: Sequence[FileFault]
    questions: Sequence[ShownQuestion]
    remarks: Sequence[FileFault]


class ShownSheet(NamedTuple):
    """The rows of a sheet that this page shows; `pages` names the others, by their first rows."""

    title: str
    sheet: Sheet
    columns: Sequence[str]
    rows: Sequence[GridRow]
    counts: Mapping[str, int]
    pages: Mapping[int, str]


class ShownPreview:
    """What `desk/preview.html` draws. `window` is a sheet's key with the first row to show."""

    roles, ignored, was = ROW_ROLES, IGNORED, _WAS

    def __init__(
        self,
        preview: Preview,
        faults: Iterable[FileFault],
        said: Mapping[str, str],
        window: str,
        remarks: Iterable[FileFault] = (),
    ) -> None:
        faults = [*faults]
        first = {fault.question: fault for fault in reversed(faults)}
        self.open = [ShownQuestion(one, first[one.key]) for one in questions_of(faults)]
        self.wrong = [fault for fault in faults if not fault.question]
        self.wrong += () if self.open else not_followed(preview)
        self.rulings = rulings_said(preview)
        self.is_answered = bool(answers_in(said))
        self.window, self._files = window, preview.sheets
        self.confirmations = [*preview.confirmations.values()]
        answered = (
            ShownQuestion(fault.asked, fault, said[key])
            for key, fault in preview.answered.items()
            if fault.asked
        )
        asked = (q for q in (*self.open, *answered) if q.question.key not in preview.confirmations)
        self._asked = _by_row((one.at, one) for one in asked)
        self._faults = _by_row((fault, fault) for fault in self.wrong)
        self._remarks = _by_row((remark, remark) for remark in remarks)
        self._room = _CELLS
        self.anchors: dict[tuple[str, str, str], str] = {}
        """The ids of the wrong cells on this page, by file, sheet and cell."""
        self.sheets = [
            self._sheet(file, sheet)
            for (file, _), sheet in preview.sheets.items()
            if sheet.rows and not sheet.hidden
        ]
        self.elsewhere = [one for asked in self._asked.values() for one in asked]
        """The questions that stand at no row of this page."""

    def cell_named(self, at: FileFault) -> str:
        """Return a question's cell by its row and column in the file's own words.

        A Word file shows no addresses of cells, so «ô D9» alone would tell its reader nothing.
        """
        sheet = self._files.get((at.file, at.sheet))
        rows = {row.number: row for row in sheet.rows} if sheet and at.line else {}
        if sheet is None or at.line not in rows:
            return ""
        texts = [words(cell) for cell in rows[at.line].cells or ()]
        column = next((n for n in range(len(texts)) if at.cell == f"{letters(n)}{at.line}"), None)
        header = [rows[number] for number in sheet.grid.header_rows if number in rows]
        if column is None or at.line <= max(sheet.grid.header_rows, default=at.line):
            names = {"": " ".join(texts) if column is None else texts[column]}
        else:
            worded = (text for text in texts if any(map(str.isalpha, text)) and text[4:])
            heading = " ".join(words(cell_at(row, column)) for row in header)
            names = {"dòng ": next(worded, ""), "cột ": heading}
        named = ((what, " ".join(text.split())) for what, text in names.items())
        return ", ".join(f"{what}«{shown(text)}»" for what, text in named if text)

    def _sheet(self, file: str, sheet: Sheet) -> ShownSheet:
        rows, grid = sheet.rows, sheet.grid
        width = min(width_of(rows), _COLUMNS)
        is_wanted = self.window.startswith(grid.key)
        start = position_written(self.window.removeprefix(grid.key)) or 0
        numbers = {row.number for row in rows[start : start + _ROWS] if is_wanted or self._room > 0}
        marked = [at[2] for at in (*self._asked, *self._faults) if at[:2] == (file, sheet.name)]
        pages = {
            n: f"{rows[n].number}–{rows[n : n + _ROWS][-1].number}"
            for n in range(0, len(rows) if len(numbers) < len(rows) else 0, _ROWS)
        }
        numbers |= {*grid.header_rows, *marked[:_ROWS]}
        self._room -= len(numbers) * width
        return ShownSheet(
            FileFault(file, 0, "", "", sheet=sheet.name).place,
            sheet,
            [*map(letters, range(width))],
            [self._row(file, sheet, row, width) for row in rows if row.number in numbers],
            Counter(grid.role(row.number)[0] for row in rows),
            pages,
        )

    def _row(self, file: str, sheet: Sheet, row: SheetRow, width: int) -> GridRow:
        at = file, sheet.name, row.number
        faults = self._faults.get(at, [])
        asked = self._asked.pop(at, [])
        wrong = {one.cell for one in (*faults, *(q.at for q in asked if not q.answer))}
        cells = [*_cells(sheet, row, width, wrong)]
        self.anchors |= {
            (file, sheet.name, cell.place): sheet.grid.key + cell.place
            for cell in cells
            if cell.is_wrong
        }
        role, note = sheet.grid.role(row.number)
        if any(note in {f"tiêu chí {cell.text}", f"mục {cell.text}"} for cell in cells[:1]):
            note = ""  # the row begins with that number
        return GridRow(row.number, role, note, cells, faults, asked, self._remarks.get(at, ()))


def _cells(sheet: Sheet, row: SheetRow, width: int, wrong: set[str]) -> Iterator[GridCell]:
    """Yield a row's cells. In titles and signatures a text runs on over blank cells."""
    grid, number = sheet.grid, row.number
    texts = [sheet.marks.noted.get((number, at)) or words(cell_at(row, at)) for at in range(width)]
    role = grid.role(number)[0]
    is_read = bool(wrong) or role not in {"out", "heading"} or grid.ruled_rows.get(number) == "line"
    is_title = role == "out" and not is_read and not any(map(_FIGURE.fullmatch, texts))
    runs_on = is_title or grid.header_rows[:-1][:1] == (number,)

    def starts_cell(column: int) -> bool:
        return bool(texts[column]) or column == 0 or (number, column) in grid.ruled_cells

    starts = [at for at in range(width) if not runs_on or starts_cell(at)]
    for at, end in zip(starts, [*starts[1:], width], strict=False):
        place, text = f"{letters(at)}{number}", texts[at]
        typed = grid.ruled_cells.get((number, at), text)
        value = grid.values.get((number, at), typed)
        recorded = "" if value.split() == text.split() else value or EMPTIED
        is_used = at in grid.meanings or (role == "group" and number in grid.ruled_rows)
        is_open = typed != text or bool(wrong) or (is_read and is_used)
        yield GridCell(place, text, typed, recorded, end - at, is_open, place in wrong)


def _by_row[T](placed: Iterable[tuple[FileFault, T]]) -> dict[tuple[str, str, int], list[T]]:
    rows = defaultdict(list)
    for fault, one in placed:
        rows[fault.file, fault.sheet, fault.line].append(one)
    return rows


def back_to(sent: Sent, *, edited: bool = False) -> str:
    """Return the query that shows the rows which a preview asked for, or else showed."""
    window = sent.own.get("_rows") or sent.own.get("_window")
    query = ({"rows": window} if window else {}) | ({"edited": "1"} if edited else {})
    return f"?{urlencode(query)}" if query else ""
