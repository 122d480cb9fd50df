"""A doubtful list in prose is confirmed once: by ticks on its preview, or by a command's answer."""

from pathlib import Path

import pytest

from ledger.aggregates.award import Award
from ledger.kernel.refusals import Invalid
from ledger.office.filling.whole_file import WholeFile
from ledger.questions.organising.directory import names_now
from ledger.tables.outsiders import KEY as OUTSIDERS
from tests.acts.conftest import STANDING
from tests.office.desk.test_inbox import dropped
from tests.tables.papers_in_prose import paper

KEPT = Path(__file__).parents[1] / "season_files/kept"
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
    """Return whether each row of the confirmation is ticked, by its words."""
    (box,) = (f for f in clerk.page.main.all("fieldset") if f.all("mark"))
    return {label.text: "checked" in label.one("input").attributes for label in box.all("label")}


@pytest.fixture
def browser(office, at_desk):
    """The clerk of a ledger with four more wards, whose list is confirmed without a further click."""
    listing = f"Điều 1. Thành lập Cụm thi đua số 20 gồm: {', '.join(WARDS)}."
    decision = paper("1/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc lập cụm thi đua năm 2024", listing, day="2 tháng 1 năm 2024")  # fmt: skip
    clerk = opened(browser := at_desk(STANDING.person), decision, "Danh sách đơn vị")
    assert [*ticks(clerk).values()] == [True] * 4
    assert "Đã ghi theo danh sách: 4 đơn vị" in clerk.press("Ghi vào sổ")
    return browser


@pytest.mark.parametrize(
    ("name", "says"), [("Y01", "Có thể chưa đọc hết câu «Điều 1."), ("Y06", "Có tên do sổ tự ghép")]
)
def test_a_misread_list_of_new_units_is_shown_beside_its_text(office, at_desk, name, says):
    clerk = opened(at_desk(STANDING.person), kept(name), "Danh sách đơn vị")
    assert says in clerk.page.main.text
    assert len(clerk.page.main.all("mark")) == len(ticks(clerk))


def test_names_before_their_rating_are_ticked_and_recorded(browser):
    clerk = opened(browser, kept("Y02"), "Xếp loại tổ chức đảng")
    assert ticks(clerk)["4. UBND phường Vạn Lộc: Hoàn thành xuất sắc nhiệm vụ"]
    assert "4 tổ chức đảng, 4 chưa có xếp loại" in clerk.page.main.text


def test_a_command_asks_once_and_grants_no_ward_the_award_of_its_section(browser):
    ledger, said = browser.ledger, {"on_behalf_of": "UBQ", OUTSIDERS: "co"}
    file = WholeFile("a.docx", kept("Y04"), said)
    with pytest.raises(Invalid, match=r"\[ \] 3. UBND phường Vạn Lộc: Giấy khen"):
        file.record(ledger, STANDING)
    (question,) = file.unanswered
    WholeFile("a.docx", kept("Y04"), said | {question.name: "co"}).record(ledger, STANDING)
    granted = [one.code(2) for one in ledger.states(Award, "2024").values() if one.decisions]
    assert [names_now(ledger)[unit] for unit in granted] == WARDS[:1]


@pytest.mark.parametrize(
    ("text", "numbers"),
    [
        ("Phê bình Phường PX01 do chậm báo cáo. Tương tự với Phường PX02.", ["1", "2"]),
        ("Phường PX03 nộp đủ; Phường PX01, Phường PX02 chậm. Phê bình hai nơi sau.", ["2", "3"]),
    ],
)
def test_a_letter_that_seems_to_blame_one_unit_gets_the_ticked_ones(office, at_desk, text, numbers):
    letter = paper("4/UBND-VP\nV/v phê bình chậm báo cáo", text, day="18 tháng 9 năm 2024")
    clerk = opened(
        browser := at_desk(STANDING.person), letter, "Văn bản phê bình, nhắc nhở, điền tay"
    )
    (key,) = (name for name in clerk.named("") if name.startswith("chon-dong-"))
    clerk.press("Trả lời" if "Trả lời và" in clerk.page.main.text else "Đọc lại", {key: numbers})
    clerk.answer("có")  # the ledger has its issuer under another name
    clerk.press("Đưa vào phiếu")
    clerk.press("Ghi vào sổ")
    (document,) = browser.ledger.journal.at(browser.recorded).facts.documents
    assert (document.kind, document.units) == ("PHE_BINH", ("PX01", "PX02"))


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
