"""Patch the request of a recorded review with the scores that a re-uploaded file changes.

In a review, a cluster changes the points that its units gave themselves. A line is one criterion of
a scorecard (`card`), and a figure is its points. A review records changes of points, so the new
lines are computed against the ledger as it was just before the entry (the events of the original
command).

The request has two lists. `lines` holds the adjustments, each with its new `points` and the points
that its author had `seen`. `table` has a row for each unit, with its "steps": `scores`, and
deductions for `reprimands`. The row's `first` points are initial scores that the ledger lacked,
and its `at_…` fields say which meetings the unit attended.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from decimal import Decimal
from itertools import groupby
from operator import itemgetter
from typing import NamedTuple, Protocol

from ledger.acts.correcting.replaying import PastJournal
from ledger.acts.correcting.requests import RequestValues
from ledger.aggregates.scorecard import Layer, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import RECOMPUTABLE_STAGES
from ledger.importing.documents.plan import FilePlan, Key
from ledger.importing.documents.resent.entries import PaperEntry
from ledger.importing.documents.scores.cards import FileLine, FileScorecard, line_values
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.rulebook.total_line import TOTAL_LINE

_NO_CUT = "Văn bản không đổi điểm ở chỗ này"  # "The document changes no points here"
_BY_PAPER = "Theo văn bản"  # "According to the document"
_STEPS_ON_LINES = ("scores", "reprimands")
_PAPER = itemgetter("batch", "document")


class LineReader(Protocol):
    """Turns a review table into request lines, against a past state of the ledger."""

    def stated_lines(self, unit: str, total: Decimal) -> dict[str, FileLine]:
        """Return all the lines that a table of totals gives for a unit, by criterion code."""
        ...

    def groups_of(self, unit: str) -> Collection[str]:
        """Return the codes of a card's groups, and that of its total."""
        ...

    def reason_for(self, unit: str, code: str) -> str:
        """Ask why a line was changed, where its table does not say; empty until answered."""
        ...

    def request(
        self, unit: str, lines: Mapping[str, FileLine], now: Mapping[str, Decimal]
    ) -> RequestValues:
        """Return the request fields that change a unit's points from `now` to those in `lines`."""
        ...


class CorrectedTable(NamedTuple):
    """A corrected file's scorecards and the self-scores it repeats, by unit; a reader factory."""

    cards: Mapping[str, FileScorecard]
    repeated_self_scores: Mapping[str, FileScorecard]
    reader: Callable[[Ledger], LineReader]


def is_self_score(recorded: AnyRecorded) -> bool:
    """Return whether an event is a unit's own score, not first points that others gave it."""
    return isinstance(recorded.facts, SelfScoreSubmitted) and not recorded.facts.entered_by


