"""Find the running PostgreSQL server of a cluster (a data directory) by its pid file.

A pid file can outlive its process, and the system reuses process ids. So the name, the state and
the working directory of the process are checked. A process that is not this cluster's PostgreSQL is
never used and never stopped.
"""

import ctypes
import os
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ledger.journal.server.programs import ServerUnavailable

# libpq reads these too; a leftover one would connect to another server or break every connection.
_LIBPQ_VARIABLES = """
    APPNAME CHANNELBINDING CLIENTENCODING CONNECT_TIMEOUT DATABASE DATESTYLE GEQO GSSDELEGATION
    GSSENCMODE GSSLIB HOST HOSTADDR KRBSRVNAME LOADBALANCEHOSTS LOCALEDIR MAXPROTOCOLVERSION
    MINPROTOCOLVERSION OPTIONS PASSFILE PASSWORD PORT REQUIREAUTH REQUIREPEER REQUIRESSL SERVICE
    SERVICEFILE SSLCERT SSLCERTMODE SSLCOMPRESSION SSLCRL SSLCRLDIR SSLKEY SSLKEYLOGFILE
    SSLMAXPROTOCOLVERSION SSLMINPROTOCOLVERSION SSLMODE SSLNEGOTIATION SSLROOTCERT SSLSNI SYSCONFDIR
    TARGETSESSIONATTRS TZ USER
"""


@dataclass(frozen=True)
class Postmaster:
    """The running server of a cluster: what its pid file says, after the process was checked."""

    pid: int
    socket_directory: Path
    status: str

    @classmethod
    def of(cls, cluster: Path) -> Postmaster | None:
        """Return the cluster's running server; None if none runs, whatever the pid file says."""
        try:
            lines = (cluster / "postmaster.pid").read_text().splitlines()
            pid = int(lines[0])
        except FileNotFoundError, IndexError, ValueError:
            return None
        if not _is_server_of(pid, cluster):
            return None
        fields = lines + [""] * 8  # a starting server has not written all lines yet
        return cls(pid, socket_directory=Path(fields[4]), status=fields[7].strip())

    @property
    def ready(self) -> bool:
        """Return whether the server reports that it accepts connections."""
        return self.status == "ready"


def clear_stale_pid_file(cluster: Path, *, patience_seconds: float) -> bool:
    """Remove a pid file whose process is gone or is another program.

    PostgreSQL would mistake that program for a server and refuse to start. The file also protects
    against backends that still run after their server died, so this waits for them first. False: a
    server runs after all, started by a process that was killed meanwhile.
    """
    deadline = time.monotonic() + patience_seconds
    while old_pids := [pid for pid in _processes() if _is_server_of(pid, cluster)]:
        if Postmaster.of(cluster) is not None:
            return False
        if time.monotonic() > deadline:
            message = f"tiến trình PostgreSQL cũ chưa kết thúc: {old_pids}"
            raise ServerUnavailable(message)
        time.sleep(0.02)
    (cluster / "postmaster.pid").unlink(missing_ok=True)
    return True


def await_interrupted_start(cluster: Path, *, patience_seconds: float) -> None:
    """Wait while an interrupted start may still bring up a server that has no pid file yet."""
    deadline = time.monotonic() + patience_seconds
    while (
        Postmaster.of(cluster) is None
        and time.monotonic() < deadline
        and any(_starts_cluster(pid, cluster) for pid in _processes())
    ):
        time.sleep(0.02)


def forget_libpq_variables() -> None:
    """Remove libpq's variables from this process, as an embedded server has only one address."""
    libc = ctypes.CDLL(None)
    for name in _LIBPQ_VARIABLES.split():
        libc.unsetenv(f"PG{name}".encode())


def _is_server_of(pid: int, cluster: Path) -> bool:
    """Return whether the process is a running PostgreSQL that works in this cluster."""
    process = Path("/proc", str(pid))
    try:
        stat = (process / "stat").read_text(errors="replace")
        is_in_cluster = (process / "cwd").samefile(cluster)
    except FileNotFoundError, ProcessLookupError, PermissionError:
        return False  # gone, a zombie, or another account's; this cluster's processes are readable
    name = stat.partition("(")[2].rpartition(")")[0]
    state = stat.rpartition(")")[2].split()[0]
    return name == "postgres" and state not in {"Z", "X"} and is_in_cluster


def _starts_cluster(pid: int, cluster: Path) -> bool:
    """Return whether the process is a start of this cluster's server, at any stage."""
    process = Path("/proc", str(pid))
    try:
        name = (process / "comm").read_text().strip()
        command_line = (process / "cmdline").read_bytes()
    except FileNotFoundError, ProcessLookupError, PermissionError:
        return False
    return name in {"pg_ctl", "sh", "postgres"} and os.fsencode(cluster) in command_line


def _processes() -> Iterator[int]:
    for entry in Path("/proc").iterdir():
        if entry.name.isdigit():
            yield int(entry.name)
