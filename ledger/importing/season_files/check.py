"""The shared state of validating a season's files: the files, the plan, and the errors found.

The plan holds the events that the load (the import) would record. A value that could not be
read is replaced by a placeholder, so that everything else can still be checked. Its error
remains, so nothing planned with a placeholder is ever recorded. Checks that need the real
value are skipped, and listed for the user in `unjudged`.

The `remedy_by_…` functions word a remedy: how to resolve a difference between file and ledger.
"""

from collections.abc import Callable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from datetime import date
from typing import Any, NamedTuple

from ledger.acts.policy import TABLE
from ledger.english.faults import in_english
from ledger.importing.season_files.files import SeasonFiles
from ledger.importing.season_files.plan import Plan
from ledger.importing.season_files.season_toml import SEASON
from ledger.journal.journal import Decided
from ledger.journal.regulations import Adoptable
from ledger.kernel.actors import CITY
from ledger.kernel.bilingual import both, english_of, extend_message
from ledger.kernel.events import AnyRecorded, Event, State, naming_position, standing
from ledger.kernel.refusals import Refused
from ledger.projections.directory import Membership
from ledger.rulebook.notation import is_rule, notation
from ledger.rulebook.regulation import Regulation, regulation
from ledger.tables.faults import FileFault, printable_excerpt, remark_on
from ledger.tables.file_table import FileRow, FileTable

KINDS_SHARING_CODES = {
    "unit": "đơn vị",
    "body": "cơ quan",
    "council": "Hội đồng",
    "cluster": "cụm, khối",
}
"""Kinds of streams that share one namespace of codes, because an actor is named only by a code."""

PLACEHOLDER_CODE = "CHUA-RO"
"""Placeholder for a code or a text that could not be read."""

EARLIEST, LATEST = date(2000, 1, 1), date(2100, 12, 31)
"""Placeholders for the season's first and last day; every valid date lies between them."""

DAY_ASSUMED = ("on",)
"""The value of an event's `assumed` field when no file states its date."""

IF_MISTYPED = both("", "If the ledger is wrong, load again with --correct REASON.")
"""Ends the English advice on criteria and self-scores that differ from the ledger's."""

_COLUMNS = {"from_day": "from", "to_day": "to", "document": "decision"}


class CellRef(NamedTuple):
    """A cell by table, row and column; without a column, the whole row."""

    table: FileTable
    row: FileRow
    column: str = ""


@dataclass(frozen=True, slots=True)
class KnownElsewhere:
    """What the ledger holds outside the streams of the plan."""

    memberships: Mapping[str, Sequence[Membership]] = field(default_factory=dict)
    city: str = CITY
    councils: tuple[str, ...] = ()
    bodies: frozenset[str] = frozenset()
    adoptable: Adoptable | None = None
    """The regulation that the files name; if it cannot be adopted, `not_adoptable` says why."""
    not_adoptable: str = ""
    names: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    """The names of the council's units and of its clusters, by kind and code."""