def patch_review_lines(
    plan: FilePlan,
    entry: PaperEntry,
    table: CorrectedTable,
    keys: Sequence[Key],
    request: RequestValues,
) -> None:
    """Update `request` for the (unit, criterion) `keys`; a unit alone removes all its scores."""
    season = plan.place["season"]
    past = PastJournal(plan.ledger)
    past.cursor = entry.events[0].order
    reader = table.reader(past.ledger)
    rows = {row["unit"]: row for row in request["table"]}
    lines = {(line["unit"], line["criterion"]): line for line in request["lines"]}
    for unit, unit_keys in groupby(keys, itemgetter(0)):
        row = rows.setdefault(unit, {"unit": unit})
        codes = [code for key in unit_keys for code in key[1:]]
        if not codes:  # keep only the unit and its attendance
            rows[unit] = {name: row[name] for name in row if name.startswith(("unit", "at_"))}
            lines = {key: line for key, line in lines.items() if key[0] != unit}
            continue
        card = past.ledger.state(Scorecard, season, unit)
        file_card = table.cards[unit]
        before = {c: n for c, n in card.figures(Layer.AGREED).items() if c in card.leaves}
        groups = reader.groups_of(unit)
        unstated_codes: list[str] = []
        targets = {code: file_card.lines[code] for code in codes}
        if row.get("first"):
            is_first_self_score = any(
                is_self_score(event) and event.stream == card.stream for event in entry.events
            )
            before = _patch_first_points(
                row,
                table.repeated_self_scores.get(unit) if is_first_self_score else file_card,
                codes,
            )
        if TOTAL_LINE in file_card.lines and TOTAL_LINE not in before:
            # The file gives a total for a card that has criteria. Reset the lines that the
            # review changed, and then apply what the total states.
            changed_codes = [code for line_unit, code in lines if line_unit == unit]
            changed_codes += (deduction["criterion"] for deduction in row.get("reprimands", ()))
            targets = {
                code: FileLine(figure=before[code]) for code in changed_codes if code in before
            }
            file_total = file_card.lines[TOTAL_LINE].figure or Decimal(0)
            targets |= reader.stated_lines(unit, file_total)
            unstated_codes = [code for code in changed_codes if code not in targets]
        new_request = reader.request(unit, targets, before)
        is_locked = plan.ledger.state(Scorecard, season, unit).stage not in RECOMPUTABLE_STAGES
        adjustments = {line["criterion"]: line for line in new_request.get("lines", ())}
        for code in (*targets, *unstated_codes):
            old = lines.get((unit, code), {})
            if code in adjustments:
                lines[unit, code] = _with_reason(adjustments[code], old.get("reason"), unit, reader)
                if is_locked and old.get("documents"):  # a locked line keeps citing its papers
                    lines[unit, code]["documents"] = old["documents"]
            elif old and is_locked:  # a locked deduction cannot be removed, so make it zero
                stated_subtotal = targets.get(code) if code in groups else None
                _neutralise_adjustment(old, code, before, stated_subtotal)
            else:
                lines.pop((unit, code), None)
        _replace_steps(
            row, new_request.get("table", ()), (*targets, *unstated_codes), is_locked=is_locked
        )
    request["lines"] = [*lines.values()]
    request["table"] = [row for row in rows.values() if len(row) > 1]


def _neutralise_adjustment(
    line: RequestValues, code: str, before: Mapping[str, Decimal], stated_subtotal: FileLine | None
) -> None:
    """Make an adjustment change nothing. A group is not in `before`; it takes the file's points."""
    if code in before:
        line["points"] = line["seen"] = before[code]
    else:
        line["points"] = stated_subtotal.figure if stated_subtotal else line["seen"]
    line["reason"] = _NO_CUT


def _replace_steps(
    row: RequestValues,
    new_rows: Sequence[RequestValues],
    codes: Collection[str],
    *,
    is_locked: bool,
) -> None:
    """Replace a unit's scores and deductions on the criteria `codes` with those in `new_rows`.

    On a locked scorecard, a deduction that is no longer cited stays, with an amount of zero.
    """
    cited_papers = {
        _PAPER(deduction) for new_row in new_rows for deduction in new_row.get("reprimands", ())
    }
    zero_amount = {"amount": Decimal(0), "points": None, "seen": None, "reason": _NO_CUT}
    zero_deductions = [
        deduction | zero_amount
        for deduction in row.get("reprimands", ())
        if is_locked and deduction["criterion"] in codes and _PAPER(deduction) not in cited_papers
    ]
    for step in _STEPS_ON_LINES:
        steps = [change for change in row.get(step, ()) if change["criterion"] not in codes]
        for new_row in (*new_rows, {"reprimands": zero_deductions}):
            steps += ({"reason": _BY_PAPER} | change for change in new_row.get(step, ()))
        if steps or step in row:
            row[step] = steps


def _with_reason(
    line: RequestValues, earlier: str | None, unit: str, reader: LineReader
) -> RequestValues:
    reason = line.get("reason") or earlier or reader.reason_for(unit, line["criterion"])
    return line | {"reason": reason}


def _patch_first_points(
    row: RequestValues, card: FileScorecard | None, codes: Sequence[str]
) -> dict[str, Decimal]:
    """Correct the initial scores in a unit's row from `card`; return all of them, by criterion."""
    first = {line["criterion"]: line for line in row["first"]}
    figures = {code: line["points"] for code, line in first.items()}
    for code in codes:
        if not (card and code in first and (line := card.lines.get(code))):
            continue
        first[code] |= {"computed": None, "points": None, **line_values(line, card.leaves[code])}
        figures[code] = figures[code] if line.figure is None else line.figure
    return figures
