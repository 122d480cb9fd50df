"""The steps that led to a unit's result (các bước dẫn đến kết quả)."""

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
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, EnteredInError, Event, standing
from ledger.kernel.values import VIETNAM, Points, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.questions.answer import EventView, views_at
from ledger.questions.awarding.deciding_acts import deciding_place, is_about, is_change
from ledger.questions.awarding.obstacles import AGAINST, CENT, Contender, Obstacle
from ledger.questions.awarding.outcomes import (
    AwardOutcome,
    OutcomeHistory,
    OutcomeStep,
    ReplayedYear,
    cluster_outcomes,
    replayed_year,
)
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
    """

    says: str
    event: EventView
    total: Points | None = None
    decisive: bool = False
    rival: str | None = None
    postings: tuple[PostingView, ...] = ()
    entered_on: date | None = None


def result_steps(
    ledger: Ledger,
    read: Reckoning,
    card: Explanation,
    cluster: str | None,
    obstacles: Sequence[Obstacle],
    background: Sequence[int] = (),
) -> tuple[ResultStep, ...]:
    """Return the changes of points, the facts behind obstacles and remarks, and the decisions.

    Changes keep the order of the statement, in which they add up. The rest joins them by day.
    """
    bars = {position for one in obstacles for position in one.positions[-1:]}
    others: dict[int, str | None] = {}
    decisive = set() if any(one.kind == "POINTS" for one in obstacles) else {*bars}
    if cluster:
        result = cluster_result(read, card.season, cluster)
        if bars and result.rules.awards:
            decisive = bars & {*_costly(result.placing, card.unit)}
        moved, is_lost = _moved_by_others(read, card.season, cluster, card.unit)
        others = {**_barred_above(result.as_asked.placing, card.unit), **moved}
        decisive.update(sorted(moved)[-1:] if is_lost else ())
    moves = [*_moves(card, dict(_deciding(read, card, cluster, obstacles)))]
    positions = {*bars, *background, *others, *_decisions(read, card.season, card.unit)}
    positions |= {e.position for p in card.postings for e in (*p.withdrawals, *p.amendments)}
    positions -= {step.event.position for step in moves}
    chosen = sorted(read.chosen(positions) if positions else (), key=lambda r: (r.on, r.order))
    decisions, steps = [r for r in chosen if r.topic in _DECISIONS], []
    for r, event in zip(chosen, views_at(ledger, chosen, read.cut), strict=True):
        steps.append(
            ResultStep(
                says=_in_brief(r.facts) or event.says, event=event, entered_on=entered_late(event),
                decisive=r.position in decisive,
                rival=None if is_about(card.unit, r) else others.get(r.position),
            )
        )  # fmt: skip
    steps = [*merge(moves, steps, key=lambda step: (step.event.on, step.event.order))]
    for n, step in enumerate(steps):
        event = step.event
        entered = event.first_recorded_at.astimezone(VIETNAM).date()
        before = (r for r in decisions if r.order < event.order)
        if unaware := [
            r for r in before if r.on > event.on or (r.on == event.on and step.decisive)
        ]:
            says = f"{step.says} (vào sổ sau khi đã có quyết định ngày {viet_day(unaware[0].on)})"
            steps[n] = replace(step, says=says, entered_on=entered)
    return tuple(steps)


def _in_brief(facts: Event) -> str | None:
    """Return a short wording, for the events whose own sentence is long."""
    match facts:
        case AwardNominated():
            return f"Cụm, khối suy tôn {facts.said.award(facts.level)}"
        case AwardDecided():
            who = facts.said.body(facts.authority)
            return f"{who} quyết định {_OUTCOMES[facts.outcome]} {facts.said.award(facts.level)}"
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


def _moves(card: Explanation, deciding: Mapping[int, str]) -> Iterator[ResultStep]:
    """Yield the postings that changed anything; those of one day, author and paper are one step."""

    def paper(row: PostingView) -> object:
        stands_alone = row.position in deciding or not row.criterion
        basis = row.author or row.kind, row.documents, row.reprimands
        return row.on, row.entered_on, basis, stands_alone and row.position

    events = card.events()
    for _, (*rows,) in groupby((p for p in card.postings if p.amount or p.kind == "FIRST"), paper):
        first, says = rows[0], _moved(rows)
        reason = first.reason if len({row.reason for row in rows}) == 1 else None
        so = first.kind != "REMAINDER" and deciding.get(first.position)
        yield ResultStep(
            says=f"{says}, {so}" if so else says, total=rows[-1].total, decisive=bool(so),
            event=replace(events[first.position], reason=reason, documents=first.documents),
            postings=tuple(rows), entered_on=first.entered_on,
        )  # fmt: skip


def _moved(rows: Sequence[PostingView]) -> str:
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


def _deciding(
    read: Reckoning, card: Explanation, cluster: str | None, obstacles: Sequence[Obstacle]
) -> Iterator[tuple[int, str]]:
    """Yield the events by which the unit lost its place and its threshold, and that in words.

    A cut is not blamed if it was given back, or crossed a mark only with points that no act bears.
    """
    events, falls = card.events(), []
    for (at, is_act), (*rows,) in groupby(
        card.postings, lambda p: (p.position, p.kind != "REMAINDER")
    ):
        was, now = rows[0].total - rows[0].effect, rows[-1].total
        falls += [(at, was, now)] if is_act and was > now else []
    for one in obstacles if falls else ():
        lost = (
            cluster and one.needed != one.threshold and _lost(read, card.season, cluster, card.unit)
        )
        if lost:
            mark, counted = lost
            fell = [
                at for at, was, now in falls
                if was >= mark >= now and any(place in counted for place in events[at].order)
            ]  # fmt: skip
            yield from (
                (at, "nên không còn đủ điểm vào suất")
                for at in fell[-1:]
                if _is_to_blame(card.postings, at, mark + CENT)
            )
        if one.threshold and card.postings[-1].total < one.threshold:
            crossed = [(at, was) for at, was, now in falls if was >= one.threshold > now]
            yield from (
                (at, f"nên xuống dưới mốc\u00a0{viet_whole(one.threshold)}")
                for at, was in crossed[-1:]
                if _is_to_blame(card.postings, at, one.threshold)
                if not cluster or _gets_more(read, card.season, cluster, card.unit, was)
            )


@reckoned
def _gets_more(read: Reckoning, season: str, cluster: str, unit: str, total: Decimal) -> bool:
    """Tell whether a unit would have or tie for another place with a higher total.

    The quotas count in full: an award may have lapsed only because this unit fell.
    """
    among = Contender(result := cluster_result(read, season, cluster), unit)
    own = result.units[unit].entrant
    ranks_by = own.ranks_by and own.ranks_by + total - (own.facts.points or total)
    raised = own._replace(facts=own.facts._replace(points=total), ranks_by=ranks_by)
    placing = result.placing_with({unit: raised}, among.unnumbered)
    is_tied = any(unit in places.contending for places in placing.awards.values())
    return is_tied or among.gets(placing, unit) != among.gets(among.placing, unit)


def _is_to_blame(rows: Sequence[PostingView], position: int, needed: Decimal) -> bool:
    end = max(n for n, row in enumerate(rows, 1) if row.position == position)
    unborne = sum(row.effect for row in rows[:end] if row.kind == "REMAINDER")
    cuts = (p for p in rows if p.position == position and p.amount < 0 and p.kind != "REMAINDER")
    raises = [row for row in rows[end:] if row.amount > 0]
    return rows[end - 1].total - min(unborne, 0) < needed and any(
        sum(row.amount for row in raises if row.criterion == cut.criterion) < -cut.amount
        for cut in cuts
    )


@reckoned
def _lost(read: Reckoning, season: str, cluster: str, unit: str) -> tuple[Decimal, range] | None:
    """Return how the unit last lost its place, if that was by a fall of its own total.

    That is the total which the rival who passed it had then, and the positions of the changes that
    came to count then: those of a review count together, once every line is scored.
    """
    has_awards = bool(cluster_result(read, season, cluster).rules.awards)

    def place(outcome: AwardOutcome) -> object:
        return (outcome.inside, outcome.tied) if has_awards else outcome.grade

    on = read.valid_on or read.state(Season, season).ends_on or date.max
    histories = cluster_outcomes(read, season, cluster, on)
    own = histories[unit].steps if unit in histories else []
    last = next((s for s in reversed(own) if place(s.before) != place(s.after)), None)
    if not last or (was := last.total_before or 0) <= (now := last.total_after or 0):
        return None
    marks = [
        its.total_after
        for other, history in histories.items()
        for its in history.steps
        if other != unit and its.position == last.position and place(its.before) != place(its.after)
        if its.total_after is not None and was >= its.total_after >= now
    ]
    moved = (s.position for s in own if s.total_before != s.total_after)
    since = max((at for at in moved if at < last.position), default=0)
    return (min(marks), range(since + 1, last.position + 1)) if marks else None


@reckoned
def _decisions(read: Reckoning, season: str, unit: str) -> list[int]:
    """Return the positions of the unit's nomination, lost ballots, and decisions about it."""
    award, last = read.state(Award, season, unit), {}
    for recorded in award.past:
        if type(recorded.facts) in {AwardBallotRecorded, AwardDecided, AwardCancelled}:
            last[recorded.topic, recorded.facts.level] = recorded
    told = [r for r in last.values() if not getattr(r.facts, "met", False)]
    told += [r for r in award.past if type(r.facts) is AwardNominated][-1:]
    told += [r for r in award.past if type(r.facts) is NominationEnded][-1:]
    return [r.position for r in (*told, *read.state(UnitGrade, season, unit).past[-1:])]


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
    """Return by position the facts that keep out the nearest units whose place this one has."""
    return {
        position: other
        for code, places in placing.awards.items()
        for other in places.moved_up.get(unit, ())[-2:]
        for finding in placing.grounds[other].verdict(code).findings
        if finding.effect in AGAINST and finding.ground != "SCORE"
        for position in finding.positions[-1:]
    }


