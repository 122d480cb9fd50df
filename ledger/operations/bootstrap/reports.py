"""Build the `ReportKeeper`, which copies a ledger's data into the `reports` schema."""

from ledger.exports.reporting.keeper import ReportKeeper
from ledger.ledger import Ledger
from ledger.operations.bootstrap.opening import Addresses
from ledger.settings import Settings


def report_keeper(settings: Settings, addresses: Addresses, ledger: Ledger) -> ReportKeeper:
    """Return a ledger's report keeper. Raises CannotRun if the keys do not give the log's name.

    It writes to the database at `reports_url`, or else to the ledger's own. With `reports_consent`,
    rows go to the other database only after the administrator has agreed.
    """
    if settings.reports_url:
        return ReportKeeper(
            ledger, settings.reports_url, shares_at_first=not settings.reports_consent
        )
    return ReportKeeper(ledger, addresses.service, owner=addresses.owner)
