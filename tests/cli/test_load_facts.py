"""What `thidua load` makes of authors, withdrawals, the order of one day, and corrected rows."""

from types import SimpleNamespace

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.importing.flat_files.loading import IMPORTER, FlatLoad
from ledger.importing.flat_files.row_comparison import RowComparison
from ledger.kernel.events import standing
from ledger.tables.answers import Answers
from tests.cli.flat_years import december, loader, results

CORRECT = "--correct", "Mistyped"
BY_FILES, BY_LEDGER = (("--choose", f"chon-theo-tep={answer}") for answer in ("co", "khong"))
BASE = {
    "units": "unit,role\nOAK,HEAD\nELM,\nASH,DEPUTY\n",
    "criteria": "criterion,max\nI,600\nII,400\n",
    "self_scores": "unit,criterion,points\nOAK,I,570\nOAK,II,370\nELM,I,550\nELM,II,380\n"
    "ASH,I,530\nASH,II,360\n",
}
CHANGES = "unit,criterion,to_points,day,document,reason"
LETTERS = "unit,kind,issued_on,document"


@pytest.fixture
def office(thidua, stand, tmp_path):
    folder = tmp_path / "year"
    folder.mkdir()

    def write(**tables):
        for name, text in (BASE | tables).items():
            (folder / f"{name}.csv").write_text(text)

    def load(*words, status=0, **tables):
        write(**tables)
        return loader(thidua, stand)(folder, "--year", "2024", *words, status=status)

    def total(unit, day=None):
        return results(stand, [unit], day and december(day))[unit][0]

    def events(topic):
        return [event for event in standing([*stand.journal.all()]) if topic in event.topic]

    return SimpleNamespace(folder=folder, write=write, load=load, total=total, events=events)


@pytest.mark.parametrize(("heading", "cell"), [("Adjusted By", "ASH"), ("by", "deputy")])
def test_the_deputys_cut_is_recorded_as_the_deputys(office, heading, cell):
    rows = (
        f"{CHANGES},{heading}\nOAK,I,565,2024-12-05,N1,Late,{cell}\nELM,I,540,2024-12-05,N1,Late,\n"
    )
    office.load(adjustments=rows)
    assert [event.whose for event in office.events("criterion-adjusted")] == ["ASH", "OAK"]
    assert "nothing new" in office.load(adjustments=rows)
    office.load(*CORRECT, adjustments=rows.replace("Late,\n", "Late,ASH\n"))
    assert [event.whose for event in office.events("criterion-adjusted")] == ["ASH", "ASH"]


def test_the_author_of_a_change_of_the_heads_own_points_is_not_guessed(office):
    said = office.load(status=1, adjustments=f"{CHANGES}\nOAK,I,565,2024-12-05,N1,Late\n")
    assert "OAK heads the cluster" in said
    said = office.load(status=1, adjustments=f"{CHANGES},by\nOAK,I,565,2024-12-05,N1,Late,ELM\n")
    assert "column by" in said
    assert "Accepted: OAK, ASH" in said


def test_a_reprimand_is_withdrawn_on_its_day_and_its_points_come_back(office, stand):
    letters = f"{LETTERS},withdrawn_on\nELM,reprimand,2024-11-05,11/VP,2024-12-08\n"
    letters += "ASH,reprimand,2024-11-05,11/VP,\n"
    rows = f"{CHANGES},reprimand\nELM,II,370,2024-12-05,N1,Reprimanded,11/VP\n"
    rows += "ELM,II,380,2024-12-09,N2,Withdrawn,Công văn số 11/VP\n"
    office.load(reprimands=letters, adjustments=rows)
    (batch,) = stand.ledger.states(ReprimandBatch, "2024").values()
    assert batch.remaining_units("1") == ("ASH",)
    assert [event.on for event in office.events("document-withdrawn")] == [december(8)]
    assert [office.total("ELM", day) for day in (5, 9)] == [920, 930]
    assert office.events("reprimand-reversed")
    assert "nothing new" in office.load()
    office.load(*CORRECT, reprimands=letters.replace("12-08", "12-07"))
    assert [event.on for event in office.events("document-withdrawn")] == [december(7)]
    assert office.total("ELM") == 930


