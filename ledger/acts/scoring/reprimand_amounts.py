"""Check the amounts that a command states for reprimands against what each has already cost.

A reprimand is an official letter that can cost a unit points on a criterion of its scorecard. An
"account" tracks the points that one reprimand has cost; `books` are all of a scorecard's accounts,
keyed by document ("ground"). An "application" deducts points, and a "reversal" restores them. An
`included` application deducts nothing: it attributes points that were already lost. `unpaid` points
could not be deducted, because the criterion was at its minimum. `NOTHING` is zero points.

A stated amount that does not fit is refused. A request that only gives a criterion's resulting
points is accepted with a warning ("notice").
"""

from collections.abc import Iterator
from decimal import Decimal
from typing import NamedTuple

from ledger.acts.scoring.reprimand_papers import REPRIMAND_CLAUSE, account_at
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
)
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.scorecard.statement import statement
from ledger.journal.journal import Receipt
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Faults, OutOfRange, Refused
from ledger.kernel.values import viet, viet_day
from ledger.projections.reprimand_account import (
    Account,
    Accounts,
    accounts,
    self_deducted,
    unattributed_points,
)
from ledger.rulebook.leaf import NOTHING


class _StatedAmount(NamedTuple):
    """The amount that a council decision states for one reprimand, and that reprimand's account."""

    request_index: int
    amount: Decimal
    account: Account


def check_application(
    card: Scorecard, application: ReprimandApplied, others: list[Account]
) -> None:
    """Raise Refused if an application's stated amount does not fit the criterion's points.

    An `included` amount may not exceed the lost points that no `others` account explains. Any other
    amount must lead from `before` to `after`, stopping at the criterion's minimum.
    """
    amount, code = application.amount, application.criterion
    if amount is None:
        return
    if application.included and amount > (room := unattributed_points(card, code, others)):
        says = both(
            f"tiêu chí {code} chỉ có {viet(room)} điểm đã trừ mà chưa thuộc văn bản nào, "
            f"nên không thể đã trừ {viet(amount)} điểm theo văn bản này",
            f"Only {room} of the points lost on {code} belong to no document, so {amount} "
            "cannot have been deducted for this one.",
        )
        raise Refused(says, under=REPRIMAND_CLAUSE, field="amount")
    left = max((application.before or NOTHING) - amount, _minimum_points(card, code))
    if not application.included and application.after != left:
        says = both(
            f"trừ {viet(amount)} điểm thì tiêu chí {code} còn {viet(left)} điểm",
            f"Deducting {amount} leaves {code} with {left} points; amount and points disagree.",
        )
        raise Refused(says, under=REPRIMAND_CLAUSE, field="points")


def check_reversal(account: Account, reversal: ReprimandReversed, amount: Decimal) -> None:
    """Refuse an amount above what the document can have cost, or below the rise in points."""
    if amount > (current_cost := account.max_cost_on(reversal.criterion)):
        raise OutOfRange(
            _excess_refund_message(reversal.withdrawn.printed, current_cost),
            under=REPRIMAND_CLAUSE,
            field="amount",
        )
    if reversal.after - reversal.before > amount:
        says = both(
            f"trả lại {viet(amount)} điểm thì tiêu chí có {viet(reversal.before + amount)} điểm",
            f"Restoring {amount} points would give the criterion {reversal.before + amount}.",
        )
        raise Refused(says, under=REPRIMAND_CLAUSE, field="points")


def check_determination(card: Scorecard, decision: CouncilScoreDetermined, books: Accounts) -> None:
    """Refuse a council decision whose amounts for reprimands do not fit its changes of points.

    If a criterion rises and the reprimand has cost points there, its amount is a refund, limited by
    that cost and by the rise. Otherwise it is a deduction, which the criterion's lost points must
    cover, unless the criterion ends at its minimum.
    """
    faults = Faults(REPRIMAND_CLAUSE)
    withdrawn_accounts = [  # a decision `relies_on` the positions of the withdrawals that it cites
        account
        for ground, account in books.items()
        if {*ground.withdrawals} & {*decision.relies_on}
    ]
    for line in decision.lines:
        if line.restates:  # only offsets another line, to keep the points stated for a group
            continue
        code = line.criterion
        gain = line.after - (line.before or NOTHING)
        stated_amounts = [
            _StatedAmount(index, paper.amount, account_at(books, [(paper.batch, paper.code)]))
            for index, paper in enumerate(decision.reprimands)
            if paper.amount is not None and paper.criterion in {None, code}
        ]
        gain_left = gain
        loss_left = _loss_to_attribute(card, code, gain, stated_amounts, withdrawn_accounts, books)
        for index, amount, account in stated_amounts:
            path = ("reprimands", index, "amount")
            current_cost = account.max_cost_on(code)
            is_refund = gain > 0 and current_cost
            if is_refund:
                gain_left -= amount
                says = _excess_refund_message("văn bản", current_cost)
                if faults.check(amount <= current_cost, says, path=path):
                    faults.check(gain_left >= 0, _small_gain_message(code, gain), path=path)
            elif line.after > _minimum_points(card, code):
                loss_left -= amount
                faults.check(loss_left >= 0, _small_loss_message(code, current_cost), path=path)
    faults.refuse()


