"""One ledger, one key: no process signs with a key that the ledger does not know, and a new one is announced."""

import json
import shutil
import sys

import psycopg
import pytest
from fastapi.testclient import TestClient

from api.app import create_app
from ledger import cli
from ledger.aggregates.unit import Unit
from ledger.operations.bootstrap import keyring, open_ledger
from ledger.proofs.signing.entry import Entry
from ledger.proofs.signing.keys import AppKey, Keyring
from ledger.settings import Settings
from tests.api.office import People
from tests.journal.putting import UNDER, rename

HEAD = 1519
ADMIN = ("--as", "p-quan-tri:PNV:ADMIN")
GROUNDS = ("--reason", "thay định kỳ", "--document", "Quyết định 05/QĐ-VP")
LAWFULLY_ERASED = 5


@pytest.fixture
def stored(upgraded):
    return upgraded


@pytest.fixture
def act(thidua, tmp_path):
    """Record one event on the command line; its status and what was complained of."""
    body = tmp_path / "act.json"
    given = {"subject": "Báo cáo", "document": {"printed": "08/UBND-VP"}, "on_behalf_of": "PNV"}
    body.write_text(json.dumps(given), "utf-8")
    words = ("act", "evidence.provide", body, "--as", "p-noi-vu:PNV:STANDING_BODY")

    def put():
        status, _, complained = thidua(*words, "--in", "season=2024", "--in", "unit=PF")
        return status, complained

    return put


def head(stored):
    with psycopg.connect(stored.owner) as connection:
        return connection.execute("select position from ledger.head").fetchone()[0]


def signers(stored, after=HEAD):
    """The ids of the keys that signed the events after a position."""
    with psycopg.connect(stored.owner) as connection:
        rows = connection.execute(
            "select entry from ledger.entries where position > %s order by position", (after,)
        )
        return [Entry.parse(bytes(entry)).k for (entry,) in rows]


def key(stored) -> AppKey:
    return Keyring(stored.data / "keys").app()


@pytest.mark.parametrize(
    "words", [("events",), ("init", "p:PNV"), ("migrate",), ("keys", "new"), ("serve",)]
)
def test_the_services_address_alone_makes_no_database_and_no_keys(
    stored,
    monkeypatch,
    capsys,
    tmp_path,
    words,
):
    monkeypatch.setenv("PORT", "0")
    monkeypatch.setenv("THIDUA_APP_URL", stored.owner)
    monkeypatch.delenv("DATABASE_URL", raising=False)
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "other"))
    monkeypatch.setattr(sys, "argv", ["thidua", *words])
    with pytest.raises(SystemExit) as ended:
        cli.main()
    assert ended.value.code in {1, 2}
    assert "thiếu DATABASE_URL" in capsys.readouterr().err
    assert not (tmp_path / "other" / "postgres").exists()
    assert not (tmp_path / "other" / "keys").exists()


def test_an_event_signed_with_a_key_that_was_not_announced_is_refused_at_once(stored, thidua, act):
    assert act()[0] == 0
    (stored.data / "keys" / "app.key").unlink()
    keyring(Settings()).make()
    known, stranger = signers(stored)[0], key(stored).k
    status, complained = act()
    assert (
        status,
        f"sổ không biết khóa ứng dụng {stranger}: khóa đang ký là {known}" in complained,
    ) == (2, True)
    assert head(stored) == HEAD + 1


def test_a_new_key_is_announced_by_the_old_one_which_signs_nothing_after(stored, thidua, act):
    assert act()[0] == 0
    old = key(stored)
    status, said, complained = thidua("keys", "replace", *ADMIN, *GROUNDS)
    assert (status, complained) == (0, "")
    new = key(stored)
    assert f"# thidua-app {new.vkey}" in said
    assert act()[0] == 0
    assert signers(stored) == [old.k, old.k, new.k]
    assert thidua("verify")[0] == LAWFULLY_ERASED
    (stored.data / "keys" / "app.key").write_text(old.text())
    status, complained = act()
    assert (status, f"{old.k} đã được thay bằng khóa {new.k}" in complained) == (2, True)
    assert head(stored) == HEAD + 3


