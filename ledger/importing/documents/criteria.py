"""Fill in a table of criteria (bộ tiêu chí) from the one that a cluster has agreed on paper.

What the table does not say follows from its numbers and headings, or is asked once for all rows,
with a default. In the form, each row can still be changed.
"""

from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import Any

from ledger.aggregates.criteria import VIET_REWARDED, Criterion, LeafType
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import GIVEN
from ledger.importing.documents.filled_form import (
    KINDS,
    STOPPED,
    FileDifference,
    FileKind,
    FilledForm,
)
from ledger.importing.season_files.issued_criteria import (
    COLUMNS,
    DEFAULTS,
    ReadCriterion,
    as_issued,
    criteria_rows,
    describe_lacking,
    lacking,
    read_criteria,
    total_of,
)
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.values import typed_points, viet
from ledger.rulebook.leaf import OUTSIDE_BASE
from ledger.rulebook.tariffs import TARIFF_LINE, line_name
from ledger.tables.candidates import NO
from ledger.tables.headings import plain
from ledger.tables.table import TableReading

ACT = "criteria.issue"
_ALL, _LINE = "all_clusters", "tariff_line"
_REWARDS: Mapping[str, str] = {
    fact: f", đối chiếu với {name}" for fact, name in VIET_REWARDED.items()
}


def fill(table: TableReading, choices: Choices, typed_fields: Typed) -> FilledForm:
    """Return the form that issues a table of criteria with the rows of a file."""
    rows = read_criteria(table, criteria_rows(table), choices.rules.scale.total)
    if any(not fault.question for fault in table.faults):  # criteria are issued only as a whole
        summary, reason = f"{len(rows)} dòng", f"chưa đưa vào phiếu: {STOPPED}"
        return FilledForm(typed_fields, [summary], [reason], is_empty=True)
    form = FilledForm(typed_fields)
    _ask_for_lacking(table, choices, rows, form)
    parents = {row.parent for row in rows.values()}
    new_fields = [
        (name, value)
        for name, value in typed_fields
        if name.partition(".")[0] not in {"criteria", _ALL, _LINE}
    ]
    for index, row in enumerate(rows.values()):
        cells = row._asdict()
        del cells["row"]
        new_fields.append((f"criteria.{index}.{GIVEN}", ""))
        new_fields += _fields(f"criteria.{index}", cells)
    form.typed = new_fields
    leaves = [row for row in rows.values() if row.code not in parents]
    form.read.append(
        f"{len(rows)} dòng, trong đó {len(leaves)} tiêu chí có điểm, "
        f"cộng lại {viet(total_of(rows))} điểm"
    )
    current = {criterion.code: criterion for criterion in choices.criteria} if rows else {}
    name = line_name(choices.rules)
    if name and rows and all(row.type != "penalty" for row in rows.values()):
        options = {"co": f"Thêm dòng «{name}», trừ vào tổng điểm", NO: "Trừ ở các tiêu chí đã có"}
        first = NO if current and TARIFF_LINE not in current else "co"
        question = "Quy định có mức trừ điểm, mà bảng không có dòng điểm trừ"
        if form.ask(table, _LINE, question, options, first=first) != NO:
            new_fields.append((_LINE, "1"))
            if current and not current.pop(TARIFF_LINE, None):
                form.sent.append(FileDifference("Dòng điểm trừ", "không có", name))
    form.sent += _differences(current, as_issued(rows))
    form.reason_in = ["reason"] if current and form.sent else []
    if others := choices.clusters_lacking_criteria:
        names = ", ".join(choices.names("cluster").get(code, code) for code in others)
        label = f"Dùng cho cả {len(others)} cụm, khối khác chưa có bộ tiêu chí: {names}"
        form.offers = {_ALL: label}
    form.is_empty = not rows
    form.is_known = bool(current) and not form.sent and not table.faults
    return form


def _ask_for_lacking(
    table: TableReading, choices: Choices, rows: dict[str, ReadCriterion], form: FilledForm
) -> None:
    """Ask once for each column that some rows leave blank, and fill those rows with the answer."""
    ways = {code: name for code, name in names_of(LeafType).items() if code not in OUTSIDE_BASE}
    for column, options in (("type", ways), ("scored_by", choices.scorers)):
        if not (codes := lacking(rows, column)):
            continue
        message = describe_lacking(codes, column)
        hint = (
            f"{message[0].upper()}{message[1:]}. Chọn chung ở đây; ở phiếu còn sửa được từng dòng."
        )
        label = DEFAULTS[column][0].capitalize()
        first = getattr(rows[codes[0]], column)
        answer = form.ask(table, column, label, options, first=first, hint=hint)
        change: dict[str, Any] = {column: answer}
        rows.update({code: rows[code]._replace(**change) for code in codes})


def _fields(prefix: str, value: Any) -> Iterator[tuple[str, str]]:  # noqa: ANN401 — any JSON value
    """Flatten a nested value into form fields: pairs of a dotted name and a text."""
    if hasattr(value, "model_dump"):
        value = value.model_dump(mode="json", exclude_none=True)
    if isinstance(value, Mapping):
        for name, part in value.items():
            yield from _fields(f"{prefix}.{name}", part)
    elif isinstance(value, list | tuple):
        for index, part in enumerate(value):
            yield from _fields(f"{prefix}.{index}", part)
    elif value not in (None, ""):
        yield prefix, "1" if value is True else str(value)


def _differences(
    current: Mapping[str, Criterion], rows: Mapping[str, ReadCriterion]
) -> Iterator[FileDifference]:
    """Yield the differences between the file's criteria and the table in force."""
    if not current:
        return
    for code in dict.fromkeys((*current, *rows)):
        before = current.get(code)
        after = rows.get(code)
        old_text = f"{before.name} ({viet(before.max)})" if before else "không có"
        most = typed_points(after.max) if after else ""
        value = Decimal(most) if re.fullmatch(r"[0-9]+(\.[0-9]+)?", most) else None
        new_text = f"{after.name} ({viet(value)})" if after else "không có"
        old_text += _REWARDS.get(before.rewards or "", "") if before else ""
        new_text += _REWARDS.get(after.rewards, "") if after else ""
        if plain(old_text) != plain(new_text) or (before and before.max != value):
            yield FileDifference(code, old_text, new_text)


KINDS[ACT] = FileKind(
    ACT, "bộ tiêu chí", COLUMNS, fill, ("STT", "Nội dung", "Điểm chuẩn"), replaces_draft=True
)
