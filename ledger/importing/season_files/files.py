"""The six files of a season (tệp của năm thi đua): their columns, and how they are read.

`season.toml` describes the season; `season_toml.py` parses it. Five tables list the units,
clusters, leaders, criteria and self-scores. Reading checks each cell alone; `recording.py`
compares the files with each other and with the ledger.

A table's usual name is the one that it is looked for under, such as `units.csv`. An issued
table is a table of criteria as an office printed it: numbered rows, without every column.
A season is a year of competition among units, which are grouped in clusters. `Answers` are the
user's decisions about how to read a file. A fault is an error; a remark is only a note.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from functools import cache, partial
from hashlib import sha256
from pathlib import Path, PurePath
from typing import ClassVar, NamedTuple, cast

from pydantic import ValidationError

from ledger.aggregates.cluster import ClusterKind
from ledger.aggregates.criteria import Criterion
from ledger.aggregates.criteria.criteria import scale_of
from ledger.aggregates.scorecard.stages import SCORERS as SCORERS_NAMED
from ledger.aggregates.unit import UnitKind
from ledger.importing.season_files.printed_criteria import (
    COLUMNS,
    DEFAULTS,
    ReadCriterion,
    codes_lacking_column,
    criteria_rows,
    describe_lacking,
    read_criteria,
    with_penalty_maxima,
)
from ledger.importing.season_files.scoring_rules import rule_with_row_type
from ledger.importing.season_files.season_toml import (
    BONUS_INSIDE_KEY,
    SEASON,
    SeasonToml,
    parse_name,
    parse_season_toml,
)
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, english_of, extend_message
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Invalid
from ledger.kernel.system_errors import os_error_reason
from ledger.questions.organising.season_names import years_of
from ledger.rulebook.leadership import Leads
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.scale import TotalCalculator
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import (
    BadCell,
    a_choice,
    a_code,
    a_criterion,
    a_day,
    a_text,
    points,
)
from ledger.tables.choice_questions import choose, column_texts, fault_at_heading, remark
from ledger.tables.faults import FaultyFiles, FileFault, remark_on
from ledger.tables.file_table import (
    Column,
    FileRow,
    FileTable,
    Layout,
    merge_tables,
    optional_column,
    unreadable_table,
    whole_header,
)
from ledger.tables.files.limits import READ_BYTES, check_size
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Sheet, Sheets
from ledger.tables.headings import find_header, is_figure
from ledger.tables.named_codes import accepting_names
from ledger.tables.overruling import apply_rulings
from ledger.tables.scores.printed_sums import LOOK_AGAIN, parse_figure, wrong_sum_warning
from ledger.tables.scores.reference_data import ReferenceData
from ledger.tables.scores.score_forms import find_self_scores
from ledger.tables.scores.self_scores import FORM_HEADINGS, SELF_SCORES
from ledger.tables.table import (
    RowReading,
    TableReading,
    ask_for_missing,
    find_table,
    read_sheets,
    read_table,
)
from ledger.tables.unread_content import ask_to_waive, holds_table
from ledger.text.unreadable import UnreadableFile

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
FILE_MISSING = both("không có tệp này trong thư mục", "The folder has no such file.")
_FROM = ("Từ ngày", "Ngày bắt đầu", "Từ")
_TO = ("Đến ngày", "Đến hết ngày", "Ngày kết thúc", "Đến")
_DECISION = ("Quyết định", "Số quyết định", "Văn bản")


_LEADS = {
    "cụm trưởng": "HEAD", "khối trưởng": "HEAD", "trưởng": "HEAD",
    "cụm phó": "DEPUTY", "khối phó": "DEPUTY", "phó": "DEPUTY",
}  # fmt: skip


UNITS = Layout(
    "units.csv",
    (
        Column("unit", a_code, headings=("Mã đơn vị", "Mã")),
        Column("name", parse_name, headings=("Tên đơn vị", "Đơn vị", "Tên")),
        Column("cluster", a_code, headings=("Mã cụm, khối", "Cụm, khối", "Mã cụm", "Cụm", "Khối")),
        Column("from", a_day, headings=_FROM, asks_if_ambiguous=True),
        Column("to", a_day, blank=True, headings=_TO, asks_if_ambiguous=True),
        optional_column("kind", a_choice(names=names_of(UnitKind)), "Loại đơn vị", "Loại"),
        optional_column("group", a_code, "Nhóm tiêu chí", "Nhóm"),
        optional_column("decision", a_text, *_DECISION),
    ),
)
CLUSTERS = Layout(
    "clusters.csv",
    (
        Column("cluster", a_code, headings=("Mã cụm, khối", "Mã cụm", "Mã")),
        Column("kind", a_choice(names=names_of(ClusterKind)), headings=("Cụm hay khối", "Loại")),
        Column("name", parse_name, headings=("Tên cụm, khối", "Tên cụm", "Cụm, khối", "Tên")),
        Column("decision", a_text, headings=_DECISION),
        optional_column("from", a_day, *_FROM, "Ngày thành lập"),
        optional_column("criteria_on", a_day, "Ngày ban hành tiêu chí"),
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
        Column("from", a_day, headings=_FROM, asks_if_ambiguous=True),
        Column("to", a_day, blank=True, headings=_TO, asks_if_ambiguous=True),
    ),
)
_ISSUED = {column.name: column for column in COLUMNS}


def _issued_column(name: str, *first: str, optional: bool = False, blank: bool = True) -> Column:
    """Return a column of an issued table; `first` are the headings that rank before its own."""
    column = _ISSUED[name]
    headings = tuple(dict.fromkeys((*first, *column.headings)))
    reader = points if name == "max" else column.reader
    return column._replace(reader=reader, optional=optional, blank=blank, headings=headings)


_CLUSTER = Column(
    "cluster", a_code, headings=("Mã cụm, khối", "Cụm, khối", "Mã cụm", "Cụm", "Khối")
)
_GROUP = optional_column("group", a_code, "Nhóm tiêu chí", "Nhóm")
CRITERIA = Layout(
    "criteria.csv",
    (
        _CLUSTER,
        _issued_column("code", "Mã tiêu chí", "Mã", blank=False),
        _issued_column("parent"),
        _issued_column("name", "Tên tiêu chí", "Nội dung tiêu chí", "Tiêu chí", "Tên", blank=False),
        _issued_column("max"),
        _issued_column("type"),
        _issued_column("scored_by"),
        _GROUP,
        _issued_column("rule", optional=True),
        _issued_column("cap", optional=True),
        _issued_column("rewards", optional=True),
    ),
)
LAYOUTS = (UNITS, CLUSTERS, LEADERS, CRITERIA, SELF_SCORES)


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
    unread_file_remarks: tuple[str, ...] = ()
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
        return parse_season_toml(cast("bytes | FileFault", self.contents[0]))

    def tables(
        self, answers: Answers, years: Sequence[int], rules: Regulation | None
    ) -> tuple[FileTable, FileTable, FileTable, FileTable]:
        """Return the units, clusters, leaders and criteria."""
        table_files = zip(self.names[1:], self.contents[1:], strict=True)  # after `season.toml`
        files = dict(zip(LAYOUTS, table_files, strict=False))
        clusters = _table(CLUSTERS, *files[CLUSTERS], answers, years)
        of_cluster = {"cluster": names_by_code(clusters, "cluster")}
        units = _table(UNITS, *files[UNITS], answers, years, of_cluster)
        by_name = {**of_cluster, "unit": names_by_code(units, "unit")}
        leaders = _table(LEADERS, *files[LEADERS], answers, years, by_name)
        scale = rules.scale.total if rules else None
        criteria = criteria_table(*files[CRITERIA], answers, years, of_cluster["cluster"], scale)
        return units, clusters, leaders, criteria

    @re.budget(share=True)  # one time limit for all pattern matching in these files
    def read(
        self, answers: Answers = NOTHING_ANSWERED, rules: Regulation | None = None
    ) -> SeasonFiles:
        """Return the content of the files; every error in a cell is in `faults`.

        With `rules`, a self-score's printed total may also be the sum after the rules' caps.
        """
        season, faults = self.season()
        years = years_of(season["starts_on"], season["ends_on"])
        units, clusters, leaders, criteria = self.tables(answers, years, rules)
        context = _units_and_criteria(units, criteria)._replace(season=season["id"], years=years)
        context = context._replace(line_layout=self.score_lines)
        if rules:
            bonus_inside = season[BONUS_INSIDE_KEY]  # whether bonuses count within the scale
            if bonus_inside is None:
                bonus_inside = rules.scale.bonus_inside
            summing = partial(_summing, context.criteria, rules, bonus_inside=bonus_inside)
            context = context._replace(total_calculator=cache(summing))
        # The self-scores come last, after `season.toml` and the other four tables.
        score_files = [*zip(self.names, self.contents, strict=True)][len(LAYOUTS) :]
        scores = [_self_scores(name, content, context, answers) for name, content in score_files]
        tables = (units, clusters, leaders, criteria, *scores)
        folder = TableReading(Layout("", ()), "", answers)  # only collects questions on other files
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
        remarks += self.unread_file_remarks
        return SeasonFiles(
            season,
            units,
            clusters,
            leaders,
            criteria,
            merge_tables(scores),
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
    files_found = [_read_usual_file(directory, name) for name in names]
    stem = PurePath(SELF_SCORES.file).stem
    # Units may each have a file of their own, such as `self_scores-PX01.csv`.
    if unit_files := sorted(path.name for path in directory.glob(f"{stem}-*") if path.is_file()):
        last_name, last_content = files_found[-1]
        if isinstance(last_content, FileFault) and last_name == SELF_SCORES.file:
            files_found.pop()  # there need be no common file then
        files_found += [read_file(directory / name) for name in unit_files]
    unread_remarks = _find_by_content(directory, files_found)
    file_names, contents = zip(*files_found, strict=True)
    other_paths = (path for path in sorted(directory.iterdir()) if path.name not in file_names)
    has_required_files = not any(isinstance(raw, FileFault) for raw in contents[: len(LAYOUTS)])
    other_files = filter(_is_users_file, other_paths) if has_required_files else ()
    other_tables = tuple(path.name for path in other_files if stray_file(path.name, path).is_table)
    return FoundFiles(file_names, contents, unread_remarks, other_tables)


def _is_users_file(path: Path) -> bool:
    """Return whether a path is a file, but not a hidden one or an Office lock file."""
    return path.is_file() and not path.name.startswith((".", "~$"))


class StrayFile(NamedTuple):
    """A file under none of the usual names. `sheets` is None if it has none that can be read."""

    sheets: Sheets | None
    tables: Sequence[Sheet]
    """The sheets that hold a table."""
    is_table: bool
    """Whether it holds a table, or has the suffix of one and cannot be read."""


def stray_file(name: str, path: Path) -> StrayFile:
    """Return what a file holds. `name` is its path in the folder.

    Subfolders also hold letters, so a text file there never counts as a table.
    """
    suffix, is_nested = path.suffix.lower(), "/" in name
    if suffix not in TABLE_SUFFIXES and (suffix or is_nested):
        return StrayFile(None, (), is_table=False)
    _, sheets = open_file_sheets(name, path)
    if isinstance(sheets, FileFault):
        return StrayFile(None, (), is_table=suffix not in {".txt", ""} and path.stat().st_size > 0)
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
        if isinstance(content, FileFault) and content.says == FILE_MISSING
    }
    used_names = {name for name, _ in contents}
    fitting: dict[str, list[tuple[str, bytes | FileFault]]] = {name: [] for name in missing}
    left_out = []
    for path in sorted(directory.iterdir()):
        if not _is_users_file(path) or path.name in used_names:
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
    # Last first: the self-scores may be several files, which shifts the positions after them.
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
            says = extend_message(FILE_MISSING, after=f" ({'; '.join(left_out)})")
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
        header = find_header(sheet.rows, FORM_HEADINGS, frozenset(("name", "points")))
        index = header.places.get("points") if header else None
        if header and index is not None and any(map(is_figure, column_texts(sheet, header, index))):
            return SELF_SCORES.file
    return CRITERIA.file if any(whole_header(sheet, COLUMNS) for sheet in sheets) else ""


def read_files(directory: Path, answers: Answers = NOTHING_ANSWERED) -> SeasonFiles:
    """Return the content of a directory's files. Raises FaultyFiles if it is not a directory."""
    return find_files(directory).read(answers)


