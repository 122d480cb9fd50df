"""The English catalogue: complete, without leftovers, and used wherever a programmer reads."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from typer.main import get_command

from ledger.cli.catalogue import SOURCE, Catalogue
from ledger.cli.program import program
from ledger.english import english
from ledger.english.descriptions import in_english
from ledger.exports.reporting.feed_descriptions import data_package

ROOT = Path(__file__).resolve().parents[2]
QUOTED = re.compile(r"\([^()]*\)|«[^»]*»|`[^`]*`|\[default:[^]]*]")
VIETNAMESE = re.compile("[À-ÖØ-öø-ưẠ-ỹ]")


def vietnamese(texts):
    """Return the texts that have Vietnamese outside quotes and parentheses."""
    return [text for text in texts if VIETNAMESE.search(QUOTED.sub("", text))]


def descriptions(value):
    if isinstance(value, dict):
        if isinstance(value.get("description"), str):
            yield value["description"]
        value = [part for key, part in value.items() if key not in {"examples", "example"}]
    for part in value if isinstance(value, list) else ():
        yield from descriptions(part)


def test_a_new_text_is_missing_and_gets_an_entry_and_an_unused_one_loses_its_entry():
    catalogue = Catalogue(ROOT)
    assert catalogue.translate("phê bình") == "reprimand"
    assert catalogue.translate("chưa ai dịch") == "chưa ai dịch"
    assert catalogue.missing() == ["chưa ai dịch"]
    entries = re.findall(r'msgid "(.+)"\nmsgstr "(.*)"', catalogue.files()[SOURCE].decode())
    assert entries == [("chưa ai dịch", ""), ("phê bình", "reprimand")]


def test_an_unknown_text_stays():
    assert [english("phê bình"), english("Phường Mẫu"), english("")] == [
        "reprimand", "Phường Mẫu", "",
    ]  # fmt: skip


def test_a_title_stays_and_begins_the_description_and_data_is_not_translated():
    field = {
        "title": "Điểm",
        "description": "PHE_BINH: phê bình; NHAC_NHO: nhắc nhở.",
        "examples": [{"description": "phê bình"}],
    }
    assert in_english({"properties": {"description": field}})["properties"] == {
        "description": {**field, "description": "Points. PHE_BINH: reprimand; NHAC_NHO: reminder."}
    }


def test_the_api_and_the_feeds_are_described_in_english():
    api = json.loads((ROOT / "api/openapi.json").read_bytes())
    texts = {*descriptions(api), *descriptions(data_package())}
    assert len(texts) > 1000
    assert vietnamese(texts) == []


@pytest.mark.parametrize(
    "page", ["docs/reference/feeds.md", "docs/reference/settings.md", "ledger/help-all.en.txt"]
)
def test_a_page_for_programmers_is_english(page):
    assert vietnamese((ROOT / page).read_text("utf-8").split("\n\n")) == []


def help_pages(command, parent=None):
    context = command.context_class(command, info_name=command.name, parent=parent)
    yield context.get_help()
    for subcommand in getattr(command, "commands", {}).values():
        yield from help_pages(subcommand, context)


def test_the_help_of_every_command_is_english_on_request_and_only_then(monkeypatch):
    monkeypatch.setenv("THIDUA_LANG", "en")
    pages = [*help_pages(get_command(program()))]
    assert len(pages) > 100
    assert vietnamese(pages) == []
    monkeypatch.delenv("THIDUA_LANG")
    monkeypatch.setenv("LANG", "en_US.UTF-8")
    assert all(page.startswith("Cách dùng:") for page in help_pages(get_command(program())))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "says"),
    [
        (["--help"], "Usage: thidua"),
        (["explain", "--help"], "UNIT"),
        (["explain"], "Error: Missing argument"),
    ],
)
def test_the_program_gives_help_and_wrong_usage_in_english(words, says):
    ran = subprocess.run(
        [Path(sys.executable).with_name("thidua"), "--lang", "en", *words],
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert says in ran.stdout + ran.stderr
    assert vietnamese([ran.stdout, ran.stderr]) == []
