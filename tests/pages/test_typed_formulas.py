"""No file for a spreadsheet computes what somebody typed, whichever route gives it."""

import csv
import re
from datetime import date
from io import BytesIO, StringIO

import openpyxl
import pytest
from psycopg.conninfo import make_conninfo
from starlette.testclient import TestClient

from ledger.kernel.values import DocumentRef
from ledger.questions.reporting.feeds import FEEDS
from tests import server
from tests.opening import open_ledger
from tests.pages import stage, story
from tests.pages.conftest import Visit, application

TYPED = "=1+1/QĐ-UBND"
REASON = "Theo công văn số 5;=1+1/QĐ-UBND\n@SUM(1+1)*cmd|' /C calc'!A0"
PLACES = {"season": "2024", "cluster": "C1", "unit": "PA"}
NUMBER = re.compile(r"-?\d+(\.\d+)?")
SHEETS = re.compile(r"\.(csv|xlsx)$")


@pytest.fixture(scope="module")
def files(postgres, template):
    """Every file for a spreadsheet, by its address, of a season whose documents look like this."""
    patch = pytest.MonkeyPatch()
    document = DocumentRef(printed=TYPED, date=date(2024, 1, 1), subject=f"12/QĐ-UBND;{TYPED}")
    for module in (stage, story):
        patch.setattr(module, "paper", lambda *_: document)
    patch.setattr(story, "HOSTILE", REASON)
    patch.setitem(stage.UNITS, "PB", "+84 Phường Bắc Sơn")
    with patch.context(), server.database(postgres, template) as owner:
        ledger = open_ledger(make_conninfo(owner, user="thidua_app"), pool=4)
        ledger.today = lambda: date(2024, 12, 20)
        try:
            story.Story(ledger).tell()
            visit = Visit(ledger, app := application(ledger), TestClient(app))
            visit.sign_in()
            yield {address: visit.client.get(address) for address in addresses(app)}
        finally:
            ledger.close()
    patch.undo()


def addresses(app):
    """The addresses under which any route gives CSV or XLSX to people."""
    for route in app.routes:
        if SHEETS.search(getattr(route, "path", "")) and "{hat}" not in route.path:
            yield route.path.format(**PLACES)
    for feed in FEEDS:
        yield f"/v1/feeds/{feed}?format=csv"
        yield f"/v1/feeds/{feed}?format=csv&limit=100"


def test_a_csv_has_no_cell_that_begins_a_formula(files):
    texts = [
        r.content.decode("utf-8-sig") for r in files.values() if "csv" in r.headers["content-type"]
    ]
    assert len(texts) > len(FEEDS)
    assert any(f"'{TYPED}" in text for text in texts)
    for text in texts:
        for separator in ",;":  # by which a spreadsheet splits depends on the settings of Windows
            cells = [c for row in csv.reader(StringIO(text), delimiter=separator) for c in row]
            risky = [c for c in cells if c.strip()[:1] in {*"=+-@"} and not NUMBER.fullmatch(c)]
            assert risky == []


def test_a_workbook_computes_only_sums_of_its_own(files):
    books = [
        openpyxl.load_workbook(BytesIO(r.content)) for r in files.values() if r.content[:2] == b"PK"
    ]
    assert len(books) > 3
    cells = [cell for book in books for sheet in book for row in sheet for cell in row]
    typed = [cell for cell in cells if cell.value in {TYPED, REASON, "+84 Phường Bắc Sơn"}]
    assert {cell.value for cell in typed} == {TYPED, REASON, "+84 Phường Bắc Sơn"}
    assert {cell.data_type for cell in typed} == {"s"}
    formulas = {cell.value for cell in cells if cell.data_type == "f"}
    assert formulas
    assert all("QĐ" not in formula and "cmd" not in formula for formula in formulas)


def test_every_such_file_was_there(files):
    assert {address: r.status_code for address, r in files.items() if r.status_code != 200} == {}
