"""A program finds the codes that other routes need: seasons, clusters, units, criteria, feeds."""

import pytest

from ledger.exports.reporting.feed_requests import SERVED
from tests.api.office import LEAVES, UNITS

CLERK = "p-thuongtruc:TT:STANDING_BODY"
CRITERIA = "/v1/seasons/2024/clusters/C1/criteria"


def test_the_lists_lead_from_a_season_to_its_criteria(fresh):
    (season,) = fresh.get("/v1/seasons").json()["seasons"]
    (cluster,) = fresh.get(f"/v1/clusters?season={season['season']}").json()["clusters"]
    assert (cluster["cluster"], cluster["head"], cluster["deputy"]) == ("C1", "PX01", "PX02")
    units = fresh.get("/v1/units").json()["units"]
    assert [(u["unit"], u["name"]) for u in units] == [(u, f"Phường {u}") for u in UNITS]
    assert [member for unit in units for member in unit["clusters"]] == cluster["members"]
    (table,) = fresh.get(CRITERIA).json()["sets"]
    assert (table["group"], table["version"], table["base_total"]) == ("CHUNG", 1, "1000.00")
    assert [(c["code"], c["type"]) for c in table["criteria"]] == [(c, t) for c, _, t in LEAVES]


def test_a_unit_is_listed_while_its_registration_stands_and_in_a_season_only_as_a_member(web):
    def codes(query=""):
        return [unit["unit"] for unit in web.get(f"/v1/units?{query}").json()["units"]]

    body = {"code": "PX04", "name": "Phường Mới", "kind": "WARD", "from_day": "2024-06-01"}
    position = web.done(web.post("/v1/units", body, CLERK)).json()["position"]
    assert codes() == [*UNITS, "PX04"]
    assert codes("season=2024") == codes(f"as_of={position - 1}") == [*UNITS]
    web.done(web.post(f"/v1/events/{position}/errors", {"reason": "ghi nhầm"}, CLERK))
    assert codes() == [*UNITS]


@pytest.mark.parametrize(
    "path",
    [
        "/v1/units?season=2030", "/v1/clusters?season=2030", CRITERIA.replace("C1", "C9"),
        CRITERIA.replace("2024", "2030"),
    ],
)  # fmt: skip
def test_a_list_of_what_does_not_exist_is_unknown(fresh, path):
    assert fresh.get(path).status_code == 404


def test_every_feed_is_listed_with_an_address_that_answers(fresh):
    feeds = fresh.get("/v1/feeds").json()["feeds"]
    assert [feed["name"] for feed in feeds] == [*SERVED]
    for feed in feeds:
        assert bool(fresh.get(feed["address"]).json()["resume"]) is feed["incremental"]


@pytest.mark.parametrize("name", ["seasons", "clusters", "units", "feeds", "topics"])
def test_only_people_with_a_role_get_a_list(fresh, name):
    assert fresh.get(f"/v1/{name}", "p-laai").status_code == 403
