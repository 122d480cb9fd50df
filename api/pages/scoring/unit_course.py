"""A unit's progress through a season (its "course", diễn biến), as its pages show it.

This covers the summary at the top, the chart of the total, and the timeline by month. Each query
result is cached until an event that it depends on is recorded. A "card" is a scorecard, and a
"ground" is an event that counts against the unit's award or grade, such as a disciplinary action.
"""

from collections.abc import Callable, Hashable, Sequence
from contextlib import suppress
from datetime import date
from decimal import Decimal
from typing import NamedTuple
from zlib import crc32

from api.pages.rendering import PageCut
from api.pages.scoring.dots import thresholds
from api.pages.scoring.step_chart import Claim, StepChart, step_chart
from api.pages.scoring.timeline import (
    TimelineDay,
    TimelineMonth,
    TimelineRow,
    days_of,
    months_of,
    rows_of,
)
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.desk.correcting.mending import undone_by
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import SCALE
from ledger.ledger import Ledger
from ledger.projections.versions import as_corrected
from ledger.questions.awarding.eligibility import Eligibility, EligibilityFinding, VerdictTold
from ledger.questions.awarding.obstacles import AGAINST
from ledger.questions.disagreements.dispute_list import DisputeRow
from ledger.questions.inspecting.history import HistoryEntry, history_entries
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.scoring.card_page import CardPage, verdicts_on_card
from ledger.questions.scoring.explanation import Explanation, way_as_it_was
from ledger.questions.scoring.own_card import OwnDisagreement, own_disagreements
from ledger.questions.scoring.season_overview import cluster_overview
from ledger.questions.working_year.cluster_meeting import meeting_kinds
from ledger.rulebook.steps import layer_names

Drawn = Callable[[str, Callable[[], str]], str]

_DRAWN_PAGES = 64
"""For how many pages the drawn parts are cached; they are large."""


class Rank(NamedTuple):
    """A unit's rank among the ranked units of its cluster."""

    rank: int
    of: int
    shared: bool


_EFFECTS = {
    "EXCLUDES": "không được xét khen thưởng",
    "DEFERS": "chưa được xét khen thưởng",
    "LOWERS": "hạ mức khen thưởng",
    "UNMET": "chưa đủ để xét mức cao nhất",
}


class UnitCourse(NamedTuple):
    """A unit's season. `ground` weighs most against its award or grade; `effect` says how."""

    months: list[TimelineMonth]
    days: list[TimelineDay]
    chart: StepChart | None = None
    rank: Rank | None = None
    verdicts: Eligibility | None = None
    ground: TimelineRow | None = None
    disagreements: tuple[OwnDisagreement, ...] = ()
    effect: str = ""

    @property
    def has_moved(self) -> bool:
        """Return whether the total ever changed after the first score."""
        return any(row.move for month in self.months for row in (*month.rows, *month.smaller))

    @property
    def is_self_score_corrected(self) -> bool:
        """Return whether a self-score was voided, or its points were corrected."""
        events = (event for month in self.months for event in month.events)
        self_scores = (event for event in events if event.topic == SelfScoreSubmitted.topic)
        return any(
            event.voided_by or any(r.moves_figure and not r.is_late for r in event.revisions)
            for event in self_scores
        )

    @property
    def void(self) -> set[int]:
        """Return the events whose figures counted, and were then declared errors."""
        rows = (row for month in self.months for row in (*month.rows, *month.smaller))
        return {row.event.position for row in rows if row.voided}


def kept_for[T](ledger: Ledger, card: Explanation, key: object, ask: Callable[[], T]) -> T:
    """Return the result of `ask`, cached for a unit at the position of its scorecard."""
    cache_key = (key, card.season, card.unit, card.valid_on, ledger.today())
    return ledger.kept.cached_result(cache_key, ask, at=card.as_of.position)


