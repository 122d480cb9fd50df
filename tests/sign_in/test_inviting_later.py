"""People who were added without an invitation are found by name, and invited together."""

from ledger.first_start.address import new_address
from tests.pages.conftest import HTML
from tests.sign_in.test_first_start import ME, clerk

__all__ = ["clerk"]

ADMIN = "/desk/THUONG-TRUC:ADMIN"
BY_GIVEN_NAME = ["Vũ Thử Ánh", "Trần Thử Đào", "Lê Thử Hoa", "Bùi Thử Lan"]


def test_one_button_prints_the_slips_of_all_who_were_never_invited(clerk, tmp_path):
    clerk.open(new_address(tmp_path))
    clerk.press("Tiếp tục", {"office": "Phường Mẫu", "kind": "WARD"})
    clerk.press("Mở sổ", ME)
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
