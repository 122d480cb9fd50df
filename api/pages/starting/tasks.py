"""A person's pending tasks (việc đang chờ), in one order for the start page and the work board.

Tasks come from calendar duties, "turns" (steps of a procedure that wait for a role), inspectors'
questions and objections. A task is "stale" if it is long overdue, and "bygone" if its season is
over; both are listed apart. A "debt" is an owed follow-up, and an "act" is a command. A `Hat` is
the person in one role at one organisation, and a `WorkView` a group of equal calendar duties.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import NamedTuple

from api.pages.current_page import address
from api.pages.hat import Hat
from ledger.acts.act import ACTIONS
from ledger.acts.guard import allows
from ledger.acts.scope import scope_codes_of_stream
from ledger.aggregates.inquiry import days_late
from ledger.desk.forms.next_steps import duty_step
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import viet_count
from ledger.ledger import Ledger
from ledger.questions.inspecting.inquiries import unanswered_inquiries
from ledger.questions.inspecting.proxy_entries import contested_entries
from ledger.questions.organising.directory import season_in_words
from ledger.questions.organising.present_roles import STALE_AFTER
from ledger.questions.owed.debt_types import Debt
from ledger.questions.plain_words import reword_plainly
from ledger.questions.working_year.board import WorkView
from ledger.questions.working_year.turns import Turn

TASKS_SHOWN = 3
"""How many tasks are shown before the rest is folded."""
PRESSING = timedelta(days=7)
"""Tasks due within this time rank before tasks without a deadline."""


class Task(NamedTuple):
    """One thing to do: its text `says`, and its URL `path` (None if the role cannot do it)."""

    says: str
    path: str | None
    season: str
    cluster: str | None = None
    units: tuple[str, ...] = ()
    act: str | None = None
    due: date | None = None
    days_late: int = 0
    """By how many days it is overdue."""
    at_latest: bool = False
    """Whether `due` is counted from the last lawful day of a conference that has no date yet."""
    clause: str | None = None
    never_stale: bool = False
    """Whether it stays among the present tasks, however old it or its season is."""
    draft_path: str | None = None
    """For a disagreement that the council has voted on, the URL of the draft decision."""
    debt_page: str | None = None
    """For a debt, the URL of the page that shows its reasons and the other ways to settle it."""
    before_ledger: bool = False
    """Whether it was due before the ledger began, and so is not called overdue."""


class Agenda(NamedTuple):
    """Tasks in the order in which to do them.

    `first` are shown at once and `later` are folded away. `presented_count` counts the forms that
    colleagues passed on for checking, which come before both.
    """

    first: Sequence[Task]
    later: Sequence[Task]
    stale: Sequence[Task]
    presented_count: int = 0
    bygone_tasks: Sequence[tuple[str, Sequence[Task]]] = ()
    """What each bygone season still lacks."""
    awaited_count: int = 0
    """How many tasks wait for other organisations, whose documents the user can enter for them."""
    file_count: int = 0
    """How many of the reader's files wait to be recorded."""

    @property
    def overdue(self) -> list[Task]:
        """Return the stale tasks, except those that were due before the ledger began."""
        return [task for task in self.stale if not task.before_ledger]

    @property
    def heading(self) -> str:
        """Return the heading, which counts the most urgent kind of work that there is.

        In that order: the reader's tasks, files to record, work of others, long overdue tasks.

        >>> Agenda((), (), (), presented_count=3).heading
        'Ba việc đang chờ anh/chị'
        """
        if count := len(self.first) + len(self.later) + self.presented_count:
            return f"{viet_count(count).capitalize()} việc đang chờ anh/chị"
        if self.file_count:
            return f"{viet_count(self.file_count).capitalize()} tệp đang chờ ghi"
        if self.awaited_count:
            return f"{viet_count(self.awaited_count).capitalize()} việc đang chờ nơi khác"
        if self.overdue:
            return f"Không có việc mới; còn {len(self.overdue)} việc quá hạn đã lâu"
        has_old = self.bygone_tasks or self.stale
        return "Không có việc mới" if has_old else "Không có việc nào đang chờ anh/chị"


