"""The awards of a season that are granted and not cancelled, for the signals about them."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardDecided
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.unit import Unit
from ledger.audit.signals.record import SeasonRecord
from ledger.audit.signals.view import SignalFigure
from ledger.kernel.events import AnyRecorded, Recorded, standing
from ledger.questions.scoring.standings import places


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
            ((of_unit, past),) = read.histories([Unit.stream_id(unit)]).items()
            name, cluster = Unit.folded(of_unit, past).names.on(year.within(record.on)), homes[unit]
        yield from (
            StandingGrant(unit, name, cluster, r, valid) for r in valid if r.position in granted
        )
