"""A unit's results over the years: from its seasons, from papers, and from the office's table."""

import io
from datetime import date
from decimal import Decimal
from random import Random

import openpyxl
import pytest

from ledger.acts.correcting.void_cascade import find_void_cascade
from ledger.exports.workbooks.unit_years import years_workbook
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.awarding.unit_years import unit_years
from ledger.rulebook.regulation import regulation
from tests.acts.conftest import (
    CITY,
    HEAD,
    INSPECTOR,
    OWN,
    PAPER,
    STANDING,
    A,
    actor,
    second_council,
)
from tests.acts.test_awards import determine
from tests.desk.mistakes import mend, resent
from tests.desk.test_office_files import into_form, load, to, workbook
from tests.desk.test_recording import confirm
from tests.desk.test_taking_back import as_shown
from tests.season.clerk import Clerk

ACT, HAT, B = "results.record", "PNV:STANDING_BODY", "PX04"
TITLE = "Tập thể lao động xuất sắc"
DECISION = {"printed": "Quyết định số 5/QĐ-UBND", "date": "2024-01-15", "issuer": "UBND tỉnh Mẫu"}


def line(year="2023", kind="AWARD", name=TITLE, unit=A, **more):
    return {"unit": unit, "year": year, "kind": kind, "name": name, **more}


def record(office, *lines):
    return office.put(ACT, STANDING, lines=lines, document=DECISION)


def void(office, position):
    said = {"position": position, "reason": "nhầm", "along": "DEPENDENT"}
    return office.put("event.declare-error", STANDING, **said).events[0].position


def years(office, unit=A, **cut):
    return {row.year: row for row in unit_years(office.stand.ledger, unit, **cut).years}


def test_a_season_gives_points_place_rating_and_award_each_with_its_event(office):
    office.verified(A)
    office.rated(A)
    office.granted(A)
    row = years(office)["2024"]
    assert (row.points, row.rank, row.provisional) == (sum(map(Decimal, OWN.values())), 1, False)
    at = office.stand.journal.at
    assert at(row.position).stream == f"scorecard/2024/{A}"
    assert [(one.name, at(one.position).topic, one.from_paper) for one in row.results] == [
        ("Hoàn thành xuất sắc nhiệm vụ", "party-rating.recorded.v1", False),
        ("Cờ thi đua Thành phố", "award.decided.v1", False),
    ]
    said = {
        "level": "CITY_FLAG",
        "document": PAPER,
        "reason": "Khai sai",
        "ground": "VIOLATION_CONCLUDED",
    }
    cancelled = office.put("award.cancel", CITY, **said, **office.of(A)).position
    assert years(office)["2024"].results[-1].cancelled == cancelled
    assert years(office, as_of=cancelled - 1)["2024"].results[-1].cancelled is None


def test_an_award_whose_ground_has_moved_is_marked(office, at_desk):
    office.verified(A, I_1="337.50")
    office.rated(A)
    office.granted(A)
    moved = determine(office, "331.50", "337.50").events[0].position
    assert years(office, as_of=moved - 1)["2024"].results[-1].flagged is None
    page = at_desk(INSPECTOR.person).read(f"/units/{A}/years")
    assert to(page, "cần xem xét lại") == f"/events/{moved}"


def test_another_councils_standing_body_neither_records_nor_cancels_results(office):
    second_council(office)
    other, result = actor("r-2", "PNV2", "STANDING_BODY"), record(office, line()).position
    office.refused(NotAllowed, ACT, other, lines=[line("2022")], document=DECISION)
    office.refused(NotAllowed, "results.cancel", other, result=result, document=PAPER)


def test_the_workbook_does_not_deny_an_award_that_was_found_later(office):
    record(office, line(kind="NOTHING", name=None))
    record(office, line())
    book = openpyxl.load_workbook(io.BytesIO(years_workbook(unit_years(office.stand.ledger, A))))
    assert [row[1].startswith(TITLE) for row in book.active.values if row[0] == "2023"] == [True]


