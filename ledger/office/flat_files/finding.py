"""Find a folder's tables by name and read them, so that no file or column is ignored in silence.

A name that is close to a missing file or column is a fault, because loading without it would record
something else than was meant. Any other unknown name is a remark.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from difflib import get_close_matches
from pathlib import Path, PurePath

from ledger.kernel.bilingual import both
from ledger.office.season_files.files import MISSING, SEASON, read_file
from ledger.rulebook.leaf import NEW_POINTS
from ledger.tables.answers import Answers
from ledger.tables.cells import a_day, typed_day, written_day_first
from ledger.tables.faults import FileFault, shown
from ledger.tables.file_table import (
    FileTable,
    Layout,
    TablePart,
    fault_at,
    unreadable_table,
    whole_header,
)
from ledger.tables.headings import Header, header_of, plain
from ledger.tables.opening import open_sheets
from ledger.tables.self_scores import SELF_SCORES
from ledger.tables.sheets import Sheet, Sheets, UnreadableFile
from ledger.tables.table import SheetLayout, TableReading, cell_at, find_table

Content = tuple[str, bytes | FileFault]
"""A file's name, with its bytes or the reason why they cannot be had."""

AMBIGUOUS_DAY = both(
    "không rõ ngày hay tháng đứng trước; hãy ghi như 2024-12-31, hoặc thêm --dates day hay "
    "--dates month",
    "The day or the month may come first. Write days like 2024-12-31, or add --dates day or "
    "--dates month.",
)
_AUTHOR_WORDS = frozenset({"by", "author", "actor", "adjuster", "reviewer", "role"})
_MONTHS = 12
_TABLES = (".csv", ".tsv", ".xlsx", ".xls", ".ods")
_ALIKE = 0.75
"""How similar a name must be to count as a misspelling; 1 is equal."""


class NamedFiles:
    """The files of a folder under their usual names, whatever their letter case and format."""

    def __init__(self, folder: Path, names: Sequence[str]) -> None:
        """Sort the folder's files by the usual `names`, and report the other tables."""
        self.faults, self.remarks = list[FileFault](), list[str]()
        self.of_units = list[Path]()
        """Self-scores in one file for each unit, such as `self_scores-OAK.xlsx`."""
        self._paths: dict[str, list[Path]] = {}
        by_stem, unknown = {_stem(name): name for name in names}, list[Path]()
        for path in sorted(folder.iterdir()):
            if not path.is_file() or path.name.startswith((".", "~$")):
                continue
            name, suffix = by_stem.get(_stem(path.name)), path.suffix.lower()
            if name and suffix in ((".toml",) if name == SEASON else (*_TABLES, ".txt")):
                self._paths.setdefault(name, []).append(path)
            elif path.name.lower().startswith(f"{PurePath(SELF_SCORES.file).stem}-"):
                self.of_units.append(path)
            elif name or suffix in {*_TABLES, ".toml", ".json"}:
                unknown.append(path)
        absent = {stem: name for stem, name in by_stem.items() if name not in self}
        for path in unknown:
            meant = path.suffix.lower() in _TABLES and _nearest(_stem(path.name), absent)
            if meant and absent[meant] != SEASON:
                says = both(
                    f"không đọc tệp có tên này; hãy đổi tên thành {absent[meant]}, hoặc bỏ ra khỏi "
                    "thư mục",
                    f"No file of this name is read. Rename it to {absent[meant]}, or take it out "
                    "of the folder.",
                )
                self.faults.append(FileFault(path.name, 0, "", says))
            else:
                self.remarks.append(
                    both(
                        f"{path.name}: không đọc tệp này; chỉ đọc {', '.join(names)}",
                        f"{path.name}: This file is not read. Only these are: {', '.join(names)}.",
                    )
                )

    def __contains__(self, name: str) -> bool:
        """Return whether the folder has a file for this usual name."""
        return name in self._paths

    def content(self, name: str) -> Content:
        """Return the file for a usual name; a fault if there is none, or more than one."""
        paths = self._paths.get(name, ())
        if len(paths) == 1:
            return read_file(paths[0])
        names = ", ".join(path.name for path in paths)
        twice = both(f"có nhiều tệp cùng tên: {names}", f"Keep only one of these files: {names}.")
        missing = both(MISSING, "The folder lacks this file.")
        return name, FileFault(name, 0, "", twice if paths else missing)


