"""Merge edits to shared forms (phiếu chung), drafts on which several people work.

A unit's clerk types the self-score and its leader sends it; the head and the deputy of a
cluster review together. A form's owner is the group that shares it: a cluster code, or
`organisation:role`. An owner has one draft per command (act) and path codes (place).

Saves are numbered, and each stores only the fields that its author changed, so people who
work in different fields lose nothing. If two change the same field, the later one counts,
and the form shows both. Save 0 holds the prefilled values; `over` is the text that a save replaced.

`Typed` is a form's content as (field, text) pairs, and a "row" is one item of a list in it, such
as `lines.3.`. A draft and a page are brought up to date with the ledger first (`rebasing`), and
rows are matched by what they are about (`draft_rows`). `ledger.glancing()` lends a connection.
"""

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from psycopg import Connection

from ledger.acts.correcting.erased_names import ERASED
from ledger.desk.correcting.wrong_entry import is_correction
from ledger.desk.drafts import forms
from ledger.desk.drafts.draft_rows import renumber_field, renumbering, row_of, row_subjects
from ledger.desk.drafts.forms import (
    COLUMNS,
    DELETE_EXPIRED_FORMS,
    OVERRULED,
    OVERTAKEN_SINCE,
    REBASE_FIELDS,
    Form,
    Typed,
    new_id,
)
from ledger.desk.drafts.ownership import owners
from ledger.desk.drafts.rebasing import rebase_form
from ledger.desk.drafts.reissues import REMARK
from ledger.desk.forms.open_matters import is_draft_obsolete
from ledger.kernel.actors import Actor
from ledger.ledger import Ledger

_BEGIN = (
    "insert into desk.forms (id, person, body, role, act, place, typed, opened, owner)"
    " values (%s, %s, %s, %s, %s, %s::jsonb, %s::jsonb, %s, %s)"
    " on conflict (owner, act, place) where recorded is null do nothing returning id"
)
_WAITING = (
    f"select {COLUMNS} from desk.forms"  # noqa: S608 — constants
    " where owner = %s and act = %s and place = %s::jsonb and recorded is null"
)
_SAVES = (
    "select distinct on (field) field, typed from desk.saves"
    " where form = %s and (n <= %s or page = %s) order by field, n desc"
)
_OF_PAGE = "select field from desk.saves where form = %s and page = %s"
_ERASED_SINCE = "select field from desk.saves where form = %s and n > %s and field ^@ %s"
_LAST_AUTHORS = "select distinct on (field) field, person from desk.saves where form = %s order by field, n desc"  # noqa: E501
_SAVE = (
    "insert into desk.saves (form, n, field, typed, page, person, over, over_person)"
    " values (%s, %s, %s, %s, %s, %s, %s, %s)"
)
_MARK_READY = (
    "insert into desk.saves (form, n, field, typed, page, person)"
    " select %s, coalesce(max(n), 0) + 1, %s, '{}', '', %s from desk.saves where form = %s"
)
_READY_MARKS = (
    "select distinct on (form) form, person, at from desk.saves"
    " where form = any(%s) and field = %s order by form, n desc"
)
_MARK = "_presented"
"""The field of the mark that a form is ready; the act's own fields never begin like this."""
_SET_FIELDS = (
    "update desk.forms set typed = %s::jsonb, person = %s, body = %s, role = %s,"  # noqa: S608
    " version = version + (typed is distinct from %s::jsonb)::int, changed = clock_timestamp()"
    f" where id = %s returning {COLUMNS}"
)
_SET_OPENED = (
    "update desk.forms set opened = %s"
    " where id = %s and opened = %s and version = %s and recorded is null"
)
_REBASE = "reissue"
"""The page id of the saves that no page made, such as those that rebase a form."""
_DELETE_FILES = "delete from desk.uploads where form = %s and field ^@ any(%s)"
_Changes = dict[str, tuple[list[str], list[str] | None]]
"""By field: its new values, and a colleague's values that they overwrite unseen (or None)."""
_EDIT_CONFLICTS = (
    "select field, typed, over, person, over_person from (select distinct on (field) *"
    " from desk.saves where form = %s order by field, n desc) last"
    " where over is not null order by field"
)


