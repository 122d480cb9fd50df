"""Bring the ledger into line with a folder's rows: record, correct and void as little as needed.

A fact is what one row states, such as an adjustment of a unit's points. However the folder
was edited between loads, the result must equal that of loading it into an empty ledger.
A row that arrives late is inserted at its day, like any command (ADR 66). Only a new order within a
day, or a removed row, rewinds the facts on the same subject: they are voided, and recorded again. A
letter is one reprimand document, with a row for each unit. An "unlisted" fact is recorded but has
no row; it is "gone" if it is to be voided.

`RowMatching` decides which recorded fact each row is; this module acts on that. A row that
may depend on a faulty (doubtful) one counts as unchecked, to avoid follow-on errors.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from difflib import get_close_matches
from functools import partial
from typing import Literal

from pydantic import ValidationError

from ledger.acts.series import ActSeries
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.aggregates.scorecard import CriterionScored
from ledger.english.faults import in_english
from ledger.english.phrases import phrase
from ledger.importing.flat_files.facts import FILES, Fact, RecordedFact, RecordedFacts, Row
from ledger.importing.flat_files.ordering import order_rows
from ledger.importing.flat_files.rewinding import FactRewinder
from ledger.importing.flat_files.row_acts import RowActs
from ledger.importing.flat_files.row_matching import RowMatching
from ledger.importing.flat_files.tables import RATINGS, REPRIMANDS, WITHDRAWALS
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.events import AnyRecorded
from ledger.kernel.json_input import fault_of
from ledger.kernel.refusals import Fault, LedgerError, Refused
from ledger.tables.answers import Answers
from ledger.tables.faults import FileFault
from ledger.tables.file_table import FileTable
from ledger.tables.files.limits import MOST_FAULTS

Outcome = Literal["new", "corrected", "equal", "voided", "unchecked", "faulty"]
_COLUMNS = {
    "points": "to_points", "amount": "to_points", "seen": "from_points", "units": "unit",
    "documents": "document", "source": "document", "printed": "document", "outcome": "status",
    "batch": "reprimand", "reprimands": "reprimand", "level": "party_rating",
    "other_matter": "reprimand",
}  # fmt: skip
"""Maps a command's field to the table column that fills it, where their names differ."""
_INDEPENDENT_FAULTS = {"unknown", "invalid", "out-of-range", "wrong-day"}
"""The codes of faults that fixing an earlier row would not remove."""
_MOST_ACCEPTED = 12
"""The maximum number of acceptable values that an error message lists."""
_LATE_ROW_REASON = phrase("Ghi lại cho đúng thứ tự, sau văn bản ghi muộn")