@dataclass(slots=True)
class LoadCheck:
    """The files, the plan built from them, and the errors found so far."""

    files: SeasonFiles
    plan: Plan
    known: KnownElsewhere
    on: date
    correction_reason: str | None = None
    """The reason for replacing what differs from the ledger; None: it is an error."""
    faults: list[FileFault] = field(default_factory=list)
    unjudged: list[FileFault] = field(default_factory=list)
    remarks: dict[str, None] = field(default_factory=dict)
    """Remarks on how the files were interpreted. The dict serves as an ordered set."""
    in_place_corrections: list[tuple[dict[str, str], dict[str, Any]]] = field(default_factory=list)
    """Corrections of self-scores that were reviewed since: the path and body of each act."""
    late_self_scores: list[tuple[dict[str, str], dict[str, Any]]] = field(default_factory=list)
    """Likewise, self-scores that a formula compares with scorecards of later days."""

    # The season according to the files

    @property
    def season(self) -> str:
        """Return the season's id, or its placeholder."""
        return str(self.files.season["id"] or PLACEHOLDER_CODE)

    @property
    def days_known(self) -> bool:
        """Return whether the season's days could be read and are in order."""
        first, last = self.files.season["starts_on"], self.files.season["ends_on"]
        return first is not None and last is not None and first <= last

    @property
    def days(self) -> tuple[date, date]:
        """Return the season's first and last day, or their placeholders."""
        if self.days_known:
            return self.files.season["starts_on"], self.files.season["ends_on"]
        return EARLIEST, LATEST

    @property
    def council(self) -> str | None:
        """Return the council's code."""
        code: str | None = self.files.season["council"]
        return code

    @property
    def adopted_regulation(self) -> Regulation | None:
        """Return the season's regulation; None if the files name no existing one."""
        return self.known.adoptable.rules if self.known.adoptable else None

    @property
    def regulation(self) -> Regulation:
        """Return the season's regulation, or the default one as a placeholder."""
        return self.adopted_regulation or regulation()

    @property
    def regulation_for_sums(self) -> Regulation | None:
        """Return the regulation that sets the criteria's required sums; None if it is unknown."""
        return None if "bonus_inside" in self.files.season.broken else self.adopted_regulation

    # The current state of the ledger

    def stored_state[S: State](self, kind: type[S], stream: str) -> S:
        """Return a stream's current state, without what is planned."""
        return kind.folded(stream, self.plan.histories.get(stream, ()))

    def last_event(
        self,
        stream: str,
        *kinds: type[Event],
        fits: Callable[[Any], bool] = lambda _: True,
    ) -> AnyRecorded | None:
        """Return the last valid event of some kinds that matches; None if there is none."""
        history = standing(self.plan.histories.get(stream, ()))
        return next(
            (r for r in reversed(history) if isinstance(r.facts, kinds) and fits(r.facts)), None
        )

    def naming_event(self, stream: str, name: str) -> AnyRecorded | None:
        """Return the valid event that gave a name, as it is spelt now."""
        history = self.plan.histories.get(stream, ())
        position = naming_position(history, name)
        return next((r for r in history if r.position == position), None)

    # Errors, and checks that had to be skipped

    def has_faults(self, *tables: FileTable) -> bool:
        """Return whether some tables have errors; checks that depend on them are skipped."""
        files = {table.file for table in tables}
        return any(fault.file in files for fault in (*self.files.faults, *self.faults))

    def fault(self, cell: CellRef, says: str, accepts: str | None = None) -> None:
        """Add an error, with the content of the cell."""
        content = cell.row[cell.column]
        text = None
        if content is not None:
            text = notation(content) if is_rule(content) else str(content)
        self.faults.append(cell.table.fault(cell.row, cell.column, says, text, accepts))

    def add_mismatch(
        self, cell: CellRef, ledger_value: object, recorded: AnyRecorded | None, remedy: str
    ) -> None:
        """Add an error for a cell that differs from the ledger, with the way to correct that."""
        self.fault(cell, mismatch_message(ledger_value, recorded, remedy))

    def add_season_mismatch(
        self, key: str, ledger_value: object, recorded: AnyRecorded | None, remedy: str
    ) -> None:
        """Add an error for an entry of `season.toml` that differs from the ledger."""
        self.season_fault(key, mismatch_message(ledger_value, recorded, remedy))

    def remark(self, file: str, says: str) -> None:
        """Record how something in a file was understood."""
        self.remarks[remark_on(file, says)] = None

    def require_free_code(self, cell: CellRef, kind: str) -> None:
        """Add an error if another kind of stream in `KINDS_SHARING_CODES` has the cell's code."""
        code = cell.row[cell.column]
        for other, viet in KINDS_SHARING_CODES.items():
            if other != kind and self.plan.histories.get(f"{other}/{code}"):
                self.fault(
                    cell,
                    both(
                        f"là mã của {viet} trong sổ cái; mỗi mã chỉ dùng một lần",
                        f"The ledger has a {other} with this code; a code is used only once.",
                    ),
                )

    def season_fault(self, key: str, says: str, accepts: str | None = None) -> None:
        """Add an error in `season.toml`."""
        season = self.files.season
        content = season[key]
        text = None if content is None else str(content)
        self.faults.append(FileFault(SEASON, season.lines.get(key, 0), key, says, text, accepts))

    def note_unchecked(self, file: str, says: str, line: int = 0, column: str = "") -> None:
        """Record once what could not be checked, and why."""
        subject = english_of(says) or "what depends on this"
        english = f"Not checked until the errors are corrected: {subject}."
        note = FileFault(file, line, column, both(f"chưa xét được {says}", english))
        if note not in self.unjudged:
            self.unjudged.append(note)

    def put[S: State](
        self,
        cell: CellRef,
        kind: type[S],
        stream: str,
        decision: Callable[[S], Decided],
        *,
        on: date,
        behalf: str | None = None,
    ) -> bool:
        """Plan a decision's event and return True; if refused, add an error and return False."""
        try:
            self.plan.put(kind, stream, decision, on=on, behalf=behalf)
        except Refused as refused:
            name = _COLUMNS.get(refused.field or "", refused.field or "")
            is_column = any(column.name == name for column in cell.table.layout.columns)
            self.fault(
                cell._replace(column=name) if is_column else cell,
                refusal_with_clause(refused, self.regulation),
            )
            return False
        return True


