"""The ledgers of one process: checked and opened on demand, and closed when idle.

The "register" is the directory of all ledgers, and a "listing" is one ledger's entry in it. Each
ledger has a `Slot` here, which is replaced when its listing changes. A "check" is the set of
start-up checks that a ledger must pass before it is served.
"""

import gc
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from typing import NamedTuple, Self

from starlette.types import ASGIApp

from api.heavy_work import WAIT_SECONDS, LedgerShare
from api.incidents import Cause, Incidents
from api.metrics import Metrics
from api.opening import ServedLedger, believed, why_not_opened
from ledger.journal.server.connection_budget import BUDGET
from ledger.operations.bootstrap import Addresses, CannotRun, keyring, log_directory, warning_about
from ledger.operations.first_start.address import forget_used_address
from ledger.operations.hosting.listing import Listing
from ledger.operations.hosting.not_served import note_not_served
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.upgraded import upgraded_addresses
from ledger.operations.troubles import lost_database_advice
from ledger.proofs.signing.keys import APP, KeyUnusable
from ledger.settings import Settings


class Limits(NamedTuple):
    """What one process spends on its ledgers; times are in seconds."""

    connections: int = 80
    """For all ledgers together."""
    most_open: int = 40
    """With more open ledgers than this, the least recently used are closed."""
    idle: float = 600.0
    """An unused ledger is closed after this time. A passed check stays valid for as long."""
    idle_connection: float = 60.0
    retry: float = 10.0
    """A ledger that could not be opened is tried again after this time."""
    tick: float = 1.0
    """How often to poll the register, and the ledgers' promise files for new events."""
    visit: float = 120.0
    """How often a ledger without new events is asked for work that is due."""


class NotOpened(Exception):  # noqa: N818 — an answer; the operator was told the cause
    """A ledger cannot be served now."""


class CheckedLedger(NamedTuple):
    """A ledger that has passed the checks of a service's start, and when it did."""

    settings: Settings
    addresses: Addresses
    has_log: bool
    checked_at: float


@dataclass(eq=False)
class Slot:
    """One ledger of the register; `served` and `app` are set while it is open.

    `share` is its quota of the process's work queues, `refusal` says why it last failed to open,
    and `users` counts the `using` blocks that keep it open.
    """

    listing: Listing
    share: LedgerShare = field(default_factory=LedgerShare)
    opening_lock: threading.Lock = field(default_factory=threading.Lock)
    checked: CheckedLedger | None = None
    served: ServedLedger | None = None
    app: ASGIApp | None = None
    refusal: str | None = None
    retry_at: float = 0.0
    users: int = 0
    used_at: float = 0.0


