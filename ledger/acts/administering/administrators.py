"""Stop the ledger from losing its last administrator (người quản trị).

Only an administrator can grant roles and link accounts. So every command that can remove an
administrator's role or account calls `require_remaining_admin` first.
"""

from collections.abc import Sequence
from datetime import date, timedelta
from typing import Any, NamedTuple

from ledger.acts.act import Desk
from ledger.acts.scoring.recomputing import preview_events
from ledger.aggregates.account import Accounts
from ledger.aggregates.role_binding import HeldRole, RoleBinding
from ledger.journal.journal import Act
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import Histories
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet_day
from ledger.rulebook.binding import Binding


class _AdminTerm(NamedTuple):
    """The days of one administrator, and whether that person has an account to sign in with."""

    person: str
    days: Binding[HeldRole]
    has_account: bool


def require_remaining_admin(
    desk: Desk, change: Act[Any], field: str, also: Sequence[Act[Any]] = ()
) -> dict[str, int]:
    """Check that a change of roles or accounts leaves an administrator; return the versions read.

    Raises `Refused` if today or a later day would lose its last administrator, or its last one
    with an account. Two concurrent changes cannot both pass, because each expects the version
    of the other's stream. `also` holds changes to other people in the same transaction.
    """
    journal, today = desk.ledger.journal, desk.ledger.today()
    own_roles = journal.histories([RoleBinding.stream_id(change.stream.partition("/")[2])])
    if not _terms(own_roles):
        return {stream: len(history) for stream, history in own_roles.items()}
    histories = {
        **journal.below(RoleBinding.stream_prefix()),
        **journal.below(Accounts.stream_prefix()),
    }
    new_histories = dict(histories)
    for event in preview_events(desk, [change, *also]):
        new_histories[event.stream] = (*new_histories.get(event.stream, ()), event)
    before, after = _terms(histories), _terms(new_histories)
    if day := _first_uncovered_day(before, after, today):
        raise Refused(
            both(
                f"từ ngày {viet_day(day)} sổ sẽ không còn người quản trị nào; hãy giao vai trò "
                f"{Role.ADMIN.viet} cho người khác trước",
                f"From {day} the ledger would have no administrator. First grant ADMIN to "
                "somebody else.",
            ),
            field=field,
        )
    with_account_before = [term for term in before if term.has_account]
    with_account_after = [term for term in after if term.has_account]
    if day := _first_uncovered_day(with_account_before, with_account_after, today):
        raise Refused(
            both(
                f"từ ngày {viet_day(day)} sẽ không còn người quản trị nào có tài khoản đăng nhập; "
                "hãy mời hoặc gắn tài khoản mới cho một người quản trị trước",
                f"From {day} no administrator could sign in. First invite one, or link an account.",
            ),
            field=field,
        )
    streams = (f"{kind}/{term.person}" for term in before for kind in ("role", "account"))
    return {stream: len(histories.get(stream, ())) for stream in streams}


def _terms(histories: Histories) -> list[_AdminTerm]:
    terms = []
    for stream, history in histories.items():
        kind, _, person = stream.partition("/")
        if kind != "role":
            continue
        for days in RoleBinding.folded(stream, history).bindings:
            if days.what.role is Role.ADMIN:
                accounts = Accounts.stream_id(person)
                links = Accounts.folded(accounts, histories.get(accounts, ())).linked
                terms.append(_AdminTerm(person, days, bool(links)))
    return terms


def _first_uncovered_day(
    before: Sequence[_AdminTerm], after: Sequence[_AdminTerm], today: date
) -> date | None:
    """Return the first date from today on that `before` covers but `after` does not, or None."""
    ends = (term.days.to_day for term in after)
    boundary_days = {
        today,
        *(term.days.from_day for term in before),
        *(end + timedelta(days=1) for end in ends if end and end < date.max),
    }
    lost_days = (day for day in boundary_days if _covers(before, day) and not _covers(after, day))
    return min((day for day in lost_days if day >= today), default=None)


def _covers(terms: Sequence[_AdminTerm], day: date) -> bool:
    return any(term.days.covers(day) for term in terms)
