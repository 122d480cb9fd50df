"""Check that stored files match their address (SHA-256), and that no cited file is missing."""

from collections.abc import Iterator

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.dispute import HearingFileFrozen
from ledger.audit.verification.finding import REMARK, Discrepancy, at_event
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both


def check_files(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find kept files that differ from their SHA-256, and uploaded files that are missing."""
    for (address,) in connection.execute(
        "select sha256 from ledger.files where sha256 <> encode(sha256(body), 'hex') order by 1"
    ):
        yield Discrepancy(
            "files",
            both(f"tệp {address}", f"file {address}"),
            both("nội dung không còn là nội dung đã lưu", "Its content was changed."),
        )
    for person, name, address in connection.execute(
        "select c.person, c.id, c.file from ledger.commands c where c.file is not null"
        " and not exists (select from ledger.files f where f.sha256 = c.file) order by 1, 2"
    ):
        yield Discrepancy(
            "files",
            both(f"tệp {address}", f"file {address}"),
            phrase("không còn, mà lệnh {name} của {person} đã gửi", name=name, person=person),
        )


def check_named_files(connection: Connection[TupleRow], after: int = 0) -> Iterator[Discrepancy]:
    """Find files that events after a position name and the ledger does not keep.

    This is a remark, not an error, if an event named the file before the ledger required files to
    be kept: later events may name such a file again.
    """
    missing: list[tuple[int, str]] = connection.execute(
        f"select distinct {_EVENTS_NAMING_FILES} and notification_id > %s and not exists"  # noqa: S608 — our text
        " (select from ledger.files f where f.sha256 = named[1]) order by 1, 2",
        (after,),
    ).fetchall()
    if not missing:
        return
    since = connection.execute(_FILES_KEPT_AFTER).fetchone()
    older_rows = connection.execute(
        f"select distinct {_EVENTS_NAMING_FILES} and notification_id <= %s and named[1] = any(%s)",
        (since and since[0], [address for _, address in missing]),
    )
    older = {address for _, address in older_rows}
    for position, address in missing:
        if address in older:
            says = phrase(
                "dẫn tệp {address} chưa từng được gửi vào sổ; khi đó sổ chưa đòi phải gửi",
                address=address,
            )
            yield Discrepancy(REMARK, at_event(position), says)
        else:
            yield Discrepancy(
                "files",
                at_event(position),
                phrase("dẫn tệp {address} mà sổ không lưu", address=address),
            )


_FILES_KEPT_AFTER = (
    "select coalesce((to_jsonb(h) ->> 'files_kept_after')::bigint, h.position) from ledger.head h"
)
"""The last position before files had to be kept; the head if no such position is recorded."""
_EVENTS_NAMING_FILES = (
    "notification_id, named[1] from ledger.events,"
    """ regexp_matches(encode(state, 'escape'), '"file":"([0-9a-f]{64})"', 'g') named"""
    # Only a quick filter. It begins with a letter: a search for a quote stops at every field.
    f""" where state like '%%file":"%%'::bytea and topic <> '{HearingFileFrozen.topic}'"""
)
"""Events with the files they name. Canonical JSON escapes quotes, so no text looks like this field.

Hearing files are left out: they repeat other events, which may name files that need not be kept.
"""
