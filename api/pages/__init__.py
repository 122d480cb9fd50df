"""Web pages (trang web), rendered on the server without scripts.

Each page has the address of its data without the prefix /v1 and calls the same query. Every number
links to the event that it comes from.
"""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from fastapi import FastAPI

__all__ = ["join"]


def join(app: "FastAPI") -> None:
    """Add the pages, the stylesheet, and problems as pages to an application."""
    # The command line shares the pages' rankings and words, and must not wait for their routes.
    from api.pages.mounting import mount  # noqa: PLC0415

    mount(app)
