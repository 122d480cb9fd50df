"""Check an import's clusters.csv and units.csv, and plan the events that they call for.

A unit is an organisation that is scored, a cluster is a group of units that compete, and a season
is the year being imported, whose first and last day are `check.days`. Nothing is recorded here:
`check.put` adds a decision's events to the plan, or its refusal to the errors ("faults").
`PLACEHOLDER_CODE` stands in for an unreadable cell, so that checking can go on. `standing` returns
a stream's valid events, and `both` pairs a Vietnamese message with its English one.

What the ledger holds already, with the same values, is skipped, so a directory can be loaded again
after it has grown. Different values are errors: renaming, moving or ending something is a command
of its own, with a document.
"""

from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from datetime import date
from functools import partial
from typing import NamedTuple

from ledger.acts.organising.clusters import admission_event
from ledger.aggregates.cluster import (
    Cluster,
    ClusterEstablished,
    MemberAdmitted,
    MemberLeft,
)
from ledger.aggregates.document_register import is_same_document
from ledger.aggregates.unit import Unit, UnitDissolved, UnitKind, UnitRegistered
from ledger.importing.season_files.check import (
    KINDS_SHARING_CODES,
    PLACEHOLDER_CODE,
    CellRef,
    LoadCheck,
    bracketed_clause,
    example_codes,
    remedy_by_command,
    remedy_by_renaming,
    remedy_by_voiding,
)
from ledger.kernel.bilingual import both, extend_message, join_messages
from ledger.kernel.events import standing
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import ONE_DAY, DocumentRef, viet_day
from ledger.rulebook.binding import Binding, NameHistory
from ledger.tables.choice_questions import NO, YES, choose
from ledger.tables.file_table import FileRow, FileTable
from ledger.tables.headings import normalised_text
from ledger.tables.scores.printed_sums import LOOK_AGAIN
from ledger.tables.table import TableReading
from ledger.text.names import Namesakes, spelling

ONE_CLUSTER_AT_A_TIME = "một đơn vị chỉ thuộc một cụm, khối tại một thời điểm"
_MEMBERS = clause_about("cluster.members")


def _ask_about_namesakes(check: LoadCheck, table: FileTable, kind: str) -> None:
    """Warn of each new unit or cluster whose name resembles one in the ledger or an earlier row.

    A preview page asks instead, unless the names differ only in diacritics: given separate
    codes, Thạnh and Thành are different units.
    """
    namesakes = Namesakes(check.known.names.get(kind, {}))
    asking = TableReading(table.layout, table.file, check.files.answers)
    for code, (row, *_) in table.rows_by(kind).items():
        name = row["name"]
        if not code or not name or standing(check.plan.histories.get(f"{kind}/{code}", ())):
            continue
        if similar := namesakes.similar_to(name):
            fault = table.fault(row, "name", "có thể là một tên đã có, viết cách khác", name)
            candidates = {other: f"là «{title}» (mã {other})" for other, title in similar.items()}
            candidates[NO] = f"không, là {KINDS_SHARING_CODES[kind]} khác"
            answer = choose(asking, fault, f"«{name}» (mã {code}) có ghi trùng không?", candidates)
            differs_only_in_diacritics = all(
                normalised_text(title) == normalised_text(name)
                and spelling(title) != spelling(name)
                for title in similar.values()
            )
            if answer in similar:
                says = (
                    f"ghi trùng với «{similar[answer]}»; hãy dùng mã {answer} và tên đó "
                    "trong các tệp"
                )
                check.fault(CellRef(table, row, kind), says)
            elif not answer and asking.answers.preview and not differs_only_in_diacritics:
                check.faults.append(asking.faults[-1])
            elif not answer:
                others = ", ".join(f"«{title}» (mã {other})" for other, title in similar.items())
                asking.remark(
                    both(
                        f"«{name}» (mã {code}) được ghi riêng, dù giống {others}; {LOOK_AGAIN}",
                        f"«{name}» ({code}) is recorded apart, though its name resembles that of "
                        f"{', '.join(similar)}.",
                    )
                )
        namesakes.add(code, name)
    for says in asking.remarks:
        check.remark(table.file, says)


