"""After the council's decision, the head is asked to tell the season's members."""

from datetime import date

from tests.acts.conftest import CITY, COUNCIL, HEAD, PAPER, STANDING, UNITS, A, member


def test_the_notice_goes_to_the_members_of_the_season(office, at_desk):
    office.reviewing(A)
    claim = {"kind": "SCORE", "unit": A, "criterion": "I.3", "reason": "chưa đúng"}
    office.put("dispute.raise", member(A), season="2024", cluster="C1", code="YK", **claim)
    dispute = {"season": "2024", "dispute": "YK"}
    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **dispute)
    office.put("dispute.decide", COUNCIL, reasons="Giữ nguyên", document=PAPER, **dispute)
    office.put("unit.register", STANDING, code="MOI", name="Tổ Mới", from_day=date(2024, 1, 1))
    joins = {"cluster": "C1", "unit": "MOI", "from_day": date(2025, 1, 1), "document": PAPER}
    office.put("cluster.admit", CITY, **joins)
    head, desk = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD"
    assert "thông báo quyết định" in head.read(f"{desk}/seasons/2024/work").main.text
    form = head.read(f"{desk}/acts/dispute.notify?season=2024&dispute=YK").main
    boxes = [box.attributes for box in form.all("input", name="addressees")]
    assert {box["value"] for box in boxes if "checked" in box} == {*UNITS}
    assert "MOI" not in {box["value"] for box in boxes}
