"""Outstanding tasks (debts) on scorecards: points that have lost their basis.

The points come from a voided event but live on in a later event's value (a "remainder"), from a
withdrawn reprimand, or from a formula whose inputs changed after locking. The task ends when
somebody sets that criterion ("line") again.
"""

from collections.abc import Collection, Iterator, Sequence
from decimal import Decimal

from ledger.aggregates.meeting import Meeting
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import (
    TAKES,
    CardStage,
    Layer,
    RecomputationFlagged,
    Scorecard,
)
from ledger.aggregates.scorecard.movements import is_set_after, lines_set, moves_by_amount
from ledger.aggregates.scorecard.statement import Posting, statement
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import viet_whole
from ledger.projections.criteria import line_of
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.owed.terms import Debt, OwedAct, OwedTold
from ledger.questions.scoring.reprimands import reprimands_in

_UNSETTLING = {EnteredInError, RecomputationFlagged}


def setting(
    leaders: Leaders,
    cluster: str | None,
    card: Scorecard,
    criterion: str,
    points: Decimal,
    withdrawal: int | None = None,
) -> tuple[OwedTold, OwedAct] | None:
    """Return who can set a criterion to `points` now, and the prefilled command to do so.

    Return None if the scorecard was never submitted, or was closed unfinished.
    """
    unit = {"unit": card.code(2)}
    prefill: dict[str, str | int] = {**unit, "criterion": criterion, "points": viet_whole(points)}
    is_councils = line_of(card, criterion) in card.determined
    if card.stage is CardStage.SUBMITTED and not is_councils:
        return leaders.reviewer(cluster), OwedAct("scorecard.open-review", unit)
    if card.stage in TAKES and not is_councils:
        act = "scorecard.reverse-reprimand" if withdrawal else "scorecard.adjust"
        if withdrawal:
            amount = points - (card.figure(criterion, Layer.AGREED) or 0)
            del prefill["points"]
            prefill |= {"withdrawal": withdrawal, "amount": viet_whole(amount)}
        if meeting := card.meeting_that_set(criterion):
            prefill["meeting"] = Meeting.part(meeting, "meeting")
        return leaders.reviewer(cluster), OwedAct(act, prefill)
    if is_councils or card.is_determinable(leaders.rules):
        prefill |= {"withdrawals": withdrawal} if withdrawal else {}
        return leaders.owes(Role.COUNCIL, None), OwedAct("scorecard.determine", prefill)
    return None


def card_debts(
    leaders: Leaders, cluster: str | None, history: Sequence[AnyRecorded]
) -> Iterator[Debt]:
    """Yield a card's remainders, and its locked lines that a formula would now give otherwise."""
    if _UNSETTLING.isdisjoint(type(r.facts) for r in history):
        return
    card = Scorecard.folded(history[0].stream, history)
    unit = card.code(2)
    now = card.figures(Layer.COUNCIL)
    # A reprimand that moves a line by its amount takes the remainder along.
    explicit_card = card.but(past=tuple(r for r in card.past if not moves_by_amount(r.facts)))
    for code, amount, fact, cause in _remainders(history):
        figure = card.figure(code, Layer.COUNCIL)
        if figure is None or is_set_after(explicit_card, code, cause):
            continue
        if remedy := setting(leaders, cluster, card, code, figure - amount):
            yield Debt(
                code="REMAINDER", unit=unit, fact=fact, cause=cause.position,
                says=f"tiêu chí {code} vẫn {'tăng' if amount > 0 else 'giảm'} "
                f"{viet_whole(abs(amount))} điểm không thuộc việc nào còn hiệu lực",
                debtor=remedy[0], step="sửa điểm, hoặc ghi lại điểm hiện có", ways=(remedy[1],),
            )  # fmt: skip
    flags = {r.facts.criterion: r for r in card.past if type(r.facts) is RecomputationFlagged}
    for code, points in card.due.items():
        if points == now.get(code) or is_set_after(card, code, flags[code]):
            continue
        if remedy := setting(leaders, cluster, card, code, points):
            yield Debt(
                code="RECOMPUTATION_DUE", unit=unit, fact=card.figures_at,
                cause=flags[code].position,
                says=f"tiêu chí {code} đã khóa, nay tính lại là {viet_whole(points)} điểm",
                debtor=remedy[0], step="sửa điểm, hoặc ghi lại điểm hiện có", ways=(remedy[1],),
            )  # fmt: skip


