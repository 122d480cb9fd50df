"""A ward's year goes from `thidua start` to its decision on awards: one paper, one recording.

The clerk has the files of S01, and some papers to type. The rules are a hundred points, and a Giấy
khen from 90 for two units a block. Clicks are counted as in `test_office_journey.py`.
"""

from collections import Counter
from datetime import date
from decimal import Decimal
from pathlib import Path

import openpyxl
import pytest

from tests.operations.test_clerk_alone import LINE, SIGNED, Clerk
from tests.operations.test_office_journey import found_office, started
from tests.pages.test_browser import browser

__all__ = ["browser"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

MOST_CLICKS, MOST_RECORDINGS = 90, 20
FILES = Path(__file__).parents[1] / "importing/season_files/kept/S01-mot-nam-cua-phuong"
YEAR = 2026
BLOCKS = ("KHOI-CAC-PHONG-CHUYEN-MON", "KHOI-CAC-TRUONG-HOC", "KHOI-CAC-TO-DAN-PHO")
ON = "Đưa vào phiếu"
REPRIMANDED, YIELDING, INSISTING = "Trường THCS An Hòa", "Trường Mầm non Sơn Ca", "Tổ dân phố số 4"
AWARDED = {
    "Phòng Văn hóa - Xã hội", "Trung tâm Phục vụ hành chính công", REPRIMANDED,
    "Trường Tiểu học Kim Đồng", "Tổ dân phố số 3", INSISTING,
}  # fmt: skip


def paper(name: str, day: str) -> str:
    return f"{name} ngày {day}/{YEAR}"


class DatingClerk(Clerk):
    """Counts each click that adds to the opened ledger, and checks the day of what was added."""

    recordings = 0
    days: frozenset[str] = frozenset()

    def click(self, *labels: str) -> str:
        for label in labels:
            super().click(label)
            if self.seen and self.ask(f"/v1/events?after={self.seen}&limit=1")["events"]:
                self.recordings += 1
                self.days |= {event["on"] for event in self.news()}
        return self.sees

    def was(self, day: str) -> None:
        days, self.days = self.days, frozenset()
        assert days == {str(date(YEAR, *map(int, reversed(day.split("/")))))}, self.sees


def prepare(clerk: Clerk) -> None:
    found_office(clerk, YEAR, "Phường An Hòa")
    clerk.news()
    clerk.click("Ghi quy chế", "Soạn từ đầu")
    clerk.type("Số (nếu có)", "1")
    clerk.type("Ngày ký", f"01/01/{YEAR}")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Thang điểm", "100")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Tên danh hiệu", "Giấy khen")
    clerk.type("Số lượng", "2")
    clerk.type("Mốc điểm", "90")
    clerk.click("5. Xem lại")
    clerk.record()
    clerk.click("Mở năm thi đua")
    clerk.record()
    clerk.was("01/01")

    clerk.pick(sorted(FILES.iterdir()))
    clerk.click("Nhận tệp")
    clerk.follow("ds.xlsx")
    clerk.type("Văn bản chia", paper("Quyết định số 5/QĐ-UBND", "05/01"))
    assert clerk.click("Ghi vào sổ").startswith("Đã ghi vào sổ"), clerk.sees
    clerk.was("05/01")
    clerk.follow("tieuchi.docx")
    clerk.record(ON)
    clerk.was("20/01")


def enter_scores(clerk: Clerk) -> None:
    clerk.follow("Nếu có", "phê bình")
    clerk.type(LINE, paper("Công văn số 45/UBND-VP", "12/05"))
    clerk.tick("phê bình")
    clerk.tick(REPRIMANDED)
    clerk.record()
    clerk.was("12/05")

    clerk.follow("15 tệp")
    clerk.click("Sửa tên viết sai", "Sửa tên")
    clerk.was("28/12")  # today: no paper corrects a slip of the pen
    clerk.follow("15 tệp")
    assert "ghi thay từng đơn vị" in clerk.click(ON)
    clerk.click("Ghi vào sổ")
    clerk.was("16/11")

    for n, day in enumerate(("25/11", "26/11", "27/11")):
        if "Công văn số 45" in clerk.follow(f"khoi{n}.xlsx"):
            clerk.tick("III.2")
        clerk.tick("Biên bản họp thống nhất")
        clerk.type("Lý do", "Khối chấm theo hồ sơ")
        clerk.type(LINE, paper(f"Biên bản số {n + 1}/BB-KTĐ", day))
        clerk.record(ON)
        clerk.was(day)
    clerk.follow("dang.docx")
    clerk.record(ON)
    clerk.was("08/12")


def disagree(clerk: Clerk, unit: str, criterion: str, points: str, day: str) -> None:
    clerk.follow("không đồng ý với điểm", unit)
    clerk.choose("Tiêu chí", criterion)
    clerk.type("Đề nghị", points)
    clerk.type("Lý do", "Đơn vị có đủ hồ sơ")
    clerk.page.fill("[name='source.printed']", paper("Công văn số 4/CV", day))
    clerk.record()
    clerk.was(day)


