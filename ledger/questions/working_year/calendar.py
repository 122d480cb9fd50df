"""Queries: the duties of a cluster's working year, and the findings on what was done wrong.

A duty is something that the regulation requires, usually by a deadline. A finding is a
breach of the regulation; a later event may "cure" it. Both are computed, by the rules in
`duties` and `findings`, from a dossier: the events of one cluster in one season.
Findings can be asked for a cluster, a unit or a season.

A duty is "before the ledger" if it was due before the ledger came into use and nothing is
recorded of it, so it may well have been done.

A `Reckoning` reads the journal at a `Cut`, a point in time; `@reckoned` caches a function of it.
`DutyTold` and `DutyFinding` are the display forms ("views"). A finding's `as_unknown` is the text
to show instead of `says` if it is before the ledger. `code(1)` is an aggregate's own code.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from functools import lru_cache
from typing import Annotated

from pydantic import Field

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.ledger import AsOf, Ledger
from ledger.questions.answer import Answer, Moment, cut_view, season_at
from ledger.questions.owed.debt_types import OwedTold
from ledger.questions.quotations import bilingual_days, bilingual_number
from ledger.questions.working_year.dossier import Dossier, JournalUpToCut, cluster_dossier, dossier
from ledger.questions.working_year.duties import VIET_STATE, Duty, duties
from ledger.questions.working_year.duties.duty import DAY_NOT_KNOWN, NOT_KNOWN_IF_DONE
from ledger.questions.working_year.finding_kinds import kind_by_code
from ledger.questions.working_year.findings import Finding, findings
from ledger.questions.working_year.findings.complaints import complaints_decided_too_low
from ledger.questions.working_year.findings.conflicts import conflicting_grounds
from ledger.questions.working_year.findings.duties import findings_on_duties, voided_before_ledger
from ledger.questions.working_year.findings.impossible import impossible_streams
from ledger.questions.working_year.findings.signed_papers import signed_paper_findings
from ledger.questions.working_year.findings.unrecorded_steps import (
    MISSING_STEP_NAMES,
    rests_on_absence,
)
from ledger.questions.working_year.findings.year import findings_as_of_day
from ledger.rulebook.awarding import describe_unrecorded_steps
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.validity import status_on


@dataclass(frozen=True, kw_only=True)
class DutyTold:
    """One duty on the day asked.

    `due` is the last day in time, `boundary` the day on which an act is still not late, `opens` the
    first day of a window. `days`: how many days late, too early or overdue. `done_by` are the
    positions of the events that met it, `rests_on` that of the one that set its day, `reminded_by`
    those of the reminders of it. `special` is the later day for special cases, and `note` says that
    or that the days off are not official yet. `before_ledger`: it was due before the ledger began
    and nothing is recorded of it, so it may have been done.
    `day_assumed`: no paper states `done_on`.
    """

    duty: str
    name: str
    clause: str | None
    owed_by: OwedTold
    unit: str | None = None
    due: date | None = None
    boundary: date | None = None
    opens: date | None = None
    state: str
    state_name: str
    days: int = 0
    done_on: date | None = None
    done_by: tuple[int, ...] = ()
    rests_on: int | None = None
    reminded_by: tuple[int, ...] = ()
    special: date | None = None
    note: str | None = None
    before_ledger: bool = False
    day_assumed: bool = False

    @property
    def state_label(self) -> str:
        """Return the state as a reader is told it."""
        return NOT_KNOWN_IF_DONE if self.before_ledger else self.state_name


@dataclass(frozen=True, kw_only=True)
class DutyFinding:
    """One finding: `arose_on` and `cured_on` are effective dates; it is open until it is cured.

    `cluster` is None for one that is the same for every cluster of the season. `clause` is None
    where the regulation is silent; `rule` is empty under a regulation that an office issued.
    `before_ledger`: it only says that nothing is recorded of what was due before the ledger began.
    """

    finding: str
    clause: str | None
    rule: str
    says: str
    cluster: str | None = None
    unit: str | None = None
    positions: tuple[int, ...] = ()
    arose_on: date
    before_ledger: bool = False
    cured_on: date | None = None
    cured_by: tuple[int, ...] = ()
    serious: bool = False
    """Whether it bears on an award, a grade or a score, and says more than «not recorded»."""
    as_unknown: Annotated[str, Field(exclude=True)] = ""
    detail: Annotated[str, Field(exclude=True)] = ""
    """The end of `says` that may change while the finding stands."""
    is_unrecorded_step: Annotated[bool, Field(exclude=True)] = False
    """Whether it only says that the ledger has a step for nobody in the cluster."""
    is_absence: Annotated[bool, Field(exclude=True)] = False
    """Whether it only says that something is not recorded, which other units may have."""


def unrecorded_steps(
    all_findings: Iterable[DutyFinding], extra_steps: Iterable[tuple[str, str]] = ()
) -> dict[str, str]:
    """Return a sentence for each cluster on the steps that are recorded for none of its units.

    `extra_steps` adds pairs of a cluster and a step's display name.
    """
    codes: dict[str, set[str]] = {}  # by cluster; an extra step's name serves as its code
    for finding in all_findings:
        if finding.is_unrecorded_step and not finding.cured_on:
            codes.setdefault(finding.cluster or "", set()).add(finding.finding)
    names = dict(MISSING_STEP_NAMES)
    for cluster, name in extra_steps:
        codes.setdefault(cluster, set()).add(name)
        names[name] = name
    return {
        cluster: describe_unrecorded_steps(lacking, names) for cluster, lacking in codes.items()
    }


class Calendar(Answer):
    """The duties of a cluster's year as of a day, those due first first, then those without one.

    `ended_on` is the last day of a cluster that was dissolved; it owes nothing that is due later.
    `regulation` is the one in force on the day, `regulation_status` whether a document has it.
    `conference_latest` is the last lawful day of the year-end conference while nobody has named its
    day, and `at_latest` names the duties whose `due` is counted from it: each is due by then at the
    latest.
    """

    season: str
    cluster: str
    name: str = ""
    on: date
    regulation: str
    regulation_status: str
    conference_on: date | None = None
    conference_latest: date | None = None
    at_latest: tuple[str, ...] = ()
    ended_on: date | None = None
    duties: tuple[DutyTold, ...]


class Findings(Answer):
    """The findings of a season, a cluster or a unit as of a day, by the day they arose.

    `regulation` is the one in force on the day, `regulation_status` whether a document has it.
    `unrecorded_duties` counts the duties from before the ledger of which nothing is recorded.
    """

    season: str
    cluster: str | None = None
    unit: str | None = None
    on: date
    regulation: str
    regulation_status: str
    findings: tuple[DutyFinding, ...]
    unrecorded_duties: int = 0


def substantive_findings(all_findings: Iterable[DutyFinding]) -> list[DutyFinding]:
    """Return the findings that a summary lists: those that say more than «not recorded»."""
    return [
        finding
        for finding in all_findings
        if not (finding.before_ledger or finding.is_unrecorded_step)
    ]


def describe_unrecorded_duties(count: int) -> str:
    """Return a sentence that `count` duties predate the ledger; empty if there are none."""
    says = phrase(
        "{count} việc có hạn trước khi dùng sổ: {state}",
        count=bilingual_number(count),
        state=NOT_KNOWN_IF_DONE,
    )
    return says if count else ""


def count_unrecorded_duties(
    by_cluster: Mapping[str, Sequence[DutyTold]], unit: str | None = None
) -> int:
    """Count the duties from before the ledger; one that several clusters share counts once."""
    distinct_duties = set[tuple[str, str | None]]()
    for cluster, views in by_cluster.items():
        for duty in views:
            if duty.before_ledger and unit in {None, duty.unit}:
                # A unit may have been in two clusters, and the office owes its duties to all.
                is_shared = duty.unit or duty.owed_by.role == Role.OFFICE
                distinct_duties.add((duty.duty, None if is_shared else cluster))
    return len(distinct_duties)


@reckoned
def _duties_before_ledger(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> tuple[DutyTold, ...]:
    rules = cluster_dossier(reckoning, season, cluster, on).rules
    all_duties = cluster_duties(reckoning, season, cluster, on)
    return tuple(_duty_view(duty, rules) for duty in all_duties if duty.before_ledger)


def calendar(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Calendar:
    """Return the duties of a cluster's year, with their states on `valid_on` (default: today).

    Only events in effect by that day count. Raises Unknown if the season or the cluster did not
    exist at that point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    season_at(ledger, season, cut)
    year = cluster_dossier(
        ledger.reckoning(cut), season, cluster, ledger.day_asked(as_of, valid_on)
    )
    return _calendar(moment, year, valid_on)


