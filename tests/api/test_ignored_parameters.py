"""No route answers another question in silence: it names the parameters that it ignores."""

import re

import pytest
from fastapi.routing import APIRoute

from api.parameters import IGNORED
from tests.api.office import ADJUSTED, CARD, HEAD

STRICT = {"Prefer": "handling=strict"}


def test_every_route_names_an_unknown_parameter_or_refuses_it_on_request(fresh):
    routes = [r for r in fresh.app.routes if isinstance(r, APIRoute) and r.include_in_schema]
    assert len(routes) > 250
    signed_in = fresh.bearer("p-thanhtra")
    for route in routes:
        method, address = min(route.methods), re.sub(r"{.*?}", "1", route.path) + "?asof=25"
        lenient = fresh.client.request(method, address, headers=signed_in)
        assert lenient.headers.get(IGNORED) == "asof", route.path
        strict = fresh.client.request(method, address, headers=signed_in | STRICT)
        (fault,) = strict.json()["errors"]
        told = strict.status_code, fault["pointer"], fault["code"]
        assert told == (422, "/query/asof", "not-taken"), route.path


def test_a_route_takes_just_the_parameters_that_its_description_has(fresh):
    signed_in = fresh.bearer("p-thanhtra") | STRICT
    for path, at in fresh.app.openapi()["paths"].items():
        if "get" in at and path.startswith("/v1/"):
            described = {p["name"] for p in at["get"].get("parameters", ()) if p["in"] == "query"}
            refused = fresh.client.get(re.sub(r"{.*?}", "1", path) + "?x=1", headers=signed_in)
            assert {*refused.json()["errors"][0]["expected"]} == described, path


def test_what_a_route_takes_is_neither_named_nor_refused(reviewed):
    response = reviewed.get(f"{CARD}?as_of={reviewed.head}&valid_on=2024-12-20", **STRICT)
    assert (response.status_code, IGNORED in response.headers) == (200, False)


def test_a_second_value_of_a_parameter_that_takes_one_is_named_too(reviewed):
    address = f"{CARD}?as_of=1&as_of={reviewed.head}"
    assert reviewed.get(address).headers[IGNORED] == "as_of"
    assert reviewed.get(address, **STRICT).json()["errors"][0]["code"] == "duplicate"


def test_a_strict_act_with_a_misspelt_parameter_records_nothing(review):
    address = f"{CARD}/adjustments?wiat=witnessed"
    assert review.post(address, ADJUSTED, HEAD, prefer="wait=1, handling=strict").status_code == 422
    assert review.ledger.journal.head()[0] == review.head
    assert review.done(review.post(address, ADJUSTED, HEAD)).headers[IGNORED] == "wiat"


@pytest.mark.parametrize(
    ("lines", "status"),
    [
        (["handling=lenient, handling=strict"], 200),
        (["handling=lenient", "handling=strict"], 200),
        (["handling, handling=strict"], 200),
        (['note="a, handling=strict, b"'], 200),
        (["wait=1; handling=strict"], 200),
        (["handling=strict, handling=lenient"], 422),
        (["wait=1", 'Handling = "strict"; note=1', "handling=lenient"], 422),
        (['note="a\\", handling=lenient, b",, handling=strict'], 422),
    ],
)
@pytest.mark.parametrize(
    "address",
    [f"{CARD}?asof=1", "/v1/feeds/scores?valid_on=2024-12-20&limit=1", "/v1/events?after=9999"],
)
def test_the_first_preference_for_handling_counts(reviewed, address, lines, status):
    headers = [*reviewed.bearer("p-thanhtra").items(), *(("Prefer", line) for line in lines)]
    assert reviewed.client.get(address, headers=headers).status_code == status


@pytest.mark.parametrize(("query", "status"), [("limit=1", 422), ("after=0", 200)])
def test_a_strict_reader_is_refused_what_a_snapshot_has_no_use_for(reviewed, query, status):
    response = reviewed.get(f"/v1/feeds/scores?valid_on=2024-12-20&{query}", **STRICT)
    assert response.status_code == status
