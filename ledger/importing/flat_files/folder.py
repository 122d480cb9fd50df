"""Read a folder of a season's tables (units, clusters, criteria, scores), filling in defaults.

The command `season load` needs six full files. Here a file or a column may be absent if only one
value makes sense for it. Each default that is taken is reported. What the ledger already holds
comes before any default, so that a small folder never contradicts it. A `Layout` declares a table's
columns and their accepted headings, and `Answers` are the user's replies on how to read the files.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import wraps
from pathlib import Path, PurePosixPath
from typing import Any, ClassVar

from ledger.acts.organising.new_codes import code_from_name
from ledger.aggregates.cluster import Cluster, ClusterEstablished
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.importing.flat_files import tables as fact_tables
from ledger.importing.flat_files.day_order import day_order
from ledger.importing.flat_files.table_discovery import NamedFiles, known_header, read_flat_table
from ledger.importing.flat_files.tables import (
    CRITERION_HEADINGS,
    ROLE_NAMES,
    UNIT_HEADINGS,
    a_criterion_among,
    an_option,
    day_headings,
    with_aliases,
    with_readers,
)
from ledger.importing.season_files import files as season_files
from ledger.importing.season_files.check import PLACEHOLDER_CODE
from ledger.importing.season_files.files import (
    FoundFiles,
    SeasonFiles,
    criteria_table,
    names_by_code,
)
from ledger.importing.season_files.season_toml import ALL_SEASON_KEYS, SEASON, SeasonToml
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, prefer_english
from ledger.kernel.events import standing
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.season_names import years_of
from ledger.rulebook.regulation import Regulation, regulation
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import BadCell, Reader, a_code, a_text, cell_text
from ledger.tables.faults import FileFault, remark_on
from ledger.tables.file_table import FileRow, FileTable, Layout, optional_column
from ledger.tables.files.sheets import Cell
from ledger.tables.headings import normalised_text
from ledger.tables.named_codes import accepting_names
from ledger.tables.scores.self_scores import FORM_HEADINGS
from ledger.tables.scores.self_scores import SELF_SCORES as OFFICE_SELF_SCORES
from ledger.tables.unread_content import ask_to_waive

COUNCIL, ONLY_CLUSTER = "HDTDKT", "ALL"
"""The codes of the council and of the single cluster, if neither files nor ledger name one."""


_CLUSTER = ("cluster_id", "cluster_code", "Cụm thi đua", "Khối thi đua")
_ANY_CRITERION = a_criterion_among(())
_UNITS = with_aliases(
    season_files.UNITS, unit=(*UNIT_HEADINGS, "code", "id"), name=("unit_name",), cluster=_CLUSTER
)
_MARK = an_option("yes", "no", names=[("yes", word) for word in ("x", "y", "true", "1")]
                  + [("no", word) for word in ("n", "false", "0")])  # fmt: skip
_ROLES = an_option("HEAD", "DEPUTY", "MEMBER", names=(*ROLE_NAMES, ("MEMBER", "thành viên")))
_ROLE_COLUMNS = (
    optional_column("role", _ROLES, "Vai trò", "Chức vụ", "Chức vụ trong cụm", "Vai trò trong cụm"),
    optional_column("is_head", _MARK, "cluster_head"),
    optional_column("is_deputy", _MARK, "deputy_head"),
)
UNITS = replace(_UNITS, columns=(*_UNITS.columns, *_ROLE_COLUMNS))
CLUSTERS = with_aliases(
    season_files.CLUSTERS, cluster=(*_CLUSTER, "code", "id"), name=("cluster_name",)
)
LEADERS = with_aliases(
    with_readers(season_files.LEADERS, role=an_option("HEAD", "DEPUTY", names=ROLE_NAMES)),
    unit=(*UNIT_HEADINGS, "head"),
    cluster=_CLUSTER,
)
_CRITERIA = with_aliases(
    with_readers(season_files.CRITERIA, code=_ANY_CRITERION, parent=_ANY_CRITERION),
    cluster=_CLUSTER,
    code=CRITERION_HEADINGS,
    name=("criterion_name", "title"),
    max=("max_points", "maximum"),
)
CRITERIA = with_aliases(_CRITERIA, code=("criterion", "id"))
_NAMED_CRITERIA = with_aliases(_CRITERIA, name=("criterion",))
"""The layout for a table that has a column of codes: there «Criterion» heads the names."""
SELF_SCORES = with_aliases(
    with_readers(OFFICE_SELF_SCORES, code=_ANY_CRITERION),
    unit=UNIT_HEADINGS,
    code=(*CRITERION_HEADINGS, "criterion"),
    points=("score", "self_score"),
    on=(
        *day_headings("submitted", "sent", "scored"),
        "day",
        "date",
        "Ngày nộp",
        "Ngày tự chấm",
        "Ngày chấm",
        "Ngày",
    ),
)
LAYOUTS = (UNITS, CLUSTERS, LEADERS, CRITERIA, SELF_SCORES, *fact_tables.LAYOUTS)
"""The ten tables; the eleventh file is `season.toml`."""

_Default = tuple[Callable[[FileRow], object], str]
"""How a row gets a value for a column, and how a remark describes that."""
_SIGNIFICANT_COLUMNS = ("cluster", "role")
"""The columns whose defaults can change a result."""
_CODE_LABEL = both("mã", "the code")
_DEFAULT_START_LABEL = both(
    "ngày đầu năm thi đua, hoặc ngày vào cụm, khối nếu muộn hơn",
    "the season's first day, or the day that the unit joined if that is later",
)


@dataclass(frozen=True, kw_only=True)
class FlatFolder(FoundFiles):
    """A folder as it was read: the season's files for `season_load`, and the tables of facts."""

    score_lines: ClassVar[Layout] = SELF_SCORES
    toml: SeasonToml
    toml_faults: Sequence[FileFault]
    season_tables: tuple[FileTable, FileTable, FileTable, FileTable]
    facts: Sequence[FileTable]
    faults: Sequence[FileFault]
    """The faults that neither the tables nor `season_load` report, such as a misspelt file."""
    defaults: Sequence[str]
    """The defaults that can change a result."""
    details: Sequence[str]
    """The other defaults."""
    dates: str | None
    """Whether the day or the month comes first, as a person said or as the files show."""
    unread: Sequence[str]
    """Remarks on the files that are not read."""

    def season(self) -> tuple[SeasonToml, list[FileFault]]:
        """Return the season with its defaults."""
        return self.toml, [*self.toml_faults]

    def tables(self, *_: object) -> tuple[FileTable, FileTable, FileTable, FileTable]:
        """Return the units, clusters, leaders and criteria with their defaults."""
        return self.season_tables

    def read(
        self, answers: Answers = NOTHING_ANSWERED, rules: Regulation | None = None
    ) -> SeasonFiles:
        """Return the season's files. An undated self-score gets the earliest possible day.

        That day does not depend on the facts, so that any fact can follow in a later load.
        """
        files = super().read(answers._replace(dates=self.dates), rules)
        days = {}
        for unit, (row, *_) in files.units.rows_by("unit").items():
            cluster = files.clusters.rows_by("cluster").get(row["cluster"], ())
            terms = files.leaders.rows_by("cluster").get(row["cluster"], ())
            head_since = [term["from"] for term in terms if term["role"] == "HEAD" and term["from"]]
            issued_on = next((c["criteria_on"] for c in cluster), None) or self.toml["criteria_on"]
            bounds = (self.toml["starts_on"], row["from"], issued_on, min(head_since, default=None))
            days[unit] = max(filter(None, bounds), default=date.min)
        return replace(files, assumed_days=days)


