"""Web pages (trang web), rendered on the server without scripts.

Each page has the URL of its API endpoint without the prefix /v1, and runs the same query. Every
number links to the event that it comes from.
"""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from fastapi import FastAPI

__all__ = ["join"]


def join(app: FastAPI) -> None:
    """Add the pages, the stylesheet and the HTML error pages to an application."""
    # Imported late: the CLI reuses this package's rankings and texts, and routes load slowly.
    from api.pages.mounting import mount  # noqa: PLC0415

    mount(app)
