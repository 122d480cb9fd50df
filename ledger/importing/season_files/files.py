"""The six files of a season (tệp của năm thi đua): their columns, and how they are read.

`season.toml` describes the season. Five tables list the units, clusters, leaders, criteria
and self-scores. Reading checks each cell alone; `recording.py` compares the files with each
other and with the ledger.

A table's usual name is the one that it is looked for under, such as `units.csv`. An issued
table is a table of criteria as an office printed it: numbered rows, without every column.
"""

import tomllib
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from functools import cache, partial
from hashlib import sha256
from pathlib import Path, PurePath
from typing import Any, ClassVar, NamedTuple, cast, get_args

from pydantic import ValidationError

from ledger.aggregates.cluster import ClusterKind
from ledger.aggregates.criteria import Criterion, Treatment
from ledger.aggregates.criteria.criteria import scale_of
from ledger.aggregates.scorecard.stages import SCORERS as SCORERS_NAMED
from ledger.aggregates.unit import UnitKind
from ledger.importing.season_files.issued_criteria import (
    COLUMNS,
    DEFAULTS,
    ReadCriterion,
    as_issued,
    criteria_rows,
    describe_lacking,
    lacking,
    read_criteria,
)
from ledger.importing.season_files.rules import of_type
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, english_of, extend_message
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Invalid
from ledger.kernel.system_errors import why
from ledger.kernel.values import on_one_line
from ledger.questions.organising.season_names import years_of
from ledger.rulebook.leadership import Leads
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.scale import Summing
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.candidates import at_header, choose, column_of, remark
from ledger.tables.cells import (
    DAY,
    BadCell,
    a_choice,
    a_code,
    a_criterion,
    a_day,
    a_text,
    points,
)
from ledger.tables.faults import FaultyFiles, FileFault, remark_on
from ledger.tables.file_table import (
    Column,
    FileRow,
    FileTable,
    Layout,
    spare,
    together,
    unreadable_table,
    whole_header,
)
from ledger.tables.files.limits import READ_BYTES, check_size
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Cell, Sheet, Sheets
from ledger.tables.headings import find_header, is_figure
from ledger.tables.left_out import ask_to_waive, holds_table
from ledger.tables.named_codes import accepting_names
from ledger.tables.overruling import apply_rulings
from ledger.tables.scores.issued import Issued
from ledger.tables.scores.printed_sums import LOOK_AGAIN, differs, figure
from ledger.tables.scores.score_forms import find_self_scores
from ledger.tables.scores.self_scores import FORM, SELF_SCORES
from ledger.tables.table import (
    RowReading,
    TableReading,
    ask_for_missing,
    find_table,
    read_sheets,
    read_table,
)
from ledger.text.decoding import decode
from ledger.text.unreadable import UnreadableFile

SEASON = "season.toml"
WHOLE_CLUSTER = "CHUNG"
"""The group of a cluster whose units all have the same table of criteria."""
SCORERS = frozenset(SCORERS_NAMED)
"""The roles that may score a criterion; a body is named by its code."""

Source = bytes | Sheets | FileFault
"""A file's bytes, some of its sheets, or the reason why they cannot be had."""
TABLE_SUFFIXES = (".csv", ".tsv", ".txt", ".xlsx", ".xlsm", ".xlsb", ".xls", ".ods")
UNREAD_TABLE = both("có bảng chưa được đọc", "This looks like a table, but it is not read.")
_UNREAD = both(
    f"không đọc tệp này, {LOOK_AGAIN}; bảng khác ghi bằng «Ghi từ tệp» hoặc thidua record",
    "This file is not read.",
)
MISSING = both("không có tệp này trong thư mục", "The folder has no such file.")
_FROM = ("Từ ngày", "Ngày bắt đầu", "Từ")
_TO = ("Đến ngày", "Đến hết ngày", "Ngày kết thúc", "Đến")
_DECISION = ("Quyết định", "Số quyết định", "Văn bản")


_LEADS = {
    "cụm trưởng": "HEAD", "khối trưởng": "HEAD", "trưởng": "HEAD",
    "cụm phó": "DEPUTY", "khối phó": "DEPUTY", "phó": "DEPUTY",
}  # fmt: skip


def _a_name(cell: Cell, answers: Answers = NOTHING_ANSWERED) -> str:
    """Return a name on one line, however its cell is wrapped."""
    return on_one_line(a_text(cell, answers))


