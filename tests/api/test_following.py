"""A program follows the journal over HTTP: facts, filters, tokens, waiting, and the example."""

import json
import os
import sqlite3
import subprocess
import sys
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from datetime import timedelta
from http.client import HTTPConnection
from urllib.parse import urlencode

import httpx2
import pytest
from jsonschema import Draft202012Validator
from starlette.responses import HTMLResponse, JSONResponse

from api import heavy_work
from api.routes import events as routes
from bench.calls import counting
from ledger.aggregates.unit import Unit
from ledger.journal.checking.checked_reads import forget_events
from ledger.journal.journal import Act
from ledger.journal.mapper import Mandate, decode_whole
from ledger.kernel.events import TOPICS
from ledger.kernel.refusals import Refused
from ledger.log.view import LogView
from ledger.proofs.signing.signatures import verify
from ledger.public import version_of
from ledger.questions.inspecting import proof
from ledger.questions.inspecting.history import events
from ledger.questions.inspecting.topic_schemas import topic_list, topic_schema
from ledger.questions.organising.persons import NameAccess
from tests.api.office import ADJUSTED, CARD, FIRST, HEAD, HELD, LEAVES, LINES, UNIT
from tests.api.test_serving import served
from tests.given import SOMEBODY
from tests.golden.samples import EVENTS as SAMPLES
from tests.server import CLONE

CLERK = "p-thuongtruc:TT:STANDING_BODY"
STREAM, ADJUSTMENT = "scorecard/2024/PX03", "scorecard.criterion-adjusted.v1"
PAPER = {"printed": "QĐ 9/QĐ-HĐ"}
PATIENCE = 60


def page(web, query="", person="p-thanhtra"):
    response = web.get(f"/v1/events?{query}", person)
    assert response.status_code == 200, response.text
    return response.json()


def positions(web, query):
    """The positions of all pages, as their links lead."""
    found, path = [], f"/v1/events?{query}&limit=2"
    while path:
        response = web.get(path)
        found += [event["position"] for event in response.json()["events"]]
        path = response.links.get("next", {}).get("url")
    return found


def record(web, path, body, acting=HEAD):
    return web.done(web.post(path, body, acting)).json()["position"]


def adjust(web, points, seen, **more):
    return record(web, f"{CARD}/adjustments", {**ADJUSTED, "points": points, "seen": seen, **more})


def correct(web, position, points, seen):
    return adjust(web, points, seen, corrects={"position": position, "reason": "gõ nhầm"})


def void(web, position, acting=HEAD):
    body = {"reason": "ghi nhầm", "along": "NOTHING"}
    return record(web, f"/v1/events/{position}/errors", body, acting)


def discipline(web, unit="PX03"):
    body = {"code": "KL1", "form": "WARNING", "leader": True, "person": "n-001", "document": PAPER}
    path = f"/v1/seasons/2024/units/{unit}/conduct/disciplines"
    return record(web, path, {**body, "on_behalf_of": "TT"}, CLERK)


def erase(web, position):
    approver = {"person": "p-thanhtra", "body": "TT", "role": "INSPECTOR"}
    order = {"positions": [position], "law": "Điều 14", "document": PAPER, "approver": approver}
    return record(web, "/v1/councils/HD/erasures", order, CLERK)


def test_a_page_tells_each_reader_of_an_event_what_its_own_address_does(review):
    discipline(review)
    record(review, "/v1/councils/HD/persons/n-001/names", {"name": "Trần Văn Mẫu"}, CLERK)
    erased = adjust(review, "385", "390")
    correct(review, adjust(review, "1", "385"), "380", "385")
    erase(review, erased)
    names = set()
    for person in HELD:
        for event in page(review, f"facts=true&after={review.head}", person)["events"]:
            whole = review.get(f"/v1/events/{event['position']}", person).json()
            own = {"facts": whole["facts"], "person_name": whole["person_name"]}
            assert event == whole["event"] | own | {"effect": event["effect"]}
            assert event["erased"] is (event["position"] == erased)
            names.add(event["person_name"])
    assert names == {None, "Trần Văn Mẫu"}
    assert {(e["facts"], e["person_name"]) for e in page(review)["events"]} == {(None, None)}


