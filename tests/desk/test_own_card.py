"""A unit reads what became of its self-score, and answers from there with everything known filled in."""

from datetime import date

import pytest

from tests.acts.conftest import HEAD, PAPER, A, Office, member
from tests.conftest import Stand
from tests.desk.test_recording import Browser, confirm
from tests.pages.reading import Read

CARD = f"/desk/{A}:MEMBER/own-card"


@pytest.fixture
def office(stand: Stand) -> Office:
    office = Office(stand)
    stand.ledger.today = lambda: date(2024, 12, 16)
    return office


@pytest.fixture
def unit(at_desk) -> Browser:
    return at_desk(member(A).person)


def way(page: Read, says: str) -> str:
    """The address of a link by the beginning of its text."""
    return next(a.attributes["href"] for a in page.main.all("a") if a.text.startswith(says))


def fill(browser: Browser, path: str, **typed: str) -> Read:
    """Open a form, type into it, and return its check."""
    form = browser.read(path).main.one("form", method="post", class_="slip")
    known = {
        field.attributes["name"]: field.attributes.get("value", "")
        for field in form.all("input")
        if field.attributes.get("type") in {"hidden", None} and "name" in field.attributes
    }
    chosen = {
        choice.attributes["name"]: option.attributes["value"]
        for choice in form.all("select")
        for option in choice.all("option")
        if "selected" in option.attributes
    }
    ticked = {
        field.attributes["name"]: field.attributes["value"]
        for field in form.all("input", type="radio")
        if "checked" in field.attributes
    }
    return browser.send(form.attributes["action"], **{**known, **chosen, **ticked, **typed})


def confirm_twice(browser: Browser, check: Read) -> None:
    """Confirm a form, and send the same again: nothing more is recorded."""
    receipt, recorded = confirm(browser, check).main.text, browser.recorded
    assert confirm(browser, check).main.text == receipt
    assert browser.recorded == recorded


def test_before_the_self_score_the_page_leads_to_it(unit, office):
    page = unit.read(CARD)
    assert "chưa gửi điểm tự chấm" in page.main.text
    assert "self-score" in unit.read(way(page, "Tự chấm điểm")).response.url.path


def test_the_sheet_of_a_card_under_review_says_at_once_that_it_cannot_be_sent(unit, office):
    sheet = f"/desk/{A}:MEMBER/seasons/2024/units/{A}/self-score"
    assert unit.read(sheet).main.all("button", value="check")
    office.reviewing(A)
    page = unit.read(sheet)
    assert "Không gửi lại được nữa" in page.main.text
    assert not page.main.all("button", value="check")
    assert "Giải trình" in unit.read(way(page, "phiếu của đơn vị")).main.text


def test_a_unit_explains_disagrees_and_reserves_from_its_own_card(unit, office):
    office.reviewing(A)
    office.put(
        "scorecard.adjust", HEAD, criterion="I.1", points="370", seen="380", reason="Sai số liệu",
        documents=[PAPER], **office.of(A),
    )  # fmt: skip
    office.put(
        "scorecard.request-explanation", HEAD, criterion="II.1", reason="Thiếu bảng kê",
        **office.of(A),
    )  # fmt: skip
    page = unit.read(CARD)
    assert "Thiếu bảng kê" in page.main.one(class_="request").text
    assert "Sai số liệu" in page.main.text
    confirm_twice(unit, fill(unit, way(page, "Giải trình II.1"), explanation="Bảng kê gửi kèm"))
    page = unit.read(CARD)
    assert not page.main.all(class_="request")

    check = fill(unit, way(page, "Nêu ý kiến khác"), claimed="380", reason="Số liệu đã đối chiếu")
    confirm_twice(unit, check)
    page = unit.read(CARD)
    assert "đề nghị 380,00 điểm thay cho 370,00 . Đang chờ Cụm trưởng" in page.main.text
    before = unit.recorded
    confirm_twice(unit, fill(unit, way(page, "Bảo lưu ý kiến"), reason="Chờ Hội đồng"))
    (reserved,) = office.stand.journal.since(before)
    assert reserved.topic == "dispute.opinion-reserved.v1"
