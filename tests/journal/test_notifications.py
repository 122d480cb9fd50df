"""The library's notification log, subscription and runner, on a ledger."""

import inspect
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from itertools import islice
from uuid import uuid4

import psycopg
import pytest
from eventsourcing.persistence import OperationalError, Subscription
from eventsourcing.postgres import PostgresTrackingRecorder
from eventsourcing.projection import ApplicationSubscription, Projection, ProjectionRunner
from psycopg.conninfo import conninfo_to_dict

from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.unit import Unit
from ledger.journal import mapper, notifications
from ledger.journal.checking.checked_reads import CheckedReads, forget_events
from ledger.journal.notifications import HistoryChanged
from ledger.kernel.events import TOPICS, Chronicle
from tests.journal.putting import CARD, UNDER, adjust, open_review, rename, submit
from tests.journal.test_traps import hostile, owner  # noqa: F401 — a fixture
from tests.journal.wire import wire
from tests.opening import open_ledger

REGISTERED, RENAMED = "unit.registered.v1", "unit.renamed.v1"


@pytest.fixture(autouse=True)
def quick(monkeypatch):
    monkeypatch.setattr(notifications, "POLL_SECONDS", 0.01)


def write(ledger, *units):
    for unit in units:
        ledger.journal.decide(Unit, f"unit/{unit}", rename, under=UNDER)


def test_the_log_is_selected_as_the_library_specifies(stand):
    application = stand.ledger.application()()
    recorder = application.recorder

    def ids(*asked, **more):
        return [n.id for n in recorder.select_notifications(*asked, **more)]

    assert (recorder.max_notification_id(), ids(None, 10)) == (None, [])
    write(stand.ledger, "A", "A", "B", "A", "C")
    assert (application.name, recorder.max_notification_id()) == ("thidua.example.vn/thu", 5)
    assert ids(None, 10) == ids(0, 10) == ids(1, 10, 99) == [1, 2, 3, 4, 5]
    assert ids(2, 2) == ids(2, 10, 3) == ids(1, 2, inclusive_of_start=False) == [2, 3]
    assert ids(6, 10) == ids(99, 10) == ids(1, 0) == []
    assert ids(2, 2, topics=[REGISTERED]) == [3, 5]
    (fourth,) = application.notification_log.select(4, 1)
    assert (fourth.originator_id, fourth.originator_version, fourth.topic) == ("unit/A", 3, RENAMED)
    with pytest.raises(ValueError, match=r"unit\.renamd\.v1"):
        recorder.subscribe(topics=["unit.renamd.v1"])


def test_a_filter_finds_old_events_under_the_topic_that_they_are_upcast_to(stand, monkeypatch):
    write(stand.ledger, "A", "A", "B")
    application = stand.ledger.application()()
    with monkeypatch.context() as later:
        later.setitem(TOPICS, "unit.renamed.v2", TOPICS[RENAMED])
        later.setitem(mapper.UPCASTERS, RENAMED, lambda facts: ("unit.renamed.v2", facts))
        later.setattr(mapper, "_decoder", mapper._decoder.__wrapped__)
        forget_events()  # a later release is a new process
        with ApplicationSubscription(application, topics=["unit.renamed.v2"]) as events:
            event, _ = next(events)
        others = application.recorder.select_notifications(None, 9, topics=[REGISTERED])
    assert (event.position, event.topic) == (2, "unit.renamed.v2")
    assert [n.id for n in others] == [1, 3]


@pytest.mark.usefixtures("hostile")
def test_events_have_free_text_only_on_request_and_none_is_saved_whatever_the_environment(stand):
    for decision in (submit, open_review, adjust()):
        (*_, last) = stand.journal.decide(Scorecard, CARD, decision, under=UNDER).events
    for whole, reason in ((False, None), (True, "thiếu minh chứng")):
        application = stand.ledger.application(whole=whole)()
        with ApplicationSubscription(application, gt=last.position - 1) as events:
            event, tracking = next(events)
        assert (event.facts.reason, tracking.notification_id) == (reason, last.position)
        with pytest.raises(NotImplementedError, match="only an act"):
            application.events.put([event])
        application.close()
    assert stand.journal.head()[0] == last.position


