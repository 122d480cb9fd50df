"""Commands by which an ADMIN sets which person signs in with which account (tài khoản đăng nhập).

An account is identified by its identity provider (issuer) and its name there (subject). These are
private fields: they are neither in the event nor in the fingerprint of the command. Events hold
only a salted hash, the account's `mark`. The fields are kept in a table outside the journal, which
is written along with the events (`beside`), and from which unlinking erases them.
"""

from collections.abc import Sequence
from typing import Annotated

from pydantic import Field

from ledger.acts.act import PRIVATE, Desk, act
from ledger.acts.administering.administrators import require_remaining_admin
from ledger.acts.rights import ADMIN
from ledger.aggregates.account import Accounts
from ledger.journal.beside.accounts import IssuerAccount, account_upsert, accounts_deletion
from ledger.journal.journal import Act, Receipt
from ledger.journal.statements import Write
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Code
from ledger.questions.organising.accounts import STREAM, account_of, accounts_of, is_known_person

_PRINTABLE = r"^[^\x00-\x1f\x7f]+$"
Issuer = Annotated[
    str,
    Called("Nơi cấp danh tính", "Địa chỉ của nơi cấp tài khoản.", "https://dangnhap.example.vn"),
    Field(max_length=500, pattern=_PRINTABLE),
    PRIVATE,
]
"""The `iss` of an issuer's tokens."""
Subject = Annotated[
    str,
    Called("Tài khoản đăng nhập", "Tên tài khoản tại nơi cấp.", "nv.an"),
    Field(max_length=255, pattern=_PRINTABLE),
    PRIVATE,
]
"""The `sub` of a person's tokens: an address, a number, or whatever the issuer uses."""


@act(
    "account.link",
    "persons/{person}/accounts",
    says="Gắn tài khoản đăng nhập với người",
    may=(ADMIN,),
    stream=STREAM,
)
def link(
    desk: Desk,
    person: Code,
    *,
    identity_issuer: Issuer,
    account: Subject,
) -> Receipt:
    """Let a person of the ledger sign in with an account."""
    desk.faults.check(
        is_known_person(desk.ledger, person),
        f"sổ cái chưa giao vai trò nào cho người mang mã {person}; hãy giao vai trò trước",
        field="person",
    )
    if existing := account_of(desk.ledger, identity_issuer, account):
        says = f"tài khoản này đã gắn với người mang mã {existing.person}; hãy gỡ ra trước"
        desk.faults.add(Refused(says, field="account"))
    new = IssuerAccount.new(identity_issuer, account, person)
    linking = Act(Accounts, STREAM.format(person=person), lambda accounts: accounts.link(new.mark))
    return desk.record([linking], beside=[account_upsert(new)])


@act(
    "account.unlink",
    "persons/{person}/account-unlinkings",
    says="Gỡ tài khoản đăng nhập khỏi người",
    may=(ADMIN,),
    stream=STREAM,
)
def unlink(
    desk: Desk,
    person: Code,
    *,
    identity_issuer: Issuer | None = None,
    account: Subject | None = None,
) -> Receipt:
    """Unlink a person's accounts and erase them: those at an issuer, of this name, or all."""
    accounts = [
        link
        for link in accounts_of(desk.ledger, person)
        if identity_issuer in {None, link.issuer} and account in {None, link.subject}
    ]
    acts, writes = plan_unlinking(person, accounts)
    return desk.record(
        acts, relies_on=require_remaining_admin(desk, acts[0], "account"), beside=writes
    )


def plan_unlinking(
    person: str, accounts: Sequence[IssuerAccount]
) -> tuple[list[Act[Accounts]], list[Write]]:
    """Return the decision that unlinks a person's accounts, and the rows written with it."""
    marks = [account.mark for account in accounts]
    stream = STREAM.format(person=person)
    return [Act(Accounts, stream, lambda state: state.unlink(marks))], [accounts_deletion(accounts)]
