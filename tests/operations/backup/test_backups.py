"""A backup is the whole ledger, and a restored one can work again."""

import gzip
import json
import os
import subprocess
import tarfile
from contextlib import closing

import psycopg
import pytest
from psycopg.sql import SQL, Identifier

from ledger.accounts.local_accounts import accept, check_sign_in
from ledger.journal.migrations import migrate
from ledger.journal.server import logins, roles
from ledger.kernel.actors import Actor, Role
from ledger.kernel.refusals import Refused
from ledger.operations import bootstrap
from tests.opening import open_ledger
from tests.operations.backup.conftest import NOT_MIGRATED, answer
from tests.preloaded import THIDUA
from tests.proofs.paper_signatures.signing import authority

HEAD = 1519
LAWFULLY_ERASED = 5
CLERK = "p-noi-vu:PNV:STANDING_BODY"


def acted(thidua, on, tmp_path, name="PF"):
    """Record an act on the command line."""
    body = tmp_path / "act.json"
    given = {"subject": "Báo cáo", "document": {"printed": "08/UBND-VP"}, "on_behalf_of": "PNV"}
    body.write_text(json.dumps(given), "utf-8")
    unit = f"unit={name}"
    return thidua(
        on, "act", "evidence.provide", body, "--as", CLERK, "--in", "season=2024", "--in", unit
    )


def test_a_whole_ledger_comes_back_and_goes_on(stored, elsewhere, thidua, tmp_path):
    file = tmp_path / "so.backup"
    status, said, complained = thidua(stored, "backup", file)
    assert (status, complained) == (0, NOT_MIGRATED)
    assert f"sự kiện số {HEAD}" in said
    place = elsewhere(stored)
    status, said, complained = thidua(place, "restore", file, "--complete")
    assert status == 0, complained
    assert f"sự kiện số {HEAD}" in said
    status, said, complained = thidua(place, "verify")
    assert status == LAWFULLY_ERASED, said + complained
    assert acted(thidua, place, tmp_path)[0] == 0
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED


def test_what_people_were_typing_comes_back_and_who_was_signed_in_does_not(
    stored, elsewhere, thidua, tmp_path
):
    migrate(stored.owner, role=None)
    with psycopg.connect(stored.owner) as connection:
        connection.execute(
            "insert into desk.forms (id, person, body, role, act, place, typed)"
            " values ('a1', 'p-noi-vu', 'PNV', 'STANDING_BODY', 'x', '{}', '[[\"a\", \"ă\\n\"]]')"
        )
        connection.execute(
            "insert into desk.uploads (form, field, name, media_type, sha256, body)"
            " values ('a1', 'f.upload', 'Biên bản.pdf', 'application/pdf', 'x', 'y')"
        )
        connection.execute(
            "insert into desk.letterheads (office, version, settings, person)"
            " values ('C1', 1, '{\"place\": \"Mẫu\"}', 'p-noi-vu')"
        )
        connection.execute(
            "insert into desk.papers (id, season, kind, about, office, version, typed, position,"
            " document, sha256, person) select 'p1', '2024', 'summary', 'C1', 'C1', 1, '{}', 1,"
            " '{}', sha256, 'p-noi-vu' from ledger.files limit 1"
        )
        connection.execute(
            "insert into desk.sessions (id, person) values (sha256('a'), 'p-noi-vu')"
        )
    file = tmp_path / "so.backup"
    assert thidua(stored, "backup", file)[0] == 0
    place = elsewhere(stored)
    status, _, complained = thidua(place, "restore", file, "--complete")
    assert status == 0, complained
    assert answer(place.owner, "select typed ->> 0 from desk.forms") == '["a", "ă\\n"]'
    assert answer(place.owner, "select name from desk.uploads") == "Biên bản.pdf"
    assert answer(place.owner, "select settings ->> 'place' from desk.letterheads") == "Mẫu"
    assert answer(place.owner, "select count(*) from desk.papers") == 1
    assert answer(place.owner, "select count(*) from desk.sessions") == 0


