"""Verify ledgers from time to time while they are served: no read sees a changed read model.

The work is done by a child process of the lowest priority, one ledger after the other. What it
finds reaches the service through each ledger's verdict (ADR 21).
"""

import json
import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable
from functools import cache
from typing import Self

from ledger.journal.migrations import shipped, unfinished
from ledger.journal.server.connecting import connect
from ledger.journal.verdict import VerdictFile
from ledger.operations.bootstrap import speaking_of, warn
from ledger.operations.bootstrap.verdicts import NotVerified, verify_unattended
from ledger.operations.troubles import trouble_of
from ledger.projections.definition import definition
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.tables import stale
from ledger.settings import Settings

LEAST_REST_SECONDS = 600.0
REST_FACTOR = 100
"""The pause is so many times the duration of the last round, which bounds the load at 1 %."""
_LOWEST_PRIORITY = 19

Ledgers = Callable[[], Iterable[tuple[Settings, str]]]
"""Returns the settings and the owner's address of each ledger that the service has prepared."""


def rest_after(seconds: float) -> float:
    """Return the pause after a round of verifications.

    >>> rest_after(2), rest_after(120)
    (600.0, 12000)
    """
    return max(LEAST_REST_SECONDS, REST_FACTOR * seconds)


class BackgroundVerification:
    """Within a `with` block, a thread starts a round after each pause. It begins with a pause."""

    def __init__(self, ledgers: Ledgers) -> None:
        self._ledgers = ledgers
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._run, name="verification", daemon=True)

    def __enter__(self) -> Self:
        _release()  # before an upgrade can replace the files
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopping.set()
        self._thread.join(timeout=2)

    def _run(self) -> None:
        seconds = 0.0
        while not self._stopping.wait(rest_after(seconds)):
            began = time.monotonic()
            try:
                self.run_round()
            except OSError as error:
                warn(f"chưa tự kiểm chứng được: {trouble_of(error)}")
            seconds = time.monotonic() - began

    def run_round(self) -> None:
        """Verify every ledger once, or until the block ends."""
        ledgers = [(settings.model_dump(mode="json"), owner) for settings, owner in self._ledgers()]
        command = [sys.executable, "-P", "-m", __name__, _release()]
        with subprocess.Popen(command, stdin=subprocess.PIPE, start_new_session=True) as child:  # noqa: S603 — our own module
            if child.stdin:  # the addresses have passwords, so they are not on the command line
                with child.stdin as pipe:
                    pipe.write(json.dumps(ledgers).encode())
            while child.poll() is None and not self._stopping.wait(0.5):
                pass
            child.kill()


@cache
def _release() -> str:
    """Return what identifies the tables that this process's code expects."""
    return f"{len(shipped())}-{definition()}"


def _verify_all(release_of_service: str) -> None:
    os.nice(_LOWEST_PRIORITY)
    ledgers = json.load(sys.stdin)
    if release_of_service != _release():
        warn("chưa tự kiểm chứng được: chương trình đã được thay, hãy khởi động lại dịch vụ")
        return
    for fields, owner in ledgers:
        settings = Settings(**fields)
        with speaking_of(settings.data.name):
            try:
                _verify(settings, owner)
            except Exception as error:  # noqa: BLE001 — one ledger must not stop the others
                cause = error if isinstance(error, NotVerified) else trouble_of(error)
                warn(settings.without_secrets(f"chưa tự kiểm chứng được: {cause}"))


def _verify(settings: Settings, owner: str) -> None:
    # The service has prepared these tables, and they could not be compared if they seemed outdated.
    with connect(owner) as connection:
        if unfinished(connection) or stale(connection, PROJECTIONS):
            failure = "tables", "cấu trúc của cơ sở dữ liệu đã bị đổi trong lúc dịch vụ chạy"
            VerdictFile(settings.log_home).note_failures([failure])
    verify_unattended(settings, owner, in_one_process=True)


if __name__ == "__main__":
    _verify_all(sys.argv[1])
