"""The signal CROSSED: a command changed a unit's outcome, the awards that it may get.

A signal points an inspector to a suspicious pattern. For example, a unit is notified of its
result, then a reviewer adds points that lift it over an award's threshold or cost a rival its
quota slot. A "step" is a command that changed the unit's points or outcome. A "baseline" is the
outcome at the unit's first score, at the notice of its result, or when its cluster agreed
the scores. A "stake" is what some points decide. A "line" is one criterion of a scorecard.

After the notice, steps are grouped by who made them and why (their `Weight`), and each group is
compared with the baselines. Before it, changing outcomes is what a review is for, so only raises
that end just above a threshold are strong. Points count net for each line. A crossing that only
the sum of all changes explains is `routine` and is listed last, so that honest reviews do not push
other signals down. A crossing before the notice is left out if other signals report it.

Only valid documents count, at their own days. Corrections and voidings are reported by OVERRIDE.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.scorecard import (
    LOCKED_STAGES,
    CriterionAdjusted,
    CriterionScored,
    Scorecard,
    ScoresAgreed,
)
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange, UnitRecord, surviving_points
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import describe_gain, describe_move, totals_around
from ledger.inspection.signals.step_weights import (
    Weight,
    baselines_for,
    beyond_tariff,
    steps_by_weight,
)
from ledger.inspection.signals.uneven_deductions import Prices, priced_reprimands
from ledger.inspection.signals.view import (
    NO_POINTS,
    NO_STAKE,
    SignalFigure,
    SignalKind,
    SignalView,
    Stake,
)
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import AnyRecorded
from ledger.questions.awarding.outcome_changes import differences
from ledger.questions.awarding.outcomes import AwardOutcome, Baseline, OutcomeHistory, OutcomeStep
from ledger.questions.quotations import (
    capitalise,
    event_name,
    whole_points,
)
from ledger.questions.supposing.previews import unit_of
from ledger.rulebook.regulation import Regulation

CROSSED = SignalKind(
    "CROSSED",
    phrase("Đổi kết quả xét khen thưởng"),
    phrase("Minh chứng đến muộn, hoặc sửa một chỗ ghi nhầm."),
    rests_on="FACT",
)
NEAR = 2
"""A total within this many points of a threshold, on a scale of 1000, is near it."""
LEAST_RAISE = 5
"""The smallest raise, on a scale of 1000, that can be strong if another unit made it."""
_AFTER_NOTICE = phrase("sau khi đã thông báo kết quả")
_AFTER_AGREEMENT = phrase("sau khi đã thống nhất điểm")
_WHEN: Mapping[Weight, str] = {
    "INTERESTED": _AFTER_NOTICE, "MEETING": phrase("tại cuộc họp"), "OTHER": _AFTER_NOTICE,
    "SENT_AGAIN": phrase("so với lần gửi đầu"),
}  # fmt: skip


class _Effect(NamedTuple):
    """The lasting effect of some steps: net points by criterion, and what those decide.

    The steps are compared with `baselines`. `baseline_outcome` is the outcome at the first baseline
    from which they made a lasting difference, if there is one.
    """

    steps: Sequence[OutcomeStep]
    net_points: Mapping[str, Decimal]
    stake: Stake
    baselines: Sequence[Baseline]
    baseline_outcome: AwardOutcome | None


def crossed_signals(
    record: ClusterRecord, of_season: Prices = (), rival_clusters: Collection[ClusterRecord] = ()
) -> Iterator[SignalView]:
    """Yield at most one signal for each unit, the strongest.

    If a rival's points moved a unit, the unit is named in the rival's signal. `rival_clusters` are
    the clusters in which its units' former rivals are now. `of_season` has the points that each
    kind of reprimand usually costs.
    """
    by_unit = {
        unit.code: [signal]
        for unit in record.units.values()
        if unit.changes and (signal := _review_signal(unit, record))
    }
    clusters = record, *rival_clusters
    papers = (paper for cluster in clusters for paper in priced_reprimands(cluster, of_season))
    with_rivals = replace(
        record,
        units={code: unit for cluster in clusters for code, unit in cluster.units.items()},
        outcomes={
            code: history for cluster in clusters for code, history in cluster.outcomes.items()
        },
    )
    for history, groups in steps_by_weight(record, papers):
        new_signals = [
            _effect_signal(with_rivals, history, weight, effect)
            for weight in _WHEN
            if weight in groups and (effect := _effect(record, history, groups[weight]))
        ]
        by_unit[history.unit] = [*new_signals, *by_unit.get(history.unit, ())]
    yield from _merge_signals(
        [max(candidates, key=_is_strong) for candidates in by_unit.values() if candidates]
    )


def _merge_signals(signals: Sequence[SignalView]) -> list[SignalView]:
    """Fold each signal without points into one that cites all its events, adding its unit."""
    distinct: list[SignalView] = []
    for signal in sorted(signals, key=lambda signal: not signal.points):  # those with points first
        covering = (
            index
            for index, other in enumerate(distinct)
            if _is_strong(other) >= _is_strong(signal) and not other.routine
            if {*signal.positions} <= {*other.positions}
        )
        index = None if signal.points else next(covering, None)
        if index is None:
            distinct.append(signal)
        else:
            distinct[index] = replace(
                distinct[index], units=(*distinct[index].units, *signal.units)
            )
    return distinct


def _is_strong(signal: SignalView) -> bool:
    return signal.strength == "STRONG"


def _effect(
    record: ClusterRecord,
    history: OutcomeHistory,
    steps: Sequence[OutcomeStep],
    baselines: Sequence[Baseline] = (),
) -> _Effect | None:
    """Return the lasting effect of steps; None unless they changed or decide the outcome.

    Points count from the first of the `baselines` whose outcome the steps changed.
    """
    baselines = baselines or baselines_for(history, steps[0])
    by_anybody = _points_by_line(history.steps_since(baselines[0]))
    net = {
        line: surviving_points(points, by_anybody[line])
        for line, points in _points_by_line(steps).items()
    }
    unit, stake = record.units.get(history.unit), NO_STAKE
    if unit and sum(net.values()):
        stake = _stake(record, unit, steps, {line: p for line, p in net.items() if p})

    def differs_from(baseline: Baseline) -> bool:
        return _has_lasting_effect(steps, baseline, history)

    first = next(filter(differs_from, baselines), None)
    if stake.is_award or first is baselines[0]:
        return _Effect(steps, net, stake, baselines, first.outcome if first else None)
    if first is None:
        return None
    # The outcome differs only from a later baseline, so measure again from there.
    later_steps = [step for step in steps if step.when > first.when]
    return _effect(record, history, later_steps, [*filter(differs_from, baselines)])


def _stake(
    record: ClusterRecord, unit: UnitRecord, steps: Sequence[OutcomeStep], net: dict[str, Decimal]
) -> Stake:
    """Return what the `net` points that remain of some steps decide for the unit.

    If the steps' score changes add up to `net`, the outcome is recomputed without those events. A
    new self-score cannot be left out, so `net` is subtracted instead.
    """
    positions = {event.position for step in steps for event in _events_on(record, unit.code, step)}
    changes = [change for change in unit.changes if change.position in positions]
    if unit.net_by_criterion(changes) == net:
        return record.stakes.of_changes(unit, changes)
    return record.stakes.what_if(unit, deducted=net)


def _deciding_steps(
    record: ClusterRecord, history: OutcomeHistory, effect: _Effect
) -> tuple[list[OutcomeStep], list[OutcomeStep]]:
    """Return the steps that caused an effect: those on the unit's own points, and the rest."""

    def decide(steps: Sequence[OutcomeStep]) -> bool:
        return any(_has_lasting_effect(steps, baseline, history) for baseline in effect.baselines)

    own_steps = [
        step for step in effect.steps if any(effect.net_points[line] for line in step.lines)
    ]
    moving = (step for step in effect.steps if step.changed_outcome and not step.lines)
    others = [step for step in moving if not _is_undone(record, history.unit, step)]
    if not decide(others):
        return own_steps, []
    if effect.stake.is_award or decide(own_steps):
        return own_steps, others
    return [], others


