"""Look up reprimand documents ("papers"), each of which may be in several batches (R-28).

The office forwards reprimands in monthly batches. A "place" is a batch's stream and a
document's code in it. An "account" tracks the points that a document has cost on a scorecard.
A document in two batches (`same_paper`) has one account, and is withdrawn for a unit if
either batch withdraws it for that unit.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ledger.acts.act import Desk
from ledger.aggregates.paper import PaperRegister, fate_of
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandDocumentWithdrawn,
    batch_known,
    places_of,
)
from ledger.aggregates.scorecard import Paper, Scorecard, Withdrawal
from ledger.aggregates.scorecard.reprimand_references import Applied
from ledger.aggregates.season import Season
from ledger.kernel.bilingual import both
from ledger.kernel.events import Histories, viet_stream
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, viet_day
from ledger.projections.reprimand_account import Account, Accounts, awaiting_reversal
from ledger.questions.scoring.reprimand_states import accounts_on, listed_papers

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
    batch_state = desk.state(ReprimandBatch, stream)
    try:
        paper = batch_state.applicable(code, unit)
    except Refused as refused:
        error_field = "batch" if refused.field == "batch" else field
        refused.tell([fault._replace(path=(error_field,)) for fault in refused.errors])
        raise
    _require_in_season(desk, paper.document, field)
    registers = [] if desk.replays else desk.ledger.states(PaperRegister).values()
    note = fate_of(
        paper.document, (entry for register in registers for entry in register.noted), season
    )
    if note and note.fate == "RECALLED":
        says = both(
            f"{note.words()} (sự kiện số {note.position}), nên không dùng để trừ điểm",
            f"Because of event {note.position}, this document cannot cost points.",
        )
        raise Refused(says, under=REPRIMANDS, field=field)
    others = batches_known(desk, stream)
    places = [p for p in places_of(others, paper.document) if p != (stream, code)]
    by_stream = {other_batch.stream: other_batch for other_batch in others}
    if desk.replays:  # older releases took two spellings for two documents, and deducted twice
        key = paper.document.key()
        places = [
            (batch_stream, paper_code)
            for batch_stream, paper_code in places
            if key and by_stream[batch_stream].documents[paper_code].document.key() == key
        ]
    for other, its_code in places:
        if position := by_stream[other].withdrawal(its_code, unit):
            raise Refused(
                both(
                    f"văn bản {paper.document.printed} đã thu hồi (sự kiện số {position}, "
                    f"{viet_stream(other)})",
                    f"The document {paper.document.printed} is withdrawn (event {position}).",
                ),
                under=REPRIMANDS,
                field=field,
            )
    versions = {
        batch_stream: other_batch.version
        for batch_stream, other_batch in by_stream.items()
        if batch_stream in {p[0] for p in places}
    }
    return PaperFound(
        paper.document, ((stream, code), *places), {**versions, stream: batch_state.version}
    )


def withdrawal_of(
    desk: Desk, position: int, field: str | None = None, unit: str | None = None
) -> Withdrawn:
    """Load the withdrawal at `position`; raise Refused unless it is a valid one covering `unit`."""
    for event in desk.ledger.journal.chosen([position]):
        if not isinstance(facts := event.facts, ReprimandDocumentWithdrawn):
            continue
        batch = desk.state(ReprimandBatch, event.stream)
        if unit and not facts.covers(unit):
            says = both(
                f"{facts.withdrawn.printed} chỉ thu hồi đối với {', '.join(facts.units)}",
                f"{facts.withdrawn.printed} was withdrawn only for {', '.join(facts.units)}.",
            )
            raise Refused(says, under=REPRIMANDS, field=field)
        if batch.position and position in {*batch.withdrawn.values(), *batch.spared.values()}:
            own_place = (event.stream, facts.code)
            others = places_of(batches_known(desk, event.stream), facts.withdrawn)
            places = (own_place, *(p for p in others if p != own_place))
            positions = (position, *(p for p in _withdrawals(desk, places, unit) if p != position))
            versions = {event.stream: batch.version}
            return Withdrawn(
                facts.withdrawn, facts.document, Withdrawal(positions, places), versions
            )
    raise Refused(
        both(
            f"sự kiện số {position} không phải là việc thu hồi văn bản phê bình, nhắc nhở còn giá "
            "trị",
            f"Event {position} is not a valid withdrawal of a reprimand.",
        ),
        under=REPRIMANDS,
        field=field,
    )


def accounts_of(desk: Desk, card: Scorecard) -> Accounts:
    """Return the accounts of the reprimands that name a card's unit."""
    unit = card.code(2)
    seasons = seasons_known(desk)
    return accounts_on(card, listed_papers(_batches(desk), seasons, {unit}).get(unit, ()))


