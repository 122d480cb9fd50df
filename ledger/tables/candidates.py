"""Ask where a table can be read in two ways: which column is meant, which year, which unit.

Every importer asks through `choose`. An open question is an error of the file, so nothing is
recorded until a person has answered it, on a page or with `--choose`.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from hashlib import sha256
from typing import Protocol

from ledger.tables.cells import words
from ledger.tables.faults import FileFault, shown
from ledger.tables.headings import Header, plain
from ledger.tables.questions import CHOICE, Answers, FileQuestion
from ledger.tables.sheets import Sheet, letters

YES, NO = "co", "khong"
"""The answers to a question with one candidate, which must be confirmed."""
NONE_OF_SEASON = "không có bảng nào của năm thi đua này"

_DAY = re.compile(r"\bngay\b[ 0-9]*(?:thang\b[ 0-9]*)?nam 20\d\d")
_YEARS = re.compile(r"\b(?:nam(?: hoc| thi dua| cong tac)?|thang \d\d?) (20\d\d)(?: (20\d\d))?\b")
_ONLY_YEARS = re.compile(r"\b(20\d\d)(?: (20\d\d))?\b")
_CITES = re.compile(r"\b(?:kem theo|can cu)\b.*|^theo\b.*")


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
    reading: FileReading, at: FileFault, asks: str, candidates: Mapping[str, str]
) -> str | None:
    """Return the candidate that a person chose; or add the question as an error, and return None.

    `at` has the place and what is unclear there. `candidates` has the words of each answer. The
    same question in several sheets or files is answered once.
    """
    choices = tuple(candidates.items())
    key = CHOICE + sha256(repr((asks, choices)).encode()).hexdigest()[:6]
    answer = dict(reading.answers.chosen).get(key, "")
    if answer in candidates:
        remark(reading, f"{asks} Đã chọn: {candidates[answer]}")
        return answer
    option = " hoặc ".join(f"--choose {key}={value} ({says})" for value, says in choices)
    question = FileQuestion(key, asks, choices, option)
    fault = at._replace(accepts=f"ghi rõ trong tệp, hoặc chọn {option}", question=key)
    if (fault := fault._replace(asked=question)) not in reading.faults:
        reading.faults.append(fault)
    return None


def remark(reading: FileReading, says: str) -> None:
    """Add a remark unless it was made already."""
    if says not in reading.remarks:
        reading.remarks.append(says)


def at_header(reading: FileReading, sheet: Sheet, header: Header, at: int, says: str) -> FileFault:
    """Return an error at the heading of a column."""
    line = sheet.rows[header.first].number
    return FileFault(reading.file, line, "", says, sheet=sheet.name, cell=f"{letters(at)}{line}")


def column_of(sheet: Sheet, header: Header, at: int) -> list[str]:
    """Return the cells of a column below the header, as people see them."""
    rows = (row.cells or () for row in sheet.rows[header.last + 1 :])
    return [words(cells[at]) if at < len(cells) else "" for cells in rows]


def with_chosen_columns(
    reading: FileReading, sheet: Sheet, header: Header, asked: Iterable[str]
) -> Header | None:
    """Return the header with one place for each column in `asked`; None while a question is open.

    Of several columns with a fitting heading, empty ones and exact copies are no candidates.
    """
    is_open = False
    for name in asked:
        if name not in header.rivals:
            continue
        best = header.places[name]
        contents = {tuple(column_of(sheet, header, at)): at for at in header.rivals[name][::-1]}
        places = sorted({best, *(at for cells, at in contents.items() if any(cells))})
        if len(contents) == 1 or len(places) == 1:
            header = header.with_place(name, best)
            continue
        candidates = {letters(at): header.label(at) for at in places}
        says = f"có {len(places)} cột có thể là một: {', '.join(candidates.values())}"
        fault = at_header(reading, sheet, header, best, says)
        chosen = choose(reading, fault, "Cột nào là cột cần ghi vào sổ?", candidates)
        is_open = is_open or chosen is None
        header = header.with_place(name, next((n for n in places if letters(n) == chosen), best))
    return None if is_open else header


def years_of(starts_on: date | None, ends_on: date | None) -> tuple[int, ...]:
    """Return the years of a season; none if its days are not known."""
    return tuple(range(starts_on.year, ends_on.year + 1)) if starts_on and ends_on else ()


def is_of_season(reading: FileReading, sheet: Sheet, header: Header, years: Sequence[int]) -> bool:
    """Tell whether a sheet is to be read; ask if its title or name has a year outside `years`.

    While the question is open the sheet is read, so that its other errors are found too.
    """
    found = _other_year(sheet, header, years) if years else None
    if found is None:
        return True
    line, at, title, other = found
    own = "-".join(map(str, years))
    says, cell = f"ghi năm {other}, không phải năm {own}", f"{letters(at)}{line}" if line else ""
    fault = FileFault(reading.file, line, "", says, title, sheet=sheet.name, cell=cell)
    which = f"Trang «{shown(sheet.name)}»" if sheet.name else f"Tệp {reading.file}"
    asks = f"{which} ghi năm {other}. Có dùng cho năm thi đua {own} không?"
    candidates = {YES: f"dùng cho năm {own}", NO: "không đọc bảng này"}
    return choose(reading, fault, asks, candidates) != NO


def _other_year(
    sheet: Sheet, header: Header, years: Sequence[int]
) -> tuple[int, int, str, str] | None:
    """Return line, column, words and year of the first title that names other years only.

    The day on which a paper was signed and the papers that it cites are no titles.
    """
    titles = [
        (row.number, at, words(cell), _YEARS)
        for row in sheet.rows[: header.first]
        for at, cell in enumerate(row.cells or ())
    ]
    for line, at, title, pattern in (*titles, (0, 0, sheet.name, _ONLY_YEARS)):
        text = plain(title.replace("(", " ").replace(")", " "))
        named = [
            [int(year) for year in span if year]
            for span in pattern.findall(_DAY.sub("", _CITES.sub("", text)))
        ]
        if named and not any({*span} <= {*years} for span in named):
            return line, at, title, "-".join(map(str, named[0]))
    return None