UNITS = Layout(
    "units.csv",
    (
        Column("unit", a_code, headings=("Mã đơn vị", "Mã")),
        Column("name", _a_name, headings=("Tên đơn vị", "Đơn vị", "Tên")),
        Column("cluster", a_code, headings=("Mã cụm, khối", "Cụm, khối", "Mã cụm", "Cụm", "Khối")),
        Column("from", a_day, headings=_FROM, asked=True),
        Column("to", a_day, blank=True, headings=_TO, asked=True),
        spare("kind", a_choice(names=names_of(UnitKind)), "Loại đơn vị", "Loại"),
        spare("group", a_code, "Nhóm tiêu chí", "Nhóm"),
        spare("decision", a_text, *_DECISION),
    ),
)
CLUSTERS = Layout(
    "clusters.csv",
    (
        Column("cluster", a_code, headings=("Mã cụm, khối", "Mã cụm", "Mã")),
        Column("kind", a_choice(names=names_of(ClusterKind)), headings=("Cụm hay khối", "Loại")),
        Column("name", _a_name, headings=("Tên cụm, khối", "Tên cụm", "Cụm, khối", "Tên")),
        Column("decision", a_text, headings=_DECISION),
        spare("from", a_day, *_FROM, "Ngày thành lập"),
        spare("criteria_on", a_day, "Ngày ban hành tiêu chí"),
    ),
)
LEADERS = Layout(
    "leaders.csv",
    (
        Column("cluster", a_code, headings=("Mã cụm, khối", "Cụm, khối", "Mã cụm", "Cụm", "Khối")),
        Column("unit", a_code, headings=("Mã đơn vị", "Đơn vị")),
        Column(
            "role", a_choice(names=names_of(Leads), also=_LEADS), headings=("Vai trò", "Chức vụ")
        ),
        Column("from", a_day, headings=_FROM, asked=True),
        Column("to", a_day, blank=True, headings=_TO, asked=True),
    ),
)
_ISSUED = {column.name: column for column in COLUMNS}


def _as_issued(name: str, *first: str, optional: bool = False, blank: bool = True) -> Column:
    """Return a column of an issued table; `first` are the headings that rank before its own."""
    column = _ISSUED[name]
    headings = tuple(dict.fromkeys((*first, *column.headings)))
    reader = points if name == "max" else column.reader
    return column._replace(reader=reader, optional=optional, blank=blank, headings=headings)


_CLUSTER = Column(
    "cluster", a_code, headings=("Mã cụm, khối", "Cụm, khối", "Mã cụm", "Cụm", "Khối")
)
_GROUP = spare("group", a_code, "Nhóm tiêu chí", "Nhóm")
CRITERIA = Layout(
    "criteria.csv",
    (
        _CLUSTER,
        _as_issued("code", "Mã tiêu chí", "Mã", blank=False),
        _as_issued("parent"),
        _as_issued("name", "Tên tiêu chí", "Nội dung tiêu chí", "Tiêu chí", "Tên", blank=False),
        _as_issued("max"),
        _as_issued("type"),
        _as_issued("scored_by"),
        _GROUP,
        _as_issued("rule", optional=True),
        _as_issued("cap", optional=True),
        _as_issued("rewards", optional=True),
    ),
)
LAYOUTS = (UNITS, CLUSTERS, LEADERS, CRITERIA, SELF_SCORES)

_KINDS = a_choice("CALENDAR", "SCHOOL")
_TREATMENTS = a_choice(*get_args(Treatment))
_NEEDED = {
    "id": a_code,
    "kind": _KINDS,
    "starts_on": a_day,
    "ends_on": a_day,
    "council": a_code,
    "regulation": a_code,
}
_OPTIONAL = {
    "name": _a_name,
    "criteria_on": a_day,
    "self_scored_on": a_day,
    "not_applicable": _TREATMENTS,
}
_BOOLEAN = "bonus_inside"
_BITS = 256
"""Integers longer than this are shown in hexadecimal, as `str` refuses very long ones."""
EVERY_ENTRY = frozenset({*_NEEDED, *_OPTIONAL, _BOOLEAN})
_KEYS = ", ".join([*_NEEDED, *(f"[{key}]" for key in (*_OPTIONAL, _BOOLEAN))])


