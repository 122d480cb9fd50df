"""Read a table of criteria as an office printed it (bảng tiêu chí), for a web page or an import.

Printed tables number their rows anew in each group, and say neither what a row belongs to
nor who scores it. The tree is inferred from the numbers: row «1» below row «II» gets the code II.1
and the parent II. Bonuses and deductions are inferred from the headings above them. The maxima of
groups and the printed total are checked against the rows. Where the table is ambiguous, `choose`
returns the user's answer, or else adds the question to the table's faults and returns None.

A part is a sheet's table (`table.parts`), or a top-level section such as «Điểm thưởng» (bonus).
A label is a row's number, its punctuation and its words. `places` maps columns to their indexes.
A ruling (`row.ruled_role`) is the user's choice, on the preview, of what a row is: a `line` (a
scored criterion), a `group` or a `total`. It overrides the guess.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from decimal import Decimal
from functools import wraps
from typing import Any, NamedTuple

from ledger.aggregates.criteria import LeafType, RewardedFact
from ledger.aggregates.scorecard.stages import SCORERS
from ledger.importing.season_files.numbering import Numbering
from ledger.importing.season_files.scoring_rules import a_rule, rule_with_row_type
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import names_of
from ledger.kernel.values import MAX_POINTS, viet
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import (
    a_choice,
    a_code,
    a_criterion,
    a_text,
    bare_maximum,
    cell_text,
    points,
)
from ledger.tables.choice_questions import (
    NO,
    YES,
    choose,
    column_texts,
    fault_at_heading,
    remark,
    with_named_column,
)
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import Column
from ledger.tables.files.sheets import Cell
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    RowNumber,
    bonus_or_penalty_in,
    is_figure,
    is_row_number,
    is_total,
    normalised_text,
    row_number,
)
from ledger.tables.scores.arithmetic import Equation, Summand, ask_about_sums, likeliest_equation
from ledger.tables.scores.printed_sums import LOOK_AGAIN, parse_figure, wrong_sum_warning
from ledger.tables.scores.self_scores import CAP_HEADINGS, FORM_HEADINGS
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.damage import missing_value_problem


@wraps(a_code, assigned=())
def a_scorer(cell: Cell, _: Answers = NOTHING_ANSWERED) -> str:
    """Return a scorer's code; the roles may be written by name, or in any case."""
    for role, name in SCORERS.items():
        if normalised_text(cell) == normalised_text(name):
            return role
    code = a_code(cell)
    return code.upper() if code.upper() in SCORERS else code


def _a_maximum(cell: Cell, answers: Answers = NOTHING_ANSWERED) -> Decimal:
    return points(bare_maximum(cell), answers)


COLUMNS = (
    Column("name", a_text, headings=(*FORM_HEADINGS["name"], "Tên")),
    Column("max", _a_maximum, headings=tuple(FORM_HEADINGS["max"]), asks_if_ambiguous=True),
    Column("code", a_criterion, optional=True, headings=tuple(FORM_HEADINGS["number"])),
    Column("parent", a_criterion, optional=True, headings=("Thuộc mục", "Mục cha")),
    Column(
        "type", a_choice(names=names_of(LeafType)), optional=True, headings=("Cách chấm", "Loại")
    ),
    Column("scored_by", a_scorer, optional=True, headings=("Người chấm", "Đơn vị chấm")),
    Column("rule", a_rule, optional=True, headings=("Cách tính",)),
    Column("cap", points, optional=True, headings=CAP_HEADINGS),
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
_MAX_EXAMPLES = 8
"""How many of the criteria that lack something are named."""
_ZERO, _LEAST = Decimal("0.00"), Decimal("0.01")
_FILLER_WORDS = r"(?:(?:phan|cac|noi dung|tieu chi|truong hop|bi|duoc) )*"
_KINDS = {
    "bonus": re.compile(
        r"(?:diem (?:thuong(?! xuyen)|cong(?! tac)|khuyen khich)|cong diem|thuong diem)\b"
    ),
    "penalty": re.compile(r"(?:diem (?:tru|phat(?! (?:trien|dong|huy)))|tru diem)\b"),
}  # fmt: skip
"""Patterns for the start of a bonus or penalty row's name, without diacritics."""
# A heading that covers both bonuses and deductions, such as «Điểm cộng, điểm trừ».
_MIXED_SECTION = re.compile(
    r"\b(?:thuong|cong)(?: diem| va| hoac)* (?:tru|phat(?! (?:trien|dong|huy)))\b"
    r"|\b(?:tru|phat)(?: diem| va| hoac)* (?:thuong|cong)(?: diem)?$"
)
_UNNUMBERED = {"bonus": "THUONG", "penalty": "TRU"}
"""The codes given to the bonus and penalty sections if they have no number."""
_MAX_HEADING_WORDS = 4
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
    table.report_ignored()
    for part in table.parts:
        for row in part.sheet.rows[: part.header.first_row][-1:] if len(table.parts) > 1 else ():
            title = " ".join(map(cell_text, row.cells or ())).strip()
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
    fault = fault_at_heading(table, first.sheet, first.header, 0, says)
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
        if normalised_text(heading) and index not in header.places.values()
    )  # fmt: skip
    if "code" in header.places:
        return part
    if not any(any(map(is_row_number, column_texts(sheet, header, index))) for index in unknown):
        return _with_unheaded_numbers(part)
    question_count = len(table.questions)
    new_header = with_named_column(table, sheet, header, "code", "Số thứ tự")
    return None if len(table.questions) > question_count else part.with_header(new_header)


