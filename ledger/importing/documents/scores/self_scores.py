"""Fill in a command's web form from a table of self-scores: one unit's, or a whole cluster's.

Nothing is recorded here; the user gets the filled form and a preview. Fields are (name, text) pairs
with dotted names, such as `lines.3.points`. A card is one unit's scores in the file, a leaf is a
criterion, a figure is its points, and a paper is a source document. `choices` knows what the user
may enter, and the scores that were already submitted («sent»). A `plan` handles a file that was
imported before: `compare` adds the differences to it, and returns the units to omit from the form.

In the resulting `FilledForm`, `read` summarises the file and `doubts` has warnings. `sent` lists
differences from the ledger, and `drafted` those from what was typed in the form. `reason_in` names
the fields that take the reason for a change. `is_known` means that the ledger has it all already.
"""

from collections.abc import Iterator
from dataclasses import replace
from decimal import Decimal, InvalidOperation

from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormInput
from ledger.importing.documents.filled_form import (
    FILE_KINDS,
    UNUSABLE_CELL_MESSAGE,
    FileDifference,
    FileKind,
    FilledForm,
)
from ledger.importing.documents.plan import FilePlan
from ledger.importing.documents.resent.self_scores import compare
from ledger.importing.documents.scores.cards import (
    COLUMNS,
    FileLine,
    FileScorecard,
    line_values,
    read_cards,
)
from ledger.kernel.values import typed_points, viet, viet_day
from ledger.rulebook.leaf import Leaf
from ledger.tables.scores.self_scores import FORM_HEADINGS
from ledger.tables.table import TableReading

UNIT_ACT, CLUSTER_ACT = "scorecard.submit", "cluster.submit-scores"
_SAME = "sổ đã có đúng như vậy, không ghi lại"  # "the ledger has just this; not recorded again"
_TOO_LATE = "phiếu không còn ở bước tự chấm điểm"  # "the scorecard is past self-scoring"