def test_streams_and_prefixes_add_up_and_topics_narrow_them(reviewed):
    every = page(reviewed)["events"]
    for query, wanted in {
        "stream=unit/PX01&stream=unit/PX03": lambda e: e["stream"] in {"unit/PX01", "unit/PX03"},
        "stream_prefix=c": lambda e: e["stream"].startswith("c"),
        "stream=unit/PX01&stream_prefix=role/p-t": (
            lambda e: e["stream"].startswith(("unit/PX01", "role/p-t"))
        ),
        "topic=unit.registered.v1&topic=season.opened.v1": (
            lambda e: e["topic"] in {"unit.registered.v1", "season.opened.v1"}
        ),
        "stream_prefix=s&topic=unit.registered.v1&topic=season.opened.v1": (
            lambda e: e["topic"] == "season.opened.v1"
        ),
    }.items():
        assert positions(reviewed, query) == [e["position"] for e in every if wanted(e)] != []
    for stream in {event["stream"] for event in every}:
        assert page(reviewed, f"stream={stream}")["events"]


@pytest.mark.parametrize(
    "query",
    [
        "topic=scorecard.adjusted", "stream=card/2024/PX03", "stream=scorecard/2024",
        "stream_prefix=scorecards/", "stream_prefix=", "resume=x", "wait=21",
    ],
)  # fmt: skip
def test_what_no_event_can_match_is_refused(reviewed, query):
    response = reviewed.get(f"/v1/events?{query}")
    assert response.status_code == 422
    assert response.json()["errors"][0]["pointer"].startswith(f"/query/{query.partition('=')[0]}")


def test_a_filter_lets_through_what_amends_its_events_and_nothing_that_amends_others(review):
    wrong = adjust(review, "385", "390")
    right = correct(review, wrong, "380", "390")
    other = discipline(review)
    erase(review, other)
    void(review, other, CLERK)
    voiding = void(review, right)
    restoring = void(review, voiding)
    erasure = erase(review, right)
    for only in (f"topic={ADJUSTMENT}", f"stream={STREAM}", f"stream={STREAM}&topic={ADJUSTMENT}"):
        told = page(review, f"{only}&after={review.head}")["events"]
        effects = [
            (e["position"], *map(e["effect"].get, ("kind", "position", "counts"))) for e in told
        ]
        assert effects == [
            (wrong, "NEW", wrong, 1), (right - 1, "REPLACED", wrong, -1),
            (right, "CORRECTED", right, 1), (voiding, "VOIDED", right, -1),
            (restoring, "RESTORED", right, 1), (erasure, "NEW", erasure, 1),
        ]  # fmt: skip
        assert positions(review, f"{only}&after={review.head}") == [e["position"] for e in told]
    for event in page(review, f"after={right}")["events"]:
        kind, meant, first, counts = version_of(
            review.ledger, review.ledger.journal.at(event["position"])
        )
        assert [*event["effect"].values()] == [kind, meant.position, meant.topic, first, counts]


def test_a_reader_of_registrations_learns_of_a_respelling(web):
    registered = positions(web, "topic=unit.registered.v1")
    body = {"name": "Phường Một", "reason": "viết sai"}
    respelt = record(web, f"/v1/events/{registered[0]}/name-corrections", body, CLERK)
    undone = void(web, respelt, CLERK)
    assert positions(web, "topic=unit.registered.v1") == [*registered, respelt, undone]
    assert len(positions(web, "topic=season.opened.v1")) == 1


def test_a_token_goes_on_where_its_page_ended_with_the_same_filter(review):
    first = review.get(f"/v1/events?topic={ADJUSTMENT}")
    token = first.json()["resume"]
    assert first.headers["Ledger-Resume"] == token
    position = adjust(review, "385", "390")
    assert positions(review, f"topic={ADJUSTMENT}&resume={token}&after=0") == [position]
    for query in (f"resume={token}", f"topic={ADJUSTMENT}&resume={token}&after=1"):
        assert review.get(f"/v1/events?{query}").status_code == 422


