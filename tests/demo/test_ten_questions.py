"""An inspector's ten questions on the demo, each answered by clicks from the start page."""

import re
import sys
from inspect import isfunction
from io import BytesIO

import openpyxl
import pytest
from starlette.testclient import TestClient

from api.pages.rendering import ENVIRONMENT
from ledger.exports.workbooks.results import cluster_results, season_results
from ledger.inspection.signals import catalogue
from ledger.inspection.signals.query import signals
from ledger.inspection.signals.view import SignalKind
from ledger.questions.inspecting.event_list import EventListFilter, whole_event_list
from ledger.questions.inspecting.overrides import changes_in
from ledger.questions.organising.directory import directory
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_season
from tests.demo.whole import demo_application, whole_demo
from tests.importing.summary_check.summaries import passed
from tests.pages.conftest import Visit
from tests.pages.test_event_list import listed, pages_from

pytestmark = pytest.mark.slow

MOST_CLICKS = 3
RUNNING = "/seasons/NAM-NAY"


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture(scope="module")
def app(ledger):
    return demo_application(ledger)


@pytest.fixture(scope="module")
def inspector(ledger, app):
    visit = Visit(ledger, app, TestClient(app))
    visit.sign_in("p-giam-sat")
    return visit


def clicked(visit, *words):
    """Return the page after clicks on links that begin with these words; none may be folded."""
    assert len(words) <= MOST_CLICKS
    page = visit.read("/")
    for begins in words:
        folds = [fold for fold in page.main.all("details") if "open" not in fold.attributes]
        folded = {id(link) for fold in folds for link in fold.all("a")}
        link = next(
            a for a in page.main.all("a") if a.text.startswith(begins) and id(a) not in folded
        )
        page = visit.read(link.attributes["href"])
    return page


def heading(page) -> str:
    return page.main.one("h1").text


def rows(page) -> list[str]:
    return [row.text for row in page.main.one("tbody").all("tr")]


def said(page) -> list[str]:
    return [row.text for row in page.main.all(class_="to-see")]


def test_the_start_page_leads_with_the_signals_and_asks_ten_questions(inspector):
    start = inspector.read("/")
    assert "việc cần xem" in heading(clicked(inspector, "Mọi việc cần xem"))
    assert heading(start) == heading(clicked(inspector, "Mọi việc cần xem"))
    assert len(start.main.all(class_="ready")[0].all("a")) == 10


def test_the_questions_ask_for_kinds_of_signals_that_exist():
    finders = filter(isfunction, vars(catalogue).values())
    modules = [vars(sys.modules[finder.__module__]).values() for finder in finders]
    known = {kind.code for module in modules for kind in module if isinstance(kind, SignalKind)}
    questions = ENVIRONMENT.get_template("questions.html").module.OF_SEASON
    asked = {code for one in questions for code in one["asked"].get("kind", "").split(",") if code}
    assert asked
    assert asked <= known


def test_1_the_head_s_own_unit_was_treated_better(inspector):
    (signal,) = said(clicked(inspector, "Đơn vị rà soát có được lợi"))
    assert "Phòng Mẫu 12 (khối trưởng) được cộng 13,00 điểm" in signal
    assert "Có thể có lý do chính đáng" in signal
    grid = clicked(inspector, "Đơn vị rà soát có được lợi", "So đơn vị rà soát", "Phòng, ban")
    own = [cell.text for cell in grid.main.all("td", class_="leads") if cell.text]
    assert {"+8", "+6"} <= set(own)


def test_2_who_gained_and_by_which_paper(inspector):
    page = clicked(inspector, "Ai được, ai mất").main.text
    for words in "Phòng Mẫu 04", "Phòng Mẫu 12", "Nếu không có":
        assert words in page


def test_3_one_reprimand_cost_four_units_three_prices(inspector):
    page = clicked(inspector, "Phê bình có bị trừ")
    assert heading(page).startswith("2 trong 4 lần")
    costs = [re.search(r"Mẫu (\d+) .*(chưa trừ|trừ \d+) điểm", row).groups() for row in rows(page)]
    assert costs == [("07", "trừ 10"), ("11", "chưa trừ"), ("02", "trừ 5"), ("05", "trừ 5")]


