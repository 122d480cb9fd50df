"""The clerk drops any files in one place; each is recorded as it was shown, on its paper's day."""

import re
from datetime import date
from functools import partial
from io import BytesIO
from unittest.mock import patch

import openpyxl
import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.remaining_names import remaining_name_notices
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import Layer
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.letter_fields import suggested_fields
from ledger.importing.documents.recognising import LETTER_PATTERNS, FileSummary, summarise_file
from ledger.kernel.refusals import NotAllowed
from ledger.rulebook.regulation import regulation
from ledger.tables import open_sheets
from ledger.tables.questions import CHOICE_PREFIX
from tests.acts.conftest import COUNCIL, HEAD, OFFICE, PAPER, STANDING, member
from tests.desk.test_office_files import A, load, workbook
from tests.desk.test_preview import LINES, PLACE, SOUND, Previewing
from tests.regulations.test_small_office_pages import PRIZES
from tests.regulations.test_small_seasons import C1, HUNDRED, send
from tests.regulations.ward import PROVINCE, WARD, under
from tests.tables.papers_in_prose import paper

CRITERIA = "TT;Nội dung;Điểm chuẩn"
RATED = "TT;Tên chi bộ;Xếp loại\n1;Chi bộ Phường PX01;Hoàn thành tốt nhiệm vụ"
GRADED = "Kết quả xếp loại thi đua;;\nTT;Đơn vị;Xếp loại\n1;Sen;Hoàn thành tốt nhiệm vụ"


def dropped(browser, **files):
    sent = [("files", (name, content)) for name, content in files.items()]
    return Previewing(browser, browser.send("/desk/PNV:STANDING_BODY/inbox", files=sent))


def waiting(clerk):
    return [one.text for one in clerk.page.main.one("section", id="inbox").all("li")]


def form_of(unit, day):
    rows = [(unit,), (f"Mẫu, ngày {day} tháng 11 năm 2024",), *SOUND[1:]]
    return workbook(*rows)


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("STT;Tên đơn vị;Ghi chú\n1;Trường Sen;", "unit-list"),
        (f"{CRITERIA};Điểm tự chấm\n1;Thu;30;", "criteria.issue"),
        (f"{CRITERIA};Điểm tự chấm\n1;Thu;30;28", "cluster.submit-scores"),
        (f"{CRITERIA};Sen;\n;;;Tự chấm;Khối chấm\n1;Thu;30;28;27", "cluster.adjust"),
        (f"{CRITERIA};Sen;Mai\n1;Thu;30;28;27", ""),
        (RATED, "party-rating.record-units"),
        ("Tên tập thể;Hình thức khen thưởng;TT;Số điểm\nSen;Giấy khen;1;95", "award.propose-all"),
        ("Đơn vị;Năm;Hình thức khen thưởng\nSen;2022;Giấy khen", "results.record"),
        ("Số, ký hiệu;Ngày;Đơn vị\n45/VP;21/05/2024;Sen", "reprimand.forward"),
        ("Đơn vị;Điểm tự chấm;Xếp hạng;Đề nghị khen thưởng\nSen;95;1;Giấy khen", ""),
        ("BIÊN BẢN;;\nĐơn vị;Tiêu chí 1;Tiêu chí 2\nSen;30;28", "cluster.adjust"),
        (f"{GRADED}\nNơi nhận:;;\n- Thường trực Đảng ủy;;", ""),
        (f"Căn cứ ý kiến của Đảng ủy;;\n{GRADED}", ""),
        (f"ĐẢNG ỦY PHƯỜNG;;\n{GRADED}", "party-rating.record-units"),
        ("LỊCH TRỰC TẾT;;\nSTT;Đơn vị;Số người\n1;Sen;2", ""),
        ("Món;Giá\nPhở;40", ""),
    ],
)
def test_a_file_is_recognised_by_its_headings(text, kind):
    glance = summarise_file(open_sheets("a.csv", text.encode()), "1")
    assert FileSummary.of(glance.json).kind == kind


@pytest.mark.resting
def test_files_wait_in_order_and_self_scores_are_recorded_together(office, at_desk):
    browser = at_desk(STANDING.person)
    clerk = dropped(
        browser, scan=b"%PDF-1.7", dang=RATED.encode(), again=RATED.encode(),
        a=form_of("Phường PX01", 16), b=form_of("Phường PX04", 17),
    )  # fmt: skip
    scores, ratings, scan = waiting(clerk)
    assert "b · Phường PX04 · năm 2024 · ngày 17/11/2024" in scores
    assert "là tệp PDF" in scan
    since = browser.recorded
    clerk.click("Điểm tự chấm: 2 tệp")
    assert "là hôm nay" not in clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    assert [browser.ledger.journal.at(since + n).on.day for n in (1, 2)] == [16, 17]
    assert waiting(clerk) == [ratings, scan]
    clerk.press("Bỏ tệp này")
    clerk.click("Xếp loại tổ chức đảng: dang")
    with pytest.raises(AssertionError, match="Tệp không ghi ngày"):
        clerk.press("Đưa vào phiếu")
    clerk.click("Là bảng khác")
    assert "thành tích các năm trước" in clerk.press("Tiếp tục", {"_kind": "results.record"})