def test_a_position_beyond_the_end_is_refused(reviewed):
    with pytest.raises(Refused, match="chưa có sự kiện"):
        events(reviewed.ledger, after=reviewed.head + 1)
    assert reviewed.get(f"/v1/events?after={reviewed.head}").status_code == 200
    assert reviewed.get(f"/v1/events?after={reviewed.head}&as_of=1").status_code == 200
    for wait in 0, 20:
        refused = reviewed.get(f"/v1/events?after={reviewed.head + 1}&wait={wait}")
        assert refused.status_code == 422
        assert refused.json()["errors"][0]["pointer"] == "/query/after"


def test_a_question_about_the_past_never_sets_a_reader_back(review):
    tokens = [
        page(review, f"as_of=1&{start}")["resume"]
        for start in (f"after={review.head}", f"resume={page(review)['resume']}")
    ]
    position = adjust(review, "385", "390")
    assert [positions(review, f"resume={token}") for token in tokens] == [[position]] * 2


@pytest.mark.parametrize("only", [{}, {"topic": ADJUSTMENT}, {"stream": STREAM}])
def test_a_reader_of_an_earlier_day_learns_of_a_later_erasure(review, only):
    erased, day = adjust(review, "385", "390"), review.ledger.today()
    query = urlencode({**only, "valid_on": day, "facts": "true"})
    token = page(review, query)["resume"]
    review.ledger.today = lambda: day + timedelta(days=1)
    adjust(review, "380", "385")
    order = erase(review, erased)
    [event] = page(review, f"{query}&resume={token}")["events"]
    assert (event["position"], event["facts"]["positions"]) == (order, [erased])
    in_python = events(review.ledger, valid_on=day, resume=token, **only)
    assert [event.position for event in in_python.events] == [order]
    assert order not in positions(review, f"{query}&as_of={order - 1}")


def test_a_token_of_a_history_that_a_restore_took_away_is_a_conflict(opening):
    with opening() as lost:
        shared = page(lost)["resume"]
        lost.in_review()
        token, lost_head = page(lost)["resume"], lost.ledger.journal.head()[0]
    with opening() as restored:
        assert restored.get(f"/v1/events?resume={token}&wait=20").status_code == 409
        linked = f"/v1/events?after={lost_head}&resume={token}"
        assert restored.get(linked).status_code == 409
        restored.in_review()
        assert restored.get(f"/v1/events?resume={token}").status_code == 409
        assert len(page(restored, f"resume={shared}")["events"]) == 2


def test_a_page_of_a_thousand_events_with_facts_takes_a_fixed_number_of_statements(review):
    def statements():
        forget_events()
        cold, warm = Counter(), Counter()
        for counts in cold, warm:
            with counting(counts):
                told = events(
                    review.ledger, limit=1000, facts=True, to=NameAccess(all_councils=True)
                )
        assert cold["statements"] <= warm["statements"] + 5  # a check for each query of events
        return len(told.events), warm["statements"]

    def mistakes(unit, seen, points):
        discipline(review, unit)
        erase(review, adjust(review, points, seen))

    wrong = adjust(review, "1", "390")
    mistakes("PX01", "1", "385")
    correct(review, wrong, "2", "390")
    few, needed = statements()
    mistakes("PX02", "385", "1")
    wrongs = [adjust(review, str(n + 1), str(n)) for n in range(1, 5)]
    mistakes("PX03", "5", "6")
    register = lambda unit: unit.register("Phường", from_day=FIRST)  # noqa: E731
    acts = [Act(Unit, f"unit/U{n}", register) for n in range(1000)]
    review.ledger.journal.record(acts, under=Mandate(by=SOMEBODY, on=FIRST))
    for n, position in reversed([*enumerate(wrongs, 1)]):  # these lie beyond the page
        correct(review, position, f"{n + 1}.5", str(n))
    assert few < 100
    assert statements() == (1000, needed)
    assert needed <= 10


