"""A unit's progress through a season (its "course", diễn biến), as its pages show it.

This covers the summary at the top, the chart of the total, and the timeline by month. Each query
result is cached until an event that it depends on is recorded. A "card" is a scorecard, and a
"ground" is an event that counts against the unit's award or grade, such as a disciplinary action.
A "voiding" is an `EnteredInError` event, which declares an earlier event a mistake. A "cut" is the
point in time shown, and `card.way` the sequence of the card's totals.
"""

from collections.abc import Callable, Hashable, Sequence
from contextlib import suppress
from datetime import date
from decimal import Decimal
from typing import NamedTuple
from zlib import crc32

from api.pages.rendering import PageCut
from api.pages.scoring.dot_plot import thresholds
from api.pages.scoring.step_chart import Claim, StepChart, step_chart
from api.pages.scoring.timeline import (
    TimelineDay,
    TimelineMonth,
    TimelineRow,
    chart_days_of,
    timeline_months,
    timeline_rows,
)
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.desk.correcting.targets import changes_undone_by
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import SCALE
from ledger.ledger import Ledger
from ledger.projections.versions import as_corrected
from ledger.questions.awarding.eligibility import Eligibility, EligibilityFinding, VerdictTold
from ledger.questions.awarding.obstacles import ADVERSE_EFFECTS
from ledger.questions.disagreements.dispute_list import DisputeRow
from ledger.questions.inspecting.history import HistoryEntry, history_entries
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.scoring.card_page import CardPage, verdicts_on_card
from ledger.questions.scoring.explanation import Explanation, TotalStep, historical_totals
from ledger.questions.scoring.own_card import OwnDisagreement, own_disagreements
from ledger.questions.scoring.season_overview import cluster_overview
from ledger.questions.working_year.cluster_meeting import meeting_kinds
from ledger.rulebook.steps import layer_names

FragmentCache = Callable[[str, Callable[[], str]], str]

_DRAWN_PAGES = 64
"""For how many pages the drawn parts are cached; they are large."""


class Rank(NamedTuple):
    """A unit's rank among the ranked units of its cluster."""

    rank: int
    out_of: int
    is_shared: bool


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
    def has_total_changed(self) -> bool:
        """Return whether the total ever changed after the first score."""
        return any(row.move for month in self.months for row in (*month.rows, *month.folded_rows))

    @property
    def is_self_score_corrected(self) -> bool:
        """Return whether a self-score was voided, or its points corrected (unless `is_late`)."""
        events = (event for month in self.months for event in month.events)
        self_scores = (event for event in events if event.topic == SelfScoreSubmitted.topic)
        return any(
            event.voided_by or any(r.moves_figure and not r.is_late for r in event.revisions)
            for event in self_scores
        )

    @property
    def voided_positions(self) -> set[int]:
        """Return the events whose figures counted, and were then declared errors."""
        rows = (row for month in self.months for row in (*month.rows, *month.folded_rows))
        return {row.event.position for row in rows if row.voiding}


def cached_for_card[T](ledger: Ledger, card: Explanation, key: object, ask: Callable[[], T]) -> T:
    """Return the result of `ask`, cached for a unit at the position of its scorecard."""
    cache_key = (key, card.season, card.unit, card.valid_on, ledger.today())
    return ledger.cache.cached_result(cache_key, ask, at=card.as_of.position)


def unit_fragment_cache(
    ledger: Ledger, card: Explanation, reader: Hashable, cut: PageCut, around: object = ()
) -> FragmentCache:
    """Return a function with which a template caches a named fragment of a unit's page.

    Most of the page is collapsed, and rendering it takes longer than reading the scorecard.
    Readers with an equal `reader` key share the cache. Only fragments about the present are
    cached: until the next event, or until `card` or `around` (the fragment's other data)
    differs. So data that was removed directly from the database is never shown from the cache.
    """
    page_key = card.season, card.unit, reader, ledger.today()
    # Hashing into a fixed number of slots bounds the cache; `source` tells colliding pages apart.
    slot = crc32(repr(page_key).encode()) % _DRAWN_PAGES
    source = (page_key, card, around)

    def fragment(name: str, caller: Callable[[], str]) -> str:
        """Return a fragment; `caller` is Jinja's name for the block that renders it."""
        if cut != (None, None):
            return caller()
        return ledger.cache.cached_result(("drawn part", name, slot), caller, source=source)

    return fragment


def course_without_card(events: tuple[HistoryEntry, ...]) -> UnitCourse:
    """Return a course from events alone, for when the scorecard is missing or data is damaged."""
    rows = timeline_rows(card=None, events=events, grounds=(), begun="")
    return UnitCourse(timeline_months(rows, events), days=[])


