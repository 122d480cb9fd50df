"""Constructors that only programs for earlier releases use; see `old_names`."""

from typing import Any, TypeVar

from ledger.journal.journal import Cut, Journal
from ledger.journal.reckoning import Reckoning
from ledger.journal.regulations import Regulations

R = TypeVar("R")


def made(kind: type[R], *of: object, **more: object) -> R:
    """Return a record with the fields of other records, and more."""
    for other in reversed(of):
        more = vars(other) | more
    return kind(**more)


def holding(kind: type[R], fields: dict[str, Any]) -> R:
    """Return a record with these fields."""
    return kind(**fields)


class AtOnce(Reckoning):
    """The journal up to a cut, for the dossiers of all clusters of a season."""

    def __init__(self, journal: Journal, season: str, cut: Cut) -> None:
        del season
        super().__init__(journal, Regulations(journal), cut)
