"""Repair damaged journal rows from a backup, or accept that they are lost (ADR 21).

This is the only code that writes over rows of the journal. It loads the backup into temporary
tables (`pg_temp`), keeps the rows that differ from the live ones, and swaps them in within one
transaction. It trusts the backup no more than the database: an event, text or file is put back only
if it passes the tamper check of ordinary reads. A text is the erasable part of an event; an entry
is an event's signed record. `outside` is evidence kept outside the database, such as the
transparency log. The verdict is a file that lists the ledger's integrity failures and accepted
losses, each under a subject, such as a stream. `owner` is the database owner's connection string.

A missing text is put back only if no event is damaged or missing, because that event could be the
order that erased it. The unsigned rows of `commands` are put back unchecked; the next verification
checks them. An accepted loss is stored with the findings of that moment, so that only new findings
count. Findings on read models, names and accounts are never accepted.
"""

import json
from collections.abc import Collection, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, NamedTuple

from psycopg import Connection, DataError, IntegrityError

from ledger.aggregates.erasure_register import ErasureOrdered
from ledger.journal.checking.checked_reads import CheckedReads, Damaged
from ledger.journal.checking.damage_scan import all_damage, damaged_events
from ledger.journal.checking.verdict import VerdictLine
from ledger.journal.erasure import erase_again
from ledger.journal.event_rows import SELECT_EVENTS, SELECT_WITH_ENTRIES, SELECT_WITH_ERASABLE
from ledger.journal.server.connecting import connect
from ledger.kernel import durable
from ledger.kernel.bilingual import both, english_of, prefer_english
from ledger.log.alarm import CannotRun
from ledger.operations.backup.restoring import Backup
from ledger.operations.backup.tables import ROW_FORMAT_SETTINGS, DumpedTable
from ledger.operations.bootstrap import rebuild
from ledger.operations.bootstrap.log import missing_events
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.operations.bootstrap.verdicts import verify_and_note
from ledger.operations.bootstrap.verification_request import verification_request
from ledger.proofs.merkle.tree import leaf_hash
from ledger.settings import Settings

# ruff: noqa: S608 — statements are put together from the names below; no value is ever in them

_TABLE_KEYS = {
    "events": "notification_id",
    "entries": "position",
    "stream_keys": "stream",
    "erasable": "position",
    "files": "sha256",
    "commands": "person, id",
}
"""The tables that are repaired, with the columns that identify a row."""
_NEVER_ACCEPTED = {"read models", "names", "accounts"}
"""Findings of these checks can be mended without a backup, and may give somebody a role."""

_OUT_OF_SCOPE = """
    delete from pg_temp.events where notification_id > (select position from ledger.head);
    delete from pg_temp.entries where position > (select position from ledger.head);
    delete from pg_temp.erasable where position > (select position from ledger.head);
    delete from pg_temp.stream_keys
     where not exists (select from pg_temp.events where originator_id = stream);
"""
"""Discards the backup's rows beyond the ledger's head; only `thidua restore` brings those back."""
_NEEDLESS_COMMANDS = """
    delete from pg_temp.commands where (person, id) in (select person, id from ledger.commands);
    delete from pg_temp.commands
     where not exists (select from pg_temp.events where notification_id between first and last);
"""
"""Commands are not signed, so none is replaced, and one comes back only with its events."""
# The positions of restored events and entries, and of the first event under each restored key.
_POSITIONS = """
    select notification_id from pg_temp.events union select position from pg_temp.entries
    union select notification_id from ledger.events join pg_temp.stream_keys
             on stream = originator_id and originator_version = 1
"""
_COLUMNS = """
    select recorded_at, on_day, originator_version, entry, leaf, key from ledger.events
      left join ledger.entries on position = notification_id
      left join ledger.stream_keys on stream = originator_id
     where notification_id = any(%s) order by notification_id
"""
_ERASURE_EVENTS = f"{SELECT_EVENTS} where topic = '{ErasureOrdered.topic}' order by notification_id"
# Discards the backup's texts that the ledger lacks, and counts those not known to be erased.
_WITHHOLD_TEXTS = """
    with gone as (
        delete from pg_temp.erasable old
         where not exists (select from ledger.erasable live where live.position = old.position)
        returning position)
    select count(*) from gone
     where not exists (select from ledger.erasures e where e.position = gone.position)
"""
# Discards the backup's files that the ledger lacks and no command, document or event refers to.
_UNNAMED_FILES = """
    delete from pg_temp.files where sha256 in (
        select sha256 from pg_temp.files
        except select sha256 from ledger.files
        except select file from ledger.commands
        except select file from pg_temp.commands
        except select unnest(array[sha256, signed]) from desk.papers
        except select (regexp_matches(encode(state, 'escape'), '[0-9a-f]{64}', 'g'))[1]
          from (select state from ledger.events union all select state from pg_temp.events) events
         where exists (select from pg_temp.files))
"""


