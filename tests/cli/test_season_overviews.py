"""What `changes`, `standings`, `awards` and `explain` say of a loaded year."""

import json
import re

import pytest

from tests.cli.test_limits import nest_budget
from tests.cli.test_load import loaded, office

__all__ = ["loaded", "office"]


@pytest.mark.resting
def test_changes_are_listed_under_who_made_them(loaded):
    by_river, by_hill, by_council, foot = loaded.run("--lang", "en", "changes", "2024").split(
        "\n\n"
    )
    assert "A 480.00 → 430.00" in by_river
    assert "Tax receipts missing" in by_river
    assert [part.count("\n· ") for part in (by_river, by_hill, by_council)] == [5, 2, 1]
    assert foot.startswith("Net change by criterion:\n  A Budget: -45.01\n")
    assert by_council.splitlines()[0].endswith("cuts: 0 (0.00), raises: 1 (+5.00)")


@pytest.mark.resting
def test_changes_of_one_cluster_are_given_as_json(loaded):
    events = json.loads(loaded.run("changes", "2024", "--cluster", "HILL", "--json"))["events"]
    assert sorted(event["units"] for event in events) == [["ELDER"], ["GORSE"]]


def test_standings_give_each_units_change_and_party_rating_if_all_is_asked(loaded):
    said = loaded.run("--lang", "en", "standings", "2024", "RIVER", "--all")
    assert "Cedar Ward: -10.01 since the first score of 860.00; Party rating: excellent" in said


@pytest.mark.parametrize("stated", [[], ["BIRCH,G1,,400,2024-12-09,River note 7,Recounted,"]])
def test_a_group_is_explained_by_its_criteria_also_if_its_figure_was_stated(office, stated):
    nest_budget(office, 2)
    office.add("adjustments", *stated)
    office.load()
    said = office.run("--lang", "en", "explain", "2024", "BIRCH", "G1")
    assert "Budget" in said
    assert ("Recounted" in said) == bool(stated)


@pytest.mark.resting
def test_standings_without_a_cluster_are_those_of_each(loaded):
    each = (loaded.run("standings", "2024", cluster) + "\n" for cluster in ("HILL", "RIVER"))
    assert loaded.run("standings", "2024") == "".join(each)


def test_a_refused_award_is_shown_with_its_document_and_reason(office):
    rows = "unit,level,status,day,document,reason\nCEDAR,CITY_MERIT,REFUSED,2025-01-10,Decision 9,Too few points\n"
    (office.folder / "awards.csv").write_text(rows)
    office.load()
    assert "Decision 9; Too few points" in office.run("--lang", "en", "awards", "2024")


def test_criteria_that_share_only_their_code_are_summed_apart(office):
    office.edit("criteria", "HILL,C,,Reporting", "HILL,C,,Roads")
    office.load()
    *_, sums = office.run("--lang", "en", "changes", "2024").split("\n\n")
    assert re.findall(r"  C (\w+): (\S+)", sums) == [("Reporting", "-15.00"), ("Roads", "-5.00")]
