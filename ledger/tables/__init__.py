"""Read the tables that offices send (bảng của cơ quan): CSV, TSV, XLSX, XLS, ODS and DOCX.

    bytes and name -> sheets -> the table that has the wanted headings -> rows, errors, questions

`open_sheets(name, raw)` returns the sheets of a file, hidden ones too, as rows of cells with their
numbers. The format is detected from the content, not the name. It raises `UnreadableFile`, with
the reason, if the file cannot be read.

`find_table(layout, sheets, answers)` finds the columns of a `Layout` by their headings: title rows,
headings over two rows, further columns, group rows, totals and signatures do not matter. Of the
resulting `FileTable`,

- `rows` have values by column name; `row["points"]` is None if the cell is empty or has an error,
- `columns` say which heading was matched to which column,
- `remarks` say in Vietnamese what was ignored, and how values were interpreted,
- `faults` are all errors, each with file, sheet, cell, the value found and the values accepted,
- `questions` are ambiguities that a person must resolve. Read again with, for example,
  `Answers(decimal=",")`.

`read_table(layout, raw, name, answers)` does both steps; a file that cannot be read is reported in
the table's `faults`. This package records no events.

Commands and pages share these readers, so a file means the same everywhere. Every reader follows
three rules. A cell with a figure or a name is taken, used as a check, or reported as left out. An
ambiguity is a question, never a guess. A person can overrule the reading (`overruling`), because no
set of rules reads every office's tables correctly. Scanned tables are not read.
"""

from ledger.tables.answers import Answers
from ledger.tables.faults import FileFault
from ledger.tables.file_table import Column, FileRow, FileTable, Layout
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Sheet, SheetRow, Sheets
from ledger.tables.questions import FileQuestion
from ledger.tables.table import read_table

__all__ = [
    "Answers",
    "Column",
    "FileFault",
    "FileQuestion",
    "FileRow",
    "FileTable",
    "Layout",
    "Sheet",
    "SheetRow",
    "Sheets",
    "open_sheets",
    "read_table",
]