def mismatch_message(ledger_value: object, recorded: AnyRecorded | None, remedy: str) -> str:
    """Return the message that the ledger holds something other than the files."""
    source = f"sự kiện số {recorded.position}" if recorded else "sổ cái"
    held_text = "" if ledger_value is None else str(ledger_value)
    if isinstance(ledger_value, bool):
        held_text = held_text.lower()
    event = f" (event {recorded.position})" if recorded else ""
    english = f"This differs from the ledger, which has «{printable_excerpt(held_text)}»{event}."
    return extend_message(
        both(f"khác với sổ cái: {source} ghi «{printable_excerpt(held_text)}»; ", english),
        after=remedy,
    )


def remedy_by_command(name: str, suffix: str = "") -> str:
    """Return the advice to use a given command to change what the ledger holds.

    >>> remedy_by_command("unit.rename")
    'muốn đổi thì làm việc «Đổi tên đơn vị» (unit.rename)'
    """
    return both(
        f"muốn đổi thì làm việc «{TABLE[name].says}» ({name}){suffix}",
        f"To change that, use «thidua act {name}».",
    )


def remedy_by_voiding(recorded: AnyRecorded | None) -> str:
    """Return how to correct an event that was never true: declare the error, then load again."""
    act = "event.declare-error"
    of_event = f" đối với sự kiện số {recorded.position}" if recorded else ""
    return both(
        f"nếu sổ cái ghi sai thì làm việc «{TABLE[act].says}» ({act}){of_event} rồi nạp lại",
        f"If the ledger is wrong, void the event with «thidua act {act}», and load again.",
    )


def remedy_by_respelling(recorded: AnyRecorded | None) -> str:
    """Return how to correct a name that an event misspelt."""
    act = "event.correct-name"
    of_event = f" đối với sự kiện số {recorded.position}" if recorded else ""
    return both(
        f"nếu sổ cái viết sai tên thì làm việc «{TABLE[act].says}» ({act}){of_event} rồi nạp lại",
        f"If the ledger misspells it, use «thidua act {act}», and load again.",
    )


def remedy_by_renaming(recorded: AnyRecorded | None, name: str) -> str:
    """Return how to correct a name: one that was wrong from the start, or one that has changed."""
    return both(
        f"{remedy_by_respelling(recorded)}; nếu đổi tên từ một ngày sau đó thì làm việc "
        f"«{TABLE[name].says}» ({name}), có văn bản",
        f"{english_of(remedy_by_respelling(recorded))} If the name has changed, "
        f"use «thidua act {name}».",
    )


def refusal_with_clause(refusal: Refused, rules: Regulation | None = None) -> str:
    """Return a refusal's message with its clause, if the regulation has one."""
    rules = rules or regulation()
    faults = (fault._replace(under=rules.cite(fault.under)) for fault in refusal.errors)
    english = " ".join(in_english(fault) for fault in faults)
    return both(refusal.says + bracketed_clause(refusal.under, rules), english)


def bracketed_clause(clause: str | None, rules: Regulation) -> str:
    """Return a bracketed citation of a clause, to end a message; "" if the regulation lacks it."""
    local_clause = rules.cite(clause)
    if local_clause is None:
        return ""
    citation = f"điều khoản {local_clause}" if rules.is_shipped else rules.citation(local_clause)
    return both(f" ({citation})", f"(clause {local_clause})")


def example_codes(codes: AbstractSet[Any], most: int = 12) -> str:
    """Return the first of some codes as examples of accepted values."""
    sorted_codes = sorted(c for c in codes if c is not None)
    return ", ".join(sorted_codes[:most]) + (", …" if len(sorted_codes) > most else "")
