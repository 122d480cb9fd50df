"""Check the amounts that a command states for reprimands against what each has already cost.

An "account" tracks the points that one reprimand has cost on a scorecard; `books` are all of
a scorecard's accounts. An "application" deducts points, and a "reversal" restores them. An
`included` application deducts nothing: it attributes points that were already lost.

Only a stated amount is refused. A request that gives a criterion's points gets a notice.
"""

from collections.abc import Iterator
from decimal import Decimal

from ledger.acts.scoring.reprimand_papers import REPRIMANDS, account_at
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
)
from ledger.aggregates.scorecard.movements import lines_set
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


def check_application(
    card: Scorecard, application: ReprimandApplied, others: list[Account]
) -> None:
    """Raise Refused if the amount exceeds the unattributed lost points, or contradicts `after`."""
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
        raise Refused(says, under=REPRIMANDS, field="amount")
    left = max((application.before or NOTHING) - amount, card.span_of(code)[0])
    if not application.included and application.after != left:
        says = both(
            f"trừ {viet(amount)} điểm thì tiêu chí {code} còn {viet(left)} điểm",
            f"Deducting {amount} leaves {code} with {left} points; amount and points disagree.",
        )
        raise Refused(says, under=REPRIMANDS, field="points")


def check_reversal(account: Account, reversal: ReprimandReversed, amount: Decimal) -> None:
    """Refuse an amount above what the document can have cost, or one that its points contradict."""
    if amount > (held_points := account.most_of(reversal.criterion)):
        raise OutOfRange(
            _too_much(reversal.withdrawn.printed, held_points), under=REPRIMANDS, field="amount"
        )
    if reversal.after - reversal.before > amount:
        says = both(
            f"trả lại {viet(amount)} điểm thì tiêu chí có {viet(reversal.before + amount)} điểm",
            f"Restoring {amount} points would give the criterion {reversal.before + amount}.",
        )
        raise Refused(says, under=REPRIMANDS, field="points")


def check_determination(card: Scorecard, decision: CouncilScoreDetermined, books: Accounts) -> None:
    """Refuse a council decision whose amounts for reprimands do not fit its changes of points."""
    faults = Faults(REPRIMANDS)
    withdrawn_accounts = [
        other for ground, other in books.items() if {*ground.withdrawals} & {*decision.relies_on}
    ]
    for line in (line for line in decision.lines if not line.restates):
        code, gain = line.criterion, line.after - (line.before or NOTHING)
        amounts = [
            (index, paper.amount, account_at(books, [(paper.batch, paper.code)]))
            for index, paper in enumerate(decision.reprimands)
            if paper.amount is not None and paper.criterion in {None, code}
        ]
        others = [
            other
            for other in books.values()
            if all(other is not cited_account for *_, cited_account in amounts)
        ]
        # `room` is the lost points that the cited reprimands can still account for.
        room = sum(
            (withdrawn_account.most_of(code) for withdrawn_account in withdrawn_accounts), -gain
        )
        is_new = not any(cited_account.most_of(code) for *_, cited_account in amounts)
        room += unattributed_points(card, code, others) if is_new and gain <= 0 else NOTHING
        back = gain
        for index, amount, account in amounts:
            if gain > 0 and (held_points := account.most_of(code)):
                says = (
                    _too_much("văn bản", held_points)
                    if amount > held_points
                    else both(
                        f"tiêu chí {code} chỉ tăng {viet(gain)} điểm",
                        f"{code} rises by only {gain} points.",
                    )
                )
                back -= amount
                faults.check(
                    amount <= held_points and back >= 0, says, path=("reprimands", index, "amount")
                )
            elif line.after > card.span_of(code)[0]:
                room -= amount
                says = both(
                    f"điểm của tiêu chí {code} chưa trừ đủ số điểm ghi cho các văn bản",
                    f"{code} has lost fewer points than are stated for the documents.",
                )
                if held_points := account.most_of(code):
                    advice = both(
                        f"; văn bản này đã trừ {viet(held_points)} điểm, chỉ ghi số điểm trừ thêm",
                        f"This one has already cost {held_points}; state only the further points.",
                    )
                    says = extend_message(says, after=advice)
                faults.check(room >= 0, says, path=("reprimands", index, "amount"))
    faults.refuse()


