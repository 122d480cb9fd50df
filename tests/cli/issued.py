"""A ledger with four wards and their self-scores, into which papers are recorded."""

import re
from pathlib import Path
from types import SimpleNamespace

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from tests.desk.conftest import Browser, application
from tests.pages.clerk import Clerk

SEASON = Path(__file__).parents[1] / "format_7/season"
"""Never changes, unlike the example."""
AS = "--as", "lan:PNV:STANDING_BODY"
BODIES = "DISTRICT=UBND quận Mẫu", "OFFICE=Văn phòng quận Mẫu", "PARTY_COMMITTEE=Quận ủy Mẫu"


class District:
    """Records files by command or by page, and keeps the events of the last one."""

    def __init__(self, thidua, stand, folder):
        self._thidua, self.stand, self._folder = thidua, stand, folder

    def found(self):
        """Record the bodies, the wards and their self-scores in an empty ledger."""
        bodies = (word for body in BODIES for word in ("--body", body))
        self.run("init", "lan:PNV", "--from", "2024-01-01", "--clerk", *bodies)
        self.run("season", "load", SEASON, *AS)

    def run(self, *words, status=0, **more):
        ended, *said = self._thidua(SimpleNamespace(stand=self.stand), *words, **more)
        assert ended == status, said
        return "".join(said)

    def record(self, file, *answers, status=0):
        self._before = self._last()
        choices = (word for answer in answers for word in ("--choose", answer))
        return self.run("record", file, *AS, *choices, status=status)

    def asks(self, file, *answers):
        """Return the questions of a refusal, by their keys."""
        said = self.record(file, *answers, status=1)
        assert not self.events
        return {key: asks for asks, key in re.findall(r"Cần hỏi: (.*?) \[--choose (\S+?)=", said)}

    def preview(self, file):
        self._before = self._last()
        return dropped(signed_in(self.stand), file.name, file.read_bytes())

    def file(self, text):
        (file := self._folder / "van-ban.csv").write_text(text, "utf-8")
        return file

    @property
    def events(self):
        return [*map(self.stand.ledger.journal.at, range(self._before + 1, self._last() + 1))]

    @property
    def granted(self):
        decided = (e for e in self.events if e.topic == "award.decided.v1")
        return {(e.stream.rpartition("/")[2], e.facts.level) for e in decided}

    def _last(self):
        return self.stand.ledger.cut(None)[0].position


def signed_in(stand):
    app = application(stand.ledger)
    browser = Browser(stand.ledger, app, TestClient(app))
    browser.client.cookies.set("thidua-session", sessions.begin(stand.ledger, "lan"))
    return browser


def dropped(browser, name, content):
    """Return the clerk on the preview of a file that was just dropped."""
    clerk = Clerk(browser.client)
    clerk.page = browser.send("/desk/PNV:STANDING_BODY/inbox", files=[("files", (name, content))])
    clerk.click(next(a.text for a in clerk.page.main.all("a") if name in a.text))
    return clerk


def paper(name, old="", new=""):
    """Return the text of one of the season's papers, with some words replaced."""
    text = (SEASON / f"papers/{name}.csv").read_text("utf-8")
    assert old in text
    return text.replace(old, new)


def finish(clerk, typed=None):
    """Take a previewed file into its form, and record that; return the receipt."""
    clerk.press("Đưa vào phiếu", typed)
    return clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1"))


@pytest.fixture
def district(thidua, stand, tmp_path):
    """`stand` is a copy of the founded ledger whenever a test asks for this."""
    return District(thidua, stand, tmp_path)
