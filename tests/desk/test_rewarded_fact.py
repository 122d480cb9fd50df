"""The fact that a criterion rewards: from an office's table, through the form, to the card."""

import pytest

from tests.acts.conftest import HEAD, A, member
from tests.desk.test_office_files import into_form, load, workbook
from tests.desk.test_recording import confirm
from tests.regulations.test_scale_sheets import typed_in

PRINTED = (
    ("STT", "Nội dung tiêu chí", "Điểm tối đa", "Đối chiếu với"),
    ("I", "Nhiệm vụ chính trị", 980),
    ("II", "Sinh hoạt cụm", 20, "Dự đủ các cuộc họp"),
)


@pytest.mark.resting
def test_the_fact_is_read_from_a_table_kept_by_the_form_and_shown_on_the_card(office, at_desk):
    head, hat = at_desk(HEAD.person), f"{HEAD.body}:HEAD"
    place = {"season": "2024", "cluster": "C1", "group": "CHUNG"}
    read = load(head, hat, "criteria.issue", workbook(*PRINTED), **place)
    assert "(20,00), đối chiếu với dự đủ các cuộc họp" in read.main.text
    into_form(head, read, reason="thêm việc để đối chiếu")
    path = f"/desk/{hat}/seasons/2024/clusters/C1/criteria/CHUNG"
    folded = typed_in(head.read(path))
    (field,) = [name for name, value in folded.items() if value == "ATTENDED"]
    opened = head.read(f"{path}?criterion={field.removesuffix('.rewards')}")
    assert "xếp loại tổ chức đảng" in opened.main.one("tr", class_="rule").text.casefold()
    checked = head.send(
        f"/desk/{hat}/acts/criteria.issue", **folded, reason="bảng mới", _do="check"
    )
    confirm(head, checked)

    lines = [{"criterion": "I", "points": "900"}, {"criterion": "II", "points": "20"}]
    office.put("scorecard.submit", member(A), season="2024", unit=A, lines=lines)
    card = head.read(f"/seasons/2024/units/{A}/scorecard").main.text
    assert card.count("Đối chiếu với: dự đủ các cuộc họp") == 1
