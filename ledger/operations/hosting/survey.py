"""Collect the states of all hosted ledgers in parallel, so that a hung one delays no other."""

import threading
from time import monotonic

from ledger.operations.health import Faults, shared_faults, with_directory_timeout
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.state import LedgerState, state_of, unresponsive_state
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
        """Take the list of hosted ledgers, and the seconds after which one counts as unresponsive.

        With `sparing`, a probe of a healthy ledger usually checks only files (see `state_of`). That
        suits a survey that is asked all the time.
        """
        self._register, self._patience, self._sparing = register, patience, sparing
        self._changed = threading.Condition()
        self._states: dict[str, LedgerState] = {}
        self._common_faults: Faults = {}
        self._probing_since: dict[str, float] = {}
        """Since when each ledger is being asked."""
        self._round_ended_at: float | None = -float("inf")
        """When the last round had asked its last ledger; None while one is under way."""

    def states(self, common_faults: Faults | None = None) -> dict[str, LedgerState | None]:
        """Return each ledger's state by name; None for one that has not answered yet.

        Raises DirectoryTimeout if the register's directory does not respond.
        """
        register = self._register
        if common_faults is None:
            common_faults = shared_faults(register.service, register.server)
        names = with_directory_timeout(register.directory, register.names)
        with self._changed:
            if self._round_ended_at is not None and (
                common_faults.keys() != self._common_faults.keys()
                or monotonic() - self._round_ended_at > FRESH_SECONDS
                or not {*names} <= {*self._states, *self._probing_since}
            ):
                self._round_ended_at, self._states, self._common_faults = None, {}, common_faults
                threading.Thread(target=self._run_round, args=(names,), daemon=True).start()
            deadline = monotonic() + self._patience * 1.5
            while (now := monotonic()) < deadline and not all(map(self._known_state, names)):
                self._changed.wait(min(deadline - now, _STEP_SECONDS))
            return {name: self._known_state(name) for name in names}

    def _known_state(self, name: str) -> LedgerState | None:
        if name in self._probing_since and monotonic() - self._probing_since[name] > self._patience:
            return unresponsive_state(name)
        return self._states.get(name)

    def _run_round(self, names: list[str]) -> None:
        """Probe a few ledgers at a time; a slow one stops counting against that limit."""
        try:
            for name in names:
                with self._changed:
                    self._changed.wait_for(self._has_room, _STEP_SECONDS)
                    if name in self._probing_since:
                        continue
                    self._probing_since[name] = monotonic()
                threading.Thread(target=self._probe, args=(name,), daemon=True).start()
        finally:
            with self._changed:
                self._round_ended_at = monotonic()

    def _has_room(self) -> bool:
        lately = monotonic() - _STEP_SECONDS
        return sum(since > lately for since in self._probing_since.values()) < _AT_ONCE

    def _probe(self, name: str) -> None:
        state = LedgerState(name, faults=["không đọc được tình trạng của sổ"])
        try:
            state = state_of(
                self._register, name, common_faults=self._common_faults, sparing=self._sparing
            )
        finally:
            with self._changed:
                self._states[name] = state
                del self._probing_since[name]
                self._changed.notify_all()
