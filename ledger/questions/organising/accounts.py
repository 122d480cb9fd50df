"""Query: which person of the ledger belongs to an account at an issuer?"""

from collections.abc import Sequence

from ledger.aggregates.account import Accounts
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.accounts import IssuerAccount, accounts_about, all_accounts
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import code
from ledger.ledger import Ledger
from ledger.questions.organising.directory import roles_of

STREAM = Accounts.stream_template
STARTED = "ledger.start"
"""The command that founded a ledger from its first page."""


def person_behind(ledger: Ledger, issuer: str, subject: str) -> str | None:
    """Return the person behind an account; None if the ledger knows no such person.

    An account that is linked to nobody is the person whose code is its subject, if the ledger knows
    that person and has linked no account at this issuer to them. On a ledger that began with its
    first page it is nobody.
    """
    if not ledger.kept.cached("ever linked", lambda: ever_linked(ledger)):
        return subject if is_known(ledger, subject) else None
    with ledger.glancing() as connection:
        found = accounts_about(connection, issuer, subject)
    linked = _linked(ledger, found)
    for account in linked:
        if (account.issuer, account.subject) == (issuer, subject):
            return account.person
    if any(account.issuer == issuer for account in linked) or not is_known(ledger, subject):
        return None
    return None if started_by_page(ledger) else subject


def person_in_browser(ledger: Ledger, issuer: str, subject: str) -> str | None:
    """Return the person for whom an account may begin a session; None if it must be linked first.

    Some providers send the user name as the subject, and people may choose that. So a subject that
    only equals a code never opens an administrator's account, nor one that has a password or link.
    """
    if linked := account_of(ledger, issuer, subject):
        return linked.person
    if not is_known(ledger, subject) or accounts_of(ledger, subject) or started_by_page(ledger):
        return None
    today = ledger.today()
    administers = any(
        binding.what.role is Role.ADMIN and binding.overlaps(today, None)
        for binding in roles_of(ledger, subject).bindings
    )
    return None if administers else subject


def account_of(ledger: Ledger, issuer: str, subject: str) -> IssuerAccount | None:
    """Return the linked account of a subject at an issuer."""
    with ledger.glancing() as connection:
        found = accounts_about(connection, issuer, subject)
    return next(
        (a for a in _linked(ledger, found) if (a.issuer, a.subject) == (issuer, subject)), None
    )


def accounts_of(ledger: Ledger, person: str) -> list[IssuerAccount]:
    """Return the accounts that are linked to a person."""
    with ledger.glancing() as connection:
        found = accounts_about(connection, "", person)
    return _linked(ledger, found)


def linked_accounts(ledger: Ledger) -> list[IssuerAccount]:
    """Return every linked account, by person, issuer and subject."""
    with ledger.glancing() as connection:
        found = all_accounts(connection)
    return _linked(ledger, found)


def ever_linked(ledger: Ledger) -> bool:
    """Return whether any account was ever linked; once true, that stays so."""
    return bool(ledger.journal.streams(Accounts.stream_prefix()))


def started_by_page(ledger: Ledger) -> bool:
    """Return whether the ledger was founded from its first page, where nobody chooses a code."""
    return any(first.command == STARTED for first in ledger.journal.chosen([1]))


def is_known(ledger: Ledger, person: str) -> bool:
    """Return whether a text is the code of a person who ever had a role."""
    try:
        known = code(person)
    except Invalid:
        return False
    return roles_of(ledger, known).version > 0


def _linked(ledger: Ledger, found: Sequence[IssuerAccount]) -> list[IssuerAccount]:
    """Return the accounts whose mark is linked in the journal; any other row proves nothing."""
    streams = {account.person: STREAM.format(person=account.person) for account in found}
    histories = ledger.journal.histories(sorted(streams.values())) if streams else {}
    marks = {p: set(Accounts.folded(s, histories[s]).linked) for p, s in streams.items()}
    return [account for account in found if account.mark in marks[account.person]]


def administers(ledger: Ledger, person: str) -> bool:
    """Tell whether a person is an administrator today."""
    roles = ledger.state(RoleBinding, person)
    return any(held.role is Role.ADMIN for held in roles.held(ledger.today()))
