"""The start page's overview of each of a person's roles: pending work, and useful links.

Pending work consists of duties, which are obligations in a cluster's calendar, and "turns", which
are steps of a procedure that wait for the role. A "desk" is the URL prefix of a role's pages, and
the standing body is the council's secretariat. A `Task` is an entry in the page's to-do list, made
from a duty, a turn or an objection. A `Hat` is a person acting in one role, with its rights.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.current_page import address
from api.pages.hat import Hat
from api.pages.menu import CASES, NEXT_SEASON, READ_ONLY_ROLES, MenuLink, board_path, desk
from api.pages.starting.awaited_work import AwaitedItem, awaited_papers, papers_to_enter
from api.pages.starting.guide import TITLE as GUIDE
from api.pages.starting.guide import guide_for
from api.pages.starting.tasks import (
    Task,
    page_of_debt,
    tasks_of_duties,
    tasks_of_objections,
    tasks_of_turns,
)
from api.pages.working_year.list_filters import WAITING
from ledger.acts.act import ACTIONS
from ledger.acts.guard import allows
from ledger.desk.forms.next_steps import duty_step, open_turns
from ledger.inspection.case_files.cases import INSPECTING_ROLES
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.organising.coming_season import awaits_next_season
from ledger.questions.organising.present_roles import (
    PresentRole,
    WorkContext,
    seasons_of,
    work_context,
)
from ledger.questions.scoring.card_page import card_and_facts_exist
from ledger.questions.working_year.board import BOARD_HORIZON, board, command_for_duty
from ledger.questions.working_year.calendar import DutyTold, duties_of_cluster
from ledger.questions.working_year.turns import Turn

type _DutiesByCluster = dict[tuple[str, str], Sequence[DutyTold]]  # keyed by (season, cluster)

_OPEN_NEXT = "season.open-next"
_WATCH_DISAGREEMENTS = frozenset({Role.COUNCIL, Role.STANDING_BODY, Role.INSPECTOR})
_WATCH_DEADLINES = frozenset({Role.STANDING_BODY, Role.INSPECTOR, Role.DISTRICT})
"""The roles that get a link to all clusters' disagreements, and to all overdue duties."""


class DutyOfUnits(NamedTuple):
    """A duty that a role has to carry out for each of these units; none if it is for no unit."""

    duty: DutyTold
    units: tuple[str, ...]


class RoleOverview(NamedTuple):
    """One role in one season: its pending work and its links.

    `duties` are overdue or due within `BOARD_HORIZON`; `later_duty_count` counts the others.
    """

    role: PresentRole
    turns: Sequence[tuple[Turn, str]]
    """The steps of procedures that wait for the role, each with the URL where it is done."""
    duties: Sequence[DutyOfUnits]
    later_duty_count: int
    links: Sequence[MenuLink]
    calendar: str
    """The URL of the calendar of the role's cluster; empty if no duty in it waits for the role."""
    forms: Mapping[str, str]
    """The addresses of the forms that meet the duties, by duty."""
    season: str | None = None
    """The season that all of this is about."""
    main_pages: Sequence[tuple[str, str]] = ()
    """The pages on which the role does most of its work: name and address."""
    tasks: Sequence[Task] = ()
    """All that waits for the role."""
    awaited_count: int = 0
    """How much waits for others; counted only for a standing body that has no task of its own."""
    to_enter: Mapping[str | None, Sequence[AwaitedItem]] = {}
    """By cluster, the documents that a small office's secretariat can enter on others' behalf."""
    is_damaged: bool = False
    """Whether the tasks are missing, because they need a damaged stream."""


def overviews_of_roles(
    ledger: Ledger, present: WorkContext, person: str, only: Collection[str] | None = None
) -> tuple[RoleOverview, ...]:
    """Return an overview of each of a person's roles in each of its seasons, the current first.

    `only` limits the seasons.
    """
    duties_by_cluster: _DutiesByCluster = {}
    overviews = []
    for role, season in _roles_by_season(ledger, present, person, only):
        try:
            duties = _duties_of_role(ledger, role, season, duties_by_cluster)
            overview = _basic_overview(ledger, person, role, season, duties, present.roles)
            if role.role not in READ_ONLY_ROLES:
                overview = _with_to_do_list(ledger, person, overview, present.roles)
        except Damaged:
            overview = _damaged_overview(role, season)
        overviews.append(overview)
    return tuple(overviews)


def _roles_by_season(
    ledger: Ledger, present: WorkContext, person: str, only: Collection[str] | None
) -> list[tuple[PresentRole, str | None]]:
    """Pair each role with each of its seasons within `only`; a role without any gets None."""
    role_seasons = (season for role in present.roles for season in role.seasons)
    pairs: list[tuple[PresentRole, str | None]] = []
    for season in dict.fromkeys([present.season, *role_seasons]):
        if only is None or season in only:
            # Read the roles anew, because a unit's cluster and its leaders depend on the season.
            roles = work_context(ledger, person, ledger.today(), season).roles
            pairs += [(role, season) for role in roles if season in role.seasons]
    return [*pairs, *((role, None) for role in present.roles if not role.seasons)]


