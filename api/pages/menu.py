"""The menu (mục lục) at the top of every page: the season's pages and the reader's desks.

A "place" is a tab of the menu bar. A "desk" is the set of pages for one of the reader's roles,
under a path such as `/desk/PC:HEAD`; its "board" is its list of pending work.
"""

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from starlette.requests import Request

from api.sign_in.identity import Caller
from ledger.inspection.case_files.cases import INSPECTING_ROLES
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import directory, season_in_words
from ledger.questions.organising.officials import official_names
from ledger.questions.organising.present_roles import PresentRole, WorkContext, seasons_of

_SEASON_PATH = re.compile(r"(?:/desk/[^/]+)?/seasons/([A-Za-z0-9._-]+)(?:/|$)")
_AWARDS = "Khen thưởng"
_TABS = {
    "Cần xem": (
        "/matters",
        "/signals",
        "/overrides",
        "/outcomes",
        "/findings",
        "/changes",
        "/reprimands",
    ),
    "Đơn vị": ("/units", "/clusters"),
    "Phiên họp": ("/disputes", "/session"),
    _AWARDS: ("/awards",),
    "Báo cáo": ("/reports", "/losses"),
}
"""The tabs after the season's overview, each with the path prefixes of its pages."""
NEXT_SEASON = "/seasons/{season}/next-season"
"""The page of the desk on which the season after one is opened."""
CASES = ("Hồ sơ kiểm tra", "/cases")
SUMMARY_CHECK = "Soát bảng tổng hợp"
READ_ONLY_ROLES = frozenset({Role.INSPECTOR, Role.FEED_CONSUMER})
"""Roles that only read, so they have no desk."""


class MenuLink(NamedTuple):
    """A link of the menu; `is_current` says that the page shown belongs to its tab or desk."""

    name: str
    path: str
    is_current: bool = False


class Menu(NamedTuple):
    """What the head of a page shows to a reader."""

    pages: tuple[MenuLink, ...]
    desks: tuple[MenuLink, ...]
    reader_label: str
    """The reader's name from `official_names`, or else the title of their first role."""
    season: MenuLink | None
    """The season that the page is about."""
    extra_pages: tuple[MenuLink, ...] = ()
    """Pages that have no place in the bar; they are in the reader's own menu."""
    season_code: str | None = None
    """The code of the season to which the menu leads."""
    must_name_season: bool = False
    """Whether `season_code` is not the reader's default season, so that links must name it."""


def requested_season(request: Request) -> str | None:
    """Return the `season` query parameter; None if it is missing or not a known season."""
    code = request.query_params.get("season")
    seasons = directory(request.app.state.ledger).seasons if code else ()
    return code if any(entry.season == code for entry in seasons) else None


def default_season(ledger: Ledger, running: str | None, day: date | None) -> str | None:
    """Return the season for a page that names none: by default the running one.

    If that had not begun by `day` but others had, return the latest of those.
    """
    if day is None:
        return running
    begun_seasons = [entry.season for entry in directory(ledger).seasons if entry.starts_on <= day]
    return running if running in begun_seasons or not begun_seasons else begun_seasons[0]


def menu_of(
    request: Request, working: WorkContext, own_season: str | None = None, day: date | None = None
) -> Menu | None:
    """Return the menu for a request, given its reader's roles; None for people who have none.

    `own_season` is that of the event or case on the page, and `day` the one that the reader chose.
    """
    ledger: Ledger = request.app.state.ledger
    roles, running = working
    if not roles:
        return None
    path: str = request.scope["path"]
    season_match = _SEASON_PATH.match(path)
    page_season = season_match[1] if season_match else requested_season(request) or own_season
    usual = default_season(ledger, running, day)
    season = page_season or usual
    season_name = season_in_words(ledger, season, "Năm") if season else ""
    places, further = _pages(season, log=ledger.log is not None)
    if season and not rules_for_wording(ledger, season).awards:
        places = [(name, path) for name, path in places if name != _AWARDS]
    if any(role.role in INSPECTING_ROLES for role in roles):
        further = [CASES, *further]
    current_place = _tab_of(path[season_match.end(1) :] if season_match else path)
    desks = {desk(role): role for role in roles if role.role not in READ_ONLY_ROLES}
    caller: Caller | None = getattr(request.state, "caller", None)
    official = official_names(ledger).get(caller.person) if caller else None
    admin_last = sorted(desks.items(), key=lambda pair: pair[1].role is Role.ADMIN)
    return Menu(
        pages=tuple(
            MenuLink(name, href, href == path or name == current_place) for name, href in places
        ),
        desks=tuple(
            MenuLink(role.viet, board_path(role, roles, season), f"{path}/".startswith(f"{href}/"))
            for href, role in admin_last
        ),
        reader_label=official.name if official else roles[0].title,
        season=MenuLink(season_name, f"/seasons/{page_season}") if page_season else None,
        extra_pages=tuple(MenuLink(name, href) for name, href in further),
        season_code=season,
        must_name_season=season != usual,
    )


def menu_of_error(status: int, caller: Caller | None) -> Menu | None:
    """Return a minimal menu for an error page, without querying the database.

    Return None unless the caller is signed in and the status is 404, 409 or 422.
    """
    if caller is None or status not in {404, 409, 422}:
        return None
    return Menu((MenuLink("Trang đầu", "/"),), (), "Trang của tôi", None)


def desk(role: PresentRole) -> str:
    """Return the address of the desk of a role."""
    return f"/desk/{role.body}:{role.role.value}"


def checking_role(roles: Sequence[PresentRole]) -> PresentRole:
    """Return the role in which to check a summary table: the secretariat's, else the first."""
    return next((role for role in roles if role.role is Role.STANDING_BODY), roles[0])


def board_path(role: PresentRole, roles: Sequence[PresentRole], season: str | None) -> str:
    """Return the address of a role's board; it names the season if the role has several."""
    seasons = seasons_of(roles, role.body, role.role)
    names_season = season in seasons and len(seasons) > 1
    return f"{desk(role)}/seasons/{season}/work" if names_season else f"{desk(role)}/work"


_Links = list[tuple[str, str]]


def _pages(season: str | None, *, log: bool) -> tuple[_Links, _Links]:
    """Return the names and addresses of the places in the bar, and of the other pages."""
    of_ledger = [("Quy định", "/regulations"), *([("Nhật ký minh bạch", "/log")] if log else ())]
    checking = (SUMMARY_CHECK, "/summary-check")
    if season is None:
        return of_ledger, [checking]
    season_path = f"/seasons/{season}"
    places = [
        ("Tổng quan", season_path),
        *((name, season_path + paths[0]) for name, paths in _TABS.items()),
    ]
    further = [
        ("Việc quá hạn", f"{season_path}/duties"),
        ("Văn bản, biểu mẫu", f"{season_path}/papers"),
        ("Các việc đã ghi", f"{season_path}/events"),
    ]
    return places, [*further, checking, *of_ledger]


def _tab_of(path: str) -> str:
    """Return the place in the bar to which a page of a season belongs; empty if it has none."""
    return next((name for name, paths in _TABS.items() if path.startswith(paths)), "")