def test_a_subscription_outlives_its_connection_and_has_no_thread(stand):
    write(stand.ledger, "A")
    with wire(stand.service) as through, closing(open_ledger(through.conninfo, pool=1)) as ledger:
        threads = set(threading.enumerate())
        with ApplicationSubscription(ledger.application()()) as events:
            assert set(threading.enumerate()) <= threads
            assert next(events)[0].position == 1
            through.tear("notification_id >", "after")
            with ThreadPoolExecutor(1) as reader:
                try:
                    read = reader.submit(lambda: [e.position for e, _ in islice(events, 2)])
                    write(stand.ledger, "A", "B")
                    assert (read.result(20), through.torn) == ([2, 3], 1)
                    rest = reader.submit(list, events)
                finally:
                    events.stop()
                assert rest.result(20) == []


def test_a_subscription_does_not_wait_for_what_cannot_come(stand):
    write(stand.ledger, "A")
    with closing(open_ledger(stand.service)) as ledger:
        recorder = ledger.application()().recorder
        with pytest.raises(HistoryChanged, match="số 2"):
            next(recorder.subscribe(gt=2))
    with pytest.raises(OperationalError, match="closed"):
        next(recorder.subscribe())


class Seen(PostgresTrackingRecorder):
    def note(self, event, tracking):
        with self.datastore.transaction(commit=True) as cursor:
            self._insert_tracking(cursor, tracking)
            cursor.execute("insert into seen values (%s, %s)", (event.position, event.stream))


class Seeing(Projection[Seen]):
    def process_event(self, domain_event, tracking):
        self.view.note(domain_event, tracking)


def library_settings(address):
    given = {"password": "", **conninfo_to_dict(address)}
    env = {
        f"POSTGRES_{n.upper()}": given[n] for n in ("dbname", "host", "port", "user", "password")
    }
    return env | {"PERSISTENCE_MODULE": "eventsourcing.postgres", "POSTGRES_POOL_SIZE": "1"}


def test_the_librarys_own_runner_processes_each_event_once_across_a_restart(stand):
    with psycopg.connect(stand.owner, autocommit=True) as connection:
        connection.execute("create table seen (position int, stream text)")
    for before, during in ("AB", "CD"):
        write(stand.ledger, before)
        runner = ProjectionRunner(
            application_class=stand.ledger.application(),
            projection_class=Seeing,
            view_class=Seen,
            env=library_settings(stand.owner),
        )
        with closing(runner.view.datastore), runner:
            write(stand.ledger, during)
            runner.wait(stand.journal.head()[0], timeout=20)
    seen = owner(stand, "select * from seen order by 1")
    assert seen == [(1, "unit/A"), (2, "unit/B"), (3, "unit/C"), (4, "unit/D")]


def test_the_library_has_the_private_names_that_we_use():
    """A new release of the library may change them without notice."""
    assert vars(Subscription).keys() >= {"__enter__", "__exit__", "stop"}
    subscription = notifications.JournalSubscription("recorder", CheckedReads(), 7, (RENAMED,))
    assert (subscription._recorder, subscription._topics) == ("recorder", (RENAMED,))
    tracking = inspect.signature(PostgresTrackingRecorder._insert_tracking)
    assert list(tracking.parameters) == ["self", "curs", "tracking"]


def test_the_repository_gives_a_state_at_each_version_and_drops_what_is_void(stand):
    states = []
    for decision in (submit, open_review, adjust("I.1", "1.00")):
        last = stand.journal.decide(Scorecard, CARD, decision, under=UNDER).position
        states.append(Scorecard.folded(CARD, stand.journal.histories([CARD])[CARD]))
    stand.journal.decide(
        Chronicle, CARD, lambda c: c.declare_error(last, reason="nhầm"), under=UNDER
    )
    repository = stand.ledger.application()().repository
    assert [repository.get(CARD, version=state.version) for state in states] == states
    assert repository.get(CARD) == states[1].but(version=states[2].version + 1)
    assert repository.get(CARD, projector_func=lambda _, events: len([*events])) == last + 1
    assert [stream in repository for stream in (CARD, f"{CARD}9", "card")] == [True, False, False]


def test_what_the_application_does_not_do_names_the_way(stand):
    write(stand.ledger, "A")
    application = stand.ledger.application()()
    with pytest.raises(NotImplementedError, match=r"ledger\.public\.put"):
        application.save(application.repository.get("unit/A"))
    with pytest.raises(NotImplementedError, match=r"repository\.get"):
        application.take_snapshot("unit/A")
    with pytest.raises(TypeError, match="scorecard/2024/PA"):
        application.repository.get(uuid4())
