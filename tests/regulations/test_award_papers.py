"""The minutes of a ballot, the Tờ trình and the Quyết định are recorded as their papers have it."""

import pytest

from ledger.questions.awarding.award_register import award_register
from ledger.questions.working_year.calendar import findings_of_cluster
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import PAPER, STANDING, A
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.desk.test_inbox import dropped
from tests.desk.test_office_files import workbook
from tests.regulations.test_awards import BY_PLACE, B, C, nominate, scored, waiting
from tests.regulations.test_by_place import levels
from tests.regulations.ward import SEASON, under

RULES = (
    BY_PLACE.partition("[[awards]]")[0].replace("CITY =", 'CHAIR = "Chủ tịch UBND xã Mẫu", CITY =')
    + '[[awards]]\nclause = "2"\ncode = "GK"\nname = "Giấy khen"\nby_place = true\nplaces = 2\n'
)


def paper(issuer, number, day, *lines, votes=()):
    head = [(issuer,), (f"Số: {number}", f"Mẫu, ngày {day} tháng 12 năm 2026"), *zip(lines)]
    table = [("STT", "Tên tập thể", "Khối thi đua"), (1, f"Phường {A}", "Khối 1")]
    table.append((2, f"Phường {C}", "Khối 1"))
    if votes:
        table = [(*row[:2], cell) for row, cell in zip(table, ("Số phiếu", *votes), strict=True)]
    return workbook(*head, *table, sheet="Bảng 1")


def displaced(stand):
    """Return a ward whose block nominated A and B, of which B is now third."""
    ward = under(stand, RULES)
    scored(ward, {A: 950, B: 900, C: 850})
    for unit in (A, B):
        nominate(ward, unit, "GK")
    ward.submitted(C, I_1="350")
    return ward


@pytest.mark.resting
def test_three_dropped_papers_fill_their_forms_and_name_their_authors(stand, at_desk):  # noqa: F811
    ward, browser = displaced(stand), at_desk(STANDING.person)
    gives = "Tặng Giấy khen cho 02 tập thể:"
    clerk = dropped(
        browser,
        bb=paper("HỘI ĐỒNG TĐKT", "3/BB-HĐTĐKT", 14, "BIÊN BẢN", "Có mặt 8/9 thành viên.",
                 "Kết quả bỏ phiếu đề nghị tặng Giấy khen:", votes=("8/8", "7/8")),
        tt=paper("PHÒNG NỘI VỤ", "95/TTr-NV", 16, "TỜ TRÌNH", f"Đề nghị {gives}"),
        qd=paper("UBND XÃ MẪU", "520/QĐ-UBND", 21, "QUYẾT ĐỊNH", f"Điều 1. {gives}"),
    )  # fmt: skip
    start, checks = clerk.page, []
    for link, said in (
        ("Kết quả bỏ phiếu: bb", {}),
        ("Đề nghị khen thưởng: tt", {}),
        ("Quyết định khen thưởng: qd", {"on_behalf_of": "UBQ"}),
    ):
        clerk.page = start
        clerk.click(link)
        checks.append(clerk.press("Đưa vào phiếu", said))
        clerk.press("Ghi vào sổ", {"_sure": "1"} if said else {})
    assert "7 phiếu đồng ý, trên tổng số 9 thành viên (có mặt 8)" in checks[0]
    assert "Phòng Nội vụ đề nghị Giấy khen" in checks[1]
    assert "Chủ tịch UBND xã Mẫu quyết định tặng Giấy khen" in checks[2]
    events = browser.ledger.journal.history(f"award/{SEASON}/{C}")
    assert [(r.on.day, r.on_behalf_of) for r in events] == [(14, None), (16, None), (21, "UBQ")]
    assert "Tệp chờ ghi" not in browser.read("/").main.text

    page = browser.read(f"/seasons/{SEASON}/awards")
    assert page.main.one("h1").text == "Đã tặng 2 trên 2 đề nghị"
    assert page.main.one(class_="chips").all("a")[0].text == "Tất cả"
    season = browser.read(f"/seasons/{SEASON}").main
    assert "2/2khenthưởngđãtặng" in season.text.replace(" ", "")
    assert season.one(class_="stages").all("td")[-1].text == "2/2"
    assert not season.one(class_="pipeline").all(class_="step-todo")
    assert "/3" not in browser.read(f"/seasons/{SEASON}/reports").main.one(class_="figures").text
    found = {one.finding for one in findings_of_cluster(stand.ledger, SEASON, "C1").findings}
    assert not found & {"OVER_QUOTA", "OUTSIDE_PLACES"}
    assert "award.propose-all" not in waiting(ward)


