"""Find a folder's tables, by the names of files and sheets and by their headings, and read them.

Each table has a `Layout`: its columns and a usual file name, such as `adjustments.csv`. A "stray"
is a table in a file of any other name. Strays such as `Year 2024 - adjustments.csv` or a sheet
«Awards» are read if nothing else claims to be that table. The user is asked about any other stray,
because loading without it may record something other than was meant.

Asking never blocks: it looks the question up in the user's `Answers`, and adds an error ("fault")
if it is unanswered. `both` makes one message from its Vietnamese and English texts.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path, PurePath
from typing import NamedTuple

from ledger.importing.season_files.files import (
    FILE_MISSING,
    TABLE_SUFFIXES,
    UNREAD_TABLE,
    Source,
    open_file_sheets,
    read_file,
    sheets_in,
    stray_file,
)
from ledger.importing.season_files.season_toml import SEASON
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, join_messages
from ledger.rulebook.leaf import NEW_POINTS
from ledger.tables.answers import Answers
from ledger.tables.choice_questions import NO, choose, column_texts
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import (
    Column,
    FileTable,
    Layout,
    TablePart,
    fault_at,
    unreadable_table,
    whole_header,
)
from ledger.tables.files.sheets import Sheet, Sheets, column_letters
from ledger.tables.headings import Header, header_of, normalised_text
from ledger.tables.scores.self_scores import SELF_SCORES
from ledger.tables.table import TableReading, find_table
from ledger.tables.unread_content import (
    ask_about_unread_columns,
    ask_to_waive,
    can_parse,
    is_choice,
    is_misspelling,
)
from ledger.text.unreadable import UnreadableFile

Content = tuple[str, Source]
"""A file's name, with what is read of it."""

_SET_ASIDE = re.compile(
    r"\b(?:old|draft|copy|backup|bak|archive|previous|last|test|sample|example|template|cu|nhap)\b"
)
"""Words in a name which suggest that the table is not meant."""
_VIETNAMESE_NAMES = {
    "don vi": "units.csv", "danh sach cum": "units.csv", "tieu chi": "criteria.csv",
    "tu cham": "self_scores.csv", "dieu chinh": "adjustments.csv", "phe binh": "reprimands.csv",
    "hoi dong": "council_decisions.csv", "xep loai": "party_ratings.csv",
    "khen thuong": "awards.csv",
}  # fmt: skip


class _StraySheet(NamedTuple):
    """A sheet that seems to be a table, in a file that has none of the usual names."""

    sheets: Sheets
    sheet: Sheet
    tables: Sequence[str]
    """The usual names of the tables that it may be."""
    is_unambiguous: bool
    """Whether its name and headings leave no doubt."""


