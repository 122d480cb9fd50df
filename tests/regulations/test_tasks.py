"""What waits for somebody: its order, its heading, and the steps that a regulation gives no day."""

import re
from datetime import date, timedelta

from api.pages.starting.tasks import Task, agenda
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import HEAD, A, lines, member
from tests.regulations.ward import SEASON, WARD, under

TODAY = date(2026, 12, 26)


def task(says, days=None, act=None):
    """Return a task that is due in so many days, or has no day."""
    due = None if days is None else TODAY + timedelta(days=days)
    return Task(says, "/", "2026", act=act, due=due, days_late=max(-(days or 0), 0))


def said(tasks):
    return [one.says for one in tasks]


def test_what_presses_comes_first_and_what_is_long_overdue_comes_last():
    tasks = [task("old", -1060), task("far", 8), task("turn"), task("soon", 7), task("late", -90)]
    found = agenda(tasks, TODAY)
    assert said(found.first) == ["late", "soon", "turn"]
    assert (said(found.later), said(found.stale)) == (["far"], ["old"])
    assert found.heading == "Bốn việc đang chờ anh/chị"
    assert said(agenda(tasks, TODAY, presented_count=2).first) == ["late"]
    assert agenda(tasks[:1], TODAY).heading == "Không có việc mới; còn 1 việc quá hạn đã lâu"
    assert agenda([], TODAY).heading == "Không có việc nào đang chờ anh/chị"
    assert agenda([], TODAY)._replace(file_count=2).heading == "Hai tệp đang chờ ghi"


def test_an_act_that_waits_twice_is_listed_once():
    turn = task("turn", act="criteria.issue")
    for days, first in ((-3, "duty"), (-300, "turn")):
        found = agenda([turn, task("duty", days, "criteria.issue")], TODAY)
        assert said([*found.first, *found.later, *found.stale]) == [first]


def test_work_waits_under_a_regulation_without_days(office):
    days = re.compile(r"^\[\[(?:deadlines|leads)]]\n(?:.+\n)+", re.MULTILINE)
    ward = under(office.stand, days.sub("", WARD).partition("[[cases]]")[0])

    def waiting(by):
        return [turn.act for turn in turns(office.stand.ledger, SEASON, by)]

    assert (waiting(member(A)), waiting(HEAD)) == (["scorecard.submit"], [])
    ward.put("scorecard.submit", member(A), lines=lines(), **ward.of(A))
    assert (waiting(member(A)), waiting(HEAD)) == ([], ["cluster.adjust"])
    ward.put("scorecard.open-review", HEAD, **ward.of(A))
    assert "cluster.hold-preparatory" not in waiting(HEAD)
    ward.put("scorecard.complete-review", HEAD, **ward.of(A))
    assert "cluster.hold-preparatory" in waiting(HEAD)