def test_what_passed_the_ballot_is_proposed_and_its_default_cites_no_clause(stand, at_desk):  # noqa: F811
    ward = displaced(stand)
    results = [{"unit": unit, "in_favour": 9} for unit in (A, C)]
    done = ward.put(
        "award.record-ballot", STANDING, season=SEASON, level="GK", members=9, results=results,
        document=PAPER,
    )  # fmt: skip
    assert "cần 5 phiếu (quá nửa, vì quy định không nêu tỷ lệ)" in done.events[0].facts.words()
    assert done.events[0].clause is None
    assert [a.unit for a in award_register(stand.ledger, SEASON).awards if a.passed_over] == [B]
    awards = at_desk(STANDING.person).read(f"/seasons/{SEASON}/awards").main.text
    assert "Tính cả 1 suy tôn dừng lại" in awards
    assert waiting(ward)["award.propose-all"] == (A, C)
    sheet = at_desk(STANDING.person).read(
        f"/desk/PNV:STANDING_BODY/seasons/{SEASON}/awards/proposals"
    )
    assert levels(sheet) == [(A, "GK"), (C, "GK")]
    assert "Để trống nếu là chính cơ quan" in sheet.main.text
    (turn,) = (t for t in turns(stand.ledger, SEASON, STANDING) if t.act == "award.propose-all")
    assert "on_behalf_of" not in turn.form_values


def test_the_councils_proposal_without_a_table_is_entered_in_its_name(stand, at_desk):  # noqa: F811
    under(stand, RULES, None)
    letter = "sep=;\nSố: 7/TTr-HĐTĐKT;Mẫu, ngày 16 tháng 12 năm 2026\nĐề nghị tặng Giấy khen"
    clerk = dropped(at_desk(STANDING.person), a=letter.encode())
    clerk.click("Tờ trình khen thưởng, điền tay: a")
    assert 'value="HD" selected' in clerk.page.response.text


def test_the_task_of_a_ballot_opens_with_the_councils_waiting_minutes(stand, at_desk):  # noqa: F811
    ward = under(stand, RULES.replace('code = "GK"', 'code = "GK"\nbefore = ["BALLOT"]'))
    scored(ward, {A: 950})
    nominate(ward, A, "GK")
    minutes = (
        "sep=;\nHỘI ĐỒNG TĐKT;\nSố: 3/TB-HĐTĐKT;Mẫu, ngày 15 tháng 12 năm 2026\nTHÔNG BÁO\n"
        "Kết luận phiên họp ngày 14/12/2026\nCó mặt 8/9 thành viên. Đề nghị tặng Giấy khen (8 phiếu)."
    )
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.txt": minutes.encode()})
    clerk.click("Ghi kết quả bỏ phiếu của Hội đồng")
    clerk.press("Kiểm tra", {"results.0.in_favour": "8"})
    clerk.press("Ghi vào sổ")
    vote = browser.ledger.journal.at(browser.recorded)
    assert (vote.on.day, vote.on_behalf_of, vote.facts.present) == (14, "HD", 8)
    assert "Biên bản họp Hội đồng: a.txt" in clerk.page.main.text
