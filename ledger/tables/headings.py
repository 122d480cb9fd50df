"""Find a table's header (tiêu đề cột) anywhere on a sheet, and classify cells and rows.

Offices' spreadsheets have no fixed layout: the header may follow a letterhead and span several
rows. So each row near the top is matched against the headings that the caller expects.

Callers list the accepted headings of each column, best first; a heading's "rank" is its index
in that list. A "place" is a column index, and "rivals" are several columns whose headings fit
the same expected column. A "ruling" is a person's correction (see `grids`). The helpers
recognise totals, row numbers such as «I.1», and "stationery" (letterheads and signatures). Most
patterns match Vietnamese without diacritics, as `normalised_text` returns it.
"""

import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from string import ascii_lowercase
from typing import Literal, NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, join_messages
from ledger.tables.cells import cell_text
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, column_letters
from ledger.tables.grids import IGNORED

_HeadingLookup = Mapping[str, tuple[int, str]]
"""Maps a normalised heading to its rank (0 is best) and the name of its column."""

HEADER_SEARCH_ROWS = 200
"""How many non-blank rows at the top of a sheet are searched for the header."""

_NOT_WORDS = re.compile(r"[\W_]+")
_SIGNED = re.compile(
    r"nguoi lap|ky ten|ky ghi ro|thu truong|chu tich$|chanh van phong$"
    r"|chu tich hoi dong|noi nhan|ngay \d* ?thang"
)
_CLOSING = re.compile(r"(?i)\W{0,3}(?:nơi nhận|lưu) ?(?::|$)")
_STATIONERY = re.compile(
    r"(?i:cộng h(?:òa|oà) xã hội|đảng cộng sản việt nam|độc lập ?[-–] ?tự do|nơi nhận ?(?::|\n))"
    r"|S[ốỐ] ?:|(?:TM|KT|TL)\.|T/M |K/T |T/L "
    r"|(?:PHÓ )?(?:CHỦ TỊCH|BÍ THƯ|GIÁM ĐỐC|\w+ TRƯỞNG|TRƯỞNG \w+|CHÁNH VĂN PHÒNG|THƯ KÝ)"
    r"[^\n]*\n(?!\w+$)"
    r"|THƯ KÝ$"
)
REORDERED_HEADER = both(
    "là tiêu đề của một bảng có thứ tự cột khác, nên từ đây không đọc; hãy xếp cột như ở trên",
    "This header orders the columns differently, so the rest is not read.",
)
_LEAST_HEADINGS = 2
_LEAST_COLUMN_NUMBERS = 4
"""The fewest cells by which a row of column numbers can be told from a row of data."""
_FIGURE = re.compile(r"[-+−–]?\s*[0-9][0-9.,\s]*(?:/[0-9.,\s]+)?(?:điểm|đ|%)?", re.IGNORECASE)
_TOTAL = re.compile(
    r"(?!cong diem$)(?:tong|cong|(?:grand |sub ?)?total)(?: (?:cong|so|diem|chung|toan|bo|bang"
    r"|tu|cham|danh|gia|don|vi|dat|duoc|chuan|toi|da|cua|cac|tieu|chi|thi|dua|muc|phan|scores?"
    r"|points?|[ivx]+|[a-e]|[0-9]+))*"
)
_AVERAGE = re.compile(
    r"(?:diem |cluster )?(?:trung binh|binh quan|average|avg|mean)(?: scores?| points| chung)?"
)
_RANK = re.compile(
    r"(?:xep (?:thu|hang)(?: tu| hang)?|thu (?:hang|tu)|hang|vi (?:thu|tri)|rank(?:ing)?)"
    r"(?: (?:trong|cua|toan|cum|khoi|thi dua|chung))*"
)
_OF_A_YEAR = re.compile(r"(?: nam(?: hoc)?)? 20\d\d(?: 20\d\d)?$")
YEARLY_COLUMNS = ("points", "max", "level", "award")
"""Columns whose headings may end in a year, as in «Điểm tự chấm năm 2024»."""
# A row number, such as II, 3, a1.1 or I.2.
_NUMBER = (
    r"(?:[IVXL]+|[ivx]+|[A-Za-zđĐ]|[0-9]{1,2}[a-e]?)"
    r"(?:\.?(?<![0-9])[0-9]{1,2}|\.[a-zđ]|\.[IVXL]+)*"
)
_ORDINALS = ("nhất", "hai", "ba", "tư", "năm", "sáu", "bảy", "tám", "chín", "mười")
# «Tiêu chí 2: Thu» or «Phần thứ hai». Groups: label, number, ordinal word, punctuation, text.
_LABELLED = re.compile(
    r"((?i:phần|chương|(?:tiểu )?mục|điều|nhóm(?: tiêu chí)?|tiêu chuẩn|tiêu chí(?: thành phần)?"
    r"|chỉ tiêu|chỉ số|nội dung|lĩnh vực))\s+"
    rf"(?:(?i:số\s+)?({_NUMBER})|(?i:thứ ({'|'.join(_ORDINALS)})))(?!\w|\.[0-9])"
    r"\s*([-–.:)/]*)\s*(.*)",
    re.DOTALL,
)
_SIGNED_NUMBER = re.compile(rf"([(-]?)\s*({_NUMBER})\s*([-–.:)/]*)")
# A row number and its text in one cell, as in «I.1. Thu ngân sách».
_NUMBER_AND_WORDS = re.compile(
    rf"(\(?{_NUMBER}(?:\.?[.)/]-?(?![0-9])|\s*[-–:](?=\s)|(?<=[0-9IVX])[-–](?=[^\W\d])"
    r"|(?:(?<=[.a-zđ][0-9])|(?<=\.[0-9]{2}))(?=\s)))\s*([\w“\"«].+)",
    re.DOTALL,
)
_ROMAN_SIGNS = {n: unicodedata.normalize("NFKC", chr(n)) for n in range(0x2160, 0x2180)}
_BULLETS = {**dict.fromkeys("-–—−", "-"), **{sign: sign for sign in "+*•"}}
_MEASURE = re.compile(r"\([^\d()]*\)|(?:(?:đvt|đơn vị tính):? )?(?:điểm|%)", re.IGNORECASE)
_OUTSIDE = {"penalty": r"\b(?:trừ|phạt)\b", "bonus": r"\b(?:thưởng|cộng|khuyến khích)\b"}
_IN_BRACKETS = re.compile(r"\([^()]*\)")


