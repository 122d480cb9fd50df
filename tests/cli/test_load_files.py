"""The folders that `thidua load` reads: the sample, smaller ones, spreadsheets' files, mistakes."""

import csv
import re
from datetime import date
from types import SimpleNamespace

import pytest
import xlsxwriter

from ledger.demo.season_files import write_example
from ledger.importing.flat_files.folder import LAYOUTS, read_folder
from ledger.tables.answers import NOTHING_ANSWERED
from tests.cli.flat_years import loader, results
from tests.cli.readme import OWN_DATA, is_shown, readme_sessions
from tests.server import CLONE

TOTALS = {
    "DOGWOOD": "980.00", "BIRCH": "935.50", "ALDER": "900.00", "CEDAR": "849.99",
    "ELDER": "905.00", "FERN": "902.00", "GORSE": "885.00",
}  # fmt: skip


@pytest.fixture
def folder(tmp_path):
    write_example(tmp_path / "year", flat=True)
    return tmp_path / "year"


@pytest.fixture
def load(thidua, stand):
    return loader(thidua, stand)


def totals(stand, units=TOTALS):
    return {unit: str(points) for unit, (points, *_) in results(stand, units).items()}


def edit(file, old, new):
    text = file.read_text("utf-8")
    assert old in text
    file.write_text(text.replace(old, new, 1), "utf-8")


