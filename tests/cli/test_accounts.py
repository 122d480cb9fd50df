"""`thidua person`: an administrator links accounts, sees them and unlinks them; and what the public address is used for."""

import json

import pytest

from ledger.accounts.local_accounts import invited_account
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from tests.api.office import FIRST

ADMIN = ("--as", "p-admin:TT:ADMIN")
ISSUER = "https://danh-tinh.example/realms/so"


@pytest.fixture
def office(web):
    web.ledger.journal.decide(
        RoleBinding,
        "role/p-admin",
        lambda r: r.grant("TT", Role.ADMIN, from_day=FIRST),
        under=Mandate(by=Actor(person="p-quantri", body="TT", role=Role.ADMIN), on=FIRST),
    )
    return web


def test_an_administrator_links_lists_and_unlinks_accounts(office, thidua, monkeypatch):
    account = ("person", "link", "p-donvi", "an@don-vi.example", *ADMIN)
    assert thidua(office, *account)[0] == 2
    monkeypatch.setenv("THIDUA_ISSUER", ISSUER)
    status, said, told = thidua(office, *account)
    assert (status, told) == (0, "")
    assert "Gắn một tài khoản đăng nhập" in said
    status, said, _ = thidua(office, "person", "list", *ADMIN, "--json")
    assert (status, json.loads(said)) == (
        0,
        {"person": "p-donvi", "account": "an@don-vi.example", "identity_issuer": ISSUER},
    )
    assert thidua(office, "person", "unlink", "p-donvi", *ADMIN)[0] == 0
    assert thidua(office, "person", "list", *ADMIN)[1] == "chưa gắn tài khoản nào\n"
    assert thidua(office, "person", "unlink", "p-donvi", *ADMIN)[0] == 1


def test_nobody_else_sees_the_accounts(office, thidua):
    status, said, told = thidua(office, "person", "list", "--as", "p-thuongtruc:TT:STANDING_BODY")
    assert (status, said) == (1, "")
    assert "Quản trị" in told or "quản trị" in told


def test_an_administrator_invites_people_and_gets_what_to_open(office, thidua, monkeypatch):
    monkeypatch.setenv("PORT", "8123")
    status, said, told = thidua(office, "account", "invite", "p-admin", "p-donvi", *ADMIN)
    assert (status, told) == (0, "")
    links = dict(line.split(", đến ", 1) for line in said.splitlines()[:2])
    assert set(links) == {"p-admin", "p-donvi"}
    address, secret = links["p-donvi"].rsplit("/", 1)
    assert address.endswith(": http://127.0.0.1:8123/sign-in/invitations")
    assert invited_account(office.ledger, secret)
    standing = ("--as", "p-thuongtruc:TT:STANDING_BODY")
    assert thidua(office, "account", "invite", "p-donvi", *standing)[0] == 1
    assert invited_account(office.ledger, secret)


def test_the_address_of_a_calendar_begins_with_the_public_one(web, thidua, monkeypatch):
    command = ("calendar-address", "2024", "C1", "--as", "p-thuongtruc:TT:STANDING_BODY")
    monkeypatch.setenv("THIDUA_PUBLIC_URL", "HTTPS://Thidua.Example.vn:443/")
    assert thidua(web, *command)[1].startswith("https://thidua.example.vn/calendars/2024/C1/")
    assert thidua(web, *command, "--at", "https://x.vn/")[1].startswith("https://x.vn/calendars/")


@pytest.mark.parametrize(
    "address", ["thidua.example.vn", "https://x.vn/so", "ftp://x.vn", "https://"]
)
def test_a_public_address_is_an_origin(web, thidua, monkeypatch, address):
    monkeypatch.setenv("THIDUA_PUBLIC_URL", address)
    status, _, told = thidua(web, "events")
    assert (status, told) == (
        2,
        "THIDUA_PUBLIC_URL: cần dạng https://tên-miền, không có đường dẫn\n",
    )
