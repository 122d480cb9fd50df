"""The scheduler of all ledgers' background jobs, which runs in the service's first process.

Each ledger has four jobs: its start-up check, signing new events into its transparency log,
updating its reports, and sending its emails ("letters").

Whoever records an event, in any process or on any host, appends to the ledger's promise file. So
polling that file's size finds new work without a connection. Each ledger is also visited every few
minutes. A job has a thread and connections only while it runs. Other hosts do the same work; the
log's locks, the reports' leader election and the claims on emails make each thing happen once.
"""

import threading
import time
import zlib
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple, Self

from api.opening import UNSENT, mail_of, why_not_opened, why_unsent
from api.switchboard.ledgers import (
    CheckedLedger,
    NotOpened,
    OpenLedgers,
    Slot,
    about,
    not_opened,
)
from ledger.exports.reporting.keeping import ReportKeeper
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.log.running import RunningLog
from ledger.mail.delivery import post
from ledger.operations.bootstrap import (
    CannotRun,
    keyring,
    log_view,
    open_ledger,
    open_log,
    promise_file,
    speaking_of,
)
from ledger.operations.bootstrap.reports import report_keeper
from ledger.operations.failed_acts import failed_act
from ledger.operations.health import ServicePart
from ledger.operations.hosting.not_served import why_not_served
from ledger.operations.probes import in_the_way, note_reports_trouble
from ledger.proofs.merkle.reading import MerkleError
from ledger.proofs.signing.promises import last_promised

AT_ONCE, SLOW_AT_ONCE, MOST = 2, 2, 6
"""Concurrency limits per kind of job: for fast jobs, for those slow last time, and in total."""
SLOW_SECONDS = 2.0
"""A job that takes longer makes way for others, and its ledger is known as slow."""
ACTIVE_SECONDS = 20.0
"""How long after an event a ledger's jobs keep their connections and other resources."""
AGAIN_SECONDS = 15.0
"""The longest pause after a job has failed, so that a repair shows within a minute."""
LEAVING_SECONDS = 10.0
"""How long a stopping service keeps signing the latest events into the logs."""

_CHECK, _LOG, _REPORTS = "kiểm tra", ServicePart.LOG.value, ServicePart.REPORTS.value
_NEVER = float("inf")


class _Job:
    """One kind of work for one ledger."""

    def __init__(self, work: Callable[[], bool], due: float, pause: float) -> None:
        """Take the work, which returns whether it finished, and its minimum pause in ticks."""
        self.work, self.due, self.pause = work, due, pause
        self.began: float | None = None
        self.ended, self.failures, self.slow = -_NEVER, 0, False
        self.trouble: str | None = None


class _Tools(NamedTuple):
    """What the jobs of one ledger share."""

    checked: CheckedLedger
    ledger: Ledger


