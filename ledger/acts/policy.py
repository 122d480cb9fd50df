"""Authorisation: the table of who may submit which command, and the checks against it.

Commands ("acts") are denied by default: on the effective date, the author must hold one of
the rights (`may`) in the command's row. A HEAD or DEPUTY is a member of the unit that leads
the cluster; every other role is granted to the person by an event. `right_held` decides
from given facts; `require` loads the facts and calls it.

A "body" is an organisation. A council's "standing body" is its secretariat. A body that is
attached to ("serves") certain councils acts only in their affairs. A `Scope` is what a command
is about: its season, council, cluster, unit or event. Messages are `both` Vietnamese and English.
"""

from collections.abc import Collection, Mapping
from datetime import date
from typing import Literal, NamedTuple

from ledger.acts.denials import command_granting_role, explain_denial
from ledger.acts.rights import ADMIN, LEADS, STANDING_BODY, Behalf, Right, granted_role
from ledger.acts.scope import Scope, has_valid_registration, is_author, resolve
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.council import Council
from ledger.aggregates.role_binding import HeldRole, RoleBinding
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import (
    bodies_of_kinds,
    councils_served,
    roles_of,
    standing_bodies,
    units_as_offices,
)

__all__ = [
    "LEADS",
    "LEDGER_INIT",
    "SEASON_LOAD",
    "TABLE",
    "PolicyRow",
    "Right",
    "Scope",
    "councils_served",
    "holds_role",
    "holds_writing_role",
    "may_read",
    "require",
    "resolve",
    "right_held",
]

UNIT_AND_COUNCIL_ROLES = frozenset({*LEADS, Role.MEMBER, Role.COUNCIL})
"""Roles of units and councils; all other roles are those of bodies."""

ProxyEntryRule = Literal["PAPER", "FILE", "NEVER"]
"""What the secretariat needs to enter a command for somebody else.

PAPER: a citation of their document. FILE: its signed copy too. NEVER: it may not do so.
"""


class PolicyRow(NamedTuple):
    """A row of the policy table: an act, its clause, its path, and who may submit it."""

    act: str
    says: str
    clause: str | None
    path: str
    may: tuple[Right, ...]
    who: str = ""
    """Who may submit the act, if this does not depend on roles."""
    entering: ProxyEntryRule = "PAPER"


SEASON_LOAD = PolicyRow(
    "season.load",
    "Nạp hồ sơ năm thi đua từ tệp",
    clause_about("council.standing-body"),
    "dòng lệnh: thidua season load",
    (STANDING_BODY,),
)
"""Each event names in `on_behalf_of` the body that acted."""
LEDGER_INIT = PolicyRow(
    "ledger.init",
    "Khởi tạo sổ cái",
    None,
    "dòng lệnh: thidua init",
    (),
    "chủ cơ sở dữ liệu, khi sổ cái còn trống",
)
ADMIN_APPOINT = PolicyRow(
    "role.appoint-admin",
    "Chỉ định người quản trị khi không còn ai giao được vai trò",
    None,
    "dòng lệnh: thidua role appoint-admin",
    (),
    "chủ cơ sở dữ liệu",
)
LOG_SUCCEED = PolicyRow(
    "log.succeed",
    "Mở nhật ký mới nối tiếp nhật ký cũ",
    None,
    "dòng lệnh: thidua log succeed",
    (ADMIN,),
)
"""Only possible while the ledger is behind its log; such a ledger is not served."""
KEY_RECOVER = PolicyRow(
    "app-key.recover",
    "Công bố khóa ký mới khi khóa cũ đã mất",
    None,
    "dòng lệnh: thidua keys recover",
    (ADMIN,),
)
"""Only possible with the address of the database's owner, which the service does not have."""
TABLE: dict[str, PolicyRow] = {
    row.act: row for row in (SEASON_LOAD, LEDGER_INIT, ADMIN_APPOINT, LOG_SUCCEED, KEY_RECOVER)
}
"""The policy table; each act adds its row when it is defined."""


