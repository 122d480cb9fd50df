"""Apply the recorded erasure orders (lệnh xóa) again, after a backup was restored.

The database applies an order once, when it is recorded (0007_erasure.sql). An older backup still
holds the erased data, so after a restore the owner applies every order again, also to the tables of
names and accounts.
"""

from collections.abc import Callable
from time import sleep
from typing import Any, NamedTuple

from psycopg import Connection

from ledger.journal.beside.accounts import IssuerAccount, accounts_deletion, all_accounts
from ledger.journal.server.connecting import connect

TABLES_TO_REWRITE = (
    "ledger.erasable", "ledger.commands", "ledger.names", "ledger.earlier_names", "ledger.accounts",
    "ledger.local_accounts", "desk.sessions", "desk.guesses", "desk.known_browsers", "desk.forms",
    "desk.saves", "desk.uploads", "desk.letters", "desk.without_letters", "desk.letterheads",
    "desk.papers", "desk.office_files", "desk.column_meanings", "desk.cases", "desk.case_pins",
    "desk.case_inspectors", "desk.case_notes", "desk.case_closings", "desk.certificates",
    "desk.pdf_reports",
)  # fmt: skip
"""The tables whose files can hold an erased name or text."""

_WAIT_SECONDS = 5
_CLEARS_SAMPLES = 180_000
"""From this version on, PostgreSQL can drop the samples of an empty table; ANALYZE keeps them."""
_SAMPLES = """
    select pg_clear_attribute_stats(schemaname, tablename, attname, inherited) from pg_stats
     where schemaname || '.' || tablename = any(%s)
"""
# Finds sessions and replication slots that can still see rows from before a transaction.
_OLDER_READERS = """
    select from (select backend_xid from pg_stat_activity
                 union all select xmin from pg_replication_slots
                 union all select backend_xmin from pg_stat_activity
                            where datname is null or datname = current_database()) held (since)
     where age(since) >= age(%s::xid)
"""
_PARTS = """
    select coalesce(sum(ledger.erase(ordered)), 0)
      from (select distinct ordered from ledger.erasures) orders
"""
# Clears each name whose last event is its erasure. `0` sorts right after `/`, so the range of
# stream ids is a prefix match.
_NAMES = """
    with latest as (
        select distinct on (council, person) e.topic,
               substr(e.originator_id, length('name-register/') + 1) as council,
               convert_from(x.body, 'UTF8')::jsonb ->> 'person' as person
          from ledger.events e join ledger.erasable x on x.position = e.notification_id
         where e.originator_id >= 'name-register/' and e.originator_id < 'name-register0'
         order by council, person, e.notification_id desc
    )
    update ledger.names n set name = null from latest
     where latest.topic = 'name-register.name-erased.v1' and n.name is not null
       and (n.council, n.person) = (latest.council, latest.person)
"""
_UNLINKED = """
    select convert_from(state, 'UTF8')::jsonb -> 'facts' ->> 'mark' from ledger.events
     where originator_id >= 'account/' and originator_id < 'account0'
     group by 1 having bool_or(topic = 'account.unlinked.v1')
"""
_HAS = (
    "select to_regclass('ledger.names') is not null, to_regclass('ledger.erasures') is not null,"
    " to_regclass('ledger.accounts') is not null"
)


class ErasureCounts(NamedTuple):
    """How many parts of events, names and accounts were erased again."""

    parts: int
    names: int
    accounts: int = 0


def reapply_erasures(owner: str, warn: Callable[[str], object] = lambda _: None) -> ErasureCounts:
    """Apply every recorded order again, then rewrite the tables' files, locking each in turn.

    A rewrite keeps the rows that an older transaction can see; `warn` is called if there is one.
    """
    tables = ", ".join(TABLES_TO_REWRITE)
    with connect(owner) as connection:
        counts = erase_again(connection)
    with connect(owner, autocommit=True) as connection:
        if connection.info.server_version >= _CLEARS_SAMPLES:
            connection.execute(_SAMPLES, ([*TABLES_TO_REWRITE],))
        connection.execute(f"analyze {tables}")  # the planner's samples have names too
        [now] = connection.execute("select pg_current_xact_id()::xid::text")
        for _ in range(_WAIT_SECONDS * 10):
            if not connection.execute(_OLDER_READERS, now).rowcount:
                break
            sleep(0.1)
        else:
            warn("tệp có thể còn phần đã xóa, vì một phiên khác đang giữ dữ liệu cũ; hãy chạy lại")
        connection.execute(f"vacuum full {tables}, pg_statistic")
    return counts


def erase_again(connection: Connection[Any]) -> ErasureCounts:
    """Apply every recorded order again, in the connection's transaction.

    A ledger from a release without such orders has none.
    """
    ((has_names, has_orders, has_accounts),) = connection.execute(_HAS).fetchall()
    parts = names = 0
    to_erase: list[IssuerAccount] = []
    if has_orders:
        ((parts,),) = connection.execute(_PARTS).fetchall()
    if has_names:
        names = connection.execute(_NAMES).rowcount
    if has_accounts:
        unlinked_marks = {mark for (mark,) in connection.execute(_UNLINKED)}
        to_erase = [
            account for account in all_accounts(connection) if account.mark in unlinked_marks
        ]
        connection.execute(*accounts_deletion(to_erase))
    return ErasureCounts(int(parts), names, len(to_erase))
