"""A unit's card as its facts leave it: four layers, none of which is ever written over another."""

from decimal import Decimal
from types import SimpleNamespace
from typing import Any

from tests.season.oracle_facts import Fact

TOTAL, ZERO = "TONG-DIEM", Decimal("0.00")
LOCKED = {"AGREED", "VERIFIED"}
REACHED = {
    "SUBMITTED": 1, "RETURNED": 1, "REVIEW": 2, "REVIEWED": 2, "AGREED": 3, "VERIFIED": 4,
}  # fmt: skip
STAGES = {
    "missing": "MISSING",
    "returned": "RETURNED",
    "review opened": "REVIEW",
    "review completed": "REVIEWED",
    "agreed": "AGREED",
    "verified": "VERIFIED",
}


UNMOVED = {
    "explanation asked", "explained", "explanation answered", "notified", "recomputation flagged",
}  # fmt: skip
"""What is said of a card and moves nothing on it."""


def card_of(known: list[Fact], unit: str) -> Any:  # noqa: C901, PLR0912, PLR0915 — one case per fact
    """Return a card as the counting facts leave it, each layer beside the others."""
    c = SimpleNamespace(
        stage="EMPTY", closed_from=None, reached=0, sent=0, leaves={}, own={}, review={},
        meeting={}, council={}, early={}, papers={}, answered=set(), requests={}, explanations={}, moved_at=0,
        entered={}, exact={}, due={}, outcome=None, cluster=None, group=None, groups={}, parents={}, met=set(),
    )  # fmt: skip
    for f in known:
        if f.get("card") != unit:
            continue
        what = f["what"]
        if what == "self-scored":
            c.stage, c.sent, c.leaves = "SUBMITTED", c.sent + 1, f["leaves"]
            c.own = dict(f["lines"])
            # What was moved before was moved on other figures.
            c.review, c.meeting, c.groups, c.parents = {}, {}, {}, f["parents"]
            # Not so what the council decided meanwhile.
            c.early = {k: points for k, points in c.early.items() if k in c.leaves}
            c.council, c.answered = dict(c.early), c.answered if c.early else set()
            c.papers = {paper: at for paper, at in c.papers.items() if at[1] in c.early}
            c.entered, c.exact, c.due = dict(f["entered"]), dict(f["exact"]), {}
            c.cluster, c.group, c.outcome = f["cluster"], f["group"], None
        elif what in STAGES:
            c.stage = STAGES[what]
        elif what in {"scored", "adjusted", "reprimand applied", "reprimand reversed"}:
            c.met |= {f["criterion"]} if f.get("met") else set()
            by_hand = what != "reprimand reversed" or f["points"] != f["seen"]
            _state(c, f.get("groups", {}))
            is_agreed = f["meeting"] or (
                f["criterion"] in c.groups and parts_of(c, f["criterion"]) & {*c.meeting, *c.early}
            )
            if what == "scored":
                _score(c, f["criterion"], f["points"])
            else:
                put_points(c, "AGREED" if is_agreed else "REVIEW", f["criterion"], f["points"])
            if by_hand:
                c.exact.pop(f["criterion"], None)
            if f.get("entered") is not None:
                c.entered[f["criterion"]], c.exact[f["criterion"]] = f["entered"], f["exact"]
                _state(c, c.groups)
            if what == "reprimand applied":
                c.papers[f["paper"]] = (f["at"], f["criterion"])
            c.answered |= {f["withdrawal"]} if what == "reprimand reversed" else set()
        elif what == "determined":
            # Deciding a line begins the council's layer, and verifies no card.
            verified = (c.closed_from if c.stage == "CLOSED" else c.stage) == "VERIFIED"
            if f["early"]:  # the cluster goes on, from the council's figure
                c.early.update(f["lines"])
                c.meeting.update({k: p for k, p in f["lines"].items() if k in c.meeting})
            else:
                c.reached = 4
                c.stage, c.closed_from = "VERIFIED" if verified else "AGREED", None
            _state(c, f.get("groups", {}))
            for k, points in f.get("steps", f["lines"].items()):
                put_points(c, "COUNCIL", k, points)
            c.due = {k: p for k, p in c.due.items() if k not in f["lines"]}
            c.papers |= dict.fromkeys(f["papers"], (f["at"], next(iter(f["lines"]))))
            c.answered |= set(f["answers"])
        elif what == "card closed":
            c.stage, c.closed_from, c.outcome = "CLOSED", c.stage, f["outcome"]
        elif what == "line recomputed":
            if f["criterion"] not in c.exact or c.stage not in {"SUBMITTED", "REVIEW", "REVIEWED"}:
                continue  # set by hand meanwhile, or locked: it counts no more
            (c.own if c.stage == "SUBMITTED" else c.review)[f["criterion"]] = f["points"]
            c.exact[f["criterion"]] = f["exact"]
            c.due.pop(f["criterion"], None)
        elif what == "recomputation flagged":
            c.due[f["criterion"]] = f["points"]
        elif what == "explanation asked":
            c.requests[f["at"]] = f["criterion"]
        elif what == "explained":
            c.explanations[f["at"]] = f["criterion"]
        if what == "self-scored" or what in STAGES:
            c.reached = REACHED.get(c.stage, c.reached)
        if what not in UNMOVED:
            c.moved_at = f["at"]
    return c


