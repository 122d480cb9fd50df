"""Places, Giấy khen included: the laws on seeded clusters, and what uses or frees a place."""

from datetime import UTC, datetime
from random import Random
from typing import get_args

import pytest

from ledger.aggregates.award import (
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    contradicts,
)
from ledger.aggregates.award.wording import Wording
from ledger.aggregates.conduct import ShortcomingFound
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.inspection.signals.award_against_rules import award_against_rules_signals
from ledger.ledger import AsOf
from ledger.projections.cluster_result import cluster_result
from ledger.projections.eligibility import build_unit_case
from ledger.questions.awarding.award_grounds import verdict_to_record
from ledger.questions.awarding.award_register import quotas_and_awards
from ledger.questions.awarding.ended_nominations import ENDINGS, Ending
from ledger.questions.awarding.outcomes import cluster_outcomes
from ledger.questions.awarding.place_views import places_of_awards
from ledger.questions.awarding.unit_result import _result_fields
from ledger.questions.disagreements.supposed_cluster import SupposedCluster
from ledger.questions.scoring.standings import standings_in
from ledger.questions.supposing.shifts import allotment
from ledger.questions.working_year.findings.awards import over_quota
from ledger.regulation_files.summary import summary
from ledger.rulebook.regulation import from_text, regulation
from tests.inspection.signals.seasons import LAST, PAPER, REVIEW_DAY, Played
from tests.regulations.ward import WARD

FLAG, MERIT, LOCAL = "CITY_FLAG", "CITY_MERIT", "LOCAL_MERIT"
BY_RANK = WARD.replace('threshold = "', 'by_place = true\nthreshold = "')
RULES = {"shipped": regulation(), "ward": from_text(WARD), "by-rank": from_text(BY_RANK)}
ON_PLACES = {"OVER_QUOTA", "OUTSIDE_PLACES", "AGAINST_RULES"}


class Contest(Played):
    """A cluster whose units are rated, and whose steps on awards record their verdicts."""

    def __init__(self, rules=None, ratings=None, **totals):
        super().__init__(rules, **totals)
        for unit in totals:
            rated = PartyRatingRecorded(
                level=(ratings or {}).get(unit, "EXCELLENT"), status="OFFICIAL", rated_by="Quận ủy",
                as_of=LAST, covers=[unit], document=PAPER,
            )  # fmt: skip
            self.add(f"party-rating/2024/DB-{unit}", rated)

    def status(self, *_):
        return "IN_FORCE"

    def events_at(self, positions):
        return [r for history in self.known.values() for r in history if r.position in positions]

    def result(self):
        return cluster_result(self.reckoning(), "2024", "C1")

    def places(self):
        awards = self.result().as_requested.placing.awards
        return {code: "".join(places.inside) for code, places in awards.items() if places.inside}

    def blame(self, unit):
        self.add(
            f"conduct/2024/{unit}",
            ShortcomingFound(code="HC", kind="PUBLIC_INDIGNATION", document=PAPER),
        )

    def step(self, kind, unit, level, on=REVIEW_DAY, **more):
        result = self.result()
        member, higher = result.units[unit], result.open_placing.lowered_from.get(unit)
        verdict = verdict_to_record(
            build_unit_case(member.known_facts), level, member.award, self.rules, higher
        )
        event = kind(
            level=level, verdict=verdict, contradicts=contradicts(level, verdict, self.rules),
            document=PAPER, wording=Wording.of(self.rules).subset_to_store(level, *verdict.awards), **more,
        )  # fmt: skip
        return self.add(f"award/2024/{unit}", event, on)

    def nominate(self, unit, level):
        return self.step(AwardNominated, unit, level)

    def propose(self, unit, level):
        return self.step(AwardProposed, unit, level, proposed_by="COUNCIL")

    def decide(self, unit, level, outcome="GRANTED"):
        by = self.rules.grantor(level)
        return self.step(AwardDecided, unit, level, outcome=outcome, authority=by)

    def rows(self):
        _, awards = quotas_and_awards(self.reckoning(), "2024", self.rules.id)
        return {(row.unit, row.level): row for row in awards}

    def accused(self):
        """Return what the register, the open findings and the signals hold against the places."""
        faults = [(*key, f.code) for key, row in self.rows().items() for f in row.faults]
        findings = (f for f in over_quota(self.record().dossier) if not f.cured_on)
        return [
            *(fault for fault in faults if fault[-1] in ON_PLACES),
            *(finding.says for finding in findings),
            *(signal.says for signal in award_against_rules_signals(self.record())),
        ]


