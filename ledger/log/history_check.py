"""Check, before writing to a database, that it has not lost events, as after a failover.

Two records outside the database say which events it must have. The transparency log is a Merkle
tree with one leaf hash per event, stored in files called tiles. The "promises" are a file with the
position and leaf hash of each event that was confirmed to a user.

This is a quick form of the check in `guard`, for every new connection and the health check, since
another server may have taken over. It reads the newest promises, three small files and one tile,
and queries the database once. It asks no remote signer or witness of the log, because whatever they
have seen was added to the local tree first.

Only the newest primary can have lost events; a standby or an older timeline counts as
unavailable. A deposed primary whose successor cannot be reached does raise the alarm. That it has
no standbys does not show it to be deposed: a standby that was promoted by force has none either.
"""

from contextlib import suppress
from typing import Any, NamedTuple

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.journal.server.connecting import expect_primary
from ledger.log.home import SecondLog, expect_home
from ledger.log.restored import restore_mark
from ledger.log.signer import SignerRefuses, SignerStateLost, last_signed
from ledger.log.succession import first_log_directory, log_directories, promise_file_of
from ledger.log.tree_state import last_leaf
from ledger.log.view import LogView
from ledger.log.vouching import LogEvidence
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.promises import PROMISES_LOST_MESSAGE, PromisesLost, newest_promises

_COMPARED = 64
"""How many of the newest promises are compared by their leaves."""
# Each row has the ledger's last position (`h`), then a requested entry (`e`), or nulls if none.
_HEAD_AND_LEAVES = (
    "select h.position, e.position, e.leaf from ledger.head h"
    " left join ledger.entries e on e.position = any(%s)"
)
_OTHER_EVENT = (
    "sự kiện số {} trong cơ sở dữ liệu đang dùng không phải sự kiện đã được {}: sổ đã bị đưa lùi "
    "rồi có nơi khác ghi tiếp. Chưa ghi gì thêm vào đó. Hãy đưa dịch vụ về cơ sở dữ liệu đúng, "
    "hoặc phục hồi đến trước sự kiện đó rồi chạy «thidua log succeed», và báo thanh tra"
)
_SUCCEEDED = "sổ đã mở nhật ký mới nối tiếp: hãy khởi động lại dịch vụ trên máy này để ghi tiếp"


class _KnownLeaf(NamedTuple):
    """A leaf hash that the database must have at a position."""

    position: int
    leaf: bytes
    attestation: str
    """How it is known, for messages: "báo là đã ghi" (confirmed to a user) or "ký" (signed)."""


def expect_history(connection: Connection[Any], view: LogView, *, at_home: bool) -> None:
    """Raise PromisesLost, with advice, unless the database has the logged and promised events.

    With `at_home`, the directory must also be the log's home (see `home`). The files are read
    before the database, because both may be growing. If the server that lacks events is a
    standby or a deposed primary, close the connection and raise psycopg.OperationalError
    instead.
    """
    first = first_log_directory(view.directory)
    if log_directories(first)[-1] != view.directory:  # a successor has replaced this log
        raise PromisesLost(_SUCCEEDED)
    if copy := restore_mark(first):  # the ledger was restored from a backup, so may lack events
        raise PromisesLost(copy.says())
    if at_home:
        try:
            expect_home(connection, first.parent)
        except SecondLog as second:
            raise PromisesLost(str(second)) from None
    _expect_known_events(connection, view)


def _expect_known_events(connection: Connection[Any], view: LogView) -> None:
    """Raise PromisesLost if the database is shorter than the known history, or differs from it."""
    leaves, known_size = _known_history(view)
    positions = [known_leaf.position for known_leaf in leaves]
    cursor = connection.cursor(row_factory=tuple_row)
    rows = cursor.execute(_HEAD_AND_LEAVES, (positions,)).fetchall()
    head, _, _ = rows[0]
    stored_leaves = {position: leaf for _, position, leaf in rows}
    if head < (expected_size := max([known_size, *positions])):
        expect_primary(connection)
        raise PromisesLost(PROMISES_LOST_MESSAGE.format(head, expected_size))
    for position, leaf, attestation in sorted(leaves):
        if stored_leaves.get(position) != leaf:
            expect_primary(connection)
            raise PromisesLost(_OTHER_EVENT.format(position, attestation))


def _known_history(view: LogView) -> tuple[list[_KnownLeaf], int]:
    """Return the leaves to compare, and the largest size that the log is known to have reached."""
    promises = newest_promises(promise_file_of(view.directory), _COMPARED)
    leaves = [_KnownLeaf(position, leaf, "báo là đã ghi") for position, leaf in promises]
    sizes = [0]
    with suppress(ValueError):  # the log reports its own damaged files
        sizes.append(view.integrated_size())
    with suppress(MerkleError, SignerStateLost, SignerRefuses):
        if latest := view.published():
            size = latest.checkpoint.size
            sizes.append(size)
            leaves.append(_KnownLeaf(size, last_leaf(size, view.tile), "ký"))
            # Skip earlier promises that the signed log confirms. If the database differs only
            # there, an entry was forged; that is not the diverged history which is sought here.
            logged_leaf = LogEvidence(view, apps=tuple).logged_leaf  # needs no application keys
            leaves = [
                known_leaf
                for known_leaf in leaves
                if known_leaf.position >= size
                or logged_leaf(known_leaf.position) != known_leaf.leaf
            ]
            sizes.append(last_signed(view.directory / "signer", latest.checkpoint.origin).size)
    return leaves, max(sizes)
