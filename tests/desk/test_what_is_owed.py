"""Every ending of a disagreement or complaint takes effect, or is a task until it does.

The cases come from the code's own kinds and endings, so one without a row here fails.
"""

from collections.abc import Callable
from datetime import date
from functools import partial
from typing import NamedTuple, get_args

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.aggregates.award import Award
from ledger.aggregates.award.terms import Outcome
from ledger.aggregates.complaint import ComplaintStage, Effect
from ledger.aggregates.dispute import Dispute, Kind
from ledger.aggregates.dispute.terms import DISPUTABLE_EXTERNAL_TOPICS, UNREFERRED
from ledger.aggregates.scorecard import Layer
from ledger.desk.signing import papers
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import Refused
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.ending import ENDINGS, ending_of
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.organising.directory import names_now
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    CRITERIA,
    DISTRICT,
    HEAD,
    INSPECTORATE,
    OFFICE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    Office,
    lines,
    member,
    with_office,
)
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.conftest import built, standing
from tests.desk.debtors import TYPED, Debtors
from tests.exports.documents.test_papers import texts
from tests.pages.clerk import Clerk
from tests.season.turns import somebody_has_the_turn

pytestmark = pytest.mark.slow

TODAY, RIVAL = date(2024, 12, 27), UNITS[3]
OF_A = {"season": "2024", "unit": A}
SIGNED = {**OF_A, "document": PAPER}
FLAG = {**SIGNED, "level": "CITY_FLAG"}
LINE = {"criterion": "I.3"}
POSITION, REOPEN, KEEP = "dispute.state-position", "dispute.reopen", "award.close-review"


def open_card(office):
    """A has 945.50 points, after 2 were deducted for a reprimand; its cluster has one flag."""
    quotas = [
        {"cluster": "C1", "level": level, "number": n}
        for n, level in enumerate(("GOV_FLAG", "CITY_FLAG"))
    ]
    office.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)
    paper = {"printed": "Số 2210/UBND-VP", "date": "2024-11-12"}
    office.put(
        "reprimand.forward", OFFICE, season="2024", batch="T11", month="2024-11",
        documents=[{"code": "VB1", "document": paper, "kind": "PHE_BINH", "units": [A]}],
    )  # fmt: skip
    office.rated(A)
    office.reviewing(A)
    office.put(
        "scorecard.apply-reprimand", HEAD, batch="T11", document="VB1", criterion="II.4",
        points="18", seen="20", **OF_A,
    )  # fmt: skip


def locked_card(office):
    office.put("scorecard.complete-review", HEAD, **OF_A)
    office.put(
        "cluster.agree-scores", HEAD, date(2024, 12, 21), season="2024", cluster="C1",
        meeting=office.prepared(), cards=[{"unit": A}],
    )  # fmt: skip


def granted_award(office):
    office.put("scorecard.verify", STANDING, date(2024, 12, 22), **OF_A)
    office.put("award.decide", CITY, date(2024, 12, 23), outcome="GRANTED", **FLAG)


STARTS = {"open": open_card, "locked": locked_card, "granted": granted_award}
"""Each goes on from the one before."""


def on_each_start(test):
    """Give a test every start. A commit runs all its rows on one of them, and the others rest."""
    return pytest.mark.rotates(parts=len(STARTS))(pytest.mark.parametrize("start", STARTS)(test))


@pytest.fixture
def office(postgres, template, start):
    copies = {"blank": (last := with_office(postgres, template))}
    for name, step in STARTS.items():
        last = copies[name] = built(postgres, last, f"owed_{name}", lambda s, f=step: f(Office(s)))
    with standing(postgres, copies[start]) as stand:
        stand.ledger.today = lambda: TODAY
        yield Debtors(stand)


def points(office, criterion="I.3"):
    return office.card(A).figure(criterion, Layer.COUNCIL)


def holds_flag(office):
    return office.stand.ledger.state(Award, "2024", A).is_granted("CITY_FLAG")


# Disagreements


def conduct(act, by, **given):
    return lambda office: office.put(f"conduct.{act}", by, **given, **SIGNED)


