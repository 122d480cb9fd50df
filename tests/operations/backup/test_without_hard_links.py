"""USB disks and network shares have no hard links; files are still written whole, and only once."""

import errno
import os
import stat
from concurrent.futures import ThreadPoolExecutor

import pytest

from api.sign_in.demo_issuer import demo_issuer
from ledger.kernel import durable
from ledger.log.alarm import CannotRun
from ledger.operations.backup.taking import new_file
from tests.kernel.test_durable import files_in
from tests.operations.backup.conftest import NOT_MIGRATED


@pytest.fixture(params=[errno.EPERM, errno.EOPNOTSUPP], ids=["FAT", "share"])
def disk(request, monkeypatch, tmp_path):
    """A directory on a disk that makes no hard links and syncs no directories."""
    fsync = os.fsync

    def link(*_, **__):
        raise OSError(request.param, os.strerror(request.param))

    def fsync_files(descriptor):
        if stat.S_ISDIR(os.fstat(descriptor).st_mode):
            raise OSError(errno.EINVAL, os.strerror(errno.EINVAL))
        fsync(descriptor)

    monkeypatch.setattr(os, "link", link)
    monkeypatch.setattr(os, "fsync", fsync_files)
    (tmp_path / "disk").mkdir()
    return tmp_path / "disk"


def test_a_backup_is_kept(stored, thidua, disk):
    status, _, complained = thidua(stored, "backup", disk / "so.backup")
    assert (status, complained) == (0, NOT_MIGRATED)
    assert [file.name for file in disk.iterdir()] == ["so.backup"]
    assert thidua(stored, "restore", disk / "so.backup", "--check")[0] == 0


def test_a_backup_has_no_name_until_it_is_whole_and_replaces_no_file_that_came_meanwhile(disk):
    file = disk / "so.backup"

    def back_up():
        with new_file(file, replace=False) as written:
            written.write(b"backup")
            assert not file.exists()
            file.write_bytes(b"another")

    with pytest.raises(CannotRun, match="đã có tệp"):
        back_up()
    assert files_in(disk) == {"so.backup": b"another"}


def test_of_many_who_write_a_key_at_once_one_succeeds(disk):
    with ThreadPoolExecutor(8) as pool:
        wrote = list(pool.map(lambda n: durable.write_first(disk / "key", b"%d" % n), range(32)))
    assert wrote.count(True) == 1
    assert files_in(disk) == {"key": b"%d" % wrote.index(True)}


def test_the_files_of_the_log_are_written_once(disk):
    durable.write_once({disk / "a": b"1", disk / "b": b"2"})
    with pytest.raises(durable.FileDiffers):
        durable.write_once({disk / "a": b"3"})
    assert files_in(disk) == {"a": b"1", "b": b"2"}


def test_the_demo_keeps_its_key(disk):
    demo_issuer(disk, "thidua-ledger")
    first = files_in(disk)
    demo_issuer(disk, "thidua-ledger")
    assert (len(first), files_in(disk)) == (1, first)


def test_a_disk_that_lets_others_read_the_backup_is_named(stored, thidua, tmp_path):
    draft = tmp_path / ".so.backup.new"
    draft.touch()
    draft.chmod(0o755)  # as FAT shows every file
    status, said, _ = thidua(stored, "backup", tmp_path / "so.backup")
    assert (status, "người khác cũng đọc được bản sao lưu" in said) == (0, True)


def test_a_draft_that_a_crash_left_linked_to_a_backup_is_not_written_into(tmp_path):
    file = tmp_path / "so.backup"
    file.write_bytes(b"good")
    (tmp_path / ".so.backup.new").hardlink_to(file)
    with pytest.raises(InterruptedError), new_file(file, replace=True):
        raise InterruptedError
    assert files_in(tmp_path) == {"so.backup": b"good"}
