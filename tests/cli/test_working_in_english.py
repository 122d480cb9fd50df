"""With `--lang en`, founding, loading a season and serving speak English, also when they fail."""

import os
import signal
import socket
import subprocess
from types import SimpleNamespace

import pytest
from openpyxl import Workbook

from tests import server
from tests.cli.english import vietnamese_lines
from tests.opening import KEY
from tests.operations.backup.conftest import thidua  # noqa: F401 — a fixture
from tests.operations.running import PYTHON

AS = "--as", "clerk:OFFICE:STANDING_BODY"
INIT = "init", "clerk:OFFICE", "--clerk", "--from", "2024-01-01"
SERVE = PYTHON, "-c", "from ledger.command import main; main()", "serve"
FILES = {
    "season.toml": (
        'id = "2024"\nkind = "CALENDAR"\nstarts_on = 2024-01-01\nends_on = 2024-12-31\n'
        'council = "HDTDKT"\nregulation = "ha-dong-2024"\nself_scored_on = 2024-12-01\n'
    ),
    "clusters.csv": "cluster,kind,name,decision\nRIVER,CUM,River cluster,Decision 1\n",
    "units.csv": (
        "unit,name,cluster,from,to\nOAK,Oak Ward,RIVER,2024-01-01,\nELM,Elm "
        "Ward,RIVER,2024-01-01,\n"
    ),
    "leaders.csv": "cluster,unit,role,from,to\nRIVER,ELM,HEAD,2024-01-01,2024-12-31\n",
    "criteria.csv": (
        "cluster,code,parent,name,max,type,scored_by\n"
        "RIVER,A,,Budget,700,graded,SELF\nRIVER,B,,Order,300,graded,SELF\n"
    ),
    "self_scores.csv": "unit,code,points\nOAK,A,680\nOAK,B,280\nELM,A,650\nELM,B,250\n",
}
MISTAKES = [
    ("self_scores.csv", "280", "28x.5", "row 3, column points, «28x.5»: This is not a number"),
    ("self_scores.csv", "280", "280.1234", "more than 2 decimals"),
    ("self_scores.csv", "280", "28.125", "--decimal"),
    ("self_scores.csv", "280", "280,5", "4 cells, but the header has 3"),
    ("self_scores.csv", "280", "301", "from 0.00 to 300.00"),
    ("self_scores.csv", "280", "", "must not be empty"),
    ("self_scores.csv", "280", "#REF!", "shows an error"),
    ("self_scores.csv", "280", '"280', "never closed"),
    ("self_scores.csv", "OAK,B,280\n", "", "OAK has no row for these criteria: B"),
    ("self_scores.csv", "OAK,B", "OAK,A", "already in row 2"),
    ("self_scores.csv", "OAK,B", "OAK,D", "Accepted: A, B"),
    ("self_scores.csv", "OAK,B", "OKA,B", "Accepted: ELM, OAK"),
    ("self_scores.csv", "points", "mark", "«points» is missing"),
    ("criteria.csv", "700", "690", "Cluster RIVER: The maxima add up to 990.00; they must add up to 1000"),
    ("criteria.csv", "700", "many", "not a number"),
    ("criteria.csv", "B,,", "B,Z,", "parent Z does not exist"),
    ("criteria.csv", "B,,", "A,,", "A appears 2 times"),
    ("criteria.csv", "700,graded", "700,linear", "graded"),
    ("criteria.csv", "700,graded", "700,", "needs a type"),
    ("criteria.csv", "700,graded,SELF", "700,graded,", "must name its scorer"),
    ("criteria.csv", "700,graded,SELF", "700,graded,BOSS", "SELF"),
    ("criteria.csv", "max", "weight", "«max» is missing"),
    ("leaders.csv", "2024-12-31", "12/31/2024", "--dates month"),
    ("leaders.csv", "2024-12-31", "2024-02-30", "no such day"),
    ("leaders.csv", "2024-12-31", "Christmas", "2024-12-31"),
    ("leaders.csv", "2024-01-01,2024-12-31", "2024-06-01,2024-05-01", "is before the first"),
    ("leaders.csv", "HEAD", "CHIEF", "Accepted: HEAD, DEPUTY"),
    ("leaders.csv", "HEAD", "DEPUTY", "no HEAD"),
    ("leaders.csv", "31\n", "31\nRIVER,OAK,HEAD,2024-06-01,\n", "holds this office"),
    ("leaders.csv", FILES["leaders.csv"], "", "No header row"),
    ("units.csv", "ELM,Elm Ward,RIVER", "ELM,Elm Ward,HILL", "clusters.csv has no such cluster"),
    ("units.csv", "OAK,", "O A K,", "cannot be a code"),
    ("units.csv", "OAK,", "RIVER,", "used only once"),
    ("units.csv", "ELM,Elm Ward", "OAK,Elm Ward", "repeats row 2"),
    ("units.csv", "Elm Ward,RIVER,2024-01-01", "Elm Ward,RIVER,2025-01-01", "outside the season"),
    ("units.csv", "Elm Ward,RIVER,2024-01-01", "Elm Ward,RIVER,2024-06-01", "not a member"),
    ("units.csv", "from,to", "since,until", "Missing columns: from, to"),
    ("clusters.csv", "CUM", "GROUP", "Accepted: CUM, KHOI"),
    ("season.toml", '"2024"', "2024", "line 1, key id, «2024»: This must be in quotation marks"),
    ("season.toml", '"CALENDAR"', "CALENDAR", "not valid TOML"),
    ("season.toml", "kind", "type", "Missing keys: kind"),
    ("season.toml", "2024-12-31", "2024-13-31", "no such day"),
    ("season.toml", "2024-12-31", "2023-12-31", "is before the first"),
    ("season.toml", "HDTDKT", "BOARD", "no such council. Accepted: HDTDKT"),
    ("season.toml", "ha-dong-2024", "mine", "no regulation mine"),
]  # fmt: skip
"""The file, a text in it, what replaces that text, and what the English must tell."""


