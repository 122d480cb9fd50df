"""Match the rows of flat tables with recorded facts, and collect the questions for the user.

A fact is an event described as a table row (see `facts`). A row that differs from its fact
is a correction, which needs a reason (`correcting`). The user is asked before a fact that
has lost its row is voided, and before a row restores a fact that a command (act) voided.
"""

from collections import Counter
from collections.abc import Collection, Hashable, Sequence
from hashlib import sha256

from ledger.importing.flat_files.facts import Fact, RecordedFact, RecordedFacts, Row
from ledger.importing.flat_files.tables import ADJUSTMENTS, REPRIMANDS, WITHDRAWALS
from ledger.importing.matching import (
    UNSTATED,
    ValueMismatch,
    ask_if_files_are_right,
    compare,
    pair_rows_with_facts,
)
from ledger.kernel.bilingual import both
from ledger.tables.answers import Answers
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import FileTable
from ledger.tables.table import TableReading

_MOST_NAMED = 10


class RowMatching:
    """What each row is, before anything is recorded.

    Attributes:
        facts: The recorded fact of each row that has one.
        changed: The rows that are to correct their fact.
        skipped: The rows whose fact was voided or corrected by an act, and stays so.
        undecided: The rows that wait for an answer, or cannot correct their fact.
        unlisted: The facts that earlier tables stated, and that have no row now.
        gone: Those of them that are to be voided.
        digest: Identifies the facts that the rows list, as part of the load's command key.
    """

    def __init__(
        self, rows: Sequence[Row], entries: RecordedFacts, answers: Answers, correcting: str | None
    ) -> None:
        self._rows, self._answers, self._correction_reason = rows, answers, correcting
        self.faults, self.warnings = list[FileFault](), list[FileFault]()
        self.facts = pair_rows_with_facts(
            {r: _match_keys(r) for r in rows}, {fact: _match_keys(fact) for fact in entries}
        )
        self.changed, self.skipped, self.undecided = set[Row](), set[Row](), set[Row]()
        self.gone = list[RecordedFact]()
        paired_facts = {*self.facts.values()}
        self._loaded = [fact for fact in entries if fact.is_loaded]
        self.unlisted = [fact for fact in self._loaded if fact not in paired_facts]
        self.digest = sha256(repr([row.key for row in rows]).encode()).hexdigest()[:16]
        by_key = {row.key: row for row in rows}
        namesakes = Counter(fact.key for fact in entries)  # how many recorded facts share each key
        comparison = compare(
            {row: row.compared_cells | _identity(row) for row in rows},
            {row: fact.compared_cells | _identity(fact) for row, fact in self.facts.items()},
            ((by_key[f.key], f.compared_cells) for f in entries.voided_by_acts if f.key in by_key),
        )
        for row in rows:
            is_wanted = row in comparison.changed or (
                row in comparison.matching_voided and self._ask_to_restore(row)
            )
            if is_wanted and row in self.facts:
                self._require_correction(row, comparison.differences[row], namesakes[row.key])

    def ask_about_unlisted(self, tables: Sequence[FileTable], faulty: Collection[str]) -> None:
        """Ask whether to void the imported facts that a table no longer lists.

        Without `--correct`, a table that has only new rows is an addition, so only the facts that
        resemble those rows are asked about. Tables named in `faulty` are skipped: their faulty
        rows may be the missing ones.
        """
        last = max(self._loaded, key=lambda fact: fact.event.position, default=None)
        if last and self.digest in (last.event.command or "") and not self._correction_reason:
            return  # The last load had these very rows, so what it lacks was settled then.
        for table in (table for table in tables if table.layout.file not in faulty):
            files = {table.layout.file, WITHDRAWALS if "withdrawn_on" in table.columns else None}
            rows = [row for row in self._rows if row.file in files]
            facts = [fact for fact in self.unlisted if fact.file in files]
            is_resent = (
                self._correction_reason or not rows or any(row in self.facts for row in rows)
            )
            if not is_resent:
                hints = {hint for row in rows for hint in _loose_match_keys(row)}
                facts = [fact for fact in facts if not hints.isdisjoint(_loose_match_keys(fact))]
            if facts and self._goes_by_file(table, _unlisted_facts_message(table, facts)):
                self.gone += facts
                self.warnings.append(_unlisted_facts_message(table, facts, is_voided=True))

    def _ask_to_restore(self, row: Row) -> bool | None:
        """Ask whether a row restores a fact that a command voided or corrected; None if open."""
        says = both(
            "việc này từng có trong sổ, sau đó đã được sửa hoặc đã bỏ",
            "The ledger had this fact, and it was since corrected or voided.",
        )
        is_revived = self._goes_by_file(row.table, row.remark("", says))
        if not is_revived:
            (self.undecided if is_revived is None else self.skipped).add(row)
        return is_revived

    def _goes_by_file(self, table: FileTable, fault: FileFault) -> bool | None:
        """Ask whether the file (True) or the ledger (False) is right; None while unanswered."""
        reading = TableReading(table.layout, table.file, self._answers)
        answer = ask_if_files_are_right(reading, fault, self._correction_reason)
        self.faults += reading.faults
        return answer

    def _require_correction(
        self, row: Row, differing: Sequence[ValueMismatch], namesakes: int
    ) -> None:
        """Note a row as a correction, or add the fault that says why it cannot be one."""
        wrong, labels = self.facts[row], [difference.label for difference in differing]
        column = {"day": row.day_column, "role": "by"}.get(labels[0], labels[0])
        position = wrong.event.position
        old_text = printable_excerpt(str(wrong[labels[0]] or wrong[column] or ""))
        vietnamese = f"sự kiện số {position} ghi «{old_text}»"
        english = f"Event {position} has «{old_text}»."
        if wrong.key != row.key:
            vietnamese += ", và không còn dòng nào; nếu là hai việc, hãy ghi cả hai dòng"
            english += " No row lists that event; if these are two facts, list both."
        if namesakes > 1:
            vietnamese += "; không rõ dòng này sửa sự kiện nào, hãy dùng «thidua act»"
            english += " This row could correct any of the events like it. Use «thidua act»."
        elif "status" in labels and row.source["status"] is None:
            vietnamese += f"; ô status để trống nghĩa là {row['status']}, hãy ghi rõ"
            english += f" An empty status would mean {row['status']}; fill it in."
        elif wrong.cites_several_documents:
            vietnamese += "; việc đó dẫn nhiều văn bản, nên hãy sửa bằng «thidua act»"
            english += " It cites several documents, so correct it with «thidua act»."
        elif wrong.event.erased and row["reason"] not in {None, "", "erased"}:
            vietnamese += "; lý do của nó đã xóa theo luật, nên hãy ghi «erased» vào ô reason"
            english += " Its reason was erased by law, so write «erased» in the reason cell."
        elif not self._correction_reason:
            vietnamese += "; muốn sửa sổ thì thêm --correct LÝ_DO"
            english += " To correct the ledger, add --correct REASON."
        else:
            self.changed.add(row)
            if wrong.key != row.key:  # That the two are one fact is a guess.
                says = both(
                    f"thay cho sự kiện số {position}, vốn ghi «{old_text}»",
                    f"This replaces event {position}, which had «{old_text}».",
                )
                self.warnings.append(row.remark(column, says))
            return
        self.undecided.add(row)
        self.faults.append(row.remark(column, both(vietnamese, english)))


