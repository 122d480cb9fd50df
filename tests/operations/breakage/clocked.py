"""A ledger on one machine whose clock a test sets: service, PostgreSQL, witness and commands."""

import os
import secrets
import subprocess
import sys
import time
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path

import httpx2

from api.sign_in.demo_issuer import demo_issuer
from tests.failover.cluster import ENVIRONMENT, until
from tests.operations.running import running
from tests.preloaded import PYTHON, THIDUA
from tests.server import CLONE

LIBRARY = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
IDLE = timedelta(days=2)
"""The true time is so long after the ledger was founded, so that a slow clock passes unseen."""
_BESIDE = CLONE / "scripts" / "other_day"
_FOUND = """
import contextlib, sys
import ledger.public as public
from examples.district import district
from examples.story import STORY
public.TemporaryDirectory = lambda prefix: contextlib.nullcontext(sys.argv[1])
with district() as settings:
    with public.open_ledger(settings, write=True) as ledger:
        public.put(ledger, STORY[0].act, STORY[0].path, STORY[0].body, by=STORY[0].by)
    assert public.sign_log(settings)
"""


def _anew():
    """Makes a process start anew: a preloaded one would remember an earlier clock."""


class Clocked:
    """The district of the examples, with one self-score. `built` takes a library for others."""

    def __init__(self, home, built):
        self.home, self.data, self._file = home, home / "data", home / "clock"
        home.chmod(0o755)
        subprocess.run([PYTHON, "-c", _FOUND, self.data], cwd=CLONE, check=True)
        waiting = built / "waiting.so"
        subprocess.run(
            ["gcc", "-shared", "-fPIC", "-o", waiting, _BESIDE / "waiting.c"], check=True
        )
        built.chmod(0o755)
        self._environment = ENVIRONMENT | {
            "LD_PRELOAD": f"{waiting} {LIBRARY}",
            "FAKETIME_TIMESTAMP_FILE": str(self._file),
            "FAKETIME_NO_CACHE": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",
            "NO_FAKE_STAT": "1",
            "PYTHONPATH": f"{_BESIDE}{os.pathsep}{CLONE}",
            "THIDUA_DATA": str(self.data),
            "THIDUA_WORKERS": "1",
        }
        self.set()

    def set(self, wrong=timedelta()):
        """Set the machine's clock so far ahead of the true time."""
        self._ahead = (IDLE + wrong).total_seconds()
        (draft := self.home / "next").write_text(f"{self._ahead:+.0f}")
        draft.chmod(0o644)
        draft.replace(self._file)

    def now(self):
        return datetime.fromtimestamp(time.time() + self._ahead, UTC)

    @contextmanager
    def served(self):
        with (
            running(
                self.data, before=_anew, THIDUA_APP_KEY="", **self._environment
            ) as self.service,
            httpx2.Client(base_url=self.service.address, timeout=60, trust_env=False) as self._web,
        ):
            yield

    def _as(self, person):
        issuer = demo_issuer(self.data, "thidua-ledger")
        issuer._clock = lambda: self.now().timestamp()
        return {"Authorization": f"Bearer {issuer.issue(person)}"}

    def get(self, path, **asked):
        return self._web.get(path, params=asked, headers=self._as("clerk"))

    def post(self, path, body):
        headers = {"Acting-As": "PNV:ADMIN", "Idempotency-Key": secrets.token_hex(8)}
        return self._web.post(path, json=body, headers=self._as("admin") | headers)

    def act(self):
        grant = {"body": "PA", "role": "MEMBER", "from_day": "2024-01-01"}
        return self.post(f"/v1/persons/p-{secrets.token_hex(4)}/roles", grant)

    def witnessed_act(self):
        """Return the event of a new act, once the log has published it."""
        answer = self.act()
        assert answer.status_code == 201, answer.text
        (event,) = answer.json()["events"]
        until("it is published", lambda: self.get("/v1/log").json()["size"] >= event["position"])
        return event

    def unwell(self):
        return {part["part"] for part in self.get("/readyz").json().get("unwell", ())}

    def thidua(self, *words):
        """Run a command; return its exit status and all that it printed."""
        done = subprocess.run(
            [sys.executable, *THIDUA[1:], *map(str, words)],
            env=self._environment,
            cwd=self.home,
            capture_output=True,
            text=True,
            check=False,
        )
        return done.returncode, done.stdout + done.stderr
