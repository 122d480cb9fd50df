"""Translate help texts and schema descriptions to English, one sentence at a time.

Descriptions are assembled from shared sentences, so the catalogue's entries are sentences.
"""

import re
from typing import Any

from ledger.english import english

_BETWEEN_SENTENCES = re.compile(r"((?<=[.?])\s+|\n\n+)")
_QUOTED = re.compile(r"\([^()]*\)|«[^»]*»|`[^`]*`")
_VIETNAMESE_LETTER = re.compile("[À-ÖØ-öø-ưẠ-ỹ]")
_ENGLISH_WORD = re.compile(r"\s(?:the|of|is|are|and|or|with|that|for)\s")
_CODE = r"[A-Za-z][\w-]*"
_CODES = re.compile(rf"{_CODE}: .*\.", re.ASCII)
_NAMED_CODE = re.compile(rf"({_CODE}): (.+?)(?=; {_CODE}: |\.$)", re.ASCII)
_DATA = frozenset({"examples", "example", "default", "const", "enum"})
"""The keys of a schema whose values are data, which stays as it is."""


def translate_description(text: str) -> str:
    """Return a description with its Vietnamese sentences in English.

    >>> translate_description("A unit (đơn vị) is scored. Bắt buộc: thiếu thì việc bị từ chối.")
    'A unit (đơn vị) is scored. Required: the act is refused without it.'
    """
    return "".join(map(_sentence, _BETWEEN_SENTENCES.split(text)))


def _sentence(text: str) -> str:
    if not _is_vietnamese(text):
        return text
    if _CODES.fullmatch(text):
        return _NAMED_CODE.sub(lambda match: f"{match[1]}: {english(match[2])}", text)
    sentence = " ".join(text.split())
    # A text stands once in the catalogue, whether or not a full stop follows it.
    full_stop = "." if sentence.endswith(".") else ""
    return english(sentence.removesuffix(".")) + full_stop


def _is_vietnamese(text: str) -> bool:
    """Return whether a sentence is Vietnamese. An English one may have Vietnamese terms."""
    unquoted_text = _QUOTED.sub("", text)
    has_accents = bool(_VIETNAMESE_LETTER.search(unquoted_text))
    return has_accents and not _ENGLISH_WORD.search(unquoted_text)


def in_english(schema: Any, name: str = "") -> Any:  # noqa: ANN401 — any JSON
    """Return a copy of a JSON Schema or an OpenAPI document with English descriptions.

    Titles stay, because generated clients take names from them. Instead, a property's
    description begins with its translated title. `name` is the property's name, if `schema`
    describes one.
    """
    if isinstance(schema, list):
        return [in_english(part) for part in schema]
    if not isinstance(schema, dict):
        return schema
    copy = {key: _member(key, part) for key, part in schema.items()}
    title = schema.get("title")
    if name and title and title != name.title().replace("_", " ").strip():
        copy["description"] = f"{english(title)}. {copy.get('description', '')}".rstrip()
    return copy


def _member(key: str, part: Any) -> Any:  # noqa: ANN401 — any JSON
    if key == "properties":
        return {name: in_english(schema, name) for name, schema in part.items()}
    if key in {"description", "bearerFormat", "x-unit"} and isinstance(part, str):
        return translate_description(part)
    return part if key in _DATA else in_english(part)