@dataclass(frozen=True, slots=True)
class SeasonToml:
    """The content of `season.toml`: values, None if missing or unreadable, and their lines.

    `broken` are the entries that could not be read, or that are missing but required.
    """

    values: Mapping[str, Any]
    lines: Mapping[str, int]
    broken: frozenset[str]

    def __getitem__(self, key: str) -> Any:  # noqa: ANN401 — each key has its own type
        """Return a value; None if it is missing or could not be read."""
        return self.values.get(key)

    @property
    def readable(self) -> bool:
        """Return whether any of it could be read."""
        return self.broken != EVERY_ENTRY


@dataclass(frozen=True, slots=True)
class SeasonFiles:
    """The content of all files."""

    season: SeasonToml
    units: FileTable
    clusters: FileTable
    leaders: FileTable
    criteria: FileTable
    self_scores: FileTable
    faults: tuple[FileFault, ...]
    remarks: tuple[str, ...]
    """What was ignored in the tables, and what was read in which way."""
    answers: Answers = NOTHING_ANSWERED
    assumed_days: Mapping[str, date] = field(default_factory=dict)
    """By unit, the day of a self-score that no file dates; otherwise it is the day of the load."""


@dataclass(frozen=True)
class FoundFiles:
    """The names and bytes of a season's files, not yet read; an error where one is missing."""

    names: tuple[str, ...]
    contents: tuple[Source, ...]
    left_out: tuple[str, ...] = ()
    """Remarks on the directory's other files, which are not read."""
    other_tables: tuple[str, ...] = ()
    """The names of unread files that hold a table. The user must confirm skipping each."""
    score_lines: ClassVar[Layout] = SELF_SCORES

    def digest(self, *decisions: object) -> str:
        """Return the hash of the bytes, and of what a person decided about them."""
        hasher = sha256()
        for content in self.contents:
            raw = repr(content).encode() if isinstance(content, Sheets) else content
            hasher.update(sha256(raw if isinstance(raw, bytes) else b"").digest())
        hasher.update("".join(self.other_tables).encode())
        if any(decisions):
            hasher.update(repr(decisions).encode())
        return hasher.hexdigest()

    def season(self) -> tuple[SeasonToml, list[FileFault]]:
        """Return `season.toml` with its errors."""
        return _season(cast("bytes | FileFault", self.contents[0]))

    def tables(
        self, answers: Answers, years: Sequence[int], rules: Regulation | None
    ) -> tuple[FileTable, FileTable, FileTable, FileTable]:
        """Return the units, clusters, leaders and criteria."""
        files = dict(
            zip(LAYOUTS, zip(self.names[1:], self.contents[1:], strict=True), strict=False)
        )
        clusters = _table(CLUSTERS, *files[CLUSTERS], answers, years)
        of_cluster = {"cluster": names_by_code(clusters, "cluster")}
        units = _table(UNITS, *files[UNITS], answers, years, of_cluster)
        by_name = {**of_cluster, "unit": names_by_code(units, "unit")}
        leaders = _table(LEADERS, *files[LEADERS], answers, years, by_name)
        scale = rules.scale.total if rules else None
        criteria = criteria_table(*files[CRITERIA], answers, years, of_cluster["cluster"], scale)
        return units, clusters, leaders, criteria

    @re.budget(share=True)
    def read(
        self, answers: Answers = NOTHING_ANSWERED, rules: Regulation | None = None
    ) -> SeasonFiles:
        """Return the content of the files; every error in a cell is in `faults`.

        With the season's regulation, a printed total may also be the one that its limits leave.
        """
        season, faults = self.season()
        years = years_of(season["starts_on"], season["ends_on"])
        units, clusters, leaders, criteria = self.tables(answers, years, rules)
        context = _units_and_criteria(units, criteria)._replace(season=season["id"], years=years)
        context = context._replace(lines=self.score_lines)
        if rules:
            inside = rules.scale.bonus_inside if season[_BOOLEAN] is None else season[_BOOLEAN]
            summing = partial(_summing, context.criteria, rules, bonus_inside=inside)
            context = context._replace(summing=cache(summing))
        scores = [
            _self_scores(name, content, context, answers)
            for name, content in [*zip(self.names, self.contents, strict=True)][len(LAYOUTS) :]
        ]
        tables = (units, clusters, leaders, criteria, *scores)
        folder = TableReading(Layout("", ()), "", answers)
        remedy = both(
            "chuyển tệp ra khỏi thư mục, rồi ghi bằng thidua record",
            "the file outside the folder, recorded with «thidua record»",
        )
        for name in self.other_tables:
            ask_to_waive(folder, FileFault(name, 0, "", UNREAD_TABLE, accepts=remedy))
        all_faults = (
            *faults,
            *folder.faults,
            *(fault for table in tables for fault in table.faults),
        )
        remarks = tuple(remark_on(table.place, says) for table in tables for says in table.remarks)
        remarks += self.left_out
        return SeasonFiles(
            season,
            units,
            clusters,
            leaders,
            criteria,
            together(scores),
            all_faults,
            remarks,
            answers,
        )


