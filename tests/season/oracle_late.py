"""A card's paper that is typed late goes in at its own day (ADR 66).

It is judged on the cards without their facts of later days. Those then follow it: each keeps its
figure, and a reprimand its size.
"""

from dataclasses import replace
from datetime import date
from decimal import Decimal

from tests.season.oracle import Judged, Put, judge
from tests.season.oracle_account import floor
from tests.season.oracle_days import NAMED
from tests.season.oracle_facts import Fact, counting, of
from tests.season.oracle_figures import card_of, point

COMPUTED = {"line recomputed", "recomputation flagged"}
_OF_A_LINE = {"scored", "adjusted", "reprimand applied", "reprimand reversed", "line recomputed"}
_OF_A_REPRIMAND = ("reprimand applied", "reprimand reversed")
_OF_THE_TOTAL = {"review completed", "agreed", "verified"}
_FINAL = {"notified", "agreed", "verified", "card closed"}
ABOVE = {"STANDING_BODY", "COUNCIL"}


def later_facts(known: list[Fact], day: date) -> list[Fact]:
    """Return what follows a day on the cards that had points by then.

    That is each fact of a later day, and whatever went on from one.
    """
    found: list[Fact] = []
    for unit in dict.fromkeys(f["card"] for f in of(known, "self-scored")):
        later, is_scored = list[Fact](), False
        for f in (f for f in known if f.get("card") == unit):
            is_later = later if f["what"] in COMPUTED else f["on"] > day
            if is_later and not is_scored:
                break
            if is_later or any(_goes_on(f, earlier) for earlier in later):
                later.append(f)
            is_scored |= f["what"] == "self-scored"
        found += later
    return found


def _lines(fact: Fact) -> set[str]:
    named = {fact["criterion"]} if fact["what"] in _OF_A_LINE else {*fact.get("lines", ())}
    return named.union(*fact.get("groups", {}).values())


def _goes_on(fact: Fact, earlier: Fact) -> bool:
    if earlier["at"] in map(fact["put"].body.get, NAMED):
        return True
    lines = _lines(earlier)
    return bool(lines if fact["what"] in _OF_THE_TOTAL else lines & _lines(fact))


def on_its_day(history: list[Fact], later: list[Fact], act: Put) -> tuple[list[Fact], Judged]:
    """Judge an act without some later facts; return that history too.

    A review that was opened later counts as open, if the act needs that.
    """
    then = [*history]
    for f in later:
        then.append(
            {"what": "entered in error", "stream": "", "target": f["at"], "at": len(then) + 1}
        )
    judged = judge(then, act := replace(act, version=None))
    if judged.objections:
        known, opened = counting(then), [*then]
        for f in of(later, "review opened"):
            if card_of(known, f["card"]).stage == "SUBMITTED":
                opened.append(f | {"at": len(opened) + 1, "on": act.on})
        if opened != then and (again := judge(opened, act)).facts:
            return opened, again
    return then, judged


def by_amount(act: Put, today: Judged) -> Put:
    """Return a reprimand that gives its points from today's figure as one that gives its amount."""
    moves = of(today.facts, *_OF_A_REPRIMAND) if act.name.endswith("-reprimand") else ()
    if today.objections or not moves or act.body.get("points") is None or moves[0]["seen"] is None:
        return act
    amount = act.body.get("amount") or abs(moves[0]["seen"] - moves[0]["points"])
    return replace(act, body=act.body | {"amount": amount, "points": None, "seen": None})


def is_behind_reprimands(facts: list[Fact], later: list[Fact]) -> bool:
    """Tell whether a reprimand follows later ones on its line, so that it cannot be appended."""
    return any(
        new["stream"] == old["stream"] and _lines(new) & _lines(old)
        for new in of(facts, *_OF_A_REPRIMAND)
        for old in of(later, *_OF_A_REPRIMAND)
    )


def may_insert(act: Put, later: list[Fact]) -> bool:
    """Tell whether an act's author may put it before some facts: its own, and none that settles."""
    _, body, role = act.by
    theirs = (f for f in later if f["what"] not in COMPUTED)
    return role in ABOVE or all(f["by"][1] == body and f["what"] not in _FINAL for f in theirs)


def points_after(known: list[Fact], later: list[Fact], unit: str) -> dict[str, Decimal | None]:
    """Return a card's points once its later facts follow again.

    Left out are lines with a formula, and those to which a withdrawal returns points.
    """
    known, own = [*known], of(later, *{f["what"] for f in later} - COMPUTED, card=unit)
    for f in own:
        card, line, moved = card_of(known, unit), f.get("criterion"), {}
        if f["what"] == "reprimand applied" and f["seen"] is not None:
            size = 0 if f["included"] else f["amount"] or f["seen"] - f["points"]
            moved["points"] = max(point(card, line, "AGREED") - size, floor(card.leaves[line]))
        known.append(f | moved)
    card, returned = card_of(known, unit), {f["criterion"] for f in of(own, "reprimand reversed")}
    plain = (k for k, leaf in card.leaves.items() if not leaf["rule"] and k not in returned)
    return {k: point(card, k, "COUNCIL") for k in plain}
