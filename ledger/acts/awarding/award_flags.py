"""Compute award verdicts, and flag granted awards for review when their facts change (R-27).

A "verdict" (`Relied`) says whether a unit is eligible for an award "level". It is computed
from the unit's "case": its scorecard, conduct, grade and party rating. A grant stores its
verdict. If a later command changes it, say by cutting the score, a review flag is recorded
in that command's transaction; the award itself stays granted.

A "lowering" is a demotion from a higher award, found from the cluster's ranking.
An `Act` is a decision bound to a stream.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from itertools import groupby
from typing import Any, NamedTuple, cast

from ledger.acts.context import ActContext
from ledger.acts.scoring.recomputing import may_move, preview_events, versions, with_events
from ledger.aggregates.award import Award, AwardDecided, Level, ReviewCause
from ledger.aggregates.award import Verdict as Relied
from ledger.aggregates.award.award import Decision, needs_review
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.grade import grade_stream
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.journal import Act
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError, Event, Histories
from ledger.projections.cluster_result import OF_A_UNIT
from ledger.projections.eligibility import NOTHING_KNOWN, UnitCase, case, known_in_memory
from ledger.projections.inversions import days_of
from ledger.projections.projection import kind_of
from ledger.projections.rosters import places
from ledger.questions.awarding.award_grounds import (
    case_without,
    corrected_total,
    facts_after,
    verdict_to_record,
)
from ledger.questions.awarding.lowering import Lowering, lowering
from ledger.rulebook.placing import omitted_awards
from ledger.rulebook.regulation import Regulation

CAUSES = {k: cast("ReviewCause", s.review_cause) for k, s in STREAMS.items() if s.review_cause}
"""Maps each stream type that can affect a verdict to the cause that a review flag records."""


def histories_about(desk: ActContext, season: str, unit: str) -> Histories:
    """Return the histories of the streams that may affect a unit's eligibility in a season.

    Ratings that do not exist yet are included without events, so that an act that relies on their
    absence has a concurrency conflict if one is recorded.
    """
    desk.ledger.kept.expect_complete(recount_for=desk.mandate)
    journal = desk.ledger.journal
    organisations = journal.streams(PartyOrganisation.stream_prefix())
    ratings = {PartyRating.stream_id(season, o.partition("/")[2]) for o in organisations}
    return journal.histories(
        [
            Season.stream_id(season),
            Scorecard.stream_id(season, unit),
            Conduct.stream_id(season, unit),
            Matters.stream_id(season, unit),
            grade_stream(season, unit),
            *sorted(ratings.union(journal.streams(PartyRating.stream_prefix(season)))),
        ]
    )


def case_of(season: str, unit: str, histories: Histories, on: date) -> UnitCase:
    """Return the facts about a unit in these histories, under the regulation of a day."""
    return case(known_in_memory(histories, season, unit) or NOTHING_KNOWN, on)


class StepVerdict(NamedTuple):
    """The verdicts for one nomination, proposal or decision.

    Attributes:
        then: The verdict as of the command's effective date.
        now: The verdict from all known events, including later-dated ones.
        cause: The first later-dated event that calls for a review; None if `now` needs none.
        relies_on: The versions of the streams that were read.
    """

    then: Relied
    now: Relied
    cause: AnyRecorded | None
    relies_on: dict[str, int]


def step_verdict(
    desk: ActContext, season: str, unit: str, level: Level, *, nominates: bool = False
) -> StepVerdict:
    """Return the verdicts for a nomination, proposal or decision."""
    histories = histories_about(desk, season, unit)
    on, rules = desk.mandate.on, desk.scope.rules
    award = desk.ledger.state(Award, season, unit)
    read_versions = {**versions(histories), award.stream: award.version}
    higher = level

    def verdict_without(events: Sequence[AnyRecorded]) -> Relied:
        unit_case = case_without(histories, award, on, events)
        return verdict_to_record(
            unit_case, level, award, desk.ledger.regulations.by_id(unit_case.regulation), higher
        )

    later = facts_after(histories, unit, on) if desk.mandate.dated else []
    day_verdict = verdict_without(later)
    if _falls_below(level, day_verdict):
        demotion = _lowering(
            desk, award, level, histories, read_versions, rules, on if desk.mandate.dated else None
        )
        # A nomination counts as already lowered only if the higher award has a quota, and
        # conditions of its own.
        is_plain = (
            demotion and demotion.is_numbered and demotion.higher not in omitted_awards(rules, ())
        )
        if demotion and (is_plain or not nominates):
            higher = demotion.higher
            day_verdict = verdict_without(later)
    now = verdict_without(()) if later else day_verdict
    calls_for_review = partial(needs_review, level, day_verdict, rules=rules)
    # Add the later events back one by one, to find the first that makes a review necessary.
    causes = (r for n, r in enumerate(later, 1) if calls_for_review(verdict_without(later[n:])))
    return StepVerdict(
        day_verdict, now, next(causes) if calls_for_review(now) else None, read_versions
    )


def _falls_below(level: Level, verdict: Relied) -> bool:
    """Return whether the unit requested and merits `level`, but the verdict downgrades it."""
    return verdict.headline == "DOWNGRADED" and verdict.requested == verdict.merit == level


def _lowering(
    desk: ActContext,
    award: Award,
    level: Level,
    own_histories: Histories,
    read_versions: dict[str, int],
    rules: Regulation,
    day: date | None = None,
) -> Lowering | None:
    """Return how the cluster's ranking lowers a unit's award, or None if it does not.

    The versions of the rival units' streams are added to `read_versions`.
    """
    season = award.code(1)
    year = desk.ledger.state(Season, season)
    for cluster in desk.ledger.states(Cluster).values():
        members = places(cluster, year, day)
        if cluster.council == year.council and (award.code(2), None) in members:
            streams = (kind.stream_id(season, unit) for unit, _ in members for kind in OF_A_UNIT)
            rivals = desk.ledger.journal.histories([Guidance.stream_id(season), *streams])
            read_versions |= versions(rivals) | read_versions  # The version read first wins.
            return lowering({**rivals, **own_histories}, cluster, award, level, rules, day)
    return None


def verdict_now(
    desk: ActContext, season: str, unit: str, level: Level, award: Award | None = None
) -> tuple[Relied, dict[str, int]]:
    """Return the verdict on a unit's grant from everything known, and the versions it relies on."""
    histories = histories_about(desk, season, unit)
    award = award or desk.ledger.state(Award, season, unit)
    unit_case = case_of(season, unit, histories, desk.mandate.on)
    verdict = verdict_to_record(
        unit_case, level, award, desk.ledger.regulations.by_id(unit_case.regulation)
    )
    return verdict, {**versions(histories), award.stream: award.version}