class NamedFiles:
    """The tables of a folder under their usual names, whatever their files are called."""

    def __init__(self, folder: Path, layouts: Sequence[Layout], answers: Answers) -> None:
        """Find `season.toml` and the tables of `layouts`, and ask about any other table.

        A file in the place of `folder` stands for a folder that holds nothing else.
        """
        self.file, self.answers, self._layouts = "", answers, layouts
        self.faults: list[FileFault] = []
        self.remarks: list[str] = []
        self.unread = list[tuple[str, str]]()
        """The files that hold something unread, each with the remark on that."""
        self.extra_self_scores = list[Content]()
        """Further self-scores, such as `self_scores-OAK.xlsx`."""
        self._contents: dict[str, list[Content]] = {}
        usual = {_stem(layout.file): layout.file for layout in layouts}
        strays: list[_StraySheet] = []
        for path in [folder] if folder.is_file() else sorted(folder.rglob("*")):
            parts = path.relative_to(folder).parts or (path.name,)
            if not path.is_file() or any(part.startswith((".", "~$", "__")) for part in parts):
                continue
            name, is_table = "/".join(parts), path.suffix.lower() in TABLE_SUFFIXES
            if name.lower() == SEASON:
                self._contents.setdefault(SEASON, []).append(read_file(path))
            elif is_table and _stem(name) in usual:
                self._contents.setdefault(usual[_stem(name)], []).append(
                    open_file_sheets(name, path)
                )
            elif name.lower().startswith(f"{PurePath(SELF_SCORES.file).stem}-"):
                self.extra_self_scores.append(open_file_sheets(name, path))
            else:
                strays += self._strays(name, path)
        self._assign_strays(strays)

    def __contains__(self, name: str) -> bool:
        """Return whether the folder has a file for this usual name."""
        return name in self._contents

    def content(self, name: str) -> Content:
        """Return the file for a usual name; a fault if there is none, or more than one."""
        contents = self._contents.get(name, ())
        if len(contents) == 1:
            return contents[0]
        names = ", ".join(file for file, _ in contents)
        twice = both(f"có nhiều tệp cùng tên: {names}", f"Keep only one of these files: {names}.")
        missing = both(FILE_MISSING, "The folder lacks this file.")
        return name, FileFault(name, 0, "", twice if contents else missing)

    def sheets(self) -> Iterator[tuple[Layout, str, Sheet]]:
        """Yield each sheet that is read, with its table and the name of its file."""
        for layout in self._layouts:
            further = self.extra_self_scores if layout.file == SELF_SCORES.file else ()
            for file, source in (*self._contents.get(layout.file, ()), *further):
                for sheet in source.visible if isinstance(source, Sheets) else ():
                    yield layout, file, sheet

    def _strays(self, file: str, path: Path) -> Iterator[_StraySheet]:
        """Yield the sheets of a file that look like tables, and report a file without any."""
        suffix = path.suffix.lower()
        tables_in_file_name = self._tables_named_in(PurePath(file).name)
        is_misnamed_season = re.fullmatch(r"(?i)season.*\.toml.*", path.name)
        source, tabular_sheets, is_table = stray_file(file, path)
        if source is None or is_misnamed_season:  # It cannot be read as sheets.
            file_stem = normalised_text(path.name.partition(".")[0])
            has_usual_stem = file_stem in map(_stem, tables_in_file_name)
            if has_usual_stem or is_table or is_misnamed_season:
                self._ask(file, sheet="", tables=())
            elif suffix in {*TABLE_SUFFIXES, ".toml", ".json"}:
                self._remark(file, file)
            return
        for sheet in source.sheets:
            by_headings = self._tables_matching_headings(sheet)
            by_name = self._tables_named_in(sheet.name) or tables_in_file_name
            is_named_as_table = by_name and sheet.rows and suffix not in {".txt", ""}
            if by_headings or is_named_as_table or sheet in tabular_sheets:
                tables = [*dict.fromkeys((*by_name, *by_headings))]
                is_unambiguous = _is_unambiguous(file, sheet, by_name, by_headings)
                yield _StraySheet(source, sheet, tables, is_unambiguous)
            elif sheet.rows or len(source.sheets) == 1:
                self._remark(f"{file}, «{sheet.name}»" if sheet.name else file, file)

    def _tables_matching_headings(self, sheet: Sheet) -> list[str]:
        """Return the tables that have the most columns in common with a sheet."""
        headers = ((layout.file, known_header(sheet, layout)) for layout in self._layouts)
        column_counts = {name: len(header.places) for name, header in headers if header}
        most_columns = max(column_counts.values(), default=0)
        return [name for name, count in column_counts.items() if count == most_columns]

    def _tables_named_in(self, name: str) -> list[str]:
        """Return the tables that a name mentions: in English or Vietnamese, short or misspelt."""
        stem, usual = _stem(name), {_stem(layout.file): layout.file for layout in self._layouts}
        matches = [file for words, file in usual.items() if f" {words} " in f" {stem} "]
        matches += (
            file for words, file in _VIETNAMESE_NAMES.items() if f" {words} " in f" {stem} "
        )
        return [*dict.fromkeys(matches)] or [
            file
            for usual_stem, file in usual.items()
            if is_misspelling(stem, [usual_stem, usual_stem.split()[-1]])
        ]

    def _assign_strays(self, strays: Sequence[_StraySheet]) -> None:
        """Take each stray sheet as the table that it plainly is, or that a person says it is."""
        assignments: dict[tuple[str, str], Sheets] = {}
        for stray in strays:
            sheets, sheet, tables, _ = stray
            # Only the self-scores may be spread over several files.
            free_tables = [name for name in tables if name not in self or name == SELF_SCORES.file]
            if self._needs_no_question(stray, strays):
                table = tables[0]
            elif (table := self._ask(sheets.file, sheet.name, free_tables)) == NO:
                continue
            # Only the first table taken from a file gets the file's remarks.
            is_first = all(file != sheets.file for _, file in assignments)
            empty = replace(sheets, sheets=(), remarks=sheets.remarks if is_first else ())
            before = assignments.get((table, sheets.file), empty)
            all_sheets = (*before.sheets, replace(sheet, hidden=False))
            assignments[table, sheets.file] = replace(before, sheets=all_sheets)
        for (table, file), sheets in assignments.items():
            if table == SELF_SCORES.file:
                self.extra_self_scores.append((file, sheets))
            else:
                self._contents.setdefault(table, []).append((file, sheets))

    def _needs_no_question(self, stray: _StraySheet, strays: Sequence[_StraySheet]) -> bool:
        """Return whether a stray is plainly one table, which no other file claims to be."""
        if not stray.is_unambiguous or (table := stray.tables[0]) in self:
            return False
        claiming_files = {other.sheets.file for other in strays if table in other.tables[:1]}
        # A file in a subfolder is doubtful if there are tables under their usual names too.
        is_set_apart = "/" in stray.sheets.file and bool(self._contents.keys() - {SEASON})
        return len(claiming_files) == 1 and not is_set_apart

    def _ask(self, file: str, sheet: str, tables: Sequence[str]) -> str:
        """Ask which of `tables` a stray is; return its usual name, or NO to leave it unread."""
        names = ", ".join(layout.file for layout in self._layouts)
        way = both(f"các dòng này ở một trong các tệp {names}", f"its rows in one of {names}")
        readings = {name: both(f"đọc là {name}", f"read it as {name}") for name in tables}
        return ask_to_waive(self, FileFault(file, 0, "", UNREAD_TABLE, None, way, sheet), readings)

    def _remark(self, place: str, file: str) -> None:
        if "/" not in file:  # Subfolders hold the signed documents.
            self.unread.append((file, both(f"{place}: không đọc", f"{place}: This is not read.")))


