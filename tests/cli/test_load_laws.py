"""The laws of `thidua load` over generated years, its cost, and a kill in the middle of it."""

import re
from collections import Counter
from contextlib import contextmanager
from hashlib import sha256
from operator import itemgetter

import psycopg
import pytest

from bench.calls import counting
from ledger.acts.series import ActSeries
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.scorecard import Scorecard
from ledger.importing.flat_files import loading
from ledger.inspection.signals.query import signals
from ledger.journal.journal import Journal
from ledger.kernel.events import standing as valid
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_season
from tests.api.office import Web
from tests.cli.flat_years import FACTS, SIGNED, Year, day_of, december, loader, results
from tests.conftest import standing
from tests.faults import killed
from tests.seeds import rotating

SEEDS = range(2)
IMPORTER = "import:PNV:STANDING_BODY"


@pytest.fixture
def new_ledger(postgres, template, thidua, monkeypatch, tmp_path_factory):
    """Return a context manager for an empty ledger, with the function that loads into it."""

    @contextmanager
    def opened():
        monkeypatch.setenv("THIDUA_DATA", str(tmp_path_factory.mktemp("data")))
        with standing(postgres, template) as stand:
            stand.ledger.today = lambda: december(31)
            yield stand, loader(thidua, stand)

    return opened


def head(stand):
    return stand.journal.head()[0]


def story(stand, year):
    """Return the results on several days, and each scorecard's kinds of events by day."""
    by_day = [results(stand, year.totals, day) for day in (december(5), december(10), None)]
    cards = (
        event for event in valid([*stand.journal.all()]) if event.stream.startswith("scorecard/")
    )
    return by_day, Counter((event.stream, event.on, event.topic) for event in cards)


def loaded_at_once(new_ledger, year, folder):
    with new_ledger() as (stand, load):
        load(year.write(folder))
        now = results(stand, year.totals)
        assert {unit: points for unit, (points, *_) in now.items()} == year.totals
        return story(stand, year)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_order_of_rows_matters_only_within_a_day(new_ledger, tmp_path, seed):
    year = Year(seed)
    expected = loaded_at_once(new_ledger, year, tmp_path / "in order")
    for rows in year.tables.values():
        year.draw.shuffle(rows)
    assert loaded_at_once(new_ledger, year, tmp_path / "shuffled") == expected


@pytest.mark.parametrize("seed", SEEDS)
def test_loading_in_portions_equals_loading_at_once(new_ledger, tmp_path, seed):
    year = Year(seed)
    expected = loaded_at_once(new_ledger, year, tmp_path / "whole")
    with new_ledger() as (stand, load):
        for last in map(december, (*sorted(year.draw.sample(range(1, 19), 2)), 31)):
            load(year.write(tmp_path / str(last), lambda row, last=last: day_of(row) <= last))
        assert story(stand, year) == expected
    with new_ledger() as (stand, load):
        units = year.draw.sample(sorted(year.totals), 3)
        gaps = [row for _, _, row in year.facts() if row["unit"] in units and "criterion" in row]
        gap = year.draw.choice(gaps)
        load(year.write(tmp_path / "with a gap", lambda row: row is not gap))
        load(tmp_path / "whole")
        assert story(stand, year) == expected


def account(stand, year):
    """Return the results, each day's totals, the notified totals, the findings and the signals."""
    ledger, typing = stand.ledger, ("BACKDATED", "OVERRIDE")
    return (
        results(stand, year.totals),
        [
            {row.unit: row.figure for row in standings(ledger, "2024", "K0", valid_on=day).rows}
            for day in map(december, range(1, 13))
        ],
        {e.stream: e.facts.total for e in valid([*stand.journal.all()]) if "notified" in e.topic},
        Counter((f.finding, f.unit) for f in findings_of_season(ledger, "2024").findings),
        Counter(
            (signal.signal, signal.units, signal.points)
            for signal in signals(ledger, "2024").signals
            if signal.signal not in typing
        ),
    )


