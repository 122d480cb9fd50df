"""Commands for the signing keys: create them, print public keys, replace the application's key.

The application's key signs events, the log's key signs checkpoints of the transparency log, and the
local witness's key cosigns those. A `vkey` is a public key. The help texts are in Vietnamese.

`prepare` creates the next application key, to be announced through the running service. `replace`
has the old key sign the announcement of the new one, then swaps them. If the old key is lost,
`recover` has a new one announce itself, using the rights of the database's owner.
"""

from contextlib import closing
from enum import StrEnum
from functools import partial
from typing import Annotated

import typer

from ledger.acts.act import ACTIONS
from ledger.acts.administering.log import recover
from ledger.acts.submitting import put
from ledger.cli.console import complain, say, tr
from ledger.cli.opening import As, parse_actor, recording_ledger
from ledger.cli.operating.restore_dialogue import LOST_KEY_COMMAND, next_command
from ledger.english.phrases import phrase
from ledger.kernel.chosen_language import message_of
from ledger.kernel.values import DocumentRef
from ledger.log.restored import restore_mark
from ledger.operations.bootstrap import (
    CannotRun,
    addresses,
    first_log,
    keyring,
    log_key,
    open_ledger,
    refuse_missing_owner,
    refuse_unaccepted_key,
)
from ledger.operations.bootstrap.keys import discarding_keys_if_refused
from ledger.operations.bootstrap.log import refuse_behind
from ledger.operations.successor_log import lost_keys, replace_lost_keys
from ledger.proofs.signing.keys import APP, LOG, NEXT_KEY_STEM, WITNESS, AppKey, KeyMissing
from ledger.settings import Settings

_keys = typer.Typer(
    help="Khóa ký của ứng dụng, của nhật ký và của nhân chứng tại chỗ.",
    no_args_is_help=True,
)


class KeyKind(StrEnum):
    """One of the three keys."""

    APP = APP
    LOG = LOG
    WITNESS = WITNESS


app = typer.Typer()
app.add_typer(_keys, name="keys")


@_keys.command("new")
def new_command(
    which: Annotated[
        list[KeyKind] | None,
        typer.Argument(metavar="app|log|witness", help="Bỏ trống: cả ba."),
    ] = None,
) -> None:
    """Tạo những khóa còn thiếu (THIDUA_KEYS, THIDUA_ORIGIN); không bao giờ ghi đè khóa đã có."""
    settings = Settings()
    kinds = {kind.value for kind in which or KeyKind}
    creates_app_key = APP in kinds.intersection(keyring(settings).missing_roles())
    if creates_app_key:
        refuse_missing_owner(settings)
        refuse_unaccepted_key(settings, keyring(settings))
    new_files = keyring(settings).make(*kinds)
    for file in new_files:
        say(tr("đã tạo {file}", file=file))
    say(
        tr("hãy sao lưu các khóa này ra nơi khác, tách khỏi bản sao lưu cơ sở dữ liệu")
        if new_files
        else phrase("không thiếu khóa nào; không có gì thay đổi")
    )


@_keys.command("show")
def show_command() -> None:
    """In khóa công khai: thứ trao cho người kiểm chứng, ngoài gói chứng cứ."""
    settings = Settings()
    keys = keyring(settings)
    for load_key in (keys.app, partial(log_key, settings, keys), keys.witness):
        try:
            say(load_key().vkey)
        except KeyMissing as missing:
            complain(message_of(missing))


ReasonOption = Annotated[str, typer.Option("--reason", help="Vì sao thay.")]
Paper = Annotated[str, typer.Option("--document", help="Theo văn bản nào, như in trên đó.")]


@_keys.command("prepare")
def prepare_command() -> None:
    """Tạo sẵn khóa ứng dụng kế tiếp và in khóa công khai, để công bố qua dịch vụ đang chạy."""
    keys = keyring(Settings())
    say(keys.prepare().vkey)


