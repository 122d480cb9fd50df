"""Findings on conflicts among the facts that a unit's awards are based on (ADR 66).

An example is two party ratings that disagree. Another is an "inversion": an event overwrote a
value that later-dated events had set. These findings are not frozen into hearing files.
"""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from ledger.aggregates.award import Award
from ledger.aggregates.grade import UnitGrade
from ledger.aggregates.scorecard import Scorecard
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import standing
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of
from ledger.projections.inversions import Inversion, inversions
from ledger.projections.rosters import rosters
from ledger.questions.awarding.ground_conflicts import (
    GroundConflict,
    conflicts_in,
    on_other_criteria,
    out_of_order,
)
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Cure, Finding, cure_fields


def conflicting_grounds(reckoning: Reckoning, dossier: Dossier) -> Iterator[Finding]:
    """Yield the members' open conflicts, and all inversions of the year, also the ended ones."""
    members = [member.unit for member in dossier.members]

    def finding(conflict: GroundConflict, unit: str | None, cure: Cure) -> Finding:
        return Finding(
            code=conflict.code, clause=None, rule="", says=conflict.says, unit=unit,
            positions=conflict.positions, arose_on=min(conflict.arose_on, dossier.on), **cure,
        )  # fmt: skip

    for unit, conflicts in conflicts_in(reckoning, dossier.code, members).items():
        yield from (
            finding(conflict, unit, {}) for conflict in conflicts if conflict.code != "OUT_OF_ORDER"
        )
        card = dossier.streams.get(Scorecard.stream_id(dossier.code, unit), ())
        yield from (finding(conflict, unit, {}) for conflict in on_other_criteria(reckoning, card))
    for unit, inversion in _outside_clusters(reckoning, dossier.code, dossier.on):
        conflict = out_of_order(inversion)
        conflict = replace(conflict, says=phrase("{unit}: {says}", unit=unit, says=conflict.says))
        yield finding(conflict, None, cure_fields(filter(None, [inversion.ended_by])))
    for valid in dossier.streams.values():
        # Two events may conflict on several criteria; put open inversions first, so they are shown.
        for inversion in sorted(inversions(valid), key=lambda inversion: bool(inversion.ended_by)):
            units = {unit for r in (inversion.older, *inversion.later) for unit in units_of(r)}
            conflict = out_of_order(inversion)
            cure = cure_fields(filter(None, [inversion.ended_by]))
            yield from (finding(conflict, unit, cure) for unit in members if unit in units)
            if not units and cluster_of(valid[0]) in {None, dossier.cluster.code(1)}:
                yield finding(conflict, None, cure)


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
