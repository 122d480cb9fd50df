"""Query: the root hash of the transparency log over all events up to a position.

The log is a Merkle tree of the events. Generated documents print the start of its root as a
check code, which identifies the state of the ledger that they were made from.
"""

from contextlib import suppress
from datetime import date, datetime

from ledger.journal.server.replication import wait_replicated
from ledger.kernel.values import VIETNAM, viet_day
from ledger.ledger import Ledger
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.strict_parsing import ProofError
from ledger.proofs.merkle.tree import Frontier
from ledger.rulebook.regulation import Regulation

ROOT_DIGITS = 16
"""How many hexadecimal digits of the root are printed on a generated document."""

_LEAVES = "select leaf from ledger.entries where position <= %s order by position"


def log_root(ledger: Ledger, position: int) -> bytes:
    """Return the root hash of the tree whose last leaf is the event at a position.

    It is the same before and after the log has taken the event in: until then it is computed from
    the signed entries, once they are replicated.
    """
    if ledger.log and position <= ledger.log.integrated_size():
        with suppress(ProofError):  # a partial tile is written only with the next checkpoint
            return root_from_tiles(position, ledger.log.tile)
    tree = Frontier()
    with ledger.glancing() as connection:
        tree.append_many(b"".join(leaf for (leaf,) in connection.execute(_LEAVES, (position,))))
        wait_replicated(connection)
    return tree.root()


def provenance_line(
    ledger: Ledger,
    position: int,
    recorded_at: datetime,
    valid_on: date | None,
    rules: Regulation | None = None,
) -> str:
    """Return the line by which anybody can find out what a paper or a workbook was made from.

    `recorded_at` is when the event at the position was recorded. If the season's `rules` are an
    example, the line says so first.
    """
    root = log_root(ledger, position).hex()[:ROOT_DIGITS]
    check_code = " ".join(root[n : n + 4] for n in range(0, ROOT_DIGITS, 4))
    day_limit = f"; chỉ tính các việc đến hết ngày {viet_day(valid_on)}" if valid_on else ""
    day = viet_day(recorded_at.astimezone(VIETNAM).date())
    is_example = rules and rules.paper and not rules.paper.is_real
    caveat = f"Xét theo quy định {rules.status}. " if rules and is_example else ""
    return (
        f"{caveat}Lập từ sổ cái thi đua đến hết sự kiện số {position}, ngày {day}{day_limit}. "
        f"Mã kiểm sổ cái: {check_code}"
    )
