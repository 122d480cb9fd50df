"""The English pages for inspectors and analysts, typed into a terminal beside the demo."""

import os
import pty
import re
import subprocess
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from tests.cli.readme import is_shown
from tests.interop.office import THIDUA, office
from tests.server import CLONE, place

pytestmark = pytest.mark.slow

SEPARATOR = "--- next command ---"


@pytest.fixture(scope="module")
def demo():
    with office() as serving:
        serving.first_checkpoint()
        yield serving


def in_terminal(script, folder, environment):
    """Run a shell script and return its output. Commands answer more briefly on a terminal."""
    reader, terminal = pty.openpty()
    with subprocess.Popen(
        ["/bin/bash", "-euo", "pipefail", "-c", script],
        cwd=folder,
        env=environment | {"COLUMNS": "100", "NO_COLOR": "1"},
        stdin=subprocess.DEVNULL,
        stdout=terminal,
        stderr=terminal,
    ) as shell:
        os.close(terminal)
        output = b""
        with suppress(OSError):  # Linux reports the end of a terminal's output as an error
            while chunk := os.read(reader, 65536):
                output += chunk
        os.close(reader)
    assert shell.returncode == 0, output.decode()[-3000:]
    return output.decode()


@pytest.fixture
def folder():
    with TemporaryDirectory(dir=place()) as name:
        Path(name).chmod(0o711)  # the account that runs PostgreSQL for root must get through
        yield Path(name)


@pytest.mark.parametrize("name", ["inspecting.md", "reporting.md"])
def test_every_command_of_the_page_prints_what_the_page_shows(name, demo, folder):
    page = (CLONE / "docs" / name).read_text("utf-8")
    (folder / ".venv").symlink_to(THIDUA.parents[1])
    for file, query in re.findall(r"(?s)`(\w+\.sql)`:\n\n```sql\n(.*?)```", page):
        (folder / file).write_text(query, "utf-8")
    sessions = re.findall(r"(?ms)^\$ ([^\n]*)\n(.*?)(?=^\$ |^```)", page)
    assert len(sessions) >= 8
    in_prose = [(command, "") for command in re.findall(r"`(thidua [\w-]+ 2024[^`]*)`", page)]
    # The page may have turned to another ledger by then.
    sessions += [(f"THIDUA_DATA={demo.data} {command}", shown) for command, shown in in_prose]

    script = f"\necho '{SEPARATOR}'\n".join(command for command, _ in sessions)
    script = script.replace("http://127.0.0.1:8000", demo.address)
    outputs = in_terminal(script, folder, demo.environment).split(SEPARATOR)

    for (command, shown), printed in zip(sessions, outputs, strict=True):
        assert is_shown(shown, printed), f"{command}\n{printed[:3000]}"
