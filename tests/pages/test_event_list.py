"""The inspector's lists: who did what, who was late, what rests on what, and the same as files."""

import csv
from datetime import date, datetime
from io import BytesIO, StringIO
from urllib.parse import urljoin

import openpyxl
import pytest

from api.pages.inspecting.event_list import parse_list_query
from ledger.aggregates.scorecard import ResultNotified
from ledger.aggregates.scorecard.movements import line_movements
from ledger.kernel.events import EnteredInError, standing
from ledger.kernel.values import viet
from ledger.questions.working_year.calendar import findings_of_season, unrecorded_steps

EVENTS = "/seasons/2024/events"


def listed(page) -> list[int]:
    """Return the positions of the events in a list, in its order."""
    return [int(a.text.removeprefix("số ")) for a in page.main.all("a", class_="position")]


def pages_from(visit, address: str) -> list:
    """Return a page of a list and all that follow it."""
    pages = [visit.read(address)]
    while onward := pages[-1].main.all("a", rel="next"):
        pages.append(visit.read(urljoin(address, onward[0].attributes["href"])))
    return pages


def rows_from(visit, address: str, table: str) -> list:
    """Return the rows of the tables of a class, over all pages of a list."""
    tables = [one for page in pages_from(visit, address) for one in page.main.all(class_=table)]
    return [row for one in tables for row in one.one("tbody").all("tr")]


def moves(recorded):
    return [
        m for m in line_movements(recorded.facts) if m.before is not None and m.before != m.after
    ]


@pytest.fixture(scope="module")
def every(told):
    """Return all events of the season."""
    return list(told.ledger.journal.all())


def test_a_list_names_who_did_what_for_whom_and_from_what_to_what(visit, every):
    changed = [r for r in every if moves(r)]
    page = visit.read(f"{EVENTS}?change=ANY&order=asc")
    assert listed(page) == [r.position for r in changed]
    for recorded, row in zip(changed, page.main.all(class_="entry"), strict=True):
        for move in moves(recorded):
            assert f"{move.criterion} " in row.text
            assert f"{viet(move.before)} → {viet(move.after)}" in row.text
        [who] = (a for a in row.all("a") if "/persons/" in a.attributes["href"])
        assert who.attributes["href"] == f"/persons/{recorded.by.person}"
        assert recorded.by.person not in row.text
        assert any(title in row.text for title in recorded.by.role.viet.split(", "))


def test_what_lowered_points_is_told_from_what_raised_them(visit, every):
    for change, fits in (
        ("DOWN", lambda m: m.after < m.before),
        ("UP", lambda m: m.after > m.before),
    ):
        wanted = [r.position for r in every if any(map(fits, moves(r)))]
        assert wanted
        assert listed(visit.read(f"{EVENTS}?change={change}&order=asc")) == wanted


def test_changes_after_a_unit_s_notice_are_found(visit, every):
    void = {r.facts.position for r in every if isinstance(r.facts, EnteredInError)}
    notices = {}
    for r in every:
        if isinstance(r.facts, ResultNotified) and r.position not in void:
            notices.setdefault(r.stream, r.position)
    wanted = [r.position for r in every if moves(r) and r.position > notices.get(r.stream, 10**9)]
    assert wanted
    assert listed(visit.read(f"{EVENTS}?after_notice=1&order=asc")) == wanted


def test_what_a_head_did_for_their_own_unit_is_found(visit, every):
    wanted = [
        r.position for r in every
        if r.by.role.value == "HEAD" and r.stream.split("/")[2:3] == [r.by.body]
    ]  # fmt: skip
    assert wanted
    assert listed(visit.read(f"{EVENTS}?role=HEAD&own_unit=1&order=asc")) == wanted


def test_a_month_a_person_and_a_part_of_a_document_s_number_narrow_the_list(visit, every):
    of = [r for r in every if r.by.person == "p-011" and (r.on.year, r.on.month) == (2024, 12)]
    page = visit.read(f"{EVENTS}?person=p-011&since=12/2024&until=12/2024&order=asc")
    assert of
    assert listed(page) == [r.position for r in of]
    found = visit.read(f"{EVENTS}?paper=van ban so 15/ubnd")
    assert "Ban hành bộ tiêu chí" in found.main.all(class_="entry")[0].text


