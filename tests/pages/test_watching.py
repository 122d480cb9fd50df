"""Readers who wait together share an answer, and none gets one that was begun before it came."""

from contextvars import copy_context
from itertools import count

import pytest

from api.heavy_work import WATCHING, queue_of
from api.pages import shared_answers
from ledger.aggregates.unit import Unit
from tests.journal.putting import UNDER, rename


@pytest.fixture
def slept(monkeypatch):
    """The pauses made. The clock goes on by a second each time that it is read."""
    pauses = []
    monkeypatch.setattr(shared_answers, "monotonic", count(1).__next__)
    monkeypatch.setattr(shared_answers, "sleep", pauses.append)
    return pauses


@pytest.fixture
def watch(stand):
    def request(came, ask):
        stand.ledger.cache.refresh()
        return shared_answers.shared_answer(stand.ledger, "2024", came, ask)

    return lambda *given: copy_context().run(request, *given)


@pytest.mark.usefixtures("slept")
def test_those_who_come_during_an_answer_share_the_next(watch):
    answers = count()
    assert [watch(came, answers.__next__) for came in (0, 0.5, 1.2, 1.8)] == [0, 0, 1, 1]
    assert queue_of("GET", "/seasons/{season}") is WATCHING


@pytest.mark.parametrize(("events", "pause"), [(9, 0), (10, 1)])
def test_only_a_busy_ledger_makes_readers_pause(stand, watch, slept, events, pause):
    def while_others_record():
        for _ in range(events):
            stand.journal.decide(Unit, "unit/PA", rename, under=UNDER)

    watch(0, while_others_record)
    assert watch(2, lambda: "fresh") == "fresh"
    assert slept == [pause]
