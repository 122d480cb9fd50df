"""Deductions (điểm trừ): where a reprimand has cost a scorecard points (C.3-2, R-28).

The Head and the council can apply a document by its place in a batch. But a deduction rests on it
just as well if it only cites it: as evidence for a line of the self-score, as the document of a
score, an adjustment or a decision of the council, also before any batch has brought it. Its number
and symbol are enough to cite it.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from decimal import Decimal
from functools import lru_cache
from typing import Literal, NamedTuple

from ledger.aggregates.paper import same_numbered
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    Paper,
    ReprimandApplied,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import LineMovement, lines_set
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import DocumentRef, fold_marks

DeductedBy = Literal["UNIT", "HEAD", "COUNCIL", "STANDING_BODY"]
DEDUCTED_BY: dict[DeductedBy, str] = {
    "UNIT": "đơn vị tự chấm",
    "HEAD": "cụm trưởng, khối trưởng",
    "COUNCIL": "Hội đồng",
    "STANDING_BODY": "Thường trực thẩm định",
}
name_codes(DeductedBy, DEDUCTED_BY)

_NUMBERED = re.compile(r"(?<![\w/])0*(\d+[a-z]?)(?:/\d{4})? ?[/-] ?([a-z]\w*(?:[-/&]\w+)*)")
"""A number with its symbol, in text without marks: 436/ubnd-vp, 12/2024/qd-ubnd, 88-tb/qu."""


class Deduction(NamedTuple):
    """The lines that an event set because of a document; an application may leave them equal."""

    position: int
    by: DeductedBy
    lines: tuple[LineMovement, ...]

    @property
    def lowered(self) -> dict[str, Decimal]:
        """Return the criteria that lost points, with what each had before."""
        return {m.criterion: m.before for m in self.lines if m.before is not None and _lowers(m)}


def deductions(
    card: Scorecard, document: DocumentRef | None, places: Collection[Paper]
) -> list[Deduction]:
    """Return in order what a document has done to a card since its last self-score.

    `places` are where batches have it. Without `document`, only applications by place count.
    """
    found = []
    for recorded in card.past:
        if recorded.position < card.submitted_at:
            continue
        for by, lines, documents, named in _grounded(card, recorded):
            if any(place in places for place in named):
                found.append(Deduction(recorded.position, by, lines))
                continue
            lower = tuple(filter(_lowers, lines))
            if lower and document and any(cites(cited, document) for cited in documents):
                found.append(Deduction(recorded.position, by, lower))
    return found


def rests_on(recorded: AnyRecorded, paper: DocumentRef) -> bool:
    """Tell whether a step of a card cites a document as a ground of its points."""
    grounds = _grounded(Scorecard(stream=recorded.stream), recorded)
    return any(cites(cited, paper) for _, _, documents, _ in grounds for cited in documents)


def given_back(card: Scorecard, deduction: Deduction) -> AnyRecorded | None:
    """Return the event after which the lines of a deduction had their earlier points again."""
    owed = deduction.lowered
    for recorded in card.past:
        if recorded.position > deduction.position:
            for move in lines_set(recorded.facts):
                if move.criterion in owed and move.after >= owed[move.criterion]:
                    del owed[move.criterion]
            if not owed:
                return recorded
    return None


def cites(cited: DocumentRef, paper: DocumentRef) -> bool:
    """Tell whether a reference is to a document, or names it in its own title.

    People often type no more than what is printed, so number and symbol are enough, unless the
    issuer or the year is another one.

    >>> paper = DocumentRef(printed="Văn bản số 436/UBND-VP phê bình", date="2024-11-28")
    >>> typed = ("CV 436/ubnd-vp", "Văn bản số 436", "QĐ 9/QĐ-HĐ, trừ điểm theo số 436/UBND-VP")
    >>> [cites(DocumentRef(printed=printed), paper) for printed in typed]
    [True, True, True]
    >>> others = ("Văn bản số 43", "Văn bản số 1436/UBND-VP", "Biên bản 436/BB", "Văn bản")
    >>> [cites(DocumentRef(printed=printed), paper) for printed in others]
    [False, False, False, False]
    """
    if (cited.file and cited.file == paper.file) or same_numbered(cited, paper):
        return True
    own, its = _numbers(paper)[:1], _numbers(cited) + _NUMBERED.findall(_plain(cited.subject or ""))
    if own and own[0] in its:
        return own[0] != its[0] or not _told_apart(cited, paper)
    typed, printed = _plain(cited.printed), _plain(paper.printed)
    begins = typed[-1:].isdecimal() and not its and printed.startswith((f"{typed}/", f"{typed} "))
    return (typed == printed or begins) and not (own and its) and not _told_apart(cited, paper)


def _told_apart(one: DocumentRef, other: DocumentRef) -> bool:
    """Tell whether two references name different years or issuers; «UBND quận» may go on."""
    if one.date and other.date and one.date.year != other.date.year:
        return True
    short, long = sorted((_plain(one.issuer or ""), _plain(other.issuer or "")), key=len)
    return not long.startswith(short)


def _numbers(document: DocumentRef) -> list[tuple[str, str]]:
    """Return a document's own number and symbol, then those of documents that its title names."""
    given = f"{document.number}/{document.symbol}" if document.number and document.symbol else ""
    return _NUMBERED.findall(_plain(f"{given}; {document.printed}"))


@lru_cache(maxsize=4_096)
def _plain(text: str) -> str:
    return " ".join(fold_marks(text).split()).replace("uy ban nhan dan", "ubnd")


def _lowers(move: LineMovement) -> bool:
    return move.before is not None and move.after < move.before


def _grounded(
    card: Scorecard, recorded: AnyRecorded
) -> Iterator[tuple[DeductedBy, tuple[LineMovement, ...], Sequence[DocumentRef], Sequence[Paper]]]:
    """Yield who set which lines by an event, on which documents, and for which places in batches.

    The first points of a criterion are measured against those that it has without any deduction.
    """

    def first(layer: str, criterion: str, points: Decimal) -> tuple[LineMovement, ...]:
        leaf = card.leaves.get(criterion)
        full = leaf and (Decimal("0.00") if leaf.type == "penalty" else leaf.max)
        return (LineMovement(layer, criterion, full, points),)

    match recorded.facts:
        case SelfScoreSubmitted() as e:
            for line in e.lines:
                if line.evidence and line.scored_by == "SELF":
                    moves = first(e.layer, line.criterion, line.points)
                    yield "HEAD" if e.unsent else "UNIT", moves, line.evidence, ()
        case CriterionScored() as e:
            by: DeductedBy = "HEAD" if e.scored_by == "HEAD" else "COUNCIL"
            yield by, first("REVIEW", e.criterion, e.after), e.documents, ()
        case CriterionAdjusted() as e:
            yield "HEAD", (*lines_set(e),), e.documents, ()
        case ReprimandApplied() as e:
            yield "HEAD", (*lines_set(e),), (e.document,), ((e.reprimand, e.reprimand_code),)
        case CouncilScoreDetermined() as e:
            named = [(cited.batch, cited.code) for cited in e.reprimands]
            by = "STANDING_BODY" if e.by_standing_body else "COUNCIL"
            by_number = (DocumentRef(printed=number) for number in e.cited_numbers or ())
            yield by, (*lines_set(e),), (e.document, *by_number), named
        case _:
            pass
