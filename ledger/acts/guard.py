"""Predict whether role, membership and stage allow a command, without its request body.

Links, work lists and bulk commands use this to decide what to offer. A "place" is the set
of codes in a command's URL path. A "matter" is a case with its own life cycle, such as a
dispute, complaint or meeting (see `MATTERS`). A "card" is a unit's scorecard.

An `Action` is a registered command ("act"), and its `offer` declares when to offer it. A `Scope` is
the command's target: its season, cluster and unit, with the regulation that applies there.

A submitted command checks permissions and availability with the same code (`Credentials.right`,
`Action.unavailable_error`). Its stage is checked by the aggregate, with which `offer` must agree.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from datetime import date
from functools import partial
from typing import Any, NamedTuple

from ledger.acts.act import ACTIONS, Action
from ledger.acts.custom_regulations import adapted_rights, stages_in
from ledger.acts.offering import Offering
from ledger.acts.policy import TABLE, Credentials
from ledger.acts.proxy_entry import rights_by_role, rights_open_to_proxy
from ledger.acts.rights import REGISTRY
from ledger.acts.scope import SCOPE_KEYS, Scope, resolve, units_handled
from ledger.aggregates.award import Award
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.matter import Matters
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.aggregates.scorecard.stages import LOCKED_STAGES, RECOMPUTABLE_STAGES
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import State
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.cluster_result import award_by_date, cluster_result
from ledger.questions.disagreements.moved_places import lost_places
from ledger.rulebook.regulation import Regulation

GuardedPlace = Mapping[str, Any]
"""Maps a command's path parameters to codes. The user has yet to choose any missing or empty one.

It may also have `on_behalf_of` ("organisation" or "organisation:role"), the `units` that a bulk
command is meant for, and the `complaint` whose ruling the command carries out."""


class MatterKind(NamedTuple):
    """How to load one kind of matter, and how to tell that it has ended."""

    state: type[State]
    is_ended: Callable[[Any], object]
    container_attribute: str = ""
    """If one stream holds several matters, the state's attribute that maps codes to them."""


MATTERS: Mapping[str, MatterKind] = {
    "dispute": MatterKind(Dispute, lambda dispute: dispute.is_closed),
    "complaint": MatterKind(Complaint, lambda complaint: not complaint.is_undecided),
    "meeting": MatterKind(Meeting, lambda meeting: meeting.held_on),
    "inspection": MatterKind(Conduct, lambda case: case.status != "OPEN", "inspections"),
    "discipline": MatterKind(Conduct, lambda case: case.withdrawn, "disciplines"),
    "prosecution": MatterKind(Conduct, lambda case: case.ended, "prosecutions"),
    "shortcoming": MatterKind(Conduct, lambda case: case.withdrawn, "shortcomings"),
    "replacement": MatterKind(Conduct, lambda case: case.withdrawn, "replacements"),
    "matter": MatterKind(Matters, lambda case: case.violation is not None, "matters"),
}


def allows(ledger: Ledger, actor: Actor, act: str, place: GuardedPlace) -> bool:
    """Return whether the actor can submit a command today, for `on_behalf_of` if that is given."""
    action, today = ACTIONS[act], ledger.today()
    if (scope := _scope(ledger, action, place)) is None:
        return False
    represented_body, _ = _represented_author(place)
    if scope.unit is None and actor.role is Role.MEMBER and "unit" in _scope_names(action, place):
        scope = replace(scope, unit=actor.body)  # a member will choose its own unit
    if not _has_right(ledger, actor, represented_body, today, replace(scope, act=act)):
        return False
    if not is_open(ledger, act, place):
        return False
    # These roles are offered the command only through a task in their work list, or a complaint.
    if actor.role in action.offer.only_for_duty_of and not place.get("complaint"):
        return False
    return _passes_author_test(ledger, actor, action, place, scope)


def _represented_author(place: GuardedPlace) -> tuple[str, str]:
    """Return the organisation and the role in `on_behalf_of`; each is "" if it is not given."""
    body, _, role = str(place.get("on_behalf_of") or "").partition(":")
    return body, role