class RowComparison:
    """Decides the outcome of each row, and adds the commands that it needs to `series`.

    Attributes:
        faults: Why the folder cannot be loaded.
        warnings: What a person should know about single rows.
    """

    def __init__(
        self,
        series: ActSeries,
        season: str,
        rows: Sequence[Row],
        actor: Actor,
        answers: Answers,
        correcting: str | None,
    ) -> None:
        """Prepare to compare `rows` with the season's recorded facts; `run` does the work.

        `answers` are the user's replies to the import's questions. `correcting` is the reason
        given with `--correct`, or None if the user did not ask to correct the ledger.
        """
        self._series, self._answers, self._correction_reason = series, answers, correcting
        ledger = series.ledger
        self.acts = RowActs(ledger, season, actor, correcting, rows)
        self.entries = RecordedFacts(ledger, season)
        """The facts that the ledger has for the season. `acts` runs the commands for rows."""
        self._rewinding = FactRewinder(ledger, self.acts, self.entries)
        """Voids recorded facts that are wrong, or that must be recorded again in another order."""
        self._rows = [fact for row in rows for fact in row.with_withdrawal()]
        self._doubtful: list[Fact] = [row for row in self._rows if not row.source.is_readable]
        self._outcomes: dict[Fact, Outcome] = dict.fromkeys(self._doubtful, "faulty")
        self._row_indexes = dict[object, int]()
        """Maps each row's key to its index in the order of recording."""
        self._letters = defaultdict[object, list[Row]](list)
        """The rows of reprimands, by their document."""
        self.faults, self.warnings = list[FileFault](), list[FileFault]()

    def run(self, tables: Sequence[FileTable], progress: Callable[[int, int], None]) -> None:
        """Void the facts that are gone, correct those that changed, then record the rest."""
        self._doubtful += (Fact(table.layout.file, {}) for table in tables if not table.readable)
        rows = self._distinct_rows()
        # `matching.facts` maps rows to their recorded facts; `changed` rows differ from theirs.
        self._matching = matching = RowMatching(
            rows, self.entries, self._answers, self._correction_reason
        )
        matching.ask_about_unlisted(tables, {fact.file for fact in self._doubtful})
        rows, questions = order_rows(rows, matching.facts, self._answers)
        self.faults += (*matching.faults, *questions)
        self.warnings += matching.warnings
        self._outcomes |= dict.fromkeys(matching.skipped, "voided")
        self._doubtful += [*matching.undecided, *(matching.unlisted if matching.faults else ())]
        self._outcomes |= dict.fromkeys(matching.undecided, "faulty")
        rows = [row for row in rows if row not in self._outcomes]
        self._row_indexes = {row.key: turn for turn, row in enumerate(rows)}
        self._row_of = {matching.facts[row].key: row for row in rows if row in matching.facts}
        self._unlisted_sort_positions = self._places_of_unlisted()
        self._void_and_correct(rows)
        self._record_missing(rows, progress)

    def _void_and_correct(self, rows: Sequence[Row]) -> None:
        """Prepare the ledger, so that each row that it then lacks can be recorded at its day."""
        matching = self._matching
        for fact in sorted(matching.gone, key=self._order, reverse=True):
            self._attempt(fact.as_row(), partial(self._void_gone, fact))
        for row in (row for row in rows if row in matching.facts):
            self._attempt(row, partial(self._restore_order, row))
        for row in (row for row in rows if row in matching.changed):
            self._attempt(row, partial(self._correct, row, matching.facts[row]))
        for row in rows:
            self._attempt(row, partial(self._rewind_followers, row))

    def _record_missing(self, rows: Sequence[Row], progress: Callable[[int, int], None]) -> None:
        """Record, in order, the new rows and the facts that were rewound."""
        recording = sorted([*rows, *self._displaced_rows()], key=self._order)
        for index, row in enumerate(recording):
            progress(index, len(recording))
            self._attempt(row, partial(self._record, row))
            others = (fact for fact in self._doubtful if fact.key != row.key)
            if row not in self._outcomes and any(self._may_depend_on(row, fact) for fact in others):
                self._outcomes[row] = "unchecked"

    @property
    def digest(self) -> str:
        """Return a fingerprint of the facts that the rows list."""
        return self._matching.digest

    def counts(self, file: str) -> Counter[Outcome]:
        """Return how many rows of a table had each outcome."""
        return Counter(self._outcome(row) for row in self._rows if row.file == file)

    def is_new(self, row: Row) -> bool:
        """Return whether a row states a fact that the ledger lacked."""
        return self._outcome(row) == "new"

    def unlisted_facts(self) -> list[RecordedFact]:
        """Return the facts that the ledger keeps and the folder lacks."""
        return [entry for entry in self.entries if entry.key not in self._row_indexes]

    def _outcome(self, row: Row) -> Outcome:
        if row in self._outcomes:
            return self._outcomes[row]
        if row in self._matching.changed:
            return "corrected"
        return "equal" if row in self._matching.facts else "new"

    def _order(self, fact: Fact) -> tuple[object, ...]:
        """Return a fact's sort key for recording: day, then table, then order of the rows."""
        if (row_index := self._row_indexes.get(fact.key)) is not None:
            rank_behind_row = 0  # the row itself comes before the unlisted facts that follow it
        else:
            row_index, rank_behind_row = self._unlisted_sort_positions.get(fact.key, (-1, 0))
        return fact.day, FILES.index(fact.file), row_index, rank_behind_row

    def _places_of_unlisted(self) -> dict[object, tuple[int, int]]:
        """Return, by key, the sort position that keeps a fact without a row in its place.

        It is the index of the last row recorded before it for that unit, table and day (or -1),
        and the fact's own rank in the ledger's order.
        """
        positions: dict[object, tuple[int, int]] = {}
        last_row_indexes: dict[object, int] = {}
        for rank, fact in enumerate(sorted(self.entries, key=lambda fact: fact.event.order), 1):
            group = fact["unit"], fact.file, fact.day
            if row := self._row_of.get(fact.key):
                last_row_indexes[group] = self._row_indexes[row.key]
            positions[fact.key] = last_row_indexes.get(group, -1), rank
        return positions

    def _attempt(self, row: Row, step: Callable[[], None]) -> None:
        """Run `step` unless the row has an outcome. Turn a refusal into faults at its cells."""
        if len(self.faults) >= MOST_FAULTS:
            self._outcomes.setdefault(row, "unchecked")
        if row in self._outcomes:
            return
        faults: Sequence[Fault] = ()
        try:
            step()
        except ValidationError as error:
            faults = [*map(fault_of, error.errors())]
        except LedgerError as refusal:
            faults = refusal.errors
        if faults and any(self._may_depend_on(row, other) for other in self._doubtful):
            faults = [fault for fault in faults if fault.code in _INDEPENDENT_FAULTS]
        if faults:
            self._outcomes[row] = "faulty"
            # One cell can fill several fields of an act, and so be refused more than once.
            self.faults += dict.fromkeys(_as_cell_fault(row, fault) for fault in faults)
            # The row may be meant for any unit or criterion, if its own is unknown.
            unknown = (str(f.path[-1]) for f in faults if f.code == "unknown" and f.path)
            self._doubtful.append(Fact(row.file, {**row.cells, **dict.fromkeys(unknown)}))

    def _distinct_rows(self) -> list[Row]:
        """Return the rows that name a unit of the season, and repeat no other row."""
        firsts = dict[object, Row]()

        def admit(row: Row) -> None:
            self.acts.cluster_of(row)
            if (first := firsts.setdefault(row.key, row)) is not row:
                line = first.source.line
                says = both(
                    f"ghi lại việc của dòng {line}", f"This is the same fact as row {line}."
                )
                raise Refused(says, code="invalid")
            if row.file == REPRIMANDS.file:
                self._letter_of(row).append(row)

        for row in self._rows:
            self._attempt(row, partial(admit, row))
        return [*firsts.values()]

    def _letter_of(self, row: Row) -> list[Row]:
        """Return the reprimand rows that have the document and the days of `row`."""
        return self._letters[row.key.document, row.day, row["sent_on"]]

    def _void_gone(self, gone_fact: RecordedFact) -> None:
        """Void a removed row's fact; if a dependent cannot be restored, void it alone or refuse."""
        if fact := self.entries.find(gone_fact):
            obstacle = self._rewinding.obstacle(fact, is_gone=True)
            shares_event = len(self.entries.of_event(fact.event)) > 1
            if obstacle and (fact.file == REPRIMANDS.file or shares_event):
                raise _command_required(obstacle.event)
            self._rewinding.void(fact, self._correction_reason or "", alone=bool(obstacle))
            self.acts.close_empty_review(fact["unit"])

    def _restore_order(self, row: Row) -> None:
        """Rewind a row's fact if the ledger has it before a fact that should now precede it."""
        fact = self._matching.facts[row]
        if not self.entries.find(fact):  # already voided
            return
        for later in self.entries.of_unit(row["unit"]):
            if later.event.order <= fact.event.order:
                continue
            if self._now_precedes(later, row, fact) and self._rewinding.is_same_subject(row, later):
                self._require_reason(row, later)
                self._rewind(fact)
                return

    def _now_precedes(self, later: RecordedFact, row: Row, row_fact: RecordedFact) -> bool:
        """Return whether an edit of the files has put a later recorded fact before `row`."""
        as_listed: Fact = self._row_of.get(later.key, later)
        has_row = as_listed is not later
        is_either_redated = row.day != row_fact.day or as_listed.day != later.day
        may_be_swapped = has_row and row.day == as_listed.day and row.file == later.file
        return (is_either_redated or may_be_swapped) and self._order(as_listed) < self._order(row)

    def _require_reason(self, row: Row, other: RecordedFact) -> None:
        if not self._correction_reason:
            says = both(
                f"sổ ghi dòng này trước sự kiện số {other.event.position}; muốn sửa sổ thì thêm "
                "--correct LÝ_DO",
                f"The ledger has this row before event {other.event.position}, and the files have "
                "it after. To correct the ledger, add --correct REASON.",
            )
            raise Refused(says, field=row.day_column, code="invalid")

    def _rewind(self, fact: RecordedFact) -> None:
        """Void a fact and those that build on it, so that they are recorded again in their turn."""
        if obstacle := self._rewinding.obstacle(fact):
            raise _command_required(obstacle.event)
        self._rewinding.void(fact, self._correction_reason or as_recorded(_LATE_ROW_REASON))

    def _correct(self, row: Row, recorded: RecordedFact) -> None:
        """Record a row in place of its fact; failing that, rewind it so that the row is new."""
        wrong = self.entries.find(recorded)
        if wrong is None or self.entries.find(row):  # another row's step has seen to it
            return
        self.acts.require_in_season(row)
        if not self._can_correct_in_place(row, wrong):
            self._rewind(wrong)
            return
        try:
            receipt = self.acts.record([row], wrong)
        except LedgerError:
            if self._rewinding.obstacle(wrong):
                raise
            self._rewind(wrong)  # A fault of the row itself is reported when it is recorded.
            return
        self.entries.add(receipt.events)
        self.warnings += (row.remark("", says) for says in receipt.notices)

    def _can_correct_in_place(self, row: Row, wrong: RecordedFact) -> bool:
        """Return whether all the facts that share an event with `wrong` change like `row`."""
        letter = self._letter_of(row)
        agreeing_units = {
            other["unit"] for other in letter if other.compared_cells == row.compared_cells
        }
        agreeing_units.add(row["unit"])
        # `code` tells apart the documents of one batch of reprimands; other facts have none.
        return all(
            fact["unit"] in agreeing_units and fact.key.topic == row.key.topic
            for fact in self.entries.of_event(wrong.event)
            if fact["code"] == wrong["code"]
        )

    def _rewind_followers(self, row: Row) -> None:
        """Void the facts that should follow a new row, but that inserting it cannot put there.

        A command comes last on its day. And it cannot turn a later first rating or first score
        into a revision, which is another kind of event.
        """
        if self.entries.find(row) or row.file == REPRIMANDS.file:
            return
        for fact in self.entries.of_unit(row["unit"]):
            is_first = type(fact.event.facts) in {PartyRatingRecorded, CriterionScored}
            must_follow = (is_first or fact.day == row.day) and self._order(fact) > self._order(row)
            is_affected = must_follow and self._rewinding.is_same_subject(row, fact)
            if is_affected and self.entries.find(fact) and not self._rewinding.obstacle(fact):
                self._rewind(fact)

    def _displaced_rows(self) -> Iterator[Row]:
        """Yield rows that restore the facts which were rewound but are not in the folder."""
        replaced_keys = {*self._row_of, *(fact.key for fact in self._matching.gone)}
        for fact in reversed(self._rewinding.voided):
            if fact.key not in replaced_keys:
                row = fact.as_row()
                if row.file == REPRIMANDS.file:
                    self._letter_of(row).append(row)
                yield row

    def _record(self, row: Row) -> None:
        """Record a row that has no valid event; a reprimand with the other rows of its letter.

        Raises Refused if the row's `from_points` differs from its event's, whether new or old.
        """
        if not (fact := self.entries.find(row)):
            self.acts.require_in_season(row)
            others = [r for r in self._letter_of(row) if r is not row and r not in self._outcomes]
            others = [r for r in others if r.file == row.file and not self.entries.find(r)]
            former = self._matching.facts.get(row)
            start = len(self._series.buffered_events)
            try:
                receipt = self.acts.record([row.completed_by(former), *others])
            finally:  # Opening the review for a row may move other facts, even if the row fails.
                self.entries.add(self._series.buffered_events[start:])
            self._warn(row, receipt.notices, receipt.events)
            fact = self.entries.find(row) or _refuse_wrong_author(receipt.events)
        if row["from_points"] is not None and fact["from_points"] not in {None, row["from_points"]}:
            says = both(
                f"trong sổ, sự kiện số {fact.event.position} tính từ {fact['from_points']} điểm",
                f"In the ledger, event {fact.event.position} starts from {fact['from_points']}.",
            )
            raise Refused(says, field="from_points")

    def _warn(self, row: Row, notices: Sequence[str], events: Sequence[AnyRecorded]) -> None:
        if row.file != RATINGS.file:  # those would repeat one default for each unit
            self.warnings += (row.remark("", says) for says in notices)
        elif row.source["reason"] and not any("reason" in vars(event.facts) for event in events):
            says = both(
                "không ghi vào sổ: chỉ lần điều chỉnh xếp loại mới có lý do",
                "Not recorded: only the revision of a rating has a reason.",
            )
            self.warnings.append(row.remark("reason", says))

    def _may_depend_on(self, row: Row, faulty: Fact) -> bool:
        """Return whether correcting a faulty row could change the outcome of another."""
        if faulty["unit"] not in {None, row["unit"]}:
            return False
        if faulty.file in {REPRIMANDS.file, WITHDRAWALS}:
            cites = row.reprimand and faulty.reprimand in {None, row.reprimand}
            return bool(cites) and row.file != REPRIMANDS.file
        if faulty["unit"] is None and row["from_points"] is None:
            return False  # Otherwise one misspelt unit would leave most rows unchecked.
        return faulty.day <= row.day and self._rewinding.is_same_subject(row, faulty)


