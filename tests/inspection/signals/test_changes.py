"""The signals about changes of points, on both sides of each boundary, and their ranking."""

from dataclasses import replace
from datetime import timedelta
from decimal import Decimal
from itertools import pairwise

import pytest

from ledger.aggregates.award import AwardDecided, Verdict
from ledger.aggregates.guidance import AnnualGuidanceIssued
from ledger.inspection.signals.backdated import backdated_signals
from ledger.inspection.signals.catalogue import _without_repeats
from ledger.inspection.signals.crossed import CROSSED, crossed_signals
from ledger.inspection.signals.own_unit import own_unit_signals
from ledger.inspection.signals.postdated import postdated_signals
from ledger.inspection.signals.rival import rival_signals
from ledger.inspection.signals.unexplained import unexplained_signals
from ledger.inspection.signals.view import MOVES_AWARD, ONLY_STRONG, SignalKind, Stake
from tests.inspection.signals.seasons import (
    COUNCIL,
    DEPUTY,
    HEAD,
    NOTICE_DAY,
    PAPER,
    REVIEW_DAY,
    STANDING,
    Played,
)


@pytest.mark.parametrize(
    ("unit", "total", "points", "strength"),
    [
        ("A", "895", "5", "STRONG"), ("A", "895.01", "4.99", "WEAK"), ("H", "899", "1", "STRONG"),
        ("A", "895", "7", "STRONG"), ("A", "895", "7.01", "WEAK"), ("A", "894.99", "5", None),
        ("A", "905", "-7", "WEAK"), ("A", "905", "-7.01", None), ("A", "905", "-5", None),
    ],
)  # fmt: skip
def test_a_crossing_is_strong_if_an_unprompted_raise_ends_just_above(unit, total, points, strength):
    season = Played(**{unit: total})
    season.adjust(unit, points)
    assert season.strength(crossed_signals) == strength


def test_the_limits_of_signals_follow_the_scale():
    for raised, strength in (
        ("0.50", "STRONG"),
        ("0.49", "WEAK"),
        ("0.70", "STRONG"),
        ("0.71", "WEAK"),
    ):
        season = Played(scale="100", A="89.51" if raised == "0.49" else "89.50")
        season.adjust("A", raised)
        assert season.strength(crossed_signals) == strength


def test_a_late_crossing_is_strong_even_if_the_unit_asked():
    season = Played(A="894.50")
    season.notify("A")
    at = season.adjust("A", "6", on=NOTICE_DAY)
    (signal,) = season.signals()
    assert (signal.key, signal.strength, signal.positions, signal.points) == (
        "CROSSED~A",
        "STRONG",
        (at,),
        6,
    )
    assert (
        signal.says
        == "Đơn vị A được cộng 6,00 điểm sau khi đã thông báo kết quả, từ 894,50 lên 900,50, đạt mốc 900."
    )
    assert [(f.part, str(f.value), f.position) for f in signal.figures] == [
        ("OTHER", "900.50", at), ("BEFORE", "894.50", None), ("AFTER", "900.50", None), ("MARK", "900.00", None),
    ]  # fmt: skip
    season = Played(A="894.50")
    season.notify("A")
    season.explain("A")
    season.adjust("A", "6", on=NOTICE_DAY)
    assert [(s.strength, s.routine) for s in season.signals()] == [("STRONG", False)]


@pytest.mark.parametrize(
    ("moved", "points", "raised"),
    [("A", "6", {"A": "WEAK"}), ("H", "6", {"H": "STRONG"}), ("A", "1", {})],
)
def test_a_meeting_s_change_is_weak_unless_the_head_s_own_unit_gains(moved, points, raised):
    season = Played(H="897", A="896")
    for unit in "HA":
        season.notify(unit)
    season.adjust(moved, points, on=NOTICE_DAY, layer="AGREED")
    for _ in range(2):  # before the agreement, and after it
        assert {s.units[0]: s.strength for s in crossed_signals(season.record())} == raised
        season.agree_on("H", "A")


@pytest.mark.parametrize(
    ("by", "strength"), [(HEAD, "STRONG"), (STANDING, "WEAK"), (COUNCIL, None)]
)
def test_the_strength_after_the_notice_goes_by_whose_act_it_is(by, strength):
    season = Played(A="910")
    season.notify("A")
    season.adjust("A", "-20", on=NOTICE_DAY, by=by)
    assert season.strength(crossed_signals) == strength


