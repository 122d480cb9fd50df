"""Nothing of one ledger can be read or used through another, on any route of the application."""

import json
import re
from io import BytesIO
from itertools import count
from typing import NamedTuple
from urllib.parse import urlencode
from zipfile import ZipFile, is_zipfile

import psycopg
import pytest
from joserfc.jwk import OKPKey
from psycopg.conninfo import make_conninfo
from starlette.testclient import TestClient

from api.app import create_app
from api.monitoring import MONITORING_PATHS as MONITORED
from api.sign_in.demo_issuer import NAME as ISSUER
from api.sign_in.demo_issuer import DemoIssuer
from api.sign_in.guard import OPEN_PATHS, OPEN_PREFIXES, SAFE_METHODS
from api.sign_in.identity import Identity
from api.sign_in.sessions import COOKIE, BrowserSessions
from api.switchboard.application import Switchboard
from ledger.operations.bootstrap import addresses
from ledger.operations.bootstrap.opening import configured
from ledger.operations.first_start.address import new_address
from ledger.operations.hosting.adding import add_ledger
from tests.operations.hosting.twins import READERS, Twin
from tests.operations.hosting.wards import registered
from tests.regulations.federation import CLERK, PLACE

pytestmark = pytest.mark.slow

KEY = OKPKey.generate_key("Ed25519")
"""Of the province's issuer, which both ledgers trust, and whose account «an» both have linked."""
GIVEN = PLACE | {
    "regulation": "lien-doan-mau-2026", "position": "60", "from": "1", "to": "1", "old": "1", "new": "60",
    "feed": "scores", "report": "losses", "paper": "score-sheet", "about": "DV1", "office": "K1",
    "who": "n-hd", "criterion": "1", "document": "VB1", "q": "chi hội",
    "role": "STANDING_BODY", "act": "unit.register", "size": "117", "path": "entries/000.p/117",
}  # fmt: skip
"""What stands in the addresses of both ledgers, by the name of the parameter; else «1»."""
AFTER = {
    "clauses/{id}": "B.II.2", "loads/{act}": "reprimand.forward", "bodies/{code}": "VP",
    "guide/{name}": "unit", "{id}/{name}": "paper", "marked/{name}": "units.csv",
}  # fmt: skip
"""The same, where the name alone does not say what is meant."""


class Way(NamedTuple):
    """A route with one of its methods."""

    method: str
    path: str
    required: tuple[str, ...]

    def address(self, own, by=CLERK) -> str:
        values = {**GIVEN, "hat": f"{by.body}:{by.role}"}

        def value(parameter):
            before = self.path[: parameter.end()]
            special = (value for end, value in (AFTER | own).items() if before.endswith(end))
            return next(special, values.get(parameter[1], "1"))

        query = urlencode({name: GIVEN.get(name, "1") for name in self.required})
        return re.sub(r"\{(\w+)(:path)?\}", value, self.path) + f"?{query}"


def _ways():
    for route in create_app(None, Identity([], BrowserSessions())).routes:
        asked = route.dependant.query_params if hasattr(route, "dependant") else ()
        required = tuple(one.alias for one in asked if one.field_info.is_required())
        for method in sorted(getattr(route, "methods", ())):  # the static files have none
            yield Way(method, route.path, required)


@pytest.fixture(scope="module")
def ways():
    """Every route; those that may change something come last."""
    return sorted(
        _ways(), key=lambda way: (way.method not in SAFE_METHODS, way.path.endswith("removal"))
    )


@pytest.fixture(scope="module")
def register(postgres, tmp_path_factory):
    with registered(postgres, tmp_path_factory.mktemp("apart") / "ledgers") as made:
        yield made


@pytest.fixture(scope="module")
def twins(register):
    keys = register.directory.with_name("jwks.json")
    keys.write_text(json.dumps(DemoIssuer(KEY, "").key_set_for(None).as_dict()))
    own = {"THIDUA_ISSUER": ISSUER, "THIDUA_JWKS": str(keys)}
    made = []
    for name, cents in (("anphu", 17), ("binhloi", 29)):
        settings = add_ledger(register, name, own_settings=own)
        with configured(settings, write=True) as ledger:
            made.append(Twin(settings, ledger, cents))
    return made


@pytest.fixture(scope="module")
def ask(register, twins):
    """Sends a request to a host of the one application."""
    with (
        Switchboard(register) as app,
        TestClient(app, follow_redirects=False, raise_server_exceptions=False) as client,
    ):
        keys = count()

        def sent(host, method, address, headers):
            client.cookies.clear()
            headers = {"Origin": f"http://{host}", "Idempotency-Key": str(next(keys)), **headers}
            empty = {"json": {}} if address.startswith("/v1/") else {"data": {"nothing": ""}}
            body = {} if method in SAFE_METHODS else empty
            return client.request(method, f"http://{host}{address}", headers=headers, **body)

        yield sent


