"""What a cluster's minutes say in prose fills the form of their table."""

import pytest

from ledger.aggregates.award import AwardNominated
from ledger.aggregates.dispute import DisagreementRaised
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.scorecard import CriterionAdjusted, ReprimandApplied
from ledger.importing.documents.minutes.council_minutes import ruling_on, vote_on_ruling
from ledger.importing.documents.minutes.nominees import nominees_in
from ledger.kernel.events import standing
from tests.cli import issued
from tests.cli.issued import AS

UNITS = {
    "A": "Trường Tiểu học Mẫu An", "B": "Trường THCS Mẫu An", "C": "Trường Mầm non Hoa Cúc",
    "D": "Sở Văn hóa, Thể thao và Du lịch", "E": "Tổ dân phố số 5",
}  # fmt: skip
AWARDS = {
    "CO": "Cờ thi đua của UBND tỉnh", "BK": "Bằng khen của Chủ tịch UBND tỉnh",
    "GK": "Giấy khen của Chủ tịch UBND phường", "TT": "Tập thể lao động xuất sắc",
}  # fmt: skip
REVIEW = """BẢNG RÀ SOÁT ĐIỂM NĂM 2024
(Kèm theo Thông báo số 07/TB-CTĐ ngày 09/12/2024)
TT,Nội dung,Mẫu Đào,Mẫu Mai,Mẫu Sen,Mẫu Cúc,Lý do điều chỉnh
I.1,Thu ngân sách,480,470,480,450,Mẫu Sen: Thiếu xác nhận
I.2,Trật tự đô thị,430,420,440.5,400,Mẫu Cúc: Phê bình tại CV 45/UBND-VP; Mẫu Mai: Bị nhắc nhở
II,Điểm thưởng,20,10,30,0,
,Xếp thứ,2,3,1,4,
"""
REPRIMANDS = """Số văn bản,Ngày ban hành,Đơn vị,Loại
45/UBND-VP,28/05/2024,UBND phường Mẫu Cúc,Phê bình
46/UBND-VP,29/05/2024,UBND phường Mẫu Mai,Nhắc nhở
"""
MINUTES = """CỤM THI ĐUA SỐ 1,,
Số: 09/BB-CTĐ,"Mẫu, ngày 13 tháng 12 năm 2024",
BIÊN BẢN HỘI NGHỊ TỔNG KẾT NĂM 2024,,
"Chủ trì: Bà Mẫu Thị Hoa, Chủ tịch UBND phường Mẫu Đào.",,
Có mặt: 03/04 đơn vị. Vắng: phường Mẫu Cúc (có lý do).,,
- Hội nghị nhất trí điều chỉnh mục I.2 của phường Mẫu Mai từ 420 điểm lên 422 điểm.,,
- Phường Mẫu Sen không nhất trí việc giảm điểm (mục I.1). Hội nghị chưa thống nhất.,,
Hội nghị thống nhất kết quả chấm điểm như sau:,,
TT,Đơn vị,Điểm thống nhất
1,UBND phường Mẫu Sen,950.5
2,UBND phường Mẫu Đào,930
3,UBND phường Mẫu Mai,902
4,UBND phường Mẫu Cúc,850
Hội nghị đề nghị khen thưởng:,,
- Cờ thi đua của UBND Thành phố: phường Mẫu Sen.,,
"- Bằng khen của Chủ tịch UBND Thành phố: phường Mẫu Đào, phường Mẫu Mai.",,
"""
NOMINATED = {("SEN", "CITY_FLAG"), ("DAO", "CITY_MERIT"), ("MAI", "CITY_MERIT")}


