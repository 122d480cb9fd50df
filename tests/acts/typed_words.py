"""A year in which a word of its own is typed into each erasable field of each act."""

import re
from collections import defaultdict
from hashlib import sha256

import psycopg

from ledger.acts.act import ACTIONS
from ledger.acts.required_fields import Needed
from ledger.kernel.events import TOPICS
from ledger.kernel.fields import example_of
from tests.acts import conftest as known
from tests.acts.conftest import CRITERIA, PAPER, STANDING, UNITS, lines, member
from tests.acts.dated_papers import graded

A, B, C, D, E, F, G = UNITS
ERASABLE = {topic.rpartition(".")[0]: kind.erasable for topic, kind in TOPICS.items()}
WORD = "<word>"
TODAY = "2024-12-20"
_BY_ROLE = {by.role: by for by in vars(known).values() if isinstance(by, known.Actor)}
_USUAL = {
    "season": "2024", "cluster": "C1", "council": "HD", "group": "CHUNG", "unit": A, "units": [A],
    "criterion": "I.3", "level": "CITY_FLAG", "organisation": f"DB-{A}", "body": "TTQ",
    "to_day": TODAY, "from_day": TODAY, "on_day": TODAY, "known_on": TODAY, "authority": "UBQ",
}  # fmt: skip


def erasable_in(act):
    """Return the names under which an act's body can have erasable fields."""
    own = {field for topic in ACTIONS[act].records for field in ERASABLE[topic]}
    return (own | {"reason", "content"}) & ACTIONS[act].body.model_fields.keys()


def stored_words(owner, pattern):
    """Return the tables that have each match of a pattern, in any schema, as text or bytes."""
    tables = defaultdict(set)
    with psycopg.connect(owner) as connection:
        connection.execute("set bytea_output = escape")
        for table in all_tables(connection):
            for (row,) in connection.execute(f"select t::text from {table} t"):
                for word in re.findall(pattern, row):
                    tables[word].add(table)
    return tables


def all_tables(connection):
    query = "select schemaname || '.' || tablename from pg_tables where schemaname !~ '^(pg|information)_'"
    return {table for (table,) in connection.execute(query)}


class Typist:
    """Puts acts. A needed field that is not given gets a usual value, the last code or its example."""

    def __init__(self, office):
        self.office, self.usual, self.papers = office, dict(_USUAL), 0
        self.words = {}
        """The act and field into which each word was typed."""

    def __call__(self, act, by=None, **given):
        action = ACTIONS[act]
        body = dict.fromkeys(sorted(erasable_in(act)), WORD) | given
        for name, field in action.body.model_fields.items():
            if field.is_required() or any(type(mark) is Needed for mark in field.metadata):
                self.papers += 1
                usual = self.usual.get(name, example_of(field))
                if "DocumentRef" in str(field.annotation):
                    usual = {"printed": f"QĐ {self.papers}/QĐ-UBND"}
                body.setdefault(name, f"M{self.papers}" if name == "code" else usual)
        self.usual["code"] = body.get("code", self.usual.get("code"))
        body = {name: self.usual.get(name, self.usual["code"]) for name in action.parameters} | body
        by = by or _BY_ROLE.get(action.may[0].role) or member(body.get("unit", A))
        if by == STANDING and act.startswith("conduct.") and "confirm" not in act:
            body["on_behalf_of"] = "UBQ"
        body = {name: self._worded(value, act, name) for name, value in body.items()}
        return self.office.put(act, by, **body).events[0].position

    def _worded(self, value, *place):
        if isinstance(value, dict):
            return {name: self._worded(one, *place) for name, one in value.items()}
        if isinstance(value, list):
            return [self._worded(one, *place) for one in value]
        if value == WORD:
            self.words[value := f"kin{len(self.words)}tu"] = place
        return value