def normalised_text(cell: Cell) -> str:
    """Normalise text for comparing: no diacritics, case, punctuation or words in brackets.

    >>> normalised_text("  Điểm  TỰ chấm (Đtc)"), normalised_text("Số, ngày QĐ")
    ('diem tu cham', 'so ngay qd')
    """
    text = _IN_BRACKETS.sub(" ", cell_text(cell)) or cell_text(cell)
    letters = unicodedata.normalize("NFD", text.casefold()).replace("đ", "d")
    bare = "".join(c for c in letters if not unicodedata.combining(c))
    return _NOT_WORDS.sub(" ", bare).strip()


def is_signature_row(cells: Sequence[Cell]) -> bool:
    """Return whether a row belongs to the signatures under a table.

    >>> (is_signature_row(["", "NGƯỜI LẬP BIỂU", "", "CHỦ TỊCH"]),
    ...  is_signature_row(["1", "Thu ngân sách"]))
    (True, False)
    """
    return _SIGNED.search(" ".join(map(normalised_text, cells))) is not None


def is_stationery(cells: Sequence[Cell]) -> bool:
    """Return whether cells are of a letterhead, of the signatures or of «Nơi nhận».

    >>> is_stationery(["UBND XÃ MẪU", "CỘNG HÒA XÃ HỘI CHỦ NGHĨA"]), is_stationery(["Số", "Tên"])
    (True, False)
    """
    return any(_STATIONERY.match(unicodedata.normalize("NFC", cell_text(cell))) for cell in cells)


def without_closing(lines: Sequence[str]) -> Sequence[str]:
    """Return a document's paragraphs up to its list of recipients.

    >>> without_closing(["Lưu ý: nộp sớm.", "Nơi nhận:", "- Như trên.", "- Lưu: VT."])
    ['Lưu ý: nộp sớm.']
    """
    return lines[: next((n for n, line in enumerate(lines) if _CLOSING.match(line)), len(lines))]


