"""Readers stay with one ledger, and a ledger that moves or is restored says what is left to do."""

import shutil
from dataclasses import replace

import psycopg
import pytest
from psycopg.conninfo import conninfo_to_dict, make_conninfo

from ledger.exports.reporting import access
from ledger.exports.reporting.layout import TABLES
from ledger.journal.server.addresses import address_for, for_role
from ledger.log.alarm import CannotRun
from ledger.log.appointment import remove_appointed_witness
from ledger.log.view import LogView
from ledger.operations.bootstrap import keyring
from ledger.operations.hosting.adding import drop_database
from ledger.operations.hosting.listing import write_listing
from ledger.proofs.signing.signatures import verify
from ledger.settings import Settings
from tests import server
from tests.exports.reporting.reading import ask, role
from tests.log.logged import LOG
from tests.log.trees import served
from tests.operations.hosting import test_oversight
from tests.operations.hosting.test_oversight import ADMIN, INVITED, shown, witness_in

thidua = test_oversight.thidua
AN, BINH = ("--ledger", "an"), ("--ledger", "binh")


def test_a_reader_of_one_ledger_gets_no_other(wards, thidua, monkeypatch):
    name, member = role(), role()
    first = thidua(*AN, "reports", "reader", name).splitlines()[1]
    ask(wards.server, f"create role {member} in role {name}")
    for taken in (name, member):
        assert "sổ «an»" in thidua(*BINH, "reports", "reader", taken, status=2)
    assert name not in thidua("ledgers", "migrate")

    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(access, "_other_ledgers_warning", lambda *_: None)
        second = thidua(*BINH, "reports", "reader", name).splitlines()[1]
    assert f"«{name}» đọc được sổ «binh»" in thidua("ledgers", "migrate")
    thidua(*BINH, "reports", "reader", name, "--revoke")
    assert name not in thidua("ledgers", "migrate")
    assert ask(first, "table sources") == []
    with pytest.raises(psycopg.OperationalError, match="permission denied"):
        ask(second, "table sources")

    with server.database(wards.server) as other:
        ask(other, f"grant usage on schema public to {name}")  # no ledger is there
        thidua(*AN, "reports", "reader", name)
        monkeypatch.setenv("THIDUA_REPORTS_OWNER_URL", other)
        thidua("reports", "reader", name, status=2)
        thidua("reports", "admit", "xa.example/so", "--role", name, status=2)
        assert "MỌI sổ" in thidua(*AN, "reports", "reader", role())


def test_a_ledger_s_own_reader_is_revoked_beside_a_shared_database(wards, thidua, monkeypatch):
    own, of_all = role(), role()
    addresses = [thidua(*AN, "reports", "reader", own).splitlines()[1]]
    with server.database(wards.server) as owner:
        monkeypatch.setenv("THIDUA_REPORTS_OWNER_URL", owner)
        addresses.append(thidua("reports", "reader", of_all).splitlines()[1])
        assert "của sổ" in thidua(*AN, "reports", "reader", own, "--revoke")
        assert "kho báo cáo chung" in thidua(*AN, "reports", "reader", of_all, "--revoke")
        for address in addresses:
            with pytest.raises(psycopg.Error, match="permission denied"):
                ask(address, "table reports.sources")


def test_a_writer_that_was_lost_with_its_server_gets_a_password_that_is_kept(
    wards, thidua, monkeypatch
):
    passwords, made = [], access.new_password
    monkeypatch.setattr(access, "new_password", lambda: passwords.append(made()) or passwords[-1])
    with server.database(wards.server) as owner:
        monkeypatch.setenv("THIDUA_REPORTS_OWNER_URL", owner)
        lost = {"THIDUA_REPORTS_URL": for_role(owner, role(), "cu", application_name="an")}
        write_listing(wards.directory / "an", replace(wards.listing("an"), own_settings=lost))
        for _ in range(2):
            thidua("ledgers", "reports", "an")
            kept = conninfo_to_dict(wards.settings_of("an").reports_url)
            assert ([kept["password"]], kept["application_name"]) == (passwords, "an")


def test_a_backup_goes_neither_into_another_ledger_nor_over_its_own(thidua, tmp_path):
    thidua(*AN, "init", "p-quantri:VP")
    thidua(*AN, "backup", file := tmp_path / "an.backup")
    for flags in ((), ("--without-keys",)):
        assert "của một sổ khác" in thidua("ledgers", "restore", "binh", file, *flags, status=2)
    thidua(*BINH, "init", "p-quantri:VP")
    assert "ALTER DATABASE so_an_" in thidua("ledgers", "restore", "an", file, status=2)


def test_a_ledger_that_cannot_be_asked_is_not_said_to_be_in_use(wards, thidua):
    drop_database(wards.server, wards.listing("an").database)
    said = thidua("ledgers", "remove", "an", status=2)
    assert ("không có cơ sở dữ liệu" in said, "--move" in said) == (True, False)
    thidua("ledgers", "remove", "an", "--anyway")


