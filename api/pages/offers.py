"""Offers (việc liên quan): links to the commands ("acts") that apply to what a page shows.

The page's path parameters, such as a season and a unit, identify its subject. A command that refers
to an earlier event is offered on the page of such an event. A "desk" is the URL prefix of one of
the reader's roles, and a "body" is an organisation.
"""

from collections.abc import Iterator, Mapping, Sequence
from operator import attrgetter
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.menu import READ_ONLY_ROLES, desk
from ledger.acts.act import ACTIONS, Action
from ledger.acts.guard import allows
from ledger.acts.rights import STANDING_BODY
from ledger.acts.scope import Scope
from ledger.desk.correcting.targets import body_yet_to_object
from ledger.desk.forms.next_steps import event_subject
from ledger.kernel.actors import Actor, Role
from ledger.kernel.fields import Topics, marks_of
from ledger.ledger import Ledger
from ledger.questions.organising.directory import council_of, names_now, standing_bodies
from ledger.questions.organising.present_roles import PresentRole, leader_title, work_context
from ledger.questions.owed.debt_types import Debt

SUBJECT_PARAMETERS = frozenset(
    {"season", "cluster", "unit", "dispute", "meeting", "complaint", "position"}
)
"""Names in the addresses of pages that say which thing a page shows."""


class Offer(NamedTuple):
    """A command's label, the URL of its prefilled form, and the role that may submit it."""

    says: str
    path: str
    role: str


def offers(ledger: Ledger, person: str, path_params: Mapping[str, str]) -> list[Offer]:
    """Return the acts that a person may submit about what a page shows, role by role."""
    subject = {name: str(code) for name, code in path_params.items() if name in SUBJECT_PARAMETERS}
    key = ("offers", person, ledger.today(), *sorted(subject.items()))
    return ledger.cache.cached_result(key, lambda: _offers(ledger, person, subject))


def desks_for(ledger: Ledger, person: str, act: str, **place: str) -> dict[str, str]:
    """Return, by organisation, the URL of a desk where a person may submit a command today."""
    return {
        role.body: desk(role)
        for role in work_context(ledger, person, ledger.today()).roles
        if allows(ledger, role.actor(person), act, place)
    }


def debt_forms(
    ledger: Ledger, season: str, debt: Debt, roles: Sequence[Actor]
) -> Iterator[tuple[str, str]]:
    """Yield the label and prefilled form URL of each command by which `roles` can clear a debt.

    A debt is a follow-up that an organisation owes. If none of `roles` owes it, a role in the
    council's secretariat may enter the command on the debtor's behalf.
    """
    office = standing_bodies(ledger, ledger.today()).get(council_of(ledger, season))
    clerk = next(
        (actor for actor in roles if (actor.body, actor.role) == (office, Role.STANDING_BODY)), None
    )
    for way in debt.ways:  # each is a command (`act`) with its prefilled values (`asked`)
        debtor = way.by or debt.debtor
        action = ACTIONS[way.act]
        fields = {"season": season, **way.asked}
        actor = next(filter(debtor.is_owed_by, roles), None)
        says = "Trả lời Hội đồng" if way.act == "dispute.state-position" else action.says
        says = names_now(ledger).replace_codes(way.label) if way.label else says
        if not actor and clerk and debtor.code:
            actor = clerk
            if debtor.role != Role.COUNCIL or STANDING_BODY not in action.may:
                role_suffix = f":{debtor.role}" if debtor.role == Role.MEMBER else ""
                fields["on_behalf_of"] = debtor.code + role_suffix
                says = f"Ghi thay: {says}"
        if actor and allows(ledger, actor, way.act, {"cluster": debt.cluster, **fields}):
            yield says, f"/desk/{actor.body}:{actor.role.value}/acts/{way.act}?{urlencode(fields)}"


def _offers(ledger: Ledger, person: str, subject: Mapping[str, str]) -> list[Offer]:
    codes = dict(subject)
    present = work_context(ledger, person, ledger.today(), codes.get("season")).roles
    roles = [role for role in present if role.role not in READ_ONLY_ROLES]
    if not codes.keys() - {"season"} or not roles:
        return []
    topic, as_head = "", False
    if "position" in codes:
        scope, topic, criterion, as_head = event_subject(ledger, int(codes["position"]))
        scope_codes = {"season": scope.season, "cluster": scope.cluster, "unit": scope.unit}
        codes |= {name: code for name, code in scope_codes.items() if code}
        codes["criterion"] = criterion
    allowed_offers, possible = [], [*_acts_concerning(codes, topic)]
    for role in roles:
        actor = role.actor(person)
        for action, query in possible:
            is_answer = bool(topic) and action.name == "inquiry.answer"
            if is_answer and role.role is not Role.MEMBER:
                continue
            if allows(ledger, actor, action.name, codes | query):
                # A question to the head is answered as head, also after the term.
                acting_role = _as_head(role, scope) if is_answer and as_head else role
                path = f"{desk(acting_role)}/acts/{action.name}?{urlencode(query)}"
                allowed_offers.append(Offer(action.says, path, acting_role.viet))
    return sorted(allowed_offers, key=attrgetter("role"))


def _as_head(member: PresentRole, scope: Scope) -> PresentRole:
    title = leader_title(scope.cluster_state, "HEAD") if scope.cluster_state else Role.HEAD.viet
    return member._replace(role=Role.HEAD, title=title)


def _acts_concerning(
    codes: Mapping[str, str], topic: str
) -> Iterator[tuple[Action, dict[str, str]]]:
    """Yield the commands that apply to a page's subject, with the values to prefill.

    `topic` is that of the page's event, or empty if the page is not about an event.
    """
    for action in ACTIONS.values():
        if not (path := set(action.parameters)) <= codes.keys():
            continue
        query = {name: codes[name] for name in action.parameters}
        if topic:
            event_field = _field_for_topic(action, topic)
            if event_field == "disputed" and codes["criterion"] and "unit" in codes:
                query |= {"kind": "SCORE", "unit": codes["unit"], "criterion": codes["criterion"]}
            if event_field:
                yield action, query | {event_field: codes["position"]}
        elif path - {"season"}:
            yield action, query


def _field_for_topic(action: Action, topic: str) -> str:
    """Return the field of an act that can name an event of this topic; empty if it has none."""
    for name, field in action.body.model_fields.items():
        for topics in marks_of(field, Topics):
            if all(topics.prefixes) and topic.startswith(topics.prefixes):
                return name
    return ""


def objecting_desks(ledger: Ledger, person: str) -> dict[str, str]:
    """Return, by organisation, the desk where a person may object to entries made for it."""
    return desks_for(ledger, person, "event.object")


def desk_to_object(ledger: Ledger, person: str, position: int) -> str | None:
    """Return the desk where a person may object to an event entered on their behalf.

    Return None if there is no such desk, or if their organisation has already objected.
    """
    body = body_yet_to_object(ledger, position)
    return objecting_desks(ledger, person).get(body) if body else None
