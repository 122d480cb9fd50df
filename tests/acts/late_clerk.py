"""A cluster's dated papers on two units, a clerk who types them, and what they say by day."""

from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal

from ledger.aggregates.scorecard import CardStage, Layer, Scorecard
from ledger.journal.journal import Cut
from tests.acts.conftest import COUNCIL, HEAD_UNIT, OWN, STANDING, UNITS, A, lines, member
from tests.acts.reprimanding import forward, paper

B = UNITS[3]
SENT = date(2024, 11, 25)
C1 = {"season": "2024", "cluster": "C1"}


def december(day):
    return date(2024, 12, day)


@dataclass
class Paper:
    """`moves` are the sizes of its changes, by unit and criterion."""

    kind: str
    day: date
    moves: dict = field(default_factory=dict)
    code: str = ""

    @property
    def cited(self):
        return {"printed": f"Văn bản số {self.day.day}/CTĐ ngày {self.day:%d/%m/%Y}"}


def said_by(papers, day):
    """Return the points and the stage that some papers give on a day."""
    points = {(unit, line): Decimal(n) for unit in (A, B) for line, n in OWN.items()}
    kinds = {one.kind for one in papers if one.day <= day}
    for one in (one for one in papers if one.day <= day):
        points |= {at: points[at] + Decimal(size) for at, size in one.moves.items()}
    if not kinds.isdisjoint({"preparatory", "conference"}):
        return points, CardStage.AGREED
    return points, CardStage.REVIEWED if "review" in kinds else CardStage.SUBMITTED


class Clerk:
    """Types each paper with the figures that the ledger has for its day."""

    def __init__(self, office, papers):
        self.office, self.papers, self.ledger = office, papers, office.stand.ledger
        for unit in (A, B):
            office.put("scorecard.submit", member(unit), SENT, lines=lines(), **office.of(unit))

    def card(self, unit, day=None, position=None):
        cut = Cut(position or self.ledger.journal.head()[0], day)
        return self.ledger.state(Scorecard, "2024", unit, until=cut)

    def points(self, day=None, position=None):
        cards = {unit: self.card(unit, day, position).figures(Layer.COUNCIL) for unit in (A, B)}
        return {(unit, line): n for unit, of in cards.items() for line, n in of.items()}

    def type(self, one, by=STANDING, **more):
        if by == STANDING and one.kind != "decision":
            more = {"on_behalf_of": HEAD_UNIT, "represented": "HEAD", "source": one.cited} | more
        return getattr(self, f"_{one.kind}")(one, by, **more)

    def _changes(self, one, which):
        seen, (right, _) = self.points(one.day), said_by(self.papers, one.day)
        return [
            {"unit": at[0], "criterion": at[1], "points": right[at], "seen": seen[at]}
            for at in right
            if which(at, seen[at] != right[at])
        ]

    def _table(self, one, by, changes, steps, **more):
        stages = {unit: self.card(unit, one.day).stage for unit in (A, B)}
        table = [
            {"unit": unit, "opened": stage is CardStage.SUBMITTED}
            | {"completed": stage is not CardStage.REVIEWED}
            | steps
            for unit, stage in stages.items()
        ]
        came = {name: True for name in steps if name.startswith("at_")}
        table += [{"unit": unit, **came} for unit in UNITS if came and unit not in stages]
        given = {"lines": changes, "table": table, "reason": "theo minh chứng"}
        return self.office.put(
            "cluster.adjust", by, one.day, documents=[one.cited], **C1, **given | more
        )

    def _review(self, one, by, **more):
        return self._table(one, by, self._changes(one, lambda at, _: at in one.moves), {}, **more)

    def _minutes(self, one, by, **more):
        steps = {"agreed": True, f"at_{one.kind}": True}
        return self._table(one, by, self._changes(one, lambda _, differs: differs), steps, **more)

    _preparatory = _conference = _minutes

    def _deduction(self, one, by, **more):
        """Its list is entered only now, so that it stands after the steps of later days."""
        [((unit, line), size)] = one.moves.items()
        batch = f"2024-11-{one.code}"
        if not self.ledger.journal.history(f"reprimand/2024/{batch}"):
            listed = paper(one.code, str(one.day.day), units=[unit])
            forward(self.office, batch, listed, on=date(2024, 11, 22), adds_units=True)
        given = {"batch": batch, "document": one.code, "criterion": line, "amount": -Decimal(size)}
        if self.card(unit).stage is CardStage.SUBMITTED:
            row = {"unit": unit, "opened": True, "reprimands": [given]}
            return self.office.put("cluster.adjust", by, one.day, table=[row], **C1, **more)
        at = self.office.of(unit)
        return self.office.put("scorecard.apply-reprimand", by, one.day, **at, **given | more)

    def _decision(self, one, _, **more):
        [line] = self._changes(one, lambda at, _: at in one.moves)
        given = {"document": one.cited, "reason": "theo hồ sơ", **self.office.of(line.pop("unit"))}
        return self.office.put(
            "scorecard.determine", COUNCIL, one.day, lines=[line], **given | more
        )
