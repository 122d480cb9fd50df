"""Apply the recorded erasure orders (lệnh xóa) again, after a backup was restored.

The database applies an order once, when it is recorded (0007_erasure.sql). An older backup still
holds the erased data, so after a restore the owner applies every order again, also to the tables of
names and accounts.
"""

from typing import Any, NamedTuple

from psycopg import Connection

from ledger.journal.accounts import IssuerAccount, all_accounts, erased
from ledger.journal.server.connecting import connect

_PARTS = """
    select coalesce(sum(ledger.erase(ordered)), 0)
      from (select distinct ordered from ledger.erasures) orders
"""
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


class Erased(NamedTuple):
    """How many parts of events, names and accounts were erased again."""

    parts: int
    names: int
    accounts: int = 0


def reapply(owner: str) -> Erased:
    """Apply every recorded order again in one transaction, then free the space in the files."""
    with connect(owner) as connection:
        again = erase_again(connection)
    with connect(owner, autocommit=True) as connection:
        connection.execute(
            "vacuum ledger.erasable, ledger.commands, ledger.names, ledger.accounts,"
            " ledger.local_accounts, desk.forms, desk.saves, desk.uploads, desk.letterheads,"
            " desk.papers, desk.cases, desk.case_inspectors, desk.case_pins, desk.case_notes,"
            " desk.case_closings, ledger.earlier_names"
        )
    return again


def erase_again(connection: Connection[Any]) -> Erased:
    """Apply every recorded order again, in the connection's transaction.

    A ledger from a release without such orders has none.
    """
    ((has_names, has_orders, has_accounts),) = connection.execute(_HAS).fetchall()
    parts = names = 0
    gone: list[IssuerAccount] = []
    if has_orders:
        ((parts,),) = connection.execute(_PARTS).fetchall()
    if has_names:
        names = connection.execute(_NAMES).rowcount
    if has_accounts:
        unlinked = {mark for (mark,) in connection.execute(_UNLINKED)}
        gone = [account for account in all_accounts(connection) if account.mark in unlinked]
        connection.execute(*erased(gone))
    return Erased(int(parts), names, len(gone))
