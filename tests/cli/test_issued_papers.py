"""Papers are read as they are issued; where they speak against a likely value, it is asked."""

import re
import shlex
from pathlib import Path

import pytest

from tests.cli.issued import finish, paper

KEPT = Path(__file__).parents[1] / "importing/season_files/kept"
SECTIONS = KEPT / "W02-quyet-dinh-nhieu-muc"
GRADED = KEPT / "W06-ubnd-xep-loai"
LISTS = KEPT / "W08-danh-sach-nhu-ban-hanh"
OF_CITY = {("DAO", "CITY_MERIT"), ("MAI", "CITY_MERIT")}
LEAVE_OUT = "chon-ngoai-so=co"


def register_as_printed(district, file, *answers):
    said = district.record(file, *answers, status=1)
    given, command = re.search(r"(?m)^  echo (.*) \| .*?thidua (.*)", said).groups()
    district.run(*shlex.split(command), given=shlex.split(given)[0])


def decision(*lines):
    """Return the district's decision with other lines below its title."""
    head = paper("awards").partition("Về việc")[0].replace(",,", "").replace('"', "")
    return "sep=;\n" + head + "\n".join(("Về việc tặng danh hiệu năm 2024", *lines))


@pytest.mark.parametrize("name", ["doi-chung", "hai-bang"])
@pytest.mark.resting
def test_the_citys_decision_waits_for_its_author_and_gives_each_table_its_award(district, name):
    file = SECTIONS / f"{name}.docx"
    assert "THÀNH PHỐ MẪU" in district.asks(file)["on_behalf_of"]
    register_as_printed(district, file)
    district.record(file)
    assert district.granted == {*OF_CITY, ("SEN", "CITY_FLAG")}
    assert {e.on_behalf_of for e in district.events} == {"UY-BAN-NHAN-DAN-THANH-PHO-MAU"}


@pytest.mark.resting
def test_the_page_leads_to_registering_the_author(district):
    clerk = district.preview(SECTIONS / "doi-chung.docx")
    preview = str(clerk.page.response.url)
    assert not [
        o
        for o in clerk.page.main.all("option")
        if "selected" in o.attributes and "UBND quận" in o.text
    ]
    clerk.click("đăng ký cơ quan")
    clerk.record()
    clerk.open(preview)
    finish(clerk)
    assert district.granted == {*OF_CITY, ("SEN", "CITY_FLAG")}


@pytest.mark.resting
def test_a_grant_in_a_sentence_is_named_as_not_recorded(district):
    file = SECTIONS / "co-trong-cau.docx"
    register_as_printed(district, file)
    assert re.search("không ghi «Cờ thi đua.* Mẫu Sen", district.asks(file)["anyway"])
    district.record(file, "anyway=co")
    assert district.granted == OF_CITY


@pytest.mark.resting
def test_a_section_of_another_title_is_asked_once_and_can_be_left_out(district):
    file = SECTIONS / "danh-hieu-va-giay-khen.docx"
    ((key, asks),) = district.asks(file).items()
    assert "Tập thể Lao động tiên tiến" in asks
    district.record(file, f"{key}=khong")
    assert district.granted == {("SEN", "LOCAL_MERIT")}


ROWS = "TT;Tên tập thể", "1;UBND phường Mẫu Sen"
MERIT = "Điều 1. Tặng Giấy khen cho 01 tập thể"


@pytest.mark.parametrize(
    "lines",
    [
        (f"{MERIT}.", "Điều 2. Tặng Cờ thi đua Thành phố cho 01 tập thể.", *ROWS),
        (f"{MERIT} và tặng Bằng khen cho 01 tập thể:", *ROWS),
        (f"{MERIT}:", ROWS[0], "II;Cờ thi đua Thành phố", "a;Khối phường", ROWS[1]),
    ],
)
def test_a_list_that_may_be_of_either_award_is_asked(district, lines):
    file = district.file(decision(*lines))
    ((key, asks),) = district.asks(file).items()
    assert asks.endswith("là khen thưởng nào?")
    district.record(file, f"{key}=LOCAL_MERIT")
    assert district.granted == {("SEN", "LOCAL_MERIT")}


@pytest.mark.parametrize(
    "lines",
    [
        ("Điều 1. Tặng Giấy khen, kèm theo tiền thưởng 500.000 đồng, cho 01 tập thể:",),
        (f"{MERIT}.", "Điều 2. Tặng danh hiệu Chiến sĩ thi đua cơ sở cho 05 cá nhân."),
        ("Xét dự thảo của Phòng Nội vụ,", f"{MERIT}.", "Điều 2. Kinh phí dự kiến là 1 triệu đồng."),
        (f"{MERIT} đã giúp đỡ phường Mẫu Đào:",),
    ],
)
def test_an_ordinary_decision_is_not_asked_about(district, lines):
    district.record(district.file(decision(*lines, *ROWS)))
    assert district.granted == {("SEN", "LOCAL_MERIT")}


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [
        ("awards", "QUYẾT ĐỊNH,,", "DỰ THẢO,,\nQUYẾT ĐỊNH,,"),
        ("awards", "Về việc tặng", "Về việc dự kiến tặng"),
        ("adjustments", "NĂM 2024", "NĂM 2024 (Dự thảo lần 2)"),
        ("party_ratings", "XẾP LOẠI TỔ", "DỰ KIẾN XẾP LOẠI TỔ"),
        ("party_ratings", ",Xếp loại", ",Xếp loại (dự kiến)"),
    ],
)
@pytest.mark.rotates
def test_a_draft_is_neither_granted_nor_agreed_nor_official_unasked(district, name, old, new):
    file = district.file(paper(name, old, new))
    ((key, asks),) = district.asks(file).items()
    assert re.search("(?i)ghi «dự (thảo|kiến)»", asks)
    district.record(file, f"{key}={'PROVISIONAL' if key == 'status' else 'co'}")
    assert {vars(e.facts).get("status") for e in district.events} <= {None, "PROVISIONAL"}


