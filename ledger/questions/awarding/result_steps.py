"""The timeline that explains a unit's result (các bước dẫn đến kết quả).

It merges the unit's point changes, the facts that block an award ("obstacles"), rivals' events
that affected it, and the decisions. The "statement" is the scorecard's list of point changes,
like a bank statement, and a "posting" is one row of it. A "paper" is a source document.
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
from ledger.kernel.events import Event
from ledger.kernel.values import VIETNAM, Points, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.questions.answer import EventTold, views_at
from ledger.questions.awarding.deciding_acts import CauseClaim, is_about
from ledger.questions.awarding.missed_places import CostlyPaper, costly_papers
from ledger.questions.awarding.obstacles import AGAINST, Obstacle
from ledger.questions.scoring.explanation import Explanation, PostingView, entered_late
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.rulebook.total_line import before_name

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
    """Return the changes of points, the facts behind obstacles and remarks, and the decisions.

    Changes keep the order of the statement, in which they add up. The rest joins them by day.
    """
    bars = {position for obstacle in obstacles for position in obstacle.positions[-1:]}
    others: dict[int, str | None] = {}
    decisive = set() if any(obstacle.kind == "POINTS" for obstacle in obstacles) else {*bars}
    costly: Sequence[tuple[CostlyPaper, CauseClaim]] = ()
    if cluster:
        result = cluster_result(reckoning, card.season, cluster)
        if bars and result.rules.awards:
            decisive = bars & {*_costly(result.placing, card.unit)}
        others = {**_barred_above(result.as_asked.placing, card.unit)}
        costly = costly_papers(reckoning, card.season, cluster, card.unit, obstacles)
    own_causes = {
        position: (paper.positions, claim)
        for paper, claim in costly
        if paper.unit == card.unit
        for position in paper.positions
    }
    # The statement has no row for a rival's paper, nor for a correction.
    apart = {
        paper.events[0].position: (paper, claim)
        for paper, claim in costly
        if paper.unit != card.unit or paper.says
    }
    others |= {position: paper.unit for position, (paper, _) in apart.items()}
    moves = [*_moves(card, own_causes)]
    positions = {*bars, *background, *others, *_decisions(reckoning, card.season, card.unit)}
    positions |= {
        entry.position
        for posting in card.postings
        for entry in (*posting.withdrawals, *posting.amendments)
    }
    positions -= {step.event.position for step in moves}
    stored_events = sorted(
        reckoning.chosen(positions) if positions else (),
        key=lambda recorded: (recorded.on, recorded.order),
    )
    decisions, steps = [recorded for recorded in stored_events if recorded.topic in _DECISIONS], []
    for recorded, event in zip(
        stored_events, views_at(ledger, stored_events, reckoning.cut), strict=True
    ):
        paper, claim = apart.get(recorded.position, (None, None))
        other_rows = (row.facts.words() for row in paper.events[1:]) if paper else ()
        says = (paper and paper.says) or "; ".join(
            [_in_brief(recorded.facts) or event.says, *other_rows]
        )
        steps.append(
            ResultStep(
                says=says, event=event,
                entered_on=entered_late(event), claim=claim,
                decisive=bool(claim) or recorded.position in decisive,
                rival=None if is_about(card.unit, recorded) else others.get(recorded.position),
            )
        )  # fmt: skip
    steps = [*merge(moves, steps, key=lambda step: (step.event.on, step.event.order))]
    for index, step in enumerate(steps):
        event = step.event
        entered_on = event.first_recorded_at.astimezone(VIETNAM).date()
        before = (recorded for recorded in decisions if recorded.order < event.order)
        # Point out a step that was entered after a decision, although it is not dated after it.
        if unaware := [
            recorded
            for recorded in before
            if recorded.on > event.on or (recorded.on == event.on and step.decisive)
        ]:
            says = f"{step.says} (vào sổ sau khi đã có quyết định ngày {viet_day(unaware[0].on)})"
            steps[index] = replace(step, says=says, entered_on=entered_on)
    return tuple(steps)


def _in_brief(facts: Event) -> str | None:
    """Return a short wording, for the events whose own sentence is long."""
    match facts:
        case AwardNominated():
            return f"Cụm, khối suy tôn {facts.said.award(facts.level)}"
        case AwardDecided():
            authority = facts.said.body(facts.authority)
            return (
                f"{authority} quyết định {_OUTCOMES[facts.outcome]} {facts.said.award(facts.level)}"
            )
        case AwardBallotRecorded(met=False) if not facts.short_of:
            return (
                f"{VOTERS[facts.voters]} bỏ phiếu về {facts.said.award(facts.level)}: "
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


def _moves(
    card: Explanation, causes: Mapping[int, tuple[frozenset[int], CauseClaim]]
) -> Iterator[ResultStep]:
    """Yield the postings that changed anything; those of one day, author and paper are one step.

    `causes` has, by position, all positions of a paper that cost the unit something, and its claim.
    """

    def paper(row: PostingView) -> object:
        basis = row.author or row.kind, row.documents, row.reprimands
        cause = causes[row.position][0] if row.position in causes else None
        return row.on, row.entered_on, basis, cause, not row.criterion and row.position

    events = card.events()
    for _, (*rows,) in groupby((p for p in card.postings if p.amount or p.kind == "FIRST"), paper):
        first = rows[0]
        reason = first.reason if len({row.reason for row in rows}) == 1 else None
        is_cause = first.kind != "REMAINDER" and first.position in causes
        yield ResultStep(
            says=_describe_postings(rows), total=rows[-1].total, decisive=is_cause,
            event=replace(events[first.position], reason=reason, documents=first.documents),
            postings=tuple(rows), entered_on=first.entered_on,
            claim=causes[first.position][1] if is_cause else None,
        )  # fmt: skip


def _describe_postings(rows: Sequence[PostingView]) -> str:
    """Return in words the recorded sizes of some postings, and their effect if it is another."""

    def size(points: Decimal) -> str:
        return f"{'cộng' if points > 0 else 'trừ'} {viet_whole(abs(points))} điểm"

    first, effect = rows[0], sum((row.effect for row in rows), Decimal(0))
    if not first.criterion:
        return first.kind_name + ("" if first.kind == "FIRST" else f": {size(first.amount)}")
    name = f"«{before_name(first.criterion, '. ')}{first.criterion_name or ''}»"
    says = ", ".join(f"{size(row.amount)} ở {row.criterion if rows[1:] else name}" for row in rows)
    if first.reprimands:
        says += f" vì {'; '.join(first.reprimands)}"
    if effect != sum(row.amount for row in rows):
        says += f" (tính vào tổng: {size(effect) if effect else 'không đổi'})"
    return says[0].upper() + says[1:] if first.author else f"{first.kind_name}: {says}"


@reckoned
def _decisions(reckoning: Reckoning, season: str, unit: str) -> list[int]:
    """Return the positions of the unit's nomination, lost ballots, and decisions about it."""
    award, last = reckoning.state(Award, season, unit), {}
    for recorded in award.past:
        if type(recorded.facts) in {AwardBallotRecorded, AwardDecided, AwardCancelled}:
            last[recorded.topic, recorded.facts.level] = recorded
    events = [r for r in last.values() if not getattr(r.facts, "met", False)]
    events += [r for r in award.past if type(r.facts) is AwardNominated][-1:]
    events += [r for r in award.past if type(r.facts) is NominationEnded][-1:]
    return [r.position for r in (*events, *reckoning.state(UnitGrade, season, unit).past[-1:])]


def _costly(placing: Placing, unit: str) -> Iterator[int]:
    """Yield the positions of the facts that bar an award which the unit's points would reach."""
    ranks = placing.ranks
    for code, places in placing.awards.items() if unit in ranks else ():
        ahead = sum(ranks.get(u, 0) < ranks[unit] for u in {*places.inside, *places.contending})
        if places.number is None or ahead < places.number:
            unmet = [f for f in placing.grounds[unit].verdict(code).findings if f.effect in AGAINST]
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
                if finding.effect in AGAINST and finding.ground != "SCORE" and finding.positions:
                    units_by_position[finding.positions[-1]] = other
    return units_by_position
