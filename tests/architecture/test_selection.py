"""What leaves `make test` or rests in `make slow` is still run."""

from types import SimpleNamespace

import pytest

from tests import seeds
from tests.selection import TESTS, WALKS, check_mission, mark_slow


def matrix(module, size, **options):
    marks = [[] for _ in range(size)]
    return [
        SimpleNamespace(
            nodeid=f"tests/{module}::test[{n}]",
            get_closest_marker=lambda _: pytest.mark.rotates(**options),
            add_marker=own.append,
            marks=own,
        )
        for n, own in enumerate(marks)
    ]


def running(items, *pinned):
    seeds.rotate(items, [items[n].nodeid for n in pinned])
    return [n for n, item in enumerate(items) if pytest.mark.resting not in item.marks]


@pytest.mark.parametrize(("size", "chosen"), [(1, [0]), (2, [1]), (5, [1]), (14, [3, 9])])
def test_a_fixed_part_of_every_matrix_runs(size, chosen):
    assert running(matrix("log/test_faults.py", size)) == chosen


def test_a_pinned_variant_runs_beside_that_part_or_in_its_place():
    assert running(matrix("log/test_faults.py", 14), 4) == [3, 4, 9]
    assert running(matrix("log/test_faults.py", 14, only_pinned=True), 4) == [4]


def test_a_pin_must_name_a_test():
    first, second = matrix("log/test_faults.py", 2)
    seeds.check_pins([first], [first.nodeid])
    with pytest.raises(pytest.UsageError, match="names no test"):
        seeds.check_pins([first], [second.nodeid])


@pytest.mark.parametrize(
    "module", ["acts/test_policy.py", "attacks/test_x.py", "format_4/test_x.py"]
)
def test_rights_tampering_and_stored_formats_cannot_rotate(module):
    with pytest.raises(pytest.UsageError, match="every commit"):
        seeds.rotate(matrix(module, 2))


def collected(name, *fixtures, marks=()):
    marks = {*marks}
    return SimpleNamespace(
        nodeid=f"tests/acts/test_x.py::{name}", path=TESTS / "acts/test_x.py", marks=marks,
        fixturenames=fixtures, get_closest_marker=marks.__contains__,
        add_marker=lambda mark: marks.add(mark.name),
    )  # fmt: skip


def test_a_test_with_a_database_is_slow_unless_the_mission_names_it():
    items = [
        collected("pure"),
        collected("named[1]", "postgres"),
        collected("named[2]", "postgres", marks=["slow"]),
        collected("new", "postgres"),
        collected("own_server", marks=["database"]),
    ]
    mark_slow(items, ["tests/acts/test_x.py::named"])
    assert [item.marks for item in items] == [set(), set(), {"slow"}, *[{"slow", "database"}] * 2]


def test_a_line_of_the_mission_must_name_a_quick_test():
    items = [collected("quick"), collected("long", marks=["slow"])]
    check_mission(items, ["tests/acts/test_x.py", "tests/acts/test_x.py::quick"])
    for name in "long", "renamed":
        with pytest.raises(pytest.UsageError, match=name):
            check_mission(items, [f"tests/acts/test_x.py::{name}"])


def test_at_most_four_walks_are_pinned():
    assert 0 < sum(f"season/{WALKS.name}::" in pin for pin in seeds.PINNED) <= 4
