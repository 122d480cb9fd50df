"""Fill in the form that issues scoring criteria (bộ tiêu chí) from a cluster's agreed table.

What the table omits is inferred from its numbers and headings, or asked once for all rows, with a
default. Each row can still be changed in the form. In the `FilledForm`, `typed` holds (field, text)
pairs, `read` a summary, and `sent` the differences from the criteria in force (`is_known`: none).
"""

from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import Any

from ledger.aggregates.criteria import VIET_REWARDED, Criterion, LeafType
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import PREFILLED_MARKER
from ledger.importing.documents.filled_form import (
    FILE_KINDS,
    UNUSABLE_CELL_MESSAGE,
    FileDifference,
    FileKind,
    FilledForm,
)
from ledger.importing.season_files.printed_criteria import (
    COLUMNS,
    DEFAULTS,
    ReadCriterion,
    codes_lacking_column,
    criteria_rows,
    describe_lacking,
    read_criteria,
    sum_of_maxima,
    with_penalty_maxima,
)
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.values import typed_points, viet
from ledger.rulebook.leaf import OUTSIDE_BASE
from ledger.rulebook.tariffs import TARIFF_LINE, tariff_line_name
from ledger.tables.choice_questions import NO
from ledger.tables.headings import normalised_text
from ledger.tables.table import TableReading

ACT = "criteria.issue"
_ALL_CLUSTERS_FIELD, _TARIFF_FIELD = "all_clusters", "tariff_line"
_REWARDS: Mapping[str, str] = {
    fact: f", đối chiếu với {name}" for fact, name in VIET_REWARDED.items()
}


def fill(table: TableReading, choices: Choices, typed_fields: Typed) -> FilledForm:
    """Return the form that issues a table of criteria with the rows of a file."""
    rows = read_criteria(table, criteria_rows(table), choices.rules.scale.total)
    # Criteria are issued only as a whole, so any fault other than an open question stops the file.
    if any(not fault.question for fault in table.faults):
        summary, reason = f"{len(rows)} dòng", f"chưa đưa vào phiếu: {UNUSABLE_CELL_MESSAGE}"
        return FilledForm(typed_fields, [summary], [reason], is_empty=True)
    form = FilledForm(typed_fields)
    _ask_for_blank_columns(table, choices, rows, form)
    parents = {row.parent for row in rows.values()}
    new_fields = [
        (name, value)
        for name, value in typed_fields
        if name.partition(".")[0] not in {"criteria", _ALL_CLUSTERS_FIELD, _TARIFF_FIELD}
    ]
    for index, row in enumerate(rows.values()):
        cells = row._asdict()
        del cells["row"]
        new_fields.append((f"criteria.{index}.{PREFILLED_MARKER}", ""))
        new_fields += _fields(f"criteria.{index}", cells)
    form.typed = new_fields
    leaves = [row for row in rows.values() if row.code not in parents]
    form.read.append(
        f"{len(rows)} dòng, trong đó {len(leaves)} tiêu chí có điểm, "
        f"cộng lại {viet(sum_of_maxima(rows))} điểm"
    )
    current = {criterion.code: criterion for criterion in choices.criteria} if rows else {}
    # The regulation's standard deductions ("tariffs") can get a row, if no row is a penalty.
    tariff_name = tariff_line_name(choices.rules)
    lacks_penalty_row = bool(rows) and all(row.type != "penalty" for row in rows.values())
    if tariff_name and lacks_penalty_row and _ask_to_add_tariff(table, form, tariff_name, current):
        new_fields.append((_TARIFF_FIELD, "1"))
        # That row is not in the file, so take it out of the comparison below.
        if current and not current.pop(TARIFF_LINE, None):
            form.sent.append(FileDifference("Dòng điểm trừ", "không có", tariff_name))
    form.sent += _differences(current, with_penalty_maxima(rows))
    form.reason_in = ["reason"] if current and form.sent else []
    if others := choices.clusters_lacking_criteria:
        names = ", ".join(choices.names("cluster").get(code, code) for code in others)
        label = f"Dùng cho cả {len(others)} cụm, khối khác chưa có bộ tiêu chí: {names}"
        form.offers = {_ALL_CLUSTERS_FIELD: label}
    form.is_empty = not rows
    form.is_known = bool(current) and not form.sent and not table.faults
    return form


def _ask_to_add_tariff(
    table: TableReading, form: FilledForm, row_name: str, current: Mapping[str, Criterion]
) -> bool:
    """Ask whether to add a row for deductions; by default yes, unless `current` does without."""
    options = {"co": f"Thêm dòng «{row_name}», trừ vào tổng điểm", NO: "Trừ ở các tiêu chí đã có"}
    default = NO if current and TARIFF_LINE not in current else "co"  # «có»: yes
    question = "Quy định có mức trừ điểm, mà bảng không có dòng điểm trừ"
    return form.ask(table, _TARIFF_FIELD, question, options, first=default) != NO


def _ask_for_blank_columns(
    table: TableReading, choices: Choices, rows: dict[str, ReadCriterion], form: FilledForm
) -> None:
    """Ask once for each column that some rows leave blank, and fill those rows with the answer."""
    ways = {code: name for code, name in names_of(LeafType).items() if code not in OUTSIDE_BASE}
    for column, options in (("type", ways), ("scored_by", choices.scorers)):
        if not (codes := codes_lacking_column(rows, column)):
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
        old_text = new_text = "không có"  # "absent"
        new_max = None
        if before:
            old_text = f"{before.name} ({viet(before.max)}){_REWARDS.get(before.rewards or '', '')}"
        if after:
            max_text = typed_points(after.max)
            new_max = Decimal(max_text) if re.fullmatch(r"[0-9]+(\.[0-9]+)?", max_text) else None
            new_text = f"{after.name} ({viet(new_max)}){_REWARDS.get(after.rewards, '')}"
        is_reworded = normalised_text(old_text) != normalised_text(new_text)
        # Normalised texts lack punctuation, so the maxima are also compared as numbers.
        if is_reworded or (before and before.max != new_max):
            yield FileDifference(code, old_text, new_text)


FILE_KINDS[ACT] = FileKind(
    ACT, "bộ tiêu chí", COLUMNS, fill, ("STT", "Nội dung", "Điểm chuẩn"), replaces_draft=True
)
