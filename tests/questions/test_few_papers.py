"""An answer claims only what the papers bear out."""

from decimal import Decimal
from itertools import combinations, product

import pytest

from ledger.aggregates.award import Award
from ledger.aggregates.award.terms import GROUNDS
from ledger.kernel.events import EnteredInError
from ledger.rulebook.awarding import STEP_NAMES
from ledger.rulebook.regulation import SHIPPED, from_text, regulation
from tests.inspection.signals.seasons import LAST, PAPER
from tests.questions.few_papers import GRANT, Case, FewPapers, invented
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD

GOV, FLAG, MERIT, LOCAL = regulation().rank
ONE_EACH = {FLAG: 1, MERIT: 1}
RULES = [*map(regulation, sorted(SHIPPED)), *map(from_text, (WARD, SCHOOLS, PROVINCE))]
ENTERED = [some for n in range(len(STEP_NAMES) + 1) for some in combinations(STEP_NAMES, n)]


def quota_papers():
    """Yield each regulation with each award's number stated, zero or omitted."""
    for rules in RULES:
        for numbers in product((1, 0, None), repeat=len(rules.requestable)):
            named = zip(rules.requestable, numbers, (1, 1, 2), strict=False)
            yield rules, {level: n * many for level, n, many in named if n is not None}


def some_rest(cases, every):
    resting = pytest.mark.resting
    return [
        pytest.param(*c, n, id=str(n), marks=resting if n % every else ())
        for n, c in enumerate(cases)
    ]


@pytest.mark.parametrize(("rules", "quotas", "seed"), some_rest([*quota_papers()] * 6, 11))
@pytest.mark.slow
def test_an_honest_year_accuses_nobody_and_tells_each_unit_why(rules, quotas, seed):
    year, entered = invented(rules, quotas, seed), ENTERED[seed % len(ENTERED)]
    due, forecasts = year.due(), year.results()
    assert year.grant(due, entered).accusations() == set()
    for row in year.register():
        listed = {f.code for f in year.findings() if f.unit == row.unit}
        assert {*row.unrecorded_steps} == listed >= {"NOT_NOMINATED", "NO_FILE"} - {*entered}
        assert listed.isdisjoint(entered)
    for unit, told in (*forecasts.items(), *year.results().items()):
        assert told.granted == told.says.startswith("được tặng")
        if not quotas:
            assert "suất" not in told.says
            assert not told.otherwise or {"NOT_NOMINATED", "NOT_PROPOSED"} & {*entered}
            continue
        assert (told.by_rules if told.by_rules in rules.requestable else None) == due[unit]
        assert not told.otherwise
        higher = [c for c in quotas if quotas[c] and rules.rank[c] < rules.rank.get(due[unit], 9)]
        assert told.wanted == next(reversed(higher), None)
        if not told.wanted or year.cases[unit].trouble == "shortcoming":
            continue
        if year.meets(unit, told.wanted):
            last = [other for other in year.ranked if due[other] == told.wanted][-1]
            ((holder, needed),) = ((one.holder, one.needed) for one in told.obstacles)
            assert (holder, (needed - year.cases[last].total) * 100) == (last, 1)
        else:
            assert {one.holder for one in told.obstacles} == {None}


@pytest.mark.parametrize(("entered", "seed"), some_rest([(some,) for some in ENTERED[1:]], 16))
def test_leaving_out_a_whole_step_adds_no_accusation(entered, seed):
    rules = RULES[seed % 4]
    quotas = dict.fromkeys(rules.requestable[seed % 3 :], 1)
    by_chance = dict(zip("ABC", rules.requestable, strict=True))

    def accusations(steps):
        return invented(rules, quotas, seed).grant(by_chance, steps).accusations()

    whole = accusations(entered)
    for left_out in entered:
        assert accusations([step for step in entered if step != left_out]) <= whole


def three(quotas=ONE_EACH, **cases):
    return FewPapers(
        regulation(),
        quotas,
        **{"A": Case(950), "B": Case(Decimal("930.5")), "C": Case(911)} | cases,
    )


