"""What an act is seen to record beforehand is what it then records, for every act of the demo."""

import ast
import inspect
from datetime import date

import pytest
from psycopg.conninfo import make_conninfo

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import NoPreview, record_as_seen, rehearse
from ledger.aggregates.role_binding import RoleBinding
from ledger.demo import seed, steps
from ledger.journal.journal import Mandate
from ledger.kernel.actors import Actor, Role
from tests.opening import open_ledger


def stands(events):
    """All of the events that is known before they are recorded."""
    return [
        (e.position, e.stream, e.version, e.on, e.on_behalf_of, e.by, e.clause, e.facts)
        for e in events
    ]


@pytest.mark.resting
def test_every_act_of_the_demo_season_records_what_its_rehearsal_showed(stand, monkeypatch):
    rehearsed = set()

    def put_as_seen(ledger, name, path, body, *, by, command):
        seen = rehearse(ledger, name, path, body, by=by)
        receipt = record_as_seen(ledger, name, path, body, by=by, command=command, marks=seen.marks)
        assert stands(seen.events) == stands(receipt.events)
        assert seen.notices == receipt.notices
        rehearsed.add(name)
        return receipt

    monkeypatch.setattr(steps, "put", put_as_seen)
    owner = open_ledger(make_conninfo(stand.owner), pool=4)
    try:
        summary = seed(stand.ledger, owner)
    finally:
        owner.close()
    assert summary.events > 1_000
    assert len(rehearsed) > 50


def records_by_itself(function):
    """Whether a function writes to the journal past `Desk.record`."""
    tree = ast.parse(inspect.cleandoc("\n" + inspect.getsource(function)))
    calls = [node.func for node in ast.walk(tree) if isinstance(node, ast.Call)]
    return any(
        isinstance(call, ast.Attribute)
        and call.attr in {"record", "decide", "begin", "begin_entries", "keep_file"}
        and ast.unparse(call.value).endswith((".journal", ".ledger", "ledger.journal"))
        for call in calls
    )


def test_only_beginning_the_log_is_not_rehearsed():
    """Any other act that writes past `Desk.record` would do so in earnest when it is tried."""
    modules = {inspect.getmodule(action.function) for action in ACTIONS.values()}
    writing = {
        function.__name__
        for module in modules
        for function in vars(module).values()
        if inspect.isfunction(function)
        and function.__module__ == module.__name__
        and records_by_itself(function)
    }
    # The last two are no acts: commands run them, on the machine of the database.
    assert writing == {"begin_log", "recover", "begin_log_at_startup"}
    assert ACTIONS["log.begin"].function.__name__ == "begin_log"


def test_beginning_the_log_records_nothing_when_it_is_tried(stand):
    admin = Actor(person="q-01", body="PNV", role=Role.ADMIN)
    action = ACTIONS["log.begin"]
    stand.journal.decide(
        RoleBinding,
        "role/q-01",
        lambda r: r.grant("PNV", Role.ADMIN, from_day=date(2024, 1, 1)),
        under=Mandate(by=admin, on=date(2024, 1, 1)),
    )
    with pytest.raises(NoPreview):
        rehearse(stand.ledger, "log.begin", {}, action.body(), by=admin)
    assert stand.journal.head()[0] == 1
