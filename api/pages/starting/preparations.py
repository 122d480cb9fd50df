"""The start page's checklist for setting up a new ledger (việc chuẩn bị), with a link per item."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.current_page import address
from api.pages.menu import desk
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.operations.first_start.checklist import Checklist, Preparation, checklist
from ledger.questions.organising.accounts import started_by_page
from ledger.questions.organising.coming_season import first_season_defaults
from ledger.questions.organising.present_roles import PresentRole, work_context
from ledger.questions.scoring.awaited_scores import has_scoring_begun

_NAMES: Mapping[Preparation, str] = {
    "rules": "Ghi quy chế",
    "season": "Mở năm thi đua",
    "units": "Nạp danh sách đơn vị",
    "criteria": "Nạp bảng tiêu chí",
    "people": "Mời người của các đơn vị",
    "letterhead": "Ghi thể thức văn bản",
    "backup": "Sao lưu",
}
_NEEDED_FOR_SCORING = frozenset({"rules", "season", "units", "criteria"})


class ChecklistLine(NamedTuple):
    """A setup step and what it still lacks. `path` is None if this reader cannot do it now."""

    code: Preparation
    name: str
    missing: str
    path: str | None


def preparations(ledger: Ledger, roles: Sequence[PresentRole]) -> list[ChecklistLine]:
    """Return the checklist for those who prepare an office's ledger; nothing once all is done."""
    by_role = {role.role: role for role in roles}
    admin, standing = by_role.get(Role.ADMIN), by_role.get(Role.STANDING_BODY)
    if not (admin or standing) or not started_by_page(ledger):
        return []
    answer = checklist(ledger)
    if not any(answer.missing.values()):
        return []
    paths: dict[Preparation, str] = {}
    if admin:
        paths = {
            "rules": _desk_address(admin, "/regulations"),
            "people": _desk_address(admin, "/people"),
        }
        paths["backup"] = _desk_address(admin, "/backup")
    if standing:
        paths |= _standing_body_paths(ledger, standing, answer)
    for head in roles:
        if head.role is Role.HEAD and answer.season and head.cluster in answer.without_criteria:
            params = {"season": answer.season.season, "cluster": head.cluster}
            paths["criteria"] = _desk_address(head, "/loads/criteria.issue", **params)
    lines = []
    for code, missing in answer.missing.items():
        leads_on = not missing or code in paths
        says = missing if leads_on else f"{missing} {_why_not_now(code, answer, standing)}"
        lines.append(ChecklistLine(code, _NAMES[code], says, paths.get(code)))
    return lines


def is_under_way(ledger: Ledger, lines: Sequence[ChecklistLine]) -> bool:
    """Return whether scoring has begun, and the checklist lacks nothing that scores need."""
    is_ready = bool(lines) and not any(
        line.missing for line in lines if line.code in _NEEDED_FOR_SCORING
    )
    return is_ready and has_scoring_begun(ledger)


def next_preparation(ledger: Ledger, person: str) -> list[tuple[str, str]]:
    """Return links to the next setup step, if scoring needs it, and to the checklist.

    Return none once the checklist is complete, or scoring is under way.
    """
    lines = preparations(ledger, work_context(ledger, person, ledger.today()).roles)
    left = [] if is_under_way(ledger, lines) else [line for line in lines if line.missing]
    ways = [
        (line.name, line.path)
        for line in left[:1]
        if line.path and line.code in _NEEDED_FOR_SCORING
    ]
    return [*ways, (f"Chuẩn bị sổ: còn {len(left)} việc", "/")] if left else []


def _standing_body_paths(
    ledger: Ledger, role: PresentRole, answer: Checklist
) -> dict[Preparation, str]:
    """Return the URL of each setup step that the council's secretariat can do now."""
    paths: dict[Preparation, str] = {
        "rules": _desk_address(role, "/regulations"),
        "letterhead": _desk_address(role, f"/letterheads/{answer.council.code(1)}"),
    }
    if answer.season is None:
        year = first_season_defaults(answer.council.from_day or ledger.today())
        paths["season"] = _desk_address(
            role, "/acts/season.open", regulation=answer.regulation, **year
        )
        return paths
    season = answer.season.season
    adopting = {"season": season, "regulation": answer.regulation}
    paths["season"] = _desk_address(role, "/acts/season.adopt-regulation", **adopting)
    paths["units"] = _desk_address(role, "/unit-list", season=season)
    if answer.without_criteria:
        cluster = answer.without_criteria[0]
        paths["criteria"] = _desk_address(
            role, "/loads/criteria.issue", season=season, cluster=cluster
        )
    return paths


def _why_not_now(code: Preparation, answer: Checklist, standing: PresentRole | None) -> str:
    """Return why a reader cannot do a preparation now."""
    if code in {"people", "backup"}:
        return "Việc của người quản trị."
    if standing is None:
        return "Việc của Thường trực Hội đồng: hãy mời một người giữ vai trò đó."
    if answer.season is None:
        return "Làm sau khi mở năm thi đua."
    return "Làm sau khi có danh sách đơn vị."


def _desk_address(role: PresentRole, path: str, **params: str | None) -> str:
    query = urlencode({name: value for name, value in params.items() if value})
    return address(f"{desk(role)}{path}") + (f"?{query}" if query else "")
