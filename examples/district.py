"""An invented district in a throw-away ledger: two wards in a cluster, a season and criteria."""

import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date

from ledger.public import Actor, Role, Settings, open_ledger, put, temporary_ledger

ADMIN = Actor(person="admin", body="PNV", role=Role.ADMIN)
CLERK = Actor(person="clerk", body="PNV", role=Role.STANDING_BODY)
WARD = Actor(person="ward", body="PA", role=Role.MEMBER)
HEAD = Actor(person="head", body="PB", role=Role.HEAD)
OFFICE = Actor(person="office", body="VP", role=Role.OFFICE)
PARTY = Actor(person="party", body="BTC", role=Role.PARTY_ORG_COMMITTEE)
COUNCIL = Actor(person="council", body="HD", role=Role.COUNCIL)
CITY = Actor(person="city", body="TP", role=Role.CITY)

FIRST = date(2024, 1, 1)
# The regulation ha-dong-2024 asks for 1000 points in all.
CRITERIA = [
    {"code": "I", "name": "Public services", "max": "600", "type": "graded", "scored_by": "SELF"},
    {"code": "II", "name": "Reporting", "max": "400", "type": "graded", "scored_by": "SELF"},
]


@contextmanager
def district() -> Iterator[Settings]:
    """Yield the settings of a ledger in which scoring can begin."""
    signal.signal(signal.SIGINT, lambda *_: sys.exit("\nStopped."))
    with temporary_ledger(ADMIN, council=COUNCIL.body, from_day=FIRST) as settings:
        with open_ledger(settings, write=True) as ledger:

            def act(by: Actor, name: str, path: dict[str, str], /, **body: object) -> None:
                put(ledger, name, path, {"on": FIRST, **body}, by=by)

            def grant(who: Actor, role: Role) -> None:
                person = {"person": who.person}
                act(ADMIN, "role.grant", person, body=who.body, role=role, from_day=FIRST)

            grant(CLERK, CLERK.role)
            grant(COUNCIL, COUNCIL.role)
            for who, name in (OFFICE, "Văn phòng"), (PARTY, "Ban Tổ chức"), (CITY, "Thành phố"):
                act(CLERK, "body.register", {}, code=who.body, name=name, kind=who.role,
                    from_day=FIRST)  # fmt: skip
                grant(who, who.role)
            act(CLERK, "body.register", {}, code="QU", name="Quận ủy", kind="PARTY_COMMITTEE",
                from_day=FIRST)  # fmt: skip

            cluster, paper = {"cluster": "C1"}, {"printed": "Decision 1"}
            act(CITY, "cluster.establish", {}, code="C1", name="Cụm 1", kind="CUM", council="HD",
                from_day=FIRST, document=paper)  # fmt: skip
            for who, name in (WARD, "Phường A"), (HEAD, "Phường B"):
                act(CLERK, "unit.register", {}, code=who.body, name=name, from_day=FIRST)
                act(CITY, "cluster.admit", cluster, unit=who.body, from_day=FIRST, document=paper)
                grant(who, Role.MEMBER)
            act(PARTY, "party-organisation.register", {}, code="DB-PA", name="Đảng bộ phường A",
                managed_by="QU", from_day=FIRST)  # fmt: skip
            act(PARTY, "party-organisation.cover", {"organisation": "DB-PA"}, unit="PA",
                from_day=FIRST)  # fmt: skip

            act(CLERK, "season.open", {}, code="2024", name="Năm 2024", kind="CALENDAR",
                council="HD", starts_on=FIRST, ends_on="2024-12-31",
                regulation="ha-dong-2024")  # fmt: skip
            act(COUNCIL, "cluster.assign-leadership", cluster, unit="PB", role="HEAD",
                season="2024", from_day=FIRST)  # fmt: skip
            act(HEAD, "criteria.issue", {"season": "2024", **cluster, "group": "CHUNG"},
                criteria=CRITERIA, bonus_inside=True, document=paper)  # fmt: skip
        yield settings