def _duties_of_role(
    ledger: Ledger, role: PresentRole, season: str | None, cache: _DutiesByCluster
) -> list[DutyOfUnits]:
    """Return the duties in its cluster's calendar that wait for a role."""
    if not (role.cluster and season):
        return []
    if (season, role.cluster) not in cache:
        cache[season, role.cluster] = duties_of_cluster(ledger, season, role.cluster)
    return _group_duties(duty for duty in cache[season, role.cluster] if waits_for(duty, role))


def _basic_overview(
    ledger: Ledger,
    person: str,
    role: PresentRole,
    season: str | None,
    duties: Sequence[DutyOfUnits],
    all_roles: Sequence[PresentRole],
) -> RoleOverview:
    """Return the part of an overview that every role gets, even one that only reads."""
    calendar = f"/seasons/{season}/clusters/{role.cluster}/calendar" if duties else ""
    links = _links(ledger, role, season, board_path(role, all_roles, season))
    near_duties = [
        group
        for group in duties
        if group.duty.due and group.duty.due <= ledger.today() + BOARD_HORIZON
    ]
    actor = role.actor(person)
    form_by_duty_code = {
        duty.duty: form
        for duty, _units in near_duties
        if (form := _duty_form(ledger, actor, role, season, duty))
    }
    turns = _turns(ledger, season, person, role)
    later_count = len(duties) - len(near_duties)
    return RoleOverview(
        role, turns, near_duties, later_count, links, calendar, form_by_duty_code, season
    )


def _with_to_do_list(
    ledger: Ledger, person: str, overview: RoleOverview, all_roles: Sequence[PresentRole]
) -> RoleOverview:
    """Add what only a role that submits commands has: its main pages, and the work to record."""
    role, season = overview.role, overview.season
    seasons_worked = seasons_of(all_roles, role.body, role.role)
    hat = Hat.at_work(ledger, role.actor(person), role.title, seasons_worked, season)
    main_pages = (*hat.shortcuts, ("Việc khác", hat.acts_url))  # "other work": all its commands
    tasks = _tasks(ledger, overview, hat)
    awaited_by_cluster = awaited_papers(ledger, hat, season) if season and not tasks else {}
    return overview._replace(
        main_pages=main_pages,
        tasks=tasks,
        awaited_count=sum(map(len, awaited_by_cluster.values())),
        to_enter=papers_to_enter(ledger, hat, season),
    )


def _damaged_overview(role: PresentRole, season: str | None) -> RoleOverview:
    """Return an overview for unreadable streams: at most a link to the role's desk."""
    links = [] if role.role in READ_ONLY_ROLES else [MenuLink("Việc khác", desk(role))]
    return RoleOverview(
        role, turns=[], duties=[], later_duty_count=0, links=links, calendar="", forms={},
        season=season, is_damaged=True,
    )  # fmt: skip


def _tasks(ledger: Ledger, overview: RoleOverview, hat: Hat) -> list[Task]:
    """Return a role's to-do list: objections to its entries, then its turns and its duties."""
    season, cluster = overview.season, overview.role.cluster
    if season is None:
        return []
    tasks = tasks_of_objections(ledger, hat.actor, season)
    tasks += tasks_of_turns(overview.turns, season, ledger.today())
    # An office has no cluster's calendar, so its duties come from its own work board.
    if not cluster and overview.role.role is not Role.ADMIN:
        tasks += tasks_of_duties(ledger, hat, season, board(ledger, season, hat.actor).own)
    for duty, units in overview.duties:
        duty_code = duty.duty
        is_overdue = duty.state == "MISSING"
        task = Task(
            duty.name, overview.forms.get(duty_code), season, cluster, units,
            act=command_for_duty(duty_code), due=duty.due, days_late=duty.days if is_overdue else 0,
            clause=duty.clause, before_ledger=duty.before_ledger,
        )  # fmt: skip
        tasks.append(task)
    return tasks


def turn_address(turn: Turn, season: str, desk_path: str) -> str:
    """Return the URL where a role deals with a turn; `desk_path` is the role's URL prefix."""
    if turn.debt and not turn.act:
        return page_of_debt(turn.debt, season)
    if turn.is_on_own_card:
        return address(f"{desk_path}/seasons/{season}/own-card")
    if turn.act is None:  # the remaining turns without a command are about a disagreement
        sheet = address(f"/seasons/{season}/disputes/{turn.dispute}/hearing")
        return f"{sheet}#decide" if turn.is_voted else sheet
    fields = {"season": season, "cluster": turn.cluster, **turn.form_values}
    query = urlencode({name: value for name, value in fields.items() if value})
    return f"{address(f'{desk_path}/acts/{turn.act}')}?{query}"


