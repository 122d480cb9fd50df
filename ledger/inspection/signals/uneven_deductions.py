"""Hint to inspectors (signal UNEVEN) that a reprimand cost a unit an unusual number of points.

The usual price is the regulation's tariff. Without one it is what more than half of at least three
first deductions cost, in the cluster or else in the season. Failing that, a reprimand that cost
nothing is compared with the cluster's commonest deduction, even if there is only one.
A "paper" is one reprimand document, and a "cluster" is a group of competing units.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from typing import Literal, NamedTuple

from ledger.aggregates.reprimand import ReprimandKind
from ledger.aggregates.scorecard import LOCKED_STAGES
from ledger.english import english
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ReprimandDeduction, UnitRecord, UnitReprimand
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import NO_POINTS, SignalFigure, SignalKind, SignalView
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import names_of
from ledger.rulebook.tariffs import reprimand_tariff

UNEVEN = SignalKind(
    "UNEVEN",
    phrase("Phê bình, nhắc nhở trừ điểm không đều"),
    phrase("Lỗi nặng hơn hoặc nhẹ hơn các trường hợp khác; đơn vị đã tự trừ mà không dẫn văn bản."),
    rests_on="FACT",
)
_FEWEST = 3
"""A kind of reprimand needs at least this many deductions to have a usual price."""
_STRONG_FROM = 5
"""A strong signal needs a difference of at least this many points, on a scale of 1000."""

Prices = tuple[tuple[str, Decimal], ...]
"""Kinds of reprimands, each with its usual price."""
PriceBasis = Literal["TARIFF", "CLUSTER", "SEASON", "OTHER"]
_USUALLY: dict[PriceBasis, str] = {
    "TARIFF": phrase("mức trừ theo quy định là"),
    "CLUSTER": phrase("trong cụm, khối, văn bản cùng loại thường trừ"),
    "SEASON": phrase("trong năm, văn bản cùng loại thường trừ"),
    "OTHER": phrase("một văn bản khác trong cụm, khối đã trừ"),
}


class PricedReprimand(NamedTuple):
    """A reprimand of one unit, with what it cost and what is usual; neither is negative.

    If `first_deduction` was for several papers, `cost` is this paper's share of it. `basis` is the
    source of `usual_price`. `excuse` says in Vietnamese why a difference raises no signal.
    """

    unit: UnitRecord
    paper: UnitReprimand
    first_deduction: ReprimandDeduction | None
    cost: Decimal
    usual_price: Decimal | None
    basis: PriceBasis | None
    excuse: str

    @property
    def is_uneven(self) -> bool:
        """Whether it raises the signal."""
        return self.usual_price not in {None, self.cost} and not self.excuse


def usual_prices(units: Iterable[UnitRecord]) -> Prices:
    """Return each kind's usual price: what more than half of at least three deductions cost."""
    count_by_price = Counter(
        (kind, first.points) for kind, first in _single_paper_deductions(units)
    )
    count_by_kind = Counter(kind for kind, _ in count_by_price.elements())
    return tuple(
        (kind, price)
        for (kind, price), count in sorted(count_by_price.items())
        if count_by_kind[kind] >= _FEWEST and 2 * count > count_by_kind[kind]
    )


def priced_reprimands(record: ClusterRecord, of_season: Prices = ()) -> tuple[PricedReprimand, ...]:  # noqa: C901
    """Return each valid reprimand, once for each unit that it names, by unit."""
    criteria_by_kind: dict[str, set[str]] = defaultdict(set)
    exact_counts = Counter[tuple[str, Decimal]]()
    for kind, deduction in _single_paper_deductions(record.units.values()):
        exact_counts[kind, deduction.points] += 1 if deduction.is_exact else 0
        criteria_by_kind[kind].update(deduction.criteria)
    exact_counts = +exact_counts  # unary plus drops the prices with a count of 0
    of_cluster = dict(usual_prices(record.units.values()))

    def usual_price(paper: UnitReprimand) -> tuple[Decimal | None, PriceBasis | None]:
        if tariff := reprimand_tariff(record.rules, paper.kind):
            return abs(tariff.points), "TARIFF"
        if price := of_cluster.get(paper.kind):
            return price, "CLUSTER"
        price = dict(of_season).get(paper.kind)
        if price or paper.deductions or not exact_counts:
            return price, "SEASON" if price else None
        return _commonest_price(exact_counts, preferred_kind=paper.kind), "OTHER"

    rows = []
    for unit in record.units.values():
        for first, papers in _by_deduction(unit):
            prices = [usual_price(paper) for paper in papers]
            is_mixed = len({price is None for price, _ in prices}) > 1
            costs = _shares(first.points if first else NO_POINTS, [price for price, _ in prices])
            for paper, cost, (price, basis) in zip(papers, costs, prices, strict=True):
                # If nothing was deducted, look for room where others lost points for this kind.
                lines = first.criteria if first else (*criteria_by_kind[paper.kind],)
                no_room = price is not None and cost < price and _at_limit(record, unit, lines)
                excuse = _excuse(record, unit, first, no_room=no_room, is_mixed=is_mixed)
                is_upper_bound = first and not first.is_exact and len(papers) == 1
                if paper.is_returned:
                    excuse = "Hội đồng trả lại điểm"  # the council gave the points back
                elif is_upper_bound and not excuse and cost > (price or 0):
                    excuse = "không rõ số điểm trừ theo văn bản"  # it may have cost less
                elif unit.card.groups and not (first or excuse):
                    excuse = _unitemised_excuse(unit, price)
                rows.append(PricedReprimand(unit, paper, first, cost, price, basis, excuse))
    return tuple(rows)


