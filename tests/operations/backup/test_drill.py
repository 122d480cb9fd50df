"""The drill: back up under load, lose the machine, restore elsewhere, and go on openly."""

import time
from contextlib import closing, contextmanager
from datetime import date
from threading import Event, Thread

import psycopg
import pytest

from ledger.aggregates.unit import Unit
from ledger.log.running import LogThread
from ledger.log.serving import witness_app
from ledger.log.witness import Witness
from ledger.operations import bootstrap
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.signing.keys import SigningKey
from ledger.proofs.signing.promises import Promises
from ledger.settings import Settings
from tests.journal.putting import UNDER, rename
from tests.log.trees import served
from tests.operations.backup.conftest import answer, published
from tests.operations.backup.test_backups import HEAD, LAWFULLY_ERASED, acted

WRITERS = 3
OUTSIDE = SigningKey.new("thanh-tra.vi-du/1", COSIGNATURE)
SUCCEED = (
    "log", "succeed", "--as", "p-quan-tri:PNV:ADMIN", "--reason", "mất máy chủ",
    "--document", "Biên bản 12/BB-VP",
)  # fmt: skip


@contextmanager
def witnessed(on, directory):
    """Let a witness of another office cosign the log; it goes on when the machine is lost."""
    log = VerifierKey.parse((on.data / "keys" / "log.vkey").read_text().strip())
    Witness.begin(directory / "witness.sqlite")
    witness = Witness(directory / "witness.sqlite", OUTSIDE, [log], lambda: int(time.time()))
    with served(witness_app(witness)) as address:
        policy = f"log {log.text()}\nwitness ngoai {OUTSIDE.vkey} {address}\nquorum ngoai\n"
        (on.data / "log" / "policy").write_text(policy, "utf-8")
        yield witness, log


@contextmanager
def at_work(where, settings):
    """Let people record one event after another, and the log run; yields what they were answered."""
    acknowledged, stop, keys = {}, Event(), bootstrap.keyring(settings)
    promises = Promises(bootstrap.promise_file(settings))

    def write(unit):
        while not stop.is_set():
            receipt = ledger.journal.decide(Unit, f"unit/{unit}", rename, under=UNDER)
            for event in receipt.events:
                acknowledged[event.position] = event.stream

    log = bootstrap.open_log(settings, where.service, keys)
    with closing(
        bootstrap.open_ledger(where.service, keys, pool=WRITERS, promises=promises)
    ) as ledger:
        ledger.today = lambda: date(2024, 12, 20)
        writers = [Thread(target=write, args=(f"U{n}",)) for n in range(WRITERS)]
        with LogThread(log, every=0.02):
            for writer in writers:
                writer.start()
            try:
                yield acknowledged
            finally:
                stop.set()
                for writer in writers:
                    writer.join()


def await_(happened):
    """Wait until something has happened, a minute at most."""
    end = time.monotonic() + 60
    while not happened():
        assert time.monotonic() < end
        time.sleep(0.02)


@pytest.mark.slow
def test_what_was_backed_up_under_load_comes_back_and_goes_on_openly(
    stored, elsewhere, thidua, log_round, tmp_path
):
    file = tmp_path / "so.backup"
    with witnessed(stored, tmp_path) as (witness, log):
        assert log_round(stored) == set()
        settings = Settings()
        with bootstrap.addresses(settings) as where, at_work(where, settings) as acknowledged:
            await_(lambda: len(acknowledged) > 100)
            before = max(acknowledged)
            assert thidua(stored, "backup", file)[0] == 0
            after = max(acknowledged)
            await_(lambda: witness.last(log.name).size > after)
        place = elsewhere(stored)
        status, said, complained = thidua(place, "restore", file)
        assert status == 0, complained
        position = answer(place.owner, "select position from ledger.head")
        assert before <= position <= after
        assert f"đến sự kiện số {position}" in said

        with psycopg.connect(place.owner) as connection:
            rows = connection.execute(
                "select notification_id, originator_id from ledger.events"
                " where notification_id > %s",
                (HEAD,),
            ).fetchall()
        expected = {at: stream for at, stream in acknowledged.items() if at <= position}
        assert expected.items() <= dict(rows).items()

        assert acted(thidua, place, tmp_path)[0] == 2
        status, said, complained = thidua(place, *SUCCEED)
        assert (status, "thiếu sự kiện số" in said) == (0, True), complained
        assert acted(thidua, place, tmp_path)[0] == 0
        assert log_round(place) == {"WITNESS_AWAY"}  # until the other office knows the new log
        witness._logs = (*witness._logs, *bootstrap.log_view(Settings()).policy().logs)
        assert log_round(place) == set()
        assert published(place) == position + 2
        status, said, complained = thidua(place, "verify")
        assert status == LAWFULLY_ERASED, said + complained
        assert f"thiếu sự kiện số {position + 1}" in said
