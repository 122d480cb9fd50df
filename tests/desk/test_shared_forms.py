"""A form that several people share is recorded as it was confirmed, or not at all."""

import threading

import psycopg
import pytest

from api.desk.forms.form_trials import body_from, try_form
from ledger.acts.rehearsal import record_as_seen
from ledger.desk.drafts import forms, shared, uploads
from ledger.kernel.refusals import Conflict
from tests.acts.conftest import lines, member

A = "PX01"
ME = member(A)
COLLEAGUE = ME.model_copy(update={"person": "n-khac"})
PLACE = {"season": "2024", "unit": A}
TYPED = [
    (f"lines.{n}.{name}", value) for n, one in enumerate(lines()) for name, value in one.items()
]


@pytest.fixture
def ledger(office):
    return office.stand.ledger


def save(ledger, by, *changed, page="p1", seen=0, form=""):
    typed = [*(dict(TYPED) | dict(changed)).items()]
    return shared.save(
        ledger,
        by=by,
        owner=f"{A}:MEMBER",
        act="scorecard.submit",
        place=PLACE,
        typed=typed,
        page=shared.OpenedPage(page, seen, (), form),
        begun_with=list,
    )


@pytest.fixture
def confirmed(ledger):
    """A self-score that somebody has seen on the check page, and a function that records it."""

    form = save(ledger, ME)
    seen = try_form(ledger, form).rehearsal
    form = forms.remember_marks(ledger, form, seen.marks)

    def record():
        return record_as_seen(
            ledger, form.act, form.place, body_from(form, form.typed, ()),
            by=ME, command=form.command, marks=seen.marks, extra_writes=forms.recording_writes(form),
        )  # fmt: skip

    return form, record


def test_a_form_that_a_colleague_saves_before_it_is_recorded_is_not_recorded(ledger, confirmed):
    _, record = confirmed
    head = ledger.journal.head()
    save(ledger, COLLEAGUE, ("lines.0.points", "1"), page="p2")
    with pytest.raises(Conflict, match="phiếu vừa được sửa"):
        record()
    assert ledger.journal.head() == head
    (waiting,) = forms.pending_forms(ledger, "", [f"{A}:MEMBER"])
    assert dict(waiting.typed)["lines.0.points"] == "1"


def test_what_a_colleague_saves_after_it_was_recorded_goes_into_a_new_form(ledger, confirmed):
    form, record = confirmed
    record()
    assert forms.pending_forms(ledger, "", [f"{A}:MEMBER"]) == []
    late = save(ledger, COLLEAGUE, ("lines.0.points", "1"), page="p2", seen=1, form=form.id)
    assert late.id != form.id
    assert dict(late.typed)["lines.0.points"] == "1"
    save(ledger, ME, ("lines.0.points", "2"), page="p1", seen=1, form=form.id)
    (twice,) = [one for one in shared.edit_conflicts(ledger, late) if one.field == "lines.0.points"]
    assert (twice.text, twice.overwritten_text) == ("2", "1")  # neither saw the other's text


def test_recording_waits_for_a_save_that_is_under_way(stand, ledger, confirmed):
    form, record = confirmed
    answers: list[object] = []

    def confirming():
        try:
            answers.append(record())
        except Conflict as conflict:
            answers.append(conflict.says)

    head = ledger.journal.head()
    with psycopg.connect(stand.owner) as saving, psycopg.connect(stand.owner) as watching:
        watching.autocommit = True
        saving.execute("update desk.forms set version = version + 1 where id = %s", (form.id,))
        recording = threading.Thread(target=confirming)
        recording.start()
        waits = "select from pg_stat_activity where datname = current_database()"
        while not watching.execute(f"{waits} and wait_event_type = 'Lock'").rowcount:
            assert recording.is_alive()
        saving.commit()
        recording.join()
    assert answers == ["phiếu vừa được sửa, nên chưa ghi gì"]
    assert ledger.journal.head() == head


def test_a_file_that_comes_after_a_form_was_confirmed_has_to_be_seen_too(ledger, confirmed):
    form, record = confirmed
    assert uploads.store_upload(
        ledger, form, "lines.0.evidence.0.upload", "a.txt", "text/plain", b"a"
    )
    with pytest.raises(Conflict):
        record()
    again = forms.form(ledger, form.id, "", [f"{A}:MEMBER"])
    forms.mark_recorded(ledger, again, 1)
    assert not uploads.store_upload(
        ledger, form, "lines.0.evidence.0.upload", "a.txt", "text/plain", b"a"
    )
