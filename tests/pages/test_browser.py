"""The pages in a real browser: by clicks, without scripts, narrow, on paper, judged by axe."""

import os
import re
import shutil
import socket
import threading
from collections.abc import Iterator

import pytest
import uvicorn
from starlette.datastructures import MutableHeaders

from api.sign_in.sessions import COOKIE
from tests.pages.axe import violations
from tests.pages.clicks import clicks_wait_for_the_whole_page, from_menu

pytestmark = [pytest.mark.browser, pytest.mark.slow]

CHROMIUM = (
    os.environ.get("CHROMIUM_PATH")
    or shutil.which("chromium-headless-shell")  # opens a window in a third of the time
    or shutil.which("chromium")
)
QUIET = [
    "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
    "--disable-component-update", "--disable-sync",
    # A new frame for every page takes a sixth of its time. This list replaces Playwright's.
    "--disable-features=RenderDocument,PaintHolding,AvoidUnnecessaryBeforeUnloadCheckSync",
]  # fmt: skip
STANDINGS = "/seasons/2024/clusters/C1/standings"
CARD = "/seasons/2024/units/PA/scorecard"
PAGES = [
    "/", "/sign-in", "/sessions", STANDINGS, CARD, "/events/49", "/events/26", "/clauses/B.III.1.2-5+1", "/nowhere",
    "/seasons/2024/units/PA/eligibility", "/seasons/2024/units/PA/history", f"{CARD}?as_of=50",
    "/seasons/2024/disputes/BD1/what-if", "/seasons/2024/units/PA/evidence", "/evidence",
    f"{CARD}?as_of=x",
    "/search?q=phuong", "/persons/p-012", "/bodies/PB", "/seasons/2024",
    "/seasons/2024/findings?late=1", "/seasons/2024/clusters/C1/calendar",
    "/seasons/2024/events", "/seasons/2024/events?change=ANY&since=xx",
    "/seasons/2024/duties", "/seasons/2024/awards", "/seasons/2024/awards/changed",
    "/seasons/2024/papers", "/seasons/2024/clusters/C1/papers",
    "/seasons/2024/matters", "/seasons/2024/matters?part=all&cluster=C1", "/seasons/2024/changes?cluster=C1", "/seasons/2024/reprimands",
    "/seasons/2024/disputes", "/seasons/2024/units/PA/compare?with=PB",
    "/regulations", "/regulations/ha-dong-2024", "/regulations/ha-dong-2024/compare",
    "/guide/unit",
]  # fmt: skip


def _with_lasting_assets(app):
    """Let a browser keep fonts, styles and scripts; asking again takes a third of a page's time."""

    async def serve(scope, receive, send):
        async def send_lasting(message):
            if message.get("status") == 200:
                MutableHeaders(scope=message)["Cache-Control"] = "max-age=3600"
            await send(message)

        is_asset = scope.get("path", "").startswith("/static/")
        await app(scope, receive, send_lasting if is_asset else send)

    return serve


@pytest.fixture(scope="module")
def address(app) -> Iterator[str]:
    """The address of the pages, served as they are in earnest."""
    yield from serving(app)


_SERVED = {}
"""The applications that are being served, by address."""


def begin_session(context, address, person):
    """Give a browser a session at a served application, as a password would."""
    session = _SERVED[address].state.identity.sessions.begin(person)
    context.add_cookies([{"name": COOKIE, "value": session, "url": address, "httpOnly": True}])


def serving(app) -> Iterator[str]:
    listening = socket.create_server(("127.0.0.1", 0))
    listening.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    server = uvicorn.Server(uvicorn.Config(_with_lasting_assets(app), log_level="error"))
    running = threading.Thread(target=server.run, kwargs={"sockets": [listening]})
    running.start()
    address = f"http://127.0.0.1:{listening.getsockname()[1]}"
    _SERVED[address] = app
    yield address
    del _SERVED[address]
    server.should_exit = True
    running.join()
    listening.close()


@pytest.fixture(scope="module")
def browser():
    if CHROMIUM is None:
        pytest.skip("no Chromium: set CHROMIUM_PATH, or install Debian's package chromium")
    from playwright.sync_api import sync_playwright  # noqa: PLC0415 — only where there is a browser

    with sync_playwright() as playwright:
        root = ["--no-sandbox"] if os.geteuid() == 0 else []
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=[*QUIET, *root])
        yield browser
        browser.close()


