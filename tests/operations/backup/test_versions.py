"""Data stays with the PostgreSQL that made it, and moves to another one by backup and restore."""

import shutil
import tempfile
from pathlib import Path

import psycopg
import pytest

from ledger.journal.server.embedded import ServerUnavailable, embedded
from ledger.journal.server.programs import Programs
from tests.format_1.conftest import Stored
from tests.operations.backup.conftest import answer
from tests.operations.backup.test_backups import HEAD, LAWFULLY_ERASED, acted
from tests.server import place

OLDER, NEWER = 16, 18


@pytest.fixture
def directory():
    """A directory that the server's account may pass through."""
    made = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=place()))
    made.chmod(0o711)
    yield made
    shutil.rmtree(made)


def version(conninfo):
    with psycopg.connect(conninfo) as connection:
        return connection.info.server_version // 10000


def test_data_is_opened_by_the_version_that_made_it(directory):
    older = Programs.locate(None, None, copies=directory, major=OLDER).folder
    with embedded(directory / "data", programs=older, fsync=False) as conninfo:
        assert version(conninfo) == OLDER
    with embedded(directory / "data", fsync=False) as conninfo:
        assert version(conninfo) == OLDER
    with embedded(directory / "new", fsync=False) as conninfo:
        assert version(conninfo) == NEWER


def test_who_has_data_of_a_version_that_is_not_there_is_told_how_to_move_it(directory):
    with embedded(directory / "data", fsync=False):
        pass
    (directory / "data" / "postgres" / "PG_VERSION").write_text("17\n")
    says = r"của PostgreSQL 17, còn chương trình là PostgreSQL 16 và 18.*thidua backup.*restore"
    with pytest.raises(ServerUnavailable, match=says), embedded(directory / "data"):
        pass


def test_a_ledger_moves_to_an_embedded_server_of_another_version_and_to_ones_own(
    stored, elsewhere, thidua, directory, tmp_path
):
    """From the server of the tests to an embedded PostgreSQL 16, to an embedded 18, and back."""
    older = Programs.locate(None, None, copies=directory, major=OLDER).folder
    at = stored
    for name, major in (("older", OLDER), ("newer", NEWER), ("own", None)):
        file = tmp_path / f"{name}.backup"
        assert thidua(at, "backup", file, "--move")[0] == 0
        if major:
            to = Stored(None, directory / name)
            shutil.copytree(at.data / "keys", to.data / "keys")
            to.data.chmod(0o711)
            with embedded(to.data, programs=older if major == OLDER else None, fsync=False):
                pass
        else:
            to = elsewhere(at)
        status, _, complained = thidua(to, "restore", file)
        assert status == 0, complained
        at = to
    assert answer(at.owner, "select position from ledger.head") == HEAD
    assert acted(thidua, at, tmp_path)[0] == 0
    assert thidua(at, "verify")[0] == LAWFULLY_ERASED
