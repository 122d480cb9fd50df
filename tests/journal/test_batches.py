"""The runner in batches: each event takes effect once, whatever happens to the runner."""

from contextlib import ExitStack, closing
from queue import SimpleQueue

import psycopg
import pytest
from eventsourcing.persistence import IntegrityError, OperationalError
from eventsourcing.projection import ProjectionRunner
from psycopg.sql import SQL

from ledger.journal.batches import BatchProjection, BatchRunner, BatchView
from ledger.journal.history_marks import mark_at
from ledger.journal.notifications import Bookmark, HistoryChanged
from tests import server
from tests.conftest import standing
from tests.journal.test_notifications import RENAMED, library_settings, write
from tests.journal.wire import wire

TABLE = "create table if not exists seen (log text, position int, stream text, upto int)"


class Seeing(BatchProjection):
    def process_batch(self, cursor, batch):
        rows = [(batch.log, event.position, event.stream, batch.upto) for event in batch.events]
        cursor.executemany("insert into seen values (%s, %s, %s, %s)", rows)


class Clearing(Seeing):
    def clear(self, cursor, log):
        cursor.execute("delete from seen where log = %s", (log,))
        return True


class Team:
    """A team's own database, and runners that write to it."""

    def __init__(self, address, views):
        self.address, self._views = address, views
        self.sql = views.enter_context(psycopg.connect(address, autocommit=True)).execute

    def runner(self, ledger, projection=Seeing, *, address=None, name=None, **more):
        view = self._views.enter_context(closing(BatchView.at(address or self.address)))
        view.sql_create_statements.append(SQL(TABLE))
        view.create_table()
        return BatchRunner(ledger.application(name=name)(), projection(view), every=0.01, **more)

    def seen(self, column="position"):
        return [row[0] for row in self.sql(f"select {column} from seen order by log, position")]


@pytest.fixture
def team(postgres):
    with server.database(postgres) as address, ExitStack() as views:
        yield Team(address, views)


def reach(runner, position):
    runner.projection.view.wait(runner.application.name, position, timeout=20)


def test_batches_are_bounded_and_a_filter_advances_over_other_events(stand, team):
    class Renamings(Seeing):
        topics = (RENAMED,)

    runner = team.runner(stand.ledger, Renamings, size=3)
    assert runner.catch_up() == 0
    write(stand.ledger, *"AAABBCDE")
    assert runner.catch_up() == runner.catch_up() == 8
    assert (team.seen(), team.seen("upto")) == ([2, 3, 5], [3, 3, 6])
    view, name = runner.projection.view, runner.application.name
    assert view.max_tracking_id(name) == 8
    with pytest.raises(IntegrityError), view.datastore.transaction() as cursor:
        view.track(cursor, name, Bookmark(8))


@pytest.mark.resting
def test_runners_at_once_take_turns_and_none_fails(stand, team):
    failures = []
    one, other, third = (team.runner(stand.ledger, size=2, failed=failures.append) for _ in "123")
    with one, other:
        for _ in range(10):
            write(stand.ledger, "A", "B", "C")
            assert third.catch_up() == stand.journal.head()[0]
        write(stand.ledger, "A")
        reach(third, 31)
    assert (team.seen(), failures) == ([*range(1, 32)], [])


@pytest.mark.parametrize("when", ["before", "after"])
def test_a_connection_lost_at_the_commit_neither_loses_nor_repeats_a_batch(stand, team, when):
    write(stand.ledger, *"ABC")
    failures = []
    with wire(team.address) as through:
        runner = team.runner(stand.ledger, address=through.conninfo, size=2, failed=failures.append)
        through.tear("COMMIT", when)
        with runner:
            reach(team.runner(stand.ledger), 3)
    assert (team.seen(), through.torn) == ([1, 2, 3], 1)
    assert [type(failure) for failure in failures] == [OperationalError]


def test_a_batch_that_fails_is_reported_once_and_repeated_until_it_succeeds(stand, team):
    write(stand.ledger, *"ABC")
    failures = SimpleQueue()
    runner = team.runner(stand.ledger, size=2, failed=failures.put)
    team.sql("alter table seen add constraint fault check (position <> 2)")
    with pytest.raises(IntegrityError):
        runner.catch_up()
    with runner:
        assert "fault" in str(failures.get(timeout=20))
        assert (team.seen(), type(runner.error)) == ([], IntegrityError)
        team.sql("alter table seen drop constraint fault")
        reach(runner, 3)
    assert (team.seen(), runner.error, failures.empty()) == ([1, 2, 3], None, True)


def test_a_runner_stops_while_its_batch_waits_for_a_lock(stand, team):
    write(stand.ledger, "A")
    runner = team.runner(stand.ledger)
    waiting = "select from pg_locks where not granted and relation = 'seen'::regclass"
    with psycopg.connect(team.address) as blocker:
        blocker.execute("lock table seen")
        with runner:
            while not team.sql(waiting).rowcount:
                assert runner.error is None
    assert team.seen() == []
    assert runner.catch_up() == 1


@pytest.mark.parametrize("others", ["", "X", "XY", "XYZ"])
def test_another_history_is_noticed_and_only_that_ledger_is_filled_again(
    stand, team, postgres, template, others
):
    write(stand.ledger, *"AB")
    for name in (None, "another"):
        team.runner(stand.ledger, name=name).catch_up()
    with standing(postgres, template) as restored:
        write(restored.ledger, *others)
        cannot = team.runner(restored.ledger)
        assert not cannot.start_again()
        with pytest.raises(HistoryChanged):
            cannot.catch_up()
        can = team.runner(restored.ledger, Clearing)
        assert can.catch_up() == len(others)
        assert team.seen("stream") == [f"unit/{unit}" for unit in f"AB{others}"]
        assert can.start_again()
        assert team.seen("log") == ["another", "another"]
        assert can.catch_up() == len(others)


def test_outdated_rows_are_filled_again_once(stand, team):
    class Renamed(Clearing):
        def outdated(self, cursor, log):
            old = "select from seen where log = %s and stream = 'old'"
            return cursor.execute(old, (log,)).rowcount > 0

    write(stand.ledger, *"ABC")
    runner = team.runner(stand.ledger, Renamed, size=2)
    runner.catch_up()
    team.sql("update seen set stream = 'old'")
    assert runner.catch_up() == 3
    assert team.seen("stream") == ["unit/A", "unit/B", "unit/C"]


def test_a_projection_that_has_read_ahead_goes_on_from_there(stand, team):
    class Ahead(Seeing):
        def process_batch(self, cursor, batch):
            super().process_batch(cursor, batch)
            with stand.ledger.glancing() as connection:
                return Bookmark(3, mark_at(connection, 3)) if batch.after == 0 else None

    write(stand.ledger, *"ABCD")
    assert team.runner(stand.ledger, Ahead, size=1).catch_up() == 4
    assert team.seen() == [1, 4]


def test_the_librarys_own_runner_feeds_a_projection_in_batches_of_one(stand, team):
    write(stand.ledger, *"AB")
    team.sql(TABLE)
    runner = ProjectionRunner(
        application_class=stand.ledger.application(),
        projection_class=Seeing,
        view_class=BatchView,
        env=library_settings(team.address),
    )
    with closing(runner.view), runner:
        runner.wait(2, timeout=20)
    assert team.seen() == team.seen("upto") == [1, 2]