def _effect_signal(
    record: ClusterRecord, history: OutcomeHistory, weight: Weight, effect: _Effect
) -> SignalView:
    """Return the signal for an effect, citing the steps that decided it."""
    code = history.unit
    own_steps, others = _deciding_steps(record, history, effect)
    steps = sorted((*own_steps, *others), key=attrgetter("when")) or effect.steps
    events = [r for step in steps for r in _events_on(record, code, step)]
    points = sum(effect.net_points.values(), NO_POINTS) if own_steps else NO_POINTS
    stake, gains = _describe_stake(
        effect.stake, effect.baseline_outcome, steps[-1].after, history, record.rules
    )
    # A meeting's change is suspicious only if it benefits the head, or the unit that recorded it.
    is_head_or_author = code in {record.head, *(step.author.body for step in steps)}
    is_self_serving = weight == "MEETING" and is_head_or_author and (gains or points > 0)
    strong = weight == "INTERESTED" or is_self_serving

    figures = [*_line_figures(record, code, events)]
    before, after = steps[0].total_before, steps[-1].total_after
    if before is None or after is None or before == after:
        totals, points = None, NO_POINTS
    else:
        totals = before, after
        figures += totals_around(code, before, after)
    when = _timing_phrase(history, weight, steps)
    when = join_messages("", (when, _cause_phrase(record, code, own_steps or steps)))
    return CROSSED.signal(
        _sentence(record.names[code], points, when, totals, stake),
        cluster=record.code,
        units=[code],
        positions=(event.position for event in events),
        strong=strong,
        points=points,
        stake=stake._replace(figures=tuple(f for f in stake.figures if f.part == "MARK")),
        figures=figures,
    )


