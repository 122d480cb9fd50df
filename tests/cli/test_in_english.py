"""`thidua --lang en`: how it is chosen, and that its answers lose nothing that matters."""

import json
import re
import time
from types import SimpleNamespace

import pytest

from ledger.audit.evidence.findings import VERDICTS
from ledger.audit.verification.finding import verdict_line
from ledger.kernel.bilingual import english_of
from tests.cli.english import vietnamese_in
from tests.cli.readme import readme_commands
from tests.log.logged import as_superuser

AS = "--as", "lan:PNV:STANDING_BODY"
QUESTIONS = {
    "explain": ("2024", "DAO"),
    "history": ("2024", "SEN"),
    "eligibility": ("2024", "MAI"),
    "standings": ("2024", "C1"),
    "dispute": ("2024", "YK-01"),
    "awards": ("2024",),
    "verify": (),
}


@pytest.fixture
def run(thidua, stand, monkeypatch, tmp_path):
    """Load the manual's example; return what runs a command in English, with both outputs."""
    monkeypatch.chdir(tmp_path)

    def run(*words, status=0, **more):
        ended, *said = thidua(SimpleNamespace(stand=stand), "--lang", "en", *words, **more)
        assert ended == status, said
        return "".join(said)

    run("season", "sample", "examples/season")
    for words in readme_commands(tmp_path):
        run(*words)
    return run


def test_the_option_wins_over_the_variable_and_the_locale_changes_nothing(
    thidua, reviewed, monkeypatch
):
    def is_english(*option):
        status, printed, _ = thidua(reviewed, *option, "explain", "2024", "PX03")
        assert status == 0
        return "season 2024" in printed

    monkeypatch.setenv("LANG", "en_US.UTF-8")
    monkeypatch.setenv("LANGUAGE", "en")
    assert (is_english(), is_english("--lang", "en"), is_english("--lang=en")) == (
        False,
        True,
        True,
    )
    monkeypatch.setenv("THIDUA_LANG", "en")
    assert (is_english(), is_english("--lang", "vi")) == (True, False)
    monkeypatch.setenv("THIDUA_LANG", "fr")
    status, printed, complained = thidua(reviewed, "awards", "2024")
    assert (status, printed) == (2, "")
    assert "THIDUA_LANG: «fr» is not accepted; use vi or en" in complained
    assert "--lang: «de» is not" in thidua(reviewed, "--lang", "de", "awards", "2024")[2]


def test_another_command_says_that_it_answers_in_vietnamese_and_json_stays(thidua, reviewed):
    for words, told in (
        (("regulation", "list"), "«thidua regulation» answers in Vietnamese.\n"),
        (("history", "2024", "PX03", "--json"), ""),
    ):
        assert thidua(reviewed, "--lang", "en", *words) == (*thidua(reviewed, *words)[:2], told)


@pytest.mark.resting
def test_only_what_was_typed_is_vietnamese(run, stand):
    for command, asked in QUESTIONS.items():
        assert vietnamese_in(run(command, *asked), stand.ledger) == [], command
    assert "prosecution" in (barred := run("explain", "2024", "MAI")).lower()
    assert "no award" in barred
    assert "excluded from awards" in barred
    assert "provisional" not in barred  # the awards of its cluster are granted
    assert re.search(r"\(MAI\).*; excluded from awards\n", ranks := run("standings", "2024", "C1"))
    assert ranks.count("excluded") == 2  # and Cúc, for its party rating
    assert "points lost: 5.00" in run("explain", "2024", "CUC")


@pytest.mark.resting
def test_an_earlier_point_in_time_is_answered_and_named(run):
    earlier = run("explain", "2024", "SEN", "I.1", "--valid-on", "2024-12-17")
    assert ": 465.00 points" in earlier
    assert earlier.endswith(", counting only what happened by 2024-12-17.\n")
    (raised, *_) = json.loads(run("dispute", "2024", "YK-01", "--json"))["rounds"][0]["events"]
    open_ = run("dispute", "2024", "YK-01", "--all", "--as-of", raised["position"])
    assert "465.00 now" in open_
    assert "outcome" not in open_
    assert open_.endswith(f"As recorded up to event {raised['position']}.\n")
    assert "can still change this" in run("explain", "2024", "SEN", "--as-of", raised["position"])


