"""Build the keeper of the `reports` schema, for the database that the settings name."""

from ledger.exports.reporting.keeping import ReportKeeper
from ledger.ledger import Ledger
from ledger.operations.bootstrap.opening import Addresses
from ledger.settings import Settings


def report_keeper(settings: Settings, addresses: Addresses, ledger: Ledger) -> ReportKeeper:
    """Return the keeper of a ledger's reports. CannotRun: the keys do not tell the log's name."""
    if settings.reports_url:
        return ReportKeeper(
            ledger, settings.reports_url, shares_at_first=not settings.reports_consent
        )
    return ReportKeeper(ledger, addresses.service, owner=addresses.owner)
