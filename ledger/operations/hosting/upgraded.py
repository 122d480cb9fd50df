"""Get a hosted ledger's database addresses for the service, which must not migrate it."""

from ledger.journal.migrations import needs_migration
from ledger.journal.server.connecting import connect
from ledger.operations.bootstrap import Addresses, CannotRun, addresses, owner_address
from ledger.settings import Settings

NOT_MIGRATED = "cơ sở dữ liệu không ở cấu trúc của bản này: xem «thidua ledgers migrate»"


def upgraded_addresses(settings: Settings) -> Addresses:
    """Return a ledger's addresses. Raises CannotRun if its database needs migrating."""
    with owner_address(settings, must_exist=True) as owner, connect(owner) as connection:
        if needs_migration(connection):
            raise CannotRun(NOT_MIGRATED)
    with addresses(settings, there=True) as urls:
        return urls
