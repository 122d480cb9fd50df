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
)
from ledger.office.filling.filled_form import KINDS, FileDifference, FileKind, FilledForm
from ledger.tables.office_tables import IGNORED, OfficeTable, read_sheets

__all__ = [
    "IGNORED",
    "KINDS",
    "FileDifference",
    "FileKind",
    "FilledForm",
    "OfficeTable",
    "criteria",
    "proposals",
    "ratings",
    "read_sheets",
    "reprimands",
    "results",
    "reviews",
    "self_scores",
]
