"""Names of awards, for pages and the command line."""

from typing import Final

from ledger.rulebook.regulation import regulation

AWARDS: Final = {code: regulation().award_label(code) for code in regulation().rank}
"""The short names under the default regulation."""
