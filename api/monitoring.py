"""Monitoring (giám sát): /metrics, and who may see which parts of the service have failed."""

import hmac
from base64 import b64decode
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial, wraps
from ipaddress import ip_address
from typing import Annotated

from anyio import CapacityLimiter, to_thread
from fastapi import APIRouter, Header
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, ledger_of
from api.metrics import Metrics
from api.problems import NotServed
from api.sign_in.cookies import own_cookies
from api.sign_in.identity import Caller, Identity, NotLinked
from api.sign_in.keys import KeysUnavailable
from api.sign_in.person_choosing import is_proxied
from api.sign_in.sessions import session_id
from api.sign_in.tokens import Unauthenticated
from ledger.journal.checking.checked_reads import Damaged
from ledger.ledger import DATABASE_AWAY
from ledger.questions.organising.accounts import is_administrator

MONITORING_PATHS = ("/metrics",)
"""Paths that the guard lets through, because this module asks for credentials of its own."""

_AT_ONCE = 8

router = APIRouter(tags=["health"])


def with_own_threads[**P, T](route: Callable[P, T]) -> Callable[P, Awaitable[T]]:
    """Give a route threads of its own, so that it answers while all others wait for a disk."""
    limiter = CapacityLimiter(_AT_ONCE)

    @wraps(route)
    async def answer(*args: P.args, **kwargs: P.kwargs) -> T:
        return await to_thread.run_sync(partial(route, *args, **kwargs), limiter=limiter)

    return answer


@router.get("/metrics", include_in_schema=False)
@with_own_threads
def metrics(
    request: Request, ledger: CurrentLedger, accept: Annotated[str, Header()] = ""
) -> Response:
    """Return how much is asked and recorded, and how far the transparency log has come."""
    if not knows_secret(request):
        caller = caller_on_open_path(request)
        if caller is None:
            raise NotServed(401, _WHO, headers={"WWW-Authenticate": 'Bearer realm="thidua"'})
        if not is_administrator(ledger, caller.person):
            raise NotServed(403, _WHO)
    counters: Metrics = request.app.state.metrics
    content, media_type = counters.render(accept)
    return Response(content, headers={"Content-Type": media_type})


_WHO = "số đo chỉ mở cho chương trình giám sát (THIDUA_MONITOR_SECRET) và người quản trị sổ cái"


def knows_secret(request: Request) -> bool:
    """Return whether a request shows the secret of the monitoring program."""
    secret: str | None = request.app.state.monitor_secret
    scheme, _, credentials = request.headers.get("authorization", "").partition(" ")
    candidate = credentials.strip().encode() if scheme.lower() == "bearer" else b""
    if scheme.lower() == "basic":  # all that a browser can ask for
        with suppress(ValueError):
            candidate = b64decode(credentials).partition(b":")[2]
    return secret is not None and hmac.compare_digest(candidate, secret.encode())


def is_operator(request: Request) -> bool:
    """Return whether a request shows the secret, or comes from the machine and through no proxy."""
    host = request.client.host if request.client else ""
    return knows_secret(request) or (_loopback(host) and not is_proxied(request))


def may_see_parts(request: Request) -> bool:
    """Return whether a request may learn which part of the service is failing.

    A stranger learns only that the service is not ready. A caller with the monitoring secret may
    know, as may a local one that bypasses the proxy, since it could read the service's log anyway.
    So may an administrator, who can only be recognised while the database is up.
    """
    if is_operator(request):
        return True
    try:
        caller = caller_on_open_path(request)
        return caller is not None and is_administrator(ledger_of(request), caller.person)
    except (Damaged, *DATABASE_AWAY):
        return False


def _loopback(host: str) -> bool:
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return False


def caller_on_open_path(request: Request) -> Caller | None:
    """Identify the caller on a path where the guard does not; None if that fails."""
    identity: Identity = request.app.state.identity
    try:
        caller = identity.caller(
            request.headers.get("authorization"),
            session_id(own_cookies(request)),
            partial(identity.token_holder, request, ledger_of(request)),
        )
        return None if identity.has_choice_ended(caller, request, ledger_of(request)) else caller
    except (Unauthenticated, NotLinked, KeysUnavailable, *DATABASE_AWAY):
        return None