def _turns(
    ledger: Ledger, season: str | None, person: str, role: PresentRole
) -> list[tuple[Turn, str]]:
    """Return what waits for a role in a season, each with its address."""
    if season is None or role.role in READ_ONLY_ROLES:
        return []
    actor = role.actor(person)
    return [
        (turn, turn_address(turn, season, desk(role))) for turn in open_turns(ledger, season, actor)
    ]


def _group_duties(duties: Iterable[DutyTold]) -> list[DutyOfUnits]:
    """Return the duties, the earliest due first, with those that only differ by unit as one."""
    groups: dict[tuple[str, date, str], list[DutyTold]] = {}
    for duty in duties:
        groups.setdefault((duty.name, duty.due or date.max, duty.state_label), []).append(duty)
    merged_duties = (
        DutyOfUnits(group[0], tuple(duty.unit for duty in group if duty.unit))
        for group in groups.values()
    )
    return sorted(merged_duties, key=lambda group: group.duty.due or date.max)


def waits_for(duty: DutyTold, role: PresentRole) -> bool:
    """Return whether it is a role's turn to carry out a duty."""
    debtor = duty.owed_by
    if role.role is Role.DEPUTY and debtor.role == Role.HEAD:  # who shares what the head owes
        return duty.state in WAITING
    return duty.state in WAITING and (debtor.role, debtor.code) == (role.role.value, role.body)


def _duty_form(
    ledger: Ledger, actor: Actor, role: PresentRole, season: str | None, duty: DutyTold
) -> str:
    """Return the address of the form that meets a duty; empty if the role cannot do that now."""
    act, step_fields = duty_step(
        ledger, season or "", role.cluster, duty.duty, command_for_duty(duty.duty)
    )
    path_parameters = {"season": season, "cluster": role.cluster}
    if act is None or not allows(ledger, actor, act, path_parameters):
        return ""
    return f"{address(f'{desk(role)}/acts/{act}')}?{urlencode(path_parameters | step_fields)}"


def next_season_link(ledger: Ledger, role: PresentRole, season: str) -> MenuLink | None:
    """Return the link to open the next season; None if the role may not, or it is not yet due."""
    if role.role is not Role.STANDING_BODY or season not in role.seasons:
        return None
    path = desk(role) + NEXT_SEASON.format(season=season)
    return MenuLink(ACTIONS[_OPEN_NEXT].says, path) if awaits_next_season(ledger, season) else None


def _links(ledger: Ledger, role: PresentRole, season: str | None, board_url: str) -> list[MenuLink]:
    """Return a role's links: its work board unless it only reads, then its usual pages."""
    pages = [] if role.role in READ_ONLY_ROLES else [("Việc cần làm", board_url)]
    if role.role in INSPECTING_ROLES:
        pages.append(CASES)  # the inspectors' case files
    if season:
        if role.role is Role.MEMBER:
            pages += _unit_pages(ledger, season, role)
        pages += _season_pages(role, f"/seasons/{season}")
    if role.role in {Role.STANDING_BODY, Role.ADMIN}:
        pages.append(("Quy định", "/regulations"))
    pages.append((GUIDE, guide_for(role.role)))
    links = [MenuLink(name, path) for name, path in pages]
    if season and (open_next_season := next_season_link(ledger, role, season)):
        links.append(open_next_season)
    return links


def _unit_pages(ledger: Ledger, season: str, role: PresentRole) -> Iterable[tuple[str, str]]:
    """Yield the pages of a unit, as far as the season has something to show on them."""
    unit = role.body
    has_card, has_eligibility_facts = card_and_facts_exist(ledger, season, unit)
    if has_card:
        yield "Phiếu chấm điểm", f"/seasons/{season}/units/{unit}/scorecard"
    if has_eligibility_facts:
        yield "Điều kiện xét khen thưởng", f"/seasons/{season}/units/{unit}/eligibility"


def _season_pages(role: PresentRole, season_path: str) -> Iterable[tuple[str, str]]:
    """Yield the pages of the role's cluster, or those of the whole season if it has no cluster."""
    if role.cluster:
        cluster_path = f"{season_path}/clusters/{role.cluster}"
        yield "Bảng điểm của cụm, khối", f"{cluster_path}/standings"
        yield "Lịch của cụm, khối", f"{cluster_path}/calendar"
        return
    yield "Các cụm, khối", season_path
    if role.role in _WATCH_DISAGREEMENTS:
        yield "Ý kiến khác nhau", f"{season_path}/disputes"
    if role.role in _WATCH_DEADLINES:
        yield "Việc quá hạn", f"{season_path}/duties"
    yield "Khen thưởng", f"{season_path}/awards"
