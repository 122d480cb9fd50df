"""Fill in self-scores from the tables that units keep: one unit's form, or a whole cluster's."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal, InvalidOperation

from ledger.kernel.values import viet, viet_day, with_point
from ledger.office.desk.choices import Choices
from ledger.office.desk.form_fields import GIVEN, Filled, FormField
from ledger.office.desk.forms import Typed
from ledger.office.filling.filled_form import DEFAULT, KINDS, FileDifference, FileKind, FilledForm
from ledger.rulebook.formulas import Lookup, PassFail
from ledger.rulebook.leaf import Leaf
from ledger.tables import Column, FileRow, FileTable
from ledger.tables.cells import a_text
from ledger.tables.meant_points import meant
from ledger.tables.paper_head import paper_head
from ledger.tables.printed_sums import is_doubt
from ledger.tables.score_columns import OUTSIDE
from ledger.tables.score_forms import Issued, find_self_scores
from ledger.tables.self_scores import FORM
from ledger.tables.table import TableReading
from ledger.tables.unit_columns import OWN, REPEATED

ONE, MANY = "scorecard.submit", "cluster.submit-scores"
COLUMNS = tuple(
    Column(name, a_text, optional=name != "points", headings=tuple(headings))
    for name, headings in FORM.items()
)
_NOTHING = Decimal(0)
_TOO_LATE = "phiếu không còn ở bước tự chấm điểm"


@dataclass
class ReadLine:
    """A criterion as the file has it, as texts for the form; `figure` if the points are known."""

    points: str = ""
    entered: str = ""
    """The measured value, or the code of a level."""
    evidence: tuple[str, ...] = ()
    note: str = ""
    figure: Decimal | None = None


@dataclass
class ReadCard:
    """The self-score of a unit as a file has it, by criterion."""

    leaves: Mapping[str, Leaf]
    lines: dict[str, ReadLine] = field(default_factory=dict)
    paper: str = ""
    """Kind, number and day of its sheet, if that has a number."""
    day: date | None = None
    """That of the dateline on its sheet."""

    @property
    def total(self) -> Decimal:
        """Return the sum of the points that the file has."""
        return sum((line.figure or _NOTHING for line in self.lines.values()), _NOTHING)

    def says(self) -> Iterator[str]:
        """Yield what was read of it, in words."""
        many = f"{len(self.lines)} trên {len(self.leaves)} tiêu chí"
        yield f"{many}, cộng lại {viet(self.total)} điểm"
        if missing := [code for code in self.leaves if code not in self.lines]:
            yield f"tệp không có tiêu chí {', '.join(missing)}"


def fill_one(table: TableReading, choices: Choices, typed: Typed) -> FilledForm:
    """Return the form of a unit's self-score with the lines of a file."""
    unit = choices.one_unit
    cards = read_cards(table, choices, unit)
    card = cards.pop(unit, None) or ReadCard(choices.leaves)
    form = FilledForm(typed, [*card.says()])
    for other in cards:
        form.doubts.append(
            f"bỏ qua điểm của {choices.names_of_units[other]}, không phải đơn vị này"
        )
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
    whole = len(card.lines) == len(card.leaves) and all(
        line.figure is not None for line in card.lines.values()
    )
    form.is_empty = not card.lines
    is_sent = bool(sent) and card.lines.keys() <= sent.keys()
    form.is_known = is_sent and whole and not changed and not table.faults
    form.reason_in = [fields.name("notes", code, "note") for code in changed]
    form.typed = fields.typed
    return form


def fill_many(table: TableReading, choices: Choices, typed: Typed) -> FilledForm:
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
    for unit, card in read_cards(table, choices, "").items():
        name = choices.names_of_units[unit]
        sent = choices.sent_by(unit)
        changed = [c for c, line in card.lines.items() if sent.get(c) != line.figure]
        if sent and not changed:
            form.read.append(f"{name}: sổ đã có đúng như vậy, không ghi lại")
            continue
        if not choices.takes(unit):
            form.doubts.append(f"bỏ qua {name}: {_TOO_LATE}")
            continue
        total, *more = (f"{name}: {says}" for says in card.says())
        totals.append(total)
        form.read += more
        form.doubts += _too_early(table, card, name)
        if are_many:
            key = f"{DEFAULT}ngay-{unit}"
            day = dict(table.answers.chosen).get(key) or (viet_day(card.day) if card.day else "")
            form.defaults.append(FormField(key, "day", f"Ngày {name} tự chấm", value=day))
            called = card.paper.partition(" ngày ")[0] or "Bảng tự chấm điểm"
            printed = day and f"{called} của {name} ngày {day}"
            paper = {"unit": unit, "sent_on": day, "document.printed": printed}
            filled += [(f"papers.{n}.{part}", value) for part, value in paper.items()]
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


