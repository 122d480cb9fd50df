"""`make explore`: resting tests, and property tests on new examples, for a limited time."""

import os
import shlex
import signal
import time
from collections.abc import Generator
from random import Random

import pytest
from hypothesis import is_hypothesis_test

AGAIN_SECONDS = 20
"""A test that catches the interruption is interrupted again after this time."""


class TimeIsUp(pytest.skip.Exception):
    """Interrupts the running test; `except Exception` lets it through."""


class Exploring:
    """A pytest plugin. `seed` gives the order of the tests, and is also that of Hypothesis."""

    def __init__(self, minutes: float, seed: str) -> None:
        self.seed, self.has_passed = seed, False
        # Workers inherit the deadline from the process that starts them.
        self.deadline = float(
            os.environ.setdefault("EXPLORE_UNTIL", str(time.time() + 60 * minutes))
        )

    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        items[:] = [
            item
            for item in items
            if item.get_closest_marker("resting") or is_hypothesis_test(item.obj)
        ]
        Random(self.seed).shuffle(items)  # noqa: S311 — no secret

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_setup(self) -> Generator[None]:
        yield from self._until_the_deadline()

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_call(self) -> Generator[None]:
        yield from self._until_the_deadline()

    def _until_the_deadline(self) -> Generator[None]:
        """Skip a test that the deadline interrupts, even if its cleanup then raises an error."""
        signal.signal(signal.SIGALRM, _interrupt)
        try:
            signal.setitimer(signal.ITIMER_REAL, max(self.deadline - time.time(), 1), AGAIN_SECONDS)
            yield
        except BaseException as error:
            if _was_interrupted(error):
                pytest.skip("time is up")
            raise
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> None:
        if time.time() >= self.deadline:
            item.add_marker(pytest.mark.skip("time is up"))

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """A run in which no test came to its end is no success."""
        if session.exitstatus == pytest.ExitCode.OK and not self.has_passed:
            session.exitstatus = pytest.ExitCode.NO_TESTS_COLLECTED

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.has_passed |= report.when == "call" and report.passed

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        stats, say = terminalreporter.stats, terminalreporter.write_line
        terminalreporter.section(f"explored with SEED={self.seed}")
        for report in stats.get("passed", ()):
            say(f"passed: {report.nodeid}")
        for report in (*stats.get("failed", ()), *stats.get("error", ())):
            say(
                f"repeat: .venv/bin/pytest --hypothesis-seed={self.seed} {shlex.quote(report.nodeid)}"
            )
            if "hypothesis" in report.keywords:
                say("   pin: give the test its falsifying example with @example")
            elif "test_the_laws_hold" in report.nodeid:
                say("   give the fault a test of its own")
            else:
                say("   let CI run it: remove `resting`, or list a variant in tests/pinned.txt")


def _interrupt(*_: object) -> None:
    raise TimeIsUp


def _was_interrupted(error: BaseException | None) -> bool:
    if isinstance(error, BaseExceptionGroup):
        return any(map(_was_interrupted, error.exceptions))
    return error is not None and (
        isinstance(error, TimeIsUp) or _was_interrupted(error.__context__)
    )