def fill_unit_form(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of a unit's self-score with the lines of a file."""
    unit = choices.one_unit
    cards = read_cards(table, choices, unit)
    card = cards.pop(unit, None) or FileScorecard(choices.leaves)
    form = FilledForm(typed_fields, [*card.preview_notes()])
    if card.is_stopped:
        return replace(form, doubts=[f"chưa đưa vào phiếu: {UNUSABLE_CELL_MESSAGE}"], is_empty=True)
    for other in cards:
        form.doubts.append(
            f"bỏ qua điểm của {choices.names_of_units[other]}, không phải đơn vị này"
        )
    if plan and card.lines and compare(plan, choices, {unit: card}):
        return replace(form, is_empty=True, is_known=not table.faults)
    if not choices.is_stage_allowed(unit):
        form.doubts.append(f"{_TOO_LATE}; sổ sẽ không nhận, đơn vị chỉ còn giải trình")
    fields = _CriterionFields(typed_fields)
    sent_points = choices.self_scored
    changed_codes = []
    for code, line in card.lines.items():
        leaf = card.leaves[code]
        drafted_points = _parse_points(fields.value("lines", code, "points"))
        _put_line(fields, code, line, leaf)
        if line.figure is None or leaf.rule is not None:
            continue
        if code in sent_points and sent_points[code] != line.figure:
            changed_codes.append(code)
            form.sent.append(
                FileDifference(f"{code}. {leaf.name}", viet(sent_points[code]), viet(line.figure))
            )
        elif drafted_points not in {None, line.figure}:
            form.drafted.append(
                FileDifference(f"{code}. {leaf.name}", viet(drafted_points), viet(line.figure))
            )
    is_whole = not card.missing and all(line.figure is not None for line in card.lines.values())
    form.is_empty = not card.lines
    is_sent = bool(sent_points) and card.lines.keys() <= sent_points.keys()
    form.is_known = is_sent and is_whole and not changed_codes and not table.faults
    form.reason_in = [fields.name("notes", code, "note") for code in changed_codes]
    form.typed = fields.as_pairs
    return form


def fill_cluster_form(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of a cluster's self-scores with the lines of a file.

    Units whose self-score is the same in the ledger are left out. Several sheets are several
    papers, each with its own day, and may be of any cluster.
    """
    fields = [
        (name, value) for name, value in typed_fields if not name.startswith(("lines.", "papers."))
    ]
    form, row_count, totals = FilledForm(()), 0, []
    has_many_sheets = sum(bool(s.rows) and not s.hidden for s in table.sheets.sheets) > 1
    if has_many_sheets:
        choices.names_of_units = choices.named_in_season(
            *choices.names_of_units, *choices.names("unit")
        )
    cards = read_cards(table, choices, "")
    planned_units = compare(plan, choices, cards) if plan else ()
    for unit, card in cards.items():
        name = choices.names_of_units[unit]
        sent_points = choices.self_scores_of(unit)
        changed_codes = [c for c, line in card.lines.items() if sent_points.get(c) != line.figure]
        is_already_sent = sent_points and not changed_codes
        if unit in planned_units or is_already_sent:
            differs = plan and any(owner == unit for owner, *_ in plan.changed | plan.replaced)
            form.read.append(f"{name}: {next(card.preview_notes()) if differs else _SAME}")
            continue
        if card.is_stopped or not choices.is_stage_allowed(unit):
            reason = UNUSABLE_CELL_MESSAGE if choices.is_stage_allowed(unit) else _TOO_LATE
            form.doubts.append(f"bỏ qua {name}: {reason}")
            continue
        total, *remarks = (f"{name}: {says}" for says in card.preview_notes())
        totals.append(total)
        form.read += remarks
        form.doubts += _early_date_doubts(table, card, name)
        if has_many_sheets:
            fields += _cite_sheet(
                form, table, card, row=f"papers.{row_count}", unit=unit, name=name
            )
        form.sent += [
            FileDifference(
                f"{name}, {code}", viet(sent_points[code]), viet(card.lines[code].figure)
            )
            for code in changed_codes
            if code in sent_points
        ]
        for code, line in card.lines.items():
            row = f"lines.{row_count}"
            fields += _line_fields(row, unit, code, line, card.leaves[code])
            needs_reason = sent_points and code in changed_codes
            if line.note or needs_reason:
                fields.append((f"{row}.note", line.note))
            if needs_reason:
                form.reason_in = (*form.reason_in, f"{row}.note")
            row_count += 1
    form.typed, form.read = fields, [*totals, *form.read]
    form.is_empty = row_count == 0
    form.is_known = bool(form.read) and row_count == 0 and not form.doubts and not table.faults
    return form


def _cite_sheet(
    form: FilledForm, table: TableReading, card: FileScorecard, *, row: str, unit: str, name: str
) -> Typed:
    """Ask on which day a unit scored itself; return the fields that cite its sheet as a paper."""
    dateline = viet_day(card.day) if card.day else ""
    day = form.ask(table, f"ngay-{unit}", f"Ngày {name} tự chấm", kind="day", first=dateline)
    undated_title, _, _ = card.paper.partition(" ngày ")  # «ngày» introduces the date
    citation = f"{undated_title or 'Bảng tự chấm điểm'} của {name} ngày {day}" if day else ""
    if citation:
        form.papers[f"{row}.document"] = card.sheet
    return [(f"{row}.unit", unit), (f"{row}.sent_on", day), (f"{row}.document.printed", citation)]


def _line_fields(row: str, unit: str, code: str, line: FileLine, leaf: Leaf) -> Typed:
    """Return the fields of one row of the cluster's form: a criterion's points and evidence."""
    values = {"unit": unit, "criterion": code, **line_values(line, leaf)}
    fields = [(f"{row}.{PREFILLED_MARKER}", "unit criterion")]
    fields += [(f"{row}.{part}", value) for part, value in values.items() if value]
    for index, citation in enumerate(line.evidence):
        fields.append((f"{row}.evidence.{index}.{PREFILLED_MARKER}", ""))
        fields.append((f"{row}.evidence.{index}.printed", citation))
    return fields


def _early_date_doubts(table: TableReading, card: FileScorecard, name: str) -> Iterator[str]:
    """Yield a doubt about a dateline that seems left from an earlier year's form."""
    if card.day and card.day.year < min(table.years, default=0):
        yield f"bảng của {name} đề ngày {viet_day(card.day)}, trước năm thi đua"


class _CriterionFields:
    """The fields of a unit's form, addressed by criterion rather than by row number.

    A field is named `<rows>.<row number>.<part>`, where `rows` is the list "lines" or "notes".
    """

    def __init__(self, typed_fields: Typed) -> None:
        form = FormInput(typed_fields)
        self._values = {name: [*values] for name, values in form.typed.items()}
        self._rows = {
            (rows, form.value(f"{rows}.{index}.criterion")): index
            for rows in ("lines", "notes")
            for index in form.row_numbers(rows)
        }

    def name(self, rows: str, criterion: str, part: str) -> str:
        """Return the name of a field; a criterion without a row gets one."""
        if (rows, criterion) not in self._rows:
            indexes = (index for (list_name, _), index in self._rows.items() if list_name == rows)
            index = max(indexes, default=-1) + 1
            self._rows[rows, criterion] = index
            self._values[f"{rows}.{index}.{PREFILLED_MARKER}"] = ["criterion"]
            self._values[f"{rows}.{index}.criterion"] = [criterion]
        return f"{rows}.{self._rows[rows, criterion]}.{part}"

    def value(self, rows: str, criterion: str, part: str) -> str:
        """Return a field's text, or empty; a criterion without a row gets one."""
        return (self._values.get(self.name(rows, criterion, part)) or [""])[-1]

    def put(self, rows: str, criterion: str, part: str, value: str) -> None:
        """Fill in a field, unless there is nothing to fill in."""
        if value:
            self._values[self.name(rows, criterion, part)] = [value]

    def add_paper(self, criterion: str, citation: str) -> None:
        """Add a document to a criterion, unless it is there already."""
        prefix = f"{self.name('lines', criterion, 'evidence')}."
        evidence = {name: v for name, v in self._values.items() if name.startswith(prefix)}
        if [citation] in evidence.values():
            return
        indexes = (int(name.removeprefix(prefix).partition(".")[0]) for name in evidence)
        index = max(indexes, default=-1) + 1
        self._values[f"{prefix}{index}.{PREFILLED_MARKER}"] = [""]
        self._values[f"{prefix}{index}.printed"] = [citation]

    @property
    def as_pairs(self) -> Typed:
        """Return all fields."""
        return [(name, value) for name, values in self._values.items() for value in values]


def _put_line(fields: _CriterionFields, code: str, line: FileLine, leaf: Leaf) -> None:
    for part, value in line_values(line, leaf).items():
        fields.put("lines", code, part, value)
    for citation in line.evidence:
        fields.add_paper(code, citation)
    fields.put("notes", code, "note", line.note)


def _parse_points(text: str) -> Decimal | None:
    try:
        return Decimal(typed_points(text)) if text.strip() else None
    except InvalidOperation:
        return None


def _template_rows(choices: Choices) -> Iterator[tuple[str, str, str, Decimal]]:
    """Yield unit, code, name and maximum of each line that can still be sent."""
    units = choices.names_of_units
    for unit in [choices.one_unit] if choices.one_unit else filter(choices.is_stage_allowed, units):
        for code, leaf in choices.leaves_of(unit).items():
            yield units[unit], code, leaf.name, leaf.max


_TEMPLATE = (
    "Đơn vị",
    *(FORM_HEADINGS[c][0]
      for c in ("number", "name", "max", "points", "measured", "evidence", "note")),
)  # fmt: skip
FILE_KINDS[UNIT_ACT] = FileKind(
    UNIT_ACT,
    "điểm tự chấm của đơn vị",
    COLUMNS,
    fill_unit_form,
    _TEMPLATE,
    _template_rows,
    has_layouts=True,
    is_planned=True,
)
FILE_KINDS[CLUSTER_ACT] = FileKind(
    CLUSTER_ACT,
    "điểm tự chấm của cả cụm, khối",
    COLUMNS,
    fill_cluster_form,
    _TEMPLATE,
    _template_rows,
    has_layouts=True,
    is_planned=True,
)
