"""Reprimands of a season against the oracle: one paper in many batches, applied, withdrawn, given back
(R-28)."""

from decimal import Decimal
from random import Random
from typing import Any

import pytest

from tests.season.acts import Season
from tests.season.around import in_season, keyed, only_some
from tests.season.comparing import compare, compare_reprimands
from tests.season.oracle import Put
from tests.season.oracle_facts import Fact, counting
from tests.season.oracle_figures import LOCKED, card_of
from tests.season.playing import set_up, step
from tests.season.world import actor

ACTS = 120


class Papers(Season):
    """A season in which little but reprimands of two units happens."""

    def __init__(self, rng: Random, history: list[Fact]) -> None:
        super().__init__(rng, history)
        self.units = self.units[:2]

    def next(self) -> Put:  # noqa: PLR0911 — one case per thing that comes first
        """Return the next act."""
        self.known = counting(self.history)
        unit = self.one(*self.units)
        c = card_of(self.known, unit)
        if c.stage in {"EMPTY", "RETURNED", "SUBMITTED"}:
            return (self.open_review if c.stage == "SUBMITTED" else self.submit)(unit, c)
        if not self.papers_on(unit) or self.rng.random() < 0.15:
            return self.forward()
        if self.rng.random() < 0.08:
            return self.error()
        if self.rng.random() < 0.15:
            return self.withdraw()
        if self.rng.random() < 0.05:
            return (self.complete if c.stage == "REVIEW" else self.agree)(unit, c)
        if c.stage in LOCKED:
            return self.determine(unit, c)
        return self.one(
            self.apply, self.apply, self.apply, self.reverse, self.reverse, self.adjust
        )(unit, c)

    def criterion(self, c: Any) -> str:
        """Return mostly a line that reprimands are put on."""
        penalties = [k for k in c.leaves if k.startswith("P")]
        return self.one(*penalties * 3, super().criterion(c))

    def points(self, leaf: Fact, unit: str) -> Decimal:
        is_penalty = leaf["type"] == "penalty"
        return Decimal(self.one(0, 0, -3, -8, -20)) if is_penalty else super().points(leaf, unit)

    def forward(self) -> Put:
        documents = [
            {
                "code": f"VB{n}", "kind": "NHAC_NHO", "units": self.units[: self.one(1, 2, 2)],
                "document": self.paper(date=self.day, **(keyed(self) if self.rng.random() < 0.8 else {})),
                "issued_by_district": self.rng.random() > 0.1,
            }
            for n in range(self.one(1, 2))
        ]  # fmt: skip
        body = {"month": "2024-12", "documents": documents, "adds_units": True}
        path = {"batch": f"2024-12-{len(self.history)}"}
        return in_season("reprimand.forward", path, body, actor("VP"), self.day)

    def withdraw(self) -> Put:
        batch, code = self.one(*self.papers_on(self.one(*self.units)), ("2024-12", "VB0"))
        body = {"code": code, "document": self.paper(), "reason": "thu hồi"}
        body |= only_some(self, batch, code)
        return in_season("reprimand.withdraw", {"batch": batch}, body, actor("VP"), self.day)

    def error(self) -> Put:
        late = [f for f in self.history if f["stream"].startswith("reprimand/")]
        target = self.one(*late)
        told = {"reason": "ghi nhầm", "along": "NOTHING"}
        return Put("event.declare-error", {"position": target["at"]}, told, actor("HD"), self.day)


@pytest.mark.parametrize("seed", [0, 1, 2])
@pytest.mark.clause("C.3-2")
@pytest.mark.resting
def test_a_paper_counts_once_and_its_withdrawal_is_answered_once(stands, seed):
    with stands() as stand:
        history = set_up(stand.ledger, seed)
        season = Papers(Random(seed), history)  # noqa: S311 — told again from its seed
        moved = 0
        for _ in range(ACTS):
            act = season.next()
            accepted = step(stand.ledger, history, act)
            told = act.name in {"scorecard.apply-reprimand", "scorecard.reverse-reprimand"}
            moved += accepted and told
            compare_reprimands(stand.ledger, history)
        assert moved >= 5  # else nothing was applied, and nothing was shown
        compare(stand.ledger, history)
        stand.check()
