"""Say which group shares a form: a cluster's leaders, or those with one role in an organisation."""

from collections.abc import Mapping

from ledger.acts.act import ACTIONS
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.organising.present_roles import work_context

_LEADERS = frozenset({Role.HEAD, Role.DEPUTY})


def owner(ledger: Ledger, actor: Actor, act: str, place: Mapping[str, str]) -> str | None:
    """Return the key of the group that shares a command's form, or None if it is not shared.

    A cluster's leaders in a season share the forms about that cluster and season. Other forms
    are shared by everyone with the same role in the same organisation.
    """
    if act not in ACTIONS or not ACTIONS[act].offer.shared:
        return None
    if actor.role in _LEADERS:
        cluster = place.get("cluster")
        return cluster if cluster in owners(ledger, actor, place.get("season")) else None
    return f"{actor.body}:{actor.role.value}"


def owners(ledger: Ledger, actor: Actor, season: str | None = None) -> tuple[str, ...]:
    """Return whose shared forms somebody may open in a role today, by default in any season."""
    if actor.role not in _LEADERS:
        return (f"{actor.body}:{actor.role.value}",)
    roles = work_context(ledger, actor.person, ledger.today(), season).roles
    return tuple(
        role.cluster
        for role in roles
        if role.cluster and (role.body, role.role) == (actor.body, actor.role)
    )
