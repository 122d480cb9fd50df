"""Read a table of criteria as an office printed it (bảng tiêu chí), for a web page or an import.

Printed tables number their rows anew in each group, and say neither what a row belongs to
nor who scores it. The tree is inferred from the numbers, and bonuses and deductions from the
headings above them. The maxima of groups and the printed total are checked against the rows.

A part is a sheet's table (`table.parts`), or a top-level section such as «Điểm thưởng».
A ruling (`row.ruled`) is the user's choice, on the preview, of what a row is: a `line` (a
scored criterion), a `group` or a `total`. It overrides the guess.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from decimal import Decimal
from functools import wraps
from typing import Any, NamedTuple

from ledger.aggregates.criteria import LeafType, RewardedFact
from ledger.aggregates.scorecard.stages import SCORERS
from ledger.importing.season_files.numbering import Numbering
from ledger.importing.season_files.rules import a_rule, of_type
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import names_of
from ledger.kernel.values import MOST_POINTS, viet
from ledger.tables.answers import NOTHING_ANSWERED, Answers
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
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import Column
from ledger.tables.files.sheets import Cell
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    RowNumber,
    is_figure,
    is_number,
    is_total,
    outside_named,
    plain,
    row_number,
)
from ledger.tables.scores.arithmetic import Equation, Summand, ask_about_sums, likelier
from ledger.tables.scores.printed_sums import LOOK_AGAIN, differs, figure
from ledger.tables.scores.self_scores import CAP, FORM
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.damage import no_value


@wraps(a_code, assigned=())
def a_scorer(cell: Cell, _: Answers = NOTHING_ANSWERED) -> str:
    """Return a scorer's code; the roles may be written by name, or in any case."""
    for role, name in SCORERS.items():
        if plain(cell) == plain(name):
            return role
    code = a_code(cell)
    return code.upper() if code.upper() in SCORERS else code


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
DEFAULTS = {
    "type": ("cách chấm", both("chấm theo mức", "graded")),
    "scored_by": ("người chấm", both("đơn vị tự chấm", "SELF")),
}
"""The columns that printed tables mostly lack, each with its label and its default in words."""
_NAMED = 8
"""How many of the criteria that lack something are named."""
_NONE, _LEAST = Decimal("0.00"), Decimal("0.01")
_BEFORE = r"(?:(?:phan|cac|noi dung|tieu chi|truong hop|bi|duoc) )*"
_KINDS = {
    "bonus": re.compile(
        r"(?:diem (?:thuong(?! xuyen)|cong(?! tac)|khuyen khich)|cong diem|thuong diem)\b"
    ),
    "penalty": re.compile(r"(?:diem (?:tru|phat(?! (?:trien|dong|huy)))|tru diem)\b"),
}  # fmt: skip
"""Patterns for the start of a bonus or penalty row's name, without diacritics."""
# A heading that covers both bonuses and deductions, such as «Điểm cộng, điểm trừ».
_BOTH = re.compile(
    r"\b(?:thuong|cong)(?: diem| va| hoac)* (?:tru|phat(?! (?:trien|dong|huy)))\b"
    r"|\b(?:tru|phat)(?: diem| va| hoac)* (?:thuong|cong)(?: diem)?$"
)
_UNNUMBERED = {"bonus": "THUONG", "penalty": "TRU"}
"""The codes given to the bonus and penalty sections if they have no number."""
_SHORT = 4
"""The maximum number of words in the heading of an unnumbered bonus or penalty section."""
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
    row: RowReading
    rewards: str = ""


def criteria_rows(table: TableReading) -> Iterator[RowReading]:
    """Settle which sheets and columns are read, and return the rows of the table.

    Of a table in several parts, the numbered heading above each part is a row too.
    """
    table.parts = tuple(filter(None, (_with_numbers(table, part) for part in _one_table(table))))
    table.name_ignored()
    for part in table.parts:
        for row in part.sheet.rows[: part.header.first][-1:] if len(table.parts) > 1 else ():
            title = " ".join(map(words, row.cells or ())).strip()
            if row_number("", title).number or _kind_in_name(title):
                yield RowReading(table, part, row.number, [*[""] * part.places["name"], title])
        yield from table.walk(part, sums=True)


