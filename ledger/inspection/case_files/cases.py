"""Open an inspection case, and control who has access to it.

A case is a folder of evidence and notes, stored outside the journal. Only the inspectors who
were added to it can see it, and only while they hold an inspecting role.
"""

import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from hashlib import sha256
from typing import Any

from psycopg import Connection
from psycopg.rows import class_row

from ledger.inspection.case_files.contents import CaseHeading
from ledger.kernel.actors import Actor, Role
from ledger.kernel.refusals import Conflict, Faults, Invalid, NotAllowed, Refused, Unknown
from ledger.kernel.values import on_one_line, text, viet_count
from ledger.ledger import Ledger
from ledger.questions.organising.directory import people, roles_of, season_listed

INSPECTING_ROLES = frozenset({Role.INSPECTOR, Role.INSPECTORATE})
TITLE_LENGTH = 200
NO_CASE = "không có hồ sơ kiểm tra này"
"""The same message for a missing case and for somebody else's, so as not to reveal cases."""

_CASES_OF_PERSON = """
    select id, title, season, scope, version, c.person, c.at,
           (select count(*) from desk.case_pins where case_id = c.id) as pinned
      from desk.cases c join desk.case_inspectors i on i.case_id = c.id
     where i.person = %s order by c.at desc
"""
_ADD_INSPECTOR = (
    "insert into desk.case_inspectors (case_id, person) values (%s, %s) on conflict do nothing"
)


def inspector_roles(ledger: Ledger, person: str) -> tuple[Actor, ...]:
    """Return the inspecting roles that a person holds today; empty for a non-inspector."""
    roles = roles_of(ledger, person).roles_on(ledger.today())
    return tuple(
        Actor(person=person, body=body, role=role)
        for body, role in roles
        if role in INSPECTING_ROLES
    )


def all_inspectors(ledger: Ledger) -> list[str]:
    """Return everybody who inspects today."""
    candidates = (
        holder.person
        for holder in people(ledger)
        if any(r.role in INSPECTING_ROLES for r in holder.roles)
    )
    return [person for person in candidates if inspector_roles(ledger, person)]


def expect_inspector(ledger: Ledger, person: str) -> None:
    """Raise NotAllowed for somebody who does not inspect today."""
    if not inspector_roles(ledger, person):
        raise NotAllowed("chỉ người đang được giao vai trò thanh tra mới có hồ sơ kiểm tra")


def cases_of(ledger: Ledger, person: str) -> list[CaseHeading]:
    """Return the cases that a person sees, the latest first."""
    if not inspector_roles(ledger, person):
        return []
    with ledger.glancing() as connection:
        cursor = connection.cursor(row_factory=class_row(CaseHeading))
        return cursor.execute(_CASES_OF_PERSON, (person,)).fetchall()


def case_heading(ledger: Ledger, case: str, person: str) -> CaseHeading:
    """Return a case without its contents. Raises Unknown if the person cannot see it."""
    heading = next((heading for heading in cases_of(ledger, person) if heading.id == case), None)
    if heading is None:
        raise Unknown(NO_CASE)
    return heading


@contextmanager
def case_transaction(ledger: Ledger, case: str, person: str) -> Iterator[Connection[Any]]:
    """Yield a connection whose transaction holds the case's write lock.

    Raises Unknown if the person has no access to the case.
    """
    case_heading(ledger, case, person)
    with ledger.glancing() as connection, connection.transaction():
        connection.execute("select from desk.cases where id = %s for update", (case,))
        # Check again under the lock: the person may just have been removed.
        membership_query = "select from desk.case_inspectors where case_id = %s and person = %s"
        if not connection.execute(membership_query, (case, person)).rowcount:
            raise Unknown(NO_CASE)
        yield connection


def random_id() -> str:
    """Return an id that nobody can guess."""
    return secrets.token_hex(8)


def idempotent_id(once: str, *parts: str) -> str:
    """Return an id derived from a form's random token `once`, so that resending is harmless.

    The token is not stored, so the id does not give away a text that is erased later.
    """
    return sha256("\0".join((once or random_id(), *parts)).encode()).hexdigest()[:16]


