"""Commands on passes: the secrets with which programs read, or act as a person."""

from datetime import datetime
from typing import Annotated

import typer

from ledger.accounts.passes.overview import ListedPass, list_passes, own_passes, revoke_own
from ledger.accounts.passes.secret import issue, issue_acting
from ledger.cli.console import say, tr
from ledger.cli.opening import As, option_date, parse_actor, reading_ledger, recording_ledger
from ledger.cli.writing import record_act
from ledger.kernel.actors import Role

passes = typer.Typer(
    help="Khóa đọc số liệu: cho Excel, Power BI và chương trình khác đọc bảng số liệu, báo cáo.",
    no_args_is_help=True,
)
acting = typer.Typer(
    help="Khóa ghi sổ: cho chương trình ghi nhân danh một người, trong một vai trò.",
    no_args_is_help=True,
)
app = typer.Typer()
app.add_typer(passes, name="reading-pass")
app.add_typer(acting, name="acting-pass")


def _is_acting(context: typer.Context) -> bool:
    return context.parent is not None and context.parent.info_name == "acting-pass"


@passes.command("issue")
@acting.command("issue")
def issue_command(
    context: typer.Context,
    name: Annotated[str, typer.Argument(metavar="TÊN", help="Máy nào, chương trình nào dùng.")],
    by: As,
    until: Annotated[
        datetime | None,
        typer.Option(
            formats=["%Y-%m-%d"],
            help="Dùng đến hết ngày này; bỏ trống là một năm.",
        ),
    ] = None,
) -> None:
    """Cấp một khóa và in nó ở dòng cuối. Khóa chỉ in một lần; sổ chỉ giữ mã băm của nó."""
    with recording_ledger() as ledger:
        if _is_acting(context):
            new = issue_acting(
                ledger, name, option_date(until), by=parse_actor(by, ledger), by_operator=True
            )
        else:
            new = issue(ledger, name, option_date(until), by=parse_actor(by, ledger))
    say(tr("{issued}. Hãy chép ngay, vì khóa không in lại được:", issued=new.issued.words()))
    say(new.secret)


@passes.command("list")
@acting.command("list")
def list_command(
    context: typer.Context,
    by: As,
    json: Annotated[bool, typer.Option("--json", help="Mỗi khóa một dòng JSON.")] = False,
) -> None:
    """In các khóa đã cấp: số, tên, thời hạn, lần dùng gần nhất."""
    with reading_ledger() as ledger:
        viewer = parse_actor(by, ledger)
        only_own = _is_acting(context) and viewer.role is not Role.ADMIN
        rows = own_passes(ledger, viewer.person) if only_own else list_passes(ledger, by=viewer)
    for row in rows:
        say(row.model_dump_json() if json else _line(row))
    if not rows and not json:
        say(tr("chưa cấp khóa nào"))


@passes.command("revoke")
@acting.command("revoke")
def revoke_command(
    context: typer.Context,
    number: Annotated[int, typer.Argument(metavar="SỐ", help="Số của khóa trong danh sách.")],
    by: As,
) -> None:
    """Thu hồi một khóa; có hiệu lực ngay, và không lấy lại được."""
    with recording_ledger() as ledger:
        author = parse_actor(by, ledger)
        if _is_acting(context) and author.role is not Role.ADMIN:
            revoke_own(ledger, number, author.person)
            say(tr("Đã thu hồi khóa số {number}", number=number))
        else:
            record_act(ledger, "reading-pass.revoke", {}, author, pass_number=number)


def _line(row: ListedPass) -> str:
    end = tr("dùng đến hết ngày {day}" if row.valid else "đã hết hạn sau ngày {day}", day=row.until)
    if row.revoked_at:
        end = tr("đã thu hồi lúc {at}", at=row.revoked_at)
    elif row.lapsed:
        end = tr("hết hiệu lực vì vai trò hoặc tài khoản đã đổi")
    last_use = tr("dùng gần nhất lúc {at}", at=row.last_used) if row.last_used else tr("chưa dùng")
    remarks = [tr("người cấp không còn là quản trị")] if row.valid and row.issuer_left else []
    if principal := row.acts_as:
        remarks = [
            tr(
                "ghi sổ nhân danh {actor}",
                actor=f"{principal.person}:{principal.body}:{principal.role.value}",
            )
        ]
    return "\t".join([str(row.number), row.name or tr("(tên đã xóa)"), end, last_use, *remarks])
