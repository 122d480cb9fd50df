"""A worker that opens the pages named on standard input, and tells their seconds and its memory.

Its first line names the ledger, the session and the day. Another checkout runs this same text, so
it imports nothing of `bench`.
"""

import gc
import json
import os
import sys
from contextlib import closing
from datetime import date
from pathlib import Path
from time import perf_counter

from starlette.testclient import TestClient

from api.app import create_app
from api.main import COLLECTING
from api.sign_in.identity import Identity
from api.sign_in.sessions import COOKIE, BrowserSessions
from ledger.operations.bootstrap import open_ledger


def _work(service: str, session: str, today: str) -> None:
    with closing(open_ledger(service, None)) as ledger:
        ledger.today = lambda: date.fromisoformat(today)
        app = create_app(ledger, Identity([], BrowserSessions(), None))
        gc.collect()  # as the service does
        gc.freeze()
        gc.set_threshold(*COLLECTING)
        with TestClient(app, headers={"Accept": "text/html"}, cookies={COOKIE: session}) as client:
            for path in sys.stdin:
                began = perf_counter()
                client.get(path.strip(), follow_redirects=False).raise_for_status()
                took = perf_counter() - began
                resident = int(Path("/proc/self/statm").read_text().split()[1])
                print(took, resident * os.sysconf("SC_PAGE_SIZE") / 2**20, flush=True)


if __name__ == "__main__":
    _work(*json.loads(input()))