def _one_table(table: TableReading) -> tuple[SheetLayout, ...]:
    """Return the sheets to read: a person says which one, or that they are parts of one table."""
    if len(table.parts) <= 1:
        return table.parts
    first = table.parts[0]
    candidates = {str(n): f"trang «{part.sheet.name}»" for n, part in enumerate(table.parts, 1)}
    says = f"tệp có {len(candidates)} bảng tiêu chí"
    fault = at_header(table, first.sheet, first.header, 0, says)
    candidates["0"] = "tất cả các trang, nối tiếp nhau"
    answer = choose(table, fault, "Bộ tiêu chí này ở trang nào?", candidates)
    return tuple(part for n, part in enumerate(table.parts, 1) if answer in {str(n), "0"})


def _with_numbers(table: TableReading, part: SheetLayout) -> SheetLayout | None:
    """Return a sheet's table with its column of row numbers identified, asking if that is unclear.

    Returns None while the question is unanswered.
    """
    sheet, header = part.sheet, part.header
    unknown = (
        index for index, heading in enumerate(header.headings[: header.places["name"]])
        if plain(heading) and index not in header.places.values()
    )  # fmt: skip
    if "code" in header.places:
        return part
    if not any(any(map(is_number, column_of(sheet, header, index))) for index in unknown):
        return _with_unheaded_numbers(part)
    question_count = len(table.questions)
    new_header = with_named_column(table, sheet, header, "code", "Số thứ tự")
    return None if len(table.questions) > question_count else part.with_header(new_header)


def _with_unheaded_numbers(part: SheetLayout) -> SheetLayout:
    """Return a table with the column before the names as its numbers, if no word heads it."""
    index = part.places["name"] - 1
    if index < 0 or plain(heading := part.header.heading(index)) or heading == IGNORED:
        return part
    if not any(map(is_number, column_of(part.sheet, part.header, index))):
        return part
    return part.with_header(part.header.with_place("code", index))


def read_criteria(
    table: TableReading, table_rows: Iterable[RowReading], scale: object = None
) -> dict[str, ReadCriterion]:
    """Return the criteria by code. Every other row is a total to check, an error, or left out.

    `scale` is the sum that the maxima must reach; it is ignored unless it is a Decimal.
    """
    rows: dict[str, ReadCriterion] = {}
    totals: list[tuple[RowReading, str]] = []
    numbering, last = Numbering(), ""
    lines = _to_the_end(
        [(row, row_number(row.text("code"), row.text("name"))) for row in table_rows]
    )
    has_numbers = any(label.words and is_number(label.number) for _, label in lines)
    for (row, label), (after, below) in zip(lines, _following(lines), strict=True):
        number, _, name = label
        if row.ruled and not name and not is_number(number):
            number, name = "", row.text("code")  # merged over both columns
        most = bare_maximum(row.text("max"))
        has_points = is_figure(most) or no_value(words(most)) or _MAXIMUM_IN_NAME.search(name)
        part_code = (
            "" if number else _unnumbered_part_code(name, after.number, has_points=bool(has_points))
        )
        if row.ruled == "group" and not number:
            part_code = _UNNUMBERED.get(_kind_in_name(name), "")
        is_sum = row.ruled == "total" if row.ruled else is_total(name or number)
        if is_sum:
            totals += _total(row, last)
        elif new_part := _part_begun(row, label, rows):
            rows[new_part.code], last = new_part, numbering.part(new_part.code)
        elif not (has_points or row.ruled) and not (
            name and " " not in number and (number or part_code) and not _is_header(row, label)
        ):
            table.leave_out(row, "không có số mục và điểm tối đa")
        elif not name:
            table.fault(
                row,
                "max",
                both("có điểm nhưng không ghi tên tiêu chí", "This row has points, but no name."),
            )
        elif not number and has_numbers and not (part_code or row.ruled) and not _is_criterion(row):
            table.leave_out(row, "không có số mục")
        elif (
            code := numbering.code(label, after)
            if number
            else _free_code(numbering, row, part_code, label, below)
        ) in rows:
            table.fault(
                row,
                "code",
                both(
                    f"mục {code} đã có ở dòng {rows[code].row.number}",
                    f"The code {code} is already in row {rows[code].row.number}.",
                ),
            )
        else:
            parent = row.text("parent").rstrip(".-–—") or _parent(row, code, label, rows)
            rows[code], last = _read_criterion(row, code, parent, name, rows), code
    _ask_about_deductions(table, rows, [figure(row.text("max")) for row, _ in totals])
    _check_sums(table, rows, totals, scale if isinstance(scale, Decimal) else None)
    return _note_for_preview(_with_groups(table, rows))


