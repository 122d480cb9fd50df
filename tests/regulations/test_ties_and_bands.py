"""Ties broken by named criteria, bands for a bonus, and to which sum a worked case counts."""

import pytest

from ledger.desk.regulation_drafts.draft import Draft
from ledger.desk.regulation_drafts.generated_file import GeneratedFile
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.award_register import award_register
from ledger.questions.scoring.standings import standings
from ledger.regulation_files.check import check
from ledger.regulation_files.summary import summary
from ledger.rulebook.regulation import from_text
from tests.acts.conftest import HEAD, UNITS, member
from tests.audit.evidence.published import Log
from tests.regulations.test_awards import BY_PLACE
from tests.regulations.test_scales import group, leaf, proven, submit, totals_in_workbook
from tests.regulations.ward import PROVINCE, SEASON, WARD, under

A, B = UNITS[:2]
BANDS = 'bands = [{ at_least = "5", points = "1" }, { at_least = "10.01", points = "2" }]'


def by_criteria(*codes: str) -> str:
    return BY_PLACE.replace(
        "scale =", f'ties = ["CRITERIA"]\ntie_criteria = {[*codes]}\nscale =', 1
    )


@pytest.mark.parametrize(
    ("codes", "inside"), [(["I.1"], (A,)), (["I", "I.2", "I.1"], (B,)), (["X", "I.1"], ())]
)
def test_the_first_named_criterion_that_differs_breaks_a_tie(stand, codes, inside):
    ward = under(stand, by_criteria(*codes))
    ward.submitted(A, I_1="380", I_2="110")
    ward.submitted(B, I_1="370", I_2="120")
    flag = standings(stand.ledger, SEASON, "C1").places[0]
    assert (flag.inside, flag.tied) == (inside, (A, B))
    assert award_register(stand.ledger, SEASON).structure[0].tie == flag.tie
    assert ("điểm tiêu chí I." in flag.says) is bool(inside)


def test_the_criteria_of_a_tie_are_checked_summed_up_and_kept_by_the_form():
    text = by_criteria("II", "I.1")
    (ties,) = [section for section in summary(check(text).rules) if section.key == "ties"]
    assert ties.lines[0].says.endswith("tiêu chí II, rồi I.1")
    assert from_text(GeneratedFile(Draft.of(text, {})).text).tie_criteria == ("II", "I.1")
    for faulty in (by_criteria(), by_criteria("I", "I"), text.replace('["CRITERIA"]', "[]")):
        assert not check(faulty).is_sound


@pytest.mark.parametrize(
    ("criterion", "expect"),
    [
        ('each = "2", count = 2', 'bonus = "4", base = "0"'),
        ('each = "2", count = 2, type = "per_occurrence"', 'bonus = "0", base = "4"'),
        ('each = "-2", start = "5", type = "per_occurrence"', 'penalty = "0", base = "3"'),
        (f'{BANDS}, result = "4.99", type = "bonus"', 'bonus = "0"'),
        (f'{BANDS}, result = "10", type = "bonus"', 'bonus = "1", base = "0"'),
        (f'{BANDS}, result = "10.01", type = "bonus"', 'bonus = "2"'),
        (f'{BANDS}, result = "5"', 'bonus = "0", base = "1"'),
    ],
)
def test_a_case_says_to_which_sum_a_criterion_counts(criterion, expect):
    case = f'says = "thử"\ncriteria = [{{ max = "5", {criterion} }}]\nexpect = {{ {expect} }}\n'
    assert check(f"{WARD}\n[[cases]]\n{case}").faults == ()


def test_a_group_breaks_a_tie_with_what_counts_of_its_capped_parts(stand):
    table = (
        group("I", "500"), group("I.1", cap="200"), leaf("I.1.a", "150"), leaf("I.1.b", "150"),
        leaf("I.2", "300"), leaf("II", "500"),
    )  # fmt: skip
    ward = under(stand, by_criteria("I"), table)
    submit(ward, A, {"I.1.a": "150", "I.1.b": "150", "I.2": "250", "II": "500"})
    submit(ward, B, {"I.1.a": "100", "I.1.b": "100", "I.2": "260", "II": "490"})
    flag = standings(stand.ledger, SEASON, "C1").places[0]
    assert (flag.inside, flag.tied) == ((B,), (A, B))


def test_a_bonus_with_bands_from_the_card_to_its_workbook_and_bundle(office, tmp_path):
    log = Log(office.stand, tmp_path / "log")
    table = (leaf("I", "100"), leaf("T", "2", "bonus", "bands 5=1 10.01=2"))
    ward = under(office.stand, PROVINCE, table, bonus_inside=None)
    totals = [submit(ward, u, {"I": "90", "T": n}, "T").total for u, n in ((A, "10"), (B, "11"))]
    assert totals == [91, 92]
    assert totals_in_workbook(ward) == {(91, 100), (92, 100)}
    _, found = proven(ward, log, B)
    assert found.code == 0, found.text()


def test_only_a_self_score_without_any_figure_means_no_penalty(stand):
    table = (leaf("I", "100"), leaf("P", "10", "penalty"), leaf("Q", "10", "penalty"))
    table = (*table[:2], table[2].model_copy(update={"scored_by": "HEAD"}))
    ward = under(stand, PROVINCE, table, bonus_inside=None)
    given = [{"criterion": "I", "points": "90"}, {"criterion": "Q"}]
    for counted in ({"measured": "2"}, {"key": "CO"}):
        lines = [*given, {"criterion": "P", **counted}]
        ward.refused(Refused, "scorecard.submit", member(A), lines=lines, **ward.of(A))
    sent = ward.put("scorecard.submit", member(A), lines=[*given, {"criterion": "P"}], **ward.of(A))
    assert sent.events[0].facts.total == 90
    ward.put("scorecard.open-review", HEAD, **ward.of(A))
    assert (
        ward.refused(Refused, "scorecard.score", HEAD, criterion="Q", **ward.of(A)).field
        == "points"
    )
