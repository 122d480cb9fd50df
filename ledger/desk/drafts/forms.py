"""Store forms (phiếu việc): what people typed for a command (an act) not yet recorded.

A form is stored at each step, exactly as it was typed, so that neither an error nor a
restart loses any of it. Its command id comes from its id and its version: confirming twice
records once, and a form that was changed after «Back» is another command. Once it is
recorded, the form only remembers the position of its events.

A form's place is the codes in the act's URL path, such as season and unit. Its marks
identify the events that the check page, a preview before confirming, showed.
"""

import json
import secrets
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime
from hashlib import sha256
from typing import Any, Literal, NamedTuple, Self

from ledger.journal.clock import CLOCK_IN_DOUBT
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import VIETNAM
from ledger.ledger import Ledger

KEPT_DAYS = 30
"""Days after its last change until a personal form is deleted."""
SHARED_DAYS = 180
"""Days that a shared form is kept after both its last change and the end of its season."""

OVERRULED = "_overruled"
"""The field that says what was overruled in the file that filled a form. No page can change it."""
OVERTAKEN_SINCE = "_overtaken_since"
"""The field that holds a rebased form's earlier `opened_position`."""
SHOWN = "_shown"
"""The field that holds, as JSON, what a page showed of a draft that a colleague then recorded."""
REBASE_FIELDS = frozenset({OVERTAKEN_SINCE, SHOWN})
"""These stay in a form until its author has answered where it clashes with the ledger."""
BESIDE_TABLE = "_table"
"""A key in `Form.place` of a dummy form that holds an uploaded table's attachments."""

Typed = Sequence[tuple[str, str]]
"""Names of fields and what was typed there, in the order of the form."""

Marks = Sequence[str]
"""What identifies the events that an act would record, see `ledger.acts.rehearsal`."""

COLUMNS = (
    "id, person, body, role, act, place, typed, version, changed, recorded, opened, marks, notices,"
    " owner"
)
_UPSERT = (
    "insert into desk.forms (id, person, body, role, act, place, typed, opened)"  # noqa: S608 — constants
    " values (%s, %s, %s, %s, %s, %s::jsonb, %s::jsonb, %s)"
    " on conflict (id) do update set typed = excluded.typed, place = excluded.place,"
    " opened = coalesce(nullif(excluded.opened, 0), desk.forms.opened),"
    " version = desk.forms.version + ((desk.forms.typed, desk.forms.place)"
    " is distinct from (excluded.typed, excluded.place))::int, changed = clock_timestamp(),"
    " person = excluded.person, body = excluded.body, role = excluded.role"
    " where (desk.forms.person = excluded.person or desk.forms.owner is not null)"
    " and desk.forms.recorded is null"
    f" returning {COLUMNS}"
)
_IS_TYPED = f"place ->> '{BESIDE_TABLE}' is null"
_IS_UNEXPIRED = (
    f"(changed > clock_timestamp() - case when owner is null then interval '{KEPT_DAYS} days'"  # noqa: S608
    f" else interval '{SHARED_DAYS} days' end"
    " or owner is not null and exists (select from reading.season s"
    f" where s.season = place ->> 'season' and s.ends_on > current_date - {SHARED_DAYS}))"
    f" and ({_IS_TYPED} or id in (select id from desk.office_files))"
)
DELETE_EXPIRED_FORMS = (
    f"delete from desk.forms where not ({_IS_UNEXPIRED}) and not {CLOCK_IN_DOUBT}"  # noqa: S608 — constants
)
"""Removes forms whose time is over. It runs whenever anybody signs in, or works on a form."""
_LAST_DAY_KEPT = (
    "select greatest(coalesce(%s::date, current_date), max(ends_on)) + %s"
    " from reading.season where season = %s"
)
_FORM_BY_ID = (
    f"select {COLUMNS} from desk.forms where id = %s"  # noqa: S608 — constants
    f" and (person = %s or owner = any(%s)) and {_IS_UNEXPIRED} and {_IS_TYPED}"
)
_WAITING = (
    f"select {COLUMNS} from desk.forms where recorded is null and {_IS_TYPED}"  # noqa: S608
    " and (person = %s and owner is null or owner = any(%s)) order by changed desc"
)
_SET_MARKS = (
    "update desk.forms set marks = %s,"  # noqa: S608 — constants
    " version = version + (marks is not null and marks <> %s)::int"
    f" where id = %s and version = %s and recorded is null returning {COLUMNS}"
)
_HAND_OVER = (
    "update desk.forms set person = %s, version = version + 1, changed = clock_timestamp()"
    " where person = %s and owner is null and recorded is null and body || ':' || role = any(%s)"
)
_MARK_RECORDED = "select desk.record_form(%s, %s, %s, %s, %s)"
_REMEMBER = (
    "insert into desk.saves (form, n, field, typed, page, person)"
    " select id, 0, '_recorded', %s, '', '' from desk.forms where id = %s on conflict do nothing"
)
_REMEMBERED = "select true from desk.saves where form = %s and field = '_recorded' and typed = %s"
_DELETE_SAVES = "delete from desk.saves where form = %s"


