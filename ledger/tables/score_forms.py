"""Read self-scoring forms as people print them (bảng tự chấm điểm): one unit on each sheet.

    sheets + the units' names and criteria -> the same rows as `self_scores.csv`

A form is found by its headings. Its lines are matched with the issued criteria by number and words;
its totals and the sums of its groups are only compared. Which unit it is stands in the hidden sheet
of our own form, or in the head of the paper; otherwise it is asked.

Our own form has a hidden sheet named `thidua`. Column A has a name and column B its value:
`season`, `cluster`, `unit`, `criteria`, `version`. A line for each level that can be chosen has
`level` in column A, then the criterion's code, the level's words, and its key as in `measured`.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.refusals import Invalid
from ledger.tables.cells import PointsOutOf, points, words
from ledger.tables.faults import FileFault
from ledger.tables.headings import Header, find_header, is_foot, plain
from ledger.tables.named_codes import accepting_names
from ledger.tables.proposals import bare_name
from ledger.tables.questions import NOTHING_ANSWERED, Answers
from ledger.tables.self_scores import ACHIEVED, EVIDENCE, MAXIMUM, NOTE, POINTS, SELF_SCORES
from ledger.tables.sheets import Cell, Sheet, SheetRow, Sheets
from ledger.tables.summaries import SAYS, read_summary
from ledger.tables.table import (
    FileRow,
    FileTable,
    TablePart,
    TableReading,
    fault_at,
    find_table,
)
from ledger.values import viet

MARKS = "thidua"
"""The name of the hidden sheet in our own form."""

FORM: Mapping[str, Sequence[str]] = {
    "number": ("Mục", "Mã tiêu chí", "Mã", "STT", "TT", "Số TT", "Số thứ tự"),
    "name": (
        "Nội dung tiêu chí", "Nội dung", "Tiêu chí", "Tên tiêu chí", "Tiêu chuẩn thi đua",
        "Tiêu chí chấm điểm", "Nội dung, tiêu chí", "Nội dung chấm điểm", "Tiêu chuẩn",
        "Nội dung tiêu chí thi đua", "Tiêu chí thi đua", "Nội dung thi đua", "Nội dung đánh giá",
        "Tiêu chí đánh giá", "Nội dung tiêu chí chấm điểm", "Chỉ tiêu",
    ),
    "max": MAXIMUM,
    "points": POINTS,
    "bonus": ("Điểm thưởng", "Điểm cộng", "Thưởng", "Cộng"),
    "penalty": ("Điểm trừ", "Trừ"),
    "measured": ACHIEVED,
    "evidence": EVIDENCE,
    "note": NOTE,
}  # fmt: skip
"""The columns of a form, with the headings that offices use."""

_COLUMNS = {column.name: column for column in SELF_SCORES.columns}
_TOTAL = re.compile(r"tong (?:cong|diem|so diem)\b|(?:tong|cong)$")
_TOTAL_IN_WORDS = re.compile(r"tổng[^:]*:\s*([0-9][0-9.,]*)", re.IGNORECASE)
_NONE = Decimal("0.00")
DIFFERS = "các dòng cộng lại là"
"""Stands in the remark on each printed sum that is not that of its lines."""


class Issued(NamedTuple):
    """What a form is compared with: the units' names by code, and the criteria of a unit.

    Our own form also says for which season it is, and under which version of the criteria set.
    """

    units: Mapping[str, str]
    criteria: Callable[[str], Sequence[Criterion]]
    season: str | None = None
    version: Callable[[str], int | None] = lambda _: None


def find_self_scores(
    sheets: Sheets, issued: Issued, answers: Answers = NOTHING_ANSWERED
) -> FileTable:
    """Return the self-scores of a file, whether it is one table of lines or has printed forms."""
    known = {c.name: (c.name, *c.headings) for c in SELF_SCORES.columns}
    needed = frozenset(("unit", "code", "points"))
    lines = (find_header(sheet.rows, known, needed) for sheet in sheets.visible)
    if any(header and needed <= header.places.keys() for header in lines):
        return find_table(accepting_names(SELF_SCORES, {"unit": issued.units}), sheets, answers)
    needed = frozenset(("name", "points"))
    forms = [(s, h) for s in sheets.visible if (h := find_header(s.rows, FORM, needed))]
    forms = [(s, h) for s, h in forms if "points" in h.places and {"name", "number"} & {*h.places}]
    if not forms or read_summary(sheets) is not None:
        return _no_scores(sheets, answers)
    reading = TableReading(SELF_SCORES, sheets.file, answers)
    reading.remarks.extend(sheets.remarks)
    marks = _marks(sheets)
    season = marks.values.get("season", issued.season)
    if issued.season and season != issued.season:
        says = f"là phiếu của năm thi đua {season}, không phải năm {issued.season}"
        reading.faults.append(FileFault(sheets.file, 0, "", says, accepts="phiếu của đúng năm"))
    for sheet, header in forms:
        _Form(reading, sheet, header, issued, marks, alone=len(forms) == 1).read()
    read = {sheet.name for sheet, _ in forms}
    if others := [s.name for s in sheets.sheets if s.name not in {*read, MARKS}]:
        reading.remarks.append(f"bỏ qua trang {', '.join(f'«{name}»' for name in others)}")
    return reading.table()


def _no_scores(sheets: Sheets, answers: Answers) -> FileTable:
    """Return a table without self-scores, with the reason."""
    if read_summary(sheets) is None:
        return find_table(SELF_SCORES, sheets, answers)
    fault = FileFault(sheets.file, 0, "", SAYS)
    return FileTable(SELF_SCORES, readable=False, faults=[fault], named=sheets.file)


class _Marks(NamedTuple):
    """What our own form says about itself."""

    values: Mapping[str, str]
    levels: Mapping[tuple[str, str], str]


def _marks(sheets: Sheets) -> _Marks:
    rows = [
        [words(cell) for cell in row.cells or ()]
        for sheet in sheets.sheets
        if sheet.name == MARKS
        for row in sheet.rows
    ]
    return _Marks(
        {row[0]: row[1] for row in rows if len(row) == 2},  # noqa: PLR2004 — a name and its value
        {(row[1], plain(row[2])): row[3] for row in rows if row[0] == "level" and len(row) > 3},  # noqa: PLR2004
    )


@dataclass(slots=True)
class _Form:
    """One sheet with a form, and what was read of it so far."""

    reading: TableReading
    sheet: Sheet
    header: Header
    issued: Issued
    marks: _Marks
    alone: bool
    unit: str = ""
    criteria: Mapping[str, Criterion] = field(default_factory=dict)
    group: str = ""
    found: dict[str, FileRow] = field(default_factory=dict)
    totals: list[tuple[int, str, str, Decimal]] = field(default_factory=list)
    """Line, criterion or nothing, column and figure of each printed sum."""
    explained: bool = False
    """Whether the columns of bonuses and penalties only explain the points beside them."""

    def read(self) -> None:
        """Read the lines, add none for bonuses and penalties that are not there, compare sums."""
        line = self.sheet.rows[self.header.first].number
        self.unit = self._unit()
        if not self.unit:
            part = self._part("number")
            says = "không rõ là phiếu tự chấm của đơn vị nào"
            if self.alone:
                self.reading.ask(part, line, "", says, "unit")
            else:  # one answer could not serve for several sheets
                accepts = "tên một đơn vị ở đầu bảng, như trong danh sách đơn vị"
                file = self.reading.file
                self.reading.faults.append(fault_at(file, part, line, "", says, accepts=accepts))
            return
        self.criteria = {c.code: c for c in self.issued.criteria(self.unit)}
        if not self.criteria:
            part, says = self._part("number"), "chưa có tiêu chí nào cho đơn vị này"
            file, known = self.reading.file, ", ".join(sorted(self.issued.units)[:12])
            self.reading.faults.append(
                fault_at(file, part, line, "", says, self.unit, f"mã một đơn vị, như {known}")
            )
            return
        made, now = self.marks.values.get("version"), self.issued.version(self.unit)
        if made and now and made != str(now):
            self.reading.remark(
                f"phiếu lập theo bộ tiêu chí ban hành lần {made}, nay dùng lần {now}; "
                "hãy xem lại từng dòng"
            )
        for row in self.sheet.rows[self.header.last + 1 :]:
            if row.cells is not None:
                self._line(row, row.cells)
        missing = [
            c.code
            for c in self.criteria.values()
            if c.type in {"bonus", "penalty"} and c.code not in self.found
        ]
        for code in missing:
            self._add(line, code, "points", {})
        self.reading.rows.extend(self.found.values())
        self._compare()
        if unknown := [h for h in self.header.unknown() if plain(h)]:
            names = ", ".join(f"«{' '.join(name.split())}»" for name in unknown)
            self.reading.remark(f"bỏ qua cột {names}")

    # Which unit

    def _unit(self) -> str:
        """Return the unit's code: as marked, answered, or named in the paper's head."""
        answered = self.reading.answers.unit if self.alone else None
        if code := self.marks.values.get("unit") or answered:
            return code
        head = [
            plain(cell)
            for row in self.sheet.rows[: self.header.first]
            for cell in row.cells or ()
            if words(cell)
        ]
        names = {code: bare_name(name) for code, name in self.issued.units.items()}
        named = {c: n for c, n in names.items() if any(f" {n} " in f" {text} " for text in head)}
        longer = [f" {name} " for name in named.values()]
        named = {c: n for c, n in named.items() if sum(f" {n} " in one for one in longer) == 1}
        if not named and self.sheet.name:
            title = plain(self.sheet.name)
            named = {c: n for c, n in names.items() if f" {n}".endswith(f" {title}")}
        if len(named) != 1:
            return ""
        (code,) = named
        where = f"trang «{self.sheet.name}»" if self.sheet.name else "bảng tự chấm"
        self.reading.remarks.append(f"{where} được đọc là phiếu của {self.issued.units[code]}")
        return code

    # Lines

    def _cell(self, cells: Sequence[Cell], column: str) -> Cell:
        at = self.header.places.get(column)
        return cells[at] if at is not None and at < len(cells) else ""

    def _line(self, row: SheetRow, cells: Sequence[Cell]) -> None:
        """Read a line as a criterion's, as a sum, or leave it out if it is neither."""
        name = plain(self._cell(cells, "name"))
        number = words(self._cell(cells, "number")).rstrip(".")
        criterion = self._criterion(number, name, cells)
        if criterion is None and _TOTAL.match(name or plain(self._cell(cells, "number"))):
            self._sum(row.number, "", cells)
        elif criterion is None:
            if self._figure(cells) and not is_foot(cells):
                part = self._part("points")
                found = words(self._cell(cells, "name")) or number
                says = "có điểm nhưng không khớp tiêu chí nào đã ban hành"
                self.reading.faults.append(
                    fault_at(self.reading.file, part, row.number, "code", says, found)
                )
        elif criterion.type is None:
            self.group = criterion.code
            self._sum(row.number, criterion.code, cells)
        elif criterion.code in self.found:
            first = self.found[criterion.code].line
            says = f"tiêu chí {criterion.code} đã có ở dòng {first}"
            part = self._part("points")
            self.reading.faults.append(fault_at(self.reading.file, part, row.number, "code", says))
        else:
            self._leaf(row.number, criterion, cells)

    def _figure(self, cells: Sequence[Cell]) -> bool:
        """Tell whether a line has points that must not be lost."""
        given = (words(self._cell(cells, column)) for column in ("points", "bonus", "penalty"))
        return any(any(letter.isdigit() for letter in text) for text in given)

    def _criterion(self, number: str, name: str, cells: Sequence[Cell]) -> Criterion | None:
        """Return the issued criterion of a line: by its words, or by its number and maximum."""
        if not name:
            return self.criteria.get(number)
        top = self.group.partition(".")[0]
        codes = (number, f"{self.group}.{number}", f"{top}.{number}")
        by_number = [self.criteria[code] for code in codes if code in self.criteria]
        alike = [c for c in self.criteria.values() if plain(c.name) == name]
        if both := [c for c in by_number if c in alike]:
            return both[0]
        below = [c for c in alike if c.parent == self.group] or alike
        if len(below) == 1:
            return below[0]
        most = self._points(self._cell(cells, "max"))
        if not alike and most is not None:
            same = [c for c in by_number if c.max == most]
            if same:
                says = f"dòng «{words(self._cell(cells, 'name'))}» được đọc là tiêu chí "
                self.reading.remarks.append(f"{says}{same[0].code} «{same[0].name}», theo số mục")
                return same[0]
        return self._only("bonus", "thuong", name) or self._only("penalty", "tru", name)

    def _only(self, kind: str, word: str, name: str) -> Criterion | None:
        """Return the only criterion of a kind for a line that just says «Điểm thưởng» or «trừ»."""
        of_kind = [c for c in self.criteria.values() if c.type == kind]
        says_so = name in {f"diem {word}", word, f"diem {word} khac"}
        return of_kind[0] if says_so and len(of_kind) == 1 else None

    def _leaf(self, line: int, criterion: Criterion, cells: Sequence[Cell]) -> None:
        own = criterion.type if criterion.type in {"bonus", "penalty"} else "points"
        columns = [own, "points"] if own != "points" else ["points"]
        filled = [c for c in columns if words(self._cell(cells, c))]
        column = filled[0] if filled else "points"
        for other in {"bonus", "penalty"} - {own}:
            if self._points(self._cell(cells, other)) and not self._is_explained(cells):
                says = "điểm thưởng, điểm trừ phải ghi ở dòng riêng của điểm thưởng, điểm trừ"
                found = words(self._cell(cells, other))
                part = self._part(other)
                self.reading.faults.append(
                    fault_at(self.reading.file, part, line, "points", says, found)
                )
        given = {c: self._cell(cells, c) for c in ("evidence", "note", "measured")}
        given["points"] = self._cell(cells, column)
        if isinstance(given["evidence"], str):
            given["evidence"] = given["evidence"].replace(";", "\n")
        level = plain(given["measured"])
        given["measured"] = self.marks.levels.get((criterion.code, level), given["measured"])
        if criterion.rule is None and not self.marks.values:
            given["measured"] = ""  # an office's own remark on the result, such as «Đạt 100%»
        self._add(line, criterion.code, column, given)

    def _is_explained(self, cells: Sequence[Cell]) -> bool:
        """Tell whether the points are the maximum with what the line itself adds and takes away."""
        most, own = (self._points(self._cell(cells, column)) for column in ("max", "points"))
        more, less = (
            abs(self._points(self._cell(cells, column)) or _NONE) for column in ("bonus", "penalty")
        )
        explained = most is not None and own == most + more - less
        self.explained = self.explained or explained
        return explained

    def _add(self, line: int, code: str, column: str, given: Mapping[str, Cell]) -> None:
        cells = {"unit": self.unit, "code": code, "points": "", **given}
        known = [(_COLUMNS[name], cell) for name, cell in cells.items()]
        self.found[code] = self.reading.row(line, known, self._part(column))

    def _part(self, column: str) -> TablePart:
        """Return where the cells of a line stand whose points are in some column."""
        places = {name: at for name, at in self.header.places.items() if name in _COLUMNS}
        at = self.header.places.get(column, 0)
        places = {**places, "points": at, "code": self.header.places.get("name", 0)}
        headings = {name: " ".join(self.header.headings[n].split()) for name, n in places.items()}
        return TablePart(self.sheet.name, places, headings)

    # Sums

    def _points(self, cell: Cell) -> Decimal | None:
        """Return a figure that is only compared; None if it is none."""
        given = cell.strip() if isinstance(cell, str) else cell
        if given == "":
            return None
        try:
            return points(given, Answers(decimal=self.reading.answers.decimal or ","))
        except Invalid:
            return None

    def _sum(self, line: int, code: str, cells: Sequence[Cell]) -> None:
        for column in ("points", "bonus", "penalty"):
            figure = self._points(self._cell(cells, column))
            if figure is not None:
                self.totals.append((line, code, column, figure))
        text = next((words(cell) for cell in cells if words(cell)), "")
        if not code and (written := _TOTAL_IN_WORDS.search(text)):
            figure = self._points(written[1].rstrip(".,"))
            if figure is not None:
                self.totals.append((line, "", "all", figure))

    def _compare(self) -> None:
        """Remark on each printed sum that differs from that of its lines."""
        scored = {
            code: -abs(value) if self.criteria[code].type == "penalty" else value
            for code, row in self.found.items()
            for given in [row["points"]]
            for value in [given.points if isinstance(given, PointsOutOf) else given or _NONE]
        }
        for line, above, column, figure in self.totals:
            if self.explained and column in {"bonus", "penalty"}:
                continue
            below = {c: p for c, p in scored.items() if not above or self._within(c, above)}
            sums = {"points": _NONE, "bonus": _NONE, "penalty": _NONE}
            for code, value in below.items():
                kind = str(self.criteria[code].type)
                sums[kind if kind in sums and kind in self.header.places else "points"] += value
            whole = sum(sums.values(), _NONE)
            right = {abs(sums.get(column, whole)), *([whole] if column == "points" else [])}
            if abs(figure) not in right:
                what = f"mục {above}" if above else "tổng cộng"
                where = f"trang «{self.sheet.name}», " if self.sheet.name else ""
                self.reading.remarks.append(
                    f"{where}dòng {line}: {what} in {viet(figure)}, {DIFFERS} "
                    f"{viet(sums.get(column, whole))}"
                )

    def _within(self, code: str, above: str) -> bool:
        parent = self.criteria[code].parent
        while parent and parent != above:
            parent = self.criteria[parent].parent if parent in self.criteria else None
        return parent == above
