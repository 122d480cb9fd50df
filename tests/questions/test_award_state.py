"""The laws of award states and of their table, on generated years."""

# ruff: noqa: S311 — seeded draws are no secrets

from random import Random

import pytest

from ledger.aggregates.cluster import MemberLeft
from ledger.inspection.signals.crossed import crossed_signals
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.award_state import award_state, state_pairs
from ledger.questions.awarding.effect_table import effect_table
from ledger.questions.awarding.outcome_causes import has_gained, outcome_causes
from ledger.questions.awarding.outcomes import compared_outcomes
from ledger.questions.supposing.effect import effect
from ledger.rulebook.regulation import regulation
from tests.inspection.signals.seasons import LAST, NOTICE_DAY, PAPER
from tests.questions.few_papers import Case, FewPapers, invented
from tests.season.answers import has_place

RULES = regulation()
GOV, FLAG, MERIT, LOCAL = RULES.rank
QUOTAS = [{FLAG: 1, MERIT: 2}, {GOV: 1, FLAG: 1, MERIT: 1, LOCAL: 1}, {FLAG: 2}, {}]
SEEDS = range(16)


def changed_year(seed):
    """Return a year whose points changed after its awards, and the positions of the changes."""
    rng, year = Random(seed), invented(RULES, QUOTAS[seed % len(QUOTAS)], seed)
    year.grant(year.due())
    sizes = (-60, -20, -6, -1, 5, 20)
    return year, [year.adjust(unit, rng.choice(sizes)) for unit in rng.sample([*year.cases], 3)]


def result_of(year):
    return cluster_result(year.reckoning(), "2024", "C1").as_requested


def height(*awards):
    return max((len(RULES.rank) - RULES.rank[code] for code in awards if code), default=0)


@pytest.mark.parametrize("seed", SEEDS)
def test_leaving_out_changes_of_points_never_changes_what_was_granted(seed):
    year, changes = changed_year(seed)
    for without in (changes, *([position] for position in changes)):
        before, after = effect(year.reckoning(), "2024", "C1", frozenset(without))
        pairs = state_pairs(before, after, year.cases)
        assert [pair.before.granted for pair in pairs] == [pair.after.granted for pair in pairs]
        assert any(pair.before.total != pair.after.total for pair in pairs)


@pytest.mark.parametrize("seed", SEEDS)
def test_no_place_is_above_what_a_unit_meets_and_one_that_left_has_neither(seed):
    year, _ = changed_year(seed)
    result = result_of(year)
    for unit in year.cases:
        state = award_state(result, unit)
        assert height(*state.places or ()) <= height(state.meets), (unit, state)
    leaver = year.ranked[0]
    year.add("cluster/C1", MemberLeft(unit=leaver, to_day=NOTICE_DAY, document=PAPER))
    state = award_state(result_of(year), leaver)
    assert (state.left, state.meets, state.places or (), state.rank) == (True, None, (), None)
    assert state.granted == award_state(result, leaver).granted


def test_making_up_all_that_a_unit_misses_gives_it_the_place():
    with_gap_and_condition = 0
    for seed in range(40):
        result = result_of(invented(RULES, QUOTAS[seed % 3], seed))
        for unit in result.units:
            state = award_state(result, unit)
            if not state.misses or any(miss.fact == "quota" for miss in state.misses):
                continue
            met = dict.fromkeys(miss.fact for miss in state.misses)
            met["points"] = max(miss.needed or state.total for miss in state.misses)
            if any(miss.fact.startswith("shortcomings") for miss in state.misses):
                met = {fact: met[fact] for fact in met if not fact.startswith("shortcomings")}
                met["shortcomings"] = None
            assert has_place(result, unit, state.wanted, met), (seed, unit, state)
            with_gap_and_condition += len({bool(miss.holder) for miss in state.misses}) == 2
    assert with_gap_and_condition > 10


def test_without_its_causes_a_loser_rises_and_a_gainer_falls():
    def heights(state):
        places = [state.meets] if state.places is None else state.places
        return height(state.meets), (height(*places), height(*state.tied))

    tried = set()
    for seed in SEEDS:
        year, _ = changed_year(seed)
        read, result = year.reckoning(), result_of(year)
        histories = compared_outcomes(read, "2024", "C1", LAST)
        for (unit, _), causes in outcome_causes(read, "2024", "C1", LAST, "AGREEMENT").items():
            history = histories[unit]
            gained = has_gained(history.baseline("AGREEMENT").outcome, history.outcome, [RULES])
            for cause in causes:
                sides = zip(
                    heights(cause.state_without), heights(award_state(result, unit)), strict=True
                )
                moves = [was < now if gained else was > now for was, now in sides if was != now]
                assert any(moves) or not moves, (seed, unit, cause.state_without)
                tried |= {gained} if moves else set()
    assert tried == {True, False}


def cut_after_its_flag():
    """B holds a flag without a place for it, and is then cut below the threshold."""
    cases = {"A": Case(950), "B": Case(905), "C": Case(903)}
    year = FewPapers(RULES, {FLAG: 1, MERIT: 1}, **cases).grant({"B": FLAG, "C": MERIT})
    return year, year.adjust("B", -6, on=NOTICE_DAY)


def test_the_table_keeps_conditions_places_and_grants_apart():
    year, cut = cut_after_its_flag()
    before, after = effect(year.reckoning(), "2024", "C1", frozenset([cut]))
    top, flag, merit = map(RULES.award_label, (GOV, FLAG, MERIT))
    assert effect_table(state_pairs(before, after, ["B"]), RULES).lines() == [
        (
            f"B – điểm: 899,00 → 905,00; hạng: 3 → 2; đủ điều kiện đến: {merit} → {top}; "
            f"có suất: không → {merit}; đã được tặng: {flag} (ngoài kết quả xét)"
        ),
        (
            f"C – điểm: 903,00; hạng: 2 → 3; đủ điều kiện đến: {top}; có suất: {merit} → không; "
            f"đã được tặng: {merit} → {merit} (ngoài kết quả xét)"
        ),
    ]
    signal = next(one for one in crossed_signals(year.record()) if one.units[0] == "B")
    assert signal.at_stake.startswith(f"{signal.supposes}: Đơn vị B – điểm: 899,00 → 905,00")


def test_a_unit_that_was_only_cut_is_no_gainer_though_it_holds_a_flag():
    year, _ = cut_after_its_flag()
    history = compared_outcomes(year.reckoning(), "2024", "C1", LAST)["B"]
    assert not has_gained(history.baseline("AGREEMENT").outcome, history.outcome, [RULES])


def test_a_missing_point_is_not_the_only_reason_if_the_unit_would_still_rank_too_low():
    told = FewPapers(RULES, {FLAG: 1, MERIT: 1}, A=Case(950), B=Case(899)).results()["B"]
    assert told.says.endswith("thiếu 1 điểm so với mốc 900 và kém suất cuối 51 điểm")
    assert [miss.holder for miss in told.misses] == [None, "A"]
    assert len(told.obstacles) == 1
