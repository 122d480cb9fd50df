"""Every reading command has one answer: English on request, with the figures of the Vietnamese."""

import json
import re
import shlex
import shutil
import sys
from collections import Counter
from importlib import import_module
from pkgutil import iter_modules
from types import SimpleNamespace

import pytest
from typer.main import get_command

from ledger.acts.act_help import SAMPLE_CLERK
from ledger.cli import inspecting
from ledger.cli.language import INSPECTING
from ledger.cli.program import program
from ledger.demo.season_files import FLAT_EXAMPLE
from ledger.english import english
from ledger.kernel.bilingual import english_of
from tests.cli.english import vietnamese_lines

RECORDED = [
    "dispute.raise --season 2024 --cluster RIVER --code D1 --kind SCORE --unit CEDAR --criterion A"
    " --claimed 450 --reason Met --on 2024-12-10 --on-behalf-of CEDAR --source 'Letter 3'",
    "dispute.escalate --dispute 2024/D1 --reason Undecided --on 2024-12-12",
    "dispute.decide --dispute 2024/D1 --effects unit=CEDAR,criterion=A,seen=439.99,points=450"
    " --reasons Met --on 2024-12-16 --on-behalf-of HDTDKT --document 'Decision 5'"
    " --attach document=signed/decision-5.txt",
    "complaint.receive --season 2024 --code K1 --unit CEDAR --against 84 --known-on 2025-01-20"
    " --on 2025-01-21 --document 'Letter 4' --on-behalf-of CEDAR",
]
ASKED = {
    "explain": ["2024 CEDAR", "2024 ALDER C", "2024 GORSE --valid-on 2024-12-05"],
    "signals": ["2024"],
    "outcomes": ["2024"],
    "findings": ["2024"],
    "scorecard": ["2024 ALDER"],
    "standings": ["2024 RIVER", "2024 HILL"],
    "eligibility": ["2024 CEDAR", "2024 GORSE"],
    "awards": ["2024"],
    "history": ["2024 CEDAR", "2024 ELDER"],
    "changes": ["2024"],
    "what-if": ["scenario.json"],
    "reprimands": ["2024"],
    "double-effect": ["2024 ALDER 2024-11-1 1"],
    "dispute": ["2024 D1"],
    "hearing-file": ["2024 D1"],
    "complaint": ["2024 K1"],
    "year": ["2024 RIVER"],
    "calendar": ["2024 RIVER"],
    "compare-criteria": ["2024 RIVER CHUNG --from 1 --to 1"],
    "leadership": ["RIVER"],
    "lineage": ["CEDAR"],
    "clause": ["B.II.2"],
    "events": [""],
    "event": ["51"],
}
NOT_OURS = re.compile(r"Sealed text:.*")


def figures(line):
    """Return the days and numbers of a line, however its language writes them."""
    line = re.sub(r"(\d\d)/(\d\d)/(\d{4})", r"\3-\2-\1", line)
    line = re.sub(r"(?:(\d+)\.(?=\d{3},))?(\d+),(\d\d)\b", r"\1\2.\3", line)
    line = re.sub(r"\b(6 tháng|01 năm)\b", "", line)  # parts of names, which English spells out
    numbers = re.findall(r"\d{4}-\d\d-\d\d|\d+(?:\.\d\d)?", line)
    return Counter(number.removesuffix(".00") for number in numbers)


@pytest.fixture
def run(thidua, stand, tmp_path, monkeypatch):
    """Load the English sample, with a disagreement and a complaint; return what runs a command."""

    def in_language(language, line):
        words = "--lang", language, *shlex.split(line)
        status, printed, complained = thidua(SimpleNamespace(stand=stand), *words)
        assert status == 0, (line, complained)
        return printed + complained

    monkeypatch.chdir(shutil.copytree(FLAT_EXAMPLE, tmp_path / "year"))
    in_language("en", "load .")
    for act in RECORDED:
        in_language("en", f"act {act} --as {SAMPLE_CLERK}")
    (tmp_path / "year/scenario.json").write_text(json.dumps({"season": "2024", "without": [52]}))
    return in_language


def questions():
    """Yield each command line, and again with `--all` where the command has that option."""
    commands = get_command(program()).commands
    for name, arguments in ASKED.items():
        has_all = any("--all" in parameter.opts for parameter in commands[name].params)
        yield from (
            f"{name} {a} {more}" for a in arguments for more in ("", "--all")[: 1 + has_all]
        )


def test_every_reading_command_is_asked():
    assert sorted(ASKED) == sorted(INSPECTING.split())


def test_every_name_in_a_table_that_a_layout_looks_up_has_english():
    modules = [
        import_module(f"{inspecting.__name__}.{m.name}") for m in iter_modules(inspecting.__path__)
    ]
    tables = [v for m in modules for k, v in vars(m).items() if k.isupper() and isinstance(v, dict)]
    names = {name for table in tables for name in table.values() if isinstance(name, str)}
    assert len(names) > 50
    assert vietnamese_lines("\n".join(english_of(name) or english(name) for name in names)) == []


@pytest.mark.resting
def test_english_has_no_vietnamese_of_ours_and_the_same_rows_and_figures(run):
    left, differing = {}, {}
    for line in questions():
        in_english, vietnamese = run("en", line), run("vi", line)
        assert in_english.strip(), line
        assert vietnamese_lines(vietnamese), line
        if not line.startswith("clause"):  # its answer is the regulation's own text
            left[line] = vietnamese_lines(NOT_OURS.sub("", in_english))
        rows = zip(in_english.splitlines(), vietnamese.splitlines(), strict=True)
        differing[line] = [row for row in rows if figures(row[0]) != figures(row[1])]
    faults = [
        f"{line}: {row}" for line in differing for row in (*left.get(line, ()), *differing[line])
    ]
    assert not faults, "\n".join(faults)


@pytest.mark.resting
def test_a_pipe_and_a_terminal_get_the_same_answer_and_all_only_adds_to_it(run, monkeypatch):
    piped = {line: run("en", line) for line in questions()}
    monkeypatch.setenv("COLUMNS", "5000")
    monkeypatch.setenv("LINES", "5000")
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    assert {line: run("en", line) for line in piped} == piped
    for line in (line for line in piped if line.endswith("--all")):
        assert len(piped[line]) >= len(piped[line.removesuffix("--all")]), line
