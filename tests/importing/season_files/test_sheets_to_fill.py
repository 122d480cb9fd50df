"""The sample directory as workbooks: Vietnamese headings, lists and help, and the same content."""

from io import BytesIO

import openpyxl
import pytest

from ledger.demo.season_files import EXAMPLE, write_example
from ledger.importing.season_files.files import LAYOUTS, read_files
from ledger.importing.season_files.sheets_to_fill import HELP, TITLES, fillable_workbook
from ledger.tables.table import read_table
from tests.importing.season_files import office

FILES = ("units", "clusters", "leaders", "criteria", "self_scores")


def content(table):
    return [
        {name: cell for name, cell in row.cells.items() if cell is not None} for row in table.rows
    ]


@pytest.fixture(scope="module")
def sample(tmp_path_factory):
    write_example(folder := tmp_path_factory.mktemp("excel"), excel=True)
    return folder


def test_the_sample_says_the_same_in_excel_as_in_csv(sample):
    plain, excel = read_files(EXAMPLE), read_files(sample)
    assert excel.faults == ()
    for name in FILES:
        assert content(getattr(excel, name)) == content(getattr(plain, name))
        assert getattr(excel, name).rows


def test_rules_groups_and_days_come_through(tmp_path):
    files = {
        "units.csv": "unit;name;cluster;from;to;kind;group\n1.10;Đơn vị Mẫu;C1;2024-01-01;2024-06-30;SCHOOL;MN\n",
        "criteria.csv": (
            "cluster;code;parent;name;max;type;scored_by;group;rule;rewards\n"
            "C1;1;;Mẫu;500;graded;TCKH;MN;bands 50=30 80=60;Dự đủ các cuộc họp\n"
            "C1;2;;Mẫu;500;penalty;HEAD;MN;each -2 min=-5;\n"
        ),
        "self_scores.csv": office.SELF_SCORES,
    }
    for layout in LAYOUTS:
        if layout.file in files:
            table = read_table(layout, files[layout.file].encode())
            assert table.faults == []
            again = read_table(layout, fillable_workbook(table), "tep.xlsx")
            assert again.faults == []
            assert content(again) == content(table)


@pytest.mark.parametrize("layout", LAYOUTS, ids=lambda layout: layout.file)
def test_every_column_has_a_vietnamese_heading_help_and_its_list(sample, layout):
    assert [*HELP[layout.file]] == [column.name for column in layout.columns]
    content = (sample / layout.file).with_suffix(".xlsx").read_bytes()
    book = openpyxl.load_workbook(BytesIO(content))
    sheet = book[TITLES[layout.file]]
    assert [cell.value for cell in sheet[1]] == [column.headings[0] for column in layout.columns]
    assert book["Hướng dẫn"].max_row == len(layout.columns) + 1
    hints = sheet.data_validations.dataValidation
    assert {rule.promptTitle for rule in hints} == {column.headings[0] for column in layout.columns}
    for rule in hints:
        if rule.type == "list":
            words = [cell.value for (cell,) in book["Danh mục"][rule.formula1.split("!")[1]]]
            (column,) = [c for c in layout.columns if c.headings[0] == rule.promptTitle]
            assert len({column.reader(word, ()) for word in words}) == len(words) > 1