@pytest.mark.parametrize(
    ("layer", "units"), [("REVIEW", [("A", "H")]), ("AGREED", [("A",), ("H",)])]
)
def test_a_rival_s_cut_that_gives_the_head_a_place_is_strong_even_at_a_meeting(layer, units):
    season = Played(H="920", A="925")
    season.quotas(GOV_FLAG=1)
    for unit in "HA":
        season.notify(unit)
    at = season.adjust("A", "-6", on=NOTICE_DAY, layer=layer)
    season.agree_on("H", "A")
    raised = list(crossed_signals(season.record()))
    assert {signal.positions for signal in raised} == {(at,)}
    assert [signal.units for signal in raised] == units
    assert raised[-1].strength == "STRONG"


@pytest.mark.parametrize("notified", [False, True])
@pytest.mark.parametrize(("total", "points"), [("901", []), ("900.50", [1])])
def test_a_typo_and_its_correction_count_net(notified, total, points):
    season = Played(A=total)
    if notified:
        season.notify("A")
    for moved in ("-109", "108"):
        season.adjust("A", moved, on=NOTICE_DAY)
    assert [signal.points for signal in season.signals()] == points


def with_one_flag(**totals):
    season = Played(**totals)
    season.quotas(GOV_FLAG=1)
    for unit in totals:
        season.notify(unit)
    return season


def test_a_place_that_a_rival_s_cut_gives_is_not_put_down_to_the_unit_s_own_typo():
    season = with_one_flag(A="930", B="920")
    for moved in ("-109", "108"):
        season.adjust("B", moved, on=NOTICE_DAY)
    cut = season.adjust("A", "-20", on=NOTICE_DAY)
    assert [(s.units, s.positions) for s in crossed_signals(season.record())] == [
        (("A", "B"), (cut,))
    ]


def test_a_typo_on_a_third_unit_is_not_named_as_the_cause_of_a_lost_place():
    season = with_one_flag(A="930", B="920", C="910")
    for moved in ("80", "-79"):
        season.adjust("C", moved, on=NOTICE_DAY)
    raised = season.adjust("B", "11", on=NOTICE_DAY)
    assert [(s.units, s.positions) for s in crossed_signals(season.record())] == [
        (("B", "A"), (raised,))
    ]


def test_points_are_counted_from_the_notice_whose_outcome_they_changed():
    season = Played(A="890")
    for moved in ("10", "-5"):
        season.notify("A")
        at = season.adjust("A", moved, on=NOTICE_DAY)
    (signal,) = crossed_signals(season.record())
    assert ("bị giảm 5,00 điểm" in signal.says, signal.positions) == (True, (at,))


def test_a_rival_s_changes_that_cancel_out_for_a_unit_are_not_cited_with_its_own():
    season = with_one_flag(A="930", B="920", C="910")
    for moved in ("-15", "15"):
        season.adjust("A", moved, on=NOTICE_DAY)
    season.adjust("A", "-35", on=NOTICE_DAY, by=COUNCIL)
    cut = season.adjust("B", "-25", on=NOTICE_DAY)
    assert [s.positions for s in crossed_signals(season.record()) if s.units[0] == "B"] == [(cut,)]


def test_a_signal_on_a_threshold_also_tells_the_place_that_went_with_it():
    season = with_one_flag(A="905", B="700")
    season.adjust("A", "-10", on=NOTICE_DAY)
    (signal,) = crossed_signals(season.record())
    assert "điểm: 895,00 → 905,00" in signal.at_stake
    assert signal.at_stake.endswith("có suất: không → Cờ thi đua Chính phủ")


def test_a_signal_does_not_credit_its_steps_with_what_later_acts_brought():
    season = Played(A="940", B="930", C="929")
    season.quotas(GOV_FLAG=0, CITY_FLAG=1, CITY_MERIT=1)
    for unit in "ABC":
        season.notify(unit)
    season.adjust("C", "2", on=NOTICE_DAY, layer="AGREED")
    season.agree_on("A", "B", "C")
    season.adjust("C", "20", "II", on=NOTICE_DAY, by=COUNCIL, layer="AGREED")
    season.agree_on("C")
    assert season.record().outcomes["C"].outcome.inside == ("CITY_FLAG",)
    (told,) = (s.at_stake for s in crossed_signals(season.record()) if s.units[0] == "C")
    assert told == "Có suất: không → Bằng khen Thành phố"


def test_a_number_that_is_set_after_the_notice_is_one_weak_signal_for_all_it_moves():
    season = Played(A="925", B="920")
    for unit in "AB":
        season.notify(unit)
    quotas = [{"cluster": "C1", "level": "GOV_FLAG", "number": 1}]
    season.add("guidance/2024", AnnualGuidanceIssued(quotas=quotas, document=PAPER), by=STANDING)
    assert [(s.units, s.strength) for s in season.signals()] == [(("A", "B"), "WEAK")]


