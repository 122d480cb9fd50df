"""An office sends the spreadsheet that it has; it fills the act's own form, and records nothing itself."""

import io
from decimal import Decimal

import openpyxl
import pytest

from ledger.desk.drafts import forms
from tests.acts.conftest import (
    COUNCIL,
    HEAD,
    OFFICE,
    PARTY,
    STANDING,
    member,
)
from tests.desk.test_recording import confirm

A = "PX01"
PRINTED = (
    ("UBND PHƯỜNG MẪU", None, None, None, "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM"),
    ("BẢNG TỰ CHẤM ĐIỂM THI ĐUA NĂM 2024",),
    ("STT", "Nội dung tiêu chí", "Điểm tối đa", "Kết quả chấm điểm", None, None, "Ghi chú"),
    (None, None, None, "Đơn vị tự chấm", "Điểm thưởng", "Điểm trừ", None),
    (None, "TỔNG CỘNG", 1000, 907.5, 40, 5, None),
    ("I", "TIÊU CHÍ I", 600, 574, None, None, None),
    (1, "Tiêu chí I.1", 400, 380, None, None, "Chờ số liệu"),
    (2, "Tiêu chí I.2", 125, "120 điểm", None, None, None),
    (3, "Tiêu chí I.3", 75, "75,0", None, None, None),
    ("II", "Tiêu chí II", 200, 190, None, None, None),
    (1, "Tiêu chí II.1", 180, "170/180", None, None, None),
    (4, "Tiêu chí II.4", 20, 20, None, None, None),
    ("III", "Tiêu chí III.1", 150, 142.5, None, None, None),
    ("IV", "Tiêu chí V.1", 50, None, 40, None, None),
    ("V", "Tiêu chí P.1", 30, None, None, 5, None),
    (None, None, None, None, "CHỦ TỊCH", None, None),
)
"""A self-score as offices print it; the sum of group I is wrong by one point."""


def workbook(*rows, sheet="Tự chấm", **more):
    book = openpyxl.Workbook()
    book.active.title = sheet
    for name, own in {sheet: rows, **more}.items():
        page = book[name] if name in book.sheetnames else book.create_sheet(name)
        for row in own:
            page.append(row)
    written = io.BytesIO()
    book.save(written)
    return written.getvalue()


def load(browser, hat, act, content, name="bang.xlsx", status=200, **place):
    """Send a file; return the page that shows how it was understood."""
    files = {"file": (name, content, "application/octet-stream")}
    typed = {f"o.{part}": code for part, code in place.items()}
    return browser.send(f"/desk/{hat}/loads/{act}", status, files=files, **typed)


def to(page, begins):
    """The address of a link by how its words begin."""
    (link,) = [a for a in page.main.all("a") if a.text.startswith(begins)]
    return link.attributes["href"]


def as_written(browser, page):
    """Answer each question about a sum: the lines are right."""
    kept = {one.attributes["name"]: "giu" for one in page.main.all("input", value="giu")}
    return browser.send(page.response.url.path, **kept) if kept else page


def into_form(browser, page, **typed):
    as_written(browser, page)
    return browser.send(page.response.url.path, _do="fill", **typed)


@pytest.fixture
def unit(at_desk):
    return at_desk(member(A).person)


def score(unit, content, name="bang.xlsx", status=200):
    return load(
        unit, f"{A}:MEMBER", "scorecard.submit", content, name, status, season="2024", unit=A
    )


def test_a_printed_self_score_fills_the_units_form_and_is_sent_from_there(unit):
    head = unit.recorded
    page = score(unit, workbook(*PRINTED))
    says = page.main.text
    assert "8 trên 8 tiêu chí, cộng lại 942,50 điểm" in says
    assert "mục I in 574,00, các dòng cộng lại là 575,00" in says
    assert "mục II" not in says
    assert "tổng cộng in" not in says  # 907,50 without bonus and penalty
    assert "Điểm trừ ghi số dương được đọc là số âm" in says
    check = into_form(unit, page)
    assert "Kiểm tra trước khi ghi" in check.main.text
    assert unit.recorded == head
    confirm(unit, check)
    facts = unit.ledger.journal.at(head + 1).facts
    assert {line.criterion: str(line.points) for line in facts.lines}["P.1"] == "-5.00"
    assert sum(line.points for line in facts.lines) == 942.5
    assert [(note.criterion, note.note) for note in facts.notes] == [("I.1", "Chờ số liệu")]