def _read_usual_file(directory: Path, name: str) -> tuple[str, bytes | FileFault]:
    """Return a file's name and content, or the error that it cannot be read.

    A table may be kept in any format that can be read, such as `units.xlsx`.
    """
    paths = [directory / name]
    if name != SEASON:
        stem = name.partition(".")[0]
        paths += [directory / f"{stem}{suffix}" for suffix in (*TABLE_SUFFIXES[1:], ".csv.txt")]
    existing_paths = [path for path in paths if path.is_file()]
    if not existing_paths:
        return name, FileFault(name, 0, "", FILE_MISSING)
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
                f"không mở đọc được ({os_error_reason(error)})",
                f"The file cannot be read: {error.strerror}.",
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
        criteria = with_penalty_maxima(read_criteria(table, group_rows, scale))
        for column, (heading, default) in DEFAULTS.items():
            if codes := codes_lacking_column(criteria, column):
                way_out = f"muốn khác thì ghi ở cột «{heading.capitalize()}»"
                says = f"{describe_lacking(codes, column)}, nên tạm lấy: {default}; {way_out}"
                english = (
                    f"{len(codes)} criteria have no «{column}»; {english_of(default)} is assumed."
                )
                remark(table, both(says, english))
        for code in [cluster] if cluster or not criteria else _clusters_meant(table, clusters):
            rows += (_as_row(criterion, code, group) for criterion in criteria.values())
    table.report_skipped_rows()
    return FileTable(
        CRITERIA,
        () if table.faults else tuple(rows),
        readable=not table.faults and bool(clusters),
        faults=table.faults,
        remarks=table.remarks,
        file_name=table.file,
    )


