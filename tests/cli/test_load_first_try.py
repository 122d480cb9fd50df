"""A year that was written without the manual loads as meant, or says at once what stops it."""

import re

import pytest
import xlsxwriter

from ledger.importing.summary_check.checking import check_files
from ledger.questions.awarding.award_register import award_register
from tests.cli.flat_years import loader, results

AWARDS = "unit,award,decided_at,document"
YEAR = {
    "Units": "unit,cluster,Cluster head,year\nOAK,River Cluster,x,2024\nELM,River Cluster,,2024",
    "Criteria": "Code,Criterion,Max\nA,Public order,600\nB,Innovation,400\n,Total,1000",
    "Self-scores": "unit,Public order,Innovation,Total,submitted_at\n"
    "OAK,580,350,930,2024-11-04\nELM,560,390,950,2024-11-05\nAverage,570,370",
    "Adjustments": "unit,criterion,Adjusted score,adjusted_at,document,reason\n"
    "ELM,Innovation,380,2024-12-02,Note 1,Late",
    "Awards": f"{AWARDS},status,Note\nOAK,City certificate of merit,2024-12-20,D 7,Approved\n"
    "ELM,city_certificate_of_merit,2024-12-20,D 7,Rejected,Late",
}


@pytest.fixture
def load(thidua, stand, tmp_path):
    def load(*words, status=0, merged=None, comment=None, **changed):
        with xlsxwriter.Workbook(file := tmp_path / "year.xlsx") as book:
            for name, text in (YEAR | changed).items():
                sheet = book.add_worksheet(name)
                if merged and name == "Awards":
                    sheet.merge_range(merged, "")
                if comment and name == "Adjustments":
                    sheet.write_comment("C2", comment)
                for number, line in enumerate(text.splitlines()):
                    sheet.write_row(number, 0, line.split(","))
        return loader(thidua, stand)(file, "--year", 2024, *words, status=status)

    return load


def statuses(stand):
    return {award.unit: award.status for award in award_register(stand.ledger, "2024").awards}


def test_a_workbook_in_plain_words_loads_at_the_first_try(stand, load):
    said = load()
    assert results(stand, ["ELM"])["ELM"][0] == 940
    assert statuses(stand) == {"OAK": "GRANTED", "ELM": "REFUSED"}
    assert "sheet «Adjustments»: 1 new" in said
    assert "sheet «Awards»: 2 new" in said
    assert "standings 2024 RIVER-CLUSTER" in said
    assert not re.search("in Vietnamese|criteria_on", said)


def test_a_merged_status_speaks_for_each_row(stand, load):
    rows = "OAK,CITY_MERIT,2024-12-20,D 7,Refused,Late\nELM,CITY_MERIT,2024-12-20,D 7,,Late"
    load(Awards=f"{AWARDS},status,reason\n{rows}", merged="E2:E3")
    assert statuses(stand) == {"OAK": "REFUSED", "ELM": "REFUSED"}


@pytest.mark.parametrize(
    ("sheet", "text", "says"),
    [
        ("Awards", YEAR["Awards"].replace("Rejected", ""), "other rows say GRANTED"),
        ("Awards", f"{AWARDS},Remarks\nELM,CITY_MERIT,2024-12-20,D,Refused - late", "not mean"),
        ("Awards", f"{AWARDS},Aside\nELM,CITY_MERIT,2024-12-20,D,It was refused", "«Aside» are"),
        ("Self-scores", "unit,A,B,Bonus\nOAK,580,350,+5 pts\nELM,560,390", "«Bonus» are"),
        ("Self-scores", "OAK\nMục,Nội dung,Điểm tự chấm,Extra\nA,Public order,580,5 pts\n"
         "B,Innovation,350", "«Extra» are"),
        ("Reprimands", "unit,kind,date,document,Cost\nELM,reminder,2024-06-07,R,10 pts", "«Cost»"),
        ("Reprimands", "unit,kind,date,document,Issued by\nELM,reminder,2024-06-07,R,City", "by»"),
        ("Units", YEAR["Units"].replace("2024", "2023"), "«year» are"),
    ],
)  # fmt: skip
def test_what_may_change_a_result_stops_the_load(load, sheet, text, says):
    assert says in load(status=1, **{sheet: text})


def test_a_total_that_is_not_the_sum_of_its_parts_is_a_question(stand, load):
    changed = {"Self-scores": YEAR["Self-scores"].replace("930", "955")}
    asked = re.search(r"«Self-scores».*OAK.*955.*930.*--choose (\S+)", load(status=1, **changed))
    load("--choose", asked[1], **changed)
    assert results(stand, ["OAK"])["OAK"][0] == 930