@pytest.mark.parametrize(
    ("rows", "points"),
    [
        (["540,2024-12-05,N1,550", "530,2024-12-05,N2,540"], 530),
        (["530,2024-12-05,N2,540", "540,2024-12-05,N1,"], 530),
        (["530,2024-12-05,N2,", "540,2024-12-05,N1,550"], 530),
        (["545,2024-12-03,N0,", "540,2024-12-05,N1,", "530,2024-12-05,N2,"], 530),
        (
            ["530,2024-12-05,N2,", "540,2024-12-05,N1,", "545,2024-12-03,N0,", "546,2024-12-02,N,"],
            530,
        ),
        (["540,2024-12-05 09:00,N1,", "530,2024-12-05 15:30,N2,", "545,2024-12-03 10:00,N0,"], 530),
        (["545,2024-12-03,N0,", "530,2024-12-05T08:00Z,N2,", "540,2024-12-05 09:00,N1,"], 530),
    ],
)
def test_the_order_of_one_day_follows_from_the_file(office, rows, points):
    header = "unit,criterion,reason,to_points,day,document,from_points\n"
    office.load(adjustments=header + "".join(f"ELM,I,Late,{row}\n" for row in rows))
    assert office.total("ELM") == points + 380


@pytest.mark.resting
def test_the_order_of_one_day_is_asked_once_and_can_be_corrected(office):
    rows = f"{CHANGES}\nELM,I,540,2024-12-05,N1,Late\nELM,I,530,2024-12-05,N2,Late\n"
    rows += "ELM,I,545,2024-12-03,N0,A forgotten row is no sign that the file runs upwards\n"
    assert "Rows 2, 3 change the same thing" in office.load(status=1, adjustments=rows)
    up, down = (("--choose", f"chon-order-adjustments={way}") for way in ("up", "down"))
    office.load(*up)
    assert "nothing new" in office.load()
    assert "--correct REASON" in office.load(*down, status=1)
    assert office.total("ELM") == 920
    office.load(*down, *CORRECT)
    assert office.total("ELM") == 910


@pytest.mark.resting
def test_a_row_that_is_corrected_back_counts_again(office):
    for points in (350, 305, 350, 305):
        office.load(*CORRECT, adjustments=f"{CHANGES}\nELM,II,{points},2024-12-05,N1,Late\n")
        assert office.total("ELM") == 550 + points
    said = office.load(status=1, adjustments=f"{CHANGES}\nELM,II,350,2024-12-05,N1,Late\n")
    assert "--correct REASON" in said


def test_a_corrected_letter_moves_its_reprimand_to_the_other_unit(office, stand):
    office.load(reprimands=f"{LETTERS}\nELM,reprimand,2024-11-05,412/UBND-VP\n")
    office.write(reprimands=f"{LETTERS}\nASH,reprimand,2024-11-05,Công văn 412/UBND-VP\n")
    assert "(ELM, 412/UBND-VP)" in office.load(status=1)
    assert "--correct REASON" in office.load(*BY_FILES, status=1)
    office.load(*BY_FILES, *CORRECT)
    assert [e.facts.documents[0].units for e in office.events("batch-forwarded")] == [("ASH",)]


@pytest.mark.resting
def test_a_removed_row_is_kept_or_voided_as_the_user_says(office, stand):
    kept = f"{CHANGES}\nASH,I,520,2024-12-05,N1,Late\n"
    office.load(adjustments=f"{kept}ELM,I,540,2024-12-05,N1,Late\n")
    for words in ((), CORRECT):
        assert "No row lists 1 of" in office.load(*words, status=1, adjustments=kept)
    office.load(*BY_LEDGER)
    assert office.total("ELM") == 920
    office.load(*BY_FILES, *CORRECT)
    assert office.total("ELM") == 930
    assert stand.ledger.state(Scorecard, "2024", "ELM").stage is CardStage.SUBMITTED


def test_a_self_score_below_a_loaded_decision_is_corrected(office):
    (office.folder / "decision.pdf").write_bytes(b"%PDF-1.4 An invented decision.")
    decisions = f"{CHANGES},file\nELM,I,560,2024-12-16,D5,Proven,decision.pdf\n"
    office.load(council_decisions=decisions)
    office.load(*CORRECT, self_scores=BASE["self_scores"].replace("ELM,I,550", "ELM,I,545"))
    assert [office.total("ELM", day) for day in (15, 16)] == [925, 940]


