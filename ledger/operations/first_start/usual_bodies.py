"""The kinds of office (loại cơ quan), with the setup form's defaults for each.

The defaults are the names of the usual organisations (`bodies`) and the year's first day.
At every level of government, `BodyKind.DISTRICT` is the authority that organises the emulation,
and `BodyKind.CITY` is the one above it. UBND (Ủy ban nhân dân) is a People's Committee.
"""

import re
from collections.abc import Mapping
from datetime import date
from typing import NamedTuple

from ledger.aggregates.body import BodyKind
from ledger.aggregates.council import Level
from ledger.kernel.actors import Role

_COMMITTEE = re.compile(r"^(?:UBND|Ủy ban nhân dân|Uỷ ban nhân dân)\s+", re.IGNORECASE)
_SCHOOL_BEGINS = 8
"""The month in which a school's year of emulation is proposed to begin."""


class OfficeKind(NamedTuple):
    """A kind of office; in the names of its bodies, `{}` stands for the office."""

    viet: str
    level: Level
    bodies: Mapping[BodyKind, str]
    area_prefixes: tuple[str, ...] = ()
    """What the name of such an area begins with, the usual word first; none if it is no area."""


_COMMUNE_BODIES = {
    BodyKind.DISTRICT: "UBND {}",
    BodyKind.PARTY_COMMITTEE: "Đảng ủy {}",
    BodyKind.CITY: "UBND cấp tỉnh",
}
OFFICE_KINDS: Mapping[str, OfficeKind] = {
    "WARD": OfficeKind("Phường", "COMMUNE", _COMMUNE_BODIES, ("phường",)),
    "COMMUNE": OfficeKind("Xã, đặc khu", "COMMUNE", _COMMUNE_BODIES, ("xã", "đặc khu")),
    "DEPARTMENT": OfficeKind("Sở, ngành", "CITY", {**_COMMUNE_BODIES, BodyKind.DISTRICT: "{}"}),
    "PROVINCE": OfficeKind(
        "Tỉnh, thành phố",
        "CITY",
        {
            **_COMMUNE_BODIES,
            BodyKind.PARTY_COMMITTEE: "Đảng ủy UBND {}",
            BodyKind.CITY: "Chính phủ",
        },
        ("tỉnh", "thành phố"),
    ),
    "SCHOOL": OfficeKind(
        "Trường",
        "COMMUNE",
        {
            BodyKind.DISTRICT: "{}",
            BodyKind.PARTY_COMMITTEE: "Cấp ủy {}",
            BodyKind.CITY: "Cơ quan quản lý cấp trên",
        },
    ),
    "OTHER": OfficeKind(
        "Cơ quan, tổ chức khác",
        "COMMUNE",
        {
            BodyKind.DISTRICT: "{}",
            BodyKind.PARTY_COMMITTEE: "Cấp ủy {}",
            BodyKind.CITY: "Cơ quan cấp trên",
        },
    ),
}


def proposed_names(office: str, kind: OfficeKind) -> dict[str, str]:
    """Return the names of an office's council, and of its usual bodies by their kinds.

    >>> names = proposed_names("UBND Phường Mẫu", OFFICE_KINDS["WARD"])
    >>> names["COUNCIL"], names["DISTRICT"]
    ('Hội đồng Thi đua - Khen thưởng phường Mẫu', 'UBND phường Mẫu')
    >>> proposed_names("Mẫu", OFFICE_KINDS["COMMUNE"])["PARTY_COMMITTEE"]
    'Đảng ủy xã Mẫu'
    """
    if kind.area_prefixes:
        office = _COMMITTEE.sub("", office)
        area = next(
            (word for word in kind.area_prefixes if office.lower().startswith(f"{word} ")), None
        )
        office = area + office[len(area) :] if area else f"{kind.area_prefixes[0]} {office}"
    return {
        "COUNCIL": f"Hội đồng Thi đua - Khen thưởng {office}",
        BodyKind.STANDING_BODY.value: f"{Role.STANDING_BODY.viet} {office}",
        **{body.value: name.format(office) for body, name in kind.bodies.items()},
    }


def proposed_first_day(kind: OfficeKind, today: date) -> date:
    """Return the first day of the year of emulation that is running.

    >>> proposed_first_day(OFFICE_KINDS["SCHOOL"], date(2027, 7, 31))
    datetime.date(2026, 8, 1)
    """
    month = _SCHOOL_BEGINS if kind is OFFICE_KINDS["SCHOOL"] else 1
    year = today.year - 1 if today.month < month else today.year
    return date(year, month, 1)
