"""Actors: in which role of which body a person acts. A person is a code without a name here."""

from collections.abc import Mapping
from contextvars import ContextVar
from enum import StrEnum
from typing import Annotated, Any, NamedTuple

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Code, Value

CITY = "CITY"
"""The City's code in acts if there is no registered body for it; no other body may have it (A.I.1).
"""


class Role(StrEnum):
    """A role that the guidance names, in which a person acts for a body or a unit."""

    ADMIN = "ADMIN"
    CITY = "CITY"
    DISTRICT = "DISTRICT"
    COUNCIL = "COUNCIL"
    STANDING_BODY = "STANDING_BODY"
    HEAD = "HEAD"
    DEPUTY = "DEPUTY"
    MEMBER = "MEMBER"
    OFFICE = "OFFICE"
    FINANCE = "FINANCE"
    INSPECTORATE = "INSPECTORATE"
    PARTY_ORG_COMMITTEE = "PARTY_ORG_COMMITTEE"
    PARTY_INSPECTION = "PARTY_INSPECTION"
    PARTY_COMMITTEE = "PARTY_COMMITTEE"
    SCORER = "SCORER"
    INSPECTOR = "INSPECTOR"
    FEED_CONSUMER = "FEED_CONSUMER"

    @property
    def viet(self) -> str:
        """Return the role's name in words that are true for any office."""
        return _VIET[self]

    def called(self, names: Mapping[Any, str]) -> str:
        """Return the role's name where bodies have the names that a regulation gives them.

        The roles of the council and of its standing body are called the same everywhere.
        """
        return names.get(_NAMED_AS.get(self, self)) or _VIET[self]


_NAMED_AS = {Role.PARTY_COMMITTEE: "PARTY", Role.COUNCIL: None, Role.STANDING_BODY: None}
"""Roles that a regulation names under another code than their own, or does not rename."""

_VIET = {
    Role.ADMIN: "Quản trị hệ thống",
    Role.CITY: "Cơ quan cấp trên",
    Role.DISTRICT: "Cơ quan tổ chức thi đua",
    Role.COUNCIL: "Hội đồng TĐKT",
    Role.STANDING_BODY: "Thường trực Hội đồng TĐKT",
    Role.HEAD: "Cụm trưởng, Khối trưởng",
    Role.DEPUTY: "Cụm phó, Khối phó",
    Role.MEMBER: "Đơn vị thành viên",
    Role.OFFICE: "Văn phòng",
    Role.FINANCE: "Cơ quan tài chính",
    Role.INSPECTORATE: "Thanh tra",
    Role.PARTY_ORG_COMMITTEE: "Ban Tổ chức",
    Role.PARTY_INSPECTION: "Ủy ban Kiểm tra",
    Role.PARTY_COMMITTEE: "Đảng ủy",
    Role.SCORER: "Cơ quan chấm điểm",
    Role.INSPECTOR: "Thanh tra viên",
    Role.FEED_CONSUMER: "Hệ thống báo cáo",
}
name_codes(Role, _VIET)


class Actor(Value):
    """Who acts: a person, for a body or unit, in one role."""

    person: Annotated[
        Code, Called("Người", "Mã của người này, không ghi họ tên.", "NG-0123"), CodeOf("person")
    ]
    body: Annotated[
        Code,
        Called("Cơ quan, đơn vị", "Mã của nơi người này làm việc.", "VP"),
        CodeOf("unit", "body", "council"),
    ]
    role: Annotated[Role, Called("Vai trò", "Vai trò mà người này giữ ở nơi đó.", "STANDING_BODY")]


class ActingPass(NamedTuple):
    """An acting pass (khóa ghi sổ): its number, and as whom it acts."""

    number: int
    actor: Actor


PASS_IN_USE: ContextVar[ActingPass | None] = ContextVar("pass in use", default=None)
"""The acting pass that the current request came with (ADR 48)."""


def pass_correlation() -> str | None:
    """Return the correlation id of events that are recorded with the pass in use, if any."""
    return f"pass/{used.number}" if (used := PASS_IN_USE.get()) else None


def must_not_be_the_citys(code: str, *, under: str | None = None) -> None:
    """Refuse the City's code to any other body, whose decisions would be taken for the City's."""
    if code == CITY:
        raise Refused(
            f"mã {CITY} dành riêng cho cơ quan cấp trên; hãy chọn mã khác",
            under=under,
            field="code",
        )
