"""The signal CROSSED: a command changed a unit's outcome, the awards that it may get.

For example, its total crossed an award's threshold, or it lost a quota slot. A step is a
command that changed the unit's points or outcome. A baseline is the outcome as known at its
first score, at the notice of its result, or at the agreement. A stake is what the points
decide.

After the notice, any step is compared with the baselines. Before it, changing outcomes is what
a review is for, so only raises that end just above a threshold are strong. Points count net for
each criterion (line). A crossing that only the sum of all changes explains is `routine` and is
listed last, so that honest reviews do not push other signals down. A crossing that other
signals report is left out; after the notice only if BACKDATED does, which also reports timing.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.scorecard import (
    LOCKED,
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    Scorecard,
    ScoresAgreed,
)
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange, UnitRecord, remaining
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import from_to, gain_or_loss, totals_around
from ledger.inspection.signals.steps import Weight, beyond_tariff, known_from, steps_by_weight
from ledger.inspection.signals.uneven import Prices, priced_papers
from ledger.inspection.signals.view import (
    NO_POINTS,
    NO_STAKE,
    SignalFigure,
    SignalKind,
    SignalView,
    Stake,
)
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.questions.awarding.outcome_changes import differences
from ledger.questions.awarding.outcomes import AwardOutcome, Baseline, OutcomeHistory, OutcomeStep
from ledger.questions.quotations import (
    capitalise,
    event_name,
    whole_points,
)
from ledger.questions.supposing.foreseen import unit_of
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
_OF_ONE_LINE = (CriterionAdjusted, CriterionScored, ReprimandApplied)
_AFTER_NOTICE = phrase("sau khi đã thông báo kết quả")
_AFTER_AGREEMENT = phrase("sau khi đã thống nhất điểm")
_WHEN: Mapping[Weight, str] = {
    "INTERESTED": _AFTER_NOTICE, "MEETING": phrase("tại cuộc họp"), "OTHER": _AFTER_NOTICE,
    "SENT_AGAIN": phrase("so với lần gửi đầu"),
}  # fmt: skip


class _Effect(NamedTuple):
    """The lasting effect of some steps: net points by criterion, and what those decide.

    `known` are the baselines that the steps are compared with. `then` is the outcome at the
    first baseline from which they made a lasting difference, if there is one.
    """

    steps: Sequence[OutcomeStep]
    lines: Mapping[str, Decimal]
    stake: Stake
    known: Sequence[Baseline]
    then: AwardOutcome | None


def crossed_signals(
    record: ClusterRecord, of_season: Prices = (), rival_clusters: Collection[ClusterRecord] = ()
) -> Iterator[SignalView]:
    """Yield at most one signal for each unit, the strongest.

    If a rival's points moved a unit, the unit is named in the rival's signal. `rival_clusters` are
    the clusters in which its units' former rivals are now.
    """
    by_unit = {
        unit.code: [signal]
        for unit in record.units.values()
        if unit.changes and (signal := _review_signal(unit, record))
    }
    clusters = record, *rival_clusters
    papers = (paper for cluster in clusters for paper in priced_papers(cluster, of_season))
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
    for signal in sorted(signals, key=lambda s: not s.points):
        covering = (
            index
            for index, other in enumerate(distinct)
            if _is_strong(other) >= _is_strong(signal) and not other.routine
            if {*signal.positions} <= {*other.positions}
        )
        if signal.points or (index := next(covering, None)) is None:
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
    baselines = baselines or known_from(history, steps[0])
    by_anybody = _points_by_line(history.since(baselines[0]))
    net = {
        line: remaining(points, by_anybody[line]) for line, points in _points_by_line(steps).items()
    }
    unit, stake = record.units.get(history.unit), NO_STAKE
    if unit and sum(net.values()):
        stake = _stake(record, unit, steps, {line: p for line, p in net.items() if p})
    first = next((baseline for baseline in baselines if _lasts(steps, baseline, history)), None)
    if stake.is_award or first is baselines[0]:
        return _Effect(steps, net, stake, baselines, first.outcome if first else None)
    if first is None:
        return None
    later = [step for step in steps if step.position > first.position]
    return _effect(record, history, later, [b for b in baselines if _lasts(steps, b, history)])


def _stake(
    record: ClusterRecord, unit: UnitRecord, steps: Sequence[OutcomeStep], net: dict[str, Decimal]
) -> Stake:
    """Return the stake of the points that are left of some steps.

    A new self-score, a voiding or a correction is no change that could be left out, so its points
    are taken back as amounts.
    """
    positions = {record.present(r) for step in steps for r in _events_on(record, unit.code, step)}
    changes = [change for change in unit.changes if change.position in positions]
    if unit.net_of(changes) == net:
        return record.stakes.of_changes(unit, changes)
    return record.stakes.of(unit, deducted=net)


def _deciding_steps(
    record: ClusterRecord, history: OutcomeHistory, effect: _Effect
) -> tuple[list[OutcomeStep], list[OutcomeStep]]:
    """Return the steps that caused an effect: those on the unit's own points, and the rest."""

    def decide(steps: Sequence[OutcomeStep]) -> bool:
        return any(_lasts(steps, baseline, history) for baseline in effect.known)

    own_steps = [step for step in effect.steps if any(effect.lines[line] for line in step.lines)]
    moving = (step for step in effect.steps if step.moved and not step.lines)
    others = [step for step in moving if not _is_undone(record, history.unit, step)]
    if not decide(others):
        return own_steps, []
    return own_steps if effect.stake.is_award or decide(own_steps) else [], others