def test_an_unexplained_typo_counts_for_what_its_correction_left():
    season = Played(A="910")
    season.score("A", "-109")
    season.adjust("A", "108")
    assert [(s.signal, s.points, s.stake) for s in season.signals()] == [("UNEXPLAINED", 1, "NONE")]


def test_a_signal_quotes_no_total_that_the_unit_never_had():
    season = Played(A="910.50")
    season.score("A", "-1")
    season.adjust("A", "-10.50")
    (signal,) = unexplained_signals(season.record())
    assert ("tổng từ 910,50 xuống 909,50" in signal.says, signal.stake) == (True, "AWARD")


@pytest.mark.parametrize(
    ("days", "points", "strength"), [(0, "7", None), (1, "7", "STRONG"), (1, "6.99", "WEAK")]
)
def test_a_paper_is_dated_after_the_act_that_cites_it(days, points, strength):
    season = Played(A="893")
    season.adjust("A", points, documents=[PAPER | {"date": REVIEW_DAY + timedelta(days)}])
    assert season.strength(postdated_signals) == strength


@pytest.mark.parametrize(
    ("paper", "strength"),
    [
        ({"printed": f"Biên bản ngày {REVIEW_DAY:%d/%m/%Y}"}, None),
        ({"printed": "Biên bản ngày 31 tháng 12 năm 2099"}, "STRONG"),
        ({"printed": "Thông báo của cụm", "date": REVIEW_DAY + timedelta(1)}, "STRONG"),
        ({"printed": "Biên bản ngày 31/12/2099", "date": REVIEW_DAY}, None),
        ({"printed": "Biên bản ngày 31/11/2099"}, None),
        ({"printed": "Biên bản về việc hội thi ngày 31/12/2099"}, None),
    ],
)
def test_a_paper_without_a_date_goes_by_the_day_in_its_title(paper, strength):
    season = Played(A="893")
    season.adjust("A", "7", documents=[paper])
    assert season.strength(postdated_signals) == strength


def test_a_later_paper_that_was_typed_in_two_ways_is_one_signal_with_all_its_points():
    season = Played(A="893")
    for kind, points in (("Biên bản số", "4"), ("BB", "3")):
        season.adjust("A", points, documents=[{"printed": f"{kind} 5/BB ngày 31/12/2099"}])
    assert season.strength(postdated_signals) == "STRONG"


@pytest.mark.parametrize(
    ("own", "others", "total", "strength"),
    [
        ("5", ("0", "0", "2"), "898", "STRONG"), ("5", ("0", "0", "2.01"), "898", "WEAK"),
        ("4.99", ("0", "0", "0"), "898", None), ("4.99", ("-1", "-1", "-1"), "898", "WEAK"),
        ("5", ("0", "0", "5"), "898", None), ("5", ("0", "0", "0"), "870", "WEAK"),
        ("5", ("0", "0", "0"), "799", "STRONG"), ("0", ("-5", "-5", "-1"), "901", "WEAK"),
    ],
)  # fmt: skip
@pytest.mark.parametrize("leader", "HD")
def test_a_leading_unit_is_compared_with_the_ordinary_members(leader, own, others, total, strength):
    season = Played(**{"H": "500", "D": "500", leader: total}, A="800", B="700", C="700")
    other_leader = "D" if leader == "H" else "H"
    for unit, points in zip((leader, other_leader, *"ABC"), (own, "-20", *others), strict=True):
        season.adjust(unit, points, by=DEPUTY)
    assert season.strength(own_unit_signals) == strength


@pytest.mark.parametrize(
    ("total", "cut", "next_cut", "strength"),
    [
        ("905", "10", "5", "STRONG"), ("905", "10", "5.01", "WEAK"), ("905", "9.99", "0", "WEAK"),
        ("905", "10", "10.01", None), ("903", "5", "0", "WEAK"), ("903", "4.99", "0", None),
        ("902", "10", "0", "STRONG"), ("901.99", "10", "0", None), ("912", "10", "0", None), ("911.99", "10", "0", "WEAK"),
    ],
)  # fmt: skip
def test_a_rival_is_cut_most_and_falls_behind_the_head(total, cut, next_cut, strength):
    season = Played(H="902", A=total, B="700", C="700", E="700")
    season.adjust("A", f"-{cut}")
    season.adjust("B", f"-{next_cut}")
    assert season.strength(rival_signals) == strength
    assert all(
        "nhiều nhất" in signal.says
        for signal in rival_signals(season.record())
        if not Decimal(next_cut)
    )


