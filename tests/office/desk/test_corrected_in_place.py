"""The form of a correction, its check and receipt, and how the corrected step is shown."""

import pytest

from ledger.office.desk import forms
from tests.acts.conftest import COUNCIL, HEAD, STANDING, A
from tests.conftest import standing
from tests.office.desk.mistakes import mend, resent, step, with_clerks_year
from tests.office.desk.test_recording import confirm

CARD, OF_A = f"scorecard/2024/{A}", f"/seasons/2024/units/{A}"
SAID = "đã sửa: 8 thành 8,5 (Phòng Nội vụ, "


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, with_clerks_year(postgres, template)) as stand:
        yield stand


@pytest.fixture
def clerk(at_desk):
    return at_desk(STANDING.person)


@pytest.fixture
def cut(office):
    return step(office, CARD, "adjusted").position


def checked(clerk, position, changes):
    return resent(clerk, mend(clerk, position), changes)


def test_a_form_that_is_sent_back_as_it_opened_changes_nothing(office, clerk):
    own = (r for r in office.stand.journal.since(0, limit=500) if r.by == STANDING)
    for r in {r.topic: r for r in own if r.facts.nature != "DERIVED"}.values():
        page = resent(clerk, mend(clerk, r.position, "form=1&whole=1"))
        assert "không khác gì" in page.main.text, r.topic
    assert not any(
        form.owner for form in forms.waiting(clerk.ledger, STANDING.person, ["PNV:STANDING_BODY"])
    )


def test_the_check_and_the_receipt_show_the_net_effect_and_it_can_be_undone(office, clerk, cut):
    before = office.card(A).past
    unreasoned = checked(clerk, cut, {"points": "8,5", "corrects.reason": ""})
    assert "Nhầm ở chỗ nào?: " in unreasoned.main.one(class_="faults").text
    check = resent(clerk, unreasoned)
    assert "933,50 934,00" in check.main.one(class_="totals").text
    receipt = confirm(clerk, check)
    assert "từ 933,50 thành 934,00" in receipt.main.text
    assert "có cụm phó cùng rà soát" not in check.main.text  # a finding that it had before
    for page in (check, receipt):
        assert "Sửa: 8 thành 8,5" in page.main.text
        assert "việc sau đó được tính lại" in page.main.text
        assert "Tuyên bố" not in page.main.text
    undoing = clerk.read(next(link for link in receipt.links if link.endswith("along=ACT")))
    assert "934,00 933,50" in undoing.main.one(class_="totals").text
    assert "đánh dấu để xem xét lại" not in undoing.main.text
    resent(clerk, undoing, {"reason": "8 mới đúng"})
    assert office.card(A).past == before


def test_a_corrected_step_is_one_step_also_after_it_was_carried(office, clerk, cut):
    then = clerk.recorded
    confirm(clerk, checked(clerk, cut, {"points": "8,5"}))
    confirm(clerk, checked(clerk, step(office, CARD, "submitted").position, {"on": "03/12/2024"}))
    right = step(office, CARD, "adjusted").position
    assert mend(clerk, cut).response.url.path.endswith(f"/corrections/{right}")
    old = clerk.read(f"/events/{cut}").main.text
    assert ("Đã được sửa" in old, "ô hiệu" in old) == (True, False)
    for path in (f"{OF_A}/scorecard", f"{OF_A}/history", "/seasons/2024/events"):
        text = clerk.read(path).main.text
        assert SAID in text
        assert not [w for w in ("Gửi lại điểm", "Bỏ vì ghi nhầm", "ô hiệu") if w in text], path
        assert "đã sửa" not in clerk.read(f"{path}?as_of={then}").main.text
    story = clerk.read(f"{OF_A}/scorecard").main.one(class_="story")
    assert [total.text for total in story.all(class_="after")] == ["934,00", "936,00", "947,50"]


def test_a_refusal_leads_to_the_step_and_to_the_council(office, clerk):
    sheet = step(office, CARD, "submitted").position
    late = checked(clerk, sheet, {"on": "09/12/2024"})
    assert late.main.one(class_="faults").all(
        "a", href=f"/events/{office.card(A).past[1].position}"
    )
    decided = checked(clerk, sheet, {"lines.2.points": "74"})
    (way,) = [link for link in decided.links if "scorecard.determine" in link]
    assert f"Phường {A}" in clerk.read(way).main.text


def test_another_body_is_told_who_can_correct(at_desk, cut):
    assert "do Phòng Nội vụ ghi vào sổ" in mend(at_desk(COUNCIL.person), cut).main.text
    refused = at_desk(HEAD.person).read(f"/events/{cut}/correction", 403)
    assert "do Phòng Nội vụ ghi vào sổ" in refused.main.text


def test_the_head_sees_a_correction_after_the_lock_and_objects(office, at_desk, clerk, cut):
    confirm(clerk, checked(clerk, cut, {"points": "8,5"}))
    head = at_desk(HEAD.person)
    (row,) = [li for li in head.read("/").main.all("li") if "sau khi phiếu đã khóa" in li.text]
    assert SAID in row.text
    form = head.read(row.all("a")[-1].attributes["href"])
    confirm(head, resent(head, form, {"reason": "Biên bản ghi 8", "corrects.reason": ""}))
    assert (
        "Biên bản ghi 8"
        in clerk.read(f"/events/{step(office, CARD, 'adjusted').position}").main.text
    )


def test_a_flag_is_closed_from_where_it_is_shown(at_desk, clerk, cut):
    def ways(browser):
        pages = (f"{OF_A}/scorecard", "/seasons/2024/awards", "/seasons/2024/awards/changed")
        links = (a for path in pages for a in browser.read(path).main.all("a"))
        return [a.attributes["href"] for a in links if a.text == "Kết thúc xem xét"]

    confirm(clerk, checked(clerk, cut, {"points": "8,5"}))
    way, _, _ = ways(clerk)
    assert not ways(at_desk(HEAD.person))
    confirm(clerk, resent(clerk, clerk.read(way), {"reason": "Vẫn đủ điểm", "corrects.reason": ""}))
    assert not ways(clerk)


def test_the_list_of_work_answers_after_only_the_opening_of_its_season_was_voided(office, clerk):
    opening = step(office, "season/2024", "opened").position
    office.put("event.declare-error", STANDING, position=opening, reason="nhầm")
    clerk.read("/")
    clerk.read("/desk/PNV:STANDING_BODY/work")
    assert "ghi nhầm" in clerk.read("/desk/PNV:STANDING_BODY/seasons/2024/work", 404).main.text
