"""A table with filled columns that were not read is kept only if the clerk says so."""

import pytest

from ledger.desk.drafts.office_files import keep_file
from tests.acts.conftest import STANDING
from tests.desk.test_inbox import dropped
from tests.desk.test_office_files import workbook

HEAD = [("Đảng ủy Mẫu",), ("(Kèm theo Quyết định số 88-QĐ/ĐU ngày 08/11/2024)",)]
HEADINGS = "TT", "Tên chi bộ", "Xếp loại", "Điện thoại"
RATED = 1, "Chi bộ Phường PX01", "Hoàn thành tốt nhiệm vụ"


@pytest.mark.parametrize(
    ("telephone", "ticks", "is_kept"),
    [("0900 000 001", {}, False), ("0900 000 001", {"keeps_file": "1"}, True), ("", {}, True)],
)
def test_the_box_is_not_ticked_for_a_file_with_an_unread_column(
    office, at_desk, telephone, ticks, is_kept
):
    book = workbook(*HEAD, HEADINGS, (*RATED, telephone))
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.xlsx": book})
    assert ("Sổ không đọc cột «Điện thoại»" in clerk.click("Xếp loại tổ chức đảng: a")) == bool(
        telephone
    )
    clerk.press("Đưa vào phiếu", {"on_behalf_of": "QU", **ticks})
    clerk.press("Ghi vào sổ")
    assert bool(browser.ledger.journal.at(browser.recorded).facts.document.file) is is_kept


@pytest.mark.parametrize(
    ("name", "content", "is_attached"),
    [
        ("a.csv", b"a,b", False),
        ("a.txt", b"a,b", True),
        ("a.txt", b"TT;Ten;So\n1;An;0900000001", False),
    ],
)
def test_a_table_is_not_attached_to_a_form_that_is_typed_by_hand(
    office, at_desk, name, content, is_attached
):
    browser = at_desk(STANDING.person)
    id_ = keep_file(browser.ledger, by=STANDING, act="", place={}, name=name, content=content)
    form = f"/desk/PNV:STANDING_BODY/acts/unit.register?_letter=document.upload:{id_}"
    assert (name in browser.read(form).main.text) is is_attached