inspect = conduct(
    "open-inspection", INSPECTORATE, code="TT", body="Thanh tra", signs_of_violation=True
)
conclude = conduct(
    "conclude-inspection", INSPECTORATE, inspection="TT", outcome="REMEDIATION_REQUIRED"
)
discipline = conduct(
    "record-discipline", STANDING, code="KL", form="DISMISSAL", leader=True, person="x-1",
    on_behalf_of="UBQ",
)  # fmt: skip
prosecute = conduct(
    "record-prosecution", STANDING, code="KT", stage="INVESTIGATION", person="x-2",
    on_behalf_of="TTT",
)  # fmt: skip
find_fault = conduct("find-shortcoming", COUNCIL, code="HC", kind="LIMITATION", ground="chậm")


def lower_rating(office):
    office.put(
        "party-rating.revise", PARTY, season="2024", organisation=f"DB-{A}", level="GOOD",
        seen="EXCELLENT", rated_by="Quận ủy", document=PAPER, reason="xét lại",
    )  # fmt: skip


def tie(office):
    office.rated(RIVAL)
    office.stand.ledger.today = lambda: date(2024, 12, 21)
    office.verified(RIVAL, II_4="18")
    office.stand.ledger.today = lambda: TODAY


class Row(NamedTuple):
    """A matter, and who owes which acts if the council upholds it; a position declines."""

    debtor: Actor | None
    acts: tuple[str, ...]
    after: tuple[Callable, ...] = ()
    about: dict | None = None
    typed: dict | None = None


ROWS = {
    "SCORE": Row(None, (), about={**LINE, "claimed": "70"}),
    "CRITERION": Row(HEAD, (POSITION, "criteria.issue"), about=LINE),
    "ELIGIBILITY": Row(STANDING, (POSITION,)),
    "RANKING": Row(HEAD, (POSITION, "award.nominate")),
    "NOMINATION": Row(None, (), about={"level": "CITY_FLAG"}),
    "LEADERSHIP": Row(None, (), about={"instead": RIVAL}),
    "OTHER": Row(None, ()),
    "party-rating.recorded": Row(PARTY, ("party-rating.revise", POSITION), typed={"level": "GOOD"}),
    "party-rating.revised": Row(PARTY, ("party-rating.revise", POSITION), (lower_rating,)),
    "reprimand.batch-forwarded": Row(OFFICE, ("reprimand.withdraw", POSITION)),
    "conduct.discipline-recorded": Row(
        STANDING, ("conduct.annul-discipline", POSITION), (discipline,)
    ),
    "conduct.shortcoming-found": Row(
        COUNCIL, ("conduct.withdraw-shortcoming", POSITION), (find_fault,)
    ),
    "conduct.inspection-opened": Row(
        INSPECTORATE, ("conduct.conclude-inspection", POSITION), (inspect,)
    ),
    "conduct.inspection-concluded": Row(
        INSPECTORATE, ("conduct.complete-remediation", POSITION), (inspect, conclude)
    ),
    "conduct.prosecution-recorded": Row(
        STANDING, ("conduct.end-prosecution", POSITION), (prosecute,)
    ),
}
STEPS = {
    "settle": (HEAD, {"outcome": "đã thống nhất"}),
    "withdraw": (member(A), {}),
    "escalate": (HEAD, {"reason": "chưa thống nhất"}),
    "send-back": (COUNCIL, {"question": "Căn cứ nào?", "due": "2024-12-30"}),
    "decide": (COUNCIL, {"outcome": "STANDS", "document": PAPER, "reasons": "đã xét"}),
    "notify": (HEAD, {"addressees": [A]}),
    "reopen": (member(A), {"reason": "có căn cứ mới"}),
}
UPHELD = ("ACCEPTED", "OTHERWISE")
WITHOUT_EFFECT = {
    "SETTLED": (["settle"], None),
    "WITHDRAWN": (["withdraw"], None),
    "STANDS": (["escalate", "decide"], "notify"),
    "OPEN": ([], "withdraw"),
    "SENT_BACK": (["escalate", "send-back"], "settle"),
    "REOPENED": (["settle", "reopen"], "settle"),
}
"""The steps to an ending, and the step that takes it off the head's list."""


def step(office, name, code="YK", **more):
    by, given = STEPS[name]
    return office.put(f"dispute.{name}", by, season="2024", dispute=code, **given | more)