def _total(row: RowReading, last: str) -> list[tuple[RowReading, str]]:
    """Return a total with the code of the row before it; one without a figure is left out."""
    if not row.is_usable() or not (row.ruled or is_figure(bare_maximum(row.text("max")))):
        row.table.leave_out(row, "dòng tổng không có số để đối chiếu")
        return []
    row.took("total")
    return [(row, last)]


def _is_header(row: RowReading, label: RowNumber) -> bool:
    """Return whether a row labels the maxima below it as bonuses or deductions."""
    return not (row.ruled or is_number(label.number)) and bool(outside_named(row.text("max")))


def _part_begun(
    row: RowReading, label: RowNumber, rows: Mapping[str, ReadCriterion]
) -> ReadCriterion | None:
    """Return the bonus or penalty section that a second header row begins, or None.

    The user is asked to confirm it, unless the row also repeats the number column's heading.
    """
    kind = outside_named(row.text("max"))
    if not _is_header(row, label) or any(last.type == kind for last in [*rows.values()][-1:]):
        return None
    name = "Điểm thưởng" if kind == "bonus" else "Điểm trừ"
    question = f"Các dòng dưới dòng {row.number} có phải là {name.lower()} không?"
    fault = _row_fault(row, "có thể là tiêu đề của một bảng khác")._replace(found=row.text("max"))
    if row.text("code") == "#" or plain(row.text("code")) in map(plain, FORM["number"]):
        remark(row.table, f"các dòng dưới tiêu đề ở dòng {row.number} được đọc là {name.lower()}")
    elif choose(row.table, fault, question, {YES: f"là {name.lower()}", NO: "không phải"}) == NO:
        return None
    code = f"N{row.number}" if _UNNUMBERED[kind] in rows else _UNNUMBERED[kind]
    return ReadCriterion(code, "", name, "", kind, "SELF", None, "", row)


def _to_the_end(lines: list[tuple[RowReading, RowNumber]]) -> list[tuple[RowReading, RowNumber]]:
    """Return the rows without the document's sections after the table, such as «II. Nhận xét».

    Such a section begins below the last points, at a row whose number and text share the
    number cell. The user is asked to confirm it.
    """
    end = len(lines)
    for index, (row, label) in reversed([*enumerate(lines)]):
        if row.ruled or figure(row.text("max")) or _MAXIMUM_IN_NAME.search(label.words):
            break
        if label.words and not row.text("name") and not _kind_in_name(label.words):
            end = index
    if end == len(lines):
        return lines
    row = lines[end][0]
    question = (
        f"Từ dòng {row.number} «{printable_excerpt(row.text('code'))}» "
        "trở xuống có còn là tiêu chí không?"
    )
    candidates = {NO: "không, bảng đã hết", YES: "vẫn là tiêu chí"}
    fault = _row_fault(row, "có thể không thuộc bảng tiêu chí")._replace(found=row.text("code"))
    if choose(row.table, fault, question, candidates) == YES:
        return lines
    for row, _ in lines[end:]:
        row.table.leave_out(row, "ở dưới bảng tiêu chí")
    return lines[:end]


def _following(lines: Sequence[tuple[RowReading, RowNumber]]) -> list[tuple[RowNumber, RowNumber]]:
    """Return for each row the next one with a number, and the next with a number or points."""
    following = [(RowNumber(), RowNumber())] * len(lines)
    for index in range(len(lines) - 1, 0, -1):
        (row, label), (after, below) = lines[index], following[index]
        after = label if is_number(label.number) else after
        following[index - 1] = after, label if after is label or row.text("max") else below
    return following


def _free_code(
    numbering: Numbering, row: RowReading, part_code: str, label: RowNumber, below: RowNumber
) -> str:
    """Return the code of a row without a number."""
    if part_code:
        return numbering.part(part_code)
    if row.ruled == "group":
        return numbering.group(f"N{row.number}", below)
    return numbering.free(label.mark)


def _note_for_preview(rows: dict[str, ReadCriterion]) -> dict[str, ReadCriterion]:
    """Return the rows, and note for the preview what each has become."""
    for code, criterion in rows.items():
        kind = {"bonus": ", điểm thưởng", "penalty": ", điểm trừ"}.get(criterion.type, "")
        criterion.row.took("line" if criterion.type else "group", f"mục {code}{kind}")
        criterion.row.records("max", figure(criterion.max))
    return rows