def agenda(
    tasks: Sequence[Task], on: date, presented_count: int = 0, bygone: Collection[str] = ()
) -> Agenda:
    """Rank the tasks as of the day `on`, setting apart those of the `bygone` seasons."""

    def is_bygone(task: Task) -> bool:
        return task.season in bygone and not task.never_stale

    ranked_tasks = _rank_without_duplicates(tasks, on)
    current_tasks = [task for task in ranked_tasks if not is_bygone(task)]
    fresh_tasks = [task for task in current_tasks if not _is_stale(task)]
    shown_count = max(TASKS_SHOWN - presented_count, 0)
    bygone_seasons = dict.fromkeys(task.season for task in tasks if is_bygone(task))
    bygone_tasks = [
        (season, [task for task in ranked_tasks if task.season == season and is_bygone(task)])
        for season in bygone_seasons
    ]
    return Agenda(
        first=fresh_tasks[:shown_count],
        later=fresh_tasks[shown_count:],
        stale=current_tasks[len(fresh_tasks) :],  # they rank last
        presented_count=presented_count,
        bygone_tasks=bygone_tasks,
    )


def _rank_without_duplicates(tasks: Sequence[Task], today: date) -> list[Task]:
    """Sort tasks: late or due soon, without a deadline, due later, and finally the stale ones.

    Two tasks may ask for the same command, one with a deadline and one without. Then only the one
    with the deadline is listed; if that is stale, only the other is.
    """

    def urgency(task: Task) -> tuple[int, date]:
        if task.due is None:
            return 1, today
        is_pressing = task.due <= today + PRESSING
        return (0 if is_pressing else 2), task.due

    dated_tasks = [task for task in tasks if task.due and not _is_stale(task)]
    dated_commands = {_command_key(task) for task in dated_tasks if task.act}

    def repeats_dated_task(task: Task) -> bool:
        is_debt = bool(task.debt_page)  # a debt is always listed
        return not is_debt and _command_key(task) in dated_commands

    undated_tasks = [task for task in tasks if not task.due and not repeats_dated_task(task)]
    undated_commands = {_command_key(task) for task in undated_tasks if task.act}
    stale_tasks = [
        task for task in tasks if _is_stale(task) and _command_key(task) not in undated_commands
    ]
    return [*sorted([*dated_tasks, *undated_tasks], key=urgency), *sorted(stale_tasks, key=urgency)]


def _command_key(task: Task) -> tuple[str, str | None, str | None]:
    return task.season, task.cluster, task.act


def _is_stale(task: Task) -> bool:
    return task.days_late > STALE_AFTER.days and not task.never_stale


def tasks_of_turns(turns: Iterable[tuple[Turn, str]], season: str, today: date) -> list[Task]:
    """Convert (turn, URL) pairs to tasks. Those on a disagreement or complaint never go stale."""
    tasks = []
    for turn, path in turns:
        debt = turn.debt
        is_complaint = "complaint" in turn.form_values or (debt and debt.complaint)
        task = Task(
            reword_plainly(turn.says), path, season, turn.cluster, turn.units, turn.act, turn.due,
            days_late=days_late(turn.due, today),
            never_stale=bool(turn.dispute or is_complaint),
            # Without a command, `path` itself is the debt's page.
            debt_page=page_of_debt(debt, season) if debt and turn.act else None,
            draft_path=_decision_draft_path(turn, season),
        )  # fmt: skip
        tasks.append(task)
    return tasks


def _decision_draft_path(turn: Turn, season: str) -> str | None:
    """Return the URL of the draft decision on a disagreement, once the council has voted on it."""
    if not turn.is_voted:
        return None
    return address(f"/seasons/{season}/papers/dispute-decision/{turn.dispute}") + "?format=docx"


def page_of_debt(debt: Debt, season: str) -> str:
    """Return the address of the page that shows a debt."""
    if debt.dispute:
        page = f"disputes/{debt.dispute}/hearing"
    elif debt.level:  # the code of the award that the debt is about
        page = f"units/{debt.unit}/eligibility"
    else:
        page = f"units/{debt.unit}/scorecard"
    return address(f"/seasons/{season}/{page}")