@pytest.mark.parametrize(
    ("name", "old", "new", "author"),
    [
        ("awards", "UBND quận Mẫu,", "UBND quận Minh,", None),
        ("awards", "UBND quận Mẫu,", "ỦY BAN NHÂN DÂN QUẬN MẪU,", "UBND-QUAN-MAU"),
        ("reprimands", "Văn phòng quận Mẫu", "Thanh tra quận Mẫu", None),
        ("adjustments", "UBND phường Mẫu Đào,,,", "UBND phường Mẫu Sen,,,", None),
        ("adjustments", "UBND phường Mẫu Đào,,,", "CỤM THI ĐUA CÁC PHƯỜNG MẪU,,,", "DAO"),
    ],
)
def test_the_author_is_asked_only_if_the_letterhead_is_anothers(district, name, old, new, author):
    file = district.file(paper(name, old, new))
    if author:
        district.record(file)
        assert {e.on_behalf_of for e in district.events} == {author}
    else:
        assert new.strip(",") in district.asks(file)["on_behalf_of"]


@pytest.mark.resting
def test_a_clusters_table_on_the_organisers_form_shows_its_author(district):
    text = paper("adjustments", "UBND phường Mẫu Đào,,,", "UBND quận Mẫu,,,")
    assert "on_behalf_of" in district.asks(district.file(text))
    said = district.record(district.file(text.replace("ĐIỂM NĂM", "ĐIỂM CỦA CỤM NĂM")))
    assert re.search("tạm lấy: .*ghi thay cho [^;]*phường Mẫu Đào", said), said


@pytest.mark.resting
def test_a_deputys_letterhead_makes_the_review_the_deputys(district):
    text = paper("adjustments", "UBND phường Mẫu Đào,,,", "UBND phường Mẫu Mai,,,")
    district.record(district.file(text), "chon-san-bang=nhap")
    assert {e.on_behalf_of for e in district.events} == {"MAI"}


@pytest.mark.resting
def test_the_committees_grades_are_no_party_ratings(district):
    assert district.asks(GRADED / "ubnd.docx").keys() == {"on_behalf_of", "rated_by"}
    clerk = district.preview(GRADED / "ubnd.docx")
    assert "không phải cơ quan đảng" in clerk.page.main.text
    assert not clerk.page.main.one("input", name="rated_by").attributes.get("value")
    district.record(GRADED / "doi-chung.csv")
    assert district.events[-1].facts.rated_by == "Quận ủy Mẫu"


@pytest.mark.resting
def test_a_list_takes_no_rater_from_the_one_before(district):
    first, _, last = paper("party_ratings").rpartition("4,")
    district.record(district.file(first))
    rest = "".join(first.splitlines(keepends=True)[1:4]) + f"4,{last}"
    assert district.asks(district.file(rest)).keys() == {"rated_by"}


@pytest.mark.resting
def test_a_ward_is_read_by_its_people_and_with_its_district(district):
    district.record(LISTS / "ten-day-du.docx")
    assert district.granted == {(unit, "LOCAL_MERIT") for unit in ("SEN", "DAO", "MAI", "CUC")}


def test_a_ward_of_another_district_is_asked_and_not_dropped_with_the_others(district):
    file = district.file(paper("awards", "UBND phường Mẫu Đào", '"phường Mẫu Đào, quận Lạ"'))
    ((key, asks),) = district.asks(file, LEAVE_OUT).items()
    assert "quận Lạ» là đơn vị nào" in asks
    district.record(file, LEAVE_OUT, f"{key}=khong")
    assert district.granted == {("SEN", "LOCAL_MERIT")}


@pytest.mark.resting
def test_one_answer_leaves_out_the_bodies_outside_the_ledger(district):
    file = LISTS / "thanh-pho.docx"
    assert "«Sở Tài chính», «UBND xã Lạ Bình»" in district.asks(file)["chon-ngoai-so"]
    district.asks(file, "chon-ngoai-so=khong")
    register_as_printed(district, file, LEAVE_OUT)
    assert "«Sở Tài chính», «UBND xã Lạ Bình»" in district.record(file, LEAVE_OUT)
    assert district.granted == {("DAO", "CITY_MERIT")}


@pytest.mark.resting
def test_one_control_leaves_them_out_on_the_page(district):
    clerk = district.preview(LISTS / "xep-loai.csv")
    assert "«Đảng bộ Quân sự quận», «Chi bộ Tòa án nhân dân quận»" in clerk.page.main.text
    clerk.press("Trả lời và đọc lại", {"chon-ngoai-so": "co"})
    finish(clerk)
    assert sum(e.topic == "party-rating.recorded.v1" for e in district.events) == 4


def test_a_reprimand_keeps_its_wards_when_others_are_left_out(district):
    text = paper("reprimands", "UBND phường Mẫu Cúc", '"phường Mẫu Cúc, quận Mẫu; Sở Tài chính"')
    file = district.file(text.replace("UBND phường Mẫu Mai", "Công an quận Mẫu"))
    assert "«Sở Tài chính», «Công an quận Mẫu», vì" in district.asks(file)["chon-ngoai-so"]
    district.record(file, LEAVE_OUT)
    assert [one.units for e in district.events for one in e.facts.documents] == [("CUC",)]