@pytest.mark.resting
def test_the_same_file_again_records_nothing_and_another_figure_needs_a_reason(unit):
    confirm(unit, into_form(unit, score(unit, workbook(*PRINTED))))
    assert "không phải ghi lại" in as_written(unit, score(unit, workbook(*PRINTED))).main.text
    other = [(*row[:3], 379, *row[4:]) if row[1:2] == ("Tiêu chí I.1",) else row for row in PRINTED]
    page = as_written(unit, score(unit, workbook(*other)))
    assert "380,00 379,00" in page.main.text
    asked = unit.send(page.response.url.path, 422, _do="fill")
    assert "Hãy ghi lý do" in asked.main.text
    head = unit.recorded
    confirm(unit, into_form(unit, page, reason="Chi cục Thuế đính chính"))
    (note,) = unit.ledger.journal.at(head + 1).facts.notes
    assert (note.criterion, note.note) == ("I.1", "Chi cục Thuế đính chính. Chờ số liệu")


def test_a_number_with_two_meanings_is_asked_about_before_anything_goes_into_the_form(unit):
    rows = "Mã;Điểm tự chấm\nI.1;380,5\nI.2;1.000\n".encode()
    page = score(unit, rows, "diem.csv")
    assert "dấu nào ngăn phần thập phân" in page.main.text
    assert not page.main.all("button", value="fill")
    answered = unit.send(page.response.url.path, decimal=".")
    assert answered.main.all("button", value="fill")


def test_a_column_with_a_name_of_its_own_is_chosen_once_and_known_in_the_next_file(unit):
    rows = "Mã;Kết luận của tổ\nI.1;380\nI.2;120\n".encode()
    page = score(unit, rows, "diem.csv")
    assert page.main.one("legend").text == "Cột nào là «Điểm tự chấm»?"
    given = {page.main.one("input", value="B").attributes["name"]: "B"}
    assert "4 trên 8 tiêu chí" in unit.send(page.response.url.path, **given).main.text
    into_form(unit, page)
    assert "4 trên 8 tiêu chí" in score(unit, rows, "thang sau.csv").main.text


def test_a_column_that_was_left_out_of_one_file_is_named_in_the_next(unit):
    head = "Mã;Điểm tự chấm;Điểm thưởng;Điểm trừ\nI.1;380;;\n"
    page = score(unit, f"{head}P.1;;;9\n".encode(), "diem.csv")
    (column,) = [s for s in page.main.all("select") if s.attributes["name"].endswith("-D")]
    page = unit.send(page.response.url.path, **{column.attributes["name"]: "-"})
    into_form(unit, page)
    says = "ỏ qua cột «Điểm trừ», như đã chọn cho một tệp trước"
    assert says not in unit.send(page.response.url.path).main.text
    page = score(unit, f"{head}P.1;;;5\n".encode(), "thang sau.csv")
    assert says in page.main.text
    (column,) = [s for s in page.main.all("select") if s.attributes["name"].endswith("-D")]
    again = unit.send(page.response.url.path, **{column.attributes["name"]: "Điểm trừ"}).main.text
    assert says not in again
    assert "cộng lại 375,00 điểm" in again


@pytest.mark.resting
def test_cells_that_cannot_be_used_are_all_named_and_hold_the_card_back_until_mended(office, unit):
    rows = [
        (*row[:3], "bảy", *row[4:]) if row[1:2] == ("Tiêu chí I.1",) else row for row in PRINTED
    ]
    rows.insert(9, (5, "Tiêu chí lạ", 5, 5, None, None, None))
    page = score(unit, workbook(*rows))
    assert "trang «Tự chấm», ô D7: «bảy» không phải là số" in page.main.text
    assert "«Tiêu chí lạ» có điểm nhưng không khớp tiêu chí nào" in page.main.text
    assert not page.main.all("button", value="fill")
    (cell,) = page.main.all("input", **{"aria-label": "Sửa ô D7"})
    sheet, path = cell.attributes["name"].removesuffix("D7"), page.response.url.path
    page = unit.send(path, **{f"{sheet}D7": "380"})
    assert "Chưa đưa vào phiếu: còn ô không dùng được" in page.main.text
    page = as_written(unit, unit.send(path, **{f"{sheet}10": "out"}))
    assert page.main.all("button", value="fill")
    confirm(unit, into_form(unit, page))
    assert office.total(A, "self") == Decimal("942.5")


