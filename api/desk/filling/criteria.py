"""Fill in a table of criteria (bộ tiêu chí) from the one that a cluster has agreed on paper.

Printed tables number their rows anew in each group, and say neither what a row belongs to nor who
scores it. Both follow from the order; the form shows them, so that the head can correct them.
The maxima of groups and the printed total check the rows below them.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Any, NamedTuple

from api.desk.fields import GIVEN
from api.desk.filling.filled_form import KINDS, FileDifference, FileKind, FilledForm
from api.desk.filling.reading import OfficeRow, OfficeTable, SheetLayout
from ledger.aggregates.criteria import Criterion, LeafType
from ledger.code_names import names_of
from ledger.desk.choices import Choices
from ledger.desk.forms import Typed
from ledger.season_files.rules import a_rule, of_type
from ledger.tables import Column
from ledger.tables.candidates import at_header, choose
from ledger.tables.cells import a_choice, a_code, a_criterion, a_text, points
from ledger.tables.damage import no_value
from ledger.tables.headings import is_figure, is_total, numbered, plain
from ledger.tables.printed_sums import differs, figure
from ledger.tables.self_scores import CAP, FORM
from ledger.values import viet

ACT = "criteria.issue"
COLUMNS = (
    Column("name", a_text, headings=tuple(FORM["name"])),
    Column("max", points, headings=tuple(FORM["max"]), asked=True),
    Column("code", a_criterion, optional=True, headings=tuple(FORM["number"])),
    Column("parent", a_criterion, optional=True, headings=("Thuộc mục", "Mục cha")),
    Column(
        "type", a_choice(names=names_of(LeafType)), optional=True, headings=("Cách chấm", "Loại")
    ),
    Column("scored_by", a_code, optional=True, headings=("Người chấm", "Đơn vị chấm")),
    Column("rule", a_rule, optional=True, headings=("Cách tính",)),
    Column("cap", points, optional=True, headings=CAP),
)
_STYLES = {"I": r"[IVXL]+", "A": r"[A-Z]", "1": r"[0-9]+", "a": r"[a-zđ]"}
"""The ways to number rows, each by its first number."""
_NONE = Decimal("0.00")
_KINDS = {"diem thuong": "bonus", "diem cong": "bonus", "diem tru": "penalty"}
"""Words that begin the names of rows with points outside the others."""


class _Read(NamedTuple):
    """A row of the table, as texts for the form; `type` is empty for a heading."""

    code: str
    parent: str
    name: str
    max: str
    type: str
    scored_by: str
    rule: Any
    cap: str
    row: OfficeRow


def fill(table: OfficeTable, choices: Choices, typed: Typed) -> FilledForm:
    """Return the form that issues a table of criteria with the rows of a file."""
    table.parts = _one_table(table)
    table.name_ignored()
    rows = _rows(table)
    above = {row.parent for row in rows.values()}
    filled = [(name, value) for name, value in typed if not name.startswith("criteria.")]
    for n, row in enumerate(rows.values()):
        leaf = row.code not in above
        given = row._asdict() | ({} if leaf else {"type": "", "scored_by": "", "rule": None})
        del given["row"]
        filled.append((f"criteria.{n}.{GIVEN}", ""))
        filled += _fields(f"criteria.{n}", given)
    form = FilledForm(filled)
    leaves = [row for row in rows.values() if row.code not in above]
    form.read.append(
        f"{len(rows)} dòng, trong đó {len(leaves)} tiêu chí có điểm, "
        f"cộng lại {viet(_sums(_counting(rows))[0])} điểm"
    )
    if not any(row.text("type") for part in table.parts for row in table.rows(part)):
        form.read.append("tệp không ghi cách chấm và người chấm; hãy xem lại ở phiếu")
    now = {criterion.code: criterion for criterion in choices.criteria} if rows else {}
    form.sent = [*_differences(now, rows)]
    form.reason_in = ["reason"] if now and form.sent else []
    form.is_empty = not rows
    form.is_known = bool(now) and not form.sent and not table.faults
    return form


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


def _rows(table: OfficeTable) -> dict[str, _Read]:
    """Return the criteria by their codes; every other row is a check, an error or left out."""
    rows: dict[str, _Read] = {}
    totals: list[tuple[OfficeRow, str]] = []
    numbering, last = _Numbering(), ""
    for row in (row for part in table.parts for row in table.rows(part)):
        name, number, most = row.text("name"), numbered(row.text("code")), row.text("max")
        has_points = is_figure(most) or no_value(most)
        if is_total(name or number) and is_figure(most):
            totals.append((row, last))
        elif is_total(name or number):
            table.leave_out(row, "dòng tổng không có số để đối chiếu")
        elif not has_points and not (name and number and " " not in number):
            table.leave_out(row, "không có số mục và điểm tối đa")
        elif not name:
            table.fault(row, "max", "có điểm nhưng không ghi tên tiêu chí")
        elif not any(map(str.isalnum, number)):
            table.fault(row, "name", "không ghi số mục", "I, I.1 hoặc 1")
        elif (code := numbering.code(number)) in rows:
            table.fault(row, "code", f"mục {code} đã có ở dòng {rows[code].row.number}")
        else:
            rows[code], last = _read(row, code, rows), code
    _compare(table, rows, totals)
    return rows


class _Numbering:
    """Makes whole codes of numbers that begin anew in each group: I, 1, a give `I.1.a`."""

    def __init__(self) -> None:
        self._open: list[tuple[str, str]] = []
        """The style and the code of the last row, and of each group above it."""

    def code(self, number: str) -> str:
        """Return the code of the next row."""
        first, dot, _ = number.partition(".")
        style = self._style(first)
        styles = [one for one, _ in self._open]
        if style in styles:
            depth = styles.index(style)
        elif style == "A" or (style == "I" and "A" not in styles):
            depth = 0
        else:
            depth = len(styles)
        if dot and not first.isdecimal() and style != "I":
            depth = 0  # written whole
        above = self._open[:depth]
        code = f"{above[-1][1]}.{number}" if above else number
        lettered = style != "A" or first == "A" or "A" in styles
        self._open = [*above, (style if lettered else "I", code[: len(code) - len(number)] + first)]
        if dot:
            self._open.append((".", code))
        return code

    def _style(self, number: str) -> str:
        return next((s for s, shape in _STYLES.items() if re.fullmatch(shape, number)), "")


def _read(row: OfficeRow, code: str, rows: Mapping[str, _Read]) -> _Read:
    """Return a row; one below «Điểm trừ» is a penalty too, and so is one with a minus."""
    name, most, cap = row.text("name"), row.value("max"), row.value("cap")
    above = code.rpartition(".")[0]
    parent = row.text("parent").rstrip(".") or (above if above in rows else "")
    kind = next((k for word, k in _KINDS.items() if plain(name).startswith(word)), "")
    if not kind and parent in rows and rows[parent].type in _KINDS.values():
        kind = rows[parent].type
    kind = row.value("type") or ("penalty" if most and most < 0 else kind or "graded")
    return _Read(
        code=code,
        parent=parent,
        name=" ".join(name.split()),
        max=row.text("max") if most is None else str(abs(most)).replace(".", ","),
        type=kind,
        scored_by=row.value("scored_by") or "SELF",
        rule=of_type(row.value("rule"), kind),
        cap="" if cap is None else str(abs(cap)).replace(".", ","),
        row=row,
    )


def _sums(rows: Sequence[_Read]) -> tuple[Decimal, ...]:
    """Return the sum of some maxima without penalties, without bonuses too, and with both."""
    return tuple(
        sum((figure(row.max) or _NONE for row in rows if row.type not in outside), _NONE)
        for outside in (("penalty",), ("bonus", "penalty"), ())
    )


def _compare(
    table: OfficeTable, rows: Mapping[str, _Read], totals: Sequence[tuple[OfficeRow, str]]
) -> None:
    """Remark on each group and total that is not the sum of its rows.

    `totals` has each with the code of the row before it, whose group it may also be the sum of.
    """
    below: dict[str, list[_Read]] = {}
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


def _counting(rows: Mapping[str, _Read]) -> list[_Read]:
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


def _fields(begins: str, value: Any) -> Iterator[tuple[str, str]]:  # noqa: ANN401 — any JSON value
    """Yield a value as the fields of a form have it."""
    if hasattr(value, "model_dump"):
        value = value.model_dump(mode="json", exclude_none=True)
    if isinstance(value, Mapping):
        for name, part in value.items():
            yield from _fields(f"{begins}.{name}", part)
    elif isinstance(value, list | tuple):
        for n, part in enumerate(value):
            yield from _fields(f"{begins}.{n}", part)
    elif value not in (None, ""):
        yield begins, "1" if value is True else str(value)


def _differences(
    now: Mapping[str, Criterion], rows: Mapping[str, _Read]
) -> Iterator[FileDifference]:
    """Yield what the file has otherwise than the table in force."""
    if not now:
        return
    for code in dict.fromkeys((*now, *rows)):
        before, after = now.get(code), rows.get(code)
        was = f"{before.name} ({viet(before.max)})" if before else "không có"
        most = after.max.replace(",", ".") if after else ""
        value = Decimal(most) if re.fullmatch(r"[0-9]+(\.[0-9]+)?", most) else None
        will = f"{after.name} ({viet(value)})" if after else "không có"
        if plain(was) != plain(will) or (before and before.max != value):
            yield FileDifference(code, was, will)


KINDS[ACT] = FileKind(ACT, "bộ tiêu chí", COLUMNS, fill)