def drawn_once(
    ledger: Ledger, card: Explanation, reader: Hashable, cut: PageCut, around: object = ()
) -> Drawn:
    """Return a function with which a template caches a named fragment of a unit's page.

    Most of the page is collapsed, and rendering it takes longer than reading the scorecard.
    Readers with an equal `reader` key share the cache. Only fragments about the present are
    cached: until the next event, or until `card` or `around` (the fragment's other data)
    differs. So data that was removed directly from the database is never shown from the cache.
    """
    page = card.season, card.unit, reader, ledger.today()
    slot, source = crc32(repr(page).encode()) % _DRAWN_PAGES, (page, card, around)

    def part(name: str, caller: Callable[[], str]) -> str:
        if cut != (None, None):
            return caller()
        return ledger.kept.cached_result(("drawn part", name, slot), caller, source=source)

    return part


def course_without_card(events: tuple[HistoryEntry, ...]) -> UnitCourse:
    """Return a course from events alone, for when the scorecard is missing or data is damaged."""
    return UnitCourse(months_of(rows_of(None, events, (), ""), events), [])


def course_of(
    ledger: Ledger,
    page_data: CardPage,
    cut: PageCut,
    events: tuple[HistoryEntry, ...] | None = None,
) -> UnitCourse:
    """Return the course of a unit with a card; `events` are its history, where that is at hand."""
    card, valid_on = page_data.explained, cut.valid_on
    season, unit, position = card.season, card.unit, card.as_of.position

    def until(day: date | None) -> tuple[HistoryEntry, ...]:
        return kept_for(
            ledger, card, ("history", day),
            lambda: history_entries(
                ledger, season, unit, Cut(position, day), preloaded=page_data.history
            ),
        )  # fmt: skip

    events = until(valid_on) if events is None else events
    later = [event for event in until(None) if event.on > valid_on] if valid_on else []
    rules = rules_at_hand(ledger, season, valid_on)
    verdicts = verdicts_on_card(ledger, card, **cut._asdict())
    top = highest(ledger, verdicts)
    findings = (*(top.findings if top else ()), *(verdicts.grade_findings if verdicts else ()))
    grounds = {
        cited_event
        for finding in findings
        if finding.effect in AGAINST and finding.ground != "SCORE"
        for cited_event in finding.positions
    }
    as_known = _without_typing_errors(page_data.history)
    voiding_days = [r.on for r in as_corrected(as_known) if isinstance(r.facts, EnteredInError)]
    # Up to a day before its declaration, a card is shown as if the error had never been made.
    too_early = bool(voiding_days and valid_on and valid_on < max(voiding_days))
    way = way_as_it_was(as_known) if voiding_days and not too_early else ()
    meeting_streams = [
        event.stream for event in (*events, *later) if event.topic == MeetingHeld.topic
    ]
    meetings = meeting_kinds(ledger.reckoning(Cut(position)), meeting_streams)
    rows = rows_of(card, events, grounds, layer_names(rules.scoring)["SELF"], way, meetings)
    against = [row for row in rows if row.total is None and row.event.position in grounds]
    ground, effect = gravest(against, top.findings if top else ())
    disagreements: tuple[OwnDisagreement, ...] = ()
    if any(Dispute.owns(event.stream) for event in events):
        disagreements = kept_for(
            ledger, card, "disagreements",
            lambda: own_disagreements(ledger, season, unit, as_of=position, valid_on=valid_on),
        )  # fmt: skip
    day_of = {event.position: event.on for event in events}
    claims = []
    for disagreement in disagreements:
        row = disagreement.row
        if not row.in_dispute or row.unit != unit:
            continue
        if too_early and _is_about_a_void_figure(row, card):
            continue
        ended_on = row.decided_on or (None if row.turn else day_of.get(row.position))
        total_then = _total_when_raised(row.dispute, events, rows)
        claims.append(Claim(row.raised_on, ended_on, row.in_dispute, total_then))
    keep = {claim.raised_on for claim in claims} | ({ground.event.on} if ground else set())
    errors = (e.position for e in (*events, *later) if e.topic == EnteredInError.topic)
    days = days_of(
        rows, later, keep, {error for error in errors if undone_by(ledger, error)}, meetings
    )
    out_of: Decimal = (verdicts.out_of if verdicts else None) or SCALE
    limits = dict(thresholds(rules, out_of))
    is_worth_charting = days and (
        limits or claims or len(days) > 1 or days[0].delta
    )  # more than one dot
    chart = step_chart(days, limits, out_of, claims) if is_worth_charting and card.way else None
    months = months_of(rows, events, grounds)
    rank = None
    with suppress(Damaged):  # another unit's scorecard
        rank = _rank(ledger, card)
    return UnitCourse(months, days, chart, rank, verdicts, ground, disagreements, effect)


