"""Write files so that a crash leaves the old content, the new content or no file, never a part.

Content is written to a temporary file (a "draft"), synced to disk, and then linked or renamed to
its final name. Only one process at a time writes to a directory of the log, so drafts there have a
fixed name, and the next write replaces a draft that a crash left behind. `write_shared` and
`write_first` use a random name, because other processes may write to the same directory.
"""

import errno
import fcntl
import os
import secrets
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

_PARALLEL_SYNCS = 8
"""How many temporary files are synced in parallel, so that the file system batches the commits."""
_UNSUPPORTED = frozenset({errno.EINVAL, errno.ENOSYS, errno.EOPNOTSUPP})
"""The error numbers with which a file system rejects an unsupported call."""
_NO_LINKS = _UNSUPPORTED | {errno.EPERM, errno.EACCES, errno.EMLINK, errno.EXDEV}
"""The errors of FAT, exFAT, network shares and pooled disks that cannot make a hard link."""


class FileDiffers(Exception):  # noqa: N818 — describes the file, not an error of the program
    """A file that must not be overwritten already exists with different content."""

    def __init__(self, file: Path) -> None:
        """Build the Vietnamese error message for the conflicting file."""
        super().__init__(f"tệp {file} đã có với nội dung khác")
        self.file = file


def replace(file: Path, content: bytes, *, mode: int = 0o644) -> None:
    """Create or overwrite a file atomically, and sync it to disk. Assumes a single writer."""
    make_directory(file.parent)
    draft = _write_draft(_draft_of(file), content, mode)
    draft.replace(file)
    sync_directory(file.parent)


def write_shared(
    file: Path,
    content: bytes,
    *,
    over: Callable[[bytes], bool] = lambda _: False,
    mode: int = 0o644,
) -> None:
    """Write a file atomically and durably, in a directory that other processes also use.

    `over` receives the content of an existing file and returns whether it may be overwritten.
    Raises FileDiffers if the path exists and may not be overwritten. A killed process leaves at
    most a temporary file behind.
    """
    if file.exists() and not (file.is_file() and over(file.read_bytes())):
        raise FileDiffers(file)
    make_directory(file.parent)
    draft = file.with_name(f".{file.name}.{secrets.token_hex(4)}.new")
    try:
        _write_draft(draft, content, mode).replace(file)
    finally:
        draft.unlink(missing_ok=True)
    sync_directory(file.parent)


def write_once(files: Mapping[Path, bytes], *, mode: int = 0o644) -> None:
    """Create write-once files durably, skipping any that already have the given content.

    Raises FileDiffers if a file exists with different content. Earlier files may have been written
    by then.
    """
    fresh = [file for file, content in files.items() if not _exists_unchanged(file, content)]
    for directory in {file.parent for file in fresh}:
        make_directory(directory)
    if len(fresh) == 1:
        drafts = [_write_draft(_draft_of(fresh[0]), files[fresh[0]], mode)]
    else:
        with ThreadPoolExecutor(_PARALLEL_SYNCS) as pool:
            drafts = list(pool.map(lambda f: _write_draft(_draft_of(f), files[f], mode), fresh))
    for draft, file in zip(drafts, fresh, strict=True):
        try:
            rename_new(draft, file)
        except FileExistsError:
            if not _exists_unchanged(file, files[file]):
                raise
            draft.unlink()
    for directory in {file.parent for file in fresh}:
        sync_directory(directory)


def write_first(file: Path, content: bytes, *, mode: int = 0o644) -> bool:
    """Create a file atomically and durably. Return False, changing nothing, if it exists.

    Several processes may call this at once: the first to finish writing wins.
    """
    draft = file.with_name(f".{file.name}.{secrets.token_hex(4)}")
    try:
        _write_draft(draft, content, mode)
        try:
            rename_new(draft, file)
        except FileExistsError:
            return False
    finally:
        draft.unlink(missing_ok=True)
    sync_directory(file.parent)
    return True


def append_lines(file: Path, lines: bytes) -> None:
    """Add lines to a file durably. A last line that a crash left unfinished is ended first."""
    with file.open("a+b") as handle:
        fcntl.flock(handle, fcntl.LOCK_EX)  # appending is not atomic on NFS
        size = os.fstat(handle.fileno()).st_size
        is_torn = size and os.pread(handle.fileno(), 1, size - 1) != b"\n"
        handle.write(b"\n" + lines if is_torn else lines)
        handle.flush()
        os.fsync(handle.fileno())


def rename_new(draft: Path, file: Path) -> None:
    """Rename the finished temporary file `draft` to `file`, without ever overwriting.

    Raises FileExistsError, leaving both files unchanged, if `file` exists. A hard link checks and
    claims the name atomically. On a disk without hard links, the directory is locked instead. The
    caller must sync the directory afterwards.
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
    """Rename a file or directory within its parent directory, and sync the rename to disk."""
    draft.rename(place)
    sync_directory(place.parent)


def make_directory(directory: Path) -> None:
    """Create a directory and its missing parents, syncing each to disk before using it."""
    missing = [d for d in (directory, *directory.parents) if not d.exists()]
    for path in reversed(missing):
        path.mkdir(exist_ok=True)
        sync_directory(path.parent)


def remove(files: Iterable[Path]) -> None:
    """Delete files, and sync the deletions to disk. Missing files are ignored."""
    for file in files:
        if file.exists():
            file.unlink(missing_ok=True)
            sync_directory(file.parent)


def _exists_unchanged(file: Path, content: bytes) -> bool:
    """Return whether the file exists. Raises FileDiffers if its content is not `content`."""
    try:
        existing = file.read_bytes()
    except FileNotFoundError:
        return False
    if existing != content:
        raise FileDiffers(file)
    return True


def _draft_of(file: Path) -> Path:
    """Return the fixed path of the temporary file used to write `file`."""
    return file.with_name(f".{file.name}.new")


def _write_draft(draft: Path, content: bytes, mode: int) -> Path:
    """Write and sync the temporary file `draft`, replacing any leftover. Return its path."""
    draft.unlink(missing_ok=True)
    descriptor = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode)
    with os.fdopen(descriptor, "wb") as handle:
        handle.write(content)
        handle.flush()
        os.fsync(handle.fileno())
    return draft


def sync_directory(directory: Path) -> None:
    """Sync a directory's entries to disk. Do nothing if the file system does not support it."""
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno not in _UNSUPPORTED:
            raise
    finally:
        os.close(descriptor)
