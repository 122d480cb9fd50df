"""The description of the interface (OpenAPI), as programs that make clients from it read it."""

import json
from collections import Counter

import pytest
from jsonschema import Draft202012Validator, FormatChecker

from api import contract
from api.app import create_app
from api.sign_in.identity import Identity
from api.sign_in.sessions import COOKIE, SECURE_COOKIE, BrowserSessions
from ledger.acts.act import ACTIONS
from ledger.acts.required_fields import Needed


@pytest.fixture(scope="module")
def told(app):
    return app.openapi()


@pytest.fixture
def new_app():
    return create_app(None, Identity([], BrowserSessions(), None))


@pytest.mark.slow
def test_it_is_served_without_computing_it_and_is_what_the_routes_give(new_app, monkeypatch):
    computed = json.loads(contract.description_text(new_app))
    monkeypatch.delattr(contract, "get_openapi")
    is_current = new_app.openapi() == computed  # too large for pytest's diff
    assert is_current, "run python -m ledger.docs"


@pytest.mark.slow
def test_a_route_that_a_program_adds_is_described_too(new_app):
    new_app.get("/v1/own")(lambda: None)
    assert "/v1/own" in new_app.openapi()["paths"]


def test_every_schema_has_a_name_of_its_own_and_no_name_of_a_module(told):
    schemas = told["components"]["schemas"]
    assert [name for name in schemas if "__" in name] == []
    assert {name: s.get("title", name) for name, s in schemas.items()} == {n: n for n in schemas}
    assert max(Counter(name.lower() for name in schemas).values()) == 1


def test_names_that_clients_have_in_their_source_stay(told):
    names = {"ComplaintMatter", "DisputeMatter", "DutyFinding"}
    names |= {"EligibilityFinding", "FigureStep", "LineageStep"}
    assert names <= set(told["components"]["schemas"])


def test_summaries_are_english_and_descriptions_keep_the_vietnamese_name(told):
    operations = {o["operationId"]: o for at in told["paths"].values() for o in at.values()}
    assert [name for name, o in operations.items() if not o["summary"].isascii()] == []
    assert operations["scorecard.return"]["summary"].startswith("Send the card back")
    for name, action in ACTIONS.items():
        assert operations[name]["description"].startswith(f"«{action.says}»")


def test_every_reference_leads_somewhere(told):
    written = json.dumps(told)
    named = {part.partition('"')[0] for part in written.split("#/components/schemas/")[1:]}
    assert named <= set(told["components"]["schemas"])


def examples_in(node, place=()):
    """Yield the place, schema and value of each example, in a schema or beside one."""
    if isinstance(node, list):
        node = dict(enumerate(node))
    if not isinstance(node, dict):
        return
    for key, part in node.items():
        if key not in {"example", "examples"} or place[-1] == "properties":
            yield from examples_in(part, (*place, key))
        elif key == "example":
            yield place, node.get("schema", node), part
        elif isinstance(part, dict):
            yield from ((place, node["schema"], named["value"]) for named in part.values())
        else:
            yield from ((place, node, value) for value in part)


def test_every_example_satisfies_its_schema(told):
    validator = Draft202012Validator(told, format_checker=FormatChecker())
    examples = [*examples_in(told)]
    faults = [
        (place, error.message)
        for place, schema, value in examples
        for error in validator.evolve(schema=schema).iter_errors(value)
    ]
    assert faults == []
    assert {"parameters", "requestBody", "schemas"} <= {key for at, *_ in examples for key in at}


def test_an_operation_that_takes_a_session_names_its_cookie_for_http_and_for_https(told):
    schemes = told["components"]["securitySchemes"]
    cookies = {
        frozenset(schemes[name].get("name") for way in ways for name in way) - {None}
        for operations in told["paths"].values()
        for operation in operations.values()
        if (ways := operation["security"])
    }
    assert cookies == {frozenset({COOKIE, SECURE_COOKIE})}


def test_what_an_act_always_needs_is_required(told):
    schemas, seen = told["components"]["schemas"], 0
    for action in ACTIONS.values():
        schema = schemas[action.body.__name__]
        for name, field in action.body.model_fields.items():
            always = any(isinstance(mark, Needed) for mark in field.metadata)
            assert (name in schema.get("required", [])) == (always or field.is_required())
            if always:
                seen += 1
                assert {"type": "null"} not in schema["properties"][name].get("anyOf", [])
    assert seen > 100


def test_headers_and_answers_without_content_are_described(told):
    def answers(path):
        return told["paths"][path]["get"]["responses"]

    card = answers("/v1/seasons/{season}/units/{unit}/scorecard")
    assert ("ETag" in card["200"]["headers"], "304" in card) == (True, True)
    for path in ("/v1/events", "/v1/feeds/{feed}"):
        assert "Link" in answers(path)["200"]["headers"]
    assert "304" in answers("/v1/files/{sha256}")
    stamp = answers("/v1/checkpoints/{size}/timestamp")["200"]["content"]
    assert stamp["application/timestamp-reply"]["schema"] == {"type": "string", "format": "binary"}


def test_a_count_that_a_ballot_leaves_out_is_described_as_nought(told):
    schemas = told["components"]["schemas"]
    for act in ("dispute.decide", "dispute.record-ballot"):
        sent = schemas[ACTIONS[act].body.__name__]["properties"]["ballot"]["anyOf"][0]
        counts = schemas[sent["$ref"].rpartition("/")[2]]["properties"]
        assert {counts[n]["default"] for n in ("votes_against", "abstained", "in_writing")} == {0}
