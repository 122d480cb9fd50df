"""The laws of a reprimand's account, for every sequence of steps, without a database.

`tests/acts/test_reprimand_laws.py` has those that need one: corrections, and all readers.
"""

from datetime import date
from decimal import Decimal

import pytest

from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandBatchForwarded,
    ReprimandDocument,
)
from ledger.aggregates.scorecard import (
    CardStage,
    Layer,
    PaperCited,
    ReviewOpened,
    Scorecard,
    Withdrawal,
)
from ledger.aggregates.scorecard.reprimand_references import ReprimandApplication
from ledger.kernel.events import EnteredInError
from ledger.kernel.values import DocumentRef
from ledger.questions.scoring.reprimand_states import reprimand_states
from ledger.rulebook.leaf import Leaf
from tests.aggregates.cards import BATCH, DECISION, MINUTES, STREAM, submitted
from tests.given import recorded
from tests.projections.reprimand_model import FULL, STEPS, Model, after, check, costs, sequences

pytestmark = pytest.mark.clause("C.3-2")

LINE, WITHDRAWAL = "I.2", 2
PAPERS = {
    code: DocumentRef(printed=f"Số {n}/UBND-VP", date=date(2024, 11, n))
    for code, n in (("A", 12), ("B", 13))
}
FORWARDED = ReprimandBatchForwarded(
    month="2024-11",
    sent_on=date(2024, 11, 22),
    documents=[
        ReprimandDocument(code=code, document=paper, kind="PHE_BINH", units=["WA"])
        for code, paper in PAPERS.items()
    ],
)
WITHDRAWN = ReprimandBatch.folded(BATCH, recorded([FORWARDED], stream=BATCH)).withdraw(
    "A", document=DECISION, reason="nhầm"
)


def number(value):
    return None if value is None else Decimal(value).quantize(Decimal("0.01"))


def decided(card, kind, asked):
    """Return the card's event for a request; which papers count as applied is the acts' matter."""
    card = card.but(
        reprimands={(BATCH, "A"): ReprimandApplication(1, (LINE,))}
        if "answers" in asked or kind == "reverse"
        else {}
    )
    points, seen, amount = (number(asked.get(name)) for name in ("points", "seen", "amount"))
    withdrawal = Withdrawal((WITHDRAWAL,), ((BATCH, "A"),))
    if kind == "apply":
        return card.apply_reprimand(
            LINE, seen=None, amount=amount, included=asked.get("included", False), reprimand=BATCH,
            code=asked["paper"], document=PAPERS[asked["paper"]],
        )  # fmt: skip
    if kind == "reverse":
        return card.reverse_reprimand(
            seen=None, amount=amount, withdrawal=withdrawal, withdrawn=PAPERS["A"],
            document=DECISION, reason="đã thu hồi",
        )  # fmt: skip
    if kind == "adjust":
        return card.adjust(
            LINE, points, seen=seen, reason="rà soát", for_other=asked.get("for_other", False),
            documents=[MINUTES, *(PAPERS[code] for code in asked.get("cites", ()))],
        )  # fmt: skip
    cited = [PaperCited(c, ((BATCH, c),), None, number(n)) for c, n in asked["amounts"].items()]
    return card.but(stage=CardStage.AGREED).determine(
        {LINE: points}, seen={LINE: seen}, document=DECISION, reason="xét lại", papers=cited,
        withdrawals=[withdrawal] * ("answers" in asked),
    )  # fmt: skip


def card_of(events):
    return Scorecard.folded(STREAM, recorded(events, stream=STREAM))


def views(model, events):
    batch = recorded([FORWARDED, WITHDRAWN][: 1 + model.withdrawn], stream=BATCH)
    return reprimand_states({BATCH: batch}, {STREAM: recorded(events, stream=STREAM)})


def played(model, events, *names):
    """Return the model and the card's events after some steps; None if one is not possible."""
    for name in names:
        if not (made := after(model, name)):
            return None
        model, (kind, asked) = made
        events = events if kind == "withdraw" else (*events, decided(card_of(events), kind, asked))
        assert card_of(events).figure(LINE, Layer.COUNCIL) == model.figure
    return model, events


def check_detours(model, events, seen):
    """Hold laws 4 and 5, and the part of law 6 on voiding, at one point of a sequence."""
    if back := played(model, events, "applyA", "withdrawA", "reverseA"):
        assert (back[0].figure, costs(views(*back))) == (model.figure, costs(seen))
    orders = [
        played(model, events, *names) for names in (("applyA", "applyB"), ("applyB", "applyA"))
    ]
    if orders[0] and orders[0][0].figure > 0:
        assert costs(views(*orders[0])) == costs(views(*orders[1]))
    for position in range(3, len(events) + 1):
        void = (*events, EnteredInError(position=position))
        assert views(model, (*void, EnteredInError(position=len(void)))) == seen


def walk(model, events, left, way=()):
    """Check the laws after every sequence of so many more steps; return how many there are."""
    earlier, count = views(model, events), 0
    for name in STEPS if left else ():
        if made := played(model, events, name):
            seen = views(*made)
            try:
                check(made[0], seen, name, earlier)
                check_detours(*made, seen)
            except AssertionError as fault:
                fault.add_note(f"after {', '.join((*way, name))}")
                raise
            count += 1 + walk(*made, left - 1, (*way, name))
    return count


@pytest.mark.parametrize("first", [120, 6], ids=["high", "near-the-floor"])
@pytest.mark.parametrize("length", [3, pytest.param(4, marks=pytest.mark.resting)])
def test_the_account_obeys_its_laws_after_every_sequence(first, length):
    leaves = {LINE: Leaf("graded", number(FULL), "SELF")}
    opened = submitted({LINE: str(first)}, leaves=leaves), ReviewOpened(submission=1)
    model = Model(first, first)
    possible = sum(len([*sequences(model, n)]) for n in range(1, length + 1))
    assert walk(model, opened, length) == possible > 100
