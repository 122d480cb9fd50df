"""Find out from the journal which application key must sign the next entry, once per process.

Each event has a signed "entry" with the id of its key (`AppKey.k`). The ledger accepts the key last
announced by an event, or else the one that signed the first entry after `keys_announced.after`: the
last position from older releases, which changed keys without an event. Now every change is an event
on the log's stream. So its version, read under the append lock, shows cheaply whether the key that
this process knows is still the right one.
"""

from collections.abc import Collection, Iterable
from typing import Any, NamedTuple

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.aggregates.log import key_id
from ledger.english.phrases import phrase
from ledger.journal.log_history import log_state
from ledger.proofs.signing.entry import KEY_AT, KEY_DIGITS
from ledger.proofs.signing.keys import AppKey, KeyUnusable

_SIGNER = f"encode(substring(entry from {KEY_AT + 1} for {KEY_DIGITS}), 'escape')"
# The position `after`, the signer of the entry there, and the signer of the following entry.
_SIGNERS_AT_UPGRADE = (
    "select k.after,"
    f" (select {_SIGNER} from ledger.entries where position = k.after),"
    f" (select {_SIGNER} from ledger.entries where position = k.after + 1)"
    " from ledger.keys_announced k"
)
_LAST_SIGNER = f"select {_SIGNER} from ledger.entries order by position desc limit 1"
_OTHER_SIGNERS = (
    f"select {_SIGNER}, min(position) from ledger.entries"
    f" where position > %s and {_SIGNER} <> all(%s) group by 1 order by 2"
)
_HAS_SIGNED = f"select exists (select from ledger.entries where {_SIGNER} = %s)"


class KeyUnknown(KeyUnusable):
    """The ledger does not know this key, or knows that it was replaced; nothing was recorded."""


class KeysChanged(Exception):
    """The ledger's keys have changed since they were read; nothing was recorded."""


class KnownSigner(NamedTuple):
    """The current signing key, with the data that shows when to look it up again."""

    key: AppKey
    version: int
    """The version of the log's stream when the key was looked up."""
    only_position: int | None = None
    """If set, the key may sign this position only; afterwards the journal names the signer."""


class NextKey(NamedTuple):
    """Which key must sign the next entry, according to the journal."""

    version: int
    """The version of the log's stream."""
    key_id: str | None
    """The key's id; None if no event has an entry."""
    only_position: int | None = None
    """The next position, if no event is newer than the release that began to record key changes."""
    retired: Collection[str] = frozenset()

    def was_replaced_by_hand(self, stored_key_ids: Collection[str]) -> bool:
        """Return whether this key dates from an older release, and its public key was set aside."""
        return bool(self.only_position) and self.key_id in stored_key_ids


def next_signing_key(connection: Connection[Any]) -> NextKey:
    """Return which key must sign the next entry."""
    state = log_state(connection)
    cursor = connection.cursor(row_factory=tuple_row)
    row = cursor.execute(_SIGNERS_AT_UPGRADE).fetchone()
    after, last_old_signer, first_new_signer = row or (0, None, None)
    signer_id = key_id(state.app) if state.app else first_new_signer  # `app`: the announced key
    if signer_id is not None:
        return NextKey(state.version, signer_id, retired=state.retired)
    return NextKey(state.version, last_old_signer, only_position=after + 1)


def choose_signer(
    connection: Connection[Any], keys: Iterable[AppKey], stored_key_ids: Collection[str]
) -> KnownSigner:
    """Return the first of these keys that the ledger accepts now, or raise KeyUnknown.

    `stored_key_ids` identify the public keys stored with them. In earlier releases keys were
    replaced by hand, without an event. Such a ledger accepts the new key if the old public key is
    stored next to it.
    """
    local_keys = list(keys)
    next_key = next_signing_key(connection)
    for key in local_keys:
        # A successor by hand must be a new key, which has never signed here.
        if next_key.key_id in {None, key.k} or (
            next_key.was_replaced_by_hand(stored_key_ids) and not has_signed(connection, key.k)
        ):
            return KnownSigner(key, next_key.version, next_key.only_position)
    raise _unknown(local_keys, next_key)


def has_signed(connection: Connection[Any], signer_id: str) -> bool:
    """Return whether the key with this id has signed any entry."""
    cursor = connection.cursor(row_factory=tuple_row)
    return cursor.execute(_HAS_SIGNED, (signer_id,)).fetchone() == (True,)


def other_signers(
    connection: Connection[Any], key_ids: Collection[str], after: int
) -> dict[str, int]:
    """Return the signers after a position that are not in `key_ids`, with their first position.

    Entries that are too malformed to name a key are left out.
    """
    rows = connection.cursor(row_factory=tuple_row).execute(_OTHER_SIGNERS, (after, [*key_ids]))
    return {signer: first for signer, first in rows if signer and signer.isalnum()}


def key_required_instead(
    connection: Connection[Any], stored_key_ids: Collection[str]
) -> str | None:
    """Return the id of the key that must sign instead of a new one; None if any key may.

    `stored_key_ids` identify the public keys set aside when a key was replaced by hand.
    """
    cursor = connection.cursor(row_factory=tuple_row)
    query = "select to_regclass('ledger.entries') is null, to_regclass('ledger.keys_announced')"
    lacks_entries_table, announcements_table = cursor.execute(query).fetchone() or (True, None)
    if lacks_entries_table:
        return None
    if announcements_table is None:  # the database is of an older release, and not migrated yet
        row = cursor.execute(_LAST_SIGNER).fetchone()
        return row[0] if row and row[0] not in stored_key_ids else None
    next_key = next_signing_key(connection)
    return None if next_key.was_replaced_by_hand(stored_key_ids) else next_key.key_id


def _unknown(local_keys: Iterable[AppKey], next_key: NextKey) -> KeyUnknown:
    """Return the error that says the local keys were replaced, or are unknown, and what to do."""
    local_ids = list(dict.fromkeys(key.k for key in local_keys))
    keys = ", ".join(local_ids)
    if any(k in next_key.retired for k in local_ids):
        return KeyUnknown(
            phrase(
                "khóa ứng dụng {keys} đã được thay bằng khóa {current}, mà khóa đó không có ở đây. "
                "Chưa ghi gì. Hãy đặt khóa mới vào đúng chỗ (app.key trong thư mục khóa); chỉ khi "
                "dùng THIDUA_APP_KEY mới phải sửa biến đó rồi khởi động lại",
                keys=keys,
                current=next_key.key_id,
            )
        )
    return KeyUnknown(
        phrase(
            "sổ không biết khóa ứng dụng {keys}: khóa đang ký là {current}. Chưa ghi gì. Nếu đây "
            "là nhầm địa chỉ cơ sở dữ liệu hoặc thư mục khóa thì sửa lại. Nếu muốn thay khóa: đặt "
            "lại khóa cũ rồi chạy «thidua keys replace»; khóa cũ đã mất thì chạy «thidua keys "
            "recover»",
            keys=keys,
            current=next_key.key_id,
        )
    )