def is_figure(cell: Cell) -> bool:
    """Return whether a cell is a number or «98/100», at most followed by «điểm», «đ» or «%».

    >>> is_figure(-5), is_figure("98/100"), is_figure("+ 10 điểm"), is_figure("ngày 5 tháng 12")
    (True, True, True, False)
    """
    return _FIGURE.fullmatch(cell_text(cell)) is not None


class RowNumber(NamedTuple):
    """The number of a row, and its words."""

    number: str = ""
    mark: str = ""
    """The number's label (such as `tieuchi`) or punctuation; in an unnumbered row, its bullet."""
    words: str = ""


def row_number(number: Cell, name: Cell = "") -> RowNumber:
    """Return the number and the words of a row, also where one of its two cells has both.

    >>> row_number("", "Tiêu chí 2: Thu")[:], row_number("(1)", "Thu")[:], row_number("+")[:]
    (('2', 'tieuchi', 'Thu'), ('1', '(', 'Thu'), ('', '+', ''))
    """
    number_text, name_text = cell_text(number), cell_text(name)
    text = unicodedata.normalize("NFC", number_text or name_text).translate(_ROMAN_SIGNS)
    if labelled_number := _labelled_number(text, number_text, name_text):
        return labelled_number
    bare_number = _SIGNED_NUMBER.fullmatch(re.sub(r"[.,] ?", ".", text))
    if bare_number and number_text:
        opening, digits, closing = bare_number.groups()
        # An opening minus counts as a bracket, because a spreadsheet keeps (1) as -1.
        return RowNumber(digits, "(" if opening else closing.strip(".:"), name_text)
    may_hold_both = not (bare_number or (number_text and name_text) or is_figure(text))
    if may_hold_both and (number_and_text := _NUMBER_AND_WORDS.fullmatch(text)):
        return row_number(number_and_text[1], number_and_text[2])
    if any(map(str.isalnum, number_text)):  # a number in no known form
        return RowNumber(number_text.replace(",", ".").strip(".) "), words=name_text)
    return RowNumber(mark=_BULLETS.get(text[:1], ""), words=name_text)


def _labelled_number(text: str, number_text: str, name_text: str) -> RowNumber | None:
    """Read a number after a label, as in «Tiêu chí 2» (criterion 2); None if `text` has none."""
    if not (match := _LABELLED.fullmatch(text)):
        return None
    label, number, ordinal_word, punctuation, words = match.groups()
    if words:  # they must be set off from the number, and the row's other cell must be empty
        is_numbered = bool(punctuation or words[0].isupper()) and not (number_text and name_text)
    else:  # a label and number alone count only in the number's cell
        is_numbered = bool(number_text)
    if not is_numbered:
        return None
    if not number:
        number = str([*map(normalised_text, _ORDINALS)].index(normalised_text(ordinal_word)) + 1)
    return RowNumber(number, normalised_text(label).replace(" ", ""), words or name_text)


def row_number_text(cell: Cell) -> str:
    """Return the number of a row. Spreadsheets keep 1.2 as a figure, and may save it as 1,2.

    >>> row_number_text(1.2), row_number_text("1,2"), row_number_text("I.1."), row_number_text("a)")
    ('1.2', '1.2', 'I.1', 'a')
    """
    return row_number(cell, IGNORED).number


def is_row_number(cell: Cell) -> bool:
    """Return whether a cell has the number of a row, and nothing else.

    >>> (is_row_number("II."), is_row_number("a1.1"), is_row_number(1.2),
    ...  is_row_number("STT"), is_row_number(250))
    (True, True, True, False, False)
    """
    return re.fullmatch(_NUMBER, row_number_text(cell)) is not None


def number_and_words(number: Cell, name: Cell) -> tuple[str, str]:
    """Return a row's number and text, as `row_number` splits them.

    >>> number_and_words("", "I.1. Thu ngân sách"), number_and_words("B - Điểm trừ", "")
    (('I.1', 'Thu ngân sách'), ('B', 'Điểm trừ'))
    >>> number_and_words("", "1.000 hộ dân"), number_and_words("", "Y tế")
    (('', '1.000 hộ dân'), ('', 'Y tế'))
    """
    parts = row_number(number, name)
    return parts.number, parts.words


