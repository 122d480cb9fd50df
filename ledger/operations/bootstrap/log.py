"""Set up the transparency log at startup: which of its parts run here, and where its files are.

The log is a Merkle tree of the events, kept outside the database. A signer signs its
checkpoints and witnesses cosign them; the policy file lists their keys. The origin is a log's
name. Promises are the events confirmed to users, listed in a file. A successor is a new log,
begun after a restore has lost events. The home is the one directory that the database names as
holding the log. The parameters `service` and `owner` are connection strings of database roles.
"""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from pathlib import Path

from ledger.english.phrases import phrase
from ledger.journal.event_rows import last_position
from ledger.journal.log_history import successors
from ledger.kernel import durable
from ledger.kernel.chosen_language import mark_untranslated
from ledger.kernel.system_errors import path_exists
from ledger.kernel.terminal import printable
from ledger.log import guard
from ledger.log.alarm import CannotRun
from ledger.log.appointment import Appointment
from ledger.log.beginning import (
    PolicyUnusable,
    begin,
    missing_policy_message,
    policy_file,
    witness_file,
)
from ledger.log.entry_checks import Trust, connect_to_journal
from ledger.log.feeder import Feeder
from ledger.log.guard import CheckpointHolders, LedgerBehind
from ledger.log.history_check import expect_history
from ledger.log.home import expect_home, settle_home, stay_home
from ledger.log.integrator import Integrator
from ledger.log.restored import restore_mark
from ledger.log.running import RunningLog
from ledger.log.signer import RemoteSigner, Signer, SignerStateLost, last_signed
from ledger.log.succession import (
    activate_prepared,
    log_directories,
    log_name_of,
    prepared_directory,
    prepared_name,
    promise_file_of,
)
from ledger.log.view import LogView
from ledger.log.witness import Witness
from ledger.operations.database_checks import refuse_hosting_settings
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.keys import APP, LOG, WITNESS, Keyring, SigningKey, origin_of
from ledger.proofs.signing.promises import PromiseReader, Promises, PromisesBroken, last_promised
from ledger.proofs.signing.signatures import verify
from ledger.settings import Settings

REMOTE_WAIT_SECONDS = 1.0
"""How long a command that records waits for a remote witness or signer."""


def keyring(settings: Settings) -> Keyring:
    """Return the keyring for the configured key directory and the keys given in the settings."""
    refuse_hosting_settings(settings)
    key_texts = {APP: settings.app_key, LOG: settings.log_key, WITNESS: settings.witness_key}
    return Keyring(
        settings.keys or settings.data / "keys",
        {role: text for role, text in key_texts.items() if text is not None},
        settings.origin,
    )


def log_view(settings: Settings) -> LogView:
    """Return a reader of the ledger's current transparency log."""
    return LogView(log_directory(settings), verify)


def log_directory(settings: Settings) -> Path:
    """Return the directory of the current log: the last successor, or else the first log."""
    return log_directories(first_log(settings))[-1]


def first_log(settings: Settings) -> Path:
    """Return the directory of the ledger's first log, which contains all later ones."""
    refuse_hosting_settings(settings)
    return settings.log_home / "log"


def log_key(settings: Settings, keys: Keyring) -> SigningKey:
    """Return the current log's signing key, named after that log. Raises KeyUnusable if lost."""
    key = keys.log()
    return key.derived_for(log_name_of(log_directory(settings)) or key.name)


def settle_log(settings: Settings, conninfo: str) -> None:
    """Complete the start of a new log that was recorded, but is not in use here yet.

    Either a crash interrupted it, or it began elsewhere and this machine has only promises.
    Raises CannotRun if the log is still in the data directory, although THIDUA_SHARED is set.
    """
    is_in_data_directory = path_exists(policy_file(settings.data / "log"))
    if is_in_data_directory and not path_exists(policy_file(first_log(settings))):
        raise CannotRun(
            f"nhật ký của sổ còn ở {settings.data}: hãy dừng dịch vụ, chuyển log, promises và "
            f"log-home từ đó sang {settings.log_home} (THIDUA_SHARED) rồi chạy lại. Chưa ghi gì"
        )
    _follow_successor(settings, conninfo)
    if (next_origin := prepared_name(first_log(settings))) is None:
        return
    with connect_to_journal(conninfo) as connection:
        if any(next_origin == successor.origin for successor in successors(connection)):
            activate_prepared(first_log(settings), next_origin)