def find_files(directory: Path) -> FoundFiles:
    """Return the season's files in a directory. Raises FaultyFiles if it is not a directory."""
    names = (SEASON, *(layout.file for layout in LAYOUTS))
    if not directory.is_dir():
        accepts = ", ".join(names)
        fault = FileFault(
            str(directory),
            0,
            "",
            both("không phải là thư mục", "This is not a folder."),
            accepts=accepts,
        )
        raise FaultyFiles((fault,))
    files_found = [_bytes(directory, name) for name in names]
    stem = PurePath(SELF_SCORES.file).stem
    if of_units := sorted(path.name for path in directory.glob(f"{stem}-*") if path.is_file()):
        if isinstance(files_found[-1][1], FileFault) and files_found[-1][0] == SELF_SCORES.file:
            files_found.pop()  # there need be no common file then
        files_found += [read_file(directory / name) for name in of_units]
    left_out = _find_by_content(directory, files_found)
    file_names, contents = zip(*files_found, strict=True)
    others = (path for path in sorted(directory.iterdir()) if path.name not in file_names)
    is_whole = not any(isinstance(content, FileFault) for content in contents[: len(LAYOUTS)])
    files = (path for path in others if path.is_file() and not path.name.startswith((".", "~$")))
    tables = tuple(path.name for path in files if is_whole and stray_file(path.name, path).is_table)
    return FoundFiles(file_names, contents, left_out, tables)


class StrayFile(NamedTuple):
    """A file under none of the usual names. `sheets` is None if it has none that can be read."""

    sheets: Sheets | None
    tables: Sequence[Sheet]
    """The sheets that hold a table."""
    is_table: bool
    """Whether it holds a table, or has the suffix of one and cannot be read."""


def stray_file(name: str, path: Path) -> StrayFile:
    """Return what a file holds. `name` is its path in the folder; subfolders hold letters too."""
    suffix, is_nested = path.suffix.lower(), "/" in name
    if suffix not in TABLE_SUFFIXES and (suffix or is_nested):
        return StrayFile(None, (), is_table=False)
    if isinstance(sheets := open_file_sheets(name, path)[1], FileFault):
        return StrayFile(None, (), suffix not in {".txt", ""} and path.stat().st_size > 0)
    tables = [] if is_nested and suffix == ".txt" else [*filter(holds_table, sheets.sheets)]
    return StrayFile(sheets, tables, bool(tables))


def open_file_sheets(name: str, path: Path) -> tuple[str, Sheets | FileFault]:
    """Return a file's name with its sheets, or with the reason why they cannot be had."""
    _, raw = read_file(path)
    try:
        return name, raw if isinstance(raw, FileFault) else open_sheets(name, raw)
    except UnreadableFile as unreadable:
        return name, FileFault(name, unreadable.line, "", unreadable.says, None, unreadable.accepts)


def sheets_in(file: str, raw: bytes | Sheets, answers: Answers) -> Sheets:
    """Return a file's sheets, as the user marked them on the preview. May raise UnreadableFile."""
    return apply_rulings(raw if isinstance(raw, Sheets) else open_sheets(file, raw), answers)