class OpenedPage(NamedTuple):
    """The browser page from which a form is saved, and what it showed when it was opened.

    `last_save_seen` is the number of the last save that it showed. `field_prefixes` are the name
    prefixes of its fields; empty means the whole form. `form` is the id of the form that it showed,
    which may have been recorded since.
    """

    id: str
    last_save_seen: int = 0
    field_prefixes: Sequence[str] = ()
    form: str = ""

    def last_save_seen_of(self, form: Form) -> int:
        """Return the number of the last save of a form that it showed."""
        return self.last_save_seen if self.form in {"", form.id} else 0


class EditConflict(NamedTuple):
    """A field in which two people typed: the later `text` replaced `overwritten_text`."""

    field: str
    subject: tuple[str, ...]
    """The codes that the field's row is about."""
    text: str
    overwritten_text: str
    person: str
    overwritten_person: str


class ReadyMark(NamedTuple):
    """Who marked a form as ready for a colleague to send (trình lãnh đạo), and when."""

    person: str
    marked_at: datetime


def mark_ready(ledger: Ledger, form: Form, actor: Actor) -> None:
    """Mark a shared form as ready: another person in the role checks and sends it."""
    with ledger.glancing() as connection, connection.transaction():
        connection.execute("select from desk.forms where id = %s for update", (form.id,))
        connection.execute(_MARK_READY, (form.id, _MARK, actor.person, form.id))


def ready_marks(ledger: Ledger, shared_forms: Sequence[Form]) -> dict[str, ReadyMark]:
    """Return the latest «ready to send» mark of each form that has one, by form id."""
    rows = ledger.rows(_READY_MARKS, ([form.id for form in shared_forms], _MARK))
    return {form: ReadyMark(person, marked_at) for form, person, marked_at in rows}


def drafts(ledger: Ledger, actor: Actor) -> list[Form]:
    """Return the unrecorded forms of somebody in a role: their own, and those shared with them."""
    waiting_forms = forms.pending_forms(ledger, actor.person, owners(ledger, actor))
    return [form for form in waiting_forms if is_open_to(ledger, form, actor)]


def unfinished_drafts(ledger: Ledger, actor: Actor) -> list[Form]:
    """Return the drafts that are still work to do, since their subject has not moved past them."""
    return [form for form in drafts(ledger, actor) if not is_draft_obsolete(ledger, form)]


def is_open_to(ledger: Ledger, form: Form, actor: Actor) -> bool:
    """Return whether a role may open a form; next year's leaders have no part in this year's."""
    if form.owner is None:
        return form.by == actor
    return form.owner in owners(ledger, actor, form.place.get("season"))


def open_form(ledger: Ledger, actor: Actor, id: str) -> Form | None:  # noqa: A002 — the word that fits
    """Return the form with this id, or None if `actor` may not open it or it does not exist."""
    form = forms.form(ledger, id, actor.person, owners(ledger, actor))
    if form is None:
        return None
    is_recorded = form.recorded is not None
    if form.owner and is_recorded:  # `forms.form` has checked the group, for any season
        return form
    if not is_open_to(ledger, form, actor):
        return None
    return form if is_recorded else _up_to_date(ledger, form)._replace(by=actor)


def pending_form(ledger: Ledger, owner: str, act: str, place: Mapping[str, str]) -> Form | None:
    """Return the shared form of an act at a place that is not recorded yet; None: there is none."""
    row = ledger.row(_WAITING, (owner, act, json.dumps(dict(place))))
    return None if row is None else _up_to_date(ledger, Form.of(row))


def _up_to_date(ledger: Ledger, form: Form) -> Form:
    """Rebase a stored form onto what was recorded since it was opened, and return it."""
    new_form = rebase_form(ledger, form)
    if new_form is form:
        return form
    return replace_fields(ledger, form, new_form.typed, new_form.opened_position)


def replace_fields(ledger: Ledger, form: Form, fields: Typed, opened_at: int) -> Form:
    """Store a form's new content, which agrees with the ledger at `opened_at`, and return it."""
    if form.owner is None:
        return _store_own(ledger, form, fields, opened_at)
    # A shared form gets it as one more save.
    before, after = _by_field(form.typed), _by_field(fields)
    changes: _Changes = {
        field: (after.get(field, []), None)
        for field in before | after
        if before.get(field) != after.get(field)
    }
    with ledger.glancing() as connection, connection.transaction():
        is_unchanged_since_read = connection.execute(
            _SET_OPENED, (opened_at, form.id, form.opened_position, form.version)
        ).rowcount
        if is_unchanged_since_read:
            new_form = form._replace(opened_position=opened_at)
            return _store_changes(connection, new_form, changes, form.by, _REBASE)
    return forms.form(ledger, form.id, "", [form.owner]) or form  # a colleague was faster