def _follow_successor(settings: Settings, conninfo: str) -> None:
    """On a machine that has only promises, begin new ones if a new log has begun elsewhere.

    The old ones name events that the ledger has openly lost, and would refuse every act.
    """
    if _has_log(settings) or not path_exists(promise_file(settings)):
        return
    with connect_to_journal(conninfo) as connection:
        new_logs = successors(connection)
    if new_logs and log_name_of(log_directory(settings)) != new_logs[-1].origin:
        draft = prepared_directory(first_log(settings))
        durable.replace(draft / "origin", f"{new_logs[-1].origin}\n".encode())
        durable.move(draft, draft.with_name(str(len(log_directories(first_log(settings))))))


def _has_log(settings: Settings) -> bool:
    """Say whether the log's files are here, or a key or a signer with which it would begin."""
    if settings.signer is not None or path_exists(policy_file(log_directory(settings))):
        return True
    in_files = Keyring(settings.keys or settings.data / "keys", {}, None)
    return settings.log_key is not None or LOG not in in_files.missing_roles()


def _has_external_database(settings: Settings) -> bool:
    """Return whether the database is external, so that other data directories may use it too."""
    return settings.database_url is not None or settings.app_url is not None


def open_log(settings: Settings, service: str, keys: Keyring) -> RunningLog | None:
    """Return the ledger's log, and create it if it is new; None if another machine has its key.

    Raises KeyUnusable if the log ran here and its key is lost, SecondLog if the ledger's log is in
    another directory, and another CannotRun if it cannot start.
    """
    directory = log_directory(settings)
    if (
        settings.signer is None
        and LOG in keys.missing_roles()
        and not path_exists(policy_file(directory))
    ):
        if copy := restore_mark(first_log(settings)):
            raise LedgerBehind(copy.says())
        return None
    signer = remote_signer(settings) or own_signer(settings, keys)
    if is_external := _has_external_database(settings):
        with connect_to_journal(service) as connection:
            settle_home(connection, settings.log_home)
    if isinstance(signer, Signer) and WITNESS not in keys.missing_roles():
        begin(directory, keys.known_app_keys(), log_key(settings, keys), signer, keys.witness())
    apps = keys.known_app_keys()
    origin = _origin(settings, keys)
    try:
        add_configured_witness(settings, keys)
    except (CannotRun, MerkleError, OSError) as reason:  # the log goes on with the policy it has
        warn(f"chưa ghi được nhân chứng của {settings.witness} vào chính sách: {reason}")
    authority = None
    if settings.tsa:
        from ledger.log.timestamps import TimestampAuthority  # noqa: PLC0415 — few commands need its library

        authority = TimestampAuthority(settings.tsa, time.monotonic, settings.tsa_roots)
    check_home = partial(stay_home, directory=settings.log_home)
    return RunningLog(
        directory,
        log_name_of(directory) or origin,
        Integrator(
            directory,
            service,
            Trust(origin, {app.key_id.hex(): app.public for app in apps}),
            published=log_view(settings).tile,
            promised=PromiseReader(promise_file(settings)).promises_after,
            connected=check_home if is_external else lambda _: None,
        ),
        signer,
        witness=_witness_here(directory, origin, keys),
        clock=posix_seconds,
        **({"stamp": authority.stamp} if authority else {}),
    )


def add_configured_witness(settings: Settings, keys: Keyring) -> None:
    """Add the configured witness, if any, to the log's policy.

    Raises CannotRun, MerkleError or OSError if its appointment file or the policy is unusable.
    """
    if settings.witness is not None:
        appointment = Appointment.parse(settings.witness.read_bytes(), str(settings.witness))
        view = log_view(settings)
        appointment.add_to_policy(view, log_name_of(view.directory) or _origin(settings, keys))


def refuse_behind(settings: Settings, service: str, keys: Keyring) -> None:
    """Refuse to record if the ledger lacks events of its log, as the log does at its start.

    This asks the local parts, and remote ones for a short time only. Without any log there is
    nothing to compare. Raises LedgerBehind, or another CannotRun, with the reason.
    """
    if copy := restore_mark(first_log(settings)):
        raise LedgerBehind(copy.says())
    refuse_second_log(settings, service)
    log_keepers = checkpoint_holders(settings, keys)
    if settings.signer is None and not path_exists(policy_file(log_keepers.view.directory)):
        with suppress(SignerStateLost):
            if log_keepers.signed().size:
                raise PolicyUnusable(missing_policy_message(log_keepers.view.directory))
        return
    guard.refuse_behind(service, log_keepers)


def missing_events(settings: Settings, owner: str) -> str | None:
    """Name the events that were confirmed to users or are in the log, and that a ledger lacks.

    Only the files here are read; `refuse_behind` asks the others before anything is recorded.
    """
    view, sizes = log_view(settings), [0]
    for size in (view.integrated_size, view.size, partial(last_promised, promise_file(settings))):
        with suppress(MerkleError, PromisesBroken, OSError, ValueError):
            sizes.append(size())
    with connect_to_journal(owner) as connection:
        first = last_position(connection) + 1
    last = max(sizes)
    if first > last:
        return None
    return (
        phrase("sự kiện số {position}", position=first)
        if first == last
        else phrase("các sự kiện từ số {first} đến số {last}", first=first, last=last)
    )


