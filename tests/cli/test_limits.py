"""Input beyond a limit is refused briefly, and long work shows progress only on a terminal."""

import csv
import json
import sys

import openpyxl
import pytest
from openpyxl.styles import Font

from ledger.rulebook import scale
from tests.cli.test_load import TOTALS, loaded, office

__all__ = ["loaded", "office"]


def nest_budget(office, levels):
    """Put RIVER's criterion A at the bottom of so many levels."""
    parents = ["", *(f"G{level}" for level in range(1, levels))]
    groups = [f"RIVER,G{n + 1},{above},Group,500,," for n, above in enumerate(parents[:-1])]
    office.edit("criteria", "RIVER,A,,", "\n".join([*groups, f"RIVER,A,{parents[-1]},"]))


@pytest.mark.resting
def test_criteria_beyond_the_deepest_level_are_refused(office):
    nest_budget(office, 2000)
    said = office.refused()
    assert "at most 30 levels" in said
    assert len(said.splitlines()) < 5


@pytest.mark.parametrize("levels", [30, pytest.param(1200, marks=pytest.mark.slow)])
def test_stored_criteria_of_any_depth_are_exported(office, monkeypatch, tmp_path, levels):
    nest_budget(office, levels)
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(scale, "MOST_LEVELS", levels)
        office.load()
    assert office.totals() == TOTALS
    monkeypatch.chdir(tmp_path)
    office.run("results", "2024")
    office.run("self-score-form", "2024", "--cluster", "RIVER")
    assert "440" in office.run("explain", "2024", "ALDER", "G1")
    assert [*tmp_path.rglob("*.xlsx")]


@pytest.mark.parametrize(
    "row", ["ALDER,B,,many,2024-12-05,Note {},Why,", "NO{},B,,1,2024-12-05,N,W,"]
)
@pytest.mark.resting
def test_a_hundred_faults_are_listed_and_the_rest_counted(office, row):
    office.add("adjustments", *map(row.format, range(5000)))
    *faults, count = office.refused().splitlines()
    assert len(faults) == 100
    assert "The first 100 are listed." in count


def test_checking_stops_at_a_thousand_unknown_units(office):
    office.add("self_scores", *(f"U{number},A,5" for number in range(3000)))
    first, *_, count = office.refused().splitlines()
    assert "Checking stopped after 1000 faults, with 2000 rows to go." in first
    assert count.startswith("Faults: 1000+.")


def test_a_reason_that_is_too_long_is_refused_with_the_limit(office):
    office.add("adjustments", f"BIRCH,A,,400,2024-12-09,River note 7,{'x' * 4001},")
    assert "The text has more than 4000 characters." in office.refused()


@pytest.mark.resting
def test_empty_formatted_rows_change_nothing_and_keep_the_numbers_of_later_rows(office):
    book, table = openpyxl.Workbook(), office.folder / "adjustments.csv"
    *rows, last = csv.reader(table.read_text().splitlines())
    table.unlink()
    for row in rows:
        book.active.append(row)
    for number in range(len(rows) + 1, 3000):
        book.active.cell(number, 1).font = Font(bold=True)
    book.active.append(last)
    book.active.row_dimensions[3000].hidden = True
    book.save(table.with_suffix(".xlsx"))
    assert "3000" in office.refused(), "the hidden row is asked about"
    book.active.row_dimensions[3000].hidden = False
    book.save(table.with_suffix(".xlsx"))
    office.load()
    assert office.totals() == TOTALS


@pytest.mark.parametrize("is_terminal", [False, True])
def test_progress_is_drawn_only_on_a_terminal(office, monkeypatch, is_terminal):
    monkeypatch.setattr(sys.stderr, "isatty", lambda: is_terminal)
    for said in office.load(), office.run("rebuild"):
        assert ("100%" in said, "\r" in said) == (is_terminal, is_terminal)


def test_a_document_that_an_adjustment_cites_is_not_given_the_day_of_the_adjustment(loaded):
    lines = json.loads(loaded.run("explain", "2024", "ALDER", "A", "--json"))["lines"]
    adjusted = [step for step in lines[0]["steps"] if step["layer"] == "REVIEW"]
    assert {document["date"] for step in adjusted for document in step["documents"]} == {None}
