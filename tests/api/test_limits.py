"""Limits on a request: every list has one, and a refusal lists a hundred faults."""

import json

import pytest

from ledger.acts.act import ACTIONS
from ledger.kernel.json_input import FaultyInput, long_lists, parse_strictly
from ledger.rulebook.assessments import assess_input
from tests.api.office import CARD, LINES, UNIT

CASE = {"points": "900.00", "requested": "CITY_FLAG"}
MATTER = {"leader": False, "form": "REPRIMAND"}


def assessed(web, **more):
    return web.client.post("/v1/assessments", json={**CASE, **more})


def lists(schema, schemas):
    """Every list in a schema of the description."""
    if isinstance(schema, dict):
        if "$ref" in schema:
            yield from lists(schemas[schema["$ref"].split("/")[-1]], schemas)
        if schema.get("type") == "array":
            yield schema
        schema = list(schema.values())
    for part in schema if isinstance(schema, list) else ():
        yield from lists(part, schemas)


def test_the_description_states_a_limit_for_every_list_in_a_request(app):
    description = app.openapi()
    bodies = [o.get("requestBody") for path in description["paths"].values() for o in path.values()]
    found = list(lists(bodies, description["components"]["schemas"]))
    assert len(found) > 100
    assert [listed for listed in found if "maxItems" not in listed] == []


def test_every_list_of_every_act_is_refused_just_above_the_limit_that_is_described(app):
    description = app.openapi()
    schemas, tried = description["components"]["schemas"], 0
    for action in ACTIONS.values():
        path = action.path.replace("{body}", "{body_code}")
        body = description["paths"][f"/v1/{path}"]["post"]["requestBody"]
        named = body["content"]["application/json"]["schema"]["$ref"].split("/")[-1]
        for name, field in schemas[named]["properties"].items():
            for listed in (s for s in field.get("anyOf", [field]) if s.get("type") == "array"):
                most = listed["maxItems"]
                assert long_lists(action.body, {name: [0] * most}) == []
                with pytest.raises(FaultyInput, match=f"{name}: không được quá {most} mục"):
                    parse_strictly(action.body, json.dumps({name: [0] * (most + 1)}))
                tried += 1
    assert tried > 50


def test_a_list_of_two_thousand_entries_is_read_and_one_more_is_not(fresh):
    assert assessed(fresh, disciplines=[MATTER] * 2000).status_code == 200
    refused = assessed(fresh, disciplines=[MATTER] * 2001)
    assert refused.json()["errors"] == [
        {
            "pointer": "/body/disciplines",
            "code": "invalid",
            "says": "không được quá 2000 mục",
            "says_en": "Send at most 2000 entries.",
        }
    ]


def test_a_list_that_is_too_long_is_one_fault_and_the_others_are_told_with_it(fresh):
    refused = assessed(fresh, inspections=[{}] * 400_000, points=900)
    assert refused.status_code == 422
    assert [e["pointer"] for e in refused.json()["errors"]] == ["/body/inspections", "/body/points"]


def test_a_list_within_a_list_has_its_limit(fresh):
    lines = [LINES[0], {**LINES[1], "evidence": [{}] * 2001}]
    refused = fresh.post(f"{CARD}/submissions", {"lines": lines}, UNIT)
    assert refused.json()["errors"][0] == {
        "pointer": "/body/lines/1/evidence",
        "code": "invalid",
        "says": "không được quá 2000 mục",
        "says_en": "Send at most 2000 entries.",
    }


@pytest.mark.parametrize(
    "body",
    [{"lines": [{"evidence": [{}] * 500}] * 500}, {f"{n}": 0 for n in range(100_001)}],
    ids=["lists that multiply", "unknown fields"],
)
def test_a_request_has_at_most_a_hundred_thousand_values(fresh, body):
    (fault,) = fresh.post(f"{CARD}/submissions", body, UNIT).json()["errors"]
    assert "quá 100000 giá trị" in fault["says"]


def test_a_file_for_the_command_has_the_same_limit():
    with pytest.raises(FaultyInput) as faulty:
        assess_input(json.dumps({**CASE, "inspections": [{}] * 2001}).encode())
    assert str(faulty.value) == "dòng 1, trường inspections: không được quá 2000 mục"


@pytest.mark.parametrize(("faults", "more"), [(100, None), (101, 1), (2000, 1900)])
def test_a_refusal_lists_the_first_hundred_faults_and_counts_the_rest(fresh, faults, more):
    refused = assessed(fresh, shortcomings=[{}] * faults).json()
    assert [e["pointer"] for e in refused["errors"]] == [
        f"/body/shortcomings/{n}/kind" for n in range(100)
    ]
    assert refused.get("more_errors") == more
    assert refused["detail"].startswith(f"{faults} chỗ chưa đúng")


def test_the_refusals_of_the_rules_are_counted_likewise(fresh):
    unknown = [{"criterion": f"X.{n}", "points": "1"} for n in range(150)]
    refused = fresh.post(f"{CARD}/submissions", {"lines": [*LINES, *unknown]}, UNIT).json()
    assert (len(refused["errors"]), refused["more_errors"]) == (100, 50)


def test_a_stored_event_loads_whatever_the_length_of_its_lists(fresh):
    (issued,) = fresh.ledger.journal.history("criteria/2024/C1/CHUNG")
    stored = {**issued.facts.model_dump(mode="json"), "units": [f"U{n}" for n in range(2001)]}
    assert len(type(issued.facts).model_validate_json(json.dumps(stored)).units) == 2001
