"""Constructors that only programs for earlier releases use; see `old_names`."""

from dataclasses import dataclass, field
from typing import Any, TypeVar

from ledger.journal.journal import Cut, Journal
from ledger.journal.reckoning import Reckoning
from ledger.journal.regulations import Regulations
from ledger.tables import Answers, Column, FileFault, Layout, Sheets
from ledger.tables.table import SheetLayout, TableReading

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


@dataclass
class OfficeTable(TableReading):
    """A reading whose tables were found already."""

    sheets: Sheets
    columns: tuple[Column, ...]
    parts: tuple[SheetLayout, ...] = field()
    answers: Answers
    missing: tuple[str, ...] = ()
    remarks: list[str] = field(default_factory=list)
    faults: list[FileFault] = field(default_factory=list)
    file: str = field(init=False)

    def __post_init__(self) -> None:
        """Add what else a reading has."""
        given, file = vars(self).copy(), self.sheets.file
        super().__init__(Layout(file, self.columns), file, self.answers)
        vars(self).update(given)