def test_people_sign_in_to_a_restored_ledger_as_before(stored, elsewhere, thidua, tmp_path):
    admin = ("--as", "p-quan-tri:PNV:ADMIN")
    status, said, complained = thidua(stored, "account", "invite", "p-noi-vu", *admin)
    assert status == 0, complained
    secret = said.partition("/invitations/")[2].split()[0]
    password = "trời hôm nay nhiều mây"
    with closing(bootstrap.open_ledger(stored.owner, None, pool=1)) as ledger:
        assert accept(ledger, secret, name="noi.vu", password=password, again=password)
    file = tmp_path / "so.backup"
    assert thidua(stored, "backup", file)[0] == 0
    place = elsewhere(stored)
    status, _, complained = thidua(place, "restore", file, "--complete")
    assert status == 0, complained
    with closing(bootstrap.open_ledger(place.owner, None, pool=1)) as ledger:
        assert check_sign_in(ledger, "noi.vu", password).person == "p-noi-vu"


def test_a_copy_that_may_lack_events_is_read_and_records_nothing(
    stored, elsewhere, thidua, tmp_path, monkeypatch
):
    file = tmp_path / "so.backup"
    assert thidua(stored, "backup", file)[0] == 0
    place = elsewhere(stored)
    assert thidua(place, "restore", file)[0] == 0
    assert thidua(place, "event", HEAD)[0] == 0
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED
    monkeypatch.setenv("PORT", "0")
    status, said, complained = thidua(place, "serve")
    assert (status, said) == (1, "")
    assert "lệnh xem và «thidua verify» chạy được ngay" in complained
    assert "dịch vụ («thidua serve») chưa mở được" in complained
    status, said, complained = acted(thidua, place, tmp_path)
    assert (status, said) == (2, "")
    assert f"đến sự kiện số {HEAD}, và có thể thiếu" in complained
    assert "thidua log succeed" in complained
    assert answer(place.owner, "select position from ledger.head") == HEAD


def test_a_ledger_that_moved_takes_nothing_more_and_opens_again_when_the_move_is_given_up(
    stored, thidua, tmp_path
):
    status, said, _ = thidua(stored, "backup", tmp_path / "so.backup", "--move")
    assert (status, "Sổ ở đây đã đóng" in said) == (0, True)
    status, said, complained = acted(thidua, stored, tmp_path)
    assert (status, said) == (1, "")
    assert "sổ này đã chuyển sang nơi khác, ở đây chỉ còn xem được" in complained
    clerk = Actor(person="p-noi-vu", body="PNV", role=Role.STANDING_BODY)
    with (
        closing(open_ledger(stored.owner, pool=1)) as ledger,
        pytest.raises(Refused, match="đã chuyển sang nơi khác"),
    ):
        ledger.keep_file(b"%PDF-1.4", "application/pdf", by=clerk, command="1")
    status, _, complained = thidua(stored, "event", HEAD)
    assert status == 0, complained
    assert thidua(stored, "reopen")[:2] == (
        0, "sổ đã mở lại, ghi tiếp được; hãy hủy bản sao lưu chuyển máy, không phục hồi nó ở đâu nữa\n",
    )  # fmt: skip
    assert acted(thidua, stored, tmp_path)[0] == 0
    assert thidua(stored, "reopen")[1] == "sổ không đóng; không có gì thay đổi\n"


def test_the_certificates_of_the_folder_come_back_without_it(
    stored, elsewhere, thidua, tmp_path, monkeypatch
):
    root, file = authority().items[0], tmp_path / "so.backup"
    (tmp_path / f"{root.fingerprint}.crt").write_bytes(root.der)
    monkeypatch.setenv("THIDUA_CERTIFICATES", str(tmp_path))
    assert thidua(stored, "migrate")[0] == thidua(stored, "backup", file)[0] == 0
    monkeypatch.delenv("THIDUA_CERTIFICATES")
    place = elsewhere(stored)
    assert thidua(place, "restore", file)[0] == 0
    assert answer(place.owner, "select der from desk.certificates where confirmed") == root.der


