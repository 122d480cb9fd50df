"""Query: which units gained or lost an award or grade in a season, and what caused it.

A unit's outcome (`AwardOutcome`) is what it is eligible for, has a slot for, and was given.
Today's outcome is compared with each baseline: the outcome at the unit's first score, at a
notice of its result, or at an agreement on its scores. For example, a rival is given two more
points after the notice, and this unit loses the last slot for an award. `outcomes` replays the
season, `outcome_causes` finds the causes, and this module builds the views.

In the models, an "act" is the events of one command, a "card" is a scorecard, an award's
"number" is its quota, and a unit's "place" is its rank, or the quota slot that the rank earns.
A "step" is one command in a unit's history, with the outcome before and after it. A `Reckoning`
is a view of the events up to a point in time; `@reckoned` memoises a function of it.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import lru_cache
from typing import NamedTuple, get_args

from pydantic import Field, SkipValidation

from ledger.aggregates.award import AwardCancelled
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import ScorecardReturned
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import VIETNAM, Points, Value
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.projections.versions import mistaken_positions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    event_view,
    no_cluster,
    unknown_season,
    voiders,
)
from ledger.questions.awarding.award_state import AwardState, StatePair
from ledger.questions.awarding.effect_table import EffectTable, changed_cells, effect_table
from ledger.questions.awarding.outcome_acts import ActEvents
from ledger.questions.awarding.outcome_causes import (
    CauseClaim,
    CausingDocument,
    cause_claim,
    changed_traits,
    has_gained,
    is_about,
    outcome_causes,
    outcome_sort_key,
)
from ledger.questions.awarding.outcomes import (
    AwardOutcome,
    Baseline,
    BaselineKind,
    OutcomeHistory,
    OutcomeStep,
    cluster_outcomes,
    compared_outcomes,
    moves_in_standings,
    replayed_year,
)
from ledger.questions.quotations import (
    award_name,
    with_others,
)
from ledger.rulebook.regulation import Regulation

BASELINES: dict[str, str] = {
    "FIRST_SCORE": "có điểm lần đầu",
    "NOTICE": "thông báo kết quả",
    "AGREEMENT": "thống nhất điểm",
}
name_codes(BaselineKind, BASELINES)

_COLUMNS = (
    ("open", "waiting"), ("inside", "tied"), ("nominated",), ("granted",), ("grade",), ("graded",),
)  # fmt: skip
"""The outcome fields behind each column of `effect_table`; the first decides gain or loss."""
_NOW_OUTSIDE = phrase("nay ngoài số suất")
_NO_LONGER_OUTSIDE = phrase("không còn ngoài số suất")
_NO_LONGER_IN_CONTEST = phrase("không còn trong diện xét")


class OutcomeDifference(Value):
    """One thing that differs between two outcomes; `gained` is None if it is not gain or loss."""

    gained: bool | None
    says: SkipValidation[str]  # validation would drop the English


_UNDONE = OutcomeDifference(gained=None, says=phrase("đã đổi, rồi trở lại như cũ"))
_UNASKED = OutcomeDifference(
    gained=None, says=phrase("chỉ đổi suất vì có mức khen thưởng không hoặc chưa ai được suy tôn")
)


# `open` holds the awards for which the unit is eligible. `inside` and `outside` say whether it
# ranks within or beyond an award's quota. See `AwardOutcome`.
class OutcomeView(Value):
    """A unit's total, and what it may get and gets; awards and grades are codes.

    `open`: the awards that its own case allows if missing facts turn out well; `waiting`: those
    that need such a fact. `inside`: the awards with a number that its place gives it; `tied`: those
    for which it is in an open tie. `grade` is the rules', `graded` the decided one.
    `outside`: the open awards whose number it misses. `left`: no cluster has it any more.
    """

    total: Points | None
    open: tuple[str, ...]
    waiting: tuple[str, ...]
    inside: tuple[str, ...]
    tied: tuple[str, ...]
    grade: str | None
    graded: str | None
    nominated: tuple[str, ...]
    granted: tuple[str, ...]
    outside: tuple[str, ...]
    left: bool


class CitedAct(Value):
    """An act's events that bear on a unit's cluster.

    `own`: the positions of those that are about this unit; a rival's act has none.
    """

    events: tuple[EventTold, ...]
    own: tuple[int, ...]
    rivals: tuple[tuple[int, str], ...] = Field(default=(), exclude=True)

    def rival(self, event: EventTold) -> str:
        """Return the other unit that one of the events is about; empty if there is none."""
        return dict(self.rivals).get(event.position, "")

    @property
    def shown_events(self) -> list[EventTold]:
        """The events to display: those about this unit, or else the first three.

        One command may record a whole table of units. Implied events are skipped if possible.
        """
        explicit = [event for event in self.events if not event.implied] or self.events
        return [event for event in explicit if event.position in self.own] or [*explicit[:3]]


class DecidingAct(CitedAct):
    """An act that caused a change; `decisive`: the positions of what did it.

    `claim` says what the unit would have without it.
    """

    decisive: tuple[int, ...]
    claim: CauseClaim

    @property
    def shown_events(self) -> list[EventTold]:
        """The events to display: those that caused the change."""
        return [event for event in self.events if event.position in self.decisive]


# An act is among `causes` if leaving it out would move the most important changed part of the
# outcome back towards the baseline. If no single act does, `causes` is a set of acts that do so
# together, and of which each is needed.
class OutcomeComparison(Value):
    """What was known at a baseline, and how the present differs.

    `compared` is `then` with the first party ratings that were still missing, and with an early
    typo in the self-score corrected; gains, losses and causes are counted from it.
    `causes`: by day, each act without which the weightiest part of the change moves back; if no act
    suffices alone, a set that can spare none. `deciding`: the latest such act, or that set. Both
    are empty if the unit has only got what it stood to get, or if no act explains the change.
    """

    baseline: BaselineKind
    position: int
    on: date
    then: OutcomeView
    differences: tuple[OutcomeDifference, ...]
    deciding: tuple[DecidingAct, ...]
    causes: tuple[DecidingAct, ...] = ()
    compared: OutcomeView | None = None


class OutcomeAct(CitedAct):
    """An act that changed a unit's outcome, or only its card if it has no `differences`."""

    total_before: Points | None
    total_after: Points | None
    after_notice: bool
    differences: tuple[OutcomeDifference, ...]
    decisive: tuple[int, ...] = Field(default=(), exclude=True)
    is_shared: bool = Field(default=False, exclude=True)
    """It moved the unit's place, and is about other units too."""

    @property
    def shown_events(self) -> list[EventTold]:
        """The events to display: the unit's own, and rivals' events that caused a change."""
        positions = {*self.decisive, *(event.position for event in super().shown_events)}
        return [event for event in self.events if event.position in positions]

    @property
    def effect(self) -> str:
        """A sentence on how the command changed the unit's outcome and total."""
        says = join_messages("; ", (difference.says for difference in self.differences))
        if self.is_shared and not self.decisive:
            says = phrase("{effect}, tính cả các đơn vị khác được ghi cùng lúc", effect=says)
        before, after = self.total_before, self.total_after
        if before == after:
            if self.shown_events[0].topic == ScorecardReturned.topic:
                return says or phrase("đơn vị được gửi lại điểm")
            return says or phrase("chỉ đổi điểm tiêu chí, tổng chưa đổi")
        says = says or phrase("chỉ đổi điểm")
        if before is None or after is None:
            return says
        return phrase(
            "{effect} (từ {before} thành {after} điểm)", effect=says, before=before, after=after
        )