@pytest.fixture
def run(postgres, thidua, tmp_path, monkeypatch):  # noqa: F811
    """Return what runs a command in English on an empty database, and checks its language."""
    monkeypatch.setenv("THIDUA_APP_KEY", KEY.text())
    with server.database(postgres) as owner:
        place = SimpleNamespace(owner=owner, data=tmp_path / "data")

        def run(*words, status=0):
            ended, *printed = thidua(place, "--lang", "en", *words)
            assert (ended, vietnamese_lines("".join(printed))) == (status, []), printed
            return "".join(printed)

        run.place = place
        yield run


def season_files(folder, file="", old="", new=""):
    folder.mkdir()
    for name, text in FILES.items():
        (folder / name).write_text(text.replace(old, new, 1) if name == file else text)
    return folder


@pytest.mark.resting
def test_a_ledger_is_founded_loaded_rebuilt_and_verified_in_english(run, tmp_path):
    folder = season_files(tmp_path / "season")
    (folder / "notes.md").write_text("Notes")
    for command in ("rebuild", "verify"):
        assert "has no ledger" in run(command, status=2)
    assert "PERSON:BODY" in run("init", "clerk", status=2)
    assert "clerk is the administrator of OFFICE" in run(*INIT)
    assert "already founded" in run("init", "other:OFFICE", status=1)
    assert "PERSON:BODY:ROLE" in run("season", "load", folder, "--as", "clerk", status=2)
    loaded = run("season", "load", folder, *AS)
    for fact in ("units: 2", "Oak Ward: self-score 960.00", "notes.md: This file is not read"):
        assert fact in loaded
    assert "loaded before" in run("season", "load", folder, *AS)
    assert "Rebuilt up to event" in run("rebuild")
    assert "only the ledger was checked" in run("verify")
    for file, old, new, tells in (
        ("self_scores.csv", "280", "281", "--correct REASON"),
        ("criteria.csv", "Order", "Safety", "--correct REASON"),
        ("units.csv", "Oak Ward", "Oak Town", "unit.rename"),
    ):
        changed = season_files(tmp_path / file, file, old, new)
        printed = run("season", "load", changed, *AS, status=1)
        assert "differs from the ledger" in printed
        assert tells in printed


