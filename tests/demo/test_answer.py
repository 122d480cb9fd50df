"""On the demo: why a ward has no flag, from the start page to the paper."""

import re
from datetime import date

import pytest
from starlette.testclient import TestClient

from ledger import public
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.exports.documents.printing import render_pdf
from ledger.exports.reporting.feed_requests import SERVED, FeedRequest, read_whole
from ledger.inspection.case_files import cases, pinning
from ledger.inspection.case_files.reading import case_file
from ledger.inspection.case_reports.report_paper import report_paper
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.empty_places import empty_places
from ledger.questions.reporting.feeds import whole_feed
from ledger.questions.reporting.results_feed import result_rows
from ledger.rulebook.regulation import regulation
from tests.demo.whole import demo_application, whole_demo
from tests.mistyping import correct
from tests.pages.axe import violations
from tests.pages.conftest import Visit

pytestmark = pytest.mark.slow

WHY = "không được Cờ thi đua Thành phố vì thiếu 1 điểm so với mốc 900"
WHY += " và kém suất cuối 18,50 điểm"


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture(scope="module")
def app(ledger):
    return demo_application(ledger)


@pytest.mark.browser
def test_a_search_and_two_clicks_give_the_answer_and_its_paper(open_page):
    page = open_page(person="p-thanh-tra", width=1280, scripts=True)
    page.fill("[name=q]", "phuong mau 01")
    page.keyboard.press("Enter")
    page.locator(".hits a:text-is('năm 2024')").first.click()
    page.wait_for_selector(".turns")
    assert " ".join(page.inner_text("h1").split()).endswith(WHY)
    assert "31/QĐ-HĐTĐKT" in page.inner_text(".decisive")
    page.click(".matters summary >> nth=0")
    for part in (".rivals", ".matters"):
        assert "Mẫu 02" in " ".join(page.inner_text(part).split())
    assert violations(page) == []
    with page.expect_download() as saved:
        page.click("text=bản Word")
    assert saved.value.suggested_filename.endswith(".docx")


@pytest.mark.parametrize("unit", ["PM01", "PM02", "PM10", "PA", "TH07"])
def test_the_statement_is_one_sheet(ledger, unit):
    drawing = DocumentBuilder(ledger, "2024", lambda _: OfficeSettings())
    pdf = render_pdf(
        drawing.paper(PaperRequest(PaperKind.RESULT_STATEMENT, unit)), drawing.recorded_at
    )
    assert len(re.findall(rb"/Type\s*/Page\b", pdf)) == 1


def test_a_unit_that_had_the_place_is_told_that_it_was_decided_otherwise(ledger):
    answer = public.unit_result(ledger, "2024", "PM09")
    assert (answer.otherwise, answer.by_rules, answer.taken_by) == (True, "CITY_FLAG", "PM02")


def test_places_that_nobody_asked_for_count_for_nobody(ledger):
    rows = {row["unit"]: row for row in result_rows(ledger, None, None, "2024", None)}
    assert {unit for unit in rows if "nhưng" in rows[unit]["says"]} == {
        "PM01",
        "PM02",
        "PM03",
        "PM09",
    }
    assert rows["PB-08"]["says"] == "được tặng Cờ thi đua Thành phố"
    assert (rows["PB-02"]["needed"], rows["PB-02"]["layer"]) == ("921.51", "COUNCIL")
    assert rows["PM02"]["says"].startswith("được tặng Cờ thi đua Thành phố, nhưng không đủ phiếu")
    assert [rows[unit]["stopped_at"] for unit in ("PM09", "PM01")] == ["NOMINATION", "PROPOSAL"]
    assert "vì cụm, khối chỉ suy tôn Bằng khen" in rows["PM07"]["says"]
    assert "ngang điểm ở suất cuối" in rows["PM01"]["says"]


def test_a_deferred_unit_is_not_told_no(ledger):
    answer = public.unit_result(ledger, "2024", "PB", valid_on=date(2025, 1, 15))
    assert answer.says.startswith("chưa được khen thưởng")


def test_a_unit_under_review_is_told_that_its_total_is_provisional(ledger):
    ended, begun = (public.unit_result(ledger, "2024", "TH11", as_of=at) for at in (None, 803))
    assert "tạm tính" not in ended.says
    assert "; điểm tạm tính, còn " in begun.says


