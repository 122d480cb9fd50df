"""Whatever the file, the keys and the terminal, doing what is printed ends in a working ledger."""

import os
import pty
import re
import select
import shlex
import shutil
import subprocess
import tempfile
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from ledger.journal.server.embedded import embedded
from ledger.journal.server.programs import Programs
from ledger.proofs.signing.keys import Keyring
from tests import server
from tests.operations.running import PATIENCE_SECONDS, Running
from tests.preloaded import PYTHON, THIDUA

pytestmark = pytest.mark.slow

INSTALLED = (
    "import pathlib; from ledger import settings; home = pathlib.Path.home(); "
    f"settings._CLONE, settings._ROOT_DATA_PARENT = home / 'site-packages', home; {THIDUA[2]}"
)
"""The program as a package, with its usual folders below HOME even for root."""
ADMIN = "--as an:VP:ADMIN"
GROUNDS = "--reason mất --document 05/QĐ"
UP, LEFT = "\x1b[A", "\x1b[D"
ANSWERS = {
    "«thidua start»? (có/không)": "có",
    "gõ «mất»)": "mất",
    "ở máy này? (có/không)": f"{UP}có",
    "của bạn?": "an",
    "từ bản sao lưu»)": f"Hỏng đa{LEFT}ĩ",
    "văn bản riêng»)": UP,
}


class Machine:
    """A home folder in which command lines are typed."""

    def __init__(self, home: Path) -> None:
        self.home = home

    def spawn(self, line: str, **streams) -> subprocess.Popen:
        words = shlex.split(line)
        at = words.index("thidua")
        env = {k: v for k, v in os.environ.items() if not k.startswith(("THIDUA_", "DATABASE_"))}
        env |= {"HOME": str(self.home), "PORT": "0", "THIDUA_WORKERS": "1", "TERM": "dumb"}
        env |= dict(word.split("=", 1) for word in words[:at])
        command = [PYTHON, "-c", INSTALLED, *words[at + 1 :]]
        return subprocess.Popen(command, env=env, cwd=self.home, text=True, **streams)

    def run(self, line: str, *, terminal: bool = False) -> tuple[int, str]:
        ours, theirs = pty.openpty() if terminal else os.pipe()
        keyboard, screen = theirs if terminal else subprocess.DEVNULL, b""
        with self.spawn(line, stdin=keyboard, stdout=theirs, stderr=theirs) as process:
            os.close(theirs)
            with os.fdopen(ours, "rb", 0) as output, suppress(OSError):  # a terminal ends with EIO
                while select.select([ours], [], [], PATIENCE_SECONDS)[0]:
                    if not (more := output.read(4096)):
                        break
                    screen += more
                    for question, answer in ANSWERS.items():
                        if screen.endswith(f"{question} ".encode()):
                            os.write(ours, f"{answer}\n".encode())
        return process.returncode, screen.decode().replace("\r", "")

    def done(self, line: str, *, terminal: bool = False) -> str:
        status, said = self.run(line, terminal=terminal)
        assert status == 0, said
        return said

    def refused(self, line: str) -> str:
        before = self.files()
        status, said = self.run(line)
        assert (status in {1, 2}, "Traceback" in said, self.files()) == (True, False, before), said
        return said

    def files(self) -> set[Path]:
        files = [*self.home.rglob("keys/*"), *self.home.rglob("successors/*")]
        assert files
        return {*files}

    @contextmanager
    def serving(self, line: str):
        """Yield how commands begin and the data folder, as the service prints them."""
        errors = self.home / "errors"
        with errors.open("w") as file, self.spawn(line, stdout=subprocess.PIPE, stderr=file) as run:
            try:
                service = Running(run, errors, self.home)
                greeting = next(printed for printed in run.stdout if "Dữ liệu nằm" in printed)
                data, thidua = re.search("trong (.*);.*«(.*)»", greeting).groups()
                yield thidua, Path(data)
                log = max(Path(data).glob("log/successors/*"), default=Path(data, "log"))
                service.until(lambda _: (log / "public/checkpoint").exists())
            finally:
                run.terminate()


@contextmanager
def new_machine():
    home = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=server.place()))
    home.chmod(0o755)
    try:
        yield Machine(home)
    finally:
        shutil.rmtree(home)


@pytest.fixture
def machine():
    with new_machine() as new:
        yield new


@pytest.fixture(scope="module")
def saved():
    """A folder with a tiny ledger's three files, its keys and another's; and its events."""
    with new_machine() as old:
        with old.serving("thidua start") as (thidua, data):
            old.done(f"{thidua} init an:VP")
        with embedded(data) as owner:
            pg_dump = Programs.locate(None, None, copies=old.home).folder / "pg_dump"
            subprocess.run([pg_dump, "-d", owner, "-f", old.home / "dump"], check=True)
            old.done(f"{thidua} backup backup")
            old.done(f"{thidua} backup move --move")
            events = old.done(f"THIDUA_DATA={data} thidua events").splitlines()
        shutil.copytree(data / "keys", old.home / "right")
        Keyring(old.home / "wrong").make()
        yield old.home, events


def commands(said: str) -> list[str]:
    return re.findall(r"^  (.*thidua .*)$", said, re.MULTILINE)


def follow(machine: Machine, said: str, events: list[str]) -> str:
    """Run the printed commands, record an act, and return what verification says."""
    *steps, start = commands(said)
    for step in steps:
        machine.done(step)
    with machine.serving(start) as (thidua, _):
        machine.done(f"{thidua} reading-pass issue Excel {ADMIN}")
        listed = machine.done(f"{thidua} events")
        assert events
        assert [event for event in events if event not in listed] == []
        if "Vì sao" in said:
            assert "Hỏng đĩa" in machine.done(f"{thidua} events --json")
    return machine.done(f"{thidua} verify")


@pytest.mark.parametrize("terminal", [True, False], ids=["terminal", "script"])
@pytest.mark.parametrize("keys", ["right", "wrong", "none"])
@pytest.mark.parametrize("file", ["backup", "move", "dump"])
def test_the_printed_way_ends_in_a_ledger_that_records(saved, machine, file, keys, terminal):
    folder, events = saved
    line = f"thidua restore {folder / file}" + (
        "" if keys == "none" else f" --keys {folder / keys}"
    )
    status, said = machine.run(line, terminal=terminal)
    if keys == "wrong" or (keys == "none" and not terminal):
        assert (status, [*machine.home.iterdir()]) == (2, []), said
        flag = re.search(r"mất hẳn, thì thêm (\S+)", said)[1]
        status, said = machine.run(f"{line} {flag}", terminal=terminal)
    assert status == 0, said
    assert (commands(said)[-1] == "thidua start") == terminal
    verdict = follow(machine, said, events)
    assert ("đã mất" in verdict) == (keys != "right")
    assert ("có thể thiếu" in verdict) == (file != "move")


@pytest.mark.parametrize("file", ["backup", "move", "dump"])
def test_keys_that_turn_up_after_a_refusal_are_taken(saved, machine, file):
    folder, events = saved
    line = f"thidua --office restore {folder / file}"
    succeed, _ = commands(machine.done(f"{line} --without-keys"))
    assert succeed in machine.refused(f"thidua --office keys recover {ADMIN} {GROUNDS}")
    machine.refused(succeed.replace("an:VP", "binh:VP"))
    assert "đã mất" not in follow(
        machine, machine.done(f"{line} --keys {folder / 'right'}"), events
    )
