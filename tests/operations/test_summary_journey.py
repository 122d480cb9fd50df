"""From the first page of a new ledger: a summary's faults, then a unit's explanation."""

from datetime import date

import pytest

from tests.importing.summary_check.summaries import S02
from tests.operations.test_clerk_alone import Clerk
from tests.operations.test_office_journey import found_office, started
from tests.pages.test_browser import browser

__all__ = ["browser"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.mark.resting
def test_faults_are_told_in_four_clicks_and_a_unit_is_explained_in_fifteen(browser):
    with started(today=date(2026, 12, 28)) as address:
        clerk = Clerk(browser, address)
        found_office(clerk, 2026, "Phường An Hòa")
        clerk.clicks = 0
        clerk.pick([S02])
        told = clerk.click("Soát bảng")
        assert told.startswith("Có 3 ô sai")
        assert all(cell in told for cell in ("J14", "H22", "I22"))
        to_faults = clerk.clicks

        clerk.type("Sửa ô H22", "95")
        clerk.type("Từ bao nhiêu điểm", "90")
        clerk.type("Mỗi cụm, khối mấy suất", "2")
        clerk.click("Soát theo mốc này", "Giữ bảng này làm năm thi đua")
        clerk.type("Văn bản ban hành quy chế", "Quyết định số 1/QĐ-UBND ngày 05/01/2026")
        clerk.type("Văn bản tự chấm", "Bảng tự chấm điểm ngày 16/11/2026")
        clerk.type("Văn bản của nơi chấm điểm", "Biên bản số 3/BB-KTĐ ngày 25/11/2026")
        clerk.type("Lý do", "Khối chấm theo hồ sơ")
        for label in ("Văn phòng HĐND", "Trường THCS", "Tổ dân phố số 1", "UBND phường"):
            clerk.tick(label)
        assert clerk.click("Kiểm tra").startswith("Kiểm tra trước khi ghi")
        clerk.click("Ghi vào sổ")
        explained = clerk.follow("Trường Mầm non Sơn Ca")
        assert "Khối chấm theo hồ sơ" in explained
        print(f"\n{to_faults} clicks to the faults, {clerk.clicks} to the explanation")  # noqa: T201
        assert to_faults <= 4
        assert clerk.clicks <= 15
        clerk.page.context.close()
