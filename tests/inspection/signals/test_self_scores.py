"""SAME_FILE and COPIED: what the self-scores of two units have in common."""

import random

import pytest

from ledger.inspection.signals.copied import copied_signals
from ledger.inspection.signals.same_file import same_file_signals
from tests.inspection.signals.whole_years import Year, leaf

FILE = "ab" * 32
KEYED = {"number": "7", "symbol": "BC", "issuer": "UBND", "date": "2024-11-01"}


def citing(*documents):
    year = Year()
    for n, document in enumerate(documents):
        year.enter(f"U{n}", "900", cluster=f"C{n + 1}", cites={"file": FILE} | document)
    return year


@pytest.mark.parametrize(
    ("titles", "strength"),
    [("a", None), ("aA", "WEAK"), ("ab", "STRONG"), ("aab", "STRONG"), ("abcd", None)],
)
def test_a_file_of_two_or_three_units_is_strong_under_different_titles(titles, strength):
    year = citing(*({"printed": title} for title in titles))
    assert year.strength(same_file_signals, year.sent()) == strength


def test_references_with_one_key_are_one_document_and_the_later_unit_is_named_first():
    (signal,) = same_file_signals(citing({"printed": "a"} | KEYED, {"printed": "b"} | KEYED).sent())
    assert (signal.strength, signal.units, signal.cluster) == ("WEAK", ("U1", "U0"), "C2")


def test_a_reprimand_of_both_units_is_no_shared_evidence():
    year = citing({"printed": "a"}, {"printed": "b"})
    year.reprimand(412, "U0", "U1", file=FILE)
    assert year.strength(same_file_signals, year.sent()) is None


TABLE = [leaf(f"L{n}", "50") for n in range(20)]


@pytest.mark.parametrize(
    ("partial", "differing", "strength"),
    [
        (4, 0, None), (5, 0, "WEAK"), (7, 0, "WEAK"), (8, 2, "STRONG"), (8, 3, "WEAK"),
        (8, 4, "WEAK"), (8, 5, None),
    ],
)  # fmt: skip
def test_self_scores_are_alike_by_the_lines_that_differ_and_agree(partial, differing, strength):
    year, full = Year(*TABLE), 19 - partial - differing
    year.enter("A", *[41] * partial, *[50] * full, *[42] * differing)
    year.enter("B", *[41] * partial, *[50] * full, *[43] * differing, cluster="C2")
    assert year.strength(copied_signals, year.sent()) == strength


def test_equal_points_on_another_table_are_no_copy():
    year = Year(*TABLE)
    year.enter("A", *[41] * 20)
    year.table = [row | {"name": "Khác"} for row in TABLE]
    year.enter("B", *[41] * 20, cluster="C2")
    assert year.strength(copied_signals, year.sent()) is None


def test_each_of_many_equal_forms_is_told_once_with_the_first():
    year = Year(*TABLE)
    for unit in "ABCD":
        year.enter(unit, *[41] * 9, *[50] * 11)
    signals = list(copied_signals(year.sent()))
    assert [signal.units for signal in signals] == [("B", "A"), ("C", "A"), ("D", "A")]
    assert signals[0].says.endswith("ở cả 20 tiêu chí, trong đó 9 tiêu chí không đạt điểm tối đa.")


def test_the_index_finds_whom_a_comparison_of_all_pairs_finds():
    year, chance, forms = Year(*TABLE), random.Random(1), []  # noqa: S311
    for n in range(120):
        form = [*chance.choice(forms)] if n > 5 else chance.choices((50, 50, 45, 40), k=20)
        for line in chance.sample(range(20), chance.randrange(14)):
            form[line] = chance.choice((50, 50, 45, 40, 0))
        forms.append(form)
        year.enter(f"U{n}", *form)

    def alike(one, other):
        same = [a for a, b in zip(one, other, strict=True) if a == b]
        return len(same) >= 16 and sum(0 < points < 50 for points in same) >= 5

    expected = {f"U{n}" for n, form in enumerate(forms) if any(alike(form, f) for f in forms[:n])}
    assert 20 < len(expected) < 100
    assert {signal.units[0] for signal in copied_signals(year.sent())} == expected
