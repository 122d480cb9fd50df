"""Merge the results of all checks on a season into one ranked list (việc cần xem).

A remark is one result: a signal (a computed hint), a finding (a breach of a rule), an override
(a command that voids or changes what was recorded) or a cancelled award. Remarks about the same
thing form a matter, as do two signals on one unit that lead to the same what-if total. Pages,
the CLI and case files share this list. It judges nothing anew; routes and feeds keep every
result.

Suspicious ("strong") overrides come first, because they often remove the evidence for a signal.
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
from ledger.inspection.scrutiny.duplicates import SIGNAL_OF, reports_same_matter
from ledger.inspection.signals.grants import award_as_recorded
from ledger.inspection.signals.override_signals import OVERRIDE, is_harmless, weighed_changes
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
from ledger.questions.inspecting.overrides import Override
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.supposing.previews import unit_of
from ledger.questions.working_year.calendar import (
    DutyFinding,
    Findings,
    findings_of_season,
    substantive_findings,
)
from ledger.questions.working_year.finding_severity import (
    kind_of,
    sorted_by_harm,
    topic_name,
    topic_of,
)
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
CURED, UNRECORDED = "Đã khắc phục", TAGS["absence"]  # "remedied", "not recorded"
_LISTED = ""
FOLDS = ("other", "minor", "late")
"""The collapsed groups in which unlisted matters are counted; the others have `_LISTED`."""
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
    """(Part of the list, the award's rank from 0, whether it is weak, index in `STAKES`).
    Comparable with `SignalView.order`."""
    award_at_risk: EffectTable | None = None
    """For an unapplied reprimand, the state of its unit, if that holds or leads for an award."""

    @property
    def label(self) -> str:
        """The key in `TAGS` under which it is counted and found."""
        return "absence" if self.tag == UNRECORDED else self.source

    @property
    def sort_key(self) -> tuple[object, ...]:
        """The key that sorts remarks: the listed ones in order, then fold by fold."""
        return (_LISTED, *FOLDS).index(self.fold), self.order


@dataclass(frozen=True, eq=False)
class SeasonMatter:
    """All remarks about the same thing, the most important first."""

    season: str
    cluster: str
    remarks: Sequence[CheckRemark]
    scored_units: Collection[str] = ()
    """The cluster's units that have a self-score."""

    def results_from(self, source: RemarkSource) -> list[Any]:
        """Return the original results (`item`) of its remarks from one source."""
        return [remark.item for remark in self.remarks if remark.source == source]

    def concerns(self, cluster: str) -> bool:
        """Return whether it is about a cluster; an override can be about several."""
        return cluster == self.cluster or any(
            cluster in override.clusters for override in self.results_from("override")
        )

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
    def fold(self) -> str:
        """The fold in which it is counted; empty if it is listed."""
        return self.remarks[0].fold

    @cached_property
    def lead(self) -> CheckRemark:
        """The headline remark: an overturned deduction, else one with a what-if scenario.

        If the matter's fold has neither, it is the first remark.
        """
        cuts = (r for r in self.remarks if OVERTURNED.code in r.kinds)
        supposing = (r for r in self.remarks if r.source == "signal" and r.item.scenario)
        return next((r for r in (*cuts, *supposing) if r.fold == self.fold), self.remarks[0])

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
                award = award_as_recorded(item.facts.display_names, item.facts.level)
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
            (
                (both("Kết quả xét", "Its outcome"), remark.award_at_risk)
                for remark in self.remarks
                if remark.award_at_risk
            ),
            None,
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
        return bodies | {override.by.body for override in self.results_from("override")}


class CheckResults(NamedTuple):
    """The results of the checks on a season or on one cluster, before they are grouped."""

    record: SeasonRecord
    findings: Sequence[DutyFinding]
    signals: Sequence[SignalView]
    overrides: Sequence[Override]


class SeasonMatters(NamedTuple):
    """A season's matters in order, with the answers that they come from."""

    reckoning: Reckoning
    signals: SignalsView
    findings: Findings
    clusters: Collection[str]
    matters: Sequence[SeasonMatter]

    def listed(self, cluster: str | None = None) -> list[SeasonMatter]:
        """Return the matters that are not folded away, optionally only those of one cluster."""
        return [m for m in self.matters if not m.fold and (not cluster or m.concerns(cluster))]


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
    checks = CheckResults(
        read_record(ledger, reckoning, season, None),
        finding_list.findings if whole else substantive_findings(finding_list.findings),
        signal_list.signals,
        weighed_changes(reckoning, season, signal_list.on)[::-1],
    )
    matters = matters_of(ledger, reckoning, checks)
    return SeasonMatters(
        reckoning, signal_list, finding_list, checks.record.clusters.keys(), matters
    )


def matters_heading(left: int, closed_count: int = 0) -> str:
    """Return a heading that counts the matters left or, if none are, the concluded ones."""
    if left:
        return phrase("{count} việc cần xem", count=both(viet_integer(left), str(left)))
    return (
        f"Đã kết luận {viet_integer(closed_count)} việc"
        if closed_count
        else phrase("Không có việc cần xem")
    )


def matters_of(ledger: Ledger, reckoning: Reckoning, checks: CheckResults) -> list[SeasonMatter]:
    """Return the matters in order; only clusters whose inputs changed are grouped again."""
    record = checks.record
    by_cluster: dict[str, list[object]] = defaultdict(list, {code: [] for code in record.clusters})
    for signal in checks.signals:
        items = by_cluster[signal.cluster]
        if not signal.unrecorded:
            items.append(signal)
    for finding in (f for f in checks.findings if not f.is_unrecorded_step):
        by_cluster[finding.cluster or ""].append(finding)
    # An override is filed under the cluster of its own signal, or else under its first cluster.
    # The cluster "" collects what belongs to no single one.
    own_signals = _override_signals_by_position(checks.signals)
    for override in checks.overrides:
        is_local = override.units or len(override.clusters) <= 1
        first_cluster = next(iter(override.clusters), "") if is_local else ""
        own_signal = own_signals.get(override.event.position)
        by_cluster[own_signal.cluster if own_signal else first_cluster].append(override)
    matters: list[SeasonMatter] = []
    for cluster, items in by_cluster.items():
        events = _cluster_events(reckoning, record.season, cluster)
        matters += ledger.cache.cached_result(
            ("matters", record.season, cluster, len(record.clusters)),
            partial(_cluster_matters, reckoning, record, cluster, items, events),
            source=(len(events), record.on, reckoning.valid_on, items),
        )
    return sorted(matters, key=lambda matter: matter.remarks[0].sort_key)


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
        else reckoning.regulations.for_season(reckoning.state(Season, record.season), record.on)
    )
    own_signals = [item for item in items if isinstance(item, SignalView)]
    groups: dict[object, list[CheckRemark]] = defaultdict(list)
    group_of = {signal.key: _group_of(signal, own_signals) for signal in own_signals}
    for signal in own_signals:
        groups[group_of[signal.key]].append(_signal_remark(signal, events))
    overrides = (item for item in items if isinstance(item, Override))
    for override, covering_signal in _with_covering_signals(overrides, own_signals):
        remark = override_remark(reckoning, override, record.on)
        groups[group_of[covering_signal.key] if covering_signal else remark].append(remark)
    for finding in sorted_by_harm(item for item in items if isinstance(item, DutyFinding)):
        remark = _finding_remark(finding, events, own_signals, rules)
        matching_groups = (
            group_of[signal.key]
            for signal in own_signals
            if signal.listed and reports_same_matter(signal, finding, remark.units)
        )
        fallback_group = _group_without_signal(remark)
        if home and finding.finding == "UNAPPLIED_REPRIMAND" and remark.fold == _LISTED:
            remark = _with_award_held(remark, home)
        groups[next(matching_groups, fallback_group)].append(remark)
    for award in [home.result.units[unit].award for unit in home.members] if home else ():
        groups |= {remark: [remark] for remark in _cancellations(award, rules)}
    scored_units = {*home.units} if home else ()
    by_importance = attrgetter("sort_key")
    return [
        SeasonMatter(record.season, cluster, sorted(remarks, key=by_importance), scored_units)
        for remarks in groups.values()
    ]


