"""The commands of docs/operator/province.md, run from its text below a temporary directory.

Real: git, the installer, pip's build of the program, `runuser`, nginx with TLS, the shipped files.
What stands in:

- for `/` and the ports: a directory and free ports, replaced in the page and in the files;
- for the accounts `thidua` and `postgres`: `daemon` and `bin`, so `useradd` is not run;
- for `apt-get`: nothing; nginx is this machine's, PostgreSQL the bundled one, with Debian's
  authentication (peer on the socket, passwords over TCP) and no locale;
- for the package index: the new environment starts with copies of pip and the locked packages;
- for systemd: the unit's ExecStart, user and environment, and a wait for READY=1. There is no
  sandbox; what the account has written is compared with the unit's writable paths;
- for cron: its lines, run by `sh` with cron's PATH.
"""

import os
import pwd
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import sys
import sysconfig
import tempfile
from contextlib import ExitStack, contextmanager
from importlib import metadata
from pathlib import Path

import httpx2
import pytest

from ledger.journal.server.programs import Programs
from tests.operations.test_deploying import NGINX, free_port
from tests.operations.test_nightly_backup import CRON
from tests.pages.conftest import HTML
from tests.server import CLONE, place
from tests.sign_in.test_first_address import TYPED

PAGE = (CLONE / "docs/operator/province.md").read_text()
DOMAIN, NAMES = "thidua.tinh.example", ["duong-noi", "ha-dong", "tinh"]
PLACES = re.compile(r"(?<![\w/])/(?:etc|opt|var|mnt|srv|usr/local|sao-luu)\b")
ACCOUNT = re.compile(r"(-o |-g |-R |--user |\bid |nologin |User=|Group=)thidua\b")


def commands(heading):
    section = PAGE.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    return re.findall(r"^    (.+)", section, re.MULTILINE)


