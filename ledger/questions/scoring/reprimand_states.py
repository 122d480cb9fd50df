"""The state of each reprimand document for each unit that it names (R-28).

It is computed from the events of batches and scorecards only. The query on a season's reprimands
and the findings both use it.
"""

from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from typing import Literal, NamedTuple

from ledger.aggregates.paper import number_of, same_numbered
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandDocument,
    ReprimandDocumentWithdrawn,
)
from ledger.aggregates.scorecard import (
    LOCKED,
    CardStage,
    Paper,
    ResultNotified,
    Scorecard,
)
from ledger.aggregates.season import Season
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import DocumentRef, Points
from ledger.projections.versions import as_corrected
from ledger.questions.scoring.reprimand_costs import batch_known
from ledger.questions.scoring.reprimand_deductions import (
    DeductedBy,
    Deduction,
    deductions,
    given_back,
)

PaperState = Literal[
    "UNAPPLIED",
    "APPLIED",
    "WITHDRAWN_UNAPPLIED",
    "WITHDRAWN_ANSWERED",
    "WITHDRAWN_UNANSWERED",
    "NOT_DISTRICT",
    "DUPLICATE",
]
Turn = Literal["HEAD", "COUNCIL"]
"""Who has to act: the head with the deputy before the cluster's lock, the council after it."""

STATES: Mapping[PaperState, str] = {
    "UNAPPLIED": "chưa áp dụng",
    "APPLIED": "đã áp dụng",
    "WITHDRAWN_UNAPPLIED": "đã thu hồi, chưa trừ điểm",
    "WITHDRAWN_ANSWERED": "đã thu hồi, đã xử lý điểm",
    "WITHDRAWN_UNANSWERED": "đã thu hồi, chưa trả lại điểm",
    "NOT_DISTRICT": "văn bản của nơi khác, không trừ điểm",
    "DUPLICATE": "trùng với văn bản đã ghi",
}
name_codes(PaperState, STATES)
TURNS: Mapping[Turn, str] = {"HEAD": "cụm trưởng, khối trưởng", "COUNCIL": "Hội đồng"}
name_codes(Turn, TURNS)

Histories = Mapping[str, Sequence[AnyRecorded]]


@dataclass(frozen=True, kw_only=True)
class PaperPlace:
    """Where a batch brought a document."""

    season: str
    batch: str
    code: str


@dataclass(frozen=True, kw_only=True)
class LineMoved:
    """A criterion whose points a document changed, with the old and new points."""

    criterion: str
    before: Points | None = None
    after: Points


@dataclass(frozen=True, kw_only=True)
class ReprimandApplication:
    """The event by which a document moved points, and whose act it was."""

    position: int
    by: DeductedBy
    lines: tuple[LineMoved, ...]

    @property
    def lost(self) -> Decimal:
        """Return the points that it cost."""
        return sum((m.before - m.after for m in self.lines if m.before is not None), Decimal(0))


@dataclass(frozen=True, kw_only=True)
class RepeatedDeduction:
    """A deduction for a document that had cost points already, at `earlier`; all are positions.

    `given_back` is the event that took back one of the two.
    """

    position: int
    earlier: int
    given_back: int | None = None


@dataclass(frozen=True, kw_only=True)
class ReprimandView(PaperPlace):
    """A document with regard to one unit it names, where one batch brought it.

    `season` is the batch's, `belongs_to` that of the document's own date, None while there is none.
    `notified`: the unit's result was made known before the document was applied. `withdrawal` and
    `answer` are positions, the answer that of what gave points back or decided to leave them.
    `application` is the first event that applied or cited the document; `repeated` are deductions
    for it while an earlier one stood.
    """

    unit: str
    document: DocumentRef
    kind: str
    belongs_to: str | None = None
    forwarded: int
    sent_on: date | None = None
    issued_by_district: bool
    state: PaperState
    turn: Turn | None = None
    notified: bool = False
    duplicate_of: PaperPlace | None = None
    application: ReprimandApplication | None = None
    withdrawal: int | None = None
    answer: int | None = None
    repeated: tuple[RepeatedDeduction, ...] = ()


