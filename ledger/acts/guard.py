"""Predict whether role, membership and stage allow a command, without its request body.

Links, work lists and bulk commands use this to decide what to offer. A "place" is the set
of codes in a command's URL path. A "matter" is a case with its own life cycle, such as a
dispute, complaint or meeting (see `MATTERS`). A "card" is a unit's scorecard.

When submitted, the command calls `Credentials.right` and `Action.unavailable_error` too. A
wrong stage is refused by its decision, with which its `Offering` must agree.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from datetime import date
from functools import partial
from typing import Any, NamedTuple

from ledger.acts.act import ACTIONS, Action
from ledger.acts.policy import TABLE, Credentials
from ledger.acts.rights import REGISTRY
from ledger.acts.scope import IN_SCOPE, Scope, resolve, units_handled
from ledger.acts.standing_in import entered_rights, rights_of
from ledger.acts.steps import holders, stages_in
from ledger.aggregates.award import Award
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.matter import Matters
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.aggregates.scorecard.stages import LOCKED, TAKES
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import State
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.questions.disagreements.moved_places import lost_places
from ledger.rulebook.regulation import Regulation

GuardedPlace = Mapping[str, Any]
"""Maps a command's path parameters to codes. The user has yet to choose any missing or empty one.

It may also have `on_behalf_of`, and the `units` that a bulk act is meant for."""


class MatterKind(NamedTuple):
    """How to load one kind of matter, and how to tell that it has ended."""

    state: type[State]
    is_ended: Callable[[Any], object]
    among: str = ""
    """If one stream holds several matters, the state's attribute that maps codes to them."""


MATTERS: Mapping[str, MatterKind] = {
    "dispute": MatterKind(Dispute, lambda d: d.is_closed),
    "complaint": MatterKind(Complaint, lambda c: not c.is_undecided),
    "meeting": MatterKind(Meeting, lambda m: m.held_on),
    "inspection": MatterKind(Conduct, lambda i: i.status != "OPEN", "inspections"),
    "discipline": MatterKind(Conduct, lambda d: d.withdrawn, "disciplines"),
    "prosecution": MatterKind(Conduct, lambda p: p.ended, "prosecutions"),
    "shortcoming": MatterKind(Conduct, lambda s: s.withdrawn, "shortcomings"),
    "replacement": MatterKind(Conduct, lambda r: r.withdrawn, "replacements"),
    "matter": MatterKind(Matters, lambda m: m.violation is not None, "matters"),
}


def allows(ledger: Ledger, actor: Actor, act: str, place: GuardedPlace) -> bool:
    """Return whether the actor can submit a command today, for `on_behalf_of` if that is given."""
    action, today = ACTIONS[act], ledger.today()
    if (scope := _scope(ledger, action, place)) is None:
        return False
    represented_body, _, role = str(place.get("on_behalf_of") or "").partition(":")
    if scope.unit is None and actor.role is Role.MEMBER and "unit" in _scope_names(action, place):
        scope = replace(scope, unit=actor.body)  # a member will choose its own unit
    if not (
        _has_right(ledger, actor, represented_body, today, replace(scope, act=act))
        and is_open(ledger, act, place)
    ):
        return False
    if actor.role in action.offer.as_debtors and not place.get("complaint"):
        return False
    if not (left_to := action.offer.left_to):
        return True
    matter = matter_at(ledger, action, place)
    if action.offer.follows_award and scope.season and scope.unit:
        matter = ledger.state(Award, scope.season, scope.unit)
    author = (represented_body, role) if represented_body else (actor.body, actor.role)
    return not matter or bool(left_to(matter, *author, scope.rules))


def is_open(ledger: Ledger, act: str, place: GuardedPlace) -> bool:
    """Return whether regulation, season and stage allow a command today, whoever submits it."""
    action, offer = ACTIONS[act], ACTIONS[act].offer
    if (scope := _scope(ledger, action, place)) is None or action.unavailable_error(ledger, scope):
        return False
    if (matter := matter_at(ledger, action, place)) is not None:
        return matter_takes(action, matter, scope.rules)
    if offer.follows_award and scope.season and scope.unit:
        if place.get("complaint"):  # a ruling can affect any granted award, flagged or not
            offer = offer._replace(levels=Award.granted)
        debtor_cluster = scope.cluster if offer.as_debtors else None
        lost_slots = (
            lost_places(ledger.reckoning(), scope.season, debtor_cluster) if debtor_cluster else ()
        )
        is_lost = any(slot.unit == scope.unit for slot in lost_slots)
        return is_lost or offer.has_level(ledger.state(Award, scope.season, scope.unit))
    if action.parameters == ("cluster",) and (cluster := scope.cluster_state) and cluster.to_day:
        return not (cluster.to_day < ledger.today() or offer.ends_cluster)
    if scope.season and (scope.unit or scope.cluster):
        return _any_card_ready(ledger, action, scope, scope.season, place.get("units") or ())
    return not (offer.until_closed and scope.season_state and scope.season_state.closed)


