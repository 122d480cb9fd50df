"""Papers in prose go the way of any table: preview, plan and mending."""

from datetime import date

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.aggregates.award import Award
from ledger.aggregates.body import BodyKind
from ledger.importing.documents.whole_file import WholeFile
from ledger.questions.organising.directory import bodies_of_kinds, names_now, units_in_season
from tests import tan_khe
from tests.acts.conftest import STANDING
from tests.conftest import standing
from tests.desk.conftest import Browser
from tests.desk.test_inbox import dropped
from tests.desk.test_preview import Previewing
from tests.pages.conftest import application
from tests.tables.papers_in_prose import paper


def test_a_decision_forms_its_cluster_and_a_wrong_count_is_shown_first(office, at_desk):
    decision = paper(
        "1/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc thành lập Khối các trường năm 2024",
        "Điều 1. Thành lập Khối các trường, gồm 03 đơn vị:", "1. Trường Một;", "2. Trường Hai.",
        "Điều 2. Phân công Trường Hai làm Khối trưởng.",
    )  # fmt: skip
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.docx": decision})
    shown = clerk.click("Danh sách đơn vị: a.docx")
    assert "Văn bản ghi «03 đơn vị», đọc được 2" in shown
    (key,) = {name for name in clerk.named("") if name.startswith("chon-dong-")}
    shown = clerk.press("Trả lời", {key: ["1a", "2b"]})
    assert "Trường Hai Đơn vị mới (trường học). Vào Khối các trường. Làm khối trưởng" in shown
    clerk.press("Ghi vào sổ")
    names = names_now(browser.ledger)
    members = {names[c]: units for c, units in units_in_season(browser.ledger, "2024").items()}
    assert sorted(names[unit] for unit in members["Khối các trường"]) == [
        "Trường Hai",
        "Trường Một",
    ]


@pytest.mark.resting
def test_a_letter_treats_its_units_differently_and_states_no_forwarding(office, at_desk):
    letter = paper(
        "4/UBND-VP\nV/v chấn chỉnh báo cáo", "1. Phê bình Phường PX01 chậm báo cáo tháng 8.",
        "2. Nhắc nhở Phường PX02 chưa gửi.", "3. Biểu dương Phường PX03.", day="18 tháng 9 năm 2024",
    )  # fmt: skip
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.docx": letter})
    clerk.click("Văn bản phê bình, nhắc nhở: a.docx")
    clerk.answer("có")  # the ledger has its issuer under another name
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    facts = browser.ledger.journal.at(browser.recorded).facts
    assert [(one.kind, one.units) for one in facts.documents] == [
        ("PHE_BINH", ("PX01",)), ("NHAC_NHO", ("PX02",)),
    ]  # fmt: skip
    assert {browser.ledger.file(one.document.file)[1] for one in facts.documents} == {letter}
    assert (facts.month, {*facts.assumed}) == ("2024-09", {"month", "sent_on"})
    assert "a.docx" not in clerk.open("/")


def test_a_decision_on_awards_is_mended_by_sending_it_again(office):
    def record(unit, **answers):
        decision = paper(
            "3/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng thành tích công tác năm 2024",
            f"Điều 1. Tặng Giấy khen cho 02 tập thể: Phường PX01 và Phường {unit}.",
        )  # fmt: skip
        WholeFile("a.docx", decision, {"on_behalf_of": "UBQ", **answers}).record(ledger, STANDING)
        awards = ledger.states(Award, "2024").values()
        return sorted(one.code(2) for one in awards if one.decisions)

    ledger = office.stand.ledger
    assert record("PX02") == ["PX01", "PX02"]
    assert record("PX03", paper="correct", correct="Gõ nhầm tên") == ["PX01", "PX03"]


def test_conclusions_propose_on_their_sessions_day_and_say_why_a_unit_is_left_out(office, at_desk):
    notice = paper(
        "5/TB-HĐTĐKT", "THÔNG BÁO", "Kết luận phiên họp Hội đồng ngày 18/12/2024",
        "1. Không đề nghị xem lại văn bản phê bình Phường PX03 do đã quá hạn.",
        "2. Đề nghị tặng Giấy khen cho Phường PX01. Không đề nghị Phường PX02 do xếp sau.",
        by="HỘI ĐỒNG THI ĐUA - KHEN THƯỞNG",
    )  # fmt: skip
    clerk = dropped(browser := at_desk(STANDING.person), **{"a.docx": notice})
    clerk.click("Đề nghị khen thưởng: a.docx")
    (key,) = {name for name in clerk.named("") if name.startswith("chon-dong-")}
    assert "không đề nghị Phường PX02: xếp sau" in clerk.press("Trả lời", {key: "2d"})
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    proposal = browser.ledger.journal.at(browser.recorded)
    assert (proposal.stream.rpartition("/")[2], proposal.on) == ("PX01", date(2024, 12, 18))
    assert proposal.facts.reason == "Không đề nghị Phường PX02: xếp sau"


@pytest.mark.resting
def test_an_office_that_enters_reprimands_itself_is_not_told_to_register_a_body(postgres, template):
    letter = paper(
        "4/UBND-VP\nV/v chấn chỉnh báo cáo", "1. Phê bình {} và {} do chậm báo cáo.".format(
            *(names[0] for names in [*tan_khe.UNITS["THON"].values()][:2])
        ), by="", day="18 tháng 9 năm 2023",
    )  # fmt: skip
    with standing(postgres, template) as stand:
        tan_khe.found(stand)
        assert not bodies_of_kinds(stand.ledger, (BodyKind.OFFICE,))
        app = application(stand.ledger)
        browser = Browser(stand.ledger, app, TestClient(app))
        browser.client.cookies.set("thidua-session", sessions.begin(stand.ledger, "x-vhxh"))
        files = {"files": ("a.docx", letter)}
        clerk = Previewing(browser, browser.send("/desk/VHXH:STANDING_BODY/inbox", files=files))
        page = clerk.click("Văn bản phê bình, nhắc nhở: a.docx")
        assert "Đưa vào phiếu" in page
        assert "Sổ chưa có cơ quan" not in page