def test_taking_back_a_cancellation_names_the_grade_that_took_its_place(office):
    first = record(office, line(kind="GRADE", name="Tốt")).position
    cancelled = office.put("results.cancel", STANDING, result=first, document=PAPER).position
    second = record(office, line(kind="GRADE", name="Khá")).position
    assert [*find_void_cascade(office.stand.ledger, cancelled, "DEPENDENT").still_valid] == [second]


def test_a_year_without_news_is_unknown_and_differs_from_one_without_awards(office):
    before = record(office, line("2020"), line("2022", "NOTHING", None)).events[0].position - 1
    found = years(office, valid_on=date(2025, 6, 1))
    assert [(year, [one.kind for one in row.results]) for year, row in found.items()] == [
        ("2024", []), ("2023", []), ("2022", ["NOTHING"]), ("2021", []), ("2020", ["AWARD"]),
    ]  # fmt: skip
    assert found["2022"].results[0].document is None
    assert min(years(office, as_of=before)) == "2024"


def test_school_years_follow_each_other(office):
    record(office, line("Năm học 2019 – 2020"), line("2021-2022"))
    assert [*years(office)][-3:] == ["2021-2022", "2020-2021", "2019-2020"]


def test_all_faults_of_a_list_are_told_at_once(office):
    lines = [
        line("2021-2025"),
        line("2099"),
        line(document={"printed": "QĐ 1", "date": "2022-12-31"}),
        line(kind="GRADE", name="Tốt"),
        line(kind="GRADE", name="Khá"),
        line("2024", name="cờ thi đua thành phố"),
        line("2024", "PARTY_RATING", "Hoàn thành tốt nhiệm vụ"),
        line(document={"printed": "QĐ 1", "date": "2023-01-01"}),
        line(kind="NOTHING", name=None),
    ]
    refused = office.refused(Refused, ACT, STANDING, lines=lines, document=DECISION)
    assert [fault.path[1:] for fault in refused.errors] == [
        (0, "year"), (1, "year"), (1, "document"), (2, "document"), (4, "name"), (5, "year"),
        (6, "year"), (8, "kind"),
    ]  # fmt: skip
    office.refused(Refused, ACT, STANDING, lines=[line(unit="LA")], document=DECISION)
    office.refused(NotAllowed, ACT, HEAD, lines=[line()], document=DECISION)


def test_a_seasons_own_award_is_not_recorded_again_under_a_shorter_or_longer_name(office):
    award = regulation().award("CITY_MERIT").name
    for name in (award.partition(" của ")[0], f"{award} Mẫu"):
        with pytest.raises(Refused, match="phải ghi trong"):
            record(office, line("2024", name=name))
    record(office, line("2024", name="Bằng khen của Bộ trưởng"))


def test_a_result_is_recorded_once_and_has_a_code_only_if_the_regulation_knows_it(office):
    record(office, line())
    ministry = line("2024", name="Bằng khen của Bộ trưởng")
    receipt = record(office, line(name=TITLE.upper()), line(name="Giấy khen"), ministry)
    assert [e.facts.code for e in receipt.events] == ["LOCAL_MERIT", None]
    assert "dòng 1" in receipt.notices[0]
    assert (years(office)["2024"].season, len(years(office)["2024"].results)) == ("2024", 1)
    office.refused(Refused, ACT, STANDING, lines=[line()], document=DECISION)


def test_a_cancelled_result_stays_visible_and_a_mistaken_one_does_not(office):
    result = record(office, line()).position
    said = {"result": result, "document": PAPER}
    cancelled = office.put("results.cancel", STANDING, **said).position
    assert years(office)["2023"].results[0].cancelled == cancelled
    for wrong in (result, cancelled, 1):
        office.refused(Refused, "results.cancel", STANDING, result=wrong, document=PAPER)
    void(office, result)
    assert "2023" not in years(office)
    assert office.stand.journal.history(f"results/{A}")[-1].facts.position == cancelled


