"""The inspectors' one list (việc cần xem), for every page, the command and case files.

Signals, findings and overrides that are about the same thing form one matter. Listed is what moves
an award or breaks a rule on awards or scores, then what crosses a threshold, then other strong
signals, and routine review last. All else is only counted, and opens with a filter.

Strong overrides head the list, because they often remove the signal that would have stood there.
Listing only what moves an award missed four in five planted cases: a copied self-score moves
nothing. Two signals on one unit that lead to the same total share a row, even if their events
differ. The list judges nothing anew, and routes and feeds keep every single answer.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property, partial
from operator import attrgetter
from typing import Any, Literal, NamedTuple

from ledger.aggregates.award import Award, AwardCancelled
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.inspection.scrutiny.same_matters import SIGNAL_OF, tells
from ledger.inspection.signals.grants import award_as_recorded
from ledger.inspection.signals.overriding import is_harmless, is_strong
from ledger.inspection.signals.overturned import OVERTURNED
from ledger.inspection.signals.postdated import POSTDATED
from ledger.inspection.signals.query import SignalsView, read_record, signals
from ledger.inspection.signals.record import ClusterRecord, SeasonRecord
from ledger.inspection.signals.stake import rank_of
from ledger.inspection.signals.view import (
    MOVES_AWARD,
    NO_AWARD,
    ONLY_STRONG,
    STAKES,
    UNLISTED,
    SignalView,
)
from ledger.journal.cut import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both, joined
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import VIETNAM, counted
from ledger.ledger import Ledger
from ledger.projections.versions import GRACE, carried_from
from ledger.questions.answer import Moment
from ledger.questions.awarding.award_state import state_pairs
from ledger.questions.awarding.effect_table import EffectTable, effect_table
from ledger.questions.inspecting.overrides import Override, changes_in
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.supposing.foreseen import unit_of
from ledger.questions.working_year.calendar import (
    DutyFinding,
    Findings,
    borne_out,
    findings_of_season,
)
from ledger.questions.working_year.harm import by_harm, kind_of, topic_name, topic_of
from ledger.rulebook.regulation import Regulation

RemarkSource = Literal["finding", "cancellation", "override", "signal"]
TAGS = {
    "finding": "Chưa đúng quy định",
    "absence": "Chưa ghi nhận",
    "cancellation": "Đã hủy",
    "override": "Ghi đè",
    "signal": "Khác thường",
}
"""The labels of remarks, which are the page's filters too."""
CURED, UNRECORDED = "Đã khắc phục", TAGS["absence"]
FOLDS = ("other", "minor", "late")
"""Where the matters that are not listed are counted."""
_CANCELLED = both("Hủy quyết định tặng", "Award cancelled")
_LAST = len(STAKES)
"""Sorts a remark after the signals on the same award."""
_OF_A_CUT = frozenset({"RIVAL", "CROSSED", "UNEXPLAINED", "BACKDATED", "AWARD_MOVED"})
"""The signals that can tell an overturned cut, or the return of its points, of its victim."""
_Events = Mapping[int, AnyRecorded]


@dataclass(frozen=True, eq=False)
class CheckRemark:
    """What one check says; `item` is its own answer, and the lowest `order` matters most.

    `kinds` are the codes that an address may ask for; `title` names the first.
    """

    source: RemarkSource
    item: Any
    fold: str
    kinds: Sequence[str]
    title: str
    units: Sequence[str]
    events: Sequence[AnyRecorded]
    tag: str = ""
    order: tuple[object, ...] = (UNLISTED,)
    """Comparable with `SignalView.order`."""
    held: EffectTable | None = None
    """For an unapplied reprimand, the state of its unit, if that holds or leads for an award."""

    @property
    def label(self) -> str:
        """The key in `TAGS` under which it is counted and found."""
        return "absence" if self.tag == UNRECORDED else self.source

    @property
    def place(self) -> tuple[object, ...]:
        """The key that sorts remarks: the listed ones in order, then fold by fold."""
        return ("", *FOLDS).index(self.fold), self.order