# `routine` marks normal progress, such as a nomination, as opposed to a gain or a loss.
class UnitOutcomeChange(Value):
    """A unit whose outcome differs from an earlier one; `acts` are those since the earliest.

    `routine`: its chances are as they were. A rating that it waited for or a nomination followed,
    or a change was undone, or its place only shifted with an award that nobody asked for.
    """

    unit: str
    name: str
    cluster: str
    now: OutcomeView
    routine: bool
    comparisons: tuple[OutcomeComparison, ...]
    acts: tuple[OutcomeAct, ...]


class OutcomeChanges(Answer):
    """The units whose outcome has changed: after the notice first, the routine ones last."""

    season: str
    cluster: str | None = None
    units: tuple[UnitOutcomeChange, ...]


def outcome_changes(
    ledger: Ledger,
    season: str,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    cluster: str | None = None,
) -> OutcomeChanges:
    """Return the units whose outcome differs from a baseline, with the causes.

    Raises Unknown if the season or the cluster did not exist at the requested time.
    """
    outcomes = SeasonOutcomes(ledger, season, as_of, valid_on, cluster)
    reckoning, on = outcomes.reckoning, outcomes.on
    histories = (
        history
        for code in outcomes.clusters
        for history in _as_in_standings(reckoning, season, code, on)
    )
    to_list = sorted(
        filter(_differing_baselines, histories),
        key=lambda history: (_display_priority(history), history.unit),
    )
    acts = [step.events for history in to_list for step in history.steps]
    acts += (
        act.events
        for history in to_list
        for base in _differing_baselines(history)
        for act in outcomes.causes(history, base)
    )
    events = outcomes.event_views(acts)
    units = reckoning.histories([Unit.stream_id(history.unit) for history in to_list])
    names = (Unit.folded(stream, past).names.on(outcomes.day) for stream, past in units.items())
    return OutcomeChanges(
        as_of=outcomes.answer.as_of, valid_on=valid_on, season=season, cluster=cluster,
        units=tuple(
            _unit_change_view(history, name, events, outcomes)
            for history, name in zip(to_list, names, strict=True)
        ),
    )  # fmt: skip


