"""A decision does what it says, whatever it is about. The laws run on the code's own table."""

import sys
from datetime import date
from typing import get_args

import pytest
from starlette.testclient import TestClient

from api.desk.disagreements.next_steps import dispute_step_links
from ledger.accounts import sessions
from ledger.acts.act import ACTIONS
from ledger.aggregates.dispute import Dispute, Kind
from ledger.aggregates.dispute.terms import KINDS
from ledger.audit.evidence.bundle import bundle
from ledger.desk.forms.choices import Choices
from ledger.desk.signing.paper_drafts import rehearse_draft
from ledger.desk.signing.papers import drawing
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PERIODIC_REPORTS, PaperKind
from ledger.inspection.signals.query import signals
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.award_candidates import candidates
from ledger.questions.awarding.award_register import award_register
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.disputed_facts import referrals
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.disagreements.remedies import REMEDIES
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.organising.coming_season import coming_season
from ledger.questions.working_year.calendar import findings_of_unit
from ledger.rulebook.regulation import Regulation
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    HEAD,
    HEAD_UNIT,
    INSPECTOR,
    INSPECTORATE,
    PAPER,
    PARTY,
    STANDING,
    A,
    member,
)
from tests.audit.evidence.published import Log
from tests.audit.evidence.standalone import verified_alone
from tests.cli.conftest import thidua  # noqa: F401
from tests.cli.english import vietnamese_in
from tests.conftest import standing
from tests.desk.debtors import Debtors
from tests.desk.matters import (
    CASES,
    DECISION,
    FLAG,
    LOCAL,
    MERIT,
    TODAY,
    YEAR,
    YK,
    B,
    C,
    Case,
    D,
    after_nominations,
    award,
    find_fault,
    inspect,
    next_head,
    on_paper,
    places,
    prosecute,
    report,
    uphold,
)
from tests.pages.clerk import Clerk

pytestmark = pytest.mark.slow
each_kind = pytest.mark.parametrize("kind", REMEDIES)


@pytest.fixture
def office(postgres, template):
    with standing(postgres, after_nominations(postgres, template)) as stand:
        stand.ledger.today = lambda: TODAY
        yield Debtors(stand)


def sheet(office):
    return hearing_sheet(office.stand.ledger, "2024", "YK-01")


def obey(office):
    """Do what each task of the disagreement asks, by the acts that it offers."""
    typed = {
        "award.nominate": (HEAD, {}),
        "conduct.conclude-inspection": (INSPECTORATE, {"outcome": "CLEAN", "document": PAPER}),
    }
    for _ in range(4):
        for debt in office.owed(dispute="YK-01")[:1]:
            if way := next((way for way in debt.ways if way.act in typed), None):
                by, given = typed[way.act]
                office.put(way.act, by, **way.asked, **given, **YEAR)
            else:
                by = HEAD if debt.debtor.is_owed_by(HEAD) else STANDING
                office.put("dispute.state-position", by, statement="Đã thực hiện", **YK)
    assert not office.owed()


def accusations(office):
    ledger = office.stand.ledger
    strong = [one.says for one in signals(ledger, "2024").signals if one.strength == "STRONG"]
    return strong + [one.event.facts.words() for one in overrides_in(ledger.reckoning(), "2024")]


def faults(office):
    rows = award_register(office.stand.ledger, "2024").awards
    return [(row.unit, row.level, fault.code) for row in rows for fault in row.faults]


def test_every_kind_has_a_remedy_a_form_and_a_case():
    assert {*get_args(Kind)} == KINDS.keys() <= REMEDIES.keys() == CASES.keys()


@each_kind
def test_an_upheld_matter_changes_its_fact_or_leaves_a_task_and_its_papers_say_so(office, kind):
    case = CASES[kind]
    report(office, case)
    before = case.fact and case.fact(office)
    uphold(office, case)
    is_changed = case.fact and case.fact(office) != before
    assert is_changed or office.owed(dispute="YK-01") or kind == "OTHER"
    assert bool(is_changed) == bool(case.fact)
    for paper in (PaperKind.DISPUTE_DECISION, PaperKind.DISPUTE_NOTICE):
        assert case.says in on_paper(office, paper)