@pytest.mark.parametrize("topic", [one.topic for one in topic_list().topics])
@pytest.mark.slow
def test_the_facts_of_a_stored_event_fit_the_schema_of_its_topic(topic):
    erasable = SAMPLES / f"{topic}.erasable.json"
    state = (SAMPLES / f"{topic}.json").read_bytes()
    Draft202012Validator.check_schema(schema := topic_schema(topic))
    validator = Draft202012Validator(schema)
    for part in {None, erasable.read_bytes() if erasable.exists() else None}:
        facts = decode_whole(topic, state, part).facts
        validator.validate(facts.model_dump(mode="json", exclude_none=True))
    assert not any(validator.is_valid({name: [[]]}) for name in TOPICS[topic].model_fields)


def test_each_topic_names_the_address_of_its_schema(reviewed):
    listed = {one["topic"]: one for one in reviewed.get("/v1/topics").json()["topics"]}
    for event in page(reviewed, "facts=true")["events"]:
        schema = reviewed.get(listed[event["topic"]]["address"]).json()
        Draft202012Validator(schema).validate(event["facts"])
    assert listed[ADJUSTMENT]["name"].isascii()
    before = reviewed.get(listed[ADJUSTMENT]["address"]).json()["properties"]["before"]
    assert before["description"].isascii()
    assert reviewed.get("/v1/topics/no.such.v1").status_code == 404


@contextmanager
def waiting_readers(web, monkeypatch, many, query):
    """Yield a client of a real server, and the answers of readers that all wait by now."""
    began, moved = threading.Semaphore(0), routes._wait_for_new_head

    async def counted(*given):
        *others, until = given
        began.release()
        return await moved(*others, until + PATIENCE)

    monkeypatch.setattr(routes, "_wait_for_new_head", counted)
    signed_in = web.bearer("p-thanhtra")
    with (
        served(web.app) as address,
        httpx2.Client(
            base_url=address, headers=signed_in, timeout=PATIENCE, trust_env=False
        ) as http,
        ThreadPoolExecutor(many) as threads,
    ):
        answers = [threads.submit(http.get, f"/v1/events?{query}&wait=20") for _ in range(many)]
        assert all(began.acquire(timeout=PATIENCE) for _ in answers)
        yield http, answers


@pytest.mark.resting
def test_fifty_waiting_readers_hold_up_no_act_and_all_get_their_event(review, monkeypatch):
    only = f"topic={ADJUSTMENT}"
    query = f"{only}&resume={page(review, only)['resume']}"
    places = threading.BoundedSemaphore(1)
    monkeypatch.setattr(heavy_work, "_WAITERS", places)
    with waiting_readers(review, monkeypatch, 50, query) as (http, answers):
        pool = review.ledger.connections()
        assert pool["open"] - pool["idle"] <= 1  # the one with which they all look at the head
        assert places.acquire(blocking=False)  # where an act waits for the witnesses
        one_more = http.get(f"/v1/events?{query}&wait=20")
        assert (one_more.json()["events"], one_more.headers["Retry-After"]) == ([], "5")
        other = {"name": "Trần Văn Mẫu"}
        review.done(
            http.post(
                "/v1/councils/HD/persons/n-1/names", json=other, headers=review.writing(CLERK)
            )
        )
        assert not any(answer.done() for answer in answers)
        made = review.done(
            http.post(f"{CARD}/adjustments", json=ADJUSTED, headers=review.writing(HEAD))
        )
        for answer in answers:
            assert [e["position"] for e in answer.result().json()["events"]] == [
                made.json()["position"]
            ]


