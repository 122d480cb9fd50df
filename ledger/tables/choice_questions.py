"""Ask a person a multiple-choice question where a table can be read in several ways.

Examples: which column is meant, which year, which unit. The candidates are the possible
answers. Every importer asks through `choose`. An unanswered question is a fault (an error of
the file), so nothing is recorded until it is answered, on a page or with `--choose`.

A question's key is a hash of its text and candidates, so one answer serves every sheet with the
same question, and no other.
"""

from collections.abc import Collection, Iterable, Mapping
from hashlib import sha256
from typing import Protocol

from ledger.kernel.bilingual import both, extend_message, prefer_english
from ledger.tables.answers import Answers
from ledger.tables.cells import cell_text
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheet, column_letters
from ledger.tables.grids import IGNORED
from ledger.tables.headings import Header
from ledger.tables.questions import CHOICE_PREFIX, FileQuestion
from ledger.tables.scores.printed_sums import LOOK_AGAIN
from ledger.text.names import bare_name, near_names, suggest_units, unit_named

YES, NO = "co", "khong"
"""The answers to a question with one candidate, which must be confirmed."""


class FileReading(Protocol):
    """A file that is being read: what a person has answered, and what was found so far."""

    @property
    def file(self) -> str:
        """Return the name of the file."""

    @property
    def answers(self) -> Answers:
        """Return what a person has decided."""

    @property
    def faults(self) -> list[FileFault]:
        """Return the errors and open questions."""

    @property
    def remarks(self) -> list[str]:
        """Return what was left out, and what was read in which way."""


def choose(
    reading: FileReading, at: FileFault, asks: str, candidates: Mapping[str, str], key: str = ""
) -> str | None:
    """Return the candidate that a person chose; or add the question as an error, and return None.

    `at` gives the location and what is unclear there, `asks` is the question, and
    `candidates` maps each answer to its label. The same question in several sheets or files
    is answered once. With a `key`, an answer still applies when the text of the question
    changes.
    """
    choices = tuple(candidates.items())
    key = key or question_key(asks, candidates)
    answer = dict(reading.answers.chosen).get(key, "")
    option = " hoặc ".join(f"--choose {key}={value} ({says})" for value, says in choices)
    accepts = f"{at.accepts or 'ghi rõ trong tệp'}, hoặc chọn {option}"
    options = (f"--choose {key}={value} ({prefer_english(says)})" for value, says in choices)
    english = ", or ".join([prefer_english(at.accepts or "a correction in the file"), *options])
    fault = at._replace(
        accepts=both(accepts, english), question=key, asked=FileQuestion(key, asks, choices, option)
    )
    if answer in candidates:  # a preview page lists answered questions; a command adds a remark
        if preview := reading.answers.preview:
            preview.answered.setdefault(key, fault)
        else:
            says = candidates[answer]
            choice_note = both(f" Đã chọn: {says}", f"Chosen: {prefer_english(says)}")
            remark(reading, extend_message(asks, after=choice_note))
        return answer
    if fault not in reading.faults:
        reading.faults.append(fault)
    return None


def question_key(asks: str, candidates: Mapping[str, str]) -> str:
    """Return the key under which a question is answered."""
    return CHOICE_PREFIX + sha256(repr((asks, tuple(candidates.items()))).encode()).hexdigest()[:6]


def confirmed_unit(
    reading: FileReading, fault: FileFault, name: str, units: Mapping[str, str]
) -> str | None:
    """Return the code of the unit that an inexact name means; or add an error and return None.

    If some units have similar names, a person is asked to choose. `fault` is added if there
    are none, or the person rejects them all. Where only words in brackets differ, a command
    (which has no preview) accepts the name with a remark.
    """
    if not reading.answers.preview and (code := unit_named(name, units)):
        remark(reading, f"«{name}» được đọc là {units[code]}, {LOOK_AGAIN}")
        return code
    asks, candidates = unit_question(name, units)
    if candidates.keys() != {NO}:
        answer = choose(
            reading, fault._replace(accepts=suggest_units(name, units)), asks, candidates
        )
        if answer != NO:
            return answer
    reading.faults.append(fault)
    return None


def unit_answered(answers: Answers, name: str, units: Mapping[str, str]) -> str | None:
    """Return the unit that `confirmed_unit` would return, without adding questions or errors."""
    if not answers.preview and (code := unit_named(name, units)):
        return code
    asks, candidates = unit_question(name, units)
    answer = dict(answers.chosen).get(question_key(asks, candidates))
    return answer if answer in candidates and answer != NO else None