def _override_signals_by_position(all_signals: Iterable[SignalView]) -> dict[int, SignalView]:
    """Return the OVERRIDE signals by the position of each event that they report."""
    overriding = (signal for signal in all_signals if signal.signal == OVERRIDE.code)
    return {position: signal for signal in overriding for position in signal.positions}


def _with_covering_signals(
    overrides: Iterable[Override], cluster_signals: Sequence[SignalView]
) -> Iterator[tuple[Override, SignalView | None]]:
    """Pair each override with its own signal, or else a strong one that cites one of its events."""
    own_signals = _override_signals_by_position(cluster_signals)
    strong_by_position = {
        position: signal
        for signal in reversed(cluster_signals)  # so that the first signal wins
        if signal.strength == "STRONG"
        for position in signal.positions
    }
    for override in overrides:
        citing = (strong_by_position.get(link.event.position) for link in override.links)
        yield override, own_signals.get(override.event.position) or next(filter(None, citing), None)


def _group_without_signal(remark: CheckRemark) -> object:
    """Return the key of a finding's matter; listed findings on one unit and award share it."""
    _, award_rank, *_ = remark.order
    if remark.units and remark.fold == _LISTED and award_rank != NO_AWARD:
        return remark.units[0], "award", award_rank
    return remark


def _group_of(signal: SignalView, cluster_signals: Iterable[SignalView]) -> object:
    """Return the key of a signal's matter; signals about an overturned cut share its key."""
    if signal.signal == OVERTURNED.code:
        return signal.key
    for cut in cluster_signals if signal.signal in _SIGNALS_OF_A_CUT else ():
        if cut.signal == OVERTURNED.code and {*cut.positions} & {*signal.positions}:
            return cut.key
    return signal.grouping_key


