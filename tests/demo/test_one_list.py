"""Every page, the command and case files show the demo's one list of matters."""

import json

import pytest
from starlette.testclient import TestClient

from ledger.inspection.case_files.cases import cases_of
from ledger.inspection.case_files.pinning import STORED_SIGNAL, signals_of
from ledger.inspection.case_files.reading import case_file
from ledger.inspection.scrutiny.matters import matters_heading, season_matters
from ledger.questions.organising.directory import names_in_season
from tests.demo.whole import demo_application, whole_demo
from tests.pages.conftest import Visit

pytestmark = pytest.mark.slow

INSPECTOR = "p-giam-sat"
in_each_season = pytest.mark.parametrize("season", ["2024", "NAM-NAY"])


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture(scope="module")
def inspector(ledger):
    app = demo_application(ledger)
    visit = Visit(ledger, app, TestClient(app))
    visit.sign_in(INSPECTOR)
    return visit


def unfolded_words(node) -> list[str]:
    if isinstance(node, str):
        return node.split()
    is_folded = node.tag == "details" and "open" not in node.attributes
    children = node.all("summary")[:1] if is_folded else node.children
    return [word for child in children for word in unfolded_words(child)]


def rows_of(inspector, path):
    return inspector.read(path).main.all(class_="to-see")


def pin_of(row):
    return {one.attributes["name"]: one.attributes["value"] for one in row.all("input")}


@in_each_season
def test_the_list_begins_with_its_answer_and_shows_at_most_500_words(ledger, inspector, season):
    listed = season_matters(ledger, season).listed()
    main = inspector.read(f"/seasons/{season}/matters").main
    assert len(unfolded_words(main)) <= 500
    headings = main.find(lambda node: node.tag in {"h1", "h3"} or node.has({"class_": "sieve"}))
    assert next(headings).text == matters_heading(len(listed))
    assert next(headings).text.startswith(listed[0].lead.title)


@in_each_season
@pytest.mark.resting
def test_the_pages_of_the_season_and_of_a_unit_have_the_matters_of_the_list(
    ledger, inspector, season
):
    listed = season_matters(ledger, season).listed()
    first = inspector.read(f"/seasons/{season}").main.one(class_="first-matters").all("h3")
    assert [heading.text for heading in first] == [matter.lead.title for matter in listed[:3]]
    keys = [pin_of(row)["subject"] for row in rows_of(inspector, f"/seasons/{season}/matters")]
    comparing = [m for m in listed if m.lead.kinds[0] in {"UNEVEN", "SAME_FILE", "COPIED"}]
    for matter in (listed[0], *comparing[:2]):
        rows = rows_of(inspector, f"/seasons/{season}/units/{matter.units[0]}/scorecard")
        own = [pin_of(row)["subject"] for row in rows]
        assert keys[listed.index(matter)] in own
        assert own == [key for key in keys if key in own]


@in_each_season
@pytest.mark.resting
def test_a_matter_names_its_unit_once_gives_its_day_and_links_every_unit(ledger, inspector, season):
    names = names_in_season(ledger, season, None, None)
    rows = rows_of(inspector, f"/seasons/{season}/matters")
    for matter, row in zip(season_matters(ledger, season).listed(), rows, strict=True):
        heading = row.one("h3")
        assert heading.all("time")
        for unit in matter.units[:1]:
            assert f"{heading.text} {row.all('p')[0].text}".count(names[unit]) == 1
        links = " ".join(link.attributes["href"] for link in row.all("a"))
        assert all(f"/units/{unit}/" in links for unit in matter.units)


@pytest.mark.resting
def test_one_pin_is_one_item_and_a_case_has_the_order_of_the_list(ledger, inspector):
    listed = season_matters(ledger, "2024").listed()[:3]
    assert signals_of(listed[0])[1:]
    for row in reversed(rows_of(inspector, "/seasons/2024/matters")[:3]):
        headers = {"Origin": "http://testserver"}
        page = inspector.client.post("/cases/pins", data=pin_of(row), headers=headers)
    (case,) = (case for case in cases_of(ledger, INSPECTOR) if case.season == "2024")
    items = case_file(ledger, case.id, INSPECTOR).matters
    assert [item.signal.title for item in items] == [matter.lead.title for matter in listed]
    for item, matter in zip(items, listed, strict=True):
        cited = {position for signal in signals_of(matter) for position in signal.positions}
        assert {event.position for event in item.events} == cited
    assert all(other.title in page.text for other in items[0].signal.others)
    assert inspector.client.get(f"/cases/{case.id}/report.docx").status_code == 200


def test_a_pin_that_was_stored_with_one_signal_still_opens():
    stored = {
        "signal": "TWICE", "strength": "WEAK", "units": ["A"], "cluster": "C", "positions": [1],
        "says": "", "key": "TWICE~A", "title": "", "stake": "NONE", "at_stake": "", "points": "5",
        "rule_out": "",
    }  # fmt: skip
    assert STORED_SIGNAL.validate_json(json.dumps(stored)).others == ()


def test_the_page_of_a_nomination_names_and_links_its_unit(ledger, inspector):
    names = names_in_season(ledger, "2024", None, None)
    for unit in ("PM01", "PM02"):
        history = ledger.journal.history(f"award/2024/{unit}")
        nominated = next(event for event in history if "nominated" in event.topic)
        page = inspector.read(f"/events/{nominated.position}")
        assert names[unit] in page.main.one("h1").text
        assert f"/seasons/2024/units/{unit}/history" in page.links
