"""Query: which findings and award breaches would events cause that are not recorded yet?

It has no rules of its own. It asks for the findings and the award register twice, of the journal as
it is and of the journal with those events, and returns what is new.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster, ClusterEstablished
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard.movements import lowers_points
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit, UnitRegistered
from ledger.aggregates.year import ClusterYear
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel import patterns as re
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.rosters import rosters
from ledger.questions.awarding.award_register import AwardTold, quotas_and_awards
from ledger.questions.organising.directory import NamesView
from ledger.questions.supposing.foreseen import before_and_after, unit_of
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.findings import Finding, findings

_OF_ANY_SEASON = (Cluster.stream_prefix(), Unit.stream_prefix(), ReprimandBatch.stream_prefix())
"""Begins the streams whose events may cause findings in every season."""
_OF_AWARDS = (Award.stream_prefix(), Guidance.stream_prefix(), Cluster.stream_prefix())
"""Begins the streams on which the breaches in the award register depend."""
_NOT_RECORDED = {"NO_STANDARDS", "NO_BALLOT", "NOT_PUBLISHED", "NO_FILE"}
"""What only says that a step is not recorded yet; it is listed after the rest."""


class ForeseenFinding(NamedTuple):
    """A finding or a breach as it would stand after an act, once for all units that have it.

    `is_new` is false for a breach that awards have already, and with which the act takes them a
    step further. `awards` has a line for each award that a breach concerns, with its units.
    """

    code: str
    clause: str | None
    says: str
    season: str
    regulation: str
    clusters: tuple[str, ...]
    units: tuple[str, ...]
    is_new: bool = True
    awards: tuple[str, ...] = ()
    only_unrecorded: bool = False


def findings_caused(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[ForeseenFinding, ...]:
    """Return what the events of a rehearsal would cause today: by season, the gravest first.

    Units and clusters that the events themselves register are given by name, all others by code.
    """
    if not events:
        return ()
    before, after = before_and_after(ledger, events)
    today = ledger.today()
    caused: list[ForeseenFinding] = []
    for season in _seasons(after, events):
        of_awards = any(event.stream.startswith(_OF_AWARDS) for event in events)
        breaches = [*_breaches(before, after, season, today)] if of_awards else []
        # Most breaches are findings too; that about a quota names a cluster and no unit.
        listed = {(b.code, about) for b in breaches for about in (*b.units, *b.clusters)}
        clusters = _clusters(after, season, events)
        others = _findings(before, after, season, clusters, today)
        others = [f for f in others if (f.code, (*f.units, *f.clusters)[0]) not in listed]
        caused += sorted(
            [*breaches, *_joined(others)],
            key=lambda f: (f.only_unrecorded, f.code in _NOT_RECORDED),
        )
    names = NamesView(
        {
            event.stream.partition("/")[2]: event.facts.name
            for event in events
            if isinstance(event.facts, UnitRegistered | ClusterEstablished)
        },
        {},
    )
    return tuple(
        f._replace(says=names.within(f.says), clusters=tuple(names.get(c, c) for c in f.clusters))
        for f in caused
    )


def _joined(caused: Sequence[ForeseenFinding]) -> Iterator[ForeseenFinding]:
    """Yield as one the findings of a cluster that differ only in the unit that they name."""
    alike: dict[tuple[ForeseenFinding, tuple[str, ...]], list[str]] = {}
    for one in caused:
        around = re.split(rf"(?<=\(){re.escape(one.units[0])}(?=\))", one.says) if one.units else []
        key = (one._replace(says="", units=()), (*around,)) if around[1:] else (one, (one.says,))
        alike.setdefault(key, []).extend(one.units)
    for (one, words), units in alike.items():
        yield one._replace(says="; ".join(units).join(words), units=(*units,))


def _seasons(reckoning: Reckoning, events: Sequence[AnyRecorded]) -> Iterator[Season]:
    """Yield the seasons that the events' streams name, and the open ones that they may concern."""
    named = {event.stream.partition("/")[2].partition("/")[0] for event in events}
    of_any = any(event.stream.startswith(_OF_ANY_SEASON) for event in events)
    for season in reckoning.states(Season).values():
        if season.starts_on and (season.code(1) in named or (of_any and not season.closed)):
            yield season


def _clusters(reckoning: Reckoning, season: Season, events: Sequence[AnyRecorded]) -> list[str]:
    """Return the clusters of a season in which the events may cause findings."""
    members = {c: {unit for unit, _ in of} for c, of in rosters(reckoning, season.code(1)).items()}
    concerned = {code for event in events for code in _concerned(event, members)}
    return [code for code in members if code in concerned]


