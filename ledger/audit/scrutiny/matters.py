"""Matters (việc cần xem): what the checks say of a season, grouped by unit (ADR 64)."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property, partial
from typing import Any, Literal, NamedTuple

from ledger.aggregates.award import Award, AwardCancelled
from ledger.audit.scrutiny.comparisons import UnitMoved, units_moved
from ledger.audit.scrutiny.same_matters import SIGNAL_OF
from ledger.audit.signals.overriding import is_harmless, is_strong
from ledger.audit.signals.postdated import POSTDATED
from ledger.audit.signals.record import SeasonRecord, cluster_record
from ledger.audit.signals.view import SignalView
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import VIETNAM
from ledger.ledger import Ledger
from ledger.projections.versions import GRACE, carried_from
from ledger.questions.awarding.outcome_changes import MovedUnit, SeasonOutcomes
from ledger.questions.awarding.outcomes import BaselineKind
from ledger.questions.inspecting.overrides import Override
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.supposing.foreseen import unit_of
from ledger.questions.working_year.calendar import FindingView
from ledger.questions.working_year.harm import by_harm, kind_of, topic_name, topic_of

RemarkSource = Literal["finding", "cancellation", "override", "crossing", "signal", "outcome"]
TAGS = {
    "finding": "Chưa đúng quy định",
    "absence": "Chưa ghi nhận",
    "cancellation": "Đã hủy",
    "override": "Sửa việc đã chốt",
    "crossing": "Tụt, lên mốc",
    "signal": "Khác thường",
    "outcome": "Đổi kết quả",
}
"""The labels of remarks, which are the page's filters too."""
CURED, UNRECORDED = "Đã khắc phục", TAGS["absence"]
_STRONG, _NOTABLE, _MINOR, _LATE = range(4)
_AGAINST_AWARDS = frozenset({"AWARD_AGAINST_RULES", "AGAINST_BALLOT"})
_Events = Mapping[int, AnyRecorded]


@dataclass(frozen=True, eq=False)
class CheckRemark:
    """What one check says; `item` is its own answer, and the lowest `weight` matters most.

    `kinds` are the codes that an address may ask for; `title` names the first.
    """

    source: RemarkSource
    item: Any
    weight: int
    kinds: Sequence[str]
    title: str
    units: Sequence[str]
    events: Sequence[AnyRecorded]
    tag: str = ""

    @property
    def label(self) -> str:
        """The key in `TAGS` under which it is counted and found."""
        return "absence" if self.tag == UNRECORDED else self.source

    @property
    def doubts_award(self) -> bool:
        """Whether it says that an award, or a step towards one, is against the rules."""
        return self.weight < _MINOR and not {"AWARDS", *_AGAINST_AWARDS}.isdisjoint(self.kinds)


@dataclass(frozen=True, eq=False)
class SeasonMatter:
    """A unit with its remarks, the weightiest first; or one that is minor, late or of no unit."""

    season: str
    cluster: str
    remarks: Sequence[CheckRemark]
    scored: Collection[str] = ()
    """The cluster's units that have a page."""
    holders: Collection[str] = ()
    """Those that hold an award or a grade."""

    def of(self, source: RemarkSource) -> list[Any]:
        """Return what one check says of it."""
        return [remark.item for remark in self.remarks if remark.source == source]

    @cached_property
    def labels(self) -> Collection[str]:
        """The labels of its remarks."""
        return {remark.label for remark in self.remarks}

    def topics(self, labels: Collection[str]) -> Collection[tuple[str, str]]:
        """Return the kinds of its remarks that have some labels: code and title."""
        return dict.fromkeys((r.kinds[0], r.title) for r in self.remarks if r.label in labels)

    @cached_property
    def units(self) -> Sequence[str]:
        """The units that it is about, the main one first."""
        return [*dict.fromkeys(unit for remark in self.remarks for unit in remark.units)]

    @cached_property
    def part(self) -> str:
        """The fold in which it is counted; empty if it is listed."""
        return {_MINOR: "minor", _LATE: "late"}.get(self.remarks[0].weight, "")

    @cached_property
    def titles(self) -> Sequence[str]:
        """What its further findings and signals are called, each thing once."""
        titles: dict[str, str] = {}
        for r in self.remarks:
            if r.source in {"finding", "signal"} and r.kinds[0] not in {"OVERRIDE", "CROSSED"}:
                same = SIGNAL_OF.get(r.kinds[0], r.kinds[0])
                titles.setdefault(same, "" if r is self.remarks[0] else r.title)
        return [*filter(None, titles.values())]

    @cached_property
    def authors(self) -> Collection[str]:
        """The bodies whose acts its remarks cite; of an override, who typed it."""
        cited = (r for one in self.remarks if one.source != "override" for r in one.events)
        whose = {r.whose for r in cited if r.whose and r.facts.nature != "DERIVED"}
        return whose | {one.by.body for one in self.of("override")}

    @cached_property
    def is_of_award(self) -> bool:
        """Whether an award was cancelled, or is held with a remark against it."""
        is_held = self.units[0] in self.holders if self.units else bool(self.holders)
        is_doubted = is_held and any(remark.doubts_award for remark in self.remarks)
        return is_doubted or "cancellation" in self.labels

    @cached_property
    def order(self) -> tuple[bool, int, bool, bool]:
        """Its place in the list: such awards first, then by weight, and by an award at stake."""
        at_stake = any(signal.stake == "AWARD" for signal in self.of("signal"))
        first = self.remarks[0]
        return not self.is_of_award, first.weight, not at_stake, first.source != "override"


