"""Build the timeline that explains to a unit its award result (các bước dẫn đến kết quả).

It merges the unit's point changes, the facts that block an award ("obstacles"), rivals' events
that affected it, and the decisions. The "statement" is the scorecard's list of point changes,
like a bank statement, and a "posting" is one row of it. A "paper" is a source document with its
events. It is "costly" if the unit would get more without it, and its "claim" says what.
A `Placing` holds a cluster's ranks, award slots ("places") and eligibility findings ("grounds").
A `Reckoning` is a view of the journal at one point in time.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from heapq import merge
from itertools import groupby

from ledger.aggregates.award import (
    Award,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    NominationEnded,
)
from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.award.terms import VOTERS
from ledger.aggregates.grade import GradeDecided, UnitGrade
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.values import VIETNAM, Points, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.questions.answer import EventTold, event_views_at
from ledger.questions.awarding.missed_places import CostlyPaper, costly_papers
from ledger.questions.awarding.obstacles import ADVERSE_EFFECTS, Obstacle
from ledger.questions.awarding.outcome_causes import CauseClaim, is_about
from ledger.questions.scoring.explanation import Explanation, PostingView, late_entry_day
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.rulebook.total_line import code_prefix

_DECISIONS = {AwardDecided.topic, GradeDecided.topic}
_OUTCOMES = {"GRANTED": "tặng", "REFUSED": "không tặng", "DEFERRED": "chưa xét tặng"}


@dataclass(frozen=True, kw_only=True)
class ResultStep:
    """A step with its first event, and the unit's total after it if it set points.

    `decisive`: it brought an obstacle about. `rival` is the other unit that it is about. `postings`
    are the rows of the card's statement that it tells. `entered_on` is given if it came late.
    `claim` says what the unit would get without the step, if that is more.
    """

    says: str
    event: EventTold
    total: Points | None = None
    decisive: bool = False
    rival: str | None = None
    postings: tuple[PostingView, ...] = ()
    entered_on: date | None = None
    claim: CauseClaim | None = None


def result_steps(
    ledger: Ledger,
    reckoning: Reckoning,
    card: Explanation,
    cluster: str | None,
    obstacles: Sequence[Obstacle],
    background: Sequence[int] = (),
) -> tuple[ResultStep, ...]:
    """Return the unit's timeline; `background` holds the positions of further events to show.

    Point changes keep the order of the statement, in which they add up. The other events are merged
    in by date.
    """
    obstacle_positions = {
        position for obstacle in obstacles for position in obstacle.positions[-1:]
    }
    others: dict[int, str | None] = {}  # further events to show, with the unit that each is about
    # An obstacle is decisive only if the unit's points would otherwise have been enough.
    lacks_points = any(obstacle.kind == "POINTS" for obstacle in obstacles)
    decisive = set() if lacks_points else {*obstacle_positions}
    costly: Sequence[tuple[CostlyPaper, CauseClaim]] = ()
    if cluster:
        result = cluster_result(reckoning, card.season, cluster)
        if obstacle_positions and result.rules.awards:
            decisive = obstacle_positions & {*_barring_positions(result.placing, card.unit)}
        others = {**_barred_above(result.as_requested.placing, card.unit)}
        costly = costly_papers(reckoning, card.season, cluster, card.unit, obstacles)
    own_causes = {
        position: (paper.positions, claim)
        for paper, claim in costly
        if paper.unit == card.unit
        for position in paper.positions
    }
    # The statement has no row for a rival's paper, nor for a correction.
    papers_without_posting = {
        paper.events[0].position: (paper, claim)
        for paper, claim in costly
        if paper.unit != card.unit or paper.says
    }
    others |= {position: paper.unit for position, (paper, _) in papers_without_posting.items()}
    point_steps = [*_point_change_steps(card, own_causes)]
    positions = {
        *obstacle_positions,
        *background,
        *others,
        *_decisions(reckoning, card.season, card.unit),
    }
    positions |= {
        entry.position
        for posting in card.postings
        for entry in (*posting.withdrawals, *posting.amendments)
    }
    positions -= {step.event.position for step in point_steps}
    stored_events = sorted(
        reckoning.events_at(positions) if positions else (),
        key=lambda recorded: (recorded.on, recorded.order),
    )
    steps = []
    views = event_views_at(ledger, stored_events, reckoning.cut)
    for recorded, event in zip(stored_events, views, strict=True):
        paper, claim = papers_without_posting.get(recorded.position, (None, None))
        steps.append(
            ResultStep(
                says=_describe_event(recorded, event, paper), event=event,
                entered_on=late_entry_day(event), claim=claim,
                decisive=bool(claim) or recorded.position in decisive,
                rival=None if is_about(card.unit, recorded) else others.get(recorded.position),
            )
        )  # fmt: skip
    decisions = [recorded for recorded in stored_events if recorded.topic in _DECISIONS]
    timeline = merge(point_steps, steps, key=lambda step: (step.event.on, step.event.order))
    return tuple(_with_late_entry_note(step, decisions) for step in timeline)


def _describe_event(recorded: AnyRecorded, view: EventTold, paper: CostlyPaper | None) -> str:
    """Return an event in words; if it begins a costly `paper`, with the paper's other events."""
    if paper and paper.says:  # A correction has a wording of its own.
        return paper.says
    further_events = paper.events[1:] if paper else ()
    opening = _brief_wording(recorded.facts) or view.says
    return "; ".join([opening, *(event.facts.words() for event in further_events)])