@each_kind
def test_a_voided_position_before_the_report_leaves_a_possible_stream(office, kind):
    case = CASES[kind]
    made = case.before and case.before(office)
    cited = {"disputed": made.events[0].position} if case.cites else {}
    given = {"cluster": "C1", "code": "YK-01", "reason": "Đề nghị xét lại", **case.about, **cited}
    office.put("dispute.raise", member(case.by), **given, **YEAR)
    stated = office.put("dispute.state-position", HEAD, statement="Giữ nguyên", **YK)
    office.put("dispute.escalate", HEAD, reason="Chưa thống nhất", **YK)
    office.put("event.declare-error", STANDING, position=stated.position, reason="Nhầm")
    found = findings_of_unit(office.stand.ledger, "2024", A).findings
    assert "IMPOSSIBLE_STREAM" not in {one.finding for one in found}


@each_kind
def test_the_decision_that_is_drafted_for_signing_says_what_the_recorded_one_says(office, kind):
    report(office, case := CASES[kind])
    ledger, act = office.stand.ledger, "dispute.decide"
    given = {**(case.ruling or {"outcome": "ACCEPTED"}), **DECISION}
    wanted, coming = rehearse_draft(
        ledger, act, YK, ACTIONS[act].body.model_validate(given), COUNCIL
    )
    draft = drawing(ledger, "2024", coming=coming).paper(wanted)
    uphold(office, case)
    assert draft.parts == drawing(ledger, "2024").paper(wanted).parts


@each_kind
def test_the_stake_is_what_comes_about_and_obeying_raises_no_signal(office, kind):
    report(office, case := CASES[kind])
    shown, before, accused = sheet(office), places(office), accusations(office)
    uphold(office, case)
    if kind not in {"SCORE", "RANKING"}:  # the council is still to name their figure or order
        assert sheet(office).ruling == shown.ruling
    obey(office)
    bands = shown.stake.suppositions[0].bands if shown.stake.suppositions else ()
    held = {one.award: one.units for band in bands[-1:] for one in band.holdings if one.units}
    assert places(office) == (held or before)
    assert bool(bands) == (places(office) != before)
    assert accusations(office) == accused
    assert "OVER_QUOTA" not in [code for *_, code in faults(office)]


@each_kind
def test_voiding_a_decision_voids_its_parts_and_ends_its_tasks(office, kind):
    report(office, case := CASES[kind])
    before = case.fact and case.fact(office), places(office)
    first, *parts = uphold(office, case).events
    void = {"position": first.position, "reason": "Ghi nhầm"}
    if parts:
        office.refused(Refused, "event.declare-error", COUNCIL, **void)
    office.put("event.declare-error", COUNCIL, along="DEPENDENT", **void)
    assert (case.fact and case.fact(office), places(office)) == before
    assert not office.owed(dispute="YK-01")


@each_kind
def test_a_rejected_matter_changes_nothing(office, kind):
    report(office, CASES[kind])
    assert (
        len(office.put("dispute.decide", COUNCIL, outcome="STANDS", **DECISION, **YK).events) == 1
    )
    assert not office.owed(dispute="YK-01")
    assert "Không chấp nhận" in on_paper(office, PaperKind.DISPUTE_DECISION)


@pytest.mark.parametrize("kind", ["SHORTCOMING", "NOMINATION", "LEADERSHIP"])
def test_the_verifier_accepts_a_bundle_with_a_decisions_parts(office, tmp_path, kind):
    log = Log(office.stand, tmp_path / "log")
    report(office, case := CASES[kind])
    uphold(office, case)
    unit = case.about.get("unit", case.by)
    made = office.put("evidence-bundle.make", INSPECTOR, unit=unit, reason="thanh tra", **YEAR)
    log.publish()
    verified_alone(bundle(office.stand.ledger, made.position), tmp_path)


# A lost place


def overtake(office):
    """Put C first: A and B each move down one place."""
    report(office, CASES["SCORE"])
    uphold(office, CASES["SCORE"])
    return [(debt.unit, debt.level) for debt in office.owed(code="PLACE_LOST")]