def _kind_in_name(name: str) -> str:
    """Return `bonus` or `penalty` if a name begins by saying so."""
    text = re.sub(f"^{_BEFORE}", "", plain(name))
    return next((kind for kind, says in _KINDS.items() if says.match(text)), "")


def _unnumbered_part_code(name: str, after: str, *, has_points: bool) -> str:
    """Return the code of a part «Điểm thưởng» or «Điểm trừ» that has no number; else nothing.

    `after` is the next number. Where the count goes on, the row only explains the one above it.
    """
    is_part = after == "1" or (has_points and (not after or after[0].isupper()))
    is_short = len(plain(name).split()) <= _SHORT
    return _UNNUMBERED.get(_kind_in_name(name), "") if is_part and is_short else ""


def _is_criterion(row: RowReading) -> bool:
    """Return whether unnumbered rows with points are criteria. The user is asked once per table."""
    table, says = row.table, "có điểm nhưng không ghi số mục"
    asks = "Các dòng có điểm mà không ghi số mục là gì?"
    if any(fault.asked and fault.asked.asks == asks for fault in table.faults):
        return True
    candidates = {YES: "tiêu chí nhỏ của mục ở ngay trên", NO: "lời giải thích, không ghi"}
    return choose(table, _row_fault(row, says), asks, candidates) != NO


def _row_fault(row: RowReading, says: str) -> FileFault:
    return FileFault(
        row.table.file, row.number, "", says, row.text("name"), sheet=row.part.sheet.name
    )


def _ask_about_deductions(
    table: TableReading, rows: dict[str, ReadCriterion], totals: Sequence[Decimal | None]
) -> None:
    """Ask whether each top-level criterion whose name mentions deducting is a penalty.

    Nothing is asked if a printed total matches the rows as they were read.
    """
    groups = {row.parent for row in rows.values()}
    # The first two sums exclude penalties: one with the bonuses, one without.
    if {*totals} & {*_sums(_summed_rows(rows))[:2]}:
        return
    for code, criterion in rows.items():
        is_open = criterion.type == "graded" and not (
            criterion.parent or code in groups or criterion.row.text("type")
        )
        if is_open and _TAKES_OFF.search(criterion.name):
            asks = (
                f"Mục {code} «{printable_excerpt(criterion.name)}» "
                "là điểm trừ hay tiêu chí được điểm?"
            )
            candidates = {
                "tru": f"điểm trừ, nhiều nhất {criterion.max}",
                "diem": "tiêu chí được điểm",
            }
            if (
                choose(table, _row_fault(criterion.row, "có thể là điểm trừ"), asks, candidates)
                != "diem"
            ):
                rows[code] = criterion._replace(type="penalty")


def _with_groups(table: TableReading, rows: dict[str, ReadCriterion]) -> dict[str, ReadCriterion]:
    """Clear the type, scorer and rule of each group, and sum its rows if it has no maximum."""
    below: dict[str, list[ReadCriterion]] = {}
    for code, criterion in reversed([*rows.items()]):
        children, most = below.get(code, ()), criterion.max
        kinds = {row.type if row.type in _KINDS else "" for row in children}
        if not most and kinds in ({""}, {"bonus"}) and all(row.max for row in children):
            most = str(sum(figure(row.cap or row.max) or _NONE for row in children)).replace(
                ".", ","
            )
            remark(table, f"mục {code} không ghi điểm tối đa, lấy tổng các dòng của nó: {most}")
        elif not most and not children:
            advice = (
                f"nếu có giới hạn thì {LOOK_AGAIN}" if criterion.type == "penalty" else LOOK_AGAIN
            )
            remark(
                table,
                f"mục {code} «{printable_excerpt(criterion.name)}» không ghi điểm tối đa, {advice}",
            )
        rows[code] = criterion._replace(max=most)
        below.setdefault(criterion.parent, []).append(rows[code])
    groups = {criterion.parent for criterion in rows.values()}
    return {
        code: criterion._replace(type="", scored_by="", rule=None) if code in groups else criterion
        for code, criterion in rows.items()
    }


def lacking(rows: Mapping[str, ReadCriterion], column: str) -> list[str]:
    """Return the criteria that have the default in a column of `DEFAULTS`."""
    codes = []
    for code, criterion in rows.items():
        is_inferred = column == "type" and criterion.type in _KINDS
        if criterion.type and not criterion.row.value(column) and not is_inferred:
            codes.append(code)
    return codes


