"""What every form that colleagues fill in together needs in order to merge their saves."""

from secrets import token_hex
from typing import Any

from ledger.acts.act import ACTIONS
from ledger.desk.drafts import shared
from ledger.desk.drafts.forms import Form
from ledger.ledger import Ledger


def sharing_state(ledger: Ledger, form: Form) -> dict[str, Any]:
    """Return template variables: conflicting edits, a new page id, and the last save shown."""
    offer = ACTIONS[form.act].offer
    return {
        "twice": shared.edit_conflicts(ledger, form) if form.id and form.owner else [],
        "page_id": token_hex(8) if offer.shared or offer.restates else "",
        "seen": shared.last_save_number(ledger, form) if form.id and form.owner else 0,
    }
