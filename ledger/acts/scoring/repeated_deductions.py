"""Ask the author before one reprimand may cost a unit points twice (trừ điểm hai lần).

A "cut" is a deduction of points. Say a head cuts 5 points with the reason «phê bình tại
412/UBND-VP». The ledger does not attribute that cut to the reprimand, because a reason can be
erased. If somebody then applies 412/UBND-VP, only a person can know whether it is the same
deduction. So the later cut is refused until its author answers with `other_matter`.

A cut "states" a reprimand in a dedicated field, or merely "names" it in its reason or
documents. Nothing is asked if both cuts state the reprimand.
"""

from collections.abc import Iterable, Sequence
from decimal import Decimal
from functools import partial
from typing import Annotated, NamedTuple

from ledger.acts.act import Desk
from ledger.acts.scoring.cited_numbers import documents_from_numbers
from ledger.acts.scoring.determinations import Cited
from ledger.acts.scoring.reprimand_papers import REPRIMAND_CLAUSE
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    Paper,
    ReprimandApplied,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import (
    LineMovement,
    is_early_decision,
    movements_with_restatements,
)
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.fields import Called
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.values import DocumentRef, fold_accents, viet_day
from ledger.ledger import Ledger
from ledger.projections.reprimand_citations import cites

OTHER_MATTER = "other_matter"
OtherMatter = Annotated[
    bool,
    Called("Là việc khác", "Lần trừ điểm này không trùng với lần trừ trước nêu cùng văn bản."),
]
_DOCUMENT_NUMBER = re.compile(r"(?<![\d/])0*(\d+)(?!\d|[/.-]\d\d?\b)")
"""Digits that may be a document's number, and are not part of a date."""
_CALLED_BY_NUMBER = re.compile(
    r"\b(?:van ban|cong van|thong bao|phe binh|nhac nho|cv|vb|tb|letter|document|reprimand"
    r"|reminder)\.? ?(?:so|no|number)?[.:#]? ?0*(\d+)\b(?! ?/|[.,-]\w| (?:diem|lan|point))"
)


class PointCut(NamedTuple):
    """A change of one criterion from `before` to `after`, and what its author gave as grounds.

    `reprimand_keys` identify the reprimands that it applies, as (batch stream, code in the batch).
    `before` is None for the criterion's first points, `after` if the cut is given as an amount.
    """

    criterion: str
    before: Decimal | None
    after: Decimal | None
    reason: str | None = None
    documents: Sequence[DocumentRef | None] = ()
    cited_numbers: str | None = None
    reprimand_keys: Sequence[Paper] = ()

    def lowers(self, card: Scorecard) -> bool:
        """Return whether this is an amount, a fall, or a first score below own or full points."""
        before, leaf = self.before, card.leaves.get(self.criterion)
        if before is None and leaf:
            before = card.own.get(self.criterion, leaf.full_points)
        return self.after is None or (before is not None and self.after < before)

    def mentions(self, reprimand: DocumentRef) -> bool:
        """Return whether its documents or its reason name a reprimand.

        >>> letter = DocumentRef(printed="Công văn số 412/UBND-VP")
        >>> reasons = "Theo 412/ubnd-vp", "See letter no. 412", "Còn 412 điểm", "Theo 412/BC-UBND"
        >>> [PointCut("I", None, None, reason).mentions(letter) for reason in reasons]
        [True, True, False, False]
        """
        if any(cites(document, reprimand) for document in self.documents if document):
            return True
        reason = " ".join(fold_accents(self.reason or "").split())
        title = fold_accents(reprimand.printed)
        own_number = _DOCUMENT_NUMBER.findall(reprimand.number or title)[:1]
        return (  # by the full number and symbol, by the bare number, or by the title
            (bool(self.reason) and cites(DocumentRef(printed=str(self.reason)), reprimand))
            or not {*own_number}.isdisjoint(_CALLED_BY_NUMBER.findall(reason))
            or (not title.isdecimal() and f" {_words(title)} " in f" {_words(reason)} ")
        )

    @property
    def states_reprimands(self) -> bool:
        """Whether its author has said for which reprimands it is."""
        return bool(self.reprimand_keys or self.cited_numbers)

    @property
    def has_number(self) -> bool:
        """Whether its grounds may have the number of a document."""
        titles = (f"{d.number or ''}{d.printed}{d.subject or ''}" for d in self.documents if d)
        return self.states_reprimands or bool(
            _DOCUMENT_NUMBER.search(" ".join([self.reason or "", *titles]))
        )

    def may_be_for(self, place: Paper, reprimand: DocumentRef) -> bool:
        """Return whether the cut states this reprimand, or states none but names it."""
        if not self.states_reprimands:
            return self.mentions(reprimand)
        return place in self.reprimand_keys or any(
            cites(document, reprimand) for document in documents_from_numbers(self.cited_numbers)
        )

    def is_undone_by(self, rise: LineMovement) -> bool:
        """Return whether a rise gives back all its points."""
        is_back = self.before is not None and rise.after >= self.before
        return rise.criterion == self.criterion and is_back


