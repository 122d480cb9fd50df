"""The report of a case about the demo's running season, and the archive that proves it."""

import json
import re
import subprocess
import sys
from io import BytesIO
from pathlib import Path
from types import SimpleNamespace
from zipfile import ZipFile

import docx
import pytest
from starlette.testclient import TestClient

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.demo.persons import INSPECTOR, INSPECTORATE, as_leader
from ledger.demo.places import RUNNING_SEASON, UNIT_NAMES
from ledger.inspection.case_files.cases import open_case
from ledger.inspection.case_files.notes_and_closings import close_signal, write_note
from ledger.inspection.case_files.pinning import PinTarget, pin
from ledger.inspection.case_files.reading import case_file
from ledger.inspection.case_reports.sections import COMPUTED
from ledger.inspection.signals.query import signals
from tests.audit.evidence.published import Log
from tests.demo.whole import demo_application, whole_demo
from tests.inspection.case_files.linking import link_question

pytestmark = pytest.mark.slow

ME, TITLE = INSPECTOR.id, "Kiểm tra khối phòng, ban"
QUESTION, ANSWER = "Vì sao tự cộng 14 điểm?", "Đơn vị đã tự chấm thiếu"
CHOSEN, PRIVATE, CLOSED = "Đã xem biên bản gốc", "Cần hỏi riêng văn thư", "Không có minh chứng"


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture(scope="module")
def case(ledger):
    """Every signal of the season, a total, a line and a meeting; the Head was asked and answered."""
    case = open_case(
        ledger, ME, title=TITLE, season=RUNNING_SEASON, scope="Việc rà soát của Khối trưởng"
    )
    now = ledger.journal.head()[0]
    matters = {
        signal.key: pin(ledger, case, ME, PinTarget("SIGNAL", signal.key, now))
        for signal in signals(ledger, RUNNING_SEASON).signals
    }
    (held,) = ledger.journal.history(f"meeting/{RUNNING_SEASON}/KHOI-02-TRU-BI")
    for what in (("FIGURE", "PB-04"), ("FIGURE", "PB-12/I.6"), ("EVENT", str(held.position))):
        pin(ledger, case, ME, PinTarget(*what, now))

    def record(act, by, **body):
        place = {"season": RUNNING_SEASON, "unit": "PB-12"}
        return put(ledger, act, place, ACTIONS[act].body(**body), by=by).position

    own = matters["OWN_UNIT~PB-12"]
    asked = record("inquiry.ask", INSPECTOR.actor(), question=QUESTION)
    record("inquiry.answer", as_leader("PB-12"), inquiry=asked, answer=ANSWER)
    link_question(ledger, case, ME, own, asked)
    close_signal(ledger, case, ME, own, outcome="UPHELD", reason=CLOSED)
    for note in (CHOSEN, PRIVATE):
        write_note(ledger, case, ME, note, matter=own)
    return case


def client(ledger, person=ME):
    known = TestClient(demo_application(ledger), headers={"Origin": "http://testserver"})
    known.headers["Accept"] = "text/html"
    known.post("/", data={"person": person})
    return known


def report(answer):
    """Return the text of a Word file, and the rows of its tables."""
    assert answer.status_code == 200, answer.text
    document = docx.Document(BytesIO(answer.content))
    rows = [[c.text for c in row.cells] for table in document.tables for row in table.rows]
    return "\n".join([*(p.text for p in document.paragraphs), *map(" | ".join, rows)]), rows


def test_the_running_season_has_strong_signals_to_find(ledger):
    strong = {
        (s.signal, *sorted(s.units))
        for s in signals(ledger, RUNNING_SEASON).signals
        if s.strength == "STRONG"
    }
    assert strong >= {
        ("OWN_UNIT", "PB-12"), ("OVERRIDE", "PB-04"), ("TWICE", "PB-07"),
        ("SAME_FILE", "PB-06", "PB-08"),
    }  # fmt: skip


@pytest.mark.resting
def test_the_report_tells_each_matter_without_codes_and_has_only_the_chosen_notes(ledger, case):
    notes = {n.text: n.id for m in case_file(ledger, case, ME).matters for n in m.notes}
    mine = client(ledger)
    text, _ = report(mine.get(f"/cases/{case}/report.docx", params={"note": notes[CHOSEN]}))
    for said in (
        TITLE, "Khối trưởng, Phòng Mẫu\u00a012", "Biên bản rà soát mẫu số 09/BB-KTĐ", "ghi vào sổ ngày",
        QUESTION, ANSWER, f"có cơ sở. {CLOSED}", CHOSEN, COMPUTED, "KẾT LUẬN",
    ):  # fmt: skip
        assert said in text, said
    assert PRIVATE not in text
    codes = "|".join(
        [*UNIT_NAMES, RUNNING_SEASON, case, r"KHOI-\d+|CUM-\d+|[A-Z]+_[A-Z]+|p-[a-z]+"]
    )
    assert re.findall(rf"\b(?:{codes})\b", text) == []
    printed = mine.get(f"/cases/{case}/report.pdf")
    assert (printed.content[:5], printed.headers["cache-control"]) == (b"%PDF-", "no-store")


