"""Feeds as programs ask for them: filters, resume tokens, decimal commas and their description."""

import base64
import csv
import io
import json

import pytest
from jsonschema import Draft202012Validator

from api.routes.feeds import RESUME
from ledger.exports.reporting.feed_requests import SERVED
from ledger.questions.reporting.feed_files import FeedFormat, serialise_rows
from tests.api.office import ADJUSTED, CARD, HEAD
from tests.api.test_acts import problem

SCORES, FINDINGS = "/v1/feeds/scores", "/v1/feeds/findings"
AGAIN = "đọc lại từ đầu"


def criteria(response):
    assert response.status_code == 200, response.text
    return [row["criterion"] for row in response.json()["rows"]]


def cells(response):
    assert response.status_code == 200, response.text
    return list(csv.DictReader(io.StringIO(response.content.decode("utf-8-sig")), delimiter=";"))


@pytest.mark.parametrize("feed", SERVED)
@pytest.mark.parametrize("query", ["season=1999", "cluster=C9", "season=1999&format=csv"])
def test_a_season_or_cluster_that_does_not_exist_has_no_rows(reviewed, feed, query):
    problem(reviewed.get(f"/v1/feeds/{feed}?{query}"), 404, "unknown")


def test_the_next_page_keeps_the_filters_and_the_commas(reviewed):
    first = reviewed.get(f"{SCORES}?season=2024&cluster=C1&decimal=comma&limit=2")
    url = first.links["next"]["url"]
    assert "decimal=comma&season=2024&cluster=C1&resume=" in url
    rows = cells(first) + cells(reviewed.get(url))
    assert [(r["criterion"], r["self"]) for r in rows] == [
        ("I.1", "390,00"), ("I.2", "540,50"), ("P.1", "-2,00")
    ]  # fmt: skip
    assert cells(reviewed.get(f"{SCORES}?decimal=comma")) == rows


def test_a_program_may_send_its_after_again_with_the_link_to_the_next_page(reviewed):
    url = reviewed.get(f"{SCORES}?after=1&limit=2").links["next"]["url"]
    assert criteria(reviewed.get(f"{url}&after=1")) == ["P.1"]


def test_only_numbers_get_a_comma_and_no_cell_is_a_formula():
    row = {"code": "1.2", "points": "-1.20", "text": "=1;2", "none": None}
    form = FeedFormat("text/csv", has_decimal_comma=True)
    text = "".join(serialise_rows(form, tuple(row), [row], {"points", "none"}))
    assert text == '\ufeffcode;points;text;none\r\n1.2;-1,20;"\'=1;2";\r\n'


@pytest.mark.parametrize("feed", SERVED)
def test_an_unknown_parameter_is_refused(reviewed, feed):
    response = reviewed.get(f"/v1/feeds/{feed}?năm=2024&unit=PX03&season=2024")
    assert response.status_code == 422
    assert [e["pointer"] for e in response.json()["errors"]] == ["/query/năm", "/query/unit"]
    assert {"season", "cluster"} <= {*response.json()["errors"][0]["expected"]}


@pytest.mark.parametrize(
    ("address", "field"),
    [
        (f"{SCORES}?decimal=comma&format=json", "decimal"),
        (f"{SCORES}?cluster=C1&cluster=C2", "cluster"),
        (f"{SCORES}?resume=x", "resume"),
        (f"{SCORES}?resume=TOKEN&season=2024", "resume"),
        ("/v1/feeds/awards?resume=TOKEN", "resume"),
        (f"{SCORES}?resume=TOKEN&after=1", "after"),
        (f"{FINDINGS}?after=1", "after"),
    ],
)
def test_parameters_that_do_not_go_together_are_refused(reviewed, address, field):
    response = reviewed.get(address.replace("TOKEN", reviewed.get(SCORES).json()["resume"]))
    assert response.status_code == 422
    assert [e["pointer"] for e in response.json()["errors"]] == [f"/query/{field}"]


def test_a_day_gives_all_its_rows_and_is_not_read_in_parts(reviewed):
    first = reviewed.get(f"{SCORES}?limit=1").json()
    beside = f"after=3&resume={first['resume']}&cursor={first['next']}&limit=1"
    refused = reviewed.get(f"{SCORES}?valid_on=2024-12-31&{beside}")
    assert [e["pointer"] for e in refused.json()["errors"]] == [
        f"/query/{name}" for name in ("after", "resume", "cursor", "limit")
    ]
    response = reviewed.get(f"{SCORES}?valid_on=2024-12-31")
    assert criteria(response) == criteria(reviewed.get(SCORES))
    assert (RESUME in response.headers, response.links) == (False, {})
    assert criteria(reviewed.get(f"{SCORES}?valid_on=2023-12-31")) == []