def scoring(put):
    table = {"not_applicable": "RESCALE", "bonus_inside": True, "document": PAPER}
    put("criteria.issue", criteria=CRITERIA, **table)
    put("criteria.mark-not-applicable", unit=G, criterion="II.4")
    by_office = [c | {"scored_by": "VP"} if c["code"] == "P.1" else c for c in CRITERIA]
    put("criteria.issue", criteria=by_office, **table)
    own = lines()
    put("scorecard.miss", unit=G)
    put("scorecard.close", unit=G, outcome="NOT_ASSESSED", document=PAPER)
    sent = put(
        "scorecard.submit",
        STANDING,
        on_behalf_of=A,
        document=PAPER,
        lines=own,
        notes=[{"criterion": "I.3", "note": WORD}],
    )
    sheets = [line | {"unit": unit, "note": WORD} for unit in (B, C, D, E, F) for line in own]
    put("cluster.submit-scores", lines=sheets, document=PAPER)
    put("scorecard.return", unit=F)
    put("scorecard.close", unit=F, outcome="NOT_ASSESSED", document=PAPER)
    put("cluster.open-reviews")
    put("scorecard.score", known.OFFICE, criterion="P.1", points="0")
    put(
        "cluster.score",
        known.OFFICE,
        lines=[{"unit": u, "criterion": "P.1", "points": "0"} for u in (B, C, D, E)],
    )
    put("scorecard.request-explanation")
    put("scorecard.answer-explanation", explanation=put("scorecard.explain"), accepted=True)
    put("scorecard.adjust", points="60", seen="75", documents=[PAPER])
    corrects = {"position": sent, "reason": WORD}
    put(
        "scorecard.submit",
        STANDING,
        on_behalf_of=A,
        document=PAPER,
        lines=lines(I_1="379"),
        notes=[],
        corrects=corrects,
    )
    cuts = [{"unit": u, "criterion": "I.3", "points": "70", "seen": "75"} for u in (B, C)]
    put("cluster.adjust", lines=cuts, documents=[PAPER])
    paper = {
        "code": "PB",
        "document": {"printed": "9/UBND-VP", "date": "2024-11-05"},
        "units": [A],
        "kind": "PHE_BINH",
    }
    put("reprimand.forward", batch="T11", month="2024-11", documents=[paper])
    put(
        "scorecard.apply-reprimand",
        batch="T11",
        document="PB",
        criterion="II.4",
        points="18",
        seen="20",
    )
    withdrawal = put("reprimand.withdraw", batch="T11", code="PB")
    put("scorecard.reverse-reprimand", withdrawal=withdrawal, points="20", seen="18")


def disagreeing(put):
    claim = {"kind": "SCORE", "unit": A, "criterion": "I.3", "claimed": "75"}
    put("dispute.raise", **claim)
    put("dispute.withdraw")
    put("dispute.raise", **claim)
    put("dispute.state-position")
    put("dispute.settle", points="62", documents=[PAPER])
    put("dispute.reopen")
    put("dispute.reserve")
    put("dispute.escalate", document=PAPER)
    put("dispute.send-back", due="2024-12-25")
    put("dispute.escalate", document=PAPER)
    put("cluster.complete-reviews")
    put("meeting.propose", meeting="TK", kind="YEAREND", cluster="C1")
    put("meeting.withhold", meeting="TK", outcome="CHANGES_ASKED")
    put("meeting.propose", meeting="TK", kind="YEAREND", cluster="C1")
    put("meeting.concur", meeting="TK")
    escalated = put.usual["code"]
    put("dispute.raise", code="YK", kind="RANKING", unit=C)
    settled = [{"dispute": "YK", "outcome": WORD}]
    held = {"chair": B, "attendance": [{"unit": unit, "came": ["SECTION"]} for unit in UNITS[:5]]}
    cut = {"unit": B, "criterion": "I.3", "points": "69", "seen": "70"}
    cards = [{"unit": unit} for unit in UNITS[:5]]
    put(
        "cluster.hold-preparatory",
        meeting="TB",
        lines=[cut],
        cards=cards,
        settled=settled,
        items=["PLEDGE_SIGNED"],
        **held,
    )
    put("meeting.explain-absence", meeting="TB", unit=F)
    put("meeting.record-content", meeting="TB", items=["MOVEMENT_LAUNCHED"])
    ballot = {"members": 5, "votes_for": 4, "votes_against": 1}
    put("dispute.record-ballot", dispute=escalated, ballot=ballot)
    put("dispute.decide", dispute=escalated, effects=[cut | {"unit": A, "seen": "62"}])
    put("cluster.verify-scores", STANDING, document=PAPER)
    put("scorecard.determine", lines=[{"criterion": "I.2", "points": "119", "seen": "120"}])
    for unit in UNITS:
        put.office.rated(unit)
    put("guidance.issue", quotas=[{"cluster": "C1", "level": "GOV_FLAG", "number": 1}])
    put("dispute.raise", kind="RANKING", unit=E)
    put("dispute.escalate", document=PAPER)
    put("dispute.decide", order=[E, D, F], ballot=ballot, outcome="ACCEPTED")
    put("guidance.decide-tie", level="GOV_FLAG", units=[D, E, F])
    put("cluster.hold-conference", meeting="TK", items=["PLEDGE_SIGNED"], **held)