def grant(season, **levels):
    for unit, level in levels.items():
        verdict = Verdict(headline="ELIGIBLE", requested=level, points="915", award=level)
        decided = AwardDecided(
            outcome="GRANTED",
            level=level,
            authority="CITY",
            document=PAPER,
            verdict=verdict,
            contradicts=False,
        )
        season.add(f"award/2024/{unit}", decided)


@pytest.mark.parametrize(
    ("rivals_award", "part", "units"),
    [("CITY_MERIT", MOVES_AWARD, ["H", "A"]), ("CITY_FLAG", ONLY_STRONG, ["H"])],
)
def test_without_quotas_a_strong_signal_ranks_by_the_grant_that_followed_the_rank(
    rivals_award, part, units
):
    season = Played(H="910", A="915", B="700", C="700")
    season.adjust("H", "9")
    grant(season, H="CITY_FLAG", A=rivals_award)
    (signal,) = own_unit_signals(season.record())
    assert (signal.priority[0], [row.unit for row in signal.table.rows]) == (part, units)


@pytest.mark.parametrize(
    ("rivals_award", "strength"), [("CITY_MERIT", "STRONG"), ("CITY_FLAG", "WEAK")]
)
def test_without_quotas_the_grants_show_what_a_rival_s_cut_decided(rivals_award, strength):
    season = Played(H="919", A="934", B="700", C="700")
    season.adjust("A", "-19")
    assert season.strength(rival_signals) == "WEAK"
    grant(season, H="CITY_FLAG", A=rivals_award)
    assert season.strength(rival_signals) == strength


def test_a_raise_that_only_breaks_a_tie_changes_the_other_unit_s_rank():
    season = Played(H="915", A="915", B="700", C="700")
    season.adjust("H", "6")
    (signal,) = own_unit_signals(season.record())
    assert signal.stake == "PLACE"
    assert [(row.unit, row.cells[1]) for row in signal.table.rows] == [
        ("H", ("1",)),
        ("A", ("2", "1")),
    ]


def test_only_the_two_nearest_units_are_rivals():
    for second, units in ("906", [("A", "H")]), ("904", []):
        season = Played(H="902", A="905", B="903", C=second)
        season.adjust("A", "-10")
        assert [signal.units for signal in rival_signals(season.record())] == units


@pytest.mark.parametrize(
    ("total", "points", "given", "strength"),
    [
        ("904", "-5", {}, "STRONG"), ("904", "-4.99", {}, "WEAK"), ("905", "-5", {}, "WEAK"), ("904", "0", {}, None),
        ("904", "-5", {"reason": "thiếu"}, None), ("904", "-5", {"documents": [PAPER]}, None),
    ],
)  # fmt: skip
def test_a_change_needs_a_reason_or_a_document(total, points, given, strength):
    season = Played(A=total)
    season.score("A", points, **given)
    assert season.strength(unexplained_signals) == strength


def test_a_reason_that_was_erased_is_a_reason():
    season = Played(A="904")
    season.score("A", "-5")
    card = season.known["scorecard/2024/A"]
    card[-1] = card[-1].model_copy(update={"commitment": "x", "erased": True})
    assert season.strength(unexplained_signals) is None


@pytest.mark.parametrize(
    ("notified", "days_before", "points", "strength"),
    [
        (True, 1, "7", "STRONG"),
        (True, 1, "6.99", "WEAK"),
        (True, 0, "7", None),
        (False, 1, "7", None),
    ],
)
def test_a_change_is_backdated_if_recorded_after_the_notice_and_dated_before(
    notified, days_before, points, strength
):
    season = Played(A="893")
    if notified:
        season.notify("A")
    season.adjust("A", points, on=NOTICE_DAY - timedelta(days=days_before))
    season.notify("A")
    assert season.strength(backdated_signals) == strength


def seen(code, unit, *positions, strong=False, stake="NONE", points=1):
    return SignalKind(code, "", "", "FACT").signal(
        "",
        cluster="C1",
        units=[unit],
        positions=positions,
        strong=strong,
        points=Decimal(points),
        stake=Stake(stake),
    )


def test_signals_are_listed_by_award_then_threshold_then_strength_and_routine_review_last():
    def of(stake, **more):
        return replace(
            CROSSED.signal(
                "",
                cluster="C1",
                units=["A"],
                positions=[1],
                strong=more.pop("strong", False),
                stake=stake,
            ),
            **more,
        )

    expected = [
        of(Stake("AWARD", rank=0), strong=True), of(Stake("AWARD", rank=0)), of(Stake("AWARD", rank=1), strong=True),
        of(Stake("AWARD", threshold=Decimal(900))), of(Stake(), strong=True), of(Stake("PLACE")), of(Stake()),
        of(Stake("AWARD", rank=0), routine=True), of(Stake("PLACE"), routine=True),
    ]  # fmt: skip
    assert all(one.order < other.order for one, other in pairwise(expected))
    assert [signal.listed for signal in expected] == [*[True] * 5, False, False, True, False]