def test_4_what_was_recorded_long_after_its_day_comes_first(inspector, ledger):
    events = whole_event_list(ledger, "NAM-NAY", EventListFilter()).events
    late = {event.position: event.days_late for event in events}
    days = [late[position] for position in listed(clicked(inspector, "Việc nào vào sổ muộn"))]
    assert days == sorted(filter(None, late.values()), reverse=True)[: len(days)]
    assert days[0] >= 3


def test_4_setting_up_the_ledger_is_not_late_on_pages_and_the_route_keeps_it(inspector):
    assert heading(inspector.read("/seasons/2024/events?late=1")) == "4 việc đã ghi"
    for asked, total in (("", 164), ("&without_setup=true", 4)):
        answer = inspector.client.get(f"/v1/seasons/2024/events?late=true{asked}")
        assert answer.json()["total"] == total


def test_5_two_units_used_one_file_and_its_document_names_both(inspector):
    page = clicked(inspector, "Có hai đơn vị dùng chung")
    (signal,) = said(page)
    assert "Phòng Mẫu 06" in signal
    assert "Phòng Mẫu 08" in signal
    event = inspector.read(page.main.one(class_="opens").all("a")[0].attributes["href"])
    papers = [inspector.read(link) for link in {*event.links} if link.startswith("/documents/")]
    citing = [card.text for paper in papers for card in paper.main.all(class_="citing")]
    assert any("Phòng Mẫu 08 dẫn dưới tên khác" in text for text in citing)


def test_6_changes_without_reason_or_paper(inspector, ledger):
    changes = whole_event_list(ledger, "NAM-NAY", EventListFilter(change="ANY")).events
    bare = [e.position for e in changes if not (e.reason or e.erased or e.documents)]
    assert 0 < len(bare) < len(changes)
    assert listed(clicked(inspector, "Lần đổi điểm nào")) == bare
    asked = f"/v1{RUNNING}/events?unexplained=true"
    assert [e["position"] for e in inspector.client.get(asked).json()["events"]] == bare
    assert inspector.client.get(f"{asked}&as_of={bare[-1] - 1}").json()["total"] == 0


def test_7_no_cluster_is_lenient_and_all_stand_side_by_side(inspector):
    page = clicked(inspector, "Cụm, khối nào chấm nhẹ")
    assert heading(page).startswith("Chưa thấy cụm, khối nào")
    shares = re.findall(r"(\d+) trong (\d+) đã", " ".join(rows(page)))
    assert len(shares) >= 3
    assert shares == sorted(shares, key=lambda share: int(share[0]) / int(share[1]))


def test_8_none_is_an_answer_and_the_earlier_season_has_some(inspector):
    question = "Điểm nào trái"
    page = clicked(inspector, question)
    assert heading(page) == "Không có việc cần xem"
    assert page.main.one(class_="lead").text.startswith(question)
    earlier = clicked(inspector, question, "Hỏi cho năm 2024")
    assert any("UBND phường Mẫu E" in signal for signal in said(earlier))


def test_9_the_awards_against_the_rules_are_those_of_the_register(inspector):
    assert heading(clicked(inspector, "Khen thưởng nào trái")).startswith("0 trên")
    earlier = clicked(inspector, "Khen thưởng nào trái", "Hỏi cho năm 2024")
    faults, _tasks = inspector.read("/seasons/2024/awards").main.all("ol", class_="worst")
    listed = faults.all("a")
    table = earlier.main.one("table", class_="register").one("tbody")
    found = {row.attributes["id"]: row.text for row in table.all("tr")}
    assert [*found] == [link.attributes["href"].partition("#")[2] for link in listed]
    assert len(found) == 8
    assert "PD-CITY_FLAG" not in found  # only nominated, and rightly dropped
    assert "chưa đủ điều kiện, nay đã đủ" in found["PB-CITY_FLAG"]


def test_10_notes_and_reports_are_in_the_inspector_s_cases_and_nobody_else_is_led_there(
    inspector, ledger, app
):
    assert "hồ sơ kiểm tra" in heading(clicked(inspector, "Ghi chú, báo cáo"))
    assert inspector.read(f"{RUNNING}/signals").main.all("form", class_="pin")
    head = Visit(ledger, app, TestClient(app))
    head.sign_in("p-pc")
    page = head.read(f"{RUNNING}/signals")
    assert said(page)
    assert "/cases" not in page.response.text


