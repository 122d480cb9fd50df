"""Papers in prose go from the inbox to their own forms, with what their words say filled in."""

from datetime import date

import pytest

from ledger.office.filling.council_minutes import day_held, ruling_on, vote_on_ruling
from ledger.tables.paper_head import TableHead
from tests.acts.conftest import HEAD, STANDING
from tests.pages.clerk import Clerk

A, DESK = "PX01", "/desk/PNV:STANDING_BODY"
REPRIMAND = "Số: {}/UBND-VP;Mẫu, ngày 15 tháng 9 năm 2024\nV/v phê bình\nPhê bình Phường {}."
COMPLAINT = (
    "UBND PHƯỜNG PX01;\nSố: 61/CV-UBND;Mẫu, ngày 27 tháng 11 năm 2024\nV/v kiến nghị điểm thi đua\n"
    f"{'Phường đã làm xong việc được giao. ' * 20}\nPhường đề nghị giữ 74 điểm tại mục I.3./."
)
NOTICE = (
    "HỘI ĐỒNG TĐKT;\nSố: 5/TB-HĐTĐKT;Mẫu, ngày 14 tháng 12 năm 2024\nTHÔNG BÁO\n"
    "Kết luận của Hội đồng tại phiên họp cuối năm\n"
    "Ngày 12/12/2024, Hội đồng họp, có mặt 06/07 thành viên.\n"
    "1. Chấp nhận một phần kiến nghị của Phường PX01 (05/06 thành viên nhất trí).\n"
    "2. Giữ nguyên điểm của Phường PX04./."
)


def dropped(browser, **texts):
    files = [("files", (f"{name}.txt", f"sep=;\n{text}".encode())) for name, text in texts.items()]
    browser.send(f"{DESK}/inbox", files=files)
    (clerk := Clerk(browser.client)).open("/")
    return clerk


