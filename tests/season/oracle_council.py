"""What the guidance says of the council's hand on a card: B.II.3, R-15, R-27."""

from decimal import Decimal
from typing import Any

from tests.season.oracle_account import everywhere
from tests.season.oracle_cards import as_seen, fact, may_answer, may_move
from tests.season.oracle_facts import Fact, of
from tests.season.oracle_figures import card_of, is_open, point
from tests.season.oracle_groups import fits, knowing, steps


def verify(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    c = card_of(known, act.path["unit"])
    if c.stage != "AGREED" or not c.leaves:
        no(422, "B.II.3")
    return [fact(act, "verified")]


def council_lines(c: Any, lines: list[tuple[str, Any, Any]], no: Any) -> dict[str, Decimal]:
    """Return lines as the council sets them: (criterion, points, seen), on any card with figures."""
    if is_open(c) and not c.leaves:
        no(422, "B.II.3")
    found = {}
    for criterion, points, seen in lines:
        found[criterion] = Decimal(str(points))
        if criterion not in {*c.leaves, *c.groups}:
            no(422, "B.I")
            continue
        as_seen(point(c, criterion, "COUNCIL"), seen, no)
        if not fits(c, criterion, found[criterion]):
            no(422, "B.I")
    return found


def council_steps(c: Any, lines: list[Fact], no: Any, *, as_given: bool) -> dict[str, Any]:
    """Return all that a decision sets on a card with groups; none before the cluster is done."""
    stated = {ln["criterion"]: (Decimal(str(ln["points"])), ln.get("itemises")) for ln in lines}
    if not c.groups or stated.keys() - {*c.leaves, *c.groups}:
        return {}
    found = steps(c, stated, "COUNCIL", no, as_given=as_given or is_open(c))
    groups = {k: c.groups[k] for k, *_ in found if k in c.groups}
    if any(is_open(c) or point(c, k, "COUNCIL") is None for k in groups):
        no(422, "B.II.3")
    return {"steps": [(k, points) for k, points, _ in found], "groups": groups}


def determine(history: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    c = knowing(card_of(known, act.path["unit"]), [ln["criterion"] for ln in act.body["lines"]])
    told = [(ln["criterion"], ln["points"], ln.get("seen")) for ln in act.body["lines"]]
    lines = council_lines(c, told, no)
    if len(lines) < len(act.body["lines"]):
        no(422)
    if not act.body.get("document") or not act.body.get("reason"):
        no(422, "B.II.3")
    papers = [(p["batch"], p["document"]) for p in act.body.get("reprimands", ())]
    answers = list(act.body.get("withdrawals", ()))
    seen = {k: point(c, k, "COUNCIL") for k in lines if k in c.leaves}
    raised = {k for k, was in seen.items() if was is not None and lines[k] > was}
    if not all(may_move(history, known, act.path["unit"], p, raised) for p in papers):
        no(422, "C.3-2")
    cited = [at for p in papers for at in everywhere(history, known, p)]
    if len(set(cited)) < len(cited):
        no(422, "C.3-2")  # one paper, cited twice
    if len(set(answers)) < len(answers):
        no(422)
    if not all(may_answer(history, known, act.path["unit"], w) for w in answers):
        no(422, "C.3-2")
    set_ = {"lines": lines, "seen": seen, "early": is_open(c)}
    set_ |= council_steps(c, act.body["lines"], no, as_given=False)
    return [fact(act, "determined", papers=papers, answers=answers, **set_)]


def heirs(known: list[Fact], unit: str) -> set[str]:
    """Return the units that took over from a unit, or a part of it (R-01: carried to the
    successor)."""
    given = of(known, "unit ended", "unit divided", unit=unit)
    return {s for f in given for s in f["successors"]}


def close(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    if card_of(known, act.path["unit"]).stage == "CLOSED" or not act.body.get("reason"):
        no(422, "B.II.3")
    successor = act.body.get("successor")
    if act.body["outcome"] == "CARRIED" and not successor:
        no(422, "A.I.1")
    if successor and not of(known, "unit registered", unit=successor):
        no(422)
    if act.body["outcome"] == "CARRIED" and successor not in heirs(known, act.path["unit"]):
        no(422, "A.I.1")
    return [fact(act, "card closed", outcome=act.body["outcome"])]


RULES = {
    "scorecard.verify": verify,
    "scorecard.determine": determine,
    "scorecard.close": close,
}