@pytest.mark.parametrize(
    ("prose", "expected"),
    [
        ("Đề nghị khen thưởng:|- Cờ thi đua: Trường TH Mẫu An.|- Giấy khen: TDP 5", "A:CO E:GK"),
        ("1. CỜ THI ĐUA|THCS Mẫu An|2. GIẤY KHEN|a) MN Hoa Cúc;|b) TDP 5.", "B:CO C:GK E:GK"),
        ("Đề nghị tặng Giấy khen cho THCS Mẫu An và Tổ dân phố số 5.", "B:GK E:GK"),
        ("Đề nghị UBND tỉnh tặng cờ cho TDP 5; tặng Bằng khen cho TH Mẫu An.", "E:CO A:BK"),
        ("Đề nghị tặng Cờ thi đua cho TDP 5, Giấy khen cho MN Hoa Cúc.", "E:CO C:GK"),
        ("Suy tôn TDP 5 nhận Cờ thi đua, THCS Mẫu An nhận Giấy khen.", "E:CO B:GK"),
        ("Hội nghị suy tôn TDP 5 dẫn đầu khối, đề nghị tặng Cờ thi đua.", "E:CO"),
        ("TDP 5 và MN Hoa Cúc được đề nghị tặng Giấy khen.", "C:GK E:GK"),
        ("1. TDP 5: Cờ thi đua|2. MN Hoa Cúc - Giấy khen", "E:CO C:GK"),
        ("Bằng khen: Sở Văn hóa, Thể thao và Du lịch; TDP 5 (7/7 phiếu).", "D:BK E:BK"),
        ("Danh hiệu “Tập thể lao động xuất sắc”: TDP 5|Giấy khen: TDP 5", "E:TT E:GK"),
        ("Đề nghị tặng Cờ thi đua và Bằng khen cho TDP 5.", "E:CO E:BK"),
        ("Giấy khen:|- TDP 5|Giới thiệu MN Hoa Cúc làm Khối trưởng|THCS Mẫu An", "E:GK"),
        ("Giấy khen:|- TDP 5|Trường THCS Mẫu An phát biểu ý kiến.", "E:GK"),
        ("Giấy khen: TDP 5.|MN Hoa Cúc có trách nhiệm hoàn thiện hồ sơ.", "E:GK"),
        ("Giấy khen: TDP 5|Hội nghị kết thúc hồi 16 giờ 30|NGUYỄN VĂN MẪU", "E:GK"),
        ("Giấy khen: TDP 5; không đề nghị MN Hoa Cúc.", "E:GK"),
        ("Giấy khen: TDP 5, Trường Tiểu học Mẫu Lạ.", "E:GK ?:GK"),
        ("Giấy khen:|- TDP 5 (5/7 phiếu)|- MN Hoa Cúc (2/7 phiếu)", "E:GK C:?"),
        ("Đề nghị Thủ tướng Chính phủ tặng Bằng khen cho TDP 5.", "E:?"),
        ("Đề nghị khen thưởng: TDP 5, MN Hoa Cúc.", "C:? E:?"),
        ("TDP 5 đề nghị tặng Giấy khen cho MN Hoa Cúc.", "C:?"),
        ("Không đề nghị tặng Giấy khen cho TDP 5.", ""),
        ("TDP 5 đề nghị cộng 5 điểm vì có Bằng khen của tỉnh.", ""),
        ("Giấy khen: TDP 5.|MN Hoa Cúc rút kiến nghị.", "E:GK"),
        ("Giấy khen:|- TDP 5|MN Hoa Cúc không nhất trí.", "E:GK"),
        ("Năm trước TDP 5 được tặng Cờ thi đua.", ""),
        ("Trong năm, TDP 5 được tặng Bằng khen của tỉnh.", ""),
        ("Đề nghị tặng Giấy khen cho bà Mẫu Thị Hoa, Hiệu trưởng THCS Mẫu An.", ""),
        ("Giấy khen cho cá nhân:|- Mẫu Thị Hoa, THCS Mẫu An", ""),
        ("Suy tôn THCS Mẫu An làm Khối trưởng năm 2027.", ""),
        ("Đề nghị tặng Cờ cho TDP 5, giao MN Hoa Cúc hoàn thiện hồ sơ.", "E:CO C:?"),
        ("Đề nghị tặng Cờ cho TDP 5; MN Hoa Cúc xin rút.", "E:CO C:?"),
        ("Đề nghị tặng Cờ cho TDP 5 thay cho MN Hoa Cúc.", "E:CO C:?"),
        ("Đề nghị tặng Cờ cho TDP 5 vì có điểm cao hơn MN Hoa Cúc, TH Mẫu An.", "E:CO A:? C:?"),
        ("Đề nghị tặng Cờ cho TDP 5 hoặc MN Hoa Cúc.", "C:? E:?"),
        ("Đề nghị tặng Cờ cho TDP 5, giới thiệu MN Hoa Cúc làm Khối trưởng.", "E:CO C:?"),
        ("Giấy khen: TDP 5; TH Mẫu An và MN Hoa Cúc đã xin rút.", "E:GK A:? C:?"),
        ("Giấy khen: TDP 5, TH Mẫu An, giao MN Hoa Cúc báo cáo.", "A:GK E:GK C:?"),
        ("Giấy khen:|- TDP 5|- MN Hoa Cúc đã xin rút|- TH Mẫu An", "E:GK A:GK C:?"),
        ("Giấy khen: TDP 5 và MN Hoa Cúc vì đã có thành tích xuất sắc.", "C:GK E:GK"),
        ("Giấy khen: TDP 5 đạt 95,5 điểm, MN Hoa Cúc: 93 điểm.", "C:GK E:GK"),
        ("Giấy khen cho 02 trường có thành tích: TH Mẫu An, MN Hoa Cúc năm 2026.", "A:GK C:GK"),
        ("Đề nghị tặng Cờ cho đơn vị dẫn đầu khối là TDP 5.", "E:CO"),
        ("Hội nghị nhất trí TDP 5 nhận Cờ thi đua.", "E:CO"),
        ("Giấy khen: Trường Tiểu học Mẫu Lạ, TDP 5.", "E:GK ?:GK"),
        ("Đề nghị tặng Cờ cho TDP 5, MN Hoa Cúc nhận Giấy khen.", "E:CO C:GK"),
        ("Đề nghị tặng Cờ cho TDP 5, TH Mẫu An, MN Hoa Cúc nhận Giấy khen.", "E:CO A:? C:?"),
        ("Giấy khen cho 02 tập thể và 03 cá nhân: TDP 5, MN Hoa Cúc, bà Mẫu Hoa.", "C:GK E:GK"),
        (
            "Giấy khen cho 01 tập thể và 01 cá nhân:|Tập thể:|TDP 5|Cá nhân:|Lê An, TH Mẫu An",
            "E:GK",
        ),
        ("Đề nghị tặng Giấy khen cho bà Mẫu Thị Hoa và TDP 5.", "E:GK"),
        ("Đề nghị tặng Cờ cho TDP 5, đơn vị đã được 95 điểm.", "E:CO"),
        ("Giấy khen:|- TDP 5, đơn vị đã được 95 điểm|- MN Hoa Cúc", "E:GK C:GK"),
        ("Suy tôn TDP 5, đề nghị UBND tỉnh tặng Cờ thi đua.", "E:CO"),
        ("TDP 5 đã được 95 điểm, đề nghị tặng Cờ thi đua.", "E:?"),
    ],
)
def test_nominees_are_read_as_offices_write_them(prose, expected):
    read = (one for each in nominees_in(prose.split("|"), UNITS, AWARDS) for one in each.nominees)
    assert " ".join(f"{one.unit or '?'}:{one.level or '?'}" for one in read) == expected


