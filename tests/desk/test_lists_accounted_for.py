"""In summaries and in lists of proposals and reprimands, nothing is passed over in silence."""

from datetime import date

import pytest

from ledger.importing.season_files.summary_comparison import compare_summary
from ledger.questions.scoring.standings import standings
from ledger.tables import open_sheets
from tests.acts.conftest import OFFICE, PAPER, STANDING, member
from tests.desk.test_office_files import PRINTED, into_form, load, score, workbook
from tests.desk.test_recording import confirm
from tests.tables.proposal_lists import read_proposals

UNITS = {"A": "Trường Tiểu học Mẫu 06", "B": "Trường THCS Mẫu 08", "C": "UBND phường Lê Mẫu"}


def proposals(text):
    return read_proposals(open_sheets("ds.csv", text.encode()), UNITS)


def test_a_collective_with_a_workplace_stays_a_collective():
    found = proposals(
        "STT;Tên tập thể, cá nhân;Đơn vị công tác;Phân loại khen thưởng;Hình thức khen thưởng\n"
        "1;Trường Tiểu học Mẫu 06;Phòng Giáo dục;Khen thưởng tập thể;Giấy khen\n"
        "2;Trường THCS Mẫu 08;Phòng Giáo dục;;Giấy khen\n"
        "3;Trần Thị Thử;Trường THCS Mẫu 08;;Giấy khen\n"
        "4;Lê Mẫu;Trường THCS Mẫu 08;Cá nhân;Giấy khen\n"
        "5;Lê Mẫu;Quận Mẫu;;Giấy khen\n"
        "6;Trường THCS Mầu 08;Phòng Giáo dục;;Giấy khen\n"
    )
    assert [one.unit for one in found.proposals] == ["A", "B"]
    assert found.skipped_persons == ["Trần Thị Thử", "Lê Mẫu"]
    assert [(fault.line, fault.says) for fault in found.faults] == [
        (6, "không rõ là tập thể hay cá nhân"),
        (7, "không rõ là đơn vị nào trong sổ cái"),
    ]


def test_every_row_of_a_list_of_proposals_is_taken_refused_or_named():
    found = proposals(
        "STT;Tên tập thể;Danh hiệu;Số phiếu\nI. Giấy khen;;;\n1;Trường Lạ;;\n2;B;;đủ\n3;;Giấy khen;\n"
        "4;#REF!;;\nSTT;Họ tên;Chức vụ;Danh hiệu\n1;Trần Thị Thử;;\n;Tổng cộng: 05 tập thể;;\n;THƯ KÝ;;\n"
    )
    assert [one[:2] for one in found.proposals] == [("B", "LOCAL_MERIT")]
    assert [fault.line for fault in found.faults] == [3, 5, 6]
    assert found.skipped_persons == ["Trần Thị Thử"]
    assert found.remarks == [
        "dòng 4: không đọc được số phiếu «đủ»",
        "dòng 9 ghi 05 tập thể, đọc được 2",
        "bỏ qua dòng 10 «THƯ KÝ»: không phải là một đề nghị",
    ]


def reprimands(clerk, *rows, batch="2024-11"):
    book = workbook(("Số, ký hiệu", "Ngày", "Trích yếu", "Đơn vị"), *rows)
    return load(clerk, "VP:OFFICE", "reprimand.forward", book, season="2024", batch=batch)


@pytest.mark.resting
def test_every_row_of_a_list_of_reprimands_is_taken_refused_or_named(at_desk):
    clerk = at_desk(OFFICE.person)
    first = ("45/UBND-VP", "05/11/2024", "Phê bình", "Phường PX01")
    says = reprimands(
        clerk,
        first,
        (None, "06/11/2024", "Nhắc nhở", "Phường PX02"),
        ("47/UBND-VP", "07/11/2024", "Nhắc nhở", None),
        ("45/UBND-VP", "08/11/2024", "Phê bình", "Phường PX03"),
        (None, None, None, "NGƯỜI LẬP BIỂU"),
    ).main.text
    assert "3 ô không dùng được" in says
    assert "ô A3: để trống, nên không rõ là văn bản nào" in says
    assert "ô D4: để trống" in says
    assert "ô B5: «08/11/2024» khác với dòng 2" in says
    assert "Bỏ qua dòng 6 «NGƯỜI LẬP BIỂU»" in says
    confirm(clerk, into_form(clerk, reprimands(clerk, first)))
    again = reprimands(clerk, first, (None, None, None, "PX02"), batch="2024-12").main.text
    assert "45/UBND-VP, đơn vị Phường PX01 Phường PX01; Phường PX02" in again
    retyped = ("CV số 045/UBND-VP", *first[1:]), ("Số 45/UBND-VP", *first[1:3], "PX03")
    again = reprimands(clerk, *retyped, batch="2024-12").main.text
    assert "CV số 045/UBND-VP, đơn vị Phường PX01 Phường PX01; Phường PX03" in again
    of_another_day = reprimands(clerk, ("CV 45/UBND-VP", "02/12/2024", *first[2:]), batch="2024-12")
    assert "ngày 05/11/2024 02/12/2024" in of_another_day.main.text
    assert "Đây là văn bản khác" in of_another_day.main.text


