"""Set up a transparency log at its first start: its policy, signer state and local witness.

The policy is the file that names the log's key and the witnesses that must cosign its
checkpoints. It is written last, so it shows that everything else exists. If a log has
signed something and its policy is missing, no new one is created: the old one may have
named witnesses of other offices.
"""

import fcntl
from collections.abc import Iterable
from pathlib import Path

from ledger.kernel import durable
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun
from ledger.log.signer import Signer
from ledger.log.witness import Witness
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.signing.keys import SigningKey

APP_LINE = "# thidua-app "
"""Prefix of the comment lines in a policy that name an application key."""

LOCAL_WITNESS = "nhan-chung-tai-cho"
"""The name of the local witness in the policy that is created at the first start."""


class PolicyUnusable(CannotRun):
    """The policy file is missing or invalid. In Vietnamese."""


def policy_file(directory: Path) -> Path:
    """Return the path of a log's policy."""
    return directory / "policy"


def witness_file(directory: Path) -> Path:
    """Return the path of the local witness's database."""
    return directory / "witness" / "witness.sqlite"


def begin(
    directory: Path,
    apps: Iterable[VerifierKey],
    log: SigningKey,
    signer: Signer,
    witness: SigningKey,
) -> None:
    """Create the files of a log that has signed nothing yet; leave an existing log as it is.

    Raises PolicyUnusable if the log has signed something and has no policy.
    """
    if path_exists(policy_file(directory)):
        return
    durable.make_directory(directory)
    with (directory / "lock").open("ab") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # two hosts may start at once
        if path_exists(policy_file(directory)):
            return
        if signer.has_state() and signer.last().size:
            raise PolicyUnusable(missing_policy_message(directory))
        if not signer.has_state():
            signer.begin()
        if not path_exists(witness_file(directory)):
            Witness.begin(witness_file(directory))
        text = first_policy(apps, log, witness)
        durable.replace(policy_file(directory), text.encode())


def first_policy(apps: Iterable[VerifierKey], log: SigningKey, witness: SigningKey) -> str:
    """Return the policy of a log whose only witness is the local one."""
    app_lines = "".join(f"{APP_LINE}{app.text()}\n" for app in apps)
    return (
        "# Chính sách nhân chứng (https://c2sp.org/tlog-policy). Nhân chứng chạy cùng máy không\n"
        "# chứng minh được gì trước chính người quản trị máy đó: hãy thêm nhân chứng của cơ quan\n"
        "# khác (dòng witness có địa chỉ) và đổi dòng quorum.\n"
        f"{app_lines}log {log.vkey}\nwitness {LOCAL_WITNESS} {witness.vkey}\n"
        f"quorum {LOCAL_WITNESS}\n"
    )


def missing_policy_message(directory: Path) -> str:
    """Return the message for an operator whose log has no policy."""
    return (
        f"không có chính sách nhân chứng {policy_file(directory)}. Sự kiện vẫn được ghi và an "
        "toàn; nhật ký không ký và không công bố gì. Hãy khôi phục tệp đó từ bản sao lưu, hoặc "
        "viết lại theo docs/operator/installing.md, mục «Nhật ký minh bạch»"
    )
