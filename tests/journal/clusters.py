"""Data directories for tests that need a server of their own, but are not about its first start."""

import atexit
import shutil
import subprocess
import tempfile
from functools import cache
from pathlib import Path

from ledger.journal.server.embedded import embedded
from tests.server import place


def with_cluster(data: Path) -> Path:
    """Return a data directory; one without a cluster gets the copy of an empty one, sparing initdb."""
    if not (data / "postgres").exists():
        data.mkdir(0o700, exist_ok=True)
        subprocess.run(["/bin/cp", "-a", _empty_cluster(), data], check=True)
    return data


@cache
def _empty_cluster() -> Path:
    data = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=place()))
    atexit.register(shutil.rmtree, data, ignore_errors=True)
    with embedded(data, fsync=False):
        return data / "postgres"