def test_an_overtaken_nominee_is_a_task_and_no_longer_preset(office):
    ledger = office.stand.ledger

    def presets():
        ballot = Choices(ledger, STANDING, ACTIONS["award.record-ballot"], YEAR)
        rows = candidates(ledger, "2024", "C1", award_register(ledger, "2024"))
        proposed = {row.unit: row.suggested_award(ballot.rules) for row in rows}
        return ballot.units_awaiting_ballot(FLAG), proposed[A]

    assert presets() == ([A], FLAG)
    assert overtake(office) == [(A, FLAG), (B, MERIT)]
    assert presets() == ([], None)
    assert f"suất đó về {C}" in sheet(office).owed[0].says
    obey(office)
    assert presets() == ([C], MERIT)
    ballot = Choices(ledger, STANDING, ACTIONS["award.record-ballot"], YEAR)
    assert ballot.units_awaiting_ballot(MERIT) == [A]
    assert not faults(office)


def test_a_review_keeps_a_nomination_with_its_reason(office):
    office.refused(Refused, "award.close-review", COUNCIL, unit=A, level=FLAG, reason="x", **YEAR)
    overtake(office)
    office.follow(office.owed(unit=A)[0], COUNCIL, "award.close-review")
    assert "giữ nguyên việc suy tôn Cờ" in award(office, A).past[-1].facts.words()
    assert [debt.unit for debt in office.owed()] == [B]


def test_a_passed_holder_is_named_at_the_hearing_and_owed_until_its_award_is_cancelled(office):
    office.granted(A)
    report(office, CASES["SCORE"])
    assert sheet(office).under_way[A].status == "GRANTED"
    uphold(office, CASES["SCORE"])
    assert sheet(office).ruling.follow_ups[0].body == CITY.body
    [debt] = office.owed(unit=A)
    assert debt.says.startswith("đã được tặng Cờ")
    assert [way.act for way in debt.ways] == ["award.close-review", "award.cancel"]
    given = {"ground": "UNLAWFUL_APPRAISAL", "document": PAPER, "reason": "Điểm đã đổi"}
    office.put("award.cancel", CITY, unit=A, level=FLAG, **given, **YEAR)
    assert not office.owed(unit=A)


def test_the_task_ends_when_the_place_returns(office):
    overtake(office)
    office.put("dispute.reopen", member(A), reason="Có căn cứ mới", **YK)
    office.put("dispute.escalate", HEAD, reason="Chưa thống nhất", **YK)
    assert office.owed(code="PLACE_LOST")
    back = {"unit": C, "criterion": "I.1", "points": "380", "seen": "390"}
    office.put("dispute.decide", COUNCIL, effects=[back], **DECISION, **YK)
    assert not office.owed()


def test_a_nomination_that_never_had_a_place_is_no_task(office):
    office.put("award.nominate", HEAD, unit=D, level=MERIT, meeting="TK", **YEAR)
    assert (D, MERIT) not in overtake(office)


def test_a_place_that_an_obeyed_referral_takes_is_a_task(office):
    rating = office.stand.journal.history(f"party-rating/2024/DB-{A}")[0]
    case = Case(B, {"kind": "ELIGIBILITY", "unit": A, "disputed": rating.position}, "")
    report(office, case)
    assert sheet(office).stake.awards == (FLAG, MERIT)
    uphold(office, case)
    *_, bound = on_paper(office, PaperKind.DISPUTE_DECISION).partition("kể từ ngày ký")
    assert "BTC" not in bound.partition("chịu trách nhiệm")[0]
    office.put(
        "party-rating.revise", PARTY, organisation=f"DB-{A}", level="GOOD", seen="EXCELLENT",
        rated_by="Quận ủy", document=PAPER, reason="xét lại", **YEAR,
    )  # fmt: skip
    assert [(d.unit, d.dispute) for d in office.owed(level=FLAG)] == [(A, "YK-01")]


def test_a_grant_whose_nomination_the_council_ends_is_reviewed(office):
    office.granted(B, MERIT)
    report(office, CASES["NOMINATION"])
    uphold(office, CASES["NOMINATION"])
    assert [(d.code, d.unit) for d in office.owed()] == [("REFERRED", C), ("PLACE_LOST", B)]


# The paper that the chair signs

FLAG_NAME, MERIT_NAME = "Cờ thi đua Thành phố", "Bằng khen của Chủ tịch UBND Thành phố"
ASKS_HEAD = f"Đề nghị Phường {HEAD_UNIT} (Cụm trưởng) tổ chức suy tôn lại"