def _passes_author_test(
    ledger: Ledger, actor: Actor, action: Action, place: GuardedPlace, scope: Scope
) -> bool:
    """Check a command's limit on authors, such as that only its bringer withdraws a dispute."""
    if not (author_test := action.offer.author_test):
        return True
    target = matter_at(ledger, action, place)
    if action.offer.follows_award and scope.season and scope.unit:
        target = ledger.state(Award, scope.season, scope.unit)
    if not target:  # the user has yet to choose it
        return True
    body, role = _represented_author(place)
    author = (body, role) if body else (actor.body, actor.role)
    return bool(author_test(target, *author, scope.rules))


def is_open(ledger: Ledger, act: str, place: GuardedPlace) -> bool:
    """Return whether regulation, season and stage allow a command today, whoever submits it.

    The most specific target decides: a matter, an award, a cluster, scorecards, or the season.
    """
    action = ACTIONS[act]
    offer = action.offer
    if (scope := _scope(ledger, action, place)) is None or action.unavailable_error(ledger, scope):
        return False
    if (matter := matter_at(ledger, action, place)) is not None:
        return matter_allows(action, matter, scope.rules)
    # `follows_award`: the command needs an earlier step on an award, such as its grant.
    if offer.follows_award and scope.season and scope.unit:
        return _award_allows(ledger, offer, place, scope.season, scope.cluster, scope.unit)
    targets_cluster_itself = action.parameters == ("cluster",)
    if targets_cluster_itself and (cluster := scope.cluster_state) and cluster.to_day:
        # The cluster has been given a last day. It cannot be ended again, even before that day.
        has_ended = cluster.to_day < ledger.today()
        return not (has_ended or offer.ends_cluster)
    if scope.season and (scope.unit or scope.cluster):
        return _any_card_ready(ledger, action, scope, scope.season, place.get("units") or ())
    is_season_closed = scope.season_state and scope.season_state.closed
    return not (offer.until_closed and is_season_closed)


def _award_allows(
    ledger: Ledger,
    offer: Offering,
    place: GuardedPlace,
    season: str,
    cluster: str | None,
    unit: str,
) -> bool:
    """Return whether any of a unit's awards is at a stage that `offer.levels` accepts."""
    if place.get("complaint"):  # a ruling can affect any granted award, flagged for review or not
        offer = offer._replace(levels=Award.is_granted)
    # A command that discharges a duty also applies to an award that has lost its slot in the quota.
    if offer.only_for_duty_of and cluster:
        lost_slots = lost_places(ledger.reckoning(), season, cluster)
        if any(slot.unit == unit for slot in lost_slots):
            return True
    return offer.has_level(award_by_date(ledger.reckoning(), season, unit))


def _any_card_ready(
    ledger: Ledger, action: Action, scope: Scope, season: str, units: Collection[str]
) -> bool:
    """Return whether the scorecards in `scope`, or those of `units`, allow the command now."""
    offer = action.offer
    cards = _cards(ledger, action, scope, season)
    if offer.until_agreed:
        return _is_still_scoring({card.stage for card in cards})
    depends_on_cards = action.stages or offer.stages or offer.cards
    if not depends_on_cards:
        return True
    chosen_cards = (card for card in cards if not units or card.unit in units)
    ready_units = (
        card.unit for card in chosen_cards if card_allows(action.name, card, scope.rules)
    )
    if not offer.latest_criteria:
        return any(ready_units)
    # The command's form lists the latest criteria, so a cluster must have issued some for the unit.
    if not scope.cluster or not (units_to_score := [*ready_units]):
        return False
    criteria_sets = ledger.states(CriteriaSet, season, scope.cluster).values()
    return any(criteria.covers(unit) for unit in units_to_score for criteria in criteria_sets)


def _is_still_scoring(stages: set[CardStage]) -> bool:
    """Return whether a cluster whose scorecards are at these stages has yet to agree its scores."""
    unfinished_stages = {CardStage.EMPTY, CardStage.RETURNED, *RECOMPUTABLE_STAGES}
    return not stages & LOCKED_STAGES or bool(stages & unfinished_stages)


def card_allows(act: str, card: Scorecard, rules: Regulation) -> bool:
    """Return whether a scorecard's stage and state allow the command named `act`."""
    action = ACTIONS[act]
    allowed_stages = stages_in(rules, act, action.stages)  # empty if any stage will do
    if allowed_stages and card.stage not in allowed_stages:
        return False
    card_test = action.offer.cards
    return card_test is None or bool(card_test(card, rules))


