"""Fill in proposals for awards (đề nghị khen thưởng) from the list that goes with a letter."""

from ledger.office.desk.choices import Choices
from ledger.office.desk.form_fields import GIVEN, Filled
from ledger.office.desk.forms import Typed, with_values
from ledger.office.filling.filled_form import KINDS, FileDifference, FileKind, FilledForm
from ledger.tables.proposals import COLUMNS, proposals_in, settle_awards
from ledger.tables.table import TableReading

ACT = "award.propose-all"


def fill(table: TableReading, choices: Choices, typed: Typed) -> FilledForm:
    """Return the form of many proposals with the units in a file, without those known already."""
    settle_awards(table)
    table.name_ignored()
    names, proposed = choices.named_in_season(*choices.names("unit")), choices.proposed_levels
    form = FilledForm(typed)
    awards = choices.names("award")
    read = proposals_in(table, names, awards)
    listed = list({(one.unit, one.level): one for one in read.proposals}.values())
    if twice := [str(one.line) for one in read.proposals if one not in listed]:
        table.remarks.append(f"bỏ qua dòng {', '.join(twice)}: đề nghị này được ghi lại ở dưới")
    if any(one.in_favour is not None for one in listed):
        table.remarks.append("số phiếu trong tệp không đưa vào phiếu này")
    new = [one for one in listed if one.level not in proposed.get(one.unit, ())]
    reasons, present = [], Filled(typed)
    rows = {present.value(f"lines.{n}.unit"): n for n in present.rows("lines")}
    free = max(rows.values()) + 1
    fields: dict[str, str] = {}
    for n, one in enumerate(new):
        row = f"lines.{rows.pop(one.unit, free + n)}."
        given = {GIVEN: "unit about", "unit": one.unit, "about": "", "level": one.level}
        fields |= {f"{row}{part}": value for part, value in given.items()}
        titles = choices.rules.titles
        before = [level for level in proposed.get(one.unit, ()) if level not in titles]
        if before and one.level not in titles:
            was = ", ".join(awards.get(level, level) for level in before)
            form.sent.append(FileDifference(names[one.unit], was, awards[one.level]))
            reasons.append(f"{row}reason")
    form.typed = with_values(typed, fields)
    form.reason_in = reasons
    form.read.append(f"{len({one.unit for one in listed})} đơn vị được đề nghị khen thưởng")
    if same := len(listed) - len(new):
        form.read.append(f"{same} đơn vị sổ đã có đúng đề nghị này, không ghi lại")
    if read.left_out:
        form.read.append(f"cá nhân không ghi vào sổ này: {', '.join(read.left_out)}")
    form.is_empty = not new
    form.is_known = bool(read.proposals) and not new and not table.faults
    return form


KINDS[ACT] = FileKind(ACT, "đề nghị khen thưởng", COLUMNS, fill)