def test_a_position_beyond_the_head_is_a_conflict(reviewed):
    beyond = reviewed.head + 1
    cursor = base64.urlsafe_b64encode(
        json.dumps([beyond, "2024", "PX03", "I.1", 1]).encode()
    ).decode()
    for query in (f"after={beyond}", f"after={beyond}&format=csv", f"cursor={cursor}"):
        response = reviewed.get(f"{SCORES}?{query}")
        assert (response.status_code, AGAIN in response.json()["detail"]) == (409, True)
    assert criteria(reviewed.get(f"{SCORES}?after={reviewed.head}")) == []


def test_every_answer_has_a_token_that_leads_to_what_is_not_read_yet(review):
    first = review.get(f"{SCORES}?limit=2")
    assert first.headers[RESUME] == first.json()["resume"]
    last = review.get(f"{SCORES}?resume={first.headers[RESUME]}")
    assert criteria(last) == criteria(review.get(f"{SCORES}?cursor={first.json()['next']}"))
    assert (criteria(last), last.json()["next"]) == (["P.1"], None)
    assert "P.1" in review.get(f"{SCORES}?format=csv&resume={first.headers[RESUME]}").text
    token = review.get(f"{SCORES}?format=csv").headers[RESUME]
    assert token == last.json()["resume"]
    assert criteria(review.get(f"{SCORES}?resume={token}")) == []
    review.done(review.post(f"{CARD}/adjustments", ADJUSTED, HEAD))
    assert criteria(review.get(f"{SCORES}?resume={token}")) == ["I.1"]
    beginning = review.get(f"{SCORES}?as_of=0").headers[RESUME]
    assert len(criteria(review.get(f"{SCORES}?resume={beginning}"))) == 3


def test_a_token_of_another_history_is_a_conflict_whatever_its_length(opening):
    """Two copies of one database go on apart, as a ledger and its restored backup do."""
    with opening() as lost:
        shared = lost.get(SCORES).headers[RESUME]
        lost.in_review()
        head = lost.ledger.journal.head()[0]
        token = lost.get(SCORES).headers[RESUME]
        link = lost.get(f"{SCORES}?limit=1").links["next"]["url"]
    with opening() as restored:

        def refused():
            addresses = (f"{SCORES}?resume={token}", f"{SCORES}?resume={token}&format=csv", link)
            answers = [restored.get(address) for address in addresses]
            return all(a.status_code == 409 and AGAIN in a.json()["detail"] for a in answers)

        assert refused()
        restored.in_review()
        assert restored.ledger.journal.head()[0] == head
        assert refused()
        restored.done(restored.post(f"{CARD}/adjustments", ADJUSTED, HEAD))
        assert refused()
        assert len(criteria(restored.get(f"{SCORES}?resume={shared}"))) == 3


@pytest.mark.parametrize(("cluster", "path"), [("", ""), ("&cluster=C1", "/clusters/C1")])
def test_findings_are_those_of_the_day_with_names(reviewed, cluster, path):
    counts = []
    for day in ("valid_on=2024-06-30", "season=2024", "valid_on=2025-03-01"):
        page = reviewed.get(f"{FINDINGS}?{day}{cluster}").json()
        told = reviewed.get(
            f"/v1/seasons/2024{path}/findings?{day.removeprefix('season=2024')}"
        ).json()
        same = ("finding", "cluster", "unit", "arose_on", "cured_on")
        assert [[row[c] for c in same] for row in page["rows"]] == [
            [finding[c] for c in same] for finding in told["findings"]
        ]
        assert (page["valid_on"], page["next"], page["resume"]) == (told["on"], None, None)
        counts.append(len(page["rows"]))
    assert 0 < counts[0] < counts[1] < counts[2]
    of_units = [row for row in page["rows"] if row["unit"]]
    assert of_units
    assert all(row["unit_name"] and row["cluster_name"] and row["council_name"] for row in of_units)
    assert len(cells(reviewed.get(f"{FINDINGS}?{day}{cluster}&decimal=comma"))) == counts[2]


@pytest.mark.parametrize("feed", SERVED)
def test_rows_are_as_their_schema_says(reviewed, app, feed):
    told = app.openapi()
    name = told["paths"]["/v1/feeds/{feed}"]["get"]["x-rows"][feed]["$ref"].rpartition("/")[2]
    schema = told["components"]["schemas"][name]
    assert schema["x-key"]
    assert all(column["description"] for column in schema["properties"].values())
    for row in reviewed.get(f"/v1/feeds/{feed}").json()["rows"]:
        assert list(row) == list(schema["properties"])
        Draft202012Validator(schema, format_checker=Draft202012Validator.FORMAT_CHECKER).validate(
            row
        )
