"""Check that the scorecard matches the council's decision on a disagreement."""

from collections.abc import Iterator, Sequence
from typing import Any

from ledger.audit.evidence.card import valid_events
from ledger.audit.evidence.events import BundleEvent

DECIDED = "dispute.council-decision-issued.v1"
DETERMINED = "scorecard.council-score-determined.v1"


def last_decision(events: Sequence[BundleEvent], stream: str) -> dict[str, Any] | None:
    """Return the last valid decision on a disagreement; None if there is none."""
    history = valid_events([event for event in events if event.stream == stream])
    decisions = [event for event in history if event.topic == DECIDED]
    if not decisions:
        return None
    last = decisions[-1]
    effects = last.facts.get("effects", [])
    return {"effects": effects, "outcome": last.facts["outcome"], "position": last.position}


def departures_from_decision(
    events: Sequence[BundleEvent], card: Sequence[BundleEvent], unit: str
) -> Iterator[int]:
    """Yield the positions of a scorecard's events that differ from the council's decision."""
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
