"""Maps events to the clauses of the regulation that cover them, so that records can cite a rule."""

from ledger.kernel.events import TOPICS, Event
from ledger.kernel.topics import clause_about

CLAUSES: dict[str, str | None] = {
    topic: clause_about(kind.rule_topic) if kind.rule_topic else None
    for topic, kind in TOPICS.items()
}
"""The clause for each event type, by topic. None if the guidance has none, or another law applies.

If an event type can fall under several clauses, this is the usual clause. `clause_of` returns the
exact clause for a given event.
"""


def clause_of(event: Event) -> str | None:
    """Return the regulation's clause to store in an event's envelope, or None if none covers it."""
    return event.happens_under()
