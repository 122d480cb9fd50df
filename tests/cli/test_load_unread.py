"""Nothing that a folder states is lost: it is recorded, harmless, or stops the load until waived."""

import csv
import re
from datetime import date
from random import Random

import pytest
import xlsxwriter

from ledger.importing.flat_files.folder import read_folder
from ledger.questions.awarding.award_register import award_register
from ledger.tables.answers import Answers
from tests.cli.flat_years import Year, loader, results

BASE = {
    "units.csv": "unit,name,role\nOAK,Oak Ward,HEAD\nELM,Elm Ward,\nASH,Ash Ward,\n",
    "criteria.csv": "criterion,max\nI,600\nI.1,400\nI.2,200\nII,400\nII.1,250\nII.2,150\n",
    "self_scores.csv": "unit,I.1,I.2,II.1,II.2,Submitted On\nOAK,380,190,230,140,2024-12-01\n"
    "ELM,370,180,240,140,2024-12-02\nASH,360,170,230,130,2024-12-03\n",
}
CUT = "unit,criterion,to_points,day,document,reason\nELM,I.1,350,2024-12-05,Note 1,Late\n"


@pytest.fixture
def load(thidua, stand):
    return loader(thidua, stand)


@pytest.fixture
def base(tmp_path):
    (folder := tmp_path / "base").mkdir()
    for name, text in BASE.items():
        (folder / name).write_text(text)
    return folder


def read(stand, folder, *chosen):
    """Return the cells that would be recorded from a folder, and its faults."""
    answers = Answers(year="2024", chosen=chosen)
    found = read_folder(stand.ledger, folder, answers)
    season = found.read(answers)
    tables = (*found.season_tables, season.self_scores, *found.facts)
    faults = [*found.faults, *season.faults, *(f for table in found.facts for f in table.faults)]
    return [[row.cells for row in table.rows] for table in tables], faults


def rows_of(file):
    return [*csv.reader(file.read_text().splitlines())]


def save(file, rows):
    file.parent.mkdir(exist_ok=True)
    with file.open("w", newline="") as opened:
        csv.writer(opened).writerows(rows)


def save_book(file, sheets, hidden=()):
    with xlsxwriter.Workbook(file) as book:
        for name, rows in sheets.items():
            sheet = book.add_worksheet(name)
            for number, row in enumerate(rows):
                sheet.write_row(number, 0, row)
            if name in hidden:
                sheet.hide()


# Each change of a generated folder returns whether it must stop the load.


def column(heading, value_of, *, stops):
    def change(file, draw):
        header, *rows = rows_of(file)
        at, unit = draw.randrange(1, len(header) + 1), header.index("unit")
        cells = [heading, *(value_of(n, row[unit]) for n, row in enumerate(rows))]
        lines = zip([header, *rows], cells, strict=True)
        save(file, [[*row[:at], cell, *row[at:]] for row, cell in lines])
        return stops

    return change


def renamed(pattern):
    def change(file, _):
        file.rename(file.with_name(pattern.format(file.stem)))
        return False

    return change


def copied(pattern):
    def change(file, _):
        save(file.parent / pattern.format(file.stem), rows_of(file)[:2])
        return True

    return change


def hidden_sheet(file, _):
    rows = rows_of(file)
    file.unlink()
    save_book(file.with_suffix(".xlsm"), {"Now": rows, "More": rows}, hidden={"More"})
    return True


def one_workbook(file, _):
    tables = sorted(file.parent.glob("*.csv"))
    save_book(file.with_name("Year.xlsx"), {t.stem.title(): rows_of(t) for t in tables})
    for table in tables:
        table.unlink()
    return False


def last_row(text, *, stops):
    def change(file, _):
        rows = rows_of(file)
        save(file, [*rows, [text, *[""] * (len(rows[0]) - 1)]])
        return stops

    return change


CHANGES = {
    "days": column("checked", lambda n, _: "" if n else "2024-12-21", stops=True),
    "figures": column("extra", lambda n, _: f"{n * 7 % 5 + 1}.5", stops=True),
    "no heading": column("", lambda n, _: "" if n else "12", stops=True),
    "units": column("moved", lambda _, unit: "K0U1" if unit == "K0U0" else "K0U0", stops=True),
    "listed values": column("fate", lambda n, _: "" if n else "Withdrawn", stops=True),
    "running numbers": column("seq", lambda n, _: n + 1, stops=False),
    "own names": column("ward", lambda _, unit: f"Ward {unit}", stops=False),
    "free text": column("comment", lambda n, _: f"Seen on visit {n}", stops=False),
    "two suffixes": renamed("{}.csv.txt"),
    "longer name": renamed("Book 2024 - {}.csv"),
    "second file": copied("{} (2).csv"),
    "other name": copied("more.csv"),
    "subfolder": copied("late/{}.csv"),
    "hidden sheet": hidden_sheet,
    "one workbook": one_workbook,
    "signature": last_row("Prepared by the office", stops=False),
    "note on a unit": last_row("The row of K0U1 was withdrawn", stops=True),
}


