"""The English translation catalogue of the fixed Vietnamese texts, for programmers (ADR 76).

It covers descriptions, help, and the names of codes and events, but never the sentences in a query
result. `python -m ledger.docs` updates `en.po` and compiles it to `en.mo`.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from gettext import GNUTranslations
from importlib.resources import files

Translate = Callable[[str], str]

_INSTEAD: ContextVar[Translate | None] = ContextVar("instead of the catalogue", default=None)


def english(text: str) -> str:
    """Translate a fixed Vietnamese text to English. Return it unchanged if not in the catalogue."""
    translate = _INSTEAD.get() or _compiled().gettext
    return translate(text) if text else text


@contextmanager
def translated_by(translate: Translate) -> Iterator[None]:
    """Make `english` use `translate` instead of the compiled catalogue, within this context.

    The program that builds the catalogue uses this.
    """
    token = _INSTEAD.set(translate)
    try:
        yield
    finally:
        _INSTEAD.reset(token)


@cache
def _compiled() -> GNUTranslations:
    """Load the compiled gettext catalogue, once."""
    with (files(__name__) / "en.mo").open("rb") as compiled:
        return GNUTranslations(compiled)
