"""The program `thidua`: prints help and version at once, and loads the whole ledger only if needed.

Loading takes seconds on a slow machine. The help page is a file that `python -m ledger.docs`
generates from the commands.
"""

import gc
import os
import platform
import sys
from importlib.metadata import version
from importlib.resources import files

DISTRIBUTION = "thidua-ledger"

ONLY_LINUX = (
    "Sổ cái chỉ chạy trên Linux; trên máy này hãy dùng WSL (Windows), Docker Compose, "
    "hoặc mở sổ trên dịch vụ của tỉnh bằng trình duyệt."
)

_WRONG_USAGE = 2
_NEW_OBJECTS = 200_000
"""The garbage collector's threshold; high, as most new objects are modules that stay loaded."""


def main() -> None:
    """Run the command line."""
    words, language = sys.argv[1:], os.environ.get("THIDUA_LANG")
    if words[:1] in (["--lang=en"], ["--lang=vi"]):
        words[:1] = words[0].split("=")
    if words[:2] in (["--lang", "en"], ["--lang", "vi"]):
        _, language, *words = words
    if words in (["--version"], ["-V"]):
        sys.stdout.write(f"thidua {version(DISTRIBUTION)}\n")
    elif {*words} - {"--all"} in ({"--help"}, {"-h"}):
        sys.stdout.write(_help_page(language, all_commands="--all" in words))
    elif not words:
        sys.stderr.write(_help_page(language))
        sys.exit(_WRONG_USAGE)
    elif platform.system() != "Linux":
        sys.exit(ONLY_LINUX)
    else:
        gc.disable()  # all that is loaded stays: nothing is searched for unused objects
        from ledger.cli import main as run  # noqa: PLC0415 — --help does without it
        from ledger.cli.program import program  # noqa: PLC0415

        program(words)  # loads the command
        gc.freeze()
        gc.set_threshold(_NEW_OBJECTS)
        gc.enable()
        run()


def help_file(language: str | None, *, all_commands: bool) -> str:
    """Return the name of a help page in this package, the short one unless `all_commands`."""
    stem = "help-all" if all_commands else "help"
    return f"{stem}.en.txt" if language == "en" else f"{stem}.txt"


def _help_page(language: str | None, *, all_commands: bool = False) -> str:
    return (
        files("ledger").joinpath(help_file(language, all_commands=all_commands)).read_text("utf-8")
    )
