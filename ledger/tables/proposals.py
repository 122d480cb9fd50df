"""Read the list that goes with a proposal (danh sách đề nghị khen thưởng): who, which award, votes.

Collectives are read by name. Persons are outside this ledger; they are listed as left out.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ledger.rulebook.regulation import AWARDS, AwardCode
from ledger.tables.cells import words
from ledger.tables.faults import FileFault
from ledger.tables.headings import Header, find_header, plain
from ledger.tables.names import unit_named as unit_named  # noqa: PLC0414 — programs import it here
from ledger.tables.sheets import Cell, Sheet, Sheets
from ledger.tables.table import TablePart, fault_at

HEADINGS: Mapping[str, Sequence[str]] = {
    "name": (
        "Tên tập thể, cá nhân", "Tên tập thể", "Họ tên", "Họ và tên", "Tên đơn vị", "Đơn vị",
        "Tập thể, cá nhân",
    ),
    "award": (
        "Danh hiệu, hình thức đề nghị", "Hình thức khen thưởng", "Danh hiệu thi đua", "Danh hiệu",
        "Danh hiệu, hình thức khen thưởng", "Đề nghị khen thưởng", "Hình thức, danh hiệu",
    ),
    "position": ("Chức vụ, đơn vị công tác", "Chức vụ", "Phân loại cán bộ", "Đơn vị công tác"),
    "votes": ("Số phiếu đồng ý", "Số phiếu", "Phiếu đồng ý", "Kết quả bỏ phiếu"),
}  # fmt: skip

_VOTES = re.compile(r"([0-9]{1,4})(?:\s*/\s*([0-9]{1,4}))?(?:\s*phiếu)?")
_KIND = re.compile(
    r"^(?:(?:to chuc (?:co so )?dang|dang (?:bo|uy)|chi bo|ubnd|uy ban nhan dan) (?=\w))+"
)
"""What kind of body it is, or whose party organisation: offices write it or leave it out."""
_SMALL = frozenset({"cua", "ubnd", "chu", "tich", "tang", "uy", "ban", "nhan", "dan"})


class Proposal(NamedTuple):
    """A collective proposed for an award, with the votes in favour and the number of voters."""

    unit: str
    level: AwardCode
    in_favour: int | None
    voters: int | None
    line: int


@dataclass(slots=True)
class ProposalList:
    """The proposals of a list, the persons left out, and all errors."""

    proposals: list[Proposal] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)
    faults: list[FileFault] = field(default_factory=list)


def read_proposals(sheets: Sheets, units: Mapping[str, str]) -> ProposalList | None:
    """Return the proposals in a list; None if the file is none. `units` has their names by code."""
    needed = frozenset(("name", "award"))
    found = [(sheet, find_header(sheet.rows, HEADINGS, needed)) for sheet in sheets.visible]
    lists = [(sheet, h) for sheet, h in found if h and needed <= h.places.keys()]
    if not lists:
        return None
    result = ProposalList()
    for sheet, header in lists:
        _read(sheets.file, sheet, header, units, result)
    return result


def _read(
    file: str, sheet: Sheet, header: Header, units: Mapping[str, str], result: ProposalList
) -> None:
    """Read the rows of one sheet; headings between them name the award, or begin the persons."""
    places = header.places
    part = TablePart(sheet.name, places, {name: header.headings[at] for name, at in places.items()})
    persons, award_above = plain(header.headings[places["name"]]).startswith("ho"), ""
    for row in sheet.rows[header.last + 1 :]:
        cells = row.cells or ()
        name, award = _cell(cells, places, "name"), _cell(cells, places, "award")
        if not name:
            continue
        if not award and (persons or unit_named(name, units) is None):
            heading = plain(name)
            persons = heading.startswith("ca nhan") or (persons and heading != "tap the")
            award_above = name
            continue
        if persons or _cell(cells, places, "position"):
            result.left_out.append(name)
            continue
        unit = unit_named(name, units)
        level = award_named(award or award_above, award_above)
        if unit is None:
            says = "không rõ là đơn vị nào trong sổ cái"
            result.faults.append(fault_at(file, part, row.number, "name", says, name))
        if level is None:
            says, accepts = "không rõ là hình thức khen thưởng nào", ", ".join(AWARDS.values())
            result.faults.append(fault_at(file, part, row.number, "award", says, award, accepts))
        votes = _VOTES.fullmatch(_cell(cells, places, "votes"))
        if unit and level:
            in_favour, voters = votes.groups() if votes else (None, None)
            result.proposals.append(
                Proposal(
                    unit,
                    level,
                    int(in_favour) if in_favour else None,
                    int(voters) if voters else None,
                    row.number,
                )
            )


def _cell(cells: Sequence[Cell], places: Mapping[str, int], column: str) -> str:
    at = places.get(column)
    return words(cells[at]) if at is not None and at < len(cells) else ""


def bare_name(unit: str) -> str:
    """Return a unit's name as people compare it, without «UBND» and the like.

    >>> bare_name("Ủy ban nhân dân phường Mẫu Hưng")
    'phuong mau hung'
    """
    return _KIND.sub("", plain(unit), count=1)


def award_named(award: str, above: str = "") -> AwardCode | None:
    """Return the award that a cell means, with the help of the heading above it.

    >>> award_named("Cờ thi đua", "Cờ thi đua của UBND Thành phố"), award_named("Bằng khen")
    ('CITY_FLAG', 'CITY_MERIT')
    >>> award_named("Cờ thi đua") is None
    True
    """
    own, both = _telling(award), _telling(f"{award} {above}")
    named = {code: _telling(name) for code, name in AWARDS.items()}
    whole = [code for code, telling in named.items() if telling <= own]
    whole = whole or [code for code, telling in named.items() if telling <= both]
    likely = whole or [code for code, telling in named.items() if own and own <= telling]
    return likely[0] if len(likely) == 1 else None


def _telling(text: str) -> set[str]:
    """Return the words that tell awards apart."""
    return set(plain(text).split()) - _SMALL
