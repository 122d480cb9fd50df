"""A clerk enters the papers of others: what must come first, and who is said to have acted."""

from dataclasses import replace
from datetime import date

from api.desk.forms.places import choose_place
from api.pages.words import attributed_sentence, is_own_decision
from ledger.acts.act import ACTIONS
from ledger.acts.days import later_dated_predecessors
from ledger.questions.answer import event_view
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, PAPER, STANDING, A, member
from tests.desk.mistakes import step

ACTS = "/desk/PNV:STANDING_BODY/acts"


def test_a_report_asks_for_its_paper_and_a_decision_awaits_no_agreement(office, at_desk):
    office.reviewed(A)
    office.put(
        "dispute.raise", member(A), season="2024", cluster="C1", code="YK", kind="SCORE", unit=A,
        criterion="I.3", reason="Chưa đúng",
    )  # fmt: skip
    clerk, place = at_desk(STANDING.person), "season=2024&dispute=YK"
    report, optional = f"{ACTS}/dispute.escalate?{place}", "Văn bản (nếu có)"
    assert optional in clerk.read(report).main.text
    assert optional not in clerk.read(f"{report}&on_behalf_of={HEAD_UNIT}").main.text
    office.put("dispute.escalate", HEAD, season="2024", dispute="YK", reason="Chưa thống nhất")
    form = clerk.read(f"{ACTS}/dispute.decide?{place}")
    assert not any("cluster.agree-scores" in link for link in form.links)
    assert "Điểm sau quyết định" in form.main.text


def test_a_verification_before_a_decision_of_a_later_day_has_the_total_of_its_own_day(office):
    office.agreed(A)
    decided = office.put(
        "scorecard.determine", COUNCIL, date(2024, 12, 24), document=PAPER, reason="Đã xem",
        lines=[{"criterion": "I.3", "points": "73", "seen": "75"}], **office.of(A),
    ).events[0]  # fmt: skip
    verified = office.put(
        "scorecard.verify", COUNCIL, date(2024, 12, 23), document=PAPER, **office.of(A)
    ).events[0]
    assert verified.facts.total == decided.facts.total + 2
    assert not later_dated_predecessors(office.stand.ledger, [verified])


def test_a_head_is_not_named_for_what_others_did(office):
    missed = office.put("scorecard.miss", STANDING, reason="Không nộp", **office.of(A)).events[0]
    assert attributed_sentence(event_view(missed)) == "Ghi nhận đơn vị không gửi điểm tự chấm"
    assert event_view(missed).author.role == "STANDING_BODY"
    office.reviewed(HEAD_UNIT)
    completed = event_view(step(office, f"scorecard/2024/{HEAD_UNIT}", "review-completed"))
    assert completed.conflict
    assert not is_own_decision(completed)
    for at in ("", " tại cuộc họp TK"):
        says = f"Cụm, khối suy tôn Cờ{at} (đơn vị cụm trưởng, khối trưởng tự suy tôn)"
        view = replace(completed, topic="award.nominated.v1", says=says, by_meeting=bool(at))
        assert is_own_decision(view) == ("tự suy tôn" in attributed_sentence(view)) == (not at)
        assert "tự suy tôn" not in attributed_sentence(replace(view, documents=(PAPER,)))


def test_the_cluster_follows_from_the_unit(office):
    action, given = ACTIONS["cluster.submit-scores"], {"season": "2024", "unit": A}
    assert choose_place(office.stand.ledger, STANDING, action, given).codes["cluster"] == "C1"
