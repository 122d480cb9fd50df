"""The notice of a narrow declaration: what a void membership or registration leaves behind."""

from collections.abc import Iterator

from ledger.acts.act import Desk
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.season import Season
from ledger.kernel.events import AnyRecorded, standing, viet_stream
from ledger.projections.directory import memberships
from ledger.rulebook.binding import Binding


def depending(desk: Desk, meant: AnyRecorded) -> tuple[str, ...]:
    """Return in words what still depends on an event: clusters, members, cards and awards."""
    e, code, left = meant.facts, meant.stream.rpartition("/")[2], list[str]()
    if e.registers and Cluster.owns(meant.stream):
        members = dict.fromkeys(b.what for b in desk.state(Cluster, meant.stream).members)
        left += [f"các thành viên {', '.join(members)}"] if members else []
    if e.registers and e.enrols:
        with desk.ledger.reading() as connection:
            clusters = dict.fromkeys(m.cluster for m in memberships(connection, code))
        left += [f"đơn vị là thành viên của {cluster}" for cluster in clusters]
    if e.enrols:
        unit = code if e.registers else e.unit
        left += _scored(desk, unit, Binding(unit, e.from_day, vars(e).get("to_day")))
    return tuple(left)


def _scored(desk: Desk, unit: str, member: Binding[str]) -> Iterator[str]:
    """Yield the unit's cards and awards in the seasons that overlap a membership."""
    journal = desk.ledger.journal
    for season in desk.states_below(Season, Season.stream_prefix()):
        if season.starts_on is None or not member.overlaps(season.starts_on, season.ends_on):
            continue
        streams = [f"{kind}/{season.code(1)}/{unit}" for kind in ("scorecard", "award")]
        for stream, history in journal.histories(streams).items():
            if standing(history):
                yield viet_stream(stream)
