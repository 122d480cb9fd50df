"""Find a folder's tables, by the names of files and sheets and by their headings, and read them.

Each table has a usual name, such as `adjustments.csv`. A stray is a table in a file of any
other name. Strays such as `Year 2024 - adjustments.csv` or a sheet «Awards» are read if
nothing else claims to be that table. The user is asked about any other stray, because
loading without it may record something other than was meant.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path, PurePath
from typing import NamedTuple

from ledger.importing.season_files.files import (
    MISSING,
    SEASON,
    TABLE_SUFFIXES,
    UNREAD_TABLE,
    Source,
    open_file_sheets,
    read_file,
    sheets_in,
    stray_file,
)
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, join_messages
from ledger.rulebook.leaf import NEW_POINTS
from ledger.tables.answers import Answers
from ledger.tables.candidates import NO, choose, column_of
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
from ledger.tables.files.sheets import Sheet, Sheets, letters
from ledger.tables.headings import Header, header_of, plain
from ledger.tables.left_out import (
    accepts,
    ask_to_waive,
    is_choice,
    is_misspelling,
    with_unread_asked,
)
from ledger.tables.scores.self_scores import SELF_SCORES
from ledger.tables.table import TableReading, find_table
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


class _Stray(NamedTuple):
    """A sheet that seems to be a table, in a file that has none of the usual names."""

    sheets: Sheets
    sheet: Sheet
    tables: Sequence[str]
    """The usual names of the tables that it may be."""
    is_plain: bool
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
        self.of_units = list[Content]()
        """Further self-scores, such as `self_scores-OAK.xlsx`."""
        self._contents: dict[str, list[Content]] = {}
        usual = {_stem(layout.file): layout.file for layout in layouts}
        strays: list[_Stray] = []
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
                self.of_units.append(open_file_sheets(name, path))
            else:
                strays += self._strays(name, path)
        self._place(strays)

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
        missing = both(MISSING, "The folder lacks this file.")
        return name, FileFault(name, 0, "", twice if contents else missing)

    def sheets(self) -> Iterator[tuple[Layout, str, Sheet]]:
        """Yield each sheet that is read, with its table and the name of its file."""
        for layout in self._layouts:
            further = self.of_units if layout.file == SELF_SCORES.file else ()
            for file, source in (*self._contents.get(layout.file, ()), *further):
                for sheet in source.visible if isinstance(source, Sheets) else ():
                    yield layout, file, sheet

    def _strays(self, file: str, path: Path) -> Iterator[_Stray]:
        """Yield the sheets of a file that look like tables, and report a file without any."""
        suffix = path.suffix.lower()
        file_tables = self._tables_named_in(PurePath(file).name)
        is_nested = "/" in file
        is_season = re.fullmatch(r"(?i)season.*\.toml.*", path.name)
        source, tables, is_table = stray_file(file, path)
        if source is None or is_season:
            is_usual = any(plain(path.name.partition(".")[0]) == _stem(n) for n in file_tables)
            if is_usual or is_table or is_season:
                self._ask(file, "", ())
            elif not is_nested and suffix in {*TABLE_SUFFIXES, ".toml", ".json"}:
                self._remark(file, file)
            return
        for sheet in source.sheets:
            headers = ((layout.file, known_header(sheet, layout)) for layout in self._layouts)
            column_counts = {name: len(header.places) for name, header in headers if header}
            by_name = self._tables_named_in(sheet.name) or file_tables
            is_named = by_name and sheet.rows and suffix not in {".txt", ""}
            if not (column_counts or is_named or sheet in tables):
                if sheet.rows or len(source.sheets) == 1:
                    self._remark(f"{file}, «{sheet.name}»" if sheet.name else file, file)
                continue
            best = [
                name
                for name, count in column_counts.items()
                if count == max(column_counts.values())
            ]
            is_exact = [*map(_stem, by_name)] == [plain(sheet.name)]
            is_plain = len(by_name) == 1 and (is_exact or by_name[0] in {*best, SELF_SCORES.file})
            is_plain &= not (
                sheet.hidden or _SET_ASIDE.search(plain(f"{file} {sheet.name}".replace("(", " ")))
            )
            yield _Stray(source, sheet, [*dict.fromkeys((*by_name, *best))], is_plain)

    def _tables_named_in(self, name: str) -> list[str]:
        """Return the tables whose usual name is in a name, in full, shortened or misspelt."""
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

    def _place(self, strays: Sequence[_Stray]) -> None:
        """Take each stray sheet as the table that it plainly is, or that a person says it is."""
        assignments: dict[tuple[str, str], Sheets] = {}
        for sheets, sheet, tables, is_plain in strays:
            free = [name for name in tables if name not in self or name == SELF_SCORES.file]
            rivals = {stray.sheets.file for stray in strays if stray.tables[:1] == tables[:1]}
            is_apart = "/" in sheets.file and bool(self._contents.keys() - {SEASON})
            if is_plain and len(rivals) == 1 and tables[0] not in self and not is_apart:
                table = tables[0]
            elif (table := self._ask(sheets.file, sheet.name, free)) == NO:
                continue
            # It gets the file's remarks.
            is_first = all(file != sheets.file for _, file in assignments)
            empty = replace(sheets, sheets=(), remarks=sheets.remarks if is_first else ())
            before = assignments.get((table, sheets.file), empty)
            all_sheets = (*before.sheets, replace(sheet, hidden=False))
            assignments[table, sheets.file] = replace(before, sheets=all_sheets)
        for (table, file), sheets in assignments.items():
            if table == SELF_SCORES.file:
                self.of_units.append((file, sheets))
            else:
                self._contents.setdefault(table, []).append((file, sheets))

    def _ask(self, file: str, sheet: str, tables: Sequence[str]) -> str:
        names = ", ".join(layout.file for layout in self._layouts)
        way = both(f"các dòng này ở một trong các tệp {names}", f"its rows in one of {names}")
        readings = {name: both(f"đọc là {name}", f"read it as {name}") for name in tables}
        return ask_to_waive(self, FileFault(file, 0, "", UNREAD_TABLE, None, way, sheet), readings)

    def _remark(self, place: str, file: str) -> None:
        if "/" not in file:  # Subfolders hold the signed documents.
            self.unread.append((file, both(f"{place}: không đọc", f"{place}: This is not read.")))


def known_header(sheet: Sheet, layout: Layout) -> Header | None:
    """Return the header of a sheet that has at least two of a table's columns."""
    headings = {column.name: (column.name, *column.headings) for column in layout.columns}
    return header_of(sheet, headings, frozenset(c.name for c in layout.columns if not c.optional))