@dataclass(frozen=True, eq=False)
class SeasonMatter:
    """The remarks on one thing, the weightiest first."""

    season: str
    cluster: str
    remarks: Sequence[CheckRemark]
    scored: Collection[str] = ()
    """The cluster's units that have a page."""

    def of(self, source: RemarkSource) -> list[Any]:
        """Return what one check says of it."""
        return [remark.item for remark in self.remarks if remark.source == source]

    def concerns(self, cluster: str) -> bool:
        """Return whether it is about a cluster; an override can be about several."""
        return cluster == self.cluster or any(cluster in o.clusters for o in self.of("override"))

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
        remarks = (self.lead, *self.remarks)
        return [*dict.fromkeys(unit for remark in remarks for unit in remark.units)]

    @property
    def part(self) -> str:
        """The fold in which it is counted; empty if it is listed."""
        return self.remarks[0].fold

    @cached_property
    def lead(self) -> CheckRemark:
        """The remark that speaks for it: an overturned cut, or else one with a scenario."""
        cuts = (r for r in self.remarks if OVERTURNED.code in r.kinds)
        supposing = (r for r in self.remarks if r.source == "signal" and r.item.scenario)
        return next((r for r in (*cuts, *supposing) if r.fold == self.part), self.remarks[0])

    @property
    def days(self) -> Sequence[date]:
        """The day of what its lead tells, or the first and the last if it took several."""
        if self.lead.source == "finding":
            return [self.lead.item.arose_on]
        days = sorted({event.on for event in self.lead.events})
        return [*dict.fromkeys(days[:1] + days[-1:])]

    @property
    def says(self) -> str:
        """What happened. Empty for an override that raised no signal, which pages word."""
        item = self.lead.item
        match self.lead.source:
            case "cancellation":
                award = award_as_recorded(item.facts.said, item.facts.level)
                return phrase("Hủy quyết định tặng {award}, ngày {day}.", award=award, day=item.on)
            case "finding":
                says: str = item.as_unknown or item.says
                return says if (item.unit or "") in says else joined(": ", (item.unit, says))
            case source:
                return item.says if source == "signal" else ""

    @property
    def effect(self) -> tuple[str, EffectTable] | None:
        """The caption and the table of what it means for awards; None if it has none."""
        signal = self.lead.item
        if self.lead.source == "signal" and signal.table:
            return signal.supposes, signal.table
        return next(
            ((both("Kết quả xét", "Its outcome"), r.held) for r in self.remarks if r.held), None
        )

    def effect_line(self, names: Mapping[str, str]) -> str:
        """Return `effect` as one line; empty if it has none."""
        if self.effect is None:
            return ""
        caption, table = self.effect
        return phrase("{caption}: {rows}.", caption=caption, rows=joined(". ", table.lines(names)))

    @cached_property
    def titles(self) -> Sequence[str]:
        """What its further findings and signals are called, each thing once."""
        titles: dict[str, str] = {}
        for r in self.remarks:
            if r.source in {"finding", "signal"} and r.kinds[0] not in {"OVERRIDE", "CROSSED"}:
                same = SIGNAL_OF.get(r.kinds[0], r.kinds[0])
                titles.setdefault(same, "" if r is self.lead else r.title)
        return [*filter(None, titles.values())]

    @cached_property
    def authors(self) -> Collection[str]:
        """The bodies whose acts its remarks cite; of an override, who typed it."""
        cited = (r for one in self.remarks if one.source != "override" for r in one.events)
        whose = {r.whose for r in cited if r.whose and r.facts.nature != "DERIVED"}
        return whose | {one.by.body for one in self.of("override")}


class CheckAnswers(NamedTuple):
    """The answers of the checks on a season, or on one of its clusters."""

    record: SeasonRecord
    findings: Sequence[DutyFinding]
    signals: Sequence[SignalView]
    overrides: Sequence[Override]


class SeasonMatters(NamedTuple):
    """A season's matters in order, with the answers that they come from."""

    read: Reckoning
    signals: SignalsView
    findings: Findings
    clusters: Collection[str]
    matters: Sequence[SeasonMatter]

    def listed(self, cluster: str | None = None) -> list[SeasonMatter]:
        """Return the list itself, or the part of it that concerns a cluster."""
        return [m for m in self.matters if not m.part and (not cluster or m.concerns(cluster))]


def season_matters(
    ledger: Ledger,
    season: str,
    as_of: Moment = None,
    valid_on: date | None = None,
    *,
    whole: bool = False,
) -> SeasonMatters:
    """Return a season's matters. Duties from before the ledger began count only if `whole`."""
    raised = signals(ledger, season, as_of=as_of, valid_on=valid_on)
    found = findings_of_season(ledger, season, as_of=as_of, valid_on=valid_on)
    reckoning = ledger.reckoning(Cut(raised.as_of.position, valid_on))
    checks = CheckAnswers(
        read_record(ledger, reckoning, season, None),
        found.findings if whole else borne_out(found.findings),
        raised.signals,
        changes_in(reckoning, season)[::-1],
    )
    matters = matters_of(ledger, reckoning, checks)
    return SeasonMatters(reckoning, raised, found, checks.record.clusters.keys(), matters)


