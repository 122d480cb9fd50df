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


def test_a_pin_must_name_a_test_that_runs():
    running, resting = collected("running"), collected("resting", marks=["resting"])
    seeds.check_pins([running, resting], [running.nodeid])
    for pin in resting.nodeid, collected("renamed").nodeid:
        with pytest.raises(pytest.UsageError, match="names no test"):
            seeds.check_pins([running, resting], [pin])


@pytest.mark.parametrize("mark", ["resting", "rotates"])
@pytest.mark.parametrize(
    ("module", "name", "subject"),
    [
        ("acts/test_policy.py", "test_it[1]", "rights"),
        ("attacks/test_x.py", "test_it", "tampering"),
        ("forgery/test_x.py", "test_it", "forgery"),
        ("format_4/test_x.py", "test_it", "stored formats"),
        ("desk/test_x.py", "test_an_erased_name_is_gone", "erasure"),
        ("log/test_faults.py", "test_it", "crashes"),
        ("cli/test_x.py", "test_a_kill_leaves_nothing", "crashes"),
        ("operations/backup/test_x.py", "test_it", "restoring"),
    ],
)
def test_some_subjects_never_rest(module, name, subject, mark):
    seeds.check_resting([collected(name, module=module), collected("test_it", marks=[mark])])
    with pytest.raises(pytest.UsageError, match=f"{subject}.* every commit"):
        seeds.check_resting([collected(name, module=module, marks=[mark])])


def collected(name, *fixtures, marks=(), module="acts/test_x.py"):
    marks = {*marks}
    return SimpleNamespace(
        nodeid=f"tests/{module}::{name}", path=TESTS / module, marks=marks,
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


def test_a_resting_test_leaves_the_quick_ones():
    mark_slow([item := collected("pure", marks=["resting"])])
    assert item.marks == {"resting", "slow"}


def test_a_line_of_the_mission_must_name_a_quick_test():
    items = [collected("quick"), collected("long", marks=["slow"])]
    check_mission(items, ["tests/acts/test_x.py", "tests/acts/test_x.py::quick"])
    for name in "long", "renamed":
        with pytest.raises(pytest.UsageError, match=name):
            check_mission(items, [f"tests/acts/test_x.py::{name}"])


def test_one_walk_is_pinned():
    assert sum(f"season/{WALKS.name}::" in pin for pin in seeds.PINNED) == 1
