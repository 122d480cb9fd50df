"""UNEVEN and TWICE: what reprimands cost."""

import statistics
from datetime import timedelta
from decimal import Decimal

import pytest

from ledger.inspection.signals.deducted_twice import deducted_twice_signals
from ledger.inspection.signals.uneven_deductions import priced_reprimands, uneven_signals
from ledger.rulebook.regulation import Tariff, regulation
from tests.inspection.signals.seasons import REVIEW_DAY, Played
from tests.inspection.signals.whole_years import Year, leaf, paper


def priced(*prices, rules=None, cluster="C1", total="902"):
    """Others were reprimanded and paid these prices; so was A, which has paid nothing yet."""
    year = Year(rules=rules)
    for n, price in enumerate(prices):
        year.enter(f"U{n}", "700", cluster=cluster)
        year.reprimand(n + 1, f"U{n}")
        year.deduct(f"U{n}", price, n + 1)
    year.enter("A", total)
    year.reprimand(412, "A")
    return year


def with_tariff(points):
    tariff = Tariff(on="REPRIMAND", points=points, clause="B.I")
    return regulation().model_copy(update={"tariffs": (tariff,)})


@pytest.mark.parametrize(
    ("prices", "usual"), [("55", None), ("555", 5), ("552", 5), ("5522", None), ("532", None)]
)
def test_the_usual_price_is_that_of_more_than_half_of_three_deductions_or_else_the_commonest(
    prices, usual
):
    year = priced(*prices).agree("A")
    (row,) = (row for row in priced_reprimands(year.record()) if row.unit.code == "A")
    commonest = min(statistics.multimode(map(int, prices)))
    assert (row.usual_price, row.basis) == ((usual, "CLUSTER") if usual else (commonest, "OTHER"))
    (signal,) = (one for one in uneven_signals(year.record()) if one.units == ("A",))
    assert signal.strength == ("STRONG" if row.usual_price == 5 else "WEAK")
    assert signal.says.endswith(f"trừ {row.usual_price:.0f},00 điểm.")


def test_a_reminder_is_compared_with_its_own_tariff():
    rules = with_tariff("-2")
    reminder = Tariff(on="REMINDER", points="-1", clause="B.I")
    year = priced("2", rules=rules.model_copy(update={"tariffs": (*rules.tariffs, reminder)}))
    year.deduct("A", 2, 412)
    for number, paid in ((7, 1), (8, 2)):
        year.enter(f"N{number}", "700")
        year.reprimand(number, f"N{number}", kind="NHAC_NHO")
        year.deduct(f"N{number}", paid, number)
    assert [signal.units for signal in uneven_signals(year.agree().record())] == [("N8",)]


def test_a_paper_that_cost_nothing_is_told_once_the_card_is_agreed():
    year = priced(*"555")
    assert year.strength(uneven_signals) is None
    (signal,) = uneven_signals(year.agree().record())
    assert signal.says == (
        "Đơn vị A bị phê bình tại «Văn bản số 412/UBND-VP» nhưng chưa bị trừ điểm; trong cụm, "
        "khối, văn bản cùng loại thường trừ 5,00 điểm."
    )
    assert (signal.points, signal.stake) == (5, "AWARD")


def test_the_season_gives_the_price_where_the_cluster_has_none_but_only_for_the_same_kind():
    year = priced(*"555", cluster="C2")
    year.reprimand(413, "A", kind="NHAC_NHO")
    (signal,) = year.agree().signals()
    assert "412" in signal.says
    assert "trong năm" in signal.says


def test_the_tariff_is_the_price_whatever_others_paid():
    year = priced(*"555", rules=with_tariff("-3"))
    year.deduct("A", 3, 412)
    signals = list(uneven_signals(year.agree().record()))
    assert [signal.units for signal in signals] == [("U0",), ("U1",), ("U2",)]
    assert signals[0].says.endswith("đã bị trừ 5,00 điểm; mức trừ theo quy định là 3,00 điểm.")


@pytest.mark.parametrize(
    ("total", "paid", "strength"),
    [
        ("904.99", None, "STRONG"), ("905", None, "WEAK"), ("902", "0.01", "WEAK"),
        ("902", "5", None), ("906", "10", "STRONG"), ("906", "9.99", "WEAK"),
    ],
)  # fmt: skip
def test_a_difference_of_five_that_decides_an_award_is_strong(total, paid, strength):
    year = priced(*"555", total=total)
    if paid:
        year.deduct("A", paid, 412)
    assert year.agree().strength(uneven_signals) == strength