def _is_unambiguous(file: str, sheet: Sheet, by_name: list[str], by_headings: list[str]) -> bool:
    """Return whether a sheet's name suggests just one table, and nothing casts doubt on that."""
    name_words = normalised_text(f"{file} {sheet.name}".replace("(", " "))
    if len(by_name) != 1 or sheet.hidden or _SET_ASIDE.search(name_words):
        return False
    (table,) = by_name
    has_exact_name = _stem(table) == normalised_text(sheet.name)
    return has_exact_name or table in by_headings or table == SELF_SCORES.file


def known_header(sheet: Sheet, layout: Layout) -> Header | None:
    """Return the header of a sheet that has at least two of a table's columns."""
    headings = {column.name: (column.name, *column.headings) for column in layout.columns}
    return header_of(sheet, headings, frozenset(c.name for c in layout.columns if not c.optional))


def read_flat_table(
    layout: Layout, content: Content, answers: Answers, may_lack: Collection[str] = ()
) -> FileTable:
    """Return a file's table. The columns in `may_lack` may be absent, but not half filled."""
    file, raw = content
    if isinstance(raw, FileFault):
        return FileTable(layout, readable=False, faults=[raw])
    try:
        sheets = sheets_in(file, raw, answers)
    except UnreadableFile as unreadable:
        return unreadable_table(layout, file, unreadable)
    relaxed_columns = [
        column._replace(optional=column.optional or column.name in may_lack)
        for column in layout.columns
    ]
    headers = [*filter(None, (whole_header(sheet, relaxed_columns) for sheet in sheets.visible))]
    partial_headers = (
        known_header(sheet, replace(layout, columns=tuple(relaxed_columns)))
        for sheet in sheets.visible
    )
    incomplete = None if headers else next(filter(None, partial_headers), None)
    present = {name for header in (*headers, incomplete) if header for name in header.places}
    # A column that is present keeps its strict definition, so that it cannot be half filled.
    expected = tuple(
        strict if strict.name in present else relaxed_column
        for strict, relaxed_column in zip(layout.columns, relaxed_columns, strict=True)
    )
    expected_layout = replace(layout, columns=expected)
    if incomplete:  # A required column is missing. Find the table without it, then ask for it.
        lenient = tuple(
            column._replace(optional=column.optional or column.name not in present)
            for column in expected
        )
        read_sheet = partial(_read_incomplete, expected_layout)
        table = find_table(replace(layout, columns=lenient), sheets, answers, read_sheet=read_sheet)
    else:
        table = find_table(expected_layout, sheets, answers)
    return replace(table, layout=layout, rows=table.rows if table.readable or headers else ())


