"""Compute award verdicts, and flag granted awards for review when their facts change (R-27).

A `Verdict` says whether a unit is eligible for an award "level". It is computed from the unit's
"case": its scorecard, conduct, grade and party rating. A grant stores its verdict. If a later
command changes it, say by cutting the score, a review flag is recorded in that command's
transaction; the award itself stays granted.

A shortcoming can downgrade a unit to a lower award. So a verdict that says "downgraded below this
level" may be too harsh: the level may already be the downgrade from a higher award, which the
ranking of the unit's cluster would have given it.

An `Act` is a decision function bound to a stream. To cite another event of the same transaction,
it returns a function of the position that the transaction's first event will get. `desk` is the
command's context, and `desk.mandate` its metadata: `on` is the effective date, and `dated` says
that the author gave it.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from itertools import groupby
from typing import Any, NamedTuple, cast

from ledger.acts.context import ActContext
from ledger.acts.scoring.recomputing import (
    may_change_points,
    preview_events,
    stream_versions,
    with_events,
)
from ledger.aggregates.award import Award, AwardDecided, Level, ReviewCause, Verdict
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
from ledger.projections.cluster_result import UNIT_AGGREGATES
from ledger.projections.eligibility import (
    NOTHING_KNOWN,
    UnitCase,
    build_unit_case,
    fold_known_facts,
)
from ledger.projections.inversions import days_of
from ledger.projections.projection import kind_of
from ledger.projections.rosters import MemberPlace, season_members
from ledger.questions.awarding.award_grounds import (
    case_without,
    corrected_total,
    facts_after,
    verdict_to_record,
)
from ledger.questions.awarding.downgrades import AwardDowngrade, find_downgrade
from ledger.rulebook.placing import omitted_awards
from ledger.rulebook.regulation import Regulation

CAUSES = {
    kind: cast("ReviewCause", aggregate.review_cause)
    for kind, aggregate in STREAMS.items()
    if aggregate.review_cause
}
"""Maps each stream type that can affect a verdict to the cause that a review flag records."""


def eligibility_histories(desk: ActContext, season: str, unit: str) -> Histories:
    """Return the histories of the streams that may affect a unit's eligibility in a season.

    Ratings that do not exist yet are included without events, so that an act that relies on their
    absence has a concurrency conflict if one is recorded.
    """
    desk.ledger.cache.expect_complete(recount_for=desk.mandate)
    journal = desk.ledger.journal
    ratings = {
        PartyRating.stream_id(season, PartyOrganisation.part(stream, "organisation"))
        for stream in journal.streams(PartyOrganisation.stream_prefix())
    }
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
    return build_unit_case(fold_known_facts(histories, season, unit) or NOTHING_KNOWN, on)


class StepVerdict(NamedTuple):
    """The verdicts for one nomination, proposal or decision.

    Attributes:
        then: The verdict as of the command's effective date.
        now: The verdict from all known events, including later-dated ones.
        cause: The first later-dated event that calls for a review; None if `now` needs none.
        relies_on: The versions of the streams that were read.
    """

    then: Verdict
    now: Verdict
    cause: AnyRecorded | None
    relies_on: dict[str, int]


def step_verdict(
    desk: ActContext, season: str, unit: str, level: Level, *, nominates: bool = False
) -> StepVerdict:
    """Return the verdicts for a nomination, proposal or decision."""
    histories = eligibility_histories(desk, season, unit)
    on, rules = desk.mandate.on, desk.scope.rules
    award = desk.ledger.state(Award, season, unit)
    read_versions = {**stream_versions(histories), award.stream: award.version}

    def verdict_without(events: Sequence[AnyRecorded], downgraded_from: Level) -> Verdict:
        unit_case = case_without(histories, award, on, events)
        case_rules = desk.ledger.regulations.by_id(unit_case.regulation)
        return verdict_to_record(unit_case, level, award, case_rules, downgraded_from)

    stated_day = on if desk.mandate.dated else None
    later_events = facts_after(histories, unit, on) if stated_day else []
    downgraded_from = level
    day_verdict = verdict_without(later_events, downgraded_from)
    if _falls_below(level, day_verdict):
        downgrade = _downgrade_by_ranking(
            desk, award, level, histories, read_versions, rules, stated_day
        )
        if downgrade and (_counts_for_nomination(downgrade, rules) or not nominates):
            downgraded_from = downgrade.higher
            day_verdict = verdict_without(later_events, downgraded_from)
    now = verdict_without((), downgraded_from) if later_events else day_verdict
    calls_for_review = partial(needs_review, level, day_verdict, rules=rules)
    if not calls_for_review(now):
        return StepVerdict(day_verdict, now, cause=None, relies_on=read_versions)
    # Add the later events back one by one, to find the first that makes a review necessary.
    cause = next(
        event
        for added_count, event in enumerate(later_events, 1)
        if calls_for_review(verdict_without(later_events[added_count:], downgraded_from))
    )
    return StepVerdict(day_verdict, now, cause, read_versions)


def _counts_for_nomination(downgrade: AwardDowngrade, rules: Regulation) -> bool:
    """Return whether a nomination for the lower award counts as already downgraded.

    It does only if a quota gives the unit the higher award, and that has conditions of its own.
    """
    return downgrade.has_quota_slot and downgrade.higher not in omitted_awards(rules, quotas=())


def _season_and_unit(award: Award) -> tuple[str, str]:
    return Award.part(award.stream, "season"), Award.part(award.stream, "unit")


def _falls_below(level: Level, verdict: Verdict) -> bool:
    """Return whether the unit requested and merits `level`, but the verdict downgrades it."""
    return verdict.headline == "DOWNGRADED" and verdict.requested == verdict.merit == level


def _downgrade_by_ranking(
    desk: ActContext,
    award: Award,
    level: Level,
    own_histories: Histories,
    read_versions: dict[str, int],
    rules: Regulation,
    day: date | None = None,
) -> AwardDowngrade | None:
    """Return the downgrade from a higher award that the unit's rank in its cluster implies, if any.

    The versions of the rival units' streams are added to `read_versions`.
    """
    season, unit = _season_and_unit(award)
    year = desk.ledger.state(Season, season)
    lasting_member = MemberPlace(unit, left_on=None)
    for cluster in desk.ledger.states(Cluster).values():
        members = season_members(cluster, year, day)
        if cluster.council == year.council and lasting_member in members:
            streams = (
                kind.stream_id(season, member.unit)
                for member in members
                for kind in UNIT_AGGREGATES
            )
            rivals = desk.ledger.journal.histories([Guidance.stream_id(season), *streams])
            read_versions |= stream_versions(rivals) | read_versions  # The version read first wins.
            return find_downgrade({**rivals, **own_histories}, cluster, award, level, rules, day)
    return None


def verdict_now(
    desk: ActContext, season: str, unit: str, level: Level, award: Award | None = None
) -> tuple[Verdict, dict[str, int]]:
    """Return the verdict on a unit's grant from everything known, and the versions it relies on."""
    histories = eligibility_histories(desk, season, unit)
    award = award or desk.ledger.state(Award, season, unit)
    unit_case = case_of(season, unit, histories, desk.mandate.on)
    verdict = verdict_to_record(
        unit_case, level, award, desk.ledger.regulations.by_id(unit_case.regulation)
    )
    return verdict, {**stream_versions(histories), award.stream: award.version}