def disagree(office, code="YK", **about):
    about |= {"cluster": "C1", "reason": "chưa đúng", "documents": [PAPER]}
    office.put("dispute.raise", member(A), code=code, **about, **OF_A)


def subject(office, matter):
    """Record what a matter is about, and return how a disagreement names it."""
    for record in ROWS[matter].after:
        record(office)
    if matter not in DISPUTABLE_EXTERNAL_TOPICS:
        return {"kind": matter, **(ROWS[matter].about or {})}
    streams = office.stand.journal.below(f"{matter.partition('.')[0]}/").values()
    [fact] = [r for past in streams for r in past if r.topic.startswith(matter)]
    return {"kind": "ELIGIBILITY", "disputed": fact.position}


def waits_for_head(office, code):
    return any(turn.dispute == code for turn in turns(office.stand.ledger, "2024", HEAD))


def ending(office, code):
    ledger = office.stand.ledger
    return ending_of(ledger.reckoning(), ledger.state(Dispute, "2024", code)).code


def decide_points(office, figure, criterion="I.3", code="YK", outcome="ACCEPTED"):
    line = {"unit": A, "criterion": criterion, "points": figure, "seen": points(office, criterion)}
    receipt = step(office, "decide", code, outcome=outcome, effects=[line])
    assert points(office, criterion) == figure
    return receipt


@on_each_start
@pytest.mark.parametrize("matter", [*get_args(Kind), *DISPUTABLE_EXTERNAL_TOPICS])
def test_every_ending_of_a_disagreement(office, matter, start):
    row, about = ROWS[matter], subject(office, matter)
    before = office.owed(), office.score(A)
    for name in (name for name in (*ENDINGS, "SENT_BACK", "REOPENED") if name not in UPHELD):
        (steps, last), code = WITHOUT_EFFECT[name], name.replace("_", "-")
        disagree(office, code, **about)
        for one in steps:
            step(office, one, code)
        assert ending(office, code) == (name if name in ENDINGS else "OPEN")
        if last:
            assert waits_for_head(office, code), name
            step(office, last, code)
        assert not waits_for_head(office, code), name
        assert (office.owed(), office.score(A)) == before, name

    if matter in {"NOMINATION", "LEADERSHIP", "OTHER"}:
        return  # test_remedies.py upholds these, and a shortcoming
    # The first is declined, which leaves the fact for the second. Starts differ in the order.
    outcomes = UPHELD if start == "locked" and row.debtor else UPHELD[::-1]
    rescoring = "scorecard.adjust" if start == "open" else "scorecard.determine"
    acts = row.acts + ((rescoring,) if matter == "CRITERION" else ())
    outcomes = ("OTHERWISE",) if matter == "conduct.shortcoming-found" else outcomes
    for code, way in zip(outcomes, (acts.index(POSITION) if acts else 0, 0), strict=False):
        disagree(office, code, **about)
        step(office, "escalate", code)
        if row.debtor:
            step(office, "decide", code, outcome=code)
            somebody_has_the_turn("2024", office.stand)
            office.pay(
                row.debtor, acts, way, None if way else row.typed, dispute=code, code="REFERRED"
            )
            # The lower rating takes the place of a flag that is already granted.
            loses = (matter, start, way) == ("party-rating.recorded", "granted", 0)
            left = [debt.code for debt in office.owed(dispute=code)]
            assert left == (["PLACE_LOST"] if loses else [])
            assert bool(declined(office, code)) == bool(way)
        else:
            with pytest.raises(Refused):
                step(office, "decide", code, outcome=code)
            decide_points(office, 70 if code == "ACCEPTED" else 72, code=code, outcome=code)
        assert ending(office, code) == code
        assert waits_for_head(office, code)
        step(office, "notify", code)
        assert not waits_for_head(office, code)
    office.pay_all()


@pytest.mark.parametrize(("start", "way"), [("locked", 0), ("locked", 1), ("granted", 0)])
def test_a_tie_that_a_decision_leaves_open(office, way):
    tie(office)
    disagree(office, kind="RANKING")
    step(office, "escalate")
    step(office, "decide", outcome="ACCEPTED")
    office.pay(
        COUNCIL,
        ("guidance.decide-tie", REOPEN),
        way,
        None if way else {"units": [f"Phường {A}", f"Phường {RIVAL}"]},
        dispute="YK",
    )