def application_notices(
    card: Scorecard, account: Account, books: Accounts, receipt: Receipt
) -> Iterator[str]:
    """Yield warnings about applying a reprimand; the card and accounts are those from before."""
    for recorded in receipt.events:
        if not isinstance(facts := recorded.facts, ReprimandApplied) or facts.included:
            continue
        code, title, size = facts.criterion, facts.document.printed, facts.size
        if facts.before is None:
            yield both(
                f"nơi được giao chưa chấm tiêu chí {code}; nay nó có {viet(facts.after)} điểm",
                f"The assigned body has not scored {code} yet; it now has {facts.after} points.",
            )
        elif not size:
            yield (
                both(
                    f"{title} không trừ điểm nào: tiêu chí {code} vẫn là {viet(facts.after)} điểm. "
                    "Nếu phải trừ, hãy ghi số điểm trừ; nếu đã trừ rồi, hãy đánh dấu «Đã trừ rồi»",
                    f"{title} deducts nothing: {code} stays at {facts.after}.",
                )
            )
        elif max(facts.before - size, card.span_of(code)[0]) != facts.after:
            yield (
                both(
                    f"trừ {viet(size)} điểm mà tiêu chí {code} từ {viet(facts.before)} thành "
                    f"{viet(facts.after)} điểm; muốn tính theo số điểm trừ, "
                    "hãy xóa số điểm còn lại",
                    f"The deduction is {size}, but {code} goes from {facts.before} to "
                    f"{facts.after}. To go by the deduction, omit the remaining points.",
                )
            )
        elif facts.before - facts.after < size:
            yield both(
                f"tiêu chí {code} đã hết mức, chỉ trừ được {viet(facts.before - facts.after)} điểm",
                f"{code} is at its minimum; "
                f"only {facts.before - facts.after} points were deducted.",
            )
        standing = (d for d in account.deductions if d.unreturned)
        if size and size > account.unpaid and (first := next(standing, None)):
            yield (
                both(
                    f"{title} đã được trừ điểm ở tiêu chí {first.criterion} "
                    f"ngày {viet_day(first.event.on)}; đây là lần trừ thứ hai",
                    f"{title} was already deducted from {first.criterion}; this is a second "
                    "deduction.",
                )
            )
        for notice in _unattributed_deductions(card, code, account, books) if size else ():
            advice = both(
                "; nếu đó là điểm trừ theo văn bản này, hãy đánh dấu «Đã trừ rồi»",
                "If that was for this document, set included.",
            )
            yield extend_message(notice, after=advice)
        later = [event for event in card.past if _is_scored_later(event, recorded, code)]
        if size and later:
            yield (
                both(
                    f"tiêu chí {code} đã được chấm ngày {viet_day(later[-1].on)}, sau việc này; "
                    "hãy xem điểm đó đã trừ văn bản này chưa",
                    f"{code} was scored later, on {later[-1].on}. Check whether those points "
                    "already include this reprimand.",
                )
            )


def _is_scored_later(event: AnyRecorded, application: AnyRecorded, criterion: str) -> bool:
    """Return whether an event other than a reprimand sets a criterion after `application`'s day."""
    is_later = event.dated and application.dated and event.on > application.on
    if not is_later or type(event.facts) is ReprimandApplied:
        return False
    return any(line.criterion == criterion for line in lines_set(event.facts))


def _unattributed_deductions(
    card: Scorecard, criterion: str, account: Account, books: Accounts
) -> Iterator[str]:
    """Yield the earlier deductions that applying `account`'s document may be repeating."""
    rows = (p for p in statement(card.past) if (p.kind, p.criterion) == ("REMAINDER", criterion))
    if (left := -sum((p.amount for p in rows), NOTHING)) > 0:
        yield both(
            f"tiêu chí {criterion} vẫn giảm {viet(left)} điểm của một việc đã bỏ",
            f"{criterion} still lacks {left} points because of a voided entry.",
        )
    self_deductions = {} if account.deductions else self_deducted(card, books.values())
    for code, points in self_deductions.items():
        yield both(
            f"đơn vị đã tự trừ {viet(points)} điểm ở tiêu chí {code}",
            f"The unit has already deducted {points} points on {code} itself.",
        )


def reversal_notices(account: Account, receipt: Receipt) -> Iterator[str]:
    """Warn if a reversal gives back more or less than its reprimand had cost."""
    for facts in (r.facts for r in receipt.events if isinstance(r.facts, ReprimandReversed)):
        back, held_points = facts.after - facts.before, account.most_of(facts.criterion)
        if back > held_points:
            yield both(
                f"{_too_much(facts.withdrawn.printed, held_points)}; "
                f"ở đây trả lại {viet(back)} điểm",
                f"Restoring {back} points exceeds what {facts.withdrawn.printed} has cost.",
            )
        elif back < account.least:
            left = viet(account.least - back)
            yield both(
                f"{facts.withdrawn.printed} đã thu hồi, nhưng vẫn còn trừ {left} điểm",
                f"{facts.withdrawn.printed} is withdrawn, but still costs {account.least - back}.",
            )


def unpaid_notices(card: Scorecard, books: Accounts, receipt: Receipt) -> Iterator[str]:
    """Warn of reprimands that a criterion's minimum had cut short, and that a raise now allows."""
    events = [r for r in receipt.events if r.stream == card.stream]
    after = Scorecard.folded(card.stream, [*card.past, *events])
    for ground, account in accounts(after, books).items():
        if ground.document and account.unpaid > books[ground].unpaid:
            yield (
                both(
                    f"{ground.document.printed} còn {viet(account.unpaid)} điểm chưa trừ vì khi đó "
                    "tiêu chí hết mức; hãy áp dụng tiếp văn bản đó",
                    f"{account.unpaid} points for {ground.document.printed} were not deducted, "
                    "because the criterion had no more. Apply that document again.",
                )
            )


def _too_much(title: str, held_points: Decimal) -> str:
    return both(
        f"{title} chỉ còn trừ {viet(held_points)} điểm, nên chỉ có chừng đó để trả lại",
        f"The document now costs only {held_points} points, so no more can be restored.",
    )