def _with_unheaded_numbers(part: SheetLayout) -> SheetLayout:
    """Return a table with the column before the names as its numbers, if no word heads it."""
    index = part.places["name"] - 1
    if index < 0 or normalised_text(heading := part.header.heading(index)) or heading == IGNORED:
        return part
    if not any(map(is_row_number, column_texts(part.sheet, part.header, index))):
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
    numbering, last_code = Numbering(), ""
    lines = _without_trailing_sections(
        [(row, row_number(row.text("code"), row.text("name"))) for row in table_rows]
    )
    has_numbers = any(label.words and is_row_number(label.number) for _, label in lines)
    for (row, label), (next_numbered, below) in zip(lines, _next_labels(lines), strict=True):
        number, _, name = label
        if row.ruled_role and not name and not is_row_number(number):
            number, name = "", row.text("code")  # merged over both columns
        has_points = _has_points(row, name)
        part_code = ""
        if not number:
            part_code = _unnumbered_part_code(row, name, next_numbered, has_points=has_points)
        is_sum = row.ruled_role == "total" if row.ruled_role else is_total(name or number)
        is_numbered = name and " " not in number and (number or part_code)
        may_be_explanation = has_numbers and not (number or part_code or row.ruled_role)
        if is_sum:
            totals += _total(row, last_code)
        elif new_part := _part_begun(row, label, rows):
            last_code = numbering.begin_section(new_part.code)
            rows[new_part.code] = new_part
        elif not (has_points or row.ruled_role or (is_numbered and not _is_header(row, label))):
            table.leave_out(row, "không có số mục và điểm tối đa")
        elif not name:
            table.fault(
                row,
                "max",
                both("có điểm nhưng không ghi tên tiêu chí", "This row has points, but no name."),
            )
        elif may_be_explanation and not _is_criterion(row):
            table.leave_out(row, "không có số mục")
        else:
            code = (
                numbering.code(label, next_numbered)
                if number
                else _unnumbered_code(numbering, row, part_code, label, below)
            )
            if code in rows:
                _report_duplicate(table, row, code, rows[code].row.number)
                continue
            parent = row.text("parent").rstrip(".-–—") or _parent(row, code, label, rows)
            rows[code] = _read_criterion(row, code, parent, name, rows)
            last_code = code
    _ask_about_deductions(table, rows, [parse_figure(row.text("max")) for row, _ in totals])
    _check_sums(table, rows, totals, scale if isinstance(scale, Decimal) else None)
    return _note_for_preview(_with_groups(table, rows))


def _has_points(row: RowReading, name: str) -> bool:
    """Return whether a row states a maximum, in its cell (even a broken one) or in its name."""
    max_cell = bare_maximum(row.text("max"))
    if is_figure(max_cell) or missing_value_problem(cell_text(max_cell)):
        return True
    return bool(_MAXIMUM_IN_NAME.search(name))


def _report_duplicate(table: TableReading, row: RowReading, code: str, first_row: int) -> None:
    says = both(
        f"mục {code} đã có ở dòng {first_row}", f"The code {code} is already in row {first_row}."
    )
    table.fault(row, "code", says)


