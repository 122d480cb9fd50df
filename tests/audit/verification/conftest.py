"""A ledger with its log at work, which a test may spoil: nobody checks it at the end."""

import time

import pytest

from tests.log.conftest import spoilable, spoiled, with_events

__all__ = ["logged", "spoiled"]


@pytest.fixture
def logged(postgres, template, tmp_path):
    """Four hundred and twenty events, witnessed once, by the real time."""
    with spoilable(postgres, with_events(postgres, template, tmp_path, 420), tmp_path) as logged:
        logged.clock = lambda: int(time.time())
        logged.round()
        yield logged
