"""Query: how to display an official (cán bộ), a person with a role, to a given reader (ADR 14).

Events hold only a person's code. Names are personal data, so a reader who may not see one
gets a description instead, such as the official's role and workplace («place»).
"""

from collections import defaultdict
from collections.abc import Mapping
from datetime import date
from typing import NamedTuple

from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.beside.names import persons_in_conduct
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.values import on_one_line
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now, people, roles_of, usable_roles
from ledger.questions.organising.persons import name_access_of
from ledger.questions.plain_words import role_with_workplace

_ORDINAL_PREFIX = "người thứ"
_NAMES_SQL = (
    "select person, council, name from ledger.names where name is not null order by council desc"
)


class OfficialName(NamedTuple):
    """The name of somebody who ever had a role, and the council whose register has it."""

    council: str
    name: str


def official_names(ledger: Ledger) -> Mapping[str, OfficialName]:
    """Return the stored names of all who ever had a role; the caller checks who may see them."""

    def ask() -> dict[str, OfficialName]:
        rows = ledger.rows(_NAMES_SQL)
        with_roles = {*ledger.journal.streams(RoleBinding.stream_prefix())} if rows else ()
        return {
            person: OfficialName(council, on_one_line(name))
            for person, council, name in rows
            if RoleBinding.stream_id(person) in with_roles
        }

    return ledger.cache.cached_result("names of officials", ask)


def official_called(ledger: Ledger, person: str, reader: str) -> str:
    """Return the text that `reader` sees instead of an official's code; empty if they had no role.

    Administrators, colleagues and those who may see the council's names get the name. All others
    get the official's workplace. An official without a stored name is shown by role and
    workplace.

    Codes in disciplinary and criminal cases are visible to everybody. So the name of a person in
    such a case is shown only to that person and to those who may see the council's names.
    """
    official = official_names(ledger).get(person)
    if official is None:
        return _labels_by_role(ledger).get(person, "")
    today = ledger.today()
    reader_roles = usable_roles(ledger, reader, today)
    places = [binding.what.body for binding in roles_of(ledger, person).bindings]
    is_close_reader = any(
        grant.role is Role.ADMIN or grant.body in places for grant in reader_roles
    )
    is_close_reader = person == reader or (is_close_reader and person not in _in_conduct(ledger))
    if is_close_reader or name_access_of(ledger, reader, today).sees(official.council):
        return official.name
    names = ledger.cache.cached_result("places", lambda: {**names_now(ledger)})
    return " ".join(["Cán bộ", *(names.get(place, place) for place in places[-1:])])


def _in_conduct(ledger: Ledger) -> frozenset[str]:
    """Return the codes of the persons named in conduct records, such as disciplinary cases."""

    def ask() -> frozenset[str]:
        with ledger.glancing() as connection:
            return persons_in_conduct(connection)

    return ledger.cache.cached_result("persons in conduct", ask)


def _labels_by_role(ledger: Ledger) -> Mapping[str, str]:
    """Label each unnamed official by latest role and workplace, numbering identical labels."""

    def ask() -> dict[str, str]:
        names = names_now(ledger)
        named_officials = official_names(ledger)
        by_label = defaultdict(list)
        for official in people(ledger):
            if official.roles and official.person not in named_officials:
                latest = max(
                    official.roles, key=lambda role: (role.to_day or date.max, role.from_day)
                )
                place = names.get(latest.body, latest.body)
                is_member = latest.role is Role.MEMBER
                label = (
                    f"Cán bộ {place}" if is_member else role_with_workplace(latest.role.viet, place)
                )
                by_label[label].append(
                    (min(role.from_day for role in official.roles), official.person)
                )
        return {
            person: f"{label} ({_ORDINAL_PREFIX} {number})" if len(persons) > 1 else label
            for label, persons in by_label.items()
            for number, (_, person) in enumerate(sorted(persons), start=1)
        }

    return ledger.cache.cached_result("officials by role", ask)


def official_qualifier(ledger: Ledger, person: str, reader: str) -> str:
    """Return what distinguishes an official from colleagues, once role and workplace are shown.

    It is empty for somebody without a stored name who has no such colleague.
    """
    if person in official_names(ledger):
        return official_called(ledger, person, reader)
    match = re.search(rf"\(({_ORDINAL_PREFIX} \d+)\)$", _labels_by_role(ledger).get(person, ""))
    return match[1] if match else ""


def with_official_qualifier(ledger: Ledger, roles: str, person: str, reader: str) -> str:
    """Return the text `roles`, followed by what distinguishes the person from colleagues."""
    apart = official_qualifier(ledger, person, reader)
    return f"{roles} ({apart})" if apart else roles
