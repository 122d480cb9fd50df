"""Verdicts, grades and places under an office's own regulation, by the pure rules."""

import json
import tomllib
from decimal import Decimal
from fractions import Fraction

import pytest

from ledger.kernel.json_input import FaultyInput
from ledger.questions.awarding.place_views import places_of_awards, places_of_units
from ledger.rulebook.assessments import AssessmentRequest, assess_input, assess_request
from ledger.rulebook.case import (
    Confirmation,
    Discipline,
    Facts,
    Inspection,
    ProsecutionCase,
    Shortcoming,
)
from ledger.rulebook.eligibility import assess, assess_level, conditions_to_confirm, grade_of
from ledger.rulebook.placing import Entrant, fill_places
from ledger.rulebook.regulation import Regulation, from_text
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD


def rules(total="100.00", clauses=(), **tables) -> Regulation:
    """Return a regulation of these tables; a row is named after its code and cites clause 1."""
    for name, table in tables.items():
        if isinstance(table, list) and isinstance(table[0], dict):
            tables[name] = [{"clause": "1", "name": row.get("code", "x"), **row} for row in table]
        elif isinstance(table, dict):
            tables[name] = {"clause": "1", **table}
    example = tomllib.loads(PROVINCE)
    return Regulation(
        **{name: example[name] for name in ("id", "title", "valid_from", "paper")},
        scale={"clause": "1", "total": total},
        clauses=[{"id": "1", "cited": "Điều 1"}, *clauses],
        digest="0" * 64,
        **tables,
    )


def facts(points, requested="CO", **other) -> Facts:
    return Facts(requested, points and Decimal(points), **other)


def outcome(under: Regulation, points, requested="CO", **other):
    return assess(facts(points, requested, **other), under)[:2]


LADDER = [{"code": "CO", "threshold": "90"}, {"code": "BK", "threshold": "80"}]
GRADES = [
    {"code": "XS", "threshold": "95", "no_zero": True},
    {"code": "TOT", "threshold": "85", "no_zero": True},
    {"code": "HT", "threshold": "75"},
    {"code": "KHT"},
]
FLAWED = {"shortcomings": (Shortcoming("LIMITATION"),)}
LOWERING = {"shortcomings": [{"code": "LIMITATION"}], "downgrade": {"steps": 1}}
CHARGED = {"prosecutions": (ProsecutionCase("INVESTIGATION"),)}
PROSECUTION = {"stages": {"INVESTIGATION": "khởi tố"}, "outcomes": {}}


@pytest.mark.parametrize(
    ("text", "case"),
    [
        pytest.param(text, case, id=case["says"][:40])
        for text in (WARD, PROVINCE, SCHOOLS)
        for case in tomllib.loads(text)["cases"]
        if "facts" in case
    ],
)
def test_the_cases_of_the_examples_come_out_and_cite_only_their_own_clauses(text, case):
    under = from_text(text)
    answer = assess_request(AssessmentRequest.model_validate(case["facts"], context=under), under)
    assert {name: getattr(answer, name) or "" for name in case["expect"]} == case["expect"]
    for finding in answer.findings:
        assert finding.rule is None
        assert finding.clause in {clause.id for clause in under.clauses}


def test_facts_on_which_a_regulation_is_silent_give_no_finding():
    everything = facts(
        "90",
        party_rating="NOT_COMPLETED",
        rated_by="OTHER",
        inspections=(Inspection(signs_of_violation=True, status="OPEN"),),
        disciplines=(Discipline(leader=True, form="DISMISSAL"),),
        no_self_score=True,
        **FLAWED,
        **CHARGED,
    )
    verdict = assess(everything, rules(awards=LADDER))
    assert (verdict.headline, verdict.award, verdict.findings) == ("ELIGIBLE", "CO", ())