def _find_by_content(
    directory: Path, contents: list[tuple[str, bytes | FileFault]]
) -> tuple[str, ...]:
    """Replace missing entries of `contents` with files recognised by their headings.

    Returns remarks on the files that remain unused.
    """
    missing = {
        name: index
        for index, (name, content) in enumerate(contents)
        if isinstance(content, FileFault) and content.says == MISSING
    }
    used_names = {name for name, _ in contents}
    fitting: dict[str, list[tuple[str, bytes | FileFault]]] = {name: [] for name in missing}
    left_out = []
    for path in sorted(directory.iterdir()):
        if not path.is_file() or path.name in used_names or path.name.startswith((".", "~$")):
            continue
        if not missing:
            left_out.append(remark_on(path.name, _UNREAD))
            continue
        name, raw = read_file(path)
        try:
            kind = _kind_of(name, raw) if isinstance(raw, bytes) else ""
            why_not = f"đã có tệp cho {kind}" if kind else "không nhận ra là bảng nào"
        except UnreadableFile as unreadable:
            kind, why_not = "", "; ".join(filter(None, (unreadable.says, unreadable.accepts)))
        if kind in fitting:
            fitting[kind].append((name, raw))
        else:
            says = f"bỏ qua tệp này, {LOOK_AGAIN}: {why_not}"
            left_out.append(remark_on(name, both(says, english_of(_UNREAD))))
    for kind, files in reversed(fitting.items()):
        position = missing[kind]
        if len(files) == 1 or (files and kind == SELF_SCORES.file):
            contents[position : position + 1] = files
        elif files:
            says = both(
                f"có nhiều tệp có thể là bảng này: {', '.join(name for name, _ in files)}",
                f"Several files can be this table: {', '.join(name for name, _ in files)}.",
            )
            contents[position] = (
                kind,
                FileFault(kind, 0, "", says, accepts=both("một tệp", "one file")),
            )
        elif left_out:
            says = extend_message(MISSING, after=f" ({'; '.join(left_out)})")
            contents[position] = kind, FileFault(kind, 0, "", says)
    return tuple(left_out)


def _kind_of(file: str, raw: bytes) -> str:
    """Return the usual name of the file whose headings this one has; nothing if there is none.

    A table of criteria in which a unit has filled in its points is a self-score.
    """
    if file.lower().endswith(".toml"):
        return SEASON
    sheets = open_sheets(file, raw).visible
    for layout in (LEADERS, UNITS, CLUSTERS, SELF_SCORES, CRITERIA):
        if any(whole_header(sheet, layout.columns) for sheet in sheets):
            return layout.file
    for sheet in sheets:
        header = find_header(sheet.rows, FORM, frozenset(("name", "points")))
        index = header.places.get("points") if header else None
        if header and index is not None and any(map(is_figure, column_of(sheet, header, index))):
            return SELF_SCORES.file
    return CRITERIA.file if any(whole_header(sheet, COLUMNS) for sheet in sheets) else ""


def read_files(directory: Path, answers: Answers = NOTHING_ANSWERED) -> SeasonFiles:
    """Return the content of a directory's files. Raises FaultyFiles if it is not a directory."""
    return find_files(directory).read(answers)


def _bytes(directory: Path, name: str) -> tuple[str, bytes | FileFault]:
    """Return a file's name and content, or the error that it cannot be read.

    A table may be kept in any format that can be read, such as `units.xlsx`.
    """
    paths = [directory / name]
    if name != SEASON:
        stem = name.partition(".")[0]
        paths += [directory / f"{stem}{suffix}" for suffix in (*TABLE_SUFFIXES[1:], ".csv.txt")]
    existing_paths = [path for path in paths if path.is_file()]
    if not existing_paths:
        return name, FileFault(name, 0, "", MISSING)
    if len(existing_paths) > 1:
        names = ", ".join(path.name for path in existing_paths)
        says = both(f"có nhiều tệp cùng tên: {names}", f"Several files have this name: {names}.")
        return name, FileFault(name, 0, "", says, accepts=both("một tệp", "one file"))
    return read_file(existing_paths[0])


def read_file(path: Path) -> tuple[str, bytes | FileFault]:
    """Return a file's name, with its content or the error that it is too large or unreadable."""
    try:
        with path.open("rb") as file:
            check_size(raw := file.read(READ_BYTES))
    except UnreadableFile as large:
        return path.name, FileFault(path.name, 0, "", large.says, accepts=large.accepts)
    except OSError as error:
        return path.name, FileFault(
            path.name,
            0,
            "",
            both(
                f"không mở đọc được ({why(error)})", f"The file cannot be read: {error.strerror}."
            ),
        )
    return path.name, raw


def _table(
    layout: Layout,
    file: str,
    raw: Source,
    answers: Answers,
    years: Sequence[int],
    by_name: Mapping[str, Mapping[str, str]] | None = None,
) -> FileTable:
    """Return a table; in the columns `by_name`, names may stand in place of codes."""
    if isinstance(raw, FileFault):
        return FileTable(layout, readable=False, faults=[raw])
    layout = accepting_names(layout, by_name or {})
    if isinstance(raw, Sheets):
        return find_table(layout, raw, answers, years=years)
    return read_table(layout, raw, file, answers, years=years)


