"""The standing body loads a season's files from a page: seen first, and recorded as seen."""

from io import BytesIO

import pytest
from openpyxl import load_workbook
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.demo.season_files import write
from tests.acts.conftest import ADMIN, FIRST, STANDING, founded
from tests.desk.test_recording import Browser
from tests.pages.conftest import application

PATH = "/desk/PNV:STANDING_BODY/season-files"


@pytest.fixture
def clerk(stand) -> Browser:
    office = founded(stand)
    office.put(
        "role.grant", ADMIN, FIRST, person=STANDING.person, body="PNV", role="STANDING_BODY",
        from_day=FIRST,
    )  # fmt: skip
    app = application(stand.ledger)
    browser = Browser(stand.ledger, app, TestClient(app, raise_server_exceptions=False))
    browser.client.cookies.set("thidua-session", sessions.begin(stand.ledger, STANDING.person))
    return browser


@pytest.fixture
def directory(tmp_path):
    sample = write(tmp_path / "mau")
    season = sample / "season.toml"
    known = season.read_text("utf-8")
    (council,) = [line for line in known.splitlines() if line.startswith("council")]
    season.write_text(known.replace(council, 'council = "HD"'), "utf-8")
    return sample


def load(clerk, directory, status=200):
    files = [("files", (path.name, path.read_bytes())) for path in sorted(directory.iterdir())]
    return clerk.send(PATH, status, files=files)


def test_files_are_seen_recorded_and_known_the_next_time(clerk, directory):
    head = clerk.recorded
    page = load(clerk, directory)
    assert "Sẽ ghi vào năm thi đua" in page.main.text
    assert clerk.recorded == head
    mark = page.main.one("input", name="_mark").attributes["value"]
    done = clerk.send(page.response.url.path, _do="record", _mark=mark)
    assert "đã ghi" in done.main.text
    assert clerk.recorded > head
    head = clerk.recorded
    assert "không phải ghi thêm gì" in load(clerk, directory).main.text
    assert clerk.recorded == head


@pytest.mark.resting
def test_all_errors_are_shown_at_once_and_nothing_is_recorded(clerk, directory):
    (directory / "leaders.csv").unlink()
    scores = directory / "self_scores.csv"
    scores.write_text(scores.read_text("utf-8").replace("I.1,", "I.99,", 1), "utf-8")
    head = clerk.recorded
    page = load(clerk, directory)
    assert "leaders.csv: không có tệp này" in page.main.text
    assert "I.99" in page.main.text
    assert not page.main.all("button", value="record")
    assert clerk.recorded == head
    (link,) = [a.attributes["href"] for a in page.main.all("a") if "download" in a.attributes]
    marked = load_workbook(BytesIO(clerk.client.get(link).content))
    notes = [cell.comment.text for row in marked.active for cell in row if cell.comment]
    assert any("I.99" in note for note in notes)


@pytest.mark.resting
def test_a_page_that_shows_something_else_by_now_records_nothing(clerk, directory):
    page = load(clerk, directory)
    head = clerk.recorded
    again = clerk.send(page.response.url.path, _do="record", _mark="0" * 64)
    assert "Kiểm tra trước khi ghi" in again.main.text
    assert clerk.recorded == head
