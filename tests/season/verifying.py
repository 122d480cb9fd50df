"""A ledger as the verifier of evidence bundles reads it."""

import json

from ledger.audit.evidence.card import mismatched_totals
from ledger.audit.evidence.decisions import departures_from_decision
from ledger.audit.evidence.events import BundleEvent


def shown(ledger):
    """Return all events as a verifier has them once their proofs are checked."""
    with ledger.reading() as connection:
        rows = connection.execute(
            "select notification_id, state from ledger.events order by notification_id"
        ).fetchall()
    return [BundleEvent(position, None, json.loads(bytes(state)), None) for position, state in rows]


def figures_add_up(ledger, cards):
    """Expect that the verifier finds nothing wrong with the events of some cards."""
    events = shown(ledger) if cards else []
    for stream in cards:
        history = [event for event in events if event.stream == stream]
        faults = [
            *mismatched_totals(history),
            *departures_from_decision(events, history, stream.split("/")[2]),
        ]
        assert not faults, f"a bundle of {stream} would not verify: {faults}"
