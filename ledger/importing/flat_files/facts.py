"""Represent a folder's rows and a ledger's events in one form, so that they can be compared.

A `Fact` is the cells of one table row, such as an adjustment, a reprimand or an award. A
`Row` comes from the folder. A `RecordedFact` comes from an event, described as the row that
would have recorded it, however it was really entered. That is how a second load recognises
what the ledger already has. One event may state several facts.

A load imports a folder of tables. An adjustment changes a unit's points on a criterion. A
reprimand is a document that criticises units and may cost them points. Its withdrawal is written in
the reprimand's own row, and is split off as a second fact.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from typing import Any, NamedTuple

from ledger.aggregates.award import Award, AwardDecided
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded, PartyRatingRevised
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandBatchForwarded,
    ReprimandDocumentWithdrawn,
)
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
)
from ledger.english.phrases import phrase
from ledger.importing.flat_files.tables import (
    ADJUSTMENTS,
    AWARDS,
    COUNCIL,
    LAYOUTS,
    RATINGS,
    REPRIMANDS,
    WITHDRAWALS,
)
from ledger.importing.matching import (
    UNSTATED,
    differences,
    document_name,
    voided_on_purpose,
    was_loaded,
)
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.events import AnyRecorded, EnteredInError, voided
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.projections.entry_keys import entry_keys
from ledger.rulebook.leadership import Leads
from ledger.tables.faults import FileFault
from ledger.tables.file_table import FileRow, FileTable

FILES = (REPRIMANDS.file, WITHDRAWALS, *(layout.file for layout in LAYOUTS[1:]))
"""The kinds of facts, in the order in which those of one day are recorded."""
ROLES: tuple[Leads, ...] = ("HEAD", "DEPUTY")
"""The roles in a cluster of units that the column `by` (the author) may name instead of a unit."""
DEFAULT_STATUS = {RATINGS.file: "OFFICIAL", AWARDS.file: "GRANTED"}
_DAY_COLUMNS = {
    REPRIMANDS.file: "issued_on",
    WITHDRAWALS: "withdrawn_on",
    AWARDS.file: "decided_on",
}
_VALUES = ("kind", "issued_on", "withdrawn_on", "to_points", "party_rating", "status")
"""The columns that say what was decided."""
_DETAILS = ("reason", "subject", "sent_on", "rated_by", "file", "itemises", "by", "role")
_KEPT_IF_EMPTY = ("reason", "subject", "sent_on", "rated_by")
"""The columns in which an empty cell inherits the value of the fact that the row replaces."""


class Key(NamedTuple):
    """What makes a row and an event the same fact. `topic` is the criterion or the award."""

    file: str
    unit: str
    topic: str | None
    day: date | None
    document: str | None
    reprimand: str | None


@dataclass(frozen=True, eq=False)
class Fact:
    """The cells of one row of the table whose usual name is `file`."""

    file: str
    cells: Mapping[str, Any]

    def __getitem__(self, column: str) -> Any:  # noqa: ANN401 — each column has its own type
        return self.cells.get(column)

    @property
    def day_column(self) -> str:
        """Return the name of the column that dates the fact."""
        return _DAY_COLUMNS.get(self.file, "day")

    @property
    def day(self) -> date:
        """Return the day of the fact. In a faulty row it may be unknown, and then comes first."""
        return self[self.day_column] or date.min

    @cached_property
    def key(self) -> Key:
        """Return the fact's identity. For a reprimand or withdrawal: only unit and document."""
        day = None if self.file in {REPRIMANDS.file, WITHDRAWALS} else self.day
        reprimand = self.cited_reprimand if self.file == ADJUSTMENTS.file else None
        topic = self["criterion"] or self["level"]
        return Key(
            self.file, self["unit"], topic, day, cited_document_name(self["document"]), reprimand
        )

    @property
    def cited_reprimand(self) -> str | None:
        """Return the name of the reprimand that this change of points cites, or None."""
        return cited_document_name(self["reprimand"])

    @property
    def reprimand(self) -> str | None:
        """Return the name of the reprimand that this fact records, withdraws or cites."""
        # Only reprimands and withdrawals have no day in their key.
        return self.cited_reprimand if self.key.day else self.key.document

    @property
    def compared_cells(self) -> dict[str, object]:
        """Return the cells that are compared, beside those of its key."""
        details = {column: self[column] for column in _DETAILS} | {
            "reprimand": self.cited_reprimand
        }
        return dict(zip(_VALUES, self.values, strict=True)) | details

    @property
    def values(self) -> tuple[object, ...]:
        """Return what was decided, without the reason and other details."""
        # A reprimand's row holds `withdrawn_on` too, but it belongs to the withdrawal's own fact.
        ignored_column = None if self.file == WITHDRAWALS else "withdrawn_on"
        return tuple(None if column == ignored_column else self[column] for column in _VALUES)

    @property
    def sets_points(self) -> bool:
        """Return whether it is an adjustment or a decision of the council."""
        return self.file in {ADJUSTMENTS.file, COUNCIL.file}


