"""The tables of a season as workbooks to fill in: Vietnamese headings, lists to choose from, help.

They are read like the CSV files, by their headings. The help stands on a sheet of its own, and
appears beside a cell when it is chosen.
"""

from collections.abc import Mapping
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from xlsxwriter.worksheet import Worksheet

from ledger.aggregates.cluster import ClusterKind
from ledger.aggregates.criteria import LeafType, RewardedFact
from ledger.aggregates.scorecard.stages import SCORERS
from ledger.aggregates.unit import UnitKind
from ledger.exports.workbooks.book import (
    HEAD_GREY,
    POINTS_FORMAT,
    Book,
    Cell,
    WrappedText,
    print_on_a4,
    set_height,
)
from ledger.exports.workbooks.sheet import Tab, TabColumn, workbook
from ledger.kernel.code_names import names_of
from ledger.rulebook.leadership import Leads
from ledger.rulebook.notation import is_rule, notation
from ledger.tables.file_table import FileRow, FileTable

_DAY = "Ngày như 31/12/2024."
_CODE = "Chữ không dấu và số, không có dấu cách."
_LAST_DAY = f"{_DAY} Để trống nếu còn trong cụm, khối."
HELP: Mapping[str, Mapping[str, tuple[int, str]]] = {
    "units.csv": {
        "unit": (12, f"Mã riêng của đơn vị, không bao giờ dùng lại. {_CODE}"),
        "name": (34, "Tên đầy đủ của đơn vị."),
        "cluster": (14, "Mã cụm, khối, như ở tệp clusters."),
        "from": (12, f"Ngày đơn vị vào cụm, khối. {_DAY}"),
        "to": (12, f"Ngày cuối ở cụm, khối. {_LAST_DAY}"),
        "kind": (26, "Chọn trong danh sách."),
        "group": (14, "Chỉ ghi khi cụm, khối có nhiều bảng tiêu chí: mã nhóm dùng chung một bảng."),
        "decision": (34, "Chỉ ghi khi khác quyết định thành lập cụm, khối."),
    },
    "clusters.csv": {
        "cluster": (14, f"Mã riêng của cụm, khối. {_CODE}"),
        "kind": (14, "Chọn trong danh sách."),
        "name": (44, "Tên đầy đủ của cụm, khối."),
        "decision": (44, "Quyết định thành lập: số, ký hiệu và ngày."),
        "from": (12, f"Ngày thành lập; để trống là ngày có đơn vị đầu tiên. {_DAY}"),
        "criteria_on": (14, f"Chỉ ghi khi khác ngày chung ở season.toml. {_DAY}"),
    },
    "leaders.csv": {
        "cluster": (14, "Mã cụm, khối."),
        "unit": (14, "Mã đơn vị làm trưởng hoặc phó."),
        "role": (22, "Chọn trong danh sách."),
        "from": (12, f"Ngày đầu nhiệm kỳ. {_DAY}"),
        "to": (12, f"Ngày cuối nhiệm kỳ; để trống là hết một năm. {_DAY}"),
    },
    "criteria.csv": {
        "cluster": (14, "Mã cụm, khối dùng bảng tiêu chí này."),
        "code": (11, "Mã của tiêu chí trong bảng, như I.1."),
        "parent": (11, "Mã của mục lớn chứa tiêu chí, như I; mục lớn nhất thì để trống."),
        "name": (46, "Nội dung tiêu chí."),
        "max": (9, "Điểm cao nhất; điểm trừ thì ghi mức trừ nhiều nhất, không có dấu trừ."),
        "type": (20, "Chọn trong danh sách. Mục gồm nhiều tiêu chí thì để trống."),
        "scored_by": (31, "Chọn trong danh sách, hoặc ghi mã một cơ quan. Mục lớn thì để trống."),
        "group": (12, "Chỉ ghi khi cụm, khối có nhiều bảng tiêu chí."),
        "rule": (26, "Cách ghi ở tài liệu «Tệp của năm thi đua»; để trống là tự cho điểm."),
        "cap": (12, "Chỉ ghi cho mục lớn được tính ít hơn tổng các tiêu chí của nó."),
        "rewards": (26, "Chỉ chọn khi tiêu chí cho điểm một việc có ghi trong sổ."),
    },
    "self_scores.csv": {
        "unit": (12, "Mã đơn vị."),
        "code": (11, "Mã tiêu chí, như I.1."),
        "points": (10, "Điểm đơn vị tự chấm; điểm trừ ghi số âm. Không có điểm thì ghi 0."),
        "evidence": (44, "Văn bản chứng minh; nhiều văn bản thì mỗi văn bản một dòng trong ô."),
        "note": (30, "Điều cần nói thêm."),
        "measured": (14, "Kết quả đạt được, khi điểm được tính từ kết quả."),
        "on": (12, f"Chỉ ghi khi khác ngày gửi chung. {_DAY}"),
    },
}  # fmt: skip
"""The width of each column, and what to write in it."""
TITLES = {
    "units.csv": "Đơn vị", "clusters.csv": "Cụm, khối", "leaders.csv": "Trưởng, phó",
    "criteria.csv": "Tiêu chí", "self_scores.csv": "Điểm tự chấm",
}  # fmt: skip
SEASON_TO_FILL = """\
id = ""            # mã của năm thi đua, thường là số năm
kind = "CALENDAR"  # CALENDAR: năm công tác; SCHOOL: năm học
starts_on = ""     # ngày đầu, ghi ngày/tháng/năm
ends_on = ""       # ngày cuối
council = ""       # mã của Hội đồng đã có trong sổ
regulation = ""    # mã của quy định áp dụng, như ở trang «Quy định»
"""
_LISTS: Mapping[tuple[str, str], Mapping[str, str]] = {
    ("units.csv", "kind"): names_of(UnitKind),
    ("clusters.csv", "kind"): names_of(ClusterKind),
    ("leaders.csv", "role"): names_of(Leads),
    ("criteria.csv", "type"): names_of(LeafType),
    ("criteria.csv", "scored_by"): SCORERS,
    ("criteria.csv", "rewards"): names_of(RewardedFact),
}
_FORMATS = {
    **dict.fromkeys(("from", "to", "on", "criteria_on"), "dd/mm/yyyy"),
    **dict.fromkeys(("max", "points"), POINTS_FORMAT),
    "measured": "General",
}
"""All other columns are text: else Excel takes the code 1.10 for 1.1, and 2-3 for a day."""
_LISTS_SHEET = "Danh mục"
_SPARE_ROWS = 1_000
"""The number of empty rows below the data that also get choice lists and help."""