class Repair(NamedTuple):
    """What a repair did, and what it could not do."""

    restored: dict[str, int]
    """How many rows were put back, by table."""
    evidence: Path | None
    """The file with the rows that were displaced; None if nothing was put back."""
    withheld: int
    """How many missing texts were not put back, because an erasure order may be missing."""
    remaining: list[Damaged]


def repair(settings: Settings, owner: str, backup: Backup) -> Repair:
    """Put back the rows that differ from a backup's, all or none. Later events stay.

    Raises CannotRun, and changes nothing, if a differing row of the backup is not the signed one.
    """
    checked_reads = configured_read_check(settings)
    trial = CheckedReads(checked_reads.outside)  # a bad backup must not give the ledger a verdict
    evidence = None
    with connect(owner) as connection:
        connection.execute(ROW_FORMAT_SETTINGS.format("off"))
        try:
            _load_differing_rows(connection, backup)
            is_behind = bool(missing_events(settings, owner))
            damaged_subjects = [damage.subject for damage in damaged_events(trial, connection)]
            displaced_rows, withheld = _restore_rows(
                connection, trial, damaged_subjects, is_behind=is_behind
            )
        except (Damaged, IntegrityError, DataError) as fault:
            cause = fault if isinstance(fault, Damaged) else "có dòng không khớp với sổ"
            raise CannotRun(
                both(
                    f"không dùng được bản sao lưu này: trong đó {cause}. Có thể nó đã bị sửa, hoặc "
                    "là "
                    "của một sổ khác. Chưa thay đổi gì; hãy thử bản khác",
                    "This backup does not match what was signed: it was altered, or is of "
                    "another ledger. Nothing was changed; try another.",
                )
            ) from None
        row_counts = {
            table: count
            for table in _TABLE_KEYS
            if (count := connection.execute(f"select from pg_temp.{table}").rowcount)
        }
        if row_counts:
            now = f"{datetime.now(UTC):%Y%m%dT%H%M%S.%f}"
            evidence = settings.log_home / f"repair-{now}.jsonl"
            durable.write_shared(evidence, "".join(displaced_rows).encode(), mode=0o600)
            # Read models and caches may be forged: note a failure, which a verification must clear.
            checked_reads.verdicts.note_failures([(evidence.name, f"đã chép lại: {row_counts}")])
        connection.commit()
        return Repair(row_counts, evidence, withheld, all_damage(checked_reads, connection))


def accept_losses(
    settings: Settings, owner: str, subjects: Collection[str], reason: str
) -> list[str]:
    """Accept that damaged data has no true copy, and rebuild the read models without it.

    Returns the verifier's findings that are accepted with it. Raises CannotRun if nothing is
    damaged, or `subjects` omits damage that is not yet accepted, or names something undamaged.
    """
    checked_reads = configured_read_check(settings)
    with connect(owner) as connection:
        damaged_subjects = {damage.subject for damage in all_damage(checked_reads, connection)}
    new = damaged_subjects - checked_reads.verdicts.read().losses
    # All new damage must be named. Damage that was accepted before may be named again.
    if not (damaged_subjects and new <= {*subjects} <= damaged_subjects):
        names = ", ".join(sorted(new)) or both("không có", "none")
        raise CannotRun(
            both(
                f"phải nêu đúng và đủ những chỗ đang hỏng: {names}. Chưa thay đổi gì",
                f"Name exactly what is damaged: {prefer_english(names)}. Nothing was changed.",
            )
        )
    losses = tuple(sorted(damaged_subjects))
    checked_reads.verdicts.note_failures([("read models", "chưa dựng lại sau khi chấp nhận mất")])
    # Written first, so that the rebuild and the verification leave these streams out.
    checked_reads.verdicts.append(VerdictLine(kind="accepted", says=reason, losses=losses))
    rebuild(owner, [], checked=checked_reads)
    request = verification_request(settings, owner)
    tampering = verify_and_note(settings, request).tampering
    # Damaged data has its `where` as its subject. Any found now is new, so is not accepted.
    findings = {
        subject: finding
        for subject, finding in tampering.items()
        if finding.check not in _NEVER_ACCEPTED and subject != finding.where
    }
    line = VerdictLine(kind="accepted", says=reason, losses=losses, findings=tuple(findings))
    checked_reads.verdicts.append(line)
    verify_and_note(settings, request)  # clears the failures from before the rebuild
    return [both(f"{subject}: {f.says}", english_of(f.line)) for subject, f in findings.items()]


