"""One ledger has one directory for its log and its promises, and every host compares before it writes."""

import shutil
import sqlite3
import time
from contextlib import closing

import psycopg
import pytest

from ledger.aggregates.unit import Unit
from ledger.log.alarm import CannotRun
from ledger.log.entry_checks import connect_to_journal
from ledger.log.home import SecondLog, move_home
from ledger.log.tree_state import tree_state_file
from ledger.operations import bootstrap
from ledger.operations.health import ServiceHealth, ServicePart
from ledger.operations.probes import LATE_SECONDS, why_unproven
from ledger.proofs.signing.promises import PromisesLost
from ledger.settings import Settings
from tests.journal.putting import UNDER, rename
from tests.log.logged import LOG, WITNESS, as_superuser, roll_back
from tests.opening import KEY


class Host:
    """A data directory with the ledger's keys."""

    def __init__(self, stand, data, **more):
        self.stand = stand
        data.mkdir(exist_ok=True)
        keys = {"app_key": KEY.text(), "log_key": LOG.text(), "witness_key": WITNESS.text()}
        self.settings = Settings(data=data, database_url=stand.owner, **keys | more)
        self.keys = bootstrap.keyring(self.settings)

    def log(self):
        return bootstrap.open_log(self.settings, self.stand.service, self.keys)

    def ledger(self):
        self.promises = bootstrap.promises(self.settings)
        view = bootstrap.log_view(self.settings)
        return closing(
            bootstrap.open_ledger(
                self.stand.service, self.keys, pool=1, log=view, promises=self.promises
            )
        )

    def unwell(self, ledger):
        health = ServiceHealth(self.settings, self.stand.service, ledger, self.keys, self.promises)
        return health.faults()


def act(ledger):
    return ledger.journal.decide(Unit, "unit/U1", rename, under=UNDER).position


def on_another_machine(stand, directory):
    """Let the home have been made by a machine that is not this one."""
    as_superuser(stand, "update desk.log_home set machine = 'may-a/0'")
    file = directory / "log-home"
    marks = [line.split()[0] for line in file.read_text().splitlines() if line]
    file.write_text("".join(f"\n{mark} may-a/0" for mark in marks))


def test_an_empty_directory_and_a_copy_are_refused_and_a_moved_one_is_not(logged, tmp_path):
    stand, first = logged.stand, tmp_path / "a"
    logged.record(3)
    assert Host(stand, first).log().catch_up()
    shutil.copytree(first, tmp_path / "copy")
    for name, says in (("empty", "không phải thư mục đó"), ("copy", "chỉ là bản chép")):
        second = Host(stand, tmp_path / name)
        with pytest.raises(SecondLog, match=f"{first}.*{says}.*THIDUA_SHARED"):
            second.log()
        with pytest.raises(SecondLog):  # a command that records
            bootstrap.refuse_behind(second.settings, stand.service, second.keys)
    assert not [*(tmp_path / "empty").iterdir()]
    assert Host(stand, tmp_path / "web", log_key=None).log() is None  # the log runs elsewhere
    assert Host(stand, tmp_path / "b", shared=first).log().catch_up()

    first.rename(tmp_path / "renamed")
    assert Host(stand, tmp_path / "renamed").log().catch_up()
    shutil.copytree(tmp_path / "renamed", tmp_path / "other-disk")
    shutil.rmtree(tmp_path / "renamed")
    assert Host(stand, tmp_path / "other-disk").log().catch_up()
    with pytest.raises(SecondLog):
        Host(stand, tmp_path / "copy").log()


def test_a_copy_on_another_machine_is_the_home_only_when_told_and_then_the_only_one(
    logged, tmp_path
):
    stand, first, copy = logged.stand, tmp_path / "a", tmp_path / "b"
    logged.record(3)
    old = Host(stand, first)
    log = old.log()
    on_another_machine(stand, first)
    shutil.copytree(first, copy)
    first.rename(tmp_path / "down")
    with pytest.raises(SecondLog, match=r"máy may-a.*bản chép.*move-here"):
        Host(stand, copy).log()
    (tmp_path / "down").rename(first)
    with connect_to_journal(stand.service) as connection:
        move_home(connection, copy)
    assert Host(stand, copy).log().catch_up()
    assert not log.catch_up()
    assert f"ở thư mục {copy}" in bootstrap.log_view(old.settings).alarm()
    with old.ledger() as ledger, pytest.raises(PromisesLost, match="chỉ có một nhật ký"):
        act(ledger)


