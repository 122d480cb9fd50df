"""Commands for the SQL schema `reports`, a projection of the ledger for outside queries.

`run` brings it up to date, and `reader` makes a read-only database role. Several ledgers may write
to one shared reports database: its owner uses `admit` and `dismiss` for a ledger, and that ledger's
administrator uses `agree` and `withdraw` to start and stop sending its data.
"""

import threading
from contextlib import ExitStack, closing
from shlex import quote
from typing import Annotated

import typer

from ledger.cli.console import complain, say
from ledger.cli.opening import As, parse_actor, recording_ledger
from ledger.cli.operating.log import stopped_by_signals
from ledger.cli.writing import record_act
from ledger.exports.reporting import access
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.exports.reporting.layout import extend_schema
from ledger.journal.server.addresses import address_for
from ledger.operations.bootstrap import CannotRun, addresses, keyring, log_view, open_ledger
from ledger.operations.bootstrap.reports import report_keeper
from ledger.settings import Settings

reports = typer.Typer(help="Các bảng số liệu để truy vấn bằng SQL.", no_args_is_help=True)
LogName = Annotated[str, typer.Argument(metavar="NHẬT_KÝ", help="Tên nhật ký đầu tiên của sổ.")]

_LOOK_SECONDS = 1.0
_NOT_ADMITTED = "sổ này không nối với kho báo cáo chung nào (THIDUA_REPORTS_URL)"
_EMBEDDED = (
    "PostgreSQL nhúng không nhận kết nối qua mạng và không hỏi mật khẩu: địa chỉ này chỉ dùng được "
    "trên máy này, khi sổ đang chạy, bằng tài khoản chạy sổ (tài khoản đó vào được cả sổ). Thư mục "
    "trong địa chỉ đổi sau mỗi lần khởi động. Để đọc từ máy khác, hãy đặt THIDUA_REPORTS_URL"
)
app = typer.Typer()
app.add_typer(reports, name="reports")


@reports.command("run")
def run_command(
    follow: Annotated[
        bool, typer.Option("--follow", help="Chép tiếp cho đến khi được bảo dừng.")
    ] = False,
    refill: Annotated[bool, typer.Option("--refill", help="Chép lại mọi dòng của sổ.")] = False,
) -> None:
    """Chép số liệu mới của sổ sang reports, không cần dịch vụ."""
    settings = Settings()
    with (
        addresses(settings, there=True) as urls,
        closing(
            open_ledger(
                urls.service, None, pool=3, log=log_view(settings), named_by=keyring(settings)
            )
        ) as ledger,
        closing(report_keeper(settings, urls, ledger)) as keeper,
    ):
        if refill or not follow:
            try:
                position = keeper.catch_up(refill=refill)
            except Exception as error:
                if error.__cause__ is None:  # not an error of a database
                    raise
                raise CannotRun(keeper.explain_error(error)) from error
            if keeper.projection.wanted():
                say(f"reports đã có số liệu của {keeper.log} đến sự kiện số {position}")
            else:
                say(f"reports không có số liệu của {keeper.log}: sổ chưa đồng ý, hoặc đã thôi gửi")
        if follow:
            _follow(keeper)
        elif trouble := keeper.trouble():
            complain(trouble)


def _follow(keeper: ReportKeeper) -> None:
    stop = threading.Event()
    last_trouble = None
    with stopped_by_signals(stop), keeper:
        while not stop.wait(_LOOK_SECONDS):
            if (trouble := keeper.trouble()) != last_trouble:
                complain(trouble or "đã chép tiếp được")
                last_trouble = trouble


@reports.command("agree")
def agree_command(by: As) -> None:
    """Người quản trị của sổ đồng ý gửi số liệu sang kho báo cáo chung."""
    with recording_ledger() as ledger:
        record_act(ledger, "report-sharing.agree", {}, parse_actor(by, ledger))
    if Settings().reports_url is None:
        complain(f"{_NOT_ADMITTED}, nên số liệu chỉ sang sau khi chủ kho nhận sổ")


