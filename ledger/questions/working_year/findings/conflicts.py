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


def conflicting_grounds(read: Reckoning, of: Dossier) -> Iterator[Finding]:
    """Yield the members' open conflicts, and all inversions of the year, also the ended ones."""
    members = [member.unit for member in of.members]

    def finding(one: GroundConflict, unit: str | None, cure: Cure) -> Finding:
        return Finding(
            code=one.code, clause=None, rule="", says=one.says, unit=unit, positions=one.positions,
            arose_on=min(one.arose_on, of.on), **cure,
        )  # fmt: skip

    for unit, conflicts in conflicts_in(read, of.code, members).items():
        yield from (finding(one, unit, {}) for one in conflicts if one.code != "OUT_OF_ORDER")
        card = of.streams.get(Scorecard.stream_id(of.code, unit), ())
        yield from (finding(one, unit, {}) for one in on_other_criteria(read, card))
    for unit, one in _outside_clusters(read, of.code, of.on):
        conflict = out_of_order(one)
        conflict = replace(conflict, says=phrase("{unit}: {says}", unit=unit, says=conflict.says))
        yield finding(conflict, None, cured(filter(None, [one.ended_by])))
    for valid in of.streams.values():
        # Of two events that share several lines, one that is still open is told.
        for one in sorted(inversions(valid), key=lambda one: bool(one.ended_by)):
            named = {unit for r in (one.older, *one.later) for unit in units_of(r)}
            conflict, cure = out_of_order(one), cured(filter(None, [one.ended_by]))
            yield from (finding(conflict, unit, cure) for unit in members if unit in named)
            if not named and cluster_of(valid[0]) in {None, of.cluster.code(1)}:
                yield finding(conflict, None, cure)


@reckoned
def _outside_clusters(read: Reckoning, season: str, on: date) -> tuple[tuple[str, Inversion], ...]:
    """Return the inversions in the awards and grades of units that are in no cluster, by unit."""
    members = {member.unit for roster in rosters(read, season, on).values() for member in roster}
    units = {
        stream: unit
        for kind in (Award, UnitGrade)
        for stream in read.streams(kind.stream_prefix(season))
        if (unit := kind.part(stream, "unit")) not in members
    }
    histories = read.histories([*units]).items()
    return tuple(
        (units[s], one) for s, history in histories for one in inversions(standing(history))
    )
