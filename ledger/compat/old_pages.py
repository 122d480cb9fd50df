"""Functions that `api.pages` had in earlier releases."""

from markupsafe import escape


def escaped(value: object) -> str:
    """Return a value as HTML text."""
    return escape(value)