def describe_lacking(codes: Sequence[str], column: str) -> str:
    """Return, in Vietnamese, the message that a file lacks a column for these criteria."""
    examples = ", ".join(codes[:_NAMED]) + ("…" if len(codes) > _NAMED else "")
    return f"tệp không ghi {DEFAULTS[column][0]} của {len(codes)} tiêu chí ({examples})"


def as_issued(rows: Mapping[str, ReadCriterion]) -> dict[str, ReadCriterion]:
    """Return the rows, giving each penalty without a maximum the sum of all earnable points."""
    gains = (figure(row.max) or _NONE for row in rows.values() if row.type not in {"", "penalty"})
    most = str(min(sum(gains, _NONE), MOST_POINTS)).replace(".", ",")
    return {
        code: row._replace(max=row.max or most) if row.type == "penalty" else row
        for code, row in rows.items()
    }


def total_of(rows: Mapping[str, ReadCriterion]) -> Decimal:
    """Return the sum of the maxima without deductions."""
    return _sums(_summed_rows(rows))[0]


def _parent(row: RowReading, code: str, label: RowNumber, rows: Mapping[str, ReadCriterion]) -> str:
    """Return the code of a row's parent: normally the longest prefix of its own that is a row.

    Rulings change that. A row ruled a `line` gets no unnumbered children. A row ruled a `group`
    that has no children by number adopts its following siblings, up to the next such group.
    """
    parent = code
    while parent and parent not in rows:
        parent = parent.rpartition(".")[0]
    if parent and not label.number and rows[parent].row.ruled == "line":
        parent = rows[parent].parent
    if row.part.sheet.grid.ruled_rows and row.ruled != "group" and not _kind_in_name(label.words):
        below = code
        for above in reversed([*rows.values()]):
            if parent in {above.code, above.parent}:
                adopts = above.row.ruled == "group" and not below.startswith(f"{above.code}.")
                return above.code if adopts else parent
            below = above.code
    return parent


def _read_criterion(
    row: RowReading, code: str, parent: str, name: str, rows: Mapping[str, ReadCriterion]
) -> ReadCriterion:
    """Read one row. It is a penalty if it is under «Điểm trừ», or its maximum is negative."""
    row.is_usable()  # adds the errors; the row keeps its place in the tree
    max_text = row.text("max").strip("-–—")
    most = row.value("max") if max_text else None
    cap = row.value("cap") if row.text_unless_none("cap") or is_figure(row.text("cap")) else None
    if not max_text and (match := _MAXIMUM_IN_NAME.search(name)):
        most, name = figure(match[1], row.table.answers.decimal), name[: match.start()] or name
    kind = _kind_in_name(name)
    if not kind and parent in rows and rows[parent].type in _KINDS:
        kind = _kind_below(rows[parent], row, name)
    kind = row.value("type") or ("penalty" if most and most < 0 else kind or "graded")
    return ReadCriterion(
        code=code,
        parent=parent,
        name=" ".join(name.lstrip("-–—−+•* ").split()),
        max=max_text if most is None else str(abs(most)).replace(".", ","),
        type=kind,
        scored_by=row.value("scored_by") or "SELF",
        rule=of_type(row.value("rule"), kind),
        cap="" if cap is None else str(abs(cap)).replace(".", ","),
        row=row,
        rewards=row.value("rewards") or "",
    )


def _kind_below(part: ReadCriterion, row: RowReading, name: str) -> str:
    """Return `bonus` or `penalty` for a row in such a section.

    In a mixed section, «Điểm cộng, điểm trừ», the row's sign decides, or else the user.
    """
    sign = row.text("max")[:1]
    if not _BOTH.search(plain(part.name)) or row.text("type") or sign in {*"-−–"}:
        return part.type
    asks = f"Dòng {row.number} «{printable_excerpt(name)}» là điểm thưởng hay điểm trừ?"
    fault, candidates = (
        _row_fault(row, "chưa rõ cộng hay trừ"),
        {"thuong": "điểm thưởng", "tru": "điểm trừ"},
    )
    is_penalty = sign != "+" and choose(row.table, fault, asks, candidates) == "tru"
    return "penalty" if is_penalty else "bonus"


