"""Find a table by its headings (tiêu đề cột), wherever it stands on a sheet."""

import re
import unicodedata
from collections.abc import Mapping, Sequence
from typing import Literal, NamedTuple

from ledger.tables.cells import words
from ledger.tables.sheets import Cell, SheetRow, letters

LOOKED_AT = 200
"""The header stands among the first rows that are not blank."""

_NOT_WORDS = re.compile(r"[\W_]+")
_SIGNED = re.compile(
    r"nguoi lap|ky ten|ky ghi ro|thu truong|chu tich$|chu tich hoi dong|noi nhan|ngay \d* ?thang"
)
MOVED = "là tiêu đề của một bảng có thứ tự cột khác, nên từ đây không đọc; hãy xếp cột như ở trên"
_HEADINGS = 2
_NUMBERED = 4
"""The fewest cells by which a row of column numbers can be told from a row of data."""
_FIGURE = re.compile(r"[-+−–]?\s*[0-9][0-9.,\s]*(?:/[0-9.,\s]+)?(?:điểm|đ|%)?", re.IGNORECASE)
_TOTAL = re.compile(
    r"(?!cong diem$)(?:tong|cong|total)(?: (?:cong|so|diem|chung|toan|bo|bang|tu|cham|danh|gia|don"
    r"|vi|dat|duoc|chuan|toi|da|cua|cac|tieu|chi|thi|dua|muc|phan|[ivx]+|[a-e]|[0-9]+))*"
)
_OF_A_YEAR = re.compile(r"(?: nam(?: hoc)?)? 20\d\d(?: 20\d\d)?$")
YEARLY = ("points", "max", "level", "award")
"""Columns whose headings may end in a year, as in «Điểm tự chấm năm 2024»."""
_NUMBER = r"(?:[IVXL]+|[A-Za-zđĐ]|[0-9]{1,2})(?:\.?(?<![0-9])[0-9]{1,2}|\.[a-zđ]|\.[IVXL]+)*"
_NUMBER_AND_WORDS = re.compile(
    rf"({_NUMBER})(?:[.)/]\s*(?![0-9])|\s*[-–:]\s+|(?<=\.[0-9])\s+)(\w.+)", re.DOTALL
)
_IN_BRACKETS = re.compile(r"\([^()]*\)")


def plain(cell: Cell) -> str:
    """Return words as people compare them: without marks, case, signs or what is in brackets.

    >>> plain("  Điểm  TỰ chấm (Đtc)"), plain("Số, ngày QĐ")
    ('diem tu cham', 'so ngay qd')
    """
    text = _IN_BRACKETS.sub(" ", words(cell)) or words(cell)
    letters = unicodedata.normalize("NFD", text.casefold()).replace("đ", "d")
    bare = "".join(c for c in letters if not unicodedata.combining(c))
    return _NOT_WORDS.sub(" ", bare).strip()


def is_foot(cells: Sequence[Cell]) -> bool:
    """Tell whether a row belongs to the signatures under a table.

    >>> is_foot(["", "NGƯỜI LẬP BIỂU", "", "CHỦ TỊCH"]), is_foot(["1", "Thu ngân sách"])
    (True, False)
    """
    return _SIGNED.search(" ".join(map(plain, cells))) is not None


def is_figure(cell: Cell) -> bool:
    """Tell whether a cell has a number and no other words.

    >>> is_figure(-5), is_figure("98/100"), is_figure("+ 10 điểm"), is_figure("ngày 5 tháng 12")
    (True, True, True, False)
    """
    return _FIGURE.fullmatch(words(cell)) is not None


def numbered(cell: Cell) -> str:
    """Return the number of a row. Spreadsheets keep 1.2 as a figure, and may save it as 1,2.

    >>> numbered(1.2), numbered("1,2"), numbered("I.1."), numbered("a)")
    ('1.2', '1.2', 'I.1', 'a')
    """
    return words(cell).replace(",", ".").strip(".) ")


