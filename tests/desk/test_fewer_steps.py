"""Under a regulation with fewer steps, nothing is recorded that the papers do not bear out."""

from datetime import date

import pytest

from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.desk.forms.open_matters import is_matter_offered
from ledger.inspection.signals.query import signals
from ledger.kernel.refusals import Refused
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.acts.conftest import ADMIN, COUNCIL, PAPER, STANDING, UNITS, member
from tests.desk.test_office_files import workbook
from tests.desk.test_preview import Previewing
from tests.desk.test_verification import DESK, RULES, line, reviewed
from tests.regulations.test_small_seasons import C1, HUNDRED, points
from tests.regulations.ward import SEASON, under

A, B = UNITS[2:4]
HEADLESS = RULES.replace("agreed = AGREED", "review = false")
MATTER = {"season": SEASON, "dispute": "YK"}


def opened(at_desk, path, **sent):
    browser = at_desk(STANDING.person)
    return Previewing(browser, browser.send(path, **sent) if sent else browser.read(path))


def self_scored(stand, rules=HEADLESS):
    ward = under(stand, rules, HUNDRED)
    lines = [{"unit": unit, **one} for unit in (A, B) for one in points("50", "30")]
    return ward, ward.put("cluster.submit-scores", STANDING, lines=lines, document=PAPER, **C1)


def disagree(ward):
    ward.put(
        "dispute.raise", member(A), date(2026, 12, 5), code="YK", kind="SCORE", unit=A,
        criterion="2", claimed="33", reason="Đã có minh chứng", **C1,
    )  # fmt: skip
    return {"effects": [{"unit": A, "criterion": "2", "points": "32", "seen": "30"}], **MATTER}


def test_a_list_with_heads_asks_and_leads_to_the_regulation(stand, office, at_desk):
    ward = under(stand, HEADLESS, HUNDRED)
    listed = "Tên đơn vị;Khối;Vai trò\nTrường Sen;Khối Trường học;Khối trưởng\n".encode()
    seen = opened(at_desk, f"{DESK}/unit-list?season={SEASON}", files={"file": ("a.csv", listed)})
    assert seen.address("mở quy định") == "/regulations/xa"
    assert not seen.page.main.all("button", value="record")
    assert "không ghi cột đó" in seen.answer("Vẫn ghi")
    assert seen.page.main.all("button", value="record")

    mended = HEADLESS.replace("false", "true").replace('id = "xa"', 'id = "xa2"\nreplaces = "xa"')
    ward.put("regulation.issue", ADMIN, text=mended, document=PAPER)
    again = {"season": SEASON, "regulation": "xa2", "from_day": date(2026, 1, 2)}
    ward.put("season.adopt-regulation", STANDING, **again)
    assert "Làm khối trưởng" in seen.press("Đọc lại")


def test_the_regulations_form_says_what_having_no_heads_means(stand, office, at_desk):
    seen = opened(at_desk, f"{DESK}/regulations", _blank="1")
    steps = (seen.press("Lưu và tiếp tục") for _ in range(3))
    assert any("điểm chấm lại đứng tên Thường trực" in text for text in steps)


def test_a_row_that_is_taken_out_of_a_list_asks_nothing(stand, office, at_desk):
    under(stand, HEADLESS, HUNDRED)
    listed = "STT;Tên đơn vị;Khối\n1;Trường Sen;Khối Trường học\n;;Lê Mẫu (đã duyệt)\n".encode()
    seen = opened(at_desk, f"{DESK}/unit-list?season={SEASON}", files={"file": ("a.csv", listed)})
    assert "ghi kèm tên là gì" in seen.page.main.text
    assert "ghi kèm tên là gì" not in seen.rule(_3="Bỏ qua")
    assert seen.page.main.all("button", value="record")


@pytest.mark.resting
def test_a_blocks_table_asks_before_it_becomes_the_standing_bodys(stand, office, at_desk):
    self_scored(stand)
    book = workbook(
        ("KHỐI TRƯỜNG HỌC",), ("BIÊN BẢN",), ("TT", "Đơn vị", "Điểm tự chấm", "Điểm khối chấm"),
        (1, f"Phường {A}", 80, 80), (2, f"Phường {B}", 80, 80), sheet="Trang 1",
    )  # fmt: skip
    seen = opened(at_desk, f"{DESK}/inbox", files={"files": ("a.xlsx", book)})
    seen.open(next(link for link in seen.page.links if "/inbox/" in link))
    assert seen.address("mở quy định") == "/regulations/xa"
    assert not seen.page.main.all("button", value="fill")
    seen.answer("Vẫn ghi")
    assert seen.page.main.all("button", value="fill")


def test_a_self_score_is_corrected_as_a_self_score(stand, office, at_desk):
    _, sent = self_scored(stand)
    seen = opened(at_desk, "/")
    assert "không tự chấm" not in seen.open(f"/events/{sent.events[0].position}/correction")
    seen.press("Kiểm tra", {"lines.1.points": "33", "corrects.reason": "Gõ nhầm"})
    seen.press("Ghi")
    assert stand.ledger.state(Scorecard, SEASON, A).total_and_missing(Layer.SELF)[0] == 83


@pytest.mark.resting
def test_the_council_decides_without_a_report_that_nobody_asks_for(stand, office, at_desk):
    ward = reviewed(stand)
    decided = disagree(ward)
    seen = opened(at_desk, "/")
    seen.click("Ghi theo văn bản của nơi khác")
    assert "dispute.decide" in seen.address("Hội đồng đã quyết định")
    seen.open(f"/seasons/{SEASON}/disputes/YK/hearing", "Ghi thay: Hội đồng giải quyết")
    assert seen.named("effects.0.points")
    ward.put("dispute.decide", COUNCIL, document=PAPER, reasons="Đúng một phần", **decided)
    assert len(stand.ledger.state(Dispute, SEASON, "YK").past) == 2
    assert stand.ledger.state(Scorecard, SEASON, A).total_and_missing(Layer.COUNCIL)[0] == 82
    assert not is_matter_offered(stand.ledger, "dispute.decide", MATTER)
    found = {one.finding for one in findings_of_cluster(stand.ledger, SEASON, "C1").findings}
    assert not found & {"IMPOSSIBLE_STREAM", "NOT_ESCALATED"}
    for page in ("disputes/YK/hearing", "disputes/YK", "disputes", f"units/{A}/history"):
        assert "Báo cáo Hội đồng ngày" not in seen.open(f"/seasons/{SEASON}/{page}")


def test_a_regulation_with_a_clause_on_it_still_needs_the_report(stand, office):
    rules = HEADLESS.replace('about = ["award"]', 'about = ["award", "dispute.council"]')
    ward, _ = self_scored(stand, rules)
    decided = {**disagree(ward), "effects": [], "document": PAPER, "reasons": "Đúng"}
    assert not is_matter_offered(stand.ledger, "dispute.decide", MATTER)
    assert "đã được báo cáo" in ward.refused(Refused, "dispute.decide", COUNCIL, **decided).says


def test_a_change_after_the_agreement_is_not_said_to_follow_a_notice(stand, office, at_desk):
    ward, _ = self_scored(stand)
    ward.put("cluster.complete-reviews", STANDING, opening=True, **C1)
    ward.put("cluster.agree-scores", STANDING, cards=[{"unit": A}, {"unit": B}], **C1)
    ward.put("cluster.verify-scores", STANDING, lines=[line(A, "39")], document=PAPER, **C1)
    said = " ".join(one.says for one in signals(stand.ledger, SEASON).signals)
    assert "sau khi đã thống nhất điểm" in said
    assert "thông báo" not in said