class _ErasedAuthor(Actor):
    """The last author of a shared form, whose code an erasure has removed."""

    person: Literal[""]


class Form(NamedTuple):
    """A form of one person, in one role."""

    id: str
    by: Actor
    act: str
    place: Mapping[str, str]
    """What the act concerns: the names in its path."""
    typed: Typed
    version: int
    changed: datetime
    recorded: int | None
    opened_position: int = 0
    """The last position of the ledger when the form was opened, or rebased; see `rebasing`."""
    marks: Marks | None = None
    """What identifies the events that the check page showed last."""
    notices: Sequence[str] = ()
    """Remarks for the author that came with the recorded events."""
    owner: str | None = None
    """Who shares it, see `ledger.desk.drafts.shared`; None: it is its author's own."""

    @property
    def command(self) -> str:
        """Return the command id under which it is recorded."""
        return f"desk-{self.id}-{self.version}"

    @property
    def settled_position(self) -> int:
        """Return the position after which the ledger's changes are still news to the author."""
        return int(dict(self.typed).get(OVERTAKEN_SINCE, self.opened_position))

    @property
    def rulings(self) -> list[str]:
        """Return in Vietnamese the manual corrections to how its source file was read."""
        return [says for name, says in self.typed if name == OVERRULED and says]

    @classmethod
    def of(cls, row: Sequence[Any]) -> Self:
        """Build a form from a database row with the columns `COLUMNS`."""
        id, person, body, role, act, place, fields, *rest = row  # noqa: A001 — the word that fits
        author = (Actor if person else _ErasedAuthor)(person=person, body=body, role=Role(role))
        return cls(id, author, act, place, [(n, v) for n, v in fields], *rest)


def save_form(
    ledger: Ledger,
    *,
    by: Actor,
    act: str,
    place: Mapping[str, str],
    typed: Iterable[tuple[str, str]],
    id: str | None = None,  # noqa: A002 — the word that fits
    opened: int = 0,
) -> Form:
    """Store what was typed; as a new form without `id`, or if that form cannot be changed.

    A form cannot be changed once it is recorded, or if it is another person's and not shared.
    """
    json_columns = json.dumps(dict(place)), json.dumps([*typed])
    parameters = (by.person, by.body, by.role.value, act, *json_columns, opened)
    with ledger.glancing() as connection:
        connection.execute(DELETE_EXPIRED_FORMS)
        row = connection.execute(_UPSERT, (id or new_id(), *parameters)).fetchone()
        if row is None:
            row = connection.execute(_UPSERT, (new_id(), *parameters)).fetchone()
    if row is None:
        raise RuntimeError("a new form was not stored")
    return Form.of(row)


def store_with_fields(ledger: Ledger, form: Form, fields: Typed, opened_at: int) -> Form:
    """Store a form of one person with other content, and return it with its present version."""
    return save_form(
        ledger,
        by=form.by,
        act=form.act,
        place=form.place,
        typed=fields,
        id=form.id,
        opened=opened_at,
    )


def store_form(ledger: Ledger, form: Form) -> Form:
    """Store a form of one person as it is, and return it with its present version."""
    return save_form(
        ledger, by=form.by, act=form.act, place=form.place, typed=form.typed, id=form.id
    )


def form(
    ledger: Ledger,
    id: str,  # noqa: A002 — the word that fits
    person: str,
    owners: Sequence[str] = (),
) -> Form | None:
    """Return a form of a person, or of bodies and clusters that share it; None: there is none."""
    row = ledger.row(_FORM_BY_ID, (id, person, [*owners]))
    return None if row is None else Form.of(row)