def _loss_to_attribute(
    card: Scorecard,
    code: str,
    gain: Decimal,
    stated_amounts: list[_StatedAmount],
    withdrawn_accounts: list[Account],
    books: Accounts,
) -> Decimal:
    """Return how many of a criterion's lost points a decision can attribute to its reprimands."""
    # The net change hides deductions if the decision also refunds withdrawn reprimands.
    loss = sum((account.max_cost_on(code) for account in withdrawn_accounts), -gain)
    cited_accounts = [stated_amount.account for stated_amount in stated_amounts]
    if gain > 0 or any(account.max_cost_on(code) for account in cited_accounts):
        return loss
    # Reprimands that cost nothing here yet may also explain points that were lost earlier.
    other_accounts = [
        other for other in books.values() if all(other is not account for account in cited_accounts)
    ]
    return loss + unattributed_points(card, code, other_accounts)


def _small_gain_message(code: str, gain: Decimal) -> str:
    return both(
        f"tiêu chí {code} chỉ tăng {viet(gain)} điểm", f"{code} rises by only {gain} points."
    )


def _small_loss_message(code: str, current_cost: Decimal) -> str:
    says = both(
        f"điểm của tiêu chí {code} chưa trừ đủ số điểm ghi cho các văn bản",
        f"{code} has lost fewer points than are stated for the documents.",
    )
    if not current_cost:
        return says
    advice = both(
        f"; văn bản này đã trừ {viet(current_cost)} điểm, chỉ ghi số điểm trừ thêm",
        f"This one has already cost {current_cost}; state only the further points.",
    )
    return extend_message(says, after=advice)


def application_notices(
    card: Scorecard, account: Account, books: Accounts, receipt: Receipt
) -> Iterator[str]:
    """Yield warnings about applying a reprimand; the card and accounts are those from before."""
    for recorded in receipt.events:
        if not isinstance(facts := recorded.facts, ReprimandApplied) or facts.included:
            continue
        yield from _amount_notices(card, facts)
        if not (deduction := facts.intended_deduction):
            continue
        # The remaining warnings are the ways in which the points may now be deducted twice.
        if deduction > account.unpaid:  # deducting unpaid points only completes the first time
            yield from _second_deduction_notices(account, facts.document.printed)
        for notice in _unattributed_deductions(card, facts.criterion, account, books):
            advice = both(
                "; nếu đó là điểm trừ theo văn bản này, hãy đánh dấu «Đã trừ rồi»",
                "If that was for this document, set included.",
            )
            yield extend_message(notice, after=advice)
        yield from _later_scoring_notices(card, recorded, facts.criterion)


def _second_deduction_notices(account: Account, title: str) -> Iterator[str]:
    """Warn if an earlier deduction for the same reprimand has not been given back."""
    if first := next((d for d in account.deductions if d.unreturned), None):
        yield both(
            f"{title} đã được trừ điểm ở tiêu chí {first.criterion} "
            f"ngày {viet_day(first.event.on)}; đây là lần trừ thứ hai",
            f"{title} was already deducted from {first.criterion}; this is a second deduction.",
        )


def _later_scoring_notices(card: Scorecard, application: AnyRecorded, code: str) -> Iterator[str]:
    """Warn if the criterion was given points with a later date than the application's."""
    if later := [event for event in card.past if _is_scored_later(event, application, code)]:
        yield both(
            f"tiêu chí {code} đã được chấm ngày {viet_day(later[-1].on)}, sau việc này; "
            "hãy xem điểm đó đã trừ văn bản này chưa",
            f"{code} was scored later, on {later[-1].on}. Check whether those points "
            "already include this reprimand.",
        )