@pytest.mark.parametrize("start", ["locked"])
def test_a_tie_that_the_decision_orders(office):
    tie(office)
    disagree(office, kind="RANKING")
    step(office, "escalate")
    step(office, "decide", outcome="ACCEPTED", order=[A, RIVAL])
    assert office.owed() == []


@pytest.mark.parametrize(("start", "way"), [("locked", 0), ("granted", 1)])
def test_a_reprimand_whose_whole_deduction_is_returned(office, way):
    disagree(office, kind="SCORE", criterion="II.4", claimed="20")
    step(office, "escalate")
    decide_points(office, 20, "II.4")
    office.pay(OFFICE, ("reprimand.withdraw", POSITION), way, dispute="YK")
    office.pay_all()
    assert points(office, "II.4") == 20
    assert bool(declined(office)) == bool(way)
    asks = "” đã làm căn cứ trừ điểm và trả lời Hội đồng."
    assert asks in on_paper(office, PaperKind.DISPUTE_DECISION)


@pytest.mark.parametrize("start", ["locked"])
@pytest.mark.parametrize(
    ("named", "voted", "kept_back", "outcome", "says"),
    [
        ("reprimand", True, 0, "ACCEPTED", "Chấp nhận ý kiến"),
        ("reprimand", False, 0, "ACCEPTED", "Chấp nhận ý kiến"),
        ("reprimand", True, 1, "ACCEPTED", "Chấp nhận ý kiến"),
        ("reprimand", False, 1, "OTHERWISE", "Chấp nhận một phần ý kiến"),
        ("criterion", False, 0, "ACCEPTED", "Chấp nhận ý kiến"),
        ("criterion", False, 1, "OTHERWISE", "Chấp nhận một phần ý kiến"),
    ],
)
def test_returning_a_reprimands_points_accepts_a_complaint_that_claims_no_figure(
    office, named, voted, kept_back, outcome, says
):
    on_line = {"kind": "SCORE", "criterion": "II.4"}
    disagree(
        office, **on_line if named == "criterion" else subject(office, "reprimand.batch-forwarded")
    )
    step(office, "escalate")
    if voted:
        office.put(
            "dispute.record-ballot", COUNCIL, season="2024", dispute="YK", document=PAPER,
            ballot={"members": 5, "votes_for": 5}, motion={"outcome": "ACCEPTED"},
        )  # fmt: skip
    decide_points(office, 20 - kept_back, "II.4", outcome=None)
    state = office.stand.ledger.state(Dispute, "2024", "YK")
    assert (state.outcome, "NOT_AS_VOTED" in state.flaws) == (outcome, False)
    assert f"Kết luận: {says}" in on_paper(office, PaperKind.DISPUTE_DECISION)


@pytest.mark.parametrize("start", ["locked"])
@pytest.mark.parametrize(("change", "outcome"), [(-1, "ACCEPTED"), (1, "OTHERWISE")])
def test_a_rivals_complaint_about_a_reprimand_is_accepted_by_a_cut(office, change, outcome):
    about = subject(office, "reprimand.batch-forwarded") | {"cluster": "C1", "reason": "trừ ít"}
    office.put("dispute.raise", member(RIVAL), code="YK", **about, **OF_A)
    step(office, "escalate")
    decide_points(office, points(office, "II.4") + change, "II.4", outcome=None)
    assert ending(office, "YK") == outcome


@pytest.mark.parametrize("start", ["locked"])
def test_a_referral_that_the_council_did_not_make_is_shown_and_can_be_left_out(office):
    disagree(office, kind="SCORE", criterion="II.4", claimed="20")
    step(office, "escalate")
    made = decide_points(office, 20, "II.4")
    assert any("xem xét lại văn bản" in says and UNREFERRED in says for says in made.notices)
    [effect], corrects = made.events[0].facts.effects, {"position": made.events[0].position}
    step(
        office, "decide", outcome="ACCEPTED", unreferred=True,
        corrects=corrects | {"reason": "Hội đồng không đề nghị"},
        effects=[{"unit": A, "criterion": "II.4", "points": 20, "seen": effect.before}],
    )  # fmt: skip
    assert (office.owed(), points(office, "II.4")) == ([], 20)
    assert "xem xét lại" not in on_paper(office, PaperKind.DISPUTE_DECISION)