def _rebased_page(
    ledger: Ledger, author: Actor, act: str, place: Mapping[str, str], fields: Typed, opened_at: int
) -> Form:
    """Return a page's fields as an unsaved form, rebased if the page says when it was opened."""
    form = Form(
        "", author, act, place, fields, version=0, changed=datetime.min,  # noqa: DTZ901
        recorded=None, opened_position=opened_at,
    )  # fmt: skip
    return rebase_form(ledger, form) if opened_at else form


def save_personal_form(
    ledger: Ledger,
    *,
    author: Actor,
    act: str,
    place: Mapping[str, str],
    fields: Typed,
    id: str | None,  # noqa: A002 — the word that fits
    opened_at: int,
) -> Form:
    """Store a form that is not shared; `opened_at` is the ledger position that its page showed."""
    page = _rebased_page(ledger, author, act, place, fields, opened_at)
    new_fields = page.typed
    if id and (stored_form := forms.form(ledger, id, author.person)):
        # Keep the notes on what was overruled in an imported file; no page can change them.
        new_fields = [*new_fields, *((OVERRULED, says) for says in stored_form.rulings)]
        if 0 < stored_form.settled_position < page.settled_position and (
            is_correction(fields) or stored_form.settled_position < stored_form.opened_position
        ):
            since = {OVERTAKEN_SINCE: str(stored_form.settled_position)}
            new_fields = forms.with_values(new_fields, since)
    return _store_own(
        ledger, page._replace(id=id or "", typed=fields), new_fields, page.opened_position
    )


def _store_own(ledger: Ledger, form: Form, fields: Typed, opened_at: int) -> Form:
    """Store new content in a form that is not shared; delete the files of removed rows."""
    stored_form = forms.store_with_fields(ledger, form, fields, opened_at)
    if removed_rows := [*row_subjects(form.typed).keys() - row_subjects(fields).keys()]:
        ledger.execute(_DELETE_FILES, (stored_form.id, removed_rows))
    return stored_form


def save(  # noqa: PLR0913 — each is a part of what was sent
    ledger: Ledger,
    *,
    by: Actor,
    owner: str,
    act: str,
    place: Mapping[str, str],
    typed: Typed,
    page: OpenedPage,
    begun_with: Callable[[], Typed],
    opened: int = 0,
) -> Form:
    """Store what somebody changed in a shared form, creating the form if there is none.

    `begun_with` returns the prefilled fields of a new form. `opened` is the position of the
    ledger that the page showed.
    """
    pending_form(ledger, owner, act, place)  # called for its effect: it rebases the stored draft
    page_form = _rebased_page(ledger, by, act, place, typed, opened)
    opened = page_form.opened_position or ledger.journal.head()[0]
    with ledger.glancing() as connection, connection.transaction():
        connection.execute(DELETE_EXPIRED_FORMS)
        form = _lock_or_begin(connection, by, owner, act, place, opened, begun_with)
        moves = renumbering(page_form.typed, form.typed)  # the page's row numbers to the draft's
        page_fields, typed = (
            [(renumber_field(name, moves), value) for name, value in fields]
            for fields in (typed, page_form.typed)
        )
        page = page._replace(
            field_prefixes=[renumber_field(part, moves) for part in page.field_prefixes]
        )
        changes = _changes(connection, form, typed, page)
        if OVERTAKEN_SINCE in dict(typed):
            # What the rebase took from the ledger is no edit, and must not replace a colleague's.
            own_fields = {field for (field,) in connection.execute(_OF_PAGE, (form.id, page.id))}
            before, after = _by_field(page_fields), _by_field(typed)
            subjects = row_subjects(form.typed)
            for field in changes.keys() - own_fields - REBASE_FIELDS - {REMARK}:
                is_same_row = page.form == form.id or subjects.get(row_of(field), not row_of(field))
                if is_same_row and before.get(field) != after.get(field):
                    del changes[field]
        return _store_changes(connection, form, changes, by, page.id)