@pytest.mark.parametrize("is_one_of_many", [False, True])
@pytest.mark.parametrize("who", ["reader", "act"])
def test_whoever_hangs_up_while_waiting_frees_the_slot(
    review, monkeypatch, tmp_path, who, is_one_of_many
):
    began, slot = threading.Event(), threading.BoundedSemaphore(1)
    moved, share = routes._wait_for_new_head, heavy_work.LedgerShare()

    async def never_timing_out(*given):
        began.set()
        return await moved(*given[:-1], given[-1] + PATIENCE)

    def never_witnessed(_, position):
        began.set()
        return proof.ProofState(position, proof.Proven.RECORDED)

    async def within_share(scope, receive, send):
        if scope["type"] == "http":
            await heavy_work.within_share(share, review.app, scope, receive, send)

    monkeypatch.setattr(heavy_work, "_FOLLOWERS" if who == "reader" else "_WAITERS", slot)
    monkeypatch.setattr(routes, "_wait_for_new_head", never_timing_out)
    monkeypatch.setattr("api.routes.acts.WAIT_SECONDS", PATIENCE + 20)
    monkeypatch.setattr(proof, "_state", never_witnessed)
    monkeypatch.setattr(review.ledger, "log", LogView(tmp_path, verify))
    with served(within_share if is_one_of_many else review.app) as address:
        with closing(HTTPConnection(address.removeprefix("http://"))) as client:
            headers = review.writing(HEAD, content_type="application/json")
            if who == "reader":
                client.request("GET", f"/v1/events?after={review.head}&wait=20", headers=headers)
            else:
                path = f"{CARD}/adjustments?wait=witnessed"
                client.request("POST", path, json.dumps(ADJUSTED), headers)
            assert began.wait(PATIENCE)
            assert not slot.acquire(blocking=False)
        assert slot.acquire(timeout=PATIENCE)
    assert review.ledger.journal.head()[0] == review.head + (who == "act")


def test_a_reader_whose_time_is_up_gets_an_empty_page_and_its_token(reviewed):
    token = page(reviewed)["resume"]
    told = page(reviewed, f"resume={token}&wait=1")
    assert (told["events"], told["resume"]) == ([], token)


def test_a_service_that_stops_answers_its_waiting_readers(reviewed, monkeypatch):
    monkeypatch.setattr(routes, "STOPPING", stopping := threading.Event())
    with waiting_readers(reviewed, monkeypatch, 1, f"after={reviewed.head}") as (_, [answer]):
        stopping.set()
        assert answer.result().json()["events"] == []


@contextmanager
def example(web, address, file):
    """Yield a check that the running example comes to the ledger's totals."""
    command = [sys.executable, "-I", CLONE / "examples/following.py", address, file]
    signed_in = os.environ | {"THIDUA_TOKEN": web.people.token("p-thanhtra")}

    def agrees(total):
        head = web.ledger.journal.head()[0]
        told = next(t for t in map(json.loads, process.stdout) if t["position"] == head)
        rows = web.get("/v1/feeds/standings").json()["rows"]
        totals = {f"scorecard/2024/{r['unit']}": r["figure"] for r in rows if r["figure"]}
        assert told["totals"] == totals == {STREAM: total}

    with subprocess.Popen(command, env=signed_in, stdout=subprocess.PIPE) as process:
        try:
            yield agrees
        finally:
            process.kill()


@pytest.mark.resting
def test_the_example_has_the_ledgers_totals_after_a_correction_a_voiding_and_a_restart(
    opening, tmp_path, monkeypatch
):
    monkeypatch.setattr(routes, "STOPPING", stopping := threading.Event())
    file = tmp_path / "totals.db"
    with opening() as web, served(web.app) as address:
        web.in_review()
        with example(web, address, file) as agrees:
            agrees("928.50")
            wrong = adjust(web, "385", "390")
            later = adjust(web, "500", "540.5", criterion="I.2")
            agrees("883.00")
            copy = correct(web, wrong, "380", "390")
            agrees("878.00")
            assert web.get(f"/v1/events/{later}").json()["event"]["replaced_by"] == copy
            voiding = void(web, copy)
            agrees("918.50")
        void(web, voiding)
        adjust(web, "0", "-2", criterion="P.1")
        with example(web, address, file) as agrees:
            agrees("880.00")
        stopping.set()
    stopping.clear()
    with opening() as restored, served(restored.app) as address:
        restored.in_review()
        with example(restored, address, file) as agrees:
            agrees("928.50")
        stopping.set()