def _total(row: RowReading, last: str) -> list[tuple[RowReading, str]]:
    """Return a total with the code of the row before it; one without a figure is left out."""
    if not row.is_usable() or not (row.ruled_role or is_figure(bare_maximum(row.text("max")))):
        row.table.leave_out(row, "dòng tổng không có số để đối chiếu")
        return []
    row.note_role("total")
    return [(row, last)]


def _is_header(row: RowReading, label: RowNumber) -> bool:
    """Return whether a row labels the maxima below it as bonuses or deductions."""
    return not (row.ruled_role or is_row_number(label.number)) and bool(
        bonus_or_penalty_in(row.text("max"))
    )


def _part_begun(
    row: RowReading, label: RowNumber, rows: Mapping[str, ReadCriterion]
) -> ReadCriterion | None:
    """Return the bonus or penalty section that a second header row begins, or None.

    The user is asked to confirm it, unless the row also repeats the number column's heading.
    """
    kind = bonus_or_penalty_in(row.text("max"))
    if not _is_header(row, label) or any(last.type == kind for last in [*rows.values()][-1:]):
        return None
    name = "Điểm thưởng" if kind == "bonus" else "Điểm trừ"
    question = f"Các dòng dưới dòng {row.number} có phải là {name.lower()} không?"
    fault = _row_fault(row, "có thể là tiêu đề của một bảng khác")._replace(found=row.text("max"))
    if row.text("code") == "#" or normalised_text(row.text("code")) in map(
        normalised_text, FORM_HEADINGS["number"]
    ):
        remark(row.table, f"các dòng dưới tiêu đề ở dòng {row.number} được đọc là {name.lower()}")
    elif choose(row.table, fault, question, {YES: f"là {name.lower()}", NO: "không phải"}) == NO:
        return None
    code = f"N{row.number}" if _UNNUMBERED[kind] in rows else _UNNUMBERED[kind]
    return ReadCriterion(code, "", name, "", kind, "SELF", None, "", row)


def _without_trailing_sections(
    lines: list[tuple[RowReading, RowNumber]],
) -> list[tuple[RowReading, RowNumber]]:
    """Return the rows without the document's sections after the table, such as «II. Nhận xét».

    Such a section begins below the last points, at a row whose number and text share the
    number cell. The user is asked to confirm it.
    """
    end = len(lines)
    for index, (row, label) in reversed([*enumerate(lines)]):
        if row.ruled_role or parse_figure(row.text("max")) or _MAXIMUM_IN_NAME.search(label.words):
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


def _next_labels(
    lines: Sequence[tuple[RowReading, RowNumber]],
) -> list[tuple[RowNumber, RowNumber]]:
    """Return for each row the next one with a number, and the next with a number or points."""
    following = [(RowNumber(), RowNumber())] * len(lines)
    for index in range(len(lines) - 1, 0, -1):
        row, label = lines[index]
        next_numbered, below = following[index]
        if is_row_number(label.number):
            next_numbered = below = label
        elif row.text("max"):
            below = label
        following[index - 1] = next_numbered, below
    return following


def _unnumbered_code(
    numbering: Numbering, row: RowReading, part_code: str, label: RowNumber, below: RowNumber
) -> str:
    """Return the code of a row without a number."""
    if part_code:
        return numbering.begin_section(part_code)
    if row.ruled_role == "group":
        return numbering.begin_group(f"N{row.number}", below)
    return numbering.unnumbered_code(label.mark)


def _note_for_preview(rows: dict[str, ReadCriterion]) -> dict[str, ReadCriterion]:
    """Return the rows, and note for the preview what each has become."""
    for code, criterion in rows.items():
        kind = {"bonus": ", điểm thưởng", "penalty": ", điểm trừ"}.get(criterion.type, "")
        criterion.row.note_role("line" if criterion.type else "group", f"mục {code}{kind}")
        criterion.row.note_value("max", parse_figure(criterion.max))
    return rows


def _kind_in_name(name: str) -> str:
    """Return `bonus` or `penalty` if a name begins by saying so."""
    text = re.sub(f"^{_FILLER_WORDS}", "", normalised_text(name))
    return next((kind for kind, says in _KINDS.items() if says.match(text)), "")