def read_folder(ledger: Ledger, folder: Path, answers: Answers) -> FlatFolder:
    """Return a folder's content. `answers.year` stands in for a missing `season.toml`."""
    files = NamedFiles(folder, LAYOUTS, answers)
    dates, unclear_days = (answers.dates, []) if answers.dates else day_order(files)
    answers = answers._replace(dates=dates)
    reading = _FolderReader(ledger, files, answers)
    clusters = reading.listed_clusters()
    units = reading.units(clusters)
    clusters = reading.clusters(clusters, units)
    leaders = reading.leaders(units, clusters)
    criteria = reading.criteria(clusters)
    facts = fact_tables.read_tables(
        files,
        answers,
        units=reading.unit_names(units),
        criteria={(r["code"], r["name"] or r["code"]) for r in criteria.rows if r["code"]}
        or reading.issued_criteria(),
        regulations=reading.regulations(),
        years=reading.years,
    )
    paths = (row["file"] for table in facts for row in table.rows if row["file"])
    cited_files = {PurePosixPath(path.replace("\\", "/")).as_posix() for path in paths}
    contents = [files.content(name) for name in (SEASON, *(table.file for table in LAYOUTS[:4]))]
    if SELF_SCORES.file in files or not files.extra_self_scores:
        contents.append(files.content(SELF_SCORES.file))
    contents += files.extra_self_scores
    names, raw = zip(*contents, strict=True)
    return FlatFolder(
        names,
        raw,
        toml=reading.season,
        toml_faults=reading.season_faults,
        season_tables=(units, clusters, leaders, criteria),
        facts=facts,
        faults=[*files.faults, *unclear_days],
        defaults=reading.remarks,
        details=reading.details,
        dates=dates,
        unread=[*files.remarks, *(says for file, says in files.unread if file not in cited_files)],
    )


