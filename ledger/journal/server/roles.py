"""The database roles of the service. Their rights are defined in the migrations only.

A role belongs to the whole server, so each database has its own role. The roles of a database are
those that may insert events there.
"""

import re
from collections.abc import Iterable
from hashlib import sha256
from typing import Any

import psycopg
from psycopg import Connection
from psycopg.rows import tuple_row
from psycopg.sql import SQL, Composable, Identifier, Literal

from ledger.journal.server.programs import SetupProblem

APP_ROLE = "thidua_app"
"""The name of the service's role in the migrations, and in databases without a role of their own.
"""

_NAME_BYTES = 63
"""PostgreSQL truncates longer names."""
_RIGHT = re.compile(r"^(?:grant|revoke)\b[^;]*;", re.MULTILINE)
_TO_SERVICE = re.compile(rf"^grant\b[^;]*\b{APP_ROLE};", re.MULTILINE)


class RoleMissing(SetupProblem):
    """The service has no role and the owner may not create one; says who must run what."""


def role_of(database: str) -> str:
    """Return the name of the role that is made for one database.

    >>> role_of("thidua")
    'thidua_app_thidua'
    """
    name = f"{APP_ROLE}_{database}"
    if len(name.encode()) <= _NAME_BYTES and name.isprintable():
        return name
    return f"{APP_ROLE}_{sha256(database.encode()).hexdigest()[:16]}"


def serving(connection: Connection[Any]) -> list[str]:
    """Return the roles that may add events to this database; none if it holds no ledger yet."""
    cursor = connection.cursor(row_factory=tuple_row).execute(
        "select distinct r.rolname from pg_class c, aclexplode(c.relacl) a, pg_roles r"
        " where c.oid = to_regclass('ledger.events') and a.privilege_type = 'INSERT'"
        " and r.oid = a.grantee and a.grantee <> c.relowner order by 1"
    )
    return [name for (name,) in cursor]


def role_exists(connection: Connection[Any], role: str) -> bool:
    """Return whether the server has a role."""
    cursor = connection.execute("select from pg_roles where rolname = %s", (role,))
    return cursor.rowcount > 0


def make_role(connection: Connection[Any], role: str, password: str | None) -> None:
    """Create a role unless the server has it; an existing one keeps its password.

    Raises RoleMissing if the owner may not create it.
    """
    if role_exists(connection, role):
        return
    statement = SQL("create role {} login").format(Identifier(role))
    try:
        connection.execute(statement + _password_clause(connection, role, password))
    except psycopg.errors.DuplicateObject, psycopg.errors.UniqueViolation:
        return  # another process created it first
    except psycopg.errors.InsufficientPrivilege:
        raise RoleMissing(_advice_for_admin(connection, role, statement, password)) from None


def set_password(connection: Connection[Any], role: str, password: str) -> None:
    """Change the password of a role. Raises RoleMissing if the owner may not do that."""
    statement = SQL("alter role {}").format(Identifier(role))
    try:
        connection.execute(statement + _password_clause(connection, role, password))
    except psycopg.errors.InsufficientPrivilege:
        raise RoleMissing(_advice_for_admin(connection, role, statement, password)) from None


def other_databases_of(connection: Connection[Any], role: str) -> list[str]:
    """Return the other databases of the server in which a role has rights."""
    cursor = connection.cursor(row_factory=tuple_row).execute(
        "select distinct d.datname from pg_shdepend s join pg_database d on d.oid = s.dbid"
        " where s.refclassid = 'pg_authid'::regclass and s.refobjid = to_regrole(%s)::oid"
        " and d.datname <> current_database() order by 1",
        (Identifier(role).as_string(connection),),
    )
    return [name for (name,) in cursor]


def without_rights(text: str) -> str:
    """Return the text of a migration without the statements that grant rights to the service."""
    return _TO_SERVICE.sub("", text)


_CURRENT_RIGHTS_HASH = """
    with ours as (select oid, relname, relacl from pg_class where relnamespace = %(ledger)s)
    select coalesce(md5(string_agg(acl, ' ' order by acl)), '') from (
        select relname || relacl::text from ours
        union all
        select relname || relacl::text from pg_class where relnamespace = to_regnamespace('desk')
        union all
        select relname || attname || attacl::text from ours join pg_attribute on attrelid = ours.oid
        union all
        select oid::regprocedure::text || proacl::text from pg_proc where pronamespace = %(ledger)s
        union all
        select nspname || nspacl::text from pg_namespace
         where nspname in ('ledger', 'reading', 'desk')
    ) rights (acl)
""".replace("%(ledger)s", "to_regnamespace('ledger')")


def grant(connection: Connection[Any], migrations: Iterable[str], roles: Iterable[str]) -> None:
    """Give roles all rights that the migrations grant, without those that they revoke later.

    This runs whenever the rights differ from what it set last, for example after a restore without
    them. Otherwise nothing is written, because a running service would have to plan its queries
    again.
    """
    rights = [right for text in migrations for right in _RIGHT.findall(text)]
    of_service = "\n".join(right for right in rights if _TO_SERVICE.match(right))
    to_run = [right for right in rights if not _TO_SERVICE.match(right)]
    role_names = [Identifier(role).as_string(connection) for role in roles]
    to_run += [of_service.replace(APP_ROLE, name) for name in role_names]
    statements = "\n".join(to_run)
    if not statements or _rights_hash(connection, statements) == _stored_rights_hash(connection):
        return
    connection.execute(statements.encode())
    mark = Literal(_rights_hash(connection, statements))
    connection.execute(SQL("comment on table public.migrations is {}").format(mark))


def _rights_hash(connection: Connection[Any], statements: str) -> str:
    """Return a hash of the current rights and of those to be granted."""
    ((standing,),) = connection.execute(_CURRENT_RIGHTS_HASH).fetchall()
    return f"rights {sha256(f'{standing} {statements}'.encode()).hexdigest()}"


def _stored_rights_hash(connection: Connection[Any]) -> str | None:
    query = "select obj_description('public.migrations'::regclass, 'pg_class')"
    ((mark,),) = connection.execute(query).fetchall()
    return None if mark is None else str(mark)


def _password_clause(connection: Connection[Any], role: str, password: str | None) -> Composable:
    """Return the SQL that sets a password by its hash, as logs and screens may show statements."""
    if password is None:
        return SQL("")
    digest = connection.pgconn.encrypt_password(password.encode(), role.encode())
    return SQL(" password {}").format(Literal(digest.decode()))


def _advice_for_admin(
    connection: Connection[Any], role: str, statement: Composable, password: str | None
) -> str:
    cursor = connection.cursor(row_factory=tuple_row).execute(
        "select current_user::text, current_database()::text"
    )
    ((owner, database),) = cursor.fetchall()
    connecting = SQL("grant connect on database {} to {}").format(
        Identifier(database), Identifier(role)
    )
    statements = (statement + _password_clause(connection, role, password), connecting)
    return (
        f"vai trò «{owner}» của chủ cơ sở dữ liệu không được lập hay sửa vai trò «{role}» của dịch "
        "vụ; người quản trị máy chủ PostgreSQL hãy chạy hai lệnh sau, rồi chạy lại chương trình:\n"
        + "\n".join(f"    {each.as_string(connection)};" for each in statements)
    )
