"""The parts of the OpenAPI description that all routes share: problems and credentials."""

import json
from collections.abc import Callable
from importlib.resources import files
from inspect import cleandoc
from itertools import starmap
from typing import Any

from fastapi import FastAPI
from fastapi.openapi.utils import get_openapi
from fastapi.routing import APIRoute

from api.problems import KINDS, MEDIA_TYPE, ClauseCited, FieldProblem, Problem
from api.sign_in.api_keys import accepts_reading_pass
from api.sign_in.guard import OPEN_PATHS, OPEN_PREFIXES
from api.sign_in.sessions import COOKIE, SECURE_COOKIE
from ledger.english import english
from ledger.english.descriptions import in_english
from ledger.exports.reporting.feed_descriptions import row_schemas
from ledger.kernel.json_input import lists_in

Responses = dict[int | str, dict[str, Any]]

_REF = "#/components/schemas/{model}"


def errors(*statuses: int) -> Responses:
    """Return the declarations of these problems, for a route's `responses`."""
    return {
        status: {
            "description": KINDS[status].title,
            "content": {MEDIA_TYPE: {"schema": {"$ref": _REF.format(model="Problem")}}},
        }
        for status in statuses
    }


def headers(**says: str) -> dict[str, Any]:
    """Return the declaration of an answer's headers, for a route's `responses`."""
    return {
        name: {"description": text, "schema": {"type": "string"}} for name, text in says.items()
    }


NEXT_PAGE_DESCRIPTION = 'trang sau, với rel="next"; không có ở trang cuối'
"""The description of the Link header of a paginated response."""

QUERY_ERRORS = errors(403, 404, 422)
"""The error responses that a query may give."""

OPENAPI_FILE = "openapi.json"
"""The description's file in this package, which `python -m ledger.docs` writes from the routes.

To compute it takes seconds and some 80 MB, which each process of a service would keep.
"""


def describer(app: FastAPI) -> Callable[[], dict[str, Any]]:
    """Return the function that reads the description, or computes it if the routes differ."""

    def describe() -> dict[str, Any]:
        if app.openapi_schema is None:
            description: dict[str, Any] = json.loads((files("api") / OPENAPI_FILE).read_bytes())
            operation_ids = {
                operation["operationId"]
                for path in description["paths"].values()
                for operation in path.values()
            }
            routes = (route for route in app.routes if isinstance(route, APIRoute))
            if operation_ids != {route.unique_id for route in routes if route.include_in_schema}:
                description = _compute_description(app)
            if public := app.state.identity.public_url:
                description["servers"] = [{"url": public}]
            app.openapi_schema = description
        return app.openapi_schema

    return describe


def description_text(app: FastAPI) -> str:
    """Compute the text of the file. Each operation and schema has one line, for short diffs."""
    return _in_lines(_compute_description(app), depth=3) + "\n"


def _in_lines(value: object, depth: int) -> str:
    if not (depth and isinstance(value, dict)):
        return json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    members = (f"{json.dumps(key)}:{_in_lines(part, depth - 1)}" for key, part in value.items())
    return "{" + ",\n".join(members) + "}"


def _compute_description(app: FastAPI) -> dict[str, Any]:
    original = get_openapi(
        title=app.title, version=app.version, description=app.description, routes=app.routes
    )
    parts = original.setdefault("components", {})
    schemas = parts.setdefault("schemas", {})
    for model in (FieldProblem, ClauseCited, Problem):
        schema = model.model_json_schema(ref_template=_REF)
        schema.pop("$defs", None)
        schemas[model.__name__] = schema
    schemas.update(row_schemas())
    for_writing = "A POST must also send the service's own address as `Origin`."
    cookie = {"type": "apiKey", "in": "cookie", "description": for_writing}
    parts["securitySchemes"] = {
        "bearer": {
            "type": "http",
            "scheme": "bearer",
            "bearerFormat": "at+jwt (RFC 9068), hoặc khóa ghi sổ (thidua_…)",
        },
        "session": cookie | {"name": COOKIE},
        "sessionOverHttps": cookie | {"name": SECURE_COOKIE},
        "readingPass": {
            "type": "http",
            "scheme": "bearer",
            "description": "Khóa đọc số liệu do người quản trị cấp.",
        },
        "readingPassBasic": {
            "type": "http",
            "scheme": "basic",
            "description": "Mật khẩu là khóa đọc số liệu; tên người dùng ghi gì cũng được.",
        },
    }
    description: dict[str, Any] = in_english(original)
    schemas = description["components"]["schemas"]
    for path, operations in description["paths"].items():
        freely = path in OPEN_PATHS or path.startswith(OPEN_PREFIXES)
        for method, operation in operations.items():
            _complete(operation, freely=freely)
            if accepts_reading_pass(method.upper(), path):
                operation["security"] += [{"readingPass": []}, {"readingPassBasic": []}]
            for body in operation.get("requestBody", {}).get("content", {}).values():
                list(lists_in(body["schema"], schemas))  # run to give each array a `maxItems`
    description["paths"] = dict(starmap(_without_two_bodies, description["paths"].items()))
    return description


def _without_two_bodies(path: str, operations: dict[str, Any]) -> tuple[str, dict[str, Any]]:
    """Rename the path parameter `body` to `body_code`; generated clients use `body` already."""
    for parameter in operations.get("post", {}).get("parameters", ()):
        if (parameter["in"], parameter["name"]) == ("path", "body"):
            parameter["name"], path = "body_code", path.replace("{body}", "{body_code}")
    return path, operations


def _complete(operation: dict[str, Any], *, freely: bool) -> None:
    """Add what every operation has: an English summary, credentials, and the common errors.

    `freely` means that the route needs no credentials.

    A route declares its Vietnamese name as `summary`. That name moves to the description, with its
    translation, and the first line of the route's docstring takes its place.
    """
    if docstring := operation.get("description"):
        first, _, rest = cleandoc(docstring).partition("\n")
        name = operation["summary"]
        operation["description"] = f"«{name}»: {english(name)}.\n{rest}".rstrip()
        operation["summary"] = first.removesuffix(".")
    responses = operation["responses"]
    if not any(status.startswith("5") for status in responses):
        responses["503"] = in_english(errors(503)[503])
    if freely:
        operation["security"] = []
    else:
        responses["423"] = in_english(errors(423)[423])
        operation["security"] = [{"bearer": []}, {"session": []}, {"sessionOverHttps": []}]
        responses["401"] = in_english(errors(401)[401])
