"""Check that a database still has the known history, before anything is written to it.

This is a quick form of `guard`, for every new connection and the health check, since
another server may have taken over. It reads the newest promises (the position and leaf hash
of events confirmed to users, kept in a file), three small files and one tile, and queries
the database once. Nobody remote is asked: whatever a signer or a witness has seen was
integrated here first.

Only the newest primary can have lost events; a standby or an older timeline counts as
unavailable. A deposed primary whose successor cannot be reached does raise the alarm. Its
lack of standbys is no excuse, because a standby that was promoted by force has none either.
"""

from contextlib import suppress
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.journal.server.connecting import expect_primary
from ledger.log.home import SecondLog, expect_home
from ledger.log.restored import restore_mark
from ledger.log.signer import SignerRefuses, SignerStateLost, last_signed
from ledger.log.succession import directories, first_of, promise_file_of
from ledger.log.view import LogView
from ledger.log.vouching import Vouching
from ledger.proofs.merkle.reading import HASH_BYTES, MerkleError
from ledger.proofs.merkle.tiles import WIDTH
from ledger.proofs.signing.promises import LOST, PromisesLost, newest_promises

_COMPARED = 64
"""How many of the newest promises are compared by their leaves."""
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


def expect_history(connection: Connection[Any], view: LogView, *, at_home: bool) -> None:
    """Raise PromisesLost, with advice, unless the database has the logged and promised events.

    With `at_home`, the directory must also be the log's home (see `home`). The files are read
    before the database, because both may be growing. If the server that lacks events is a
    standby or a deposed primary, close the connection and raise psycopg.OperationalError
    instead.
    """
    first = first_of(view.directory)
    if directories(first)[-1] != view.directory:
        raise PromisesLost(_SUCCEEDED)
    if copy := restore_mark(first):
        raise PromisesLost(copy.says())
    if at_home:
        try:
            expect_home(connection, first.parent)
        except SecondLog as second:
            raise PromisesLost(str(second)) from None
    promises = newest_promises(promise_file_of(view.directory), _COMPARED)
    leaves = [(position, leaf, "báo là đã ghi") for position, leaf in promises]
    sizes = [0]
    with suppress(ValueError):  # the log reports its own damaged files
        sizes.append(view.integrated_size())
    with suppress(MerkleError, SignerStateLost, SignerRefuses):
        if latest := view.published():
            sizes.append(size := latest.checkpoint.size)
            tile, offset = divmod(size - 1, WIDTH)
            leaves.append((size, view.tile(0, tile, offset + 1)[-HASH_BYTES:], "ký"))
            # An earlier entry that differs from the log's is a forgery, and no other history.
            logged_leaf = Vouching(view, tuple).logged_leaf
            leaves = [
                claim for claim in leaves if claim[0] >= size or logged_leaf(claim[0]) != claim[1]
            ]
            sizes.append(last_signed(view.directory / "signer", latest.checkpoint.origin).size)

    positions = [position for position, _, _ in leaves]
    rows = (
        connection.cursor(row_factory=tuple_row).execute(_HEAD_AND_LEAVES, (positions,)).fetchall()
    )
    head, recorded = rows[0][0], {position: leaf for _, position, leaf in rows}
    if head < (expected_size := max(sizes + positions)):
        expect_primary(connection)
        raise PromisesLost(LOST.format(head, expected_size))
    for position, leaf, attestation in sorted(leaves):
        if recorded.get(position) != leaf:
            expect_primary(connection)
            raise PromisesLost(_OTHER_EVENT.format(position, attestation))
