"""Write files so that a crash leaves the old content, the new one, or no file, but never a part.

Content is written to a draft, synced to disk, and then linked or renamed to its place. Only one
process at a time writes to a directory of the log, so drafts there have a fixed name, and the next
write replaces a draft that a crash left behind. `place` and `write_first` use a random name,
because others may write to the same directory.
"""

import errno
import fcntl
import os
import secrets
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

_AT_ONCE = 8
"""How many drafts are synced in parallel: file systems commit them together."""
_NOT_OFFERED = frozenset({errno.EINVAL, errno.ENOSYS, errno.EOPNOTSUPP})
"""What a file system answers to a call that it does not have."""
_NO_LINKS = _NOT_OFFERED | {errno.EPERM, errno.EACCES, errno.EMLINK, errno.EXDEV}
"""What FAT, exFAT, network shares and pooled disks answer when they cannot make a hard link."""


class Differs(Exception):  # noqa: N818 — describes the file, not an error of the program
    """A file that is written only once exists with other content."""

    def __init__(self, file: Path) -> None:
        """Take the path of the file."""
        super().__init__(f"tệp {file} đã có với nội dung khác")
        self.file = file


def replace(file: Path, content: bytes, *, mode: int = 0o644) -> None:
    """Write a file or replace its content; it is on disk when this returns."""
    make_directory(file.parent)
    draft = _drafted(_draft_of(file), content, mode)
    draft.replace(file)
    sync_directory(file.parent)


def place(
    file: Path,
    content: bytes,
    *,
    over: Callable[[bytes], bool] = lambda _: False,
    mode: int = 0o644,
) -> None:
    """Write a file in a directory that others use too; it is on disk when this returns.

    Differs: something exists there, and `over` does not allow its content to be replaced. The old
    content stays until the new one is complete; a killed process leaves a draft at most.
    """
    if file.exists() and not (file.is_file() and over(file.read_bytes())):
        raise Differs(file)
    make_directory(file.parent)
    draft = file.with_name(f".{file.name}.{secrets.token_hex(4)}.new")
    try:
        _drafted(draft, content, mode).replace(file)
    finally:
        draft.unlink(missing_ok=True)
    sync_directory(file.parent)


def write_once(files: Mapping[Path, bytes], *, mode: int = 0o644) -> None:
    """Write files that do not exist yet, all on disk when this returns; none is ever replaced.

    Differs: one exists with other content; files before it may have been written.
    """
    fresh = [file for file, content in files.items() if not _is_there(file, content)]
    for directory in {file.parent for file in fresh}:
        make_directory(directory)
    if len(fresh) == 1:
        drafts = [_drafted(_draft_of(fresh[0]), files[fresh[0]], mode)]
    else:
        with ThreadPoolExecutor(_AT_ONCE) as pool:
            drafts = list(pool.map(lambda f: _drafted(_draft_of(f), files[f], mode), fresh))
    for draft, file in zip(drafts, fresh, strict=True):
        try:
            rename_new(draft, file)
        except FileExistsError:
            if not _is_there(file, files[file]):
                raise
            draft.unlink()
    for directory in {file.parent for file in fresh}:
        sync_directory(directory)


def write_first(file: Path, content: bytes, *, mode: int = 0o644) -> bool:
    """Write a file unless it exists, on disk when this returns. False: it exists, and is kept.

    Several processes may do this at once: the file that is complete first is kept.
    """
    draft = file.with_name(f".{file.name}.{secrets.token_hex(4)}")
    try:
        _drafted(draft, content, mode)
        try:
            rename_new(draft, file)
        except FileExistsError:
            return False
    finally:
        draft.unlink(missing_ok=True)
    sync_directory(file.parent)
    return True


def rename_new(draft: Path, file: Path) -> None:
    """Give a complete draft a name that nothing has; the caller syncs the directory.

    FileExistsError: the name is taken, and both files stay as they are. A hard link tests and takes
    the name in one step. On a disk without hard links, the directory is locked for the two steps.
    """
    try:
        file.hardlink_to(draft)
    except OSError as error:
        if error.errno not in _NO_LINKS:
            raise
    else:
        draft.unlink(missing_ok=True)
        return
    directory = os.open(file.parent, os.O_RDONLY)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX)
        if os.path.lexists(file):
            raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST), str(file))
        draft.rename(file)
    finally:
        os.close(directory)


def move(draft: Path, place: Path) -> None:
    """Rename a file or directory within its parent; the new name is on disk when this returns."""
    draft.rename(place)
    sync_directory(place.parent)


def make_directory(directory: Path) -> None:
    """Create a directory and its missing parents, each on disk before anything is put in it."""
    missing = [d for d in (directory, *directory.parents) if not d.exists()]
    for one in reversed(missing):
        one.mkdir(exist_ok=True)
        sync_directory(one.parent)


def remove(files: Iterable[Path]) -> None:
    """Delete files; this is on disk when it returns. Missing files are ignored."""
    for file in files:
        if file.exists():
            file.unlink(missing_ok=True)
            sync_directory(file.parent)


def _is_there(file: Path, content: bytes) -> bool:
    """Say whether a file exists; Differs: it has other content."""
    try:
        found = file.read_bytes()
    except FileNotFoundError:
        return False
    if found != content:
        raise Differs(file)
    return True


def _draft_of(file: Path) -> Path:
    return file.with_name(f".{file.name}.new")


def _drafted(draft: Path, content: bytes, mode: int) -> Path:
    draft.unlink(missing_ok=True)
    descriptor = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode)
    with os.fdopen(descriptor, "wb") as opened:
        opened.write(content)
        opened.flush()
        os.fsync(opened.fileno())
    return draft


def sync_directory(directory: Path) -> None:
    """Bring to disk which files a directory has, if its file system can be asked to."""
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno not in _NOT_OFFERED:
            raise
    finally:
        os.close(descriptor)
