"""The library carries every act."""

import pytest
from eventsourcing.application import Application, Repository
from eventsourcing.domain import Aggregate, DomainEventProtocol
from eventsourcing.persistence import EventStore
from eventsourcing.system import (
    Follower,
    MultiThreadedRunner,
    ProcessApplication,
    SingleThreadedRunner,
    System,
)
from eventsourcing.utils import get_topic, resolve_topic

from ledger.acts.dry_runs import PreviewJournal
from ledger.aggregates.unit import Unit, UnitRenamed
from ledger.journal.decided_events import FIRST_PART, DecidedEvent, assign_positions
from ledger.journal.journal import Act
from ledger.journal.recorder import AppendRequest
from ledger.kernel.events import TOPICS
from ledger.public import version_of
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


class Collecting(Follower):
    def __init__(self, env=None):
        super().__init__(env)
        self.received = []

    def policy(self, domain_event, processing_event):
        self.received.append(domain_event)


class Sighting(Aggregate):
    def __init__(self, stream):
        self.stream = stream


class Sightings(ProcessApplication):
    def policy(self, domain_event, processing_event):
        processing_event.collect_events(Sighting(domain_event.originator_id))


def followed(stand, follower):
    leader = stand.ledger.application()()
    follower.follow(leader.name, leader.notification_log)
    follower.pull_and_process(leader.name)
    return follower.received


def test_the_librarys_follower_gets_every_event_as_it_was_recorded(stand):
    stand.journal.record([Act(Unit, f"unit/P{n}", rename) for n in range(25)], under=UNDER)
    received = followed(stand, Collecting())
    assert [event.model_dump() for event in received] == [
        event.model_dump() for event in stand.journal.all()
    ]
    assert (received[0].originator_id, received[0].whose) == ("unit/P0", UNDER.by.body)
    assert version_of(stand.ledger, received[0]).counts == 1


def test_the_librarys_get_topic_gives_the_stored_topic_and_so_filters(stand):
    for _ in range(2):
        act = stand.journal.decide(Unit, "unit/PA", rename, under=UNDER)

    class Renamings(Collecting):
        topics = (get_topic(UnitRenamed),)

    (event,) = followed(stand, Renamings())
    assert event.position == act.position
    assert get_topic(type(event)) == get_topic(type(act.events[0])) == UnitRenamed.topic
    for topic, kind in TOPICS.items():
        assert get_topic(kind) == get_topic(resolve_topic(topic)) == topic


@pytest.mark.parametrize("runner_class", [SingleThreadedRunner, MultiThreadedRunner])
def test_a_ledger_leads_a_system_of_the_library(stand, runner_class):
    application = stand.ledger.application()
    stand.journal.decide(Unit, "unit/PA", rename, under=UNDER)
    with runner_class(System([[application, Sightings, Collecting]])) as runner:
        sightings, last = runner.get(Sightings), runner.get(Collecting)
        sightings.pull_and_process(application.name)
        last.recorder.wait(sightings.name, 1, timeout=20)
        assert [event.stream for event in last.received] == ["unit/PA"]