class _Standing(NamedTuple):
    """A document where a batch brought it."""

    batch: ReprimandBatch
    paper: ReprimandDocument

    @property
    def place(self) -> Paper:
        return self.batch.stream, self.paper.code

    def view(self) -> PaperPlace:
        _, season, batch = self.batch.stream.split("/", 2)
        return PaperPlace(season=season, batch=batch, code=self.paper.code)


def reprimand_states(
    batches: Histories,
    cards: Histories,
    seasons: Mapping[str, Season] | None = None,
    units: AbstractSet[str] | None = None,
) -> tuple[ReprimandView, ...]:
    """Return the state of each document of these batches, for each unit that it names.

    `batches` and `cards` are histories by stream; `seasons` say to which season a day belongs:
    without them a document belongs to its batch's. In the order of the documents' dates, then of
    batches, codes and units. With `units`, only for these.
    """
    known = seasons or {}
    papers = [
        _Standing(batch, paper)
        for batch in (ReprimandBatch.folded(s, h) for s, h in batches.items())
        for paper in batch.documents.values()
    ]
    papers.sort(key=lambda p: (p.batch.past[0].order, p.paper.code))
    wanted = [p for p in papers if units is None or not units.isdisjoint(p.paper.units)]
    by_number: dict[str, list[_Standing]] = {}
    for standing in papers:
        by_number.setdefault(number_of(standing.paper.document), []).append(standing)
    # What a batch entered in error had brought no longer stands, but points may rest on it.
    lost = _of_lost_batches(batches)
    withdrawals = _withdrawals(batches)
    named = {unit for standing in papers for unit in standing.paper.units}
    states = {s: Scorecard.folded(s, h) for s, h in cards.items() if s.split("/")[2] in named}
    found: list[ReprimandView] = []
    for standing in wanted:
        group = _copies(standing, by_number[number_of(standing.paper.document)], known)
        gone = [p for document, p in lost if same_numbered(standing.paper.document, document)]
        at = [p.place for p in group] + gone
        ever = [p for place in at for p in withdrawals.get(place, ())]
        belongs = attributed(standing, known)
        found += [
            _reprimand_view(standing, group, (at, ever), (unit, belongs), (cards, states))
            for unit in standing.paper.units
            if units is None or unit in units
        ]
    found.sort(key=lambda r: (r.document.date or date.min, r.season, r.batch, r.code, r.unit))
    return tuple(found)


def attributed(standing: _Standing, seasons: Mapping[str, Season]) -> str | None:
    """Return the season to which a document's own date belongs.

    That of its batch where it can be; else another of the same council and kind. None: none is open
    for that day.
    """
    of_batch, day = standing.batch.code(1), standing.paper.document.date
    own = seasons.get(of_batch)
    if own is None or day is None or _covers(own, day):
        return of_batch
    others = [
        code
        for code, season in seasons.items()
        if (season.council, season.kind) == (own.council, own.kind) and _covers(season, day)
    ]
    return min(others, default=None)


def _covers(season: Season, day: date) -> bool:
    return (
        season.starts_on is not None
        and season.ends_on is not None
        and season.starts_on <= day <= season.ends_on
    )


def _copies(
    standing: _Standing, papers: Sequence[_Standing], seasons: Mapping[str, Season]
) -> list[_Standing]:
    """Return in order all entries of a document in its council's batches, with the given one."""

    def council(one: _Standing) -> str | None:
        season = seasons.get(one.batch.code(1))
        return season.council if season else None

    own = standing.paper.document
    same = (one for one in papers if one is standing or same_numbered(own, one.paper.document))
    return [one for one in same if council(one) == council(standing)]


def _of_lost_batches(batches: Histories) -> list[tuple[DocumentRef, Paper]]:
    return [
        (paper.document, (stream, paper.code))
        for stream, history in batches.items()
        if not ReprimandBatch.folded(stream, history).position
        for paper in batch_known(stream, history).documents.values()
    ]


def _withdrawals(batches: Histories) -> dict[Paper, list[int]]:
    """Return the positions of all withdrawals of each document."""
    found: dict[Paper, list[int]] = {}
    for stream, history in batches.items():
        for recorded in history:
            if isinstance(recorded.facts, ReprimandDocumentWithdrawn):
                found.setdefault((stream, recorded.facts.code), []).append(recorded.position)
    return found