@pytest.fixture
def open_page(browser, address):
    """Open a page of a fresh visitor, signed in; what the browser complains of fails the test."""
    contexts, complaints = [], []

    def opened(*, width=1100, scripts=False, signed_in=True, person="p-003"):
        context = browser.new_context(
            base_url=address,
            viewport={"width": width, "height": 900},
            locale="vi-VN",
            timezone_id="Asia/Ho_Chi_Minh",
            java_script_enabled=scripts,
        )
        contexts.append(context)
        page = context.new_page()
        clicks_wait_for_the_whole_page(page)
        page.on("console", lambda m: complaints.append(m.text))
        page.on("pageerror", lambda e: complaints.append(str(e)))
        page.on(
            "response",
            lambda r: complaints.append(r.url) if r.status >= 400 and "/static/" in r.url else None,
        )
        if signed_in:
            begin_session(context, address, person)
        page.goto("/")
        return page

    yield opened
    for context in contexts:
        context.close()
    # A page that answers 404 on purpose is logged too; a missing asset is caught by its address.
    assert [c for c in complaints if "Failed to load resource" not in c] == []


def test_from_the_door_to_an_event_by_clicks_and_without_scripts(open_page):
    page = open_page()
    page.click("a[title='Cụm thi đua số 1']")
    assert page.url.endswith(STANDINGS)
    page.click("table.standings >> text=Phường An Bình")
    assert page.url.endswith(CARD)
    page.click(".posting .amount >> text=−10,75")
    assert page.url.endswith("/events/49")
    assert "84,25" in page.inner_text("main")
    page.click("text=Việc tiếp theo")
    assert page.url.endswith("/events/50")
    page.click("text=Phiếu chấm điểm của đơn vị")
    page.click(".cut > summary")
    page.fill("#as_of", "50")
    page.click("text=Xem theo mốc")
    assert "as_of=50" in page.url
    from_menu(page, "Đăng xuất")
    assert "Anh/chị chưa đăng nhập" in page.inner_text("main")
    page.goto(CARD)
    assert "Anh/chị chưa đăng nhập" in page.inner_text("main")


def test_the_day_s_link_asks_for_a_cut_and_leads_back_to_today(open_page):
    page = open_page()
    page.goto(STANDINGS)
    page.click(".cut > summary")
    page.fill("#as_of", "50")
    page.click("text=Xem theo mốc")
    assert f"{STANDINGS}?as_of=50" in page.url
    page.click("text=Về hôm nay")
    assert page.url.endswith(STANDINGS)


@pytest.mark.resting
def test_an_inspector_asks_narrows_sorts_and_takes_a_list_home_without_scripts(open_page):
    page = open_page()
    page.goto("/seasons/2024/findings")
    page.click("summary:has-text('Câu hỏi hay gặp')")
    page.click("summary:has-text('Câu hỏi khác')")
    page.click("text=làm giảm điểm")
    assert "84,25" in page.inner_text("main")
    page.click("summary:has-text('Lọc danh sách')")
    page.select_option("#unit", "PA")
    page.fill("#since", "12/2024")
    page.press("#since", "Enter")
    assert "trong tháng 12/2024" in page.inner_text(".head")
    page.click(".sorting >> text=mức đổi điểm")
    assert "giảm dần" in page.inner_text(".sorting [aria-current]")
    with page.expect_download() as saved:
        page.click("text=Tải Excel")
    assert saved.value.suggested_filename == "cac-viec-da-ghi-2024.xlsx"
    page.click("a.position >> nth=0")
    assert "/events/" in page.url


@pytest.mark.parametrize("path", PAGES)
@pytest.mark.rotates
def test_a_page_fits_a_telephone_and_double_size(open_page, path):
    page = open_page(width=320, scripts=True)
    for width in (320, 550):  # 1100 pixels at 200 % are 550
        page.set_viewport_size({"width": width, "height": 900})
        page.goto(path)
        assert page.evaluate("document.documentElement.scrollWidth") <= width


@pytest.mark.parametrize("path", PAGES)
@pytest.mark.rotates(parts=18)
def test_axe_finds_nothing_serious(open_page, path):
    for width in (1100, 320):
        page = open_page(width=width, scripts=True)
        page.goto(path)
        grave = [one for one in violations(page) if one[1] != "minor"]
        assert grave == []


