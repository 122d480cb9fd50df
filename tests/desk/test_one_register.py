"""All readers hold the same against an award, and name the same cluster of a unit."""

from contextlib import closing
from datetime import date
from typing import get_args

import pytest

from ledger.cli.inspecting.awards import register_lines
from ledger.cli.inspecting.wording import AnswerFormatter
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.questions.awarding.award_faults import (
    FAULT_TITLES,
    TASK_TITLES,
    awards_at_fault,
    awards_heading,
    awards_with_tasks,
)
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import LAPSED, MENDED, AwardTold, ContradictionTold
from ledger.questions.awarding.loose_ends import LooseEnd
from ledger.questions.inspecting.search import search
from ledger.questions.owed.debt_types import DEBTS
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.own_card import own_card
from ledger.rulebook.awarding import ContradictionCode
from tests.acts.conftest import CITY, COUNCIL, FIRST, INSPECTOR, PAPER, PARTY, STANDING, A
from tests.exports.reporting.reading import ask
from tests.mistyping import read_back

SEASON = "/seasons/2024"
OF_AWARD = {"season": "2024", "unit": A, "level": "CITY_FLAG"}


def test_every_fault_is_counted_as_one_and_no_task_is():
    for code in (*get_args(ContradictionCode), LAPSED, MENDED):
        found = (ContradictionTold(code=code, clause=None, says=""),)
        awards = [AwardTold(unit=A, level="L", status="GRANTED", contradictions=found)]
        assert awards_at_fault(awards) == [(awards[0], [code])]
    awards = [AwardTold(unit=A, level="L", status="GRANTED", review_flagged=True)]
    for code in {*DEBTS, *TASK_TITLES}:
        tasks = awards_with_tasks(awards, {(A, "L"): [LooseEnd(A, code, "")]})
        heading = awards_heading(awards, awards_at_fault(awards), tasks)
        assert heading.partition("; ")[2] == "1 trường hợp còn việc chưa xong"


@pytest.mark.resting
def test_readers_agree_on_an_award_whose_rating_is_changed_after_it(office, at_desk):
    stand, reader, seen = office.stand, at_desk(INSPECTOR.person), [0]
    ledger = stand.ledger

    def told():
        """Return the faults and whether a review is asked for; a follower reads on each time."""
        register = award_register(ledger, "2024")
        (award,), (row,) = register.awards, feed(ledger, "awards", after=seen[-1]).rows
        seen.append(ledger.journal.head()[0])
        codes = [fault.code for fault in award.faults]
        lines = [*register_lines(AnswerFormatter(ledger, register, "2024"), register, whole=False)]
        with closing(ReportKeeper(ledger, stand.service, log=None, owner=stand.owner)) as keeper:
            keeper.catch_up()
        copied = ask(stand.owner, "select breaks_rules, review_flagged from reports.awards")
        assert copied == [(row["breaks_rules"], row["review_flagged"])]
        assert copied == [(bool(codes), award.review_flagged)]
        assert row["faults"] == ("; ".join(codes) or None)
        page = reader.read(f"{SEASON}/awards").main
        heading = page.one("h1").text
        assert lines[0].endswith(f"chưa đúng quy định: {int(bool(codes))}")
        assert ("chưa đúng quy định" in heading) == bool(codes)
        assert ("còn việc chưa xong" in heading) == award.review_flagged
        assert any("Việc chưa xong" in line for line in lines) == award.review_flagged
        assert all(FAULT_TITLES[code] in page.text for code in codes)
        card = reader.read(f"{SEASON}/units/{A}/scorecard").main.text
        assert ("Cần xem xét lại (" in card) == award.review_flagged
        return codes, award.review_flagged

    office.verified(A)
    office.rated(A)
    rating = read_back(ledger, position := ledger.journal.head()[0])
    office.granted(A)
    assert told() == ([], False)
    rating.body.update(level="GOOD", corrects={"position": position, "reason": "gõ nhầm"})
    office.put(rating.name, PARTY, **rating.path, **rating.body)
    assert told() == ([LAPSED], True)
    office.put("award.close-review", COUNCIL, reason="Giữ nguyên", **OF_AWARD)
    assert told() == ([LAPSED], False)
    office.put(
        "party-rating.revise", PARTY, season="2024", organisation=f"DB-{A}", level="COMPLETED",
        seen="GOOD", rated_by="Quận ủy", document=PAPER, reason="Xét lại",
    )  # fmt: skip
    assert told() == ([LAPSED], True)
    cancelling = {"ground": "UNLAWFUL_APPRAISAL", "document": PAPER, "reason": "Sai xếp loại"}
    office.put("award.cancel", CITY, **cancelling, **OF_AWARD)
    assert told() == ([], False)


def test_page_and_papers_name_the_cluster_to_which_a_unit_has_moved(office, at_desk):
    office.submitted(A)
    office.put(
        "cluster.establish", CITY, FIRST, code="C2", name="Cụm thi đua ven sông", kind="CUM",
        council="HD", from_day=FIRST, document=PAPER,
    )  # fmt: skip
    moving = {"unit": A, "document": PAPER}
    office.put("cluster.leave", CITY, cluster="C1", to_day=date(2024, 12, 9), **moving)
    office.put("cluster.admit", CITY, cluster="C2", from_day=date(2024, 12, 10), **moving)
    ledger = office.stand.ledger
    drawing = DocumentBuilder(ledger, "2024", lambda _: OfficeSettings())
    kinds = [kind for kind in PaperKind if kind.trait.subject_type == "unit"]
    said = [repr(drawing.paper(PaperRequest(kind, A))) for kind in kinds]
    said.append(at_desk(INSPECTOR.person).read(f"{SEASON}/units/{A}/scorecard").main.text)
    for text in said:
        assert ("ven sông" in text, "thi đua số 1" in text) == (True, False), text
    assert own_card(ledger, "2024", A).cluster == "C2"


def test_the_search_finds_a_paper_that_only_a_reason_cites(office, at_desk):
    office.verified(A)
    ledger, lines = office.stand.ledger, [{"criterion": "I.1", "points": "375", "seen": "380"}]
    (event,) = office.put(
        "scorecard.determine", COUNCIL, document=PAPER, lines=lines, **office.of(A),
        reason="Chậm 36 ngày, theo Công văn 0214/UBND-VP ngày 15/6/2024, «58/TB» và văn bản số 77",
    ).events  # fmt: skip

    def found(words, **cut):
        hits = (of.found for of in search(ledger, words, **cut).hits if of.kind == "reason")
        return [(hit.at, hit.is_void) for some in hits for hit in some]

    for words in ("214/UBND-VP", "214", "cong van so 214/ubnd ngày 15/6/2024", "văn bản 77"):
        assert found(words) == [(event.position, False)], words
    assert found("58/TB") == [(event.position, False)]
    for words in ("214/QĐ-UBND", "14/UBND-VP", "36", "2024"):
        assert found(words) == [], words
    assert found("214", as_of=event.position - 1) == []
    assert f"/events/{event.position}" in at_desk(INSPECTOR.person).read("/search?q=214/ubnd").links
    office.put("event.declare-error", STANDING, position=event.position, reason="nhầm")
    assert found("214") == [(event.position, True)]