def course_of(
    ledger: Ledger,
    page_data: CardPage,
    cut: PageCut,
    events: tuple[HistoryEntry, ...] | None = None,
) -> UnitCourse:
    """Return the course of a unit with a card; `events` are its history, where that is at hand."""
    card, valid_on = page_data.explanation, cut.valid_on
    if events is None:
        events = _history_until(ledger, page_data, valid_on)
    later_events: list[HistoryEntry] = []  # the chart lets the reader move on to their days
    if valid_on:
        all_events = _history_until(ledger, page_data, day=None)
        later_events = [event for event in all_events if event.on > valid_on]
    rules = rules_for_wording(ledger, card.season, valid_on)

    verdicts = verdicts_on_card(ledger, card, **cut._asdict())
    top_verdict = highest_award_verdict(ledger, verdicts)
    award_findings = top_verdict.findings if top_verdict else ()
    grade_findings = verdicts.grade_findings if verdicts else ()
    grounds = _ground_positions((*award_findings, *grade_findings))

    totals, is_before_voiding = _totals_with_errors(page_data.history, valid_on)
    meeting_streams = [
        event.stream for event in (*events, *later_events) if event.topic == MeetingHeld.topic
    ]
    meetings = meeting_kinds(ledger.reckoning(Cut(card.as_of.position)), meeting_streams)
    first_score_label = layer_names(rules.scoring)["SELF"]
    rows = timeline_rows(card, events, grounds, first_score_label, totals, meetings)
    ground_rows = [row for row in rows if row.total is None and row.event.position in grounds]
    ground, effect = gravest_ground(ground_rows, award_findings)

    disagreements = _disagreements_in(ledger, card, events, valid_on)
    disputes = [disagreement.row for disagreement in disagreements]
    claims = _claims(disputes, card, events, rows, hides_void_figures=is_before_voiding)
    # A crowded chart drops these days last.
    key_days = {claim.raised_on for claim in claims} | ({ground.event.on} if ground else set())
    undoing_voidings = _voidings_that_undo_corrections(ledger, (*events, *later_events))
    days = chart_days_of(rows, later_events, key_days, undoing_voidings, meetings)
    full_marks: Decimal = (verdicts.out_of if verdicts else None) or SCALE
    limits = dict(thresholds(rules, full_marks))
    # A chart must have more than one dot to show.
    is_worth_charting = days and (limits or claims or len(days) > 1 or days[0].delta)
    chart = step_chart(days, limits, full_marks, claims) if is_worth_charting and card.way else None

    months = timeline_months(rows, events, grounds)
    rank = None
    with suppress(Damaged):  # another unit's scorecard
        rank = _rank(ledger, card)
    return UnitCourse(months, days, chart, rank, verdicts, ground, disagreements, effect)


def _history_until(
    ledger: Ledger, page_data: CardPage, day: date | None
) -> tuple[HistoryEntry, ...]:
    card = page_data.explanation
    cut = Cut(card.as_of.position, day)
    return cached_for_card(
        ledger, card, ("history", day),
        lambda: history_entries(ledger, card.season, card.unit, cut, preloaded=page_data.history),
    )  # fmt: skip


def _ground_positions(findings: Sequence[EligibilityFinding]) -> set[int]:
    """Return the events that count against the unit, other than for too low a score."""
    return {
        position
        for finding in findings
        if finding.effect in ADVERSE_EFFECTS and finding.ground != "SCORE"
        for position in finding.positions
    }


def _disagreements_in(
    ledger: Ledger, card: Explanation, events: Sequence[HistoryEntry], valid_on: date | None
) -> tuple[OwnDisagreement, ...]:
    if not any(Dispute.owns(event.stream) for event in events):
        return ()  # spares the query
    season, unit, position = card.season, card.unit, card.as_of.position
    return cached_for_card(
        ledger, card, "disagreements",
        lambda: own_disagreements(ledger, season, unit, as_of=position, valid_on=valid_on),
    )  # fmt: skip


def _claims(
    disputes: Sequence[DisputeRow],
    card: Explanation,
    events: Sequence[HistoryEntry],
    rows: Sequence[TimelineRow],
    *,
    hides_void_figures: bool,
) -> list[Claim]:
    """Return the disputes about this unit's points as the chart draws them, from start to end."""
    day_by_position = {event.position: event.on for event in events}
    claims = []
    for dispute in disputes:
        extra_points = dispute.in_dispute
        if not extra_points or dispute.unit != card.unit:
            continue
        if hides_void_figures and _is_about_a_void_figure(dispute, card):
            continue
        # Without a decision, it ended with its last event, unless it is still somebody's `turn`.
        last_day = None if dispute.turn else day_by_position.get(dispute.position)
        ended_on = dispute.decided_on or last_day
        total_then = _total_when_raised(dispute.dispute, events, rows)
        claims.append(Claim(dispute.raised_on, ended_on, extra_points, total_then))
    return claims


