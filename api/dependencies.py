"""FastAPI dependencies that routes share: the ledger, the caller, and the point in time.

`CurrentLedger` injects the ledger, `By` the authenticated caller, `CurrentActor` the caller in the
role named by `Acting-As`, and `RequestedCut` the «cut»: `as_of` (recorded until) and `valid_on`
(effective until). A `body` is an organisation, and a «pass» is an API key.
"""

from contextvars import ContextVar
from datetime import date, datetime
from hashlib import sha256
from typing import Annotated, Any, NamedTuple
from urllib.parse import urlencode

from fastapi import APIRouter, Depends, Header, Query
from fastapi.routing import APIRoute
from pydantic import BeforeValidator, Field
from pydantic_core import PydanticCustomError
from starlette.requests import Request
from starlette.responses import Response

from api.conditional_requests import if_match_versions
from api.problems import NotServed
from api.sign_in.identity import Caller, Identity
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import NotAllowed
from ledger.ledger import Ledger
from ledger.questions.answer import Answer
from ledger.questions.cuts import IsoDay, WrittenMoment
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.organising.persons import NameAccess, name_access_of

_ROLES = "|".join(role.value for role in Role)
ROLE_OF_BODY = rf"^[A-Za-z0-9][A-Za-z0-9._-]{{0,63}}:({_ROLES})$"
_QUOTED = re.compile(r'"([^"\\]*)"(?:;[ -~]*)?')
_WHO_MAY_READ = both(
    "chỉ người đang được giao một vai trò mới được xem sổ cái",
    "This person holds no role today, so cannot use the ledger.",
)

AsOf = Annotated[
    WrittenMoment | None,
    Query(description="Đã ghi vào sổ đến đâu: một vị trí, hoặc một thời điểm RFC 3339 có múi giờ."),
]
ValidOn = Annotated[IsoDay | None, Query(description="Chỉ tính các việc đến hết ngày này.")]


class QueryCut(NamedTuple):
    """The point in time that a query asks about."""

    as_of: int | datetime | None
    valid_on: date | None


async def _cut(as_of: AsOf = None, valid_on: ValidOn = None) -> QueryCut:
    return QueryCut(as_of, valid_on)


def ledger_of(request: Request) -> Ledger:
    """Return the ledger that is served."""
    ledger: Ledger = request.app.state.ledger
    return ledger


def service_address(request: Request) -> str:
    """Return the address at which browsers reach this service."""
    identity: Identity = request.app.state.identity
    return identity.public_url or str(request.base_url).rstrip("/")


def caller_of(request: Request) -> Caller:
    """Return the caller whom the guard identified."""
    caller: Caller | None = getattr(request.state, "caller", None)
    if caller is None:
        raise NotServed(401, "hãy đăng nhập để xem trang này; chương trình thì gửi thẻ truy cập")
    return caller


# Dependencies that never block are `async`, because FastAPI runs all others in a thread.


async def _ledger(request: Request) -> Ledger:
    return ledger_of(request)


async def _caller(request: Request) -> Caller:
    return caller_of(request)


CurrentLedger = Annotated[Ledger, Depends(_ledger)]
RequestedCut = Annotated[QueryCut, Depends(_cut)]
By = Annotated[Caller, Depends(_caller)]


async def require_reader(request: Request) -> None:
    """Allow reading only for people with a role today. NotAllowed: the caller has none."""
    if not caller_of(request).may_read:
        raise NotAllowed(_WHO_MAY_READ)
    _READABLE_LEDGER.set(ledger_of(request))


_READABLE_LEDGER: ContextVar[Ledger | None] = ContextVar("read", default=None)
"""The ledger that the caller of this request may read."""
_READERS: dict[str, Any] = {"dependencies": [Depends(require_reader)]}


def page_router(prefix: str = "", route_class: type[APIRoute] = APIRoute) -> APIRouter:
    """Return a router for pages, which only people with a role may read."""
    return APIRouter(prefix=prefix, include_in_schema=False, route_class=route_class, **_READERS)


def api_router(prefix: str, tag: str, route_class: type[APIRoute] = APIRoute) -> APIRouter:
    """Return a router for a part of the API that only people with a role may read."""
    return APIRouter(prefix=prefix, tags=[tag], route_class=route_class, **_READERS)


def _seer(ledger: CurrentLedger, caller: By) -> NameAccess:
    return name_access_of(ledger, caller.person, ledger.today())