def drawn(rules, seed):
    """Return a cluster with ties, ratings and shortcomings, and numbers for its three awards."""
    rng, units = Random(seed), "ABCEFGI"  # noqa: S311 - a seeded test
    ratings = {u: rng.choices(["EXCELLENT", "GOOD", "COMPLETED"], [6, 3, 1])[0] for u in units}
    contest = Contest(rules, ratings, **{unit: rng.randrange(790, 990, 5) for unit in units})
    for unit in rng.sample(units, rng.randrange(3)):
        contest.blame(unit)
    flag, merit, local = (award.code for award in rules.awards[-3:])
    numbers = {flag: rng.randint(0, 2), merit: rng.randint(0, 2), local: rng.randint(1, 3)}
    if rng.random() < 0.3:
        del numbers[rng.choice([flag, merit])]
    return contest, numbers


@pytest.mark.parametrize("rules", RULES.values(), ids=RULES)
def test_all_readers_give_a_unit_the_same_place(rules):
    seen = set()
    for seed in range(12):
        contest, numbers = drawn(rules, seed)
        contest.quotas(**numbers)
        first = min((ranks := contest.result().placing.ranks), key=ranks.get)
        if seed % 3 == 1:
            contest.nominate(first, rules.awards[-3].code)
        if seed % 3:
            contest.decide(first, rules.awards[-1].code)
        read, at = contest.reckoning(), AsOf(contest.position, datetime(2025, 1, 1, tzinfo=UTC))
        table = standings_in(None, read, at, "2024", "C1")
        outcomes = cluster_outcomes(read, "2024", "C1", LAST)
        heard = SupposedCluster(read, "2024", first).placing({})
        for row in table.rows:
            unit, where = row.unit, (seed, row.unit)
            listed = tuple(one.level for one in table.places if unit in one.inside)
            assert row.place.awards == listed == allotment(heard, unit).awards, where
            outcome, numbered = outcomes[unit].outcome, tuple(c for c in listed if c in numbers)
            assert (outcome.inside, bool(outcome.tied)) == (numbered, row.place.tied), where
            if not row.place.tied:  # its answer then says what it keeps if it loses
                assert _result_fields(read, "2024", unit)["by_rules"] == next(iter(listed), None), (
                    where
                )
            seen.update(listed)
    assert seen >= {award.code for award in rules.awards[-3:]}


@pytest.mark.parametrize("rules", RULES.values(), ids=RULES)
def test_adding_giay_khen_to_a_paper_moves_no_higher_place(rules):
    local, given = rules.awards[-1].code, 0
    for seed in range(40):
        contest, numbers = drawn(rules, seed)
        contest.quotas(**{code: n for code, n in numbers.items() if code != local})
        before = contest.result().placing.awards
        contest.quotas(**numbers)
        after = contest.result().placing.awards
        for code in before.keys() - {local}:
            assert (after[code].inside, after[code].contending) == (
                before[code].inside,
                before[code].contending,
            ), seed
        given += len(after[local].inside)
    assert given > 40


@pytest.mark.parametrize("local_first", [True, False])
@pytest.mark.parametrize("rules", RULES.values(), ids=RULES)
@pytest.mark.slow
def test_granting_exactly_the_places_accuses_nobody(rules, local_first):
    for seed in range(10 * local_first, 10 * local_first + 10):
        contest, numbers = drawn(rules, seed)
        contest.quotas(**numbers)
        places = contest.places()
        due = [(unit, code) for code, units in places.items() for unit in units]
        for unit, code in reversed(due) if local_first else due:
            if code in rules.requestable:
                contest.nominate(unit, contest.result().placing.lowered_from.get(unit, code))
            contest.decide(unit, code)
        assert not contest.accused(), seed


