"""What an office's paper does not state is read, asked, or marked as assumed."""

import re
from datetime import date

import pytest

from ledger.aggregates.dispute import HearingFileFrozen
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.aggregates.scorecard import ScoresAgreed
from ledger.desk.correcting.wrong_entry import REASON
from ledger.importing.documents.minutes.attendance import read_attendance
from ledger.kernel.events import standing
from ledger.questions.working_year.calendar import calendar
from tests.cli import issued
from tests.cli.issued import AS
from tests.pages.clerk import Clerk

DESK = "/desk/PNV:STANDING_BODY"
WARDS = {code: f"UBND phường Mẫu {name}" for code, name in
    {"DAO": "Đào", "MAI": "Mai", "SEN": "Sen", "CUC": "Cúc"}.items()}  # fmt: skip
MINUTES = """UBND phường Mẫu Đào,,,
BIÊN BẢN HỌP THỐNG NHẤT ĐIỂM NĂM 2024,,,
(Kèm theo Biên bản số 09/BB-CTĐ ngày 13/12/2024),,,
"{}",,,
Đơn vị,Mã tiêu chí,Điểm cụm chấm,Ghi chú
UBND phường Mẫu Sen,I.2,430,Lấn vỉa hè
"""
LIST = """Văn phòng quận Mẫu,,,,
"{}",,,,
DANH SÁCH VĂN BẢN PHÊ BÌNH VÀ NHẮC NHỞ {},,,,
Số văn bản,Ngày ban hành,Đơn vị,Loại,Cơ quan ban hành
45/UBND-VP,28/05/2024,UBND phường Mẫu Cúc,Phê bình,{}
"""
RATINGS = """Quận ủy Mẫu,,
XẾP LOẠI TỔ CHỨC ĐẢNG NĂM 2024 {},,
(Kèm theo Quyết định số 88-QĐ/QU ngày 16/12/2024),,
TT,Tổ chức đảng,Xếp loại
1,Đảng bộ phường Mẫu Đào,Hoàn thành tốt nhiệm vụ
"""
JUNE = "THÁNG 6/2024"


@pytest.fixture
def run(district):
    return district.run


@pytest.fixture
def record(district):
    return lambda text, *answers, **more: district.record(district.file(text), *answers, **more)


@pytest.fixture
def browser(district, stand):
    stand.ledger.today = lambda: date(2025, 3, 1)
    return issued.signed_in(stand)


def valid(stand, kind):
    journal = stand.ledger.journal
    histories = journal.histories(journal.streams(kind.topic.partition(".")[0])).values()
    return [r for history in histories for r in standing(history) if type(r.facts) is kind]


def batch_duties(stand):
    duties = calendar(stand.ledger, "2024", "C1").duties
    return {one.duty[-2:]: one.state for one in duties if one.duty.startswith("REPRIMANDS")}


def dropped(browser, text):
    return issued.dropped(browser, "tep.csv", text.encode())


def confirm(clerk):
    clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))


@pytest.mark.parametrize(
    ("says", "absent", "count", "chair", "is_unclear"),
    [
        ("Cụm thống nhất điểm; trừ điểm do vắng họp.", "", None, None, False),
        ("Có mặt 04/04 đơn vị. Chủ trì: Phạm Văn Đức.", "", 4, None, False),
        ("Có mặt đủ các đơn vị, do UBND phường Mẫu Mai chủ trì.", "", 4, "MAI", False),
        ("Có mặt 2/4. Chủ trì: bà Hoa, Chủ tịch UBND phường Mẫu Mai.", "", 2, "MAI", False),
        ("Có mặt 3/4 đơn vị (vắng 01: phường Mẫu Cúc).", "CUC", 3, None, False),
        ("Vắng mặt có lý do: phường Mẫu Cúc; phường Mẫu Sen.", "CUC SEN", 2, None, False),
        ("Thành phần: đại diện các đơn vị trong cụm. Vắng: không.", "", 4, None, False),
        ("Thành phần: phường Mẫu Đào và các đơn vị trong cụm.", "", None, None, False),
        ("Có mặt:\n- Phường Mẫu Đào\n- Phường Mẫu Mai\n- Phường Mẫu Sen", "CUC", 3, None, False),
        ("Có mặt 12/12 đại biểu.", "", None, None, False),
        ("Có mặt: phường Mẫu Đào, Mai, Sen.", "", None, None, True),
        ("Vắng: đồng chí Hoa.", "", None, None, True),
    ],
)
def test_attendance_is_read_as_offices_write_it(says, absent, count, chair, is_unclear):
    assert read_attendance([says], WARDS) == ({*absent.split()}, count, chair, is_unclear)


