"""An inspector asks a unit or its head to explain, and they answer."""

from datetime import date

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import request_of
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.inspecting.inquiries import inquiries, unanswered_inquiries
from tests.acts.conftest import (
    HEAD,
    HEAD_UNIT,
    INSPECTOR,
    INSPECTORATE,
    PAPER,
    STANDING,
    A,
    member,
)

ASKED, DUE = date(2024, 12, 10), date(2024, 12, 12)


def test_a_unit_answers_also_late_and_in_a_closed_season(office):
    ledger, of = office.stand.ledger, office.of(A)
    office.put("season.close", STANDING, season="2024", reason="hết năm", document=PAPER)
    asked = office.put(
        "inquiry.ask", INSPECTOR, ASKED, question="Vì sao?", due=DUE, events=[3, 2], **of
    ).position
    assert [one.position for one in unanswered_inquiries(ledger, A)] == [asked]
    late = [inquiries(ledger, "2024", valid_on=date(2024, 12, day)) for day in (12, 13)]
    assert [one.inquiries[0].late for one in late] == [0, 1]
    office.refused(
        Refused, "inquiry.answer", member(A), on=date(2024, 12, 9), inquiry=asked, answer="x", **of
    )
    for day, text in ((15, "Vì thế."), (16, "Bổ sung.")):
        said = {"inquiry": asked, "answer": text, "document": PAPER}
        office.put("inquiry.answer", member(A), date(2024, 12, day), **said, **of)
    (one,) = inquiries(ledger, "2024").inquiries
    assert (one.question.reason, one.events, one.late) == ("Vì sao?", (2, 3), 3)
    assert [(a.reason, "muộn 3 ngày" in a.says) for a in one.answers] == [
        ("Vì thế.", True),
        ("Bổ sung.", False),
    ]
    assert unanswered_inquiries(ledger, A) == ()
    assert inquiries(ledger, "2024", as_of=asked).inquiries[0].answers == ()


def test_only_the_head_answers_what_the_head_was_asked(office):
    of = office.of(A)
    asked = office.put("inquiry.ask", INSPECTORATE, question="Vì sao?", of_head=True, **of).position
    said = {"inquiry": asked, "answer": "Vì thế."}
    assert office.refused(Refused, "inquiry.answer", member(A), **said, **of).field == "inquiry"
    office.refused(NotAllowed, "inquiry.answer", HEAD, **said, **of)
    office.refused(NotAllowed, "inquiry.answer", INSPECTOR, **said, **office.of(HEAD_UNIT))
    office.put("inquiry.answer", HEAD, **said, **office.of(HEAD_UNIT))
    (one,) = inquiries(office.stand.ledger, "2024").inquiries
    assert (one.unit, one.asked_of, one.as_head, len(one.answers)) == (A, HEAD_UNIT, True, 1)


def test_a_question_to_the_head_is_read_back_as_one_about_the_unit(office):
    asked = office.put("inquiry.ask", INSPECTOR, question="Vì sao?", of_head=True, **office.of(A))
    request = request_of(office.stand.ledger, ACTIONS["inquiry.ask"], asked.events)
    assert (request["unit"], request["of_head"]) == (A, True)


def test_all_faults_of_a_question_are_told_at_once(office):
    answer = office.refused(
        Refused, "inquiry.ask", INSPECTOR, on=DUE, due=ASKED, events=[10**6], **office.of(A)
    )
    assert {fault.path for fault in answer.errors} == {("question",), ("due",), ("events", 0)}
