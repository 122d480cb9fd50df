"""Pages of an office with 100 points and prizes by place, which records everything on one day."""

import pytest

from api.desk.disagreements.next_steps import dispute_links
from api.pages.hat import Hat
from ledger.aggregates.role_binding import RoleGranted
from ledger.questions.disagreements.dispute import dispute as disagreement
from ledger.questions.working_year.calendar import findings_of_season
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import ADMIN, COUNCIL, HEAD, HEAD_UNIT, PAPER, STANDING, UNITS, member
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.regulations.test_small_seasons import C1, HUNDRED, send
from tests.regulations.ward import SEASON, WARD, under

PRIZES = """
id = "giai"
title = "Quy chế thi đua xã Mẫu"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "100.00" }
clauses = [{ id = "1", cited = "Điều 1" }, { id = "2", cited = "Điều 2", about = ["award"] }]
awards = [
  { clause = "2", code = "NHAT", name = "Giải Nhất", by_place = true, places = 1 },
  { clause = "2", code = "NHI", name = "Giải Nhì", by_place = true, places = 1 },
]
"""
A, AT = UNITS[0], f"/seasons/{SEASON}"


@pytest.mark.resting
def test_a_tie_is_said_once_and_a_claim_keeps_its_total_after_the_decision(stand, at_desk):  # noqa: F811
    ward, council = under(stand, PRIZES, HUNDRED), at_desk(COUNCIL.person)
    card = f"{AT}/units/{A}/scorecard"
    assert card not in council.read(f"{AT}/units/{A}/history").links
    for unit, points in zip(UNITS, ("60", "60", "60", "50", "49", "48", "47"), strict=True):
        send(ward, unit, points, "40")
    assert not council.read(card).main.all("nav", **{"aria-label": "Chọn ngày"})
    ward.put("cluster.open-reviews", HEAD, **C1)
    lower = {"criterion": "1", "points": "54", "seen": "60", "reason": "Thiếu minh chứng"}
    ward.put("scorecard.adjust", HEAD, documents=[PAPER], **lower, **ward.of(A))
    ward.put("cluster.complete-reviews", HEAD, **C1)
    claim = {"kind": "SCORE", "unit": A, "criterion": "1", "claimed": "60", "reason": "Đã có"}
    ward.put("dispute.raise", member(A), code="YK1", **claim, **C1)
    ward.put(
        "meeting.hold", HEAD, meeting="TB", kind="PREPARATORY", chair=HEAD_UNIT, present=UNITS, **C1
    )
    ward.put("cluster.agree-scores", HEAD, meeting="TB", cards=[{"unit": u} for u in UNITS], **C1)
    dispute = {"season": SEASON, "dispute": "YK1", "document": PAPER}
    ward.put("dispute.escalate", HEAD, reason="Chưa thống nhất", **dispute)
    tie = "có thể được xét Giải Nhất, Giải Nhì; ngang nhau, chờ phân định"
    hearing = council.read(f"{AT}/disputes/YK1").main.text
    assert f"thứ 1 C{tie[1:]}" in hearing
    assert "thứ 3 Ngoài số lượng được xét" in hearing
    assert "Đúng 60,00 điểm: bằng điểm" in hearing
    assert (
        "phân định" not in council.read(AT).main.one(class_="attention").text
    )  # the totals may still change

    ward.put(
        "dispute.decide", COUNCIL, reasons="Có một phần", ballot={"members": 7, "votes_for": 6},
        effects=[{"unit": A, "criterion": "1", "points": "57", "seen": "54"}], **dispute,
    )  # fmt: skip
    ward.put("cluster.verify-scores", STANDING, **C1)
    drawn = [label.text for label in council.read(card).main.all("text")]
    assert {"đơn vị đề nghị 100,00", "100,00", "97,00"} <= set(drawn)
    assert council.read(f"{AT}/clusters/C1/standings").main.text.count(f"Đứng thứ 1, {tie}") == 2
    season = council.read(AT).main
    assert "Các đơn vị ngang nhau chưa được phân định" in season.text
    assert (
        season.one(class_="attention").all("a")[-1].attributes["href"]
        == f"{AT}/clusters/C1/standings"
    )
    assert sum("chờ phân định" in cell.text for cell in season.all("td")) == 2


