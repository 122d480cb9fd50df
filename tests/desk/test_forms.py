"""Forms that people fill in for an act: stored as typed, recorded once."""

import psycopg
import pytest

from ledger.accounts import sessions
from ledger.desk.drafts import forms, shared
from ledger.kernel.actors import Actor, Role

ME = Actor(person="p-01", body="PX01", role=Role.HEAD)
PLACE = {"season": "2024", "unit": "PX01"}


def test_a_form_keeps_what_was_typed_and_its_command_goes_with_it(stand):
    first = forms.save_form(
        stand.ledger, by=ME, act="x", place=PLACE, typed=[("a", "12a"), ("b", "")]
    )
    assert first.typed == [("a", "12a"), ("b", "")]
    again = forms.save_form(
        stand.ledger, by=ME, act="x", place=PLACE, typed=first.typed, id=first.id
    )
    changed = forms.save_form(
        stand.ledger, by=ME, act="x", place=PLACE, typed=[("a", "12")], id=first.id
    )
    assert again.command == first.command != changed.command
    assert forms.form(stand.ledger, first.id, "p-01") == changed
    assert forms.form(stand.ledger, first.id, "p-02") is None


def test_a_recorded_form_is_not_changed_but_begun_again(stand):
    first = forms.save_form(stand.ledger, by=ME, act="x", place=PLACE, typed=[("a", "1")])
    forms.mark_recorded(stand.ledger, first, 7)
    other = forms.save_form(
        stand.ledger, by=ME, act="x", place=PLACE, typed=[("a", "2")], id=first.id
    )
    assert other.id != first.id
    kept = forms.form(stand.ledger, first.id, "p-01")
    assert (kept.recorded, kept.typed) == (7, [])  # what was typed is in the ledger by now
    assert [one.id for one in forms.pending_forms(stand.ledger, "p-01")] == [other.id]


@pytest.mark.parametrize(("days", "left"), [(29.9, 1), (30, 0)])
def test_a_form_is_gone_thirty_days_after_its_last_change(stand, days, left):
    kept = forms.save_form(stand.ledger, by=ME, act="x", place=PLACE, typed=[("a", "1")])
    with psycopg.connect(stand.owner, autocommit=True) as connection:
        connection.execute(f"update desk.forms set changed = changed - interval '{days} days'")
        assert (forms.form(stand.ledger, kept.id, "p-01") is not None) == bool(left)
        sessions.begin(stand.ledger, "p-02")
        assert connection.execute("select count(*) from desk.forms").fetchone() == (left,)


@pytest.mark.parametrize(("ended", "left"), [(179, 1), (180, 0)])
def test_a_shared_form_is_kept_until_half_a_year_after_its_season(stand, ended, left):
    page = shared.OpenedPage("a")
    form = shared.save(
        stand.ledger, by=ME, owner="C1", act="x", place=PLACE, typed=[("a", "1")], page=page,
        begun_with=list,
    )  # fmt: skip
    with psycopg.connect(stand.owner, autocommit=True) as connection:
        connection.execute("update desk.forms set changed = changed - interval '300 days'")
        connection.execute(
            "insert into reading.season (season, starts_on, ends_on, closed)"
            " values ('2024', current_date - 540, current_date - %s::int, true)",
            (ended,),
        )
        (day,) = connection.execute("select current_date + 179 - %s::int", (ended,)).fetchone()
        if left:
            again = forms.form(stand.ledger, form.id, "p-02", ["C1"])
            assert forms.kept_until(stand.ledger, again) == day
        sessions.begin(stand.ledger, "p-02")
        assert connection.execute("select count(*) from desk.forms").fetchone() == (left,)
