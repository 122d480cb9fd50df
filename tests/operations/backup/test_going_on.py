"""Which restored ledger goes on with its old log, and which must not."""

import shutil

import pytest

from ledger.log.guard import LedgerBehind
from tests.format_1.conftest import Stored
from tests.log.logged import as_superuser
from tests.log.trees import OTHER
from tests.operations.backup.conftest import answer, published
from tests.operations.backup.test_backups import HEAD, acted

ERASED = 1514
"""The event whose text is gone by the order in event 1515."""
OTHERS = f"log {OTHER.vkey}\nquorum none\n"


def test_a_ledger_that_moved_goes_on_with_its_log(stored, elsewhere, thidua, log_round, tmp_path):
    file = tmp_path / "so.backup"
    assert acted(thidua, stored, tmp_path)[0] == 0
    assert log_round(stored) == set()
    assert acted(thidua, stored, tmp_path)[0] == 0  # and this one the log has not seen
    assert thidua(stored, "backup", file, "--move")[0] == 0
    place = elsewhere(stored)
    assert thidua(place, "restore", file)[0] == 0
    assert acted(thidua, place, tmp_path)[0] == 0
    assert log_round(place) == set()
    assert published(place) == HEAD + 3
    assert log_round(stored) == set()  # the old place signs the same tree, and no other
    assert published(stored) == HEAD + 2


def test_a_ledger_moves_into_a_shared_directory_and_is_backed_up_from_there(
    stored, elsewhere, thidua, log_round, tmp_path, monkeypatch
):
    file, shared = tmp_path / "so.backup", tmp_path / "shared"
    assert acted(thidua, stored, tmp_path)[0] == 0
    assert log_round(stored) == set()
    assert thidua(stored, "backup", file, "--move")[0] == 0
    place, last = elsewhere(stored), elsewhere(stored, "last")
    with monkeypatch.context() as hosts:
        hosts.setenv("THIDUA_SHARED", str(shared))
        assert thidua(place, "restore", file)[0] == 0
        assert log_round(place) == set()
        assert sorted(found.name for found in shared.iterdir()) == ["log", "log-home", "promises"]
        assert not (place.data / "log").exists()
        assert thidua(place, "backup", file, "--move", "--replace")[0] == 0
    assert thidua(last, "restore", file)[0] == 0
    assert published(last) == HEAD + 1

    second = Stored(last.owner, elsewhere(stored, "second").data)
    assert log_round(last) == set()
    status, _, complained = thidua(second, "log", "run")
    assert (status, "THIDUA_SHARED" in complained) == (2, True)
    assert thidua(second, "log", "move-here")[0] == 0
    assert log_round(second) == set()
    assert thidua(last, "log", "run")[0] == 2


def test_a_log_that_survived_its_database_stays_and_says_what_is_missing(
    stored, elsewhere, thidua, log_round, tmp_path
):
    """The database server is lost, the machine of the application is not."""
    file = tmp_path / "so.backup"
    assert thidua(stored, "backup", file)[0] == 0
    whole = Stored(elsewhere(stored, "whole").owner, stored.data)
    status, said, _ = thidua(whole, "restore", file)
    assert (status, "nhật ký có sẵn" in said) == (0, True)
    assert acted(thidua, whole, tmp_path)[0] == 0
    assert log_round(whole) == set()
    assert published(whole) == HEAD + 1

    behind = Stored(elsewhere(stored, "behind").owner, stored.data)
    assert thidua(behind, "restore", file)[0] == 0
    status, _, complained = acted(thidua, behind, tmp_path)
    assert (status, f"có {HEAD + 1} sự kiện, sổ chỉ có {HEAD}" in complained) == (2, True)
    with pytest.raises(LedgerBehind):
        log_round(behind)


def test_an_older_log_and_another_ledgers_log_are_left_alone(
    stored, elsewhere, thidua, log_round, tmp_path
):
    file, place = tmp_path / "so.backup", elsewhere(stored)
    shutil.copytree(stored.data / "log", place.data / "log")
    assert acted(thidua, stored, tmp_path)[0] == 0
    assert log_round(stored) == set()
    assert thidua(stored, "backup", file)[0] == 0
    status, _, complained = thidua(place, "restore", file)
    assert (status, "đã có và cũ hơn bản sao lưu" in complained) == (2, True)
    policy = place.data / "log" / "policy"
    policy.write_text(OTHERS)
    status, _, complained = thidua(place, "restore", file)
    assert (status, "đã có và là của một sổ khác" in complained) == (2, True)
    assert answer(place.owner, "select count(*) from ledger.events") == 0
    shutil.rmtree(place.data / "log")
    assert thidua(place, "restore", file)[0] == 0


def test_a_copy_that_may_lack_events_is_not_served(stored, elsewhere, thidua, log_round, tmp_path):
    file, place = tmp_path / "so.backup", elsewhere(stored)
    assert thidua(stored, "backup", file)[0] == 0
    assert thidua(place, "restore", file)[0] == 0
    with pytest.raises(LedgerBehind, match="có thể thiếu những gì được ghi sau đó"):
        log_round(place)
    (place.data / "keys" / "log.key").unlink()  # nor where no log would run
    (place.data / "log" / "policy").unlink()
    with pytest.raises(LedgerBehind, match="có thể thiếu những gì được ghi sau đó"):
        log_round(place)


def test_what_was_erased_is_erased_again_before_anybody_is_served(
    stored, elsewhere, thidua, tmp_path
):
    """As in a backup whose tables were put together from several days."""
    file, place = tmp_path / "so.backup", elsewhere(stored)
    as_superuser(
        stored,
        f"insert into ledger.erasable values ({ERASED}, 'ông Mẫu', decode(repeat('00', 32), 'hex'))",
    )
    assert thidua(stored, "backup", file)[0] == 0
    status, said, _ = thidua(place, "restore", file)
    assert (status, "1 phần nội dung" in said) == (0, True)
    left = f"select count(*) from ledger.erasable where position = {ERASED}"
    assert answer(place.owner, left) == 0


def test_where_the_log_runs_on_another_machine_that_one_is_to_be_asked_first(
    stored, elsewhere, thidua, tmp_path
):
    file, place = tmp_path / "so.backup", elsewhere(stored)
    shutil.rmtree(stored.data / "log")
    assert thidua(stored, "backup", file)[0] == 0
    status, said, _ = thidua(place, "restore", file)
    assert (status, "hãy chạy «thidua log run» ở đó trước khi mở dịch vụ" in said) == (0, True)
