"""Documents that give points for a whole group or the total, in place of a drawn criterion's."""

from random import Random
from typing import Any

from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.ledger import Ledger
from ledger.rulebook.total_line import TOTAL_LINE
from tests.season.oracle import Put

STATING = {"scorecard.adjust", "cluster.adjust", "scorecard.determine", "cluster.verify-scores"}
MOVING = {*STATING, "scorecard.apply-reprimand", "scorecard.reverse-reprimand"}
STATED, ANSWERED = 0.3, 0.9
"""How often a line gives its group's figure, and how often one below a difference explains it."""
_OF_A_CRITERION = ("measured", "explanation", "reprimands", "withdrawals", "cited_numbers")


def grouped(ledger: Ledger, act: Put, rng: Random) -> Put:
    """Return the act, with some of its lines changed to their group's, and `itemises` answered."""
    if act.name not in MOVING or act.body.get("table"):
        return act
    lines = act.body.get("lines", [act.body])
    for line in lines:
        card = ledger.state(Scorecard, act.path["season"], line.get("unit") or act.path["unit"])
        is_plain = not any(one.get(name) for one in (line, act.body) for name in _OF_A_CRITERION)
        if card.groups and (rng.random() < ANSWERED or not is_plain):
            line["itemises"] = rng.random() < 0.5
        if act.name in STATING and is_plain and rng.random() < STATED:
            line.update(_for_group(ledger, card, line["criterion"], rng))
    return act


def knowing_group(ledger: Ledger, card: Scorecard, code: str) -> Scorecard:
    """Return a scorecard that can tell the points of `code`, if that is a group or the total."""
    if not card.leaves or code in card.leaves:
        return card
    issued = ledger.state(CriteriaSet, *card.criteria.split("/")[1:])
    below = card.leaves if code == TOTAL_LINE else issued.codes_below(code, card.criteria_version)
    return card.with_group(code, tuple(leaf for leaf in card.leaves if leaf in below))


def _for_group(ledger: Ledger, card: Scorecard, criterion: str, rng: Random) -> dict[str, Any]:
    """Return a line for a criterion's group or the total; nothing if that has no points yet."""
    if criterion not in card.leaves or card.is_total_only:
        return {}
    issued = ledger.state(CriteriaSet, *card.criteria.split("/")[1:])
    table = issued.sets.get(card.criteria_version)
    parent = (
        next((c.parent for c in table.criteria if c.code == criterion), None) if table else None
    )
    group = rng.choice((parent, parent, None)) or TOTAL_LINE
    seen = knowing_group(ledger, card, group).figure(group, Layer.COUNCIL)
    if seen is None:
        return {}
    return {"criterion": group, "seen": seen, "points": seen + rng.choice((-7, -2, -1, 0, 1))}
