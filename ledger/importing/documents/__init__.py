"""Prefill forms from the spreadsheets that offices already use (nạp từ bảng tính).

    file -> sheets -> tables with recognised headings -> fields of the command's usual form

Nothing is recorded here: the form is then validated and submitted as if it had been typed.

Permissions, refusals and receipts therefore exist only once. An unusable cell stops its row; a
unit's scores and a table of criteria count only as a whole. Where a person overruled the reading, a
separate event says so, because the file itself may be deleted after a week.

A value that the file does not state is asked for, or assumed. The preview and the receipt name an
assumed value. If a result depends on it, the event lists its field in `assumed`, so that a default
is not taken for a fact. Assumed attendance locks the scorecards but proves no quorum. A duty that
was done on an assumed day is neither in time nor late.
"""

from ledger.importing.documents import criteria, proposals, ratings, reprimands, results
from ledger.importing.documents.filled_form import FILE_KINDS, FileDifference, FileKind, FilledForm
from ledger.importing.documents.scores import reviews, self_scores, verifications
from ledger.tables.grids import IGNORED
from ledger.tables.table import TableReading, read_sheets

__all__ = [
    "FILE_KINDS",
    "IGNORED",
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