def read_flat(
    layout: Layout, content: Content, answers: Answers, may_lack: Collection[str] = ()
) -> FileTable:
    """Return a file's table. The columns in `may_lack` may be absent, but not half filled."""
    file, raw = content
    if isinstance(raw, FileFault):
        return FileTable(layout, readable=False, faults=[raw])
    try:
        sheets = open_sheets(file, raw)
    except UnreadableFile as unreadable:
        return unreadable_table(layout, file, unreadable)
    short = [c._replace(optional=c.optional or c.name in may_lack) for c in layout.columns]
    headers = filter(None, (whole_header(sheet, short) for sheet in sheets.visible))
    present = {name for header in headers for name in header.places}
    if not present and (fault := _missing_columns(sheets, replace(layout, columns=tuple(short)))):
        return FileTable(layout, readable=False, faults=[fault], named=file)
    columns = (
        full if full.name in present else optional
        for full, optional in zip(layout.columns, short, strict=True)
    )
    table = find_table(replace(layout, columns=tuple(columns)), sheets, answers, read=_read_sheet)
    return replace(table, layout=layout)


def _missing_columns(sheets: Sheets, layout: Layout) -> FileFault | None:
    """Return which required columns a table lacks; None if not even its header was found."""
    known = {column.name: (column.name, *column.headings) for column in layout.columns}
    needed = [column.name for column in layout.columns if not column.optional]
    for sheet in sheets.visible:
        if header := header_of(sheet, known, frozenset(needed)):
            missing = [name for name in needed if name not in header.places]
            vietnamese, english = f"thiếu cột {', '.join(missing)}", layout.lacking(missing)
            if unknown := ", ".join(f"«{shown(heading)}»" for heading in header.unknown()):
                vietnamese += f"; không nhận ra cột {unknown}"
                english += f" These headings are unknown: {unknown}."
            if "to_points" in missing:
                english += f" {NEW_POINTS}"
            line, says = sheet.rows[header.first].number, both(vietnamese, english)
            return fault_at(sheets.file, TablePart(sheet.name), line, "", says, None, layout.names)
    return None


def _read_sheet(reading: TableReading, sheet: Sheet, header: Header) -> None:
    """Read a sheet's rows, and refuse headings that look like a column that is absent."""
    absent = {
        plain(heading): column.name
        for column in reading.columns
        if column.name not in header.places
        for heading in (column.name, *column.headings)
    }
    part, line = SheetLayout.of(sheet, header).placed, sheet.rows[header.first].number
    for heading in header.unknown():
        if meant := _nearest(plain(heading), absent):
            says = both(
                f"không có cột «{shown(heading)}»; hãy đổi tên thành {absent[meant]}, hoặc bỏ đi",
                f"There is no column «{shown(heading)}». Rename it to {absent[meant]}, "
                "or remove it.",
            )
            reading.add(fault_at(reading.file, part, line, "", says))
        elif _stem(reading.file) == "adjustments" and _AUTHOR_WORDS & set(plain(heading).split()):
            # Ignoring this column would record the council's changes as the head's, for ever.
            says = both(
                f"không đọc cột «{shown(heading)}»: mọi dòng đều được ghi là của cụm trưởng; hãy "
                "chuyển dòng của Hội đồng sang council_decisions.csv, rồi bỏ cột này",
                f"The column «{shown(heading)}» cannot be read: every row is recorded as the "
                "cluster head's. Move the council's rows to council_decisions.csv, and remove "
                "the column.",
            )
            reading.add(fault_at(reading.file, part, line, "", says))
    if reading.answers.dates is None and (fault := _ambiguous_day(reading, sheet, header)):
        reading.add(fault)
    reading.read(sheet, header)


def _ambiguous_day(reading: TableReading, sheet: Sheet, header: Header) -> FileFault | None:
    """Return a fault for the first ambiguous date, such as 05/11/2024.

    Return None if another date, such as 25/11/2024, shows that the day comes first.
    """
    places = {c.name: header.places.get(c.name) for c in reading.columns if c.reader is a_day}
    ambiguous = []
    for row in sheet.rows[header.last + 1 :]:
        for column, at in places.items():
            cell = written.strip() if isinstance(written := cell_at(row, at), str) else ""
            if not written_day_first(cell):
                continue
            if (day := typed_day(cell)) is None or day.day > _MONTHS:
                return None  # The day comes first, or the cell has a fault of its own.
            if day.day != day.month:
                ambiguous.append((row.number, column, AMBIGUOUS_DAY, cell))
    part = SheetLayout.of(sheet, header).placed
    return fault_at(reading.file, part, *ambiguous[0]) if ambiguous else None


def _stem(name: str) -> str:
    return plain(PurePath(name).stem)


def _nearest(name: str, known: Iterable[str]) -> str | None:
    """Return the known name that a name misspells or shortens.

    >>> _nearest("staus", ["status"]), _nearest("ratings", ["party ratings"]), _nearest("a", ["b"])
    ('status', 'party ratings', None)
    """
    known, words = list(known), set(name.split())
    longer = [other for other in known if words and words < set(other.split())]
    return next(iter(get_close_matches(name, known, 1, _ALIKE) or longer), None)
