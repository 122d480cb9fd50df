"""Members of the council by name and title: outside the journal, seen by few, and erasable."""

import pytest

from ledger.aggregates.name_register import PersonNamed
from ledger.kernel.refusals import Refused, Unknown
from ledger.questions.disagreements.roll_call import member_names, roll_call, roll_calls
from ledger.questions.organising.persons import NOBODY, NameAccess
from tests.acts.conftest import HEAD, HEAD_UNIT, PAPER, STANDING, UNITS
from tests.acts.test_names import told_anywhere
from tests.opening import check_ledger

SEER = NameAccess(frozenset({"HD"}))
ONE, TWO, THREE, CLERK = "TVHD-01", "TVHD-02", "TVHD-03", "TVHD-04"
PERSONS = [
    {"member": ONE, "name": "Lê Văn Mẫu", "title": "Chủ tịch Ủy ban Mẫu"},
    {"member": TWO, "name": "Đỗ Thị Mẫu", "title": "Trưởng ban Mẫu"},
    {"member": THREE, "name": "Hà Văn Mẫu"},
    {"member": CLERK, "name": "Vũ Thị Mẫu", "title": "Chuyên viên"},
]
SITTING = {
    "season": "2024", "kind": "COUNCIL", "chair": ONE, "secretary": CLERK,
    "members": [ONE, TWO, THREE], "present": [ONE, TWO], "absent_in_writing": [THREE],
}  # fmt: skip


@pytest.fixture
def sat(office):
    office.put("meeting.hold", STANDING, meeting="HD-1", persons=PERSONS, **SITTING)
    return office


def seats(office, to=SEER, meeting="HD-1"):
    held = roll_call(office.stand.ledger, "2024", meeting, to)
    return [(seat.name, seat.title, seat.attendance) for seat in held.seats]


def test_names_and_titles_are_in_the_register_alone_and_shown_to_those_who_may_see_it(sat):
    assert seats(sat) == [
        ("Lê Văn Mẫu", "Chủ tịch Ủy ban Mẫu", "PRESENT"),
        ("Đỗ Thị Mẫu", "Trưởng ban Mẫu", "PRESENT"),
        ("Hà Văn Mẫu", "", "IN_WRITING"),
        ("Vũ Thị Mẫu", "Chuyên viên", None),
    ]
    for stranger in (NOBODY, NameAccess(frozenset({"HD2"}))):
        assert seats(sat, stranger)[0] == ("Thành viên số 1", "", "PRESENT")
        assert member_names(sat.stand.ledger, "2024", stranger) == {}
    assert told_anywhere(sat, "Lê Văn Mẫu") == told_anywhere(sat, "Ủy ban Mẫu") == ["ledger.names"]
    with pytest.raises(Unknown):
        seats(sat, meeting="HD-2")


def test_the_title_is_erased_with_the_name(sat):
    erasure = {"law": "Luật Mẫu", "reason": "Theo yêu cầu", "document": PAPER}
    sat.put("person.erase", STANDING, council="HD", person=TWO, **erasure)
    assert seats(sat)[1] == ("Thành viên số 2 (tên đã xóa theo quy định)", "", "PRESENT")
    assert told_anywhere(sat, "Trưởng ban Mẫu") == []
    assert list(check_ledger(sat.stand.owner)) == []
    again = {"meeting": "HD-2", "persons": [{"member": TWO, "title": "Trưởng ban"}], **SITTING}
    assert "đã xóa" in sat.refused(Refused, "meeting.hold", STANDING, **again).says


def test_a_later_session_stores_only_what_changed(sat):
    persons = [PERSONS[0], {"member": TWO, "title": "Phó Chủ tịch"}, {"member": THREE}]
    _, named = sat.put("meeting.hold", STANDING, meeting="HD-2", persons=persons, **SITTING).events
    assert named.facts == PersonNamed(person=TWO, again=True)
    assert seats(sat, meeting="HD-2")[1] == ("Đỗ Thị Mẫu", "Phó Chủ tịch", "PRESENT")


@pytest.mark.parametrize(
    ("given", "says"),
    [
        ({"persons": [{"member": ONE, "name": "Ai Khác"}]}, "đã có tên khác"),
        ({"persons": [{"member": "TVHD-09"}], "secretary": "TVHD-09"}, "phải ghi họ và tên"),
        ({"persons": [{"member": "TVHD-09", "name": "Ai Khác"}]}, "không là thành viên"),
        ({"secretary": "TVHD-09"}, "thư ký chưa có tên"),
        ({"secretary": THREE}, "làm thư ký mà không dự họp"),
    ],
)
def test_a_session_with_a_wrong_person_is_refused_whole(sat, given, says):
    refusal = sat.refused(Refused, "meeting.hold", STANDING, meeting="HD-2", **SITTING | given)
    assert says in refusal.says
    assert len(roll_calls(sat.stand.ledger, "2024", SEER)) == 1
    assert told_anywhere(sat, "Ai Khác") == []


def test_the_head_of_a_cluster_stores_no_names(office):
    meeting = {"meeting": "TB", "kind": "PREPARATORY", "chair": HEAD_UNIT, "present": UNITS}
    refusal = office.refused(
        Refused, "meeting.hold", HEAD, season="2024", cluster="C1", persons=PERSONS[:1], **meeting
    )
    assert refusal.field == "persons"


def test_members_may_be_bodies_or_officials(office):
    members = ["PNV", STANDING.person]
    sitting = {"kind": "COUNCIL", "chair": "PNV", "members": members, "present": ["PNV"]}
    office.put("meeting.hold", STANDING, season="2024", meeting="HD-1", **sitting)
    body, official = seats(office, NOBODY)
    assert not {body[0], official[0]} & {*members}
    assert (body[2], official[2]) == ("PRESENT", "ABSENT")