def pending_forms(ledger: Ledger, person: str, owners: Sequence[str] = ()) -> list[Form]:
    """Return the forms that are not recorded yet; the last one changed comes first.

    They are a person's own, and those that bodies and clusters share.
    """
    with ledger.glancing() as connection:
        connection.execute(DELETE_EXPIRED_FORMS)
        return [Form.of(row) for row in connection.execute(_WAITING, (person, [*owners]))]


def kept_until(ledger: Ledger, form: Form) -> date:
    """Return the last day on which a shared form is kept, if nobody changes it from now on."""
    changed_on = form.changed.astimezone(VIETNAM).date() if form.id else None
    parameters = (changed_on, SHARED_DAYS - 1, form.place.get("season"))
    [(day,)] = ledger.rows(_LAST_DAY_KEPT, parameters)
    last_day: date = day
    return last_day


def remove(ledger: Ledger, form: Form) -> None:
    """Remove a form that is not wanted any more, with its files."""
    ledger.execute("delete from desk.forms where id = %s", (form.id,))


def remember_marks(ledger: Ledger, form: Form, marks: Marks) -> Form | None:
    """Remember which events the check page shows; None if the form was changed meanwhile.

    The version goes up if these are others than before, so an older page cannot confirm them.
    """
    parameters = ([*marks], [*marks], form.id, form.version)
    row = ledger.row(_SET_MARKS, parameters)
    return None if row is None else Form.of(row)


def recording_writes(form: Form) -> list[Write]:
    """Return the SQL that marks a form as recorded and stores its files, with the events.

    The command is refused as a conflict if the form was changed or recorded since it was
    read.
    """
    return [(_MARK_RECORDED, (form.id, form.version, *_author(form)))]


def remember_content(ledger: Ledger, form: Form) -> None:
    """Keep a digest of what was typed in a form that has just been recorded."""
    ledger.execute(_REMEMBER, ([_digest(form.typed)], form.id))


def was_recorded_with(ledger: Ledger, form: Form, fields: Typed) -> bool:
    """Return whether a form was recorded with just this content, so that saving it adds nothing."""
    return bool(ledger.row(_REMEMBERED, (form.id, [_digest(fields)])))


def _digest(fields: Typed) -> str:
    """Hash what a person typed, without empty fields and the pages' own hidden fields."""
    user_fields = [
        (name, value)
        for name, value in fields
        if value and not name.startswith("_") and not name.endswith(("._", "seen"))
    ]
    return sha256(json.dumps(sorted(user_fields)).encode()).hexdigest()


def mark_recorded(ledger: Ledger, form: Form, position: int, notices: Sequence[str] = ()) -> None:
    """Mark a form as recorded at `position`, clear its input, and store notices for its author.

    A position that was written with the events is kept. If the service stops before this,
    sending the form again gets the first result and comes here.
    """
    with ledger.glancing() as connection:
        connection.execute(
            "update desk.forms set recorded = coalesce(recorded, %s), typed = '[]', notices = %s,"
            " person = %s, body = %s, role = %s where id = %s and version = %s",
            (position, [*notices], *_author(form), form.id, form.version),
        )
        connection.execute(_DELETE_SAVES, (form.id,))


def hand_over_write(person: str, successor: str, roles: Sequence[tuple[str, Role]]) -> Write:
    """Return the SQL that hands a person's unshared drafts in some roles to a successor."""
    return _HAND_OVER, (successor, person, [f"{body}:{role.value}" for body, role in roles])


def _author(form: Form) -> tuple[str, str, str]:
    return form.by.person, form.by.body, form.by.role.value


def with_values(fields: Typed, values: Mapping[str, str]) -> Typed:
    """Return the fields with some values put in, replacing what was typed there."""
    return [*((name, value) for name, value in fields if name not in values), *values.items()]


def new_id() -> str:
    """Return an id that nobody can guess."""
    return secrets.token_hex(8)


def events_of_command(ledger: Ledger, actor: Actor, command: str) -> tuple[AnyRecorded, ...]:
    """Return the events that a person recorded under a command id; empty if there are none."""
    return ledger.journal.events_of_command(actor.person, command)
