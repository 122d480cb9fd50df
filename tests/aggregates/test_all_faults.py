"""Every decision tells all that is wrong with it at once, each fault with its place and its clause.

`ALL` sends each decision two or more faults that are independent of each other. `ALONE` holds those
that can have no two. Every decision stands in one of them (`tests/architecture/test_rows.py`).
"""

from datetime import date
from decimal import Decimal
from typing import Any, get_args

import pytest

import ledger.acts  # noqa: F401 — makes every kind of stream known
from ledger.aggregates.body import BodyKind
from ledger.aggregates.cluster import MemberMove
from ledger.aggregates.dispute import Ballot, DisputeMatter, Vote
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.grade import GradeByRules, UnitGrade
from ledger.aggregates.inquiry import Inquiries
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.log import Log
from ledger.aggregates.meeting import Attendance, Delegates, MeetingKind
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.objection import EntryObjected, Objections
from ledger.aggregates.organisation import Share
from ledger.aggregates.reading_pass import PassIssued, ReadingPasses
from ledger.aggregates.results import ResultYear, UnitResults
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.scorecard import Adjustment, ScoringEntry, Withdrawal
from ledger.aggregates.unit import UnitRegistered
from ledger.kernel.actors import Role
from ledger.kernel.events import Chronicle, EnteredInError, Event
from ledger.kernel.refusals import Conflict, Refused
from ledger.rulebook.regulation import regulation
from tests.aggregates import cards
from tests.aggregates import test_award as award
from tests.aggregates import test_award_procedure as procedure
from tests.aggregates import test_body as body
from tests.aggregates import test_cluster as cluster
from tests.aggregates import test_complaint as complaint
from tests.aggregates import test_conduct as conduct
from tests.aggregates import test_criteria as criteria
from tests.aggregates import test_dispute as dispute
from tests.aggregates import test_guidance as guidance
from tests.aggregates import test_log as log
from tests.aggregates import test_meeting as meeting
from tests.aggregates import test_paper as paper
from tests.aggregates import test_party_organisation as organisation
from tests.aggregates import test_party_rating as rating
from tests.aggregates import test_reprimand as reprimand
from tests.aggregates import test_season as season
from tests.aggregates import test_unit as unit
from tests.aggregates import test_year as year
from tests.given import SOMEBODY, Given, given

BEFORE, DAY = date(2023, 5, 1), date(2024, 7, 1)
PAPER = cluster.DECISION
NOTHING: dict[str, Any] = {"document": None, "reason": None}
TWICE = (Share(code="PX05"), Share(code="PX05"))
HELD = meeting.held(5, 4, quorate=True)
CITED = reprimand.paper(units=("WA", "WA"), document=reprimand.ref(on=date(2024, 11, 30)))
WITHDRAWAL = Withdrawal((9,), ((cards.BATCH, "VB1"),))
TWO_VOTES = [Vote(member="p-1", opinion="FOR")] * 2 + [Vote(member="p-2", opinion="FOR")] * 2
PASS = PassIssued(number=1, pass_sha256="0" * 64, until=DAY, name="Excel")
TOO_MANY = Ballot(members=1, votes_for=2, votes_against=0, abstained=0, in_writing=3)

