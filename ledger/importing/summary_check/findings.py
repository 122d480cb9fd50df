"""The results of checking a summary table: wrong cells, remarks, questions and unchecked parts.

A relation is a rule that the table seems to follow, such as «H = C + D». Its witnesses are
the rows that fit it. A cell that breaks a relation is reported as wrong only if the evidence
(grounds) for the relation suffices; otherwise the user is asked to confirm the relation.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Literal, NamedTuple

from ledger.kernel.values import viet_whole
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.choice_questions import NO, YES, choose, fault_at_heading
from ledger.tables.faults import FileFault
from ledger.tables.file_table import Layout
from ledger.tables.files.sheets import column_letters
from ledger.tables.grids import plain_figure
from ledger.tables.summary.rows import ClusterSummary, SummaryRow, SummaryTable
from ledger.tables.table import TableReading

CellFindingKind = Literal[
    "UNREADABLE", "SUM", "MAXIMUM", "TWICE", "RANK", "PASSED_OVER", "RULES", "CHANGED",
    "MOVED", "TIE", "EXPLAINED", "ORDER", "UNRANKED", "UNMATCHED",
]  # fmt: skip
"""What was found at a cell.

- TWICE: a repeated row. RULES: an award or grade that the regulation does not allow.
- PASSED_OVER: a better unit was passed over for an award. EXPLAINED: so, but with a noted reason.
- CHANGED: it differs from the earlier version. MOVED: it only changed as a consequence.
- ORDER: the change from the self-score moved the unit's rank.
- UNRANKED: no rank, despite more points than a ranked unit. UNMATCHED: an unknown award.
"""
NEEDS_JUDGEMENT = frozenset({"EXPLAINED", "UNMATCHED"})
"""The remarks on an award that only a person can judge."""
REMARKS = NEEDS_JUDGEMENT | {"MOVED", "TIE", "ORDER", "UNRANKED"}
"""The kinds of findings that a correct table may have too."""
ROWS_BEYOND_CHANCE = 3
"""The number of rows from which their agreement is no longer put down to chance."""


class RelationEvidence(NamedTuple):
    """The evidence for a relation.

    `witnesses` counts the rows that fit it, identical ones once, and `against` those that do
    not. `is_stated` means that the table itself states it, as in its headings.
    """

    witnesses: int = 0
    against: int = 0
    is_stated: bool = False

    @property
    def is_sufficient(self) -> bool:
        """Whether the table states the relation, or nearly all rows bear it out."""
        minimum = self.against * (3 if self.against < ROWS_BEYOND_CHANCE else 6)
        return self.is_stated or self.witnesses >= max(minimum, 2)


NO_EVIDENCE = RelationEvidence()
"""No evidence at all, so the user is always asked."""


class CellFinding(NamedTuple):
    """A fault or a remark on one cell, with the cell's address and the message."""

    kind: CellFindingKind
    unit: str
    fault: FileFault

    @property
    def is_wrong(self) -> bool:
        """Whether it is a fault of its own table."""
        return self.kind not in REMARKS and self.kind != "CHANGED"


