"""The private parts of dependencies that we use work as we expect, and have caps (ADR 6)."""

import ast
import asyncio
import inspect
import re
import tomllib
from pathlib import Path

import uvicorn
from eventsourcing.application import Repository
from eventsourcing.persistence import Subscription
from eventsourcing.postgres import PostgresTrackingRecorder
from eventsourcing.utils import _type_cache, get_topic

from api.connections import Connections, PatientProtocol, WaitStage
from tests.architecture.parsed import tree_of

ROOT = Path(__file__).parents[2]
OF_PYTHON = {"_asdict", "_exit", "_field_defaults", "_fields", "_make", "_replace", "_value_"}
USED = {
    "eventsourcing": {
        "_reconstruct_aggregate",
        "_insert_tracking",
        "_recorder",
        "_topics",
        "_type_cache",
    },
    "uvicorn": {"H11Protocol", "ServerState", "Server"},
}


def test_each_of_these_dependencies_has_a_cap():
    required = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"][
        "dependencies"
    ]
    capped = {re.split("[<>=]", line)[0] for line in required if re.search("<|==", line)}
    assert USED.keys() <= capped


def test_a_private_name_that_we_use_and_do_not_define_is_listed():
    used, defined = set(), {*OF_PYTHON}
    for file in (*ROOT.glob("ledger/**/*.py"), *ROOT.glob("api/**/*.py")):
        for node in ast.walk(tree_of(file)):
            match node:
                case (
                    ast.FunctionDef(name)
                    | ast.AsyncFunctionDef(name)
                    | ast.Name(name, ast.Store())
                    | ast.Attribute(ast.Name("self"), name, ast.Store())
                ):
                    defined.add(name)
                case ast.Attribute(_, name) | ast.alias(name) | ast.ImportFrom(str(name)):
                    used.update(re.findall(r"\b_[a-zA-Z]\w*", name))
    assert used.difference(defined, *USED.values()) == set()


def test_eventsourcing_has_what_our_subclasses_override_and_read():
    class Folding(Repository):
        def _reconstruct_aggregate(self, aggregate_id, version, projector_func):
            return aggregate_id, version

    class Following(Subscription):
        def __next__(self):
            return self._recorder, self._topics

    assert Folding(None).get("unit/PA", version=2) == ("unit/PA", 2)
    assert next(Following("recorder", 0, ["topic"])) == ("recorder", ["topic"])
    tracking = inspect.signature(PostgresTrackingRecorder._insert_tracking)
    assert [*tracking.parameters] == ["self", "curs", "tracking"]


def test_eventsourcing_takes_the_topic_of_a_class_from_its_cache(monkeypatch):
    monkeypatch.setitem(_type_cache, Path, "path.made.v1")
    assert get_topic(Path) == "path.made.v1"


def test_uvicorns_protocol_shows_what_a_connection_waits_for():
    class Open(asyncio.Transport):
        def is_closing(self):
            return False

    async def app(scope, receive, send): ...

    async def follow():
        connections, config = Connections(1, print), uvicorn.Config(app, log_config=None)
        protocol = PatientProtocol(config=config, server_state=connections, app_state={})
        protocol.connection_made(Open())
        assert (connections.connections, protocol.stage()) == ({protocol}, WaitStage.HEAD)
        protocol.data_received(b"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n")
        assert protocol.stage() is WaitStage.BODY
        protocol.data_received(b"x")
        assert protocol.stage() is WaitStage.WORK
        protocol.pause_writing()
        assert protocol.stage() is WaitStage.READER
        for task in connections.tasks:
            task.cancel()

    asyncio.run(follow())


def test_uvicorns_server_uses_what_ours_replaces():
    used = {*re.findall(r"self\.(\w+)", inspect.getsource(uvicorn.Server))}
    assert used >= {"capture_signals", "lifespan", "on_tick", "server_state", "shutdown", "startup"}
