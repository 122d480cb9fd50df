"""Report each hosted ledger's state to the operator, without revealing any of its contents.

No ledger is opened. The checks read a few files, run a few short queries, and test that
the web service's own database login still works. A fault is a message in Vietnamese about
one failing part of the service (`ServicePart`), such as the disk, the database or the keys.
An "act" is a command, and `data` is a ledger's directory.
"""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, Literal

from psycopg import Connection

from ledger.journal.event_rows import last_position
from ledger.journal.migrations import needs_migration
from ledger.journal.server.closing import is_closed
from ledger.kernel.time_limit import call_with_timeout
from ledger.log.alarm import CannotRun
from ledger.log.restored import restore_mark
from ledger.log.view import Cosigner
from ledger.operations.bootstrap import first_log, log_view, promise_file
from ledger.operations.failed_acts import failed_act
from ledger.operations.health import (
    CHECK_TIMEOUT_SECONDS,
    Faults,
    LedgerHealth,
    ServicePart,
    shared_faults,
)
from ledger.operations.hosting.not_served import why_not_served
from ledger.operations.hosting.outcomes import LastRun, last_outcome
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.saved_keys import keys_unsaved
from ledger.operations.hosting.upgraded import NOT_MIGRATED
from ledger.operations.probes import reports_trouble
from ledger.operations.troubles import error_for_operator
from ledger.proofs.signing.promises import last_promised
from ledger.settings import Settings

SILENT = "không trả lời: đĩa hoặc cơ sở dữ liệu của sổ bị treo"
NOT_SERVED = "dịch vụ chưa mở được sổ này; nguyên nhân ở đầu ra lỗi của dịch vụ"
_RESTORED = (
    "vừa phục hồi, chưa ghi tiếp được: cần «thidua --ledger {} log succeed», kèm --as, --reason "
    "và --document"
)
HIDDEN_PARTS = frozenset({ServicePart.DATABASE, ServicePart.HISTORY, ServicePart.KEYS})
"""The parts whose faults a check of files alone can miss, as it takes a query to find them."""
_WATCHED = "watched"
"""The name of an empty marker file in the ledger's directory.

It exists while one of `HIDDEN_PARTS` has a fault, so that later checks keep querying the database.
"""
_COMMAND = re.compile(r"(?<=«thidua )(?=(?:keys|log|migrate|rebuild|verify)\b)")
"""Matches the place to insert `--ledger NAME` in a shell command that a fault's message quotes."""

Stage = Literal["EMPTY", "OPEN", "MOVED"]
STAGES: dict[Stage, str] = {
    "EMPTY": "chờ người quản trị đầu tiên",
    "OPEN": "đang dùng",
    "MOVED": "đã chuyển đi, chỉ còn xem",
}


@dataclass(slots=True)
class LedgerState:
    """What the operator sees of a ledger. Whatever could not be found out is None."""

    name: str
    last_backup: LastRun | None = None
    last_verification: LastRun | None = None
    host: str | None = None
    address: str | None = None
    stage: Stage | None = None
    last_witness: Cosigner | None = None
    """Who cosigned the newest checkpoint last; a remote witness comes before the local one."""
    faults: list[str] = field(default_factory=list)
    """The faults as lines to print, in Vietnamese; empty if the ledger is healthy."""
    faults_by_part: Faults = field(default_factory=dict)
    """The faults for programs to look up: maps each failing part of the service to its message."""
    keys_unsaved: bool = False
    """Whether the ledger's current keys or own settings are not known to have a saved copy."""
    reports_trouble: str | None = None
    """The last error in copying to the reporting database; only set if there are no `faults`."""


def states_of(register: Register, names: Iterable[str] | None = None) -> Iterator[LedgerState]:
    """Yield the states of the named ledgers, or of all, with a timeout for each.

    The shared disk and database server are checked once, so a hung server delays only once.
    """
    common_faults = shared_faults(register.service, register.server)
    for name in register.names() if names is None else names:
        ask = partial(state_of, register, name, common_faults=common_faults)
        try:
            # The arguments are timeout, key and function. Calls with equal keys share a thread;
            # the function serves as its own unique key, so this call is shared with no other.
            yield call_with_timeout(3 * CHECK_TIMEOUT_SECONDS, ask, ask)
        except TimeoutError:
            yield unresponsive_state(name)


