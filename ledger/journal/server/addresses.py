"""Derive one PostgreSQL address from another, with all its hosts and parameters."""

import os
from itertools import cycle
from urllib.parse import quote, urlencode

from psycopg.conninfo import conninfo_to_dict, make_conninfo
from psycopg.pq import Conninfo

from ledger.journal.server.connecting import connect

_OWNER_CREDENTIALS = {
    "user", "password", "passfile", "service", "sslcert", "sslkey", "sslpassword",
    "scram_client_key", "scram_server_key", "oauth_client_secret", "sslcertmode",
}  # fmt: skip
"""The parameters with which the owner logs in."""


def for_role(owner: str, role: str, password: str | None = None, **extra: str) -> str:
    """Return the address of the owner's database for another role of this program."""
    parts = conninfo_to_dict(owner) | {"user": role, "password": password, **extra}
    return make_conninfo("", **parts | {"dbname": _parts(owner).get("dbname")})


def for_database(server: str, database: str) -> str:
    """Return the address of another database of the same server."""
    return make_conninfo(server, dbname=database)


def address_for(owner: str, role: str, password: str | None) -> str:
    """Return a role's database URL for somebody who lacks our environment and credentials."""
    with connect(owner) as connection:
        info = connection.info
        parts = {"host": info.host, "port": str(info.port), **_parts(owner), "dbname": info.dbname}
        if "service" in parts:  # only libpq reads that file; what we add to an address is left out
            our_params = connection.address.keys() - conninfo_to_dict(owner).keys()
            parts |= {
                name: value
                for name, value in info.get_parameters().items()
                if name not in our_params
            }
    login = quote(role, safe="") + (f":{quote(password, safe='')}" if password else "")
    servers = ",".join(
        f"[{quote(host, safe=':')}]:{port}" if ":" in host else f"{quote(host, safe='')}:{port}"
        for host, port in _servers(parts)
    )
    rest = sorted(parts.keys() - _OWNER_CREDENTIALS - {"host", "port", "dbname"})
    query = urlencode({name: parts[name] for name in rest}, quote_via=quote)
    return f"postgresql://{login}@{servers}/{quote(parts['dbname'], safe='')}?{query}".rstrip("?")


def same_database(address: str, other: str) -> bool:
    """Return whether two addresses have the database's name and a server in common.

    >>> same_database("postgresql://a,b/kho", "host=b port=5432 dbname=kho")
    True
    """
    first, second = _parts(address), _parts(other)
    common = set(_servers(first)) & set(_servers(second))
    return bool(common) and first.get("dbname") == second.get("dbname")


def servers_of(address: str) -> list[tuple[str, str]]:
    """Return the host and the port of each server of an address.

    >>> servers_of("host=a,b port=5433")
    [('a', '5433'), ('b', '5433')]
    """
    return _servers(_parts(address))


def _parts(address: str) -> dict[str, str]:
    """Return an address's parameters, with those that libpq takes from the environment."""
    variables = {o.keyword.decode(): o.envvar.decode() for o in Conninfo.get_defaults() if o.envvar}
    parts = {name: os.environ[v] for name, v in variables.items() if os.environ.get(v)}
    parts |= {name: str(value) for name, value in conninfo_to_dict(address).items()}
    for name, default in (("dbname", "user"), ("host", "hostaddr")):
        if default in parts and "service" not in parts:
            parts.setdefault(name, parts[default])
    return parts


def _servers(parts: dict[str, str]) -> list[tuple[str, str]]:
    ports = cycle(parts.get("port", "").split(","))
    return [(host, next(ports) or "5432") for host in parts.get("host", "").split(",")]
