"""A unit such as the Văn phòng holds an office's role without being registered as a body too."""

from ledger.aggregates.body import BodyKind
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.organising.directory import bodies_of_kinds
from tests.acts.conftest import ADMIN, COUNCIL, FIRST, STANDING, A, actor


def nothing_in(month: str) -> dict:
    sent = {"month": month, "sent_on": f"{month}-26", "nil": True}
    return {"season": "2024", "batch": month, **sent}


def test_a_unit_with_the_offices_role_forwards_reprimands_and_can_be_stood_in_for(office):
    office.refused(Refused, "reprimand.forward", STANDING, on_behalf_of=A, **nothing_in("2024-05"))
    office.put("role.grant", ADMIN, person="q-70", body=A, role="OFFICE", from_day=FIRST)
    office.put("reprimand.forward", actor("q-70", A, "OFFICE"), **nothing_in("2024-04"))
    done = office.put("reprimand.forward", STANDING, on_behalf_of=A, **nothing_in("2024-05"))
    assert done.events[0].on_behalf_of == A
    assert [*bodies_of_kinds(office.stand.ledger, [BodyKind.OFFICE])] == ["VP", A]
    assert A not in bodies_of_kinds(office.stand.ledger, [BodyKind.FINANCE])


def test_a_unit_is_the_standing_body_once_the_council_names_it(office):
    clerk, council = actor("q-70", A, "STANDING_BODY"), {"council": "HD"}
    unit = {"code": "MOI", "name": "Trường Mới", "kind": "SCHOOL", "from_day": FIRST}
    office.put("role.grant", ADMIN, person="q-70", body=A, role="STANDING_BODY", from_day=FIRST)
    office.refused(NotAllowed, "unit.register", clerk, **unit)
    office.put("council.end-standing-body", COUNCIL, body="PNV", to_day="2024-06-30", **council)
    office.put("council.name-standing-body", COUNCIL, body=A, from_day="2024-07-01", **council)
    office.refused(NotAllowed, "unit.register", STANDING, **unit)
    office.put("unit.register", clerk, **unit)
    office.put("reprimand.forward", clerk, on_behalf_of="VP", **nothing_in("2024-08"))
