"""`thidua ledgers …` and `thidua --ledger NAME …`."""

import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from ledger import cli
from ledger.operations.backup.files import unpack
from ledger.operations.bootstrap import addresses, keyring, open_log
from ledger.operations.bootstrap.opening import configured
from ledger.operations.first_start.address import is_setup_secret
from ledger.operations.hosting.adding import add_ledger, drop_database, has_database
from ledger.operations.hosting.listing import read_listing
from ledger.operations.hosting.state import state_of
from ledger.settings import Settings
from tests import server
from tests.format_2.conftest import HEAD, kept
from tests.operations.hosting.wards import registered

ADMIN = ("--as", "an:VP:ADMIN")


@pytest.fixture
def register(postgres, tmp_path, monkeypatch):
    """An empty register, named in the environment."""
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "unused"))
    with registered(postgres, tmp_path / "ledgers") as empty:
        monkeypatch.setenv("THIDUA_LEDGERS", str(empty.directory))
        monkeypatch.setenv("DATABASE_URL", postgres)
        yield empty
        for removed in empty.directory.rglob("removed.toml"):
            drop_database(postgres, re.findall(r'database = "(.*)"', removed.read_text())[0])


@pytest.fixture
def thidua(monkeypatch, capsys):
    """Run a command with these variables changed; expect a status, and return all it says."""

    def run(*words, status=0, **variables):
        with monkeypatch.context() as patch:
            for variable, value in variables.items():
                patch.setenv(variable, str(value))
            patch.setattr(sys, "argv", ["thidua", *map(str, words)])
            with pytest.raises(SystemExit) as ended:
                cli.main()
        said = "".join(capsys.readouterr())
        assert (ended.value.code or 0) == status, said
        return said

    return run


@pytest.fixture
def office():
    """An empty data directory that PostgreSQL's account can reach."""
    with tempfile.TemporaryDirectory(dir=server.place()) as folder:
        Path(folder).chmod(0o711)
        yield Path(folder)


def grant(person, by=ADMIN, body="VP"):
    return "role", "grant", person, body, "ADMIN", *by, "--from", "2030-01-01"


def publish(settings):
    """Do a round of the ledger's log, as its service would."""
    with addresses(settings, there=True) as where:
        log = open_log(settings, where.service, keyring(settings))
        with log._integrator:
            log.round()
    assert not log.troubles


def test_a_new_address_is_given_only_while_the_ledger_is_empty(register, thidua):
    def secret(said):
        return re.search(r"https://an\.tinh\.example/sign-in/invitations/first/(\S+)", said)[1]

    service = {"THIDUA_PUBLIC_URL": "https://tinh.example", "THIDUA_MONITOR_SECRET": "x" * 16}
    said = thidua("ledgers", "add", "an", **service)
    assert "dùng chung với các sổ khác: THIDUA_MONITOR_SECRET" in said
    first, second = secret(said), secret(thidua("ledgers", "add", "an", **service))
    an = register.settings_of("an")
    with configured(an) as ledger:
        assert (
            is_setup_secret(ledger, an.data, first),
            is_setup_secret(ledger, an.data, second),
        ) == (False, True)

    for words, told in [
        (("An_1", "--host", "https://x.vn"), "tên sổ «An_1».*\ntên miền «https://x.vn»"),
        (("../an",), "không dùng được"),
        (("binh", "--host", "AN.tinh.example"), "đã là tên miền của sổ «an»"),
        (("binh", "--host", "tinh.example"), "của chính dịch vụ"),
        (("binh", "--set", "THIDUA_DATA=/x"), "không đặt riêng được THIDUA_DATA"),
        (("binh", "--set", "THIDUA_REPORTS=x"), "THIDUA_REPORTS: "),
        (("an", "--host", "khac.example"), "đã có sổ «an» tại an.tinh.example"),
    ]:
        assert re.search(told, thidua("ledgers", "add", *words, status=2, **service))
    thidua("--ledger", "an", "init", "an:VP")
    assert "đã có sổ «an» (đang dùng)" in thidua("ledgers", "add", "an", status=2)
    assert register.names() == ["an"]
    assert os.environ["THIDUA_LEDGERS"] == str(register.directory)