def _ask_about_lost_zeros(check: LoadCheck, table: FileTable, kind: str) -> None:
    """Ask about each new code that differs from another only in its leading zeros."""
    asking = TableReading(table.layout, table.file, check.files.answers)
    by_number = {code.lstrip("0"): code for code in check.known.names.get(kind, {})}
    for code, (row, *_) in table.rows_by(kind).items():
        if not code or not code.isdigit():
            continue
        other = by_number.setdefault(code.lstrip("0"), code)
        if other == code or standing(check.plan.histories.get(f"{kind}/{code}", ())):
            continue
        says = both(
            f"chỉ khác mã {other} ở số 0 đứng đầu, mà bảng tính thường làm mất",
            f"This differs from the code {other} only in leading zeros, which spreadsheets drop.",
        )
        fault = table.fault(row, kind, says, code)
        is_apart = {YES: both(f"là {KINDS_SHARING_CODES[kind]} khác", f"it is another {kind}")}
        choose(
            asking,
            fault,
            f"Mã {code} có phải là {KINDS_SHARING_CODES[kind]} khác với {other} không?",
            is_apart,
        )
    check.faults.extend(asking.faults)


# Clusters


def check_clusters(check: LoadCheck) -> None:
    """Plan to establish the clusters that the ledger lacks (A.I.1)."""
    table = check.files.clusters
    rows: dict[str, FileRow] = {}
    for row in table.rows:
        code = row["cluster"]
        if code is None:
            continue
        if code in rows:
            check.fault(
                CellRef(table, row, "cluster"),
                both(
                    f"đã ghi ở dòng {rows[code].line}", f"This is already in row {rows[code].line}."
                ),
            )
            continue
        rows[code] = row
        check.require_free_code(CellRef(table, row, "cluster"), "cluster")
        if (issued_on := row["criteria_on"]) and not check.days[0] <= issued_on <= check.days[1]:
            check.fault(
                CellRef(table, row, "criteria_on"),
                both("nằm ngoài năm thi đua", "This is outside the season."),
            )
        if check.stored_state(Cluster, Cluster.stream_id(code)).from_day is None:
            _establish(check, row)
        else:
            _check_same_cluster(check, row)
    if not table.knows_all("cluster"):
        _plan_placeholder_clusters(check, rows)
    _ask_about_lost_zeros(check, table, "cluster")
    _ask_about_namesakes(check, table, "cluster")


def _first_day(check: LoadCheck, row: FileRow) -> date:
    """Return a cluster's first day: as given, else its first member's, else the season's."""
    units = check.files.units.rows_by("cluster").get(row["cluster"], ())
    first: date = row["from"] or min((u["from"] for u in units if u["from"]), default=check.days[0])
    return first


def _establish(check: LoadCheck, row: FileRow) -> None:
    code = row["cluster"]
    from_day = _first_day(check, row)
    check.put(
        CellRef(check.files.clusters, row, "cluster"),
        Cluster,
        Cluster.stream_id(code),
        lambda cluster: cluster.establish(
            row["name"] or PLACEHOLDER_CODE,
            kind=row["kind"] or "CUM",
            council=check.council or PLACEHOLDER_CODE,
            from_day=from_day,
            document=DocumentRef(printed=row["decision"] or PLACEHOLDER_CODE),
        ),
        on=from_day,
        behalf=_founder(check),
    )


def _plan_placeholder_clusters(check: LoadCheck, rows: dict[str, FileRow]) -> None:
    """Assume that clusters named by units exist if clusters.csv cannot be read fully."""
    units = check.files.units
    for row in units.rows:
        code = row["cluster"]
        if code is None or code in rows or cluster_exists_or_planned(check, code):
            continue
        from_day = min(u["from"] or check.days[0] for u in units.rows_by("cluster")[code])
        try:
            check.plan.put(
                Cluster,
                Cluster.stream_id(code),
                lambda cluster, first=from_day: cluster.establish(  # type: ignore[misc]
                    PLACEHOLDER_CODE,
                    kind="CUM",
                    council=check.council or PLACEHOLDER_CODE,
                    from_day=first,
                    document=DocumentRef(printed=PLACEHOLDER_CODE),
                ),
                on=from_day,
            )
        except Refused:
            continue  # clusters.csv may lack this code too; that is reported once it can be read


