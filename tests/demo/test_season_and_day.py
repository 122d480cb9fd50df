"""The season and the day that a reader chose stay from page to page, and pages agree on figures."""

import csv
import re
from io import BytesIO, StringIO
from urllib.parse import parse_qsl, urlsplit
from zipfile import ZipFile

import pytest
from starlette.testclient import TestClient

from ledger.demo.persons import INSPECTOR, OFFICE_PERSONS
from ledger.demo.places import RUNNING_SEASON
from ledger.inspection.case_files import cases, pinning
from tests.demo.every_page import Crawl
from tests.demo.whole import demo_application, whole_demo
from tests.pages.conftest import HTML, Visit
from tests.pages.reading import Node, Read

pytestmark = pytest.mark.slow

SEASON = "/seasons/2024"
CLERK = next(
    p for p in OFFICE_PERSONS if any(hat.endswith(":STANDING_BODY") for hat in p.acting_as)
)
TIMELESS = re.compile(r"/(v1|tlog|docs)\b|.*/(file|verify\.py)$")


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as demo:
        yield demo


@pytest.fixture(scope="module")
def app(ledger):
    return demo_application(ledger)


@pytest.fixture(scope="module")
def visit(ledger, app) -> Visit:
    client = TestClient(app, headers=HTML)
    client.post("/", data={"person": INSPECTOR.id}, follow_redirects=False)
    return Visit(ledger, app, client)


@pytest.fixture(scope="module")
def self_score(ledger) -> int:
    """The position of a self-score of 2024, which cites its report only line by line."""
    history = ledger.journal.history("scorecard/2024/PM01")
    return next(event.position for event in history if "self-score" in event.topic)


@pytest.fixture(scope="module")
def case(ledger, self_score) -> str:
    case = cases.open_case(ledger, INSPECTOR.id, title="Kiểm tra", season="2024")
    pinned = pinning.PinTarget("EVENT", str(self_score), ledger.journal.head()[0])
    pinning.pin(ledger, case, INSPECTOR.id, pinned)
    return f"/cases/{case}"


def query_of(address: str) -> dict[str, str]:
    return dict(parse_qsl(urlsplit(address).query))


def says_that_it_leaves(link: Node) -> bool:
    """It leads back to today, or its own words name another day or event."""
    classes = {*link.attributes.get("class", "").split()}
    is_marked = "hôm nay" in link.attributes.get("title", "") or link.text == "Phiếu lúc ghim"
    return is_marked or bool(classes & {"today", "earlier", "day"})


def menu_season(page: Read) -> str:
    overview = next(a for a in page.root.all("a") if a.text == "Tổng quan")
    return urlsplit(overview.attributes["href"]).path


class CrawlAtTime(Crawl):
    """Reads one page of each route by the links that keep a point in time, and sends no form."""

    def __init__(self, app, time: dict[str, str]) -> None:
        super().__init__(app)
        self.time = time

    def _wanted(self, who: str, address: str) -> bool:
        path = urlsplit(address).path
        route, parts = self._route(path)
        is_other_season = parts.get("season", "2024") != "2024"
        is_absent = route == "/log"  # this ledger keeps no transparency log
        if is_other_season or is_absent or not self.time.items() <= query_of(address).items():
            return False
        self.counts[route,] += 1
        return self.counts[route,] == 1 and not re.search(r"\.\w{3,4}$|/papers/.|^/v1", path)

    def _send(self, client: TestClient, who: str, form: Node) -> None:
        pass


@pytest.mark.parametrize("name", ["valid_on", "as_of"])
@pytest.mark.resting
def test_every_link_keeps_the_season_and_the_day_or_says_that_it_leaves(app, case, name):
    time = {name: "2024-12-29"}
    crawl, asked = CrawlAtTime(app, time), f"{name}=2024-12-29"
    crawl.follow(INSPECTOR, [f"{SEASON}?{asked}", f"{case}?{asked}", f"/search?q=mau&{asked}"])
    crawl.follow(CLERK, [f"/desk/{CLERK.acting_as[0]}{SEASON}/work?{asked}"])
    routes = {seen.route for seen in crawl.seen}
    assert {"/events/{position}", "/documents/{code}", "/clauses/{id}", "/cases/{id}"} <= routes
    assert len(routes) > 30

    faults = []
    for _, where, page in crawl.seen:
        if not page.response.is_success:
            faults.append(f"{where}: status {page.response.status_code}")
            continue
        if menu_season(page) != SEASON:
            faults.append(f"{where}: the menu leads to {menu_season(page)}")
        if "ngày 29/12/2024" not in page.context.text or not page.context.all("a", class_="today"):
            faults.append(f"{where}: does not show the day and the way back")
        for link in page.root.all("a"):
            href = link.attributes["href"]
            is_page = href.startswith(("/", "?")) and not TIMELESS.match(href)
            if is_page and not (
                time.items() <= query_of(href).items() or says_that_it_leaves(link)
            ):
                faults.append(f"{where}: «{link.text}» drops the day: {href}")
        forms = [form for form in page.root.all("form") if form.attributes.get("method") != "post"]
        if not all(form.all("input", name=name) for form in forms):
            faults.append(f"{where}: a form drops the day")
    assert not faults, "\n".join(faults)


