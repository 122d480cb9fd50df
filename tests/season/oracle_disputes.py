"""What the guidance says of differing opinions: A.I.3, R-04."""

from decimal import Decimal
from types import SimpleNamespace
from typing import Any

from tests.season.oracle_cards import fact as on_card
from tests.season.oracle_council import council_lines, council_steps
from tests.season.oracle_facts import SEASON, Fact, day_of_season, held, of, of_year, roster
from tests.season.oracle_figures import card_of, in_range, is_open, point
from tests.season.oracle_rights import stead

A_I_3 = "A.I.3"
CLOSED = {"SETTLED", "WITHDRAWN", "DECIDED", "NOTIFIED"}


def dispute_of(known: list[Fact], code: str) -> Any:  # noqa: C901 — one case per event
    """Return a disagreement as it stands in its present round."""
    d = SimpleNamespace(
        stage="EMPTY", matter=None, claimed=None, reserved=set(), voted=None, arose=None, by=None
    )
    for f in known:
        if f["stream"] != f"dispute/{SEASON}/{code}":
            continue
        d.matter = (f["raised_by"], f["kind"], f["unit"], f["criterion"])
        what = f["what"]
        if what == "opinion reserved":
            d.reserved.add(f["by"][1])
        elif what == "reopened":
            d.stage, d.reserved, d.voted = "RAISED", set(), None
        elif what == "sent back":
            d.stage, d.voted = ("RAISED", None) if d.stage == "ESCALATED" else (d.stage, d.voted)
        elif what == "ballot recorded":
            d.voted = f
        elif what == "decision notified" and d.stage not in {"DECIDED", "NOTIFIED"}:
            continue  # what was made known was declared never decided
        elif what in {
            "raised",
            "settled",
            "withdrawn",
            "escalated",
            "decided",
            "decision notified",
        }:
            d.stage = "NOTIFIED" if what == "decision notified" else what.upper()
        if what == "raised":
            d.claimed = f["claimed"]
        if what in {"raised", "reopened"}:
            d.arose, d.by = f["on"], f.get("member", f["raised_by"])
    return d


def fact(code: str, what: str, matter: Any, **fields: Any) -> Fact:
    stream = f"dispute/{SEASON}/{code}"
    names = dict(zip(("raised_by", "kind", "unit", "criterion"), matter, strict=True))
    return {"what": what, "stream": stream, **names, **fields}


def at_meeting(known: list[Fact], act: Any, scope: Any, no: Any) -> None:
    """Object to a meeting that was not held, or is another cluster's."""
    if act.body.get("meeting"):
        meeting = held(known, act.body["meeting"])
        if meeting is None or meeting["cluster"] != scope.cluster:
            no(422, A_I_3)