def cluster_exists_or_planned(check: LoadCheck, code: str) -> bool:
    """Return whether a cluster exists or is planned; otherwise what needs it is not checked."""
    return check.plan.state(Cluster, Cluster.stream_id(code)).from_day is not None


def _check_same_cluster(check: LoadCheck, row: FileRow) -> None:
    """Add errors where the files' cluster differs from the ledger's with the same code."""
    table, stream = check.files.clusters, Cluster.stream_id(row["cluster"])
    cluster = check.stored_state(Cluster, stream)
    if is_after_season(check, cluster.from_day):
        _establish_earlier(check, row)
        return
    names = names_in_season(check, cluster.names)
    if row.could_read("name") and row["name"] not in names:
        naming = check.naming_event(stream, names[-1])
        remedy = remedy_by_renaming(naming, "cluster.rename")
        check.add_mismatch(CellRef(table, row, "name"), names[-1], naming, remedy)
    founding = check.last_event(stream, ClusterEstablished)
    if founding is None:
        return
    facts: ClusterEstablished = founding.facts
    recorded = {"kind": facts.kind, "from": facts.from_day, "decision": facts.document.printed}
    for column, value in recorded.items():
        is_given = row.could_read(column) and row[column] is not None
        if (
            is_given
            and row[column] != value
            and not _stated_before(check, stream, column, row[column])
        ):
            remedy = remedy_by_voiding(founding)
            check.add_mismatch(CellRef(table, row, column), value, founding, remedy)
    if check.council and facts.council != check.council:
        says = both(
            f"trong sổ cái thuộc Hội đồng {facts.council} (sự kiện số {founding.position})",
            f"In the ledger, this cluster belongs to the council {facts.council}.",
        )
        check.fault(CellRef(table, row, "cluster"), says)


def _cites(cell: object, document: DocumentRef | None) -> bool:
    """Return whether a cell names a document."""
    return bool(cell and document and is_same_document(DocumentRef(printed=str(cell)), document))


def _stated_before(check: LoadCheck, stream: str, column: str, value: object) -> bool:
    """Return whether any valid founding event of a cluster has this first day or decision.

    A cluster has several if an earlier year was imported after a later one.
    """

    def fits(facts: ClusterEstablished) -> bool:
        return value == facts.from_day if column == "from" else _cites(value, facts.document)

    return column != "kind" and check.last_event(stream, ClusterEstablished, fits=fits) is not None


def _establish_earlier(check: LoadCheck, row: FileRow) -> None:
    """Move a cluster's start back, for a year that is imported after a later one (A.I.1)."""
    from_day = _first_day(check, row)
    check.put(
        CellRef(check.files.clusters, row, "from"),
        Cluster,
        Cluster.stream_id(row["cluster"]),
        lambda cluster: cluster.establish_earlier(
            row["name"] or PLACEHOLDER_CODE,
            from_day=from_day,
            document=DocumentRef(printed=row["decision"] or PLACEHOLDER_CODE),
        ),
        on=from_day,
        behalf=_founder(check),
    )


def is_after_season(check: LoadCheck, from_day: date | None) -> bool:
    """Return whether `from_day` is after the end of the season being imported."""
    return check.days_known and from_day is not None and from_day > check.days[1]


def names_in_season(check: LoadCheck, names: NameHistory) -> list[str]:
    """Return the names used on any day of the season, the latest last."""
    first, last = check.days
    return [names.on(first), *(name for since, name in names.rows if first < since <= last)]


# Units


def check_units(check: LoadCheck) -> set[str]:
    """Plan to register the units that the ledger lacks, and admit each to its cluster.

    Return the units whose membership has errors or could not be checked.
    """
    table, clusters = check.files.units, check.files.clusters
    codes = clusters.rows_by("cluster").keys()
    of_unit: dict[str, list[FileRow]] = {}
    for row in table.rows:
        if row["unit"] is not None:
            of_unit.setdefault(row["unit"], []).append(row)
        check_code_listed(check, CellRef(table, row, "cluster"), clusters, codes)
    duplicates = check_no_duplicates(check, table, ("unit", "cluster", "from"))
    for code, rows in of_unit.items():
        _register(check, code, rows)
    _ask_about_lost_zeros(check, table, "unit")
    _ask_about_namesakes(check, table, "unit")
    doubtful: set[str] = set()
    for row in table.rows:
        if row["unit"] is None or row.line in duplicates:
            continue
        unit_rows = of_unit[row["unit"]]
        if not _admit(check, row, unit_rows[: unit_rows.index(row)]):
            doubtful.add(row["unit"])
    return doubtful


