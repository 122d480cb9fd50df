"""Patch a review's request with its changed lines, read against the ledger before that entry."""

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
    """The reader of a table, in an earlier ledger."""

    def stated_lines(self, unit: str, total: Decimal) -> dict[str, ReadLine]:
        """Return all that a table of totals states of a unit."""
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
        """Return the part of a request that takes some lines from `now` to their figures."""
        ...


class MendedTable(NamedTuple):
    """A file's cards and the self-scores that it repeats, by unit, and how to read them."""

    cards: Mapping[str, ReadCard]
    repeated: Mapping[str, ReadCard]
    reader: Callable[[Ledger], LineReader]


def is_self_score(recorded: AnyRecorded) -> bool:
    """Tell whether an event is a unit's own points, and not the first ones that others gave it."""
    return isinstance(recorded.facts, SelfScoreSubmitted) and not recorded.facts.entered_by


def with_lines(
    plan: FilePlan, entry: PaperEntry, table: MendedTable, keys: Sequence[Key], known: Known
) -> None:
    """Mend the lines with these keys; a key without a criterion drops its unit."""
    past, season = Past(plan.ledger), plan.place["season"]
    past.before = entry.events[0].order
    reader, rows = table.reader(past.ledger), {row["unit"]: row for row in known["table"]}
    lines = {(line["unit"], line["criterion"]): line for line in known["lines"]}
    for unit, of_unit in groupby(keys, itemgetter(0)):
        row, codes = rows.setdefault(unit, {"unit": unit}), [c for key in of_unit for c in key[1:]]
        if not codes:
            rows[unit] = {name: row[name] for name in row if name.startswith(("unit", "at_"))}
            lines = {key: line for key, line in lines.items() if key[0] != unit}
            continue
        card, read = past.ledger.state(Scorecard, season, unit), table.cards[unit]
        before = {c: n for c, n in card.figures(Layer.AGREED).items() if c in card.leaves}
        groups = reader.groups_of(unit)
        unstated: list[str] = []
        wanted = {code: read.lines[code] for code in codes}
        if row.get("first"):
            is_own = any(is_self_score(r) and r.stream == card.stream for r in entry.events)
            before = _with_first(row, table.repeated.get(unit) if is_own else read, codes)
        if TOTAL_LINE in read.lines and TOTAL_LINE not in before:
            moved = [code for of, code in lines if of == unit]
            moved += (one["criterion"] for one in row.get("reprimands", ()))
            wanted = {code: ReadLine(figure=before[code]) for code in moved if code in before}
            wanted |= reader.stated_lines(unit, read.lines[TOTAL_LINE].figure or Decimal(0))
            unstated = [code for code in moved if code not in wanted]
        new = reader.request(unit, wanted, before)
        is_locked = plan.ledger.state(Scorecard, season, unit).stage not in TAKES
        adjusted = {line["criterion"]: line for line in new.get("lines", ())}
        for code in (*wanted, *unstated):
            old = lines.get((unit, code), {})
            if code in adjusted:
                lines[unit, code] = _with_reason(adjusted[code], old.get("reason"), unit, reader)
                if is_locked and old.get("documents"):  # a locked line keeps citing its papers
                    lines[unit, code]["documents"] = old["documents"]
            elif old and is_locked:  # a locked cut cannot go, so it comes to nothing
                points = wanted[code].figure if code in groups and code in wanted else old["seen"]
                old |= {"points": before.get(code, points), "reason": _NO_CUT}
                old["seen"] = before.get(code, old["seen"])
            else:
                lines.pop((unit, code), None)
        cited = {_PAPER(one) for of in new.get("table", ()) for one in of.get("reprimands", ())}
        nothing = {"amount": Decimal(0), "points": None, "seen": None, "reason": _NO_CUT}
        spent = [
            one | nothing
            for one in row.get("reprimands", ())
            if is_locked and one["criterion"] in (*wanted, *unstated) and _PAPER(one) not in cited
        ]
        new["table"] = [*new.get("table", ()), {"reprimands": spent}]
        for step in _STEPS_ON_LINES:
            kept = (
                one for one in row.get(step, ()) if one["criterion"] not in (*wanted, *unstated)
            )
            made = (
                {"reason": _BY_PAPER} | one
                for of in new.get("table", ())
                for one in of.get(step, ())
            )
            row |= {step: steps} if (steps := [*kept, *made]) or step in row else {}
    known["lines"], known["table"] = [*lines.values()], [r for r in rows.values() if len(r) > 1]


def _with_reason(line: Known, earlier: str | None, unit: str, reader: LineReader) -> Known:
    why = line.get("reason") or earlier or reader.reason_for(unit, line["criterion"])
    return line | {"reason": why}


def _with_first(row: Known, read: ReadCard | None, codes: Sequence[str]) -> dict[str, Decimal]:
    """Mend the first points that a table gave a unit; return them."""
    first = {line["criterion"]: line for line in row["first"]}
    figures = {code: line["points"] for code, line in first.items()}
    for code in codes:
        if not (read and code in first and (line := read.lines.get(code))):
            continue
        first[code] |= {"computed": None, "points": None, **line_values(line, read.leaves[code])}
        figures[code] = figures[code] if line.figure is None else line.figure
    return figures
