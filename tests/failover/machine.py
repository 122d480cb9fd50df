"""A program with all that it starts, which can lose power like a machine.

Patroni detaches PostgreSQL, so neither a process group nor a session holds them both. This file, run
as a program, adopts every orphan below it and kills them all when its standard input ends. That also
happens when the test itself is killed.
"""

import ctypes
import os
import signal
import subprocess
import sys
from contextlib import contextmanager, suppress
from pathlib import Path

_PR_SET_CHILD_SUBREAPER = 36


class Machine:
    """Switched off at first. What the program prints is added to the file `output`."""

    def __init__(self, command, environment, output, account=None):
        ids = f"{account.uid}:{account.gid}" if account else ""
        self._command = [sys.executable, "-I", __file__, ids, *map(str, command)]
        if [*command[:2]] == [sys.executable, "-c"] and not account:  # it may be preloaded
            keeper = f"import runpy; runpy.run_path({__file__!r})['_keep_fork']()\n"
            self._command = [*command[:2], keeper + command[2], *command[3:]]
        self._environment, self.output = environment, output
        self._keeper = None

    @property
    def on(self):
        return self._keeper is not None

    def start(self):
        assert not self.on
        with self.output.open("ab") as output:
            self._keeper = subprocess.Popen(
                self._command,
                env=self._environment,
                cwd=self.output.parent,
                stdin=subprocess.PIPE,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )

    def kill(self):
        """Return when none of its processes is left."""
        keeper, self._keeper = self._keeper, None
        if keeper is not None:
            keeper.communicate()

    def processes(self):
        return _below(self._keeper.pid)

    def signal(self, pid, number):
        """Send a signal to one of this machine's processes."""
        assert pid in self.processes()
        os.kill(pid, number)

    def frozen(self):
        """Freeze all but the keeper, which must still be able to end them."""
        return frozen(*_children(self._keeper.pid))

    def said(self):
        return self.output.read_text(errors="replace") if self.output.exists() else ""


@contextmanager
def frozen(*pids):
    """Stop processes and all below them, and yield their ids. Their kernel still answers."""
    stopped = []
    try:
        while running := [process for process in _below(*pids) if process not in stopped]:
            stopped += running
            _signal_all(running, signal.SIGSTOP)
        yield stopped
    finally:
        wake(stopped)


def wake(pids):
    _signal_all(pids, signal.SIGCONT)


def _signal_all(pids, number):
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def _below(*pids):
    below = [*pids]
    for process in below:
        below += _children(process)
    return below


def _children(pid):
    try:
        files = list(Path(f"/proc/{pid}/task").glob("*/children"))
        return [int(child) for file in files for child in file.read_text().split()]
    except FileNotFoundError, ProcessLookupError:
        return []


def _keep(ids, *command):
    assert ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
    uid, gid = map(int, ids.split(":")) if ids else (None, None)
    program = subprocess.Popen(
        command, stdin=subprocess.DEVNULL, user=uid, group=gid, extra_groups=() if ids else None
    )
    _kill_all_at_end_of_input()
    program.poll()


def _keep_fork():
    """Return in a fork of this process, which goes on as the program."""
    assert ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
    if os.fork():
        _kill_all_at_end_of_input()
        os._exit(0)
    with Path(os.devnull).open("rb") as nothing:
        os.dup2(nothing.fileno(), 0)


def _kill_all_at_end_of_input():
    # An ended PostgreSQL must not stay a zombie: Patroni would take it for running.
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    sys.stdin.read()
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    while children := _children(os.getpid()):
        for child in children:
            os.kill(child, signal.SIGKILL)
        for child in children:
            os.waitpid(child, 0)


if __name__ == "__main__":
    _keep(*sys.argv[1:])
