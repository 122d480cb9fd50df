"""Move a hosted ledger in (prepare its keys and database for a restore) or out of the register.

The register is the directory of the ledgers that one service hosts. A ledger's "listing" is its
file `ledger.toml` there. An "origin" is the name of a ledger's signed transparency log.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import psycopg

from ledger.journal.server.programs import SetupProblem
from ledger.kernel import durable
from ledger.ledger import DATABASE_AWAY
from ledger.log.alarm import CannotRun
from ledger.log.appointment import appointed_witness_address
from ledger.operations.bootstrap import keyring, log_view
from ledger.operations.database_checks import recorded_event_count
from ledger.operations.hosting.adding import (
    drop_database,
    has_database,
    lock_register,
    make_database,
)
from ledger.operations.hosting.listing import LISTING, REMOVED
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.shared_services import dismiss_from_reports
from ledger.operations.hosting.state import state_of
from ledger.operations.troubles import error_for_operator
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.keys import KeyUnusable, origin_of
from ledger.settings import Settings


def bring_keys(register: Register, source: Path, settings: Settings) -> None:
    """Copy the keys of a ledger that moves in from the directory `source`.

    Raises CannotRun if there is no application key, or a hosted ledger has the same log name:
    two copies of one ledger would sign two histories with one key.
    """
    keyring(settings).copy_from(source)
    if not (origins := _origins(settings)):
        raise CannotRun(f"trong {source} không có app.key: cần thư mục keys của sổ chuyển đến")
    for name in register.names():
        common_origins = set[str]()
        with suppress(CannotRun, KeyUnusable, MerkleError):  # that one cannot sign either
            common_origins = origins & _origins(register.settings_of(name))
        if common_origins:
            raise CannotRun(
                f"đây là khóa của sổ «{name}» đang có ở đây (nhật ký {common_origins.pop()}); "
                f"một sổ chỉ được ghi ở một nơi. Nếu «{name}» là bản cũ: "
                f"«thidua ledgers remove {name}»"
            )


def _origins(settings: Settings) -> set[str]:
    return {origin_of(app) for app in keyring(settings).known_app_keys()}


@contextmanager
def with_database_recreated(register: Register, name: str) -> Iterator[Settings]:
    """Yield a listed ledger's settings, with a new database if its own is lost.

    If the block fails before a ledger is in the new database, that is dropped again.
    """
    with lock_register(register):
        settings, database = register.settings_of(name), register.listing(name).database
        if has_database(register.server, database):
            yield settings
            return
        try:
            make_database(register.server, database, settings.data)
            yield settings
        except BaseException:
            with suppress(psycopg.Error):
                if not recorded_event_count(str(settings.database_url)):
                    drop_database(register.server, database)
            raise


def remove_ledger(register: Register, name: str, *, anyway: bool = False) -> list[str]:
    """Take a ledger out of the register by renaming its listing; return notes for the operator.

    It is also dismissed from the shared reporting database. Its own database and directory stay,
    since a service may still be writing there. Raises CannotRun if the ledger may be in use, unless
    `anyway` is set.
    """
    with lock_register(register):
        data = register.directory_of(name)
        state = None if anyway else state_of(register, name)
        stage = state and state.stage
        if state and stage is None:
            raise CannotRun(
                f"không biết sổ «{name}» đã chuyển đi chưa ({'; '.join(state.faults)}): hãy sửa "
                "trước; vẫn muốn đưa nó ra khỏi danh sách thì thêm --anyway"
            )
        if stage == "OPEN":
            raise CannotRun(
                f"sổ «{name}» chưa chuyển đi: hãy chạy «thidua --ledger {name} backup TỆP --move» "
                "trước; vẫn muốn đưa nó ra khỏi danh sách thì thêm --anyway"
            )
        try:
            notes = dismiss_from_reports(register, name)
        except (CannotRun, SetupProblem, psycopg.Error, *DATABASE_AWAY) as error:
            cause = register.service.without_secrets(error_for_operator(error))
            left = f"CHÚ Ý: chưa đưa được sổ «{name}» ra khỏi kho báo cáo chung ({cause})"
            log = "NHẬT_KÝ"
            with suppress(CannotRun, KeyUnusable):
                log = keyring(register.settings_of(name)).app().origin
            notes = [f"{left}: chủ kho hãy chạy «thidua reports dismiss {log}»."]
        with suppress(CannotRun, OSError):
            if stage != "EMPTY" and appointed_witness_address(log_view(register.settings_of(name))):
                notes.append(
                    "Ở nơi mới, sổ vẫn cần nhân chứng của nơi này cho đến khi ở đó chạy «thidua "
                    "log release-witness» hoặc đặt nhân chứng khác."
                )
        (data / LISTING).touch(0o600)  # a damaged ledger may have lost it
        durable.move(data / LISTING, data / REMOVED)
    return notes
