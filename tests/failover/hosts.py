"""Two hosts of one ledger, the clients that write through them, and a watch on their checkpoints."""

import shutil
import subprocess
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress
from datetime import datetime
from itertools import count
from typing import NamedTuple

import httpx2

from api.sign_in.demo_issuer import demo_issuer
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from tests.failover.cluster import ENVIRONMENT, PATIENCE_SECONDS, until
from tests.failover.machine import Machine
from tests.preloaded import THIDUA
from tests.server import CLONE

ADMIN = "p-quantri"
ROLE = {"body": "PNV", "role": "STANDING_BODY"}
GRANT = "roles", {**ROLE, "from_day": "2024-01-01"}
END = "role-endings", {**ROLE, "to_day": "2024-01-02"}


class Host(Machine):
    """`thidua serve` with a data directory of its own."""

    def __init__(self, data, port, database, shared):
        data.mkdir()
        self.name, self.data, self._address = data.name, data, f"http://127.0.0.1:{port}"
        environment = ENVIRONMENT | {
            "PYTHONPATH": str(CLONE),
            "HOST": "127.0.0.1",
            "PORT": str(port),
            "DATABASE_URL": database,
            "THIDUA_DATA": str(data),
            "THIDUA_SHARED": str(shared),
            "THIDUA_WORKERS": "1",
        }
        super().__init__([*THIDUA, "serve"], environment, data / "output")
        self._client = httpx2.Client(base_url=self._address, trust_env=False, timeout=10)

    def start(self):
        """Return when this very process has said that it listens."""
        ready = f"Sẵn sàng: {self._address}"
        before = self.said().count(ready)
        super().start()
        until(f"{self.name} is ready", lambda: self.said().count(ready) > before)

    def close(self):
        self.kill()
        self._client.close()

    def copy_keys(self, other):
        shutil.copytree(other.data / "keys", self.data / "keys")
        shutil.copy2(other.data / "service.pgpass", self.data)

    def thidua(self, *words, **settings):
        """Return the exit status of a command and what it printed."""
        done = subprocess.run(
            [*THIDUA, *words],
            env=self._environment | settings,
            cwd=self.data,
            capture_output=True,
            text=True,
            timeout=PATIENCE_SECONDS,
            check=False,
        )
        return done.returncode, done.stdout + done.stderr

    def get(self, path, person=ADMIN):
        return self._client.get(path, headers=self._bearer(person) if person else {})

    def put(self, act, person, **more):
        """Send an act; the same act about the same person always has the same idempotency key."""
        path, body = act
        headers = {"Acting-As": "PNV:ADMIN", "Idempotency-Key": f"{path}-{person}"}
        headers |= self._bearer(ADMIN)
        return self._client.post(f"/v1/persons/{person}/{path}", json=body, headers=headers, **more)

    def reads(self, person):
        """Tell whether a person is let in or refused; being busy is neither."""

        def decided():
            return {200, 403} & {self.get("/v1/events/1", person).status_code}

        return until(f"{self.name} answers {person}", decided) == {200}

    def unwell(self):
        """Return the parts that /readyz names."""
        return {one["part"] for one in self.get("/readyz", None).json().get("unwell", ())}

    def checkpoint(self):
        answer = self.get("/tlog/checkpoint", None)
        return Checkpoint.parse(Note.parse(answer.content).text) if answer.is_success else None

    def _bearer(self, person):
        return {"Authorization": f"Bearer {demo_issuer(self.data, 'thidua-ledger').issue(person)}"}


@contextmanager
def two_hosts(directory, ports, database):
    """Yield two hosts of a new ledger, with copied keys and one directory for the log."""
    (shared := directory / "shared").mkdir()
    with ExitStack() as stack:
        first, second = (
            stack.enter_context(closing(Host(directory / name, next(ports), database, shared)))
            for name in ("app1", "app2")
        )
        for words in (("keys", "new"), ("init", f"{ADMIN}:PNV", "--from", "2024-01-01")):
            status, said = first.thidua(*words)
            assert status == 0, said
        first.start()
        second.copy_keys(first)
        second.start()
        yield first, second


class Acknowledged(NamedTuple):
    host: Host
    sent: float
    answered: float
    event: tuple
    """Its stream, version, position and time."""


class Clients:
    """They repeat an act, through one host and the other, until it is acknowledged."""

    def __init__(self, hosts):
        self._hosts, self._numbers, self._writers = hosts, count(), []
        self.acknowledged = []

    def attempt(self, host, act, person, **more):
        """Send an act once; tell whether it was acknowledged."""
        sent = time.monotonic()
        try:
            answer = host.put(act, person, **more)
        except httpx2.TransportError:
            return False
        if answer.status_code == 503:
            return False
        assert answer.is_success, answer.text
        (event,) = answer.json()["events"]
        at = datetime.fromisoformat(event["recorded_at"])
        told = event["stream"], event["version"], event["position"], at
        self.acknowledged.append(Acknowledged(host, sent, time.monotonic(), told))
        return True

    def put(self, host, act, person):
        until(f"{host.name} takes an act", lambda: self.attempt(host, act, person))

    def since(self, moment, host):
        """Return the acts that were sent to a host after a moment, and acknowledged."""
        for writer in self._writers:
            if writer.done():
                writer.result()
        return [one for one in self.acknowledged if one.sent > moment and one.host is host]

    def resumed(self, moment, hosts):
        """Wait until each host has taken a new act; return the seconds from a moment until then."""
        until("writes go on", lambda: all(self.since(moment, host) for host in hosts))
        return max(self.since(moment, host)[0].answered for host in hosts) - moment

    @contextmanager
    def writing(self):
        """Two clients of each host write; a block that ends well leaves no act unanswered."""
        enough, give_up = threading.Event(), threading.Event()

        def write(own, other):
            while not enough.wait(0.8):
                person, hosts = f"p-{next(self._numbers)}", [own, other]
                while not (hosts[0].on and self.attempt(hosts[0], GRANT, person)):
                    hosts.reverse()
                    if give_up.wait(0.5):
                        return

        with ThreadPoolExecutor(4) as pool:
            orders = [self._hosts, self._hosts[::-1]] * 2
            self._writers = [pool.submit(write, *order) for order in orders]
            try:
                yield
                enough.set()
                for writer in self._writers:
                    writer.result(PATIENCE_SECONDS)
            finally:
                enough.set()
                give_up.set()


@contextmanager
def watching(hosts):
    """Yield the roots of the checkpoints that the hosts serve, by size; it grows during the block."""
    roots, enough = defaultdict(set), threading.Event()

    def watch(host):
        while not enough.wait(0.4):  # the log signs once a second at most
            with suppress(httpx2.TransportError):
                if host.on and (checkpoint := host.checkpoint()):
                    roots[checkpoint.size].add(checkpoint.root)

    with ThreadPoolExecutor(len(hosts)) as pool:
        watchers = [pool.submit(watch, host) for host in hosts]
        try:
            yield roots
        finally:
            enough.set()
        for watcher in watchers:
            watcher.result()
