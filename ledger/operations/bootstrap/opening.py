"""Open a ledger: prepare its database, check its log and key, and set its clock.

An address is a connection string: the owner's may change the schema, the service's may not. Each
event gets an entry signed with the application's key, which is then added to a Merkle log. The
journal of promises is a file outside the database that lists the events confirmed to users.
"""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import date, datetime
from functools import partial
from pathlib import Path
from shlex import quote

from ledger.journal.checking.verdict import with_advice
from ledger.journal.entries import SignedEntries
from ledger.journal.recorder import LedgerDatastore, LedgerRecorder
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.system_errors import path_exists
from ledger.kernel.values import VIETNAM
from ledger.ledger import Ledger
from ledger.log.alarm import CannotRun
from ledger.log.view import LogView
from ledger.operations.bootstrap.database import owner_address, prepare
from ledger.operations.bootstrap.keys import adopt_recovered_key, make_trial_keys, note_public_keys
from ledger.operations.bootstrap.log import (
    keyring,
    log_view,
    promises,
    refuse_behind,
    settle_log,
    warn,
)
from ledger.operations.bootstrap.read_check import read_check
from ledger.operations.database_checks import refuse_mismatched_database
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.writing import ReadModelsInStep
from ledger.proofs.signing.keys import (
    AppKey,
    Keyring,
    origin_of,
)
from ledger.proofs.signing.promises import Promises
from ledger.settings import Settings, other_ledgers

POOL_SIZE = 12
"""Connections of one service: as many as it has threads that write."""


def today() -> date:
    """Return today's date in Vietnam, the default date of an act; rules never use it."""
    return datetime.now(VIETNAM).date()


@dataclass(frozen=True, slots=True)
class Addresses:
    """The database's address for the owner, and the one for the service."""

    owner: str
    service: str


@contextmanager
def addresses(
    settings: Settings, *, there: bool = False, despite_damage: bool = False
) -> Iterator[Addresses]:
    """Yield the addresses of a migrated database: the configured one, or the embedded one.

    `there` means that the ledger must exist already. Raises CannotRun if it then does not, or if
    DATABASE_URL is missing or names another ledger's database. With `despite_damage`, read models
    that cannot be rebuilt are no error.

    With the embedded database, and in a demo, a ledger without entries gets its keys here. Lost
    keys are never created again, but recorded events can be read and verified without them.
    """
    _name_other_ledgers(settings)
    with owner_address(settings, must_exist=there) as owner:
        refuse_mismatched_database(settings, owner)
        urls = Addresses(owner, prepare(owner, settings, despite_damage=despite_damage))
        settle_log(settings, owner)  # finishes the start of a new log, if a crash interrupted it
        adopt_recovered_key(owner, keyring(settings))
        if settings.database_url is None or settings.demo:
            make_trial_keys(owner, settings)
        note_public_keys(owner, keyring(settings))  # in the database, so that a dump has them
        yield urls


def _name_other_ledgers(settings: Settings) -> None:
    """Warn the root user of its other ledgers when a new one begins in the default directory."""
    is_new = settings.database_url is None and not path_exists(settings.data / "postgres")
    uses_default_directory = settings.ledgers is None and "data" not in settings.model_fields_set
    if is_new and uses_default_directory:
        for other in other_ledgers(settings.data):
            warn(
                both(
                    f"bắt đầu sổ mới trong {settings.data}; sổ đã có: "
                    f"THIDUA_DATA={quote(str(other))}",
                    f"Starting a new ledger in {settings.data}. Another exists: "
                    f"THIDUA_DATA={quote(str(other))}",
                )
            )


def open_ledger(  # noqa: PLR0913 — each is optional and named
    service: str,
    keys: Keyring | None,
    *,
    pool: int = POOL_SIZE,
    log: LogView | None = None,
    promises: Promises | None = None,
    recovers: bool = False,
    former: bool = False,
    named_by: Keyring | None = None,
    certificates: Path | None = None,
) -> Ledger:
    """Return a ledger at the service's address, with a reader of its log; the caller closes it.

    The application's key and the journal of promises are needed only when something is recorded.
    Without `keys` the ledger is read-only, and takes its name from the public keys in `named_by`.
    Reads are checked against the log and the public keys, as far as they are given.

    With `recovers`, a key that the ledger does not know may announce itself as the new signing key,
    over the owner's address. With `former`, a ledger that was restored to a point before its key
    was replaced may be signed with the old key.
    """
    naming = keys or named_by
    recorder = LedgerRecorder(
        LedgerDatastore(service, size=pool),
        ReadModelsInStep(PROJECTIONS),
        SignedEntries(
            keys.app if keys else _refuse_signing,
            promises,
            keyring=keys,
            recovers=recovers,
            former=former,
        ),
        read_check(log, naming),
    )
    ledger_name = partial(_ledger_name, naming) if naming else None
    return Ledger(recorder, today, log, named=ledger_name, certificates=certificates)


def _ledger_name(keys: Keyring) -> str:
    """Return the ledger's name from its application keys. Raises CannotRun if it is not unique."""
    names = {origin_of(app) for app in keys.known_app_keys()}
    if len(names) != 1:
        raise CannotRun(
            f"không rõ tên của sổ: các khóa công khai app*.vkey trong {keys.folder} phải cùng một "
            f"gốc, đang là: {', '.join(sorted(names)) or 'không khóa nào'}"
        )
    return names.pop()


@contextmanager
def configured(
    settings: Settings, *, write: bool = False, as_owner: bool = False, recovers: bool = False
) -> Iterator[Ledger]:
    """Yield the ledger that the settings name, over the service's address or the owner's.

    A ledger that does not exist is created only with `as_owner`. `recovers`: a key that the ledger
    does not know may be announced. With `write`, raises LedgerBehind if the database lacks signed
    or witnessed events.
    """
    with addresses(settings, there=not as_owner) as urls:
        keys = keyring(settings) if write else None
        if keys is not None:
            refuse_behind(settings, urls.service, keys)
        ledger = open_ledger(
            urls.owner if as_owner else urls.service,
            keys,
            pool=3,
            log=log_view(settings),
            promises=promises(settings) if write else None,
            recovers=recovers,
            named_by=keyring(settings),
            certificates=settings.certificates,
        )
        with closing(ledger):
            if warning := ledger.checked.verdicts.read().warning:
                warn(with_advice(extend_message(warning, before=both("CHÚ Ý: ", "WARNING:"))))
            yield ledger


def _refuse_signing() -> AppKey:
    raise RuntimeError("a ledger that was opened to be read records nothing")