def _unnumbered_part_code(
    row: RowReading, name: str, next_label: RowNumber, *, has_points: bool
) -> str:
    """Return the code of a part «Điểm thưởng» or «Điểm trừ» that has no number; else nothing.

    If the count goes on in the next numbered row, this row only explains the one above it.
    """
    after = next_label.number
    is_part = after == "1" or (has_points and (not after or after[0].isupper()))
    is_short = len(normalised_text(name).split()) <= _MAX_HEADING_WORDS
    is_heading = row.ruled_role == "group" or (is_part and is_short)
    return _UNNUMBERED.get(_kind_in_name(name), "") if is_heading else ""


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
    sums = _sums(_summed_rows(rows))
    if sums.with_bonuses in totals or sums.base in totals:
        return
    for code, criterion in rows.items():
        may_be_penalty = criterion.type == "graded" and not (
            criterion.parent or code in groups or criterion.row.text("type")
        )
        if may_be_penalty and _TAKES_OFF.search(criterion.name):
            asks = (
                f"Mục {code} «{printable_excerpt(criterion.name)}» "
                "là điểm trừ hay tiêu chí được điểm?"
            )
            candidates = {
                "tru": f"điểm trừ, nhiều nhất {criterion.max}",
                "diem": "tiêu chí được điểm",
            }
            fault = _row_fault(criterion.row, "có thể là điểm trừ")
            if choose(table, fault, asks, candidates) != "diem":
                rows[code] = criterion._replace(type="penalty")


def _with_groups(table: TableReading, rows: dict[str, ReadCriterion]) -> dict[str, ReadCriterion]:
    """Clear the type, scorer and rule of each group, and sum its rows if it has no maximum."""
    children_of: dict[str, list[ReadCriterion]] = {}
    for code, criterion in reversed([*rows.items()]):
        children, maximum = children_of.get(code, ()), criterion.max
        kinds = {row.type if row.type in _KINDS else "" for row in children}
        if not maximum and kinds in ({""}, {"bonus"}) and all(row.max for row in children):
            total = sum(parse_figure(row.cap or row.max) or _ZERO for row in children)
            maximum = str(total).replace(".", ",")
            remark(table, f"mục {code} không ghi điểm tối đa, lấy tổng các dòng của nó: {maximum}")
        elif not maximum and not children:
            advice = (
                f"nếu có giới hạn thì {LOOK_AGAIN}" if criterion.type == "penalty" else LOOK_AGAIN
            )
            remark(
                table,
                f"mục {code} «{printable_excerpt(criterion.name)}» không ghi điểm tối đa, {advice}",
            )
        rows[code] = criterion._replace(max=maximum)
        children_of.setdefault(criterion.parent, []).append(rows[code])
    groups = {criterion.parent for criterion in rows.values()}
    return {
        code: criterion._replace(type="", scored_by="", rule=None) if code in groups else criterion
        for code, criterion in rows.items()
    }


def codes_lacking_column(rows: Mapping[str, ReadCriterion], column: str) -> list[str]:
    """Return the criteria that have the default in a column of `DEFAULTS`."""
    codes = []
    for code, criterion in rows.items():
        is_inferred = column == "type" and criterion.type in _KINDS
        if criterion.type and not criterion.row.value(column) and not is_inferred:
            codes.append(code)
    return codes


def describe_lacking(codes: Sequence[str], column: str) -> str:
    """Return, in Vietnamese, the message that a file lacks a column for these criteria."""
    examples = ", ".join(codes[:_MAX_EXAMPLES]) + ("…" if len(codes) > _MAX_EXAMPLES else "")
    return f"tệp không ghi {DEFAULTS[column][0]} của {len(codes)} tiêu chí ({examples})"


def with_penalty_maxima(rows: Mapping[str, ReadCriterion]) -> dict[str, ReadCriterion]:
    """Return the rows, giving each penalty without a maximum the sum of all earnable points."""
    gains = (
        parse_figure(row.max) or _ZERO for row in rows.values() if row.type not in {"", "penalty"}
    )
    most = str(min(sum(gains, _ZERO), MAX_POINTS)).replace(".", ",")
    return {
        code: row._replace(max=row.max or most) if row.type == "penalty" else row
        for code, row in rows.items()
    }


def sum_of_maxima(rows: Mapping[str, ReadCriterion]) -> Decimal:
    """Return the sum of the maxima without deductions."""
    return _sums(_summed_rows(rows)).with_bonuses


