"""Accounts: whoever signs in with one is the person it is linked to, and the journal never names it."""

import json

import psycopg
import pytest

from api.sign_in.tokens import Issuer
from ledger.acts.act import ACTIONS, PRIVATE
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.beside.accounts import all_accounts
from ledger.journal.erasure import reapply_erasures
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.kernel.fields import fields_with
from tests.api.office import AUDIENCE, FIRST
from tests.api.test_identity import ISSUER, KEY, NOW, Fixed, token
from tests.audit.verification.without_log import check_ledger
from tests.opening import KEY as KEY_OF_APP

ADMIN = "p-admin:TT:ADMIN"
ADDRESS = "an@don-vi.example"
EVENTS = "/v1/events"


@pytest.fixture
def office(web):
    """An office with an administrator, whose issuer knows people by their addresses."""
    issuers = web.people.identity.issuers
    web.people.identity.issuers = (
        *issuers,
        Issuer(ISSUER, AUDIENCE, Fixed(KEY), clock=lambda: NOW),
    )
    web.ledger.journal.decide(
        RoleBinding,
        "role/p-admin",
        lambda r: r.grant("TT", Role.ADMIN, from_day=FIRST),
        under=Mandate(by=Actor(person="p-quantri", body="TT", role=Role.ADMIN), on=FIRST),
    )
    yield web
    web.people.identity.issuers = issuers


def link(web, person="p-donvi", account=ADDRESS, acting=ADMIN, issuer=ISSUER):
    told = {"identity_issuer": issuer, "account": account}
    return web.post(f"/v1/persons/{person}/accounts", told, acting)


def unlink(web, person="p-donvi", acting=ADMIN, **told):
    return web.post(f"/v1/persons/{person}/account-unlinkings", told, acting)


def signed_in(web, account=ADDRESS):
    """What somebody is answered who asks for the events with a token of the office's issuer."""
    bearer = {"Authorization": f"Bearer {token(sub=account)}"}
    return web.client.get(EVENTS, headers=bearer)


def rows(web):
    with psycopg.connect(web.stand.owner) as connection:
        return all_accounts(connection)


def test_an_account_is_a_person_only_while_an_administrator_has_it_linked(office):
    refused = signed_in(office)
    assert refused.status_code == 403
    assert "thidua person link" in refused.json()["detail"]
    office.done(link(office))
    assert signed_in(office).status_code == 200
    assert office.people.identity.person(office.ledger, ISSUER, ADDRESS) == "p-donvi"
    assert office.people.identity.person(office.ledger, "https://khac.example", ADDRESS) is None
    office.done(unlink(office))
    assert signed_in(office).status_code == 403
    assert rows(office) == []


@pytest.mark.parametrize("acting", ["p-thuongtruc:TT:STANDING_BODY", "p-donvi:PX03:MEMBER"])
def test_nobody_but_an_administrator_links_accounts(office, acting):
    assert link(office, acting=acting).status_code == 403
    assert unlink(office, acting=acting).status_code == 403


@pytest.mark.parametrize("code", ["p-thanhtra", "p-admin"])
def test_a_subject_that_equals_a_persons_code_is_nobody_until_it_is_linked(office, code):
    refused = signed_in(office, code)
    assert refused.status_code == 403
    assert "thidua person link" in refused.json()["detail"]
    assert office.get(EVENTS, code).status_code == 200  # the data directory's key names a person
    office.done(link(office, code, code))
    assert signed_in(office, code).status_code == 200


def test_no_event_command_or_refusal_holds_the_account(office):
    office.done(link(office))
    again = link(office, "p-truong")
    assert again.status_code == 422
    assert "p-donvi" in again.json()["detail"]
    assert ADDRESS not in again.text
    office.done(unlink(office, account=ADDRESS))
    told = [e.model_dump(mode="json") for e in office.stand.journal.history("account/p-donvi")]
    assert [e["by"]["person"] for e in told] == ["p-admin"] * 2
    with psycopg.connect(office.stand.owner) as connection:
        stored = connection.execute(
            "select string_agg(encode(state, 'escape'), '') from ledger.events"
        ).fetchone()
    for text in (json.dumps(told), str(stored)):
        assert ADDRESS not in text
        assert ISSUER not in text


@pytest.mark.parametrize("name", ["account.link", "account.unlink"])
def test_an_account_makes_no_fingerprint_of_its_command(name):
    private = {"identity_issuer", "account"}
    assert {*fields_with(ACTIONS[name].body, PRIVATE)} == private


def test_a_row_that_no_event_linked_proves_nothing(office):
    office.done(link(office))
    with psycopg.connect(office.stand.owner) as connection:
        connection.execute("update ledger.accounts set person = 'p-thanhtra'")
    assert signed_in(office).status_code == 403
    with psycopg.connect(office.stand.owner) as connection:
        connection.execute("update ledger.accounts set person = 'p-donvi', subject = 'ke-gian'")
    assert signed_in(office, "ke-gian").status_code == 403
    found = check_ledger(office.stand.owner, [KEY_OF_APP.verifier])
    assert [(f.check, f.where) for f in found] == [("accounts", "người mang mã p-donvi")]
    assert (
        reapply_erasures(office.stand.owner).accounts == 0
    )  # it may be evidence, and opens nothing
    with psycopg.connect(office.stand.owner) as connection:
        connection.execute("delete from ledger.accounts")


def test_a_persons_erasure_takes_their_accounts_and_a_restored_one_goes_again(office):
    person = "/v1/councils/HD/persons/p-donvi"
    standing = "p-thuongtruc:TT:STANDING_BODY"
    office.done(office.post(f"{person}/names", {"name": "Nguyễn Văn Mẫu"}, standing))
    office.done(link(office))
    office.done(link(office, account="7f6c1e34", issuer="https://khac.example"))
    before = rows(office)
    told = {
        "law": "Luật số 91/2025/QH15",
        "reason": "theo đề nghị",
        "document": {"printed": "9/QĐ"},
    }
    erased = office.done(office.post(f"{person}/erasures", told, standing)).json()
    assert [e["topic"] for e in erased["events"]] == [
        "name-register.name-erased.v1",
        "account.unlinked.v1",
        "account.unlinked.v1",
    ]
    assert rows(office) == []
    with psycopg.connect(office.stand.owner) as connection:
        connection.cursor().executemany(
            "insert into ledger.accounts (issuer, subject, person, salt) values (%s, %s, %s, %s)",
            before,
        )
    assert signed_in(office).status_code == 403
    assert reapply_erasures(office.stand.owner).accounts == 2
    assert rows(office) == []


def test_only_what_is_linked_is_unlinked(office):
    office.done(link(office))
    assert unlink(office, account="khac").status_code == 422
    assert unlink(office, "p-truong").status_code == 422
    assert link(office, "p-khong-co", "khac").status_code == 422
    assert signed_in(office).status_code == 200


def test_nobody_is_known_while_the_database_is_away_and_open_paths_are_served(office, monkeypatch):
    def away():
        raise psycopg.OperationalError("away")

    monkeypatch.setattr(office.ledger._recorder.datastore.pool, "getconn", away)
    assert signed_in(office).status_code == 503
    bearer = {"Authorization": f"Bearer {token()}"}
    assert office.client.get("/healthz", headers=bearer).status_code == 200
    assert office.client.get("/", headers=bearer).status_code == 503
