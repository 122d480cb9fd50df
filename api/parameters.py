"""Query parameters that a route does not use, such as a misspelt `asof`.

Without them a request asks another question, so the answer names them. With the header
`Prefer: handling=strict` (RFC 7240, 4.4) the request is refused instead.
"""

from collections.abc import Collection, Mapping, Sequence
from typing import get_origin
from urllib.parse import quote
from urllib.request import parse_http_list

from fastapi.dependencies.utils import get_flat_params
from fastapi.params import Query
from fastapi.routing import APIRoute
from starlette.datastructures import Headers, MutableHeaders, QueryParams
from starlette.routing import BaseRoute
from starlette.types import Message, Scope, Send

from api.problems import NotServed, field_problem, pointer
from ledger.kernel.fields import plain
from ledger.kernel.refusals import Fault, together

IGNORED = "Ledger-Ignored-Parameters"
_NAME_SHOWN, _NAMES_SHOWN = 40, 10


def is_strict(prefer: str) -> bool:
    """Tell whether a header Prefer asks to refuse what would be ignored.

    Of several preferences for `handling`, the first counts (RFC 7240, 2).

    >>> is_strict('wait=5, handling="strict"'), is_strict("handling=lenient")
    (True, False)
    """
    for preference in parse_http_list(prefer.lower()):
        name, _, value = preference.partition(";")[0].partition("=")
        if name.strip() == "handling":
            return value.strip() in {"strict", '"strict"'}
    return False


def naming_ignored(route: BaseRoute, scope: Scope, send: Send) -> Send:
    """Return a `send` that names what a route of the API ignores. NotServed: it is strict (422).

    Of a parameter that takes one value and is given several, all but the last are ignored.
    """
    if not (scope["query_string"] and isinstance(route, APIRoute) and route.include_in_schema):
        return send
    query, taken = QueryParams(scope["query_string"]), _taken(route)
    unknown = [name for name in query if name and name not in taken]
    twice = [n for n, is_list in taken.items() if not is_list and len({*query.getlist(n)}) > 1]
    if not (unknown or twice):
        return send
    if is_strict(",".join(Headers(scope=scope).getlist("prefer"))):
        raise not_taken("địa chỉ này", unknown, twice, taken)

    async def naming(message: Message) -> None:
        if message["type"] == "http.response.start":
            headers = MutableHeaders(scope=message)
            headers.setdefault(IGNORED, listed([*unknown, *twice]))  # a feed may name more
            headers.add_vary_header("Prefer")
        await send(message)

    return naming


def _taken(route: APIRoute) -> Mapping[str, bool]:
    """Return the names of a route's query parameters, and whether each takes several values."""
    return {
        field.alias: get_origin(plain(field.field_info.annotation)) in {list, tuple, set, frozenset}
        for field in get_flat_params(route.dependant)
        if isinstance(field.field_info, Query)
    }


def listed(names: Sequence[str]) -> str:
    """Return names as the value of the header that tells them."""
    return ", ".join(quote(name[:_NAME_SHOWN], safe="") for name in names[:_NAMES_SHOWN])


def not_taken(
    what: str, unknown: Sequence[str], twice: Sequence[str], accepted: Collection[str]
) -> NotServed:
    """Return the refusal of parameters that `what` does not take, or takes only once (422)."""
    errors = [
        field_problem(
            Fault(f"{what} không nhận tham số {name}", code="not-taken", expected=tuple(accepted)),
            pointer(("query", name)),
        ).model_copy(update={"expected": tuple(accepted)})  # programs read it even if it is empty
        for name in dict.fromkeys(name[:_NAME_SHOWN] for name in unknown)
    ]
    errors += [
        field_problem(Fault(f"{name} chỉ nhận một giá trị", code="duplicate"), f"/query/{name}")
        for name in twice
    ]
    names = ", ".join(accepted) or "không có"
    says = f"{together([error.says for error in errors])}; các tham số được nhận: {names}"
    return NotServed(422, says, errors=errors)
