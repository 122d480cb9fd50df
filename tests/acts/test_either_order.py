"""Any two types of events that set one thing are entered in both orders (ADR 66)."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from contextlib import contextmanager
from datetime import date
from itertools import product
from typing import NamedTuple

import pytest

from ledger.acts.act import ACTIONS
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Layer
from ledger.journal.cut import Cut
from ledger.kernel.events import STREAMS, TOPICS
from ledger.kernel.refusals import Conflict, NotAllowed, Refused
from ledger.kernel.values import LAST_POSITION
from ledger.questions.awarding.award_register import award_register
from tests.acts.conftest import (
    ADMIN,
    COUNCIL,
    CRITERIA,
    DISTRICT,
    HEAD,
    STANDING,
    A,
    Office,
    lines,
    member,
)
from tests.acts.dated_papers import (
    CANCEL,
    CONDITION,
    CONFERENCE,
    GRANT,
    INSPECT,
    NOMINATE,
    PAPER_DAY,
    PROSECUTE,
    TODAY,
    UNRATE,
    WITHDRAW,
    B,
    C,
    Entry,
    adjust,
    assess,
    dec,
    deduct,
    determine,
    entry,
    forward,
    graded,
    guide,
    open_findings,
    paper,
    rate,
    revise,
    void,
)
from tests.conftest import standing

CLERK = "C"
"""Only the standing body may put the older before the later one, and does."""
SAME = "="
"""Both are accepted, and the order makes no difference."""
STAGE = "S"
"""The older is refused, mostly by the stage, and the result is right without it."""
INSERTED = "I"
"""The older is put before the later one in their stream."""
BOTH = "B"
"""The older is refused, since it would make the later one impossible; the refusal names both.
One of the two is wrong, and is voided."""
WAITS = "W"
"""The stage forbids the later one as the first."""


class Row(NamedTuple):
    """A type of event: the entries that record it on the older and on the later day.

    `outcomes` has a word for each row of the thing, in order: what happens if that is typed first
    though it is later. Its letters are for the start that this row `needs`, then for the other's.
    """

    outcomes: str
    older: Entry
    later: Entry | None = None
    needs: Sequence[Entry] = ()


class Thing(NamedTuple):
    """The stream, what is compared of its state, what all rows need, and the rows by topic."""

    stream: str
    result: Callable | None
    needs: Sequence[Entry | Callable]
    rows: dict[str, Row]


def two(one, field, older, later):
    return one.but(**{field: older}), one.but(**{field: later})


def state(office, stream):
    return STREAMS[stream.partition("/")[0]].folded(stream, office.stand.journal.history(stream))


def last(field):
    """Read what no state keeps: the field of the last valid event that has it."""
    return lambda of: [vars(r.facts)[field] for r in of.past if field in vars(r.facts)][-1:]


def level(office):
    cut = Cut(LAST_POSITION, PAPER_DAY.get())
    rating = office.stand.ledger.state(PartyRating, "2024", f"DB-{A}", until=cut).rating
    return rating and rating.level


def verified(office):
    office.verified(A)
    office.rated(A)


def locking(decision):
    """Return a decision of the council, before which the cluster agrees the card if it has not."""

    def figures(office):
        day = PAPER_DAY.get()
        if office.card(A).stage == "REVIEW":
            office.put("scorecard.complete-review", HEAD, **office.of(A))
            entry("cluster.agree-scores", HEAD, meeting=office.prepared(), cards=[{"unit": A}]).put(
                office
            )
        PAPER_DAY.set(day)
        return decision.given["lines"](office)

    return decision.but(lines=figures)


def take(n):
    return deduct(n).but(amount=5, points=None, seen=None)


def give_back(n):
    return entry(
        "scorecard.reverse-reprimand", HEAD, amount=5,
        withdrawal=lambda o: state(o, "reprimand/2024/T12").withdrawn.get(f"VB{n}", 1),
    )  # fmt: skip


AWARD, CARD, CONDUCT = (f"{kind}/2024/{A}" for kind in ("award", "scorecard", "conduct"))
RATING, DISPUTE, MEETING = f"party-rating/2024/DB-{A}", "dispute/2024/YK", "meeting/2024/TK"
PROPOSE = entry("award.propose", COUNCIL)
BALLOT = entry("award.record-ballot", STANDING, members=15, present=15)
RECEIVE = entry("award.receive-file", STANDING, items=["BCTT"], people=9, women=1)
EXCEPT = entry(
    "conduct.approve-exception", STANDING, inspection="TT", authority="UBND TP", on_behalf_of="TP"
)
ISSUE = entry("criteria.issue", HEAD, group="CHUNG", bonus_inside=True)
BY_HEAD = [c | {"scored_by": "HEAD"} if c["code"] == "I.3" else c for c in CRITERIA]
RAISED = [
    lambda o: o.agreed(A),
    entry("dispute.raise", member(A), code="YK", kind="SCORE", criterion="I.3", level=None),
]
ESCALATE, REOPEN = entry("dispute.escalate", HEAD), entry("dispute.reopen", member(A))
SETTLE = entry("dispute.settle", HEAD, outcome="giữ nguyên")
RULE = entry("dispute.decide", COUNCIL, outcome="STANDS", reasons="đúng quy định")
PLAN = entry("meeting.propose", HEAD, meeting="TK", kind="YEAREND", on_day=dec(28))
RATED = [rate("EXCELLENT")]
SHARE = entry("report-sharing.agree", ADMIN)
SUBMIT = entry("scorecard.submit", member(A), lines=lines())
SCORE = entry("scorecard.score", HEAD, criterion="I.3", points="75", documents=[paper(None)])
ADOPT = entry(
    "year.adopt-document", HEAD, kind="REGULATION",
    replaces=lambda o: max(state(o, "year/2024/C1").positions_in_force("REGULATION"), default=None),
)  # fmt: skip

THINGS = {
    "award nomination": Thing(AWARD, lambda a: a.nominated, [CONFERENCE], {
        "nominated": Row("C", *two(NOMINATE, "level", "CITY_FLAG", "CITY_MERIT")),
    }),
    "award proposal": Thing(AWARD, lambda a: a.proposals, [], {
        "proposed": Row("B WS", PROPOSE),
        "proposal-returned": Row(
            "WS B", entry("award.return-proposal", DISTRICT, proposed_by="COUNCIL"), needs=[PROPOSE]),
    }),
    "award decision": Thing(AWARD, lambda a: a.status("CITY_FLAG"), [], {
        "decided": Row("I WS", *two(GRANT, "outcome", "DEFERRED", "REFUSED")),
        "cancelled": Row("WS B", CANCEL, needs=[GRANT]),
    }),
    "award review": Thing(AWARD, None, [verified, GRANT], {
        "review-flagged": Row("I W=", determine("370", "I.1"), determine("110", "I.2")),
        "review-closed": Row("IS =", entry("award.close-review", COUNCIL), needs=[determine("70")]),
    }),
    "award ballot": Thing(AWARD, last("in_favour"), [], {
        "ballot-recorded": Row("I", *(
            BALLOT.but(results=[{"unit": A, "in_favour": n}]) for n in (5, 15))),
    }),
    "award publication": Thing(AWARD, last("last_day"), [], {
        "published": Row("I", *two(
            entry("award.publish", STANDING, first_day=dec(1)), "last_day", dec(2), dec(20))),
    }),
    "award standards": Thing(AWARD, last("standards"), [], {
        "standards-found": Row("I", *(
            entry("award.find-standards", STANDING, standards=[{"standard": "Điều 26", "met": met}])
            for met in (False, True))),
    }),
    "award file": Thing(AWARD, lambda a: a.has_file("CITY_FLAG") and last("missing")(a), [], {
        "file-received": Row("I WI WI", *two(RECEIVE, "women", 2, 3)),
        "file-found-incomplete": Row("IS I I", *two(
            entry("award.find-file-incomplete", STANDING), "missing", ["dấu"], ["ảnh"]), [RECEIVE]),
        "file-returned": Row("IS B B", entry("award.return-file", STANDING), needs=[RECEIVE]),
    }),
    "conduct exception": Thing(CONDUCT, lambda c: not c.inspections["TT"].exception, [INSPECT], {
        "deferral-exception-approved": Row("B WS", EXCEPT),
        "deferral-exception-revoked": Row(
            "WS B", EXCEPT._replace(act="conduct.revoke-exception"), needs=[EXCEPT]),
    }),
    "conduct attribution": Thing(CONDUCT, lambda c: c.prosecutions["KT"].counts_for, [PROSECUTE], {
        "attributed": Row("B", *two(entry("conduct.attribute", COUNCIL, code="KT"), "to", B, C)),
    }),
    "conduct replacement": Thing(CONDUCT, lambda c: [*c.replacements], [], {
        "condition-replaced": Row("I", assess("GOOD"), assess("COMPLETED")),
    }),
    "conduct condition": Thing(f"conduct/2026/{A}", lambda c: c.confirmed[CONDITION][0], [graded], {
        "conditions-confirmed": Row("I", *two(
            entry("conduct.confirm-conditions", STANDING, season="2026"),
            "applies", [], [CONDITION])),
    }),
    "council kept from": Thing("council/HD", lambda c: c.kept_from, [], {
        "ledger-kept-from": Row("S", entry(
            "council.keep-ledger-from", STANDING, council="HD", kept_from="2024-01-01")),
    }),
    "criteria criteria": Thing("criteria/2024/C1/CHUNG", lambda c: c.sets[max(c.sets)].criteria, [], {
        "set-issued": Row("S", *two(ISSUE, "criteria", BY_HEAD, CRITERIA[:-1])),
    }),
    "dispute offer": Thing(DISPUTE, last("points"), RAISED, {
        "position-stated": Row("C", *two(
            entry("dispute.state-position", HEAD, statement="đề xuất"), "points", "70", "72")),
    }),
    "dispute ending": Thing(DISPUTE, lambda d: d.stage, RAISED, {
        "disagreement-settled": Row("B B WS WS", SETTLE),
        "disagreement-withdrawn": Row("B B WB WS", entry("dispute.withdraw", member(A))),
        "council-decision-issued": Row("WS BS B WS", RULE, needs=[ESCALATE]),
        "disagreement-reopened": Row("WS WS WS B", REOPEN, needs=[SETTLE]),
    }),
    "dispute hearing": Thing(DISPUTE, lambda d: (d.stage, d.is_with_council), RAISED, {
        "disagreement-escalated": Row("S WS WS", ESCALATE),
        "disagreement-sent-back": Row("WS B WS", entry(
            "dispute.send-back", COUNCIL, question="làm rõ", due=dec(31)), needs=[ESCALATE]),
        "disagreement-reopened": Row("WS WS B", REOPEN, needs=[SETTLE]),
    }),
    "dispute ballot": Thing(DISPUTE, last("ballot"), [*RAISED, ESCALATE], {
        "ballot-recorded": Row("I", *two(
            entry("dispute.record-ballot", COUNCIL, motion={"outcome": "STANDS"}), "ballot",
            *({"members": 9, "votes_for": n, "votes_against": 9 - n} for n in (2, 8)))),
    }),
    "grade grade": Thing(f"grade/2026/{A}", lambda g: g.decided.grade, [graded], {
        "decided": Row("I", *two(
            entry("grade.decide", COUNCIL, season="2026"), "grade", "TOT", "XUAT-SAC")),
    }),
    "guidance guidance": Thing("guidance/2024", lambda g: g.quotas, [], {
        "issued": Row("I", guide(1), guide(3)),
    }),
    "guidance tie": Thing("guidance/2024", last("units"), [guide(1)], {
        "tie-decided": Row("I", *two(entry("guidance.decide-tie", COUNCIL), "units", [A, B], [B, A])),
    }),
    "meeting proposal": Thing(MEETING, lambda m: m.proposed_for, [], {
        "proposed": Row("I", *two(PLAN, "on_day", dec(28), dec(29))),
    }),
    "meeting concurrence": Thing(MEETING, lambda m: m.agreed_for, [PLAN], {
        "council-concurrence-given": Row("I I", *two(
            entry("meeting.concur", COUNCIL, meeting="TK"), "on_day", dec(28), dec(29))),
        "concurrence-withheld": Row("I =", entry(
            "meeting.withhold", COUNCIL, meeting="TK", outcome="REFUSED")),
    }),
    "meeting host": Thing(MEETING, lambda m: m.host, [PLAN], {
        "arranged": Row("I", *two(entry("meeting.arrange", HEAD, meeting="TK"), "host", B, C)),
    }),
    "meeting delegates": Thing(MEETING, last("delegates"), [CONFERENCE], {
        "attendance-detailed": Row("I", *two(
            entry("meeting.detail-attendance", HEAD, meeting="TK"), "delegates",
            *([{"unit": A, "came": [came], "right": True}] for came in ("LEADER", "OTHER")))),
    }),
    "party-rating rating": Thing(RATING, lambda r: r.rating and r.rating.level, [], {
        "recorded": Row("B WS WS", rate("GOOD"), rate("COMPLETED")),
        "revised": Row("WS I I", *(
            revise(lambda o: level(o) or "EXCELLENT", to) for to in ("GOOD", "COMPLETED")), RATED),
        "cancelled": Row("WS B B", UNRATE, needs=RATED),
    }),
    "report-sharing sharing": Thing("report-sharing/1", lambda s: s.agreed, [], {
        "agreed": Row("S S", SHARE),
        "withdrawn": Row("S S", entry("report-sharing.withdraw", ADMIN)),
    }),
    "scorecard self-score": Thing(CARD, lambda c: (c.stage, c.own), [], {
        "self-score-submitted": Row("I WC", *two(SUBMIT, "lines", lines(I_3="60"), lines(I_3="65"))),
        "returned": Row("CS B", entry("scorecard.return", HEAD), needs=[SUBMIT]),
    }),
    "scorecard line": Thing(CARD, lambda c: c.figure("I.3", Layer.COUNCIL), [
        ISSUE.but(criteria=BY_HEAD), lambda o: o.reviewing(A),
        forward(*(paper(dec(n)) for n in (1, 2, 3, 4))),
    ], {
        "criterion-scored": Row("B WS WS WS SS", SCORE),
        "criterion-adjusted": Row("WS I I WI S", adjust("41"), adjust("52"), [SCORE]),
        "reprimand-applied": Row("WS I I WI S", take(2), take(3), [SCORE]),
        "reprimand-reversed": Row("WS IS IS I SS", give_back(0), give_back(1), [
            SCORE, deduct(0), deduct(1), WITHDRAW, WITHDRAW.but(code="VB1")]),
        "council-score-determined": Row(
            "WI I I WI I", locking(determine("43")), locking(determine("54")), [SCORE]),
    }),
    "scorecard closure": Thing(CARD, lambda c: (c.stage, c.determined), [verified], {
        "council-score-determined": Row("I I", determine("370", "I.1"), determine("110", "I.2")),
        "closed": Row("I B", entry("scorecard.close", STANDING, outcome="NOT_ASSESSED")),
    }),
    "year self-score deadline": Thing("year/2024/C1", last("self_score_due"), [], {
        "document-adopted": Row("S", *two(ADOPT, "self_score_due", dec(28), dec(29))),
    }),
}  # fmt: skip


def pairs():
    """Return each thing with every ordered pair of the types that set it."""
    setters = defaultdict(list)
    for topic, event in sorted(TOPICS.items()):
        kind, name, _ = topic.split(".")
        for how in event.sets:
            setters[f"{kind} {how.name}"].append(name)
    return [(thing, *pair) for thing, names in setters.items() for pair in product(names, names)]


def test_every_pair_has_its_outcome():
    assert {*pairs()} == {
        (name, older, later)
        for name, thing in THINGS.items()
        for older, row in thing.rows.items()
        for later, _ in zip(thing.rows, row.outcomes.split(), strict=True)
    }


class Trial:
    """An office in which the older and the later paper of a pair can be entered."""

    def __init__(self, stand, thing, older, later):
        self.office, self.thing = Office(stand), thing
        self.year = 2026 if graded in thing.needs else 2024
        self.older = older, thing.rows[older].older, 24
        self.later = later, thing.rows[later].later or thing.rows[later].older, 26

    def enter(self, topic, one, day):
        """Return the receipt, or the refusal."""
        try:
            receipt = one.put(self.office, date(self.year, 12, day))
        except (Refused, NotAllowed, Conflict) as refusal:
            return refusal
        assert topic in [r.topic.split(".")[1] for r in receipt.events]
        return receipt

    def in_order(self):
        """Enter both, and return which were accepted."""
        return [not isinstance(self.enter(*one), Exception) for one in (self.older, self.later)]

    def result(self):
        if self.thing.result is None:  # Flags are worked out on reading.
            return [
                a.review_flagged for a in award_register(self.office.stand.ledger, "2024").awards
            ]
        return self.thing.result(state(self.office, self.thing.stream))

    def findings(self, *codes):
        return open_findings(self.office.stand.ledger, *codes, season=str(self.year))

    def by_clerk(self, topic, one, day):
        """Enter a paper as the standing body does for its author."""
        given = {"source": paper(date(self.year, 12, day))}
        if one.by != STANDING:
            given |= {"on_behalf_of": one.by.body, "represented": one.by.role}
        given = {n: v for n, v in given.items() if n in ACTIONS[one.act].body.model_fields}
        return self.enter(topic, one.but(**given)._replace(by=STANDING), day)

    def later_first(self, accepted):
        """Enter both, go the way that the ledger names, and return the outcome."""
        if isinstance(first := self.enter(*self.later), Exception):
            assert self.in_order() == accepted
            return WAITS
        second = self.enter(*self.older)
        needs_clerk = isinstance(second, Exception) and any(
            words in second.says for words in ("Chỉ Thường trực", "thì phải dẫn văn bản")
        )
        if isinstance(second := self.by_clerk(*self.older) if needs_clerk else second, Exception):
            if "không còn ghi được" not in second.says:
                return STAGE
            # A second attribution also changes the unit that the first one named.
            assert not all(accepted) or self.older[0] == "attributed", second.says
            assert any(f"sự kiện số {r.position})" in second.says for r in first.events)
            void(first.events[0].position).put(self.office)
            assert self.in_order() == accepted
            return BOTH
        if needs_clerk:
            return CLERK
        if second.events[0].inserted_at:
            return INSERTED
        return SAME


@pytest.mark.rotates(parts=10)
@pytest.mark.parametrize(("name", "older", "later"), pairs())
def test_either_order_leads_to_the_result_of_the_days(postgres, template, name, older, later):
    thing, outcome = THINGS[name], ""
    own, other = thing.rows[older].needs, thing.rows[later].needs

    @contextmanager
    def after(start):
        with standing(postgres, template) as stand:
            stand.ledger.today = lambda: TODAY
            trial = Trial(stand, thing, older, later)
            for step in (*thing.needs, *start):
                step(trial.office) if callable(step) else step.put(trial.office, dec(22))
            yield trial
            assert trial.findings() == []

    for start in [own] if own == other else [own, other]:
        with after(start) as trial:
            accepted, right = trial.in_order(), trial.result()
            assert accepted[0] or start is not own, trial.enter(*trial.older)
        with after(start) as trial:
            outcome += trial.later_first(accepted)
            assert trial.result() == right, outcome
    assert outcome == thing.rows[older].outcomes.split()[[*thing.rows].index(later)]
