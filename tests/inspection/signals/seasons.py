"""A season in memory, event by event, for pure tests of signals. H is the head's unit, D the deputy's."""

from datetime import UTC, date, datetime, timedelta
from decimal import Decimal

from ledger.aggregates.cluster import ClusterEstablished, LeadershipAssigned, MemberAdmitted
from ledger.aggregates.guidance import AnnualGuidanceIssued
from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.aggregates.scorecard import (
    CriterionAdjusted,
    CriterionScored,
    ExplanationGiven,
    ResultNotified,
    ReviewOpened,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.season import RegulationAdopted, SeasonOpened
from ledger.aggregates.unit import UnitRegistered
from ledger.inspection.signals.catalogue import signals_in
from ledger.inspection.signals.record import cluster_record, season_record
from ledger.inspection.signals.self_scores import comparable_self_scores
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Recorded
from ledger.rulebook.regulation import regulation

FIRST, LAST = date(2024, 1, 1), date(2024, 12, 31)
REVIEW_DAY, NOTICE_DAY = date(2024, 12, 6), date(2024, 12, 11)
PAPER = {"printed": "QĐ 12/QĐ-UBND"}
HEAD = Actor(person="p-1", body="H", role=Role.HEAD)
DEPUTY = Actor(person="p-2", body="D", role=Role.DEPUTY)
COUNCIL = Actor(person="p-4", body="HD", role=Role.COUNCIL)
STANDING = Actor(person="p-3", body="PNV", role=Role.STANDING_BODY)


class Played:
    """One cluster, C1. Each unit has the total given, all on line I; its line II starts at 0."""

    def __init__(self, rules=None, scale=None, *, is_dated=None, **totals):
        self.is_dated = is_dated
        self.rules, self.known, self.position = rules or regulation(), {}, 0
        self.points = {}
        opened = SeasonOpened(
            name="2024", kind="CALENDAR", starts_on=FIRST, ends_on=LAST, council="HD"
        )
        self.add("season/2024", opened)
        self.add(
            "season/2024",
            RegulationAdopted(regulation=self.rules.id, digest=self.rules.digest, from_day=FIRST),
        )
        founded = ClusterEstablished(
            name="Cụm 1", kind="CUM", council="HD", from_day=FIRST, document=PAPER
        )
        self.add("cluster/C1", founded)
        for unit, total in totals.items():
            self.add(f"unit/{unit}", UnitRegistered(name=f"Đơn vị {unit}", from_day=FIRST))
            self.add("cluster/C1", MemberAdmitted(unit=unit, from_day=FIRST, document=PAPER))
            if role := {"H": "HEAD", "D": "DEPUTY"}.get(unit):
                self.add(
                    "cluster/C1",
                    LeadershipAssigned(unit=unit, role=role, from_day=FIRST, to_day=LAST),
                )
            self.send(unit, total, scale)

    def add(self, stream, event, on=REVIEW_DAY, by=HEAD) -> int:
        self.position += 1
        history = self.known.setdefault(stream, [])
        history.append(
            Recorded[type(event)](
                stream=stream, version=len(history) + 1, position=self.position, topic=event.topic,
                recorded_at=datetime(2024, 12, 1, tzinfo=UTC) + timedelta(seconds=self.position),
                on=on, dated=self.is_dated, by=by, facts=event,
            )
        )  # fmt: skip
        return self.position

    def on_card(self, unit, event, **envelope) -> int:
        return self.add(f"scorecard/2024/{unit}", event, **envelope)

    def send(self, unit, total, scale=None):
        self.points[unit] = {"I": Decimal(total), "II": Decimal(0)}
        lines = [
            {
                "criterion": code,
                "points": points,
                "type": "graded",
                "max": scale or "1000",
                "scored_by": "SELF",
            }
            for code, points in self.points[unit].items()
        ]
        sent = SelfScoreSubmitted(
            submission=1, criteria="criteria/2024/C1/A", criteria_version=1, lines=lines, total=total,
            scale=scale and {"total": scale},
        )  # fmt: skip
        self.on_card(unit, sent)
        self.on_card(unit, ReviewOpened(submission=1))

    def _move(self, unit, line, points):
        before = self.points[unit][line]
        self.points[unit][line] += Decimal(points)
        return before, self.points[unit][line]

    def adjust(self, unit, points, line="I", *, on=REVIEW_DAY, by=HEAD, **more) -> int:
        before, after = self._move(unit, line, points)
        more |= {"by_meeting": True} if more.get("layer") == "AGREED" else {}
        event = CriterionAdjusted(
            criterion=line, before=before, after=after, reason="theo minh chứng", **more
        )
        return self.on_card(unit, event, on=on, by=by)

    def score(self, unit, points, *, by=HEAD, **more) -> int:
        before, after = self._move(unit, "I", points)
        event = CriterionScored(
            criterion="I", self_scored=before, after=after, scored_by="HEAD", **more
        )
        return self.on_card(unit, event, by=by)

    def explain(self, unit, line="I") -> int:
        return self.on_card(unit, ExplanationGiven(criterion=line))

    def notify(self, unit) -> int:
        notice = ResultNotified(addressees=[{"kind": "UNIT", "code": unit}], told=self.position)
        return self.on_card(unit, notice, on=NOTICE_DAY)

    def agree_on(self, *units):
        for unit in units:
            total = sum(self.points[unit].values())
            self.on_card(unit, ScoresAgreed(total=total), on=NOTICE_DAY)

    def forward(self, unit, document, **more) -> int:
        paper = {"code": "412", "document": document, "kind": "PHE_BINH", "units": [unit], **more}
        batch = ReprimandBatchForwarded(
            month="2024-11", sent_on=date(2024, 11, 26), documents=[paper]
        )
        return self.add("reprimand/2024/2024-11", batch)

    def quotas(self, on=REVIEW_DAY, replaces=None, **numbers):
        quotas = [{"cluster": "C1", "level": level, "number": n} for level, n in numbers.items()]
        issued = AnnualGuidanceIssued(quotas=quotas, replaces=replaces, document=PAPER)
        self.add("guidance/2024", issued, on)

    # The journal and the regulations of a reckoning

    def streams(self, prefix, until=None):
        return tuple(sorted(stream for stream in self.known if stream.startswith(prefix)))

    def histories(self, streams, until=None, *, whole=False):
        return {stream: tuple(self.known.get(stream, ())) for stream in streams}

    def for_season(self, season, day):
        return self.rules

    def by_id(self, _):
        return self.rules

    def successors(self, *_):
        return {}

    def reckoning(self):
        return Reckoning(self, self, Cut(self.position))

    def record(self, cluster="C1"):
        return cluster_record(self.reckoning(), "2024", cluster, LAST)

    def whole(self):
        return season_record(self.reckoning(), "2024", LAST)

    def sent(self):
        read = self.reckoning()
        return [
            one
            for code in self.whole().clusters
            for one in comparable_self_scores(read, "2024", code, LAST)
        ]

    def signals(self):
        read = self.reckoning()
        return signals_in(read, season_record(read, "2024", LAST))

    def strength(self, find, of=None):
        """Return the strength of the only signal of a kind, by default in C1; None if there is none."""
        signals = list(find(self.record() if of is None else of))
        assert len(signals) <= 1
        return signals[0].strength if signals else None
