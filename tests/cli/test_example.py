"""The example season tells the whole mission, by the manual's commands."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from fastapi.testclient import TestClient

from ledger.questions.owed.debts import debts
from tests.cli.readme import OF_EXAMPLE, is_shown, readme_commands, readme_sessions
from tests.pages.conftest import application
from tests.server import CLONE

AS = "--as", "lan:PNV:STANDING_BODY"
PAPERS = Path("examples/season/papers")
ACTS = PAPERS / "acts.toml"
BODY = """[[acts]]
act = "body.register"
key = "{key}"
body = {{ code = "{code}", name = "Cơ quan {code}", kind = "OTHER", from_day = 2024-01-01 }}
"""


@pytest.fixture
def run(thidua, stand, monkeypatch, tmp_path):
    """Load a copy of the example's season; return what runs further commands."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "sổ thử"))
    monkeypatch.setenv("COLUMNS", "100")

    def run(*words, status=0, terminal=False):
        monkeypatch.setattr(sys.stdout, "isatty", lambda: terminal)
        ended, *said = thidua(SimpleNamespace(stand=stand), *words)
        assert ended == status, said
        return "".join(said)

    run("season", "sample", "examples/season")
    for words in readme_commands(tmp_path)[:2]:
        run(*words)
    return run


@pytest.fixture
def record(tmp_path, run):
    """The manual's third command."""
    *_, last = commands = readme_commands(tmp_path)
    assert len(commands) == 3
    return last


def head(stand):
    return stand.ledger.journal.head()[0]


def mend(file, old, new):
    text = file.read_text("utf-8")
    assert old in text
    file.write_text(text.replace(old, new), "utf-8")


def files_in(folder):
    return {f.relative_to(folder): f.read_bytes() for f in folder.glob("**/*") if f.is_file()}


@pytest.mark.resting
def test_the_sample_is_the_example(run):
    assert files_in(PAPERS.parent) == files_in(CLONE / "examples/season")
    run("season", "sample", "excel", "--excel")
    assert files_in(Path("excel/papers")) == files_in(PAPERS)
    assert "sổ cái đã có đủ" in run("season", "load", "excel", *AS)


def test_the_guides_lines_print_what_it_shows(run, record):
    run(*record)
    sessions = readme_sessions(OF_EXAMPLE)
    assert len(sessions) == 6
    for words, shown in sessions:
        if "--correct" in words:
            mend(PAPERS / "adjustments.csv", "432.5", "434.5")
        assert is_shown(shown, printed := run(*words, terminal=True)), printed
    assert "I.2 Trật tự đô thị: 434,50" in run("explain", "2024", "SEN", "I.2", terminal=True)


@pytest.mark.resting
def test_the_example_has_no_serious_finding_one_overturned_cut_and_no_assumed_day_of_a_paper(
    run, record, stand
):
    run(*record)
    findings = json.loads(run("findings", "2024", "--json"))["findings"]
    assert [f for f in findings if f["serious"] or "Chưa ghi nhận" not in f["says"]] == []
    listed, raw = run("signals", "2024"), run("signals", "2024", "--all")
    assert listed.startswith("1 việc cần xem")
    assert listed.count("Hội đồng trả lại 20,00 điểm") == 1
    assert "số dấu hiệu: 1" in raw
    assert "1. Giảm điểm, bị Hội đồng sửa lại: " in raw
    assert raw.count("Dấu hiệu mạnh. Có thể có lý do chính đáng") == 1
    assert "Có thể có lý do chính đáng" not in listed
    app = application(stand.ledger, demo=False)
    cookies = {"thidua-session": app.state.identity.sessions.begin("lan")}
    page = TestClient(app, cookies=cookies).get("/seasons/2024/matters?valid_on=2024-12-31").text
    assert "Chưa ghi nhận trong sổ" in page
    assert "1 việc cần xem" in page
    assert run("awards", "2024", "--all").count(": đã tặng; ") == 3
    assert not debts(stand.ledger.reckoning(), "2024", stand.ledger.today())
    assert "Cán bộ, công chức, viên chức của đơn vị bị khởi tố" in run("explain", "2024", "MAI")
    assert re.search("45/UBND-VP.*: đã áp dụng; điểm bị trừ: 5,00", run("explain", "2024", "CUC"))
    events = [stand.ledger.journal.at(n + 1) for n in range(head(stand))]
    # No paper says since when a party organisation exists.
    assert {(e.topic, *e.facts.assumed) for e in events if getattr(e.facts, "assumed", None)} == {
        ("party-organisation.registered.v1", "from_day"),
        ("party-organisation.unit-covered.v1", "from_day"),
    }
    assert run(*record).count("đã ghi từ trước") == 6 + 9
    assert head(stand) == len(events)


def test_the_councils_decision_moves_the_flag(run):
    def flagged():
        verdicts = {u: run("explain", "2024", u, terminal=True) for u in ("DAO", "SEN")}
        return [u for u, says in verdicts.items() if "kém suất" not in " ".join(says.split())]

    whole = ACTS.read_text("utf-8")
    ACTS.write_text(whole.partition('[[acts]]\nact = "dispute.raise"')[0], "utf-8")
    run("record", *(f for f in PAPERS.glob("*.*") if f.stem not in {"awards", "flag"}), *AS)
    assert flagged() == ["DAO"]
    ACTS.write_text(whole, "utf-8")
    run("record", ACTS, *AS)
    assert flagged() == ["SEN"]