def is_number(cell: Cell) -> bool:
    """Tell whether a cell has the number of a row, and nothing else.

    >>> is_number("II."), is_number("a1.1"), is_number(1.2), is_number("STT"), is_number(250)
    (True, True, True, False, False)
    """
    return re.fullmatch(_NUMBER, numbered(cell)) is not None


def number_and_words(number: Cell, name: Cell) -> tuple[str, str]:
    """Return the number and the words of a row, also where one of its two cells has both.

    >>> number_and_words("", "I.1. Thu ngân sách"), number_and_words("B - Điểm trừ", "")
    (('I.1', 'Thu ngân sách'), ('B', 'Điểm trừ'))
    >>> number_and_words("", "1.000 hộ dân"), number_and_words("", "Y tế")
    (('', '1.000 hộ dân'), ('', 'Y tế'))
    """
    given = [text for text in (words(number), words(name)) if text]
    if len(given) == 1 and not is_number(given[0]):
        both = _NUMBER_AND_WORDS.fullmatch(given[0])
        if both and not is_figure(given[0]):
            return both[1], both[2]
    return numbered(number), words(name)


def is_total(cell: Cell) -> bool:
    """Tell whether a cell says «total» and nothing else.

    >>> is_total("Tổng điểm (I+II)"), is_total("Công tác thi đua"), is_total("Tổng hợp báo cáo")
    (True, False, False)
    """
    text = plain(cell)
    return _TOTAL.fullmatch(text) is not None and not text.endswith("diem cong")


class Header(NamedTuple):
    """A found header: where each known column stands, and what the file calls every column.

    `first` and `last` are its rows among those that are not blank; it may have two.
    `blocks` has the merged heading above each column of a second row. `rivals` has all places of
    each column that several headings fit; `places` then has only the likeliest.
    """

    first: int
    last: int
    places: Mapping[str, int]
    headings: Sequence[str]
    twice: tuple[str, ...] = ()
    rivals: Mapping[str, tuple[int, ...]] = {}
    blocks: Mapping[int, str] = {}

    def heading(self, at: int) -> str:
        """Return the heading of a column; nothing if it has none."""
        return self.headings[at] if at < len(self.headings) else ""

    def named(self, at: int) -> str:
        """Return the heading of a column in quotes, with the one above it if it is not unique."""
        heading = self.headings[at]
        if self.blocks.get(at) and self.headings.count(heading) > 1:
            heading = f"{self.blocks[at]}: {heading}"
        return f"«{' '.join(heading.split())}»"

    def label(self, at: int) -> str:
        """Return a column as a question names it: its letter and its heading."""
        return f"cột {letters(at)} {self.named(at) if self.heading(at) else 'không có tiêu đề'}"

    def again(self, cells: Sequence[Cell]) -> Literal["same", "moved"] | None:
        """Tell whether a row is the header once more, and whether its columns have moved."""
        headings = [heading.casefold() for heading in self.headings]
        texts = enumerate(words(cell).casefold() for cell in cells)
        met = [headings[at : at + 1] == [text] for at, text in texts if text and text in headings]
        if len(met) < _HEADINGS or any(map(is_figure, cells)):
            return None
        return "same" if all(met) else "moved"

    def with_place(self, column: str, at: int) -> "Header":
        """Return the header once it is decided where a column stands."""
        return self._replace(
            places={name: n for name, n in self.places.items() if n != at} | {column: at},
            headings=[*self.headings, *[""] * (at + 1 - len(self.headings))],
            twice=tuple(name for name in self.twice if name != column),
            rivals={name: places for name, places in self.rivals.items() if name != column},
        )

    def unknown(self) -> list[str]:
        """Return the headings of columns that nobody asked for."""
        known = set(self.places.values())
        return [h for n, h in enumerate(self.headings) if h and n not in known]


