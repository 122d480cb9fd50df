"""The files of a log at work, as a backup takes them."""

import fcntl
import io
import sqlite3
import tarfile
from contextlib import closing

import pytest

from ledger.log.alarm import CannotRun
from ledger.operations.backup.files import pack_files, unpack
from ledger.operations.backup.taking import new_file


def test_a_tile_that_is_finished_meanwhile_is_there_in_one_form(tmp_path):
    tiles = tmp_path / "data" / "log" / "public" / "tile" / "0"
    (tiles / "000.p").mkdir(parents=True)
    (tiles / "000.p" / "7").write_bytes(b"7")
    (tmp_path / "data" / "log" / "policy").write_bytes(b"policy")
    taking = pack_files(tmp_path / "data", tmp_path / "keys")
    begun = next(taking)
    (tiles / "000").write_bytes(b"256")
    (tiles / "000.p" / "7").unlink()
    (tiles / "000.p").rmdir()
    unpack([begun, *taking], tmp_path / "back")
    back = tmp_path / "back" / "log" / "public" / "tile" / "0"
    assert [file.name for file in back.iterdir()] == ["000"]


def test_a_database_of_sqlite_is_taken_as_one_transaction_left_it(tmp_path):
    file = tmp_path / "data" / "log" / "integrator" / "state.sqlite"
    file.parent.mkdir(parents=True)
    (file.parent / "lock").touch()
    with closing(sqlite3.connect(file, isolation_level=None)) as writer:
        writer.execute("pragma journal_mode = wal")
        writer.execute("create table tree (size int)")
        writer.execute("insert into tree values (1)")
        writer.execute("begin")
        writer.execute("update tree set size = 2")
        unpack(pack_files(tmp_path / "data", tmp_path / "keys"), tmp_path / "back")
    back = tmp_path / "back" / "log" / "integrator"
    assert [found.name for found in back.iterdir()] == ["state.sqlite"]
    with closing(sqlite3.connect(back / "state.sqlite")) as reader:
        assert reader.execute("select size from tree").fetchall() == [(1,)]


def test_a_damaged_database_of_sqlite_is_told_and_not_taken(tmp_path):
    file = tmp_path / "data" / "log" / "witness" / "witness.sqlite"
    file.parent.mkdir(parents=True)
    file.write_bytes(b"no database" * 100)
    with pytest.raises(CannotRun, match=r"witness\.sqlite"):
        [*pack_files(tmp_path / "data", tmp_path / "keys")]


def test_a_run_that_comes_as_another_ends_leaves_its_backup_alone(tmp_path, monkeypatch):
    file, lock = tmp_path / "so.tar", fcntl.flock

    def ended_meanwhile(opened, how):
        draft = tmp_path / ".so.tar.new"
        draft.write_bytes(b"whole")
        draft.replace(file)
        lock(opened, how)

    monkeypatch.setattr(fcntl, "flock", ended_meanwhile)
    with pytest.raises(CannotRun, match="một lệnh khác"), new_file(file, replace=True) as opened:
        opened.write(b"half")
    assert file.read_bytes() == b"whole"


def tar_of(name, kind=tarfile.REGTYPE, *, mode=0o644, link=""):
    """Return a tar with one member of three bytes, or with a link or a device."""
    held, info = io.BytesIO(), tarfile.TarInfo(name)
    info.type, info.mode, info.linkname = kind, mode, link
    info.size = 3 if kind == tarfile.REGTYPE else 0
    with tarfile.open(fileobj=held, mode="w") as made:
        made.addfile(info, io.BytesIO(b"abc"))
    return [held.getvalue()]


@pytest.mark.parametrize(
    "strange",
    [
        tar_of("/outside"),
        tar_of("../outside"),
        tar_of("log/../../outside"),
        tar_of("log/away", tarfile.SYMTYPE, link="/etc/passwd"),
        tar_of("log/away", tarfile.LNKTYPE, link="../outside"),
        tar_of("log/pipe", tarfile.FIFOTYPE),
        tar_of("log/device", tarfile.CHRTYPE),
    ],
)
def test_nothing_is_written_outside_the_directory_and_only_plain_files(tmp_path, strange):
    with pytest.raises(CannotRun, match="Chưa phục hồi gì"):
        unpack(strange, tmp_path / "back")
    assert [found for found in tmp_path.rglob("*") if not found.is_dir()] == []


def test_a_file_gets_no_odd_mode(tmp_path):
    for name, given, expected in (("a", 0o6777, 0o644), ("b", 0o600, 0o600), ("c", 0, 0o600)):
        unpack(tar_of(f"log/{name}", mode=given), tmp_path)
        assert (tmp_path / "log" / name).stat().st_mode & 0o7777 == expected
