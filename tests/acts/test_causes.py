"""The causes that letters and pages name: true without each paper, in any order of typing."""

# ruff: noqa: S311 — seeded draws are no secrets

import json
import re
import sys
from datetime import date
from html import unescape
from random import Random

import pytest

from ledger.questions.awarding.outcome_changes import SeasonOutcomes, outcome_changes
from ledger.questions.awarding.unit_result import unit_result
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    HEAD,
    INSPECTOR,
    PAPER,
    STANDING,
    UNITS,
    A,
    Office,
    lines,
    with_office,
)
from tests.acts.late_clerk import SENT, B, Clerk, Paper, december
from tests.acts.typed_year import TypedYear
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.conftest import standing
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.season.laws import named_acts_decide
from tests.season.statements import deciding_steps_decided, paper_rows

SEEDS = [pytest.param(seed, marks=[pytest.mark.resting] * (seed > 1)) for seed in range(24)]


def drawn(rng):
    """Return papers on two units that begin level, by day. Reviews may set a line again."""

    def moves(lines, sizes=(-9, -6, -4, -1, 2)):
        return {(rng.choice([A, B]), line): rng.choice(sizes) for line in lines}

    second, decided, *deducted = rng.sample(range(3, 10), 4)
    papers = [
        Paper("review", december(2), moves(["I.1", "I.2"])),
        Paper("review", december(second), moves(["I.1"])),
        *(
            Paper("deduction", december(day), {(unit, "P.1"): -rng.randint(1, 8)}, f"VB{day}")
            for day, unit in zip(deducted, (A, B), strict=True)
        ),
        Paper("preparatory", december(10), moves(["II.1"])),
        Paper("decision", december(rng.choice([decided, 14])), moves(["I.3"], (-7, -2))),
    ]
    return sorted(papers, key=lambda paper: paper.day)


def typed(office, papers, order):
    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": 1}]
    office.put("guidance.issue", DISTRICT, SENT, season="2024", quotas=quotas, document=PAPER)
    clerk = Clerk(office, papers)
    for paper in order:
        clerk.type(paper)
    return clerk.ledger


def causes_in_letters(ledger):
    return {
        unit: sorted(
            (day, claim[0])
            for day, text, _ in paper_rows(ledger, "2024", unit)
            if (claim := re.search("Nếu không có.*", text))
        )
        for unit in (A, B)
    }


@pytest.mark.parametrize("seed", SEEDS)
def test_typing_order_changes_no_cause_in_a_letter_and_each_claim_is_its_what_if(
    postgres, template, seed
):
    rng, letters = Random(seed), []
    papers = drawn(rng)
    for order in (papers, rng.sample(papers, len(papers))):
        with standing(postgres, with_office(postgres, template)) as stand:
            letters.append(causes_in_letters(typed(Office(stand), papers, order)))
            deciding_steps_decided("2024", "C1", stand)
            named_acts_decide("2024", "C1", stand)
    assert letters[0] == letters[1]
    assert any(letters[0].values())


WINS_FLAG = "hạng: 2 → 1; .*có suất: không → Cờ thi đua Thành phố"
LEAD = Paper("review", december(2), {(B, "I.1"): "-1"})
EARLY = Paper("deduction", december(4), {(A, "P.1"): "-8"}, "VB1")
LATE = Paper("deduction", december(8), {(B, "P.1"): "-5"}, "VB2")


def test_no_place_is_told_that_a_unit_held_only_by_the_order_of_typing(office):
    """By the days A is behind from the 4th on; as typed, it led until that paper came last."""
    papers = [Paper("review", december(2), {(A, "I.1"): "-1"}), EARLY, LATE]
    ledger = typed(office, papers, [papers[0], LATE, EARLY])
    [(day, says)], of_rival = causes_in_letters(ledger).values()
    assert (day, of_rival) == ("04/12/2024", [])
    assert re.match(f"Nếu không có việc này – điểm: 938,50 → 946,50; {WINS_FLAG}", says)
    assert not any(
        "suất" in text.removesuffix(says) for _, text, _ in paper_rows(ledger, "2024", A)
    )
    [unit] = (one for one in outcome_changes(ledger, "2024").units if one.unit == A)
    [act] = (act for act in unit.acts if act.events[0].on > december(2))
    assert act.events[0].on == december(4)


def test_a_cut_that_a_late_paper_made_smaller_is_no_cause(office):
    """As typed first, the cut of the 5th was 15 points; the cuts of 9.5 and 9 decide."""
    first = Paper("review", december(2), {(A, "I.1"): "-9.5"})
    rival = Paper("review", december(3), {(B, "I.2"): "-7.5"})
    second = Paper("review", december(5), {(A, "I.1"): "-5.5"})
    decision = Paper("decision", december(14), {(A, "I.1"): "-9"})
    papers = [first, rival, second, Paper("preparatory", december(10)), decision]
    ledger = typed(office, papers, [*papers[1:4], first, decision])
    causes = gains_and_losses(ledger)[A].deciding
    assert [cause.shown_events[0].on for cause in causes] == [first.day, decision.day]


