"""Acts on report sharing (gửi số liệu): the ledger's own administrator agrees, or withdraws."""

from ledger.acts.act import Desk, act
from ledger.acts.offering import Offering
from ledger.acts.rights import ADMIN
from ledger.aggregates.report_sharing import SHARING_STREAM, ReportSharing
from ledger.journal.journal import Receipt
from ledger.kernel.terms import Document
from ledger.ledger import Ledger


def shares_reports(ledger: Ledger, *, at_first: bool) -> bool:
    """Return whether data may be copied to the shared reporting database.

    `at_first` is the default, used until an administrator has agreed or withdrawn.
    """
    is_agreed = ReportSharing.folded(SHARING_STREAM, ledger.journal.history(SHARING_STREAM)).agreed
    return at_first if is_agreed is None else is_agreed


@act(
    "report-sharing.agree",
    "report-sharing-agreements",
    says="Đồng ý gửi số liệu sang kho báo cáo chung",
    may=(ADMIN,),
    stream=SHARING_STREAM,
    offer=Offering(done_now=True),
)
def agree(desk: Desk, *, document: Document | None = None) -> Receipt:
    """Let the reporting tables of all seasons be copied; they hold no persons and no free text."""
    return desk.decide(ReportSharing, SHARING_STREAM, lambda sharing: sharing.agree(document))


@act(
    "report-sharing.withdraw",
    "report-sharing-withdrawals",
    says="Thôi gửi số liệu sang kho báo cáo chung",
    may=(ADMIN,),
    stream=SHARING_STREAM,
    offer=Offering(done_now=True),
)
def withdraw(desk: Desk, *, document: Document | None = None) -> Receipt:
    """Stop the copying, and have the rows removed from the shared reporting database."""
    return desk.decide(ReportSharing, SHARING_STREAM, lambda sharing: sharing.withdraw(document))