def _load_differing_rows(connection: Connection[Any], backup: Backup) -> None:
    """Copy the backup's rows into temporary tables, and keep those that differ from the live ones.

    People go on recording meanwhile: what they append is not in the backup.
    """
    for table in _TABLE_KEYS:
        connection.execute(f"create temporary table {table} (like ledger.{table})")
    for part, data in backup.parts():
        schema, _, table = part.name.partition(".")
        if schema == "ledger" and table in _TABLE_KEYS:
            statement = DumpedTable(table, part.columns, "pg_temp").copy("from stdin")
            with connection.cursor() as cursor, cursor.copy(statement) as copy:
                for piece in data:
                    copy.write(piece)
    analyse = "analyze " + ", ".join(f"pg_temp.{table}" for table in _TABLE_KEYS)
    connection.execute(analyse)  # autovacuum does not see temporary tables
    connection.execute(_OUT_OF_SCOPE)
    for table in "events", "entries", "stream_keys", "erasable", "files":
        key = _TABLE_KEYS[table]
        compared_columns = "body" if table == "files" else "*"
        connection.execute(
            f"delete from pg_temp.{table} old using ledger.{table} live"
            f" where live.{key} = old.{key}"
            f" and (live.{compared_columns}) is not distinct from (old.{compared_columns})"
        )
    connection.execute("create index on pg_temp.events (notification_id)")
    connection.execute(_NEEDLESS_COMMANDS)
    connection.execute(_UNNAMED_FILES)
    connection.execute(analyse)


def _restore_rows(
    connection: Connection[Any],
    trial: CheckedReads,
    damaged_streams: Sequence[str],
    *,
    is_behind: bool,
) -> tuple[list[str], int]:
    """Replace the differing rows and check them; `is_behind`: the ledger lacks its last events.

    This takes the append lock until the commit, so it reads only the streams that it changes and
    the `damaged_streams`. Returns the displaced rows as lines of JSON, and `Repair.withheld`.
    """
    positions = sorted(position for (position,) in connection.execute(_POSITIONS))
    _expect_better_entries(connection, trial)
    for address, content in connection.execute("select sha256, body from pg_temp.files"):
        trial.expect_file(address, content)
    changed_streams = connection.execute("select distinct originator_id from pg_temp.events")
    streams = [*damaged_streams, *(stream for (stream,) in changed_streams)]

    connection.execute("select from ledger.head for update")
    connection.execute(_NEEDLESS_COMMANDS)  # an id may have been used since the comparison
    for table in _TABLE_KEYS:
        connection.execute(f"alter table ledger.{table} disable trigger user")
    displaced_rows = [
        line
        for table in ("events", "entries", "stream_keys", "commands")
        for line in _replace(connection, table)
    ]
    _expect_signed(connection, trial, positions)

    is_sound = not (is_behind or damaged_events(trial, connection, streams))
    withheld = 0
    if is_sound:
        _discard_erased_texts(connection, trial)
    else:  # a damaged or missing event may be the order that erased a text
        [(withheld,)] = connection.execute(_WITHHOLD_TEXTS).fetchall()
    displaced_rows += _replace(connection, "erasable")
    _expect_committed_texts(connection, trial)

    displaced_rows += _replace(connection, "files")
    for table in _TABLE_KEYS:
        connection.execute(f"alter table ledger.{table} enable trigger user")
    if is_sound:  # an erasure order may be among the events that are back
        erase_again(connection)
    return displaced_rows, withheld


