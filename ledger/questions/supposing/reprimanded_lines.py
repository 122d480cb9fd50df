"""What would a line with reprimands have, if some events or papers were left out?

Leaving out an event is not enough, because a later step on its line stores a figure. But a later
reprimand would have kept its amount, and a paper that is supposed away would cost nothing.
"""

from collections import defaultdict
from collections.abc import Container, Iterator, Sequence
from datetime import datetime
from decimal import Decimal

from ledger.aggregates.scorecard import Layer, ReprimandApplied, Scorecard
from ledger.aggregates.scorecard.movements import moves_by_amount
from ledger.aggregates.scorecard.statement import statement
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.projections.reprimand_account import LineCost
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.questions.supposing.scenario import Scenario, WithdrawReprimand


def reprimanded_lines(
    read: Reckoning, scenario: Scenario, without: Sequence[AnyRecorded]
) -> Iterator[tuple[Scorecard, str, Decimal]]:
    """Yield each card without those events, with a line that would have other points, and these."""
    given = read.supposing((), [r for r in without if r.position in scenario.without])
    costs = _costs(given, scenario)
    tables = {r.first_recorded_at for r in without if type(r.facts) is ReprimandApplied}
    for stream in sorted({r.stream for r in without if Scorecard.owns(r.stream)} | costs.keys()):
        of = Scorecard.part(stream, "season"), Scorecard.part(stream, "unit")
        stored, start, card = (
            r.state(Scorecard, *of) for r in (read, given, read.supposing((), without))
        )
        known, then, now = (_carried(one, tables) for one in (stored, start, card))
        for code, figure in card.figures(Layer.COUNCIL).items():
            points, lines = figure - now[code] + known[code], costs.get(stream, {}).get(code, ())
            if lines and (base := start.figure(code, Layer.COUNCIL)) is not None:
                base += known[code] - then[code]
                least, most = sum(n.least for n in lines), sum(n.most for n in lines)
                points = min(max(points, base + least), base + most)
            if points != figure and code in card.leaves:
                lowest, highest = card.leaves[code].span()
                yield card, code, min(max(points, lowest), highest)


def _costs(read: Reckoning, scenario: Scenario) -> dict[str, dict[str, list[LineCost]]]:
    """Return by card and line what the papers cost that a scenario withdraws, in any copy."""
    season, decisions = scenario.season, scenario.decisions
    named = {(season, d.batch, d.document) for d in decisions if type(d) is WithdrawReprimand}
    papers = reprimands_in(read, season) if named else ()
    own = {
        (p.unit, p.duplicate_of or p.place) for p in papers if (p.season, p.batch, p.code) in named
    }
    costs: dict[str, dict[str, list[LineCost]]] = {}
    for paper in (p for p in papers if (p.unit, p.place) in own and p.belongs_to == season):
        for line in paper.lines:
            lines = costs.setdefault(Scorecard.stream_id(season, paper.unit), {})
            lines.setdefault(line.criterion, []).append(line)
    return costs


def _carried(card: Scorecard, tables: Container[datetime]) -> dict[str | None, Decimal]:
    """Return by line the remainders that only reprimands have carried into its figure.

    A table that loses a row keeps only the amounts of its others. `tables` are times of entry.
    """
    carried = defaultdict[str | None, Decimal](Decimal)
    for posting in statement(card.past):
        event = posting.event
        is_row = type(event.facts) is ReprimandApplied and event.first_recorded_at in tables
        if posting.criterion is None:
            carried.clear()
        elif not (is_row or moves_by_amount(event.facts)):
            carried.pop(posting.criterion, None)
        elif posting.kind == "REMAINDER":
            carried[posting.criterion] += posting.amount
    return carried