def fillable_workbook(table: FileTable) -> bytes:
    """Return a table as a workbook in which people go on writing."""
    return workbook([_DataSheet(table), _help_sheet(table)])


class _DataSheet(NamedTuple):
    """The sheet with the rows, and the hidden one with the lists to choose from."""

    table: FileTable

    def draw(self, book: Book) -> None:
        """Add the data sheet and the hidden sheet of lists to a workbook."""
        file, columns = self.table.layout.file, self.table.layout.columns
        page = book.add_sheet(TITLES[file])
        widths = [float(HELP[file][column.name][0]) for column in columns]
        texts, look_of = [], dict[int, dict[str, object]]()
        for index, column in enumerate(columns):
            look = {"bold": True, "align": "center", "bg_color": HEAD_GREY}
            look_of[index] = {"num_format": _FORMATS.get(column.name, "@")}
            page.set_column(
                index, index, widths[index], book.cell_format(border=0, **look_of[index])
            )
            book.write(page, 0, index, column.headings[0], **look)
            texts.append(WrappedText(column.headings[0], widths[index] - 2, bold=True))
        set_height(page, 0, texts)
        for line, row in enumerate(self.table.rows, start=1):
            cells = [self._cell(row, column.name) for column in columns]
            for index, cell in enumerate(cells):
                book.write(page, line, index, cell, **look_of[index])
            with_widths = zip(cells, widths, strict=True)
            set_height(
                page, line, [WrappedText(c, w) for c, w in with_widths if isinstance(c, str)]
            )
        last = len(self.table.rows)
        self._add_hints_and_lists(page, last + _SPARE_ROWS, _write_lists(book, file))
        page.freeze_panes(1, 1)
        page.autofilter(0, 0, last, len(columns) - 1)
        page.repeat_rows(0)
        print_on_a4(page, widths, kept=1)

    def _cell(self, row: FileRow, column: str) -> Cell:
        """Return a value as people write it: codes of lists by their names."""
        value = row[column]
        if is_rule(value):
            return notation(value)
        if value is None or isinstance(value, date | Decimal):
            return value
        return _LISTS.get((self.table.layout.file, column), {}).get(str(value), str(value))

    def _add_hints_and_lists(self, page: Worksheet, last: int, lists: Mapping[str, str]) -> None:
        """Say beside each cell what to write in it, and offer the lists."""
        file = self.table.layout.file
        for index, column in enumerate(self.table.layout.columns):
            rule: dict[str, object] = {"validate": "any"}
            if column.name in lists:
                allows_others = column.name == "scored_by"  # a body may be named by its code
                rule = {
                    "validate": "list",
                    "source": lists[column.name],
                    "error_type": "information" if allows_others else "stop",
                    "error_title": column.headings[0],
                    "error_message": HELP[file][column.name][1],
                }
            hint = {"input_title": column.headings[0], "input_message": HELP[file][column.name][1]}
            page.data_validation(1, index, last, index, {**rule, **hint})


def _write_lists(book: Book, file: str) -> dict[str, str]:
    """Write the choice lists of a file to a hidden sheet; return their ranges by column."""
    lists = {column: names for (owner, column), names in _LISTS.items() if owner == file}
    if not lists:
        return {}
    page = book.add_sheet(_LISTS_SHEET)
    page.hide()
    ranges = {}
    for index, (column, names) in enumerate(lists.items()):
        for row, name in enumerate(names.values()):
            page.write_string(row, index, name)
        letter = chr(ord("A") + index)
        ranges[column] = f"='{_LISTS_SHEET}'!${letter}$1:${letter}${len(names)}"
    return ranges


def _help_sheet(table: FileTable) -> Tab:
    """Return the sheet that says what each column is for."""
    columns = (
        TabColumn("Cột", 22, bold=True),
        TabColumn("Phải ghi", 17),
        TabColumn("Ghi thế nào", 80),
    )
    rows = [
        (
            column.headings[0],
            "Tùy trường hợp" if column.blank or column.optional else "Có",
            HELP[table.layout.file][column.name][1],
        )
        for column in table.layout.columns
    ]
    return Tab("Hướng dẫn", columns, rows)
