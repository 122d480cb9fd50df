"""A backup and a restore that were cut off leave nothing that could be taken for a whole one."""

import errno
import os

import pytest

from ledger.operations.backup import restoring, taking
from tests.faults import killed
from tests.operations.backup.conftest import answer
from tests.operations.backup.test_backups import HEAD, LAWFULLY_ERASED, acted

EVERY = [
    (restoring, "migrate", lambda *_: True),
    (restoring, "unpack", lambda *_: True),
    (restoring, "erase_again", lambda *_: True),
    (restoring, "place_files", lambda *_: True),
]


@pytest.mark.slow
@pytest.mark.parametrize("when", ["before", "after"])
@pytest.mark.parametrize("step", EVERY, ids=[name for _, name, _ in EVERY])
def test_a_restore_that_was_killed_is_run_again(stored, elsewhere, thidua, tmp_path, step, when):
    file, place = tmp_path / "so.backup", elsewhere(stored)
    assert thidua(stored, "backup", file, "--move")[0] == 0
    killed(step, when, lambda: thidua(place, "restore", file))
    assert events(place.owner) == 0
    for words in (("verify",), ("verify", "--quick"), ("events",), ("migrate",), ("backup", "-")):
        status, said, complained = thidua(place, *words)
        assert (status, said) == (2, ""), words
        assert "phục hồi chưa xong" in complained
    status, _, complained = thidua(place, "restore", file)
    assert status == 0, complained
    assert acted(thidua, place, tmp_path)[0] == 0
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED
    assert {found.name for found in place.data.iterdir()} >= {"keys", "log", "promises"}
    assert not (place.data / "restoring").exists()


def test_a_restore_that_failed_is_told_by_every_command_and_by_the_service(
    stored, elsewhere, thidua, tmp_path, monkeypatch
):
    """The program failed while the database was still empty."""

    def failed(*_):
        raise TypeError

    file, place = tmp_path / "so.backup", elsewhere(stored)
    assert thidua(stored, "backup", file, "--move")[0] == 0
    with monkeypatch.context() as broken:
        broken.setattr(restoring, "unpack", failed)
        with pytest.raises(TypeError):
            thidua(place, "restore", file)
    monkeypatch.setenv("PORT", "0")
    for words, expected in ((("verify",), 2), (("events",), 2), (("serve",), 1)):
        status, said, complained = thidua(place, *words)
        assert (status, said) == (expected, ""), words
        assert "phục hồi chưa xong" in complained
        assert "thidua restore" in complained
    assert thidua(place, "restore", file)[0] == 0
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED


def test_an_empty_ledger_is_called_empty(stored, elsewhere, thidua):
    place = elsewhere(stored)
    status, _, complained = thidua(place, "verify")
    assert (status, "chưa có sổ nào" in complained) == (2, True)
    assert thidua(place, "migrate")[0] == 0
    for words in (("verify",), ("verify", "--quick")):
        status, said, complained = thidua(place, *words)
        assert (status, "sổ trống" in said, "sổ cái đúng" in said) == (0, True, False), complained


def events(owner):
    """Return how many events a database has, with the ledger's tables or without."""
    there = answer(owner, "select to_regclass('ledger.events') is not null")
    return answer(owner, "select count(*) from ledger.events") if there else 0


def test_a_copy_that_may_lack_events_stays_marked_though_its_restore_was_killed(
    stored, elsewhere, thidua, tmp_path
):
    file, place = tmp_path / "so.backup", elsewhere(stored)
    assert thidua(stored, "backup", file)[0] == 0
    killed(
        (restoring, "place_files", lambda *_: True), "after", lambda: thidua(place, "restore", file)
    )
    assert thidua(place, "restore", file)[0] == 0
    assert acted(thidua, place, tmp_path)[0] == 2


def test_the_log_is_on_disk_before_it_takes_its_place_and_before_the_ledger_is_there(
    stored, elsewhere, thidua, tmp_path, monkeypatch
):
    """After a power cut a copy without its log, or without its mark, would begin the same log again."""
    file, place, seen = tmp_path / "so.backup", elsewhere(stored), []
    assert thidua(stored, "backup", file)[0] == 0
    mark = place.data / "log" / "restored.json"
    monkeypatch.setattr(os, "sync", lambda: seen.append((mark.exists(), events(place.owner))))
    assert thidua(place, "restore", file)[0] == 0
    assert seen == [(False, 0), (True, 0)]


def test_a_backup_that_was_killed_leaves_no_file_and_is_run_again(stored, thidua, tmp_path):
    file = tmp_path / "so.backup"
    killed((taking, "root", lambda *_: True), "after", lambda: thidua(stored, "backup", file))
    assert not file.exists()
    assert thidua(stored, "backup", file)[0] == 0
    assert [found.name for found in tmp_path.glob("*so.backup*")] == ["so.backup"]


def test_a_move_that_was_killed_is_gone_on_with_or_given_up(stored, thidua, tmp_path):
    move = ("backup", tmp_path / "so.backup", "--move")
    killed((taking, "root", lambda *_: True), "after", lambda: thidua(stored, *move))
    assert acted(thidua, stored, tmp_path)[0] == 1
    assert thidua(stored, *move)[0] == 0
    assert thidua(stored, "reopen")[0] == 0
    assert acted(thidua, stored, tmp_path)[0] == 0


def test_a_full_disk_is_named_keeps_no_file_and_closes_no_ledger(
    stored, thidua, tmp_path, monkeypatch
):
    def full(_handle):
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    file = tmp_path / "so.backup"
    with monkeypatch.context() as broken:
        broken.setattr(taking.os, "fsync", full)
        status, said, complained = thidua(stored, "backup", file, "--move")
    assert (status, said) == (2, "")
    assert f"đĩa chứa {tmp_path} đã đầy" in complained
    assert list(tmp_path.glob("*so.backup*")) == []
    assert acted(thidua, stored, tmp_path)[0] == 0
    assert answer(stored.owner, "select position from ledger.head") == HEAD + 1