def right_held(
    may: tuple[Right, ...],
    actor: Actor,
    on: date,
    scope: Scope,
    roles: RoleBinding,
    standing: Mapping[str, str],
    serves: Collection[str] = (),
) -> Right | None:
    """Return the right by which a person may submit an act; None if there is none.

    `roles` are the person's roles. `standing` maps each council to its standing body on that day.
    `serves` has the councils that the actor's body serves; if none, it is not limited to any.
    """
    if not roles.holds(actor.body, granted_role(actor.role), on):
        return None
    return matching_right(may, actor, on, scope, standing, serves)


def matching_right(
    may: tuple[Right, ...],
    actor: Actor,
    on: date,
    scope: Scope,
    standing: Mapping[str, str],
    serves: Collection[str],
) -> Right | None:
    """Return the first right in `may` that the actor's role and body would have, or None.

    Unlike `right_held`, this does not check that the person was granted the role.
    """
    if not _leads_if_required(actor, on, scope):
        return None
    if _is_other_council(scope, serves) and not _is_council_event(scope):
        return None
    return next((right for right in may if _fits(right, actor, on, scope, standing)), None)


def _is_other_council(scope: Scope, serves: Collection[str]) -> bool:
    """Return whether the act concerns a council that is not among those that the body serves."""
    return scope.council is not None and bool(serves) and scope.council not in serves


def _is_council_event(scope: Scope) -> bool:
    """Return whether the act is about a council's event; other councils' bodies may record it."""
    return scope.recorded is not None and Council.owns(scope.recorded.stream)


def _leads_if_required(actor: Actor, on: date, scope: Scope) -> bool:
    """Return whether the body leads the act's cluster, if the role is one of leading it."""
    if (lead := LEADS.get(actor.role)) is None:
        return True
    cluster = scope.cluster_state
    return cluster is not None and cluster.holder(lead, on, scope.season) == actor.body


def _fits(right: Right, actor: Actor, on: date, scope: Scope, standing: Mapping[str, str]) -> bool:
    """Return whether a right is for the author's role and covers what the act concerns."""
    if right.scope == "recorder":
        return _is_recorder(actor, scope)
    if right.role is not actor.role:
        return False
    is_councils_secretariat = (
        scope.council is not None and standing.get(scope.council) == actor.body
    )
    match right.scope:
        case "unit":
            fits = scope.unit == actor.body
        case "cluster":
            fits = _in_cluster(right, actor, on, scope)
        case "council" if right.role is Role.COUNCIL:
            fits = scope.council == actor.body
        case "council":
            fits = is_councils_secretariat
        # "registry" is for the registers of units, clusters and so on, but not that of roles.
        case "registry" if _is_role_event(scope):
            fits = False
        case "registry":
            # If no council is concerned, any council's secretariat will do.
            has_no_council = scope.council is None
            fits = actor.body in standing.values() if has_no_council else is_councils_secretariat
        case "roles":
            fits = _is_role_event(scope)
        case _:  # "ledger": the role alone is enough
            fits = True
    return fits


def _is_recorder(actor: Actor, scope: Scope) -> bool:
    """Return whether the actor's body and role entered the target event, or wrote what it voids."""
    event = scope.recorded
    if event and (event.by.body, event.by.role) == (actor.body, actor.role):
        return True
    return is_author(actor.body, actor.role, scope.voided)


def _is_role_event(scope: Scope) -> bool:
    """Return whether the act is about an event on roles, which only administrators handle."""
    return scope.recorded is not None and RoleBinding.owns(scope.recorded.stream)