def contest_of(**numbers):
    contest = Contest(A=950, B=940, C=930, E=920, F=700)
    contest.quotas(**numbers)
    return contest


def test_giay_khen_goes_by_rank_only_once_it_has_a_number():
    assert contest_of(CITY_FLAG=1).places() == {FLAG: "A"}
    assert contest_of(CITY_FLAG=1, LOCAL_MERIT=4).places() == {FLAG: "A", LOCAL: "BCEF"}
    assert not Contest(A=950).result().has_places
    assert contest_of(LOCAL_MERIT=1).result().has_places


def test_if_only_giay_khen_has_a_number_higher_awards_go_to_nominees():
    contest = contest_of(LOCAL_MERIT=2)
    assert contest.places() == {LOCAL: "AB"}
    contest.nominate("B", FLAG)
    assert contest.places() == {FLAG: "B", LOCAL: "AC"}


def test_a_shortcoming_keeps_giay_khen_but_takes_no_vacated_place():
    contest = contest_of(CITY_FLAG=1, CITY_MERIT=1, LOCAL_MERIT=2)
    contest.blame("B")
    contest.blame("C")
    assert contest.places() == {FLAG: "A", MERIT: "E", LOCAL: "BC"}
    assert contest.result().placing.lowered_from == {"B": MERIT}


def test_a_tie_for_places_that_are_all_granted_leaves_nothing_provisional():
    contest = Contest(A=950, B=950, C=900)
    contest.quotas(CITY_FLAG=1, CITY_MERIT=1)
    at = AsOf(contest.position, datetime(2025, 1, 1, tzinfo=UTC))
    contest.decide("A", FLAG)
    rows = standings_in(None, contest.reckoning(), at, "2024", "C1").rows
    assert [row.awaits_tie for row in rows] == [True, True, False]
    contest.decide("B", MERIT)
    for row in standings_in(None, contest.reckoning(), at, "2024", "C1").rows:
        assert (row.place.provisional, row.awaits_tie) == (False, False)
        assert "có thể" not in row.place.says + row.place.gist


@pytest.mark.parametrize(("merits", "sure"), [(1, {}), (2, {MERIT: "C"})])
def test_a_unit_with_the_points_of_a_ties_loser_contends_with_it_for_the_next_award(merits, sure):
    contest = Contest(ratings={"C": "GOOD"}, A=950, B=950, C=950)
    contest.quotas(CITY_FLAG=1, CITY_MERIT=merits, LOCAL_MERIT=1)
    assert contest.places() == sure
    assert contest.result().placing.tied_awards_of("C") == (() if sure else (MERIT, LOCAL))


def test_a_flag_for_the_second_unit_lets_no_lower_award_lapse():
    contest = contest_of(CITY_FLAG=1, CITY_MERIT=1)
    contest.decide("B", FLAG)
    assert contest.places() == {FLAG: "A", MERIT: "B"}


def test_a_regulation_may_lower_giay_khen_to_nothing():
    contest = Contest(RULES["ward"], A=850, B=840)
    contest.quotas(**{"GK-PHUONG": 1})
    contest.blame("A")
    assert contest.places() == {"GK-PHUONG": "B"}


@pytest.mark.parametrize("nominates", [True, False])
def test_giay_khen_that_comes_first_uses_a_place_and_leaves_the_flag_open(nominates):
    contest = contest_of(CITY_FLAG=1, LOCAL_MERIT=2)
    if nominates:
        contest.nominate("A", FLAG)
    contest.decide("A", LOCAL)
    assert contest.places() == {FLAG: "A", LOCAL: "B"}
    assert not any(row.dropped for row in contest.rows().values())
    local = places_of_awards(contest.result().placing, contest.rules)[-1]
    assert local.says == "có 2 suất; 1 suất đã tặng cho A; xét B"


def test_giay_khen_ends_a_nomination_that_a_better_one_has_displaced():
    contest = contest_of(CITY_FLAG=1, LOCAL_MERIT=2)
    contest.nominate("B", FLAG)
    contest.nominate("A", FLAG)
    assert contest.accused()
    contest.decide("B", LOCAL)
    assert contest.rows()["B", FLAG].dropped == ENDINGS["OTHER_AWARD"]
    assert not contest.accused()