def criteria_table(
    file: str,
    raw: Source,
    answers: Answers,
    years: Sequence[int],
    clusters: Mapping[str, str],
    scale: object,
) -> FileTable:
    """Return the criteria: as written if the file has every column, else as an issued table."""
    if isinstance(raw, FileFault):
        return FileTable(CRITERIA, readable=False, faults=[raw])
    try:
        sheets = sheets_in(file, raw, answers)
    except UnreadableFile as unreadable:
        return unreadable_table(CRITERIA, file, unreadable)
    layout = accepting_names(CRITERIA, {"cluster": clusters})
    if not any(whole_header(sheet, layout.columns) for sheet in sheets.visible):
        key_columns = [
            column._replace(optional=True)
            for column in layout.columns
            if column.name in {"cluster", "group"}
        ]
        table = read_sheets(sheets, (*COLUMNS, *key_columns), answers, {}, years)
        ask_for_missing(table)
        if not table.missing or table.faults:
            return _issued_table(table, clusters, scale)
    criteria = find_table(layout, sheets, answers, years=years)
    criteria.remarks.extend(_differing_totals(criteria))
    return criteria


def _issued_table(table: TableReading, clusters: Mapping[str, str], scale: object) -> FileTable:
    """Return an issued table as rows of `criteria.csv`, for each cluster that it is meant for."""
    of_group: dict[tuple[str | None, str | None], list[RowReading]] = {}
    key: tuple[str | None, str | None] = (None, None)
    for row in () if table.missing else criteria_rows(table):
        if row.text("cluster") or row.text("group"):  # else it is that of the row above
            key = row.value("cluster") or key[0], row.value("group")
        of_group.setdefault(key, []).append(row)
    rows: list[FileRow] = []
    for (cluster, group), group_rows in of_group.items():
        criteria = as_issued(read_criteria(table, group_rows, scale))
        for column, (heading, default) in DEFAULTS.items():
            if codes := lacking(criteria, column):
                way_out = f"muốn khác thì ghi ở cột «{heading.capitalize()}»"
                says = f"{describe_lacking(codes, column)}, nên tạm lấy: {default}; {way_out}"
                english = (
                    f"{len(codes)} criteria have no «{column}»; {english_of(default)} is assumed."
                )
                remark(table, both(says, english))
        for code in [cluster] if cluster or not criteria else _clusters_meant(table, clusters):
            rows += (_as_row(criterion, code, group) for criterion in criteria.values())
    table.name_left_out()
    return FileTable(
        CRITERIA,
        () if table.faults else tuple(rows),
        readable=not table.faults and bool(clusters),
        faults=table.faults,
        remarks=table.remarks,
        named=table.file,
    )


def _clusters_meant(table: TableReading, clusters: Mapping[str, str]) -> list[str]:
    """Return the clusters to which a table that names none applies. If there are several, ask."""
    if len(clusters) <= 1:
        return [*clusters]
    part = table.parts[0]
    fault = at_header(
        table,
        part.sheet,
        part.header,
        0,
        both("không ghi là của cụm, khối nào", "The table does not name its cluster."),
    )
    candidates = {"tat-ca": both("mọi cụm, khối", "every cluster"), **clusters}
    answer = choose(
        table,
        fault,
        both("Bảng tiêu chí này dùng cho cụm, khối nào?", "Which cluster has these criteria?"),
        candidates,
    )
    return [code for code in clusters if answer in {code, "tat-ca"}]


def _as_row(criterion: ReadCriterion, cluster: str | None, group: str | None) -> FileRow:
    """Return a criterion as a row; an error is added if its code or name cannot be recorded."""
    row = criterion.row
    for column, reader in (("code", a_criterion), ("name", a_text)) if row.is_usable() else ():
        try:
            reader(getattr(criterion, column))
        except BadCell as bad:
            row.table.unread(row, column, bad)
    cells = {name: value or None for name, value in criterion._asdict().items() if name != "row"}
    cells |= {
        "cluster": cluster,
        "group": group,
        "max": figure(criterion.max),
        "cap": figure(criterion.cap),
    }
    return FileRow(row.number, cells, part=row.part.placed)


def names_by_code(table: FileTable, column: str) -> dict[str, str]:
    """Return the names in a table by their codes."""
    return {row[column]: row["name"] for row in table.rows if row[column] and row["name"]}


