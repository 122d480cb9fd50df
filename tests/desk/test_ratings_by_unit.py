"""Party ratings as one table of unit and level; templates; and forms that lack something."""

import io
from dataclasses import replace

import openpyxl
import pytest

from api.desk.forms.places import unfillable
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormField, FormRow
from ledger.importing.documents import FILE_KINDS, read_sheets
from ledger.importing.season_files.files import LAYOUTS
from ledger.kernel.refusals import Refused
from ledger.tables import Answers, open_sheets, read_table
from tests.acts.conftest import HEAD, PAPER, PARTY, STANDING, member
from tests.desk.mistakes import mend, resent, step
from tests.desk.test_office_files import into_form, load, score, to, workbook
from tests.desk.test_recording import HTML, Read, confirm

ACT, HAT = "party-rating.record-units", "BTC:PARTY_ORG_COMMITTEE"
GIVEN = {
    "season": "2024", "status": "OFFICIAL", "rated_by": "Quận ủy", "as_of": "2024-11-30",
    "document": PAPER,
}  # fmt: skip


def uncovered(office, unit):
    office.put(
        "party-organisation.end-coverage", PARTY, organisation=f"DB-{unit}", unit=unit,
        to_day="2024-06-30", reason="Giải thể", document=PAPER,
    )  # fmt: skip


def levels(**of_units):
    return [{"unit": unit, "level": level} for unit, level in of_units.items()]


def test_a_unit_without_a_party_organisation_gets_one_with_its_rating(office):
    office.submitted("PX01")
    uncovered(office, "PX01")
    ratings = levels(PX01="EXCELLENT", PX02="GOOD")
    wrong = office.refused(Refused, ACT, PARTY, ratings=[*ratings, *levels(LA="GOOD")], **GIVEN)
    assert [fault.path for fault in wrong.errors] == [("ratings", 2, "unit")]
    made, covered, *rated = office.put(ACT, PARTY, ratings=ratings, **GIVEN).events
    assert (made.facts.name, made.facts.managed_by) == ("Tổ chức đảng Phường PX01", "BTC")
    assert covered.facts.unit == "PX01"
    assert [(e.stream, e.facts.covers, e.facts.level) for e in rated] == [
        (f"party-rating/2024/{made.stream.partition('/')[2]}", ("PX01",), "EXCELLENT"),
        ("party-rating/2024/DB-PX02", ("PX02",), "GOOD"),
    ]
    assert office.eligibility("PX01", "CITY_FLAG") == ("ELIGIBLE", "CITY_FLAG")


def test_a_list_that_founded_organisations_is_mended_as_a_whole(office, at_desk):
    uncovered(office, "PX01")
    ratings, clerk = levels(PX01="EXCELLENT", PX02="GOOD"), at_desk(STANDING.person)
    made, _, *rated = office.put(ACT, STANDING, ratings=ratings, on_behalf_of="BTC", **GIVEN).events
    for rater in ("Đảng ủy xã", "Đảng ủy phường"):
        confirm(clerk, resent(clerk, mend(clerk, made.position, "whole=1"), {"rated_by": rater}))
        assert {step(office, r.stream, "recorded").facts.rated_by for r in rated} == {rater}


def test_units_of_one_organisation_have_one_level(office):
    uncovered(office, "PX02")
    office.put(
        "party-organisation.cover",
        PARTY,
        organisation="DB-PX01",
        unit="PX02",
        from_day="2024-07-01",
    )
    two = levels(PX01="GOOD", PX02="EXCELLENT")
    (fault,) = office.refused(Refused, ACT, PARTY, ratings=two, **GIVEN).errors
    assert fault.path == ("ratings", 1, "level")
    (rated,) = office.put(ACT, PARTY, ratings=levels(PX01="GOOD", PX02="GOOD"), **GIVEN).events
    assert rated.facts.covers == ("PX01", "PX02")


