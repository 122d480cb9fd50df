"""From the one-time address of an empty ledger to its checklist."""

from datetime import date

import pytest
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.identity import Identity
from api.sign_in.sessions import BrowserSessions
from ledger.accounts import local_accounts
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.body import BodyKind
from ledger.kernel.actors import Actor, Role
from ledger.operations.first_start.address import new_address
from ledger.operations.first_start.checklist import checklist
from ledger.questions.organising.accounts import can_identify_by_code
from ledger.questions.organising.directory import bodies_of_kinds, people
from tests.desk.test_ward_journey import FOUNDED
from tests.pages.clerk import Clerk
from tests.pages.conftest import HTML

PASSWORD = "bảy con cò đậu sau vườn nhà"
ME = {"person": "Nguyễn Văn Mẫu", "name": "van.mau", "password": PASSWORD, "again": PASSWORD}
OWN = "/desk/THUONG-TRUC:STANDING_BODY"


@pytest.fixture
def clerk(stand, tmp_path) -> Clerk:
    stand.ledger.today = lambda: date(2026, 12, 26)
    identity = Identity([], BrowserSessions(), data=tmp_path)
    return Clerk(TestClient(create_app(stand.ledger, identity)))


def register_units(clerk: Clerk, ledger) -> None:
    """Register units and a block with neither a code nor a first day typed, and one with a code."""
    clerk.open(OWN, "Đăng ký đơn vị")
    clerk.record({"name": "Trường Hoa Sen"})
    clerk.open(OWN, "Đăng ký đơn vị")
    assert "có thể trùng" in clerk.press("Kiểm tra", {"name": "Trường Hoa Sen"})
    clerk.press("Ghi vào sổ", {"_sure": "1"})
    clerk.open(OWN, "Đăng ký đơn vị")
    clerk.record({"name": "Trường Mai", "code": "TM"})
    step, onward, *_ = clerk.page.main.all("a", class_="button")
    assert step.text == "Nạp danh sách đơn vị"
    assert (onward.text.partition(":")[0], onward.attributes["href"]) == ("Chuẩn bị sổ", "/")
    units = ("unit/TM", "unit/TRUONG-HOA-SEN", "unit/TRUONG-HOA-SEN-2")
    assert ledger.journal.streams("unit/") == units
    paper = {"document.printed": "Quyết định số 16/QĐ-UBND"}
    clerk.open(OWN, "Thành lập cụm")
    clerk.record(paper | {"name": "Khối các trường", "kind": "KHOI"})
    clerk.open(OWN, "Đưa đơn vị vào")
    clerk.record(paper | {"unit": "Trường Mai", "from_day": "01/01/2026"})


def lead_the_block(clerk: Clerk, ledger, admin: Actor) -> None:
    role = ACTIONS["role.grant"].body(body="TM", role="MEMBER", from_day="2026-01-01")
    put(ledger, "role.grant", {"person": admin.person}, role, by=admin)
    clerk.open(OWN, "Phân công cụm trưởng")
    clerk.record(FOUNDED | {"unit": "Trường Mai", "role": "HEAD", "season": "Năm 2026"})