def flags_on_late_grants(
    desk: ActContext, acts: Sequence[Act[Any]], verdicts: Mapping[tuple[str, Level], StepVerdict]
) -> Iterator[Act[Award]]:
    """Yield a review flag for each backdated grant that a later-dated event already undermines.

    The grant would have got this flag if events had been entered in date order.
    """

    def flag_act(index: int, grant: AnyRecorded, cause: AnyRecorded, now: Verdict) -> Act[Award]:
        def flag(award: Award, first_position: int) -> Event:
            # The grant is in the same transaction, so `award` does not contain it yet.
            positioned_grant = grant.model_copy(update={"position": first_position + index})
            return award.after(positioned_grant).flag_review(
                grant.facts.level, because_of=cause.position, cause=CAUSES[kind_of(cause.stream)],
                now=now, rules=desk.scope.rules,
            )  # fmt: skip

        return Act(Award, grant.stream, lambda award: partial(flag, award), on=min(days_of(cause)))

    if not any(verdict.cause for verdict in verdicts.values()):
        return
    for index, event in enumerate(preview_events(desk, acts)):
        verdict = verdicts[Award.part(event.stream, "unit"), event.facts.level]
        is_grant = type(event.facts) is AwardDecided and event.facts.outcome == "GRANTED"
        if verdict.cause and is_grant:
            yield flag_act(index, event, verdict.cause, verdict.now)