def test_a_running_service_takes_up_the_new_key_by_itself(stored, thidua, act):
    assert act()[0] == 0
    ledger = open_ledger(stored.owner, keyring(Settings()), pool=2)
    try:
        ledger.journal.decide(Unit, "unit/ZZ1", rename, under=UNDER)
        old = key(stored)
        assert thidua("keys", "replace", *ADMIN, *GROUNDS)[0] == 0
        ledger.journal.decide(Unit, "unit/ZZ1", rename, under=UNDER)
        assert signers(stored)[-3:] == [old.k, old.k, key(stored).k]
    finally:
        ledger.close()


def test_a_crash_between_announcing_a_key_and_using_it_is_made_good(
    stored, thidua, act, monkeypatch
):
    class Killed(BaseException):
        pass

    def killed(_):
        raise Killed

    assert act()[0] == 0
    with monkeypatch.context() as patched:
        patched.setattr(Keyring, "promote_prepared", killed)
        with pytest.raises(Killed):
            thidua("keys", "replace", *ADMIN, *GROUNDS)
    assert act()[0] == 0  # with the key that lies ready
    assert thidua("keys", "replace", *ADMIN, *GROUNDS)[0] == 0
    assert head(stored) == HEAD + 3  # announced once
    assert signers(stored)[-1] == key(stored).k


def test_a_key_that_a_variable_gives_is_replaced_as_often_as_needed(
    stored, thidua, act, monkeypatch
):
    monkeypatch.setenv("THIDUA_APP_KEY", key(stored).text())
    (stored.data / "keys" / "app.key").unlink()
    used = []
    for _ in range(3):
        status, said, complained = thidua("keys", "replace", *ADMIN, *GROUNDS)
        assert (status, complained, "Thay khóa ký" in said) == (0, "", True)
        line = (stored.data / "keys" / "app-moi.key").read_text()
        monkeypatch.setenv("THIDUA_APP_KEY", line)
        assert act()[0] == 0
        used.append(signers(stored)[-1])
    assert len(set(used)) == 3


def test_whoever_replaces_a_key_is_told_that_only_an_earlier_change_was_finished(
    stored, thidua, act, monkeypatch
):
    with monkeypatch.context() as patched:
        patched.setattr(
            Keyring, "promote_prepared", lambda _: None
        )  # as over the web: announced only
        assert thidua("keys", "replace", *ADMIN, *GROUNDS)[0] == 0
    status, said, _ = thidua("keys", "replace", *ADMIN, *GROUNDS)
    assert (status, "đã công bố từ trước" in said, "chạy lại lệnh này" in said) == (0, True, True)
    assert "Thay khóa ký" in thidua("keys", "replace", *ADMIN, *GROUNDS)[1]


def test_a_lost_key_is_followed_by_one_that_announces_itself_as_the_owner(stored, thidua, act):
    assert act()[0] == 0
    lost = key(stored)
    (stored.data / "keys" / "app.key").unlink()
    status, said, complained = thidua("keys", "recover", *ADMIN, *GROUNDS)
    assert (status, complained) == (0, "")
    assert f"Mất khóa ký của ứng dụng {lost.k}" in said
    assert act()[0] == 0
    assert signers(stored) == [lost.k, key(stored).k, key(stored).k]
    status, said, _ = thidua("verify")
    assert status == LAWFULLY_ERASED, said
    assert f"khóa {lost.k} đã mất" in said
    assert thidua("keys", "recover", *ADMIN, *GROUNDS)[0] == 1  # no key is lost now


def test_the_service_cannot_let_a_key_announce_itself(stored, thidua, act, monkeypatch):
    assert act()[0] == 0
    with psycopg.connect(stored.owner) as connection:
        connection.execute("set role thidua_app")
        with pytest.raises(psycopg.errors.InsufficientPrivilege, match="owner"):
            connection.execute(
                "insert into ledger.events select 'log/1', 1, 'log.app-key-recovered.v1', state, 1600,"
                " recorded_at, on_day, salt from ledger.events where notification_id = 1"
            )


def test_who_is_not_administrator_replaces_no_key(stored, thidua, act):
    other = ("--as", "p-noi-vu:PNV:STANDING_BODY")
    assert thidua("keys", "replace", *other, *GROUNDS)[0] == 1
    assert thidua("keys", "recover", *other, *GROUNDS)[0] == 1
    (stored.data / "keys" / "app.key").unlink()
    assert thidua("keys", "recover", *other, *GROUNDS)[0] == 1
    assert not (stored.data / "keys" / "app.key").exists()
    assert head(stored) == HEAD