def test_a_missing_key_is_named_before_anything_is_written(stored, elsewhere, thidua, tmp_path):
    file = tmp_path / "so.backup"
    assert thidua(stored, "backup", file)[0] == 0
    place = elsewhere(stored)
    (place.data / "keys" / "log.key").unlink()
    status, said, complained = thidua(place, "restore", file)
    assert (status, said) == (2, "")
    assert f"thiếu khóa ký {place.data / 'keys' / 'log.key'}" in complained
    assert "app.key" not in complained
    assert answer(place.owner, "select to_regnamespace('ledger') is null")
    assert [found.name for found in place.data.iterdir()] == ["keys"]
    assert thidua(place, "restore", file, "--without-keys")[0] == 0
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED


def test_a_backup_names_the_keys_that_are_lost_where_it_is_made(
    stored, elsewhere, thidua, tmp_path
):
    file, keys = tmp_path / "so.backup", stored.data / "keys"
    assert acted(thidua, stored, tmp_path)[0] == 0
    place = elsewhere(stored)
    for which in ("app", "log", "witness"):
        (keys / f"{which}.key").unlink()
    status, said, complained = thidua(stored, "backup", file)
    assert status == 0, complained
    needed, _, lost = said.partition("CHÚ Ý")
    for which in ("app", "log", "witness"):
        assert f"{which}.key (" in needed
        assert str(keys / f"{which}.key") in lost
    (place.data / "keys" / "app.key").rename(tmp_path / "app.key")
    status, _, complained = thidua(place, "restore", file)
    assert (status, f"thiếu khóa ký {place.data / 'keys' / 'app.key'}" in complained) == (2, True)
    (tmp_path / "app.key").rename(place.data / "keys" / "app.key")
    assert thidua(place, "restore", file, "--complete")[0] == 0
    assert acted(thidua, place, tmp_path)[0] == 0


def test_a_password_of_the_service_that_is_lost_does_not_hinder_a_restore(
    stored, elsewhere, thidua, tmp_path, monkeypatch
):
    """The role is there from before; the server asks it for the password that nobody knows."""
    asked, refuse = logins.connect, {"once": True}

    def connect(address, **more):
        if "thidua_app_" in address and "password=" not in address:
            refuse["once"] = False
            raise psycopg.OperationalError("no password supplied")
        return asked(address, **more)

    file, place = tmp_path / "so.backup", elsewhere(stored)
    assert thidua(stored, "backup", file)[0] == 0
    with psycopg.connect(place.owner, autocommit=True) as connection:
        role = roles.role_of(connection.info.dbname)
        connection.execute(SQL("create role {} login password 'x'").format(Identifier(role)))
    monkeypatch.setattr(logins, "connect", connect)
    status, said, complained = thidua(place, "restore", file, "--complete")
    assert (status, refuse["once"]) == (0, False), complained
    assert f"đã phục hồi đến sự kiện số {HEAD}" in said
    assert (place.data / "service.pgpass").exists()
    assert acted(thidua, place, tmp_path)[0] == 0


def test_no_secret_key_is_in_a_backup(stored, thidua, tmp_path):
    status, said, _ = thidua(stored, "backup", tmp_path / "so.backup")
    assert status == 0
    assert "Khóa ký KHÔNG nằm trong tệp này" in said
    assert all(f"{which}.key (" in said for which in ("app", "log", "witness"))
    with tarfile.open(tmp_path / "so.backup") as kept:
        files = [kept.extractfile(m) for m in kept if m.name.startswith("files/")]
        content = b"".join(gzip.decompress(file.read()) for file in files)
    assert b"keys/app.vkey" in content
    for key in (stored.data / "keys").glob("*.key"):
        assert key.read_bytes().strip() not in content


def test_a_ledger_is_never_restored_over_another(stored, thidua, tmp_path):
    file = tmp_path / "so.backup"
    assert thidua(stored, "backup", file)[0] == 0
    status, _, complained = thidua(stored, "restore", file)
    assert (status, "cơ sở dữ liệu này đã có một sổ" in complained) == (2, True)
    assert answer(stored.owner, "select position from ledger.head") == HEAD


def test_a_file_that_is_there_is_replaced_only_when_told_to(stored, thidua, tmp_path):
    file = tmp_path / "so.backup"
    file.write_text("khác")
    status, _, complained = thidua(stored, "backup", file)
    assert (status, "đã có tệp" in complained, file.read_text()) == (2, True, "khác")
    assert thidua(stored, "backup", file, "--replace")[0] == 2  # an old format is not verified
    assert (file.read_text(), len([*tmp_path.glob("so.backup.unverified-*")])) == ("khác", 1)
    assert thidua(stored, "migrate")[0] == 0
    assert thidua(stored, "backup", file, "--replace")[0] == 0
    assert (file.stat().st_mode & 0o777, file.stat().st_size > 100_000) == (0o600, True)