def test_the_one_time_address_leads_to_a_checklist_that_follows_the_ledger(clerk, stand, tmp_path):
    ledger, client = stand.ledger, clerk.client
    earlier, address = new_address(tmp_path), new_address(tmp_path)
    office = {"office": "Phường Mẫu", "kind": "WARD"}
    assert client.get(earlier, headers=HTML).status_code == 404
    assert client.post(earlier, data=office, headers=HTML).status_code == 404

    assert "Sổ này chưa mở" in clerk.open("/")
    clerk.open(address)
    clerk.press("Tiếp tục", office)
    wrong = {**office, "step": "founding", "kept_from": "27/12/2026", "password": "ngắn"}
    refused = client.post(address, data=wrong, headers=HTML)
    assert refused.status_code == 422
    for says in ("Dùng sổ từ ngày: cần một ngày", "Mật khẩu: cần ít nhất", "Họ và tên: nội dung"):
        assert says in refused.text
    assert ledger.journal.head()[0] == 0

    home = clerk.press("Mở sổ", ME)
    assert "Chuẩn bị sổ: còn 7 việc" in home
    assert "Chưa có bản sao lưu nào" in clerk.click("Sao lưu")
    assert not clerk.page.main.all("button")  # the database is not the embedded one
    clerk.open("/")
    assert client.get(address, headers=HTML).status_code == 404
    assert client.post(address, data=wrong, headers=HTML).status_code == 404
    (first,) = people(ledger)
    assert [(r.role, r.from_day) for r in first.roles] == [
        (Role.ADMIN, date(2026, 1, 1)), (Role.STANDING_BODY, date(2026, 1, 1)),
    ]  # fmt: skip
    assert bodies_of_kinds(ledger, [BodyKind.DISTRICT]) == {"UBND-PHUONG-MAU": "UBND phường Mẫu"}
    assert checklist(ledger).council.kept_from == date(2026, 12, 26)
    assert ledger.names("HDTDKT", [first.person])[first.person].name == ME["person"]
    assert local_accounts.check_sign_in(ledger, "van.mau", PASSWORD).person == first.person

    clerk.click("Ghi thể thức văn bản")
    clerk.press("Lưu", {"place": "Mẫu"})
    clerk.open("/", "Mở năm thi đua")
    shipped = clerk.page.main.one("select", name="regulation").all("option")[-1]
    clerk.record({"regulation": shipped.text})
    assert ledger.journal.streams("season/") == ("season/2026",)
    assert "còn 4 việc" in clerk.open("/")
    for line in ("Nạp danh sách đơn vị", "Mời người của các đơn vị"):
        clerk.open("/", line)

    register_units(clerk, ledger)
    home = clerk.open("/")
    assert "Còn thiếu của: Khối các trường." in home
    assert "Chưa mời ai của: Trường Mai." in home

    admin = Actor(person=first.person, body="THUONG-TRUC", role=Role.ADMIN)
    role = ACTIONS["role.grant"].body(body="TM", role="MEMBER", from_day="2026-01-01")
    put(ledger, "role.grant", {"person": "co.mai"}, role, by=admin)
    assert not can_identify_by_code(ledger, "co.mai")
    assert checklist(ledger).missing["people"]
    local_accounts.invite(ledger, "co.mai", by=admin)
    assert "còn 2 việc" in clerk.open("/")
    clerk.open("/", "Nạp bảng tiêu chí")  # also without a role in the block
    lead_the_block(clerk, ledger, admin)
    clerk.open("/", "Nạp bảng tiêu chí")
    assert clerk.named("file")


def test_a_split_makes_the_codes_of_its_new_units_unless_one_is_given(clerk, stand, tmp_path):
    clerk.open(new_address(tmp_path))
    clerk.press("Tiếp tục", {"office": "Phường Mẫu", "kind": "WARD"})
    clerk.press("Mở sổ", ME)
    clerk.open(f"{OWN}/acts/unit.register")
    clerk.record({"name": "Trường Mai"})
    assert "DV-0" not in clerk.open(f"{OWN}/acts/unit.reorganise")
    assert clerk.page.main.one("input", name="new.0.code").attributes["type"] == "hidden"
    clerk.press("Thêm dòng vào Lập mới", {"new.0.name": "Trường Mai A"})
    clerk.press("Thêm dòng vào Chuyển giao", {"new.1.name": "Trường Mai B", "new.1.own_code": "MB"})
    parts = {"to_day": "26/12/2026", "document.printed": "Quyết định số 17/QĐ-UBND"}
    for n, name in enumerate("AB"):
        row = {"predecessor": "Trường Mai", "successor": f"Trường Mai {name}", "part": name}
        parts |= {f"transfers.{n}.{field}": value for field, value in row.items()}
    clerk.record(parts)
    assert stand.ledger.journal.streams("unit/") == (
        "unit/MB",
        "unit/TRUONG-MAI",
        "unit/TRUONG-MAI-A",
    )


@pytest.mark.parametrize(
    ("typed", "first"),
    [
        ({}, "01/01/2025"),
        ({"year": "2026"}, "01/01/2026"),
        ({"kind": "SCHOOL", "year": "2026"}, "01/08/2025"),
    ],
)
def test_in_january_the_first_page_asks_for_the_year_and_proposes_the_last(
    clerk, stand, tmp_path, typed, first
):
    stand.ledger.today = lambda: date(2026, 1, 15)
    clerk.open(new_address(tmp_path))
    clerk.press("Tiếp tục", {"office": "Phường Mẫu", "kind": "WARD"} | typed)
    clerk.press("Mở sổ", ME)
    clerk.click("Mở năm thi đua")
    assert clerk.page.main.one("input", name="starts_on").attributes["value"] == first