def _with_award_held(remark: CheckRemark, record: ClusterRecord) -> CheckRemark:
    """Re-rank a remark by the highest award that its unit holds or has a quota slot for."""
    result = record.result.as_requested  # no slots are filled for awards that nobody requested
    pairs = state_pairs(result, result, remark.units)
    state = pairs[0].before  # the result is paired with itself, so both sides are the present
    if not (awards := (*state.granted, *(state.places or ()), *state.tied)):
        return remark
    rank = min(rank_of(record.rules, award) for award in awards)
    order = (MOVES_AWARD, rank, False, _LAST)
    return replace(remark, order=order, award_at_risk=effect_table(pairs, record.rules))


def _cancellations(award: Award, rules: Regulation) -> Iterator[CheckRemark]:
    """Yield a remark for each cancelled award that has not been decided anew."""
    last = {event.facts.level: event for event in award.past if type(event.facts) is AwardCancelled}
    for level, decision in award.decisions.items():
        if decision.cancelled and (event := last.get(level)):
            yield CheckRemark(
                "cancellation", item=event, fold=_LISTED, kinds=["cancellations"], title=_CANCELLED,
                units=[Award.part(award.stream, "unit")], events=[event],
                order=(MOVES_AWARD, rank_of(rules, level), True, _LAST),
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
    if signal.listed and not is_usual:
        fold = _LISTED
    else:
        fold = "minor" if is_usual or changes_nothing else "other"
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
    if kind.code == "DEADLINES":
        fold = "late"
    elif (finding.serious or kind.code == "PAPERS") and not finding.cured_on:
        fold = _LISTED
    else:
        fold = "minor"
    # A missed deadline gets no events: unrelated duties all cite the event that set their dates.
    positions = () if fold == "late" else finding.positions
    cited_events = [events[position] for position in positions if position in events]
    units = _finding_units(finding, cited_events, cluster_signals)
    tag = UNRECORDED if finding.is_absence else ""
    awards = (vars(event.facts).get("level") for event in cited_events if Award.owns(event.stream))
    rank = min((rank_of(rules, award) for award in awards), default=NO_AWARD)
    # That a step is not recorded, or a signature fails, is not yet a breach.
    list_part = MOVES_AWARD if finding.serious and not finding.is_absence else ONLY_STRONG
    return CheckRemark(
        "finding", item=finding, fold=fold, kinds=(topic, finding.finding, kind.code),
        title=topic_name(topic) or "", units=units, events=cited_events,
        tag=CURED if finding.cured_on else tag,
        order=(list_part if fold == _LISTED else UNLISTED, rank, False, _LAST),
    )  # fmt: skip


def _finding_units(
    finding: DutyFinding, cited_events: Sequence[AnyRecorded], cluster_signals: Iterable[SignalView]
) -> list[str]:
    """Return a finding's one unit; if it is cluster-wide, that of a matching signal, if any."""
    units = [finding.unit] if finding.unit else [*{*filter(None, map(unit_of, cited_events))}]
    is_cluster_wide = len(units) > 1 or (cited_events and finding.finding == "OVER_QUOTA")
    if not is_cluster_wide:
        return units
    # A signal may report the same thing for a single unit.
    equivalent_kind = SIGNAL_OF.get(finding.finding)
    equivalents = (signal for signal in cluster_signals if signal.signal == equivalent_kind)
    last_position = cited_events[-1].position
    return [signal.units[0] for signal in equivalents if last_position in signal.positions][:1]


def override_remark(reckoning: Reckoning, override: Override, on: date) -> CheckRemark:
    """Return the remark of an override or a plain correction."""
    if is_harmless(reckoning, override, on):
        fold, kind = "minor", "corrections"
    else:
        fold = "other"
        kind = "objected" if override.objections else "overrides"
    tag = "Tự sửa sai" if override.is_plain else ""  # "corrected its own mistake"
    return CheckRemark(
        "override", override, fold, [kind], tag or TAGS["override"], override.units,
        [override.event], tag,
    )  # fmt: skip


def backdated_cures(reckoning: Reckoning, matters: Sequence[SeasonMatter]) -> dict[int, date]:
    """Map the position of each backdated cure to the date on which it was recorded.

    A cure is an event that remedies a finding. It is included if it was recorded more than
    `GRACE` after the date of the cure.
    """
    cures = {
        position: finding.cured_on
        for matter in matters
        for finding in matter.results_from("finding")
        for position in finding.cured_by
    }
    events = reckoning.events_at(cures) if cures else ()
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
