"""Incidents (sự cố): failures of the running service, reported to the administrator.

Each cause gets one line, however many requests fail because of it: at once, then at growing
intervals with the count, and again when it is over. Lines name causes and request ids. They never
hold passwords, persons, query strings or requested paths.

The lines are for people, so they are not structured; programs read `/metrics`. A request id begins
with the day and time, so that an official can read it out and the administrator can find the line.
"""

import logging
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from typing import Self

from api.sign_in.keys import OLD_KEYS
from api.tracebacks import safe_traceback
from ledger.kernel.bilingual import join_messages
from ledger.kernel.terminal import printable
from ledger.kernel.values import VIETNAM

CHECK_SECONDS = 3.0
"""How often the parts of the service are checked."""
FIRST_REMINDER_SECONDS = 60.0
REMINDERS_GROW = 5
LAST_REMINDER_SECONDS = 3600.0
QUIET_SECONDS = 5.0
"""How long no request may have failed before a part is reported as working again."""
FORGOTTEN_SECONDS = 300.0
"""How long a cause without a health check must stay quiet before it is considered over."""
IDS_SHOWN = 5
KINDS_MAX = 100
"""How many different causes are tracked at a time."""
LEAVING_SECONDS = 2.0

Cause = Callable[[], str]
"""Returns the cause in words; may take seconds to find it, and may go on over further lines."""


@dataclass
class _Incident:
    """One cause, from the first failure to the end."""

    cause: Cause
    is_checkable: bool
    """Whether it can be checked, so that its end is known for certain."""
    since: datetime
    last: datetime
    failures: int = 0
    """How many failures it has caused."""
    reported_failures: int = 0
    ids: deque[str] = field(default_factory=lambda: deque(maxlen=IDS_SHOWN))
    words: str | None = None
    """What was reported of the cause; None: nothing yet."""
    has_reported_request: bool = False
    """Whether a failed request's id was reported; a health check may find the cause earlier."""
    remind_at: float = 0.0
    interval: float = FIRST_REMINDER_SECONDS