def _in_cluster(right: Right, actor: Actor, on: date, scope: Scope) -> bool:
    """Return whether the body belongs to the act's cluster as the right requires.

    Whether a Head or Deputy leads the cluster has been checked before.
    """
    cluster = scope.cluster_state
    if cluster is None:
        return False
    if right.role is Role.MEMBER:
        return actor.body in cluster.roster(scope.day(on))
    return not right.needs_delegation or any(
        delegation.deputy == actor.body
        for delegation in cluster.delegations_in_force(on, scope.season, scope.act)
    )


class Credentials(NamedTuple):
    """The facts needed to check one actor's rights on one date; see `right_held`."""

    actor: Actor
    on: date
    roles: RoleBinding
    standing_bodies: Mapping[str, str]
    served_councils: tuple[str, ...]
    is_void: bool
    """Whether their body was only registered in error."""

    @classmethod
    def of(cls, ledger: Ledger, actor: Actor, on: date) -> Credentials:
        """Load an actor's credentials as of the date `on`."""
        standing: Mapping[str, str] = {}
        serves: tuple[str, ...] = ()
        if actor.role not in UNIT_AND_COUNCIL_ROLES:  # only other bodies serve councils
            standing = standing_bodies(ledger, on)
            serves = councils_served(ledger, actor.body, on, standing)
        is_void = actor.body not in standing.values() and _was_registered_in_error(
            ledger, actor.body
        )
        return cls(actor, on, ledger.state(RoleBinding, actor.person), standing, serves, is_void)

    def right(self, may: tuple[Right, ...], scope: Scope) -> Right | None:
        """Return the right by which they may submit an act; None if there is none."""
        actor, on, roles, standing, serves, is_void = self
        return None if is_void else right_held(may, actor, on, scope, roles, standing, serves)


def require(
    ledger: Ledger,
    says: str,
    clause: str | None,
    may: tuple[Right, ...],
    actor: Actor,
    on: date,
    scope: Scope,
) -> Right:
    """Return the right that permits the command, or raise `NotAllowed` saying who may submit it.

    `says` is the command's title, and `clause` the clause of the regulation that errors cite.
    """
    credentials = Credentials.of(ledger, actor, on)
    if right := credentials.right(may, scope):
        return right
    if credentials.is_void:
        raise NotAllowed(
            both(
                f"không có cơ quan {actor.body}: việc đăng ký mã này đã được tuyên bố ghi nhầm và "
                "chưa đăng ký lại",
                f"There is no body {actor.body}: its registration was voided.",
            ),
            under=clause,
        )
    raise _denial(ledger, says, clause, may, credentials, scope)


def _denial(
    ledger: Ledger,
    says: str,
    clause: str | None,
    may: tuple[Right, ...],
    credentials: Credentials,
    scope: Scope,
) -> NotAllowed:
    """Return the error that says who may submit a command, and why this actor may not."""
    actor, on, roles, standing, serves, _ = credentials
    # A right over roles is worth naming only if the command is about an event on roles.
    rights = [right for right in may if right.scope != "roles" or _is_role_event(scope)]
    holder_names = (
        ", ".join(dict.fromkeys(right.describe(scope.rules.names) for right in rights))
        or "không ai qua giao diện này"  # "nobody, through this interface"
    )
    only_council_is_wrong = _is_other_council(scope, serves) and right_held(
        may, actor, on, scope, roles, standing, serves=()
    )
    if only_council_is_wrong:
        return NotAllowed(
            both(
                f"ngày {viet_day(on)} {actor.body} phục vụ Hội đồng "
                f"{', '.join(serves)}, không phải Hội "
                f"đồng {scope.council}; «{says}» ở Hội đồng {scope.council} là "
                f"việc của {holder_names}, thuộc "
                "Hội đồng đó hoặc không gắn với Hội đồng nào",
                f"{actor.body} does not serve the council {scope.council} on {on}.",
            ),
            under=clause,
        )
    accepted_roles = tuple(dict.fromkeys(right.role.value for right in rights if right.role))
    reason = explain_denial(ledger, may, actor, on, scope, roles, standing)
    denial = both(
        f"«{says}» là việc của {holder_names}; "
        f"ngày {viet_day(on)} người này không có quyền đó với tư cách "
        f"{actor.role.called(scope.rules.names)} của {actor.body}: ",
        f"{actor.body}:{actor.role.value} may not do this on {on}.",
    )
    reason = extend_message(reason, after=_delegations_hint(may, actor, scope))
    # If the role itself would do, point to the command that would give it to this person.
    granting_command = (
        command_granting_role(actor, on, scope, roles) if actor.role in accepted_roles else None
    )
    return NotAllowed(
        extend_message(denial, after=reason),
        under=clause,
        expected=accepted_roles,
        first_act=granting_command,
    )


