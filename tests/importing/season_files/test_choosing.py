"""A season's files with two readings: the command refuses and names the option; the page asks."""

import re
import shutil
from types import SimpleNamespace

import pytest

from ledger.acts.dry_runs import preview_ledger
from ledger.importing.season_files import FaultyFiles, season_load
from ledger.importing.season_files.files import read_files
from ledger.tables.answers import Answers, Preview
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.desk.test_season_files_page import clerk, load  # noqa: F401 — a fixture
from tests.importing.season_files.office import CLUSTERS, CRITERIA, OFFICER, UNITS
from tests.importing.season_files.test_kept_files import SUMS, folder, sums
from tests.tables.test_misleading import MOST, OWN, form, workbook


@pytest.fixture
def two_columns(tmp_path):
    files = shutil.copytree(folder("F00"), tmp_path / "hai-cot")
    (files / "self_scores.csv").unlink()
    book = workbook(*form(("Điểm đạt", "Phường tự chấm"), MOST, OWN))
    (files / "self_scores.xlsx").write_bytes(book)
    return files


def test_the_command_refuses_and_names_the_option(founded, thidua, two_columns):  # noqa: F811
    on = SimpleNamespace(stand=founded)
    words = ("season", "load", str(two_columns), "--as", "p-van-thu:PNV:STANDING_BODY")
    status, _, complaint = thidua(on, *words)
    assert status != 0
    assert sums(founded.ledger, "F00") == {}
    (option,) = re.findall(r"--choose (\S+) \(cột D «Phường tự chấm»\)", complaint)
    _, printed, _ = thidua(on, *words, "--choose", option)
    assert printed.splitlines()[1] == "UBND phường Mẫu Hưng: tự chấm 928,50 điểm"
    assert sums(founded.ledger, "F00") == {"A": SUMS["A"]}


def test_the_page_asks_and_then_shows_each_units_total_first(clerk, two_columns):  # noqa: F811
    season = two_columns / "season.toml"
    season.write_text(season.read_text("utf-8").replace("HDTDKT", "HD"), "utf-8")
    page = load(clerk, two_columns)
    assert not page.main.all("button", value="record")
    name = page.main.one("input", type="radio", value="D").attributes["name"]
    page = clerk.send(page.response.url.path, **{name: "D"})
    assert "UBND phường Mẫu Hưng 928,50" in page.main.all("table")[0].text
    assert page.main.all("button", value="record")


def test_last_years_list_of_units_is_asked_about(directory):
    (fault,) = read_files(directory(units=f"DANH SÁCH ĐƠN VỊ NĂM 2023\n{UNITS}")).faults
    assert (fault.file, fault.says) == ("units.csv", "ghi năm 2023, không phải năm 2024")
    assert "--choose" in fault.accepts


def test_a_row_of_criteria_with_points_is_no_signature_and_a_total_is_a_check(directory):
    head, *rows = CRITERIA.splitlines(keepends=True)
    total = read_files(directory(criteria="".join((head, "Tổng cộng,,,,990,,\n", *rows))))
    assert total.remarks == (
        "criteria.csv: dòng 2: tổng cộng in 990,00, các dòng cộng lại là 1.000,00",
    )
    signed = read_files(directory(criteria=f"{CRITERIA},P.2,,Thủ trưởng bị phê bình,10,penalty\n"))
    assert [(fault.column, fault.says) for fault in signed.faults] == [("cluster", "để trống")]


@pytest.mark.database
@pytest.mark.parametrize("stand_of", ["founded", "loaded"])
def test_a_unit_under_a_second_code_and_another_way_to_write_it_is_asked_about(
    request, stand_of, directory
):
    ledger = request.getfixturevalue(stand_of).ledger
    files = directory(units=f"{UNITS}MN09,Trường MN Mẫu 1,K2,2024-01-01,,MN\n")
    (fault,) = asked_on_a_page(ledger, files)
    assert dict(fault.asked.choices)["MN01"] == "là «Trường Mầm non Mẫu 01» (mã MN01)"

    def loading(answer):
        answers = Answers(chosen=((fault.question, answer),))
        return season_load(preview_ledger(ledger), files, by=OFFICER, answers=answers)

    with pytest.raises(FaultyFiles, match="hãy dùng mã MN01"):
        loading("MN01")
    assert "unit/MN09" in {event.stream for event in loading("khong").events}


def test_a_cluster_written_in_another_way_is_asked_about(loaded, directory):
    files = directory(clusters=f"{CLUSTERS}K9,KHOI,Khối các trường Mẫu,Quyết định số 9/QĐ-UBND\n")
    (fault,) = asked_on_a_page(loaded.ledger, files)
    assert [code for code, _ in fault.asked.choices] == ["K2", "khong"]


def asked_on_a_page(ledger, files):
    with pytest.raises(FaultyFiles) as caught:
        season_load(preview_ledger(ledger), files, by=OFFICER, answers=Answers(preview=Preview()))
    return caught.value.faults


@pytest.mark.parametrize(
    ("other", "preview"),
    [("Mẫu Thành", None), ("Mẫu Thành", Preview()), ("Trường Mẫu Thạnh", None)],
)
def test_like_names_with_own_codes_are_two_units_with_a_warning(loaded, directory, other, preview):
    more = f"MN08,Mẫu Thạnh,K2,2024-01-01,,MN\nMN09,{other},K2,2024-01-01,,MN\n"
    files, answers = directory(units=UNITS + more), Answers(preview=preview)
    done = season_load(preview_ledger(loaded.ledger), files, by=OFFICER, answers=answers)
    assert {"unit/MN08", "unit/MN09"} <= {event.stream for event in done.events}
    assert any("dù giống «Mẫu Thạnh»" in says for says in done.remarks)
