"""The rights that commands list in `may`: a role, its scope, and for whom it may act.

For example, `HEAD` is the head of the command's own cluster, and `FOR_CITY` is the council's
secretariat ("standing body") recording a decision of the City. A "body" is an organisation,
and an "act" a command. `DISTRICT` is whichever authority organises the emulation, and `CITY` the
one above it. Codes like A.II.2.2 cite the official guidance. `policy.py` checks these rights.
"""

from collections.abc import Mapping
from typing import Any, Literal, NamedTuple

from ledger.aggregates.body import BodyKind
from ledger.kernel.actors import Role
from ledger.rulebook.leadership import Leads

RightScope = Literal["council", "cluster", "unit", "ledger", "registry", "recorder", "roles"]
"""The scope of a right: what the author's role must belong to.

- council, cluster, unit: the one that the command targets.
- ledger: no restriction.
- registry: the council of the target register entry, or any council if the entry has none.
- recorder: whoever recorded the target event, or authored the event that it voids.
- roles: only commands that target an event about roles.
"""


class Behalf(NamedTuple):
    """On whose behalf a command may be submitted: bodies of these `kinds`, or any if empty."""

    kinds: tuple[BodyKind, ...] = ()
    required: bool = True
    allows_council: bool = False
    """Whether the act's own council is allowed too."""

    @property
    def viet(self) -> str:
        """Return the text for the policy matrix."""
        return self.describe({})

    def describe(self, names: Mapping[Any, str]) -> str:
        """Describe in Vietnamese for whom one may act, using a regulation's `names` for bodies."""
        body_names = [names.get("COUNCIL", "Hội đồng TĐKT")] if self.allows_council else []
        body_names += [names.get(kind.value, kind.viet) for kind in self.kinds]
        whom = " hoặc ".join(body_names) or "cơ quan khác"
        return f"ghi thay {whom}" if self.required else f"có thể ghi thay {whom}"


LEADS: Mapping[Role, Leads] = {Role.HEAD: "HEAD", Role.DEPUTY: "DEPUTY"}
"""The roles that a person has because their unit leads a cluster."""


def granted_role(role: Role) -> Role:
    """Return the role that a person must be granted in order to act in a role."""
    return Role.MEMBER if role in LEADS else role


class Right(NamedTuple):
    """A role and its scope. The role is None for the right of whoever recorded the event."""

    role: Role | None
    scope: RightScope
    behalf: Behalf | None = None
    needs_delegation: bool = False
    """Whether it needs a delegation (ủy quyền) from the Head that is valid that day (A.II.2.2)."""

    @property
    def viet(self) -> str:
        """Return who has the right, in words that are true for any office."""
        return self.describe({})

    def describe(self, names: Mapping[Any, str]) -> str:
        """Return who has the right, with the names that a regulation gives to bodies."""
        if self.role is None:
            return "chính cơ quan, đơn vị đã ghi, với cùng vai trò"
        if self.role is Role.MEMBER:
            return "chính đơn vị" if self.scope == "unit" else "đơn vị thành viên của cụm, khối"
        if self.needs_delegation:
            return f"{self.role.viet} khi được ủy quyền"
        role_name = names.get(self.role.value, self.role.viet)
        return f"{role_name} ({self.behalf.describe(names)})" if self.behalf else role_name

    @property
    def scope_text(self) -> str:
        """Return what the role must belong to, as text for the policy matrix."""
        return _SCOPE_TEXTS[self.scope]


_SCOPE_TEXTS: dict[RightScope, str] = {
    "council": "của Hội đồng phụ trách",
    "cluster": "của chính cụm, khối",
    "unit": "của chính đơn vị",
    "ledger": "trong toàn sổ cái",
    "registry": "của Hội đồng phụ trách, hoặc bất kỳ khi chưa thuộc Hội đồng nào",
    "recorder": "đối với sự kiện mình đã ghi",
    "roles": "đối với phân quyền",
}


def standing_body(*kinds: BodyKind, required: bool = True, council: bool = False) -> Right:
    """Return the standing body's right to record what another body decided or found."""
    return Right(Role.STANDING_BODY, "council", Behalf(kinds, required, council))


ADMIN = Right(Role.ADMIN, "ledger")
ADMIN_OF_ROLES = Right(Role.ADMIN, "roles")
INSPECTOR = Right(Role.INSPECTOR, "ledger")
"""An inspector (thanh tra viên) reads everything, makes evidence bundles and asks questions."""
COUNCIL = Right(Role.COUNCIL, "council")
STANDING_BODY = Right(Role.STANDING_BODY, "council")
REGISTRY = Right(Role.STANDING_BODY, "registry")
CITY = Right(Role.CITY, "ledger")
DISTRICT = Right(Role.DISTRICT, "ledger")
OFFICE = Right(Role.OFFICE, "ledger")
FINANCE = Right(Role.FINANCE, "ledger")
INSPECTORATE = Right(Role.INSPECTORATE, "ledger")
"""The district's inspectorate (Thanh tra), which records what it found; INSPECTOR reads."""
PARTY_ORG_COMMITTEE = Right(Role.PARTY_ORG_COMMITTEE, "ledger")
PARTY_INSPECTION = Right(Role.PARTY_INSPECTION, "ledger")
PARTY_COMMITTEE = Right(Role.PARTY_COMMITTEE, "ledger")
"""A party committee (Đảng ủy) that rates its organisations itself, as a ward's does."""
SCORER = Right(Role.SCORER, "ledger")
"""A body without another role, for the lines that a criteria set gives to it."""
HEAD = Right(Role.HEAD, "cluster")
DEPUTY = Right(Role.DEPUTY, "cluster")
"""The Deputy in the review, which needs no delegation (B.II.2, R-03)."""
DELEGATED = Right(Role.DEPUTY, "cluster", needs_delegation=True)
"""The Deputy elsewhere, who needs a written delegation for a limited time (A.II.2.2)."""
UNIT = Right(Role.MEMBER, "unit")
MEMBER = Right(Role.MEMBER, "cluster")
RECORDER = Right(None, "recorder")
SCORING = (
    HEAD, DEPUTY, STANDING_BODY, DISTRICT, OFFICE, FINANCE, INSPECTORATE, PARTY_ORG_COMMITTEE,
    PARTY_INSPECTION, SCORER,
)  # fmt: skip
"""Who may score a line, if the criteria set names their body."""

FOR_CITY = standing_body(BodyKind.CITY)
FOR_OFFICE = standing_body(BodyKind.OFFICE)
FOR_PARTY = standing_body(
    BodyKind.PARTY_ORG_COMMITTEE, BodyKind.PARTY_INSPECTION, BodyKind.PARTY_COMMITTEE
)
FOR_ANYBODY = standing_body()
FOR_ITSELF_OR_ANYBODY = standing_body(required=False)