def _command_required(event: AnyRecorded) -> Refused:
    """Return the refusal of a change that would replay an event which no row can record."""
    says = both(
        f"phải ghi lại cả sự kiện số {event.position} ngày {event.on:%d/%m/%Y}, mà tệp không ghi "
        "lại được việc đó; hãy dùng «thidua act»",
        f"This would mean recording event {event.position} of {event.on} again, which a table "
        "cannot do. Use «thidua act».",
    )
    return Refused(says, code="invalid")


def _refuse_wrong_author(events: Sequence[AnyRecorded]) -> RecordedFact:
    """Refuse a row whose events name another author than it does."""
    author = events[0].whose
    says = both(f"việc này chỉ ghi được là của {author}", f"Only {author} can be its author.")
    raise Refused(says, field="by", code="invalid")


def _as_cell_fault(row: Row, fault: Fault) -> FileFault:
    """Return an act's fault as a fault of the cell that caused it."""
    columns = {column.name for column in row.table.layout.columns}
    aliases = _COLUMNS | dict.fromkeys(("on", "date", "day"), row.day_column)
    if fault.path == ("document",) and row.key.reprimand:  # as the act of a deduction calls it
        fault = fault._replace(path=("reprimand",))
    candidates = (
        step if step in columns else aliases.get(str(step)) for step in reversed(fault.path)
    )
    column = str(next((name for name in candidates if name in columns), ""))
    choices = fault.expected if fault.code != "not-allowed" else ()
    if len(choices) > _MOST_ACCEPTED:
        nearest = get_close_matches(str(row[column]).upper(), choices, _MOST_ACCEPTED, cutoff=0)
        choices = (*nearest, "…")
    vietnamese = fault.says + (f" ({fault.under})" if fault.under else "")
    english = in_english(fault._replace(expected=()))
    return row.remark(column, both(vietnamese, english), ", ".join(choices) or None)
