"""Deciding: one decision saved against the stock library's get and save; many lines as one act."""

from collections.abc import Callable, Sequence
from datetime import date
from decimal import Decimal
from functools import partial
from itertools import count, islice
from random import Random

import psycopg

from bench import stock
from bench.cards import LINES, REGULATION, actor, adjusted, adjustment, leaves, life_in_review
from bench.counting import Steps
from bench.ground import journal
from bench.history import in_order
from bench.office import CLUSTER_OF
from bench.stage import Stage, seeded
from ledger.aggregates.scorecard import Scorecard
from ledger.journal.journal import Act, Journal
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Role
from ledger.kernel.events import Event

STREAM = 200
"""How many events a stream has when the measured decision is put to it."""
SEASON = "2025"
_OPENING = 2 + sum(leaf.scored_by != "SELF" for leaf in leaves().values())
"""After so many events every line of a card has a figure."""
_NUMBERS = count(1)
_CONTENT = b"the body of a request, as it came in"
_REASON = "Số liệu tự chấm khác số liệu của cơ quan theo dõi, lấy theo cơ quan theo dõi"


def on_long_stream(stage: Stage) -> Steps:
    """Load a long stream, adjust a line, and save it with its entry and every read model."""
    return _on_new_cards(stage, partial(_singly, lines=1), 1, STREAM)


def on_known_stream(stage: Stage) -> Steps:
    """Do the same on a stream that this process has read before."""
    return _on_new_cards(stage, partial(_singly, lines=1), 1, STREAM, is_known=True)


def many_lines(stage: Stage) -> Steps:
    """Adjust every line of a cluster's cards in one act."""
    return _on_new_cards(stage, _at_once, CLUSTER_OF, _OPENING)


def line_by_line(stage: Stage) -> Steps:
    """Adjust every line of one card, each in an act of its own."""
    return _on_new_cards(stage, _singly, 1, _OPENING)


def stock_get_and_save(stage: Stage) -> Steps:
    """Let the stock library adjust a line on a stream of the same length."""
    rng = seeded()
    with stage.copy() as on, stock.application(on.owner) as app:
        while True:
            yield partial(app.adjust, app.begin(*stock_card(rng)), *_stock_adjustment(rng))


def _on_new_cards(
    stage: Stage,
    act: Callable[[Journal, Sequence[str], Random], None],
    cards: int,
    events: int,
    *,
    is_known: bool = False,
) -> Steps:
    rng = seeded()
    with (
        stage.copy(stage.history.owner) as on,
        journal(on) as ours,
        psycopg.connect(on.owner, autocommit=True) as owner,
    ):
        for turn in count():
            streams = [f"scorecard/{SEASON}/T{turn:03d}-{n:02d}" for n in range(cards)]
            in_order(owner, (life_in_review(stream, "C01", events, rng) for stream in streams))
            if is_known:
                for stream in streams:
                    Scorecard.folded(stream, ours.histories([stream])[stream])
            yield partial(act, ours, streams, rng)


def _singly(ours: Journal, streams: Sequence[str], rng: Random, lines: int = LINES) -> None:
    for stream in streams:
        for criterion in islice(leaves(), lines):
            decision = partial(adjusted, criterion=criterion, rng=rng)
            ours.decide(Scorecard, stream, decision, under=_mandate(), content=_CONTENT)


def _at_once(ours: Journal, streams: Sequence[str], rng: Random) -> None:
    def decision(card: Scorecard) -> Sequence[Event]:
        return card.adjust_all([adjustment(card, c, rng) for c in leaves()], with_deputy=True)

    acts = [Act(Scorecard, stream, decision) for stream in streams]
    ours.record(acts, under=_mandate(), content=_CONTENT)


def _mandate() -> Mandate:
    return Mandate(
        by=actor("C01-01", Role.HEAD),
        on=date(2025, 8, 1),
        command=f"bench-{next(_NUMBERS):026d}",
        regulation=REGULATION,
    )


# The same content, as the library's documentation would have it.


def stock_card(
    rng: Random,
) -> tuple[list[stock.Facts], stock.Facts, list[tuple[str, Decimal, stock.Facts]]]:
    """Return what begins a stock card of `STREAM` events."""
    lines = [
        {
            "criterion": c, "points": leaf.max, "type": leaf.type, "max": leaf.max,
            "scored_by": leaf.scored_by,
        }
        for c, leaf in leaves().items()
    ]  # fmt: skip
    return lines, _stock_facts(), [_stock_adjustment(rng) for _ in range(STREAM - 2)]


def _stock_adjustment(rng: Random) -> tuple[str, Decimal, stock.Facts]:
    criterion = rng.choice(list(leaves()))
    points = Decimal(rng.randint(1000, 2800)).scaleb(-2)
    return criterion, points, {**_stock_facts(), "layer": "REVIEW", "reason": _REASON}


def _stock_facts() -> stock.Facts:
    by = actor("C01-01", Role.HEAD)
    return {
        "by": {"person": by.person, "body": by.body, "role": by.role.value},
        "on": "2025-08-01",
        "command": f"stock-{next(_NUMBERS):026d}",
        "regulation": REGULATION,
        "clause": "B.II.2",
        "documents": [{"printed": "12/BB-UBND", "issuer": "UBND quận", "date": "2024-03-01"}],
        "with_deputy": True,
    }