def unresponsive_state(name: str) -> LedgerState:
    """Return the state of a ledger that does not answer."""
    return LedgerState(name, faults=[SILENT], faults_by_part={ServicePart.ACTS: SILENT})


def state_of(
    register: Register, name: str, *, common_faults: Faults | None = None, sparing: bool = False
) -> LedgerState:
    """Return a ledger's state, however damaged it is.

    `common_faults` are those of the disk and server that all ledgers share. With `sparing`,
    only files are checked, unless the last command failed or is not yet in a checkpoint, the
    service could not open the ledger, or an earlier call in any process left the marker file
    `watched`.
    """
    state, data = LedgerState(name), register.directory / name
    state.last_backup = last_outcome(data, "backup")
    state.last_verification = last_outcome(data, "verification")
    try:
        settings, state.host = register.settings_of(name), register.listing(name).host
    except CannotRun as damaged:
        state.faults, state.faults_by_part = [str(damaged)], {ServicePart.ACTS: NOT_SERVED}
        return state
    state.address = settings.address
    common_faults = common_faults or {}
    faults: Faults = {}
    if register.name_for_host(state.host) != name:
        faults[ServicePart.ACTS] = f"một sổ khác cũng ghi tên miền {state.host}"
    try:
        # This runs even without `sparing`, because it sets `state.last_witness`.
        is_quiet = _is_at_rest(settings, state) and not (data / _WATCHED).exists()
        sparing = sparing and is_quiet
        state.keys_unsaved = not sparing and keys_unsaved(settings)
        if restore_mark(first_log(settings)):
            faults[ServicePart.HISTORY] = _RESTORED.format(name)
    except Exception as error:  # noqa: BLE001 — damage of any kind is what is looked for
        faults[ServicePart.LOG] = error_for_operator(error)
    health = LedgerHealth(
        settings, None if sparing else settings.database_url, common_faults=common_faults
    )
    # `health.faults()` calls this hook with its database connection, before its own queries.
    health.before_database_checks = partial(_note_stage, state)
    faults = health.faults() | faults
    if not faults and why_not_served(data):  # its reason may quote what the ledger holds
        faults[ServicePart.ACTS] = NOT_SERVED
    if not (sparing or common_faults):
        _note_watched(data, faults)
    if settings.reports and not faults:
        state.reports_trouble = reports_trouble(data)
    state.faults_by_part = {
        part: _COMMAND.sub(f"--ledger {name} ", settings.without_secrets(cause))
        for part, cause in faults.items()
    }
    state.faults = [
        cause if part is ServicePart.ACTS else f"{part.value}: {cause}"
        for part, cause in state.faults_by_part.items()
    ]
    return state


def _note_watched(data: Path, faults: Faults) -> None:
    """Create the marker file if one of `HIDDEN_PARTS` has a fault; otherwise remove it."""
    with suppress(OSError):
        if faults.keys() & HIDDEN_PARTS:
            (data / _WATCHED).touch()
        else:
            (data / _WATCHED).unlink()


def _note_stage(state: LedgerState, connection: Connection[Any]) -> str | None:
    """Set `state.stage` from the database, or return a fault if its schema needs migrating."""
    if needs_migration(connection):
        return NOT_MIGRATED
    events = last_position(connection)
    if is_closed(connection):
        state.stage = "MOVED"
    else:
        state.stage = "OPEN" if events else "EMPTY"
    return None


def _is_at_rest(settings: Settings, state: LedgerState) -> bool:
    """Return whether the last command was recorded and is covered by a checkpoint.

    Also False if the service could not open the ledger. It sets `state.last_witness` too.
    """
    view = log_view(settings)
    promises = promise_file(settings)
    if checkpoint := view.published():
        cosigners = view.witnesses(checkpoint)
        state.last_witness = max(cosigners, key=lambda w: (not w.here, w.at), default=None)
    # The promise file lists the positions of the events confirmed to users. The transparency log
    # has one leaf per event, so it covers them all once its size reaches the last position.
    is_proven = last_promised(promises) <= view.size()
    return is_proven and failed_act(promises) is None and not why_not_served(settings.data)
