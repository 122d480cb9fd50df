"""A feed as a file is whole, or it is no file at all: on the season of the ledger of format 1."""

import csv
import io
import json
import tracemalloc

import psycopg
import pytest

from ledger.operations import bootstrap
from ledger.questions.reporting import feed_files
from ledger.questions.reporting.feeds import whole_feed
from ledger.settings import Settings
from tests.api.office import Web
from tests.api.test_acts import problem
from tests.conftest import Stand
from tests.format_1.conftest import upgraded  # noqa: F401 — a fixture

pytestmark = pytest.mark.slow

CSV, LINES = "text/csv", "application/jsonl"
READER = "p-he-thong"
SCORES = 2_196


@pytest.fixture
def season(upgraded, app, people):  # noqa: F811 — the fixture of that name
    settings = Settings(_env_file=None, database_url=upgraded.owner, data=upgraded.data)
    service = bootstrap.prepare(upgraded.owner, settings)
    ledger = bootstrap.open_ledger(service, bootstrap.keyring(settings), pool=2)
    yield Web(Stand(upgraded.owner, service, ledger), people, app)
    ledger.close()


def asked(season, query="", **headers):
    return season.get(f"/v1/feeds/scores{query}", READER, **headers)


def lines_of(response):
    assert response.status_code == 200, response.text
    assert response.headers["content-length"] == str(len(response.content))
    return list(csv.DictReader(io.StringIO(response.content.decode("utf-8-sig"))))


@pytest.mark.parametrize(("query", "headers"), [("", {"Accept": CSV}), ("?format=csv", {})])
def test_a_spreadsheet_of_scores_has_every_row_and_says_as_of_when(season, query, headers):
    response = asked(season, query, **headers)
    assert len(lines_of(response)) == SCORES
    assert response.headers["ledger-position"] == str(season.head)
    assert f'"scores-{season.head}.csv"' in response.headers["content-disposition"]
    assert "next" not in response.links


def test_json_lines_are_whole_too_and_the_same_rows_as_page_by_page(season):
    whole = [json.loads(line) for line in asked(season, Accept=LINES).text.splitlines()]
    paged, path = [], "/v1/feeds/scores?limit=900&format=jsonl"
    while path:
        response = season.get(path, READER)
        paged += [json.loads(line) for line in response.text.splitlines()]
        path = response.links.get("next", {}).get("url")
    assert len(whole) == SCORES
    assert paged == whole


def test_json_and_whatever_has_a_limit_come_page_by_page(season):
    page = asked(season)
    assert len(page.json()["rows"]) == 1_000
    assert page.json()["next"]
    assert asked(season, "?format=json").json() == page.json()
    short = asked(season, "?format=csv&limit=10")
    assert len(lines_of(short)) == 10
    assert "format=csv" in short.links["next"]["url"]


def test_a_whole_file_of_an_earlier_position_is_what_was_known_then(season):
    then = lines_of(asked(season, "?format=csv&as_of=500"))
    assert 0 < len(then) < SCORES
    assert max(int(row["position"]) for row in then) <= 500


@pytest.mark.parametrize("feed", ["standings", "eligibility", "disagreements", "awards"])
@pytest.mark.rotates
def test_every_feed_comes_whole(season, feed):
    paged = season.get(f"/v1/feeds/{feed}?limit=5000", READER).json()["rows"]
    whole = season.get(f"/v1/feeds/{feed}", READER, Accept=LINES)
    assert [json.loads(line) for line in whole.text.splitlines()] == paged
    assert paged


@pytest.mark.parametrize("media_type", [CSV, LINES])
@pytest.mark.resting
def test_a_file_takes_no_more_memory_the_longer_it_is(season, media_type, monkeypatch):
    monkeypatch.setattr(feed_files, "MAX_BYTES_IN_MEMORY", 100_000)
    short, taken = written(season, media_type, seasons=range(2))
    long, taken_for_long = written(season, media_type, seasons=range(2, 8))
    assert short > feed_files.MAX_BYTES_IN_MEMORY
    assert long > 2 * short
    assert taken_for_long < 1.2 * taken


def written(season, media_type, seasons):
    """Copy the scores into more seasons; how long the file is then, and what writing it took."""
    others = "unit, criterion, type, max, scored_by, self, review, agreed, council, position"
    with psycopg.connect(season.stand.owner) as owner:
        owner.execute(
            f"insert into reading.score_line (season, {others})"
            f" select season || '-' || copy, {others} from reading.score_line,"
            " unnest(%s::int[]) copy where season = '2024'",
            (list(seasons),),
        )
    tracemalloc.start()
    try:
        with whole_feed(season.ledger, "scores") as whole:
            form = feed_files.FeedFormat(media_type)
            file = feed_files.spool_to_file(
                feed_files.serialise_rows(form, whole.columns, whole.rows)
            )
        file.file.close()
        return file.length, tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


def test_a_fault_on_the_way_is_an_error_and_never_half_a_file(season, monkeypatch):
    def broken(*_):
        yield "season,unit\r\n"
        raise psycopg.OperationalError("the connection is gone")

    monkeypatch.setattr("api.routes.feeds.serialise_rows", broken)
    problem(asked(season, "?format=csv"), 503, "unavailable")


@pytest.mark.parametrize(
    ("cell", "shown"),
    [
        ('=HYPERLINK("x")', '\'=HYPERLINK("x")'),
        ("+84", "'+84"),
        ("-1+2", "'-1+2"),
        ("@SUM(A1)", "'@SUM(A1)"),
        ("\tx", "'\tx"),
        ("-12.50", "-12.50"),
        ("I.1", "I.1"),
        (True, "true"),
        (None, ""),
    ],
)
def test_no_cell_is_a_formula_and_a_number_stays_one(cell, shown):
    form = feed_files.FeedFormat(CSV)
    text = "".join(feed_files.serialise_rows(form, ("a", "b"), [{"a": cell, "b": 1}]))
    rows = list(csv.reader(io.StringIO(text.removeprefix("\ufeff"), newline="")))
    assert rows == [["a", "b"], [shown, "1"]]
