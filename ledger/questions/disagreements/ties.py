"""Finds the tie (ngang nhau ở suất cuối) that a disagreement on a ranking is about.

When units are tied for the last slot of an award («level»), the council breaks the tie by
putting them in order. The «matter» is what is disputed.

`result.as_requested.placing.awards` holds each award's slots, with none filled for awards that
nobody requested. There, `tied` are the units tied for the last slot, `contending` those that may
yet get one, and `order` is the council's order if that broke the tie.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

from ledger.aggregates.dispute import Dispute, DisputeMatter
from ledger.aggregates.dispute.terms import Outcome
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning
from ledger.projections.cluster_result import ClusterResult, result_of_units_cluster


def tied_units(result: ClusterResult | None, matter: DisputeMatter | None) -> tuple[str, ...]:
    """Return the units that the council has to order, or has ordered; empty without such a tie.

    This is the tie for the highest award that involves a party. If there is none and the matter
    names no unit, it is the cluster's highest tie.
    """
    if not (result and matter and matter.kind == "RANKING"):
        return ()
    awards = result.as_requested.placing.awards.values()
    ties = [
        slots.order or tuple(unit for unit in slots.tied if unit in slots.contending)
        for slots in awards
    ]
    for tie in ties:
        if {*tie} & {*matter.parties}:
            return tie
    return () if matter.unit else next(filter(None, ties), ())


def open_levels(result: ClusterResult | None, matter: DisputeMatter | None) -> list[str]:
    """Return the awards for which the disputed tie is not yet ordered, the highest first."""
    units = {*tied_units(result, matter)}
    awards = result.as_requested.placing.awards if result and units else {}
    return [code for code, places in awards.items() if units & {*places.contending}]


def has_open_tie(reckoning: Reckoning, season: str, code: str) -> bool:
    """Return whether a disagreement is about a tie that nobody has ordered yet.

    Such a tie has no result that could stand, so forms ask for the order instead.
    """
    matter = reckoning.state(Dispute, season, code).matter
    if matter is None or matter.kind != "RANKING":
        return False
    rules = reckoning.regulations.for_season(
        reckoning.state(Season, season), reckoning.valid_on or date.max
    )
    result = result_of_units_cluster(reckoning, season, matter.unit or matter.raised_by, rules)
    return bool(open_levels(result, matter))


def orders_by_award(result: ClusterResult, order: tuple[str, ...]) -> dict[str, tuple[str, ...]]:
    """Map each award whose tie `order` breaks to the resulting order of units.

    There can be several, because the losers of one tie may tie again for the next award.
    """
    # Recompute the slots as if `order` applied to every award, keeping the orders of other units.
    everywhere = {(result.cluster, award.code): order for award in result.rules.awards}
    others = {key: units for key, units in result.guidance.ties.items() if not {*units} & {*order}}
    ordered_result = replace(
        result.as_requested, guidance=result.guidance.but(ties=everywhere | others)
    )
    return {
        code: slots.order
        for code, slots in ordered_result.placing.awards.items()
        if {*slots.order} & {*order}
    }


def outcome_by_order(matter: DisputeMatter, order: Sequence[str]) -> Outcome:
    """Infer a tie-break's outcome: ACCEPTED if the unit that raised the matter comes first."""
    return "ACCEPTED" if order[0] == matter.raised_by else "OTHERWISE"