@pytest.mark.parametrize(("asked", "award"), [(True, "BK"), (False, "CO")])
def test_who_rated_counts_only_where_the_regulation_says_so(asked, award):
    under = rules(
        awards=[LADDER[0] | {"party_least": "GOOD"}, LADDER[1]],
        party_levels=[{"code": "GOOD"}],
        party_committee_rates=asked,
    )
    assert outcome(under, "90", party_rating="GOOD", rated_by="OTHER") == ("ELIGIBLE", award)


@pytest.mark.parametrize(("least", "ceiling"), [("EXCELLENT", "CO"), ("GOOD", "BK")])
def test_of_least_rating_and_ceiling_the_lower_award_counts_and_is_told_once(least, ceiling):
    under = rules(
        awards=[LADDER[0] | {"party_least": least}, LADDER[1]],
        party_levels=[{"code": "EXCELLENT"}, {"code": "GOOD", "ceiling": ceiling}],
    )
    verdict = assess(facts("95", party_rating="GOOD"), under)
    assert (verdict.award, [f.effect for f in verdict.findings]) == ("BK", ["UNMET"])


@pytest.mark.parametrize(("points", "award"), [("900.00", "CO"), ("899.99", "BK")])
def test_a_card_of_another_scale_is_compared_in_per_cent_and_says_so(points, award):
    verdict = assess(facts(points, scale=Decimal(1000)), rules(awards=LADDER))
    assert verdict.award == award
    assert all("89,99 % thang điểm 1.000,00" in f.says for f in verdict.findings)


def test_missing_points_are_pending_only_where_they_count():
    assert outcome(rules(awards=[{"code": "CO"}]), None) == ("ELIGIBLE", "CO")
    assert outcome(rules(awards=[{"code": "CO", "by_place": True}]), None) == ("PENDING", None)
    assert outcome(rules(awards=LADDER), None) == ("PENDING", None)
    assert outcome(from_text(SCHOOLS), "100", "BK-TINH") == ("PENDING", None)  # of which scale?


def test_lowering_skips_titles_reaches_what_cannot_be_requested_and_happens_once():
    awards = [
        LADDER[0],
        {"code": "DH", "beside": True},
        LADDER[1],
        {"code": "GK", "lowered_only": True},
    ]
    under = rules(awards=awards, **LOWERING)
    assert outcome(under, "79.99") == ("NOT_ELIGIBLE", None)
    assert outcome(under, "90", **FLAWED) == ("DOWNGRADED", "BK")
    assert outcome(under, "80", **FLAWED) == ("DOWNGRADED", "GK")
    assert outcome(under, "90", "DH", **FLAWED) == ("ELIGIBLE", "DH")
    assert assess_level(facts("90", **FLAWED), under, "BK", "CO")[1].award == "BK"
    assert assess_level(facts("80", **FLAWED), under, "GK")[0] == "BK"
    twice = rules(awards=awards, conditions=[{"code": "X", "steps": 2}], **LOWERING)
    both = {"confirmed": (Confirmation("X", applies=True),), **FLAWED}
    assert outcome(twice, "90", **both) == ("DOWNGRADED", "GK")
    assert outcome(twice, "80", **both) == ("DOWNGRADED", None)


GRADING = rules(
    grades=GRADES,
    awards=[{"code": "BK", "by_place": True, "places": 3, "needs": ["XS"]}],
    discipline_forms=[
        {"code": "REPRIMAND", "who": "CHIEFS", "ceiling": "TOT"},
        {"code": "WARNING", "who": "CHIEFS", "ceiling": "HT"},
        {"code": "DISMISSAL", "ceiling": "KHT"},
    ],
    prosecution=PROSECUTION | {"ceiling": "KHT"},
    conditions=[
        {"code": "KHONG-CHAM", "fact": "NO_SELF_SCORE", "ceiling": "KHT"},
        {"code": "THAM-NHUNG", "ceiling": "KHT"},
    ],
    clauses=[{"id": "2", "cited": "Điều 2", "by_hand": True}],
)