@pytest.mark.parametrize("seed", [0, *rotating(range(1, 8))])
def test_a_formula_gives_one_account_whatever_the_order_of_rows_and_loads(
    new_ledger, tmp_path, seed
):
    year = Year(seed, clusters=1).score_against_leader()
    with new_ledger() as (stand, load):
        load(year.write(tmp_path / "in order"))
        expected = account(stand, year)
    for rows in year.tables.values():
        year.draw.shuffle(rows)
    with new_ledger() as (stand, load):
        load(year.write(tmp_path / "shuffled"))
        assert account(stand, year) == expected
    sent = year.tables["self_scores"]
    first = max((row for row in sent if row["on"] < december(9)), key=itemgetter("on", "unit"))
    sent[:] = [row for row in sent if row["unit"] != first["unit"]]
    with new_ledger() as (stand, load):
        load(year.write(tmp_path / "with a gap", lambda row: row["unit"] != first["unit"]))
        load(tmp_path / "shuffled")
        assert account(stand, year) == expected


def test_late_rows_go_before_a_notice_and_a_lock_that_commands_recorded(new_ledger, tmp_path):
    year, accounts = Year(1, clusters=1), []
    year.tables["council_decisions"].clear()
    late = year.draw.sample(year.tables["adjustments"], 3)
    whole = year.write(tmp_path / "whole")
    for first in (whole, year.write(tmp_path / "with gaps", lambda row: row not in late)):
        with new_ledger() as (stand, load):
            load(first)
            series = ActSeries(stand.ledger, loading.IMPORTER)
            head = {"on_behalf_of": "K0U0", "represented": "HEAD", "source": {"printed": "Note"}}
            table = [
                {"unit": unit, "opened": card.stage == "SUBMITTED", "completed": True}
                for unit, card in stand.ledger.states(Scorecard, "2024").items()
            ]
            meeting = {"meeting": "M1", "kind": "PREPARATORY"}
            agreed = {"meeting": "M1", "cards": [{"unit": unit} for unit in year.totals]}
            for act, day, fields in (
                ("cluster.adjust", 13, {"table": table}),
                (
                    "cluster.notify-results",
                    14,
                    {"addressees": [{"kind": "COUNCIL", "code": "HDTDKT"}]},
                ),
                ("meeting.hold", 15, meeting | {"present": [*year.totals], "chair": "K0U0"}),
                ("cluster.agree-scores", 15, agreed),
            ):
                series.put(act, season="2024", cluster="K0", on=december(day), **head, **fields)
            series.record_all((), ())
            load(whole)
            accounts.append(account(stand, year))
    assert accounts[0] == accounts[1]
    assert len(accounts[0][2]) == len(year.totals)


def test_a_fault_in_any_table_records_no_event(new_ledger, tmp_path):
    with new_ledger() as (stand, load):
        for seed, table in enumerate(("leaders", "self_scores", *FACTS)):
            year = Year(seed)
            row = year.draw.choice(rows := year.tables[table])
            row["unit"] = "NOWHERE"
            said = load(year.write(tmp_path / table), status=1)
            assert f"{table}.csv, row {rows.index(row) + 2}, column unit" in said
            assert head(stand) == 0


@pytest.mark.parametrize("seed", SEEDS)
def test_a_dry_run_records_nothing_and_lists_the_real_runs_events(new_ledger, tmp_path, seed):
    folder = Year(seed).write(tmp_path / "year")
    with new_ledger() as (stand, load):
        rehearsed = load(folder, "--dry-run")
        assert head(stand) == 0
        load(folder)
        listed = re.findall(r"(?m)^ *(\d+)  (\S+)  (\S+)  (\S+)$", rehearsed)
        assert listed == [
            (str(e.position), str(e.on), e.stream, e.topic) for e in stand.journal.all()
        ]
        assert len(listed) > 50


@pytest.mark.parametrize("seed", SEEDS)
def test_loaded_facts_give_the_results_of_the_same_acts_over_http(
    new_ledger, tmp_path, people, app, seed
):
    year = Year(seed)
    expected, _ = loaded_at_once(new_ledger, year, tmp_path / "whole")
    with new_ledger() as (stand, load):
        load(year.write(tmp_path / "no facts", lambda _: False))
        send_facts(Web(stand, people, app), year, (tmp_path / "whole" / SIGNED).read_bytes())
        assert story(stand, year)[0] == expected


