"""A backup that an administrator asks for on a page (sao lưu từ trang web).

It is `thidua backup` in a process of its own, so no process that answers requests gets the owner's
address. The file stays on the machine: it has password hashes, and names hidden from its maker.
"""

import os
import subprocess
import sys
from datetime import date
from pathlib import Path

from ledger.kernel.refusals import Refused

_COMMAND = (sys.executable, "-P", "-c", "from ledger.command import main; main()", "backup")
_LONGEST_SECONDS = 600


def backups_folder(data: Path | None) -> Path | None:
    """Return where such backups go; None if the database is not the embedded one."""
    return data / "backups" if data and (data / "postgres").is_dir() else None


def back_up(folder: Path, today: date) -> None:
    """Write today's backup into `folder`, in place of an earlier one of the same day.

    Raises Refused, with the command's error message, if it fails or takes too long.
    """
    folder.mkdir(mode=0o700, exist_ok=True)
    try:
        process = subprocess.run(  # noqa: S603 — our own program, and nothing that was typed
            [*_COMMAND, str(folder / f"so-thi-dua-{today}.backup"), "--replace"],
            env={**os.environ, "THIDUA_DATA": str(folder.parent)},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=_LONGEST_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise Refused("việc sao lưu quá lâu nên đã dừng; hãy dùng lệnh «thidua backup»") from None
    if process.returncode:
        raise Refused(
            process.stderr.strip().rpartition("\n")[2] or "lệnh sao lưu bị dừng giữa chừng"
        )
