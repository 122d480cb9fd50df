"""Regular expressions with a time limit, for use in place of `re` on text that users send.

A pattern that backtracks can run for hours on a short text, and `re` lets no other thread run
meanwhile. This module has the part of the interface of `re` that we use, and gives the same
results, but runs on the `regex` package, which can be stopped:

    from ledger.kernel import patterns as re

One call may take `CALL_SECONDS`, and the slow calls within a `budget()` may take `BUDGET_SECONDS`
together. Beyond either limit, `TooSlow` is raised.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cached_property, lru_cache
from re import escape
from time import thread_time
from typing import Any, AnyStr

import regex
from regex import ASCII, DOTALL, IGNORECASE, MULTILINE, Match

__all__ = [
    "ASCII", "DOTALL", "IGNORECASE", "MULTILINE", "Match", "Pattern", "TooSlow", "budget",
    "compile", "escape", "findall", "finditer", "fullmatch", "match", "search", "split", "sub",
]  # fmt: skip


CALL_SECONDS = 5.0
"""Processor time for one call."""
BUDGET_SECONDS = 15.0
"""Processor time for all calls of one request or file that exceed their allowance."""
ALLOWANCE_PER_CALL, ALLOWANCE_PER_CHARACTER = 200e-6, 2e-6
"""A call within these seconds is free, so that no file is refused for its number of cells."""
_LONGEST_ALLOWANCE = 1.0
_HARMLESS_LENGTH = 8
"""So short a text cannot backtrack for long. A command checks hundreds of codes and points, and
reading the clock would take longer than matching them."""
_PAUSE = 0.02
"""Seconds added to the allowance for a second try, which keeps the GIL; the third releases it."""
_WALL_TIME_MARGIN = 1.25
"""Wall time per processor time at first, so that an idle machine need not repeat a try."""

_WORD = r"[\p{L}\p{N}_]"
_RE_EQUIVALENTS = {
    r"\w": _WORD,
    r"\W": r"[^\p{L}\p{N}_]",
    r"\b": rf"(?(?<={_WORD})(?!{_WORD})|(?={_WORD}))",
    r"\B": rf"(?(?<={_WORD})(?={_WORD})|(?!{_WORD}))",
    r"\s": r"[\s\x1c-\x1f]",
    r"\S": r"[^\s\x1c-\x1f]",
}
"""Unlike `re`, `regex` takes combining marks for parts of a word, and «²» for none. Stored keys
and search words were made with `re`, so its classes are spelled out."""
_ESCAPE_OR_CLASS = regex.compile(r"\\.|\[(\^?\]?(?:\\.|[^\]\\])*)\]")
_ESCAPE_OR_BRACKET = regex.compile(r"\\.|\[")


def _translate_token(token: Match[str]) -> str:
    """Return an escape or a character class of `re` in the syntax of `regex`, version 1."""
    if token[0].startswith("\\"):
        return _RE_EQUIVALENTS.get(token[0], token[0])
    if token[0] == "[":  # within a class, where it would begin another one
        return r"\["
    return f"[{_ESCAPE_OR_BRACKET.sub(_translate_token, token[1])}]"


class TooSlow(Exception):  # noqa: N818 — named like the refusals
    """A text took too long to match; the message is for the user.

    It is no `LedgerError`, `ValueError` or `OSError`: many callers catch those and go on, as if
    the text had not matched. `text` is for callers who know that the user may see it.
    """

    def __init__(self, text: str | bytes) -> None:
        super().__init__(
            "Nội dung vừa gửi hoặc đang mở có đoạn chữ mà sổ cái đọc quá lâu, nên đã dừng. "
            "Hãy rút ngắn những đoạn rất dài hoặc lặp đi lặp lại, rồi thử lại."
        )
        self.text = text if isinstance(text, str) else text.decode(errors="replace")


@dataclass
class _Budget:
    """Mutable, so that the threads of a request, which copy its context, share one budget."""

    spent: float = 0.0


_BUDGET: ContextVar[_Budget | None] = ContextVar("budget", default=None)


@contextmanager
def budget(*, share: bool = False) -> Iterator[None]:
    """Limit the time of all patterns in the block; `share` an enclosing budget if there is one."""
    outer = _BUDGET.set((_BUDGET.get() if share else None) or _Budget())
    try:
        yield
    finally:
        _BUDGET.reset(outer)


def _run_with_limits[T](run: Callable[..., T], text: str | bytes, *arguments: object) -> T:
    """Return the result of a matching method of `regex`. TooSlow: it exceeded a limit.

    A call that ends within its allowance is not charged, and succeeds even when the budget is
    spent: the page that shows the refusal needs such calls. It keeps the GIL, because getting that
    back from a busy thread takes 5 ms, a thousand times as long as a usual call.
    """
    allowance = ALLOWANCE_PER_CALL + ALLOWANCE_PER_CHARACTER * len(text)
    allowance = min(allowance, _LONGEST_ALLOWANCE)
    try:
        return run(*arguments, concurrent=False, timeout=allowance)
    except TimeoutError:
        time_budget = _BUDGET.get() or _Budget()
    for releases_gil, seconds in (False, allowance + _PAUSE), (True, CALL_SECONDS):
        if time_budget.spent > BUDGET_SECONDS:
            break
        cpu_seconds, timeout = 0.0, seconds * _WALL_TIME_MARGIN
        # `regex` counts wall time. A try that a busy machine cut short is repeated, and is free.
        while cpu_seconds < seconds:
            began = thread_time()
            try:
                result = run(*arguments, concurrent=releases_gil, timeout=timeout)
            except TimeoutError:
                cpu_seconds, timeout = thread_time() - began, timeout * 2
                continue
            if (cpu_seconds := thread_time() - began) > allowance:
                time_budget.spent += cpu_seconds
            return result
        time_budget.spent += seconds
    raise TooSlow(text)


class Pattern[AnyStr: (bytes, str)]:
    """A pattern with the methods of `re.Pattern`, each of which may raise `TooSlow`."""

    def __init__(self, pattern: AnyStr, flags: int = 0) -> None:
        self.pattern: AnyStr = pattern
        self.flags = flags

    @cached_property
    def _regex(self) -> regex.Pattern[AnyStr]:
        """Compile at the first use, because a command uses few of the patterns that it imports."""
        if self.flags & ASCII or isinstance(self.pattern, bytes):
            return regex.compile(self.pattern, self.flags)
        translation = _ESCAPE_OR_CLASS.sub(_translate_token, self.pattern)
        # Version 1 allows a class within a class; (?-f) turns its «ß» = «ss» off.
        return regex.compile(f"(?-f){translation}", self.flags | regex.VERSION1)

    def match(self, text: AnyStr, pos: int = 0, endpos: int | None = None) -> Match[AnyStr] | None:
        """Return the match at the beginning of the text, or at `pos`."""
        return _run_with_limits(self._regex.match, text, text, pos, endpos)

    def fullmatch(self, text: AnyStr) -> Match[AnyStr] | None:
        """Return the match of the whole text."""
        if len(text) <= _HARMLESS_LENGTH:
            return self._regex.fullmatch(text, concurrent=False)
        return _run_with_limits(self._regex.fullmatch, text, text)

    def search(self, text: AnyStr, pos: int = 0, endpos: int | None = None) -> Match[AnyStr] | None:
        """Return the first match."""
        return _run_with_limits(self._regex.search, text, text, pos, endpos)

    def findall(self, text: AnyStr) -> list[Any]:
        """Return the text, or the groups, of every match."""
        return _run_with_limits(self._regex.findall, text, text)

    def finditer(
        self, text: AnyStr, pos: int = 0, endpos: int | None = None
    ) -> Iterator[Match[AnyStr]]:
        """Return every match. All are found at once, so the caller's loop is not timed."""
        scan = self._regex.finditer
        return iter(
            _run_with_limits(lambda **limits: list(scan(text, pos, endpos, **limits)), text)
        )

    def split(self, text: AnyStr, maxsplit: int = 0) -> list[AnyStr | Any]:
        """Return the parts between the matches, and the groups of the matches."""
        return _run_with_limits(self._regex.split, text, text, maxsplit)

    def sub(
        self, new: AnyStr | Callable[[Match[AnyStr]], AnyStr], text: AnyStr, count: int = 0
    ) -> AnyStr:
        """Return the text with its matches replaced; the first `count`, unless that is 0."""
        return self.subn(new, text, count)[0]

    def subn(
        self, new: AnyStr | Callable[[Match[AnyStr]], AnyStr], text: AnyStr, count: int = 0
    ) -> tuple[AnyStr, int]:
        """Return what `sub` returns, and the number of replacements."""
        if not callable(new):
            return _run_with_limits(self._regex.subn, text, new, text, count)
        # The function may query the database: it must be neither timed nor called twice.
        matches = list(self.finditer(text))[: count or None]
        parts: list[AnyStr] = []
        end = 0
        for hit in matches:
            parts += text[end : hit.start()], new(hit)
            end = hit.end()
        parts.append(text[end:])
        return text[:0].join(parts), len(matches)


