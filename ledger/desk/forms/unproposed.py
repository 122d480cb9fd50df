"""Reasons for not proposing a unit (lý do không đề nghị), on the form of many proposals.

Only proposals are recorded, so such a reason goes with the last proposal of the unit's cluster,
or else with the sheet's last.
"""

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.form_fields import Filled
from ledger.ledger import Ledger
from ledger.questions.awarding.award_register import homes
from ledger.questions.organising.directory import names_now


def with_reasons_moved(ledger: Ledger, season: str, fields: Typed) -> Typed:
    """Move each reason without an award to a proposal; change nothing if there is none."""
    form_input = Filled(fields)
    new_values: dict[str, str] = {}
    units = {f"lines.{n}.": form_input.value(f"lines.{n}.unit") for n in form_input.rows("lines")}
    proposal_rows = [row for row in units if form_input.value(f"{row}level")]
    for row, unit in units.items():
        reason = form_input.value(f"{row}reason").strip()
        if reason and proposal_rows and row not in proposal_rows:
            home = homes(ledger.reckoning(), season)
            rivals = [other for other in proposal_rows if home.get(units[other]) == home.get(unit)]
            field = f"{(rivals or proposal_rows)[-1]}reason"
            before = new_values.get(field, form_input.value(field)).strip(" .")
            further = "thêm cho " if any(units[other] == unit for other in proposal_rows) else ""
            says = f"Không đề nghị {further}{names_now(ledger).get(unit, unit)}: {reason}"
            new_values |= {field: f"{before}. {says}" if before else says, f"{row}reason": ""}
    return with_values(fields, new_values)
