"""Who may choose a person without credentials, and what the public address of the service changes."""

import pytest
from starlette.requests import Request
from starlette.testclient import TestClient

from api.app import create_app
from api.main import demo_token
from api.sign_in.cookies import own_cookies
from api.sign_in.entrance import callback_url
from api.sign_in.identity import Identity, identity
from api.sign_in.sessions import BrowserSessions
from ledger.accounts import person_choice
from tests.api.test_identity import ISSUER, settings

HERE = "http://127.0.0.1:8000"
EVENTS = "/v1/events"
PUBLIC = "https://thidua.example.vn"
ISSUED = {"issuer": ISSUER, "jwks": "jwks.json"}


@pytest.fixture(scope="module")
def served():
    """One application for all, with the identity that it asks."""
    people = Identity([], BrowserSessions())
    return create_app(None, people), people


@pytest.fixture
def visitor(served, fresh, tmp_path):
    """A browser at a service that runs under these settings."""

    def made(address=HERE, *, demo_only=False, **given):
        app, people = served
        vars(people).update(vars(identity(settings(tmp_path, **given))))
        people.choosing = people.choosing._replace(demo_only=lambda _: demo_only)
        app.state.ledger = people.sessions.ledger = fresh.ledger
        app.openapi_schema = None
        return TestClient(app, base_url=address, follow_redirects=False)

    return made


def choose(client, **headers):
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    return client.post("/", data={"person": "p-thanhtra"}, headers={"Origin": HERE, **named})


@pytest.mark.parametrize("address", [HERE, "http://localhost:8000", "http://[::1]:8000"])
def test_whoever_sits_at_this_machine_chooses_a_person_of_the_demo(visitor, address):
    client = visitor(address, demo_only=True)
    assert "Chọn một người" in client.get("/").text
    assert choose(client, Origin=address).status_code == 303
    assert client.get(EVENTS).status_code == 200


@pytest.mark.parametrize(
    ("given", "demo_only", "warned"),
    [
        ({}, False, False),
        ({}, True, False),
        ({"public_url": PUBLIC}, False, False),
        ({"demo": True, "issuer": "demo"}, False, True),
        ({"demo": True, "issuer": "demo"}, True, False),
    ],
)
def test_whoever_lets_the_demos_tokens_open_another_ledger_from_afar_is_warned(
    fresh, tmp_path, given, demo_only, warned
):
    people = identity(settings(tmp_path, **given))
    people.choosing = people.choosing._replace(demo_only=lambda _: demo_only)
    assert ("THIDUA_ISSUER" in people.warning(fresh.ledger)) == warned


PROXIED = {
    "its client's address": {"X-Forwarded-For": "203.0.113.7"},
    "its client's scheme": {"X-Forwarded-Proto": "https"},
    "RFC 7239": {"Forwarded": "for=203.0.113.7;proto=https"},
    "nginx's usual line": {"X-Real-IP": "203.0.113.7"},
    "its own name": {"Via": "1.1 proxy"},
    "the public name": {"Host": "thidua.example.vn"},
    "a name that was pointed here": {"Host": "127.0.0.1.ke-gian.example:8000"},
    "the page's public name": {"Origin": PUBLIC, "Sec-Fetch-Site": "same-origin"},
    "nothing, as nginx installed": {"Connection": "close"},
}


@pytest.mark.parametrize("headers", PROXIED.values(), ids=PROXIED.keys())
def test_through_a_proxy_nobody_chooses_a_person_and_the_page_says_what_is_missing(
    visitor, headers, monkeypatch
):
    monkeypatch.setattr(
        person_choice, "seasons_saved_in_trial", lambda _: {"2026"}
    )  # a visitor's table
    client = visitor(demo_only=True)
    refused = choose(client, **headers)
    assert (refused.status_code, "set-cookie" in refused.headers) == (403, False)
    page = client.get("/", headers=headers)
    assert page.status_code == 200
    assert "p-thanhtra" not in page.text
    for setting in ("THIDUA_PUBLIC_URL", "THIDUA_ISSUER", "THIDUA_JWKS"):
        assert setting in page.text


@pytest.mark.parametrize(
    ("given", "says"),
    [
        ({"public_url": PUBLIC}, "THIDUA_ISSUER"),
        (ISSUED, "hãy đăng nhập ở cơ quan mình"),
        ({**ISSUED, "demo": True}, "dữ liệu ngoài mùa mẫu"),
        ({"demo": True, "host": "0.0.0.0"}, "dữ liệu ngoài mùa mẫu"),  # noqa: S104 — the case itself
    ],
)
def test_with_an_issuer_or_a_public_address_nobody_chooses_a_person(visitor, given, says):
    refused = choose(visitor(**given))
    assert (refused.status_code, says in refused.json()["detail"]) == (403, True)


@pytest.mark.parametrize("headers", PROXIED.values(), ids=PROXIED.keys())
def test_a_trial_of_the_demo_season_is_open_to_all(visitor, headers):
    given = {"demo": True, "host": "0.0.0.0", "issuer": "demo"}  # noqa: S104 — as in the compose file
    client = visitor(demo_only=True, **given)
    host = headers.get("Host", "127.0.0.1:8000")
    assert choose(client, **{"Origin": f"http://{host}", **headers}).status_code == 303