@pytest.mark.parametrize(
    ("heading", "cell"), [("Điểm chuẩn", "#N/A"), ("Cách chấm", "tùy"), ("Ghi chú", None)]
)
def test_criteria_reach_the_form_only_if_every_cell_can_be_used(at_desk, heading, cell):
    rows = [
        {
            "STT": n,
            "Nội dung": name,
            "Điểm chuẩn": 500,
            heading: 500 if "chuẩn" in heading else None,
        }
        for n, name in enumerate(("Thu ngân sách", "Chi ngân sách"), 1)
    ]
    rows[1][heading] = cell
    book, head = workbook([*rows[0]], *([*row.values()] for row in rows)), at_desk(HEAD.person)
    page = load(head, f"{HEAD.body}:HEAD", "criteria.issue", book, season="2024", cluster="C1")
    is_stopped = "Chưa đưa vào phiếu: còn ô không dùng được" in page.main.text
    assert is_stopped is (cell is not None)
    assert bool(page.main.all("button", value="fill")) is not is_stopped


@pytest.mark.parametrize(
    ("name", "content", "says"),
    [
        ("a.xlsx", b"%PDF-1.7", "là tệp PDF, không phải bảng tính"),
        ("a.xlsx", b"", "là tệp rỗng"),
        ("a.csv", "phường;ñ\n".encode("latin-1", "replace") + b"\xff\xfe\xfa", "không phải UTF-8"),
    ],
)
def test_a_file_that_cannot_be_read_is_refused_in_plain_words(unit, name, content, says):
    assert says in score(unit, content, name, 422).main.text


def test_a_file_that_is_too_large_is_refused_before_it_is_read(unit, monkeypatch):
    monkeypatch.setattr("api.desk.office_files.MOST_BYTES", 1000)
    monkeypatch.setattr("api.desk.office_files._OVERHEAD_BYTES", 1000)
    assert "Tệp lớn hơn" in score(unit, b"a" * 5000, "a.csv", 422).main.text


def test_files_are_seen_by_whoever_sent_them_only(unit, at_desk):
    path = score(unit, workbook(*PRINTED)).response.url.path
    other = at_desk(member("PX04").person)
    other.read(path, 403)
    other.read(path.replace(f"{A}:", "PX04:"), 404)


def test_a_workbook_comes_back_with_its_formats_and_a_note_at_each_wrong_cell(unit):
    rows = [(*row[:3], "bảy", *row[4:]) if row[0] == 1 else row for row in PRINTED]
    page = score(unit, workbook(*rows))
    link = to(page, "Tải bảng có ghi chú")
    sent = openpyxl.load_workbook(io.BytesIO(unit.client.get(link).content))
    notes = {c.coordinate: c.comment.text for row in sent["Tự chấm"] for c in row if c.comment}
    assert "không phải là số" in notes["D7"]
    text = "Mã;Điểm tự chấm\nI.1;bảy\n".encode()
    link = f"{score(unit, text, 'diem.csv').response.url.path}/marked"
    sent = openpyxl.load_workbook(io.BytesIO(unit.client.get(link).content))
    assert "không phải là số" in sent.active["B2"].comment.text