def flags_on_late_grants(
    desk: ActContext, acts: Sequence[Act[Any]], verdicts: Mapping[tuple[str, Level], StepVerdict]
) -> Iterator[Act[Award]]:
    """Yield a review flag for each backdated grant that a later-dated event already undermines.

    The grant would have got this flag if events had been entered in date order.
    """

    def deciding(nth: int, grant: AnyRecorded, cause: AnyRecorded, now: Relied) -> Act[Award]:
        def flag(award: Award, first: int) -> Event:
            return award.after(grant.model_copy(update={"position": first + nth})).flag_review(
                grant.facts.level, because_of=cause.position, cause=CAUSES[kind_of(cause.stream)],
                now=now, rules=desk.scope.rules,
            )  # fmt: skip

        return Act(Award, grant.stream, lambda award: partial(flag, award), on=min(days_of(cause)))

    if any(verdict.cause for verdict in verdicts.values()):
        for index, event in enumerate(preview_events(desk, acts)):
            _, now, cause, _ = verdicts[Award.part(event.stream, "unit"), event.facts.level]
            if cause and type(event.facts) is AwardDecided and event.facts.outcome == "GRANTED":
                yield deciding(index, event, cause, now)


def flags_after(
    desk: ActContext, acts: Sequence[Act[Any]], grounds: Mapping[str, Collection[str]]
) -> tuple[list[Act[Award]], dict[str, int]]:
    """Return flags for the granted awards whose verdict `acts` change, and the versions read.

    `grounds` maps each award stream to the changed streams that affect it. If an award is
    decided concurrently on the old data, the version check makes the command retry and flag it.
    """
    awards = desk.states(Award, [*grounds])
    flags, reliance = list[Act[Award]](), {award.stream: award.version for award in awards}
    granted_awards = [award for award in awards if any(map(award.granted, award.decisions))]
    if not granted_awards:
        return flags, reliance
    of_acts = desk.ledger.journal.histories([act.stream for act in acts])
    reliance = versions(of_acts) | reliance
    new_events = preview_events(desk, acts)
    # Points recomputed after a voiding are backdated, but the flag takes the date of the voiding.
    voids = {event.position for event in new_events if isinstance(event.facts, EnteredInError)}
    recomputed_streams = {
        event.stream for event in new_events if getattr(event.facts, "because_of", None) in voids
    }
    for award in granted_awards:
        streams = grounds[award.stream]
        causes = [
            index
            for index, event in enumerate(new_events)
            if event.stream in streams and may_move(event)
        ]
        if not causes:
            continue
        before = histories_about(desk, award.code(1), award.code(2))
        reliance = versions(before) | reliance  # the version read first is the one relied on
        is_dated = any(
            act.on for act in acts if act.stream in streams and act.stream not in recomputed_streams
        )
        steps = (
            _steps(new_events, causes)
            if is_dated
            else [_Step(causes[0], new_events, desk.mandate.on)]
        )
        flags += _flags(desk, award, before, steps, reliance)
    return flags, reliance


