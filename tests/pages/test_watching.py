"""Readers who wait together share an answer, and none gets one that was begun before it came."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import count
from threading import Event, Semaphore

import pytest

from api.pages import watching
from ledger.aggregates.unit import Unit
from tests.journal.putting import UNDER, rename


@pytest.fixture
def waiting(monkeypatch):
    """Counts who begins to wait; these threads are not a server's."""
    arrivals = Semaphore(0)

    @contextmanager
    def only_waiting():
        arrivals.release()
        yield True

    monkeypatch.setattr(watching, "only_waiting", only_waiting)
    return arrivals


@pytest.fixture
def watch(stand):
    def request(ask):
        stand.ledger.kept.look()
        return watching.watched(stand.ledger, "2024", ask)

    with ThreadPoolExecutor(4) as threads:
        yield lambda ask: threads.submit(request, ask)


def test_those_who_come_during_an_answer_share_the_next(watch, waiting):
    answers, begun = count(), Event()

    def slowly():
        begun.set()
        assert all(waiting.acquire(timeout=30) for _ in range(3))
        return next(answers)

    assert watch(answers.__next__).result() == 0
    first = watch(slowly)
    assert begun.wait(30)
    later = [watch(answers.__next__) for _ in range(3)]
    assert [one.result() for one in (first, *later)] == [1, 2, 2, 2]


@pytest.mark.usefixtures("waiting")
@pytest.mark.parametrize(("events", "pauses"), [(9, 0), (10, 1)])
def test_only_a_busy_ledger_makes_readers_pause(stand, watch, monkeypatch, events, pauses):
    ticks, slept = count(1), []
    monkeypatch.setattr(watching, "monotonic", lambda: next(ticks) / 10)
    monkeypatch.setattr(watching, "sleep", slept.append)

    def while_others_record():
        for _ in range(events):
            stand.journal.decide(Unit, "unit/PA", rename, under=UNDER)

    watch(while_others_record).result()
    assert watch(lambda: "fresh").result() == "fresh"
    assert len(slept) == pauses
