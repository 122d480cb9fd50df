"""Request bodies: their size limit, their type, and strict reading of JSON.

A key given twice, NaN, or a number in the place of text is refused. So is a form with a NUL.
"""

import json
from collections.abc import AsyncIterator, Callable, Coroutine
from contextlib import asynccontextmanager
from difflib import get_close_matches
from typing import Any

from fastapi.exceptions import RequestValidationError
from fastapi.params import Form
from fastapi.routing import APIRoute
from pydantic import BaseModel
from pydantic_core import ErrorDetails
from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData
from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Message

from api.characters import must_be_text
from api.heavy_work import LARGE_BODIES
from api.problems import NotServed
from ledger.acts.faults import types_at_path
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.json_input import (
    fault_of,
    parse_json,
    printable_excerpt,
    validation_errors,
    whole_number,
)
from ledger.kernel.refusals import Fault, Path
from ledger.kernel.values import parse_position
from ledger.rulebook.leaf import NEW_POINTS

BODY_BYTES = 2 * 1024 * 1024
"""The largest request body that is read."""

FORM_CHARACTERS = 5_000_000
"""The most text in a form, without its files. A page that shows it again is many times as large."""

_LIGHT_BYTES = 64 * 1024
_NAME_LENGTH, _NAME_DOTS = 200, 10
"""Limits on the name of a form's field, which is a path such as `lines.12.documents.0.printed`."""
_CHARSET = re.compile(r"charset\s*=\s*\"?([^\";\s]*)")
_FORMS = {"application/x-www-form-urlencoded", "multipart/form-data"}


class StrictBodyRoute(APIRoute):
    """A route whose body is limited, of an expected type, and strict where it is JSON."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        """Return the handler, which reads the body first."""
        handle = super().get_route_handler()
        field = self.body_field
        if field is None:
            return handle
        form = isinstance(field.field_info, Form)
        model = field.field_info.annotation

        async def reading(request: Request) -> Response:
            request = _CheckedRequest(request.scope, limited_receive(request, BODY_BYTES))
            expect_type(request, _FORMS if form else {"application/json"})
            if not form and isinstance(model, type) and issubclass(model, BaseModel):
                request.checked_json = await _read_json(model, await request.body())
            return await handle(request)

        return reading


class _CheckedRequest(Request):
    """A request that gives FastAPI only a body that has passed our checks."""

    checked_json: Any = None

    async def json(self) -> Any:  # noqa: ANN401 — any JSON value
        return await super().json() if self.checked_json is None else self.checked_json

    async def form(self, **limits: Any) -> FormData:  # type: ignore[override]  # noqa: ANN401 — Starlette's own
        form = await super().form(**limits)
        try:
            _check_texts(form)
        except NotServed:
            await form.close()
            raise
        return form


@asynccontextmanager
async def limited_form(request: Request, limit: int, **limits: int) -> AsyncIterator[FormData]:
    """Read a form, and close its files after the block. `limits` are those of `Request.form`.

    Raises NotServed if it exceeds `limit` bytes or `FORM_CHARACTERS` (413), or has unstorable
    characters or a field name that is too long or too deeply nested (422).
    """
    async with Request(request.scope, limited_receive(request, limit)).form(**limits) as form:
        _check_texts(form)
        yield form


def _check_texts(form: FormData) -> None:
    length = 0
    for name, value in form.multi_items():
        text = value if isinstance(value, str) else value.filename or ""
        length += len(name) + len(text)
        if length > FORM_CHARACTERS:
            raise NotServed(413, "biểu mẫu có quá nhiều chữ; hãy chia làm nhiều lần gửi")
        if len(name) > _NAME_LENGTH or name.count(".") > _NAME_DOTS:
            raise NotServed(422, f"không có trường «{printable_excerpt(name)}»")
        must_be_text("body", name, text)


async def _read_json(model: type[BaseModel], body: bytes) -> Any:  # noqa: ANN401 — any JSON value
    """Parse a JSON body strictly; a large one in a queued thread, to keep the event loop free."""
    if len(body) <= _LIGHT_BYTES:
        return strict_json(model, body)
    async with LARGE_BODIES.turn():
        return await run_in_threadpool(strict_json, model, body)


def expect_type(request: Request, media_types: set[str] | frozenset[str]) -> str:
    """Return the body's media type, having checked it and the body's encoding.

    Raises NotServed (415) for another type, a charset other than UTF-8, or a compressed body.
    """
    media_type, _, parameters = request.headers.get("content-type", "").lower().partition(";")
    media_type = media_type.strip()
    charset = next(iter(_CHARSET.findall(parameters)), "utf-8")
    if media_type not in media_types or charset != "utf-8":
        raise NotServed(
            415,
            both(
                f"Content-Type phải là {', '.join(sorted(media_types))}, mã hóa UTF-8",
                f"Content-Type must be {', '.join(sorted(media_types))}, in UTF-8.",
            ),
            headers={"Accept": ", ".join(sorted(media_types))},
        )
    coding = request.headers.get("content-encoding", "").strip().lower()
    if coding not in {"", "identity"}:
        raise NotServed(
            415,
            f"nội dung phải gửi nguyên, không nén (Content-Encoding: {coding[:20]})",
            headers={"Accept-Encoding": "identity"},
        )
    return media_type


def limited_receive(request: Request, limit: int) -> Callable[[], Coroutine[Any, Any, Message]]:
    """Return an ASGI `receive` that raises NotServed (413) beyond `limit` bytes."""
    content_length = request.headers.get("content-length", "0")
    bytes_read = 0

    async def receive() -> Message:
        nonlocal bytes_read
        declared_bytes = parse_position(content_length)
        if declared_bytes is None or declared_bytes > limit:
            raise _too_large(limit)
        message = await request.receive()
        if message["type"] == "http.request":
            bytes_read += len(message.get("body", b""))
            if bytes_read > limit:
                raise _too_large(limit)
        return message

    return receive


async def read_body(request: Request, limit: int) -> bytes:
    """Return a body's bytes. Raises NotServed (413) if there are more than `limit`."""
    return await Request(request.scope, limited_receive(request, limit)).body()


