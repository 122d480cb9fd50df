"""A copy of the ledger of format 9 for each test, with a backup from before any forgery."""

import shutil
from contextlib import contextmanager
from functools import cache

import pytest
from psycopg.conninfo import conninfo_to_dict

from api.desk.inspecting import case_reports
from api.routes import papers
from ledger.exports.documents import folder
from ledger.journal.checking.verdict import FILE_NAME, VerdictFile
from tests import server
from tests.forgery.reading import Reader, addresses
from tests.format_1.conftest import Stored
from tests.format_2.conftest import kept, opened, upgraded  # noqa: F401 — a fixture
from tests.format_9.conftest import TODAY, kept_in  # noqa: F401 — a fixture
from tests.operations.backup.conftest import elsewhere, log_round, thidua  # noqa: F401 — fixtures

SOUND = 5
"""The exit status of `verify` on this ledger, which has an erasure."""
_DRAWN_ONCE = {name: cache(getattr(folder, name)) for name in ("render_pdf", "render_docx")}


@pytest.fixture(scope="module", autouse=True)
def equal_papers_are_drawn_once():
    """Their contents are read from the ledger each time; drawing them would take half of a test."""
    with pytest.MonkeyPatch.context() as patch:
        for module in (folder, papers, case_reports):
            for name, render in _DRAWN_ONCE.items():
                patch.setattr(module, name, render)
        yield


@pytest.fixture(scope="module")
def rebuilt(upgraded):  # noqa: F811
    with opened(upgraded):
        pass
    return upgraded


@contextmanager
def _copy(postgres, of, data):
    shutil.copytree(of.data, data)
    with server.database(postgres, conninfo_to_dict(of.owner)["dbname"]) as owner:
        yield Stored(owner, data)


@pytest.fixture
def place(postgres, rebuilt, tmp_path):
    with _copy(postgres, rebuilt, tmp_path / "data") as copy:
        yield copy


@pytest.fixture
def reader(place):
    with opened(place, TODAY) as ledger:
        yield Reader(ledger)


@pytest.fixture(scope="module")
def truth(postgres, rebuilt, tmp_path_factory):
    """The answers of the sound ledger, by address."""
    data = tmp_path_factory.mktemp("truth") / "data"
    with _copy(postgres, rebuilt, data) as copy, opened(copy, TODAY) as ledger:
        return Reader(ledger).everything(addresses())


@pytest.fixture
def backup(kept_in, tmp_path):  # noqa: F811
    """The backup that release 0.9.0 made of it."""
    file = tmp_path / "good.backup"
    file.write_bytes(kept("ledger.backup", kept_in))
    return file


def verdict(place):
    return VerdictFile(place.data).read()


def forget_verdict(place):
    """Let the next read find the damage by itself."""
    (place.data / FILE_NAME).unlink(missing_ok=True)
