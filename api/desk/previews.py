"""The preview of an uploaded table: a grid of its cells, with how each row was interpreted.

The user can answer the parser's questions and correct cells in the grid. The file itself
never changes: answers and corrections («rulings») are stored beside it, and applied
whenever it is parsed again. Here a `place` is a cell address such as `D9`, and a row's
`role` is what the parser took it for, such as a heading.
"""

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
from ledger.tables.faults import FileFault, printable_excerpt, questions_of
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
"""The name prefix of the hidden field that holds a cell's original text."""


def said_about(before: Mapping[str, str], submission: Sent) -> dict[str, str]:
    """Return a file's answers and corrections, updated from a submitted preview.

    A correction that equals the file's own text is removed; a blank one empties the cell.
    """
    if submission.own.get("_do") == "reset":
        return {key: value for key, value in before.items() if not answers_in({key: value})}
    inputs = {key: value.replace("\r\n", "\n").replace("\0", "") for key, value in submission.typed}
    for key in [key for key in inputs if key.startswith(TICKS)]:
        ticks = ",".join(value for name, value in submission.typed if name == key and value != "0")
        inputs[key] = YES if ticks == submission.own.get(f"_preset.{key}") else ticks or "0"
    answers = {k: v for k, v in before.items() if not (k in inputs and k.startswith(DEFAULT))}
    answers |= answers_in(inputs)
    for key, value in inputs.items():
        if key.startswith(NAMES) and value.strip() in {"", submission.own.get(_WAS + key)}:
            answers.pop(key, None)
        elif key.startswith(RULING):
            answers[key] = value.strip() or EMPTIED
            if _lines(value) == _lines(submission.own.get(_WAS + key, "")):
                del answers[key]
    for key, answer in [*answers.items()]:
        cell, corrects, value = answer.partition("=")
        if corrects and cell.startswith(RULING):  # a correction that a question proposed
            del answers[key]
            if answers.get(cell) == before.get(cell):
                answers[cell] = value
    return answers


def _lines(text: str) -> list[list[str]]:
    return [line.split() for line in text.strip().splitlines()]


class ShownQuestion(NamedTuple):
    """A question where it first arose, with its answer so far."""

    question: FileQuestion
    at: FileFault
    answer: str = ""

    def respelt(self, name: str) -> str:
        """Return a unit's name as the file spells it; "" unless only diacritics differ."""
        match = re.fullmatch("«(.+)» là đơn vị nào.", self.question.asks)
        file_words = match[1].split()[-len(name.split()) :] if match else []
        if [*map(plain, file_words)] != [*map(plain, name.split())]:
            return ""
        return " ".join(
            new.upper() if old.isupper() else new.title() if old.istitle() else new.lower()
            for old, new in zip(name.split(), file_words, strict=True)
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
        answers: Mapping[str, str],
        window: str,
        remarks: Iterable[FileFault] = (),
    ) -> None:
        faults = [*faults]
        first = {fault.question: fault for fault in reversed(faults)}
        self.open = [
            ShownQuestion(question, first[question.key]) for question in questions_of(faults)
        ]
        self.wrong = [fault for fault in faults if not fault.question]
        self.wrong += () if self.open else not_followed(preview)
        self.rulings = rulings_said(preview)
        self.is_answered = bool(answers_in(answers))
        self.window, self._files = window, preview.sheets
        self.confirmations = [*preview.confirmations.values()]
        past_questions = (
            ShownQuestion(fault.asked, fault, answers[key])
            for key, fault in preview.answered.items()
            if fault.asked
        )
        questions = (
            entry
            for entry in (*self.open, *past_questions)
            if entry.question.key not in preview.confirmations
        )
        self._asked = _by_row((question.at, question) for question in questions)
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
        self.elsewhere = [question for questions in self._asked.values() for question in questions]
        """The questions that belong to none of the rows shown on this page."""

    def cell_named(self, fault: FileFault) -> str:
        """Return a question's cell by its row and column in the file's own words.

        A Word file shows no addresses of cells, so «ô D9» alone would tell its reader nothing.
        """
        sheet = self._files.get((fault.file, fault.sheet))
        rows = {row.number: row for row in sheet.rows} if sheet and fault.line else {}
        if sheet is None or fault.line not in rows:
            return ""
        texts = [words(cell) for cell in rows[fault.line].cells or ()]
        column = next(
            (n for n in range(len(texts)) if fault.cell == f"{letters(n)}{fault.line}"), None
        )
        header = [rows[number] for number in sheet.grid.header_rows if number in rows]
        if column is None or fault.line <= max(sheet.grid.header_rows, default=fault.line):
            names = {"": " ".join(texts) if column is None else texts[column]}
        else:
            row_labels = (text for text in texts if any(map(str.isalpha, text)) and text[4:])
            heading = " ".join(words(cell_at(row, column)) for row in header)
            names = {"dòng ": next(row_labels, ""), "cột ": heading}
        parts = ((prefix, " ".join(text.split())) for prefix, text in names.items())
        return ", ".join(f"{prefix}«{printable_excerpt(text)}»" for prefix, text in parts if text)

    def _sheet(self, file: str, sheet: Sheet) -> ShownSheet:
        rows, grid = sheet.rows, sheet.grid
        width = min(width_of(rows), _COLUMNS)
        is_wanted = self.window.startswith(grid.key)
        start = position_written(self.window.removeprefix(grid.key)) or 0
        numbers = {row.number for row in rows[start : start + _ROWS] if is_wanted or self._room > 0}
        marked_rows = [
            key[2] for key in (*self._asked, *self._faults) if key[:2] == (file, sheet.name)
        ]
        pages = {
            first: f"{rows[first].number}–{rows[first : first + _ROWS][-1].number}"
            for first in range(0, len(rows) if len(numbers) < len(rows) else 0, _ROWS)
        }
        numbers |= {*grid.header_rows, *marked_rows[:_ROWS]}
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
        key = file, sheet.name, row.number
        faults = self._faults.get(key, [])
        questions = self._asked.pop(key, [])
        wrong = {fault.cell for fault in (*faults, *(q.at for q in questions if not q.answer))}
        cells = [*_cells(sheet, row, width, wrong)]
        self.anchors |= {
            (file, sheet.name, cell.place): sheet.grid.key + cell.place
            for cell in cells
            if cell.is_wrong
        }
        role, note = sheet.grid.role(row.number)
        if any(note in {f"tiêu chí {cell.text}", f"mục {cell.text}"} for cell in cells[:1]):
            note = ""  # the row begins with that number
        return GridRow(row.number, role, note, cells, faults, questions, self._remarks.get(key, ()))


