"""Escape user-written text for a terminal, so that it cannot move, hide or reorder other output."""

from ledger.kernel import patterns as re

_CONTROL = re.compile(
    r"(?!\r\n)[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u2069]"
)


def escape_controls(text: str) -> str:
    r"""Replace control characters with JSON-style escapes, so that text is safe in a terminal.

    If the text is JSON, it still parses to the same value.

    >>> print(escape_controls("A\x1b[8m\r"))
    A\u001b[8m\u000d
    """
    return _CONTROL.sub(lambda code: f"\\u{ord(code[0]):04x}", text)
