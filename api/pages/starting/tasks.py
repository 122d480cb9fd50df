"""A person's pending tasks (việc đang chờ), in one order for the start page and the work board.

Tasks come from calendar duties, "turns" (steps of a procedure that wait for a role), inspectors'
questions and objections. A task is "stale" if it is long overdue, and "bygone" if its season is
over; both are listed apart. A "debt" is an owed follow-up, and an "act" is a command.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import NamedTuple

from api.pages.hat import Hat
from api.pages.rendering import address
from ledger.acts.act import ACTIONS
from ledger.acts.guard import allows
from ledger.acts.scope import named_by_stream
from ledger.aggregates.inquiry import days_late
from ledger.desk.forms.next_steps import duty_step
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import viet_count
from ledger.ledger import Ledger
from ledger.questions.inspecting.entries import contested_entries
from ledger.questions.inspecting.inquiries import unanswered_inquiries
from ledger.questions.organising.directory import season_in_words
from ledger.questions.organising.present_roles import STALE
from ledger.questions.owed.terms import Debt
from ledger.questions.plain_words import plainly
from ledger.questions.working_year.board import WorkView
from ledger.questions.working_year.turns import Turn

FIRST = 3
"""How many tasks are shown before the rest is folded."""
PRESSING = timedelta(days=7)
"""Tasks due within this time rank before tasks without a deadline."""


class Task(NamedTuple):
    """One thing to do, and where; `path` is None if no act of the role does it."""

    says: str
    path: str | None
    season: str
    cluster: str | None = None
    units: tuple[str, ...] = ()
    act: str | None = None
    due: date | None = None
    late: int = 0
    """By how many days it is overdue."""
    at_latest: bool = False
    clause: str | None = None
    lasting: bool = False
    """Whether it stays among the present tasks, however old it or its season is."""
    draft: str | None = None
    """The address of the paper that has to be signed for it."""
    grounds: str | None = None
    """For a debt, the page with its grounds and its other ways."""
    before_ledger: bool = False
    """Whether it was due before the ledger began, and so is not called overdue."""


class Agenda(NamedTuple):
    """Tasks in the order in which to do them.

    `presented` counts the forms that colleagues passed on for checking, which come first.
    """

    first: Sequence[Task]
    later: Sequence[Task]
    stale: Sequence[Task]
    presented: int = 0
    left: Sequence[tuple[str, Sequence[Task]]] = ()
    """What each bygone season still lacks."""
    awaited: int = 0
    """How much waits for others, whose papers the reader can enter."""
    files: int = 0
    """How many of the reader's files wait to be recorded."""

    @property
    def overdue(self) -> list[Task]:
        """Return the stale tasks that fell due while the ledger was kept."""
        return [task for task in self.stale if not task.before_ledger]

    @property
    def answer(self) -> str:
        """Return the heading: how much waits.

        >>> Agenda((), (), (), presented=3).answer
        'Ba việc đang chờ anh/chị'
        """
        if count := len(self.first) + len(self.later) + self.presented:
            return f"{viet_count(count).capitalize()} việc đang chờ anh/chị"
        if self.files:
            return f"{viet_count(self.files).capitalize()} tệp đang chờ ghi"
        if self.awaited:
            return f"{viet_count(self.awaited).capitalize()} việc đang chờ nơi khác"
        if self.overdue:
            return f"Không có việc mới; còn {len(self.overdue)} việc quá hạn đã lâu"
        has_old = self.left or self.stale
        return "Không có việc mới" if has_old else "Không có việc nào đang chờ anh/chị"


def agenda(
    tasks: Sequence[Task], on: date, presented_count: int = 0, bygone: Collection[str] = ()
) -> Agenda:
    """Rank tasks: late or due soon, then those without a deadline, then the others.

    A command that appears both with and without a deadline is listed once: with its deadline,
    unless that task is stale. The tasks of bygone seasons are listed separately.
    """

    def keys_of(group: Iterable[Task]) -> set[tuple[str, str | None, str]]:
        return {(task.season, task.cluster, task.act) for task in group if task.act}

    def rank(task: Task) -> tuple[int, date]:
        return (1, on) if task.due is None else (0 if task.due <= on + PRESSING else 2, task.due)

    def is_stale(task: Task) -> bool:
        return task.late > STALE.days and not task.lasting

    def is_bygone(task: Task) -> bool:
        return task.season in bygone and not task.lasting

    dated_tasks = [task for task in tasks if task.due and not is_stale(task)]
    timely = keys_of(dated_tasks)
    dayless = [
        task for task in tasks if not task.due and (task.grounds or not keys_of([task]) & timely)
    ]
    waiting = keys_of(dayless)
    stale = [task for task in tasks if is_stale(task) and not keys_of([task]) & waiting]
    in_order = [*sorted([*dated_tasks, *dayless], key=rank), *sorted(stale, key=rank)]
    now = [task for task in in_order if not is_bygone(task)]
    live, room = [task for task in now if not is_stale(task)], max(FIRST - presented_count, 0)
    over = dict.fromkeys(task.season for task in tasks if is_bygone(task))
    left = [
        (season, [t for t in in_order if t.season == season and is_bygone(t)]) for season in over
    ]
    return Agenda(live[:room], live[room:], now[len(live) :], presented_count, left)