@pytest.mark.parametrize("moment", ["__init__", "run"])
def test_a_load_that_another_overtakes_records_no_row_twice(office, stand, monkeypatch, moment):
    office.load()
    office.write(
        adjustments=f"{CHANGES}\nELM,I,540,2024-12-05,N1,Late\n",
        reprimands=f"{LETTERS}\nASH,reprimand,2024-11-05,11/VP\n",
    )
    step = getattr(RowComparison, moment)

    def overtaken(*arguments):
        monkeypatch.setattr(RowComparison, moment, step)
        FlatLoad(stand.ledger, office.folder, IMPORTER, Answers(year="2024")).record()
        return step(*arguments)

    monkeypatch.setattr(RowComparison, moment, overtaken)
    assert "nothing new" in office.load()
    assert len(office.events("criterion-adjusted")) == len(office.events("batch-forwarded")) == 1


def test_a_fact_that_an_act_corrected_outlives_a_late_row(office, stand):
    row = "ELM,I,505,2024-12-10,N2,Late\n"
    office.load(adjustments=f"{CHANGES}\n{row}")
    (loaded,) = office.events("criterion-adjusted")
    adjust(stand, "I", "510", "550", corrects={"position": loaded.position, "reason": "Typo"})
    office.load(*BY_LEDGER, adjustments=f"{CHANGES}\nELM,I,540,2024-12-05,N1,Late\n{row}")
    assert [office.total("ELM", day) for day in (5, 10)] == [920, 890]


@pytest.mark.resting
def test_a_fact_of_an_act_is_never_taken_for_a_removed_row(office, stand):
    office.load(adjustments=f"{CHANGES}\nELM,I,540,2024-12-05,N1,Late\n")
    adjust(stand, "II", "370", "380")
    for points in (535, 530):
        office.load(
            *CORRECT, *BY_FILES, adjustments=f"{CHANGES}\nELM,I,{points},2024-12-05,N1,Late\n"
        )
    assert office.total("ELM") == 900


def adjust(stand, criterion, points, seen, **more):
    paper = {"printed": "N2", "date": "2024-12-10"}
    body = ACTIONS["scorecard.adjust"].body(
        criterion=criterion, points=points, seen=seen, reason="Late", on="2024-12-10",
        documents=[paper], source=paper, on_behalf_of="OAK", **more,
    )  # fmt: skip
    put(stand.ledger, "scorecard.adjust", {"season": "2024", "unit": "ELM"}, body, by=IMPORTER)


@pytest.mark.resting
def test_a_cell_that_is_filled_or_emptied_later_is_a_correction(office):
    letters = f"{LETTERS},subject\nELM,reprimand,2024-11-05,11/VP,\n"
    rows = f"{CHANGES},reprimand\nELM,II,370,2024-12-05,N1,Late,\n"
    office.load(reprimands=letters, adjustments=rows)
    filled = {"reprimands": letters[:-1] + "Absent\n", "adjustments": rows[:-1] + "11/VP\n"}
    said = office.load(status=1, **filled)
    assert all(f"column {column}" in said for column in ("subject", "reprimand"))
    office.load(*CORRECT)
    assert [event.facts.before for event in office.events("reprimand-applied")] == [380]
    assert not office.events("criterion-adjusted")
    office.load(*CORRECT, adjustments=rows)
    assert not office.events("reprimand-applied")
    assert office.total("ELM") == 920


def test_a_total_that_follows_an_itemising_row_on_its_day_counts_last(office):
    rows = "ELM,TONG-DIEM,890,2024-12-01,M1,Agreed,\nELM,I,540,2024-12-10,N2,Late,no\n"
    office.load(adjustments=f"{CHANGES},itemises\n{rows}ELM,TONG-DIEM,875,2024-12-10,M2,Agreed,\n")
    assert office.total("ELM") == 875


def test_a_kept_fact_keeps_its_place_within_its_day(office):
    first, header = "ELM,I,540,2024-12-05,N1,Late,\n", f"{CHANGES},from_points\n"
    office.load(adjustments=f"{header}{first}ELM,I,530,2024-12-05,N2,Late,540\n")
    office.load(*BY_LEDGER, adjustments=f"{header}ELM,I,545,2024-12-03,N0,Late,\n{first}")
    assert office.total("ELM") == 910


def test_a_part_can_be_loaded_twice(office):
    office.load(adjustments=f"{CHANGES}\nELM,I,540,2024-12-05,N1,Late\n")
    office.load(adjustments=f"{CHANGES}\nASH,I,520,2024-12-06,N2,Late\n")
    assert "nothing new" in office.load()
