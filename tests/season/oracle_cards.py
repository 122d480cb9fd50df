"""What the guidance says of a unit's card: B.II.1 to B.II.4, R-11 to R-15, R-27."""

from decimal import Decimal
from typing import Any

from tests.season.oracle_account import Accounts, everywhere, floor, full
from tests.season.oracle_calendar import self_scores_due
from tests.season.oracle_computing import others, stream_of
from tests.season.oracle_facts import (
    ENDS,
    SEASON,
    STARTS,
    Fact,
    cards_here,
    held,
    of,
    of_year,
    quorate,
    spares,
    table_for,
    withdrawals,
)
from tests.season.oracle_figures import LOCKED, card_of, in_range, point, put_points
from tests.season.oracle_formulas import CannotError, exact_of, two_places
from tests.season.oracle_groups import fits, is_agreed, knowing, steps
from tests.season.oracle_registers import same_paper


def fact(act: Any, what: str, **fields: Any) -> Fact:
    """Return a fact of a card."""
    unit = fields.pop("unit", act.path.get("unit"))
    stream = f"scorecard/{SEASON}/{unit}"
    return {"what": what, "stream": stream, "card": unit, "units": [unit], **fields}


def under_review(c: Any, no: Any) -> bool:
    """Object where the cluster may not touch the card: before the review, or after the lock."""
    if c.stage in {"REVIEW", "REVIEWED"}:
        return True
    no(422, "B.II.4" if c.stage in LOCKED | {"CLOSED"} else "B.II.1")
    return False