def test_a_key_changed_by_hand_before_this_release_counts_as_announced(stored, thidua, act):
    """It has signed nothing yet; the old one's public key was kept, as the guide said."""
    folder = stored.data / "keys"
    (folder / "app.vkey").rename(folder / "app-cu-2.vkey")
    (folder / "app.key").unlink()
    assert thidua("keys", "new", "app")[0] == 0
    assert act()[0] == 0
    assert signers(stored) == [key(stored).k]
    assert thidua("verify")[0] == LAWFULLY_ERASED


def test_without_the_old_public_key_it_does_not(stored, thidua, act):
    shutil.rmtree(stored.data / "keys")
    assert thidua("keys", "new")[0] == 2
    keyring(Settings()).make()
    assert act()[0] == 2
    assert head(stored) == HEAD


def test_a_key_that_was_replaced_by_hand_does_not_sign_again(stored, thidua, act):
    replaced = key(stored)
    test_a_key_changed_by_hand_before_this_release_counts_as_announced(stored, thidua, act)
    (stored.data / "keys" / "app.key").write_text(replaced.text())
    assert act()[0] == 2
    assert head(stored) == HEAD + 1


def test_a_key_that_signed_before_changes_were_on_record_is_never_announced(
    stored, thidua, act, tmp_path
):
    """From its announcement on, all that it signed before would be called tampered."""
    used = key(stored)
    test_a_key_changed_by_hand_before_this_release_counts_as_announced(stored, thidua, act)
    body = tmp_path / "replace.json"
    given = {"app": used.vkey, "reason": "tìm lại được", "document": {"printed": "05/QĐ-VP"}}
    body.write_text(json.dumps(given), "utf-8")
    status, _, complained = thidua("act", "app-key.replace", body, *ADMIN)
    assert (status, "khóa này đã dùng" in complained) == (1, True), complained
    (stored.data / "keys" / "app.key").write_text(used.text())
    status, _, complained = thidua("keys", "recover", *ADMIN, *GROUNDS)
    assert (status, "khóa này đã dùng" in complained) == (1, True), complained
    assert head(stored) == HEAD + 1


def test_over_the_web_a_key_is_replaced_and_a_lost_one_is_told(stored, thidua, act):
    assert act()[0] == 0
    people, old = People(), key(stored)
    headers = {
        "Authorization": f"Bearer {people.token('p-quan-tri')}",
        "Acting-As": "PNV:ADMIN",
        "Content-Type": "application/json",
    }
    new = thidua("keys", "prepare")[1]
    body = {"app": new.strip(), "reason": "lộ khóa", "document": {"printed": "05/QĐ-VP"}}
    ledger = open_ledger(stored.owner, keyring(Settings()), pool=2)
    client = TestClient(create_app(ledger, people.identity), raise_server_exceptions=False)

    def post(command):
        return client.post(
            "/v1/app-key-replacements", json=body, headers={**headers, "Idempotency-Key": command}
        )

    try:
        assert post("khoa-1").status_code == 201
        assert act()[0] == 0
        assert signers(stored) == [old.k, old.k, new.split("+")[1]]
        (stored.data / "keys" / "app-moi.key").unlink()
        answer = post("khoa-2")
        assert (answer.status_code, "mà khóa đó không có ở đây" in answer.json()["detail"]) == (
            503,
            True,
        )
    finally:
        ledger.close()


@pytest.mark.parametrize("acted", [True, False])
def test_no_key_is_made_that_the_ledger_would_not_let_sign(stored, thidua, act, acted):
    """A foreign key in the place of the lost one would look as if nothing were missing."""
    if acted:
        assert act()[0] == 0
    lost, file = key(stored).k, stored.data / "keys" / "app.key"
    file.unlink()
    for words in (("keys", "new"), ("keys", "new", "app")):
        status, said, complained = thidua(*words)
        assert (status, said) == (2, "")
        for word in (f"ký bằng khóa {lost}", str(file), "keys prepare", "keys recover"):
            assert word in complained
    assert not file.exists()
    assert thidua("keys", "new", "log", "witness")[0] == 0


def test_keys_are_made_before_there_is_a_database(thidua, monkeypatch, tmp_path):
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "new"))
    monkeypatch.setenv("DATABASE_URL", f"postgresql:///so?host={tmp_path}")
    assert thidua("keys", "new")[0] == 0
    (tmp_path / "new" / "keys" / "app.key").unlink()
    status, _, complained = thidua("keys", "new")
    assert (status, "chưa hỏi được cơ sở dữ liệu" in complained) == (2, True)
