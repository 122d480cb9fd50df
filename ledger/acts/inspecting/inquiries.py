"""Commands for inquiries (yêu cầu giải trình): an inspector asks; a unit or its head answers."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.offering import Offering
from ledger.acts.required_fields import Needed
from ledger.acts.rights import INSPECTOR, INSPECTORATE, UNIT, Right
from ledger.aggregates.inquiry import (
    AnswerBy,
    AnswerText,
    AskedAt,
    EventsAskedAbout,
    Inquiries,
    QuestionText,
)
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.fields import Called
from ledger.kernel.terms import Document, SeasonCode, UnitCode

OfHead = Annotated[
    bool,
    Called("Hỏi cụm, khối trưởng", "Cụm, khối trưởng trả lời thay vì đơn vị.", example=False),
]


@act(
    "inquiry.ask",
    "seasons/{season}/units/{unit}/inquiries",
    says="Yêu cầu đơn vị hoặc cụm, khối trưởng giải trình với thanh tra",
    records="inquiry.put",
    may=(INSPECTOR, INSPECTORATE),
    entering="NEVER",
    then=("inquiry.answer",),
    offer=Offering(creates=("inquiry.put.v1",)),
)
def ask(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    question: Annotated[QuestionText | None, Needed("phải nêu điều cần giải trình")] = None,
    of_head: OfHead = False,
    due: AnswerBy | None = None,
    events: EventsAskedAbout = (),
) -> Receipt:
    """Ask a unit, or the unit that leads its cluster in the season, to explain something."""
    scope, on = desk.scope, desk.mandate.on
    last = desk.ledger.journal.head()[0]
    for index, position in enumerate(events):
        desk.faults.check(
            position <= last, f"không có sự kiện số {position}", path=("events", index)
        )
    head = None
    if of_head:
        head = scope.cluster_state and scope.cluster_state.holder("HEAD", scope.day(on), season)
        says = f"năm này đơn vị {unit} không có cụm, khối trưởng; hãy hỏi chính đơn vị"
        desk.faults.check(head, says, field="of_head")
    return desk.on(Inquiries, season, head or unit).decide(
        lambda i: i.ask(question, about=unit, on=on, as_head=of_head, events=events, due=due),
    )


@act(
    "inquiry.answer",
    "seasons/{season}/units/{unit}/inquiry-answers",
    says="Giải trình với thanh tra",
    records="inquiry.answered",
    may=(UNIT, Right(Role.HEAD, "unit")),
    entering="NEVER",
)
def answer_inquiry(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    inquiry: AskedAt,
    answer: Annotated[AnswerText | None, Needed("phải ghi nội dung giải trình")] = None,
    document: Document | None = None,
) -> Receipt:
    """Answer a question to the unit; a head answers under its own unit, also after its term."""
    return desk.on(Inquiries, season, unit).decide(
        lambda i: i.answer(inquiry, answer, on=desk.mandate.on, document=document),
    )