@pytest.mark.parametrize(
    ("prose", "count"),
    [
        ("Đề nghị tặng Giấy khen cho 02 đơn vị: TDP 5.", 2),
        ("Đề nghị tặng 03 Giấy khen:|- TDP 5", 3),
        ("Giấy khen (02): TDP 5", 2),
        ("Giấy khen cho 02 tập thể và 03 cá nhân: TDP 5", 2),
        ("Có 06/06 đơn vị nhất trí đề nghị tặng Giấy khen cho TDP 5.", None),
    ],
)
def test_a_count_of_nominees_is_read_but_not_one_of_votes(prose, count):
    assert [one.count for one in nominees_in(prose.split("|"), UNITS, AWARDS)] == [count]


def test_a_very_long_sentence_loses_no_name():
    units = {f"T{n}": f"Tổ dân phố số {n}" for n in range(1, 61)}
    names = ", ".join(units.values())

    def levels(prose):
        lists = nominees_in([prose], units, AWARDS)
        return {one.unit: one.level for each in lists for one in each.nominees}

    assert levels(f"Đề nghị tặng Giấy khen cho {names}.") == dict.fromkeys(units, "GK")
    assert levels(f"{'đề nghị UBND ' * 3000}tặng Cờ cho {names}.") == dict.fromkeys(units, "")


@pytest.mark.parametrize(
    ("ruling", "votes"),
    [
        ("1. Chấp nhận kiến nghị của Thôn Đông (08/09 thành viên nhất trí).", "8"),
        ("1. Chấp nhận kiến nghị của Thôn Đông.|Kết quả biểu quyết: 8/9 tán thành.", "8"),
        ("1. Chấp nhận kiến nghị của Thôn Đông: 7/9 nhất trí.|Về khen thưởng: 8/9 nhất trí.", "7"),
        ("1. Chấp nhận kiến nghị của Thôn Đông (có Bằng khen); 8/9 tán thành.", "8"),
        ("1. Chấp nhận kiến nghị của Thôn Đông và tặng Cờ cho Thôn Nam (8/9 nhất trí).", None),
        ("1. Có 8/9 thành viên nhất trí bác kiến nghị của Thôn Đông.", None),
        ("1. Không chấp nhận kiến nghị của Thôn Đông (8/9 nhất trí).", None),
        ("1. Chấp nhận kiến nghị của Thôn Đông.|Về khen thưởng: 8/9 nhất trí.", None),
        ("1. Chấp nhận kiến nghị của Thôn Đông. Về khen thưởng: 8/9 nhất trí.", None),
        ("1. Chấp nhận kiến nghị của Thôn Đông. Tặng Cờ cho Thôn Nam. Có 8/9 nhất trí.", None),
    ],
)
def test_only_a_vote_that_upholds_a_disagreement_presets_its_ballot(ruling, votes):
    lines = ["Có mặt 09/09 thành viên.", *ruling.split("|")]
    assert vote_on_ruling(lines, "Thôn Đông").get("ballot.votes_for") == votes
    assert not [line for line in ruling_on(lines, "Thôn Đông") if line.startswith("Về khen")]


