"""A doubtful list in prose is confirmed once: by ticks on its preview, or by a command's answer."""

from datetime import date
from pathlib import Path

import pytest

from ledger.aggregates.award import Award
from ledger.aggregates.unit import Unit
from ledger.importing.documents.whole_file import WholeFile
from ledger.kernel.refusals import Invalid
from ledger.questions.organising.directory import names_now
from tests.acts.conftest import STANDING
from tests.desk.test_inbox import dropped
from tests.tables.papers_in_prose import paper

KEPT = Path(__file__).parents[1] / "importing/season_files/kept"
WARDS = [f"UBND phường {name}" for name in ("Yên Hòa", "Vạn Lộc", "La Thành", "Quang Minh")]
AWARD = "3/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng thành tích công tác năm 2024"


def kept(name):
    (path,) = KEPT.glob(f"{name}-*/van-ban.docx")
    return path.read_bytes()


def opened(browser, content, holds):
    clerk = dropped(browser, **{"a.docx": content})
    clerk.click(f"{holds}: a.docx")
    return clerk


def ticks(clerk):
    """Return what is ticked for each name of the confirmation."""
    return {
        name.attributes["aria-label"]: [
            label.text for label in name.all("label") if "checked" in label.one("input").attributes
        ]
        for name in clerk.page.main.all("div", class_="named")
        if name.attributes["aria-label"] != "Tên khác"
    }


def choose(clerk, codes, names=()):
    """Tick some codes, type names by their numbers, and have the file read again."""
    (key,) = {name for name in clerk.named("") if name.startswith("chon-dong-")}
    edit = key.replace("chon-dong-", "chon-ten-dong-")
    typed = {f"{edit}-{number}": name for number, name in dict(names).items()}
    return clerk.press("Trả lời", {key: codes.split(","), **typed})


@pytest.fixture
def browser(office, at_desk):
    """The clerk of a ledger with four more wards, whose list is confirmed without a further click."""
    listing = f"Điều 1. Thành lập Cụm thi đua số 20 gồm: {', '.join(WARDS)}."
    decision = paper("1/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc lập cụm thi đua năm 2024", listing, day="2 tháng 1 năm 2024")  # fmt: skip
    clerk = opened(browser := at_desk(STANDING.person), decision, "Danh sách đơn vị")
    assert [*ticks(clerk).values()] == [["Cụm thi đua số 20: thành viên"]] * 4
    assert "Đã ghi theo danh sách: 4 đơn vị" in clerk.press("Ghi vào sổ")
    return browser


@pytest.mark.parametrize(
    ("name", "says"), [("Y01", "Có thể chưa đọc hết câu «Điều 1."), ("Y06", "Không rõ từng tên")]
)
def test_a_misread_list_of_new_units_is_shown_beside_its_text(office, at_desk, name, says):
    clerk = opened(at_desk(STANDING.person), kept(name), "Danh sách đơn vị")
    assert says in clerk.page.main.text
    assert ticks(clerk)
    assert not any(ticks(clerk).values())
    assert not clerk.page.main.all("button", value="record")


@pytest.mark.resting
def test_new_names_are_edited_and_begin_on_the_day_of_their_decision(browser):
    listing = "Điều 1. Thành lập Cụm thi đua số 21 gồm UBND các phường Mẫu Sen, Mẫu Mai."
    decision = paper("2/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc lập cụm thi đua", listing, day="5 tháng 3 năm 2024")  # fmt: skip
    clerk = opened(browser, decision, "Danh sách đơn vị")
    choose(clerk, "1b,2a", {1: "UBND phường Mẫu Sen", 2: "UBND phường Mẫu Mai"})
    assert "Đã ghi theo danh sách: 2 đơn vị" in clerk.press("Ghi vào sổ")
    began = {unit.names.last: unit.from_day for unit in browser.ledger.states(Unit).values() if "Mẫu" in unit.names.last}  # fmt: skip
    assert began["UBND phường Mẫu Sen"] == began["UBND phường Mẫu Mai"] == date(2024, 3, 5)