def enter_disagreements(clerk: Clerk) -> None:
    """The block settles one; the council decides the other, which ends a tie for second place."""
    disagree(clerk, YIELDING, "I.2", "14,5", "09/12")
    clerk.click("Ghi thay: Ghi nhận đã thống nhất")
    clerk.type("Kết quả", "Giữ nguyên điểm khối chấm")
    clerk.type(LINE, paper("Biên bản số 4/BB-KTĐ", "10/12"))
    clerk.record()
    clerk.was("10/12")

    disagree(clerk, INSISTING, "III.2", "8", "11/12")
    clerk.follow("Báo cáo Hội đồng")
    clerk.type("Lý do", "Khối không thống nhất được")
    clerk.type(LINE, paper("Báo cáo số 5/BC-KTĐ", "12/12"))
    assert "ghi thay" in clerk.record().lower()
    clerk.was("12/12")
    clerk.click("Ghi quyết định")
    clerk.page.fill("[name='effects.0.points']", "8")
    clerk.type("Lý do", "Sổ văn bản đến cho thấy báo cáo đúng hạn")
    clerk.type(LINE, paper("Quyết định số 2/QĐ-HĐTĐKT", "14/12"))
    clerk.attach("Quyết định.pdf", SIGNED)
    clerk.record()
    clerk.was("14/12")


def enter_awards(clerk: Clerk) -> None:
    clerk.follow("Thẩm định điểm", "Khối")
    clerk.tick("Cả các cụm, khối khác")
    clerk.type(LINE, paper("Báo cáo thẩm định số 6/BC-HĐTĐKT", "16/12"))
    clerk.record()
    clerk.was("16/12")

    clerk.follow("bỏ phiếu của Hội đồng")
    for field in clerk.page.locator("[name=members], [name=present], [name$=in_favour]").all():
        field.fill("7")
    clerk.type(LINE, paper("Biên bản kiểm phiếu", "18/12"))
    clerk.record()
    clerk.was("18/12")

    clerk.click("Đề nghị khen thưởng")
    clerk.type(LINE, paper("Tờ trình số 7/TTr-HĐTĐKT", "21/12"))
    clerk.record()
    clerk.was("21/12")

    clerk.click("Quyết định khen thưởng", "Chọn «tặng»")
    clerk.type(LINE, paper("Quyết định số 210/QĐ-UBND", "24/12"))
    clerk.record()
    clerk.was("24/12")


def totals_of_blocks() -> dict[str, Decimal]:
    """Return each unit's total as its block's table prints it."""
    totals = {}
    for path in FILES.glob("khoi*"):
        rows = [*openpyxl.load_workbook(path).active.values]
        units = next(row for row in rows if row[0] == "TT")
        for at in range(3, len(units), 2):
            totals[units[at]] = Decimal(rows[-1][at + 1])
    return totals


@pytest.mark.resting
def test_a_year_of_papers_reaches_its_decision_in_few_clicks_and_recordings(browser):
    with started(today=date(YEAR, 12, 28)) as address:
        clerk = DatingClerk(browser, address)
        for step in (prepare, enter_scores, enter_disagreements, enter_awards):
            step(clerk)
        print("Clicks, recordings:", clerk.clicks, clerk.recordings)  # noqa: T201 — shown with -s
        year = f"/v1/seasons/{YEAR}"
        rows = [
            row
            for block in BLOCKS
            for row in clerk.ask(f"{year}/clusters/{block}/standings")["rows"]
        ]
        totals = totals_of_blocks()
        totals[INSISTING] += Decimal("0.5")  # the council's decision
        assert {row["name"]: Decimal(row["figure"]) for row in rows} == totals
        assert {row["stage"] for row in rows} == {"VERIFIED"}

        names = {row["unit"]: row["name"] for row in rows}
        assert {
            names[one["unit"]]: (len(one["ballots"]), one["proposed_by"], one["status"])
            for one in clerk.ask(f"{year}/awards")["awards"]
        } == dict.fromkeys(AWARDED, (1, ["COUNCIL"], "GRANTED"))
        clerk.seen = 0
        topics = Counter(event["topic"].removesuffix(".v1") for event in clerk.news())
        assert topics["scorecard.self-score-submitted"] == topics["party-rating.recorded"] == 15
        assert topics["scorecard.reprimand-applied"] == 1
        assert "Chuẩn bị sổ" not in clerk.sees
        assert clerk.clicks <= MOST_CLICKS
        assert clerk.recordings <= MOST_RECORDINGS
        assert "Chuẩn bị sổ" not in clerk.home()
        assert [one["says"] for one in clerk.ask(f"{year}/findings")["findings"]] == []
        clerk.page.context.close()
