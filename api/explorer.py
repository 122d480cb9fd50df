"""The API explorer at /docs: Swagger UI, with all its files served from here."""

from importlib.resources import files

from fastapi import FastAPI
from starlette.requests import Request
from starlette.responses import HTMLResponse
from starlette.staticfiles import StaticFiles

from api.sign_in.guard import POLICY

_POLICY = POLICY.replace("img-src 'self'", "img-src 'self' data:")
"""Swagger UI's stylesheet has its icons inline."""


def join(app: FastAPI) -> None:
    """Add the page and Swagger UI's files to an application."""
    app.add_route("/docs", _page, include_in_schema=False)
    app.mount("/static/swagger", StaticFiles(packages=[("fastapi_swagger", "resources")]))


def _page(_: Request) -> HTMLResponse:
    page = files("api.pages").joinpath("templates/explorer.html").read_bytes()
    return HTMLResponse(page, headers={"Content-Security-Policy": _POLICY})