def test_whom_a_trial_let_in_is_nobody_once_another_season_has_begun(visitor, served):
    client = visitor(demo_only=True, demo=True, host="0.0.0.0", issuer="demo")  # noqa: S104 — as above
    assert choose(client).status_code == 303
    assert client.get(EVENTS).status_code == 200
    _, people = served
    people.choosing = people.choosing._replace(demo_only=lambda _: False)
    assert client.get(EVENTS).status_code == 401


FORWARDED = PROXIED["its client's address"]
TOKENS = [
    ({}, {}, 200),
    ({}, {"Connection": "close"}, 200),  # as urllib asks
    *(({}, sign, 401) for sign in PROXIED.values() if not sign.keys() & {"Connection", "Origin"}),
    ({"public_url": PUBLIC}, {}, 401),
    ({"public_url": PUBLIC, "demo": True}, {}, 401),
    ({**ISSUED, "demo": True}, FORWARDED, 401),
    ({"host": "::", "demo": True}, {"Host": "may-chu:8000"}, 200),
    ({"host": "::", "demo": True}, FORWARDED, 401),
    ({"public_url": PUBLIC, "demo": True, "issuer": "demo"}, FORWARDED, 200),
]


def test_an_offices_ledger_takes_the_demos_tokens_from_afar_only_if_told_to(visitor, tmp_path):
    token = {"Authorization": f"Bearer {demo_token(settings(tmp_path), 'p-thanhtra')}"}
    for given, headers, status in TOKENS:
        answer = visitor(**given).get(EVENTS, headers=token | headers)
        assert answer.status_code == status, (given, headers)
        assert status == 200 or "acting-pass" in answer.json()["detail"]
        of_demo = visitor(demo_only=True, **given).get(EVENTS, headers=token | headers)
        assert of_demo.status_code == 200, (given, headers)


def test_behind_a_tls_proxy_the_public_address_makes_cookies_and_answers_secure(visitor):
    trial = visitor(PUBLIC, demo_only=True, demo=True, public_url=PUBLIC)
    entered = choose(trial, Origin=PUBLIC)
    assert entered.status_code == 303
    assert entered.headers["set-cookie"].startswith("__Host-")
    assert "Secure" in entered.headers["set-cookie"]
    assert trial.get("/healthz").headers["strict-transport-security"].startswith("max-age=")
    assert trial.get("/openapi.json").json()["servers"] == [{"url": PUBLIC}]
    assert entered.headers["set-cookie"].startswith("__Host-thidua-session=")
    assert trial.get(EVENTS).status_code == 200
    plain = visitor(demo_only=True, demo=True)
    assert "Secure" not in choose(plain).headers["set-cookie"]
    assert "strict-transport-security" not in plain.get("/healthz").headers


def test_a_cookie_that_a_neighbouring_host_can_set_signs_no_browser_in(visitor, served):
    client = visitor(PUBLIC, public_url=PUBLIC, **ISSUED)
    session = served[1].sessions.begin("p-thanhtra")

    def status(name, headers):
        cookie = f"other=1; {name}={session}".encode("latin-1")
        return client.get(EVENTS, headers={"Cookie": cookie, **headers}).status_code

    for browser in ({"Sec-Fetch-Site": "same-origin"}, {"Upgrade-Insecure-Requests": "1"}, {}):
        assert status("__Host-thidua-session", browser) == 200
        assert status("thidua-session", browser) == 401


def test_a_space_that_only_python_strips_gives_a_cookie_no_prefix(visitor):
    headers = [(b"sec-fetch-site", b"none"), (b"cookie", b"__Host-a=1; \xa0__Host-a=2; b=3")]
    app = visitor(public_url=PUBLIC, **ISSUED).app
    assert own_cookies(Request({"type": "http", "app": app, "headers": headers})) == {
        "__Host-a": "1"
    }


@pytest.mark.parametrize(
    ("origin", "status"),
    [(PUBLIC, 303), ("http://thidua.example.vn", 403), ("https://ke-gian.example", 403)],
)
def test_a_page_of_the_public_address_is_our_own_whatever_the_proxy_calls_us(
    visitor, origin, status
):
    client = visitor(demo_only=True, demo=True, public_url=PUBLIC)
    assert choose(client, Origin=origin).status_code == status


def test_a_person_who_was_chosen_is_nobody_once_an_issuer_is_named(visitor):
    chosen = visitor(demo_only=True)
    assert choose(chosen).status_code == 303
    assert chosen.get(EVENTS).status_code == 200
    visitor(**ISSUED)
    assert chosen.get(EVENTS).status_code == 401


def test_in_another_ledger_nobody_is_chosen_and_an_earlier_choice_is_nobody(visitor, served):
    client = visitor()
    assert "p-thanhtra" not in client.get("/").text + client.get("/sign-in").text
    refused = choose(client)
    assert (refused.status_code, "địa chỉ dùng một lần" in refused.text) == (403, True)
    client.cookies.set("thidua-session", served[1].sessions.begin("p-thanhtra", chosen=True))
    assert client.get(EVENTS).status_code == 401


def test_a_trial_that_ended_signs_nobody_out_who_has_an_account(visitor, served):
    client = visitor(demo=True, **ISSUED)
    _, people = served
    client.cookies.set("thidua-session", people.sessions.begin("p-thanhtra"))
    assert client.get(EVENTS).status_code == 200


def test_the_provider_leads_back_to_the_public_address_whatever_the_proxy_calls_us(visitor):
    client = visitor(public_url=PUBLIC, **ISSUED)
    request = Request({"type": "http", "app": client.app, "headers": [(b"host", b"127.0.0.1")]})
    assert callback_url(request) == f"{PUBLIC}/sign-in/callback"
