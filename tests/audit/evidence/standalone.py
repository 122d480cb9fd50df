"""Checking a bundle as an outsider does: with its own `verify.py`, in a process of its own."""

import subprocess
import sys

from ledger.audit.evidence.zip import unpack_zip


def verified_alone(data, folder, *options):
    """Expect a sound bundle and return what was printed. `folder` holds `log/policy`."""
    (folder / "goi.zip").write_bytes(data)
    (folder / "verify.py").write_bytes(unpack_zip(data)["verify.py"])
    command = [sys.executable, "-I", "verify.py", "goi.zip", "--policy", "log/policy", *options]
    ran = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran.stdout
