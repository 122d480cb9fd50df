"""The commands of the README and of the page that it leads to, and what they show of the output."""

import re
import subprocess

from tests.server import CLONE

OF_DEMO, _REST = (CLONE / "README.md").read_text("utf-8").split("## Your own data")
OWN_DATA = _REST.split("\n## ")[0]
_COMMANDS = (CLONE / "docs/programmer/commands.md").read_text("utf-8")
_LOADING, OF_EXAMPLE = _COMMANDS.split("## Loading an office's files")[1].split(
    "### Asking the example"
)


def expanded(script, folder=CLONE):
    """Return the arguments of each command of a script, as a shell expands them."""
    script = "words() { printf '%s\\t' \"$@\"; echo; }\n" + script.replace(
        ".venv/bin/thidua", "words"
    )
    printed = subprocess.check_output(["/bin/sh", "-ec", script], cwd=folder, text=True)
    return [line.split("\t")[:-1] for line in printed.splitlines()]


def readme_commands(folder=CLONE):
    """Return the commands that load the example."""
    return expanded(re.search(r"(?s)```sh\n(.*?)```", _LOADING)[1], folder)


def readme_sessions(section):
    """Return each command that is shown with its output; «…» stands for what is left out."""
    shown = re.findall(r"(?ms)^\$ ([^\n]*)\n(.*?)(?=^\$ |^```)", section)
    return [(expanded(command)[0], printed) for command, printed in shown]


def is_shown(shown, printed):
    """Tell whether an output has all that is shown of it, in order, however its lines break."""
    parts = (re.escape(" ".join(part.split())) for part in shown.split("…"))
    return bool(re.search(".*?".join(parts), " ".join(printed.split())))