def stored_name(ledger: Ledger, form: Form, fields: Typed, opened_at: int, name: str) -> str:
    """Return a page field's name in the stored form, whose rows may be numbered otherwise.

    Return "" if the field's row was dropped because its criterion is gone.
    """
    new_fields = _rebased_page(ledger, form.by, form.act, form.place, fields, opened_at).typed
    if row_of(name) in row_subjects(fields).keys() - row_subjects(new_fields).keys():
        return ""
    if form.owner is None:
        return name
    return renumber_field(name, renumbering(new_fields, form.typed))


def _store_changes(
    connection: Connection[Any], form: Form, changes: _Changes, actor: Actor, page: str
) -> Form:
    """Store one more save of a locked form and return the form; delete removed rows' files."""
    if not changes:
        return form
    last_authors = dict(connection.execute(_LAST_AUTHORS, (form.id,)).fetchall())
    number = _last_save_number(connection, form.id) + 1
    rows = []
    for field, (values, overwritten) in changes.items():
        colleague = None if overwritten is None else last_authors.get(field, "")
        rows.append((form.id, number, field, values, page, actor.person, overwritten, colleague))
    connection.cursor().executemany(_SAVE, rows)
    fields = _merge_fields(form.typed, {field: values for field, (values, _) in changes.items()})
    remaining_rows = {row_of(name) for name, _ in fields}
    if removed_rows := [
        row
        for row, subject in row_subjects(form.typed).items()
        if subject and row not in remaining_rows
    ]:
        connection.execute(_DELETE_FILES, (form.id, removed_rows))
    fields_json = json.dumps(fields)
    parameters = (fields_json, actor.person, actor.body, actor.role.value, fields_json, form.id)
    return Form.of(connection.execute(_SET_FIELDS, parameters).fetchone() or ())


def edit_conflicts(ledger: Ledger, form: Form) -> list[EditConflict]:
    """Return the fields in which the last author replaced what somebody else had just typed."""
    subjects = row_subjects(form.typed)
    return [
        EditConflict(
            field,
            tuple(code for _, code in subjects.get(row_of(field), ())),
            "; ".join(now),
            "; ".join(over),
            *people,
        )
        for field, now, over, *people in ledger.rows(_EDIT_CONFLICTS, (form.id,))
    ]


def last_save_number(ledger: Ledger, form: Form) -> int:
    """Return the number of a form's last save."""
    with ledger.glancing() as connection:
        return _last_save_number(connection, form.id)


def _last_save_number(connection: Connection[Any], form: str) -> int:
    row = connection.execute(
        "select coalesce(max(n), 0) from desk.saves where form = %s", (form,)
    ).fetchone()
    return int(row[0]) if row else 0


def _lock_or_begin(
    connection: Connection[Any],
    actor: Actor,
    owner: str,
    act: str,
    place: Mapping[str, str],
    opened_at: int,
    begun_with: Callable[[], Typed],
) -> Form:
    """Return the owner's draft, locked until the transaction ends; create it if there is none."""
    place_json = json.dumps(dict(place))
    key = (owner, act, place_json)
    row = connection.execute(f"{_WAITING} for update", key).fetchone()
    if row is None:
        initial_fields = [*begun_with()]
        new_row = connection.execute(
            _BEGIN,
            (
                new_id(), actor.person, actor.body, actor.role.value, act, place_json,
                json.dumps(initial_fields), opened_at, owner,
            ),
        ).fetchone()  # fmt: skip
        if new_row:  # otherwise a colleague has just created it
            form_id = new_row[0]
            prefill_saves = [  # save 0, which has no page or author and overwrites nothing
                (form_id, 0, field, values, "", "", None, None)
                for field, values in _by_field(initial_fields).items()
            ]
            connection.cursor().executemany(_SAVE, prefill_saves)
        row = connection.execute(f"{_WAITING} for update", key).fetchone()
    if row is None:
        raise RuntimeError("a shared form was not stored")
    return Form.of(row)


