"""A unit such as the Văn phòng holds an office's role without being registered as a body too."""

from ledger.aggregates.body import BodyKind
from ledger.questions.directory import bodies_of_kinds
from ledger.refusals import Refused
from tests.acts.conftest import ADMIN, FIRST, STANDING, A, actor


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
