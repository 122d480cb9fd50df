"""The backup file: other programs read it, and no changed byte and no missing end goes unnoticed."""

import gzip
import io
import random
import subprocess
import tarfile

import pytest

from ledger.operations.backup import archive
from ledger.operations.backup.archive import BackupUnusable, Summary, Writer, parts, read_summary


def made(monkeypatch, piece=1000):
    """Return a small backup of two parts in several pieces."""
    monkeypatch.setattr(archive, "PIECE_BYTES", piece)
    file = io.BytesIO()
    writer = Writer(file)
    rows = [f"{n}\tdòng {n}\n".encode() for n in range(500)]
    writer.part("ledger.events", rows, ("position", "state"))
    writer.part("ledger.names", [], ("person",))
    summary = Summary(
        made_at="2026-01-01T00:00:00+00:00",
        position=500,
        root="",
        origin="thidua.example.vn/thu",
        last=False,
        program="0",
        postgresql="18",
        migrations=(),
        keys=(),
        parts=writer.parts,
    )
    written = writer.end(summary)
    assert written.size == len(file.getvalue())
    return file, summary, b"".join(rows)


def test_it_reads_as_it_was_written(monkeypatch):
    file, summary, rows = made(monkeypatch)
    assert read_summary(file) == summary
    found = {part.name: (part.rows, b"".join(data)) for part, data in parts(file, summary)}
    assert found == {"ledger.events": (500, rows), "ledger.names": (0, b"")}


def test_a_part_that_nobody_reads_is_passed_over(monkeypatch):
    file, summary, _ = made(monkeypatch)
    assert [part.name for part, _ in parts(file, summary)] == ["ledger.events", "ledger.names"]


def test_tar_reads_it(monkeypatch, tmp_path):
    file, _, rows = made(monkeypatch)
    (tmp_path / "so.backup").write_bytes(file.getvalue())
    subprocess.run(["tar", "-xf", "so.backup"], cwd=tmp_path, check=True)
    pieces = sorted((tmp_path / "ledger.events").iterdir())
    assert b"".join(gzip.decompress(piece.read_bytes()) for piece in pieces) == rows
    with tarfile.open(tmp_path / "so.backup") as kept:
        assert kept.getnames()[0] == "README.txt"


def test_a_changed_byte_anywhere_is_found(monkeypatch):
    whole = made(monkeypatch)[0].getvalue()
    fixed = random.Random(7)  # noqa: S311 — the same bytes in every run
    for at in {0, 600, len(whole) - 1, *fixed.sample(range(len(whole)), 400)}:
        changed = bytearray(whole)
        changed[at] ^= 1 << fixed.randrange(8)
        with pytest.raises(BackupUnusable, match="Chưa ghi gì"):
            read_summary(io.BytesIO(changed))


def test_a_missing_end_or_an_addition_is_found(monkeypatch):
    whole = made(monkeypatch)[0].getvalue()
    for size in {0, 1, 511, 512, len(whole) - 1, *range(0, len(whole), 512)}:
        with pytest.raises(BackupUnusable, match="Chưa ghi gì"):
            read_summary(io.BytesIO(whole[:size]))
    with pytest.raises(BackupUnusable):
        read_summary(io.BytesIO(whole + b"\0"))


def test_a_later_format_is_refused_by_name(monkeypatch):
    monkeypatch.setattr(archive, "_README_TEXT", "thidua-backup 2\n")
    file = made(monkeypatch)[0]
    with pytest.raises(BackupUnusable, match="có định dạng 2, chương trình này đọc được đến"):
        read_summary(file)
