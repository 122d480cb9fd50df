"""Actors: who issues a command, for which organisation, and in which role.

People are identified here only by a code, never by name.
"""

from collections.abc import Mapping
from contextvars import ContextVar
from enum import StrEnum
from typing import Annotated, Any, NamedTuple

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Code, Value

CITY = "CITY"
"""The code for the City authority if it is not registered. No other organisation may use it.

See A.I.1.
"""


class Role(StrEnum):
    """A role from the official guidance, in which a person acts for an organisation or unit."""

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
        """Return the role's generic Vietnamese name, which is valid under any regulation."""
        return _VIET[self]

    def called(self, names: Mapping[Any, str]) -> str:
        """Return the role's display name under a regulation, or its generic name as a fallback.

        `names` holds the regulation's names for organisations, by code. The roles of the council
        and of its secretariat always use their generic names.
        """
        return names.get(_NAMED_AS.get(self, self)) or _VIET[self]


_NAMED_AS = {Role.PARTY_COMMITTEE: "PARTY", Role.COUNCIL: None, Role.STANDING_BODY: None}
"""The key of a role in a regulation's names, where it differs. None: the role is never renamed."""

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
    """The issuer of a command: a person, acting in one role for an organisation or unit."""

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
    """An API credential for issuing commands (khóa ghi sổ): its number and its actor."""

    number: int
    actor: Actor


PASS_IN_USE: ContextVar[ActingPass | None] = ContextVar("pass in use", default=None)
"""The acting pass (API credential) that the current request came with, if any (ADR 8)."""


def pass_correlation() -> str | None:
    """Return the correlation id for events recorded with the current request's API credential.

    Return None if the request came without such a credential (an `ActingPass`).
    """
    return f"pass/{acting_pass.number}" if (acting_pass := PASS_IN_USE.get()) else None


def refuse_city_code(code: str, *, under: str | None = None) -> None:
    """Raise Refused if `code` is the code reserved for the City, the superior authority.

    The decisions of another organisation with that code would be mistaken for the City's.
    """
    if code == CITY:
        raise Refused(
            f"mã {CITY} dành riêng cho cơ quan cấp trên; hãy chọn mã khác",
            under=under,
            field="code",
        )