def _cells(sheet: Sheet, row: SheetRow, width: int, wrong: set[str]) -> Iterator[GridCell]:
    """Yield a row's cells. In titles and signatures, a text spans the blank cells after it."""
    grid, number = sheet.grid, row.number
    texts = [
        sheet.marks.noted.get((number, column)) or words(cell_at(row, column))
        for column in range(width)
    ]
    role = grid.role(number)[0]
    is_read = bool(wrong) or role not in {"out", "heading"} or grid.ruled_rows.get(number) == "line"
    is_title = role == "out" and not is_read and not any(map(_FIGURE.fullmatch, texts))
    runs_on = is_title or grid.header_rows[:-1][:1] == (number,)

    def starts_cell(column: int) -> bool:
        return bool(texts[column]) or column == 0 or (number, column) in grid.ruled_cells

    starts = [column for column in range(width) if not runs_on or starts_cell(column)]
    for column, end in zip(starts, [*starts[1:], width], strict=False):
        place, text = f"{letters(column)}{number}", texts[column]
        corrected_text = grid.ruled_cells.get((number, column), text)
        value = grid.values.get((number, column), corrected_text)
        recorded = "" if value.split() == text.split() else value or EMPTIED
        is_used = column in grid.meanings or (role == "group" and number in grid.ruled_rows)
        is_open = corrected_text != text or bool(wrong) or (is_read and is_used)
        yield GridCell(place, text, corrected_text, recorded, end - column, is_open, place in wrong)


def _by_row[T](pairs: Iterable[tuple[FileFault, T]]) -> dict[tuple[str, str, int], list[T]]:
    rows = defaultdict(list)
    for fault, note in pairs:
        rows[fault.file, fault.sheet, fault.line].append(note)
    return rows


def back_to(submission: Sent, *, is_edited: bool = False) -> str:
    """Return the query string that reopens a preview at the requested or last shown rows."""
    window = submission.own.get("_rows") or submission.own.get("_window")
    query = ({"rows": window} if window else {}) | ({"edited": "1"} if is_edited else {})
    return f"?{urlencode(query)}" if query else ""
