"""Matters (việc cần xem): what the checks say of a season, grouped by act and by award (ADR 64)."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from functools import cached_property, partial
from itertools import pairwise
from typing import Any, Literal, NamedTuple

from api.pages.scrutiny.comparisons import UnitMoved, units_moved
from api.pages.working_year.harm import by_harm, kind_of, topic_name, topic_of
from ledger.aggregates.award import AwardDecided
from ledger.aggregates.scorecard.movements import lines_set
from ledger.audit.signals.overriding import is_harmless, is_strong
from ledger.audit.signals.record import SeasonRecord, cluster_record
from ledger.audit.signals.view import SignalView
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.questions.awarding.deciding_acts import changed_traits, is_about
from ledger.questions.awarding.outcome_changes import MovedUnit, SeasonOutcomes
from ledger.questions.awarding.outcomes import AwardOutcome, BaselineKind
from ledger.questions.inspecting.overrides import Override
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.supposing.foreseen import unit_of
from ledger.questions.working_year.calendar import FindingView
from ledger.rulebook.regulation import Regulation

RemarkSource = Literal["finding", "override", "crossing", "signal", "outcome"]
TAGS: dict[RemarkSource, str] = {
    "finding": "Chưa đúng quy định",
    "override": "Sửa việc đã chốt",
    "crossing": "Tụt, lên mốc",
    "signal": "Khác thường",
    "outcome": "Đổi kết quả",
}
CURED = "Đã khắc phục"
_STRONG, _DECIDING, _NOTABLE, _MINOR, _LATE = range(5)
_Events = Mapping[int, AnyRecorded]


@dataclass(frozen=True, eq=False)
class CheckRemark:
    """What one check says; `item` is its own answer, and the lowest `weight` matters most.

    `kinds` are the codes that an address may ask for; `title` names the first. Remarks are one
    matter if they cite one act or award of their first unit, or share one of their `ties`.
    """

    source: RemarkSource
    item: Any
    weight: int
    kinds: Sequence[str]
    title: str
    units: Sequence[str]
    events: Sequence[AnyRecorded]
    ties: Collection[object] = ()
    tag: str = ""

    @property
    def is_listed(self) -> bool:
        """Whether it would keep its matter out of the folds."""
        return self.weight < _MINOR


class AwardShift(NamedTuple):
    """A unit's best award or grade before and now, and the higher of the two, as codes."""

    before: str | None
    now: str | None
    level: str | None
    is_granted: bool


@dataclass(frozen=True, eq=False)
class SeasonMatter:
    """One act or one award, with all remarks on it, the weightiest first."""

    season: str
    cluster: str
    remarks: Sequence[CheckRemark]
    rules: Regulation | None = None
    scored: Collection[str] = ()
    """The cluster's units that have a page."""

    def of(self, source: RemarkSource) -> list[Any]:
        """Return what one check says of it."""
        return [remark.item for remark in self.remarks if remark.source == source]

    @cached_property
    def sources(self) -> Collection[RemarkSource]:
        """The checks that name it."""
        return {remark.source for remark in self.remarks}

    def topics(self, sources: Collection[str]) -> Collection[tuple[str, str]]:
        """Return the kinds of some checks' remarks: code and title."""
        return dict.fromkeys((r.kinds[0], r.title) for r in self.remarks if r.source in sources)

    @cached_property
    def units(self) -> Sequence[str]:
        """The units that it is about, the main one first."""
        return [*dict.fromkeys(unit for remark in self.remarks for unit in remark.units)]

    @cached_property
    def part(self) -> str:
        """The fold in which it is counted; empty if it is listed."""
        return {_MINOR: "minor", _LATE: "late"}.get(self.remarks[0].weight, "")

    @cached_property
    def event(self) -> AnyRecorded | None:
        """The act to tell: a grant that the unit gained, else the first remark's last about it."""
        if (shift := self.shift) and shift.is_granted and shift.before != shift.now == shift.level:
            for r in (r for remark in self.remarks for r in remark.events):
                if type(r.facts) is AwardDecided and unit_of(r) == self.units[0]:
                    return r
        done = [r for r in self.remarks[0].events if r.facts.nature != "DERIVED"]
        own = [r for r in done if unit_of(r) in self.units[:1]]
        return (own or done)[-1] if done else None

    @cached_property
    def points(self) -> Decimal:
        """What its author's deciding acts added to the main unit's points; 0 for a correction."""
        event = self.event
        if not event or event.corrects or unit_of(event) not in self.units[:1]:
            return Decimal(0)
        together = self.remarks[0].events if self.remarks[0].source == "outcome" else [event]
        own = (r for r in together if (r.stream, r.whose) == (event.stream, event.whose))
        moves = (
            m.after - m.before for r in own for m in lines_set(r.facts) if m.before is not None
        )
        return sum(moves, Decimal(0))

    @cached_property
    def author(self) -> str:
        """The body whose act that is; empty without one."""
        if self.remarks[0].source == "override":
            return str(self.remarks[0].item.by.body)
        return (self.event and self.event.whose) or ""

    @cached_property
    def shift(self) -> AwardShift | None:
        """How the main unit's outcome changed; failing that, a rival's."""
        moved = sorted(self.of("outcome"), key=lambda one: one.history.unit != self.units[0])
        if not (moved and self.rules):
            return None
        sides = moved[0].baseline.outcome, moved[0].history.outcome
        before, now = map(_best_award, sides)
        # Of two awards with one threshold, it is the lower that a unit reaches or misses.
        for high, low in pairwise(self.rules.awards):
            is_told = low.code in {before, now} or any(high.code in s.granted for s in sides)
            if high.threshold and high.threshold == low.threshold and not is_told:
                before, now = (low.code if code == high.code else code for code in (before, now))
        if before == now and len({side.graded or side.grade for side in sides}) > 1:
            before, now = (side.graded or side.grade for side in sides)
        level = next((code for code in self._ladder if code in {before} ^ {now}), None)
        return AwardShift(before, now, level, now in sides[1].granted)

    @cached_property
    def order(self) -> tuple[int, bool, int]:
        """Its place in the list: by the award at stake, granted ones first, then by weight."""
        shift, ladder = self.shift, [*self._ladder, None]
        level = ladder.index(shift.level) if shift else len(ladder)
        return level, not (shift and shift.is_granted), self.remarks[0].weight

    @property
    def _ladder(self) -> list[str]:
        return [*self.rules.rank, *self.rules.grade_rank] if self.rules else []


