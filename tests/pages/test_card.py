"""The page of a scorecard answers what inspectors ask: why, who, when, on what, and what if."""

import pytest
from psycopg import Cursor

CARD = "/seasons/2024/units/PA/scorecard"
WHAT_IF = "/seasons/2024/disputes/BD1/what-if"


def test_a_card_begins_with_the_total_and_what_changed_it(visit):
    main = visit.read(CARD).main
    assert "Giảm 20,75 điểm" in main.one(class_="lead").text
    assert main.one(class_="unit-total").one("b").text == "926,75"
    rows = main.all("li", class_="change")
    assert len(rows) == 1 + 5 + 2  # a slip and its declaration
    assert "Đơn vị tự chấm 947,50" in rows[-1].text
    told = next(row.text for row in rows if "84,25 lên 88,75" in row.text)
    for part in ("+4,50", "I.3", "Hội đồng TĐKT", "23/12", "Văn bản số 210/UBND-TĐKT"):
        assert part in told


def test_statement_and_chart_come_first_and_unfolded(visit):
    main = visit.read(CARD).main
    statement, chart, *_ = main.all("section")
    assert chart is main.one(class_="course")
    assert not any(f.all(class_="posting") or f.all(class_="course") for f in main.all("details"))
    first, *changes = statement.all(class_="posting")
    assert "Đơn vị tự chấm" in first.text
    assert (len(changes), changes[-1].one(class_="running").text) == (5, "926,75")
    told = next(row.text for row in changes if "84,25 lên 88,75" in row.text)
    for part in ("+4,50", "I.3", "Hội đồng", "23/12/2024", "Văn bản số 210/UBND-TĐKT"):
        assert part in told


def test_a_criterion_that_was_only_confirmed_is_folded_away(visit):
    page = visit.read("/seasons/2024/units/PC/scorecard").main
    assert [n.text for n in page.all("h3") if n.text.startswith("I.2")] == []
    folded = page.one("table", class_="lines")
    assert "I.2. Giải ngân đầu tư công" in folded.text
    assert all(bar.text != "0,00" for bar in page.all(class_="delta"))


def test_what_the_unit_noted_stands_beside_its_criterion(visit):
    why = next(a for a in visit.read(CARD).main.all("article") if a.one("h3").text[:3] == "I.3")
    assert "Đơn vị ghi: Đã xử lý 12/12 vụ việc" in why.text


def test_one_click_leads_to_the_card_as_it_was_before_a_change(visit):
    before = visit.read(CARD).main.all("a", class_="earlier")
    decided = next(a.attributes["href"] for a in before if "as_of=57" in a.attributes["href"])
    card = visit.read(decided)
    assert "Đây là mốc đã chọn" in card.main.text
    assert "922,25 điểm" in card.main.one(class_="unit-total").text


def test_one_click_says_what_follows_if_a_disagreement_is_upheld(visit):
    assert WHAT_IF in visit.read(CARD).links
    told = visit.read(WHAT_IF).main.text
    assert "926,75 → 933,00" in told
    assert "không ghi gì vào sổ" in told


@pytest.mark.parametrize("typed", ["88,75", "88.75"])
def test_points_that_are_those_of_today_change_nothing(visit, typed):
    page = visit.read(f"/seasons/2024/units/PA/what-if?criterion=I.3&points={typed}")
    assert "Không có gì thay đổi" in page.main.text


@pytest.mark.parametrize("typed", ["abc", "100,01", "-1"])
def test_points_that_cannot_be_are_told_at_their_field_and_kept(visit, typed):
    page = visit.read(f"/seasons/2024/units/PA/what-if?criterion=I.3&points={typed}")
    field = page.main.one("input", name="points")
    assert field.attributes["value"] == typed
    assert page.main.one(id="points-fault").text
    assert "points-fault" in field.attributes["aria-describedby"]


def test_a_wrong_day_keeps_what_was_typed_and_says_what_is_accepted(visit):
    page = visit.read(f"{CARD}?as_of=hôm qua&valid_on=31/02/2024", 422)
    assert page.main.one("input", name="as_of").attributes["value"] == "hôm qua"
    assert page.main.one("input", name="valid_on").attributes["value"] == "31/02/2024"
    assert "như 20/12/2024" in page.main.one(id="as_of-fault").text
    assert "như 31/12/2024" in page.main.one(id="valid_on-fault").text
    assert "RFC" not in page.main.text


def test_a_day_before_anything_was_recorded_leads_to_what_happened_by_then(visit):
    page = visit.read(f"{CARD}?as_of=12/12/2024", 404)
    (link,) = [href for href in page.links if "valid_on=12" in href]
    card = visit.read(link)
    assert "chỉ tính các việc đến hết ngày 12/12/2024" in card.main.text
    assert card.main.one("input", name="valid_on").attributes["value"] == "12/12/2024"


def test_a_card_is_read_in_few_round_trips(visit, monkeypatch):
    visit.read(CARD)
    execute, asked = Cursor.execute, []

    def counted(self, query, *params, **more):
        asked.append(query)
        return execute(self, query, *params, **more)

    monkeypatch.setattr(Cursor, "execute", counted)
    visit.read(CARD)
    assert 0 < len(asked) <= 6, asked