def refuse_second_log(settings: Settings, service: str) -> None:
    """Refuse a directory that has a log, or would begin one, if the ledger's is in another."""
    if _has_external_database(settings) and _has_log(settings):
        with connect_to_journal(service) as connection:
            expect_home(connection, settings.log_home)


def checkpoint_holders(settings: Settings, keys: Keyring) -> CheckpointHolders:
    """Return the holders of the log's checkpoints (signer, witnesses), with short timeouts."""
    view, ledger_name = log_view(settings), keys.app().origin
    origin = log_name_of(view.directory) or ledger_name
    remote = remote_signer(settings, patience=REMOTE_WAIT_SECONDS)
    local_signer = partial(last_signed, _signer_directory(settings), origin)

    def witnesses(policy: Policy) -> Feeder:
        witness = _witness_here(view.directory, ledger_name, keys)
        return Feeder(policy, witness, posix_seconds, patience=REMOTE_WAIT_SECONDS)

    return CheckpointHolders(view, origin, remote.last if remote else local_signer, witnesses)


def _origin(settings: Settings, keys: Keyring) -> str:
    """Return the ledger's name, which entries are signed for and which its first log has.

    It comes from the application's public keys and, unless the signer is remote, the log's key.
    Raises CannotRun unless these give exactly one name.
    """
    origins = {origin_of(app) for app in keys.known_app_keys()}
    if settings.signer is None:
        origins.add(keys.log().name)
    if len(origins) != 1:
        names = ", ".join(sorted(origins)) or "không khóa nào"
        raise CannotRun(
            f"khóa công khai của ứng dụng (app*.vkey trong thư mục khóa) và khóa của nhật ký phải "
            f"cùng một gốc, đang là: {names}"
        )
    return origins.pop()


def own_signer(settings: Settings, keys: Keyring) -> Signer:
    """Return the local signer. Raises KeyUnusable if the log's key cannot be read."""
    return Signer(_signer_directory(settings), log_key(settings, keys))


def _signer_directory(settings: Settings) -> Path:
    return log_directory(settings) / "signer"


def remote_signer(settings: Settings, **patience: float) -> RemoteSigner | None:
    """Return the remote signer, or None if there is none. Raises CannotRun without its secret."""
    if settings.signer is None:
        return None
    if settings.signer_secret is None:
        raise CannotRun("THIDUA_SIGNER cần đi cùng THIDUA_SIGNER_SECRET, bí mật chung với người ký")
    return RemoteSigner(settings.signer, settings.signer_secret, **patience)


def _witness_here(directory: Path, ledger_name: str, keys: Keyring) -> Witness | None:
    """Return the local witness, if the policy names this machine's key without an address.

    It knows only the log in that directory, even if the policy also lists earlier ones.
    """
    if WITNESS in keys.missing_roles():
        return None
    own_key = keys.witness()
    policy = LogView(directory, verify).policy()
    if policy is None or all(
        key.text() != own_key.vkey or name in policy.urls for name, key in policy.witnesses.items()
    ):
        return None
    origin = log_name_of(directory) or ledger_name
    logs = [key for key in policy.logs if key.name == origin]
    return Witness(witness_file(directory), own_key, logs, posix_seconds)


def posix_seconds() -> int:
    """Return the time by this machine's clock, in seconds since 1970."""
    return int(time.time())


def promise_file(settings: Settings) -> Path:
    """Return the path of the journal of promises; each successor log has its own."""
    return promise_file_of(log_directory(settings))


def promises(settings: Settings) -> Promises:
    """Return the journal of promises, which compares each new connection with the log."""
    at_home = _has_external_database(settings) and _has_log(settings)
    compare = partial(expect_history, view=log_view(settings), at_home=at_home)
    return Promises(promise_file(settings), warn, compare=compare)


_SUBJECT = ContextVar("subject", default="")


@contextmanager
def warning_about(name: str) -> Iterator[None]:
    """Let `warn` name one of many ledgers, within the block and in this thread or task."""
    before = _SUBJECT.set(f"sổ {name}: ")
    try:
        yield
    finally:
        _SUBJECT.reset(before)


def warn(says: str) -> None:
    """Write a line to standard error, for the person who starts the program."""
    line = _SUBJECT.get() + printable(mark_untranslated(says))
    print(line, file=sys.stderr)  # noqa: T201 — the purpose of this function