def test_the_feeds_tell_broken_rules_changed_points_and_cited_papers(ledger):
    with whole_feed(ledger, "awards", season="2024") as fed:
        broken = {r["unit"]: r for r in fed.rows if r["breaks_rules"] and r["status"] == "GRANTED"}
    # PM01's nomination was passed over, so it uses no place.
    assert (len(broken), broken["PM02"]["faults"]) == (8, "AGAINST_RULES_NOW; BALLOT_UNMET")
    with whole_feed(ledger, "facts", season="2024") as fed:
        facts = [row for row in fed.rows if not row["deleted"]]
    assert [r["event"] for r in facts if r["unit"] == "TH11" and r["changed_points"]] == [803]
    assert all(row["cites_document"] for row in facts if row["document_number"])
    assert not all(row["cites_document"] for row in facts)


@pytest.mark.parametrize("feed", SERVED)
def test_a_feed_has_only_the_codes_that_it_declares(ledger, feed):
    with read_whole(ledger, FeedRequest(feed)) as fed:
        rows = [*fed.rows]
    assert rows or feed == "complaints"  # the demo has none
    for column in (column for column in SERVED[feed].column_definitions if column.codes):
        held = {row[column.name] for row in rows} - {None}
        codes = {code for cell in held for code in cell.split("; ")} if column.several else held
        assert codes <= column.codes.keys(), column.name


def test_the_feed_of_quotas_has_the_numbers_of_the_award_register(ledger):
    def numbers(**asked):
        with read_whole(ledger, FeedRequest("quotas", season="2024", **asked)) as fed:
            return [(r["cluster"], r["level"], r["quota"], r["granted"]) for r in fed.rows]

    for asked in {"valid_on": date(2024, 12, 20)}, {}:
        register = award_register(ledger, "2024", **asked).structure
        assert numbers(**asked) == [(q.cluster, q.level, q.quota, q.granted) for q in register]
    guided = next(q.cluster for q in register if q.quota and q.granted)
    assert {cluster for cluster, *_ in numbers(cluster=guided)} == {guided}
    assert numbers(valid_on=date(2023, 1, 1)) == []


def test_a_tie_for_a_higher_award_does_not_raise_the_points_needed(ledger):
    [points] = public.unit_result(ledger, "2024", "PC").obstacles
    assert points.needed == points.threshold == 900


def test_a_report_begins_with_the_answer_and_lists_only_what_changed_the_total(ledger):
    case = cases.open_case(ledger, "p-thanh-tra", title="Đơn của phường", season="2024")
    pinning.pin(
        ledger, case, "p-thanh-tra", pinning.PinTarget("FIGURE", "PM01", ledger.journal.head()[0])
    )
    file = case_file(ledger, case, "p-thanh-tra")
    assert len(file.matters[0].events) == 2
    assert WHY in report_paper(ledger, file, "TTQ").parts[1].text


@pytest.mark.resting
def test_the_place_of_a_barred_nominee_is_offered_under_the_annual_guidance(postgres, template):
    with whole_demo(postgres, template) as ledger:
        assert empty_places(ledger.reckoning(), "2024", "KHOI-05", regulation()) == {}
        prosecution = ledger.journal.history("conduct/2024/PD")[0]
        correct(ledger, prosecution.position, unit="CS12")
        empty = empty_places(ledger.reckoning(), "2024", "KHOI-05", regulation())
        assert empty == {"CITY_FLAG": ["CS05", "CS03"]}


def test_pages_tell_an_excess_and_an_open_tie_and_say_nothing_twice(ledger, app):
    visit = Visit(ledger, app, TestClient(app))
    visit.sign_in("p-hoi-dong")
    assert "có 3 suất, đã tặng 5" in visit.read("/seasons/2024/clusters/CUM-01/standings").main.text
    assert public.unit_result(ledger, "2024", "PM12").says.endswith(
        "(PM01, PM02 ngang nhau ở suất đó)"
    )
    heard = visit.read("/seasons/2024/disputes/YK-01/hearing").main.text
    assert "30/QĐ-HĐTĐKT ngày 23/12/2024 sự kiện số" in heard
    assert "UBND quận Mẫu: phê bình: đã áp dụng" in heard
