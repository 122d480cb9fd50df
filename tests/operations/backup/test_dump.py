"""A dump of PostgreSQL's own, as offices made them before there were backups, is restored too."""

import shutil
import subprocess

import pytest
from psycopg.conninfo import conninfo_to_dict

from ledger.journal.server.programs import Programs
from tests.operations.backup.conftest import answer
from tests.operations.backup.test_backups import HEAD, LAWFULLY_ERASED, acted
from tests.operations.backup.test_drill import SUCCEED


def dumped(on, file, *options):
    """Dump a database as its administrator would."""
    told = conninfo_to_dict(on.owner)
    program = Programs.locate(None, None, copies=file.parent).folder / "pg_dump"
    at = ("-h", told["host"], "-p", told["port"], "-U", told["user"], "-d", told["dbname"])
    subprocess.run([program, *at, "-f", file, *options], check=True)
    return file


def test_it_comes_back_and_goes_on(stored, elsewhere, thidua, tmp_path):
    file, place = dumped(stored, tmp_path / "so.sql"), elsewhere(stored)
    status, said, complained = thidua(place, "restore", file, "--complete")
    assert (status, f"đến sự kiện số {HEAD}" in said) == (0, True), complained
    assert acted(thidua, place, tmp_path)[0] == 0
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED


@pytest.mark.parametrize("log", [True, False])
def test_it_may_lack_events_whatever_log_lies_beside_it(
    stored, elsewhere, thidua, log_round, tmp_path, log
):
    file, place = dumped(stored, tmp_path / "so.sql"), elsewhere(stored)
    if log:
        shutil.copytree(stored.data / "log", place.data / "log")
    assert thidua(place, "restore", file)[0] == 0
    status, _, complained = acted(thidua, place, tmp_path)
    assert (status, "có thể thiếu những gì được ghi sau đó" in complained) == (2, True)
    status, _, complained = thidua(place, *SUCCEED)
    assert status == 0, complained
    assert acted(thidua, place, tmp_path)[0] == 0
    assert log_round(place) == set()
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED


def test_a_log_that_was_copied_after_the_dump_shows_what_is_missing_and_the_ledger_goes_on(
    stored, elsewhere, thidua, log_round, tmp_path
):
    """As the guide used to say: the database by a dump, `log/` whenever one likes."""
    file, place = dumped(stored, tmp_path / "so.sql"), elsewhere(stored)
    assert acted(thidua, stored, tmp_path)[0] == 0
    assert log_round(stored) == set()
    shutil.copytree(stored.data / "log", place.data / "log")
    assert thidua(place, "restore", file)[0] == 0
    assert acted(thidua, place, tmp_path)[0] == 2
    status, said, complained = thidua(place, *SUCCEED)
    assert (status, f"thiếu sự kiện số {HEAD + 1}" in said) == (0, True), said + complained
    assert acted(thidua, place, tmp_path)[0] == 0
    assert log_round(place) == set()
    assert thidua(place, "verify")[0] == LAWFULLY_ERASED


def test_one_that_is_cut_short_or_packed_or_another_programs_is_refused(
    stored, elsewhere, thidua, tmp_path
):
    place = elsewhere(stored)
    whole = dumped(stored, tmp_path / "so.sql")
    cut = tmp_path / "cut.sql"
    cut.write_bytes(whole.read_bytes()[:-2000])
    packed = dumped(stored, tmp_path / "so.dump", "-Fc")
    others = dumped(stored, tmp_path / "khac.sql", "-n", "reading")
    for file, says in (
        (cut, "bị cắt ngang"),
        (packed, "pg_restore --file=so.sql"),
        (others, "không có sổ cái thi đua"),
    ):
        status, _, complained = thidua(place, "restore", file)
        assert (status, says in complained) == (2, True), complained
    assert answer(place.owner, "select to_regnamespace('ledger') is null")


def test_a_damaged_row_is_told_and_the_whole_dump_can_be_restored_after_it(
    stored, elsewhere, thidua, tmp_path
):
    whole, place = dumped(stored, tmp_path / "so.sql"), elsewhere(stored)
    damaged = tmp_path / "hong.sql"
    damaged.write_bytes(whole.read_bytes().replace(b"\nunit/", b"\nunit\t", 1))
    status, _, complained = thidua(place, "restore", damaged)
    assert (status, "hỏng ở bảng" in complained) == (2, True), complained
    status, _, complained = thidua(place, "restore", whole)
    assert status == 0, complained
