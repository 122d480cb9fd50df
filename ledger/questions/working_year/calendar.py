"""Queries: the duties of a cluster's working year, and the findings on what was not done properly.

The rules are in `duties` and `findings`. Findings can be asked for a cluster, a unit or a season.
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
from ledger.questions.owed.terms import OwedTold
from ledger.questions.quotations import days_in_english, in_figures
from ledger.questions.working_year.dossier import Dossier, Upto, cluster_dossier, dossier
from ledger.questions.working_year.duties import VIET_STATE, Duty, duties
from ledger.questions.working_year.duties.duty import DAY_NOT_KNOWN, NOT_KNOWN
from ledger.questions.working_year.finding_kinds import kind_by_code
from ledger.questions.working_year.findings import Finding, findings
from ledger.questions.working_year.findings.absences import LACKING_NAMES, rests_on_absence
from ledger.questions.working_year.findings.complaints import decided_below
from ledger.questions.working_year.findings.conflicts import conflicting_grounds
from ledger.questions.working_year.findings.duties import missed, voided_before_ledger
from ledger.questions.working_year.findings.impossible import impossible_streams
from ledger.questions.working_year.findings.signed_papers import of_signed_papers
from ledger.questions.working_year.findings.year import as_of_its_day
from ledger.rulebook.awarding import not_recorded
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
    def state_said(self) -> str:
        """Return the state as a reader is told it."""
        return NOT_KNOWN if self.before_ledger else self.state_name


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
    found: Iterable[DutyFinding], more: Iterable[tuple[str, str]] = ()
) -> dict[str, str]:
    """Return one sentence for each cluster that has steps for nobody; `more` are named already."""
    codes: dict[str, set[str]] = {}
    for one in found:
        if one.is_unrecorded_step and not one.cured_on:
            codes.setdefault(one.cluster or "", set()).add(one.finding)
    names = dict(LACKING_NAMES)
    for cluster, name in more:
        codes.setdefault(cluster, set()).add(name)
        names[name] = name
    return {cluster: not_recorded(lacking, names) for cluster, lacking in codes.items()}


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


def borne_out(found: Iterable[DutyFinding]) -> list[DutyFinding]:
    """Return the findings that a summary lists: those that say more than «not recorded»."""
    return [one for one in found if not (one.before_ledger or one.is_unrecorded_step)]


def unrecorded_duties_said(count: int) -> str:
    """Return the sentence on so many duties from before the ledger; empty if there are none."""
    says = phrase(
        "{count} việc có hạn trước khi dùng sổ: {state}", count=in_figures(count), state=NOT_KNOWN
    )
    return says if count else ""


def unrecorded_duties(by_cluster: Mapping[str, Sequence[DutyTold]], unit: str | None = None) -> int:
    """Count the duties from before the ledger; one that several clusters share counts once."""
    distinct_duties = set[tuple[str, str | None]]()
    for cluster, owed in by_cluster.items():
        for duty in owed:
            if duty.before_ledger and unit in {None, duty.unit}:
                is_shared = duty.unit or duty.owed_by.role == Role.OFFICE
                distinct_duties.add((duty.duty, None if is_shared else cluster))
    return len(distinct_duties)


@reckoned
def _before_ledger(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> tuple[DutyTold, ...]:
    rules = cluster_dossier(reckoning, season, cluster, on).rules
    owed = cluster_duties(reckoning, season, cluster, on)
    return tuple(_duty_view(duty, rules) for duty in owed if duty.before_ledger)


def calendar(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Calendar:
    """Return the duties of a cluster's year. Unknown: no such season or cluster by then.

    `valid_on` is the day the states are worked out for, and up to which facts count: today, if none
    is given.
    """
    cut, at = ledger.cut(as_of, valid_on)
    season_at(ledger, season, cut)
    of = cluster_dossier(ledger.reckoning(cut), season, cluster, ledger.day_asked(as_of, valid_on))
    return _calendar(at, of, valid_on)


def duties_of_cluster(ledger: Ledger, season: str, cluster: str) -> tuple[DutyTold, ...]:
    """Return the duties of a cluster's year now; none if it had no member in the season."""
    try:
        return calendar(ledger, season, cluster).duties
    except Unknown:
        return ()


def subscribed(ledger: Ledger, season: str, cluster: str) -> Calendar:
    """Return today's duties as of the last event that they rest on.

    What is recorded elsewhere in the ledger leaves the answer as it is, to the byte. Unknown: there
    is no such season or cluster.
    """
    cut, _ = ledger.cut(None, None)
    read = _Noting(Upto(ledger.journal, cut))
    of = dossier(read, season, cluster, ledger.today(), regulations=ledger.regulations)
    return _calendar(AsOf(read.last.position, read.last.recorded_at), of, None)


class _Noting:
    """Reads for a dossier, and keeps which event of all those read was recorded last."""

    last: AnyRecorded

    def __init__(self, read: Upto) -> None:
        self._read = read
        self.streams = read.streams

    def histories(self, streams: Sequence[str]) -> Mapping[str, Sequence[AnyRecorded]]:
        """Return the events of streams by stream."""
        found = self._read.histories(streams)
        known = [self.last] if hasattr(self, "last") else []
        newest = [*known, *(history[-1] for history in found.values() if history)]
        if newest:
            self.last = max(newest, key=lambda event: event.position)
        return found


