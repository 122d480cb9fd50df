"""A copy of a feed has no deleted rows at first, and is not carried over to another definition."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import duckdb
import pytest

from ledger.accounts.passes.secret import issue
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.questions.reporting.feed_definitions import catalogue
from ledger.questions.reporting.feeds import feed
from tests.api.office import ADJUSTED, CARD, FIRST, HEAD
from tests.log.trees import served

CHANGES, SCORES = "/v1/feeds/changes", "/v1/feeds/scores"
PIPELINE = Path(__file__).parents[2] / "examples" / "reporting" / "pipeline.py"


def adjust(web, seen, points):
    web.done(web.post(f"{CARD}/adjustments", {**ADJUSTED, "seen": seen, "points": points}, HEAD))
    return web.ledger.journal.head()[0]


def void(web, position):
    web.done(web.post(f"/v1/events/{position}/errors", {"reason": "ghi nhầm"}, HEAD))


def events(rows):
    return [(row["event"], row["deleted"]) for row in rows]


def test_a_first_download_has_no_deleted_row_on_any_page(review):
    for _ in range(3):
        void(review, adjust(review, "390", "300"))
    first = adjust(review, "390", "385")
    void(review, adjust(review, "385", "300"))
    second = adjust(review, "385", "380")
    wanted = [(first, False), (second, False)]

    assert events(review.get(CHANGES).json()["rows"]) == wanted
    assert events(map(json.loads, review.get(f"{CHANGES}?format=jsonl").iter_lines())) == wanted
    assert events(feed(review.ledger, "changes").rows) == wanted
    page = review.get(f"{CHANGES}?limit=1")
    last = review.get(page.links["next"]["url"])
    assert [events(p.json()["rows"]) for p in (page, last)] == [wanted[:1], wanted[1:]]
    assert "next" not in last.links


def test_a_reader_who_pages_on_or_resumes_learns_of_a_deleted_row(review):
    first = adjust(review, "390", "385")
    second = adjust(review, "385", "380")
    link, live_link = (
        review.get(f"{CHANGES}?limit=1{live}").links["next"]["url"].replace("limit=1", "limit=9")
        for live in ("", "&live=true")
    )
    token = review.get(CHANGES).json()["resume"]
    void(review, second)
    void(review, first)
    for address in link, f"{CHANGES}?resume={token}":
        assert sorted(events(review.get(address).json()["rows"])) == [(first, True), (second, True)]
    assert review.get(live_link).json()["rows"] == []


@pytest.mark.parametrize("query", ["", "&format=csv"])
def test_a_token_that_names_no_definition_is_a_conflict(reviewed, query):
    token = re.sub(r"v\d+\.", ".", reviewed.get(SCORES).json()["resume"], count=1)
    response = reviewed.get(f"{SCORES}?resume={token}{query}")
    assert response.status_code == 409
    assert "definition" in response.json()["detail_en"]


def test_a_changed_definition_ends_the_tokens_and_links_of_that_feed_alone(reviewed, monkeypatch):
    addresses = [
        *(f"{path}?resume={reviewed.get(path).json()['resume']}" for path in (CHANGES, SCORES)),
        reviewed.get(f"{SCORES}?limit=1").links["next"]["url"],
    ]
    monkeypatch.setitem(catalogue.VERSIONS, "scores", catalogue.VERSIONS["scores"] + 1)
    assert [reviewed.get(address).status_code for address in addresses] == [200, 409, 409]


@pytest.mark.resting
def test_the_example_pipeline_starts_afresh_after_a_conflict(review, monkeypatch, tmp_path):
    def loaded():
        subprocess.run([sys.executable, PIPELINE], cwd=tmp_path, env=env, check=True)
        with duckdb.connect(tmp_path / "thidua.duckdb") as duck:
            count = "select (select count(*) from feeds.changes), count(*) from feeds.scores"
            return duck.execute(count).fetchone()

    admin = Actor(person="p-quantri", body="TT", role=Role.ADMIN)
    review.ledger.journal.decide(
        RoleBinding, "role/p-quantri", lambda role: role.grant("TT", Role.ADMIN, from_day=FIRST),
        under=Mandate(by=admin, on=FIRST),
    )  # fmt: skip
    cut = adjust(review, "390", "385")
    with served(review.again().app) as address:
        env = os.environ | {"SO": address, "KHOA": issue(review.ledger, "dlt", by=admin).secret}
        assert loaded() == (1, 3)
        void(review, cut)
        monkeypatch.setitem(catalogue.VERSIONS, "changes", catalogue.VERSIONS["changes"] + 1)
        assert loaded() == (0, 3)
