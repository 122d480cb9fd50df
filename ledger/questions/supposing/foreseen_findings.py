"""Preview: which audit findings and award breaches would a command's events cause?

A finding is a detected breach of procedure; it is "cured" once the omission is made good. This
module has no rules of its own. It computes the findings and the award register twice, with and
without the unrecorded events (a "rehearsal"), and returns what is new. A `Reckoning` is a memoised
view of the ledger at one point, and `code(1)` is a season's code.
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
from ledger.questions.awarding.award_register import quotas_and_awards
from ledger.questions.awarding.award_views import AwardTold
from ledger.questions.organising.directory import NamesView
from ledger.questions.supposing.previews import before_and_after, unit_of
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.findings import Finding, findings

_OF_ANY_SEASON = (Cluster.stream_prefix(), Unit.stream_prefix(), ReprimandBatch.stream_prefix())
"""Prefixes of the streams whose events may cause findings in every season."""
_OF_AWARDS = (Award.stream_prefix(), Guidance.stream_prefix(), Cluster.stream_prefix())
"""Prefixes of the streams whose events make the preview check the award register for breaches."""
_NOT_RECORDED = {"NO_STANDARDS", "NO_BALLOT", "NOT_PUBLISHED", "NO_FILE"}
"""Codes of the findings that only say that a step is not recorded yet; they are listed last."""


class ForeseenFinding(NamedTuple):
    """A finding or a breach as it would stand after an act, once for all units that have it.

    `is_new` is false for an existing breach of awards that the command proposes or grants anyway.
    `awards` has a line for each award that a breach concerns, with its units.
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
    new_findings: list[ForeseenFinding] = []
    for season in _seasons(after, events):
        of_awards = any(event.stream.startswith(_OF_AWARDS) for event in events)
        breaches = [*_breaches(before, after, season, today)] if of_awards else []
        # Most breaches are findings too; that about a quota names a cluster and no unit.
        breach_keys = {(b.code, subject) for b in breaches for subject in (*b.units, *b.clusters)}
        clusters = _clusters(after, season, events)
        others = _findings(before, after, season, clusters, today)
        others = [
            finding
            for finding in others
            if (finding.code, (*finding.units, *finding.clusters)[0]) not in breach_keys
        ]
        new_findings += sorted(
            [*breaches, *_merge_similar(others)],
            key=lambda finding: (finding.only_unrecorded, finding.code in _NOT_RECORDED),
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
        finding._replace(
            says=names.replace_codes(finding.says),
            clusters=tuple(names.get(c, c) for c in finding.clusters),
        )
        for finding in new_findings
    )


def _merge_similar(new_findings: Sequence[ForeseenFinding]) -> Iterator[ForeseenFinding]:
    """Yield as one the findings of a cluster that differ only in the unit that they name."""
    groups: dict[tuple[ForeseenFinding, tuple[str, ...]], list[str]] = {}
    for finding in new_findings:
        key: tuple[ForeseenFinding, tuple[str, ...]] = finding, (finding.says,)
        if finding.units:
            # Split the message at the bracketed unit code; it is rejoined with all units' codes.
            text_parts = re.split(rf"(?<=\(){re.escape(finding.units[0])}(?=\))", finding.says)
            if len(text_parts) > 1:
                key = finding._replace(says="", units=()), tuple(text_parts)
        groups.setdefault(key, []).extend(finding.units)
    for (finding, words), units in groups.items():
        yield finding._replace(says="; ".join(units).join(words), units=(*units,))


def _seasons(reckoning: Reckoning, events: Sequence[AnyRecorded]) -> Iterator[Season]:
    """Yield the seasons that the events' streams name, and the open ones that they may concern."""
    named_codes = {event.stream.partition("/")[2].partition("/")[0] for event in events}
    of_any = any(event.stream.startswith(_OF_ANY_SEASON) for event in events)
    for season in reckoning.states(Season).values():
        if season.starts_on and (season.code(1) in named_codes or (of_any and not season.closed)):
            yield season


def _clusters(reckoning: Reckoning, season: Season, events: Sequence[AnyRecorded]) -> list[str]:
    """Return the clusters of a season in which the events may cause findings."""
    members = {
        code: {unit for unit, _ in roster}
        for code, roster in rosters(reckoning, season.code(1)).items()
    }
    codes = {code for event in events for code in _clusters_concerned(event, members)}
    return [code for code in members if code in codes]