def test_an_unread_column_is_offered_as_the_missing_one(stand, load):
    text = YEAR["Adjustments"].replace("Adjusted score", "Now").replace("document", "Paper")
    said = load(status=1, Adjustments=text)
    points = re.search(r"--choose (\S+=to_points)", said)[1]
    paper = re.search(r"--choose (\S+) \(document = column E", said)[1]
    load("--choose", points, "--choose", paper, Adjustments=text)
    assert results(stand, ["ELM"])["ELM"][0] == 940


def test_a_fault_of_the_season_hides_none_in_the_other_tables(load):
    said = load(
        status=1,
        Criteria=YEAR["Criteria"].replace("600", "many"),
        Adjustments=YEAR["Adjustments"].replace("Innovation", "Z"),
        Awards="unit,award,date\nELM,Medal,2024-12-20",
    )
    assert all(found in said for found in ("«many»", "«Z»", "«Medal»", "missing: document"))


def test_a_cited_file_is_not_called_unread(load, tmp_path, thidua, stand):
    (tmp_path / "decision.txt").write_text("The council decides.\n")
    row = "ELM,A,550,2024-12-16,D 5,Late,decision.txt"
    load(Council_decisions=f"unit,criterion,final_points,decided_on,document,reason,file\n{row}")
    assert "decision.txt" not in loader(thidua, stand)(tmp_path, "--year", 2024)


def test_a_sum_that_is_asked_about_is_not_called_missing():
    rows = "Oak,480,190,185,90,945\nElm,470,185,180,85,925\nAsh,440,175,152,70,837\n"
    (checked,) = check_files([("s.csv", f"Unit,Tasks,Party,Work,Ideas,Total\n{rows}".encode())])
    assert not any(says.startswith("phép cộng") for says in checked.unchecked)


def test_a_folder_with_vietnamese_names_and_headings_loads(thidua, stand, tmp_path):
    tables = {
        "Danh sách đơn vị": "Tên đơn vị;Cụm thi đua;Vai trò\nUBND phường Mẫu An;Cụm số 1;"
        "Cụm trưởng\nUBND phường Mẫu Bình;Cụm số 1;Thành viên",
        "Tiêu chí chấm điểm": "Mã tiêu chí;Nội dung tiêu chí;Điểm tối đa\nI;Kinh tế;600\nII;Đảng;400",
        "Điểm tự chấm": "STT;Đơn vị;Tiêu chí I;Tiêu chí II;Tổng điểm;Ngày nộp\n"
        "1;Phường Mẫu An;580,5;390;970,5;25/11/2024\n2;Phường Mẫu Bình;560;380;940;25/11/2024",
        "Điều chỉnh điểm": "Đơn vị;Tiêu chí;Điểm mới;Lý do;Số văn bản;Ngày\n"
        "Phường Mẫu Bình;I;557,5;Thu chưa đạt;3/BB-CTĐ;10/12/2024",
        "Văn bản phê bình": "Đơn vị;Hình thức;Số văn bản;Ngày ban hành;Nội dung\n"
        "Phường Mẫu Bình;Nhắc nhở;512/UBND-VP;03/06/2024;Chậm hồ sơ",
        "Xếp loại Đảng bộ": "Đơn vị;Xếp loại;Số văn bản;Ngày\n"
        "Phường Mẫu Bình;Hoàn thành tốt nhiệm vụ;88-TB/QU;12/12/2024",
        "Khen thưởng": "Đơn vị;Hình thức khen thưởng;Số quyết định;Ngày quyết định\n"
        "Phường Mẫu Bình;Giấy khen;215/QĐ-UBND;24/12/2024",
    }
    (folder := tmp_path / "năm").mkdir()
    for name, text in tables.items():
        (folder / f"{name}.csv").write_text(text)
    loader(thidua, stand)(folder, "--year", 2024)
    unit = "UBND-PHUONG-MAU-BINH"
    assert results(stand, [unit])[unit][:2] == (937.5, "GOOD")
    assert statuses(stand) == {unit: "GRANTED"}


def test_a_comment_that_takes_back_a_row_stops_the_load(load):
    assert "«Cancelled»: This comment on cell C2" in load(comment="Cancelled", status=1)
    assert "Comments on cells are not read" in load(comment="See the minutes")


def test_the_total_of_the_criteria_may_stand_in_their_column_of_codes(stand, load):
    load(Criteria=YEAR["Criteria"].replace(",Total,", "Total,,"))
    assert results(stand, ["ELM"])["ELM"][0] == 940


@pytest.mark.resting
def test_an_answer_holds_after_its_column_has_moved(load):
    header, row = YEAR["Adjustments"].splitlines()
    said = load(Adjustments=f"{header},Weight\n{row},7", status=1)
    answer = re.search(r"chon-\w+=khong", said)[0]
    load("--choose", answer, Adjustments=f"Weight,{header}\n7,{row}")
