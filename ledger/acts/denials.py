"""Explain why a person may not submit an act (vì sao không có quyền)."""

from collections.abc import Mapping
from datetime import date

from ledger.acts.rights import LEADS, Right, granted_role
from ledger.acts.scope import Scope, cluster_of
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.role_binding import Held, RoleBinding
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.rulebook.leadership import VIET_LEADS, Leads


def why_not(
    ledger: Ledger,
    may: tuple[Right, ...],
    by: Actor,
    on: date,
    scope: Scope,
    roles: RoleBinding,
    standing: Mapping[str, str],
) -> str:
    """Return in Vietnamese why the person has none of these rights on that day."""
    granted = granted_role(by.role)
    if not roles.holds(by.body, granted, on):
        return _not_held(by, granted, roles)
    lead = LEADS.get(by.role)
    if lead and (missing := _leads_elsewhere(ledger, lead, by.body, on, scope)) is not None:
        return missing
    own = [right for right in may if right.role in {by.role, None}]
    if not own:
        return f"vai trò {by.role.called(scope.rules.names)} không làm việc này"
    return _of_another(own[0], by, scope, standing)


def giving_act(by: Actor, on: date, scope: Scope, roles: RoleBinding) -> str | None:
    """Return the act that would give a person the role they act in, if it is still to come."""
    if not roles.holds(by.body, granted_role(by.role), on):
        return "role.grant"
    lead, cluster = LEADS.get(by.role), scope.cluster_state
    if lead and cluster:
        return None if cluster.holder(lead, on, scope.season) else "cluster.assign-leadership"
    return "cluster.admit" if scope.unit and not cluster else None


def _not_held(by: Actor, role: Role, roles: RoleBinding) -> str:
    """Return in Vietnamese that a person does not hold a role that day, and when they did."""
    days = [b.days() for b in roles.bindings if b.what == Held(by.body, role)]
    held = f"vai trò {role.viet} của {by.body}"
    if days:
        return f"người này giữ {held} {', '.join(days)}"
    return f"người này không được giao {held}"


def _leads_elsewhere(ledger: Ledger, lead: Leads, unit: str, on: date, scope: Scope) -> str | None:
    """Return in Vietnamese why the unit does not lead the act's cluster; None if it does."""
    cluster = scope.cluster_state
    if cluster is None:
        return "việc này không thuộc riêng một cụm, khối nào"
    if (holder := cluster.holder(lead, on, scope.season)) == unit:
        return None
    who, here = VIET_LEADS[lead], cluster.names.last
    said = f"{who} của {here} là {holder}" if holder else f"{here} không có {who} ngày đó"
    other = cluster_of(ledger, unit, on, None)
    if other is None or other == cluster.code(1):
        return said
    there = ledger.state(Cluster, other)
    leads = there.holder(lead, on) == unit
    whose = f"{who} của {there.names.last}" if leads else f"thành viên của {there.names.last}"
    return f"{unit} là {whose}, còn việc này thuộc {here}; {said}"


def _of_another(  # noqa: PLR0911 — one return for each thing a role may be of
    right: Right, by: Actor, scope: Scope, standing: Mapping[str, str]
) -> str:
    """Return in Vietnamese what the act concerns, when the role does not cover it."""
    if right.of == "recorder":
        known = scope.recorded
        whom = f"{known.by.role.viet} {known.by.body}" if known else "người khác"
        return f"sự kiện này do {whom} ghi"
    if right.of == "unit":
        return f"việc này về đơn vị {scope.unit}, không phải {by.body}"
    if right.of == "cluster":
        here = scope.cluster_state.names.last if scope.cluster_state else "cụm, khối nào"
        if right.delegated:
            return f"cụm, khối trưởng của {here} chưa ủy quyền việc này trong ngày đó"
        return f"{by.body} không phải là thành viên của {here} ngày đó"
    if right.of == "roles":
        return "sự kiện này không phải là việc phân quyền"
    if right.role is Role.COUNCIL:
        return f"việc này thuộc Hội đồng {scope.council}, không phải {by.body}"
    if scope.council is None:
        return "việc này không thuộc Hội đồng nào"
    if (body := standing.get(scope.council)) != by.body:
        return f"Thường trực Hội đồng {scope.council} ngày đó là {body or 'chưa có cơ quan nào'}"
    return "việc này chỉ dành cho quản trị hệ thống"
