"""Handle «no» in the column `reprimand`: the deduction mentions a reprimand but is not for it.

A reprimand is a document that costs a unit points. In an imported table of changes to points, the
column `reprimand` names the one that a row applies. The ledger guards against deducting twice for
one reprimand, so it also checks ordinary deductions that merely mention it. With «no», such a row
declares that it is about another matter, and so passes that check. The answer is no part of the
fact, so the row is compared with the ledger as if the cell were empty; only `row.source`, the row
as the file has it, keeps the «no».
"""

from collections.abc import Iterable

from ledger.acts.scoring.repeated_deductions import PointCut
from ledger.importing.flat_files.facts import Row
from ledger.kernel.values import DocumentRef, fold_accents

_NO = frozenset({"no", "khong"})


def is_no(cell: object) -> bool:
    """Return whether a cell of the column `reprimand` says that its row is for none."""
    return isinstance(cell, str) and fold_accents(cell).strip() in _NO


def is_other_matter(row: Row, rows: Iterable[Row]) -> bool:
    """Return whether the folder declares that a row is no second deduction for a reprimand.

    `rows` are the rows of the same unit. An ordinary deduction declares it with «no». For a row
    that applies a reprimand, there must be ordinary deductions up to its day that mention
    that reprimand, and all of them must say «no».
    """
    # A row without a line number was rebuilt from a recorded fact, which has passed this check.
    if not row.source.line:
        return True
    if not row["reprimand"]:
        return is_no(row.source["reprimand"])
    reprimand = DocumentRef(printed=row["reprimand"])
    mentions = [
        other for other in rows if other.day <= row.day and _only_mentions(other, reprimand)
    ]
    return bool(mentions) and all(is_no(other.source["reprimand"]) for other in mentions)


def _only_mentions(row: Row, reprimand: DocumentRef) -> bool:
    """Return whether a row is an ordinary change of points whose grounds mention a reprimand."""
    if not row.sets_points or row["reprimand"] or not row["document"]:
        return False
    documents = [DocumentRef(printed=row["document"])]
    # `mentions` reads only the grounds, so the criterion and the points are left blank.
    change = PointCut(
        criterion="", before=None, after=None, reason=row["reason"], documents=documents
    )
    return change.mentions(reprimand)
