"""The manual's three reports, run from its text on two ledgers, give the figures of «Báo cáo»."""

import re
from collections import Counter
from contextlib import chdir, closing
from decimal import Decimal

import duckdb
import psycopg
import pytest
from psycopg.conninfo import make_conninfo
from starlette.testclient import TestClient

from ledger.accounts.passes.secret import issue
from ledger.demo.persons import ADMIN, STANDING
from ledger.exports.reporting import access
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.kernel.actors import Actor, Role
from ledger.questions.awarding.award_register import award_register
from tests import server
from tests.demo.whole import whole_demo
from tests.exports.reporting.reading import role
from tests.pages.conftest import application

MANUAL = (server.CLONE / "docs" / "office" / "reporting.md").read_text("utf-8")
SECTION = MANUAL.partition("\n## Ba báo cáo mẫu\n")[2].partition("\n## ")[0]
QUERIES = re.findall(r"```sql\n(.*?)```", SECTION, re.DOTALL)
COUNTED = {"awards": "granted", "losses": "units", "clusters": "compared"}
"""The page's reports in the manual's order; a query has no row where this column would be 0."""
ON_REPORTS = dict(zip(COUNTED, QUERIES[::2], strict=True))
ON_FILES = dict(zip(COUNTED, QUERIES[1::2], strict=True))
LOGS = ("so-1", "so-2")
"""The demo feeds under two names, so every code occurs twice."""
SEASONS = ("2024", "NAM-NAY")
FIGURES = {"max", "average_lost", "compared_percent", "previous_percent", "change"}


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as demo:
        yield demo


@pytest.fixture(scope="module")
def program(ledger):
    """A client that has nothing but a reading pass."""
    by = Actor(person=ADMIN.id, body=STANDING, role=Role.ADMIN)
    client = TestClient(application(ledger))
    client.auth = ("x", issue(ledger, "DuckDB", by=by).secret)
    return client


@pytest.fixture(scope="module")
def reader(postgres, ledger):
    """A reader's address of a database that both ledgers feed."""
    with server.database(postgres) as owner:
        for log in LOGS:
            access.admit_writer(owner, log, writer := role())
            with closing(ReportKeeper(ledger, make_conninfo(owner, user=writer), log=log)) as one:
                one.catch_up()
        access.make_reader(owner, name := role())
        yield make_conninfo(owner, user=name)


@pytest.fixture(scope="module")
def folder(program, tmp_path_factory):
    """The files that the manual's loop downloads, for both ledgers."""
    folder = tmp_path_factory.mktemp("feeds")
    loop = r'for luong in ([\w ]+); do\n.* "\$SO(\S+)" .* -o "(\S+)"'
    feeds, address, path = re.search(loop, SECTION).groups()
    for feed in feeds.split():
        content = program.get(address.replace("$luong", feed)).raise_for_status().content
        for log in LOGS:
            file = folder / path.replace("$luong", feed).replace(LOGS[0], log)
            file.parent.mkdir(exist_ok=True)
            file.write_bytes(content)
    return folder


def expect_the_page(ledger, program, report, cursor):
    columns = [column[0] for column in cursor.description]
    shown = []
    for season in SEASONS:
        rules = ledger.regulations.by_id(award_register(ledger, season).regulation)
        answer = program.get(f"/v1/seasons/{season}/reports/{report}").raise_for_status().json()
        for row in answer["rows"]:
            if report == "awards":  # the page has an award's short name, the feeds its full one
                row["level_name"] = rules.award_name(row["level"])
            if row[COUNTED[report]]:
                shown += [{**row, "log": log, "season": season} for log in LOGS]
    assert len(shown) > len(LOGS)

    def counted(rows):
        return Counter(
            tuple(Decimal(str(row[c])) if c in FIGURES else row[c] for c in columns) for row in rows
        )

    queried = counted(dict(zip(columns, row, strict=True)) for row in cursor.fetchall())
    assert (queried - counted(shown), counted(shown) - queried) == ({}, {})


@pytest.mark.parametrize("report", COUNTED)
def test_one_query_on_reports_gives_the_figures_of_the_page(ledger, program, reader, report):
    with psycopg.connect(reader) as connection:
        expect_the_page(ledger, program, report, connection.execute(ON_REPORTS[report]))


@pytest.mark.parametrize("report", COUNTED)
def test_one_query_on_the_csv_feeds_gives_the_figures_of_the_page(ledger, program, folder, report):
    with chdir(folder), duckdb.connect(config={"autoinstall_known_extensions": False}) as database:
        expect_the_page(ledger, program, report, database.execute(ON_FILES[report]))
