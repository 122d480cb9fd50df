"""`python -m bench.deadline`: the last day for self-scores, played with a browser's requests.

Every unit opens its form, sends it with a mistake, corrects it, records it and reads its card; then
it does so once more with other figures. One hour of the last day is pressed into some minutes.
Prints how long people waited, and every answer that refused something they could not understand;
1 if there was one, or if one in twenty answers took longer than 80 bare loops, about a second.
"""

import argparse
import re
import sys
import threading
import time
from collections import Counter, defaultdict
from http.client import HTTPConnection
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from urllib.parse import urlencode

from api.sign_in.sessions import COOKIE
from bench.bare import bare_seconds
from bench.season import YEAR, Served, leaves, person, served
from ledger.accounts import sessions

_BARE_LOOPS = 80
_IDLE = 4.0
"""After so many seconds without a request a browser opens a new connection."""
_OFFICIALS = 50
"""How many people sit at their browsers at the same time."""
_VERSION = re.compile(r'name="_version" value="(\d+)"')
_FORM = "/desk/{unit}:MEMBER/acts/scorecard.submit"


class Day:
    """What happened on the day, over all browsers."""

    def __init__(self, office: Served) -> None:
        """Take the service."""
        self.office = office
        self.waited: dict[str, list[float]] = defaultdict(list)
        self.odd: list[str] = []
        self.recorded: Counter[str] = Counter()


class Browser:
    """One official's browser: it keeps a connection and a session, and follows redirects."""

    def __init__(self, day: Day, unit: str) -> None:
        """Sign in for a unit."""
        self.day, self.unit = day, unit
        self.line = HTTPConnection(*day.office.at, timeout=60)
        id = sessions.begin(day.office.ledger, person(unit), "bench")  # noqa: A001 — the word that fits
        self.headers = {
            "Cookie": f"{COOKIE}={id}",
            "Accept": "text/html",
            "Sec-Fetch-Site": "same-origin",
        }
        self.at = ""
        self.last = time.perf_counter()

    def ask(self, what: str, path: str, fields: dict[str, str] | None = None) -> str:
        """Return the page that a request leads to; a refusal is noted."""
        if time.perf_counter() - self.last > _IDLE:
            self.line.close()  # the service has; the next request opens another
        began = time.perf_counter()
        method, body, headers = "GET", None, self.headers
        if fields is not None:
            method, body = "POST", urlencode(fields)
            headers = {**headers, "Content-Type": "application/x-www-form-urlencoded"}
        while True:
            self.line.request(method, path, body, headers)
            answer = self.line.getresponse()
            page = answer.read().decode()
            if answer.status not in {302, 303}:
                break
            method, path, body = "GET", answer.headers["Location"], None
            headers = self.headers
        self.at, self.last = path, time.perf_counter()
        self.day.waited[what].append(time.perf_counter() - began)
        if answer.status != 200:  # noqa: PLR2004 — as HTTP has it
            self.day.odd.append(f"{answer.status} {what}: {_text(page)[:300]}")
        return page


def work(browser: Browser, rng: Random, pause: float) -> None:
    """Do what a unit does on its last day."""
    unit, day = browser.unit, browser.day
    card = f"/seasons/{YEAR}/units/{unit}/scorecard"
    form = _FORM.format(unit=unit)
    for sending in range(2):
        browser.ask("open the sheet", f"{form}?season={YEAR}&unit={unit}")
        time.sleep(rng.uniform(0, pause))
        wrong = browser.ask("check a faulty sheet", form, _fields(unit, rng, wrong=True))
        if "999,00 điểm nằm ngoài khoảng" not in _text(wrong):
            day.odd.append(f"the fault is not named: {_text(wrong)[:300]}")
        time.sleep(rng.uniform(0, pause))
        checked = browser.ask("check the sheet", form, _fields(unit, rng))
        time.sleep(rng.uniform(0, pause))
        version = _VERSION.search(checked)
        confirmed = {"_do": "record", "_version": version[1] if version else ""}
        receipt = browser.ask("record", browser.at, confirmed)
        if "Đã ghi vào sổ" in receipt:
            day.recorded[unit] += 1
        else:
            day.odd.append(f"submission {sending + 1} was not recorded: {_text(receipt)[:300]}")
        browser.ask("view the scorecard", card)


def _fields(unit: str, rng: Random, *, wrong: bool = False) -> dict[str, str]:
    fields = {"o.season": YEAR, "o.unit": unit, "_do": "check"}
    for n, (criterion, most) in enumerate(leaves().items()):
        fields[f"lines.{n}.criterion"] = criterion
        fields[f"lines.{n}.points"] = f"{most - rng.randint(0, 8) / 2:.1f}".replace(".", ",")
    if wrong:
        fields["lines.3.points"] = "999"
    return fields


def _text(page: str) -> str:
    main = page.partition("<main")[2] or page
    return " ".join(re.sub(r"<[^>]+>", " ", main).split())


def main() -> int:
    """Play the day; return the exit status."""
    parser = argparse.ArgumentParser(prog="python -m bench.deadline")
    parser.add_argument("--units", type=int, default=300)
    parser.add_argument("--minutes", type=float, default=3.0)
    given = parser.parse_args()
    with TemporaryDirectory() as directory, served(Path(directory), given.units) as office:
        day, waiting = Day(office), list(office.units)
        each = 2 * 5 * given.units / _OFFICIALS  # requests of one official's browser
        pause = 2 * given.minutes * 60 / each

        def sit(n: int) -> None:
            rng = Random(n)  # noqa: S311 — the same day every time
            while waiting:
                work(Browser(day, waiting.pop()), rng, pause)

        threads = [threading.Thread(target=sit, args=(n,)) for n in range(_OFFICIALS)]
        began = time.perf_counter()
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        took = time.perf_counter() - began
        whole = sorted(t for times in day.waited.values() for t in times)
        print(f"{given.units} units, {len(whole):,} pages in {took:.0f} s")
        for what, times in {**day.waited, "all": whole}.items():
            print(f"  {what:<24}{_late(times, 0.5):5.2f} s, 95 %: {_late(times, 0.95):5.2f} s")
        for unit in office.units:
            if (many := day.recorded[unit]) != 2:  # noqa: PLR2004 — sent, and corrected
                day.odd.append(f"{unit}: recorded {many} times")
        print(*day.odd[:20], sep="\n")
        loops = _late(whole, 0.95) / bare_seconds()
        print(f"95 %: {loops:.0f} bare loops, limit {_BARE_LOOPS}")
        return 1 if day.odd or loops > _BARE_LOOPS else 0


def _late(times: list[float], part: float) -> float:
    return sorted(times)[int(len(times) * part)]


if __name__ == "__main__":
    sys.exit(main())
