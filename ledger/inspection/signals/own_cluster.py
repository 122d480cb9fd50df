"""OWN_CLUSTER: the standing body entered others' acts in a cluster in which it competes itself."""

from collections.abc import Iterator

from ledger.english.phrases import phrase
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.actors import Role
from ledger.questions.inspecting.corrected import first_acts

OWN_CLUSTER = SignalKind(
    "OWN_CLUSTER",
    phrase("Ghi thay ở cụm, khối mà Thường trực cũng dự thi đua"),
    phrase("Việc ghi thay đúng với văn bản được dẫn."),
    rests_on="FACT",
)


def own_cluster(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for such a cluster; strong if an entry changed somebody's points."""
    of, within = record.dossier, record.dossier.season.within
    for unit in (unit for unit in record.units.values() if unit.code in record.bodies):
        ours = {record.code, *(member.unit for member in of.members)}
        entered = {
            r.position: r
            for stream, events in of.streams.items()
            for r in events
            if r.entered_for and r.by.body == unit.code
            if stream.split("/")[1] == of.code
            or (r.represented is Role.HEAD and stream == of.cluster.stream and r.on == within(r.on))
            if ours & {*stream.split("/")[2:], r.entered_for, *r.facts.concerns()}
        }
        if not entered:
            continue
        acts = {*map(first_acts(entered.values()), entered.values())}
        moved = [c for one in record.units.values() for c in one.changes if c.position in entered]
        changes = phrase(", trong đó có {count} lần đổi điểm", count=len(moved))
        yield OWN_CLUSTER.seen(
            phrase(
                "{unit} là Thường trực Hội đồng, cùng thi đua ở {cluster} và đã ghi thay "
                "{count} việc ở đây{changes}.",
                unit=unit.name,
                cluster=record.name,
                count=len(acts),
                changes=changes if moved else "",
            ),
            cluster=record.code,
            units=[unit.code],
            positions=[change.position for change in moved] or entered,
            strong=bool(moved),
        )
