"""Problems: whatever goes wrong is told as a problem, in Vietnamese, with what to do next."""

import re
from typing import get_args

import psycopg
import pytest
from psycopg.conninfo import conninfo_to_dict
from psycopg.sql import SQL, Identifier

from api import problems
from ledger.acts.act import ACTIONS
from ledger.aggregates.scorecard import CardStage
from ledger.aggregates.scorecard.stages import LOCKED_STAGES, next_command_towards
from ledger.kernel import refusals
from tests.api.office import ADJUSTED, CARD, HEAD
from tests.api.test_acts import problem
from tests.opening import open_ledger
from tests.server import CLONE


def test_the_guide_lists_every_code_with_its_status():
    classes = [kind for kind in vars(refusals).values() if "code" in getattr(kind, "__dict__", ())]
    classes = [kind for kind in classes if issubclass(kind, Exception)]
    made = [
        *(problems.problem_of_refusal(kind("")) for kind in classes),
        *(problems.problem(status, "") for status in problems.KINDS),
        problems.problem(503, "", kind=problems.CLOCK),
    ]
    guide = (CLONE / "docs/programmer/api.md").read_text("utf-8")
    listed = re.findall(r"(?m)^\| (\d{3}) \| `([a-z-]+)` \|", guide)
    assert sorted(listed) == sorted({(str(one.status), one.code) for one in made})


def test_the_guide_lists_every_code_and_field_of_a_fault():
    guide = (CLONE / "docs/programmer/api.md").read_text("utf-8")
    section = guide.partition("### The faults of a request")[2].partition("\n## ")[0]
    named = {*re.findall(r"`([a-z_-]+)`", section)}
    assert {*get_args(refusals.FaultCode)} <= named
    assert problems.FieldProblem.model_fields.keys() - named == {"says", "clause"}


def test_every_act_that_a_refusal_names_exists():
    named = {next_command_towards(stage, LOCKED_STAGES) for stage in CardStage} - {None}
    for file in (CLONE / "ledger").rglob("*.py"):
        named |= {*re.findall(r'first_act=[^,)"]*"([^"]+)"', file.read_text("utf-8"))}
    assert len(named) > 20
    assert named <= ACTIONS.keys()


def test_refusals_of_one_type_are_told_apart_by_their_codes(web):
    def code(key=None, **changed):
        headers = {"idempotency_key": key} if key else {}
        response = web.post(f"{CARD}/adjustments", ADJUSTED | changed, HEAD, **headers)
        return problem(response, 422, "refused")["code"]

    assert code() == "wrong-stage"
    web.in_review()
    assert code(points="401") == code(points="401", reason=None) == "out-of-range"
    assert code(reason=None) == code(documents=[]) == "missing-reason-or-document"
    assert code(reason=None, documents=[]) == "missing-reason-or-document"
    assert code(criterion="X.9") == "refused"
    web.done(web.post(f"{CARD}/adjustments", ADJUSTED, HEAD, idempotency_key="once"))
    assert code("once", points="380") == "key-reused"


def test_an_unknown_path_is_a_problem(fresh):
    problem(fresh.get("/v1/khong-co"), 404, "unknown")
    problem(fresh.get(f"{CARD}/"), 404, "unknown")


@pytest.mark.parametrize(("method", "path"), [("PUT", CARD), ("DELETE", "/v1/events/1")])
def test_another_method_is_a_problem(fresh, method, path):
    response = fresh.client.request(method, path, headers=fresh.bearer("p-thanhtra"))
    problem(response, 405, "method-not-allowed")
    assert response.headers["allow"] == "GET, HEAD"


def test_a_failure_of_the_program_tells_no_more_than_that(fresh, monkeypatch):
    def broken(*_: object) -> None:
        raise LookupError("secret")

    monkeypatch.setattr(fresh.ledger, "cut", broken)
    response = fresh.get("/v1/events")
    problem(response, 500, "internal")
    assert "secret" not in response.text


def away(response):
    problem(response, 503, "unavailable")
    assert int(response.headers["retry-after"]) > 0


@pytest.mark.slow
def test_a_database_that_is_away_is_a_503_until_it_is_back(web):
    """Nothing is half-recorded, and the same request sent again is recorded once."""
    web.in_review()
    base = conninfo_to_dict(web.stand.owner)
    name = base["dbname"]
    sent = web.writing(HEAD, idempotency_key="trong luc mat".replace(" ", "-"))
    with psycopg.connect(web.stand.owner, dbname="postgres", autocommit=True) as owner:
        owner.execute(SQL("alter database {} allow_connections false").format(Identifier(name)))
        owner.execute("select pg_terminate_backend(pid) from pg_stat_activity where datname = %s",
                      (name,))  # fmt: skip
        away(web.get("/readyz", None))
        away(web.client.post(f"{CARD}/adjustments", json=ADJUSTED, headers=sent))
        assert web.get("/healthz", None).status_code == 200
        owner.execute(SQL("alter database {} allow_connections true").format(Identifier(name)))
    responses = []
    while not responses or responses[-1].status_code == 503:
        response = web.client.post(f"{CARD}/adjustments", json=ADJUSTED, headers=sent)
        responses.append(response)
    assert responses[-1].status_code == 201, responses[-1].text
    assert web.client.post(f"{CARD}/adjustments", json=ADJUSTED, headers=sent).status_code == 200


def test_a_database_without_a_free_connection_is_a_503(web, monkeypatch):
    monkeypatch.setattr("ledger.journal.recorder.POOL_WAIT_SECONDS", 0.2)
    narrow = open_ledger(web.stand.service, pool=1)
    try:
        web.app.state.ledger = narrow
        narrow.today = web.ledger.today
        with narrow.reading():
            away(web.get("/v1/events"))
        assert web.get("/v1/events").status_code == 200
    finally:
        narrow.close()
