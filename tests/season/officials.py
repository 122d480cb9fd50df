"""Officials at the pages: each works in a browser of their own, by clicks and typed fields."""

from collections import Counter
from contextlib import contextmanager
from datetime import date

from tests.pages.clicks import board_of, clicks_wait_for_the_whole_page
from tests.pages.test_browser import begin_session

CHECK = "Kiểm tra trước khi ghi vào sổ"
ROLES = {
    "PNV": "Thường trực Hội đồng", "HD": "Hội đồng TĐKT", "VP": "Văn phòng HĐND", "TTR": "Thanh tra",
    "BTC": "Ban Tổ chức", "UBQ": "UBND quận", "UBTP": "UBND Thành phố", "HEAD": "Cụm trưởng",
}  # fmt: skip
"""What the desk calls the roles of bodies, and the role that a unit has as the head."""


class Offices:
    """The browsers of a season's officials: one for each person, with a tab for each role."""

    def __init__(self, browser, address, ledger, clusters):
        self.clusters, self._ledger, self._address = clusters, ledger, address
        self._opened = lambda: browser.new_context(
            base_url=address,
            viewport={"width": 1100, "height": 900},
            locale="vi-VN",
            timezone_id="Asia/Ho_Chi_Minh",
        )
        self._browsers, self._officials, self.complaints = {}, {}, []

    def __call__(self, body, role=""):
        """Return the official who acts for a body, or as the head of the unit's cluster."""
        if (body, role) not in self._officials:
            called = ROLES.get(role or body, "Đơn vị thành viên")
            self._officials[body, role] = Official(self, body, called)
        return self._officials[body, role]

    def day(self, *day):
        """Let a day come."""
        self._ledger.today = lambda: date(*day)

    def today(self):
        return self._ledger.today()

    def tab(self, body):
        """Return a new tab in a person's browser, signed in."""
        known = body in self._browsers
        page = self._browsers.setdefault(
            body, self._browsers.get(body) or self._opened()
        ).new_page()
        clicks_wait_for_the_whole_page(page)
        page.on("pageerror", lambda error: self.complaints.append(str(error)))
        if not known:
            self.sign_in(body)
        page.goto("/")
        return page

    def sign_in(self, body):
        """Give a person's browser a new session."""
        begin_session(self._browsers[body], self._address, f"p-{body}")

    def close(self, body):
        """Close a person's browser, with every tab in it."""
        self._browsers.pop(body).close()
        for official in self._officials.values():
            if official.body == body:
                official.come_back()

    def end(self):
        for browser in self._browsers.values():
            browser.close()

    @property
    def busiest(self):
        """Return the month in which somebody had most to click and to type: how much, who, when."""
        return max(
            (effort["clicks"] + effort["fields"], f"{who.called} {who.body}", month)
            for who in self._officials.values()
            for month, effort in who.effort.items()
        )


class Official:
    """One person in one role; says who could not do what when something fails."""

    def __init__(self, offices, body, called):
        self.body, self.called, self._offices = body, called, offices
        self.effort = {}
        self.come_back()

    def come_back(self):
        """Work on in a new tab."""
        self.page = self._offices.tab(self.body)
        self.page.on("framenavigated", lambda _: self._count("pages"))

    def _count(self, what):
        self.effort.setdefault(f"{self._offices.today():%Y-%m}", Counter())[what] += 1

    @contextmanager
    def doing(self, what):
        """Tell who could not do what, and what the page said."""
        try:
            yield
        except Exception as why:
            shown = self.page.inner_text("main")[:3000]
            who = f"{self.called} ({self.body}) could not do «{what}» on {self._offices.today()}"
            raise AssertionError(f"{who}:\n{why}\n\n{self.page.url}\n{shown}") from why

    def click(self, selector):
        self._count("clicks")
        self.page.click(selector)

    def fill(self, fields):
        """Fill in fields by their names; several values tick several boxes."""
        for name, value in fields.items():
            self.set(name, value)

    def fill_row(self, about, **fields):
        """Fill in the row that is about something, by the words above it."""
        row = self.page.locator("main .known-row", has_text=about).first.get_attribute("id")
        self.fill({f"{row}.{part}": value for part, value in fields.items()})

    def set(self, name, value):
        field = self.page.locator(f"main [name='{name}']:not([type=hidden])")
        kind = field.first.get_attribute("type")
        if kind in {"radio", "checkbox"}:
            for one in value if isinstance(value, list) else [value]:
                box = self.page.locator(f"main [name='{name}'][value='{one}']")
                self._unfold(box)
                self._count("clicks")
                box.check()
            return
        self._unfold(field.first)
        if field.first.evaluate("e => e.tagName") == "SELECT":
            self._count("clicks")
            option = field.locator(f"option[value='{value}'], option:has-text('{value}')")
            field.select_option(option.first.get_attribute("value"))
        else:
            self._count("fields")
            field.fill(value)

    def fill_in(self, place, value):
        """Fill in the field that stands at a place of a sheet."""
        self._count("fields")
        self.page.locator(place).locator("input:not([type=hidden])").fill(value)

    def _unfold(self, field):
        """Open the folds that a field stands in, as a person would who looks for it."""
        for fold in field.locator("xpath=ancestor::details[not(@open)]").all():
            self._count("clicks")
            fold.locator("summary").first.click()

    def to_board(self):
        for selector in board_of(self.page, self.called):
            self.click(selector)

    def to_room(self, name):
        """Open one of the role's pages: boards and receipts show them, elsewhere the menu does."""
        if not self.page.locator("main .rooms").count():
            self.click(".who > summary")
        self.click(f".rooms a:text-is('{name}'):visible")

    def begin(self, act, **place):
        """Open the form of an act from the list of the role's acts."""
        self.to_board()
        self.to_room("Việc khác")
        self._unfold(self.page.locator(f"main a:text-is('{act}')").first)
        self.click(f"main a:text-is('{act}')")
        self.choose(place)

    def turn_to(self, duty):
        """Open the form that meets a duty from the role's board."""
        self.to_board()
        link = f".tasks a:text-matches('^{duty}')"
        self._unfold(self.page.locator(link).first)
        self.click(link)

    def meet(self, duty, fields):
        """Record what a duty on the board asks for."""
        with self.doing(duty):
            self.turn_to(duty)
            self.fill(fields)
            self.record()

    def choose(self, place):
        """Say what the act concerns, as far as it is asked."""
        while self.page.locator("main button:text-is('Tiếp tục')").count():
            for name in [n for n in place if self.page.locator(f"main [name='{n}']").count()]:
                self.set(name, place.pop(name))
            self.click("main button:text-is('Tiếp tục')")

    def record(self):
        """Read the check and record what it shows."""
        if not self.page.inner_text("h1").startswith(
            CHECK
        ):  # some buttons lead to the check at once
            self.click(".bar button[value=check]")
        self.confirm()

    def confirm(self):
        sure = self.page.locator("[name=_sure]")
        if sure.count():
            self.set("_sure", "1")
        self.click("button:text-is('Ghi vào sổ')")
        assert self.page.inner_text("h1").startswith("Đã ghi vào sổ")

    def put(self, act, /, fields, **place):
        """Record an act from its form."""
        with self.doing(act):
            self.begin(act, **place)
            self.fill(fields)
            self.record()