def _parent(row: RowReading, code: str, label: RowNumber, rows: Mapping[str, ReadCriterion]) -> str:
    """Return the code of a row's parent: normally the longest prefix of its own that is a row.

    Rulings change that. A row ruled a `line` gets no unnumbered children. A row ruled a `group`
    that has no children by number adopts its following siblings, up to the next such group.
    """
    parent = code
    while parent and parent not in rows:
        parent = parent.rpartition(".")[0]
    if parent and not label.number and rows[parent].row.ruled_role == "line":
        parent = rows[parent].parent
    if (
        row.part.sheet.grid.ruled_rows
        and row.ruled_role != "group"
        and not _kind_in_name(label.words)
    ):
        below = code
        for above in reversed([*rows.values()]):
            if parent in {above.code, above.parent}:
                adopts = above.row.ruled_role == "group" and not below.startswith(f"{above.code}.")
                return above.code if adopts else parent
            below = above.code
    return parent


def _read_criterion(
    row: RowReading, code: str, parent: str, name: str, rows: Mapping[str, ReadCriterion]
) -> ReadCriterion:
    """Read one row. If it states no type, infer that from its sign, name or section."""
    row.is_usable()  # adds the errors; the row keeps its place in the tree
    max_text = row.text("max").strip("-–—")
    maximum = row.value("max") if max_text else None
    cap = row.value("cap") if row.text_unless_none("cap") or is_figure(row.text("cap")) else None
    if not max_text and (match := _MAXIMUM_IN_NAME.search(name)):
        maximum, name = (
            parse_figure(match[1], row.table.answers.decimal),
            name[: match.start()] or name,
        )
    kind = _kind_in_name(name)
    if not kind and parent in rows and rows[parent].type in _KINDS:
        kind = _kind_below(rows[parent], row, name)
    kind = row.value("type") or ("penalty" if maximum and maximum < 0 else kind or "graded")
    return ReadCriterion(
        code=code,
        parent=parent,
        name=" ".join(name.lstrip("-–—−+•* ").split()),
        max=max_text if maximum is None else str(abs(maximum)).replace(".", ","),
        type=kind,
        scored_by=row.value("scored_by") or "SELF",
        rule=rule_with_row_type(row.value("rule"), kind),
        cap="" if cap is None else str(abs(cap)).replace(".", ","),
        row=row,
        rewards=row.value("rewards") or "",
    )


def _kind_below(part: ReadCriterion, row: RowReading, name: str) -> str:
    """Return `bonus` or `penalty` for a row in such a section.

    In a mixed section, «Điểm cộng, điểm trừ», the row's sign decides, or else the user.
    """
    sign = row.text("max")[:1]
    if (
        not _MIXED_SECTION.search(normalised_text(part.name))
        or row.text("type")
        or sign in {*"-−–"}
    ):
        return part.type
    asks = f"Dòng {row.number} «{printable_excerpt(name)}» là điểm thưởng hay điểm trừ?"
    fault = _row_fault(row, "chưa rõ cộng hay trừ")
    candidates = {"thuong": "điểm thưởng", "tru": "điểm trừ"}
    is_penalty = sign != "+" and choose(row.table, fault, asks, candidates) == "tru"
    return "penalty" if is_penalty else "bonus"


class _Sums(NamedTuple):
    """The sums of maxima that an office may print. `base` has neither bonuses nor penalties."""

    with_bonuses: Decimal
    base: Decimal
    all_rows: Decimal


def _sums(rows: Sequence[ReadCriterion]) -> _Sums:
    def sum_without(*types: str) -> Decimal:
        return sum((parse_figure(row.max) or _ZERO for row in rows if row.type not in types), _ZERO)

    return _Sums(sum_without("penalty"), sum_without("bonus", "penalty"), sum_without())


class _PrintedSum(NamedTuple):
    """A row that sums up `terms`. It may have any `accepted` value; the first is the usual one."""

    row: RowReading
    label: str
    accepted: tuple[Decimal, ...]
    terms: Sequence[ReadCriterion]
    is_total: bool


