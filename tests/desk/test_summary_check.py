"""Whoever is signed in has a summary checked on a page, and nothing is recorded."""

import io

import openpyxl

from ledger.exports.workbooks.results import cluster_results, season_results
from ledger.importing.summary_check.checking import check_files
from tests.acts.conftest import STANDING, member
from tests.importing.summary_check.summaries import S02

FILE = {"file": (S02.name, S02.read_bytes())}


def answered(browser, page, **typed):
    return browser.send(page.response.url.path, _do="read", **typed)


def test_a_units_official_sees_each_fault_at_its_cell_and_types_the_rules(at_desk):
    official = at_desk(member("PX01").person)
    head, asking = official.recorded, official.read("/summary-check")
    page = official.send(asking.response.url.path, files=FILE)
    assert page.main.one("h1").text == "Có 3 ô sai"
    wrong = [cell.attributes["id"][-3:] for cell in page.main.all("td", class_="bad")]
    assert wrong == ["J14", "H22", "I22"]
    assert len(page.main.one("figure").all("title")) == 15
    assert page.main.one("input", name="name-0").attributes["value"] == "Giấy khen"

    typed = {"name-0": "Giấy khen", "threshold-0": "chín mươi", "places-0": "2"}
    assert "«chín mươi» không phải là số" in answered(official, page, **typed).main.text
    page = answered(official, page, **typed | {"threshold-0": "90"})
    assert "85,00 chưa đạt 90,00 điểm của Giấy khen" in page.main.text
    assert "Trường THCS An Hòa: Giấy khen." in page.main.text
    (link,) = (a for a in page.main.all("a") if a.text.startswith("Tải bảng có ghi chú"))
    copy = openpyxl.load_workbook(io.BytesIO(official.client.get(link.attributes["href"]).content))
    assert "chưa đạt 90,00" in copy.active["J14"].comment.text

    total = page.main.all("td", class_="bad")[1].attributes["id"]
    assert answered(official, page, **{total: "95"}).main.one("h1").text == "Có 1 ô sai"
    assert official.recorded == head
    at_desk(STANDING.person).read(
        page.response.url.path.replace("PX01:MEMBER", "PNV:STANDING_BODY"), 404
    )


def test_two_versions_under_one_name_are_compared_and_a_column_can_be_named(at_desk):
    clerk = at_desk(STANDING.person)
    path = clerk.read("/summary-check").response.url.path
    table = "Đơn vị;Tổng điểm;Thứ tự chung cuộc\nXã Một;{};1\nXã Hai;90;2"
    files = {"file": ("a.csv", table.format(85)), "earlier": ("a.csv", table.format(95))}
    page = clerk.send(path, files=files)
    assert page.main.one("h1").text == "Không thấy ô nào sai; 1 ô khác bản trước"
    assert "Xã Hai: so với bản trước, từ thứ 2 lên thứ 1" in page.main.text
    assert "cột C «Thứ tự chung cuộc»: không thấy liên hệ" in page.main.text
    column = page.main.all("select", **{"aria-label": "Cột C là"})[-1].attributes["name"]
    assert (
        answered(clerk, page, **{column: "Xếp hạng"}).main.one("h1").text.startswith("Có 2 ô sai")
    )

    assert (
        clerk.send(path, files={"file": ("", b"")}, **{"o.sample": "1"}).main.one("h1").text
        == "Có 3 ô sai"
    )
    assert "là tệp PDF" in clerk.send(path, 422, files={"file": ("a.pdf", b"%PDF-")}).main.text
    other = clerk.send(path, files={"file": ("a.csv", "Họ và tên;Tuổi\nA;3")})
    assert "không thấy bảng tổng hợp" in other.main.text
    assert "Điểm tối đa" in other.main.one("select", **{"aria-label": "Cột B là"}).text


def test_a_doubtful_sum_is_asked_and_columns_with_unknown_headings_get_any_meaning(at_desk):
    clerk = at_desk(STANDING.person)
    table = "Nơi;Trần;Việc;Kết quả\nXã Một;60;5;57\nXã Hai;50;9;52\nXã Ba;70;4;41"
    page = clerk.send(
        clerk.read("/summary-check").response.url.path, files={"file": ("a.csv", table)}
    )
    assert page.main.one("h1").text == "Chưa kết luận được; 1 điều cần hỏi"
    assert "Có phải D = B + C không?" in page.main.text
    key = page.main.one("select", **{"aria-label": "Cột B là"}).attributes["name"][:-1]
    page = answered(clerk, page, **{f"{key}B": "Điểm tối đa", f"{key}D": "Tổng điểm"})
    assert "ghi 52, quá mức tối đa 50" in page.main.text


def test_the_ledgers_own_results_pass(office):
    office.verified("PX01")
    office.verified("PX02")
    ledger = office.stand.ledger
    for results in (season_results(ledger, "2024"), cluster_results(ledger, "2024", "C1")):
        (checked,) = check_files([("ket-qua.xlsx", results.workbook())])
        assert (checked.faults, len(checked.places)) == ([], 2)