def _was_registered_in_error(ledger: Ledger, body: str) -> bool:
    """Return whether a code was only registered in error.

    This is not checked for standing bodies, because only they can register themselves again.
    """
    histories = ledger.journal.histories([f"{kind}/{body}" for kind in ("unit", "body", "council")])
    used_streams = {stream: history for stream, history in histories.items() if history}
    return bool(used_streams) and not any(
        has_valid_registration(stream, history) for stream, history in used_streams.items()
    )


def _delegations_hint(may: tuple[Right, ...], actor: Actor, scope: Scope) -> str:
    """Return in Vietnamese which delegations a Deputy has, if the act requires another one."""
    cluster = scope.cluster_state
    if actor.role is not Role.DEPUTY or cluster is None:
        return ""
    if not any(right.needs_delegation for right in may):
        return ""
    delegations = [row for row in cluster.delegations.rows if row.what.deputy == actor.body]
    if not delegations:
        return "; đơn vị này chưa được ủy quyền việc nào"  # "nothing was delegated to this unit"
    # List each delegation's subject and period, and its commands if it is limited to some.
    descriptions = "; ".join(
        f"{row.what.scope}, {row.days()}"
        + (f", chỉ các việc {', '.join(map(_act_title, row.what.acts))}" if row.what.acts else "")
        for row in delegations
    )
    return f"; đơn vị này chỉ được ủy quyền: {descriptions}"


def _act_title(act: str) -> str:
    return f"«{TABLE[act].says}»" if act in TABLE else act


def represented_body(
    ledger: Ledger, right: Right, actor: Actor, on: date, scope: Scope, named_body: str | None
) -> str | None:
    """Return the code of the body on whose behalf a command is submitted, or None.

    A Deputy who acts by delegation acts for the Head. Raises `Refused` if `named_body` is given
    but the right does not allow acting for others, is required but missing, or is unknown, of
    the wrong kind or of another council.
    """
    if right.needs_delegation and scope.cluster_state is not None:
        return next(
            delegation.head
            for delegation in scope.cluster_state.delegations_in_force(on, scope.season, scope.act)
            if delegation.deputy == actor.body
        )
    if right.behalf is None:
        if named_body is not None:
            raise Refused(
                both(
                    "việc này không ghi thay cơ quan khác được",
                    "This act cannot be entered on behalf of another body.",
                ),
                field="on_behalf_of",
                code="not-taken",
            )
        return None
    whom = right.behalf.describe(scope.rules.names)  # "on behalf of <kinds of body>"
    if named_body is None:
        if right.behalf.required:
            raise Refused(
                both(
                    f"phải nêu cơ quan, vì đây là việc {whom}"
                    f"{_body_choices_hint(ledger, right.behalf)}",
                    "Name the body for which this is entered.",
                ),
                field="on_behalf_of",
                code="required-here",
            )
        return None
    if right.behalf.allows_council and named_body == scope.council:
        return named_body
    _require_body_kind(ledger, named_body, right.behalf, whom)
    serves = councils_served(ledger, named_body, on, standing_bodies(ledger, on))
    if _is_other_council(scope, serves):
        raise Refused(
            both(
                f"ngày {viet_day(on)} {named_body} phục vụ Hội đồng {', '.join(serves)}, "
                "nên ở Hội đồng "
                f"{scope.council} không ghi thay {named_body} được",
                f"{named_body} does not serve the council {scope.council} on {on}.",
            ),
            field="on_behalf_of",
        )
    return named_body


