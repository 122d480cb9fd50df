"""First views: pages as whoever opens them first after one changed figure gets them.

The application runs in this process, and keeps its caches as a worker of the service does.
"""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import date
from decimal import Decimal
from functools import partial
from itertools import cycle

from starlette.testclient import TestClient

from api.app import create_app
from api.opening import believed
from api.sign_in.sessions import COOKIE
from bench.counting import Steps
from bench.ground import Ground
from bench.invented.honest import SEASON, rosters
from bench.invented.playing import claim, determine
from bench.read_check import with_log
from bench.season import STANDING
from bench.signing import KEYS
from bench.stage import CLUSTERS, Invented, Stage
from ledger.accounts import sessions
from ledger.ledger import Ledger
from ledger.operations.bootstrap import open_ledger
from ledger.proofs.signing.promises import Promises
from ledger.questions.scoring.scorecard import scorecard
from ledger.settings import Settings

SEASON_PAGE = f"/seasons/{SEASON}"
UNIT_PAGE = f"{SEASON_PAGE}/units/{{}}/scorecard"
HEARING = f"{SEASON_PAGE}/disputes/YK-0/hearing"
_CLUSTER, _CRITERION, _CLAIMS = "CUM-01", "I.1", 10
_UNITS = rosters(CLUSTERS)[_CLUSTER]


def first_views(path: str, which: Invented, stage: Stage) -> Steps:
    """Open a page after the council has moved a figure.

    The units take turns, so that no card grows much longer than a real one.
    """
    with (
        stage.copy(stage.invented(which)) as on,
        application(on, date(int(SEASON), 12, 20)) as (ledger, client),
    ):
        if path == HEARING:
            _raise_claims(ledger)
        for unit in cycle(_UNITS):
            lines = scorecard(ledger, SEASON, unit).lines
            line = next(line for line in lines if line.criterion == _CRITERION)
            seen = line.council or line.agreed or Decimal(0)
            determine(ledger, unit, _CRITERION, seen - Decimal("0.01"), seen)
            yield partial(view, client, path.format(unit), signed_in(ledger))


@contextmanager
def application(on: Ground, today: date) -> Iterator[tuple[Ledger, TestClient]]:
    """Yield a ledger on a fixed day, and a client of its application.

    The client is not entered: so each request gets new threads, whose calls can be counted.
    """
    promises = Promises(on.directory / "promises")
    with closing(open_ledger(on.service, KEYS, promises=promises)) as ledger:
        with_log(ledger, on.directory).today = lambda: today
        app = create_app(ledger, believed(Settings(data=on.directory)))
        with closing(TestClient(app, "http://127.0.0.1", client=("127.0.0.1", 1))) as client:
            yield ledger, client


def signed_in(ledger: Ledger) -> dict[str, str]:
    """Return a clerk's headers, with a new session: an older one is renewed by the clock."""
    return {"Cookie": f"{COOKIE}={sessions.begin(ledger, STANDING.person)}", "Accept": "text/html"}


def view(client: TestClient, path: str, headers: dict[str, str]) -> None:
    """Open a page; fail on an error or a redirect."""
    client.get(path, headers=headers, follow_redirects=False).raise_for_status()


def _raise_claims(ledger: Ledger) -> None:
    lines = sorted(
        (line.criterion, unit, min(now + 4, line.max))
        for unit in _UNITS
        for line in scorecard(ledger, SEASON, unit).lines[1:]
        if line.max and (now := line.council or line.agreed) and now < line.max
    )
    for n, (criterion, unit, points) in enumerate(lines[:_CLAIMS]):
        claim(ledger, _CLUSTER, f"YK-{n}", unit, criterion, points)