def decide_on_c(office, points):
    """Decide the claim of C, which has 380 and asks for 390; return the decision's paper."""
    line = {"unit": C, "criterion": "I.1", "points": points, "seen": "380"}
    office.put("dispute.decide", COUNCIL, effects=[line], **DECISION, **YK)
    return on_paper(office, PaperKind.DISPUTE_DECISION)


@pytest.mark.parametrize(
    ("points", "says"),
    [
        ("379", "Điểm tiêu chí"),
        ("380", "Không chấp nhận"),
        ("380.5", "Chấp nhận một phần ý kiến"),
        ("389.5", "Chấp nhận một phần ý kiến"),
        ("390", "Chấp nhận ý kiến"),
        ("391", "Điểm tiêu chí"),
    ],
)
def test_only_points_between_the_figure_and_the_claim_are_accepted_in_part(office, points, says):
    report(office, CASES["SCORE"])
    vote = {"ballot": {"members": 4, "votes_for": 4}, "motion": {"points": points}}
    office.put("dispute.record-ballot", COUNCIL, **vote, **YK)
    assert f"Kết luận: {says}" in on_paper(office, PaperKind.DISPUTE_DECISION)
    assert f"Kết luận: {says}" in decide_on_c(office, points)


def test_lists_reports_and_like_cases_word_an_acceptance_in_part_as_the_decision_does(office):
    ledger = office.stand.ledger
    report(office, CASES["SCORE"])
    decide_on_c(office, "384")
    claim = {"kind": "SCORE", "unit": A, "criterion": "I.1", "claimed": "390", "reason": "Như vậy"}
    office.put("dispute.raise", member(A), cluster="C1", code="YK-02", **claim, **YEAR)
    clerk = Clerk(TestClient(office.app))
    clerk.client.cookies.set("thidua-session", sessions.begin(ledger, COUNCIL.person))
    texts = [repr(drawing(ledger, "2024").paper(PaperRequest(PERIODIC_REPORTS[1], "C1")))]
    for path in ("/seasons/2024/disputes", "/seasons/2024/disputes/YK-02/hearing"):
        clerk.open(path)
        texts.append(clerk.page.main.text)
    assert ["chấp nhận một phần ý kiến" in text.lower() for text in texts] == [True] * 3
    [row] = disputes(ledger, "2024", code="YK-01").disputes
    assert (row.outcome, row.outcome_name) == ("OTHERWISE", "quyết định khác với ý kiến các bên")


def test_the_paper_names_each_award_that_moves_and_asks_the_cluster_to_nominate_again(office):
    report(office, CASES["SCORE"])
    paper = decide_on_c(office, "390")
    assert f"{FLAG_NAME}: xét cho {C} thay cho {A};" in paper
    assert f"{MERIT_NAME}: xét cho {A} thay cho {B};" in paper
    assert f"{ASKS_HEAD} {FLAG_NAME}, {MERIT_NAME} theo kết quả trên." in paper
    assert "Cụm thi đua số 1" in paper.partition("Như Điều")[2]
    obey(office)
    assert on_paper(office, PaperKind.DISPUTE_DECISION) == paper


def test_a_decision_that_moves_no_award_asks_nothing_of_anybody(office):
    report(office, CASES["SCORE"])
    assert "Đề nghị" not in decide_on_c(office, "381")


@pytest.mark.parametrize(("kind", "unit", "level"), [("SCORE", A, FLAG), ("NOMINATION", B, MERIT)])
def test_the_grantor_of_an_award_that_moves_is_asked_and_gets_the_paper(office, kind, unit, level):
    office.granted(unit, level)
    report(office, CASES[kind])
    uphold(office, CASES[kind])
    paper = on_paper(office, PaperKind.DISPUTE_DECISION)
    name = FLAG_NAME if level == FLAG else MERIT_NAME
    assert f"Đề nghị {CITY.body} xem xét lại việc đã tặng {name} cho {unit}" in paper
    assert f"{CITY.body};" in paper.partition("Như Điều")[2]
    given = {"ground": "UNLAWFUL_APPRAISAL", "document": PAPER, "reason": "Theo đề nghị"}
    office.put("award.cancel", CITY, unit=unit, level=level, **given, **YEAR)
    assert on_paper(office, PaperKind.DISPUTE_DECISION) == paper


