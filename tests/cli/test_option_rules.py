"""No command ignores an option: it has its effect, or the command is refused before any work."""

import sys

import pytest
from typer.main import get_command

from ledger import cli
from ledger.audit.evidence.verifier import main as stand_alone
from ledger.cli.option_rules import ENABLES, EXCLUDES, StrictCommand
from ledger.cli.program import program
from ledger.kernel.refusals import Invalid
from ledger.tables.answers import parse_choices

REFUSED = [
    ("verify --quick --pin x", "--pin không dùng cùng --quick"),
    ("verify --quick --save x", "--save không dùng cùng --quick"),
    ("verify --tsa x", "--tsa chỉ dùng cùng GÓI"),
    ("verify --since x --pin x", "--pin không dùng cùng --since"),
    ("verify --max-age 0", "--max-age chỉ dùng cùng GÓI"),
    ("verify b.zip --policy x --since x", "--since không dùng cùng GÓI"),
    ("verify b.zip --policy x --consistency x", "--consistency chỉ dùng cùng --pin"),
    ("verify --pin x --pin=y", "--pin chỉ nhận một giá trị"),
    ("--lang en verify --tsa x", "--tsa needs a bundle."),
    ("--lang en verify --quick --pin x", "--pin cannot be used with --quick."),
    ("bundle 2024 PA --made 7", "ĐƠN_VỊ không dùng cùng --made"),
    ("bundle 2024 --made 7 --without-reasons", "--without-reasons không dùng cùng --made"),
    ("calendar 2024 C1 --ics --json", "--json không dùng cùng --ics"),
    ("check x --replace", "--replace chỉ dùng cùng --notes"),
    ("feed scores --resume-file x --resume y", "--resume không dùng cùng --resume-file"),
    ("outcomes 2024 --json --since NOTICE", "--since không dùng cùng --json"),
    ("paper minutes 2024 C1 --as a:b:ADMIN", "--as chỉ dùng cùng --act"),
    ("paper minutes 2024 C1 --out x.docx", "--out cần tên tệp .pdf"),
    ("restore - --check --complete", "--complete không dùng cùng --check"),
    ("repair x --reason y", "--reason chỉ dùng cùng --accept-loss"),
    ("log clock --from 3", "--from chỉ dùng cùng --as"),
    ("log succeed --lost-key", "--lost-key chỉ dùng cùng --as"),
    ("season sample y --flat --excel", "--excel không dùng cùng --flat"),
    ("signer --new --successor y", "--new không dùng cùng --successor"),
    ("witness --clock-is-right --invite y", "--invite không dùng cùng --clock-is-right"),
    ("act season.close x --as a:b:ADMIN --in season=2024 --in unit=PA", "thừa --in"),
    ("act season.close x --as a:b:ADMIN --in season=2024 --in season=2025", "thừa --in"),
]


def commands(group, path=()):
    for name, command in group.commands.items():
        if hasattr(command, "commands"):
            yield from commands(command, (*path, name))
        else:
            yield " ".join((*path, name)), command


@pytest.mark.parametrize(("line", "says"), REFUSED)
def test_an_option_that_would_have_no_effect_is_refused(monkeypatch, capsys, tmp_path, line, says):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "data"))
    monkeypatch.setattr(sys, "argv", ["thidua", *line.split()])
    (tmp_path / "x").touch()
    with pytest.raises(SystemExit) as ended:
        cli.main()
    printed = capsys.readouterr()
    assert (ended.value.code, printed.out) == (2, "")
    assert says in printed.err
    assert [file.name for file in tmp_path.iterdir()] == ["x"]


def test_every_command_is_strict_and_every_rule_names_its_own_options():
    by_name = dict(commands(get_command(program())))
    assert all(isinstance(command, StrictCommand) for command in by_name.values())
    for name, rules in (*EXCLUDES.items(), *ENABLES.items()):
        parameters = by_name[name].params
        known = {p.opts[0] for p in parameters} | {
            (p.metavar or "").strip("[]") for p in parameters
        }
        assert {*rules, *" ".join(rules.values()).split()} <= known, name


@pytest.mark.parametrize(
    ("options", "says"),
    [("--consistency x", "chỉ dùng cùng --pin"), ("--pin x --pin y", "chỉ nhận một giá trị")],
)
def test_the_stand_alone_verifier_ignores_no_option(capsys, options, says):
    with pytest.raises(SystemExit) as ended:
        stand_alone(["b.zip", "--policy", "policy", *options.split()])
    assert (ended.value.code, says in capsys.readouterr().err) == (2, True)


@pytest.mark.parametrize(
    "choices", [["anyway=co"], ["chon-doi-tong"], ["chon-doi-tong=co", "chon-doi-tong=khong"]]
)
def test_an_answer_that_no_question_could_take_is_refused(choices):
    with pytest.raises(Invalid, match="--choose"):
        parse_choices(choices)
