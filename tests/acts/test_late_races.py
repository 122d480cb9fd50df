"""A command that rewrites a scorecard's history gives the same result if another one interrupts it.

Such a command reads the journal many times, so the tests let a rival commit before each read.
"""

from concurrent.futures import ThreadPoolExecutor
from datetime import date
from itertools import count
from threading import get_ident

import pytest

from ledger.aggregates.scorecard import Layer, ReprimandApplied, Scorecard
from ledger.journal.journal import Cut
from tests.acts.conftest import HEAD, STANDING, A, Office
from tests.acts.late_clerk import Clerk, Paper, december
from tests.acts.reprimanding import forward, paper
from tests.conftest import built, standing

REVIEW = Paper("review", december(2), {(A, "I.1"): "-10"})
RECORDED = Paper("deduction", december(9), {(A, "P.1"): "-5"}, "VB9")


def deduct(office, day, amount, **more):
    given = {"batch": f"2024-11-VB{day}", "document": f"VB{day}", "amount": amount, **more}
    at = office.of(A)
    office.put("scorecard.apply-reprimand", HEAD, december(day), criterion="P.1", **at, **given)


COMMANDS = {
    "insert": lambda office, _: deduct(office, 3, 2),
    "insert another": lambda office, _: deduct(office, 6, 1),
    "correct": lambda office, position: deduct(
        office, 9, 4, corrects={"position": position, "reason": "nhầm"}
    ),
    "void": lambda office, position: office.put(
        "event.declare-error", STANDING, position=position, reason="nhầm"
    ),
}


def record_one_deduction(stand):
    """Record a review and a deduction, and forward two earlier reprimands that are not applied."""
    clerk = Clerk(Office(stand), [REVIEW, RECORDED])
    clerk.type(REVIEW, HEAD)
    clerk.type(RECORDED, HEAD)
    for day in (3, 6):
        listed = paper(f"VB{day}", str(day), units=[A])
        forward(clerk.office, f"2024-11-VB{day}", listed, on=date(2024, 11, 22), adds_units=True)


def card(ledger, day=None):
    return ledger.state(Scorecard, "2024", A, until=Cut(ledger.journal.head()[0], day))


def race(office, command, rival, read_number):
    """Run `command`, and `rival` before one of its reads. Return P.1 by day; None if too late."""
    ledger = office.stand.ledger
    [position] = [e.position for e in card(ledger).past if type(e.facts) is ReprimandApplied]
    recorder, reads, own_thread = ledger.journal.recorder, count(), get_ident()
    select = recorder.select

    def interrupted_select(*given, **named):
        if get_ident() == own_thread and next(reads) == read_number:
            other_thread.submit(COMMANDS[rival], office, position).result(timeout=60)
        return select(*given, **named)

    with ThreadPoolExecutor(1) as other_thread, pytest.MonkeyPatch.context() as patch:
        patch.setattr(recorder, "select", interrupted_select)
        COMMANDS[command](office, position)
    if next(reads) <= read_number:
        return None
    return [card(ledger, december(day)).figures(Layer.COUNCIL)["P.1"] for day in (3, 6, 9)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "rival", "points"),
    [
        ("insert", "insert another", [-2, -3, -8]),
        ("correct", "insert", [-2, -2, -6]),
        ("void", "insert", [-2, -2, -2]),
    ],
)
def test_both_commands_take_effect_wherever_one_is_interrupted(
    postgres, template, command, rival, points
):
    deducted = built(postgres, template, "one_deduction", record_one_deduction)
    for read_number in count():
        with standing(postgres, deducted) as stand:
            result = race(Office(stand), command, rival, read_number)
        if result is None:
            break
        assert result == points, f"interrupted before read {read_number}"
    assert read_number > 10  # The command was interrupted at all.