def _with_late_entry_note(step: ResultStep, decisions: Sequence[AnyRecorded]) -> ResultStep:
    """Add a note to a step that was entered after a decision, but is dated before it.

    A decisive step also gets the note if it has the decision's date.
    """
    event = step.event
    for decision in decisions:
        is_dated_before = event.on < decision.on or (event.on == decision.on and step.decisive)
        if decision.first_recorded_at < event.first_recorded_at and is_dated_before:
            says = f"{step.says} (vào sổ sau khi đã có quyết định ngày {viet_day(decision.on)})"
            entered_on = event.first_recorded_at.astimezone(VIETNAM).date()
            return replace(step, says=says, entered_on=entered_on)
    return step


def _brief_wording(facts: Event) -> str | None:
    """Return a short wording, for the events whose own sentence is long."""
    match facts:
        case AwardNominated():
            return f"Cụm, khối suy tôn {facts.display_names.award(facts.level)}"
        case AwardDecided():
            authority = facts.display_names.body(facts.authority)
            return (
                f"{authority} quyết định {_OUTCOMES[facts.outcome]} "
                f"{facts.display_names.award(facts.level)}"
            )
        case AwardBallotRecorded(met=False) if not facts.short_of:
            return (
                f"{VOTERS[facts.voters]} bỏ phiếu về {facts.display_names.award(facts.level)}: "
                f"{facts.in_favour} phiếu đồng ý trên {facts.members} thành viên; "
                f"cần {facts.needed} phiếu, KHÔNG ĐẠT"
            )
        case GradeDecided():
            return f"Xếp loại {facts.name}"
        case PartyRatingRecorded():
            status = "chính thức" if facts.status == "OFFICIAL" else "dự kiến"
            return f"Ghi nhận xếp loại {status} của tổ chức đảng: «{PARTY_LEVELS[facts.level]}»"
        case _:
            return None