def test_a_table_that_also_cut_the_rival_is_not_blamed_alone(office):
    """Without its own row A would lead, but without the whole table it is 3 points behind."""
    table = Paper("review", december(2), {(A, "I.1"): "-5", (B, "I.2"): "-4"})
    later = Paper("review", december(5), {(A, "I.1"): "-3"})
    ledger = typed(office, [table, later], [table, later])
    causes = gains_and_losses(ledger)[A].deciding
    assert [cause.shown_events[0].on for cause in causes] == [table.day, later.day]


@pytest.mark.parametrize("page", [f"units/{A}/scorecard", "outcomes"])
def test_each_claim_on_a_page_links_to_its_what_if(office, at_desk, page):  # noqa: F811
    typed(office, [LEAD, EARLY], [LEAD, EARLY])
    visit = at_desk(INSPECTOR.person)
    claims = visit.read(f"/seasons/2024/{page}").main.all("a", class_="claim")
    link = next(one for one in claims if "việc này – điểm: 939,50 → 947,50" in one.text)
    supposed = visit.read(unescape(link.attributes["href"])).main
    assert supposed.one("h1").text == "Nếu không có việc này: kết quả của 2 đơn vị thay đổi"
    _, own, rival = (row.text for row in supposed.one("table").all("tr"))
    assert re.search(f"{A} 939,50 → 947,50 2 → 1 .*không → Cờ", own)
    assert re.search(f"{B} 946,50 1 → 2 .*Thành phố → không", rival)


def test_a_scenario_s_page_takes_deductions_and_refuses_what_is_none(office, at_desk):  # noqa: F811
    typed(office, [LEAD], [LEAD])
    visit, page = at_desk(INSPECTOR.person), "/seasons/2024/without"
    text = visit.read(f"{page}?unit={A}&deduct=P.1:5.00").main.text
    assert re.search(f"{A} 947,50 → 942,50 1 → 2 .*Cờ thi đua Thành phố → không", text)
    assert "bị trừ thêm 5,00 điểm" in text
    for query in ("", "events=999999", "events=x", "deduct=P.1:5", f"unit={A}&deduct=P.1:x"):
        assert 400 <= visit.client.get(f"{page}?{query}").status_code < 500, query


def test_what_if_begins_with_its_answer_and_a_terminal_gets_only_what_differs(
    office,
    thidua,  # noqa: F811
    monkeypatch,
):
    ledger = typed(office, [LEAD, EARLY, LATE], [LEAD, EARLY, LATE])
    [claim] = (step.claim for step in unit_result(ledger, "2024", A).steps if step.claim)
    scenario = json.dumps({"season": "2024", "without": claim.without})
    piped = thidua(office, "what-if", "-", given=scenario)[1]
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    monkeypatch.setenv("COLUMNS", "200")
    brief = thidua(office, "what-if", "-", given=scenario)[1]
    heading = "Kết quả của 2 đơn vị thay đổi."
    for printed in (brief, piped):
        first, rest = printed.split("\n", 1)
        own, rival = " ".join(rest.split()).split("· ")[1:3]
        assert first == heading
        assert re.search(f"{A} – điểm: 939,50 → 947,50; {WINS_FLAG}", own)
        assert re.search(f"{B} – .*hạng: 1 → 2; .*có suất: Cờ[^;]* → không", rival)
    assert not re.search(r"(?m): (.*) → \1$|Xếp hạng", brief)
    assert brief.split() == piped.split()
    assert "Xếp hạng C1 sau giả định" in thidua(office, "what-if", "-", "--all", given=scenario)[1]


def one_flag(office):
    office.stand.ledger.today = lambda: date(2024, 12, 27)
    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": 1}]
    office.put(
        "guidance.issue", DISTRICT, date(2024, 11, 1), season="2024", quotas=quotas, document=PAPER
    )
    return office.stand.ledger


def set_points(office, unit, seen, points):
    office.put(
        "scorecard.adjust", HEAD, criterion="I.1", seen=seen, points=points, reason="theo hồ sơ",
        documents=[PAPER], **office.of(unit),
    )  # fmt: skip


def claims_hold(office):
    deciding_steps_decided("2024", "C1", office.stand)
    named_acts_decide("2024", "C1", office.stand)


def gains_and_losses(ledger, since="FIRST_SCORE"):
    asked = SeasonOutcomes(ledger, "2024", None, None, None)
    return {row.unit: row for row in asked.rows(asked.changed_since(since))}


