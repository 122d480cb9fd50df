"""Declarations of the earlier events that an event depends on.

When an event is voided, or left out of a what-if scenario, the ledger must know which later events
go with it. So each event class declares its dependencies, each on the latest earlier event of
certain types:

    class ScoreVerified(Event, …):
        rests_on = (needs(ScoresAgreed, why="thẩm định kết quả thống nhất tại sự kiện số {}"),)

What happens to the dependent event:

| Declared with | If the earlier event is voided | If it is left out of a scenario |
|---|---|---|
| `needs` | voided too | left out too |
| `steps` | voided too | stays |
| `cites` | stays, and is reported | stays, and is reported |
| `mentions` | stays, and is reported | stays |

An event also needs the events whose positions are in its fields marked `Link`, and the events that
registered the codes it refers to.
"""

from collections.abc import Iterator
from functools import partial
from typing import Any, NamedTuple

SameFields = tuple[tuple[str, str], ...]


class Dependence(NamedTuple):
    """A rule for finding the earlier event that an event depends on."""

    topics: tuple[str, ...]
    """The possible topics of the earlier event, without their version suffixes."""
    why: str
    """The reason for the dependency in Vietnamese, with `{}` for the earlier event's position."""
    stream_field: str
    """The field that names the earlier event's stream. Empty for the same stream.

    A dotted name refers to a field of nested rows.
    """
    matching_fields: SameFields | None
    """Pairs (field of this event, field of the earlier event) whose values must be equal.

    None means the `identity` fields that both events have.
    """
    is_needed: bool
    in_scenarios: bool
    only_with: str = ""
    """If given, the dependency applies only when this field of the event is set."""
    unless: str = ""
    """If given, the dependency does not apply when this field of the event is set."""


def needs(
    *kinds: type[Any] | str,
    why: str,
    within: str = "",
    same: SameFields | None = None,
    is_needed: bool = True,
    in_scenarios: bool = True,
) -> Dependence:
    """Declare that an event depends on the latest earlier event of any of these types.

    `kinds` are event classes, or topics without a version suffix. With `is_needed`, voiding the
    earlier event voids the dependent event too. With `in_scenarios`, the dependency also applies
    when a what-if scenario leaves the earlier event out. For `within` and `same`, see
    `Dependence.stream_field` and `Dependence.matching_fields`.
    """
    topics = tuple(k if isinstance(k, str) else k.topic.rpartition(".")[0] for k in kinds)
    return Dependence(topics, why, within, same, is_needed, in_scenarios)


def steps(*kinds: type[Any] | str) -> Iterator[Dependence]:
    """Declare that an event continues a procedure from the latest event of each of these types.

    Voiding such an earlier event voids this event too. Leaving it out of a what-if scenario does
    not.
    """
    return (needs(kind, why="làm tiếp theo sự kiện số {}", in_scenarios=False) for kind in kinds)


cites = partial(needs, is_needed=False)
mentions = partial(needs, why="ghi tiếp sau sự kiện số {}", is_needed=False, in_scenarios=False)

AT_ITS_MEETING = needs("meeting.held", within="meeting", why="làm tại cuộc họp ghi ở sự kiện số {}")