def test_scores_that_are_agreed_at_no_special_meeting_wait_on_the_list_of_work(stand, at_desk):  # noqa: F811
    ward, clerk = under(stand, PRIZES, HUNDRED), at_desk(STANDING.person)
    for unit in UNITS[:2]:
        send(ward, unit, "60", "40")
    ward.put("cluster.open-reviews", HEAD, **C1)
    ward.put("cluster.complete-reviews", HEAD, **C1)
    board = clerk.read(f"/desk/{STANDING.body}:STANDING_BODY{AT}/work")
    (way,) = [link for link in board.links if "cluster.agree-scores" in link]
    chosen = [
        o.attributes for o in clerk.read(way).main.all("option") if "selected" in o.attributes
    ]
    assert [one["value"] for one in chosen] == [HEAD_UNIT, *UNITS[:2]]


def test_an_entry_older_than_the_regulation_is_corrected_in_the_offices_words(stand, at_desk):  # noqa: F811
    under(stand, WARD, None)
    *_, granted = (r for r in stand.ledger.journal.all() if isinstance(r.facts, RoleGranted))
    form = at_desk(ADMIN.person).read(f"/desk/{ADMIN.body}:ADMIN/corrections/{granted.position}")
    roles = {
        o.attributes["value"]: o.text for o in form.main.one("select", name="role").all("option")
    }
    assert roles["DISTRICT"] == "UBND phường Mẫu"


@pytest.mark.parametrize("topic", ["dispute.council", "dispute.notice"])
def test_a_notice_is_always_listed_but_owed_only_if_a_clause_asks_for_it(stand, at_desk, topic):  # noqa: F811
    ward = under(stand, PRIZES.replace('["award"]', f'["award", "{topic}"]'), HUNDRED)
    send(ward, A, "54", "40")
    ward.put("cluster.open-reviews", HEAD, **C1)
    claim = {"kind": "SCORE", "unit": A, "criterion": "1", "claimed": "60", "reason": "Đã có"}
    ward.put("dispute.raise", member(A), code="YK1", **claim, **C1)
    of = {"season": SEASON, "dispute": "YK1", "document": PAPER}
    ward.put("dispute.escalate", HEAD, reason="Chưa thống nhất", **of)
    ballot = {"members": 9, "votes_for": 8, "votes_against": None, "abstained": None}
    decided = ward.put("dispute.decide", COUNCIL, reasons="Giữ nguyên", ballot=ballot, **of)
    assert "8 đồng ý, trên 9 thành viên" in decided.events[0].facts.words()
    flaws = " ".join(disagreement(stand.ledger, SEASON, "YK1").rounds[0].flaws)
    assert "tất cả thành viên" not in flaws
    found = {one.finding for one in findings_of_season(stand.ledger, SEASON).findings}
    waits = any(turn.dispute for turn in turns(stand.ledger, SEASON, HEAD))
    asked = topic == "dispute.notice"
    assert (waits, "DECISION_NOT_TOLD" in found, "thông báo" in flaws) == (True, asked, True)
    for by in (HEAD, STANDING):  # owed or not, it is the next step
        steps = dispute_links(stand.ledger, Hat(by), SEASON, "YK1")
        [form] = (form for _, form in steps if "dispute.notify" in form)
        assert "Thông báo quyết định" in at_desk(by.person).read(form).main.text


@pytest.mark.parametrize("topic", ["meeting", "meeting.concurrence"])
def test_a_meeting_waits_for_the_councils_word_only_if_a_clause_asks_for_that(stand, topic):
    ward = under(stand, PRIZES.replace('["award"]', f'["award", "{topic}"]'), HUNDRED)
    ward.put(
        "meeting.propose", HEAD, meeting="TK", kind="YEAREND", on_day="2026-12-30",
        content="Tổng kết", **C1,
    )  # fmt: skip
    acts = {turn.act for turn in turns(stand.ledger, SEASON, STANDING)}
    assert ("meeting.concur" in acts) == (topic == "meeting.concurrence")
