"""Heavy work: which routes wait for a turn, and that waiting keeps no thread from others."""

import inspect
import threading
from functools import cache, cached_property
from types import SimpleNamespace

import anyio
import pytest
from anyio import to_thread

from api import heavy_work
from api.desk.forms.replanning import outdated_preview
from api.heavy_work import FILES, PASSWORDS, WorkQueue, queue_of, waiting_thread
from api.problems import NotServed
from ledger.desk.drafts import uploads
from ledger.importing.documents import inbox
from ledger.importing.documents.table_papers import as_letter_attachment
from ledger.tables.files.opening import open_sheets
from tests.pages.conftest import application

HEAVY = {
    "routes.workbooks": {"of_season", "of_cluster", "form_of_unit"},
    "routes.papers": {"draft", "draft_for_act", "issue", "folder"},
    "routes.evidence": {"fetched"},
    "pages.scoring.results": {"results_as_workbook", "cluster_as_workbook"},
    "pages.inspecting.event_list": {"events_as_workbook", "events_as_csv"},
    "pages.inspecting.evidence_bundles": {"check"},
    "desk.inspecting.case_reports": {
        "report_pdf",
        "report_docx",
        "record_bundles",
        "report_archive",
    },
    "desk.working_year.papers": {"folder", "draft", "go_on"},
    "desk.organising.season_files": {"take", "show", "marked", "record"},
    "desk.organising.unit_list": {"take", "template", "show", "record"},
    "desk.inbox": {"take"},
    "desk.office_files": {"take", "show", "go_on", "marked"},
}


def test_routes_that_make_or_read_files_or_hash_passwords_wait_for_a_turn_and_acts_do_not():
    queues = {
        f"{r.endpoint.__module__}.{r.operation_id if r.name == 'endpoint' else r.name}": queue_of(
            min(r.methods), r.path
        )
        for r in application(None).routes
        if hasattr(r, "body_field")
    }
    heavy = [f"api.{module}.{name}" for module, names in HEAVY.items() for name in names]
    assert [name for name in heavy if queues[name] is not FILES] == []
    assert queues["api.sign_in.passwords.sign_in"] is PASSWORDS
    assert queues["api.sign_in.unsent_form.hold"] is heavy_work.LARGE_BODIES
    acts = [name for name, queue in queues.items() if name.startswith("api.routes.acts.") and queue]
    assert acts == ["api.routes.acts.evidence-bundle.make"]


def test_whoever_has_waited_too_long_for_a_turn_is_told_to_come_again(monkeypatch):
    monkeypatch.setattr(heavy_work, "WAIT_SECONDS", 0.05)
    queue = WorkQueue(at_once=1, waiting=1)

    async def twice():
        async with queue.turn():
            with pytest.raises(NotServed) as refused:
                await queue.turn().__aenter__()
        async with queue.turn():
            return refused.value.status_code

    assert anyio.run(twice) == 503


def test_a_request_that_waits_for_witnesses_leaves_its_thread_to_others():
    witnessed = threading.Event()

    def wait():
        with waiting_thread():
            assert witnessed.wait(20)

    async def both():
        to_thread.current_default_thread_limiter().total_tokens = 1
        async with anyio.create_task_group() as requests:
            requests.start_soon(to_thread.run_sync, wait)
            requests.start_soon(to_thread.run_sync, witnessed.set)
        return to_thread.current_default_thread_limiter().total_tokens

    assert anyio.run(both) == 1


def _names(code):
    inner = (name for one in code.co_consts if inspect.iscode(one) for name in _names(one))
    return {*code.co_names, *inner}


@cache
def _used_by(thing):
    """Our functions and classes that a function names; of a class, its methods and bases."""
    if inspect.isclass(thing):
        used = [*thing.__bases__, *vars(thing).values()]
    else:
        names = _names(thing.__code__)
        used = [*map(thing.__globals__.get, names)]
        used += [vars(one).get(name) for one in used if inspect.ismodule(one) for name in names]
    used = (one.fget if isinstance(one, property) else one for one in used)
    used = (one.func if isinstance(one, cached_property) else one for one in used)
    used = (getattr(one, "__wrapped__", one) for one in used)
    code = (one for one in used if inspect.isfunction(one) or inspect.isclass(one))
    return {one for one in code if str(one.__module__).startswith(("api.", "ledger."))}


def _reads_a_file(route):
    new = {
        route.endpoint,
        *(d.call for d in route.dependant.dependencies if inspect.isfunction(d.call)),
    }
    # Each of these takes its own turn.
    reached = {
        uploads._word_line,
        inbox.paragraphs,
        inbox.needs_confirming,
        outdated_preview,
        as_letter_attachment,
    }
    while new := new - reached:
        reached |= new
        new = {used for one in new for used in _used_by(one)}
    return open_sheets in reached


@pytest.mark.slow
def test_no_route_reads_a_table_outside_the_queue():
    routes = (r for r in application(None).routes if hasattr(r, "body_field"))
    reading = {(min(r.methods), r.path) for r in routes if _reads_a_file(r)}
    assert ("POST", "/desk/{hat}/summary-check/{id}/keep") in reading
    assert {route for route in reading if queue_of(*route) is not FILES} == set()


def test_a_light_route_reads_a_word_file_only_in_its_turn(monkeypatch):
    monkeypatch.setattr(heavy_work, "WAIT_SECONDS", 0.05)

    def read():
        with uploads.READING_TURN.get()():
            pass

    route = SimpleNamespace(path="/light", handle=lambda *_: to_thread.run_sync(read))

    async def served():
        await heavy_work.serve_in_turn(route, {"method": "GET"}, None, None)
        async with FILES.turn(), FILES.turn():
            with pytest.raises(NotServed):
                await heavy_work.serve_in_turn(route, {"method": "GET"}, None, None)

    anyio.run(served)
