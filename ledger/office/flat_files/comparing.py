"""Compare a folder's rows with the ledger, and record those that are new or corrected."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from difflib import get_close_matches
from itertools import combinations
from typing import Literal

from pydantic import ValidationError

from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import lines_set
from ledger.english.faults import in_english
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.kernel.json_input import fault_of
from ledger.kernel.refusals import Fault, LedgerError, Refused
from ledger.ledger import Ledger
from ledger.office.flat_files.facts import FILES, Fact, RecordedFact, RecordedFacts, Row
from ledger.office.flat_files.row_acts import RowActs
from ledger.office.flat_files.tables import AWARDS, RATINGS, REPRIMANDS
from ledger.tables.faults import FileFault, shown

Outcome = Literal["new", "corrected", "equal", "voided", "unchecked", "faulty"]
_COLUMNS = {
    "points": "to_points", "amount": "to_points", "seen": "from_points", "units": "unit",
    "documents": "document", "source": "document", "printed": "document", "outcome": "status",
    "batch": "reprimand", "reprimands": "reprimand", "level": "party_rating",
}  # fmt: skip
"""The columns for those fields of the acts that have another name."""
_OF_THE_ROW_ALONE = {"unknown", "invalid", "out-of-range", "wrong-day"}
"""The codes of faults that mending an earlier row would not remove."""
_MOST_ACCEPTED = 12


class RowComparison:
    """What becomes of each row. The acts go to `ledger`, which is that of a series.

    Attributes:
        faults: Why the folder cannot be loaded.
        warnings: What a person should know about single rows.
    """

    def __init__(
        self, ledger: Ledger, season: str, rows: Sequence[Row], by: Actor, correcting: str | None
    ) -> None:
        self._ledger, self._season, self._correcting = ledger, season, correcting
        self.acts = RowActs(ledger, season, by, correcting)
        self.entries = RecordedFacts(ledger, season)
        self._last_stored = ledger.journal.head()[0]
        self._rows = sorted(rows, key=lambda row: row.order)
        self._listed = {row.key: row for row in reversed(self._rows)}
        self._of_document = defaultdict[tuple[str, str], list[Row]](list)
        for row in self._rows:
            self._of_document[row.file, row["document"]].append(row)
        self._unsound = [row for row in self._rows if not row.source.sound]
        self._outcomes: dict[Row, Outcome] = dict.fromkeys(self._unsound, "faulty")
        self._redated = set[Row]()
        self.faults, self.warnings = list[FileFault](), list[FileFault]()

    def run(self, unreadable: Sequence[str]) -> None:
        """Go through the rows in order. `unreadable` names the tables whose rows are unknown."""
        doubtful: list[Fact] = [*self._unsound, *(Fact(file, {}) for file in unreadable)]
        for row in self._rows:
            if row in self._outcomes:
                continue
            faults: Sequence[Fault] = ()
            try:
                outcome = self._take(row)
            except ValidationError as error:
                faults = [*map(fault_of, error.errors())]
            except LedgerError as refusal:
                faults = refusal.errors
            if any(self._may_rest_on(row, other) for other in doubtful):
                faults = [fault for fault in faults if fault.code in _OF_THE_ROW_ALONE]
                outcome = "unchecked"
            self._outcomes[row] = "faulty" if faults else outcome
            # One cell can fill several fields of an act, and so be refused more than once.
            self.faults += dict.fromkeys(_at_its_cell(row, fault) for fault in faults)
            if faults:
                # The row may be meant for any unit or criterion, if its own is unknown.
                unknown = {
                    fault.path[-1] for fault in faults if fault.code == "unknown" and fault.path
                }
                doubtful.append(Fact(row.file, {**row.cells, **dict.fromkeys(map(str, unknown))}))
        if not doubtful:
            self._compare_order()

    def counts(self, file: str) -> Counter[Outcome]:
        """Return how many rows of a table had each outcome."""
        return Counter(outcome for row, outcome in self._outcomes.items() if row.file == file)

    def is_new(self, row: Row) -> bool:
        """Return whether a row states a fact that the ledger lacked."""
        return self._outcomes[row] == "new"

    def unlisted(self) -> list[RecordedFact]:
        """Return the facts that the ledger has and the folder lacks."""
        return [entry for entry in self.entries if entry.key not in self._listed]

    def _take(self, row: Row) -> Outcome:
        """Record a row if it needs that. LedgerError: the row is faulty."""
        if (first := self._listed[row.key]) is not row and first.source.sound:
            line = first.source.line
            raise Refused(
                both(f"ghi lại việc của dòng {line}", f"This is the same fact as row {line}."),
                code="invalid",
            )
        self.acts.cluster_of(row)
        same = [entry for entry in self.entries.valid[row["unit"]] if entry.key == row.key]
        if equal := next((entry for entry in same if not row.differences(entry)), None):
            return self._as_recorded(row, equal)
        for entry in self.entries.void[row["unit"]]:
            if entry.key == row.key and not row.differences(entry):
                position = entry.event.position
                says = both(
                    f"bỏ qua, vì giống sự kiện số {position} đã được sửa hoặc đã bỏ",
                    f"Skipped: it equals event {position}, which was corrected or voided. "
                    "To record it again, use «thidua act».",
                )
                self.warnings.append(row.remark("", says))
                return "voided"
        self.acts.require_in_season(row)
        if len(same) > 1:
            positions = ", ".join(str(entry.event.position) for entry in same)
            says = both(
                f"không rõ dòng này sửa sự kiện nào trong các số {positions}; dùng «thidua act»",
                f"This row could correct any of the events {positions}. Use «thidua act».",
            )
            raise Refused(says, code="invalid")
        if wrong := same[0] if same else self._twin(row):
            self._correct(row, wrong)
            return "corrected"
        self._refuse_if_late(row)
        self._record(row)
        return "new"

    def _as_recorded(self, row: Row, entry: RecordedFact) -> Outcome:
        """Return the outcome of a row that equals an event, perhaps one of this very load."""
        position, before = entry.event.position, entry["from_points"]
        if None not in {before, row["from_points"]} and before != row["from_points"]:
            says = both(
                f"trong sổ, sự kiện số {position} tính từ {before} điểm",
                f"In the ledger, event {position} starts from {before} points.",
            )
            self.warnings.append(row.remark("from_points", says))
        corrects = entry.event.corrects
        if position <= self._last_stored or (corrects and not corrects.changes):
            return "equal"
        return "corrected" if corrects else "new"

    def _twin(self, row: Row) -> RecordedFact | None:
        """Return the unlisted event that a new row repeats, with another day or document."""
        for entry in reversed(self.entries.valid[row["unit"]]):
            is_alike = (entry.key[:3], entry.values) == (row.key[:3], row.values)
            if is_alike and entry.key not in self._listed:
                return entry
        return None

    def _correct(self, row: Row, wrong: RecordedFact) -> None:
        """Record a row in place of an event. Refused: that was not asked for, or is impossible."""
        position, parts = wrong.event.position, (row.day_column, "document", "reprimand")
        column = next(iter(row.differences(wrong) or (c for c in parts if row[c] != wrong[c])))
        held = "" if wrong[column] is None else shown(str(wrong[column]))
        vietnamese = f"sự kiện số {position} ghi «{held}»"
        english = f"Event {position} has «{held}»."
        if wrong.key != row.key:
            vietnamese += ", và không còn dòng nào; nếu là hai việc, hãy ghi cả hai dòng"
            english += " No row lists that event; if these are two facts, list both."
        rows = [
            other for other in self._of_document[row.file, row["document"]] if _agree(row, other)
        ]
        stated = {(other["unit"], other.key.topic) for other in rows}
        left_out = [
            entry["criterion"] or entry["unit"]
            for entry in self.entries
            if entry.event is wrong.event and entry["code"] == wrong["code"]
            if (entry["unit"], entry.key.topic) not in stated
        ]
        if left_out:
            others = ", ".join(left_out)
            vietnamese += f"; việc đó ghi cả {others}: sửa giống nhau, hoặc dùng «thidua act»"
            english += f" It also covers {others}: change all its rows alike, or use «thidua act»."
        elif "status" in row.differences(wrong) and row.source["status"] is None:
            vietnamese += f"; ô status để trống nghĩa là {row['status']}, hãy ghi rõ"
            english += f" An empty status would mean {row['status']}; fill it in."
        elif wrong.cites_several:
            vietnamese += "; việc đó dẫn nhiều văn bản, nên hãy sửa bằng «thidua act»"
            english += " It cites several documents, so correct it with «thidua act»."
        elif wrong.key.reprimand != row.key.reprimand and not (
            row["reprimand"] and wrong["reprimand"]
        ):
            vietnamese += "; muốn thay thì bỏ sự kiện đó bằng «thidua act event.declare-error»"
            english += " To replace it, first void it with «thidua act event.declare-error»."
        elif wrong.event.erased and row["reason"] not in {None, "", "erased"}:
            vietnamese += "; lý do của nó đã xóa theo luật, nên hãy ghi «erased» vào ô reason"
            english += " Its reason was erased by law, so write «erased» in the reason cell."
        elif not self._correcting:
            vietnamese += "; muốn sửa sổ thì thêm --correct LÝ_DO"
            english += " To correct the ledger, add --correct REASON."
        else:
            receipt = self.acts.record([row], wrong)
            self.warnings += (row.remark("", says) for says in receipt.notices)
            if wrong.key != row.key:  # That the two are one fact is a guess.
                says = both(
                    f"thay cho sự kiện số {position}, vốn ghi «{held}»",
                    f"This replaces event {position}, which had «{held}».",
                )
                self.warnings.append(row.remark(column, says))
            if wrong.day != row.day:
                self._redated.add(row)
            # A correction records the later events of its streams again, at new positions.
            self.entries = RecordedFacts(self._ledger, self._season)
            return
        raise Refused(both(vietnamese, english), field=column, code="invalid")

    def _record(self, row: Row) -> None:
        """Record a new row; a reprimand together with the other new rows of its document."""
        rows = [row, *self._forwarded_with(row)] if row.file == REPRIMANDS.file else [row]
        receipt = self.acts.record(rows)
        self.entries.add(receipt.events)
        if row.file != RATINGS.file:  # those would repeat one default for each unit
            self.warnings += (row.remark("", says) for says in receipt.notices)
        elif row["reason"] and not any("reason" in vars(e.facts) for e in receipt.events):
            says = both(
                "không ghi vào sổ: chỉ lần điều chỉnh xếp loại mới có lý do",
                "Not recorded: only the revision of a rating has a reason.",
            )
            self.warnings.append(row.remark("reason", says))
        for award in self.entries.valid[row["unit"]]:
            is_later = award.file == AWARDS.file and award.day >= row.day
            if is_later and row.file not in {AWARDS.file, REPRIMANDS.file}:
                says = both(
                    f"khen thưởng ở sự kiện số {award.event.position} đã được xét khi chưa có "
                    "dòng này",
                    f"The award in event {award.event.position} was judged without this row, and "
                    "keeps that verdict; «thidua awards» also judges it by today's facts.",
                )
                self.warnings.append(row.remark("", says))

    def _forwarded_with(self, row: Row) -> Iterator[Row]:
        """Yield the other rows of a reprimand document that are plainly new."""
        for other in self._of_document[row.file, row["document"]]:
            if other is row or other in self._outcomes or self._listed[other.key] is not other:
                continue
            known = (*self.entries.valid[other["unit"]], *self.entries.void[other["unit"]])
            is_new = all(entry.key != other.key for entry in known) and not self._twin(other)
            if is_new and (other.day, other["sent_on"]) == (row.day, row["sent_on"]):
                try:
                    self.acts.cluster_of(other)
                except Refused:  # it is reported in its turn
                    continue
                yield other

    def _refuse_if_late(self, row: Row) -> None:
        """Refuse a row that precedes a recorded step: a series would make it the last step."""
        if row.file == REPRIMANDS.file:
            return
        later: list[AnyRecorded] = []
        for entry in self.entries.valid[row["unit"]]:
            listed = self._listed.get(entry.key)
            order = listed.order if listed else (entry.day, FILES.index(entry.file), 0)
            if order > row.order and self._is_same_subject(row, entry):
                later.append(entry.event)
        for event in self.acts.card(row["unit"]).past if row.sets_points else ():
            # Points are also set by steps that no table has, such as a reprimand's reversal.
            codes = (line[1] for line in lines_set(event.facts)) if event.on > row.day else ()
            if any(
                self._overlap(row, code)
                for code in codes
                if event.topic != SelfScoreSubmitted.topic
            ):
                later.append(event)
        if later:
            position, day = later[0].position, later[0].on
            says = both(
                f"sổ đã có việc sau đó (sự kiện số {position}, ngày {day:%d/%m/%Y}); văn bản đến "
                "muộn thì ghi bằng «thidua act»",
                f"The ledger already has a later step, event {position} of {day}, and a load "
                "cannot insert a row before it. Record this late document with «thidua act».",
            )
            raise Refused(says, field=row.day_column, code="wrong-day")

    def _compare_order(self) -> None:
        """Report steps that the ledger has in another order than the rows, since the last counts.

        A corrected event keeps its place in its stream, even if its new day passes another step.
        """
        for entries in self.entries.valid.values():
            steps = [(e, self._listed.get(e.key)) for e in entries if e.file != REPRIMANDS.file]
            for (first, row), (second, other) in combinations(steps, 2):
                if row in self._redated or other in self._redated:
                    moved, passed = (row, second) if row in self._redated else (other, first)
                    if moved and first.day > second.day and self._is_same_subject(moved, passed):
                        says = both(
                            f"ngày mới làm đổi thứ tự với việc ngày {passed.day:%d/%m/%Y}; hãy bỏ "
                            "sự kiện cũ bằng «thidua act event.declare-error» rồi nạp lại",
                            f"The new day passes the step of {passed.day}, and a correction cannot "
                            "change their order. Void the old event with «thidua act "
                            "event.declare-error», and load again.",
                        )
                        self.faults.append(moved.remark(moved.day_column, says))
                elif row and other and row.file == other.file:
                    line = other.source.line
                    if row.order > other.order and self._is_same_subject(row, other):
                        says = both(
                            f"sổ ghi dòng này trước dòng {line}, và giữ thứ tự đó",
                            f"The ledger has this before row {line}, and keeps that order.",
                        )
                        self.warnings.append(row.remark("", says))

    def _may_rest_on(self, row: Row, faulty: Fact) -> bool:
        """Return whether mending a faulty row could change what becomes of another."""
        if faulty["unit"] not in {None, row["unit"]}:
            return False
        if faulty.file == REPRIMANDS.file:
            return bool(row["reprimand"]) and faulty["document"] in {None, row["reprimand"]}
        if faulty["unit"] is None and row["from_points"] is None:
            return False  # Otherwise one misspelt unit would leave most rows unchecked.
        return faulty.day <= row.day and self._is_same_subject(row, faulty)

    def _is_same_subject(self, row: Row, other: Fact) -> bool:
        """Return whether two facts of one unit are about the same points, rating or award."""
        if row.sets_points and other.sets_points:
            return other["criterion"] is None or self._overlap(row, other["criterion"])
        return (row.file, row["level"]) == (other.file, other["level"])

    def _overlap(self, row: Row, criterion: str) -> bool:
        """Return whether a criterion or a group shares any points with that of a row."""
        if criterion == row["criterion"]:
            return True
        groups = self.acts.card(row["unit"], [criterion, row["criterion"]]).groups
        own, other = (groups.get(code, (code,)) for code in (row["criterion"], criterion))
        return not {*own}.isdisjoint(other)


def _agree(row: Row, other: Row) -> bool:
    """Return whether two rows differ in nothing but their unit."""
    return {**row.cells, "unit": None} == {**other.cells, "unit": None}


def _at_its_cell(row: Row, fault: Fault) -> FileFault:
    """Return an act's fault as a fault of the cell that caused it."""
    columns = {column.name for column in row.table.layout.columns}
    renamed = _COLUMNS | dict.fromkeys(("on", "date", "day"), row.day_column)
    if fault.path == ("document",) and row.key.reprimand:  # as the act of a deduction calls it
        fault = fault._replace(path=("reprimand",))
    named = (step if step in columns else renamed.get(str(step)) for step in reversed(fault.path))
    column = str(next((name for name in named if name in columns), ""))
    accepted = fault.expected if fault.code != "not-allowed" else ()
    if accepted[_MOST_ACCEPTED:]:
        nearest = get_close_matches(str(row[column]).upper(), accepted, _MOST_ACCEPTED, cutoff=0)
        accepted = (*nearest, "…")
    vietnamese = fault.says + (f" ({fault.under})" if fault.under else "")
    english = in_english(fault._replace(expected=()))
    return row.remark(column, both(vietnamese, english), ", ".join(accepted) or None)
