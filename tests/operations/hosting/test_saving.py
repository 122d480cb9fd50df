"""Saving the keys of all ledgers, backing them up twice, and restoring all."""

# ruff: noqa: F811 — fixtures
import shutil
from datetime import UTC, datetime

import pytest

from ledger.operations.hosting.adding import add_ledger, drop_database
from ledger.operations.hosting.operator_tasks import overview
from ledger.operations.hosting.state import state_of
from tests.operations.hosting.test_commands import (  # noqa: F401 — fixtures
    ADMIN,
    grant,
    publish,
    register,
    thidua,
)
from tests.operations.hosting.wards import registered

GROUNDS = ("--reason", "Theo kế hoạch", "--document", "01/QĐ-UBND")


@pytest.fixture
def safe(tmp_path):
    (tmp_path / "safe").mkdir()
    return tmp_path / "safe"


def needing(register, kind):
    states = {name: state_of(register, name) for name in register.names()}
    rows = overview(states, datetime.now(UTC)).ledgers
    return sorted(row.name for row in rows if kind in {need.kind for need in row.needs})


def test_keys_are_asked_for_until_they_are_saved_and_no_saved_key_is_lost(register, thidua, safe):
    an, binh = add_ledger(register, "an"), add_ledger(register, "binh")
    assert needing(register, "KEYS_UNSAVED") == ["an", "binh"]
    assert thidua("ledgers", "list").count("CHÚ Ý: chưa cất khóa ký") == 2
    assert "phải tách khỏi" in thidua("ledgers", "save-keys", register.directory, status=2)
    assert "không có thư mục" in thidua("ledgers", "save-keys", safe / "unmounted", status=2)
    assert "cùng đĩa" in thidua("ledgers", "save-keys", safe)
    assert needing(register, "KEYS_UNSAVED") == []
    assert {f.stat().st_mode & 0o077 for f in safe.rglob("*") if f.is_file()} == {0}

    old = (an.data / "keys/app.key").read_text()
    thidua("--ledger", "an", "init", "an:VP")
    thidua("--ledger", "an", "keys", "replace", *ADMIN, *GROUNDS)
    assert needing(register, "KEYS_UNSAVED") == ["an"]
    (binh.data / "keys/log.key").unlink()
    assert "sổ có lỗi: binh" in thidua("ledgers", "save-keys", safe, status=1)
    shutil.copy(safe / "binh/keys/log.key", binh.data / "keys")
    assert needing(register, "KEYS_UNSAVED") == []
    assert [file.read_text() for file in safe.glob("an.*/keys/app.key")] == [old]

    thidua("ledgers", "remove", "binh")
    thidua("ledgers", "save-keys", safe)
    assert sorted((d.stem, bool(d.suffix)) for d in safe.iterdir()) == [
        ("an", False), ("an", True), ("binh", True),
    ]  # fmt: skip


def test_a_second_backup_of_a_day_is_declined_and_the_first_stays_good(register, thidua, safe):
    add_ledger(register, "an")
    thidua("--ledger", "an", "init", "an:VP")
    thidua("ledgers", "backup", safe)
    first = state_of(register, "an").last_backup
    assert "--replace" in thidua("ledgers", "backup", safe, status=1)
    assert (state_of(register, "an").last_backup, needing(register, "BACKUP_FAILED")) == (first, [])
    thidua("ledgers", "backup", safe, "--replace")
    assert state_of(register, "an").last_backup.at > first.at
    assert "có bản sao lưu" in thidua("ledgers", "save-keys", safe, status=2)


def test_outdated_keys_are_told_and_never_replace_the_saved_ones(register, thidua, safe, tmp_path):
    keys = add_ledger(register, "an").data / "keys"
    thidua("--ledger", "an", "init", "an:VP")
    publish(register.settings_of("an"))
    old = shutil.copytree(keys, tmp_path / "old")
    thidua("--ledger", "an", "keys", "replace", *ADMIN, *GROUNDS)
    thidua("ledgers", "save-keys", safe)
    thidua("ledgers", "backup", night := tmp_path / "night")

    (keys / "witness.key").unlink()
    assert "witness.key" in thidua("ledgers", "save-keys", safe, status=1)
    shutil.copytree(old, keys, dirs_exist_ok=True)
    assert "đã được thay" in thidua("--ledger", "an", "log", "status", status=2)
    assert "đã được thay" in thidua("ledgers", "list", status=1)
    assert "đã được thay" in thidua("ledgers", "save-keys", safe, status=1)
    assert [copy.name for copy in safe.iterdir()] == ["an"]

    new = {"THIDUA_LEDGERS": tmp_path / "new", "status": 2}
    said = thidua("ledgers", "restore", "an", night / "an.backup", "--keys", old, **new)
    assert (f"{old}/app.key" in said, ".drafts" in said) == (True, False)
    assert "chỉ có khóa của một sổ" in thidua(
        "ledgers", "restore-all", night, "--keys", safe / "an", **new
    )