def disciplined(form, chief, *, leader=True):
    return {"disciplines": (Discipline(leader, form, chief=chief),)}


@pytest.mark.parametrize(
    ("points", "other", "grade"),
    [
        ("95", {}, "XS"), ("94.99", {}, "TOT"), ("74.99", {}, "KHT"),
        ("96", {"zero": True}, "HT"), ("74", {"zero": True}, "KHT"),
        ("97", disciplined("REPRIMAND", chief=True), "TOT"),
        ("97", disciplined("DEMOTION", chief=True), "HT"),
        ("70", disciplined("REPRIMAND", chief=True), "KHT"),
        ("98", disciplined("WARNING", chief=False), "XS"),
        ("98", disciplined("FORCED_RESIGNATION", chief=False), "KHT"),
        ("98", disciplined("DISMISSAL", None, leader=False), "XS"),
        ("98", disciplined("WARNING", None), None),
        ("84.99", disciplined("WARNING", None), "HT"),
        ("98", disciplined("DISMISSAL", None), "KHT"),
        ("98", CHARGED, "KHT"),
        (None, {"no_self_score": True}, "KHT"), (None, {}, None),
        ("98", {"must_confirm": True}, None), ("74", {"must_confirm": True}, "KHT"),
        ("98", {"must_confirm": True, "confirmed": (Confirmation("THAM-NHUNG", applies=False),)}, "XS"),
        ("98", {"confirmed": (Confirmation("THAM-NHUNG", applies=True),)}, "KHT"),
        ("98", {"confirmed": (Confirmation("2", applies=True),)}, "XS"),
    ],
)  # fmt: skip
def test_a_grade_follows_points_and_ceilings_and_waits_only_for_what_matters(points, other, grade):
    graded = grade_of(facts(points, **other), GRADING)
    assert (graded.grade, graded.pending) == (grade, grade is None)
    assert any(finding.effect == "PENDING" for finding in graded.findings) is graded.pending


def test_what_the_ledger_cannot_know_is_asked():
    assert [asked.code for asked in conditions_to_confirm(GRADING)] == ["THAM-NHUNG", "2"]


@pytest.mark.parametrize(
    ("points", "decided", "award"),
    [("95", None, "BK"), ("94.99", None, None), ("90", "XS", "BK"), ("99", "TOT", None)],
)
def test_an_award_needs_the_decided_grade_or_else_the_computed_one(points, decided, award):
    assert outcome(GRADING, points, "BK", grade=decided)[1] == award


def test_without_awards_exclusion_and_lowering_concern_the_grade():
    alone = rules(grades=GRADES, prosecution=PROSECUTION, **LOWERING)
    assert grade_of(facts("95", **FLAWED), alone).grade == "TOT"
    assert grade_of(facts("95", **CHARGED), alone)[:3] == (None, "XS", False)
    both = rules(grades=GRADES, awards=LADDER, prosecution=PROSECUTION, **LOWERING)
    assert grade_of(facts("95", **FLAWED, **CHARGED), both).grade == "XS"


def test_the_calculator_takes_only_the_regulations_codes_and_points():
    case = {"points": "110.01", "requested": "CITY_FLAG", "grade": "GIOI"}
    with pytest.raises(FaultyInput) as refusal:
        assess_input(json.dumps(case).encode(), under=from_text(PROVINCE))
    assert [fault.field for fault in refusal.value.faults] == ["points", "requested", "grade"]
    answer = json.loads(assess_input(b'{"points": "110.00"}', under=from_text(PROVINCE)))
    assert (answer["headline"], answer["grade"]) == ("ELIGIBLE", "XUAT-SAC")


# Places


def by_place(*numbers, **tables) -> Regulation:
    awards = [
        {"code": code, "by_place": True, "places": number}
        for code, number in zip(("CO", "BK", "GK"), numbers, strict=False)
    ]
    return rules(awards=awards, prosecution=PROSECUTION, **tables)