def _discard_erased_texts(connection: Connection[Any], trial: CheckedReads) -> None:
    """Drop the backup's texts that were ordered erased, so that they do not come back."""
    # The orders are taken from checked events, because their database view can be replaced.
    orders = trial.events(connection, connection.execute(_ERASURE_EVENTS).fetchall())
    erased_positions = [position for order in orders for position in order.facts.positions]
    connection.execute("delete from pg_temp.erasable where position = any(%s)", (erased_positions,))


def _expect_committed_texts(connection: Connection[Any], trial: CheckedReads) -> None:
    """Raise Damaged unless each restored text matches its event's cryptographic commitment."""
    query = (
        SELECT_WITH_ERASABLE + "where notification_id in (select position from pg_temp.erasable)"
    )
    rows = connection.execute(query, binary=True).fetchall()
    events = [event for event in trial.events_with_texts(connection, rows) if event.commitment]
    if len(events) != connection.execute("select from pg_temp.erasable").rowcount:
        raise Damaged("có phần lời không thuộc sự kiện nào")  # "a text belongs to no event"


def _expect_better_entries(connection: Connection[Any], trial: CheckedReads) -> None:
    """Check that each entry of the backup is confirmed, and does not displace a confirmed one.

    Both can be validly signed, if the backup is of a history that was abandoned after a restore.
    """
    outside = trial.outside
    entries = (
        "select position, old.entry, live.entry from pg_temp.entries old left join ledger.entries"
        " live using (position) where old.entry is distinct from live.entry"
    )
    for position, old, live in connection.execute(entries, binary=True).fetchall():
        if outside.logged_leaf(position) == leaf_hash(old) and outside.is_current(connection):
            continue  # the current log has the backup's entry, which settles it
        is_confirmed = outside.vouches(connection, position, old)
        if not is_confirmed or (live and outside.vouches(connection, position, live)):
            raise Damaged(f"mục ký số {position} không được nhật ký hay khóa ở máy này xác nhận")


def _expect_signed(
    connection: Connection[Any], trial: CheckedReads, positions: Sequence[int]
) -> None:
    """Check the events at these positions as a read does, and their other columns too."""
    query = SELECT_WITH_ENTRIES + "where notification_id = any(%s) order by notification_id"
    events = trial.check(connection, connection.execute(query, (positions,)).fetchall())
    rows = connection.execute(_COLUMNS, (positions,)).fetchall()
    if len(events) != len(positions):
        raise Damaged("có mục ký không thuộc sự kiện nào")
    for event, (*columns, entry, leaf, key) in zip(events, rows, strict=True):
        trial.expect_link(connection, event, entry, leaf, key)
        if columns != [event.recorded_at, event.on, event.version]:
            raise Damaged(f"sự kiện số {event.position} không đúng như đã ký")


def _replace(connection: Connection[Any], table: str) -> list[str]:
    """Write a temporary table's rows over the live ones; return those as lines of JSON."""
    key = _TABLE_KEYS[table]
    keys = f"select {key} from pg_temp.{table}"
    if table == "events":  # an event that was moved to another position still holds its version
        keys += f" union select e.{key} from ledger.events e join pg_temp.events using (state)"
    differing = f"({key}) in ({keys})"
    if table == "erasable":  # the evidence must hold no text that may have to be erased later
        as_json = "jsonb_build_object('position', position, 'sha256', encode(sha256(body), 'hex'))"
    else:
        as_json = "to_jsonb(live)"
    select = f"select {as_json} from ledger.{table} live where {differing}"
    rows = connection.execute(select).fetchall()
    insert = f"insert into ledger.{table} select * from pg_temp.{table}"
    if table == "files":  # other tables refer to its rows
        insert += " on conflict (sha256) do update set body = excluded.body"
    else:
        connection.execute(f"delete from ledger.{table} where {differing}")
    connection.execute(insert)
    return [json.dumps({"table": table, "row": row}) + "\n" for (row,) in rows]
