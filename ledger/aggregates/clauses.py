"""Maps events to the clauses of the regulation that cover them, so that records can cite a rule."""

from ledger.kernel.events import Event


def clause_of(event: Event) -> str | None:
    """Return the regulation's clause to store in an event's envelope, or None if none covers it."""
    return event.happens_under()
