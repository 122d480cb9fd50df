"""Facts reach the journal through `Desk.record` only, and no modules import each other in a circle."""

import ast
import re
from graphlib import TopologicalSorter
from pathlib import Path

import grimp
import pytest

from tests.architecture.parsed import nodes_of

ROOT = Path(__file__).parents[2]
WRITES = {"record", "decide", "begin", "begin_entries"}
"""The journal's ways to record; each takes its mandate as `under`."""
BELOW_THEM = {"save", "insert_events", "transaction", "append", "put"}
ALLOWED = {
    "ledger/acts/act.py:record",
    # Journals that pass on what the desk has given them
    "ledger/acts/rehearsal.py:record",
    "ledger/acts/series.py:record",
    # Founding
    "ledger/importing/season_files/founding.py:init",
    "ledger/operations/first_start/office_founding.py:found_office",
    # The log's upkeep
    "ledger/acts/administering/log.py:begin_log",
    "ledger/acts/administering/log.py:begin_log_at_startup",
    "ledger/acts/administering/log.py:recover",
    "ledger/operations/successor_log.py:begin_successor_log",
}


def writes(node):
    match node:
        case ast.Call(func=ast.Attribute(attr=name), keywords=named) if name in WRITES:
            return any(keyword.arg == "under" for keyword in named)
        case ast.Attribute(attr=name, value=owner) if name in WRITES | BELOW_THEM:
            return bool(re.search(r"(journal|recorder)(\.events)?$", ast.unparse(owner)))
    return False


def test_only_the_desk_writes_to_the_journal_but_for_founding_and_the_logs_upkeep():
    files = [file for package in ("ledger", "api") for file in (ROOT / package).rglob("*.py")]
    callers = {
        f"{file.relative_to(ROOT)}:{function.name}"
        for file in files
        if not file.is_relative_to(ROOT / "ledger/journal")
        for function in nodes_of(file, "journal", "recorder")
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef)
        and any(map(writes, ast.walk(function)))
    }
    assert callers == ALLOWED


@pytest.mark.parametrize(
    "code", ["j.record(acts, under=m)", "partial(ledger.journal.decide, Unit)", "journal.save(e)"]
)
def test_a_write_is_noticed_however_it_is_spelt(code):
    assert any(map(writes, ast.walk(ast.parse(code))))


def test_no_modules_import_each_other_in_a_circle():
    graph = grimp.build_graph("ledger", "api", cache_dir=None)
    imports = {module: graph.find_modules_directly_imported_by(module) for module in graph.modules}
    order = [*TopologicalSorter(imports).static_order()]  # its CycleError names the circle
    assert order.index("ledger.acts.act") < order.index("ledger.acts.correcting.in_place")