def matters_said(left: int, closed: int = 0) -> str:
    """Return as a heading how many matters are left on the list, and how many were concluded."""
    if left:
        return phrase("{count} việc cần xem", count=both(counted(left), str(left)))
    return f"Đã kết luận {counted(closed)} việc" if closed else phrase("Không có việc cần xem")


def matters_of(ledger: Ledger, reckoning: Reckoning, checks: CheckAnswers) -> list[SeasonMatter]:
    """Return the matters in order. Only clusters whose answers have changed are grouped again."""
    record = checks.record
    said: dict[str, list[object]] = defaultdict(list, {code: [] for code in record.clusters})
    for signal in checks.signals:
        said[signal.cluster] += [] if signal.unrecorded else [signal]
    for finding in (one for one in checks.findings if not one.is_unrecorded_step):
        said[finding.cluster or ""].append(finding)
    homes = {signal.key: signal.cluster for signal in checks.signals}
    for one in checks.overrides:
        home = next(iter(one.clusters), "") if one.units or not one.clusters[1:] else ""
        said[homes.get(f"OVERRIDE~{one.event.position}", home)].append(one)
    matters: list[SeasonMatter] = []
    for cluster, items in said.items():
        events = _events(reckoning, record.season, cluster)
        matters += ledger.kept.cached(
            ("matters", record.season, cluster, len(record.clusters)),
            partial(_of_cluster, reckoning, record, cluster, items, events),
            source=(len(events), record.on, reckoning.valid_on, items),
        )
    return sorted(matters, key=lambda matter: matter.remarks[0].place)


def _of_cluster(
    reckoning: Reckoning,
    record: SeasonRecord,
    cluster: str,
    items: Sequence[object],
    events: _Events,
) -> list[SeasonMatter]:
    """Group the remarks on a cluster. A finding or an override joins the signal that tells it."""
    own = record.clusters.get(cluster)
    rules = (
        own.rules
        if own
        else reckoning.regulations.of(reckoning.state(Season, record.season), record.on)
    )
    raised = [one for one in items if isinstance(one, SignalView)]
    groups: dict[object, list[CheckRemark]] = defaultdict(list)
    group_of = {signal.key: _group_of(signal, raised) for signal in raised}
    for signal in raised:
        groups[group_of[signal.key]].append(_of_signal(signal, events))
    strong = {at: s for s in reversed(raised) if s.strength == "STRONG" for at in s.positions}
    by_key = {signal.key: signal for signal in raised}
    for one in (one for one in items if isinstance(one, Override)):
        remark = override_remark(reckoning, one, record.on)
        citing = (strong.get(link.event.position) for link in one.links)
        teller = by_key.get(f"OVERRIDE~{one.event.position}") or next(filter(None, citing), None)
        groups[group_of[teller.key] if teller else remark].append(remark)
    for finding in by_harm(item for item in items if isinstance(item, DutyFinding)):
        remark = _of_finding(finding, events, raised, rules)
        same = (group_of[s.key] for s in raised if s.listed and tells(s, finding, remark.units))
        is_of_award = remark.units and not remark.fold and remark.order[1] != NO_AWARD
        alone = (remark.units[0], "award", remark.order[1]) if is_of_award else remark
        if own and finding.finding == "UNAPPLIED_REPRIMAND" and not remark.fold:
            remark = _with_award_held(remark, own)
        groups[next(same, alone)].append(remark)
    for award in [own.result.units[unit].award for unit in own.members] if own else ():
        groups |= {remark: [remark] for remark in _cancellations(award, rules)}
    scored = {*own.units} if own else ()
    place = attrgetter("place")
    return [
        SeasonMatter(record.season, cluster, sorted(g, key=place), scored) for g in groups.values()
    ]


def _group_of(signal: SignalView, raised: Iterable[SignalView]) -> object:
    """Return the key of a signal's matter. What tells of an overturned cut joins that cut."""
    if signal.signal == OVERTURNED.code:
        return signal.key
    for cut in raised if signal.signal in _OF_A_CUT else ():
        if cut.signal == OVERTURNED.code and {*cut.positions} & {*signal.positions}:
            return cut.key
    return signal.outcome


