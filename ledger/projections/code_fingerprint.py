"""Fingerprint of the code that built the read models, checked at startup (ADR 3).

The rows depend on the code of the folds, of the states and of the rules. If any of it changes, the
same events may give other rows, so the fingerprint covers the source text of all of it. A change
that alters no row, such as one of a comment, causes one needless rebuild.
"""

from collections.abc import Iterator
from functools import cache
from hashlib import sha256
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent.parent
ROW_SOURCE_PATHS = (
    "kernel/values.py", "kernel/events.py", "kernel/actors.py", "kernel/setting.py", "aggregates",
    "projections", "rulebook",
)  # fmt: skip
"""The parts of the package that the rows depend on."""


@cache
def projection_fingerprint(package: Path = PACKAGE) -> str:
    """Return a 16-digit hex hash of the source files that the read models depend on."""
    digest = sha256()
    for file in _files(package):
        text = file.read_bytes()
        digest.update(f"{file.relative_to(package).as_posix()} {len(text)}\n".encode())
        digest.update(text)
    return digest.hexdigest()[:16]


def _files(package: Path) -> Iterator[Path]:
    for name in ROW_SOURCE_PATHS:
        path = package / name
        files = path.rglob("*") if path.is_dir() else (path,)
        yield from sorted(f for f in files if f.suffix in {".py", ".toml"})