@pytest.mark.parametrize("person", [INSPECTORATE.id, "p-hoi-dong"])
def test_nobody_else_gets_anything_of_it(ledger, case, person):
    other = client(ledger, person)
    for end in ("report", "report.docx", "report.pdf", "evidence.zip"):
        assert other.get(f"/cases/{case}/{end}").status_code == 404
    assert other.post(f"/cases/{case}/evidence-bundles").status_code == 404


def test_an_event_that_no_bundle_of_the_season_can_show_is_named(ledger):
    other = open_case(ledger, ME, title="Việc giao vai trò", season=RUNNING_SEASON)
    pin(ledger, other, ME, PinTarget("EVENT", "5", ledger.journal.head()[0]))
    page = client(ledger).get(f"/cases/{other}/report")
    assert "Không gói nào chứng minh sự kiện số 5" in page.text


def test_every_recorded_figure_is_in_a_bundle_that_the_verifier_accepts(ledger, case, tmp_path):
    log, mine, at = (
        Log(SimpleNamespace(ledger=ledger), tmp_path / "log"),
        client(ledger),
        f"/cases/{case}",
    )
    before = log.publish()
    assert mine.get(f"{at}/evidence.zip").status_code == 409
    assert "Việc lập gói được ghi vào sổ" in mine.get(f"{at}/report").text
    assert ledger.journal.head()[0] == before
    assert "đang chờ nhân chứng" in mine.post(f"{at}/evidence-bundles").text
    waiting = mine.get(f"{at}/evidence.zip")
    assert (waiting.status_code, "chưa xác nhận" in waiting.text) == (409, True)
    made = log.publish()
    assert "Tải bộ chứng cứ" in mine.post(f"{at}/evidence-bundles").text
    assert ledger.journal.head()[0] == made

    archive = mine.get(f"{at}/evidence.zip").content
    ZipFile(BytesIO(archive)).extractall(tmp_path)
    for file in tmp_path.glob("*.zip"):
        command = [sys.executable, "-I", "verify.py", file.name, "--policy", "log/policy"]
        verdict = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
        assert verdict.returncode == 0, verdict.stdout + verdict.stderr
        for secret in (case, TITLE, CHOSEN, PRIVATE, CLOSED):
            assert secret.encode() not in file.read_bytes()

    (tmp_path / "whole").write_bytes(archive)
    command = [sys.executable, "-I", "verify.py", "whole", "--policy", "log/policy"]
    whole = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert whole.returncode == 0, whole.stdout + whole.stderr
    command = [
        Path(sys.executable).with_name("thidua"),
        "verify",
        "whole",
        "--policy",
        "log/policy",
    ]
    own = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (own.returncode, own.stdout) == (0, whole.stdout), own.stderr
    index = (tmp_path / "muc-luc.txt").read_text("utf-8-sig")

    def proven(line, position):
        file = re.search(rf"{re.escape(line)} \| sự kiện số {position} \| (\S+\.zip)", index)[1]
        with ZipFile(tmp_path / file) as bundle:
            (name,) = (
                n for n in bundle.namelist() if re.fullmatch(rf"events/0*{position}\.state", n)
            )
            return json.dumps(json.loads(bundle.read(name))["facts"])

    text, rows = report(mine.get(f"{at}/report.docx"))
    figures = [row for row in rows if len(row) == 3 and row[2].startswith("Sự kiện số")]
    assert len(figures) >= 10
    for name, value, source in figures:
        assert (
            f"· số liệu: {name} = {value} (sự kiện {source.split()[-1]}, ".replace("\u00a0", " ")
            in whole.stdout
        )
        stored = value.replace(".", "").replace(",", ".").replace("−", "-")
        assert f'"{stored}"' in proven(f"{name} | {value}", source.split()[-1])
    events = [row[0] for row in rows if row[0].isdigit()]
    for position in (*events, *re.findall(r"; sự kiện số (\d+)\.\)", text)):
        assert proven("Việc đã ghi", position)
