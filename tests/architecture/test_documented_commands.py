"""Every command `thidua …` that a guide names exists, with the options it is given."""

import re
from pathlib import Path

import pytest
import typer

from ledger.acts.act import ACTIONS
from ledger.acts.cli_options import option_of
from ledger.cli.program import program

ROOT = Path(__file__).parents[2]
PAGES = sorted(str(page.relative_to(ROOT)) for page in (ROOT / "docs").rglob("*.md"))
GUIDES = ["README.md", "CHANGELOG.md", *(p for p in PAGES if not p.startswith("docs/adr/"))]
CODE = re.compile(r"`([^`]+)`|^    (.+)$|«(thidua [^»]+)»", re.MULTILINE)
COMMAND = re.compile(r"(?:^|[\s/|])thidua(?: --lang en)?( [a-z][^\s|>#]*(?: [^\s|>#]+)*)")
PROGRAM = typer.main.get_command(program())


def commands_in(text):
    """Return the words after each `thidua` in code; an indented line may go on after a `\\`."""
    text = re.sub(r"(?s)```\w*(.*?)```", lambda block: block[1].replace("\n", "\n    "), text)
    for found in CODE.finditer(re.sub(r"\\\n\s*", "", text)):
        code = " ".join("".join(filter(None, found.groups())).split())
        yield from (command[1].split() for command in COMMAND.finditer(code))


def unknown_in(words):
    """Return what the program does not know of a command, None if it knows all."""
    command = PROGRAM
    for n, word in enumerate(words):
        if not hasattr(command, "commands"):
            options = {o for p in command.params for o in (*p.opts, *p.secondary_opts)}
            if command.name == "act" and (action := ACTIONS.get("".join(words[n : n + 1]))):
                options |= {*map(option_of, (*action.parameters, *action.body.model_fields))}
            given = {w.partition("=")[0] for w in words[n:] if w.startswith("--")}
            return given - options - {"--help"} or None
        if word not in command.commands:
            return word
        command = command.commands[word]
    return None


@pytest.mark.parametrize("guide", GUIDES)
def test_every_command_in_a_guide_exists(guide):
    named = list(commands_in((ROOT / guide).read_text("utf-8")))
    assert [(words, unknown) for words in named if (unknown := unknown_in(words))] == []


def names_below(command, *words):
    """Yield the full name of each command that can be run."""
    if not hasattr(command, "commands"):
        yield " ".join(words)
    for word, below in getattr(command, "commands", {}).items():
        yield from names_below(below, *words, word)


def test_the_guide_lists_every_command_once():
    """Its English description is its help, which `test_english.py` checks."""
    page = (ROOT / "docs/programmer/commands.md").read_text("utf-8")
    listed = re.findall(r"`([a-z -]+)`", page.split("| To | Commands |")[1].split("\n\n")[0])
    assert sorted(listed) == sorted(names_below(PROGRAM))


def test_make_help_is_english():
    lines = re.findall(r"(?m)^[a-z-]+:.*## (.*)", (ROOT / "Makefile").read_text("utf-8"))
    assert lines
    assert [line for line in lines if not re.fullmatch(r"[ -~«»]+", line)] == []


def test_a_command_or_option_that_does_not_exist_is_found():
    text = "`thidua verify --since M`, `thidua verfy`\n\n    thidua log run --fast  # so\n"
    assert [unknown_in(words) for words in commands_in(text)] == [None, "verfy", {"--fast"}]
