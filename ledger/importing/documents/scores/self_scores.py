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
    table: TableReading, choices: Choices, typed: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of a unit's self-score with the lines of a file."""
    unit = choices.one_unit
    cards = read_cards(table, choices, unit)
    card = cards.pop(unit, None) or ReadCard(choices.leaves)
    form = FilledForm(typed, [*card.says()])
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
    fields, sent, changed = _Fields(typed), choices.self_scored, []
    for code, line in card.lines.items():
        leaf, before = card.leaves[code], _figure(fields.value("lines", code, "points"))
        _put(fields, code, line, leaf)
        if line.figure is None or leaf.rule is not None:
            continue
        if code in sent and sent[code] != line.figure:
            changed.append(code)
            form.sent.append(
                FileDifference(f"{code}. {leaf.name}", viet(sent[code]), viet(line.figure))
            )
        elif before not in {None, line.figure}:
            form.drafted.append(
                FileDifference(f"{code}. {leaf.name}", viet(before), viet(line.figure))
            )
    whole = not card.missing and all(line.figure is not None for line in card.lines.values())
    form.is_empty = not card.lines
    is_sent = bool(sent) and card.lines.keys() <= sent.keys()
    form.is_known = is_sent and whole and not changed and not table.faults
    form.reason_in = [fields.name("notes", code, "note") for code in changed]
    form.typed = fields.typed
    return form


def fill_many(
    table: TableReading, choices: Choices, typed: Typed, plan: FilePlan | None = None
) -> FilledForm:
    """Return the form of a cluster's self-scores with the lines of a file.

    Units whose self-score is the same in the ledger are left out. Several sheets are several
    papers, each with its own day, and may be of any cluster.
    """
    filled = [(name, value) for name, value in typed if not name.startswith(("lines.", "papers."))]
    form, n, totals = FilledForm(()), 0, []
    if are_many := sum(bool(s.rows) and not s.hidden for s in table.sheets.sheets) > 1:
        choices.names_of_units = choices.named_in_season(
            *choices.names_of_units, *choices.names("unit")
        )
    cards = read_cards(table, choices, "")
    planned = compare(plan, choices, cards) if plan else ()
    for unit, card in cards.items():
        name = choices.names_of_units[unit]
        sent = choices.sent_by(unit)
        changed = [c for c, line in card.lines.items() if sent.get(c) != line.figure]
        if unit in planned or (sent and not changed):
            differs = plan and any(key[0] == unit for key in plan.changed | plan.replaced)
            form.read.append(f"{name}: {next(card.says()) if differs else _SAME}")
            continue
        if card.is_stopped or not choices.takes(unit):
            why = STOPPED if choices.takes(unit) else _TOO_LATE
            form.doubts.append(f"bỏ qua {name}: {why}")
            continue
        total, *more = (f"{name}: {says}" for says in card.says())
        totals.append(total)
        form.read += more
        form.doubts += _too_early(table, card, name)
        if are_many:
            dated = viet_day(card.day) if card.day else ""
            day = form.ask(table, f"ngay-{unit}", f"Ngày {name} tự chấm", kind="day", first=dated)
            called = card.paper.partition(" ngày ")[0] or "Bảng tự chấm điểm"
            printed = day and f"{called} của {name} ngày {day}"
            paper = {"unit": unit, "sent_on": day, "document.printed": printed}
            filled += [(f"papers.{n}.{part}", value) for part, value in paper.items()]
            form.papers |= {f"papers.{n}.document": card.sheet} if printed else {}
        form.sent += [
            FileDifference(f"{name}, {code}", viet(sent[code]), viet(card.lines[code].figure))
            for code in changed
            if code in sent
        ]
        for code, line in card.lines.items():
            row = f"lines.{n}"
            given = {"unit": unit, "criterion": code, **line_values(line, card.leaves[code])}
            filled += [(f"{row}.{GIVEN}", "unit criterion")]
            filled += [(f"{row}.{part}", value) for part, value in given.items() if value]
            for k, printed in enumerate(line.evidence):
                filled += [(f"{row}.evidence.{k}.{GIVEN}", "")]
                filled += [(f"{row}.evidence.{k}.printed", printed)]
            if line.note or (sent and code in changed):
                filled += [(f"{row}.note", line.note)]
            if sent and code in changed:
                form.reason_in = (*form.reason_in, f"{row}.note")
            n += 1
    form.typed, form.read = filled, [*totals, *form.read]
    form.is_empty = n == 0
    form.is_known = bool(form.read) and n == 0 and not form.doubts and not table.faults
    return form


def _too_early(table: TableReading, card: ReadCard, name: str) -> Iterator[str]:
    """Yield a doubt about a dateline that seems left from an earlier year's form."""
    if card.day and card.day.year < min(table.years, default=0):
        yield f"bảng của {name} đề ngày {viet_day(card.day)}, trước năm thi đua"


class _Fields:
    """The fields of a form whose rows are each about a criterion."""

    def __init__(self, typed: Typed) -> None:
        filled = Filled(typed)
        self._values = {name: [*values] for name, values in filled.typed.items()}
        self._rows = {
            (rows, filled.value(f"{rows}.{n}.criterion")): n
            for rows in ("lines", "notes")
            for n in filled.rows(rows)
        }

    def name(self, rows: str, criterion: str, part: str) -> str:
        """Return the name of a field; a criterion without a row gets one."""
        if (rows, criterion) not in self._rows:
            n = max((n for (of, _), n in self._rows.items() if of == rows), default=-1) + 1
            self._rows[rows, criterion] = n
            self._values[f"{rows}.{n}.{GIVEN}"] = ["criterion"]
            self._values[f"{rows}.{n}.criterion"] = [criterion]
        return f"{rows}.{self._rows[rows, criterion]}.{part}"

    def value(self, rows: str, criterion: str, part: str) -> str:
        """Return what a field has."""
        return (self._values.get(self.name(rows, criterion, part)) or [""])[-1]

    def put(self, rows: str, criterion: str, part: str, value: str) -> None:
        """Fill in a field, unless there is nothing to fill in."""
        if value:
            self._values[self.name(rows, criterion, part)] = [value]

    def add_paper(self, criterion: str, printed: str) -> None:
        """Add a document to a criterion, unless it is there already."""
        begins = f"{self.name('lines', criterion, 'evidence')}."
        known = {name: v for name, v in self._values.items() if name.startswith(begins)}
        if [printed] in known.values():
            return
        n = max((int(name[len(begins) :].partition(".")[0]) for name in known), default=-1) + 1
        self._values[f"{begins}{n}.{GIVEN}"] = [""]
        self._values[f"{begins}{n}.printed"] = [printed]

    @property
    def typed(self) -> Typed:
        """Return all fields."""
        return [(name, value) for name, values in self._values.items() for value in values]


def _put(fields: _Fields, code: str, line: ReadLine, leaf: Leaf) -> None:
    for part, value in line_values(line, leaf).items():
        fields.put("lines", code, part, value)
    for printed in line.evidence:
        fields.add_paper(code, printed)
    fields.put("notes", code, "note", line.note)


def _figure(typed: str) -> Decimal | None:
    try:
        return Decimal(typed_points(typed)) if typed.strip() else None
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