@pytest.mark.parametrize("step", STEP_NAMES)
def test_a_step_is_omitted_if_the_cluster_has_it_or_it_was_voided(step):
    def blamed(unit):
        return {("register", unit, step), ("finding", unit, step)}

    year = three({FLAG: 2})
    position = year.take(step, "A", FLAG)
    assert year.grant({"A": FLAG, "B": FLAG}).accusations() == blamed("B")
    year.add("award/2024/A", EnteredInError(position=position, reason="ghi nhầm"))
    assert year.accusations() == blamed("A")


def test_a_returned_proposal_stays_serious():
    year = three()
    year.take("NOT_PROPOSED", "A", FLAG)
    award = year.reckoning().state(Award, "2024", "A")
    year.add(
        award.stream,
        award.return_proposal(FLAG, "COUNCIL", returned_by="CITY", document=PAPER, reason="thiếu"),
    )
    assert {code for *_, code in year.grant({"A": FLAG}).accusations()} == {"NOT_PROPOSED"}


def test_what_a_unit_has_comes_first_and_then_its_gap_to_the_last_holder():
    told = three(C=Case(911, "GOOD")).grant({"A": FLAG, "B": MERIT}).results()
    flag, merit = map(regulation().award_label, ONE_EACH)
    assert [one.says for one in told.values()] == [
        f"được tặng {flag}",
        f"được tặng {merit}; không được {flag} vì kém suất cuối 19,50 điểm (A)",
        f"không được {merit} vì kém suất cuối 19,50 điểm (B)",
    ]


def test_a_grant_of_an_omitted_award_frees_a_place_and_is_only_outside_the_paper():
    year = three().grant({"A": GOV, "B": FLAG, "C": MERIT})
    assert year.accusations() == set()
    assert ["ngoài hướng dẫn" in "".join(row.remarks) for row in year.register()] == [
        True,
        False,
        False,
    ]


def test_a_decision_that_is_still_to_come_casts_no_doubt_on_the_others():
    year = three({GOV: 1, **ONE_EACH}).grant({"B": FLAG, "C": MERIT})
    waiting = year.results()["A"]
    assert (year.accusations(), waiting.award, waiting.otherwise) == (set(), GOV, False)


@pytest.mark.parametrize("entered", [[], ["NOT_NOMINATED"]])
def test_an_award_that_nobody_asked_for_accuses_nobody(entered):
    year = three({GOV: 1, **ONE_EACH}).grant({"A": FLAG, "B": MERIT}, entered)
    assert year.accusations() == set()
    assert not any(told.otherwise for told in year.results().values())


def test_a_quota_that_is_half_used_keeps_its_size():
    told = three({MERIT: 2}).grant({"A": MERIT}, ["NOT_NOMINATED"]).results()
    assert (told["B"].by_rules, told["B"].stopped_at) == (MERIT, "NOMINATION")
    assert "có 2 suất" in told["C"].obstacles[0].says


LOWERED = Case(940, trouble="shortcoming")


def test_a_unit_is_lowered_from_its_place_and_not_from_what_it_qualifies_for():
    assert ("register", "B", "AGAINST_RULES") in three(B=LOWERED).grant({"B": MERIT}).accusations()
    for quotas in ONE_EACH, {}:
        (row,) = three(quotas, A=LOWERED).grant({"A": MERIT}).register()
        assert (row.faults, bool(row.remarks)) == ((), not quotas)


@pytest.mark.parametrize("entered", [[], ["NOT_NOMINATED"], ["NOT_NOMINATED", "NOT_PROPOSED"]])
def test_without_a_quota_paper_a_lowered_unit_may_hold_the_citys_flag_with_a_remark(entered):
    year = three({}, A=LOWERED)
    assert year.results()["A"].award == MERIT
    assert year.grant({"A": FLAG}, entered).accusations() == set()
    (row,), told = year.register(), year.results()["A"]
    assert (told.award, told.by_rules, told.remarks) == (FLAG, MERIT, row.remarks)
    assert f"hạ mức từ {regulation().award(GOV).name}; sổ chưa có văn bản" in row.remarks[0]