class _Tended:
    """The jobs of one ledger."""

    def __init__(self, slot: Slot, ledgers: OpenLedgers, leaving: threading.Event) -> None:
        self.slot, self._ledgers, self._leaving = slot, ledgers, leaving
        self.tools: _Tools | None = None
        self._log: RunningLog | None = None
        self._keeper: ReportKeeper | None = None
        self._promises: Path | None = None
        self._size, self.active_until = 0, 0.0
        self._failed: str | None = None
        # The visits of all ledgers are spread over the time between two of them.
        share = zlib.crc32(slot.listing.name.encode()) / 2**32
        visit = time.monotonic() + share * ledgers.limits.visit
        self.jobs = {
            _CHECK: _Job(self._check, visit, 0),
            _LOG: _Job(self._sign, visit, 0),
            _REPORTS: _Job(self._report, visit, 1),
            UNSENT: _Job(self._post, visit, 10),
        }
        with suppress(Exception):  # the check tells; the one thread of all ledgers must go on
            settings = ledgers.register.settings_of(slot.listing.name)
            self._promises = promise_file(settings)
            size = self._promises.stat().st_size
            if last_promised(self._promises) <= log_view(settings).size():
                self._size = size

    def look(self, now: float) -> None:
        """Make all jobs due if something was recorded since the last look."""
        data, check = self._ledgers.register.directory / self.slot.listing.name, self.jobs[_CHECK]
        if now > check.ended + AGAIN_SECONDS and (self.slot.refusal or why_not_served(data)):
            self._check_again()  # a request could not open it, maybe in another process
        with suppress(OSError):
            if not self._promises:
                return
            # A command that returned an error may still have been recorded, without a promise.
            size, last_failure = self._promises.stat().st_size, failed_act(self._promises)
            if (size, last_failure) != (self._size, self._failed):
                self._size, self._failed, self.active_until = (
                    size,
                    last_failure,
                    now + ACTIVE_SECONDS,
                )
                for job in self.jobs.values():
                    job.due = min(job.due, max(now, job.ended + job.pause * self._tick))

    def may_begin(self, kind: str) -> bool:
        """Return whether a job may start: the check if the ledger is unchecked, else any other."""
        return self.jobs[kind].began is None and (kind == _CHECK) == (self.slot.checked is None)

    def equip(self) -> None:
        """Open what the jobs share; no connection is made yet."""
        if self.tools is None and (last_check := self.slot.checked):
            settings = last_check.settings
            view = log_view(settings)
            keys = keyring(settings)
            ledger = open_ledger(last_check.where.service, None, pool=3, log=view, named_by=keys)
            self._promises = promise_file(settings)
            self.tools = _Tools(last_check, ledger)

    def release(self) -> None:
        """Give back connections and memory, unless a job is running."""
        if self.tools and all(job.began is None for job in self.jobs.values()):
            self.tools.ledger.close()
            if self._keeper:
                self._keeper.close()
            self.tools = self._log = self._keeper = None

    def run(self, kind: str) -> None:
        """Do one job, and set when it is due again."""
        job, complete, name = self.jobs[kind], False, self.slot.listing.name
        try:
            with speaking_of(name):
                complete = job.work()
        except NotOpened:
            pass
        except DATABASE_AWAY:
            self._check_again()  # which tells why
        except Exception as error:  # noqa: BLE001 — it is told, and tried again
            settings = self.tools.checked.settings if self.tools else self._ledgers.register.service
            job.trouble = why_not_opened(error, settings)[1]
        job.ended, visit = time.monotonic(), self._ledgers.limits.visit
        job.failures = 0 if complete else min(job.failures + 1, 10)
        backoff = max(job.pause, 1) * self._tick * 2 ** (job.failures - 1)
        job.due = min(
            job.due, job.ended + (visit if complete else min(backoff, visit, AGAIN_SECONDS))
        )
        job.slow = job.ended - (job.began or job.ended) > SLOW_SECONDS
        job.began = None

    @property
    def _tick(self) -> float:
        return self._ledgers.limits.tick

    @property
    def _open_tools(self) -> _Tools:
        if self.tools is None:
            raise NotOpened
        return self.tools

    def _check_again(self) -> None:
        self.slot.checked, self.jobs[_CHECK].due = None, time.monotonic()

    def _check(self) -> bool:
        self._ledgers.check(self.slot)
        return True

    def _sign(self) -> bool:
        """Bring the ledger's transparency log up to date; return whether that is complete."""
        (settings, addresses, has_log, _), ledger = self._open_tools
        # Not compared with the tools, which may be older: a busy ledger does not release them.
        last_check, current = (
            self.slot.checked,
            self._ledgers.register.settings_of(settings.data.name),
        )
        if last_check and last_check.settings != current:
            self._check_again()
            return False
        job, view = self.jobs[_LOG], log_view(settings)
        # Only a real run clears a fault that an earlier process or another host has reported.
        unwell = job.failures or view.alarm() or any(in_the_way(view.directory / "status.json", 0))
        with suppress(MerkleError):
            quiet = not (unwell or settings.tsa) and ledger.journal.head()[0] == view.size()
            if quiet or not has_log:
                return True
        self._log = log = self._log or open_log(settings, addresses.service, keyring(settings))
        if log is None:
            return True
        complete = log.catch_up()
        troubles = (f"{t.code}: {t.words}" for t in log.troubles if t.code != "ELSEWHERE")
        job.trouble = settings.without_secrets(view.alarm() or "; ".join(troubles)) or None
        return complete

    def _report(self) -> bool:
        (settings, addresses, _, _), ledger = self._open_tools
        if not settings.reports:
            return True
        self._keeper = keeper = self._keeper or report_keeper(settings, addresses, ledger)
        try:
            keeper.catch_up()
            says = keeper.trouble()
        except Exception as error:  # noqa: BLE001 — it may be another database that failed
            says = settings.without_secrets(keeper.explain_error(error))
        self.jobs[_REPORTS].trouble = says
        note_reports_trouble(settings.data, says)
        return says is None

    def _post(self) -> bool:
        (settings, _, _, _), ledger = self._open_tools
        failures: list[Exception] = []
        if mail := mail_of(settings):
            post(ledger, mail, failures.append, self._leaving.is_set)
        says = settings.without_secrets(why_unsent(failures[0])) if failures else None
        self.jobs[UNSENT].trouble = says
        return True  # each letter has its own time for the next try


