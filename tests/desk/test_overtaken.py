"""A form that is overtaken comes back with its typing, and says what changed."""

import pytest

from ledger.desk.drafts import forms
from tests.acts.conftest import DEPUTY, HEAD, PAPER, STANDING, UNITS, A, lines, member
from tests.desk.mistakes import mend, resent

UNIT, OF_HEAD = f"/desk/{A}:MEMBER", f"/desk/{HEAD.body}:HEAD"
PLACE = {"o.season": "2024", "o.unit": A}
SCORES = {
    f"lines.{n}.{name}": value
    for n, line in enumerate(lines())
    for name, value in (line | {"_": "criterion"}).items()
}
CUT = {"criterion": "I.3", "points": "70", "seen": "75", "reason": "thiếu", "documents": [PAPER]}


def record(browser, check):
    version = check.main.one("input", name="_version").attributes["value"]
    return browser.send(check.response.url.path, _version=version, _do="record")


def value(page, name):
    return page.main.one("input", name=name).attributes["value"]


def notice(page):
    return page.main.one(id="overtaken").text


def remove(browser, page):
    browser.send(page.main.one(id="overtaken").one("form").attributes["action"])


def void(office, position):
    office.put("event.declare-error", STANDING, position=position, reason="ghi trùng")


@pytest.fixture
def sent(office):
    """The position of a unit's self-score."""
    return office.put("scorecard.submit", member(A), lines=lines(), **office.of(A)).position


@pytest.fixture
def unit(at_desk):
    return at_desk(member(A).person)


@pytest.mark.resting
def test_the_second_of_two_corrections_keeps_its_typing_and_the_first(office, unit, sent):
    first, second = mend(unit, sent), mend(unit, sent)
    record(unit, resent(unit, first, {"lines.0.points": "379", "notes.1.note": "Xem phụ lục"}))
    back = resent(unit, second, {"lines.2.points": "74", "corrects.reason": "Cộng sai"})
    assert back.response.status_code == 200
    assert "380 thành 379" in notice(back)
    for page in (back, unit.read(f"{back.response.url.path}?edit")):
        assert (value(page, "lines.2.points"), value(page, "corrects.reason")) == ("74", "Cộng sai")
    record(unit, resent(unit, back))
    own = office.card(A).own
    assert (own["I.1"], own["I.3"]) == (379, 74)
    assert "Xem phụ lục" in mend(unit, sent).response.text
    assert not forms.pending_forms(unit.ledger, member(A).person)


def test_a_correction_that_is_overtaken_on_its_check_page_records_nothing(unit, sent):
    checks = [resent(unit, mend(unit, sent), {"lines.0.points": p}) for p in ("379", "378")]
    record(unit, checks[0])
    head = unit.recorded
    back = record(unit, checks[1])
    assert (unit.recorded, value(back, "lines.0.points")) == (head, "378")
    assert "380 thành 379" in notice(back)
    remove(unit, back)
    assert not forms.pending_forms(unit.ledger, member(A).person)


def test_the_correction_of_an_entry_that_was_voided_opens_and_is_removed(office, unit, sent):
    form = mend(unit, sent)
    void(office, sent)
    back = resent(unit, form, {"lines.0.points": "379"})
    assert "Đã bỏ vì ghi nhầm" in notice(back)
    assert value(unit.read(f"{back.response.url.path}?edit"), "lines.0.points") == "379"
    remove(unit, back)
    assert not forms.pending_forms(unit.ledger, member(A).person)


def test_the_second_of_two_voidings_keeps_its_reason(unit, sent):
    first, second = (mend(unit, sent, "along=DEPENDENT") for _ in range(2))
    resent(unit, first, {"reason": "Gửi nhầm"})
    head = unit.recorded
    back = resent(unit, second, {"reason": "Gửi trùng"})
    assert unit.recorded == head
    assert "Đã bỏ vì ghi nhầm" in notice(back)
    assert "Gửi trùng" in notice(back)