@dataclass(eq=False)
class CheckedSummary:
    """A summary table with the results of its check, which the checks fill in as they run."""

    file: str
    summary: ClusterSummary
    findings: list[CellFinding] = field(default_factory=list)
    assumptions: list[str] = field(default_factory=list)
    """What the table was taken to mean, such as which columns add up."""
    unchecked: list[str] = field(default_factory=list)
    printed_totals: dict[SummaryRow, Decimal] = field(default_factory=dict)
    """The last total of each row that has one."""
    totals: dict[SummaryRow, Decimal] = field(default_factory=dict)
    """Each row's corrected total: the sum of its parts, where the printed total differs."""
    merits: dict[SummaryRow, Decimal] = field(default_factory=dict)
    """The figure by which each row is ranked: its total, percentage, or sum before capping."""
    is_ranked_overall: bool = False
    """Whether its units are ranked across clusters."""
    places: dict[SummaryRow, int] = field(default_factory=dict)
    """The ranks that `merits` give."""
    allowed: dict[SummaryRow, list[str]] = field(default_factory=dict)
    """The names of the grade and the awards that the rules give each row."""
    scale: Decimal | None = None
    """The scale (the full score) under which the rules were applied."""
    earlier_file: str = ""
    """The file with the version that it was compared with."""
    answers: Answers = NOTHING_ANSWERED
    doubts: list[FileFault] = field(default_factory=list)
    """The questions about relations that too few rows bear out."""
    checked_cells: set[tuple[SummaryRow, int]] = field(default_factory=set)
    """The cells that were compared with something."""
    unreadable_cells: list[FileFault] = field(default_factory=list)
    """The cells that have something else where a figure is needed."""

    @property
    def questions(self) -> list[FileFault]:
        """Return all that a person has yet to answer."""
        return [*self.summary.faults, *self.doubts]

    def confirm_relation(
        self, grounds: RelationEvidence, table: SummaryTable, column: int, says: str, asks: str
    ) -> bool:
        """Return whether cells that differ from a relation are wrong; on weak grounds, ask first.

        What a person has not confirmed is named as unchecked.
        """
        if grounds.is_sufficient or self.ask(table, column, says, asks, "không, bỏ qua") == YES:
            return True
        self.unchecked.append(says)
        return False

    def ask(self, table: SummaryTable, column: int, says: str, asks: str, no: str) -> str | None:
        """Return a person's yes or no about a column; ask if there is none yet."""
        asking = TableReading(Layout(self.file, ()), self.file, self.answers)
        fault = fault_at_heading(
            asking, table.sheet, table.columns.header, column, f"{says}. {asks[:-1]}"
        )
        fault = fault._replace(
            column=column_letters(column),
            word_location=table.sheet.marks.in_word.get(fault.line, ""),
        )
        answer = choose(asking, fault, asks, {YES: "đúng, nêu các ô lệch", NO: no})
        questions = {doubt.question for doubt in self.doubts}
        self.doubts += (doubt for doubt in asking.faults if doubt.question not in questions)
        return answer

    def add_finding(self, kind: CellFindingKind, row: SummaryRow, column: int, says: str) -> None:
        """Add a finding at a cell of a row."""
        self.findings.append(
            CellFinding(kind, row.unit, row.fault_at(column, f"{row.unit}: {says}"))
        )

    @property
    def faults(self) -> list[FileFault]:
        """Return each cell that is wrong or changed from the earlier version, messages joined."""
        return self._by_cell(remarks=False)

    @property
    def remarks(self) -> list[FileFault]:
        """Return each cell that needs a look, though it may be right."""
        return self._by_cell(remarks=True)

    def _by_cell(self, *, remarks: bool) -> list[FileFault]:
        cells: dict[tuple[str, str, int, str], FileFault] = {}
        for kind, unit, fault in self.findings:
            if (kind in REMARKS) is not remarks:
                continue
            key = fault.file, fault.sheet, fault.line, fault.cell
            first = cells.setdefault(key, fault)
            if first is not fault:
                addition = fault.says.removeprefix(f"{unit}:")
                cells[key] = first._replace(says=f"{first.says};{addition}")
        return [*cells.values()]


def format_exact(figure: Decimal | None) -> str:
    """Return a figure as points are written, but with all of its decimals."""
    return plain_figure(figure) if figure and figure != round(figure, 2) else viet_whole(figure)


def notes_on(file: str, results: Iterable[CheckedSummary]) -> list[FileFault]:
    """Return the faults and remarks on one file, to annotate the cells of a copy of it."""
    notes = (
        (*report.faults, *(note._replace(says=f"Lưu ý. {note.says}") for note in report.remarks))
        for report in results
    )
    return [note for of_report in notes for note in of_report if note.file == file]