def _best_award(outcome: AwardOutcome) -> str | None:
    within = (code for code in outcome.open if code not in outcome.outside and not outcome.left)
    return next(iter((*outcome.granted, *within)), None)


class CheckAnswers(NamedTuple):
    """The answers of the checks on a season, or on one of its clusters."""

    record: SeasonRecord
    outcomes: SeasonOutcomes
    findings: Sequence[FindingView]
    signals: Sequence[SignalView]
    overrides: Sequence[Override]


def matters_of(ledger: Ledger, checks: CheckAnswers, since: BaselineKind) -> list[SeasonMatter]:
    """Return the matters in order. Only clusters whose answers have changed are grouped again."""
    record, outcomes, read = checks.record, checks.outcomes, checks.outcomes.read
    said: dict[str, list[object]] = defaultdict(list)
    for signal in sorted(checks.signals, key=lambda signal: (-signal.points, signal.key)):
        said[signal.cluster].append(signal)
    for finding in checks.findings:
        said[finding.cluster or ""].append(finding)
    for moved in outcomes.moved(since):
        said[moved.history.cluster].append(moved)
    for cluster in record.clusters:
        said[cluster] += _crossings(read, record.season, cluster, record.on)
    homes = {signal.key: signal.cluster for signal in checks.signals}
    for one in checks.overrides:
        home = next(iter(one.clusters), "") if one.units or not one.clusters[1:] else ""
        said[homes.get(f"OVERRIDE~{one.event.position}", home)].append(one)
    matters: list[SeasonMatter] = []
    for cluster, items in said.items():
        events = _events(read, record.season, cluster)
        matters += ledger.kept.made_from(
            (len(events), record.on, read.valid_on, outcomes.rules, items),
            ("matters", record.season, cluster, len(outcomes.clusters)),
            partial(_of_cluster, checks, cluster, items, events),
        )
    return sorted(matters, key=lambda matter: matter.order)


def _of_cluster(
    checks: CheckAnswers, cluster: str, items: Sequence[object], events: _Events
) -> list[SeasonMatter]:
    outcomes, on = checks.outcomes, checks.record.on
    remarks = [
        *(override_remark(outcomes.read, one, on) for one in items if isinstance(one, Override)),
        *(_of_signal(one, events) for one in items if isinstance(one, SignalView)),
        *(_of_outcome(one, outcomes) for one in items if isinstance(one, MovedUnit)),
        *(_of_finding(f, events) for f in by_harm(f for f in items if isinstance(f, FindingView))),
        *(one for one in items if isinstance(one, CheckRemark)),
    ]
    groups = _joined(sorted(remarks, key=lambda remark: remark.weight))
    scored = {*own.units} if (own := checks.record.clusters.get(cluster)) else ()
    return [
        SeasonMatter(outcomes.season, cluster, group, outcomes.rules, scored) for group in groups
    ]


