"""A table of 100 points with limits, entered and filled in on the pages, and printed."""

import pytest

from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.questions.scoring.scorecard import scorecard
from tests.acts.conftest import HEAD, A, member
from tests.desk.conftest import at_desk
from tests.desk.test_office_files import into_form, load, workbook
from tests.desk.test_recording import confirm
from tests.exports.documents.test_papers import texts
from tests.regulations.ward import PROVINCE, SEASON, under

__all__ = ["at_desk"]

PRINTED = (
    ("STT", "Nội dung tiêu chí", "Điểm tối đa", "Loại", "Cách tính", "Nhóm tính tối đa"),
    ("I", "Nhiệm vụ chính trị", 60, None, None, 60),
    (1, "Chương trình công tác", 40),
    (2, "Việc đột xuất", 30),
    ("II", "Tỷ lệ hộ nghèo", 40, "định lượng", "target 2 lower surplus:10"),
    ("III", "Điểm thưởng", 10),
    (None, "TỔNG CỘNG", 100),
)


@pytest.mark.resting
def test_a_printed_table_with_a_cap_is_issued_and_the_running_total_follows_it(office, at_desk):
    ward = under(office.stand, PROVINCE, None)
    head, hat = at_desk(HEAD.person), f"{HEAD.body}:HEAD"
    place = {"season": SEASON, "cluster": "C1", "group": "CHUNG"}
    read = load(head, hat, "criteria.issue", workbook(*PRINTED), **place)
    assert "cộng lại là" not in read.main.text
    into_form(head, read)
    sheet = head.read(f"/desk/{hat}/seasons/{SEASON}/clusters/C1/criteria/CHUNG")
    assert sheet.main.one("p", id="sum").text.startswith("100,00 trên 100,00 điểm")
    confirm(head, head.send(f"/desk/{hat}/acts/criteria.issue", **typed_in(sheet), _do="check"))

    unit, hat = at_desk(member(A).person), f"{A}:MEMBER"
    path = f"/desk/{hat}/seasons/{SEASON}/units/{A}/self-score"
    typed = typed_in(unit.read(path))
    rows = {
        code: name.removesuffix("criterion")
        for name, code in typed.items()
        if name.startswith("lines.") and name.endswith(".criterion")
    }
    typed |= {
        f"{rows['I.1']}points": "40", f"{rows['I.2']}points": "25", f"{rows['II']}measured": "1,6",
        f"{rows['III']}points": "2",
    }  # fmt: skip
    check = unit.send(f"/desk/{hat}/acts/scorecard.submit", **typed, _do="check")
    running = unit.read(path).main.one("p", id="sum").text
    assert running.startswith("106,00 điểm"), running
    assert running.endswith("thang 100,00. Nhóm I cộng lại là 65,00, chỉ tính 60,00")
    confirm(unit, check)
    assert scorecard(ward.stand.ledger, SEASON, A).figure == 106

    drawing = DocumentBuilder(ward.stand.ledger, SEASON, lambda _: OfficeSettings())
    for kind, about in ((PaperKind.SCORE_SHEET, A), (PaperKind.SUMMARY, "C1")):
        printed = "\n".join(texts(drawing.paper(PaperRequest(kind, about))))
        assert "Nhóm I cộng lại là 65,00, chỉ tính 60,00" in printed
        assert "\n100\n" in printed
        assert "106,00" in printed


def typed_in(page):
    """Return what a browser would send of a sheet as it stands."""
    typed = {}
    for field in page.main.one("form", enctype="multipart/form-data").all("input"):
        of = field.attributes
        if of.get("type") != "file" and (
            of.get("type") not in {"radio", "checkbox"} or "checked" in of
        ):
            typed[of["name"]] = of.get("value", "")
    for select in page.main.all("select"):
        chosen = [one for one in select.all("option") if "selected" in one.attributes]
        typed[select.attributes["name"]] = chosen[0].attributes["value"] if chosen else ""
    return typed