def test_a_proposal_that_loses_its_place_is_reviewed_before_the_cluster_nominates(office):
    office.put("award.propose", COUNCIL, unit=A, level=FLAG, document=PAPER, **YEAR)
    report(office, CASES["SCORE"])
    paper = decide_on_c(office, "390")
    assert f"Phòng Nội vụ trình Hội đồng xem xét lại việc đã đề nghị {FLAG_NAME} cho {A}" in paper
    assert f"{ASKS_HEAD} {FLAG_NAME}, {MERIT_NAME} sau khi có kết quả xem xét lại." in paper


def test_a_decision_that_makes_a_tie_says_who_brings_it_to_the_council(office):
    report(office, CASES["SCORE"])
    paper = decide_on_c(office, "385")
    assert f"{FLAG_NAME}: {A}, {C} ngang nhau, chưa phân định;" in paper
    assert "Đề nghị Phòng Nội vụ trình Hội đồng xếp thứ tự" in paper


def test_an_order_that_puts_the_rival_first_is_not_said_to_differ_from_all_sides(office):
    report(office, CASES["RANKING"])
    vote = {"ballot": {"members": 4, "votes_for": 4}, "motion": {"outcome": "OTHERWISE"}}
    office.put("dispute.record-ballot", COUNCIL, **vote, **YK)
    assert f"Thứ tự xét {FLAG_NAME}: ……" in on_paper(office, PaperKind.DISPUTE_DECISION)
    office.put("dispute.decide", COUNCIL, order=[A, B], **DECISION, **YK)
    assert "khác với ý kiến" not in on_paper(office, PaperKind.DISPUTE_DECISION)
    assert sheet(office).ruling.outcome_words == "xếp thứ tự các đơn vị ngang nhau"


@pytest.mark.parametrize(
    ("language", "answer", "step"),
    [
        ("vi", "Hội đồng chấp nhận một phần ý kiến; điểm từ 380,00 thành", "Vòng 1"),
        ("en", "The council accepted the claim in part; 380.00 points became 384.00.", "Round 1"),
    ],
)
def test_the_command_begins_with_the_ending_and_only_all_adds_the_rounds(
    office, thidua, monkeypatch, language, answer, step  # noqa: F811
):  # fmt: skip
    report(office, CASES["SCORE"])
    decide_on_c(office, "384")
    words = "--lang", language, "dispute", "2024", "YK-01"
    piped = thidua(office, *words)[1]
    monkeypatch.setenv("COLUMNS", "200")
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    brief = thidua(office, *words)[1]
    whole = thidua(office, *words, "--all")[1]
    for first, second, *_ in (piped.splitlines(), brief.splitlines(), whole.splitlines()):
        assert first.startswith(answer)
        assert (B in second, C in second) == (True, True)
    assert (step in whole, step in brief, A in brief) == (True, False, False)
    assert brief.split() == piped.split()


@each_kind
def test_the_command_tells_what_a_decision_does_and_asks_in_english(office, thidua, kind):  # noqa: F811
    report(office, CASES[kind])
    uphold(office, CASES[kind])
    status, printed, _ = thidua(office, "--lang", "en", "dispute", "2024", "YK-01", "--all")
    assert status == 0
    assert "Flaw of procedure, which voids nothing: the decision records no ballot" in printed
    assert vietnamese_in(printed, office.stand.ledger) == []


# Each kind's own rules


def test_a_shortcoming_that_a_decision_withdrew_is_not_withdrawn_again(office):
    raised = report(office, CASES["SHORTCOMING"])
    assert raised.events[0].facts.disputed
    assert "sổ hiểu là ý kiến về «Hội đồng" in raised.notices[0]
    uphold(office, CASES["SHORTCOMING"])
    again = {"unit": A, "shortcoming": "HC", "document": PAPER, "reason": "Theo quyết định", **YEAR}
    office.put("dispute.state-position", STANDING, statement="Đã thực hiện", **YK)
    office.refused(Refused, "conduct.withdraw-shortcoming", COUNCIL, **again)
    assert not accusations(office)


def test_of_two_findings_none_is_guessed_and_the_task_offers_each(office):
    find_fault(office, code="HC-2")
    assert report(office, CASES["SHORTCOMING"]).events[0].facts.disputed is None
    uphold(office, CASES["SHORTCOMING"])
    [debt] = office.owed()
    assert [way.asked.get("shortcoming") for way in debt.ways] == [None, "HC-2", "HC"]


