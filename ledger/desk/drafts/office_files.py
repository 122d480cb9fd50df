"""Keep spreadsheets that offices send (tệp của cơ quan) while a form is filled in from them.

A file's `answers` are what its sender said about it, such as the decimal separator, and
links to forms. They count for this file only: number formats depend on the program that
saved it. Its `column_meanings` say what each column holds, and are remembered for the office's
next file. An `act` is a command's name, and `place` holds the codes in the command's path.

Waiting files are in no backup. Erasing any name deletes them all, since they may contain
it. A file that is recorded as a document's copy is kept for good, and cannot be erased.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ledger.desk.drafts.forms import BESIDE_TABLE, COLUMNS, DELETE_EXPIRED_FORMS, Form, new_id
from ledger.journal.clock import CLOCK_IN_DOUBT
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger

KEPT_DAYS = 7
"""Days after its upload until a file is deleted."""
TAKEN_BY = "_taken_by"
"""The key, in a file's answers, of the form that records the whole file."""
FORM = "_form"
"""The key, in a file's answers, of the form that it filled last."""
ASSUMPTIONS = "_supposed"
"""The key, in a file's answers, of the notice on assumed values."""
PLANNED = "_planned"
"""The key, in a file's answers, of the form of its latest planned correction or revision."""

_COLUMNS = "id, person, body, role, act, place, name, content, answers, meanings, sent"
_CLEAR = (
    f"delete from desk.office_files where sent < clock_timestamp() - interval '{KEPT_DAYS} days'"  # noqa: S608 — constants
    f" and not {CLOCK_IN_DOUBT}"
)
_KEEP = (
    "insert into desk.office_files (id, person, body, role, act, place, name, content, meanings,"
    " answers) values (%s, %s, %s, %s, %s, %s::jsonb, %s, %s, %s::jsonb, %s::jsonb)"
)
_FILE_BY_ID = f"select {_COLUMNS} from desk.office_files where id = %s and person = %s"  # noqa: S608
_IN_FORM = (
    f"select {_COLUMNS} from desk.office_files"  # noqa: S608 — constants
    " where exists (select from unnest(%s::text[]) key where answers ->> key = %s)"
)
_SET_ANSWERS = (
    "update desk.office_files set answers = %s::jsonb, meanings = %s::jsonb where id = %s"
)
_WITH_KEY = (
    "select id, name, answers ->> %(key)s, exists (select from desk.forms f"  # noqa: S608 — constants
    f" where f.id = answers ->> '{TAKEN_BY}' and f.recorded is not null) from desk.office_files"
    " where (person, body, role) = (%(person)s, %(body)s, %(role)s) and answers ? %(key)s"
    f" and sent > clock_timestamp() - interval '{KEPT_DAYS} days' order by sent"
)
_RECORDED_SINCE = (
    f"select {COLUMNS} from desk.forms where person = %s and act = any(%s)"  # noqa: S608
    " and recorded is not null and changed > (select sent from desk.office_files where id = %s)"
)
_SET_ACT = (
    "update desk.office_files f set act = %(act)s, place = %(place)s::jsonb, meanings = (select"
    " coalesce(jsonb_object_agg(heading, means), '{}') from desk.column_meanings m"
    " where m.body = f.body and m.act = %(act)s) where id = %(id)s"
)
_LAST_FILE = (
    "select id from desk.office_files where person = %s"
    " and sent > clock_timestamp() - interval '1 hour' order by sent desc limit 1"
)
_KNOWN_MEANINGS = "select heading, means from desk.column_meanings where body = %s and act = %s"
_REMEMBER = (
    "insert into desk.column_meanings (body, act, heading, means, person)"
    " values (%s, %s, %s, %s, %s) on conflict (body, act, heading)"
    " do update set means = excluded.means, person = excluded.person, at = clock_timestamp()"
)


@dataclass(frozen=True, kw_only=True)
class OfficeFile:
    """A file with what its author said about it; `place` is what the act concerns."""

    id: str
    by: Actor
    act: str
    place: Mapping[str, str]
    name: str
    content: bytes
    answers: Mapping[str, str]
    column_meanings: Mapping[str, str]
    """What each column holds, keyed by the plain words of its heading."""
    sent_at: datetime

    def attachment_form(self, act: str) -> Form:
        """Return a dummy form that holds signed documents while the file is previewed."""
        return Form(self.id, self.by, act, {BESIDE_TABLE: self.id}, (), 0, self.sent_at, None)


def known_meanings(ledger: Ledger, actor: Actor, act: str) -> dict[str, str]:
    """Return what each column heading meant in an office's earlier files for a command."""
    return dict(ledger.rows(_KNOWN_MEANINGS, (actor.body, act)))


