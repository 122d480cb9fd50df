"""What an operator does with `--lang en`, and what `load` and `init` record in that language."""

from io import StringIO
from types import SimpleNamespace

import pytest
from psycopg import connect

from ledger.cli.operating import restore_dialogue
from tests import server
from tests.cli.english import vietnamese_lines
from tests.operations.backup.conftest import thidua  # noqa: F401 — a fixture

ADMIN = "--as", "import:PNV:ADMIN"
PAPER = "--reason", "Disk failure", "--document", "Minutes 1"


@pytest.fixture
def place(postgres, thidua, tmp_path):  # noqa: F811
    with server.database(postgres) as owner:
        yield SimpleNamespace(owner=owner, data=tmp_path / "data")


@pytest.fixture
def english(thidua):  # noqa: F811
    """Return what runs a command in English, and checks its status and language."""

    def run(place, *words, status=0):
        ended, *printed = thidua(place, "--lang", "en", *words)
        assert (ended, vietnamese_lines("".join(printed))) == (status, []), printed
        return "".join(printed)

    return run


@pytest.fixture
def year(place, english, tmp_path):
    """Return the folder of the sample, which is loaded in English."""
    folder = tmp_path / "year"
    english(place, "season", "sample", folder, "--flat")
    english(place, "keys", "new")
    english(place, "load", folder)
    return folder


def test_a_load_in_english_makes_up_english_names_and_is_repeated_in_vietnamese(
    place,
    year,
    thidua,  # noqa: F811
):
    with connect(place.owner) as connection:
        states = connection.execute(
            "select state from ledger.events where topic ~ '^(council|body|party-)'"
        )
        recorded = "\n".join(bytes(state).decode() for (state,) in states)
    assert "Emulation and Commendation Council" in recorded
    assert vietnamese_lines(recorded) == []
    assert "không ghi thêm gì" in thidua(place, "load", year)[1]


def test_founding_again_in_the_other_language_is_the_same_command(place, english, thidua):  # noqa: F811
    english(place, "keys", "new")
    english(place, "init", "clerk:OFFICE")
    assert "sổ cái đã mở từ trước" in thidua(place, "init", "clerk:OFFICE")[1]


def test_a_code_that_is_not_found_gets_the_known_ones_in_both_languages(
    place,
    year,
    english,
    thidua,  # noqa: F811
):
    words = "standings", "2024", "hill"
    assert "Known codes: HILL, RIVER. Did you mean HILL?" in english(place, *words, status=1)
    assert "mã hiện có: HILL, RIVER; có phải là HILL?" in thidua(place, *words)[2]


def test_a_ledger_is_backed_up_and_goes_on_without_its_keys(
    postgres, place, year, english, tmp_path
):
    assert "Each address works once" in english(place, "account", "invite", "import", *ADMIN)
    assert "reading pass 1" in english(place, "reading-pass", "issue", "Excel", *ADMIN)
    assert "never used" in english(place, "reading-pass", "list", *ADMIN)
    file = tmp_path / "ledger.backup"
    assert "keys are NOT in this file" in english(place, "backup", file)
    assert "add --replace" in english(place, "backup", file, status=2)
    with server.database(postgres) as owner:
        trial = SimpleNamespace(owner=owner, data=tmp_path / "trial")
        assert "Signing keys are missing" in english(trial, "restore", file, status=2)
        assert "--lang en keys recover" in english(trial, "restore", file, "--without-keys")
        assert "is lost" in english(trial, "keys", "recover", *ADMIN, *PAPER)
        assert "without the old key's signature" in english(trial, "verify")


@pytest.mark.parametrize(("typed", "agrees"), [("yes", True), ("No", False), ("có", True)])
def test_the_dialogue_of_a_restore_takes_answers_in_both_languages(monkeypatch, typed, agrees):
    monkeypatch.setattr("sys.stdin", StringIO(f"maybe\n{typed}\n"))
    assert restore_dialogue._ask_yes_no("Continue?") is agrees
