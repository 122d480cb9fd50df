"""A sound ledger gets no verdict, whatever its age; a host reads what its log or keys confirm."""

import shutil
from dataclasses import replace

import psycopg
import pytest

from ledger.journal.checking.checked_reads import UnknownSigner
from ledger.journal.checking.damage_scan import all_damage
from ledger.journal.checking.verdict import FILE_NAME, VerdictFile
from ledger.log.beginning import APP_LINE
from ledger.operations.backup.files import unpack
from ledger.operations.bootstrap import prepare
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import Entry
from ledger.public import explanation
from ledger.settings import Settings
from tests import server
from tests.forgery.conftest import SOUND, verdict
from tests.forgery.forgeries import FORGERIES, Forgery
from tests.forgery.reading import Reader, adjust
from tests.format_1.conftest import Stored
from tests.format_2.conftest import kept, load, opened
from tests.format_9.conftest import TODAY
from tests.selection import TESTS

FORMATS = sorted(TESTS.glob("format_*"))
HOSTS = {
    "log and keys": ((), set()),
    "only keys": (("log",), {"stream_ends"}),
    "only the log": (("keys",), set()),
    "neither": (("log", "keys"), {"stream_ends", "signatures"}),
    "log and the newest key": (("keys/app-*",), set()),
    "only the newest key": (("log", "keys/app-*"), None),
}
"""What each host lacks, and what it cannot check; None: that depends on the ledger's keys."""


def host(of, data, lacking):
    shutil.copytree(of.data, data)
    for path in (path for pattern in lacking for path in data.glob(pattern)):
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    return Stored(of.owner, data)


def read_everything(place):
    """Return the damage that reads find, and what they cannot check."""
    checked = configured_read_check(Settings(data=place.data))
    with psycopg.connect(place.owner) as connection:
        return all_damage(checked, connection), checked.outside.impossible_checks(connection).keys()


def test_every_format_is_tried():
    assert len(FORMATS) == 11


@pytest.mark.parametrize("kept_in", FORMATS, ids=lambda path: path.name)
def test_no_stored_format_raises_an_alarm_on_any_host(
    postgres, template, thidua, tmp_path, kept_in
):
    with server.database(postgres) as owner:
        stored = Stored(owner, tmp_path / "stored")
        unpack([kept("data.tar", kept_in)], stored.data)
        if kept_in.name == "format_1":
            with psycopg.connect(owner) as connection:
                connection.execute(kept("ledger.sql", kept_in))
        else:
            load(owner, kept_in)
        prepare(owner, Settings(data=stored.data, database_url=owner))
        for n, (name, (lacking, unchecked)) in enumerate(HOSTS.items()):
            place = host(stored, tmp_path / str(n), lacking)
            damages, found = read_everything(place)
            assert all(isinstance(damage, UnknownSigner) for damage in damages), name
            assert not damages or unchecked is None or "signatures" in unchecked, name
            assert unchecked is None or found == unchecked, name
            assert thidua(place, "backup", place.data / "so.backup")[0] == 0, name  # it verifies
            assert not (place.data / FILE_NAME).exists(), name


def test_a_missing_key_is_named_and_gives_no_verdict(place, thidua, tmp_path):
    old_keys = [*place.data.glob("keys/app-*.vkey")]
    place = host(place, tmp_path / "host", ("log", "keys/app-*"))
    status, printed, complained = thidua(place, "explain", "2024", "PX07")
    assert (status, printed) == (2, "")
    assert any(key.read_text().split("+")[1] in complained for key in old_keys)
    assert "thiếu khóa công khai" in thidua(place, "log", "status")[1]
    assert [thidua(place, "verify")[0], thidua(place, "rebuild")[0]] == [2, 2]
    assert verdict(place).code is None
    FORGERIES["read-model row"].commit(place.owner)  # the missing key hides nothing else
    assert (thidua(place, "verify")[0], verdict(place).code) == (1, "failed")
    for key in old_keys:
        shutil.copy(key, place.data / "keys")
    assert thidua(place, "rebuild")[0] == 0
    assert (thidua(place, "verify")[0], verdict(place).code) == (SOUND, None)
    assert "897,50" in thidua(place, "explain", "2024", "PX07")[1]


@pytest.mark.parametrize("lacking", [("keys",), ("keys", "log"), ("keys/app-*",)], ids=" ".join)
def test_without_a_public_key_verify_is_inconclusive_and_names_the_key(
    place, thidua, tmp_path, lacking
):
    (old_key,) = place.data.glob("keys/app-*.vkey")
    place = host(place, tmp_path / "host", lacking)
    for options in ((), ("--quick",)):
        status, report, _ = thidua(place, "verify", *options)
        assert status == 2, report
        assert old_key.read_text().split("+")[1] in report
    assert verdict(place).code is None


def test_an_inconclusive_verification_does_not_clear_a_failure(place, thidua, tmp_path):
    VerdictFile(place.data).note_failures([("read models", "sai")])
    place = host(place, tmp_path / "host", ["keys"])
    assert (thidua(place, "verify")[0], verdict(place).code) == (2, "failed")