def is_total(cell: Cell) -> bool:
    """Return whether a cell says «total» and nothing else.

    >>> is_total("Tổng điểm (I+II)"), is_total("Công tác thi đua"), is_total("Tổng hợp báo cáo")
    (True, False, False)
    """
    text = normalised_text(cell)
    return _TOTAL.fullmatch(text) is not None and not text.endswith("diem cong")


def is_average(cell: Cell) -> bool:
    """Return whether a cell says «average» and nothing else.

    >>> is_average("Average score"), is_average("Điểm bình quân"), is_average("Average wage")
    (True, True, False)
    """
    return _AVERAGE.fullmatch(normalised_text(cell)) is not None


def is_rank(cell: Cell) -> bool:
    """Return whether a cell says «rank» and nothing else.

    >>> is_rank("Xếp thứ"), is_rank("Thứ hạng trong khối"), is_rank("Xếp hạng cải cách hành chính")
    (True, True, False)
    """
    return _RANK.fullmatch(normalised_text(cell)) is not None


def bonus_or_penalty_in(cell: Cell) -> str:
    """Return `bonus` or `penalty` if a cell has words for such points, and no figure.

    >>> (bonus_or_penalty_in("Điểm trừ tối đa"), bonus_or_penalty_in("trừ 2"),
    ...  bonus_or_penalty_in("Tổng cộng"))
    ('penalty', '', '')
    """
    text = unicodedata.normalize("NFC", cell_text(cell)).casefold()
    if is_total(text) or any(map(str.isdigit, text)):
        return ""
    return next((kind for kind, says in _OUTSIDE.items() if re.search(says, text)), "")


class Header(NamedTuple):
    """A table's header: the index of each recognised column, and every column's heading.

    `first_row` and `last_row` index its rows in `Sheet.rows`; it may have several. `tied_columns`
    names columns with two equally good headings. `blocks` has the merged heading above each
    column of a second row. `rivals` has all indexes of each column that several headings
    fit; `places` then has only the likeliest.
    """

    first_row: int
    last_row: int
    places: Mapping[str, int]
    headings: Sequence[str]
    tied_columns: tuple[str, ...] = ()
    rivals: Mapping[str, tuple[int, ...]] = {}
    blocks: Mapping[int, str] = {}
    usual_headings: Mapping[str, str] = {}
    """The usual heading of each column that was looked for."""
    header_cells: tuple[Mapping[int, str], ...] = ()
    """The filled cells of each header row, to recognise a header repeated on every page."""
    declined_indexes: frozenset[int] = frozenset()
    """Indexes of columns that an earlier choice covered, so that none is asked about again."""

    def heading(self, index: int) -> str:
        """Return the heading of a column; nothing if it has none."""
        return self.headings[index] if index < len(self.headings) else ""

    def quoted_heading(self, index: int) -> str:
        """Return the heading of a column in quotes, with the one above it if it is not unique."""
        heading = self.headings[index]
        if self.blocks.get(index) and self.headings.count(heading) > 1:
            heading = f"{self.blocks[index]}: {heading}"
        return f"«{' '.join(heading.split())}»"

    def label(self, index: int) -> str:
        """Return a column as a question names it: its letter and its heading."""
        name = (
            self.quoted_heading(index)
            if self.heading(index)
            else both("không có tiêu đề", "(no heading)")
        )
        return join_messages(" ", [both("cột", "column"), column_letters(index), name])

    def repetition_in(self, cells: Sequence[Cell]) -> Literal["same", "moved"] | None:
        """Return "same" if a row repeats the header, "moved" if reordered, or else None."""
        if _filled_cells(cells) in self.header_cells or (
            "max" in self.places and _is_column_numbering(self, cells)
        ):
            return "same"
        headings = [heading.casefold() for heading in self.headings]
        texts = enumerate(cell_text(cell).casefold() for cell in cells)
        is_in_place = [
            headings[index : index + 1] == [text]
            for index, text in texts
            if text and text in headings
        ]
        if len(is_in_place) < _LEAST_HEADINGS or any(map(is_figure, cells)):
            return None
        return "same" if all(is_in_place) else "moved"

    def with_place(self, column: str, index: int) -> Header:
        """Return a copy in which `column` is at `index` and has no rivals."""
        return self._replace(
            places={name: n for name, n in self.places.items() if n != index} | {column: index},
            headings=[*self.headings, *[""] * (index + 1 - len(self.headings))],
            tied_columns=tuple(name for name in self.tied_columns if name != column),
            rivals={name: places for name, places in self.rivals.items() if name != column},
            declined_indexes=self.declined_indexes
            | {*self.rivals.get(column, ()), self.places.get(column, index)},
        )

    def unknown_headings(self) -> list[str]:
        """Return the headings that match no expected column."""
        known_places = set(self.places.values())
        return [h for n, h in enumerate(self.headings) if h and n not in known_places]