def duties_of_cluster(ledger: Ledger, season: str, cluster: str) -> tuple[DutyTold, ...]:
    """Return a cluster's duties today; none if the season or the cluster is unknown."""
    try:
        return calendar(ledger, season, cluster).duties
    except Unknown:
        return ()


def subscription_calendar(ledger: Ledger, season: str, cluster: str) -> Calendar:
    """Return today's calendar, stamped with the last event that it was computed from.

    Unrelated events therefore leave the result byte for byte the same. Raises Unknown if there
    is no such season or cluster.
    """
    cut, _ = ledger.cut(None, None)
    reader = _NewestEventTracker(JournalUpToCut(ledger.journal, cut))
    year = dossier(reader, season, cluster, ledger.today(), regulations=ledger.regulations)
    return _calendar(AsOf(reader.last.position, reader.last.recorded_at), year, None)


class _NewestEventTracker:
    """Wraps a dossier's event source, and remembers in `last` the newest event that was read."""

    last: AnyRecorded

    def __init__(self, reader: JournalUpToCut) -> None:
        self._reader = reader
        self.streams = reader.streams

    def histories(self, streams: Sequence[str]) -> Mapping[str, Sequence[AnyRecorded]]:
        """Return the events of streams by stream."""
        histories = self._reader.histories(streams)
        previous = [self.last] if hasattr(self, "last") else []
        newest = [*previous, *(history[-1] for history in histories.values() if history)]
        if newest:
            self.last = max(newest, key=lambda event: event.position)
        return histories