@pytest.mark.parametrize(
    ("unit", "figures", "total"),
    [(A, ("365", "345", "347"), "932,50"), (B, ("360", "372", "371"), "932,50")],
    ids=["own cut", "rival's raise"],
)
def test_a_paper_that_was_partly_taken_back_is_still_a_cause(office, unit, figures, total):
    ledger, (first, changed, trimmed) = one_flag(office), figures
    office.reviewing(A, I_1="365")
    office.reviewing(B, I_1="360")
    set_points(office, unit, first, changed)
    for member in (A, B):
        office.put("scorecard.complete-review", HEAD, **office.of(member))
        office.rated(member)
    cards, meeting = [{"unit": A}, {"unit": B}], office.prepared()
    office.put(
        "cluster.agree-scores", HEAD, season="2024", cluster="C1", meeting=meeting, cards=cards
    )
    back = [{"criterion": "I.1", "points": trimmed, "seen": changed}]
    office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="xét", lines=back, **office.of(unit)
    )
    [(_, says)] = causes_in_letters(ledger)[A]
    lead = "Nếu không có việc này và lần đổi điểm sau đó ở cùng tiêu chí"
    assert re.match(rf"{lead} – điểm: (\S+ → )?{total};", says)
    claims_hold(office)


def test_of_a_corrected_first_rating_only_the_correction_is_a_cause(office):
    ledger, year = one_flag(office), TypedYear(office).verified()
    year.mend("rating", level="GOOD")
    [cause] = gains_and_losses(ledger)[A].deciding
    assert [(e.voided_by, e.says[:7]) for e in cause.shown_events] == [(None, "Sửa sai")]
    claims_hold(office)


def test_a_corrected_cut_is_a_cause_as_it_reads_today_and_stays_its_author_s(office):
    ledger, year = one_flag(office), TypedYear(office, cut={"points": "10"}).verified()
    year.mend("cut", points="95")
    [cause] = gains_and_losses(ledger)[A].deciding
    [event] = cause.shown_events
    assert (event.voided_by, event.on) == (None, date(2024, 12, 5))
    assert event.says.endswith("từ 120,00 thành 95,00 điểm")
    assert "→ 947,50;" in cause.claim.says
    claims_hold(office)


@pytest.mark.parametrize(("right", "listed"), [("340", set()), ("390", {A, B})])
def test_a_self_score_typed_again_before_the_review_counts_only_if_it_moves_a_place(
    office, right, listed
):
    ledger = one_flag(office)
    office.submitted(B)
    office.submitted(A, I_1="207")
    typo = ledger.journal.head()[0]
    office.put("event.declare-error", STANDING, position=typo, reason="Gõ nhầm")
    office.submitted(A, I_1=right)
    rows = gains_and_losses(ledger)
    assert {*rows} == listed
    if listed:
        [cause] = rows[A].deciding
        assert re.match(r"Nếu không có việc này – điểm: \S+ → 774,50;", cause.claim.says)
    assert A in {one.unit for one in outcome_changes(ledger, "2024").units}
    claims_hold(office)


@pytest.mark.parametrize("rated_at", range(5))
@pytest.mark.parametrize("level", ["EXCELLENT", "GOOD"])
def test_first_ratings_change_no_gain_loss_or_cause_whenever_they_are_typed(
    office, rated_at, level
):
    ledger, leader = one_flag(office), UNITS[4]
    steps = [
        lambda: office.reviewing(A, I_1="365"),
        lambda: office.reviewing(leader),
        lambda: office.reviewing(B, I_1="360"),
        lambda: set_points(office, A, "365", "355"),
    ]
    ratings = {A: "EXCELLENT", B: "EXCELLENT", leader: level}
    steps.insert(rated_at, lambda: [office.rated(*rating) for rating in ratings.items()])
    for step in steps:
        step()
    told = {
        unit: (row.gained, [act.shown_events[0].topic for act in row.deciding])
        for unit, row in gains_and_losses(ledger).items()
    }
    cut = ["scorecard.criterion-adjusted.v1"]
    assert told == ({A: (False, cut), B: (True, cut)} if level == "GOOD" else {})
    claims_hold(office)


def test_the_letter_and_explain_name_the_correction_of_a_rival_s_self_score(office, thidua):  # noqa: F811
    ledger, year = one_flag(office), TypedYear(office).verified()
    year.mend("rival", lines=lines(I_1="379"))
    claim = f"Nếu không có việc này – điểm: 939,50; {WINS_FLAG}"
    assert sum(bool(re.match(claim, says)) for _, says in causes_in_letters(ledger)[A]) == 1
    explained = " ".join(thidua(office, "explain", "2024", A)[1].split())
    assert f"{B}, 946,50 điểm, được xét" in explained
    assert re.search(rf"mức cao hơn, với 939,50 điểm.*{B}.*Lần ghi nhầm có: .*927,50", explained)
    claims_hold(office)
