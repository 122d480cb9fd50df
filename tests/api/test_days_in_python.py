"""In Python, `as_of` takes a day as the address does: it means the end of that day in Vietnam."""

import inspect
from datetime import date, datetime

import pytest

from ledger import public
from ledger.kernel.values import VIETNAM
from ledger.questions.cuts import parse_moment

QUESTIONS = [
    name
    for name in public.__all__
    if inspect.isfunction(one := getattr(public, name))
    and "as_of" in inspect.signature(one).parameters
]
ASKED = {
    "season": "2024", "unit": "PX03", "cluster": "C1", "name": "scores", "asked": "PX03",
    "position": 1, "code": "YK-01",
}  # fmt: skip


def answer(ledger, name, as_of):
    question = getattr(public, name)
    parameters = list(inspect.signature(question).parameters.values())[1:]
    try:
        return question(
            ledger, *(ASKED[p.name] for p in parameters if p.default is p.empty), as_of=as_of
        )
    except public.LedgerError as refusal:
        return refusal.code, refusal.says


@pytest.mark.parametrize("name", QUESTIONS)
def test_a_day_is_answered_as_its_text_is(reviewed, name):
    ledger = reviewed.ledger
    recorded = ledger.cut(None)[1].recorded_at.astimezone(VIETNAM).date()
    for day in date(2001, 1, 1), recorded, date(2100, 1, 1):
        assert answer(ledger, name, day) == answer(ledger, name, parse_moment(day.isoformat()))


@pytest.mark.parametrize("name", QUESTIONS)
def test_a_day_outside_the_years_of_the_ledger_is_invalid_as_its_text_is(reviewed, name):
    for day in date(1999, 12, 31), date(2101, 1, 1), date.max:
        with pytest.raises(public.Invalid) as text:
            parse_moment(day.isoformat())
        assert answer(reviewed.ledger, name, day) == ("invalid", text.value.says)


def test_a_scenario_takes_a_day():
    scenario = public.Scenario(season="2024", as_of=date(2024, 12, 20))
    assert scenario.as_of == parse_moment("2024-12-20")


def test_a_time_without_an_offset_is_invalid(reviewed):
    with pytest.raises(public.Invalid):
        public.scorecard(reviewed.ledger, "2024", "PX03", as_of=datetime(2024, 12, 20))  # noqa: DTZ001
