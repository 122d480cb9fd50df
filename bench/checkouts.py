"""Commands, pages, acts and verifying: this checkout's time against that of another, in turns.

Each side is a process of its own (`timer`) with a ledger of its own, because a program rebuilds
read models that another version has filled.
"""

import os
import subprocess
import sys
from collections.abc import Container, Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path
from statistics import median
from typing import NamedTuple

from bench.figures import NO_SLOWER, Figure, Seconds, Turns
from bench.ground import Ground
from bench.office import Size


class _Work(NamedTuple):
    name: str
    says: str
    each: int = 1
    """How often it is done in a round. If more than once, a first round does not count."""
    bound: float = NO_SLOWER

    @property
    def figure(self) -> str:
        return f"checkout-{self.name}"


_SCENES = {
    "office": (
        _Work("check", "lệnh «thidua check»", 2),
        _Work("explain", "lệnh «thidua explain», ghi ra tệp", 2),
        _Work("explain-on-terminal", "lệnh «thidua explain», ra màn hình", 2),
        _Work("act-over-http", "gửi một bản tự chấm qua HTTP", 20, 1.1),
    ),
    "reading": (
        _Work("board", "việc cần làm của 60 đơn vị", 20),
        _Work("unit-page", "xem lại trang phiếu của 60 đơn vị", 3),
        _Work("unit-page-fifty", "50 người cùng xem lại trang phiếu", 3),
    ),
    "starting": (
        _Work("start", "khởi động dịch vụ"),
        _Work("docs", "lần xem đầu /docs, mười giây sau khi sẵn sàng"),
    ),
    "writing": (
        _Work("act-usual", "điều chỉnh một dòng điểm", 30, 1.1),
        _Work("act-long", "điều chỉnh mọi dòng của một cụm trong một lần ghi", 4, 1.1),
    ),
    "verifying": (
        _Work("verification", "kiểm tra trọn sổ, không kiểm chữ ký"),
        _Work("verification-signed", "kiểm tra trọn sổ, mọi chữ ký"),
        _Work("rebuild", "dựng lại mọi bảng đọc"),
        _Work("eligibility", "điều kiện khen thưởng của các đơn vị trong một cụm", 100),
    ),
}
NAMES = tuple(work.figure for works in _SCENES.values() for work in works)


def figures(
    on: Ground, size: Size, rounds: int, other: Path | None, wanted: Container[str]
) -> Iterator[Figure]:
    """Measure what is wanted; without another checkout, in milliseconds."""
    for scene, of_scene in _SCENES.items():
        if not (works := [work for work in of_scene if work.figure in wanted]):
            continue
        with ExitStack() as stack:
            checkouts = [None, other] if other else [None]
            timers = [stack.enter_context(_timer(on, scene, size, at)) for at in checkouts]
            for timer in timers:
                _answer(timer)  # nothing is timed while the other side still prepares
            for work in works:
                yield _figure(work, *_times(timers, work, rounds))


def _figure(work: _Work, ours: Seconds, theirs: Seconds | None = None) -> Figure:
    if theirs is None:
        plain = [median(times) * 1000 for times in ours]
        return Figure(name=work.figure, says=work.says, rounds=plain, unit="ms")
    turns = Turns(ours, theirs)
    return Figure(
        name=work.figure,
        says=f"{work.says}, so với bản kia",
        rounds=turns.ratios,
        bound=work.bound,
        beside=turns.milliseconds(),
    )


def _times(timers: Sequence[subprocess.Popen[str]], work: _Work, rounds: int) -> list[Seconds]:
    """Return each timer's seconds by round; they go first in turns."""
    warming = work.each if work.each > 1 else 0
    turns = range(warming + rounds * work.each)
    seconds = {timer: list[float]() for timer in timers}
    for turn in turns:
        for timer in reversed(timers) if turn % 2 else timers:
            print(work.name, file=timer.stdin, flush=True)
            seconds[timer].append(float(_answer(timer)))
    firsts = turns[warming :: work.each]
    return [[times[n : n + work.each] for n in firsts] for times in seconds.values()]


def _timer(on: Ground, scene: str, size: Size, checkout: Path | None) -> subprocess.Popen[str]:
    """Start a timer in this checkout or another; it ends when its input is closed."""
    python = checkout.absolute() / ".venv/bin/python" if checkout else sys.executable
    program = Path(__file__).with_name("timer.py").read_text("utf-8")
    environment = {**os.environ, "THIDUA_DATA": str(on.directory.absolute())}
    for name in ("PYTHONDONTWRITEBYTECODE", "PYTHONPATH", "DATABASE_URL"):
        environment.pop(name, None)
    return subprocess.Popen(  # noqa: S603 — our own program
        [python, "-c", program, scene, str(size.clusters), str(size.seasons)],
        cwd=checkout, env=environment, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
    )  # fmt: skip


def _answer(timer: subprocess.Popen[str]) -> str:
    if not (line := timer.stdout and timer.stdout.readline()):
        raise RuntimeError("a timer has failed")
    return line
