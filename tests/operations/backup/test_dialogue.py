"""After a loss, one command restores a ledger that records again."""

import shlex
import shutil
import sys
from contextlib import closing

import pytest

from ledger.accounts.local_accounts import accept
from ledger.operations import bootstrap
from ledger.proofs.signing.keys import Keyring

PASSWORD = "trời hôm nay nhiều mây"


@pytest.fixture
def lost(stored, elsewhere, thidua, tmp_path):
    """A place without keys, and a backup in which a clerk's login is the administrator's code."""
    for person, login in (("p-noi-vu", "p-quan-tri"), ("p-quan-tri", "văn thư")):
        said = thidua(stored, "account", "invite", person, "--as", "p-quan-tri:PNV:ADMIN")[1]
        secret = said.partition("/invitations/")[2].split()[0]
        with closing(bootstrap.open_ledger(stored.owner, None, pool=1)) as ledger:
            assert accept(ledger, secret, name=login, password=PASSWORD, again=PASSWORD)
    assert thidua(stored, "backup", tmp_path / "so.backup")[0] == 0
    place = elsewhere(stored)
    shutil.rmtree(place.data / "keys")
    return place, tmp_path / "so.backup"


def records(thidua, place) -> bool:
    return thidua(place, "reading-pass", "issue", "Excel", "--as", "Văn Thư:PNV:ADMIN")[0] == 0


def test_on_a_terminal_it_asks_and_may_be_answered_later(lost, stored, thidua, monkeypatch):
    place, file = lost
    answers = [f"{file}.x", f"'{stored.data}'", "không", "ừ", "Có", "ai", "văn thư", "Hỏng đĩa", ""]
    monkeypatch.setattr("builtins.input", lambda _: answers.pop(0))
    for stream in (sys.stdin, sys.stdout):
        monkeypatch.setattr(stream, "isatty", lambda: True)
    status, said, _ = thidua(place, "restore", file)
    assert (status, "không có trong bản này" in said, records(thidua, place)) == (0, True, False)

    assert (thidua(place, "restore", file)[0], answers) == (0, [])
    with closing(bootstrap.open_ledger(place.owner, None, pool=1)) as ledger:
        [begun] = ledger.journal.events_at([ledger.journal.head()[0]])
    assert (begun.by.person, begun.facts.reason) == ("p-quan-tri", "Hỏng đĩa")
    assert records(thidua, place)
    assert "đã có một sổ" in thidua(place, "restore", file)[2]


def test_a_script_needs_the_right_keys_and_gets_the_next_command(lost, stored, thidua, tmp_path):
    place, file = lost
    Keyring(tmp_path / "other").make()
    assert "thiếu khóa ký" in thidua(place, "restore", file, "--keys", tmp_path / "other")[2]
    assert not (place.data / "keys").exists()
    restoring = ("restore", file, "--keys", stored.data / "keys")
    (tmp_path / "other").rename(place.data / "keys")
    assert "đã có khóa khác" in thidua(place, *restoring)[2]
    shutil.rmtree(place.data / "keys")

    said = thidua(place, *restoring)[1]
    assert not records(thidua, place)
    [command] = [line for line in said.splitlines() if "văn thư:PNV:ADMIN" in line]
    words = shlex.split(command)  # they begin with the ledger's settings
    assert thidua(place, *words[words.index("thidua") + 1 :])[0] == 0
    assert records(thidua, place)
