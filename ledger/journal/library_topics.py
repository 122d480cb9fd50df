"""Teach the ledger's topics to the `eventsourcing` library, for its followers and filters.

The library takes a topic for the import path of a class, unless a class is registered for it. And a
`Follower` decodes with its own mapper, not the leader's: it sets the stored JSON as the attributes
of that class. So each topic has a subclass of `FollowedEvent`, which decodes that JSON properly.
"""

import json
from typing import Any

from eventsourcing.utils import _type_cache, register_topic

from ledger.journal.mapper import UPCASTERS, decode
from ledger.kernel.events import TOPICS, AnyRecorded


class FollowedEvent:
    """What a `Follower` of the library receives: it has the attributes of a `Recorded`."""

    originator_id: str  # the library's mapper reads this annotation
    recorded: AnyRecorded
    class_version = 2  # so that it calls `upcast_v1_v2`, its only hook into decoding

    @staticmethod
    def upcast_v1_v2(state: dict[str, Any]) -> None:
        """Replace the stored JSON, and the two fields that the mapper added, with the event."""
        del state["originator_id"], state["originator_version"]
        recorded = decode(state["topic"], json.dumps(state).encode())
        state.clear()
        state["recorded"] = recorded

    def __getattr__(self, name: str) -> Any:  # noqa: ANN401 — as in `Recorded`
        """Return an attribute of the decoded event."""
        return getattr(object.__getattribute__(self, "recorded"), name)


def register_topics() -> None:
    """Make `resolve_topic` and `get_topic` work with the stored topics. Call it only once."""
    for topic in {*TOPICS, *UPCASTERS}:
        register_topic(topic, type(topic, (FollowedEvent,), {"TOPIC": topic}))
    # `TOPIC` on these classes would not do: the library registers only one class for a topic.
    _type_cache.update({kind: topic for topic, kind in TOPICS.items()})