@pytest.mark.parametrize("lacking", [(), ("keys",), ("log",)], ids=["nothing", "keys", "log"])
@pytest.mark.parametrize(("forged", "code"), [("sig", 1), ("k", 3)], ids=["signature", "key"])
def test_a_forged_entry_that_is_not_logged_yet_has_one_verdict_whatever_the_host_lacks(
    place, reader, thidua, tmp_path, lacking, forged, code
):
    adjust(reader.ledger, "PX07")
    with psycopg.connect(place.owner) as connection:
        position, data = connection.execute(
            "select position, entry from ledger.entries order by 1 desc limit 1"
        ).fetchone()
    entry = replace(Entry.parse(data), **{forged: {"sig": bytes(64), "k": "0badc0de"}[forged]})
    update = "update ledger.entries set entry = %s, leaf = %s where position = %s"
    Forgery(lambda _: [(update, (entry.bytes, leaf_hash(entry.bytes), position))]).commit(
        place.owner
    )
    place = host(place, tmp_path / "host", [*lacking, "promises"])
    assert [thidua(place, "verify")[0], thidua(place, "verify", "--quick")[0]] == [code, code]


def test_signatures_by_a_key_outside_the_given_policy_are_not_trusted(place, thidua, tmp_path):
    lines = (place.data / "log/policy").read_text().splitlines(keepends=True)
    policy = tmp_path / "policy"
    policy.write_text("".join(line for line in lines if not line.startswith(APP_LINE)))
    assert (thidua(place, "verify", "--policy", policy)[0], verdict(place).code) == (3, None)


def test_a_host_that_can_check_nothing_serves_no_event_of_a_strangers_key(place, thidua, tmp_path):
    FORGERIES["event and entry by a stranger's key"].commit(place.owner)
    place = host(place, tmp_path / "host", ("log", "keys"))
    status, printed, complained = thidua(place, "event", "106")
    assert (status, printed, "thiếu khóa công khai" in complained) == (2, "", True)


@pytest.mark.parametrize("lacking", ["log", "keys"])
@pytest.mark.parametrize("name", ["event and entry", "event and entry by a stranger's key"])
def test_either_the_log_or_the_keys_show_a_forged_entry(place, tmp_path, name, lacking):
    FORGERIES[name].commit(place.owner)
    damages, _ = read_everything(host(place, tmp_path / "host", [lacking]))
    assert [damage.position for damage in damages] == [106]


def test_somebody_elses_policy_or_checkpoint_gives_no_verdict(place, thidua, kept_in, tmp_path):
    unpack([kept("data.tar", kept_in.with_name("format_8"))], other := tmp_path / "other")
    assert thidua(place, "verify", "--policy", other / "log/policy")[0] not in {0, SOUND}
    assert thidua(place, "verify", "--pin", other / "log/public/checkpoint")[0] not in {0, SOUND}
    assert verdict(place).code is None


def test_a_reader_follows_a_key_rotation_by_another_process(place, reader, thidua):
    adjust(reader.ledger, "PX07")
    grounds = ("--reason", "định kỳ", "--document", "Biên bản 12")
    assert thidua(place, "keys", "replace", "--as", "q-01:PNV:ADMIN", *grounds)[0] == 0
    with opened(place, TODAY) as other:
        adjust(other, "PX03")
    assert explanation(reader.ledger, "2024", "PX03", "I.1").lines[0].steps[-1].after == 300
    assert read_everything(place) == ([], set())


@pytest.mark.parametrize("lost", [1, 2])
def test_a_restored_ledger_is_behind_its_log_and_then_goes_on_in_a_successor(
    postgres, place, reader, thidua, log_round, backup, lost
):
    for unit in ("PX07", "PX03")[:lost]:
        adjust(reader.ledger, unit)
    assert log_round(place) == set()
    with server.database(postgres) as owner:
        restored = Stored(owner, place.data)
        assert thidua(restored, "restore", backup)[0] == 0
        with opened(restored, TODAY) as ledger:  # it stays open, with the old log
            assert Reader(ledger).get("/v1/seasons/2024/units/PX07/scorecard").status == 200
            assert thidua(restored, "verify")[0] == 4
            grounds = ("--reason", "hỏng đĩa", "--document", "Biên bản 12")
            assert thidua(restored, "log", "succeed", "--as", "q-01:PNV:ADMIN", *grounds)[0] == 0
            with opened(restored, TODAY) as successor:
                adjust(successor, "PX03")
            assert log_round(restored) == set()
            assert Reader(ledger).get("/v1/seasons/2024/clusters/C1/standings").status == 200
            assert len([*ledger.journal.all()]) == 121
        assert thidua(restored, "verify")[0] == SOUND
    assert not (place.data / FILE_NAME).exists()


def test_a_snapshot_that_is_behind_the_log_is_not_truncated(place, reader, log_round):
    ledger = reader.ledger
    history = ledger.journal.history("scorecard/2024/PX07")
    with ledger.reading() as snapshot:
        snapshot.execute("select from ledger.head")
        adjust(ledger, "PX07")
        assert log_round(place) == set()
        ledger.checked.expect_complete(snapshot, history)
    assert verdict(place).code is None
