"""Reasons for not proposing a unit (lý do không đề nghị), on the form of many proposals.

Only proposals are recorded, so such a reason goes with the last proposal of the unit's cluster,
or else with the sheet's last.
"""

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.form_fields import Filled
from ledger.ledger import Ledger
from ledger.questions.awarding.award_register import homes
from ledger.questions.organising.directory import names_now


def with_reasons_moved(ledger: Ledger, season: str, typed: Typed) -> Typed:
    """Move each reason without an award to a proposal; change nothing if there is none."""
    filled = Filled(typed)
    moved: dict[str, str] = {}
    units = {f"lines.{n}.": filled.value(f"lines.{n}.unit") for n in filled.rows("lines")}
    proposed = [row for row in units if filled.value(f"{row}level")]
    for row, unit in units.items():
        reason = filled.value(f"{row}reason").strip()
        if reason and proposed and row not in proposed:
            home = homes(ledger.reckoning(), season)
            rivals = [one for one in proposed if home.get(units[one]) == home.get(unit)]
            field = f"{(rivals or proposed)[-1]}reason"
            before = moved.get(field, filled.value(field)).strip(" .")
            more = "thêm cho " if any(units[one] == unit for one in proposed) else ""
            says = f"Không đề nghị {more}{names_now(ledger).get(unit, unit)}: {reason}"
            moved |= {field: f"{before}. {says}" if before else says, f"{row}reason": ""}
    return with_values(typed, moved)
