"""How invitations reach new users: by email, or on printed slips (phiếu mời)."""

from collections.abc import Sequence
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import service_address
from api.desk.hats import Hat
from api.pages.current_page import Page
from api.pages.qr_codes import qr_picture
from api.pages.rendering import render
from api.pages.starting.preparations import next_preparation
from api.sign_in.identity import Identity
from ledger.accounts.local_accounts import unreachable_warning
from ledger.importing.enrolment.officials import EnrolledPerson, InvitationSettings
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.present_roles import work_context

_MAIL, _SLIPS, _NONE = "mail", "slips", "none"
_ONESELF_FIRST = (
    "Chưa mời được ai, vì sổ còn cho vào bằng cách chọn người. Hãy mời chính anh/chị trước, ở "
    "trang «Tài khoản đăng nhập»."
)


class InvitationMethods(NamedTuple):
    """The available invitation methods, the default first, and a warning to show with them."""

    address: str
    choices: dict[str, str]
    warning: str

    def inviting_for(self, way: str) -> InvitationSettings | None:
        """Return the settings for a method, or None to invite nobody.

        A method that is not offered is treated as the default.
        """
        way = way if way in self.choices else next(iter(self.choices))
        return None if way == _NONE else InvitationSettings(self.address, way == _MAIL)


class InvitationSlip(NamedTuple):
    """A printable invitation for one person: their roles, the link, and its QR code."""

    invitee: EnrolledPerson
    roles: Sequence[str]
    address: str
    picture: str


def invitation_methods(request: Request, ledger: Ledger) -> InvitationMethods:
    """Return the available invitation methods. Email is left out if the link is unreachable."""
    identity: Identity = request.app.state.identity
    address = service_address(request)
    # No refusal means that one can still enter by picking a person from a list, as in the demo.
    if not identity.choice_refusal(request, ledger):
        return InvitationMethods(address, {_NONE: "Chưa mời"}, _ONESELF_FIRST)
    warning, choices = unreachable_warning(address), {}
    if identity.provider:
        choices[_NONE] = "Không mời: đăng nhập bằng tài khoản của cơ quan"
    if request.app.state.sends_mail and not warning:
        choices[_MAIL] = "Gửi thư; ai không có địa chỉ thư thì in phiếu mời"
    choices[_SLIPS] = "In phiếu mời, mỗi người một phiếu"
    choices.setdefault(_NONE, "Chưa mời, để sau")
    return InvitationMethods(address, choices, warning)


def invited_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    title: str,
    people: Sequence[EnrolledPerson],
    says: Sequence[str] = (),
    first: int | None = None,
) -> Response:
    """Return the confirmation page, with a printable slip for each invitation not emailed.

    `first` is the position of an upload's first event, by which the whole upload can be undone.
    """
    ledger.cache.refresh()
    service = service_address(request)
    today = ledger.today()
    slips = [
        InvitationSlip(
            invitee,
            [role.viet for role in work_context(ledger, invitee.person, today).roles],
            service + invitee.invitation.path,
            qr_picture(service + invitee.invitation.path),
        )
        for invitee in people
        if invitee.invitation and not invitee.mailed_to
    ]
    return render(
        request,
        "desk/invitation.html",
        Page(title),
        hat=hat,
        names=names_now(ledger),
        says=says,
        first=first,
        onward=next_preparation(ledger, hat.actor.person)[:-1] if first else [],
        people=people,
        slips=slips,
        warning=unreachable_warning(service) if slips else "",
    )