def test_nothing_is_left_of_a_ledger_that_failed_or_was_killed(register):
    def made():
        with psycopg.connect(register.server) as connection:
            names = "select datname from pg_database union select rolname from pg_roles"
            return {name for (name,) in connection.execute(names) if "so_do_dang_" in name}

    def fail(_):
        assert len(made()) == 2
        raise OSError

    with pytest.raises(OSError):  # noqa: PT011 — any failure
        add_ledger(register, "do-dang", fill=fail)
    assert (made(), register.names(), [*register.directory.glob(".drafts/*")]) == (set(), [], [])

    data = add_ledger(register, "do-dang", fill=lambda _: None).data
    killed = read_listing(data.rename(register.directory / ".drafts" / "do-dang"))
    assert has_database(register.server, killed.database)
    add_ledger(register, "khac", fill=lambda _: None)
    assert (made(), register.names()) == (set(), ["khac"])


@pytest.mark.parametrize(
    "variable",
    [
        "THIDUA_APP_KEY", "THIDUA_LOG_KEY", "THIDUA_WITNESS_KEY", "THIDUA_KEYS", "THIDUA_ORIGIN",
        "THIDUA_APP_URL", "THIDUA_SIGNER_SECRET", "THIDUA_CLIENT_SECRET", "THIDUA_AUDIENCE",
        "THIDUA_ISSUER", "THIDUA_REPORTS_URL",
    ],
)  # fmt: skip
def test_what_belongs_to_one_ledger_is_refused_for_all(register, thidua, variable):
    said = thidua("ledgers", "add", "an", status=2, **{variable: "gia-tri"})
    assert f"{variable} là của riêng một sổ" in said
    assert not register.directory.exists()


def test_a_ledger_with_its_own_mail_server_does_not_get_the_operators_password(postgres, tmp_path):
    mail = {"smtp": "smtp://127.0.0.1:1", "smtp_password": "cua-tinh", "mail_from": "Sở <t@x.vn>"}
    with registered(postgres, tmp_path, **mail) as register:
        an = add_ledger(register, "an", fill=lambda _: None)
        own = {"THIDUA_SMTP": "smtp://127.0.0.1:2", "THIDUA_MAIL_FROM": 'Xã "Bình" <b@x.vn>'}
        binh = add_ledger(register, "binh", own_settings=own, fill=lambda _: None)
    assert (an.smtp_password, an.mail_from) == ("cua-tinh", "Sổ thi đua an <t@x.vn>")
    assert (binh.smtp_password, binh.mail_from) == (None, own["THIDUA_MAIL_FROM"])


@pytest.mark.parametrize(
    "command",
    [
        "events", "init an:VP", "migrate", "start", "keys new", "keys prepare", "log run",
        "log status", "policy", "token an", "verify", "backup -", "signer --new", "reports run",
        "--office events",
    ],
)  # fmt: skip
@pytest.mark.parametrize("address", [None, ""], ids=["configured", "embedded"])
def test_a_command_that_needs_a_ledger_asks_which(register, thidua, tmp_path, command, address):
    variables = {} if address is None else {"DATABASE_URL": address}
    assert "thidua --ledger TÊN" in thidua(*command.split(), status=2, **variables)
    assert not [*tmp_path.iterdir()]