def _printed_sums(
    rows: Mapping[str, ReadCriterion], totals: Sequence[tuple[RowReading, str]]
) -> Iterator[_PrintedSum]:
    """Yield each group's maximum, then each total, which may also sum up a group that it ends."""
    children_of: dict[str, list[ReadCriterion]] = {}
    for entry in rows.values():
        children_of.setdefault(entry.parent, []).append(entry)
    sums = {code: _sums(children) for code, children in children_of.items()}
    for code, group in rows.items():
        if code in children_of:
            with_bonuses, base, all_rows = sums[code]
            accepted_sums = [all_rows, base, with_bonuses, parse_figure(group.cap) or with_bonuses]
            children = children_of[code]
            yield _PrintedSum(
                group.row, f"mục {code}", tuple(accepted_sums), children, is_total=False
            )
    earning = [entry for entry in _summed_rows(rows) if entry.type != "penalty"]
    table_sums = _sums(earning)
    for row, code_above in totals:
        accepted_sums = [table_sums.with_bonuses, table_sums.base]
        for code in filter(None, sums) if code_above else ():
            if code_above.startswith(f"{code}.") or rows[code_above].parent == code:
                accepted_sums += sums[code]
        yield _PrintedSum(row, "tổng cộng", tuple(accepted_sums), earning, is_total=True)


def _check_sums(
    table: TableReading,
    rows: Mapping[str, ReadCriterion],
    totals: Sequence[tuple[RowReading, str]],
    scale: Decimal | None,
) -> None:
    """Remark on each group and total that is not the sum of its rows, and ask at the likely cell.

    `totals` pairs each total with the code of the row before it. Each check becomes an `Equation`
    of cells, whose `excess` is zero if it holds. A total can be read with or without the bonuses,
    so the likelier reading is used. The maxima must also add up to `scale`, if it is given.
    """
    earning = [entry for entry in _summed_rows(rows) if entry.type != "penalty"]
    with_bonuses, base, _ = _sums(earning)

    def term(row: RowReading) -> Summand:
        value = abs(parse_figure(row.text("max"), table.answers.decimal) or _ZERO)
        summand = Summand(row.part.sheet.name, row.number, row.part.places["max"], value, _LEAST)
        return summand._replace(most=scale) if scale else summand

    base_terms = [term(entry.row) for entry in earning if entry.type != "bonus"]
    equations: list[Equation] = []
    for row, label, accepted_sums, summed_rows, is_table_total in _printed_sums(rows, totals):
        if (in_file := parse_figure(row.text("max"), table.answers.decimal)) is None:
            continue
        says = wrong_sum_warning(row.part.sheet.name, row.number, label, in_file, accepted_sums[0])
        excess = _ZERO if abs(in_file) in accepted_sums else accepted_sums[0] - abs(in_file)
        if excess:
            table.remarks.append(says)
        readings = [Equation([term(entry.row) for entry in summed_rows], term(row), excess, says)]
        if is_table_total:
            says = wrong_sum_warning(row.part.sheet.name, row.number, label, in_file, base)
            readings.append(Equation(base_terms, term(row), base - abs(in_file), says))
        equations.append(likeliest_equation(readings, equations))
    if scale:
        agreeing = [term(row) for row, _ in totals if term(row).value in {with_bonuses, base}]
        # If the printed total matches the rows but not the scale, the whole table uses another
        # scale, so the total is the cell to ask about.
        suspects = [] if scale in {with_bonuses, base} else agreeing[:1]
        earning_terms = [term(entry.row) for entry in earning]
        readings = [
            _scale_equation(suspects or earning_terms, with_bonuses, scale),
            _scale_equation(suspects or base_terms, base, scale),
        ]
        equations.append(likeliest_equation(readings, equations))
        for entry in rows.values():  # no bonus or penalty should exceed the whole scale
            if entry.type in _KINDS and (maximum := term(entry.row)).value > scale:
                says = (
                    f"mục {entry.code} ghi {viet(maximum.value)}, lớn hơn thang điểm {viet(scale)}"
                )
                equations.append(Equation([maximum], None, maximum.value, says))
    if not table.faults:  # an unread cell or an open question may be the cause
        ask_about_sums(table, equations)


def _scale_equation(terms: Sequence[Summand], actual: Decimal, scale: Decimal) -> Equation:
    says = both(
        f"các tiêu chí cộng lại {viet(actual)} điểm, thang điểm là {viet(scale)}",
        f"The maxima add up to {actual}; they must add up to {scale}.",
    )
    return Equation(terms, None, actual - scale, says)


def _summed_rows(rows: Mapping[str, ReadCriterion]) -> list[ReadCriterion]:
    """Return the rows that make up the total: the leaves, with a capped group as one row.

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