class Machine:
    """A directory that stands for a Debian machine with its packages."""

    def __init__(self, root, stack):
        self.root, self.stack = root, stack
        self.port, self.tls, self.database = free_port(), free_port(), free_port()
        self.sparing = {}
        """Further settings of the service."""
        root.chmod(0o755)
        for folder in ("mnt/khoa", "var/log/nginx", "tmp"):
            (root / folder).mkdir(parents=True)
        (root / "tmp").chmod(0o1777)
        (root / "root").mkdir(0o700)  # where the operator and cron are, closed to the account
        self.programs = self._packages()
        self.environment = {
            "PATH": f"{root}/usr/local/bin:{self.programs}:/usr/sbin:/usr/bin:/sbin:/bin",
            "HOME": str(root), "PIP_NO_INDEX": "1",
            "PGHOST": str(root / "tmp"), "PGPORT": str(self.database),
        }  # fmt: skip
        self._repository()
        self.sh(
            f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN={DOMAIN} -keyout thidua.key"
            f" -out thidua.pem -addext 'subjectAltName=DNS:{DOMAIN},DNS:*.{DOMAIN}'"
        )

    def _packages(self):
        """Return where PostgreSQL's programs are among them."""
        venv, ours = self.root / "opt/thidua/venv", sysconfig.get_path("purelib")
        python = Path(sys.executable).resolve()  # a link to it may lie in root's home
        subprocess.run([python, "-m", "venv", "--without-pip", venv], check=True)
        (venv / "bin/pip").write_text(f'#!/bin/sh\nexec {venv}/bin/python -m pip "$@"\n')
        (venv / "bin/pip").chmod(0o755)
        (theirs,) = venv.glob("lib/*/site-packages")
        locked = re.findall(r"(?m)^(\S+)==", (CLONE / "requirements/run.txt").read_text())
        found = (each for name in ("pip", *locked) for each in metadata.distributions(name=name))
        tops = {file.parts[0] for each in found for file in each.files} - {"..", "__pycache__"}
        subprocess.run(["cp", "-a", *tops, theirs], cwd=ours, check=True)
        return theirs / Programs.locate(None, None, copies=self.root).folder.relative_to(ours)

    def _repository(self):
        origin = self.root / "origin"
        for part in ("ledger", "api", "requirements", "scripts", "docs/deploy"):
            shutil.copytree(CLONE / part, origin / part, ignore=lambda *_: ["__pycache__"])
        for part in (".python-version", "pyproject.toml", "setup.py", "README.md"):
            shutil.copy(CLONE / part, origin)
        for file in (origin / "scripts/install-province", *origin.glob("docs/deploy/*")):
            file.write_text(self.here(file.read_text()))
        self.sh("cd origin; git init; git add .; git -c user.name=- -c user.email=- commit -m -")

    def here(self, text):
        """Return a text with this machine's places, accounts and ports."""
        text = ACCOUNT.sub(r"\1daemon", PLACES.sub(rf"{self.root}\g<0>", text))
        for written, ours in {
            "-u postgres": "-u bin", "useradd": "false",
            "ĐỊA_CHỈ": "../origin", "NƠI_ĐỂ": "..",
            ":5432/": f":{self.database}/", ":8000;": f":{self.port};",
            "listen 80;": f"listen unix:{self.root}/http;",
            "listen 443 ": f"listen 127.0.0.1:{self.tls} ",
        }.items():  # fmt: skip
            text = text.replace(written, ours)
        return text

    def sh(self, line, environment=None, status=0):
        ended = subprocess.run(
            ["/bin/sh", "-ec", line], cwd=self.root, env=environment or self.environment,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        assert ended.returncode == status, f"{line}\n{ended.stdout}"
        return ended.stdout

    def type(self, command, status=0):
        """Run a command of the page, or what stands in for it; return what it prints."""
        match command.split():
            case ["apt-get", "update"]:
                pass
            case ["apt-get", "install", *packages]:
                assert {"git", "postgresql", "nginx-light", "cron"} <= {*packages}
                self._postgres()
            case ["systemctl", "enable", "--now", unit]:
                self.stack.enter_context(self._service(unit))
            case ["systemctl", "reload", "nginx"]:
                self._nginx()
            case [program, *_]:
                known = {"git", "install", "install-province", "chown", "thidua"}
                assert Path(program).name in known, "it might change the real machine"
                return self.sh(f"cd root; {self.here(command)}", status=status)
        return ""

    def _postgres(self):
        control = "runuser -u bin -- pg_ctl -D tmp/cluster"
        self.sh(f"{control} init -o '-N --no-locale --auth-local=peer --auth-host=scram-sha-256'")
        self.sh(f"{control} start -l tmp/postgres.log -o '-F -h 127.0.0.1 -k $PGHOST'")
        self.stack.callback(self.sh, f"{control} stop -m immediate")

    def _nginx(self):
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        kept = "".join(f"{kind}_temp_path {kind}; " for kind in kinds)
        (self.root / "nginx.conf").write_text(
            f"pid pid; error_log nginx.log; events {{}} http {{ {kept} include etc/nginx/conf.d/*; }}"
        )
        self.sh(nginx := f"{NGINX} -p {self.root} -e nginx.log -c nginx.conf")
        self.stack.callback(self.sh, f"{nginx} -s stop")

    @contextmanager
    def _service(self, name):
        text = (self.root / f"etc/systemd/system/{name}.service").read_text()
        self.unit = unit = dict(re.findall(r"(?m)^(\w+)=(.*)", text))
        given = f"{unit['Environment']}\n{Path(unit['EnvironmentFile']).read_text()}"
        self.settings = dict(word.split("=", 1) for word in shlex.split(given, comments=True))
        notices = self.root / "notices"
        notices.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind(str(notices))
            notices.chmod(0o666)
            systemd.settimeout(120)
            with subprocess.Popen(
                shlex.split(unit["ExecStart"]), cwd="/", umask=int(unit["UMask"], 8),
                user=unit["User"], group=unit["Group"], extra_groups=[],
                env={**self.settings, "PORT": str(self.port), "NOTIFY_SOCKET": str(notices)} | self.sparing,
            ) as process:  # fmt: skip
                try:
                    assert b"READY=1" in systemd.recv(4096)
                    yield
                finally:
                    process.terminate()

    def ask(self, address, method="GET", **more):
        """Ask nginx as a browser would whose name server points the address at this machine."""
        url, trust = (
            httpx2.URL(address),
            ssl.create_default_context(cafile=self.root / "thidua.pem"),
        )
        with httpx2.Client(verify=trust, timeout=120, trust_env=False) as client:
            return client.request(
                method, url.copy_with(host="127.0.0.1", port=self.tls),
                headers={**HTML, "Host": url.host, "Origin": f"https://{url.host}"},
                extensions={"sni_hostname": url.host}, **more,
            )  # fmt: skip


@pytest.fixture
def machine():
    if os.geteuid():
        pytest.skip("trang này cần root")
    if NGINX is None:
        pytest.skip("thiếu nginx: apt-get install nginx-light")
    quick = None if os.statvfs(place()).f_flag & os.ST_NOEXEC else place()
    with tempfile.TemporaryDirectory(dir=quick) as root, ExitStack() as stack:
        yield Machine(Path(root), stack)


def test_the_page_has_twelve_commands_and_joins_none():
    assert len(commands("Mười hai lệnh")) == 12
    assert not re.search(r"[;&|`$]", "".join(commands("Mười hai lệnh")))


@pytest.mark.slow
def test_the_page_leads_to_three_ledgers_that_are_saved_verified_and_restored(machine):
    root, recipe = machine.root, commands("Mười hai lệnh")
    said = "".join(machine.type(command) for command in recipe)
    for address in re.findall(r"https://\S+/first/\S+", said):
        assert machine.ask(address, "POST", data=TYPED).status_code == 303

    unit, account = machine.unit, pwd.getpwnam(machine.unit["User"]).pw_uid
    writable = (
        f"{root}/var/lib/{unit['StateDirectory']}/",
        *unit.get("ReadWritePaths", "").split(),
    )
    written = machine.sh(f"find {root} -ignore_readdir_race -type f -uid {account}").splitlines()
    assert f"{machine.settings['THIDUA_LEDGERS']}/tinh/promises" in written
    assert [file for file in written if not file.startswith((*writable, f"{root}/mnt/"))] == []
    assert (root / "etc/thidua/env").stat().st_mode & 0o077 == 0

    nightly = (root / "etc/cron.d/thidua").read_text()
    for line in re.findall(r"(?m)^\d+ \d+ \* \* \* root (.*)\n", nightly):
        assert "%" not in line.replace(r"\%", "")  # cron would end the command there
        machine.sh("cd root; " + line.replace(r"\%", "%"), CRON)
    (night,) = (root / "sao-luu").iterdir()
    assert sorted(file.stem for file in night.iterdir()) == NAMES
    assert machine.ask(f"https://{DOMAIN}").status_code == 401
    operator = ("ai", machine.settings["THIDUA_MONITOR_SECRET"])
    assert "Cả 3 sổ đều ổn" in machine.ask(f"https://{DOMAIN}", auth=operator).text
    assert "chưa thay đổi gì" in machine.type(recipe[3].replace(DOMAIN, "khac.example"), status=2)

    machine.stack.close()
    for lost in ("tmp/cluster", "var/lib", "etc", "opt/thidua/source"):
        shutil.rmtree(root / lost)
    machine.environment["PIP_DRY_RUN"] = "1"  # the program is kept, and not built twice
    machine.sparing["THIDUA_WORKERS"] = "1"  # no page is asked for any more
    *preparing, restore = recipe[:7] + commands("Khi mất máy")
    for command in preparing:
        machine.type(command)
    said = machine.type(restore.replace("NGÀY", night.name), status=1)
    assert re.findall(r"LỖI: .*«thidua --ledger (\S+) log succeed", said) == NAMES
    assert "3 sổ, không sổ nào có lỗi" in machine.type("thidua ledgers verify")
    person = re.findall(r"role/(\S+)", machine.type("thidua --ledger tinh events"))[0]
    grounds = f"--as {person}:THUONG-TRUC:ADMIN --reason 'Mất máy' --document 01/QĐ-UBND"
    machine.type(f"thidua --ledger tinh log succeed {grounds}")
    assert "log succeed" not in machine.sh("thidua ledgers list tinh || true")