def _effect_signal(
    record: ClusterRecord, history: OutcomeHistory, weight: Weight, effect: _Effect
) -> SignalView:
    """Return the signal for an effect, citing the steps that decided it."""
    code = history.unit
    own_steps, others = _deciding_steps(record, history, effect)
    steps = sorted((*own_steps, *others), key=attrgetter("position")) or effect.steps
    events = [r for step in steps for r in _events_on(record, code, step)]
    points = sum(effect.lines.values(), NO_POINTS) if own_steps else NO_POINTS
    stake, gains = _describe_stake(
        effect.stake, effect.then, steps[-1].after, history, record.rules
    )
    leads = code in {record.head, *(step.author.body for step in steps)}
    strong = weight == "INTERESTED" or (weight == "MEETING" and leads and (gains or points > 0))

    figures = [*_line_figures(record, code, events)]
    before, after = steps[0].total_before, steps[-1].total_after
    is_outdated = any(record.is_refigured(r, steps[-1].events[-1]) for r in events)
    if before is None or after is None or before == after or is_outdated:
        totals, points = None, NO_POINTS
    else:
        totals = before, after
        figures += totals_around(code, before, after)
    when = _WHEN[weight]
    if when == _AFTER_NOTICE and not any(step.late for step in steps):
        agreement = history.baseline("AGREEMENT")
        when = _AFTER_AGREEMENT if agreement and agreement.position < steps[-1].position else when
    when = join_messages("", (when, _cause_phrase(record, code, own_steps or steps)))
    return CROSSED.seen(
        _sentence(record.names[code], points, when, totals, stake),
        cluster=record.code,
        units=[code],
        positions=map(record.present, events),
        strong=strong,
        points=points,
        stake=stake._replace(figures=tuple(f for f in stake.figures if f.part == "MARK")),
        figures=figures,
    )


def _cause_phrase(record: ClusterRecord, unit: str, steps: Sequence[OutcomeStep]) -> str:
    """Return a clause naming the last decisive step; empty if it just set the unit's points."""
    # `max` returns the first best item, so `reversed` makes it the last step that qualifies.
    cause = max(reversed(steps), key=lambda step: step.moved or not step.corrector)
    last = max(
        reversed(_events_on(record, unit, cause)),
        key=lambda r: r.facts.nature != "DERIVED" and not vars(r.facts).get("implied"),
    )
    if cause.corrector:
        return phrase(
            ", do {role} sửa chỗ ghi nhầm",
            role=phrase(cause.corrector.role.called(record.rules.names)),
        )
    if type(last.facts) is EnteredInError:
        return phrase(", do một việc bị tuyên bố ghi nhầm")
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
    """Yield the points that some events set on a unit's lines, then those that they made void."""
    positions = {*map(record.present, events)}
    if unit := record.units.get(code):
        yield from unit.figures(c for c in unit.changes if c.position in positions)
    for event in events:
        yield from _voided_figures(record, event)


def _is_undone(record: ClusterRecord, unit: str, step: OutcomeStep) -> bool:
    """Return whether a step only touched scorecards of rivals whose outcome is restored."""
    cards = {unit_of(r) if Scorecard.owns(r.stream) else None for r in step.events}
    rivals = [record.outcomes.get(code or "") if code != unit else None for code in cards]
    return all(
        rival and all(_parts(b.outcome) == _parts(rival.outcome) for b in known_from(rival, step))
        for rival in rivals
    )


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


def _voided_figures(record: ClusterRecord, event: AnyRecorded) -> Iterator[SignalFigure]:
    """Yield a line's points before and after the change that an event declared an error."""
    if type(event.facts) is not EnteredInError or not Scorecard.owns(event.stream):
        return
    for change in record.histories[event.stream]:
        if change.position == event.facts.position and isinstance(change.facts, _OF_ONE_LINE):
            before = getattr(change.facts, "before", None)  # first points have none
            for when, value in (("trước", before), ("sau", change.facts.after)):
                if value is not None:
                    yield SignalFigure(
                        name=f"Điểm tiêu chí {change.facts.criterion} {when} việc ghi nhầm",
                        value=value,
                        position=change.position,
                        unit=unit_of(change),
                        criterion=change.facts.criterion,
                    )


