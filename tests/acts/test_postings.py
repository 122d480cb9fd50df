"""A card's statement, as its readers tell it."""

from datetime import date
from types import SimpleNamespace

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.questions.awarding.result_sentences import result_sentences
from ledger.questions.awarding.unit_result import unit_result
from ledger.questions.organising.directory import names_in_season
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.explanation import explanation
from tests.acts.conftest import CRITERIA, HEAD, OFFICE, PAPER, STANDING, A, lines, member
from tests.acts.typed_words import Typist
from tests.season.readers import Readers
from tests.season.statements import paper_rows, postings_agree


def cut(office, seen, points, *day, criterion="I.3"):
    given = {"criterion": criterion, "reason": "thiếu", "documents": [PAPER], **office.of(A)}
    return office.put("scorecard.adjust", HEAD, *day, seen=seen, points=points, **given).position


def all_agree(ledger):
    postings_agree("2024", A, SimpleNamespace(ledger=ledger, readers=Readers(ledger)))


def test_a_reprimand_does_not_bear_what_a_voided_cut_leaves(office):
    ledger, act = office.stand.ledger, "event.declare-error"
    office.reviewing(A)
    first, letter = cut(office, "75", "65"), {"printed": "Văn bản 12/UBND-VP", "date": "2024-11-05"}
    office.put(
        "reprimand.forward", OFFICE, season="2024", batch="T11", month="2024-11",
        documents=[{"code": "VB1", "document": letter, "kind": "PHE_BINH", "units": [A]}],
    )  # fmt: skip
    office.put(
        "scorecard.apply-reprimand", HEAD, batch="T11", document="VB1", criterion="I.3", seen="65",
        points="60", **office.of(A),
    )  # fmt: skip
    seen = rehearse(ledger, act, {"position": first}, ACTIONS[act].body(reason="nhầm"), by=STANDING)
    for told in (seen, office.put(act, STANDING, position=first, reason="nhầm")):
        [notice] = told.notices
        assert "vẫn giảm 10,00 điểm" in notice
    assert [row["points_lost"] for row in feed(ledger, "reprimands").rows] == ["5.00"]
    *_, remainder, reprimand = (text for _, text, _ in paper_rows(ledger, "2024", A))
    assert remainder.endswith("còn hiệu lực: trừ 10 điểm ở «I.3. Tiêu chí I.3».")
    assert reprimand.startswith("Trừ 5 điểm")
    all_agree(ledger)


def test_during_a_review_the_paper_names_the_provisional_total(office):
    ledger = office.stand.ledger
    criteria = [c | {"scored_by": "HEAD"} if c["code"] == "II.4" else c for c in CRITERIA]
    office.put(
        "criteria.issue", HEAD, season="2024", cluster="C1", group="CHUNG", criteria=criteria,
        document=PAPER, reason="giao cụm trưởng chấm",
    )  # fmt: skip
    office.put("scorecard.submit", member(A), lines=lines(), **office.of(A))
    office.put("scorecard.open-review", HEAD, **office.of(A))
    cut(office, "75", "61")
    names = names_in_season(ledger, "2024", None, None)
    says = result_sentences(ledger, unit_result(ledger, "2024", A), names)["Kết quả:"]
    _, running = (total for _, _, total in paper_rows(ledger, "2024", A))
    assert f"đạt {running} điểm" in says
    assert "điểm tạm tính, còn 1 tiêu chí chờ chấm" in says


def test_the_rows_add_up_as_printed_whatever_their_days(office):
    office.reviewing(A)
    cut(office, "75", "65", date(2024, 12, 28))
    cut(office, "380", "374", date(2024, 12, 27), criterion="I.1")
    all_agree(office.stand.ledger)


def test_the_paper_tells_that_the_ground_of_a_cut_was_recalled(office):
    office.reviewing(A)
    cut(office, "75", "65")
    recall = {"printed": "Văn bản số 99/UBND-VP"}
    office.put("paper.recall", STANDING, season="2024", document=PAPER, recall=recall, reason="sai")
    assert "99/UBND-VP" in paper_rows(office.stand.ledger, "2024", A)[-1][1]


def test_a_withdrawal_shows_only_while_it_stood_whatever_was_asked_before(office):
    ledger, put = office.stand.ledger, Typist(office)
    office.reviewing(A)
    letter = {"printed": "Văn bản 12/UBND-VP", "date": "2024-11-05"}
    paper = {"code": "VB1", "document": letter, "kind": "PHE_BINH", "units": [A]}
    put("reprimand.forward", batch="T11", month="2024-11", documents=[paper])
    applied = put("scorecard.apply-reprimand", batch="T11", document="VB1", seen="75", points="70")
    withdrawn = put("reprimand.withdraw", batch="T11", code="VB1")
    void = put("event.declare-error", STANDING, position=withdrawn)
    for at in (applied, withdrawn, void, withdrawn, applied):
        shown = explanation(ledger, "2024", A, as_of=at).postings[-1].withdrawals
        assert [one.position for one in shown] == ([at] if at == withdrawn else [])
