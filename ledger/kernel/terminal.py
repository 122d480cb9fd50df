"""Text for a terminal, in which nothing that a user wrote can move, hide or reorder the rest."""

from ledger.kernel import patterns as re

_CONTROL = re.compile(
    r"(?!\r\n)[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u2069]"
)


def escaped(text: str) -> str:
    r"""Return text with its control codes spelt as in JSON, which so keeps its meaning.

    >>> print(escaped("A\x1b[8m\r"))
    A\u001b[8m\u000d
    """
    return _CONTROL.sub(lambda code: f"\\u{ord(code[0]):04x}", text)