def _changes(connection: Connection[Any], form: Form, fields: Typed, page: OpenedPage) -> _Changes:
    """Return the fields that the author changed on a page, compared with what the page showed."""
    last_save_seen = page.last_save_seen_of(form)
    shown_values = dict(connection.execute(_SAVES, (form.id, last_save_seen, page.id)).fetchall())
    if page.id:
        fields = _blank_erased_names(connection, form, last_save_seen, fields, shown_values)
    sent_values = _by_field(fields)
    draft_values = _by_field(form.typed)
    changes: _Changes = {}
    for field in dict.fromkeys((*sent_values, *draft_values)):
        if page.field_prefixes and not field.startswith(tuple(page.field_prefixes)):
            continue  # it belongs to another page of the form
        if field == OVERRULED and field not in sent_values:
            continue  # no page can remove these notes
        if field in REBASE_FIELDS and field in draft_values:
            continue  # they say when the draft was first overtaken
        # Three-way merge: the page now, the page when it was opened, and the stored draft.
        on_page = sent_values.get(field, [])
        on_opening = shown_values.get(field, [])
        in_draft = draft_values.get(field, [])
        if _is_same_text(field, on_page, on_opening) or _is_same_text(field, on_page, in_draft):
            continue
        overwrites_colleague = not _is_same_text(field, in_draft, on_opening)
        changes[field] = (on_page, in_draft if overwrites_colleague else None)
    shown_fields = _merge_fields((), shown_values)  # the same values, as (field, text) pairs
    return _keep_rows_whole(changes, fields, form.typed, shown_fields)


def _blank_erased_names(
    connection: Connection[Any],
    form: Form,
    last_save_seen: int,
    fields: Typed,
    shown_values: Mapping[str, Sequence[str]],
) -> Typed:
    """Return a page's fields without the personal names that were erased after it opened."""
    marks = connection.execute(_ERASED_SINCE, (form.id, last_save_seen, ERASED))
    erased_fields = {mark.removeprefix(ERASED) for (mark,) in marks}
    erased_on_page = erased_fields & {field for field, _ in fields}
    blank_fields = {
        field: shown_values[field] for field in erased_on_page if "" in shown_values.get(field, ())
    }
    return _merge_fields(fields, blank_fields) if blank_fields else fields


def _keep_rows_whole(
    changes: _Changes, page_fields: Typed, draft_fields: Typed, shown_fields: Typed
) -> _Changes:
    """Return the changes, adjusted so that no row loses the fields that say what it is about.

    A row that the draft lacks is added whole. One that the page lacks stays whole if the page never
    showed it, or if a colleague has typed in it since.
    """
    page_rows = row_subjects(page_fields)
    draft_rows = row_subjects(draft_fields)
    shown_rows = row_subjects(shown_fields)
    edited_rows = {row_of(name) for name, value in draft_fields if value and name not in changes}
    missing_rows = {
        row: subject for row, subject in draft_rows.items() if subject and row not in page_rows
    }
    kept_rows = {
        row
        for row, subject in missing_rows.items()
        if row in edited_rows or shown_rows.get(row) != subject
    }
    new_rows = {row for row in map(row_of, changes) if page_rows.get(row) and row not in draft_rows}
    new_rows_fields: _Changes = {
        field: (values, None)
        for field, values in _by_field(page_fields).items()
        if row_of(field) in new_rows
    }
    return new_rows_fields | {
        field: change for field, change in changes.items() if row_of(field) not in kept_rows
    }


def _is_same_text(field: str, first: Sequence[str], second: Sequence[str]) -> bool:
    """Return whether two texts of a field are equal; an empty field is like none.

    But the hidden field of a row, whose name ends with `_`, is there as long as the row is.
    """
    if [*first] == [*second]:
        return True
    is_row_marker = field.endswith("._")
    return not is_row_marker and not any(first) and not any(second)


def _by_field(fields: Iterable[tuple[str, str]]) -> dict[str, list[str]]:
    values_by_field: dict[str, list[str]] = {}
    for field, value in fields:
        values_by_field.setdefault(field, []).append(value)
    return values_by_field


def _merge_fields(
    typed_fields: Typed, changes: Mapping[str, Sequence[str]]
) -> list[tuple[str, str]]:
    """Return what was typed with some fields changed, in the same order; new ones come last."""
    fields = _by_field(typed_fields) | dict(changes)
    return [(field, value) for field, values in fields.items() for value in values]
