"""Compute award verdicts, and flag granted awards for review when their facts change (R-27).

A `Verdict` says whether a unit is eligible for an award "level". It is computed from the unit's
"case": its scorecard, conduct, grade and party rating. A grant stores its verdict. If a later
command changes it, say by cutting the score, a review flag is recorded in that command's
transaction; the award itself stays granted.

Stored verdicts and flags say what was known when they were typed. Queries work both out by date,
with the same `AwardJudge`.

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
from ledger.aggregates.award import Award, Level, ReviewCause, Verdict
from ledger.aggregates.award.award import Decision, needs_review
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.grade import grade_stream
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.journal import Act
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError, Event, Histories, standing
from ledger.projections.award_verdicts import AwardJudge, counts_on, verdict_to_record
from ledger.projections.cluster_result import ClusterRanking
from ledger.projections.eligibility import (
    NOTHING_KNOWN,
    UnitCase,
    build_unit_case,
    fold_known_facts,
)
from ledger.projections.projection import kind_of
from ledger.questions.awarding.award_grounds import corrected_total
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


def _judge(desk: ActContext, season: str, unit: str, histories: Histories) -> AwardJudge:
    ranking = ClusterRanking(desk.ledger.journal, season, unit, {**histories})
    return AwardJudge(season, unit, histories, ranking, desk.ledger.regulations.by_id)


class StepVerdict(NamedTuple):
    """The verdict for a step as of its command's day, and the versions of the streams read."""

    then: Verdict
    relies_on: dict[str, int]


def _award_on_the_day(desk: ActContext, season: str, unit: str) -> tuple[Award, AwardJudge]:
    """Return a unit's awards by date, as of the command's day, and the judge that read them."""
    stream = Award.stream_id(season, unit)
    histories = {
        **eligibility_histories(desk, season, unit),
        **desk.ledger.journal.histories([stream]),
    }
    judge = _judge(desk, season, unit, histories)
    events = filter(partial(counts_on, _stated_day(desk)), standing(judge.history()))
    return Award.folded(stream, [*events]), judge


def award_under_review(desk: ActContext, season: str, unit: str) -> tuple[Award, dict[str, int]]:
    """Return a unit's awards with the flags that users see, and the stream versions read."""
    award, judge = _award_on_the_day(desk, season, unit)
    return award, stream_versions(judge.ranking.loaded)


def _stated_day(desk: ActContext) -> date | None:
    return desk.mandate.on if desk.mandate.dated else None


def step_verdict(
    desk: ActContext, season: str, unit: str, level: Level, *, nominates: bool = False
) -> StepVerdict:
    """Return the verdict for a nomination, proposal or decision."""
    award, judge = _award_on_the_day(desk, season, unit)
    day = _stated_day(desk)
    counts = partial(counts_on, day)
    unit_case = judge.case(counts, desk.mandate.on)
    rules = desk.ledger.regulations.by_id(unit_case.regulation)
    verdict, _ = judge.verdict(unit_case, level, award, rules, day, counts, nominates=nominates)
    return StepVerdict(verdict, stream_versions(judge.ranking.loaded))


def _season_and_unit(award: Award) -> tuple[str, str]:
    return Award.part(award.stream, "season"), Award.part(award.stream, "unit")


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
            # What only makes room for a late document is no cause.
            cause_index = min(cause_indexes, key=lambda index: new_events[index].makes_room)
            changes = [_FactChange(cause_index, new_events, desk.mandate.on)]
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
        judge = _judge(desk, season, unit, histories)
        new_award_events = [event for event in new_events if event.stream == award.stream]
        new_award = Award.folded(award.stream, [*history, *new_award_events])
        for level in (level for level in award.decisions if level in rules.rank):
            now, downgraded_from = judge.verdict(
                new_case, level, award, rules, day=None, counts=partial(counts_on, None)
            )
            read_versions |= stream_versions(judge.ranking.loaded) | read_versions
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