def test_a_rivals_word_on_a_finding_does_not_withdraw_it(office):
    about = {"kind": "ELIGIBILITY", "unit": A, "disputed": find_fault(office).position}
    report(office, case := Case(B, about, ""))
    assert len(uphold(office, case).events) == 1
    assert places(office)[FLAG] == (B,)


@pytest.mark.parametrize("way", ["award.cancel", "dispute.state-position"])
@pytest.mark.parametrize("record", [prosecute, find_fault, inspect])
def test_a_fact_that_a_rival_cites_stands_and_the_grantor_is_asked(office, record, way):
    office.granted(A)
    report(office, case := CASES["RIVALS_FACT"]._replace(before=record))
    assert len(uphold(office, case).events) == 1
    paper = on_paper(office, PaperKind.DISPUTE_DECISION)
    assert "Giữ nguyên việc" in paper
    assert f"Đề nghị {CITY.body} xem xét lại việc đã tặng Cờ thi đua Thành phố cho {A}" in paper
    assert CITY.body in paper.partition("Như Điều")[2]
    assert not referrals(office.stand.ledger.reckoning(), "2024")
    [debt] = office.owed()
    assert [one.act for one in debt.ways] == ["award.cancel", "dispute.state-position"]
    office.follow(debt, CITY, way)
    assert not office.owed(code="REFERRED")
    assert sheet(office).ruling.asks in paper


def test_a_stored_decision_that_referred_a_rivals_fact_still_does(office, monkeypatch):
    report(office, case := CASES["RIVALS_FACT"])
    with monkeypatch.context() as earlier:
        earlier.setitem(REMEDIES, "RIVALS_FACT", REMEDIES["OUTSIDE_FACT"])
        uphold(office, case)
    assert "xem xét lại việc khởi tố" in on_paper(office, PaperKind.DISPUTE_DECISION)
    assert [debt.ways[0].act for debt in office.owed()] == ["conduct.end-prosecution"]


def test_the_council_may_give_the_nominee_another_award(office):
    ledger, about = office.stand.ledger, {"kind": "NOMINATION", "level": FLAG, "unit": A}
    report(office, Case(C, about, ""))
    for wrong in ({"chosen_level": FLAG}, {"chosen_level": MERIT, "outcome": "STANDS"}):
        office.refused(Refused, "dispute.decide", COUNCIL, **wrong, **DECISION, **YK)
    office.put("dispute.decide", COUNCIL, chosen_level=MERIT, **DECISION, **YK)
    paper = on_paper(office, PaperKind.DISPUTE_DECISION)
    assert f"Thôi suy tôn Cờ thi đua Thành phố đối với {A}. Chuyển {A} sang xét Bằng khen" in paper

    def preset():
        return Choices(ledger, COUNCIL, ACTIONS["award.propose"], YEAR | {"unit": A}).expected_award

    assert preset() != FLAG
    assert A not in Choices(
        ledger, STANDING, ACTIONS["award.record-ballot"], YEAR
    ).units_awaiting_ballot(FLAG)
    [debt] = office.owed(code="REFERRED")
    office.follow(debt, HEAD, "award.nominate")
    assert (award(office, A).nominated, preset()) == (MERIT, MERIT)
    office.put("award.propose", COUNCIL, unit=A, level=MERIT, document=PAPER, **YEAR)
    assert not [code for unit, _, code in faults(office) if unit == A]
    assert not accusations(office)


def test_a_decision_to_be_signed_has_no_remark_of_the_ledger(office):
    report(office, CASES["OTHER"])
    vote = {"ballot": {"members": 9, "votes_for": 9}, "motion": {"outcome": "ACCEPTED"}}
    office.put("dispute.record-ballot", COUNCIL, **vote, **YK)
    assert "nhưng lần này ghi 9" in sheet(office).ballot.notes[0]
    paper = on_paper(office, PaperKind.DISPUTE_DECISION)
    assert "(9/9 thành viên đồng ý với phương án chấp nhận ý kiến)" in paper