def _words(text: str) -> str:
    return " ".join(re.findall(r"\w+", text))


def cited_reprimand_keys(season: str, citations: Iterable[Cited]) -> list[Paper]:
    """Return the batch keys of the reprimands that a request applies."""
    return [
        (
            ReprimandBatch.stream_id(citation.batch_season or season, citation.batch),
            citation.document,
        )
        for citation in citations
    ]


def asks_other_matter(error: LedgerError) -> bool:
    """Return whether a refusal waits for the answer `other_matter`."""
    return any(OTHER_MATTER in fault.path for fault in error.errors)


def refuse_repeated_deductions(desk: Desk, card: Scorecard, cuts: Iterable[PointCut]) -> None:
    """Raise Refused if a cut may repeat a deduction on the card; replays are not checked."""
    if not desk.replays and (question := repeated_deduction_refusal(desk.ledger, card, cuts)):
        raise question


def repeated_deduction_refusal(
    ledger: Ledger, card: Scorecard, cuts: Iterable[PointCut]
) -> Refused | None:
    """Return the refusal that asks about the first cut that may repeat another; None if none."""
    # There is no earlier cut unless a reviewer, a meeting or the council has set points.
    if not (card.moved or card.settled or card.determined):
        return None
    unit = card.unit
    # A cut without a number can match only by title, so skip it unless a reprimand was applied.
    new_cuts = [cut for cut in cuts if (cut.has_number or card.reprimands) and cut.lowers(card)]
    batches = ledger.states(ReprimandBatch).values() if new_cuts else ()
    matches: list[tuple[PointCut, Paper, DocumentRef]] = []
    for batch in batches:
        for code, entry in batch.documents.items():
            if unit in entry.units:
                place, reprimand = (batch.stream, code), entry.document
                matches += [
                    (new, place, reprimand) for new in new_cuts if new.may_be_for(place, reprimand)
                ]
    for event, old in _recorded_cuts(ledger, card) if matches else ():
        for new, place, reprimand in matches:
            if not (old.states_reprimands and new.states_reprimands) and old.may_be_for(
                place, reprimand
            ):
                return _question(unit, event, old.criterion, reprimand.printed)
    return None


def _recorded_cuts(ledger: Ledger, card: Scorecard) -> list[tuple[AnyRecorded, PointCut]]:
    """Return a card's cuts with their reasons, except those that were given back or discarded."""
    with_reasons = {event.position: event for event in ledger.journal.history(card.stream)}
    cuts: list[tuple[AnyRecorded, PointCut]] = []
    for recorded in (with_reasons.get(event.position, event) for event in card.past):
        if isinstance(recorded.facts, SelfScoreSubmitted):
            # A new self-score discards all cuts but those that the council decided in advance.
            cuts = [(old, cut) for old, cut in cuts if is_early_decision(old.facts)]
        for line, restates in movements_with_restatements(recorded.facts):
            if line.before is not None and line.after > line.before:
                cuts = [(old, cut) for old, cut in cuts if not cut.is_undone_by(line)]
            elif not restates and (cut := _as_cut(recorded.facts, line)):
                is_deduction = cut.reprimand_keys or cut.lowers(card)
                if is_deduction:
                    cuts.append((recorded, cut))
    return cuts


def _as_cut(event: Event, line: LineMovement) -> PointCut | None:
    cut = partial(PointCut, line.criterion, line.before, line.after)
    match event:
        case ReprimandApplied():
            return cut(reprimand_keys=[(event.reprimand, event.reprimand_code)])
        case CriterionScored() | CriterionAdjusted():
            numbers = (
                document.printed
                for document in event.documents
                if [document] == documents_from_numbers(document.printed)
            )
            return cut(event.reason, event.documents, "; ".join(numbers))
        case CouncilScoreDetermined():
            places = [(paper.batch, paper.code) for paper in event.reprimands]
            return cut(event.reason, [event.document], "; ".join(event.cited_numbers or ()), places)
    return None


def _question(unit: str, earlier: AnyRecorded, criterion: str, reprimand: str) -> Refused:
    says = both(
        f"ngày {viet_day(earlier.on)} {unit} đã bị trừ điểm ở {criterion}, cũng nêu {reprimand}. "
        "Lần này có phải cùng việc đó không? Nếu phải thì đừng trừ nữa; nếu không, hãy đánh dấu "
        "«Là việc khác»",
        f"On {earlier.on}, {unit} lost points on {criterion} by a cut that names {reprimand} too. "
        "Is this the same deduction? If so, leave it out. If it is another matter, set "
        "other_matter; in a flat table, write no in the column reprimand of the row that is not "
        "for this reprimand.",
    )
    return Refused(says, under=REPRIMAND_CLAUSE, field=OTHER_MATTER)