def _voidings_that_undo_corrections(ledger: Ledger, events: Sequence[HistoryEntry]) -> set[int]:
    voidings = (event.position for event in events if event.topic == EnteredInError.topic)
    return {position for position in voidings if changes_undone_by(ledger, position)}


def _totals_with_errors(
    history: Sequence[AnyRecorded], valid_on: date | None
) -> tuple[Sequence[TotalStep], bool]:
    """Return the totals as known at the time, and whether `valid_on` precedes the last voiding.

    The totals include points that were voided later. They are empty if `card.way` is to be shown.
    """
    as_known = _without_typing_errors(history)
    events = as_corrected(as_known)
    voiding_days = [event.on for event in events if isinstance(event.facts, EnteredInError)]
    if not voiding_days:
        return (), False
    # Until the voiding's day, a card is shown as if the error had never been made.
    if valid_on and valid_on < max(voiding_days):
        return (), True
    return historical_totals(as_known), False


def _without_typing_errors(history: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return the history without the typos that no real document relied on, and their voidings.

    When a past year is typed in from paper, a voiding is dated on the day of typing. If a notice,
    vote or verification (`settles`) follows it with an earlier date, that document never had the
    wrong points, so the chart must not show them.
    """
    target_by_voiding = {
        event.position: event.facts.position
        for event in history
        if type(event.facts) is EnteredInError
    }
    hidden_positions: set[int] = set()
    for event in history:
        target = target_by_voiding.get(event.position)
        if not target or event.corrects:  # no voiding, or one that is part of a correction
            continue
        undoes_a_voiding = target in target_by_voiding
        is_itself_void = event.position in target_by_voiding.values()
        if undoes_a_voiding or is_itself_void:
            continue
        if any(
            notice.facts.settles and notice.order > event.order and notice.on < event.on
            for notice in history
        ):
            hidden_positions.update((event.position, target))
    return [event for event in history if event.position not in hidden_positions]


def gravest_ground(
    rows: Sequence[TimelineRow], findings: Sequence[EligibilityFinding]
) -> tuple[TimelineRow | None, str]:
    """Return the latest row with the most severe effect on the highest award, and that effect.

    If no finding on that award cites any row, return the last row, as affecting the grade.
    """
    for effect in ADVERSE_EFFECTS:
        with_effect = (finding for finding in findings if finding.effect == effect)
        cited_events = {position for finding in with_effect for position in finding.positions}
        if against := [row for row in rows if row.event.position in cited_events]:
            return against[-1], _EFFECTS[effect]
    return rows[-1] if rows else None, "ảnh hưởng xếp loại"


def _is_about_a_void_figure(dispute: DisputeRow, card: Explanation) -> bool:
    """Return whether the disputed points were set by an event that was voided since."""
    disputed_lines = (line for line in card.lines if line.stated_as == dispute.criterion)
    steps = (step for line in disputed_lines for step in line.steps)
    return any(step.voided_by and step.after == dispute.figure for step in steps)


def _total_when_raised(
    dispute: str, events: Sequence[HistoryEntry], rows: Sequence[TimelineRow]
) -> Decimal | None:
    """Return the total before a disagreement's first event; it may change later that day."""
    dispute_events = (e for e in events if Dispute.owns(e.stream))
    first_event = next((e for e in dispute_events if e.stream.rpartition("/")[2] == dispute), None)
    if first_event is None:
        return None
    raised_at = (first_event.on, first_event.order)
    earlier_rows = [row for row in rows if (row.event.on, row.event.order) < raised_at]
    return next((row.total for row in reversed(earlier_rows) if row.total is not None), None)


def highest_award_verdict(ledger: Ledger, verdicts: Eligibility | None) -> VerdictTold | None:
    """Return the verdict on the highest award that is not a title; None if there is none."""
    if verdicts is None:
        return None
    rules = ledger.regulations.by_id(verdicts.regulation)
    verdict_by_award = {verdict.requested: verdict for verdict in verdicts.verdicts}
    for code in rules.in_order(verdict_by_award):  # the highest first
        if code not in rules.titles:  # titles are given beside an award
            return verdict_by_award[code]
    return None


def _rank(ledger: Ledger, card: Explanation) -> Rank | None:
    if card.cluster is None:
        return None
    reckoning = ledger.reckoning(Cut(card.as_of.position, card.valid_on))
    ranks = {
        row.unit: row.rank for row in cluster_overview(reckoning, card.season, card.cluster).rows
    }
    all_ranks = [rank for rank in ranks.values() if rank]
    own_rank = ranks.get(card.unit)
    if not own_rank:
        return None
    return Rank(own_rank, out_of=len(all_ranks), is_shared=all_ranks.count(own_rank) > 1)
