"""Offers (việc liên quan): what somebody may do about the thing that a page shows.

A page need not say what it shows: the names in its address do, such as a season and a unit. Acts
that name an earlier event are offered on the page of such an event.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from operator import attrgetter
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.menu import READERS, desk
from ledger.acts.act import ACTIONS, Action
from ledger.acts.policy import councils_served, held
from ledger.acts.rights import STANDING_BODY
from ledger.acts.scope import Scope, resolve, scope_of
from ledger.acts.steps import rights_in, stages_in
from ledger.aggregates.award import Award
from ledger.aggregates.scorecard import CardStage
from ledger.aggregates.season import Season
from ledger.kernel.actors import Actor, Role
from ledger.kernel.fields import Topics, marks_of
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.office.desk.open_matters import MATTERS, cluster_takes, is_for, takes
from ledger.questions.organising.directory import roles_of, standing_bodies
from ledger.questions.organising.present_roles import PresentRole, at_work, leader_title
from ledger.questions.owed.terms import Debt
from ledger.questions.working_year.turns import Turn, turns

THINGS = frozenset({"season", "cluster", "unit", "dispute", "meeting", "complaint", "position"})
"""Names in the addresses of pages that say which thing a page shows."""


class Offer(NamedTuple):
    """An act with the address of its form, where what the page shows is filled in.

    `stages` are those of the unit's scorecard in which it can be submitted; empty for any.
    """

    says: str
    path: str
    role: str
    stages: frozenset[str] = frozenset()
    card: tuple[str, str] = ("", "")
    """The season and unit of that scorecard."""
    on_cluster: tuple[str, str, str] | None = None
    """The act, season and cluster, if the stages of that cluster's cards decide."""


_STAGE = "select stage from reading.score where season = %s and unit = %s"
_RESTS_ON = frozenset(
    {"role", "unit", "body", "council", "cluster", "season", "party-organisation", "regulation",
     "award", *(kind for name, kind in MATTERS.items() if name in THINGS)}
)  # fmt: skip


def offers(
    ledger: Ledger, person: str, shown: Mapping[str, str], stage: str | None = None
) -> list[Offer]:
    """Return the acts that a person may submit about what a page shows, role by role.

    `stage` is that of the scorecard shown, where it is known.
    """
    about = {name: str(code) for name, code in shown.items() if name in THINGS}
    key = ("offers", person, ledger.today(), *sorted(about.items()))
    found = ledger.kept.answer(_RESTS_ON, key, lambda: _offers(ledger, person, about))
    cards = {offer.card for offer in found if offer.stages}
    stages = {card: stage or _stage(ledger, card) for card in cards}
    found = [offer for offer in found if not offer.stages or stages[offer.card] in offer.stages]
    return [one for one in found if not one.on_cluster or cluster_takes(ledger, *one.on_cluster)]


def has_ended(ledger: Ledger, act: str | None, season: str) -> bool:
    """Tell whether an act is refused because its season is closed."""
    return bool(act and ACTIONS[act].ends_with_season and ledger.state(Season, season).closed)


def open_turns(ledger: Ledger, season: str, by: Actor) -> list[Turn]:
    """Return what waits for a role, but for what a closed season refuses."""
    waiting = turns(ledger, season, by)
    ended = {act for act in {turn.act for turn in waiting} if has_ended(ledger, act, season)}
    return [turn for turn in waiting if turn.act not in ended]


def debt_forms(
    ledger: Ledger, season: str, debt: Debt, roles: Sequence[Actor]
) -> Iterator[tuple[str, str]]:
    """Yield the name and filled form of each way that somebody can take, or enter for its body."""
    office = standing_bodies(ledger, ledger.today()).get(ledger.state(Season, season).council)
    clerk = next((by for by in roles if (by.body, by.role) == (office, Role.STANDING_BODY)), None)
    for way in (way for way in debt.ways if not has_ended(ledger, way.act, season)):
        owed, action, asked = (
            way.by or debt.debtor,
            ACTIONS[way.act],
            {"season": season, **way.asked},
        )
        by, says = next(filter(owed.is_owed_by, roles), None), action.says
        says = "Trả lời Hội đồng" if way.act == "dispute.state-position" else says
        if not by and clerk and owed.code:
            by = clerk
            if owed.role != Role.COUNCIL or STANDING_BODY not in action.may:
                stead = f"{owed.code}:{owed.role}" if owed.role == Role.MEMBER else owed.code
                says, asked["on_behalf_of"] = f"Ghi thay: {says}", stead
        if by:
            yield says, f"/desk/{by.body}:{by.role.value}/acts/{way.act}?{urlencode(asked)}"


def can_be_met(ledger: Ledger, by: Actor, act: str, season: str, cluster: str | None) -> bool:
    """Tell whether season and cluster allow a duty now, and whether a unit still has the right."""
    if has_ended(ledger, act, season):
        return False
    if cluster is None or "cluster" not in ACTIONS[act].parameters:
        return True
    if by.role in {Role.DEPUTY, Role.MEMBER}:
        today, binding = ledger.today(), roles_of(ledger, by.person)
        scope = resolve(ledger, {"season": season, "cluster": cluster}, today, strict=False)
        if not held(rights_in(scope, act), by, today, replace(scope, act=act), binding, {}):
            return False
    return cluster_takes(ledger, act, season, cluster)


