"""Demo data for January to November 2024: organisations, roles, reprimands and party ratings.

`@on(day)` registers a function as the demo's step for that day. `seeder.put(command, path, actor,
...)` runs a command. The "files" are generated import files that describe the season.
"""

from collections.abc import Callable
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.reprimand import ReprimandDocument
from ledger.demo.persons import ADMIN, CLERK, OFFICE_PERSONS, OFFICER, OFFICES, PARTY, UNIT_PERSONS
from ledger.demo.places import ALL_CLUSTERS, CLUSTERS, SEASON, UNIT_NAMES, Member
from ledger.demo.season_files import write
from ledger.demo.steps import Decision, DemoSeeder, on, paper
from ledger.importing.season_files import season_load
from ledger.kernel.actors import Actor

# January: offices, files, persons, party organisations


@on("2024-01-03")
def offices(seeder: DemoSeeder) -> None:
    """Register the offices, and grant their persons' roles, the standing body's first."""
    admin = ADMIN.actor()
    _grant(seeder, admin, CLERK.id, CLERK.acting_as)
    for office in OFFICES:
        seeder.put(
            "body.register",
            "",
            CLERK.actor(),
            code=office.code,
            name=office.name,
            kind=office.kind,
            from_day=seeder.on,
        )
    for person in OFFICE_PERSONS:
        if person is not CLERK:
            _grant(seeder, admin, person.id, person.acting_as)


@on("2024-01-05")
def files(seeder: DemoSeeder) -> None:
    """Load the files as they are in January, without self-scores."""
    _load(seeder, self_scores=False)


@on("2024-01-08")
def persons(seeder: DemoSeeder) -> None:
    """Grant each unit's person the member role, also those of Heads and Deputies."""
    for person in UNIT_PERSONS.values():
        _grant(seeder, ADMIN.actor(), person.id, person.acting_as[-1:])


@on("2024-01-10")
def organisations(seeder: DemoSeeder) -> None:
    """Register every unit's own party organisation."""
    decisions: list[Decision] = []
    for member in (m for cluster in ALL_CLUSTERS for m in cluster.members):
        stream = PartyOrganisation.stream_id(party_organisation_code(member.code))
        decisions += [
            (PartyOrganisation, stream, _registration(seeder, member)),
            (PartyOrganisation, stream, _covering(seeder, member)),
        ]
    seeder.put_together("party-organisation.register", PARTY.actor(), decisions)


def party_organisation_code(unit: str) -> str:
    """Return the code of a unit's own party organisation."""
    return f"TCD-{unit}"


def _registration(seeder: DemoSeeder, member: Member) -> Callable[[PartyOrganisation], Any]:
    return lambda o: o.register(f"Tổ chức đảng {member.name}", managed_by="QU", from_day=seeder.on)


def _covering(seeder: DemoSeeder, member: Member) -> Callable[[PartyOrganisation], Any]:
    return lambda o: o.cover(member.code, from_day=seeder.on)


def _grant(seeder: DemoSeeder, admin: Actor, person: str, acting_as: tuple[str, ...]) -> None:
    for acting in acting_as:
        body, role = acting.split(":")
        seeder.put("role.grant", person, admin, body=body, role=role, from_day=seeder.on)


def _load(seeder: DemoSeeder, *, self_scores: bool) -> None:
    with TemporaryDirectory() as directory:
        files = write(Path(directory), self_scores=self_scores)
        season_load(
            seeder.ledger, files, by=CLERK.actor(), on=seeder.on, command=seeder.next_command_id()
        )


# The months: reprimands and reminders; September's batch is missing


def _batch(month: int) -> Callable[[DemoSeeder], None]:
    def forward(seeder: DemoSeeder) -> None:
        papers = REPRIMANDS_BY_MONTH.get(month, ())
        seeder.put(
            "reprimand.forward",
            f"{SEASON}/{SEASON}-{month:02d}",
            OFFICER.actor(),
            month=f"{SEASON}-{month:02d}",
            nil=not papers,
            documents=papers,
        )

    return forward


def _reprimand(code: str, kind: str, day: str, *units: str) -> ReprimandDocument:
    subject = {"PHE_BINH": "phê bình", "NHAC_NHO": "nhắc nhở"}[kind]
    citation = (
        f"Văn bản số {code}/UBND-VP {subject} {', '.join(UNIT_NAMES[unit] for unit in units)}"
    )
    document = paper(
        citation, number=code, symbol="UBND-VP", issuer="UBND quận Mẫu", date=day, subject=subject
    )
    return ReprimandDocument(code=code, document=document, kind=kind, units=units)  # type: ignore[arg-type]


REPRIMANDS_BY_MONTH = {
    6: (_reprimand("205", "NHAC_NHO", "2024-06-11", "PM05", "TH03"),),
    11: (_reprimand("412", "PHE_BINH", "2024-11-12", "PA"),),
    12: (_reprimand("436", "PHE_BINH", "2024-11-28", "PM03"),),
}
for _month in (1, 2, 3, 4, 5, 6, 7, 8, 10, 11, 12):
    on(f"2024-{_month:02d}-22")(_batch(_month))


# Year's end: ratings, self-scores, the review


@on("2024-11-28")
def ratings(seeder: DemoSeeder) -> None:
    """Record the ratings of the five clusters' party organisations (C.4)."""
    for member in (m for cluster in CLUSTERS for m in cluster.members):
        if member.rating:
            seeder.put(
                "party-rating.record",
                f"{SEASON}/{party_organisation_code(member.code)}",
                PARTY.actor(),
                level=member.rating,
                status="OFFICIAL",
                rated_by="Quận ủy Mẫu",
                rated_by_body="QU",
                as_of="2024-11-28",
                document=paper("Thông báo mẫu số 88-TB/QU ngày 28/11/2024"),
            )


@on("2024-12-05")
def self_scores(seeder: DemoSeeder) -> None:
    """Load the files again, now with the self-scores of the five clusters."""
    _load(seeder, self_scores=True)
