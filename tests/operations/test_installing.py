"""What is installed: locked by hash, from no address in particular, with all its data files."""

import os
import pty
import re
import select
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import sysconfig
import time
import zipfile

import pytest

from ledger.command import ONLY_LINUX
from tests.server import CLONE

LOCKED = sorted((CLONE / "requirements").glob("*.txt"))

PROGRAM = """
import os, signal, sys, time
def end(number, frame):
    os.write(1, f"kết thúc vì {number}\\n".encode())  # print may be cut short by this very signal
    sys.exit(0)
for number in (signal.SIGINT, signal.SIGTERM):
    signal.signal(number, end)
print("sẵn sàng", flush=True)
while True:
    time.sleep(0.05)  # a signal just before a pause without an end would be heard by the next one only
"""


@pytest.mark.parametrize("file", LOCKED, ids=lambda file: file.name)
def test_every_requirement_is_pinned_with_hashes_and_without_an_address(file):
    text = file.read_text()
    requirements = re.sub(r" \\\n +", " ", text).splitlines()[1:]
    assert len(requirements) == 1 if file.stem == "uv" else len(requirements) > 30
    for requirement in requirements:
        assert re.match(
            r"[a-z0-9-]+==[0-9][^ ]*( ; [^;]*?)? --hash=sha256:[0-9a-f]{64}", requirement
        )
    assert not re.search(r"://|--index|--find-links|file:|@", text)


def test_what_runs_is_locked_alike_for_users_and_developers():
    run, dev = ((CLONE / "requirements" / name).read_text() for name in ("run.txt", "dev.txt"))
    pins = re.findall(r"^[a-z0-9-]+==[^ ]+", run, re.MULTILINE)
    assert pins
    assert set(pins) <= set(re.findall(r"^[a-z0-9-]+==[^ ]+", dev, re.MULTILINE))


@pytest.mark.slow
def test_the_wheel_carries_every_data_file_of_the_packages(tmp_path):
    for part in ("ledger", "api", "pyproject.toml", "README.md"):
        source = CLONE / part
        if source.is_dir():
            skipped = shutil.ignore_patterns("__pycache__")
            shutil.copytree(source, tmp_path / part, ignore=skipped)
        elif source.exists():
            shutil.copy(source, tmp_path / part)
    wanted = {
        str(path.relative_to(tmp_path))
        for part in ("ledger", "api")
        for path in (tmp_path / part).rglob("*")
        if path.is_file()
    }
    building = [sys.executable, "-m", "pip", "wheel", "--no-deps", "--no-build-isolation"]
    subprocess.run(
        [*building, "--quiet", "--wheel-dir", str(tmp_path / "wheel"), str(tmp_path)], check=True
    )
    (wheel,) = (tmp_path / "wheel").iterdir()
    with zipfile.ZipFile(wheel) as archive:
        assert wanted <= set(archive.namelist())


@pytest.fixture
def make(tmp_path):
    """The words of a make that runs PROGRAM as `make run` runs the service."""
    (tmp_path / "program.py").write_text(PROGRAM)
    program = [sys.executable, f"{CLONE}/scripts/run.py", sys.executable, "program.py"]
    (tmp_path / "Makefile").write_text(f"run:\n\t@exec {shlex.join(program)}\n")
    return ["make", "--no-print-directory", "-C", str(tmp_path), "run"]


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
@pytest.mark.parametrize("told", [os.kill, os.killpg], ids=["make", "its group"])
def test_a_signalled_make_leaves_no_process_behind(make, told, number):
    with subprocess.Popen(
        make,
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.default_int_handler),  # noqa: PLW1509
    ) as process:
        assert process.stdout.readline() == "sẵn sàng\n"
        told(process.pid, number)
        # The end of the output is the end of every process that could still write to it.
        assert re.fullmatch(r"kết thúc vì (2|15)\n", process.stdout.read())


