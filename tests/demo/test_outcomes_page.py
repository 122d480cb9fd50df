"""Who gained and who lost in the demo's seasons, in answers and on the page."""

from types import SimpleNamespace

import pytest
from starlette.testclient import TestClient

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.scorecard import CriterionAdjusted
from ledger.demo.persons import CLERK
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.outcome_changes import outcome_changes
from tests.demo.whole import demo_application, whole_demo
from tests.pages.conftest import Visit
from tests.pages.test_event_list import pages_from
from tests.season.laws import named_acts_decide
from tests.season.statements import deciding_steps_decided

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture(scope="module")
def inspector(ledger):
    app = demo_application(ledger)
    visit = Visit(ledger, app, TestClient(app))
    visit.sign_in("p-giam-sat")
    return visit


def test_what_was_known_at_a_baseline_is_what_the_ledger_answered_then(ledger):
    units = outcome_changes(ledger, "2024", cluster="CUM-06").units
    assert {"PA", "PB", "PD", "PE", "PF"} <= {unit.unit for unit in units}
    for unit in units:
        assert any(act.differences for act in unit.acts)
        for one in unit.comparisons:
            then = eligibility(ledger, "2024", unit.unit, as_of=one.position)
            if then.points is not None:
                sure = {*one.then.open} - {*one.then.waiting}
                assert (then.points, {v.award for v in then.verdicts} - {None}) == (
                    one.then.total,
                    sure,
                )


@pytest.mark.resting
def test_a_cut_that_is_declared_an_error_is_named_with_its_reason(ledger, inspector):
    card = ledger.journal.history("scorecard/NAM-NAY/PA")
    (cut,) = (r for r in card if isinstance(r.facts, CriterionAdjusted))
    body = ACTIONS["event.declare-error"].body(reason="Ghi nhầm đơn vị", along="DEPENDENT")
    before = ledger.journal.head()[0]
    put(ledger, "event.declare-error", {"position": cut.position}, body, by=CLERK.actor())

    said = rows_of(inspector, "NAM-NAY/outcomes?cluster=CUM-06&since=NOTICE")["UBND phường Mẫu A"]
    for words in (
        "928,00 → 936,00", "UBND Thành phố → Cờ thi đua",
        "Việc bị bỏ: Điều chỉnh tiêu chí I.4: từ 62,00 thành 54,00", "Ghi nhầm đơn vị", "Thường trực",
    ):  # fmt: skip
        assert words in said
    earlier = inspector.read(f"/seasons/NAM-NAY/outcomes?cluster=CUM-06&as_of={before}").main.text
    assert "Ghi nhầm đơn vị" not in earlier
    assert "→ 928,00" in earlier


def rows_of(inspector, address):
    rows = (
        r
        for p in pages_from(inspector, f"/seasons/{address}")
        for r in p.main.all(class_="outcome")
    )
    return {row.all("a")[0].text: row.text for row in rows}


@pytest.mark.resting
def test_the_head_who_cut_a_point_is_named_and_not_who_completed_the_review(inspector):
    rows = rows_of(inspector, "2024/outcomes")
    for school, cut in (("11", 803), ("07", 787)):
        said = rows[f"Trường Tiểu học Mẫu {school}"]
        assert f"số {cut} Khối trưởng" in said
        assert "Nội vụ" not in said


@pytest.mark.parametrize(("since", "count"), [("FIRST_SCORE", 13), ("NOTICE", 9), ("AGREEMENT", 8)])
def test_each_baseline_has_its_own_units(inspector, since, count):
    assert len(rows_of(inspector, f"2024/outcomes?since={since}")) == count


@pytest.mark.resting
def test_units_that_only_got_what_they_stood_to_get_have_no_row(ledger, inspector):
    units = outcome_changes(ledger, "2024").units
    assert any(unit.routine and unit.now.granted for unit in units)
    assert {*rows_of(inspector, "2024/outcomes")} == {u.name for u in units if not u.routine}


@pytest.mark.resting
def test_the_named_acts_decide_in_every_cluster(ledger):
    for cluster in {unit.cluster for unit in outcome_changes(ledger, "2024").units}:
        named_acts_decide("2024", cluster, SimpleNamespace(ledger=ledger))


@pytest.mark.resting
def test_each_claim_of_a_unit_s_result_is_its_what_if_in_every_cluster(ledger):
    for cluster in {unit.cluster for unit in outcome_changes(ledger, "2024").units}:
        deciding_steps_decided("2024", cluster, SimpleNamespace(ledger=ledger))


def test_the_page_is_beside_the_signals_and_answers_for_a_day_before_any_score(inspector):
    assert "/seasons/2024/outcomes" in inspector.read("/seasons/2024/signals").links
    early = inspector.read("/seasons/2024/outcomes?valid_on=2024-02-01&cluster=CUM-06")
    assert early.main.one("h1").text.startswith("Không đơn vị nào")
    inspector.read("/seasons/2024/outcomes?cluster=CUM-99", 404)


def test_a_unit_that_never_had_a_place_has_lost_no_award(inspector):
    page = inspector.read("/seasons/2024/outcomes?cluster=KHOI-04").main
    assert page.all(class_="outcome")
    assert "bị thiệt" not in page.text
    assert "khen thưởng" not in page.one("h1").text


def test_the_reports_link_to_the_feeds(inspector):
    links = inspector.read("/seasons/2024/reports").links
    assert "/v1/feeds/results?season=2024&decimal=comma" in links


def unfolded_text(node):
    """Return what is read before anything is unfolded, without the labels of charts."""
    if isinstance(node, str):
        return node
    if node.tag == "svg" or node.has({"class_": "unseen"}):
        return ""
    is_folded = node.tag == "details" and "open" not in node.attributes
    return " ".join(map(unfolded_text, node.all("summary")[:1] if is_folded else node.children))


@pytest.mark.parametrize(
    ("address", "answer"),
    [("outcomes", "13 đơn vị được hoặc mất"), ("units/PM01/scorecard", "được tặng Bằng khen")],
)
def test_a_page_begins_with_its_answer_and_shows_at_most_500_words(inspector, address, answer):
    page = inspector.read(f"/seasons/2024/{address}").main
    words = [word for word in unfolded_text(page).split() if any(map(str.isalnum, word))]
    assert answer in " ".join(words[:30])
    assert len(words) <= 500


def test_a_unit_whose_only_cause_is_a_cut_is_among_the_losers(inspector):
    losers, gainers = inspector.read("/seasons/2024/outcomes").main.all("section", class_="card")
    name = "UBND phường Mẫu 02"
    listed = [[row.all("a")[0].text for row in s.all(class_="outcome")] for s in (losers, gainers)]
    assert [name in units for units in listed] == [True, False]