class Incidents:
    """All present incidents. Within its `with` block a thread checks them and writes the lines."""

    def __init__(
        self,
        faults: Callable[[], Mapping[str, str]] = dict,
        *,
        clean: Callable[[str], str] = str,
    ) -> None:
        """Take the health check, which returns causes by part, and a masker of secrets."""
        self._faults, self._clean = faults, clean
        self._open_incidents: dict[str, _Incident] = {}
        self._lock = threading.Lock()
        self._news = threading.Event()
        self._is_stopping = False
        self._thread = threading.Thread(target=self._run, name="incidents", daemon=True)

    def report(
        self, name: str, cause: Cause, request: str | None = None, *, seen: bool = False
    ) -> None:
        """Record a failure, and the request that failed because of it; returns at once.

        `seen` means that the periodic health check covers this cause, and so detects its end.
        """
        if self._thread.is_alive():
            self._note(name, cause, request, is_checkable=seen, failures=1)

    def _note(
        self, name: str, cause: Cause, request: str | None, *, is_checkable: bool, failures: int
    ) -> None:
        with self._lock:
            if name not in self._open_incidents:
                if len(self._open_incidents) >= KINDS_MAX:
                    return
                self._open_incidents[name] = _Incident(cause, is_checkable, _now(), _now())
                self._news.set()
            incident = self._open_incidents[name]
            incident.last = _now()
            incident.failures += failures
            if request is not None:
                incident.ids.append(request)
                if not incident.has_reported_request:
                    self._news.set()

    def failing_parts(self) -> frozenset[str]:
        """Return the names of the open incidents that the periodic health check covers."""
        with self._lock:
            return frozenset(
                name for name, incident in self._open_incidents.items() if incident.is_checkable
            )

    def __enter__(self) -> Self:
        """Start the thread that checks and reports."""
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Report what is pending, and stop."""
        self._is_stopping = True
        self._news.set()
        self._thread.join(LEAVING_SECONDS)

    def _run(self) -> None:
        look_at = time.monotonic()
        while not self._is_stopping:
            self._news.wait(max(0.0, look_at - time.monotonic()))
            self._news.clear()
            self._report_new()
            if time.monotonic() >= look_at and not self._is_stopping:
                self._check_parts()
                look_at = time.monotonic() + CHECK_SECONDS
        self._report_new()

    def _check_parts(self) -> None:
        """Check every part, and report new, continuing and finished incidents."""
        faults = self._faults()
        for name, words in faults.items():
            self._note(name, _fixed_cause(words), None, is_checkable=True, failures=0)
        self._report_new()
        with self._lock:
            snapshot = [
                (name, incident, incident.failures)
                for name, incident in self._open_incidents.items()
            ]
        for name, incident, times in snapshot:
            patience = QUIET_SECONDS if incident.is_checkable else FORGOTTEN_SECONDS
            if name not in faults and (_now() - incident.last).total_seconds() >= patience:
                self._end(name, incident, times)
            elif time.monotonic() >= incident.remind_at:
                self._remind(name, incident, faults.get(name))

    def _report_new(self) -> None:
        """Report new causes, each with the first request that failed."""
        with self._lock:
            new = [
                (name, incident, next(iter(incident.ids), None))
                for name, incident in self._open_incidents.items()
                if incident.words is None or (incident.ids and not incident.has_reported_request)
            ]
        for name, incident, request in new:
            details = ""
            if incident.words is None:
                cause = self._clean(describe_cause(incident.cause))
                incident.cause = _fixed_cause(cause)  # what it was found from need not be kept
                incident.words, _, details = cause.partition("\n")
                incident.remind_at = time.monotonic() + incident.interval
            incident.has_reported_request = request is not None
            incident.reported_failures = incident.failures
            request_note = f" (yêu cầu {request})" if request else ""
            _write(f"sự cố, {_headline(name, incident)}{request_note}", details)

    def _remind(self, name: str, incident: _Incident, words: str | None) -> None:
        """Report that an incident continues, if its check still fails or it has new failures."""
        incident.interval = min(incident.interval * REMINDERS_GROW, LAST_REMINDER_SECONDS)
        incident.remind_at = time.monotonic() + incident.interval
        if words is None and incident.failures == incident.reported_failures:
            return
        incident.words = self._clean(words) if words else incident.words
        incident.reported_failures = incident.failures
        _write(f"vẫn còn, {_headline(name, incident)}{_summary(incident)}")

    def _end(self, name: str, incident: _Incident, times: int) -> None:
        """Close an incident and report its end, unless its failure count is no longer `times`.

        The end of a single failure that no health check covers is not reported.
        """
        with self._lock:
            if incident.failures != times:
                return  # another request has just failed of it
            del self._open_incidents[name]
        if incident.is_checkable:
            _write(f"đã hết, {name}{_summary(incident)}")
        elif incident.failures > 1:
            _write(f"không lặp lại nữa, {name}{_summary(incident)}")


def describe_cause(cause: Cause) -> str:
    """Return the words for a cause, also if finding them fails."""
    try:
        return cause()
    except Exception as error:  # noqa: BLE001 — the line is written all the same
        return f"không rõ nguyên nhân ({type(error).__name__})"


def _headline(name: str, incident: _Incident) -> str:
    return f"{name}: {incident.words}" if incident.words else name


def _summary(incident: _Incident) -> str:
    """Return in Vietnamese how long an incident has lasted, and how many failures it caused."""
    since = f"; từ {incident.since:%H:%M:%S} đến {incident.last:%H:%M:%S}"
    if not incident.ids:
        return f"{since}, {incident.failures} lần" if incident.failures else since
    ids = ", ".join(incident.ids)
    return f"{since} có {incident.failures} yêu cầu không được phục vụ, gần nhất: {ids}"


class IncidentHandler(logging.Handler):
    """Turns log messages of libraries into incidents, so that they cannot flood standard error."""

    def __init__(self, incidents: Incidents) -> None:
        """Take the incidents to report to."""
        super().__init__(logging.WARNING)
        self._incidents = incidents

    def emit(self, record: logging.LogRecord) -> None:
        """Report a record under its logger and its first words."""
        words = record.getMessage().partition("\n")[0]
        if words.startswith(_REPORTED_ALREADY):
            return
        kind, placeholder, _ = str(record.msg).partition("\n")[0].partition("%")
        kind = kind[:80].rstrip(" :")
        details = words[len(kind) :].strip(" :") if placeholder else ""
        self._incidents.report(
            f"{record.name}: {kind}" if kind else record.name, _fixed_cause(details)
        )


_REPORTED_ALREADY = ("Exception in ASGI application", OLD_KEYS)
"""Log messages that are reported elsewhere: errors under the id of their request, and old keys of
an issuer by the check that also reports when new keys arrive."""


@contextmanager
def reporting_to(incidents: Incidents) -> Iterator[None]:
    """Within a `with` block, report what libraries log, and errors that end a thread."""
    handler, before = IncidentHandler(incidents), threading.excepthook

    def report_thread_error(args: threading.ExceptHookArgs) -> None:
        if args.exc_value is not None:
            name = args.thread.name if args.thread else "?"
            cause = partial(safe_traceback, args.exc_value)
            incidents.report(f"lỗi của chương trình, luồng {name} đã dừng", cause)

    logging.getLogger().addHandler(handler)
    threading.excepthook = report_thread_error
    try:
        yield
    finally:
        threading.excepthook = before
        logging.getLogger().removeHandler(handler)


def _fixed_cause(words: str) -> Cause:
    return lambda: words


def _now() -> datetime:
    return datetime.now(VIETNAM)


def _write(line: str, details: str = "") -> None:
    """Write an entry to the service's log. Only an entry's first line begins at the margin."""
    lines = [f"{_now().isoformat(timespec='seconds')} {line}", *details.splitlines()]
    with suppress(OSError, ValueError):  # it is closed, or on the very disk that is full
        sys.stderr.write(printable(join_messages("\n  ", lines)) + "\n")
        sys.stderr.flush()