def test_a_killed_make_leaves_no_process_behind(make):
    with subprocess.Popen(make, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout.readline() == "sẵn sàng\n"
        process.kill()
        assert process.stdout.read() == "kết thúc vì 15\n"


def test_control_c_at_a_terminal_ends_make_with_status_0(make):
    child, terminal = pty.fork()
    if child == 0:
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        os.execvp(make[0], make)  # noqa: S606 - the words are ours
    try:
        said = ""
        while "sẵn sàng" not in said:
            said += _read(terminal)
        os.write(terminal, b"\x03")
        while "kết thúc vì 2" not in said:
            said += _read(terminal)
        assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 0
    finally:
        os.close(terminal)


def _read(terminal: int) -> str:
    ready, _, _ = select.select([terminal], [], [], 30)
    assert ready, time.monotonic()
    return os.read(terminal, 4096).decode(errors="replace")


@pytest.mark.resting
def test_a_module_that_an_earlier_build_left_behind_is_not_installed(tmp_path):
    source = tmp_path / "source"
    source.mkdir()
    for part in ("pyproject.toml", "README.md", "setup.py"):
        if (CLONE / part).exists():
            shutil.copy(CLONE / part, source / part)
    for package in ("ledger", "api"):
        (source / package).mkdir()
        (source / package / "__init__.py").touch()
    left = source / "build" / "lib" / "ledger"
    left.mkdir(parents=True)
    (left / "__init__.py").touch()
    (left / "da_xoa.py").touch()
    building = [sys.executable, "-m", "pip", "wheel", "--no-deps", "--no-build-isolation"]
    subprocess.run(
        [*building, "--quiet", "--wheel-dir", str(tmp_path / "wheel"), str(source)], check=True
    )
    (wheel,) = (tmp_path / "wheel").iterdir()
    with zipfile.ZipFile(wheel) as archive:
        assert "ledger/__init__.py" in archive.namelist()
        assert "ledger/da_xoa.py" not in archive.namelist()


def test_another_system_is_told_in_one_sentence_what_to_use(tmp_path, monkeypatch):
    (tmp_path / "uname").write_text("#!/bin/sh\necho Darwin\n")
    (tmp_path / "uname").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    ended = subprocess.run([CLONE / "scripts/setup"], capture_output=True, text=True, check=False)
    vietnamese, english = ended.stderr.splitlines()
    assert (ended.returncode, vietnamese) == (1, ONLY_LINUX)
    assert english.startswith("The ledger runs only on Linux.")
    windows = (
        "import platform, sys; platform.system = lambda: 'Windows'; sys.modules['fcntl'] = None;"
        "from ledger.command import main; main()"
    )
    ended = subprocess.run(
        [sys.executable, "-c", windows, "start"], capture_output=True, text=True, check=False
    )
    assert (ended.returncode, ended.stderr) == (1, f"{ONLY_LINUX}\n")


@pytest.fixture
def clone(tmp_path):
    """An empty project with our scripts, so that nothing is downloaded."""
    clone = tmp_path / "sổ cái"
    shutil.copytree(CLONE / "scripts", clone / "scripts")
    shutil.copy(CLONE / ".python-version", clone)
    (clone / "requirements").mkdir()
    (clone / "requirements/dev.txt").touch()
    (clone / "requirements/uv.txt").touch()  # no uv gets installed, so pip does the work
    (clone / "requirements/__init__.py").touch()
    (clone / "pyproject.toml").write_text(
        '[project]\nname = "empty"\nversion = "1"\n[tool.setuptools]\npackages = []\n'
    )
    return clone


@pytest.mark.resting
def test_setup_says_that_the_index_is_silent_without_waiting_for_pips_retries(clone):
    shutil.copy(CLONE / "requirements/uv.txt", clone / "requirements")
    with socket.create_server(("127.0.0.1", 0)) as silent:
        address = f"127.0.0.1:{silent.getsockname()[1]}/simple"
        settings = {
            "PATH": os.environ["PATH"],
            "PIP_CONFIG_FILE": os.devnull,
            "PIP_INDEX_URL": f"http://user:secret@{address}",
            "PIP_DEFAULT_TIMEOUT": "3600",
        }
        with subprocess.Popen(
            [clone / "scripts/setup"],
            env=settings,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        ) as setup:
            try:
                said = next(line for line in setup.stderr if "package index" in line)
            finally:
                os.killpg(setup.pid, signal.SIGKILL)
    assert f"http://{address} has not answered" in said


@pytest.mark.resting
def test_setup_gives_uv_the_index_that_pip_is_configured_with(clone, tmp_path):
    index = tmp_path.as_uri()
    (tmp_path / "pip.conf").write_text(f"[global]\nindex-url = {index}\n")
    settings = {
        "PATH": os.environ["PATH"],
        "PIP_CONFIG_FILE": str(tmp_path / "pip.conf"),
        "PYTHONPATH": sysconfig.get_path("purelib"),
    }
    subprocess.run([clone / "scripts/setup"], env=settings, check=True)
    (clone / ".venv/bin/uv").write_text('#!/bin/sh\necho "uv asks $UV_DEFAULT_INDEX"\n')
    (clone / ".venv/bin/uv").chmod(0o755)
    (clone / "requirements/dev.txt").write_text("# changed\n")
    again = subprocess.run([clone / "scripts/setup"], env=settings, capture_output=True, check=True)
    assert f"uv asks {index}" in again.stderr.decode()


@pytest.mark.resting
def test_setup_begins_anew_when_python_no_longer_finds_its_packages(clone):
    with_setuptools = os.environ | {"PYTHONPATH": sysconfig.get_path("purelib")}

    def installs():
        said = subprocess.run(
            [clone / "scripts/setup"],
            env=with_setuptools,
            capture_output=True,
            text=True,
            check=True,
        )
        assert not said.stderr or "pip takes over" in said.stderr
        return "Đã cài đặt xong" in said.stderr

    assert [installs(), installs()] == [True, False]
    (packages,) = (clone / ".venv/lib").iterdir()
    packages.rename(packages.with_name("python3.10"))
    assert [installs(), installs()] == [True, False]
    assert [*packages.parent.iterdir()] == [packages]
