"""Read a table of criteria as it was issued (bảng tiêu chí), for the head's page and for a season.

Printed tables number their rows anew in each group, and say neither what a row belongs to nor who
scores it. The tree follows from the numbers, bonuses and deductions from the headings above them.
The maxima of groups and the printed total check the rows below them.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from typing import Any, NamedTuple

from ledger.aggregates.criteria import LeafType, RewardedFact
from ledger.aggregates.scorecard.stages import SCORERS
from ledger.kernel.code_names import names_of
from ledger.office.season_files.rules import a_rule, of_type
from ledger.tables.candidates import (
    NO,
    YES,
    at_header,
    choose,
    column_of,
    remark,
    with_named_column,
)
from ledger.tables.cells import a_choice, a_code, a_criterion, a_text, bare_maximum, points, words
from ledger.tables.damage import no_value
from ledger.tables.faults import FileFault, shown
from ledger.tables.headings import is_figure, is_number, is_total, number_and_words, plain
from ledger.tables.office_tables import FileColumn, OfficeRow, OfficeTable, SheetLayout
from ledger.tables.printed_sums import LOOK_AGAIN, differs, figure
from ledger.tables.questions import NOTHING_ANSWERED, Answers
from ledger.tables.self_scores import CAP, FORM
from ledger.tables.sheets import Cell
from ledger.tables.table import Column


def a_scorer(cell: Cell, _: Answers = NOTHING_ANSWERED) -> str:
    """Return a scorer's code; the roles may be written by name, or in any case."""
    for role, name in SCORERS.items():
        if plain(cell) == plain(name):
            return role
    given = a_code(cell)
    return given.upper() if given.upper() in SCORERS else given


def _a_maximum(cell: Cell, answers: Answers = NOTHING_ANSWERED) -> Decimal:
    return points(bare_maximum(cell), answers)


COLUMNS = (
    Column("name", a_text, headings=(*FORM["name"], "Tên")),
    Column("max", _a_maximum, headings=tuple(FORM["max"]), asked=True),
    Column("code", a_criterion, optional=True, headings=tuple(FORM["number"])),
    Column("parent", a_criterion, optional=True, headings=("Thuộc mục", "Mục cha")),
    Column(
        "type", a_choice(names=names_of(LeafType)), optional=True, headings=("Cách chấm", "Loại")
    ),
    Column("scored_by", a_scorer, optional=True, headings=("Người chấm", "Đơn vị chấm")),
    Column("rule", a_rule, optional=True, headings=("Cách tính",)),
    Column("cap", points, optional=True, headings=CAP),
    Column(
        "rewards",
        a_choice(names=names_of(RewardedFact)),
        optional=True,
        headings=("Đối chiếu với",),
    ),
)
DEFAULTS = {"type": ("cách chấm", "chấm theo mức"), "scored_by": ("người chấm", "đơn vị tự chấm")}
"""The columns that issued tables mostly lack: what each is called, and what is then taken."""
_NAMED = 8
"""How many of the criteria that lack something are named."""
_STYLES = {"I": r"[IVXL]+", "A": r"[A-Z]", "1": r"[0-9]+", "a": r"[a-zđ]"}
"""The ways to number rows, each by its first number."""
_NONE = Decimal("0.00")
_BEFORE = r"(?:(?:phan|cac|noi dung|tieu chi|truong hop|bi|duoc) )*"
_KINDS = {
    "bonus": re.compile(
        r"(?:diem (?:thuong(?! xuyen)|cong(?! tac)|khuyen khich)|cong diem|thuong diem)\b"
    ),
    "penalty": re.compile(r"(?:diem (?:tru|phat(?! (?:trien|dong|huy)))|tru diem)\b"),
}  # fmt: skip
"""Words that begin the names of rows with points outside the others."""
_UNNUMBERED = {"bonus": "THUONG", "penalty": "TRU"}
"""The codes of such rows if they have no number."""
_SHORT = 4
"""The most words of such a heading."""
_TAKES_OFF = re.compile(r"(?:\(|\btrừ)\s*[-−–]\s*[0-9]|\btrừ [0-9]|\bbị phê bình", re.IGNORECASE)
_MAXIMUM_IN_NAME = re.compile(r"\(((?:tối đa:? )?[0-9][0-9.,]* điểm)\)[.:]?$", re.IGNORECASE)


class ReadCriterion(NamedTuple):
    """A row of the table; `max` and `cap` are texts, as a form has them."""

    code: str
    parent: str
    name: str
    max: str
    type: str
    scored_by: str
    rule: Any
    cap: str
    row: OfficeRow
    rewards: str = ""


