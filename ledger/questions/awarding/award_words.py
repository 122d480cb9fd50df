"""Names of awards and party ratings, for pages and the command line."""

from typing import Final

from ledger.rulebook.regulation import regulation

AWARDS: Final = {code: regulation().award_label(code) for code in regulation().rank}
"""The short names under the default regulation."""
RATINGS: Final = {
    "EXCELLENT": "Hoàn thành xuất sắc nhiệm vụ",
    "GOOD": "Hoàn thành tốt nhiệm vụ",
    "COMPLETED": "Hoàn thành nhiệm vụ",
    "NOT_COMPLETED": "Không hoàn thành nhiệm vụ",
}
