"""Patch the request of a recorded review with the scores that a re-uploaded file changes.

A line is one criterion of a scorecard (`card`), and a figure is its points. A review records
changes of points, so the new lines are computed against the ledger as it was just before the
entry (the events of the original command). First points are the initial scores that the
review's table gave a unit.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from decimal import Decimal
from itertools import groupby
from operator import itemgetter
from typing import NamedTuple, Protocol

from ledger.acts.correcting.replaying import Past
from ledger.acts.correcting.requests import Known
from ledger.aggregates.scorecard import Layer, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import TAKES
from ledger.importing.documents.plan import FilePlan, Key
from ledger.importing.documents.resent.entries import PaperEntry
from ledger.importing.documents.scores.cards import ReadCard, ReadLine, line_values
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.rulebook.total_line import TOTAL_LINE

_NO_CUT, _BY_PAPER = "Văn bản không đổi điểm ở chỗ này", "Theo văn bản"
_STEPS_ON_LINES = ("scores", "reprimands")
_PAPER = itemgetter("batch", "document")


class LineReader(Protocol):
    """Turns a review table into request lines, against a past state of the ledger."""

    def stated_lines(self, unit: str, total: Decimal) -> dict[str, ReadLine]:
        """Return all the lines that a table of totals gives for a unit, by criterion code."""
        ...

    def groups_of(self, unit: str) -> Collection[str]:
        """Return the codes of a card's groups, and that of its total."""
        ...

    def reason_for(self, unit: str, code: str) -> str:
        """Ask why a line was changed, where its table does not say; empty until answered."""
        ...

    def request(
        self, unit: str, lines: Mapping[str, ReadLine], now: Mapping[str, Decimal]
    ) -> Known:
        """Return the request fields that change a unit's points from `now` to those in `lines`."""
        ...


class MendedTable(NamedTuple):
    """A corrected file: its scorecards and `repeated` self-scores by unit, and a reader factory."""

    cards: Mapping[str, ReadCard]
    repeated: Mapping[str, ReadCard]
    reader: Callable[[Ledger], LineReader]


def is_self_score(recorded: AnyRecorded) -> bool:
    """Return whether an event is a unit's own score, not first points that others gave it."""
    return isinstance(recorded.facts, SelfScoreSubmitted) and not recorded.facts.entered_by


def with_lines(
    plan: FilePlan, entry: PaperEntry, table: MendedTable, keys: Sequence[Key], request: Known
) -> None:
    """Update `request` for the (unit, criterion) `keys`; a unit alone removes all its scores."""
    past, season = Past(plan.ledger), plan.place["season"]
    past.before = entry.events[0].order
    reader, rows = table.reader(past.ledger), {row["unit"]: row for row in request["table"]}
    lines = {(line["unit"], line["criterion"]): line for line in request["lines"]}
    for unit, of_unit in groupby(keys, itemgetter(0)):
        row, codes = rows.setdefault(unit, {"unit": unit}), [c for key in of_unit for c in key[1:]]
        if not codes:
            rows[unit] = {name: row[name] for name in row if name.startswith(("unit", "at_"))}
            lines = {key: line for key, line in lines.items() if key[0] != unit}
            continue
        card, file_card = past.ledger.state(Scorecard, season, unit), table.cards[unit]
        before = {c: n for c, n in card.figures(Layer.AGREED).items() if c in card.leaves}
        groups = reader.groups_of(unit)
        unstated_codes: list[str] = []
        targets = {code: file_card.lines[code] for code in codes}
        if row.get("first"):
            is_own = any(is_self_score(r) and r.stream == card.stream for r in entry.events)
            before = _with_first(row, table.repeated.get(unit) if is_own else file_card, codes)
        if TOTAL_LINE in file_card.lines and TOTAL_LINE not in before:
            changed_codes = [code for line_unit, code in lines if line_unit == unit]
            changed_codes += (use["criterion"] for use in row.get("reprimands", ()))
            targets = {
                code: ReadLine(figure=before[code]) for code in changed_codes if code in before
            }
            targets |= reader.stated_lines(unit, file_card.lines[TOTAL_LINE].figure or Decimal(0))
            unstated_codes = [code for code in changed_codes if code not in targets]
        new = reader.request(unit, targets, before)
        is_locked = plan.ledger.state(Scorecard, season, unit).stage not in TAKES
        adjustments = {line["criterion"]: line for line in new.get("lines", ())}
        for code in (*targets, *unstated_codes):
            old = lines.get((unit, code), {})
            if code in adjustments:
                lines[unit, code] = _with_reason(adjustments[code], old.get("reason"), unit, reader)
                if is_locked and old.get("documents"):  # a locked line keeps citing its papers
                    lines[unit, code]["documents"] = old["documents"]
            elif old and is_locked:  # a locked deduction cannot be removed, so make it zero
                points = targets[code].figure if code in groups and code in targets else old["seen"]
                old |= {"points": before.get(code, points), "reason": _NO_CUT}
                old["seen"] = before.get(code, old["seen"])
            else:
                lines.pop((unit, code), None)
        cited_papers = {
            _PAPER(use) for new_row in new.get("table", ()) for use in new_row.get("reprimands", ())
        }
        nothing = {"amount": Decimal(0), "points": None, "seen": None, "reason": _NO_CUT}
        spent = [
            use | nothing
            for use in row.get("reprimands", ())
            if is_locked
            and use["criterion"] in (*targets, *unstated_codes)
            and _PAPER(use) not in cited_papers
        ]
        new["table"] = [*new.get("table", ()), {"reprimands": spent}]
        for step in _STEPS_ON_LINES:
            old_steps = (
                change
                for change in row.get(step, ())
                if change["criterion"] not in (*targets, *unstated_codes)
            )
            new_steps = (
                {"reason": _BY_PAPER} | change
                for new_row in new.get("table", ())
                for change in new_row.get(step, ())
            )
            row |= {step: steps} if (steps := [*old_steps, *new_steps]) or step in row else {}
    request["lines"], request["table"] = [*lines.values()], [r for r in rows.values() if len(r) > 1]


def _with_reason(line: Known, earlier: str | None, unit: str, reader: LineReader) -> Known:
    reason = line.get("reason") or earlier or reader.reason_for(unit, line["criterion"])
    return line | {"reason": reason}


def _with_first(row: Known, card: ReadCard | None, codes: Sequence[str]) -> dict[str, Decimal]:
    """Correct the initial scores in a unit's row from `card`; return all of them, by criterion."""
    first = {line["criterion"]: line for line in row["first"]}
    figures = {code: line["points"] for code, line in first.items()}
    for code in codes:
        if not (card and code in first and (line := card.lines.get(code))):
            continue
        first[code] |= {"computed": None, "points": None, **line_values(line, card.leaves[code])}
        figures[code] = figures[code] if line.figure is None else line.figure
    return figures
