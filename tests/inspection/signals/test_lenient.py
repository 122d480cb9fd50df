"""LENIENT: the units that a cluster cuts, against the rest of the season."""

from fractions import Fraction

import pytest

from ledger.inspection.signals.lenient import cluster_cuts, lenient_signals
from tests.inspection.signals.whole_years import Year


def reviewed(*clusters):
    """Each cluster has so many units cut, of so many."""
    year = Year()
    for c, (cut, size) in enumerate(clusters, start=1):
        for n in range(size):
            year.enter(f"U{c}-{n}", "800", cluster=f"C{c}")
            if n < cut:
                year.adjust(f"U{c}-{n}", "-0.01")
    return year


@pytest.mark.parametrize(
    ("clusters", "chance", "named"),
    [
        (((0, 2), (7, 7), (7, 7)), Fraction(6, 120), ["C1"]),
        (((0, 2), (7, 7), (6, 6)), Fraction(6, 105), []),
        (((2, 2), (0, 7), (0, 7)), Fraction(6, 120), ["C1"]),
        (((0, 10), (10, 10)), None, []),
    ],
)
def test_a_cluster_stands_out_among_three_at_five_in_a_hundred(clusters, chance, named):
    record = reviewed(*clusters).agree().whole()
    assert cluster_cuts(record)[0].p_value == chance
    assert [signal.cluster for signal in lenient_signals(record)] == named


def test_a_cluster_is_compared_only_when_its_review_is_over():
    year = reviewed((0, 5), (4, 5), (5, 5), (5, 5))
    year.agree(*(unit for unit in year.points if not unit.startswith("U1")))
    assert year.strength(lenient_signals, year.whole()) is None
    (signal,) = lenient_signals(year.agree(*(f"U1-{n}" for n in range(5))).whole())
    assert (signal.strength, signal.units, len(signal.positions)) == ("WEAK", (), 5)
    assert signal.says == (
        "Cụm 1 giảm điểm của 0 trong 5 đơn vị khi rà soát; các cụm, khối khác giảm điểm của 14 "
        "trong 15."
    )