@pytest.mark.resting
def test_our_own_forms_are_read_together_and_a_faulty_one_comes_back_alone(office, at_desk):
    files = {}
    for name, unit, first in (("a.xlsx", A, 7), ("b.xlsx", "PX04", "bảy")):
        path = f"/desk/{unit}:MEMBER/seasons/2024/units/{unit}/self-score.xlsx"
        book = openpyxl.load_workbook(
            BytesIO(at_desk(member(unit).person).client.get(path).content)
        )
        for n, cell in enumerate(
            c for (c,) in book["Tự chấm"]["E7:E40"] if not c.protection.locked
        ):
            cell.value = 0 if n else first
        book.save(saved := BytesIO())
        files[name] = saved.getvalue()
    clerk = dropped(at_desk(STANDING.person), **files)
    assert "PX01: 8 trên 8 tiêu chí, cộng lại 7,00" in clerk.click("Điểm tự chấm: 2 tệp")
    (link,) = (link for link in clerk.page.links if "/marked/" in link)
    sheet = openpyxl.load_workbook(BytesIO(clerk.client.get(link).content))["Tự chấm"]
    assert "bảy" in [cell.value for row in sheet for cell in row if cell.comment]


@pytest.mark.resting
def test_a_name_is_recognised_once_the_list_is_recorded_and_its_spelling_mended(office, at_desk):
    listed = "Đơn vị;Khối\nTrường Kim Đông;Khối Trường".encode()
    clerk = dropped(at_desk(STANDING.person), tc=form_of("TRƯỜNG KIM ĐỒNG", 16), ds=listed,
        dang=RATED.replace("Phường PX01", "Trường Kim Đồng").encode())  # fmt: skip
    clerk.click("Danh sách đơn vị: ds")
    clerk.press("Ghi vào sổ")
    assert "chưa rõ của nơi nào" in waiting(clerk)[0]
    clerk.click("Xếp loại tổ chức đảng: dang", "Sửa tên viết sai")
    clerk.press("Sửa tên")
    assert "chờ có bộ tiêu chí Trường Kim Đồng" in waiting(clerk)[0]


def test_the_paper_above_a_table_fills_the_acts_fields(office, at_desk):
    paper, browser = "Quyết định số 88-QĐ/ĐU ngày 08/11/2024", at_desk(STANDING.person)
    clerk = dropped(browser, dang=f"Đảng ủy Mẫu;;\n(Kèm theo {paper});;\n{RATED}".encode())
    clerk.click("Xếp loại tổ chức đảng: dang")
    clerk.press("Đưa vào phiếu", {"on_behalf_of": "QU"})
    clerk.press("Ghi vào sổ")
    rated = browser.ledger.journal.at(browser.recorded)
    assert (rated.on, rated.facts.rated_by) == (date(2024, 11, 8), "Đảng ủy Mẫu")
    assert (rated.facts.document.printed, rated.facts.status) == (paper, "OFFICIAL")


def test_a_figure_that_changed_since_the_preview_is_shown_and_not_set_back(office, at_desk):
    office.reviewing(A)
    head = at_desk(HEAD.person)
    was = head.ledger.state(Scorecard, "2024", A).figures(Layer.COUNCIL)["I.3"]
    text = f"TT;Nội dung;Phường {A}\nI.1;Tiêu chí I.1;301\nI.3;Tiêu chí I.3;{was:.0f}".encode()
    seen = Previewing(head, load(head, f"{HEAD.body}:HEAD", "cluster.adjust", text, **PLACE))
    office.put(
        "cluster.adjust", HEAD, **PLACE, reason="Theo quyết toán", documents=[{"printed": "BB 3"}],
        lines=[{"unit": A, "criterion": "I.3", "points": "50", "seen": was}],
    )  # fmt: skip
    again = seen.press("Đưa vào phiếu", {"reason": "Theo biên bản"})
    assert "I.3: sổ nay có 50,00" in again
    assert "I.1: sổ nay có" not in again


def test_a_dateline_left_from_last_years_form_is_told(office, at_desk):
    old = workbook(("Phường PX01",), ("Mẫu, ngày 16 tháng 11 năm 2023",), *SOUND[1:])
    assert "trước năm thi đua" in dropped(at_desk(STANDING.person), a=old).click("Điểm tự chấm: a")


