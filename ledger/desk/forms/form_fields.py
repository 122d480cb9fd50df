"""The view models of a form: its fields and rows, and the input typed or read from a file.

A row is one record of a list, such as `lines.3.`. A fold is a collapsed section of the
page, and faults are validation messages. «nếu có» (if any) is the label of optional fields.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import NamedTuple

from ledger.desk.drafts.uploads import Upload
from ledger.desk.forms.choices import ChoiceGroup
from ledger.kernel import patterns as re

SCORE_SUFFIXES = (".points", ".measured", ".key")
"""Name endings of the fields that hold a row's score; tables do not label them as optional."""
_IN_A_CELL = frozenset({"select", "line", "area", "points", "count", "day", "month", "event"})
_COLUMNS = range(1, 7)
"""How many fields of the kinds `_IN_A_CELL` a row may have to be shown as a table line."""
_MANY_ROWS, _ROWS_IN_A_FOLD = 20, 3
"""A list is folded by unit from this many rows, and this many rows per unit on average."""
PREFILLED_MARKER = "_"
"""Ends the name of a row's hidden field: which of its fields the desk filled in, not the person."""


@dataclass(frozen=True)
class FormField:
    """A field as a template draws it; `kind` is the name of the macro that does."""

    name: str
    kind: str
    label: str
    hint: str = ""
    required: bool = False
    value: str = ""
    values: tuple[str, ...] = ()
    """The marked choices, where there can be several."""
    groups: tuple[ChoiceGroup, ...] = ()
    """What can be chosen, by name."""
    faults: tuple[str, ...] = ()
    parts: tuple[FormField, ...] = ()
    """The fields of a record."""
    rows: tuple[FormRow, ...] = ()
    """The records of a list, each with its fields."""
    seldom: bool = False
    """Whether it is rarely needed, and stands in a fold."""
    form: str = ""
    """Which form it is in, on a page with several."""
    names: tuple[str, ...] = ()
    """The kinds of things that are chosen in it, such as `unit`, or the topics of events."""
    sometimes: bool = False
    """Whether some cases require it; its hint says which."""
    focused: bool = False
    """Whether it has the cursor when the page opens."""
    is_open: bool = False
    """Whether its choices stand in an open list, where one click replaces what is chosen."""
    shown_for: tuple[str, ...] = ()
    """The values of its form's `kind` with which it is shown; by default with any."""

    @property
    def id(self) -> str:
        """Return its id on the page."""
        return f"{self.form}-{self.name}" if self.form else self.name

    @property
    def is_optional(self) -> bool:
        """Return whether its label says «nếu có»; that of the effective date `on` never does."""
        return not (self.required or self.sometimes) and self.name != "on"

    def in_form(self, form: str) -> FormField:
        """Return it and its parts with ids that no other form of the page has."""
        return replace(self, form=form, parts=tuple(part.in_form(form) for part in self.parts))

    @property
    def has_input(self) -> bool:
        """Return whether something was typed or is wrong in it, so that its fold must be open."""
        return any(part.value or any(part.values) or part.faults for part in walk_fields([self]))

    @property
    def is_wrong(self) -> bool:
        """Return whether something in it must be corrected."""
        return any(part.faults for part in walk_fields([self]))

    @property
    def rows_by_unit(self) -> Mapping[str, Sequence[FormRow]]:
        """Return the error-free rows of a long list by unit, for one collapsed section each.

        It is empty where all rows are shown one below the other.
        """
        units = {row.unit for row in self.rows}
        if (
            len(self.rows) < _MANY_ROWS
            or "" in units
            or len(self.rows) < len(units) * _ROWS_IN_A_FOLD
        ):
            return {}
        sound = [row for row in self.rows if not row.is_wrong]
        return {
            unit: [r for r in sound if r.unit == unit]
            for unit in dict.fromkeys(r.unit for r in sound)
        }

    @property
    def is_idle(self) -> bool:
        """Return whether it is an optional, unfilled list without options, and so can be hidden."""
        lacks_choices = self.kind in {"select", "checks", "ordered"} and not self.choices
        return lacks_choices and not (self.required or self.has_input)

    @property
    def choices(self) -> Mapping[str, str]:
        """Return what can be chosen, without groups."""
        return {code: name for group in self.groups for code, name in group.names.items()}


