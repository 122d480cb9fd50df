"""Functions that `api.pages` and `ledger.docs` had in earlier releases."""

from pathlib import Path

from markupsafe import escape


def escaped(value: object) -> str:
    """Return a value as HTML text."""
    return escape(value)


def decisions_page() -> str:
    """Return the list of the architecture decision records, which only a clone has."""
    return (Path(__file__).parents[2] / "docs/adr/README.md").read_text("utf-8")
