"""A document that is typed late is judged at its own day (ADR 66).

It is judged without the facts of later days. Those of its cards then follow it, and each keeps what
its document stated: the points, or the amount of a deduction.
"""

from dataclasses import replace
from datetime import date
from decimal import Decimal

from tests.season import oracle_days
from tests.season.oracle import Judged, Put, judge
from tests.season.oracle_account import floor
from tests.season.oracle_facts import Fact, counting, of
from tests.season.oracle_figures import card_of, point

COMPUTED = {"line recomputed", "recomputation flagged"}
_FINAL = {"notified", "agreed", "verified", "card closed"}
ABOVE = {"STANDING_BODY", "COUNCIL"}
_GROUNDS = {"scorecard", "conduct", "matter", "party-rating", "guidance", "award"}
"""The kinds of stream on which the verdict of an award depends."""
_DATED = {*_GROUNDS, "complaint", "dispute", "grade", "meeting", "reprimand", "year"}
_SIGNED_LATER = {"batch forwarded", "meeting held"}
"""Documents may cite these before their day."""


def kind(fact: Fact) -> str:
    return fact["stream"].partition("/")[0]


def later_facts(known: list[Fact], day: date) -> list[Fact]:
    """Return the facts that a document of a day does not see. Registers have no such facts."""
    dated = (f for f in known if kind(f) in _DATED and f["what"] not in _SIGNED_LATER)
    return [f for f in dated if oracle_days.day(f) > day]


def crosses_an_award(facts: list[Fact], later: list[Fact]) -> bool:
    """Tell whether some facts would put an award's step and its grounds out of day order."""
    new, old = ({kind(f) for f in some} & _GROUNDS for some in (facts, later))
    return bool(new and old) and "award" in new | old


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
            before = point(card, line, "AGREED")
            if f["included"]:
                moved["points"] = before
            elif f["put"].body.get("points") is None:
                moved["points"] = max(before - f["amount"], floor(card.leaves[line]))
            else:
                moved["points"] = min(before, f["points"])
        known.append(f | moved)
    card, returned = card_of(known, unit), {f["criterion"] for f in of(own, "reprimand reversed")}
    plain = (k for k, leaf in card.leaves.items() if not leaf["rule"] and k not in returned)
    return {k: point(card, k, "COUNCIL") for k in plain}