def raise_it(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    b, code = act.body, act.body["code"]
    at_meeting(known, act, scope, no)
    if any(f["stream"] == f"dispute/{SEASON}/{code}" for f in known):
        no(409)
    unit, criterion = b.get("unit"), b.get("criterion")
    if unit and unit not in of_year(known, scope.cluster):
        no(422, "A.I.1")
    if b["kind"] in {"SCORE", "ELIGIBILITY"} and not unit:
        no(422, A_I_3)
    if b["kind"] in {"SCORE", "CRITERION"} and not criterion:
        no(422, A_I_3)
    tables = {f["group"]: f for f in of(known, "criteria issued", cluster=scope.cluster)}
    mine = [f for f in tables.values() if not unit or not f["units"] or unit in f["units"]]
    there = {row["code"] for f in mine for row in f["rows"]} | set(card_of(known, unit).leaves)
    if criterion and criterion not in there and (tables or b["kind"] != "CRITERION"):
        no(422, A_I_3)
    claimed = b.get("claimed")
    if claimed is not None and unit and criterion:
        c = card_of(known, unit)
        if criterion in c.leaves and point(c, criterion, "COUNCIL") == Decimal(str(claimed)):
            no(422, A_I_3)
    scored = of(known, "self-scored", card=unit)
    if scored and act.on < scored[0]["on"] and (b["kind"] == "SCORE" or claimed is not None):
        no(422)  # there was no figure yet to differ on; a criterion can be differed on any day
    if not b.get("reason"):
        no(422, A_I_3)
    matter = (act.by[1], b["kind"], unit, criterion)
    claims = None if claimed is None else Decimal(str(claimed))
    return [fact(code, "raised", matter, claimed=claims)]


def simple(what: str, needed: str, *, open_only: bool, before_council: bool) -> Any:  # noqa: C901
    """Return the rule of a step: which field it must tell, and while what it may be taken."""

    def rule(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:  # noqa: C901
        code = act.path["dispute"]
        d = dispute_of(known, code)
        at_meeting(known, act, scope, no)
        if needed and not act.body.get(needed):
            no(422, A_I_3)
        if open_only and d.stage in CLOSED:
            no(422, A_I_3)
        by_paper = what == "settled" and not d.voted and act.body.get("documents")
        if before_council and d.stage == "ESCALATED" and not by_paper:
            no(422, A_I_3)
        if what == "opinion reserved" and act.by[1] in d.reserved:
            no(422, A_I_3)
        if what == "reopened" and d.stage not in CLOSED:
            no(422, A_I_3)
        if what == "decision notified" and d.stage not in {"DECIDED", "NOTIFIED"}:
            no(422, A_I_3)
        if what == "withdrawn" and d.voted and d.voted["carried"]:
            no(422, A_I_3)
        elif what == "withdrawn" and d.stage not in CLOSED and act.by[1] != d.by:
            no(403, A_I_3)
        if what == "sent back" and (d.stage != "ESCALATED" or act.body["due"] < act.on):
            no(422, A_I_3)
        made = [fact(code, what, d.matter)]
        if what == "reopened":
            made[0]["member"] = act.by[1]
        if what == "escalated":  # what the council decides on is frozen in the same breath
            made.append(fact(code, "hearing file frozen", d.matter))
        return made

    return rule


def vote(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    """Record a ballot, however few took part in it; once there is a decision, only the first."""
    b, code = act.body, act.path["dispute"]
    d = dispute_of(known, code)
    if d.stage not in {"ESCALATED", "DECIDED", "NOTIFIED"}:
        no(422, A_I_3)
    if d.voted and d.stage != "ESCALATED":
        no(422, A_I_3)
    count = b.get("ballot")
    if not count:
        no(422, A_I_3)
        return [fact(code, "ballot recorded", d.matter)]
    if count["votes_for"] + (count.get("votes_against") or 0) > count["members"]:
        no(422, A_I_3)
    if b.get("meeting"):
        session = held(known, b["meeting"])
        if session is None:
            no(422, A_I_3)
        elif session["kind"] != "COUNCIL":
            no(422, "B.II.3")
        elif d.arose and session["day"] < d.arose:
            no(422, A_I_3)  # a session cannot have heard what did not exist yet
    carried = 2 * count["votes_for"] > count["members"]
    motion = {name: put for name, put in (b.get("motion") or {}).items() if put is not None}
    standing = None
    if "points" in motion:
        motion["points"] = Decimal(str(motion["points"]))
        standing = replaced(known, d, motion["points"], no)
    told = {"motion": motion, "carried": carried, "standing": standing}
    return [fact(code, "ballot recorded", d.matter, members=count["members"], **told)]


def replaced(known: list[Fact], d: Any, points: Decimal, no: Any) -> Decimal | None:
    """Return the points that a motion would replace; object to a figure that no line can have."""
    *_, unit, criterion = d.matter or (None, None)
    c = card_of(known, unit)
    if criterion not in c.leaves:
        no(422, A_I_3)
        return None
    if not in_range(c.leaves[criterion], points):
        no(422, "B.I")
    return point(c, criterion, "COUNCIL")


def decide(_h: Any, known: list[Fact], act: Any, scope: Any, no: Any) -> list[Fact]:
    """Let the council decide, with its effect on each line; the lines are set in the same
    breath."""
    b, code = act.body, act.path["dispute"]
    stead(known, act, scope, no)
    d = dispute_of(known, code)
    effects = b.get("effects", [])
    if d.stage != "ESCALATED" or not b.get("document") or not b.get("reasons"):
        no(422, A_I_3)
    named = [(e["unit"], e["criterion"]) for e in effects]
    if len(set(named)) < len(named):
        no(422, A_I_3)
    if {unit for unit, _ in named} - set(of_year(known, scope.cluster)):
        no(422, "A.I.1")
    effects = [e | {"seen": e["points"]} if keeps_before_lock(known, e) else e for e in effects]
    moves = any(
        e.get("seen") is None or Decimal(str(e["seen"])) != Decimal(str(e["points"]))
        for e in effects
    )
    score = d.matter is not None and d.matter[1] == "SCORE"
    told = b.get("outcome")
    if (told == "STANDS" and moves) or (score and told in {"ACCEPTED", "OTHERWISE"} and not moves):
        no(422, A_I_3)
    line = d.matter and d.matter[2:]
    figure = next(
        (Decimal(str(e["points"])) for e in effects if (e["unit"], e["criterion"]) == line), None
    )
    granted = figure is not None and figure == d.claimed
    outcome = told or ("STANDS" if not moves else "ACCEPTED" if granted else "OTHERWISE")
    made = [fact(code, "decided", d.matter, outcome=outcome, figure=figure)]
    for unit in dict.fromkeys(unit for unit, _ in named):
        mine = [(e["criterion"], e["points"], e.get("seen")) for e in effects if e["unit"] == unit]
        c = card_of(known, unit)
        if not b.get("document") or not b.get("reasons"):
            no(422, "B.II.3")
        lines = council_lines(c, mine, no)
        set_ = {"lines": lines, "seen": {k: seen for k, _, seen in mine}, "by_dispute": code}
        own = [e for e in effects if e["unit"] == unit]
        set_ |= {"early": is_open(c)} | council_steps(c, own, no, as_given=True)
        made.append(on_card(act, "determined", unit=unit, papers=[], answers=[], **set_))
    return made


def keeps_before_lock(known: list[Fact], effect: Any) -> bool:
    """Tell whether a line stays as it is, on a card that the cluster has not locked."""
    c, criterion = card_of(known, effect["unit"]), effect["criterion"]
    if not is_open(c) or criterion not in c.leaves:
        return False
    told = {Decimal(str(effect[n])) for n in ("points", "seen") if effect.get(n) is not None}
    return told == {point(c, criterion, "COUNCIL")}


def departs(decided: Fact, voted: Fact) -> bool:
    """Tell whether a decision adopts a motion that failed, or not one that was carried."""
    if not (motion := voted["motion"]):
        return False
    figure = voted["standing"] if decided["figure"] is None else decided["figure"]
    adopted = motion in ({"points": figure}, {"outcome": decided["outcome"]})
    return bool(adopted != voted["carried"])


def against_the_vote(known: list[Fact], cluster: str) -> set[int]:
    """Return the positions from which a decision and the last ballot of its round contradict."""
    found = set()
    for raised in of(known, "raised"):
        if raised["raised_by"] not in roster(known, cluster, day_of_season(raised["on"])):
            continue
        last: dict[str, Fact] = {}
        anew = "reopened", "sent back"
        for f in of(known, "ballot recorded", "decided", *anew, stream=raised["stream"]):
            last = {} if f["what"] in anew else {**last, f["what"]: f}
            if len(last) == 2 and departs(last["decided"], last["ballot recorded"]):
                found.add(f["at"])
    return found


RULES = {
    "dispute.raise": raise_it,
    "dispute.state-position": simple(
        "position stated", "statement", open_only=True, before_council=False
    ),
    "dispute.reserve": simple("opinion reserved", "", open_only=False, before_council=False),
    "dispute.settle": simple("settled", "outcome", open_only=True, before_council=True),
    "dispute.escalate": simple("escalated", "reason", open_only=True, before_council=True),
    "dispute.withdraw": simple("withdrawn", "", open_only=True, before_council=False),
    "dispute.send-back": simple("sent back", "question", open_only=True, before_council=False),
    "dispute.record-ballot": vote,
    "dispute.decide": decide,
    "dispute.notify": simple(
        "decision notified", "addressees", open_only=False, before_council=False
    ),
    "dispute.reopen": simple("reopened", "reason", open_only=False, before_council=False),
}