@pytest.mark.resting
def test_a_terminal_gets_a_few_lines_and_all_or_a_pipe_the_events(run, record):
    brief = run(*record, terminal=True)
    of_minutes = " ".join(brief.split("adjustments.csv")[1].split("examples/")[0].split())
    assert "điều chỉnh điểm: 2" in of_minutes
    assert "Ghi thay cho: Cụm trưởng, UBND phường Mẫu Đào" in of_minutes
    assert "scorecard/2024" not in brief
    assert len(brief.splitlines()) < 65
    assert "scorecard/2024" in (whole := run(*record, "--all", terminal=True))
    assert whole == run(*record)


def test_a_printed_command_names_its_ledger_when_pasted(run, tmp_path):
    mend(minutes := PAPERS / "adjustments.csv", "Hai công trình vi phạm chưa xử lý xong", "")
    said = run("record", minutes, *AS, status=1)
    (printed,) = re.findall(r"(?m)^  (.* thidua record .*)", said)
    assert os.environ["THIDUA_APP_KEY"] not in printed
    (tmp_path / "thidua").write_text('#!/bin/sh\necho "$THIDUA_DATA|$2"')
    (tmp_path / "thidua").chmod(0o755)
    shell = {name: v for name, v in os.environ.items() if name != "THIDUA_DATA"}
    pasted = subprocess.check_output(
        ["/bin/sh", "-c", printed], env=shell | {"PATH": str(tmp_path)}, text=True
    )
    assert pasted == f"{tmp_path / 'sổ thử'}|{minutes}\n"


def test_every_mistake_of_a_file_of_acts_is_named_before_anything_is_recorded(run, stand):
    before, sound = head(stand), BODY.format(key="a", code="A")
    others = BODY.format(key="b", code="B")
    mistakes = {
        sound: "key «a» đã dùng",
        others.replace("body.register", "body.lost"): "không có việc body.lost",
        others.replace('"OTHER"', '"LẠ"'): "kind",
        others + 'in = { season = "2024" }\n': "«in» phải có đúng",
        others + 'attach = { document = "none.pdf" }\n': "none.pdf",
    }
    ACTS.write_text(sound + "".join(mistakes), "utf-8")
    said = run("record", PAPERS / "reprimands.csv", ACTS, *AS, status=1)
    for number, says in enumerate(mistakes.values(), start=2):
        assert re.search(f"việc thứ {number}: .*{says}", said)
    for text, says in ("\n[[acts", "không phải TOML"), ("act = 1", "[[acts]]"):
        ACTS.write_text(text, "utf-8")
        assert says in run("record", ACTS, *AS, status=1)
    assert head(stand) == before


def test_a_refused_act_stops_its_file_and_the_mended_file_goes_on(run, stand):
    before = head(stand)
    codes = {"a": "A", "b": "PNV", "c": "C"}
    ACTS.write_text("".join(BODY.format(key=k, code=c) for k, c in codes.items()), "utf-8")
    assert "Chưa ghi «Đăng ký cơ quan (b)»" in run("record", ACTS, *AS, status=1)
    assert head(stand) == before + 1
    mend(ACTS, "PNV", "B")
    run("record", ACTS, *AS)
    assert head(stand) == before + 3


def test_a_changed_act_is_refused_with_a_way_that_works(run, stand):
    ACTS.write_text("[[acts]]" + ACTS.read_text("utf-8").split("[[acts]]")[1], "utf-8")
    run("record", ACTS, *AS)
    mend(ACTS, "number = 2", "number = 3")
    way = re.search("body.corrects = .*", run("record", ACTS, *AS, status=1))[0]
    mend(ACTS, 'key = "2024-chi-tieu"', f'key = "sua"\n{way.replace("lý do", "Gõ nhầm số suất")}')
    assert "đã sửa" in run("record", ACTS, *AS)


def test_a_dry_run_of_acts_stores_nothing_and_says_what_it_cannot_judge(run, stand):
    before = head(stand)
    said = run("record", ACTS, *AS, "--dry-run")
    assert "(2024-thong-bao): chưa xét được" in said
    assert head(stand) == before


def test_a_file_of_acts_still_runs_after_one_of_its_reasons_was_erased(run, record, stand):
    run(*record)
    clerk = record[record.index("--as") :]
    (raised,) = (r for r in stand.ledger.journal.all() if "disagreement-raised" in r.topic)
    run(
        "role",
        "grant",
        "hoa",
        "PNV",
        "STANDING_BODY",
        "--from",
        "2024-01-01",
        "--as",
        "lan:PNV:ADMIN",
    )
    order = {
        "positions": [raised.position], "law": "Điều 14", "document": {"printed": "QĐ 9/QĐ-HĐ"},
        "approver": {"person": "hoa", "body": "PNV", "role": "STANDING_BODY"},
    }  # fmt: skip
    Path("order.json").write_text(json.dumps(order), "utf-8")
    run("act", "erasure.order", "order.json", "--in", "council=HDTDKT", *clerk)
    erased_at = head(stand)
    assert "đã xóa theo luật" in run("record", ACTS, *clerk)
    assert head(stand) == erased_at