@pytest.mark.parametrize(("tariff", "strength"), [("-0.50", "STRONG"), ("-0.49", "WEAK")])
def test_on_a_scale_of_a_hundred_half_a_point_is_strong(tariff, strength):
    year = Year(leaf("I", "100"), leaf("P", "5", "penalty"), rules=with_tariff(tariff))
    year.enter("A", "90.20", scale={"total": "100"})
    year.reprimand(412, "A")
    assert year.agree().strength(uneven_signals) == strength


@pytest.mark.parametrize(("lost", "strength"), [("-25", None), ("-24.99", "WEAK")])
def test_a_penalty_line_at_its_limit_can_lose_no_more(lost, strength):
    year = priced(*"555")
    year.adjust("A", lost, "P")
    assert year.agree().strength(uneven_signals) == strength


def test_what_a_unit_deducted_itself_is_not_uneven_but_a_second_deduction_is_twice():
    year = priced(*"555")
    own = year.enter("B", "904", "-2", cites=paper(436))
    year.reprimand(436, "B")
    assert year.strength(deducted_twice_signals) is None
    again = year.deduct("B", 5, 436)
    record = year.agree("B").record()
    assert list(uneven_signals(record)) == []
    (signal,) = deducted_twice_signals(record)
    assert (signal.strength, signal.stake, signal.points) == ("STRONG", "AWARD", 5)
    assert signal.positions == (own, again)
    assert signal.says.endswith("của Đơn vị B: lần đầu 2,00 điểm, sau đó thêm 5,00 điểm.")


@pytest.mark.parametrize(
    ("total", "second", "days_later", "given_back", "strength"),
    [
        ("912", -9, 1, 0, "STRONG"),
        ("950", -9, 1, 0, "WEAK"),
        ("912", -8, 1, 0, None),
        ("912", -9, 0, 0, None),
        ("912", -9, 1, 9, None),
    ],
)
def test_another_document_counts_twice_if_it_is_cited_for_the_same_cut_on_another_day(
    total, second, days_later, given_back, strength
):
    year, minutes = Played(A=total, H="700"), [{"printed": "Biên bản số 24/BB-CT"}]
    year.adjust("A", -9, documents=minutes)
    later = REVIEW_DAY + timedelta(days_later)
    year.adjust("A", second, on=later, documents=minutes)
    if given_back:
        year.adjust("A", given_back, on=later)
    assert year.strength(deducted_twice_signals) == strength


def test_a_further_cut_on_one_of_the_days_does_not_hide_the_repetition():
    year, minutes = Played(A="921", H="700"), {"printed": "Biên bản số 24/BB-CT"}
    first = year.adjust("A", -9, documents=[minutes])
    year.adjust("A", -9, documents=[minutes])
    with_subject = [minutes | {"subject": "Về việc kiểm tra"}]
    later = year.adjust("A", -9, on=REVIEW_DAY + timedelta(1), documents=with_subject)
    (signal,) = deducted_twice_signals(year.record())
    assert (signal.positions, signal.strength) == ((first, later), "STRONG")


def test_a_deduction_that_was_given_back_is_not_counted_twice():
    year = priced()
    year.deduct("A", 5, 412)
    year.adjust("A", 5, "P")
    year.deduct("A", 5, 412)
    assert year.strength(deducted_twice_signals) is None


@pytest.mark.parametrize(("paid", "differences"), [(10, []), (7, [3]), (12, [2])])
def test_one_deduction_for_two_papers_is_compared_with_both_prices(paid, differences):
    year = priced(*"555")
    year.reprimand(413, "A")
    both = {"printed": "Trừ theo số 412/UBND-VP và số 413/UBND-VP"}
    year.adjust("A", -Decimal(paid), "P", documents=[both])
    assert [signal.points for signal in uneven_signals(year.agree().record())] == differences


def test_a_unit_s_undeducted_reprimands_are_weighed_together():
    year = priced("5", total="907")
    year.reprimand(413, "A")
    first, second = uneven_signals(year.agree("A").record())
    assert (first.strength, first.grouping_key) == ("STRONG", second.grouping_key)
    assert first.at_stake.startswith("Nếu trừ 10,00 điểm cho cả 2 văn bản chưa trừ")