def _require_body_kind(ledger: Ledger, code: str, behalf: Behalf, whom: str) -> None:
    """Raise `Refused` unless `code` is a body of an allowed kind, or a unit that acts as one.

    If `behalf` lists no kinds, any body or council passes.
    """
    body = ledger.state(Body, code)
    council = ledger.state(Council, code)
    is_body_or_council = body.kind is not None or bool(council.name)
    if not is_body_or_council:
        if code in units_as_offices(ledger, behalf.kinds or tuple(BodyKind)):
            return
        raise Refused(
            both(
                f"không có cơ quan, Hội đồng mang mã {code}{_body_choices_hint(ledger, behalf)}",
                f"There is no body or council {code}.",
            ),
            field="on_behalf_of",
        )
    if behalf.kinds and body.kind not in behalf.kinds:
        raise Refused(
            both(
                f"{code} không thuộc diện được {whom}{_body_choices_hint(ledger, behalf)}",
                f"This act cannot be entered on behalf of {code}.",
            ),
            field="on_behalf_of",
        )


def _body_choices_hint(ledger: Ledger, behalf: Behalf) -> str:
    """Return which codes can be named, or that such a body must be registered first."""
    if not behalf.kinds:
        return ""
    if bodies := bodies_of_kinds(ledger, behalf.kinds):
        return f"; chọn một: {'; '.join(f'{code} ({name})' for code, name in bodies.items())}"
    return "; sổ chưa có cơ quan nào như vậy, hãy làm việc «Đăng ký cơ quan» trước"


def require_current_role(ledger: Ledger, actor: Actor) -> None:
    """Raise `NotAllowed` unless the author still holds some role in their body today.

    Otherwise a former official could backdate commands to when they had a role. A role that was
    ended with immediate effect is lost for all dates, even if its holder keeps another there.
    """
    roles = ledger.state(RoleBinding, actor.person)
    role = HeldRole(actor.body, granted_role(actor.role))
    if role in roles.ended_at_once and role not in roles.roles_on(ledger.today()):
        raise NotAllowed(
            both(
                f"vai trò {role.role.viet} của {actor.body} đã kết thúc, nên không ghi thêm được",
                f"The role {role.role.value} of {actor.body} was ended, also for acts of other "
                "days.",
            )
        )
    if not any(held_role.body == actor.body for held_role in roles.roles_on(ledger.today())):
        raise NotAllowed(
            both(
                f"hôm nay người này không giữ vai trò nào của {actor.body}, nên "
                "không ghi thay ngày trước "
                "được; việc còn thiếu do người đang giữ vai trò ghi, với ngày của việc",
                f"This person holds no role of {actor.body} today, so cannot enter acts of earlier "
                "days.",
            )
        )


def may_read(ledger: Ledger, person: str, on: date) -> bool:
    """Return whether a person may read: anyone who has any role on that day may."""
    return bool(roles_of(ledger, person).roles_on(on))


def holds_writing_role(ledger: Ledger, actor: Actor, on: date) -> bool:
    """Return whether the actor holds their role on that date, and it is not a reader's role.

    This is for actions outside any season or cluster, such as storing a document. A HEAD or
    DEPUTY then only needs to be a member of the unit.
    """
    return actor.role not in {Role.INSPECTOR, Role.FEED_CONSUMER} and holds_role(ledger, actor, on)


def holds_role(ledger: Ledger, actor: Actor, on: date) -> bool:
    """Return whether the actor holds their role on that date; readers' roles count too.

    A HEAD or DEPUTY only needs to be a member of the unit.
    """
    return roles_of(ledger, actor.person).holds(actor.body, granted_role(actor.role), on)
