"""The council decides before the cluster is done, and its figure counts from then on."""

from datetime import date

import pytest

from ledger.aggregates.scorecard.statement import statement
from ledger.audit.evidence.bundle import bundle
from ledger.audit.verification.replaying import replay
from ledger.kernel.refusals import Conflict, Refused
from ledger.projections.eligibility import build_unit_case, load_known_facts
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from tests.acts.conftest import COUNCIL, HEAD, INSPECTOR, PAPER, STANDING, A, lines, member
from tests.audit.evidence.published import Log
from tests.audit.evidence.standalone import verified_alone

pytestmark = pytest.mark.clause("A.I.3")
CARD, DISPUTE = {"season": "2024", "unit": A}, {"season": "2024", "dispute": "YK"}


def determine(office, points="73", seen="75", on=None):
    line = {"criterion": "I.3", "points": points, "seen": seen}
    return office.put(
        "scorecard.determine", COUNCIL, on, lines=[line], document=PAPER, reason="xét lại", **CARD
    )


def adjust(office, points, seen, criterion="I.3", **more):
    given = {"criterion": criterion, "points": points, "seen": seen, "documents": [PAPER]}
    return office.put("scorecard.adjust", HEAD, reason="rà soát", **given, **more, **CARD)


def agree(office, meeting):
    cards, of = [{"unit": A}], {"season": "2024", "cluster": "C1"}
    return office.put("cluster.agree-scores", HEAD, meeting=meeting, cards=cards, **of)


def decide(office, **more):
    about = {"code": "YK", "kind": "SCORE", "criterion": "I.3", "reason": "chưa đúng"}
    office.put("dispute.raise", member(A), cluster="C1", **about, **CARD)
    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **DISPUTE)
    return office.put("dispute.decide", COUNCIL, document=PAPER, reasons="x", **more, **DISPUTE)


def stands(office):
    """Return stage, total and whether that is provisional, once the card is seen to add up."""
    row, card = office.score(A), office.card(A)
    postings = [*statement(card.past)]
    assert sum(p.effect for p in postings) == postings[-1].total == row["figure"]
    assert "REMAINDER" not in {p.kind for p in postings}
    assert not [*replay(card.stream, office.stand.journal.history(card.stream))]
    with office.stand.ledger.reading() as connection:
        facts = build_unit_case(load_known_facts(connection, "2024", [A]).facts_by_unit[A]).facts
    return row["stage"], row["figure"], facts.points_provisional


def test_the_councils_figure_counts_through_every_later_stage(office):
    office.submitted(A)
    decide(office, effects=[{"unit": A, "criterion": "I.3", "points": "73", "seen": "75"}])
    assert stands(office) == ("SUBMITTED", 945.5, True)
    resent = office.put("scorecard.submit", member(A), lines=lines(**{"I.1": "390"}), **CARD)
    assert "vẫn tính theo điểm của Hội đồng" in resent.notices[0]
    assert stands(office) == ("SUBMITTED", 955.5, True)
    office.put("scorecard.open-review", HEAD, **CARD)
    assert not adjust(office, "110", "120", "I.2").notices
    office.put("scorecard.complete-review", HEAD, **CARD)
    assert stands(office) == ("REVIEWED", 945.5, True)
    assert (office.total(A, "review"), office.total(A, "agreed")) == (947.5, None)
    office.refused(Refused, "scorecard.verify", STANDING, **CARD)
    assert agree(office, office.prepared()).events[0].facts.total == 945.5
    assert stands(office)[:2] == ("AGREED", 945.5)
    assert determine(office, "74", "73").events[0].facts.early is None
    assert (office.total(A, "agreed"), office.total(A, "council")) == (945.5, 946.5)


@pytest.mark.parametrize(("at_meeting", "agreed"), [(False, 945.5), (True, 932.5)])
def test_the_clusters_later_changes_are_recorded_and_move_nothing(office, at_meeting, agreed):
    office.reviewed(A)
    determine(office)
    meeting = office.prepared()
    where = {"meeting": meeting} if at_meeting else {}
    [notice] = adjust(office, "70", "73", **where).notices
    assert f"tiêu chí I.3 của đơn vị {A} là 73,00 điểm" in notice
    with pytest.raises(Conflict):
        adjust(office, "60", "75", **where)
    rows = [("I.1", "381", "380"), ("I.3", "60", "73"), ("I.2", "119", "120")]
    office.put(
        "cluster.adjust", HEAD, season="2024", cluster="C1", reason="x", documents=[PAPER], **where,
        lines=[{"unit": A, "criterion": c, "points": p, "seen": seen} for c, p, seen in rows],
    )  # fmt: skip
    assert agree(office, meeting).events[0].facts.total == agreed
    assert stands(office)[:2] == ("AGREED", 945.5)


def test_an_early_decision_neither_follows_nor_falls_with_the_clusters_steps(office):
    office.put("scorecard.submit", member(A), date(2024, 12, 2), lines=lines(), **CARD)
    office.put("scorecard.open-review", HEAD, date(2024, 12, 3), **CARD)
    completed = office.put("scorecard.complete-review", HEAD, date(2024, 12, 9), **CARD)
    with pytest.raises(Refused, match="đứng trước ngày 02/12/2024"):
        determine(office, on=date(2024, 12, 1))
    determine(office, on=date(2024, 12, 5))
    wrong = {"position": completed.position, "reason": "nhầm", "along": "DEPENDENT"}
    office.put("event.declare-error", STANDING, **wrong)
    assert stands(office) == ("REVIEW", 945.5, True)


def test_a_line_that_the_council_kept_without_naming_it_is_owed_once_the_head_moves_it(office):
    def owed():
        return [d.says for d in hearing_sheet(office.stand.ledger, "2024", "YK").owed]

    office.reviewed(A)
    adjust(office, "72", "75")
    decide(office)
    assert (adjust(office, "110", "120", "I.2").notices, owed()) == ((), [])
    [notice] = adjust(office, "75", "72").notices
    assert "Hội đồng đã giữ nguyên tiêu chí I.3" in notice
    assert owed() == ["phiếu chưa có 72 điểm Hội đồng đã quyết định cho tiêu chí I.3"]
    assert (adjust(office, "72", "75").notices, owed()) == ((), [])


def test_the_verifier_accepts_a_bundle_with_an_early_decision(office, tmp_path):
    log = Log(office.stand, tmp_path / "log")

    def made(unit):
        asked = {"season": "2024", "unit": unit, "reason": "thanh tra"}
        position = office.put("evidence-bundle.make", INSPECTOR, **asked).position
        log.publish()
        return bundle(office.stand.ledger, position)

    office.submitted(A)
    determine(office)
    office.reviewing(A, **{"I.1": "390"})
    adjust(office, "70", "73")
    verified_alone(made(A), tmp_path)
    office.put("scorecard.complete-review", HEAD, **CARD)
    agree(office, office.prepared())
    verified_alone(made(A), tmp_path)