def _clusters_meant(table: TableReading, clusters: Mapping[str, str]) -> list[str]:
    """Return the clusters to which a table that names none applies. If there are several, ask."""
    if len(clusters) <= 1:
        return [*clusters]
    part = table.parts[0]
    fault = fault_at_heading(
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
            row.table.add_cell_error(row, column, bad)
    cells = {name: value or None for name, value in criterion._asdict().items() if name != "row"}
    cells |= {
        "cluster": cluster,
        "group": group,
        "max": parse_figure(criterion.max),
        "cap": parse_figure(criterion.cap),
    }
    return FileRow(row.number, cells, part=row.part.table_part)


def names_by_code(table: FileTable, column: str) -> dict[str, str]:
    """Return the names in a table by their codes."""
    return {row[column]: row["name"] for row in table.rows if row[column] and row["name"]}


def _differing_totals(criteria: FileTable) -> Iterator[str]:
    """Yield a remark for each printed total that is not the sum of the criteria next to it."""
    for total in criteria.totals if criteria.could_read("max", "parent", "type") else ():
        rows = [row for row in criteria.rows if row.part is total.part]
        count_above = sum(row.line < total.line for row in rows)
        # It may sum up the table of the row above it or below it, with or without the bonuses.
        neighbours = rows[max(count_above - 1, 0) : count_above + 1]
        sums = [
            _top_level_sum(rows, (neighbour["cluster"], neighbour["group"]), excluded_types)
            for neighbour in neighbours
            for excluded_types in ({"penalty"}, {"bonus", "penalty"})
        ]
        if sums and total["max"] not in {None, *sums}:
            yield wrong_sum_warning(
                total.part.sheet, total.line, "tổng cộng", total["max"], sums[0]
            )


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


def _units_and_criteria(units: FileTable, criteria: FileTable) -> ReferenceData:
    """Return the units and their criteria as the other files have them."""

    @cache
    def table_of(cluster: str | None, group: str | None) -> list[Criterion]:
        table = []
        for row in criteria.rows_by("cluster").get(cluster, ()):
            if row.is_readable and row["group"] == group and (row["max"] or not row["type"]):
                with suppress(ValidationError, Invalid):  # reported when the criteria are checked
                    table.append(criterion_of(row))
        return table

    def criteria_of(unit: str) -> list[Criterion]:
        place = next(reversed(units.rows_by("unit").get(unit, ())), None)
        return table_of(place["cluster"], place["group"]) if place else []

    codes = {code: code for code in units.rows_by("unit") if code}
    return ReferenceData(codes | names_by_code(units, "unit"), criteria_of)


def _summing(
    criteria_of: Callable[[str], Sequence[Criterion]],
    rules: Regulation,
    unit: str,
    *,
    bonus_inside: bool,
) -> TotalCalculator | None:
    """Return how a unit's lines become its total; None if its table gives no scale."""
    table = criteria_of(unit)
    leaves = {c.code: Leaf(c.type, c.max, "") for c in table if c.type and c.max is not None}
    try:
        return TotalCalculator(scale_of(table, rules, bonus_inside=bonus_inside), None, leaves)
    except ValidationError:  # reported when the criteria are checked
        return None


def _self_scores(file: str, raw: Source, context: ReferenceData, answers: Answers) -> FileTable:
    """Return the self-scores, compared with the units, criteria and season of the other files."""
    if isinstance(raw, FileFault) and raw.says.startswith(FILE_MISSING):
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
        rule=rule_with_row_type(row["rule"], row["type"]),
        cap=row["cap"],
        rewards=row["rewards"],
    )