def read_cards(
    table: TableReading, choices: Choices, unit: str, layer: str = OWN
) -> dict[str, ReadCard]:
    """Return the scores in a file by unit; a form that names no unit is that of `unit`.

    Ask for REPEATED after REVIEWED: it adds to what the preview says about the review.
    """
    found, preview = _scores(table, choices, unit, layer), table.answers.preview
    sheets = preview.sheets.values() if preview else table.sheets.sheets  # with their foot
    heads = {sheet.name: paper_head(sheet) for sheet in sheets}
    cards: dict[str, ReadCard] = {}
    first: dict[tuple[str, str], FileRow] = {}
    nobody_named = all(row["unit"] is None for row in found.rows) and not any(
        fault.column == "unit" and fault.found for fault in found.faults
    )
    for row in _rows_meant(found, choices, layer):
        if not (of := row["unit"] or (unit if nobody_named else "")):
            continue  # its cell has an error
        if of not in choices.names_of_units:
            table.faults.append(found.fault(row, "unit", "không phải đơn vị của cụm, khối", of))
            continue
        if of not in cards:
            cards[of] = ReadCard(choices.leaves_of(of))
            if head := heads.get(row.part.sheet):
                cards[of].paper, cards[of].day = head.paper, head.day
        card = cards[of]
        code = row["code"]
        if code and (other := first.setdefault((of, code), row)) is not row:
            sheet = f"trang «{other.part.sheet}», " if other.part.sheet != row.part.sheet else ""
            says = f"đơn vị đã chấm tiêu chí này ở {sheet}dòng {other.line}"
            table.faults.append(found.fault(row, "code", says, code))
            if code in card.lines and other["points"] != row["points"]:
                card.lines[code] = ReadLine()  # neither figure goes into the form
        elif code in card.leaves:
            card.lines[code] = _line(table, found, row, card.leaves[code])
        elif code:
            says = "không phải là tiêu chí chấm điểm của đơn vị này"
            table.faults.append(found.fault(row, "code", says, code))
    return cards


def _scores(table: TableReading, choices: Choices, unit: str, layer: str) -> FileTable:
    issued = Issued(
        choices.names_of_units,
        choices.criteria_of,
        choices.season,
        choices.criteria_version,
        table.years if table.missing else (),  # otherwise they were asked about
        choices.summing_of,
        layer,
    )
    answers = table.answers._replace(previewed=True)
    before = [
        (sheet.grid, sheet.grid.meanings, {**sheet.grid.roles}) for sheet in table.sheets.sheets
    ]
    found = find_self_scores(table.sheets, issued, answers)
    if unit and any(question.key == "unit" for question in found.questions):
        found = find_self_scores(table.sheets, issued, answers._replace(unit=unit))
    if layer == REPEATED:
        for grid, meanings, roles in before:
            grid.meanings, grid.roles = grid.meanings | meanings, grid.roles | roles
        found.remarks[:] = filter(is_doubt, found.remarks)
        if found.rows:  # the review has named their columns as left out
            table.remarks[:] = [s for s in table.remarks if is_doubt(s) or "bỏ qua cột" not in s]
    table.remarks += [says for says in found.remarks if says not in table.remarks]
    table.faults += [fault for fault in found.faults if fault not in table.faults]
    return found


def _rows_meant(found: FileTable, choices: Choices, layer: str) -> Iterator[FileRow]:
    """Yield the rows that say something. A blank one does so only in a whole self-score."""
    for unit, rows in found.rows_by("unit").items():
        filled = [row for row in rows if row["points"] is not None or row.broken]
        leaves = choices.leaves_of(unit) if unit and layer == REPEATED else {}
        needed = {code for code, leaf in leaves.items() if leaf.type not in OUTSIDE}
        is_whole = layer == REPEATED and needed <= {row["code"] for row in filled}
        yield from rows if layer == OWN or is_whole else filled


def _line(table: TableReading, found: FileTable, row: FileRow, leaf: Leaf) -> ReadLine:
    """Return a line; a cell that cannot be read goes into the form as it was written."""
    written = {
        fault.column: fault.found or ""
        for fault in found.faults
        if (fault.line, fault.sheet) == (row.line, row.part.sheet)
    }
    evidence = row["evidence"] or written.get("evidence", "")
    line = ReadLine(
        evidence=tuple(filter(None, map(str.strip, evidence.splitlines()))),
        note=row["note"] or written.get("note", ""),
        entered=_entered(row["measured"] or written.get("measured", ""), leaf),
    )
    if not row.reads("points"):
        line.points = written.get("points", "")
        return line
    line.figure, remark, fault = meant(row["points"], leaf)
    grid = table.answers.grid(table.file, row.part.sheet)
    grid.records(row.line, row.part.places["points"], line.figure)
    if fault := fault or _unfit(line.figure, leaf):
        figure = None if line.figure is None else viet(line.figure)
        table.faults.append(found.fault(row, "points", fault, figure))
    if remark and remark not in table.remarks:
        table.remarks.append(remark)
    line.points = "" if line.figure is None else str(line.figure).replace(".", ",")
    return line


def _unfit(points: Decimal | None, leaf: Leaf) -> str:
    """Return why the ledger will not take the points of a line; empty if it will."""
    if leaf.rule is not None:
        return ""
    if points is None:
        return "để trống"
    low, high = leaf.span()
    if low <= points <= high:
        return ""
    return f"nằm ngoài khoảng từ {viet(low)} đến {viet(high)} của tiêu chí"


def _entered(text: str, leaf: Leaf) -> str:
    """Return what was achieved, as the form takes it: a number, or the code of a level."""
    if isinstance(leaf.rule, PassFail):
        return {"đạt": "PASS", "không đạt": "FAIL"}.get(text.casefold(), text)
    return text if isinstance(leaf.rule, Lookup) else text.replace(".", ",")


def line_values(line: ReadLine, leaf: Leaf) -> dict[str, str]:
    """Return the fields of a line; where a rule computes the points, only what was achieved."""
    if leaf.rule is None:
        return {"points": line.points}
    by_key = isinstance(leaf.rule, Lookup | PassFail)
    return {"key" if by_key else "measured": line.entered}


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
        return Decimal(with_point(typed.strip())) if typed.strip() else None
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
    ONE, "điểm tự chấm của đơn vị", COLUMNS, fill_one, _TEMPLATE, _to_score, has_layouts=True
)
KINDS[MANY] = FileKind(
    MANY,
    "điểm tự chấm của cả cụm, khối",
    COLUMNS,
    fill_many,
    _TEMPLATE,
    _to_score,
    has_layouts=True,
)
