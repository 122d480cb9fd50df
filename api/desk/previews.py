"""The preview of an uploaded table: a grid of its cells, with how each row was interpreted.

The user can answer the parser's questions and correct cells in the grid. The file itself
never changes: answers and corrections («rulings») are stored beside it, and applied
whenever it is parsed again. Here a `place` is a cell address such as `D9`, and a row's
`role` is what the parser took it for: "heading", "group", "line" (data), "total" or "out" (unread).
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple
from urllib.parse import urlencode

from api.desk.forms.submissions import Submission
from ledger.importing.documents.filled_form import DEFAULTED_PREFIX
from ledger.kernel import patterns as re
from ledger.kernel.values import parse_position
from ledger.tables.answers import Preview, answers_in
from ledger.tables.cells import cell_text
from ledger.tables.choice_questions import YES
from ledger.tables.faults import FileFault, printable_excerpt, questions_of
from ledger.tables.files.sheets import Sheet, SheetRow, column_letters, width_of
from ledger.tables.grids import IGNORED, ROW_ROLES
from ledger.tables.headings import normalised_text
from ledger.tables.overruling import EMPTIED, describe_all_rulings, unmet_ruling_faults
from ledger.tables.questions import NAME_EDIT_PREFIX, RULING_PREFIX, TICKS_PREFIX, FileQuestion
from ledger.tables.table import cell_at

_ROWS, _COLUMNS, _CELLS = 300, 150, 8_000
"""The most rows of a sheet, columns, and cells of all sheets on one page."""
_FIGURE = re.compile(r"[-+]?\d[\d.,]*\S?|[xX]")
"""A number, perhaps with a note mark, or a cross."""
_SHORTEST_LABEL = 5
"""A cell with fewer characters, such as «II.» or «a)», is not quoted as its row's label."""
_NO_TICKS = "0"
_WAS = "_was."
"""The name prefix of the hidden field that holds a cell's original text."""


def updated_answers(before: Mapping[str, str], submission: Submission) -> dict[str, str]:
    """Return a file's answers and corrections, updated from a submitted preview.

    A correction that equals the file's own text is removed; a blank one empties the cell.
    """
    if submission.controls.get("_do") == "reset":  # keep only what is no answer or correction
        return {key: value for key, value in before.items() if not answers_in({key: value})}
    inputs = _inputs_of(submission)
    # If a question with a default is on the page, forget its old answer, so that blank resets it.
    defaulted_keys = {key for key in inputs if key.startswith(DEFAULTED_PREFIX)}
    answers = {key: answer for key, answer in before.items() if key not in defaulted_keys}
    answers |= answers_in(inputs)
    _keep_real_edits(answers, inputs, submission.controls)
    _apply_accepted_corrections(answers, before)
    return answers


def _inputs_of(submission: Submission) -> dict[str, str]:
    """Return one value per field. A group of checkboxes is joined, or YES if ticked as proposed."""
    inputs = {key: value.replace("\r\n", "\n").replace("\0", "") for key, value in submission.typed}
    for key in [key for key in inputs if key.startswith(TICKS_PREFIX)]:
        values = (value for name, value in submission.typed if name == key)
        ticks = ",".join(value for value in values if value != _NO_TICKS)
        is_as_proposed = ticks == submission.controls.get(f"_preset.{key}")
        inputs[key] = YES if is_as_proposed else ticks or _NO_TICKS
    return inputs


def _keep_real_edits(
    answers: dict[str, str], inputs: Mapping[str, str], controls: Mapping[str, str]
) -> None:
    """Keep an edited name or cell in `answers` only if it differs from the file's own text."""
    for key, value in inputs.items():
        original = controls.get(_WAS + key, "")
        if key.startswith(NAME_EDIT_PREFIX) and value.strip() in {"", original}:
            answers.pop(key, None)
        elif key.startswith(RULING_PREFIX):
            answers[key] = value.strip() or EMPTIED
            if _words_by_line(value) == _words_by_line(original):
                del answers[key]


def _apply_accepted_corrections(answers: dict[str, str], before: Mapping[str, str]) -> None:
    """Turn each answer "<cell key>=<text>", which a question proposed, into a cell's correction."""
    for key, answer in [*answers.items()]:
        cell_key, equals_sign, text = answer.partition("=")
        if equals_sign and cell_key.startswith(RULING_PREFIX):
            del answers[key]
            was_just_edited = answers.get(cell_key) != before.get(cell_key)
            if not was_just_edited:
                answers[cell_key] = text


def _words_by_line(text: str) -> list[list[str]]:
    return [line.split() for line in text.strip().splitlines()]