def header_of(
    sheet: Sheet,
    headings_by_column: Mapping[str, Sequence[str]],
    required_names: frozenset[str],
    *,
    guess: bool = False,
) -> Header | None:
    """Return a sheet's header as `find_header` does, but as a person has overruled it.

    `guess`: if there is none, take the row that looks most like one, so that it can be asked about.
    """
    grid = sheet.grid
    lookup = _heading_lookup(headings_by_column)
    roles = [grid.ruled_rows.get(row.number) for row in sheet.rows[:HEADER_SEARCH_ROWS]]
    # A row to which a person gave another role is blanked, so that it cannot be the header.
    rows = [
        row if role in {None, "heading"} else row._replace(cells=())
        for row, role in zip(sheet.rows, roles, strict=False)
    ]
    header = find_header(rows, headings_by_column, required_names)
    ruled_rows = [index for index, role in enumerate(roles) if role == "heading"]
    if ruled_rows and not _survives_ruling(header, ruled_rows[0], required_names):
        header = _likeliest_header(rows, ruled_rows[:1], lookup, least=1)
    elif header is None and (guess or grid.ruled_columns):
        header = _likeliest_header(rows, range(len(rows)), lookup)
    usual_headings = {
        name: next((h for h in headings if h != name), name)
        for name, headings in headings_by_column.items()
    }
    grid.offered |= dict.fromkeys(usual_headings.values())
    if header is None:
        return None
    header = _apply_rulings(header, sheet, ruled_rows, lookup)
    header_rows = sheet.rows[header.first_row : header.last_row + 1]
    header = header._replace(
        usual_headings=usual_headings,
        header_cells=tuple(_filled_cells(r.cells or ()) for r in header_rows),
    )
    show_header(sheet, header)
    return header


def _survives_ruling(header: Header | None, ruled_row: int, required_names: frozenset[str]) -> bool:
    """Return whether a detected header stands, although a person marked a row as the heading."""
    if header is None:
        return False
    is_complete = required_names <= {*header.places}
    is_in_or_just_below = header.first_row <= ruled_row <= header.last_row + 1
    return is_complete or is_in_or_just_below


def _filled_cells(cells: Sequence[Cell]) -> dict[int, str]:
    texts = (" ".join(cell_text(cell).casefold().split()) for cell in cells)
    return {index: text for index, text in enumerate(texts) if text}


def show_header(sheet: Sheet, header: Header) -> None:
    """Note in a sheet's grid which rows are its header, and what each column was taken for."""
    sheet.grid.header_rows = tuple(
        row.number for row in sheet.rows[header.first_row : header.last_row + 1]
    )
    sheet.grid.meanings = {
        index: header.usual_headings.get(name, name) for name, index in header.places.items()
    }


def _likeliest_header(
    rows: Sequence[SheetRow],
    indexes: Iterable[int],
    lookup: _HeadingLookup,
    least: int = _LEAST_HEADINGS,
) -> Header | None:
    """Guess the header: the first row with most known headings, and then most filled cells.

    It needs `least` filled cells. Unless `least` is 1, rows with numbers or stationery are
    skipped.
    """
    headers = []
    for index in indexes:
        texts = [*map(cell_text, rows[index].cells or ())]
        if sum(map(bool, texts)) < least:
            continue
        if least == 1 or not (any(map(is_figure, texts)) or is_stationery(texts)):
            headers.append(_header(index, texts, lookup))
    best = max(headers, key=lambda h: (len(h.places), sum(map(bool, h.headings))), default=None)
    return with_numbering_rows(best, rows) if best else None


