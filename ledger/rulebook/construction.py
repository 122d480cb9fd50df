"""Describe where a regulation comes from: an official document, or our own reconstruction.

Where no official document was found, the project drafted the regulation itself; that is called a
construction (bản dựng). Verdicts under a construction always say so. Each of its clauses and tables
of parameters names its source here, or says that there is none.
"""

from collections.abc import Mapping
from typing import Annotated

from pydantic import Field

from ledger.kernel.values import Day, Value, viet_day

Source = Annotated[str, Field(pattern=r"^[A-Z0-9-]+$")]
"""The name of a source in a construction's list."""


def with_symbol(number: str, symbol: str) -> str:
    """Return a document's whole number, whether or not its symbol was written with it.

    >>> with_symbol("12", "QĐ-UBND"), with_symbol("12/2026", "HD"), with_symbol("12/HD", "HD")
    ('12/QĐ-UBND', '12/2026/HD', '12/HD')
    """
    _, slash, last = number.rpartition("/")
    return number if slash and not last.isdecimal() else f"{number}/{symbol}"


_PAPERS = {"QĐ": "Quyết định", "HD": "Hướng dẫn", "QC": "Quy chế", "KH": "Kế hoạch"}


class SourcePaper(Value):
    """The document the regulation was taken from; number and date are None where left blank."""

    issuer: str
    author: str = ""
    number: str | None = None
    date: Day | None = None
    symbol: str
    year: int
    subject: str
    signer: str = ""
    legal_bases: tuple[str, ...] = ()
    purpose: str = ""
    not_found: tuple[str, ...] = ()
    example: bool = False
    """Whether the regulation is invented, which every page and paper under it says."""
    unwritten: bool = False
    """Whether it is a template that the office uses without having issued any paper."""

    @property
    def is_real(self) -> bool:
        """Return whether such a paper exists."""
        return not (self.example or self.unwritten)

    @property
    def number_and_day(self) -> str:
        """Return its number and its day, or its year, as far as they are known."""
        number = f"số {with_symbol(self.number, self.symbol)} " if self.number else ""
        return number + (f"ngày {viet_day(self.date)}" if self.date else f"năm {self.year}")

    @property
    def printed(self) -> str:
        """Return its kind, number and day, as people cite it."""
        return f"{paper_kind(self.symbol)} {self.number_and_day}"


def paper_kind(symbol: str) -> str:
    """Return the kind of document that a symbol such as «QĐ-UBND» stands for."""
    return _PAPERS.get(symbol.partition("-")[0], "Văn bản")


class RoleRebound(Value):
    """Who does now what a body did before; None: not found (chưa xác định)."""

    was: str
    now: str | None = None
    source: str


class Construction(Value):
    """The ledger's own construction (bản dựng của sổ cái), used because no document was found.

    It carries on the clauses of the regulation it `follows`, under the same ids, as far as each
    names its source; `left_out` are those it does not carry on.
    """

    says: str
    follows: str
    author: str
    legal_bases: tuple[str, ...]
    sources: Mapping[Source, str]
    roles: tuple[RoleRebound, ...]
    left_out: Mapping[str, str]
    not_found: tuple[str, ...]
