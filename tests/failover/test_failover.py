"""Two hosts on a real Patroni cluster, through one fault after the other; `-s` prints the times.

It is one test, because a cluster takes long to start and pytest's workers would each start their own.
"""

import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import psycopg
import pytest

from api.opening import EXIT_FIX_FIRST
from ledger.journal.server.connecting import connect
from ledger.log.history_check import expect_history
from ledger.log.view import LogView
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proof_text import TlogProof
from ledger.proofs.merkle.proofs import verify_consistency
from ledger.proofs.merkle.strict_parsing import parse_base64
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.signatures import verify
from tests.failover.cluster import INSTALLED, Cluster, cluster, free_ports, until
from tests.failover.hosts import END, GRANT, Clients, Host, two_hosts, watching
from tests.failover.machine import wake
from tests.server import place

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(
        not (INSTALLED / "etcd").exists() or not (INSTALLED / "pypi/bin/patroni").exists(),
        reason="thiếu etcd và Patroni (pip install): chạy scripts/patroni",
    ),
]

RESUME_SECONDS = 30
ALARM = "sự cố, sự kiện đã xác nhận"
WAITING = "from pg_stat_activity where wait_event = 'SyncRep'"


@dataclass
class Province:
    cluster: Cluster
    database: str
    hosts: tuple[Host, Host]
    clients: Clients
    roots: dict[int, set[bytes]]

    def rows(self, query):
        with psycopg.connect(self.database) as owner:
            return owner.execute(query).fetchall()

    @property
    def log(self):
        return self.hosts[0].data.parent / "shared" / "log"

    def head(self):
        return self.rows("select position from ledger.head")[0][0]


@pytest.fixture
def province(request):
    with ExitStack() as stack:
        made = tempfile.TemporaryDirectory(prefix="thidua-failover-", dir=place())
        directory, ports = Path(stack.enter_context(made)), free_ports()
        directory.chmod(0o711)
        stack.callback(report_outputs, request.node, directory)
        nodes = stack.enter_context(cluster(directory, ports))
        database = nodes.new_database()
        hosts = stack.enter_context(two_hosts(directory, ports, database))
        roots = stack.enter_context(watching(hosts))
        yield Province(nodes, database, hosts, Clients(hosts), roots)


def report_outputs(test, directory):
    """Add the last lines of each machine to the report of a failure."""
    for file in sorted(directory.glob("*/output")):
        lines = file.read_text(errors="replace").splitlines()
        told = [line for line in lines if "no action" not in line]
        test.add_report_section("teardown", file.parent.name, "\n".join(told[-25:]))


def test_two_hosts_lose_nothing_under_strict_mode_and_tell_a_loss_without_it(province):
    with province.clients.writing():
        province.clients.resumed(time.monotonic(), province.hosts)
        the_primary_dies(province)
        each_host_dies(province)
        the_primary_freezes_and_wakes(province)
        the_standbys_are_cut_off(province)
    an_act_is_repeated_that_only_the_primary_has(province)
    a_second_log_is_refused(province)
    all_is_sound(province)
    acts_are_lost_under_asynchronous_mode(province)


def the_primary_dies(province):
    province.cluster.whole().kill()
    writes_resume(province, "the primary's death", province.hosts)
    checkpoints_catch_up(province, province.hosts)
    no_loss_was_told(province)


def the_primary_freezes_and_wakes(province):
    """PostgreSQL wakes before its Patroni, so for a while there are two primaries."""
    primary, hosts = province.cluster.whole(), province.hosts
    with connect(province.database, autocommit=True) as old, primary.frozen() as stopped:
        froze = time.monotonic()
        assert hosts[0].put(GRANT, "p-treo", timeout=RESUME_SECONDS).status_code == 503
        tell(f"an act was answered 503 {time.monotonic() - froze:.1f} s after the primary froze")
        tell(f"writes resumed {province.clients.resumed(froze, hosts):.1f} s after it froze")
        province.clients.put(hosts[0], GRANT, "p-treo")
        checkpoints_catch_up(province, hosts)
        tell(f"all was proven {time.monotonic() - froze:.1f} s after it froze")

        names = {pid: Path(f"/proc/{pid}/comm") for pid in stopped}
        wake(pid for pid, name in names.items() if name.exists() and "postgres" in name.read_text())
        with pytest.raises(psycopg.OperationalError, match="không còn là máy chính"):
            expect_history(old, LogView(province.log, verify), at_home=False)
        province.clients.resumed(time.monotonic(), hosts)
        assert ["history" in host.unwell() for host in hosts] == [False, False]
    until("it is a standby", lambda: primary.sql("select where pg_is_in_recovery()"))
    checkpoints_catch_up(province, hosts)
    no_loss_was_told(province)


def no_loss_was_told(province):
    assert [ALARM in host.said() for host in province.hosts] == [False, False]
    assert not (province.log / "alarms.jsonl").exists()
    assert not (province.log.parent / "verdicts.jsonl").exists()


def each_host_dies(province):
    """One of the two runs the log, so the other must take it over."""
    for dying, other in (province.hosts, province.hosts[::-1]):
        dying.kill()
        writes_resume(province, f"the death of {dying.name}", [other])
        checkpoints_catch_up(province, [other])
        dying.start()
        province.clients.resumed(time.monotonic(), province.hosts)


def the_standbys_are_cut_off(province):
    with province.cluster.standbys_cut_off() as primary:
        cut = time.monotonic()
        until("a commit waits", lambda: primary.sql(f"select {WAITING}"))
        for host in province.hosts:
            until("/readyz names the standby", lambda h=host: "standby" in h.unwell())
        assert [province.clients.since(cut, host) for host in province.hosts] == [[], []]
    writes_resume(province, "the standbys' return", province.hosts)