def _clusters_concerned(event: AnyRecorded, members: Mapping[str, set[str]]) -> list[str]:
    if unit := unit_of(event):
        return [code for code, units in members.items() if unit in units]
    kinds = (kind for kind in (ClusterYear, CriteriaSet) if kind.owns(event.stream))
    return [kind.part(event.stream, "cluster") for kind in kinds] or [*members]


def _breaches(
    before: Reckoning, after: Reckoning, year: Season, today: date
) -> Iterator[ForeseenFinding]:
    """Yield the register's new breaches, and old ones of awards newly proposed or granted."""
    season = year.code(1)
    cut = before.cut
    rules = after.regulations.for_season(year, today)
    former = before.regulations.for_season(before.state(Season, season), today)
    _, awards = quotas_and_awards(before, season, former.id)
    _, new_awards = quotas_and_awards(after, season, rules.id)
    old_breaches = {
        (award.unit, award.level, breach) for award in awards for breach in award.contradictions
    }
    groups: dict[tuple[str, str | None, str, bool, bool], list[AwardTold]] = {}
    for award in new_awards:
        advances = award.status in {"PROPOSED", "GRANTED"} and (award.status_at or 0) > cut.position
        for breach in award.contradictions:
            is_new = (award.unit, award.level, breach) not in old_breaches
            if is_new or advances:
                says = breach.says if is_new else award.with_timing(breach).says
                key = (breach.code, breach.clause, says, is_new, not breach.serious)
                groups.setdefault(key, []).append(award)
    names = {award.level: award.level_name for award in new_awards}
    for (code, clause, says, is_new, only_unrecorded), group in groups.items():
        units = tuple(award.unit for award in group)
        lines = tuple(
            f"{names[level]}: {'; '.join(award.unit for award in group if award.level == level)}"
            for level in rules.in_order(award.level for award in group)
        )
        clusters = tuple(dict.fromkeys(award.cluster for award in group if award.cluster))
        yield ForeseenFinding(
            code, clause, says, season, rules.id, clusters, units, is_new, lines, only_unrecorded
        )


def _findings(
    before: Reckoning, after: Reckoning, season: Season, clusters: Sequence[str], today: date
) -> list[ForeseenFinding]:
    """Return the new findings of some clusters; one that several have is returned once."""
    code = season.code(1)
    clusters_by_finding: dict[Finding, list[str]] = {}
    for cluster in clusters:
        old_findings, new_findings = (
            _cluster_findings(reckoning, code, cluster, today) for reckoning in (before, after)
        )
        new = (
            finding
            for finding in _new_findings(old_findings, new_findings)
            if not _is_past(finding, before.cut.position)
        )
        for finding in (finding for finding in new if _needs_warning(after, finding)):
            clusters_by_finding.setdefault(finding, []).append(cluster)
    rules = after.regulations.for_season(season, today).id
    return [
        ForeseenFinding(
            finding.code, finding.clause, finding.says, code, rules, (*its_clusters,),
            (finding.unit,) if finding.unit else (), only_unrecorded=finding.only_unrecorded,
        )
        for finding, its_clusters in clusters_by_finding.items()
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
        return not all(
            lowers_points(event.facts) for event in reckoning.events_at(finding.positions)
        )
    return finding.code != "DECISION_NOT_TOLD"  # no notice can come before its decision


@reckoned
def _cluster_findings(
    reckoning: Reckoning, season: str, cluster: str, today: date
) -> Sequence[Finding]:
    try:
        all_findings = findings(cluster_dossier(reckoning, season, cluster, today))
    except Unknown:
        return ()  # the act itself begins the season or the cluster
    # Drop `detail`, so that a finding does not count as new when only its detail changes.
    return [replace(finding, detail="") if finding.detail else finding for finding in all_findings]


def _position_free_key(finding: Finding) -> tuple[object, ...]:
    return finding.says, finding.unit, finding.arose_on, finding.cured_on, len(finding.positions)


def _new_findings(before: Sequence[Finding], after: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the findings that begin, grow or open again, and not those that are only cured.

    One may begin and be cured at once: a step that is taken late is both the breach and its cure.
    """
    old_keys = {
        (finding.code, finding.unit, finding.positions, finding.arose_on) for finding in before
    }
    # A correction gives the steps that it records anew other positions.
    vanished_keys = {_position_free_key(finding) for finding in {*before} - {*after}}
    for finding in after:
        if _position_free_key(finding) in vanished_keys:
            continue
        if finding.cured_on is None:
            if finding not in before:
                yield finding
        elif (finding.code, finding.unit, finding.positions, finding.arose_on) not in old_keys:
            yield finding
