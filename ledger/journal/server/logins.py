"""The service's database role and password, if only the owner's address is configured.

The password is set when the role is created and never changed automatically, because another
service may be using it. It is stored in the data directory.
"""

from pathlib import Path
from typing import NamedTuple

import psycopg
from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.journal.server.addresses import for_role
from ledger.journal.server.connecting import connect, login_refusal, reason
from ledger.journal.server.passwords import (
    Login,
    new_password,
    password_file,
    store_login,
    stored_login,
)
from ledger.journal.server.programs import SetupProblem
from ledger.journal.server.roles import (
    APP_ROLE,
    make_role,
    other_databases_of,
    role_exists,
    role_of,
    serving,
    set_password,
)

_LOCK = 7_271_900_004


class PasswordUnknown(SetupProblem):
    """The service's role exists, but its password is not known here. In Vietnamese."""


class ServiceLogin(NamedTuple):
    """The role that the service uses for a database, and the address with which it logs in."""

    role: str
    address: str


def service_login(owner: str, data: Path) -> ServiceLogin:
    """Return the service's login; if none is known, use a role made for this database.

    An existing role of the database is preferred: the one whose password is stored, or one that
    needs none. Raises PasswordUnknown or RoleMissing if an administrator must act first, and
    psycopg.OperationalError if the server accepts no logins now, so that the password is
    untested.
    """
    if login := stored_login(data):
        service = _service(owner, data, login.role, login)
        if _login_refusal(service) is None:
            return service
    with connect(owner, autocommit=True) as connection:
        connection.execute("select pg_advisory_lock(%s)", (_LOCK,))  # two starts at once create one
        login = stored_login(data)
        own_role = role_of(_database(connection))
        earlier_roles = [role for role in serving(connection) if role.startswith(APP_ROLE)]
        stored_roles = [login.role] if login else []
        refusals = []
        for role in dict.fromkeys([*stored_roles, own_role, *earlier_roles]):
            if not role_exists(connection, role):
                continue
            service = _service(owner, data, role, login)
            if (says := _login_refusal(service)) is None:
                return service
            refusals.append(says)
        if role_exists(connection, own_role):
            raise PasswordUnknown(
                f"vai trò «{own_role}» của dịch vụ đã có trên máy chủ cơ sở dữ liệu, "
                "nhưng không vào "
                f"được bằng mật khẩu giữ tại {password_file(data)} ({'; '.join(refusals)}). "
                f"Nếu dịch vụ "
                "còn chạy ở máy khác, hãy chép tệp đó từ thư mục dữ liệu của máy ấy; nếu không, "
                "chạy «thidua migrate --new-password» để đặt mật khẩu mới"
            )
        if login is None or login.role != own_role:  # else an earlier start could not create it
            login = Login(own_role, new_password())
            store_login(data, login)
        make_role(connection, own_role, login.password)
    return _service(owner, data, own_role, login)


def renew_password(owner: str, data: Path) -> list[str]:
    """Give the service's role a new password; return the other databases that use the role.

    A running service continues: its open connections stay open, and for new ones it reads the
    new password from the file. Raises RoleMissing, which says who must run which statement, if
    the owner may not change the password.
    """
    with connect(owner, autocommit=True) as connection:
        connection.execute("select pg_advisory_lock(%s)", (_LOCK,))
        login = stored_login(data)
        role = role_of(_database(connection))
        if login and role_exists(connection, login.role):
            service = _service(owner, data, login.role, login)
            role = login.role if _login_refusal(service) is None else role
        login = Login(role, new_password())
        # Store it before the server changes; until then, logins fall back to the old password.
        store_login(data, login)
        if role_exists(connection, role):
            set_password(connection, role, login.password)
        else:
            make_role(connection, role, login.password)
        return other_databases_of(connection, role)


def _service(owner: str, data: Path, role: str, login: Login | None) -> ServiceLogin:
    """Return the owner's address with another role, and with its password if that is stored."""
    if login and login.role == role:
        return ServiceLogin(
            role, for_role(owner, role, login.password, passfile=str(password_file(data)))
        )
    return ServiceLogin(role, for_role(owner, role))


def _login_refusal(service: ServiceLogin) -> str | None:
    """Try a login; return None if it works, or the server's message if it is refused.

    A failure that may be temporary is raised as psycopg.OperationalError.
    """
    try:
        connect(service.address).close()
    except psycopg.OperationalError as error:
        if login_refusal(error) is None:
            raise
        return reason(error)
    return None


def _database(connection: Connection[TupleRow]) -> str:
    ((name,),) = connection.execute("select current_database()::text").fetchall()
    return str(name)
