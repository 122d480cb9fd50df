"""One clerk enters a ward's whole year in December, from papers, and every record is true.

The clerk has the account of the first page and takes no further role. Only the printed address is
entered; clicks are counted as in `test_office_journey.py`. A test of what follows the proposals
takes the fixture `clerk`, and begins with `enter_year(clerk)`.
"""

from collections import Counter
from datetime import date
from urllib.parse import urljoin

import pytest

from tests.operations.test_office_journey import (
    FLOWERS,
    TODAY,
    Official,
    criteria_table,
    found_office,
    self_scores,
    started,
    workbook,
)
from tests.pages.test_browser import browser

__all__ = ["browser"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

MOST_CLICKS = 120
YEAR = TODAY.year - (date(TODAY.year, 12, 28) > TODAY)
ENTERED_ON = date(YEAR, 12, 28)
"""The last such day that has come. The service takes it for today, whenever the test runs."""
SCHOOLS, QUARTERS, UNIONS = "Khối các trường học", "Khối các tổ dân phố", "Khối các đoàn thể"
BLOCKS = {
    SCHOOLS: [f"Trường Tiểu học Hoa {name}" for name in FLOWERS[:4]],
    QUARTERS: [f"Tổ dân phố số {n}" for n in range(1, 5)],
    UNIONS: ["Hội Phụ nữ", "Hội Nông dân", "Hội Cựu chiến binh", "Đoàn Thanh niên"],
}
"""The first unit of a block is its head, the second its deputy; they score 83, 82, 81 and 80."""
REPRIMANDED, OBJECTING = BLOCKS[SCHOOLS][0], BLOCKS[UNIONS][1]
BEST = {SCHOOLS: BLOCKS[SCHOOLS][1], QUARTERS: BLOCKS[QUARTERS][0], UNIONS: OBJECTING}
WARD, PARTY = "UBND phường Mẫu", "Đảng ủy phường Mẫu"
COUNCIL = "Hội đồng Thi đua - Khen thưởng phường Mẫu"
LINE = "loại, số và ngày"
SIGNED = b"%PDF-1.4\n% signed\n"


def paper(name: str, day: str) -> str:
    return f"{name} ngày {day}/{YEAR}"


class Clerk(Official):
    """Finds the link for one block among those for all, and notes what each paper recorded."""

    def __init__(self, browser, address: str) -> None:
        super().__init__(browser, address)
        self.seen = 0
        self.entered: list[tuple[dict, date, str | None, set[str]]] = []
        """Each event, with the day, role and bodies that its paper gives."""

    def follow(self, *words: str) -> str:
        """Click the link that has all the words, counting those for screen readers."""
        links = self.page.locator("main a:visible")
        for part in words:
            links = links.filter(has_text=part)
        assert links.count(), f"no {words} in: {self.sees}"
        self.clicks += 1
        with self.page.expect_navigation():
            links.first.click()
        return self.sees

    def score(self, unit: str, criterion: str, points: str) -> None:
        """Type into a cell of a block's table."""
        self.page.get_by_role("textbox", name=f"{unit} {criterion}. ").fill(points)

    def ask(self, path: str) -> dict:
        """Read from the API for the test's own checks; the clerk's page stays as it is."""
        answer = self.page.request.get(urljoin(self.page.url, path))
        assert answer.ok, answer.text()
        return answer.json()

    def news(self) -> list[dict]:
        events = []
        while more := self.ask(f"/v1/events?after={self.seen}&limit=200")["events"]:
            events += more
            self.seen = more[-1]["position"]
        assert events
        return events

    def was(self, day: str, role: str | None = None, *bodies: str) -> None:
        """Note the day and author of what was just recorded; without a role it is the clerk's."""
        on = date(YEAR, *map(int, reversed(day.split("/"))))
        self.entered += [(event, on, role, {*bodies}) for event in self.news()]


@pytest.fixture
def clerk(browser):
    with started(today=ENTERED_ON) as address:
        clerk = Clerk(browser, address)
        yield clerk
        clerk.page.context.close()


def prepare(clerk: Clerk) -> None:
    """The ward's regulation has a hundred points, and no preparatory meeting."""
    found_office(clerk, YEAR)
    clerk.news()
    clerk.click("Ghi quy chế", "Dùng mẫu cho")
    clerk.type("Số (nếu có)", "15")
    clerk.type("Ngày ký", f"01/01/{YEAR}")
    clerk.click("3. ")
    clerk.type("Thang điểm", "100")
    clerk.tick("Cụm, khối họp thống nhất")
    clerk.click("4. ")
    clerk.type("Mốc điểm", "93", "88", "80")
    clerk.click("Lưu và tiếp tục")
    clerk.record()
    clerk.was("01/01")
    clerk.click("Mở năm thi đua")
    clerk.record()
    clerk.was("01/01")  # no paper opens a year: it bears its first day

    rows = [["STT", "Tên đơn vị", "Khối", "Ghi chú"]]
    for block, units in BLOCKS.items():
        leads = ("Khối trưởng", "Khối phó", None, None)
        rows += [[n, unit, block, leads[n - 1]] for n, unit in enumerate(units, 1)]
    clerk.click("Nạp danh sách đơn vị")
    clerk.attach("Danh sách.xlsx", workbook(rows))
    clerk.type("Văn bản chia", paper("Quyết định số 16/QĐ-UBND", "05/01"))
    assert clerk.click("Đọc danh sách", "Ghi vào sổ").startswith("Đã ghi vào sổ")
    clerk.was("05/01")

    clerk.click("Nạp bảng tiêu chí")
    clerk.attach("Bảng điểm chuẩn.docx", criteria_table(YEAR))
    clerk.click("Đọc tệp")
    clerk.type(LINE, paper("Quyết định số 20/QĐ-UBND", "20/01"))
    clerk.tick("Dùng cho cả 2 cụm, khối khác")
    clerk.record("Đưa vào phiếu")
    clerk.was("20/01", "DISTRICT", WARD)


def enter_reprimand(clerk: Clerk) -> None:
    clerk.click("Việc khác", "Chuyển văn bản phê bình")
    clerk.type(LINE, paper("Công văn số 45/UBND-VP", "12/05"))
    clerk.tick("phê bình")
    clerk.tick(REPRIMANDED)
    assert f"tháng 05/{YEAR}" in clerk.record()
    clerk.was("12/05")


def enter_self_scores(clerk: Clerk) -> None:
    for n, (block, units) in enumerate(BLOCKS.items(), 1):
        clerk.follow("nạp từ bảng tính", block)
        clerk.attach("Tự chấm.xlsx", self_scores(units))
        clerk.click("Đọc tệp")
        clerk.type(LINE, paper("Bảng tự chấm điểm", f"2{n}/11"))
        clerk.record("Đưa vào phiếu")
        clerk.was(f"2{n}/11", "MEMBER", *units)


def enter_ratings(clerk: Clerk) -> None:
    rated = [[unit, "Hoàn thành tốt nhiệm vụ"] for units in BLOCKS.values() for unit in units]
    clerk.follow("nạp từ bảng tính", "Xếp loại tổ chức đảng")
    clerk.attach("Xếp loại.xlsx", workbook([["Đơn vị", "Xếp loại"], *rated]))
    clerk.click("Đọc tệp")
    clerk.tick("chính thức")
    clerk.type("Nơi xếp loại", PARTY)
    clerk.type("Tính đến ngày", f"30/11/{YEAR}")
    clerk.type(LINE, paper("Thông báo số 9-TB/ĐU", "02/12"))
    clerk.record("Đưa vào phiếu")
    clerk.was("02/12", "PARTY_COMMITTEE", PARTY)


def enter_reviews(clerk: Clerk) -> None:
    """The schools' head takes two points from its own school; the other heads change nothing."""
    clerk.follow("ghi theo văn bản", "Rà soát", SCHOOLS)
    clerk.type(LINE, paper("Thông báo số 2/TB-KTH", "03/12"))
    clerk.score(REPRIMANDED, "II.2", "8")
    assert "Công văn số 45/UBND-VP" in clerk.click("Tiếp tục")
    clerk.tick("II.2")
    clerk.type("Lý do", "Bị phê bình")
    clerk.record("Đưa vào phiếu")
    clerk.was("03/12", "HEAD", BLOCKS[SCHOOLS][0])
    for block in (QUARTERS, UNIONS):
        clerk.follow("ghi theo văn bản", "Rà soát", block)
        clerk.type(LINE, paper("Biên bản rà soát", "04/12"))
        clerk.click("Tiếp tục")
        clerk.tick("Kết quả rà soát")
        clerk.record("Đưa vào phiếu")
        clerk.was("04/12", "HEAD", BLOCKS[block][0])


def enter_disagreement(clerk: Clerk) -> None:
    clerk.click(f"Phiếu điểm của {OBJECTING}", "Ghi thay: đơn vị nêu ý kiến")
    clerk.choose("Tiêu chí", "II.2")
    clerk.type("Đề nghị", "12")
    clerk.type("Lý do", "Các báo cáo đều gửi đúng hạn")
    clerk.page.fill("[name='source.printed']", paper("Công văn số 4/HND", "07/12"))
    clerk.record()
    clerk.was("07/12", "MEMBER", OBJECTING)

    clerk.follow("ghi theo văn bản của khối trưởng", "Ý kiến khác nhau")
    clerk.click("Ghi thay: Báo cáo Hội đồng")
    clerk.type("Lý do", "Khối không thống nhất được")
    clerk.type(LINE, paper("Báo cáo số 5/BC-KĐT", "08/12"))
    clerk.record()
    clerk.was("08/12", "HEAD", BLOCKS[UNIONS][0])

    clerk.click("Ghi quyết định")
    clerk.page.fill("[name='effects.0.points']", "12")
    clerk.type("Lý do", "Sổ văn bản đến cho thấy báo cáo đúng hạn")
    clerk.type(LINE, paper("Quyết định số 2/QĐ-HĐTĐKT", "10/12"))
    clerk.attach("Quyết định.pdf", SIGNED)
    clerk.record()
    clerk.was("10/12", "COUNCIL", COUNCIL)


def enter_conferences(clerk: Clerk) -> None:
    """The conference is due before the 20th, which the unions miss."""
    for block, day in zip(BLOCKS, ("14/12", "15/12", "22/12"), strict=True):
        clerk.follow("ghi theo văn bản của khối trưởng", "tổng kết", block)
        clerk.choose(f"Mức khen thưởng, {BEST[block]}", "Giấy khen")
        clerk.type(LINE, paper("Biên bản hội nghị tổng kết", day))
        clerk.record()
        clerk.was(day, "HEAD", BLOCKS[block][0])


def propose(clerk: Clerk) -> None:
    clerk.follow("Thẩm định điểm", SCHOOLS)
    clerk.tick("Cả các cụm, khối khác")
    clerk.type(LINE, paper("Báo cáo thẩm định số 6/BC-HĐTĐKT", "23/12"))
    clerk.record()
    clerk.was("23/12")
    clerk.click("Đề nghị khen thưởng")
    clerk.choose("Ghi thay", COUNCIL)
    clerk.type(LINE, paper("Tờ trình số 7/TTr-HĐTĐKT", "24/12"))
    clerk.record()
    clerk.was("24/12", "COUNCIL", COUNCIL)


def enter_year(clerk: Clerk) -> None:
    """Go from the first page to the receipt of the proposals."""
    for step in (
        prepare, enter_reprimand, enter_self_scores, enter_ratings, enter_reviews,
        enter_disagreement, enter_conferences, propose,
    ):  # fmt: skip
        step(clerk)


@pytest.mark.resting
def test_one_clerk_enters_a_year_from_papers_and_every_record_is_true(clerk):
    enter_year(clerk)
    print("Clicks:", clerk.clicks)  # noqa: T201 — shown with -s
    assert clerk.clicks <= MOST_CLICKS

    events = [event for event, *_ in clerk.entered]
    recorders = {(event["by"]["person"], event["by"]["role"]) for event in events}
    assert [role for _, role in recorders] == ["STANDING_BODY"]
    codes = {event["on_behalf_of"] for event in events if event.get("represented")}
    names = {code: clerk.ask(f"/v1/bodies/{code}")["names"][-1]["name"] for code in codes}
    for event, day, author, bodies in clerk.entered:
        # No rating says that an organisation exists since some day; that is the clerk's own entry.
        role = None if event["stream"].startswith("party-organisation/") else author
        assert (event["on"], event.get("represented")) == (str(day), role), event
        assert role is None or names[event["on_behalf_of"]] in bodies, event
        if event["topic"].startswith("scorecard.self-score"):
            assert event["stream"].endswith(f"/{event['on_behalf_of']}")
    topics = Counter(event["topic"].removesuffix(".v1") for event in events)
    assert topics["scorecard.self-score-submitted"] == topics["scorecard.review-completed"] == 12
    assert (topics["scorecard.verified"], topics["scorecard.council-score-determined"]) == (11, 1)
    assert (topics["party-rating.recorded"], topics["scorecard.reprimand-applied"]) == (12, 1)

    year = f"/v1/seasons/{YEAR}"
    late = f"Muộn 3 ngày: Hội nghị tổng kết, hạn đến hết ngày 19/12/{YEAR}"
    assert [one["says"] for one in clerk.ask(f"{year}/findings")["findings"]] == [late]
    awards = clerk.ask(f"{year}/awards")["awards"]
    assert {names[one["unit"]]: (one["status"], one["points"]) for one in awards} == {
        BEST[SCHOOLS]: ("PROPOSED", "82.00"),  # the head's school fell to 81
        BEST[QUARTERS]: ("PROPOSED", "83.00"),
        OBJECTING: ("PROPOSED", "84.00"),
    }
