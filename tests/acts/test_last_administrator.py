"""The ledger never loses its last administrator, and its owner can appoint a new one."""

from contextlib import closing
from datetime import date
from functools import partial

import pytest
from eventsourcing.persistence import ProgrammingError

from ledger.accounts import local_accounts
from ledger.aggregates.role_binding import AdministratorAppointed, RoleBinding
from ledger.importing.season_files.founding import appoint_administrator
from ledger.journal.journal import Mandate
from ledger.kernel.refusals import LedgerError, NotAllowed, Refused
from ledger.questions.organising.accounts import accounts_of
from tests.acts.conftest import ADMIN, FIRST, PAPER, STANDING, actor, together
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.opening import open_ledger

SECOND = actor("q-20", "PNV", "ADMIN")
ROLE = {"body": "PNV", "role": "ADMIN"}
ACCOUNT = {"identity_issuer": "https://dangnhap.example.vn"}
NOBODY = "không còn người quản trị nào"


def second(office, **days):
    days = {"from_day": FIRST, **days}
    return office.put("role.grant", ADMIN, person=SECOND.person, **ROLE, **days)


@pytest.mark.parametrize("last_day", ["2024-06-30", "2024-12-20", "2030-01-01"])
def test_the_last_administrator_cannot_end_their_role(office, last_day):
    ending = {"person": ADMIN.person, "to_day": last_day, **ROLE}
    assert NOBODY in office.refused(Refused, "role.end", ADMIN, **ending).says


def test_a_successor_must_follow_without_a_gap_and_stay(office):
    second(office, from_day="2025-01-01", to_day="2025-12-31")
    own = {"person": ADMIN.person, **ROLE}
    refused = partial(office.refused, Refused, "role.end", ADMIN, **own)
    assert "từ ngày 31/12/2024" in refused(to_day="2024-12-30").says
    assert "từ ngày 01/01/2026" in refused(to_day="2024-12-31").says
    second(office, from_day="2026-01-01")
    office.put("role.end", ADMIN, to_day="2024-12-31", **own)


def test_no_declaration_of_error_takes_the_last_administrator(office):
    def declare(position, how=office.put):
        return how("event.declare-error", ADMIN, position=position, reason="nhầm")

    refused = partial(office.refused, Refused)
    (granted,) = office.stand.journal.history(f"role/{ADMIN.person}")
    assert NOBODY in declare(granted.position, refused).says
    other = second(office)
    ended = office.put("role.end", ADMIN, person=ADMIN.person, to_day="2024-12-31", **ROLE)
    assert NOBODY in declare(other.position, refused).says
    undone = declare(ended.position)
    declare(other.position)
    assert NOBODY in declare(undone.position, refused).says  # it would bring the ending back


def test_of_two_administrators_who_leave_at_once_one_stays(office):
    second(office)
    leaving = (
        partial(office.put, "role.end", who, person=who.person, to_day="2024-12-31", **ROLE)
        for who in (ADMIN, SECOND)
    )
    assert sum(isinstance(answer, LedgerError) for answer in together(*leaving)) == 1


def test_the_last_administrator_who_can_sign_in_keeps_an_account(office):
    second(office)
    own, named = {"person": ADMIN.person}, {"council": "HD", "person": ADMIN.person}
    office.put("account.link", ADMIN, account="an", **ACCOUNT, **own)
    office.put("person.name", STANDING, name="Lê Mẫu", **named)
    law = {"law": "Luật 91/2025/QH15, Điều 14", "reason": "yêu cầu", "document": PAPER}
    for act, by, given in (
        ("account.unlink", ADMIN, own),
        ("person.erase", STANDING, named | law),
        ("role.end", ADMIN, own | ROLE | {"to_day": "2024-12-31"}),
    ):
        assert "có tài khoản đăng nhập" in office.refused(Refused, act, by, **given).says
    office.put("account.link", ADMIN, person=SECOND.person, account="binh", **ACCOUNT)
    office.put("account.unlink", ADMIN, **own)


def test_the_last_administrator_can_be_invited_again(office):
    for _ in range(2):
        local_accounts.invite(office.stand.ledger, ADMIN.person, by=ADMIN)
    assert len(accounts_of(office.stand.ledger, ADMIN.person)) == 1


def test_a_successor_can_be_invited_again_before_their_first_day(office):
    ledger = office.stand.ledger
    second(office, from_day="2025-01-01")
    local_accounts.invite(ledger, SECOND.person, by=ADMIN)
    office.put("role.end", ADMIN, person=ADMIN.person, to_day="2024-12-31", **ROLE)
    again = local_accounts.invite(ledger, SECOND.person, by=ADMIN)
    assert local_accounts.invited_account(ledger, again.secret)


def test_the_link_of_an_interrupted_invitation_ends_with_the_next(office):
    left = {"identity_issuer": local_accounts.LOCAL, "account": "0" * 32}
    office.put("account.link", ADMIN, person=ADMIN.person, **left)
    local_accounts.invite(office.stand.ledger, ADMIN.person, by=ADMIN)
    (linked,) = accounts_of(office.stand.ledger, ADMIN.person)
    assert linked.subject != left["account"]


def test_the_owner_appoints_an_administrator_and_the_ledger_says_so(office, thidua):  # noqa: F811
    status, said, _ = thidua(office, "role", "appoint-admin", "q-20:PNV", "--reason", "đã nghỉ")
    assert (status, "account invite q-20" in said) == (0, True)
    appointed, granted = office.stand.journal.history("role/q-20")
    assert appointed.facts.words() == "Chủ cơ sở dữ liệu chỉ định người quản trị của PNV"
    assert appointed.facts.reason == "đã nghỉ"
    office.stand.ledger.today = lambda: granted.facts.from_day
    office.put("role.grant", SECOND, person="q-21", from_day=date(2025, 1, 1), **ROLE)


def test_nobody_but_the_owner_appoints_and_only_with_a_reason(office):
    given = {"person": "q-20", "body": "PNV", "reason": "đã nghỉ"}
    with pytest.raises(NotAllowed):
        appoint_administrator(office.stand.ledger, **given)
    with pytest.raises(ProgrammingError, match="owner of the database"):
        office.stand.journal.decide(
            RoleBinding, "role/q-20", lambda _: AdministratorAppointed(body="PNV"),
            under=Mandate(by=SECOND, on=FIRST),
        )  # fmt: skip
    with closing(open_ledger(office.stand.owner, pool=2)) as owner, pytest.raises(Refused) as no:
        appoint_administrator(owner, **given | {"body": "KHONG", "reason": " "})
    assert len(no.value.errors) == 2
