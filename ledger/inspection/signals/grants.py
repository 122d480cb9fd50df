"""List a cluster's valid grants (awards given) and nominations, as input for signals.

A signal is a pattern in the data that an inspector should check, and its "stake" is what it puts
in question, here an award. "Standing" means still in force, and a "level" is an award's code.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ledger.aggregates.award import AwardDecided, AwardNominated
from ledger.aggregates.award.wording import SHIPPED_WORDING, Wording
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import rank_of
from ledger.inspection.signals.view import SignalFigure, Stake
from ledger.kernel.events import AnyRecorded, Recorded
from ledger.rulebook.regulation import Regulation


class StandingGrant(NamedTuple):
    """A granted award with its decision, and the valid events on the unit's awards."""

    unit: str
    name: str
    cluster: str
    decision: Recorded[AwardDecided]
    history: Sequence[AnyRecorded]

    @property
    def award(self) -> str:
        """The award's name."""
        return award_as_recorded(self.decision.facts.display_names, self.decision.facts.level)

    def stake(self, rules: Regulation) -> Stake:
        """Return the stake of a signal on the grant itself."""
        says = phrase("Đã tặng {award}", award=self.award)
        return Stake("AWARD", says, rank=rank_of(rules, self.decision.facts.level))

    def figures(self) -> Iterator[SignalFigure]:
        """Yield the total on which the decision was based, if there was one."""
        if (points := self.decision.facts.verdict.points) is not None:
            yield SignalFigure(
                name="Tổng điểm khi quyết định", value=points, position=self.decision.position,
                unit=self.unit,
            )  # fmt: skip


def award_as_recorded(names: Wording, code: str) -> str:
    """Return an award's name as recorded in an event; only built-in names are translated."""
    return phrase(names.award(code)) if names is SHIPPED_WORDING else names.award(code)


def nomination_stake(rules: Regulation, level: str, award: str) -> Stake:
    """Return the stake of a signal on a nomination for the award of that name."""
    says = phrase("Được suy tôn {award}", award=award)
    return Stake("AWARD", says, rank=rank_of(rules, level))


def standing_grants(record: ClusterRecord) -> Iterator[StandingGrant]:
    """Yield the grants to a cluster's members, also to those without a self-score."""
    for unit in record.members:
        award = record.result.units[unit].award
        positions = {
            decision.position for decision in award.decisions.values() if decision.is_in_force
        }
        for event in (r for r in award.past if r.position in positions):
            yield StandingGrant(unit, record.names[unit], record.code, event, award.past)


def nominations(record: ClusterRecord) -> Iterator[tuple[Recorded[AwardNominated], UnitRecord]]:
    """Yield the nominations that stand, each with its unit; not of units that left."""
    for unit in (unit for unit in record.units.values() if not unit.has_left):
        award = record.result.units[unit.code].award
        last = {r.facts.level: r for r in award.past if type(r.facts) is AwardNominated}
        yield from ((r, unit) for level, r in last.items() if award.is_nominated(level))
