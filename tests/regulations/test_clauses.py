"""Events and refusals cite the clauses of the regulation in force, or none where it is silent."""

import pytest

from ledger.refusals import Refused
from ledger.rulebook.regulation import from_text, regulation
from ledger.topics import clause_about
from tests.acts.conftest import HEAD, A, lines, member
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD, under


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
