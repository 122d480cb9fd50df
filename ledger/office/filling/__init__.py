"""Fill forms from spreadsheets (nạp từ bảng tính) that offices keep anyway.

    file -> sheets -> tables under known headings -> fields of the act's own form

Nothing is recorded here: the form is checked and recorded like one that was typed.
"""

from ledger.office.filling import (
    criteria,
    proposals,
    ratings,
    reprimands,
    results,
    reviews,
    self_scores,
    verifications,
)
from ledger.office.filling.filled_form import KINDS, FileDifference, FileKind, FilledForm
from ledger.tables.grids import IGNORED
from ledger.tables.table import TableReading, read_sheets

__all__ = [
    "IGNORED",
    "KINDS",
    "FileDifference",
    "FileKind",
    "FilledForm",
    "TableReading",
    "criteria",
    "proposals",
    "ratings",
    "read_sheets",
    "reprimands",
    "results",
    "reviews",
    "self_scores",
    "verifications",
]
