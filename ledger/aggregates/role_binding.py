"""Role binding (phân quyền): which roles a person holds, in which organisation, and when.

    RoleGranted -> RoleEnded -> RoleGranted …

The person is an opaque id; names are stored elsewhere. HEAD and DEPUTY are never granted directly:
a cluster assigns them to a unit, and each MEMBER of that unit then acts as the cluster's head or
deputy (A.I.2). What was done in a role stays valid after the role ends. Stream: `role/<person>`.
"""

from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated, Any, Literal, NamedTuple, Self

from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.dependence import mentions, steps
from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called, CodeOf, NeverChosen
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document, FromDay, ToDay
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef, citation_suffix, viet_day
from ledger.rulebook.binding import Bindings, require_days_in_order, viet_days

LEADERSHIP_CLAUSE = clause_about("cluster.leadership")
LEADER_ROLES = frozenset({Role.HEAD, Role.DEPUTY})
OFFICE_ROLES_OPEN_TO_UNITS = frozenset(
    {Role.STANDING_BODY, Role.OFFICE, Role.FINANCE, Role.INSPECTORATE, Role.SCORER}
)
"""Roles of offices that may themselves be scored, such as the Văn phòng: a unit can hold them."""

BodyOfRole = Annotated[
    Code,
    Called("Cơ quan", "Mã của cơ quan, Hội đồng hoặc đơn vị nơi giữ vai trò.", "VP"),
    CodeOf("body", "council", "unit"),
]
RoleOfPerson = Annotated[
    Role,
    Called("Vai trò", "Vai trò của người đó tại đây.", "STANDING_BODY"),
    NeverChosen(*LEADER_ROLES),
]


class HeldRole(NamedTuple):
    """A role, and the code of the organisation or unit (`body`) in which it is held."""

    body: str
    role: Role


class RoleGranted(Event, topic="role.granted.v1", called="giao vai trò"):
    """The person was granted a role in an organisation, or made a MEMBER of a unit.

    `to_day` is None if the role has no end date yet.
    """

    identity = ("body", "role")
    sets = ()
    rests_on = (mentions("role.ended"),)

    body: BodyOfRole
    role: RoleOfPerson
    from_day: FromDay
    to_day: ToDay | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Giao vai trò {self.role.viet} của {self.body} "
            f"{viet_days(self.from_day, self.to_day)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the unit that the person joined, or nothing if the role is not MEMBER."""
        return (self.body,) if self.role is Role.MEMBER else ()


class RoleEnded(Event, topic="role.ended.v1", called="thôi vai trò"):
    """The person may no longer act in a role; `to_day` was the last day.

    With `at_once`, the role ended during `to_day`, so nothing more can be recorded on that day.
    """

    identity = ("body", "role")
    sets = ()
    rests_on = (*steps("role.granted"),)

    body: BodyOfRole
    role: RoleOfPerson
    to_day: ToDay
    reason: StatedText = None
    at_once: Annotated[Literal[True] | None, Called("Kết thúc ngay")] = None

    def command_arguments(self) -> dict[str, Any]:
        """Reconstruct the command's arguments, with None for `to_day` if it ended `at_once`."""
        return super().command_arguments() | ({"to_day": None} if self.at_once else {})

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        when = f"{'ngay trong' if self.at_once else 'sau'} ngày {viet_day(self.to_day)}"
        return f"Kết thúc vai trò {self.role.viet} của {self.body} {when}"

    def concerns(self) -> tuple[str, ...]:
        """Return the unit that the person left, or nothing if the role is not MEMBER."""
        return (self.body,) if self.role is Role.MEMBER else ()


class AdministratorAppointed(
    Event, topic="role.administrator-appointed.v1", called="chủ cơ sở dữ liệu chỉ định quản trị"
):
    """The database's owner, rather than an administrator, granted the role in the next event."""

    identity = ("body",)
    sets = ()
    rests_on = ()

    body: BodyOfRole
    reason: StatedText = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Chủ cơ sở dữ liệu chỉ định người quản trị của {self.body}"
            f"{citation_suffix(self.document)}"
        )