@reckoned
def _moved_by_others(
    read: Reckoning, season: str, cluster: str, unit: str
) -> tuple[dict[int, str | None], bool]:
    """Return the events that last moved the unit's place, unless its own did, each with its unit.

    The flag tells whether it lost the place.
    """
    result = cluster_result(read, season, cluster)
    if all(places.number is None for places in result.placing.awards.values()):
        return {}, False
    on = read.valid_on or read.state(Season, season).ends_on or date.max
    year = replayed_year(read, season, cluster, on, True)  # noqa: FBT003 — with reviews
    own = year.histories[unit].steps if unit in year.histories else []
    step = next((s for s in reversed(own) if _moves_place(s)), None)
    if not step or _moves_case(step):
        return {}, False
    causes: list[tuple[AnyRecorded, str | None]] = [
        (r, None) for r in step.events if step.before.tied and Guidance.owns(r.stream)
    ]
    for other, history in year.histories.items():
        causes += ((r, other) for r in _changes_counted(year, history, step.position))
    valid = {r.position for s in {r.stream for r, _ in causes} for r in standing(year.events[s])}
    whose = {
        r.position: other
        for r, other in causes
        if r.position in valid and type(r.facts) is not EnteredInError
    }
    latest = sorted(whose, reverse=True)
    # Without a corrected event there would be no fact at all, and not the one that it replaced.
    deciding = latest[:1] if step.corrector else deciding_place(year, unit, latest)
    is_lost = any(code in step.after.outside for code in (*step.before.inside, *step.before.tied))
    return {position: whose[position] for position in deciding}, is_lost


def _changes_counted(
    year: ReplayedYear, history: OutcomeHistory, position: int
) -> Iterator[AnyRecorded]:
    """Yield a unit's own changes that came to count at a position, if they moved its place."""
    steps = [step for step in history.steps if step.position <= position]
    last = steps.pop() if steps else None
    if last and last.position == position and _moves_place(last) and _moves_case(last):
        events = [r for r in last.events if is_about(history.unit, r)]
        if last.total_before != last.total_after and not last.corrector:
            counted = (s.position for s in steps if s.total_before != s.total_after)
            since = max(counted, default=history.baselines[0].position)
            card = year.events[Scorecard.stream_id(year.now.season, history.unit)]
            events += (r for r in card if since < r.position < position and lines_set(r.facts))
        yield from filter(is_change, events)


def _moves_place(step: OutcomeStep) -> bool:
    return (step.before.inside, step.before.tied) != (step.after.inside, step.after.tied)


def _moves_case(step: OutcomeStep) -> bool:
    return (step.before.open, step.total_before) != (step.after.open, step.total_after)