def test_the_example_keeps_a_stated_total_through_a_correction_and_an_itemising(
    review, tmp_path, monkeypatch
):
    monkeypatch.setattr(routes, "STOPPING", stopping := threading.Event())
    with served(review.app) as address, example(review, address, tmp_path / "totals.db") as agrees:
        wrong = adjust(review, "385", "390")
        adjust(review, "900", "923.5", criterion="TONG-DIEM")
        agrees("900.00")
        correct(review, wrong, "380", "390")
        agrees("900.00")
        adjust(review, "530.5", "540.5", criterion="I.2", itemises=True)
        agrees("900.00")
        adjust(review, "370", "380", itemises=False)
        agrees("890.00")
        stopping.set()


def answering_first(app, answers):
    """Return an application that gives the answers in a list, while there are any, for `app`."""

    async def answering(scope, receive, send):
        await (answers.pop(0) if answers and scope["type"] == "http" else app)(scope, receive, send)

    return answering


def test_the_example_asks_again_after_a_gateways_timeout(review, tmp_path, monkeypatch):
    monkeypatch.setattr(routes, "STOPPING", stopping := threading.Event())
    app = answering_first(review.app, [HTMLResponse("<h1>504 Gateway Time-out</h1>", 504)])
    with served(app) as address, example(review, address, tmp_path / "totals.db") as agrees:
        agrees("928.50")
        stopping.set()


def test_the_example_stops_at_a_damaged_event_and_keeps_its_copy(review, tmp_path):
    file, says = tmp_path / "totals.db", "sự kiện số 25 đã bị sửa"
    damaged = JSONResponse({"code": "damaged", "detail": says}, 423, {}, "application/problem+json")
    signed_in = os.environ | {"THIDUA_TOKEN": review.people.token("p-thanhtra")}
    with served(answering_first(review.app, [review.app, damaged])) as address:
        command = [sys.executable, "-I", CLONE / "examples/following.py", address, file]
        ended = subprocess.run(
            command, env=signed_in, capture_output=True, text=True, timeout=PATIENCE, check=False
        )
    assert (ended.returncode, ended.stderr) == (1, f"423: {says}\n")
    with closing(sqlite3.connect(file)) as copy:
        assert dict(copy.execute("select * from total")) == {STREAM: 92850}
        [(token,)] = copy.execute("select resume from bookmark")
    assert token.split(".")[1] == str(review.head)


def test_the_example_drops_lines_that_were_not_sent_again_and_keeps_the_councils_points(
    web, tmp_path, monkeypatch
):
    monkeypatch.setattr(routes, "STOPPING", stopping := threading.Event())
    web.submitted()
    record(web, f"{CARD}/returns", {"reason": "bộ tiêu chí mới"})
    criteria = [
        {"code": c, "name": c, "max": most, "type": kind, "scored_by": "SELF"}
        for c, most, kind in LEAVES[:2]
    ]
    issued = {"criteria": criteria, "document": PAPER, "reason": "bỏ điểm trừ"}
    record(web, "/v1/seasons/2024/clusters/C1/criteria/CHUNG/issues", issued)
    record(web, f"{CARD}/submissions", {"lines": LINES[:2]}, UNIT)
    with served(web.app) as address, example(web, address, tmp_path / "totals.db") as agrees:
        agrees("930.50")
        record(web, f"{CARD}/reviews", {})
        lines = [{"criterion": "I.1", "points": "370", "seen": "390"}]
        decided = {"lines": lines, "document": PAPER, "reason": "xét lại"}
        record(web, f"{CARD}/determinations", decided, "p-hoidong:HD:COUNCIL")
        adjust(web, "380", "370")
        agrees("910.50")
        stopping.set()