def _differing_totals(criteria: FileTable) -> Iterator[str]:
    """Yield a remark for each printed total that is not the sum of the criteria next to it."""
    for total in criteria.totals if criteria.reads("max", "parent", "type") else ():
        rows = [row for row in criteria.rows if row.part is total.part]
        before = sum(row.line < total.line for row in rows)
        near = [(row["cluster"], row["group"]) for row in rows[max(before - 1, 0) : before + 1]]
        sums = [
            _top_level_sum(rows, table, excluded_types)
            for table in near
            for excluded_types in ({"penalty"}, {"bonus", "penalty"})
        ]
        if sums and total["max"] not in {None, *sums}:
            yield differs(total.part.sheet, total.line, "tổng cộng", total["max"], sums[0])


def _top_level_sum(
    rows: Sequence[FileRow], table: tuple[str | None, str | None], excluded_types: set[str]
) -> Decimal:
    """Return the points of the top-level criteria in one table, given as cluster and group."""
    total = Decimal("0.00")
    for row in rows:
        is_in_table = (row["cluster"], row["group"]) == table
        if is_in_table and not row["parent"] and row["type"] not in excluded_types:
            total += Decimal(row["cap"] or row["max"] or 0)
    return total


def _units_and_criteria(units: FileTable, criteria: FileTable) -> Issued:
    """Return the units and their criteria as the other files have them."""

    @cache
    def table_of(cluster: str | None, group: str | None) -> list[Criterion]:
        table = []
        for row in criteria.rows_by("cluster").get(cluster, ()):
            if row.sound and row["group"] == group and (row["max"] or not row["type"]):
                with suppress(ValidationError, Invalid):  # reported when the criteria are checked
                    table.append(criterion_of(row))
        return table

    def criteria_of(unit: str) -> list[Criterion]:
        place = next(reversed(units.rows_by("unit").get(unit, ())), None)
        return table_of(place["cluster"], place["group"]) if place else []

    codes = {code: code for code in units.rows_by("unit") if code}
    return Issued(codes | names_by_code(units, "unit"), criteria_of)


def _summing(
    criteria_of: Callable[[str], Sequence[Criterion]],
    rules: Regulation,
    unit: str,
    *,
    bonus_inside: bool,
) -> Summing | None:
    """Return how a unit's lines become its total; None if its table gives no scale."""
    table = criteria_of(unit)
    leaves = {c.code: Leaf(c.type, c.max, "") for c in table if c.type and c.max is not None}
    try:
        return Summing(scale_of(table, rules, bonus_inside=bonus_inside), None, leaves)
    except ValidationError:  # reported when the criteria are checked
        return None


def _self_scores(file: str, raw: Source, context: Issued, answers: Answers) -> FileTable:
    """Return the self-scores, compared with the units, criteria and season of the other files."""
    if isinstance(raw, FileFault) and raw.says.startswith(MISSING):
        return FileTable(
            SELF_SCORES,
            remarks=[
                both(
                    "không có tệp này, nên chưa ghi điểm tự chấm nào",
                    "The file is missing, so no self-score is recorded.",
                )
            ],
        )
    if isinstance(raw, FileFault):
        return FileTable(SELF_SCORES, readable=False, faults=[raw])
    try:
        sheets = sheets_in(file, raw, answers)
    except UnreadableFile as unreadable:
        return unreadable_table(SELF_SCORES, file, unreadable)
    return find_self_scores(sheets, context, answers)


def criterion_of(row: FileRow) -> Criterion:
    """Return a row of criteria.csv as the criterion that is issued."""
    return Criterion(
        code=row["code"],
        parent=row["parent"],
        name=row["name"],
        max=row["max"],
        type=row["type"],
        scored_by=row["scored_by"],
        rule=of_type(row["rule"], row["type"]),
        cap=row["cap"],
        rewards=row["rewards"],
    )


def decode_file(file: str, raw: bytes) -> str | FileFault:
    """Return a file's text, or the error that its code page is not known."""
    try:
        return decode(raw)[0]
    except UnreadableFile as unreadable:
        return FileFault(file, unreadable.line, "", unreadable.says, accepts=unreadable.accepts)


