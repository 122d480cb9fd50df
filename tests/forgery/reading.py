"""Every way of reading the ledger of format 9, aimed at the scorecard that is forged."""

import re
from functools import cache
from hashlib import sha256
from io import BytesIO
from typing import NamedTuple
from urllib.parse import urlencode
from zipfile import ZipFile

from fastapi.dependencies.utils import get_flat_params
from fastapi.routing import APIRoute
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.reporting.feed_requests import SERVED
from ledger.exports.season_reports.query import REPORTS
from ledger.journal.checking.checked_reads import forget_events
from ledger.kernel.events import _FOLDED
from ledger.public import put
from tests.acts.conftest import HEAD, INSPECTOR
from tests.forgery.forgeries import FILE
from tests.format_9.conftest import CASE
from tests.pages.conftest import application

WARNING = "Chưa nên dựa vào số liệu ở đây"
_CODES = {
    "season": ["2024"], "unit": ["PX07"], "cluster": ["C1"], "criterion": ["I.1"], "q": ["PX07"],
    "position": ["105", "106"], "dispute": ["YK-01"], "code": ["YK-01", "PX07"], "case": [CASE],
    "sha256": [FILE], "file": [FILE], "hat": ["TTT:INSPECTOR"], "feed": [*SERVED],
    "report": [*REPORTS], "paper": [*PaperKind], "as_": ["docx"],
}  # fmt: skip
_MORE = (
    "/v1/events?facts=true&limit=200",
    "/v1/events?facts=true&stream=scorecard/2024/PX07",
    "/v1/feeds/scores?format=csv",
    "/v1/feeds/scores?as_of=105",
    "/v1/feeds/standings?valid_on=2024-12-09",
    "/v1/seasons/2024/units/PX07/scorecard?as_of=106",
    "/v1/seasons/2024/clusters/C1/standings?as_of=106",
    "/seasons/2024/units/PX03/scorecard",
)
_PASSING = re.compile(
    r'<dcterms:\w+ .*?</dcterms:\w+>|DTSTAMP:\w+|_once. value=.\w+|(?<="resume":")[^"]+|resume=[^"&]+'
)


@cache
def web():
    return application(None, demo=False)


@cache
def addresses():
    """Return the addresses of every route that reads and whose parameters `_CODES` has."""
    found = [*_MORE]
    for route in web().routes:
        if not isinstance(route, APIRoute) or "GET" not in route.methods:
            continue
        names = [p.alias for p in get_flat_params(route.dependant) if p.field_info.is_required()]
        choices = [{}]
        for name in dict.fromkeys(names):
            choices = [{**one, name: code} for one in choices for code in _CODES.get(name, ())]
        for codes in choices:
            query = {n: code for n, code in codes.items() if f"{{{n}}}" not in route.path_format}
            path = route.path_format.format(**codes)
            found.append(f"{path}?{urlencode(query)}" if query else path)
    return [
        a
        for a in found
        if not a.startswith(("/readyz", "/metrics", "/sign-", "/account", "/sessions"))
    ]


def adjust(ledger, unit="PX07"):
    change = {
        "criterion": "I.1", "points": "300", "seen": {"PX07": "330", "PX03": "350"}[unit],
        "reason": "Thiếu số liệu",
        "documents": [{"printed": "Biên bản số 22/BB-KT"}],
    }  # fmt: skip
    return put(ledger, "scorecard.adjust", {"season": "2024", "unit": unit}, change, by=HEAD)


class Answer(NamedTuple):
    status: int
    text: str
    is_file: bool
    header: str | None

    @property
    def content(self):
        return self.status, self.text


class Reader:
    """An inspector at the pages and the API of an open ledger."""

    def __init__(self, ledger):
        self.ledger, self.client = ledger, TestClient(web(), follow_redirects=False)
        self.client.cookies.set("thidua-session", sessions.begin(ledger, INSPECTOR.person))

    def request(self, method, address, **more):
        web().state.ledger = web().state.identity.sessions.ledger = self.ledger
        accept = "*/*" if address.startswith("/v1/") else "text/html"
        headers = {"Accept": accept, **more.pop("headers", {})}
        return self.client.request(method, address, headers=headers, **more)

    def get(self, address):
        response = self.request("GET", address)
        text, kind = response.text, response.headers.get("content-type", "")
        if response.content.startswith(b"PK"):
            with ZipFile(BytesIO(response.content)) as parts:
                names = [name for name in parts.namelist() if name.endswith((".xml", ".json"))]
                text = " ".join(parts.read(name).decode() for name in names)
        elif kind == "application/pdf" and len(response.content) > 1_000:
            text = sha256(response.content).hexdigest()
        is_file = "content-disposition" in response.headers
        verdict = response.headers.get("ledger-verification")
        return Answer(response.status_code, _PASSING.sub("", text), is_file, verdict)

    def everything(self, among):
        """Return the answers of all these addresses that have one."""
        answers = {address: self.get(address) for address in among}
        return {address: answer for address, answer in answers.items() if answer.status == 200}

    def forget(self):
        """Make the caches as cold as those of a new process."""
        forget_events()
        _FOLDED.clear()
        self.ledger._recorder.history_changed()