def test_a_list_of_units_and_levels_is_recorded_from_its_page(office, at_desk):
    uncovered(office, "PX02")
    office.rated("PX04")
    party = at_desk(PARTY.person)
    rows = [("Đơn vị", "Xếp loại"), ("Chi bộ phường PX02", "HTTNV"), ("Phường PX04", "HTNV")]
    page = load(party, HAT, ACT, workbook(*rows), season="2024")
    assert "organisation=DB-PX04" in to(page, "Phường PX04")
    form = into_form(party, page).main
    assert "Phường PX02" in [legend.text for legend in form.all("legend")]
    typed = {
        i.attributes["name"]: i.attributes.get("value", "")
        for i in form.all("input", type="hidden")
    }
    for select in form.all("select"):
        chosen = [o.attributes["value"] for o in select.all("option") if "selected" in o.attributes]
        typed[select.attributes["name"]] = "".join(chosen)
    typed |= {
        "status": "OFFICIAL", "rated_by": "Quận ủy", "as_of": "30/11/2024", "_do": "check",
        "document.printed": "Quyết định số 7/QĐ-QU ngày 30/11/2024",
    }  # fmt: skip
    confirm(party, Read(party.client.post(f"/desk/{HAT}/acts/{ACT}", data=typed, headers=HTML)))
    last = party.ledger.journal.at(party.recorded).facts
    assert (last.covers, last.level) == (("PX02",), "GOOD")


def test_a_list_may_name_the_party_organisation_of_several_units(office, at_desk):
    since = {"from_day": "2024-07-01"}
    office.put(
        "party-organisation.register", PARTY, code="CB", name="Chi bộ Cơ quan", managed_by="QU",
        **since,
    )  # fmt: skip
    for unit in ("PX02", "PX03"):
        uncovered(office, unit)
        office.put("party-organisation.cover", PARTY, organisation="CB", unit=unit, **since)
    party = at_desk(PARTY.person)
    rows = [("STT", "Tên chi bộ", "Mức xếp loại"), (1, "Chi bộ Cơ quan", "Hoàn thành tốt")]
    form = into_form(party, load(party, HAT, ACT, workbook(*rows), season="2024")).main
    chosen = {
        select.attributes["name"]: option.attributes["value"]
        for select in form.all("select")
        for option in select.all("option")
        if "selected" in option.attributes and select.attributes["name"].endswith(".level")
    }
    assert chosen == {"ratings.1.level": "GOOD", "ratings.2.level": "GOOD"}


def test_the_duty_on_the_board_opens_the_table_of_units(at_desk):
    board = at_desk(PARTY.person).read(f"/desk/{HAT}/seasons/2024/work").main
    links = board.one("section", class_="tasks").all("a")
    opened = {a.attributes["href"] for a in links if "/acts/party-" in a.attributes["href"]}
    assert opened == {f"/desk/{HAT}/acts/{ACT}?season=2024"}


def test_what_a_table_of_criteria_lacks_is_asked_with_a_default(at_desk):
    head = at_desk(HEAD.person)
    rows = [
        ("STT", "Nội dung", "Điểm chuẩn", "Người chấm"),
        (1, "Thu", 600, "SELF"), (2, "Chi", 350, None), (3, "Điểm thưởng", 50, None),
    ]  # fmt: skip
    place = {"season": "2024", "cluster": "C1", "group": "MOI"}
    page = load(head, f"{HEAD.body}:HEAD", "criteria.issue", workbook(*rows), **place)
    assert "không ghi cách chấm của 2 tiêu chí (1, 2)" in page.main.text
    assert "không ghi người chấm của 2 tiêu chí (2, 3)" in page.main.text
    radios = [one.attributes for one in page.main.all("input", type="radio")]
    way, scorer = (one for one in radios if "checked" in one)
    assert (way["value"], scorer["value"]) == ("graded", "SELF")
    answers = {way["name"]: "quantitative", scorer["name"]: "HEAD"}
    into_form(head, page, reason="Đổi thang điểm", **answers)
    (form,) = forms.pending_forms(head.ledger, HEAD.person, ["C1"])
    typed = dict(form.typed)
    assert [(typed[f"criteria.{n}.type"], typed[f"criteria.{n}.scored_by"]) for n in range(3)] == [
        ("quantitative", "SELF"), ("quantitative", "HEAD"), ("bonus", "HEAD"),
    ]  # fmt: skip