def _season(raw: bytes | FileFault) -> tuple[SeasonToml, list[FileFault]]:
    """Return `season.toml` with its errors."""
    unreadable = SeasonToml({}, {}, EVERY_ENTRY)
    if isinstance(raw, FileFault):
        return unreadable, [raw]
    text = decode_file(SEASON, raw)
    if isinstance(text, FileFault):
        return unreadable, [text]
    try:
        entries = tomllib.loads(text)
    except (ValueError, RecursionError) as error:
        if wrong := _wrong_days(text):
            return unreadable, wrong
        location = re.search(r"line (\d+), column (\d+)", str(error))
        says = "có mục ghi hai lần" if "overwrite" in str(error) else "không phải TOML hợp lệ"
        says += f" (ký tự thứ {location[2]})" if location else ""
        if not isinstance(error, tomllib.TOMLDecodeError | RecursionError):
            says = "có một số nguyên quá dài, không đọc được"
        says = both(says, f"This is not valid TOML: {error}.")
        accepts = both('mỗi dòng một mục như id = "2024"', 'one key a line, such as id = "2024"')
        return unreadable, [
            FileFault(SEASON, int(location[1]) if location else 0, "", says, accepts=accepts)
        ]
    lines = _lines_of(text, entries)
    faults: list[FileFault] = []
    values: dict[str, Any] = {}
    missing = [key for key in _NEEDED if key not in entries]
    broken = set(missing)
    for key, value in entries.items():
        try:
            values[key] = _entry(key, value)
        except BadCell as bad:
            content = _value_text(value)
            faults.append(FileFault(SEASON, lines.get(key, 0), key, bad.says, content, bad.accepts))
            broken.add(key)
    if missing:
        faults.append(
            FileFault(
                SEASON,
                0,
                "",
                both(f"thiếu mục {', '.join(missing)}", f"Missing keys: {', '.join(missing)}."),
                accepts=_KEYS,
            )
        )
    return SeasonToml(values, lines, EVERY_ENTRY & broken), faults


def _wrong_days(text: str) -> list[FileFault]:
    """Return an error for each impossible date, such as one in month 13."""
    faults = []
    for number, line in enumerate(text.split("\n"), start=1):
        match = re.match(r"\s*([\w-]+)\s*=\s*(\d{4})-(\d{2})-(\d{2})\s*(?:#.*)?$", line)
        if match is None:
            continue
        key, year, month, day = match[1], *map(int, match.groups()[1:])
        try:
            date(year, month, day)
        except ValueError:
            if not 1 <= month <= 12:  # noqa: PLR2004 — the months of a year
                says = f"không có tháng {month}"
            else:
                says = f"tháng {month} năm {year} không có ngày {day}"
            says = both(says, "The calendar has no such day.")
            day_text = f"{match[2]}-{match[3]}-{match[4]}"
            faults.append(FileFault(SEASON, number, key, says, day_text, DAY))
    return faults


def _value_text(value: object) -> str | None:
    """Return a scalar TOML value as text, or None. A very long integer is shown in hexadecimal."""
    if isinstance(value, int) and value.bit_length() > _BITS:
        return hex(value)
    return str(value) if isinstance(value, str | int | float | date) else None


def _entry(key: str, value: object) -> object:
    if key == _BOOLEAN:
        if isinstance(value, bool):
            return value
        raise BadCell(
            both("không phải là đúng hay sai", "This is neither true nor false."), "true, false"
        )
    reader = _NEEDED.get(key) or _OPTIONAL.get(key)
    if reader is None:
        raise BadCell(both("không phải là mục của tệp này", "This file has no such key."), _KEYS)
    if isinstance(value, date) and not isinstance(value, datetime):
        return reader(value, NOTHING_ANSWERED)
    if reader is a_day and not isinstance(value, str):
        raise BadCell(both("không phải là ngày", "This is not a day."), DAY)
    if not isinstance(value, str):
        raise BadCell(
            both("phải đặt trong ngoặc kép", "This must be in quotation marks."),
            both(f'như {key} = "…"', f'{key} = "…"'),
        )
    if not value.strip():
        raise BadCell(both("để trống", "This must not be empty."))
    return reader(value.strip(), NOTHING_ANSWERED)


def _lines_of(text: str, entries: Mapping[str, Any]) -> dict[str, int]:
    """Return the line number of each key."""
    lines: dict[str, int] = {}
    for number, line in enumerate(text.split("\n"), start=1):
        key = re.match(r"\s*\[*\s*[\"']?([\w-]+)", line)
        if key and key[1] in entries:
            lines.setdefault(key[1], number)
    return lines
