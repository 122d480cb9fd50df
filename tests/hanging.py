"""A pytest plugin that gives teardowns the time limit `faulthandler_timeout`.

Pytest cancels that limit when a test fails, so a fixture that is stuck afterwards would hang the run.
"""

import faulthandler
import os

import pytest

_STDERR = pytest.StashKey[int]()


def pytest_configure(config: pytest.Config) -> None:
    config.stash[_STDERR] = stderr = os.dup(2)  # during a test, 2 itself is captured
    config.add_cleanup(lambda: os.close(stderr))


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    if seconds := float(item.config.getini("faulthandler_timeout")):
        faulthandler.dump_traceback_later(seconds, exit=True, file=item.config.stash[_STDERR])
