"""The scheduler of all ledgers' background jobs, which runs in the service's first process.

Each ledger has four jobs: its start-up check, signing new events into its transparency log,
updating its reports, and sending its emails ("letters").

Whoever records an event, in any process or on any host, appends to the ledger's promise file, a
list of confirmed events outside the database. So polling that file's size, once per `tick`, finds
new work without a connection. Each ledger's jobs also run every few minutes (a `visit`). A job has
a thread and connections only while it runs. Other hosts do the same work; the log's locks, the
reports' leader election and the claims on emails make each thing happen once.

The register lists the hosted ledgers. A `Slot` is one of them; its `checked` is None until it has
passed the start-up check. A job's `trouble` is its current error message for the administrator.
"""

import threading
import time
import zlib
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple, Self

from api.opening import MAIL_INCIDENT, mail_of, why_not_opened, why_unsent
from api.switchboard.ledgers import (
    CheckedLedger,
    NotOpened,
    OpenLedgers,
    Slot,
    incident_name,
    opening_incident_name,
)
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.log.running import RunningLog
from ledger.log.view import LogView
from ledger.mail.delivery import queue_and_deliver
from ledger.operations.bootstrap import (
    CannotRun,
    keyring,
    log_view,
    open_ledger,
    open_log,
    promise_file,
    warning_about,
)
from ledger.operations.bootstrap.reports import report_keeper
from ledger.operations.failed_acts import failed_act
from ledger.operations.health import ServicePart
from ledger.operations.hosting.not_served import why_not_served
from ledger.operations.probes import log_status_problems, note_reports_trouble
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.promises import last_promised

AT_ONCE, SLOW_AT_ONCE, MOST_AT_ONCE = 2, 2, 6
"""Concurrency limits per kind of job: for fast jobs, for those slow last time, and in total."""
SLOW_SECONDS = 2.0
"""A job that takes longer makes way for others, and its ledger is known as slow."""
ACTIVE_SECONDS = 20.0
"""How long after an event a ledger's jobs keep their connections and other resources."""
MAX_RETRY_SECONDS = 15.0
"""The longest pause after a job has failed, so that a repair shows within a minute."""
SHUTDOWN_SECONDS = 10.0
"""How long a stopping service keeps signing the latest events into the logs."""

_CHECK, _LOG, _REPORTS = "kiểm tra", ServicePart.LOG.value, ServicePart.REPORTS.value
_NEVER = float("inf")


class _Job:
    """One kind of work for one ledger."""

    def __init__(self, work: Callable[[], bool], due: float, pause: float) -> None:
        """Take the work, which returns whether it finished, and its minimum pause in ticks."""
        self.work, self.due, self.pause = work, due, pause
        self.began: float | None = None  # None unless it is running
        self.ended = -_NEVER
        self.failures = 0
        self.slow = False
        self.trouble: str | None = None


class _RunningJob(NamedTuple):
    was_slow: bool  # the last time that it ran
    seconds_so_far: float


class _Tools(NamedTuple):
    """What the jobs of one ledger share: its connections, and the check they were opened after."""

    checked: CheckedLedger
    ledger: Ledger


