"""The language in which the running command prints messages that exist in both (`bilingual.py`).

The command line chooses it once. The layers below it, which print during start-up, only ask here.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from ledger.kernel.bilingual import both, english_of, prefer_english

_IS_ENGLISH = ContextVar("messages are printed in English", default=False)


@contextmanager
def using_language(*, english: bool) -> Iterator[None]:
    """Choose the language within a block. Other threads stay with Vietnamese."""
    before = _IS_ENGLISH.set(english)
    try:
        yield
    finally:
        _IS_ENGLISH.reset(before)


def in_chosen_language(message: str) -> str:
    """Return a message's English if that is chosen and exists, or else the message itself."""
    return prefer_english(message) if _IS_ENGLISH.get() else message


def as_recorded(name: str) -> str:
    """Return a name or reason that we supply for the user, as plain text in the chosen language."""
    return str(in_chosen_language(name))


def mark_untranslated(message: str) -> str:
    """Return a message that, if it has no English, tells an English reader so.

    >>> texts = "để trống", both("để trống", "It is empty.")
    >>> tuple(english_of(mark_untranslated(text)) for text in texts)
    ('(in Vietnamese) để trống', 'It is empty.')
    """
    return both(message, english_of(message) or f"(in Vietnamese) {message}")


def message_of(error: BaseException) -> str:
    """Return an exception's message with its English, which `str` would drop."""
    return both(str(error), english_of(error.args[0]) if error.args else None)