@pytest.mark.parametrize("start", ["locked"])
def test_a_decision_without_points_says_that_it_keeps_them(office):
    disagree(office, kind="SCORE", criterion="II.4", claimed="20")
    step(office, "escalate")
    made = step(office, "decide", outcome=None)
    assert any("Hội đồng giữ nguyên điểm" in says for says in made.notices)


@pytest.mark.parametrize("start", ["locked"])
def test_an_accepted_claim_to_a_tie_that_comes_last_is_pointed_out(office):
    tie(office)
    disagree(office, kind="RANKING")
    step(office, "escalate")
    made = step(office, "decide", outcome="ACCEPTED", order=[RIVAL, A])
    assert any("xếp đơn vị đó sau cùng" in says for says in made.notices)


def declined(office, code="YK"):
    return disputes(office.stand.ledger, "2024", code=code).disputes[0].declined


def on_paper(office, kind, about="YK"):
    paper = papers.drawing(office.stand.ledger, "2024").paper(PaperRequest(kind, about))
    return " ".join(texts(paper.parts))


@pytest.mark.parametrize("start", ["locked"])
def test_a_refusal_stands_beside_the_decision_until_the_fact_is_changed(office, thidua):  # noqa: F811
    def told():
        clerk = Clerk(TestClient(office.app))
        session = sessions.begin(office.stand.ledger, STANDING.person)
        clerk.client.cookies.set("thidua-session", session)
        pages = ("disputes", "disputes/YK/hearing", f"units/{A}/scorecard", "reports")
        said = {page: clerk.client.get(f"/seasons/2024/{page}").text for page in pages}
        said["hearing paper"] = on_paper(office, PaperKind.HEARING_PAPER)
        said["year's report"] = on_paper(office, PaperKind.YEAR_REPORT, "C1")
        said["command"] = thidua(office, "dispute", "2024", "YK")[1]
        return {name: "đã trả lời và giữ nguyên xếp loại" in text for name, text in said.items()}

    disagree(office, **subject(office, "party-rating.recorded"))
    step(office, "escalate")
    step(office, "decide", outcome="ACCEPTED")
    assert not declined(office)
    office.put(POSITION, PARTY, season="2024", dispute="YK", statement="Xin giữ nguyên")
    assert all((places := told()).values()), places
    lower_rating(office)
    assert not any((places := told()).values()), places


@pytest.mark.parametrize("start", ["locked"])
def test_the_paper_of_a_decision_has_its_referral_from_the_vote_on(office):
    disagree(office, **subject(office, "party-rating.recorded"))
    step(office, "escalate")
    office.put(
        "dispute.record-ballot", COUNCIL, season="2024", dispute="YK", document=PAPER,
        ballot={"members": 5, "votes_for": 5}, motion={"outcome": "ACCEPTED"},
    )  # fmt: skip
    voted = on_paper(office, PaperKind.DISPUTE_DECISION)
    step(office, "decide", outcome="ACCEPTED")
    body = names_now(office.stand.ledger)[PARTY.body]
    for said in (voted, on_paper(office, PaperKind.DISPUTE_DECISION)):
        assert f"Đề nghị {body} xem xét lại việc" in said
        assert (
            f"và Phường {A} chịu trách nhiệm thi hành Quyết định này./. Như Điều 4; {body};" in said
        )


@pytest.mark.parametrize("start", ["locked"])
def test_paper_and_command_tell_a_corrected_cut_of_another_unit(office, thidua):  # noqa: F811
    office.put(
        "dispute.raise", member(RIVAL), code="YK", kind="SCORE", claimed="70", cluster="C1",
        reason="chấm cao", **LINE, **OF_A,
    )  # fmt: skip
    step(office, "escalate")
    wrong = decide_points(office, 71, outcome="OTHERWISE").events[0].position
    step(
        office, "decide", outcome="OTHERWISE", corrects={"position": wrong, "reason": "gõ nhầm"},
        effects=[{"unit": A, **LINE, "points": 72, "seen": 75}],
    )  # fmt: skip
    bound = f"Phường {RIVAL} và Phường {A} chịu trách nhiệm thi hành"
    assert bound in on_paper(office, PaperKind.DISPUTE_DECISION)
    said = thidua(office, "dispute", "2024", "YK")[1]
    assert any("71" in line and "gõ nhầm" in line for line in said.splitlines()), said


