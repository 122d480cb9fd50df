"""Until when a regulation serves, and which one serves after it."""

from datetime import date

import pytest

from ledger.rulebook.regulation import regulation
from ledger.rulebook.validity import out_of_date, regulation_end, status_on

OLD, NEW = regulation("ha-dong-2024"), regulation("sau-2025-07")


@pytest.mark.parametrize(("day", "serves"), [(date(2025, 6, 30), True), (date(2025, 7, 1), False)])
def test_the_guidance_serves_until_the_district_ended(day, serves):
    late = out_of_date(OLD, day)
    assert (late is None) is serves
    assert status_on(OLD, day).startswith(OLD.status)
    assert ("không còn áp dụng" in status_on(OLD, day)) is not serves


def test_what_is_out_of_date_is_said_with_its_reason_and_with_what_serves_now():
    words = out_of_date(OLD, date(2026, 1, 1)).words()
    assert "từ ngày 01/07/2025 vì cấp huyện kết thúc hoạt động" in words
    assert f"chưa có văn bản thay thế; sổ cái chỉ có bản dựng tham khảo {NEW.id}" in words


def test_a_regulation_that_names_its_last_day_needs_no_other_source():
    last = date(2024, 12, 31)
    own = regulation_end(OLD.model_copy(update={"valid_to": last}))
    assert (own.last_day, own.instead) == (last, NEW.id)
    apart = OLD.model_copy(update={"id": "x", "valid_to": last})
    assert "chưa có quy định thay thế" in out_of_date(apart, date(2025, 1, 1)).words()
    assert regulation_end(NEW) is None
