"""When the bench fails a figure."""

import pytest

from bench import judging
from bench.figures import DEFAULT
from bench.judging import KINDS, count_faults, is_slower

COUNTS = dict.fromkeys(KINDS, 1000)


@pytest.mark.parametrize("kind", KINDS)
def test_a_count_may_fall_or_rise_by_a_tenth_and_no_more(kind):
    assert not count_faults(COUNTS | {kind: 1}, COUNTS)
    assert not count_faults(COUNTS | {kind: 1100}, COUNTS)
    assert count_faults(COUNTS | {kind: 1101}, COUNTS) == [f"{kind}: 1,101, committed 1,000"]


def test_a_figure_or_a_count_that_is_missing_in_the_file_fails():
    assert count_faults(COUNTS, None) == ["missing in counts.toml"]
    assert count_faults({"calls": 5, "rows": 1}, {"calls": 5})


def test_a_count_that_is_no_longer_taken_fails():
    assert count_faults(COUNTS | {"statements": 0}, COUNTS)
    assert count_faults({"calls": 1000}, COUNTS)


@pytest.mark.parametrize(
    ("ratios", "fails"), [([1.49], False), ([3.0, 1.49], False), ([1.5, 1.5], True)]
)
def test_a_time_fails_at_one_and_a_half_times_seen_twice(ratios, fails):
    first, *later = ratios
    assert is_slower(first, later.pop) is fails
    assert not later


def test_written_counts_are_read_back(tmp_path):
    figures = {"own-files": {"calls": 1_234_567}, "rebuild": COUNTS}
    judging.write(figures, tmp_path / "counts.toml")
    assert judging.read(tmp_path / "counts.toml") == figures


def test_the_committed_file_has_exactly_the_default_figures():
    assert judging.read().keys() == DEFAULT.keys()