class _Step(NamedTuple):
    """One change to a unit's facts, within a command.

    Attributes:
        because: The index, among the command's events, of the event that starts the change.
        made: The command's events up to the end of the change.
        on: The change's effective date.
    """

    because: int
    made: Sequence[AnyRecorded]
    on: date


def _steps(new_events: Sequence[AnyRecorded], causes: Sequence[int]) -> Iterator[_Step]:
    """Split a command's events into successive changes; a void is grouped with its replacement."""
    facts = [n for n in causes if not isinstance(new_events[n].facts, EnteredInError)] or causes
    for _, (*step,) in groupby(
        facts, lambda n: getattr(new_events[n].facts, "because_of", new_events[n].position)
    ):
        yield _Step(step[0], new_events[: step[-1] + 1], new_events[step[0]].on)


def _flags(
    desk: ActContext,
    award: Award,
    before: Histories,
    steps: Iterable[_Step],
    read_versions: dict[str, int],
) -> Iterator[Act[Award]]:
    """Yield the flags on one unit's granted awards, for each step that changes their verdict."""
    season = award.code(1)
    unit = award.code(2)
    today = desk.ledger.today()
    history = desk.ledger.journal.history(award.stream)
    days = {r.position: min(r.on, today) for r in history}
    after = before
    flagged_levels = set[Level]()
    for because, new_events, on in steps:
        old_case = case_of(season, unit, after, on)
        after = with_events(before, new_events)
        now = case_of(season, unit, after, on)
        cause = CAUSES[kind_of(new_events[because].stream)]
        rules = desk.ledger.regulations.by_id(now.regulation)
        card = after[Scorecard.stream_id(season, unit)]
        new_award = Award.folded(
            award.stream, [*history, *(r for r in new_events if r.stream == award.stream)]
        )
        for level in (level for level in award.decisions if level in rules.rank):
            verdict, higher = verdict_to_record(now, level, award, rules), None
            grant = new_award.decisions.get(level)
            if _falls_below(level, verdict) and (
                demotion := _lowering(desk, award, level, after, read_versions, rules)
            ):
                verdict = verdict_to_record(now, level, award, rules, higher := demotion.higher)
            grant_verdict = _as_corrected(new_award, grant, card, verdict) if grant else None
            is_first = grant and not (grant.moved or level in flagged_levels)
            if (
                is_first
                and grant_verdict
                and not needs_review(level, grant_verdict, verdict, rules)
            ):
                continue  # it is no worse than it was granted, and no flag is left to close
            if award.granted(level) and verdict.differs(
                verdict_to_record(old_case, level, award, rules, higher)
            ):
                flagged_levels.add(level)
                flag = _flag(award.stream, level, cause, (grant_verdict, verdict), because, rules)
                yield replace(flag, on=max(on, days[award.decisions[level].position]))


def _as_corrected(
    award: Award, grant: Decision, card: Sequence[AnyRecorded], now: Relied
) -> Relied:
    """Return a grant's stored verdict, with any mistyped total fixed if the conclusion holds."""
    stands_at = next(r.stands_at for r in award.past if r.position == grant.position)
    right = corrected_total(grant.verdict.points, stands_at, card)
    if right and now.conclusion == grant.verdict.conclusion:
        return grant.verdict.model_copy(update={"points": right.points})
    return grant.verdict


def _flag(
    stream: str,
    level: Level,
    cause: ReviewCause,
    verdicts: tuple[Relied | None, Relied],
    nth: int,
    rules: Regulation,
) -> Act[Award]:
    """Return the flag caused by the nth event of the act, whose position is known once recorded."""
    grant_verdict, now = verdicts

    def decision(award: Award) -> Callable[[int], Event]:
        return lambda first: award.flag_review(
            level, because_of=first + nth, cause=cause, then=grant_verdict, now=now, rules=rules
        )

    return Act(Award, stream, decision)