def test_a_derived_address_keeps_all_but_the_owner_s_credentials(postgres, tmp_path, monkeypatch):
    with psycopg.connect(postgres) as connection:
        info = connection.info
        kept = {"host": f"{tmp_path},{info.host}", "port": f"1,{info.port}", "dbname": info.dbname}
    kept |= {"target_session_attrs": "read-write", "options": "-c search_path=a,b"}
    monkeypatch.setenv("PGSSLMODE", "disable")
    owner = make_conninfo(postgres, **kept, sslpassword="cua-chu")
    derived = conninfo_to_dict(address_for(owner, "báo cáo", "a@/?"))
    assert derived == kept | {"user": "báo cáo", "password": "a@/?", "sslmode": "disable"}
    assert conninfo_to_dict(for_role("user=chu password=x", "a")) == {"user": "a", "dbname": "chu"}


def test_releasing_a_witness_undoes_its_entry_but_no_change_by_hand(tmp_path):
    view, file = LogView(tmp_path, verify), tmp_path / "policy"
    file.write_text(before := f"log {LOG.vkey}\nquorum none\n")
    INVITED.add_to_policy(view, LOG.name)
    entered = file.read_text()
    remove_appointed_witness(view)
    assert file.read_text() == before
    file.write_text(entered.replace("quorum", "group g any") + "quorum g\n")
    with pytest.raises(CannotRun, match="sửa tay"):
        remove_appointed_witness(view)


@pytest.mark.slow
def test_a_ledger_that_moved_out_publishes_without_the_province(
    wards, thidua, tmp_path, monkeypatch
):
    file, invitation, office = tmp_path / "so.backup", tmp_path / "loi-moi", tmp_path / "xa"
    thidua(*AN, "init", "p-quantri:VP")
    with served(witness_in(tmp_path, [])) as address:
        invitation.write_text(replace(INVITED, address=address).text())
        thidua("ledgers", "witness", invitation)
        thidua(*AN, "log", "release-witness", status=2)
        assert "release-witness" in thidua(*AN, "backup", file, "--move")
    assert "release-witness" in thidua("ledgers", "remove", "an")
    shutil.copytree(wards.directory / "an/keys", office / "keys")
    with server.database(wards.server) as owner:
        monkeypatch.delenv("THIDUA_LEDGERS")
        monkeypatch.setenv("DATABASE_URL", owner)
        monkeypatch.setenv("THIDUA_DATA", str(office))
        assert "release-witness" in thidua("restore", file)
        assert "reports dismiss an.localhost/" in thidua("reports", "withdraw", *ADMIN)
        assert shown(Settings()) == "Số liệu mới nhất chưa được chứng thực"
        thidua("log", "release-witness")
        assert shown(Settings()) == "Sổ chưa có xác nhận độc lập"
        thidua("verify")


@pytest.mark.slow
def test_a_ledger_that_moved_out_leaves_no_rows(wards, thidua, tmp_path, monkeypatch):
    binh = keyring(wards.settings_of("binh")).app().origin
    logs = " union ".join(f"select {t.column_names[0]} from reports.{t.name}" for t in TABLES)
    with server.database(wards.server) as owner:
        monkeypatch.setenv("THIDUA_REPORTS_OWNER_URL", owner)
        thidua("ledgers", "reports")
        for ledger in (AN, BINH):
            thidua(*ledger, "init", "p-quantri:VP")
            thidua(*ledger, "reports", "agree", *ADMIN)
            thidua(*ledger, "reports", "run")
            thidua(*ledger, "backup", tmp_path / "so.backup", "--move", "--replace")
        writer = wards.settings_of("an").reports_url
        with monkeypatch.context() as unset:
            unset.delenv("THIDUA_REPORTS_OWNER_URL")
            assert "thidua ledgers reports cat" in thidua("ledgers", "add", "cat")
            for cause in ("THIDUA_REPORTS_OWNER_URL", "không phải chủ"):
                said = thidua("ledgers", "remove", "an")
                assert (cause in said, "reports dismiss an.localhost/" in said) == (True, True)
                (wards.directory / "an/removed.toml").rename(wards.directory / "an/ledger.toml")
                unset.setenv("THIDUA_REPORTS_OWNER_URL", writer)
        assert "Đã xóa số liệu" in thidua("ledgers", "remove", "an")
        assert ask(owner, logs) == [(binh,)]
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            ask(writer, "insert into reports.sources (log) values ('x')")

        thidua("reports", "admit", binh)  # for its new place
        assert f"reports dismiss {binh}" in thidua("ledgers", "remove", "binh")
        assert ask(owner, "select log from reports.sources") == [(binh,)]
        thidua("reports", "dismiss", binh)
        assert ask(owner, logs) == []
        thidua("reports", "dismiss", binh, status=2)


@pytest.mark.slow
def test_restoring_an_older_backup_names_the_missing_events(wards, thidua, tmp_path):
    thidua(*AN, "init", "p-quantri:VP")
    shown(wards.settings_of("an"))
    thidua(*AN, "backup", file := tmp_path / "so.backup")
    for act in ("agree", "withdraw"):
        thidua(*AN, "reports", act, *ADMIN)
    for flags in ((), ("--complete",)):
        drop_database(wards.server, wards.listing("an").database)
        said = thidua("ledgers", "restore", "an", file, *flags, status=2)
        assert "từ số 6 đến số 7" in said
        assert "thidua --ledger an log succeed" in said
        assert "http://" not in said
    thidua(*AN, "log", "succeed", *ADMIN, "--reason", "mất", "--document", "12/BB")
    thidua(*AN, "reports", "agree", *ADMIN)
