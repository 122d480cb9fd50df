"""Import a folder of flat tables: the season and its facts, all or nothing.

Facts are the rows of reprimands, adjustments, council decisions, ratings and awards. An
empty ledger is first founded, that is, given its council and first administrator.

Everything is planned as one series of ordinary commands (acts). So there is one
transaction, and a dry run knows every event that a real run would record.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from pathlib import Path
from uuid import uuid4

from ledger.acts.dry_runs import preview_ledger
from ledger.acts.notices import assumed_value_notices, notices_on
from ledger.acts.policy import holds_role
from ledger.acts.series import ActSeries
from ledger.aggregates.award import Award, AwardReviewFlagged
from ledger.aggregates.body import BodyKind, BodyRegistered
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.scorecard.stages import Layer
from ledger.aggregates.season import Season
from ledger.desk.drafts.paper_files import FILE_BYTES, SentFile
from ledger.importing.flat_files.facts import DEFAULT_STATUS, FILES, ROLES, Row
from ledger.importing.flat_files.folder import FlatFolder, read_folder
from ledger.importing.flat_files.other_matters import is_no
from ledger.importing.flat_files.row_acts import GENERIC_BODIES
from ledger.importing.flat_files.row_comparison import Outcome, RowComparison
from ledger.importing.flat_files.tables import RATINGS, REPRIMANDS
from ledger.importing.matching import load_key
from ledger.importing.season_files import init, season_load
from ledger.importing.season_files.season_toml import SeasonToml
from ledger.journal.beside.document_files import FILE_KINDS
from ledger.journal.cut import Cut
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both, english_of, prefer_english
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.projections.entry_keys import LOAD
from ledger.questions.awarding.award_register import quotas_and_awards
from ledger.questions.awarding.award_views import AwardTold
from ledger.rulebook.leaf import NEW_POINTS
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.tables.answers import Answers
from ledger.tables.faults import FaultyFiles, FileFault, MinorRemark, remark_on
from ledger.tables.file_table import FileRow, FileTable
from ledger.tables.unread_content import says_overturned

IMPORTER = Actor(person="import", body="PNV", role=Role.STANDING_BODY)
"""The default author. It is no real person, who would be blamed for what they never typed."""
_DEFAULTS = {
    (REPRIMANDS.file, "sent_on"): both("ngày ban hành", "the day of issue, marked as assumed"),
    (RATINGS.file, "rated_by"): both("tên của cấp ủy", "the name of the party committee"),
    **{(file, "status"): both(status, status) for file, status in DEFAULT_STATUS.items()},
}
_MOST_NAMED = 10


class FlatLoad:
    """What loading a folder would record. Nothing is recorded before `record`.

    Attributes:
        faults: Why the folder cannot be loaded, by file and row. If there are any, `unchecked` is
            the only other result.
        unchecked: The number of rows that could not be checked because of those faults.
        counts: For each table of facts, how many rows had each outcome.
        defaults: The values that were taken where the files are silent, and can change a result.
        details: The other defaults, and remarks that cannot change a result.
        notes: What else a person should know.
        awards_against_rules: The season's awards that would break a rule after the load.
    """

    def __init__(
        self,
        ledger: Ledger,
        folder: Path,
        actor: Actor | None,
        answers: Answers,
        correct: str | None = None,
        *,
        progress: Callable[[int, int], None] = lambda _done, _rows: None,
    ) -> None:
        """Plan the load. `correct` is the reason for replacing events that differ from the files.

        `progress` is told how many of the facts' rows have been planned.
        NotAllowed: the author may not load this season.
        """
        self._stored_ledger, self.by = ledger, actor or IMPORTER
        self._folder = (folder.parent if folder.is_file() else folder).resolve()
        self._signed_copies: dict[str, SentFile] = {}
        self.faults, self.unchecked = list[FileFault](), 0
        self.counts: dict[str, Counter[Outcome]] = {}
        self.defaults, self.details, self.notes = list[str](), list[str](), list[str]()
        self.awards_against_rules = list[AwardTold]()
        files = read_folder(ledger, folder, answers)
        toml, tables = files.toml, files.facts
        self.faults += files.faults
        self.defaults += files.defaults
        self.details += files.details
        self.notes += files.unread
        answers = answers._replace(dates=files.dates)
        self.season: str = toml["id"]
        rows = [self._row(table, row) for table in tables for row in table.rows]
        self.faults += (fault for table in tables for fault in table.faults)
        self.notes += (remark_on(t.place, says) for t in tables for says in t.remarks)
        self._series = ActSeries(ledger.expecting(self._signed_copies), self.by, LOAD)
        self._found_or_authorise(toml, is_named=actor is not None)
        try:
            self.loaded = season_load(
                self._series.ledger, files, by=self.by, answers=answers, correcting=correct
            )
        except FaultyFiles as faulty:
            self.faults[:0] = (*faulty.faults, *faulty.skipped_checks)
            self.faults += _unknown_codes(files)
            units, *_ = files.season_tables
            if "unit" not in units.columns and any(f.column == "unit" for f in self.faults):
                # The codes were made of the names; an unread column may have the real ones.
                self.faults[:0] = (FileFault(units.file, 0, "", says) for says in units.remarks)
            self.unchecked = sum(row.source.is_readable for row in rows)
            return
        comparison = RowComparison(self._series, self.season, rows, self.by, answers, correct)
        comparison.run(tables, progress)
        self._digest = comparison.digest
        self.counts = {table.place: comparison.counts(table.layout.file) for table in tables}
        self.unchecked = sum(counts["unchecked"] for counts in self.counts.values())
        self.faults += comparison.faults
        names = [table.file for table in tables]
        self.faults.sort(
            key=lambda f: (names.index(f.file) if f.file in names else -1, f.sheet, f.line)
        )
        if not self.faults:
            self._report(comparison, rows)

    @property
    def events(self) -> Sequence[AnyRecorded]:
        """Return the events that `record` records, with the positions that they would get now."""
        return self._series.buffered_events

    @property
    def cluster(self) -> str | None:
        """Return one of the season's clusters, as an example."""
        ledger = self._series.ledger
        season = ledger.state(Season, self.season)
        days = season.starts_on or date.min, season.ends_on
        return min(
            (
                code
                for code, cluster in ledger.states(Cluster).items()
                if cluster.council == season.council
                if any(term.overlaps(*days) for term in cluster.members)
            ),
            default=None,
        )

    def record(self) -> None:
        """Record everything in one transaction.

        Raises FaultyFiles if there are faults, and Conflict if the load must be tried again.
        """
        if self.faults:
            raise FaultyFiles(tuple(self.faults))
        if self.events:
            cited_hashes = {
                getattr(vars(event.facts).get("document"), "file", None) for event in self.events
            }
            self._series.record_all(
                (),
                [f.store_statement for h, f in self._signed_copies.items() if h in cited_hashes],
                load_key(self.season, f"{self._digest}.{uuid4().hex}"),
            )

    def _row(self, table: FileTable, source: FileRow) -> Row:
        """Return a row with its default status, and with the hash of the signed copy it names."""
        file, cells = table.layout.file, dict(source.cells)
        cells["status"] = source["status"] or DEFAULT_STATUS.get(file)
        if says := _unclear_status(table, source):
            self.faults.append(table.fault(source, "status", says, None))
            source = replace(source, unreadable_columns=source.unreadable_columns | {"status"})
        cells["itemises"] = source["itemises"] and source["itemises"] == "yes"
        if str(source["by"]).upper() in ROLES:
            cells |= {"by": None, "role": source["by"].upper()}
        if is_no(source["reprimand"]):
            cells["reprimand"] = None
        if source["file"]:
            copy = self._signed_copy(source["file"])
            if isinstance(copy, SentFile):
                cells["file"], self._signed_copies[copy.sha256] = copy.sha256, copy
            else:
                self.faults.append(table.fault(source, "file", copy, source["file"]))
                source = replace(source, unreadable_columns=source.unreadable_columns | {"file"})
        return Row(file, cells, table, source)

    def _signed_copy(self, name: str) -> SentFile | str:
        """Return a file of the folder, or why it cannot be stored."""
        try:
            path = (self._folder / name.replace("\\", "/")).resolve()
            if not (path.is_relative_to(self._folder) and path.is_file()):
                return both(
                    "không có tệp này trong thư mục",
                    "The folder has no such file. Give the path of the signed decision, inside "
                    "the folder.",
                )
            with path.open("rb") as file:
                copy = SentFile("", path.name, file.read(FILE_BYTES + 1))
        except OSError, RuntimeError:  # the latter is a loop of symbolic links
            return both("không đọc được tệp này", "This file cannot be read.")
        if not copy.fault:
            return copy
        endings = ", ".join(ending for ending, _ in FILE_KINDS.values())
        return both(
            copy.fault,
            f"The signed copy must be one of {endings}, with content of that kind, and at most "
            f"{FILE_BYTES // 1024**2} MB.",
        )

    def _found_or_authorise(self, toml: SeasonToml, *, is_named: bool) -> None:
        """Found the ledger if it is empty.

        Raises NotAllowed unless the author acts for the standing body (the council's
        secretariat) and, in a ledger that is not empty, holds that role today.
        """
        ledger, actor = self._series.ledger, self.by
        is_empty = not ledger.journal.head()[0]
        is_clerk = actor.role is Role.STANDING_BODY
        if not is_clerk or not (is_empty or holds_role(ledger, actor, ledger.today())):
            raise _not_clerk_error(actor, is_named=is_named)
        if is_empty and toml["starts_on"] and toml["council"]:  # without them, the file has faults
            init(
                ledger, person=actor.person, body=actor.body, council=toml["council"],
                is_clerk=True, from_day=min(toml["starts_on"], ledger.today()),
                bodies=GENERIC_BODIES, kept_from=ledger.today(),
            )  # fmt: skip
            self.details.append(
                both(
                    f"Sổ còn trống nên được lập với Hội đồng {toml['council']}, thường trực "
                    f"{actor.body} và người quản trị «{actor.person}».",
                    f"The empty ledger is founded with the council {toml['council']}, its standing "
                    f"body {actor.body} and the administrator «{actor.person}».",
                )
            )

    def _report(self, comparison: RowComparison, rows: Sequence[Row]) -> None:
        """Collect the defaults, the notes and the awards that break the rules."""
        self.details += _generic_bodies(self.events)
        self.details += _party_organisations(self.events)
        for column, says in _empty_cells([row for row in rows if comparison.is_new(row)]):
            (self.defaults if column == "status" else self.details).append(says)
        self.notes += (warning.bilingual for warning in comparison.warnings)
        self.notes += _notes_on_steep_deductions(comparison, rows, self.events)
        self.notes += _notes_on_unlisted(comparison)
        self.notes += _notes_on_provisional_totals(comparison)
        awards = _awards(self._series.ledger, self.season)
        self.notes += _notes_on_flagged_awards(awards, self.events)
        self.notes += (*self.loaded.notices, *self.loaded.remarks)
        if self.events:  # The acts of a series yield no notices, for lack of read models.
            notices = notices_on(preview_ledger(self._stored_ledger), self.events)
            among_defaults = {*assumed_value_notices(self.events)}
            self.notes += (notice for notice in notices if notice not in among_defaults)
        notes, self.notes = dict.fromkeys(self.notes), []
        for note in notes:
            (self.details if isinstance(note, MinorRemark) else self.notes).append(note)
        self.awards_against_rules += (award for award in awards if award.faults)