@dataclass(frozen=True, eq=False)
class Row(Fact):
    """A fact that the folder states. Defaults are filled in, and the cell `file` is a hash."""

    table: FileTable
    source: FileRow

    def with_withdrawal(self) -> Iterator[Row]:
        """Yield the row and, if it is a withdrawn reprimand, the withdrawal as a second row."""
        yield self
        if self["withdrawn_on"]:
            cells = {name: self[name] for name in ("unit", "document", "withdrawn_on")}
            cells |= {"reason": self["withdrawal_reason"], "subject": self["withdrawal"]}
            yield replace(self, file=WITHDRAWALS, cells=cells)

    def completed_by(self, former: RecordedFact | None) -> Row:
        """Return the row with its empty details filled in from the fact that it replaces."""
        if former is None:
            return self
        details = {column: self[column] or former[column] for column in _KEPT_IF_EMPTY}
        author = {} if self["by"] or self["role"] else {"role": former["role"]}
        return replace(self, cells={**self.cells, **details, **author})

    def remark(self, column: str, says: str, accepts: str | None = None) -> FileFault:
        """Return a fault or a warning about a cell; with an empty `column`, about the whole row."""
        text = None if self.source[column] is None else str(self.source[column])
        return self.table.fault(self.source, column, says, text, accepts)


@dataclass(frozen=True, eq=False)
class RecordedFact(Fact):
    """A fact that an event states. It lacks the cells that the event does not keep."""

    event: AnyRecorded
    is_loaded: bool
    """Whether it came from a flat table, and so has nothing that a row cannot state."""

    @property
    def compared_cells(self) -> dict[str, object]:
        """Return the cells that are compared. A row may contradict one that is empty."""
        empty = (c for c in (*_DETAILS, "reprimand") if c in self.cells and self[c] is None)
        return super().compared_cells | dict.fromkeys(empty, UNSTATED)

    def as_row(self) -> Row:
        """Return a row that records the fact again, whatever the points before it are by then."""
        file = REPRIMANDS.file if self.file == WITHDRAWALS else self.file
        table = FileTable(next(layout for layout in LAYOUTS if layout.file == file))
        cells = {**self.cells, "from_points": None}
        if self.file == RATINGS.file:  # A first rating keeps no reason, and may become a revision.
            default_reason = phrase("Xếp loại lại theo {document}", document=self["document"])
            cells["reason"] = self["reason"] or as_recorded(default_reason)
        return Row(self.file, cells, table, FileRow(0, self.cells))

    @property
    def cites_several_documents(self) -> bool:
        """Return whether its points rest on more documents than one row can name."""
        facts = vars(self.event.facts)
        citations = (facts.get(name, ()) for name in ("documents", "reprimands"))
        return self.sets_points and any(len(documents) > 1 for documents in citations)