def criteria_rows(table: OfficeTable) -> Iterator[OfficeRow]:
    """Settle which sheets and columns are read, and return the rows of the table.

    Of a table in several parts, the numbered heading above each part is a row too.
    """
    table.parts = tuple(filter(None, (_with_numbers(table, part) for part in _one_table(table))))
    table.name_ignored()
    for part in table.parts:
        for row in part.sheet.rows[: part.header.first][-1:] if len(table.parts) > 1 else ():
            title = " ".join(map(words, row.cells or ())).strip()
            if number_and_words("", title)[0] or _kind_named(title):
                yield OfficeRow(table, part, row.number, [*[""] * part.places["name"], title])
        yield from table.rows(part)


def _one_table(table: OfficeTable) -> tuple[SheetLayout, ...]:
    """Return the sheets to read: a person says which one, or that they are parts of one table."""
    if len(table.parts) <= 1:
        return table.parts
    first = table.parts[0]
    candidates = {str(n): f"trang «{part.sheet.name}»" for n, part in enumerate(table.parts, 1)}
    says = f"tệp có {len(candidates)} bảng tiêu chí"
    fault = at_header(table, first.sheet, first.header, 0, says)
    candidates["0"] = "tất cả các trang, nối tiếp nhau"
    chosen = choose(table, fault, "Bộ tiêu chí này ở trang nào?", candidates)
    return tuple(part for n, part in enumerate(table.parts, 1) if chosen in {str(n), "0"})


def _with_numbers(table: OfficeTable, part: SheetLayout) -> SheetLayout | None:
    """Return a table with its column of numbers, if a person must name it; None while asked."""
    sheet, header = part.sheet, part.header
    unknown = (
        at for at, heading in enumerate(header.headings[: header.places["name"]])
        if plain(heading) and at not in header.places.values()
    )  # fmt: skip
    if "code" in header.places:
        return part
    if not any(any(map(is_number, column_of(sheet, header, at))) for at in unknown):
        return _with_unheaded_numbers(part)
    before = len(table.questions)
    named = with_named_column(table, sheet, header, "code", "Số thứ tự")
    return None if len(table.questions) > before else part.with_header(named)


def _with_unheaded_numbers(part: SheetLayout) -> SheetLayout:
    """Return a table with the column before the names as its numbers, if that has no heading."""
    at = part.places["name"] - 1
    if at < 0 or part.header.heading(at):
        return part
    if not any(map(is_number, column_of(part.sheet, part.header, at))):
        return part
    unheaded = replace(part, headings=(FileColumn(at, "STT", "code"), *part.headings))
    return unheaded.with_header(part.header.with_place("code", at))


def read_criteria(table: OfficeTable, given: Iterable[OfficeRow]) -> dict[str, ReadCriterion]:
    """Return the criteria by their codes; every other row is a check, an error or left out."""
    rows: dict[str, ReadCriterion] = {}
    totals: list[tuple[OfficeRow, str]] = []
    numbering, last = _Numbering(), ""
    lines = [(row, *number_and_words(row.text("code"), row.text("name"))) for row in given]
    has_numbers = any(name and is_number(number) for _, number, name in lines)
    following = [""] * len(lines)
    for n in range(len(lines) - 1, 0, -1):
        following[n - 1] = lines[n][1] if is_number(lines[n][1]) else following[n]
    for (row, written, name), after in zip(lines, following, strict=True):
        number = written if any(map(str.isalnum, written)) else ""
        most = bare_maximum(row.text("max"))
        has_points = is_figure(most) or no_value(words(most)) or _MAXIMUM_IN_NAME.search(name)
        heads = "" if number else _heads(name, after, has_points=bool(has_points))
        if is_total(name or number) and is_figure(most):
            totals.append((row, last))
        elif is_total(name or number):
            table.leave_out(row, "dòng tổng không có số để đối chiếu")
        elif not has_points and not (name and " " not in number and (number or heads)):
            table.leave_out(row, "không có số mục và điểm tối đa")
        elif not name:
            table.fault(row, "max", "có điểm nhưng không ghi tên tiêu chí")
        elif not number and has_numbers and not heads and not _is_criterion(row):
            table.leave_out(row, "không có số mục")
        elif (code := numbering.code(number) if number else numbering.free(heads)) in rows:
            table.fault(row, "code", f"mục {code} đã có ở dòng {rows[code].row.number}")
        else:
            rows[code], last = _read(row, code, name, rows), code
    _ask_about_deductions(table, rows, [figure(row.text("max")) for row, _ in totals])
    _compare(table, rows, totals)
    return _with_groups(table, rows)


