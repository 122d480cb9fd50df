"""The act by which a body objects to what the standing body entered for it (phản đối)."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.days import must_not_precede
from ledger.acts.needed import Reason
from ledger.acts.rights import LEADS, Right
from ledger.acts.standing_in import REPRESENTABLE
from ledger.aggregates.objection import Objections
from ledger.journal.journal import Receipt
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Position
from ledger.questions.inspecting.entries import first_of_entry


@act(
    "event.object",
    "objections",
    says="Phản đối việc được ghi thay",
    records="objection.raised",
    may=tuple(Right(role, "ledger") for role in sorted(REPRESENTABLE - {*LEADS})),
    entering="NEVER",
)
def object_to(
    desk: Desk,
    *,
    entry: Annotated[
        Position, Called("Việc ghi thay", "Việc không đúng với văn bản.", 305), CodeOf("entry")
    ],
    reason: Reason = None,
) -> Receipt:
    """Object to the whole act of an event; a head or deputy does so as a member of the unit."""
    journal, body = desk.ledger.journal, desk.mandate.by.body
    named = journal.at(entry) if entry <= journal.head()[0] else None
    if named is None or named.entered_for != body:
        raise Refused(f"sự kiện số {entry} không phải việc ghi thay {body}", field="entry")
    if desk.mandate.on < desk.ledger.today():  # today will do, also for an act dated ahead
        must_not_precede(desk.mandate.on, named, field="on")
    first = first_of_entry(journal, named)
    return desk.on(Objections, body).decide(lambda o: o.object_to(first, reason=reason))
