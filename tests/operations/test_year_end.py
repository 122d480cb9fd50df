"""The clerk's year goes on through a session of the council to the recorded Quyết định.

Each paper of the council and of the ward is drafted from its act's sheet, signed, and only then cited.
"""

from io import BytesIO

import pytest
from docx import Document

from tests.operations import test_clerk_alone as year
from tests.operations.test_clerk_alone import BEST, LINE, WARD, YEAR, Clerk, browser, clerk, paper

__all__ = ["browser", "clerk"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

OBJECTORS = year.BLOCKS[year.UNIONS][1:3]
MEMBERS = {
    "Nguyễn Văn Mẫu": "Chủ tịch UBND",
    "Trần Thị Mẫu": "Phó Chủ tịch",
    "Lê Văn Mẫu": "Công chức",
}
MOST_CLICKS_A_MATTER = 4
CITING = ("dispute.council-decision", "award.ballot", "award.proposed", "award.decided")


def disagree(clerk: Clerk, card: str) -> None:
    """Enter a unit's letter and its head's report, which came signed."""
    clerk.page.goto(card)
    clerk.click("Ghi thay: đơn vị nêu ý kiến")
    clerk.choose("Tiêu chí", "II.2")
    clerk.type("Đề nghị", "12")
    clerk.type("Lý do", "Các báo cáo đều gửi đúng hạn")
    clerk.page.fill("[name='source.printed']", paper("Công văn số 4/CV", "07/12"))
    clerk.record()
    clerk.follow("ghi theo văn bản của khối trưởng", "Ý kiến khác nhau")
    clerk.click("Ghi thay: Báo cáo Hội đồng")
    clerk.type("Lý do", "Khối không thống nhất được")
    clerk.type(LINE, paper("Báo cáo số 5/BC-K", "08/12"))
    clerk.record()


def call_the_roll(clerk: Clerk) -> None:
    clerk.click("Phiên họp")
    clerk.type("Họ và tên", *MEMBERS)
    clerk.type("Chức vụ", *MEMBERS.values())
    clerk.page.locator("[name=chair]").first.check()
    clerk.record("Kiểm tra điểm danh")


def vote(clerk: Clerk, way_in: str) -> None:
    before = clerk.clicks
    clerk.click(way_in)
    clerk.page.fill("[name='motion.points']", "12")
    for member in clerk.page.locator("[name$='.opinion'][value=FOR]").all():
        member.check()
    clerk.record("Kiểm tra biểu quyết")
    assert clerk.clicks - before <= MOST_CLICKS_A_MATTER


def sign_and_record(clerk: Clerk, number: str) -> str:
    """Go from a sheet that is filled in to its receipt; return the words of the draft."""
    clerk.click("Soạn văn bản để ký")
    if "còn thiếu" in clerk.sees:
        clerk.click("Ghi một lần ở thể thức")
        clerk.type("Địa danh", "Mẫu")
        clerk.type("Chữ viết tắt", "UBND" if WARD in clerk.page.inner_text("h1") else "HĐTĐKT")
        clerk.click("Lưu")
    word = Document(BytesIO(clerk.download("Tải bản Word")))
    clerk.click("Lập bản để ký")
    clerk.attach("Đã ký.pdf", clerk.download("tải bản để ký") + b"\n% signed\n")
    clerk.type("Số trên bản đã ký", number)
    clerk.type("Ngày trên bản đã ký", f"28/12/{YEAR}")
    clerk.click("Gửi bản đã ký")
    assert "đã khác với" not in clerk.record("4. Ghi việc này")
    cells = [cell for table in word.tables for row in table.rows for cell in row.cells]
    return " | ".join(part.text for part in (*word.paragraphs, *cells))


def count_ballot(clerk: Clerk) -> str:
    """The ward's regulation asks for no ballot; the session's page offers one all the same."""
    clerk.click("Chương trình phiên họp")
    clerk.tick("Bỏ phiếu về một mức khen")
    clerk.click("Giấy khen")
    for n in range(len(BEST)):
        clerk.page.fill(f"[name='results.{n}.in_favour']", "3")
        clerk.page.fill(f"[name='results.{n}.against']", "0")
    return sign_and_record(clerk, "1")


@pytest.mark.resting
def test_a_session_leads_to_the_decision_and_no_act_cites_a_paper_before_it_is_signed(clerk):
    year.prepare(clerk)
    year.enter_reprimand(clerk)
    year.enter_self_scores(clerk)
    year.enter_ratings(clerk)
    year.enter_reviews(clerk)
    links = (clerk.page.get_by_role("link", name=f"Phiếu điểm của {unit}") for unit in OBJECTORS)
    for card in [link.evaluate("link => link.href") for link in links]:
        disagree(clerk, card)
    year.enter_conferences(clerk)

    call_the_roll(clerk)
    clerk.click("Chương trình phiên họp")
    vote(clerk, "Xét và biểu quyết")
    vote(clerk, "Việc tiếp theo")
    assert "Cả 03 tập thể đều đủ số phiếu" in count_ballot(clerk)
    for number in ("1", "2"):
        clerk.home()
        clerk.follow("trình ký và ghi quyết định")
        clerk.type("Lý do", "Sổ văn bản đến cho thấy báo cáo đúng hạn")
        assert "Lý do: Sổ văn bản đến" in sign_and_record(clerk, number)

    clerk.follow("Thẩm định điểm", year.SCHOOLS)
    clerk.tick("Cả các cụm, khối khác")
    clerk.type(LINE, paper("Báo cáo thẩm định số 6/BC-HĐTĐKT", "28/12"))
    clerk.record()
    clerk.click("Đề nghị khen thưởng")
    clerk.choose("Ghi thay", year.COUNCIL)
    proposal = sign_and_record(clerk, "7")
    assert (
        f"tại phiên họp ngày 28/12/{YEAR} (có mặt 3/3 thành viên), theo Biên bản số 1/" in proposal
    )
    clerk.follow("Quyết định Giấy khen")
    clerk.click("Chọn «tặng»")
    decision = sign_and_record(clerk, "88")
    assert paper("tại Tờ trình số 7/TTr-HĐTĐKT", "28/12") in decision
    assert all(unit in decision for unit in BEST.values())

    awards = clerk.ask(f"/v1/seasons/{YEAR}/awards")["awards"]
    granted = ("GRANTED", paper("Quyết định số 88/QĐ-UBND", "28/12"))
    assert [(one["status"], one["decision"]["printed"]) for one in awards] == [granted] * 3
    issued = {one["signed"]: one for one in clerk.ask(f"/v1/seasons/{YEAR}/papers")["papers"]}
    citing = [event for event in clerk.news() if event["topic"].startswith(CITING)]
    assert len(citing) == 2 + 3 + 3 + 3
    for event in citing:
        assert issued[event["documents"][0]["file"]]["position"] < event["position"]