@pytest.mark.parametrize("change", CHANGES)
def test_an_addition_changes_nothing_that_is_read_or_stops_until_waived(stand, tmp_path, change):
    for seed in range(3):
        draw = Random(f"{change} {seed}")  # noqa: S311 — seeded draws are no secrets
        folder = Year(draw.randrange(1000), clusters=1).write(tmp_path / str(seed))
        expected, _ = read(stand, folder)
        tables = ("adjustments", "party_ratings", "reprimands", "awards", "self_scores")
        files = [file for name in tables if (file := folder / f"{name}.csv").exists()]
        if change == "note on a unit":
            files.pop()  # Among self-scores it is a fault of the row, which cannot be waived.
        stops = CHANGES[change](files[-1] if seed == 0 else draw.choice(files), draw)
        _, faults = read(stand, folder)
        assert (bool(faults), all(fault.question for fault in faults)) == (stops, True), faults
        # The first answer to «which column has the points?» leaves the other column out.
        choices = {fault.question: dict(fault.asked.choices) for fault in faults}
        waivers = ((key, "khong" if "khong" in of else min(of)) for key, of in choices.items())
        assert read(stand, folder, *waivers) == (expected, [])


def test_an_unread_result_stops_the_load_and_can_be_named(stand, load, base):
    (base / "awards.csv").write_text(
        "unit,award,date,document,result\nELM,CITY_MERIT,2024-12-20,Decision 7,REFUSED\n"
    )
    answer = re.search(r"«result».*--choose (\S+=status)", load(base, "--year", 2024, status=1))
    load(base, "--year", 2024, "--choose", answer[1])
    assert [award.status for award in award_register(stand.ledger, "2024").awards] == ["REFUSED"]


def test_a_table_under_another_name_is_read_once_it_is_named(stand, base):
    (base / "cuts.csv").write_text(CUT)
    (fault,) = read(stand, base)[1]
    cells, faults = read(stand, base, (fault.question, "adjustments.csv"))
    assert (cells[-1][0]["to_points"], faults) == (350, [])


def test_a_missing_column_and_an_unread_one_are_told_at_once(stand, base):
    (base / "awards.csv").write_text("unit,award,date,paper,result\nELM,X,2024-12-20,D,REFUSED\n")
    result, paper, award = read(stand, base)[1]
    assert "status" in dict(result.asked.choices)
    assert "D" in dict(paper.asked.choices)
    assert (award.column, award.found) == ("level", "X")


def test_self_scores_with_a_column_for_each_criterion_load_with_their_days(stand, load, base):
    (base / "units.csv").write_text("id,code,role\n1,OAK,HEAD\n2,ELM,\n3,ASH,\n")
    load(base, "--year", 2024)
    sent = [event for event in stand.journal.all() if "self-score-submitted" in event.topic]
    assert sorted(event.on.day for event in sent) == [1, 2, 3]
    assert results(stand, ["ELM"])["ELM"][0] == 930
    assert "nothing new" in load(base, "--year", 2024)


def test_a_group_that_differs_from_its_rows_is_told_with_both_figures(load, base):
    lines = ("I,540", "I.1,370", "I.2,180", "II.1,240", "II.2,140")
    rows = "".join(f"ELM,{line}\n" for line in lines)
    (base / "self_scores.csv").write_text(f"unit,criterion,points\n{rows}")
    assert "sum 540.00, but its rows add up to 550.00" in load(base, "--year", 2024, status=1)


def test_a_unit_without_a_code_does_not_vanish(stand, base):
    (base / "units.csv").write_text("unit,role\nOAK,HEAD\nELM,\nASH,\nYew Ward,\n")
    assert [(fault.file, fault.line) for fault in read(stand, base)[1]] == [("units.csv", 5)]


def test_a_role_that_the_leaders_contradict_is_a_question(stand, base):
    (base / "leaders.csv").write_text("unit,role\nOAK,HEAD\n")
    assert read(stand, base)[1] == []
    (base / "leaders.csv").write_text("unit,role\nELM,HEAD\n")
    assert [(f.column, f.found) for f in read(stand, base)[1] if f.question] == [("role", "HEAD")]


@pytest.mark.parametrize(("proof", "month"), [("25/11/2024", 5), ("11/25/2024", 12)])
def test_one_clear_day_settles_the_order_for_the_folder(stand, base, proof, month):
    (base / "adjustments.csv").write_text(CUT.replace("2024-12-05", "12/05/2024"))
    (base / "reprimands.csv").write_text(f"unit,kind,date,document\nELM,reminder,{proof},R\n")
    cells, faults = read(stand, base)
    assert (cells[-1][0]["day"], faults) == (date(2024, month, 17 - month), [])


def test_files_that_contradict_each_other_on_the_order_are_named(stand, base):
    (base / "adjustments.csv").write_text(CUT.replace("2024-12-05", "12/15/2024"))
    (base / "reprimands.csv").write_text("unit,kind,date,document\nELM,reminder,25/11/2024,R\n")
    assert re.match("adjustments.csv.*reprimands.csv", str(read(stand, base)[1][0]))


@pytest.mark.resting
def test_a_load_lists_the_awards_that_the_register_faults(stand, load, tmp_path):
    year = Year(0, clusters=1)
    year.tables["awards"].clear()
    paper = {"decided_on": date(2024, 12, 20), "document": "Decision 77"}
    for unit in year.totals:
        year.add("awards", unit=unit, level="CITY_FLAG", **paper)
    folder = year.write(tmp_path / "year")
    said = [load(folder, "--dry-run"), load(folder)]
    awards = award_register(stand.ledger, "2024").awards
    faults = {award.unit: len(award.faults) for award in awards if award.faults}
    assert faults
    for output in said:
        listed = re.findall(r"· (\w+): CITY_FLAG, by Decision 77((?:\n    .*)+)", output)
        assert {unit: lines.count("\n") for unit, lines in listed} == faults