class CheckAnswers(NamedTuple):
    """The answers of the checks on a season, or on one of its clusters."""

    record: SeasonRecord
    outcomes: SeasonOutcomes
    findings: Sequence[FindingView]
    signals: Sequence[SignalView]
    overrides: Sequence[Override]


def matters_of(
    ledger: Ledger, checks: CheckAnswers, since: BaselineKind | None
) -> list[SeasonMatter]:
    """Return the matters in order. Only clusters whose answers have changed are grouped again.

    A changed outcome is a remark only if a baseline is given.
    """
    record, outcomes, read = checks.record, checks.outcomes, checks.outcomes.read
    said: dict[str, list[object]] = defaultdict(list)
    for signal in sorted(checks.signals, key=lambda signal: (-signal.points, signal.key)):
        said[signal.cluster] += [] if signal.unrecorded else [signal]
    for finding in (one for one in checks.findings if not one.is_unrecorded_step):
        said[finding.cluster or ""].append(finding)
    for moved in outcomes.moved(since) if since else ():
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
        matters += ledger.kept.cached(
            ("matters", record.season, cluster, len(outcomes.clusters), since),
            partial(_of_cluster, checks, cluster, items, events),
            source=(len(events), record.on, read.valid_on, outcomes.rules, items),
        )
    return sorted(matters, key=lambda matter: matter.order)


def _of_cluster(
    checks: CheckAnswers, cluster: str, items: Sequence[object], events: _Events
) -> list[SeasonMatter]:
    outcomes, on = checks.outcomes, checks.record.on
    signals = {one.key: one for one in items if isinstance(one, SignalView)}
    findings = by_harm(one for one in items if isinstance(one, FindingView))
    own = checks.record.clusters.get(cluster)
    members = {unit: own.result.units[unit] for unit in own.members} if own else {}
    remarks = [remark for member in members.values() for remark in _cancellations(member.award)]
    keys: dict[CheckRemark, str] = {}
    for one in (one for one in items if isinstance(one, Override)):
        remark = override_remark(outcomes.read, one, on)
        if signal := signals.get(f"OVERRIDE~{one.event.position}"):  # they share a row
            remark = replace(remark, units=(*signal.units, *one.units))
            keys[remark] = signal.key
        remarks.append(remark)
    remarks += (_of_finding(one, events, signals.values()) for one in findings)
    for key, signal in signals.items():
        remarks.append(_of_signal(signal, events))
        keys[remarks[-1]] = key
    remarks += (one for one in items if isinstance(one, CheckRemark))
    remarks += (_of_outcome(one, outcomes) for one in items if isinstance(one, MovedUnit))

    groups: dict[object, list[CheckRemark]] = defaultdict(list)
    for remark in sorted(remarks, key=lambda remark: remark.weight):
        is_of_unit = remark.units and remark.weight < _MINOR
        groups[remark.units[0] if is_of_unit else keys.get(remark, remark)].append(remark)
    scored = {*own.units} if own else ()
    holders = {u for u, m in members.items() if m.entrant.facts.holds or m.entrant.facts.grade}
    return [SeasonMatter(outcomes.season, cluster, g, scored, holders) for g in groups.values()]