def _state(c: Any, groups: dict[str, set[str]]) -> None:
    """Note the groups that a document gives points to; no formula moves their lines any more."""
    for group, below in [*groups.items()]:
        c.groups[group] = below & c.leaves.keys()
        c.exact, c.due = ({k: v for k, v in d.items() if k not in below} for d in (c.exact, c.due))


def _score(c: Any, criterion: str, points: Decimal) -> None:
    """Give a line its first points; a figure that was stated above it counted them already."""
    stated = [
        (layer, g, _raw(c, g, layer))
        for g in (c.parents.get(criterion), TOTAL)
        for layer, own in (("REVIEW", c.review), ("AGREED", c.meeting))
        if f"{g}._" in own
    ]
    c.review[criterion] = points
    for layer, g, figure in stated:
        put_points(c, layer, g, figure)


def parts_of(c: Any, group: str) -> set[str]:
    """Return what makes up a group's points: its lines, and what is not split among them."""
    inner = (g for g, below in c.groups.items() if g != TOTAL and below <= c.groups[group])
    return {*c.groups[group], *(f"{g}._" for g in (group, *inner))}


def _raw(c: Any, group: str, layer: str) -> Decimal:
    return sum((point(c, k, layer) or ZERO for k in parts_of(c, group)), ZERO)


def put_points(c: Any, layer: str, code: str, points: Decimal) -> None:
    """Set a line's points in a layer, or a group's by what its lines leave over."""
    own = {"REVIEW": c.review, "AGREED": c.meeting, "COUNCIL": c.council}[layer]
    if code in c.groups:
        own[f"{code}._"] = ZERO
        if code != TOTAL or points != min(max(_raw(c, code, layer), ZERO), 1000):
            own[f"{code}._"] = points - _raw(c, code, layer)
    else:
        own[code] = points


def is_open(c: Any) -> bool:
    """Tell whether the cluster has not locked a card."""
    return c.stage not in LOCKED and c.closed_from not in LOCKED


def layers_of(c: Any) -> list[str]:
    """Return the layers that a card has; an early decision begins the council's."""
    every = ("SELF", "REVIEW", "AGREED", "COUNCIL")
    return [
        x for n, x in enumerate(every) if n < c.reached or (x == "COUNCIL" and c.early and c.leaves)
    ]


def point(c: Any, criterion: str, layer: str) -> Decimal | None:
    """Return a line's points in a layer; none is ever written over another (house of four
    layers)."""
    if criterion in c.groups:
        if any(point(c, k, layer) is None for k in c.groups[criterion]):
            return None
        return total(c, layer) if criterion == TOTAL else _raw(c, criterion, layer)
    if criterion.endswith("._"):
        named = ZERO
    elif layer == "SELF" or c.leaves[criterion]["scored_by"] == "SELF":
        named = c.own.get(criterion)
    else:
        named = None
    if layer == "SELF":
        return named
    reviewed = c.review.get(criterion, named)
    if layer == "REVIEW":
        return reviewed
    agreed = c.meeting.get(criterion, c.early.get(criterion, reviewed))
    return agreed if layer == "AGREED" else c.council.get(criterion, agreed)


def lines_of(c: Any) -> list[str]:
    """Return a card's criteria, and a line for what each stated group has beyond its criteria."""
    return [*c.leaves, *(f"{group}._" for group in c.groups)]


def summed(c: Any, layer: str) -> Decimal | None:
    """Return the sum of a layer's lines; one that lacks a line is incomplete, never zero."""
    found = [point(c, criterion, layer) for criterion in lines_of(c)]
    return None if not found or None in found else sum(found, Decimal("0.00"))


def total(c: Any, layer: str) -> Decimal | None:
    """Return a layer's total: its sum, on the scale of 0 to 1000."""
    whole = summed(c, layer)
    return None if whole is None else min(max(whole, Decimal("0.00")), Decimal("1000.00"))


def in_range(leaf: Fact, points: Decimal) -> bool:
    """Tell whether points lie where the table lets them: 0 to max, a penalty −max to 0 (R-11)."""
    if leaf["type"] == "penalty":
        return -leaf["max"] <= points <= 0
    return (leaf["max"] if leaf["full"] else 0) <= points <= leaf["max"]