@pytest.mark.parametrize(
    "says",
    [
        "Thành phần: tất cả các đơn vị trong cụm. Vắng phường Mẫu Cúc và phường Mẫu Mai.",
        "Có mặt: phường Mẫu Đào, phường Mẫu Mai, phường Mẫu Sen,\nphường Mẫu Cúc.",
        "Có mặt:\nphường Mẫu Đào;\nphường Mẫu Mai;\nphường Mẫu Sen.",
        "Vắng:\n1. UBND phường Mẫu Cúc\n2. UBND phường Mẫu Mai",
        "Có mặt 2/4 đơn vị, phường Mẫu Cúc và phường Mẫu Mai vắng mặt",
        "Thành phần: toàn bộ các đơn vị, trừ phường Mẫu Cúc",
    ],
)
def test_attendance_in_other_words_is_asked(says):
    roll = read_attendance(says.split("\n"), WARDS)
    assert (roll.absent, roll.is_unclear) == (set(), True)


@pytest.mark.resting
def test_a_count_without_names_is_asked_and_too_few_agree_nothing(record, stand):
    minutes = MINUTES.format("Có mặt 2/4 đơn vị. Chủ trì: UBND phường Mẫu Mai.")
    assert "chon-san-hop-CUC" in record(minutes, status=1)
    assert "2 trên 4" in record(minutes, "chon-san-hop-CUC=khong", status=1)
    said = record(minutes, "chon-san-hop-CUC=khong", "chon-san-hop-SEN=khong", status=1)
    assert "không đủ" in said
    assert not valid(stand, MeetingHeld)


@pytest.mark.parametrize("answers", [[], ["chon-san-hop-CUC=khong"]])
@pytest.mark.resting
def test_a_unit_that_has_left_is_not_counted_at_a_later_meeting(
    run, record, stand, browser, tmp_path, answers
):
    (left := tmp_path / "left.toml").write_text(
        '[[acts]]\nact = "body.register"\nkey = "city"\n'
        'body = {code = "TP", name = "UBND Thành phố Mẫu", kind = "CITY", from_day = 2024-01-01}\n'
        '[[acts]]\nact = "cluster.leave"\nkey = "left"\nin = {cluster = "C1"}\n'
        'body = {on_behalf_of = "TP", unit = "CUC", to_day = "2024-12-10", on = "2024-12-10", '
        'document = {printed = "Quyết định số 5/QĐ-UBND ngày 10/12/2024"}}',
        "utf-8",
    )
    run("record", left, *AS)
    record(MINUTES.format("Có mặt 3/3 đơn vị."), *answers)
    (held,) = (r.facts for r in valid(stand, MeetingHeld))
    assert {*held.present} == {*held.members} == {"DAO", "MAI", "SEN"}
    assert (
        "thống nhất điểm: cả 3 đơn vị"
        in browser.read("/seasons/2024/clusters/C1/standings").main.text
    )


def test_stated_attendance_and_chair_are_recorded_without_a_mark(record, stand):
    record(MINUTES.format("Có mặt 3/4. Vắng: phường Mẫu Đào. Chủ trì: UBND phường Mẫu Mai."))
    (held,) = (r.facts for r in valid(stand, MeetingHeld))
    assert ({*held.present}, held.chair, held.assumed) == ({"MAI", "SEN", "CUC"}, "MAI", None)
    assert "assumed" not in held.model_dump_json(exclude_none=True)


@pytest.mark.parametrize(
    ("answers", "assumed"),
    [
        ([], ("chair", "present")),
        (["hop-DAO=khong"], ("chair",)),
        ([*(f"hop-{unit}=co" for unit in WARDS), "chu-tri=SEN"], None),
    ],
)
def test_only_an_answer_states_what_minutes_do_not(record, stand, answers, assumed):
    record(MINUTES.format("Cụm thống nhất:"), *(f"chon-san-{one}" for one in answers))
    assert [r.facts.assumed for r in valid(stand, MeetingHeld)] == [assumed]


