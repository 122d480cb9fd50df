"""Start a new log for a ledger that was restored from a copy older than its log.

The log is a transparency log: a signed Merkle tree over the ledger's events, stored in files
("tiles") outside the database. Its name is its `origin`. Witnesses cosign its root, and its policy
file lists the keys to trust. In the functions below, `first` is the first log's directory.

Continuing the old log would sign a second history with the same key. So the ledger continues in a
log with a new name, derived from the old name and from the position and root where it continues.
Two copies restored from the same backup get the same name and key, so the first witness that sees
both detects the conflict.

    <log>/                    the first log of a ledger
    <log>/successors/<n>/     each later one, with its name in `origin`; the highest number runs

An old log's directory stays unchanged, and `thidua verify` still compares it with the ledger.
"""

import re
import shutil
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime
from pathlib import Path
from typing import NamedTuple

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.log import LogGap, Seen, SuccessorBegun
from ledger.english.phrases import phrase
from ledger.journal.event_rows import last_position
from ledger.kernel import durable
from ledger.kernel.system_errors import path_exists
from ledger.kernel.values import VIETNAM
from ledger.log.alarm import CannotRun
from ledger.log.beginning import policy_file, witness_file
from ledger.log.restored import clear_restore_mark
from ledger.log.signer import Signer
from ledger.log.witness import Witness
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.strict_parsing import ProofError, base64_of
from ledger.proofs.merkle.tiles import TileReader
from ledger.proofs.merkle.tree import Frontier
from ledger.proofs.signing.entry import SUCCESSOR_SEPARATOR
from ledger.proofs.signing.keys import SigningKey

_ROOT_DIGITS = 16
_SUFFIX_PATTERN = rf"[1-9][0-9]*\.[0-9a-f]{{{_ROOT_DIGITS}}}"
_LEAVES = "select leaf from ledger.entries where position > %s and position <= %s order by position"
_AT_ONCE = 50_000


class OtherLedger(CannotRun):
    """The ledger is not an older copy of the signed one, but a different one. In Vietnamese."""


class StoredTree(NamedTuple):
    """A log's tree as a party (`holder`) stored it: size, root if known, and time of cosigning."""

    holder: str
    size: int
    root: bytes | None
    cosigned_at: int | None = None
    """POSIX seconds."""


def successor_name(before: str, position: int, root: bytes) -> str:
    """Return the name of the log that continues another one from a position and a root.

    >>> successor_name("thidua.example.vn/ha-dong", 120, bytes.fromhex("0f1e2d3c" * 8))
    'thidua.example.vn/ha-dong/tiep.120.0f1e2d3c0f1e2d3c'
    """
    return f"{before}{SUCCESSOR_SEPARATOR}{position}.{root.hex()[:_ROOT_DIGITS]}"


def may_follow(before: str, origin: str) -> bool:
    """Say whether `successor_name` could have derived a name from another one."""
    return (
        re.fullmatch(re.escape(before + SUCCESSOR_SEPARATOR) + _SUFFIX_PATTERN, origin) is not None
    )


def follows_another(origin: str) -> bool:
    """Say whether a log with this name continues another one."""
    return SUCCESSOR_SEPARATOR in origin


def last_shared_position(origin: str, successions: Iterable[SuccessorBegun]) -> int | None:
    """Return the position of the last event that log `origin` shares with the ledger.

    Return None if it is the ledger's current log. `successions` are the successor logs that
    the ledger recorded. The name of a log contains the names of all logs before it.
    """
    later = [
        event.position
        for event in successions
        if f"{event.before}{SUCCESSOR_SEPARATOR}".startswith(f"{origin}{SUCCESSOR_SEPARATOR}")
    ]
    return min(later, default=None)


def log_directories(first: Path) -> list[Path]:
    """Return the directories of a ledger's logs in order; the last one is the current log."""
    folder = first / "successors"
    paths = [path for path in folder.glob("*") if path.name.isascii() and path.name.isdigit()]
    return [first, *sorted(paths, key=lambda path: int(path.name))]


def first_log_directory(directory: Path) -> Path:
    """Return the directory of a ledger's first log, given that of any of its logs."""
    return directory.parent.parent if directory.parent.name == "successors" else directory


def earlier_logs(directory: Path) -> list[Path]:
    """Return, in order, the directories of the logs before the given one."""
    logs = log_directories(first_log_directory(directory))
    return logs[: logs.index(directory)] if directory in logs else logs


def promise_file_of(directory: Path) -> Path:
    """Return the path of a log's file of events confirmed to users; each log has its own."""
    first = first_log_directory(directory) == directory
    return (directory.parent if first else directory) / "promises"


def log_name_of(directory: Path) -> str | None:
    """Return the name of the log in a directory; None for the first one, named by its key."""
    try:
        return (directory / "origin").read_text("utf-8").strip()
    except FileNotFoundError:
        return None


def prepared_directory(first: Path) -> Path:
    """Return the directory in which a new log is prepared."""
    return first / "successors" / ".next"


def prepare(
    first: Path, key: SigningKey | str, old_policy: bytes, *, signs: bool, witnesses: bool
) -> None:
    """Create the files of a new log in a temporary directory that no one reads.

    `key` is the log's key, or only its public key if a remote signer signs. `signs` and `witnesses`
    say whether to set up a local signer and a local witness.
    """
    draft = prepared_directory(first)
    vkey = key if isinstance(key, str) else key.vkey
    shutil.rmtree(draft, ignore_errors=True)
    # A public key (`vkey`) is written as the log's name, a plus sign, and the rest.
    durable.replace(draft / "origin", f"{vkey.partition('+')[0]}\n".encode())
    if signs and isinstance(key, SigningKey):
        Signer(draft / "signer", key).begin()
    if witnesses:
        Witness.begin(witness_file(draft))
    durable.replace(policy_file(draft), _policy_with_log(old_policy, vkey))