def _kind_named(name: str) -> str:
    """Return `bonus` or `penalty` if a name begins by saying so."""
    text = re.sub(f"^{_BEFORE}", "", plain(name))
    return next((kind for kind, says in _KINDS.items() if says.match(text)), "")


def _heads(name: str, after: str, *, has_points: bool) -> str:
    """Return the code of a part «Điểm thưởng» or «Điểm trừ» that has no number; else nothing.

    `after` is the next number. Where the count goes on, the row only explains the one above it.
    """
    is_part = after == "1" or (has_points and (not after or after[0].isupper()))
    is_short = len(plain(name).split()) <= _SHORT
    return _UNNUMBERED.get(_kind_named(name), "") if is_part and is_short else ""


def _is_criterion(row: OfficeRow) -> bool:
    """Tell whether rows with points and no number are criteria; a person says so once for all."""
    table, says = row.table, "có điểm nhưng không ghi số mục"
    asks = "Các dòng có điểm mà không ghi số mục là gì?"
    if any(fault.asked and fault.asked.asks == asks for fault in table.faults):
        return True
    candidates = {YES: "tiêu chí nhỏ của mục ở ngay trên", NO: "lời giải thích, không ghi"}
    return choose(table, _at(row, says), asks, candidates) != NO


def _at(row: OfficeRow, says: str) -> FileFault:
    return FileFault(
        row.table.file, row.number, "", says, row.text("name"), sheet=row.part.sheet.name
    )


def _ask_about_deductions(
    table: OfficeTable, rows: dict[str, ReadCriterion], totals: Sequence[Decimal | None]
) -> None:
    """Ask about each lone row that speaks of taking points off, unless a total counts it."""
    groups = {one.parent for one in rows.values()}
    if {*totals} & {*_sums(_counting(rows))[:2]}:
        return
    for code, one in rows.items():
        is_open = one.type == "graded" and not (
            one.parent or code in groups or one.row.text("type")
        )
        if is_open and _TAKES_OFF.search(one.name):
            asks = f"Mục {code} «{shown(one.name)}» là điểm trừ hay tiêu chí được điểm?"
            candidates = {"tru": f"điểm trừ, nhiều nhất {one.max}", "diem": "tiêu chí được điểm"}
            if choose(table, _at(one.row, "có thể là điểm trừ"), asks, candidates) != "diem":
                rows[code] = one._replace(type="penalty")


def _with_groups(table: OfficeTable, rows: dict[str, ReadCriterion]) -> dict[str, ReadCriterion]:
    """Return the rows with groups as they are issued: not scored, and with a maximum."""
    below: dict[str, list[ReadCriterion]] = {}
    for code, one in reversed([*rows.items()]):
        within, most = below.get(code, ()), one.max
        kinds = {row.type if row.type in _KINDS else "" for row in within}
        if not most and kinds in ({""}, {"bonus"}) and all(row.max for row in within):
            most = str(sum(figure(row.cap or row.max) or _NONE for row in within)).replace(".", ",")
            remark(table, f"mục {code} không ghi điểm tối đa, lấy tổng các dòng của nó: {most}")
        elif not most and not within:
            remark(table, f"mục {code} «{shown(one.name)}» không ghi điểm tối đa, {LOOK_AGAIN}")
        rows[code] = one._replace(max=most)
        below.setdefault(one.parent, []).append(rows[code])
    groups = {one.parent for one in rows.values()}
    return {
        code: one._replace(type="", scored_by="", rule=None) if code in groups else one
        for code, one in rows.items()
    }


def lacking(rows: Mapping[str, ReadCriterion], column: str) -> list[str]:
    """Return the criteria that have the default in a column of `DEFAULTS`."""
    return [
        code
        for code, one in rows.items()
        if one.type and not one.row.text(column) and (column != "type" or one.type not in _KINDS)
    ]


def lack_said(codes: Sequence[str], column: str) -> str:
    """Return in Vietnamese of which criteria a file does not say something."""
    named = ", ".join(codes[:_NAMED]) + ("…" if len(codes) > _NAMED else "")
    return f"tệp không ghi {DEFAULTS[column][0]} của {len(codes)} tiêu chí ({named})"


def total_of(rows: Mapping[str, ReadCriterion]) -> Decimal:
    """Return the sum of the maxima without deductions."""
    return _sums(_counting(rows))[0]