def keep_file(
    ledger: Ledger,
    *,
    by: Actor,
    act: str,
    place: Mapping[str, str],
    name: str,
    content: bytes,
    answers: Mapping[str, str] = {},
) -> str:
    """Store a file with its office's remembered column meanings, and return its id."""
    id_ = new_id()
    meanings = known_meanings(ledger, by, act)
    with ledger.glancing() as connection:
        connection.execute(_CLEAR)
        place_json, meanings_json, answers_json = (
            json.dumps(dict(mapping)) for mapping in (place, meanings, answers)
        )
        columns = (act, place_json, name, content, meanings_json, answers_json)
        connection.execute(_KEEP, (id_, by.person, by.body, by.role.value, *columns))
    return id_


def office_file(ledger: Ledger, id: str, actor: Actor) -> OfficeFile | None:  # noqa: A002
    """Return a file that `actor` uploaded in that role, or None if unknown or expired."""
    with ledger.glancing() as connection:
        connection.execute(_CLEAR)
        row = connection.execute(_FILE_BY_ID, (id, actor.person)).fetchone()
    file = _file_of(row) if row else None
    return file if file and file.by == actor else None


def _file_of(row: Sequence[Any]) -> OfficeFile:
    id_, person, body, role, act, place, name, content, answers, meanings, sent_at = row
    sender = Actor(person=person, body=body, role=Role(role))
    return OfficeFile(
        id=id_, by=sender, act=act, place=place, name=name, content=bytes(content),
        answers=answers, column_meanings=meanings, sent_at=sent_at,
    )  # fmt: skip


def files_with_answer(ledger: Ledger, actor: Actor, key: str) -> list[tuple[str, str, str, bool]]:
    """Return (id, name, `answers[key]`, is recorded) of the actor's files that have `key`."""
    return ledger.rows(_WITH_KEY, actor.model_dump(mode="json") | {"key": key})


def forms_recorded_since(
    ledger: Ledger, actor: Actor, acts: Sequence[str], file: str
) -> list[Form]:
    """Return the forms of `acts` that the actor's person recorded since `file` was uploaded."""
    return [Form.of(row) for row in ledger.rows(_RECORDED_SINCE, (actor.person, acts, file))]


def recent_unused_file(ledger: Ledger, actor: Actor) -> OfficeFile | None:
    """Return the last file that somebody sent within the hour, unless a form has taken it."""
    row = ledger.row(_LAST_FILE, (actor.person,))
    file = office_file(ledger, row[0], actor) if row else None
    return file if file and not file.answers.get(TAKEN_BY) else None


def unfinished_file(ledger: Ledger, actor: Actor) -> OfficeFile | None:
    """Return somebody's last file that has more to record after a correction or a revision."""
    files = (
        office_file(ledger, id_, actor)
        for id_, *_ in reversed(files_with_answer(ledger, actor, PLANNED))
    )
    return next((file for file in files if file and not file.answers.get(TAKEN_BY)), None)


def assign_file_to_act(ledger: Ledger, id_: str, act: str, place: Mapping[str, str]) -> None:
    """Set a file's command and path codes, and load the column meanings remembered for it."""
    ledger.execute(_SET_ACT, {"id": id_, "act": act, "place": json.dumps(dict(place))})


def assumption_notices(ledger: Ledger, form: str) -> list[str]:
    """Return the notices on what was assumed in the files that filled a form."""
    notices = ledger.column(
        "select distinct answers ->> %(says)s::text from desk.office_files"
        " where answers ->> %(key)s::text = %(form)s order by 1",
        {"says": ASSUMPTIONS, "key": TAKEN_BY, "form": form},
    )
    return [says for says in notices if says]


def files_linked_to_form(ledger: Ledger, form: str, keys: Sequence[str]) -> list[OfficeFile]:
    """Return the files of any sender whose `answers` have the form's id under one of `keys`."""
    return [*map(_file_of, ledger.rows(_IN_FORM, ([*keys], form)))]


def release_files(ledger: Ledger, form: str) -> None:
    """Detach the files that filled a form, because another file replaces them."""
    ledger.execute(
        "update desk.office_files set answers = answers - %(key)s::text"
        " where answers ->> %(key)s::text = %(form)s",
        {"key": TAKEN_BY, "form": form},
    )


def save_file_answers(
    ledger: Ledger, file: OfficeFile, answers: Mapping[str, str], meanings: Mapping[str, str]
) -> None:
    """Store what its author said about a file, and remember the columns for the next one."""
    new_meanings = {
        heading: means
        for heading, means in meanings.items()
        if file.column_meanings.get(heading) != means
    }
    with ledger.glancing() as connection:
        parameters = (json.dumps(dict(answers)), json.dumps(dict(meanings)), file.id)
        connection.execute(_SET_ANSWERS, parameters)
        for heading, means in new_meanings.items():
            connection.execute(_REMEMBER, (file.by.body, file.act, heading, means, file.by.person))


def remove_file(ledger: Ledger, file: OfficeFile) -> None:
    """Remove a file that is not wanted any more."""
    with ledger.glancing() as connection:
        connection.execute("delete from desk.office_files where id = %s", (file.id,))
        connection.execute(DELETE_EXPIRED_FORMS)  # its signed papers