@pytest.mark.resting
def test_a_page_that_is_left_as_it_is_locks_the_cards_and_states_no_attendance(browser, stand):
    clerk = dropped(browser, MINUTES.format("Cụm thống nhất:"))
    clerk.press("Đưa vào phiếu")
    unstated = "Văn bản không ghi đơn vị nào chủ trì, ai dự họp"
    assert unstated in clerk.page.main.text
    confirm(clerk)
    assert unstated in clerk.page.main.text
    (held,) = valid(stand, MeetingHeld)
    page = browser.read(f"/events/{held.position}").main.text
    assert "biên bản không ghi ai dự" in page
    assert "Đơn vị nào chủ trì; ai dự họp" in page
    assert not re.findall("4 trên 4|Đào chủ trì|Đủ số dự họp", page)
    assert len(valid(stand, ScoresAgreed)) == len(WARDS)


@pytest.mark.parametrize("says", ["Cụm thống nhất:", "Có mặt 4/4 đơn vị."])
@pytest.mark.resting
def test_a_hearing_file_seals_the_mark_of_its_session(run, record, stand, tmp_path, says):
    dissent = "Lấn vỉa hè. Phường Mẫu Sen không nhất trí"
    minutes = MINUTES.format(says).replace("Lấn vỉa hè", dissent)
    (key,) = {*re.findall(r"--choose (chon-\w+)=", record(minutes, status=1))}
    record(minutes, f"{key}=I.2")
    (raised,) = stand.ledger.journal.streams("dispute")
    (body := tmp_path / "bao-cao.json").write_text('{"reason": "Chưa thống nhất"}', "utf-8")
    place = "--in=season=2024", f"--in=dispute={raised.rpartition('/')[2]}"
    run("act", "dispute.escalate", body, *place, *AS)
    (frozen,) = valid(stand, HearingFileFrozen)
    (session,) = frozen.facts.file.sessions
    assert session.is_attendance_assumed == ("4/4" not in says)
    run("verify")


def test_a_page_takes_no_minutes_whose_count_is_unexplained(browser):
    clerk = dropped(browser, MINUTES.format("Có mặt 3/4 đơn vị."))
    assert "hãy chọn đơn vị vắng" in clerk.page.main.text
    assert "Đưa vào phiếu" not in [button.text for button in clerk.page.main.all("button")]


@pytest.mark.parametrize(
    ("above", "title", "month", "assumed", "state"),
    [
        ("Mẫu, ngày 24 tháng 6 năm 2024", JUNE, "06", None, "IN_TIME"),
        ("(Kèm theo Công văn số 9/VP ngày 28/06/2024)", JUNE, "06", None, "LATE"),
        ("Mẫu, ngày 24 tháng 6 năm 2024", "", "06", ("month",), "IN_TIME"),
        ("Mẫu, ngày 15 tháng 12 năm 2024", "6 THÁNG", "05", ("month",), "DONE"),
        ("", JUNE, "06", ("sent_on",), "DONE"),
        ("", "", "05", ("month", "sent_on"), "DONE"),
    ],
)
def test_a_list_goes_by_its_own_day_and_month(record, stand, above, title, month, assumed, state):
    record(LIST.format(above, title, ""))
    (batch,) = (r.facts for r in valid(stand, ReprimandBatchForwarded))
    assert (batch.month, batch.assumed) == (f"2024-{month}", assumed)
    assert batch_duties(stand)[month] == state


@pytest.mark.resting
def test_a_page_files_a_list_by_its_own_day_and_month(browser, stand):
    clerk = dropped(browser, LIST.format("Mẫu, ngày 24 tháng 6 năm 2024", JUNE, ""))
    clerk.press("Đưa vào phiếu")
    confirm(clerk)
    (batch,) = (r.facts for r in valid(stand, ReprimandBatchForwarded))
    assert (batch.month, batch.sent_on, batch.assumed) == ("2024-06", date(2024, 6, 24), None)


@pytest.mark.parametrize(
    ("text", "unstated"),
    [
        (LIST.format("", "", ""), "tháng của đợt, ngày gửi"),
        (
            RATINGS.format(""),
            "ngày tổ chức đảng bắt đầu tính cho đơn vị, xếp loại tính đến ngày nào",
        ),
    ],
    ids=["list", "ratings"],
)
@pytest.mark.resting
def test_preview_and_receipt_name_what_is_assumed(browser, run, tmp_path, text, unstated):
    (file := tmp_path / "xem.csv").write_text(text, "utf-8")
    unstated = f"Văn bản không ghi {unstated}"
    assert unstated in run("record", file, *AS, "--dry-run")
    clerk = dropped(browser, text)
    clerk.press("Đưa vào phiếu")
    assert unstated in clerk.page.main.text
    confirm(clerk)
    assert unstated in clerk.page.main.text


