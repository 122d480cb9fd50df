"""The nightly backup runs as the guide writes it, and the administrator sees when it does not."""

import os
import pwd
import re
import subprocess
import sys
from pathlib import Path

import psycopg
import pytest

from api.metrics import Metrics
from ledger.operations.backup.last_backup import last_backup
from tests.format_2.conftest import HEAD, kept_in, opened, seated, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import thidua  # noqa: F401 — a fixture
from tests.operations.test_metrics import values
from tests.pages.conftest import application
from tests.server import CLONE

CRON = {"PATH": "/usr/bin:/bin", "SHELL": "/bin/sh"}
"""What Debian's cron gives a line of /etc/cron.d."""
AGE = "thidua_backup_age_seconds"


@pytest.fixture
def stored(upgraded):  # noqa: F811
    """A ledger that was never backed up."""
    with psycopg.connect(upgraded.owner) as connection:
        connection.execute("delete from desk.last_backup")
    return upgraded


@pytest.fixture(scope="module")
def shown(upgraded):  # noqa: F811
    """Return a person's start page, and the age that Prometheus reads."""
    with opened(upgraded) as ledger:
        app, metrics = application(ledger, demo=False), Metrics(lambda: ledger)

        def to(person):
            age = values(metrics.render("text/plain")[0].decode())[AGE]
            return seated(app, ledger, person).read("/").main, age

        yield to


def warnings(page):
    return [warning.text for warning in page.all("p", class_="warn")]


@pytest.mark.slow
def test_the_guides_line_makes_a_backup_with_the_path_of_cron(stored, tmp_path):
    """Only places and the account differ from the guide. `runuser` serves nobody but root."""
    guide = (CLONE / "docs" / "operator" / "installing.md").read_text()
    (line,) = re.findall(r"echo '(?:\S+ ){5}root (.*)' > /etc/cron.d/thidua", guide)
    script = (CLONE / "docs" / "deploy" / "thidua").read_text()
    script = script.replace("--user thidua", f"--user {pwd.getpwuid(os.geteuid()).pw_name}")
    script = script.replace("/opt/thidua/venv/bin", str(Path(sys.executable).parent))
    (tmp_path / "thidua").write_text(script)
    (tmp_path / "thidua").chmod(0o755)
    (tmp_path / "env").write_text(f"DATABASE_URL='{stored.owner}'\nTHIDUA_DATA='{stored.data}'\n")
    assert "%" not in line.replace(r"\%", "")  # cron would end the command there
    command = re.sub("/usr/local/bin|/sao-luu", str(tmp_path), line.replace(r"\%", "%"))
    ended = subprocess.run(
        ["/bin/sh", "-c", command],
        env={**CRON, "THIDUA_ENV": str(tmp_path / "env"), "THIDUA_DATA": "/khac"},
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    if os.geteuid():
        assert "runuser: may not be used by non-root users" in ended.stderr
        return
    assert ended.returncode == 0, ended.stderr
    assert "app.key" in ended.stdout  # found in the data directory that the file of settings names
    (made,) = tmp_path.glob("so-????-??-??.backup")
    assert f"đến sự kiện số {HEAD}: {made}" in ended.stdout


def test_the_administrator_is_told_that_there_is_no_backup_until_one_succeeds(
    stored, thidua, shown, tmp_path  # noqa: F811
):  # fmt: skip
    (tmp_path / "taken").touch()
    assert thidua(stored, "backup", tmp_path / "taken")[0] == 2
    page, age = shown("q-01")
    assert age == float("inf")
    assert warnings(page) == [
        "Chưa ghi nhận bản sao lưu nào của sổ này. Hãy kiểm tra việc sao lưu hằng đêm."
    ]
    assert "sao lưu" not in shown("q-02")[0].text
    assert thidua(stored, "backup", tmp_path / "so.backup")[0] == 0
    page, age = shown("q-01")
    assert (age < 3600, warnings(page)) == (True, [])
    assert "Bản sao lưu gần nhất: cách đây chưa đến một giờ" in page.text
    assert f"đến sự kiện số {HEAD}." in page.text


@pytest.mark.parametrize(
    ("hours", "says", "warned"), [(35, "35 giờ", 0), (36, "36 giờ", 1), (73, "3 ngày", 1)]
)
def test_a_missed_night_is_a_warning(stored, shown, hours, says, warned):
    with psycopg.connect(stored.owner) as connection:
        connection.execute(
            "insert into desk.last_backup (made_at, position)"
            " values (now() - make_interval(hours => %s), 7)",
            (hours,),
        )
    page, age = shown("q-01")
    assert (age // 3600, len(warnings(page))) == (hours, warned)
    assert f"cách đây {says}," in page.text


def test_a_backup_that_the_database_cannot_note_is_kept(stored, thidua, tmp_path):  # noqa: F811
    file = tmp_path / "so.backup"
    with psycopg.connect(stored.owner, autocommit=True) as connection:
        connection.execute("alter table desk.last_backup add constraint barred check (false)")
        status, _, complained = thidua(stored, "backup", file)
        connection.execute("alter table desk.last_backup drop constraint barred")
    assert (status, file.exists()) == (0, True), complained
    assert "trang đầu không biết có bản sao lưu này" in complained
    with opened(stored) as ledger:
        assert last_backup(ledger) is None
