"""Seeded acts on a cluster scored against its leader, beside a naive oracle that computes it all anew.

The oracle keeps what was told and whether it stands; after every act it works out each line from nothing, in
decimals of fifty digits, and the ledger must say the same: lines, locked figures, what waits for the council.
"""

from datetime import date
from decimal import ROUND_HALF_UP, Decimal, localcontext
from random import Random

import pytest

from ledger.aggregates.scorecard import LineRecomputed
from ledger.kernel.events import standing
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.scorecard import scorecard
from tests.acts.conftest import CITY, CRITERIA, HEAD, OWN, PAPER, UNITS, A, Office, member
from tests.opening import check_ledger

PLAYERS = (A, *UNITS[3:7])
TARGETS = {A: "100", UNITS[3]: "100", UNITS[4]: "7.5", UNITS[5]: None, UNITS[6]: None}
MOST = Decimal(400)
RULE = {
    "kind": "quantitative",
    "formula": "AGAINST_LEADER",
    "target": "100",
    "targets": [{"unit": unit, "target": target} for unit, target in TARGETS.items()],
}
COUNTS = {"SUBMITTED", "REVIEW", "REVIEWED", "AGREED"}


def naive(achieved, unit):
    """A line's points from all that was achieved: the best of those with a target sets the measure."""
    with localcontext() as context:
        context.prec = 50
        target = TARGETS[unit]
        if target is None:
            best = max(m for u, m in achieved.items() if TARGETS[u] is None)
            exact = MOST * achieved[unit] / best if best else Decimal(0)
        else:
            ratios = {u: m / Decimal(TARGETS[u]) for u, m in achieved.items() if TARGETS[u]}
            mine, best = ratios[unit], max(ratios.values())
            exact = MOST / 2 * mine
            if mine > 1:
                exact = MOST / 2 + MOST / 2 * (mine - 1) / (best - 1)
        return exact.quantize(Decimal("0.01"), ROUND_HALF_UP)


class Oracle:
    """What was told, in order, each with the position it was recorded at."""

    def __init__(self):
        self.told = []
        self.void = set()
        self.left = set()

    def cards(self):
        """Each unit's stage, what it achieved, and the points somebody set by hand."""
        found = {
            u: {"stage": "EMPTY", "measured": None, "hand": None, "locked": None} for u in PLAYERS
        }
        for at, unit, what, value in self.told:
            card = found[unit]
            if at in self.void:
                continue
            if what == "submit":
                card.update(stage="SUBMITTED", measured=value, hand=None)
            elif what == "correct":
                card.update(measured=value, hand=None)
            elif what == "hand":
                card.update(hand=value)
            elif what == "agree":
                card.update(stage="AGREED", locked=value)
            else:
                card.update(
                    stage={"return": "RETURNED", "open": "REVIEW", "complete": "REVIEWED"}[what]
                )
        return found

    def achieved(self, **other):
        """What those compared achieved, some of them supposed."""
        cards = self.cards()
        told = {
            u: c["measured"]
            for u, c in cards.items()
            if c["stage"] in COUNTS and u not in self.left
        }
        return {**told, **other}

    def figure(self, unit):
        """The figure that stands on the line."""
        card = self.cards()[unit]
        if card["locked"] is not None:
            return card["locked"]
        return card["hand"] if card["hand"] is not None else naive(self.achieved(), unit)


def agrees(office, oracle):
    cards, achieved = oracle.cards(), oracle.achieved()
    for unit, card in cards.items():
        if card["stage"] not in COUNTS or unit in oracle.left:
            continue
        told = explanation(office.stand.ledger, "2024", unit, "I.1").lines[0]
        layer = {"SUBMITTED": "own", "AGREED": "agreed"}.get(card["stage"], "review")
        assert getattr(told, layer) == oracle.figure(unit), (unit, card, achieved)
        due = None
        if card["locked"] is not None and card["hand"] is None:
            now = naive(achieved, unit)
            due = now if now != card["locked"] else None
        assert told.due == due, (unit, card, achieved)
        whole = scorecard(office.stand.ledger, "2024", unit)
        lines = [getattr(line, layer) for line in whole.lines if not line.heading]
        assert getattr(whole.totals, layer) == sum(lines)
    for unit in cards:
        events = standing(office.stand.journal.history(f"scorecard/2024/{unit}"))
        for recorded in events:
            if isinstance(recorded.facts, LineRecomputed):
                cause = office.stand.journal.at(recorded.causation)
                assert cause.position < recorded.position
                assert cause.recorded_at == recorded.recorded_at
                assert cause.stream != recorded.stream or recorded.facts.moved_by is None


