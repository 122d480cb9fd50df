"""The page «Báo cáo» and its files, for a season of 100 points after one of 1,000."""

from datetime import date
from io import BytesIO
from xml.etree import ElementTree as ET

import pytest
from openpyxl import load_workbook
from starlette.testclient import TestClient

from ledger.accounts.passes.secret import issue
from tests.acts.conftest import ADMIN, COUNCIL, HEAD, UNITS, lines, member
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.regulations.test_small_office_pages import PRIZES
from tests.regulations.test_small_seasons import C1, HUNDRED, send
from tests.regulations.ward import SEASON, under

A, B, C = UNITS[:3]
PAGE = f"/seasons/{SEASON}/reports"
NO_AWARDS = PRIZES.partition("awards = [")[0].replace(', about = ["award"]', "")


@pytest.mark.parametrize("text", [PRIZES, NO_AWARDS], ids=["by place", "no awards"])
@pytest.mark.resting
def test_the_page_and_its_files_say_the_same_from_the_first_day_on(office, stand, at_desk, text):  # noqa: F811
    office.put("scorecard.submit", member(A), lines=lines(), **office.of(A))
    ward, council = under(stand, text, HUNDRED), at_desk(COUNCIL.person)
    get = council.client.get
    empty = council.read(PAGE).main
    assert empty.one("h1").text == "Chưa đơn vị nào có đủ điểm để báo cáo"
    assert ("Khen thưởng" in [h.text for h in empty.all("h2")]) == (text is PRIZES)
    assert ET.fromstring(get(f"{PAGE}/years.svg").text).tag.endswith("svg")  # noqa: S314 — our own

    for unit, points in ((A, "17.50"), (B, "60"), (C, "50")):
        send(ward, unit, points, "40")
    claim = {"kind": "SCORE", "unit": A, "criterion": "1", "claimed": "60", "reason": "Đã có"}
    ward.put("dispute.raise", member(A), code="YK1", **claim, **C1)
    ward.put("dispute.settle", HEAD, season=SEASON, dispute="YK1", outcome="Giữ nguyên")

    page = council.read(PAGE)
    assert page.main.one("h1").text == "1 đơn vị giảm điểm so với năm 2024"
    assert page.main.one("p", class_="lead").text == (
        "2 đơn vị không có điểm năm 2024 để so sánh. Không tính 4 đơn vị chưa có đủ điểm. "
        "Điểm năm 2024 quy về thang 100. Điểm của 3 đơn vị chưa ghi nhận thẩm định."
    )
    assert "Cụm, khối tự thống nhất" in page.main.text
    for link in {link for link in page.links if "report" in link or "/losses" in link}:
        assert get(link).status_code == 200, link
    assert "−17,50" in "".join(ET.fromstring(get(f"{PAGE}/losses.svg").text).itertext())  # noqa: S314
    explained = council.read(next(link for link in page.links if "/losses?" in link)).main
    assert explained.one("h1").text == "2 trong 3 đơn vị mất điểm ở tiêu chí 1"
    loss = next(link for link in page.links if "/losses?" in link)
    past = council.read(f"{loss}&valid_on=2026-01-01").main
    assert past.one("a", class_="today").attributes["href"] == loss
    kept = past.one("form", class_="ask").all("input", type="hidden")
    assert [field.attributes["name"] for field in kept] == ["cluster", "group", "criterion"]

    data = f"/v1{PAGE}/losses"
    first = get(data).json()["rows"][0]
    assert (first["criterion_name"], first["lost"], first["average_lost"]) == (
        "Tiêu chí 1", "52.50", "17.50",
    )  # fmt: skip
    assert ",60.00,100.00,3,2,52.50,17.50\r\n" in get(f"{data}?format=csv").text
    assert ";60,00;100,00;3;2;52,50;17,50\r\n" in get(f"{data}?decimal=comma").text
    address = f"http://testserver{data}?format=xlsx"
    assert address in [code.text for code in page.main.all("code")]
    key = issue(stand.ledger, "Excel", by=ADMIN).secret
    as_excel = TestClient(council.client.app).get(address, auth=("excel", key))
    headings, row, _ = load_workbook(BytesIO(as_excel.content)).active.values
    assert (headings[-1], row[-1]) == ("Trung bình mỗi đơn vị mất", 17.5)

    then = council.read(f"{PAGE}?valid_on={date(2026, 1, 1)}").main
    assert then.one("h1").text == empty.one("h1").text
    assert all(code.text.endswith("valid_on=2026-01-01") for code in then.all("code"))
    assert "không nhận tham số cluster" in get(f"{data}?cluster=C1").json()["detail"]
    assert get("/v1/seasons/1999/reports/years").status_code == 404
    assert get(f"{data}?format=xlsx&decimal=comma").status_code == 422
