"""Keeps the English catalogue: it has exactly the texts that the program asks it for."""

from io import BytesIO
from pathlib import Path

from babel.messages import Catalog
from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po, write_po

SOURCE, COMPILED = "ledger/english/en.po", "ledger/english/en.mo"
_COMMENT = """\
# English for the fixed Vietnamese texts. «python -m ledger.docs» adds and removes entries.
# Translate the meaning, with the words of docs/programmer/vocabulary.md."""


class _Undated(Catalog):
    """Names no day and no version of Babel, so that the same texts give the same files."""

    mime_headers = (("Language", "en"), ("Content-Type", "text/plain; charset=utf-8"))  # type: ignore[assignment]


class Catalogue:
    """The catalogue of a clone, which notes every text that it is asked for."""

    def __init__(self, root: Path) -> None:
        with (root / SOURCE).open("rb") as source:
            messages = read_po(source, abort_invalid=True)
        self._known = {str(message.id): str(message.string) for message in messages}
        self._asked: set[str] = set()

    def translate(self, text: str) -> str:
        """Return a text in English, or unchanged while it has no translation."""
        self._asked.add(text)
        return self._known.get(text) or text

    def missing(self) -> list[str]:
        """Return the texts that were asked for and have no translation."""
        return sorted(text for text in self._asked if not self._known.get(text))

    def files(self) -> dict[str, bytes]:
        """Return both files by path, with an entry for each text that was asked for."""
        messages = _Undated(header_comment=_COMMENT, fuzzy=False)
        for text in sorted(self._asked):
            messages.add(text, self._known.get(text, ""))
        source, compiled = BytesIO(), BytesIO()
        write_po(source, messages, width=0)
        write_mo(compiled, messages)
        return {SOURCE: source.getvalue(), COMPILED: compiled.getvalue()}