def test_without_a_day_the_menu_keeps_the_season_on_pages_outside_it(visit, case, self_score):
    links = visit.read(f"{SEASON}/units/PM01/scorecard").links
    starts = ("/events/", "/documents/", "/clauses/", "/regulations", "/cases")
    for address in [case, *(next(a for a in links if a.startswith(start)) for start in starts)]:
        assert menu_season(visit.read(address)) == SEASON, address
    search = visit.read(f"/events/{self_score}").root.one("form", class_="find")
    assert search.one("input", name="season").attributes["value"] == "2024"
    assert menu_season(visit.read("/search?q=mau&season=2024")) == SEASON
    assert menu_season(visit.read("/search?q=mau&season=1999")) == f"/seasons/{RUNNING_SEASON}"


def test_a_page_says_the_day_that_was_asked_for_and_not_that_of_the_last_event(visit):
    page = visit.read(f"{SEASON}?as_of=15/12/2024")
    assert page.context.one("summary").text == "đến ngày 15/12/2024"


def test_an_event_after_the_chosen_day_is_shown_as_of_today_and_says_so(visit, self_score):
    page = visit.read(f"/events/{self_score}?valid_on=2024-06-01")
    assert "theo sổ cái hiện nay" in page.context.text
    assert f"{SEASON}?valid_on=2024-06-01" in page.links


def test_a_link_to_the_desk_says_that_it_leaves_the_day(app, ledger):
    clerk = Visit(ledger, app, TestClient(app))
    clerk.sign_in(CLERK.id)
    menu = clerk.read(f"{SEASON}?valid_on=2024-12-15").root.one("ul", class_="places")
    assert menu.one("li", class_="mine").text == "Việc cần làm (hôm nay)"


@pytest.mark.parametrize(
    "file",
    [
        f"{SEASON}/clusters/CUM-06/results.xlsx", f"{SEASON}/clusters/CUM-06/standings.csv",
        f"{SEASON}/events.csv", f"{SEASON}/duties.xlsx", f"{SEASON}/reports/losses.svg",
        "/units/PA/years.xlsx", "/v1/seasons/2024/clusters/CUM-06/results.xlsx",
    ],
)  # fmt: skip
def test_a_download_has_the_chosen_day_in_its_name(visit, file):
    response = visit.client.get(f"{file}?valid_on=2024-12-15")
    assert "-den-2024-12-15." in response.headers["content-disposition"]


def test_the_address_of_a_unit_opens_its_page_on_the_same_day(visit):
    address = visit.read(f"{SEASON}/units/PA?valid_on=2024-12-15").response.url
    assert str(address).endswith(f"{SEASON}/units/PA/scorecard?valid_on=2024-12-15")


@pytest.mark.parametrize(
    ("season", "query"), [("2024", ""), ("2024", "?valid_on=2024-12-15"), (RUNNING_SEASON, "")]
)
def test_the_csv_of_standings_has_the_columns_and_the_order_of_the_page(visit, season, query):
    page = visit.read(f"/seasons/{season}/clusters/CUM-06/standings{query}")
    file = visit.client.get(next(link for link in page.links if ".csv" in link))
    headings, *rows = csv.reader(StringIO(file.content.decode("utf-8-sig")))
    table = page.main.one("table", class_="standings")
    assert headings == [cell.text for cell in table.one("thead").all("th")]
    for row, shown in zip(rows, table.one("tbody").all("tr"), strict=True):
        assert row[1] == shown.one("th").one("a").text
        assert all(text.replace(".", ",") in shown.text.replace(".", ",") for text in row)


def test_a_cluster_has_the_same_progress_on_its_page_and_on_the_seasons(visit):
    assert "4/5" in visit.read(SEASON).main.text
    standings = visit.read(f"{SEASON}/clusters/CUM-06/standings")
    assert "Đã thẩm định: 4 trong 5 đơn vị" in standings.main.text


def test_a_case_report_names_the_documents_that_a_self_score_cites_line_by_line(visit, case):
    report = ZipFile(BytesIO(visit.client.get(f"{case}/report.docx").content))
    text = report.read("word/document.xml").decode()
    assert "Báo cáo tự chấm của UBND phường Mẫu 01" in text
    assert "Không dẫn văn bản" not in text


def test_reports_of_two_years_with_one_title_are_two_documents(visit, ledger, self_score):
    def seasons_of_events(page: Read) -> set[str]:
        positions = re.findall(r"/events/(\d+)", " ".join(page.links))
        return {ledger.journal.at(int(position)).stream.split("/")[1] for position in positions}

    links = visit.read(f"/events/{self_score}").links
    page = visit.read(next(link for link in links if link.startswith("/documents/")))
    assert seasons_of_events(page) == {"2024"}
    namesake = next(link for link in page.links if f"season={RUNNING_SEASON}" in link)
    assert seasons_of_events(visit.read(namesake)) == {RUNNING_SEASON}
