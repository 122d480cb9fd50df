"""Query: which findings and award breaches would events cause that are not recorded yet?

It has no rules of its own. It asks for the findings and the award register twice, of the journal as
it is and of the journal with those events, and returns what is new.
"""

import re
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from copy import copy
from typing import Any, NamedTuple, TypeVar

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster, ClusterEstablished
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit, UnitRegistered
from ledger.aggregates.year import ClusterYear
from ledger.journal.journal import Cut, Journal
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.awarding.award_register import AwardProgress, award_register
from ledger.questions.organising.directory import NamesView
from ledger.questions.organising.rosters import places
from ledger.questions.supposing.foreseen import unit_of
from ledger.questions.working_year.dossier import AtOnce, DossierSources, Upto, dossier
from ledger.questions.working_year.findings import Finding, findings

T = TypeVar("T")
Histories = dict[str, tuple[AnyRecorded, ...]]

_OF_ANY_SEASON = (Cluster.stream_prefix(), Unit.stream_prefix(), ReprimandBatch.stream_prefix())
"""Begins the streams whose events may cause findings in every season."""
_OF_A_CLUSTER = (ClusterYear.stream_prefix(), CriteriaSet.stream_prefix())
"""Begins the streams whose second code is the only cluster that they concern."""
_OF_AWARDS = (Award.stream_prefix(), Guidance.stream_prefix(), Cluster.stream_prefix())
"""Begins the streams on which the breaches in the award register depend."""
_NOT_RECORDED = {"NO_STANDARDS", "NO_BALLOT", "NOT_PUBLISHED", "NO_FILE", "DECISION_NOT_TOLD"}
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


class Supposing(Journal):
    """A journal that reads as if some events were recorded after all others.

    `answers` holds what the database answered, so that two such journals read it only once.
    """

    def __init__(
        self, journal: Journal, coming: Sequence[AnyRecorded], answers: dict[Hashable, Any]
    ) -> None:
        self.__dict__.update(journal.__dict__)
        self._journal, self._answers = journal, answers
        self._coming: Histories = {}
        for event in coming:
            self._coming[event.stream] = (*self._coming.get(event.stream, ()), event)

    def histories(
        self, streams: Sequence[str], until: Cut | None = None, *, whole: bool = False
    ) -> Histories:
        """Return the events of several streams up to a point in time, then the supposed ones."""
        recorded = self._once(self._journal.histories, tuple(streams), until, whole=whole)
        return {s: history + self._coming.get(s, ()) for s, history in recorded.items()}

    def below(
        self, *prefixes: str, until: Cut | None = None, without: Sequence[str] = ()
    ) -> Histories:
        """Return the histories of all streams that begin with one of these."""
        recorded = self._once(self._journal.below, *prefixes, until=until, without=tuple(without))
        streams = sorted({*recorded, *(s for s in self._coming if s.startswith(prefixes))})
        return {s: recorded.get(s, ()) + self._coming.get(s, ()) for s in streams}

    def streams(self, prefix: str, until: Cut | None = None) -> tuple[str, ...]:
        """Return the ids of streams that begin with a prefix, in order."""
        recorded = self._once(self._journal.streams, prefix, until)
        return tuple(sorted({*recorded, *(s for s in self._coming if s.startswith(prefix))}))

    def _once(self, read: Callable[..., T], *args: Hashable, **options: Hashable) -> T:
        key = (read.__name__, args, *options.items())
        if key not in self._answers:
            self._answers[key] = read(*args, **options)
        answer: T = self._answers[key]
        return answer


def supposing(
    ledger: Ledger, events: Sequence[AnyRecorded], answers: dict[Hashable, Any] | None = None
) -> Ledger:
    """Return a ledger whose journal reads as if the events were recorded; its tables do not."""
    supposed = copy(ledger)
    supposed.journal = Supposing(ledger.journal, events, {} if answers is None else answers)
    return supposed