def _cancellations(award: Award) -> Iterator[CheckRemark]:
    """Yield a remark for each cancelled award that has not been decided anew."""
    last = {r.facts.level: r for r in award.past if type(r.facts) is AwardCancelled}
    for level, decision in award.decisions.items():
        if decision.cancelled and (r := last.get(level)):
            yield CheckRemark(
                "cancellation", r, _STRONG, ["cancellations"], "Hủy quyết định tặng",
                [award.code(2)], [r],
            )  # fmt: skip


@reckoned
def _events(read: Reckoning, season: str, cluster: str) -> _Events:
    histories = read.histories(streams_of(read, season, cluster)).values() if cluster else ()
    return {r.position: r for history in histories for r in history}


def _of_signal(signal: SignalView, events: _Events) -> CheckRemark:
    is_usual = signal.routine and signal.signal == POSTDATED.code
    weak = _MINOR if signal.changes_nothing or is_usual else _NOTABLE
    return CheckRemark(
        "signal", signal, _STRONG if signal.strength == "STRONG" else weak, [signal.signal],
        signal.title, signal.units, [events[at] for at in signal.positions if at in events],
    )  # fmt: skip


def _of_finding(
    finding: FindingView, events: _Events, signals: Iterable[SignalView]
) -> CheckRemark:
    kind, topic = kind_of(finding), topic_of(finding)
    is_notable = (finding.serious or kind.code == "PAPERS") and not finding.cured_on
    weight = _LATE if kind.code == "DEADLINES" else _NOTABLE if is_notable else _MINOR
    # Different duties cite the one event that set their days.
    cited = [events[at] for at in finding.positions if at in events and weight != _LATE]
    units = [finding.unit] if finding.unit else [*{*filter(None, map(unit_of, cited))}]
    if units[1:] or (cited and finding.finding == "OVER_QUOTA"):
        # It is the cluster's, unless a signal says the same of one unit.
        same = (s for s in signals if s.signal == SIGNAL_OF.get(finding.finding))
        units = [s.units[0] for s in same if cited[-1].position in s.positions][:1]
    tag = UNRECORDED if finding.is_absence else ""
    return CheckRemark(
        "finding", finding, weight, (topic, finding.finding, kind.code), topic_name(topic) or "",
        units, cited, tag=CURED if finding.cured_on else tag,
    )  # fmt: skip


def override_remark(read: Reckoning, one: Override, on: date) -> CheckRemark:
    """Return the remark of an override or a plain correction."""
    weight = _MINOR if is_harmless(read, one, on) else _NOTABLE
    kind = "corrections" if weight == _MINOR else "objected" if one.objections else "overrides"
    is_unsettled = one.over and not any(link.rested for link in one.links)
    tag = "Tự sửa sai" if one.is_plain else "Sửa việc của nơi khác" if is_unsettled else ""
    return CheckRemark(
        "override", one, _STRONG if is_strong(read, one, on) else weight, [kind],
        tag or TAGS["override"], one.units, [one.event], tag,
    )  # fmt: skip


def _of_outcome(moved: MovedUnit, outcomes: SeasonOutcomes) -> CheckRemark:
    acts = outcomes.deciding(moved.history, moved.baseline)
    events = [r for act in acts for r in act.events if r.position in act.decisive]
    return CheckRemark("outcome", moved, _NOTABLE, ["outcomes"], "", [moved.history.unit], events)


@reckoned
def _crossings(read: Reckoning, season: str, cluster: str, on: date) -> list[CheckRemark]:
    def remark(moved: UnitMoved) -> CheckRemark:
        tag = "Lên đủ mốc" if moved.points > 0 else "Tụt dưới mốc"
        tag = "Đổi hạng" if moved.stake.mark is None else tag
        return CheckRemark(
            "crossing", moved, _NOTABLE if moved.stake.is_award else _MINOR, ["crossings"], tag,
            [moved.unit.code], [change.event for change in moved.unit.changes], tag=tag,
        )  # fmt: skip

    record = SeasonRecord(season, on, {cluster: cluster_record(read, season, cluster, on)})
    return [*map(remark, units_moved(record))]


def entered_late(read: Reckoning, matters: Sequence[SeasonMatter]) -> dict[int, date]:
    """Return by position the day of entry of each cure that was recorded long after its date."""
    cures = {at: f.cured_on for m in matters for f in m.of("finding") for at in f.cured_by}
    events = read.chosen(cures) if cures else ()
    times = {r.position: r.first_recorded_at if carried_from(r) else r.recorded_at for r in events}
    days = {at: time.astimezone(VIETNAM).date() for at, time in times.items()}
    return {at: day for at, day in days.items() if cures[at] and day - cures[at] > GRACE}