def test_a_list_is_sorted_by_a_link_in_its_head_and_says_so(visit, every):
    page = visit.read(f"{EVENTS}?change=ANY")
    link = next(a for a in page.main.one(class_="sorting").all("a") if "điểm" in a.text)
    page = visit.read(link.attributes["href"])
    assert page.main.one("a", **{"aria-current": "true"}).text == "mức đổi điểm ↓ giảm dần"
    sums = {r.position: sum(m.after - m.before for m in moves(r)) for r in every}
    found = [sums[position] for position in listed(page)]
    assert found == sorted(found, reverse=True)


def test_a_long_list_comes_in_pages_that_together_hold_everything(visit, every):
    found = [at for page in pages_from(visit, f"{EVENTS}?order=asc") for at in listed(page)]
    whole = [r.position for r in every if r.stream.partition("/")[0] != "log"]
    assert found == whole


def test_what_cannot_be_read_is_told_at_its_field_and_nothing_typed_is_lost(visit):
    page = visit.read(f"{EVENTS}?since=31/02/2024&criterion=!&paper=412", 422)
    assert {a.attributes["href"] for a in page.main.one(class_="faults").all("a")} == {
        "#since", "#criterion",
    }  # fmt: skip
    typed = {i.attributes["name"]: i.attributes.get("value") for i in page.main.all("input")}
    assert (typed["since"], typed["criterion"], typed["paper"]) == ("31/02/2024", "!", "412")
    assert not listed(page)


def test_what_is_chosen_stays_chosen_although_the_season_s_lists_lack_it(visit):
    page = visit.read(f"{EVENTS}?unit=PX99")
    (chosen,) = page.main.one("select", id="unit").all("option", selected="")
    assert chosen.attributes["value"] == "PX99"


@pytest.mark.parametrize(
    ("typed", "first", "last"),
    [
        ("5/2/2024", date(2024, 2, 5), date(2024, 2, 5)),
        ("2024-02-05", date(2024, 2, 5), date(2024, 2, 5)),
        ("2/2024", date(2024, 2, 1), date(2024, 2, 29)),
        ("12/2024", date(2024, 12, 1), date(2024, 12, 31)),
    ],
)
def test_a_day_may_be_a_whole_month(typed, first, last):
    wanted = parse_list_query({"since": typed, "until": typed}).event_filter
    assert (wanted.since, wanted.until) == (first, last)


def test_a_list_as_it_was_known_leaves_out_what_came_later(visit, every):
    changed = [r.position for r in every if moves(r)]
    assert listed(visit.read(f"{EVENTS}?change=ANY&order=asc&as_of={changed[1]}")) == changed[:2]


def test_a_workbook_holds_what_the_list_shows_as_real_numbers_and_days(visit, every):
    changed = [(r, m) for r in every for m in moves(r)]
    response = visit.client.get(f"{EVENTS}.xlsx?change=ANY&order=asc")
    sheet = openpyxl.load_workbook(BytesIO(response.content)).active
    head, *rows = sheet.iter_rows(values_only=True)
    rows = [dict(zip(head, row, strict=True)) for row in rows]
    assert [
        (row["Số sự kiện"], row["Mã tiêu chí"], row["Điểm trước"], row["Điểm sau"]) for row in rows
    ] == [(r.position, m.criterion, float(m.before), float(m.after)) for r, m in changed]
    assert rows[0]["Ngày của việc"] == datetime.combine(changed[0][0].on, datetime.min.time())
    assert sheet.freeze_panes == "B2"
    assert sheet.auto_filter.ref == sheet.dimensions
    text = visit.client.get(f"{EVENTS}.csv?change=ANY&order=asc").content.decode("utf-8-sig")
    assert [row["Điểm sau"] for row in csv.DictReader(StringIO(text))] == [
        str(m.after) for _, m in changed
    ]


def test_the_results_of_all_clusters_are_in_one_workbook(visit):
    response = visit.client.get("/seasons/2024/results.xlsx")
    book = openpyxl.load_workbook(BytesIO(response.content))
    assert book.sheetnames == ["Xếp hạng", "Cụm số 1", "Điều chỉnh", "Khen thưởng", "Dấu hiệu"]
    head, *rows = book["Xếp hạng"].iter_rows(min_row=4, values_only=True)
    rows = [dict(zip(head, row, strict=True)) for row in rows]
    shown = visit.read("/seasons/2024/clusters/C1/standings").main.one(class_="standings")
    assert len(rows) == len(shown.one("tbody").all("tr"))
    for row in rows:
        assert row["Đơn vị"] in shown.text
        if (points := row["Tổng điểm"]) is not None:
            assert f"{points:.2f}".replace(".", ",") in shown.text