def fall(points):
    return lambda contest, *_: contest.adjust("A", points)


def fall_and_go_on(contest, _, merit):
    contest.adjust("A", -15)
    contest.propose("C", merit)


def fall_and_replace(contest, flag, _):
    contest.adjust("A", -15)
    contest.step(AwardNominated, "B", flag, on=LAST)


WAYS = {
    "REPLACED": fall_and_replace,
    "OTHER_AWARD": lambda contest, _, merit: contest.propose("A", merit),
    "UNMET": fall(-300),
    "OUTSIDE": fall_and_go_on,
    "PASSED_OVER": lambda contest, flag, _: contest.propose("B", flag),
}


@pytest.mark.parametrize("ending", get_args(Ending))
@pytest.mark.parametrize("name", ["shipped", "by-rank"])
def test_a_dropped_nomination_uses_no_place(name, ending):
    contest = Contest(RULES[name], A=950, B=940, C=890)
    flag, merit, _ = (award.code for award in contest.rules.awards[-3:])
    contest.quotas(**{flag: 1, merit: 2})
    contest.nominate("A", flag)
    WAYS[ending](contest, flag, merit)
    if ending != "REPLACED":  # which is by that nomination
        contest.nominate("B", flag)
    rows = contest.rows()
    if (name, ending) == ("shipped", "OUTSIDE"):  # there, clusters vote whatever the ranks are
        assert not rows["A", flag].dropped
        assert ("B", flag, "OVER_QUOTA") in contest.accused()
        return
    assert rows["A", flag].dropped == ENDINGS[ending]
    assert rows["B", flag].within_quota
    assert not [one for one in contest.accused() if "OVER_QUOTA" in one or "nhiều hơn" in one]
    assert not [*award_against_rules_signals(contest.record())]


@pytest.mark.parametrize("outcome", ["REFUSED", "GRANTED"])
def test_a_refused_or_cancelled_award_uses_no_place(outcome):
    contest = contest_of(CITY_FLAG=1)
    contest.nominate("A", FLAG)
    contest.propose("A", FLAG)
    decided = contest.decide("A", FLAG, outcome)
    if outcome == "GRANTED":
        cancelled = AwardCancelled(
            level=FLAG, decided=decided, ground="UNLAWFUL_APPRAISAL", authority="CITY",
            document=PAPER,
        )  # fmt: skip
        contest.add("award/2024/A", cancelled)
    contest.nominate("B", FLAG)
    contest.decide("B", FLAG)
    assert not contest.accused()


def test_a_nomination_after_all_places_are_given_is_its_own_fault_only():
    contest = contest_of(CITY_FLAG=1)
    contest.decide("A", FLAG)
    contest.nominate("B", FLAG)
    assert contest.accused() == [("B", FLAG, "OVER_QUOTA")]


def by_share(share):
    limit = f'at_most = {{ share = "{share}" }}\nthreshold = "930.00"'
    return from_text(BY_RANK.replace('threshold = "930.00"', limit, 1))


def test_a_share_that_rounds_to_nothing_leaves_a_grant_unconfirmed():
    contest = Contest(by_share("20%"), A=950, B=940, C=935, E=900)
    contest.decide("A", "CO-TP")
    assert not contest.accused()
    assert "chưa đủ một suất" in contest.rows()["A", "CO-TP"].remarks[0]
    assert "nhưng" not in _result_fields(contest.reckoning(), "2024", "A")["says"]
    assert "tính riêng trong từng cụm, khối" in str(summary(contest.rules))
    contest.quotas(**{"CO-TP": 1})
    assert (contest.places()["CO-TP"], contest.rows()["A", "CO-TP"].remarks) == ("A", ())


def test_a_share_of_one_unit_can_be_exceeded():
    contest = Contest(by_share("25%"), A=950, B=940, C=935, E=900)
    contest.decide("A", "CO-TP")
    contest.decide("B", "CO-TP")
    assert ("B", "CO-TP", "OVER_QUOTA") in contest.accused()