class Rounds:
    """Within a `with` block a thread starts the jobs that are due."""

    def __init__(self, ledgers: OpenLedgers) -> None:
        """Take the ledgers of this process."""
        self._ledgers = ledgers
        self._tended: dict[str, _Tended] = {}
        self._former: list[_Tended] = []
        self._unlisted: dict[str, str] = {}
        self._leaving, self._ended = threading.Event(), threading.Event()
        self._thread = threading.Thread(target=self._run, name="rounds", daemon=True)

    def faults(self) -> dict[str, str]:
        """Return what is in the way of each ledger's work, by the names of the incidents."""
        return self._unlisted | {
            about(name, kind): job.trouble
            for name, ledger in self._tended.items()
            for kind, job in ledger.jobs.items()
            if job.trouble
        }

    def catch_up(self, only: str | None = None) -> None:
        """Make the log job due now for the ledger `only`, or for all after a shared fault."""
        for name, ledger in self._tended.items():
            if only in {None, name}:
                ledger.jobs[_LOG].due = time.monotonic()
            if only == name:  # the log waits for the check, if there has been none
                ledger.jobs[_CHECK].due = time.monotonic()

    def __enter__(self) -> Self:
        """Start."""
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Sign what was recorded last, and let running jobs end; neither is waited for long."""
        self._leaving.set()
        self._ended.set()
        self._thread.join()
        self._look()
        everyone = [*self._tended.values(), *self._former]
        until = time.monotonic() + LEAVING_SECONDS
        recording = [
            ledger for ledger in self._tended.values() if ledger.active_until > time.monotonic()
        ]
        while time.monotonic() < until:
            self._ended.clear()
            running = any(
                job.began is not None for ledger in everyone for job in ledger.jobs.values()
            )
            if not self._begin(recording, (_CHECK, _LOG)) and not running:
                break
            self._ended.wait(0.1)
        for ledger in everyone:
            ledger.release()

    def _run(self) -> None:
        look_at = 0.0
        while not self._leaving.is_set():
            self._ended.clear()
            if (now := time.monotonic()) >= look_at:
                look_at = now + self._ledgers.limits.tick
                self._look()
            self._begin(list(self._tended.values()), (_CHECK, _LOG, _REPORTS, UNSENT))
            for ledger in self._tended.values():
                stale = ledger.tools and ledger.tools.checked is not ledger.slot.checked
                if stale or now > ledger.active_until:
                    ledger.release()
            if not self._leaving.is_set():
                self._ended.wait(look_at - time.monotonic())

    def _look(self) -> None:
        """Follow the register, and find the ledgers that have new events."""
        current, unreadable, now = {}, {}, time.monotonic()
        try:
            names = self._ledgers.register.names()
        except OSError:
            return  # the service's own check tells
        for name in names:
            try:
                slot = self._ledgers.slot(name)
            except (CannotRun, OSError) as damaged:
                unreadable[not_opened(name)] = str(damaged)
                continue
            ledger = self._tended.get(name)
            if ledger is None or ledger.slot is not slot:
                ledger = _Tended(slot, self._ledgers, self._leaving)
            current[name] = ledger
            ledger.look(now)
        self._former += [
            ledger for name, ledger in self._tended.items() if current.get(name) is not ledger
        ]
        self._tended, self._unlisted = current, unreadable
        for ledger in self._former:
            ledger.release()
        self._former = [ledger for ledger in self._former if ledger.tools]

    def _begin(self, ledgers: list[_Tended], kinds: tuple[str, ...]) -> bool:
        """Start the due jobs that have room, those with new events first; True if any began."""
        now, any_began = time.monotonic(), False
        for kind in kinds:
            jobs = [ledger.jobs[kind] for ledger in ledgers]
            running = [(job.slow, now - began) for job in jobs if (began := job.began) is not None]
            due = [
                ledger
                for ledger in ledgers
                if ledger.jobs[kind].due <= now and ledger.may_begin(kind)
            ]
            due.sort(key=lambda ledger: (ledger.active_until < now, ledger.jobs[kind].due))
            for ledger in due:
                job = ledger.jobs[kind]
                # A slow job competes with slow ones; a fast job with those that are still fast.
                competing = sum(
                    slow if job.slow else not slow and age < SLOW_SECONDS for slow, age in running
                )
                if len(running) >= MOST or competing >= (SLOW_AT_ONCE if job.slow else AT_ONCE):
                    continue
                running.append((job.slow, 0.0))
                job.began, job.due, any_began = now, _NEVER, True
                with suppress(Exception):  # without its tools the job is tried again
                    ledger.equip()
                threading.Thread(target=self._do, args=(ledger, kind), daemon=True).start()
        return any_began

    def _do(self, ledger: _Tended, kind: str) -> None:
        ledger.run(kind)
        self._ended.set()
