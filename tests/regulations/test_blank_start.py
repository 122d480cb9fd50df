"""A ward enters its own text from nothing, issues it and opens a season under it."""

import pytest

from tests.operations.test_office_journey import YEAR, Official, found_office, printed_address
from tests.pages.test_browser import browser

__all__ = ["browser", "printed_address"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

AWARDS = {"Cờ thi đua của phường": "1", "Giấy khen": "2"}
GRADES = {"Xuất sắc": "90", "Tốt": "70", "Hoàn thành": "50", "Không hoàn thành": ""}


class Drafter(Official):
    """An official whose typed fields are counted too."""

    fields = 0

    def type(self, label: str, *values: str) -> None:
        self.fields += sum(map(bool, values))
        super().type(label, *values)

    def tick_all(self, label: str) -> None:
        for box in self.page.get_by_label(label).all():
            self.clicks += 1
            box.check()


@pytest.mark.resting
def test_a_wards_text_is_issued_and_adopted_in_few_clicks(browser, printed_address):
    clerk = Drafter(browser, printed_address)
    found_office(clerk)
    clerk.clicks = clerk.fields = 0
    clerk.click("Quy định", "Soạn quy định", "Soạn từ đầu")
    clerk.type("Số (nếu có)", "15")
    clerk.type("Ngày ký", f"01/01/{YEAR}")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Theo điều khoản", "Điều 4")
    clerk.type("Thang điểm", "100")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Theo điều khoản", "Điều 6")
    clerk.type("Tên danh hiệu", *AWARDS)
    clerk.type("Số lượng", *AWARDS.values())
    clerk.tick_all("Xét theo thứ hạng")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Theo điều khoản", "Điều 5")
    clerk.type("Tên loại", *GRADES)
    clerk.type("Mốc điểm", *GRADES.values())
    clerk.click("Lưu và tiếp tục")
    clerk.click("Mức trừ điểm")
    clerk.choose("Trừ khi", "Bị phê bình")
    clerk.type("Số điểm trừ", "2")
    review = clerk.click("Lưu và tiếp tục")
    for says in (
        "Chủ tịch UBND phường Mẫu",
        "Giấy khen: xét theo thứ tự điểm từ cao xuống",
        "không đòi mốc điểm; mỗi cụm, khối 2 đơn vị",
        "Tốt: từ 70,00 điểm (Điều 5)",
        "Mỗi văn bản phê bình, nhắc nhở: trừ 2,00 điểm (Quy chế)",
        "Không việc nào có hạn cố định trong năm",
    ):
        assert says.lower() in review.lower()
    clerk.record()
    clerk.home("Mở năm thi đua")
    assert "Quy chế thi đua" in clerk.record()
    assert clerk.clicks <= 19
    assert clerk.fields <= 18
