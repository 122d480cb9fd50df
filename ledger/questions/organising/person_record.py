"""Query: which roles did a person have, and which events are about them?"""

from ledger.aggregates.name_register import ERASED_NAME_LABEL
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.beside.names import events_naming
from ledger.journal.journal import Cut
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import code
from ledger.ledger import Ledger
from ledger.projections.day_order import in_day_order
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    version_view,
)
from ledger.questions.organising.directory import RoleListed
from ledger.questions.organising.persons import NOBODY, NameAccess, names_of


class PersonView(Answer):
    """A person by code: every role ever given, and the events that name the person.

    `name` is there only for callers who may see it.
    """

    person: str
    name: str | None = None
    roles: tuple[RoleListed, ...]
    named_in: tuple[EventTold, ...]


def person(
    ledger: Ledger, person_code: str, *, as_of: Moment = None, to: NameAccess = NOBODY
) -> PersonView:
    """Return a person's roles and the events that name them; the name only if `to` may see it.

    Raises `Unknown` if nothing was recorded about the person by `as_of`.
    """
    cut, moment = ledger.cut(as_of)
    stream = RoleBinding.stream_id(code(person_code))
    history = ledger.journal.history(stream, Cut(cut.position))
    with ledger.glancing() as connection:
        naming = [
            position
            for position in events_naming(connection, person_code)
            if position <= cut.position
        ]
    if not history and not naming:
        raise Unknown(f"sổ cái không có người mang mã {person_code}")
    events = ledger.journal.events_at(naming)
    names = names_of(ledger, events, to).values()
    versions = FactVersions.around(ledger.journal, events, cut)
    hidden = versions.hidden_positions()
    events = in_day_order(event for event in events if event.position not in hidden)
    return PersonView(
        as_of=cut_view(moment),
        person=person_code,
        name=next((name for name in names if name != ERASED_NAME_LABEL), next(iter(names), None)),
        roles=tuple(
            RoleListed.of(binding) for binding in RoleBinding.folded(stream, history).bindings
        ),
        named_in=tuple(version_view(event, versions) for event in events),
    )