class _LedgerJobs:
    """The jobs of one ledger."""

    def __init__(self, slot: Slot, ledgers: OpenLedgers, leaving: threading.Event) -> None:
        self.slot, self._ledgers, self._leaving = slot, ledgers, leaving
        self.tools: _Tools | None = None
        self._log: RunningLog | None = None
        self._keeper: ReportKeeper | None = None
        self._promises: Path | None = None
        self._promises_size, self.active_until = 0, 0.0
        self._last_failure: str | None = None
        # The visits of all ledgers are spread over the time between two of them.
        fraction = zlib.crc32(slot.listing.name.encode()) / 2**32
        first_visit = time.monotonic() + fraction * ledgers.limits.visit
        self.jobs = {  # keyed by their names in incident reports
            _CHECK: _Job(self._check, first_visit, pause=0),
            _LOG: _Job(self._sign, first_visit, pause=0),
            _REPORTS: _Job(self._report, first_visit, pause=1),
            MAIL_INCIDENT: _Job(self._send_letters, first_visit, pause=10),
        }
        # If the log lags behind the promises, the size stays 0, so the first poll starts the jobs.
        with suppress(Exception):  # the check job reports it; the shared thread must not die
            settings = ledgers.register.settings_of(slot.listing.name)
            self._promises = promise_file(settings)
            size = self._promises.stat().st_size
            if last_promised(self._promises) <= log_view(settings).size():
                self._promises_size = size

    def poll(self, now: float) -> None:
        """Make jobs due if the ledger has failed to open, or has recorded something new."""
        directory = self._ledgers.register.directory / self.slot.listing.name
        may_retry_check = now > self.jobs[_CHECK].ended + MAX_RETRY_SECONDS
        # A failure to open is noted in the slot by this process, and in a file by any process.
        if may_retry_check and (self.slot.refusal or why_not_served(directory)):
            self._check_again()
        with suppress(OSError):
            self._wake_jobs_on_new_events(now)

    def _wake_jobs_on_new_events(self, now: float) -> None:
        if not self._promises:
            return
        size = self._promises.stat().st_size
        # A command that returned an error may still have been recorded, without a promise.
        last_failure = failed_act(self._promises)
        if (size, last_failure) == (self._promises_size, self._last_failure):
            return
        self._promises_size, self._last_failure = size, last_failure
        self.active_until = now + ACTIVE_SECONDS
        for job in self.jobs.values():
            pause_ends = job.ended + job.pause * self._tick
            job.due = min(job.due, max(now, pause_ends))

    def may_begin(self, kind: str) -> bool:
        """Return whether a job may start: the check if the ledger is unchecked, else any other."""
        if self.jobs[kind].began is not None:
            return False
        is_checked = self.slot.checked is not None
        if kind == _CHECK:
            return not is_checked
        return is_checked

    def open_tools(self) -> None:
        """Open what the jobs share; no connection is made yet."""
        if self.tools is None and (last_check := self.slot.checked):
            settings = last_check.settings
            view = log_view(settings)
            keys = keyring(settings)
            ledger = open_ledger(
                last_check.addresses.service, None, pool=3, log=view, named_by=keys
            )
            self._promises = promise_file(settings)
            self.tools = _Tools(last_check, ledger)

    def is_busy(self) -> bool:
        """Return whether any of the jobs is running."""
        return any(job.began is not None for job in self.jobs.values())

    def release(self) -> None:
        """Give back connections and memory, unless a job is running."""
        if self.tools and not self.is_busy():
            self.tools.ledger.close()
            if self._keeper:
                self._keeper.close()
            self.tools = self._log = self._keeper = None

    def run(self, kind: str) -> None:
        """Do one job, and set when it is due again."""
        job = self.jobs[kind]
        complete = False
        try:
            with warning_about(self.slot.listing.name):
                complete = job.work()
        except NotOpened:
            pass
        except DATABASE_AWAY:
            self._check_again()  # the check reports the cause
        except Exception as error:  # noqa: BLE001 — it is reported, and tried again
            settings = self.tools.checked.settings if self.tools else self._ledgers.register.service
            _exit_status, job.trouble = why_not_opened(error, settings)
        job.ended = time.monotonic()
        job.failures = 0 if complete else min(job.failures + 1, 10)
        delay = self._ledgers.limits.visit if complete else self._retry_delay(job)
        job.due = min(job.due, job.ended + delay)  # new events may have made it due sooner
        job.slow = job.ended - (job.began or job.ended) > SLOW_SECONDS
        job.began = None

    def _retry_delay(self, job: _Job) -> float:
        """Return the seconds until a failed job runs again; they double with each failure."""
        backoff: float = max(job.pause, 1) * self._tick * 2 ** (job.failures - 1)
        return min(backoff, self._ledgers.limits.visit, MAX_RETRY_SECONDS)

    @property
    def _tick(self) -> float:
        return self._ledgers.limits.tick

    def _require_tools(self) -> _Tools:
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
        setup, ledger = self._require_tools()
        settings = setup.settings
        if self._have_settings_changed(settings.data.name):
            self._check_again()
            return False
        job = self.jobs[_LOG]
        view = log_view(settings)
        # Only a real run clears a fault that an earlier process or another host has reported.
        has_fault = (
            job.failures
            or view.alarm()
            or any(log_status_problems(view.directory / "status.json", since=0))
        )
        must_run = has_fault or settings.tsa  # TSA: a time-stamping authority is configured
        with suppress(MerkleError):  # an unreadable log needs a run too
            is_up_to_date = not must_run and _is_fully_signed(ledger, view)
            if is_up_to_date or not setup.has_log:
                return True
        self._log = log = self._log or open_log(
            settings, setup.addresses.service, keyring(settings)
        )
        if log is None:
            return True
        complete = log.catch_up()
        troubles = (
            f"{trouble.code}: {trouble.words}"
            for trouble in log.troubles
            if trouble.code != "ELSEWHERE"  # which only means that another process writes the log
        )
        job.trouble = settings.without_secrets(view.alarm() or "; ".join(troubles)) or None
        return complete

    def _have_settings_changed(self, ledger_name: str) -> bool:
        """Return whether the ledger's settings differ from those of its last check."""
        # `self.tools` may stem from an older check, because a busy ledger does not release them.
        last_check = self.slot.checked
        current_settings = self._ledgers.register.settings_of(ledger_name)
        return last_check is not None and last_check.settings != current_settings

    def _report(self) -> bool:
        """Copy new events to the reporting database, if there is one; return whether it worked."""
        setup, ledger = self._require_tools()
        settings = setup.settings
        if not settings.reports:
            return True
        self._keeper = keeper = self._keeper or report_keeper(settings, setup.addresses, ledger)
        try:
            keeper.catch_up()
            trouble = keeper.trouble()
        except Exception as error:  # noqa: BLE001 — it may be another database that failed
            trouble = settings.without_secrets(keeper.explain_error(error))
        self.jobs[_REPORTS].trouble = trouble
        note_reports_trouble(settings.data, trouble)
        return trouble is None

    def _send_letters(self) -> bool:
        setup, ledger = self._require_tools()
        settings = setup.settings
        failures: list[Exception] = []
        if mail := mail_of(settings):
            queue_and_deliver(ledger, mail, failures.append, self._leaving.is_set)
        trouble = settings.without_secrets(why_unsent(failures[0])) if failures else None
        self.jobs[MAIL_INCIDENT].trouble = trouble
        return True  # each letter has its own time for the next try


