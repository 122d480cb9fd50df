"""An honest year of which an office enters a few papers, in memory, with its truth."""

from collections import namedtuple
from decimal import Decimal
from functools import partial
from random import Random
from types import SimpleNamespace

from ledger.acts.awarding.award_flags import step_verdict
from ledger.aggregates.award import Award
from ledger.aggregates.award import procedure_events as steps
from ledger.aggregates.conduct import InspectionOpened, ShortcomingFound
from ledger.aggregates.guidance import AnnualGuidanceIssued, QuotaTieDecided
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.inspection.signals.award_against_rules import award_against_rules_signals
from ledger.questions.answer import CutTold
from ledger.questions.awarding.award_register import quotas_and_awards
from ledger.questions.awarding.unit_result import unit_result_in
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.finding_kinds import kind_by_code
from ledger.questions.working_year.findings import findings
from ledger.rulebook.case import Facts, Inspection
from ledger.rulebook.eligibility import assess
from tests.inspection.signals.seasons import LAST, PAPER, Played
from tests.rulebook import oracle

Case = namedtuple("Case", "total rating trouble", defaults=["EXCELLENT", None])  # noqa: PYI024
GRANT = "GRANT"
TROUBLES = {
    "shortcoming": ShortcomingFound(code="T", kind="LIMITATION", document=PAPER),
    "inspection": InspectionOpened(
        code="T", body="Thanh tra", signs_of_violation=True, opened_on=LAST
    ),
}
PLAIN_STEPS = {
    "NO_FILE": partial(steps.FileReceived, received_on=LAST, items=[]),
    "NO_STANDARDS": partial(
        steps.StandardsFound, standards=[{"standard": "Điều 26", "met": True}], met=True
    ),
    "NOT_PUBLISHED": partial(steps.NominationPublished, first_day=LAST, last_day=LAST),
    "NO_BALLOT": partial(
        steps.AwardBallotRecorded,
        voters="COUNCIL",
        members=9,
        present=9,
        in_favour=9,
        needed=8,
        met=True,
    ),
}


