"""Every short history of a card: its postings add up, and each act has its recorded size."""

from contextlib import suppress
from decimal import Decimal

import pytest

from ledger.aggregates import scorecard as events
from ledger.aggregates.scorecard import Layer, Scorecard, SelfScored, Withdrawal
from ledger.aggregates.scorecard.computing import RecomputedFigure
from ledger.aggregates.scorecard.statement import statement
from ledger.kernel.events import TOPICS, EnteredInError, standing
from ledger.kernel.refusals import LedgerError
from ledger.rulebook.formulas import Computed
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import GroupCap, Rescaling, Scale
from tests.aggregates.cards import (
    BATCH,
    MINUTES,
    REPRIMAND,
    STREAM,
    adjusted,
    agree,
    apply,
    determine,
    submitted,
)
from tests.given import recorded

LEAVES = {"A": Leaf("graded", Decimal(70), "SELF"), "B": Leaf("graded", Decimal(70), "HEAD")}
SUMS = {
    "plain": {},
    "capped": {
        "scale": Scale(total="1000", caps=[GroupCap(group="I", cap="113", criteria=[*LEAVES])])
    },
    "rescaled": {"rescaling": Rescaling(reach="140")},
}
SIZES = {
    events.CriterionScored: -3, events.CriterionAdjusted: -10, events.ReprimandApplied: -5,
    events.ReprimandReversed: 4, events.CouncilScoreDetermined: 2, events.LineRecomputed: -1,
}  # fmt: skip
WITHOUT_POINTS = [
    events.SelfScoreMissing(), events.ScorecardClosed.model_construct(outcome="SEASON_CLOSED"),
    events.ResultNotified.model_construct(told=1), events.ScoreVerified(total="1"),
    events.ExplanationRequested.model_construct(criterion="A"),
    events.ExplanationGiven.model_construct(criterion="A"),
    events.ExplanationAnswered.model_construct(), events.ChangesConfirmed.model_construct(),
    events.RecomputationFlagged.model_construct(criterion="A", computed=Computed(unrounded="1")),
]  # fmt: skip
[ENVELOPE] = recorded([submitted()], stream=STREAM)


def then(history, facts):
    n = len(history) + 1
    placed = {"facts": facts, "topic": facts.topic, "position": n, "version": n}
    return (*history, ENVELOPE.model_copy(update=placed))


def sent(card, sums):
    """Return a self-score whose first line is computed."""
    points = str(60 - 7 * card.submission)
    lines = [SelfScored(criterion=code, points=points) for code in LEAVES]
    facts = card.submit(lines, LEAVES, criteria="criteria/2024/C1", criteria_version=1, **sums)
    first = facts.lines[0].model_copy(update={"computed": Computed(unrounded=points)})
    return facts.model_copy(update={"lines": (first, facts.lines[1])})


def on_line(card, code):
    """Yield the acts on a line, each as the decisions that lead to it."""
    seen = card.figure(code, Layer.COUNCIL)
    now = card.own[code] if seen is None else seen
    opening = [lambda c: c.open_review()] if card.stage == "SUBMITTED" else []
    ending = [*opening, lambda c: c.complete_review()] if opening or card.stage == "REVIEW" else []
    why = {"seen": seen, "reason": "thiếu", "documents": [MINUTES]}
    yield *opening, lambda c: c.score(code, c.own[code] - 3, scored_by="HEAD", reason="thiếu")
    yield *opening, lambda c: c.adjust(code, now - 10, **why)
    yield *ending, lambda c: c.adjust(code, now - 10, meeting="meeting/2024/TB-1", **why)
    yield *opening, apply(now - 5, seen, code, code)
    back = {"withdrawal": Withdrawal((ord(code),), ((BATCH, code),)), "withdrawn": REPRIMAND}
    yield [lambda c: c.reverse_reprimand(now + 4, seen=seen, document=MINUTES, reason="x", **back)]
    locking = [*ending, agree()] if ending or card.stage == "REVIEWED" else []
    yield *locking, determine({code: now + 2}, {code: now})
    if card.accepts_recomputation(code):
        due = RecomputedFigure(code, now, Computed(unrounded=str(int(now) - 1)))
        yield [lambda c: c.recompute(due, because_of=1, moved_by=None)]


def histories(history, sums, acts):
    """Yield a history and all that up to so many more acts make of it, with one voiding at most."""
    yield history
    card = Scorecard.folded(STREAM, history)
    if not (acts and card.leaves):
        return
    ways = [way for code in LEAVES for way in on_line(card, code)]
    ways.append([lambda c: c.send_back(reason="thiếu"), lambda c: sent(c, sums)])
    longer = []
    for way in ways:
        with suppress(LedgerError):
            played = history
            for decision in way:
                played = then(played, decision(Scorecard.folded(STREAM, played)))
            longer.append(played)
    if standing(history) == history:
        longer += [then(history, EnteredInError(position=r.position)) for r in history]
    for played in longer:
        yield from histories(played, sums, acts - 1)


def check(history):
    card, rows, valid = Scorecard.folded(STREAM, history), [*statement(history)], standing(history)
    if not card.leaves:
        assert not rows
        return
    total, lines = 0, {}
    for row in rows:
        if row.criterion:
            lines[row.criterion] += row.amount
        else:
            lines = {line.criterion: line.points for line in row.event.facts.lines}
        total += row.effect
        assert row.total == total == card.summing.total(lines)
        assert row.kind != "REMAINDER" or (row.amount and valid != history)
    assert lines == {**card.own, **card.figures(Layer.COUNCIL)}
    sizes = [
        (r.position, SIZES[type(r.facts)])
        for n, r in enumerate(valid)
        if type(r.facts) in SIZES and (before := Scorecard.folded(STREAM, valid[:n])).leaves
        if type(r.facts) is not events.LineRecomputed
        or before.accepts_recomputation(r.facts.criterion)
    ]
    acts = [row for row in rows if row.criterion and row.kind != "REMAINDER"]
    assert [row.event.position for row in acts] == [at for at, _ in sizes]
    for row, (_, size) in zip(acts, sizes, strict=True):
        has_no_size = vars(row.event.facts).get("before", 0) is None
        assert row.amount == size or (has_no_size and valid != history)


@pytest.mark.parametrize(
    "acts", [3, pytest.param(4, marks=[pytest.mark.slow, pytest.mark.resting])]
)
@pytest.mark.parametrize("sums", SUMS.values(), ids=SUMS)
def test_postings_add_up_and_have_their_recorded_sizes(sums, acts):
    first, played = then((), sent(Scorecard(stream=STREAM), sums)), set()
    quiet = (then(first, facts) for facts in WITHOUT_POINTS)
    for history in (*histories(first, sums, acts), *quiet):
        check(history)
        played |= {r.topic for r in history}
    assert {topic for topic in TOPICS if topic.startswith("scorecard.")} - played == set()


def test_a_change_that_a_higher_layer_hides_is_taken_back_by_a_remainder():
    cuts = adjusted("I.1", "590", "580", "AGREED"), adjusted("I.1", "580", "574")
    *_, cut, back = statement(recorded([submitted(), *cuts], stream=STREAM))
    assert (cut.amount, back.kind, back.amount, back.total) == (-6, "REMAINDER", 6, 920)