def check_code_listed(
    check: LoadCheck, cell: CellRef, other: FileTable, codes: AbstractSet[object]
) -> bool:
    """Return whether another file has a code; add an error if not, or record that it is unknown."""
    code = cell.row[cell.column]
    if code is None or code in codes:
        return code is not None
    if other.knows_all(cell.column):
        check.fault(
            cell,
            both(f"không có trong {other.file}", f"{other.file} has no such {cell.column}."),
            example_codes(codes),
        )
    else:
        says = f"các mã ở cột {cell.column} có trong {other.file} hay không"
        check.note_unchecked(
            cell.table.file,
            both(
                f"{says}, vì {other.file} còn phần chưa đọc được",
                f"whether {other.file} has each {cell.column}",
            ),
        )
    return False


def check_no_duplicates(
    check: LoadCheck, table: FileTable, columns: tuple[str, str, str]
) -> set[int]:
    """Add an error for each row that repeats an earlier one in `columns`; return their lines."""
    first_rows: dict[tuple[object, ...], FileRow] = {}
    duplicates: set[int] = set()
    for row in table.rows:
        key = tuple(row[column] for column in columns)
        if None in key:
            continue
        if (first := first_rows.setdefault(key, row)) is not row:
            check.fault(
                CellRef(table, row, columns[-1]),
                both(f"đã ghi ở dòng {first.line}", f"This repeats row {first.line}."),
            )
            duplicates.add(row.line)
    return duplicates


def _register(check: LoadCheck, code: str, rows: Sequence[FileRow]) -> None:
    table, first = check.files.units, rows[0]
    cell = CellRef(table, first, "unit")
    for column in ("name", "kind"):
        filled_rows = [row for row in rows if row[column] is not None]
        for row in filled_rows[1:]:
            if row[column] != filled_rows[0][column]:
                says = both(
                    f"khác với dòng {filled_rows[0].line}: «{filled_rows[0][column]}»",
                    f"Row {filled_rows[0].line} has «{filled_rows[0][column]}» for the same unit.",
                )
                check.fault(CellRef(table, row, column), says)
    check.require_free_code(cell, "unit")
    if code in check.files.clusters.rows_by("cluster"):
        check.fault(
            cell,
            both(
                "là mã của cụm, khối trong clusters.csv; mỗi mã chỉ dùng một lần",
                "A cluster has this code; a code is used only once.",
            ),
        )
    state = check.stored_state(Unit, Unit.stream_id(code))
    from_day = min((row["from"] for row in rows if row["from"]), default=None)
    name = next((row["name"] for row in rows if row["name"]), PLACEHOLDER_CODE)
    if from_day and is_after_season(check, state.from_day):  # a later year was imported first
        register = partial(Unit.register_earlier, name=name, from_day=from_day)
        check.put(cell, Unit, state.stream, register, on=from_day)
        return
    if state.from_day is not None:
        _check_same_unit(check, rows, state)
        return
    if from_day is None:
        return
    kind = next((row["kind"] for row in rows if row["kind"]), UnitKind.OTHER)
    check.put(
        cell,
        Unit,
        Unit.stream_id(code),
        lambda unit: unit.register(name, from_day=from_day, kind=UnitKind(kind)),
        on=from_day,
    )


def _check_same_unit(check: LoadCheck, rows: Sequence[FileRow], unit: Unit) -> None:
    """Add errors where the files' unit differs from the ledger's with the same code."""
    table = check.files.units
    registration = check.last_event(unit.stream, UnitRegistered)
    first = next((row for row in rows if row["name"] is not None), rows[0])
    names = names_in_season(check, unit.names)
    if first["name"] not in {None, *names}:
        naming = check.naming_event(unit.stream, names[-1])
        remedy = remedy_by_renaming(naming, "unit.rename")
        check.add_mismatch(CellRef(table, first, "name"), names[-1], naming, remedy)
    row_with_kind = next((row for row in rows if row["kind"] is not None), None)
    if row_with_kind is not None and row_with_kind["kind"] != unit.kind:
        remedy = remedy_by_voiding(registration)
        check.add_mismatch(CellRef(table, row_with_kind, "kind"), unit.kind, registration, remedy)