@_keys.command("replace")
def replace_command(who: As, reason: ReasonOption, document: Paper) -> None:
    """Thay khóa ứng dụng: khóa cũ ký việc công bố khóa mới, rồi khóa mới vào chỗ khóa cũ.

    Dịch vụ đang chạy tự dùng khóa mới nếu chung thư mục khóa; nơi khác phải được đặt khóa mới.
    """
    settings = Settings()
    keys = keyring(settings)
    with recording_ledger() as ledger:
        current_key = ledger.journal.app_key()
        new = keys.prepare()
        if current_key != new.vkey:  # otherwise it was announced before a crash
            action = ACTIONS["app-key.replace"]
            body = action.body(app=new.vkey, document=DocumentRef(printed=document), reason=reason)
            receipt = put(ledger, action.name, {}, body, by=parse_actor(who, ledger))
            say(receipt.events[-1].facts.words())
        else:  # say that this run only puts the announced key in place
            say(
                tr(
                    "khóa {key} đã công bố từ trước và đang ký: lần này không thay khóa nào, chỉ "
                    "đưa khóa đó vào chỗ khóa cũ; muốn thay khóa lần nữa thì sau đó chạy lại lệnh "
                    "này",
                    key=new.k,
                )
            )
    keys.promote_prepared()
    _say_whom_to_notify(settings, new)


@_keys.command("recover")
def recover_command(who: As, reason: ReasonOption, document: Paper) -> None:
    """Khóa ứng dụng đã mất hẳn: khóa mới tự công bố qua quyền chủ cơ sở dữ liệu.

    Mọi lần kiểm chứng về sau đều nói việc này. Dịch vụ còn chạy thì còn giữ khóa trong bộ nhớ: hãy
    dùng «thidua keys prepare» rồi công bố qua dịch vụ (việc app-key.replace) thay cho lệnh này.
    """
    settings = Settings()
    keys = keyring(settings)
    paper = DocumentRef(printed=document)
    with addresses(settings, there=True) as urls:
        lost_kinds = lost_keys(settings, keys)
        may_lack_events = restore_mark(first_log(settings))  # set when a backup is restored
        if APP not in lost_kinds and not may_lack_events:
            refuse_behind(settings, urls.service, keys)  # if it lacks events that the log has
        needs_new_log = may_lack_events or LOG in lost_kinds or lost_kinds == {WITNESS}
        if needs_new_log:  # record nothing, and name the command that also begins a new log
            command = next_command(settings, urls.owner, LOST_KEY_COMMAND)
            raise CannotRun(
                phrase("Chưa ghi gì: sổ này cần cả nhật ký mới. {command}", command=command)
            )
        with closing(open_ledger(urls.owner, None, pool=1)) as ledger:
            admin = parse_actor(who, ledger)
        with discarding_keys_if_refused(keys):
            replace_lost_keys(keys, lost_kinds & {APP})
            with recording_ledger(as_owner=True, recovers=True) as ledger:
                receipt = recover(ledger, admin, reason, paper)
    say(receipt.events[-1].facts.words())
    keys.publish_app()
    _say_whom_to_notify(settings, keys.app())


def _say_whom_to_notify(settings: Settings, new: AppKey) -> None:
    """Print what to do with the new key: back it up, and give it to verifiers and the log's host.

    If the key is set by an environment variable, that must be changed first. `new.k` is its id.
    """
    if APP in keyring(settings).from_environment:
        say(
            tr(
                "khóa đang được đặt bằng biến THIDUA_APP_KEY: hãy thay biến đó bằng dòng trong "
                "{file}.key rồi khởi động lại dịch vụ",
                file=keyring(settings).folder / NEXT_KEY_STEM,
            )
        )
    say(
        tr(
            "hãy sao lưu khóa mới, tách khỏi bản sao lưu cơ sở dữ liệu. Người kiểm chứng thêm dòng "
            "này vào chính sách của mình; máy chạy nhật ký riêng thêm khóa đó thành tệp "
            "app-{key}.vkey trong thư mục khóa:",
            key=new.k,
        )
    )
    say(f"# thidua-app {new.vkey}")