def valid(stand, kind):
    journal = stand.ledger.journal
    streams = journal.streams(kind.topic.partition(".")[0])
    histories = journal.histories(streams, whole=True).values()
    found = (r for history in histories for r in standing(history) if type(r.facts) is kind)
    return [(r.stream.rpartition("/")[2], r.facts) for r in found]


def nominated(stand):
    return {(unit, e.level) for unit, e in valid(stand, AwardNominated)}


@pytest.fixture
def reviewed(district):
    district.record(district.file(REPRIMANDS))
    district.record(district.file(REVIEW))
    return district


@pytest.mark.resting
def test_a_review_and_its_minutes_are_recorded_without_an_answer(reviewed, stand):
    applied = {(unit, e.criterion, e.after) for unit, e in valid(stand, ReprimandApplied)}
    assert applied == {("CUC", "I.2", 400), ("MAI", "I.2", 420)}

    issued.finish(reviewed.preview(reviewed.file(MINUTES)))
    ((_, held),), ((_, raised),) = valid(stand, MeetingHeld), valid(stand, DisagreementRaised)
    assert ({*held.present}, held.chair, held.assumed) == ({"DAO", "MAI", "SEN"}, "DAO", None)
    assert (raised.figure, raised.reason[:14]) == (480, "Phường Mẫu Sen")
    assert {(unit, e.after, e.reason[:19]) for unit, e in valid(stand, CriterionAdjusted)} == {
        ("SEN", 480, "Thiếu xác nhận"), ("MAI", 422, "Hội nghị nhất trí đ"),
    }  # fmt: skip
    assert nominated(stand) == NOMINATED


@pytest.mark.resting
def test_what_minutes_leave_unclear_is_asked_and_their_counts_are_checked(reviewed, stand):
    def asks(old, new):
        return reviewed.asks(reviewed.file(MINUTES.replace(old, new)))

    assert [*asks("Cờ thi đua của UBND Thành phố", "Cờ thi đua của Bộ Mẫu")] == ["chon-san-hop-SEN"]
    assert [*asks(", phường Mẫu Mai.", "; phường Mẫu Mai xin rút.")] == ["chon-san-hop-MAI"]
    assert "sổ đọc được 2" in asks("Thành phố: phường Mẫu Đào", "Thành phố (03): Mẫu Đào")["anyway"]
    assert "có 5 đơn vị, sổ có 4" in asks("03/04", "03/05")["anyway"]
    ((key, says),) = asks(", phường Mẫu Mai.", ", phường Mẫu Mơ.").items()
    assert "«phường Mẫu Mơ» được suy tôn là đơn vị nào?" in says
    reviewed.record(
        reviewed.file(MINUTES.replace(", phường Mẫu Mai.", ", phường Mẫu Mơ.")), f"{key}=MAI"
    )
    assert nominated(stand) == NOMINATED


@pytest.mark.resting
def test_a_mended_nominee_is_a_correction_and_the_old_file_revives_nothing(reviewed, stand):
    wrong = MINUTES.replace(", phường Mẫu Mai.", ", phường Mẫu Cúc.")
    reviewed.record(reviewed.file(wrong))
    assert [*reviewed.asks(reviewed.file(MINUTES))] == ["paper"]
    reviewed.run("record", reviewed.file(MINUTES), *AS, "--correct", "Gõ nhầm tên")
    assert nominated(stand) == NOMINATED
    assert [*reviewed.asks(reviewed.file(wrong + "\n"))] == ["paper"]
    for again, answers in ((MINUTES + "\n", ()), (wrong + "\n", ["paper=keep"])):
        reviewed.record(reviewed.file(again), *answers)
        assert not reviewed.events
