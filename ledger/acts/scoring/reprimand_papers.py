"""Load reprimand documents ("papers") for the commands that deduct or restore points (R-28).

A reprimand is an official letter that criticises units and can cost them points. The office
forwards reprimands in monthly batches, and one document may be in several. A "place" (`Paper`) is
one such entry: a batch's stream and the document's code in it. An "account" tracks the points that
a document has cost on a scorecard. A document in two batches has one account, and is withdrawn for
a unit if either batch withdraws it for that unit.

`desk` is the command context; `desk.replays` means that it replaces or replays a stored command.
`relies_on` holds the versions of the streams that were read, for optimistic concurrency.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ledger.acts.act import Desk
from ledger.aggregates.document_register import PaperRegister, invalidating_entry
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandDocumentWithdrawn,
    batch_entries_of,
    batch_even_if_voided,
)
from ledger.aggregates.scorecard import Paper, Scorecard, Withdrawal
from ledger.aggregates.scorecard.reprimand_references import ReprimandApplication
from ledger.aggregates.season import Season
from ledger.kernel.bilingual import both
from ledger.kernel.events import Histories, viet_stream
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, viet_day
from ledger.projections.reprimand_account import Account, Accounts, awaiting_reversal
from ledger.questions.scoring.reprimand_states import accounts_on, listed_reprimands

REPRIMAND_CLAUSE = clause_about("reprimand.batch")


class ApplicableReprimand(NamedTuple):
    """A document that may cost a unit points, with all its places, the requested one first."""

    document: DocumentRef
    places: tuple[tuple[str, str], ...]
    relies_on: dict[str, int]


class WithdrawnReprimand(NamedTuple):
    """A withdrawn document, the document that withdrew it, and the `Withdrawal` for scorecards."""

    document: DocumentRef
    withdrawn_by: DocumentRef
    withdrawal: Withdrawal
    relies_on: dict[str, int]


def load_applicable_reprimand(
    desk: Desk, unit: str, season: str, batch: str, code: str, *, field: str = "document"
) -> ApplicableReprimand:
    """Return a document of a batch that may change a unit's points.

    Refused: it was recalled or withdrawn anywhere, is not the district's, does not name the
    unit, or is dated in another season than the act's.
    """
    stream = ReprimandBatch.stream_id(season, batch)
    requested_batch = desk.state(ReprimandBatch, stream)
    try:
        document = requested_batch.require_applicable(code, unit).document
    except Refused as refused:  # point its errors at this request's own fields
        error_field = "batch" if refused.field == "batch" else field
        refused.tell([fault._replace(path=(error_field,)) for fault in refused.errors])
        raise
    _require_in_season(desk, document, field)
    if not desk.replays:
        _require_not_recalled(desk, document, season, field)
    batches = {other.stream: other for other in load_council_batches(desk, stream)}
    requested_place = (stream, code)
    other_places = [p for p in batch_entries_of(batches.values(), document) if p != requested_place]
    if desk.replays:
        other_places = _places_with_same_key(document, other_places, batches)
    for other_stream, other_code in other_places:
        _require_not_withdrawn(document, batches[other_stream], other_code, unit, field)
    other_streams = {other_stream for other_stream, _ in other_places}
    versions = {b.stream: b.version for b in batches.values() if b.stream in other_streams}
    versions[stream] = requested_batch.version
    return ApplicableReprimand(document, (requested_place, *other_places), versions)


def _require_not_recalled(desk: Desk, document: DocumentRef, season: str, field: str) -> None:
    registers = desk.ledger.states(PaperRegister).values()
    notes = (note for register in registers for note in register.noted)
    note = invalidating_entry(document, notes, season)
    if note and note.fate == "RECALLED":
        says = both(
            f"{note.words()} (sự kiện số {note.position}), nên không dùng để trừ điểm",
            f"Because of event {note.position}, this document cannot cost points.",
        )
        raise Refused(says, under=REPRIMAND_CLAUSE, field=field)


def _places_with_same_key(
    document: DocumentRef, places: Sequence[Paper], batches: Mapping[str, ReprimandBatch]
) -> list[Paper]:
    """Return the places that state the same issuer, symbol, number and year as `document`.

    Older releases took two spellings of a reference for two documents, and deducted for both. A
    replay uses this stricter match, so that it does not refuse the second deduction.
    """
    if not (key := document.key()):
        return []
    return [
        (stream, code)
        for stream, code in places
        if batches[stream].documents[code].document.key() == key
    ]


def _require_not_withdrawn(
    document: DocumentRef, batch: ReprimandBatch, code: str, unit: str, field: str
) -> None:
    if position := batch.withdrawal_position(code, unit):
        says = both(
            f"văn bản {document.printed} đã thu hồi (sự kiện số {position}, "
            f"{viet_stream(batch.stream)})",
            f"The document {document.printed} is withdrawn (event {position}).",
        )
        raise Refused(says, under=REPRIMAND_CLAUSE, field=field)


def load_withdrawal(
    desk: Desk, position: int, field: str | None = None, unit: str | None = None
) -> WithdrawnReprimand:
    """Load the withdrawal at `position`; raise Refused unless it is a valid one covering `unit`."""
    for event in desk.ledger.journal.events_at([position]):
        if not isinstance(facts := event.facts, ReprimandDocumentWithdrawn):
            continue
        batch = desk.state(ReprimandBatch, event.stream)
        if unit and not facts.covers(unit):
            says = both(
                f"{facts.withdrawn.printed} chỉ thu hồi đối với {', '.join(facts.units)}",
                f"{facts.withdrawn.printed} was withdrawn only for {', '.join(facts.units)}.",
            )
            raise Refused(says, under=REPRIMAND_CLAUSE, field=field)
        if _is_withdrawal_valid(batch, position):
            return WithdrawnReprimand(
                document=facts.withdrawn,
                withdrawn_by=facts.document,
                withdrawal=_withdrawal_in_all_batches(desk, event.stream, facts, position, unit),
                relies_on={event.stream: batch.version},
            )
    raise Refused(
        both(
            f"sự kiện số {position} không phải là việc thu hồi văn bản phê bình, nhắc nhở còn giá "
            "trị",
            f"Event {position} is not a valid withdrawal of a reprimand.",
        ),
        under=REPRIMAND_CLAUSE,
        field=field,
    )


def _is_withdrawal_valid(batch: ReprimandBatch, position: int) -> bool:
    """Return whether neither the batch nor its withdrawal at `position` has been voided."""
    if not batch.position:
        return False
    is_for_all_units = position in batch.withdrawn.values()
    is_for_some_units = position in batch.spared.values()
    return is_for_all_units or is_for_some_units


def _withdrawal_in_all_batches(
    desk: Desk, stream: str, facts: ReprimandDocumentWithdrawn, position: int, unit: str | None
) -> Withdrawal:
    """Return all places and withdrawal events of a withdrawn document, the given ones first."""
    cited_place = (stream, facts.code)
    all_places = batch_entries_of(load_council_batches(desk, stream), facts.withdrawn)
    places = (cited_place, *(place for place in all_places if place != cited_place))
    other_positions = (p for p in _withdrawal_positions(desk, places, unit) if p != position)
    return Withdrawal((position, *other_positions), places)


def load_reprimand_accounts(desk: Desk, card: Scorecard) -> Accounts:
    """Return the accounts of the reprimands that name a card's unit."""
    unit = card.unit
    seasons = load_council_seasons(desk)
    reprimands_by_unit = listed_reprimands(_batch_histories(desk), seasons, {unit})
    return accounts_on(card, reprimands_by_unit.get(unit, ()))


