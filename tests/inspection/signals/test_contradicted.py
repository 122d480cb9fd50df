"""CONTRADICTED: full points against registrations, attendance and party ratings."""

from datetime import date, timedelta

import pytest

from ledger.aggregates.meeting import AbsenceExplained, MeetingHeld, MeetingKind
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.aggregates.year import ModelRegistered
from ledger.inspection.signals.contradicted import contradicted_signals
from tests.inspection.signals.seasons import PAPER
from tests.inspection.signals.whole_years import AGREED_ON, Year, leaf

WORDS = "Đăng ký mô hình trong tháng 01"
LAST_DAY = date(2024, 1, 31)


def scored(*more, total="890", points="15", **line):
    """A has the points on line F; B, C and D have none there."""
    year = Year(leaf("I", "985"), leaf("F", "15", **line), *more)
    year.enter("A", total, points)
    for unit in "BCD":
        year.enter(unit, "700")
    return year


def register(year, units, on=LAST_DAY):
    for unit in units:
        event = ModelRegistered.model_construct(
            unit=unit, registered_on=on, sent_to=("COUNCIL", "HEAD")
        )
        year.add("year/2024/C1", event, on=on)
    return year


@pytest.mark.parametrize(
    ("total", "points", "registered", "strength"),
    [
        ("899.99", "15", "BC", "STRONG"), ("900", "15", "BC", "WEAK"), ("890", "14.99", "BC", None),
        ("890", "15", "B", None), ("890", "15", "ABC", None),
    ],
)  # fmt: skip
def test_a_missing_registration_counts_where_half_registered(total, points, registered, strength):
    year = scored(total=total, points=points, rewards="REGISTERED_IN_TIME")
    assert register(year, registered).strength(contradicted_signals) == strength


def test_a_late_registration_is_recorded_and_so_counts_anywhere():
    year = register(scored(rewards="REGISTERED_IN_TIME"), "A", LAST_DAY + timedelta(days=1))
    (signal,) = contradicted_signals(year.record())
    assert signal.says == (
        "Đơn vị A đạt tối đa 15,00 điểm ở tiêu chí F «F»; sổ ghi đơn vị đăng ký muộn 1 ngày."
    )
    assert signal.positions[-1] == year.position


def test_words_are_a_guess_and_only_where_no_fact_is_named():
    (signal,) = contradicted_signals(register(scored(name=WORDS), "BC").record())
    assert "đoán theo tên tiêu chí" in signal.says
    for year in (
        scored(name="Đăng ký hộ tịch"),
        scored(name=WORDS, rewards="ATTENDED"),
        scored(leaf("G", "5", "bonus", rewards="REGISTERED_IN_TIME"), name=WORDS),
    ):
        assert register(year, "BC").strength(contradicted_signals) is None


@pytest.mark.parametrize(
    ("days_before", "how", "strength"),
    [
        (1, "absent", "STRONG"), (0, "absent", None), (1, "present", None), (1, "wrote", None),
        (1, "explained", None),
    ],
)  # fmt: skip
def test_an_unexplained_absence_before_the_agreement_counts(days_before, how, strength):
    year = scored(rewards="ATTENDED")
    held = MeetingHeld.model_construct(
        kind=MeetingKind.THEMATIC, cluster="C1", held_on=AGREED_ON - timedelta(days=days_before),
        members=(*"ABCD",), present=(*"ABCD",) if how == "present" else (*"BCD",),
        absent_in_writing=("A",) if how == "wrote" else (),
    )  # fmt: skip
    year.add("meeting/2024/M1", held)
    if how == "explained":
        year.add("meeting/2024/M1", AbsenceExplained.model_construct(unit="A"))
    assert year.agree().strength(contradicted_signals) == strength


def lookup(key, points):
    return {"kind": "lookup", "table": [{"key": key, "points": points}]}


@pytest.mark.parametrize(
    ("level", "rule", "points"),
    [
        (None, None, []), ("EXCELLENT", None, []), ("GOOD", None, [15]),
        ("GOOD", lookup("GOOD", "12"), [3]), ("GOOD", lookup("tot", "15"), []),
    ],
)  # fmt: skip
def test_a_party_rating_below_the_highest_counts_for_what_the_table_takes_off(level, rule, points):
    year = scored(rewards="PARTY_RATED", rule=rule)
    if level:
        rated = PartyRatingRecorded(
            level=level, status="OFFICIAL", rated_by="Đảng ủy", as_of=date(2024, 11, 30),
            covers=["A"], document=PAPER,
        )  # fmt: skip
        year.add("party-rating/2024/DB", rated)
    assert [signal.points for signal in contradicted_signals(year.record())] == points
