"""Preserve the reasons for not proposing a unit (lý do không đề nghị) on a form of many proposals.

Each row of the form (`lines.<n>.`) has a unit, the award proposed for it (`level`) and a reason.
Only proposals are recorded, so the reason in a row without an award would be lost. It is appended,
as «Không đề nghị <unit>: <reason>» (not proposed), to the reason of the last proposal in the same
cluster of units, or else of the form's last proposal.
"""

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.form_fields import FormInput
from ledger.ledger import Ledger
from ledger.questions.awarding.award_register import listing_cluster_by_unit
from ledger.questions.organising.directory import names_now


def with_reasons_moved(ledger: Ledger, season: str, fields: Typed) -> Typed:
    """Return the form's (name, value) pairs with such reasons moved; as given if no proposal."""
    form_input = FormInput(fields)
    rows = [f"lines.{number}." for number in form_input.row_numbers("lines")]
    unit_by_row = {row: form_input.value(f"{row}unit") for row in rows}
    proposals = {row: unit for row, unit in unit_by_row.items() if form_input.value(f"{row}level")}
    new_values: dict[str, str] = {}
    for row, unit in unit_by_row.items():
        reason = form_input.value(f"{row}reason").strip()
        if not reason or not proposals or row in proposals:
            continue
        target_field = f"{_receiving_row(ledger, season, unit, proposals)}reason"
        old_text = new_values.get(target_field, form_input.value(target_field)).strip(" .")
        # A unit that another row proposes is only not proposed for «anything more» (thêm).
        anything_more = "thêm cho " if unit in proposals.values() else ""
        sentence = f"Không đề nghị {anything_more}{names_now(ledger).get(unit, unit)}: {reason}"
        new_values[target_field] = f"{old_text}. {sentence}" if old_text else sentence
        new_values[f"{row}reason"] = ""
    return with_values(fields, new_values)


def _receiving_row(ledger: Ledger, season: str, unit: str, proposals: dict[str, str]) -> str:
    """Return the last row of `proposals` (unit by row) in a unit's cluster, or else the last."""
    cluster_by_unit = listing_cluster_by_unit(ledger.reckoning(), season)
    cluster = cluster_by_unit.get(unit)
    cluster_rows = [row for row in proposals if cluster_by_unit.get(proposals[row]) == cluster]
    return (cluster_rows or list(proposals))[-1]
