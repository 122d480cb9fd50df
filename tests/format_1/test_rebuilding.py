"""A rebuild of the read models changes no answer: each route and page gives the same bytes after it."""

from datetime import date, datetime
from functools import cache
from hashlib import sha256
from urllib.parse import urlencode

import pytest
from starlette.testclient import TestClient

from api.app import create_app
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.exports.documents import folder
from ledger.kernel.actors import Actor, Role
from ledger.operations.bootstrap import keyring, log_view, open_ledger, prepare, rebuild
from ledger.settings import Settings
from tests.api.office import People
from tests.format_1.test_opening import HEAD
from tests.pages.conftest import begin_session

SECRET = "x" * 43
GIVEN = {
    "season": "2024", "unit": "PA", "cluster": "CUM-06", "group": "CHUNG", "dispute": "YK-01",
    "complaint": "KN1", "body": "PNV", "id": "B.II.2", "position": "1000", "size": "1519",
    "sha256": "6c368259b6da832bc3ac3816ff007251dd5485abfaa3009ac7bb33394b026da6", "path": "0/000",
    "secret": SECRET, "feed": "scores", "batch": "2024-11", "document": "412", "from": "1",
    "to": "1", "old": "1000", "new": "1519", "after": "1400",
    "person": "p-noi-vu", "code": "0000000000000000", "paper": "score-sheet", "about": "PA",
    "office": "CUM-06", "regulation": "ha-dong-2024", "report": "losses",
    "topic": "scorecard.criterion-adjusted.v1",
}  # fmt: skip
"""What stands in the addresses, by the name of the parameter; others are left out."""
MORE = [
    *(f"/v1/feeds/{feed}" for feed in ("standings", "eligibility", "disagreements", "awards")),
    "/v1/evidence-bundles/1517",
    "/v1/events?after=1400&facts=true",
]
PAGES = [
    "/", "/seasons/2024/awards", "/seasons/2024/clusters/CUM-06/calendar",
    "/seasons/2024/clusters/CUM-06/findings", "/seasons/2024/clusters/CUM-06/standings",
    "/seasons/2024/disputes/YK-01/hearing-file", "/seasons/2024/units/PA/scorecard",
    "/seasons/2024/units/PA/eligibility", "/seasons/2024/units/PA/history", "/events/1000", "/log",
]  # fmt: skip
CLERK = Actor(person="p-noi-vu", body="PNV", role=Role.STANDING_BODY)
PEOPLE = People()
HTML = {"Accept": "text/html", "Origin": "http://testserver"}


@pytest.fixture
def opened(stored):
    """The ledger of format 1 over the web, with a complaint and a calendar's address added."""
    settings = Settings(_env_file=None).model_copy(
        update={"data": stored.data, "database_url": stored.owner, "app_url": None}
    )
    service = prepare(stored.owner, settings)
    ledger = open_ledger(service, keyring(settings), pool=2, log=log_view(settings))
    ledger.today = lambda: date(2024, 12, 20)
    decided = next(r for r in ledger.journal.all() if r.topic == "award.decided.v1")
    unit = decided.stream.rpartition("/")[2]
    complaint = {
        "code": "KN1", "unit": unit, "complainant": unit, "against": decided.position,
        "known_on": "2024-12-20", "content": "Khiếu nại",
    }  # fmt: skip
    address = {"secret_sha256": sha256(SECRET.encode()).hexdigest()}
    for name, path, given in (
        ("complaint.receive", {"season": "2024"}, complaint),
        ("calendar.issue-address", {"season": "2024", "cluster": "CUM-06"}, address),
    ):
        put(ledger, name, path, ACTIONS[name].body(**given), by=CLERK)
    client = TestClient(create_app(ledger, PEOPLE.identity), raise_server_exceptions=False)
    begin_session(client, "p-thanh-tra")
    try:
        yield client, ledger, stored.owner
    finally:
        ledger.close()


def addresses(app):
    """Every address that is read, each also as of the beginning and of a position."""
    for path, methods in app.openapi()["paths"].items():
        if "get" not in methods:
            continue
        asked = [p["name"] for p in methods["get"].get("parameters", []) if p["in"] == "query"]
        given = {name: GIVEN[name] for name in asked if name in GIVEN and name not in path}
        for as_of in (None, "0", str(HEAD)) if "as_of" in asked else (None,):
            query = urlencode(given | ({"as_of": as_of} if as_of else {}))
            yield f"{path.format_map(GIVEN)}?{query}"
    yield from MORE


def test_a_rebuild_changes_no_answer(opened, monkeypatch):
    for name in ("render_pdf", "render_docx"):  # equal papers of a folder are drawn once
        monkeypatch.setattr(folder, name, cache(getattr(folder, name)))
    client, ledger, owner = opened
    clerk = {"Authorization": f"Bearer {PEOPLE.token(CLERK.person)}", "Acting-As": CLERK.role}
    clerk["X-Request-ID"] = "one-for-all"  # it stands in every refusal

    def answers():
        found = {path: client.get(path, headers=clerk) for path in addresses(client.app)}
        return found | {path: client.get(path, headers=HTML) for path in PAGES}

    before = answers()
    assert [path for path in PAGES if before[path].status_code != 200] == []
    rebuild(owner, [])
    for path, answer in answers().items():
        assert (path, answer.content) == (path, before[path].content)
    at = {event.position: event.recorded_at for event in ledger.journal.all()}
    cuts = [a.json().get("as_of") for a in before.values() if "json" in a.headers["content-type"]]
    told = [(cut["position"], datetime.fromisoformat(cut["recorded_at"])) for cut in cuts if cut]
    assert len(told) >= 2 * 20
    assert [(position, when) for position, when in told if position and at[position] != when] == []
