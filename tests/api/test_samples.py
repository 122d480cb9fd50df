"""A programmer who reads no Vietnamese: the samples work, and refusals say what to do in codes."""

from datetime import date

import pytest

from api.samples import FOUNDED_BY
from ledger.importing.season_files.founding import init
from tests.api.office import Web
from tests.opening import open_ledger


@pytest.fixture
def steps(app):
    """The samples as the description has them, in their order, each with its act."""
    found = {
        name: example | {"act": at["post"]["operationId"]}
        for at in app.openapi()["paths"].values()
        for body in at.get("post", {}).get("requestBody", {}).get("content", {}).values()
        for name, example in body.get("examples", {}).items()
    }
    return [found[name] for name in sorted(found)]


@pytest.fixture
def empty(stand, people, app):
    assert FOUNDED_BY == "thidua init demo:PNV --clerk --from 2024-01-01"
    owner = open_ledger(stand.owner)
    try:
        init(owner, person="demo", body="PNV", is_clerk=True, from_day=date(2024, 1, 1))
    finally:
        owner.close()
    return Web(stand, people, app)


def send(web, step, acting=None, **changed):
    body = {name: value for name, value in (step["value"] | changed).items() if value is not None}
    acting = f"demo:{acting or step['x-acting-as']}"
    return web.post(step["x-path"], body, acting)


def faults(response):
    """Return all that a refusal tells a program, by pointer."""
    assert response.status_code >= 400, response.text
    for_people = {"pointer", "says", "says_en", "clause"}
    return {
        error["pointer"]: {k: v for k, v in error.items() if k not in for_people}
        for error in response.json()["errors"]
    }


@pytest.mark.parametrize("today", [date(2024, 12, 20), date(2031, 6, 1)])
def test_the_samples_in_their_order_tell_a_whole_story(empty, steps, today):
    empty.ledger.today = lambda: today
    for step in steps:
        empty.done(send(empty, step))
    told = empty.get("/v1/seasons/2024/units/PA/eligibility", "demo").json()
    assert told["points"] == "910.00"


def test_standings_of_a_past_day_name_a_unit_that_was_registered_later(empty, steps):
    empty.ledger.today = lambda: date(2031, 6, 1)
    for step in steps:
        empty.done(send(empty, step))
    then = empty.get("/v1/seasons/2024/clusters/C1/standings?valid_on=2024-12-31", "demo").json()
    assert [row["name"] for row in then["rows"]] == ["Ward A", "Ward B"]


def test_an_act_that_comes_too_early_names_the_one_before_it(empty, steps):
    needs = {
        "cluster.assign-leadership": "criteria.issue",
        "criteria.issue": "scorecard.submit",
        "scorecard.submit": "scorecard.open-review scorecard.adjust",
        "scorecard.open-review": "scorecard.adjust scorecard.complete-review",
        "reprimand.forward": "scorecard.apply-reprimand",
        "dispute.escalate": "dispute.decide",
    }
    by_act = {step["act"]: step for step in steps}
    for step in steps:
        for later in needs.pop(step["act"], "").split():
            (fault,) = faults(send(empty, by_act[later])).values()
            assert fault["first_act"] == step["act"], later
        empty.done(send(empty, step))
    assert needs == {}
    too_late = send(empty, by_act["scorecard.open-review"]).json()
    assert (too_late["code"], "errors" in too_late) == ("wrong-stage", False)


NEEDED = {"code": "required-here"}
ROW = {"code": "I", "name": "All", "max": "1000", "type": "graded", "scored_by": "SELF"}
PAPER = {"code": "R1", "kind": "PHE_BINH", "units": ["PA"]}
MISTAKES = [
    ("unit.register", {"name": None, "nmae": "A"},
     {"/body/name": {"code": "required"}, "/body/nmae": {"code": "not-taken", "expected": ["name"]}}),
    ("criteria.issue", {"criteria": [{"code": "I", "name": "All", "max": "1000"}]},
     {"/body/criteria/0/type": NEEDED, "/body/criteria/0/scored_by": NEEDED}),
    ("criteria.issue", {"criteria": [ROW | {"max": "100"}]},
     {"/body/criteria": {"code": "wrong-sum", "minimum": "1000.00", "maximum": "1000.00"}}),
    ("scorecard.submit", {"acting": "VP:OFFICE"},
     {"/header/Acting-As": {"code": "not-allowed", "expected": ["MEMBER"]}}),
    ("scorecard.submit", {"acting": "QU:MEMBER"},
     {"/header/Acting-As": {"code": "not-allowed", "expected": ["MEMBER"], "first_act": "role.grant"}}),
    ("scorecard.submit", {"lines": [{"criterion": "I", "points": "601"}, {"criterion": "X", "points": "1"}]},
     {"/body/lines/0/points": {"code": "out-of-range", "minimum": "0.00", "maximum": "600.00"},
      "/body/lines/1": {"code": "unknown", "expected": ["I", "II"]},
      "/body/lines": {"code": "incomplete", "expected": ["II"]}}),
    ("scorecard.adjust", {"seen": None, "reason": None},
     {"/body/seen": NEEDED | {"current": "560.00"}, "/body/reason": {"code": "missing-reason-or-document"}}),
    ("scorecard.adjust", {"seen": "1"}, {"/body/seen": {"code": "conflict", "current": "560.00"}}),
    ("scorecard.adjust", {"seen": None, "with_deputy": "no"},
     {"/body/with_deputy": {"code": "invalid"}}),
    ("reprimand.forward", {"documents": [PAPER | {"document": {"printed": "Reprimand 412"}}]},
     {"/body/documents/0": NEEDED | {"expected": ["document/date"]}}),
    ("reprimand.forward", {"documents": None}, {"/body/documents": NEEDED}),
    ("scorecard.apply-reprimand", {"amount": None}, {"/body/amount": NEEDED}),
    ("party-rating.record", {"status": "FINAL"},
     {"/body/status": {"code": "invalid", "expected": ["PROVISIONAL", "OFFICIAL"]}}),
    ("reprimand.forward", {"sent_on": "2024-11-04"},
     {"/body/documents/0": {"code": "wrong-day", "maximum": "2024-11-04"}}),
    ("dispute.raise", {"criterion": None}, {"/body/criterion": NEEDED}),
    ("dispute.decide", {"effects": [{"unit": "PA", "criterion": "I", "points": "550"}]},
     {"/body/effects/0/seen": NEEDED | {"current": "530.00"}}),
    ("dispute.decide", {"effects": None, "outcome": "ACCEPTED"}, {"/body/effects": NEEDED}),
]  # fmt: skip


@pytest.mark.resting
def test_each_ordinary_mistake_is_told_in_codes_and_figures(empty, steps):
    told = {}
    for step in steps:
        for n, (act, changed, _) in enumerate(MISTAKES):
            if act == step["act"]:
                told[n] = faults(send(empty, step, **changed))
        empty.done(send(empty, step))
    assert told == {n: expected for n, (_, _, expected) in enumerate(MISTAKES)}
