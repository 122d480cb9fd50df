"""The administrator's page on accounts: who can sign in with a password, and new invitations.

An invitation is a link at which a person sets a password. Until the first one, users sign
in by picking a name from a list, so administrators must invite themselves first. `hat` is
the role in which the user acts, taken from the URL.
"""

from datetime import date
from typing import Annotated, NamedTuple

from fastapi import Form
from starlette.requests import Request
from starlette.responses import Response

from api.bodies import StrictBodyRoute
from api.dependencies import CurrentLedger, page_router, service_address
from api.desk.administering.invitations import invited_page
from api.desk.administering.roles import people_by_name
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from api.sign_in.identity import Identity
from ledger.accounts import local_accounts
from ledger.accounts.local_accounts import LocalAccount
from ledger.importing.enrolment.officials import EnrolledPerson
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import linked_accounts, started_by_page
from ledger.questions.organising.directory import RoleListed, names_now
from ledger.questions.organising.officials import official_called

router = page_router("/desk/{hat}/accounts", StrictBodyRoute)
_ONESELF_FIRST = (
    "hãy mời chính anh/chị trước: từ lời mời đầu tiên, không ai vào sổ bằng cách chọn người nữa"
)


class AccountRow(NamedTuple):
    """A person with their present roles, and their account if they have one."""

    person: str
    roles: tuple[RoleListed, ...]
    account: LocalAccount | None
    needs_password: bool = False
    """Whether the person has no other way to sign in."""

    @property
    def awaits_password(self) -> bool:
        """Return whether the person has a role and is still to set a password."""
        lacks_password = not self.account.has_password if self.account else self.needs_password
        return bool(self.roles) and lacks_password


@router.get("")
def accounts(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return everybody who has a role, with their accounts."""
    _require_administrator(hat)
    return _page(request, ledger, hat)


@router.post("")
def invite(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    person: Annotated[str, Form(max_length=64)] = "",
    waiting: Annotated[str, Form(max_length=1)] = "",
    phone_lost: Annotated[list[str] | None, Form()] = None,
) -> Response:
    """Invite a person, or all who are `waiting` to set a password; show the links once.

    `phone_lost` names the persons whose one-time codes the invitation switches off.
    """
    _require_administrator(hat)
    identity: Identity = request.app.state.identity
    # No refusal means that signing in by picking a name still works; an invitation ends that.
    if person != hat.actor.person and not identity.choice_refusal(request, ledger):
        return _page(request, ledger, hat, wrong=_ONESELF_FIRST)
    persons = [person]
    if waiting:  # never oneself, which would end the session in which the slips are printed
        persons = [
            row.person
            for row in _rows(request, ledger)
            if row.awaits_password and row.person != hat.actor.person
        ]
    try:
        invitations = [
            local_accounts.invite(ledger, code, by=hat.actor, phone_lost=code in (phone_lost or ()))
            for code in persons
        ]
    except Refused as refused:
        return _page(request, ledger, hat, wrong=refused.says)
    invitees = [
        EnrolledPerson(
            invitation.person,
            official_called(ledger, invitation.person, hat.actor.person),
            invitation,
        )
        for invitation in invitations
    ]
    return invited_page(request, ledger, hat, "Lời mời", invitees)


def _require_administrator(hat: Hat) -> None:
    if hat.actor.role is not Role.ADMIN:
        raise NotAllowed("chỉ người quản trị xem tài khoản và mời người đặt mật khẩu")


def _rows(request: Request, ledger: Ledger) -> list[AccountRow]:
    today = ledger.today()
    accounts_by_person = local_accounts.local_accounts(ledger)
    identity: Identity = request.app.state.identity
    by_password = started_by_page(ledger) and not identity.provider
    linked_people = {account.person for account in linked_accounts(ledger)}
    return [
        AccountRow(
            person.person,
            tuple(role for role in person.roles if _is_held_on(role, today)),
            accounts_by_person.get(person.person),
            by_password and person.person not in linked_people,
        )
        for person in people_by_name(ledger)
    ]


def _is_held_on(role: RoleListed, day: date) -> bool:
    return role.from_day <= day and (role.to_day is None or day <= role.to_day)


def _page(request: Request, ledger: Ledger, hat: Hat, wrong: str = "") -> Response:
    return render(
        request,
        "desk/accounts.html",
        Page("Tài khoản đăng nhập"),
        status=422 if wrong else 200,
        hat=hat,
        names=names_now(ledger),
        rows=[row for row in _rows(request, ledger) if row.roles or row.account],
        unreadable_codes=local_accounts.with_unreadable_codes(ledger),
        warning=local_accounts.unreachable_warning(service_address(request)),
        wrong=wrong,
    )