@pytest.mark.resting
def test_the_keyboard_reaches_the_content_and_every_day_and_shows_where_it_is(open_page):
    page = open_page(scripts=True)
    page.goto(f"{CARD}?valid_on=2024-12-31")
    page.keyboard.press("Tab")
    assert page.evaluate("document.activeElement.className") == "skip"
    page.keyboard.press("Enter")
    assert page.evaluate("location.hash") == "#main"
    seen: list[str] = []
    for _ in range(page.locator("main :is(a[href], summary):not([tabindex='-1']):visible").count()):
        page.keyboard.press("Tab")
        here = page.evaluate(
            "() => { const e = document.activeElement;"
            " return {day: e.matches('.day'), text: e.textContent.trim(),"
            " shown: getComputedStyle(e).outlineStyle !== 'none'} }"
        )
        assert here["shown"], here
        if here["day"]:
            seen.append(here["text"])
    assert seen == [text.strip() for text in page.locator(".day").all_text_contents()]
    assert seen[0].endswith("Tự chấm")


def test_the_bar_has_two_rows_on_a_telephone_and_search_opens_in_it(open_page):
    page = open_page(person="p-011", width=360)
    assert page.locator(".top").bounding_box()["height"] < 100
    page.click(".places >> text=Khen thưởng")
    page.wait_for_url("**/seasons/2024/awards")
    page.click("#find")
    assert page.locator("#find").bounding_box()["width"] > 250
    page.keyboard.type("bac son")
    page.keyboard.press("Enter")
    page.wait_for_url("**/search?q=bac+son")


@pytest.mark.resting
def test_an_inspector_finds_a_unit_and_its_document_with_the_keyboard_alone(open_page):
    page = open_page()
    page.wait_for_load_state()
    for _ in range(9):
        page.keyboard.press("Tab")
        if page.evaluate("document.activeElement?.id") == "find":
            break
    page.keyboard.type("bac son")
    page.keyboard.press("Enter")
    page.wait_for_url("**/search?q=bac+son")
    page.focus("main a:has-text('Phường Bắc Sơn')")
    page.keyboard.press("Enter")
    page.wait_for_url("**/units/PB/scorecard")
    page.focus("#find")
    page.keyboard.type("140/ubnd")
    page.keyboard.press("Enter")
    page.wait_for_url("**/search?q=140*")
    page.focus("main a:has-text('Văn bản số 140')")
    page.keyboard.press("Enter")
    page.wait_for_url("**/documents/*")
    assert "Các việc nêu văn bản này" in page.inner_text("main")


def test_the_days_stand_under_their_totals_at_any_width(open_page):
    page = open_page(scripts=True)
    page.goto(CARD)
    for width in (1100, 320):
        page.set_viewport_size({"width": width, "height": 900})
        dot = page.locator(".course .dot").last.bounding_box()
        day = page.locator(".days [aria-current]").bounding_box()
        total = page.locator(".course .sum").last.bounding_box()
        assert abs(dot["x"] + dot["width"] / 2 - day["x"] - day["width"] / 2) < 1
        assert total["x"] + total["width"] <= width


def test_the_fonts_come_from_here_and_hold_every_letter(open_page):
    page = open_page(scripts=True)
    page.goto(CARD)
    loaded = page.evaluate(
        "document.fonts.ready.then(() => [...document.fonts].map(f => f.status))"
    )
    assert loaded == ["loaded"] * 4


@pytest.mark.parametrize("path", [STANDINGS, CARD, "/events/49"])
@pytest.mark.rotates
def test_a_page_prints_on_a4(open_page, path):
    page = open_page(scripts=True)
    page.goto(path)
    assert page.pdf(prefer_css_page_size=True, tagged=True).startswith(b"%PDF-")
    page.emulate_media(media="print")
    page.set_viewport_size({"width": 680, "height": 960})  # 180 mm of paper
    assert page.evaluate("document.documentElement.scrollWidth") <= 680
    assert not page.is_visible("form.ask")
    assert not page.is_visible(".top form")


@pytest.mark.parametrize("path", [STANDINGS, "/seasons/2024/duties?row=1"])
def test_what_are_cards_on_a_telephone_is_a_table_on_paper(open_page, path):
    page = open_page(width=680, scripts=True)  # as wide as the text on A4
    page.goto(path)
    drawn = "getComputedStyle(document.querySelector('table.cards')).display"
    assert page.evaluate(drawn) == "block"
    page.emulate_media(media="print")
    assert page.evaluate(drawn) == "table"


def test_a_scorecard_is_short_to_read_and_prints_whole_on_three_pages(open_page):
    page = open_page(scripts=True)
    page.goto(CARD)
    assert not page.is_visible("table.lines")
    stops = "a[href], button, input:not([type=hidden]), summary, [tabindex='0']"
    assert page.locator(stops).filter(visible=True).count() < 100
    page.emulate_media(media="print")
    assert page.is_visible("table.lines")
    assert page.is_visible(".course .plot")
    printed = page.pdf(prefer_css_page_size=True)
    assert len(re.findall(rb"/Type\s*/Page\b", printed)) <= 3
