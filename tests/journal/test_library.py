"""The library carries every act."""

import pytest
from eventsourcing.application import Application, Repository
from eventsourcing.domain import DomainEventProtocol
from eventsourcing.persistence import EventStore

from ledger.acts.dry_runs import PreviewJournal
from ledger.aggregates.unit import Unit
from ledger.journal.decided_events import FIRST_PART, DecidedEvent, assign_positions
from ledger.journal.journal import Act
from ledger.journal.recorder import AppendRequest
from tests.journal.putting import UNDER, rename


def test_an_act_is_loaded_and_saved_by_the_librarys_own_methods(stand, monkeypatch):
    calls = {}
    for kind, name in (Repository, "get"), (EventStore, "put"), (Application, "save"):

        def watched(*given, _own=getattr(kind, name), _name=name, **named):
            return calls.setdefault(_name, _own(*given, **named))

        monkeypatch.setattr(kind, name, watched)
    (event,) = stand.journal.decide(Unit, "unit/PA", rename, under=UNDER).events
    assert [*calls] == ["get", "put", "save"]
    assert (calls["get"].id, calls["get"].version) == ("unit/PA", 0)
    assert isinstance(event, DomainEventProtocol)
    assert [r.notification for r in calls["save"]] == stand.journal.notification_log.select(1, 9)


def test_an_act_on_several_streams_is_saved_by_the_library_too(stand, monkeypatch):
    saved = []
    monkeypatch.setattr(stand.journal, "_notify", saved.extend)  # the library's hook after `save`
    acts = [Act(Unit, f"unit/P{n}", rename) for n in range(3 * FIRST_PART)]
    events = stand.journal.record(acts, under=UNDER).events
    assert [r.notification.id for r in saved] == [r.position for r in events] != []


def test_outside_an_act_nothing_is_saved(stand):
    (event,) = stand.journal.decide(Unit, "unit/PA", rename, under=UNDER).events
    ((next_one,),) = assign_positions(
        [DecidedEvent("unit/PA", 2, event.facts, UNDER)], 2, event.recorded_at
    )
    for anything in event, next_one, stand.journal.repository.get("unit/PA"):
        with pytest.raises(NotImplementedError, match="only an act"):
            stand.journal.save(anything)
    assert stand.journal.head()[0] == 1


def test_positions_that_are_drawn_and_not_used_leave_no_gap(stand):
    request = AppendRequest(1, {"unit/PA": ()}, None, {})
    with (
        pytest.raises(RuntimeError, match="not all used"),
        stand.journal.recorder.transaction(request),
    ):
        pass
    assert stand.journal.decide(Unit, "unit/PA", rename, under=UNDER).position == 1


def test_the_end_of_a_rehearsal_does_not_close_the_journal(stand):
    PreviewJournal(stand.journal)
    assert not stand.journal.closing.is_set()
