"""Commands on login accounts: invitations to choose a password, and accounts at an issuer."""

from json import dumps
from typing import Annotated

import typer

from ledger.accounts.local_accounts import invite, unreachable_warning
from ledger.acts.policy import require
from ledger.acts.rights import ADMIN
from ledger.acts.scope import Scope
from ledger.cli.console import say, tr
from ledger.cli.opening import As, Json, parse_actor, reading_ledger, recording_ledger
from ledger.cli.writing import record_act
from ledger.questions.organising.accounts import linked_accounts
from ledger.settings import Settings

person = typer.Typer(
    help="Tài khoản đăng nhập của người: ai đăng nhập bằng tài khoản nào.", no_args_is_help=True
)

account = typer.Typer(
    help="Mật khẩu của sổ cái: mời người đặt tên đăng nhập và mật khẩu.", no_args_is_help=True
)

Person = Annotated[str, typer.Argument(metavar="NGƯỜI", help="Mã người trong sổ cái.")]
Issuer = Annotated[
    str | None,
    typer.Option("--issuer", help="Nơi cấp danh tính (iss); bỏ trống là THIDUA_ISSUER."),
]
app = typer.Typer()
app.add_typer(person, name="person")
app.add_typer(account, name="account")


@account.command("invite")
def invite_command(
    who: Annotated[list[str], typer.Argument(metavar="NGƯỜI", help="Mã của những người được mời.")],
    by: As,
    phone_lost: Annotated[
        bool, typer.Option("--phone-lost", help="Người đó mất điện thoại: tắt mã xác thực của họ.")
    ] = False,
) -> None:
    """Mời người đặt tên và mật khẩu, và in địa chỉ để mở. Mật khẩu cũ của người đó hết hiệu lực."""
    settings = Settings()
    with recording_ledger() as ledger:
        admin = parse_actor(by, ledger)
        for invitee in who:
            invitation = invite(ledger, invitee, by=admin, phone_lost=phone_lost)
            say(
                tr(
                    "{person}, đến {until}: {address}{path}",
                    person=invitee,
                    until=invitation.until,
                    address=settings.address,
                    path=invitation.path,
                )
            )
            if invitation.codes_notice:
                say(invitation.codes_notice)
    say(tr("Mỗi địa chỉ dùng một lần, và không in lại được: mất thì mời lại."))
    if warning := unreachable_warning(settings.address):
        say(warning)


@person.command("link")
def link_command(
    who: Person,
    account: Annotated[
        str, typer.Argument(metavar="TÀI_KHOẢN", help="Tài khoản như nơi cấp danh tính ghi (sub).")
    ],
    by: As,
    issuer: Issuer = None,
) -> None:
    """Gắn tài khoản đăng nhập với một người. Sổ cái không ghi tài khoản, chỉ ghi rằng đã gắn."""
    fields = {"identity_issuer": _issuer(issuer), "account": account}
    with recording_ledger() as ledger:
        record_act(ledger, "account.link", {"person": who}, parse_actor(by, ledger), **fields)


@person.command("unlink")
def unlink_command(
    who: Person,
    by: As,
    account: Annotated[
        str | None,
        typer.Argument(metavar="TÀI_KHOẢN", help="Bỏ trống: mọi tài khoản của người này."),
    ] = None,
    issuer: Annotated[
        str | None, typer.Option("--issuer", help="Chỉ tài khoản của nơi cấp này (iss).")
    ] = None,
) -> None:
    """Gỡ tài khoản đăng nhập khỏi một người và xóa hẳn tài khoản đó khỏi cơ sở dữ liệu."""
    fields = {"identity_issuer": issuer, "account": account}
    with recording_ledger() as ledger:
        record_act(ledger, "account.unlink", {"person": who}, parse_actor(by, ledger), **fields)


@person.command("list")
def list_command(by: As, json: Json = False) -> None:
    """In các tài khoản đã gắn, cho người quản trị: mã người, tài khoản, nơi cấp."""
    with reading_ledger() as ledger:
        says = "Xem tài khoản đăng nhập của người"
        on = ledger.today()
        require(ledger, says, None, (ADMIN,), parse_actor(by, ledger), on, Scope())
        links = linked_accounts(ledger)
    for link in links:
        account = {"person": link.person, "account": link.subject, "identity_issuer": link.issuer}
        say(dumps(account, ensure_ascii=False) if json else "\t".join(account.values()))
    if not links and not json:
        say("chưa gắn tài khoản nào")


def _issuer(option: str | None) -> str:
    issuer = option or Settings().issuer
    if not issuer:
        raise typer.BadParameter("chưa đặt THIDUA_ISSUER: hãy nêu nơi cấp danh tính bằng --issuer")
    return issuer