def test_a_decision_orders_a_notice_only_if_the_regulation_asks_for_one(office, monkeypatch):
    report(office, case := CASES["OTHER"])
    uphold(office, case)
    assert "thông báo Quyết định này" in on_paper(office, PaperKind.DISPUTE_DECISION)
    asks_for = Regulation.asks_for
    monkeypatch.setattr(
        Regulation, "asks_for", lambda r, what: what != "dispute.notice" and asks_for(r, what)
    )
    assert "thông báo Quyết định này" not in on_paper(office, PaperKind.DISPUTE_DECISION)


def test_the_way_to_a_settlement_says_that_a_locked_card_keeps_its_points(office):
    given = {"cluster": "C1", "code": "YK-01", "reason": "Xét lại", **CASES["SCORE"].about}
    office.put("dispute.raise", member(C), **given, **YEAR)
    steps, _ = dispute_step_links(
        office.stand.ledger, HEAD.person, None, "2024", sheet(office).matter
    )
    [says] = (says for says, form in steps if "dispute.settle" in form)
    assert says.endswith("(phiếu đã khóa, không đổi được điểm)")
    agreed = {"outcome": "Đã thống nhất", "documents": [PAPER], **YK}
    office.refused(Refused, "dispute.settle", HEAD, points=given["claimed"], **agreed)
    office.put("dispute.settle", HEAD, **agreed)


@pytest.mark.parametrize(("month", "clears_breach"), [(12, False), (11, True)])
def test_a_conclusion_that_the_council_asked_for_may_have_its_true_day(
    office, month, clears_breach
):
    """It overrides nobody. Only a day before the nomination, which clears a breach, is reported."""
    find_fault(office, code="HC")
    office.granted(B, MERIT)
    opened = CASES["OUTSIDE_FACT"].before(office)
    case = Case(A, {"kind": "ELIGIBILITY", "unit": A, "disputed": opened.position}, "")
    report(office, case)
    uphold(office, case)
    accused = accusations(office)
    office.put(
        "conduct.conclude-inspection", STANDING, date(2024, month, 24), unit=A, inspection="TT",
        outcome="CLEAN", document=PAPER, on_behalf_of="TTQ", **YEAR,
    )  # fmt: skip
    new = [says for says in accusations(office) if says not in accused]
    assert ["Sổ không còn nêu" in says for says in new] == [True] * clears_breach
    assert office.owed(code="REFERRED") == []


@pytest.mark.parametrize("is_opened", [False, True])
def test_next_season_has_the_head_that_the_council_chose(office, is_opened):
    if is_opened:
        office.put("season.open-next", STANDING, document=PAPER, **YEAR)
    matter = report(office, CASES["LEADERSHIP"]).events[0].facts.matter
    assert (matter.unit, matter.role, matter.for_season) == (A, "HEAD", "2025")
    uphold(office, CASES["LEADERSHIP"])
    assert next_head(office) == C
    if not is_opened:
        leaders = coming_season(office.stand.ledger, "2024").clusters["C1"].leaders
        assert leaders["HEAD"] == C != leaders.get("DEPUTY")


@pytest.mark.parametrize("kind", ["NOMINATION", "LEADERSHIP"])
def test_the_council_may_choose_a_third_unit(office, kind):
    report(office, CASES[kind])
    office.refused(Refused, "dispute.decide", COUNCIL, chosen=D, outcome="STANDS", **DECISION, **YK)
    office.put("dispute.decide", COUNCIL, chosen=D, **DECISION, **YK)
    assert office.stand.ledger.state(Dispute, "2024", "YK-01").outcome == "OTHERWISE"
    obey(office)
    assert next_head(office) == D or award(office, D).nominated == MERIT


@pytest.mark.parametrize("kind", ["SHORTCOMING", "NOMINATION", "LEADERSHIP"])
def test_a_decision_that_is_corrected_to_a_rejection_takes_its_parts_back(office, kind):
    report(office, case := CASES[kind])
    before = case.fact(office)
    wrong = {"position": uphold(office, case).events[0].position, "whole": True, "reason": "Nhầm"}
    office.put("dispute.decide", COUNCIL, outcome="STANDS", corrects=wrong, **DECISION, **YK)
    assert (case.fact(office), sheet(office).ruling.does) == (before, ())