def test_a_list_without_a_day_is_still_a_batch_on_the_units_page(record, browser):
    record(LIST.format("", JUNE, ""))
    page = browser.read("/seasons/2024/units/CUC/scorecard").main.text
    assert "45/UBND-VP" in page
    assert "ghi theo chính văn bản" not in page


def test_a_month_that_is_answered_is_stated(record, stand):
    record(LIST.format("", "", ""), "month=06/2024")
    (batch,) = (r.facts for r in valid(stand, ReprimandBatchForwarded))
    assert (batch.month, batch.assumed) == ("2024-06", ("sent_on",))


def test_a_day_that_is_answered_is_stated(record, stand):
    record(LIST.format("", JUNE, ""), "on=27/06/2024")
    assert batch_duties(stand)["06"] == "LATE"


def corrected(browser, position, typed):
    clerk = Clerk(browser.client)
    clerk.page = browser.read(f"/events/{position}/correction")
    clerk.press("Kiểm tra", typed | {REASON: "Gõ nhầm"})
    return clerk


@pytest.mark.resting
def test_a_correction_that_removes_a_late_day_keeps_the_lateness(record, browser, stand):
    record(LIST.format("Mẫu, ngày 28 tháng 6 năm 2024", JUNE, ""))
    for typed in ({"on": "", "sent_on": ""}, {"documents.0.kind": "NHAC_NHO"}):
        (batch,) = valid(stand, ReprimandBatchForwarded)
        confirm(corrected(browser, batch.position, typed))
        (batch,) = valid(stand, ReprimandBatchForwarded)
        assert (batch.facts.assumed, batch_duties(stand)["06"]) == (("sent_on",), "LATE")
    confirm(corrected(browser, batch.position, {"on": "24/06/2024"}))
    assert batch_duties(stand)["06"] == "IN_TIME"


@pytest.mark.parametrize("kind", [MeetingHeld, PartyRatingRecorded])
@pytest.mark.resting
def test_a_correction_of_something_else_keeps_the_marks(record, browser, stand, kind):
    record(MINUTES.format("Cụm thống nhất:") if kind is MeetingHeld else RATINGS.format(""))
    (wrong,) = valid(stand, kind)
    typed = {"standing_body_present": "1"} if kind is MeetingHeld else {"level": "EXCELLENT"}
    confirm(corrected(browser, wrong.position, typed))
    (right,) = valid(stand, kind)
    assert right.position > wrong.position
    assert right.facts.assumed == wrong.facts.assumed is not None


@pytest.mark.parametrize(
    ("issuer", "is_own"),
    [("Chủ tịch Ủy ban nhân dân quận", True), ("UBND Thành phố", False), ("Sở Xây dựng", False)],
)
def test_a_papers_issuer_is_read_from_its_column(record, stand, issuer, is_own):
    assert ("không dùng để chấm điểm" in record(LIST.format("", JUNE, issuer))) != is_own
    (batch,) = valid(stand, ReprimandBatchForwarded)
    assert batch.facts.documents[0].issued_by_district == is_own


def test_an_unclear_issuer_is_asked(record, stand):
    listed = LIST.format("", JUNE, "Phòng Tư pháp")
    (key,) = {*re.findall(r"--choose (chon-\w+)=", record(listed, status=1))}
    record(listed, f"{key}=khong")
    assert not valid(stand, ReprimandBatchForwarded)[0].facts.documents[0].issued_by_district


@pytest.mark.parametrize(
    ("says", "answers", "day", "assumed"),
    [
        ("(tính đến hết ngày 30/11/2024)", (), date(2024, 11, 30), None),
        ("", ("as_of=30/11/2024",), date(2024, 11, 30), None),
        ("", (), date(2024, 12, 16), ("as_of",)),
    ],
)
def test_a_ratings_day_is_read_or_else_marked(record, stand, says, answers, day, assumed):
    record(RATINGS.format(says), *answers)
    (rated,) = (r.facts for r in valid(stand, PartyRatingRecorded))
    assert (rated.as_of, rated.assumed) == (day, assumed)
    assert ("tính đến" in rated.words()) != bool(assumed)