@pytest.mark.slow
def test_work_on_all_goes_on_past_a_ledger_that_fails(register, thidua, tmp_path):
    for name in ("an", "binh", "cat"):
        add_ledger(register, name)
    for name in ("an", "binh"):
        thidua("--ledger", name, "init", "an:VP")
        publish(register.settings_of(name))
    assert "3 sổ, không sổ nào có lỗi" in thidua("ledgers", "backup", tmp_path / "1")
    assert sorted(file.name for file in (tmp_path / "1").iterdir()) == ["an.backup", "binh.backup"]
    assert "thiếu DATABASE_URL" in thidua("ledgers", "list", status=2, DATABASE_URL="")
    assert "không có sổ dong" in thidua("ledgers", "verify", "an", "dong", status=2)

    drop_database(register.server, register.listing("an").database)
    for words in (["migrate"], ["backup", tmp_path / "2"], ["verify"]):
        said = thidua("ledgers", *words, status=1)
        assert re.search(
            r"\[1/3\] an: LỖI: .*\n\[2/3\] binh: (?!LỖI).*\n\[3/3\] cat: (?!LỖI)", said
        )
        assert "1 trong 3 sổ có lỗi: an" in said
        assert ("thidua ledgers restore" in said, "does not exist" in said) == (True, False)
    an, binh = state_of(register, "an"), state_of(register, "binh")
    assert (an.last_backup.good, an.last_verification.good) == (False, False)
    assert (binh.last_backup.good, binh.last_verification.good) == (True, True)
    assert binh.last_witness.here
    assert "lần tốt gần nhất" in thidua("ledgers", "list", status=1)
    assert "chưa có" not in thidua("ledgers", "list", "binh")
    assert "nguyên vẹn" in thidua("restore", tmp_path / "1" / "an.backup", "--check")

    thidua("ledgers", "restore", "an", tmp_path / "1" / "binh.backup", status=2)
    assert not has_database(register.server, register.listing("an").database)
    thidua("ledgers", "restore", "an", tmp_path / "1" / "an.backup", "--complete")
    thidua("--ledger", "an", *grant("moi"))
    thidua("--ledger", "an", "verify")
    assert state_of(register, "an").last_verification.good

    with psycopg.connect(register.settings_of("binh").database_url) as connection:
        connection.execute("set session_replication_role to replica")
        connection.execute("update ledger.entries set leaf = sha256('x') where position = 1")
    assert "1 trong 3 sổ có lỗi: binh" in thidua("ledgers", "verify", status=1)
    assert not state_of(register, "binh").last_verification.good


@pytest.mark.slow
def test_a_stored_ledger_moves_in_and_out_and_in_again(register, thidua, office, tmp_path):
    """It leaves for an office's embedded server, as `thidua start` has it, and keeps its log."""
    old, file = tmp_path / "old", tmp_path / "so.backup"
    alone = {"THIDUA_LEDGERS": "", "DATABASE_URL": "", "THIDUA_DATA": office}
    by = {"by": ("--as", "q-01:PNV:ADMIN"), "body": "PNV"}
    unpack([kept("data.tar")], old)
    file.write_bytes(kept("ledger.backup"))
    moving_in = ("ledgers", "restore", "an", file, "--keys")

    add_ledger(register, "binh")
    assert "khóa của sổ «binh»" in thidua(*moving_in, register.directory / "binh/keys", status=2)
    assert "không có app.key" in thidua(*moving_in, old, status=2)
    assert register.names() == ["binh"]
    assert "http://an.localhost:8000" in thidua(*moving_in, old / "keys", "--complete")
    twice = ("ledgers", "restore", "an-2", file, "--keys", old / "keys")
    assert "một sổ chỉ được ghi ở một nơi" in thidua(*twice, status=2)
    thidua("--ledger", "an", *grant("mot", **by))
    an, first = register.settings_of("an"), register.listing("an")
    publish(an)
    denied = pytest.raises(psycopg.OperationalError, match="permission denied")
    with addresses(register.settings_of("binh")) as binh, denied:
        psycopg.connect(make_conninfo(binh.service, dbname=first.database))

    assert "chưa chuyển đi" in thidua("ledgers", "remove", "an", status=2)
    thidua("--ledger", "an", "backup", file, "--move", "--replace")
    assert "đã chuyển sang nơi khác" in thidua("--ledger", "an", *grant("x", **by), status=1)
    assert "đã chuyển đi" in thidua("ledgers", "list")
    shutil.copytree(an.data / "keys", office / "keys")
    thidua("restore", file, **alone)
    thidua("ledgers", "remove", "an")
    assert (register.names(), register.name_for_host("an.localhost")) == (["binh"], None)
    assert "không có sổ «an»" in thidua("--ledger", "an", "events", status=2)
    thidua(*grant("hai", **by), **alone)
    publish(Settings(data=office, ledgers=None, database_url=None))

    thidua("backup", file, "--move", "--replace", **alone)
    thidua(*moving_in, office / "keys")
    thidua("--ledger", "an", *grant("ba", **by))
    publish(register.settings_of("an"))
    assert f"an: {HEAD + 3} sự kiện; ĐÚNG" in thidua("ledgers", "verify")
    assert has_database(register.server, first.database)
    assert [*register.directory.glob(".removed/an-*/keys/app.key")]