CurrentSeer = Annotated[NameAccess, Depends(_seer)]
"""The persons whose names the caller may see, according to the caller's roles today."""


async def _acting(
    caller: By,
    acting_as: Annotated[
        str,
        Header(
            pattern=ROLE_OF_BODY,
            description="Làm với tư cách nào: CƠ_QUAN:VAI_TRÒ.",
            examples=["VP:STANDING_BODY"],
        ),
    ],
) -> Actor:
    return actor_in_role(caller, acting_as)


def actor_in_role(caller: Caller, acting_as: str) -> Actor:
    """Return the caller as an actor in the role `BODY:ROLE`.

    Raises NotAllowed if the caller uses an API key that was issued for another role.
    """
    body, _, role = acting_as.partition(":")
    actor = Actor(person=caller.person, body=body, role=Role(role))
    if caller.acting_pass and actor != (holder := caller.acting_pass.actor):
        raise NotAllowed(
            both(
                f"khóa này chỉ dùng với «Acting-As: {holder.body}:{holder.role.value}»",
                f"This pass works only with Acting-As: {holder.body}:{holder.role.value}.",
            )
        )
    return actor


CurrentActor = Annotated[Actor, Depends(_acting)]


def actor_from_header(request: Request) -> Actor | None:
    """Return the actor of a request with an unreadable body; None without a valid Acting-As."""
    header = request.headers.get("acting-as", "")
    return actor_in_role(caller_of(request), header) if re.fullmatch(ROLE_OF_BODY, header) else None


def _unquote_key(key: object) -> object:
    """Return an idempotency key without its quotes and any `;parameters` after them.

    draft-ietf-httpapi-idempotency-key-header quotes the key; both spellings mean the same key.
    """
    match = _QUOTED.fullmatch(key) if isinstance(key, str) else None
    return match[1] if match else key


def _parse_if_match(given: object) -> object:
    """Parse If-Match into stream versions. Raises a validation error if it is malformed."""
    if not isinstance(given, str):
        return given
    try:
        return if_match_versions(given)
    except ValueError:
        says = both(
            'phải là phiên bản đã xem trong dấu nháy, như "7", một danh sách như vậy, hoặc *',
            "Send the ETag that you saw, with its quotes, or *.",
        )
        raise PydanticCustomError("invalid", "{says}", {"says": says}) from None


_KEY = r"[!#-\[\]-~]{1,128}"
"""An idempotency key: visible ASCII, except what a quoted string would have to escape."""
_TAG = r'(W/)?"[!#-~]*"'
_KeyWritten = Annotated[str, Field(pattern=rf'^({_KEY}|"{_KEY}")$')]
_TagsWritten = Annotated[str, Field(pattern=rf"^(\*|{_TAG}( *, *{_TAG})*)$")]
"""The syntax of these headers, for the OpenAPI description."""

IfMatch = Annotated[
    Any,
    BeforeValidator(_parse_if_match, json_schema_input_type=_TagsWritten | None),
    Header(
        description='Phiên bản đã xem, như "7"; việc bị từ chối nếu đã khác. * là phiên bản nào '
        "cũng được, nếu đã có.",
    ),
]
IdempotencyKey = Annotated[
    str,
    BeforeValidator(_unquote_key, json_schema_input_type=_KeyWritten),
    Header(
        pattern=f"^{_KEY}$",
        description="Mã lệnh do người gửi đặt; gửi lại cùng mã thì nhận lại câu trả lời đầu.",
        examples=["2024-12-20-PX01-1"],
    ),
]


def with_position_header[A: Answer](response: Response, answer: A) -> A:
    """Set the Ledger-Position header, and return the result with any objections to its events."""
    response.headers["Ledger-Position"] = str(answer.as_of.position)
    return with_objections(ledger, answer) if (ledger := _READABLE_LEDGER.get()) else answer


def link_next(response: Response, path: str, **query: object) -> None:
    """Set the Link header to the next page of a paginated response."""
    response.headers["Link"] = f'<{path}?{urlencode(query, doseq=True)}>; rel="next"'


def etag(version: int, content: str | None = None) -> str:
    """Return a stream's version as an entity tag, with a digest of `content` if that is given.

    A strong tag identifies exact bytes (RFC 9110, 8.8.1), and responses for one version differ
    by the point in time that they state.

    >>> etag(7), etag(7, "{}")
    ('"7"', '"7.44136fa355b3678a"')
    """
    mark = "" if content is None else f".{sha256(content.encode()).hexdigest()[:16]}"
    return f'"{version}{mark}"'
