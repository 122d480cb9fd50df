"""Findings on grounds that conflict (ADR 66). No hearing file freezes them."""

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
from ledger.questions.working_year.findings.finding import Cure, Finding, cured


def conflicting_grounds(reckoning: Reckoning, dossier: Dossier) -> Iterator[Finding]:
    """Yield the members' open conflicts, and all inversions of the year, also the ended ones."""
    members = [member.unit for member in dossier.members]

    def finding(one: GroundConflict, unit: str | None, cure: Cure) -> Finding:
        return Finding(
            code=one.code, clause=None, rule="", says=one.says, unit=unit, positions=one.positions,
            arose_on=min(one.arose_on, dossier.on), **cure,
        )  # fmt: skip

    for unit, conflicts in conflicts_in(reckoning, dossier.code, members).items():
        yield from (finding(one, unit, {}) for one in conflicts if one.code != "OUT_OF_ORDER")
        card = dossier.streams.get(Scorecard.stream_id(dossier.code, unit), ())
        yield from (finding(one, unit, {}) for one in on_other_criteria(reckoning, card))
    for unit, one in _outside_clusters(reckoning, dossier.code, dossier.on):
        conflict = out_of_order(one)
        conflict = replace(conflict, says=phrase("{unit}: {says}", unit=unit, says=conflict.says))
        yield finding(conflict, None, cured(filter(None, [one.ended_by])))
    for valid in dossier.streams.values():
        # Of two events that share several lines, one that is still open is told.
        for one in sorted(inversions(valid), key=lambda one: bool(one.ended_by)):
            named = {unit for r in (one.older, *one.later) for unit in units_of(r)}
            conflict = out_of_order(one)
            cure = cured(filter(None, [one.ended_by]))
            yield from (finding(conflict, unit, cure) for unit in members if unit in named)
            if not named and cluster_of(valid[0]) in {None, dossier.cluster.code(1)}:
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
        (units[s], one) for s, history in histories for one in inversions(standing(history))
    )
