"""English for programmers: the one catalogue of our fixed Vietnamese texts (ADR 76).

It has descriptions, the names of codes and events, and help. It never has a sentence of an answer.
`python -m ledger.docs` keeps `en.po` and compiles it to `en.mo`.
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
    """Return a fixed text in English; unchanged if the catalogue does not have it."""
    translate = _INSTEAD.get() or _compiled().gettext
    return translate(text) if text else text


@contextmanager
def translated_by(translate: Translate) -> Iterator[None]:
    """Use another source than the compiled catalogue, as the program that compiles it does."""
    token = _INSTEAD.set(translate)
    try:
        yield
    finally:
        _INSTEAD.reset(token)


@cache
def _compiled() -> GNUTranslations:
    with (files(__name__) / "en.mo").open("rb") as compiled:
        return GNUTranslations(compiled)
