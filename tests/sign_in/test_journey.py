"""A journey in a real browser: invited, signed in, another password, codes of a telephone."""

import os
import socket
import threading
import time
from collections.abc import Iterator

import pytest
import uvicorn

from ledger.accounts import local_accounts, one_time_codes
from tests.pages.axe import violations
from tests.pages.clicks import clicks_wait_for_the_whole_page, from_menu
from tests.pages.test_browser import CHROMIUM, QUIET
from tests.sign_in.conftest import ADMIN
from tests.sign_in.test_local_accounts import OTHER, PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.fixture
def address(pages) -> Iterator[str]:
    listening = socket.create_server(("127.0.0.1", 0))
    server = uvicorn.Server(uvicorn.Config(pages, log_level="error"))
    running = threading.Thread(target=server.run, kwargs={"sockets": [listening]})
    running.start()
    yield f"http://127.0.0.1:{listening.getsockname()[1]}"
    server.should_exit = True
    running.join()
    listening.close()


@pytest.fixture(params=[False, True], ids=["without scripts", "with scripts"])
def page(address, request):
    """A page of a browser on a telephone."""
    if CHROMIUM is None:
        pytest.skip("no Chromium: set CHROMIUM_PATH, or install Debian's package chromium")
    from playwright.sync_api import sync_playwright  # noqa: PLC0415 — only where there is a browser

    with sync_playwright() as playwright:
        root = ["--no-sandbox"] if os.geteuid() == 0 else []
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=[*QUIET, *root])
        context = browser.new_context(
            base_url=address,
            viewport={"width": 320, "height": 800},
            java_script_enabled=request.param,
        )
        page = context.new_page()
        clicks_wait_for_the_whole_page(page)
        page.judged = request.param  # axe is a script itself
        yield page
        browser.close()


def judge(page):
    """Expect that the page fits and that axe finds nothing."""
    if not page.judged:
        return
    width = page.evaluate("document.documentElement.scrollWidth")
    assert width <= 320, page.url
    assert violations(page) == [], page.url


def sign_in(page, password, code=""):
    page.goto("/sign-in/password")
    page.fill("#name", "van.an")
    page.fill("#password", password)
    page.fill("#code", code)
    page.click("main button")


def test_invited_signed_in_with_another_password_and_with_codes(ledger, page):
    page.goto(local_accounts.invite(ledger, "p-donvi", by=ADMIN).path)
    page.fill("#name", "Van.An")
    page.fill("#password", "ngắn")
    page.click("main button")
    judge(page)
    page.fill("#password", PASSWORD)
    page.fill("#again", PASSWORD)
    page.click("main button")
    from_menu(page, "Mật khẩu của anh/chị")
    judge(page)

    page.fill("#password-now", PASSWORD)
    page.fill("#password", OTHER)
    page.fill("#again", OTHER)
    page.click("button:has-text('Đổi mật khẩu')")
    assert "Đã đổi mật khẩu" in page.inner_text("main")
    key = one_time_codes.read_key(page.inner_text("#key"))
    step = int(time.time()) // one_time_codes.STEP_SECONDS
    page.fill("#codes-now", OTHER)
    page.fill("#code", one_time_codes.code_at(key, step))
    page.click("button:has-text('Bật mã xác thực')")
    assert "Đã bật mã xác thực" in page.inner_text("main")
    judge(page)

    from_menu(page, "Đăng xuất")
    sign_in(page, PASSWORD)
    judge(page)
    sign_in(page, OTHER)
    assert "không đúng" in page.inner_text("main")
    sign_in(page, OTHER, one_time_codes.code_at(key, step + 1))
    page.goto("/account")
    assert "Đang bật" in page.inner_text("main")
