"""Topics (nội dung quy định): what a rule is about, and the regulation's clause for it.

Acts, events and rules name a topic in the code, such as `score.review`. The table in `topics.toml`
gives its clause in the shipped regulations, and `Regulation.cite` that in any other.
"""

import tomllib
from functools import cache
from importlib.resources import files
from typing import NamedTuple


class Topic(NamedTuple):
    """The subject of a clause."""

    clause: str
    says: str


@cache
def topics() -> dict[str, Topic]:
    """Return every topic by its name."""
    parts = tomllib.loads(files(__package__).joinpath("topics.toml").read_text("utf-8"))
    return {
        f"{part}.{name}": Topic(**topic) for part, of in parts.items() for name, topic in of.items()
    }


class ClauseAbout(str):  # noqa: SLOT000 — a subclass of str cannot have slots with content
    """The id of a clause in the shipped regulations, which remembers its topic.

    Pydantic models and format strings keep only the id, so call `Regulation.cite` before them.
    """

    topic: str


@cache
def clause_about(topic: str) -> str:
    """Return the clause for a topic. KeyError: there is no such topic.

    >>> clause_about("score.review"), clause_about("conduct.exclude")
    ('B.II.2', 'B.III.1.2-5+2')
    """
    clause = ClauseAbout(topics()[topic].clause)
    clause.topic = topic
    return clause