# Points


def setter(start):
    return (HEAD, "scorecard.adjust") if start == "open" else (COUNCIL, "scorecard.determine")


def void(office, by, receipt):
    [change] = [event for event in receipt.events if event.stream == office.card(A).stream]
    office.put("event.declare-error", by, position=change.position, reason="ghi nhầm")


@on_each_start
@pytest.mark.parametrize(("way", "left"), [(0, 70), (1, 75)])
def test_points_of_an_ending_that_are_voided(office, start, way, left):
    by, act = setter(start)
    disagree(office, **subject(office, "SCORE"))
    if start == "open":
        receipt = step(office, "settle", points="70")
    else:
        step(office, "escalate")
        receipt = decide_points(office, 70)
    assert (points(office), office.owed(dispute="YK")) == (70, [])
    void(office, by, receipt)
    office.pay(by, (act, REOPEN), way, dispute="YK")
    office.pay_all()
    assert points(office) == left


@on_each_start
@pytest.mark.parametrize("left", [20, 18])
def test_a_deducted_reprimand_that_is_withdrawn(office, start, left):
    office.put(
        "reprimand.withdraw", OFFICE, season="2024", batch="T11", code="VB1", document=PAPER,
        reason="nhầm đơn vị",
    )  # fmt: skip
    by, act = (HEAD, "scorecard.reverse-reprimand") if start == "open" else setter(start)
    kept = {"amount": "0"} if start == "open" else {"lines.0.points": "18"}
    office.pay(by, (act,), typed=kept if left == 18 else None, code="WITHDRAWAL_UNANSWERED")
    office.pay_all()
    assert points(office, "II.4") == left


def notify(office):
    office.put("scorecard.complete-review", HEAD, **OF_A)
    office.put(
        "cluster.notify-results", HEAD, season="2024", cluster="C1", units=[A],
        addressees=[{"kind": "UNIT", "code": A}],
    )  # fmt: skip


@pytest.mark.parametrize("start", ["open"])
@pytest.mark.parametrize("settled_by", [[notify], [locked_card, granted_award]])
def test_each_of_two_withdrawals_on_one_line_asks_for_its_own_step(office, settled_by):
    paper = {"printed": "Số 2300/UBND-VP", "date": "2024-10-12"}
    office.stand.ledger.today = lambda: date(2024, 12, 21)
    office.put(
        "reprimand.forward", OFFICE, season="2024", batch="T10", month="2024-10",
        documents=[{"code": "VB1", "document": paper, "kind": "PHE_BINH", "units": [A]}],
    )  # fmt: skip
    office.put(
        "scorecard.apply-reprimand", HEAD, batch="T10", document="VB1", criterion="II.4",
        points="16", seen="18", **OF_A,
    )  # fmt: skip
    office.stand.ledger.today = lambda: TODAY
    for settle in settled_by:
        settle(office)
    for batch in ("T10", "T11"):
        office.put(
            "reprimand.withdraw", OFFICE, season="2024", batch=batch, code="VB1", document=PAPER,
            reason="nhầm đơn vị",
        )  # fmt: skip
    office.pay_all()


@pytest.mark.parametrize("start", ["granted"])
@pytest.mark.parametrize("size", [10, 11])
def test_an_ordinary_deduction_for_a_new_reprimand_overrides_no_earlier_decision(office, size):
    def cut(size=1, **cited):
        line = {**LINE, "points": points(office) - size, "seen": points(office)}
        at = office.put(
            "scorecard.determine", COUNCIL, reason="trừ", lines=[line], **cited, **SIGNED
        )
        listed = overrides_in(office.stand.ledger.reckoning(), "2024")
        return any(one.event.act == at.events[0].act for one in listed)

    cut()
    paper = {"printed": "Số 2300/UBND-VP", "date": "2024-12-24"}
    office.put(
        "reprimand.forward", OFFICE, season="2024", batch="T12", month="2024-12",
        documents=[{"code": "VB2", "document": paper, "kind": "PHE_BINH", "units": [A]}],
    )  # fmt: skip
    assert cut(size, reprimands=[{"batch": "T12", "document": "VB2"}]) == (size > 10)
    assert cut()