def test_each_upload_page_offers_a_template_that_it_reads(office, at_desk):
    unit = at_desk(member("PX01").person)
    page = unit.read("/desk/PX01:MEMBER/loads/scorecard.submit?season=2024&unit=PX01")
    book = openpyxl.load_workbook(io.BytesIO(unit.client.get(to(page, "Tải tệp mẫu")).content))
    for row in book.active.iter_rows(min_row=2):
        row[4].value = 1
    book.save(filled := io.BytesIO())
    assert "8 trên 8 tiêu chí" in score(unit, filled.getvalue()).main.text

    clerk = at_desk(STANDING.person)
    page = clerk.read("/desk/PNV:STANDING_BODY/season-files")
    season, *tables = (clerk.client.get(a.attributes["href"]) for a in page.main.all("a"))
    assert "starts_on" in season.text
    for layout, table in zip(LAYOUTS, tables, strict=True):
        assert read_table(layout, table.content).faults == []


@pytest.mark.parametrize("act", FILE_KINDS)
def test_a_template_has_the_columns_that_its_kind_of_file_needs(act, office):
    place = {"season": "2024", "cluster": "C1"}
    table = FILE_KINDS[act].blank_template(
        Choices(office.stand.ledger, STANDING, ACTIONS[act], place)
    )
    sheets = open_sheets("mau.xlsx", workbook([c.name for c in table.columns], *table.rows))
    of_units = ("points",) if act in {"cluster.adjust", "cluster.verify-scores"} else ()
    assert read_sheets(sheets, FILE_KINDS[act].columns, Answers(), {}).missing == of_units
    assert table.rows or act not in {ACT, "cluster.submit-scores"}


def test_a_form_that_lacks_something_leads_to_where_it_is_made(at_desk):
    page = at_desk(STANDING.person).read(
        "/desk/PNV:STANDING_BODY/acts/complaint.withdraw?season=2024"
    )
    assert "/acts/complaint.receive?season=2024" in to(page, ACTIONS["complaint.receive"].says)
    choice = FormField("o", "select", "Tổ chức đảng", required=True, names=("organisation",))
    rows = FormField("r", "rows", "Dòng", required=True, rows=(FormRow(0, (choice,), ""),))
    assert unfillable([rows]) == {"Tổ chức đảng": ACTIONS["party-organisation.register"]}
    assert unfillable([replace(rows, required=False)]) == {}


def test_the_body_for_which_the_clerk_records_manages_the_new_organisation(office):
    uncovered(office, "PX01")
    given = {**GIVEN, "ratings": levels(PX01="GOOD"), "on_behalf_of": "BTC"}
    made, _, rated = office.put(ACT, STANDING, **given).events
    assert (made.facts.managed_by, rated.on_behalf_of) == ("BTC", "BTC")
    assert (made.on_behalf_of, made.source, made.by) == (None, None, STANDING)


def test_a_new_organisation_cannot_cover_its_unit_only_after_the_rating(office):
    uncovered(office, "PX01")
    given = {**GIVEN, "ratings": levels(PX01="GOOD"), "covered_from": "2024-12-01"}
    (fault,) = office.refused(Refused, ACT, PARTY, **given).errors
    assert fault.path == ("covered_from",)


@pytest.mark.parametrize("stated", [None, "2024-08-01"])
def test_the_first_day_of_a_new_organisation_is_assumed_unless_it_is_given(office, stated):
    uncovered(office, "PX01")
    given = {**GIVEN, "ratings": levels(PX01="GOOD"), "covered_from": stated}
    for event in office.put(ACT, PARTY, **given).events[:2]:
        assert event.facts.assumed == (None if stated else ("from_day",))
        assert ("(sổ tạm lấy)" in event.facts.words()) is not bool(stated)


@pytest.mark.parametrize(
    ("change", "assumed"),
    [({"name": "Chi bộ Mẫu"}, ("from_day",)), ({"from_day": "01/08/2024"}, None)],
)
def test_an_assumed_first_day_stays_so_until_the_day_is_mended(office, at_desk, change, assumed):
    uncovered(office, "PX01")
    given, clerk = {**GIVEN, "ratings": levels(PX01="GOOD")}, at_desk(STANDING.person)
    made, *_ = office.put(ACT, STANDING, on_behalf_of="BTC", **given).events
    confirm(clerk, resent(clerk, mend(clerk, made.position), change))
    mended = step(office, made.stream, "registered")
    assert mended.position > made.position
    assert mended.facts.assumed == assumed