@pytest.mark.parametrize(
    ("days_before", "expected"), [(0, ["CROSSED", "OWN_UNIT"]), (1, ["BACKDATED", "OWN_UNIT"])]
)
def test_a_crossing_follows_the_notice_unless_it_is_dated_before_it(days_before, expected):
    season = Played(is_dated=True, H="895", A="800", B="700")
    season.notify("H")
    season.adjust("H", "6", on=NOTICE_DAY - timedelta(days=days_before))
    assert sorted(s.signal for s in season.signals() if s.strength == "STRONG") == expected


@pytest.mark.parametrize(
    ("early", "late", "when"),
    [
        ("6", None, "khi rà soát"),
        (None, "6", "sau khi đã thông báo kết quả"),
        ("2", "4", "khi rà soát và sau khi đã thông báo kết quả"),
    ],
)
def test_the_signal_on_a_leading_unit_says_when_it_gained(early, late, when):
    season = Played(H="895", A="800", B="700")
    if early:
        season.adjust("H", early)
    season.notify("H")
    if late:
        season.adjust("H", late, on=NOTICE_DAY)
    (signal,) = (s for s in season.signals() if s.signal == "OWN_UNIT")
    assert f"được cộng 6,00 điểm {when};" in signal.says


def test_a_crossing_is_dropped_if_signals_as_strong_have_all_its_events():
    crossing = seen("CROSSED", "A", 1, 2, strong=True)
    first = seen("X", "A", 1, strong=True)
    assert crossing not in _without_repeats([crossing, first, seen("Y", "A", 2, strong=True)], ())
    assert crossing in _without_repeats([crossing, first, seen("Y", "A", 2)], ())
    backdated = seen("BACKDATED", "A", *crossing.positions, strong=True, stake="AWARD")
    assert crossing in _without_repeats([crossing, backdated], ())


@pytest.mark.parametrize(("total", "later", "strength"), [(895, 20, None), (880, 15, "STRONG")])
def test_a_gain_is_measured_by_what_it_decides_today(total, later, strength):
    played = Played(A=total)
    played.adjust("A", 6)
    played.explain("A", "II")
    played.adjust("A", later, "II", on=NOTICE_DAY)
    strengths = [
        signal.strength for signal in crossed_signals(played.record()) if not signal.routine
    ]
    assert strengths == ([strength] if strength else [])


def test_a_small_later_trim_hides_no_crossing():
    played = Played(A=895)
    played.adjust("A", 6)
    played.adjust("A", "-0.5", on=NOTICE_DAY)
    assert [signal.stake for signal in crossed_signals(played.record()) if not signal.routine] == [
        "AWARD"
    ]


def test_a_head_that_reviews_itself_first_is_weighed_against_its_reviewed_rival():
    played = Played(H=920, A=950)
    played.quotas(CITY_FLAG=1)
    played.adjust("H", 15)
    played.adjust("A", -20, on=NOTICE_DAY)
    record = played.record()
    assert record.stakes.of_changes(record.units["H"], record.units["H"].changes).is_award


def test_a_trim_by_the_council_does_not_hide_that_a_head_raised_itself():
    season = with_one_flag(H="915", A="920", B="800")
    season.adjust("H", "12")
    season.adjust("H", "-1", by=COUNCIL, on=NOTICE_DAY)
    (signal,) = own_unit_signals(season.record())
    assert (signal.strength, signal.stake) == ("STRONG", "AWARD")
    assert "số điểm còn lại của việc này: Đơn vị H – điểm: 926,00 → 915,00" in signal.at_stake


@pytest.mark.parametrize(("returned", "strength"), [("0", "WEAK"), ("10", "STRONG")])
def test_a_larger_cut_elsewhere_does_not_hide_the_cut_that_gives_the_head_an_award(
    returned, strength
):
    season = with_one_flag(H="940", A="948", B="925", C="915", E="895", F="875")
    season.adjust("A", "-12")
    season.adjust("B", "-15")
    season.adjust("B", returned, by=COUNCIL)
    (signal,) = rival_signals(season.record())
    assert (signal.units, signal.strength, signal.listed) == (("A", "H"), strength, True)
    assert "nhiều nhất" not in signal.says