@dataclass(frozen=True, kw_only=True)
class RoleBinding(State, kind="role", key=("person",), called="phân quyền của người mang mã {0}"):
    """One person's roles by date."""

    bindings: Bindings[HeldRole] = field(default_factory=Bindings)
    ended_at_once: frozenset[HeldRole] = frozenset()

    def roles_on(self, on: date) -> tuple[HeldRole, ...]:
        """Return the person's (organisation, role) pairs on a date, in the order of recording."""
        return self.bindings.on(on)

    def holds(self, body: str, role: Role, on: date) -> bool:
        """Return whether the person held `role` in the organisation `body` on a date."""
        return HeldRole(body, role) in self.roles_on(on)

    def grant(
        self,
        body: str,
        role: Role,
        *,
        from_day: date,
        to_day: date | None = None,
        document: DocumentRef | None = None,
    ) -> RoleGranted:
        """Grant the person a role in an organisation or unit for a period.

        Raises Refused if the role is HEAD or DEPUTY, if the dates are out of order, or if the
        person already holds the role there during that period.
        """
        faults = Faults()
        faults.check(
            role not in LEADER_ROLES,
            both(
                "vai trò cụm, khối trưởng và cụm, khối phó không cấp riêng cho người: "
                "vai trò đó theo phân công của cụm, khối cho đơn vị; "
                f"hãy giao vai trò {Role.MEMBER.viet} của đơn vị {body}",
                f"HEAD and DEPUTY are not granted to persons. Grant MEMBER of {body}: a unit's "
                "members act as HEAD or DEPUTY while the unit holds that office in its cluster.",
            ),
            under=LEADERSHIP_CLAUSE,
            field="role",
        )
        with faults.at():
            require_days_in_order(from_day, to_day, under=None)
        if clash := self.bindings.overlapping(HeldRole(body, role), from_day, to_day):
            says = both(
                f"người này đã có vai trò {role.viet} của {body} {clash.days()}",
                f"This person already has the role {role.value} of {body} on some of these days.",
            )
            faults.check(False, says, field="from_day")  # noqa: FBT003
        faults.refuse()
        return RoleGranted(
            body=body, role=role, from_day=from_day, to_day=to_day, document=document
        )

    def end(
        self,
        body: str,
        role: Role,
        *,
        to_day: date,
        at_once: bool = False,
        reason: str | None = None,
    ) -> RoleEnded:
        """End the person's role in an organisation after `to_day`, or `at_once` on that day.

        Raises Refused if the person does not hold the role on that date or, unless `at_once`, if
        it already ends then.
        """
        post = HeldRole(body, role)
        can_end = post in self.roles_on(to_day) if at_once else self.bindings.running(post, to_day)
        if not can_end:
            says = both(
                f"ngày {viet_day(to_day)} người này không đang giữ vai trò {role.viet} của {body}",
                f"On {to_day} this person has no role {role.value} of {body} that could be ended.",
            )
            hint = both("; muốn kết thúc ngay thì bỏ trống ngày", "Omit to_day to end a role now.")
            raise Refused(says if at_once else extend_message(says, after=hint), field="to_day")
        return RoleEnded(
            body=body, role=role, to_day=to_day, reason=reason, at_once=at_once or None
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case RoleGranted() as e:
                post = HeldRole(e.body, e.role)
                return replace(
                    self, bindings=self.bindings.with_binding(post, e.from_day, e.to_day)
                )
            case RoleEnded(at_once=True) as e:
                post = HeldRole(e.body, e.role)
                bindings = self.bindings.with_end_before(post, e.to_day)
                return replace(self, bindings=bindings, ended_at_once=self.ended_at_once | {post})
            case RoleEnded() as e:
                post = HeldRole(e.body, e.role)
                return replace(self, bindings=self.bindings.with_end_on(post, e.to_day))
            case _:
                return self