def _reprimand_view(
    standing: _Standing,
    group: Sequence[_Standing],
    paper: tuple[Sequence[Paper], Sequence[int]],
    whose: tuple[str, str | None],
    of_cards: tuple[Histories, Mapping[str, Scorecard]],
) -> ReprimandView:
    """Return the state of one document for one unit."""
    (at, ever), (unit, belongs), (cards, states) = paper, whose, of_cards
    stream = own = Scorecard.stream_id(belongs, unit)
    for other in states:
        if other.endswith(f"/{unit}") and states[other].applied(at):
            stream = other
    card = states.get(stream)
    cited = standing.paper.document if stream == own else None  # numbers begin anew every year
    costs = deductions(card, cited, at) if card else []
    applied = costs[0] if costs else None
    answers = [card.answered[p] for p in ever if p in card.answered] if card else []
    first = next(p for p in [*_of_district(group, unit), standing])
    withdrawn = standing.batch.withdrawn.get(standing.paper.code) or min(
        (w for p in group if (w := p.batch.withdrawn.get(p.paper.code))), default=None
    )
    state = _state(
        standing,
        duplicate=first is not standing,
        withdrawn=bool(withdrawn),
        applied=bool(applied),
        answered=bool(answers),
    )
    place = standing.view()
    return ReprimandView(
        season=place.season,
        batch=place.batch,
        code=place.code,
        unit=unit,
        document=standing.paper.document,
        kind=standing.paper.kind,
        belongs_to=belongs,
        forwarded=standing.batch.position,
        sent_on=standing.batch.sent_on,
        issued_by_district=standing.paper.issued_by_district,
        state=state,
        turn=_turn(card) if state in _TO_DO and belongs is not None else None,
        notified=_notified(cards.get(stream, ()), applied.position if applied else None),
        duplicate_of=first.view() if first is not standing else None,
        application=_application(applied) if applied else None,
        withdrawal=withdrawn,
        answer=min(answers, default=None),
        repeated=tuple(_repeated(card, costs)) if card and len(costs) > 1 else (),
    )


_TO_DO = frozenset({"UNAPPLIED", "WITHDRAWN_UNANSWERED"})


def _of_district(group: Sequence[_Standing], unit: str) -> list[_Standing]:
    """Return the batches that bring a document as the district's and for a unit, in order."""
    return [p for p in group if p.paper.issued_by_district and unit in p.paper.units]


def _state(
    standing: _Standing, *, duplicate: bool, withdrawn: bool, applied: bool, answered: bool
) -> PaperState:
    if not standing.paper.issued_by_district:
        return "NOT_DISTRICT"
    if duplicate:
        return "DUPLICATE"
    if not withdrawn:
        return "APPLIED" if applied else "UNAPPLIED"
    if not applied:
        return "WITHDRAWN_UNAPPLIED"
    return "WITHDRAWN_ANSWERED" if answered else "WITHDRAWN_UNANSWERED"


def _turn(card: Scorecard | None) -> Turn | None:
    """Return who may change the card now; None: it was closed before the cluster agreed it."""
    if card is None:
        return "HEAD"
    if card.stage in LOCKED or card.closed_from in LOCKED:
        return "COUNCIL"
    return None if card.stage is CardStage.CLOSED else "HEAD"


def _notified(history: Sequence[AnyRecorded], before: int | None) -> bool:
    """Return whether a card's result was made known, before a position if one is given."""
    notices = (r.position for r in as_corrected(history) if isinstance(r.facts, ResultNotified))
    return any(before is None or position < before for position in notices)


def _repeated(card: Scorecard, costs: Sequence[Deduction]) -> Iterator[RepeatedDeduction]:
    """Yield each deduction that was made while an earlier one was not given back."""
    made = [(one.position, given_back(card, one)) for one in costs if one.lowered]
    for n, (position, back) in enumerate(made):
        for earlier, its_back in made[:n]:
            if its_back is None or its_back.position > position:
                ends = [r.position for r in (back, its_back) if r]
                yield RepeatedDeduction(
                    position=position, earlier=earlier, given_back=min(ends, default=None)
                )
                break


def _application(deduction: Deduction) -> ReprimandApplication:
    return ReprimandApplication(
        position=deduction.position,
        by=deduction.by,
        lines=tuple(
            LineMoved(criterion=move.criterion, before=move.before, after=move.after)
            for move in deduction.lines
        ),
    )