def test_a_mistake_is_restored_unless_the_same_result_was_recorded_again(office):
    declared = void(office, record(office, line()).position)
    record(office, line("2022"))
    declared = void(office, void(office, declared))
    record(office, line())
    with pytest.raises(Refused, match="đã ghi lại"):
        void(office, declared)


def test_the_form_of_a_mistaken_result_opens_as_it_was(office, at_desk):
    clerk = at_desk(STANDING.person)
    wrong = record(office, line()).events[0]
    form = mend(clerk, wrong.position)
    (year,) = [name for name, value in as_shown(form).items() if value == "2023"]
    confirm(clerk, resent(clerk, form, {year: "2022"}))
    (result,) = years(office)["2022"].results
    assert (result.name, result.document.issuer) == (TITLE, DECISION["issuer"])
    assert not years(office)["2023"].results


def test_the_clerk_of_the_walks_can_put_both_acts(office):
    clerk = Clerk(Random(1), office.stand.ledger, frozenset())  # noqa: S311 — no secret
    for act in (ACT, "results.cancel"):
        put = clerk.next(act=act)
        office.put(act, STANDING, **put.body)


def test_the_years_of_a_predecessor_stand_apart(office, at_desk):
    record(office, line())
    office.put(
        "unit.reorganise", STANDING, transfers=[{"predecessor": A, "successor": "MOI"}],
        new=[{"code": "MOI", "name": "Phường Mới"}], to_day="2024-12-31", end_memberships=True,
        document=PAPER,
    )  # fmt: skip
    answer = unit_years(office.stand.ledger, "MOI")
    (before,) = answer.predecessors
    assert not any(row.results for row in answer.years)
    assert (before.unit, [row.year for row in before.years]) == (A, ["2024", "2023"])
    assert "tiền thân: Phường PX01" in at_desk(INSPECTOR.person).read("/units/MOI/years").main.text


def test_the_page_is_linked_and_leads_to_events_and_to_its_workbook(office, at_desk):
    office.verified(A)
    office.granted(A)
    result = record(office, line("2022")).position
    clerk, here = at_desk(STANDING.person), f"/units/{A}/years"
    forms = [
        f"/desk/{HAT}/acts/{act}?season=2024&unit={A}"
        for act in ("award.find-standards", "award.nominate")
    ]
    for path in (f"/seasons/2024/units/{A}/scorecard", f"/bodies/{A}", *forms):
        assert to(clerk.read(path), "Thành tích các năm") == here
    page = clerk.read(here)
    assert to(page, TITLE) == f"/events/{result}"
    assert "Ghi theo văn bản, sổ không theo dõi việc chấm" in page.main.text
    assert "Sổ chưa có số liệu năm này" in page.main.text
    assert f"results.cancel?result={result}" in clerk.client.get(f"/events/{result}").text
    assert TITLE in clerk.read(f"/desk/{HAT}/acts/results.cancel").main.text
    assert as_shown(clerk.read(to(page, "điền phiếu")))["lines.0.unit"] == A
    book = openpyxl.load_workbook(io.BytesIO(clerk.client.get(to(page, "Tải Excel")).content))
    assert (
        "2022",
        f"{TITLE} (ghi theo văn bản, sổ không theo dõi việc chấm)",
        "Quyết định số 5/QĐ-UBND ngày 15/01/2024; UBND tỉnh Mẫu",
    ) in [*book.active.values]


def test_the_page_names_a_paper_without_its_digest(office, at_desk):
    record(office, line(document={"printed": "Quyết định số 8/QĐ", "sha256": "ab" * 32}))
    text = at_desk(STANDING.person).read(f"/units/{A}/years").main.text
    assert "Quyết định số 8/QĐ" in text
    assert "SHA-256" not in text


HEADINGS = ("Đơn vị", "Năm", "Danh hiệu", "Xếp loại tổ chức đảng", "Quyết định")
PRINTED = "Quyết định số 9/QĐ-UBND ngày 10/01/2023"


