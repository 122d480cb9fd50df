"""Whatever is printed as a number or a day is read back."""

import json
from datetime import UTC, date, datetime
from decimal import Decimal

import pytest

from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.request_body import body_of
from ledger.desk.regulation_drafts import entries
from ledger.kernel.json_input import FaultyInput, parse_strictly
from ledger.kernel.values import Day, Points, Value, viet, viet_day, viet_moment, viet_whole
from ledger.questions.cuts import parse_day, parse_moment
from ledger.tables import cells
from ledger.tables.answers import Answers

DAY = date(2025, 2, 5)


class Line(Value):
    points: Points | None = None
    amount: Points | None = None
    on: Day | None = None


def from_form(**typed: str) -> Line:
    return parse_strictly(Line, json.dumps(body_of(Line, FormInput([*typed.items()]))))


@pytest.mark.parametrize("printer", [viet, viet_whole])
@pytest.mark.parametrize("figure", ["0", "-5", "-2.5", "999.99", "1000", "-1000", "1020.5"])
def test_points_are_read_as_they_are_printed(printer, figure):
    printed = printer(number := Decimal(figure))
    assert from_form(points=printed).points == number
    assert cells.points(printed, Answers(decimal=",")) == number
    if number >= 0:
        assert entries._points(printed) == number


@pytest.mark.parametrize("typed", [{"amount": "1.500"}, {"points": "432.500"}])
def test_three_digits_after_a_dot_are_no_thousands_where_no_points_are_so_many(typed):
    with pytest.raises(FaultyInput):
        from_form(**typed)


@pytest.mark.parametrize("escaped", [True, False])
@pytest.mark.parametrize(("printed", "figure"), [("−5", "-5"), ("−1.000,50", "-1000.5")])
def test_a_file_of_acts_may_have_the_printed_minus_sign(printed, figure, escaped):
    text = json.dumps({"points": printed}, ensure_ascii=escaped)
    assert parse_strictly(Line, text).points == Decimal(figure)


@pytest.mark.parametrize("printed", [viet_day(DAY), "ngày 05/02/2025", "ngày 05 tháng 02 năm 2025"])
def test_a_day_is_read_as_pages_and_papers_print_it(printed):
    assert from_form(on=printed).on == parse_day(printed) == entries._day(printed) == DAY
    assert cells.a_day(printed) == DAY


def test_a_printed_instant_includes_what_was_recorded_in_its_second():
    at = datetime(2024, 12, 20, 3, 4, 5, 600, tzinfo=UTC)
    assert parse_moment(viet_moment(at)) == at.replace(microsecond=999_999)
