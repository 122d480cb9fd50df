"""API keys ("passes") for programs: which paths accept them, and how they are sent.

A reading pass downloads feeds and reports; an acting pass may submit commands. Only the paths for
reading passes send the challenge `Basic`, and not to a browser that follows a link. Power Query
asks for credentials after a 401, but would follow a redirect to a page.
"""

from base64 import b64decode

from starlette.requests import Request

from ledger.accounts.passes.secret import PREFIX
from ledger.kernel import patterns as re

CHALLENGE = 'Basic realm="thidua"'
"""Excel and Power BI can keep a password, but not a bearer token."""
_READING_PASS_PATHS = re.compile(r"/v1/feeds(/|$)|/v1/seasons/[^/]+/reports/")


def accepts_reading_pass(method: str, path: str) -> bool:
    """Return whether a reading pass is accepted here: for reading a feed or a report."""
    return method in {"GET", "HEAD"} and _READING_PASS_PATHS.match(path) is not None


def offers_acting_pass(request: Request) -> bool:
    """Return whether a pass is sent as commands require: as a Bearer token, under `/v1`."""
    header = request.headers.get("authorization", "")
    is_bearer = header.lower().startswith("bearer ") and pass_in(header) is not None
    return is_bearer and request.scope["path"].startswith("/v1/")


def pass_in(authorization: str) -> str | None:
    """Return the pass in a header: any Basic password, or a Bearer token with `PREFIX`; else None.

    >>> pass_in("Bearer thidua_1"), pass_in("Basic YWk6dGhpZHVhXzE="), pass_in("Bearer a.b.c")
    ('thidua_1', 'thidua_1', None)
    """
    scheme, _, credentials = authorization.partition(" ")
    credentials = credentials.strip()
    if scheme.lower() != "basic":
        return (
            credentials if scheme.lower() == "bearer" and credentials.startswith(PREFIX) else None
        )
    try:
        return b64decode(credentials).rpartition(b":")[2].decode("ascii").strip()
    except ValueError:
        return ""


def is_browser_navigation(request: Request) -> bool:
    """Return whether a browser follows a link; over plain HTTP it omits `Sec-Fetch-Mode`."""
    headers = request.headers
    return headers.get("sec-fetch-mode") == "navigate" or "upgrade-insecure-requests" in headers