def test_earlier_years_are_recorded_from_one_table(office, at_desk):
    record(office, line("2021"))
    clerk = at_desk(STANDING.person)
    rows = [
        ("Tổng hợp khen thưởng năm 2022",),
        HEADINGS,
        (f"Phường {A}", 2021, TITLE, None, PRINTED),
        (f"Phường {A}", 2022, TITLE, "Hoàn thành tốt nhiệm vụ", PRINTED),
        ("Bà Kiều Thị Mẫu", 2022, "Giấy khen", None, PRINTED),
        ("Kiều Văn Mẫu", 2022, "Chiến sĩ thi đua cơ sở", None, PRINTED),
        (f"Phường {B}", "2021-2022", "Không", None, None),
    ]
    page = load(clerk, HAT, ACT, workbook(*rows))
    for says in ("3 kết quả của 2 đơn vị", "đã có ở dòng 3", "Bỏ qua dòng 5, 6"):
        assert says in page.main.text
    check, own_file = into_form(clerk, page), page.main.one("table", class_="file-grid").text
    assert "Kiều" not in page.main.text.replace(own_file, "") + check.main.text
    confirm(clerk, check)
    award, rating = years(office)["2022"].results
    assert (award.name, award.document.date, rating.code) == (TITLE, date(2023, 1, 10), "GOOD")
    assert years(office, B)["2021-2022"].results[0].kind == "NOTHING"
    assert "không phải ghi lại" in load(clerk, HAT, ACT, workbook(*rows)).main.text


@pytest.mark.resting
def test_a_title_that_persons_have_too_is_a_collectives_or_is_asked_about(at_desk):
    clerk, names = at_desk(STANDING.person), (f"Phường {A}", "Kiều Văn Mẫu")
    rows = [(name, 2022, "Lao động tiên tiến", None, PRINTED) for name in names]
    said = load(clerk, HAT, ACT, workbook(("Tên tập thể", *HEADINGS[1:]), *rows)).main.text
    assert ("1 kết quả của 1 đơn vị" in said, "Bỏ qua dòng 3:" in said) == (True, True)
    assert "là của ai?" not in said
    page = load(clerk, HAT, ACT, workbook(HEADINGS, *rows))
    question = page.main.one("input", value="tap-the").attributes["name"]
    for answer, says in (("tap-the", "Bỏ qua dòng 3:"), ("khong", "Bỏ qua dòng 2, 3:")):
        assert says in clerk.send(page.response.url.path, **{question: answer}).main.text


def test_a_failed_grade_is_a_result_and_no_blank(at_desk):
    rows = [
        ("Đơn vị", "Năm", "Xếp loại đơn vị", "Quyết định"),
        (f"Phường {A}", 2022, "Không đạt", PRINTED),
    ]
    page = load(at_desk(STANDING.person), HAT, ACT, workbook(*rows))
    assert "1 kết quả của 1 đơn vị" in page.main.text


def test_the_faults_of_a_table_are_told_with_their_cells(at_desk):
    rows = [
        HEADINGS,
        (f"Phường {A}", "2021-2025", TITLE, "Hoàn thành tốt nhiệm vụ", PRINTED),
        (f"Phường {A}", 2024, "Giấy khen", None, PRINTED),
        (f"Phường {A}", 2022, "Hoàn thành tốt nhiệm vụ", None, PRINTED),
        (f"Phường {A}", 2022, TITLE, None, "Quyết định số 1/QĐ ngày 10/01/2021"),
        ("Trường Lạ", 2022, TITLE, None, PRINTED),
    ]
    page = load(at_desk(STANDING.person), HAT, ACT, workbook(*rows))
    wrong = page.main.one("section", class_="faults").all("li")
    for cell, fault in zip(("B2", "C3", "C4", "E5", "A6"), wrong, strict=True):
        assert cell in fault.text
    assert "0 kết quả của 0 đơn vị" in page.main.text
    assert to(page, "Mở «") == "/seasons/2024"
