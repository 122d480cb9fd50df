"""Seasons in memory with tables of criteria, several clusters, reprimands and awards."""

from datetime import date
from decimal import Decimal

from ledger.aggregates.cluster import ClusterEstablished, MemberAdmitted
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.aggregates.scorecard import ScoresAgreed, SelfScoreSubmitted
from ledger.aggregates.unit import UnitRegistered
from tests.inspection.signals.seasons import FIRST, PAPER, Played

AGREED_ON = date(2024, 12, 15)


def leaf(code, most, kind="graded", **more):
    return {"code": code, "name": code, "max": most, "type": kind, "scored_by": "SELF", **more}


def paper(number):
    return {"printed": f"Văn bản số {number}/UBND-VP"}


class Year(Played):
    """Units join with `enter`; each cluster issues the same table."""

    def __init__(self, *table, rules=None):
        super().__init__(rules)
        self.table = table or (leaf("I", "1000"), leaf("P", "25", "penalty"))

    def join(self, unit, cluster="C1"):
        if f"cluster/{cluster}" not in self.known:
            founded = ClusterEstablished(
                name=f"Cụm {cluster[1:]}", kind="CUM", council="HD", from_day=FIRST, document=PAPER
            )
            self.add(f"cluster/{cluster}", founded)
        self.add(f"unit/{unit}", UnitRegistered(name=f"Đơn vị {unit}", from_day=FIRST))
        self.add(f"cluster/{cluster}", MemberAdmitted(unit=unit, from_day=FIRST, document=PAPER))

    def enter(self, unit, *points, cluster="C1", cites=None, scale=None):
        """Send a self-score; lines without points have 0, and the last one `cites` a document."""
        self.join(unit, cluster)
        criteria = f"criteria/2024/{cluster}/A"
        if criteria not in self.known:
            issued = CriteriaSetIssued(
                version=1,
                criteria=self.table,
                bonus_inside=True,
                base_total="1000",
                bonus_total="0",
            )
            self.add(criteria, issued)
        given = map(Decimal, (*points, *[0] * len(self.table)))
        own = self.points[unit] = {row["code"]: next(given) for row in self.table}
        lines = [
            {"criterion": row["code"], "points": own[row["code"]]}
            | {key: row.get(key) for key in ("type", "max", "scored_by")}
            for row in self.table
        ]
        lines[-1]["evidence"] = [cites] if cites else []
        sent = SelfScoreSubmitted(
            submission=1,
            criteria=criteria,
            criteria_version=1,
            lines=lines,
            total=sum(own.values()),
            scale=scale,
        )
        return self.on_card(unit, sent)

    def reprimand(self, number, *units, kind="PHE_BINH", **more):
        document = {"code": "1", "document": paper(number) | more, "kind": kind, "units": units}
        batch = ReprimandBatchForwarded(
            month="2024-11", sent_on=date(2024, 11, 26), documents=[document]
        )
        return self.add(f"reprimand/2024/2024-11-{number}", batch)

    def deduct(self, unit, points, number):
        return self.adjust(unit, -Decimal(points), "P", documents=[paper(number)])

    def agree(self, *units):
        for unit in units or self.points:
            total = sum(self.points[unit].values())
            agreed = ScoresAgreed.model_construct(total=total)
            self.on_card(unit, agreed, on=AGREED_ON)
        return self