def _amount_notices(card: Scorecard, facts: ReprimandApplied) -> Iterator[str]:
    """Warn if applying a reprimand did not simply lower the points by its amount."""
    code, title, deduction = facts.criterion, facts.document.printed, facts.intended_deduction
    if facts.before is None:
        yield both(
            f"nơi được giao chưa chấm tiêu chí {code}; nay nó có {viet(facts.after)} điểm",
            f"The assigned body has not scored {code} yet; it now has {facts.after} points.",
        )
    elif not deduction:
        yield both(
            f"{title} không trừ điểm nào: tiêu chí {code} vẫn là {viet(facts.after)} điểm. "
            "Nếu phải trừ, hãy ghi số điểm trừ; nếu đã trừ rồi, hãy đánh dấu «Đã trừ rồi»",
            f"{title} deducts nothing: {code} stays at {facts.after}.",
        )
    elif max(facts.before - deduction, _minimum_points(card, code)) != facts.after:
        yield both(
            f"trừ {viet(deduction)} điểm mà tiêu chí {code} từ {viet(facts.before)} thành "
            f"{viet(facts.after)} điểm; muốn tính theo số điểm trừ, hãy xóa số điểm còn lại",
            f"The deduction is {deduction}, but {code} goes from {facts.before} to "
            f"{facts.after}. To go by the deduction, omit the remaining points.",
        )
    elif facts.before - facts.after < deduction:
        yield both(
            f"tiêu chí {code} đã hết mức, chỉ trừ được {viet(facts.before - facts.after)} điểm",
            f"{code} is at its minimum; only {facts.before - facts.after} points were deducted.",
        )


def _is_scored_later(event: AnyRecorded, application: AnyRecorded, criterion: str) -> bool:
    """Return whether an event other than a reprimand sets a criterion after `application`'s day."""
    # Compare only dates that a person chose (`dated`), not ones that were filled in.
    is_later = event.dated and application.dated and event.on > application.on
    if not is_later or type(event.facts) is ReprimandApplied:
        return False
    return any(line.criterion == criterion for line in line_movements(event.facts))


def _unattributed_deductions(
    card: Scorecard, criterion: str, account: Account, books: Accounts
) -> Iterator[str]:
    """Yield a warning for each earlier loss of points that this reprimand may be repeating."""
    # A remainder is what is left of a voided change: if 10 -> 8 is voided but 8 -> 7 stays, -2.
    remainders = (
        posting.amount
        for posting in statement(card.past)
        if posting.kind == "REMAINDER" and posting.criterion == criterion
    )
    if (left := -sum(remainders, NOTHING)) > 0:
        yield both(
            f"tiêu chí {criterion} vẫn giảm {viet(left)} điểm của một việc đã bỏ",
            f"{criterion} still lacks {left} points because of a voided entry.",
        )
    if account.deductions:  # the unit's own deductions matter only for a reprimand's first one
        return
    for code, points in self_deducted(card, books.values()).items():
        yield both(
            f"đơn vị đã tự trừ {viet(points)} điểm ở tiêu chí {code}",
            f"The unit has already deducted {points} points on {code} itself.",
        )


def reversal_notices(account: Account, receipt: Receipt) -> Iterator[str]:
    """Warn if a reversal gives back more or less than its reprimand had cost."""
    for facts in (r.facts for r in receipt.events if isinstance(r.facts, ReprimandReversed)):
        refund = facts.after - facts.before
        current_cost = account.max_cost_on(facts.criterion)
        if refund > current_cost:
            yield both(
                f"{_excess_refund_message(facts.withdrawn.printed, current_cost)}; "
                f"ở đây trả lại {viet(refund)} điểm",
                f"Restoring {refund} points exceeds what {facts.withdrawn.printed} has cost.",
            )
        elif refund < account.least:  # the lower bound on its cost, over all criteria
            left = account.least - refund
            yield both(
                f"{facts.withdrawn.printed} đã thu hồi, nhưng vẫn còn trừ {viet(left)} điểm",
                f"{facts.withdrawn.printed} is withdrawn, but still costs {left}.",
            )


def unpaid_notices(card: Scorecard, books: Accounts, receipt: Receipt) -> Iterator[str]:
    """Warn if the recorded events raised a criterion, so `unpaid` points can now be deducted."""
    events = [r for r in receipt.events if r.stream == card.stream]
    card_after = Scorecard.folded(card.stream, [*card.past, *events])
    for ground, account in accounts(card_after, books).items():
        if ground.document and account.unpaid > books[ground].unpaid:
            yield (
                both(
                    f"{ground.document.printed} còn {viet(account.unpaid)} điểm chưa trừ vì khi đó "
                    "tiêu chí hết mức; hãy áp dụng tiếp văn bản đó",
                    f"{account.unpaid} points for {ground.document.printed} were not deducted, "
                    "because the criterion had no more. Apply that document again.",
                )
            )


def _excess_refund_message(title: str, current_cost: Decimal) -> str:
    return both(
        f"{title} chỉ còn trừ {viet(current_cost)} điểm, nên chỉ có chừng đó để trả lại",
        f"The document now costs only {current_cost} points, so no more can be restored.",
    )


def _minimum_points(card: Scorecard, code: str) -> Decimal:
    minimum, _ = card.span_of(code)
    return minimum
