"""Outstanding tasks (debts) on scorecards: points that have lost their basis.

The points come from a voided event but live on in a later event's value (a "remainder"), from a
withdrawn reprimand, or from a formula whose inputs changed after locking. The task ends when
somebody sets that criterion ("line") again. For example, one event raises 5 to 7 and the next sets
8. If the first is voided, the criterion still has 8 points, of which 2 are a remainder.
"""

from collections.abc import Collection, Iterator, Sequence
from decimal import Decimal

from ledger.aggregates.meeting import Meeting
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import (
    RECOMPUTABLE_STAGES,
    CardStage,
    Layer,
    RecomputationFlagged,
    Scorecard,
)
from ledger.aggregates.scorecard.movements import is_set_after, line_movements, moves_by_amount
from ledger.aggregates.scorecard.statement import Posting, statement
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import viet_whole
from ledger.projections.criteria import line_of
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.owed.debt_types import Debt, OwedAct, OwedTold
from ledger.questions.scoring.reprimands import reprimands_in

_UNSETTLING = {EnteredInError, RecomputationFlagged}


def how_to_set_points(
    leaders: Leaders,
    cluster: str | None,
    card: Scorecard,
    criterion: str,
    points: Decimal,
    withdrawal: int | None = None,
) -> tuple[OwedTold, OwedAct] | None:
    """Return who can set a criterion to `points` now, and the prefilled command to do so.

    Before the review is open, the command is the one that opens it. `withdrawal` is the position of
    a reprimand's withdrawal. Return None if the scorecard was never submitted or closed unfinished.
    """
    unit = {"unit": card.unit}
    prefill: dict[str, str | int] = {**unit, "criterion": criterion, "points": viet_whole(points)}
    is_councils = line_of(card, criterion) in card.determined
    if card.stage is CardStage.SUBMITTED and not is_councils:
        return leaders.reviewer(cluster), OwedAct("scorecard.open-review", unit)
    if card.stage in RECOMPUTABLE_STAGES and not is_councils:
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
        return leaders.role_holder(Role.COUNCIL, None), OwedAct("scorecard.determine", prefill)
    return None


def card_debts(
    leaders: Leaders, cluster: str | None, history: Sequence[AnyRecorded]
) -> Iterator[Debt]:
    """Yield a task for each remainder, and each locked criterion that recomputes otherwise."""
    if _UNSETTLING.isdisjoint(type(r.facts) for r in history):
        return
    card = Scorecard.folded(history[0].stream, history)
    unit = card.unit
    now = card.figures(Layer.COUNCIL)
    # A relative deduction for a reprimand keeps the remainder, so it does not end the task.
    explicit_card = card.but(past=tuple(r for r in card.past if not moves_by_amount(r.facts)))
    for code, amount, fact, cause in _remainders(history):
        figure = card.figure(code, Layer.COUNCIL)
        if figure is None or is_set_after(explicit_card, code, cause):
            continue
        if remedy := how_to_set_points(leaders, cluster, card, code, figure - amount):
            debtor, command = remedy
            yield Debt(
                code="REMAINDER", unit=unit, fact=fact, cause=cause.position,
                says=f"tiêu chí {code} vẫn {'tăng' if amount > 0 else 'giảm'} "
                f"{viet_whole(abs(amount))} điểm không thuộc việc nào còn hiệu lực",
                debtor=debtor, step="sửa điểm, hoặc ghi lại điểm hiện có", ways=(command,),
            )  # fmt: skip
    flags = {r.facts.criterion: r for r in card.past if type(r.facts) is RecomputationFlagged}
    for code, points in card.due.items():
        if points == now.get(code) or is_set_after(card, code, flags[code]):
            continue
        if remedy := how_to_set_points(leaders, cluster, card, code, points):
            debtor, command = remedy
            yield Debt(
                code="RECOMPUTATION_DUE", unit=unit, fact=card.figures_at,
                cause=flags[code].position,
                says=f"tiêu chí {code} đã khóa, nay tính lại là {viet_whole(points)} điểm",
                debtor=debtor, step="sửa điểm, hoặc ghi lại điểm hiện có", ways=(command,),
            )  # fmt: skip


