"""Queries: the topics of events, and the JSON Schema of each topic's facts."""

from inspect import cleandoc
from typing import Any

from pydantic.json_schema import GenerateJsonSchema

import ledger.aggregates  # noqa: F401 — it fills TOPICS
from ledger.english import english
from ledger.english.descriptions import in_english
from ledger.journal.mapper import UPCASTERS
from ledger.kernel.events import TOPICS
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Value


class TopicListed(Value):
    """A kind of event. `address` is that of the JSON Schema of its facts."""

    topic: str
    name: str
    description: str
    address: str


class TopicList(Value):
    """The kinds of events, by topic."""

    topics: tuple[TopicListed, ...]


def topic_list() -> TopicList:
    """Return the topics with which events are read."""
    return TopicList(
        topics=tuple(
            TopicListed(
                topic=topic,
                name=english(kind.viet_name),
                description=" ".join(cleandoc(kind.__doc__ or "").split("\n\n")[0].split()),
                address=f"/v1/topics/{topic}",
            )
            for topic, kind in sorted(TOPICS.items())
            if topic not in UPCASTERS
        )
    )


def topic_schema(topic: str) -> dict[str, Any]:
    """Return the JSON Schema of a topic's payload in query results.

    Raises Unknown if there is no such topic, or it is an old version that is upcast.
    """
    if topic not in TOPICS or topic in UPCASTERS:
        raise Unknown(f"không có loại sự kiện {topic}; xem /v1/topics")
    schema = in_english(TOPICS[topic].model_json_schema(mode="serialization"))
    return {"$schema": GenerateJsonSchema.schema_dialect, **_as_answered(schema)}


def _as_answered(schema: dict[str, Any]) -> dict[str, Any]:
    """Loosen a schema in place: nullable fields may be absent, and new fields may appear."""
    for record in (schema, *schema.get("$defs", {}).values()):
        if fields := record.get("properties"):
            record.pop("additionalProperties", None)
            nullable = {n for n, f in fields.items() if {"type": "null"} in f.get("anyOf", ())}
            record["required"] = [n for n in record.get("required", ()) if n not in nullable]
    return schema
