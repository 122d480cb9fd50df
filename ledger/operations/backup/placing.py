"""Copy the files of a backup into a data directory, but never replace a newer log by an older one.

An existing transparency log may have signed checkpoints after the backup was made. So it is
kept, and is compared with the restored database before anything more is recorded.
`draft` is the directory into which the backup's files were unpacked. "Promises" are notes on disk
of the events that were confirmed to users.
"""

import json
import os
import shutil
from contextlib import suppress
from pathlib import Path

from ledger.english.phrases import phrase
from ledger.journal.checking import verdict
from ledger.kernel.durable import make_directory
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun
from ledger.log.beginning import policy_file
from ledger.operations.backup.taking import LedgerLocation
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.strict_parsing import MerkleError


def refuse_older_log(draft: Path, place: LedgerLocation) -> None:
    """Refuse if the existing log belongs to another ledger or is older than the backup's."""
    existing_log, backup_log = place.log_home / "log", draft / "log"
    if not path_exists(existing_log):
        return
    existing_names = _names(existing_log)
    backup_names = _names(backup_log) if existing_names else set()
    if backup_names and backup_names.isdisjoint(existing_names):
        raise _in_the_way(existing_log, phrase("là của một sổ khác"))
    if _size(existing_log) < _size(backup_log):
        raise _in_the_way(existing_log, phrase("cũ hơn bản sao lưu"))


def _in_the_way(folder: Path, reason: str) -> CannotRun:
    return CannotRun(
        phrase(
            "thư mục {folder} đã có và {why}. Chưa phục hồi gì; hãy chuyển nó ra chỗ khác rồi chạy "
            "lại",
            folder=folder,
            why=reason,
        )
    )


def place_files(draft: Path, place: LedgerLocation) -> bool:
    """Move files to their final place; return whether a log existed. It is kept with its promises.

    Everything is on disk before it is moved, and again when this returns. Otherwise a power cut
    could leave an incomplete log that the next run would keep, or a ledger that would begin the
    same log again.
    """
    os.sync()  # on Linux this waits; syncing a log's many files one by one would take minutes
    make_directory(place.keys)
    for file in sorted((draft / "keys").glob("*.vkey")):
        if not path_exists(place.keys / file.name):
            shutil.copyfile(file, place.keys / file.name)
    home = place.log_home
    make_directory(home)
    had_log = path_exists(home / "log")
    for name in ("promises", verdict.FILE_NAME, "log"):
        if path_exists(draft / name) and not path_exists(home / name):
            source = draft / name
            if home != place.data:  # perhaps another file system, where a move is not one step
                staging = home / ".restoring"
                shutil.rmtree(staging, ignore_errors=True)
                staging.mkdir()
                source = Path(shutil.move(source, staging))
                os.sync()
            source.rename(home / name)
    shutil.rmtree(home / ".restoring", ignore_errors=True)
    os.sync()
    return had_log


def _names(log: Path) -> set[str]:
    """Return the names of the logs in a directory's policy."""
    with suppress(FileNotFoundError, MerkleError):
        return {key.name for key in Policy.parse(policy_file(log).read_bytes()).logs}
    return set()


def _size(log: Path) -> int:
    """Return the size of the largest tree that was signed or published there."""
    sizes = [0]
    for state in log.rglob("signed.json"):
        with suppress(ValueError, LookupError, TypeError):
            sizes.append(int(json.loads(state.read_bytes())["size"]))
    for checkpoint in log.rglob("public/checkpoint"):
        with suppress(MerkleError):
            sizes.append(Checkpoint.parse(Note.parse(checkpoint.read_bytes()).text).size)
    return max(sizes)