def an_act_is_repeated_that_only_the_primary_has(province):
    """Ending a session that waits for the standbys makes its commit visible, but no safer."""
    clients, (first, second) = province.clients, province.hosts
    clients.put(first, GRANT, "p-thoi")
    checkpoints_catch_up(province, province.hosts)
    replicated = province.head()
    ((head,),) = province.rows("select 'ledger.head'::regclass::oid")
    appending = f"select pid from pg_locks where relation = {head} and mode = 'RowExclusiveLock'"
    primary = province.cluster.stop_senders()

    def visible():
        primary.sql(f"select pg_terminate_backend(pid) {WAITING} and pid in ({appending})")
        return province.head() > replicated

    with ThreadPoolExecutor() as pool:
        sent = pool.submit(clients.attempt, first, GRANT, "p-lap", timeout=5)
        until("the act is visible on the primary", visible)
        repeated = [
            pool.submit(clients.attempt, host, GRANT, "p-lap", timeout=4) for host in province.hosts
        ]
        assert [one.result() for one in (sent, *repeated)] == [False] * 3
    assert max(province.roots) == replicated
    assert first.reads("p-thoi")  # now cached, at a position that is about to be given again
    primary.kill()
    died = time.monotonic()

    clients.put(second, END, "p-thoi")
    assert [host.reads("p-thoi") for host in province.hosts] == [False, False]
    for host in province.hosts:
        clients.put(host, GRANT, "p-lap")
    writes_resume(province, "the death of a primary without standbys", province.hosts, died)


def a_second_log_is_refused(province):
    """A host has copied keys, but was not told of the shared directory."""
    status, said = province.hosts[1].thidua("serve", THIDUA_SHARED="", PORT="0")
    assert (status, "THIDUA_SHARED" in said) == (EXIT_FIX_FIRST, True), said


def all_is_sound(province):
    acknowledged = {one.event for one in province.clients.acknowledged}
    recorded = province.rows(
        "select originator_id, originator_version, notification_id, recorded_at from ledger.events"
        " where originator_id like 'role/%' and originator_id <> 'role/p-quantri'"
    )
    assert set(recorded) == acknowledged
    assert [stream for stream, version, *_ in recorded if version > 1] == ["role/p-thoi"]

    checkpoints_catch_up(province, province.hosts)
    entries = province.rows("select position, entry from ledger.entries")
    assert len(entries) == province.head()
    for host in province.hosts:
        policy = Policy.parse(host.get("/tlog/policy").content)
        for position, entry in entries:
            answer = host.get(f"/v1/events/{position}/proof").raise_for_status()
            TlogProof.parse(answer.content).open(leaf_hash(entry), policy, verify)
        status, said = host.thidua("verify")
        assert status == 0, said
        until(f"{host.name} is well", lambda h=host: not h.unwell())
    no_loss_was_told(province)
    one_history_was_signed(province)
    tell(f"{len(acknowledged)} acts acknowledged, each recorded once")


def acts_are_lost_under_asynchronous_mode(province):
    clients, (first, second) = province.clients, province.hosts
    province.cluster.whole()
    province.cluster.make_asynchronous()
    replicated = province.head()
    primary = province.cluster.stop_senders(strict=False)
    for number in range(5):
        clients.put(first, GRANT, f"p-mat-{number}")
    checkpoints_catch_up(province, province.hosts)
    assert [host.reads("p-mat-0") for host in province.hosts] == [True, True]
    primary.kill()
    died = time.monotonic()
    province.cluster.primary()
    until("the new primary answers", province.head)
    assert province.head() == replicated

    for host in (second, first):
        until(f"{host.name} reads again", lambda h=host: h.get("/v1/log").is_success)
        taken = [clients.attempt(host, GRANT, f"p-{host.name}-{number}") for number in range(5)]
        assert taken == [False] * 5
    for host in province.hosts:
        until(f"{host.name} has an alarm", lambda h=host: h.get("/v1/log").json().get("stopped"))
        until(f"/readyz of {host.name} names the loss", lambda h=host: "history" in h.unwell())
        until(f"{host.name} tells its administrator", lambda h=host: ALARM in h.said())
        assert not host.reads("p-mat-0")
    tell(f"both hosts told the loss {time.monotonic() - died:.1f} s after the primary's death")
    assert province.head() == replicated
    assert max(province.roots) == replicated + 5
    assert first.thidua("verify")[0] == 4
    assert not (province.log.parent / "verdicts.jsonl").exists()  # a loss is no forgery
    one_history_was_signed(province)


def writes_resume(province, after, hosts, moment=None):
    seconds = province.clients.resumed(moment or time.monotonic(), hosts)
    tell(f"writes resumed {seconds:.1f} s after {after}")
    assert seconds <= RESUME_SECONDS


def checkpoints_catch_up(province, hosts):
    """Wait until each host serves a checkpoint and a proof that cover all that is recorded now."""
    head = province.head()
    for host in hosts:
        proof = f"/v1/events/{head}/proof"
        until(f"{host.name} proves event {head}", lambda h=host, p=proof: h.get(p).is_success)
    until("the watch has seen it", lambda: max(province.roots, default=0) >= head)


def one_history_was_signed(province):
    """Each size had one root, and the newest checkpoint extends every earlier one."""
    assert {size: roots for size, roots in province.roots.items() if len(roots) > 1} == {}
    for host in province.hosts:
        newest = host.checkpoint()
        for size, (root,) in list(province.roots.items()):
            answer = host.get(f"/v1/consistency?old={size}&new={newest.size}").raise_for_status()
            hashes = [parse_base64(line, "dòng") for line in answer.text.splitlines()]
            verify_consistency(size, newest.size, hashes, root, newest.root)


def tell(line):
    print(line)  # noqa: T201