def _as_in_standings(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> Iterator[OutcomeHistory]:
    """Yield each unit's history, adding the slot changes that the standings showed at the time.

    Slots shift when an award goes unused because nobody was nominated for it. That counts as
    neither gain nor loss, but is displayed.
    """
    standings_steps = moves_in_standings(reckoning, season, cluster, on)
    for unit, history in compared_outcomes(reckoning, season, cluster, on).items():
        moving_steps = (step for step in history.steps if step.changed_outcome)
        steps = {
            step.when: step
            # Of the same command the last one wins, so a real change of outcome is preferred.
            for step in (*history.steps, *standings_steps.get(unit, ()), *moving_steps)
        }
        yield replace(history, steps=[steps[when] for when in sorted(steps)])


class ChangedUnit(NamedTuple):
    """A unit that gained or lost since a baseline; it sorts by `_display_priority`, then code."""

    sort_key: tuple[int, str]
    history: OutcomeHistory
    baseline: Baseline


class OutcomeRow(NamedTuple):
    """A unit's gain or loss for display: its states at the baseline and now, and the causes.

    `notice` is the position of the first notice of its result; None if there is none.
    """

    unit: str
    cluster: str
    gained: bool
    states: StatePair
    deciding: Sequence[DecidingAct]
    notice: int | None


class SeasonOutcomes:
    """The outcomes of a season or of one cluster, at one point in time.

    The causes of a change are computed only on demand, since each needs what-if calculations.
    """

    def __init__(
        self, ledger: Ledger, season: str, as_of: Moment, valid_on: date | None, cluster: str | None
    ) -> None:
        """Fix the point in time. Raises Unknown if the season or cluster did not exist then."""
        cut, point = ledger.cut(as_of, valid_on)
        self.season, self.reckoning = season, ledger.reckoning(cut)
        self.answer = Answer(as_of=cut_view(point), valid_on=valid_on)
        year = self.reckoning.state(Season, season)
        if year.ends_on is None:
            raise unknown_season(ledger, season)
        if cluster is not None and not self.reckoning.state(Cluster, cluster, undated=True).version:
            raise no_cluster(cluster, "cluster")
        streams = self.reckoning.streams(Cluster.stream_prefix())
        self.clusters = [cluster] if cluster else [Cluster.part(s, "cluster") for s in streams]
        self.on = valid_on or year.ends_on  # as in the standings, which count a coming leaving
        self.day = year.clamp_date(self.on)
        self.rules = ledger.regulations.for_season(year, self.day)

    def changed_since(self, since: BaselineKind) -> list[ChangedUnit]:
        """Return the units that gained or lost since their first baseline of a kind.

        Changes after a notice or an agreement come first.
        """
        return sorted(change for change in self._all_changes() if change.baseline.kind == since)

    def _all_changes(self) -> Iterator[ChangedUnit]:
        for cluster in self.clusters:
            yield from _changed_units(self.reckoning, self.season, cluster, self.on)

    def units_changed_back(self) -> list[str]:
        """Return the units whose outcome changed after their notice, and then changed back."""
        return [
            unit
            for cluster in self.clusters
            for unit in _units_changed_back(self.reckoning, self.season, cluster, self.on)
        ]

    def rows(self, units: Sequence[ChangedUnit]) -> list[OutcomeRow]:
        """Return a row for each of `units`, with its award states and the causes of the change."""
        deciding = [self.causes(history, baseline) for _, history, baseline in units]
        events, rows = self.event_views(act.events for acts in deciding for act in acts), []
        for (_, history, baseline), acts in zip(units, deciding, strict=True):
            causes = [_deciding_act_view(history, act, events, self) for act in acts]
            notice = history.baseline("NOTICE")
            rules = (*history.regulations.values(), self.rules)
            is_gain = has_gained(baseline.outcome, history.outcome, rules)
            old_state = history.adjusted_snapshots[baseline].state(history.unit)
            states = StatePair(history.unit, old_state, self.state(history))
            notice_at = notice.position if notice else None
            rows.append(
                OutcomeRow(history.unit, history.cluster, is_gain, states, causes, notice_at)
            )
        return rows

    def state(self, history: OutcomeHistory) -> AwardState:
        """Return a unit's present award state."""
        # `True` is `reviews`: replay from the first score on.
        year = replayed_year(self.reckoning, self.season, history.cluster, self.on, True)  # noqa: FBT003
        return year.now.state(history.unit)

    def table(self, rows: Iterable[OutcomeRow]) -> EffectTable:
        """Return the table of some rows: each unit at the baseline, and now."""
        earlier_rules: dict[str, Regulation] = {}
        for change in self._all_changes():
            earlier_rules.update(change.history.regulations)
        return effect_table([row.states for row in rows], self.rules, *earlier_rules.values())

    def latest_cause(self, history: OutcomeHistory, since: Baseline) -> Sequence[CausingDocument]:
        """Return the latest cause of a unit's gain or loss; of a joint cause, all its documents."""
        causes = self.causes(history, since)
        # `omissions` has one entry for each document of a joint cause, and those are adjacent in
        # `causes`. So the slice is the last cause with its partners, if it has any.
        return causes[-len(causes[-1].omissions) :] if causes else ()

    def causes(self, history: OutcomeHistory, since: Baseline) -> Sequence[CausingDocument]:
        """Return every cause of a unit's gain or loss since a baseline, in date order."""
        acts = outcome_causes(self.reckoning, self.season, history.cluster, self.on, since.kind)
        return acts.get((history.unit, since.position), ())

    def event_views(self, acts: Iterable[ActEvents]) -> dict[int, EventTold]:
        """Return the display forms of some commands' events, by position.

        The events are loaded again, this time with their free-text reasons.
        """
        stream_at = {recorded.position: recorded.stream for act in acts for recorded in act}
        streams = self.reckoning.histories([*{*stream_at.values()}]).values()
        wrong = set[int]().union(*map(mistaken_positions, streams))
        void = {
            position: voider
            for history in streams
            for position, voider in voiders(history).items()
            if position in wrong
        }
        return {
            event.position: _view(event, void.get(event.position))
            for event in self.reckoning.events_at(sorted(stream_at))
        }


@reckoned
def _changed_units(reckoning: Reckoning, season: str, cluster: str, on: date) -> list[ChangedUnit]:
    """Return an entry for each unit and kind of baseline since which it gained or lost."""
    return [
        ChangedUnit((_display_priority(history), unit), history, baseline)
        for unit, history in compared_outcomes(reckoning, season, cluster, on).items()
        for baseline in map(history.baseline, get_args(BaselineKind))
        if baseline and changed_traits(baseline.outcome, history.outcome)
    ]


@reckoned
def _units_changed_back(reckoning: Reckoning, season: str, cluster: str, on: date) -> list[str]:
    moves = _changed_units(reckoning, season, cluster, on)
    still_changed = {m.history.unit for m in moves if m.baseline.kind == "NOTICE"}
    units = []
    for unit, history in cluster_outcomes(reckoning, season, cluster, on).items():
        notice = history.baseline("NOTICE")
        if not notice or changed_traits(notice.outcome, history.outcome):
            continue
        had_changed = any(
            changed_traits(notice.outcome, step.after) for step in history.steps_since(notice)
        )
        if had_changed and unit not in still_changed:
            units.append(unit)
    return units


def changed_units_heading(count: int, since: BaselineKind) -> str:
    """Return the heading for a list of `count` units that gained or lost since a baseline."""
    return phrase(
        "{count} đơn vị được hoặc mất so với lúc {baseline}"
        if count
        else "Không đơn vị nào được hay mất so với lúc {baseline}",
        count=count,
        baseline=baseline_name(since),
    )


def baseline_name(kind: BaselineKind) -> str:
    """Return the name of a kind of baseline, in Vietnamese and English."""
    moments = {
        "FIRST_SCORE": "the first score",
        "NOTICE": "the notice of the result",
        "AGREEMENT": "the agreement on scores",
    }
    return both(BASELINES[kind], moments[kind])


def winners_and_losers(rows: Sequence[OutcomeRow], names: Mapping[str, str] | None = None) -> str:
    """Return in one line the first units that gained and that lost, by name or else by code."""
    sentences = []
    for is_gain in (True, False):
        if units := [
            (names or {}).get(row.unit, row.unit) for row in rows if row.gained == is_gain
        ]:
            unit_names = with_others(", ".join(units[:2]), len(units) - 2)
            sentences.append(
                phrase("Được: {units}." if is_gain else "Mất: {units}.", units=unit_names)
            )
    return join_messages(" ", sentences)


def _describe_cancellations(
    since: Baseline, history: OutcomeHistory, rules: Sequence[Regulation]
) -> list[str]:
    """Return in words the awards that were both granted and cancelled after a baseline."""
    held_awards = {*since.outcome.granted, *history.outcome.granted}
    levels: dict[str, None] = {}
    for step in history.steps_since(since):
        for event in step.events:
            is_cancellation = type(event.facts) is AwardCancelled and is_about(history.unit, event)
            if is_cancellation and event.facts.level in {*step.before.granted} - held_awards:
                levels[event.facts.level] = None
    return [
        phrase("được tặng rồi bị hủy {award}", award=_award_name(level, rules)) for level in levels
    ]


def _award_name(code: str, rules: Sequence[Regulation]) -> str:
    """Return an award's name under the first of `rules` that defines it."""
    return award_name(next((edition for edition in rules if edition.award(code)), rules[0]), code)


def _view(recorded: AnyRecorded, voided_by: int | None) -> EventTold:
    """Return an event's display form; a corrected event shows the correction's author and date."""
    if not ((corrects := recorded.corrects) and corrects.changes):
        return event_view(recorded, voided_by)
    day = recorded.recorded_at.astimezone(VIETNAM).date()
    as_corrector = {"by": corrects.by, "on": day, "on_behalf_of": None, "represented": None}
    view = event_view(recorded.model_copy(update=as_corrector), voided_by)
    return replace(view, says=f"Sửa sai ({'; '.join(corrects.changes)}): {view.says}")


@lru_cache(maxsize=1024)
def differences(
    before: AwardOutcome, after: AwardOutcome, *rules: Regulation
) -> Sequence[tuple[bool | None, str]]:
    """Describe how two outcomes differ, as pairs of a direction and a text.

    The direction is True for a gain, False for a loss, and None for neither.
    """
    entries: list[tuple[bool | None, str]] = []
    for fields in _COLUMNS:
        # Change only this column's fields, so that it is compared and described on its own.
        partly_new = before._replace(**{field: getattr(after, field) for field in fields})
        is_gain = _direction(before, partly_new, fields[0], rules)
        cells = changed_cells(_as_state(before, rules), _as_state(partly_new, rules), *rules)
        entries += ((is_gain, cell) for cell in cells)
    if before.left != after.left:
        move = (
            both("rời cụm, khối", "left its cluster")
            if after.left
            else both("vào lại cụm, khối", "rejoined a cluster")
        )
        entries.append((before.left, move))  # rejoining is a gain, leaving a loss
    if entries:
        return entries
    # If no column differs, report the quotas that the unit now misses, or no longer misses: a
    # quota was set or lifted, or eligibility for Giấy khen changed.
    for code in sorted({*before.outside} ^ {*after.outside}):
        was_outside = code in before.outside
        is_eligible = code in after.open
        change = _NOW_OUTSIDE
        if was_outside:
            change = _NO_LONGER_OUTSIDE if is_eligible else _NO_LONGER_IN_CONTEST
        says = join_messages(" ", (change, _award_name(code, rules)))
        entries.append((was_outside if is_eligible else None, says))
    return entries


def _direction(
    before: AwardOutcome, after: AwardOutcome, field: str, rules: Sequence[Regulation]
) -> bool | None:
    """Return True if an outcome field shows a gain, False for a loss, and None for neither."""
    old_key = outcome_sort_key(before, (field,), rules)
    new_key = outcome_sort_key(after, (field,), rules)
    if old_key == new_key:
        # It is still a loss if the same eligibility now waits for a missing fact.
        has_begun_waiting = field == "open" and {*after.waiting} - {*before.waiting}
        return False if has_begun_waiting else None
    if field in {"grade", "graded"} and not (old_key and new_key):  # no two grades to compare
        return None
    return new_key > old_key


def _as_state(outcome: AwardOutcome, rules: Sequence[Regulation]) -> AwardState:
    """Convert an outcome to a partial `AwardState`, so that `changed_cells` can describe it."""
    titles = tuple(
        code for code in outcome.open if any(code in edition.titles for edition in rules)
    )
    meets = next((code for code in outcome.open if code not in titles), None)
    return AwardState(
        meets=meets, waits=meets in outcome.waiting, titles=titles, places=outcome.inside,
        tied=outcome.tied, grade=outcome.grade, graded=outcome.graded,
        nominated=outcome.nominated, granted=outcome.granted,
    )  # fmt: skip


def _differing_baselines(history: OutcomeHistory) -> list[Baseline]:
    """Return the baselines worth reporting, mainly those from which today's outcome differs.

    A change that was undone after a notice or an agreement counts too, since the undoing may be
    dishonest. So does a difference from the outcome as it was really known then, which the
    adjusted baseline of `compared_outcomes` may hide.
    """

    def differs(baseline: Baseline) -> bool:
        if history.outcome != baseline.outcome:
            return True
        if history.outcome != history.snapshots[baseline.position].outcome(history.unit):
            return True
        return baseline.kind != "FIRST_SCORE" and any(
            step.changed_outcome for step in history.steps_since(baseline)
        )

    return [*filter(differs, history.baselines)]


def _display_priority(history: OutcomeHistory) -> int:
    """Return a sort key: 0 for a change after a notice or agreement, 1 before, 2 for routine."""
    kinds = {
        baseline.kind
        for baseline in history.baselines
        if not _is_routine_progress(baseline.outcome, history.outcome)
    }
    if kinds - {"FIRST_SCORE"}:
        return 0
    return 1 if kinds else 2


def _is_routine_progress(before: AwardOutcome, now: AwardOutcome) -> bool:
    """Return whether `now` is only routine progress from `before`, such as a new nomination.

    Eligibility, slots and the computed grade are the same, and nothing was taken back.
    """
    return (
        (before.open, before.inside, before.tied, before.grade, before.outside, before.left)
        == (now.open, now.inside, now.tied, now.grade, now.outside, now.left)
        and before.graded in {None, now.graded}
        and {*now.waiting} <= {*before.waiting}
        and {*before.nominated} <= {*now.nominated}
        and {*before.granted} <= {*now.granted}
    )


def _outcome_view(side: Baseline | OutcomeHistory) -> OutcomeView:
    return OutcomeView(total=side.total, **side.outcome._asdict())


def _cite_act(unit: str, act: ActEvents, events: Mapping[int, EventTold]) -> CitedAct:
    """Return a command's events for display, marking which concern `unit` and which a rival."""
    own_positions = tuple(r.position for r in act if is_about(unit, r))
    # The sentence of a cluster event already starts with the unit's name, so it needs no label.
    others = (r for r in act if not (r.position in own_positions or Cluster.owns(r.stream)))
    rivals = tuple((r.position, units[0]) for r in others if len(units := units_of(r)) == 1)
    return CitedAct(events=tuple(events[r.position] for r in act), own=own_positions, rivals=rivals)


def _deciding_act_view(
    history: OutcomeHistory,
    cause: CausingDocument,
    events: Mapping[int, EventTold],
    outcomes: SeasonOutcomes,
) -> DecidingAct:
    """Return a cause for display, with a statement of what the unit would have without it."""
    states = StatePair(history.unit, outcomes.state(history), cause.state_without)
    rules = (outcomes.rules, *history.regulations.values())
    claim = cause_claim(cause.omissions, states, *rules, later=cause.later_positions)
    corrected_at = [event.position for event in cause.events if event.corrects]
    if corrected_at and not cause.is_correction:
        # The cause is the document, not its correction, so show the original author.
        events = {
            **events,
            **{r.position: event_view(r, None) for r in outcomes.reckoning.events_at(corrected_at)},
        }
    act = _cite_act(history.unit, cause.events, events)
    return DecidingAct(**vars(act), decisive=cause.decisive_positions, claim=claim)


def _unit_change_view(
    history: OutcomeHistory, name: str, events: Mapping[int, EventTold], outcomes: SeasonOutcomes
) -> UnitOutcomeChange:
    """Build a unit's result: a comparison with each differing baseline, and the steps since.

    `history` has the adjusted baselines of `compared_outcomes`; `raw_history` has them as they
    were known at the time.
    """
    rules = (outcomes.rules, *history.regulations.values())

    raw_histories = cluster_outcomes(
        outcomes.reckoning, outcomes.season, history.cluster, outcomes.on
    )
    raw_history = raw_histories[history.unit]
    raw_baselines = {
        (baseline.kind, baseline.position): baseline for baseline in raw_history.baselines
    }

    def differences_since(since: Baseline) -> Iterator[OutcomeDifference]:
        # A change due only to a first party rating or an early typo is shown as neutral.
        filled_in = differences(
            raw_baselines[since.kind, since.position].outcome, history.outcome, *rules
        )
        yield from _difference_views(since.outcome, history.outcome, rules) or (
            OutcomeDifference(gained=None, says=says) for _, says in filled_in
        )
        for says in _describe_cancellations(since, history, rules):
            yield OutcomeDifference(gained=None, says=says)

    def no_change_note(since: Baseline) -> OutcomeDifference:
        return (
            _UNDONE
            if any(step.changed_outcome for step in raw_history.steps_since(since))
            else _UNASKED
        )

    def deciding_views(causes: Sequence[CausingDocument]) -> tuple[DecidingAct, ...]:
        return tuple(_deciding_act_view(history, cause, events, outcomes) for cause in causes)

    baselines = _differing_baselines(history)
    comparisons = (
        OutcomeComparison(
            baseline=baseline.kind, position=baseline.position, on=baseline.on,
            then=_outcome_view(raw_baselines[baseline.kind, baseline.position]),
            compared=_outcome_view(baseline),
            differences=tuple(differences_since(baseline)) or (no_change_note(baseline),),
            deciding=deciding_views(outcomes.latest_cause(history, baseline)),
            causes=deciding_views(outcomes.causes(history, baseline)),
        )
        for baseline in baselines
    )  # fmt: skip
    decisive = {
        position
        for baseline in baselines
        for act in outcomes.causes(history, baseline)
        for position in act.decisive_positions
    }

    acts = (
        _step_view(history, step, events, decisive, outcomes)
        for step in history.steps_since(baselines[0])
    )
    return UnitOutcomeChange(
        unit=history.unit, name=name, cluster=history.cluster,
        now=_outcome_view(history),
        routine=all(
            _is_routine_progress(baseline.outcome, history.outcome) for baseline in baselines
        ),
        comparisons=tuple(comparisons), acts=tuple(acts),
    )  # fmt: skip


def _difference_views(
    before: AwardOutcome, after: AwardOutcome, rules: Sequence[Regulation]
) -> tuple[OutcomeDifference, ...]:
    pairs = differences(before, after, *rules)
    return tuple(OutcomeDifference(gained=is_gain, says=says) for is_gain, says in pairs)


def _step_view(
    history: OutcomeHistory,
    step: OutcomeStep,
    events: Mapping[int, EventTold],
    decisive: set[int],
    outcomes: SeasonOutcomes,
) -> OutcomeAct:
    """Return a step for display; `decisive` has the positions of events that caused a change."""
    rules = (outcomes.rules, *history.regulations.values())
    act = _cite_act(history.unit, step.events, events)
    before, now = step.before, step.after
    has_moved_slots = (before.inside, before.tied) != (now.inside, now.tied)
    step_differences = _difference_views(before, now, rules)
    return OutcomeAct(
        **vars(act), total_before=step.total_before, total_after=step.total_after,
        after_notice=step.is_after_notice, differences=step_differences,
        decisive=tuple(r.position for r in step.events if r.position in decisive)[:3],
        is_shared=has_moved_slots and bool(act.own and act.rivals),
    )  # fmt: skip
