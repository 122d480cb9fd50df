"""A ledger with its log at work, which a test may spoil: nobody checks it at the end."""

import pytest

from tests.audit.verification.lived import copy_of, witnessed
from tests.log.conftest import spoiled

__all__ = ["logged", "spoiled"]


@pytest.fixture(scope="module")
def original(postgres, template, tmp_path_factory):
    """Four hundred and twenty events, witnessed once, by the real time."""
    with witnessed(postgres, template, tmp_path_factory.mktemp("original")) as logged:
        yield logged


@pytest.fixture
def logged(postgres, original, tmp_path):
    with copy_of(postgres, original, tmp_path) as logged:
        yield logged