class RecordedFacts:
    """The facts that a ledger has for one season."""

    def __init__(self, ledger: Ledger, season: str) -> None:
        self._ledger = ledger
        self._valid = defaultdict[str, list[RecordedFact]](list)
        self._by_event: dict[int, list[RecordedFact]] = {}
        self.voided_by_acts = list[RecordedFact]()
        """The facts that were voided or corrected by something other than a load."""
        kinds = (Scorecard, ReprimandBatch, PartyRating, Award)
        prefixes = (kind.stream_prefix(season) for kind in kinds)
        streams = [stream for prefix in prefixes for stream in ledger.journal.streams(prefix)]
        histories = ledger.journal.histories(streams, whole=True).values()
        self._imported_positions = _positions_of_imported(
            [event for history in histories for event in history]
        )
        for history in histories:
            voided_positions = voided(history)
            voided_on_purpose_positions = voided_on_purpose(history)
            self.add(
                event
                for event in history
                if event.position not in voided_positions and event.topic != EnteredInError.topic
            )
            for event in history:
                if event.position in voided_on_purpose_positions:
                    self.voided_by_acts += self._stated_by(event)

    def add(self, events: Iterable[AnyRecorded]) -> None:
        """Add the facts that new events state, and drop the facts that those events void."""
        for event in events:
            if was_loaded(event):
                self._imported_positions.add(event.position)
            if isinstance(event.facts, EnteredInError):
                for entry in self._by_event.pop(event.facts.position, ()):
                    self._valid[entry["unit"]].remove(entry)
            for entry in self._stated_by(event):
                self._valid[entry["unit"]].append(entry)
                self._by_event.setdefault(event.position, []).append(entry)

    def __iter__(self) -> Iterator[RecordedFact]:
        return (entry for entries in self._valid.values() for entry in entries)

    def of_unit(self, unit: str) -> list[RecordedFact]:
        """Return a unit's valid facts."""
        return [*self._valid.get(unit, ())]

    def of_event(self, event: AnyRecorded) -> list[RecordedFact]:
        """Return the facts that an event states, if it is valid."""
        return [*self._by_event.get(event.position, ())]

    def find(self, fact: Fact) -> RecordedFact | None:
        """Return the valid fact with the same key and values as `fact`, or None.

        Given a fact that has since been replayed, this finds its current copy.
        """
        for entry in self._valid.get(fact["unit"], ()):
            if entry.key == fact.key and not differences(entry.compared_cells, fact.compared_cells):
                return entry
        return None

    def _stated_by(self, event: AnyRecorded) -> Iterator[RecordedFact]:
        for file, cells in self._rows(event):
            common = {"unit": event.stream.rpartition("/")[2], "day": event.on}
            if "reason" in vars(event.facts) and not event.erased:
                common["reason"] = event.facts.reason
            # A correction counts as imported if the first event that it replaces was imported.
            replaced_positions = event.corrects.replaced if event.corrects else ()
            original_position = replaced_positions[0] if replaced_positions else event.position
            is_loaded = original_position in self._imported_positions
            yield RecordedFact(file, common | cells, event, is_loaded)

    def _rows(self, event: AnyRecorded) -> Iterator[tuple[str, dict[str, Any]]]:
        """Yield the table name and the cells of each row that would record an event."""
        author = {"by": event.whose, "role": event.author.role.value}
        # A change with `restates` only cancels out another change, so it has no row.
        match event.facts:
            case CriterionAdjusted(restates=None) | CriterionScored() | ReprimandApplied() as line:
                reprimand = line.document if isinstance(line, ReprimandApplied) else None
                documents = vars(line).get("documents", ())
                paper = documents[0] if documents else event.source or reprimand
                yield ADJUSTMENTS.file, _points(line) | {
                    "document": paper and paper.printed,
                    "reprimand": reprimand and reprimand.printed,
                } | author  # fmt: skip
            case ReprimandReversed() as line:
                yield ADJUSTMENTS.file, _points(line) | author | {
                    "document": (event.source or line.document).printed,
                    "reprimand": line.withdrawn.printed,
                }  # fmt: skip
            case CouncilScoreDetermined() as decision:
                citation = self._first_cited_reprimand(decision)
                for figure in (figure for figure in decision.lines if not figure.restates):
                    yield COUNCIL.file, _points(figure) | {
                        "document": decision.document.printed, "file": decision.document.file,
                        "reprimand": citation,
                    }  # fmt: skip
            case _:
                yield from _rows_of_registers(event)

    def _first_cited_reprimand(self, decision: CouncilScoreDetermined) -> str | None:
        """Return the printed name of the first reprimand that a council's decision rests on."""
        for link in decision.reprimands:
            # `link.batch` is a stream's id, which starts with the stream's kind.
            _, *season_and_batch = link.batch.split("/")
            batch = self._ledger.state(ReprimandBatch, *season_and_batch)
            if reprimand := batch.documents.get(link.code):
                return reprimand.document.printed
        return None


def _positions_of_imported(events: list[AnyRecorded]) -> set[int]:
    """Return the positions of the events that came from the rows of a load."""
    # `was_loaded` misses some. Those have an entry key of their own, not that of their command.
    entry_key = entry_keys(events)
    return {
        event.position for event in events if was_loaded(event) or entry_key(event) != event.act
    }


def _rows_of_registers(event: AnyRecorded) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the rows that state an event about reprimands, ratings or awards."""
    match event.facts:
        case ReprimandDocumentWithdrawn() as withdrawal:
            for unit in withdrawal.units:
                yield WITHDRAWALS, {
                    "unit": unit, "document": withdrawal.withdrawn.printed,
                    "withdrawn_on": event.on, "subject": withdrawal.document.printed,
                }  # fmt: skip
        case ReprimandBatchForwarded() as batch:
            for reprimand in batch.documents:
                document = reprimand.document
                for unit in reprimand.units:
                    yield REPRIMANDS.file, {
                        "unit": unit, "kind": reprimand.kind, "issued_on": document.date,
                        "document": document.printed, "subject": document.subject,
                        "sent_on": batch.command_arguments()["sent_on"], "code": reprimand.code,
                    }  # fmt: skip
        case PartyRatingRecorded() | PartyRatingRevised() as rating:
            for unit in rating.covers:
                yield RATINGS.file, {
                    "unit": unit, "party_rating": rating.command_arguments()["level"],
                    "document": rating.document.printed, "status": rating.status,
                    "rated_by": rating.rated_by,
                }  # fmt: skip
        case AwardDecided() as award:
            yield AWARDS.file, {
                "level": award.level, "status": award.outcome, "decided_on": event.on,
                "document": award.document.printed,
            }  # fmt: skip


def cited_document_name(document: str | None) -> str | None:
    """Return what identifies the document that a cell cites."""
    return document and document_name(DocumentRef(printed=document))


def _points(change: object) -> dict[str, Any]:
    """Return the cells that an event, or a line of one, gives for a change of points."""
    fields = vars(change)
    cells = {
        "criterion": fields["criterion"], "from_points": fields.get("before"),
        "to_points": fields["after"],
    }  # fmt: skip
    if fields.get("itemises") is not None:
        cells["itemises"] = fields["itemises"]
    return cells