def test_the_readme_shows_what_its_commands_print(thidua, stand, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    sessions = readme_sessions(OWN_DATA)
    assert len(sessions) == 3
    for words, shown in sessions:
        status, *said = thidua(SimpleNamespace(stand=stand), *words)
        assert (status, is_shown(shown, "".join(said))) == (0, True), said
    assert totals(stand) == TOTALS
    assert "invented" in (tmp_path / "my-year/README.md").read_text("utf-8")


def test_the_guide_names_every_file_and_column():
    guide = (CLONE / "docs/programmer/commands.md").read_text("utf-8")
    for layout in LAYOUTS:
        row = re.search(rf"(?m)^\| `{layout.file}` \|.*", guide)[0]
        assert [c.name for c in layout.columns if f"`{c.name}`" not in row] == [], layout.file


# Files as spreadsheets save them


def as_csv(file, rows):
    """Save with semicolons, decimal commas, a BOM, empty rows, and in other letter case."""
    rows = [[re.sub(r"^(\d+)\.(\d+)$", r"\1,\2", cell) for cell in row] for row in rows]
    with file.with_name(file.name.upper()).open("w", encoding="utf-8-sig", newline="") as saved:
        empty = [""] * len(rows[0])
        csv.writer(saved, delimiter=";").writerows([rows[0], empty, *rows[1:], [], empty])


def as_workbook(file, rows):
    """Save with cells for dates and numbers."""
    with xlsxwriter.Workbook(file.with_name(f"{file.stem.title()}.xlsx")) as book:
        sheet, as_day = book.add_worksheet(), book.add_format({"num_format": "mm/dd/yy"})
        for n, row in enumerate(rows):
            for at, cell in enumerate(row):
                if re.fullmatch(r"\d{4}-\d\d-\d\d", cell):
                    sheet.write_datetime(n, at, date.fromisoformat(cell), as_day)
                else:
                    sheet.write(n, at, float(cell) if re.fullmatch(r"[\d.]+", cell) else cell)


def cells(stand, folder):
    read = read_folder(stand.ledger, folder, NOTHING_ANSWERED)
    season = read.read()
    tables = (*read.season_tables, season.self_scores, *read.facts)
    assert [*read.faults, *season.faults, *(f for table in tables for f in table.faults)] == []
    return season.season.values, [[row.cells for row in table.rows] for table in tables]


@pytest.mark.parametrize("save", [as_csv, as_workbook])
@pytest.mark.resting
def test_files_as_spreadsheets_save_them_give_the_same_result(stand, load, folder, save):
    expected = cells(stand, folder)
    for file in sorted(folder.glob("*.csv")):
        header, *rows = csv.reader(file.read_text("utf-8").splitlines())
        options = {"kind", "role", "type", "scored_by", "party_rating", "level", "status"}
        rows = [
            [c.swapcase() if h in options else c for h, c in zip(header, row, strict=True)]
            for row in rows
        ]
        file.unlink()
        save(file, [[heading.replace("_", " ").title() for heading in header], *rows])
    (folder / "Season.TOML").write_text((folder / "season.toml").read_text(), "utf-8-sig")
    (folder / "season.toml").unlink()
    assert cells(stand, folder) == expected
    load(folder)
    assert totals(stand) == TOTALS


@pytest.mark.resting
def test_a_day_with_two_meanings_is_not_guessed(stand, load, folder):
    (folder / "reprimands.csv").write_text(
        "unit,kind,date,document\nALDER,reprimand,11/05/2024,11/UBND-VP\n"
        "ELDER,reprimand,11/05/2024,11/UBND-VP\n"
    )
    scores = (folder / "self_scores.csv").read_text().replace("\n", ",12/01/2024\n")
    (folder / "self_scores.csv").write_text(scores.replace("12/01/2024", "date", 1))
    said = load(folder, status=1)
    for name in ("reprimands.csv", "self_scores.csv"):
        assert re.search(f"{name}, row 2, column date.*--dates month", said), said
    load(folder, "--dates", "month")
    assert [e.on for e in stand.journal.all() if e.stream.startswith("reprimand")] == [
        date(2024, 11, 5)
    ]


# Smaller folders

SMALLEST = {
    "units.csv": "unit,role\nOAK,head\nELM,\n",
    "criteria.csv": "criterion,max\n1,700\n1.1,400\n1.2,300\n2,300\n",
    "self_scores.csv": "unit,criterion,points\n"
    + "".join(f"{u},{line}\n" for u in ("OAK", "ELM") for line in ("1.1,390", "1.2,280", "2,250")),
    "adjustments.csv": "unit,criterion,points,date,document,reason\n"
    "ELM,1.2,270.5,2024-06-05,Note 4,Receipts missing\n",
}


@pytest.fixture
def smallest(tmp_path):
    (folder := tmp_path / "small").mkdir()
    for name, text in SMALLEST.items():
        (folder / name).write_text(text)
    return folder


def test_the_smallest_folder_loads_and_shows_each_default(stand, load, smallest):
    brief = load(smallest, "--year", 2024, "--dry-run")
    assert [line.partition(":")[0] for line in brief.splitlines() if line.startswith("·")] == [
        "· season.toml", "· units.csv", "· criteria.csv",
    ]  # fmt: skip
    said = load(smallest, "--year", 2024, "--all")
    assert totals(stand, ["OAK", "ELM"]) == {"OAK": "920.00", "ELM": "910.50"}
    for default in (
        "season.toml.*starts_on = 2024-01-01.*regulation = ha-dong-2024",
        "clusters.csv.*ALL",
        "leaders.csv.*column role",
        *(f"units.csv: No column {column}" for column in ("cluster", "name", "from")),
        *(f"criteria.csv: No column {c}" for c in ("cluster", "parent", "name", "type", "scored")),
        "self_scored_on.*2024-01-01",
    ):
        assert re.search(default, said), said
    before = stand.journal.head()[0]
    load(smallest, "--year", 2024)
    assert stand.journal.head()[0] == before


def test_criteria_that_a_spreadsheet_keeps_as_numbers_are_codes(stand, load, smallest):
    for name, text in SMALLEST.items():
        (smallest / name).unlink()
        as_workbook(smallest / name, csv.reader(text.splitlines()))
    load(smallest, "--year", 2024)
    assert totals(stand, ["ELM"]) == {"ELM": "910.50"}


def test_the_same_small_folder_serves_the_next_year(stand, load, smallest):
    load(smallest, "--year", 2024)
    edit(smallest / "adjustments.csv", "2024", "2025")
    assert "2025" in load(smallest, "--year", 2025)


@pytest.mark.resting
def test_a_default_never_contradicts_the_ledger(stand, load, folder):
    (awards := folder / "awards.csv").rename(kept := folder.parent / "awards.csv")
    load(folder)
    before = stand.journal.head()[0]
    for name in ("season.toml", "clusters.csv"):
        (folder / name).unlink()
    load(folder, "--year", 2024)
    assert stand.journal.head()[0] == before
    for file in folder.glob("*.csv"):
        file.unlink()
    kept.rename(awards)
    load(folder, "--year", 2024)
    assert len([e for e in stand.journal.since(before) if e.topic == "award.decided.v1"]) == 5


def test_what_cannot_be_guessed_is_asked_for_at_once(load, smallest):
    (smallest / "units.csv").write_text("unit,name\nOAK,Oak\nELM,Elm\n")
    said = load(smallest, status=1)
    assert re.search("season.toml.*--year", said)
    assert re.search("leaders.csv.*head", said)


def test_no_file_or_column_is_ignored_in_silence(load, folder):
    (folder / "budget.xlsx").write_bytes(b"")
    edit(folder / "awards.csv", "reason", "reason,colour")
    edit(folder / "units.csv", "kind", "kind,colour")
    (folder / "self_scores.csv").write_text(
        (folder / "self_scores.csv").read_text().replace("\n", ",blue\n").replace("blue", "tint", 1)
    )
    said = load(folder, "--dry-run")
    for named in ("budget.xlsx.*not read", "awards.csv.*colour", "units.csv.*colour", "tint"):
        assert re.search(named, said), said
    assert "bỏ qua" not in said


@pytest.mark.resting
def test_a_misspelt_column_is_a_question_and_a_shortened_name_of_a_file_is_read(
    stand, load, folder
):
    (folder / "party_ratings.csv").rename(folder / "ratings.csv")
    edit(folder / "awards.csv", "status", "staus")
    said = load(folder, status=1)
    answer = re.search(r"awards.csv.*staus.*--choose (\S+=status)", said)[1]
    assert "  ratings.csv: 8 new" in load(folder, "--choose", answer)


# Ordinary mistakes, and what the English must tell

MISTAKES = [
    ("adjustments.csv", "285.5", "28x.5", ["row 4", "to_points", "28x.5", "not a number"]),
    ("adjustments.csv", "CEDAR", "CEDRA", ["row 5", "column unit", "ALDER, BIRCH, CEDAR"]),
    ("adjustments.csv", "2024-12-09", "December", ["row 2", "not a day", "2024-12-31"]),
    ("party_ratings.csv", "GOOD", "VERY GOOD", ["EXCELLENT, GOOD, COMPLETED, NOT_COMPLETED"]),
    ("awards.csv", "document", "paper", ["document", "missing|lacks"]),
    ("criteria.csv", "Budget,500", "Budget,490", ["RIVER", "990", "1000"]),
    ("self_scores.csv", "BIRCH,C,180\n", "", ["BIRCH", r"\bC\b"]),
]


@pytest.mark.parametrize(("name", "old", "new", "told"), MISTAKES, ids=[m[2] for m in MISTAKES])
def test_a_mistake_is_explained_in_english(load, folder, name, old, new, told):
    edit(folder / name, old, new)
    said = load(folder, status=1)
    fault = next(line for line in said.splitlines() if line.startswith(name))
    assert [fact for fact in told if not re.search(fact, fault)] == [], fault
    assert re.sub("[«»]", "", fault).isascii()
    assert "Vietnamese" not in fault


def test_everyday_headings_give_the_same_result(stand, folder):
    expected = cells(stand, folder)
    everyday = {
        "unit": "unit_id", "cluster": "cluster_id", "code": "criterion_id",
        "criterion": "criterion_id", "document": "document_no", "decided_on": "decision_date",
    }  # fmt: skip
    for file in folder.glob("*.csv"):
        header = file.read_text("utf-8").splitlines()[0]
        edit(file, header, ",".join(everyday.get(name, name) for name in header.split(",")))
    assert cells(stand, folder) == expected


@pytest.mark.parametrize("name", ["criteria", "self_scores", "reprimands", "awards"])
def test_unknown_headings_are_named_with_the_columns_that_are_missing(load, folder, name):
    (folder / f"{name}.csv").write_text("who,what\nALDER,1\n")
    said = load(folder, status=1)
    assert re.search(rf"{name}.csv, row 1: Required .*_id.*«who», «what».*Accepted", said), said


def test_heads_are_not_missed_while_the_units_cannot_be_read(load, smallest):
    (smallest / "units.csv").write_text("ward,name,role\nOAK,Oak,HEAD\nELM,Elm,\n")
    said = load(smallest, "--year", "2024", status=1)
    assert "«ward»" in said
    assert "leaders.csv" not in said


def adjust_birch(folder, column, points, before="", reprimand=""):
    """Make one adjustment the folder's only change of points; BIRCH has 400 points for A."""
    scores = folder / "self_scores.csv"
    scores.write_text(re.sub(r"BIRCH,A,.*", "BIRCH,A,400", scores.read_text("utf-8")), "utf-8")
    (folder / "council_decisions.csv").unlink(missing_ok=True)
    (folder / "reprimands.csv").write_text(
        "unit,kind,date,document\nBIRCH,reprimand,2024-06-20,R\n"
    )
    (folder / "adjustments.csv").write_text(
        f"unit,criterion,{column},from_points,day,document,reason,reprimand\n"
        f"BIRCH,A,{points},{before},2024-12-05,Note 4,Late,{reprimand}\n"
    )


@pytest.mark.resting
def test_a_difference_is_told_that_points_are_the_new_points(load, folder):
    for mistake in ("delta", -10), ("points", -10), ("points", 501), ("points", -10, "", "R"):
        adjust_birch(folder, *mistake)
        assert "new points, not the difference" in load(folder, status=1), mistake


@pytest.mark.resting
def test_a_fall_by_over_three_quarters_gets_a_note_unless_from_points_is_given(load, folder):
    for points, before in ("100", ""), ("99.99", "400"):
        adjust_birch(folder, "points", points, before)
        assert "falls from" not in load(folder, "--dry-run")
    adjust_birch(folder, "points", "99.99")
    assert re.search(r"adjustments.csv, row 2.*falls from 400.00 to 99.99", load(folder))


def test_the_notes_do_not_repeat_the_defaults(load, folder):
    said = load(folder, "--all")
    assert "No sent_on in 3 of the rows" in said
    assert "omits some details" not in said
