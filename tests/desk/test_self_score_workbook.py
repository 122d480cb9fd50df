"""A unit takes its draft of the self-score to a spreadsheet, from the page where it fills it in."""

from datetime import date
from io import BytesIO

import openpyxl
import pytest

from tests.acts.conftest import HEAD, UNITS, A, Office, member
from tests.conftest import Stand
from tests.desk.test_office_files import into_form, load

ACT = "scorecard.submit"
SHEET = f"/desk/{A}:MEMBER/seasons/2024/units/{A}/self-score"


@pytest.fixture
def office(stand: Stand) -> Office:
    stand.ledger.today = lambda: date(2024, 11, 25)
    return Office(stand)


def test_what_is_filled_in_so_far_stands_in_the_workbook(office, at_desk):
    clerk = at_desk(member(A).person)
    page = clerk.read(SHEET)
    form = page.main.one("form", method="post")
    sent = {
        field.attributes["name"]: field.attributes.get("value", "")
        for field in form.all("input")
        if "name" in field.attributes and field.attributes.get("type") not in {"file", "checkbox"}
    }
    (line,) = [name for name, value in sent.items() if value == "I.2" and name.startswith("lines")]
    line = line.rpartition(".")[0]
    sent |= {f"{line}.points": "101,5", f"{line}.evidence.0.printed": "=1+1/QĐ-UBND", "_do": "save"}
    page = clerk.send(form.attributes["action"], **sent)
    (link,) = [a.attributes["href"] for a in page.main.all("a") if "Excel" in a.text]
    response = clerk.client.get(link)
    assert f"phieu-tu-cham-2024-{A}.xlsx" in response.headers["content-disposition"]
    sheet = openpyxl.load_workbook(BytesIO(response.content))["Tự chấm"]
    rows = {row[0].value: [cell.value for cell in row] for row in sheet.iter_rows(min_row=7)}
    assert rows["I.2"][4:6] == [101.5, "=1+1/QĐ-UBND"]
    assert rows["I.3"][4:6] == [None, None]


def test_a_form_filled_in_elsewhere_goes_back_into_the_draft(office, at_desk):
    clerk = at_desk(member(A).person)
    book = openpyxl.load_workbook(BytesIO(clerk.client.get(f"{SHEET}.xlsx").content))
    sheet = book["Tự chấm"]
    wanted = {}
    for number, ((code,), (points,)) in enumerate(
        zip(sheet["A7:A40"], sheet["E7:E40"], strict=True), start=7
    ):
        if not points.protection.locked:
            points.value = wanted[code.value] = 0 if code.value.startswith("P") else number + 0.25
            sheet[f"F{number}"] = f"Báo cáo số {number}/BC; Phụ lục {number}"
    filled = BytesIO()
    book.save(filled)
    page = load(clerk, f"{A}:MEMBER", ACT, filled.getvalue(), season="2024", unit=A)
    assert page.main.all(class_="fault") == []
    into_form(clerk, page)
    again = openpyxl.load_workbook(BytesIO(clerk.client.get(f"{SHEET}.xlsx").content))["Tự chấm"]
    rows = {row[0].value: row for row in again.iter_rows(min_row=7)}
    assert len(wanted) > 5
    assert {code: rows[code][4].value for code in wanted} == wanted
    number = rows["I.2"][0].row
    assert rows["I.2"][5].value == f"Báo cáo số {number}/BC; Phụ lục {number}"


def test_nobody_takes_the_draft_of_another_unit(office, at_desk):
    other = at_desk(member(UNITS[3]).person)
    assert other.client.get(f"{SHEET}.xlsx").status_code in {403, 404}
    assert at_desk(HEAD.person).client.get(f"{SHEET}.xlsx").status_code in {403, 404}
