"""Check that the scorecard matches the council's decision on a disagreement."""

from collections.abc import Iterator, Sequence
from typing import Any

from ledger.audit.evidence.card import counting
from ledger.audit.evidence.events import Shown

DECIDED = "dispute.council-decision-issued.v1"
DETERMINED = "scorecard.council-score-determined.v1"


def decision(events: Sequence[Shown], stream: str) -> dict[str, Any] | None:
    """Return the last valid decision on a disagreement; None if there is none."""
    history = counting([event for event in events if event.stream == stream])
    decisions = [event for event in history if event.topic == DECIDED]
    if not decisions:
        return None
    last = decisions[-1]
    effects = last.facts.get("effects", [])
    return {"effects": effects, "outcome": last.facts["outcome"], "position": last.position}


def departures_from_decision(
    events: Sequence[Shown], card: Sequence[Shown], unit: str
) -> Iterator[int]:
    """Yield where a scorecard was changed differently from the decision on the disagreement."""
    for event in card:
        stream = event.facts.get("dispute")
        if event.topic != DETERMINED or stream is None:
            continue
        decisions = [
            other
            for other in events
            if (other.stream, other.topic) == (stream, DECIDED) and other.position < event.position
        ]
        decided_points = {
            effect["criterion"]: effect["after"]
            for effect in (decisions[-1].facts.get("effects", []) if decisions else [])
            if effect["unit"] == unit
        }
        # A restatement only keeps a group's figure, so the decision does not list it.
        lines = (line for line in event.facts["lines"] if not line.get("restates"))
        if decided_points != {line["criterion"]: line["after"] for line in lines}:
            yield event.position
