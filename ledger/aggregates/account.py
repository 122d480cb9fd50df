"""Account (tài khoản đăng nhập): when a person got or lost an account, but never the account.

    AccountLinked -> AccountUnlinked

The account itself, an issuer and a subject, is kept in a table outside the journal, from which it
can be erased (`ledger.journal.accounts`). Events hold its mark: a hash salted with bytes of that
row. A forged or changed row is therefore noticed, and nothing remains once the row is erased.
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
        """Return what happened in plain Vietnamese."""
        return "Gắn một tài khoản đăng nhập với người này; tài khoản không nằm trong sổ cái"


class AccountUnlinked(Event, topic="account.unlinked.v1", called="gỡ tài khoản đăng nhập"):
    """The person may no longer sign in with an account, which is erased from the table."""

    identity = ("mark",)
    sets = ()
    rests_on = ()

    mark: Mark

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return "Gỡ một tài khoản đăng nhập khỏi người này; tài khoản đã xóa khỏi bảng tài khoản"


@dataclass(frozen=True, kw_only=True)
class Accounts(
    State, kind="account", key=("person",), called="tài khoản đăng nhập của người mang mã {0}"
):
    """One person's accounts, by their marks."""

    final = "việc gắn tài khoản đăng nhập không tuyên bố ghi nhầm; hãy gỡ hoặc gắn lại tài khoản"

    linked: tuple[str, ...] = ()

    def link(self, mark: str) -> AccountLinked:
        """Link an account; its mark is always new, because its salt is."""
        return AccountLinked(mark=mark)

    def unlink(self, marks: Iterable[str]) -> tuple[AccountUnlinked, ...]:
        """Unlink accounts. Refused: there is none to unlink."""
        gone = [mark for mark in self.linked if mark in set(marks)]
        if not gone:
            raise Refused("người này không có tài khoản như vậy", field="account")
        return tuple(AccountUnlinked(mark=mark) for mark in gone)

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the accounts after one more event."""
        match recorded.facts:
            case AccountLinked() as e:
                return replace(self, linked=(*self.linked, e.mark))
            case AccountUnlinked() as e:
                return replace(self, linked=tuple(m for m in self.linked if m != e.mark))
            case _:
                return self
