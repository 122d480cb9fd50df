"""Fill in a table of criteria (bộ tiêu chí) from the one that a cluster has agreed on paper.

Printed tables number their rows anew in each group, and say neither what a row belongs to nor who
scores it. Both follow from the order; the form shows them, so that the head can correct them.
"""

import re
from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import Any, NamedTuple

from api.desk.fields import GIVEN
from api.desk.filling.filled_form import KINDS, FileDifference, FileKind, FilledForm
from api.desk.filling.reading import OfficeRow, OfficeTable
from ledger.aggregates.criteria import Criterion, LeafType
from ledger.code_names import names_of
from ledger.desk.choices import Choices
from ledger.desk.forms import Typed
from ledger.season_files.rules import a_rule, of_type
from ledger.tables import Column
from ledger.tables.cells import a_choice, a_code, a_criterion, a_text, points
from ledger.tables.headings import plain
from ledger.tables.score_forms import FORM
from ledger.values import viet

ACT = "criteria.issue"
COLUMNS = (
    Column("name", a_text, headings=tuple(FORM["name"])),
    Column("max", points, headings=tuple(FORM["max"])),
    Column("code", a_criterion, optional=True, headings=tuple(FORM["number"])),
    Column("parent", a_criterion, optional=True, headings=("Thuộc mục", "Mục cha")),
    Column(
        "type", a_choice(names=names_of(LeafType)), optional=True, headings=("Cách chấm", "Loại")
    ),
    Column("scored_by", a_code, optional=True, headings=("Người chấm", "Đơn vị chấm")),
    Column("rule", a_rule, optional=True, headings=("Cách tính",)),
)
_ROMAN = re.compile(r"[IVXLC]+|[A-Z]")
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


def fill(table: OfficeTable, choices: Choices, typed: Typed) -> FilledForm:
    """Return the form that issues a table of criteria with the rows of a file."""
    table.name_ignored()
    rows = {row.code: row for part in table.parts for row in _rows(table, part)}
    above = {row.parent for row in rows.values()}
    filled = [(name, value) for name, value in typed if not name.startswith("criteria.")]
    for n, row in enumerate(rows.values()):
        leaf = row.code not in above
        given = row._asdict() | ({} if leaf else {"type": "", "scored_by": "", "rule": None})
        filled.append((f"criteria.{n}.{GIVEN}", ""))
        filled += _fields(f"criteria.{n}", given)
    form = FilledForm(filled)
    leaves = [row for row in rows.values() if row.code not in above]
    form.read.append(f"{len(rows)} dòng, trong đó {len(leaves)} tiêu chí có điểm")
    if not any(row.text("type") for part in table.parts for row in table.rows(part)):
        form.read.append("tệp không ghi cách chấm và người chấm; hãy xem lại ở phiếu")
    now = {criterion.code: criterion for criterion in choices.criteria}
    form.sent = [*_differences(now, rows)]
    form.reason_in = ["reason"] if now and form.sent else []
    form.is_empty = not rows
    form.is_known = bool(now) and not form.sent and not table.faults
    return form


def _rows(table: OfficeTable, part: Any) -> Iterator[_Read]:  # noqa: ANN401 — a part of the table
    """Yield the rows that have a name and a number or a maximum."""
    group = ""
    for row in table.rows(part):
        name, number = row.text("name"), row.text("code").rstrip(".").strip()
        if not name or not (number or row.text("max")) or plain(name).startswith(("tong", "cong")):
            continue  # a total, a signature or a remark
        if not number:
            table.fault(row, "name", "không ghi số mục", "I, I.1 hoặc 1")
            continue
        code = f"{group}.{number}" if group and not _is_whole(number) else number
        if _ROMAN.fullmatch(number):
            group = number
        yield _read(row, code, name)


def _is_whole(number: str) -> bool:
    """Tell whether a number is complete: `I`, `I.1` or `III.2.a`, but not `1` or `a`."""
    first, dot, _ = number.partition(".")
    return _ROMAN.fullmatch(first) is not None or (bool(dot) and not first.isdecimal())


def _read(row: OfficeRow, code: str, name: str) -> _Read:
    most = row.value("max")
    kind = next((k for word, k in _KINDS.items() if plain(name).startswith(word)), "graded")
    kind = row.value("type") or kind
    return _Read(
        code=code,
        parent=row.text("parent").rstrip(".") or code.rpartition(".")[0],
        name=" ".join(name.split()),
        max=row.text("max") if most is None else str(abs(most)).replace(".", ","),
        type=kind,
        scored_by=row.value("scored_by") or "SELF",
        rule=of_type(row.value("rule"), kind),
    )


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
        yield begins, str(value)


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
        figure = Decimal(most) if re.fullmatch(r"[0-9]+(\.[0-9]+)?", most) else None
        will = f"{after.name} ({viet(figure)})" if after else "không có"
        if plain(was) != plain(will) or (before and before.max != figure):
            yield FileDifference(code, was, will)


KINDS[ACT] = FileKind(ACT, "bộ tiêu chí", COLUMNS, fill)
