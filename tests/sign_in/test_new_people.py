"""New people on an office's ledger: invited later and together, and led to their first work."""

from ledger.accounts import sessions
from ledger.operations.first_start.address import new_address
from tests.importing.enrolment.test_enrolling import code_of
from tests.pages.conftest import HTML
from tests.sign_in.test_first_start import ME, OWN, clerk

__all__ = ["clerk"]

ADMIN = "/desk/THUONG-TRUC:ADMIN"
BY_GIVEN_NAME = ["Vũ Thử Ánh", "Trần Thử Đào", "Lê Thử Hoa", "Bùi Thử Lan"]


def found(clerk, data) -> None:
    clerk.open(new_address(data))
    clerk.press("Tiếp tục", {"office": "Phường Mẫu", "kind": "WARD"})
    clerk.press("Mở sổ", ME)


def test_one_button_prints_the_slips_of_all_who_were_never_invited(clerk, tmp_path):
    found(clerk, tmp_path)
    typed = {"from_day": "26/12/2026", "way": "none"}
    for n, name in enumerate(sorted(BY_GIVEN_NAME)):
        typed |= {f"{n}.name": name, f"{n}.role": "STANDING_BODY", f"{n}.body": "THUONG-TRUC"}
    assert (
        "Đã thêm, chưa mời" in clerk.client.post(f"{ADMIN}/people", data=typed, headers=HTML).text
    )

    accounts = clerk.open(f"{ADMIN}/people", "Tài khoản đăng nhập")
    assert "Thường trực Hội đồng TĐKT, Thường trực" not in accounts
    clerk.press("In phiếu mời mới")
    slips = [section.one("h2").text for section in clerk.page.main.all("section")]
    assert slips == [f"Lời mời cho {name}" for name in BY_GIVEN_NAME]


def test_an_invited_head_is_led_to_the_missing_criteria(clerk, stand, tmp_path):
    found(clerk, tmp_path)
    clerk.open("/", "Mở năm thi đua")
    clerk.record(
        {"regulation": clerk.page.main.one("select", name="regulation").all("option")[-1].text}
    )
    rows = (
        f"Tên đơn vị;Khối;Trưởng, phó;Người liên hệ\nTrường Sen;Khối Một;Trưởng;{BY_GIVEN_NAME[0]}"
    )
    files = {"file": ("danh sách.csv", rows.encode())}
    sent = clerk.client.post(f"{OWN}/unit-list", files=files, headers=HTML, follow_redirects=False)
    clerk.open(sent.headers["location"])
    clerk.press("Ghi vào sổ")
    clerk.client.cookies.clear()
    head = sessions.begin(stand.ledger, code_of(stand.ledger, BY_GIVEN_NAME[0]))
    clerk.client.cookies.set("thidua-session", head)

    assert clerk.open("/", "Đưa bộ tiêu chí vào sổ").startswith("Bộ tiêu chí")
    upload = clerk.click("Nạp từ bảng tính")
    assert ("Khối Một" in upload, "NHOM" in upload) == (True, False)
