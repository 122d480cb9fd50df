"""A flag on a granted award closes when its ground is gone, or when it was looked into."""

from decimal import Decimal

import pytest

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.values import viet_day
from ledger.questions.awarding.award_register import award_register
from ledger.questions.inspecting.history import history
from ledger.questions.scoring.card_page import card_page
from ledger.questions.working_year.calendar import findings_of_season
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.findings.year import findings_to_seal
from tests.acts.conftest import COUNCIL, HEAD, INSPECTORATE, PAPER, STANDING, A
from tests.acts.review_flags import AWARD, YEAR_END, open_flags
from tests.acts.typed_year import TypedYear


def move(year, points):
    """Let the council set a criterion after the grant. It had 112 points then."""
    seen = year.ledger.state(Scorecard, "2024", A).figures(Layer.COUNCIL)["I.2"]
    lines = [{"criterion": "I.2", "seen": str(seen), "points": points}]
    decided = {"document": PAPER, "reason": "Xét lại", "lines": lines}
    return year.put("move", "scorecard.determine", COUNCIL, day=26, unit=A, **decided)


def test_a_corrected_slip_that_leaves_the_verdict_flags_nothing_and_is_told_as_a_slip(office):
    year = TypedYear(office).verified().granted()
    ledger = year.ledger
    year.mend("cut", points="111")
    second = year.mend("cut", points="114").events[0].position
    office.put("event.declare-error", STANDING, position=second, reason="nhầm", along="ACT")
    assert open_flags(ledger) == 0
    award = award_register(ledger, "2024").awards[0]
    assert award.points_then == award.corrected.points == award.points == Decimal("938.5")
    assert award.rejudged[0].first_recorded.points == Decimal("939.5")
    assert award.corrected.says == (
        f"sổ ghi nhầm 939,50 điểm, đã sửa ngày {viet_day(award.corrected.on)}; "
        "đúng là 938,50 điểm từ ngày 05/12/2024"
    )
    told = [(e.topic, e.corrected) for e in history(ledger, "2024", A).entries if e.corrected]
    assert told == [("award.decided.v1", award.corrected)]
    assert card_page(ledger, "2024", A).awards[0].corrected == award.corrected


def test_a_change_after_the_grant_is_no_slip_though_it_is_corrected(office):
    year = TypedYear(office).verified().granted()
    year.mend("cut", points="113")
    move(year, "112")
    year.mend("move", lines=[{"criterion": "I.2", "seen": "113", "points": "111"}])
    award = award_register(year.ledger, "2024").awards[0]
    assert (award.corrected.points, award.points) == (Decimal("940.5"), Decimal("938.5"))
    assert len(award.flagged) == 1
    assert "khi quyết định 940,50 điểm" in award.flagged[0].says


@pytest.mark.resting
def test_flags_close_when_the_verdict_is_that_of_the_grant_again(office):
    year = TypedYear(office).verified().granted()
    for points, flags in (("70", 1), ("71", 2), ("112", 0), ("60", 1)):
        flag = move(year, points).events[-1]
        assert ("Đánh dấu xem xét lại" in flag.facts.words()) == bool(flags)
        assert open_flags(year.ledger) == flags
    findings = findings_of_season(year.ledger, "2024", valid_on=YEAR_END).findings
    assert sum(f.finding == "MOVED_AFTER_AWARD" for f in findings) == 3


def test_a_flag_on_a_void_grant_is_no_finding(office):
    year = TypedYear(office).verified().granted()
    ledger, flag = year.ledger, move(year, "70").events[-1]
    office.put("event.declare-error", COUNCIL, position=flag.facts.decided, reason="nhầm")
    listed = findings_of_season(ledger, "2024", valid_on=YEAR_END).findings
    assert "MOVED_AFTER_AWARD" not in {f.finding for f in listed}
    sealed = findings_to_seal(cluster_dossier(ledger.reckoning(), "2024", "C1", YEAR_END))
    assert "MOVED_AFTER_AWARD" not in {f.code for f in sealed}


@pytest.mark.resting
def test_no_flag_is_left_by_an_undone_correction_or_after_a_void_flag(office):
    year = TypedYear(office).verified().granted()
    first = year.mend("cut", points="70").events[0].position
    office.put("event.declare-error", STANDING, position=first, reason="nhầm", along="ACT")
    assert open_flags(year.ledger) == 0
    flag = move(year, "70").events[-1].position
    office.put("event.declare-error", STANDING, position=flag, reason="nhầm")
    assert open_flags(year.ledger) == 0
    move(year, "112")
    assert open_flags(year.ledger) == 0


def test_a_flag_by_hand_that_moved_no_verdict_stays_open(office):
    year = TypedYear(office).verified().granted()
    cause = office.put(
        "conduct.open-inspection", INSPECTORATE, code="TT1", body="Thanh tra",
        signs_of_violation=False, **office.of(A),
    ).position  # fmt: skip
    office.put("award.flag-review", STANDING, because_of=cause, cause="CONDUCT_MOVED", **AWARD)
    move(year, "70")
    move(year, "112")
    assert open_flags(year.ledger) == 1


@pytest.mark.parametrize(("by", "points", "flags"), [(COUNCIL, "71", 1), (STANDING, "112", 0)])
def test_a_flag_is_closed_with_a_reason_until_the_verdict_moves_further(office, by, points, flags):
    year = TypedYear(office).verified().granted()
    office.refused(Refused, "award.close-review", by, reason="vẫn đủ điểm", **AWARD)
    move(year, "70")
    office.refused(Refused, "award.close-review", by, **AWARD)
    office.refused(NotAllowed, "award.close-review", HEAD, reason="vẫn đủ điểm", **AWARD)
    office.put("award.close-review", by, reason="vẫn đủ điểm", **AWARD)
    assert open_flags(year.ledger) == 0
    move(year, points)
    assert open_flags(year.ledger) == flags
    year.mend("grant", day=25)  # carries the flags and their closing
    assert open_flags(year.ledger) == flags


def test_a_review_does_not_cover_a_verdict_that_was_before_it(office):
    year = TypedYear(office).verified().granted()
    move(year, "70")
    move(year, "20")
    office.put("award.close-review", COUNCIL, reason="vẫn đủ điểm", **AWARD)
    move(year, "70")
    assert open_flags(year.ledger) == 1