def _admit(check: LoadCheck, row: FileRow, earlier: Sequence[FileRow]) -> bool:
    """Plan to admit a unit to its cluster, unless the ledger has that membership (A.I.1).

    Return whether the unit is, or will be, a member as the row says.
    """
    table, unit = check.files.units, row["unit"]
    if not row.could_read("cluster", "from", "to"):
        says = both(
            f"{unit} thuộc cụm, khối nào vào ngày nào, vì dòng {row.line} còn ô chưa đọc được",
            f"the membership of {unit} in row {row.line}",
        )
        check.note_unchecked(table.file, says)
        return False
    if not _check_no_overlap(check, row, earlier):
        return False
    days = DayRange.of(row)
    stream = Cluster.stream_id(row["cluster"])
    memberships = check.known.memberships.get(unit, ())
    if later := [
        membership.from_day
        for membership in memberships
        if is_after_season(check, membership.from_day)
    ]:
        # End this membership before those that were imported for a later year.
        eve = min(later) - ONE_DAY
        days = days._replace(last=min(days.last or eve, eve))
    # The unit's recorded periods of membership in this cluster; `what` is a member's code.
    terms = [b for b in check.stored_state(Cluster, stream).members if b.what == unit]
    same_start = [b for b in terms if b.from_day == days.first]
    if matches := same_start or [b for b in terms if b.overlaps(days.first, days.last)]:
        return _same_membership(check, row, days.last, matches[-1])
    if not check_overlaps_season(check, table, row) or not _check_unit_exists(check, row):
        return False
    unit_state = check.plan.state(Unit, Unit.stream_id(unit))
    units_clusters = [
        check.stored_state(Cluster, Cluster.stream_id(membership.cluster))
        for membership in memberships
    ]
    if unit_state.from_day is None or not cluster_exists_or_planned(check, row["cluster"]):
        return False
    cluster_rows = check.files.clusters.rows_by("cluster").get(row["cluster"], ())
    founding_decision = cluster_rows[0]["decision"] if cluster_rows else None
    paper = row["decision"] or founding_decision or PLACEHOLDER_CODE
    return check.put(
        CellRef(table, row, "unit"),
        Cluster,
        stream,
        lambda cluster: admission_event(
            cluster, unit_state, units_clusters, *days, DocumentRef(printed=paper)
        ),
        on=days.first,
        behalf=_founder(check),
    )


def _check_no_overlap(check: LoadCheck, row: FileRow, earlier: Sequence[FileRow]) -> bool:
    """Return whether a row shares no day with the unit's earlier rows; add an error if it does."""
    days = DayRange.of(row)
    for other in earlier:
        if other.could_read("from", "to") and days.overlaps(DayRange.of(other)):
            says = both(
                f"trùng thời gian với dòng {other.line} ({other['cluster']}); "
                f"{ONE_CLUSTER_AT_A_TIME}",
                f"These days overlap row {other.line}; a unit is in one cluster at a time.",
            )
            says = extend_message(says, after=bracketed_clause(_MEMBERS, check.regulation))
            check.fault(CellRef(check.files.units, row, "from"), says)
            return False
    return True


def _check_unit_exists(check: LoadCheck, row: FileRow) -> bool:
    """Return whether the unit exists on the first day of its membership; add an error if not."""
    table, stream = check.files.units, Unit.stream_id(row["unit"])
    unit = check.stored_state(Unit, stream)
    exists = unit.exists(row["from"]) or check.plan.state(Unit, stream).exists(row["from"])
    if unit.from_day is None or exists:
        return True
    has_begun = row["from"] >= unit.from_day
    event = check.last_event(stream, UnitDissolved if has_begun else UnitRegistered)
    if has_begun and unit.to_day is not None:
        says = f"đơn vị đã kết thúc hoạt động sau ngày {viet_day(unit.to_day)}"
    else:
        says = f"sổ cái có đơn vị này từ ngày {viet_day(unit.from_day)}"
    of_event = f" (sự kiện số {event.position})" if event else ""
    english = f"In the ledger, this unit exists from {unit.from_day} to {unit.to_day or 'now'}."
    check.fault(
        CellRef(table, row, "from"), both(f"{says}{of_event}; {remedy_by_voiding(event)}", english)
    )
    return False


