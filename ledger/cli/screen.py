"""Short answers for a terminal: the conclusion, as many rows as fit, and a count of the rest."""

import sys
from collections.abc import Sequence
from shutil import get_terminal_size
from textwrap import wrap
from typing import Annotated, NamedTuple

import typer

from ledger.cli.console import say
from ledger.kernel import patterns as re
from ledger.kernel.terminal import escaped
from ledger.kernel.values import counted

All = Annotated[bool, typer.Option("--all", help="In đầy đủ, không rút gọn cho vừa màn hình.")]
_TO_COPY = re.compile(r"\bthidua |(?:^|[\s«'(=])[.~]*/\S|^— ")
"""Finds a command, a path or a note's signature. Its line is left for the terminal to fold."""
_MARGIN = re.compile(r" *(?:(?:[+−]?\d[\d.,]*  |\d+\. |· ) *)?")
_LEAST_ROWS = 3


class ShortAnswer(NamedTuple):
    """What a terminal says, as `show` takes it. A pipe gets it uncut, after the long answer."""

    head: Sequence[str]
    rows: Sequence[str]
    foot: Sequence[str] = ()
    noun: str | None = None
    abridged: bool = True

    def end_on_a_terminal(self, *, whole: bool) -> None:
        """Print it and end the command, unless the long answer is wanted."""
        if is_brief(whole=whole):
            show(self.head, self.rows, self.foot, noun=self.noun, abridged=self.abridged)
            raise typer.Exit

    def say(self, title: str = "\nTóm tắt") -> None:
        """Print every row, unwrapped."""
        say("\n".join(filter(None, (title, *self.head, *self.rows, *self.foot))))


def is_brief(*, whole: bool = False) -> bool:
    """Return whether the answer goes to a terminal, and no option asks for the whole of it."""
    return not whole and sys.stdout.isatty()


def wrapped(*texts: str) -> list[str]:
    """Return the lines of texts at the terminal's width, hanging behind a number or a bullet."""
    width = get_terminal_size().columns
    lines = []
    for line in (line for text in texts if text for line in escaped(text).split("\n")):
        if len(line) <= width or _TO_COPY.search(line):
            lines.append(line)
            continue
        hang = " " * len(_MARGIN.findall(line)[0])
        lines += wrap(
            line, width, subsequent_indent=hang, break_long_words=False, break_on_hyphens=False
        )
    return lines


def show(
    head: Sequence[str],
    rows: Sequence[str] = (),
    foot: Sequence[str] = (),
    *,
    noun: str | None = None,
    abridged: bool = True,
) -> None:
    """Print three paragraphs, without their empty texts.

    With a `noun` to count them by, rows beyond the screen are left out. `abridged`: `--all` says
    more even if every row fits.
    """
    top, bottom = wrapped(*head), wrapped(*foot)
    room = get_terminal_size().lines - len(top) - len(bottom) - 5  # gaps, count, hint and prompt
    body: list[str] = []
    for shown, row in enumerate(rows):
        lines = wrapped(row)
        if noun and shown >= _LEAST_ROWS and len(body) + len(lines) > room:
            body += wrapped(f"… và {counted(len(rows) - shown)} {noun} nữa.")
            abridged = True
            break
        body += lines
    if abridged:
        bottom.append("Xem đầy đủ: thêm --all")
    say("\n\n".join("\n".join(part) for part in (top, body, bottom) if part))