def test_a_backup_goes_through_a_pipe(stored, elsewhere, tmp_path):
    def run(at, *words, **streams):
        told = {"THIDUA_DATA": str(at.data), "DATABASE_URL": at.owner, "PATH": os.environ["PATH"]}
        return subprocess.Popen([*THIDUA, *words], env=told, **streams)

    place = elsewhere(stored)
    with (
        run(stored, "backup", "-", stdout=subprocess.PIPE) as taking,
        run(place, "restore", "-", stdin=taking.stdout) as putting,
    ):
        taking.stdout.close()
    assert (taking.returncode, putting.returncode) == (0, 0)
    assert answer(place.owner, "select position from ledger.head") == HEAD


def test_a_backup_cut_short_or_changed_is_refused_before_anything_is_written(
    stored, elsewhere, thidua, tmp_path
):
    file, spoiled = tmp_path / "so.backup", tmp_path / "hong.backup"
    assert thidua(stored, "backup", file)[0] == 0
    whole, place = file.read_bytes(), elsewhere(stored)
    middle = len(whole) // 2
    changed = whole[:middle] + bytes([whole[middle] ^ 1]) + whole[middle + 1 :]
    status, said, _ = thidua(place, "restore", file, "--check")
    assert (status, f"nguyên vẹn: đến sự kiện số {HEAD}" in said) == (0, True)
    for content in (whole[:-1], whole[:middle], changed, b""):
        spoiled.write_bytes(content)
        assert thidua(place, "restore", spoiled, "--check")[0] == 2
        status, said, complained = thidua(place, "restore", spoiled)
        assert (status, said, "Chưa ghi gì" in complained) == (2, "", True), complained
        assert answer(place.owner, "select to_regnamespace('ledger') is null")
        assert [found.name for found in place.data.iterdir()] == ["keys"]


def test_a_copy_that_may_lack_events_goes_on_openly(stored, elsewhere, thidua, tmp_path):
    file = tmp_path / "so.backup"
    assert thidua(stored, "backup", file)[0] == 0
    place = elsewhere(stored)
    assert thidua(place, "restore", file)[0] == 0
    grounds = ("--reason", "hỏng đĩa", "--document", "Biên bản 12/BB-VP")
    status, said, complained = thidua(
        place, "log", "succeed", "--as", "p-quan-tri:PNV:ADMIN", *grounds
    )
    assert status == 0, complained
    assert f"từ sau sự kiện số {HEAD}" in said
    assert "có thể thiếu những gì ghi sau đó" in said
    assert acted(thidua, place, tmp_path)[0] == 0
    status, said, _ = thidua(place, "verify")
    assert status == LAWFULLY_ERASED, said
    assert "có thể thiếu những gì ghi sau đó" in said


def test_a_ledger_that_holds_nothing_yet_makes_room_and_what_others_keep_stays(
    stored, elsewhere, thidua, tmp_path
):
    """Somebody has started the service on the new database already, and an office its own reports."""
    file, place = tmp_path / "so.backup", elsewhere(stored)
    assert thidua(stored, "backup", file)[0] == 0
    assert thidua(place, "migrate")[0] == 0
    assert thidua(place, "events")[0] == 0
    with psycopg.connect(place.owner) as connection:
        connection.execute("create table public.theirs as select 7 as n")
        connection.execute("create view public.report as select * from reading.unit")
    status, _, complained = thidua(place, "restore", file, "--complete")
    assert (status, "khung nhìn report" in complained) == (2, True)
    with psycopg.connect(place.owner) as connection:
        connection.execute("drop view public.report")
    with psycopg.connect(place.owner):
        status, _, complained = thidua(place, "restore", file, "--complete")
        assert (status, "hãy dừng dịch vụ" in complained) == (2, True)
    assert thidua(place, "restore", file, "--complete")[0] == 0
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED
    assert answer(place.owner, "select n from public.theirs") == 7