def test_the_season_s_questions_lead_to_pages_that_answer(visit):
    page = visit.read("/seasons/2024/findings")
    ready = [a.attributes["href"] for a in page.main.one(class_="often").all("a")]
    assert len(ready) == 18
    for address in ready:
        assert visit.client.get(address, headers={"Accept": "text/html"}).status_code == 200


def test_who_was_late_is_told_over_all_clusters_with_the_days(visit):
    calendar = rows_from(visit, "/seasons/2024/clusters/C1/calendar", "duties")
    overdue = [state.text for row in calendar for state in row.all(class_="tone")]
    assert overdue
    late = [r.one(class_="tone").text for r in rows_from(visit, "/seasons/2024/duties", "duties")]
    for says in overdue:
        assert any(days.removeprefix("muộn ") in says for days in late), says


def test_a_cell_of_the_grid_of_duties_opens_as_many_duties_as_it_counts(visit):
    cells = [a for td in visit.read("/seasons/2024/duties").main.one(class_="owed").all("td")
             for a in td.all("a", class_="due-missing")]  # fmt: skip
    assert len(cells) > 3
    for cell in cells:
        heading = visit.read(cell.attributes["href"]).main.one("h1").text
        assert heading.startswith(f"{cell.one('b').text} việc quá hạn")


@pytest.mark.parametrize("path", ["/seasons/2024/findings", "/seasons/2024/clusters/C1/findings"])
def test_each_count_of_folded_matters_opens_as_many_and_no_finding_is_lost(visit, path):
    links = [a for fold in visit.read(path).main.all(class_="topics") for a in fold.all("a")]
    assert links
    for link in links:
        heading = visit.read(link.attributes["href"]).main.one("h1").text
        assert heading.startswith(f"{link.one('b').text} việc")
    told = sum(len(p.main.all(class_="finding")) for p in pages_from(visit, f"{path}?part=all"))
    findings = findings_of_season(visit.ledger, "2024").findings
    assert told == sum(not one.is_unrecorded_step for one in findings)
    assert all(says in visit.read(path).main.text for says in unrecorded_steps(findings).values())


def test_what_is_missing_before_a_day_is_what_was_due_by_then_and_not_done(visit):
    page = visit.read("/seasons/2024/duties?before=31/3/2024")
    due = [
        time.attributes["datetime"] for body in page.main.all("tbody") for time in body.all("time")
    ]
    assert due
    assert all(day <= "2024-03-31" for day in due)
    assert "Hãy ghi một ngày" in visit.read("/seasons/2024/duties?before=mai", 422).main.text


def test_the_late_duties_come_as_a_spreadsheet_too(visit):
    response = visit.client.get("/seasons/2024/duties.xlsx")
    rows = list(openpyxl.load_workbook(BytesIO(response.content)).active.iter_rows(min_row=2))
    shown = " ".join(page.main.text for page in pages_from(visit, "/seasons/2024/duties"))
    assert rows
    assert all(row[1].value in shown for row in rows)


def test_a_card_that_does_not_exist_is_named_and_another_can_be_chosen(visit):
    page = visit.read("/seasons/2024/units/PA/compare?with=PD", 404)
    assert "Phường Đông Hưng" in page.main.one(role="alert").text
    assert page.main.all("select", id="unit")


def test_two_units_stand_side_by_side_with_what_changed_each_figure(visit, every):
    page = visit.read("/seasons/2024/units/PA/compare?with=PB")
    of_unit = standing([r for r in every if r.stream == "scorecard/2024/PA"])
    changed = {m.criterion for r in of_unit for m in moves(r)}
    assert changed
    rows = {row.one("th").text.split()[0]: row for row in page.main.all("tr") if row.all("td")}
    for criterion in changed:
        assert " thành " in rows[criterion].all("td")[0].text


def test_a_month_alone_is_that_month_and_not_all_that_came_after(visit):
    assert parse_list_query({"since": "2/2024"}).event_filter.until == date(2024, 2, 29)
    assert parse_list_query({"since": "01/02/2024"}).event_filter.until is None
    asked = visit.read(f"{EVENTS}?since=12/2024").main.one(class_="head").text
    assert "Trong tháng 12/2024" in asked