def _timing_phrase(history: OutcomeHistory, weight: Weight, steps: Sequence[OutcomeStep]) -> str:
    """Say when the steps came: "after the agreement" if this unit was not yet notified."""
    when = _WHEN[weight]
    if when == _AFTER_NOTICE and not any(step.is_after_notice for step in steps):
        agreement = history.baseline("AGREEMENT")
        if agreement and agreement.when < steps[-1].when:
            return _AFTER_AGREEMENT
    return when


def _cause_phrase(record: ClusterRecord, unit: str, steps: Sequence[OutcomeStep]) -> str:
    """Return a clause naming the last decisive step; empty if it just set the unit's points."""
    # `max` returns the first best item, so `reversed` makes it the last event that qualifies.
    last = max(
        reversed(_events_on(record, unit, steps[-1])),
        key=lambda r: r.facts.nature != "DERIVED" and not vars(r.facts).get("implied"),
    )
    if type(last.facts) not in {CriterionScored, CriterionAdjusted}:
        return phrase(", qua việc «{event}»", event=event_name(last.facts))
    scored_unit = Scorecard.part(last.stream, "unit")
    return (
        ""
        if scored_unit == unit
        else phrase(", do đổi điểm của {unit}", unit=record.names[scored_unit])
    )


def _line_figures(
    record: ClusterRecord, code: str, events: Sequence[AnyRecorded]
) -> Iterator[SignalFigure]:
    """Yield the points that some events set on a unit's lines."""
    positions = {event.position for event in events}
    if unit := record.units.get(code):
        yield from unit.figures(c for c in unit.changes if c.position in positions)


def _is_undone(record: ClusterRecord, unit: str, step: OutcomeStep) -> bool:
    """Return whether a step only touched scorecards of rivals whose outcome is restored."""
    owners = {unit_of(event) if Scorecard.owns(event.stream) else None for event in step.events}
    for owner in owners:
        rival = record.outcomes.get(owner or "")
        if owner == unit or not rival:
            return False
        for baseline in baselines_for(rival, step):
            if _outcome_traits(baseline.outcome) != _outcome_traits(rival.outcome):
                return False
    return True