def test_a_cloned_disk_is_refused_while_the_log_runs_in_the_original(logged, tmp_path):
    """It has the same inode, and is told from a shared directory by the log's lock."""
    stand, clone = logged.stand, tmp_path / "clone"
    Host(stand, clone).log()
    on_another_machine(stand, clone)
    with logged.integrator() as original:
        original.catch_up()
        with pytest.raises(SecondLog, match="đang chạy ở nơi khác"):
            Host(stand, clone).log()


def test_a_log_of_an_earlier_release_goes_on_and_is_not_left_behind(logged, tmp_path):
    logged.clock = lambda: int(time.time())
    logged.record(3)
    logged.round()
    data = tmp_path / "earlier"
    shutil.copytree(logged.directory, data / "log")
    with closing(sqlite3.connect(tree_state_file(data / "log"))) as state:
        state.execute("pragma journal_mode = wal")
    with pytest.raises(CannotRun, match="nhật ký của sổ còn ở"):
        bootstrap.settle_log(
            Host(logged.stand, data, shared=tmp_path / "nfs").settings, logged.stand.service
        )
    head, host = logged.record(2), Host(logged.stand, data)
    assert host.log().catch_up()
    assert bootstrap.log_view(host.settings).sizes() == [head - 2, head]
    with closing(sqlite3.connect(tree_state_file(data / "log"))) as state:
        assert state.execute("pragma journal_mode").fetchone() == ("delete",)


def test_no_host_writes_over_what_another_has_promised(spoiled, tmp_path):
    a, b = (Host(spoiled.stand, tmp_path / name, shared=tmp_path / "both") for name in "ab")
    with a.ledger() as first, b.ledger() as second:
        assert [act(second), act(first), act(first)] == [1, 2, 3]
        assert b.unwell(second) == {}
        roll_back(spoiled, 2)
        with pytest.raises(PromisesLost, match="chỉ có 2 sự kiện, mà sự kiện số 3"):
            act(second)  # over a connection that was compared before
        for host, ledger in ((a, first), (b, second)):
            assert "thidua log succeed" in host.unwell(ledger)[ServicePart.HISTORY]
        spoiled.record(2)  # by one who promises nothing
        for ledger in (first, second):
            with pytest.raises(PromisesLost, match=r"số 3 .* không phải sự kiện đã được báo"):
                act(ledger)


def test_an_act_during_the_comparison_is_no_loss(spoiled, tmp_path):
    host = Host(spoiled.stand, tmp_path / "a")
    with host.ledger() as writing, host.ledger() as checking:
        compare = host.promises._compare

        def overtaken(connection):
            connection.execute("select from ledger.head")
            act(writing)
            compare(connection)

        host.promises._compare = overtaken
        assert host.unwell(checking) == {}


def test_no_host_writes_over_what_was_signed_and_never_promised(spoiled, tmp_path):
    host = Host(spoiled.stand, tmp_path / "a")
    spoiled.record(3)
    assert host.log().catch_up()
    roll_back(spoiled, 2)
    with host.ledger() as ledger:
        with pytest.raises(PromisesLost, match="chỉ có 2 sự kiện"):
            act(ledger)
        spoiled.record(2)
        with pytest.raises(PromisesLost, match=r"số 3 .* không phải sự kiện đã được ký"):
            act(ledger)


def test_a_checkpoint_is_stale_when_an_event_has_waited_too_long(spoiled):
    spoiled.record(1)
    spoiled.round()
    spoiled.record(1)
    long_ago = time.monotonic() - LATE_SECONDS
    with psycopg.connect(spoiled.stand.service, autocommit=True) as connection:
        assert why_unproven(spoiled.view, long_ago, connection) is None
        older = "update ledger.events set recorded_at = recorded_at - interval '61 s'"
        as_superuser(spoiled.stand, f"{older} where notification_id = 1")
        assert why_unproven(spoiled.view, long_ago, connection) is None
        as_superuser(spoiled.stand, f"{older} where notification_id = 2")
        assert "đến sự kiện số 1;" in why_unproven(spoiled.view, long_ago, connection)
        assert why_unproven(spoiled.view, time.monotonic(), connection) is None  # just started
