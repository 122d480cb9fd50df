"""`thidua serve` with a primary, a standby, a witness and a disk of its own, and ways to break them."""

import json
import os
import secrets
import signal
import subprocess
import tempfile
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import httpx2
from joserfc.jwk import OKPKey
from psycopg.conninfo import make_conninfo

from api.sign_in.demo_issuer import DemoIssuer
from ledger.journal.server.postmaster import Postmaster
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from tests.failover.cluster import ENVIRONMENT, free_ports, until
from tests.failover.hosts import ADMIN, GRANT
from tests.failover.machine import Machine, _children
from tests.journal.test_replication import Primary
from tests.preloaded import THIDUA
from tests.server import CLONE, place

LIMIT_SECONDS = 60
AUDIENCE = "thidua-ledger"


class Installation:
    """Running until `stack` is closed. The name "" stands for the service itself, or its only ledger.

    `spare`: the database's address names a second server, which `failover` starts; the disk never fails.
    """

    def __init__(self, stack, *, many, spare=False):
        self.many, self.names = many, ("an", "binh") if many else ("",)
        self.acknowledged = {name: [] for name in self.names}
        self._stack, self._ports = stack, free_ports()
        self._home = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=place()))).resolve()
        self._home.chmod(0o755)
        self._disk, self._fault = self._home / "disk", self._home / "fault"
        self._shared = self._disk / "shared"
        self._shared.mkdir(parents=True)
        self._data = self._shared / self.names[0] if many else self._disk / "data"

        self._primary = Primary(self._home)
        stack.callback(self._primary.stop)
        self._primary.wait_for("du_phong")
        self._standby = stack.enter_context(ExitStack())
        self._start_standby()

        invitation = self._start_witness()
        database = self._primary.owner
        if spare:
            hosts = f"{self._primary.door},{self._home / 'spare' / self._primary.door.name}"
            database = make_conninfo(
                database, host=hosts, target_session_attrs="read-write", connect_timeout=3
            )
        self._environment = self._on_new_port() | {
            "DATABASE_URL": database,
            "THIDUA_WORKERS": "2",
            "THIDUA_MONITOR_SECRET": secrets.token_hex(16),
        }
        if not spare:
            self._environment["LD_PRELOAD"] = self._build_faulty_disk()
        self._found(invitation)
        self.service = self._machine("serve", self._environment)
        until(
            "the second worker serves",
            lambda: any(map(_is_serving_worker, self.service.processes())),
        )
        self._client = stack.enter_context(
            httpx2.Client(
                base_url=_address(self._environment),
                headers={"Connection": "close"},  # so that either worker may answer
                trust_env=False,
                timeout=LIMIT_SECONDS,
            )
        )

    def _on_new_port(self):
        port = str(next(self._ports))
        return ENVIRONMENT | {"PYTHONPATH": str(CLONE), "HOST": "127.0.0.1", "PORT": port}

    def _machine(self, command, environment):
        machine = Machine([*THIDUA, command], environment, self._home / f"{command}.txt")
        self._stack.callback(machine.kill)
        machine.start()
        try:
            until(f"«{command}» listens", lambda: f":{environment['PORT']}" in machine.said())
        except AssertionError as error:
            error.add_note(machine.said())
            raise
        return machine

    def _start_standby(self):
        self._standby.enter_context(self._primary.standby(self._home / secrets.token_hex(4)))

    def _start_witness(self):
        """Return the file with its invitation."""
        environment = self._on_new_port() | {"THIDUA_DATA": str(self._home / "witness")}
        words = "witness", "--name", "tinh.example/nhan-chung", "--invite", _address(environment)
        done = self.thidua(*words, "--called", "Sở Nội vụ", environment=environment)
        assert done.returncode == 0, done.stderr
        (invitation := self._home / "invitation").write_text(done.stdout)
        self._witness = self._machine("witness", environment)
        return str(invitation)

    def _build_faulty_disk(self):
        # Not in the home directory, which may be in memory from where no code is loaded.
        library = f"{self._stack.enter_context(tempfile.TemporaryDirectory())}/faulty_disk.so"
        source = Path(__file__).with_name("faulty_disk.c")
        options = "-shared", "-fPIC", f'-DFAULT="{self._fault}"'
        subprocess.run(["gcc", *options, "-o", library, source], check=True)
        return library

    def _found(self, invitation):
        self._issuer = DemoIssuer(OKPKey.generate_key("Ed25519"), AUDIENCE)
        keys = self._home / "jwks.json"
        keys.write_text(json.dumps(self._issuer.key_set_for(None).as_dict()))
        signing_in = {
            "THIDUA_ISSUER": self._issuer.name,
            "THIDUA_JWKS": str(keys),
            "THIDUA_AUDIENCE": AUDIENCE,
        }
        init = "init", f"{ADMIN}:PNV", "--from", "2024-01-01"
        link = "person", "link", ADMIN, ADMIN, "--as", f"{ADMIN}:PNV:ADMIN"
        if self.many:
            self._environment["THIDUA_LEDGERS"] = str(self._shared)
            own = [f"--set={variable}={value}" for variable, value in signing_in.items()]
            commands = []
            for name in self.names:
                commands += [("ledgers", "add", name, *own), ("--ledger", name, *init)]
                commands.append(("--ledger", name, *link))
            commands.append(("ledgers", "witness", invitation))
        else:
            self._environment |= signing_in | {
                "THIDUA_DATA": str(self._data),
                "THIDUA_SHARED": str(self._shared),
                "THIDUA_WITNESS": invitation,
            }
            commands = [("keys", "new"), init, link]
        for words in commands:
            done = self.thidua(*words)
            assert done.returncode == 0, done.stdout + done.stderr

    def thidua(self, *words, environment=None):
        """Run a command beside the service, on the same disk."""
        return subprocess.run(
            [*THIDUA, *words],
            env=environment or self._environment,
            cwd=self._home,
            capture_output=True,
            text=True,
            timeout=LIMIT_SECONDS,
            check=False,
        )

    def get(self, name, path):
        return self._client.get(path, headers=self._headers(name, path))

    def act(self, name):
        """Send a new act and return the answer; remember its events if it is acknowledged."""
        person, (act, body) = f"p-{secrets.token_hex(4)}", GRANT
        path = f"/v1/persons/{person}/{act}"
        headers = self._headers(name, path) | {"Idempotency-Key": person}
        answer = self._client.post(path, json=body, headers=headers)
        if answer.is_success:
            self.acknowledged[name] += answer.json()["events"]
        return answer

    def published(self, name):
        """Return how many events the served checkpoint covers."""
        answer = self.get(name, "/tlog/checkpoint")
        return Checkpoint.parse(Note.parse(answer.content).text).size if answer.is_success else 0

    def _headers(self, name, path):
        headers = {"Host": f"{name}.localhost:{self._environment['PORT']}".lstrip(".")}
        if path.startswith("/v1/"):
            token = self._issuer.issue(ADMIN)
            headers |= {"Authorization": f"Bearer {token}", "Acting-As": "PNV:ADMIN"}
        elif path == "/metrics":
            headers["Authorization"] = f"Bearer {self._environment['THIDUA_MONITOR_SECRET']}"
        return headers

    # Each of these breaks something for the length of a `with` block.

    @contextmanager
    def standbys_away(self):
        self._standby.close()
        try:
            yield
        finally:
            self._start_standby()

    @contextmanager
    def primary_frozen(self):
        processes = [Postmaster.of(self._primary.server.cluster).pid]
        try:
            for process in processes:
                with suppress(ProcessLookupError):
                    os.kill(process, signal.SIGSTOP)
                processes += _children(process)
            yield
        finally:
            for process in reversed(processes):
                with suppress(ProcessLookupError):
                    os.kill(process, signal.SIGCONT)

    def sessions_frozen(self):
        """The sessions that are open stop between two transactions; new ones work."""
        return self._primary.sessions_frozen()

    def failover(self):
        """Promote a copy of the frozen primary in place of its standby; return the old primary."""
        self._standby.close()
        (spare := self._home / "spare").mkdir()
        subprocess.run(["/bin/cp", "-a", self._home / "data", spare], check=True)
        cluster = spare / self._primary.server.cluster.relative_to(self._home)
        for of_the_old in (cluster / "postmaster.pid", cluster.with_name("socket")):
            of_the_old.unlink()
        (cluster / "postgresql.auto.conf").write_text("")  # it has no standby to wait for
        (cluster / "standby.signal").touch()
        self._stack.callback((promoted := Primary(spare)).stop)
        promoted.ask("select pg_promote()")
        return self._primary

    def disk_full(self):
        return self._faulty("F", self._disk)

    def disk_read_only(self):
        return self._faulty("R", self._disk)

    def directory_hanging(self):
        return self._faulty("H", self._shared)

    @contextmanager
    def _faulty(self, letter, directory):
        self._fault.symlink_to(f"{letter}{directory}")
        try:
            yield
        finally:
            self._fault.unlink()

    @contextmanager
    def keys_gone(self):
        """Only the first ledger loses them."""
        aside = (self._data / "keys").rename(self._home / "keys")
        try:
            yield
        finally:
            aside.rename(self._data / "keys")

    @contextmanager
    def witness_away(self):
        self._witness.kill()
        try:
            yield
        finally:
            self._witness.start()


def _is_serving_worker(pid):
    """A worker handles SIGTERM once it has opened the ledger; a fault before that would end it."""
    with suppress(FileNotFoundError, ProcessLookupError):
        if b"ledger.cli.worker" in Path(f"/proc/{pid}/cmdline").read_bytes():
            handled = Path(f"/proc/{pid}/status").read_text().partition("SigCgt:")[2].split()[0]
            return bool(int(handled, 16) & 1 << signal.SIGTERM - 1)
    return False


def _address(environment):
    return f"http://{environment['HOST']}:{environment['PORT']}"
