"""UNEVEN: a reprimand that cost a unit more or less than such a paper usually costs.

The usual price is the regulation's tariff. Without one it is what more than half of at least three
first deductions cost, in the cluster or else in the season.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from decimal import Decimal
from typing import Literal, NamedTuple

from ledger.aggregates.reprimand import ReprimandKind
from ledger.aggregates.scorecard import LOCKED
from ledger.audit.signals.changes import PaperCost, UnitPaper, UnitRecord
from ledger.audit.signals.record import SeasonRecord
from ledger.audit.signals.view import NO_POINTS, SignalFigure, SignalKind, SignalView
from ledger.kernel.code_names import names_of
from ledger.kernel.values import viet
from ledger.rulebook.tariffs import for_reprimand

UNEVEN = SignalKind(
    "UNEVEN",
    "Phê bình, nhắc nhở trừ điểm không đều",
    "Lỗi nặng hơn hoặc nhẹ hơn các trường hợp khác; đơn vị đã tự trừ mà không dẫn văn bản.",
)
_FEWEST = 3
_STRONG_FROM = 5

PriceBasis = Literal["TARIFF", "CLUSTER", "SEASON"]
_USUALLY: dict[PriceBasis, str] = {
    "TARIFF": "mức trừ theo quy định là",
    "CLUSTER": "trong cụm, khối, văn bản cùng loại thường trừ",
    "SEASON": "trong năm, văn bản cùng loại thường trừ",
}


class PricedPaper(NamedTuple):
    """A reprimand of one unit, with what it cost and what is usual; neither is negative.

    `first` is its first deduction. If that was for several papers, `cost` is this paper's share of
    it. `excused` says in Vietnamese why a difference is no signal.
    """

    unit: UnitRecord
    paper: UnitPaper
    first: PaperCost | None
    cost: Decimal
    usual: Decimal | None
    basis: PriceBasis | None
    excused: str

    @property
    def is_uneven(self) -> bool:
        """Whether it raises the signal."""
        return self.usual not in {None, self.cost} and not self.excused


def priced_papers(record: SeasonRecord) -> tuple[PricedPaper, ...]:
    """Return each reprimand that stands, once for each unit that it names, by cluster and unit."""
    paid: dict[tuple[str | None, str], list[Decimal]] = defaultdict(list)
    charged_to: dict[tuple[str, str], set[str]] = defaultdict(set)
    for unit in record.units.values():
        for first, papers in _by_deduction(unit):
            if first and len(papers) == 1:
                paid[unit.cluster, papers[0].kind].append(first.points)
                paid[None, papers[0].kind].append(first.points)
                charged_to[unit.cluster, papers[0].kind].update(first.criteria)
    majority = {among: _of_majority(prices) for among, prices in paid.items()}
    tariff = for_reprimand(record.rules)

    def usual(unit: UnitRecord, paper: UnitPaper) -> tuple[Decimal | None, PriceBasis | None]:
        if tariff:
            return abs(tariff.points), "TARIFF"
        if price := majority.get((unit.cluster, paper.kind)):
            return price, "CLUSTER"
        price = majority.get((None, paper.kind))
        return price, "SEASON" if price else None

    rows = []
    for unit in record.units.values():
        for first, papers in _by_deduction(unit):
            prices = [usual(unit, paper) for paper in papers]
            mixed = len({price is None for price, _ in prices}) > 1
            costs = _shares(first.points if first else NO_POINTS, [price for price, _ in prices])
            for paper, cost, (price, basis) in zip(papers, costs, prices, strict=True):
                lines = first.criteria if first else (*charged_to[unit.cluster, paper.kind],)
                no_room = price is not None and cost < price and _at_limit(record, unit, lines)
                excused = _excuse(unit, first, no_room=no_room, mixed=mixed)
                rows.append(PricedPaper(unit, paper, first, cost, price, basis, excused))
    return tuple(rows)


def uneven(record: SeasonRecord) -> Iterator[SignalView]:
    """Yield one signal for each such paper and unit; strong if the difference decides an award."""
    for row in priced_papers(record):
        unit, paper, first, cost, usual, basis, _ = row
        if not row.is_uneven or usual is None or basis is None:
            continue
        line = first.criteria[0] if first and len(first.criteria) == 1 else None
        stake = record.stakes(unit).of_points(unit, usual - cost, line)
        taken = f"và đã bị trừ {viet(cost)} điểm" if first else "nhưng chưa bị trừ điểm"
        yield UNEVEN.seen(
            f"{unit.name} bị {names_of(ReprimandKind)[paper.kind]} tại «{paper.document.printed}» "
            f"{taken}; {_USUALLY[basis]} {viet(usual)} điểm.",
            cluster=unit.cluster,
            units=[unit.code],
            about=[unit.code, paper.batch, paper.code],
            positions=[paper.forwarded, *([first.position] if first else ())],
            strong=stake.is_award and abs(usual - cost) >= unit.scaled(_STRONG_FROM),
            points=usual - cost,
            stake=stake,
            figures=[
                SignalFigure(name="Điểm đã trừ", value=cost, part="OWN", unit=unit.code),
                SignalFigure(name="Mức trừ thông thường", value=usual, part="PEER"),
                *unit.figures(c for c in unit.changes if first and c.position == first.position),
            ],
        )


def _by_deduction(unit: UnitRecord) -> Iterator[tuple[PaperCost | None, list[UnitPaper]]]:
    """Yield each first deduction with the papers that it is for; one without any stands alone."""
    together: dict[PaperCost, list[UnitPaper]] = defaultdict(list)
    for paper in unit.papers:
        if paper.deductions:
            together[paper.deductions[0]].append(paper)
        else:
            yield None, [paper]
    yield from together.items()


def _of_majority(prices: Sequence[Decimal]) -> Decimal | None:
    ((price, times),) = Counter(prices).most_common(1)
    return price if len(prices) >= _FEWEST and 2 * times > len(prices) else None


def _shares(points: Decimal, prices: Sequence[Decimal | None]) -> Iterator[Decimal]:
    """Yield what one deduction cost each of its papers: the usual price, and the last the rest."""
    for price in prices[:-1]:
        share = min(price or NO_POINTS, points)
        points -= share
        yield share
    yield points


def _at_limit(record: SeasonRecord, unit: UnitRecord, lines: Sequence[str]) -> bool:
    """Tell whether these lines, or else the card's penalty lines, can lose no more."""
    leaves, limit = unit.card.leaves, record.rules.scale.penalty_highest
    penalties = [code for code, leaf in leaves.items() if leaf.type == "penalty"]
    if limit is not None and -sum(unit.lines.get(code, NO_POINTS) for code in penalties) >= limit:
        return True
    lines = [code for code in lines if code in leaves] or penalties
    return bool(lines) and all(unit.lines.get(code) == leaves[code].span()[0] for code in lines)


def _excuse(unit: UnitRecord, first: PaperCost | None, *, no_room: bool, mixed: bool) -> str:
    """Return why a price is not compared; `mixed`: it was paid with a paper that has no price."""
    if first and first.by == "UNIT":
        return "đơn vị tự trừ"
    if LOCKED.isdisjoint({unit.card.stage, unit.card.closed_from}):
        return "phiếu chưa thống nhất điểm"
    if mixed:
        return "trừ chung với văn bản khác"
    return "đã trừ hết mức" if no_room else ""