@on_each_start
@pytest.mark.parametrize("left", [73, 68])
def test_points_that_no_act_bears(office, start, left):
    by, act = setter(start)

    def cut(figure):
        line = {**LINE, "points": figure, "seen": points(office)}
        given = (
            {**line, "documents": [PAPER]} if by is HEAD else {"lines": [line], "document": PAPER}
        )
        return office.put(act, by, reason="thiếu", **given, **OF_A)

    first, _ = cut(70), cut(68)
    void(office, by, first)
    office.pay(
        by,
        (act,),
        typed={"points" if by is HEAD else "lines.0.points": str(left)},
        code="REMAINDER",
    )
    office.pay_all()
    assert points(office) == left


@pytest.mark.parametrize("start", ["blank"])
@pytest.mark.parametrize(("typed", "left"), [(None, 300), ({"lines.0.points": "400"}, 400)])
def test_a_locked_line_that_needs_recomputing(office, typed, left):
    def submit(unit, measured):
        sent = [{"criterion": "I.1", "measured": measured}, *lines()[1:]]
        office.put("scorecard.submit", member(unit), lines=sent, **office.of(unit))

    office.stand.ledger.today = lambda: date(2024, 12, 21)
    rule = {"kind": "quantitative", "formula": "AGAINST_LEADER", "target": "100"}
    office.put(
        "criteria.issue", HEAD, season="2024", cluster="C1", group="CHUNG", bonus_inside=True,
        criteria=[c | {"rule": rule} if c["code"] == "I.1" else c for c in CRITERIA],
        reason="thêm cách tính", document=PAPER,
    )  # fmt: skip
    submit(A, "110")
    office.put("scorecard.open-review", HEAD, **OF_A)
    locked_card(office)
    submit(RIVAL, "120")
    office.pay(COUNCIL, ("scorecard.determine",), typed=typed)
    assert points(office, "I.1") == left


# Awards and complaints


def cancel(office):
    return office.put("award.cancel", CITY, ground="UNLAWFUL_APPRAISAL", reason="sai", **FLAG)


@pytest.mark.parametrize("start", ["granted"])
@pytest.mark.parametrize("answer", ["kept", "cancelled", "restored"])
def test_a_grant_whose_verdict_moved(office, answer):
    find_fault(office)
    [debt] = office.owed()
    if answer == "kept":
        office.follow(debt, COUNCIL, KEEP)
    elif answer == "cancelled":
        office.follow(debt, CITY, "award.cancel")
    else:
        conduct("withdraw-shortcoming", COUNCIL, shortcoming="HC", reason="đã rõ")(office)
    assert (office.owed(), holds_flag(office)) == ([], answer != "cancelled")


UNDER_WAY = {"EMPTY", "RECEIVED", "ACCEPTED", "DECIDED", "SENT"}
"""The other stages are endings; a decided complaint ends by its effect."""
COMPLAINT_ENDINGS = [*(s.value for s in ComplaintStage if s not in UNDER_WAY), *get_args(Effect)]
NOT_UPHELD = ("NOT_ACCEPTED", "WITHDRAWN", "STANDS")
DECIDE_AGAIN = {"AMENDED": ("award.decide",), "CANCELLED": ("award.decide",)}
REDRESS = {
    "GRANTED": {"AMENDED": ("award.cancel", KEEP), "CANCELLED": ("award.cancel",)},
    "REFUSED": DECIDE_AGAIN,
    "DEFERRED": DECIDE_AGAIN,
    "CANCELLATION": DECIDE_AGAIN,
}
"""What the grantor owes, by the decision complained of and the complaint's effect."""


def decided(office, decision):
    """Return the position of such a decision on A's flag."""
    if holds_flag(office):
        if decision == "GRANTED":
            return office.stand.journal.history(Award.stream_id("2024", A))[-1].position
        cancelled = cancel(office)
        if decision == "CANCELLATION":
            return cancelled.position
    elif decision == "CANCELLATION":
        office.granted(A)
        return cancel(office).position
    return office.put("award.decide", CITY, outcome=decision, reason="đã xét", **FLAG).position


