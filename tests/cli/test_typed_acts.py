"""Acts that are listed, explained and recorded at the terminal, with options instead of files."""

import json
import re
import shlex
import shutil
from types import SimpleNamespace

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.act_help import SAMPLE_CLERK, SAMPLE_EXAMPLES, example_of, help_of, list_of_acts
from ledger.acts.cli_options import parse_command_line
from ledger.demo.season_files import FLAT_EXAMPLE
from ledger.kernel.bilingual import prefer_english
from ledger.kernel.json_input import parse_strictly
from ledger.kernel.refusals import Invalid
from tests.cli.english import vietnamese_lines

RAISE = (
    "act dispute.raise --season 2024 --cluster RIVER --code D1 --kind SCORE --unit CEDAR"
    " --criterion TOTAL --claimed 870 --reason Met"
)


def request(line):
    name, *words = shlex.split(line)
    typed = parse_command_line(ACTIONS[name], words, [])
    return typed.path, json.loads(typed.body)


@pytest.fixture
def run(thidua, stand, tmp_path, monkeypatch):
    """Run a command in English, in the folder of the loaded sample; return what it printed."""

    def in_english(line, status=0, given=None):
        words = shlex.split(line.removeprefix("thidua "))
        ended, *printed = thidua(SimpleNamespace(stand=stand), "--lang", "en", *words, given=given)
        assert ended == status, (line, printed)
        return "".join(printed)

    monkeypatch.chdir(shutil.copytree(FLAT_EXAMPLE, tmp_path / "year"))
    in_english("load .")
    return in_english


def test_the_list_has_every_act_once_and_the_five_facts_first():
    lines = [*map(prefer_english, list_of_acts())]
    names = [line.split()[0] for line in lines if line.startswith("  ")]
    assert sorted(names) == sorted(ACTIONS)
    assert names[: len(SAMPLE_EXAMPLES)] == [*SAMPLE_EXAMPLES]
    assert vietnamese_lines("\n".join(lines)) == []


@pytest.mark.parametrize("name", ACTIONS)
def test_the_help_of_an_act_is_english_and_its_example_is_well_formed(name):
    action = ACTIONS[name]
    page = "\n".join(map(prefer_english, help_of(action)))
    assert vietnamese_lines(re.sub("«[^»]*»", "", page)) == []  # hints quote what to type
    for example in (example_of(action), prefer_english(example_of(action))):
        words = shlex.split(example.partition(" --attach ")[0].partition(" --as ")[0])[3:]
        typed = parse_command_line(action, words, [])
        action.parse_path(typed.path)
        parse_strictly(action.body, typed.body)


@pytest.mark.resting
def test_the_examples_on_the_sample_run_and_answer_in_english(run):
    printed = "".join(run(example_of(ACTIONS[name])) for name in SAMPLE_EXAMPLES)
    assert vietnamese_lines(printed) == []
    assert "Entered on behalf of" in printed
    assert "thidua act dispute.escalate --season 2024 --dispute D1" in printed
    assert "A: 439.99 → 450.00" in printed


def test_a_denial_prints_what_would_work_instead(run):
    *_, entering, granting = run(f"{RAISE} --as ann:CEDAR:MEMBER", status=1).splitlines()
    run(f"{RAISE} {entering.partition(': ')[2]}")
    run(granting.partition(" --lang en ")[2])
    run(f"{RAISE.replace('D1', 'D2')} --as ann:CEDAR:MEMBER")
    escalate = "act dispute.escalate --dispute dispute/2024/D2 --reason Unsettled --as"
    assert f"--as {SAMPLE_CLERK}\n" in run(f"{escalate} ann:CEDAR:MEMBER", status=1)


def test_a_fault_names_its_option_or_its_line_once_and_in_english(run):
    printed = run(f"{RAISE.replace('870', 'x')} --as {SAMPLE_CLERK} --on-behalf-of CEDAR", status=2)
    assert printed.startswith("--claimed: Points must be a number")
    escalate = f"act dispute.escalate - --dispute 2024/D1 --as {SAMPLE_CLERK}"
    in_file = run(escalate, status=2, given='{"reason": "x",\n"why": 1}')
    assert in_file.startswith("line 2, field why: No such field")
    assert vietnamese_lines(printed + in_file) == []


@pytest.mark.parametrize("batch", ["2025/2025-08-1", "reprimand/2025/2025-08-1"])
def test_a_code_is_accepted_as_it_is_printed(batch):
    path, _ = request(f"reprimand.withdraw --batch {batch}")
    assert path == {"season": "2025", "batch": "2025-08-1"}
    _, body = request(f"scorecard.apply-reprimand --season 2026 --unit A --batch {batch}")
    assert body == {"batch": "2025-08-1", "batch_season": "2025"}


def test_options_give_documents_lists_records_and_flags():
    _, body = request(
        "dispute.decide --dispute 2024/D1 --document 'Decision 5, part 2,date=2024-12-16' --late"
        " --voters-from A,B --voters-from=C --effects unit=A,criterion=TOTAL,points=-1,5"
        " --ballot members=9,votes_for=7 --keep-agreed false"
    )
    assert body == {
        "document": {"printed": "Decision 5, part 2", "date": "2024-12-16"},
        "late": True,
        "voters_from": ["A", "B", "C"],
        "effects": [{"unit": "A", "criterion": "TONG-DIEM", "points": "-1,5"}],
        "ballot": {"members": 9, "votes_for": 7},
        "keep_agreed": False,
    }


@pytest.mark.parametrize(
    ("options", "says"),
    [
        ("--dispute D1", "Missing: --season"),
        ("--season 2025 --dispute 2024/D1", "season has two values"),
        ("--dispute 2024/D1 --reasons a --reasons b", "reasons has two values"),
        ("--dispute 2024/D1 --reason a", "Similar: --reasons"),
        ("--dispute 2024/D1 --reasons", "--reasons needs a value"),
        ("--dispute 2024/D1 --reasons two words", "«words» is extra"),
        ("--dispute 2024/D1 --document 15/QD,dat=2024-11-05", "The names are printed"),
        ("--dispute 2024/D1 --effects 450", "The names are unit, criterion, points"),
    ],
)
def test_options_that_cannot_be_read_are_refused_with_what_is_accepted(options, says):
    with pytest.raises(Invalid) as refusal:
        request(f"dispute.decide {options}")
    assert says in prefer_english(refusal.value.says)


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("unit.register --code UBND/P1", "«UBND/P1» must not contain a slash"),
        ("role.grant --person a/b --body HD", "«a/b» must not contain a slash"),
        ("evidence-bundle.make --season 2023 --dispute 2024/D1", "season has two values"),
    ],
)
def test_no_part_of_a_code_is_dropped_in_silence(line, says):
    with pytest.raises(Invalid) as refusal:
        request(line)
    assert says in prefer_english(refusal.value.says)
