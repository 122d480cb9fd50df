"""Papers that come out of order: an older one does not replace what a later one has said (ADR 66).

A change of a card's line is never refused for this, since it may be a further cut.
"""

from collections.abc import Callable
from itertools import pairwise
from typing import Any

from tests.season.oracle_days import day
from tests.season.oracle_facts import Fact, of

SAYS: dict[str, Callable[[Fact], dict[Any, Any]]] = {
    "criteria issued": lambda f: {"table": (f["rows"], f["units"], f["bonus_inside"], f["spared"])},
    "paper adopted": lambda f: {"deadline": f["put"].body.get("self_score_due")},
    "self-scored": lambda f: {"self-score": (f["lines"], f["entered"])},
    "returned": lambda _: {"self-score": "returned"},
    "meeting proposed": lambda f: {"day": f["day"]},
    "concurred": lambda f: {"answer": f["day"]},
    "withheld": lambda _: {"answer": "no"},
    "arranged": lambda f: {"host": f["host"]},
    "delegates told": lambda f: {d["unit"]: d.get("came", []) for d in f["put"].body["delegates"]},
    "settled": lambda _: {"end": "settled"},
    "withdrawn": lambda _: {"end": "withdrawn"},
    "decided": lambda f: {"end": (f["outcome"], f["put"].body.get("effects", []))},
    "escalated": lambda _: {"council": "has it"},
    "sent back": lambda _: {"council": "sent it back"},
    "reopened": lambda _: {"end": "none", "council": "not asked"},
    "ballot recorded": lambda f: {"votes": (f.get("motion"), f["put"].body.get("ballot"))},
    "rated": lambda f: {"rating": f["level"]},
    "rating revised": lambda f: {"rating": f["level"]},
    "rating cancelled": lambda _: {"rating": "none"},
    "excepted": lambda f: {f["code"]: "excepted"},
    "exception revoked": lambda f: {f["code"]: "not excepted"},
    "attributed": lambda f: {f["code"]: f["to"]},
    "condition replaced": lambda f: {"condition": f["level"]},
    "guidance issued": lambda f: {"guidance": (f["quotas"], f["asked"], f["deadline"])},
    "tie decided": lambda f: {(f["cluster"], f["level"]): f["order"]},
    "nominated": lambda f: {"nomination": f["level"]},
    "voted": lambda f: {("votes", f["voters"], f["level"]): (f["in_favour"], f["members"])},
    "published": lambda f: {("published", f["level"]): f["days"]},
    "standards found": lambda f: {("standards", f["level"]): f["put"].body["standards"]},
    "file received": lambda f: {("file", f["level"]): (f["missing"], f["women"], f["people"])},
    "file incomplete": lambda f: {("file", f["level"]): f["put"].body.get("missing")},
    "file returned": lambda f: {("file", f["level"]): "returned"},
    "proposed": lambda f: {(f["proposer"], f["level"]): "proposed"},
    "proposal returned": lambda f: {(f["proposer"], f["level"]): "returned"},
    "award decided": lambda f: {f["level"]: f["outcome"]},
    "award cancelled": lambda f: {f["level"]: "cancelled"},
}
"""The questions of its stream that a fact answers, with its answers; None is no answer."""


def answers(fact: Fact) -> dict[Any, Any]:
    told = SAYS[fact["what"]](fact) if fact["what"] in SAYS else {}
    return {question: answer for question, answer in told.items() if answer is not None}


def overrules(known: list[Fact], fact: Fact) -> bool:
    """Tell whether a fact would change a standing answer, against the paper of the latest day."""
    here = [f for f in known if f["stream"] == fact["stream"] and f["at"] < fact["at"]]
    withdrawn = {f["code"] for f in of(here, "replacement withdrawn")}
    for question, answer in answers(fact).items():
        said = [f for f in here if question in answers(f) and f.get("code") not in withdrawn]
        later = sorted((f for f in said if day(f) > day(fact)), key=day)
        if fact["what"] == "rated" and fact["status"] == "OFFICIAL":
            ended = {f["at"]: was.get("status") for was, f in pairwise(said)}
            later = [
                f
                for f in later
                if f["what"] == "rating revised"
                or f.get("status", ended.get(f["at"])) != "PROVISIONAL"
            ]
        if later and all(answers(f)[question] != answer for f in (said[-1], later[-1])):
            return True
    return False