def _concerned(event: AnyRecorded, members: Mapping[str, set[str]]) -> list[str]:
    if unit := unit_of(event):
        return [code for code, units in members.items() if unit in units]
    kinds = (kind for kind in (ClusterYear, CriteriaSet) if kind.owns(event.stream))
    return [kind.part(event.stream, "cluster") for kind in kinds] or [*members]


def _breaches(
    before: Reckoning, after: Reckoning, year: Season, today: date
) -> Iterator[ForeseenFinding]:
    """Yield the register's new breaches, and all those of the awards that come a step further."""
    season = year.code(1)
    cut = before.cut
    rules = after.regulations.of(year, today)
    former = before.regulations.of(before.state(Season, season), today)
    _, awards = quotas_and_awards(before, season, former.id)
    _, supposed = quotas_and_awards(after, season, rules.id)
    known = {(one.unit, one.level, breach) for one in awards for breach in one.contradictions}
    alike: dict[tuple[str, str | None, str, bool, bool], list[AwardTold]] = {}
    for award in supposed:
        advances = award.status in {"PROPOSED", "GRANTED"} and (award.status_at or 0) > cut.position
        for breach in award.contradictions:
            is_new = (award.unit, award.level, breach) not in known
            if is_new or advances:
                says = breach.says if is_new else award.dated(breach).says
                key = (breach.code, breach.clause, says, is_new, not breach.serious)
                alike.setdefault(key, []).append(award)
    names = {award.level: award.level_name for award in supposed}
    for (code, clause, says, is_new, unknown), same in alike.items():
        units = tuple(award.unit for award in same)
        lines = tuple(
            f"{names[level]}: {'; '.join(award.unit for award in same if award.level == level)}"
            for level in rules.in_order(award.level for award in same)
        )
        clusters = tuple(dict.fromkeys(award.cluster for award in same if award.cluster))
        yield ForeseenFinding(
            code, clause, says, season, rules.id, clusters, units, is_new, lines, unknown
        )


def _findings(
    before: Reckoning, after: Reckoning, season: Season, clusters: Sequence[str], today: date
) -> list[ForeseenFinding]:
    """Return the new findings of some clusters; one that several have is returned once."""
    code = season.code(1)
    where: dict[Finding, list[str]] = {}
    for cluster in clusters:
        now, then = (_of_cluster(read, code, cluster, today) for read in (before, after))
        new = (f for f in _new(now, then) if not _is_past(f, before.cut.position))
        for finding in (f for f in new if _needs_warning(after, f)):
            where.setdefault(finding, []).append(cluster)
    rules = after.regulations.of(season, today).id
    return [
        ForeseenFinding(
            f.code, f.clause, f.says, code, rules, (*within,), (f.unit,) if f.unit else (),
            only_unrecorded=f.only_unrecorded,
        )
        for f, within in where.items()
    ]  # fmt: skip


def _is_past(finding: Finding, last_recorded: int) -> bool:
    """Return whether a finding is cured, and was begun by events that are recorded already."""
    begun_by = {*finding.positions} - {*finding.cured_by}
    return (
        finding.cured_on is not None and max(begun_by, default=last_recorded + 1) <= last_recorded
    )


def _needs_warning(reckoning: Reckoning, finding: Finding) -> bool:
    """Return False for a decision's missing notice, and for a head that lowers its own score."""
    if finding.code == "OWN_UNIT":
        return not all(lowers_points(event.facts) for event in reckoning.chosen(finding.positions))
    return finding.code != "DECISION_NOT_TOLD"  # no notice can come before its decision


@reckoned
def _of_cluster(reckoning: Reckoning, season: str, cluster: str, today: date) -> Sequence[Finding]:
    try:
        found = findings(cluster_dossier(reckoning, season, cluster, today))
    except Unknown:
        return ()  # the act itself begins the season or the cluster
    return [replace(f, detail="") if f.detail else f for f in found]  # it makes none a new one


def _new(before: Sequence[Finding], after: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the findings that begin, grow or open again, and not those that are only cured.

    One may begin and be cured at once: what is done late is a finding, and is done.
    """
    begun = {(f.code, f.unit, f.positions, f.arose_on) for f in before}
    # A correction gives the steps that it records anew other positions.
    gone = {
        (f.says, f.unit, f.arose_on, f.cured_on, len(f.positions)) for f in {*before} - {*after}
    }
    for finding in after:
        if (
            finding.says,
            finding.unit,
            finding.arose_on,
            finding.cured_on,
            len(finding.positions),
        ) in gone:
            continue
        if finding.cured_on is None:
            if finding not in before:
                yield finding
        elif (finding.code, finding.unit, finding.positions, finding.arose_on) not in begun:
            yield finding
