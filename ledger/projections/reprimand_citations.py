"""Finds the reprimand documents that a scorecard event cites (văn bản được dẫn; C.3-2, R-28).

The cluster's head and the council can apply a document by its key in a reprimand batch. A plain
citation counts too, even before the document arrives in a batch: as evidence or in a note of the
self-score, or as the basis of a score, an adjustment or a council decision. The document's number
and symbol are enough to cite it.

A note can be erased, and findings must not change then. So the numbers and amounts in a note are
stored beside it, in `noted_papers`. That field cannot be erased, and takes only official numbers.
"""

from collections.abc import Collection, Iterator, Sequence
from decimal import Decimal
from functools import lru_cache
from typing import NamedTuple

from ledger.aggregates.document_register import is_same_numbered_document
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    Paper,
    ReprimandApplied,
    ReprimandReversed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import is_self_score_restatement
from ledger.kernel import patterns as re
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.values import DocumentRef, fold_accents

_NUMBERED = re.compile(r"(?<![\w/])0*(\d+[a-z]?)(?:/\d{4})? ?[/-] ?([a-z]\w*(?:[-/&]\w+)*)")
"""A document number and symbol in unaccented text: 436/ubnd-vp, 12/2024/qd-ubnd, 88-tb/qu."""


class ScoreGround(NamedTuple):
    """A document that may cost points, with its batch keys and the positions of all withdrawals.

    If `document` is None, it is matched only by its batch keys (`places`), because document numbers
    restart every year.
    """

    document: DocumentRef | None
    places: tuple[Paper, ...] = ()
    withdrawals: tuple[int, ...] = ()


class Citation(NamedTuple):
    """An event's reference to a document, with the criterion and amount if the event states them.

    Attributes:
        applies: The event applies the document by its batch key. This counts even at zero points.
        returns: The event responds to the document's withdrawal.
        includes: The criterion's previous points may already reflect the amount.
        is_noted: The ledger read the reference from a unit's note, so readers must say so.
    """

    ground: ScoreGround
    criterion: str | None = None
    amount: Decimal | None = None
    applies: bool = False
    returns: bool = False
    includes: bool = False
    is_noted: bool = False


def citations(facts: Event, grounds: Collection[ScoreGround]) -> list[Citation]:
    """Return a scorecard event's citations of the documents in `grounds`, once per criterion."""
    refs = [*_by_batch_key(facts, grounds)]
    cited_by_key = {ref.ground for ref in refs}
    if refs and type(facts) is ReprimandApplied:  # its title may cite other documents
        return refs
    refs += _by_note(facts, grounds)
    cited_in_note = {(ref.ground, ref.criterion) for ref in refs if ref.is_noted}
    for criterion, documents in _documents(facts):
        for ground in grounds:
            if (
                not ground.document
                or ground in cited_by_key
                or (ground, criterion) in cited_in_note
            ):
                continue
            if any(cites(document, ground.document) for document in documents):
                refs.append(Citation(ground, criterion))
    return refs


def rests_on(recorded: AnyRecorded, paper: DocumentRef) -> bool:
    """Return whether a scorecard event cites the document `paper` as a basis for its points."""
    return bool(citations(recorded.facts, [ScoreGround(paper)]))


def _by_batch_key(facts: Event, grounds: Collection[ScoreGround]) -> Iterator[Citation]:
    for ground in grounds:
        match facts:
            case ReprimandApplied() as event if _batch_key(event) in ground.places:
                yield Citation(
                    ground,
                    event.criterion,
                    event.intended_deduction,
                    applies=True,
                    includes=bool(event.included),
                )
            case ReprimandReversed() as event if _batch_key(event) in ground.places:
                yield Citation(ground, event.criterion, returns=True)
            case CouncilScoreDetermined() as event:
                is_answered = not {*event.relies_on}.isdisjoint(ground.withdrawals)
                entries = [
                    entry
                    for entry in event.reprimands
                    if (entry.batch, entry.code) in ground.places
                ]
                for entry in entries:
                    yield Citation(
                        ground,
                        entry.criterion,
                        entry.amount,
                        applies=True,
                        returns=is_answered,
                        includes=True,
                    )
                if is_answered and not entries:
                    yield Citation(ground, returns=True)


