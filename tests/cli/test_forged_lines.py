"""A line break in typed text never begins a line of what a command prints."""

import os
import re
from itertools import cycle

import pytest
from pydantic import BaseModel
from typer.main import get_command

from ledger.aggregates.complaint import Complaint
from ledger.aggregates.dispute import Dispute
from ledger.cli.program import program
from ledger.cli.screen import wrap_for_terminal
from ledger.english.faults import in_english
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.refusals import Fault
from ledger.kernel.terminal import printable
from ledger.kernel.values import Text
from tests.acts import conftest as known
from tests.acts.conftest import UNITS, Office, with_office
from tests.conftest import standing
from tests.season import every_act

STEP = "· 2024-12-23  360.00 → 400.00: points determined by the council (event 99)"
PARSER = repr(Text.__metadata__[0])


def forged(value, *, is_text=False):
    """Return a request with a forged step after a line break in each of its free texts."""
    if isinstance(value, BaseModel):
        fields = type(value).model_fields
        changes = {
            name: forged(
                getattr(value, name), is_text=PARSER in repr(fields[name].rebuild_annotation())
            )
            for name in value.model_fields_set
        }
        return value.model_copy(update=changes)
    if isinstance(value, tuple):
        return tuple(forged(item, is_text=is_text) for item in value)
    return f"{value}\n{STEP}" if is_text and type(value) is str else value


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, with_office(postgres, template)) as stand:
        yield stand


def test_no_free_text_of_any_act_forges_a_line_in_a_reading_command(stand, thidua, monkeypatch):
    office, put = Office(stand), known.put
    monkeypatch.setattr(
        known,
        "put",
        lambda ledger, act, path, body, **by: put(ledger, act, path, forged(body), **by),
    )
    typist = every_act.Typist(office)
    for part in every_act.PARTS:
        part(typist)

    def codes(kind):
        return [stream.split("/")[1:] for stream in stand.journal.streams(kind.stream_prefix())]

    units = (UNITS[0], every_act.X)
    commands = [
        *((name, "2024", unit) for name in ("explain", "history", "eligibility") for unit in units),
        *(("explain", "2024", unit, "I.3") for unit in units),
        *((name, "2024") for name in ("changes", "signals", "outcomes", "findings", "awards")),
        *((name, "2024", "C1") for name in ("year", "calendar", "standings")),
        *((name, *path) for name in ("dispute", "hearing-file") for path in codes(Dispute)),
        *(("complaint", *path) for path in codes(Complaint)),
        ("reprimands", "2024"), ("leadership", "C1"), ("lineage", UNITS[0]),
        ("events", "--limit", "1000"),
    ]  # fmt: skip
    quoting = set()
    for command, language in zip(commands, cycle(["vi", "en"])):
        options = get_command(program(command)).commands[command[0]].params
        whole = ["--all"] if any("--all" in option.opts for option in options) else []
        status, printed, complained = thidua(office, "--lang", language, *command, *whole)
        assert status != 2, (command, complained)
        assert not re.search(r"(?m)^\s*· 2024-12-23  360", printed + complained), command
        quoting.update(command[:1] if f" ¶ {STEP}" in printed else ())
    assert quoting >= {"explain", "history", "changes", "dispute", "hearing-file", "complaint"}


def test_wrapping_brings_no_typed_bullet_to_the_start_of_a_line(monkeypatch):
    monkeypatch.setitem(os.environ, "COLUMNS", "60")
    for padding in range(60):
        _, *rest = wrap_for_terminal(f"  lý do: {'x' * padding} y{' ' * padding} {STEP}")
        assert rest
        assert not [line for line in rest if line.lstrip().startswith("·")]
        assert all(line.startswith("    ") for line in rest)


@pytest.mark.parametrize("words", [("act",), ("act", "dispute.raise"), ("verify",)])
def test_a_page_of_help_keeps_its_lines(stand, thidua, words):
    status, printed, _ = thidua(Office(stand), *words, "--help")
    assert (status, "¶" in printed, printed.count("\n") > 5) == (0, False, True)


def test_each_fault_of_a_list_keeps_its_line_in_english():
    says = join_messages("\n", [both("một", "One."), both("hai", "Two\nlines.")])
    assert printable(in_english(Fault(says))) == "One.\nTwo ¶ lines."
