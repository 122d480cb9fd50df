"""Hold the amounts that an act states for reprimands against their accounts.

Only a stated amount is refused. A request that gives a line's points gets a notice instead.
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
from ledger.kernel.bilingual import both, extended
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Faults, OutOfRange, Refused
from ledger.kernel.values import viet, viet_day
from ledger.projections.reprimand_account import (
    Account,
    Accounts,
    accounts,
    self_deducted,
    unattributed,
)
from ledger.rulebook.leaf import NOTHING


def check_application(card: Scorecard, applied: ReprimandApplied, others: list[Account]) -> None:
    """Refuse an amount that the line cannot have included, or that its points contradict."""
    amount, code = applied.amount, applied.criterion
    if amount is None:
        return
    if applied.included and amount > (room := unattributed(card, code, others)):
        says = both(
            f"tiêu chí {code} chỉ có {viet(room)} điểm đã trừ mà chưa thuộc văn bản nào, "
            f"nên không thể đã trừ {viet(amount)} điểm theo văn bản này",
            f"Only {room} of the points lost on {code} belong to no document, so {amount} "
            "cannot have been deducted for this one.",
        )
        raise Refused(says, under=REPRIMANDS, field="amount")
    left = max((applied.before or NOTHING) - amount, card.span_of(code)[0])
    if not applied.included and applied.after != left:
        says = both(
            f"trừ {viet(amount)} điểm thì tiêu chí {code} còn {viet(left)} điểm",
            f"Deducting {amount} leaves {code} with {left} points; amount and points disagree.",
        )
        raise Refused(says, under=REPRIMANDS, field="points")


def check_reversal(account: Account, returned: ReprimandReversed, amount: Decimal) -> None:
    """Refuse an amount above what the document can have cost, or one that its points contradict."""
    if amount > (held := account.most_of(returned.criterion)):
        raise OutOfRange(
            _too_much(returned.withdrawn.printed, held), under=REPRIMANDS, field="amount"
        )
    if returned.after - returned.before > amount:
        says = both(
            f"trả lại {viet(amount)} điểm thì tiêu chí có {viet(returned.before + amount)} điểm",
            f"Restoring {amount} points would give the criterion {returned.before + amount}.",
        )
        raise Refused(says, under=REPRIMANDS, field="points")


def check_determination(card: Scorecard, decided: CouncilScoreDetermined, books: Accounts) -> None:
    """Refuse amounts that the lines of a decision do not bear out."""
    faults = Faults(REPRIMANDS)
    answered = [a for ground, a in books.items() if {*ground.withdrawals} & {*decided.relies_on}]
    for line in (line for line in decided.lines if not line.restates):
        code, gain = line.criterion, line.after - (line.before or NOTHING)
        stated = [
            (n, one.amount, account_at(books, [(one.batch, one.code)]))
            for n, one in enumerate(decided.reprimands)
            if one.amount is not None and one.criterion in {None, code}
        ]
        others = [a for a in books.values() if all(a is not own for *_, own in stated)]
        room = sum((one.most_of(code) for one in answered), -gain)
        is_new = not any(own.most_of(code) for *_, own in stated)
        room += unattributed(card, code, others) if is_new and gain <= 0 else NOTHING
        back = gain
        for n, amount, account in stated:
            if gain > 0 and (held := account.most_of(code)):
                says = (
                    _too_much("văn bản", held)
                    if amount > held
                    else both(
                        f"tiêu chí {code} chỉ tăng {viet(gain)} điểm",
                        f"{code} rises by only {gain} points.",
                    )
                )
                back -= amount
                faults.check(amount <= held and back >= 0, says, path=("reprimands", n, "amount"))
            elif line.after > card.span_of(code)[0]:
                room -= amount
                says = both(
                    f"điểm của tiêu chí {code} chưa trừ đủ số điểm ghi cho các văn bản",
                    f"{code} has lost fewer points than are stated for the documents.",
                )
                if held := account.most_of(code):
                    advice = both(
                        f"; văn bản này đã trừ {viet(held)} điểm, chỉ ghi số điểm trừ thêm",
                        f"This one has already cost {held}; state only the further points.",
                    )
                    says = extended(says, after=advice)
                faults.check(room >= 0, says, path=("reprimands", n, "amount"))
    faults.refuse()


def application_notices(
    card: Scorecard, account: Account, books: Accounts, receipt: Receipt
) -> Iterator[str]:
    """Yield what is unusual in an application; the card and accounts are as they were before it."""
    for recorded in receipt.events:
        if not isinstance(e := recorded.facts, ReprimandApplied) or e.included:
            continue
        code, printed, size = e.criterion, e.document.printed, e.size
        if e.before is None:
            yield both(
                f"nơi được giao chưa chấm tiêu chí {code}; nay nó có {viet(e.after)} điểm",
                f"The assigned body has not scored {code} yet; it now has {e.after} points.",
            )
        elif not size:
            yield (
                both(
                    f"{printed} không trừ điểm nào: tiêu chí {code} vẫn là {viet(e.after)} điểm. "
                    "Nếu phải trừ, hãy ghi số điểm trừ; nếu đã trừ rồi, hãy đánh dấu «Đã trừ rồi»",
                    f"{printed} deducts nothing: {code} stays at {e.after}.",
                )
            )
        elif max(e.before - size, card.span_of(code)[0]) != e.after:
            yield (
                both(
                    f"trừ {viet(size)} điểm mà tiêu chí {code} từ {viet(e.before)} thành "
                    f"{viet(e.after)} điểm; muốn tính theo số điểm trừ, hãy xóa số điểm còn lại",
                    f"The deduction is {size}, but {code} goes from {e.before} to {e.after}. To go "
                    "by the deduction, omit the remaining points.",
                )
            )
        elif e.before - e.after < size:
            yield both(
                f"tiêu chí {code} đã hết mức, chỉ trừ được {viet(e.before - e.after)} điểm",
                f"{code} is at its minimum; only {e.before - e.after} points were deducted.",
            )
        standing = (d for d in account.deductions if d.unreturned)
        if size and size > account.unpaid and (first := next(standing, None)):
            yield (
                both(
                    f"{printed} đã được trừ điểm ở tiêu chí {first.criterion} "
                    f"ngày {viet_day(first.event.on)}; đây là lần trừ thứ hai",
                    f"{printed} was already deducted from {first.criterion}; this is a second "
                    "deduction.",
                )
            )
        for taken in _taken_for_no_document(card, code, account, books) if size else ():
            advice = both(
                "; nếu đó là điểm trừ theo văn bản này, hãy đánh dấu «Đã trừ rồi»",
                "If that was for this document, set included.",
            )
            yield extended(taken, after=advice)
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


def _taken_for_no_document(
    card: Scorecard, criterion: str, account: Account, books: Accounts
) -> Iterator[str]:
    """Yield the earlier deductions that applying `account`'s document may be repeating."""
    rows = (p for p in statement(card.past) if (p.kind, p.criterion) == ("REMAINDER", criterion))
    if (left := -sum((p.amount for p in rows), NOTHING)) > 0:
        yield both(
            f"tiêu chí {criterion} vẫn giảm {viet(left)} điểm của một việc đã bỏ",
            f"{criterion} still lacks {left} points because of a voided entry.",
        )
    own = {} if account.deductions else self_deducted(card, books.values())
    for code, points in own.items():
        yield both(
            f"đơn vị đã tự trừ {viet(points)} điểm ở tiêu chí {code}",
            f"The unit has already deducted {points} points on {code} itself.",
        )


def reversal_notices(account: Account, receipt: Receipt) -> Iterator[str]:
    """Yield how a reversal differs from what its document held before it."""
    for e in (r.facts for r in receipt.events if isinstance(r.facts, ReprimandReversed)):
        back, held = e.after - e.before, account.most_of(e.criterion)
        if back > held:
            yield both(
                f"{_too_much(e.withdrawn.printed, held)}; ở đây trả lại {viet(back)} điểm",
                f"Restoring {back} points exceeds what {e.withdrawn.printed} has cost.",
            )
        elif back < account.least:
            left = viet(account.least - back)
            yield both(
                f"{e.withdrawn.printed} đã thu hồi, nhưng vẫn còn trừ {left} điểm",
                f"{e.withdrawn.printed} is withdrawn, but still costs {account.least - back}.",
            )


def unpaid_notices(card: Scorecard, books: Accounts, receipt: Receipt) -> Iterator[str]:
    """Yield the papers that the floor had stopped, and for which an act's raise makes room."""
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


def _too_much(printed: str, held: Decimal) -> str:
    return both(
        f"{printed} chỉ còn trừ {viet(held)} điểm, nên chỉ có chừng đó để trả lại",
        f"The document now costs only {held} points, so no more can be restored.",
    )