def _point_change_steps(
    card: Explanation, causes: Mapping[int, tuple[frozenset[int], CauseClaim]]
) -> Iterator[ResultStep]:
    """Yield the postings that changed anything; those of one day, author and paper are one step.

    `causes` has, by position, all positions of a paper that cost the unit something, and its claim.
    """

    def step_key(row: PostingView) -> object:
        basis = row.author or row.kind, row.documents, row.reprimands
        paper_positions, _ = causes.get(row.position, (None, None))
        own_step = None if row.criterion else row.position  # Without a criterion, it stands alone.
        return row.on, row.entered_on, basis, paper_positions, own_step

    events = card.events()
    changes = (row for row in card.postings if row.amount or row.kind == "FIRST")  # first score
    for _, group in groupby(changes, step_key):
        rows = list(group)
        first = rows[0]
        reason = first.reason if len({row.reason for row in rows}) == 1 else None
        is_cause = first.kind != "REMAINDER" and first.position in causes
        _, claim = causes[first.position] if is_cause else (None, None)
        yield ResultStep(
            says=_describe_postings(rows), total=rows[-1].total, decisive=is_cause,
            event=replace(events[first.position], reason=reason, documents=first.documents),
            postings=tuple(rows), entered_on=first.entered_on, claim=claim,
        )  # fmt: skip


def _describe_postings(rows: Sequence[PostingView]) -> str:
    """Describe the amounts of some postings, and their effect on the total if it differs."""

    def size(points: Decimal) -> str:
        return f"{'cộng' if points > 0 else 'trừ'} {viet_whole(abs(points))} điểm"

    first, effect = rows[0], sum((row.effect for row in rows), Decimal(0))
    if not first.criterion:
        return first.kind_name + ("" if first.kind == "FIRST" else f": {size(first.amount)}")
    name = f"«{code_prefix(first.criterion, '. ')}{first.criterion_name or ''}»"
    says = ", ".join(f"{size(row.amount)} ở {row.criterion if rows[1:] else name}" for row in rows)
    if first.reprimands:
        says += f" vì {'; '.join(first.reprimands)}"
    if effect != sum(row.amount for row in rows):
        says += f" (tính vào tổng: {size(effect) if effect else 'không đổi'})"
    return says[0].upper() + says[1:] if first.author else f"{first.kind_name}: {says}"


@reckoned
def _decisions(reckoning: Reckoning, season: str, unit: str) -> list[int]:
    """Return the positions of the unit's award and grade events for its timeline.

    These are the last nomination, ending of a nomination and grade event; and for each award the
    last decision, the last cancellation, and the last ballot if it was lost.
    """
    award = reckoning.state(Award, season, unit)
    latest = {}
    for event in award.past:
        if type(event.facts) in {AwardBallotRecorded, AwardDecided, AwardCancelled}:
            latest[event.topic, event.facts.level] = event
    # Only a ballot has `met`, which means that it passed.
    events = [event for event in latest.values() if not getattr(event.facts, "met", False)]
    for kind in (AwardNominated, NominationEnded):
        events += [event for event in award.past if type(event.facts) is kind][-1:]
    events += reckoning.state(UnitGrade, season, unit).past[-1:]
    return [event.position for event in events]


def _barring_positions(placing: Placing, unit: str) -> Iterator[int]:
    """Yield the positions of the facts that bar an award which the unit's points would reach."""
    ranks = placing.ranks
    if unit not in ranks:
        return
    for code, places in placing.awards.items():
        ahead = sum(ranks.get(u, 0) < ranks[unit] for u in {*places.inside, *places.contending})
        if places.number is None or ahead < places.number:
            unmet = [
                finding
                for finding in placing.grounds[unit].verdict(code).findings
                if finding.effect in ADVERSE_EFFECTS
            ]
            if all(finding.ground != "SCORE" for finding in unmet):
                yield from (position for finding in unmet for position in finding.positions)


def _barred_above(placing: Placing, unit: str) -> dict[int, str]:
    """Return the facts that disqualify the two nearest units whose slot passed to `unit`.

    The result maps each fact's position to the disqualified unit.
    """
    units_by_position = {}
    for code, places in placing.awards.items():
        for other in places.moved_up.get(unit, ())[-2:]:
            for finding in placing.grounds[other].verdict(code).findings:
                if (
                    finding.effect in ADVERSE_EFFECTS
                    and finding.ground != "SCORE"
                    and finding.positions
                ):
                    units_by_position[finding.positions[-1]] = other
    return units_by_position