def _remainders(history: Sequence[AnyRecorded]) -> Iterator[tuple[str, Decimal, int, AnyRecorded]]:
    """Yield (criterion, amount, position, cause) for each criterion with a remainder.

    `position` is that of the last event that carries it. `cause` is the voiding or restoring
    event that left it behind.
    """
    remainder_rows: dict[str, list[Posting]] = {}
    for row in statement(history):
        if row.criterion is None:
            remainder_rows.clear()
        elif row.kind == "REMAINDER":
            remainder_rows.setdefault(row.criterion, []).append(row)
    if not remainder_rows:
        return
    # Map each error declaration to the original event that it voids or restores; others to itself.
    targets: dict[int, AnyRecorded] = {}
    for recorded in history:
        targets[recorded.position] = (
            targets.get(recorded.facts.position, recorded)
            if type(recorded.facts) is EnteredInError
            else recorded
        )
    for code, rows in remainder_rows.items():
        causes = []
        for event in history:
            target = targets[event.position]
            is_about_earlier = target is not event and target.order <= rows[-1].event.order
            if is_about_earlier and any(
                line.criterion == code for line in line_movements(target.facts)
            ):
                causes.append(event)
        if causes and (amount := sum((row.amount for row in rows), Decimal(0))):
            yield code, amount, rows[-1].event.position, causes[-1]


def withdrawal_debts(
    leaders: Leaders, season: str, cluster: str | None, units: Collection[str]
) -> Iterator[Debt]:
    """Yield a task for each withdrawn reprimand of `units` whose points are still owed."""
    reckoning = leaders.reckoning
    affected_units = [unit for unit in _units_with_withdrawals(reckoning, season) if unit in units]
    for paper in reprimands_in(reckoning, season, affected_units) if affected_units else ():
        is_owed = paper.state == "WITHDRAWN_UNANSWERED" and paper.belongs_to in {None, season}
        if not (is_owed and paper.application and paper.withdrawal):
            continue
        card = reckoning.state(Scorecard, season, paper.unit)
        owed_lines = [n for n in paper.lines if n.criterion in paper.owed]
        line, criteria_text = owed_lines[0], ", ".join(cost.criterion for cost in owed_lines)
        now = card.figure(line.criterion, Layer.COUNCIL)
        if now is None:
            continue
        points = min(now + line.lost, card.span_of(line.criterion)[1])
        if remedy := how_to_set_points(
            leaders, cluster, card, line.criterion, points, paper.withdrawal
        ):
            debtor, command = remedy
            yield Debt(
                code="WITHDRAWAL_UNANSWERED", unit=paper.unit,
                says=f"«{paper.document.printed}» đã thu hồi, chưa xét lại điểm đã trừ",
                fact=paper.application.position, cause=paper.withdrawal,
                debtor=debtor, step=f"trả lại điểm {criteria_text}, hoặc ghi lại điểm hiện có",
                ways=(command,),
            )  # fmt: skip


@reckoned
def _units_with_withdrawals(reckoning: Reckoning, season: str) -> tuple[str, ...]:
    """Return the units named in withdrawn reprimands that are in a season's batches or dates."""
    year = reckoning.state(Season, season, undated=True)
    units: set[str] = set()
    for batch in reckoning.states(ReprimandBatch).values():
        withdrawn = {*batch.withdrawn, *(code for code, _ in batch.spared)}
        for paper in (doc for doc in batch.documents.values() if doc.code in withdrawn):
            day = paper.document.date
            if batch.code(1) == season or (day and year.clamp_date(day) == day):
                units.update(paper.units)
    return tuple(sorted(units))