# fmt: off
ALL: dict[str, list[tuple[Given[Any], Any, str]]] = {
    # Scorecards
    "Scorecard.submit": [(
        cards.card(), cards.submit({**cards.FULL, "I.1": "601", "P.1": "5"}),
        "lines/0/points B.I; lines/5/points B.I",
    )],
    "Scorecard.record_missing_self_score": [(
        cards.card(),
        lambda c: c.record_missing_self_score(reason=None, on=date(2024, 12, 5), due=date(2024, 12, 5)),
        "on B.II.1; reason B.II.1",
    )],
    "Scorecard.explain": [(
        cards.card(*cards.OPENED), lambda c: c.explain("X.9", explanation=None, request=1),
        "criterion B.I; explanation B.II.2",
    ), (
        cards.card(*cards.OPENED), lambda c: c.explain("I.1", explanation=None, request=1),
        "explanation B.II.2; request B.II.2",
    )],
    "Scorecard.agree": [(
        cards.card(*cards.REVIEWED),
        lambda c: c.agree(meeting="m", quorate=False, unsettled=["X.8", "X.9"]),
        "meeting A.I.3; unsettled/0 B.I; unsettled/1 B.I",
    )],
    "Scorecard.determine": [(
        cards.card(*cards.AGREED), lambda c: c.determine({}, seen={}, **NOTHING),
        "document B.II.3; reason B.II.3; lines B.II.3",
    )],
    "Scorecard.close": [(
        cards.card(*cards.OPENED), lambda c: c.close("CARRIED", reason=None),
        "reason B.II.3; successor A.I.1",
    )],
    "Scorecard.adjust": [(
        cards.card(*cards.OPENED), cards.adjust(points="601", seen="1", reason=None, documents=()),
        "seen B.II.2; points B.I; reason B.II.2; documents B.II.2",
    )],
    "Scorecard.adjust_all": [(
        cards.card(*cards.OPENED), lambda c: c.adjust_all([
            Adjustment("X.9", Decimal(1), Decimal(1), "rà soát", (PAPER,)),
            Adjustment("I.1", Decimal(601), Decimal(590), "rà soát", (PAPER,)),
        ]),
        "lines/0/criterion B.I; lines/1/points B.I",
    )],
    "Scorecard.score_all": [(
        cards.card(*cards.OPENED), lambda c: c.score_all([
            ScoringEntry("X.9", Decimal(1), "WH"), ScoringEntry("II.1", Decimal(601), "WH"),
        ]),
        "lines/0/criterion B.I; lines/1/points B.I",
    )],
    "Scorecard.apply_reprimand": [(
        cards.card(*cards.OPENED), cards.apply(points="1", seen="5"),
        "seen B.II.2; points B.I; points C.3-2",
    )],
    "Scorecard.reverse_reprimand": [(
        cards.card(*cards.OPENED, cards.APPLIED), lambda c: c.reverse_reprimand(
            Decimal(-11), seen=Decimal(0), withdrawal=WITHDRAWAL, withdrawn=cards.REPRIMAND,
            document=PAPER, reason=None,
        ),
        "seen B.II.2; points B.I; points C.3-2; reason C.3-2",
    )],
    "Scorecard.request_explanation": [(
        cards.card(*cards.OPENED), lambda c: c.request_explanation("X.9", reason=None),
        "criterion B.I; reason B.II.2",
    )],
    # Awards
    "Award.nominate": [(
        award.award(award.NOMINATED), award.nominate(meeting=None, quorate=False),
        "meeting A.II.3.3; level A.II.3.3",
    ), (
        award.award(award.NOMINATED), award.nominate(quorate=False),
        "meeting A.I.3; level A.II.3.3",
    )],
    "Award.propose": [(
        award.award(award.PROPOSED), award.propose(document=None),
        "document B.II.3; level B.II.3",
    )],
    "Award.return_proposal": [(
        award.award(award.PROPOSED), procedure.give_back(**NOTHING),
        "document B.II.3; reason B.II.3",
    )],
    "Award.decide": [(
        award.award(*award.GRANTED), award.decide(document=None),
        "document B.II.3; level B.II.3",
    )],
    "Award.close_review": [(
        award.award(*award.GRANTED), lambda a: a.close_review("CITY_FLAG", reason=None),
        "level B.III.1.1; reason B.III.1.1",
    )],
    "Award.cancel": [(
        award.award(*award.GRANTED), award.cancel(**NOTHING),
        "document B.III.1.1; reason B.III.1.1",
    )],
    "Procedure.record_ballot": [(
        award.award(), procedure.ballot(20, members=3, present=4, document=None),
        "members B.III.1.1; in_favour B.III.1.1; document B.III.1.1",
    )],
    "Procedure.publish": [(
        award.award(), procedure.publish("2024-12-20", "2024-12-19", document=None),
        "last_day B.III.1.1; document B.III.1.1",
    )],
    "Procedure.find_standards": [(
        award.award(), procedure.standards(procedure.BEST, procedure.BEST, document=None),
        "standards/1 B.III.1.1; document B.III.1.1",
    )],
    "Procedure.receive_file": [(
        award.award(), procedure.receive(items=["A", "A"], women=2, people=1),
        "items/1 B.III.3; women B.III.3",
    )],
    "Procedure.return_file": [(
        award.award(procedure.receive()(award.state())),
        lambda a: a.procedure.return_file("CITY_FLAG", **NOTHING),
        "document B.III.3; reason B.III.3",
    )],
    "Award.return_file": [(
        award.award(procedure.receive()(award.state())),
        lambda a: a.return_file("CITY_FLAG", **NOTHING),
        "document B.III.3; reason B.III.3",
    )],
    # Disagreements and complaints
    "Dispute.raise_disagreement": [(
        dispute.dispute(),
        dispute.raise_(DisputeMatter(raised_by="WA", kind="SCORE"), None, claimed=Decimal(1), figure=Decimal(1)),
        "unit A.I.3; criterion A.I.3; claimed A.I.3; reason A.I.3",
    )],
    "Dispute.record_ballot": [(
        dispute.dispute(*dispute.TO_COUNCIL), lambda d: d.record_ballot(votes=TWO_VOTES),
        "votes/1 A.I.3; votes/3 A.I.3",
    )],
    "Dispute.send_back": [(
        dispute.dispute(*dispute.TO_COUNCIL),
        lambda d: d.send_back(question=None, due=None, on=date(2024, 12, 23)),
        "question A.I.3; due A.I.3",
    )],
    "Dispute.decide": [(
        dispute.dispute(*dispute.TO_COUNCIL), lambda d: d.decide(
            [dispute.EFFECT, dispute.EFFECT], document=None, reasons=None, outcome="STANDS",
            ballot=TOO_MANY,
        ),
        "document A.I.3; ballot/members A.I.3; ballot/in_writing A.I.3; effects/1 A.I.3; "
        "effects A.I.3; reasons A.I.3",
    )],
    "Complaint.receive": [(
        complaint.complaint(), lambda c: c.receive(
            complaint.OF_PERSON, received_on=BEFORE, known_on=DAY,
        ),
        "complainant; known_on; content",
    )],
    "Complaint.complain_again": [(
        complaint.complaint(*complaint.DONE), lambda c: c.complain_again(received_on=BEFORE),
        "received_on; content",
    )],
    "Complaint.refuse": [(
        complaint.complaint(complaint.RECEIVED), lambda c: c.refuse(
            "UBQ", "OTHER_LISTED", **NOTHING
        ),
        "provision; reason; document",
    )],
    "Complaint.declare_complex": [(
        complaint.complaint(*complaint.TAKEN_UP), lambda c: c.declare_complex(
            None, on=date(2026, 7, 1), reason=None
        ),
        "reason; ground",
    )],
    "Complaint.decide": [(
        complaint.complaint(*complaint.TAKEN_UP),
        lambda c: complaint.settle(c, document=None, reasons=None),
        "reasons; document",
    )],
    # Reprimands, conduct, matters
    "ReprimandBatch.forward": [(
        reprimand.batch(), reprimand.forward(CITED, CITED, nil=True),
        "nil C.3-2; documents/1 C.3-2; documents/0 C.3-2; documents/0 C.3-2; documents/1 C.3-2; "
        "documents/1 C.3-2; documents/1 C.3-2",
    )],
    "ReprimandBatch.withdraw": [(
        reprimand.batch(reprimand.forwarded(reprimand.paper())),
        lambda b: b.withdraw("VB1", **NOTHING),
        "document C.3-2; reason C.3-2",
    )],
    "Conduct.approve_exception": [(
        conduct.conduct(conduct.opened()), conduct.approve(**NOTHING),
        "document B.III.1.2-4; reason B.III.1.2-4",
    )],
    "Conduct.revoke_exception": [(
        conduct.conduct(conduct.opened(), conduct.EXCEPTED), conduct.revoke(**NOTHING),
        "document B.III.1.2-4; reason B.III.1.2-4",
    )],
    "Conduct.record_discipline": [(
        conduct.conduct(conduct.DISCIPLINED),
        conduct.discipline(person=None, document=None, offence_from=DAY, offence_to=BEFORE),
        "code B.III.1.2-5+2; person B.III.1.2-5+2; offence_to B.III.1.2-5+2; "
        "document B.III.1.2-5+2",
    )],
    "Conduct.annul_discipline": [(
        conduct.conduct(conduct.DISCIPLINED), conduct.annul(**NOTHING),
        "document B.III.1.2-5+2; reason B.III.1.2-5+2",
    )],
    "Conduct.record_prosecution": [(
        conduct.conduct(conduct.INVESTIGATED), conduct.prosecute(person=None, document=None),
        "code B.III.1.2-5+2; person B.III.1.2-5+2; document B.III.1.2-5+2",
    )],
    "Conduct.attribute": [(
        conduct.conduct(conduct.DISCIPLINED), conduct.attribute(unit="WA", **NOTHING),
        "unit B.III.1.2-5+2; document B.III.1.2-5+2; reason B.III.1.2-5+2",
    )],
    "Conduct.find_shortcoming": [(
        conduct.conduct(conduct.FOUND), conduct.find(ground=None, document=None),
        "code B.III.1.2-3; ground B.III.1.2-3; document B.III.1.2-3",
    )],
    "Conduct.withdraw_shortcoming": [(
        conduct.conduct(conduct.FOUND), conduct.withdraw(**NOTHING),
        "document B.III.1.2-3; reason B.III.1.2-3",
    )],
    "Conduct.replace_condition": [(
        conduct.conduct(conduct.REPLACED), conduct.replace_condition(**NOTHING),
        "code B.III.1.2-2; document B.III.1.2-2; reason B.III.1.2-2",
    )],
    "Conduct.withdraw_replacement": [(
        conduct.conduct(conduct.REPLACED), conduct.withdraw_replacement(**NOTHING),
        "document B.III.1.2-2; reason B.III.1.2-2",
    )],
    "Conduct.confirm_conditions": [(
        conduct.conduct(), lambda c: c.confirm_conditions({"A": "a"}, ["B"], **NOTHING),
        "applies/0 B.III.1.2; reason B.III.1.2",
    )],
    "Conduct.record_deep_review": [(
        conduct.conduct(conduct.REVIEWED), conduct.review(result=None, document=None),
        "code C.4; result C.4; document C.4",
    )],
    # Clusters and their year
    "Cluster.establish": [(
        cluster.cluster(cluster.ESTABLISHED), lambda c: c.establish(
            "Cụm số 1", kind="CUM", council="HD", from_day=DAY, document=None
        ),
        "code A.I.1; document A.I.1",
    )],
    "Cluster.rename": [(
        cluster.cluster(cluster.ESTABLISHED), lambda c: c.rename(
            "Cụm số 1", from_day=cluster.START, document=None
        ),
        "name A.I.1; from_day A.I.1; document A.I.1",
    )],
    "Cluster.dissolve": [(
        cluster.cluster(*cluster.THREE), lambda c: c.dissolve(
            to_day=DAY, document=None, moves=[MemberMove(unit="PX09", cluster="CUM2")]
        ),
        "moves/0 A.I.1; document A.I.1",
    )],
    "Cluster.admit": [(
        cluster.cluster(*cluster.THREE), lambda c: c.admit("PX01", from_day=DAY, document=None),
        "from_day A.I.1; document A.I.1",
    )],
    "Cluster.leave": [(
        cluster.cluster(*cluster.THREE), lambda c: c.leave("PX09", to_day=DAY, document=None),
        "to_day A.I.1; document A.I.1",
    )],
    "Cluster.introduce": [(
        cluster.cluster(*cluster.THREE), lambda c: c.introduce(
            "PX09", "HEAD", season="2025", on=DAY, quorate=False
        ),
        "unit A.I.2; meeting A.I.3",
    )],
    "Cluster.assign": [(
        cluster.cluster(*cluster.LED), lambda c: c.assign(
            "PX09", "HEAD", from_day=DAY, season="2024"
        ),
        "unit A.I.2; from_day A.I.2",
    )],
    "Cluster.hand_over": [(
        cluster.cluster(*cluster.LED), lambda c: c.hand_over(
            "PX09", "HEAD", from_day=DAY, reason=None
        ),
        "reason A.I.2; unit A.I.2",
    )],
    "Cluster.delegate": [(
        cluster.cluster(*cluster.LED), lambda c: c.delegate(
            "PX03", "PX01", scope=None, from_day=DAY, to_day=None, document=None
        ),
        "from_day A.II.2.2; deputy A.II.2.2; scope A.II.2.2; to_day A.II.2.2; document A.II.2.2",
    )],
    "ClusterYear.adopt": [(
        year.year(year.ADOPTED), year.adopting(
            document=None, signers=["PX01"], self_score_due=BEFORE, adopted_on=DAY,
            session=year.SESSION._replace(quorate=False),
        ),
        "document A.II.1.1; signers A.II.1.2; self_score_due A.II.1.1; replaces A.II.1.1; "
        "adopted_on A.II.1.1; meeting A.I.3",
    )],
    "ClusterYear.spread": [(
        year.year(year.REGISTERED), lambda y: y.spread(1, ["PX01", "PX02", "PX02"]),
        "units/2 A.II.1.3; units A.II.1.3",
    )],
    "ClusterYear.appraise": [(
        year.year(), lambda y: y.appraise(["PX01", "PX01"], council="HD", document=None),
        "units/1 A.II.2.1.c; document A.II.2.1.c",
    )],
    "ClusterYear.hold_activity": [(
        year.year(), lambda y: y.hold_activity(
            "Hội thi", held_on=DAY, took_part=["PX01", "PX02", "PX02"], stayed_away=["PX03", "PX01"]
        ),
        "took_part/2 A.II.3.N-1; stayed_away/1 A.II.3.N-1",
    )],
    "Meeting.hold": [(
        meeting.meeting(), lambda m: m.hold(
            MeetingKind.PREPARATORY, cluster="CUM1", held_on=DAY, ended_on=BEFORE,
            attendance=Attendance(["PX01", "PX02"], ["PX02"], "PX01"), quorum_of=(2, 3),
        ),
        "ended_on B.II.4; chair A.I.3",
    )],
    "Meeting.record_delegates": [(
        meeting.meeting(HELD), lambda m: m.record_delegates(
            [Delegates("PX01", ["HEAD"]), Delegates("PX09")], head=None, council_observer=False
        ),
        "delegates/0/right B.II.4; delegates/1 B.II.4",
    )],
    "Meeting.explain_absence": [(
        meeting.meeting(HELD), lambda m: m.explain_absence("PX01", reason=None),
        "unit A.II.2.3.d; reason A.II.2.3.d",
    )],
    # Criteria, season, guidance
    "CriteriaSet.issue": [(
        criteria.table(criteria.ISSUED), lambda c: c.issue(
            criteria.draft(units=("PX01", "PX01")), regulation=criteria.REGULATION
        ),
        "units/1 B.I; reason B.I",
    )],
    "CriteriaSet.mark_not_applicable": [(
        criteria.table(criteria.issued(not_applicable="RESCALE", units=("PX01",))),
        lambda c: c.mark_not_applicable("PX02", "X.9", reason=None),
        "unit B.I; criterion B.I; reason B.I",
    )],
    "Season.open": [(
        season.season(season.OPENED), season.opening(DAY, BEFORE), "season; ends_on",
    )],
    "Season.report_results": [(
        season.season(season.OPENED), lambda s: s.report_results(
            [], [], to="UBQ", sent_on=DAY, document=None
        ),
        "document C.2-2; clusters C.2-2",
    )],
    "UnitGrade.decide": [(
        given(UnitGrade, stream="grade/2024/PX01"),
        lambda g: g.decide("TOT", regulation(), GradeByRules(), document=None),
        "grade B.II.3; document B.II.3",
    )],
    "Objections.object_to": [(
        given(Objections, EntryObjected(entry=7), stream="objection/PX01"),
        lambda o: o.object_to(7, reason=None), "entry; reason",
    )],
    "Inquiries.ask": [(
        given(Inquiries, stream="inquiry/2024/PX01"),
        lambda i: i.ask(None, about="PX01", on=DAY, due=BEFORE), "question; due",
    )],
    "Inquiries.answer": [(
        given(Inquiries, stream="inquiry/2024/PX01"),
        lambda i: i.answer(7, None, on=DAY), "inquiry; answer",
    )],
    "IssuedRegulation.issue": [(
        given(IssuedRegulation, stream="regulation/ha-dong-2024"),
        lambda r: r.issue(regulation(), "", council=None, document=None),
        "text; document",
    )],
    "Guidance.issue": [(
        guidance.guidance(), guidance.issue(document=None, quotas=[guidance.FLAGS] * 2),
        "document B.III.2; quotas/1 B.III.2",
    )],
    "Guidance.decide_tie": [(
        guidance.guidance(), lambda g: g.decide_tie("C1", "CITY_FLAG", ["PX01"], **NOTHING),
        "level B.III.2; units B.III.2; document B.III.2; reason B.III.2",
    )],
    # The party
    "PartyRating.record": [(
        rating.rating(rating.rated()),
        rating.record(status="OFFICIAL", covers=("WA", "WA"), document=None),
        "seen C.4; document C.4; covers B.III.1.2-2",
    )],
    "PartyRating.revise": [(
        rating.rating(rating.OFFICIAL),
        lambda r: r.revise("GOOD", seen="EXCELLENT", rated_by="Quận ủy", **NOTHING),
        "seen C.4; level C.4; document C.4; reason C.4",
    )],
    "PartyRating.certify_coverage": [(
        rating.rating(rating.OFFICIAL),
        lambda r: r.certify_coverage(["WA"], certified_by="Quận ủy", document=None),
        "document B.III.1.2-2; units B.III.1.2-2",
    )],
    "PartyRating.cancel": [(
        rating.rating(rating.OFFICIAL), lambda r: r.cancel(**NOTHING), "document C.4; reason C.4",
    )],
    "UnitResults.record": [(
        given(UnitResults, stream="results/WA"),
        lambda r: r.record(ResultYear(2099), "AWARD", None, document=None, on=DAY),
        "year; name; document",
    )],
    "PartyOrganisation.cover": [(
        organisation.organisation(organisation.REGISTERED, organisation.OWN),
        lambda o: o.cover("PX01", from_day=DAY, own=False),
        "from_day B.III.1.2-2; certificate B.III.1.2-2",
    )],
    # Registers
    "Unit.rename": [(
        unit.unit(unit.REGISTERED), lambda u: u.rename(
            "UBND phường Mẫu 01", from_day=BEFORE, document=None
        ),
        "name A.I.1; from_day A.I.1; document A.I.1",
    )],
    "Unit.dissolve": [(
        unit.unit(unit.REGISTERED), lambda u: u.dissolve(
            to_day=BEFORE, document=None, successors=["PX01"]
        ),
        "to_day A.I.1; successors A.I.1; document A.I.1",
    )],
    "Unit.divide": [(
        unit.unit(unit.REGISTERED), lambda u: u.divide(to_day=BEFORE, shares=TWICE, document=PAPER),
        "to_day A.I.1; transfers A.I.1; continuing A.I.1",
    )],
    "Unit.inherit": [(
        unit.unit(unit.REGISTERED), lambda u: u.inherit(
            from_day=BEFORE, shares=TWICE, document=PAPER
        ),
        "transfers A.I.1; transfers A.I.1",
    )],
    "Body.register": [(
        body.body(body.REGISTERED), lambda b: b.register(
            "Văn phòng", kind=BodyKind.OFFICE, from_day=DAY, under="VP"
        ),
        "code; under",
    )],
    "Body.rename": [(
        body.body(body.REGISTERED), lambda b: b.rename(body.REGISTERED.name, from_day=BEFORE),
        "name; from_day",
    )],
    "RoleBinding.grant": [(
        given(RoleBinding, stream="role/p-1"),
        lambda r: r.grant("PX01", Role.HEAD, from_day=DAY, to_day=BEFORE),
        "role A.I.2; to_day",
    )],
    "NameRegister.erase": [(
        given(NameRegister, stream="name-register/HD"),
        lambda r: r.erase("p-1", known=True, erased=False, law=None, **NOTHING),
        "law; reason; document",
    )],
    "ErasureRegister.order": [(
        given(ErasureRegister, stream="erasure/HD"), lambda r: r.order(
            [1, 2], erasable=[], units=[], law=None, document=None, approver=SOMEBODY, by=SOMEBODY
        ),
        "positions/0; positions/1; law; document; approver",
    )],
    "PaperRegister.replace_paper": [(
        paper.papers(paper.RECALLED), paper.replaced(by=paper.FULL, form="REPORT", reason=None),
        "document; replacement; replacement_form; reason",
    )],
    "PaperRegister.correct": [(
        paper.papers(paper.RECALLED), lambda p: p.correct(paper.FULL, None, reason=None),
        "document; letter; reason",
    )],
    "PaperRegister.recall": [(
        paper.papers(paper.RECALLED), lambda p: p.recall(paper.FULL, None, reason=None),
        "document; recall; reason",
    )],
    "Log.replace_key": [(
        given(Log, stream="log/1"), log.replace("không phải khóa", log.FIRST, **NOTHING),
        "app; reason; document",
    )],
    "Log.recover_key": [(
        given(Log, stream="log/1"), lambda s: s.recover_key("không phải khóa", lost="x", **NOTHING),
        "app; reason; document",
    )],
    "Log.confirm_clock": [(
        given(Log, stream="log/1"), lambda s: s.confirm_clock(first=None, last=9, reason=None, head=5),
        "reason; first; last",
    )],
    "Log.begin_successor": [(
        given(Log, stream="log/1"), lambda s: s.begin_successor(
            log.LogGap("so.vi-du", 9, "gốc", (), "2024-12-01"), origin="o", log="k", **NOTHING
        ),
        "reason; document",
    )],
    "ReadingPasses.issue": [(
        given(ReadingPasses, PASS, stream="reading-pass/1"),
        lambda p: p.issue(PASS.pass_sha256, name="Excel", until=date(2026, 7, 3), today=DAY),
        "until; pass_sha256",
    )],
    "Chronicle.correct_name": [(
        given(Chronicle, UnitRegistered(name="Tổ 5", from_day=DAY), stream="unit/T5"),
        lambda c: c.correct_name(1, "Tổ 5", reason=None),
        "name; reason",
    )],
    "Chronicle.declare_error": [(
        given(Chronicle, paper.RECALLED, EnteredInError(position=1), stream="paper/2024"),
        lambda c: c.declare_error(1, reason=None),
        "reason; position",
    )],
}
# fmt: on