def review_flags_after(
    desk: ActContext, acts: Sequence[Act[Any]], grounds: Mapping[str, Collection[str]]
) -> tuple[list[Act[Award]], dict[str, int]]:
    """Return flags for the granted awards whose verdict `acts` change, and the versions read.

    `grounds` maps each award stream to the changed streams that affect it. If an award is
    decided concurrently on the old data, the version check makes the command retry and flag it.
    """
    awards = desk.states(Award, [*grounds])
    flags: list[Act[Award]] = []
    read_versions = {award.stream: award.version for award in awards}
    granted_awards = [award for award in awards if any(map(award.is_granted, award.decisions))]
    if not granted_awards:
        return flags, read_versions
    act_histories = desk.ledger.journal.histories([act.stream for act in acts])
    read_versions = stream_versions(act_histories) | read_versions
    new_events = preview_events(desk, acts)
    separately_dated = _streams_with_own_dates(acts, new_events)
    for award in granted_awards:
        streams = grounds[award.stream]
        cause_indexes = [
            index
            for index, event in enumerate(new_events)
            if event.stream in streams and may_change_points(event)
        ]
        if not cause_indexes:
            continue
        before = eligibility_histories(desk, *_season_and_unit(award))
        read_versions = stream_versions(before) | read_versions  # The version read first wins.
        changes: Iterable[_FactChange]
        if separately_dated.intersection(streams):  # each change gets a flag with its own date
            changes = _split_changes(new_events, cause_indexes)
        else:
            changes = [_FactChange(cause_indexes[0], new_events, desk.mandate.on)]
        flags += _flags_for_award(desk, award, before, changes, read_versions)
    return flags, read_versions


def _streams_with_own_dates(
    acts: Sequence[Act[Any]], new_events: Sequence[AnyRecorded]
) -> set[str]:
    """Return the streams whose new events carry effective dates of their own, not the command's.

    Points recomputed after a voiding do not count: their flag takes the date of the voiding.
    """
    voidings = {event.position for event in new_events if isinstance(event.facts, EnteredInError)}
    recomputed_streams = {
        event.stream for event in new_events if getattr(event.facts, "because_of", None) in voidings
    }
    return {act.stream for act in acts if act.on} - recomputed_streams


class _FactChange(NamedTuple):
    """One change to a unit's facts, within a command.

    Attributes:
        cause_index: The index, among the command's events, of the event that starts the change.
        events_so_far: The command's events up to the end of the change.
        on: The change's effective date.
    """

    cause_index: int
    events_so_far: Sequence[AnyRecorded]
    on: date