def awarding(put):
    put("award.receive-file")
    put("award.find-file-incomplete")
    put("award.return-file")
    put("award.propose")
    put("award.return-proposal", proposed_by="COUNCIL")
    line = {"unit": D, "level": "CITY_FLAG", "reason": WORD}
    put("award.propose-all", lines=[line])
    put("award.decide-all", lines=[line | {"outcome": "GRANTED"}])
    decided = put("award.decide", outcome="GRANTED", level="CITY_MERIT")
    put("party-rating.revise", level="COMPLETED", seen="EXCELLENT")
    put("award.close-review", level="CITY_MERIT")
    put("party-rating.cancel")
    for ending in ("refuse", "withdraw", "accept"):
        put("complaint.receive", STANDING, against=decided)
        put(f"complaint.{ending}", STANDING if ending == "withdraw" else known.CITY)
    for step in ("declare-complex", "hold-dialogue", "decide"):
        put(f"complaint.{step}", known.CITY)
    put("complaint.complain-again", STANDING)
    put("award.cancel", level="CITY_MERIT")
    earlier = {"unit": A, "year": "2020", "kind": "NOTHING"}
    put("results.cancel", result=put("results.record", lines=[earlier], document=PAPER))


def inspecting(put):
    put("conduct.open-inspection", signs_of_violation=True)
    for act in (
        "approve-exception", "revoke-exception", "conclude-inspection", "record-prosecution",
        "record-deep-review", "find-shortcoming", "withdraw-shortcoming",
    ):  # fmt: skip
        put(f"conduct.{act}")
    put("conduct.record-discipline", code="KL", offence_unit=B)
    put("conduct.attribute", code="KL", to=B)
    put("conduct.annul-discipline")
    put("conduct.replace-condition", level="GOOD")
    put("conduct.withdraw-replacement")
    put("inquiry.answer", inquiry=put("inquiry.ask"))
    put("event.declare-error", STANDING, position=put("evidence.provide"))
    put("evidence-bundle.make", unit=A)
    for act in ("correct", "replace", "recall"):
        put(f"paper.{act}", units=[A])


def working(put):
    model = put("year.register-model")
    put("year.introduce-model", model=model)
    put("year.spread-model", model=model, units=[B])
    for act in (
        "urge",
        "remind",
        "remind-all",
        "adopt-document",
        "give-opinion",
        "report",
        "appraise",
    ):
        put(f"year.{act}")
    put("event.object", member(A), entry=put("year.report-unit", STANDING, on_behalf_of=A))
    put("year.hold-activity", took_part=[A])
    put("season.report-results", to="UBQ")
    put("reading-pass.issue", name=WORD, until="2025-01-20", pass_sha256=sha256().hexdigest())
    put("event.correct-name", STANDING, position=put("unit.register"), name="Phường Mới")
    put(
        "cluster.end-delegation",
        delegation=put("cluster.delegate", deputy=C, to_day="2024-12-31", season="2024"),
        season="2024",
    )
    put("cluster.hand-over-leadership", role="DEPUTY", season="2024")
    put("cluster.end-leadership", role="DEPUTY", season="2024")
    put("party-organisation.end-coverage")
    put("role.end", **dict(known.FEED))
    put("season.close")


def under_own_rules(put):
    graded(put.office)
    put.usual |= {"season": "2026", "to_day": "2026-12-31"}
    put("matter.open")
    put("matter.conclude")
    put("conduct.confirm-conditions", alike=[B])
    put("grade.decide", grade="TOT")
    put("grade.decide-all", lines=[{"unit": A, "grade": "XUAT-SAC", "reason": WORD}])
    put("criteria.clone", from_season="2026", from_group="CHUNG", group="RIENG", units=[G])
    put("body.end-binding", body="PNV")
    put("council.end-standing-body", body="PNV")


YEAR = (scoring, disagreeing, awarding, inspecting, working, under_own_rules)