class OpenLedgers:
    """The slots of one process. Within its `with` block a thread closes the idle ledgers."""

    def __init__(
        self, register: Register, incidents: Incidents, metrics: Metrics, limits: Limits
    ) -> None:
        """Take where failures are reported and requests are counted."""
        self.register, self.limits = register, limits
        self._incidents, self._metrics = incidents, metrics
        self.ever_checked: set[str] = set()
        """The names of the ledgers that have passed their checks since the start."""
        self._slots: dict[str, Slot] = {}
        self._former: list[Slot] = []
        """Slots that are no longer current; each is closed after its last request."""
        self._lock = threading.Lock()
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._run, name="ledgers", daemon=True)

    def slot(self, name: str) -> Slot:
        """Return a ledger's slot, a new one if its listing changed.

        Raises CannotRun if the ledger has no listing.
        """
        listing = self.register.listing(name)
        with self._lock:
            slot = self._slots.get(name)
            if slot is None or slot.listing != listing:
                self._former += [slot] if slot else []
                slot = self._slots[name] = Slot(listing)
            return slot

    @contextmanager
    def using(self, slot: Slot) -> Iterator[None]:
        """Keep a ledger from being closed within the block."""
        with self._lock:
            slot.users += 1
            if self._slots.get(slot.listing.name) is not slot and slot not in self._former:
                self._former.append(slot)  # it was given up since the request found it
        try:
            yield
        finally:
            with self._lock:
                slot.users -= 1
                slot.used_at = time.monotonic()

    def open(self, slot: Slot) -> ASGIApp:
        """Return a ledger's application, opening the ledger if necessary.

        Call this within `using`. Raises NotOpened if the ledger cannot be opened.
        """
        with self._opening_attempt(slot):
            if slot.app is None:
                last_check = slot.checked
                recent = last_check and time.monotonic() - last_check.checked_at < self.limits.idle
                served_ledger = self._open_ledger(slot, last_check if recent else None)
                incidents = _LedgerIncidents(slot.listing.name, self._incidents, served_ledger)
                app = served_ledger.application(incidents, self._metrics)
                slot.served, slot.app = served_ledger, app
            return slot.app

    def check(self, slot: Slot) -> None:
        """Open, check and close a ledger, unless it is checked. Raises NotOpened on failure."""
        with self._opening_attempt(slot):
            if slot.checked is None:
                self._open_ledger(slot, None).close()

    def open_names(self) -> list[str]:
        """Return the names of the ledgers that are open."""
        with self._lock:
            return sorted(name for name, slot in self._slots.items() if slot.app)

    def checked_ledgers(self) -> list[tuple[Settings, str]]:
        """Return the settings and the owner's address of each ledger that has been checked."""
        with self._lock:
            checks = [slot.checked for slot in self._slots.values()]
        return [(ledger.settings, ledger.addresses.owner) for ledger in checks if ledger]

    def faults(self) -> dict[str, str]:
        """Return why ledgers could not be opened, by the names of their incidents."""
        with self._lock:
            return {
                opening_incident_name(name): slot.refusal
                for name, slot in self._slots.items()
                if slot.refusal
            }

    def __enter__(self) -> Self:
        """Limit the process's connections, and start the thread."""
        BUDGET.limit = self.limits.connections
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Close all ledgers."""
        self._stopping.set()
        self._thread.join()
        for slot in (*self._slots.values(), *self._former):
            if slot.served:
                slot.served.close()
        BUDGET.limit = None

    @contextmanager
    def _opening_attempt(self, slot: Slot) -> Iterator[None]:
        """Serialise the attempts to open a ledger.

        On failure, report an incident, delay the next attempt, and raise NotOpened.
        """
        name = slot.listing.name
        data = self.register.directory / name
        if not slot.opening_lock.acquire(timeout=WAIT_SECONDS):
            self._incidents.report(
                opening_incident_name(name), lambda: "việc mở sổ đang bị treo", seen=True
            )
            raise NotOpened
        try:
            if time.monotonic() < slot.retry_at:
                raise NotOpened
            try:
                with warning_about(name):
                    yield
            except Exception as error:  # noqa: BLE001 — whatever it is, it is this ledger's alone
                _, says = why_not_opened(error, self._settings_to_mask(name))
                says = lost_database_advice(error) or says
                slot.checked, slot.refusal = None, says
                slot.retry_at = time.monotonic() + self.limits.retry
                note_not_served(data, says)
                self._incidents.report(opening_incident_name(name), partial(str, says), seen=True)
                raise NotOpened from None
            slot.refusal = None
            note_not_served(data, None)
        finally:
            slot.opening_lock.release()

    def _settings_to_mask(self, name: str) -> Settings:
        with suppress(Exception):
            return self.register.settings_of(name)
        return self.register.service

    def _open_ledger(self, slot: Slot, last_check: CheckedLedger | None) -> ServedLedger:
        """Open a ledger, and run the start-up checks unless `last_check` is given."""
        settings = self.register.settings_of(slot.listing.name)
        addresses = last_check.addresses if last_check else upgraded_addresses(settings)
        pool = min(max(self.limits.connections // 4, 4), 8)
        with ExitStack() as failing:
            # The log's rounds go on while a ledger is closed, so its status is never outdated.
            served_ledger = ServedLedger(
                settings, addresses.service, believed(settings), pool=pool, since=0
            )
            failing.enter_context(closing(served_ledger))
            if last_check:
                served_ledger.prepare_to_serve(has_log=last_check.has_log)
            else:
                log = served_ledger.check(
                    addresses, lambda _, ledger: forget_used_address(ledger, settings.data)
                )
                slot.checked = CheckedLedger(settings, addresses, log is not None, time.monotonic())
                self.ever_checked.add(slot.listing.name)
            failing.pop_all()
        return served_ledger

    def _run(self) -> None:
        while not self._stopping.wait(self.limits.tick):
            BUDGET.close_unused(time.monotonic() - self.limits.idle_connection)
            if self._close_unwanted():
                gc.collect()  # an application's parts refer to each other

    def _is_current(self, slot: Slot) -> bool:
        """Return whether a ledger's listing is unchanged and, if open, its log is the same."""
        with suppress(CannotRun, OSError):
            served_ledger = slot.served
            view = served_ledger and served_ledger.ledger.log
            if served_ledger and view and view.directory != log_directory(served_ledger.settings):
                return False
            return self.register.listing(slot.listing.name) == slot.listing
        return False

    def _close_unwanted(self) -> bool:
        """Close the ledgers that are idle, too many, changed or gone; return whether any was."""
        for name, slot in list(self._slots.items()):
            if not self._is_current(slot):
                with self._lock:
                    if self._slots.get(name) is slot:
                        self._former.append(self._slots.pop(name))
        idle_before = time.monotonic() - self.limits.idle
        keyless = [slot for slot in list(self._slots.values()) if _lacks_key_file(slot)]
        with self._lock:
            open_slots = sorted(
                (s for s in self._slots.values() if s.app), key=lambda s: -s.used_at
            )
            surplus = [
                slot
                for rank, slot in enumerate(open_slots)
                if (rank >= self.limits.most_open or slot.used_at < idle_before)
                and slot not in keyless
            ]
            to_close = []
            for slot in (*surplus, *self._former):
                if slot.served and not slot.users:
                    to_close.append(slot.served)
                    slot.served = slot.app = None
            self._former = [slot for slot in self._former if slot.users]
        for served_ledger in to_close:
            with suppress(OSError):
                served_ledger.close()
        return bool(to_close)


def _lacks_key_file(slot: Slot) -> bool:
    """Return whether closing a ledger may lose the last copy of its signing key."""
    with suppress(KeyUnusable, OSError):
        served_ledger = slot.served
        return served_ledger is not None and APP in keyring(served_ledger.settings).missing_roles()
    return False


def incident_name(name: str, subject: str) -> str:
    """Return the name of an incident of one ledger."""
    return f"sổ {name}: {subject}"


def opening_incident_name(name: str) -> str:
    """Return the name of the incident of a ledger that cannot be opened."""
    return incident_name(name, "chưa mở được")


class _LedgerIncidents(Incidents):
    """The incidents of one ledger, reported to the service's under its name."""

    def __init__(self, name: str, service: Incidents, ledger: ServedLedger) -> None:
        super().__init__()
        self._name, self._service, self._served = name, service, ledger

    def report(
        self,
        name: str,
        cause: Cause,
        request: str | None = None,
        *,
        seen: bool = False,
    ) -> None:
        mask: Callable[[str], str] = self._served.settings.without_secrets
        self._service.report(
            incident_name(self._name, name), lambda: mask(cause()), request, seen=seen
        )

    def failing_parts(self) -> frozenset[str]:
        return self._served.failing_parts()
