"""Processes of the program that start at once: copies of a Python that has already imported it.

Importing takes most of the time of a command, and the tests start hundreds. A command line that
begins with `PYTHON, "-c"` or with `THIDUA` is given to `subprocess` like any other. The process is
the test's own child, with its own environment, directory, streams, signals and exit status.

A test about what a start imports, or about an installed program, uses `sys.executable` instead.
With PRELOAD=0, as in `make test-all`, every process starts anew.
"""

import ctypes
import gc
import inspect
import json
import os
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from importlib import import_module
from pathlib import Path

from jinja2 import FileSystemBytecodeCache


class _Preloaded(str):
    """The path of Python, marked as one whose start may be spared."""

    __slots__ = ()


PYTHON = _Preloaded(sys.executable)
THIDUA = (
    PYTHON,
    "-c",
    "import sys; sys.argv[0] = 'thidua'; from ledger.command import main; main()",
)

_READ_AT_START = ("PYTHON", "LD_", "LC_", "LANG", "TZ", "TMPDIR", "FAKETIME")
"""Processes are copies of the same original only if they agree in these variables."""
_AS_IF_UNSET = {
    ("LANG", "C.UTF-8"),
    ("LC_ALL", "C.UTF-8"),
    ("PYTHONPATH", str(Path(__file__).resolve().parents[1])),
    ("PYTHONUNBUFFERED", "1"),
}
"""These need no original of their own: they change nothing, or `_run` applies them."""
_NEED_A_NEW_START = ("preexec_fn", "pass_fds", "uid", "gid")
_PIPE_ENDS = ("p2cread", "p2cwrite", "c2pread", "c2pwrite", "errread", "errwrite")
_PR_SET_CHILD_SUBREAPER = 36
_MESSAGE_BYTES = 200_000
RUN_FOLDER = "TESTS_RUN_FOLDER"
"""The variable that names a folder for what a run's workers share, such as compiled templates."""


def share_templates(folder: str) -> None:
    """Keep compiled templates in a folder; each service would else compile them for seconds."""
    environment = import_module("api.pages.rendering").ENVIRONMENT
    environment.bytecode_cache = FileSystemBytecodeCache(folder)


@contextmanager
def preloading() -> Iterator[None]:
    """Let `subprocess` start copies in place of `PYTHON`; the originals end with the block."""
    start_anew, lock, owner = subprocess.Popen._execute_child, threading.Lock(), os.getpid()
    originals: dict[frozenset[tuple[str, str]], socket.socket] = {}

    def start(process, *arguments):
        given = inspect.signature(start_anew).bind(process, *arguments).arguments
        words = given["args"]
        wanted = isinstance(words, list | tuple) and words[0] is PYTHON and words[1] == "-c"
        if not wanted or os.getpid() != owner or any(given[name] for name in _NEED_A_NEW_START):
            start_anew(process, *arguments)
            return
        environment = dict(os.environ if given["env"] is None else given["env"])
        fixed = frozenset(
            item
            for item in environment.items() - _AS_IF_UNSET
            if item[0].startswith(_READ_AT_START)
        )
        directory = Path(given["cwd"] or ".").absolute()
        request = [words[2:], environment, directory, given["start_new_session"]]
        ends = given["p2cread"], given["c2pwrite"], given["errwrite"]
        streams = [inherited if end == -1 else end for inherited, end in enumerate(ends)]
        with lock:
            if fixed not in originals:
                originals[fixed] = stack.enter_context(_original(dict(fixed)))
            process.pid = _copy(originals[fixed], json.dumps(request, default=os.fsdecode), streams)
        process._child_created = True
        process._close_pipe_fds(*(given[end] for end in _PIPE_ENDS))

    with ExitStack() as stack:
        if os.environ.get("PRELOAD") != "0":
            subprocess.Popen._execute_child = start
            stack.callback(setattr, subprocess.Popen, "_execute_child", start_anew)
        yield


@contextmanager
def _original(environment: dict[str, str]) -> Iterator[socket.socket]:
    """Yield the socket of a Python that has imported the program and waits for requests."""
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    with theirs:
        words = [sys.executable, "-P", __file__, os.environ[RUN_FOLDER]]
        process = subprocess.Popen(words, env=environment, stdin=theirs)
    with process, ours:
        assert ours.recv(_MESSAGE_BYTES), "the program cannot be imported"
        yield ours
        ours.shutdown(socket.SHUT_RDWR)  # a fork of this process may hold it open


def _copy(original: socket.socket, request: str, streams: list[int]) -> int:
    """Return the id of a new copy. It is made an orphan, which this process adopts."""
    prctl = ctypes.CDLL(None).prctl
    assert prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
    try:
        socket.send_fds(original, [request.encode()], streams)
        pid = int(original.recv(_MESSAGE_BYTES))
        assert original.recv(_MESSAGE_BYTES)  # its first parent has ended
    finally:
        prctl(_PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0)
    return pid


def _load() -> None:
    gc.disable()
    import_module("ledger.cli.program").program()
    for module in ("api.main", "api.pages.mounting", "api.sign_in.pages", "api.desk"):
        import_module(module)
    import_module("api.routes.acts").routes()
    import_module("holidays.countries.vietnam")
    share_templates(sys.argv[1])
    gc.freeze()
    gc.enable()


def _copy_on_request() -> tuple[bytes, list[int]]:
    """Return a request and its streams in each copy. The original exits when its socket ends."""
    with socket.socket(fileno=os.dup(0)) as tests:
        while True:
            tests.send(b"ready")
            request, streams, *_ = socket.recv_fds(tests, _MESSAGE_BYTES, 3)
            if not request:
                os._exit(0)
            if os.fork() == 0:
                if (pid := os.fork()) == 0:
                    return request, streams
                tests.send(b"%d" % pid)
                os._exit(0)
            os.wait()
            for stream in streams:
                os.close(stream)


def _run(request: bytes, streams: list[int]) -> None:
    """Go on as `python -c` would."""
    (code, *words), environment, directory, new_session = json.loads(request)
    if new_session:
        os.setsid()
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    os.chdir(directory)
    os.environ.update(environment)
    sys.argv = ["-c", *words]
    sys.path[:0] = dict.fromkeys(["", *os.environ.get("PYTHONPATH", "").split(os.pathsep)])
    sys.stdout.reconfigure(line_buffering="PYTHONUNBUFFERED" in os.environ or os.isatty(1))
    exec(code, {"__name__": "__main__"})  # noqa: S102 — a test's own program


if __name__ == "__main__":
    _load()
    _run(*_copy_on_request())