class FewPapers(Played):
    """Agreed totals, ratings, troubles and a quota paper. Tied units rank in the order given."""

    def __init__(self, rules, quotas, **cases):
        self.scale = scale_of(rules)
        super().__init__(rules, str(self.scale), **{u: case.total for u, case in cases.items()})
        self.cases, self.numbers = cases, quotas
        self.agree_on(*cases)
        for unit, (_, rating, trouble) in cases.items():
            rated = PartyRatingRecorded(
                level=rating, status="OFFICIAL", rated_by="DISTRICT_COMMITTEE", as_of=LAST,
                covers=[unit], document=PAPER,
            )  # fmt: skip
            self.add(f"party-rating/2024/DB-{unit}", rated)
            if trouble:
                self.add(f"conduct/2024/{unit}", TROUBLES[trouble])
        lines = [{"cluster": "C1", "level": level, "number": n} for level, n in quotas.items()]
        paper = AnnualGuidanceIssued(quotas=lines, dossier_deadline=LAST, document=PAPER)
        self.add("guidance/2024", paper)
        self.ranked = sorted(cases, key=lambda unit: -cases[unit].total)
        totals = [case.total for case in cases.values()]
        for level in (
            quotas if (tied := [u for u in cases if totals.count(cases[u].total) > 1]) else ()
        ):
            self.add(
                "guidance/2024",
                QuotaTieDecided(cluster="C1", level=level, units=tied, document=PAPER),
            )

    def events_at(self, positions, **_):
        return [r for history in self.known.values() for r in history if r.position in positions]

    # The truth

    def meets(self, unit, level):
        """Tell whether a unit meets an award's conditions; the oracle knows the shipped ones."""
        total, rating, trouble = self.cases[unit]
        inspections = (Inspection(signs_of_violation=True, status="OPEN"),) * (
            trouble == "inspection"
        )
        facts = Facts(level, Decimal(total), rating, inspections=inspections, scale=self.scale)
        headline, _, merit, *_ = (
            oracle.judge(facts) if self.rules.is_shipped else assess(facts, self.rules)
        )
        return merit == level and headline != "DEFERRED"

    def due(self):
        """Return what each unit gets. Without numbers, the office gives one of the last two awards each."""
        places = self.numbers or dict.fromkeys(self.rules.requestable[-2:], 1)
        ladder, first = [*self.rules.rank], oracle.allot(self.ranked, places, self.meets)
        rule = self.rules.shortcoming.get("LIMITATION")

        def is_left(unit, level):
            if not rule or self.cases[unit].trouble != "shortcoming":
                return self.meets(unit, level)
            return (
                first[unit]
                and ladder.index(level) >= ladder.index(first[unit]) + self.rules.downgrade.steps
            )

        return oracle.allot(self.ranked, places, is_left)

    # The steps, by the code of their absence

    def take(self, step, unit, level):
        read = self.reckoning()
        award, of = read.state(Award, "2024", unit), {"document": PAPER, "rules": self.rules}
        if step in PLAIN_STEPS:
            return self.add(award.stream, PLAIN_STEPS[step](level=level, document=PAPER))
        kept = SimpleNamespace(expect_complete=lambda **_: None)  # nothing is deleted in memory
        desk = SimpleNamespace(
            ledger=SimpleNamespace(
                journal=self, regulations=self, state=read.state, states=read.states, cache=kept
            ),
            mandate=SimpleNamespace(on=LAST, dated=True), scope=self,
        )  # fmt: skip
        of["verdict"] = step_verdict(
            desk, "2024", unit, level, nominates=step == "NOT_NOMINATED"
        ).then
        decide = {
            "NOT_NOMINATED": partial(
                award.nominate, level, meeting="meeting/2024/TK", quorate=True
            ),
            "NOT_PROPOSED": partial(award.propose, level, "COUNCIL"),
            GRANT: partial(award.decide, "GRANTED", level, authority=self.rules.grantor(level)),
        }[step]
        return self.add(award.stream, decide(**of), on=LAST)

    def grant(self, awards, entered=()):
        for step in *entered, GRANT:
            for unit in filter(awards.get, awards):
                self.take(step, unit, awards[unit])
        return self

    # The answers

    def results(self):
        read, at = (
            self.reckoning(),
            CutTold(position=self.position, recorded_at="2024-12-31T00:00:00Z"),
        )
        return {unit: unit_result_in(read, at, "2024", unit) for unit in self.cases}

    def register(self):
        return quotas_and_awards(self.reckoning(), "2024", self.rules.id)[1]

    def findings(self):
        found = findings(cluster_dossier(self.reckoning(), "2024", "C1", LAST))
        return [f for f in found if kind_by_code(f.code).code == "AWARDS" and not f.cured_on]

    def accusations(self):
        """Return reader, unit and code of all that is held against anybody."""
        return {
            *(
                ("register", row.unit, fault.code)
                for row in self.register()
                for fault in row.faults
            ),
            *(("finding", f.unit, f.code) for f in self.findings() if not f.only_unrecorded),
            *(("signal", *s.units, s.signal) for s in award_against_rules_signals(self.record())),
            *(("result", u, "UNDUE") for u, r in self.results().items() if "nhưng theo" in r.says),
        }


def scale_of(rules):
    return rules.scale.total if isinstance(rules.scale.total, Decimal) else Decimal(100)


def invented(rules, quotas, seed):
    """Return a year of six units around the thresholds, two of them tied."""
    rng = Random(seed)  # noqa: S311 — seeded
    shares = rng.sample([690, 800, 845, 850, 880, 895, 900, 905, 930, 945, 960], 5)
    cases = {
        unit: Case(
            scale_of(rules) * share / 1000,
            rng.choice(["EXCELLENT"] * 5 + ["GOOD", "GOOD", "COMPLETED"]),
            rng.choice([None] * 5 + ["shortcoming", "shortcoming", "inspection"]),
        )
        for unit, share in zip("ABCEFG", [*shares, shares[0]], strict=True)
    }
    return FewPapers(rules, quotas, **cases)