def _calendar(moment: AsOf, dossier: Dossier, valid_on: date | None) -> Calendar:
    all_duties = duties(dossier)
    successor = dossier.successors.get(dossier.rules.id)
    at_latest = {duty.key for duty in all_duties if duty.at_latest and duty.done_on is None}
    return Calendar(
        as_of=cut_view(moment), valid_on=valid_on, season=dossier.code,
        cluster=dossier.cluster.code(1),
        name=dossier.cluster.names.last, on=dossier.on, regulation=dossier.rules.id,
        regulation_status=status_on(
            dossier.rules, dossier.season.clamp_date(dossier.on), successor
        ),
        conference_on=dossier.conference.day if dossier.conference else None,
        conference_latest=dossier.undated_conference_due, at_latest=tuple(sorted(at_latest)),
        ended_on=dossier.cluster.to_day,
        duties=tuple(_duty_view(duty, dossier.rules) for duty in all_duties),
    )  # fmt: skip


def findings_of_cluster(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Findings:
    """Return a cluster's findings. Raises Unknown if it or the season did not exist by then."""
    cut, moment = ledger.cut(as_of, valid_on)
    season_at(ledger, season, cut)
    reckoning = ledger.reckoning(cut)
    year = cluster_dossier(reckoning, season, cluster, ledger.day_asked(as_of, valid_on))
    of_papers = (
        _finding_view(finding, cluster) for _, finding in signed_paper_findings(ledger, cut, [year])
    )
    views = [
        *_missed_duty_findings(reckoning, season, cluster, year.on),
        *_faults(reckoning, season, cluster, year.on),
    ]
    views = sorted([*views, *of_papers], key=_order)
    return _findings_answer(
        ledger, moment, reckoning, [year], year.season, year.on, tuple(views), cluster=cluster
    )


def findings_of_unit(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Findings:
    """Return the findings about a unit in every cluster it was in during the season.

    Raises Unknown if it was in no cluster at that point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    reckoning = ledger.reckoning(cut)
    dossiers = dossiers_in(ledger, reckoning, season, ledger.day_asked(as_of, valid_on), unit)
    if not dossiers:
        if ledger.journal.history(Season.stream_id(season)):  # it may have been recorded later
            season_at(ledger, season, Cut(cut.position))
        raise Unknown(
            phrase(
                "đơn vị {unit} không thuộc cụm, khối nào trong năm thi đua {season}",
                unit=unit,
                season=season,
            )
        ).with_missing_code(Unit.stream_prefix(), unit)
    views = tuple(
        finding for finding in findings_in(ledger, reckoning, dossiers) if finding.unit == unit
    )
    last = dossiers[-1]
    return _findings_answer(
        ledger, moment, reckoning, dossiers, last.season, last.on, views, unit=unit
    )


def findings_of_season(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Findings:
    """Return the findings of all clusters. Raises Unknown if there is no such season."""
    cut, moment = ledger.cut(as_of, valid_on)
    of_season = season_at(ledger, season, cut)
    reckoning = ledger.reckoning(cut)
    on = ledger.day_asked(as_of, valid_on)
    years = dossiers_in(ledger, reckoning, season, on)
    return _findings_answer(
        ledger, moment, reckoning, years, of_season, on, findings_in(ledger, reckoning, years)
    )


def findings_in(
    ledger: Ledger, reckoning: Reckoning, dossiers: Sequence[Dossier]
) -> tuple[DutyFinding, ...]:
    """Return the findings of several clusters without duplicates, by the day they arose."""
    if not dossiers:
        return ()
    season, on = dossiers[0].code, dossiers[0].on
    clusters = [dossier.cluster.code(1) for dossier in dossiers]
    views = _findings_of_clusters(reckoning, season, (*clusters,), on)
    of_papers = signed_paper_findings(ledger, reckoning.cut, dossiers)
    paper_views = _without_duplicates(
        reckoning,
        season,
        (_finding_view(finding, year.cluster.code(1)) for year, finding in of_papers),
    )
    return tuple(sorted((*views, *paper_views), key=_order)) if paper_views else views


@reckoned
def _findings_of_clusters(
    reckoning: Reckoning, season: str, clusters: tuple[str, ...], on: date
) -> tuple[DutyFinding, ...]:
    parts = (_missed_duty_findings, _faults)
    views = (
        finding
        for cluster in clusters
        for part in parts
        for finding in part(reckoning, season, cluster, on)
    )
    return tuple(sorted(_without_duplicates(reckoning, season, views), key=_order))


@reckoned
def _missed_duty_findings(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> tuple[DutyFinding, ...]:
    all_duties = cluster_duties(reckoning, season, cluster, on)
    year = cluster_dossier(reckoning, season, cluster, on)
    omissions = (*findings_on_duties(all_duties), *voided_before_ledger(year, all_duties))
    return tuple(_finding_view(finding, cluster) for finding in findings_as_of_day(year, omissions))


@reckoned
def _faults(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[DutyFinding, ...]:
    """Return a cluster's findings other than those on duties and on signed documents."""
    year = cluster_dossier(reckoning, season, cluster, on)
    breaches = findings(year, known_duties=())
    faults = (*breaches, *impossible_streams(year), *conflicting_grounds(reckoning, year))
    return tuple(
        _finding_view(finding, cluster)
        for finding in (*faults, *complaints_decided_too_low(reckoning, year))
    )


def _without_duplicates(
    reckoning: Reckoning, season: str, views: Iterable[DutyFinding]
) -> list[DutyFinding]:
    """Merge equal findings that several clusters report.

    A finding about a unit that changed cluster stays with the cluster that the unit was in on
    that day. A merged finding about no unit names no cluster.
    """
    season_state = reckoning.state(Season, season)

    def unit_was_member(finding: DutyFinding) -> bool:
        cluster = reckoning.state(Cluster, finding.cluster or "")
        return finding.unit in cluster.roster(season_state.clamp_date(finding.arose_on))

    by_key: dict[tuple[object, ...], DutyFinding] = {}
    for finding in views:
        key = _duplicate_key(finding)
        if key not in by_key:
            by_key[key] = finding
        elif finding.unit is None:
            by_key[key] = replace(by_key[key], cluster=None)
        elif unit_was_member(finding) and not unit_was_member(by_key[key]):
            by_key[key] = finding
    return [*by_key.values()]


def _duplicate_key(view: DutyFinding) -> tuple[object, ...]:
    """Return a key that is equal for the same finding, whichever cluster reports it."""
    # Findings that cite no event stay per cluster, except on the reprimand batch they share.
    is_shared = view.positions or view.finding == "MISSING_REPRIMANDS"
    cluster = None if is_shared else view.cluster
    return view.finding, view.unit, view.positions, view.says, view.arose_on, cluster


def _order(finding: DutyFinding) -> tuple[date, str, str, str, tuple[int, ...]]:
    return (
        finding.arose_on,
        finding.cluster or "",
        finding.finding,
        finding.unit or "",
        finding.positions,
    )


def dossiers_in(
    ledger: Ledger, reckoning: Reckoning, season: str, on: date, unit: str | None = None
) -> list[Dossier]:
    """Return the dossiers of the season's clusters, or of those a unit was in, as of a day."""
    years = []
    for cluster in clusters_of(ledger, season, unit):
        with suppress(Unknown):  # it was recorded after the point in time
            years.append(cluster_dossier(reckoning, season, cluster, on))
    return [year for year in years if unit is None or unit in dict(year.members)]


def dossiers_of_season(
    ledger: Ledger, season: str, cut: Cut, on: date, *, unit: str | None = None
) -> Iterator[Dossier]:
    """Yield the dossiers of a season's clusters, or of a unit's, at a point in time."""
    return iter(dossiers_in(ledger, ledger.reckoning(cut), season, on, unit))


@reckoned
def cluster_duties(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[Duty, ...]:
    """Return the duties of a cluster's year as of a day."""
    return duties(cluster_dossier(reckoning, season, cluster, on))


@reckoned
def duty_views(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[DutyTold, ...]:
    """Return the duties of a cluster's year as of a day, in their display form."""
    rules = reckoning.regulations.for_season(reckoning.state(Season, season), on)
    return tuple(_duty_view(duty, rules) for duty in cluster_duties(reckoning, season, cluster, on))


def duties_by_cluster(
    ledger: Ledger, season: str, cut: Cut, on: date
) -> Iterator[tuple[str, str, tuple[DutyTold, ...]]]:
    """Yield each cluster's code, its regulation's id and its duties as of a day."""
    reckoning = ledger.reckoning(cut)
    for year in dossiers_in(ledger, reckoning, season, on):
        cluster = year.cluster.code(1)
        yield cluster, year.rules.id, duty_views(reckoning, season, cluster, on)


def clusters_of(ledger: Ledger, season: str, unit: str | None = None) -> tuple[str, ...]:
    """Return the clusters that ever had a member, or a given one, in a season of its council.

    Those of a unit are in the order in which it last joined them.
    """
    # s is the season, c a cluster of its council, and m a membership that overlaps the season.
    return tuple(
        ledger.column(
            "select c.cluster from reading.season s"
            " join reading.cluster c on c.council = s.council"
            " join reading.member m on m.cluster = c.cluster"
            " where s.season = %s and (%s::text is null or m.unit = %s)"
            " and m.from_day <= s.ends_on and coalesce(m.to_day, s.starts_on) >= s.starts_on"
            " group by 1 order by max(m.from_day) filter (where m.unit = %s), 1",
            (season, unit, unit, unit),
        )
    )


def _findings_answer(  # noqa: PLR0913 — the parts of the answer
    ledger: Ledger,
    moment: AsOf,
    reckoning: Reckoning,
    years: Sequence[Dossier],
    season: Season,
    on: date,
    views: tuple[DutyFinding, ...],
    *,
    cluster: str | None = None,
    unit: str | None = None,
) -> Findings:
    rules = ledger.regulations.for_season(season, on)
    valid_on = reckoning.valid_on
    clusters = (year.cluster.code(1) for year in years)
    earlier = {
        code: _duties_before_ledger(reckoning, season.code(1), code, on) for code in clusters
    }
    return Findings(
        as_of=cut_view(moment), valid_on=valid_on, season=season.code(1),
        cluster=cluster, unit=unit,
        on=on, regulation=rules.id, findings=views,
        unrecorded_duties=count_unrecorded_duties(earlier, unit),
        regulation_status=ledger.regulations.status(
            rules, season, on, Cut(moment.position, valid_on)
        ),
    )  # fmt: skip


def _finding_view(finding: Finding, cluster: str) -> DutyFinding:
    says = finding.says
    if finding.detail:
        says = phrase("{says}{detail}", says=says, detail=finding.detail)
    return DutyFinding(
        finding=finding.code, clause=finding.clause, rule=finding.rule,
        says=says, detail=finding.detail,
        before_ledger=finding.before_ledger, as_unknown=finding.as_unknown,
        cluster=cluster, unit=finding.unit, positions=finding.positions,
        arose_on=finding.arose_on, cured_on=finding.cured_on, cured_by=finding.cured_by,
        serious=kind_by_code(finding.code).serious and not finding.only_unrecorded,
        is_unrecorded_step=finding.only_unrecorded, is_absence=rests_on_absence(finding),
    )  # fmt: skip


@lru_cache(maxsize=4_096)
def _owed_by(role: Role, code: str | None, name: str) -> OwedTold:
    return OwedTold(role=role.value, role_name=name, code=code)


@lru_cache(maxsize=4_096)
def _state_name(template: str, days: int) -> str:
    return phrase(template, days=bilingual_days(days))


def _duty_view(duty: Duty, rules: Regulation) -> DutyTold:
    due = duty.due
    state_template = DAY_NOT_KNOWN if duty.day_assumed else VIET_STATE[duty.state]
    return DutyTold(
        duty=duty.key, name=duty.name, clause=duty.clause,
        owed_by=_owed_by(duty.owed.role, duty.owed.code, duty.owed.role.called(rules.names)),
        unit=duty.unit, due=due.last if due else None, boundary=due.boundary if due else None,
        opens=due.opens if due else None, state=duty.state,
        state_name=_state_name(state_template, duty.days),
        days=duty.days, done_on=duty.done_on, done_by=duty.done_by, rests_on=duty.rests_on,
        reminded_by=duty.reminded_by, special=due.special if due else None, note=duty.note,
        before_ledger=duty.before_ledger, day_assumed=duty.day_assumed,
    )  # fmt: skip