def units(*points, **other) -> list[Entrant]:
    return [
        Entrant(unit, facts(figure, **other.get(unit, {})))
        for unit, figure in zip("ABCDEFGHI", points, strict=False)
    ]


def winners(placing) -> dict[str, str]:
    return {code: "".join(places.inside) for code, places in placing.awards.items()}


def test_the_next_unit_moves_up_for_one_that_is_excluded_and_that_is_said():
    under = by_place(2, 1)
    placing = fill_places(units("68", "60", "55", "51", "40", A=CHARGED), under)
    assert [one.says for one in places_of_awards(placing, under)] == [
        "có 2 suất; xét B, C; A bị loại nên C được xét thay",
        "có 1 suất; xét D; A bị loại nên D được xét thay",
    ]
    assert [one.says for one in places_of_units(placing, under).values()] == [
        "Đứng thứ 1, bị loại; C được xét thay ở mức CO; D được xét thay ở mức BK",
        "Đứng thứ 2, được xét CO (có 2 suất)",
        "Đứng thứ 3, được xét CO (có 2 suất); A bị loại nên C được xét thay",
        "Đứng thứ 4, được xét BK (có 1 suất); A bị loại nên D được xét thay",
        "Đứng thứ 5, ngoài số lượng CO (có 2 suất), BK (có 1 suất)",
    ]


def test_the_guidance_overrides_the_number_and_without_any_nothing_is_filled():
    three = units("90", "80", "70")
    assert winners(fill_places(three, by_place(2, 1), {"CO": 1})) == {"CO": "A", "BK": "B"}
    assert winners(fill_places(three, by_place(2, 1), {"CO": 0})) == {"CO": "", "BK": "A"}
    unnumbered = fill_places(three, by_place(None, 1)).awards
    assert (unnumbered["CO"].unnumbered, unnumbered["BK"].inside) == (True, ())


def test_a_lowered_unit_falls_from_the_award_that_its_place_gave():
    under = by_place(1, 1, 1, **LOWERING)
    second = fill_places(units("90", "80", "70", "60", B=FLAWED), under)
    assert (winners(second), second.lowered_from) == (
        {"CO": "A", "BK": "C", "GK": "B"},
        {"B": "BK"},
    )
    last = fill_places(units("90", "80", "70", "60", C=FLAWED), under)
    assert winners(last) == {"CO": "A", "BK": "B", "GK": "D"}
    assert last.awards["BK"].settled
    assert not fill_places(units("90", "90", "70", B=FLAWED), under).awards["BK"].settled


def test_a_free_place_goes_to_no_unit_without_the_grade():
    chief = disciplined("REPRIMAND", chief=True)
    assert winners(fill_places(units("99", "97", "94.99", A=chief), GRADING)) == {"BK": "B"}


def test_the_loser_of_an_open_tie_keeps_the_next_award_from_those_below():
    tied, under = units("90", "90", "70", "60"), by_place(1, 1, 1)
    placing = fill_places(tied, under)
    assert winners(placing) == {"CO": "", "BK": "", "GK": "C"}
    assert [places.contending for places in placing.awards.values()] == [("A", "B"), ("A", "B"), ()]
    decided = fill_places(tied, under, council_orders={"CO": ["B", "A"]})
    assert winners(decided) == {"CO": "B", "BK": "A", "GK": "C"}


@pytest.mark.parametrize(
    ("tables", "women", "votes", "winner"),
    [
        ({}, 100, None, ""),
        ({"ties": ["WOMEN"], "women_percent": 60}, 60, None, "B"),
        ({"ties": ["WOMEN"], "women_percent": 60}, 59, None, ""),
        ({"ties": ["WOMEN", "BALLOT"], "women_percent": 60}, 59, 4, "A"),
        ({"ties": ["BALLOT", "WOMEN"], "women_percent": 60}, 60, 4, "A"),
        ({"ties": ["BALLOT", "WOMEN"], "women_percent": 60}, 60, 5, "B"),
        ({"ties": ["BALLOT", "WOMEN"], "women_percent": 60}, 60, None, ""),
    ],
)
def test_ties_are_broken_in_the_regulations_order_alone(tables, women, votes, winner):
    a = Entrant("A", facts("90"), votes={"CO": Fraction(5, 7)})
    b = Entrant("B", facts("90"), women, 100, {"CO": Fraction(votes, 7)} if votes else {})
    assert winners(fill_places([a, b], by_place(1, **tables))) == {"CO": winner}


