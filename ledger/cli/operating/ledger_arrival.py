"""Restore a ledger into a service that hosts many, and connect it to shared reporting.

The "register" is the list of the service's ledgers, and a "listing" one ledger's entry.
"""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path

from ledger.cli.console import complain, say
from ledger.cli.operating.backups import restore_from
from ledger.journal.server.embedded import ServerUnavailable
from ledger.ledger import DATABASE_AWAY
from ledger.log.alarm import CannotRun
from ledger.log.guard import LedgerBehind
from ledger.log.restored import restore_mark
from ledger.operations.bootstrap import first_log, keyring
from ledger.operations.bootstrap.log import missing_events, refuse_behind
from ledger.operations.database_checks import recorded_event_count
from ledger.operations.hosting.adding import add_ledger
from ledger.operations.hosting.ledger_settings import VARIABLES
from ledger.operations.hosting.listing import LISTING
from ledger.operations.hosting.moving import bring_keys, with_database_recreated
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.shared_services import admit_to_reports
from ledger.operations.hosting.state import state_of
from ledger.operations.troubles import error_for_operator
from ledger.proofs.signing.keys import KeyUnusable
from ledger.settings import Settings


def restore_ledger(
    register: Register,
    name: str,
    file: Path,
    *,
    keys: Path | None = None,
    host: str | None = None,
    own_settings: dict[str, str] | None = None,
    complete: bool = False,
    without_keys: bool = False,
) -> None:
    """Restore a listed ledger's database or, given its `keys`, add a ledger from elsewhere.

    Raises LedgerBehind if it was restored but is known to lack events, and so cannot record.
    """

    def restore(settings: Settings) -> None:
        with _with_keys(register, keys, settings) if keys else nullcontext():
            restore_from(settings, file, complete=complete, without_keys=without_keys)

    if name not in register.names():
        if keys is None:
            raise CannotRun(f"chưa có sổ «{name}»: sổ chuyển đến cần --keys, thư mục khóa ký")
        add_ledger(register, name, host=host, own_settings=own_settings or {}, fill=restore)
    elif keys is not None:
        raise CannotRun(
            f"đã có sổ «{name}», với khóa của nó: bỏ --keys để phục hồi chính sổ đó; muốn nhận "
            f"sổ khác dưới tên này thì chạy «thidua ledgers remove {name}» trước"
        )
    else:
        expect_as_listed(register, name, host, own_settings or {})
        with with_database_recreated(register, name) as settings:
            if recorded_event_count(str(settings.database_url)):
                raise CannotRun(
                    f"sổ «{name}» còn cơ sở dữ liệu, và không bao giờ bị phục hồi đè lên. Chưa ghi "
                    "gì; nếu nó đã hỏng, hãy đổi tên nó rồi chạy lại: ALTER DATABASE "
                    f"{register.listing(name).database} RENAME TO TÊN_KHÁC"
                )
            restore(settings)
    settings = register.settings_of(name)
    reopening_hint = (
        f"Sổ «{name}» chỉ mở lại sau lệnh «thidua --ledger {name} log succeed --as "
        "NGƯỜI:CƠ_QUAN:ADMIN --reason LÝ_DO --document VĂN_BẢN»"
    )
    if missing := missing_events(settings, str(settings.database_url)):
        admit_to_reporting(register, name)
        state_of(register, name)  # so that a running service watches it
        raise LedgerBehind(f"đã phục hồi, nhưng thiếu {missing}. {reopening_hint}")
    if restore_mark(first_log(settings)):
        say(reopening_hint)
    elif not without_keys:  # a witness elsewhere may know more than the files here
        refuse_behind(settings, str(settings.database_url), keyring(settings))


@contextmanager
def _with_keys(register: Register, keys: Path, settings: Settings) -> Iterator[None]:
    """Copy a ledger's keys in. An error about them names the source, since the copy is deleted."""
    bring_keys(register, keys, settings)
    try:
        yield
    except KeyUnusable as error:
        says = str(error).replace(str(keyring(settings).folder), str(keys))
        says = says.replace("--without-keys", "--without-keys vào «thidua ledgers restore»")
        raise KeyUnusable(f"{says}. Sổ đã thay khóa thì --keys phải là bản cất sau đó") from None


def expect_as_listed(
    register: Register, name: str, host: str | None, own_settings: dict[str, str]
) -> None:
    """Raise CannotRun if a host or a setting is not the one in the ledger's listing."""
    listing = register.listing(name)
    if (
        host and host.lower() != listing.host
    ) or not own_settings.items() <= listing.own_settings.items():
        raise CannotRun(
            f"đã có sổ «{name}» tại {listing.host}; muốn đổi tên miền hay thiết lập của nó thì sửa "
            f"tệp {register.directory / name / LISTING}"
        )


def admit_to_reporting(register: Register, name: str) -> None:
    """Give a ledger access to the shared reporting database, if any; on failure only warn."""
    reporting_ledgers = [
        each.name for each in register.listings() if each.own_settings.get(VARIABLES["reports_url"])
    ]
    only_others_report = bool(reporting_ledgers) and name not in reporting_ledgers
    if register.service.reports_owner_url is not None or only_others_report:
        try:
            say(f"Sổ «{name}» {admit_to_reports(register, name)}.")
        except (CannotRun, ServerUnavailable, *DATABASE_AWAY) as error:
            reason = register.service.without_secrets(error_for_operator(error))
            complain(
                f"chưa vào được kho báo cáo ({reason}): hãy chạy «thidua ledgers reports {name}»"
            )
