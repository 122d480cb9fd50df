"""Query: which person in the ledger does an account at an identity provider («issuer») belong to?

An account is an issuer and a subject, and is stored outside the journal. It counts as linked
only if the journal links its «mark», which stands for the account in events, to the person.
"""

from collections.abc import Sequence

from ledger.aggregates.account import Accounts
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.beside.accounts import IssuerAccount, accounts_about, all_accounts
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import code
from ledger.ledger import Ledger
from ledger.questions.organising.directory import roles_of

STREAM = Accounts.stream_template
START_COMMAND = "ledger.start"
"""The command that founded a ledger from its first page."""


def can_identify_by_code(ledger: Ledger, person: str) -> bool:
    """Return whether `thidua token` may identify this person by their code.

    The person must have had a role. It is never allowed in a ledger that was founded through
    its first web page and has had linked accounts.
    """
    has_accounts = ledger.cache.cached_result("ever linked", lambda: ever_linked(ledger))
    return is_known_person(ledger, person) and not (has_accounts and started_by_page(ledger))


def account_of(ledger: Ledger, issuer: str, subject: str) -> IssuerAccount | None:
    """Return the linked account of a subject at an issuer."""
    with ledger.glancing() as connection:
        accounts = accounts_about(connection, issuer, subject)
    return next(
        (a for a in _only_linked(ledger, accounts) if (a.issuer, a.subject) == (issuer, subject)),
        None,
    )


def accounts_of(ledger: Ledger, person: str) -> list[IssuerAccount]:
    """Return the accounts that are linked to a person."""
    with ledger.glancing() as connection:
        accounts = accounts_about(connection, "", person)
    return _only_linked(ledger, accounts)


def linked_accounts(ledger: Ledger) -> list[IssuerAccount]:
    """Return every linked account, by person, issuer and subject."""
    with ledger.glancing() as connection:
        accounts = all_accounts(connection)
    return _only_linked(ledger, accounts)


def ever_linked(ledger: Ledger) -> bool:
    """Return whether any account was ever linked; once true, that stays so."""
    return bool(ledger.journal.streams(Accounts.stream_prefix()))


def started_by_page(ledger: Ledger) -> bool:
    """Return whether the ledger was founded from its first page, where nobody chooses a code."""
    return any(first.command == START_COMMAND for first in ledger.journal.events_at([1]))


def is_known_person(ledger: Ledger, person: str) -> bool:
    """Return whether a text is the code of a person who ever had a role."""
    try:
        person_code = code(person)
    except Invalid:
        return False
    return roles_of(ledger, person_code).version > 0


def _only_linked(ledger: Ledger, accounts: Sequence[IssuerAccount]) -> list[IssuerAccount]:
    """Return the accounts that the journal confirms as linked; a database row alone is no proof."""
    streams = {account.person: STREAM.format(person=account.person) for account in accounts}
    histories = ledger.journal.histories(sorted(streams.values())) if streams else {}
    marks = {p: set(Accounts.folded(s, histories[s]).linked) for p, s in streams.items()}
    return [account for account in accounts if account.mark in marks[account.person]]


def is_administrator(ledger: Ledger, person: str) -> bool:
    """Return whether a person is an administrator today."""
    roles = ledger.state(RoleBinding, person)
    return any(binding.role is Role.ADMIN for binding in roles.roles_on(ledger.today()))
