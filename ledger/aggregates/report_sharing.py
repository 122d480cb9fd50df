"""Report sharing (gửi số liệu): consent to copy the ledger's data to a shared reporting database.

    SharingAgreed -> SharingWithdrawn -> SharingAgreed …

The operator runs that database, and the office that owns the ledger gives or withdraws consent.
The latest event decides. Before the first event, a setting does. One stream: `report-sharing/1`.
"""

from dataclasses import dataclass, replace
from typing import Self

from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.refusals import WrongStage
from ledger.kernel.setting import Sets
from ledger.kernel.terms import Document
from ledger.kernel.values import DocumentRef, citation_suffix

SHARING_AGREED_TOPIC = "report-sharing.agreed.v1"


class SharingAgreed(Event, topic=SHARING_AGREED_TOPIC, called="đồng ý gửi số liệu"):
    """The ledger's reporting tables may be copied to the shared reporting database."""

    identity = ()
    sets = (Sets("sharing", is_dated_by_document=False),)
    rests_on = ()

    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Đồng ý gửi số liệu của sổ sang kho báo cáo chung{citation_suffix(self.document)}"


class SharingWithdrawn(Event, topic="report-sharing.withdrawn.v1", called="thôi gửi số liệu"):
    """Nothing more is copied to the shared reporting database, and what is there is removed."""

    identity = ()
    sets = (Sets("sharing", is_dated_by_document=False),)
    rests_on = ()

    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Thôi gửi số liệu của sổ sang kho báo cáo chung{citation_suffix(self.document)}"


@dataclass(frozen=True, kw_only=True)
class ReportSharing(
    State, kind="report-sharing", key=("number",), called="việc gửi số liệu sang kho báo cáo chung"
):
    """Whether the office consents to sharing its data. `agreed` is None until it has decided."""

    # Its events cannot be voided. This is the refusal, which says to record the opposite event.
    final = "việc đồng ý, thôi gửi số liệu không tuyên bố ghi nhầm; hãy ghi việc ngược lại"

    agreed: bool | None = None

    def agree(self, document: DocumentRef | None = None) -> SharingAgreed:
        """Consent to copying the ledger's reporting tables to the shared reporting database.

        Raises WrongStage if consent is already given.
        """
        if self.agreed:
            raise WrongStage("sổ đã đồng ý gửi số liệu từ trước")
        return SharingAgreed(document=document)

    def withdraw(self, document: DocumentRef | None = None) -> SharingWithdrawn:
        """Withdraw consent to sharing the ledger's data. Raises WrongStage if already withdrawn."""
        if self.agreed is False:
            raise WrongStage("sổ đã thôi gửi số liệu từ trước")
        return SharingWithdrawn(document=document)

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        return replace(self, agreed=isinstance(recorded.facts, SharingAgreed))


SHARING_STREAM = ReportSharing.stream_id("1")