@pytest.mark.parametrize("season", ["2024", "NAM-NAY"])
def test_the_list_tells_all_that_the_checks_say_once_and_each_row_has_a_pin(
    inspector, ledger, season
):
    pages, read = pages_from(inspector, f"/seasons/{season}/matters?part=all"), ledger.reckoning()
    matters = [row for page in pages for row in page.main.all(class_="to-see")]
    for source, answers in {
        "signal": signals(ledger, season).signals,
        "finding": [
            f for f in findings_of_season(ledger, season).findings if not f.is_unrecorded_step
        ],
        "override": changes_in(read, season),
    }.items():
        assert sum(len(row.all(class_=source)) for row in matters) == len(answers), source
    pins = {row.all("input", name="subject")[0].attributes["value"] for row in matters}
    assert len(pins) == len(matters)


@pytest.mark.resting
def test_a_missing_duty_is_pinned_and_reported_though_it_has_no_event(inspector):
    late = inspector.read("/seasons/2024/matters?part=late").main.all(class_="to-see")
    row = next(row for row in late if not row.all(class_="opens"))
    form = {one.attributes["name"]: one.attributes["value"] for one in row.all("input")}
    case = inspector.client.post("/cases/pins", data=form, headers={"Origin": "http://testserver"})
    assert "Quá hạn" in case.text
    assert "không còn cho thấy" not in case.text
    for leaf in ("report", "report.docx"):
        assert inspector.client.get(f"{case.url.path}/{leaf}").status_code == 200


@pytest.mark.resting
def test_the_workbook_holds_every_signal_in_its_rank(inspector, ledger):
    found = signals(ledger, "2024").signals
    book = openpyxl.load_workbook(
        BytesIO(inspector.client.get("/seasons/2024/results.xlsx").content)
    )
    head, *table = book["Dấu hiệu"].iter_rows(min_row=4, values_only=True)
    assert [row[head.index("Nội dung")] for row in table] == [signal.says for signal in found]


@pytest.mark.parametrize("leaf", ["signals", "changes", "outcomes", "reprimands"])
def test_each_page_answers_for_a_day_before_any_score_and_refuses_an_unknown_cluster(
    inspector, leaf
):
    early = inspector.read(f"/seasons/2024/{leaf}?valid_on=2024-02-01&cluster=CUM-06")
    assert heading(early).startswith(("Không", "Chưa"))
    inspector.read(f"/seasons/2024/{leaf}?cluster=CUM-99", 404)


def test_a_signal_that_changes_nothing_is_folded_unless_it_is_strong(inspector):
    listed, folded = (
        " ".join(said(inspector.read(f"{RUNNING}/signals?{q}"))) for q in ("row=1", "part=minor")
    )
    for words, is_strong in (("2 lần trừ điểm", True), ("IV.6 của UBND phường Mẫu 05", False)):
        assert (words in listed, words in folded) == (is_strong, not is_strong)


def test_the_flag_after_a_failed_ballot_is_the_first_row_with_all_its_checks(inspector):
    first, *others = inspector.read("/seasons/2024/matters").main.all(class_="to-see")
    assert "dù thiếu phiếu" in first.all("p")[0].text
    # The later change of its points has a scenario, and so a row, of its own.
    [moved] = (other for other in others if "Mẫu 02" in other.all("p")[0].text)
    assert "Nếu điểm không đổi sau khi tặng" in moved.text
    assert "Đã tặng, cần xem xét lại" in moved.text
    row = first.text
    for words in ("Mẫu 02", "3/5 phiếu đồng ý, cần 4"):
        assert words in row


@pytest.mark.resting
def test_the_results_of_each_season_and_cluster_pass_the_check_of_summaries(ledger):
    notes = set()
    for season in directory(ledger).seasons:
        scored = 0
        for cluster in (one.cluster for one in season.clusters):
            rows = standings(ledger, season.season, cluster).rows
            totals = passed(cluster_results(ledger, season.season, cluster)).totals
            assert [*totals.values()] == [row.figure for row in rows if row.figure is not None]
            scored += len(totals)
        checked = passed(season_results(ledger, season.season))
        assert len(checked.totals) == scored > 0
        notes |= {*checked.summary.reasons.values()}
    assert any(note.startswith("Rời cụm") for note in notes)