def _any_card_ready(
    ledger: Ledger, action: Action, scope: Scope, season: str, units: Collection[str]
) -> bool:
    """Return whether the scorecards in `scope`, or those of `units`, allow the command now."""
    offer = action.offer
    cards = _cards(ledger, action, scope, season)
    if offer.until_agreed:
        stages = {card.stage for card in cards}
        return not stages & LOCKED or bool(stages & {CardStage.EMPTY, CardStage.RETURNED, *TAKES})
    if not (action.stages or offer.stages or offer.cards):
        return True
    chosen_cards = (card for card in cards if not units or card.code(2) in units)
    ready = (card.code(2) for card in chosen_cards if card_takes(action.name, card, scope.rules))
    if not offer.latest_criteria:
        return any(ready)
    waiting = [*ready] if scope.cluster else []  # first points need criteria, and so a cluster
    sets = ledger.states(CriteriaSet, season, str(scope.cluster)) if waiting else {}
    return any(criteria.covers(unit) for unit in waiting for criteria in sets.values())


def card_takes(act: str, card: Scorecard, rules: Regulation) -> bool:
    """Return whether a scorecard's stage and state allow the command named `act`."""
    stages, is_ready = stages_in(rules, act, ACTIONS[act].stages), ACTIONS[act].offer.cards
    return (not stages or card.stage in stages) and bool(not is_ready or is_ready(card, rules))


def matter_takes(action: Action, matter: object, rules: Regulation) -> bool:
    """Return whether the current stage of `matter`, the command's target, allows the command."""
    offer, name = action.offer, action.parameters[-1]
    if offer.when_under:
        return bool(offer.when_under(matter, rules))
    if offer.when:
        return bool(offer.when(matter))
    return name == "meeting" or not MATTERS[name].is_ended(matter)


def matter_at(ledger: Ledger, action: Action, place: GuardedPlace) -> Any:  # noqa: ANN401 — any kind
    """Load the matter named by the command's last path parameter; None if `place` names none."""
    name = action.parameters[-1] if action.parameters else ""
    if name not in MATTERS or not all(map(place.get, action.parameters)):
        return None
    kind = MATTERS[name]
    state = ledger.state(kind.state, *(place[part] for part in kind.state.stream_key))
    return getattr(state, kind.among).get(place[name]) if kind.among else state


def _scope_names(action: Action, place: GuardedPlace) -> Collection[str]:
    """Return the keys of `place` that identify the command's target.

    While the path is incomplete, all scope keys count: they narrow down the remaining choice.
    """
    is_whole = all(map(place.get, action.parameters))
    return IN_SCOPE & {*action.parameters, *action.names} if is_whole else IN_SCOPE


def _scope(ledger: Ledger, action: Action, place: GuardedPlace) -> Scope | None:
    """Resolve the command's target; None if something that `place` names does not exist."""
    codes = {
        name: str(place[name]) for name in sorted(_scope_names(action, place)) if place.get(name)
    }

    def ask() -> Scope | None:
        try:
            return resolve(ledger, codes, ledger.today())
        except Unknown:
            return None

    return ledger.kept.cached_result(("scope", ledger.today(), *codes.items()), ask)


def _has_right(ledger: Ledger, actor: Actor, represented_body: str, on: date, scope: Scope) -> bool:
    """Return whether the actor has a right to the command, directly or for `represented_body`."""
    act = str(scope.act)
    may = holders(scope, act)
    credentials = ledger.kept.cached_result(
        ("holds", actor, on), lambda: Credentials.of(ledger, actor, on)
    )
    if scope.council is None and "council" in ACTIONS[act].names:  # a clerk will choose its own
        scope = replace(
            scope, council={b: c for c, b in credentials.standing.items()}.get(actor.body)
        )
    if (right := credentials.right(may, scope)) and (right.behalf or not represented_body):
        return True
    proxy_rights = (
        entered_rights(TABLE[act], may)
        if represented_body and credentials.right((REGISTRY,), scope)
        else ()
    )
    # The form proposes a date within the season, so check the organisation's right on that date.
    return bool(
        proxy_rights
        and rights_of(ledger, proxy_rights, actor.person, represented_body, scope.day(on), scope)
    )


def _cards(ledger: Ledger, action: Action, scope: Scope, season: str) -> Iterator[Scorecard]:
    """Yield the target unit's scorecard, or else all scorecards that the target cluster handles."""
    if scope.unit and "unit" in action.parameters:
        stream = Scorecard.stream_id(season, scope.unit)
        fold = partial(ledger.state, Scorecard, season, scope.unit)
        yield ledger.kept.cached_result(("folded", stream), fold)
    elif cluster := scope.cluster:
        units = units_handled(ledger, scope, ledger.today())

        def ask() -> list[Scorecard]:
            reckoning = ledger.reckoning()
            results = cluster_result(reckoning, season, cluster).units
            return [
                results[unit].card if unit in results else reckoning.state(Scorecard, season, unit)
                for unit in units
            ]

        streams = [Scorecard.stream_id(season, unit) for unit in units]
        yield from ledger.kept.cached_result(("cards", *streams), ask)
