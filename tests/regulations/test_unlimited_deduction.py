"""A deduction without a limit, which is stored with the whole scale as its limit, in a workbook."""

from io import BytesIO

import openpyxl

from ledger.aggregates.criteria import Criterion
from ledger.exports.workbooks.results import cluster_results
from tests.acts.conftest import UNITS, member
from tests.importing.summary_check.summaries import passed
from tests.regulations.ward import SCHOOLS, SEASON, under


def test_the_results_give_no_maximum_to_a_deduction_without_a_limit(office):
    lines = [
        ("I", "graded", "100", "90"),
        ("II", "penalty", "5", "-2"),
        ("III", "penalty", "100", "-7"),
    ]
    criteria = tuple(
        Criterion(code=code, name=f"Tiêu chí {code}", max=most, type=kind, scored_by="SELF")
        for code, kind, most, _ in lines
    )
    ward, unit = under(office.stand, SCHOOLS, criteria), UNITS[0]
    scores = [{"criterion": code, "points": points} for code, _, _, points in lines]
    ward.put("scorecard.submit", member(unit), lines=scores, **ward.of(unit))

    results = cluster_results(office.stand.ledger, SEASON, "C1")
    sheet = openpyxl.load_workbook(BytesIO(results.workbook()))["Điểm theo tiêu chí"]
    maxima = {row[0]: row[2] for row in sheet.iter_rows(values_only=True)}
    assert [maxima[code] for code in ("I", "II", "III")] == [100, -5, None]
    passed(results)  # the summary check still reads it, and finds its sums right