def _same_membership(check: LoadCheck, row: FileRow, last: date | None, term: Binding[str]) -> bool:
    """Return whether the ledger's membership equals the row's; add an error if not.

    If an act ended it after the files were written, that is no error.
    """
    table, unit, stream = check.files.units, row["unit"], Cluster.stream_id(row["cluster"])
    fault_count = len(check.faults)
    joining = check.last_event(
        stream, MemberAdmitted, fits=lambda e: (e.unit, e.from_day) == (unit, term.from_day)
    )
    original_last_day: date | None = joining.facts.to_day if joining else term.to_day
    if row["from"] != term.from_day:
        source = f" (sự kiện số {joining.position})" if joining else ""
        says = both(
            f"{unit} đã là thành viên từ ngày {viet_day(term.from_day)}{source}; "
            "giữ nguyên ngày đó",
            f"In the ledger, {unit} has been a member since {term.from_day}.",
        )
        if term.from_day >= check.days[0]:
            says = join_messages("", [says, both("; ", " "), remedy_by_voiding(joining)])
        check.fault(CellRef(table, row, "from"), says)
    accepted_last_days = {original_last_day, term.to_day, _last_unbroken_day(check, stream, term)}
    if last not in accepted_last_days:
        if term.to_day is None:
            remedy = remedy_by_command("cluster.leave", ", có văn bản")
            check.add_mismatch(CellRef(table, row, "to"), None, joining, remedy)
        else:
            left = check.last_event(
                stream, MemberLeft, fits=lambda e: (e.unit, e.to_day) == (unit, term.to_day)
            )
            event = left or joining
            check.add_mismatch(
                CellRef(table, row, "to"), term.to_day, event, remedy_by_voiding(event)
            )
    paper = joining.facts.document if joining else None
    if row["decision"] is not None and not _cites(row["decision"], paper):
        citation = paper.printed if paper else None
        check.add_mismatch(
            CellRef(table, row, "decision"), citation, joining, remedy_by_voiding(joining)
        )
    return len(check.faults) == fault_count


def _last_unbroken_day(check: LoadCheck, stream: str, term: Binding[str]) -> date | None:
    """Return the last day of a membership and of those that follow it without a gap."""
    members = [b for b in check.stored_state(Cluster, stream).members if b.what == term.what]
    last = term.to_day
    while last and (after := next((b for b in members if b.from_day == last + ONE_DAY), None)):
        last = after.to_day
    return last


# Days


class DayRange(NamedTuple):
    """The first and the last day of a row, both included; without a last day it is open-ended."""

    first: date
    last: date | None

    @classmethod
    def of(cls, row: FileRow) -> DayRange:
        """Return the days of a row in which both can be read."""
        return cls(row["from"], row["to"])

    def overlaps(self, other: DayRange) -> bool:
        """Return whether two ranges have at least one day in common."""
        return (self.last is None or other.first <= self.last) and (
            other.last is None or self.first <= other.last
        )


def check_overlaps_season(check: LoadCheck, table: FileTable, row: FileRow) -> bool:
    """Return whether a row's days overlap the season; add an error if not."""
    starts_on, ends_on = check.days
    if DayRange.of(row).overlaps(DayRange(starts_on, ends_on)):
        return True
    column = "from" if row["from"] > ends_on else "to"
    season = f"{viet_day(starts_on)}–{viet_day(ends_on)}"
    check.fault(
        CellRef(table, row, column),
        both(
            f"nằm ngoài năm thi đua ({season})",
            f"This is outside the season, {starts_on} to {ends_on}.",
        ),
    )
    return False


def _founder(check: LoadCheck) -> str | None:
    """Return on whose behalf clusters are recorded.

    That is the City under a built-in regulation, and nobody under an office's own.
    """
    return check.known.city if check.regulation.is_shipped else None
