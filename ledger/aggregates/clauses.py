"""The clause of the regulation that each kind of event falls under."""

from ledger.kernel.events import TOPICS, Event
from ledger.kernel.topics import clause_about

CLAUSES: dict[str, str | None] = {
    topic: clause_about(kind.rule_topic) if kind.rule_topic else None
    for topic, kind in TOPICS.items()
}
"""The clause of each topic; None if the guidance has none, or if another law applies.

For an event that may fall under several clauses, it is the usual one; `clause_of` returns the exact
one.
"""


def clause_of(event: Event) -> str | None:
    """Return the clause that an event falls under, which is stored in its envelope."""
    return event.happens_under()