def _unclear_status(table: FileTable, row: FileRow) -> str | None:
    """Return why a row without a status cannot get the default one; None if it can."""
    default = DEFAULT_STATUS.get(table.layout.file)
    if not default or row["status"] or not row.could_read("status"):
        return None
    if default in table.rows_by("status"):
        return both(
            f"để trống, trong khi dòng khác ghi {default}; hãy ghi rõ",
            f"This cell is empty, while other rows say {default}. State the status.",
        )
    if says_overturned(reason := row["reason"] or ""):
        return both(
            f"không ghi, mà lý do là «{reason}»; hãy ghi rõ ở cột status",
            f"No status is given, and «{reason}» may not mean {default}. State it in a column "
            "«status».",
        )
    return None


def _unknown_codes(folder: FlatFolder) -> Iterator[FileFault]:
    """Yield a fault for each row of facts whose unit or criterion the folder does not define.

    This is the only check of those rows when the season itself fails to load.
    """
    units, *_, criteria = folder.season_tables
    for column, listing, key in (("unit", units, "unit"), ("criterion", criteria, "code")):
        if not (listing.rows and listing.knows_all(key)):
            continue
        known_codes = {None, TOTAL_LINE, *listing.rows_by(key)}
        says = both(
            f"không có trong {listing.place}", f"This is not in {prefer_english(listing.place)}."
        )
        for table in folder.facts:
            unknown = (row for row in table.rows if row[column] not in known_codes)
            yield from (table.fault(row, column, says, row[column]) for row in unknown)


