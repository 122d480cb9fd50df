"""Stable names for the subjects of rules (nội dung quy định), whose clause numbers can vary.

Commands, events and rules refer to a topic, such as `score.review`. `topics.toml` maps it to a
clause of the built-in regulations, and `Regulation.cite` to a clause of any other regulation.
"""

import tomllib
from functools import cache
from importlib.resources import files
from typing import NamedTuple


class Topic(NamedTuple):
    """The subject of a rule: its clause id in the built-in regulations, and a description."""

    clause: str
    says: str


@cache
def topics() -> dict[str, Topic]:
    """Load all topics from `topics.toml`, keyed by dotted name such as `score.review`."""
    parts = tomllib.loads(files(__package__).joinpath("topics.toml").read_text("utf-8"))
    return {
        f"{part}.{name}": Topic(**topic)
        for part, section in parts.items()
        for name, topic in section.items()
    }


class ClauseAbout(str):  # noqa: SLOT000 — a subclass of str cannot have slots with content
    """A clause id of the built-in regulations that also carries the name of its topic.

    Pydantic models and format strings drop the topic, so call `Regulation.cite` before using them.
    """

    topic: str


@cache
def clause_about(topic: str) -> str:
    """Return a topic's clause id in the built-in regulations. Raises KeyError if it is unknown.

    >>> clause_about("score.review"), clause_about("conduct.exclude")
    ('B.II.2', 'B.III.1.2-5+2')
    """
    clause = ClauseAbout(topics()[topic].clause)
    clause.topic = topic
    return clause