def strict_json(model: type[BaseModel], body: bytes) -> Any:  # noqa: ANN401 — any JSON value
    """Parse a JSON body and check it against `model`; return the plain JSON value.

    Raises RequestValidationError for malformed JSON, or its subclass PartlyReadError, listing
    every fault, for valid JSON that does not fit the model.
    """
    value = _parse_body(body)
    if faults := validation_errors(model, value, body.decode()):
        details = [
            {
                **detail,
                "loc": ("body", *detail["loc"]),
                "fault": _fault_with_field_names(model, detail),
            }
            for detail in faults
        ]
        raise PartlyReadError(details, body=value)
    return value


def _fault_with_field_names(model: type[BaseModel], detail: ErrorDetails) -> Fault | None:
    """Return a fault that names the right fields, for an unknown field or a missing object."""
    path = detail["loc"]
    if detail["type"] == "extra_forbidden":
        names = _field_names(model, path[:-1])
        nearest = get_close_matches(str(path[-1])[:80], names, n=1)
        fault = fault_of(detail)._replace(expected=tuple(nearest or names))
        if "points" in names and path[-1] in {"delta", "diff", "difference", "change"}:
            says = both(fault.says, f"There is no such field. {NEW_POINTS}")
            return fault._replace(says=says, expected=("points",))
        return fault
    if detail["type"] == "model_type" and (names := _field_names(model, path)):
        fault = fault_of(detail)
        english = f"This must be a JSON object. Its fields: {', '.join(names)}."
        return fault._replace(says=both(fault.says, english))
    return None


def _field_names(model: type[BaseModel], path: Path) -> list[str]:
    """Return the fields of the object at a path in a request body."""
    kinds = types_at_path(model, path) or ()
    return [*dict.fromkeys(name for kind in kinds for name in getattr(kind, "model_fields", ()))]


class PartlyReadError(RequestValidationError):
    """A JSON body, kept in `body`, some parts of which cannot be read."""


def _parse_body(body: bytes) -> Any:  # noqa: ANN401 — any JSON value
    twice: list[str] = []
    try:
        value = parse_json(body.decode(), twice, whole_number)
    except UnicodeDecodeError:
        raise _unreadable(both("không phải chữ mã hóa UTF-8", "The body is not UTF-8.")) from None
    except json.JSONDecodeError as error:
        says = both(
            f"không phải JSON hợp lệ (dòng {error.lineno}, cột {error.colno})",
            f"The body is not valid JSON (line {error.lineno}, column {error.colno}).",
        )
        raise _unreadable(says) from None
    except RecursionError:
        raise _unreadable("lồng nhau quá sâu") from None
    if twice:
        raise _unreadable(both("ghi hai lần", "This key is given twice."), twice[0][:40])
    return value


def _unreadable(says: str, *path: str) -> RequestValidationError:
    return RequestValidationError(
        [{"type": "invalid", "loc": ("body", *path), "msg": says, "input": None}]
    )


def _too_large(limit: int) -> NotServed:
    return NotServed(413, f"nội dung gửi lên quá {limit:,} byte".replace(",", "."))