def _joined(remarks: Sequence[CheckRemark]) -> Iterable[list[CheckRemark]]:
    """Return the connected groups of remarks (union-find), keeping their order."""
    parents, first = [*range(len(remarks))], dict[object, int]()

    def root(n: int) -> int:
        while parents[n] != n:
            n = parents[n]
        return n

    for n, remark in enumerate(remarks):
        unit = next(iter(remark.units), None)
        of_awards = (r for r in remark.events if r.topic.startswith("award."))
        levels = (getattr(r.facts, "level", None) for r in of_awards if unit_of(r) == unit)
        cited = *(r.act for r in remark.events), *filter(None, levels)
        for tie in (*remark.ties, *((unit, one) for one in cited)):
            parents[root(n)] = root(first.setdefault(tie, n))
    groups = defaultdict(list)
    for n, remark in enumerate(remarks):
        groups[root(n)].append(remark)
    return groups.values()


@reckoned
def _events(read: Reckoning, season: str, cluster: str) -> _Events:
    histories = read.histories(streams_of(read, season, cluster)).values() if cluster else ()
    return {r.position: r for history in histories for r in history}


def _of_signal(signal: SignalView, events: _Events) -> CheckRemark:
    weak = _MINOR if signal.changes_nothing else _NOTABLE
    return CheckRemark(
        "signal", signal, _STRONG if signal.strength == "STRONG" else weak, [signal.signal],
        signal.title, signal.units, [events[at] for at in signal.positions if at in events],
        [signal.key],
    )  # fmt: skip


def _of_finding(finding: FindingView, events: _Events) -> CheckRemark:
    kind, topic = kind_of(finding), topic_of(finding)
    is_notable = (kind.serious or kind.code == "PAPERS") and not finding.cured_on
    weight = _LATE if kind.code == "DEADLINES" else _NOTABLE if is_notable else _MINOR
    # Different duties cite the one event that set their days.
    cited = [events[at] for at in finding.positions if at in events and weight != _LATE]
    units = [finding.unit] if finding.unit else [*filter(None, map(unit_of, cited[-1:]))]
    return CheckRemark(
        "finding", finding, weight, (topic, finding.finding, kind.code), topic_name(topic) or "",
        units, cited, tag=CURED if finding.cured_on else "",
    )  # fmt: skip


def override_remark(read: Reckoning, one: Override, on: date) -> CheckRemark:
    """Return the remark of an override or a plain correction."""
    weight = _MINOR if is_harmless(read, one, on) else _NOTABLE
    kind = "corrections" if weight == _MINOR else "objected" if one.objections else "overrides"
    is_unsettled = one.over and not any(link.rested for link in one.links)
    tag = "Tự sửa sai" if one.is_plain else "Sửa việc của nơi khác" if is_unsettled else ""
    ties = f"OVERRIDE~{one.event.position}", *((unit, one.event.act) for unit in one.units)
    return CheckRemark(
        "override", one, _STRONG if is_strong(read, one, on) else weight, [kind],
        tag or TAGS["override"], one.units, [one.event], ties, tag,
    )  # fmt: skip


def _of_outcome(moved: MovedUnit, outcomes: SeasonOutcomes) -> CheckRemark:
    """Return a gain or loss; one that only followed from an act on a rival is told with that."""
    _, history, baseline = moved
    acts, units = outcomes.deciding(history, baseline), [history.unit]
    events = [r for act in acts for r in act.events if r.position in act.decisive]
    rivals = {unit for r in events for unit in units_of(r)}
    ties = [(history.unit, code) for _, code in changed_traits(baseline.outcome, history.outcome)]
    if len(rivals) == 1 and not any(is_about(history.unit, r) for r in events):
        units, ties = [*rivals, *units], []
    return CheckRemark("outcome", moved, _DECIDING, ["outcomes"], "", units, events, ties)


@reckoned
def _crossings(read: Reckoning, season: str, cluster: str, on: date) -> list[CheckRemark]:
    def remark(moved: UnitMoved) -> CheckRemark:
        tag = "Lên đủ mốc" if moved.points > 0 else "Tụt dưới mốc"
        tag = "Đổi hạng" if moved.stake.mark is None else tag
        # All its changes count; it is told with the largest in its direction.
        largest = max(moved.unit.changes, key=lambda c: (c.after - c.before) * moved.points)
        return CheckRemark(
            "crossing", moved, _NOTABLE if moved.stake.is_award else _MINOR, ["crossings"], tag,
            [moved.unit.code], [largest.event], tag=tag,
        )  # fmt: skip

    record = SeasonRecord(season, on, {cluster: cluster_record(read, season, cluster, on)})
    return [*map(remark, units_moved(record))]