@pytest.mark.parametrize(
    ("at_most", "count", "inside"),
    [
        ({"share": "1/3"}, 5, "B"),
        ({"share": "1/3"}, 6, "BC"),
        ({"share": "1/3", "with_higher": True}, 6, "B"),
        ({"share": "1/3"}, 2, ""),
        ({"share": "1/3", "least": 1}, 2, "B"),
        ({"share": "50%", "of": "DH"}, 6, "B"),
    ],
)
def test_a_share_is_rounded_down(at_most, count, inside):
    awards = [
        {"code": "CO", "by_place": True, "places": 1},
        {"code": "BK", "by_place": True, "at_most": at_most},
        {"code": "DH", "beside": True, "threshold": "88"},
    ]
    placing = fill_places(units(*map(str, range(90, 90 - count, -1))), rules(awards=awards))
    assert winners(placing) == {"CO": "A", "BK": inside, "DH": "ABC"[:count]}


def test_units_beyond_a_grades_share_fall_to_the_next_and_lose_what_needs_it():
    grades = [GRADES[0] | {"at_most": {"share": "1/2", "of": "TOT"}}, *GRADES[1:]]
    under = rules(grades=grades, awards=[{"code": "BK", "needs": ["XS"]}])
    placing = fill_places(units("99", "98", "97", "85", "84.99", "60"), under)
    assert [g.grade for g in placing.grades.values()] == ["XS", "XS", "TOT", "TOT", "HT", "KHT"]
    assert winners(placing) == {"BK": "AB"}
    tied = fill_places(units("99", "98", "98", "85"), under).grades
    assert [g.grade for g in tied.values()] == ["XS", None, None, "TOT"]


def test_an_award_that_needs_a_title_goes_only_to_those_with_a_place_for_it():
    awards = [{"code": "CO", "needs": ["DH"]}, {"code": "DH", "beside": True, "places": 1}]
    assert winners(fill_places(units("90", "80"), rules(awards=awards))) == {"CO": "A", "DH": "A"}


@pytest.mark.parametrize(("points", "winner"), [("135.01", "B"), ("135.00", ""), ("134.99", "A")])
def test_cards_of_different_scales_are_ranked_in_per_cent(points, winner):
    schools = units("108", points, A={"scale": Decimal(120)}, B={"scale": Decimal(150)})
    placing = fill_places(schools, by_place(1, total="CRITERIA"))
    assert (winners(placing), placing.in_per_cent) == ({"CO": winner}, True)


def test_a_ground_that_excludes_from_awards_caps_the_grade_too():
    both = rules(
        awards=LADDER,
        grades=GRADES,
        shortcomings=[{"code": "LIMITATION", "excludes": True, "ceiling": "HT"}],
    )
    assert outcome(both, "96", **FLAWED) == ("EXCLUDED", None)
    assert grade_of(facts("96", **FLAWED), both).grade == "HT"


def test_a_grade_waits_for_a_party_rating_that_could_cap_it_although_another_excludes():
    levels = [{"code": "COMPLETED", "ceiling": "HT"}, {"code": "NOT_COMPLETED", "excludes": True}]
    both = rules(awards=LADDER, grades=GRADES, party_levels=levels)
    assert grade_of(facts("96"), both)[:3] == (None, "XS", True)
    assert grade_of(facts("76"), both)[:3] == ("HT", "HT", False)