def test_nightly_work_that_cannot_begin_is_told_until_it_is_done(register, thidua, safe):
    add_ledger(register, "an")
    add_ledger(register, "binh")  # stays empty
    thidua("--ledger", "an", "init", "an:VP")
    thidua("ledgers", "backup", safe, "an", "mistyped", status=2)
    assert needing(register, "BACKUP_FAILED") == []
    (safe / "drive").symlink_to(safe / "unmounted")
    thidua("ledgers", "backup", safe / "drive/today", status=2)
    thidua("ledgers", "verify", "an", status=2, DATABASE_URL="")
    assert needing(register, "BACKUP_FAILED") == ["an", "binh"]
    assert needing(register, "DISCREPANT") == ["an"]
    thidua("ledgers", "backup", safe)
    assert "sự kiện cuối chưa có điểm kiểm" in thidua("ledgers", "verify")
    publish(register.settings_of("an"))
    assert "chưa có điểm kiểm" not in thidua("ledgers", "verify")
    thidua("ledgers", "list")


def test_a_ledger_that_lacks_events_does_not_replace_the_backup_that_has_them(
    register, thidua, safe
):
    add_ledger(register, "an")
    thidua("--ledger", "an", "init", "an:VP")
    thidua("ledgers", "backup", safe / "old")
    thidua("--ledger", "an", *grant("moi"))
    publish(register.settings_of("an"))
    thidua("ledgers", "backup", safe / "new")
    whole = (safe / "new/an.backup").read_bytes()
    drop_database(register.server, register.listing("an").database)
    thidua("ledgers", "restore", "an", safe / "old/an.backup", status=2)
    assert "«thidua --ledger an log succeed»" in state_of(register, "an", sparing=True).faults[0]
    assert "không thay" in thidua("ledgers", "backup", safe / "new", "--replace", status=1)
    assert (safe / "new/an.backup").read_bytes() == whole
    assert "đang thiếu sự kiện" in thidua("ledgers", "backup", safe / "old", "--replace")


def test_a_witness_is_tried_beside_the_service_in_a_directory_of_its_own(register, thidua, safe):
    words = (
        "witness",
        "--name",
        "tinh.example/1",
        "--called",
        "Sở",
        "--invite",
        "http://127.0.0.1:1",
    )
    for data in ("", register.directory / "an"):
        assert "cần thư mục riêng" in thidua(*words, status=2, THIDUA_DATA=data)
    assert "tinh.example/1+" in thidua(*words, THIDUA_DATA=safe)
    assert ((safe / "keys/witness.key").exists(), register.names()) == (True, [])


@pytest.mark.slow
def test_all_that_is_lost_is_restored_and_what_cannot_be_is_named(register, thidua, safe, tmp_path):
    add_ledger(
        register, "an", host="an.example", own_settings={"THIDUA_MAIL_FROM": "an@an.example"}
    )
    add_ledger(register, "binh")
    add_ledger(register, "cat")
    for name in ("an", "binh"):
        thidua("--ledger", name, "init", "an:VP")
        publish(register.settings_of(name))
    thidua("ledgers", "save-keys", safe)
    thidua("ledgers", "backup", night := tmp_path / "night")
    restore = ("ledgers", "restore-all", night, "--complete")
    assert "không có tệp" in thidua("ledgers", "restore-all", safe, status=2)

    drop_database(register.server, register.listing("an").database)
    assert thidua(*restore).count("còn đó, nên giữ nguyên") == 2
    thidua("--ledger", "an", *grant("moi"))
    drop_database(register.server, register.listing("an").database)
    for _ in range(2):  # the backup lacks that act, and a second run still says so
        assert "sổ có lỗi: an\n" in thidua(*restore, status=1)

    with registered(register.server, tmp_path / "new") as new:
        there = {"THIDUA_LEDGERS": new.directory}
        assert thidua(*restore, status=1, **there).count("thiếu khóa ký") == 2
        said = thidua(*restore, "--keys", safe, status=1, **there)
        assert ("sổ có lỗi: cat\n" in said, "«thidua ledgers add cat»" in said) == (True, True)
        an = new.settings_of("an")
        assert (an.address, an.mail_from) == ("https://an.example", "an@an.example")
        assert needing(new, "KEYS_UNSAVED") == []
        thidua("--ledger", "binh", *grant("moi"), **there)
        assert "2 sổ, không sổ nào có lỗi" in thidua("ledgers", "verify", **there)
