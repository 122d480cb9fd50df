"""Short answers for a terminal: the conclusion, as many rows as fit, and a count of the rest."""

import sys
from collections.abc import Iterable, Sequence
from itertools import pairwise
from shutil import get_terminal_size
from textwrap import wrap
from typing import Annotated, NamedTuple

import typer

from ledger.cli.console import say, tr
from ledger.english.phrases import phrase
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import join_messages
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.terminal import printable

All = Annotated[bool, typer.Option("--all", help="In đầy đủ, không rút gọn cho vừa màn hình.")]
_TO_COPY = re.compile(r"\bthidua |(?:^|[\s«'(=])[.~]*/\S|^— ")
"""Matches a command, path or signature line; it is not wrapped, so that it can be copied."""
_MARGIN = re.compile(r" *(?:(?:[+−]?\d[\d.,]*×?  |\d+\. |· ) *)?")
_BEFORE_MARK = re.compile(r"(?<!\s)\s++(?=[·¶]|\d+\. )")
_LEAST_ROWS = 3
_ALL_HINT = phrase("Xem đầy đủ: thêm --all")


class ShortAnswer(NamedTuple):
    """A list with header and footer, truncated only on a terminal; see `print_short_answer`."""

    head: Sequence[str]
    rows: Sequence[str]
    foot: Sequence[str] = ()
    noun: str | None = None
    abridged: bool = True

    def print(self, *, whole: bool) -> None:
        """Print the list; with `whole` (the `--all` option) it is never truncated."""
        if is_brief(whole=whole):
            print_short_answer(
                self.head, self.rows, self.foot, noun=self.noun, abridged=self.abridged
            )
        else:
            hint = [_ALL_HINT] if self.abridged and not whole else []
            parts = ([*filter(None, part)] for part in (self.head, self.rows, [*self.foot, *hint]))
            paragraphs = (join_messages("\n", part) for part in parts if part)
            say(join_messages("\n\n", paragraphs))


def say_lines(lines: Iterable[str]) -> None:
    """Print an answer without repeated empty lines; on a terminal, wrapped at its width."""
    for before, line in pairwise(["", *lines]):
        if line or before:
            say(join_messages("\n", wrap_for_terminal(line)) if is_brief() else line)


def is_brief(*, whole: bool = False) -> bool:
    """Return whether the answer goes to a terminal, and no option asks for the whole of it."""
    return not whole and sys.stdout.isatty()


def wrap_for_terminal(*texts: str) -> list[str]:
    """Wrap texts to the terminal's width, with a hanging indent."""
    width = get_terminal_size().columns
    lines = []
    printable_texts = (printable(text) for text in texts if text)
    for line in (line for text in printable_texts for line in text.split("\n")):
        if len(line) <= width or _TO_COPY.search(line):
            lines.append(line)
            continue
        margin = _MARGIN.findall(line)[0]
        hang = " " * (len(margin) + 2)  # deeper than a next line of ours, which it could imitate
        # A typed bullet or number must not begin a line, as ours do; `wrap` never breaks at NUL.
        rest = _BEFORE_MARK.sub(lambda spaces: "\0" * len(spaces[0]), line[len(margin) :])
        parts = wrap(
            margin + rest, width, subsequent_indent=hang, break_long_words=False,
            break_on_hyphens=False,
        )  # fmt: skip
        lines += (part.replace("\0", " ") for part in parts)
    return lines


def print_short_answer(
    head: Sequence[str],
    rows: Sequence[str] = (),
    foot: Sequence[str] = (),
    *,
    noun: str | None = None,
    abridged: bool = True,
) -> None:
    """Print header, rows and footer as paragraphs, skipping empty texts.

    If `noun` names what the rows are, those beyond the screen's height are replaced by a count.
    `abridged` adds the hint about `--all` even when every row fits.
    """
    top, bottom = wrap_for_terminal(*head), wrap_for_terminal(*foot)
    room = get_terminal_size().lines - len(top) - len(bottom) - 5  # gaps, count, hint and prompt
    body: list[str] = []
    for row_count, row in enumerate(rows):
        lines = wrap_for_terminal(row)
        if noun and row_count >= _LEAST_ROWS and len(body) + len(lines) > room:
            body += wrap_for_terminal(
                tr("… và {count} {noun} nữa.", count=len(rows) - row_count, noun=noun)
            )
            abridged = True
            break
        body += lines
    if abridged:
        bottom.append(in_chosen_language(_ALL_HINT))
    say(join_messages("\n\n", (join_messages("\n", p) for p in (top, body, bottom) if p)))