@pytest.mark.resting
def test_a_list_with_marks_under_the_levels_rates_party_organisations(office, at_desk):
    office.rated("PX04", "GOOD")
    party = at_desk(PARTY.person)
    names = ("Hoàn thành xuất sắc nhiệm vụ", "Hoàn thành tốt nhiệm vụ")
    rows = [
        ("STT", "Tổ chức đảng", *names),
        (1, "Đảng bộ PX01", "x", None),
        (2, "Đảng bộ PX02", None, "x"),
        (3, "Đảng bộ PX04", "x", None),
        (4, "Đảng bộ lạ", "x", None),
    ]
    act = "party-rating.record-all"
    page = load(party, "BTC:PARTY_ORG_COMMITTEE", act, workbook(*rows), season="2024")
    assert "«Đảng bộ lạ» không rõ là tổ chức đảng nào" in page.main.text
    assert "party-rating.revise" in to(page, "Đảng bộ PX04")
    page = party.send(page.response.url.path, **{"chon-ngoai-so": "co"})
    form = into_form(party, page, rated_by="Quận ủy")
    chosen = {
        s.attributes["name"]: o.attributes["value"]
        for s in form.main.all("select")
        for o in s.all("option")
        if "selected" in o.attributes
    }
    assert [chosen[f"ratings.{n}.level"] for n in (0, 1)] == ["EXCELLENT", "GOOD"]


@pytest.mark.resting
def test_a_months_documents_are_read_with_their_units_and_those_forwarded_before_are_left_out(
    office, at_desk
):
    clerk, hat, act = at_desk(OFFICE.person), "VP:OFFICE", "reprimand.forward"
    rows = [
        ("Số, ký hiệu", "Ngày", "Trích yếu", "Đơn vị"),
        ("45/UBND-VP", "05/11/2024", "Phê bình chậm báo cáo", "UBND phường PX01; Phường PX02"),
        (None, None, None, "Phường PX03"),
        ("46/UBND-VP", "12/11/2024", "Nhắc nhở", "Phường PX04"),
    ]
    given = {"season": "2024", "batch": "2024-11"}
    page = load(clerk, hat, act, workbook(*rows), **given)
    confirm(clerk, into_form(clerk, page))
    facts = clerk.ledger.journal.at(clerk.recorded).facts
    assert [(d.kind, d.units) for d in facts.documents] == [
        ("PHE_BINH", ("PX01", "PX02", "PX03")),
        ("NHAC_NHO", ("PX04",)),
    ]
    again = load(clerk, hat, act, workbook(*rows), season="2024", batch="2024-12")
    assert "không phải ghi lại" in again.main.text


@pytest.mark.resting
def test_a_list_with_headings_for_awards_proposes_units_and_names_the_persons_left_out(
    office, at_desk
):
    for code in (A, "PX04"):
        office.verified(code)
        office.rated(code)
    council = at_desk(COUNCIL.person)
    rows = [
        ("DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG",),
        ("STT", "Tên tập thể, cá nhân", "Danh hiệu, hình thức đề nghị", "Số điểm"),
        ("A", "TẬP THỂ", None, None),
        ("I", "Cờ thi đua của UBND Thành phố", None, None),
        (1, "UBND phường PX01", "Cờ thi đua", 947.5),
        ("II", "Bằng khen của Chủ tịch UBND Thành phố", None, None),
        (1, "Phường PX04", None, 900),
        ("B", "CÁ NHÂN", None, None),
        (1, "Trần Thị Mẫu", "Chiến sĩ thi đua cơ sở", None),
    ]
    page = load(council, "HD:COUNCIL", "award.propose-all", workbook(*rows), season="2024")
    assert "2 đơn vị được đề nghị khen thưởng" in page.main.text
    assert "Cá nhân không ghi vào sổ này: Trần Thị Mẫu" in page.main.text
    check = into_form(council, page, **{"document.printed": "Tờ trình 07"})
    (form,) = forms.pending_forms(council.ledger, COUNCIL.person, ["HD:COUNCIL"])
    filled = dict(form.typed)
    rows = {v: n.removesuffix("unit") for n, v in filled.items() if n.endswith(".unit")}
    levels = {unit: filled[f"{row}level"] for unit, row in rows.items()}
    assert levels == {A: "CITY_FLAG", "PX04": "CITY_MERIT"}
    assert "Phường PX01" in check.main.text