def _describe_stake(
    stake: Stake,
    before: AwardOutcome | None,
    now: AwardOutcome,
    history: OutcomeHistory,
    rules: Regulation,
) -> tuple[Stake, bool]:
    """Return the stake, worded from two outcomes if need be, and whether the unit gained.

    `now` is the outcome just after the signal's steps, so later commands are not blamed on
    them.
    """
    if before is None:
        return stake, False
    regulations = (rules, *history.regulations.values())
    still_nominated_for = tuple(level for level in now.nominated if level in before.nominated)
    now = now._replace(waiting=(), granted=(), nominated=still_nominated_for)
    changes = differences(before._replace(waiting=(), granted=()), now, *regulations)
    if not stake.is_award:
        says = join_messages("; ", (words for _, words in changes)) or phrase(
            "kết quả xét thay đổi"
        )
        stake = Stake("AWARD", capitalise(says))
    return stake, any(is_gain for is_gain, _ in changes)


def _points_by_line(steps: Sequence[OutcomeStep]) -> Mapping[str, Decimal]:
    """Return the points that some steps gave each line."""
    gains: dict[str, Decimal] = defaultdict(lambda: NO_POINTS)
    for step in steps:
        for line, points in step.lines.items():
            gains[line] += points
    return gains


def _has_lasting_effect(
    steps: Sequence[OutcomeStep], since: Baseline, history: OutcomeHistory
) -> bool:
    """Return whether the steps after a baseline changed the outcome in a way that persists.

    That is so if, on balance, they added a trait that the outcome has gained since the baseline
    (other than a nomination), or removed one that it has lost.
    """
    balance: Counter[tuple[str, str]] = Counter()
    for step in (step for step in steps if step.when > since.when):
        balance.update(_outcome_traits(step.after))
        balance.subtract(_outcome_traits(step.before))
    before, now = _outcome_traits(since.outcome), _outcome_traits(history.outcome)
    gains, losses = now - before, before - now
    caused_gain = any(balance[field, code] > 0 for field, code in gains if field != "nominated")
    return caused_gain or any(balance[trait] < 0 for trait in losses)


def _outcome_traits(outcome: AwardOutcome) -> set[tuple[str, str]]:
    """Flatten an outcome to (field, code) pairs, omitting grants, which have their own signals."""
    # `open`: it is eligible. `inside`, `outside`, `tied`: how it ranks against the award's quota.
    # `grade` is computed and `graded` decided. `left`: it is no longer in any cluster.
    award_fields = ("open", "inside", "outside", "tied", "nominated")
    parts = {(field, code) for field in award_fields for code in getattr(outcome, field)}
    for field, grade in (("grade", outcome.grade), ("graded", outcome.graded)):
        if grade:
            parts.add((field, grade))
    if outcome.left:
        parts.add(("left", ""))
    return parts


def _events_on(record: ClusterRecord, unit: str, step: OutcomeStep) -> Sequence[AnyRecorded]:
    """Return the events to cite for a step: those on `unit` if its points changed.

    Otherwise cite all, less a council verification's deductions at the tariff. An agreement is
    replaced by the meeting's changes that it put into effect.
    """
    own_events = [event for event in step.events if step.lines and unit_of(event) == unit]
    events = own_events or beyond_tariff(record, step.events) or step.events
    agreed_units = (
        record.units.get(unit_of(event) or "")
        for event in events
        if type(event.facts) is ScoresAgreed
    )
    return [
        change.event for member in agreed_units if member for change in _at_meeting(member)
    ] or events


def _at_meeting(unit: UnitRecord) -> list[ScoreChange]:
    """Return the reviewers' changes to a unit that were made at the cluster's meeting."""
    return [c for c in unit.judged_changes if getattr(c.event.facts, "is_of_meeting", False)]


def _review_signal(unit: UnitRecord, cluster: ClusterRecord) -> SignalView | None:
    """Return a signal for changes during the review that decide an award, or None."""
    return (
        _pending_meeting_signal(unit, cluster)
        or _unrequested_raise_signal(unit, cluster)
        or _near_threshold_signal(unit, cluster)
    )