def complain(office, against, code="KN"):
    office.put("complaint.receive", member(A), code=code, against=against, known_on=TODAY, **SIGNED)


def end_complaint(office, end, code="KN"):
    put = partial(office.put, season="2024", complaint=code, document=PAPER)
    if end == "NOT_ACCEPTED":
        put("complaint.refuse", CITY, ground="OTHER_LISTED", provision="Đ.11 k.1", reason="đã xét")
    elif end == "WITHDRAWN":
        put("complaint.withdraw", member(A))
    else:
        put("complaint.accept", CITY)
        found = "WRONG" if end == "STANDS" else "RIGHT"
        put("complaint.decide", CITY, found=found, effect=end, reasons="đã xét")
        somebody_has_the_turn("2024", office.stand)
        put("complaint.send", CITY, addressees=[A])


@on_each_start
@pytest.mark.parametrize("decision", [*get_args(Outcome), "CANCELLATION"])
def test_every_ending_of_a_complaint(office, decision):
    against = decided(office, decision)
    for n, end in enumerate(COMPLAINT_ENDINGS):
        against = against or decided(office, decision)
        complain(office, against, f"KN{n}")
        end_complaint(office, end, f"KN{n}")
        assert holds_flag(office) == (decision == "GRANTED")
        if end not in NOT_UPHELD:
            office.pay(CITY, REDRESS[decision][end], says=office.owed()[0].says)
            assert holds_flag(office) == (decision != "GRANTED")
            if (decision, end) == ("GRANTED", "AMENDED"):
                office.pay(CITY, DECIDE_AGAIN[end], complaint=f"KN{n}")
            against = None
        assert office.owed() == []


@pytest.mark.parametrize("start", ["granted"])
def test_a_cancellation_is_prefilled_with_the_ruling_on_the_complaint(office, monkeypatch):
    monkeypatch.setitem(TYPED, "award.cancel", {"ground": "UNLAWFUL_APPRAISAL"})
    complain(office, decided(office, "GRANTED"))
    put = partial(office.put, season="2024", complaint="KN")
    put("complaint.accept", CITY, document=PAPER)
    ruling = {"printed": "Quyết định số 91/QĐ-UBND ngày 27/12/2024"}
    put("complaint.decide", CITY, found="RIGHT", effect="CANCELLED", reasons="x", document=ruling)
    office.pay(CITY, ("award.cancel",))
    cancelled = office.stand.journal.history(Award.stream_id("2024", A))[-1].facts
    assert (cancelled.document.printed, cancelled.document.number) == (ruling["printed"], "91")


@pytest.mark.parametrize("start", ["granted"])
def test_only_an_amendment_can_keep_the_award(office):
    against = decided(office, "GRANTED")
    complain(office, against)
    end_complaint(office, "AMENDED")
    office.pay(CITY, REDRESS["GRANTED"]["AMENDED"], 1)
    assert holds_flag(office)
    complain(office, against, "KN2")
    end_complaint(office, "CANCELLED", "KN2")
    office.refused(Refused, KEEP, COUNCIL, reason="xin giữ", **FLAG)


@pytest.mark.parametrize("start", ["locked"])
def test_a_refusal_may_be_decided_the_same_way_again(office):
    complain(office, decided(office, "REFUSED"))
    end_complaint(office, "CANCELLED")
    office.pay(CITY, ("award.decide",), typed={"outcome": "REFUSED"})
    assert not holds_flag(office)


@pytest.mark.parametrize("start", ["granted"])
@pytest.mark.parametrize("second", COMPLAINT_ENDINGS)
def test_only_a_decision_of_the_second_instance_replaces_the_first(office, second):
    complain(office, decided(office, "GRANTED"))
    end_complaint(office, "CANCELLED")
    office.put("complaint.complain-again", member(A), season="2024", complaint="KN", content="sai")
    end_complaint(office, second)
    assert bool(office.owed()) == (second != "STANDS")
    office.pay_all()
    assert holds_flag(office) == (second in {"STANDS", "AMENDED"})  # amended: granted anew
