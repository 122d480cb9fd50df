"""Succession (kế thừa): which unit or body succeeded which, whole or in part.

NQ 1656/NQ-UBTVQH15 made five wards of whole and partial old ones, so succession is many to many,
and one that gives a part away may continue. Events, scorecards and roles do not move with it: they
keep the code and the name of their time.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from typing import Annotated

from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Code, Text, Value, viet_day

PartNamed = Annotated[
    Text, Called("Phần", "Tên phần được chuyển; bỏ trống nếu chuyển toàn bộ.", "Tổ dân phố 5 và 6")
]


class Share(Value):
    """What one organisation gives to another or takes from it: all, or a named part (phần)."""

    code: Annotated[Code, Called("Bên liên quan")]
    part: PartNamed | None = None

    @property
    def viet(self) -> str:
        """Return the share in plain Vietnamese."""
        return f"{self.code} (phần: {self.part})" if self.part else self.code


class Transfer(Value):
    """What a predecessor gives to a successor: all, or a named part."""

    predecessor: Annotated[
        Code, Called("Bên chuyển", "Mã của nơi chuyển giao.", "PA"), CodeOf("unit", "body")
    ]
    successor: Annotated[
        Code, Called("Bên nhận", "Mã của nơi tiếp nhận.", "PD"), CodeOf("unit", "body")
    ]
    part: PartNamed | None = None


def viet_shares(shares: Sequence[Share]) -> str:
    """Return shares in plain Vietnamese."""
    return "; ".join(share.viet for share in shares)


def shares_by_predecessor(transfers: Sequence[Transfer]) -> Mapping[str, tuple[Share, ...]]:
    """Return what each predecessor gives to whom, in the order in which they are named."""
    return _shares((t.predecessor, Share(code=t.successor, part=t.part)) for t in transfers)


def shares_by_successor(transfers: Sequence[Transfer]) -> Mapping[str, tuple[Share, ...]]:
    """Return what each successor takes from whom, in the order in which they are named."""
    return _shares((t.successor, Share(code=t.predecessor, part=t.part)) for t in transfers)


def _shares(each: Iterable[tuple[str, Share]]) -> Mapping[str, tuple[Share, ...]]:
    """Return the shares of each organisation, in the order in which they are named."""
    shares_by_code: dict[str, tuple[Share, ...]] = {}
    for code, share in each:
        shares_by_code[code] = (*shares_by_code.get(code, ()), share)
    return shares_by_code


def require_other_parties(
    own_code: str, shares: Sequence[Share], *, under: str | None, field: str
) -> None:
    """Refuse shares that are empty, name the organisation itself, or name another twice."""
    codes = [share.code for share in shares]
    if not codes or own_code in codes or len(set(codes)) != len(codes):
        raise Refused(
            f"các bên của việc kế thừa phải khác {own_code} và mỗi bên chỉ ghi một lần; "
            "nhiều phần chuyển cho một bên thì ghi gộp trong cùng một dòng",
            under=under,
            field=field,
        )


def require_partial_shares(shares: Sequence[Share], *, under: str | None) -> None:
    """Refuse an organisation that gives everything away but is to continue."""
    if whole_shares := [share.code for share in shares if share.part is None]:
        raise Refused(
            f"còn hoạt động thì chỉ chuyển từng phần; phải ghi tên phần chuyển cho "
            f"{', '.join(whole_shares)}, hoặc không ghi là còn hoạt động",
            under=under,
            field="continuing",
        )


def require_active_successor(
    name: str, from_day: date, *, exists: bool, under: str | None, field: str
) -> None:
    """Refuse a successor that does not exist on the day from which it takes over."""
    if not exists:
        raise Refused(
            f"ngày {viet_day(from_day)} {name} không hoạt động nên không kế thừa được; "
            "bên kế thừa phải đang hoạt động, hoặc được lập mới trong cùng lần ghi này",
            under=under,
            field=field,
        )
