"""How an event's class says what it rests on: the last earlier event of some kinds.

    class ScoreVerified(Event, …):
        rests_on = (needs(ScoresAgreed, why="thẩm định kết quả thống nhất tại sự kiện số {}"),)

| If that event is | declared an error | left out of a scenario |
|---|---|---|
| `needs` | this one falls | it falls |
| `steps` | it falls | it stays |
| `cites` | it stays, and is named | it stays, and is named |
| `mentions` | it stays, and is named | it stays |

An event also needs the positions in fields marked `Link`, and the registers of the codes it names.
"""

from collections.abc import Iterator
from functools import partial
from typing import Any, NamedTuple

SameFields = tuple[tuple[str, str], ...]


class Dependence(NamedTuple):
    """The earlier event that an event rests on."""

    topics: tuple[str, ...]
    """Without their versions."""
    why: str
    """In Vietnamese, with `{}` for its number."""
    within: str
    """The field that names its stream, with dots for fields of rows; empty for the own stream."""
    same: SameFields | None
    """Pairs of an own field and one of its fields that agree; None: the `identity` both have."""
    is_needed: bool
    in_scenarios: bool
    only_with: str = ""
    """A field without which the event does not rest on it."""
    unless: str = ""
    """A field with which it does not."""


def needs(
    *kinds: type[Any] | str,
    why: str,
    within: str = "",
    same: SameFields | None = None,
    is_needed: bool = True,
    in_scenarios: bool = True,
) -> Dependence:
    """Rest on the last event of any of some classes, or of topics without their versions."""
    topics = tuple(k if isinstance(k, str) else k.topic.rpartition(".")[0] for k in kinds)
    return Dependence(topics, why, within, same, is_needed, in_scenarios)


def steps(*kinds: type[Any] | str) -> Iterator[Dependence]:
    """Go on from the last event of each kind."""
    return (needs(kind, why="làm tiếp theo sự kiện số {}", in_scenarios=False) for kind in kinds)


cites = partial(needs, is_needed=False)
mentions = partial(needs, why="ghi tiếp sau sự kiện số {}", is_needed=False, in_scenarios=False)

AT_ITS_MEETING = needs("meeting.held", within="meeting", why="làm tại cuộc họp ghi ở sự kiện số {}")
