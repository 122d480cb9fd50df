"""One session is one page: the roll is called once, carried over, and used by every vote."""

from datetime import date

import pytest

from ledger.questions.disagreements.roll_call import roll_calls
from tests.acts.conftest import COUNCIL, HEAD, PAPER, STANDING, A, lines, member
from tests.acts.test_council_members import SEER
from tests.desk.mistakes import mend, resent
from tests.desk.test_hearing_sheet import disagree
from tests.desk.test_recording import confirm

DESK = f"/desk/{STANDING.body}:STANDING_BODY"
SESSION, LIST = f"{DESK}/seasons/2024/session", "/seasons/2024/disputes"
THREE = {
    "seats.0.name": "Lê Văn Mẫu", "seats.0.title": "Chủ tịch",
    "seats.1.name": "Đỗ Thị Mẫu", "seats.2.name": "Hà Văn Mẫu", "seats.2.attendance": "IN_WRITING",
    "chair": "TVHD-01", "secretary": "TVHD-02",
}  # fmt: skip


def on_form(page) -> dict[str, str]:
    """Return what a browser would send from the form of the roll call."""
    form, typed = page.main.one(id="roll").one("form"), {}
    for field in (one.attributes for one in form.all("input")):
        if field.get("type") != "radio" or "checked" in field:
            typed[field["name"]] = field["value"]
    for select in form.all("select"):
        (chosen,) = (o for o in select.all("option") if "selected" in o.attributes)
        typed[select.attributes["name"]] = chosen.attributes["value"]
    return typed


def call_roll(clerk, typed, page=None):
    return clerk.send(f"{DESK}/acts/meeting.hold", **on_form(page or clerk.read(SESSION)) | typed)


@pytest.fixture
def clerk(at_desk):
    return at_desk(STANDING.person)


@pytest.fixture
def sat(office, clerk):
    confirm(clerk, call_roll(clerk, THREE))
    return office


def test_the_clerk_types_names_once_checks_them_and_is_led_back(office, clerk):
    check = call_roll(clerk, THREE)
    assert "Lê Văn Mẫu, Chủ tịch: có mặt, chủ trì" in check.main.text
    receipt = confirm(clerk, check)
    assert SESSION in receipt.links
    assert "TVHD" not in check.main.text + receipt.main.text
    assert "HOP-" not in check.main.text + receipt.main.text
    page = clerk.read(SESSION).main.text
    assert "có mặt 2 trên 3 thành viên, đủ số dự họp" in page
    assert "Hà Văn Mẫu: vắng, gửi ý kiến" in page
    assert "Đỗ Thị Mẫu: có mặt, thư ký" in page


def test_members_carry_over_and_one_who_leaves_stays_in_the_earlier_session(sat, clerk):
    changes = {"seats.2.attendance": "NONE", "seats.3.name": "Vũ Thị Mẫu"}
    confirm(clerk, call_roll(clerk, changes))
    first, second = roll_calls(sat.stand.ledger, "2024", SEER)
    assert [seat.name for seat in first.members] == ["Lê Văn Mẫu", "Đỗ Thị Mẫu", "Hà Văn Mẫu"]
    assert [seat.name for seat in second.members] == ["Lê Văn Mẫu", "Đỗ Thị Mẫu", "Vũ Thị Mẫu"]
    assert (second.chair.title, second.secretary.name) == ("Chủ tịch", "Đỗ Thị Mẫu")


def test_members_carry_over_into_the_next_season_unless_their_name_was_erased(sat, clerk):
    erasure = {"law": "Luật Mẫu", "reason": "Theo yêu cầu", "document": {"printed": "Đơn số 1"}}
    sat.put("person.erase", STANDING, council="HD", person="TVHD-03", **erasure)
    sat.put(
        "season.open", STANDING, code="2025", name="Năm 2025", kind="CALENDAR", council="HD",
        starts_on=date(2025, 1, 1), ends_on=date(2025, 12, 31),
    )  # fmt: skip
    typed = on_form(clerk.read(SESSION.replace("2024", "2025")))
    members = [code for name, code in typed.items() if name.endswith(".member")]
    assert members == ["TVHD-01", "TVHD-02", "TVHD-04"]


def test_faults_and_further_rows_come_on_the_same_page_with_all_that_was_typed(office, clerk):
    page = call_roll(clerk, THREE | {"seats.0.attendance": "ABSENT", "seats.4.title": "Phó ban"})
    faults = page.main.one(class_="faults").text
    assert "Lê Văn Mẫu chủ trì mà không dự họp" in faults
    assert "Dòng 5: phải ghi họ và tên" in faults
    longer = on_form(call_roll(clerk, {"_do": "add:seats"}, page))
    assert (longer["seats.7.member"], longer["seats.4.title"]) == ("TVHD-08", "Phó ban")


def test_both_addresses_are_one_page_and_readers_get_neither_names_nor_forms(sat, clerk, at_desk):
    assert on_form(clerk.read(LIST)) == on_form(clerk.read(SESSION))
    council = at_desk(COUNCIL.person).read(LIST).main
    assert "Lê Văn Mẫu" in council.text
    reader = at_desk(member(A).person).read(LIST)
    assert "Thành viên số 1: có mặt, chủ trì" in reader.main.text
    assert "Văn Mẫu" not in reader.response.text
    assert not reader.main.all(id="roll") + council.all(id="roll")


def test_a_ballot_on_an_award_takes_the_attendance_of_the_session(sat, clerk):
    form = clerk.read(f"{DESK}/acts/award.record-ballot?season=2024&level=CITY_FLAG").main
    counts = [form.one("input", name=name) for name in ("members", "present", "in_writing")]
    assert [count.attributes["value"] for count in counts] == ["3", "2", "1"]


def test_the_agenda_says_what_a_matter_waits_for_and_from_whom(office, clerk):
    office.put("scorecard.submit", member(A), date(2024, 12, 2), lines=lines(), **office.of(A))
    disagree(office)
    office.put("dispute.escalate", HEAD, season="2024", dispute="YK-01", reason="Chưa thống nhất")
    agenda = clerk.read(SESSION).main.one("ol", class_="agenda").text
    assert "Chờ Hội đồng" in agenda
    assert "thống nhất điểm" not in agenda


def test_a_roll_call_that_was_wrong_opens_with_its_members_and_can_be_taken_back(sat, clerk):
    (held,) = roll_calls(sat.stand.ledger, "2024", SEER)
    form = mend(clerk, held.position)
    resent(clerk, mend(clerk, held.position, "along=DEPENDENT"), {"reason": "nhầm"})
    assert roll_calls(sat.stand.ledger, "2024", SEER) == ()
    assert "Hà Văn Mẫu" in form.main.text


def test_the_session_leads_to_the_draft_of_its_minutes(sat, clerk):
    (minutes,) = [link for link in clerk.read(SESSION).links if link.endswith("?format=docx")]
    assert clerk.client.get(minutes).status_code == 200


def test_an_erasure_takes_the_title_from_a_roll_call_that_waits(office, clerk):
    titles = {"seats.0.title": "Trưởng ban Một", "seats.1.title": "Trưởng ban Hai"}
    confirm(clerk, call_roll(clerk, THREE | titles))
    call_roll(clerk, {})
    erasure = {"law": "Luật Mẫu", "reason": "Theo yêu cầu", "document": PAPER}
    office.put("person.erase", STANDING, council="HD", person="TVHD-01", **erasure)
    with office.stand.ledger.glancing() as connection:
        forms = str(connection.execute("select typed from desk.forms").fetchall())
    assert [title in forms for title in titles.values()] == [False, True]
