"""An office's mix of acts: mostly cuts, reprimands and ratings, often on one line."""

from collections import Counter
from collections.abc import Container, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from typing import Any

from ledger.questions.organising.directory import season_listed
from tests.season import around, rewarding
from tests.season.acts import Season
from tests.season.clerk import Clerk
from tests.season.oracle import Put
from tests.season.oracle_cards import may_move
from tests.season.oracle_facts import counting
from tests.season.oracle_figures import card_of, in_range, point
from tests.season.world import actor, paper

CUT, APPLY, FORWARD = "scorecard.adjust", "scorecard.apply-reprimand", "reprimand.forward"
RATE, NOMINATE, ANY = "party-rating.record", "award.nominate", ""
MIX = (*[CUT] * 6, *[APPLY] * 7, *[RATE] * 4, *[NOMINATE] * 2, *[ANY] * 3)
"""A reprimand is forwarded when there is none to apply. `ANY` is an act of the wide mix."""
SAME_LINE = 0.6
"""How often an act is about the line that lost the last points, or about its unit."""
AMOUNTS = (1, 2, 2, 5)
VOIDED, CORRECTED = 0.01, 0.06
"""`MISTAKES` and `SLIPS` of an office. Together they make a typo in about twenty steps."""
MIXED = "mixed"
"""The property in which an office's walk reports `tally`."""


class OfficeSeason(Season):
    """The mix beside the oracle."""

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.last_line: tuple[str, str] | None = None
        self.typists: dict[tuple[str, date], Any] = {}

    def unit(self) -> str:
        is_same = self.last_line and self.rng.random() < SAME_LINE
        return self.last_line[0] if is_same else super().unit()

    def next(self, near: Container[str] = ()) -> Put:
        self.known, name = counting(self.history), self.one(*MIX)
        if name == RATE:
            return around.rating(self)
        if name == NOMINATE:
            return rewarding.award(self)
        return (name != ANY and self._deduct(name)) or super().next(near)

    def _deduct(self, name: str) -> Put | None:
        """Return a cut or a reprimand, or the act that must come first; None if none can be put."""
        unit, amount = self.unit(), self.one(*AMOUNTS)
        card = card_of(self.known, unit)
        if card.stage in {"EMPTY", "MISSING", "RETURNED"}:
            return self.submit(unit, card)
        if card.stage == "SUBMITTED":
            return self.open_review(unit, card)
        lines = {
            (unit, code): {"criterion": code, "seen": seen, "points": seen - amount}
            for code, leaf in card.leaves.items()
            if (seen := point(card, code, "AGREED")) is not None and in_range(leaf, seen - amount)
        }
        if card.stage not in {"REVIEW", "REVIEWED"} or not lines:
            self.last_line = None
            return None
        if self.last_line not in lines:
            self.last_line = self.one(*lines)
        line, by = lines[self.last_line], self.reviewer(self.cluster(unit))
        # A correction may move only what the same body typed.
        by = self.typists.setdefault((unit, self.day), by)
        if name == CUT:
            return self.put("adjust", unit, by, **line, reason="thiếu", documents=[self.paper()])
        for batch, code in self.papers_on(unit):
            if may_move(self.history, self.known, unit, (batch, code)):
                line = self.by_amount(line, Decimal(amount))
                return self.put("apply-reprimand", unit, by, **line, batch=batch, document=code)
        batch, body = batch_of(len(self.history), sorted({unit, self.unit()}), self.day)
        return around.in_season(FORWARD, {"batch": batch}, body, actor("VP"), self.day)


class OfficeClerk(Clerk):
    """The mix on the desk's forms, under any regulation."""

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.last_line: Sequence[str] = ()
        self.unapplied: dict[tuple[str, str], list[dict[str, str]]] = {}

    def next(self, near: Sequence[str] = (), act: str = "") -> Put | None:
        name = act or self.rng.choice(MIX)
        if name != ANY and self.rng.random() < SAME_LINE:
            near = near or self.last_line
        if name == RATE:
            return super().next(near, RATE) or super().next(near, "party-rating.revise")
        if name not in {CUT, APPLY}:
            return super().next(near, name)
        if not (cut := super().next(near, CUT)):  # a table opens a review
            return super().next((), "cluster.adjust") or super().next()
        self.last_line = (*cut.path.values(), cut.body["criterion"])
        cut.body["points"] = Decimal(cut.body["seen"]) - self.rng.choice(AMOUNTS)
        return cut if name == CUT else self._as_reprimand(cut)

    def _as_reprimand(self, cut: Put) -> Put | None:
        """Return a reprimand in place of a cut, or the batch that must come first."""
        season, unit = cut.path["season"], cut.path["unit"]
        if papers := self.unapplied.get((season, unit)):
            line = _only(cut, "criterion", "seen", "points", *_ENTERED)
            if len(papers) % 2:
                line["amount"] = Decimal(line["seen"]) - line.pop("points")
            return replace(cut, name=APPLY, body=line | papers.pop())
        if not (form := super().next([season], FORWARD)):
            return None
        day = min(self.ledger.today(), season_listed(self.ledger, season).ends_on)
        batch, body = batch_of(self.ledger.journal.head()[0], [unit], day)
        self.unapplied[season, unit] = [
            {"batch": batch, "document": d["code"]} for d in body["documents"]
        ]
        path = {"season": season, "batch": batch}
        return Put(FORWARD, path, body | _only(form, *_ENTERED), form.by, self.ledger.today())


_ENTERED = ("on_behalf_of", "represented", "source")


def _only(act: Put, *fields: str) -> dict[str, Any]:
    return {name: act.body[name] for name in fields if name in act.body}


def batch_of(number: int, units: list[str], day: date) -> tuple[str, dict[str, Any]]:
    """Return the code and the body of a batch of three reprimands."""
    papers = [
        {
            "code": f"VB{n}", "kind": "PHE_BINH", "document": paper(100 * number + n, date=day),
            "units": [*units], "issued_by_district": True,
        }
        for n in range(3)
    ]  # fmt: skip
    return f"{day:%Y-%m}-{number}", {"month": f"{day:%Y-%m}", "documents": papers}


def tally(walk: Any) -> dict[str, int]:
    """Count the acts that a walk's ledger has accepted, and the typos in it and in its twin."""
    acts = walk.accepted
    names = Counter(act.name for act in acts)
    lines = Counter((act.path["unit"], act.body["criterion"]) for act in acts if act.name == APPLY)
    return {
        "acts": len(acts),
        "cuts": names[CUT] + names["cluster.adjust"],
        "batches forwarded": names[FORWARD],
        "reprimands applied": names[APPLY],
        "reprimands on a line that had one": lines.total() - len(lines),
        "ratings": sum(act.name.startswith("party-rating.") for act in acts),
        "typos": walk.typos,
        "voidings": names["event.declare-error"],
    }