ALONE = {
    "nothing can be wrong with it": """
        Accounts.link Award.end_nomination Inquiries.volunteer_reason Scorecard.flag_recomputation Scorecard.recompute
        Scorecard.group_adjustment
    """,
    "one rule at most": """
        Accounts.unlink CalendarFeed.issue CalendarFeed.revoke Cluster.end_delegation
        ClusterYear.give_opinion ClusterYear.register ClusterYear.report ClusterYear.report_agreed
        Conduct.open_inspection Evidence.provide EvidenceBundles.make Log.begin Matters.open
        Cluster.establish_earlier Unit.register_earlier ReadingPasses.revoke
        ReportSharing.agree ReportSharing.withdraw
        Meeting.propose NameRegister.record_name Unit.register Council.establish RoleBinding.end
    """,
    "the stage first, then one rule": """
        Award.find_file_incomplete Award.flag_review Cluster.end_leadership Complaint.accept
        Complaint.hold_dialogue
        Complaint.send Complaint.withdraw Conduct.advance_prosecution Conduct.complete_remediation
        Conduct.conclude_inspection Conduct.end_prosecution Council.end_standing_body
        CriteriaSet.carry_over_exemptions
        CriteriaSet.report Body.end_binding Dispute.escalate Dispute.freeze_hearing_file
        Dispute.notify_decision Dispute.reopen Dispute.reserve_opinion Dispute.settle Dispute.state_position
        Dispute.withdraw
        Matters.conclude Meeting.concur Meeting.record_content Meeting.withhold_concurrence PartyOrganisation.end_coverage
        PartyOrganisation.register Procedure.find_file_incomplete Scorecard.answer_explanation
        Scorecard.complete_review Scorecard.confirm_changes Scorecard.notify Scorecard.open_review
        UnitResults.cancel Scorecard.send_back Scorecard.verify Season.close
    """,
    "each rule is asked only where the one before it is kept": """
        Body.bind ClusterYear.introduce ClusterYear.remind
        Council.keep_ledger_from Council.name_standing_body Meeting.arrange Scorecard.score Season.adopt
        Scorecard.with_group_figures
    """,
    "the same decision as a unit's": "Body.dissolve Body.divide Body.inherit",
}
"""Decisions that never have two independent faults, by why."""


def events_in(hint: object) -> bool:
    """Tell whether a type is that of events, alone or in a sequence."""
    if isinstance(hint, type) and issubclass(hint, Event):
        return True
    return any(events_in(part) for part in get_args(hint))


@pytest.mark.parametrize(
    ("state", "decision", "expected"),
    [pytest.param(*row, id=name) for name, rows in ALL.items() for row in rows],
)
def test_all_that_is_wrong_is_told_at_once(state, decision, expected):
    with pytest.raises((Refused, Conflict)) as refusal:
        decision(state.state)
    faults = refusal.value.errors
    assert "; ".join(f"{'/'.join(map(str, f.path))} {f.under or ''}".strip() for f in faults) == (
        expected
    )
    assert refusal.value.under == faults[0].under