class ShownQuestion(NamedTuple):
    """A question where it first arose, with its answer so far."""

    question: FileQuestion
    fault: FileFault
    answer: str = ""

    def respelt(self, name: str) -> str:
        """Return a unit's name as the file spells it; "" unless only diacritics differ."""
        name_words = name.split()
        # "Which unit is «…»?" quotes the file's text; only its last words are compared.
        match = re.fullmatch("«(.+)» là đơn vị nào.", self.question.asks)
        file_words = match[1].split()[-len(name_words) :] if match else []
        if [*map(normalised_text, file_words)] != [*map(normalised_text, name_words)]:
            return ""
        return " ".join(map(_in_case_of, name_words, file_words, strict=True))


def _in_case_of(model: str, word: str) -> str:
    """Return `word` capitalised like `model`."""
    if model.isupper():
        return word.upper()
    return word.title() if model.istitle() else word.lower()


class GridCell(NamedTuple):
    """A cell as the file has it, as it was corrected, and what is recorded if that differs."""

    place: str
    text: str
    typed: str
    recorded: str
    span: int
    is_editable: bool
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
        # A fault that has a `question` can be removed by answering it; the others are errors.
        first_fault = {fault.question: fault for fault in reversed(faults)}
        self.open_questions = [
            ShownQuestion(question, first_fault[question.key]) for question in questions_of(faults)
        ]
        self.errors = [fault for fault in faults if not fault.question]
        if not self.open_questions:
            self.errors += unmet_ruling_faults(preview)  # corrections that could not be followed
        self.rulings = describe_all_rulings(preview)
        self.is_answered = bool(answers_in(answers))
        self.window = window
        self._files = preview.sheets
        self.confirmations = [*preview.confirmations.values()]
        answered_questions = (
            ShownQuestion(fault.asked, fault, answers[key])
            for key, fault in preview.answered.items()
            if fault.asked
        )
        # `_row` takes its questions out of here, so what remains are the `other_questions`.
        self._questions = _by_row(
            (entry.fault, entry)
            for entry in (*self.open_questions, *answered_questions)
            if entry.question.key not in preview.confirmations
        )
        self._faults = _by_row((fault, fault) for fault in self.errors)
        self._remarks = _by_row((remark, remark) for remark in remarks)
        self._cells_left = _CELLS
        self.anchors: dict[tuple[str, str, str], str] = {}
        """The ids of the wrong cells on this page, by file, sheet and cell."""
        self.sheets = [
            self._sheet(file, sheet)
            for (file, _), sheet in preview.sheets.items()
            if sheet.rows and not sheet.hidden
        ]
        self.other_questions = [
            question for questions in self._questions.values() for question in questions
        ]
        """The questions that belong to none of the rows shown on this page."""

    def cell_named(self, fault: FileFault) -> str:
        """Return a question's cell by its row and column in the file's own words.

        A Word file shows no addresses of cells, so «ô D9» alone would tell its reader nothing.
        """
        sheet = self._files.get((fault.file, fault.sheet))
        rows = {row.number: row for row in sheet.rows} if sheet and fault.line else {}
        if sheet is None or fault.line not in rows:
            return ""
        texts = [cell_text(cell) for cell in rows[fault.line].cells or ()]
        column = next(
            (n for n in range(len(texts)) if fault.cell == f"{column_letters(n)}{fault.line}"), None
        )
        if column is None:  # the question is about the whole row
            return _quotation(" ".join(texts))
        header_rows = sheet.grid.header_rows
        is_below_header = header_rows and fault.line > max(header_rows)
        if not is_below_header:
            return _quotation(texts[column])
        row_label = next(filter(_is_label, texts), "")
        header = [rows[number] for number in header_rows if number in rows]
        heading = " ".join(cell_text(cell_at(row, column)) for row in header)
        quotations = (_quotation(row_label, "dòng "), _quotation(heading, "cột "))  # row, column
        return ", ".join(filter(None, quotations))

    def _sheet(self, file: str, sheet: Sheet) -> ShownSheet:
        """Return a page of a sheet's rows, plus its header and rows with errors or questions."""
        rows, grid = sheet.rows, sheet.grid
        width = min(width_of(rows), _COLUMNS)
        is_requested = self.window.startswith(grid.key)
        start = parse_position(self.window.removeprefix(grid.key)) or 0
        # Once the page's budget of cells is spent, only the requested sheet gets its rows.
        page_rows = rows[start : start + _ROWS] if is_requested or self._cells_left > 0 else ()
        shown_numbers = {row.number for row in page_rows}
        pages = _page_labels(rows) if len(shown_numbers) < len(rows) else {}
        rows_with_faults = [
            number
            for file_name, sheet_name, number in (*self._questions, *self._faults)
            if (file_name, sheet_name) == (file, sheet.name)
        ]
        shown_numbers |= {*grid.header_rows, *rows_with_faults[:_ROWS]}
        self._cells_left -= len(shown_numbers) * width
        return ShownSheet(
            FileFault(file, 0, "", "", sheet=sheet.name).place,  # named as in error messages
            sheet,
            [*map(column_letters, range(width))],
            [self._row(file, sheet, row, width) for row in rows if row.number in shown_numbers],
            Counter(grid.role(row.number)[0] for row in rows),
            pages,
        )

    def _row(self, file: str, sheet: Sheet, row: SheetRow, width: int) -> GridRow:
        key = file, sheet.name, row.number
        faults = self._faults.get(key, [])
        questions = self._questions.pop(key, [])
        open_faults = [*faults, *(question.fault for question in questions if not question.answer)]
        cells = [*_cells(sheet, row, width, wrong_places={fault.cell for fault in open_faults})]
        self.anchors |= {
            (file, sheet.name, cell.place): sheet.grid.key + cell.place
            for cell in cells
            if cell.is_wrong
        }
        role, note = sheet.grid.role(row.number)
        if cells and note in {f"tiêu chí {cells[0].text}", f"mục {cells[0].text}"}:
            note = ""  # "criterion 3" or "section 3" only repeats the row's first cell
        return GridRow(row.number, role, note, cells, faults, questions, self._remarks.get(key, ()))


