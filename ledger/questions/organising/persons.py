"""The names behind the codes of persons: personal data, shown only to callers who may see them.

Members of a council, of its standing body, and inspectors see names. All others see only codes, and
so do feeds, exports and the command line.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.name_register import ERASED_NAME_LABEL, NameRegister
from ledger.aggregates.role_binding import HeldRole
from ledger.aggregates.season import Season
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.questions.organising.directory import standing_bodies, usable_roles


@dataclass(frozen=True)
class NameAccess:
    """A viewer's permission to see personal names: those of `councils`, or of all councils."""

    councils: frozenset[str] = frozenset()
    all_councils: bool = False

    def sees(self, council: str | None) -> bool:
        """Return whether names in the events of a council may be seen."""
        return council is not None and (self.all_councils or council in self.councils)


NOBODY = NameAccess()
"""Sees no name."""


def name_access_of(ledger: Ledger, person: str, on: date) -> NameAccess:
    """Return which councils' personal names a person may see, given their roles on a day."""
    roles = usable_roles(ledger, person, on)
    councils = {grant.body for grant in roles if grant.role is Role.COUNCIL}
    if any(grant.role is Role.STANDING_BODY for grant in roles):
        standing = standing_bodies(ledger, on).items()
        councils |= {c for c, body in standing if HeldRole(body, Role.STANDING_BODY) in roles}
    return NameAccess(frozenset(councils), any(grant.role is Role.INSPECTOR for grant in roles))


def person_reference(recorded: AnyRecorded) -> str | None:
    """Return the person that a conduct or name-register event refers to; else None."""
    if recorded.stream.partition("/")[0] not in {"conduct", "name-register"}:
        return None
    person: str | None = getattr(recorded.facts, "person", None)
    return person


def names_of(ledger: Ledger, events: Iterable[AnyRecorded], viewer: NameAccess) -> dict[int, str]:
    """Map each event's position to the name of the person it refers to, if `viewer` may see it.

    An erased name is given as `ERASED_NAME_LABEL`. Events that refer to nobody, or to a person
    without a stored name, are left out.
    """
    if viewer == NOBODY:
        return {}
    referring = [
        (event, person) for event in events if (person := person_reference(event)) is not None
    ]
    councils = _councils(ledger, {event.stream for event, _ in referring})
    by_position: dict[int, str] = {}
    for council in sorted({c for c in councils.values() if c and viewer.sees(c)}):
        references = [
            (event.position, person)
            for event, person in referring
            if councils[event.stream] == council
        ]
        names = ledger.names(council, [person for _, person in references])
        by_position |= {
            position: names[person].name or ERASED_NAME_LABEL
            for position, person in references
            if person in names
        }
    return by_position


def stored_names(ledger: Ledger, council: str, viewer: NameAccess) -> dict[str, str]:
    """Return the names that a council's register holds, by reference, if they may be seen."""
    if not viewer.sees(council):
        return {}
    history = ledger.journal.history(NameRegister.stream_id(council))
    persons = {person for recorded in history if (person := person_reference(recorded))}
    entries = ledger.names(council, [*persons])
    return {person: entry.name for person, entry in sorted(entries.items()) if entry.name}


def _councils(ledger: Ledger, streams: Iterable[str]) -> dict[str, str | None]:
    """Return the council whose facts each stream holds: a season's, or the register's own."""
    codes = {stream: stream.split("/")[1] for stream in streams}
    seasons = {Season.stream_id(c) for stream, c in codes.items() if not NameRegister.owns(stream)}
    councils = {s.code(1): s.council or None for s in ledger.states_of(Season, sorted(seasons))}
    return {s: code if NameRegister.owns(s) else councils[code] for s, code in codes.items()}
