"""Whoever knew a password may have issued an acting pass, so a new password ends the passes."""

import pytest

from ledger.accounts import local_accounts
from ledger.accounts.passes.secret import issue_acting
from ledger.kernel.actors import Actor, Role
from tests.pages.conftest import begin_session
from tests.pages.reading import Read
from tests.sign_in.conftest import ADMIN

UNIT = Actor(person="p-donvi", body="PX03", role=Role.MEMBER)
OLD, NEW = "con mèo trèo cây cau 17", "hỏi thăm chú chuột đi đâu 29"
CHANGE = {"now": OLD, "password": NEW, "again": NEW}


@pytest.fixture
def browser(ledger, browser_of):
    secret = local_accounts.invite(ledger, UNIT.person, by=ADMIN).secret
    local_accounts.accept(ledger, secret, name="van.an", password=OLD, again=OLD)
    begin_session(opened := browser_of(), UNIT.person)
    return opened


def works(office, issued):
    answer = office.client.get("/v1/events/1", headers={"Authorization": f"Bearer {issued.secret}"})
    return {200: True, 401: False}[answer.status_code]


def ticks(response):
    boxes = Read(response).main.all("input", name="keep")
    return {int(box.attributes["value"]): "checked" in box.attributes for box in boxes}


def test_a_change_of_password_lists_the_passes_and_ends_those_not_kept(office, ledger, browser):
    kept, ended = (issue_acting(ledger, name, by=UNIT) for name in ("Kế toán", "Lạ"))
    head = Actor(person="p-truong", body="PX01", role=Role.MEMBER)
    of_another = issue_acting(ledger, "Khác", by=head)
    assert ticks(browser.get("/account")) == {1: False, 2: False}
    never_listed = issue_acting(ledger, "Cấp sau", by=UNIT)
    changed = browser.post("/account/password", data=CHANGE | {"keep": "1"})
    assert "đã bị thu hồi" in changed.text
    passes = kept, ended, of_another, never_listed
    assert [works(office, issued) for issued in passes] == [True, False, True, False]


def test_a_refused_change_ends_no_pass_and_keeps_the_ticks(office, ledger, browser):
    passes = [issue_acting(ledger, name, by=UNIT) for name in ("Kế toán", "Lạ")]
    refused = browser.post("/account/password", data=CHANGE | {"now": "sai", "keep": "1"})
    assert (refused.status_code, ticks(refused)) == (422, {1: True, 2: False})
    assert all(works(office, issued) for issued in passes)


def test_a_password_that_is_reset_by_invitation_ends_passes_and_sessions(office, ledger, browser):
    issued = issue_acting(ledger, "Kế toán", by=UNIT)
    local_accounts.invite(ledger, UNIT.person, by=ADMIN)
    assert not works(office, issued)
    assert browser.get("/acting-passes").status_code == 401