def prepared_name(first: Path) -> str | None:
    """Return the name of a log that is prepared but not in use yet; None if there is none."""
    draft = prepared_directory(first)
    return log_name_of(draft) if path_exists(policy_file(draft)) else None


def activate_prepared(first: Path, origin: str) -> Path | None:
    """Move a prepared log to its final directory in one step; None if none has that name.

    A restored copy may record again afterwards. This can be repeated after a crash, because the act
    that begins the new log was recorded before.
    """
    if prepared_name(first) != origin:
        return None
    draft = prepared_directory(first)
    place = first / "successors" / str(len(log_directories(first)))
    clear_restore_mark(first)
    durable.move(draft, place)
    return place


def find_shortfall(
    connection: Connection[TupleRow],
    origin: str,
    copies: Sequence[StoredTree],
    integrated_size: int,
    read_tile: TileReader,
    copied_at: str | None = None,
    *,
    keyless: bool = False,
) -> LogGap | None:
    """Return what a ledger lacks compared with its stored log, or None if it lacks nothing.

    `read_tile` reads the log's tree, which has `integrated_size` entries. `copied_at` is the
    time of the backup from which the ledger was restored. Events may have been recorded after
    it, so such a copy counts as behind even if nobody is known to have seen any. So does a
    `keyless` one, which cannot sign its log any more.

    Raises OtherLedger if the events that both have differ. Then the ledger was changed, or
    recorded other events since, and a new log does not solve that.
    """
    head = last_position(connection)
    ahead = [copy for copy in copies if copy.size > head]
    roots = _roots(connection, {copy.size for copy in copies if copy.size <= head} | {head})
    for copy in copies:
        if copy.root is not None and copy.size <= head and roots[copy.size] != copy.root:
            raise _other_ledger_error(
                phrase("{who} giữ gốc khác của cây {size} sự kiện", who=copy.holder, size=copy.size)
            )
    if not ahead and copied_at is None and not keyless:
        return None
    if integrated_size >= head:
        _expect_prefix_of_log(head, roots[head], read_tile)
    sightings = [
        Seen(
            who=copy.holder,
            size=copy.size,
            root=base64_of(copy.root or b"") or None,
            day=_day(copy.cosigned_at),
        )
        for copy in sorted(ahead, key=lambda copy: (-copy.size, copy.holder))
    ]
    return LogGap(origin, head, base64_of(roots[head]), tuple(sightings), copied_at, keyless)


def _expect_prefix_of_log(head: int, ledger_root: bytes, read_tile: TileReader) -> None:
    """Raise OtherLedger unless the ledger's `head` events are the first events of the log."""
    try:
        log_root = root_from_tiles(head, read_tile)
    except ProofError:
        return  # tiles are missing: `thidua verify` reports that
    if log_root != ledger_root:
        raise _other_ledger_error(
            phrase("{head} sự kiện của sổ không phải là {head} sự kiện đầu của nhật ký", head=head)
        )


def _roots(connection: Connection[TupleRow], sizes: Iterable[int]) -> Mapping[int, bytes]:
    """Return the roots of the tree of the ledger's entries at these sizes."""
    tree, roots = Frontier(), {}
    for size in sorted(sizes):
        while tree.size < size:
            last = min(tree.size + _AT_ONCE, size)
            leaves = connection.execute(_LEAVES, (tree.size, last)).fetchall()
            if len(leaves) != last - tree.size:
                first = tree.size + 1
                raise _other_ledger_error(
                    phrase("sổ thiếu mục ký từ số {first} đến {last}", first=first, last=last)
                )
            tree.append_many(b"".join(bytes(leaf) for (leaf,) in leaves))
        roots[size] = tree.root()
    return roots


def _policy_with_log(old: bytes, vkey: str) -> bytes:
    """Return a policy with one more log; the old one stays to verify its signatures."""
    lines = old.decode("utf-8", "surrogateescape").splitlines(keepends=True)
    log_indexes = [index for index, line in enumerate(lines) if line.split()[:1] == ["log"]]
    is_listed = any(vkey in lines[index].split() for index in log_indexes)
    if not is_listed:
        after_last_log = log_indexes[-1] + 1 if log_indexes else 0
        lines.insert(after_last_log, f"log {vkey}\n")
    return "".join(lines).encode("utf-8", "surrogateescape")


def _day(seconds: int | None) -> date | None:
    return None if seconds is None else datetime.fromtimestamp(seconds, VIETNAM).date()


def _other_ledger_error(finding: str) -> OtherLedger:
    return OtherLedger(
        phrase(
            "không mở nhật ký mới được: {finding}. Sổ này không phải bản cũ hơn của sổ đã ký mà là "
            "một sổ khác: đã bị sửa, hoặc đã ghi tiếp sau khi phục hồi. Hãy phục hồi lại đúng bản "
            "sao lưu, rồi chạy lại lệnh này trước khi ghi bất cứ điều gì; không được thì giữ "
            "nguyên hiện trạng và báo thanh tra",
            finding=finding,
        )
    )