def _batch_key(event: ReprimandApplied | ReprimandReversed) -> Paper:
    return event.reprimand, event.reprimand_code


def _by_note(facts: Event, grounds: Collection[ScoreGround]) -> Iterator[Citation]:
    if not (isinstance(facts, SelfScoreSubmitted) and facts.noted_papers):
        return
    self_scored = {line.criterion for line in facts.lines if line.scored_by == "SELF"}
    for paper in (paper for paper in facts.noted_papers if paper.criterion in self_scored):
        for ground in grounds:
            if ground.document and cites(DocumentRef(printed=paper.number), ground.document):
                yield Citation(ground, paper.criterion, paper.amount, is_noted=True)


def _documents(facts: Event) -> Iterator[tuple[str | None, Sequence[DocumentRef]]]:
    """Yield (criterion, documents cited for it) for a scorecard event.

    A criterion of None means that the documents apply to every criterion that the event sets.
    """
    match facts:
        case SelfScoreSubmitted(lines=lines):
            yield from (
                (line.criterion, line.evidence)
                for line in lines
                if line.evidence and line.scored_by == "SELF"
            )
        case CriterionScored() | CriterionAdjusted() if (
            facts.documents and not is_self_score_restatement(facts)
        ):
            yield facts.criterion, facts.documents
        case ReprimandApplied():
            yield facts.criterion, (facts.document,)
        case CouncilScoreDetermined():
            references = (DocumentRef(printed=number) for number in facts.cited_numbers or ())
            yield None, (facts.document, *references)


def cites(reference: DocumentRef, paper: DocumentRef) -> bool:
    """Return whether `reference` refers to the document `paper`, or mentions it in its own title.

    People often type only the printed title, so a matching number and symbol are enough, unless the
    issuer or the year differs.

    >>> paper = DocumentRef(printed="Văn bản số 436/UBND-VP phê bình", date="2024-11-28")
    >>> typed = ("CV 436/ubnd-vp", "Văn bản số 436", "QĐ 9/QĐ-HĐ, trừ điểm theo số 436/UBND-VP")
    >>> [cites(DocumentRef(printed=printed), paper) for printed in typed]
    [True, True, True]
    >>> others = ("Văn bản số 43", "Văn bản số 1436/UBND-VP", "Biên bản 436/BB", "Văn bản")
    >>> [cites(DocumentRef(printed=printed), paper) for printed in others]
    [False, False, False, False]
    """
    if (reference.file and reference.file == paper.file) or is_same_numbered_document(
        reference, paper
    ):
        return True
    own_number = _numbers(paper)[:1]
    ref_numbers = _numbers(reference) + _NUMBERED.findall(_plain(reference.subject or ""))
    if own_number and own_number[0] in ref_numbers:
        # The reference's year and issuer describe only its first number, not those it mentions.
        return own_number[0] != ref_numbers[0] or not _year_or_issuer_differs(reference, paper)
    ref_title, title = _plain(reference.printed), _plain(paper.printed)
    is_title_prefix = (
        ref_title[-1:].isdecimal()
        and not ref_numbers
        and title.startswith((f"{ref_title}/", f"{ref_title} "))
    )
    return (
        (ref_title == title or is_title_prefix)
        and not (own_number and ref_numbers)
        and not _year_or_issuer_differs(reference, paper)
    )


def _year_or_issuer_differs(first: DocumentRef, second: DocumentRef) -> bool:
    """Return whether two document references state different years or different issuers.

    Issuers match if one name is a prefix of the other, since «UBND quận» may be a shortened name.
    """
    if first.date and second.date and first.date.year != second.date.year:
        return True
    short, long = sorted((_plain(first.issuer or ""), _plain(second.issuer or "")), key=len)
    return not long.startswith(short)


def _numbers(document: DocumentRef) -> list[tuple[str, str]]:
    """Return normalised (number, symbol) pairs: the document's own, then others in its title."""
    own_number = (
        f"{document.number}/{document.symbol}" if document.number and document.symbol else ""
    )
    return _NUMBERED.findall(_plain(f"{own_number}; {document.printed}"))


@lru_cache(maxsize=4_096)
def _plain(text: str) -> str:
    return " ".join(fold_accents(text).split()).replace("uy ban nhan dan", "ubnd")
