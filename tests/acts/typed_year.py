"""A year's end that a clerk typed from papers, in which each entry can be mended by its name."""

from datetime import date

from ledger.kernel.events import standing
from tests.acts.conftest import CITY, COUNCIL, HEAD_UNIT, PAPER, PARTY, STANDING, UNITS, A, lines

B = UNITS[3]
MINUTES = {"printed": "Biên bản rà soát"}


class TypedYear:
    """Unit A scores itself 947.50 and is cut to 939.50; its rival B has 927.50.

    `other` has by an entry's name the fields that are typed otherwise.
    """

    def __init__(self, office, **other):
        self.office, self.other, self.entries = office, other, {}
        self.ledger, self.season = office.stand.ledger, office.of(A)["season"]

    def put(self, name, act, by, **given):
        given |= self.other.get(name, {})
        fields = {"season": self.season} | given
        on = date(int(self.season), 12, fields.pop("day"))
        receipt = self.office.put(act, by, on, **fields)
        self.entries.setdefault(name, (act, by, given, receipt.events[0]))
        return receipt

    def entered(self, name, act, body=HEAD_UNIT, **given):
        return self.put(name, act, STANDING, on_behalf_of=body, source=MINUTES, **given)

    def position(self, name):
        """Return the present position of an entry."""
        first = self.entries[name][-1]
        history = standing(self.ledger.journal.history(first.stream))
        return max(
            r.position for r in history if (r.stands_at, r.topic) == (first.position, first.topic)
        )

    def mend(self, name, **right):
        act, by, given, _ = self.entries[name]
        corrects = {"position": self.position(name), "reason": "gõ nhầm", "keep_stated": False}
        return self.put("", act, by, **given | right, corrects=corrects)

    def reviewed(self):
        for name, unit, points in (("sheet", A, "380"), ("rival", B, "360")):
            self.entered(name, "scorecard.submit", unit, day=2, unit=unit, lines=lines(I_1=points))
            self.entered("opening", "scorecard.open-review", day=5, unit=unit)
        self.entered(
            "cut", "scorecard.adjust", day=5, unit=A, criterion="I.2", points="112", seen="120",
            reason="thiếu", documents=[PAPER],
        )  # fmt: skip
        for unit in (A, B):
            self.entered("review", "scorecard.complete-review", day=6, unit=unit)
        self.entered(
            "notice",
            "cluster.notify-results",
            day=7,
            cluster="C1",
            units=[A, B],
            addressees=[{"kind": "UNIT", "code": A}],
            document=PAPER,
        )
        return self

    def verified(self):
        self.reviewed()
        self.entered(
            "meeting", "meeting.hold", day=21, meeting="TB", kind="PREPARATORY", cluster="C1",
            chair=HEAD_UNIT, present=UNITS,
        )  # fmt: skip
        cards = [{"unit": A}, {"unit": B}]
        self.entered("", "cluster.agree-scores", day=21, cluster="C1", meeting="TB", cards=cards)
        for unit in (A, B):
            self.put("", "scorecard.verify", STANDING, day=22, unit=unit)
            self.put(
                "rating", "party-rating.record", PARTY, day=22, organisation=f"DB-{unit}",
                level="EXCELLENT", status="OFFICIAL", rated_by="Quận ủy",
                as_of=f"{self.season}-11-30", document=PAPER,
            )  # fmt: skip
        return self

    def heard(self):
        self.entered(
            "dispute", "dispute.raise", A, day=22, cluster="C1", code="YK", kind="SCORE", unit=A,
            criterion="I.3", claimed="74", reason="đã có biên bản",
        )  # fmt: skip
        self.entered("report", "dispute.escalate", day=23, dispute="YK", reason="chưa thống nhất")
        effects = [{"unit": A, "criterion": "I.3", "points": "74", "seen": "75"}]
        decided = {"document": PAPER, "reasons": "đã xem", "effects": effects}
        self.put("ruling", "dispute.decide", COUNCIL, day=23, dispute="YK", **decided)
        return self

    def granted(self, levels=("CITY_FLAG", "CITY_MERIT")):
        for unit, level in zip((A, B), levels, strict=True):
            decided = {"outcome": "GRANTED", "level": level, "document": PAPER}
            self.put("grant", "award.decide", CITY, day=24, unit=unit, **decided)
        return self