def _split_changes(
    new_events: Sequence[AnyRecorded], cause_indexes: Sequence[int]
) -> Iterator[_FactChange]:
    """Split a command's events into successive changes: neighbours with one origin form one."""
    # A voiding is part of the change that its replacement makes, unless there are only voidings.
    without_voidings = [
        index for index in cause_indexes if not isinstance(new_events[index].facts, EnteredInError)
    ]

    def origin(index: int) -> int:
        """Return the position of the event from which this one is derived, or else its own."""
        return getattr(new_events[index].facts, "because_of", new_events[index].position)

    for _, group in groupby(without_voidings or cause_indexes, origin):
        indexes = list(group)
        first, last = indexes[0], indexes[-1]
        yield _FactChange(first, new_events[: last + 1], new_events[first].on)


def _flags_for_award(
    desk: ActContext,
    award: Award,
    before: Histories,
    changes: Iterable[_FactChange],
    read_versions: dict[str, int],
) -> Iterator[Act[Award]]:
    """Yield the flags on one unit's granted awards, for each change that alters their verdict."""
    season, unit = _season_and_unit(award)
    today = desk.ledger.today()
    history = desk.ledger.journal.history(award.stream)
    day_by_position = {event.position: min(event.on, today) for event in history}
    histories = before
    flagged_levels = set[Level]()
    for cause_index, new_events, on in changes:
        old_case = case_of(season, unit, histories, on)
        histories = with_events(before, new_events)
        new_case = case_of(season, unit, histories, on)
        cause = CAUSES[kind_of(new_events[cause_index].stream)]
        rules = desk.ledger.regulations.by_id(new_case.regulation)
        card = histories[Scorecard.stream_id(season, unit)]
        new_award_events = [event for event in new_events if event.stream == award.stream]
        new_award = Award.folded(award.stream, [*history, *new_award_events])
        for level in (level for level in award.decisions if level in rules.rank):
            now = verdict_to_record(new_case, level, award, rules)
            downgraded_from = None
            if _falls_below(level, now) and (
                downgrade := _downgrade_by_ranking(
                    desk, award, level, histories, read_versions, rules
                )
            ):
                downgraded_from = downgrade.higher
                now = verdict_to_record(new_case, level, award, rules, downgraded_from)
            at_grant = None
            if grant := new_award.decisions.get(level):
                at_grant = _corrected_grant_verdict(new_award, grant, card, now)
                # `grant.moved` holds the flags since the verdict was last as granted. After those,
                # even an improvement is flagged, because that can close them.
                has_earlier_flags = grant.moved or level in flagged_levels
                if not has_earlier_flags and not needs_review(level, at_grant, now, rules):
                    continue
            if not award.is_granted(level):
                continue
            if now.differs(verdict_to_record(old_case, level, award, rules, downgraded_from)):
                flagged_levels.add(level)
                flag = _flag(
                    award.stream, level, cause, cause_index, rules, at_grant=at_grant, now=now
                )
                granted_on = day_by_position[award.decisions[level].position]
                yield replace(flag, on=max(on, granted_on))  # a flag never predates its grant


def _corrected_grant_verdict(
    award: Award, grant: Decision, card: Sequence[AnyRecorded], now: Verdict
) -> Verdict:
    """Return a grant's stored verdict, with any mistyped total fixed if the conclusion holds."""
    grant_event = next(event for event in award.past if event.position == grant.position)
    correct_total = corrected_total(grant.verdict.points, grant_event.stands_at, card)
    if correct_total and now.conclusion == grant.verdict.conclusion:
        return grant.verdict.model_copy(update={"points": correct_total.points})
    return grant.verdict


def _flag(
    stream: str,
    level: Level,
    cause: ReviewCause,
    cause_index: int,
    rules: Regulation,
    *,
    at_grant: Verdict | None,
    now: Verdict,
) -> Act[Award]:
    """Return a flag caused by the command's event at `cause_index`, which has no position yet."""

    def decision(award: Award) -> Callable[[int], Event]:
        return lambda first_position: award.flag_review(
            level, because_of=first_position + cause_index, cause=cause, then=at_grant, now=now,
            rules=rules,
        )  # fmt: skip

    return Act(Award, stream, decision)
