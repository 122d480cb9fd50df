"""Demo: scorecards and meetings (phiếu và cuộc họp) that all clusters handle in the same way."""

from collections.abc import Callable, Iterator
from typing import Any

from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.scorecard import Addressee, Scorecard
from ledger.demo.persons import as_leader
from ledger.demo.places import COUNCIL, SEASON, DemoCluster, Member
from ledger.demo.steps import Decision, DemoSeeder, paper
from ledger.kernel.actors import Actor

LOWERED_LATE = ("PM01", "PM02", "PM03")
"""Three wards that the council lowers late: before an award, after one, and for a reprimand."""
_CODES = {
    MeetingKind.PREPARATORY: "TRU-BI",
    MeetingKind.SIGNING: "GIAO-UOC",
    MeetingKind.MIDYEAR: "SO-KET",
    MeetingKind.YEAREND: "TONG-KET",
}


def hold_meeting(
    seeder: DemoSeeder, cluster: DemoCluster, kind: MeetingKind, away: str | None = None
) -> str:
    """Record a cluster's meeting with all members present except `away`; return its code."""
    code = f"{cluster.code}-{_CODES[kind]}"
    seeder.put(
        "meeting.hold",
        f"{seeder.season}/{code}",
        as_leader(cluster.head),
        kind=kind,
        cluster=cluster.code,
        chair=cluster.head,
        present=[m.code for m in cluster.members if m.code != away],
        standing_body_present=True,
        minutes=paper(f"Biên bản {kind.viet} của {cluster.name}"),
    )
    return code


def addressees(cluster: DemoCluster) -> list[Addressee]:
    """Return to whom a cluster sends its results: every member, and the council."""
    units = [Addressee(kind="UNIT", code=member.code) for member in cluster.members]
    return [*units, Addressee(kind="COUNCIL", code=COUNCIL)]


def card_stream(unit: str, season: str = SEASON) -> str:
    """Return the stream of a unit's card."""
    return Scorecard.stream_id(season, unit)


def apply_to_cards(
    seeder: DemoSeeder,
    name: str,
    cluster: DemoCluster,
    actor: Actor,
    decisions: Callable[[DemoCluster, Member], Iterator[Callable[[Scorecard], Any]]],
) -> None:
    """Apply decisions to every scorecard of a cluster in one transaction."""
    steps: list[Decision] = [
        (Scorecard, card_stream(member.code, seeder.season), decision)
        for member in cluster.members
        for decision in decisions(cluster, member)
    ]
    seeder.put_together(name, actor, steps, season=seeder.season, cluster=cluster.code)
