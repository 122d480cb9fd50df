"""Query: what are the people who hold roles (cán bộ) called, and who may see that (ADR 14)?"""

from collections.abc import Mapping
from typing import NamedTuple

from ledger.actors import Role
from ledger.ledger import Ledger
from ledger.questions.directory import names_now, roles_of
from ledger.questions.persons import seer
from ledger.values import on_one_line

_NAMED = (
    "select person, council, name from ledger.names n where name is not null"
    " and exists (select from ledger.events where originator_id = 'role/' || n.person)"
    " order by council desc"
)


class OfficialName(NamedTuple):
    """The name of somebody who ever had a role, and the council whose register has it."""

    council: str
    name: str


def official_names(ledger: Ledger) -> Mapping[str, OfficialName]:
    """Return the stored names of all who ever had a role; the caller checks who may see them."""

    def ask() -> dict[str, OfficialName]:
        with ledger.glancing() as connection:
            rows = connection.execute(_NAMED).fetchall()
        return {person: OfficialName(council, on_one_line(name)) for person, council, name in rows}

    return ledger.kept.answer({"name-register", "role"}, "names of officials", ask)


def official_called(ledger: Ledger, person: str, reader: str) -> str:
    """Return what a reader is told in place of an official's code; nothing if no name is stored.

    Administrators, colleagues and those who see the council's names get the name. All others get
    the official's place of work.
    """
    stored = official_names(ledger).get(person)
    if stored is None:
        return ""
    today = ledger.today()
    own = roles_of(ledger, reader).held(today)
    places = [binding.what.body for binding in roles_of(ledger, person).bindings]
    near = any(held.role is Role.ADMIN or held.body in places for held in own)
    if near or seer(ledger, reader, today).sees(stored.council):
        return stored.name
    names = ledger.kept.answer({"unit", "body", "council"}, "places", lambda: {**names_now(ledger)})
    return " ".join(["Cán bộ", *(names.get(place, place) for place in places[-1:])])