def _apply_rulings(
    header: Header, sheet: Sheet, rows: Sequence[int], lookup: _HeadingLookup
) -> Header:
    """Return a header with the rows that a person added to it, and the columns that they named."""
    last = header.last_row
    headings = dict(enumerate(header.headings))
    rulings = sheet.grid.ruled_columns
    while last + 1 in rows:
        last += 1
        lower_cells = enumerate(map(cell_text, sheet.rows[last].cells or ()))
        headings |= {
            index: heading
            for index, heading in lower_cells
            if _column_named(heading, lookup) or not headings.get(index)
        }
    if last == header.last_row and not rulings:
        return header
    # A column that a person has named is no longer read from where its heading was detected.
    ruled_names = {_column_named(heading, lookup) for heading in rulings.values()} - {""}
    headings |= {
        index: IGNORED
        for index, heading in headings.items()
        if _column_named(heading, lookup) in ruled_names
    }
    texts = [(headings | rulings).get(index, "") for index in range(max(headings | rulings) + 1)]
    blocks = {index: block for index, block in header.blocks.items() if index not in rulings}
    return _header(header.first_row, texts, lookup, last)._replace(blocks=blocks)


def _heading_lookup(headings_by_column: Mapping[str, Sequence[str]]) -> _HeadingLookup:
    """Return the rank and the column of each accepted heading, by its lookup keys."""
    return {
        spelt: (rank, column)
        for column, headings in reversed(list(headings_by_column.items()))
        for rank, heading in reversed(list(enumerate(headings)))
        for spelt in (normalised_text(heading), _lookup_key(heading))
    }


def _lookup_key(heading: str) -> str:
    """Return a heading as it is looked up. A single word keeps its marks: «Mức» is not «Mục»."""
    heading = heading.replace("#", "STT")
    if " " in (text := normalised_text(heading)) or not text:
        return text
    with_marks = unicodedata.normalize("NFC", _IN_BRACKETS.sub(" ", heading)).casefold()
    return _NOT_WORDS.sub("", with_marks)


def find_header(
    rows: Sequence[SheetRow],
    headings_by_column: Mapping[str, Sequence[str]],
    required_names: frozenset[str],
) -> Header | None:
    """Return the first header with all required columns, or else the one with most known ones.

    `headings_by_column` has the accepted headings of each column, the best one first. A header
    needs two known headings (one, if only one column is expected); None if no row has as many.
    """
    lookup = _heading_lookup(headings_by_column)
    best: Header | None = None
    for index, row in enumerate(rows[:HEADER_SEARCH_ROWS]):
        if row.cells is None:
            continue
        header = _header(index, [cell_text(cell) for cell in row.cells], lookup)
        if not header.places:
            continue
        header = with_numbering_rows(_with_lower_rows(header, rows, lookup), rows)
        if len(header.places) < min(2, len(headings_by_column)):
            continue
        if required_names <= header.places.keys():
            return header
        if best is None or len(header.places) > len(best.places):
            best = header
    return best


def _header(
    first: int, headings: Sequence[str], lookup: Mapping[str, tuple[int, str]], last: int = 0
) -> Header:
    """Build a header from one row of headings; the best-ranked heading wins each column."""
    places: dict[str, int] = {}
    ranks: dict[str, int] = {}
    tied_columns: list[str] = []
    indexes_by_column: dict[str, list[int]] = {}
    rank, column = 0, ""
    for index, heading in enumerate(headings):
        if not (column in YEARLY_COLUMNS and _OF_A_YEAR.fullmatch(f" {normalised_text(heading)}")):
            rank, column = _meaning(heading, lookup)  # a bare year keeps the previous meaning
        if not heading or not column:
            continue
        indexes_by_column.setdefault(column, []).append(index)
        if column in places and rank == ranks[column]:
            tied_columns.append(column)
        elif column not in places or rank < ranks[column]:
            places[column], ranks[column] = index, rank
    rivals = {
        column: tuple(indexes) for column, indexes in indexes_by_column.items() if len(indexes) > 1
    }
    return Header(first, max(first, last), places, headings, tuple(tied_columns), rivals)


def _meaning(heading: str, lookup: Mapping[str, tuple[int, str]]) -> tuple[int, str]:
    """Return the rank of a heading and the column that it names; no column if it is unknown."""
    key = _lookup_key(heading)
    if exact_match := lookup.get(key):
        return exact_match
    key_without_year = _OF_A_YEAR.sub("", key)
    rank, column = lookup.get(key_without_year, (0, ""))
    return (rank, column) if column in YEARLY_COLUMNS else (0, "")