def tasks_of_inquiries(ledger: Ledger, person: str, unit: str) -> list[Task]:
    """Return a task for each open inspectors' question that a person may answer for a unit."""
    head = Hat(Actor(person=person, body=unit, role=Role.HEAD))
    member = Hat(Actor(person=person, body=unit, role=Role.MEMBER))
    tasks = []
    for inquiry in unanswered_inquiries(ledger, unit):
        season, position = inquiry.season, inquiry.position
        if not allows(ledger, member.actor, "inquiry.answer", {"season": season, "unit": unit}):
            continue
        hat = head if inquiry.as_head else member
        task = Task(  # "Answer the inspectors' request number N, year Y"
            f"Trả lời yêu cầu số {position} của thanh tra, "
            + season_in_words(ledger, season, "năm"),
            hat.form_url("inquiry.answer", season=season, unit=unit, inquiry=position),
            season,
            units=(inquiry.about_unit,),
            due=inquiry.due,
            days_late=days_late(inquiry.due, ledger.today()),
            never_stale=True,
        )
        tasks.append(task)
    return tasks


def tasks_of_objections(ledger: Ledger, actor: Actor, season: str) -> list[Task]:
    """Return, for the council's secretariat, a task for each of its entries that is contested."""
    if actor.role is not Role.STANDING_BODY:
        return []
    tasks = []
    for event in contested_entries(ledger):
        if event.by.body != actor.body:
            continue
        # An entry that belongs to no season is listed in every season.
        if scope_codes_of_stream(event.stream).get("season", season) != season:
            continue
        # "Review the contested entry on another's behalf", or "… the contested override".
        says = f"Xem lại việc {'ghi thay' if event.on_behalf_of else 'ghi đè'} bị phản đối"
        path = address(f"/events/{event.position}")
        units = (event.on_behalf_of,) if event.on_behalf_of else ()
        tasks.append(Task(says, path, season, units=units, never_stale=True))
    return tasks


def tasks_of_duties(
    ledger: Ledger, hat: Hat, season: str, own_work: Iterable[WorkView]
) -> list[Task]:
    """Convert a role's duties to tasks with form URLs, merging those that one form fulfils."""
    by_form: dict[tuple[object, ...], tuple[WorkView, str | None]] = {}
    for duty in own_work:
        form = _duty_form(ledger, hat, season, duty)
        # A duty without a form is its own key, so it merges with no different duty.
        key = (form, duty.name, duty.due, duty.before_ledger) if form else (duty,)
        earlier_duty, _ = by_form.get(key, (duty, form))
        by_form[key] = _merge_duties(earlier_duty, duty), form
    return [
        Task(
            duty.name, form, season, duty.cluster, duty.units, duty.act, duty.due,
            days_late=duty.days, at_latest=duty.at_latest, clause=duty.clause,
            before_ledger=duty.before_ledger,
        )
        for duty, form in by_form.values()
    ]  # fmt: skip


def _merge_duties(first: WorkView, second: WorkView) -> WorkView:
    """Return `first` with the units of both, and without a cluster if theirs differ."""
    units = tuple(dict.fromkeys((*first.units, *second.units)))
    cluster = first.cluster if first.cluster == second.cluster else None
    return replace(first, cluster=cluster, units=units)


def _duty_form(ledger: Ledger, hat: Hat, season: str, duty: WorkView) -> str | None:
    """Return the address of the form that meets a duty; None if the role cannot do that now."""
    target = {"season": season, "cluster": duty.cluster, "batch": duty.batch}
    act, prefill = duty_step(ledger, season, duty.cluster, duty=duty.urges, act=duty.act)
    if act is None or not allows(ledger, hat.actor, act, {"units": duty.units, **target}):
        return None
    action = ACTIONS[act]
    accepted_names = {*action.parameters, *action.body.model_fields}
    target_fields = {name: code for name, code in target.items() if name in accepted_names}
    return hat.form_url(act, **target_fields, **prefill)