def _commonest_price(counts: Counter[tuple[str, Decimal]], preferred_kind: str) -> Decimal:
    """Return the price deducted most often for a kind; if there is none, for any kind."""
    of_kind = [(kind, price) for kind, price in counts if kind == preferred_kind]
    _, commonest = max(sorted(of_kind or counts), key=counts.__getitem__)
    return commonest


def uneven_signals(record: ClusterRecord, of_season: Prices = ()) -> Iterator[SignalView]:
    """Yield a signal per such paper and unit; strong if a large difference decides an award."""
    rows = [row for row in priced_reprimands(record, of_season) if row.is_uneven]
    for unit, paper, first, cost, usual, basis, _ in rows:
        if usual is None or basis is None:
            continue
        gain = usual - cost
        lead = phrase("Nếu trừ {points} điểm", points=usual)
        unpaid_prices = [
            row.usual_price or NO_POINTS
            for row in rows
            if row.unit is unit and not row.first_deduction
        ]
        if not first and len(unpaid_prices) > 1:  # Each alone may be too small to decide anything.
            gain = sum(unpaid_prices, NO_POINTS)
            lead = phrase(
                "Nếu trừ {points} điểm cho cả {count} văn bản chưa trừ",
                points=gain,
                count=len(unpaid_prices),
            )
        stake = record.stakes.of_points(unit, gain, first.criteria if first else (), lead)
        deduction_note = phrase(
            "và đã bị trừ {points} điểm" if first else "nhưng chưa bị trừ điểm", points=cost
        )
        kind = names_of(ReprimandKind)[paper.kind]
        yield UNEVEN.signal(
            phrase(
                "{unit} bị {kind} tại «{document}» {taken}; {usually} {usual} điểm.",
                unit=unit.name,
                kind=both(kind, english(kind).lower()),
                document=paper.document.printed,
                taken=deduction_note,
                usually=_USUALLY[basis],
                usual=usual,
            ),
            cluster=unit.cluster,
            units=[unit.code],
            about=[unit.code, paper.batch, paper.code],
            positions=[paper.batch_position, *([first.position] if first else ())],
            strong=stake.decides_award and abs(gain) >= unit.on_scale(_STRONG_FROM),
            points=usual - cost,
            stake=stake,
            figures=[
                SignalFigure(name="Điểm đã trừ", value=cost, part="OWN", unit=unit.code),
                SignalFigure(name="Mức trừ thông thường", value=usual, part="PEER"),
                *unit.figures(c for c in unit.changes if first and c.position == first.position),
            ],
        )


def _by_deduction(
    unit: UnitRecord,
) -> Iterator[tuple[ReprimandDeduction | None, list[UnitReprimand]]]:
    """Group a unit's reprimands by their first deduction; yield undeducted ones singly."""
    together: dict[ReprimandDeduction, list[UnitReprimand]] = defaultdict(list)
    for paper in unit.reprimands:
        if paper.deductions:
            together[paper.deductions[0]].append(paper)
        else:
            yield None, [paper]
    yield from together.items()


def _single_paper_deductions(
    units: Iterable[UnitRecord],
) -> Iterator[tuple[str, ReprimandDeduction]]:
    """Yield the first deductions that are for one paper only, each with that paper's kind."""
    deductions = (pair for unit in units if unit.reprimands for pair in _by_deduction(unit))
    return ((papers[0].kind, first) for first, papers in deductions if first and len(papers) == 1)


def _shares(points: Decimal, prices: Sequence[Decimal | None]) -> Iterator[Decimal]:
    """Split one deduction among reprimands: each gets its usual price, the last the rest."""
    for price in prices[:-1]:
        share = min(price or NO_POINTS, points)
        points -= share
        yield share
    yield points


def _at_limit(record: ClusterRecord, unit: UnitRecord, lines: Sequence[str]) -> bool:
    """Return whether penalties are at the regulation's cap, or `lines` are at their lowest.

    If the scorecard has none of `lines`, its penalty criteria are checked instead.
    """
    leaves, limit = unit.card.leaves, record.rules.scale.penalty_highest
    penalties = [code for code, leaf in leaves.items() if leaf.type == "penalty"]
    if limit is not None and -sum(unit.lines.get(code, NO_POINTS) for code in penalties) >= limit:
        return True
    lines = [code for code in lines if unit.card.has_criterion_or_group(code)] or penalties
    return bool(lines) and all(unit.points(code) == unit.card.span_of(code)[0] for code in lines)


def _unitemised_excuse(unit: UnitRecord, price: Decimal | None) -> str:
    """Return an excuse if a figure for a group or the total can contain the missing deduction."""
    penalties = [code for code, leaf in unit.card.leaves.items() if leaf.type == "penalty"]
    is_possible = price and unit.unitemised_cut(penalties or unit.card.leaves) >= price
    return "có thể đã trừ trong điểm chưa chia theo tiêu chí" if is_possible else ""


def _excuse(
    record: ClusterRecord,
    unit: UnitRecord,
    first: ReprimandDeduction | None,
    *,
    no_room: bool,
    is_mixed: bool,
) -> str:
    """Return why a reprimand's price is not compared with the usual one; empty if it is.

    `is_mixed`: its deduction covers several reprimands, only some of which have a usual price.
    """
    if first and first.by == "UNIT":
        return "đơn vị tự trừ"  # the unit deducted the points itself
    holds_award = record.result.units[unit.code].entrant.facts.holds
    if not holds_award and LOCKED_STAGES.isdisjoint({unit.card.stage, unit.card.closed_from}):
        return "phiếu chưa thống nhất điểm"  # the scorecard's points are not agreed yet
    if is_mixed:
        return "trừ chung với văn bản khác"  # deducted together with another paper
    return "đã trừ hết mức" if no_room else ""  # no more points could be deducted
