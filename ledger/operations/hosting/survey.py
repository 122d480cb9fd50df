"""Collect the states of all hosted ledgers in parallel, so that a hung one delays no other."""

import threading
from time import monotonic

from ledger.operations.health import Faults, in_time, shared_faults
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.state import LedgerState, silent, state_of
from ledger.operations.probes import CONNECT_SECONDS

FRESH_SECONDS = 15
"""How long a round's answers are used."""
PATIENCE_SECONDS = CONNECT_SECONDS + 1
"""After this a ledger counts as silent; a database that does not answer says so earlier."""
_AT_ONCE, _STEP_SECONDS = 4, 0.25


class Survey:
    """A cache of ledger states, refreshed on demand. Thread-safe, with one probe per ledger."""

    def __init__(
        self, register: Register, *, patience: float = PATIENCE_SECONDS, sparing: bool = False
    ) -> None:
        """Take the register, and how many seconds a ledger and a reader wait at most.

        `sparing` as for `state_of`, for a survey that is asked all the time.
        """
        self._register, self._patience, self._sparing = register, patience, sparing
        self._changed = threading.Condition()
        self._states: dict[str, LedgerState] = {}
        self._shared: Faults = {}
        self._asked: dict[str, float] = {}
        """Since when each ledger is being asked."""
        self._ended: float | None = -float("inf")
        """When the last round had asked its last ledger; None while one is under way."""

    def states(self, common_faults: Faults | None = None) -> dict[str, LedgerState | None]:
        """Return each ledger's state by name; None for one that has not answered yet.

        Raises Hanging if the register's directory does not respond.
        """
        register = self._register
        common_faults = (
            shared_faults(register.service, register.server)
            if common_faults is None
            else common_faults
        )
        names = in_time(register.directory, register.names)
        with self._changed:
            if self._ended is not None and (
                common_faults.keys() != self._shared.keys()
                or monotonic() - self._ended > FRESH_SECONDS
                or not {*names} <= {*self._states, *self._asked}
            ):
                self._ended, self._states, self._shared = None, {}, common_faults
                threading.Thread(target=self._round, args=(names,), daemon=True).start()
            last = monotonic() + self._patience * 1.5
            while (now := monotonic()) < last and not all(
                self._known_state(name) for name in names
            ):
                self._changed.wait(min(last - now, _STEP_SECONDS))
            return {name: self._known_state(name) for name in names}

    def _known_state(self, name: str) -> LedgerState | None:
        if name in self._asked and monotonic() - self._asked[name] > self._patience:
            return silent(name)
        return self._states.get(name)

    def _round(self, names: list[str]) -> None:
        """Probe a few ledgers at a time; a slow one stops counting against that limit."""
        try:
            for name in names:
                with self._changed:
                    self._changed.wait_for(self._has_room, _STEP_SECONDS)
                    if name in self._asked:
                        continue
                    self._asked[name] = monotonic()
                threading.Thread(target=self._ask, args=(name,), daemon=True).start()
        finally:
            with self._changed:
                self._ended = monotonic()

    def _has_room(self) -> bool:
        lately = monotonic() - _STEP_SECONDS
        return sum(since > lately for since in self._asked.values()) < _AT_ONCE

    def _ask(self, name: str) -> None:
        state = LedgerState(name, faults=["không đọc được tình trạng của sổ"])
        try:
            state = state_of(
                self._register, name, common_faults=self._shared, sparing=self._sparing
            )
        finally:
            with self._changed:
                self._states[name] = state
                del self._asked[name]
                self._changed.notify_all()
