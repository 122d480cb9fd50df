"""The English translation catalogue of the fixed Vietnamese texts, for programmers.

It covers descriptions, help, and the names of codes and events, so that each is declared only once.
`python -m ledger.docs` collects the texts in use, updates `en.po` and compiles it to `en.mo`. An
entry is one sentence, label or name, with one translation wherever it is used. A text is recognised
as Vietnamese by its accents. Schema titles are not translated: generated clients depend on them.

A sentence with figures in it is looked up by its template (`phrases.py`). Refusals and notices may
instead get their English where they are written, with `ledger.kernel.bilingual`. Pages and printed
documents stay Vietnamese.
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
    translate = _INSTEAD.get() or _catalogue().gettext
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
def _catalogue() -> GNUTranslations:
    """Load the compiled gettext catalogue, once."""
    with (files(__name__) / "en.mo").open("rb") as file:
        return GNUTranslations(file)
