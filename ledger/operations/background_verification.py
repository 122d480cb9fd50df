"""Verify ledgers from time to time while they are served: no read sees a changed read model.

The work is done by a child process of the lowest priority, one ledger after the other. What it
finds reaches the service through each ledger's verdict (ADR 77).
"""

import json
import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable
from typing import Self

from ledger.operations.bootstrap import speaking_of, warn
from ledger.operations.bootstrap.verdicts import NotVerified, verify_unattended
from ledger.operations.troubles import trouble_of
from ledger.settings import Settings

LEAST_REST_SECONDS = 600.0
REST_FACTOR = 100
"""The pause is so many times the duration of the last round, which bounds the load at 1 %."""
_LOWEST_PRIORITY = 19

Ledgers = Callable[[], Iterable[tuple[Settings, str]]]
"""Returns the settings and the owner's address of each ledger."""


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
        # The addresses have passwords, so they go through a pipe and not the command line.
        work: bytes | None = json.dumps(ledgers).encode()
        command = [sys.executable, "-P", "-m", __name__]
        with subprocess.Popen(command, stdin=subprocess.PIPE, start_new_session=True) as child:  # noqa: S603 — our own module
            while child.poll() is None and not self._stopping.is_set():
                try:
                    child.communicate(work, timeout=0.5)
                except subprocess.TimeoutExpired:
                    work = None
            child.kill()


def _verify_all() -> None:
    os.nice(_LOWEST_PRIORITY)
    for fields, owner in json.load(sys.stdin):
        settings = Settings(**fields)
        with speaking_of(settings.data.name):
            try:
                verify_unattended(settings, owner, in_background=True)
            except Exception as error:  # noqa: BLE001 — one ledger must not stop the others
                cause = error if isinstance(error, NotVerified) else trouble_of(error)
                warn(settings.without_secrets(f"chưa tự kiểm chứng được: {cause}"))


if __name__ == "__main__":
    _verify_all()
