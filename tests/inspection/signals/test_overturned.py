"""The list follows the wrongdoer and the award: overturned cuts, late papers and reprimands."""

from datetime import timedelta

import pytest

from ledger.aggregates.scorecard import CouncilScoreDetermined
from ledger.inspection.scrutiny.matters import SeasonMatter, _group_of, _signal_remark
from ledger.inspection.signals.backdated import backdated_signals
from ledger.inspection.signals.overturned import overturned_signals
from tests.inspection.signals.seasons import COUNCIL, NOTICE_DAY, PAPER, Played


def cut_and_returned(cut, returned, dispute="dispute/2024/YK", **totals):
    season = Played(**totals, B="700", C="700")
    season.quotas(GOV_FLAG=1)
    season.adjust("A", f"-{cut}")
    season.agree_on(*season.points)
    before = season.points["A"]["I"]
    line = {"criterion": "I", "before": before, "after": before + returned}
    decided = CouncilScoreDetermined(lines=[line], document=PAPER, dispute=dispute)
    season.on_card("A", decided, on=NOTICE_DAY, by=COUNCIL)
    return season


@pytest.mark.parametrize("dispute", ["dispute/2024/YK", None])
@pytest.mark.parametrize("returned", [5, 18, 20])
def test_an_overturned_cut_is_one_matter_against_its_author(returned, dispute):
    raised = cut_and_returned(20, returned, dispute, H="920", A="925").signals()
    (signal,) = (s for s in raised if s.signal == "OVERTURNED")
    assert (signal.strength, signal.listed, signal.priority[1]) == ("STRONG", True, 0)
    assert f"Hội đồng trả lại {returned},00 điểm ngày 11/12/2024" in signal.says
    assert {_group_of(s, raised) for s in raised if s.listed} == {signal.key}
    matter = SeasonMatter("2024", "C1", [_signal_remark(s, {}) for s in raised if s.listed])
    assert matter.units == ["H", "A"]


def test_an_overturned_cut_that_decided_no_award_raises_no_signal():
    assert [*overturned_signals(cut_and_returned(2, 2, H="920", A="935").record())] == []


@pytest.mark.parametrize(
    ("rival", "later", "strength"), [("920", 11, "WEAK"), ("931", 1, "STRONG")]
)
def test_a_late_paper_is_not_blamed_for_what_a_later_change_made_it_decide(rival, later, strength):
    season = Played(is_dated=True, A="933", B=rival)
    season.quotas(GOV_FLAG=1)
    for unit in "AB":
        season.notify(unit)
    season.adjust("A", "-3", on=NOTICE_DAY - timedelta(days=1))
    season.adjust("B", later, on=NOTICE_DAY, by=COUNCIL)
    (signal,) = backdated_signals(season.record())
    assert (signal.stake, signal.strength) == ("AWARD", strength)
    assert [s.signal for s in season.signals() if s.units[0] == "A"] == ["BACKDATED"]
