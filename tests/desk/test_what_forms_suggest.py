"""Forms suggest no award that a unit may not get, and file a reprimand under its own month."""

import pytest

from ledger.questions.working_year.turns import turns
from tests.acts.conftest import COUNCIL, OFFICE, PAPER, STANDING, A
from tests.desk.test_office_files import into_form, load, workbook
from tests.desk.test_recording import confirm
from tests.desk.test_what_an_act_causes import B, conference, deserving, nominate

FORWARD = "/desk/VP:OFFICE/acts/reprimand.forward"


def excluded(office) -> None:
    office.put(
        "conduct.record-prosecution", STANDING, code="KT1", person="x-1", stage="INVESTIGATION",
        document=PAPER, on_behalf_of="TTT", **office.of(A),
    )  # fmt: skip


def holding_a_flag(office) -> None:
    office.granted(A, "CITY_FLAG")


def chosen(page, name: str) -> list[str]:
    """The values that are filled in for the fields whose names end so."""
    lists = [s for s in page.main.all("select") if s.attributes["name"].endswith(name)]
    picked = [o for s in lists for o in s.all("option") if "selected" in o.attributes]
    picked += [i for i in page.main.all("input", name=name) if "checked" in i.attributes]
    return [one.attributes["value"] for one in picked if one.attributes["value"]]


def test_an_award_that_the_council_voted_down_is_not_filled_in(office, at_desk):
    deserving(office, A, B)
    conference(office)
    nominate(office, A, "CITY_MERIT")
    nominate(office, B, "CITY_MERIT")
    results = [{"unit": A, "in_favour": 1, "against": 3}, {"unit": B, "in_favour": 4, "against": 0}]
    office.put(
        "award.record-ballot", COUNCIL, season="2024", level="CITY_MERIT", members=4, present=4,
        results=results, document=PAPER,
    )  # fmt: skip
    sheet = at_desk(COUNCIL.person).read("/desk/HD:COUNCIL/seasons/2024/awards/proposals")
    assert chosen(sheet, "level") == ["CITY_MERIT"]
    waiting = turns(office.stand.ledger, "2024", COUNCIL)
    assert [one.units for one in waiting if one.act == "award.propose-all"] == [(B,)]


@pytest.mark.parametrize("barred", [excluded, holding_a_flag])
def test_no_page_suggests_an_award_for_a_unit_that_is_excluded_or_holds_a_higher_one(
    office, at_desk, barred
):
    deserving(office, A, B)
    conference(office)
    nominate(office, A, "CITY_MERIT")
    nominate(office, B, "CITY_MERIT")
    barred(office)
    council, desk = at_desk(COUNCIL.person), "/desk/HD:COUNCIL"
    assert chosen(council.read(f"{desk}/seasons/2024/awards/proposals"), "level") == ["CITY_MERIT"]
    single = f"{desk}/acts/award.propose?season=2024&unit="
    assert chosen(council.read(single + A), "level") == []
    assert chosen(council.read(single + B), "level") == ["CITY_MERIT"]
    ballot = council.read(f"{desk}/acts/award.record-ballot?season=2024&level=CITY_MERIT")
    units = [i for i in ballot.main.all("input") if i.attributes["name"].endswith(".unit")]
    assert [one.attributes["value"] for one in units] == [B]
    urged = [t.units for t in turns(office.stand.ledger, "2024", STANDING) if "award" in t.act]
    assert {*urged} == {(B,)}


def test_a_batch_is_that_of_the_month_which_its_form_names_and_today_names_none(office, at_desk):
    clerk = at_desk(OFFICE.person)
    blank = clerk.read(f"{FORWARD}?season=2024")
    assert not blank.main.one("input", name="month").attributes.get("value")
    typed = {
        "o.season": "2024", "o.batch": blank.main.one("input", name="o.batch").attributes["value"],
        "month": "11/2024", "documents.0.code": "VB-01", "documents.0.kind": "PHE_BINH",
        "documents.0.document.printed": "Số 45/UBND-VP ngày 05/11/2024", "documents.0.units": A,
    }  # fmt: skip
    for batch, called in (("2024-11", "tháng 11/2024"), ("2024-11-2", "tháng 11/2024, đợt 2")):
        check = clerk.send(FORWARD, **typed)
        receipt = confirm(clerk, check)
        assert clerk.ledger.journal.at(clerk.recorded).stream == f"reprimand/2024/{batch}"
        assert all(f"Đợt văn bản: {called}" in page.main.text for page in (check, receipt))


def test_a_file_of_novembers_reprimands_goes_into_novembers_batch(office, at_desk):
    clerk = at_desk(OFFICE.person)
    rows = [
        ("Số, ký hiệu", "Ngày", "Trích yếu", "Đơn vị"),
        ("45/UBND-VP", "05/11/2024", "Phê bình chậm báo cáo", "Phường PX01"),
    ]
    given = {"season": "2024", "batch": "2024-12"}
    page = load(clerk, "VP:OFFICE", "reprimand.forward", workbook(*rows), **given)
    confirm(clerk, into_form(clerk, page))
    recorded = clerk.ledger.journal.at(clerk.recorded)
    assert (recorded.stream, recorded.facts.month) == ("reprimand/2024/2024-11", "2024-11")
