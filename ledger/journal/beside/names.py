"""Names of persons (tên người), stored outside the journal so that they can be erased.

Events hold only opaque references. A name is written in the transaction of the event that records
it. `ledger.questions.organising.persons` and `ledger.questions.organising.officials` decide who may
see a name.

The fingerprint of a command does not cover a name, because a short text can be guessed from its
hash. A repeated command with another name therefore gets the first result and changes nothing.
"""

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from psycopg import Connection

from ledger.journal.statements import Write
from ledger.kernel.values import on_one_line

_WRITE = (
    "insert into ledger.names (council, person, name) values (%s, %s, %s)"
    " on conflict (council, person) do update set name = excluded.name"
)
_WRITE_TITLED = (
    "insert into ledger.names (council, person, name, title) values (%s, %s, %s, %s)"
    " on conflict (council, person) do update set title = excluded.title"
)
_WRITE_NEW = (
    "insert into ledger.names (council, person, name)"
    " select %s, * from unnest(%s::text[], %s::text[])"
)


class StoredName(NamedTuple):
    """The stored name of a reference; `name` is None if it was erased, and so is `title`."""

    name: str | None
    title: str | None = None


def name_upsert(council: str, person: str, name: str | None) -> Write:
    """Return the statement that stores the name of a council's reference; None erases it."""
    return _WRITE, (council, person, name)


def title_upsert(council: str, person: str, name: str | None, title: str | None) -> Write:
    """Return the statement that stores a title (chức vụ), and the name if none is stored."""
    return _WRITE_TITLED, (council, person, name, title)


def names_insertion(council: str, new: Mapping[str, str]) -> Write:
    """Return the statement that stores the names of references that had none."""
    return _WRITE_NEW, (council, [*new], [*new.values()])


def read_names(
    connection: Connection[Any], council: str, persons: Sequence[str]
) -> dict[str, StoredName]:
    """Return the stored names of a council's references; unknown references are left out."""
    rows = connection.execute(
        "select person, name, title from ledger.names where council = %s and person = any(%s)",
        (council, list(persons)),
    )
    return {person: StoredName(name and on_one_line(name), title) for person, name, title in rows}


def names_replaced(connection: Connection[Any], council: str, after: int) -> dict[str, str]:
    """Return the names that persons had at a position, where another one has been stored since."""
    rows = connection.execute(
        "select person, name from ledger.earlier_names"
        " where council = %s and until > %s and name is not null order by until desc",
        (council, after),
    )
    return {person: on_one_line(name) for person, name in rows}


class NamedPerson(NamedTuple):
    """A reference of a council with the name behind it."""

    council: str
    person: str
    name: str


# SQL for a name in lower case, without diacritics, between spaces so that whole words match.
_FOLDED = (
    "' ' || translate(lower(regexp_replace(normalize(name, nfd), '[\u0300-\u036f]', '', 'g')),"
    " 'đ', 'd') || ' '"
)
_NAMED = (
    "select council, person, name from ledger.names where name is not null"
    f" and (%(councils)s::text[] is null or council = any(%(councils)s)) and {_FOLDED}"
    " like all (%(words)s) order by name, council, person limit 50"
)


def persons_named(
    connection: Connection[Any], words: Sequence[str], councils: Sequence[str] | None
) -> list[NamedPerson]:
    """Return up to 50 persons whose names have all the `words` (lower case, no diacritics).

    `councils` are those whose names the caller may see, None for all.
    """
    params = {"councils": councils, "words": [f"% {word} %" for word in words]}
    rows = connection.execute(_NAMED, params)
    return [NamedPerson(council, person, on_one_line(name)) for council, person, name in rows]


# "0" sorts right after "/", so each range of stream ids selects one kind of stream.
_NAMING = (
    "select e.notification_id from ledger.events e join ledger.erasable x"
    " on x.position = e.notification_id"
    " where (e.originator_id >= 'conduct/' and e.originator_id < 'conduct0'"
    "  or e.originator_id >= 'name-register/' and e.originator_id < 'name-register0')"
    " and convert_from(x.body, 'UTF8')::jsonb ->> 'person' = %s order by 1"
)
_IN_CONDUCT = (
    "select convert_from(x.body, 'UTF8')::jsonb ->> 'person' from ledger.events e"
    " join ledger.erasable x on x.position = e.notification_id"
    " where e.originator_id >= 'conduct/' and e.originator_id < 'conduct0'"
)


def persons_in_conduct(connection: Connection[Any]) -> frozenset[str]:
    """Return the references of all persons named in disciplinary or criminal cases."""
    return frozenset(person for (person,) in connection.execute(_IN_CONDUCT) if person)


def events_naming(connection: Connection[Any], person: str) -> list[int]:
    """Return the positions of the events that hold a reference to a person, in order."""
    return [position for (position,) in connection.execute(_NAMING, (person,))]
