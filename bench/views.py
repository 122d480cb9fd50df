"""First views: pages as whoever opens them first after a new event gets them.

Before each view the council moves one figure of one unit, so no cached answer that depends on a
scorecard is left. Events and folds stay in the process's memory, as they do in a service.
"""

from collections.abc import Callable, Iterator
from datetime import date
from decimal import Decimal
from time import perf_counter

from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.identity import Identity
from api.sign_in.sessions import BrowserSessions
from bench.figures import Figure, Turns
from bench.invented.playing import SEASON, determine
from bench.season import STANDING
from ledger.ledger import Ledger
from ledger.office.desk import sessions
from ledger.questions.scoring.scorecard import scorecard

_UNIT, _CRITERION = "P0103", "I.1"
PAGES = {
    "first-view-of-season": ("năm thi đua", f"/seasons/{SEASON}"),
    "first-view-of-unit": ("đơn vị", f"/seasons/{SEASON}/units/{_UNIT}/scorecard"),
    "first-view-of-findings": ("phát hiện", f"/seasons/{SEASON}/findings"),
    "first-view-of-signals": ("dấu hiệu", f"/seasons/{SEASON}/signals"),
    "first-view-of-start": ("đầu của Thường trực", "/"),
}


def figures(small: Ledger, large: Ledger, units: tuple[int, int], rounds: int) -> Iterator[Figure]:
    """Measure each page in a season with ten times the units, against that of the smaller one."""
    views = [viewer(ledger) for ledger in (large, small)]
    for name, (says, path) in PAGES.items():
        turns = Turns([], [])
        for view in views:
            view(path)  # compiles the templates
        for _ in range(rounds):
            turns.candidate.append([views[0](path)])
            turns.reference.append([views[1](path)])
        yield Figure(
            name=name,
            says=f"lần xem đầu trang {says}, {units[1]} so với {units[0]} đơn vị",
            rounds=turns.ratios,
            bound=12.0,
            beside=turns.milliseconds(),
        )


def viewer(ledger: Ledger) -> Callable[[str], float]:
    """Return what records an event, opens a page, and tells how many seconds the page took."""
    ledger.today = lambda: date(int(SEASON), 12, 20)
    client = TestClient(
        create_app(ledger, Identity([], BrowserSessions(), None)),
        headers={"Accept": "text/html"},
        cookies={"thidua-session": sessions.begin(ledger, STANDING.person)},
    )

    def view(path: str) -> float:
        line = next(x for x in scorecard(ledger, SEASON, _UNIT).lines if x.criterion == _CRITERION)
        seen = line.council or line.agreed or Decimal(0)
        determine(ledger, _UNIT, _CRITERION, seen - Decimal("0.01"), seen)
        began = perf_counter()
        client.get(path).raise_for_status()
        return perf_counter() - began

    return view
