"""Regenerate the English gettext catalogue, so that it has exactly the texts in use."""

import ast
from collections.abc import Iterator
from io import BytesIO
from pathlib import Path

from babel.messages import Catalog
from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po, write_po

from ledger.kernel import patterns as re

SOURCE, COMPILED = "ledger/english/en.po", "ledger/english/en.mo"
_CALL, _FIELD = re.compile(r"\b(?:phrase|tr)\("), re.compile(r"\{[^{}]*\}")
_COMMENT = """\
# English for the fixed Vietnamese texts. «python -m ledger.docs» adds and removes entries.
# Translate the meaning, with the words of docs/programmer/vocabulary.md."""


class _UndatedCatalog(Catalog):
    """A catalogue without date or Babel version in its header, so that output is reproducible."""

    mime_headers = (("Language", "en"), ("Content-Type", "text/plain; charset=utf-8"))  # type: ignore[assignment]


def templates(root: Path) -> Iterator[str]:
    """Yield the literal first argument of each call of `phrase` or `tr` in a clone's source."""
    for file in (root / "ledger").rglob("*.py"):
        source = file.read_text("utf-8")
        if not _CALL.search(source):
            continue
        for node in ast.walk(ast.parse(source)):
            match node:
                case ast.Call(ast.Name("phrase" | "tr"), [argument]):
                    yield from _literals(argument)


def _literals(argument: ast.expr) -> Iterator[str]:
    match argument:
        case ast.Constant(str(template)) if any(map(str.isalpha, _FIELD.sub("", template))):
            yield template
        case ast.IfExp(body=first, orelse=second):
            yield from (*_literals(first), *_literals(second))
        case ast.JoinedStr():
            raise TypeError(f"An f-string cannot be looked up: {ast.unparse(argument)}")


class Catalogue:
    """The translations in a source checkout; records each text that is looked up."""

    def __init__(self, root: Path) -> None:
        with (root / SOURCE).open("rb") as source:
            messages = read_po(source, abort_invalid=True)
        self._translations = {str(message.id): str(message.string) for message in messages}
        self._used_texts: set[str] = set()

    def translate(self, text: str) -> str:
        """Return a text in English, or unchanged while it has no translation."""
        self._used_texts.add(text)
        return self._translations.get(text) or text

    def missing(self) -> list[str]:
        """Return the looked-up texts whose translation is absent or has other placeholders."""
        return sorted(text for text in self._used_texts if not self._is_translated(text))

    def _is_translated(self, text: str) -> bool:
        translation = self._translations.get(text, "")
        return bool(translation) and {*_FIELD.findall(translation)} == {*_FIELD.findall(text)}

    def files(self) -> dict[str, bytes]:
        """Return both files by path, with an entry for each text that was asked for."""
        messages = _UndatedCatalog(header_comment=_COMMENT, fuzzy=False)
        for text in sorted(self._used_texts):
            messages.add(text, self._translations.get(text, ""))
        source, binary = BytesIO(), BytesIO()
        write_po(source, messages, width=0)
        write_mo(binary, messages)
        return {SOURCE: source.getvalue(), COMPILED: binary.getvalue()}
