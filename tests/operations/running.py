"""A service of the test's own, as an administrator has it: a process, its address, what it writes."""

import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Self

from api.sign_in.demo_issuer import demo_issuer
from tests.opening import KEY
from tests.preloaded import PYTHON

PROGRAM = (
    "import gc, sys; gc.set_threshold(200_000); from api.main import serve; "  # it loads faster so
    "from ledger.settings import Settings; sys.exit(serve(Settings()))"
)
SERVE = (
    "import sys; sys.argv = ['thidua', 'serve'];from ledger.command import main; sys.exit(main())"
)
"""The command itself, which also starts the further processes."""
PATIENCE_SECONDS = 60


class Running:
    """A running service."""

    def __init__(self, process: subprocess.Popen[str], errors: Path, data: Path) -> None:
        self.process, self.errors, self.data = process, errors, data
        assert process.stdout is not None
        line = process.stdout.readline()
        assert line.startswith("Sẵn sàng: "), line + self.said()
        self.address = line.split()[-1]
        self.port = int(self.address.rpartition(":")[2])

    def said(self) -> str:
        """All that stands on its standard error."""
        return self.errors.read_text()

    def lines(self, word: str = "") -> list[str]:
        """Its lines with a word in them."""
        return [line for line in self.said().splitlines() if word in line]

    def until(self, so: Callable[[Self], object]) -> None:
        end, pause = time.monotonic() + PATIENCE_SECONDS, 0.05
        while not so(self):
            assert time.monotonic() < end, self.said()
            time.sleep(pause)
            pause = min(pause * 1.1, 0.25)

    def bearer(self, person: str) -> dict[str, str]:
        """The credentials of a person, from the demo's issuer."""
        token = demo_issuer(self.data, "thidua-ledger").issue(person)
        return {"Authorization": f"Bearer {token}"}


@contextmanager
def running(
    data: Path,
    *,
    before: Callable[[], None] | None = None,
    program: str = PROGRAM,
    **settings: str,
) -> Iterator[Running]:
    """Yield a service; told to stop at the end, it must do so with exit status 0."""
    environment = {
        **os.environ, "THIDUA_APP_KEY": KEY.text(), "THIDUA_DATA": str(data), "PORT": "0", **settings,
    }  # fmt: skip
    with tempfile.NamedTemporaryFile("w+") as errors:
        process = subprocess.Popen(
            [PYTHON, "-c", program],
            env=environment,
            stdout=subprocess.PIPE,
            stderr=errors,
            text=True,
            preexec_fn=before,  # noqa: PLW1509 — no thread of the test holds a lock now
        )
        with process:
            try:
                service = Running(process, Path(errors.name), data)
                yield service
            finally:
                if process.poll() is None:
                    process.send_signal(signal.SIGTERM)
                status = process.wait(PATIENCE_SECONDS)
            assert status == 0, service.said()
