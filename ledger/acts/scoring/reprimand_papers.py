"""Find reprimand documents, which may be in several batches (R-28).

A document in two batches (`same_paper`) is applied to a card once, and is withdrawn if either batch
withdraws it.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ledger.acts.act import Desk
from ledger.aggregates.paper import PaperRegister, fate_of
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandDocumentWithdrawn,
    places_of,
)
from ledger.aggregates.scorecard import Scorecard, Withdrawal
from ledger.aggregates.scorecard.reprimand_references import Applied
from ledger.aggregates.season import Season
from ledger.kernel.events import viet_stream
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, viet_day
from ledger.questions.scoring.reprimand_costs import batch_known
from ledger.questions.scoring.reprimand_deductions import deductions

REPRIMANDS = clause_about("reprimand.batch")


class PaperFound(NamedTuple):
    """A document with its batches, the requested one first, and the versions relied on.

    A place is a batch's stream and the code of the document in it.
    """

    document: DocumentRef
    places: tuple[tuple[str, str], ...]
    relies_on: dict[str, int]


class Withdrawn(NamedTuple):
    """A withdrawn document, the one that withdrew it, and the withdrawal in the form cards use."""

    document: DocumentRef
    withdrawn_by: DocumentRef
    withdrawal: Withdrawal
    relies_on: dict[str, int]


def paper_for(
    desk: Desk, unit: str, season: str, batch: str, code: str, *, field: str = "document"
) -> PaperFound:
    """Return a document of a batch that may change a unit's points.

    Refused: it was recalled or withdrawn anywhere, is not the district's, does not name the
    unit, or is dated in another season than the act's.
    """
    stream = ReprimandBatch.stream_id(season, batch)
    own = desk.state(ReprimandBatch, stream)
    try:
        paper = own.applicable(code, unit)
    except Refused as refused:
        named = "batch" if refused.field == "batch" else field
        raise Refused(refused.says, under=refused.under, field=named) from None
    _of_season(desk, paper.document, field)
    registers = [] if desk.replays else desk.ledger.states(PaperRegister).values()
    noted = fate_of(paper.document, (one for of in registers for one in of.noted), season)
    if noted and noted.fate == "RECALLED":
        says = f"{noted.words()} (sự kiện số {noted.position}), nên không dùng để trừ điểm"
        raise Refused(says, under=REPRIMANDS, field=field)
    others = batches_known(desk, stream)
    places = [p for p in places_of(others, paper.document) if p != (stream, code)]
    by_stream = {b.stream: b for b in others}
    if desk.replays:  # older releases took two spellings for two documents, and deducted twice
        key = paper.document.key()
        places = [
            (s, c) for s, c in places if key and by_stream[s].documents[c].document.key() == key
        ]
    for other, its_code in places:
        if at := by_stream[other].withdrawn.get(its_code):
            raise Refused(
                f"văn bản {paper.document.printed} đã thu hồi (sự kiện số {at}, "
                f"{viet_stream(other)})",
                under=REPRIMANDS,
                field=field,
            )
    relied = {s: b.version for s, b in by_stream.items() if s in {p[0] for p in places}}
    return PaperFound(paper.document, ((stream, code), *places), {**relied, stream: own.version})


def withdrawal_of(desk: Desk, position: int, field: str | None = None) -> Withdrawn:
    """Return the document that an event withdrew. Refused: the event is no valid withdrawal."""
    for event in desk.ledger.journal.chosen([position]):
        if not isinstance(facts := event.facts, ReprimandDocumentWithdrawn):
            continue
        batch = desk.state(ReprimandBatch, event.stream)
        if batch.position and batch.withdrawn.get(facts.code) == position:
            own = (event.stream, facts.code)
            others = places_of(batches_known(desk, event.stream), facts.withdrawn)
            places = (own, *(p for p in others if p != own))
            ever = (position, *(p for p in _withdrawals(desk, places) if p != position))
            relied = {event.stream: batch.version}
            return Withdrawn(facts.withdrawn, facts.document, Withdrawal(ever, places), relied)
    raise Refused(
        f"sự kiện số {position} không phải là việc thu hồi văn bản phê bình, nhắc nhở còn giá trị",
        under=REPRIMANDS,
        field=field,
    )


def with_citations(card: Scorecard, withdrawn: Sequence[Withdrawn]) -> Scorecard:
    """Return a card on which withdrawn documents count as applied where a deduction cites them.

    The card knows only what was applied by its place in a batch; those points go back as well.
    """
    cited = {
        one.withdrawal.places[0]: Applied(costs[0].position, tuple(costs[0].lowered))
        for one in withdrawn
        if not card.applied(one.withdrawal.places) and (costs := deductions(card, one.document, ()))
    }
    return card.but(reprimands={**card.reprimands, **cited})


def _withdrawals(desk: Desk, places: Sequence[tuple[str, str]]) -> list[int]:
    """Return where a document with these places was ever recorded as withdrawn."""
    histories = desk.ledger.journal.histories([stream for stream, _ in places])
    return [
        r.position
        for stream, code in places
        for r in histories[stream]
        if isinstance(r.facts, ReprimandDocumentWithdrawn) and r.facts.code == code
    ]


def batches_known(desk: Desk, *named: str) -> list[ReprimandBatch]:
    """Return every batch of the council's seasons, and those named.

    Batches entered in error are included, because points may have been changed by their documents.
    """
    journal = desk.ledger.journal
    seasons = desk.states_below(Season, Season.stream_prefix())
    here = [s.code(1) for s in seasons if s.council == desk.scope.council]
    streams = dict.fromkeys(
        [
            *named,
            *(b for season in here for b in journal.streams(ReprimandBatch.stream_prefix(season))),
        ]
    )
    return [batch_known(s, h) for s, h in journal.histories(list(streams)).items()]


def _of_season(desk: Desk, paper: DocumentRef, field: str) -> None:
    """Refuse a document whose own date is outside the season."""
    season = desk.scope.season_state
    if season is None or season.starts_on is None or season.ends_on is None or paper.date is None:
        return
    if not season.starts_on <= paper.date <= season.ends_on:
        raise Refused(
            f"văn bản {paper.printed} ngày {viet_day(paper.date)} không thuộc {season.name}",
            under=REPRIMANDS,
            field=field,
        )
