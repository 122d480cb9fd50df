"""`thidua log status` judges by what it sees: the log itself may be unable to write down what is wrong."""

import os
import sys
from types import SimpleNamespace

import pytest

from ledger import cli
from ledger.proofs.signing.promises import Promises

FULL = SimpleNamespace(f_bavail=0, f_blocks=1000, f_frsize=4096, f_files=10, f_favail=10)


@pytest.fixture
def status(monkeypatch, capsys, tmp_path):
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path))
    (tmp_path / "log").mkdir()
    (tmp_path / "log" / "status.json").write_text("[]\n")

    def run():
        monkeypatch.setattr(sys, "argv", ["thidua", "log", "status"])
        with pytest.raises(SystemExit) as ended:
            cli.main()
        return ended.value.code or 0, capsys.readouterr().out

    return run


def test_a_full_disk_is_told_though_it_could_not_be_written_down(status, monkeypatch):
    assert status()[0] == 0
    monkeypatch.setattr(os, "statvfs", lambda _: FULL)
    code, said = status()
    assert code == 2
    assert "DISK_FULL: đĩa chứa" in said


def test_events_that_wait_for_minutes_are_told(status, tmp_path):
    promised = Promises(tmp_path / "promises")
    promised.ensure_writable()
    promised.promise([(n, b"l" * 32) for n in range(1, 27)])
    assert promised.wait(26, 10)
    promised.close()
    assert status()[0] == 0  # the log looks every second
    os.utime(tmp_path / "promises", (1, 1))
    code, said = status()
    assert code == 2
    assert "WAITING: 26 sự kiện" in said
