"""Signing in and out at an office's own OpenID provider, which is a real one."""

import re
import socket
import threading
from urllib.parse import parse_qs, urlsplit

import httpx2
import pytest
import uvicorn
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.identity import identity
from tests.api.test_accounts import link
from tests.api.test_identity import settings
from tests.pages.clicks import from_menu
from tests.pages.test_browser import browser as chromium  # noqa: F401 — a fixture
from tests.sign_in.openid import provider

DEEP = "/events/3?valid_on=2024-12-20"
SECRET = "ten+thousand reasons/to%20keep:it="
"""With what form-encoding changes (RFC 6749, 2.3.1)."""


class Service:
    """The pages, served over HTTP, and the provider at which they sign people in."""

    def __init__(self, ledger, tmp_path, client):
        self.listening = socket.create_server(("127.0.0.1", 0))
        self.address = f"http://127.0.0.1:{self.listening.getsockname()[1]}"
        back = [f"{self.address}/sign-in/callback"]
        self.provider = provider(
            {
                "client_id": "so-cai",
                "redirect_uris": back,
                "post_logout_redirect_uris": back,
                **client,
            }
        )
        issuer = self.provider.__enter__()
        given = {
            "issuer": issuer,
            "client_id": "so-cai",
            "client_secret": client.get("client_secret"),
        }
        self.app = create_app(ledger, identity(settings(tmp_path, **given)))
        self.server = uvicorn.Server(uvicorn.Config(self.app, log_level="error"))
        self.running = threading.Thread(
            target=self.server.run, kwargs={"sockets": [self.listening]}
        )
        self.running.start()

    def stop(self):
        self.server.should_exit = True
        self.running.join()
        self.listening.close()
        self.provider.__exit__(None, None, None)


PUBLIC = {"token_endpoint_auth_method": "none"}
CONFIDENTIAL = {"client_secret": SECRET}


@pytest.fixture
def service(office, tmp_path, request):
    made = Service(office.ledger, tmp_path, getattr(request, "param", PUBLIC))
    (issuer,) = made.app.state.identity.issuers
    office.done(link(office, "p-thanhtra", "p-thanhtra", issuer=issuer.name))
    yield made
    made.stop()


@pytest.fixture
def browser(service):
    headers = {"Accept": "text/html"}
    with httpx2.Client(base_url=service.address, headers=headers, follow_redirects=True) as client:
        yield client


def at_provider(browser, to=DEEP):
    """Open a closed page, and follow the link to the provider's form."""
    turned_away = browser.get(to)
    assert turned_away.status_code == 401
    (way,) = re.findall(r'href="(/sign-in/provider[^"]*)"', turned_away.text)
    form = browser.get(way.replace("&amp;", "&"))
    assert "/interaction/" in form.url.path
    return form


def sign_in(browser, account, to=DEEP):
    return browser.post(at_provider(browser, to).url, data={"account": account})


@pytest.mark.slow
@pytest.mark.parametrize(
    "service", [PUBLIC, CONFIDENTIAL], ids=["public client", "client with a secret"], indirect=True
)
def test_whoever_signs_in_at_the_provider_comes_to_the_page_that_they_opened(service, browser):
    page = sign_in(browser, "p-thanhtra")
    assert (page.status_code, str(page.url)) == (200, f"{service.address}{DEEP}")
    assert browser.get("/v1/events").status_code == 200


def test_an_account_without_a_person_is_told_by_its_name_for_the_administrator(browser):
    page = sign_in(browser, "ai-do-khac")
    assert page.status_code == 403
    assert "<code>ai-do-khac</code>" in page.text
    assert browser.get("/v1/events").status_code == 401


def test_whoever_gives_up_at_the_provider_is_asked_again(browser):
    page = sign_in(browser, "")
    assert (page.status_code, "Chưa đăng nhập xong" in page.text) == (403, True)
    assert "/sign-in/provider?to=/events/3" in page.text


def test_an_answer_to_another_browser_signs_nobody_in(service, browser):
    form = at_provider(browser)
    browser.follow_redirects = False
    answer = browser.post(form.url, data={"account": "p-thanhtra"})
    while "code" not in parse_qs(urlsplit(answer.headers["location"]).query):
        answer = browser.get(answer.headers["location"])
    with httpx2.Client() as other:
        refused = other.get(answer.headers["location"])
    assert refused.status_code == 400
    assert "set-cookie" not in refused.headers
    assert browser.get(answer.headers["location"]).headers["location"] == DEEP


def test_over_tls_a_sign_in_cannot_be_begun_by_a_neighbouring_host(service):
    public = service.app.state.identity.public_url = "https://thidua.example.vn"
    browser = TestClient(service.app, public, headers={"Sec-Fetch-Site": "cross-site"})
    begun = browser.get("/sign-in/provider", follow_redirects=False)
    (state,) = parse_qs(urlsplit(begun.headers["location"]).query)["state"]
    cookie = begun.headers["set-cookie"].partition(";")[0]
    assert {"Path=/", "Secure"} <= {*begun.headers["set-cookie"].split("; ")}
    back = f"/sign-in/callback?error=access_denied&state={state}"
    tossed = browser.get(back, headers={"Cookie": cookie.removeprefix("__Host-")})
    assert "bắt đầu ở một trình duyệt khác" in tossed.text
    assert "Chưa đăng nhập xong" in browser.get(back).text
    assert not browser.cookies


def test_nobody_is_led_to_another_site_after_signing_in(browser):
    form = browser.get("/sign-in/provider", params={"to": "//ke-gian.example/x"})
    page = browser.post(form.url, data={"account": "p-thanhtra"})
    assert (page.status_code, page.url.path) == (200, "/")


def test_signing_in_again_gives_the_session_another_id_and_ends_the_one_before(service, browser):
    sign_in(browser, "p-thanhtra")
    before = browser.cookies["thidua-session"]
    browser.get("/sign-in/provider", params={"to": DEEP})
    assert browser.cookies["thidua-session"] != before
    with httpx2.Client(cookies={"thidua-session": before}) as thief:
        assert thief.get(f"{service.address}/v1/events").status_code == 401


@pytest.mark.browser
@pytest.mark.slow
def test_whoever_signs_out_is_out_at_the_provider_as_well(service, chromium):  # noqa: F811
    page = chromium.new_page(base_url=service.address, java_script_enabled=False)
    page.goto(DEEP)
    page.click("text=Đăng nhập bằng tài khoản cơ quan")
    page.fill("input[name=account]", "p-thanhtra")
    page.click("text=Sign in")
    assert page.url == f"{service.address}{DEEP}"
    from_menu(page, "Đăng xuất")
    page.click("text=Sign out")
    assert "Anh/chị đã đăng xuất" in page.inner_text("main")
    page.goto(DEEP)
    page.click("text=Đăng nhập bằng tài khoản cơ quan")
    assert page.is_visible("input[name=account]")