@pytest.mark.parametrize("kind", ["NOMINATION", "LEADERSHIP"])
def test_a_later_round_can_choose_the_first_unit_again(office, kind):
    report(office, case := CASES[kind])
    uphold(office, case)
    obey(office)
    office.put("dispute.reopen", member(A), reason="Có căn cứ mới", **YK)
    office.put("dispute.escalate", HEAD, reason="Chưa thống nhất", **YK)
    office.put("dispute.decide", COUNCIL, chosen=case.about.get("unit", A), **DECISION, **YK)
    obey(office)
    assert [award(office, unit).nominated for unit in (B, C)] == [MERIT, None]
    assert next_head(office) in {None, A}


@pytest.mark.parametrize("kind", ["NOMINATION", "LEADERSHIP"])
def test_a_ruling_that_chooses_no_unit_is_left_to_the_standing_body(office, kind):
    report(office, CASES[kind])
    office.put("dispute.decide", COUNCIL, outcome="OTHERWISE", **DECISION, **YK)
    assert "3. Cụ thể: Đã xem hồ sơ." in on_paper(office, PaperKind.DISPUTE_DECISION)
    [debt] = office.owed()
    form = Choices(office.stand.ledger, COUNCIL, ACTIONS["award.propose"], YEAR | {"unit": B})
    assert form.expected_award == ("" if kind == "NOMINATION" else MERIT)
    office.follow(debt, STANDING, "dispute.state-position")


def test_a_nominee_that_loses_its_tie_is_a_task(office):
    report(office, CASES["RANKING"])
    uphold(office, CASES["RANKING"])
    assert (A, FLAG) in [(debt.unit, debt.level) for debt in office.owed(code="PLACE_LOST")]
    paper = on_paper(office, PaperKind.DISPUTE_DECISION)
    assert f"Cờ thi đua Thành phố: xét cho {B}; không xét cho {A};" in paper
    assert "tổ chức suy tôn lại Cờ thi đua Thành phố" in paper


def test_a_ruling_on_one_award_excuses_no_nomination_for_a_higher_one(office):
    report(office, case := CASES["NOMINATION"])
    uphold(office, case)
    office.put("award.nominate", HEAD, unit=D, level=FLAG, meeting="TK", **YEAR)
    assert "PASSED_OVER" in [one.signal for one in signals(office.stand.ledger, "2024").signals]


def test_a_decision_on_no_fact_excuses_no_backdated_one(office):
    office.granted(A)
    report(office, case := CASES["ELIGIBILITY"])
    uphold(office, case)
    accused = accusations(office)
    office.put(
        "party-rating.revise", STANDING, date(2024, 12, 22), organisation=f"DB-{A}", level="GOOD",
        seen="EXCELLENT", rated_by="Quận ủy", document=PAPER, reason="xét lại", on_behalf_of="BTC",
        **YEAR,
    )  # fmt: skip
    assert len(overrides_in(office.stand.ledger.reckoning(), "2024")) == 1
    assert not accused


def test_a_claim_on_a_line_of_deductions_is_a_deduction(office):
    about = {"kind": "SCORE", "unit": A, "criterion": "P.1", "claimed": "5"}
    raised = report(office, Case(B, about, ""))
    assert raised.events[0].facts.claimed == -5
    assert raised.notices == ("tiêu chí P.1 là điểm trừ, nên sổ hiểu là trừ 5,00 điểm",)
    assert [one.points for one in sheet(office).consequences.options] == [-5, 0]
    assert sheet(office).stake.awards == (FLAG, MERIT, LOCAL)


def test_a_kind_takes_only_its_own_fields(office):
    given = {"cluster": "C1", "code": "YK", "reason": "Xét lại", **YEAR}
    answer = office.refused(
        Refused,
        "dispute.raise",
        member(A),
        kind="NOMINATION",
        criterion="I.1",
        role="HEAD",
        **given,
    )
    assert {fault.path for fault in answer.errors} == {
        (name,) for name in ("criterion", "role", "level", "instead")
    }


def test_a_head_that_reports_a_complaint_against_itself_decides_nothing(office):
    report(office, Case(B, {"kind": "ELIGIBILITY", "unit": HEAD_UNIT}, ""))
    found = findings_of_unit(office.stand.ledger, "2024", HEAD_UNIT)
    assert "OWN_UNIT" not in str(found)
