"""Events and refusals cite the clauses of the regulation in force, or none where it is silent."""

import pytest
from starlette.testclient import TestClient

from api.problems import problem_of_refusal
from ledger.accounts import sessions
from ledger.cli.console import refusal_lines
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.topics import clause_about
from ledger.questions.organising.clauses import cite_refusal
from ledger.rulebook.regulation import from_text, regulation
from tests.acts.conftest import CITY, DISTRICT, HEAD, PAPER, A, lines, member
from tests.pages.conftest import Visit, application
from tests.regulations.ward import PROVINCE, SCHOOLS, SEASON, WARD, under


@pytest.mark.parametrize(
    ("text", "topic", "clause"),
    [
        (WARD, "score.review", "7.2"),
        (SCHOOLS, "score.review", "II.5"),
        (WARD, "reprimand.batch", None),
        (PROVINCE, "cluster.quorum", None),
    ],
    ids=["its own", "the clause of its part", "silent", "silent on the whole part"],
)
def test_a_topic_has_the_clause_that_the_regulation_gives_it(text, topic, clause):
    assert from_text(text).cite(clause_about(topic)) == clause
    assert regulation().cite(clause_about(topic)) == clause_about(topic)


def test_an_event_and_a_refusal_carry_the_clause_of_the_issued_regulation(stand):
    ward = under(stand, WARD)
    refusal = ward.refused(Refused, "scorecard.complete-review", HEAD, **ward.of(A))
    assert (refusal.regulation, refusal.under) == ("vi-du-phuong-2026", "7.2")
    sent = ward.put("scorecard.submit", member(A), lines=lines(), **ward.of(A)).events[-1]
    assert (sent.regulation, sent.clause) == ("vi-du-phuong-2026", "7.1")


def test_a_refused_award_decision_cites_the_same_clause_as_a_recorded_one(stand):
    clause_on_deciding = '[[clauses]]\nid = "8.9"\ntext = "Quyết định."\nabout = ["award.decide"]\n'
    ward = under(stand, f"{WARD}\n{clause_on_deciding}")
    ward.submitted(A, I_1="300")
    grant = {"outcome": "GRANTED", "level": "GK-PHUONG", "document": PAPER, **ward.of(A)}
    decision = ward.put("award.decide", DISTRICT, **grant).events[0]
    refusals = [
        ward.refused(Refused, "award.decide", DISTRICT, **grant),
        ward.refused(NotAllowed, "award.decide", CITY, **grant),
        ward.refused(NotAllowed, "award.decide", CITY, authority="DISTRICT", **grant),
    ]
    assert [refusal.under for refusal in refusals] == [decision.clause] * 3 == ["8.9"] * 3


def test_pages_and_problems_name_a_clause_as_the_regulation_cites_it(stand):
    ward = under(stand, WARD)
    sent = ward.put("scorecard.submit", member(A), lines=lines(), **ward.of(A)).position
    app = application(stand.ledger)
    visit = Visit(stand.ledger, app, TestClient(app))
    visit.client.cookies.set("thidua-session", sessions.begin(stand.ledger, HEAD.person))

    link = visit.read(f"/events/{sent}").main.all("a", class_="clause")[0]
    assert link.text == "Điều 7 khoản 1"
    assert "Đơn vị tự chấm điểm, gửi Cụm trưởng" in visit.read(link.attributes["href"]).main.text
    # The first event is of 2024, when the office worked under the default regulation.
    assert visit.read("/events/1").main.all("a", class_="clause")[0].text == "điều khoản A.I.1"

    outside_an_act = Refused("chưa rà soát", under=clause_about("score.review"))
    cite_refusal(stand.ledger, outside_an_act, SEASON)
    cited = problem_of_refusal(outside_an_act).clause
    assert (cited.id, cited.cited) == ("7.2", "Điều 7 khoản 2")
    assert [*refusal_lines(outside_an_act)] == ["chưa rà soát (Điều 7 khoản 2)"]
    silent = Refused("đã chuyển", under=clause_about("reprimand.batch"))
    cite_refusal(stand.ledger, silent, SEASON)
    assert (problem_of_refusal(silent).clause, [*refusal_lines(silent)]) == (None, ["đã chuyển"])
    assert (
        from_text(WARD).citation(clause_about("reprimand.batch"))
        == "Quy định không nói về việc này"
    )
