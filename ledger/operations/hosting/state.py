"""The state of ledgers for their operator, without anything that they hold.

No ledger is opened: a state takes some files and one connection for three short statements.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from typing import Literal

from ledger.journal.event_rows import last_position
from ledger.journal.migrations import unfinished
from ledger.journal.server.closing import is_closed
from ledger.journal.server.connecting import connect
from ledger.log.alarm import CannotRun
from ledger.log.restored import restored
from ledger.log.view import Cosigner
from ledger.operations.bootstrap import first_log, keyring, log_view, promise_file
from ledger.operations.health import CONNECT_SECONDS, in_the_way, why_away
from ledger.operations.hosting.not_served import why_not_served
from ledger.operations.hosting.outcomes import LastRun, last_outcome, trouble_of
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.upgraded import NOT_MIGRATED
from ledger.proofs.signing.promises import last_promised
from ledger.settings import Settings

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
    """What is wrong, in Vietnamese; empty if the ledger is healthy."""


def states_of(register: Register, names: Iterable[str] | None = None) -> Iterator[LedgerState]:
    """Yield the states of these ledgers, or of all; a silent server is waited for only once."""
    away = why_away(register.server)
    for name in register.names() if names is None else names:
        yield state_of(register, name, away=away)


def state_of(register: Register, name: str, *, away: str | None = None) -> LedgerState:
    """Return a ledger's state, however damaged it is. `away`: why the server is not asked."""
    state, data = LedgerState(name), register.directory / name
    state.last_backup = last_outcome(data, "backup")
    state.last_verification = last_outcome(data, "verification")
    try:
        settings, state.host = register.settings_of(name), register.listing(name).host
    except CannotRun as damaged:
        state.faults.append(str(damaged))
        return state
    state.address = settings.address
    if register.name_at(state.host) != name:
        state.faults.append(f"một sổ khác cũng ghi tên miền {state.host}")
    checks: list[Callable[[Settings, LedgerState], str | None]] = [
        (lambda *_: away) if away else _database, _keys, _log,
    ]  # fmt: skip
    for check in checks:
        try:
            fault = check(settings, state)
        except Exception as error:  # noqa: BLE001 — damage of any kind is what is looked for
            fault = trouble_of(error)
        if fault:
            state.faults.append(register.service.without_secrets(fault))
    if not state.faults and why_not_served(data):  # its reason may quote what the ledger holds
        state.faults.append("dịch vụ chưa mở được sổ này; nguyên nhân ở đầu ra lỗi của dịch vụ")
    return state


def _database(settings: Settings, state: LedgerState) -> str | None:
    promised = last_promised(promise_file(settings))  # first, because the journal only grows
    patience = {"statement_timeout": f"{CONNECT_SECONDS}s"}
    with connect(
        str(settings.database_url), session=patience, connect_timeout=CONNECT_SECONDS
    ) as connection:
        if unfinished(connection):
            return NOT_MIGRATED
        events = last_position(connection)
        if events < promised:
            return "cơ sở dữ liệu thiếu sự kiện đã xác nhận: xem «thidua ledgers verify»"
        state.stage = "MOVED" if is_closed(connection) else "OPEN" if events else "EMPTY"
    return None


def _keys(settings: Settings, _: LedgerState) -> None:
    keys = keyring(settings)
    keys.app()
    if settings.signer is None:
        keys.log()


def _log(settings: Settings, state: LedgerState) -> str | None:
    view = log_view(settings)
    if published := view.published():
        cosigners = view.witnesses(published)
        state.last_witness = max(cosigners, key=lambda w: (not w.here, w.at), default=None)
    if restored(first_log(settings)):
        return f"vừa phục hồi, chưa ghi tiếp được: cần «thidua --ledger {state.name} log succeed»"
    return view.alarm() or "; ".join(in_the_way(view.directory / "status.json", 0)) or None
