"""Find what depends on a membership or a registration that is declared an error."""

from collections.abc import Iterator

from ledger.acts.act import Desk
from ledger.aggregates.cluster import Cluster, ClusterEstablished, MemberAdmitted
from ledger.aggregates.season import Season
from ledger.aggregates.unit import UnitRegistered
from ledger.kernel.events import AnyRecorded, standing, viet_stream
from ledger.projections.directory import memberships
from ledger.rulebook.binding import Binding


def depending(desk: Desk, meant: AnyRecorded) -> tuple[str, ...]:
    """Return in words what still depends on an event: clusters, members, cards and awards."""
    code = meant.stream.rpartition("/")[2]
    match meant.facts:
        case MemberAdmitted() as e:
            return tuple(_scored(desk, e.unit, Binding(e.unit, e.from_day, e.to_day)))
        case UnitRegistered() as e:
            with desk.ledger.reading() as connection:
                clusters = dict.fromkeys(m.cluster for m in memberships(connection, code))
            of = [f"đơn vị là thành viên của {cluster}" for cluster in clusters]
            return (*of, *_scored(desk, code, Binding(code, e.from_day)))
        case ClusterEstablished():
            members = dict.fromkeys(b.what for b in desk.state(Cluster, meant.stream).members)
            return (f"các thành viên {', '.join(members)}",) if members else ()
        case _:
            return ()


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
