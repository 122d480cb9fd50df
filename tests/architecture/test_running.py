"""A run of the tests cannot hang, and says where its CPU time went."""

import subprocess
import sys

from tests import timing
from tests.server import CLONE

STUCK = """
import threading, pytest

@pytest.fixture
def stuck_at_the_end():
    yield
    threading.Event().wait()

def test_it(stuck_at_the_end):
    assert False
"""
BUSY = """
import subprocess, sys

def test_it():
    work = "import time\\nwhile time.process_time() < 0.3: pass"
    subprocess.run([sys.executable, "-c", work])
"""


def run_pytest(folder, source, *options):
    (folder / "test_x.py").write_text(source)
    return subprocess.run(
        [sys.executable, "-m", "pytest", "--disable-plugin-autoload", *options],
        cwd=folder, env={"PYTHONPATH": str(CLONE)}, capture_output=True, text=True, timeout=60, check=False,
    )  # fmt: skip


def test_a_fixture_that_is_stuck_after_a_failure_ends_the_run(tmp_path):
    ran = run_pytest(tmp_path, STUCK, "-p", "tests.hanging", "-o", "faulthandler_timeout=0.5")
    assert (ran.returncode, "in stuck_at_the_end" in ran.stderr) == (1, True), ran.stderr


def test_a_tests_time_includes_the_programs_that_it_starts(tmp_path):
    assert run_pytest(tmp_path, BUSY, "-p", "tests.timing", "--times=times.csv").returncode == 0
    test, cpu, _ = (tmp_path / "times.csv").read_text().split(",")
    assert (test, float(cpu) >= 0.25) == ("test_x.py::test_it", True)


def test_times_are_summed_by_folder_and_by_file(tmp_path):
    (file := tmp_path / "times.csv").write_text(
        'tests/a/test_x.py::t[1],30,99\n"tests/a/b/test_y.py::t[1,2]",60,99\n'
        "tests/a/test_x.py::t[2],15,99\nledger/a/z.py::ledger.a.z.f,6,99\n"
    )
    rows = [line.split(maxsplit=2) for line in timing.summary(file).splitlines() if "." in line]
    assert rows == [
        ["1.75", "3", "tests/a"], ["0.10", "1", "ledger"], ["1.85", "4", "in all"],
        ["1.00", "1", "tests/a/b/test_y.py"], ["0.75", "2", "tests/a/test_x.py"], ["0.10", "1", "ledger/a/z.py"],
    ]  # fmt: skip