def checked_text(faults: Faults, raw_text: str, *, field: str, missing: str = "") -> str:
    """Return a user's text as it is stored; if it is invalid, add to `faults` and return "".

    `missing` is the message for an empty text; without it, the text is optional.
    """
    if not raw_text.strip():
        if missing:
            faults.add(Refused(missing, field=field))
        return ""
    try:
        return text(raw_text.replace("\r\n", "\n").strip())
    except Invalid as error:
        faults.add(Refused(error.says, field=field))
        return ""


def open_case(
    ledger: Ledger, person: str, *, title: str, season: str, scope: str = "", once: str = ""
) -> str:
    """Open a case with `person` as its only inspector, and return its id.

    `once` is the web form's random token, so that a form sent twice opens one case. Raises
    NotAllowed if the person is no inspector, and Refused if the input is invalid.
    """
    expect_inspector(ledger, person)
    faults = Faults()
    title, scope = _check_title_and_scope(faults, title, scope)
    try:
        season_listed(ledger, season)
    except Unknown:
        faults.add(Refused("hãy chọn một năm thi đua có trong sổ", field="season"))
    faults.refuse()
    case = idempotent_id(once, person, season, title, scope)
    with ledger.glancing() as connection, connection.transaction():
        is_new = connection.execute(
            "insert into desk.cases (id, title, season, scope, person) values (%s, %s, %s, %s, %s)"
            " on conflict do nothing",
            (case, title, season, scope, person),
        ).rowcount
        if is_new:
            connection.execute(_ADD_INSPECTOR, (case, person))
    if not is_new:
        ledger.journal.wait_replicated()
    return case


def edit_case_heading(
    ledger: Ledger, case: str, person: str, *, title: str, scope: str, version: int
) -> None:
    """Change the title and the scope. Raises Conflict if they changed since `version`."""
    with case_transaction(ledger, case, person) as connection:
        faults = Faults()
        title, scope = _check_title_and_scope(faults, title, scope)
        faults.refuse()
        update = connection.execute(
            "update desk.cases set title = %(title)s, scope = %(scope)s,"
            " version = version + ((title, scope) <> (%(title)s, %(scope)s))::int"
            " where id = %(case)s"
            " and (version = %(version)s or (title, scope) = (%(title)s, %(scope)s))",
            {"title": title, "scope": scope, "case": case, "version": version},
        )
        if not update.rowcount:
            says = "tên hoặc phạm vi vừa được người khác sửa; hãy so với bản mới rồi lưu lại"
            raise Conflict(says, field="version")


def add_inspector(ledger: Ledger, case: str, person: str, fellow: str) -> None:
    """Give `fellow` access to a case. Raises Refused if they are not an inspector today."""
    inspects = fellow in all_inspectors(ledger)
    with case_transaction(ledger, case, person) as connection:
        if not inspects:
            raise Refused("hãy chọn một người đang được giao vai trò thanh tra", field="fellow")
        connection.execute(_ADD_INSPECTOR, (case, fellow))


def remove_inspector(ledger: Ledger, case: str, person: str, fellow: str) -> None:
    """Revoke `fellow`'s access to a case; what they wrote stays.

    Raises Refused if `fellow` is the person themselves, or opened the case.
    """
    opener = case_heading(ledger, case, person).person
    if fellow in {person, opener}:
        raise Refused("không bớt được chính mình hoặc người mở hồ sơ", field="fellow")
    with case_transaction(ledger, case, person) as connection:
        delete_sql = "delete from desk.case_inspectors where case_id = %s and person = %s"
        connection.execute(delete_sql, (case, fellow))


def _check_title_and_scope(faults: Faults, title: str, scope: str) -> tuple[str, str]:
    title = on_one_line(checked_text(faults, title, field="title", missing="hãy đặt tên cho hồ sơ"))
    if len(title) > TITLE_LENGTH:
        faults.add(Refused(f"tên dài nhất là {viet_count(TITLE_LENGTH)} ký tự", field="title"))
    return title, checked_text(faults, scope, field="scope")