def unit_question(name: str, units: Mapping[str, str]) -> tuple[str, dict[str, str]]:
    """Return the question and candidates for a name that matches no unit exactly."""
    candidates = {
        **dict(near_names(name, units)),
        NO: both("không phải đơn vị nào ở đây", "none of them"),
    }
    return f"«{' '.join(name.split())}» là đơn vị nào?", candidates


def name_in_unit_question(question: FileQuestion) -> str:
    """Return the name that a question of `unit_question` is about; empty for other questions."""
    return bare_name(question.asks.rpartition("» là đơn vị nào?")[0])


def remark(reading: FileReading, says: str) -> None:
    """Add a remark unless it was made already."""
    if says not in reading.remarks:
        reading.remarks.append(says)


def fault_at_heading(
    reading: FileReading, sheet: Sheet, header: Header, index: int, says: str
) -> FileFault:
    """Return an error at the heading of a column."""
    line = sheet.rows[header.first_row].number
    return FileFault(
        reading.file, line, "", says, sheet=sheet.name, cell=f"{column_letters(index)}{line}"
    )


def column_texts(sheet: Sheet, header: Header, index: int) -> list[str]:
    """Return the cells of a column below the header, as people see them."""
    rows = (row.cells or () for row in sheet.rows[header.last_row + 1 :])
    return [cell_text(cells[index]) if index < len(cells) else "" for cells in rows]


def with_chosen_columns(
    reading: FileReading, sheet: Sheet, header: Header, names: Iterable[str]
) -> Header | None:
    """Return the header with one index for each column in `names`; None while a question is open.

    Of several columns with a fitting heading, empty ones and exact copies are no candidates.
    """
    is_open = False
    for name in names:
        # `rivals` has all indexes whose heading fits a column, and `places` only the likeliest.
        if name not in header.rivals:
            continue
        best = header.places[name]
        # Keyed by content and filled from the right, so the leftmost of identical columns wins.
        contents = {
            tuple(column_texts(sheet, header, index)): index for index in header.rivals[name][::-1]
        }
        places = sorted({best, *(index for cells, index in contents.items() if any(cells))})
        if len(contents) == 1 or len(places) == 1:
            header = header.with_place(name, best)
            continue
        candidates = {column_letters(index): header.label(index) for index in places}
        says = f"có {len(places)} cột có thể là một: {', '.join(candidates.values())}"
        says = both(says, f"{len(places)} columns can be the column «{name}».")
        fault = fault_at_heading(reading, sheet, header, best, says)
        answer = choose(
            reading,
            fault,
            both("Cột nào là cột cần ghi vào sổ?", "Which column is meant?"),
            candidates,
        )
        is_open = is_open or answer is None
        header = header.with_place(
            name, next((n for n in places if column_letters(n) == answer), best)
        )
    return None if is_open else header


def with_named_column(
    reading: FileReading, sheet: Sheet, header: Header, column: str, usual_heading: str
) -> Header:
    """Ask which unrecognised column is the missing `column`; return the updated header.

    `usual_heading` names the column in the question. Nothing is asked if all unrecognised
    columns are empty.
    """
    places = {
        column_letters(index): index
        for index, heading in enumerate(header.headings)
        if heading not in {"", IGNORED}
        and index not in header.places.values()
        and any(column_texts(sheet, header, index))
    }
    if not places:
        return header
    candidates = {key: header.label(index) for key, index in places.items()} | {
        NO: both("không cột nào", "none of them")
    }
    fault = fault_at_heading(
        reading,
        sheet,
        header,
        min(places.values()),
        both(f"không thấy cột «{usual_heading}»", f"The column «{column}» is missing."),
    )
    answer = choose(
        reading,
        fault,
        both(f"Cột nào là «{usual_heading}»?", f"Which column is «{column}»?"),
        candidates,
    )
    if answer in places:
        return header.with_place(column, places[answer])
    return header._replace(declined_indexes=header.declined_indexes.union(places.values()))


def with_named_columns(
    reading: FileReading, sheet: Sheet, header: Header, required_names: Collection[str]
) -> Header:
    """Return the header with those missing required columns that a person has identified.

    Without a preview (in a command), this asks only if exactly one column is missing. If more
    are, the sheet holds another table.
    """
    missing = [
        name
        for name in header.usual_headings
        if name in required_names and name not in header.places
    ]
    if not (reading.answers.preview or len(missing) == 1):
        return header
    new_header = header
    for name in missing:
        with_column = with_named_column(reading, sheet, header, name, header.usual_headings[name])
        if name in with_column.places:
            new_header = new_header.with_place(name, with_column.places[name])
    return new_header
