"""Backups and copies of keys can be read by their owner only, however the manual makes them."""

import os
import subprocess

from tests.preloaded import THIDUA
from tests.server import CLONE


def test_a_backup_that_the_shell_redirects_is_closed_to_others(stored, tmp_path):
    env = {"THIDUA_DATA": str(stored.data), "DATABASE_URL": stored.owner}
    with (file := tmp_path / "so.backup").open("wb") as output:
        file.chmod(0o644)
        subprocess.run([*THIDUA, "backup", "-"], env=os.environ | env, stdout=output, check=True)
    assert file.stat().st_mode & 0o777 == 0o600


def test_what_the_manual_copies_out_of_a_container_is_closed_to_others(tmp_path):
    pages = (page.read_text("utf-8") for page in (CLONE / "docs/operator").glob("*.md"))
    lines = [line for page in pages for line in page.splitlines() if line.startswith("    ")]
    copying = [line for line in lines if "docker compose" in line and " > " in line]
    script = "\n".join(["docker() { echo secret; }", *copying])
    subprocess.run(["bash", "-ec", script], cwd=tmp_path, umask=0o022, check=True)
    # The container itself writes the archive of the keys; `test_compose_uses.py` checks its mode.
    assert [file.stat().st_mode & 0o777 for file in tmp_path.iterdir()] == [0o600]