def _is_fully_signed(ledger: Ledger, log: LogView) -> bool:
    last_position, _recorded_at = ledger.journal.head()
    return last_position == log.size()


class JobScheduler:
    """Within a `with` block a thread starts the jobs that are due."""

    def __init__(self, ledgers: OpenLedgers) -> None:
        """Take the ledgers of this process."""
        self._ledgers = ledgers
        self._jobs_by_ledger: dict[str, _LedgerJobs] = {}
        self._former: list[_LedgerJobs] = []  # of removed or replaced ledgers, until released
        self._listing_faults: dict[str, str] = {}
        # `_leaving` signals shutdown; `_ended` wakes the scheduler's thread when a job ends.
        self._leaving, self._ended = threading.Event(), threading.Event()
        self._thread = threading.Thread(target=self._run, name="rounds", daemon=True)

    def faults(self) -> dict[str, str]:
        """Return what is in the way of each ledger's work, by the names of the incidents."""
        return self._listing_faults | {
            incident_name(name, kind): job.trouble
            for name, ledger_jobs in self._jobs_by_ledger.items()
            for kind, job in ledger_jobs.jobs.items()
            if job.trouble
        }

    def catch_up(self, only: str | None = None) -> None:
        """Make the log job due now for the ledger `only`, or for all after a shared fault."""
        for name, ledger_jobs in self._jobs_by_ledger.items():
            if only in {None, name}:
                ledger_jobs.jobs[_LOG].due = time.monotonic()
            if only == name:  # the log waits for the check, if there has been none
                ledger_jobs.jobs[_CHECK].due = time.monotonic()

    def __enter__(self) -> Self:
        """Start."""
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Sign what was recorded last, and let running jobs end; neither is waited for long."""
        self._leaving.set()
        self._ended.set()
        self._thread.join()
        self._poll()
        all_ledgers = [*self._jobs_by_ledger.values(), *self._former]
        deadline = time.monotonic() + SHUTDOWN_SECONDS
        recently_active = [
            ledger_jobs
            for ledger_jobs in self._jobs_by_ledger.values()
            if ledger_jobs.active_until > time.monotonic()
        ]
        while time.monotonic() < deadline:
            self._ended.clear()
            was_busy = any(ledger_jobs.is_busy() for ledger_jobs in all_ledgers)
            has_started_more = self._start_due_jobs(recently_active, (_CHECK, _LOG))
            if not (was_busy or has_started_more):
                break
            self._ended.wait(0.1)
        for ledger_jobs in all_ledgers:
            ledger_jobs.release()

    def _run(self) -> None:
        """Poll once per tick, and start jobs then and whenever another one has ended."""
        next_poll = 0.0
        while not self._leaving.is_set():
            self._ended.clear()
            if (now := time.monotonic()) >= next_poll:
                next_poll = now + self._ledgers.limits.tick
                self._poll()
            self._start_due_jobs(
                list(self._jobs_by_ledger.values()), (_CHECK, _LOG, _REPORTS, MAIL_INCIDENT)
            )
            for ledger_jobs in self._jobs_by_ledger.values():
                tools = ledger_jobs.tools
                are_tools_outdated = tools and tools.checked is not ledger_jobs.slot.checked
                if are_tools_outdated or now > ledger_jobs.active_until:
                    ledger_jobs.release()
            if not self._leaving.is_set():
                self._ended.wait(next_poll - time.monotonic())

    def _poll(self) -> None:
        """Follow the register, and find the ledgers that have new events."""
        now = time.monotonic()
        current: dict[str, _LedgerJobs] = {}
        unreadable: dict[str, str] = {}
        try:
            names = self._ledgers.register.names()
        except OSError:
            return  # the service's own health check reports this
        for name in names:
            try:
                slot = self._ledgers.slot(name)
            except (CannotRun, OSError) as damaged:
                unreadable[opening_incident_name(name)] = str(damaged)
                continue
            ledger_jobs = self._jobs_by_ledger.get(name)
            if ledger_jobs is None or ledger_jobs.slot is not slot:
                ledger_jobs = _LedgerJobs(slot, self._ledgers, self._leaving)
            current[name] = ledger_jobs
            ledger_jobs.poll(now)
        self._former += [
            ledger_jobs
            for name, ledger_jobs in self._jobs_by_ledger.items()
            if current.get(name) is not ledger_jobs
        ]
        self._jobs_by_ledger, self._listing_faults = current, unreadable
        for ledger_jobs in self._former:
            ledger_jobs.release()
        self._former = [ledger_jobs for ledger_jobs in self._former if ledger_jobs.tools]

    def _start_due_jobs(self, ledgers: list[_LedgerJobs], kinds: tuple[str, ...]) -> bool:
        """Start the due jobs that the concurrency limits allow; return whether any began."""
        now = time.monotonic()
        any_began = False
        for kind in kinds:
            running = [
                _RunningJob(job.slow, now - began)
                for job in (ledger_jobs.jobs[kind] for ledger_jobs in ledgers)
                if (began := job.began) is not None
            ]
            for ledger_jobs in _with_due_job(ledgers, kind, now):
                job = ledger_jobs.jobs[kind]
                if not _has_room(job, running):
                    continue
                running.append(_RunningJob(job.slow, seconds_so_far=0.0))
                job.began, job.due = now, _NEVER
                any_began = True
                with suppress(Exception):  # without its tools the job is tried again
                    ledger_jobs.open_tools()
                arguments = (ledger_jobs, kind)
                threading.Thread(target=self._run_job, args=arguments, daemon=True).start()
        return any_began

    def _run_job(self, ledger_jobs: _LedgerJobs, kind: str) -> None:
        ledger_jobs.run(kind)
        self._ended.set()


def _with_due_job(ledgers: list[_LedgerJobs], kind: str, now: float) -> list[_LedgerJobs]:
    """Return the ledgers whose job of this kind may start: those with new events first."""

    def priority(ledger_jobs: _LedgerJobs) -> tuple[bool, float]:
        is_idle = ledger_jobs.active_until < now
        return is_idle, ledger_jobs.jobs[kind].due

    waiting = (
        ledger_jobs
        for ledger_jobs in ledgers
        if ledger_jobs.jobs[kind].due <= now and ledger_jobs.may_begin(kind)
    )
    return sorted(waiting, key=priority)


def _has_room(job: _Job, running: list[_RunningJob]) -> bool:
    """Return whether a job may start beside the `running` ones of its kind.

    A slow job competes with slow ones; a fast job with those that are still fast.
    """
    if len(running) >= MOST_AT_ONCE:
        return False
    if job.slow:
        return sum(other.was_slow for other in running) < SLOW_AT_ONCE
    still_fast = (not other.was_slow and other.seconds_so_far < SLOW_SECONDS for other in running)
    return sum(still_fast) < AT_ONCE