def account_at(books: Accounts, places: Sequence[Paper]) -> Account:
    """Return the account of the document that is at any of `places`, or an empty account."""
    matches = (account for ground, account in books.items() if {*places} & {*ground.places})
    return next(matches, Account())


def with_accounts_applied(
    card: Scorecard,
    books: Accounts,
    *,
    withdrawn: Sequence[Withdrawal] = (),
    free: Sequence[Sequence[Paper]] = (),
) -> Scorecard:
    """Return a copy of the scorecard on which to decide a deduction or a reversal.

    The scorecard knows only the reprimands that were applied explicitly, whereas the accounts
    (`books`) also count deductions that merely cite a document. So each `withdrawn` document is
    marked as applied to the criteria whose points are to be restored. The documents at the places
    in `free` are marked as not applied.
    """
    free_places = {place for places in free for place in places}
    applications = {
        place: application
        for place, application in card.reprimands.items()
        if place not in free_places
    }
    answered_withdrawals = dict(card.answered)  # those that a reversal or the council dealt with
    for positions, places in withdrawn:
        account = account_at(books, places)
        costs_to_restore = awaiting_reversal(card, account, positions)
        if costs_to_restore:  # the withdrawal must be open for another answer
            for position in positions:
                answered_withdrawals.pop(position, None)
        if deductions := account.application:  # those of the event that counts as applying it
            criteria = tuple(entry.criterion for entry in costs_to_restore or deductions)
            application = ReprimandApplication(deductions[0].event.position, criteria)
            # Overwrite the card's applications of the document, or add one at the cited place.
            applied_places = [place for place in places if place in applications]
            applications |= dict.fromkeys(applied_places or places[:1], application)
    return card.but(reprimands=applications, answered=answered_withdrawals)


def _withdrawal_positions(desk: Desk, places: Sequence[Paper], unit: str | None) -> list[int]:
    """Return the positions of all events that withdrew the document for `unit` (None: for any)."""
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


def load_council_batches(desk: Desk, *extra_streams: str) -> list[ReprimandBatch]:
    """Return every batch of the council's seasons, and those named.

    Batches entered in error are included, because points may have been changed by their documents.
    """
    return [
        batch_even_if_voided(stream, history)
        for stream, history in _batch_histories(desk, *extra_streams).items()
    ]


def load_council_seasons(desk: Desk) -> dict[str, Season]:
    """Return the seasons of the council, by their codes."""
    return {
        Season.part(season.stream, "season"): season
        for season in desk.states_below(Season, Season.stream_prefix())
        if season.council == desk.scope.council
    }


def _batch_histories(desk: Desk, *extra_streams: str) -> Histories:
    journal = desk.ledger.journal
    streams = (
        stream
        for code in load_council_seasons(desk)
        for stream in journal.streams(ReprimandBatch.stream_prefix(code))
    )
    return journal.histories([*dict.fromkeys([*extra_streams, *streams])])


def _require_in_season(desk: Desk, document: DocumentRef, field: str) -> None:
    """Refuse a document whose own date is outside the season."""
    season, day = desk.scope.season_state, document.date
    if season is None or season.starts_on is None or season.ends_on is None or day is None:
        return
    if not season.starts_on <= day <= season.ends_on:
        raise Refused(
            both(
                f"văn bản {document.printed} ngày {viet_day(day)} không thuộc {season.name}",
                f"The document {document.printed} is dated {day}, outside this season.",
            ),
            under=REPRIMAND_CLAUSE,
            field=field,
        )