@pytest.mark.resting
def test_each_mistake_in_a_seasons_files_is_explained_in_english(run, thidua, tmp_path):  # noqa: F811
    run(*INIT)
    unexplained = []
    for number, (file, old, new, tells) in enumerate(MISTAKES):
        words = "season", "load", season_files(tmp_path / str(number), file, old, new), *AS
        status, _, printed = thidua(run.place, "--lang", "en", *words)
        if status != 1 or tells not in printed or vietnamese_lines(printed):
            unexplained.append((tells, printed))
        assert len(printed.splitlines()) == len(thidua(run.place, *words)[2].splitlines())
    assert unexplained == []


def test_a_fault_in_a_workbook_names_its_sheet_and_cell(run, tmp_path):
    folder, book = season_files(tmp_path / "season"), Workbook()
    for line in FILES["self_scores.csv"].replace("280", "28x").splitlines():
        book.active.append(line.split(","))
    book.save(folder / "self_scores.xlsx")
    run(*INIT)
    assert "Several files have this name" in run("season", "load", folder, *AS, status=1)
    (folder / "self_scores.csv").unlink()
    place = "self_scores.xlsx, sheet «Sheet», row 3, column points (cell C3)"
    assert place in run("season", "load", folder, *AS, status=1)


@pytest.mark.resting
def test_serving_speaks_english_and_so_does_a_port_in_use(run):
    run(*INIT)
    settings = {"THIDUA_LANG": "en", "THIDUA_WORKERS": "1", "PORT": "0"}
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    with subprocess.Popen(SERVE, env=os.environ | settings, **pipes) as service:
        first = service.stdout.readline()
        service.send_signal(signal.SIGTERM)
        printed = first + service.stdout.read() + service.stderr.read()
    assert first.startswith("Ready: http://")
    assert "in a browser" in printed
    assert vietnamese_lines(printed) == []
    with socket.create_server(("127.0.0.1", 0)) as taken:
        environment = os.environ | settings | {"PORT": str(taken.getsockname()[1])}
        refused = subprocess.run(SERVE, env=environment, check=False, **pipes)
    assert "Set another HOST or PORT" in refused.stderr
    assert vietnamese_lines(refused.stderr) == []


def test_a_role_that_cannot_be_granted_is_explained_in_english(run, thidua, tmp_path):  # noqa: F811
    run("load", season_files(tmp_path / "season"))
    grant = "--lang", "en", "role", "grant", "--as", "import:PNV:ADMIN", "--from", "2024-01-01"
    assert "Grant MEMBER of ELM" in thidua(run.place, *grant, "import", "ELM", "HEAD")[2]
    assert "already has the role ADMIN" in thidua(run.place, *grant, "import", "PNV", "ADMIN")[2]


def test_the_token_for_a_loaded_ledger_comes_with_an_english_warning(run, tmp_path):
    run("load", season_files(tmp_path / "season"))
    assert "only for trials" in run("token", "import")


@pytest.mark.parametrize(
    ("settings", "tells"),
    [
        ({"THIDUA_ISSUER": "demo"}, "leave THIDUA_ISSUER unset"),
        ({"THIDUA_CLIENT_ID": "ledger"}, "THIDUA_CLIENT_ID needs THIDUA_ISSUER"),
    ],
)
def test_incomplete_settings_for_signing_in_are_explained_in_english(run, settings, tells):
    run(*INIT)
    environment = os.environ | settings | {"THIDUA_LANG": "en", "PORT": "0"}
    refused = subprocess.run(
        SERVE, env=environment, check=False, capture_output=True, text=True, timeout=60
    )
    assert tells in refused.stderr
    assert vietnamese_lines(refused.stderr) == []
