"""What every Python under `scripts/other-day` needs beside libfaketime."""

import os
import runpy
import select
import subprocess
import time
from pathlib import Path
from typing import Any

os.environ.pop("FAKETIME_SHARED", None)  # other accounts cannot open its semaphore
_CLOCK = {n: value for n, value in os.environ.items() if n.startswith(("FAKETIME", "LD_PRELOAD"))}
_start = subprocess.Popen.__init__


def _start_on_that_day(self: Any, args: Any, *more: Any, env: Any = None, **named: Any) -> None:  # noqa: ANN401
    """Hand the clock to programs with an environment of their own, but not to the browser."""
    env = dict(os.environ if env is None else env)
    preloaded = dict.fromkeys(f"{env.pop('LD_PRELOAD', '')} {_CLOCK['LD_PRELOAD']}".split())
    if "run-driver" not in str(args):  # Playwright, which starts the browser
        path = filter(None, (str(Path(__file__).parent), env.get("PYTHONPATH")))
        env |= _CLOCK | {"LD_PRELOAD": " ".join(preloaded), "PYTHONPATH": os.pathsep.join(path)}
    _start(self, args, *more, env=env, **named)


def _sleep(seconds: float) -> None:
    """Wait; libfaketime makes `time.sleep` fail when the monotonic clock is left true."""
    select.select([], [], [], seconds)


subprocess.Popen.__init__, time.sleep = _start_on_that_day, _sleep

# Python loads one module of this name, and a test may bring its own.
for _folder in os.environ["PYTHONPATH"].split(os.pathsep):
    _other = Path(_folder, "sitecustomize.py")
    if os.access(_other, os.R_OK) and not _other.samefile(__file__):
        runpy.run_path(str(_other))
