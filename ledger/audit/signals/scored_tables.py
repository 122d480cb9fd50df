"""The tables of criteria that the units of a season scored themselves by."""

from collections.abc import Iterator

from ledger.aggregates.criteria import CriteriaSet, Criterion
from ledger.audit.signals.changes import UnitRecord
from ledger.audit.signals.record import SeasonRecord


def scored_tables(record: SeasonRecord) -> Iterator[tuple[list[Criterion], list[UnitRecord]]]:
    """Yield the leaves of each issued version, with its units; these are of one cluster."""
    users: dict[tuple[str, int, str], list[UnitRecord]] = {}
    for unit in record.units.values():
        card = unit.card
        users.setdefault((card.criteria, card.criteria_version, unit.cluster), []).append(unit)
    histories = record.read.histories(sorted({stream for stream, _, _ in users}))
    sets = {stream: CriteriaSet.folded(stream, past).sets for stream, past in histories.items()}
    for (stream, version, _), units in users.items():
        if issued := sets[stream].get(version):
            yield [criterion for criterion in issued.criteria if criterion.type], units
