"""Verify served ledgers periodically, because ordinary reads cannot detect an edited read model.

A child process of the lowest priority verifies one ledger after another. It stays alive
between rounds, since starting it costs about as much as verifying a district's ledger. Its
findings reach the service through each ledger's verdict file (ADR 21).
"""

import json
import os
import selectors
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable
from contextlib import suppress
from pathlib import Path
from subprocess import PIPE, Popen
from typing import Self

from ledger.journal.checking.verdict import VerdictFile
from ledger.journal.migrations import needs_migration, shipped_migrations
from ledger.journal.server.connecting import connect
from ledger.operations.bootstrap import warn, warning_about
from ledger.operations.bootstrap.verdicts import NotVerified, verify_unattended
from ledger.operations.troubles import error_for_operator
from ledger.projections.code_fingerprint import projection_fingerprint
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.tables import has_stale_tables
from ledger.settings import Settings

ROUND_SECONDS = 60.0
"""The least time from the beginning of one round of all ledgers to that of the next."""
REST_FACTOR = 19
"""The pause after each ledger, as a multiple of the time it took. This uses 5 % of one core."""
_LOWEST_PRIORITY = 19
_FIRST_WARNING, _WARN_EVERY = 2, 10
"""Counts of consecutive failures. A single one is usually an outage, which the service reports."""

Ledgers = Callable[[], Iterable[tuple[Settings, str]]]
"""Returns the settings and the owner's address of each ledger that the service has prepared."""


class BackgroundVerification:
    """Within a `with` block, a thread has every ledger verified in turn, beginning at once."""

    def __init__(self, ledgers: Ledgers) -> None:
        self._ledgers = ledgers
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._run, name="verification", daemon=True)

    def __enter__(self) -> Self:
        self._release = _release()  # before an upgrade can replace the files
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopping.set()
        self._thread.join(timeout=2)

    def _run(self) -> None:
        while not self._stopping.is_set():
            if not [*self._ledgers()]:  # a service of many ledgers has yet to prepare one
                self._stopping.wait(1)
                continue
            command = [sys.executable, "-P", "-m", __name__, self._release]
            try:
                with Popen(command, stdin=PIPE, stdout=PIPE, start_new_session=True) as child:  # noqa: S603 — our own module
                    try:
                        self._run_rounds(child)
                    finally:
                        child.kill()
            except OSError as error:
                warn(f"chưa tự kiểm chứng được: {error_for_operator(error)}")
            self._stopping.wait(ROUND_SECONDS)

    def _run_rounds(self, child: Popen[bytes]) -> None:
        """Give the child one ledger after the other, until it or the block ends."""
        while child.stdin and child.stdout and not self._stopping.is_set():
            next_round = time.monotonic() + ROUND_SECONDS
            for settings, owner in self._ledgers():
                # The addresses have passwords, so they are not on the command line.
                child.stdin.write(json.dumps([settings.model_dump(mode="json"), owner]).encode())
                child.stdin.write(b"\n")
                child.stdin.flush()
                with selectors.DefaultSelector() as reply:
                    reply.register(child.stdout, selectors.EVENT_READ)
                    while not reply.select(timeout=0.5):
                        if self._stopping.is_set():
                            return
                seconds = child.stdout.readline()
                if not seconds or self._stopping.wait(REST_FACTOR * float(seconds)):
                    return
            self._stopping.wait(next_round - time.monotonic())


def _release() -> str:
    """Return what identifies the tables that the installed code expects."""
    return f"{len(shipped_migrations())}-{projection_fingerprint()}"


def _working_seconds() -> float:
    """Return a clock that stops while this thread waits for a processor.

    Unlike the process's CPU time, it includes PostgreSQL's work. Unlike the wall clock, it does not
    make a verification seem costly because the machine was busy.
    """
    with suppress(OSError):
        return time.monotonic() - int(Path("/proc/self/schedstat").read_text().split()[1]) / 1e9
    return time.monotonic()


def _verify_on_request(release_of_service: str) -> None:
    """Verify the ledger on each line of standard input, and reply with the seconds it took."""
    os.nice(_LOWEST_PRIORITY)
    failures = Counter[Path]()
    for line in sys.stdin:
        began = _working_seconds()
        fields, owner = json.loads(line)
        settings = Settings(**fields)
        with warning_about(settings.data.name):
            try:
                _verify(settings, owner, release_of_service)
                failures[settings.data] = 0
            except Exception as error:  # noqa: BLE001 — one ledger must not stop the others
                failures[settings.data] += 1
                if failures[settings.data] % _WARN_EVERY == _FIRST_WARNING:
                    cause = error if isinstance(error, NotVerified) else error_for_operator(error)
                    warn(settings.without_secrets(f"chưa tự kiểm chứng được: {cause}"))
        os.write(sys.stdout.fileno(), f"{_working_seconds() - began}\n".encode())


def _verify(settings: Settings, owner: str, release_of_service: str) -> None:
    if release_of_service != _release():
        raise NotVerified("chương trình đã được thay, hãy khởi động lại dịch vụ")
    # The service has prepared these tables, and they could not be compared if they seemed outdated.
    with connect(owner) as connection:
        if needs_migration(connection) or has_stale_tables(connection, PROJECTIONS):
            failure = "tables", "cấu trúc của cơ sở dữ liệu đã bị đổi trong lúc dịch vụ chạy"
            VerdictFile(settings.log_home).note_failures([failure])
    verify_unattended(settings, owner, in_one_process=True)


if __name__ == "__main__":
    with suppress(BrokenPipeError):  # the service was killed
        _verify_on_request(sys.argv[1])
