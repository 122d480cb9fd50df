"""A reckoned function runs again when something that it read has changed, and only then."""

import weakref
from contextvars import copy_context

import pytest

from ledger.aggregates.unit import Unit
from ledger.journal import reckoning
from ledger.journal.journal import Cut
from ledger.journal.reckoning import reckoned
from ledger.kernel.refusals import Unknown
from tests.journal.putting import UNDER, rename

RUNS = []


@reckoned
def version(read, unit):
    RUNS.append(unit)
    return read.state(Unit, unit).version


@reckoned
def versions(read):
    RUNS.append("all")
    return [version(read, Unit.part(s, Unit.stream_key[0])) for s in read.streams("unit/")]


@reckoned
def existing(read, unit):
    if not read.state(Unit, unit).version:
        raise Unknown(unit)
    return (unit,)


@reckoned
def exists(read, unit):
    RUNS.append("exists")
    try:
        return bool(existing(read, unit))
    except Unknown:
        return False


@pytest.fixture
def change(stand):
    return lambda unit: stand.journal.decide(Unit, f"unit/{unit}", rename, under=UNDER).events[0]


@pytest.fixture
def ask(stand):
    """The answer to a request of its own, and which functions ran for it."""

    def request(function, *arguments, cut=None, **supposed):
        RUNS.clear()
        stand.ledger.cache.refresh()
        read = stand.ledger.reckoning(cut)
        return function(read.supposing(**supposed) if supposed else read, *arguments), [*RUNS]

    return lambda *given, **named: copy_context().run(request, *given, **named)


def test_only_what_read_a_changed_stream_or_list_runs_again(ask, change):
    change("PA"), change("PB")
    assert ask(versions) == ([1, 1], ["all", "PA", "PB"])
    assert ask(versions) == ([1, 1], [])
    change("PB")
    assert ask(versions) == ([1, 2], ["PB", "all"])
    change("PC")
    assert ask(versions) == ([1, 2, 1], ["all", "PC"])


@pytest.mark.parametrize("list_first", [True, False])
def test_a_stream_with_an_empty_code_is_not_the_list_of_its_kind(ask, change, list_first):
    change("PA")
    asked = [((versions,), [1]), ((version, ""), 0)]
    for question, answer in asked if list_first else reversed(asked):
        assert ask(*question)[0] == answer


def test_a_caught_refusal_is_not_kept_and_an_equal_tuple_changes_nothing(ask, change):
    assert ask(exists, "PA") == (False, ["exists"])
    change("PA")
    assert ask(exists, "PA") == (True, ["exists"])
    change("PA")
    assert ask(exists, "PA") == (True, [])


def test_the_past_and_a_supposition_use_the_present_and_leave_it_as_it_is(ask, change):
    change("PA"), change("PB"), ask(versions)
    last = change("PB")
    assert ask(versions)[0] == [1, 2]
    assert ask(versions, cut=Cut(2)) == ([1, 1], ["PB", "all"])
    assert ask(versions, cut=Cut(1))[0] == [1]
    assert ask(versions, cut=Cut(3, last.on.replace(year=2000)))[0] == [0, 0]
    assert ask(versions, without=[last]) == ([1, 1], ["PB", "all"])
    coming = last.model_copy(update={"stream": "unit/PC", "version": 1, "position": 4})
    assert ask(versions, coming=[coming]) == ([1, 2, 1], ["all", "PC"])
    assert ask(versions) == ([1, 2], [])


def test_what_a_request_records_after_its_look_counts(stand, change):
    def request():
        stand.ledger.cache.refresh()
        before = versions(stand.ledger.reckoning())
        change("PA")
        return before, versions(stand.ledger.reckoning())

    assert copy_context().run(request) == ([], [1])


@pytest.mark.parametrize("bound", ["MOST_EVENTS", "MOST_RESULTS"])
def test_a_full_memory_is_given_up(ask, change, monkeypatch, bound):
    change("PA"), ask(versions)
    monkeypatch.setattr(reckoning, bound, 1)
    assert ask(versions) == ([1], ["all", "PA"])


def test_a_result_that_nobody_asks_for_again_keeps_no_outdated_value_alive(ask, change):
    unit = reckoned(lambda read: read.state(Unit, "PA"))
    assert ask(reckoned(lambda read: unit(read).version))[0] == 0
    first = weakref.ref(ask(unit)[0])
    assert first() is not None
    change("PA"), ask(unit)
    assert first() is None
