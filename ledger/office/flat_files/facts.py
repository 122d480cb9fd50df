"""The rows of a folder and the events of a ledger in one form, so that they can be compared.

An event is described by the row that would have recorded it, however it was really entered. That is
how a second load recognises what the ledger already has.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from ledger.aggregates.award import Award, AwardDecided
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded, PartyRatingRevised
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandBatchForwarded
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    Scorecard,
)
from ledger.kernel.events import AnyRecorded, voided
from ledger.ledger import Ledger
from ledger.office.flat_files.tables import (
    ADJUSTMENTS,
    AWARDS,
    COUNCIL,
    LAYOUTS,
    RATINGS,
    REPRIMANDS,
)
from ledger.tables.faults import FileFault
from ledger.tables.file_table import FileRow, FileTable

FILES = tuple(layout.file for layout in LAYOUTS)
DEFAULT_STATUS = {RATINGS.file: "OFFICIAL", AWARDS.file: "GRANTED"}
_DAY_COLUMNS = {REPRIMANDS.file: "issued_on", AWARDS.file: "decided_on"}
_VALUES = ("kind", "issued_on", "to_points", "party_rating", "status")
"""The columns that say what was decided."""
_DETAILS = ("reason", "subject", "sent_on", "rated_by", "file", "reprimand", "itemises")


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

    @property
    def key(self) -> Key:
        """Return its identity. A reprimand's is only its unit and document."""
        day = None if self.file == REPRIMANDS.file else self.day
        applied = self["reprimand"] if self.file == ADJUSTMENTS.file else None
        topic = self["criterion"] or self["level"]
        return Key(self.file, self["unit"], topic, day, self["document"], applied)

    @property
    def values(self) -> tuple[object, ...]:
        """Return what was decided, without the reason and other details."""
        return tuple(self[column] for column in _VALUES)

    @property
    def sets_points(self) -> bool:
        """Return whether it is an adjustment or a decision of the council."""
        return self.file in {ADJUSTMENTS.file, COUNCIL.file}


@dataclass(frozen=True, eq=False)
class Row(Fact):
    """A fact that the folder states. Its cells have their defaults, and `file` is a hash."""

    table: FileTable
    source: FileRow

    @property
    def order(self) -> tuple[date, int, int]:
        """Return the order of recording: by day, then by table, then as in the file."""
        return self.day, FILES.index(self.file), self.source.line

    def remark(self, column: str, says: str, accepts: str | None = None) -> FileFault:
        """Return a fault or a warning about a cell; with an empty `column`, about the whole row."""
        found = None if self.source[column] is None else str(self.source[column])
        return self.table.fault(self.source, column, says, found, accepts)

    def differences(self, entry: "RecordedFact") -> list[str]:
        """Return the columns that contradict an event. Of empty cells, only `status` can."""
        stated = (column for column in (*_VALUES, *_DETAILS) if self[column] is not None)
        return [c for c in stated if c in entry.cells and self[c] != entry[c]]


@dataclass(frozen=True, eq=False)
class RecordedFact(Fact):
    """A fact that an event states. It lacks the cells that the event does not keep."""

    event: AnyRecorded

    @property
    def cites_several(self) -> bool:
        """Return whether its points rest on more documents than one row can name."""
        facts = vars(self.event.facts)
        cited = (facts.get(name, ()) for name in ("documents", "reprimands"))
        return self.sets_points and any(len(documents) > 1 for documents in cited)


class RecordedFacts:
    """The facts that a ledger has for one season."""

    def __init__(self, ledger: Ledger, season: str) -> None:
        self._ledger = ledger
        self.valid = defaultdict[str, list[RecordedFact]](list)
        """By unit, in the order of the events of each stream."""
        self.void = defaultdict[str, list[RecordedFact]](list)
        kinds = (Scorecard, ReprimandBatch, PartyRating, Award)
        streams = [s for k in kinds for s in ledger.journal.streams(k.stream_prefix(season))]
        for history in ledger.journal.histories(streams, whole=True).values():
            void = voided(history)
            for event in history:
                for entry in self._stated_by(event):
                    (self.void if event.position in void else self.valid)[entry["unit"]].append(
                        entry
                    )

    def add(self, events: Iterable[AnyRecorded]) -> None:
        """Take the events of an act that voids nothing."""
        for entry in (entry for event in events for entry in self._stated_by(event)):
            self.valid[entry["unit"]].append(entry)

    def __iter__(self) -> Iterator[RecordedFact]:
        return (entry for entries in self.valid.values() for entry in entries)

    def _stated_by(self, event: AnyRecorded) -> Iterator[RecordedFact]:
        for file, cells in self._rows(event):
            common = {"unit": event.stream.rpartition("/")[2], "day": event.on}
            if "reason" in vars(event.facts) and not event.erased:
                common["reason"] = event.facts.reason
            yield RecordedFact(file, common | cells, event)

    def _rows(self, event: AnyRecorded) -> Iterator[tuple[str, dict[str, Any]]]:
        match event.facts:
            case CriterionAdjusted(restates=None) | CriterionScored() | ReprimandApplied() as line:
                applied = line.document if isinstance(line, ReprimandApplied) else None
                paper = next(iter(vars(line).get("documents", ())), event.source or applied)
                yield ADJUSTMENTS.file, _points(line) | {
                    "document": paper and paper.printed, "reprimand": applied and applied.printed,
                }  # fmt: skip
            case CouncilScoreDetermined() as decision:
                cited = (
                    self._ledger.state(ReprimandBatch, *link.batch.split("/")[1:]).documents.get(
                        link.code
                    )
                    for link in decision.reprimands
                )
                printed = next((letter.document.printed for letter in cited if letter), None)
                for figure in (figure for figure in decision.lines if not figure.restates):
                    yield COUNCIL.file, _points(figure) | {
                        "document": decision.document.printed, "file": decision.document.file,
                        "reprimand": printed,
                    }  # fmt: skip
            case ReprimandBatchForwarded() as batch:
                for reprimand in batch.documents:
                    document = reprimand.document
                    for unit in reprimand.units:
                        yield REPRIMANDS.file, {
                            "unit": unit, "kind": reprimand.kind, "issued_on": document.date,
                            "document": document.printed, "subject": document.subject,
                            "sent_on": batch.asked()["sent_on"], "code": reprimand.code,
                        }  # fmt: skip
            case PartyRatingRecorded() | PartyRatingRevised() as rating:
                for unit in rating.covers:
                    yield RATINGS.file, {
                        "unit": unit, "party_rating": rating.asked()["level"],
                        "document": rating.document.printed, "status": rating.status,
                        "rated_by": rating.rated_by,
                    }  # fmt: skip
            case AwardDecided() as award:
                yield AWARDS.file, {
                    "level": award.level, "status": award.outcome, "decided_on": event.on,
                    "document": award.document.printed,
                }  # fmt: skip


def _points(change: object) -> dict[str, Any]:
    """Return the cells that an event, or a line of one, gives for a change of points."""
    fields = vars(change)
    return {
        "criterion": fields["criterion"], "from_points": fields.get("before"),
        "to_points": fields["after"],
    } | ({} if fields.get("itemises") is None else {"itemises": fields["itemises"]})  # fmt: skip