def send_facts(web, year, signed):
    """Record a year's facts one by one, with the routes that a program would use."""
    headers = {**web.writing(IMPORTER), "Content-Type": "text/plain"}
    assert web.client.post("/v1/files", content=signed, headers=headers).is_success
    points = {(row["unit"], row["code"]): row["points"] for row in year.tables["self_scores"]}
    opened, ratings = set(), {}

    def post(path, **body):
        web.done(web.post(f"/v1/seasons/2024/{path}", {"on": str(day), **body}, IMPORTER))

    for day, table, row in year.facts():
        unit, paper = row["unit"], {"printed": row["document"], "date": str(day)}
        stated = {"document": paper, "reason": row.get("reason")}
        if table == "reprimands":
            listed = [{"code": "1", "document": paper, "kind": "PHE_BINH", "units": [unit]}]
            path, month = f"reprimand-batches/{unit}/forwardings", f"{day:%Y-%m}"
            post(path, month=month, sent_on=str(day), documents=listed, on_behalf_of="VAN-PHONG")
        elif table == "awards":
            decided = {
                "outcome": row["status"],
                "level": row["level"],
                "on_behalf_of": "CO-QUAN-CAP-TREN",
            }
            post(f"units/{unit}/award/decisions", **decided, **stated)
        elif table == "party_ratings":
            rater, level = (
                {"on_behalf_of": "CAP-UY", "rated_by": "The committee"},
                row["party_rating"],
            )
            if unit in ratings:
                organisations = web.ledger.states(PartyOrganisation).items()
                own = next(code for code, party in organisations if unit in party.units(day))
                path = f"party-organisations/{own}/rating-revisions"
                post(path, level=level, seen=ratings[unit], **rater, **stated)
            else:
                rated = {"ratings": [{"unit": unit, "level": level}], "status": "OFFICIAL"}
                post("party-ratings-of-units", document=paper, **rated, **rater)
            ratings[unit] = level
        else:
            card, code = f"units/{unit}/scorecard", row["criterion"]
            line = {"criterion": code, "points": str(row["to_points"])}
            line["seen"], points[unit, code] = str(points[unit, code]), row["to_points"]
            if table == "council_decisions":
                paper["file"] = sha256(signed).hexdigest()
                post(f"{card}/determinations", lines=[line], on_behalf_of="HDTDKT", **stated)
                continue
            head = {"on_behalf_of": year.heads[unit], "represented": "HEAD", "source": paper}
            if unit not in opened:
                post(f"{card}/reviews", **head)
                opened.add(unit)
            line |= {"reason": row["reason"], **head}
            if row["reprimand"]:
                post(f"{card}/reprimand-applications", batch=unit, document="1", **line)
            else:
                post(f"{card}/adjustments", documents=[paper], **line)


def calls_to_load(new_ledger, folder, year):
    """Return the rows of a year, and the calls to load it and to load it again."""
    year.write(folder)
    with new_ledger() as (_, load):
        spent = [Counter(), Counter()]
        for counts in spent:
            with counting(counts):
                load(folder)
    return sum(map(len, year.tables.values())), [counts["calls"] for counts in spent]


@pytest.mark.resting
def test_ten_times_the_rows_take_at_most_twelve_times_the_calls(new_ledger, tmp_path):
    _, (few_rows, few), (many_rows, many) = (
        calls_to_load(new_ledger, tmp_path / str(n), Year(0, clusters, per_cluster=7))
        for n, clusters in enumerate((1, 1, 10))  # The first run fills the caches.
    )
    assert many_rows > 8 * few_rows
    ratios = [(calls / many_rows) / (of / few_rows) for calls, of in zip(many, few, strict=True)]
    assert max(ratios) <= 1.2


def test_a_kill_leaves_everything_or_nothing(new_ledger, tmp_path):
    year = Year(0)
    expected = loaded_at_once(new_ledger, year, folder := tmp_path / "year")
    commit = (psycopg.Cursor, "execute", lambda _, query, *__: query == "commit")
    first_transaction = (Journal, "record", lambda journal, *_: type(journal) is Journal)
    with new_ledger() as (stand, load):
        killed(commit, "before", lambda: load(folder))
        assert head(stand) == 0
        killed(first_transaction, "after", lambda: load(folder))
        assert story(stand, year) == expected
        whole = head(stand)
        load(folder)
        assert head(stand) == whole