def test_a_decision_that_is_typed_on_the_preview_gives_the_list_its_day(office, at_desk):
    clerk = dropped(at_desk(STANDING.person), ds="Đơn vị;Khối\nTrường Sen;Khối Trường".encode())
    clerk.click("Danh sách đơn vị: ds")
    shown = clerk.press("Đọc lại", {"document": "Quyết định số 9/QĐ-UBND ngày 05/03/2024"})
    assert "Để trống thì sổ ghi: 05/03/2024" in shown


def test_names_before_their_rating_get_the_chosen_one(browser):
    clerk = opened(browser, kept("Y02"), "Xếp loại tổ chức đảng")
    assert [*ticks(clerk).values()] == [[]] * 4
    assert not clerk.page.main.all("button", value="fill")
    assert "4 tổ chức đảng, 4 chưa có xếp loại" in choose(clerk, "1a,2a,3b,4b")
    assert ticks(clerk)["UBND phường Vạn Lộc"] == ["Hoàn thành xuất sắc nhiệm vụ"]


def test_a_command_asks_once_and_grants_no_ward_the_award_of_its_section(browser):
    ledger, said = browser.ledger, {"on_behalf_of": "UBQ"}
    file = WholeFile("a.docx", kept("Y04"), said)
    with pytest.raises(Invalid, match=r"3. UBND phường Vạn Lộc\n.* 3d Giấy khen"):
        file.record(ledger, STANDING)
    (question,) = file.unanswered
    WholeFile("a.docx", kept("Y04"), said | {question.name: "1d"}).record(ledger, STANDING)
    granted = [one.code(2) for one in ledger.states(Award, "2024").values() if one.decisions]
    assert [names_now(ledger)[unit] for unit in granted] == WARDS[:1]


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        ("Phê bình Phường PX01 do chậm báo cáo. Tương tự với Phường PX02.", "1a,2a"),
        ("Phường PX03 nộp đủ; Phường PX01, Phường PX02 chậm. Phê bình hai nơi sau.", "2a,3a"),
    ],
)
@pytest.mark.resting
def test_a_letter_that_seems_to_blame_one_unit_gets_the_ticked_ones(office, at_desk, text, codes):
    letter = paper("4/UBND-VP\nV/v phê bình chậm báo cáo", text, day="18 tháng 9 năm 2024")
    clerk = opened(
        browser := at_desk(STANDING.person), letter, "Văn bản phê bình, nhắc nhở, điền tay"
    )
    choose(clerk, codes)
    clerk.answer("có")  # the ledger has its issuer under another name
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    (document,) = browser.ledger.journal.at(browser.recorded).facts.documents
    assert (document.kind, document.units) == ("PHE_BINH", ("PX01", "PX02"))


@pytest.mark.resting
def test_the_page_of_a_long_sentence_grows_with_its_length(office, at_desk):
    def size(names):
        listed = ", ".join(f"Thôn Mẫu {n}" for n in range(names))
        decision = paper(*AWARD, f"Điều 1. Tặng Giấy khen cho 02 tập thể: {listed}.")
        clerk = dropped(at_desk(STANDING.person), **{f"{names}.docx": decision})
        clerk.click(f"Quyết định khen thưởng: {names}.docx")
        assert len(ticks(clerk)) == names
        return len(clerk.page.response.content)

    assert size(1200) < min(8 * size(150), 3_000_000)


def test_minutes_without_a_table_are_asked_for_no_column(office, at_desk):
    minutes = paper(
        "4/BB-CTĐ", "BIÊN BẢN", "Họp tổng kết năm 2024", "Phường PX01 bị trừ 5 điểm.",
        by="CỤM THI ĐUA SỐ 1",
    )  # fmt: skip
    clerk = opened(at_desk(STANDING.person), minutes, "Biên bản, điểm rà soát")
    assert "Điền phiếu bằng tay" in clerk.page.main.text
    assert not any(says in clerk.page.main.text for says in ("Cột nào", "thấy cột"))