def _column_named(heading: str, lookup: _HeadingLookup) -> str:
    """Return the expected column that a heading names; "" if it names none."""
    _, column = _meaning(heading, lookup)
    return column


def with_numbering_rows(header: Header, rows: Sequence[SheetRow]) -> Header:
    """Return a header with the rows below it that only number the columns, or say «(điểm)»."""
    for row in rows[header.last_row + 1 : header.last_row + 3]:
        texts = _filled_cells(row.cells or ()).values()
        if not texts or not (
            all(map(_MEASURE.fullmatch, texts)) or _is_column_numbering(header, [*texts])
        ):
            break
        header = header._replace(last_row=header.last_row + 1)
    return header


def _is_column_numbering(header: Header, cells: Sequence[Cell]) -> bool:
    """Return whether a row numbers the columns, as in A, B, 1, 2. Spreadsheets keep (1) as -1."""
    texts = _filled_cells(cells).values()
    labels = [text.partition("=")[0].removeprefix("cột").strip(" ()[]-") for text in texts]
    letters = sum(not text.isdigit() for text in labels)
    expected_labels = [*ascii_lowercase[:letters], *map(str, range(1, len(labels) - letters + 1))]
    if labels != expected_labels:
        return False
    # A short run such as 1, 2 could be data. It counts only if it is in brackets, or if it numbers
    # every heading of a table that has a column of names or of row numbers («STT»).
    has_row_labels = "name" in header.places or bool(
        {"stt", "tt"} & {*map(normalised_text, header.headings)}
    )
    is_full = has_row_labels and len(labels) >= sum(map(bool, header.headings))
    is_unambiguous = is_full or all(text[0] in "([-" for text in texts)
    return len(labels) >= (_LEAST_HEADINGS if is_unambiguous else _LEAST_COLUMN_NUMBERS)


def _with_lower_rows(header: Header, rows: Sequence[SheetRow], lookup: _HeadingLookup) -> Header:
    """Extend a header by up to two rows, down to the last that names a known column.

    Such a row has only words: subheadings under a merged cell, or the end of a heading that is
    broken over two rows, as «Điểm» above «chuẩn».
    """
    headings = dict(enumerate(header.headings))
    blocks: dict[int, str] = {}
    second_row = header.first_row + 1
    for last_row, row in enumerate(rows[second_row : second_row + 2], second_row):
        cells = row.cells or ()
        if not all(isinstance(cell, str) and not cell_text(cell).isdigit() for cell in cells):
            break
        headings = dict.fromkeys(range(len(cells)), "") | headings
        new_headings = _subheadings(cells, headings, blocks, lookup)
        if not new_headings:
            break
        headings |= new_headings
        if any(_column_named(heading, lookup) for heading in new_headings.values()):
            header = _header(header.first_row, [*headings.values()], lookup, last_row)
            header = header._replace(blocks={**blocks})
    return header


def _subheadings(
    cells: Sequence[Cell], upper: Mapping[int, str], blocks: dict[int, str], lookup: _HeadingLookup
) -> dict[int, str]:
    """Return the headings that a row puts in place of the `upper` ones; none if it is data.

    The heading that spans each of them is added to `blocks`.
    """
    subheadings: dict[int, str] = {}
    for index, lower in enumerate(map(cell_text, cells)):
        above = upper.get(index, "")
        adds_nothing = lower in {"", above} or (above and _IN_BRACKETS.fullmatch(lower))
        if adds_nothing:
            continue
        # A merged cell leaves blanks to its right; its text is the nearest heading to the left.
        is_below_merged_cell = above == "" or upper.get(index + 1) == ""
        if is_below_merged_cell:
            subheadings[index] = lower
            blocks[index] = next(filter(None, map(upper.get, range(index, -1, -1))), "")
        elif normalised_text(lower) and _column_named(f"{above} {lower}", lookup):
            subheadings[index] = f"{above} {lower}"  # one heading, broken over two rows
        elif (name := _column_named(lower, lookup)) and _column_named(above, lookup) in {"", name}:
            subheadings[index] = lower  # the spanning heading is repeated instead of merged
            blocks[index] = above
        else:
            return {}
    return subheadings
