"""Merge the results of all checks on a season into one ranked list (việc cần xem).

A remark is one result: a signal (a computed hint), a finding (a breach of a rule), an override
(a command that voids or changes what was recorded) or a cancelled award. Remarks about the same
thing form a matter, as do two signals on one unit that lead to the same what-if total. Pages,
the CLI and case files share this list. It judges nothing anew; routes and feeds keep every
result.

Strong overrides come first, because they often remove the signal that would have stood there.
Then comes what changes an award or breaks a rule on awards or scores, what crosses a threshold,
other strong signals, and routine review. The rest is only counted, in "folds" that a filter
opens. Listing only what changes an award missed four in five planted cases, such as copied
self-scores.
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
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import VIETNAM, viet_integer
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
"""The collapsed groups in which unlisted matters are counted; a listed one has the fold ""."""
_CANCELLED = both("Hủy quyết định tặng", "Award cancelled")
_LAST = len(STAKES)
"""Sorts a remark after the signals on the same award."""
_SIGNALS_OF_A_CUT = frozenset({"RIVAL", "CROSSED", "UNEXPLAINED", "BACKDATED", "AWARD_MOVED"})
"""The kinds of signal that may also report a deduction which the council later overturned."""
_Events = Mapping[int, AnyRecorded]


@dataclass(frozen=True, eq=False)
class CheckRemark:
    """One result of one check, in a common form; `item` is the check's original result.

    The lowest `order` matters most. `kinds` are the codes by which a URL can filter for it,
    and `title` is the name of the first of them.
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
    """All remarks about the same thing, the most important first."""

    season: str
    cluster: str
    remarks: Sequence[CheckRemark]
    scored: Collection[str] = ()
    """The cluster's units that have a page."""

    def of(self, source: RemarkSource) -> list[Any]:
        """Return the original results (`item`) of its remarks from one source."""
        return [remark.item for remark in self.remarks if remark.source == source]

    def concerns(self, cluster: str) -> bool:
        """Return whether it is about a cluster; an override can be about several."""
        return cluster == self.cluster or any(cluster in o.clusters for o in self.of("override"))

    @cached_property
    def labels(self) -> Collection[str]:
        """The labels of its remarks."""
        return {remark.label for remark in self.remarks}

    def topics(self, labels: Collection[str]) -> Collection[tuple[str, str]]:
        """Return the code and title of each kind of remark that has one of `labels`."""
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
        """The headline remark: an overturned deduction, else one with a what-if scenario.

        If the matter's fold has neither, it is the first remark.
        """
        cuts = (r for r in self.remarks if OVERTURNED.code in r.kinds)
        supposing = (r for r in self.remarks if r.source == "signal" and r.item.scenario)
        return next((r for r in (*cuts, *supposing) if r.fold == self.part), self.remarks[0])

    @property
    def days(self) -> Sequence[date]:
        """The date of the lead remark, or its first and last date if it spans several."""
        if self.lead.source == "finding":
            return [self.lead.item.arose_on]
        days = sorted({event.on for event in self.lead.events})
        return [*dict.fromkeys(days[:1] + days[-1:])]

    @property
    def says(self) -> str:
        """The lead remark's message; empty for an override, which pages describe themselves."""
        item = self.lead.item
        match self.lead.source:
            case "cancellation":
                award = award_as_recorded(item.facts.said, item.facts.level)
                return phrase("Hủy quyết định tặng {award}, ngày {day}.", award=award, day=item.on)
            case "finding":
                says: str = item.as_unknown or item.says
                return says if (item.unit or "") in says else join_messages(": ", (item.unit, says))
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
        return phrase(
            "{caption}: {rows}.", caption=caption, rows=join_messages(". ", table.lines(names))
        )

    @cached_property
    def titles(self) -> Sequence[str]:
        """The titles of its findings and signals other than the lead, without duplicates."""
        titles: dict[str, str] = {}
        for remark in self.remarks:
            if remark.source not in {"finding", "signal"}:
                continue
            if remark.kinds[0] not in {"OVERRIDE", "CROSSED"}:
                kind = SIGNAL_OF.get(remark.kinds[0], remark.kinds[0])
                titles.setdefault(kind, "" if remark is self.lead else remark.title)
        return [*filter(None, titles.values())]

    @cached_property
    def authors(self) -> Collection[str]:
        """The organisations whose events it cites; for an override, the one that entered it."""
        events = (
            event
            for remark in self.remarks
            if remark.source != "override"
            for event in remark.events
        )
        bodies = {
            event.whose for event in events if event.whose and event.facts.nature != "DERIVED"
        }
        return bodies | {override.by.body for override in self.of("override")}


