"""What somebody needs first on the start page, for each role: what waits for it, and its pages."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.menu import READERS, MenuLink, desk
from api.pages.narrowing import WAITING
from api.pages.rendering import address
from ledger.actors import Actor, Role
from ledger.acts.act import ACTIONS
from ledger.ledger import Ledger
from ledger.questions.board import act_for
from ledger.questions.calendar import DutyView, duties_of_cluster
from ledger.questions.present_roles import AtWork, PresentRole
from ledger.questions.turns import Turn, turns

SHOWN = 5
"""How many duties, and how many turns, a role shows on the start page."""

_ON_DISAGREEMENTS = frozenset({Role.COUNCIL, Role.STANDING_BODY, Role.INSPECTOR})
_ON_TIME = frozenset({Role.STANDING_BODY, Role.INSPECTOR, Role.DISTRICT})
"""Who looks after disagreements, and after what is late, beyond one cluster."""


class DutyOfUnits(NamedTuple):
    """A duty that a role has to carry out for each of these units; none if it is for no unit."""

    duty: DutyView
    units: tuple[str, ...]


class RoleOverview(NamedTuple):
    """A role of somebody, the first duties that wait for it, how many more do, and its pages."""

    role: PresentRole
    turns: Sequence[tuple[Turn, str]]
    """What waits for the role without a day by which it is due, each with its address."""
    duties: Sequence[DutyOfUnits]
    more: int
    links: Sequence[MenuLink]
    calendar: str
    """The address of the calendar of a unit's cluster; empty for others."""
    forms: Mapping[str, str]
    """The addresses of the forms that meet the duties, by duty."""


def places(ledger: Ledger, at: AtWork, person: str) -> tuple[RoleOverview, ...]:
    """Return what each role of a person needs first."""
    known: dict[str, Sequence[DutyView]] = {}
    found = []
    for role in at.roles:
        if role.cluster and at.season and role.cluster not in known:
            known[role.cluster] = duties_of_cluster(ledger, at.season, role.cluster)
        mine = _together(d for d in known.get(role.cluster or "", ()) if waits_for(d, role))
        calendar_at = f"/seasons/{at.season}/clusters/{role.cluster}/calendar"
        links, more = _links(role, at.season), len(mine[SHOWN:])
        forms = {d.duty: form for d, _ in mine[:SHOWN] if (form := _form(role, at.season, d))}
        waiting = _turns(ledger, at.season, person, role)
        shown = mine[:SHOWN]
        found.append(
            RoleOverview(role, waiting, shown, more, links, calendar_at if mine else "", forms)
        )
    return tuple(found)


def address_of(turn: Turn, season: str, at: str) -> str:
    """Return the address at which something that waits for a role is done, from its desk."""
    if turn.reviews:
        return address(f"/seasons/{season}/awards")
    if turn.own_card:
        return address(f"{at}/seasons/{season}/own-card")
    if turn.act is None:
        return address(f"/seasons/{season}/disputes/{turn.dispute}/hearing")
    asked = {"season": season, "cluster": turn.cluster, **turn.asked}
    known = urlencode({name: value for name, value in asked.items() if value})
    return f"{address(f'{at}/acts/{turn.act}')}?{known}"


def _turns(
    ledger: Ledger, season: str | None, person: str, role: PresentRole
) -> list[tuple[Turn, str]]:
    """Return what waits for a role in a season, each with its address."""
    if season is None or role.role in READERS:
        return []
    by = Actor(person=person, body=role.body, role=role.role)
    return [(turn, address_of(turn, season, desk(role))) for turn in turns(ledger, season, by)]


def _together(duties: Iterable[DutyView]) -> list[DutyOfUnits]:
    """Return the duties, the earliest due first, with those that only differ by unit as one."""
    found: dict[tuple[str, date, str], list[DutyView]] = {}
    for duty in duties:
        found.setdefault((duty.name, duty.due or date.max, duty.state), []).append(duty)
    alike = sorted(found.items(), key=lambda one: one[0][1])
    return [DutyOfUnits(same[0], tuple(d.unit for d in same if d.unit)) for _, same in alike]


def waits_for(duty: DutyView, role: PresentRole) -> bool:
    """Return whether it is a role's turn to carry out a duty."""
    owed = duty.owed_by
    return duty.state in WAITING and (owed.role, owed.code) == (role.role.value, role.body)


def _form(role: PresentRole, season: str | None, duty: DutyView) -> str:
    """Return the address of the form that meets a duty; empty if the role has no such act."""
    act = act_for(duty.duty)
    if act is None or not any(right.role is role.role for right in ACTIONS[act].may):
        return ""
    known = urlencode({"season": season, "cluster": role.cluster})
    return f"{address(f'{desk(role)}/acts/{act}')}?{known}"


def _links(role: PresentRole, season: str | None) -> list[MenuLink]:
    """Return the pages of a role: its desk, then what it reads most."""
    pages = [] if role.role in READERS else [("Việc cần làm", f"{desk(role)}/work")]
    if season:
        pages += _pages(role, f"/seasons/{season}")
    return [MenuLink(name, path) for name, path in pages]


def _pages(role: PresentRole, season: str) -> Iterable[tuple[str, str]]:
    of_cluster = f"{season}/clusters/{role.cluster}"
    if role.role is Role.MEMBER:
        yield "Phiếu chấm điểm", f"{season}/units/{role.body}/scorecard"
        yield "Điều kiện xét khen thưởng", f"{season}/units/{role.body}/eligibility"
    if role.cluster:
        yield "Bảng điểm của cụm, khối", f"{of_cluster}/standings"
        yield "Lịch của cụm, khối", f"{of_cluster}/calendar"
        return
    yield "Các cụm, khối", season
    if role.role in _ON_DISAGREEMENTS:
        yield "Ý kiến khác nhau", f"{season}/disputes"
    if role.role in _ON_TIME:
        yield "Việc muộn, việc còn thiếu", f"{season}/duties"
    yield "Khen thưởng", f"{season}/awards"