def _pending_meeting_signal(unit: UnitRecord, cluster: ClusterRecord) -> SignalView | None:
    """Report a meeting's changes that decide an award, unless both agreed and notified."""
    is_pending = unit.notice is None or unit.card.stage not in LOCKED_STAGES
    changes = _at_meeting(unit) if is_pending else []
    if not (changes and (stake := cluster.stakes.of_changes(unit, changes)).is_award):
        return None
    is_head_or_author = unit.code in {cluster.head, *(change.event.whose for change in changes)}
    strong = is_head_or_author and sum(unit.net_by_criterion(changes).values(), NO_POINTS) > 0
    return _changes_signal(unit, changes, stake, _WHEN["MEETING"], strong=strong)


def _unrequested_raise_signal(unit: UnitRecord, cluster: ClusterRecord) -> SignalView | None:
    """Report raises that decide an award, and that no meeting or unit's statement prompted."""
    unprompted_changes = [change for change in unit.judged_changes if not change.is_prompted]
    net = unit.net_by_criterion(unprompted_changes)
    raises = [change for change in unprompted_changes if net.get(change.criterion, 0) > 0]
    if not (raises and (stake := cluster.stakes.of_changes(unit, raises)).is_award):
        return None
    _, gain = unit.unreversed(raises)
    total = (stake.total_without or 0) + gain
    is_just_above = stake.threshold is not None and total - stake.threshold <= unit.on_scale(NEAR)
    raised_itself = any(change.event.whose == unit.code for change in raises)
    strong = is_just_above and (raised_itself or gain >= unit.on_scale(LEAST_RAISE))
    when = phrase("khi rà soát, không qua giải trình")
    return _changes_signal(unit, raises, stake, when, strong=strong)


def _near_threshold_signal(unit: UnitRecord, cluster: ClusterRecord) -> SignalView | None:
    """Report all changes as routine if they decide an award and end near a threshold."""
    near = unit.on_scale(NEAR)
    stakes = cluster.stakes
    is_near = any(abs(unit.total - threshold) <= near for threshold in stakes.thresholds(unit))
    # The tariff is the regulation's own deduction for a reprimand, so it is not suspicious.
    is_tariff = all(change.position in cluster.tariff_positions for change in unit.changes)
    if is_near and not is_tariff and (stake := stakes.of_changes(unit, unit.changes)).is_award:
        when = phrase("so với điểm ban đầu")
        return replace(_changes_signal(unit, unit.changes, stake, when, strong=False), routine=True)
    return None


def _changes_signal(
    unit: UnitRecord, changes: Sequence[ScoreChange], stake: Stake, when: str, *, strong: bool
) -> SignalView:
    changes, points = unit.unreversed(changes)
    return CROSSED.signal(
        _sentence(unit.name, points, when, unit.totals_around(changes), stake),
        cluster=unit.cluster,
        units=[unit.code],
        positions=(change.position for change in changes),
        strong=strong,
        points=points,
        stake=stake,
        figures=unit.figures(changes),
    )


def _sentence(
    name: str, points: Decimal, when: str, totals: tuple[Decimal, Decimal] | None, stake: Stake
) -> str:
    """Return what happened; totals are quoted only if these points alone lie between them."""
    if not points:
        return phrase("Kết quả xét của {unit} thay đổi {when}.", unit=name, when=when)
    says = join_messages(" ", (name, describe_gain(points), when))
    if totals and totals[1] - totals[0] == points:
        says = join_messages(", ", (says, describe_move(*totals)))
    if stake.threshold is None:
        return phrase("{change}; kết quả xét khen thưởng thay đổi.", change=says)
    crossing = totals and min(totals) < stake.threshold <= max(totals)
    side_of_mark = phrase(
        "đạt mốc {mark}" if points > 0 else "dưới mốc {mark}", mark=whole_points(stake.threshold)
    )
    return phrase(
        "{change}, {where}." if crossing else "{change}; vì thế {where}.",
        change=says,
        where=side_of_mark,
    )
