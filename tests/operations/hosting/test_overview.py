"""The operator's page: who may see it, what comes first, and that it is whole when ledgers fail."""

import json
import os
from datetime import UTC, datetime, timedelta

import pytest
from starlette.testclient import TestClient

from api.overview.application import operator_app
from api.switchboard.application import Switchboard
from ledger.operations.bootstrap import log_view
from ledger.operations.hosting.listing import LISTING
from ledger.operations.hosting.operator_tasks import overview
from ledger.operations.hosting.outcomes import LastRun, note_outcome
from ledger.operations.hosting.saved_keys import save_keys
from ledger.operations.hosting.state import SILENT, LedgerState
from ledger.operations.hosting.survey import Survey
from tests.operations.hosting.test_commands import publish
from tests.operations.hosting.test_switchboard import found
from tests.operations.hosting.wards import registered
from tests.pages.reading import Read

SECRET = "mot-bi-mat-du-dai-de-dung"
NOW = datetime(2026, 12, 26, 3, tzinfo=UTC)


@pytest.fixture(scope="module")
def register(postgres, tmp_path_factory):
    """A sound ledger, one whose backup failed, and one whose listing is damaged."""
    directory = tmp_path_factory.mktemp("ledgers")
    with registered(postgres, directory, "an", "binh", monitor_secret=SECRET) as made:
        for name in made.names():
            save_keys(made.settings_of(name), tmp_path_factory.mktemp("keys") / name)
        note_outcome(directory / "binh", "backup", "đĩa đã đầy", good=False)
        (directory / "chau").mkdir()
        (directory / "chau" / LISTING).write_text("<hỏng>")
        yield made


def test_only_the_secret_or_the_machine_itself_opens_it(register):
    app = operator_app(register)
    far, near = (TestClient(app, client=(host, 1)) for host in ("192.0.2.1", "127.0.0.1"))
    for path in ("/", "/ledgers.json"):
        for refused in (
            far.get(path),
            far.get(path, auth=(SECRET, "sai")),
            far.get(path, headers={"Authorization": "Basic %"}),
            near.get(path, headers={"X-Forwarded-For": "192.0.2.1"}),
        ):
            assert (refused.status_code, "binh" in refused.text) == (401, False)
            assert refused.headers["WWW-Authenticate"].startswith("Basic ")
        for shown in (
            near.get(path),
            far.get(path, auth=("ai", SECRET)),
            far.get(path, headers={"Authorization": f"Bearer {SECRET}"}),
        ):
            assert ("binh" in shown.text, shown.headers["Cache-Control"]) == (True, "no-store")


def test_the_page_and_its_json_put_first_what_needs_attention(register):
    client = TestClient(operator_app(register), client=("127.0.0.1", 1))
    page = Read(client.get("/")).main
    assert page.one("h1").text == "2 trong 3 sổ cần xử lý"
    to_do = page.one("ol", class_="chores")
    assert [h.text for h in to_do.all("h2")] == ["1 sổ đang có lỗi", "1 sổ sao lưu không thành"]
    assert "đĩa đã đầy" in to_do.text
    assert to_do.all("code")[1].text == "thidua ledgers backup THƯ_MỤC binh"
    assert page.all("summary")[-1].text.startswith("1 sổ ổn")
    rows = client.get("/ledgers.json").json()["ledgers"]
    assert [(row["name"], [need["kind"] for need in row["needs"]]) for row in rows] == [
        ("chau", ["FAULTY"]), ("binh", ["BACKUP_FAILED"]), ("an", []),
    ]  # fmt: skip


def test_a_ledger_that_hangs_is_named_and_keeps_no_other_waiting(register):
    hanging = register.directory / "an" / "last-verification.json"
    os.mkfifo(hanging)  # who reads it waits for a writer
    try:
        states = Survey(register, patience=1).states()
    finally:
        writer = os.open(hanging, os.O_RDWR)
        hanging.unlink()
        os.close(writer)
    assert states["an"].faults == [SILENT]
    assert (states["binh"].stage, states["binh"].faults) == ("EMPTY", [])


def test_the_service_shows_a_witness_and_its_absence_without_opening_the_ledger(postgres, tmp_path):
    with registered(postgres, tmp_path, "an") as register:
        found(register, "an")
        publish(an := register.settings_of("an"))
        away = [{"code": "WITNESS_AWAY", "words": "nhân chứng tinh: không trả lời"}]
        (log_view(an).directory / "status.json").write_text(json.dumps(away))
        app = Switchboard(register)
        client = TestClient(app, "http://localhost", client=("127.0.0.1", 1))
        page, (row,) = client.get("/").text, client.get("/ledgers.json").json()["ledgers"]
        assert client.get("/static/ledger.css").status_code == 200
        assert not app.ledgers.open_names()
    assert (row["stage"], row["last_witness"]["here"]) == ("OPEN", True)
    assert ("nhân chứng tinh: không trả lời" in page, "tại chỗ" in page) == (True, True)
    assert "p-an" not in page + json.dumps(row)


def ended(ago: timedelta) -> LastRun:
    return LastRun(at=NOW - ago, good=True, says="", last_good=NOW - ago)


def test_backups_and_verifications_fall_due_and_a_ledger_not_asked_is_not_called_sound():
    backup, verified, more = timedelta(days=2), timedelta(days=8), timedelta(seconds=1)
    states = {
        "in-time": LedgerState("", ended(backup), ended(verified), stage="OPEN"),
        "late": LedgerState("", ended(backup + more), ended(verified + more), stage="OPEN"),
        "moved": LedgerState("", stage="MOVED"),
        "never": LedgerState("", stage="OPEN"),
        "waiting": None,
    }
    answer = overview(states, NOW)
    assert [row.name for row in answer.ledgers[answer.attention :]] == ["in-time", "moved"]
    assert [chore.causes for chore in answer.chores()] == [
        {"lần cuối ngày 24/12/2026": ["late"], "chưa lần nào": ["never"]},
        {"lần cuối ngày 18/12/2026": ["late"], "chưa lần nào": ["never"]},
        {"chưa trả lời": ["waiting"]},
    ]