@pytest.mark.resting
def test_the_standing_body_loads_a_workbook_with_a_sheet_for_each_unit(office, at_desk):
    clerk, hat, act = at_desk(STANDING.person), "PNV:STANDING_BODY", "cluster.submit-scores"
    other = [(*row[:3], 300, *row[4:]) if row[1:2] == ("Tiêu chí I.1",) else row for row in PRINTED]
    book = workbook(*PRINTED, sheet="PX01", PX04=other)
    page = load(clerk, hat, act, book, season="2024", cluster="C1")
    assert "Phường PX01: 8 trên 8 tiêu chí, cộng lại 942,50 điểm" in page.main.text
    confirm(clerk, into_form(clerk, page))
    assert [office.total(code, "self") for code in (A, "PX04")] == [
        Decimal("942.5"),
        Decimal("862.5"),
    ]
    page = load(clerk, hat, act, book, season="2024", cluster="C1")
    assert "không phải ghi lại" in as_written(clerk, page).main.text
    strange = workbook(*PRINTED, sheet="PX05", **{"Phường lạ": other})
    page = load(clerk, hat, act, strange, season="2024", cluster="C1")
    assert "trang «Phường lạ» là phiếu của đơn vị nào?" in page.main.text
    skip = page.main.one("input", value="khong").attributes["name"]
    page = clerk.send(page.response.url.path, **{skip: "khong"})
    assert as_written(clerk, page).main.all("button", value="fill")  # the other sheet can be used


def test_a_document_may_name_several_units_and_what_is_not_read_is_said(at_desk):
    rows = [
        ("STT", "Số văn bản", "Ngày ban hành", "Đơn vị bị phê bình", "Trích yếu", "Người ký"),
        (1, "124/UBND-VP", "6/12/24", "Phường PX01, phường PX04 và PX05", "Ch?m n?p", "Ông A"),
    ]
    place = {"season": "2024", "batch": "2024-12"}
    clerk = at_desk(OFFICE.person)
    page = load(clerk, "VP:OFFICE", "reprimand.forward", workbook(*rows), **place)
    assert "không rõ" not in page.main.text
    assert "Bỏ qua cột «STT», «Người ký»" in page.main.text
    assert "ô E2: «Ch?m n?p» mất chữ có dấu" in page.main.text
    assert not page.main.all("button", value="fill")
    (cell,) = (i.attributes["name"] for i in page.main.all("input", **{"aria-label": "Sửa ô E2"}))
    page = clerk.send(page.response.url.path, **{cell: "Chậm nộp"})
    form = into_form(clerk, page).main
    marked = {i.attributes["value"] for i in form.all("input") if "checked" in i.attributes}
    assert {"PX01", "PX04", "PX05"} <= marked


def with_points(points, note="Chờ số liệu"):
    """The printed self-score with something else for its first criterion."""
    return [
        (*row[:3], points, *row[4:6], note) if row[1:2] == ("Tiêu chí I.1",) else row
        for row in PRINTED
    ]


@pytest.mark.resting
def test_a_cell_that_cannot_be_used_keeps_only_its_unit_out_of_a_clusters_form(office, at_desk):
    clerk, act = at_desk(STANDING.person), "cluster.submit-scores"
    book = workbook(*PRINTED, sheet="PX01", PX04=with_points("bảy"))
    page = load(clerk, "PNV:STANDING_BODY", act, book, season="2024", cluster="C1")
    page = as_written(clerk, page)
    assert "Bỏ qua Phường PX04: còn ô không dùng được" in page.main.text
    confirm(clerk, into_form(clerk, page))
    assert (office.total(A, "self"), office.score("PX04").get("self")) == (Decimal("942.5"), None)


@pytest.mark.resting
def test_the_form_of_a_whole_cluster_opens_at_what_must_be_corrected(at_desk):
    clerk, act = at_desk(STANDING.person), "cluster.submit-scores"
    book = workbook(*PRINTED, sheet="PX01", PX04=with_points(None), PX05=PRINTED)
    page = load(clerk, "PNV:STANDING_BODY", act, book, season="2024", cluster="C1")
    form = into_form(clerk, page).main
    folds = [one for one in form.all("details") if one.one("summary").text.endswith(" dòng")]
    assert [fold.one("summary").text for fold in folds] == [
        "Phường PX01: 8 dòng",
        "Phường PX04: 7 dòng",
        "Phường PX05: 8 dòng",
    ]
    assert not any("open" in fold.attributes for fold in folds)
    assert "Phường PX04. Điểm: " in form.text