def _sums(rows: Sequence[ReadCriterion]) -> tuple[Decimal, ...]:
    """Return three sums of the maxima: without penalties, without penalties or bonuses, and all."""
    return tuple(
        sum((figure(row.max) or _NONE for row in rows if row.type not in outside), _NONE)
        for outside in (("penalty",), ("bonus", "penalty"), ())
    )


def _check_sums(
    table: TableReading,
    rows: Mapping[str, ReadCriterion],
    totals: Sequence[tuple[RowReading, str]],
    scale: Decimal | None,
) -> None:
    """Remark on each group and total that is not the sum of its rows, and ask at the likely cell.

    `totals` pairs each total with the code of the row before it, whose group it may also sum up.
    """
    below: dict[str, list[ReadCriterion]] = {}
    for entry in rows.values():
        below.setdefault(entry.parent, []).append(entry)
    sums = {code: _sums(children) for code, children in below.items()}
    table_sums = _sums(_summed_rows(rows))
    counting = [entry for entry in _summed_rows(rows) if entry.type != "penalty"]
    # Each check is: the row with a printed sum, its label, the sums accepted, the rows summed.
    checks = [
        (row.row, f"mục {code}", (*sums[code][::-1], figure(row.cap) or sums[code][0]), below[code])
        for code, row in rows.items()
        if code in below
    ]
    for row, last in totals:
        candidates = filter(None, sums) if last else ()
        ancestors = [
            code for code in candidates if last.startswith(f"{code}.") or rows[last].parent == code
        ]
        groups = (amount for code in ancestors for amount in sums[code])
        checks.append((row, "tổng cộng", (*table_sums[:2], *groups), counting))

    def term(row: RowReading) -> Summand:
        value = abs(figure(row.text("max"), table.answers.decimal) or _NONE)
        summand = Summand(row.part.sheet.name, row.number, row.part.places["max"], value, _LEAST)
        return summand._replace(most=scale) if scale else summand

    base = [term(entry.row) for entry in counting if entry.type != "bonus"]
    equations: list[Equation] = []
    for row, label, valid_sums, parts in checks:
        if (in_file := figure(row.text("max"), table.answers.decimal)) is not None:
            says = differs(row.part.sheet.name, row.number, label, in_file, valid_sums[0])
            excess = _NONE if abs(in_file) in valid_sums else valid_sums[0] - abs(in_file)
            table.remarks += [says] if excess else []
            readings = [Equation([term(entry.row) for entry in parts], term(row), excess, says)]
            says = differs(row.part.sheet.name, row.number, label, in_file, table_sums[1])
            without_bonus = Equation(base, term(row), table_sums[1] - abs(in_file), says)
            readings += [without_bonus] if parts is counting else []
            equations.append(likelier(readings, equations))
    if scale:
        agreeing = [term(row) for row, _ in totals if term(row).value in table_sums[:2]]
        # If the printed total matches the rows but not the scale, the whole table uses another
        # scale, so the total is the cell to ask about.
        suspects = [] if scale in table_sums[:2] else agreeing[:1]
        readings = [
            Equation(
                suspects or terms,
                None,
                actual - scale,
                both(
                    f"các tiêu chí cộng lại {viet(actual)} điểm, thang điểm là {viet(scale)}",
                    f"The maxima add up to {actual}; they must add up to {scale}.",
                ),
            )
            for terms, actual in (
                ([term(entry.row) for entry in counting], table_sums[0]),
                (base, table_sums[1]),
            )
        ]
        equations.append(likelier(readings, equations))
        for entry in rows.values():
            if entry.type in _KINDS and (maximum := term(entry.row)).value > scale:
                says = (
                    f"mục {entry.code} ghi {viet(maximum.value)}, lớn hơn thang điểm {viet(scale)}"
                )
                equations.append(Equation([maximum], None, maximum.value, says))
    if not table.faults:  # an unread cell or an open question may be the cause
        ask_about_sums(table, equations)


def _summed_rows(rows: Mapping[str, ReadCriterion]) -> list[ReadCriterion]:
    """Return the rows that make up the total: the leaves, but a capped group instead of its own.

    Such a group is returned with its cap as its maximum.
    """
    groups = {row.parent for row in rows.values()}
    under_cap: set[str] = set()
    leaves = []
    for row in rows.values():
        if row.parent in under_cap:
            under_cap.add(row.code)
        elif row.code not in groups:
            leaves.append(row)
        elif row.cap:
            under_cap.add(row.code)
            leaves.append(row._replace(max=row.cap))
    return leaves
