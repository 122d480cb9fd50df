"""No route answers another question in silence: it refuses the parameters that it does not take."""

import re

import pytest
from fastapi.routing import APIRoute

from tests.api.office import ADJUSTED, CARD, HEAD


def test_every_route_refuses_an_unknown_parameter(fresh):
    routes = [r for r in fresh.app.routes if isinstance(r, APIRoute) and r.include_in_schema]
    assert len(routes) > 250
    signed_in = fresh.bearer("p-thanhtra")
    for route in routes:
        method, address = min(route.methods), re.sub(r"{.*?}", "1", route.path) + "?asof=25"
        response = fresh.client.request(method, address, headers=signed_in)
        assert response.status_code == 422, route.path
        (fault,) = response.json()["errors"]
        assert (fault["pointer"], fault["code"]) == ("/query/asof", "not-taken"), route.path


def test_a_route_takes_just_the_parameters_that_its_description_has(fresh):
    signed_in = fresh.bearer("p-thanhtra")
    for path, at in fresh.app.openapi()["paths"].items():
        if "get" in at and path.startswith("/v1/"):
            described = {p["name"] for p in at["get"].get("parameters", ()) if p["in"] == "query"}
            refused = fresh.client.get(re.sub(r"{.*?}", "1", path) + "?x=1", headers=signed_in)
            assert {*refused.json()["errors"][0]["expected"]} == described, path


@pytest.mark.parametrize(
    ("name", "nearest"), [("validon", "valid_on"), ("AS-OF", "as_of"), ("utm_source", None)]
)
def test_the_refusal_names_the_nearest_parameter(reviewed, name, nearest):
    response = reviewed.get(f"{CARD}?{name}=2024-12-10", prefer="handling=lenient")
    assert response.status_code == 422
    (fault,) = response.json()["errors"]
    assert re.findall(r"gần giống: (\w+)", fault["says"]) == ([nearest] if nearest else [])
    assert re.findall(r"Did you mean (\w+)", fault["says_en"]) == ([nearest] if nearest else [])


def test_a_second_value_of_a_parameter_that_takes_one_is_refused(reviewed):
    assert reviewed.get(f"{CARD}?as_of={reviewed.head}&valid_on=2024-12-20").status_code == 200
    response = reviewed.get(f"{CARD}?as_of=1&as_of={reviewed.head}")
    assert response.json()["errors"][0]["code"] == "duplicate"


@pytest.mark.parametrize("query", ["dry_run=true", "wiat=witnessed"])
def test_an_act_with_an_unknown_parameter_records_nothing(review, query):
    assert review.post(f"{CARD}/adjustments?{query}", ADJUSTED, HEAD).status_code == 422
    assert review.ledger.journal.head()[0] == review.head


@pytest.mark.parametrize(("query", "status"), [("limit=1", 422), ("after=0", 200)])
def test_a_snapshot_refuses_what_it_has_no_use_for(reviewed, query, status):
    assert reviewed.get(f"/v1/feeds/scores?valid_on=2024-12-20&{query}").status_code == status