def findings_caused(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[ForeseenFinding, ...]:
    """Return what the events of a rehearsal would cause today: by season, the gravest first.

    Units and clusters that the events themselves register are given by name, all others by code.
    """
    if not events:
        return ()
    cut = Cut(events[0].position - 1)
    answers: dict[Hashable, Any] = {}
    before, after = supposing(ledger, (), answers), supposing(ledger, events, answers)
    caused: list[ForeseenFinding] = []
    for season in _seasons(after.journal, events, cut):
        of_awards = any(event.stream.startswith(_OF_AWARDS) for event in events)
        breaches = [*_breaches(before, after, season.code(1), cut)] if of_awards else []
        # Most breaches are findings too; that about a quota names a cluster and no unit.
        listed = {(b.code, about) for b in breaches for about in (*b.units, *b.clusters)}
        clusters = _clusters(after.journal, season, events, cut)
        others = _findings(before, after, season, clusters, cut)
        others = [f for f in others if (f.code, (*f.units, *f.clusters)[0]) not in listed]
        caused += sorted([*breaches, *_joined(others)], key=lambda f: f.code in _NOT_RECORDED)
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


def _seasons(journal: Journal, events: Sequence[AnyRecorded], cut: Cut) -> Iterator[Season]:
    """Yield the seasons that the events' streams name, and the open ones that they may concern."""
    named = {event.stream.partition("/")[2].partition("/")[0] for event in events}
    of_any = any(event.stream.startswith(_OF_ANY_SEASON) for event in events)
    for stream, history in journal.below(Season.stream_prefix(), until=cut).items():
        season = Season.folded(stream, history)
        if season.starts_on and (season.code(1) in named or (of_any and not season.closed)):
            yield season


def _clusters(
    journal: Journal, season: Season, events: Sequence[AnyRecorded], cut: Cut
) -> list[str]:
    """Return the clusters of a season in which the events may cause findings."""
    members = {
        cluster.code(1): {place.unit for place in places(cluster, season)}
        for stream, history in journal.below(Cluster.stream_prefix(), until=cut).items()
        if (cluster := Cluster.folded(stream, history)).council == season.council
    }
    concerned = {code for event in events for code in _concerned(event, members)}
    return [code for code, units in members.items() if units and code in concerned]


def _concerned(event: AnyRecorded, members: Mapping[str, set[str]]) -> list[str]:
    if unit := unit_of(event):
        return [code for code, units in members.items() if unit in units]
    if event.stream.startswith(_OF_A_CLUSTER):
        return [event.stream.split("/")[2]]
    return [*members]


def _breaches(before: Ledger, after: Ledger, season: str, cut: Cut) -> Iterator[ForeseenFinding]:
    """Yield the register's new breaches, and all those of the awards that come a step further."""
    register = award_register(after, season, as_of=cut.position)
    try:
        awards = award_register(before, season, as_of=cut.position).awards
    except Unknown:
        awards = ()  # the act itself opens the season
    known = {(one.unit, one.level, breach) for one in awards for breach in one.contradictions}
    alike: dict[tuple[str, str | None, str, bool], list[AwardProgress]] = {}
    for award in register.awards:
        advances = award.status in {"PROPOSED", "GRANTED"} and (award.status_at or 0) > cut.position
        for breach in award.contradictions:
            is_new = (award.unit, award.level, breach) not in known
            if is_new or advances:
                says = breach.says if is_new else award.dated(breach).says
                key = (breach.code, breach.clause, says, is_new)
                alike.setdefault(key, []).append(award)
    rules = after.regulations.by_id(register.regulation)
    names = {award.level: award.level_name for award in register.awards}
    for (code, clause, says, is_new), same in alike.items():
        units = tuple(award.unit for award in same)
        lines = tuple(
            f"{names[level]}: {'; '.join(award.unit for award in same if award.level == level)}"
            for level in rules.in_order(award.level for award in same)
        )
        clusters = tuple(dict.fromkeys(award.cluster for award in same if award.cluster))
        yield ForeseenFinding(
            code, clause, says, season, register.regulation, clusters, units, is_new, lines
        )


def _findings(
    before: Ledger, after: Ledger, season: Season, clusters: Sequence[str], cut: Cut
) -> list[ForeseenFinding]:
    """Return the new findings of some clusters; one that several have is returned once."""
    code, today = season.code(1), after.today()
    now, then = (
        AtOnce(one.journal, code, cut) if len(clusters) > 1 else Upto(one.journal, cut)
        for one in (before, after)
    )

    def of(read: DossierSources, cluster: str) -> Sequence[Finding]:
        try:
            return findings(dossier(read, code, cluster, today, regulations=after.regulations))
        except Unknown:
            return ()  # the act itself begins the season or the cluster

    where: dict[Finding, list[str]] = {}
    for cluster in clusters:
        for finding in _new(of(now, cluster), of(then, cluster)):
            where.setdefault(finding, []).append(cluster)
    rules = after.regulations.of(season, today).id
    return [
        ForeseenFinding(
            f.code, f.clause, f.says, code, rules, (*within,), (f.unit,) if f.unit else ()
        )
        for f, within in where.items()
    ]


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
