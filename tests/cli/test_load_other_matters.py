"""`thidua load` asks whether a cut that names a reprimand is the deduction for it."""

import pytest

from ledger.aggregates.scorecard import Layer, Scorecard
from tests.cli.flat_years import loader

FOLDER = {
    "units": "unit,role\nOAK,HEAD\nELM,",
    "criteria": "criterion,max\nA,600\nB,400",
    "self_scores": "unit,criterion,points,day\n"
    + "".join(f"{u},{c},350,2024-12-01\n" for u in ("OAK", "ELM") for c in "AB"),
    "reprimands": "unit,kind,issued_on,document\nELM,reprimand,2024-09-18,412/UBND-VP",
}
HEADINGS = "unit,criterion,to_points,day,document,reason,reprimand\n"


@pytest.mark.parametrize(("named_on", "applied_on"), [(5, 6), (6, 5)])
def test_a_cut_that_names_a_deducted_reprimand_needs_an_answer(
    thidua, stand, tmp_path, named_on, applied_on
):
    load, folder = loader(thidua, stand), tmp_path / "year"
    folder.mkdir()

    def written(answer):
        adjustments = (
            f"{HEADINGS}ELM,A,345,2024-12-0{named_on},Minutes 1,See letter 412/UBND-VP,{answer}\n"
            f"ELM,B,345,2024-12-0{applied_on},Minutes 2,Late report,412/UBND-VP"
        )
        for name, text in (FOLDER | {"adjustments": adjustments}).items():
            (folder / f"{name}.csv").write_text(text, "utf-8")
        return folder

    assert "Is this the same deduction?" in " ".join(
        load(written(""), "--year", "2024", status=1).split()
    )
    load(written("no"), "--year", "2024")
    head = stand.journal.head()
    load(folder, "--year", "2024")
    assert stand.journal.head() == head
    assert stand.ledger.state(Scorecard, "2024", "ELM").total_and_missing(Layer.AGREED)[0] == 690
