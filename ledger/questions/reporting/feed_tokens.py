"""Resume tokens (mã đọc tiếp): how far a client has read a feed or the journal.

A token also holds a "mark", the hash of a journal entry, to detect that the history has been
replaced since, for example by restoring a backup. It is the hash of the ledger's last entry at
the time of the answer, not that of the last row: a later event may have moved a row out of
the part that was read.
"""

import json
from hashlib import sha256
from typing import Any, NamedTuple, Self

from psycopg import Connection

from ledger.journal.history_marks import mark_at, same_history
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Conflict, Refused
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger

_TOKEN_FORMAT = re.compile(
    r"([0-9a-f]{8})(?:v([0-9]{1,9}))?\.([0-9]{1,19})\.([0-9]{1,19})\.((?:[0-9a-f]{64})?)"
    r"(?:\.([\w-]+))?",
    re.ASCII,
)
_START_OVER_ADVICE = (
    "có thể sổ đã được khôi phục từ bản sao lưu; hãy bỏ các dòng đã lấy và đọc lại từ đầu"
)


class ResumeToken(NamedTuple):
    """A client's progress: it has read all rows up to the journal position `after`.

    `cursor` says where to continue if the page was not the last. `subject` is a hash of the feed
    and its filters. `mark` is the hash of the entry at `mark_position`. `version` is that of the
    feed's definition; a token for events has none.
    """

    subject: str
    after: int
    mark_position: int
    mark: bytes
    cursor: str | None = None
    version: int | None = None

    def __str__(self) -> str:
        version = "" if self.version is None else f"v{self.version}"
        text = f"{self.subject}{version}.{self.after}.{self.mark_position}.{self.mark.hex()}"
        return f"{text}.{self.cursor}" if self.cursor else text

    @classmethod
    def parse_and_check(
        cls, ledger: Ledger, connection: Connection[Any], text: str, subject: str, mask: int = 0
    ) -> Self:
        """Parse a client's token and check that it is still valid.

        Raises Refused if it is malformed or for another feed or filter (`subject`), and Conflict
        if it is from another history or was made with another `mask` (see `apply_mask`).
        """
        parts = _TOKEN_FORMAT.fullmatch(text)
        if not parts or not int(parts[3]) <= int(parts[4]) <= LAST_POSITION:
            raise Refused("mã đọc tiếp không hợp lệ; hãy gửi nguyên mã đã nhận", field="resume")
        token_subject, version, after, last_seen, mark, cursor = parts.groups()
        token = cls(
            token_subject,
            int(after),
            int(last_seen),
            bytes.fromhex(mark),
            cursor,
            int(version) if version else None,
        )
        if token.subject != subject:
            says = "mã đọc tiếp này là của luồng khác, hoặc của năm thi đua, cụm, khối, bộ lọc khác"
            raise Refused(f"{says}; hãy hỏi như lần trước, hoặc bỏ mã", field="resume")
        if not same_history(connection, token.mark_position, apply_mask(token.mark, mask)):
            # Rule out tampering on our side before telling the client to drop its copy.
            ledger.checked.expect_genuine_at(connection, token.mark_position)
            if mask:
                says = (
                    "sổ đã được sửa chữa hoặc khôi phục; hãy bỏ các dòng đã lấy và đọc lại từ đầu"
                )
                raise Conflict(says, field="resume")
            says = f"sổ cái không còn sự kiện số {token.mark_position} như lần đọc trước"
            raise Conflict(f"{says}: {_START_OVER_ADVICE}", field="resume")
        return token


def apply_mask(mark: bytes, mask: int) -> bytes:
    """XOR a mark with `mask`; doing so twice restores it.

    Feeds use a mask that changes with each repair of the ledger, so that older tokens expire.
    """
    return (int.from_bytes(mark) ^ mask).to_bytes(len(mark)) if mark else mark


def token_subject_of(name: str, season: str | None, cluster: str | None, *filters: object) -> str:
    """Return the short hash that identifies a feed and its filters in a token."""
    return sha256(json.dumps([name, season, cluster, *filters]).encode()).hexdigest()[:8]


def mark_of_position(
    ledger: Ledger, connection: Connection[Any], position: int, field: str
) -> bytes:
    """Return the hash of the entry at a position. Raises Conflict if it is beyond the journal."""
    mark = mark_at(connection, max(position, 0))
    if mark is None:
        ledger.checked.expect_present(connection, [position])
        raise Conflict(f"sổ cái chưa có sự kiện số {position}: {_START_OVER_ADVICE}", field=field)
    return mark
