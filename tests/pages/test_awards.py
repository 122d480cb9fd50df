"""The page of the award register, and what an event's page says of papers that did not last."""

from datetime import date

import pytest
from starlette.testclient import TestClient

from api.pages.awarding.pipeline import pipeline_of
from ledger.aggregates.award import Award, DossierCheck, Verdict, Votes
from ledger.aggregates.document_register import PaperRegister
from ledger.aggregates.guidance import DossierItem, Guidance, Quota
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.questions.awarding.award_register import award_register
from ledger.rulebook.regulation import regulation
from tests.conftest import standing
from tests.pages.conftest import Visit, application, with_story
from tests.pages.stage import HOSTILE, paper

AWARDS = "/seasons/2024/awards"
STANDINGS = "/seasons/2024/clusters/C1/standings"
DAY = date(2024, 12, 20)
UNDER = Mandate(by=Actor(person="p-001", body="PNV", role=Role.STANDING_BODY), on=DAY)
DECISION = paper(900, DAY)


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, with_story(postgres, template)) as stand:
        yield stand


@pytest.fixture
def decided(stand) -> Visit:
    """A season with guidance, a grant without proposal, a failed ballot and a recalled decision."""
    journal = stand.journal
    journal.decide(
        Guidance, "guidance/2024",
        lambda g: g.issue(
            quotas=[Quota(cluster="C1", level="CITY_FLAG", number=0)],
            items=[DossierItem(code="BC", name=HOSTILE)], deadline=DAY, document=paper(12, DAY),
        ),
        under=UNDER,
    )  # fmt: skip
    verdict = Verdict(headline="ELIGIBLE", requested="CITY_FLAG", award="CITY_FLAG")
    votes = Votes(15, 15, 0, 11, 4, 0)
    for decision in (
        lambda a: a.procedure.record_ballot(
            "CITY_FLAG", "COUNCIL", votes, meeting=None, document=paper(13, DAY)
        ),
        lambda a: a.procedure.receive_file(
            "CITY_FLAG", received_on=date(2024, 12, 21), items=[],
            measured=DossierCheck(DAY, ("BC",), 64),
        ),
        lambda a: a.decide(
            "GRANTED", "CITY_FLAG", authority="CITY", document=DECISION, verdict=verdict
        ),
    ):  # fmt: skip
        journal.decide(Award, "award/2024/PA", decision, under=UNDER)
    journal.decide(
        PaperRegister, "paper/2024",
        lambda p: p.recall(DECISION, paper(14, DAY), reason=HOSTILE), under=UNDER,
    )  # fmt: skip
    app = application(stand.ledger)
    visit = Visit(stand.ledger, app, TestClient(app, raise_server_exceptions=False))
    visit.sign_in()
    return visit


def test_the_register_shows_quotas_steps_papers_and_what_is_against_the_rules(decided):
    page = decided.read(AWARDS)
    text = page.main.text
    assert "Phường An Bình" in text
    for said in (
        "đã tặng", "chưa đủ", "muộn", "không đủ số phiếu đồng ý", "bị thu hồi theo",
        "so với số lượng được giao", "Chưa ghi nhận trong sổ: suy tôn",
    ):  # fmt: skip
        assert said in text
    assert {"/clauses/B.III.1.1", "/clauses/B.III.2", "/clauses/B.III.3"} <= set(page.links)
    assert page.response.text.count("<script") == 0
    earlier = decided.read(f"{AWARDS}?as_of=64")
    assert "Chưa có đơn vị nào được suy tôn" in earlier.main.text


def test_an_award_against_the_rules_has_a_cross_at_each_step_that_is_wrong_and_a_filter(decided):
    (column,) = pipeline_of(award_register(decided.ledger, "2024"), regulation()).columns
    assert (column.marks["BALLOT"], column.marks["GRANTED"]) == ("fault", "done")
    main = decided.read(AWARDS).main
    assert main.one("h1").text == "Đã tặng 1 trên 1 trường hợp; 1 trường hợp chưa đúng quy định"
    assert len(main.one(class_="pipeline").all("path")) == [*column.marks.values()].count("fault")
    for asked, rows in (("against=1", 1), ("step=GRANTED", 1), ("step=BALLOT", 0)):
        assert len(decided.read(f"{AWARDS}?{asked}").main.all(id="PA-CITY_FLAG")) == rows


def test_the_status_and_the_points_of_an_award_lead_to_the_events_that_gave_them(decided):
    register = award_register(decided.ledger, "2024")
    (award,) = register.awards
    assert award.status_at == 68
    assert {f"/events/{award.status_at}", f"/events/{award.points_at}"} <= set(
        decided.read(AWARDS).links
    )


def test_the_page_of_a_decision_says_that_its_paper_was_recalled(decided):
    page = decided.read("/events/68")
    assert "bị thu hồi theo" in page.main.text
    assert "/events/69" in page.links
    for position in range(65, 70):
        decided.read(f"/events/{position}")


def test_without_guidance_the_page_says_so_and_is_found_from_the_standings(visit):
    assert "Chưa có hướng dẫn hằng năm" in visit.read(AWARDS).main.text
    assert AWARDS in visit.read(STANDINGS).links
    assert AWARDS in visit.read("/").links
    visit.read("/seasons/2031/awards", 404)