class CheckAnswers(NamedTuple):
    """The results of the checks on a season or on one cluster, before they are grouped."""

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
        """Return the matters that are not folded away, optionally only those of one cluster."""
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
    signal_list = signals(ledger, season, as_of=as_of, valid_on=valid_on)
    finding_list = findings_of_season(ledger, season, as_of=as_of, valid_on=valid_on)
    reckoning = ledger.reckoning(Cut(signal_list.as_of.position, valid_on))
    checks = CheckAnswers(
        read_record(ledger, reckoning, season, None),
        finding_list.findings if whole else borne_out(finding_list.findings),
        signal_list.signals,
        changes_in(reckoning, season)[::-1],
    )
    matters = matters_of(ledger, reckoning, checks)
    return SeasonMatters(
        reckoning, signal_list, finding_list, checks.record.clusters.keys(), matters
    )


def matters_said(left: int, closed_count: int = 0) -> str:
    """Return as a heading how many matters are left on the list, and how many were concluded."""
    if left:
        return phrase("{count} việc cần xem", count=both(viet_integer(left), str(left)))
    return (
        f"Đã kết luận {viet_integer(closed_count)} việc"
        if closed_count
        else phrase("Không có việc cần xem")
    )


def matters_of(ledger: Ledger, reckoning: Reckoning, checks: CheckAnswers) -> list[SeasonMatter]:
    """Return the matters in order. Only clusters whose answers have changed are grouped again."""
    record = checks.record
    by_cluster: dict[str, list[object]] = defaultdict(list, {code: [] for code in record.clusters})
    for signal in checks.signals:
        by_cluster[signal.cluster] += [] if signal.unrecorded else [signal]
    for finding in (f for f in checks.findings if not f.is_unrecorded_step):
        by_cluster[finding.cluster or ""].append(finding)
    homes = {signal.key: signal.cluster for signal in checks.signals}
    for override in checks.overrides:
        home = (
            next(iter(override.clusters), "") if override.units or not override.clusters[1:] else ""
        )
        by_cluster[homes.get(f"OVERRIDE~{override.event.position}", home)].append(override)
    matters: list[SeasonMatter] = []
    for cluster, items in by_cluster.items():
        events = _cluster_events(reckoning, record.season, cluster)
        matters += ledger.kept.cached_result(
            ("matters", record.season, cluster, len(record.clusters)),
            partial(_cluster_matters, reckoning, record, cluster, items, events),
            source=(len(events), record.on, reckoning.valid_on, items),
        )
    return sorted(matters, key=lambda matter: matter.remarks[0].place)


def _cluster_matters(
    reckoning: Reckoning,
    record: SeasonRecord,
    cluster: str,
    items: Sequence[object],
    events: _Events,
) -> list[SeasonMatter]:
    """Group a cluster's remarks into matters; findings and overrides join a matching signal."""
    home = record.clusters.get(cluster)
    rules = (
        home.rules
        if home
        else reckoning.regulations.of(reckoning.state(Season, record.season), record.on)
    )
    own_signals = [item for item in items if isinstance(item, SignalView)]
    groups: dict[object, list[CheckRemark]] = defaultdict(list)
    group_of = {signal.key: _group_of(signal, own_signals) for signal in own_signals}
    for signal in own_signals:
        groups[group_of[signal.key]].append(_signal_remark(signal, events))
    strong = {
        position: signal
        for signal in reversed(own_signals)
        if signal.strength == "STRONG"
        for position in signal.positions
    }
    by_key = {signal.key: signal for signal in own_signals}
    for override in (item for item in items if isinstance(item, Override)):
        remark = override_remark(reckoning, override, record.on)
        citing = filter(None, (strong.get(link.event.position) for link in override.links))
        covering_signal = by_key.get(f"OVERRIDE~{override.event.position}") or next(citing, None)
        groups[group_of[covering_signal.key] if covering_signal else remark].append(remark)
    for finding in by_harm(item for item in items if isinstance(item, DutyFinding)):
        remark = _finding_remark(finding, events, own_signals, rules)
        matching_groups = (
            group_of[signal.key]
            for signal in own_signals
            if signal.listed and tells(signal, finding, remark.units)
        )
        is_of_award = remark.units and not remark.fold and remark.order[1] != NO_AWARD
        own_group = (remark.units[0], "award", remark.order[1]) if is_of_award else remark
        if home and finding.finding == "UNAPPLIED_REPRIMAND" and not remark.fold:
            remark = _with_award_held(remark, home)
        groups[next(matching_groups, own_group)].append(remark)
    for award in [home.result.units[unit].award for unit in home.members] if home else ():
        groups |= {remark: [remark] for remark in _cancellations(award, rules)}
    scored_units = {*home.units} if home else ()
    place = attrgetter("place")
    return [
        SeasonMatter(record.season, cluster, sorted(remarks, key=place), scored_units)
        for remarks in groups.values()
    ]


