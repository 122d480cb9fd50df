"""Cookies that another host in the same domain cannot forge.

Any host may set a cookie for its whole domain (cookie tossing), and so sign a visitor in as
somebody else on a sibling host. Only a name that begins with `__Host-` is safe from that.
"""

from collections.abc import Mapping

from starlette.requests import Request, cookie_parser

HOST_PREFIX = "__Host-"
"""Browsers take a cookie with this prefix only over TLS, for the very host that sets it."""


def over_tls(request: Request) -> bool:
    """Return whether the browser reaches the service over TLS, directly or through a proxy."""
    return bool(request.app.state.identity.secure) or request.scope["scheme"] == "https"


def own_cookies(request: Request) -> Mapping[str, str]:
    """Return a request's cookies; over TLS, only those that this host has set."""
    if not over_tls(request):
        return request.cookies
    pairs = ";".join(request.headers.getlist("cookie")).split(";")
    # Starlette strips a no-break space before a name too; to a browser that name has no prefix.
    return cookie_parser(
        ";".join(pair for pair in pairs if pair.lstrip(" ").startswith(HOST_PREFIX))
    )
