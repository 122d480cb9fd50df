"""However a folder came to its last state, it gives the results of loading that state afresh."""

from contextlib import contextmanager
from copy import deepcopy
from datetime import timedelta
from decimal import Decimal

import pytest

from ledger.kernel.events import standing as valid
from ledger.projections.cluster_result import award_history
from ledger.questions.awarding.award_register import award_register
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.cli.flat_years import FACTS, RATINGS, Year, december, loader, results
from tests.conftest import standing
from tests.seeds import rotating

BY_FILES = "--correct", "Mistyped", "--choose", "chon-theo-tep=co"
SEEDS = [0, *rotating(range(1, 8))]
CHANGES = ("criterion-adjusted", "reprimand-applied", "reprimand-reversed", "determined")


@pytest.fixture
def new_ledger(postgres, template, thidua, monkeypatch, tmp_path_factory):
    @contextmanager
    def opened():
        monkeypatch.setenv("THIDUA_DATA", str(tmp_path_factory.mktemp("data")))
        with standing(postgres, template) as stand:
            stand.ledger.today = lambda: december(31)
            yield stand, loader(thidua, stand)

    return opened


def answers(stand, year):
    """Return totals and verdicts by day, the awards, and the totals without each change."""
    ledger = stand.ledger
    by_day = [results(stand, year.totals, day) for day in (december(5), december(10), None)]
    awards = {
        (award.unit, award.level, award.status, len(award.faults))
        for award in award_register(ledger, "2024").awards
    }
    events = valid([*stand.journal.all()])
    verdicts = {
        (e.stream, e.facts.verdict.conclusion, e.facts.verdict.points, e.facts.contradicts)
        for unit in year.totals
        for e in valid(award_history(ledger.reckoning(), "2024", unit))
        if "award.decided" in e.topic
    }
    without = {}
    for event in (e for e in events if any(change in e.topic for change in CHANGES)):
        supposed = what_if(ledger, Scenario(season="2024", without=(event.position,)))
        line = getattr(event.facts, "lines", [event.facts])[0]
        totals = {unit.unit: unit.after.figure for unit in supposed.units if unit.changed}
        without[event.stream, event.on, line.criterion] = line.before, line.after, totals
    return by_day, awards, verdicts, without


def mistype(year):
    """Make one mistake in the tables, of a kind that leaves them loadable."""
    draw, tables = year.draw, year.tables
    table = draw.choice([name for name in (*FACTS, "adjustments", "self_scores") if tables[name]])
    row = draw.choice(rows := tables[table])
    kind = draw.choice(["value", "value", "day", "omitted", "invented"])
    if table == "self_scores":
        row["points"] += draw.choice([1, 2])
    elif table == "reprimands":
        row |= draw.choice([{"kind": "reminder"}, {"withdrawn_on": december(19)}])
    elif kind == "omitted" and rows[1:]:
        rows.remove(row)
    elif table == "awards":
        row["status"] = "REFUSED" if row["status"] == "GRANTED" else "GRANTED"
    elif table == "party_ratings":
        taken = {other["party_rating"] for other in rows if other["unit"] == row["unit"]}
        row["party_rating"] = draw.choice([level for level in RATINGS if level not in taken])
    elif kind == "value" or table == "council_decisions":
        row["to_points"] -= Decimal(draw.randrange(1, 40))
    else:
        line = [r for r in rows if (r["unit"], r["criterion"]) == (row["unit"], row["criterion"])]
        days = [d for d in map(december, range(2, 15)) if d not in {r["day"] for r in line}]
        if not row["reprimand"] and not any(r["reprimand"] for r in line):
            if kind == "invented":
                rows.append(row := row | {"to_points": row["to_points"] - 3, "document": "Draft"})
            row["day"] = draw.choice(days)


def small_year(seed):
    year = Year(seed, clusters=1, per_cluster=3)
    for row in year.tables["reprimands"]:
        row["withdrawn_on"] = ""
    return year


def afresh(new_ledger, year, folder):
    with new_ledger() as (stand, load):
        load(year.write(folder))
        return answers(stand, year)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_folder_that_is_corrected_to_and_fro_gives_the_results_of_its_last_state(
    new_ledger, tmp_path, seed
):
    right = small_year(seed)
    wrong = deepcopy(right)
    for _ in range(6):
        mistype(wrong)
    expected = [afresh(new_ledger, y, tmp_path / str(n)) for n, y in enumerate((right, wrong))]
    with new_ledger() as (stand, load):
        load(tmp_path / "0")
        for n in (1, 0):
            load(tmp_path / str(n), *BY_FILES)
            assert answers(stand, right) == expected[n]
        head = stand.journal.head()[0]
        load(tmp_path / "0")
        assert stand.journal.head()[0] == head


@pytest.mark.parametrize("seed", SEEDS)
def test_parts_in_any_order_give_the_results_of_the_whole_folder(new_ledger, tmp_path, seed):
    year = small_year(seed)
    for row in year.tables["reprimands"]:
        row["withdrawn_on"] = year.draw.choice(["", december(12) + timedelta(days=1)])
    expected = afresh(new_ledger, year, tmp_path / "whole")
    # A deduction needs its reprimand, so those come first.
    parts = {id(row): year.draw.randrange(3) for _, _, row in year.facts()}
    parts |= {id(row): 0 for row in year.tables["reprimands"]}
    with new_ledger() as (stand, load):
        for n in range(3):
            load(year.write(tmp_path / str(n), lambda row, n=n: parts[id(row)] == n))
        assert answers(stand, year) == expected
