"""Answers that a request may keep: never older than what was recorded before the request came."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from contextvars import copy_context

import psycopg
import pytest

from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.unit import Unit
from ledger.journal.reckoning import reckoned
from ledger.kernel.values import VIETNAM, end_of_day
from ledger.projections.shipped import PROJECTIONS
from tests.journal.putting import CARD, UNDER, rename, submit
from tests.opening import open_ledger


@pytest.fixture
def asked(stand):
    """How many units there are, asked in a context of its own, and how often that was counted."""
    counted = []

    def count():
        counted.append(len(stand.journal.streams("unit/")))
        return counted[-1]

    def ask(*, looks=True, at=None):
        def request():
            if looks:
                stand.ledger.cache.refresh()
                read = stand.ledger.reckoning()
                assert read.streams("unit/") == stand.journal.streams("unit/", read.cut)
            return stand.ledger.cache.cached_result("units", count, at=at)

        return copy_context().run(request), len(counted)

    return ask


def add_unit(stand, code):
    stand.journal.decide(Unit, f"unit/{code}", rename, under=UNDER)


def test_an_answer_is_asked_anew_only_after_something_that_it_rests_on(stand, asked):
    add_unit(stand, "PA")
    assert asked() == (1, 1)
    assert asked() == (1, 1)
    stand.journal.decide(Scorecard, CARD, submit, under=UNDER)
    assert asked() == (1, 1)
    add_unit(stand, "PB")
    assert asked() == (2, 2)


def test_who_has_not_looked_gets_nothing_kept(stand, asked):
    add_unit(stand, "PA")
    assert asked() == (1, 1)
    assert asked(looks=False) == (1, 2)


def test_who_came_before_somebody_else_looked_need_not_look(stand, asked):
    kept, came = stand.ledger.cache, time.monotonic()
    assert asked() == (0, 1)
    add_unit(stand, "PA")

    def request(since):
        kept.refresh(since)
        return kept.cached_result("units", lambda: -1)

    assert copy_context().run(request, came) == 0  # it may not know of what came after it
    assert copy_context().run(request, time.monotonic()) == -1


def test_a_past_state_before_the_last_change_is_always_asked_for(stand, asked):
    add_unit(stand, "PA")
    add_unit(stand, "PB")
    assert asked(at=2) == (2, 1)
    assert asked(at=2) == (2, 1)
    assert asked(at=1) == (2, 2)


def test_a_crowd_is_never_told_less_than_was_recorded_before_it_asked(stand, asked):
    def one(n):
        add_unit(stand, f"P{n}")
        before = len(stand.journal.streams("unit/"))
        assert asked()[0] >= before

    with ThreadPoolExecutor(8) as crowd:
        list(crowd.map(one, range(24)))
    assert asked()[0] == 24


def test_an_answer_that_rests_on_one_stream_outlasts_changes_of_the_others(stand):
    def request(answer):
        stand.ledger.cache.refresh()
        return stand.ledger.cache.cached_result(
            "name", lambda: (answer, stand.ledger.state(Unit, "PA"))
        )[0]

    assert copy_context().run(request, "first") == "first"
    add_unit(stand, "PB")
    assert copy_context().run(request, "second") == "first"
    add_unit(stand, "PA")
    assert copy_context().run(request, "third") == "third"


def through_a_reckoning(ledger):
    inner = reckoned(lambda read: read.state(Unit, "PA").version)
    outer = reckoned(lambda read: (inner(read),))
    outer(ledger.reckoning())  # from here on it is answered from the memory
    return lambda: outer(ledger.reckoning())


def through_an_answer(ledger):
    def inner():
        return ledger.cache.cached_result("inner", lambda: ledger.state(Unit, "PA").version)

    inner()
    return inner


def select(ledger, query):
    with ledger.glancing() as connection:
        return connection.execute(query).fetchall()


WAYS_TO_READ = {
    "a stream": lambda ledger: lambda: ledger.journal.histories(["unit/PA"]),
    "streams by prefix": lambda ledger: lambda: ledger.journal.below("unit/"),
    "a list of streams": lambda ledger: lambda: ledger.journal.streams("unit/"),
    "streams at a moment": lambda ledger: lambda: ledger.histories(["unit/PA"], None)[0],
    "a kind": lambda ledger: lambda: ledger.of_kinds(ledger.cut(None)[0], Unit),
    "a read model": lambda ledger: lambda: select(ledger, "select unit from reading.unit"),
    "a reckoning": through_a_reckoning,
    "another answer": through_an_answer,
}


@pytest.mark.parametrize("way", WAYS_TO_READ)
def test_an_answer_is_outdated_by_what_it_has_read_and_by_nothing_else(stand, way):
    def request(n):
        stand.ledger.cache.refresh()
        ask = WAYS_TO_READ[way](stand.ledger)
        return stand.ledger.cache.cached_result("asked", lambda: (n, ask()))[0]

    add_unit(stand, "PB")
    assert copy_context().run(request, 1) == 1
    stand.journal.decide(Scorecard, CARD, submit, under=UNDER)
    assert copy_context().run(request, 2) == 1
    add_unit(stand, "PA")
    assert copy_context().run(request, 3) == 3


@pytest.mark.parametrize(
    "read",
    [
        lambda ledger: select(ledger, "select from desk.forms"),
        lambda ledger: select(ledger, "select now()"),
        lambda ledger: ledger.clocks(),
    ],
)
def test_an_answer_that_reads_what_no_event_changes_is_not_kept_and_warns(stand, read):
    def request(n):
        stand.ledger.cache.refresh()
        with pytest.warns(UserWarning, match="which no event changes"):
            return stand.ledger.cache.cached_result("asked", lambda: (n, read(stand.ledger)))[0]

    assert [copy_context().run(request, n) for n in (1, 2)] == [1, 2]


def test_an_answer_as_of_today_is_kept_until_any_event(stand):
    def request(n):
        stand.ledger.cache.refresh()
        today = end_of_day(stand.ledger.clocks().now.astimezone(VIETNAM).date())
        return stand.ledger.cache.cached_result("asked", lambda: (n, stand.ledger.cut(today)))[0]

    add_unit(stand, "PA")
    assert [copy_context().run(request, n) for n in (1, 2)] == [1, 1]
    add_unit(stand, "PB")
    assert copy_context().run(request, 3) == 3


def test_an_answer_is_made_again_from_another_source(stand):
    def request(n, source):
        stand.ledger.cache.refresh()
        return stand.ledger.cache.cached_result("made", lambda: n, source=[source])

    assert [copy_context().run(request, *one) for one in enumerate("aab")] == [0, 0, 2]


@pytest.mark.parametrize("instead", [0, 1, 2, 3])
def test_nothing_is_kept_when_the_head_went_back_or_its_hash_differs(stand, asked, instead):
    add_unit(stand, "PA")
    add_unit(stand, "PB")
    assert asked() == (2, 1)
    history = stand.ledger._recorder.history_generation()
    with psycopg.connect(stand.owner) as owner:
        owner.execute("set session_replication_role = replica")
        lost = [f"reading.{table.name}" for one in PROJECTIONS for table in one.tables]
        for table in (*lost, "ledger.entries", "ledger.stream_keys", "ledger.events"):
            owner.execute(f"delete from {table}")
        owner.execute("update ledger.head set position = 0")
    with closing(open_ledger(stand.service, pool=1)) as other:
        for n in range(instead):
            other.journal.decide(Scorecard, f"{CARD}{n}", submit, under=UNDER)
    assert asked() == (0, 2)
    assert asked() == (0, 2)
    assert stand.ledger._recorder.history_generation() == history + 1


def test_an_answer_about_everything_is_asked_anew_after_an_event_of_any_kind(stand):
    def request(answer):
        stand.ledger.cache.refresh()
        return stand.ledger.cache.cached_result("all", lambda: (answer, stand.journal.since(0)))[0]

    add_unit(stand, "PA")
    assert [copy_context().run(request, n) for n in (1, 2)] == [1, 1]
    stand.journal.decide(Scorecard, CARD, submit, under=UNDER)
    assert copy_context().run(request, 3) == 3
