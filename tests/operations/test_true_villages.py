"""A year of eight villages is recorded as its 18 documents state it, without an invented figure.

The clerk has the files of S06, with their two typos, and takes them as the inbox offers them. The
head's review gives figures only for groups of criteria. A drop-down counts two clicks, and choosing
files three. The regulation is entered without its deadlines and its rule for ties.
"""

from datetime import date
from decimal import Decimal
from io import BytesIO
from pathlib import Path
from urllib.parse import urljoin

import docx
import pytest

from tests.operations.from_the_top import ClerkFromTheTop
from tests.operations.test_clerk_alone import Clerk
from tests.operations.test_office_journey import found_office, started
from tests.pages.test_browser import browser

__all__ = ["browser"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

MOST_CLICKS = 120
FILES = Path(__file__).parents[1] / "importing/season_files/kept/S06-mot-nam-cua-khoi-thon"
SEASON, BLOCK, ON = "/v1/seasons/2026", "KHOI-THI-DUA-SO-2", "Đưa vào phiếu"
AWARD = "Giấy khen"
RESULTS = {
    "Thôn Trung Hòa": ("97,5 96,5 96,5", ""), "Thôn Đông": ("95 94 94", AWARD),
    "Thôn Đồng Sen": ("94,5 92 93", AWARD), "Thôn Đoài": ("94 92,5 92,5", AWARD),
    "Thôn Cầu Gạo": ("90 89,5 89,5", ""), "Thôn Vân Lôi": ("88 88 88", ""),
    "Thôn Bến Đò": ("83 82,5 82,5", ""), "Thôn Trại Mới": ("82 80,5 80,5", ""),
}  # fmt: skip
"""By final rank: the village's own total, the conference's and the last one; and its award."""
LINES_STATED = {"V.1", "VI", "TRU-QD"}
"""The criteria for which the review has a column: group V has only one, then bonus and deduction."""


def number(text: str) -> Decimal:
    return Decimal(text.replace(",", ".").replace("\N{MINUS SIGN}", "-"))


def prepare(clerk: Clerk) -> None:
    found_office(clerk, 2026, "Xã Hòa Khê")
    clerk.click("Ghi quy chế", "Soạn từ đầu")
    clerk.type("Số (nếu có)", "02")
    clerk.type("Ký hiệu", "HD-HĐTĐKT")
    clerk.type("Ngày ký", "02/02/2026")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Thang điểm", "100")
    clerk.type("Điểm thưởng tối đa", "5")
    clerk.tick("Thống nhất điểm ngay")
    clerk.tick("Văn bản có quy định")
    clerk.choose("Trừ khi", "Bị phê bình")
    clerk.type("Số điểm trừ", "2")
    clerk.clicks += 1
    clerk.page.get_by_role("button", name="Thêm mức trừ").click()
    clerk.choose("Trừ khi", "Bị nhắc nhở", 1)
    clerk.type("Số điểm trừ", "2", "1")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Tên danh hiệu", AWARD)
    clerk.type("Số lượng", "3")
    clerk.type("Mốc điểm", "90")
    clerk.tick("Xét theo thứ hạng")
    clerk.choose("Tổ chức đảng ít nhất", "Hoàn thành tốt")
    assert "Mỗi văn bản nhắc nhở: trừ 1,00 điểm" in clerk.click("5. Xem lại")
    clerk.record()
    clerk.click("Mở năm thi đua")
    clerk.record()

    clerk.clicks += 1  # the button of the file chooser
    clerk.pick(sorted(FILES.glob("*x")))
    assert "Sổ không đọc được" not in clerk.click("Nhận tệp")


def enter_units(clerk: Clerk) -> None:
    assert clerk.click("Ghi vào sổ").startswith("Đã ghi vào sổ"), clerk.sees


def enter_table(clerk: Clerk) -> None:
    assert not clerk.page.locator(".as-read[open] :is(select, input)").count()
    clerk.record(ON)


def enter_as_read(clerk: Clerk) -> None:
    clerk.record(ON)


def mend_self_score(clerk: Clerk) -> None:
    assert "ô D9 (dòng «Tỷ lệ hộ đạt Gia đình văn hóa" in clerk.sees
    clerk.tick("Sửa thành 9,5")
    clerk.click("Trả lời")
    clerk.record(ON)


def mend_reprimand(clerk: Clerk) -> None:
    refused = clerk.click("Kiểm tra")
    assert "12/05/2025, ngoài năm thi đua" in refused
    assert "không có quyền" not in refused
    clerk.type("Loại, số và ngày", "Công văn số 214/UBND-VHXH ngày 12/05/2026")
    clerk.type("Ngày của việc", "12/05/2026")
    clerk.record()


def enter_complaint(clerk: Clerk) -> None:
    clerk.type("Loại, số và ngày", "Đơn kiến nghị ngày 27/11/2026")
    clerk.type("Mức điểm đề xuất", "0")
    clerk.record()


def enter_ratings(clerk: Clerk) -> None:
    clerk.tick("chính thức")
    clerk.record(ON)


def enter_ruling(clerk: Clerk) -> None:
    assert "TRU-QD" not in clerk.sees
    clerk.page.fill("[name='effects.0.points']", "0")
    clerk.tick("Trả lại, hoặc trừ thêm theo")
    clerk.tick("Không đề nghị xem lại văn bản")
    clerk.record()


STEPS = {
    "01-QD": enter_units, "02-HD": enter_table,
    "8 tệp": mend_self_score, "03-CV": mend_reprimand, "04-CV": enter_as_read,
    "13-BC": enter_table, "14-BB": enter_as_read, "15-don": enter_complaint,
    "16-TB": enter_ratings, "Ghi kết luận về kiến nghị": enter_ruling, "17-TB": enter_as_read,
    "18-QD": enter_as_read,
}  # fmt: skip


def check_figures(clerk: Clerk) -> None:
    """The cards have the review's figures, and no criterion moved that it does not state."""
    rows = clerk.ask(f"{SEASON}/clusters/{BLOCK}/standings")["rows"]
    assert [(row["rank"], row["name"]) for row in rows] == [*enumerate(RESULTS, 1)]
    review = docx.Document(str(next(FILES.glob("13-*")))).tables[1]
    stated = {row.cells[1].text: [cell.text for cell in row.cells[3:10]] for row in review.rows}
    for row in rows:
        totals = [*map(number, RESULTS[row["name"]][0].split())]
        assert [Decimal(row[layer]) for layer in ("own", "agreed", "figure")] == totals
        card = clerk.ask(f"{SEASON}/units/{row['unit']}/scorecard")
        lines = [line for line in card["lines"] if not line["heading"]]
        agreed = dict.fromkeys(("I", "II", "III", "IV", "V", "VI", "TRU-QD"), Decimal(0))
        for line in lines:
            agreed[line["parent"] or line["criterion"]] += Decimal(line["agreed"])
        assert [*map(abs, agreed.values())] == [*map(number, stated[row["name"]])]
        criteria = (line for line in lines if Decimal(line["max"]))
        assert {c["criterion"] for c in criteria if c["own"] != c["agreed"]} <= LINES_STATED
    awards = clerk.ask(f"{SEASON}/awards")["awards"]
    granted = {a["unit"]: a["level_name"] for a in awards if a["status"] == "GRANTED"}
    assert [granted.get(row["unit"], "") for row in rows] == [one for _, one in RESULTS.values()]


def check_summary(clerk: Clerk) -> None:
    """The summary in Word goes by rank, has the awards, and its last layer adds up."""
    path = f"{SEASON}/papers/summary/{BLOCK}?format=docx"
    word = docx.Document(BytesIO(clerk.page.request.get(urljoin(clerk.page.url, path)).body()))
    _, layers, *rows = ([cell.text for cell in row.cells] for row in word.tables[1].rows)
    assert [(row[1], row[-1]) for row in rows] == [(n, one) for n, (_, one) in RESULTS.items()]
    for row in rows:
        cells = zip(layers, row, strict=True)
        *parts, total = (number(text) for layer, text in cells if layer == "SC")
        assert sum(parts) == total == number(RESULTS[row[1]][0].split()[-1])
    notes = " ".join(paragraph.text for paragraph in word.paragraphs)
    assert "Phần chưa chia theo tiêu chí của nhóm I, II đã tính trong điểm nhóm" in notes
    assert "._" not in notes


@pytest.mark.resting
def test_a_year_of_villages_is_recorded_as_its_documents_state_it(browser):
    with started(today=date(2026, 12, 28)) as address:
        clerk = ClerkFromTheTop(browser, address)
        prepare(clerk)
        clerk.work_off(STEPS)
        print("Clicks:", clerk.clicks)  # noqa: T201 — shown with -s
        clerk.expect_nothing_left("2026")
        check_figures(clerk)
        check_summary(clerk)
        clerk.expect_nothing_red("2026")
        assert clerk.clicks <= MOST_CLICKS
        clerk.page.context.close()
