"""A register of ledgers on the run's server."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ledger.journal.migrations import migrate
from ledger.operations.bootstrap.database import ensure_read_models
from ledger.operations.hosting.adding import add_ledger, drop_database
from ledger.operations.hosting.register import Register
from ledger.settings import Settings
from tests import server


def _migrate(owner: str) -> None:
    migrate(owner, role=None)
    ensure_read_models(owner)


@contextmanager
def registered(postgres: str, directory: Path, *names: str, **settings: Any) -> Iterator[Register]:
    """Yield a register with empty ledgers at NAME.localhost; drop its databases at the end."""
    register = Register(Settings(ledgers=directory, database_url=postgres, **settings), postgres)
    for name in names:
        add_ledger(register, name, template=server.template(postgres, _migrate, "without_role"))
    first = register.listings()
    try:
        yield register
    finally:
        for listing in [*first, *register.listings()]:
            drop_database(postgres, listing.database)
