"""Account (tài khoản đăng nhập): when a person's sign-in accounts were linked and unlinked.

    AccountLinked -> AccountUnlinked

An account's identity (issuer and subject) must be erasable, so it is stored in a table outside the
journal (`ledger.journal.beside.accounts`). Events hold only its "mark": a hash salted from that
row. A forged or changed row is therefore detected, and erasing the row leaves nothing that
identifies the account.
Stream: `account/<person>`.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Annotated, Self

from pydantic import Field

from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused

Mark = Annotated[str, Called("Mã đối chiếu tài khoản"), Field(pattern="^[0-9a-f]{64}$")]
"""The salted SHA-256 of an account, in lower-case hexadecimal."""


class AccountLinked(Event, topic="account.linked.v1", called="gắn tài khoản đăng nhập"):
    """The person may sign in with an account from now on."""

    identity = ("mark",)
    sets = ()
    rests_on = ()

    mark: Mark

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return "Gắn một tài khoản đăng nhập với người này; tài khoản không nằm trong sổ cái"


class AccountUnlinked(Event, topic="account.unlinked.v1", called="gỡ tài khoản đăng nhập"):
    """The person may no longer sign in with an account, which is erased from the table."""

    identity = ("mark",)
    sets = ()
    rests_on = ()

    mark: Mark

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return "Gỡ một tài khoản đăng nhập khỏi người này; tài khoản đã xóa khỏi bảng tài khoản"


@dataclass(frozen=True, kw_only=True)
class Accounts(
    State, kind="account", key=("person",), called="tài khoản đăng nhập của người mang mã {0}"
):
    """The sign-in accounts linked to one person, each identified by its salted hash (mark)."""

    final = "việc gắn tài khoản đăng nhập không tuyên bố ghi nhầm; hãy gỡ hoặc gắn lại tài khoản"

    linked: tuple[str, ...] = ()

    def link(self, mark: str) -> AccountLinked:
        """Link a sign-in account to the person, given its salted hash.

        No duplicate check is needed: the salt is always new, so the hash is too.
        """
        return AccountLinked(mark=mark)

    def unlink(self, marks: Iterable[str]) -> tuple[AccountUnlinked, ...]:
        """Unlink the accounts with these salted hashes. Raises Refused if none is linked."""
        linked_marks = [mark for mark in self.linked if mark in set(marks)]
        if not linked_marks:
            raise Refused("người này không có tài khoản như vậy", field="account")
        return tuple(AccountUnlinked(mark=mark) for mark in linked_marks)

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the state after applying one event."""
        match recorded.facts:
            case AccountLinked() as e:
                return replace(self, linked=(*self.linked, e.mark))
            case AccountUnlinked() as e:
                return replace(self, linked=tuple(m for m in self.linked if m != e.mark))
            case _:
                return self
