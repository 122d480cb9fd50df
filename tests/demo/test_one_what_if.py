"""The laws of «without this» and of the one list, on every signal and sampled event of the demo."""

from dataclasses import asdict
from decimal import Decimal
from random import Random

import pytest
from starlette.testclient import TestClient

from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.statement import statement
from ledger.cli.inspecting.signals import _layout
from ledger.cli.inspecting.wording import AnswerFormatter
from ledger.inspection.scrutiny.matters import season_matters
from ledger.inspection.signals.query import signals
from ledger.kernel.events import standing
from ledger.kernel.refusals import Refused
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import rosters
from ledger.questions.awarding.effect_table import effect_table
from ledger.questions.supposing.effect import cluster_events, effect
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.demo.whole import demo_application, whole_demo
from tests.pages.conftest import Visit

pytestmark = pytest.mark.slow

SEASONS = ["2024", "NAM-NAY"]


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


@pytest.mark.parametrize("season", SEASONS)
def test_each_claim_of_a_signal_is_the_answer_of_what_if_to_its_scenario(ledger, season):
    claims = [s for s in signals(ledger, season).signals if s.scenario and s.stake != "NONE"]
    assert claims
    for signal in claims:
        unit = signal.units[0]
        answer = what_if(ledger, Scenario(season=season, units=[unit], **asdict(signal.scenario)))
        states = {one.unit: one.states for one in answer.units}
        moved = {one.unit for one in answer.units if one.shift.at_stake}
        assert {row.unit for row in signal.table.rows} == {unit, *moved}
        rules = ledger.regulations.by_id(answer.units[0].after.regulation)
        table = effect_table([states[row.unit] for row in signal.table.rows], rules)
        assert table == signal.table
        assert all(table.line(row) in signal.at_stake for row in table.rows)


@pytest.mark.parametrize("season", SEASONS)
@pytest.mark.resting
def test_effect_and_what_if_agree_on_any_event_of_a_scorecard(ledger, season):
    read, rng = ledger.reckoning(), Random(season)  # noqa: S311 — no secret
    for cluster in rosters(read, season):
        members = cluster_result(read, season, cluster).current_members
        events = [event for member in members for event in member.card_events]
        for event in rng.sample(events, min(12, len(events))):
            shifts = effect(read, season, cluster, frozenset([event.position])).shifts
            answer = what_if(ledger, Scenario(season=season, without=[event.position]))
            differing = [u.shift for u in answer.units if u.shift.before != u.shift.after]
            assert {*shifts} == {*differing}, event


@pytest.mark.parametrize("season", SEASONS)
def test_leaving_out_nothing_or_only_confirmations_changes_no_total(ledger, season):
    read, tried = ledger.reckoning(), 0
    for cluster in rosters(read, season):
        histories = cluster_events(read, season, cluster).histories
        cards = (standing(history) for s, history in histories.items() if Scorecard.owns(s))
        rows = [row for card in cards for row in statement(card)]
        moving = {row.event.position for row in rows if row.amount or not row.criterion}
        scorings = {row.event.position for row in rows if row.kind == "SCORING"}
        confirming = sorted(scorings - moving)
        tried += len(confirming)
        for without in [], confirming, *([position] for position in confirming[:10]):
            assert effect(read, season, cluster, frozenset(without)).shifts == []
    assert tried or season == "NAM-NAY"


def test_a_reprimand_can_be_supposed_to_cost_more(ledger):
    more = {"kind": "DEDUCT_REPRIMAND", "unit": "PA", "criterion": "I.1", "points": "2.50"}
    own = what_if(ledger, Scenario(season="2024", decisions=[more])).units[0]
    assert (own.unit, own.before.figure - own.after.figure) == ("PA", Decimal("2.50"))
    with pytest.raises(Refused, match=r"I\.1"):
        what_if(ledger, Scenario(season="2024", decisions=[more | {"points": "900"}]))


@pytest.mark.resting
def test_the_start_page_the_command_and_the_page_begin_with_the_same_matters(ledger, inspector):
    listed = season_matters(ledger, "NAM-NAY").listed()
    start = [row.text for row in inspector.read("/").main.all("ol", class_="urgent")[0].all("li")]
    page = [
        row.text for row in inspector.read("/seasons/NAM-NAY/matters").main.all(class_="to-see")
    ]
    answer = signals(ledger, "NAM-NAY")
    command = _layout(AnswerFormatter(ledger, answer, "NAM-NAY"), answer, listed, whole=False).rows
    assert (len(start), len(page), len(command)) == (5, len(listed), len(listed))
    assert any(matter.effect for matter in listed[:5])
    for matter, *rows in zip(listed, start, page, command, strict=False):
        for row in rows:
            assert matter.lead.title in row
            cells = matter.effect[1].rows[0].cells if matter.effect else ()
            assert all(text in row for cell in cells for text in cell)


def test_each_claim_on_the_page_links_to_a_scenario_with_its_total(inspector):
    rows = inspector.read("/seasons/NAM-NAY/matters").main.all(class_="to-see")
    claims = [row for row in rows if "Tính thử" in row.one(class_="tags").text]
    assert claims
    for claim in claims:
        total = claim.one(class_="result").all("td")[0].text.split()[-1]
        link = claim.one(class_="tags").all("a")[-1].attributes["href"]
        assert total in inspector.read(link).main.text
