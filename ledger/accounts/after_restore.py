"""End the secrets whose revocation a restore may have undone, and list the rights to review.

A restored ledger cannot know what was revoked after its backup. Passes, calendar URLs, invitations
and sessions are cheap to issue again, so all of them end. Roles and passwords stay, because without
them nobody could sign in to put things right.
"""

from collections.abc import Iterator
from datetime import date
from typing import Any

from ledger.accounts.local_accounts import local_accounts
from ledger.aggregates.calendar_feed import CalendarFeed
from ledger.aggregates.reading_pass import PASSES_STREAM, ReadingPasses
from ledger.aggregates.report_sharing import SHARING_STREAM, ReportSharing
from ledger.aggregates.role_binding import RoleBinding
from ledger.english.phrases import phrase
from ledger.journal.journal import Act
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import linked_accounts

_END_INVITATIONS = (
    "update ledger.local_accounts set invitation = null, invited_until = clock_timestamp()"
    " where invited_until > clock_timestamp()"
)
END_SESSIONS_AND_INVITATIONS = (("delete from desk.sessions", ()), (_END_INVITATIONS, ()))


def revocations(ledger: Ledger, today: date) -> list[Act[Any]]:
    """Return the decisions that revoke every valid pass and calendar URL."""
    passes = Act(
        ReadingPasses,
        PASSES_STREAM,
        lambda state: [state.revoke(event.facts.number) for event in state.valid_passes(today)],
    )
    return [passes] + [
        Act(CalendarFeed, feed.stream, lambda state: [*map(state.revoke, dict(state.in_use))])
        for feed in ledger.states(CalendarFeed).values()
    ]


def review_notices(ledger: Ledger, today: date) -> Iterator[str]:
    """Yield the invitations that end, and the roles and accounts that stay. Call it beforehand."""
    local = local_accounts(ledger)
    if invitees := sorted(person for person, account in local.items() if account.invited_until):
        yield phrase("Lời mời hết dùng được, cần mời lại: {persons}", persons=invitees)
    yield phrase(
        "Vai trò, tài khoản và mật khẩu đã trở lại như lúc sao lưu. Trước khi mở dịch vụ, hãy rà "
        "soát từng người dưới đây; sửa bằng «thidua role end», «thidua person unlink» hoặc «thidua "
        "account invite». Khóa và địa chỉ lịch đã thu hồi thì phải cấp mới."
    )
    logins = {account.id: account.name or "…" for account in local.values()}
    accounts: dict[str, list[str]] = {}
    for link in linked_accounts(ledger):
        accounts.setdefault(link.person, []).append(logins.get(link.subject, link.subject))
    for person, state in ledger.states(RoleBinding).items():
        bindings = [row.what for row in state.bindings if row.overlaps(today, None)]
        roles = [f"{body}:{role.value}" for body, role in bindings]
        if roles or person in accounts:
            yield f"  {person}\t{', '.join(roles)}\t{', '.join(accounts.get(person, ()))}"
    if ReportSharing.folded(SHARING_STREAM, ledger.journal.history(SHARING_STREAM)).agreed:
        yield phrase("Sổ vẫn gửi số liệu sang kho báo cáo chung, như lúc sao lưu.")
