"""Somebody whom the ledger knows keeps one account and their address, whatever a list calls them."""

from datetime import date

from starlette.testclient import TestClient

from ledger.accounts import local_accounts
from ledger.kernel.actors import Role
from ledger.operations.first_start.office_founding import found_office
from ledger.operations.first_start.usual_bodies import OFFICE_KINDS, proposed_names
from ledger.questions.organising.directory import roles_of
from ledger.questions.organising.officials import official_names
from tests.importing.enrolment.test_enrolling import (
    ADMIN,
    LIST,
    PASSWORD,
    TODAY,
    actor,
    code_of,
    ledger,
    seated,
    send,
)
from tests.pages.clerk import Clerk
from tests.pages.conftest import HTML

__all__ = ["ledger"]


def test_the_first_person_keeps_the_address_given_on_the_first_page(stand):
    stand.ledger.today, kind = lambda: date(2026, 12, 26), OFFICE_KINDS["COMMUNE"]
    typed = {"from_day": "1/1/2026", "kept_from": "1/1/2026", "person": "Lê Thị Mẫu", "name": "mau"}
    typed |= {"password": PASSWORD, "again": PASSWORD, "email": "mau@xa.example"}
    person = found_office(stand.ledger, kind, typed | proposed_names("xã Mẫu", kind))
    assert local_accounts.emails(stand.ledger) == {person: "mau@xa.example"}


def test_a_later_list_asks_who_is_meant_and_says_who_stays(ledger):
    clerk = seated(ledger)
    shown = send(clerk, LIST.replace("Cơ quan;Trưởng", "Cơ quan;"))
    assert "Khối Cơ quan chưa có khối trưởng" in shown
    assert "Khối Trường học chưa có" not in shown
    clerk.press("Ghi vào sổ")
    mau, thu = code_of(ledger, "Lê Thị Mẫu"), code_of(ledger, "Trần Văn Thử")

    later = "Trường Đào;Khối Trường học;;Đ/c Trần Văn Thư;;\n"
    assert "là Trần Văn Thử, Trường Mai" in send(clerk, later)
    [question] = {n for n in clerk.named("") if n.startswith("chon-")}
    clerk.press("Trả lời", {question: thu})
    clerk.press("Ghi vào sổ")
    assert roles_of(ledger, thu).holds("TRUONG-DAO", Role.MEMBER, TODAY)
    assert official_names(ledger).keys() == {mau, thu}

    later = "Trường Sen;Khối Trường học;;Phạm Kế Nhiệm;mau@sen.example;\n"
    assert "là Lê Thị Mẫu, Trường Sen" in send(clerk, later)
    [question] = {n for n in clerk.named("") if n.startswith("chon-")}
    shown = clerk.press("Trả lời", {question: "khong"})
    assert "Người mới: Phạm Kế Nhiệm" in shown
    assert "Lê Thị Mẫu không có trong tệp, vẫn giữ vai trò ở Trường Sen" in shown

    row = {
        "0.name": "Le Thi Mau",
        "0.role": "STANDING_BODY",
        "0.body": "VH",
        "from_day": "1/1/2026",
    }
    asked = clerk.client.post(f"{ADMIN}/people", data=row | {"0.same": thu}, headers=HTML)
    assert (asked.status_code, "là Lê Thị Mẫu, Trường Sen" in asked.text) == (422, True)
    clerk.client.post(f"{ADMIN}/people", data=row | {"0.same": mau}, headers=HTML)
    assert roles_of(ledger, mau).holds("VH", Role.STANDING_BODY, TODAY)
    assert official_names(ledger).keys() == {mau, thu}

    again = local_accounts.invite(ledger, mau, by=actor(Role.ADMIN))
    assert local_accounts.emails(ledger) == {mau: "mau@sen.example"}
    assert "Lời mời này của Lê Thị Mẫu" in Clerk(TestClient(clerk.client.app)).open(again.path)
