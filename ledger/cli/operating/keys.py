"""Commands for the signing keys: create them, print public keys, replace the application's key."""

from contextlib import closing
from enum import StrEnum
from functools import partial
from typing import Annotated

import typer

from ledger.acts.act import ACTIONS
from ledger.acts.administering.log import recover
from ledger.acts.submitting import put
from ledger.cli.console import complain, say, tr
from ledger.cli.opening import As, actor, recording
from ledger.cli.operating.restore_dialogue import AFTER_LOSS, next_command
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
    refuse_stranger,
)
from ledger.operations.bootstrap.keys import keys_on_trial
from ledger.operations.bootstrap.log import refuse_behind
from ledger.operations.successor_log import lost_keys, replace_lost
from ledger.proofs.signing.keys import APP, LOG, NEXT, WITNESS, AppKey, KeyMissing
from ledger.settings import Settings

_keys = typer.Typer(
    help="Khóa ký của ứng dụng, của nhật ký và của nhân chứng tại chỗ.",
    no_args_is_help=True,
)


class Which(StrEnum):
    """One of the three keys."""

    APP = APP
    LOG = LOG
    WITNESS = WITNESS


app = typer.Typer()
app.add_typer(_keys, name="keys")


@_keys.command("new")
def new_command(
    which: Annotated[
        list[Which] | None,
        typer.Argument(metavar="app|log|witness", help="Bỏ trống: cả ba."),
    ] = None,
) -> None:
    """Tạo những khóa còn thiếu (THIDUA_KEYS, THIDUA_ORIGIN); không bao giờ ghi đè khóa đã có."""
    settings, kinds = Settings(), {kind.value for kind in which or Which}
    if APP in kinds.intersection(keyring(settings).missing()):
        refuse_missing_owner(settings)
        refuse_stranger(settings, keyring(settings))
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


Grounds = Annotated[str, typer.Option("--reason", help="Vì sao thay.")]
Paper = Annotated[str, typer.Option("--document", help="Theo văn bản nào, như in trên đó.")]


@_keys.command("prepare")
def prepare_command() -> None:
    """Tạo sẵn khóa ứng dụng kế tiếp và in khóa công khai, để công bố qua dịch vụ đang chạy."""
    keys = keyring(Settings())
    say(keys.prepare().vkey)


@_keys.command("replace")
def replace_command(who: As, reason: Grounds, document: Paper) -> None:
    """Thay khóa ứng dụng: khóa cũ ký việc công bố khóa mới, rồi khóa mới vào chỗ khóa cũ.

    Dịch vụ đang chạy tự dùng khóa mới nếu chung thư mục khóa; nơi khác phải được đặt khóa mới.
    """
    settings = Settings()
    keys = keyring(settings)
    with recording() as ledger:
        current_key = ledger.journal.app_key()
        new = keys.prepare()
        if current_key != new.vkey:  # otherwise it was announced before a crash
            action = ACTIONS["app-key.replace"]
            body = action.body(app=new.vkey, document=DocumentRef(printed=document), reason=reason)
            receipt = put(ledger, action.name, {}, body, by=actor(who, ledger))
            say(receipt.events[-1].facts.words())
        else:
            say(
                tr(
                    "khóa {key} đã công bố từ trước và đang ký: lần này không thay khóa nào, chỉ "
                    "đưa khóa đó vào chỗ khóa cũ; muốn thay khóa lần nữa thì sau đó chạy lại lệnh "
                    "này",
                    key=new.k,
                )
            )
    keys.take_over()
    _say_whom_to_notify(settings, new)


@_keys.command("recover")
def recover_command(who: As, reason: Grounds, document: Paper) -> None:
    """Khóa ứng dụng đã mất hẳn: khóa mới tự công bố qua quyền chủ cơ sở dữ liệu.

    Mọi lần kiểm chứng về sau đều nói việc này. Dịch vụ còn chạy thì còn giữ khóa trong bộ nhớ: hãy
    dùng «thidua keys prepare» rồi công bố qua dịch vụ (việc app-key.replace) thay cho lệnh này.
    """
    settings = Settings()
    keys = keyring(settings)
    paper = DocumentRef(printed=document)
    with addresses(settings, there=True) as urls:
        lost_kinds = lost_keys(settings, keys)
        mark = restore_mark(first_log(settings))
        if APP not in lost_kinds and not mark:
            refuse_behind(settings, urls.service, keys)
        if mark or LOG in lost_kinds or lost_kinds == {WITNESS}:
            command = next_command(settings, urls.owner, AFTER_LOSS)
            raise CannotRun(
                phrase("Chưa ghi gì: sổ này cần cả nhật ký mới. {command}", command=command)
            )
        with closing(open_ledger(urls.owner, None, pool=1)) as ledger:
            admin = actor(who, ledger)
        with keys_on_trial(keys):
            replace_lost(keys, lost_kinds & {APP})
            with recording(as_owner=True, recovers=True) as ledger:
                receipt = recover(ledger, admin, reason, paper)
    say(receipt.events[-1].facts.words())
    keys.publish_app()
    _say_whom_to_notify(settings, keys.app())


def _say_whom_to_notify(settings: Settings, new: AppKey) -> None:
    """Print who must be informed of the new key, and how."""
    if APP in keyring(settings).given:
        say(
            tr(
                "khóa đang được đặt bằng biến THIDUA_APP_KEY: hãy thay biến đó bằng dòng trong "
                "{file}.key rồi khởi động lại dịch vụ",
                file=keyring(settings).folder / NEXT,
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