@reports.command("withdraw")
def withdraw_command(by: As) -> None:
    """Người quản trị của sổ thôi gửi số liệu; dịch vụ sẽ xóa số liệu ở kho báo cáo chung."""
    with recording_ledger() as ledger:
        record_act(ledger, "report-sharing.withdraw", {}, parse_actor(by, ledger))
    if (settings := Settings()).reports_url is None:
        complain(
            f"{_NOT_ADMITTED}, nên không tự xóa được gì ở đó; nếu sổ từng gửi số liệu, hãy nhờ chủ "
            f"kho chạy «thidua reports dismiss {keyring(settings).app().origin}»"
        )


@reports.command("admit")
def admit_command(
    log: LogName,
    role: Annotated[
        str | None, typer.Option(help="Vai trò để sổ đó ghi; bỏ trống thì tự đặt tên.")
    ] = None,
) -> None:
    """Cho một sổ ghi vào cơ sở dữ liệu báo cáo chung (theo THIDUA_REPORTS_OWNER_URL)."""
    owner = Settings().reports_owner_url
    role = role or access.writer_role_name(log)
    if owner is None:
        raise CannotRun(access.NO_OWNER)
    password = access.admit_writer(owner, log, role)
    say(f"sổ {log} được ghi các dòng của mình; hãy đặt cho sổ đó:")
    say(f"THIDUA_REPORTS_URL={quote(address_for(owner, role, password))}")
    say(_password_note(password))
    for obstacle in extend_schema(owner):
        complain(f"chưa thêm được, hãy chạy lại sau: {obstacle}")


@reports.command("dismiss")
def dismiss_command(log: LogName) -> None:
    """Xóa số liệu và quyền ghi của một sổ ở kho báo cáo chung (theo THIDUA_REPORTS_OWNER_URL)."""
    if (owner := Settings().reports_owner_url) is None:
        raise CannotRun(access.NO_OWNER)
    if not access.dismiss_writers(owner, log=log):
        raise CannotRun(f"kho không có sổ {log}; tên các sổ nằm trong bảng reports.writers")
    say(f"đã xóa số liệu và quyền ghi của sổ {log} ở kho báo cáo chung")


@reports.command("reader")
def reader_command(
    role: Annotated[str, typer.Argument(metavar="VAI_TRÒ", help="Tên vai trò, như bao_cao.")],
    revoke: Annotated[bool, typer.Option("--revoke", help="Thu lại quyền đọc ở đây.")] = False,
) -> None:
    """Lập một vai trò PostgreSQL chỉ đọc được reports, và in cách kết nối."""
    settings = Settings()
    shared_url = settings.reports_owner_url
    # A ledger may have readers of its own, though it inherits the shared database's address.
    if revoke and shared_url and settings.database_url and not settings.ledgers:
        shared_url = shared_url if access.is_reader(shared_url, role) else None
    if settings.reports_url and not shared_url and not revoke:
        raise CannotRun(access.NO_OWNER)
    with ExitStack() as stack:
        owner = shared_url or stack.enter_context(addresses(settings, there=True)).owner
        if revoke:
            access.revoke_reader(owner, role)
            say(
                f"vai trò {role} thôi đọc reports của {'kho báo cáo chung' if shared_url else 'sổ'}"
            )
            return
        password = access.make_reader(owner, role)
        is_embedded = not (shared_url or settings.database_url)
        say(f"vai trò {role} được đọc lược đồ reports; địa chỉ để kết nối:")
        say(address_for(owner, role, None if is_embedded else password))
    say(_EMBEDDED if is_embedded else _password_note(password))
    if shared_url:
        say("CHÚ Ý: đây là kho báo cáo chung; vai trò này đọc được số liệu của MỌI sổ gửi vào đó")


def _password_note(password: str | None) -> str:
    if password is None:
        return (
            "vai trò này đã có: mật khẩu và các quyền khác của nó giữ nguyên, không in ở đây. Ai "
            "từng có mật khẩu đó đều vào được"
        )
    return "mật khẩu chỉ in lần này; pg_hba.conf của máy chủ phải cho vai trò này vào"
