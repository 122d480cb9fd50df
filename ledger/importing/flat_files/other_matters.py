"""Handle «no» in the column `reprimand`: the deduction mentions a reprimand but is not for it.

The ledger guards against deducting twice for one reprimand. With «no», a row declares that
it is about another matter, and so passes that check. The answer is no part of the fact, so
the row is compared with the ledger as if the cell were empty.
"""

from collections.abc import Iterable

from ledger.acts.scoring.repeated_cuts import PointCut
from ledger.importing.flat_files.facts import Row
from ledger.kernel.values import DocumentRef, fold_marks

_NO = frozenset({"no", "khong"})


def is_no(cell: object) -> bool:
    """Return whether a cell of the column `reprimand` says that its row is for none."""
    return isinstance(cell, str) and fold_marks(cell).strip() in _NO


def is_other_matter(row: Row, rows: Iterable[Row]) -> bool:
    """Return whether the folder declares that a row is no second deduction for a reprimand.

    `rows` are the rows of the same unit. An ordinary deduction declares it with «no». For a row
    that applies a reprimand, there must be ordinary deductions up to its day that mention
    that reprimand, and all of them must say «no».
    """
    if not row.source.line:  # a fact that is only recorded again has passed this check
        return True
    if not row["reprimand"]:
        return is_no(row.source["reprimand"])
    reprimand = DocumentRef(printed=row["reprimand"])
    answers = []
    for other in rows:
        sets_points_freely = other.sets_points and not other["reprimand"]
        if sets_points_freely and other.day <= row.day and other["document"]:
            documents = [DocumentRef(printed=other["document"])]
            if PointCut("", None, None, other["reason"], documents).names(reprimand):
                answers.append(is_no(other.source["reprimand"]))
    return bool(answers) and all(answers)