class FormRow(NamedTuple):
    """A record of a list: its number in the names of fields, its fields, and what it is about."""

    number: int
    fields: tuple[FormField, ...]
    prefilled_names: str
    """The names of the fields that the desk filled in."""
    title: str = ""
    faults: tuple[str, ...] = ()
    """What is wrong with the row as a whole."""
    unit: str = ""
    """The name of the unit that it is about, if the title has it."""

    @property
    def is_wrong(self) -> bool:
        """Return whether something in the row must be corrected."""
        return bool(self.faults) or any(field.faults for field in walk_fields(self.fields))

    @property
    def is_line(self) -> bool:
        """Return whether its fields fit side by side, as a line of a table."""
        is_paper = any(field.kind == "upload" for field in self.fields)
        cells = sum(field.kind in _IN_A_CELL for field in self.fields)
        return not (self.title or is_paper) and cells in _COLUMNS

    @property
    def is_scored(self) -> bool:
        """Return whether the row has a score."""
        return any(field.value for field in self.fields if field.name.endswith(SCORE_SUFFIXES))


class FormInput:
    """What was typed into a form, and what is wrong with it, by the names of fields."""

    def __init__(
        self,
        fields: Sequence[tuple[str, str]] = (),
        faults: Mapping[str, Sequence[str]] | None = None,
        files: Sequence[Upload] = (),
    ) -> None:
        """Take the typed fields, their errors and the uploads; a new form has none of them."""
        self.typed: dict[str, list[str]] = {}
        for name, value in fields:
            self.typed.setdefault(name, []).append(value)
        self.faults = faults or {}
        self.files = {file.field: file for file in files}

    def value(self, name: str) -> str:
        """Return what was typed in a field."""
        return (self.typed.get(name) or [""])[-1]

    def names_under(self, begins: str) -> Sequence[str]:
        """Return the names of the fields that belong to a list or a row, such as `lines.3.`."""
        return self._below.get(begins, ())

    @cached_property
    def _below(self) -> Mapping[str, Sequence[str]]:
        by_prefix: dict[str, list[str]] = {}
        for name in self.typed:
            for dot in re.finditer(r"\.", name):
                by_prefix.setdefault(name[: dot.end()], []).append(name)
        return by_prefix

    @property
    def all_values(self) -> frozenset[str]:
        """Return everything that was typed or chosen, whichever field it is in."""
        return frozenset(value for values in self.typed.values() for value in values)

    def row_numbers(self, name: str) -> list[int]:
        """Return the numbers of a list's rows, in order; a new form has the first one."""
        prefix = f"{name}."
        numbers = {n[len(prefix) :].partition(".")[0] for n in self.names_under(prefix)}
        return sorted(int(n) for n in numbers if n.isdecimal()) or [0]

    def is_filled(self, begins: str) -> bool:
        """Return whether a person typed something in a row; `begins` is how its names begin."""
        preset_names = {
            name.removesuffix(PREFILLED_MARKER) + part
            for name in self.names_under(begins)
            if name.endswith(f".{PREFILLED_MARKER}")  # of this row, and of rows within it
            for part in (PREFILLED_MARKER, *self.value(name).split())
        }
        user_values = (
            self.typed[name] for name in self.names_under(begins) if name not in preset_names
        )
        return any(value.strip() for values in user_values for value in values)


def walk_fields(fields: Sequence[FormField]) -> Iterator[FormField]:
    """Yield fields with all that are within them, in the order of the page."""
    for field in fields:
        yield field
        yield from walk_fields(field.parts)
        for row in field.rows:
            yield from walk_fields(row.fields)
