"""Let an inspector ask a unit to explain a matter (a pinned item) of a case.

The question is recorded as an ordinary event, which does not mention the case. Only a row in
the case's own tables links the two. A question is first rehearsed (a dry run for the preview
page), then recorded.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import Rehearsal, record_as_seen, rehearse
from ledger.inspection.case_files.cases import checked_text, inspector_roles
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import Faults, Invalid, Refused
from ledger.kernel.values import day
from ledger.ledger import Ledger
from ledger.questions.cuts import parse_day

_ASK = "inquiry.ask"
_GONE = "hồ sơ không có nội dung này; có thể người khác vừa gỡ"
_LINK = """
    insert into desk.case_questions (pin, position)
    select id, (select position from ledger.head) from desk.case_pins
     where case_id = %s and id = %s on conflict do nothing
"""
"""Links a matter to the journal's last event, which the same transaction has just appended."""


class MatterQuestion(NamedTuple):
    """A question on a matter, put to a unit or, if `is_for_head`, to its cluster's Head."""

    matter: str
    unit: str
    text: str
    is_for_head: bool = False
    due: str = ""
    """The day for the answer, as it was typed."""


def rehearse_question(
    ledger: Ledger, case: str, person: str, question: MatterQuestion
) -> Rehearsal:
    """Preview a question without recording it. Raises Refused if `record_question` would."""
    path, body, actor = _build_command(ledger, case, person, question)
    return rehearse(ledger, _ASK, path, body, by=actor)


def record_question(
    ledger: Ledger,
    case: str,
    person: str,
    question: MatterQuestion,
    *,
    command: str,
    marks: Sequence[str],
) -> int:
    """Record a previewed question and its link in one transaction; return its position.

    `command` is the idempotency key. `marks` are the fingerprints of the previewed events; raises
    Conflict, and records nothing, if the events would now differ.
    """
    path, body, actor = _build_command(ledger, case, person, question)
    link = [(_LINK, (case, question.matter))]
    receipt = record_as_seen(
        ledger, _ASK, path, body, by=actor, command=command, marks=marks, extra_writes=link
    )
    return receipt.position


def _build_command(
    ledger: Ledger, case: str, person: str, question: MatterQuestion
) -> tuple[dict[str, str], BaseModel, Actor]:
    """Validate a question; return the command's path parameters, request body and author."""
    inspection = case_file(ledger, case, person)
    matter = next((matter for matter in inspection.matters if matter.id == question.matter), None)
    if matter is None:
        raise Refused(_GONE, field="question")
    faults = Faults()
    faults.check(question.unit in matter.units, "hãy chọn người cần giải trình", field="whom")
    text = checked_text(
        faults, question.text, field="question", missing="hãy nêu điều cần giải trình"
    )
    due = None
    if question.due.strip():
        with suppress(ValueError, Invalid):
            due_text = parse_day(question.due.strip())
            due = day(due_text) if due_text else None
        faults.check(due, "hãy ghi hạn trả lời như 20/12/2024", field="due")
    faults.refuse()
    events = [event.position for event in matter.events]
    body = {"question": text, "of_head": question.is_for_head, "due": due, "events": events}
    path = {"season": inspection.season, "unit": question.unit}
    return path, ACTIONS[_ASK].body.model_validate(body), inspector_roles(ledger, person)[0]