def _cells(sheet: Sheet, row: SheetRow, width: int, wrong_places: set[str]) -> Iterator[GridCell]:
    """Yield a row's cells. In titles and signatures, a text spans the blank cells after it."""
    grid, number = sheet.grid, row.number
    # Show a figure that has a footnote mark as it is written.
    texts = [
        sheet.marks.noted.get((number, column)) or cell_text(cell_at(row, column))
        for column in range(width)
    ]
    role, _ = grid.role(number)
    has_faults = bool(wrong_places)
    is_data = has_faults or role not in {"out", "heading"} or grid.ruled_rows.get(number) == "line"
    is_users_group = role == "group" and number in grid.ruled_rows
    is_title = role == "out" and not is_data and not any(map(_FIGURE.fullmatch, texts))
    is_top_header = len(grid.header_rows) > 1 and grid.header_rows[0] == number
    merges_blanks = is_title or is_top_header

    def starts_cell(column: int) -> bool:
        return bool(texts[column]) or column == 0 or (number, column) in grid.ruled_cells

    starts = [column for column in range(width) if not merges_blanks or starts_cell(column)]
    for column, end in zip(starts, [*starts[1:], width], strict=False):
        place, text = f"{column_letters(column)}{number}", texts[column]
        corrected_text = grid.ruled_cells.get((number, column), text)
        imported_text = grid.values.get((number, column), corrected_text)
        recorded = "" if imported_text.split() == text.split() else imported_text or EMPTIED
        is_parsed = is_data and (column in grid.meanings or is_users_group)
        is_editable = corrected_text != text or has_faults or is_parsed
        is_wrong = place in wrong_places
        yield GridCell(place, text, corrected_text, recorded, end - column, is_editable, is_wrong)


def _page_labels(rows: Sequence[SheetRow]) -> dict[int, str]:
    """Return each page's range of row numbers, such as «301–600», by the index of its first row."""
    pages = {start: rows[start : start + _ROWS] for start in range(0, len(rows), _ROWS)}
    return {start: f"{page[0].number}–{page[-1].number}" for start, page in pages.items()}


def _is_label(text: str) -> bool:
    return any(map(str.isalpha, text)) and len(text) >= _SHORTEST_LABEL


def _quotation(text: str, prefix: str = "") -> str:
    text = " ".join(text.split())
    return f"{prefix}«{printable_excerpt(text)}»" if text else ""


def _by_row[T](pairs: Iterable[tuple[FileFault, T]]) -> dict[tuple[str, str, int], list[T]]:
    rows = defaultdict(list)
    for fault, note in pairs:
        rows[fault.file, fault.sheet, fault.line].append(note)
    return rows


def preview_query(submission: Submission, *, is_edited: bool = False) -> str:
    """Return the query string that reopens a preview at the requested or last shown rows."""
    window = submission.controls.get("_rows") or submission.controls.get("_window")
    query = ({"rows": window} if window else {}) | ({"edited": "1"} if is_edited else {})
    return f"?{urlencode(query)}" if query else ""