def _offers(ledger: Ledger, person: str, shown: Mapping[str, str]) -> list[Offer]:
    """Return the acts that a person may submit in some stage of the scorecard."""
    about = dict(shown)
    present = at_work(ledger, person, ledger.today(), about.get("season")).roles
    roles = [r for r in present if r.role not in READERS]
    if not about.keys() - {"season"} or not roles:
        return []
    today = ledger.today()
    topic, as_head = "", False
    if "position" in about:
        recorded = ledger.journal.at(int(about["position"]))
        scope, topic = scope_of(ledger, recorded, today), recorded.topic
        named = {"season": scope.season, "cluster": scope.cluster, "unit": scope.unit}
        about |= {name: code for name, code in named.items() if code}
        about["criterion"] = getattr(recorded.facts, "criterion", None) or ""
        as_head = getattr(recorded.facts, "as_head", False)
    else:
        try:
            scope = resolve(ledger, about, today)
        except Unknown:  # it was declared an error
            return []
    binding = roles_of(ledger, person)
    standing = standing_bodies(ledger, today)
    found = []
    # An act that names no season falls under the council's own regulation, on any page.
    own = resolve(ledger, {"council": scope.council} if scope.council else {}, today, strict=False)
    outside = replace(scope, rules=own.rules, of_commune=own.of_commune)
    possible = [
        (a, query, scope if "season" in query else outside)
        for a, query in _about(about, topic, scope, today)
        if takes(ledger, a.name, query, usual=False)
    ]
    if any(action.offer.follows_award for action, *_ in possible):
        award = ledger.state(Award, about["season"], about["unit"])
        possible = [
            (a, query, where)
            for a, query, where in possible
            if not a.offer.follows_award or a.offer.has_level(award)
        ]
    for role in roles:
        by = Actor(person=person, body=role.body, role=role.role)
        serves = councils_served(ledger, role.body, today, standing)
        for action, query, where in possible:
            is_answer = bool(topic) and action.name == "inquiry.answer"
            if (is_answer and role.role is not Role.MEMBER) or role.role in action.offer.as_debtors:
                continue
            may, of_act = rights_in(where, action.name), replace(where, act=action.name)
            is_allowed = held(may, by, today, of_act, binding, standing, serves)
            if is_allowed and is_for(ledger, action.name, query, role.body):
                # A question to the head is answered as head, also after the term.
                worn = _as_head(role, scope) if is_answer and as_head else role
                found.append(_offer(worn, action, query, scope))
    return sorted(found, key=attrgetter("role"))


def _as_head(member: PresentRole, scope: Scope) -> PresentRole:
    title = leader_title(scope.cluster_state, "HEAD") if scope.cluster_state else Role.HEAD.viet
    return member._replace(role=Role.HEAD, title=title)


def _stage(ledger: Ledger, card: tuple[str, str]) -> str:
    with ledger.glancing() as connection:
        row = connection.execute(_STAGE, card).fetchone()
    return CardStage(row[0]) if row and row[0] else CardStage.EMPTY


def _about(
    about: Mapping[str, str], topic: str, scope: Scope, today: date
) -> Iterator[tuple[Action, dict[str, str]]]:
    """Yield the acts that concern the thing, with what their forms are to begin with."""
    closed = scope.season_state is not None and scope.season_state.closed
    ends = scope.cluster_state.to_day if scope.cluster_state else None
    for action in ACTIONS.values():
        path = set(action.parameters)
        if ends and path == {"cluster"} and (ends < today or action.offer.ends_cluster):
            continue
        if not path <= about.keys() or (closed and action.ends_with_season):
            continue
        query = {name: about[name] for name in action.parameters}
        if topic:
            named = _naming(action, topic)
            if named == "disputed" and about["criterion"] and "unit" in about:
                query |= {"kind": "SCORE", "unit": about["unit"], "criterion": about["criterion"]}
            if named:
                yield action, query | {named: about["position"]}
        elif path - {"season"}:
            yield action, query


def _naming(action: Action, topic: str) -> str:
    """Return the field of an act that can name an event of this topic; empty if it has none."""
    for name, field in action.body.model_fields.items():
        for topics in marks_of(field, Topics):
            if all(topics.begin) and topic.startswith(topics.begin):
                return name
    return ""


def _offer(role: PresentRole, action: Action, query: Mapping[str, str], scope: Scope) -> Offer:
    path = f"{desk(role)}/acts/{action.name}?{urlencode(query)}"
    if {"season", "cluster"} <= query.keys():
        on_cluster = action.name, query["season"], query["cluster"]
        return Offer(action.says, path, role.viet, on_cluster=on_cluster)
    if not {"season", "unit"} <= query.keys():
        return Offer(action.says, path, role.viet)
    card = query["season"], query["unit"]
    return Offer(
        action.says,
        path,
        role.viet,
        frozenset(stages_in(scope.rules, action.name, action.stages)),
        card,
    )
