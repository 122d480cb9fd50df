"""Three PostgreSQL nodes under Patroni and etcd on loopback, set up by the files of docs/deploy."""

import ctypes
import os
import re
import secrets
import shutil
import signal
import socket
import time
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import httpx2
import psycopg
import yaml

from ledger.journal.server.programs import Programs, account_for
from tests.failover.machine import Machine
from tests.server import CLONE

INSTALLED = Path(os.environ.get("THIDUA_PATRONI") or CLONE / ".patroni")
DEPLOY = CLONE / "docs" / "deploy"
PATIENCE_SECONDS = 90
ENVIRONMENT = {"PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8"}
NODES = {"db1": "10.0.0.11", "db2": "10.0.0.12", "db3": "10.0.0.13"}
"""As the documented files have them."""

_AWAY = (httpx2.TransportError, psycopg.OperationalError)
_IPC_RMID = 0


def until(what, so):
    """Return the first true result of a function; a server that is away is asked again."""
    end, last, pause = time.monotonic() + PATIENCE_SECONDS, None, 0.2
    while time.monotonic() < end:
        try:
            if last := so():
                return last
        except _AWAY as away:
            last = away
        time.sleep(pause)
        pause = min(pause * 1.1, 0.5)
    raise AssertionError(f"waited in vain until {what}: {last!r}")


def free_ports():
    """Yield free ports below those that the system hands out, so that they stay free over a restart."""
    first = 20_000 + secrets.randbelow(10_000)
    for port in range(first, first + 1000):
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        yield port


class Node(Machine):
    """Patroni and its PostgreSQL."""

    def __init__(self, settings, python, home, account):
        file = home / "patroni.yml"
        file.write_text(yaml.safe_dump(settings))
        file.chmod(0o644)
        super().__init__([python, "-m", "patroni", file], ENVIRONMENT, home / "output", account)
        self.name, self._settings = settings["name"], settings
        self.address = settings["postgresql"]["listen"]

    def sql(self, statement):
        """Return the rows of a statement of the superuser, whose password only this cluster has."""
        login = self._settings["postgresql"]["authentication"]["superuser"]
        address = f"postgresql://{login['username']}:{login['password']}@{self.address}/postgres"
        with psycopg.connect(address, autocommit=True, connect_timeout=10) as connection:
            cursor = connection.execute(statement)
            return cursor.fetchall() if cursor.description is not None else []

    def patroni(self, method, path, **more):
        api = self._settings["restapi"]
        login = api["authentication"]["username"], api["authentication"]["password"]
        with httpx2.Client(auth=login, trust_env=False, verify=False, timeout=10) as client:
            return client.request(method, f"http://{api['listen']}{path}", **more)

    def pids(self, backend_type):
        found = self.sql(f"select pid from pg_stat_activity where backend_type = '{backend_type}'")
        return [pid for (pid,) in found]

    def kill(self):
        """Also free the shared memory, which a killed PostgreSQL leaves until the next boot."""
        if self.on:
            with suppress(FileNotFoundError, IndexError):
                file = Path(self._settings["postgresql"]["data_dir"], "postmaster.pid")
                segment = int(file.read_text().splitlines()[6].split()[1])
                ctypes.CDLL(None).shmctl(segment, _IPC_RMID, None)
        super().kill()


class Cluster:
    def __init__(self, nodes):
        self.nodes = nodes

    def primary(self):
        """Wait for a node that takes writes, and return it."""

        def leading():
            running = (node for node in self.nodes if node.on)
            return next((n for n in running if n.patroni("GET", "/primary").is_success), None)

        return until("there is a primary", leading)

    def whole(self, *, strict=True):
        """Start what is off; return the primary once both standbys follow it and one may take over."""
        primary = self.primary()
        for node in self.nodes:
            if not node.on:
                node.start()
        states = ["async", "sync" if strict else "async"]
        roles = ["leader", "replica", "sync_standby" if strict else "replica"]

        def followed():
            senders = "select sync_state from pg_stat_replication where state = 'streaming'"
            if sorted(state for (state,) in primary.sql(senders)) != states:
                return False
            members = primary.patroni("GET", "/cluster").json()["members"]
            well = [m["role"] for m in members if m.get("state") in {"running", "streaming"}]
            return sorted(well) == roles

        until("both standbys follow", followed)
        return primary

    def new_database(self):
        """Return the owner's address of an empty database, on whichever node is the primary."""
        primary, password = self.whole(), secrets.token_hex(16)
        primary.sql(f"create role thidua login createrole password '{password}'")
        primary.sql("create database thidua owner thidua encoding 'UTF8' template template0")
        nodes = ",".join(node.address for node in self.nodes)
        documented = (DEPLOY / "env-two-hosts").read_text("utf-8")
        (options,) = re.findall(r"^DATABASE_URL=.*\?([\w=&-]+)", documented, re.MULTILINE)
        return f"postgresql://thidua:{password}@{nodes}/thidua?{options}"

    def make_asynchronous(self):
        change = {"synchronous_mode": False, "synchronous_mode_strict": False}
        primary = self.primary()
        primary.patroni("PATCH", "/config", json=change).raise_for_status()
        until(
            "commits wait for nobody",
            lambda: primary.sql("show synchronous_standby_names") == [("",)],
        )

    def stop_senders(self, *, strict=True):
        """Let nothing more leave the primary, which still counts its standbys; return it."""
        primary = self.whole(strict=strict)
        behind = "select from pg_stat_replication where flush_lsn < pg_current_wal_flush_lsn()"
        until("the standbys have everything", lambda: not primary.sql(behind))
        for pid in primary.pids("walsender"):
            primary.signal(pid, signal.SIGSTOP)
        return primary

    @contextmanager
    def standbys_cut_off(self):
        """Within the block the primary has no standby, and knows it."""
        primary = self.whole()
        receivers = [(node, pid) for node in self.nodes for pid in node.pids("walreceiver")]
        assert len(receivers) == 2
        for node, pid in receivers:
            node.signal(pid, signal.SIGSTOP)
        primary.sql("select pg_terminate_backend(pid) from pg_stat_replication")
        until("no standby is left", lambda: not primary.pids("walsender"))
        yield primary
        for node, pid in receivers:
            node.signal(pid, signal.SIGCONT)