def test_points_that_the_ledger_would_refuse_are_named_with_their_cell(unit):
    says = score(unit, workbook(*with_points(999))).main.text
    assert "ô D7: «999,00» nằm ngoài khoảng từ 0,00 đến 400,00 của tiêu chí" in says
    assert "ô D7: để trống" in score(unit, workbook(*with_points(None))).main.text


@pytest.mark.resting
def test_a_damaged_note_is_told_at_the_preview_and_stays_out_of_the_form(unit):
    head = unit.recorded
    page = score(unit, workbook(*with_points(380, "Ch? s? li?u")))
    assert "ô G7: «Ch? s? li?u» mất chữ có dấu" in page.main.text
    assert not as_written(unit, page).main.all("button", value="fill")
    assert "Ch? s? li?u" not in into_form(unit, page).response.text
    assert unit.recorded == head


def test_a_table_that_names_no_unit_is_asked_about_by_the_units_names(at_desk):
    clerk, act = at_desk(STANDING.person), "cluster.submit-scores"
    page = load(clerk, "PNV:STANDING_BODY", act, workbook(*PRINTED), season="2024", cluster="C1")
    assert "Phường PX04" in page.main.one("select", name="unit").text
    answered = clerk.send(page.response.url.path, unit="PX04")
    assert "Phường PX04: 8 trên 8 tiêu chí" in answered.main.text


def test_a_printed_table_of_criteria_is_issued_with_what_its_rows_belong_to(office, at_desk):
    head, hat = at_desk(HEAD.person), f"{HEAD.body}:HEAD"
    rows = [
        ("STT", "Nội dung tiêu chí", "Điểm tối đa"),
        ("I", "KINH TẾ - XÃ HỘI", 600),
        (1, "Thu ngân sách", 400),
        (2, "Trật tự đô thị", 200),
        ("II", "Cải cách hành chính", 350),
        ("III", "Điểm thưởng", 50),
        ("IV", "Điểm trừ", 30),
        (None, "TỔNG CỘNG", 1000),
    ]
    place = {"season": "2024", "cluster": "C1", "group": "MOI"}
    page = load(head, hat, "criteria.issue", workbook(*rows), **place)
    assert "6 dòng, trong đó 5 tiêu chí có điểm" in page.main.text
    into_form(head, page, reason="đổi thang điểm")
    (form,) = [
        form
        for form in forms.pending_forms(head.ledger, HEAD.person, ["C1"])
        if form.act == "criteria.issue"
    ]
    filled = dict(form.typed)
    rows = [
        tuple(filled.get(f"criteria.{n}.{part}", "") for part in ("code", "parent", "max", "type"))
        for n in range(6)
    ]
    assert rows == [
        ("I", "", "600,00", ""),
        ("I.1", "I", "400,00", "graded"),
        ("I.2", "I", "200,00", "graded"),
        ("II", "", "350,00", "graded"),
        ("III", "", "50,00", "bonus"),
        ("IV", "", "30,00", "penalty"),
    ]


def test_the_way_to_a_file_stands_where_people_look_for_it(at_desk):
    for who, path, act in (
        (member(A), f"/desk/{A}:MEMBER/seasons/2024/units/{A}/self-score", "scorecard.submit"),
        (PARTY, "/desk/BTC:PARTY_ORG_COMMITTEE/acts/party-rating.record-all", "party-rating"),
        (OFFICE, "/desk/VP:OFFICE/acts/reprimand.forward?batch=2024-12", "reprimand.forward"),
        (STANDING, "/desk/PNV:STANDING_BODY", "cluster.submit-scores"),
    ):
        links = [a.attributes.get("href", "") for a in at_desk(who.person).read(path).root.all("a")]
        assert any(f"/loads/{act}" in link for link in links), path