@pytest.mark.parametrize("owner", ["Đơn vị: Công đoàn Phường PX01", "CÔNG ĐOÀN PHƯỜNG PX01"])
def test_a_form_whose_owner_only_has_a_units_name_in_its_own_is_asked_about(office, at_desk, owner):
    forms = {"a": owner, "b": "Đơn vị: UBND phường PX04, quận Mẫu"}
    clerk = dropped(at_desk(STANDING.person), **{n: form_of(u, 16) for n, u in forms.items()})
    assert "Sổ cần hỏi 1 điều" in (shown := clerk.click("Điểm tự chấm: 2 tệp"))
    assert "PX04: 8 trên 8" in shown


LETTER = "sep=;\nSố: 31/UBND-VP;Mẫu, ngày 15 tháng 9 năm 2024\nV/v phê bình"


def test_a_letter_leads_to_its_form_with_its_paper(office, at_desk):
    clerk = dropped(at_desk(STANDING.person), a=LETTER.encode())
    clerk.click("Văn bản phê bình, nhắc nhở, điền tay: a")
    assert 'value="Công văn số 31/UBND-VP ngày 15/09/2024"' in clerk.page.response.text


@pytest.mark.parametrize("keeps", [True, False])
def test_a_letter_is_its_documents_file_unless_the_clerk_removes_it(office, at_desk, keeps):
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.txt": LETTER.encode()})
    assert "Đã nhận: a.txt" in clerk.click("Văn bản phê bình, nhắc nhở, điền tay: a.txt")
    if not keeps:
        clerk.press("Bỏ tệp này")
    said = {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO", "documents.0.units": A}
    clerk.press("Kiểm tra", said)
    clerk.press("Ghi vào sổ")
    file = browser.ledger.journal.at(browser.recorded).facts.documents[0].document.file
    assert (file and browser.ledger.file(file)[1]) == (LETTER.encode() if keeps else None)


def test_too_many_files_are_refused_with_the_limit(office, at_desk):
    files = [("files", (f"{n}.csv", b"a")) for n in range(101)]
    page = at_desk(STANDING.person).send("/desk/PNV:STANDING_BODY/inbox", files=files, status=422)
    assert "tối đa 100 tệp" in page.main.text


@pytest.mark.resting
def test_a_self_score_among_several_keeps_the_number_of_its_paper_and_its_file(office, at_desk):
    book = openpyxl.load_workbook(BytesIO(form_of("Phường PX01", 16)))
    book.active.insert_rows(1)
    book.active["A1"] = "Số: 20/BC-UBND"
    book.save(saved := BytesIO())
    browser = at_desk(STANDING.person)
    files = {"a.xlsx": saved.getvalue(), "b.xlsx": form_of("Phường PX04", 17)}
    clerk = dropped(browser, **files)
    clerk.click("Điểm tự chấm: 2 tệp")
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    papers = [browser.ledger.journal.at(browser.recorded - n).facts.document for n in (1, 0)]
    assert papers[0].number == "20"
    assert [browser.ledger.file(paper.file)[1] for paper in papers] == [*files.values()]


def test_an_old_decision_is_cited_by_its_number_and_its_signer_gets_no_award(office, at_desk):
    rows = [("Đơn vị", "Năm", "Khen thưởng"), ("Phường PX01", 2022, "Giấy khen")]
    rows += [("NGƯỜI LẬP", None, "CHỦ TỊCH"), ("Lê Thị Mai", None, "Trần Văn Bình")]
    head = ("Số: 3/QĐ-UBND", "Mẫu, ngày 28 tháng 12 năm 2022")
    clerk = dropped(browser := at_desk(STANDING.person), a=workbook(head, *rows))
    assert "khen thưởng cá nhân" not in clerk.click("Thành tích các năm trước: a")
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    assert browser.ledger.journal.at(browser.recorded).facts.document.date == date(2022, 12, 28)


def test_the_answer_on_a_near_name_holds_for_the_other_waiting_files(office, at_desk):
    earlier = "Đơn vị;Năm;Khen thưởng\nPHƯỜNG PX01X;2022;Giấy khen"
    rated = RATED.replace("PX01", "PX01x").encode()
    clerk = dropped(at_desk(STANDING.person), a=earlier.encode(), b=rated)
    start = clerk.page
    clerk.click("Xếp loại tổ chức đảng: b")
    key = re.search(rf'name="({CHOICE_PREFIX}\w+)"', clerk.page.response.text)[1]
    clerk.press("Trả lời và đọc lại", {key: A})
    clerk.page = start
    assert "Sổ cần hỏi" not in (shown := clerk.click("Thành tích các năm trước: a"))
    assert "PX01X» là đơn vị nào" in shown


def test_a_letter_leaves_the_list_when_it_is_recorded_and_another_stays(office, at_desk):
    other = LETTER.replace("31/", "32/")
    clerk = dropped(at_desk(STANDING.person), a=LETTER.encode(), b=other.encode())
    clerk.click("Văn bản phê bình, nhắc nhở, điền tay: a")
    said = {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO", "documents.0.units": A}
    clerk.press("Kiểm tra", said)
    clerk.press("Ghi vào sổ")
    (left,) = waiting(clerk)
    assert "điền tay: b" in left


def test_a_letter_dated_outside_the_year_is_told_so(office, at_desk):
    under(office.stand, WARD)  # the clerk has held the role since 2024
    clerk = dropped(at_desk(STANDING.person), a=LETTER.replace("2024", "2025").encode())
    assert "15/09/2025, ngoài năm thi đua" in waiting(clerk)[0]
    clerk.click("Văn bản phê bình, nhắc nhở, điền tay: a")
    said = {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO", "documents.0.units": A}
    checked = clerk.press("Kiểm tra", said)
    assert "15/09/2025, ngoài năm thi đua (từ 01/01/2026 đến 31/12/2026)" in checked


def test_a_day_before_the_year_and_its_roles_is_no_missing_right(office):
    outside = "15/09/2023, ngoài năm thi đua (từ 01/01/2024 đến 31/12/2024)"
    batch = {
        "season": "2024",
        "batch": "D1",
        "month": "2023-09",
        "nil": True,
        "on": date(2023, 9, 15),
    }
    assert outside in office.refused(NotAllowed, "reprimand.forward", OFFICE, **batch).says
    assert "không có quyền" in office.refused(NotAllowed, "reprimand.forward", HEAD, **batch).says


def test_a_table_that_is_typed_by_hand_leaves_the_list_and_another_stays(office, at_desk):
    table = f"{LETTER};\nSố, ký hiệu;Ngày;Đơn vị\n45/VP;21/05/2024;Phường PX01"
    other = table.replace("31/", "32/")
    clerk = dropped(at_desk(STANDING.person), a=table.encode(), b=other.encode())
    clerk.click("Văn bản phê bình, nhắc nhở: a", "Là bảng khác", "Văn bản phê bình, nhắc nhở")
    said = {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO", "documents.0.units": A}
    clerk.press("Kiểm tra", said)
    clerk.press("Ghi vào sổ")
    (left,) = waiting(clerk)
    assert "nhắc nhở: b" in left


@pytest.mark.parametrize("title", ["Kết quả xếp loại thi đua", "Kết quả xếp loại"])
def test_grades_that_are_typed_by_hand_leave_the_list(stand, office, at_desk, title):
    """Under the second title, nothing tells the table from one of party ratings."""
    ward = under(stand, PROVINCE, HUNDRED)
    send(ward, A, "58", "37")
    ward.put("cluster.open-reviews", HEAD, **C1)
    ward.put("cluster.complete-reviews", HEAD, **C1)
    ward.put("scorecard.verify", STANDING, **ward.of(A))
    number = "Số: 801/QĐ-UBND;;\n"
    rows = (number + GRADED.replace("Kết quả xếp loại thi đua", title)).split("\n")
    table = workbook(*(row.split(";") for row in rows))
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.xlsx": table})
    assert len(waiting(clerk)) == 1
    clerk.open("/desk/PNV:STANDING_BODY/acts/grade.decide-all?season=2026&cluster=C1")
    post = clerk.client.post
    with patch.object(
        clerk.client, "post", partial(post, files={"document.upload": ("a.xlsx", table)})
    ):
        typed = {"document.printed": "Quyết định số 801/QĐ-UBND", "on_behalf_of": "Hội đồng"}
        said = clerk.press("Kiểm tra và ghi", typed)
    assert (said if said.startswith("Đã ghi") else clerk.press("Ghi vào sổ")).startswith("Đã ghi")
    assert "a.xlsx" not in browser.read("/").main.text


def test_a_workbook_of_several_units_is_not_said_to_be_entered_for_the_first(office, at_desk):
    table = workbook(
        ["BẢNG TỔNG HỢP ĐIỂM TỰ CHẤM"], ["Mẫu, ngày 16 tháng 11 năm 2024"],
        ("TT", "Nội dung", "Điểm chuẩn", "Phường PX01", "Phường PX04"),
        *((code, f"Tiêu chí {code}", most, 0, 0) for code, most, *_ in LINES),
    )  # fmt: skip
    clerk = dropped(at_desk(STANDING.person), a=table)
    clerk.click("Điểm tự chấm: a")
    assert "ghi thay từng đơn vị" in clerk.press("Đưa vào phiếu")


def test_units_that_are_not_ticked_are_not_said_to_be_missing_from_the_file(office, at_desk):
    letter = paper(
        "2-TB/ĐU", "THÔNG BÁO", "kết quả xếp loại các chi bộ",
        "Xếp loại Hoàn thành tốt nhiệm vụ đối với Chi bộ Phường PX01.",
        "Chi bộ Phường PX04 cũng như vậy.",
    )  # fmt: skip
    clerk = dropped(at_desk(STANDING.person), **{"a.docx": letter})
    clerk.click("Xếp loại tổ chức đảng: a")
    (key,) = {name for name in clerk.named("") if name.startswith("chon-dong-")}
    shown = clerk.press("Trả lời", {key: "1b"})
    assert re.search("Lần này không ghi xếp loại của [^.]*PX04", shown)
    assert "Tệp không có" not in shown


def test_the_closing_of_a_letter_is_no_part_of_its_reason(office):
    choices = Choices(office.stand.ledger, STANDING, ACTIONS["dispute.raise"], {"season": "2024"})
    lines = ["Đề nghị xem lại điểm.", "Nơi nhận:", "- Khối trưởng.", "- Lưu: VT.", "HIỆU TRƯỞNG"]
    assert suggested_fields("dispute.raise", lines, choices)["reason"] == lines[0]


COMPLAINT = "sep=;\nUBND PHƯỜNG PX01;\nSố: 61/CV-UBND;Mẫu, ngày 27 tháng 11 năm 2024\nV/v kiến nghị điểm thi đua"


@pytest.mark.parametrize(
    ("subject", "is_complaint"),
    [
        ("V/v kiến nghị điểm Vệ sinh môi trường", True),
        ("V/v đề nghị xem xét lại điểm\nTheo báo cáo thẩm định điểm", True),
        ("V/v xin phúc tra kết quả chấm điểm\nTiêu chí;Tự chấm;Khối chấm\nThu;55;53", True),
        ("ĐƠN KHIẾU NẠI\nThôn bị trừ 2 điểm theo công văn về việc phê bình", True),
        ("V/v kiến nghị sửa chữa điểm trường", False),
        ("V/v trả lời đơn kiến nghị về điểm thi đua", False),
        ("V/v điểm của thôn\nĐã nhận công văn về việc kiến nghị điểm thưởng", False),
        ("THÔNG BÁO\nVề việc khiếu nại điểm thi đua", False),
    ],
)
def test_a_complaint_is_known_by_its_own_subject_and_no_letter_is_a_review(subject, is_complaint):
    text = f"sep=;\nTHÔN MAI;\nSố: 5/CV-TM\n{subject}\nKhối chấm Vệ sinh môi trường 53."
    glance = summarise_file(open_sheets("a.csv", text.encode()), "1")
    assert (glance.kind, glance.manual_act) == ("", "dispute.raise" if is_complaint else "")


def test_a_table_whose_title_mentions_a_complaint_stays_a_table():
    title = "BẢNG TỔNG HỢP ĐIỂM (sau khi xét đơn kiến nghị về điểm)"
    text = f"sep=;\n{title}\nTiêu chí;Tự chấm;Khối chấm\nThu;55;53"
    assert summarise_file(open_sheets("a.csv", text.encode()), "1").kind == "cluster.adjust"


def test_a_letter_that_names_no_year_is_of_the_season_of_its_day(office, at_desk):
    office.put("season.open-next", STANDING, season="2024")
    office.stand.ledger.today = lambda: date(2025, 12, 1)
    later = COMPLAINT.replace("2024", "2025").encode()
    clerk = dropped(at_desk(STANDING.person), a=COMPLAINT.encode(), b=later)
    for name, season in (("a", "2024"), ("b", "2025")):
        clerk.open("/")
        clerk.click(f"Kiến nghị về điểm, điền tay: {name}")
        assert clerk.page.response.url.params["season"] == season


def test_letters_wait_where_they_have_to_be_recorded(office, at_desk):
    review = (
        "sep=;\nMẫu, ngày {} tháng 11 năm 2024\nBIÊN BẢN;;\nĐơn vị;Tiêu chí 1;Tiêu chí 2\nSen;3;2"
    )
    files = {
        "e": RATED,
        "d": review.format(28),
        "c": COMPLAINT,
        "b": review.format(27),
        "a": LETTER,
    }
    clerk = dropped(at_desk(STANDING.person), **{n: text.encode() for n, text in files.items()})
    assert [re.search(r": (\w)", one)[1] for one in waiting(clerk)] == [*"abcde"]


def test_a_complaint_about_points_is_recorded_as_its_units_disagreement(office, at_desk):
    office.agreed(A)
    files = {"a.txt": COMPLAINT.encode(), "b": LETTER.encode()}
    clerk = dropped(browser := at_desk(STANDING.person), **files)
    clerk.click("Kiến nghị về điểm, điền tay: a.txt")
    clerk.press("Kiểm tra", {"criterion": "I.3", "claimed": "74", "reason": "Sai"})
    clerk.press("Ghi vào sổ")
    raised = browser.ledger.journal.at(browser.recorded)
    assert (raised.on_behalf_of, raised.on, raised.source.number) == (A, date(2024, 11, 27), "61")
    assert browser.ledger.file(raised.source.file)[1] == COMPLAINT.encode()
    (left,) = waiting(clerk)
    assert "điền tay: b" in left
    clerk.open("/seasons/2024/disputes")
    assert "Nêu ý kiến khác nhau" in clerk.click("Ghi ý kiến, kiến nghị của một đơn vị")


@pytest.mark.parametrize(("stage", "is_offered"), [("reviewing", True), ("agreed", False)])
def test_applying_a_reprimand_is_offered_only_for_an_open_card(office, at_desk, stage, is_offered):
    getattr(office, stage)(A)
    clerk = dropped(at_desk(STANDING.person), a=LETTER.encode())
    clerk.click("Văn bản phê bình, nhắc nhở, điền tay: a")
    said = {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO", "documents.0.units": A}
    clerk.press("Kiểm tra", said)
    clerk.press("Ghi vào sổ")
    links = [one.attributes["href"] for one in clerk.page.main.all("a")]
    assert any(link.endswith("apply-reprimand?season=2024") for link in links) is is_offered


def test_minutes_without_a_number_are_known_by_their_day_and_typed_as_they_are(office, at_desk):
    minutes = "sep=;\nHỘI ĐỒNG TĐKT;Mẫu, ngày {} tháng 11 năm 2024\nBIÊN BẢN KIỂM PHIẾU"
    files = {name: minutes.format(day).encode() for name, day in (("a", 18), ("b", 19))}
    clerk = dropped(at_desk(STANDING.person), **files)
    clerk.click("Kết quả bỏ phiếu, điền tay: a")
    count = {
        "level": "CITY_FLAG",
        "members": "9",
        "results.0.unit": "Phường PX01",
        "results.0.in_favour": "8",
    }
    shown = clerk.press("Kiểm tra", count | {"document.printed": "Biên bản kiểm phiếu"})
    assert "8 phiếu đồng ý, trên tổng số 9 thành viên;" in shown
    clerk.press("Ghi vào sổ")
    (left,) = waiting(clerk)
    assert "điền tay: b" in left


@pytest.mark.parametrize(
    ("heading", "cell", "name"),
    [
        ("Đơn vị", "Chi bộ Trường Sen", "Chi bộ Trường Sen"),
        ("Tên đảng bộ", "Trường Sen", "Đảng bộ Trường Sen"),
        ("Tên chi bộ, đảng bộ", "Trường Sen", "Tổ chức đảng Trường Sen"),
    ],
)
def test_a_new_party_organisation_has_the_name_in_the_list(office, at_desk, heading, cell, name):
    listed = "Đơn vị;Khối\nTrường Sen;Khối Trường".encode()
    rated = (
        f"Đảng ủy Mẫu;;\n(Kèm theo Quyết định số 88-QĐ/ĐU ngày 08/11/2024);;\nTT;{heading};Xếp loại"
    )
    files = {"ds": listed, "dang": f"{rated}\n1;{cell};Hoàn thành tốt nhiệm vụ".encode()}
    clerk = dropped(browser := at_desk(STANDING.person), **files)
    clerk.click("Danh sách đơn vị: ds")
    clerk.press("Ghi vào sổ")
    clerk.click("Xếp loại tổ chức đảng: dang")
    shown = clerk.press("Đưa vào phiếu", {"on_behalf_of": "QU", "covered_from": "08/11/2024"})
    assert "từ ngày 08/11/2024: văn bản xếp loại không nêu ngày này" in shown
    since = browser.recorded
    clerk.press("Ghi vào sổ")
    made, covered, rated = (browser.ledger.journal.at(since + n) for n in (1, 2, 3))
    assert (made.facts.name, covered.facts.from_day) == (name, date(2024, 11, 8))
    assert [one.on_behalf_of for one in (made, covered, rated)] == [None, None, "QU"]


@pytest.mark.parametrize(
    ("symbol", "chosen", "whose"),
    [
        ("HĐTĐKT", "Theo", "HD"),
        ("HĐND", "Theo", None),
        ("UBND", "Hội đồng", "HD"),
        ("HĐTĐKT", "Nơi khác", None),
    ],
)
def test_who_appointed_a_head_is_read_from_the_paper_and_can_be_changed(
    office, at_desk, symbol, chosen, whose
):
    listed = f"Số: 5/QĐ-{symbol};;\nĐơn vị;Khối;Vai trò\nTrường Sen;Khối Trường;Trưởng"
    clerk = dropped(browser := at_desk(STANDING.person), ds=listed.encode())
    clerk.click("Danh sách đơn vị: ds")
    shown = clerk.press("Đọc lại", {"appointer": chosen})
    assert f"Sổ sẽ ghi: {'Hội đồng TĐKT quận' if whose else 'Nơi khác'}" in shown
    clerk.press("Ghi vào sổ")
    assigned, noted = (browser.ledger.journal.at(browser.recorded - n) for n in (1, 0))
    assert f"{assigned.facts.from_day:%d/%m/%Y}» do người ghi chọn" in noted.facts.words()
    assert (assigned.facts.role, assigned.on_behalf_of) == ("HEAD", whose)


@pytest.mark.parametrize(
    ("chosen", "whose"), [({}, ("HD", "COUNCIL")), ({"on_behalf_of": "UBQ"}, ("UBQ", "DISTRICT"))]
)
def test_criteria_stand_in_the_name_of_their_papers_issuer(office, at_desk, chosen, whose):
    under(office.stand, PRIZES, None)
    head = "HỘI ĐỒNG THI ĐUA - KHEN THƯỞNG;;\nSố: 2/HD-HĐTĐKT;Mẫu, ngày 20 tháng 1 năm 2026;"
    table = f"{head}\nTIÊU CHÍ NĂM 2026;;\n{CRITERIA}\n1;Thu;60\n2;Chi;40"
    clerk = dropped(browser := at_desk(STANDING.person), a=table.encode())
    assert "Ghi thay cho" in clerk.click("Bộ tiêu chí: a")
    assert "ghi thay" in clerk.press("Đưa vào phiếu", chosen)
    clerk.press("Ghi vào sổ")
    author = browser.ledger.journal.at(browser.recorded).author
    assert (author.body, author.role) == whose


@pytest.mark.parametrize("keeps", ["1", ""])
@pytest.mark.resting
def test_a_table_is_kept_as_its_paper_unless_the_clerk_declines(office, at_desk, keeps):
    head = [("Đảng ủy Mẫu",), ("(Kèm theo Quyết định số 88-QĐ/ĐU ngày 08/11/2024)",)]
    book = workbook(*head, *(line.split(";") for line in RATED.splitlines()))
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.xlsx": book})
    clerk.click("Xếp loại tổ chức đảng: a")
    preview = clerk.page
    clerk.press("Đưa vào phiếu", {"on_behalf_of": "QU"})
    clerk.open(preview.response.url.path)
    clerk.press("Đưa vào phiếu", {"keeps_file": keeps})
    clerk.press("Ghi vào sổ")
    file = browser.ledger.journal.at(browser.recorded).facts.document.file
    assert (file and browser.ledger.file(file)[1]) == (book if keeps else None)
    assert not [*remaining_name_notices(browser.ledger, "HD", "x", ["Lê Một"])]
    told = remaining_name_notices(browser.ledger, "HD", "x", ["Đảng ủy Mẫu"])
    assert any(says.startswith("tệp kèm sự kiện số") for says in told) is bool(keeps)


@pytest.mark.parametrize("person", ["", "Lê Thị Mai"])
def test_a_list_of_units_is_kept_only_if_it_names_no_person(office, at_desk, person):
    book = workbook(
        ("Đơn vị", "Khối", "Người liên hệ"), ("Trường Sen", "Khối Trường", person), sheet="DS"
    )
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.xlsx": book})
    clerk.click("Danh sách đơn vị: a")
    clerk.press("Ghi vào sổ")
    file = browser.ledger.journal.at(browser.recorded - 1).facts.document.file
    assert (file and browser.ledger.file(file)[1]) == (None if person else book)


def test_the_councils_minutes_wait_until_their_disagreements_are_decided(office, at_desk):
    office.agreed(A)
    award = regulation().awards[-1].name
    minutes = (
        "sep=;\nHỘI ĐỒNG TĐKT;\nSố: 3/BB-HĐTĐKT;Mẫu, ngày 14 tháng 12 năm 2024\nBIÊN BẢN\n"
        "Kết quả bỏ phiếu\nTT;Đơn vị;Hình thức khen thưởng;Số phiếu đồng ý\n"
        f"1;Phường PX01;{award};9/9\nKiến nghị của Phường PX01: không chấp nhận."
    )
    clerk = dropped(at_desk(STANDING.person), a=COMPLAINT.encode(), **{"b.txt": minutes.encode()})
    clerk.click("Kiến nghị về điểm, điền tay: a")
    clerk.press("Kiểm tra", {"criterion": "I.3", "claimed": "74", "reason": "Sai"})
    clerk.press("Ghi vào sổ")
    assert "còn nói về kiến nghị" in clerk.click("Kết quả bỏ phiếu: b.txt")
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    ruling, recorded = waiting(clerk)
    assert "Nếu b.txt có kết luận" in ruling
    assert "đã ghi số phiếu" in recorded
    clerk.click("Ghi kết luận về kiến nghị của Phường PX01")
    assert "dispute.escalate" in clerk.page.response.url.path
    place = dict(clerk.page.response.url.params)
    office.put("dispute.escalate", HEAD, **place, reason="Không thống nhất")
    clerk.open("/")
    clerk.click("Ghi kết luận về kiến nghị của Phường PX01")
    assert 'value="Biên bản số 3/BB-HĐTĐKT ngày 14/12/2024"' in clerk.page.response.text
    assert "Đã nhận: b.txt" in clerk.page.main.text
    office.put("dispute.decide", COUNCIL, **place, outcome="STANDS", reasons="Đúng", document=PAPER)
    clerk.open("/")
    assert waiting(clerk) == []


@pytest.mark.parametrize(
    ("subject", "act"),
    [
        ("Ban hành Quy chế thi đua\nĐiều 2. Đủ điểm thì được tặng Giấy khen", "regulation.issue"),
        ("Về việc tặng Giấy khen\nCăn cứ Quyết định ban hành Quy chế", "award.decide-all"),
        ("Về việc khen thưởng tổng kết năm 2024", "award.decide-all"),
    ],
)
def test_a_decision_that_issues_rules_is_no_decision_on_awards(office, at_desk, subject, act):
    text = f"sep=;\nSố: 15/QĐ-UBND;\nQUYẾT ĐỊNH\n{subject}".encode()
    assert summarise_file(open_sheets("a.csv", text), "1").manual_act == act
    clerk = dropped(at_desk(STANDING.person), a=text)
    assert ("chờ có đề nghị khen thưởng" in waiting(clerk)[0]) is (act == "award.decide-all")
    office.verified(A)
    level = regulation().awards[-1].code
    office.put("award.propose", COUNCIL, **office.of(A), level=level, document=PAPER)
    clerk.open("/")
    page = clerk.click(f"{LETTER_PATTERNS[act][0].capitalize()}, điền tay: a")
    assert ("Soạn quy định" in page) is (act == "regulation.issue")


def test_a_decision_does_not_open_in_a_shared_draft_that_lacks_it(office, at_desk):
    office.verified(A)
    award = regulation().awards[-1]
    office.put("award.propose", COUNCIL, **office.of(A), level=award.code, document=PAPER)
    decision = paper("15/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng")
    clerk = dropped(at_desk(STANDING.person), **{"a.docx": decision})
    clerk.click("Quyết định khen thưởng, điền tay: a.docx")
    with_file = clerk.page.response.url
    clerk.open(f"{with_file.path}?season=2024")
    clerk.press("Kiểm tra")
    assert clerk.open(str(with_file)).startswith("Còn một bản nháp khác")
    clerk.press("Bỏ bản nháp đó")
    assert clerk.open(str(with_file)).startswith("Quyết định khen thưởng nhiều đơn vị")


@pytest.mark.parametrize(
    ("words", "unit"),
    [
        ("Phê bình Phường PX01. Khen Phường PX04.", "PX01"),
        ("Giao Phường PX04 phê bình Phường PX01.", None),
    ],
)
def test_a_letter_suggests_a_unit_only_if_it_blames_just_one(office, words, unit):
    choices = Choices(
        office.stand.ledger, STANDING, ACTIONS["reprimand.forward"], {"season": "2024"}
    )
    assert suggested_fields("reprimand.forward", [words], choices).get("documents.0.units") == unit


@pytest.mark.parametrize(
    ("granted", "is_doubted"), [(["PX04"], True), (["PX01"], False), (["PX01", "PX04"], False)]
)
def test_a_decision_that_names_another_unit_than_the_proposal_is_doubted(
    office, at_desk, granted, is_doubted
):
    office.verified("PX01")
    award = regulation().awards[-1]
    office.put("award.propose", COUNCIL, **office.of("PX01"), level=award.code, document=PAPER)
    rows = [(f"Phường {unit}", award.name) for unit in granted]
    head = [("Số: 3/QĐ-UBND",), ("QUYẾT ĐỊNH",), ("Về việc khen thưởng năm 2024",)]
    file = workbook(*head, ("Tên đơn vị", "Hình thức khen thưởng"), *rows)
    shown = dropped(at_desk(STANDING.person), a=file).click("Quyết định khen thưởng: a")
    assert f"{len(granted)} đơn vị được tặng" in shown
    doubt = "tặng cho Phường PX04, mà sổ không có đề nghị; lần này không ghi cho Phường PX01"
    assert (doubt in shown) is is_doubted