def _with_marked_roles(units: FileTable) -> FileTable:
    """Return the units with the roles that a mark in `is_head` or `is_deputy` gives them."""
    rows = []
    for row in units.rows:
        roles = [role for role in ("HEAD", "DEPUTY") if row[f"is_{role.lower()}"] == "yes"]
        if len({*roles, row["role"]} - {None}) > 1:
            says = both("ghi hai vai trò khác nhau", "This row states two different roles.")
            units.faults.append(units.fault(row, "", says, None))
        if not row.could_read("is_head", "is_deputy"):
            rows.append(replace(row, unreadable_columns=row.unreadable_columns | {"role"}))
        else:
            rows.append(replace(row, cells={**row.cells, "role": roles[0]}) if roles else row)
    return replace(units, rows=tuple(rows), _cache={})


class _FolderReader:
    """Reads the season's files one after another, and collects the defaults that it takes."""

    def __init__(self, ledger: Ledger, files: NamedFiles, answers: Answers) -> None:
        self._ledger, self._files, self._answers = ledger, files, answers
        self.remarks, self.details = list[str](), list[str]()
        self.season, self.season_faults = self._season()
        self._first_day: date = self.season["starts_on"] or date(2000, 1, 1)
        self.years = years_of(self.season["starts_on"], self.season["ends_on"])
        self._cluster_names: dict[str, str] = {}
        """By the code that was made for it, the name of a cluster that only the units name."""
        self._stored_season = ledger.state(Season, self.season["id"] or PLACEHOLDER_CODE)
        self._is_stored = self._stored_season.starts_on is not None
        self._clusters = ledger.states(Cluster)
        try:
            self.rules = ledger.regulations.by_id(self.season["regulation"])
        except Unknown:  # Reported when the season is checked.
            self.rules = regulation()

    def _season(self) -> tuple[SeasonToml, list[FileFault]]:
        raw = self._files.content(SEASON)[1] if SEASON in self._files else b""
        toml, faults = FoundFiles((SEASON,), (raw,)).season()
        if not toml.readable:
            return toml, faults
        year, starts_on, ends_on = self._answers.year, toml["starts_on"], toml["ends_on"]
        if year and starts_on and ends_on and not starts_on.year <= int(year) <= ends_on.year:
            says = both(f"khác với --year {year}", f"This contradicts --year {year}.")
            faults.append(FileFault(SEASON, toml.lines["starts_on"], "starts_on", says))
        # A broken entry that has no line number is absent rather than invalid.
        if not (absent := toml.broken - toml.lines.keys()):
            return toml, faults
        if SEASON not in self._files and not year:
            says = both(
                "không có tệp này trong thư mục; hãy thêm tệp, hoặc nêu năm như --year 2024",
                "The folder lacks this file. Add it, or name the year, as in --year 2024.",
            )
            return SeasonToml({}, {}, ALL_SEASON_KEYS), [FileFault(SEASON, 0, "", says)]
        defaults = self._season_defaults(toml)
        if not absent <= defaults.keys():
            return toml, faults
        used_defaults = {key: value for key, value in defaults.items() if key in absent}
        summary = ", ".join(f"{key} = {value}" for key, value in used_defaults.items())
        self.remarks.append(
            both(
                f"{SEASON}: không ghi nên lấy {summary}", f"{SEASON}: Taken by default: {summary}."
            )
        )
        full_toml = SeasonToml({**toml.values, **used_defaults}, toml.lines, toml.broken - absent)
        return full_toml, [fault for fault in faults if fault.column]

    def _season_defaults(self, toml: SeasonToml) -> dict[str, Any]:
        """Return the entries that follow from the ledger's season of this id, or from the year."""
        ledger, season = self._ledger, toml["id"] or self._answers.year
        if season and (state := ledger.state(Season, season)).starts_on:
            keys = ("kind", "starts_on", "ends_on", "council")
            rules = ledger.regulations.for_season(state, state.starts_on)
            return {"id": season, **{k: getattr(state, k) for k in keys}, "regulation": rules.id}
        defaults: dict[str, Any] = {"id": season} if season else {}
        year = self._answers.year or season or ""
        days = toml["starts_on"], toml["ends_on"]
        if toml["kind"] != "SCHOOL" and re.fullmatch(r"20[0-9]{2}", year):
            first, last = date(int(year), 1, 1), date(int(year), 12, 31)
            if days[0] in {None, first} and days[1] in {None, last}:
                defaults |= {"kind": "CALENDAR", "starts_on": first, "ends_on": last}
        councils = [*ledger.states(Council)] or [COUNCIL]
        if len(councils) == 1:
            defaults["council"] = councils[0]
        if day := days[0] or defaults.get("starts_on"):
            council = toml["council"] or defaults.get("council")
            defaults["regulation"] = ledger.regulations.nearest(council, day).id
        return defaults

    def _table(
        self, layout: Layout, *may_lack: str, names: Mapping[str, Mapping[str, str]] | None = None
    ) -> FileTable:
        """Return a file's table. A season that the ledger has needs none of its files again."""
        if layout.file not in self._files and self._is_stored:
            return FileTable(layout)
        content = self._files.content(layout.file)
        layout = replace(accepting_names(layout, names or {}), years=self.years)
        return read_flat_table(layout, content, self._answers, may_lack)

    def _with_defaults(self, table: FileTable, defaults: Mapping[str, _Default]) -> FileTable:
        """Return a table in which each of these columns that the file lacks has its default."""
        rows = table.rows
        for column, (value_of, description) in defaults.items():
            if column in table.columns:
                continue
            rows = tuple(replace(r, cells={**r.cells, column: value_of(r)}) for r in rows)
            if description and any(row[column] for row in rows):
                self._remark_on_column(table.place, column, description)
        return replace(table, rows=rows, _cache={})

    def _remark_on_column(self, file: str, column: str, description: str) -> None:
        says = both(
            f"không có cột {column} nên lấy {description}",
            f"No column {column}; taken by default: {prefer_english(description)}.",
        )
        remarks = self.remarks if column in _SIGNIFICANT_COLUMNS else self.details
        remarks.append(remark_on(file, says))

    def unit_names(self, units: FileTable) -> dict[str, str]:
        """Return the names of the units by code: those of the files, or else the ledger's."""
        listed_codes = {code: code for code in units.rows_by("unit") if code}
        stored_names = {
            code: unit.names.on(self._first_day) or code
            for code, unit in self._ledger.states(Unit).items()
            if code in listed_codes or not listed_codes
        }
        return listed_codes | stored_names | names_by_code(units, "unit")

    def regulations(self) -> list[Regulation]:
        """Return the season's regulations."""
        adoptions = (
            self._ledger.regulations.by_id(adoption.regulation)
            for adoption in self._stored_season.regulations
        )
        return [self.rules, *adoptions]

    def issued_criteria(self) -> set[tuple[str, str]]:
        """Return the code and name of each criterion that the ledger has for the season."""
        tables = self._ledger.states(CriteriaSet, self.season["id"] or PLACEHOLDER_CODE).values()
        versions = (version for table in tables for version in table.sets.values())
        return {(c.code, c.name) for version in versions for c in version.criteria}

    def listed_clusters(self) -> FileTable | None:
        """Return `clusters.csv`, if there is one."""
        if CLUSTERS.file not in self._files:
            return None
        return self._table(CLUSTERS, "kind", "name", "decision")

    def units(self, clusters: FileTable | None) -> FileTable:
        """Return the table of units. With only one cluster, it may omit the cluster column."""
        codes = [*clusters.rows_by("cluster")] if clusters else [*self._clusters] or [ONLY_CLUSTER]
        may_lack = ["unit" if self._has_unit_names_only() else "name", "from", "to"]
        if len(codes) == 1:
            may_lack.append("cluster")
        names = {"cluster": names_by_code(clusters, "cluster")} if clusters else {}
        layout = UNITS if clusters else with_readers(UNITS, cluster=self._cluster_cell_reader())

        table = self._with_codes(_with_marked_roles(self._table(layout, *may_lack, names=names)))
        stored_units = self._ledger.states(Unit) if "name" not in table.columns else {}

        def name(row: FileRow) -> object:
            return None if row["unit"] in stored_units else row["unit"]

        def joined_on(row: FileRow) -> date:
            cluster = self._clusters.get(row["cluster"])
            terms = (
                term.from_day
                for term in (cluster.members if cluster else ())
                if term.what == row["unit"]
                and term.overlaps(self._first_day, self.season["ends_on"])
            )
            return next(terms, self._first_day)

        since = both(
            "ngày đầu năm thi đua, nếu sổ chưa có ngày khác",
            "the season's first day, unless the ledger has another",
        )
        only = codes[0] if codes else ""
        return self._with_defaults(
            table,
            {
                "cluster": (lambda _: only, only),
                "name": (name, _CODE_LABEL),
                "from": (joined_on, since),
            },
        )

    def _has_unit_names_only(self) -> bool:
        """Return whether a sheet of units has a column of names, but none of codes."""
        sheets = (sheet for layout, _, sheet in self._files.sheets() if layout is UNITS)
        headers = filter(None, (known_header(sheet, UNITS) for sheet in sheets))
        return any("name" in header.places and "unit" not in header.places for header in headers)

    def _with_codes(self, units: FileTable) -> FileTable:
        """Add codes to a table that has only unit names: the ledger's, or made from the name."""
        if "unit" in units.columns or not units.rows:
            return units
        codes_by_name = {unit.names.last: code for code, unit in self._ledger.states(Unit).items()}

        def code(row: FileRow) -> str | None:
            name: str | None = row["name"]
            return name and (codes_by_name.get(name) or code_from_name(name))

        return self._with_defaults(
            units, {"unit": (code, both("mã theo tên", "a code made of the name"))}
        )

    def _cluster_cell_reader(self) -> Reader:
        """Return a reader of a cluster's code or name. A new name gets a code made of its words."""
        codes_by_name = {c.names.on(self._first_day): code for code, c in self._clusters.items()}

        @wraps(a_code)
        def code_or_name(cell: Cell, _: Answers = NOTHING_ANSWERED) -> str:
            try:
                return a_code(cell)
            except BadCell:
                if not (isinstance(cell, str) and cell_text(cell)[:1].isalpha()):
                    raise
                name = " ".join(a_text(cell).split())
                code = codes_by_name.get(name) or code_from_name(name)
                if self._cluster_names.setdefault(code, name).casefold() != name.casefold():
                    raise  # Two names would share the code.
                return code

        return code_or_name

    def clusters(self, listing: FileTable | None, units: FileTable) -> FileTable:
        """Return the clusters: as listed, or else those that the units name."""
        table = listing or FileTable(
            CLUSTERS,
            tuple(
                FileRow(row.line, {"cluster": code})
                for code, (row, *_) in units.rows_by("cluster").items()
                if code
            ),
            readable=units.knows_all("cluster"),
            file_name=units.file,
        )
        streams = [Cluster.stream_id(code) for code in table.rows_by("cluster") if code]
        foundings = {
            Cluster.part(stream, "cluster"): event.facts
            for stream, history in self._ledger.journal.histories(streams).items()
            for event in standing(history)
            if isinstance(event.facts, ClusterEstablished)
        }

        def name(row: FileRow) -> object:
            cluster = self._clusters.get(row["cluster"])
            file_name = self._cluster_names.get(row["cluster"], row["cluster"])
            return (cluster and cluster.names.on(self._first_day)) or file_name

        def decision(row: FileRow) -> str:
            founding = foundings.get(row["cluster"])
            return founding.document.printed if founding else table.file

        defaults: dict[str, _Default] = {
            "kind": (lambda row: None if row["cluster"] in foundings else "CUM", "CUM"),
            "name": (name, _CODE_LABEL),
            "decision": (decision, f"«{table.file}»"),
        }
        new = ", ".join(code for code in table.rows_by("cluster") if code and code not in foundings)
        if not listing and new:
            self.details.append(
                both(
                    f"{CLUSTERS.file}: không có tệp này nên lấy các cụm {new} từ {units.file}; "
                    f"tên như đã ghi, loại là CUM, văn bản thành lập là «{units.file}»",
                    f"{CLUSTERS.file}: No such file; the clusters {new} are taken from "
                    f"{units.file}, named as written, with the kind CUM and the founding document "
                    f"«{units.file}».",
                )
            )
        # An empty description suppresses the remark on a default.
        if not (listing and new):
            defaults = {column: (value_of, "") for column, (value_of, _) in defaults.items()}
        return self._with_defaults(table, defaults)

    def leaders(self, units: FileTable, clusters: FileTable) -> FileTable:
        """Return the heads and deputies: as listed, or else from the units' column `role`."""
        if LEADERS.file not in self._files and not units.readable:
            return FileTable(LEADERS, readable=False)  # The unread file may well name the heads.
        has_roles = any(column.name in units.columns for column in _ROLE_COLUMNS)
        if has_roles and LEADERS.file not in self._files:
            return self._leaders_among(units)
        if LEADERS.file not in self._files and not self._is_stored:
            if not self.rules.scoring.review:
                return FileTable(LEADERS)
            says = both(
                "không có tệp này trong thư mục; hãy nêu trưởng của mỗi cụm, khối ở tệp này (các "
                "cột cluster, unit), hoặc ghi HEAD ở cột role của units.csv",
                "The folder lacks this file. Each cluster needs a head: the unit that issues its "
                "criteria and adjusts its scores. Name it in this file (columns cluster, unit), "
                "or write HEAD in a column role of units.csv.",
            )
            return FileTable(LEADERS, readable=False, faults=[FileFault(LEADERS.file, 0, "", says)])
        names = {
            "cluster": names_by_code(clusters, "cluster"),
            "unit": names_by_code(units, "unit"),
        }
        # A unit's cluster can be the default only if no unit changed clusters.
        memberships = units.rows_by("unit").values()
        has_transfers = any(len({row["cluster"] for row in rows}) > 1 for rows in memberships)
        may_lack = ("role", "from", "to") if has_transfers else ("cluster", "role", "from", "to")
        table = self._table(LEADERS, *may_lack, names=names)

        def membership(row: FileRow) -> FileRow:
            terms = units.rows_by("unit").get(row["unit"], ())
            matching = (term for term in terms if row["cluster"] in {None, term["cluster"]})
            return next(matching, FileRow(0, {}))

        cluster_label = both("cụm, khối của đơn vị", "the unit's cluster")
        leaders = self._with_defaults(
            table,
            {
                "cluster": (lambda row: membership(row)["cluster"], cluster_label),
                "role": (lambda _: "HEAD", "HEAD"),
                "from": (lambda row: self._member_since(membership(row)), _DEFAULT_START_LABEL),
            },
        )
        if leaders.could_read("unit", "role"):
            self._compare_roles(units, leaders)
        return leaders

    def _compare_roles(self, units: FileTable, leaders: FileTable) -> None:
        """Ask about each role in the table of units that the table of leaders does not have."""
        for row in units.rows:
            terms = leaders.rows_by("unit").get(row["unit"], ())
            if row["role"] and row["role"] not in ({term["role"] for term in terms} or {"MEMBER"}):
                says = both(
                    f"khác với {leaders.file}, là nơi sổ lấy trưởng, phó",
                    f"This differs from {leaders.file}, from which heads and deputies are read.",
                )
                ask_to_waive(self._files, units.fault(row, "role", says, row["role"]))

    def _member_since(self, membership: FileRow) -> date:
        """Return the later of the season's first day and the day that a unit joined its cluster."""
        return max(self._first_day, membership["from"] or self._first_day)

    def _leaders_among(self, units: FileTable) -> FileTable:
        rows = tuple(
            replace(row, cells={**row.cells, "from": self._member_since(row)})
            for row in units.rows
            if row["role"] in {"HEAD", "DEPUTY"}
        )
        self.details.append(
            both(
                f"{LEADERS.file}: không có tệp này nên lấy trưởng, phó từ cột role của "
                f"{units.file}, kể từ {_DEFAULT_START_LABEL}",
                f"{LEADERS.file}: No such file; heads and deputies are taken from the column role "
                f"of {units.file}, from {prefer_english(_DEFAULT_START_LABEL)}.",
            )
        )
        return FileTable(LEADERS, rows, readable=units.could_read("role"), file_name=units.file)

    def criteria(self, clusters: FileTable) -> FileTable:
        """Return the criteria. A table without a cluster column applies to every cluster."""
        names = names_by_code(clusters, "cluster")
        may_lack = ("cluster", "parent", "name", "type", "scored_by")
        sheets = (sheet for layout, _, sheet in self._files.sheets() if layout is CRITERIA)
        headers = filter(None, (known_header(sheet, _NAMED_CRITERIA) for sheet in sheets))
        layout = _NAMED_CRITERIA if any("code" in h.places for h in headers) else CRITERIA
        table = self._table(layout, *may_lack, names={"cluster": names})
        is_numbered = normalised_text(table.columns.get("code", "")) in map(
            normalised_text, FORM_HEADINGS["number"]
        )
        if is_numbered and "parent" not in table.columns:  # An office's table, as it was issued.
            content = self._files.content(CRITERIA.file)
            return criteria_table(*content, self._answers, (), names, self.rules.scale.total)
        if table.rows and "cluster" not in table.columns:
            self._remark_on_column(table.place, "cluster", both("mọi cụm, khối", "every cluster"))
            rows = (replace(r, cells={**r.cells, "cluster": c}) for c in names for r in table.rows)
            table = replace(table, rows=tuple(rows), readable=clusters.readable, _cache={})
        codes = {(row["cluster"], row["group"], row["code"]) for row in table.rows}

        def parent(row: FileRow) -> str | None:
            above = (row["code"] or "").rpartition(".")[0]
            return above if (row["cluster"], row["group"], above) in codes else None

        by_code = both("theo mã, như I.1 thuộc I", "by the code, so that I.1 belongs to I")
        table = self._with_defaults(table, {"parent": (parent, by_code)})
        groups = {(row["cluster"], row["group"], row["parent"]) for row in table.rows}

        def if_scored(value: str) -> Callable[[FileRow], str | None]:
            return lambda r: None if (r["cluster"], r["group"], r["code"]) in groups else value

        return self._with_defaults(
            table,
            {
                "name": (lambda row: row["code"], _CODE_LABEL),
                "type": (if_scored("graded"), "graded"),
                "scored_by": (if_scored("SELF"), "SELF"),
            },
        )