def submit(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    c = card_of(known, act.path["unit"])
    if c.stage not in {"EMPTY", "MISSING", "RETURNED", "SUBMITTED"}:
        no(422, "B.II.1")
    table = table_for(known, scope.cluster, act.path["unit"])
    if table is None:
        no(422, "B.I" if scope.cluster else "A.I.1")
        return []
    leaves = table["leaves"]
    given = [line["criterion"] for line in act.body["lines"]]
    if len(set(given)) < len(given) or set(leaves) - set(given):
        no(422, "B.II.1")
    if set(given) - set(leaves):
        no(422, "B.I")
    told: dict[str, Any] = {"lines": {}, "entered": {}, "exact": {}}
    where = f"criteria/{SEASON}/{scope.cluster}/{table['group']}"
    for line in act.body["lines"]:
        k, value = line["criterion"], line.get("key") or line.get("measured")
        if k in leaves:
            among = others(known, where, k, act.path["unit"])
            of = (leaves[k], act.path["unit"])
            told["lines"][k], exact = settled(of, line.get("points"), value, among, no)
            if exact is not None:
                told["entered"][k], told["exact"][k] = value, exact
    of_table = {"leaves": leaves, "cluster": scope.cluster, "group": table["group"]}
    of_table["parents"] = {row["code"]: row.get("parent") for row in table["rows"]}
    return [fact(act, "self-scored", **told, **of_table)]


def settled(of: Any, given: Any, value: Any, among: Any, no: Any) -> tuple[Any, Any]:
    """Return a line's points: as given, or as its rule makes them of what was achieved (B.I)."""
    leaf, unit = of
    points = None if given is None else Decimal(str(given))
    if leaf["rule"] is None:
        if points is None or not in_range(leaf, points):
            no(422, "B.I")
        return points, None
    try:
        exact = exact_of(leaf, unit, value, among)
    except CannotError:
        no(422, "B.I")
        return points, None
    if points not in {None, two_places(exact)}:
        no(422, "B.I")
    return two_places(exact), exact


def miss(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    if card_of(known, act.path["unit"]).stage != "EMPTY" or not act.body.get("reason"):
        no(422, "B.II.1")
    due = self_scores_due(known, scope.cluster)
    if due and act.on <= due:
        no(422, "B.II.1")  # it may still come
    return [fact(act, "missing")]


def send_back(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    if card_of(known, act.path["unit"]).stage != "SUBMITTED" or not act.body.get("reason"):
        no(422, "B.II.2")
    return [fact(act, "returned")]


def open_review(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    if card_of(known, act.path["unit"]).stage != "SUBMITTED":
        no(422, "B.II.1")
    return [fact(act, "review opened")]


def score(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    c, criterion = card_of(known, act.path["unit"]), act.body["criterion"]
    under_review(c, no)
    leaf = c.leaves.get(criterion)
    if leaf is None:
        no(422, "B.I")
        return []
    _, body, role = act.by
    named = leaf["scored_by"]
    if named == "SELF" or criterion in c.review:
        no(422, "B.II.2")
    mine = {"HEAD": "HEAD", "DEPUTY": "HEAD", "STANDING_BODY": "STANDING_BODY"}.get(role)
    if named != "SELF" and named not in {mine, body}:
        no(403)
    told = measured_line(known, c, act, leaf, no)
    return [fact(act, "scored", criterion=criterion, meeting=False, **told)]


def measured_line(known: list[Fact], c: Any, act: Any, leaf: Fact, no: Any) -> dict[str, Any]:
    """Return a line's points as given or measured, and what they were computed of."""
    unit, value = act.path["unit"], act.body.get("measured")
    among = others(known, stream_of(c), act.body["criterion"], unit)
    points, exact = settled((leaf, unit), act.body.get("points"), value, among, no)
    more = {} if exact is None or value is None else {"entered": value, "exact": exact}
    return {"points": points, **more}


def meeting_for(known: list[Fact], act: Any, scope: Any, no: Any) -> Fact | None:
    """Object unless the meeting named was the cluster's, could agree scores, and had a quorum."""
    meeting = held(known, act.body.get("meeting"))
    if meeting is None or meeting["cluster"] != scope.cluster:
        no(422, "A.I.3")
        return None
    if meeting["kind"] not in {"PREPARATORY", "YEAREND"}:
        no(422)
    if not quorate(meeting):
        no(422, "A.I.3")
    return meeting


def as_seen(standing: Decimal | None, seen: Any, no: Any, decided: Decimal | None = None) -> None:
    """Object unless an act's author names the figure that stands: none named is a fault of the act,
    another one a conflict. The one that the council has `decided` will do too."""
    if seen is not None and Decimal(str(seen)) == decided:
        return
    if standing != (None if seen is None else Decimal(str(seen))):
        no(422 if seen is None else 409)


def moved_line(known: list[Fact], c: Any, line: dict[str, Any], act: Any, no: Any) -> Fact:
    """Return a line as the head adjusts it (R-12): seen, within range, with reason and paper."""
    criterion, at_meeting = line["criterion"], bool(act.body.get("meeting"))
    points = Decimal(str(line["points"]))
    leaf, told = c.leaves.get(criterion), {"points": points}
    standing = None
    if leaf is None and criterion not in c.groups:
        no(422, "B.I")
    else:
        standing = point(c, criterion, "AGREED")
        own = criterion if leaf else f"{criterion}._"
        if own in c.meeting and criterion in c.met and not at_meeting:
            no(422, "B.II.4")
        if standing is None:
            no(422, "B.II.2")
        else:
            as_seen(standing, line.get("seen"), no, c.council.get(criterion))
        if line.get("measured") is not None and not leaf:
            no(422)
        elif line.get("measured") is not None:
            told = measured_line(known, c, act, leaf, no)
        elif not fits(c, criterion, points):
            no(422, "B.I")
    if not (line.get("reason") or act.body.get("reason")):
        no(422, "B.II.2")
    explained = line.get("explanation")
    papers = line.get("documents") or act.body.get("documents")
    if not papers and not at_meeting and explained is None:
        no(422, "B.II.2")
    if explained is not None and c.explanations.get(explained) != criterion:
        no(422, "B.II.2")
    told |= {"meeting": at_meeting, "met": at_meeting, "itemises": line.get("itemises")}
    return fact(act, "adjusted", criterion=criterion, seen=standing, **told)


def with_groups(c: Any, moves: list[Fact], no: Any, *, is_single: bool = False) -> list[Fact]:
    """Return an act's changes on one card in their order, with the groups' figures that follow."""
    if not c.groups:
        return [f | {"meeting": f["meeting"] or f["criterion"] in c.meeting} for f in moves]
    by_code = {f["criterion"]: f for f in moves}
    if any(k not in {*c.leaves, *c.groups} or f["points"] is None for k, f in by_code.items()):
        return moves  # it is refused already
    stated = {k: (f["points"], f["itemises"]) for k, f in by_code.items()}
    is_reprimand, now, made = moves[0]["what"] != "adjusted", knowing(c, []), []
    for code, points, cause in steps(c, stated, "AGREED", no, as_given=is_reprimand):
        f = by_code[cause] if cause else made[-1]
        if code != cause:
            told = {"criterion": code, "points": points, "seen": point(now, code, "AGREED")}
            f = {k: f[k] for k in ("stream", "card", "units", "meeting")} | told
            f |= {"what": "adjusted", "met": bool(moves[0].get("met"))}
            if (
                cause
                and not is_single
                and f"{code}._" in c.meeting
                and code in c.met
                and not f["met"]
            ):
                no(422, "B.II.4")
        if f["what"] == "adjusted":
            follows = code != cause and (is_single or not cause)
            f["meeting"] = is_agreed(now, code, at_meeting=f["met"], is_restated=follows)
        f["groups"] = {code: c.groups[code]} if code in c.groups else {}
        put_points(now, "AGREED" if f["meeting"] else "REVIEW", code, points)
        made.append(f)
    return made


def adjust(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    c = knowing(card_of(known, act.path["unit"]), [act.body["criterion"]])
    under_review(c, no)
    if act.body.get("meeting"):
        meeting_for(known, act, scope, no)
    return with_groups(c, [moved_line(known, c, act.body, act, no)], no, is_single=True)


def adjust_all(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    lines = act.body["lines"]
    named = [(line["unit"], line["criterion"]) for line in lines]
    if len(set(named)) < len(named):
        no(422, "B.II.2")
    if act.body.get("meeting"):
        meeting_for(known, act, scope, no)
    made = []
    for unit in dict.fromkeys(line["unit"] for line in lines):
        if unit not in cards_here(known, scope.cluster, act.on):
            no(422, "A.I.1")
            continue
        own = [line for line in lines if line["unit"] == unit]
        c = knowing(card_of(known, unit), [line["criterion"] for line in own])
        under_review(c, no)
        moves = [moved_line(known, c, n, act, no) | fact(act, "adjusted", unit=unit) for n in own]
        made += with_groups(c, moves, no)
    return made


def apply_reprimand(history: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    b, unit, criterion = act.body, act.path["unit"], act.body["criterion"]
    c, place = card_of(known, unit), (b["batch"], b["document"])
    under_review(c, no)
    if not may_move(history, known, unit, place):
        no(422, "C.3-2")
    leaf = c.leaves.get(criterion)
    if leaf is None:
        no(422, "B.I")
        return []
    standing, included = point(c, criterion, "AGREED"), None
    if "points" in b or b.get("seen") is not None:
        as_seen(standing, b.get("seen"), no, c.council.get(criterion))
    if "points" in b:
        points = Decimal(str(b["points"]))
    elif standing is None:
        no(422, "B.II.2")  # another body has yet to score it
        return []
    elif b.get("included"):
        points, included = standing, b["amount"]
        if included > Accounts(history, known, unit).unattributed(criterion, leaf, place):
            no(422, "C.3-2")
    else:
        points = max(standing - b["amount"], floor(leaf))
    if not in_range(leaf, points):
        no(422, "B.I")
    if standing is not None and points > standing:
        no(422, "C.3-2")
    told = {"points": points, "seen": standing, "meeting": criterion in c.meeting}
    told |= {"amount": b.get("amount"), "itemises": b.get("itemises"), "included": included}
    return with_groups(
        c, [fact(act, "reprimand applied", criterion=criterion, paper=place, **told)], no
    )


def may_move(
    history: list[Fact], known: list[Fact], unit: str, place: Any, raised: set[str] | None = None
) -> bool:
    """Tell whether a paper may move a unit's points: the district's, of this year, naming the unit,
    not withdrawn for it or recalled, whatever batch brought it (R-28).

    The head applies it once, and again if it was wiped or the floor stopped it. The council, whose act has
    `raised` some lines, cites it if it holds nothing, or to give its points back.
    """
    cost = Accounts(history, known, unit).of(place)
    is_free = not cost.line or cost.is_wiped or cost.unpaid
    if raised is not None:
        is_free = not cost.held or bool(raised & cost.held.keys())
    batch, code = place
    papers = [p for f in of(known, "batch forwarded", batch=batch) for p in f["papers"]]
    paper = next((p for p in papers if p["code"] == code), None)
    return (
        paper is not None
        and paper["district"]
        and unit in paper["units"]
        and STARTS <= paper["date"] <= ENDS
        and not any(same_paper(f["paper"], paper["document"]) for f in of(known, "paper recalled"))
        and not any(
            spares(f, unit)
            for b, k in everywhere(history, known, place)
            for f in withdrawals(known, batch=b, code=k)
        )
        and is_free
    )


def may_answer(history: list[Fact], known: list[Fact], unit: str, position: int) -> Any:
    """Return what the paper withdrawn at a position costs; None when there is nothing to answer."""
    found = withdrawals(known, at=position)
    if not found or not spares(found[0], unit):
        return None
    places = everywhere(history, known, (found[0]["batch"], found[0]["code"]))
    ever = {f["at"] for f in of(history, "paper withdrawn") if (f["batch"], f["code"]) in places}
    cost = Accounts(history, known, unit).of(places[0])
    return cost if cost.line and not card_of(known, unit).answered & ever else None


def reverse(history: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    b, c = act.body, card_of(known, act.path["unit"])
    under_review(c, no)
    cost = may_answer(history, known, act.path["unit"], b["withdrawal"])
    if not b.get("reason"):
        no(422, "C.3-2")
    if cost is None:
        no(422, "C.3-2")
        return []
    leaf, standing = c.leaves[cost.line], point(c, cost.line, "AGREED")
    if "points" in b or b.get("seen") is not None:
        as_seen(standing, b.get("seen"), no, c.council.get(cost.line))
    if "points" in b:
        points = Decimal(str(b["points"]))
    else:
        points = min((standing or 0) + b["amount"], full(leaf))
    if not in_range(leaf, points):
        no(422, "B.I")
    if standing is None or points < standing or b.get("amount", 0) > cost.held.get(cost.line, 0):
        no(422, "C.3-2")
    told = {"points": points, "seen": standing, "meeting": cost.line in c.meeting}
    told |= {"withdrawal": b["withdrawal"], "itemises": b.get("itemises")}
    return with_groups(c, [fact(act, "reprimand reversed", criterion=cost.line, **told)], no)


def complete(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    if card_of(known, act.path["unit"]).stage != "REVIEW":
        no(422, "B.II.2")
    return [fact(act, "review completed")]


def has_figures(c: Any) -> bool:
    """Tell whether there is any figure to tell; a self-score entered in error leaves none."""
    return bool(c.own or c.review or c.meeting or c.council)


def notify(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    members, here = of_year(known, scope.cluster), cards_here(known, scope.cluster, act.on)
    sent = [u for u in here if card_of(known, u).stage != "MISSING"]
    units = act.body.get("units") or sent or here
    if len(set(units)) < len(units):
        no(422)
    told = [a["code"] for a in act.body["addressees"] if a["kind"] == "UNIT"]
    if set(units) - set(here) or set(told) - set(members):
        no(422, "A.I.1")
    if any(a["kind"] == "COUNCIL" and a["code"] != "HD" for a in act.body["addressees"]):
        no(422, "B.II.2")
    cards = [card_of(known, u) for u in units]
    if any(c.stage not in {"REVIEWED", *LOCKED} or not has_figures(c) for c in cards):
        no(422, "B.II.2")
    return [fact(act, "notified", unit=unit) for unit in units]


def ask(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    c = card_of(known, act.path["unit"])
    under_review(c, no)
    if act.body["criterion"] not in {*c.leaves, *c.groups}:
        no(422, "B.I")
    if not act.body.get("reason"):
        no(422, "B.II.2")
    return [fact(act, "explanation asked", criterion=act.body["criterion"])]


def explain(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    c, criterion = card_of(known, act.path["unit"]), act.body["criterion"]
    under_review(c, no)
    if criterion not in {*c.leaves, *c.groups}:
        no(422, "B.I")
    asked = act.body.get("request")
    if not act.body.get("explanation") or (asked and c.requests.get(asked) != criterion):
        no(422, "B.II.2")
    return [fact(act, "explained", criterion=criterion)]


def answer(_h: Any, known: list[Fact], act: Any, _s: Any, no: Any) -> list[Fact]:
    c = card_of(known, act.path["unit"])
    under_review(c, no)
    explanation = act.body["explanation"]
    if explanation not in c.explanations:
        no(422, "B.II.2")
    if of(known, "explanation answered", explanation=explanation):
        no(422, "B.II.2")  # one answer stands, unless it was entered in error
    if not act.body["accepted"] and not act.body.get("reason"):
        no(422, "B.II.2")
    return [fact(act, "explanation answered", explanation=explanation)]


def agree(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    if "meeting" not in act.body:
        no(422, "B.II.4")
        return []
    meeting_for(known, act, scope, no)
    units = [c["unit"] for c in act.body["cards"]]
    if len(set(units)) < len(units):
        no(422)
    for told in act.body["cards"]:
        if told["unit"] not in cards_here(known, scope.cluster, act.on):
            no(422, "A.I.1")
        c = card_of(known, told["unit"])
        if c.stage != "REVIEWED" or not c.leaves:
            no(422, "B.II.4")
        if set(told.get("unsettled", ())) - set(c.leaves):
            no(422, "B.I")
    return [fact(act, "agreed", unit=u, meeting=act.body["meeting"]) for u in units]


RULES = {
    "scorecard.submit": submit,
    "scorecard.miss": miss,
    "scorecard.return": send_back,
    "scorecard.open-review": open_review,
    "scorecard.score": score,
    "scorecard.adjust": adjust,
    "cluster.adjust": adjust_all,
    "scorecard.apply-reprimand": apply_reprimand,
    "scorecard.reverse-reprimand": reverse,
    "scorecard.complete-review": complete,
    "cluster.notify-results": notify,
    "scorecard.request-explanation": ask,
    "scorecard.explain": explain,
    "scorecard.answer-explanation": answer,
    "cluster.agree-scores": agree,
}