def _points_by_line(steps: Sequence[OutcomeStep]) -> Mapping[str, Decimal]:
    """Return the points that some steps gave each line."""
    gains: dict[str, Decimal] = defaultdict(lambda: NO_POINTS)
    for step in steps:
        for line, points in step.lines.items():
            gains[line] += points
    return gains


def _lasts(steps: Sequence[OutcomeStep], since: Baseline, history: OutcomeHistory) -> bool:
    """Return whether the steps after a baseline changed the outcome in a way that persists."""
    balance: Counter[tuple[str, str]] = Counter()
    for step in (step for step in steps if step.position > since.position):
        balance.update(_parts(step.after))
        balance.subtract(_parts(step.before))
    before, now = _parts(since.outcome), _parts(history.outcome)
    gains, losses = now - before, before - now
    return any(balance[part] > 0 for part in gains if part[0] != "nominated") or any(
        balance[part] < 0 for part in losses
    )


def _parts(outcome: AwardOutcome) -> set[tuple[str, str]]:
    """Flatten an outcome to (field, code) pairs, omitting grants, which have their own signals."""
    return {
        *(
            (field, code)
            for field in ("open", "inside", "outside", "tied", "nominated")
            for code in getattr(outcome, field)
        ),
        *((field, code) for field in ("grade", "graded") if (code := getattr(outcome, field))),
        *([("left", "")] if outcome.left else ()),
    }


def _events_on(record: ClusterRecord, unit: str, step: OutcomeStep) -> Sequence[AnyRecorded]:
    """Return the events to cite for a step: those on `unit` if its points changed, else all.

    An agreement is replaced by the meeting's changes that it put into effect.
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
    """Return a signal for changes during the review that decide an award, or None.

    It tries in order: a meeting's changes that no agreement has yet made part of the outcome;
    raises that the unit did not ask for; and all changes together, if they end near a
    threshold.
    """
    near, stakes = unit.on_scale(NEAR), cluster.stakes
    pending = _at_meeting(unit) if unit.notice is None or unit.card.stage not in LOCKED else []
    if pending and (stake := stakes.of_changes(unit, pending)).is_award:
        leads = unit.code in {cluster.head, *(change.event.whose for change in pending)}
        strong = leads and unit.lasting(pending)[1] > 0
        return _changes_signal(unit, pending, stake, _WHEN["MEETING"], strong=strong)

    own_changes = [change for change in unit.judged_changes if not change.prompted]
    net = unit.net_of(own_changes)
    raises = [change for change in own_changes if net.get(change.criterion, 0) > 0]
    if raises and (stake := stakes.of_changes(unit, raises)).is_award:
        gain = unit.lasting(raises)[1]
        just_above = stake.mark is not None and (stake.without or 0) + gain - stake.mark <= near
        by_itself = any(change.event.whose == unit.code for change in raises)
        strong = just_above and (by_itself or gain >= unit.on_scale(LEAST_RAISE))
        when = phrase("khi rà soát, không qua giải trình")
        return _changes_signal(unit, raises, stake, when, strong=strong)

    is_near = any(abs(unit.total - least) <= near for least in stakes.thresholds(unit))
    is_tariff = all(change.position in cluster.at_tariff for change in unit.changes)
    if is_near and not is_tariff and (stake := stakes.of_changes(unit, unit.changes)).is_award:
        signal = _changes_signal(
            unit, unit.changes, stake, phrase("so với điểm ban đầu"), strong=False
        )
        return replace(signal, routine=True)
    return None


def _changes_signal(
    unit: UnitRecord, changes: Sequence[ScoreChange], stake: Stake, when: str, *, strong: bool
) -> SignalView:
    changes, points = unit.lasting(changes)
    return CROSSED.seen(
        _sentence(unit.name, points, when, unit.around(changes), stake),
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
    says = join_messages(" ", (name, gain_or_loss(points), when))
    if totals and totals[1] - totals[0] == points:
        says = join_messages(", ", (says, from_to(*totals)))
    if stake.mark is None:
        return phrase("{change}; kết quả xét khen thưởng thay đổi.", change=says)
    crossing = totals and min(totals) < stake.mark <= max(totals)
    side_of_mark = phrase(
        "đạt mốc {mark}" if points > 0 else "dưới mốc {mark}", mark=whole_points(stake.mark)
    )
    return phrase(
        "{change}, {where}." if crossing else "{change}; vì thế {where}.",
        change=says,
        where=side_of_mark,
    )
