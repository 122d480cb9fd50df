"""`thidua load` stops at codes that a spreadsheet may have changed."""

import re

import pytest

from tests.cli.flat_years import loader, results
from tests.tables.saving import Typed, as_text, as_xlsx

ADJUSTMENT = {
    "unit": "09538", "criterion": "1.10", "to_points": "300", "day": "2024-12-05 14:30",
    "document": "Note 1", "reason": "Receipts missing",
}  # fmt: skip
TABLES = {
    "units": "unit,role\nOAK,HEAD\n09538,\n",
    "criteria": "criterion,max\n1,1000\n1.1,600\n1.10,400\n",
    "self_scores": "unit,criterion,points\nOAK,1.1,580\nOAK,1.10,350\n09538,1.1,560\n09538,1.10,390\n",
}


@pytest.fixture
def load(thidua, stand, tmp_path):
    """Return a function that loads a new folder of tables, given as text or as a workbook."""

    def load_tables(tables, *options, status=0):
        (folder := tmp_path / f"load-{len([*tmp_path.iterdir()])}").mkdir()
        for name, table in tables.items():
            if isinstance(table, str):
                (folder / f"{name}.csv").write_text(table, "utf-8")
            else:
                (folder / f"{name}.xlsx").write_bytes(table)
        return loader(thidua, stand)(folder, "--year", "2024", *options, status=status)

    return load_tables


def adjustment(criterion):
    row = [criterion if name == "criterion" else as_text(cell) for name, cell in ADJUSTMENT.items()]
    return {"adjustments": as_xlsx([[*map(as_text, ADJUSTMENT)], row])}


def test_a_code_without_its_zeros_adds_no_unit_beside_the_first_unless_a_person_says_so(load):
    twice = {**TABLES, "units": TABLES["units"] + "9538,\n"}
    assert "only in leading zeros" in load(twice, status=1)
    load(TABLES)
    stripped = {"units": TABLES["units"].replace("09538", "9538")}
    said = load(stripped, status=1)
    assert "from the code 09538 only in leading zeros" in said
    load(stripped, "--choose", re.search(r"--choose (\S+)", said)[1])


def test_a_criterion_that_lost_its_last_zero_is_named_with_the_cause(load):
    for name in ("criteria", "self_scores"):
        changed = {**TABLES, name: TABLES[name].replace("1.10", "1.1")}
        assert "may have changed 1.10 to 1.1" in load(changed, status=1)


@pytest.mark.resting
def test_a_number_that_may_be_two_of_the_ledgers_criteria_counts_only_if_its_format_tells(
    load, stand
):
    load(TABLES)
    said = load(adjustment(Typed(1.1, "General", "1.1")), status=1)
    assert "may be criterion 1.1 or 1.10" in said
    load(adjustment(Typed(1.1, "0.00", "1.10")))
    assert results(stand, ["09538"])["09538"][0] == 860
