"""The tie for a last place (ngang nhau ở suất cuối) that a disagreement on a ranking is about."""

from collections.abc import Sequence
from dataclasses import replace

from ledger.aggregates.dispute import Matter
from ledger.aggregates.dispute.terms import Outcome
from ledger.projections.cluster_result import ClusterResult


def tied_units(result: ClusterResult | None, matter: Matter | None) -> tuple[str, ...]:
    """Return the units that the council has to order, or has ordered; empty without such a tie.

    It is the highest tie of a party; else the cluster's highest, if the matter names no unit.
    """
    if not (result and matter and matter.kind == "RANKING"):
        return ()
    awards = result.as_asked.placing.awards.values()
    ties = [p.order or tuple(u for u in p.tied if u in p.contending) for p in awards]
    own = [tie for tie in ties if {*tie} & {*matter.parties}]
    return next(filter(None, own if own or matter.unit else ties), ())


def orders_by_award(result: ClusterResult, order: tuple[str, ...]) -> dict[str, tuple[str, ...]]:
    """Return the ties that an order breaks: its losers may tie again for the next award."""
    everywhere = {(result.cluster, award.code): order for award in result.rules.awards}
    others = {at: units for at, units in result.guidance.ties.items() if not {*units} & {*order}}
    ordered = replace(result.as_asked, guidance=result.guidance.but(ties=everywhere | others))
    return {code: p.order for code, p in ordered.placing.awards.items() if {*p.order} & {*order}}


def outcome_by_order(matter: Matter, order: Sequence[str]) -> Outcome:
    """Return the outcome of a decision that orders a tie and names none."""
    return "ACCEPTED" if order[0] == matter.raised_by else "OTHERWISE"
