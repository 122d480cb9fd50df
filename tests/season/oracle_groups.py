"""What a document says when it gives a group's points or the total, and what follows below them."""

from copy import deepcopy
from decimal import Decimal
from typing import Any

from tests.season.oracle_figures import TOTAL, ZERO, in_range, parts_of, point, put_points


def knowing(c: Any, codes: list[str]) -> Any:
    """Return a copy of a card that can tell the points of the groups among some codes."""
    c = deepcopy(c)
    for code in codes:
        if code not in c.leaves and (below := leaves_below(c, code)):
            c.groups[code] = below
    return c


def leaves_below(c: Any, group: str) -> set[str]:
    """Return the criteria of a group; the walks' tables have one level of groups."""
    return {k for k in c.leaves if group in {TOTAL, c.parents[k]}}


def outer(c: Any, code: str) -> list[str]:
    """Return the groups above a line that the card knows, the total last."""
    return [g for g in (c.parents.get(code), TOTAL) if g in c.groups and g != code]


def fits(c: Any, code: str, points: Decimal) -> bool:
    """Tell whether a criterion, a group or the total can have some points."""
    if code in c.leaves:
        return in_range(c.leaves[code], points)
    if code == TOTAL:
        return 0 <= points <= 1000
    leaves = [c.leaves[k] for k in c.groups[code]]
    low = sum(-n["max"] if n["type"] == "penalty" else n["max"] * bool(n["full"]) for n in leaves)
    return low <= points <= sum(n["max"] for n in leaves if n["type"] != "penalty")


def is_agreed(c: Any, code: str, *, at_meeting: bool, is_restated: bool = False) -> bool:
    """Tell whether the cluster's change goes into the meeting's layer, where it must hold."""
    if code in c.groups and parts_of(c, code) & {*c.meeting, *c.early}:
        return True
    if is_restated:
        return False
    return at_meeting or code in c.meeting or any(f"{g}._" in c.meeting for g in outer(c, code))


def steps(  # noqa: C901 — one rule after the other
    c: Any, stated: dict[str, Any], layer: str, no: Any, *, as_given: bool = False
) -> list[tuple[str, Decimal, str]]:
    """Return (code, points, the line that causes it) for all that an act sets, in order.

    `stated` has (points, itemises) by code. Lines come before their group, and the total last.
    """
    now, found, moved, whole = deepcopy(c), [], set(), {}
    differing = [g for g in c.groups if point(c, f"{g}._", layer)]
    for code in (k for k in stated if stated[k][1] is None and not as_given):
        for g in (g for g in outer(c, code) if g in differing and g not in stated):
            given = (c.groups.get(k, {k}) for k in stated if g in outer(c, k))
            if set().union(*given) >= c.groups[g]:
                whole[g] = code  # the document gives all its lines, so nothing is left over
    for code in sorted([*stated, *whole], key=lambda k: (k == TOTAL, len(c.groups.get(k, ())))):
        before = point(now, code, layer)
        if code in whole:
            bare = deepcopy(now)
            (bare.council if layer == "COUNCIL" else bare.meeting)[f"{code}._"] = ZERO
        points = point(bare, code, layer) if code in whole else stated[code][0]
        if points is None or (points == before and code in moved and not as_given):
            continue
        asked = [g for g in outer(c, code) if g in differing and g not in {*stated, *whole}]
        kept = {g: point(now, g, layer) for g in asked}
        answers = (stated[k][1] for k in (code, *outer(c, code)) if k in stated)
        itemises = next((answer for answer in answers if answer is not None), None)
        found.append((code, points, whole.get(code, code)))
        put_points(now, layer, code, points)
        if points == before:
            continue
        moved |= {*outer(c, code)}
        if asked and itemises is None:
            no(422, "B.II.2")
        for g, figure in kept.items() if itemises else ():
            if figure not in {None, point(now, g, layer)}:
                found.append((g, figure, ""))
                put_points(now, layer, g, figure)
    for g in moved - {TOTAL, *stated, *whole}:
        figure = point(now, g, layer)
        if figure not in {None, point(c, g, layer)} and not fits(c, g, figure):
            no(422, "B.I")
    return found
