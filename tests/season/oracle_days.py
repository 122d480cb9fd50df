"""Days that cannot be: nothing happens before what had to come first.

Written from the order of the guidance: a unit scores itself, the review opens and ends, the cluster
agrees, the council verifies; a disagreement is raised, reported, decided, made known; what was opened
is concluded. Every act of a season names its day, so every day counts.
"""

from datetime import date
from decimal import Decimal
from typing import Any

from tests.season.oracle_facts import Fact, held

REVIEWING = ("self-scored", "review opened")
FIRST: dict[str, tuple[str, ...]] = {
    "returned": ("self-scored",),
    "review opened": ("self-scored",),
    **dict.fromkeys(
        ("scored", "adjusted", "reprimand applied", "reprimand reversed", "review completed",
         "explanation asked", "explained", "explanation answered"),
        REVIEWING,
    ),
    "notified": ("self-scored", "review completed"),
    "agreed": ("self-scored", "review completed"),
    "verified": ("self-scored", "agreed"),
    "determined": ("self-scored", "agreed"),
    "card closed": ("self-scored",),
    **dict.fromkeys(("position stated", "opinion reserved", "settled", "escalated"), ("raised",)),
    "withdrawn": ("raised",),
    **dict.fromkeys(("decided", "sent back"), ("raised", "escalated")),
    "decision notified": ("decided",),
    "reopened": ("settled", "withdrawn", "decided"),
    **dict.fromkeys(
        ("complaint accepted", "complaint refused", "complexity declared", "dialogue held",
         "complaint withdrawn"),
        ("complaint received",),
    ),
    "complaint decided": ("complaint received", "complaint accepted"),
    "decision sent": ("complaint received", "complaint decided"),
    "complained again": ("complaint received", "complaint decided"),
    "meeting held": ("meeting proposed",),
    "concurred": ("meeting proposed",),
    "withheld": ("meeting proposed",),
    "content told": ("meeting held",),
    "delegates told": ("meeting held",),
    **dict.fromkeys(("rating revised", "rating cancelled"), ("rated",)),
    "criteria reported": ("criteria issued",),
    "criterion spared": ("criteria issued",),
    "tie decided": ("guidance issued",),
    "season closed": ("season opened",),
}  # fmt: skip
"""What had to come first, in the same stream."""

SAME: dict[str, tuple[tuple[str, ...], str]] = {
    "concluded": (("inspected",), "code"),
    "remedied": (("inspected", "concluded"), "code"),
    "exception revoked": (("excepted",), "code"),
    "annulled": (("disciplined",), "code"),
    "advanced": (("prosecuted",), "code"),
    "prosecution ended": (("prosecuted", "advanced"), "code"),
    "shortcoming withdrawn": (("shortcoming",), "code"),
    "replacement withdrawn": (("condition replaced",), "code"),
    "matter concluded": (("matter opened",), "code"),
    "award cancelled": (("award decided",), "level"),
    "file incomplete": (("file received",), "level"),
    "file returned": (("file received",), "level"),
}
"""The same, about one thing of several in a stream."""

NAMED = ("explanation", "request", "replaces", "model")
"""Fields of an act that hold the position of what it goes back to."""


def day(fact: Fact) -> date:
    """Return the day on which something happened: its own, or the act's."""
    if fact["what"] == "meeting held":
        return fact["day"]
    if fact["what"] == "season opened":
        return date(2024, 1, 1)
    return fact["came"] if isinstance(fact.get("came"), date) else fact["on"]


def before_its_time(known: list[Fact], made: list[Fact], act: Any) -> bool:
    """Tell whether anything that an act leaves lies before what had to come first."""
    if any(fact["what"] == "criteria issued" for fact in made):
        return False  # the exemptions that it keeps follow this very version
    return any(day(fact) < day(first) for fact in made for first in firsts(known, fact, act))


def before_its_meeting(known: list[Fact], act: Any) -> bool:
    """Tell whether what was done at a meeting, or is reported of it, lies before the meeting."""
    meeting = held(known, act.body.get("meeting"))
    return bool(meeting) and (act.body.get("sent_on") or act.on) < meeting["day"]


def firsts(known: list[Fact], fact: Fact, act: Any) -> list[Fact]:
    """Return what had to come before a fact: the last of each kind, and what the act names."""
    here = [f for f in known if f["stream"] == fact["stream"]]
    kinds, same = SAME.get(fact["what"], (FIRST.get(fact["what"], ()), ""))
    if fact["what"] == "determined" and fact["early"]:
        kept = all(
            fact["seen"].get(k) is not None and Decimal(str(fact["seen"][k])) == points
            for k, points in fact["lines"].items()
        )
        kinds = () if kept else ("self-scored",)
    found = []
    for kind in kinds:
        alike = [f for f in here if f["what"] == kind and (not same or f[same] == fact[same])]
        found += alike[-1:]
    if fact["what"] == "coverage certified":  # it may be for the provisional rating
        ended = max((f["at"] for f in here if f["what"] == "rating cancelled"), default=0)
        found += [f for f in here if f["at"] > ended][:1]
    named = {act.body.get(name) for name in NAMED} - {None}
    found += [f for f in here if f["at"] in named]
    late = [f for f in found if f["what"] == "meeting proposed" and f["day"] < f["on"]]
    return [f for f in found if f not in late]