def find_header(
    rows: Sequence[SheetRow], known: Mapping[str, Sequence[str]], needed: frozenset[str]
) -> Header | None:
    """Return the first header with all needed columns, or else the one with most known columns.

    `known` has the accepted headings of each column, the best one first. None: no row has two known
    headings, or the only one that is needed.
    """
    accepted = {
        plain(heading): (rank, column)
        for column, headings in reversed(list(known.items()))
        for rank, heading in reversed(list(enumerate(headings)))
    }
    best: Header | None = None
    for at, row in enumerate(rows[:LOOKED_AT]):
        if row.cells is None:
            continue
        header = _header(at, [words(cell) for cell in row.cells], accepted)
        if not header.places:
            continue
        below = rows[at + 1] if at + 1 < len(rows) else None
        if below is not None and below.cells is not None:
            header = _with_second_row(header, below.cells, accepted)
            header = _with_numbers(header, rows)
        if len(header.places) < min(2, len(known)):
            continue
        if needed <= header.places.keys():
            return header
        if best is None or len(header.places) > len(best.places):
            best = header
    return best


def _header(
    at: int, headings: Sequence[str], accepted: Mapping[str, tuple[int, str]], last: int = 0
) -> Header:
    """Return the known columns of a row, with all places of those that stand more than once."""
    places: dict[str, int] = {}
    ranks: dict[str, int] = {}
    twice: list[str] = []
    fitting: dict[str, list[int]] = {}
    rank, column = 0, ""
    for n, heading in enumerate(headings):
        if not (column in YEARLY and _OF_A_YEAR.fullmatch(f" {plain(heading)}")):
            rank, column = _meaning(heading, accepted)  # a bare year is the last column once more
        if not heading or not column:
            continue
        fitting.setdefault(column, []).append(n)
        if column in places and rank == ranks[column]:
            twice.append(column)
        elif column not in places or rank < ranks[column]:
            places[column], ranks[column] = n, rank
    rivals = {column: tuple(found) for column, found in fitting.items() if len(found) > 1}
    return Header(at, max(at, last), places, headings, tuple(twice), rivals)


def _meaning(heading: str, accepted: Mapping[str, tuple[int, str]]) -> tuple[int, str]:
    """Return the rank of a heading and the column that it names; no column if it is unknown."""
    text = plain(heading)
    rank, column = accepted.get(_OF_A_YEAR.sub("", text), (0, ""))
    return accepted.get(text) or ((rank, column) if column in YEARLY else (0, ""))


def _with_numbers(header: Header, rows: Sequence[SheetRow]) -> Header:
    """Return a header with the row below it that only numbers the columns, as in A, B, 1, 2."""
    after = rows[header.last + 1].cells if header.last + 1 < len(rows) else None
    given = [text.partition("=")[0].strip(" ()") for cell in after or () if (text := words(cell))]
    letters = [text for text in given if not text.isdigit()]
    counted = [*"ABCDEF"[: len(letters)], *map(str, range(1, len(given) - len(letters) + 1))]
    if len(given) >= _NUMBERED and given == counted:
        return header._replace(last=header.last + 1)
    return header


def _with_second_row(
    header: Header, below: Sequence[Cell], accepted: Mapping[str, tuple[int, str]]
) -> Header:
    """Return a header whose merged cells are divided in the row below, if that row does so.

    Such a row has only words, under a merged cell or next to one, and names a known column.
    """
    under = [words(cell) for cell in below]
    if not all(isinstance(cell, str) for cell in below) or any(map(str.isdigit, under)):
        return header
    above = [*header.headings, *[""] * (len(under) - len(header.headings))]
    parts = {n for n, heading in enumerate(under) if heading}
    merged = {n for n in parts if not above[n] or (n + 1 < len(above) and not above[n + 1])}
    if not parts or merged != parts or not any(_meaning(under[n], accepted)[1] for n in parts):
        return header
    both = [under[n] if n in parts else heading for n, heading in enumerate(above)]
    blocks = {n: next(filter(None, above[n::-1]), "") for n in parts}
    return _header(header.first, both, accepted, header.first + 1)._replace(blocks=blocks)