def _remainders(history: Sequence[AnyRecorded]) -> Iterator[tuple[str, Decimal, int, AnyRecorded]]:
    """Yield (criterion, amount, position, cause) for each criterion with a remainder.

    `position` is that of the last event that carries it. `cause` is the voiding or restoring
    event that left it behind.
    """
    left: dict[str, list[Posting]] = {}
    for row in statement(history):
        if row.criterion is None:
            left.clear()
        elif row.kind == "REMAINDER":
            left.setdefault(row.criterion, []).append(row)
    targets: dict[int, AnyRecorded] = {}
    for recorded in history if left else ():
        targets[recorded.position] = (
            targets.get(recorded.facts.position, recorded)
            if type(recorded.facts) is EnteredInError
            else recorded
        )
    for code, rows in left.items():
        causes = []
        for event in history:
            target = targets[event.position]
            is_about_earlier = target is not event and target.order <= rows[-1].event.order
            if is_about_earlier and any(line.criterion == code for line in lines_set(target.facts)):
                causes.append(event)
        if causes and (amount := sum((row.amount for row in rows), Decimal(0))):
            yield code, amount, rows[-1].event.position, causes[-1]


def withdrawal_debts(
    leaders: Leaders, season: str, cluster: str | None, units: Collection[str]
) -> Iterator[Debt]:
    """Yield the deductions of some units whose reprimands were withdrawn."""
    reckoning = leaders.read
    affected_units = [unit for unit in _with_withdrawals(reckoning, season) if unit in units]
    for paper in reprimands_in(reckoning, season, affected_units) if affected_units else ():
        is_owed = paper.state == "WITHDRAWN_UNANSWERED" and paper.belongs_to in {None, season}
        if not (is_owed and paper.application and paper.withdrawal):
            continue
        card = reckoning.state(Scorecard, season, paper.unit)
        owed_lines = [n for n in paper.lines if n.criterion in paper.owed]
        line, cut = owed_lines[0], ", ".join(cost.criterion for cost in owed_lines)
        now = card.figure(line.criterion, Layer.COUNCIL)
        if now is None:
            continue
        points = min(now + line.lost, card.span_of(line.criterion)[1])
        if remedy := setting(leaders, cluster, card, line.criterion, points, paper.withdrawal):
            yield Debt(
                code="WITHDRAWAL_UNANSWERED", unit=paper.unit,
                says=f"«{paper.document.printed}» đã thu hồi, chưa xét lại điểm đã trừ",
                fact=paper.application.position, cause=paper.withdrawal,
                debtor=remedy[0], step=f"trả lại điểm {cut}, hoặc ghi lại điểm hiện có",
                ways=(remedy[1],),
            )  # fmt: skip


@reckoned
def _with_withdrawals(reckoning: Reckoning, season: str) -> tuple[str, ...]:
    """Return the units of withdrawn documents that a season brought, or that are dated in it."""
    year = reckoning.state(Season, season, undated=True)
    units: set[str] = set()
    for batch in reckoning.states(ReprimandBatch).values():
        withdrawn = {*batch.withdrawn, *(code for code, _ in batch.spared)}
        for paper in (doc for doc in batch.documents.values() if doc.code in withdrawn):
            if batch.code(1) == season or (
                (day := paper.document.date) and year.within(day) == day
            ):
                units.update(paper.units)
    return tuple(sorted(units))