def read_flat(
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
    short = [c._replace(optional=c.optional or c.name in may_lack) for c in layout.columns]
    headers = [*filter(None, (whole_header(sheet, short) for sheet in sheets.visible))]
    partial_headers = (
        known_header(sheet, replace(layout, columns=tuple(short))) for sheet in sheets.visible
    )
    incomplete = None if headers else next(filter(None, partial_headers), None)
    present = {name for header in (*headers, incomplete) if header for name in header.places}
    expected = tuple(
        full if full.name in present else optional
        for full, optional in zip(layout.columns, short, strict=True)
    )
    expected_layout = replace(layout, columns=expected)
    if incomplete:
        lenient = tuple(c._replace(optional=c.optional or c.name not in present) for c in expected)
        read_sheet = partial(_read_incomplete, expected_layout)
        table = find_table(replace(layout, columns=lenient), sheets, answers, read_sheet=read_sheet)
    else:
        table = find_table(expected_layout, sheets, answers)
    return replace(table, layout=layout, rows=table.rows if table.readable or headers else ())


def _read_incomplete(layout: Layout, reading: TableReading, sheet: Sheet, header: Header) -> None:
    """Offer the unread columns as the required ones that are missing, and check all other cells."""
    header = with_unread_asked(reading, sheet, header, layout)
    required_columns = [column for column in layout.columns if not column.optional]
    while missing := [column for column in required_columns if column.name not in header.places]:
        fault = _lacking(layout, reading.file, sheet, header, [column.name for column in missing])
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
        reading.whole = False
        break
    if any(not column.optional for column in reading.columns):  # They tell rows from notes.
        reading.read(sheet, header)


def _columns_readable_as(column: Column, sheet: Sheet, header: Header) -> dict[str, int]:
    """Return the index, by letter, of each unread column whose cells all suit `column`."""
    indexes = {}
    for index, heading in enumerate(header.headings):
        if not heading or index in header.places.values():
            continue
        cells = [*filter(None, column_of(sheet, header, index))]
        if cells and all(accepts(column.reader, cell) and not cell.isdecimal() for cell in cells):
            indexes[letters(index)] = index
    return indexes


def _lacking(
    layout: Layout, file: str, sheet: Sheet, header: Header, missing: Sequence[str]
) -> FileFault:
    """Return the fault that names a table's missing required columns and its unknown headings."""
    vietnamese, english = f"thiếu cột {', '.join(missing)}", layout.lacking(missing)
    if unknown := ", ".join(f"«{printable_excerpt(heading)}»" for heading in header.unknown()):
        vietnamese += f"; không nhận ra cột {unknown}"
        english += f" These headings are unknown: {unknown}."
    if "to_points" in missing:
        vietnamese += "; cột to_points («Điểm mới») ghi điểm sau điều chỉnh, không ghi số cộng, trừ"
        english += f" {NEW_POINTS}"
    line, says = sheet.rows[header.first].number, both(vietnamese, english)
    return fault_at(file, TablePart(sheet.name), line, "", says, None, layout.names)


def _stem(name: str) -> str:
    """Return a name in plain words, without the suffixes of tables.

    >>> _stem("Council_Decisions.csv.txt"), _stem("awards (2).csv")
    ('council decisions', 'awards 2')
    """
    while (suffix := PurePath(name).suffix).lower() in TABLE_SUFFIXES:
        name = name.removesuffix(suffix)
    return plain(name.replace("(", " ").replace("/", " in "))
