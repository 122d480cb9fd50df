"""Names and accounts of persons, which are stored outside the journal, compared with its events.

Events refer to a person by a code, and to a sign-in account by a salted hash, its `mark`. A
malformed event is skipped here, because the check of its own row reports it.
"""

import json
from collections.abc import Iterator
from contextlib import suppress

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.account import AccountLinked
from ledger.aggregates.name_register import NameErased
from ledger.audit.verification.finding import Discrepancy
from ledger.english.phrases import phrase
from ledger.journal.beside.accounts import all_accounts


def check_names(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find stored names that no event entered, and names that are missing or were to be erased.

    Findings give the person's code, never the name.
    """
    recorded: dict[tuple[str, str], bool] = {}
    """Whether the name of a council's person was erased."""
    for stream, topic, body in connection.execute(
        "select e.originator_id, e.topic, x.body from ledger.events e"
        " join ledger.erasable x on x.position = e.notification_id"
        " where starts_with(e.originator_id, 'name-register/') order by e.notification_id"
    ):
        with suppress(ValueError, TypeError, AttributeError, RecursionError):  # found in its row
            if person := json.loads(bytes(body)).get("person"):
                recorded[stream.partition("/")[2], person] = topic == NameErased.topic
    stored_names = {
        (council, person): is_erased
        for council, person, is_erased in connection.execute(
            "select council, person, name is null from ledger.names"
        )
    }
    for council, person in sorted({*recorded, *stored_names}, key=str):
        key = (council, person)
        says = ""
        if key not in stored_names:
            says = phrase("sự kiện nói đã có trong kho tên, mà kho không có")
        elif key not in recorded:
            says = phrase("có trong kho tên mà không có sự kiện nào ghi")
        elif recorded[key] and not stored_names[key]:
            says = phrase("tên đã xóa theo quy định mà vẫn còn trong kho tên")
        elif stored_names[key] and not recorded[key]:
            says = phrase("tên không còn trong kho tên mà không có sự kiện xóa")
        if says:
            yield Discrepancy(
                "names",
                phrase(
                    "người mang mã {person}, Hội đồng {council}", person=person, council=council
                ),
                says,
            )


def check_accounts(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find stored accounts that no event links, or that an event unlinked.

    Nobody can sign in with them. A linked account that is not stored is no error: it can be linked
    again.
    """
    marks: set[str] = set()
    for topic, state in connection.execute(
        "select topic, state from ledger.events where starts_with(originator_id, 'account/')"
        " order by notification_id"
    ):
        with suppress(ValueError, KeyError, TypeError, RecursionError):  # found in its row
            mark = str(json.loads(bytes(state))["facts"]["mark"])
            marks = marks | {mark} if topic == AccountLinked.topic else marks - {mark}
    for account in all_accounts(connection):
        if account.mark not in marks:
            says = phrase(
                "bảng tài khoản có một dòng mà sổ cái không gắn hoặc đã gỡ; nếu vừa phục hồi bản "
                "sao lưu thì chạy «thidua erasure reapply»"
            )
            yield Discrepancy(
                "accounts", phrase("người mang mã {person}", person=account.person), says
            )
