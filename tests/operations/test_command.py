"""The program `thidua`: what it says of itself comes without loading the ledger."""

import re
import subprocess
import sys
import tomllib
from importlib.metadata import distribution

import pytest
from typer.main import get_command

from ledger import settings
from ledger.cli import help_page
from ledger.cli.program import program
from ledger.settings import Settings, default_data_directory
from tests.server import CLONE

SAYS = "import sys; from ledger.command import main\ntry: main()\nfinally: print(len(sys.modules), 'psycopg' in sys.modules, 'pydantic' in sys.modules, file=sys.stderr)"


def said(*words):
    return subprocess.run(
        [sys.executable, "-c", SAYS, *words], capture_output=True, text=True, cwd=CLONE, check=False
    )


def test_help_is_printed_without_loading_the_ledger():
    page = said("--help")
    assert page.returncode == 0
    assert page.stderr.split()[1:] == ["False", "False"]
    assert "what-if           Nếu quyết định khác đi thì sao" in page.stdout
    nothing = said()
    assert (nothing.returncode, nothing.stdout) == (2, "")
    assert page.stdout in nothing.stderr


def loaded(*words):
    """The output of a command in a new process, and the modules that it loaded."""
    code = "import sys; from ledger.command import main\ntry: main()\nfinally: print(*sys.modules, file=sys.stderr)"
    ran = subprocess.run(
        [sys.executable, "-c", code, *words], capture_output=True, text=True, cwd=CLONE, check=False
    )
    return ran.stdout, set(ran.stderr.split())


def test_checking_a_table_loads_neither_the_ledger_nor_another_command():
    output, modules = loaded("check", "examples/submitted.csv", "--award", "Giấy khen:90:2")
    assert "ô sai" in output
    assert not modules & {"ledger.aggregates", "ledger.cli.opening", "psycopg", "openpyxl"}
    assert len(modules) < 500


def test_explaining_loads_no_act_no_signal_and_no_reader_of_files():
    code = "import sys, ledger.cli.inspecting.explaining; print(*sys.modules)"
    modules = set(subprocess.check_output([sys.executable, "-c", code], text=True).split())
    assert not modules & {"ledger.acts", "ledger.inspection.signals", "ledger.tables", "fastapi"}
    assert len(modules) < 950


def test_each_command_is_found_without_loading_all():
    commands = get_command(program()).commands
    for name in commands:
        part = program([name])
        names = {one.name for one in (*part.registered_commands, *part.registered_groups)}
        assert name in names
        assert names < commands.keys(), name


@pytest.mark.resting
def test_a_group_has_the_command_that_another_module_adds():
    assert "appoint-admin" in loaded("role", "--help")[0]


def test_help_begins_with_the_first_step_and_names_each_command_once():
    listed = re.findall(r"^  ([a-z][\w-]*)  ", help_page.help_page(whole=True), re.MULTILINE)
    assert listed[0] == "start"
    assert sorted(listed) == sorted(get_command(program()).commands)


@pytest.mark.parametrize("language", [(), ("--lang", "en"), ("--lang=en",)])
def test_the_first_page_says_how_to_get_english_and_the_other_commands(language):
    first, whole = (said(*language, "--help", *more).stdout for more in ([], ["--all"]))
    listed = [re.findall(r"^  ([a-z][\w-]*)  ", page, re.MULTILINE) for page in (first, whole)]
    assert first.startswith("For English, put --lang en before the command")
    assert ("--help --all" in first, "Usage:" in first) == (True, bool(language))
    assert sorted(listed[0]) == sorted(help_page.FIRST_PAGE.split())
    assert len(listed[0]) <= 20
    assert sorted(listed[1]) == sorted(get_command(program()).commands)


def test_a_command_without_a_reader_is_named_when_the_page_is_written(monkeypatch):
    monkeypatch.setitem(help_page.GROUPS, "Bắt đầu", "start")
    with pytest.raises(LookupError, match="serve"):
        help_page.help_page(whole=False)


def test_it_says_the_version_of_the_project_which_is_the_newest_of_the_changelog():
    project = tomllib.loads((CLONE / "pyproject.toml").read_text("utf-8"))["project"]
    assert said("--version").stdout == f"thidua {project['version']}\n"
    releases = re.findall(r"^## (\S+)", (CLONE / "CHANGELOG.md").read_text("utf-8"), re.MULTILINE)
    assert releases[0] == project["version"]
    numbers = [tuple(map(int, release.split("."))) for release in releases]
    assert numbers == sorted(set(numbers), reverse=True)


def test_what_is_installed_says_what_it_is_and_that_it_is_typed():
    told = distribution("thidua-ledger").metadata
    assert "Typing :: Typed" in told.get_all("Classifier")
    assert (CLONE / "ledger" / "py.typed").exists()
    assert {told.get("Author"), told.get("License"), told.get("Home-page")} == {None}


@pytest.fixture
def root(monkeypatch, tmp_path):
    """Root, with the program in a virtual environment; `tmp_path` is its place for data."""
    monkeypatch.setattr(settings.os, "geteuid", lambda: 0)
    monkeypatch.setattr(settings, "_ROOT_DATA_PARENT", tmp_path)
    monkeypatch.setattr(settings, "_CLONE", tmp_path / "venv-2" / "site-packages")
    return tmp_path


def test_a_new_virtual_environment_finds_the_ledger_of_the_one_before(root):
    before = root / "site-packages-0a1b2c3d"
    (before / "postgres").mkdir(parents=True)
    assert default_data_directory() == before


def test_without_one_before_its_place_does_not_depend_on_the_environment(root, monkeypatch):
    first = default_data_directory()
    monkeypatch.setattr(settings, "_CLONE", root / "venv-3" / "site-packages")
    assert default_data_directory() == first


def test_an_offices_ledger_lies_beside_the_demo_and_is_never_taken_for_it(root):
    office, demo = settings.office_data_directory(), root / "site-packages-0a1b2c3d"
    for one in (office, demo):
        (one / "postgres").mkdir(parents=True)
    assert (settings.office_data_directory(), default_data_directory()) == (office, demo)
    assert office.parent == root


def test_where_there_are_several_none_is_guessed_and_all_are_named(root):
    before = [root / f"site-packages-{n}" for n in (1, 2)]
    for one in before:
        (one / "postgres").mkdir(parents=True)
    assert default_data_directory() not in before
    assert settings.other_ledgers(Settings(_env_file=None).data) == before