def matter_allows(action: Action, matter: object, rules: Regulation) -> bool:
    """Return whether the current stage of `matter`, the command's target, allows the command."""
    offer, name = action.offer, action.parameters[-1]
    if offer.when_with_rules:
        return bool(offer.when_with_rules(matter, rules))
    if offer.when:
        return bool(offer.when(matter))
    # By default a matter takes commands until it ends, but a meeting also after it was held.
    return name == "meeting" or not MATTERS[name].is_ended(matter)


def matter_at(ledger: Ledger, action: Action, place: GuardedPlace) -> Any:  # noqa: ANN401 — any kind
    """Load the matter named by the command's last path parameter; None if `place` names none."""
    name = action.parameters[-1] if action.parameters else ""
    if name not in MATTERS or not _is_path_complete(action, place):
        return None
    kind = MATTERS[name]
    state = ledger.state(kind.state, *(place[part] for part in kind.state.stream_key))
    return (
        getattr(state, kind.container_attribute).get(place[name])
        if kind.container_attribute
        else state
    )


def _is_path_complete(action: Action, place: GuardedPlace) -> bool:
    return all(map(place.get, action.parameters))


def _scope_names(action: Action, place: GuardedPlace) -> Collection[str]:
    """Return the keys of `place` that identify the command's target.

    While the path is incomplete, all scope keys count: they narrow down the remaining choice.
    """
    if not _is_path_complete(action, place):
        return SCOPE_KEYS
    return SCOPE_KEYS & {*action.parameters, *action.names}


def _scope(ledger: Ledger, action: Action, place: GuardedPlace) -> Scope | None:
    """Resolve the command's target; None if something that `place` names does not exist."""
    codes = {
        name: str(place[name]) for name in sorted(_scope_names(action, place)) if place.get(name)
    }

    def resolve_or_none() -> Scope | None:
        try:
            return resolve(ledger, codes, ledger.today())
        except Unknown:
            return None

    return ledger.cache.cached_result(("scope", ledger.today(), *codes.items()), resolve_or_none)


def _has_right(ledger: Ledger, actor: Actor, represented_body: str, on: date, scope: Scope) -> bool:
    """Return whether the actor has a right to the command, directly or for `represented_body`."""
    act = str(scope.act)
    accepted_rights = adapted_rights(scope, act)  # any one will do; they depend on the regulation
    credentials = ledger.cache.cached_result(
        ("holds", actor, on), lambda: Credentials.of(ledger, actor, on)
    )
    if scope.council is None and "council" in ACTIONS[act].names:
        # No council is chosen yet. A secretariat ("standing body") will choose the one it serves.
        council_by_body = {body: council for council, body in credentials.standing_bodies.items()}
        scope = replace(scope, council=council_by_body.get(actor.body))
    direct_right = credentials.right(accepted_rights, scope)
    if not represented_body:
        return direct_right is not None
    if direct_right and direct_right.behalf:  # the right itself allows acting for another
        return True
    # Otherwise only the secretariat can, by entering a command that the organisation could submit.
    if not credentials.right((REGISTRY,), scope):  # the secretariat's right
        return False
    if not (proxy_rights := rights_open_to_proxy(TABLE[act], accepted_rights)):
        return False
    proposed_day = scope.day(on)  # the form proposes a date within the season
    return bool(
        rights_by_role(ledger, proxy_rights, actor.person, represented_body, proposed_day, scope)
    )


def _cards(ledger: Ledger, action: Action, scope: Scope, season: str) -> Iterator[Scorecard]:
    """Yield the target unit's scorecard, or else all scorecards that the target cluster handles."""
    if scope.unit and "unit" in action.parameters:
        stream = Scorecard.stream_id(season, scope.unit)
        fold = partial(ledger.state, Scorecard, season, scope.unit)
        yield ledger.cache.cached_result(("folded", stream), fold)
    elif cluster := scope.cluster:
        units = units_handled(ledger, scope, ledger.today())

        def load_cards() -> list[Scorecard]:
            reckoning = ledger.reckoning()
            # The cluster's result already holds its members' cards; any others are folded here.
            results = cluster_result(reckoning, season, cluster).units
            return [
                results[unit].card if unit in results else reckoning.state(Scorecard, season, unit)
                for unit in units
            ]

        streams = [Scorecard.stream_id(season, unit) for unit in units]
        yield from ledger.cache.cached_result(("cards", *streams), load_cards)
