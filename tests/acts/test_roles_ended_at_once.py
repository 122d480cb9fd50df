"""A role that is ended without a last day is lost at once; what was done in it stays."""

import pytest
from starlette.testclient import TestClient

from ledger.accounts.passes.secret import issue_acting
from ledger.acts.correcting.replaying import PastJournal, reproduce
from ledger.kernel.refusals import NotAllowed, Refused
from tests.acts.conftest import ADMIN, FIRST, STANDING, actor
from tests.pages.conftest import application

CLERK = actor("moi", "PNV", "STANDING_BODY")


def register(office, by, code, on=None):
    return office.put("unit.register", by, on, code=code, name=f"Phường {code}", from_day=FIRST)


@pytest.mark.parametrize("is_new", [True, False])
def test_its_holder_and_their_pass_lose_it_and_their_events_stay(office, is_new):
    ledger = office.stand.ledger
    role = CLERK.model_dump() | {"from_day": ledger.today() if is_new else FIRST}
    office.put("role.grant", ADMIN, **role)
    secret = issue_acting(ledger, "báo cáo", by=CLERK).secret
    program = TestClient(application(ledger), headers={"Authorization": f"Bearer {secret}"})
    [earlier] = register(office, CLERK, "M1").events
    assert program.get("/v1/events/1").status_code == 200

    [ended] = office.put("role.end", ADMIN, **CLERK.model_dump()).events
    with pytest.raises(NotAllowed):
        register(office, CLERK, "M2")
    assert program.get("/v1/events/1").status_code == 401
    assert "ngay trong ngày" in ended.facts.words()
    for event in (earlier, ended):
        (past := PastJournal(ledger)).go_to(event)
        assert [again.facts for again in reproduce(event, past)[1]] == [event.facts]
    office.stand.check()

    office.put("role.grant", ADMIN, **role | {"from_day": ledger.today()})
    register(office, CLERK, "M2")
    assert program.get("/v1/events/1").status_code == 401


def test_another_role_there_does_not_let_its_holder_backdate_acts_in_it(office):
    office.put("role.grant", ADMIN, from_day=FIRST, **STANDING.model_dump() | {"role": "ADMIN"})
    office.put("role.end", ADMIN, **STANDING.model_dump())
    with pytest.raises(NotAllowed, match="đã kết thúc"):
        register(office, STANDING, "M1", FIRST)


def test_a_role_whose_last_day_is_today_can_still_be_ended_at_once(office):
    office.put("role.end", ADMIN, to_day=office.stand.ledger.today(), **STANDING.model_dump())
    office.put("role.end", ADMIN, **STANDING.model_dump())
    office.refused(Refused, "role.end", ADMIN, **STANDING.model_dump())


def test_the_last_administrator_cannot_be_ended_at_once(office):
    refusal = office.refused(Refused, "role.end", ADMIN, **ADMIN.model_dump())
    assert "không còn người quản trị" in refusal.says
