"""The grants and nominations of a season that stand, for the signals about them."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardDecided, AwardNominated
from ledger.aggregates.cluster import Cluster
from ledger.audit.signals.record import SeasonRecord
from ledger.audit.signals.view import SignalFigure
from ledger.kernel.events import AnyRecorded, Recorded, standing
from ledger.questions.organising.rosters import places


class StandingGrant(NamedTuple):
    """A granted award with its decision, and the valid events on the unit's awards."""

    unit: str
    name: str
    cluster: str
    decided: Recorded[AwardDecided]
    history: Sequence[AnyRecorded]

    @property
    def award(self) -> str:
        """The award's name."""
        return self.decided.facts.said.award(self.decided.facts.level)

    def figures(self) -> Iterator[SignalFigure]:
        """Yield the total that the decision went by, if there was one."""
        if (points := self.decided.facts.verdict.points) is not None:
            yield SignalFigure(
                name="Tổng điểm khi quyết định", value=points, position=self.decided.position,
                unit=self.unit,
            )  # fmt: skip


def standing_grants(record: SeasonRecord) -> Iterator[StandingGrant]:
    """Yield the grants to members of the record's clusters, also to those without a self-score."""
    read, year = record.read, record.season
    homes = {
        unit: stream.partition("/")[2]
        for stream, history in read.histories(
            [Cluster.stream_id(c) for c in record.clusters]
        ).items()
        for unit, _ in places(Cluster.folded(stream, history), year, record.on)
    }
    for stream, history in read.histories(
        [Award.stream_id(year.code(1), u) for u in homes]
    ).items():
        award = Award.folded(stream, history)
        granted = {one.position for one in award.decisions.values() if one.stands}
        if not granted:
            continue
        unit, valid = award.code(2), standing(history)
        if scored := record.units.get(unit):
            name, cluster = scored.name, scored.cluster
        else:
            name, cluster = record.name(unit), homes[unit]
        yield from (
            StandingGrant(unit, name, cluster, r, valid) for r in valid if r.position in granted
        )


def nominations(award: Award, history: Sequence[AnyRecorded]) -> list[Recorded[AwardNominated]]:
    """Return the nominations of a unit that stand, from its awards and their stream."""
    last = {r.facts.level: r for r in standing(history) if type(r.facts) is AwardNominated}
    return [r for level, r in last.items() if award.is_nominated(level)]