def test_a_slip_names_the_step_that_came_first(office, at_desk):
    office.reviewing(A)
    head = at_desk(HEAD.person)
    opened = str(head.recorded)
    done = office.put("scorecard.complete-review", HEAD, **office.of(A)).position
    office.submitted(UNITS[3])
    back = head.send(f"{OF_HEAD}/acts/scorecard.return", _opened=opened, reason="Thiếu", **PLACE)
    assert [a.attributes["href"] for a in back.main.one(id="overtaken").all("a")] == [
        f"/events/{done}"
    ]
    assert "Thiếu" in back.response.text


def test_a_sheet_that_is_opened_later_says_what_changed_and_can_be_removed(office, unit):
    typed = SCORES | PLACE | {"lines.0.points": "377", "_opened": str(unit.recorded)}
    assert not notice(unit.send(f"{UNIT}/acts/scorecard.submit", _do="save", **typed))
    office.reviewing(A)
    (link,) = [link for link in unit.read(UNIT).links if link.endswith("?edit")]
    sheet = unit.read(link)
    assert "rà soát" in notice(sheet)
    assert value(sheet, "lines.0.points") == "377"
    remove(unit, sheet)
    assert not forms.pending_forms(unit.ledger, "", [f"{A}:MEMBER"])


def test_the_check_of_a_form_that_would_replace_a_newer_entry_names_it(office, unit):
    opened = str(unit.recorded)
    office.submitted(A)
    typed = SCORES | PLACE | {"lines.0.points": "377", "_opened": opened}
    assert "947,50" in notice(unit.send(f"{UNIT}/acts/scorecard.submit", **typed))


def test_a_review_sheet_names_the_change_on_a_members_card(office, at_desk):
    office.reviewing(A)
    head = at_desk(HEAD.person)
    typed = {"o.season": "2024", "o.cluster": "C1", "_opened": str(head.recorded), "reason": "Sai"}
    office.put("scorecard.adjust", DEPUTY, **CUT, **office.of(A))
    sheet = head.send(f"{OF_HEAD}/acts/cluster.adjust", _do="save", **typed)
    assert "từ 75,00 thành 70,00" in notice(sheet)


def test_the_preview_of_a_file_names_what_overtook_it(office, unit):
    rows = "".join(f"{line['criterion']},{line['points']}\n" for line in lines(I_1="377"))
    file = {"file": ("diem.csv", f"Mã tiêu chí,Điểm tự chấm\n{rows}".encode(), "text/csv")}
    preview = unit.send(f"{UNIT}/loads/scorecard.submit", files=file, **PLACE)
    office.submitted(A)
    shown = {name: value(preview, name) for name in ("_mark", "_opened")}
    back = unit.send(preview.response.url.path, _do="fill", **shown)
    assert "947,50" in back.main.one("div", class_="warn", role="alert").text


@pytest.mark.parametrize(
    ("by", "act", "typed", "changed"),
    [
        (member(A), "scorecard.submit", SCORES | PLACE, "lines.0.points"),
        (STANDING, "unit.register", {"code": "M", "name": "Mới", "from_day": "05/12/2024"}, "name"),
    ],
)
def test_a_save_that_arrives_after_its_form_was_recorded_leaves_no_draft(
    at_desk, by, act, typed, changed
):
    browser, desk = at_desk(by.person), f"/desk/{by.body}:{by.role.value}"
    check = browser.send(f"{desk}/acts/{act}", **typed)
    receipt = record(browser, check)
    late = typed | {"_form": check.response.url.path.rpartition("/")[2], "_do": "save"}
    assert browser.send(f"{desk}/acts/{act}", **late).response.url == receipt.response.url
    assert not browser.read(desk).main.all(id="waiting")
    browser.send(f"{desk}/acts/{act}", **late | {changed: "1"})  # what is typed later is kept
    assert browser.read(desk).main.all(id="waiting")