def _not_clerk_error(actor: Actor, *, is_named: bool) -> NotAllowed:
    label = f"{actor.person}:{actor.body}:{actor.role.value}" if is_named else actor.person
    return NotAllowed(
        both(
            f"«{label}» không nạp được vào sổ này; hãy nêu một người của Thường trực Hội đồng: "
            "--as NGƯỜI:CƠ_QUAN:STANDING_BODY",
            f"«{label}» may not load into this ledger. Name a person of the council's standing "
            "body with --as PERSON:BODY:STANDING_BODY, or load into an empty data directory.",
        )
    )


def _generic_bodies(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a remark on the placeholder bodies that the load registers as the rows' authors."""
    registrations = (event for event in events if isinstance(event.facts, BodyRegistered))
    bodies = [e for e in registrations if e.facts.kind is not BodyKind.STANDING_BODY]
    if bodies:
        names = ", ".join(f"«{event.facts.name}»" for event in bodies)
        kinds = ", ".join(f"{e.stream.partition('/')[2]} ({e.facts.kind.value})" for e in bodies)
        yield both(
            f"Các tệp không nêu cơ quan ra quyết định, nên sổ ghi tên chung: {names}.",
            f"No file names the bodies that decide, so generic ones are registered: {kinds}.",
        )


def _party_organisations(events: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a remark on the party organisations that the load creates to hold units' ratings."""
    if count := len({event.stream for event in events if PartyOrganisation.owns(event.stream)}):
        yield both(
            f"{count} đơn vị được xếp loại chưa có tổ chức đảng trong sổ, nên mỗi đơn vị được ghi "
            "là có tổ chức đảng riêng.",
            f"Each rated unit that had no party organisation gets its own: {count} in all.",
        )


def _empty_cells(rows: Sequence[Row]) -> Iterator[tuple[str, str]]:
    """Yield each column of `_DEFAULTS` that rows leave empty, with a remark on its default."""
    for (file, column), value in _DEFAULTS.items():
        if empty := [row for row in rows if row.file == file and row.source[column] is None]:
            says = both(
                f"{len(empty)} dòng không ghi {column} nên lấy {value}.",
                f"No {column} in {len(empty)} of the rows; taken by default: {english_of(value)}.",
            )
            yield column, remark_on(empty[0].table.place, says)


def _notes_on_steep_deductions(
    comparison: RowComparison, rows: Sequence[Row], events: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield a warning for each row that removes over three quarters of a criterion's points.

    Such a row may give the amount deducted where the new points belong. A row that states
    `from_points` is trusted.
    """
    new = {event.position for event in events}
    earlier = {e.key: e["from_points"] for e in comparison.entries if e.event.position in new}
    for row in rows:
        before, after = earlier.get(row.key), row["to_points"]
        if row["from_points"] is None and before and 0 <= after < before / 4:
            says = both(
                f"{row['criterion']} của {row['unit']} giảm từ {viet(before)} còn {viet(after)} "
                "điểm; cột này ghi điểm mới, không ghi số điểm trừ. Nếu đúng, hãy ghi from_points",
                f"{row['criterion']} of {row['unit']} falls from {before} to {after}. "
                f"{NEW_POINTS} If the fall is meant, give from_points too.",
            )
            yield row.remark("to_points", says).bilingual


def _notes_on_unlisted(comparison: RowComparison) -> Iterator[str]:
    """Yield, for each table, the events that no row lists."""
    facts = comparison.unlisted_facts()
    for file in FILES:
        if labels := [f"{e.event.position} ({e['unit']})" for e in facts if e.file == file]:
            events = ", ".join(labels[:_MOST_NAMED]) + (", …" if len(labels) > _MOST_NAMED else "")
            yield both(
                f"{file}: {len(labels)} việc trong sổ không có dòng nào, và vẫn được giữ: sự kiện "
                f"số {events}",
                f"{file}: No row lists {len(labels)} of the ledger's facts. They are kept: events "
                f"{events}.",
            )


def _notes_on_provisional_totals(comparison: RowComparison) -> Iterator[str]:
    """Yield the units with changed points whose total is provisional."""
    for unit in sorted({entry["unit"] for entry in comparison.entries if entry.sets_points}):
        if missing := ", ".join(comparison.acts.card(unit).total_and_missing(Layer.COUNCIL)[1]):
            yield both(
                f"Tổng điểm của {unit} là tạm tính, vì tiêu chí {missing} chưa có điểm của nơi "
                "được giao chấm; hãy thêm vào adjustments.csv",
                f"{unit} has a provisional total, because its scorer has given no points for "
                f"{missing}. Add them to adjustments.csv.",
            )


def _notes_on_flagged_awards(
    awards: Sequence[AwardTold], events: Sequence[AnyRecorded]
) -> Iterator[str]:
    """Yield the granted awards that these events leave in doubt."""
    flags = {
        (Award.part(event.stream, "unit"), event.facts.level): event.facts
        for event in events
        if type(event.facts) is AwardReviewFlagged
    }
    # A row dated before the award changes its verdict instead.
    for award in (award for award in awards if award.review_flagged):
        if flag := flags.get((award.unit, award.level)):
            yield both(
                f"{award.unit}: {flag.words()}",
                f"{award.unit}: {flag.level} is flagged for review, because its grounds have "
                "changed.",
            )


def _awards(ledger: Ledger, season: str) -> Sequence[AwardTold]:
    """Return the rows of the register of awards, as the planned events leave it."""
    rules = ledger.regulations.for_season(ledger.state(Season, season), ledger.today())
    reckoning = ledger.reckoning(Cut(ledger.journal.head()[0], None))
    return quotas_and_awards(reckoning, season, rules.id)[1]
