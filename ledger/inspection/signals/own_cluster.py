"""The signal OWN_CLUSTER: the council's secretariat entered events for its own competitors.

The secretariat (standing body) may record events on behalf of others. That is a conflict of
interest in a cluster (a group of competing units) in which it is a unit itself. A signal is a hint
for inspectors.
"""

from collections.abc import Iterator

from ledger.english.phrases import phrase
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.questions.inspecting.corrections import original_entry_key

OWN_CLUSTER = SignalKind(
    "OWN_CLUSTER",
    phrase("Ghi thay ở cụm, khối mà Thường trực cũng dự thi đua"),
    phrase("Việc ghi thay đúng với văn bản được dẫn."),
    rests_on="FACT",
)


def own_cluster_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for such a cluster; strong if an entry changed somebody's points."""
    for unit in (unit for unit in record.units.values() if unit.code in record.council_bodies):
        entries = {event.position: event for event in _entered_for_others(record, unit.code)}
        if not entries:
            continue
        acts = {*map(original_entry_key(entries.values()), entries.values())}
        point_changes = [
            change
            for member in record.units.values()
            for change in member.changes
            if change.position in entries
        ]
        changes = phrase(", trong đó có {count} lần đổi điểm", count=len(point_changes))
        yield OWN_CLUSTER.signal(
            phrase(
                "{unit} là Thường trực Hội đồng, cùng thi đua ở {cluster} và đã ghi thay "
                "{count} việc ở đây{changes}.",
                unit=unit.name,
                cluster=record.name,
                count=len(acts),
                changes=changes if point_changes else "",
            ),
            cluster=record.code,
            units=[unit.code],
            positions=[change.position for change in point_changes] or entries,
            strong=bool(point_changes),
        )


def _entered_for_others(record: ClusterRecord, body: str) -> Iterator[AnyRecorded]:
    """Yield the season's events on a cluster or its members that `body` entered for others."""
    dossier = record.dossier
    codes = {record.code, *(member.unit for member in dossier.members)}
    for stream, events in dossier.streams.items():
        for event in events:
            if not (event.entered_for and event.by.body == body):
                continue
            parts = stream.split("/")  # a season's stream is `kind/season/codes…`
            # A cluster's own stream spans seasons, so an event for its head counts by its date.
            is_of_season = parts[1] == dossier.code or (
                event.represented is Role.HEAD
                and stream == dossier.cluster.stream
                and event.on == dossier.season.clamp_date(event.on)
            )
            if is_of_season and codes & {*parts[2:], event.entered_for, *event.facts.concerns()}:
                yield event