def _without_typing_errors(history: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Leave out the errors that never counted on the days of the documents, with their voidings.

    If a year is typed afterwards, a voiding is dated on the day of typing. A notice that is typed
    after it, with an earlier date, did not have the wrong points, so the chart must not show them.
    """
    targets = {
        event.position: event.facts.position
        for event in history
        if type(event.facts) is EnteredInError
    }
    unseen: set[int] = set()
    for event in history:
        target = targets.get(event.position)
        if not target or event.corrects:
            continue
        if target in targets or event.position in targets.values():  # undoes a voiding, or is void
            continue
        if any(
            notice.facts.settles and notice.order > event.order and notice.on < event.on
            for notice in history
        ):
            unseen.update((event.position, target))
    return [event for event in history if event.position not in unseen]


def gravest(
    rows: Sequence[TimelineRow], findings: Sequence[EligibilityFinding]
) -> tuple[TimelineRow | None, str]:
    """Return the latest row with the most severe effect on the highest award, and that effect.

    If no finding on that award cites any row, return the last row, as affecting the grade.
    """
    for effect in AGAINST:
        cited_events = {p for f in findings if f.effect == effect for p in f.positions}
        if against := [row for row in rows if row.event.position in cited_events]:
            return against[-1], _EFFECTS[effect]
    return rows[-1] if rows else None, "ảnh hưởng xếp loại"


def _is_about_a_void_figure(row: DisputeRow, card: Explanation) -> bool:
    steps = (step for line in card.lines if line.stated_as == row.criterion for step in line.steps)
    return any(step.voided_by and step.after == row.figure for step in steps)


def _total_when_raised(
    dispute: str, events: Sequence[HistoryEntry], rows: Sequence[TimelineRow]
) -> Decimal | None:
    """Return the total before a disagreement's first event; it may change later that day."""
    dispute_events = (e for e in events if Dispute.owns(e.stream))
    first_event = next((e for e in dispute_events if e.stream.rpartition("/")[2] == dispute), None)
    if first_event is None:
        return None
    before = (
        row for row in rows if (row.event.on, row.event.order) < (first_event.on, first_event.order)
    )
    return next((row.total for row in reversed([*before]) if row.total is not None), None)


def highest(ledger: Ledger, verdicts: Eligibility | None) -> VerdictTold | None:
    """Return the verdict on the highest award that can be requested; None where there is none."""
    if verdicts is None:
        return None
    rules = ledger.regulations.by_id(verdicts.regulation)
    verdict_by_award = {verdict.requested: verdict for verdict in verdicts.verdicts}
    return next(
        (
            verdict_by_award[code]
            for code in rules.in_order(verdict_by_award)
            if code not in rules.titles
        ),
        None,
    )


def _rank(ledger: Ledger, card: Explanation) -> Rank | None:
    if card.cluster is None:
        return None
    reckoning = ledger.reckoning(Cut(card.as_of.position, card.valid_on))
    ranks = {
        row.unit: row.rank for row in cluster_overview(reckoning, card.season, card.cluster).rows
    }
    all_ranks, own_rank = [rank for rank in ranks.values() if rank], ranks.get(card.unit)
    return Rank(own_rank, len(all_ranks), all_ranks.count(own_rank) > 1) if own_rank else None
