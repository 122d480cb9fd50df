"""Refuse acts with texts whose Vietnamese letters were lost or changed on the way.

People copy text from files that were saved wrongly. Such text could never be corrected once it is
recorded, so it is refused whether it comes from a form, a program or a command.
"""

from collections.abc import Iterator, Mapping

from pydantic import BaseModel

from ledger.kernel.refusals import Path, Refused
from ledger.text.damage import typed_text_damage


def damaged_texts(body: BaseModel) -> list[Refused]:
    """Return an error, with its field path, for each garbled string in a request body."""
    return [
        Refused(says, path=path)
        for path, text in _texts(body, ())
        if (says := typed_text_damage(text))
    ]


def _texts(value: object, path: Path) -> Iterator[tuple[Path, str]]:
    """Yield the texts in a part of the body, in order."""
    match value:
        case str():
            yield path, value
        case BaseModel():
            for name in type(value).model_fields:
                yield from _texts(getattr(value, name), (*path, name))
        case Mapping():
            for name, member in value.items():
                yield from _texts(member, (*path, str(name)))
        case list() | tuple():
            for index, member in enumerate(value):
                yield from _texts(member, (*path, index))