def _calendar(at: AsOf, dossier: Dossier, valid_on: date | None) -> Calendar:
    found = duties(dossier)
    successor = dossier.successors.get(dossier.rules.id)
    at_latest = {duty.key for duty in found if duty.at_latest and duty.done_on is None}
    return Calendar(
        as_of=cut_view(at), valid_on=valid_on, season=dossier.code, cluster=dossier.cluster.code(1),
        name=dossier.cluster.names.last, on=dossier.on, regulation=dossier.rules.id,
        regulation_status=status_on(dossier.rules, dossier.season.within(dossier.on), successor),
        conference_on=dossier.conference.day if dossier.conference else None,
        conference_latest=dossier.unnamed_until, at_latest=tuple(sorted(at_latest)),
        ended_on=dossier.cluster.to_day, duties=tuple(_duty_view(one, dossier.rules) for one in found),
    )  # fmt: skip


def findings_of_cluster(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Findings:
    """Return the findings of a cluster's year. Unknown: no such season or cluster by then."""
    cut, at = ledger.cut(as_of, valid_on)
    season_at(ledger, season, cut)
    reckoning = ledger.reckoning(cut)
    of = cluster_dossier(reckoning, season, cluster, ledger.day_asked(as_of, valid_on))
    of_papers = (_finding_view(f, cluster) for _, f in of_signed_papers(ledger, cut, [of]))
    found = [
        *_missed(reckoning, season, cluster, of.on),
        *_faults(reckoning, season, cluster, of.on),
    ]
    found = sorted([*found, *of_papers], key=_order)
    return _answer(ledger, at, reckoning, [of], of.season, of.on, tuple(found), cluster=cluster)


def findings_of_unit(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Findings:
    """Return the findings about a unit in every cluster it was in during the season.

    Unknown: it was in none by then.
    """
    cut, at = ledger.cut(as_of, valid_on)
    reckoning = ledger.reckoning(cut)
    known = dossiers_in(ledger, reckoning, season, ledger.day_asked(as_of, valid_on), unit)
    if not known:
        if ledger.journal.history(Season.stream_id(season)):  # it may have been recorded later
            season_at(ledger, season, Cut(cut.position))
        raise Unknown(
            phrase(
                "đơn vị {unit} không thuộc cụm, khối nào trong năm thi đua {season}",
                unit=unit,
                season=season,
            )
        ).among(Unit.stream_prefix(), unit)
    found = tuple(f for f in findings_in(ledger, reckoning, known) if f.unit == unit)
    last = known[-1]
    return _answer(ledger, at, reckoning, known, last.season, last.on, found, unit=unit)


def findings_of_season(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Findings:
    """Return the findings of every cluster of a season. Unknown: there is no such season."""
    cut, at = ledger.cut(as_of, valid_on)
    of_season = season_at(ledger, season, cut)
    reckoning = ledger.reckoning(cut)
    on = ledger.day_asked(as_of, valid_on)
    years = dossiers_in(ledger, reckoning, season, on)
    return _answer(
        ledger, at, reckoning, years, of_season, on, findings_in(ledger, reckoning, years)
    )


def findings_in(
    ledger: Ledger, reckoning: Reckoning, dossiers: Sequence[Dossier]
) -> tuple[DutyFinding, ...]:
    """Return the findings of several clusters without duplicates, by the day they arose."""
    if not dossiers:
        return ()
    season, on = dossiers[0].code, dossiers[0].on
    clusters = [dossier.cluster.code(1) for dossier in dossiers]
    found = _of_clusters(reckoning, season, (*clusters,), on)
    of_papers = of_signed_papers(ledger, reckoning.cut, dossiers)
    more = _once(reckoning, season, (_finding_view(f, of.cluster.code(1)) for of, f in of_papers))
    return tuple(sorted((*found, *more), key=_order)) if more else found


@reckoned
def _of_clusters(
    reckoning: Reckoning, season: str, clusters: tuple[str, ...], on: date
) -> tuple[DutyFinding, ...]:
    parts = (_missed, _faults)
    found = (
        f for cluster in clusters for part in parts for f in part(reckoning, season, cluster, on)
    )
    return tuple(sorted(_once(reckoning, season, found), key=_order))


@reckoned
def _missed(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[DutyFinding, ...]:
    owed = cluster_duties(reckoning, season, cluster, on)
    of = cluster_dossier(reckoning, season, cluster, on)
    found = (*missed(owed), *voided_before_ledger(of, owed))
    return tuple(_finding_view(finding, cluster) for finding in as_of_its_day(of, found))


@reckoned
def _faults(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[DutyFinding, ...]:
    of = cluster_dossier(reckoning, season, cluster, on)
    found = (*findings(of, ()), *impossible_streams(of), *conflicting_grounds(reckoning, of))
    return tuple(
        _finding_view(finding, cluster) for finding in (*found, *decided_below(reckoning, of))
    )


def _once(reckoning: Reckoning, season: str, found: Iterable[DutyFinding]) -> list[DutyFinding]:
    """Return one finding in the place of equal ones of several clusters.

    One about a unit that changed its cluster is told where the unit was on that day. One about no
    unit names no cluster.
    """
    year = reckoning.state(Season, season)

    def was_there(f: DutyFinding) -> bool:
        return f.unit in reckoning.state(Cluster, f.cluster or "").roster(year.within(f.arose_on))

    told: dict[tuple[object, ...], DutyFinding] = {}
    for f in found:
        # What rests on no event is the same thing only where it is no cluster's own.
        own = None if f.positions or f.finding == "MISSING_REPRIMANDS" else f.cluster
        key = (f.finding, f.unit, f.positions, f.says, f.arose_on, own)
        if key in told and f.unit is None:
            told[key] = replace(told[key], cluster=None)
        elif key not in told or (was_there(f) and not was_there(told[key])):
            told[key] = f
    return [*told.values()]


def _order(f: DutyFinding) -> tuple[date, str, str, str, tuple[int, ...]]:
    return f.arose_on, f.cluster or "", f.finding, f.unit or "", f.positions


def dossiers_in(
    ledger: Ledger, reckoning: Reckoning, season: str, on: date, unit: str | None = None
) -> list[Dossier]:
    """Return the year of each cluster of the season, or of those a unit was in, as of a day."""
    years = []
    for cluster in clusters_of(ledger, season, unit):
        with suppress(Unknown):  # it was recorded after the point in time
            years.append(cluster_dossier(reckoning, season, cluster, on))
    return [of for of in years if unit is None or unit in dict(of.members)]


def dossiers_of_season(
    ledger: Ledger, season: str, cut: Cut, on: date, *, unit: str | None = None
) -> Iterator[Dossier]:
    """Yield the same at a point in time."""
    return iter(dossiers_in(ledger, ledger.reckoning(cut), season, on, unit))


@reckoned
def cluster_duties(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[Duty, ...]:
    """Return the duties of a cluster's year as of a day."""
    return duties(cluster_dossier(reckoning, season, cluster, on))


@reckoned
def duty_views(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[DutyTold, ...]:
    """Return the same as answers show them."""
    rules = reckoning.regulations.of(reckoning.state(Season, season), on)
    return tuple(_duty_view(one, rules) for one in cluster_duties(reckoning, season, cluster, on))


def duties_by_cluster(
    ledger: Ledger, season: str, cut: Cut, on: date
) -> Iterator[tuple[str, str, tuple[DutyTold, ...]]]:
    """Yield each cluster of the season with the regulation and the duties in force on a day."""
    reckoning = ledger.reckoning(cut)
    for of in dossiers_in(ledger, reckoning, season, on):
        yield of.cluster.code(1), of.rules.id, duty_views(reckoning, season, of.cluster.code(1), on)


def clusters_of(ledger: Ledger, season: str, unit: str | None = None) -> tuple[str, ...]:
    """Return the clusters that ever had a member, or a given one, in a season of its council.

    Those of a unit are in the order in which it last joined them.
    """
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


def _answer(  # noqa: PLR0913 — the parts of the answer
    ledger: Ledger,
    at: AsOf,
    reckoning: Reckoning,
    years: Sequence[Dossier],
    season: Season,
    on: date,
    found: tuple[DutyFinding, ...],
    *,
    cluster: str | None = None,
    unit: str | None = None,
) -> Findings:
    rules, valid_on = ledger.regulations.of(season, on), reckoning.valid_on
    clusters = (of.cluster.code(1) for of in years)
    earlier = {code: _before_ledger(reckoning, season.code(1), code, on) for code in clusters}
    return Findings(
        as_of=cut_view(at), valid_on=valid_on, season=season.code(1), cluster=cluster, unit=unit,
        on=on, regulation=rules.id, findings=found,
        unrecorded_duties=unrecorded_duties(earlier, unit),
        regulation_status=ledger.regulations.status(rules, season, on, Cut(at.position, valid_on)),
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
    return phrase(template, days=days_in_english(days))


def _duty_view(duty: Duty, rules: Regulation) -> DutyTold:
    due, said = duty.due, DAY_NOT_KNOWN if duty.day_assumed else VIET_STATE[duty.state]
    return DutyTold(
        duty=duty.key, name=duty.name, clause=duty.clause,
        owed_by=_owed_by(duty.owed.role, duty.owed.code, duty.owed.role.called(rules.names)),
        unit=duty.unit, due=due.last if due else None, boundary=due.boundary if due else None,
        opens=due.opens if due else None, state=duty.state,
        state_name=_state_name(said, duty.days),
        days=duty.days, done_on=duty.done_on, done_by=duty.done_by, rests_on=duty.rests_on,
        reminded_by=duty.reminded_by, special=due.special if due else None, note=duty.note,
        before_ledger=duty.before_ledger, day_assumed=duty.day_assumed,
    )  # fmt: skip
