"""Findings on conflicts among the facts ("grounds") that a unit's awards are based on (ADR 66).

A finding reports something irregular; its "cure" is the event that put it right. An example is two
party ratings that disagree. Another is an "inversion" (OUT_OF_ORDER): an event overwrote a value
that later-dated events had set. These findings are not frozen into the evidence for a hearing.

A `Reckoning` is a read-only view of the journal at a point in time, and `@reckoned` memoises a
function of it. A `Dossier` has the valid events of one cluster in the season `dossier.code`.
"""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from ledger.aggregates.award import Award
from ledger.aggregates.grade import UnitGrade
from ledger.aggregates.scorecard import Scorecard
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of
from ledger.projections.inversions import Inversion, inversions
from ledger.projections.rosters import rosters
from ledger.questions.awarding.ground_conflicts import (
    GroundConflict,
    conflicts_in,
    criteria_version_conflicts,
    out_of_order_conflict,
)
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding, cure_fields


def conflicting_grounds(reckoning: Reckoning, dossier: Dossier) -> Iterator[Finding]:
    """Yield the open conflicts of a cluster's units, and the season's inversions, even if cured."""
    members = [member.unit for member in dossier.members]

    def finding(
        conflict: GroundConflict, unit: str | None, cure: AnyRecorded | None = None
    ) -> Finding:
        return Finding(
            code=conflict.code, clause=None, rule="", says=conflict.says, unit=unit,
            positions=conflict.positions, arose_on=min(conflict.arose_on, dossier.on),
            **cure_fields([cure] if cure else []),
        )  # fmt: skip

    for unit, conflicts in conflicts_in(reckoning, dossier.code, members).items():
        # Inversions are left out here; they are reported below, with their cures.
        yield from (finding(each, unit) for each in conflicts if each.code != "OUT_OF_ORDER")
        card_events = dossier.streams.get(Scorecard.stream_id(dossier.code, unit), ())
        for conflict in criteria_version_conflicts(reckoning, card_events):
            yield finding(conflict, unit)
    # A unit in no cluster is named only in the text: the finding belongs to the whole season.
    for unit, inversion in _outside_clusters(reckoning, dossier.code, dossier.on):
        conflict = out_of_order_conflict(inversion)
        conflict = replace(conflict, says=phrase("{unit}: {says}", unit=unit, says=conflict.says))
        yield finding(conflict, unit=None, cure=inversion.ended_by)
    for valid_events in dossier.streams.values():
        # Two events may conflict on several criteria; put open inversions first, so they are shown.
        open_first = sorted(inversions(valid_events), key=lambda each: bool(each.ended_by))
        for inversion in open_first:
            events = (inversion.older, *inversion.later)
            units = {unit for event in events for unit in units_of(event)}
            conflict = out_of_order_conflict(inversion)
            for unit in (member for member in members if member in units):
                yield finding(conflict, unit, cure=inversion.ended_by)
            # One about no unit is the cluster's, unless its stream belongs to another cluster.
            if not units and cluster_of(valid_events[0]) in {None, dossier.cluster.code(1)}:
                yield finding(conflict, unit=None, cure=inversion.ended_by)


@reckoned
def _outside_clusters(
    reckoning: Reckoning, season: str, on: date
) -> tuple[tuple[str, Inversion], ...]:
    """Return the inversions in the awards and grades of units that are in no cluster, by unit."""
    members = {
        member.unit for roster in rosters(reckoning, season, on).values() for member in roster
    }
    units = {
        stream: unit
        for kind in (Award, UnitGrade)
        for stream in reckoning.streams(kind.stream_prefix(season))
        if (unit := kind.part(stream, "unit")) not in members
    }
    histories = reckoning.histories([*units]).items()
    return tuple(
        (units[stream], inversion)
        for stream, history in histories
        for inversion in inversions(standing(history))
    )