def session(twin, by=CLERK):
    return {"Cookie": f"{COOKIE}={twin.sessions[by]}", "Acting-As": f"{by.body}:{by.role}"}


def credentials(twin):
    token = DemoIssuer(KEY, twin.settings.audience).issue("an")
    bearers = (
        {"Authorization": f"Bearer {secret}"}
        for secret in (token, twin.reading_pass, twin.acting_pass)
    )
    return [session(twin), *bearers]


def text_of(body: bytes) -> str:
    """Return a body as text; of a workbook, a Word file or a bundle, that of the files in it."""
    if not is_zipfile(BytesIO(body)):
        return body.decode(errors="replace")
    with ZipFile(BytesIO(body)) as archive:
        return " ".join(text_of(archive.read(name)) for name in archive.namelist())


def marks(of, answer):
    """Return the passages of an answer, headers included, that have a ledger's marks."""
    text = f"{[*answer.headers.values()]} {text_of(answer.content)}"
    return [text[max(0, m.start() - 40) : m.end() + 40] for m in of.marks.finditer(text)]


def test_no_session_token_or_reading_pass_opens_anything_of_another_ledger(ways, twins, ask):
    a, b = twins
    for shown in credentials(a):  # they are good, and A has just accepted them
        assert ask(a.host, "GET", "/v1/feeds/scores", shown).status_code == 200
    for way in ways:
        address = way.address(a.own)
        is_open = way.path in {*OPEN_PATHS, *MONITORED} or way.path.startswith(OPEN_PREFIXES)
        status = ask(b.host, way.method, address, {}).status_code if is_open else 401
        for shown in credentials(a):
            answer = ask(b.host, way.method, address, shown)
            assert (way, answer.status_code, marks(a, answer)) == (way, status, [])


def test_a_page_of_one_ledger_sends_nothing_to_another(ways, twins, ask):
    """Sibling hosts are one site to a browser, so it sends B's cookie with a form of A's page."""
    a, b = twins
    from_a = session(b) | {"Origin": f"http://{a.host}"}
    for way in (way for way in ways if way.method not in SAFE_METHODS):
        for headers in (from_a, from_a | {"Sec-Fetch-Site": "same-site"}):
            answer = ask(b.host, way.method, way.address(b.own), headers)
            assert (way, answer.status_code) == (way, 403)
            assert "không gửi từ trang của sổ cái" in answer.text


def test_no_secret_address_or_id_leads_anywhere_in_another_ledger(ways, twins, ask):
    a, b = twins
    opened = set()
    for way in ways:
        keys = {key for key in a.own if key in way.path}
        for by in READERS if keys else ():
            address = way.address(a.own, by)
            answer = ask(b.host, way.method, address, session(b, by))
            assert (way, answer.is_client_error, marks(a, answer)) == (way, True, [])
            unproven = way.method == "GET" and not keys <= opened
            if unproven and ask(a.host, "GET", address, session(a, by)).is_success:
                opened |= keys
                assert ask(b.host, "GET", address, session(b, by)).status_code == 404
    assert opened == {*a.own}


def test_a_first_start_address_opens_no_other_empty_ledger(register, ask):
    one, other = (add_ledger(register, name) for name in ("cat", "dua"))
    address, _ = new_address(one.data), new_address(other.data)
    for method, status in (("GET", 200), ("POST", 422)):
        assert ask("cat.localhost:8000", method, address, {}).status_code == status
        assert ask("dua.localhost:8000", method, address, {}).status_code == 404


def test_no_answer_has_anything_of_the_ledger_that_was_asked_the_same_just_before(ways, twins, ask):
    """Each route is asked by one role after the other until one may: at A, then at B."""
    a, b = twins
    marked = set()
    for way in ways:
        accept = {} if way.path.startswith("/v1/") else {"Accept": "text/html"}
        for by in READERS if way.method in SAFE_METHODS else READERS[:1]:
            answers = []
            for twin, other in ((a, b), (b, a)):
                address = way.address(twin.own, by)
                answer = ask(twin.host, way.method, address, session(twin, by) | accept)
                assert (way, answer.is_server_error, marks(other, answer)) == (way, False, [])
                answers.append(answer)
            assert (way, answers[0].status_code) == (way, answer.status_code)
            if answer.headers.get("content-type") == "application/pdf":  # its text is compressed
                assert answers[0].content != answer.content
            if answer.status_code != 403:
                break
        if answer.is_success and marks(b, answer):
            marked.add(way)
    assert len(marked) > 120  # so the marks are where a leak would show them


def test_no_ledgers_role_connects_to_the_database_of_another(register, twins):
    for twin, other in (twins, twins[::-1]):
        with addresses(twin.settings, there=True) as where:
            psycopg.connect(where.service).close()
            there = make_conninfo(where.service, dbname=register.listing(other.name).database)
            with pytest.raises(psycopg.OperationalError, match="permission denied for database"):
                psycopg.connect(there)