@pytest.mark.resting
def test_a_correction_and_a_voiding_are_told(run, tmp_path):
    (line,) = json.loads(run("explain", "2024", "SEN", "I.1", "--json"))["lines"]
    decided = line["steps"][-1]
    minutes = tmp_path / "examples/season/papers/adjustments.csv"
    minutes.write_text(minutes.read_text("utf-8").replace("432.5", "434.5"), "utf-8")
    run("record", minutes, *AS, "--correct", "Gõ nhầm điểm")
    for words in ("explain", "2024", "SEN", "I.2"), ("explain", "2024", "SEN"), ("history", "2024", "SEN"):  # fmt: skip
        assert re.search(r"Corrected on .*432\.50.*; reason: Gõ nhầm điểm", run(*words))
    assert "Recorded again" not in run("explain", "2024", "SEN", "I.2")
    assert f"again in place of event {decided['position']}," in run("explain", "2024", "SEN", "I.1")
    assert "that was mistyped for 949.50" in run("awards", "2024", "--all")
    notice = json.loads(run("dispute", "2024", "YK-01", "--json"))["rounds"][0]["events"][-1]
    where = "--in", f"position={notice['position']}"
    run("act", "event.declare-error", "-", *where, *AS, given='{"reason": "Nhầm"}')
    for words in ("dispute", "2024", "YK-01", "--all"), ("history", "2024", "SEN"):
        assert re.search(rf"VOID: .*\(event {notice['position']}\b", said := run(*words))
        assert "Declared an error by event" in said


@pytest.mark.resting
def test_what_is_unknown_is_named_with_the_known_codes(run):
    for words, says in {
        "awards 2023": "There is no season 2023. Known codes: 2024.",
        "history 2024 Sen": "a unit Sen in the season 2024. Known codes: CUC, DAO, MAI, SEN. Did you mean SEN?",
        "standings 2024 C2": "no cluster C2. Known codes: C1.",
        "dispute 2024 YK": "no disagreement YK in the season 2024. Known codes: YK-01.",
        "explain 2024 SEN Z": "The scorecard of SEN has no criterion Z.",
        "explain 2024 SEN I.1 --as-of 1": "use --valid-on instead",
        "eligibility 2024 SEN --as-of 1": "season 2024 was not in the ledger at the point asked",
        "awards 2024 --as-of 99999": "lies in the future: the ledger ends with event",
    }.items():
        assert says in run(*words.split(), status=1)
    assert "--as-of takes a position" in run("awards", "2024", "--as-of", "soon", status=2)
    assert "--lang goes before the command" in run("awards", "2024", "--lang", "en", status=2)


def test_help_needs_no_ledger_but_a_value_is_no_request_for_help(thidua, reviewed):
    status, printed, _ = thidua(reviewed, "--office", "verify", "--help")
    assert (status, "--quick" in printed) == (0, True)
    status, _, complained = thidua(reviewed, "--office", "awards", "2024", "--as-of", "--help")
    assert (status, "bỏ --office" in complained) == (2, True)


def test_a_verification_says_how_far_it_went_and_that_it_failed(
    thidua, spoiled, monkeypatch, tmp_path
):
    def verify(*options):
        status, printed, _ = thidua(spoiled, "--lang", "en", "verify", *options)
        assert printed.splitlines()[-1] == english_of(verdict_line(status))
        return status, printed

    monkeypatch.setenv("THIDUA_DATA", str(tmp_path))
    spoiled.clock = lambda: int(time.time())
    spoiled.record(5)
    assert "No trusted checkpoint" in verify()[1]
    spoiled.round()
    assert verify() == (
        0,
        "Events in the ledger: 5\nNo independent witness has signed the newest events.\n"
        "VERDICT 0: VALID: no discrepancy was found\n",
    )
    assert "A quick check" in verify("--quick")[1]
    assert "signatures were not checked" in verify("--no-signatures")[1]
    as_superuser(spoiled.stand, "update ledger.entries set leaf = sha256('x') where position = 3")
    status, printed = verify()
    assert (status, "TAMPERED WITH" in printed, "Findings of the check" in printed) == (
        1,
        True,
        True,
    )


def test_every_exit_status_has_a_verdict():
    for code in VERDICTS:
        assert english_of(verdict_line(code)).startswith(f"VERDICT {code}: ")