def test_a_letter_that_was_left_on_its_check_page_stays_out_of_the_next_form(office, at_desk):
    letters = {"a": REPRIMAND.format(311, A), "b": REPRIMAND.format(345, "PX04")}
    clerk = dropped(browser := at_desk(STANDING.person), **letters)
    clerk.click("Văn bản phê bình, nhắc nhở, điền tay: a")
    clerk.press("Kiểm tra", {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO"})
    for name, said, expected in (
        ("b", {"on_behalf_of": "VP"}, ("345", ("PX04",), "PHE_BINH")),
        ("a", {}, ("311", (A,), "NHAC_NHO")),  # its draft was kept
    ):
        clerk.open("/")
        clerk.click(f"Văn bản phê bình, nhắc nhở, điền tay: {name}")
        assert "Hãy xem lại tệp" not in clerk.press("Kiểm tra", said)
        clerk.press("Ghi vào sổ")
        (paper,) = browser.ledger.journal.at(browser.recorded).facts.documents
        assert (paper.document.number, paper.units, paper.kind) == expected
        assert browser.ledger.file(paper.document.file)[1].endswith(letters[name].encode())


def test_a_sheet_of_awards_says_that_its_draft_is_of_another_file(office, at_desk):
    office.verified(A)
    text = "Số: {}/TTr-HĐ;Mẫu, ngày 21 tháng 12 năm 2024\nTỜ TRÌNH\nVề việc đề nghị khen thưởng"
    clerk = dropped(at_desk(STANDING.person), a=text.format(7), b=text.format(8))
    clerk.click("Tờ trình khen thưởng, điền tay: a")
    clerk.press("Lưu nháp")
    clerk.open("/")
    assert "bản nháp theo Tờ trình số 7/" in clerk.click("Tờ trình khen thưởng, điền tay: b")
    clerk.press("Bỏ bản nháp đó")
    clerk.open("/")
    assert "Đã nhận: b.txt" in clerk.click("Tờ trình khen thưởng, điền tay: b")


def test_an_unread_paper_stands_beside_ten_kinds_and_its_other_units_are_told(office, at_desk):
    text = "Số: 9/UBND-VP;Mẫu, ngày 15 tháng 9 năm 2024\nPhường PX04 chậm nộp báo cáo."
    clerk = dropped(at_desk(STANDING.person), a=text)
    assert "Phường PX04 chậm nộp báo cáo." in clerk.click("Sổ không đọc được văn bản này: a")
    kinds, address = [link for link in clerk.page.links if "?as=" in link], clerk.page.response.url
    assert len(kinds) == 10
    for link in kinds:
        clerk.open(link)
        if clerk.named("_opened"):  # else it first asks what the act concerns
            assert "Đã nhận: a.txt" in clerk.page.main.text, link
    clerk.open(address.path)
    clerk.click("Văn bản phê bình")
    said = {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO", "documents.0.units": A}
    assert "nêu Phường PX04, mà việc này ghi cho Phường PX01" in clerk.press("Kiểm tra", said)


def test_a_complaint_and_the_councils_notice_need_only_their_figures(office, at_desk):
    office.agreed(A)
    clerk = dropped(browser := at_desk(STANDING.person), a=COMPLAINT, b=NOTICE)
    clerk.click("Kiến nghị về điểm, điền tay: a")
    clerk.press("Kiểm tra", {"claimed": "74"})
    clerk.press("Ghi vào sổ")
    raised, since = browser.ledger.journal.at(browser.recorded), browser.recorded
    assert (raised.facts.matter.criterion, raised.facts.claimed) == ("I.3", 74)
    assert raised.facts.reason == "Phường đề nghị giữ 74 điểm tại mục I.3."
    place = {"season": "2024", "dispute": raised.stream.rpartition("/")[2]}
    office.put("dispute.escalate", HEAD, **place, reason="Không thống nhất", on=date(2024, 12, 1))
    clerk.open("/")
    clerk.click("Ghi kết luận về kiến nghị của Phường PX01")
    clerk.press("Kiểm tra", {"effects.0.points": "73"})
    clerk.press("Ghi vào sổ", {"_sure": "1"})
    events = browser.ledger.journal.since(since, limit=20)
    (ruled,) = (r for r in events if r.topic.startswith("dispute.council-decision"))
    assert (ruled.on, ruled.facts.document.date) == (date(2024, 12, 12), date(2024, 12, 14))
    assert (ruled.facts.ballot.members, ruled.facts.ballot.votes_for) == (7, 5)
    assert ruled.facts.reasons.startswith("Chấp nhận một phần")


@pytest.mark.parametrize(
    ("says", "day"),
    [
        ("Chiều ngày 12 tháng 12 năm 2024, Hội đồng đã họp.", 12),
        ("Vào hồi 14 giờ ngày 12/12/2024 đã diễn ra phiên họp.", 12),
        ("Ngày 02/12/2024, Phường Mẫu gửi kiến nghị.", None),
        ("Ngày 20/12/2024, Hội đồng sẽ họp tiếp.", None),
    ],
)
def test_only_the_sentence_on_the_session_gives_its_day(says, day):
    head = TableHead(["Kết luận của Hội đồng", says], "", (), date(2024, 12, 14), "", "Hội đồng")
    assert day_held(head) == (day and date(2024, 12, day))


def test_each_ruling_has_its_own_vote():
    lines = [
        "Có 11/13 ủy viên dự họp.",
        "1. Về kiến nghị của Trường TH Sen:",
        "Không chấp nhận; 09 thành viên tán thành, 02 thành viên không tán thành.",
        "2. Chấp nhận kiến nghị của Thôn 2 (11/11 nhất trí).",
    ]
    assert ruling_on(lines, "Trường Tiểu học Sen") == lines[1:3]
    assert [*vote_on_ruling(lines, "Trường Tiểu học Sen").values()] == ["13", "9", "2"]
    assert [*vote_on_ruling(lines, "Thôn 2").values()] == ["13", "11"]


def test_unread_minutes_are_attached_to_the_table_that_is_typed_from_them(office, at_desk):
    office.reviewing(A)
    clerk = dropped(at_desk(STANDING.person), a="Số: 9/BB-C1;Mẫu, ngày 15 tháng 12 năm 2024")
    clerk.click("Sổ không đọc được văn bản này: a")
    clerk.open(f"{clerk.page.response.url.path}?as=cluster.adjust")
    if not clerk.named(f"{A}/I.1"):
        clerk.press("Tiếp tục", {"cluster": "C1"})
    assert "Đã nhận: a.txt" in clerk.press("Tiếp tục", {f"{A}/I.1": "301"})
