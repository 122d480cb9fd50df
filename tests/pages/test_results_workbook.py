"""The results of a cluster and of a season as a workbook, from the page where an official looks."""

from datetime import datetime
from io import BytesIO

import openpyxl
import pytest

from ledger.exports.workbooks.book import Book
from tests.spreadsheet import Computed

STANDINGS = "/seasons/2024/clusters/C1/standings"
SHEETS = ["Xếp hạng", "Điểm theo tiêu chí", "Điều chỉnh", "Khen thưởng"]


def downloaded(visit, page):
    """Follow the link to the workbook on a page."""
    links = visit.read(page).main.all("a")
    (address,) = [a.attributes["href"] for a in links if a.text == "Tải kết quả về Excel"]
    response = visit.client.get(address)
    assert response.status_code == 200, response.text
    return response


def standings(visit):
    return visit.client.get(f"/v1{STANDINGS}").json()["rows"]


def table(sheet, head):
    """The rows of a sheet by the names of its columns, which stand in a row of their own."""
    names, *rows = sheet.iter_rows(min_row=head, values_only=True)
    return [dict(zip(names, row, strict=True)) for row in rows]


def test_the_page_of_a_cluster_leads_to_its_results(visit):
    book = openpyxl.load_workbook(BytesIO(downloaded(visit, STANDINGS).content))
    assert book.sheetnames == SHEETS
    ranked = table(book["Xếp hạng"], 4)
    for row in standings(visit):
        (found,) = [one for one in ranked if one["Mã đơn vị"] == row["unit"]]
        assert found["Hạng"] == row["rank"]
        assert found["Tổng điểm"] == (float(row["figure"]) if row["figure"] else None)


def test_every_sum_is_a_formula_that_gives_what_the_ledger_recorded(visit):
    book = Computed(downloaded(visit, STANDINGS).content)
    sheet = book.book[SHEETS[1]]
    formulas = book.formulas(SHEETS[1])
    assert len(formulas) > 10
    for cell, saved in formulas.items():
        assert book.value(SHEETS[1], cell) == pytest.approx(saved, abs=1e-9)
    units = {cell.value: cell.column for cell in sheet[4][3:] if cell.value}
    rows = {row[0].value: row[0].row for row in sheet.iter_rows(min_row=6) if row[0].value}
    for row in standings(visit):
        if row["name"] not in units:
            assert row["own"] is None
            continue
        for n, layer in enumerate(("own", "review", "agreed", "council")):
            for line in ("TỔNG CỘNG", "Tổng ghi trong sổ cái"):
                cell = sheet.cell(rows[line], units[row["name"]] + n)
                found = book.value(SHEETS[1], cell.coordinate)
                assert found == (float(row[layer]) if row[layer] else None)


def test_the_changes_lead_from_the_self_score_to_the_last_figure(visit):
    book = openpyxl.load_workbook(BytesIO(downloaded(visit, STANDINGS).content))
    changes = table(book["Điều chỉnh"], 4)
    card = visit.client.get("/v1/seasons/2024/units/PA/scorecard").json()
    name = next(row["name"] for row in standings(visit) if row["unit"] == "PA")
    for line in (line for line in card["lines"] if not line["heading"]):
        points = line["own"] and float(line["own"])
        for row in changes:
            if (row["Đơn vị"], row["Mục"]) == (name, line["criterion"]):
                assert row["Từ"] in {points, None}  # None: the first points of another office
                points = row["Thành"]
        last = line["council"] or line["agreed"] or line["review"]
        assert points == (last and float(last))
    assert any(row["Lý do"] for row in changes)
    assert all(isinstance(row["Ngày"], datetime) for row in changes)


def test_a_workbook_shows_the_point_in_time_of_its_page_and_is_the_same_when_made_again(visit):
    head = int(visit.client.get(f"/v1{STANDINGS}").headers["ledger-position"])
    now = downloaded(visit, STANDINGS)
    assert now.headers["ledger-position"] == str(head)
    earlier = downloaded(visit, f"{STANDINGS}?as_of={head - 5}")
    assert earlier.headers["ledger-position"] == str(head - 5)
    assert earlier.content == downloaded(visit, f"{STANDINGS}?as_of={head - 5}").content
    says = openpyxl.load_workbook(BytesIO(earlier.content)).active["A2"].value
    assert f"sự kiện số {head - 5}" in says


def test_programs_get_the_same_workbooks_and_a_clear_answer_where_there_is_none(visit):
    head = int(visit.client.get(f"/v1{STANDINGS}").headers["ledger-position"])
    for path in ("/seasons/2024/results.xlsx", "/seasons/2024/clusters/C1/results.xlsx"):
        asked = f"{path}?as_of={head}"
        assert visit.client.get(f"/v1{asked}").content == visit.client.get(asked).content
    for path in ("2023/results.xlsx", "2024/clusters/C9/results.xlsx"):
        assert visit.client.get(f"/v1/seasons/{path}").status_code == 404


def test_a_foot_that_is_too_long_for_excel_loses_its_middle():
    book = Book(foot=f"Theo {'quy chế ' * 40}đến hết ngày 07/12/2026")
    book.add_sheet("Xếp hạng")
    foot = openpyxl.load_workbook(BytesIO(book.close())).active.oddFooter.left.text
    assert foot.startswith("Theo quy chế")
    assert foot.endswith("đến hết ngày 07/12/2026")