@contextmanager
def cluster(directory, ports):
    """Yield a starting cluster. The directory must be open to the account that runs PostgreSQL."""
    account = account_for(directory / "none")
    programs = _programs(directory, account)
    python = _patroni(directory)
    moved = {
        f"{address}:{port}": f"127.0.0.1:{next(ports)}"
        for address in NODES.values()
        for port in (2379, 2380, 5432, 8008)
    }
    secret = secrets.token_hex(16)

    def documented(file, name):
        """Return a file of db1 as another node has it, with this cluster's addresses and passwords."""
        lines = (DEPLOY / file).read_text("utf-8").splitlines()
        own = re.compile(r"# máy này$|^ETCD_(NAME|\w+_URLS)=")
        text = "\n".join(
            line.replace("db1", name).replace(NODES["db1"], NODES[name])
            if own.search(line)
            else line
            for line in lines
            if not line.lstrip().startswith("#")
        )
        text = re.sub(r"[\d.]{7,}:\d+", lambda address: moved[address[0]], text)
        text = text.replace("10.0.0.0/24", "127.0.0.1/32").replace("MAT_KHAU", secret)
        assert set(re.findall(r"\d+\.\d+\.\d+\.\d+", text)) == {"127.0.0.1"}
        return text

    with ExitStack() as stack:
        members, nodes = [], []
        for name in NODES:
            home = directory / name
            home.mkdir(mode=0o700)
            if account:
                os.chown(home, account.uid, account.gid)

            etcd = dict(line.split("=", 1) for line in documented("etcd.env", name).split())
            etcd["ETCD_DATA_DIR"] = str(home / "etcd")
            etcd["GOMAXPROCS"] = "1"  # further threads would spin at each heartbeat
            members.append(Machine([INSTALLED.absolute() / "etcd"], etcd, home / "etcd-output"))

            settings = yaml.safe_load(documented("patroni.yml", name))
            postgresql = settings["postgresql"]
            postgresql["data_dir"], postgresql["pgpass"] = str(home / "data"), str(home / "pgpass")
            postgresql["bin_dir"] = str(programs)
            postgresql["parameters"] |= {
                "unix_socket_directories": str(home),
                "dynamic_shared_memory_type": "mmap",  # in the data directory, which is removed
            }
            nodes.append(Node(settings, python, home, account))

        for machine in (*members, *nodes):
            stack.callback(machine.kill)
        for member in members:
            member.start()
        until("etcd serves", lambda: all("serving insecure client" in m.said() for m in members))
        for node in nodes:
            node.start()
        yield Cluster(nodes)


def _programs(directory, account):
    """Return the folder of the embedded PostgreSQL; a copy of it gets what Patroni needs besides."""
    shipped = Programs.locate(None, None, copies=directory).folder
    folder = Programs.locate(None, account, copies=directory).folder
    for program in shipped.glob("pg_*"):
        if not (folder / program.name).exists():
            shutil.copy2(program, folder)
    return folder


def _patroni(directory):
    """Return the Python of a copy of Patroni's environment, which PostgreSQL's account can read."""
    copy = shutil.copytree(INSTALLED / "pypi", directory / "patroni", symlinks=True)
    for path in (copy, *copy.rglob("*")):
        if not path.is_symlink():
            path.chmod(0o755)
    return copy / "bin" / "python"
