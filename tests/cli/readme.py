"""What the README says under «Your own data»."""

import re
import subprocess

from tests.server import CLONE

SECTION = (CLONE / "README.md").read_text("utf-8").split("## Your own data")[1].split("\n## ")[0]


def expanded(script, folder=CLONE):
    """Return the arguments of each command of a script, as a shell expands them."""
    script = "words() { printf '%s\\t' \"$@\"; echo; }\n" + script.replace(
        ".venv/bin/thidua", "words"
    )
    printed = subprocess.check_output(["/bin/sh", "-ec", script], cwd=folder, text=True)
    return [line.split("\t")[:-1] for line in printed.splitlines()]


def readme_commands(folder=CLONE):
    """Return the commands that load the example."""
    return expanded(re.search(r"(?s)```sh\n(.*?)```", SECTION)[1], folder)


def readme_sessions():
    """Return each command that is shown with its output; «…» stands for what is left out."""
    shown = re.findall(r"(?ms)^\$ ([^\n]*)\n(.*?)(?=^\$ |^```)", SECTION)
    return [(expanded(command)[0], printed) for command, printed in shown]
