"""Escape typed text for a terminal or log, so that it cannot forge, hide or reorder output."""

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import guard_breaks
from ledger.kernel.chosen_language import in_chosen_language

_CONTROL = re.compile(
    r"(?!\r\n)[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u2069]"
)


def printable(message: str) -> str:
    """Return a message in the chosen language, with no typed line break or control character."""
    return escape_controls(guard_breaks(in_chosen_language(message)))


def escape_controls(text: str) -> str:
    r"""Replace control characters with JSON-style escapes, so that text is safe in a terminal.

    If the text is JSON, it still parses to the same value.

    >>> print(escape_controls("A\x1b[8m\r"))
    A\u001b[8m\u000d
    """
    return _CONTROL.sub(lambda code: f"\\u{ord(code[0]):04x}", text)
