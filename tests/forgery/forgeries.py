"""What the database's owner can do to the ledger of format 9, who has no key and no log.

The victim is the scorecard of PX07. Its last event, 106, cuts I.1 to 330.00, with a reason and a
file. Event 105 comes before it, and 104 voids 103.
"""

import json
from collections.abc import Callable
from dataclasses import replace
from typing import NamedTuple

import psycopg

from ledger.journal.mapper import canonical
from ledger.proofs.merkle.strict_parsing import base64_of
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import KEY_AT, Entry, commitment_to

CARD = "scorecard/2024/PX07"
FILE = "34738dbbd4f7e8666d8c5b479dacefd8b9a38d05f4e5cf8373ee2f2251962905"
FORGED_TEXT = "Lý do giả mạo"
MARKS = ("337.25", "337,25", "904.75", "904,75", FORGED_TEXT)
"""What only a forgery says."""


def as_owner(owner, *statements):
    with psycopg.connect(owner) as connection:
        connection.execute("set session_replication_role = replica")
        for statement in statements:
            connection.execute(*statement if isinstance(statement, tuple) else (statement,))


def stored(owner, position):
    with psycopg.connect(owner) as connection:
        return connection.execute(
            "select state, salt, entry from ledger.events join ledger.entries"
            " on position = notification_id where position = %s",
            (position,),
        ).fetchone()


def set_state(position, state):
    return "update ledger.events set state = %s where notification_id = %s", (state, position)


def forged_rows(owner, position=106, key_id=None):
    """Return the statements that forge an event, and its entry with the right commitment."""
    state, salt, entry = stored(owner, position)
    forged = state.replace(b"330.00", b"337.25").replace(b"897.50", b"904.75")
    forged = forged.replace(b'"after":"345.00"', b'"after":"337.25"')
    assert forged != state
    true, false = (
        base64_of(c).encode() for c in (Entry.parse(entry).c, commitment_to(salt, forged))
    )
    entry = entry.replace(true, false)
    if key_id:
        entry = entry[:KEY_AT] + key_id + entry[KEY_AT + len(key_id) :]
    change = "update ledger.entries set entry = %s, leaf = %s where position = %s"
    return set_state(position, forged), (change, (entry, leaf_hash(entry), position))


def deleted(*positions):
    listed = ", ".join(map(str, positions))
    return lambda _: (
        f"delete from ledger.events where notification_id in ({listed})",
        f"delete from ledger.entries where position in ({listed})",
        f"delete from ledger.erasable where position in ({listed})",
    )


class Forgery(NamedTuple):
    statements: Callable
    subjects: tuple[str, ...] = (CARD,)
    """The names under which its loss is accepted."""
    in_events: bool = True
    """Whether it damages a stream, so that acts on it and a rebuild must be refused."""
    seen_on_read: bool = True
    """False where security.md says that only a full verification sees it."""

    def commit(self, owner):
        as_owner(owner, *self.statements(owner))


FORGERIES = {
    "event": Forgery(lambda owner: forged_rows(owner)[:1]),
    "event and entry": Forgery(forged_rows),
    "earlier event and entry": Forgery(lambda owner: forged_rows(owner, 105)),
    "event and entry by a stranger's key": Forgery(lambda o: forged_rows(o, key_id=b"0badc0de")),
    "unreadable event": Forgery(lambda _: [set_state(106, b'{"after":"337.25"}')]),
    "first event deleted": Forgery(deleted(99), (CARD, "99")),
    "middle event deleted": Forgery(deleted(105), (CARD, "105")),
    "voiding deleted": Forgery(deleted(104), (CARD, "104")),
    "last event deleted": Forgery(deleted(106), (CARD, "106")),
    "text": Forgery(
        lambda _: [
            (
                "update ledger.erasable set body = %s where position = 106",
                (f'{{"reason":"{FORGED_TEXT}"}}'.encode(),),
            )
        ],
        ("text/106",),
        in_events=False,
    ),
    "text deleted": Forgery(
        lambda _: ["delete from ledger.erasable where position = 106"],
        ("text/106",),
        in_events=False,
    ),
    "file": Forgery(
        lambda _: [
            (
                "update ledger.files set body = %s where sha256 = %s",
                (f"%PDF-1.7 {FORGED_TEXT}".encode(), FILE),
            )
        ],
        (FILE,),
        in_events=False,
    ),
    "read-model row": Forgery(
        lambda _: [
            "update reading.score_line set review = 337.25 where unit = 'PX07' and criterion = 'I.1'",
            "update reading.score set review = 904.75, figure = 904.75 where unit = 'PX07'",
        ],
        (),
        in_events=False,
        seen_on_read=False,
    ),
    "whole stream deleted": Forgery(
        deleted(64),
        ("64", "deleted/party-rating/2024/DB-PX01"),
        in_events=False,
        seen_on_read=False,
    ),
}


def append(owner, like, version, key_id=b"0badc0de", **fields):
    """Append an event that is made from another, with an entry that has all but a signature."""
    state, salt, entry = stored(owner, like)
    with psycopg.connect(owner) as connection:
        [(position,)] = connection.execute("select position + 1 from ledger.head")
    event, template = json.loads(state), Entry.parse(entry)
    event |= {"position": position, "version": version, **fields}
    state = canonical(event)
    entry = replace(
        template, c=commitment_to(salt, state), k=key_id.decode(), ov=version, p=template.leaf
    ).bytes
    row = (
        event["stream"],
        version,
        event["topic"],
        state,
        position,
        event["recorded_at"],
        event["on"],
        salt,
    )
    as_owner(
        owner,
        ("insert into ledger.events values (%s, %s, %s, %s, %s, %s, %s, %s)", row),
        ("insert into ledger.entries values (%s, %s, %s)", (position, entry, leaf_hash(entry))),
        "update ledger.head set position = position + 1",
    )
