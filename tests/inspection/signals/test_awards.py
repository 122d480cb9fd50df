"""Awards that stand against the rules, or on grounds that have changed."""

import pytest

from ledger.aggregates.award import (
    AwardBallotRecorded,
    AwardCancelled,
    AwardDecided,
    AwardReviewFlagged,
    Verdict,
)
from ledger.inspection.signals.against_ballot import against_ballot_signals
from ledger.inspection.signals.award_against_rules import award_against_rules_signals
from ledger.inspection.signals.award_moved import award_moved_signals
from tests.inspection.signals.seasons import PAPER
from tests.inspection.signals.whole_years import Year

LEVEL, STREAM = "CITY_MERIT", "award/2024/A"


def verdict(points, *, allowed=True):
    return Verdict(
        headline="ELIGIBLE" if allowed else "NOT_ELIGIBLE", requested=LEVEL, points=points,
        award=LEVEL if allowed else None,
    )  # fmt: skip


def decided(points, *, allowed=True, outcome="GRANTED"):
    year = Year()
    if points:
        year.enter("A", points)
    else:
        year.join("A")
    decision = AwardDecided(
        outcome=outcome, level=LEVEL, authority="CITY", document=PAPER,
        verdict=verdict(points, allowed=allowed), contradicts=not allowed,
    )  # fmt: skip
    return year, year.add(STREAM, decision)


@pytest.mark.parametrize(
    ("points", "how", "strength"),
    [
        ("850", {}, None), ("849", {"allowed": False}, "STRONG"),
        (None, {"allowed": False}, "STRONG"), ("849", {"allowed": False, "outcome": "REFUSED"}, None),
    ],
)  # fmt: skip
def test_a_grant_against_its_own_verdict_is_strong_also_without_a_card(points, how, strength):
    assert decided(points, **how)[0].strength(award_against_rules_signals) == strength


def test_a_cancelled_award_raises_nothing():
    year, at = decided("849", allowed=False)
    year.adjust("A", "-1")
    assert (year.strength(award_against_rules_signals), year.strength(award_moved_signals)) == (
        "STRONG",
        "WEAK",
    )
    cancelled = AwardCancelled(
        level=LEVEL, decided=at, ground="FRAUD", authority="CITY", document=PAPER
    )
    year.add(STREAM, cancelled)
    assert (year.strength(award_against_rules_signals), year.strength(award_moved_signals)) == (
        None,
        None,
    )


@pytest.mark.parametrize(
    ("changes", "strength"),
    [((), None), (("-2",), "WEAK"), (("-2.01",), "STRONG"), ((-3, 3), None)],
)
def test_a_total_that_changed_since_is_strong_across_a_threshold(changes, strength):
    year, _ = decided("852")
    for points in changes:
        year.adjust("A", points)
    assert year.strength(award_moved_signals) == strength


def test_a_verdict_that_changed_without_points_is_told_with_its_cause():
    year, at = decided("852")
    flag = AwardReviewFlagged(
        level=LEVEL, decided=at, because_of=1, cause="PARTY_RATING_MOVED", before=verdict("852"),
        after=verdict("852", allowed=False), contradicts=True,
    )  # fmt: skip
    flagged = year.add(STREAM, flag)
    (signal,) = award_moved_signals(year.record())
    assert (signal.strength, signal.stake) == ("STRONG", "AWARD")
    assert signal.positions == (1, at, flagged)
    assert "khi có 852,00 điểm; sau đó xếp loại tổ chức đảng thay đổi" in signal.says


def test_the_cause_is_that_of_the_flag_which_changed_the_conclusion():
    year, at = decided("852")
    lowered = verdict("852", allowed=False)
    for cause, before in (("PARTY_RATING_MOVED", verdict("852")), ("SCORE_MOVED", lowered)):
        flag = AwardReviewFlagged(
            level=LEVEL, decided=at, because_of=1, cause=cause, before=before, after=lowered,
            contradicts=True,
        )  # fmt: skip
        year.add(STREAM, flag)
    (signal,) = award_moved_signals(year.record())
    assert "sau đó xếp loại tổ chức đảng thay đổi" in signal.says


@pytest.mark.parametrize(
    ("ballots", "how", "strength"),
    [
        ([], {}, None), ([("COUNCIL", 12, LEVEL)], {}, None), ([("COUNCIL", 11, LEVEL)], {}, "STRONG"),
        ([("COUNCIL", 11, LEVEL), ("COUNCIL", 12, LEVEL)], {}, None),
        ([("CLUSTER", 11, LEVEL), ("COUNCIL", 12, LEVEL)], {}, "STRONG"),
        ([("COUNCIL", 11, "CITY_FLAG")], {}, None),
        ([("COUNCIL", 11, LEVEL)], {"outcome": "REFUSED"}, None),
    ],
)  # fmt: skip
def test_a_grant_is_strong_if_a_body_s_last_ballot_on_it_failed(ballots, how, strength):
    year, _ = decided("850", **how)
    for voters, votes, level in ballots:
        ballot = AwardBallotRecorded(
            level=level, voters=voters, members=15, present=15, in_writing=0, in_favour=votes,
            against=15 - votes, blank=0, needed=12, met=votes >= 12, document=PAPER,
        )  # fmt: skip
        year.add(STREAM, ballot)
    assert year.strength(against_ballot_signals) == strength