_cached: Callable[[Any, int], Pattern[Any]] = lru_cache(maxsize=1024)(Pattern)


def compile[AnyStr: (bytes, str)](pattern: AnyStr, flags: int = 0) -> Pattern[AnyStr]:  # noqa: A001 — as in `re`
    """Return a pattern. An error in it is raised only at its first use."""
    return _cached(pattern, flags)


def match(pattern: str, text: str, flags: int = 0) -> Match[str] | None:
    """See `Pattern.match`."""
    return compile(pattern, flags).match(text)


def fullmatch[AnyStr: (bytes, str)](
    pattern: AnyStr, text: AnyStr, flags: int = 0
) -> Match[AnyStr] | None:
    """See `Pattern.fullmatch`."""
    return compile(pattern, flags).fullmatch(text)


def search[AnyStr: (bytes, str)](
    pattern: AnyStr, text: AnyStr, flags: int = 0
) -> Match[AnyStr] | None:
    """See `Pattern.search`."""
    return compile(pattern, flags).search(text)


def findall[AnyStr: (bytes, str)](pattern: AnyStr, text: AnyStr, flags: int = 0) -> list[Any]:
    """See `Pattern.findall`."""
    return compile(pattern, flags).findall(text)


def finditer(pattern: str, text: str, flags: int = 0) -> Iterator[Match[str]]:
    """See `Pattern.finditer`."""
    return compile(pattern, flags).finditer(text)


def split(pattern: str, text: str, maxsplit: int = 0, flags: int = 0) -> list[str | Any]:
    """See `Pattern.split`."""
    return compile(pattern, flags).split(text, maxsplit)


def sub(
    pattern: str, new: str | Callable[[Match[str]], str], text: str, count: int = 0, flags: int = 0
) -> str:
    """See `Pattern.sub`."""
    return compile(pattern, flags).sub(new, text, count)
