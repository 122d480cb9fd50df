"""Fill in a cluster's review (rà soát điểm) from its summary: the figures that differ."""

from ledger.aggregates.scorecard import OPEN_FOR_HEAD
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.kernel.values import viet
from ledger.office.desk.choices import Choices
from ledger.office.desk.form_fields import GIVEN, Filled
from ledger.office.desk.forms import Typed
from ledger.office.desk.line_names import LineNames
from ledger.office.filling.filled_form import KINDS, FileDifference, FileKind, FilledForm
from ledger.office.filling.self_scores import COLUMNS, read_cards
from ledger.tables.faults import FileFault
from ledger.tables.table import TableReading
from ledger.tables.unit_columns import REVIEWED

ACT = "cluster.adjust"


def fill(table: TableReading, choices: Choices, typed: Typed) -> FilledForm:
    """Return the shared sheet with the file's figures; a blank cell leaves its line as it is."""
    draft, form, fields = Filled(typed), FilledForm(typed), dict[str, str]()
    rows = (f"lines.{n}." for n in draft.rows("lines"))
    drafted = {(draft.value(f"{row}unit"), draft.value(f"{row}criterion")): row for row in rows}
    names, replaced = LineNames(drafted, [*choices.leaves]), []
    for unit, card in read_cards(table, choices, "", REVIEWED).items():
        name, now = choices.names_of_units[unit], choices.figures_of(unit)
        form.read.append(f"{name}: {next(card.says())}")
        differs = any(line.figure != now.get(code) for code, line in card.lines.items())
        if differs and choices.card_of(unit).stage not in OPEN_FOR_HEAD:
            says = f"không đưa điểm của {name} vào phiếu, vì chưa mở rà soát hoặc đã thống nhất"
            accepts = "mở rà soát ở trang «Rà soát điểm» rồi đọc lại, hoặc không đọc cột đó"
            table.faults.append(FileFault(table.file, 0, "", says, accepts=accepts))
            continue
        for code, line in card.lines.items():
            row, what = names(unit, code), f"{name}, {code}"
            if (before := draft.value(f"{row}points")) and before != line.points:
                form.drafted.append(FileDifference(what, before, line.points))
            if line.figure == now.get(code):
                replaced.append(row)
                continue
            form.sent.append(FileDifference(what, viet(now.get(code)), viet(line.figure)))
            given = {GIVEN: "unit criterion seen", "unit": unit, "criterion": code}
            given |= {"seen": str(now.get(code, "")), "points": line.points}
            fields |= {row + part: value for part, value in given.items()}
    kept = ((n, v) for n, v in typed if n not in fields and not n.startswith(tuple(replaced)))
    form.typed = [*kept, *fields.items()]
    form.reason_in = ["reason"] if form.sent and not draft.value("reason") else []
    form.is_empty = not (form.sent or form.drafted)
    form.is_known = bool(form.read) and form.is_empty and not table.faults
    return form


def _to_review(choices: Choices) -> Tab:
    units = {unit: choices.figures_of(unit) for unit in choices.names_of_units}
    columns = [
        TabColumn("Mục", 8),
        TabColumn("Nội dung tiêu chí", 50),
        TabColumn("Điểm tối đa", 12),
    ]
    columns += (TabColumn(choices.names_of_units[unit], 18) for unit in units)
    rows = [
        (code, leaf.name, leaf.max, *(figures.get(code) for figures in units.values()))
        for code, leaf in choices.leaves.items()
    ]
    return Tab("Rà soát", columns, rows)


KINDS[ACT] = FileKind(ACT, "điểm rà soát", COLUMNS, fill, has_layouts=True, template=_to_review)
