"""What every sheet that colleagues fill in together needs in order to merge their saves."""

from secrets import token_hex
from typing import Any

from ledger.desk.drafts import shared
from ledger.desk.drafts.forms import Form
from ledger.ledger import Ledger


def sharing_state(ledger: Ledger, form: Form) -> dict[str, Any]:
    """Return template variables: conflicting edits, a new page id, and the last save shown."""
    return {
        "twice": shared.edit_conflicts(ledger, form) if form.id else [],
        "page_id": token_hex(8),
        "seen": shared.last_save_number(ledger, form) if form.id else 0,
    }