@pytest.mark.parametrize("case", [Case(899), Case(940, "GOOD")])
def test_a_lowered_unit_that_misses_a_condition_of_the_flags_may_hold_neither(case):
    year = three({}, A=case._replace(trouble="shortcoming")).grant({"A": FLAG})
    assert ("register", "A", "AGAINST_RULES") in year.accusations()


@pytest.mark.parametrize("quotas", [ONE_EACH, {GOV: 0, **ONE_EACH}], ids=["omitted", "zero"])
def test_a_paper_without_a_governments_flag_refutes_that_lowering_whenever_it_is_typed(quotas):
    first, late = (three(q, A=LOWERED).grant({"A": FLAG}) for q in (quotas, {}))
    late.quotas(**quotas)
    for year, code in (first, "AGAINST_RULES"), (late, "OUTSIDE_PLACES"):
        assert ("register", "A", code) in year.accusations()
        assert {one[:2] for one in year.accusations()} == {
            *product(("register", "finding", "signal", "result"), "A")
        }


def test_a_nomination_that_is_lowered_leaves_its_place_to_the_next():
    year = three(A=LOWERED)
    for unit in "AB":
        year.take("NOT_NOMINATED", unit, FLAG)
    assert year.accusations() == year.grant({"A": MERIT, "B": FLAG}).accusations() == set()


def test_a_stored_grant_that_was_lowered_twice_keeps_its_sentence_and_accuses_nobody():
    year = three(A=LOWERED)
    year.take(GRANT, "A", MERIT)
    right = year.known["award/2024/A"].pop().facts
    twice = right.verdict.model_copy(update={"requested": MERIT, "merit": MERIT, "award": LOCAL})
    stored = right.model_copy(update={"verdict": twice, "contradicts": True})
    year.add("award/2024/A", stored, on=LAST)
    assert ("TRÁI" in stored.words(), year.accusations()) == (True, set())
    year.quotas(CITY_FLAG=0, CITY_MERIT=1)
    assert {
        ("register", "A", "OUTSIDE_PLACES"),
        ("finding", "A", "OUTSIDE_PLACES"),
    } < year.accusations()


def test_a_quota_paper_that_is_typed_after_the_grant_confirms_or_refutes_the_higher_place():
    lawful = three({}, A=LOWERED).grant({"A": FLAG, "B": GOV})
    lawful.quotas(GOV_FLAG=1, **ONE_EACH)
    assert lawful.accusations() == set()
    unlawful = three({}, B=LOWERED).grant({"A": FLAG, "B": MERIT})
    unlawful.quotas(**ONE_EACH)
    assert {one[:2] for one in unlawful.accusations()} == {
        *product(("register", "finding", "signal", "result"), "B")
    }


def test_a_nominee_for_the_citys_flag_is_not_lowered_from_an_award_that_nobody_asked_for():
    year = three({GOV: 1, **ONE_EACH}, A=LOWERED)
    for unit in "AB":
        year.take("NOT_NOMINATED", unit, FLAG)
    assert year.grant({"A": MERIT, "B": FLAG}).accusations() == set()
    assert not any(told.otherwise for told in year.results().values())


def test_a_flag_from_above_that_is_added_or_cancelled_moves_no_granted_place():
    added = three().grant({"A": FLAG, "B": MERIT}).grant({"A": GOV})
    assert [added.results()[unit].by_rules for unit in "BC"] == [MERIT, None]
    year = three().grant({"A": GOV, "B": FLAG, "C": MERIT})
    award = year.reckoning().state(Award, "2024", "A")
    year.add(
        award.stream,
        award.cancel(
            GOV, next(iter(GROUNDS)), authority="PRIME_MINISTER", document=PAPER, reason="sai"
        ),
    )
    assert year.accusations() == added.accusations() == set()
    assert year.results()["A"].says.startswith("bị hủy quyết định tặng Cờ")


def test_a_quota_paper_that_was_known_at_the_grant_counts_whatever_its_day():
    year = three(A=LOWERED)
    (paper,) = year.known["guidance/2024"]
    year.known["guidance/2024"] = [paper.model_copy(update={"on": LAST.replace(year=2025)})]
    (row,) = year.grant({"A": FLAG}).register()
    assert [fault.code for fault in row.faults] == ["AGAINST_RULES"]
