"""Explain why a person may not submit a command (vì sao không có quyền).

The checks go from general to specific: the person lacks the role on that date, their unit
does not lead the cluster, the role has no right to this command, or the target is outside
the right's scope. `may` lists the command's rights, a "body" is an organisation, and
`standing` maps each council to its secretariat. Messages are in Vietnamese and English.
"""

from collections.abc import Mapping
from datetime import date

from ledger.acts.rights import LEADS, Right, granted_role
from ledger.acts.scope import Scope, cluster_of
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.role_binding import HeldRole, RoleBinding
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both
from ledger.ledger import Ledger
from ledger.rulebook.leadership import VIET_LEADS, Leads


def explain_denial(
    ledger: Ledger,
    may: tuple[Right, ...],
    actor: Actor,
    on: date,
    scope: Scope,
    roles: RoleBinding,
    standing: Mapping[str, str],
) -> str:
    """Return why the person has none of these rights on that day."""
    required_role = granted_role(actor.role)
    if not roles.holds(actor.body, required_role, on):
        return _explain_missing_role(actor, required_role, roles)
    lead = LEADS.get(actor.role)
    if lead and (missing := _explain_not_leader(ledger, lead, actor.body, on, scope)) is not None:
        return missing
    role_rights = [right for right in may if right.role in {actor.role, None}]
    if not role_rights:
        return both(
            f"vai trò {actor.role.called(scope.rules.names)} không làm việc này",
            "This is not a task of that role.",
        )
    return _explain_out_of_scope(role_rights[0], actor, scope, standing)


def command_granting_role(actor: Actor, on: date, scope: Scope, roles: RoleBinding) -> str | None:
    """Return the name of the command that could lift a denial, or None.

    It grants the missing role, fills a vacant lead, or admits a unit that has no cluster.
    """
    if not roles.holds(actor.body, granted_role(actor.role), on):
        return "role.grant"
    lead, cluster = LEADS.get(actor.role), scope.cluster_state
    if lead and cluster:
        return None if cluster.holder(lead, on, scope.season) else "cluster.assign-leadership"
    return "cluster.admit" if scope.unit and not cluster else None


def _explain_missing_role(actor: Actor, role: Role, roles: RoleBinding) -> str:
    """Explain that the person lacks a role on that day, and on which days they held it."""
    days = [b.days() for b in roles.bindings if b.what == HeldRole(actor.body, role)]
    role_name = f"vai trò {role.viet} của {actor.body}"
    if days:
        return both(
            f"người này giữ {role_name} {', '.join(days)}",
            f"This person holds the role {role.value} of {actor.body} only on other days.",
        )
    return both(
        f"người này không được giao {role_name}",
        f"This person was never granted the role {role.value} of {actor.body}.",
    )


def _explain_not_leader(
    ledger: Ledger, lead: Leads, unit: str, on: date, scope: Scope
) -> str | None:
    """Return why the unit does not lead the act's cluster; None if it does."""
    cluster = scope.cluster_state
    if cluster is None:
        return both(
            "việc này không thuộc riêng một cụm, khối nào",
            "The subject belongs to no cluster on that day.",
        )
    if (holder := cluster.holder(lead, on, scope.season)) == unit:
        return None
    title, cluster_name = VIET_LEADS[lead], cluster.names.last
    vietnamese = (
        f"{title} của {cluster_name} là {holder}"
        if holder
        else f"{cluster_name} không có {title} ngày đó"
    )
    english = (
        f"The {lead.lower()} of the cluster {cluster.code(1)} on that day is {holder or 'nobody'}."
    )
    other = cluster_of(ledger, unit, on, None)
    if other is None or other == cluster.code(1):
        return both(vietnamese, english)
    other_cluster = ledger.state(Cluster, other)
    leads = other_cluster.holder(lead, on) == unit
    membership = (
        f"{title} của {other_cluster.names.last}"
        if leads
        else f"thành viên của {other_cluster.names.last}"
    )
    return both(
        f"{unit} là {membership}, còn việc này thuộc {cluster_name}; {vietnamese}",
        f"{english} {unit} belongs to the cluster {other}.",
    )


def _explain_out_of_scope(  # noqa: PLR0911 — one return for each thing a role may be of
    right: Right, actor: Actor, scope: Scope, standing: Mapping[str, str]
) -> str:
    """Explain that the command's target lies outside what the author's right covers."""
    if right.scope == "recorder":
        event = scope.recorded
        recorder = f"{event.by.role.viet} {event.by.body}" if event else "người khác"
        return both(f"sự kiện này do {recorder} ghi", "Somebody else recorded the event.")
    if right.scope == "unit":
        return both(
            f"việc này về đơn vị {scope.unit}, không phải {actor.body}",
            f"It concerns the unit {scope.unit}, not {actor.body}.",
        )
    if right.scope == "cluster":
        cluster_name = scope.cluster_state.names.last if scope.cluster_state else "cụm, khối nào"
        if right.needs_delegation:
            return both(
                f"cụm, khối trưởng của {cluster_name} chưa ủy quyền việc này trong ngày đó",
                "The head has not delegated it for that day.",
            )
        return both(
            f"{actor.body} không phải là thành viên của {cluster_name} ngày đó",
            f"{actor.body} is not a member of the cluster on that day.",
        )
    if right.scope == "roles":
        return both("sự kiện này không phải là việc phân quyền", "The event is not about roles.")
    if right.role is Role.COUNCIL:
        return both(
            f"việc này thuộc Hội đồng {scope.council}, không phải {actor.body}",
            f"It belongs to the council {scope.council}.",
        )
    if scope.council is None:
        return both("việc này không thuộc Hội đồng nào", "It belongs to no council.")
    if (body := standing.get(scope.council)) != actor.body:
        return both(
            f"Thường trực Hội đồng {scope.council} ngày đó là {body or 'chưa có cơ quan nào'}",
            f"The council's secretariat on that day is {body or 'nobody'}.",
        )
    return both("việc này chỉ dành cho quản trị hệ thống", "It is for administrators only.")
