"""Set up what all hosted ledgers share: a witness, and a reporting database.

A witness is a service that cosigns the checkpoints of a ledger's transparency log.
"""

import secrets
from dataclasses import replace

from psycopg.conninfo import conninfo_to_dict

from ledger.exports.reporting import access
from ledger.journal.server.addresses import for_role, same_database
from ledger.kernel import durable
from ledger.log.alarm import CannotRun
from ledger.log.appointment import Appointment
from ledger.operations.bootstrap import addresses, keyring, log_view, open_log
from ledger.operations.bootstrap.log import add_configured_witness
from ledger.operations.hosting.adding import lock_register
from ledger.operations.hosting.ledger_settings import VARIABLES, WITNESS_FILE
from ledger.operations.hosting.listing import write_listing
from ledger.operations.hosting.register import Register
from ledger.settings import Settings


def appoint_witness(register: Register, appointment: Appointment) -> None:
    """Set the witness of all present and future ledgers. Raises CannotRun if it does not answer."""
    appointment.expect_answer()
    with lock_register(register):
        durable.replace(register.directory / WITNESS_FILE, appointment.text().encode(), mode=0o600)


def add_witness_to_log(settings: Settings) -> str:
    """Add the witness to a ledger's log policy and run one round; return a status message.

    If another process runs the log, the round is left to it. Raises CannotRun if the witness cannot
    be added, the log has an alarm, or the round meets any problem, such as an absent witness.
    """
    with addresses(settings, there=True) as urls:
        log = open_log(settings, urls.service, keyring(settings))
        if log is None:
            raise CannotRun("nhật ký của sổ không chạy tại đây")
        add_configured_witness(settings, keyring(settings))  # raises what `open_log` only warns of
        log.catch_up()  # or the process that runs the log does it
    view = log_view(settings)
    if hindrances := view.alarm() or "; ".join(trouble.words for trouble in log.troubles):
        raise CannotRun(hindrances)
    return "đã ghi nhân chứng vào chính sách"


def admit_to_reports(register: Register, name: str) -> str:
    """Give a ledger a role in the shared reporting database; return a status message.

    Nothing is copied until the ledger's administrator agrees. Raises CannotRun if no shared
    database is set or the ledger uses another, and passes on SetupProblem from `admit_writer`.
    """
    owner = register.service.reports_owner_url
    if owner is None:
        raise CannotRun(access.NO_OWNER)
    with lock_register(register):
        settings = register.settings_of(name)
        log, present = keyring(settings).app().origin, settings.reports_url
        if present is None:
            # A new name each time: the password of a role that a killed command made is lost.
            role = f"thidua_reports_{secrets.token_hex(6)}"
        elif same_database(present, owner):
            role = str(conninfo_to_dict(present).get("user", ""))
        else:
            raise CannotRun("sổ đã có THIDUA_REPORTS_URL đến một kho khác, trong ledger.toml")
        # A known role gets a new password too, if it was lost with its server.
        if (password := access.admit_writer(owner, log, role)) is None:
            return "đã có chỗ trong kho báo cáo chung"
        address = for_role(present or owner, role, password)
        listing = register.listing(name)
        own_settings = {**listing.own_settings, VARIABLES["reports_url"]: address}
        write_listing(settings.data, replace(listing, own_settings=own_settings))
    return "đã có chỗ trong kho báo cáo chung; số liệu chỉ sang khi người quản trị của sổ đồng ý"


def dismiss_from_reports(register: Register, name: str) -> list[str]:
    """Revoke the ledger's role in the shared reporting database; return status messages.

    Its rows are deleted too, unless another role still writes them. Raises CannotRun if the ledger
    has a reporting address but the shared database is not set, or is a different one.
    """
    owner = register.service.reports_owner_url
    if not (present := register.listing(name).own_settings.get(VARIABLES["reports_url"])):
        return []
    if owner is None:
        raise CannotRun(access.NO_OWNER)
    if not same_database(present, owner):
        raise CannotRun("THIDUA_REPORTS_OWNER_URL không phải kho ghi trong ledger.toml của sổ")
    logs = access.dismiss_writers(owner, role=str(conninfo_to_dict(present).get("user", "")))
    return [
        "Đã xóa số liệu và quyền ghi của sổ ở kho báo cáo chung. Nếu đưa sổ trở lại, hãy chạy "
        f"«thidua ledgers reports {name}»."
        if is_deleted
        else "Số liệu của sổ còn ở kho báo cáo chung, vì kho còn nhận sổ này dưới một vai trò "
        f"khác; muốn xóa hẳn: «thidua reports dismiss {log}»."
        for log, is_deleted in logs.items()
    ]
