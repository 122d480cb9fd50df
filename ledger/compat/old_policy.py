"""The table of rights in Vietnamese, as programs for earlier releases import it.

The ledger itself does not use it; see `ledger/compat/old_names.txt`.
"""

from typing import NamedTuple

from ledger.acts.policy import TABLE, PolicyRow


class PolicyEntry(NamedTuple):
    """A row as people read it: `roles` pairs each role with what it must belong to."""

    act: str
    says: str
    clause: str | None
    path: str
    roles: tuple[tuple[str, str], ...]
    who: str = ""


def matrix() -> tuple[PolicyEntry, ...]:
    """Return the whole table, sorted by act."""
    return tuple(_entry(TABLE[act]) for act in sorted(TABLE))


def _entry(row: PolicyRow) -> PolicyEntry:
    roles = tuple((right.viet, right.whose) for right in row.may)
    return PolicyEntry(row.act, row.says, row.clause, row.path, roles, row.who)
