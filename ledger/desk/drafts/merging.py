"""Merge a form with what others recorded while it was open.

Three versions of its fields are compared: as the ledger filled them in `then`, as the author has
typed them, and as the ledger would fill them in `now`. A row, such as `lines.3.`, is matched by its
subject, since its number may differ. A part is one field of a row with all that is in it, so that
half of one person's document is never joined to half of another's.
"""

from collections import defaultdict
from collections.abc import Iterable
from contextlib import suppress
from decimal import Decimal
from typing import NamedTuple

from ledger.desk.drafts.draft_rows import row_of
from ledger.desk.drafts.forms import Typed
from ledger.kernel.values import typed_points

_SUBJECT_FIELDS = (("unit", "criterion", "organisation", "dispute", "code"), ("cluster", "level"))
"""The fields that say what a row is about; the second group counts only without the first."""
_Key = tuple[str, ...]
"""A list's name with the codes of a row's subject, or with its number if it has none."""


class Difference(NamedTuple):
    """A part, or a whole row, that the ledger has changed. Its fields are named as in the form."""

    name: str
    """The name of the part, or of the row without its last dot."""
    subject: tuple[str, ...]
    then: Typed
    typed: Typed
    now: Typed

    @property
    def is_taken(self) -> bool:
        """Return whether the form has the ledger's present values."""
        return _content(self.typed) == _content(self.now)

    @property
    def is_untouched(self) -> bool:
        """Return whether the author has left it as it was."""
        return _content(self.typed) == _content(self.then)


def differences(
    old_fields: Typed, inputs: Typed, new_fields: Typed, *, adds: bool = True
) -> list[Difference]:
    """Return what differs between `old_fields` and `new_fields`.

    Without `adds`, only the old rows are compared, and the form gains none.
    """
    (old_rows, _), (own_rows, prefixes), (new_rows, _) = map(
        _rows, (old_fields, inputs, new_fields)
    )
    changes = []
    previous = ""  # the prefix of the row after which a new row belongs
    for key in new_rows | old_rows:
        if not (adds or (key and key in old_rows and (key in own_rows or key not in new_rows))):
            continue
        if key not in prefixes:
            prefixes[key] = _free_prefix(key[0], previous, {*prefixes.values()})
        prefix = previous = prefixes[key]
        versions = [rows.get(key) for rows in (old_rows, own_rows, new_rows)]
        # A row with another name may be another criterion, which a renumbering gave this code.
        is_whole = None in versions or (
            key and len({dict(r or ()).get("name") for r in versions}) > 1
        )
        parts = [""] if is_whole else _parts(*old_rows[key], *new_rows[key])
        for part in parts:
            name = (prefix + part).removesuffix(".")
            old_part, own_part, new_part = (
                within(name, [(prefix + field, value) for field, value in row or ()])
                for row in versions
            )
            if _content(old_part) != _content(new_part):
                changes.append(Difference(name, key[2:], old_part, own_part, new_part))
    return changes


def with_ledger_values(inputs: Typed, changes: Iterable[Difference]) -> Typed:
    """Return a form's fields with the ledger's present values for these differences."""
    all_changes = [*changes]
    old_names = {name for change in all_changes for name, _ in change.typed}
    other_fields = [(name, value) for name, value in inputs if name not in old_names]
    return [*other_fields, *(field for change in all_changes for field in change.now)]


def merge_fields(
    old_fields: Typed, inputs: Typed, new_fields: Typed, *, adds: bool = True
) -> Typed:
    """Return a form's fields with the ledger's changes to all that its author left alone."""
    changes = differences(old_fields, inputs, new_fields, adds=adds)
    return with_ledger_values(inputs, (change for change in changes if change.is_untouched))


def within(name: str, fields: Typed) -> Typed:
    """Return the field of this name, and the fields inside it."""
    return [(field, value) for field, value in fields if f"{field}.".startswith(f"{name}.")]


def _rows(fields: Typed) -> tuple[dict[_Key, Typed], dict[_Key, str]]:
    """Return each row's fields, named without its prefix, and each row's prefix.

    The fields outside of lists are the row `()`.
    """
    by_prefix: dict[str, list[tuple[str, str]]] = defaultdict(list, {"": []})
    for name, value in fields:
        prefix = row_of(name)
        by_prefix[prefix].append((name.removeprefix(prefix), value))
    prefixes: dict[_Key, str] = {}
    for prefix, row in by_prefix.items():
        values = dict(row)
        groups = ([values[name] for name in names if values.get(name)] for names in _SUBJECT_FIELDS)
        codes = next(filter(None, groups), None)
        list_name = prefix.partition(".")[0]
        key = (list_name, "", *codes) if codes else (list_name, prefix)
        while key in prefixes:  # a further row on the same subject
            key = (list_name, f"{key[1]}+", *key[2:])
        prefixes[key if prefix else ()] = prefix
    return {key: by_prefix[prefix] for key, prefix in prefixes.items()}, prefixes


def _parts(*fields: tuple[str, str]) -> list[str]:
    return [*dict.fromkeys(name.partition(".")[0] for name, _ in fields)]


def own_fields(fields: Typed) -> Typed:
    """Return the fields that hold something, without those that only say what a row is about.

    A row that a person chose, and that has nothing else, keeps them.
    """
    content = [(name, value) for name, value in fields if value.strip() and not name.endswith("._")]
    names = {
        name.removesuffix("_") + part
        for name, value in fields
        if name.endswith("._")
        for part in value.split()
    }
    content = [field for field in content if field[0] not in names]
    in_row = [f for f in content if f[0].removeprefix(row_of(f[0])) not in _SUBJECT_FIELDS[0]]
    return in_row or content


def _content(fields: Typed) -> list[tuple[str, str]]:
    return sorted((name, _comparable(name, value)) for name, value in own_fields(fields))


def _comparable(name: str, value: str) -> str:
    """Return a text in a spelling that is the same for «380» and «380,00» as points."""
    if name.endswith((".points", ".max")):
        with suppress(ArithmeticError):
            return str(Decimal(typed_points(value)).normalize())
    return value.replace("\r\n", "\n").strip()


def _free_prefix(list_name: str, previous: str, prefixes: set[str]) -> str:
    """Return the first unused prefix of a list's rows that comes after the row `previous`."""
    number = int(previous.split(".")[1]) if previous.startswith(f"{list_name}.") else 0
    while f"{list_name}.{number}." in prefixes:
        number += 1
    return f"{list_name}.{number}."