def account_at(books: Accounts, places: Sequence[Paper]) -> Account:
    """Return the account of the document at some places."""
    matches = (account for ground, account in books.items() if {*places} & {*ground.places})
    return next(matches, Account())


def as_accounted(
    card: Scorecard,
    books: Accounts,
    *,
    withdrawn: Sequence[Withdrawal] = (),
    free: Sequence[Sequence[Paper]] = (),
) -> Scorecard:
    """Return a copy of the scorecard whose applied reprimands reflect the accounts, to decide on.

    A `withdrawn` document counts as applied to the criteria whose points are to be restored,
    even if a deduction only cites it. The documents at the places `free` count as not applied.
    """
    free_places = {place for places in free for place in places}
    applications = {
        place: application
        for place, application in card.reprimands.items()
        if place not in free_places
    }
    answers = dict(card.answered)
    for positions, places in withdrawn:
        account = account_at(books, places)
        if due := awaiting_reversal(card, account, positions):
            answers = {
                position: answer
                for position, answer in answers.items()
                if position not in positions
            }
        if deductions := account.application:
            lines = tuple(part.criterion for part in due or deductions)
            own_places = [place for place in places if place in applications] or places[:1]
            applications |= dict.fromkeys(own_places, Applied(deductions[0].event.position, lines))
    return card.but(reprimands=applications, answered=answers)


def _withdrawals(desk: Desk, places: Sequence[Paper], unit: str | None) -> list[int]:
    """Return where a document with these places was ever recorded as withdrawn for a unit."""
    histories = desk.ledger.journal.histories([stream for stream, _ in places])
    positions = []
    for stream, code in places:
        for event in histories[stream]:
            facts = event.facts
            if not isinstance(facts, ReprimandDocumentWithdrawn) or facts.code != code:
                continue
            if unit is None or facts.covers(unit):
                positions.append(event.position)
    return positions


def batches_known(desk: Desk, *extra_streams: str) -> list[ReprimandBatch]:
    """Return every batch of the council's seasons, and those named.

    Batches entered in error are included, because points may have been changed by their documents.
    """
    return [
        batch_known(stream, history) for stream, history in _batches(desk, *extra_streams).items()
    ]


def seasons_known(desk: Desk) -> dict[str, Season]:
    """Return the seasons of the council."""
    seasons = desk.states_below(Season, Season.stream_prefix())
    return {season.code(1): season for season in seasons if season.council == desk.scope.council}


def _batches(desk: Desk, *extra_streams: str) -> Histories:
    journal = desk.ledger.journal
    streams = (
        stream
        for code in seasons_known(desk)
        for stream in journal.streams(ReprimandBatch.stream_prefix(code))
    )
    return journal.histories([*dict.fromkeys([*extra_streams, *streams])])


def _require_in_season(desk: Desk, paper: DocumentRef, field: str) -> None:
    """Refuse a document whose own date is outside the season."""
    season = desk.scope.season_state
    if season is None or season.starts_on is None or season.ends_on is None or paper.date is None:
        return
    if not season.starts_on <= paper.date <= season.ends_on:
        raise Refused(
            both(
                f"văn bản {paper.printed} ngày {viet_day(paper.date)} không thuộc {season.name}",
                f"The document {paper.printed} is dated {paper.date}, outside this season.",
            ),
            under=REPRIMANDS,
            field=field,
        )
