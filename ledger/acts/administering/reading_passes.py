"""Commands that issue and revoke reading passes (khóa đọc số liệu): API keys for reading."""

from ledger.acts.act import Desk, act
from ledger.acts.rights import ADMIN
from ledger.aggregates.reading_pass import (
    PASSES_STREAM,
    LastDay,
    PassHash,
    PassName,
    PassNumber,
    ReadingPasses,
)
from ledger.journal.journal import Receipt
from ledger.ledger import Ledger

NAME_TAKEN = "đã có khóa đang dùng mang tên này; hãy đặt tên khác, hoặc thu hồi khóa đó trước"


def passes_of(ledger: Ledger) -> ReadingPasses:
    """Return all passes as they are now, with their names."""
    return ReadingPasses.folded(PASSES_STREAM, ledger.journal.history(PASSES_STREAM))


@act(
    "reading-pass.issue",
    "reading-passes",
    says="Cấp khóa đọc số liệu cho chương trình",
    may=(ADMIN,),
    stream=PASSES_STREAM,
)
def issue(desk: Desk, *, name: PassName, until: LastDay, pass_sha256: PassHash) -> Receipt:
    """Issue a pass whose secret only the author knows; the ledger gets its SHA-256."""
    today = desk.ledger.today()
    current_passes = passes_of(desk.ledger)
    desk.faults.check(  # not in the decision, which does not see erasable fields
        all(
            name != other.facts.name
            for other in current_passes.valid_passes(today)
            if not other.facts.acting
        ),
        NAME_TAKEN,
        field="name",
    )
    return desk.decide(
        ReadingPasses,
        PASSES_STREAM,
        lambda passes: passes.issue(pass_sha256, name=name, until=until, today=today),
        relies_on={PASSES_STREAM: current_passes.version},
    )


@act(
    "reading-pass.revoke",
    "reading-pass-revocations",
    says="Thu hồi khóa đọc số liệu",
    may=(ADMIN,),
    stream=PASSES_STREAM,
    locks="Khóa đã thu hồi không dùng lại được; cần thì cấp khóa khác.",
)
def revoke(desk: Desk, *, pass_number: PassNumber) -> Receipt:
    """Revoke a pass; it opens nothing from the moment at which this is recorded."""
    return desk.decide(ReadingPasses, PASSES_STREAM, lambda passes: passes.revoke(pass_number))