class _Numbering:
    """Makes whole codes of numbers that begin anew in each group: I, 1, a give `I.1.a`."""

    def __init__(self) -> None:
        self._open: list[tuple[str, str]] = []
        """The style and the code of the last row, and of each group above it."""
        self._last, self._unnumbered = "", 0

    def free(self, heading: str) -> str:
        """Return the code of a row without a number: a part of its own, or one of the last row."""
        if heading:
            self._open, self._last, self._unnumbered = [("*", heading)], heading, 0
            return heading
        self._unnumbered += 1
        return f"{self._last}.{self._unnumbered}".lstrip(".")

    def code(self, number: str) -> str:
        """Return the code of the next row."""
        styles = [one for one, _ in self._open]
        if "a" in styles:
            number = re.sub(r"^([a-zđ])(?=[0-9])", r"\1.", number)
        first, dot, _ = number.partition(".")
        style = self._style(first)
        if style in styles:
            depth = styles.index(style)
        elif style == "A" or (style == "I" and "A" not in styles):
            depth = 0
        else:
            depth = len(styles)
        if dot and not first.isdecimal() and style != "I" and not (style == "a" and "a" in styles):
            depth = 0  # written whole
        above = self._open[:depth]
        code = f"{above[-1][1]}.{number}" if above else number
        lettered = style != "A" or first == "A" or "A" in styles
        self._open = [*above, (style if lettered else "I", code[: len(code) - len(number)] + first)]
        if dot:
            self._open.append((".", code))
        self._last, self._unnumbered = code.replace("đ", "dd"), 0
        return self._last

    def _style(self, number: str) -> str:
        return next((s for s, shape in _STYLES.items() if re.fullmatch(shape, number)), "")


def _read(row: OfficeRow, code: str, name: str, rows: Mapping[str, ReadCriterion]) -> ReadCriterion:
    """Return a row; one below «Điểm trừ» is a penalty too, and so is one with a minus."""
    most, cap = row.value("max"), row.value("cap")
    if not row.text("max") and (named := _MAXIMUM_IN_NAME.search(name)):
        most, name = figure(named[1], row.table.answers.decimal), name[: named.start()] or name
    above = code.rpartition(".")[0]
    parent = row.text("parent").rstrip(".") or (above if above in rows else "")
    kind = _kind_named(name)
    if not kind and parent in rows and rows[parent].type in _KINDS:
        kind = rows[parent].type
    kind = row.value("type") or ("penalty" if most and most < 0 else kind or "graded")
    return ReadCriterion(
        code=code,
        parent=parent,
        name=" ".join(name.lstrip("-–+•* ").split()),
        max=row.text("max") if most is None else str(abs(most)).replace(".", ","),
        type=kind,
        scored_by=row.value("scored_by") or "SELF",
        rule=of_type(row.value("rule"), kind),
        cap="" if cap is None else str(abs(cap)).replace(".", ","),
        row=row,
        rewards=row.value("rewards") or "",
    )


def _sums(rows: Sequence[ReadCriterion]) -> tuple[Decimal, ...]:
    """Return the sum of some maxima without penalties, without bonuses too, and with both."""
    return tuple(
        sum((figure(row.max) or _NONE for row in rows if row.type not in outside), _NONE)
        for outside in (("penalty",), ("bonus", "penalty"), ())
    )


def _compare(
    table: OfficeTable, rows: Mapping[str, ReadCriterion], totals: Sequence[tuple[OfficeRow, str]]
) -> None:
    """Remark on each group and total that is not the sum of its rows.

    `totals` has each with the code of the row before it, whose group it may also be the sum of.
    """
    below: dict[str, list[ReadCriterion]] = {}
    for one in rows.values():
        below.setdefault(one.parent, []).append(one)
    sums = {code: _sums(within) for code, within in below.items()}
    whole = _sums(_counting(rows))
    checks = [
        (row.row, f"mục {c}", (*sums[c][::-1], figure(row.cap) or sums[c][0]))
        for c, row in rows.items()
        if c in below
    ]
    for row, last in totals:
        groups = (one for c in sums if c and last.startswith(f"{c}.") for one in sums[c])
        checks.append((row, "tổng cộng", (*whole[:2], *groups)))
    for row, what, right in checks:
        printed = figure(row.text("max"), table.answers.decimal)
        if printed is not None and abs(printed) not in right:
            table.remarks.append(differs(row.part.sheet.name, row.number, what, printed, right[0]))


def _counting(rows: Mapping[str, ReadCriterion]) -> list[ReadCriterion]:
    """Return the leaves; a capped group stands in the place of its own, with its cap."""
    groups = {row.parent for row in rows.values()}
    capped: set[str] = set()
    found = []
    for row in rows.values():
        if row.parent in capped:
            capped.add(row.code)
        elif row.code not in groups:
            found.append(row)
        elif row.cap:
            capped.add(row.code)
            found.append(row._replace(max=row.cap))
    return found