def _match_keys(fact: Fact) -> list[Hashable]:
    """Return the keys by which a row is paired with a fact, from the strongest to the weakest.

    The last lets a row have another day or document than its fact.
    """
    key = fact.key
    return [(key, fact.values), key, (key.file, key.unit, key.topic, fact.values)]


def _identity(fact: Fact) -> dict[str, object]:
    key = fact.key
    reprimand = {"reprimand": key.reprimand or UNSTATED} if key.file == ADJUSTMENTS.file else {}
    return {"day": key.day, "document": key.document, **reprimand}


def _loose_match_keys(fact: Fact) -> list[Hashable]:
    """Return loose match keys: a new row that shares one with a fact may be meant to replace it."""
    file, unit, topic, day, document, _ = fact.key
    if file in {REPRIMANDS.file, WITHDRAWALS}:
        return [(file, document)]
    hints: list[Hashable] = [(file, unit, topic, document)]
    if fact.sets_points:
        change = file, day, document, fact.values, fact["reason"]
        hints += (change, unit), (change, topic)
    is_follow_up = isinstance(fact, Row) and fact["from_points"] is not None
    return hints if is_follow_up else [*hints, (file, unit, topic, day)]


def _unlisted_facts_message(
    table: FileTable, facts: Sequence[RecordedFact], *, is_voided: bool = False
) -> FileFault:
    """Return the message that some facts of an earlier load have no row any more."""
    labels = [
        f"{fact.event.position} ({fact['unit']}, {printable_excerpt(fact['document'] or '')})"
        for fact in facts
    ]
    events = ", ".join(labels[:_MOST_NAMED]) + (", …" if len(labels) > _MOST_NAMED else "")
    says = both(
        f"{len(facts)} việc đã nạp không còn dòng nào{', nên đã bỏ' if is_voided else ''}: "
        f"sự kiện số {events}",
        f"No row lists {len(facts)} of the facts that were loaded before"
        f"{', so they are voided' if is_voided else ''}: events {events}.",
    )
    return FileFault(table.file, 0, "", says)