def _group_of(signal: SignalView, cluster_signals: Iterable[SignalView]) -> object:
    """Return the key of a signal's matter; signals about an overturned cut share its key."""
    if signal.signal == OVERTURNED.code:
        return signal.key
    for cut in cluster_signals if signal.signal in _SIGNALS_OF_A_CUT else ():
        if cut.signal == OVERTURNED.code and {*cut.positions} & {*signal.positions}:
            return cut.key
    return signal.outcome


def _with_award_held(remark: CheckRemark, record: ClusterRecord) -> CheckRemark:
    """Re-rank a remark by the highest award that its unit holds or has a quota slot for."""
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
    last = {event.facts.level: event for event in award.past if type(event.facts) is AwardCancelled}
    for level, decision in award.decisions.items():
        if decision.cancelled and (event := last.get(level)):
            yield CheckRemark(
                "cancellation", event, "", ["cancellations"], _CANCELLED, [award.code(2)],
                [event], order=(MOVES_AWARD, rank_of(rules, level), True, _LAST),
            )  # fmt: skip


@reckoned
def _cluster_events(reckoning: Reckoning, season: str, cluster: str) -> _Events:
    """Return the events of a cluster's season by position; empty if `cluster` is ""."""
    histories = (
        reckoning.histories(streams_of(reckoning, season, cluster)).values() if cluster else ()
    )
    return {r.position: r for history in histories for r in history}


def _signal_remark(signal: SignalView, events: _Events) -> CheckRemark:
    """Wrap a signal as a remark, and choose whether it is listed or folded away."""
    is_usual = signal.routine and signal.signal == POSTDATED.code
    changes_nothing = signal.stake == "NONE" and signal.at_stake
    fold = "minor" if is_usual else "" if signal.listed else "minor" if changes_nothing else "other"
    return CheckRemark(
        "signal", signal, fold, [signal.signal], signal.title, signal.units,
        [events[position] for position in signal.positions if position in events],
        order=signal.order,
    )  # fmt: skip


def _finding_remark(
    finding: DutyFinding, events: _Events, cluster_signals: Iterable[SignalView], rules: Regulation
) -> CheckRemark:
    """Wrap a finding as a remark, and choose its fold, units and rank."""
    kind = kind_of(finding)
    topic = topic_of(finding)
    fold = "late" if kind.code == "DEADLINES" else "minor"
    if (finding.serious or kind.code == "PAPERS") and not finding.cured_on and fold != "late":
        fold = ""
    # Different duties cite the one event that set their days.
    cited_events = [
        events[position] for position in finding.positions if position in events and fold != "late"
    ]
    units = [finding.unit] if finding.unit else [*{*filter(None, map(unit_of, cited_events))}]
    if units[1:] or (cited_events and finding.finding == "OVER_QUOTA"):
        # It is the cluster's, unless a signal says the same of one unit.
        equivalents = (s for s in cluster_signals if s.signal == SIGNAL_OF.get(finding.finding))
        units = [s.units[0] for s in equivalents if cited_events[-1].position in s.positions][:1]
    tag = UNRECORDED if finding.is_absence else ""
    levels = (vars(r.facts).get("level") for r in cited_events if Award.owns(r.stream))
    rank = min((rank_of(rules, level) for level in levels), default=NO_AWARD)
    # That a step is not recorded, or a signature fails, is not yet a breach.
    part = MOVES_AWARD if finding.serious and not finding.is_absence else ONLY_STRONG
    return CheckRemark(
        "finding", finding, fold, (topic, finding.finding, kind.code), topic_name(topic) or "",
        units, cited_events, tag=CURED if finding.cured_on else tag,
        order=(UNLISTED if fold else part, rank, False, _LAST),
    )  # fmt: skip


def override_remark(reckoning: Reckoning, override: Override, on: date) -> CheckRemark:
    """Return the remark of an override or a plain correction."""
    fold = (
        "minor"
        if is_harmless(reckoning, override, on) and not is_strong(reckoning, override, on)
        else "other"
    )
    kind = "corrections" if fold == "minor" else "objected" if override.objections else "overrides"
    tag = "Tự sửa sai" if override.is_plain else ""
    return CheckRemark(
        "override", override, fold, [kind], tag or TAGS["override"], override.units,
        [override.event], tag,
    )  # fmt: skip


def entered_late(reckoning: Reckoning, matters: Sequence[SeasonMatter]) -> dict[int, date]:
    """Map the position of each backdated cure to the date on which it was recorded.

    A cure is an event that remedies a finding. It is included if it was recorded more than
    `GRACE` after the date of the cure.
    """
    cures = {
        position: finding.cured_on
        for matter in matters
        for finding in matter.of("finding")
        for position in finding.cured_by
    }
    events = reckoning.chosen(cures) if cures else ()
    times = {
        event.position: event.first_recorded_at if carried_from(event) else event.recorded_at
        for event in events
    }
    days = {position: time.astimezone(VIETNAM).date() for position, time in times.items()}
    return {
        position: day
        for position, day in days.items()
        if cures[position] and day - cures[position] > GRACE
    }
