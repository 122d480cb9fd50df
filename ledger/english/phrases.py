"""Vietnamese message templates with values, whose English comes from the catalogue.

A phrase is a `str` holding the Vietnamese text, and is stored, hashed, cached and compared as
such. Only a command that prints it asks for the English, so nothing else depends on the
reader's language.
"""

from collections.abc import Mapping
from datetime import date, datetime
from decimal import Decimal

from ledger.english import english
from ledger.kernel.bilingual import Bilingual, prefer_english
from ledger.kernel.values import VIETNAM, viet, viet_day, viet_moment


class _Phrase(Bilingual):
    """A filled template, which is looked up when its English is needed."""

    __slots__ = ("template", "values")
    template: str
    values: Mapping[str, object]

    @property
    def english(self) -> str:  # type: ignore[override]
        template = english(self.template)
        values = {name: _in_english(value) for name, value in self.values.items()}
        return template.format_map(values) if values else template


def phrase(template: str, /, **values: object) -> str:
    """Return a Vietnamese template with its values filled in, carrying its English.

    `python -m ledger.docs` collects literal templates; any other must be in the catalogue already,
    as the names of codes are. Each language has its own way to write points, days and instants.
    A list is joined by commas, and a phrase among the values is translated too.

    >>> line = phrase("{points} điểm", points=Decimal("938.5"))
    >>> str(line), prefer_english(line)
    ('938,50 điểm', '938.50 points')
    """
    in_vietnamese = {name: _in_vietnamese(value) for name, value in values.items()}
    text = _Phrase(template.format_map(in_vietnamese) if values else template)
    text.template, text.values = template, values
    return text


def _in_vietnamese(value: object) -> str:
    match value:
        case Decimal() | None:
            return viet(value)
        case datetime():
            return viet_moment(value)
        case date():
            return viet_day(value)
        case list() | tuple():
            return ", ".join(map(_in_vietnamese, value))
    return str(value)


def _in_english(value: object) -> str:
    match value:
        case None:
            return "—"
        case Decimal():
            return f"{value:.2f}"
        case datetime():
            return f"{value.astimezone(VIETNAM):%Y-%m-%d %H:%M:%S}"
        case list() | tuple():
            return ", ".join(map(_in_english, value))
        case str():
            return prefer_english(value)
    return str(value)