def of_turns(turns: Iterable[tuple[Turn, str]], season: str, today: date) -> list[Task]:
    """Convert turns to tasks. Those on a disagreement or complaint outlast their season."""
    drafts = f"/seasons/{season}/papers/dispute-decision"
    tasks = []
    for turn, path in turns:
        debt = turn.debt
        is_complaint = "complaint" in turn.asked or (debt and debt.complaint)
        task = Task(
            plainly(turn.says), path, season, turn.cluster, turn.units, turn.act, turn.due,
            days_late(turn.due, today),
            lasting=bool(turn.dispute or is_complaint),
            grounds=page_of_debt(debt, season) if debt and turn.act else None,
            draft=address(f"{drafts}/{turn.dispute}") + "?format=docx" if turn.voted else None,
        )  # fmt: skip
        tasks.append(task)
    return tasks


def page_of_debt(debt: Debt, season: str) -> str:
    """Return the address of the page that shows a debt."""
    page = f"units/{debt.unit}/{'eligibility' if debt.level else 'scorecard'}"
    page = f"disputes/{debt.dispute}/hearing" if debt.dispute else page
    return address(f"/seasons/{season}/{page}")


def of_inquiries(ledger: Ledger, person: str, unit: str) -> list[Task]:
    """Return the questions of inspectors that a unit has not answered, as a unit or as a head."""
    head, member = (Hat(Actor(person=person, body=unit, role=r)) for r in (Role.HEAD, Role.MEMBER))
    tasks = []
    for inquiry in unanswered_inquiries(ledger, unit):
        season, position = inquiry.season, inquiry.position
        if not allows(ledger, member.actor, "inquiry.answer", {"season": season, "unit": unit}):
            continue
        hat = head if inquiry.as_head else member
        task = Task(
            f"Trả lời yêu cầu số {position} của thanh tra, "
            + season_in_words(ledger, season, "năm"),
            hat.form_of("inquiry.answer", season=season, unit=unit, inquiry=position),
            season,
            units=(inquiry.about,),
            due=inquiry.due,
            late=days_late(inquiry.due, ledger.today()),
            lasting=True,
        )
        tasks.append(task)
    return tasks


def of_objections(ledger: Ledger, actor: Actor, season: str) -> list[Task]:
    """Return, for the council's secretariat, a task for each of its entries that is contested."""
    if actor.role is not Role.STANDING_BODY:
        return []
    tasks = []
    for event in contested_entries(ledger):
        if event.by.body != actor.body:
            continue
        if named_by_stream(event.stream).get("season", season) != season:
            continue
        says = f"Xem lại việc {'ghi thay' if event.on_behalf_of else 'ghi đè'} bị phản đối"
        path = address(f"/events/{event.position}")
        units = (event.on_behalf_of,) if event.on_behalf_of else ()
        tasks.append(Task(says, path, season, units=units, lasting=True))
    return tasks


def of_duties(ledger: Ledger, hat: Hat, season: str, own_work: Iterable[WorkView]) -> list[Task]:
    """Convert a role's duties to tasks with form URLs, merging those that one form fulfils."""
    by_form: dict[tuple[object, ...], tuple[WorkView, str | None]] = {}
    for work in own_work:
        form = _form(ledger, hat, season, work)
        key = (form, work.name, work.due, work.before_ledger) if form else (work,)
        first, _ = by_form.get(key, (work, form))
        units = tuple(dict.fromkeys((*first.units, *work.units)))
        cluster = first.cluster if first.cluster == work.cluster else None
        by_form[key] = replace(first, cluster=cluster, units=units), form
    return [
        Task(
            work.name, form, season, work.cluster, work.units, work.act, work.due, work.days,
            work.at_latest, work.clause, before_ledger=work.before_ledger,
        )
        for work, form in by_form.values()
    ]  # fmt: skip


def _form(ledger: Ledger, hat: Hat, season: str, work: WorkView) -> str | None:
    """Return the address of the form that meets a duty; None if the role cannot do that now."""
    fields = {"season": season, "cluster": work.cluster, "batch": work.batch}
    act, step_fields = duty_step(ledger, season, work.cluster, work.urges, work.act)
    if act is None or not allows(ledger, hat.actor, act, {"units": work.units, **fields}):
        return None
    action = ACTIONS[act]
    field_names = {*action.parameters, *action.body.model_fields}
    return hat.form_of(
        act, **{name: fields[name] for name in fields if name in field_names}, **step_fields
    )
