"""Fill in self-scores from the tables that units keep: one unit's form, or a whole cluster's."""

from collections.abc import Iterator
from dataclasses import replace
from decimal import Decimal, InvalidOperation

from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import GIVEN, Filled
from ledger.importing.documents.filled_form import (
    KINDS,
    STOPPED,
    FileDifference,
    FileKind,
    FilledForm,
)
from ledger.importing.documents.plan import FilePlan
from ledger.importing.documents.resent.self_scores import compare
from ledger.importing.documents.scores.cards import (
    COLUMNS,
    ReadCard,
    ReadLine,
    line_values,
    read_cards,
)
from ledger.kernel.values import typed_points, viet, viet_day
from ledger.rulebook.leaf import Leaf
from ledger.tables.scores.self_scores import FORM
from ledger.tables.table import TableReading

ONE, MANY = "scorecard.submit", "cluster.submit-scores"
_SAME = "sổ đã có đúng như vậy, không ghi lại"
_TOO_LATE = "phiếu không còn ở bước tự chấm điểm"


def fill_one(
    table: TableReading, choices: Choices, typed_fields: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of a unit's self-score with the lines of a file."""
    unit = choices.one_unit
    cards = read_cards(table, choices, unit)
    card = cards.pop(unit, None) or ReadCard(choices.leaves)
    form = FilledForm(typed_fields, [*card.says()])
    if card.is_stopped:
        return replace(form, doubts=[f"chưa đưa vào phiếu: {STOPPED}"], is_empty=True)
    for other in cards:
        form.doubts.append(
            f"bỏ qua điểm của {choices.names_of_units[other]}, không phải đơn vị này"
        )
    if plan and card.lines and compare(plan, choices, {unit: card}):
        return replace(form, is_empty=True, is_known=not table.faults)
    if not choices.takes(unit):
        form.doubts.append(f"{_TOO_LATE}; sổ sẽ không nhận, đơn vị chỉ còn giải trình")
    fields, sent_points, changed_codes = _Fields(typed_fields), choices.self_scored, []
    for code, line in card.lines.items():
        leaf, before = card.leaves[code], _figure(fields.value("lines", code, "points"))
        _put(fields, code, line, leaf)
        if line.figure is None or leaf.rule is not None:
            continue
        if code in sent_points and sent_points[code] != line.figure:
            changed_codes.append(code)
            form.sent.append(
                FileDifference(f"{code}. {leaf.name}", viet(sent_points[code]), viet(line.figure))
            )
        elif before not in {None, line.figure}:
            form.drafted.append(
                FileDifference(f"{code}. {leaf.name}", viet(before), viet(line.figure))
            )
    is_whole = not card.missing and all(line.figure is not None for line in card.lines.values())
    form.is_empty = not card.lines
    is_sent = bool(sent_points) and card.lines.keys() <= sent_points.keys()
    form.is_known = is_sent and is_whole and not changed_codes and not table.faults
    form.reason_in = [fields.name("notes", code, "note") for code in changed_codes]
    form.typed = fields.as_pairs
    return form


def fill_many(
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
    if are_many := sum(bool(s.rows) and not s.hidden for s in table.sheets.sheets) > 1:
        choices.names_of_units = choices.named_in_season(
            *choices.names_of_units, *choices.names("unit")
        )
    cards = read_cards(table, choices, "")
    planned_units = compare(plan, choices, cards) if plan else ()
    for unit, card in cards.items():
        name = choices.names_of_units[unit]
        sent_points = choices.sent_by(unit)
        changed_codes = [c for c, line in card.lines.items() if sent_points.get(c) != line.figure]
        if unit in planned_units or (sent_points and not changed_codes):
            differs = plan and any(key[0] == unit for key in plan.changed | plan.replaced)
            form.read.append(f"{name}: {next(card.says()) if differs else _SAME}")
            continue
        if card.is_stopped or not choices.takes(unit):
            reason = STOPPED if choices.takes(unit) else _TOO_LATE
            form.doubts.append(f"bỏ qua {name}: {reason}")
            continue
        total, *remarks = (f"{name}: {says}" for says in card.says())
        totals.append(total)
        form.read += remarks
        form.doubts += _too_early(table, card, name)
        if are_many:
            dateline = viet_day(card.day) if card.day else ""
            day = form.ask(
                table, f"ngay-{unit}", f"Ngày {name} tự chấm", kind="day", first=dateline
            )
            title = card.paper.partition(" ngày ")[0] or "Bảng tự chấm điểm"
            citation = day and f"{title} của {name} ngày {day}"
            paper = {"unit": unit, "sent_on": day, "document.printed": citation}
            fields += [(f"papers.{row_count}.{part}", value) for part, value in paper.items()]
            form.papers |= {f"papers.{row_count}.document": card.sheet} if citation else {}
        form.sent += [
            FileDifference(
                f"{name}, {code}", viet(sent_points[code]), viet(card.lines[code].figure)
            )
            for code in changed_codes
            if code in sent_points
        ]
        for code, line in card.lines.items():
            row = f"lines.{row_count}"
            values = {"unit": unit, "criterion": code, **line_values(line, card.leaves[code])}
            fields += [(f"{row}.{GIVEN}", "unit criterion")]
            fields += [(f"{row}.{part}", value) for part, value in values.items() if value]
            for index, citation in enumerate(line.evidence):
                fields += [(f"{row}.evidence.{index}.{GIVEN}", "")]
                fields += [(f"{row}.evidence.{index}.printed", citation)]
            if line.note or (sent_points and code in changed_codes):
                fields += [(f"{row}.note", line.note)]
            if sent_points and code in changed_codes:
                form.reason_in = (*form.reason_in, f"{row}.note")
            row_count += 1
    form.typed, form.read = fields, [*totals, *form.read]
    form.is_empty = row_count == 0
    form.is_known = bool(form.read) and row_count == 0 and not form.doubts and not table.faults
    return form


def _too_early(table: TableReading, card: ReadCard, name: str) -> Iterator[str]:
    """Yield a doubt about a dateline that seems left from an earlier year's form."""
    if card.day and card.day.year < min(table.years, default=0):
        yield f"bảng của {name} đề ngày {viet_day(card.day)}, trước năm thi đua"


class _Fields:
    """The fields of a form whose rows are each about a criterion."""

    def __init__(self, typed_fields: Typed) -> None:
        form = Filled(typed_fields)
        self._values = {name: [*values] for name, values in form.typed.items()}
        self._rows = {
            (rows, form.value(f"{rows}.{index}.criterion")): index
            for rows in ("lines", "notes")
            for index in form.rows(rows)
        }

    def name(self, rows: str, criterion: str, part: str) -> str:
        """Return the name of a field; a criterion without a row gets one."""
        if (rows, criterion) not in self._rows:
            index = (
                max(
                    (number for (list_name, _), number in self._rows.items() if list_name == rows),
                    default=-1,
                )
                + 1
            )
            self._rows[rows, criterion] = index
            self._values[f"{rows}.{index}.{GIVEN}"] = ["criterion"]
            self._values[f"{rows}.{index}.criterion"] = [criterion]
        return f"{rows}.{self._rows[rows, criterion]}.{part}"

    def value(self, rows: str, criterion: str, part: str) -> str:
        """Return what a field has."""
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
        index = (
            max((int(name[len(prefix) :].partition(".")[0]) for name in evidence), default=-1) + 1
        )
        self._values[f"{prefix}{index}.{GIVEN}"] = [""]
        self._values[f"{prefix}{index}.printed"] = [citation]

    @property
    def as_pairs(self) -> Typed:
        """Return all fields."""
        return [(name, value) for name, values in self._values.items() for value in values]


def _put(fields: _Fields, code: str, line: ReadLine, leaf: Leaf) -> None:
    for part, value in line_values(line, leaf).items():
        fields.put("lines", code, part, value)
    for citation in line.evidence:
        fields.add_paper(code, citation)
    fields.put("notes", code, "note", line.note)


def _figure(text: str) -> Decimal | None:
    try:
        return Decimal(typed_points(text)) if text.strip() else None
    except InvalidOperation:
        return None


def _to_score(choices: Choices) -> Iterator[tuple[str, str, str, Decimal]]:
    """Yield unit, code, name and maximum of each line that can still be sent."""
    units = choices.names_of_units
    for unit in [choices.one_unit] if choices.one_unit else filter(choices.takes, units):
        for code, leaf in choices.leaves_of(unit).items():
            yield units[unit], code, leaf.name, leaf.max


_TEMPLATE = (
    "Đơn vị",
    *(FORM[c][0] for c in ("number", "name", "max", "points", "measured", "evidence", "note")),
)  # fmt: skip
KINDS[ONE] = FileKind(
    ONE,
    "điểm tự chấm của đơn vị",
    COLUMNS,
    fill_one,
    _TEMPLATE,
    _to_score,
    has_layouts=True,
    is_planned=True,
)
KINDS[MANY] = FileKind(
    MANY,
    "điểm tự chấm của cả cụm, khối",
    COLUMNS,
    fill_many,
    _TEMPLATE,
    _to_score,
    has_layouts=True,
    is_planned=True,
)
