"""Query: does a new unit or cluster duplicate one with a similar name (ghi trùng)?"""

from collections.abc import Collection, Sequence
from datetime import date

from ledger.aggregates.cluster import ClusterEstablished
from ledger.aggregates.unit import UnitDissolved, UnitRegistered
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.questions.organising.directory import councils_served, standing_bodies
from ledger.text.names import Namesakes

_IN_USE = {
    "unit": """
        select unit, name from reading.unit u where coalesce(to_day >= %(day)s, true) and (
            select bool_or(council = any(%(councils)s) or cardinality(%(councils)s::text[]) = 0)
              from reading.member m join reading.cluster using (cluster)
             where m.unit = u.unit and m.from_day is not null) is not false order by 1""",
    "cluster": """
        select cluster, name from reading.cluster
         where coalesce(to_day >= %(day)s, true) and council = any(%(councils)s) order by 1""",
}


def names_in_use(ledger: Ledger, kind: str, day: date, councils: Collection[str]) -> dict[str, str]:
    """Return by code the names of the units or clusters that have not ended before a day.

    Those of other councils are left out: every ward has its «Tổ dân phố số 5». A unit that was
    never in a cluster always counts. Empty `councils` gives all units, but no cluster.
    """
    with ledger.reading() as connection:
        return dict(connection.execute(_IN_USE[kind], {"day": day, "councils": [*councils]}))


def duplicate_name_warnings(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[str]:
    """Return a Vietnamese warning for each unit or cluster in `events` that may be a duplicate.

    The events are those of one command, recorded or from a dry run. A unit that the same
    command dissolves is not compared.
    """
    new = [
        event for event in events if isinstance(event.facts, UnitRegistered | ClusterEstablished)
    ]
    if not new:
        return []
    first, kind = new[0], new[0].stream.partition("/")[0]
    councils = (
        (first.facts.council,)
        if kind == "cluster"
        else councils_served(ledger, first.by.body, first.on, standing_bodies(ledger, first.on))
    )
    dissolutions = [event for event in events if isinstance(event.facts, UnitDissolved)]
    own_streams = {event.stream for event in (*new, *dissolutions)}
    in_use = names_in_use(ledger, kind, first.facts.from_day, councils)
    namesakes = Namesakes(
        {code: name for code, name in in_use.items() if f"{kind}/{code}" not in own_streams}
    )
    notices = []
    for event in new:
        if matches := namesakes.similar_to(event.facts.name):
            others = ", ".join(f"«{name}»" for name in matches.values())
            notices.append(f"«{event.facts.name}» có thể trùng với {others}")
        namesakes.add(event.stream, event.facts.name)
    return notices