def lines(measured):
    return [
        {"criterion": c, "measured": f"{measured}"} if c == "I.1" else {"criterion": c, "points": p}
        for c, p in OWN.items()
    ]


def step(office, oracle, rng):
    """Put one act that may be put; return what it was."""
    cards = oracle.cards()
    here = [u for u in PLAYERS if u not in oracle.left]
    unit = rng.choice(here)
    card, of = cards[unit], office.of(unit)
    some = Decimal(rng.choice([0, 1, 50, 75, 80, 99, 100, 101, 110, 120, 130])) / rng.choice(
        [1, 1, 1, 10, 16]
    )
    kind = rng.choice(["submit"] * 4 + ["return", "open", "open", "correct", "hand", "complete", "agree", "error", "error", "leave"])  # fmt: skip
    if kind == "submit" and card["stage"] in {"EMPTY", "RETURNED", "SUBMITTED"}:
        receipt = office.put("scorecard.submit", member(unit), lines=lines(some), **of)
        value = some
    elif kind == "return" and card["stage"] == "SUBMITTED":
        receipt, value = office.put("scorecard.return", HEAD, reason="chấm lại", **of), None
    elif kind == "open" and card["stage"] == "SUBMITTED":
        receipt, value = office.put("scorecard.open-review", HEAD, **of), None
    elif kind == "complete" and card["stage"] == "REVIEW":
        receipt, value = office.put("scorecard.complete-review", HEAD, **of), None
    elif kind in {"correct", "hand"} and card["stage"] in {"REVIEW", "REVIEWED"}:
        value = some if kind == "correct" else Decimal(rng.randrange(0, 40001)).scaleb(-2)
        points = naive(oracle.achieved(**{unit: some}), unit) if kind == "correct" else value
        measured = {"measured": f"{some}"} if kind == "correct" else {}
        receipt = office.put(
            "scorecard.adjust", HEAD, criterion="I.1", points=f"{points}", seen=f"{oracle.figure(unit)}",
            reason="đối chiếu", documents=[PAPER], **measured, **of,
        )  # fmt: skip
    elif kind == "agree" and card["stage"] == "REVIEWED":
        value = oracle.figure(unit)
        code = office.prepared(code=f"TB-{unit}-{len(oracle.told)}")
        receipt = office.put(
            "cluster.agree-scores", HEAD, date(2024, 12, 21), season="2024", cluster="C1", meeting=code,
            cards=[{"unit": unit}],
        )  # fmt: skip
    elif kind == "error" and card["stage"] not in {"EMPTY", "AGREED"}:
        mine = [t for t in oracle.told if t[1] == unit and t[0] not in oracle.void]
        at, _, what, _ = mine[-1]
        by = member(unit) if what == "submit" else HEAD
        office.put("event.declare-error", by, position=at, reason="ghi nhầm")
        oracle.void.add(at)
        return "error", unit, what
    elif kind == "leave" and len(here) > len(PLAYERS) - 1 and rng.random() < 0.5:
        office.put(
            "cluster.leave", CITY, date(2024, 10, 1), cluster="C1", unit=unit, to_day="2024-09-30",
            document=PAPER,
        )  # fmt: skip
        oracle.left.add(unit)
        return "leave", unit, None
    else:
        return None
    oracle.told.append((receipt.events[0].position, unit, kind, value))
    return kind, unit, value


def played(office, seed, acts):
    office.put(
        "criteria.issue", HEAD, season="2024", cluster="C1", group="CHUNG", bonus_inside=True,
        criteria=[{**c, "rule": RULE} if c["code"] == "I.1" else c for c in CRITERIA], reason="thêm cách tính",
    )  # fmt: skip
    rng, oracle, done = Random(seed), Oracle(), []  # noqa: S311 — a seeded story, no secret
    for _ in range(acts * 20):  # once every card is agreed, nothing is left to do
        if len(done) == acts:
            break
        if (act := step(office, oracle, rng)) is not None:
            done.append(act)
            agrees(office, oracle)
    assert check_ledger(office.stand.owner) == []
    return oracle


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.resting
def test_every_line_is_what_the_oracle_computes_anew(office: Office, seed):
    oracle = played(office, seed, 30)
    assert len([t for t in oracle.told if t[2] == "submit"]) > 3


@pytest.mark.parametrize("seed", range(100, 116))
@pytest.mark.resting
def test_many_stories_go_as_the_oracle_computes_them(office: Office, seed):
    played(office, seed, 80)
