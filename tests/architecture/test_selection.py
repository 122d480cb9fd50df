"""What leaves `make test` or rests at a commit is still run."""

from types import SimpleNamespace

import pytest

from tests import seeds
from tests.conftest import SLOW_MODULES


def matrix(module, size):
    marks = [[] for _ in range(size)]
    return [
        SimpleNamespace(
            nodeid=f"tests/{module}::test[{n}]",
            get_closest_marker=lambda _: pytest.mark.rotates,
            add_marker=own.append,
            marks=own,
        )
        for n, own in enumerate(marks)
    ]


@pytest.mark.parametrize("size", [1, 2, 5, 14])
def test_every_commit_runs_a_variant_and_every_variant_has_its_turn(size, monkeypatch):
    turns = []
    for commit in range(seeds.VARIANT_PARTS):
        monkeypatch.setattr(seeds, "_commit", lambda commit=commit: commit)
        seeds.rotate(items := matrix("log/test_faults.py", size))
        turns.append({item.nodeid for item in items if pytest.mark.resting not in item.marks})
    assert all(turns)
    assert len(set().union(*turns)) == size


@pytest.mark.parametrize(
    "module", ["acts/test_policy.py", "attacks/test_x.py", "format_4/test_x.py"]
)
def test_rights_tampering_and_stored_formats_cannot_rotate(module):
    with pytest.raises(pytest.UsageError, match="every commit"):
        seeds.rotate(matrix(module, 2))


def test_the_slow_modules_exist_and_leave_others_in_their_folders():
    for module in SLOW_MODULES:
        assert module.is_file()
        assert {*module.parent.glob("test_*.py")} - SLOW_MODULES, module