def compared(office, *rows):
    found = compare_summary(office.stand.ledger, "2024", "C1", "tong-hop.xlsx", workbook(*rows))
    return found.words().splitlines()


def test_a_comparison_names_what_it_did_not_compare(office):
    office.verified("PX01")
    own = office.total("PX01", "self")
    head = ("STT", "Tên đơn vị", "Điểm tự đánh giá", "Tổng điểm", "Xếp hạng", "Điểm vòng hai")
    told = compared(office, head, (1, "Phường PX01", 111, "900,00 (+10)", 3, 5))
    assert told[0] == "0 số khớp, 2 số lệch với sổ cái, 0 số sổ cái chưa có, 2 chỗ chưa đối chiếu."
    assert "ô C2: Phường PX01, tự chấm: tệp ghi 111,00" in told[1]
    assert "ô E2: Phường PX01, thứ hạng: tệp ghi 3, sổ cái có 1" in told[2]
    assert "ô D2: «900,00 (+10)» không phải là số" in told[3]
    assert "ô F2: cột «Điểm vòng hai»" in told[4]
    assert "0 số lệch" in compared(office, head, (1, "Phường PX01", own, None, 1))[0]
    for other in ((2, "Phường PX01", "#REF!"), (2, "Phường Lạ", 900), (2, None, 900)):
        assert compared(office, head, (1, "Phường PX01", own), other)[0] == (
            "Mới đối chiếu được một phần: 1 số khớp, 0 số sổ cái chưa có, 1 chỗ chưa đối chiếu."
        )


@pytest.mark.resting
def test_files_and_standings_of_a_season_use_the_names_of_that_season(office, at_desk):
    office.verified("PX01")
    for unit, name in (("PX01", "Phường Hoà Mẫu"), ("PX02", "Phường PX01")):
        day = date(2025, 7, 1)
        office.put("unit.rename", STANDING, day, unit=unit, name=name, from_day=day, document=PAPER)
    ledger = office.stand.ledger
    for asked in ({}, {"as_of": ledger.journal.head()[0]}, {"valid_on": date(2025, 12, 1)}):
        names = {row.unit: row.name for row in standings(ledger, "2024", "C1", **asked).rows}
        assert (names["PX01"], names["PX02"]) == ("Phường PX01", "Phường PX02")
    row = ("Phường PX01", office.total("PX01", "self"), 1)
    assert compared(office, ("Đơn vị", "Tự chấm", "Hạng"), row)[0].startswith(
        "2 số khớp, 0 số lệch"
    )
    clerk = at_desk(OFFICE.person)
    page = reprimands(clerk, ("903/UBND-VP", "10/11/2024", "Phê bình", "UBND phường PX01"))
    confirm(clerk, into_form(clerk, page))
    assert ledger.journal.at(clerk.recorded).facts.documents[0].units == ("PX01",)


def test_errors_as_bonus_and_deduction_are_two_faults_also_in_the_copy_with_notes(at_desk):
    errors = {"IV": (None, "#VALUE!", None), "V": (None, None, "#REF!")}
    rows = [(*row[:3], *errors[row[0]]) if row[0] in errors else row for row in PRINTED]
    unit = at_desk(member("PX01").person)
    page = score(unit, workbook(*rows))
    copy = unit.client.get(f"{page.response.url.path}/marked").content
    for says in (page.main.text, score(unit, copy).main.text):
        assert "2 ô không dùng được" in says
        assert "ô E14: «#VALUE!» là ô báo lỗi" in says
        assert "ô F15: «#REF!» là ô báo lỗi" in says