def _with_award_held(remark: CheckRemark, record: ClusterRecord) -> CheckRemark:
    """Return a remark ranked by the highest award that its unit holds or has a slot for."""
    result = record.result.as_asked
    pairs = state_pairs(result, result, remark.units)
    state = pairs[0].before
    if not (awards := (*state.granted, *(state.places or ()), *state.tied)):
        return remark
    rank = min(rank_of(record.rules, award) for award in awards)
    order = (MOVES_AWARD, rank, False, _LAST)
    return replace(remark, order=order, held=effect_table(pairs, record.rules))


def _cancellations(award: Award, rules: Regulation) -> Iterator[CheckRemark]:
    """Yield a remark for each cancelled award that has not been decided anew."""
    last = {r.facts.level: r for r in award.past if type(r.facts) is AwardCancelled}
    for level, decision in award.decisions.items():
        if decision.cancelled and (r := last.get(level)):
            yield CheckRemark(
                "cancellation", r, "", ["cancellations"], _CANCELLED, [award.code(2)],
                [r], order=(MOVES_AWARD, rank_of(rules, level), True, _LAST),
            )  # fmt: skip


@reckoned
def _events(reckoning: Reckoning, season: str, cluster: str) -> _Events:
    histories = (
        reckoning.histories(streams_of(reckoning, season, cluster)).values() if cluster else ()
    )
    return {r.position: r for history in histories for r in history}


def _of_signal(signal: SignalView, events: _Events) -> CheckRemark:
    is_usual = signal.routine and signal.signal == POSTDATED.code
    changes_nothing = signal.stake == "NONE" and signal.at_stake
    fold = "minor" if is_usual else "" if signal.listed else "minor" if changes_nothing else "other"
    return CheckRemark(
        "signal", signal, fold, [signal.signal], signal.title, signal.units,
        [events[at] for at in signal.positions if at in events], order=signal.order,
    )  # fmt: skip


def _of_finding(
    finding: DutyFinding, events: _Events, raised: Iterable[SignalView], rules: Regulation
) -> CheckRemark:
    kind = kind_of(finding)
    topic = topic_of(finding)
    fold = "late" if kind.code == "DEADLINES" else "minor"
    if (finding.serious or kind.code == "PAPERS") and not finding.cured_on and fold != "late":
        fold = ""
    # Different duties cite the one event that set their days.
    cited = [events[at] for at in finding.positions if at in events and fold != "late"]
    units = [finding.unit] if finding.unit else [*{*filter(None, map(unit_of, cited))}]
    if units[1:] or (cited and finding.finding == "OVER_QUOTA"):
        # It is the cluster's, unless a signal says the same of one unit.
        same = (s for s in raised if s.signal == SIGNAL_OF.get(finding.finding))
        units = [s.units[0] for s in same if cited[-1].position in s.positions][:1]
    tag = UNRECORDED if finding.is_absence else ""
    levels = (vars(r.facts).get("level") for r in cited if Award.owns(r.stream))
    rank = min((rank_of(rules, level) for level in levels), default=NO_AWARD)
    # That a step is not recorded, or a signature fails, is not yet a breach.
    part = MOVES_AWARD if finding.serious and not finding.is_absence else ONLY_STRONG
    return CheckRemark(
        "finding", finding, fold, (topic, finding.finding, kind.code), topic_name(topic) or "",
        units, cited, tag=CURED if finding.cured_on else tag,
        order=(UNLISTED if fold else part, rank, False, _LAST),
    )  # fmt: skip


def override_remark(reckoning: Reckoning, one: Override, on: date) -> CheckRemark:
    """Return the remark of an override or a plain correction."""
    fold = (
        "minor"
        if is_harmless(reckoning, one, on) and not is_strong(reckoning, one, on)
        else "other"
    )
    kind = "corrections" if fold == "minor" else "objected" if one.objections else "overrides"
    tag = "Tự sửa sai" if one.is_plain else ""
    return CheckRemark(
        "override", one, fold, [kind], tag or TAGS["override"], one.units, [one.event], tag,
    )  # fmt: skip


def entered_late(reckoning: Reckoning, matters: Sequence[SeasonMatter]) -> dict[int, date]:
    """Return by position the day of entry of each cure that was recorded long after its date."""
    cures = {at: f.cured_on for m in matters for f in m.of("finding") for at in f.cured_by}
    events = reckoning.chosen(cures) if cures else ()
    times = {r.position: r.first_recorded_at if carried_from(r) else r.recorded_at for r in events}
    days = {at: time.astimezone(VIETNAM).date() for at, time in times.items()}
    return {at: day for at, day in days.items() if cures[at] and day - cures[at] > GRACE}
