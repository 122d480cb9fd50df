"""The guide for officials (hướng dẫn sử dụng): one short page for each kind of work.

Its texts mention no number, date or organisation of any particular regulation. Words in «» must
appear verbatim on the real pages, which tests/demo/test_guide.py checks. `make pictures` makes the
pictures.
"""

from typing import NamedTuple

from fastapi import APIRouter
from starlette.requests import Request
from starlette.responses import Response

from api.pages.current_page import Page
from api.pages.rendering import ENVIRONMENT, render
from api.problems import NotServed
from ledger.kernel.actors import Role

TITLE = "Hướng dẫn sử dụng"

router = APIRouter(prefix="/guide", include_in_schema=False)


class Chapter(NamedTuple):
    """A page of the guide: for whom it is, what it is about, and the roles that are led to it."""

    title: str
    about: str
    roles: tuple[Role, ...] = ()


CHAPTERS = {
    "unit": Chapter("Đơn vị", "Tự chấm điểm, giải trình, nêu ý kiến.", (Role.MEMBER,)),
    "head": Chapter(
        "Cụm trưởng, khối trưởng",
        "Ban hành tiêu chí, rà soát điểm, họp bình xét.",
        (Role.HEAD, Role.DEPUTY),
    ),
    "offices": Chapter(
        "Các cơ quan", "Chấm tiêu chí được giao, ghi văn bản và quyết định của cơ quan mình."
    ),
    "standing-body": Chapter(
        "Thường trực Hội đồng",
        "Mở năm thi đua, đôn đốc, thẩm định, lập tờ trình; giao vai trò.",
        (Role.STANDING_BODY, Role.ADMIN),
    ),
    "alone": Chapter(
        "Một mình giữ sổ", "Ghi cả năm theo văn bản của các nơi, chỉ với một tài khoản."
    ),
    "council": Chapter(
        "Hội đồng", "Giải quyết ý kiến khác nhau, xét khen thưởng.", (Role.COUNCIL,)
    ),
    "inspector": Chapter(
        "Thanh tra viên",
        "Tìm ai đã ghi gì, theo văn bản nào; lập gói chứng cứ.",
        (Role.INSPECTOR, Role.FEED_CONSUMER),
    ),
}
"""By the last part of their address, which also names their template and their picture."""


def guide_for(role: Role) -> str:
    """Return the address of the guide's page for a role.

    >>> guide_for(Role.DEPUTY), guide_for(Role.FINANCE)
    ('/guide/head', '/guide/offices')
    """
    chapters = (name for name, chapter in CHAPTERS.items() if role in chapter.roles)
    return f"/guide/{next(chapters, 'offices')}"


ENVIRONMENT.globals["guide_for"] = guide_for


@router.get("")
def contents(request: Request) -> Response:
    """Return the list of the guide's pages."""
    page = Page(TITLE, trail=((TITLE, "/guide"),))
    return render(request, "guide/contents.html", page, chapters=CHAPTERS)


@router.get("/excel")
def excel_page(request: Request) -> Response:
    """Return the steps by which Excel reads a report from its address."""
    title = "Nối Excel với sổ"
    page = Page(f"{TITLE}: {title}", trail=((TITLE, "/guide"), (title, "/guide/excel")))
    return render(request, "guide/excel.html", page)


@router.get("/{name}")
def chapter_page(request: Request, name: str) -> Response:
    """Return one page of the guide."""
    if name not in CHAPTERS:
        raise NotServed(404, "không có trang hướng dẫn này")
    chapter = CHAPTERS[name]
    trail = ((TITLE, "/guide"), (chapter.title, f"/guide/{name}"))
    page = Page(f"{TITLE}: {chapter.title}", trail=trail)
    return render(request, f"guide/{name}.html", page, name=name, chapter=chapter)