def _read_incomplete(layout: Layout, reading: TableReading, sheet: Sheet, header: Header) -> None:
    """Offer the unread columns as the required ones that are missing, and check all other cells."""
    header = ask_about_unread_columns(reading, sheet, header, layout)
    required_columns = [column for column in layout.columns if not column.optional]
    while missing := [column for column in required_columns if column.name not in header.places]:
        fault = _missing_columns_fault(
            layout, reading.file, sheet, header, [column.name for column in missing]
        )
        # Columns of figures, days and listed values were offered above.
        column = next((column for column in missing if not is_choice(column)), None)
        places = _columns_readable_as(column, sheet, header) if column else {}
        if column and places:
            name, labels = column.name, {key: header.label(index) for key, index in places.items()}
            question = both(f"Cột nào là {name}?", f"Which column is «{name}»?")
            choices = {key: join_messages(" = ", [name, label]) for key, label in labels.items()}
            if answer := choose(reading, fault, question, choices):
                header = header.with_place(name, places[answer])
                continue
        else:
            reading.add(fault)
        reading.is_complete = False
        break
    # Without any required column, data rows could not be distinguished from notes.
    if any(not column.optional for column in reading.columns):
        reading.read(sheet, header)


def _columns_readable_as(column: Column, sheet: Sheet, header: Header) -> dict[str, int]:
    """Return the index, by letter, of each unread column whose cells all suit `column`.

    A column without a heading, or with a cell of digits only, is never offered.
    """
    indexes = {}
    for index, heading in enumerate(header.headings):
        if not heading or index in header.places.values():
            continue
        cells = [*filter(None, column_texts(sheet, header, index))]
        if cells and all(can_parse(column.reader, cell) and not cell.isdecimal() for cell in cells):
            indexes[column_letters(index)] = index
    return indexes


def _missing_columns_fault(
    layout: Layout, file: str, sheet: Sheet, header: Header, missing: Sequence[str]
) -> FileFault:
    """Return the fault that names a table's missing required columns and its unknown headings."""
    vietnamese, english = f"thiếu cột {', '.join(missing)}", layout.describe_missing(missing)
    if unknown := ", ".join(
        f"«{printable_excerpt(heading)}»" for heading in header.unknown_headings()
    ):
        vietnamese += f"; không nhận ra cột {unknown}"
        english += f" These headings are unknown: {unknown}."
    if "to_points" in missing:
        vietnamese += "; cột to_points («Điểm mới») ghi điểm sau điều chỉnh, không ghi số cộng, trừ"
        english += f" {NEW_POINTS}"
    line, says = sheet.rows[header.first_row].number, both(vietnamese, english)
    return fault_at(file, TablePart(sheet.name), line, "", says, None, layout.names)


def _stem(name: str) -> str:
    """Return a name in plain words, without the suffixes of tables.

    >>> _stem("Council_Decisions.csv.txt"), _stem("awards (2).csv")
    ('council decisions', 'awards 2')
    """
    while (suffix := PurePath(name).suffix).lower() in TABLE_SUFFIXES:
        name = name.removesuffix(suffix)
    return normalised_text(name.replace("(", " ").replace("/", " in "))
